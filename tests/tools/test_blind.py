"""The new load cases: their draw, the discretisation of their references, and their scores."""

from dataclasses import replace

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.formats.openfast.input import read_input
from fowtio.openfast.input_files import MAIN
from fowtio.openfast.runs import Plan, write_runs
from tests.support import ROOT
from validation.tools.scorecard import accuracy, blind, draw, paired, records
from validation.tools.scorecard.report import BLIND, FOLDER
from validation.tools.scorecard.score import changes, read_scores, stored_reference


def stored(part):
    return read_scores(ROOT / BLIND / f"{part}.csv")


@pytest.fixture
def case_named(tmp_path, monkeypatch):
    """Return a function from the name of a blind load case to its study and that load case."""
    monkeypatch.chdir(ROOT)
    return lambda name: next(blind.blind_cases(tmp_path, name))[1:]


@pytest.mark.parametrize("seed", [1, 2, draw.BLIND_SEED])
def test_five_floaters_operate_in_misaligned_waves_and_three_meet_a_storm(seed):
    rows = pd.DataFrame([row for own in draw.draw_blind_cases(seed).values() for row in own])
    operating = rows[rows["turbine"] == "operating"]
    assert (len(operating), len(rows)) == (5, 8)
    assert np.degrees(operating["heading"] - operating["wind_heading"]).abs().min() > 29


@pytest.mark.parametrize("part", ["convergence", "paired", "statistics"])
def test_no_drawn_load_case_is_left_out(part):
    drawn = draw.draw_blind_cases().items()
    names = {f"{floater}_{row['name']}" for floater, rows in drawn for row in rows}
    assert set(stored(part).index.unique("case")) == names


def test_only_the_floaters_with_linearisations_count_as_such():
    errors = accuracy.blind_errors(stored("files"), stored("paired"), stored("statistics"))
    assert errors.index.is_unique
    cases = errors.reset_index().groupby("input")["case"].nunique()
    # The spar has an operating load case, and the 15 MW semisubmersible also has a storm.
    assert dict(cases) == {
        "deck": 8,
        ".lin files with blade data": 3,
        ".lin files without blade data": 3,
    }


def test_the_side_of_the_peaks_hides_no_large_error():
    scores = stored("statistics"), stored("paired"), stored("statistics")
    of_model, of_hours = (
        accuracy.design_errors(*scores, side).xs("deck") for side in ("fowtio", "openfast")
    )
    is_listed = (of_model.abs() > accuracy.LARGE_ERROR).any(axis=1)
    assert is_listed[of_hours["peak"].abs() > accuracy.LARGE_ERROR].all()


def test_storing_a_load_case_keeps_the_others(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    scores = pd.DataFrame({"std_error": [1.0]}, pd.Index(["T[1]"], name="channel"))
    blind.store("paired", {"a": scores, "b": 2 * scores})
    blind.store("paired", {"a": 3 * scores})
    assert list(read_scores(BLIND / "paired.csv")["std_error"]) == [3.0, 2.0]


def test_the_discretisation_error_of_a_scaled_record_is_its_scale():
    record = records.read_record(ROOT / paired.record_path("spar_5mw_blind_operation"))
    refined = replace(record, time=record.time - record.time[0])
    coarse = replace(refined, data=1.03 * refined.data)
    case = fowtio.load(ROOT / FOLDER / "spar_5mw/study.fowt").cases[0]
    assert blind.discretisation_errors(coarse, refined, case).to_numpy() == pytest.approx(3.0)


@pytest.mark.extended
def test_refinement_halves_steps_cells_and_segments(case_named, tmp_path):
    study, case = case_named("semi_15mw_blind_storm")
    _, (run,) = write_runs(replace(study, cases=(case,)), tmp_path, Plan())
    blind.discretise(tmp_path / run.name, refinement=2)
    main = read_input(tmp_path / run.name / MAIN)
    sea = read_input(main.file("SeaStFile"))
    assert main.number("DT") == 0.00625
    # A half width of 56 m needs 12 cells, the deck has 9 layers, and a line has 900.01 m.
    assert [sea.integer(name) for name in ("NX", "NY", "NZ")] == [25, 25, 19]
    words = main.file("MooringFile").read_text("utf-8").split()
    assert words.count("92") == 3
    assert float(words[words.index("dtM") - 1]) == 0.00625 / 8


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        pytest.param("spar_5mw_blind_operation", marks=pytest.mark.extended),
        pytest.param("windcrete_blind_storm", marks=pytest.mark.reference("decks")),
    ],
)
def test_the_published_scores_are_those_of_this_version(case_named, name):
    published = stored("statistics").loc[[name]]
    scores = paired.score_run(*case_named(name), stored_reference(published.loc[name]))
    found = changes(published, pd.concat({name: scores}, names=["case"]))
    assert not found, "run python -m validation.tools.scorecard blind"
