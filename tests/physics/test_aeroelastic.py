"""The aeroelastic turbine: closed forms, and sums by brute force."""

from dataclasses import replace

import numpy as np
import pytest
from scipy.spatial.distance import cdist

import fowtio
from model.environment.wind import MeanWind, WindState, coherence_rate, side_spectra, wind_spectrum
from model.environment.wind_grid import WindGrid
from model.turbine.aeroelastic import turbine as module
from model.turbine.aeroelastic.aerodynamics import Airflow
from model.turbine.aeroelastic.turbine import AeroelasticTurbine, rotor_azimuths
from model.turbine.structure.blade import BLADE_DOFS
from model.turbine.structure.interface import MatrixTurbine
from model.turbine.structure.kinematics import BLADES, COORDINATES, BladePoints, Kinematics
from model.turbine.structure.loads import MeanState

SPEED = 1.2  # rad/s
EXACT = 1e-6  # relative error of the central differences


@pytest.fixture(scope="module")
def model(oc4_folder):
    return fowtio.build(fowtio.load(oc4_folder.parent / "scorecard" / "semi_5mw" / "study.fowt"))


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
    motion = state.widened(state.slope(BladePoints(state.varied, radius, prebend).position))
    found = BladePoints(state.pose, radius, prebend).loads(force)[0, :, BLADES]
    work = 3 * np.einsum("ani,anic->ac", force[0], motion[..., BLADES])
    assert found == pytest.approx(work, abs=EXACT)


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
