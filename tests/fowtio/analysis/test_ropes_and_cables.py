"""Ropes, networks and power cables in a whole analysis, against MoorDyn."""

import json
import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.resources import case_folder
from fowtio_model.environment.current import Current
from fowtio_model.loads.line_tension import tension_along
from fowtio_model.mooring.system import mooring_state
from validation.moorings import compare

pytestmark = pytest.mark.extended

external = pytest.mark.reference("reference/external/ropes_and_cables")
CABLE = """--------- ROD TYPES ---------
Name Diam Mass/m Cd Ca CdEnd CaEnd
(name) (m) (kg/m) (-) (-) (-) (-)
joint 0.2 0 0 0 0 0
--------- RODS ---------
ID RodType Attachment Xa Ya Za Xb Yb Zb NumSegs Outputs
(#) (name) (word) (m) (m) (m) (m) (m) (m) (-) (-)
1 joint Free 100 0 -170 99 0 -170 0 -
2 joint Free 50 0 -150 49 0 -150 0 -
3 joint Fixed 220 0 -200 219 0 -200 0 -
4 joint Coupled 5 0 -20 5 0 -19 0 -
---------------------- POINTS"""


@pytest.fixture
def deck(tmp_path):
    return shutil.copytree(case_folder("oc4_deepcwind") / "input", tmp_path / "deck")


def change(path, *pairs):
    text = path.read_text()
    for old, new in pairs:
        assert old in text
        text = text.replace(old, new)
    path.write_text(text)


def test_viscoelastic_ropes(deck):
    """OpenFAST 5.0.0 with a rigid tower, in waves of fixed amplitudes that repeat after 200 s.

    Its 10 segments and 20 waves allow 5 %. With the static stiffness σ of the tension is half.
    """
    rope = "0.12 16.0 6.0E7|1.2E8 4E9|5E6 0 1.2", " 795 10"
    chain = "0.0766  113.35   7.536E8  -0.8      0        1.6", " 835.35    30"
    change(deck / "MoorDyn.dat", *zip(chain, rope, strict=True))
    change(deck / "ElastoDyn.dat", ("True   TwFADOF1", "False TwFADOF1"))
    change(deck / "SeaState.dat", ("2.0   WaveHs", "6 WaveHs"))
    study = fowtio.load(deck / "moordyn.fst")
    found = fowtio.run_study(study)[0].statistics.select(["T[2]", "PtfmSurge"])
    assert found.std == pytest.approx([83.3e3, 0.540], rel=0.05)
    still = replace(study, options=replace(study.options, line_dynamics="quasi_static"))
    assert "rope_stiffness" in [alert.code for alert in fowtio.run_study(still).alerts]


def test_bathymetry(deck):
    """OpenFAST 5.0.0 with the platform held; its lines have 30 segments."""
    (deck / "seabed.txt").write_text("\nnGridX 2\nnGridY 1\n-1000 1000\n0 225 175\n")
    anchors = ("383   -200.0", "383 -189.5"), ("383  -200.0", "383 -189.5"), ("-200.0", "-220.9")
    change(deck / "MoorDyn.dat", *anchors, ("0.002    dtM", "seabed.txt WtrDpth\n0.002 dtM"))
    state = mooring_state(fowtio.build(deck / "moordyn.fst").mooring, np.zeros(6))
    assert state.fairlead_tension == pytest.approx([1001e3, 1394e3, 1001e3], rel=0.01)


def test_a_current_loads_the_lines_if_the_water_moves_around_them(deck):
    """Line 2 meets the current head-on, lines 1 and 3 obliquely; all push the floater along."""
    model = fowtio.build(deck / "moordyn.fst")
    model, surge = replace(model, current=Current(depth_independent=1.0)), []
    case = fowtio.LoadCase(name="calm", wind_speed=0.0, turbulence=None, sea=compare.driver.SEA)
    for in_waves in (False, True):
        mooring = replace(
            model.mooring, dynamics=replace(model.mooring.dynamics, in_waves=in_waves)
        )
        point = fowtio.analyse(replace(model, mooring=mooring), [case])[0].point
        surge.append(point.mean.offset[0])
    across = 2 * 835 * 0.5 * 1025 * 1.6 * 0.0766  # the drag of two lines that lay across it
    assert 0.2 * across < (surge[1] - surge[0]) * point.mean.stiffness[0, 0] < across


@pytest.mark.slow
def test_lines_in_a_current_have_the_mean_offset_of_the_waves_in_either_direction(deck):
    """Waves increase the mean drag. The tension along a line is computed at the final offset."""
    model = fowtio.build(deck / "moordyn.fst").with_value("mooring.dynamics.in_waves", True)
    current = Current(depth_independent=1.0, depth_independent_heading=1.0)
    sea = compare.driver.SEA
    case = fowtio.LoadCase(name="sea", wind_speed=0.0, turbulence=None, sea=sea, current=current)
    lines = replace(model.mooring, end_a=model.mooring.end_b, end_b=model.mooring.end_a)
    item, other = (fowtio.analyse(m, [case])[0] for m in (model, replace(model, mooring=lines)))
    std = item.statistics.select(["T[2]"]).std
    assert other.all_statistics.select(["T_a[2]"]).std == pytest.approx(std, rel=1e-3)
    along = tension_along(item.point.system.mooring, item.solution.mooring, item.response)[1]
    # The last station lies 21 m from the fairlead; σ differs by 2 % between anchor and fairlead.
    assert np.sqrt(np.trapezoid(along[1, -1], item.solution.omega)) == pytest.approx(std, rel=0.02)


def test_run_checks_a_cable_against_its_limits(deck, cli, tmp_path):
    """The hang-off carries 140 m of cable with 170 N/m, and the sag bend has a radius near 15 m."""
    types = "cable 0.15 35.5 5e8 -1 2e4 1.2 1 0 0\nbuoy 0.3 60 5e8 -1 2e4 1.2 1 0 0\n"
    lines = "4 cable R3B R1A 135 20 -\n5 buoy R2A R1B 65 20 -\n6 cable R2B R4A 165 20 -\n"
    options = "---------------------- OPTIONS"
    change(
        deck / "MoorDyn.dat",
        ("---------------------- POINTS", types + CABLE),
        (options, lines + options),
    )
    study = deck / "cable.fowt"
    study.write_text(
        '--- FOWTIO STUDY FILE ---\nCable\n"moordyn.fst" Deck\n3e5 CableTension\n25 CableRadius\n'
    )
    data = json.loads(cli("run", study, "--json", "-o", tmp_path / "out").out)
    assert list(data["cables"]) == ["4", "5", "6"]
    top = data["cables"]["6"]
    lowest = np.argmin(np.array(top["position"])[:, 2])
    hanging = 170.5 * (-20 - top["position"][lowest][2])  # T - w z is constant along a catenary
    assert top["tension"][-1] - top["tension"][lowest] == pytest.approx(hanging, rel=0.02)
    messages = " ".join(alert["message"] for alert in data["alerts"] if alert["code"] == "cable")
    assert "below CableRadius" in messages
    assert "CableTension" not in messages
    assert "Min bend radius" in (tmp_path / "out/report.html").read_text(encoding="utf-8")


@pytest.mark.ci_cases("network")
@pytest.mark.parametrize(
    "name",
    [
        "network",
        *(pytest.param(name, marks=external) for name in ("catenary_fine", "semitaut", "taut")),
    ],
)
def test_tensions_against_moordyn(name):
    """The tolerances are the project's targets for lines."""
    errors = compare.errors(name)
    for key, tolerance in (("mean", 0.01), ("σ", 0.05), ("DEL", 0.1)):
        assert np.abs(errors[key]).max() < tolerance, key


@pytest.mark.ci_cases("catenary_cable")
@external
@pytest.mark.parametrize(
    "name",
    [
        "catenary_cable",
        pytest.param("semitaut_cable", marks=pytest.mark.xfail(reason="11 %", strict=True)),
        "taut_cable",
    ],
)
def test_cables_against_moordyn(name):
    """Tension at the hang-off, and the largest curvature. The manual lists the misses."""
    errors = compare.errors(name)
    assert abs(errors["mean"][-1]) < 0.01
    assert abs(errors["σ"][-1]) < 0.05
    assert abs(errors["largest curvature"][0]) < 0.1
