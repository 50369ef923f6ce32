"""Loads on tower, nacelle and fairleads equal those of another description, or a closed form."""

import re
import shutil
from dataclasses import dataclass, replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.forces import ConstantMatrices, Force, LinearisedForce, LinearTerms, PointForce
from fowtio.formats.deck.turbine.servodyn import read_structural_control
from fowtio_model.dynamics.force import NonlinearForce
from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.mooring.network import loaded_fairleads, subsystem
from fowtio_model.mooring.system import mooring_state
from fowtio_model.turbine.aero.nacelle import NacelleDrag
from fowtio_model.turbine.control.fixed_speed import FixedSpeed
from fowtio_model.turbine.structure.dampers import Damper, damper_contributions
from fowtio_model.turbine.structure.kinematics import RIGID_ROTOR_DOFS
from fowtio_model.turbine.structure.matrices import tower_motion
from tests.support import ROOT
from tests.support.openfast_samples import set_value
from validation.tools.third_party import SHARED

SEA = fowtio.SeaState(significant_height=3.0, peak_period=8.0)
CALM = fowtio.LoadCase(name="calm", wind_speed=0.0, turbulence=None, sea=SEA)
LOADS = ["TwrBsFxt", "TwrBsMyt", "YawBrMyp"]


@pytest.fixture
def deck(oc4_folder, tmp_path):
    return shutil.copytree(oc4_folder / "input", tmp_path / "deck")


@pytest.fixture(scope="module")
def model(oc4_folder):
    return fowtio.build(oc4_folder / "input" / "oc4.fst")


def loads(model, names=LOADS, case=CALM, **changes):
    results = fowtio.analyse(replace(model, **changes), [case])
    assert "user_force" not in {alert.code for alert in results.alerts}
    return results[0].to_pandas().loc[names, ["mean", "std"]].to_numpy()


def along_x(model, height):
    """The motion of a point of the tower along x, per unit of the `RIGID_ROTOR_DOFS`."""
    frame = model.structure.frame(0.0)
    return tower_motion(model.tower, frame, RIGID_ROTOR_DOFS, np.array([0.0, 0.0, height]))[0]


@pytest.mark.parametrize("height", [50.0, 87.6])
def test_a_pull_on_the_tower_loads_the_sections_below_it(model, height):
    held = replace(model, dofs=("surge",))
    pull = ConstantMatrices("pull", RIGID_ROTOR_DOFS, force=2e5 * along_x(model, height))
    added = (loads(held, forces=(pull,)) - loads(held))[:, 0]
    assert added == pytest.approx([2e5, 2e5 * (height - 10.0), 0.0], abs=1.0)


@pytest.mark.parametrize(
    ("point", "force", "expected"),
    [
        ((0.0, 0.0, 50.0), (2e5, 0.0, 0.0), (2e5, 0.0, 2e5 * 40.0)),
        ((-5.0, 0.0, 90.0), (1e5, 0.0, -2e5), (1e5, -2e5, 1e5 * 80.0 - 2e5 * 5.0)),  # at the hub
        ((0.0, 0.0, 30.0), (0.0, 0.0, -2e5), (0.0, -2e5, 0.0)),
        ((-28.9, 0.0, 12.0), (2e5, 0.0, 0.0), (0.0, 0.0, 0.0)),  # on a column
    ],
)
def test_a_point_force_loads_the_tower_if_it_lies_on_it(model, point, force, expected):
    held, names = replace(model, dofs=("surge",)), ["TwrBsFxt", "TwrBsFzt", "TwrBsMyt"]
    pull = PointForce("pull", point, force)
    added = (loads(held, names, forces=(pull,)) - loads(held, names))[:, 0]
    assert added == pytest.approx(expected, abs=1.0)


@pytest.mark.extended
def test_a_point_force_bends_the_tower_like_its_components(model):
    names = [*LOADS, "TTDspFA", "PtfmSurge", "PtfmPitch"]
    components = ConstantMatrices("pull", RIGID_ROTOR_DOFS, force=2e5 * along_x(model, 87.6))
    at_top = PointForce("pull", (0.0, 0.0, 87.6), (2e5, 0.0, 0.0))
    expected = loads(model, names, forces=(components,))
    assert loads(model, names, forces=(at_top,)) == pytest.approx(expected, rel=5e-3)


@pytest.mark.extended
def test_a_tuned_mass_of_the_user_gives_the_loads_of_a_damper(model):
    damper = Damper(
        name="tuned",
        part="tower",
        position=[0.0, 0.0, 50.0],
        axis=[[1.0, 0.0, 0.0]],
        free_mass=[1e5],
        stiffness=[6e4],
        damping=[3e4],
    )
    ((terms, _),) = damper_contributions([damper], model.structure)
    force = replace(terms, dofs=(*RIGID_ROTOR_DOFS, "mass.surge"))
    expected = loads(model, dampers=(damper,))
    assert expected[0, 1] != pytest.approx(loads(model)[0, 1], rel=0.05)
    assert loads(model, forces=(force,)) == pytest.approx(expected, rel=1e-4)


@dataclass(frozen=True)
class Dashpot(Force):
    matrix: np.ndarray
    name, dofs = "dashpot", RIGID_ROTOR_DOFS

    def linearise(self, position, excitation):
        return LinearTerms(dynamic_stiffness=1j * excitation.omega[:, None, None] * self.matrix)


@dataclass(frozen=True)
class IteratedDashpot(Force, LinearisedForce):
    matrix: np.ndarray
    name, dofs = "dashpot", RIGID_ROTOR_DOFS

    def update(self, motion, coefficients):
        return np.ones((1, 1, 1))

    def terms(self, coefficients):
        return LinearTerms(damping=coefficients * self.matrix)


@pytest.mark.extended
@pytest.mark.parametrize("kind", [Dashpot, IteratedDashpot])
def test_each_kind_of_force_reaches_the_tower_loads(model, kind):
    row = along_x(model, 87.6)
    matrix = 3e5 * np.outer(row, row)
    expected = loads(model, forces=(ConstantMatrices("dashpot", RIGID_ROTOR_DOFS, damping=matrix),))
    assert loads(model, forces=(kind(matrix),)) == pytest.approx(expected, rel=1e-3)


@dataclass(frozen=True)
class DashpotInTime(Dashpot):
    def in_time(self, record, position, result):
        force = NonlinearForce()
        force.residual = lambda motion: -record.rate(motion) @ self.matrix.T
        return force


@pytest.mark.extended
@pytest.mark.parametrize("kind", [IteratedDashpot, DashpotInTime])
def test_each_kind_of_force_reaches_the_simulated_tower_loads(model, kind):
    def simulated(force):
        (result,) = fowtio.analyse(replace(model, forces=(force,)), [CALM]).case_results
        return simulate_channels(result.solution, Realisation(count=800, step=0.25))["TwrBsMyt"]

    row = along_x(model, 87.6)
    matrix = 5e4 * np.outer(row, row)
    expected = simulated(ConstantMatrices("dashpot", RIGID_ROTOR_DOFS, damping=matrix))
    assert simulated(kind(matrix)) == pytest.approx(expected, abs=0.02 * expected.std())


@pytest.mark.extended
def test_a_force_that_is_no_load_at_one_point_is_reported(model):
    guy = ConstantMatrices("guy", ("tower_fa1",), stiffness=[[1e5]])
    results = fowtio.analyse(replace(model, forces=(guy,)), [CALM])
    assert "user_force" in {alert.code for alert in results.alerts}


@pytest.mark.slow
def test_a_mass_at_a_fairlead_is_a_mass_of_the_platform(deck):
    plain = fowtio.build(deck / "moordyn.fst")
    text = (deck / "MoorDyn.dat").read_text()
    text = re.sub(r"(?m)^(5 +Coupled +\S+ +\S+ +\S+ +)0", r"\g<1>2e5", text)
    (deck / "MoorDyn.dat").write_text(text)
    mass = RigidBody(mass=2e5, centre=[-40.868, 0.0, -14.0], inertia=np.zeros((3, 3)))
    names = ["PtfmHeave", "PtfmPitch", "TwrBsMyt", "T[2]"]
    expected = loads(plain, names, platform=joined([plain.platform, mass]))
    assert loads(fowtio.build(deck / "moordyn.fst"), names) == pytest.approx(expected, rel=2e-3)


def test_a_mass_at_a_fairlead_stays_when_its_line_breaks(model):
    lines = model.mooring
    (fairlead,) = np.intersect1d(lines.ends[0], lines.points["vessel"])
    loaded = replace(lines, point_mass=2e5 * (np.arange(len(lines.position)) == fairlead))
    heave = [
        mooring_state(subsystem(system, [1, 2], loaded_fairleads(system))[0], np.zeros(6)).force[2]
        for system in (loaded, lines)
    ]
    assert heave[0] - heave[1] == pytest.approx(-2e5 * lines.gravity)


def test_a_vertical_force_beside_the_axis_bends_the_tower_as_its_moment(model):
    frame = model.structure.frame(0.0)
    beside, on_axis = (
        tower_motion(model.tower, frame, RIGID_ROTOR_DOFS, np.array([x, 0.0, 50.0]))
        for x in (4.0, 0.0)
    )
    assert -beside[2] == pytest.approx(-on_axis[2] + 4.0 * on_axis[4])


@pytest.mark.parametrize(("duration", "force"), [(600.0, 8e5), (9000.0, 0.0), (3e4, -1e5)])
def test_a_prescribed_force_is_that_of_the_second_half_of_the_run(tmp_path, duration, force):
    rows = [(0, 0), (100, 8e5), (4000, 8e5), (4001, 0), (9998, 0), (9999, -1e5)]
    (tmp_path / "force.txt").write_text("".join(f"{t} {f} 0 0 0 0 0\n" for t, f in rows))
    text = (ROOT / "validation/differential/files/StC.dat").read_text(encoding="utf-8")
    text = text.replace("1   StC_DOF_MODE", "6   StC_DOF_MODE").replace("unused", "force.txt")
    path = tmp_path / "StC.dat"
    # OpenFAST's own files have no blank before this description.
    path.write_text(text.replace("ForcesCoord", "ForcesCoord- global or local"), encoding="utf-8")
    control = read_structural_control(path, "platform", duration)
    assert control.load == pytest.approx([force, 0, 0, 0, 0, 0])


@pytest.mark.reference("decks")
def test_peak_shaving_at_a_fixed_speed_follows_the_estimated_wind():
    """OpenFAST 5.0.0 with ROSCO holds 1.70° at 12 m/s and 1.69° at 16 m/s, at 6.5 rpm."""
    folder = SHARED / "decks/iea22_semi/IEA-22-280-RWT-Semi"
    control = fowtio.build(folder / "IEA-22-280-RWT-Semi.fst").controller
    rotor = FixedSpeed.under_control(6.5 * np.pi / 30, control, 142.0, 0.0, time=600.0)
    assert np.degrees([rotor.pitch_at(12.0), rotor.pitch_at(16.0)]) == pytest.approx(1.7, abs=0.3)


def test_the_drag_of_the_nacelle_is_that_of_aerodyn():
    """NcFdx and NcFdy of OpenFAST 5.0.0 in 10 m/s from 30 degrees."""
    nacelle = NacelleDrag(area=[60.0, 0.7 * 130, 0.4 * 200], centre=np.zeros(3))
    angle = np.radians([30.0])
    wind = 10 * np.column_stack([np.cos(angle), np.sin(angle), 0 * angle])
    expected = np.array([[5169.75, 2984.76]])
    assert nacelle.force(wind, 1.225)[:, :2] == pytest.approx(expected, rel=1e-5)


def test_the_linearised_drag_of_the_nacelle_fits_random_gusts():
    random = np.random.default_rng(3)
    nacelle = NacelleDrag(area=[60.0, 130.0, 90.0], centre=np.zeros(3))
    mean, factor = np.array([30.0, 3.0, -1.0]), 2 * random.normal(size=(3, 3))
    gusts = random.normal(size=(100_000, 3)) @ factor.T
    force = nacelle.force(mean + np.vstack([gusts, -gusts]), 1.225)
    slopes, *_ = np.linalg.lstsq(np.vstack([gusts, -gusts]), force)
    expected_mean, expected_slopes = nacelle.linearised(mean, factor @ factor.T, 1.225)
    assert force.mean(axis=0) == pytest.approx(expected_mean, abs=0.003 * expected_mean[0])
    assert slopes == pytest.approx(expected_slopes.T, abs=0.02 * expected_slopes[0, 0])


@pytest.mark.parametrize(("rpm", "pitch"), [(9.0, 0.0), (12.1, 8.0), (14.0, 90.0)])
def test_a_controller_moves_the_pitch_of_a_fixed_speed_to_a_limit(oc4_folder, rpm, pitch):
    control = fowtio.read(oc4_folder / "input" / "DISCON.IN").controller
    rotor = FixedSpeed.under_control(rpm * np.pi / 30, control, 63.0, np.radians(8.0), time=600.0)
    assert np.degrees(rotor.fine_pitch) == pytest.approx(pitch, abs=0.1)


@pytest.mark.slow
def test_a_controller_does_not_free_a_fixed_speed(deck):
    """validation/differential compares its loads with OpenFAST."""
    for name, value in {"GenDOF": "False", "RotSpeed": "7"}.items():
        set_value(deck / "ElastoDyn_Operation.dat", name, value)
    case = replace(CALM, wind_speed=8.0)
    (result,) = fowtio.analyse(fowtio.build(deck / "operating.fst"), [case]).case_results
    assert result.point.controlled is None
    assert result.point.turbine.rotor_speed == pytest.approx(7 * np.pi / 30)


@pytest.mark.extended
@pytest.mark.parametrize(("torque", "reason"), [(43093, "waves stalls"), (50000, "cannot turn")])
def test_a_torque_that_stops_the_rotor_is_refused(deck, torque, reason):
    """The rotor has its rated torque of 43,093 N m at 11.4 m/s (NREL/TP-500-38060)."""
    constant = dict.fromkeys(("VS_RtGnSp", "VS_Rgn2K", "VS_SlPc"), 1e-5) | {"VS_RtTq": torque}
    for name, value in (constant | {"VSContrl": 1, "PCMode": 0}).items():
        set_value(deck / "ServoDyn.dat", name, str(value))
    model = fowtio.build(deck / "operating.fst")
    with pytest.raises(fowtio.ModelError, match=reason):
        fowtio.analyse(model, model.cases)
