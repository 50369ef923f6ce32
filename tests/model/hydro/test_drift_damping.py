"""Drag on slow drift in wave groups, against the drag force itself in wave records."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model import fourier
from fowtio_model.dynamics.excitation import input_spectra
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.environment.sea import SeaState, wave_spectrum
from fowtio_model.frequencies import frequency_grid, integration_weights
from fowtio_model.hydro.drag.forces import DriftDamping, SplashZoneDrag
from fowtio_model.hydro.drag.surface import SurfaceDrag
from fowtio_model.hydro.qtf import QTF
from fowtio_model.hydro.slow_drift import force_in_record, with_drift_of
from fowtio_model.system.assemble import equilibrium
from fowtio_model.system.response import solve
from tests.support.hydro_cases import with_wave_drift
from tests.support.periodic import periodic_motion

MASS, NATURAL, DRAG = 1000.0, 0.15, 20.0  # kg, rad/s, kg/m
BAND = (0.5, 1.1)  # rad/s, of the waves
SLOW = 0.35  # rad/s, above which there is no slow motion to speak of
SEA = SeaState(kind="white_noise", significant_height=4.0, band=tuple(np.array(BAND) / (2 * np.pi)))
DATA = np.linspace(0.2, 1.8, 17)
STIFF = 1e9  # N/m
SPECTRA = ("wave_spectrum", "wind_spectrum", "turbulence_spectra")


@pytest.fixture
def floater(simple_body, plate):
    """Return a heaving body, half damped by drag, with a drift force of 10 N/m² in all waves."""
    system = simple_body(
        mass=MASS * np.eye(6),
        stiffness=MASS * NATURAL**2 * np.eye(6),
        damping=36 * np.eye(6),
        excitation=800 * np.ones(6),
        dofs=("heave",),
        drag=plate(DRAG, position=(0.0, 0.0, -5000.0)),
    )
    force = np.zeros((1, len(DATA), 6))
    force[..., 2] = 10.0
    drift = QTF(
        step=0.01,
        omega=DATA,
        heading=np.zeros(1),
        mean=force,
        transfer=None,
        band=(0.0, np.inf),
        source="",
    )
    omega = frequency_grid(0.02, 2.0, 500, [NATURAL], [0.1], edges=list(BAND))
    return system, drift, with_wave_drift(input_spectra(omega, SEA), drift, SEA)


def slow_variance(response, below=SLOW):
    omega = response.excitation.omega
    return (response.incoherent[:, 0, 0].real * integration_weights(omega))[omega < below].sum()


@pytest.mark.slow
def test_slow_drift_is_that_of_the_drag_force_itself(floater):
    """Variance over that with constant damping in the same records, and the mean drag.

    40 records leave a standard error of 0.006 in the first, and 2 % in the second. Without the
    wave groups the ratio is 1.07.
    """
    system, drift, spectra = floater
    mean, count, step = equilibrium(system), 8192, 0.7
    response = solve(system, mean, spectra, drag="third_order")
    linear = solve(system, mean, spectra)
    omega = fourier.harmonics(count, step)[:-1]
    size = np.sqrt(2 * np.interp(omega, spectra.omega, spectra.wave_spectrum[0], 0.0) * omega[1])
    stiffness = fourier.interpolated(omega, spectra.omega, linear.dynamic_stiffness[:, 0, 0])
    rng, slow = np.random.default_rng(2), (omega > 0) & (omega < SLOW)
    variances, forces = [], []
    for _ in range(40):
        elevation = fourier.series(size * fourier.random_phasors(rng, len(size)), count)
        force = force_in_record(drift, 0.0, elevation, step)
        exact = periodic_motion(system, mean, linear.forces, elevation, step, force)[:, 0]
        velocity = fourier.series(1j * omega * exact, count)
        forces.append(-DRAG * np.mean(np.abs(velocity) * velocity))
        plain = fourier.amplitudes(force[:, 2])[:-1][slow] / stiffness[slow]
        variances.append([(np.abs(a) ** 2).sum() for a in (exact[slow], plain)])
    expected = np.divide(*np.mean(variances, axis=0))
    assert slow_variance(response) / slow_variance(linear) == pytest.approx(expected, abs=0.02)
    assert response.drift_drag.mean_force[2] == pytest.approx(np.mean(forces), rel=0.06)


def column(simple_body, plate):
    """Return a column that waves do not move, and its drag of 1 kg/m² above still water."""
    system = simple_body(
        stiffness=STIFF * np.eye(6), dofs=("surge",), drag=plate(1e-6, position=(0.0, 0.0, -10.0))
    )
    members = plate(1.0, axial=False)
    surface = SurfaceDrag(members=members, depth=np.inf, gravity=9.81)
    return replace(system, surface_drag=surface), QTF(
        step=0.01,
        omega=DATA,
        heading=np.zeros(1),
        mean=np.zeros((1, len(DATA), 6)),
        transfer=None,
        band=(0.0, np.inf),
        source="",
    )


def fixed_column(simple_body, plate, sea):
    """Return the mean force on a column and the deviation of the slow one."""
    system, drift = column(simple_body, plate)
    spectra = with_wave_drift(input_spectra(np.linspace(0.005, 2.0, 400), sea), drift, sea)
    response = solve(system, equilibrium(system), spectra, drag="third_order")
    return response.drift_drag.mean_force[0], STIFF * np.sqrt(slow_variance(response, 0.25))


def test_mean_drag_above_still_water(simple_body, plate):
    """4 / (3 π) K ω² a³ in regular waves (Chakrabarti 1984), for amplitudes of a narrow
    spectrum.
    """
    omega, height = 0.6, 8.0
    band = (omega - 0.03) / (2 * np.pi), (omega + 0.03) / (2 * np.pi)
    sea = SeaState(kind="white_noise", significant_height=height, band=band)
    cube = 3 * np.sqrt(np.pi / 2) * (height / 4) ** 3  # mean of a³, Rayleigh's distribution
    mean, _ = fixed_column(simple_body, plate, sea)
    assert mean == pytest.approx(4 / (3 * np.pi) * omega**2 * cube, rel=0.01)  # the band's width


def test_the_mean_drag_above_still_water_needs_no_drift_damping(simple_body, plate):
    """A drag member whose velocity is filtered has no drift damping, but the mean must remain."""
    sea = SeaState(significant_height=8.0, peak_period=10.0)
    system, drift = column(simple_body, plate)
    filtered = replace(system, drag=replace(system.drag, cutoff=np.full(len(system.drag), 0.1)))
    spectra = with_wave_drift(input_spectra(np.linspace(0.005, 2.0, 400), sea), drift, sea)
    response = solve(filtered, equilibrium(filtered), spectra, drag="third_order")
    assert DriftDamping.name not in response.forces
    expected, _ = fixed_column(simple_body, plate, sea)
    # The drift damping integrates over a coarser grid of frequencies.
    assert STIFF * response.offset[0] == pytest.approx(expected, rel=0.02)


def test_mean_drag_above_still_water_in_time(plate):
    """The same closed form for a regular wave. A column that follows the water feels no drag."""
    surface = SurfaceDrag(members=plate(1.0, axial=False), depth=np.inf, gravity=9.81)
    waves = np.zeros((400, 1), complex)
    waves[3] = 1.0
    record = PeriodicRecord(90.0, np.zeros(1), waves)
    omega, amplitude = record.omega[3], record.series(waves).max()
    drag = SplashZoneDrag(surface).in_time(record, np.zeros(6), None)

    mean = record.series(drag.residual(np.zeros((400, 6), complex))).mean(axis=0)
    # The instants of the record sample |u|, whose kink leaves a small error.
    assert mean[0] == pytest.approx(4 / (3 * np.pi) * omega**2 * amplitude**3, rel=1e-3)
    with_the_water = -1j * waves * np.eye(6)[0]
    assert np.abs(drag.residual(with_the_water)).max() < 1e-9 * mean[0]


def test_slow_drag_above_still_water(simple_body, plate):
    """|u| u η of a wave record below 0.25 rad/s.

    The polynomials above He2 leave 3 % of the deviation out, the record has an error of 1 %.
    """
    sea = SeaState(kind="jonswap", significant_height=8.0, peak_period=12.0, gamma=2.0)
    omega = 2 * np.pi * np.fft.rfftfreq(2**20, 0.5)
    size = np.sqrt(2 * np.append(0.0, wave_spectrum(sea, omega[1:])) * omega[1]) * 2**19
    size[omega > DATA[-1]] = 0.0
    phases = np.exp(2j * np.pi * np.random.default_rng(4).uniform(size=len(omega)))
    u, elevation = (np.fft.irfft(size * phases * w) for w in (omega, 1.0))
    force = np.fft.rfft(np.abs(u) * u * elevation) / 2**20
    mean, std = fixed_column(simple_body, plate, sea)
    slow = (omega > 0) & (omega < 0.25)
    assert mean == pytest.approx(force[0].real, rel=0.02)
    assert std == pytest.approx(np.sqrt(2 * (np.abs(force[slow]) ** 2).sum()), rel=0.05)


def test_still_water_among_other_states(simple_body, plate):
    system, drift = column(simple_body, plate)
    spectra = input_spectra(np.linspace(0.005, 2.0, 400), SEA)
    many = {n: np.stack([getattr(spectra, n), 0 * getattr(spectra, n)]) for n in SPECTRA}
    waves = input_spectra(drift.grid, SEA).wave_spectrum
    spectra = with_drift_of(replace(spectra, **many), drift, np.stack([waves, 0 * waves]))
    response = solve(system, equilibrium(system), spectra, drag="third_order")
    assert response.drift_drag.mean_force[0, 0] > 0
    assert not response.drift_drag.mean_force[1].any()
    assert not response.incoherent[1].any()
