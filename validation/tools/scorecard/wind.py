"""The wind fields of the paired records, which are remade from their seeds instead of being stored.

The model's `random_field` approximates the coherence for speed, and may change its random numbers.
Any change of the fields of this module makes the stored records useless.

References
----------
P. S. Veers, Three-dimensional wind simulation, SAND88-0152, 1988.
"""

from __future__ import annotations

import math

import numpy as np
import scipy

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import ModelOptions
from fowtio.analysis.wind import turbulent_wind
from fowtio.formats.deck.deck import read_deck
from fowtio.openfast.runs import Plan
from fowtio.study.study_file import Study
from fowtio_model import fourier
from fowtio_model.environment.wind import WindState, coherence_rate, side_spectra, wind_spectrum
from fowtio_model.environment.wind_field import WindField
from fowtio_model.environment.wind_grid import CLEARANCE, WindGrid
from fowtio_model.turbine.structure.turbine import TurbineStructure

_STEP = 0.1  # s
POINTS = 17  # along each side of the grid around the rotor, in all references of the scorecard
_INCOHERENT = 1e-4  # nodes are independent where the coherence of neighbours is below this
_LARGEST_DECAY = 50.0  # exponent of the coherence; arithmetic near underflow is slow


def planned_field(study: Study, case: LoadCase, plan: Plan, *, band: float = 0.0) -> WindField:
    """Return the `veers_field` of the first seed of a plan, which repeats after its duration."""
    structure = read_deck(study.require_deck("the scorecard")).elastodyn.structure
    wind = turbulent_wind(case, structure, ModelOptions())
    assert wind is not None
    assert case.shear is not None
    assert plan.duration is not None
    y, z = field_axes(structure, plan.clearance)
    seed = plan.first_seed
    return veers_field(wind, y, z, shear=case.shear, period=plan.duration, seed=seed, band=band)


def field_axes(structure: TurbineStructure, clearance: float) -> tuple[np.ndarray, np.ndarray]:
    """Return the y and z [m] of a grid with more than a clearance [m] beside the rotor.

    OpenFAST aborts when a node leaves the grid, so it has a spare column on each side, and
    continues down to the water for the tower.
    """
    hub = structure.hub_height
    grid = WindGrid.around(structure.rotor.diameter, hub, structure.tower.base_height, POINTS)
    dy, dz = grid.spacing
    beside = POINTS // 2 + round((clearance - CLEARANCE) / dy) + 1
    below, above = math.ceil(hub / dz), POINTS // 2
    return dy * np.arange(-beside, beside + 1), hub + dz * np.arange(-below, above + 1)


def veers_field(
    wind: WindState,
    y: np.ndarray,
    z: np.ndarray,
    *,
    shear: float,
    period: float,
    seed: int,
    band: float = 0.0,
) -> WindField:
    """Return a field with a power-law profile on a grid [m], which repeats after a period [s].

    IEC 61400-1 gives a coherence only for the longitudinal component. It is used for all three, as
    in the fields of `fowtio openfast`. Harmonics share a coherence if its rates of decay differ by
    less than the fraction `band`.
    """
    count = round(period / _STEP)
    omega = fourier.harmonics(count, _STEP)
    nodes = np.stack(np.meshgrid(y, z), axis=-1).reshape(-1, 2)
    distance = scipy.spatial.distance.cdist(nodes, nodes)
    nearest = distance[distance > 0].min()

    # NumPy guarantees the numbers of RandomState in all versions, but not those of Generator.
    turns = np.random.RandomState(seed).random_sample((len(omega), len(nodes), 3))
    amplitudes = np.exp(2j * np.pi * turns)
    factorised_rate = 0.0
    for k, rate in enumerate(coherence_rate(wind, omega)):
        if np.exp(-rate * nearest) < _INCOHERENT:
            break
        if rate >= (1 + band) * factorised_rate:
            # The Cholesky factor is unique, whereas eigenvectors would depend on the machine.
            coherence = np.exp(-np.minimum(rate * distance, _LARGEST_DECAY))
            factor = scipy.linalg.cholesky(coherence, lower=True, check_finite=False)
            factorised_rate = rate
        amplitudes[k] = factor @ amplitudes[k].real + 1j * (factor @ amplitudes[k].imag)
    spectra = np.vstack([wind_spectrum(wind, omega), side_spectra(wind, omega)])
    amplitudes *= np.sqrt(2 * omega[1] * spectra.T)[:, None]
    amplitudes[[0, -1]] = 0.0  # the mean and the Nyquist frequency have no phase

    velocity = fourier.series(amplitudes, count).reshape(count, len(z), len(y), 3)
    profile = wind.mean_speed * (np.maximum(z, 0.0) / wind.hub_height) ** shear
    velocity[..., 0] += profile[:, None]
    return WindField(
        time=_STEP * np.arange(count),
        y=y,
        z=z,
        velocity=velocity,
        mean_speed=wind.mean_speed,
        hub_height=wind.hub_height,
        periodic=True,
        description=f"Veers's method, seed {seed}",
    )
