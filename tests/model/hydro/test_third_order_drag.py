"""Drag to third order, against the exact oscillator in white noise and the drag force itself in
time.
"""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model import fourier
from fowtio_model.dynamics.dofs import RigidMotion
from fowtio_model.dynamics.excitation import input_spectra
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import SeaState
from fowtio_model.frequencies import frequency_grid, integration_weights
from fowtio_model.hydro.drag.elements import DragMembers, no_drag
from fowtio_model.hydro.drag.forces import MorisonDrag
from fowtio_model.hydro.drag.linearisation import QuadraticDamping
from fowtio_model.hydro.drag.third_order import C3, PlatformRates, group_elements, third_order_terms
from fowtio_model.system.assemble import equilibrium
from fowtio_model.system.response import solve
from tests.support.periodic import periodic_motion

MASS, OMEGA = 1000.0, 1.0  # kg, rad/s
BAND = (0.02, 0.45)  # Hz, of the white noise: 0.13 to 2.8 times the natural frequency
DEEP = (0.0, 0.0, -5000.0)


def oscillator(simple_body, plate, drag, linear, push):
    """A heaving body with drag [kg/m] in water at rest and linear damping [N s/m], driven by a
    force per metre of wave [N/m].
    """
    return simple_body(
        mass=MASS * np.eye(6),
        stiffness=MASS * OMEGA**2 * np.eye(6),
        damping=linear * np.eye(6),
        excitation=push * np.ones(6),
        dofs=("heave",),
        drag=plate(drag, position=DEEP),
    )


def noise(system, height=1.0):
    """White noise on frequencies that resolve a resonance of 2 % damping."""
    sea = SeaState(kind="white_noise", significant_height=height, band=BAND)
    omega = frequency_grid(0.05, 4.0, 900, [OMEGA], [0.02], edges=[2 * np.pi * f for f in BAND])
    return input_spectra(omega, sea, None)


def rates(response):
    """Standard deviations of the velocity: that which follows the waves, and all of it."""
    drive = response.excitation
    weights = integration_weights(drive.omega) * drive.omega**2
    coherent = (np.abs(response.to_wave[0, :, 0]) ** 2 * drive.wave_spectrum[0] * weights).sum()
    return np.sqrt(coherent), np.sqrt(
        coherent + (response.incoherent[:, 0, 0].real * weights).sum()
    )


def exact(drag, linear, force_spectrum):
    """Standard deviation and excess kurtosis of the velocity by stochastic averaging, one-sided
    force spectrum [N2/(rad/s)].

    The amplitude A has the density A exp(-(2/D) (c A^2 / 4m + 4 K A^3 / 9 pi m)), D = pi S0 / m^2,
    S0 = S / 2 two-sided. White noise without limits; what lies outside the band is taken off as for
    the linear oscillator of that variance, whose integral is pi / (2 c m).
    """
    diffusion = np.pi * force_spectrum / 2 / MASS**2
    a = np.linspace(0, 40 * np.sqrt(diffusion / (linear / MASS + 1e-3)), 400001)
    density = a * np.exp(
        -2 / diffusion * (linear * a**2 / (4 * MASS) + 4 * drag * a**3 / (9 * np.pi * MASS))
    )
    second, fourth = ((density * a**n).sum() / density.sum() for n in (2, 4))
    damping = np.pi * force_spectrum / 2 / (MASS * second / 2)
    w = np.linspace(2 * np.pi * BAND[0], 2 * np.pi * BAND[1], 100001)
    inside = (
        np.trapezoid(w**2 / np.abs(MASS * (OMEGA**2 - w**2) + 1j * w * damping) ** 2, w)
        * 2
        * damping
        * MASS
        / np.pi
    )
    return np.sqrt(inside * second / 2), 1.5 * fourth / second**2 - 3


@pytest.mark.parametrize("linear", [0.0, 4.0, 10.0])
def test_an_oscillator_in_white_noise_has_its_exact_variance(simple_body, plate, linear):
    """With drag alone, and with a quarter and half of the damping linear, roughly; Borgman's
    linearisation is 2.2 % low with drag alone.
    """
    system = oscillator(simple_body, plate, 60.0, linear, 100.0)
    drive = noise(system)
    truth, _ = exact(60.0, linear, 100.0**2 * drive.wave_spectrum[0].max())
    mean = equilibrium(system)
    gaussian = rates(solve(system, mean, drive))[1]
    _, whole = rates(solve(system, mean, drive, drag="third_order"))
    # The closure is exact for the kurtosis only; the variance keeps a quarter of Borgman's error.
    assert whole == pytest.approx(truth, rel=6e-3)
    assert abs(whole / truth - 1) < 0.5 * abs(gaussian / truth - 1)


@pytest.mark.parametrize("linear", [0.0, 10.0, 40.0])
def test_the_velocity_has_its_exact_kurtosis(simple_body, plate, linear):
    system = oscillator(simple_body, plate, 60.0, linear, 100.0)
    drive = noise(system)
    _, found = _terms(system, drive)
    _, truth = exact(60.0, linear, 100.0**2 * drive.wave_spectrum[0].max())
    # exact for drag alone by its closure, between that and none interpolated
    assert found.kurtosis[0, 0] == pytest.approx(truth, rel=0.12)


@pytest.mark.slow
def test_coherence_and_response_are_those_of_the_drag_force_itself(simple_body, plate):
    """The transfer function that the waves drive, and all of the energy, against many records
    solved with |v| v in time.
    """
    system = oscillator(simple_body, plate, 60.0, 5.0, 100.0)
    drive = noise(system)
    mean = equilibrium(system)
    response = solve(system, mean, drive, drag="third_order")
    count, step, records = 4096, 0.7, 150
    omega = fourier.harmonics(count, step)[:-1]
    inside = (omega > 2 * np.pi * BAND[0]) & (omega < 2 * np.pi * BAND[1])
    amplitude = np.sqrt(2 * np.interp(omega, drive.omega, drive.wave_spectrum[0]) * omega[1])
    rng = np.random.default_rng(11)
    transfer = []
    for _ in range(records):
        lines = inside * amplitude * fourier.random_phasors(rng, len(omega))
        motion = periodic_motion(system, mean, response.forces, fourier.series(lines, count), step)
        transfer.append(motion[inside, 0] / lines[inside])
    transfer, omega = np.array(transfer), omega[inside]
    near = np.abs(omega - OMEGA) < 0.03
    coherent = np.abs(transfer.mean(axis=0))[near] ** 2
    whole = (np.abs(transfer) ** 2).mean(axis=0)[near]
    at = np.interp(omega[near], drive.omega, np.abs(response.to_wave[0, :, 0]) ** 2)
    more = np.interp(
        omega[near], drive.omega, response.incoherent[:, 0, 0].real / drive.wave_spectrum[0].max()
    )
    linear = solve(system, mean, drive)
    plain = np.interp(omega[near], drive.omega, np.abs(linear.to_wave[0, :, 0]) ** 2)
    # chance: 150 records of 18 lines leave 2 % in sums; the closure is good to a fifth of what
    # drag's third order does (8 %)
    assert (at + more).sum() == pytest.approx(whole.sum(), rel=0.025)
    assert at.sum() == pytest.approx(coherent.sum(), rel=0.03)
    assert abs((at + more).sum() / whole.sum() - 1) < 0.5 * abs(plain.sum() / whole.sum() - 1)
    assert 1 - at.sum() / (at + more).sum() == pytest.approx(
        1 - coherent.sum() / whole.sum(), rel=0.35
    )  # 3 to 4 % of the energy


def test_the_force_left_over_has_borgmans_covariance(simple_body, plate):
    """4 / (3 pi) K^2 s^4 of a single element, its closure taken out."""
    # far more linear damping: nothing to close
    system = oscillator(simple_body, plate, 60.0, 100.0, 20.0)
    drive = noise(system)
    response, found = _terms(system, drive)
    s = rates(response)[0]
    variance = (found.force_spectrum[0, 0, 0].real * integration_weights(drive.omega)).sum()
    assert pytest.approx(4 / (3 * np.pi)) == 6 * C3**2
    # closure of 1 % at a kurtosis of -0.01; what lies above the grid's highest frequency is missing
    assert variance == pytest.approx(4 / (3 * np.pi) * 60.0**2 * s**4, rel=0.05)
    assert np.all(found.force_spectrum[0, 0, 0].real >= -1e-12)


def test_one_plate_or_two_halves(simple_body, plate):
    """Elements that move alike count as one."""
    one = oscillator(simple_body, plate, 60.0, 5.0, 100.0)
    half = one.drag
    double = DragMembers(
        **{n: np.concatenate([getattr(half, n)] * 2) for n in ("position", "axis", "axial")},
        factor=[30.0, 30.0],
    )
    two = replace(one, drag=double)
    drive = noise(one)
    a, b = (solve(s, equilibrium(s), drive, drag="third_order") for s in (one, two))
    assert np.allclose(a.to_wave, b.to_wave, rtol=1e-6)
    assert np.allclose(
        a.incoherent, b.incoherent, rtol=1e-5, atol=1e-9 * np.abs(a.incoherent).max()
    )


def test_a_quadratic_damping_matrix_is_drag_like_any_other(simple_body, plate):
    """AddBQuad against a plate in water at rest; and with half of the damping in each."""
    one = oscillator(simple_body, plate, 60.0, 5.0, 100.0)
    drive = noise(one)
    settled = {"drag": "third_order", "settings": Settings(tolerance=1e-7, max_iterations=200)}
    expected = solve(one, equilibrium(one), drive, **settled)
    half = replace(one.drag, factor=[30.0])
    for drag, factor in ((no_drag(), 60.0), (half, 30.0)):
        other = replace(one, drag=drag, quadratic_damping=factor * np.eye(6))
        found = solve(other, equilibrium(other), drive, **settled)
        still = drive.omega > 0.2  # longer waves reach the plate, 5 km down; 1e-4 is left of them
        for a, b in (
            (found.to_wave[0, still], expected.to_wave[0, still]),
            (found.incoherent[still], expected.incoherent[still]),
        ):
            assert a == pytest.approx(b, abs=1e-3 * float(np.abs(b).max()))


def test_drag_that_is_not_there_leaves_nothing(simple_body, plate):
    """No drag elements, a body at rest, and a sway that nothing drives."""
    bare = simple_body(
        mass=MASS * np.eye(6),
        stiffness=MASS * np.eye(6),
        damping=20 * np.eye(6),
        excitation=np.ones(6),
        dofs=("heave",),
    )
    drive = noise(bare)
    assert not solve(bare, equilibrium(bare), drive, drag="third_order").incoherent.any()
    still = input_spectra(drive.omega, SeaState(kind="still"), None)
    system = oscillator(simple_body, plate, 60.0, 5.0, 100.0)
    assert not solve(system, equilibrium(system), still, drag="third_order").incoherent.any()


@pytest.mark.parametrize("leak", [1e-8, 3e-9, 1e-9, 1e-12])
def test_a_motion_at_rest_leaves_the_force_spectra_semidefinite(simple_body, leak):
    """Sway is driven by a rounding error of the other wave forces, as in head seas."""
    system = simple_body(
        mass=MASS * np.eye(6),
        stiffness=MASS * np.diag([1.0, 1.0, 1.2, 1.0, 1.0, 1.0]),
        damping=5.0 * np.eye(6),
        excitation=100.0 * np.array([1.0, leak, 1.0, 0.0, 0.0, 0.0]),
        dofs=("surge", "sway", "heave"),
        quadratic_damping=60.0 * np.eye(6),
    )
    response = solve(system, equilibrium(system), noise(system), drag="third_order")
    spectra = response.incoherent_force.astype(complex)
    peak = np.einsum("nii->ni", spectra).real.max(axis=0)
    largest_possible = np.sqrt(np.outer(peak, peak))  # at a coherence of 1
    assert peak[0] > 0
    assert np.all(np.abs(spectra) <= 1.001 * largest_possible)


def _terms(system, drive):
    """The response with linear drag and the third-order terms in it."""
    mean = equilibrium(system)
    response = solve(system, mean, drive)
    amplitude = np.sqrt(drive.stacked(1) * integration_weights(drive.omega))
    rate = 1j * drive.omega * response.motion[:, :1] * amplitude
    heave = MorisonDrag(system.drag, system.hydro.depth, RigidMotion("", motions=("heave",)))
    elements = heave.elements(drive.omega, drive.heading)
    variance = (np.abs(rate) ** 2).sum()  # the water is at rest
    rates = PlatformRates(
        omega=drive.omega,
        amplitude=amplitude[None],
        waves=rate[None],
        non_wave_covariance=np.zeros((1, 1, 1, len(drive.omega)), complex),
    )
    covariance = np.array([[[[variance, 0.0], [0.0, 0.0]]]])
    groups = group_elements(
        elements, QuadraticDamping(np.zeros((1, 1)), np.eye(1)), covariance, rates
    )
    receptance = 1 / np.moveaxis(response.dynamic_stiffness, 0, -1)[None]
    return response, third_order_terms(groups, rates, receptance)
