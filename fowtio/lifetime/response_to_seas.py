"""The response of a solved load case to other seas, with its linearisation held fixed."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy

from fowtio.analysis.results import CaseSolution
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import PLATFORM, reindex
from fowtio_model.frequencies import band_edges
from fowtio_model.hydro.coefficients import excitation_at, headings_cover
from fowtio_model.interpolation import interpolate
from fowtio_model.loads.channels import channel_output_matrix
from fowtio_model.loads.resultants import (
    projection_matrix,
    projection_names,
    resultant_names,
    with_projections,
)

HEADINGS = np.radians(np.arange(-180, 180, 10))
EDGES = 2 * np.pi / np.geomspace(35.0, 1.5, 57)  # rad/s; a band is narrower than a JONSWAP peak
# Of spectral moments. The square of an extreme is nearly proportional to the first, and that of a
# DEL to the second (the single-moment method of Larsen and Lutes 1991, for m = 4).
ORDERS = np.array([0.0, 0.5])


@dataclass(frozen=True, eq=False, kw_only=True)
class Gains:
    """How c channels respond to long-crested waves of any heading and frequency.

    Attributes
    ----------
    names : tuple of str
        The channels, followed by the projection of each resultant on the diagonal.
    waves : (c, h, f) array
        Squared RAOs at the `HEADINGS`, averaged over the bands between the `EDGES`.
    non_wave_moments : (c, 2) array
        Spectral moments of the `ORDERS` due to wind, rotation and second-order forces.
    """

    names: tuple[str, ...]
    waves: np.ndarray
    non_wave_moments: np.ndarray

    __repr__ = brief_repr


def gains(item: CaseSolution) -> Gains:
    """Return the squared RAOs of a solved load case, and the spectral moments of other loads.

    They serve to interpolate between load cases. The squared RAOs (channels, headings, bands) are
    averaged over the frequency bands between `EDGES`. The other loads are those of wind, rotation
    and second-order forces. The RAOs omit the wave forces due to drag and those on the mooring
    lines.
    """
    outputs = item.point.outputs
    omega = item.omega

    # The response of a horizontal vector in any direction follows from those at 0°, 90° and 45°.
    # The first two are channels already. `projection` (names, channels) keeps all channels and
    # appends the third of each vector, such as the tower-base moment.
    diagonals = [projection_names(vector)[2] for vector in resultant_names(outputs)]
    names = [*outputs.names, *diagonals]
    all_names = with_projections(outputs).names
    projection = projection_matrix(outputs)[[all_names.index(name) for name in names]]

    non_wave_spectra = _non_wave_spectra(item, projection)

    # Solve for the RAOs of all headings, at the frequencies that overlap the bands.
    edges = band_edges(omega)  # of the interval that each solved frequency stands for
    in_waves = np.flatnonzero((edges[1:] > EDGES[0]) & (edges[:-1] < EDGES[-1]))
    raos = (
        projection
        @ channel_output_matrix(outputs, item.response, in_waves)
        @ _motion_raos(item, in_waves)
    )
    squared_raos = np.zeros((len(omega), len(names), len(HEADINGS)))
    squared_raos[in_waves] = np.abs(raos) ** 2
    averages = _band_averages(squared_raos, edges)
    return Gains(
        names=tuple(names),
        waves=np.moveaxis(averages, 0, -1).astype(np.float32),
        non_wave_moments=scipy.integrate.trapezoid(
            non_wave_spectra[:, None] * omega ** ORDERS[:, None], omega
        ),
    )


def _non_wave_spectra(item: CaseSolution, projection: np.ndarray) -> np.ndarray:
    """Return the spectra (outputs, frequencies) due to wind, rotation and second-order forces.

    `projection` (outputs, channels) gives each output as a linear combination of the channels.
    """
    channels = item.channels
    _, input_count, _ = channels.transfer.shape  # (channels, inputs, frequencies)
    wind_inputs = slice(channels.headings, None)  # they follow the wave headings
    # The wind inputs are uncorrelated, so their response spectra |H|² S add up.
    wind_spectra = np.abs(np.tensordot(projection, channels.transfer[:, wind_inputs], 1)) ** 2
    wind_spectra *= item.response.excitation.stacked(input_count)[wind_inputs]
    other_spectra = projection**2 @ (channels.incoherent + channels.rotation_spectra).T
    return wind_spectra.sum(axis=1) + other_spectra


def _band_averages(values: np.ndarray, edges: np.ndarray) -> np.ndarray:
    """Average values (frequencies, channels, headings) over the bands between the `EDGES`.

    Each value is constant between two of the given `edges` [rad/s]. An average is a difference of
    the running integral, which keeps the area of narrow peaks.
    """
    areas = values * np.diff(edges)[:, None, None]
    integral = np.cumsum(np.insert(areas, 0, 0.0, axis=0), axis=0)
    return np.diff(interpolate(EDGES, edges, integral), axis=0) / np.diff(EDGES)[:, None, None]


def _motion_raos(result: CaseSolution, at: np.ndarray) -> np.ndarray:
    """Return the RAOs (frequencies, dofs, `HEADINGS`) at the frequencies with the indices `at`.

    A heading that the hydrodynamic data do not cover takes the forces of the nearest one.
    """
    system, response = result.point.system, result.response
    data_headings = system.hydro.heading
    assert data_headings is not None  # ensured by Model
    nearest = data_headings[np.cos(HEADINGS[:, None] - data_headings).argmax(axis=1)]
    headings = np.where(headings_cover(system.hydro, HEADINGS), HEADINGS, nearest)
    force = excitation_at(system.hydro, result.omega[at], headings)
    force = reindex(force, PLATFORM.dofs, response.dofs).transpose(1, 2, 0)
    return np.linalg.solve(response.stiffness_at(at), force)
