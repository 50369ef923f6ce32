"""Rational fits, radiation as a passive state space, modal form, balanced reduction."""

from dataclasses import replace

import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from fowtio_model.environment.rotor_wind import rotor_sensitivity
from fowtio_model.environment.wind import WindState
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.radiation import retardation_transform
from fowtio_model.state_space.direct_loads import _TOLERANCE, _added_poles
from fowtio_model.state_space.excitation import fit_excitation
from fowtio_model.state_space.radiation.fit import fit_radiation
from fowtio_model.state_space.radiation.passivity import _minimum_change, min_damping
from fowtio_model.state_space.rational import (
    RationalBasis,
    fit_rational,
    frequency_response,
    orthogonal,
    partial_fractions,
    realisation,
    starting_poles,
)
from fowtio_model.state_space.remainder import _resonant_poles
from fowtio_model.state_space.rounding import with_bits, with_needed_digits
from fowtio_model.state_space.sensitivity import ForceTargets, ResponseSensitivity, _attainable
from fowtio_model.state_space.state_space import (
    StateSpace,
    modal_form,
    reduce_balanced,
    transfer_functions,
)
from fowtio_model.state_space.wind_filter import averaging_filter, filter_response, rotor_gain
from tests.support.passive_bound import error_bound

POLES = np.array([-0.3 + 0j, -0.1 + 0.7j, -0.2 + 1.6j])


def _space(a, b, c, d=None):
    n, m, p = len(a), b.shape[1], len(c)
    return StateSpace(
        a=a,
        b=b,
        c=c,
        d=np.zeros((p, m)) if d is None else d,
        mean=np.zeros(p),
        inputs=tuple(f"u{k}" for k in range(m)),
        input_units=("N",) * m,
        outputs=tuple(f"y{k}" for k in range(p)),
        output_units=("m",) * p,
        initial=np.zeros((n, 0)),
    )


def _random(seed: int, n: int, m: int = 2, p: int = 3) -> StateSpace:
    draw = np.random.default_rng(seed)
    a = draw.standard_normal((n, n))
    a -= (np.linalg.eigvals(a).real.max() + 0.1) * np.eye(n)
    return _space(
        a, draw.standard_normal((n, m)), draw.standard_normal((p, n)), draw.standard_normal((p, m))
    )


def _made_up_hydro(damping: float = 1.0) -> HydroCoefficients:
    """Coefficients of a known passive radiation: K = s (alpha) / ((s + beta)^2 + omega^2) has Re K
    >= 0 everywhere.

    With K = alpha s / (s^2 + 2 beta s + w0^2): Re K = 2 alpha beta w^2 / |.|^2. Surge and pitch
    share it, with a full coupling.
    """
    omega = np.concatenate([np.arange(0.05, 1.5, 0.025), np.arange(1.5, 3.01, 0.1)])
    s = 1j * omega
    one = damping * 4e6 * s / (s**2 + 0.4 * s + 0.81)
    shape = np.zeros((6, 6))
    shape[np.ix_([0, 4], [0, 4])] = [[1.0, -20.0], [-20.0, 400.0]]
    shape[np.ix_([1, 3], [1, 3])] = [[1.0, 20.0], [20.0, 400.0]]
    shape[2, 2], shape[5, 5] = 0.3, 300.0
    k = one[:, None, None] * shape
    infinite = np.diag([8e6, 8e6, 1.4e7, 7e9, 7e9, 5e9])
    zero = infinite + 4e6 / 0.81 * damping * shape  # the limit of Im K / omega
    return HydroCoefficients(
        omega=omega,
        added_mass=infinite + k.imag / omega[:, None, None],
        radiation_damping=k.real,
        added_mass_zero=zero,
        added_mass_infinite=infinite,
    )


def test_a_rational_function_is_found_again():
    omega = np.linspace(0.05, 3, 120)
    basis = RationalBasis(POLES)
    values = basis.combine(np.random.default_rng(3).standard_normal((5, 3)))(omega)
    weight = np.ones((2, *values.shape))
    found, error = fit_rational(omega, values, weight, starting_poles(5, 0.3, 2.0), weight[0])
    # vector fitting is exact when the order is right; rounding of the least squares
    assert error < 1e-6 * np.abs(values).max()
    known = np.sort_complex(found.poles)
    assert np.abs(known - np.sort_complex(POLES)).max() < 1e-4


@settings(max_examples=25)
@given(seed=st.integers(0, 1000))
def test_the_real_basis_has_its_realisation(seed):
    draw = np.random.default_rng(seed)
    poles = np.concatenate(
        [-draw.uniform(0.01, 2, 2) + 0j, -draw.uniform(0.01, 2, 3) + 1j * draw.uniform(0.1, 5, 3)]
    )
    omega = draw.uniform(0.01, 10, 7)
    a, b = realisation(poles)
    state = np.linalg.solve(1j * omega[:, None, None] * np.eye(len(a)) - a, b[:, None] + 0j)[..., 0]
    # rounding of a solve
    assert np.allclose(state, partial_fractions(1j * omega, poles), rtol=1e-9)


def test_a_block_diagonal_system_answers_by_its_modes():
    """Equal blocks, as each input of the radiation has its own copy of the poles; and no state at
    all, as of a hull of strips.
    """
    a, drive = realisation(POLES)
    a, b = np.kron(np.eye(2), a), np.kron(np.eye(2), drive[:, None])
    c, omega = np.random.default_rng(1).standard_normal((3, len(a))), np.linspace(0.01, 5, 9)
    known = c @ np.linalg.solve(1j * omega[:, None, None] * np.eye(len(a)) - a, b + 0j)
    assert np.allclose(
        frequency_response(a, b, c, omega), known, rtol=0, atol=1e-12 * np.abs(known).max()
    )  # rounding
    none = frequency_response(np.zeros((0, 0)), np.zeros((0, 6)), np.zeros((6, 0)), omega)
    assert none.shape == (9, 6, 6)
    assert not none.any()


def _fit_alone(hydro):
    """Fit the radiation at all frequencies, with one response that does not count."""
    none = np.zeros((1, 1, 6), dtype=complex)
    responses = ResponseSensitivity(
        omega=np.ones(1),
        gain=none,
        motion=none,
        inverse_size=none[..., 0],
        compliance=np.eye(6)[None] + 0j,
        radiation=np.zeros((1, 6, 6)) + 0j,
        data=np.zeros(1, dtype=bool),
        natural=np.zeros(0),
    )
    return fit_radiation(hydro, responses, hydro.omega)


def test_radiation_of_a_known_kernel_is_found_again():
    hydro = _made_up_hydro()
    found = _fit_alone(hydro)
    # the kernel is rational; the tail beyond the data (omega^-4 damping) is not
    assert found.largest_error < 2e-3
    assert set(found.blocks) == {("surge", "pitch"), ("sway", "roll"), ("heave",), ("yaw",)}
    assert np.linalg.eigvals(found.a).real.max() < 0
    low = found(np.array([1e-4]))[0]
    added = low.imag / 1e-4
    # K / (i omega) goes to A(0) - A_inf; heave as an example, to the accuracy of the fit
    assert added[2, 2] == pytest.approx(
        (hydro.added_mass_zero - hydro.added_mass_infinite)[2, 2], rel=0.01
    )
    assert (
        np.abs(np.diag(found.added_mass_change) / np.diag(hydro.added_mass_infinite)).max() < 2e-3
    )  # the data agree with themselves
    # no damping at rest: K(0) = 0
    assert np.abs(low.real).max() < 1e-4 * np.abs(retardation_transform(hydro, hydro.omega)).max()


def test_noise_in_the_added_mass_does_not_spoil_the_wave_band():
    """As in the published OC4 coefficients: noise at high frequencies, without damping."""
    hydro, noise = _made_up_hydro(), np.zeros((6, 6))
    noise[2, 2], noise[2, 4], noise[4, 2] = 5e4, 3e6, 3e6
    signs = np.random.default_rng(1).standard_normal(len(hydro.omega)) * (hydro.omega > 2)
    found = _fit_alone(replace(hydro, added_mass=hydro.added_mass + signs[:, None, None] * noise))
    assert ("heave",) in found.blocks
    waves = hydro.omega[hydro.omega < 1.5]
    known = retardation_transform(hydro, waves)[:, 2, 2]
    # the tolerance of a response; the noise is up to a tenth of the peak
    assert np.abs(found(waves)[:, 2, 2] - known).max() < 0.02 * np.abs(known).max()


@pytest.mark.extended
def test_radiation_is_passive_where_the_data_are_not():
    """Data with a negative damping over a stretch, as panel codes give near irregular frequencies:
    the fit must not follow.
    """
    hydro = _made_up_hydro()
    damping = hydro.radiation_damping.copy()
    stretch = (hydro.omega > 1.9) & (hydro.omega < 2.3)
    damping[stretch, 2, 2] = -0.03 * damping[:, 2, 2].max()
    from dataclasses import replace

    found = _fit_alone(replace(hydro, radiation_damping=damping))
    omega = np.linspace(1e-3, 10, 8000)
    heave = found(omega)[:, 2, 2].real
    peak = np.abs(retardation_transform(hydro, hydro.omega)[:, 2, 2]).max()
    assert found.min_damping[0] < -1e-3  # the free fit does follow
    assert heave.min() > -1e-5 * peak  # what counts as rounding in the module
    assert found.min_damping[1] > -1e-5


@pytest.mark.extended
def test_what_no_passive_kernel_can_follow():
    """Nothing of a kernel that is one; half at least of a step of the added mass where nothing
    radiates.
    """
    from dataclasses import replace

    hydro = _made_up_hydro()
    # damping that is linear between the frequencies, 0.025 rad/s apart about the peak
    assert error_bound(hydro, 2) < 3e-3
    added, places = hydro.added_mass.copy(), hydro.omega > 2.45
    peak = np.abs(retardation_transform(hydro, hydro.omega)[:, 2, 2]).max()
    still = hydro.radiation_damping.copy()
    still[hydro.omega > 2.0, 2, 2] = (
        0.0  # so that a kernel's own added mass cannot rise there: d A / d omega > 0 needs damping
    )
    added[places, 2, 2] += (
        np.where(np.arange(places.sum()) % 2, 0.04, -0.04) * peak / hydro.omega[places]
    )
    wavering = replace(hydro, added_mass=added, radiation_damping=still)
    # a kernel in the middle of the step errs by 0.04, the damping cut off above 2 rad/s adds; half
    # the step were it to follow a little
    assert 0.02 < error_bound(wavering, 2) < 0.06


def test_negative_damping_between_grid_points_is_seen():
    """A resonance far narrower than any grid: its negative damping shows through the pencil's
    imaginary eigenvalues.
    """
    narrow, broad = np.array([[0.0, 1.0], [-4.0, -2e-7]]), np.array([[0.0, 1.0], [-1.0, -1.0]])
    a = np.block([[narrow, np.zeros((2, 2))], [np.zeros((2, 2)), broad]])
    b, c = np.array([[0.0], [1.0], [0.0], [1.0]]), np.array([[0.0, -1e-6, 0.0, 1.0]])
    lowest, places = min_damping(a, b, c, np.ones(1), 3.0)
    # at resonance the narrow part is -1e-6 / 2e-7 = -5, the broad one w^2 / ((1 - w^2)^2 + w^2) =
    # 4/13
    assert lowest == pytest.approx(-5 + 4 / 13, rel=0.05)
    assert min(abs(w - 2.0) for w in places) < 1e-5


def test_a_delayed_causal_force_is_found_again():
    """An excitation that begins 6 s before the crest: causal after the shift; the force itself is
    the response to be met.
    """
    omega = np.linspace(0.03, 3.0, 200)
    s = 1j * omega
    force = (1e6 * 0.6 * s / (s**2 + 0.5 * s + 0.5) * np.exp(s * 6.0))[:, None]
    gain = np.zeros((200, 1, 6), dtype=complex)
    gain[:, 0, 0] = 1.0
    every = np.ones(200, dtype=bool)
    wanted = ForceTargets(omega=omega, gain=gain, inverse_size=1 / force, data=every)
    own = np.zeros((200, 1))
    poles, found, shift, worst = fit_excitation(
        omega, force, every, wanted, own, np.array([0]), shifts=((10.0, 24),)
    )
    assert shift == 10.0
    assert poles.real.max() < 0
    fitted = partial_fractions(1j * omega, poles) @ found[:, 0] * np.exp(s * shift)
    # `worst` is the larger of the errors in magnitude and in phase, not their hypotenuse.
    assert worst <= np.abs(fitted / force[:, 0] - 1).max() <= np.sqrt(2) * worst
    assert worst < 0.0135  # the target


@pytest.mark.extended
def test_an_error_that_no_force_removes_does_not_spoil_the_wave_filter():
    """One force drives two channels. Where the second is faint, its gain has an error of 15 %."""
    omega = np.linspace(0.03, 3.0, 200)
    s = 1j * omega
    force = (1e6 * 0.6 * s / (s**2 + 0.5 * s + 0.5))[:, None]
    size = np.column_stack([np.ones(200), np.where(omega < 1.0, 1.0, 0.003)])
    inherited = np.where(size < 1, 0.15, 0.0)
    weight = _attainable(np.ones((200, 2)), inherited, size)
    assert np.all(weight[size == 1] == 1)
    assert np.all(_attainable(np.ones((200, 2)), inherited, np.ones((200, 2))) == 1)  # not faint

    every = np.ones(200, dtype=bool)
    targets = ForceTargets(
        omega=omega,
        gain=(size * (1 + inherited))[..., None] + 0j,
        inverse_size=1 / (size * force),
        data=every,
        weight=weight,
        phase_weight=weight,
    )
    poles, found, shift, _ = fit_excitation(
        omega, force, every, targets, np.zeros((200, 1)), np.array([0]), shifts=((10.0, 24),)
    )
    fitted = partial_fractions(s, poles) @ found * np.exp(s * shift)[:, None]
    assert np.abs(fitted / force - 1).max() < 0.02  # equal weights would share the 15 %


@settings(max_examples=20)
@given(seed=st.integers(0, 10000), n=st.integers(1, 9))
def test_the_modal_form_is_the_same_system(seed, n):
    space = _random(seed, n)
    modal = modal_form(space)
    omega = np.geomspace(0.01, 20, 9)
    reference = transfer_functions(space, omega)
    # rounding, times the condition of the eigenvectors of a random matrix of this size
    assert np.allclose(
        transfer_functions(modal, omega), reference, rtol=0, atol=1e-7 * np.abs(reference).max()
    )


def test_two_equal_poles_have_a_modal_form_too():
    """A chain of two equal lags cannot be diagonalised; a change in its last digits can."""
    space = _space(
        np.array([[-1.0, 1.0], [0.0, -1.0]]), np.array([[0.0], [1.0]]), np.array([[1.0, 0.0]])
    )
    modal = modal_form(space)
    omega = np.geomspace(0.01, 10, 9)
    assert np.allclose(
        transfer_functions(modal, omega)[:, 0, 0], 1 / (1 + 1j * omega) ** 2, atol=1e-5
    )  # sqrt of the change


@settings(max_examples=20)
@given(seed=st.integers(0, 10000), keep=st.integers(1, 6))
def test_reduction_keeps_its_bound(seed, keep):
    space = _random(seed, 8)
    reduced, values, bound = reduce_balanced(space, keep)
    assert np.all(np.diff(values) <= 1e-9 * values[0])
    gain = np.abs(transfer_functions(space, np.geomspace(1e-3, 10, 200)) - space.d).max(axis=0)
    rows = gain.max(axis=1)
    columns = (gain / rows[:, None]).max(axis=0)
    omega = np.geomspace(1e-3, 1e3, 400)
    error = (
        (transfer_functions(space, omega) - transfer_functions(reduced, omega))
        / rows[:, None]
        / columns
    )
    # Glover's bound, rounding
    assert np.linalg.svd(error, compute_uv=False).max() <= bound * (1 + 1e-6) + 1e-9 * values[0]
    assert np.linalg.eigvals(reduced.a).real.max() < 1e-9


def test_what_is_not_stable_is_not_reduced():
    with pytest.raises(ValueError, match="moorings"):
        reduce_balanced(
            _space(
                np.array([[0.0, 1.0], [0.0, -1.0]]),
                np.array([[0.0], [1.0]]),
                np.array([[1.0, 0.0]]),
            ),
            1,
        )


@pytest.mark.parametrize("speed", [6.0, 24.0])
def test_the_wind_over_the_rotor_by_a_filter(speed):
    """Amplitudes of the average, where most of the energy of the wind lies, and the same mean."""
    wind = WindState(
        mean_speed=speed,
        hub_height=90.0,
        spectrum="kaimal",
        averaging="rotor",
        turbulence_intensity=0.1,
    )
    rotor, omega = rotor_sensitivity(126.0, 3, 1.0, speed), 2 * np.pi * np.geomspace(1e-3, 0.05, 20)
    slow = averaging_filter(wind, rotor)
    error = np.abs(filter_response(slow, omega)) / rotor_gain(wind, rotor, omega) - 1
    assert np.abs(error).max() < 0.1  # two states for a slope that is no whole power


def test_many_weakly_damped_resonances_are_all_fitted():
    """Sixteen modes with 0.3 % of damping, as in a mooring line; compared between the data."""
    natural = np.linspace(0.4, 3.0, 16)

    def impedance(omega):
        s = 1j * omega[:, None]
        return (s / (s**2 + 0.006 * natural * s + natural**2)).sum(axis=1, keepdims=True)

    omega, between = np.linspace(0.05, 3.5, 400), np.linspace(0.1, 3.4, 3001)
    fit = _resonant_poles(omega, impedance(omega), 1 / np.abs(impedance(omega))).fit
    assert fit(between) == pytest.approx(impedance(between), rel=0.01)


def test_the_wave_filter_gains_the_poles_of_resonant_tensions():
    """Two tensions each have a mode with 0.5 % of damping, which the given poles lack."""
    natural = np.array([0.9, 2.1])
    omega, step = np.linspace(0.002, 4.0, 2000, retstep=True)
    s = 1j * omega
    tensions = s[:, None] / (s[:, None] ** 2 + 0.01 * natural * s[:, None] + natural**2)
    tensions /= np.linalg.norm(tensions, axis=0)
    basis, _ = orthogonal(partial_fractions(s, POLES))
    ones = np.ones((len(omega), 1))

    added = _added_poles(omega, basis, tensions, weight=ones, in_sea=ones, step=step)

    assert np.all(added.real < 0)
    # The first two are within the half-power band of the modes.
    assert np.sort(added.imag[:2]) == pytest.approx(natural, rel=0.005)
    functions = partial_fractions(s, np.append(POLES, added))
    functions, targets = (np.vstack([z.real, z.imag]) for z in (functions, tensions))
    error = functions @ np.linalg.lstsq(functions, targets, rcond=None)[0] - targets
    assert np.linalg.norm(error, axis=0).max() < _TOLERANCE


def test_a_singular_added_mass_does_not_spoil_the_waves():
    """An undamped resonance at 2.9 rad/s, which one frequency nearly hits, as in a moonpool."""
    hydro = _made_up_hydro()
    added_mass = hydro.added_mass.copy()
    added_mass[:, 2, 2] += 2e5 / (2.90001**2 - hydro.omega**2)
    hydro, omega = replace(hydro, added_mass=added_mass), np.arange(0.3, 1.5, 0.1)
    known = retardation_transform(hydro, omega)[:, 2, 2]
    error = np.abs(_fit_alone(hydro)(omega)[:, 2, 2] - known)
    assert error.max() < 0.02 * np.abs(known).max()  # the tolerance of a response


@pytest.mark.parametrize(("distance", "fits_single"), [(0.5, True), (1e-6, False)])
def test_modes_that_cancel_keep_more_digits(distance, fits_single):
    """Two lags in series, whose residues are ±1 / distance. Each of four elements adds 1e-6."""
    a = np.array([[-1.0, 0.0], [1.0, -1.0 - distance]])
    stored = with_needed_digits(modal_form(_space(a, np.eye(2)[:, :1], np.eye(2)[1:])))
    assert (stored.b == stored.b.astype(np.float32)).all() == fits_single
    expected = 1 / (1 + 0.4j) / (1 + distance + 0.4j)
    assert transfer_functions(stored, [0.4]).item() == pytest.approx(expected, rel=1e-5)


def test_a_direct_input_leaves_the_digits_of_a_small_output():
    """A lag gives a moment of 1e8 and a rise of 1, to which a wave elevation is added directly."""
    space = _space(-np.eye(1), np.array([[1.0, 0.0]]), np.array([[1e8], [1]]), np.diag([0, 1.0]))
    stored = with_needed_digits(modal_form(space))
    assert transfer_functions(stored, [0.4])[0, 1, 0] == pytest.approx(1 / (1 + 0.4j), rel=1e-5)


def test_rounding_keeps_the_significant_bits():
    rounded = with_bits(np.array([np.pi * (1 - 0.3j), 0.0]), 4)  # π is 11.001001... in binary
    assert rounded.dtype == np.complex64
    assert rounded.tolist() == [3.25 - 1j, 0.0]
    assert with_bits(np.array([np.pi, np.pi / 4]), 4, axis=0).tolist() == [3.25, 0.75]


def test_planes_that_contradict_each_other_give_no_change():
    """x ≥ 1 and x ≥ 2 are met by x = 2, whereas nothing meets x ≥ 1 and −x ≥ 0."""
    change, active = _minimum_change(np.eye(1), np.array([[1.0], [1.0]]), np.array([1.0, 2.0]))
    assert change == pytest.approx([2.0])
    assert list(active) == [False, True]
    assert _minimum_change(np.eye(1), np.array([[1.0], [-1.0]]), np.array([1.0, 0.0])) is None
