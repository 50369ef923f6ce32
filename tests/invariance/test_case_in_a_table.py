"""A load case gives the same results alone and in a table with other load cases."""

import pytest

from tests.support.floaters import load_case

pytestmark = pytest.mark.extended

OTHER_SEAS = [
    {"Hs": 1.0, "Tp": 7.0},
    {"Hs": 1.5, "Tp": 6.0, "WaveDir": 0.0},
    {"Hs": 11.0, "Tp": 14.0},
    {"Hs": 2.0},
]


@pytest.mark.parametrize(
    "features",
    ["waves", "current", "parked", "operating", "spreading", "qtf", "qtf_file", "dynamic_mooring"],
)
@pytest.mark.slow
def test_among_other_seas(floater, assert_same, features):
    deck, case = floater(), load_case(features)
    assert_same(deck.run(case, *(case | sea for sea in OTHER_SEAS)), deck.run(case))


@pytest.mark.parametrize("name", ["oc4_deepcwind", "mit_tlp"])
@pytest.mark.parametrize("features", ["waves", "parked+current"])
@pytest.mark.slow
def test_among_other_winds_and_currents(floater, assert_same, name, features):
    deck, case = floater(name), load_case(features)
    others = (
        load_case("parked", WindDir=60),
        load_case("parked+current", Current=1.2, Turbulence=16),
    )
    assert_same(deck.run(case, *others), deck.run(case))


@pytest.mark.parametrize("features", ["parked", "operating"])
@pytest.mark.ci_cases("operating")
def test_among_operating_cases(floater, assert_same, features):
    deck, case = floater(), load_case(features)
    others = load_case("operating", WindSpeed=8), load_case("operating", Turbulence="A")
    assert_same(deck.run(case, *others), deck.run(case))
