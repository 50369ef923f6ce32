"""The part of a record that is replayed, and free decays in wind, against OpenFAST's records."""

import shutil
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest

import fowtio
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.output import write_outb
from fowtio.study.references import Reference

RECORDS = Path(__file__).parents[3] / "validation/short_records"
IN_WIND = RECORDS / "pitch_release_in_wind.outb"  # feathered blades in 30 m/s, released from 8°

pytestmark = pytest.mark.extended


@pytest.mark.slow
@pytest.mark.parametrize("discard", [300.0, 450.0])
def test_the_replay_omits_the_waves_of_the_discarded_start(oc4_folder, discard):
    """The waves of the whole record would give a σ that is 10 and 15 % too low."""
    sea = fowtio.SeaState(significant_height=6.0, peak_period=19.0)
    case = fowtio.LoadCase(name="swell", wind_speed=0.0, turbulence=None, sea=sea)
    results = fowtio.analyse(fowtio.build(oc4_folder / "input/oc4.fst"), [case])
    reference = Reference(case="swell", files=(RECORDS / "swell.outb",), discard=discard)
    comparison = fowtio.validate(results, reference, quadratic_drag=False)
    (heave,) = (channel for channel in comparison.channels if channel.name == "PtfmHeave")
    # The drag is linearised for the whole sea state, which is worth a few per cent in a part of it.
    assert abs(heave.std_error) < 0.03
    assert abs(heave.equivalent_error) < 0.06


@pytest.fixture
def parked_deck(oc4_folder, tmp_path):
    """The deck of the record `IN_WIND`."""
    folder = shutil.copytree(oc4_folder / "input", tmp_path / "deck")
    edits = {
        "oc4.fst": {"TMax": "130", "CompInflow": "1", "CompAero": "2"},
        "SeaState.dat": {"WaveMod": "0"},
        "InflowWind.dat": {"WindType": "1", "HWindSpeed": "30"},
        "ElastoDyn.dat": {"TwFADOF1": "False", **{f"BlPitch({k})": "90" for k in (1, 2, 3)}},
    }
    for name, values in edits.items():
        (folder / name).write_text(set_values((folder / name).read_text("utf-8"), values), "utf-8")
    shutil.copy(IN_WIND, folder / "oc4.outb")
    return folder / "oc4.fst"


@pytest.mark.slow
def test_a_decay_in_wind_passes_the_right_model_and_fails_a_wrong_one(parked_deck):
    model, record = fowtio.build(parked_deck), parked_deck.with_suffix(".outb")
    right = fowtio.validate(model, record)
    (decay,) = right.decays
    assert (decay.channel, decay.wind_speed, right.verdict) == ("PtfmPitch", 30.0, "pass")
    assert decay.case.parked.blade_pitch == pytest.approx(np.pi / 2)
    assert fowtio.validate(model.scaled("PtfmPIner", 3.0), record).verdict == "fail"


@pytest.mark.parametrize(("heading", "cell"), [("", ""), ("Turbine", "parked")])
def test_the_table_of_decay_tests_takes_a_parked_rotor(parked_deck, heading, cell):
    """Without the column Turbine, the rotor is parked because the deck parks it."""
    study = parked_deck.with_suffix(".fowt")
    study.write_text(
        "--- FOWTIO STUDY FILE ---\nDecay\noc4.fst Deck\n--- DECAY TESTS ---\n"
        f"Channel DecayFile WindSpeed {heading}\nPtfmPitch oc4.outb 30 {cell}\nEND\n",
        "utf-8",
    )
    assert fowtio.validate(study).verdict == "pass"


def test_a_swinging_motion_does_not_pass_by_its_mean(parked_deck):
    """The record is given as a stationary load case, of which only the means are compared."""
    model = fowtio.build(parked_deck)
    reference = Reference(case=fowtio.analyse(model).cases[0].name, files=(IN_WIND,), discard=10.0)
    comparison = fowtio.validate(model, reference)
    assert comparison.groups["platform motions"] == "inconclusive"
    assert any("varies strongly" in check.reason for check in comparison.checks)


def test_every_released_motion_is_compared(oc4_folder, tmp_path):
    """Heave and pitch of OC4 are uncoupled, so the sum of two decays is a release in both."""
    heave, pitch = (
        fowtio.read_timeseries(oc4_folder / f"reference/decay_{name}.outb")
        for name in ("heave", "pitch")
    )
    data = pitch.data.copy()
    of_heave = np.interp(pitch.time, heave.time, heave.channel("PtfmHeave"))
    data[:, pitch.names.index("PtfmHeave")] = of_heave
    record = write_outb(replace(pitch, data=data), tmp_path / "both.outb")
    validation = fowtio.validate(oc4_folder / "input/oc4.fst", record, tmp_path / "report")
    assert {decay.channel for decay in validation.decays} == {"PtfmHeave", "PtfmPitch"}
