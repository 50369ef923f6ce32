"""Folders that OpenFAST has written give the model of their deck, or say what they lack."""

import shutil

import pytest

from tests.support.round_trips import FLOATERS, RIGHT, SEEDS, SILENTLY_WRONG, recipe_of, round_trip

pytestmark = pytest.mark.skipif(not shutil.which("openfast"), reason="OpenFAST is not installed")


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
def test_no_folder_is_silently_wrong(seed, tmp_path):
    recipe = recipe_of(seed)
    trip = round_trip(recipe, tmp_path)
    assert trip.outcome != SILENTLY_WRONG, (recipe, trip)
    # In wind, the floater moves while OpenFAST linearises it, which a warning reports.
    if recipe.is_complete and not recipe.wind_speed and recipe.linearised_lines == "MAP":
        assert (trip.outcome, trip.is_confirmed) == (RIGHT, True), (recipe, trip)


def test_the_recipes_cover_all_floaters_and_kinds_of_folder():
    recipes = [recipe_of(seed) for seed in SEEDS]
    assert {recipe.floater for recipe in recipes if recipe.is_complete} == set(FLOATERS)
    complete = [recipe for recipe in recipes if recipe.is_complete]
    further = {name for recipe in complete for name in recipe.further_files}
    assert further == {"another hull", "other lines", "in wind"}
    assert any(r.asymmetry and r.length_scale != 1 and not r.files for r in complete)
    assert 0.4 < sum(recipe.is_complete for recipe in recipes) / len(recipes) < 0.8
