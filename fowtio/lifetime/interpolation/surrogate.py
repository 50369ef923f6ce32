"""The loads of rows that are not solved, from the linearisations of rows that are.

For a given linearisation the response to waves is linear, so its spectral moments follow for any
sea from the `Gains`. Only the linearisation is interpolated, over wind, current and wave height.
Each result is then a power of one such moment, times a correction that varies little. This is
co-kriging with two levels of fidelity.

References
----------
Kennedy and O'Hagan, "Predicting the output from a complex computer code when fast approximations
are available", Biometrika 87, 2000.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

import numpy as np

from fowtio.lifetime.interpolation.population import Population
from fowtio.lifetime.response_to_seas import EDGES, HEADINGS, ORDERS
from fowtio.lifetime.streaming import Row
from fowtio_model.catalogue import Location, definition, located_at
from fowtio_model.conventions import unit_vector
from fowtio_model.environment.metocean.kriging import fit_kriging
from fowtio_model.environment.sea import jonswap_spectra
from fowtio_model.loads.resultants import (
    COMPONENTS,
    NACELLE_ACCELERATION,
    OFFSET,
    directional_spectra,
    projection_names,
    vectors_among,
)
from fowtio_model.loads.statistics import stack

RANK = 8  # principal components of the squared RAOs of a channel
_CHUNK = 8192  # rows at a time
# Added before a logarithm is taken, as fractions of a typical value, so that zeros do not dominate
_FLOOR, _FLOOR_OF_GAIN, _FLOOR_OF_WIND = 0.02, 0.1, 0.3
_WIND_FAMILIES = 10  # see `fit_kriging`
_CORRELATED = 0.9  # a result is referred to a moment only if their logarithms correlate as much
_OMEGA = np.sqrt(EDGES[1:] * EDGES[:-1])
_ANGLES = np.radians(np.arange(0, 180, 10))  # of the projections of a resultant


class WaveResponse:
    """Spectral moments of the channels due to waves, from their `Gains.waves` in solved rows."""

    def __init__(self, rows: Population, solved: np.ndarray, waves: Iterable[np.ndarray]) -> None:
        """Fit an interpolation of the squared RAOs over the load cases `rows`.

        `solved` has the indices of the solved load cases. `waves` gives their squared RAOs (solved,
        headings, frequency bands) for each channel. These are reduced to principal components
        (`basis`), whose weights (`scores`) are kriged over the conditions.
        """
        self.rows = rows
        typical_sea = self._energy(solved).mean(axis=(0, 1))
        components = [_components(squared_raos, typical_sea) for squared_raos in waves]
        self.levels, scores, basis = zip(*components, strict=True)
        # The basis has the shape (headings, channels, 1 + RANK, bands).
        self.basis = np.array(basis, dtype=np.float32).transpose(2, 0, 1, 3)
        self.scores = fit_kriging(rows.operation[solved], np.hstack(scores), rows.wind_axes)

    def _energy(self, indices: np.ndarray) -> np.ndarray:
        """Return the variance (m, k, f) of each sea in each frequency band."""
        spectra = jonswap_spectra(self.rows.height[indices], self.rows.period[indices], _OMEGA)
        return spectra * np.diff(EDGES)

    def __call__(self, indices: np.ndarray) -> np.ndarray:
        """Return the moments Σ |RAO|² S ωⁿ Δω (rows, orders, channels) in the rows `indices`.

        A row is a load case. Its squared RAOs are rebuilt from the principal components of their
        logarithms, relative to a typical value of each channel (`levels`).
        """
        # The scores (channels, rows, 1 + RANK) weight the principal components; the mean has a 1.
        # `self.scores` interpolates them from the conditions of a row other than its wave headings.
        scores = self.scores(self.rows.operation[indices]).reshape(len(indices), -1, RANK)
        scores = np.insert(scores.swapaxes(0, 1), 0, 1.0, axis=-1).astype(np.float32)
        # S ωⁿ Δω has the shape (rows, seas, bands, orders).
        energy = (self._energy(indices)[..., None] * _OMEGA[:, None] ** ORDERS).astype(np.float32)

        # Sector k lies between the tabulated headings k and k + 1. These arrays are (rows, seas).
        position = (self.rows.heading[indices] - HEADINGS[0]) / (HEADINGS[1] - HEADINGS[0])
        sector, fraction = np.divmod(position.astype(np.float32), 1)
        moments = np.zeros((*sector.shape, len(self.levels), len(ORDERS)))
        for k in range(len(self.basis)):
            row, sea = np.nonzero(sector % len(HEADINGS) == k)
            squared_raos = self._squared_raos(scores[:, row], k, fraction[row, sea, None])
            moments[row, sea] = squared_raos @ energy[row, sea]

        of_all_seas = moments.sum(axis=1)
        return of_all_seas.swapaxes(1, 2) * self.levels

    def _squared_raos(self, scores: np.ndarray, sector: int, weight: np.ndarray) -> np.ndarray:
        """Return the squared RAOs (seas, channels, bands), relative to `levels`, in one sector.

        Each is exp(scores @ basis) - floor, with the `scores` (channels, seas, 1 + RANK) of the
        principal components. Their basis is linear between the tabulated headings `sector` and
        `sector + 1`, over which `weight` (seas, 1) goes from 0 to 1.
        """
        start, end = self.basis[sector], self.basis[(sector + 1) % len(HEADINGS)]
        # One product gives (1 - weight) × scores @ start + weight × scores @ end.
        both_scores = np.concatenate([(1 - weight) * scores, weight * scores], axis=-1)
        both_bases = np.concatenate([start, end], axis=1)
        return np.exp(both_scores @ both_bases).swapaxes(0, 1) - _FLOOR_OF_GAIN


class WindResponse:
    """Spectral moments of the channels that waves do not cause, from those of solved rows.

    Two choices of coordinates make them smooth. Resultants are interpolated in the axes of the
    wind. A tension is interpolated over the mean offset along its line, which sets its stiffness.

    Parameters
    ----------
    rows, solved
        All rows, and the indices of those that are solved.
    names : list of str
        The channels.
    moments : (solved rows, orders, channels) array
        The `Gains.non_wave_moments` of the solved rows.
    mean : mapping of str to (solved rows,) array
        The mean of each channel.
    """

    def __init__(
        self,
        rows: Population,
        solved: np.ndarray,
        names: list[str],
        moments: np.ndarray,
        mean: Mapping[str, np.ndarray],
    ) -> None:
        """Fit an interpolation of the response to wind over the load cases `rows`.

        `solved` has the indices of the solved load cases, `moments` (solved, orders, channels)
        their spectral moments, and `mean` their means by channel name.
        """
        self.rows = rows
        self.vectors = _vectors(names)
        wind_heading = rows.wind_heading[solved]

        # What is interpolated is the logarithm of the root of each moment, in the axes of the wind.
        roots = np.sqrt(np.maximum(self._rotated(moments, wind_heading), 0.0))
        self.floor = _FLOOR_OF_WIND * roots.mean(axis=0) + 1e-150
        logarithms = np.log(roots + self.floor)

        # Line tensions are interpolated over the mean offset too. It is unknown in unsolved rows,
        # so it is itself kriged over `rows.operation`, the conditions other than wave headings.
        surge, sway = (mean.get(name, np.zeros(len(solved))) for name in COMPONENTS[OFFSET])
        along_and_across = _offset_in_wind_axes(surge, sway, wind_heading)
        self.offset = fit_kriging(rows.operation[solved], along_and_across, rows.wind_axes)
        offsets = self._offset(solved)

        # Each mooring line has an interpolation of its own, and all other channels share one.
        self.parts = []
        for columns, is_line in _channel_groups(names):
            direction: float | None = None
            if is_line:
                mean_tension = mean[names[columns[0]]]
                direction = _gradient_direction(surge, sway, mean_tension)
            points = self._points(solved, offsets, direction)
            values = logarithms[..., columns].reshape(len(solved), -1)
            families = 1 if is_line else _WIND_FAMILIES  # of kernels
            kriging = fit_kriging(points, values, leading=rows.wind_axes, families=families)
            self.parts.append((columns, direction, kriging))

    def _offset(self, indices: np.ndarray) -> np.ndarray:
        """Return the mean offsets (m,) as complex numbers, over a typical one."""
        turn = np.exp(1j * self.rows.wind_heading[indices])
        return self.offset(self.rows.operation[indices]) @ np.array([1, 1j]) * turn

    def _points(self, indices: np.ndarray, offset: np.ndarray, line: float | None) -> np.ndarray:
        """Return the coordinates (rows, axes) over which some channels are interpolated.

        `indices` selects the load cases (rows), and `offset` is their scaled mean surge + i sway.
        All channels depend on the conditions other than the wave headings. For the tension of a
        line with the direction `line` [rad], the coordinates include the mean offset and the wind
        heading relative to that line. For other channels, `line` is None.
        """
        points = self.rows.operation[indices]
        if line is None:
            return points
        wind_angle = self.rows.wind_heading[indices] - line
        offset_along_line = (offset * np.exp(-1j * line)).real
        return np.column_stack([points, offset_along_line, np.cos(wind_angle), np.sin(wind_angle)])

    def _rotated(self, moments: np.ndarray, angle: np.ndarray) -> np.ndarray:
        """Return spectral moments (load cases, orders, channels) in axes rotated about z.

        `angle` has a value for each load case [rad]. A horizontal vector has three channels, at 0°,
        90° and 45°, whose moments combine linearly to that in any other direction.
        """
        directions = angle[:, None] + np.radians([0, 90, 45])  # the new x, y and diagonal
        weights = _projections(directions).swapaxes(1, 2)
        rotated = moments.copy()
        for vector, columns in self.vectors.items():
            if vector != NACELLE_ACCELERATION:  # it has the axes of the nacelle
                rotated[..., columns] = moments[..., columns] @ weights
        return rotated

    def __call__(self, indices: np.ndarray) -> np.ndarray:
        """Interpolate the spectral moments (load cases, orders, channels) of the response to wind.

        `indices` selects the load cases. Kriging predicts y = log(√moment + floor) in the axes of
        the wind, so the moment is (exp(y) - floor)², which is then rotated to the global axes.

        Each of the `parts` is a group of channels (`columns`) with its own kriging. The tensions of
        a mooring line form one, which also depends on the mean offset along the line's `direction`.
        """
        offset = self._offset(indices)
        logarithms = np.zeros((len(indices), *self.floor.shape))
        for columns, direction, kriging in self.parts:
            predicted = kriging(self._points(indices, offset, direction))
            logarithms[..., columns] = predicted.reshape(len(indices), len(ORDERS), -1)
        moments = np.maximum(np.exp(logarithms) - self.floor, 0.0) ** 2
        return self._rotated(moments, -self.rows.wind_heading[indices])


def _offset_in_wind_axes(
    surge: np.ndarray, sway: np.ndarray, wind_heading: np.ndarray
) -> np.ndarray:
    """Return offsets (load cases, 2) along and across the wind, over their mean magnitude."""
    typical_offset = max(np.hypot(surge, sway).mean(), 1e-9)
    offset = (surge + 1j * sway) * np.exp(-1j * wind_heading) / typical_offset
    return np.column_stack([offset.real, offset.imag])


def _channel_groups(names: list[str]) -> Iterator[tuple[np.ndarray, bool]]:
    """Yield the indices of each group of channels, and whether it is that of a mooring line.

    The tensions at both ends of a line, T[k] and T_a[k], form a group. So do all other channels.
    """
    tensions = located_at(names, Location.FAIRLEAD, Location.ANCHOR)
    labels = [definition(name).place if name in tensions else "" for name in names]
    for label in dict.fromkeys(labels):
        yield np.flatnonzero(np.array(labels) == label), label != ""


def _gradient_direction(surge: np.ndarray, sway: np.ndarray, tension: np.ndarray) -> float:
    """Return the direction [rad] of the offset in which a tension grows, from a fitted plane."""
    regressors = np.column_stack([surge, sway, np.ones(len(surge))])
    d_surge, d_sway, _ = np.linalg.lstsq(regressors, tension)[0]
    return np.arctan2(d_sway, d_surge)


def _linear_response(
    rows: Population, solved: np.ndarray, results: Sequence[Row]
) -> Callable[[np.ndarray], np.ndarray]:
    """Return a function from row indices to the roots of spectral moments (rows, predictors).

    A row is a load case, whose moments are the sum of interpolated responses to waves and to wind.
    These predictors cover every channel, and every resultant in all `_ANGLES` and in its worst and
    its mildest direction. The function is fitted to the `results` of the rows `solved`.
    """
    # The gains of a solved row are its squared RAOs, and the moments that waves do not cause.
    gains = [row.gains for row in results if row.gains]
    names = [name for name in gains[0].names if all(name in gain.names for gain in gains)]
    squared_raos = (np.array([g.waves[g.names.index(name)] for g in gains]) for name in names)
    of_waves = WaveResponse(rows, solved, squared_raos)

    statistics = stack([row.statistics for row in results if row.statistics])
    mean = dict(zip(statistics.names, statistics.mean.T, strict=True))
    wind_moments = np.array(
        [g.non_wave_moments[[g.names.index(name) for name in names]].T for g in gains]
    )
    of_wind = WindResponse(rows, solved, names, wind_moments, mean)

    def predictors(indices: np.ndarray) -> np.ndarray:
        moments = of_waves(indices) + of_wind(indices)  # (rows, orders, channels)
        parts = [moments]
        # A resultant is a load with two components. Its three `columns` hold the moments at 0°, 90°
        # and 45°, which give those in any direction; `around` is (rows, orders, angles).
        for columns in of_wind.vectors.values():
            around = moments[..., columns] @ _projections(_ANGLES).T
            parts += [around, around.max(axis=-1)[..., None], around.min(axis=-1)[..., None]]
        return np.sqrt(np.maximum(np.concatenate(parts, axis=-1), 0.0)).reshape(len(indices), -1)

    return predictors


def _vectors(names: list[str]) -> dict[str, list[int]]:
    """Return the indices in `names` of each horizontal vector's channels at 0°, 90° and 45°."""
    projections = {vector: projection_names(vector)[:3] for vector in vectors_among(names)}
    return {
        v: list(map(names.index, parts))
        for v, parts in projections.items()
        if set(parts) <= set(names)
    }


def _components(waves: np.ndarray, energy: np.ndarray) -> tuple[float, np.ndarray, np.ndarray]:
    """Return the principal components of the logarithms of the squared RAOs of one channel.

    `waves` (solved rows, headings, bands) are the squared RAOs; a row is a load case, and a band a
    range of frequencies. Headings and bands are weighted by the response to a typical sea, whose
    variance is `energy` (bands,).

    Returns
    -------
    level : float
        A typical squared RAO, by which all are divided before the logarithm is taken.
    scores : (solved rows, RANK) array
        The weight of each component in each row.
    basis : (1 + RANK, headings, bands) array
        The mean of the logarithms, followed by the components.
    """
    response = np.median(waves, axis=0) * energy
    mean_response = waves.mean(axis=0) * energy
    if response.sum() < 1e-6 * mean_response.sum():  # the channel is zero in most rows
        response = mean_response
    level = float(response.mean(axis=0).sum() / max(energy.sum(), 1e-300))

    logarithms = np.log(waves.astype(float) / (level or np.inf) + _FLOOR_OF_GAIN)
    mean = logarithms.mean(axis=0)
    deviations = logarithms - mean

    # The scores are the dominant eigenvectors of the Gram matrix, with zeros if it has too few.
    weighted = (deviations * np.sqrt(response)).reshape(len(waves), -1)
    _, eigenvectors = np.linalg.eigh(weighted @ weighted.T)
    scores = eigenvectors[:, -RANK:]
    scores = np.pad(scores, [(0, 0), (RANK - scores.shape[1], 0)])
    return level, scores, np.array([mean, *np.tensordot(scores.T, deviations, 1)])


def _projections(angles: np.ndarray) -> np.ndarray:
    """Return the moments (..., 3) at angles (...) per unit of those at 0°, 90° and 45°."""
    return directional_spectra(unit_vector(angles), np.eye(3))


def interpolated(
    rows: Population, solved: np.ndarray, results: Sequence[Row], values: np.ndarray, at: np.ndarray
) -> Iterator[tuple[np.ndarray, np.ndarray]]:
    """Interpolate results from the solved load cases to those with the indices `at`.

    `rows` are all load cases, and `values` (solved, quantities) the non-negative results at the
    indices `solved`. Each quantity y follows x, the root of the best correlated spectral moment of
    the linear response, as log y = p log x + c, where the correction c is kriged. The `results` of
    the solved rows must have `Gains`. This yields chunks of the indices, each with its estimates
    (rows, quantities).
    """
    linear_response = _linear_response(rows, solved, results)
    predictors = linear_response(solved)
    x_floor = _FLOOR * predictors.mean(axis=0) + 1e-300
    y_floor = _FLOOR * values.mean(axis=0) + 1e-300
    log_x = np.log(predictors + x_floor)
    log_y = np.log(values + y_floor)

    best, power = _regression(log_x, log_y)
    correction = fit_kriging(rows.points[solved], log_y - power * log_x[:, best], rows.wind_axes)

    for start in range(0, len(at), _CHUNK):
        chunk = at[start : start + _CHUNK]
        trend = power * np.log(linear_response(chunk)[:, best] + x_floor[best])
        yield chunk, np.maximum(np.exp(trend + correction(rows.points[chunk])) - y_floor, 0.0)


def _regression(known: np.ndarray, wanted: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return for each wanted column (a, r) the most correlated known one, and the slope."""
    x, y = (columns - columns.mean(axis=0) for columns in (known, wanted))
    size_x, size_y = (np.maximum(np.linalg.norm(columns, axis=0), 1e-6) for columns in (x, y))
    correlation = (x / size_x).T @ (y / size_y)
    best, largest = correlation.argmax(axis=0), correlation.max(axis=0)
    return best, np.where(largest > _CORRELATED, largest * size_y / size_x[best], 0.0)
