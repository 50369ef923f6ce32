"""Options of strip theory and of the sea on whole floaters, with their alerts and errors."""

import re
import shutil

import numpy as np
import pytest

import fowtio
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.openfast.edit import set_table, set_values
from fowtio_model.environment.sea import wave_spectrum
from tests.support import driver_cases as cases


@pytest.fixture
def oc4(tmp_path, oc4_folder):
    """Return a function that runs OC4 with a changed HydroDyn file and sea."""
    shutil.copytree(oc4_folder / "input", tmp_path, dirs_exist_ok=True)

    def run(edit=str, **sea):
        values = {name: str(value) for name, value in sea.items()}
        for name, change in (
            ("HydroDyn.dat", edit),
            ("SeaState.dat", lambda t: set_values(t, values)),
        ):
            (tmp_path / name).write_text(change((oc4_folder / "input" / name).read_text()))
        return fowtio.run_study(tmp_path / "oc4.fst")

    return run


def plates(options):
    return lambda text: set_table(text, "NAxCoef", ["1 0 0 1", f"2 9.6 0 1 {options}"])


def statistic(results, channel, name="std"):
    return results.to_pandas().loc[("deck", channel), name]


def warnings(results):
    return {alert.code: alert.message for alert in results.alerts if alert.severity != "info"}


def nonlinear_std(result, elevation, channels):
    """Return simulated standard deviations in steps of 1 s; the last may begin a new period."""
    series = simulate_channels(
        result.solution, Realisation(count=len(elevation), step=1.0, elevation=elevation)
    )
    return np.array([series[name][:-1].std() for name in channels])


@pytest.mark.extended
def test_drag_by_depth_in_a_current(oc4):
    def edit(text):
        profile = ((15, 1.6), (-3.9, 1.6), (-4.1, 0.4), (-25, 0.4))
        text = set_table(text, "NCoefDpthCyl", [f"{z} {cd}" + " 1" * 13 for z, cd in profile])
        return re.sub(r"3( +1 +TRUE +! upper column)", r"2\1", text)

    results = oc4(edit, WaveMod=0, CurrMod=1, CurrDIV=1)
    # OpenFAST 5.0.0, mean over one surge period of a decaying transient
    assert statistic(results, "PtfmSurge", "mean") == pytest.approx(5.47, rel=0.01)
    assert statistic(results, "T[2]", "mean") == pytest.approx(1414e3, rel=0.01)
    assert not warnings(results)


@pytest.mark.slow
def test_filter_of_the_end_drag(oc4):
    plain, filtered = (oc4(plates(o), WaveHs=6, WaveTp=17) for o in ("", "0 0.07 0.5"))
    ratio = statistic(filtered, "PtfmHeave") / statistic(plain, "PtfmHeave")
    assert ratio == pytest.approx(1.346 / 1.272, abs=0.015)  # OpenFAST 5.0.0, only 12 waves


@pytest.mark.extended
def test_regular_wave_at_the_heave_resonance(oc4):
    results = oc4(WaveMod=1, WaveHs=2, WaveTp=17, WaveTMax=170)
    expected = nonlinear_std(results[0], np.cos(2 * np.pi * np.arange(341) / 17), ["PtfmHeave"])
    # The band is 1 % wide. Gaussian drag coefficients would be 33 % too large.
    assert statistic(results, "PtfmHeave") == pytest.approx(expected[0], rel=0.01)
    heave, amplitude = results[0].statistics.select(["PtfmHeave"]), 2**0.5 * expected[0]
    assert heave.extreme == pytest.approx(amplitude, rel=0.01)
    assert heave.equivalent_range == pytest.approx(
        2 * amplitude / 17 ** (1 / heave.exponent), rel=0.01
    )
    assert "regular_wave" not in warnings(results)


@pytest.mark.slow
@pytest.mark.parametrize(("options", "current"), [("", 1.0), ("1 0.07 0.5", 0.0)])
def test_slow_motions_by_asymmetric_drag(oc4, options, current):
    results = oc4(plates(options), WaveHs=8, WaveTp=10, CurrMod=1, CurrDIV=current)
    omega, channels = 2 * np.pi * np.fft.rfftfreq(2**15), ["PtfmSurge", "PtfmHeave", "PtfmPitch"]
    size = np.sqrt(wave_spectrum(results[0].case.sea, omega) * omega[1] / 2)
    phase = np.exp(2j * np.pi * np.random.default_rng(1).random(len(omega)))
    expected = nonlinear_std(results[0], np.fft.irfft(size * phase, norm="forward"), channels)
    # The record has 300 surge periods.
    assert [statistic(results, c) for c in channels] == pytest.approx(expected, rel=0.05)


@pytest.mark.extended
def test_floater_rises_with_the_water_and_a_current_needs_drag(tmp_path):
    seas = ({"MSL2SWL": level, "WaveMod": 0} | cases.FOLLOWING for level in (0, 2))
    low, high = (fowtio.run_study(cases.write_sea(tmp_path, sea)) for sea in seas)
    rise = statistic(high, "PtfmHeave", "mean") - statistic(low, "PtfmHeave", "mean")
    # The vertical mooring stiffness is from NREL/TP-500-47535; it changes slightly with the rise.
    water, mooring = 1025 * 9.80665 * np.pi / 4 * 9.23**2, 11940
    assert rise == pytest.approx(2 * water / (water + mooring), rel=0.002)
    assert "exerts no force" in warnings(low)["current"]


def test_tapered_member_that_hydrodyn_reverses(tmp_path):
    tapered = {"NPropSetsCyl": ["1 9.4 0.1", "2 9.03 0.1"], "NMembers": ["1 2 1 2 1 1 0 1 1 1 F"]}
    results = fowtio.run_study(cases.write_deck(tmp_path, cases.SPAR | tapered, WaveMod=0))
    assert "exchanges their sections" in warnings(results)["tapered_member"]


@pytest.mark.parametrize(
    ("name", "change", "words"),
    [
        ("by_depth", {"NCoefDpthCyl": [cases.varied(z, 14, 5) for z in (0, 20)]}, "descending"),
        ("by_depth", {"NCoefDpthCyl": [cases.varied(z, 14, 5) for z in (9, -9)]}, "0 to -18 m"),
        ("maccamy_fuchs", {"sea": {}}, "above zero for MCFD"),
        ("box", {"SimplCdA": "1 " * 8 + "MCF MCF" + " 1" * 8}, "cylinders only"),
        ("box", {"NAxCoef": ["1 1 1 1 0 0.1 2"]}, "AxFDLoFSc from 0 to 1"),
    ],
)
def test_impossible_tables(tmp_path, name, change, words):
    with pytest.raises(FormatError, match=words) as error:
        read_deck(cases.write_deck(tmp_path, cases.MEMBERS[name] | change))
    assert error.value.line
