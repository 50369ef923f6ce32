"""Mean and slow drift: closed forms of constant transfer functions, Newman's approximation,
headings.
"""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.dynamics.excitation import input_spectra
from fowtio_model.environment.sea import SeaState
from fowtio_model.hydro.qtf import QTF
from fowtio_model.hydro.slow_drift import force_in_record, with_drift_of
from tests.support.hydro_cases import with_wave_drift

OMEGA = np.linspace(0.002, 1.0, 300)
DATA = np.linspace(0.2, 1.8, 17)  # rad/s
HS, BAND = 4.0, (0.5, 1.1)  # m, rad/s
LEVEL = HS**2 / 16 / (BAND[1] - BAND[0])  # m²/(rad/s)
BOX = SeaState(kind="white_noise", significant_height=HS, band=tuple(np.array(BAND) / (2 * np.pi)))
STORM = SeaState(kind="jonswap", significant_height=8.0, peak_period=12.0, gamma=2.0)


def drift(mean, transfer=None, heading=(0.0,), band=(0.0, np.inf)):
    mean = np.broadcast_to(mean, (len(heading), len(DATA), 6))
    return QTF(
        step=0.01,
        omega=DATA,
        heading=np.array(heading),
        mean=mean,
        transfer=transfer,
        band=band,
        source="",
    )


def forces(of, seas, omega=OMEGA, **options):
    return with_wave_drift(input_spectra(omega, seas, **options), of, seas)


def forces_on_grid(of, sea):
    """The same without the mean over each step."""
    return with_drift_of(input_spectra(OMEGA, sea), of, input_spectra(of.grid, sea).wave_spectrum)


def test_constant_transfer_function_in_white_noise():
    """2 T S b and 8 T² S² (b - μ) in a band of the width b.

    The sum counts both ends of the band in full: half a step of 0.01 in 0.6 rad/s at each.
    """
    force = np.array([2.0, 0.0, -3.0, 0.0, 5.0, 0.0])
    found = forces(drift(force), BOX)
    width = BAND[1] - BAND[0]
    assert found.mean_force == pytest.approx(2 * force * LEVEL * width, rel=0.02)
    expected = 8 * LEVEL**2 * np.maximum(width - OMEGA, 0.0)
    assert np.allclose(found.added_force[:, 0, 4], 10 * expected, atol=0.02 * 10 * expected.max())
    assert np.allclose(found.added_force[:, 2, 2], 9 * expected, atol=0.02 * 9 * expected.max())
    assert np.allclose(found.added_force[:, 0, 2], -6 * expected, atol=0.02 * 6 * expected.max())


def test_a_regular_wave_has_a_constant_force():
    """T a² for the amplitude a; the band of the wave ends within a step of the grid: 3 %."""
    wave = SeaState(
        kind="white_noise", significant_height=np.sqrt(2) * 3.0, band=(0.995 / 10, 1.005 / 10)
    )
    found = forces(drift(2 * np.ones(6)), wave)
    assert found.mean_force == pytest.approx(2 * 1.5**2 * np.ones(6), rel=0.03)
    assert found.added_force is None


def test_newman_is_the_full_sum_of_a_product():
    """T(ω, ω') = sqrt(F(ω) F(ω')) exactly; straight lines between the data differ in curvature."""
    mean = np.zeros((len(DATA), 6))
    mean[:, 0] = DATA**2
    full = np.zeros((1, len(DATA), len(DATA), 6), dtype=complex)
    full[0, ..., 0] = np.outer(DATA, DATA)
    newman, whole = (forces(drift(mean, t), STORM).added_force[:, 0, 0] for t in (None, full))
    assert np.allclose(newman, whole, rtol=0.02, atol=1e-3 * whole.real.max())


def test_newman_agrees_at_zero_difference():
    """Any transfer function has the mean force on its diagonal."""
    phase = np.exp(1j * (DATA[:, None] - DATA))
    full = np.zeros((1, len(DATA), len(DATA), 6), dtype=complex)
    full[0, ..., 0] = np.outer(DATA, DATA) * phase
    mean = np.einsum("pnnk->pnk", full).real
    newman, whole = (forces(drift(mean, t), STORM).added_force[:, 0, 0] for t in (None, full))
    assert whole[0] == pytest.approx(newman[0], rel=0.02)


def test_the_spectrum_is_that_of_a_record():
    """Variance of F(t) = Re ΣΣ a a* T exp(i(ω - ω')t), mean of 200 records.

    The variance of one record scatters by about its size: 15 % are two standard errors.
    """
    rng, step = np.random.default_rng(3), 0.005
    omega = np.arange(0.25, 1.7, step)
    full = np.zeros((1, len(DATA), len(DATA), 6), dtype=complex)
    full[0, ..., 0] = np.outer(DATA, DATA**2) * np.exp(2j * (DATA[:, None] - DATA))
    full = (full + full.conj().swapaxes(1, 2)) / 2
    of = drift(np.einsum("pnnk->pnk", full).real, full)
    spectra = forces(of, STORM)
    expected = np.trapezoid(spectra.added_force[:, 0, 0].real, OMEGA)
    transfer = np.interp(omega, DATA, DATA), np.interp(omega, DATA, DATA**2)
    turn = np.exp(2j * omega)
    level = input_spectra(omega, STORM).wave_spectrum[0]
    found = []
    for _ in range(200):
        wave = np.sqrt(level * step) * (
            rng.normal(size=omega.size) + 1j * rng.normal(size=omega.size)
        )
        signals = np.exp(1j * np.outer(rng.uniform(0, 2 * np.pi / step, 40), omega))
        one, two = (signals @ (wave * turn * t) for t in transfer)
        found.append((one * two.conj()).real)
    assert np.var(found) == pytest.approx(expected, rel=0.15)


def test_band_and_mean_force_alone():
    """Outside the band of difference frequencies there is no slow drift."""
    cut = forces(drift(np.ones(6), band=(0.1, 0.3)), BOX).added_force[:, 0, 0]
    assert np.array_equal(cut > 0, (OMEGA >= 0.1) & (OMEGA <= 0.3))
    alone = forces(drift(np.ones(6), band=(0.0, 0.0)), BOX)
    assert alone.added_force is None
    assert alone.mean_force[0] > 0


def test_two_parts_of_one_sea():
    """Two independent seas of half the energy and one heading are one sea."""
    of = drift(DATA[:, None] ** 2 * np.ones(6))
    whole = forces_on_grid(of, STORM)
    half = replace(STORM, significant_height=STORM.significant_height / np.sqrt(2))
    split = input_spectra(OMEGA, half, headings=[0.0])
    split = replace(split, heading=np.zeros(2), wave_spectrum=np.repeat(split.wave_spectrum, 2, 0))
    waves = np.repeat(input_spectra(of.grid, half).wave_spectrum, 2, axis=0)
    split = with_drift_of(split, of, waves)
    assert np.allclose(split.mean_force, whole.mean_force)
    assert np.allclose(split.added_force, whole.added_force)


def test_headings():
    """Between data the forces are interpolated; outside, those of the nearest heading are
    turned.
    """
    mean = np.zeros((2, len(DATA), 6))
    mean[0, :, 0], mean[1, :, 0] = 1.0, 3.0
    of = drift(mean, heading=(0.1, 1.1))  # no plane of symmetry
    assert of.kernel(0.6).mean == pytest.approx(2.0)
    assert of.covers(0.3)
    assert not of.covers(-np.pi / 2)
    beyond = of.kernel(0.1 - np.pi / 2)
    assert beyond.dofs.tolist() == [1]
    assert beyond.mean == pytest.approx(-1.0)


def test_many_states_are_those_one_by_one():
    of = drift(DATA[:, None] ** 2 * np.ones(6))
    seas = [replace(STORM, peak_period=t) for t in (8.0, 14.0)]
    single = [forces_on_grid(of, sea) for sea in seas]
    many = replace(single[0], wave_spectrum=np.stack([s.wave_spectrum for s in single]))
    many = with_drift_of(
        many, of, np.stack([input_spectra(of.grid, s).wave_spectrum for s in seas])
    )
    for name in ("mean_force", "added_force"):
        assert np.allclose(getattr(many, name), [getattr(s, name) for s in single])


@pytest.mark.parametrize("full", [True, False])
def test_force_in_a_record(full):
    """Two waves of 1 and 2 m: T₁₁ + 4 T₂₂ + 4 Re{T₁₂ exp(i(ω₁ - ω₂)t)}, with frequencies of the
    data.
    """
    count, step = 600, 1.0
    data = 2 * np.pi * np.arange(20, 160, 10) / (count * step)
    transfer = np.zeros((1, len(data), len(data), 6), dtype=complex)
    transfer[0, ..., 0] = 1 + np.add.outer(data, data) + 1j * np.subtract.outer(data, data)
    mean = np.einsum("pnnk->pnk", transfer).real
    of = QTF(
        step=0.01,
        omega=data,
        heading=np.zeros(1),
        mean=mean,
        transfer=transfer if full else None,
        band=(0.0, np.inf),
        source="",
    )
    first, second, time = data[6], data[3], step * np.arange(count)
    waves = np.cos(first * time) + 2 * np.cos(second * time)
    cross = transfer[0, 6, 3, 0] if full else np.sqrt(mean[0, 6, 0] * mean[0, 3, 0])
    moving = 4 * (cross * np.exp(1j * (first - second) * time)).real
    expected = mean[0, 6, 0] + 4 * mean[0, 3, 0] + moving
    found = force_in_record(of, 0.0, waves, step)
    # straight lines between the frequencies of the grid
    assert np.allclose(found[:, 0], expected, atol=1e-3 * np.abs(expected).max())
    assert not found[:, 1:].any()


def test_sum_frequencies_in_white_noise():
    """4 T² S² (b - |μ - 2 ωₘ|): a triangle about twice the middle frequency of the band."""
    full = np.zeros((1, len(DATA), len(DATA), 6), dtype=complex)
    full[..., 2] = 3.0
    of = replace(drift(np.zeros(6), full), sums=True)
    omega = np.linspace(0.1, 3.0, 600)
    found = forces(of, BOX, omega)
    width, middle = BAND[1] - BAND[0], sum(BAND) / 2
    expected = 36 * LEVEL**2 * np.maximum(width - np.abs(omega - 2 * middle), 0.0)
    assert not np.any(found.mean_force)
    assert np.allclose(found.added_force[:, 2, 2], expected, atol=0.02 * expected.max())
