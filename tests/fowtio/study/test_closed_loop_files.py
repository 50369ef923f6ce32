"""Linearisations with a controller and without a deck, against decks and OpenFAST's trim."""

import re
import shutil
from dataclasses import replace
from pathlib import Path

import fmpy
import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import as_operating_points
from fowtio.errors import CaseError, FormatError
from fowtio.export.fmu.check import check_fmu
from fowtio.formats.deck.coverage.entries import input_coverage
from fowtio.formats.openfast.discon import read_discon
from fowtio.formats.openfast.linearisation import read_linearisation
from fowtio.results.checks import operating_point_alerts
from fowtio.results.report.figures import drawings
from fowtio.results.report.run import write_results
from fowtio.study.from_files import write_files_study
from fowtio.study.turbine.lin_files import LinFiles
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.system.assemble import natural_modes
from fowtio_model.turbine.linearisation.turbine import (
    fixed_frame,
    input_columns,
    mechanical_dofs,
    output_index,
)
from tests.support import ROOT
from tests.support.models import shared_model, with_matrices
from validation.tools.third_party import SHARED

VALIDATION = ROOT / "validation"
SPAR = VALIDATION / "scorecard/spar_5mw/files.fowt"
CHANNELS = ["PtfmSurge", "PtfmPitch", "TwrBsMyt", "RotSpeed"]


@pytest.fixture(scope="module")
def spar():
    return fowtio.build(with_matrices(fowtio.load(SPAR)))


@pytest.fixture(scope="module", params=["matrices", "blades"])
def either_spar(request, spar):
    return spar if request.param == "matrices" else shared_model(SPAR)


def steady(speed):
    sea = fowtio.SeaState(significant_height=1.0, peak_period=8.0)
    return fowtio.LoadCase(name="steady", wind_speed=speed, turbulence=None, sea=sea)


def trimmed_position(entry):
    """Return OpenFAST's surge and pitch in the files of one wind speed."""
    return np.mean([r.state_point[mechanical_dofs(r)[1]] for r in LinFiles(entry).records], axis=0)


@pytest.mark.parametrize("floater", ["spar_5mw", "semi_15mw"])
@pytest.mark.slow
def test_files_give_the_responses_of_their_deck(floater):
    """Below and above rated wind speed, with shear, yaw error, current and oblique waves.

    The limits are those required of a study without a deck. The means differ by up to 3.1 %, of
    which the first-order yaw error causes half; the scorecard compares both with OpenFAST.
    """
    study = with_matrices(fowtio.load(VALIDATION / "scorecard" / floater / "files.fowt"))
    of_files = fowtio.analyse(fowtio.build(study), study.cases[:2])
    deck = shared_model(VALIDATION / "scorecard" / floater / "study.fowt")
    assert of_files.model.source.deck is None
    for ours, theirs in zip(of_files, fowtio.analyse(deck, deck.cases[:2]), strict=True):
        found, expected = (result.statistics.select(CHANNELS) for result in (ours, theirs))
        assert found.std == pytest.approx(expected.std, rel=0.1)
        assert found.mean == pytest.approx(expected.mean, rel=0.05)
    assert not {a.code for a in operating_point_alerts(of_files)} & {
        "open_loop",
        "linearisation",
        "inflow",
    }


@pytest.mark.extended
def test_the_steady_closed_loop_is_at_the_trim_of_openfast(either_spar):
    """OpenFAST was trimmed to this controller's speed and torque, within 1 % of the offsets."""
    spar = either_spar
    for entry in spar.source.study.linearisations:
        mean = fowtio.analyse(spar, [steady(entry.wind_speed)])[0].statistics.select(CHANNELS).mean
        assert mean[:2] == pytest.approx(trimmed_position(entry)[[0, 4]], rel=0.02)


@pytest.mark.extended
def test_the_yaw_bearing_does_not_carry_the_drag_of_the_tower(either_spar):
    """It would change the moment by 3 MN m. Four azimuths leave 1 % of that at the tower base."""
    spar = either_spar
    entry = spar.source.study.linearisations[1]
    record = fixed_frame(LinFiles(entry).records)
    expected = 1e3 * record.output_point[output_index(record, "YawBrMyp")]
    found = fowtio.analyse(spar, [steady(entry.wind_speed)])[0].statistics.select(["YawBrMyp"])
    assert found.mean[0] == pytest.approx(expected, abs=0.5e6)


def test_undeflected_blades_give_the_effect_of_the_pitch_of_trimmed_ones(spar):
    """Their inertia forces would add 35 %. Straight blades without shear have 6 % more."""
    study, folder = spar.source.study, SPAR.parent / "linearisation/undeflected"
    row = replace(study.linearisations[1], files=tuple(sorted(folder.iterdir())))
    undeflected = fowtio.build(replace(study, linearisations=(row,), cases=study.cases[1:]))
    found, expected = (model.turbines[-1].linearised[-1] for model in (undeflected, spar))
    assert found.thrust_pitch == pytest.approx(expected.thrust_pitch, rel=0.08)
    assert found.torque_pitch == pytest.approx(expected.torque_pitch, rel=0.08)


@pytest.mark.extended
def test_gradients_load_the_blades_as_the_shear_input_of_openfast_does(spar):
    """A shear exponent a is a vertical gradient U a / H, with a curvature that is worth 15 %."""
    files = LinFiles(spar.source.study.linearisations[1])
    record = fixed_frame(files.records)
    dofs, _, rates = mechanical_dofs(record)
    acceleration = record.B[rates, input_columns(record, "IfW.*shear")[0]] * 90.0 / 18.0
    held = fowtio.build(
        replace(spar.source.study, parts=replace(spar.source.study.parts, controller=None))
    )
    turbine = held.turbines[0].points[1].matrices
    row = turbine.dofs.index("flap1_cosine")
    expected = turbine.mass[row] @ acceleration[[dofs.index(dof) for dof in turbine.dofs]]
    assert turbine.gradient_force[0, row] == pytest.approx(expected, rel=0.15)


@pytest.mark.extended
def test_holding_the_rotor_in_turbulence_is_a_warning(spar):
    study = spar.source.study
    held = fowtio.build(replace(study, parts=replace(study.parts, controller=None)))
    assert [
        a.severity
        for a in operating_point_alerts(as_operating_points(held))
        if a.code == "open_loop"
    ] == ["warning"]


@pytest.mark.extended
def test_a_locked_generator_is_named():
    study = fowtio.load(VALIDATION / "oc4_deepcwind/oc4_files.fowt")
    parts = replace(study.parts, controller=VALIDATION / "oc4_deepcwind/input/DISCON.IN")
    with pytest.raises(CaseError, match="GenDOF True"):
        fowtio.build(replace(study, parts=parts, linearisations=study.linearisations[:2]))


def test_a_missing_rotor_table_is_named_if_nothing_else_gives_the_rotor(spar, tmp_path):
    study = spar.source.study
    parts = replace(study.parts, controller=Path(shutil.copy(study.parts.controller, tmp_path)))
    with pytest.raises(FormatError, match="PerfFileName") as error:
        fowtio.build(replace(study, parts=parts, linearisations=()))
    assert "PerfFileName" in parts.controller.read_text().splitlines()[error.value.line - 1]


def test_a_rotor_table_beside_the_controller_counts_as_used(spar, tmp_path):
    source = spar.source.study.parts.controller
    shutil.copy(read_discon(source).performance_file, tmp_path / "table.txt")
    path = tmp_path / "DISCON.IN"
    path.write_text(
        re.sub(r'".*"(?= *! *PerfFileName)', '"../absent/table.txt"', source.read_text())
    )
    assert read_discon(path).performance_file == tmp_path / "table.txt"
    assert [e.state for e in input_coverage("rosco", path) if e.name == "PerfFileName"] == ["used"]


def test_init_offers_a_controller_for_a_free_generator(spar, tmp_path):
    shutil.copy(spar.source.study.linearisations[0].files[0], tmp_path)
    path, notes = write_files_study(tmp_path, tmp_path)
    assert re.search(r'"DEFAULT" +ControllerFile', path.read_text())
    assert any("ControllerFile" in note for note in notes)


needs_rosco_files = pytest.mark.reference(
    "decks", "reference/controller_tuning", "reference/rosco_lin"
)
ROSCO_STUDY = """--- FOWTIO STUDY FILE ---
ROSCO's linearisations of the IEA 15 MW turbine on VolturnUS-S
"{shared}/decks/dt1_digitwind/Hydro/IEA-15-240-RWT-UMaineSemi"  HydroFile
20206.35  HydroVolume
200  WtrDpth
"lin/IEA-15-240-RWT-UMaineSemi_MAP.dat"  MooringFile
17838e3  PtfmMass
"0 0 -14.4"  PtfmCM
"1.2507e10 1.2507e10 2.3667e10"  PtfmIner
"9.23e5 9.23e5 2.3e6 1.68e10 1.68e10 4.8e10"  AddBQuad
"lin/IEA-15-240-RWT-UMaineSemi_ElastoDyn.dat"  EDFile
"{shared}/reference/controller_tuning/iea15/IEA-15-240-RWT-UMaineSemi_DISCON.IN"  ControllerFile
3  NLin
WindSpeed  LinFiles
8  "lin/lin_03.*.lin"
14  "lin/lin_09.*.lin"
18  "lin/lin_13.*.lin"
1  NStates
Name  WindSpeed  Turbulence  Hs  Tp
rated  14  B  2  8
END
"""


@pytest.fixture(scope="module")
def rosco(tmp_path_factory):
    """Planar files with four digits, whose tower is older than that of ElastoDyn's input."""
    folder = tmp_path_factory.mktemp("rosco")
    (folder / "lin").mkdir()
    for file in (SHARED / "reference/rosco_lin").iterdir():
        shutil.copyfile(file, folder / "lin" / file.name)
    (folder / "study.fowt").write_text(ROSCO_STUDY.format(shared=SHARED))
    return with_matrices(fowtio.load(folder / "study.fowt"))


@needs_rosco_files
@pytest.mark.slow
def test_rosco_s_linearisations_float_at_their_operating_points(rosco, tmp_path):
    """At 8 m/s the files turn at 0.5495 rad/s, a tip-speed ratio of 8.45; DISCON.IN has 9."""
    source = rosco.parts.controller
    shutil.copyfile(read_discon(source).performance_file, tmp_path / "Cp_Ct_Cq.IEA15MW.txt")
    slower = tmp_path / "DISCON.IN"
    slower.write_text(re.sub(r"\S+(?= *! *VS_TSRopt)", "8.45", source.read_text()))
    closed = fowtio.build(rosco)
    as_linearised = fowtio.build(replace(rosco, parts=replace(rosco.parts, controller=slower)))
    held = fowtio.build(replace(rosco, parts=replace(rosco.parts, controller=None)))
    for entry in rosco.linearisations:
        for model in (held, closed if entry.wind_speed > 8 else as_linearised):
            result = fowtio.analyse(model, [steady(entry.wind_speed)])[0]
            mean = result.statistics.select(CHANNELS[:2]).mean
            assert mean == pytest.approx(trimmed_position(entry)[[0, 2]], rel=0.05)
    record = read_linearisation(rosco.linearisations[0].files[0])
    weight = -1e3 * record.output_point[record.output_names.index("ED TwrBsFzt, (kN)")]
    mass = held.turbines[0].points[0].matrices.mass[0, 0]
    assert mass == pytest.approx(weight / 9.81, rel=0.01)  # ElastoDyn's input has 7 % more


@needs_rosco_files
@pytest.mark.slow
def test_the_fmu_of_rosco_s_linearisations_has_the_controller(rosco, tmp_path):
    exported = fowtio.export_fmu(
        fowtio.build(rosco), tmp_path / "rosco.fmu", wind_speeds=[14.0], check=True
    )
    assert [finding.passed for finding in exported.findings] == [True] * 8
    series = fmpy.simulate_fmu(str(tmp_path / "rosco.fmu"), stop_time=900, output_interval=0.5)
    assert series["Rotor.Speed"].mean() == pytest.approx(0.79168, rel=0.02)  # PC_RefSpd
    assert series["Rotor.BladePitch"].std() > np.radians(1.0)


@needs_rosco_files
@pytest.mark.slow
def test_with_lateral_damping_the_check_compares_every_channel(rosco, tmp_path):
    """About 1 % of critical damping. At 18 m/s the upwind anchor is unloaded most of the time."""
    damping = ConstantMatrices("lateral", ("sway", "roll", "yaw"), damping=np.diag([1e5, 3e8, 1e8]))
    study = replace(rosco, cases=(replace(rosco.cases[0], wind_speed=18.0),))
    model = replace(fowtio.build(study), additional=damping)
    exported = fowtio.export_fmu(model, tmp_path / "rosco.fmu", wind_speeds=[18.0])
    (finding,) = (f for f in check_fmu(exported) if f.name.endswith("load case"))
    assert finding.passed
    assert "prevents the comparison" not in finding.text
    assert exported.linearised.result.statistics.select(["T_a[1]"]).minimum == 0


@pytest.mark.slow
@needs_rosco_files
def test_an_unstable_surge_without_drag_is_reported_once(rosco):
    model = replace(fowtio.build(rosco), quadratic_damping=np.zeros((6, 6)))
    texts = [a.message for a in fowtio.analyse(model, [steady(14)]).alerts]
    assert any("Surge is unstable" in text and "has no drag" in text for text in texts)
    assert not any("drag included" in text or "dominates surge" in text for text in texts)


@pytest.fixture(scope="module")
def planar(rosco):
    """Two operating points at one wind speed. Sway, roll and yaw are almost undamped."""
    model = fowtio.build(rosco)
    return fowtio.analyse(model, [steady(14), *model.cases])


@pytest.mark.slow
@needs_rosco_files
def test_a_resonance_in_a_negligible_channel_is_no_warning(planar):
    assert planar["steady"].statistics.select(["PtfmYaw"]).std < np.radians(0.01)
    alerts = [a for a in planar.alerts if a.code in ("undamped", "light_damping")]
    assert not [a.message for a in alerts if "'steady'" in a.message]


@pytest.mark.slow
@needs_rosco_files
def test_the_report_of_planar_files(planar, tmp_path):
    panels = next(drawings(planar.case_results)).figure.panels
    assert [p.title.split()[0] for p in panels[:4]] == ["Surge", "Heave", "Pitch", "Tower"]
    write_results(planar, tmp_path, figures=False)
    page = (tmp_path / "report.html").read_text(encoding="utf-8")
    # Two operating points at one wind speed are told apart.
    assert all(f"14 m/s ({name})" in " ".join(page.split()) for name in ("steady", "rated"))
    assert "tower fore-aft 1, rotor speed<" in page
    assert "include the controller in closed loop" in page


@pytest.mark.slow
def test_the_poles_of_a_tuning_are_those_of_the_state_space_with_the_same_drag(spar):
    """The lines are quasi-static. The fit of the radiation leaves 0.1 % of critical damping."""
    result = fowtio.analyse(spar, [steady(18.0)])[0]
    modes = natural_modes(result.point.system, result.point.mean, result.response.drag_damping)
    surge = modes.names.index("surge")
    poles = np.linalg.eigvals(fowtio.state_space(spar, steady(18.0), headings=[]).A)
    pole = poles[np.abs(poles - 1j * modes.frequency[surge]).argmin()]
    assert -pole.real / abs(pole) == pytest.approx(modes.damping_ratio[surge], abs=1e-3)
