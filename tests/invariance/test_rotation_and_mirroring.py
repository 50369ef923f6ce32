"""Rotating or mirroring the floater together with the weather transforms the results alike."""

import numpy as np
import pytest

from tests.support.floaters import STATISTICS, load_case, renumber_lines, reverse_signs

pytestmark = pytest.mark.extended

# The x and y components of vectors. Nacelle and rotor channels rotate with the wind.
VECTORS = [
    ("PtfmSurge", "PtfmSway"),
    ("PtfmRoll", "PtfmPitch"),
    ("TTDspFA", "TTDspSS"),
    ("TwrBsFxt", "TwrBsFyt"),
    ("TwrBsMxt", "TwrBsMyt"),
    ("YawBrMxp", "YawBrMyp"),
]
ANTISYMMETRIC = ["PtfmSway", "PtfmRoll", "PtfmYaw", "TTDspSS", "NcIMUTAys", "TwrBsFyt", "TwrBsMxt"]
ANTISYMMETRIC += ["TwrBsMzt", "YawBrMxp", "YawBrMzp", "RootMxb1"]
WITHOUT_WIND = ["waves", "current", "spreading", "qtf", "qtf_file", "dynamic_mooring"]
BREEZE = {"WindSpeed": 1.0, "Turbine": "parked"}  # without wind, WindDir does not yaw the nacelle


@pytest.fixture(autouse=True)
def own_angles(monkeypatch):
    """Report the angles of `attitude`, because Euler's yaw angle depends on the choice of x."""
    monkeypatch.setattr(
        "fowtio_model.loads.channels.euler_angles", lambda angles: (angles, np.eye(3))
    )


def rotated_weather(case, degrees):
    return case | {key: case.get(key, 0) + degrees for key in ("WaveDir", "WindDir", "CurrentDir")}


def vector_invariants(statistics, degrees=0):
    """Rotate the mean of each vector, and give both components the root of its total variance.

    DEL and extremes of a rotated component do not follow from those of x and y; they are omitted.
    """
    out = statistics.copy()
    for x, y in VECTORS:
        mean = complex(*out.loc[[x, y], "mean"]) * np.exp(1j * np.radians(degrees))
        out.loc[[x, y], "mean"] = mean.real, mean.imag
        out.loc[[x, y], "std"] = np.hypot(*out.loc[[x, y], "std"])
        out.loc[[x, y], STATISTICS[2:]] = 0.0
    return out


@pytest.mark.parametrize("features", [*WITHOUT_WIND, "parked", "operating"])
@pytest.mark.slow
def test_third_of_a_turn(floater, assert_same, features):
    """OC4 has three-fold symmetry."""
    deck, case = floater(), BREEZE | load_case(features)
    expected = renumber_lines(vector_invariants(deck.run(case), 120), [3, 1, 2])
    assert_same(vector_invariants(deck.run(rotated_weather(case, 120))), expected)


@pytest.mark.parametrize(
    ("features", "name"),
    [
        ("parked+current+dynamic_mooring", "iti_barge"),
        ("parked+current+dynamic_mooring", "mit_tlp"),
        ("operating", "mit_tlp"),
    ],
)
@pytest.mark.ci_cases("operating-mit_tlp")
def test_quarter_turn(floater, assert_same, name, features):
    """With four-fold symmetry, x becomes y and y becomes -x, including DEL and extremes."""
    deck, case = floater(name), load_case(features)
    exchanged = deck.run(case).rename(dict(VECTORS) | {y: x for x, y in VECTORS})
    expected = reverse_signs(exchanged, [x for x, _ in VECTORS])
    found = deck.run(rotated_weather(case, 90))
    assert_same(found, renumber_lines(expected, [7, 8, 1, 2, 3, 4, 5, 6]))


@pytest.mark.parametrize("degrees", [-150, 45, 180])
@pytest.mark.slow
def test_spar_rotated_with_its_moorings(floater, assert_same, degrees):
    """The hull is axisymmetric, so any angle is a symmetry."""
    deck, case = floater("oc3_spar"), load_case("parked+current+dynamic_mooring")
    expected = vector_invariants(deck.run(case), degrees)
    with deck.table("MAP.dat", "Attachment") as points:
        position = (points.X + 1j * points.Y).to_numpy() * np.exp(1j * np.radians(degrees))
        points["X"], points["Y"] = position.real, position.imag
    assert_same(vector_invariants(deck.run(rotated_weather(case, degrees))), expected)


@pytest.mark.slow
def test_tower_deflection_is_in_platform_axes(floater, assert_same):
    """OpenFAST's TTDspFA and TTDspSS do not yaw with the nacelle."""
    deck, case, channels = floater("mit_tlp"), load_case("parked"), ["TTDspFA", "TTDspSS"]
    expected = reverse_signs(deck.run(case), channels).loc[channels]
    assert_same(deck.run(rotated_weather(case, 180)), expected)


MIRRORED_LINES = {
    "oc4_deepcwind": [3, 2, 1],
    "oc3_spar": [1, 3, 2],
    "iti_barge": [8, 7, 6, 5, 4, 3, 2, 1],
    "mit_tlp": [1, 2, 7, 8, 5, 6, 3, 4],
}


@pytest.mark.parametrize(
    ("name", "features"),
    [("oc4_deepcwind", features) for features in WITHOUT_WIND]
    + [(name, "current+spreading+dynamic_mooring") for name in MIRRORED_LINES],
)
@pytest.mark.ci_cases("oc4_deepcwind-qtf", "iti_barge-current+spreading+dynamic_mooring")
def test_mirroring(floater, assert_same, name, features):
    """The mirror plane is y = 0. There is no wind, because a rotor is not its own mirror image."""
    deck, case = floater(name), load_case(features)
    expected = renumber_lines(reverse_signs(deck.run(case), ANTISYMMETRIC), MIRRORED_LINES[name])
    mirrored = case | {key: -case.get(key, 0) for key in ("WaveDir", "CurrentDir")}
    assert_same(deck.run(mirrored), expected)
