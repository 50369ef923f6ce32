"""OC4 at another scale, in the same water and gravity, gives the same scaled results.

There is no wind, because the turbulence models of IEC 61400-1 have fixed length scales.
"""

from functools import partial
from operator import mul

import numpy as np
import pytest

import fowtio
from fowtio.study.references import Reference
from tests.support.floaters import STATISTICS, load_case

pytestmark = pytest.mark.extended

# Inputs by the exponent of the length scale
VALUES = {
    "main.fst": {1: "WtrDpth"},
    "SeaState.dat": {-0.5: "WvLowCOff WvHiCOff WvHiCOffD", 0.5: "WaveTp WaveDT", 1: "WaveHs"},
    "HydroDyn.dat": {0.5: "RdtnTMax", 1: "WAMITULEN", 3: "PtfmVol0"},
    "MoorDyn.dat": {-0.5: "cBot", 0.5: "dtM"},
    "ElastoDyn.dat": {
        1: "TipRad HubRad OverHang NacCMxn NacCMzn NcIMUxn NcIMUzn Twr2Shft TowerHt TowerBsHt "
        "PtfmCMzt",
        3: "HubMass NacMass PtfmMass",
        5: "HubIner HubIner_Teeter GenIner NacYIner PtfmRIner PtfmPIner PtfmYIner",
    },
}
COLUMNS = {
    "HydroDyn.dat": {1: "Jointxi Jointyi Jointzi PropD PropThck MDivSize"},
    "MoorDyn.dat": {1: "Diam X Y Z UnstrLen", 2: "MassDen", 3: "EA"},
    "ElastoDyn_Tower.dat": {2: "TMassDen", 5: "TwFAStif TwSSStif"},
    "ElastoDyn_Blade.dat": {2: "BMassDen", 5: "FlpStff EdgStff"},
}
PERIOD_COLUMNS = {"hydro/oc4.1": 1, "hydro/oc4.3": 1, "hydro/oc4.12d": 2}
STUDY = {"Hs": 1, "Tp": 0.5, "Current": 0.5, "Duration": 0.5, "FreqMin": -0.5, "FreqMax": -0.5}
UNITS = {"m": 1, "rad": 0, "m/s^2": 0, "N": 3, "N m": 4}

GRID = {"FreqMin": 0.0003, "FreqMax": 1.0}
QUASI_STATIC = {"WaveDrift": "none", "LineDynamics": "quasi_static", "Duration": 3600.0}
CASES = {
    "linear_drag": QUASI_STATIC | GRID | load_case("waves", DragModel="relative"),
    "given_range": QUASI_STATIC | GRID | load_case("waves"),
    "qtf_file": QUASI_STATIC | load_case("waves", WaveDrift="full"),
    **{
        name: QUASI_STATIC | load_case(name)
        for name in ("waves", "current", "qtf", "dynamic_mooring")
    },
}


def factors(inputs, scale):
    for file, groups in inputs.items():
        for exponent, names in groups.items():
            yield from ((file, name, scale**exponent) for name in names.split())


def scale_deck(deck, scale):
    for file, name, factor in factors(VALUES, scale):
        deck.set(file, **{name: partial(mul, factor)})
    for file, name, factor in factors(COLUMNS, scale):
        with deck.table(file, name) as table:
            table[name] *= factor
    for file, count in PERIOD_COLUMNS.items():  # the other columns are non-dimensional
        rows = [line.split() for line in (deck.folder / file).read_text().splitlines()]
        for row in rows:
            row[:count] = [str(p * scale**0.5 if p > 0 else p) for p in map(float, row[:count])]
        (deck.folder / file).write_text("".join(" ".join(row) + "\n" for row in rows))


def wave_only(deck):
    deck.set("main.fst", CompAero=0, CompServo=0, CompMooring=3, MooringFile="MoorDyn.dat")
    (deck.folder / "second_order.12d").rename(deck.folder / "hydro/oc4.12d")
    return deck


def scaled_case(case, scale):
    return case | {
        key: case[key] * scale**exponent for key, exponent in STUDY.items() if key in case
    }


def scaled_statistics(statistics, scale):
    out = statistics.copy()
    out[STATISTICS] = out[STATISTICS].mul(scale ** out.unit.map(UNITS.__getitem__), axis=0)
    out["equivalent_range"] /= np.sqrt(scale) ** (1 / out.wohler_exponent)  # 1 Hz at any scale
    return out


@pytest.mark.parametrize("scale", [0.02, 2.0])
@pytest.mark.parametrize("name", CASES)
@pytest.mark.slow
def test_froude_scaling(floater, assert_same, name, scale):
    deck, case = wave_only(floater()), CASES[name]
    deck.set("HydroDyn.dat", DiffQTF=12 if name == "qtf_file" else 0)
    expected = scaled_statistics(deck.run(case), scale)
    scale_deck(deck, scale)
    assert_same(deck.run(scaled_case(case, scale)), expected)


@pytest.mark.slow
def test_a_basin_model_has_the_warnings_of_the_prototype(floater):
    def warnings(case):
        deck.run(case)
        alerts = fowtio.run_study(deck.folder / "study.fowt").alerts
        return [alert for alert in alerts if alert.severity != "info"]

    deck, case = wave_only(floater()), load_case("qtf+current", Duration=1800.0)
    expected = [alert.code for alert in warnings(case)]
    scale_deck(deck, 0.02)
    found = warnings(scaled_case(case, 0.02))
    assert [alert.code for alert in found] == expected, [alert.message for alert in found]


@pytest.mark.slow
def test_validation_at_model_scale(floater, oc4_folder):
    """OpenFAST's record scaled to 1:50 gives the same errors, within the 1 % of the grids."""

    def errors(scale):
        band = (0.005 / scale**0.5, 0.2 / scale**0.5)
        model = fowtio.build(fowtio.load(deck.folder / "main.fst"))
        sea = fowtio.SeaState(kind="white_noise", significant_height=1.77 * scale, band=band)
        case = fowtio.LoadCase(name="sea", wind_speed=0.0, turbulence=None, sea=sea)
        files = (oc4_folder / "reference/wn7_s1.outb",)
        reference = Reference(case="sea", files=files, discard=2000 * scale**0.5, scale=scale)
        found = fowtio.validate(fowtio.analyse(model, [case]), reference, quadratic_drag=False)
        assert not found.evidence.has_errors
        return np.concatenate(
            [(c.std_error, *(band.error for band in c.rao_bands)) for c in found.channels[:3]]
        )

    deck = wave_only(floater())
    expected = errors(1.0)
    scale_deck(deck, 0.02)
    assert errors(0.02) == pytest.approx(expected, abs=0.01)


@pytest.mark.slow
def test_the_state_space_of_a_basin_model(floater):
    deck = wave_only(floater())
    scale_deck(deck, 0.02)
    deck.run(scaled_case(CASES["waves"], 0.02))
    found = fowtio.state_space(deck.folder / "study.fowt")
    assert found.check.passed, found
    assert found.check.omega[-1] > np.pi / np.sqrt(0.02)  # 0.5 Hz at full scale
    assert found.time_advance < 60 * np.sqrt(0.02)
