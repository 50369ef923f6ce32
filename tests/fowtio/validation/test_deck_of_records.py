"""What a validation takes from the deck of its records: the rotor's speed, and the warnings."""

import json
import shutil
import subprocess
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.formats.openfast.output import write_outb
from fowtio.study.study_file import load
from fowtio.validation.causes.report import UNEXPLAINED, causes_table
from fowtio.validation.inference.study import infer_study
from fowtio.validation.results import CauseSearch
from tests.support.deck_variants import change, write_deck

pytestmark = pytest.mark.extended

RPM = np.pi / 30
WITHOUT_AIR = "OpenFAST linked with NWTC Subroutine Library; ElastoDyn; SeaState; HydroDyn; MAP++"


def white_noise(oc4_folder, path, rpm=None):
    """Write 1000 s of a bundled record, with a channel of the rotor speed if that is given."""
    series = fowtio.read(oc4_folder / "reference/wn7_s1.outb")
    kept = series.time < series.time[0] + 1000
    series = replace(series, time=series.time[kept], data=series.data[kept])
    if rpm is not None:
        data = np.column_stack([series.data, rpm + 0.01 * np.sin(series.time)])
        names, units = (*series.names, "RotSpeed"), (*series.units, "rpm")
        series = replace(series, data=data, names=names, units=units)
    return write_outb(replace(series, description=WITHOUT_AIR), path)


@pytest.mark.parametrize(
    ("of_model", "of_run", "recorded", "expected"),
    [
        (0, 12.125, None, 12.125),
        (0, 12.125, 12.125, 12.125),
        (0, 12.125, 6.9, 6.9),  # as if the generator had slowed it
        (0, None, 9.0, 9.0),
        (12.1, None, None, 12.1),
        (12.1, 0, None, 0.0),
    ],
)
def test_speed_of_the_rotor(oc4_folder, tmp_path, of_model, of_run, recorded, expected):
    deck = write_deck(tmp_path / "model", ed={"RotSpeed": of_model})
    if of_run is not None:
        write_deck(tmp_path, ed={"RotSpeed": of_run})
    record = white_noise(oc4_folder, tmp_path / "oc4.outb", recorded)
    (case,) = infer_study(load(deck), [record], tmp_path).study.cases
    assert case.wind_speed == 0
    assert case.parked.rotor_speed == pytest.approx(expected * RPM)


def test_the_warnings_of_run_are_possible_causes(oc4_folder, tmp_path):
    """One warning is about the deck's load case, and one about an input that only it uses."""
    deck = write_deck(
        tmp_path,
        "operating.fst",
        main={"CompInflow": 0, "CompServo": 0},
        ed={"GenDOF": False, "RotSpeed": 12.1},
        sea={"WaveMod": 2, "ConstWaveMod": 1},
    )
    record = white_noise(oc4_folder, deck.with_suffix(".outb"))
    validation = fowtio.validate(oc4_folder / "input/oc4.fst", record, causes=False)
    expected = {("deck_condition", "still_air"), ("not_modelled", "ConstWaveMod")}
    assert expected <= {(alert.code, alert.kind) for alert in validation.alerts}

    # After a search without a result, they take the place of "unexplained".
    search = CauseSearch(causes=(), tried=(), untried=(), unsolved=())
    warned = replace(validation.comparisons[0], search=search)
    rows = causes_table([warned, replace(warned, deck_warnings=())]).rows
    assert "ConstWaveMod" in rows[0][2]
    assert rows[1][2] == UNEXPLAINED


@pytest.mark.slow
def test_tensions_named_after_nodes_give_the_same_comparison(oc4_folder, tmp_path):
    series = fowtio.read(oc4_folder / "reference/storm_moordyn.outb")
    spellings = {"FAIRTEN1": "L1N30T", "FAIRTEN2": "CON5T", "FAIRTEN3": "LINE3N30TE"}
    renamed = replace(series, names=tuple(spellings.get(name, name) for name in series.names))
    record = write_outb(renamed, tmp_path / "storm.outb")
    validation = fowtio.validate(oc4_folder / "input/moordyn.fst", record, causes=False, discard=0)
    compared = {channel.name: channel for channel in validation.comparisons[0].channels}
    for line in (1, 2, 3):
        expected = series.channel(f"FAIRTEN{line}").std()
        assert compared[f"T[{line}]"].prediction.std_reference == pytest.approx(expected, rel=0.01)


@pytest.mark.skipif(not shutil.which("openfast"), reason="needs OpenFAST")
@pytest.mark.slow
def test_yaw_of_the_spar_in_white_noise(cli, oc4_folder, tmp_path):
    """In head seas, only the gyroscopic moment of the rotor yaws the spar."""
    source = oc4_folder.with_name("oc3_spar") / "input"
    shutil.copytree(source, tmp_path, dirs_exist_ok=True, copy_function=shutil.copyfile)
    change(tmp_path / "oc3.fst", {"TMax": 700, "DT": 0.125, "DT_Out": 0.5})
    change(tmp_path / "SeaState.dat", {"WaveMod": 3, "WaveTMax": 700, "WvHiCOff": 1.6, "NX": 3})
    change(tmp_path / "ElastoDyn.dat", {"RotSpeed": 12.1, "GenDOF": True, "TwFADOF1": False})
    subprocess.run(["openfast", "oc3.fst"], cwd=tmp_path, check=True, capture_output=True)
    options = "--no-figures", "--json", "-o", tmp_path / "out"
    result = cli("validate", tmp_path / "oc3.fst", tmp_path / "oc3.outb", *options)
    yaw = json.loads(result.out)["channels"]["PtfmYaw"]
    assert np.degrees(yaw["std_reference"]) > 0.1
    assert abs(yaw["std_error"]) < 0.03
    assert yaw["rao_error"] < 0.03
