"""Hydrodynamic and turbine files that contradict each other, or have gaps.

Each test damages complete files of OC4 in a known way. The complete files give the right values.
"""

import re
import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.alerts import ERROR, INFO, WARNING, Alert, by_severity
from fowtio.errors import FormatError
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.hydro.wamit import write_wamit
from fowtio.formats.hydro.wamit_qtf import write_wamit_second_order
from fowtio.formats.openfast.discon import read_discon
from fowtio.resources import case_folder
from fowtio.study.turbine.lin_files import deck_beside
from fowtio_model.hydro.coefficients import excitation_at, headings_cover
from fowtio_model.hydro.interpolation import completed_by_symmetry
from fowtio_model.turbine.structure.blade import BLADE_DOFS

OC4 = case_folder("oc4_deepcwind")
INPUT = OC4 / "input"
DECK = f'"{INPUT / "oc4.fst"}" Deck\n'
VOLUME = 13917.0


@pytest.fixture
def study(tmp_path):
    def write(entries, case="jonswap 7 10"):
        head = "--- LOAD CASES ---\nName WindSpeed Spectrum Hs Tp"
        path = tmp_path / "s.fowt"
        path.write_text(f"--- FOWTIO STUDY FILE ---\nCase\n{entries}\n{head}\nc 0 {case}\n")
        return fowtio.build(path)

    return write


def alerts(model, code):
    return [alert for alert in fowtio.analyse(model).alerts if alert.code == code]


def write_about(point, stem):
    """Write OC4's coefficients about another point; reading about -point moves them there."""
    options = {"depth": 200.0, "volume": VOLUME, "point": -np.array(point)}
    write_wamit(read_hydro(INPUT / "hydro/oc4", **options), stem)
    return f'"{stem}" HydroFile\n'


@pytest.mark.parametrize("point", [(0, 0, -13.46), (0, 0, 4)])
@pytest.mark.slow
def test_the_reference_point_is_proposed(study, tmp_path, point):
    entries = DECK + write_about(point, tmp_path / "moved")
    model = study(entries)
    (alert,) = (
        note for note in model.source.notes if getattr(note, "code", "") == "reference_point"
    )
    assert alert.severity == WARNING
    assert "confirmed" not in model.hydro.contents.stiffness
    proposed = re.search(r'HydroRefPoint to ("[^"]*")', alert.remedy)[1]
    # The members overlap at their joints, which the panels of the run do not.
    assert np.array(proposed.strip('"').split(), float) == pytest.approx(point, abs=0.2)
    corrected = study(f"{entries}{proposed} HydroRefPoint")
    assert "confirmed" in corrected.hydro.contents.stiffness
    assert not alerts(corrected, "reference_point")


@pytest.mark.extended
def test_a_horizontal_offset_of_the_reference_point(study, tmp_path):
    model = study(DECK + write_about((6, 0, -10), tmp_path / "moved"))
    (alert,) = alerts(model, "reference_point")
    x, y, z = map(float, re.search(r'HydroRefPoint to "([^"]*)"', alert.remedy)[1].split())
    assert (x, y) == pytest.approx((6, 0), abs=0.05)
    # The phases still refer to the origin, which changes the long-wave limit by x² A_w / V = 1 m.
    assert z == pytest.approx(-10, abs=1.0)


@pytest.mark.extended
def test_a_stiffness_about_another_point_than_the_forces(study, tmp_path):
    entries = DECK + write_about((0, 0, -13.46), tmp_path / "moved")
    shutil.copy(INPUT / "hydro/oc4.hst", tmp_path / "moved.hst")
    model = study(entries)
    (alert,) = alerts(model, "reference_point")
    assert alert.severity == WARNING
    assert "than the hydrostatic stiffness" in alert.remedy
    assert "confirmed" not in model.hydro.contents.stiffness


@pytest.mark.parametrize(("height", "count"), [(0.0, 0), (-13.46, 1)])
@pytest.mark.extended
def test_the_reference_point_without_a_geometry(study, tmp_path, height, count):
    drag = "--- DRAG MEMBERS ---\nName X1 Y1 Z1 X2 Y2 Z2 Diameter Cd\nrod 0 0 -20 0 0 0 6 1"
    model = study(DECK + write_about((0, 0, height), tmp_path / "moved") + drag)
    assert len(alerts(model, "reference_point")) == count
    assert "confirmed" not in model.hydro.contents.stiffness


@pytest.mark.slow
def test_a_mesh_is_evidence_too(study, tmp_path):
    panels = np.concatenate([m.panels() for m in study(DECK).source.members.segments])
    rows = "\n".join(" ".join(map(str, corner)) for corner in panels.reshape(-1, 3))
    (tmp_path / "hull.gdf").write_text(f"OC4\n1 9.81\n0 0\n{len(panels)}\n{rows}\n")
    model = study(DECK + write_about((0, 0, -8), tmp_path / "moved") + '"hull.gdf" HullFile')
    assert any("the mesh" in alert.message for alert in alerts(model, "reference_point"))


def drift_file(tmp_path, keep):
    """Write the rows of OC4's QTF for whose two periods `keep` holds."""
    rows = (INPUT / "second_order.12d").read_text().splitlines()
    kept = [row for row in rows if keep(*map(float, row.split()[:2]))]
    (tmp_path / "part.12d").write_text("\n".join(kept))
    return f'{DECK}"part.12d" DriftFile\n'


@pytest.mark.extended
def test_newman_fills_missing_pairs(study, tmp_path):
    filled = study(drift_file(tmp_path, lambda first, second: first == second))
    newman = study(f'{DECK}"{INPUT / "second_order.12d"}" DriftFile\nnewman WaveDrift')
    found, expected = (fowtio.analyse(m)[0].statistics["PtfmSurge"].std for m in (filled, newman))
    assert found == pytest.approx(expected, rel=0.02)  # they interpolate in a different order
    assert "full" not in filled.drift.source
    assert [alert.severity for alert in alerts(filled, "drift_pairs")] == [WARNING]


@pytest.mark.extended
def test_missing_pairs_far_from_the_diagonal_need_no_alert(study, tmp_path):
    model = study(drift_file(tmp_path, lambda a, b: abs(2 * np.pi * (1 / a - 1 / b)) < 0.6))
    assert model.drift.filled.any()
    assert not alerts(model, "drift_pairs")


@pytest.mark.slow
def test_the_drift_of_waves_beyond_the_file_is_estimated(study, tmp_path):
    def mean_surge(model):
        return fowtio.analyse(model)[0].statistics["PtfmSurge"].mean

    whole = mean_surge(study(drift_file(tmp_path, lambda *periods: True)))
    short = study(drift_file(tmp_path, lambda *periods: min(periods) > 7))
    (alert,) = alerts(short, "drift_range")
    estimate = float(re.search(r"estimated (\S+) m", alert.message)[1])
    assert alert.severity == WARNING
    assert 0.5 < estimate / (whole - mean_surge(short)) < 2  # it knows only the waterplane area


@pytest.mark.extended
def test_a_band_that_is_missing_inside_the_data(study, tmp_path):
    model = study(drift_file(tmp_path, lambda *periods: not any(6 < t < 10 for t in periods)))
    assert any("no data near" in alert.message for alert in alerts(model, "drift_range"))
    hydro, kept = model.hydro, np.abs(model.hydro.omega - 0.7) > 0.27
    names = ("omega", "added_mass", "radiation_damping")
    tables = {name: getattr(hydro, name)[kept] for name in names}
    holed = replace(model, hydro=replace(hydro, excitation=hydro.excitation[:, kept], **tables))
    assert [alert.severity for alert in alerts(holed, "data_range")] == [WARNING]


@pytest.mark.extended
def test_zeros_for_missing_pairs_are_filled_too(study, tmp_path):
    absent = study(drift_file(tmp_path, lambda first, second: first == second)).drift
    rows = [row.split() for row in (INPUT / "second_order.12d").read_text().splitlines()]
    blanked = (row if row[0] == row[1] else [*row[:5], "0 0 0 0"] for row in rows)
    (tmp_path / "part.12d").write_text("\n".join(map(" ".join, blanked)))
    assert study(f'{DECK}"part.12d" DriftFile').drift.transfer == pytest.approx(absent.transfer)


@pytest.mark.extended
def test_triangles_that_contradict_each_other(study):
    model = study(f'{DECK}"{INPUT / "second_order.12d"}" DriftFile')
    assert not alerts(model, "drift_symmetry")
    lower = np.tri(len(model.drift.omega), k=-1, dtype=bool)[..., None]
    transfer = np.where(lower, model.drift.transfer.conj(), model.drift.transfer)
    (alert,) = alerts(
        replace(model, drift=replace(model.drift, transfer=transfer)), "drift_symmetry"
    )
    assert alert.severity == WARNING


def test_sum_forces_with_missing_pairs_are_refused(tmp_path):
    shutil.copytree(INPUT, tmp_path, dirs_exist_ok=True)
    path = tmp_path / "hydro/oc4.12s"
    write_wamit_second_order(path, np.array([0.5, 1.0]), np.zeros(1), np.ones((1, 2, 2, 6)))
    rows = [row for row in path.read_text().splitlines() if len(set(row.split()[:2])) == 1]
    path.write_text("\n".join(rows))
    hydrodyn = tmp_path / "HydroDyn.dat"
    hydrodyn.write_text(re.sub(r"0( +SumQTF )", r"12\1", hydrodyn.read_text()))
    with pytest.raises(FormatError, match="all pairs"):
        fowtio.build(tmp_path / "oc4.fst")


@pytest.mark.extended
def test_a_table_that_ends_below_the_tower_mode(study):
    model = study(DECK, case="jonswap 2.5 9")
    assert not alerts(model, "data_range")
    hydro, kept = model.hydro, model.hydro.omega < 2.01
    tables = {
        name: getattr(hydro, name)[kept] for name in ("omega", "added_mass", "radiation_damping")
    }
    short = replace(model, hydro=replace(hydro, excitation=hydro.excitation[:, kept], **tables))
    (alert,) = alerts(short, "data_range")
    channel = alert.channels[0]
    found, right = (
        fowtio.analyse(m)[0].statistics[channel].equivalent_range for m in (short, model)
    )
    assert alert.severity == WARNING
    assert 0.5 < alert.effect / abs(found / right - 1) < 2


@pytest.mark.parametrize(("first", "last"), [(0, 180), (0, 60), (-180, 0), (30, 120)])
def test_headings_follow_from_the_symmetry_of_the_hull(oc4, first, last):
    hydro = oc4.model.hydro
    kept = np.abs(np.degrees(hydro.heading) - (first + last) / 2) < (last - first) / 2 + 0.1
    part = replace(hydro, heading=hydro.heading[kept], excitation=hydro.excitation[kept])
    headings, omega = np.radians([-30, 90, 150]), np.array([0.4, 0.8, 1.2])
    covered = headings_cover(part, headings)
    assert list(covered) == [(first, last) != (30, 120), True, True]
    expected = excitation_at(hydro, omega, headings[covered])
    # The mesh of the run has the symmetries of the hull, and the file has five digits or more.
    error = np.abs(excitation_at(part, omega, headings[covered]) - expected).max(axis=(0, 1))
    assert np.all(error < 0.005 * np.abs(expected).max(axis=(0, 1)))


def test_an_asymmetric_hull_is_not_mirrored():
    headings = np.radians([0, 90, 180])
    forces = np.ones((3, 4, 6))
    assert len(completed_by_symmetry(headings, forces)[0]) == 3


def test_opposite_headings_are_their_own_images():
    forces = np.array([[1, 0, 1, 0, 1, 0], [-1, 0, 1, 0, -1, 0]])
    assert len(completed_by_symmetry(np.radians([0, 180]), forces)[0]) == 2


def test_one_heading_suffices_only_for_a_body_of_revolution(oc4):
    def head_seas(hydro):
        kept = hydro.heading == 0
        return replace(hydro, heading=hydro.heading[kept], excitation=hydro.excitation[kept])

    spar = head_seas(read_hydro(case_folder("oc3_spar") / "input/hydro/oc3"))
    surge, sway, *_ = excitation_at(spar, [0.6], np.radians(40))[0]
    along = excitation_at(spar, [0.6], 0.0)[0, 0]
    assert [surge, sway] == pytest.approx(
        along * np.array([np.cos(0.6981), np.sin(0.6981)]), rel=1e-3
    )
    assert not headings_cover(head_seas(oc4.model.hydro), 0.5)


@pytest.mark.parametrize(("lighter", "severity"), [(760e3, WARNING), (5000e3, ERROR)])
@pytest.mark.extended
def test_a_deballasted_floater_rises(study, lighter, severity):
    results = fowtio.analyse(study(f"{DECK}{13473e3 - lighter} PtfmMass", case="jonswap 2 8"))
    assert [alert.severity for alert in results.alerts if alert.code == "balance"] == [severity]
    # Archimedes, with the waterplane area of 380 m² and the moorings' 19 kN/m, which grow with it.
    rise = lighter * 9.80665 / (1025 * 9.80665 * 380.06 + 19.1e3)
    assert results[0].statistics["PtfmHeave"].mean == pytest.approx(rise, rel=0.02)


@pytest.mark.extended
def test_a_polynomial_that_is_no_mode_of_its_blade(study):
    model = study(DECK, case="jonswap 2 8")
    model = replace(model, dofs=(*model.dofs, *BLADE_DOFS))
    assert not alerts(model, "blade_modes")
    modes = np.vstack([model.blade.modes[:2], [0, 0, 0, 0, 1]])
    (alert,) = alerts(replace(model, blade=replace(model.blade, modes=modes)), "blade_modes")
    assert (alert.severity, "BldEdgSh" in alert.message) == ("info", True)  # there is no wind


def test_the_frequencies_of_a_uniform_blade(oc4):
    """A cantilever has ω = λ² √(EI / (m L⁴)), with λ = 1.8751 and 4.6941."""
    count, length = 60, 50.0
    uniform = {"twist": np.zeros(count), "root_radius": 2.0, "length": length}
    stiffness = {"stiffness_flap": np.full(count, 1e9), "stiffness_edge": np.full(count, 4e9)}
    blade = replace(oc4.model.blade, **uniform, **stiffness)
    radius = 2.0 + length * (np.arange(count) + 0.5) / count
    assumed, true = blade.clamped_frequencies(radius, np.full(count, 300 * length / count))
    exact = np.array([1.8751**2, 4.6941**2, 2 * 1.8751**2]) * np.sqrt(1e9 / 300 / length**4)
    assert true == pytest.approx(exact, rel=2e-3)  # 60 lumped masses
    assert np.all(assumed > true)


def test_alerts_on_the_files_precede_generic_ones():
    generic = Alert(severity=WARNING, code="open_loop", message="generic")
    own = Alert(severity=WARNING, code="linearisation", message="own", effect=0.2)
    note = Alert(severity=INFO, code="deck", message="note")
    assert by_severity([note, generic, own]) == [own, generic, note]


@pytest.mark.parametrize(("version", "hint"), [("3.1.0", "is for ROSCO 3.1"), ("", "may be for")])
def test_an_unsupported_version_of_rosco_is_named(tmp_path, version, hint):
    text = re.sub(r".*! PC_RefSpd .*\n", "", (INPUT / "DISCON.IN").read_text())
    heading = f"! File written using ROSCO version {version}\n\n\n"
    (tmp_path / "DISCON.IN").write_text(heading + text)
    with pytest.raises(FormatError, match=hint):
        read_discon(tmp_path / "DISCON.IN")


def test_the_generic_controller_takes_its_rating_from_the_deck(tmp_path):
    """The NREL 5 MW turbine has 5.297 MW at 12.1 rpm (NREL/TP-500-38060)."""
    path = tmp_path / "s.fowt"
    path.write_text(f"--- FOWTIO STUDY FILE ---\nCase\n{DECK}True GenericController\n")
    rotor = fowtio.load(path).rotor
    assert (rotor.rated_power, rotor.rated_speed) == pytest.approx((5.297e6, 1.2671), rel=1e-3)


def test_a_study_selects_the_files_of_one_run(tmp_path):
    text = (OC4 / "linearisation/turbine/U11/m.1.lin").read_text("latin-1")
    for name in ("U11.1.lin", "U11.1.ED.lin", "U11.4.1.lin", "U11.fst", "U11.4.fst"):
        (tmp_path / name).write_text(text, "latin-1")
    table = '--- LINEARISATIONS ---\nWindSpeed LinFiles\n11 "U11.*.lin"\n11.4 "U11.4.*.lin"'
    (tmp_path / "s.fowt").write_text(f"--- FOWTIO STUDY FILE ---\nCase\n{DECK}{table}\n")
    files = [entry.files for entry in fowtio.load(tmp_path / "s.fowt").linearisations]
    assert files == [(tmp_path / "U11.1.lin",), (tmp_path / "U11.4.1.lin",)]
    assert [deck_beside(file).name for (file,) in files] == ["U11.fst", "U11.4.fst"]


@pytest.mark.extended
def test_a_parked_rotor_may_turn_backwards(study, tmp_path):
    text = (OC4 / "linearisation/turbine/parked/m.1.lin").read_text("latin-1")
    (tmp_path / "m.1.lin").write_text(re.sub(r"(Rotor Speed: +)\S+", r"\1-0.0001", text), "latin-1")
    modes = fowtio.analyse(study(f"{DECK}--- LINEARISATIONS ---\nWindSpeed LinFiles\n0 m.1.lin"))[
        0
    ].point.modes
    # OpenFAST's free decay has 25.6 s.
    assert 2 * np.pi / modes.frequency[modes.names.index("pitch")] == pytest.approx(25.6, rel=0.01)
