"""The aeroelastic turbine: closed forms, and sums by brute force."""

from dataclasses import replace

import numpy as np
import pytest
from scipy.spatial.distance import cdist

from fowtio.parallel import in_threads
from fowtio_model.conventions import PLATFORM_DOFS, even_angles
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.environment.wind import (
    MeanWind,
    WindState,
    coherence_rate,
    side_spectra,
    wind_spectrum,
)
from fowtio_model.environment.wind_grid import WindGrid
from fowtio_model.turbine.aero.blade_element import induced_velocity, rotor_loads
from fowtio_model.turbine.aero.wake_table import WakeTable
from fowtio_model.turbine.aeroelastic import turbine as module
from fowtio_model.turbine.aeroelastic.aerodynamics import Airflow
from fowtio_model.turbine.aeroelastic.air_in_time import AirInTime
from fowtio_model.turbine.aeroelastic.large_motion import LargeRotations
from fowtio_model.turbine.aeroelastic.turbine import AeroelasticTurbine, rotor_azimuths
from fowtio_model.turbine.structure.blade import BLADE_DOFS
from fowtio_model.turbine.structure.interface import MatrixTurbine
from fowtio_model.turbine.structure.kinematics import (
    BLADE_CHANNELS,
    BLADES,
    COORDINATES,
    GENERATOR,
    PITCH,
    TORQUE_ROW,
    BladePoints,
    Kinematics,
)
from fowtio_model.turbine.structure.loads import MeanState
from tests.support.models import shared_model

SPEED = 1.2  # rad/s
EXACT = 1e-6  # relative error of the central differences


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder.parent / "scorecard" / "semi_5mw" / "study.fowt")


@pytest.fixture(scope="module")
def level(model):
    """The NREL 5 MW turbine without tilt and cone."""
    return replace(model.structure, rotor=replace(model.rotor, tilt=0.0, cone=0.0))


def turning(structure, dofs=(), speed=SPEED, air=None, **position):
    kinematics = Kinematics(structure, dofs, 0.0, rotor_azimuths(3, None), (40.0,))
    coordinates = np.array([position.get(name, 0.0) for name in COORDINATES])
    return AeroelasticTurbine(MeanState(kinematics, coordinates, speed), air)


def airflow(model, **wind):
    steady = replace(model.aerodynamics, unsteady=None, tower=None)
    return Airflow(
        aerodynamics=steady, wind=MeanWind(speed=12.0, height=90.0, **wind), operating=True
    )


def row(turbine, name):
    return (*turbine.dofs, *turbine.channels.names).index(name)


def test_gravity_bends_the_root_edgewise_once_per_revolution(level):
    turbine, rotor = turning(level), level.rotor
    moment = level.gravity * rotor.node_mass @ (rotor.node_radius - level.root_radius)
    parts = [turbine.loads.force[row(turbine, f"RootMxb1 {part}")] for part in ("cosine", "sine")]
    assert parts == pytest.approx([0.0, moment], abs=EXACT * moment)


def test_centrifugal_stiffening_of_a_uniform_blade(level):
    """The mode x² has Southwell's coefficient 4/3; in the plane of rotation it is 1 less."""
    radius, ones = 60.0 * np.r_[(np.arange(100) + 0.5) / 100, 1.0], np.ones(100)
    blade = replace(
        level.blade,
        root_radius=0.0,
        length=60.0,
        twist=0 * ones,
        stiffness_flap=1e9 * ones,
        stiffness_edge=1e9 * ones,
        modes=np.eye(5)[[0, 1, 0]],
    )
    rotor = replace(level.rotor, node_radius=radius, node_mass=np.r_[100 * ones, 0.0])
    dofs = ("flap1_collective", "edge1_collective")
    rest, spun = (
        turning(replace(level, blade=blade, rotor=rotor), dofs, speed).matrices
        for speed in (0.0, SPEED)
    )
    southwell = np.diag(spun.stiffness - rest.stiffness)[6:] / np.diag(rest.mass)[6:] / SPEED**2
    assert southwell == pytest.approx([4 / 3, 1 / 3], abs=1e-3)  # midpoint rule


def test_gyroscopic_moments_are_those_of_the_angular_momentum(level):
    rotor, drivetrain = level.rotor, level.drivetrain
    inertia = 3 * rotor.node_mass @ rotor.node_radius**2 + rotor.hub_inertia
    momentum = SPEED * (inertia + drivetrain.gear_ratio * drivetrain.generator_inertia)
    expected = np.zeros((6, 6))
    expected[4, 5], expected[5, 4] = momentum, -momentum
    assert turning(level).matrices.damping == pytest.approx(expected, abs=EXACT * momentum)


def test_a_heavier_blade_pulls_outwards(level):
    """Blade 1 points up at the azimuth 0, and to -y a quarter of a revolution later."""
    rotor = replace(level.rotor, imbalance=(0.02, -0.01, -0.01))
    orders, loads = turning(replace(level, rotor=rotor)).periodic
    force = 0.03 * rotor.node_mass @ rotor.node_radius * SPEED**2
    assert orders[0] == 1
    assert loads[0, :3] == pytest.approx([0.0, 1j * force, force], abs=EXACT * force)


def test_modal_forces_are_the_virtual_work_on_a_prebent_blade(level):
    state = turning(level, BLADE_DOFS, flap1_collective=4.0, edge1_sine=1.0, blade_pitch=0.3).state
    radius, prebend = np.array([30.0, 60.0]), np.array([-1.0, -5.0])
    force = np.random.default_rng(0).normal(size=(1, len(state.kinematics.azimuth), 2, 3))
    motion = state.jacobian(BladePoints(state.perturbed_poses, radius, prebend).position)
    found = BladePoints(state.pose, radius, prebend).loads(force)[0, :, BLADES]
    work = 3 * np.einsum("ani,anic->ac", force[0], motion[..., BLADES])
    assert found == pytest.approx(work, abs=EXACT)


def test_a_cyclic_pitch_of_a_symmetric_rotor_acts_as_the_collective_one(model, level):
    """In axial flow, each blade has the loads of a rotor with that blade's pitch."""
    structure = replace(level, gravity=0.0)
    turbine = turning(structure, BLADE_DOFS, air=airflow(model), flap1_collective=3.0)
    kinematics = replace(turbine.kinematics, blade_channels=BLADE_CHANNELS)
    turbine = replace(turbine, state=replace(turbine.state, kinematics=kinematics))
    (cyclic,) = turbine.cyclic_pitch_loads(np.zeros(1))
    for name in ("RootMxb1", "RootMyb1", "IPDefl1"):
        collective = turbine.pitch_derivative[row(turbine, name)]
        parts = cyclic[[row(turbine, f"{name} {part}") for part in ("cosine", "sine")]]
        assert abs(collective) > 1
        assert parts == pytest.approx(collective * np.eye(2), abs=EXACT * abs(collective))
    assert turbine.cyclic_pitch_wind == pytest.approx([0.0, 0.0], abs=EXACT)


def test_in_shear_a_cosine_pitch_changes_the_torque(model, level):
    """The upper blade meets more wind, so its pitch counts more than that of the lower blade."""
    turbine = turning(level, air=airflow(model, shear=0.2), blade_pitch=0.1)
    torque = turbine.kinematics.load_names.index(TORQUE_ROW)
    raised, lowered = (
        turning(level, air=turbine.air, blade_pitch=0.1 + step).aerodynamic.periodic[:, torque]
        for step in (0.005, -0.005)
    )
    expected = np.mean((raised - lowered) / 0.01 * np.cos(even_angles(len(raised))))
    per_wind = turbine.aerodynamic.wind_loads[0][torque, 0]
    assert turbine.cyclic_pitch_wind[0] * per_wind == pytest.approx(expected, rel=0.05)


def test_rotational_sampling_gives_the_covariance_of_the_blade_forces(model, monkeypatch):
    """The reference sums over all pairs of elements of three blades that turn through the field."""
    monkeypatch.setattr(module, "AZIMUTHS", 24)  # the reference has no finer azimuths than these
    wind, air = WindState(mean_speed=12.0, hub_height=90.0, turbulence_class="B"), airflow(model)
    unskewed = replace(air.aerodynamics, wake=replace(air.aerodynamics.wake, skew_factor=0.0))
    turbine = turning(model.structure, air=replace(air, aerodynamics=unskewed), blade_pitch=0.1)
    grid = WindGrid.around(model.rotor.diameter, 90.0, model.tower.base_height, 7)
    turbine, loads = replace(turbine, turbulence=wind, grid=grid), turbine.aerodynamic
    omega, names = np.r_[np.geomspace(1e-4, 0.3, 60), np.arange(0.33, 15, 0.03)], ("surge", "yaw")
    spectra, rows = turbine.wind_inputs(omega)
    ours = np.einsum("kn,nck->cn", spectra, abs(rows[:, [row(turbine, n) for n in names]]) ** 2)

    position = (loads.elements.points.position[0] - turbine.state.pose.apex[0])[..., 1:]
    local = loads.sensitivity[:, :, [0, 5], :2] @ loads.elements.axes[0] / 3
    blade = np.array(
        [
            np.tensordot(grid.weights(p).toarray(), w, 1)
            for p, w in zip(position, local, strict=True)
        ]
    )
    rotor = sum(np.roll(blade, k * len(blade) // 3, axis=0) for k in range(3))
    density = np.vstack([wind_spectrum(wind, omega), side_spectra(wind, omega)])
    distance = cdist(grid.nodes, grid.nodes)[..., None]
    cross = np.exp(-distance * coherence_rate(wind, omega))[:, :, None] * density
    cross *= grid.attenuation(omega)
    expected, found = [], []
    for steps in (0, 2, 4, 8):
        wave = np.cos(omega * steps * 2 * np.pi / len(blade) / SPEED)
        later, covariance = np.roll(rotor, -steps, axis=0), np.trapezoid(cross * wave, omega)
        expected.append(np.einsum("amci,mni,anci->c", rotor, covariance, later) / len(blade))
        found.append(np.trapezoid(ours * wave, omega))
    assert expected[2][1] < 0.9 * expected[3][1]  # the yaw moment recurs with the next blade
    # The model interpolates the coherence between tabulated rates, and has finer azimuths.
    assert found / expected[0] == pytest.approx(expected / expected[0], abs=0.02)


def test_twice_as_many_azimuths_change_little(model, monkeypatch):
    def loads():
        yawed, air = replace(model.structure, yaw=0.3), airflow(model, shear=0.2)
        turbine = turning(yawed, BLADE_DOFS, air=air, blade_pitch=0.1, flap1_collective=3.0)
        moments = [row(turbine, f"YawBrM{axis}p") for axis in "xyz"]
        harmonics = turbine.periodic[1][:2, moments]
        return turbine.loads.force[moments], turbine.loads.damping[6:15, 6:15], *harmonics

    coarse = loads()
    monkeypatch.setattr(module, "AZIMUTHS", 2 * module.AZIMUTHS)
    for one, other in zip(coarse, loads(), strict=True):
        assert one == pytest.approx(other, abs=0.01 * np.abs(other).max())  # as stated there


def test_matrices_alone_have_no_lag_and_do_not_depend_on_the_turbulence(model):
    turbine = turning(model.structure, ("tower_fa1",), air=airflow(model))
    matrices, omega = MatrixTurbine(turbine.matrices, model.structure), np.array([0.5, 2.0])
    np.testing.assert_array_equal(matrices.lag(omega), [0 * matrices.loads.mass] * 2)
    np.testing.assert_array_equal(matrices.wind_lag(omega), [0 * matrices.wind_loads] * 2)
    assert matrices.wind_at_rotor_speeds(omega, np.zeros(1)).tolist() == [[1, 1]]
    assert not matrices.gust_cumulants(omega)
    assert matrices.in_turbulence(None, None) is matrices


def test_matrices_give_the_section_loads_of_the_turbine_they_come_from(model):
    """With a rigid rotor and no tower drag, all other loads do act on the nacelle."""
    dofs, position = ("tower_fa1", "tower_ss1"), {"roll": 0.03, "pitch": 0.08, "tower_fa1": 0.3}
    air = airflow(model)  # the mean of the tower's influence has no geometric stiffness
    air = replace(air, aerodynamics=replace(air.aerodynamics, tower_influence=None))
    turbine = turning(model.structure, dofs, air=air, blade_pitch=0.1, **position)
    other = MatrixTurbine(turbine.matrices, model.structure, (40.0,), tower=True)
    same = [row(turbine, name) for name in other.channels.names]
    # Lateral wind comes from the damping in sway: a one-sided difference in the other direction.
    np.testing.assert_allclose(other.wind_loads[8:], turbine.wind_loads[same], rtol=1e-3, atol=1e-3)
    for name, expected in vars(turbine.loads).items():
        found, size = getattr(other.loads, name)[8:], np.abs(expected[same]).max(axis=0)
        # Central differences leave rounding errors in the columns that vanish.
        assert (np.abs(found - expected[same]) <= 1e-5 * size + 1e-8 * size.max()).all(), name


@pytest.mark.extended
def test_the_wake_table_has_the_momentum_balance(model):
    """0.1 % of the wind speed changes the lift by about 0.2 %."""
    rotor, rng = model.aerodynamics.blade_elements(model.rotor), np.random.default_rng(0)
    radius = rotor.blade.radius
    wind = rng.uniform(6.0, 25.0, (300, 1))
    attitude = rotor.blade.twist + rng.uniform(0.0, 0.015, wind.shape) * wind
    flow = np.broadcast_arrays(wind, SPEED * radius, attitude)
    exact = induced_velocity(rotor, np.stack(flow, axis=-1), radius)
    error = WakeTable(rotor, radius).induced_velocity(*flow) - exact
    assert np.abs(error / wind[..., None]).mean() < 1e-3


def rows_in_a_gust(turbine, gust, surge_velocity, speed, pitch):
    """Return the mean aerodynamic rows by name, far from the state of the linearisation."""
    time = np.linspace(0.0, 5.0, 10)
    coordinates, rates = np.zeros((2, len(time), len(COORDINATES)))
    coordinates[:, GENERATOR], coordinates[:, PITCH] = speed * time, pitch
    rates[:, GENERATOR], rates[:, 0] = speed, surge_velocity
    air = AirInTime(turbine, lambda _, points: np.broadcast_to([gust, 0.0, 0.0], points.shape))
    rows = air.generalised_loads(time, coordinates, rates).mean(axis=0)
    return dict(zip(turbine.kinematics.load_names, rows, strict=True))


def test_blades_in_time_have_the_steady_loads_of_another_operating_point(model, level):
    """The limit is the error of the wake table."""
    air = airflow(model, shear=0.0)
    air = replace(air, aerodynamics=replace(air.aerodynamics, tower_influence=None))
    rows = rows_in_a_gust(turning(level, air=air), 8.0, 2.0, 1.3, 0.25)
    steady = rotor_loads(air.aerodynamics.blade_elements(level.rotor), 12.0 + 8.0 - 2.0, 1.3, 0.25)
    assert rows["thrust"] == pytest.approx(steady.thrust, rel=2e-3)
    assert rows["torque"] == pytest.approx(steady.torque, rel=2e-3)


@pytest.mark.extended
def test_blade_loads_do_not_depend_on_the_threads_that_evaluate_their_blocks(model, level):
    time = np.arange(1700) * 0.1
    coordinates, rates = np.zeros((2, len(time), len(COORDINATES)))
    coordinates[:, GENERATOR], rates[:, GENERATOR] = SPEED * time, SPEED
    turbine = turning(level, air=airflow(model))

    def gusts(time, points):
        return np.sin(time + points.T / 50.0).T

    in_order, parallel = (
        AirInTime(turbine, gusts, map_blocks).generalised_loads(time, coordinates, rates)
        for map_blocks in (map, in_threads)
    )
    np.testing.assert_array_equal(parallel, in_order)


def test_the_drag_of_the_tower_is_quadratic_in_the_relative_wind(model, level):
    air = replace(airflow(model, shear=0.0), aerodynamics=model.aerodynamics, operating=False)
    rows = rows_in_a_gust(turning(level, speed=0.0, air=air), 30.0, 2.0, 0.0, np.pi / 2)
    drag = air.density / 2 * model.aerodynamics.tower.areas(level.tower).sum() * 40.0**2
    assert rows["TwrBsFxt"] - rows["YawBrFxp"] == pytest.approx(drag, rel=EXACT)


def test_a_rotor_speed_in_phase_with_the_pitch_rate_gives_a_mean_yaw_moment(model, level):
    """It is the mean of J ΔΩ dθ/dt. The published J is 38.76e6 kg m² with a cone of 2.5°."""
    turbine = replace(turning(level), idling=True)
    record = PeriodicRecord(20.0, np.zeros(1), np.zeros((20, 1)))
    motion = np.zeros((20, len(turbine.dofs)), complex)
    motion[1, row(turbine, "pitch")], motion[1, row(turbine, "rotor_speed")] = 0.1, 0.2j
    rows = LargeRotations(turbine, model.platform, record, weak=False).residual(motion)
    expected = 38.76e6 * 0.2 * 0.1 * record.omega[1] / 2
    assert rows[0, row(turbine, "YawBrMzp")].real / 2 == pytest.approx(expected, rel=0.01)


def test_large_rotations_have_the_mass_matrix_of_the_platform(model, level):
    """A second platform adds the loads -M a of a rigid body below the origin."""
    body = model.platform
    record = PeriodicRecord(20.0, np.zeros(1), np.zeros((20, 1)))
    single, double = (
        LargeRotations(turning(level, PLATFORM_DOFS), platform, record, weak=False).d_acceleration
        for platform in (body, replace(body, mass=2 * body.mass, inertia=2 * body.inertia))
    )
    surge_and_pitch = np.ix_([0, 4], [0, 4])
    moment = body.mass * body.centre[2]
    mass = np.array([[body.mass, moment], [moment, body.inertia[1, 1] + moment * body.centre[2]]])
    assert (double - single)[surge_and_pitch] == pytest.approx(-mass, rel=EXACT)
