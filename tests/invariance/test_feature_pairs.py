"""Every pair of features converges on every bundled floater, and a vanishing one has no effect."""

from itertools import combinations

import pytest

import fowtio
from tests.support.floaters import FEATURES, FLOATERS, VALIDATION, load_case

pytestmark = pytest.mark.extended

PAIRED = ["current", "parked", "operating", "spreading", "qtf", "dynamic_mooring"]
PAIRS = [pair for pair in combinations(PAIRED, 2) if pair != ("parked", "operating")]
WITH_WIND = "current+parked", "operating+dynamic_mooring"
OTHER_CONCEPTS = "oc3_spar", "iti_barge", "mit_tlp", "iea15_semi"


def matrix():
    """Yield all pairs on all floaters.

    Continuous integration has all pairs on OC4. On the other concepts, it has two pairs with wind
    and those without, except the QTFs of a spread sea. The 10 MW semisubmersibles are slow tests.
    """
    for name in FLOATERS:
        for pair in PAIRS:
            features = "+".join(pair)
            windy = {"parked", "operating"} & set(pair) and features not in WITH_WIND
            costly = windy or features == "spreading+qtf"
            in_ci = name == "oc4_deepcwind" or (name in OTHER_CONCEPTS and not costly)
            marks = [] if in_ci else [pytest.mark.slow]
            if name == "iti_barge":  # it has no members for a QTF, so it takes the file of OC4
                features = features.replace("qtf", "qtf_file")
            yield pytest.param(name, features, marks=marks)


def test_every_bundled_floater_is_listed():
    folders = [path.parents[1] for path in VALIDATION.glob("**/input/HydroDyn.dat")]
    folders = [folder for folder in folders if any(folder.glob("*.fowt"))]
    assert {folder.relative_to(VALIDATION).as_posix() for folder in folders} == set(FLOATERS)


@pytest.mark.parametrize(("name", "features"), list(matrix()))
@pytest.mark.slow
def test_pair_converges(floater, name, features):
    """`Floater.run` raises for a failed iteration, an error alert or a non-finite result."""
    case = load_case(features)
    if name == "iti_barge" and "operating" in features:
        case["WindSpeed"] = 8.0  # see test_barge_above_rated_wind_speed
    assert (floater(name).run(case)["std"].filter(like="Ptfm") > 0).all()


@pytest.mark.xfail(
    strict=True,
    raises=fowtio.ModelError,
    reason="no results: in closed loop, the linearised surge damping is -5.1 % of critical",
)
def test_barge_above_rated_wind_speed(floater):
    floater("iti_barge").run(load_case("operating"))


@pytest.mark.parametrize("feature", [name for name in FEATURES if name != "waves"])
@pytest.mark.slow
def test_feature_has_an_effect(floater, feature):
    """A feature that was ignored would pass every other test. 2 % is ten times their tolerance."""
    deck = floater()
    ratio = deck.run(load_case(feature))["std"] / deck.run(load_case("waves"))["std"]
    assert (ratio - 1).abs().max() > 0.02


@pytest.mark.parametrize("drag", ["relative", "third_order"])
@pytest.mark.parametrize("features", ["waves", "qtf"])
@pytest.mark.slow
def test_vanishing_current(floater, assert_same, features, drag):
    deck, case = floater(), load_case(features, DragModel=drag)
    assert_same(deck.run(case | {"Current": 1e-6}), deck.run(case))
