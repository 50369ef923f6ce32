"""Alerts reach people and programs; states with an error have no statistics; other files are
checked by their commands.
"""

import json
import re
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.alerts import has_errors
from fowtio.errors import CheckError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.mooring.moordyn import write_moordyn
from fowtio.report.html import alerts_html
from fowtio.results.checks import all_alerts, operating_point_alerts, table_alerts
from fowtio.results.checks.registry import run_checks
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.environment.sea import breaking_height
from fowtio_model.system.limit_cycle import drag_damping_ratio
from validation.tools.third_party import SHARED

pytestmark = pytest.mark.extended


def replaced(path, old, new):
    text = path.read_text()
    assert old in text
    path.write_text(text.replace(old, new, 1))


def test_the_embedded_study_warns_only_of_its_held_matrices(oc4, oc4_loads):
    alerts = all_alerts(oc4.model, oc4_loads.values())
    assert [(a.code, a.states) for a in alerts if a.severity != "info"] == [
        ("open_loop", ("operating",)),
        ("no_blade_data", ("operating",)),
    ]


@pytest.mark.slow
def test_a_warning_stands_at_the_top(cli, trial, tmp_path):
    study = trial(height=7.0)
    replaced(study, "10.0  3.3", "6.0  3.3")
    found = cli("run", study, "--no-figures", "-o", tmp_path / "out")
    assert found.code == 0
    assert found.out.index("Alerts") < found.out.index("Natural periods")
    assert "too steep" in found.out
    document = json.loads(cli("run", study, "--no-figures", "--json", "-o", tmp_path / "out").out)
    first = [(a["code"], a["severity"], a["states"]) for a in document["alerts"][:2]]
    assert first == [(code, "warning", ["sea"]) for code in ("omitted_physics", "sea")]
    assert "statistics" in document


def test_a_state_with_an_error_has_no_statistics(cli, trial, tmp_path):
    study = trial(height=100.0)
    found = cli("run", study, "--no-figures", "--json", "-o", tmp_path / "out")
    document = json.loads(found.out)
    assert found.code == 3
    assert not document["states"]
    assert any(a["severity"] == "error" for a in document["alerts"])
    assert not (tmp_path / "out").exists()


def test_unstable_models_are_not_exported(trial, tmp_path):
    study = trial()
    hydrodyn = study.parent / "input" / "HydroDyn.dat"
    replaced(hydrodyn, "0  0  0  0  0  0   AddBLin", "-4e5 0 0 0 0 0   AddBLin")
    with pytest.raises(CheckError, match="Surge"):
        fowtio.export_fmu(assemble_study(fowtio.load(study)), tmp_path / "a.fmu")


def test_a_missing_azimuth(trial):
    row = '11 "linearisation/turbine/U11/m.*.lin" "linearisation/turbine/U11/turbine.fst" auto'
    study = trial(rows=[row], copy=["turbine"], wind=11.0)
    model = assemble_study(fowtio.load(study))
    assert "azimuths" not in {a.code for a in operating_point_alerts(model)}
    next(study.parent.glob("linearisation/turbine/U11/m.3.lin")).unlink()
    assert "azimuths" in {
        a.code for a in operating_point_alerts(assemble_study(fowtio.load(study)))
    }


@pytest.mark.parametrize(
    ("name", "old", "new"),
    [
        ("sites/fino1.site", r"\S+(\s+CutIn\s)", r"40\1"),
        ("sites/fino1.site", r"\S+(\s+WaterDepth\s)", r"-30\1"),
        ("sites/sardinia.cost", r"\S+(\s+Thrust\s)", r"1e12\1"),
        ("sites/sardinia.cost", r"\S+(\s+WaterDepth\s)", r"5000\1"),
        ("sites/rao_peaks.opt", r"\S+(\s+RefLineLength\s)", r"10\1"),
        ("oc3_spar/hull.toml", r"kind = .*", 'kind = "ship"'),
    ],
)
def test_check_refuses_what_the_command_refuses(cli, oc4_folder, tmp_path, name, old, new):
    source = oc4_folder.parent / name
    path = tmp_path / source.name
    text, count = re.subn(old, new, source.read_text(), count=1)
    assert count
    path.write_text(text)
    for file in source.parent.glob("*.cost"):
        if file.name != path.name:
            (tmp_path / file.name).write_text(file.read_text())
    found = cli("check", path)
    assert found.code == 1
    assert found.err.startswith("error: ")
    assert "no problems" not in found.out


def test_the_box_of_the_report_is_escaped(oc4):
    assert "<script>" not in alerts_html(operating_point_alerts(oc4))
    assert alerts_html(()) == ""


@pytest.mark.parametrize(("period", "steepness"), [(5.0, 1 / 15), (11.5, 4 / 75), (16.0, 1 / 25)])
def test_seas_break(period, steepness):
    """DNV-RP-C205: 2 pi Hs / (g Tp²) is at most 1/15 up to Tp 8 s, 1/25 from 15 s, linear
    between.
    """
    expected = steepness * 9.81 * period**2 / (2 * np.pi)
    assert breaking_height(period, 9.81) == pytest.approx(expected, rel=1e-12)


@pytest.mark.parametrize(
    ("frequency", "codes"), [(2.0, {"added_mass", "kramers_kronig"}), (4.0, set())]
)
def test_irregular_frequencies_count_where_waves_are(oc4, frequency, codes):
    """An undamped oscillator in the water, as irregular frequencies and moonpools have it."""
    old = oc4.model.hydro
    omega = np.linspace(0.05, 5.0, 100) + 0.01
    at = np.searchsorted(old.omega, omega).clip(max=len(old.omega) - 1)
    added = old.added_mass[at]
    added[:, 2, 2] += 0.02 * added[0, 2, 2] / (1 - (omega / frequency) ** 2)
    data = {"added_mass": added, "radiation_damping": old.radiation_damping[at]}
    hydro = replace(old, omega=omega, excitation=old.excitation[:, at], **data)
    found = run_checks("input", (replace(oc4.model, hydro=hydro),), ())
    assert {"added_mass", "kramers_kronig"} & {a.code for a in found} == codes
    # The sea has no shorter waves for a smaller hull, unless the whole turbine is a scale model.
    small = run_checks("input", (replace(oc4.model, hydro=replace(hydro, volume=2e3)),), ())
    assert ("kramers_kronig" in {a.code for a in small}) == bool(codes)


def test_moorings_of_another_depth(trial):
    """MoorDyn's files have a depth of their own."""
    study = trial()
    fst = study.parent / "input" / "oc4.fst"
    write_moordyn(read_deck(fst).mooring, fst.with_name("lines.dat"))
    text = fst.read_text()
    for name, value in (("CompMooring", "3"), ("MooringFile", '"lines.dat"'), ("WtrDpth", "210")):
        text, count = re.subn(rf"(?m)^\s*\S+(\s+{name}\s)", rf"{value}\1", text)
        assert count == 1, name
    fst.write_text(text)
    (alert,) = (
        a
        for a in operating_point_alerts(assemble_study(fowtio.load(study)))
        if a.code == "mooring_depth"
    )
    assert "200 m of water, but the hull is in 210 m" in alert.message


def serious(alerts):
    return {alert.code for alert in alerts if alert.severity != "info"}


def test_a_dummy_rotor_is_doubted_only_in_wind(oc4_folder):
    model = fowtio.build(oc4_folder / "oc4_operating.fowt")
    dummy = model.with_value("rotor.hub_mass", 1.0)
    windy = model.cases[0]
    calm = replace(windy, wind_speed=0.0, turbulence=None)
    assert "rotor_geometry" in serious(table_alerts(dummy, [windy]))
    assert "rotor_geometry" not in serious(table_alerts(dummy, [calm]))


@pytest.mark.reference("decks")
@pytest.mark.parametrize("deck", ["dt1_digitwind/DT1.fst", "focal_c4/FOCAL_C4.fst"])
def test_the_springs_of_a_basin_are_no_implausible_lines(deck):
    alerts = fowtio.analyse(fowtio.build(SHARED / "decks" / deck)).alerts
    assert not serious(alerts) & {"anchors", "line_properties", "mooring_lines"}
    assert ("anchors", "info") in {(alert.code, alert.severity) for alert in alerts}


@pytest.mark.parametrize(
    ("damping_ratio", "drag", "severity"),
    [
        (-3e-4, "members", None),  # their drag in waves makes it stable
        (-3e-4, "matrix", "info"),
        (-3e-4, "none", "warning"),  # it grows by a third in an hour
        (-0.02, "none", "error"),
    ],
)
def test_a_motion_that_stays_small_withholds_no_statistics(trial, damping_ratio, drag, severity):
    study = trial()
    model = fowtio.build(study)
    point = assemble_study(fowtio.load(study)).points[0]
    k = point.modes.names.index("roll")
    unit_damping = np.diag([0, 0, 0, 1.0, 0, 0])
    needed = damping_ratio - point.modes.damping_ratio[k]
    damping = unit_damping * needed / drag_damping_ratio(point.system, point.modes, k, unit_damping)
    model = replace(model, additional=ConstantMatrices("roll", PLATFORM_DOFS, damping=damping))
    if drag != "members":
        quadratic = 4e10 * unit_damping * (drag == "matrix")
        model = replace(model.scaled("drag.factor", 0.0), quadratic_damping=quadratic)
    alerts = fowtio.analyse(model).alerts
    assert next((a.severity for a in alerts if a.code == "unstable"), None) == severity
    assert has_errors(alerts) == (severity == "error")


@pytest.mark.slow
def test_no_message_prints_infinity(oc4_folder):
    adrift = replace(fowtio.build(oc4_folder / "oc4.fowt"), mooring=None)
    alerts = fowtio.analyse(adrift, adrift.cases[:1]).alerts
    assert "no_moorings" in serious(alerts)
    assert not [alert.message for alert in alerts if re.search(r"\b(inf|nan)\b", alert.message)]
