"""Air loads on a parked turbine: closed forms, and OpenFAST."""

from dataclasses import replace

import numpy as np
import pytest
import scipy

import fowtio
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.errors import ModelError
from fowtio.formats.deck.deck import read_deck
from fowtio.results.checks.rotor import _rotor_instability
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import SeaState
from fowtio_model.environment.wind import MeanWind, WindState
from fowtio_model.environment.wind_field import random_field
from fowtio_model.environment.wind_grid import WindGrid
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics, Parked
from fowtio_model.turbine.aero.blade_element import BladeSections
from fowtio_model.turbine.aero.tower import TowerDrag, with_tower_drag
from fowtio_model.turbine.aeroelastic.aerodynamics import Airflow
from fowtio_model.turbine.aeroelastic.stability import blade_damping, gust_relief, undamped_share
from fowtio_model.turbine.aeroelastic.turbine import AeroelasticTurbine, rotor_azimuths
from fowtio_model.turbine.structure.kinematics import COORDINATES, PITCH, Kinematics
from fowtio_model.turbine.structure.loads import MeanState
from fowtio_model.turbine.structure.matrices import structural_matrices
from tests.support.models import shared_model

MODES = ("tower_fa1",)
ANGLE = np.radians(np.arange(-180.0, 181.0, 1.0))
PLATE = BladeSections(  # a flat plate: the force is normal to it, 2 sin(angle of attack)
    radius=np.linspace(2.0, 60.0, 59),
    chord=np.full(59, 3.0),
    twist=np.zeros(59),
    angle=ANGLE,
    lift=np.tile(2 * np.sin(ANGLE) * np.cos(ANGLE), (59, 1)),
    drag=np.tile(2 * np.sin(ANGLE) ** 2, (59, 1)),
)
THIN = replace(PLATE, lift=np.tile(2 * np.pi * np.sin(ANGLE), (59, 1)), drag=0 * PLATE.drag)
POLE = TowerDrag(
    height=np.array([0.0, 200.0]), diameter=np.full(2, 5.0), coefficient=np.array([0.8, 0.8])
)


@pytest.fixture(scope="module")
def structure(oc4):
    rotor = replace(oc4.model.structure.rotor, tilt=0.0, cone=0.0)
    return replace(oc4.model.structure, rotor=rotor)


@pytest.fixture(scope="module")
def nrel(oc4_folder):
    """Structure, blade sections and tower drag of the NREL 5 MW turbine."""
    deck = read_deck(oc4_folder / "input" / "operating.fst")
    air = deck.read_aerodynamics()
    return deck.elastodyn.structure, air.blade, air.tower


def at_rest(structure, blade=PLATE, tower=None, speed=40.0, *, std=0.0, dofs=(), **rotor):
    """Return the upright turbine. The nacelle is turned against a wind along x."""
    azimuths = rotor_azimuths(3, rotor.get("azimuth"))
    kinematics = Kinematics(
        replace(structure, yaw=-rotor.get("yaw_error", 0.0)), dofs, 0.0, azimuths
    )
    air = Airflow(
        aerodynamics=Aerodynamics(blade=blade, tower=tower),
        wind=MeanWind(speed=speed, height=90.0),
        turbulence=std,
        disk_wind_std=std,
    )
    pitch = rotor.get("blade_pitch", np.pi / 2) * np.eye(len(COORDINATES))[PITCH]
    return AeroelasticTurbine(MeanState(kinematics, pitch), air)


def parked(*arguments, **rotor):
    return at_rest(*arguments, **rotor).matrices


def test_rotor_across_the_wind_has_the_drag_of_its_area(structure):
    """rho/2 Cd A U^2 on three blades of 3 m width."""
    still = parked(structure, speed=1e-3, blade_pitch=0.0)
    found = parked(structure, blade_pitch=0.0)
    area = 3 * 3.0 * np.ptp(PLATE.radius)
    drag = 1.225 / 2 * 2.0 * area * 40.0**2
    assert found.force[0] - still.force[0] == pytest.approx(drag, rel=1e-3)
    assert found.wind_force[0] == pytest.approx(2 * drag / 40, rel=1e-3)
    assert found.damping[0, 0] == pytest.approx(2 * drag / 40, rel=1e-3)


def test_feathered_plates_have_no_drag(structure):
    found = parked(structure, blade_pitch=np.pi / 2)
    assert abs(found.force[0]) < 1e-3 * abs(parked(structure, blade_pitch=0.0).force[0])


def test_yaw_error_turns_the_force_with_the_rotor(structure):
    """Plates in the rotor's plane: the normal force is 2 sin(a), a = 90 deg less the yaw error."""
    error = np.radians(30.0)
    ahead, turned = (parked(structure, blade_pitch=0.0, yaw_error=e) for e in (0.0, error))
    # mean over the azimuth of W^2 sin(a) with the wind along the blade left out: cos, projected
    azimuth = 2 * np.pi * np.arange(12) / 12
    across = np.hypot(np.cos(error), np.sin(error) * np.cos(azimuth))
    normal = np.mean(across * np.cos(error))
    assert turned.force[0] / ahead.force[0] == pytest.approx(normal * np.cos(error), rel=2e-3)
    assert turned.force[1] / ahead.force[0] == pytest.approx(-normal * np.sin(error), rel=2e-3)


def test_tower_drag_is_that_of_a_cylinder(structure):
    bare = replace(PLATE, lift=0 * PLATE.lift, drag=0 * PLATE.drag)
    found = parked(structure, bare, POLE)
    height = structure.tower.top_height - structure.tower.base_height
    drag = 1.225 / 2 * 0.8 * 5.0 * height * 40.0**2
    assert found.force[0] == pytest.approx(drag, rel=1e-3)
    middle = (structure.tower.top_height + structure.tower.base_height) / 2
    moment = found.force[4] - parked(structure, bare).force[4]
    assert moment == pytest.approx(drag * middle, rel=1e-3)
    # across the wind a gust changes the drag half as much as along it
    assert found.lateral_force[1] == pytest.approx(found.wind_force[0] / 2, rel=1e-3)


def test_tower_drag_in_operation_is_that_of_a_cylinder(structure):
    """Force rho/2 Cd D L U^2 at half height. Gusts and damping have its slope, twice the force over
    U.
    """
    bare = replace(structural_matrices(structure, MODES), wind_speed=12.0)
    found = with_tower_drag(bare, structure, POLE, 1.225)
    planar = tuple(dof for dof in bare.dofs if dof not in ("sway", "roll", "yaw"))
    locked = with_tower_drag(bare.with_dofs(planar), structure, POLE, 1.225)
    assert locked.damping == pytest.approx(found.with_dofs(planar).damping)
    low, high = structure.tower.base_height, structure.tower.top_height
    drag = 1.225 / 2 * 0.8 * 5.0 * (high - low) * 12.0**2
    force, damping = found.force - bare.force, found.damping - bare.damping
    assert force[[0, 4]] == pytest.approx([drag, drag * (high + low) / 2], rel=1e-3)
    assert damping[0, [0, 4]] == pytest.approx(2 / 12.0 * force[[0, 4]], rel=1e-3)
    assert damping[1, 1] == pytest.approx(drag / 12.0, rel=1e-2)  # across the wind half of it
    gust = found.wind_force - bare.wind_force
    assert gust[[0, 4]] == pytest.approx(2 / 12.0 * force[[0, 4]], rel=1e-3)


def test_slopes_are_those_of_the_loads(structure):
    """The force at another wind speed from the slope, twice the drag over the speed."""
    low, high = (parked(structure, speed=s, blade_pitch=0.6, tower=POLE) for s in (39.9, 40.1))
    found = parked(structure, speed=40.0, blade_pitch=0.6, tower=POLE)
    slope = (high.force[0] - low.force[0]) / 0.2
    assert found.wind_force[0] == pytest.approx(slope, rel=2e-3)


# OpenFAST 5.0.0, NREL 5 MW turbine held still in steady wind of 42 m/s without shear, blades at 90
# deg:
# tower base Fx, Fy [kN], Mx, My, Mz and RootMyb1, 2, 3 [kN m] by yaw error and azimuth [deg]
_OPENFAST = {
    (0, 0): (504, 3, -2313, 20623, 229, -662, -290, -929),
    (8, 60): (510, 196, -16885, 21426, -1608, -1858, 4442, -3534),
    (30, 0): (605, 353, -22537, 26851, -2278, -6207, 8090, 3969),
    (90, 30): (817, 27, -2542, 45699, -2819, -4504, 8431, -3539),
}


@pytest.mark.parametrize(("error", "azimuth"), _OPENFAST)
def test_loads_in_steady_wind_are_those_of_openfast(nrel, error, azimuth):
    turbines = [
        at_rest(*nrel, 42.0, yaw_error=np.radians(error), azimuth=np.radians(azimuth + k))
        for k in (0, 120, 240)
    ]
    rows = [dict(zip(t.channels.names, t.loads.force[6:], strict=True)) for t in turbines]
    base = [rows[0][f"TwrBs{load}t"] for load in ("Fx", "Fy", "Mx", "My", "Mz")]
    found = np.array([*base, *(row["RootMyb1"] for row in rows)]) / 1e3
    # values are rounded to 1, and their weights to 0.1 %: 13 kN m at the tower base
    np.testing.assert_allclose(found, _OPENFAST[error, azimuth], rtol=1e-3, atol=13)


# The same turbine in 600 s of wind with 11 % turbulence: standard deviations of the moments at the
# tower base, fore-aft and side-side, and of RootMyb1 [kN m] by yaw error [deg]
_IN_GUSTS = {
    0: (3682, 8182, 2328),
    8: (3746, 5618, 1588),
    30: (4481, 4486, 1072),
    90: (7454, 1098, 1361),
}


@pytest.mark.parametrize("error", _IN_GUSTS)
def test_loads_in_turbulence_are_those_of_openfast(nrel, error):
    wind = WindState(mean_speed=42.0, hub_height=90.0, turbulence_intensity=0.11)
    turbine = at_rest(*nrel, 42.0, std=4.62, yaw_error=np.radians(error), azimuth=0.0)
    omega = 2 * np.pi * np.geomspace(1 / 600, 2.0, 100)  # what 600 s hold
    grid = WindGrid.around(126.0, 90.0, 10.0, 17)
    spectra, loads = replace(turbine, turbulence=wind, grid=grid).wind_inputs(omega)
    rows = [6 + turbine.channels.names.index(n) for n in ("TwrBsMyt", "TwrBsMxt", "RootMyb1")]
    found = np.sqrt(np.trapezoid(np.einsum("kn,nck->cn", spectra, abs(loads[:, rows]) ** 2), omega))
    # standard deviations of slow gusts in 600 s scatter by 6 %
    np.testing.assert_allclose(found / 1e3, _IN_GUSTS[error], rtol=0.12)


def test_turbulence_loads_a_plate_by_its_mean_square(structure):
    """The normal force is u |(u, w)|, about u² + w² / 2, with w across the blade."""
    steady, turbulent = (parked(structure, std=std, blade_pitch=0.0) for std in (0.0, 4.0))
    across = (0.8**2 + 0.5**2) / 2  # IEC 61400-1's lateral and vertical variance, over the azimuth
    excess = turbulent.force[0] / steady.force[0] - 1
    assert excess == pytest.approx(0.1**2 * (1 + across / 2), rel=0.02)  # terms of fourth order


@pytest.mark.slow
def test_suction_on_feathered_blades_has_the_spectrum_of_a_sampled_wind_field(structure):
    """A thin aerofoil has the force π rho c v² along its chord, with v across it, and no slope."""
    wind = WindState(mean_speed=40.0, hub_height=90.0, turbulence_intensity=0.11)
    grid = WindGrid.around(126.0, 90.0, 10.0, 9)
    turbine = at_rest(structure, THIN, std=4.4, azimuth=0.0).in_turbulence(wind, grid)
    elements = turbine.aerodynamic.elements
    time = np.arange(0.0, 3600.0, 0.07)  # between the steps of the field
    points = elements.points.position[0, :, 1::3]  # each stands for 3 m
    suction = []
    for rng in map(np.random.default_rng, range(4)):
        field = random_field(wind, grid, turbine.state.pose.apex[0], 3600.0, rng)
        gusts = field.turbulence(time, np.broadcast_to(points, (len(time), *points.shape)))
        across = (gusts * elements.axes[0, :, 1::3, 1]).sum(axis=-1)
        suction.append(np.pi * 1.225 * 3.0 * 3 * 58.0 * (across**2).mean(axis=(1, 2)))
    frequency, power = scipy.signal.periodogram(suction, 1 / 0.07, scaling="spectrum")
    for low, high in ((0.02, 0.2), (0.2, 0.7), (0.7, 1.5)):
        omega = 2 * np.pi * np.geomspace(low, high, 30)
        spectra, loads = turbine.wind_inputs(omega)
        variance = np.trapezoid((spectra.T * abs(loads[:, 0]) ** 2).sum(axis=1), omega)
        sampled = power.mean(axis=0)[(frequency > low) & (frequency < high)].sum()
        # Four hours have a standard error of up to 4 %.
        assert np.sqrt(variance) == pytest.approx(np.sqrt(sampled), rel=0.08)


def test_a_blade_yields_to_gusts_at_its_flapwise_frequency_only(nrel):
    """At the resonance, the air's force balances the structural damping alone."""
    blade, rotor = nrel[0].blade, nrel[0].rotor
    loads = at_rest(nrel[0], THIN, dofs=("flap1_collective",)).aerodynamic
    mass = rotor.node_mass @ (blade.modes_at(rotor.node_radius).shape[..., 0] ** 2).sum(axis=1)
    natural = np.sqrt(blade.elastic_matrices(rotor.node_radius, rotor.node_mass)[0][0, 0] / mass)
    share = blade.damping_ratio[0] / blade_damping(loads).mean()
    relief = gust_relief(loads, natural * np.array([0.0, 1.0, 100.0]))
    # The aerodynamic stiffness changes the damping ratio by a few per cent.
    np.testing.assert_allclose(np.sqrt(relief), [1.0, share, 1.0], rtol=0.05)


def test_a_blade_is_undamped_while_gusts_exceed_its_stall_angle(nrel):
    """The lift falls beyond ±6°, and the upright blade meets the lateral turbulence, 0.8 σ."""
    lift = np.interp(np.degrees(ANGLE), [-30, -6, 6, 30], [1.8, -0.6, 0.6, -1.8])
    stalling = replace(THIN, lift=np.tile(lift, (59, 1)))
    turbine = at_rest(nrel[0], stalling, std=4.4, dofs=("flap1_collective",), azimuth=0.0)
    expected = 2 * scipy.stats.norm.sf(40.0 * np.tan(np.radians(6)) / (0.8 * 4.4))
    # Each of the gusts stands for 2 % of the time.
    assert undamped_share(turbine.aerodynamic)[0] == pytest.approx(expected, abs=0.02)


def test_drag_across_the_wind_damps_edgewise_motion(nrel):
    """rho/2 Cd c U per length: half of what it does along the wind."""
    blade, rotor = replace(nrel[0].blade, twist=0 * nrel[0].blade.twist), nrel[0].rotor
    structure = replace(nrel[0], blade=blade, rotor=replace(rotor, tilt=0.0, cone=0.0))
    round_blade = replace(PLATE, lift=0 * PLATE.lift, drag=0 * PLATE.drag + 1.2)
    turbine = at_rest(structure, round_blade, dofs=("edge1_collective",), blade_pitch=0.0)
    moved = blade.modes_at(PLATE.radius).shape[:, 1, 2]
    air = 1.225 / 2 * 1.2 * 3.0 * 40.0 * np.trapezoid(moved**2, PLATE.radius)
    mass = rotor.node_mass @ blade.modes_at(rotor.node_radius).shape[:, 1, 2] ** 2
    stiffness = blade.elastic_matrices(rotor.node_radius, rotor.node_mass)[0][2, 2]
    expected = blade.damping_ratio[2] + air / (2 * np.sqrt(mass * stiffness))
    # The structural damping belongs to the polynomial, and the mass to its integrated curvature.
    np.testing.assert_allclose(blade_damping(turbine.aerodynamic), expected, rtol=0.01)


@pytest.mark.parametrize("azimuth", [0.0, None])
@pytest.mark.parametrize(("error", "vibrates"), [(0.0, False), (30.0, True)])
@pytest.mark.extended
def test_blades_vibrate_edgewise_where_openfast_has_them_vibrate(
    oc4_folder, error, vibrates, azimuth
):
    """In 42 m/s with 11 % turbulence its blade-root moment has a standard deviation of 2.3 MN m at
    0 deg and of 9.6 MN m at 30 deg of yaw error.
    """
    model = shared_model(oc4_folder.parent / "scorecard" / "semi_5mw" / "study.fowt")
    case = LoadCase(
        name="storm",
        sea=SeaState(kind="still"),
        wind_speed=42.0,
        turbulence=0.11,
        parked=Parked(yaw_error=np.radians(error), azimuth=azimuth),
    )
    point = solve_operating_points(model, [case], Settings())[0]
    assert bool(list(_rotor_instability(model, point))) == vibrates


@pytest.mark.parametrize("error", [-70.0, 180.0])
def test_a_rotor_that_faces_away_from_the_wind_does_not_operate(oc4_folder, error):
    model = fowtio.build(fowtio.load(oc4_folder.parent / "scorecard" / "spar_5mw" / "study.fowt"))
    calm = SeaState(kind="still")
    case = LoadCase(
        name="a", sea=calm, wind_speed=6.0, turbulence=None, yaw_error=np.radians(error)
    )
    with pytest.raises(ModelError, match="set Turbine to parked or idling"):
        solve_operating_points(model, [case], Settings())


@pytest.mark.extended
def test_a_runaway_rotor_is_not_blamed_on_the_moorings(oc4_folder):
    model = fowtio.build(fowtio.load(oc4_folder.parent / "scorecard" / "spar_5mw" / "study.fowt"))
    free, calm = Parked(blade_pitch=0.0, idling=True), SeaState(kind="still")
    case = LoadCase(name="a", sea=calm, wind_speed=25.0, turbulence=0.11, parked=free)
    with pytest.raises(ModelError, match=r"^25 m/s, idling.*does not converge"):
        solve_operating_points(model, [case], Settings())
