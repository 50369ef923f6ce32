"""Matrices recovered from linearisation records: exact round trips, ElastoDyn's finite step,
OpenFAST's own files.
"""

from dataclasses import replace

import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from fowtio.formats.deck.deck import read_deck
from fowtio.formats.openfast.linearisation import read_linearisation
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.conventions import PLATFORM_DOFS, rotation
from fowtio_model.turbine.linearisation.derivatives import Derivatives
from fowtio_model.turbine.linearisation.mbc import mean_mass
from fowtio_model.turbine.linearisation.mean_load import MeanLoads
from fowtio_model.turbine.linearisation.separation import Separation
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.linearisation.turbine import fixed_frame, in_model_axes, second_order
from fowtio_model.turbine.structure.matrices import structural_matrices
from tests.support.lin_samples import rotation_step_error, with_load_inputs, without_outputs

DOFS = (*PLATFORM_DOFS, "tower_fa1")
G = 9.80665


def record(mass, damping, stiffness, wind=None, dofs=DOFS, **change) -> Linearisation:
    """The linearisation of M q'' + B q' + C q = F with the wind as its input."""
    q = len(dofs)
    inverse = np.linalg.inv(mass)
    a = np.block([[np.zeros((q, q)), np.eye(q)], [-inverse @ stiffness, -inverse @ damping]])
    force = np.zeros(q) if wind is None else wind
    values = {
        "A": a,
        "B": np.concatenate([np.zeros(q), inverse @ force])[:, None],
        "C": np.zeros((1, 2 * q)),
        "D": np.zeros((1, 1)),
        "state_names": tuple(f"x{k}" for k in range(2 * q)),
        "input_names": ("IfW Extended input: horizontal wind speed, m/s",),
        "output_names": ("y",),
        "state_point": np.zeros(2 * q),
        "input_point": (0.0,),
        "output_point": (0.0,),
        "state_rotating": np.zeros(2 * q),
        "input_rotating": np.zeros(1),
        "output_rotating": np.zeros(1),
        "state_order": np.full(2 * q, 2.0),
        "state_dof": dofs * 2,
        "state_rate": np.repeat([0.0, 1.0], q),
        "source": "a.lin",
    }
    return Linearisation(**(values | change))


def equations(records, mass):
    return second_order(fixed_frame(records), mean_mass(records, [mass] * len(records), 3))


def matrices(seed, q=7):
    rng = np.random.default_rng(seed)
    root = rng.normal(size=(q, q))
    return (
        root @ root.T + q * np.eye(q),
        rng.normal(size=(q, q)),
        rng.normal(size=(q, q)),
        rng.normal(size=q),
    )


@given(st.integers(0, 10_000), st.permutations(range(7)))
@settings(max_examples=40)
def test_round_trip(seed, order):
    """Mass, damping, stiffness and wind force come back exactly, in whatever order the states
    are.
    """
    mass, damping, stiffness, wind = matrices(seed)
    dofs = tuple(DOFS[k] for k in order)
    found = equations([record(mass, damping, stiffness, wind, dofs)], mass)
    assert found.dofs == dofs
    assert np.allclose(found.mass, mass, rtol=1e-8, atol=1e-8)
    assert np.allclose(found.damping, damping, atol=1e-8)
    assert np.allclose(found.stiffness, stiffness, atol=1e-8)
    assert np.allclose(found.wind_force, wind, atol=1e-8)


def test_average_over_azimuths():
    """One mass matrix, stiffness that turns with the rotor: the average is the constant part."""
    mass, damping, stiffness, wind = matrices(3)
    ripple = matrices(4)[2]
    records = [
        record(mass, damping, stiffness + np.cos(k * np.pi / 2) * ripple, wind) for k in range(4)
    ]
    assert np.allclose(equations(records, mass).stiffness, stiffness, atol=1e-9)


def test_records_of_two_runs_do_not_mix():
    one, other = (
        record(*matrices(1)),
        record(*matrices(1), state_names=tuple(f"z{k}" for k in range(14))),
    )
    with pytest.raises(ValueError, match="has other states than"):
        fixed_frame([one, other])


def test_rotating_states_without_a_blade():
    """A rotating state must name its blade, or multi-blade coordinates cannot be formed."""
    with pytest.raises(ValueError, match="rotating signal 'x7' is not there for all blades"):
        fixed_frame([record(*matrices(1), state_rotating=np.repeat([0.0, 1.0], 7))])


def test_side_to_side_modes_are_turned():
    """ElastoDyn's mode is positive along -y: its force on the tower top and its coupling with sway
    change sign.
    """
    dofs = ("sway", "tower_ss1")
    mass, stiffness = np.array([[3.0, 1.0], [1.0, 2.0]]), np.array([[1.0, 0.0], [0.0, 5.0]])
    turned = np.diag([1.0, -1.0])
    raw = record(turned @ mass @ turned, np.zeros((2, 2)), stiffness, np.array([1.0, -2.0]), dofs)
    found = equations([in_model_axes(raw)], mass)
    assert np.allclose(found.stiffness, stiffness)
    assert found.wind_force == pytest.approx([1.0, 2.0])


@given(st.floats(-0.3, 0.3), st.floats(-0.3, 0.3), st.floats(-0.3, 0.3))
@pytest.mark.extended
def test_euler_angles_become_rotations_about_fixed_axes(roll, pitch, yaw):
    """A free body with inertia J: a moment T accelerates its rotation by J^-1 T, its Euler angles
    by E^-1 J^-1 T.

    E follows from the definition of the angles by differences of the rotation matrix (1e-6 rad, so
    1e-8).
    """

    def attitude(angles):
        x, y, z = angles
        return rotation([0, 0, z]) @ rotation([0, y, 0]) @ rotation([x, 0, 0])

    angles, step = np.array([roll, pitch, yaw]), 1e-6
    rates = []
    for k in range(3):
        moved = (
            attitude(angles + step * np.eye(3)[k]) - attitude(angles - step * np.eye(3)[k])
        ) / (2 * step)
        spin = moved @ attitude(angles).T
        rates.append([spin[2, 1], spin[0, 2], spin[1, 0]])
    euler = np.array(rates).T
    inertia = np.diag([2.0, 3.0, 5.0])
    zero = np.zeros((3, 3))
    raw = record(inertia @ euler, zero, zero, np.array([1.0, 2.0, 3.0]), PLATFORM_DOFS[3:])
    raw = replace(raw, state_point=np.concatenate([angles, np.zeros(3)]))
    found = in_model_axes(raw, euler_angles=True)
    assert found.B[3:, 0] == pytest.approx([0.5, 2 / 3, 0.6], rel=1e-8)


def test_a_state_without_its_velocity():
    with pytest.raises(ValueError, match="lacks the velocity state of surge"):
        second_order(record(*matrices(1), state_dof=(*DOFS, "", *DOFS[1:])), np.eye(7))


def test_the_rotor_speeds_of_a_simulation_bound_its_mean_acceleration():
    """Two samples half a revolution (π s) apart differ by 0.001 rad/s; one alone proves nothing."""
    sampled = record(np.eye(1), np.eye(1), np.zeros((1, 1)), dofs=("generator_azimuth",))
    sampled = replace(sampled, state_derivative=np.array([1.0, -0.01]), rotor_speed=0.9995)
    later = replace(sampled, azimuth=np.pi, rotor_speed=1.0005)
    assert fixed_frame([sampled, later]).state_derivative[1] == pytest.approx(-0.001 / np.pi)
    assert fixed_frame([sampled]).state_derivative[1] == -0.01


# --- OpenFAST's own files -------------------------------------------------------------------------


@pytest.fixture(scope="module")
def turbines(oc4):
    """The embedded turbine at every wind speed that has a linearisation."""
    return assemble_study(
        replace(oc4.model.source.study, cases=()),
        speeds=[e.wind_speed for e in oc4.model.source.study.linearisations],
    )


@pytest.fixture(scope="module")
def parked(oc4_folder):
    """The parked turbine alone, held by the springs of its deck: record, deck, second-order form
    less those springs.
    """
    folder = oc4_folder / "linearisation" / "turbine" / "parked"
    deck = read_deck(folder / "turbine.fst")
    found = with_load_inputs(read_linearisation(folder / "m.1.lin"))
    springs = np.pad(deck.hydrodyn.stiffness, ((0, 1), (0, 1)))
    return deck, found, found.stiffness - springs


def test_mass_of_the_parked_turbine(parked):
    """ElastoDyn's own mass matrix: 599 108 kg and first moment 4.21216e7 (hand calculation of the
    reference data), and symmetric.
    """
    _, found, _ = parked
    assert found.mass[0, 0] == pytest.approx(599_107.8, rel=1e-6)
    assert found.mass[0, 4] == pytest.approx(4.212162e7, rel=1e-6)
    assert found.mass[4, 4] == pytest.approx(3.414907e9, rel=1e-6)


def falling_floater(parked, record, state_derivative):
    """Return the mean loads of the upright turbine on a platform with nothing but its weight."""
    deck, found, _ = parked
    structure = deck.elastodyn.structure
    upright = replace(record, state_point=np.zeros(14), state_derivative=state_derivative)
    platform = np.diag([4e6, 4e6, 4e6, 3e9, 3e9, 5e9])
    separation = Separation(
        files=Derivatives(without_outputs(upright, "TwrBs"), wind_speed=0.0),
        structure=structure,
        mass=found.mass,
        mass_slopes=np.zeros((7, 7, 1)),
        support_mass=platform,
    )
    return MeanLoads(
        separation=separation,
        damping=np.zeros((7, 7)),
        wind_force=np.zeros(7),
        support_force=-structure.gravity * platform[2],
    )


def test_turbine_and_platform_fall_together(parked, oc4_folder):
    """All bodies fall with g, whatever their masses; the tolerances are rounding errors."""
    deck, found, _ = parked
    record = read_linearisation(oc4_folder / "linearisation/turbine/parked/m.1.lin")
    free_fall = -deck.elastodyn.structure.gravity * np.eye(7)[2]
    accelerations = falling_floater(parked, record, None).accelerations[:, 0]
    np.testing.assert_allclose(accelerations, free_fall, atol=1e-9)
    # Conversely, the only load on a turbine that falls so is its weight.
    falling = falling_floater(parked, record, np.concatenate([np.zeros(7), free_fall]))
    np.testing.assert_allclose(falling.balance, found.mass[:6] @ free_fall, atol=1e-3)


def test_mass_from_the_deck_is_the_same(parked):
    """Structural data against ElastoDyn at the same deflection; ten digits in the file, inverted:
    1e-5. Yaw 4e-5 (blade's own twist inertia).
    """
    deck, found, _ = parked
    own = structural_matrices(deck.elastodyn.structure, ("tower_fa1",), [found.point[6]])
    scale = np.sqrt(np.outer(np.diag(found.mass), np.diag(found.mass)))
    assert np.abs((own.mass - found.mass) / scale).max() < 5e-5


def test_finite_step_of_elastodyn_is_understood(parked):
    """The file's pitch stiffness is 1.56 % off pure gravity's -g M15 = -4.13072e8; without the
    step's error it is within 1e-4.

    Roll, where the tower mode has no part, must come out to 1e-5 of the error itself.
    """
    deck, found, raw = parked
    exact = -deck.gravity * found.mass[0, 4]
    assert exact == pytest.approx(-4.13072e8, rel=1e-5)
    assert raw[4, 4] / exact - 1 == pytest.approx(0.0156, abs=1e-4)
    error = rotation_step_error(found.mass, found.dofs, deck.gravity)
    assert raw[4, 4] - error[4, 4] == pytest.approx(exact, rel=1e-4)
    assert raw[3, 3] - error[3, 3] == pytest.approx(exact, rel=1e-6)
    assert raw[1, 3] == pytest.approx(error[1, 3], rel=1e-4)
    # what is left of pitch and tower is 0.3 % of the error
    assert raw[0, 4] == pytest.approx(error[0, 4], rel=3e-3)
    own = structural_matrices(deck.elastodyn.structure, ("tower_fa1",), [found.point[6]]).stiffness
    assert raw[6, 4] - error[6, 4] == pytest.approx(own[6, 4], rel=1e-4)


def test_stiffness_and_damping_from_the_deck_are_the_same(parked):
    """Deflection, which no rotation spoils: 1e-4; its coupling with pitch 1e-3 (differences of the
    file's accelerations, ten digits).
    """
    deck, found, raw = parked
    own = structural_matrices(deck.elastodyn.structure, ("tower_fa1",), [found.point[6]])
    assert raw[6, 6] == pytest.approx(own.stiffness[6, 6], rel=1e-4)
    assert raw[4, 6] == pytest.approx(own.stiffness[4, 6], rel=1e-3)
    assert found.damping[6, 6] == pytest.approx(own.damping[6, 6], rel=1e-4)


@pytest.mark.slow
def test_published_values_of_running_turbines(oc4):
    """Thrust slope and damping of the air at 11 m/s: OpenFAST 5.0 reference run, extracted by
    another code.

    8.2840e4 N/(m/s), 7.4934e6 N m/(m/s), B11 8.2756e4 N s/m and B55 7.4941e8 N m s. That code's
    mass of the bent tower is 1e-5 off, which such differences of large numbers show as 1e-3.
    """
    # the linearisation's own slope, not that in turbulence
    steady = replace(oc4.model.source.study, thrust_table=None)
    turbine = assemble_study(steady, speeds=[11.0]).at(11.0).turbine
    assert turbine.wind_force[0] == pytest.approx(8.2840e4, rel=2e-3)
    assert turbine.wind_force[4] == pytest.approx(7.4934e6, rel=2e-3)
    assert turbine.damping[0, 0] == pytest.approx(8.2756e4, rel=2e-3)
    assert turbine.damping[4, 4] == pytest.approx(7.4941e8, rel=2e-3)
    assert turbine.rotor_speed == pytest.approx(11.89 * np.pi / 30, rel=1e-3)
    assert turbine.wind_speed == pytest.approx(11.0)


@pytest.mark.parametrize("speed", [8.0, 11.0, 11.4, 14.0, 18.0, 24.0])
@pytest.mark.slow
def test_going_upwind_is_more_wind(turbines, speed):
    """Galilei: moving as a whole at 1 m/s upwind loads the turbine as 1 m/s more wind, in every
    degree of freedom.

    Two per cent of the largest for side forces, which are differences of azimuths; a few per mille
    downwind.
    """
    turbine = turbines.at(speed).turbine
    moving, wind = turbine.damping[:, 0], turbine.wind_force
    for k, name in ((0, "surge"), (4, "pitch"), (6, "tower")):
        assert moving[k] == pytest.approx(wind[k], rel=5e-3), name
    assert np.abs(moving[:3] - wind[:3]).max() < 0.02 * wind[0]
    assert np.abs(moving[3:6] - wind[3:6]).max() < 0.02 * wind[4]


@pytest.mark.parametrize("speed", [8.0, 11.0, 14.0, 18.0, 24.0])
@pytest.mark.slow
def test_a_shifted_turbine_feels_the_same_wind(turbines, speed):
    """Steady uniform wind: a turbine moved as a whole has the same loads, so surge, sway and heave
    have no stiffness.

    The springs of 1e6 N/m that hold it cancel only if the deck's mass is ElastoDyn's: the mass
    matrix is so ill-conditioned that an error of 1e-6 in the bent tower's height leaves 100 N/m.
    Ten digits of the file leave less than 0.1 N/m.
    """
    stiffness = turbines.at(speed).turbine.stiffness
    assert np.abs(stiffness[[0, 1, 2]][:, [0, 1, 2]]).max() < 0.2
    assert abs(stiffness[4, 0]) < 2.0  # N, against 1e6 N/m on an arm of 70 m
    assert abs(stiffness[6, 0]) < 0.02


@pytest.mark.parametrize(
    ("speed", "thrust"),
    [(8.0, 382.6e3), (11.0, 696.9e3), (14.0, 443.8e3), (18.0, 333.0e3), (24.0, 248.8e3)],
)
@pytest.mark.slow
def test_thrust_of_running_turbines(turbines, speed, thrust):
    """The force at rest less weight, taken along the shaft (5 degrees down), is the thrust of the
    OpenFAST 5.0 reference runs.

    The springs' constant force was set from a run before; what moves the turbine at the linearised
    azimuths is 0.5 % of it.
    """
    turbine = turbines.at(speed).turbine
    force = turbine.force + turbine.stiffness @ turbine.point
    tilt = np.radians(5.0)
    assert force[0] * np.cos(tilt) - (force[2] + 599_107.8 * G) * np.sin(tilt) == pytest.approx(
        thrust, rel=5e-3
    )


@pytest.mark.slow
def test_air_stiffens_the_pitch(turbines):
    """Thrust falls as the disk tilts away from the wind: less overturning than weight alone, by up
    to a few per cent.
    """
    weight = -G * turbines.at(0.0).turbine.mass[0, 4]
    for speed in (8.0, 11.0, 14.0, 18.0, 24.0):
        assert 0.0 < turbines.at(speed).turbine.stiffness[4, 4] / -weight + 1 < 0.05


@pytest.mark.slow
def test_between_two_speeds(oc4):
    """No file at 12.7 m/s: half way between 11.4 and 14, said in the notes."""
    model = assemble_study(replace(oc4.model.source.study, cases=()), speeds=[11.4, 12.7, 14.0])
    a, b, c = (p.turbine for p in model.points)
    for name in ("mass", "damping", "stiffness", "force", "wind_force"):
        assert np.allclose(getattr(b, name), (getattr(a, name) + getattr(c, name)) / 2, rtol=1e-9)
    assert any(
        "12.7 m/s, the turbine is interpolated" in str(note) for note in model.at(12.7).notes
    )
