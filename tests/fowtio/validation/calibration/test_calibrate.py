"""Calibration against OpenFAST records, whose coefficients are known, and against measurements."""

import json
import os
import shutil
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest
from typer.testing import CliRunner

import fowtio
from fowtio.cli.program import app
from fowtio.errors import CaseError
from fowtio.formats.series.channels import ChannelName
from fowtio.study.building.coefficients import damping_fields
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.parts import COEFFICIENTS, Coefficient
from fowtio.study.references import DecayReference
from fowtio.study.schemas.writing import EditedFile
from fowtio.study.study_file import STUDY_FILE
from fowtio.validation.decay import compare_decay
from tests.support import ROOT
from validation.tools.third_party import SHARED

HERE = Path(__file__).parent
TRUTH = (1.0, 9.6)  # factor on Cd, and AxCd, in HydroDyn's file
WRONG = "2 NCoef\nCoefficient Value\nCdFactor 2.5\nAxCd 3\n"
DECAYS = """3 NDecay
Channel DecayFile
PtfmSurge "{0}/reference/decay_surge.outb"  ! a remark
PtfmHeave "{0}/reference/decay_heave.outb"
PtfmPitch "{0}/reference/decay_pitch.outb"
"""
RY = (ChannelName("PtfmPitch", "RY"),)


@pytest.fixture
def study(oc4_folder, tmp_path):
    def write(text: str) -> Path:
        head = '--- FOWTIO STUDY FILE ---\nOC4\n"{0}/input/oc4.fst" Deck\n7 DOFs\n'
        (tmp_path / "a.fowt").write_text(
            (head + text).format(os.path.relpath(oc4_folder, tmp_path))
        )
        return tmp_path / "a.fowt"

    return write


@pytest.mark.slow
def test_the_command_recovers_the_deck_and_predicts_another_decay(study, tmp_path):
    options = ["--on", "*surge*", "--on", "*heave*", "--json", "--no-figures"]
    options += ["-o", str(tmp_path / "out put")]
    done = CliRunner().invoke(app, ["calibrate", str(study(WRONG + DECAYS)), *options])
    assert done.exit_code == 0, done.exception
    data = json.loads(done.stdout)
    for found, truth in zip(data["coefficients"], TRUTH, strict=True):
        assert 0.9 * truth < found["low"] < truth < found["high"] < 1.1 * truth
    assert data["validation"]["verdict"] == "pass"
    written = fowtio.load(data["study"])
    assert [d.use for d in written.decays] == ["calibration", "calibration", "validation"]
    assert "a remark" not in written.path.read_text()
    assert max(j.drag for j in fowtio.build(written).source.members.joints) == found["value"]
    again = CliRunner().invoke(app, ["calibrate", data["study"], *options])
    assert "would replace" in str(again.exception)


@pytest.mark.extended
def test_a_fit_that_passes_names_the_channels_that_fail_the_validation(study, tmp_path):
    """The heave plates do not change the pitch period, which cannot be within 0.001 %."""
    text = """1 NCoef\nCoefficient\nAxCd\n2 NDecay\nChannel DecayFile Tolerance
PtfmHeave "{0}/reference/decay_heave.outb" 5
PtfmPitch "{0}/reference/decay_pitch.outb" 0.001
"""
    options = ["--on", "*heave*", "--no-figures", "-o", str(tmp_path / "out")]
    done = CliRunner().invoke(app, ["calibrate", str(study(text)), *options])
    printed = " ".join(done.stdout.split())
    assert done.exit_code == 3
    assert "Fit: pass" in printed
    assert "Channels that fail and were not fitted: PtfmPitch." in printed
    assert "Fitted channels that fail" not in printed


@pytest.mark.slow
def test_quadratic_damping_replaces_the_heave_plates(study):
    """ρ AxCd A / 4 of three plates of 24 m; the braces add a little."""
    path = study("1 NCoef\nCoefficient Value Fit\nAxCd 0 False\n" + DECAYS)
    linear, quadratic = fowtio.calibrate(path, on="*heave*").coefficients
    assert quadratic.low < 3 * 1025 * 9.6 / 4 * np.pi * 12**2 < quadratic.high < 1.2 * quadratic.low
    assert linear.low == 0


@pytest.mark.extended
def test_too_much_drag_is_not_cancelled_by_negative_damping(study):
    path = study("1 NCoef\nCoefficient Value\nAxCd 20\n" + DECAYS)
    result = fowtio.calibrate(path, on="*heave*", fit=["AddBLin:heave", "AddBQuad:yaw"])
    assert [c.value for c in result.coefficients] == [0, 0]
    assert result.coefficients[1].status == "not identified"
    assert result.verdict == "fail"
    assert "zero_damping" in [alert.code for alert in result.alerts]


def test_a_reduced_diagonal_leaves_a_dissipative_matrix(oc4):
    at_keel = np.array([1, 0, 0, 0, -10.0, 0])
    model = oc4.model.with_value("quadratic_damping", np.outer(at_keel, at_keel * abs(at_keel)))
    matrix = damping_fields(model, [Coefficient("AddBQuad", "surge", 0.1)])["quadratic_damping"]
    velocity = np.random.default_rng(0).normal(size=(1000, 6))
    assert matrix[0, 0] == 0.1
    assert np.einsum("ki,ij,kj->k", velocity, matrix, velocity * abs(velocity)).min() >= 0


def test_the_sides_of_a_pontoon_have_their_own_coefficients(study):
    members = "1 NMembers\nName X1 Y1 Z1 X2 Y2 Z2 Diameter SideB Cd\np 0 0 -9 40 0 -9 12 7 1\n"
    drag = fowtio.build(study(members + "1 NCoef\nCoefficient Value\nCdA 3\n")).drag
    assert sorted(drag.factors.sum(axis=0)) == pytest.approx(1025 / 2 * 40 * np.array([7, 3 * 12]))


@pytest.mark.parametrize(
    ("text", "arguments", "message"),
    [
        ("", {}, "nothing to fit to"),
        (DECAYS, {"on": "storm"}, "no reference is named storm; there are decays"),
        (DECAYS, {"fit": "Ca"}, "expected one of AddBLin"),
        (DECAYS, {"fit": "AddBLin:surge,pitch"}, "some of surge, sway and heave"),
        (DECAYS + "1 NCoef\nCoefficient Value\nCd -1", {}, "line 12: Value is -1"),
        (DECAYS + "3 NCoef\nCoefficient Of\nCd 1\nCd *\nCd leg", {}, "(?s)(?=.*leg).*the same"),
    ],
)
def test_wrong_input(study, text, arguments, message):
    with pytest.raises(fowtio.FowtioError, match=message):
        fowtio.calibrate(study(text), **arguments)


def test_a_copied_study_names_the_same_files(oc4, tmp_path):
    old, path = oc4.model.source.study, tmp_path / "copy.fowt"
    file = EditedFile.for_folder(STUDY_FILE, old.path, tmp_path)
    file.set_column("references", "Use", {r.line: "calibration" for r in old.references})
    file.set_table(COEFFICIENTS, [{"kind": "Cd"}], ["a comment"])
    path.write_text(file.text())
    new = fowtio.load(path)
    for table in ("linearisations", "references", "decays"):
        a, b = ([f.resolve() for r in getattr(s, table) for f in r.files] for s in (old, new))
        assert a == b
    assert {r.use for r in new.references} == {"calibration"}


def pitch_decay(folder: Path, scale: float = 1.0, disturbance: float = 0.0) -> DecayReference:
    time, pitch = np.loadtxt(HERE / "pull_and_hold.csv", delimiter=",", skiprows=1).T
    values = np.column_stack([time / np.sqrt(scale), pitch + disturbance * np.sin(0.06 * time)])
    np.savetxt(folder / "d.csv", values, delimiter=",", header="Time (s),RY (deg)", comments="")
    return DecayReference(channel="PtfmPitch", file=folder / "d.csv", channels=RY, scale=scale)


@pytest.mark.parametrize("scale", [1, 50])
def test_pull_and_hold(oc4, tmp_path, scale):
    """Without pull and noise, the quadratic damping of this record is 1.42 % per degree."""
    found = compare_decay(oc4, pitch_decay(tmp_path, scale))
    assert found.release == pytest.approx(90, abs=0.5)
    assert np.radians(found.damping_quadratic_reference) == pytest.approx(0.0142, rel=0.02)
    assert found.verdict == "pass"


@pytest.mark.extended
def test_the_drag_of_the_lines_damps_a_decay(oc4_folder):
    """OpenFAST 5.0 with moordyn.fst (20 segments, DT 0.1 s), released from a surge of 8 m.

    The lines give a third of the damping. The record gives the total to 5 %.
    """
    operating_points = assemble_study(fowtio.load(oc4_folder / "input/moordyn.fst"))
    decay = DecayReference(channel="PtfmSurge", file=HERE / "surge_moordyn.csv")
    assert np.abs(compare_decay(operating_points, decay).level_errors).max() < 0.05


@pytest.mark.extended
def test_a_poor_decay_neither_passes_nor_calibrates(oc4, study, tmp_path):
    decay = pitch_decay(tmp_path, disturbance=0.5)
    assert compare_decay(oc4, decay).verdict == "inconclusive"
    with pytest.raises(CaseError, match="of the variance"):
        fowtio.calibrate(replace(fowtio.load(study("")), decays=(decay,)))


@pytest.mark.extended
@pytest.mark.parametrize(
    "seed", [1, *(pytest.param(k, marks=pytest.mark.slow) for k in range(2, 7))]
)
def test_the_intervals_of_a_record_cover_the_deck(study, seed):
    text = "1 NStates\nName Spectrum Hs\nsea white_noise 1.766352\n0.005 NoiseLow\n0.2 NoiseHigh\n"
    text += f'1 NRef\nCase RefFiles Discard\nsea "{{0}}/reference/wn7_s{seed}.outb" 2000\n'
    for found, truth in zip(fowtio.calibrate(study(WRONG + text)).coefficients, TRUTH, strict=True):
        assert 0.7 * truth < found.low < truth < found.high < 1.3 * truth


@pytest.mark.extended
@pytest.mark.reference("reference/external/focal_c4")
def test_the_focal_decays():
    """Lenfest (2023) reports 80.79 s with a cable bundle, which shortens the period by 2 %."""
    result = fowtio.calibrate(SHARED / "reference/external/focal_c4/c4.fowt", on="decay_surge1.out")
    assert result.verdict == "pass"
    for decay in result.validation.decays:
        assert 80.79 < decay.period_reference < 1.02 * 80.79
        assert not decay.fit.defect


@pytest.mark.slow
@pytest.mark.reference("reference/external/basin_waves")
def test_one_basin_sea_predicts_the_others(tmp_path):
    """The aim is 15 %. The manual reports the miss in the pitch of the highest sea."""
    for name in ("deck", "model_scale.csv"):
        (tmp_path / name).symlink_to(SHARED / "reference/external/basin_waves" / name)
    path = shutil.copy(ROOT / "docs/basin/members.fowt", tmp_path)
    result = fowtio.calibrate(path, on="sea2")
    assert result.verdict == "pass"
    errors = {(c.case, c.channel): c.error_after for c in result.changes if c.quantity == "σ"}
    cases = [(f"sea{k}", f"Ptfm{dof}") for k in "123" for dof in ("Surge", "Heave", "Pitch")]
    assert [case for case in cases if abs(errors[case]) > 0.15] == [("sea3", "PtfmPitch")]
    assert ("sea3", "PtfmSway") in errors  # not fitted, but the largest error of the validation
