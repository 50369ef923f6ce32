"""Cross spectra of the loads due to turbulence, sampled by the rotating blades and the tower.

The wind field is the one that TurbSim generates for OpenFAST: three independent components with the
spectra and the coherence of IEC 61400-1 at the nodes of a grid, and bilinear interpolation between
them. A load is a weighted sum over the nodes. Its weights vary with the azimuth, and their harmonic
of order k moves the spectrum of the wind by k Ω. The sum over B blades keeps the multiples of B.
Parked and idling blades have three further components, the products of `quadratic`.

The loads are represented by a few uncorrelated inputs, from a Cholesky factorisation of their cross
spectra at each frequency. The first four are the wind inputs of `Excitation`.

Source: Connell (1982); Veers (1988).

Theory: docs/theory/turbine.md#wind
"""

from __future__ import annotations

from copy import copy

import numpy as np
import scipy

from fowtio_model.conventions import even_angles
from fowtio_model.dynamics.excitation import WIND_INPUTS
from fowtio_model.dynamics.motion import real_product
from fowtio_model.environment.rotor_wind import band_means
from fowtio_model.environment.wind import (
    WindState,
    coherence_rate,
    side_spectra,
    standard_deviation,
    wind_spectrum,
)
from fowtio_model.environment.wind_grid import WindGrid
from fowtio_model.frequencies import band_edges, cached_by_grid, midpoints
from fowtio_model.interpolation import interpolate
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.aeroelastic.aerodynamics import VELOCITY, AerodynamicLoads
from fowtio_model.turbine.aeroelastic.quadratic import product_spectra, quadratic_forces
from fowtio_model.turbine.structure.interface import SWEPT

_ORDERS = 16  # multiples of the blade-passing frequency; they reach the modes of slow rotors
_TABULATED = np.array([0, 1, 2, 3, 5, 8, 11])  # the other multiples are interpolated
_MIRRORED = 3  # up to this multiple, the line at the negative frequency contributes too
_RATES = 18  # at which the coherence is tabulated
_INCOHERENT = 6.0  # coherence rate times grid spacing at which the nodes are independent
_VANISHING = 25.0  # rate times distance; a still smaller coherence would slow down the products
_RANK_TOLERANCE = 2e-3  # of the standard deviation of a load
_NEGLECTED = 2e-3  # of the spectrum of any load, after the last input
_LAG_SHARE = 0.02  # of the spectrum of a load that one sum of `Lag` causes at most
_DISTINCT = 2  # multiples of the blade passing; higher ones overlap, and need only the σ of speed
_CELLS = np.sinh(np.linspace(-9, 9, 181))  # of the distance from a harmonic; 10 % wide far from it
# The mirror images of a node about the hub, and their signs in each of the `_symmetric_parts`
_REFLECTIONS = np.array([[1, 1], [-1, 1], [1, -1], [-1, -1]])
_PARITIES = np.array([[1, 1, 1, 1], [1, -1, 1, -1], [1, 1, -1, -1], [1, -1, -1, 1]])


class TurbulentLoads:
    """The generalised loads of blades and tower in a turbulent wind.

    For speed, all loads are combinations of a few principal loads, whose number is the "rank".

    Parameters
    ----------
    on_blades : (azimuths, elements, 4 + rows + sums, 3) array
        The `wind_weights`.
    needed : (rows,) bool array
        The rows whose spectra the inputs must reproduce.
    speed_levels : tuple of float
        Equally probable deviations of the rotor speed, which widen the harmonics [rad/s].

    Attributes
    ----------
    blades, tower : (4 + rows + sums, rank of the blades), (rows, rank of the tower) array
        The quantities of each part per unit of its principal loads.
    basis : (4 + rows + sums, rank) array
        Both side by side.
    rates, table : array
        The `_coherent_sums` of the principal loads.
    pivots : list of int
        The rows of the `basis` that define the uncorrelated inputs.
    """

    def __init__(
        self,
        loads: AerodynamicLoads,
        wind: WindState,
        grid: WindGrid,
        on_blades: np.ndarray,
        needed: np.ndarray,
        speed_levels: tuple[float, ...] = (0.0,),
    ) -> None:
        """Reduce the loads to principal ones, tabulate their coherence, and choose the inputs.

        `on_blades` (azimuths, elements, quantities, 3) holds the weight of each wind component in
        three groups of quantities: the four wind inputs, the generalised loads, and the sums of the
        flow that drive dynamic inflow and unsteady aerofoils (the lags). `needed` is a mask of the
        generalised loads to reproduce. The principal loads are a few combinations from which all
        quantities follow.
        """
        self.loads = loads
        self.wind = wind
        self.speed = loads.state.rotor_speed
        self.speed_levels = np.array(speed_levels)
        self.swept_std = SWEPT * self.speed_levels.std()
        self.grid = grid
        blades = loads.state.kinematics.structure.rotor.blades
        locked = loads.state.kinematics.locked
        self.orders = blades * (_TABULATED[:1] if locked else _TABULATED)  # only order 0 if locked

        on_tower = (loads.drag.sensitivity @ loads.air.wind.axes) * needed[:, None]
        self.quadratic = not loads.air.operating and loads.air.disk_wind_std > 0
        if self.quadratic:
            # The products of gusts act as further wind components on parked and idling blades.
            on_blades = np.concatenate([on_blades, _product_weights(loads, wind, needed)], axis=-1)

        # `self.blades` and `self.tower` give the quantities per unit of the principal loads.
        self.blades, blade_weights = _principal(on_blades)
        self.tower, tower_weights = _principal(on_tower)
        self.rates, self.table = _coherent_sums(
            wind, grid, self._node_weights(blade_weights, tower_weights)
        )

        # The tower contributes neither to the wind inputs nor to the sums of the lags.
        lag_sums = len(self.blades) - len(self.tower) - WIND_INPUTS
        self.basis = np.hstack([self.blades, np.pad(self.tower, [(WIND_INPUTS, lag_sums), (0, 0)])])

        # The pivots are the quantities that define the uncorrelated inputs. A sum of the lags
        # counts less in their choice, because it causes only a small share of any load.
        importance = np.ones(WIND_INPUTS + len(needed))
        self.pivots = self._pivots(np.pad(importance, (0, lag_sums), constant_values=_LAG_SHARE))

    def _node_weights(self, on_blades: np.ndarray, on_tower: np.ndarray) -> np.ndarray:
        """Move the loads per unit wind from blades and tower to the nodes of the wind grid.

        `on_blades` (azimuths, elements, rank, components) and `on_tower` (points, rank, 3) are the
        principal loads per unit of each wind component at a point. The result (orders, nodes,
        rank, components) holds their harmonics over the azimuth, with the tower's loads last.
        """
        loads = self.loads
        grid = self.grid
        pose = loads.state.pose
        position = loads.refined(loads.elements.points.position[0])
        azimuths, elements, _ = position.shape
        azimuth = even_angles(azimuths)
        on_blades = loads.refined(on_blades) / azimuths
        rank, components = on_blades.shape[2:]

        # Sparse matrices (nodes, points) of the interpolation in the plane across the wind
        plane = loads.air.wind.axes[:, 1:]
        at_blades, at_tower = (
            grid.weights((points - pose.apex[0]).reshape(-1, 3) @ plane)
            for points in (position, loads.drag.points(pose)[0])
        )

        shape = (len(self.orders), grid.size, rank + on_tower.shape[1], components)
        weights = np.zeros(shape, dtype=complex)
        per_point = on_blades.reshape(-1, components * rank)
        for k, order in enumerate(self.orders):
            harmonic = at_blades.multiply(np.exp(-1j * order * azimuth).repeat(elements))
            weights.real[k, :, :rank] = (harmonic.real @ per_point).reshape(-1, rank, components)
            weights.imag[k, :, :rank] = (harmonic.imag @ per_point).reshape(-1, rank, components)

        # The tower does not rotate, so it has only the order 0.
        at_nodes = at_tower @ on_tower.reshape(len(on_tower), -1)
        weights[0, :, rank:, :3] = at_nodes.reshape(grid.size, -1, 3)
        return weights

    def cross_spectra(
        self, omega: np.ndarray, combinations: np.ndarray | None = None
    ) -> np.ndarray:
        """Return one-sided cross spectra (frequencies, rank, rank) of the principal loads.

        S(ω) = Σ_k W_k C W_kᴴ S_wind(ω - k Ω), with the harmonics W_k of the weights and the
        coherence C of the nodes. The spectra are means over the band of each frequency. With
        `combinations` (count, rank) of the loads, the result is (frequencies, count, rank).
        """
        # The table holds W_k C W_kᴴ. Its axes are real and imaginary part, order k, wind component,
        # decay rate of the coherence, and two of the loads. The products below sum over order,
        # component and rate.
        table = self.table
        if combinations is not None:
            table = combinations.astype(np.float32) @ table
        wind = self._shifted_spectra(omega).reshape(len(omega), 2, -1)  # at the orders +k and -k
        real, imag = table.reshape(2, wind.shape[-1], -1)

        # The table of a negative order is the conjugate of that of the positive order.
        positive, negative = wind.swapaxes(0, 1)
        spectra = np.empty((len(omega), real.shape[1]), dtype=complex)
        spectra.real = _single(positive + negative) @ real
        spectra.imag = _single(positive - negative) @ imag
        return spectra.reshape(len(omega), *table.shape[-2:])

    def _shifted_spectra(self, omega: np.ndarray) -> np.ndarray:
        """Return the band means of S_wind(ω ∓ k Ω) that multiply the entries of the `table`.

        Blades that turn at the speed Ω feel the wind spectrum shifted by each harmonic k Ω. The
        shape is (frequencies, 2, orders, components, rates), with the positive and the negative
        orders k along the second axis. The rates are the tabulated decay rates of the coherence.
        """
        spectra = np.zeros((len(omega), 2, *self.table.shape[1:4]))
        spectra[:, 0, 0] = np.moveaxis(band_means(self._densities, omega), -1, 0)
        if len(self.orders) == 1:  # a locked rotor
            return spectra

        # The variance of the wind is divided into cells of frequency. Each harmonic shifts them,
        # and the varying rotor speed spreads them over the bands of omega.
        centre = midpoints(self._cells)
        width = np.diff(self._cells)
        edges = band_edges(omega)
        variance = np.moveaxis(self._densities(centre) * width, -1, 0)  # (cells, components, rates)
        variance = np.ascontiguousarray(variance)
        blades = self.orders[1]  # the lowest order above 0 is the number of blades

        def around(order: int) -> np.ndarray:
            """Return the band means (frequencies, components, rates) around one harmonic."""
            if 0 < order <= _DISTINCT * blades:
                speeds, std = list(self.speed + self.speed_levels), self.swept_std
            else:
                speeds, std = [self.speed], np.hypot(self.swept_std, self.speed_levels.std())
            spread = np.hypot(order * std, 0.6 * width)  # the width smooths the cells
            distances = (edges[:, None] - (centre + order * speed) for speed in speeds)
            below = sum(_normal_distribution(distance / spread) for distance in distances)
            in_bands = np.diff(below, axis=0) / len(speeds)  # (frequencies, cells)
            return np.tensordot(in_bands, variance, 1) / np.diff(edges)[:, None, None]

        # Only the lowest harmonics reach positive frequencies from their mirror image at -k Ω.
        for side, (sign, highest) in enumerate([(1, _ORDERS), (-1, _MIRRORED)]):
            multiples = range(1, highest + 1)
            densities = np.array([around(sign * multiple * blades) for multiple in multiples])
            # Each harmonic is shared between the tabulated orders next to it.
            shares = np.array([_harmonic_shares(multiple) for multiple in multiples])
            spectra[:, side] += np.tensordot(shares.T, densities, 1).swapaxes(0, 1)
        return spectra

    def at_rotor_speeds(self, omega: np.ndarray, levels: np.ndarray) -> np.ndarray:
        """Return factors (levels, frequencies) on the wind spectra at other rotor speeds.

        Slow changes of the rotor speed shift the harmonics of the loads, and so modulate the
        response. A factor is the spectrum at a deviation from the mean speed by one of the `levels`
        [rad/s], over the mean of the spectra at the `speed_levels`. Frequencies and loads both grow
        in proportion to the speed, so at r times the mean speed the spectrum is r S(ω / r).
        """

        def spectra(deviations: np.ndarray) -> np.ndarray:
            ratio = (1 + deviations[:, None] / self.speed).clip(min=0.05)  # a rotor can stop
            return np.interp(omega / ratio, omega, self._at_mean_speed(omega)) * ratio

        factors = spectra(levels) / spectra(self.speed_levels).mean(axis=0)
        # Below 1P the result is 1: the closed-loop simulation already covers that slow wind.
        return np.where(omega > self.speed, factors, 1.0)

    @cached_by_grid
    def _at_mean_speed(self, omega: np.ndarray) -> np.ndarray:
        """Return the spectrum S of the first wind input, which represents all inputs."""
        steady = copy(self)
        steady.speed_levels = np.zeros(1)  # only the fast changes of speed widen its harmonics
        # The first row of the `basis` combines the principal loads into the first wind input.
        spectrum = steady.cross_spectra(omega, self.basis[:1])[:, 0].real @ self.basis[0]
        return np.maximum(spectrum, 1e-300)

    def _densities(self, offset: np.ndarray) -> np.ndarray:
        """Return the wind spectra (components, rates, frequencies) at offsets from a harmonic.

        A rotating blade feels a gust of the frequency `offset` [rad/s] at that distance from each
        harmonic of the rotor speed. The gust has the coherence exp(-κ distance), whose decay rate κ
        depends on its frequency. The loads are tabulated for a few fixed `rates` only, so the
        spectrum at each frequency is shared between the two rates on either side of its κ.
        """
        spectra = np.vstack([wind_spectrum(self.wind, offset), side_spectra(self.wind, offset)])
        # Interpolation between the time steps of the wind field attenuates high frequencies.
        spectra *= self.grid.attenuation(offset)
        densities = spectra[:, None] * self._shares(coherence_rate(self.wind, offset))
        if not self.quadratic:
            return densities
        # Parked and idling blades have three further components, the products of gusts.
        products = interpolate(np.abs(offset), *self._product_densities, axis=-1)
        return np.concatenate([densities, products])

    @cached_property
    def _product_densities(self) -> tuple[np.ndarray, np.ndarray]:
        """Frequencies [rad/s], and the `_densities` of the three products of gusts over σ."""
        omega = self._cells[len(_CELLS) // 2 :]
        spectra, rate = product_spectra(self.loads, self.wind, self.grid, omega)
        densities = np.einsum("imn,rmn->irn", spectra, self._shares(rate))
        return omega, densities / standard_deviation(self.wind) ** 2

    @property
    def _cells(self) -> np.ndarray:
        """The `_CELLS` in rad/s."""
        return 0.1 * coherence_rate(self.wind, 0.0) * self.wind.mean_speed * _CELLS

    def _shares(self, rate: np.ndarray) -> np.ndarray:
        """Return the weights (rates, ...) that interpolate the `table` to coherence rates (...)."""
        known = np.log(self.rates)
        shares = np.array([np.interp(np.log(rate), known, unit) for unit in np.eye(len(known))])
        # The sums fall with a power of the rate between 0 and 2; the first is taken out.
        return shares * np.divide.outer(self.rates, np.clip(rate, *self.rates[[0, -1]]))

    def _pivots(self, importance: np.ndarray) -> list[int]:
        """Choose a few wind inputs and loads from which all others follow, and return their rows.

        Each row of the `basis` (rows, rank) gives one wind input or load as a combination of the
        principal loads, the few loads whose cross spectra are tabulated. Each chosen row (pivot)
        will define one uncorrelated random input of the turbine.

        The method is a pivoted Cholesky factorisation of the rows' cross spectra at nine sample
        frequencies. The first pivots are the four wind inputs. Each further one is the row with the
        largest share of its spectrum that the earlier pivots leave unexplained, weighted by its
        `importance` (rows,). The search ends when that share is below `_NEGLECTED`.
        """
        omega = coherence_rate(self.wind, 0.0) * self.wind.mean_speed * np.geomspace(0.1, 300, 9)
        # The cross spectra (frequencies, rows, rank) between the rows and the principal loads. At
        # first, the whole auto-spectrum of each row is unexplained.
        principal = self.cross_spectra(omega)
        spectra = real_product(self.basis, principal)
        unexplained = np.einsum("nid,id->ni", spectra.real, self.basis)  # (frequencies, rows)
        # A row can vanish, as the gradients of a fully coherent wind do. What rounding leaves of it
        # must neither explain other rows nor need an input.
        bound = np.outer(np.einsum("ndd->n", principal.real), (self.basis**2).sum(axis=1))
        rounding = np.maximum(np.finfo(self.table.dtype).eps * bound, 1e-300)
        total = np.maximum(unexplained, rounding / _NEGLECTED)

        rank = self.basis.shape[1]
        pivots = []
        factor = np.zeros((*unexplained.shape, rank), dtype=complex)
        for k in range(rank):
            share = importance * (unexplained / total).mean(axis=0)
            if k >= WIND_INPUTS and share.max() < _NEGLECTED:
                break
            # Rounding errors must not decide between equal shares.
            pivot = k if k < WIND_INPUTS else int(share.round(6).argmax())
            pivots.append(pivot)

            # Column k of the Cholesky factor is the cross spectrum of each row with the pivot, less
            # what earlier pivots explain, over the root of the pivot's own remaining spectrum.
            explained = factor[..., :k] @ factor[:, pivot, :k, None].conj()
            column = spectra[:, pivot].conj() @ self.basis.T - explained[..., 0]
            diagonal = np.maximum(column[:, [pivot]].real, rounding[:, [pivot]])
            factor[..., k] = column / np.sqrt(diagonal)
            unexplained = unexplained - np.abs(factor[..., k]) ** 2
        return pivots

    def inputs(self, omega: np.ndarray) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        """Return the spectra of uncorrelated inputs, and the loads per unit of each.

        Each input belongs to a pivot, which is a wind input or load chosen by `_pivots`. By
        Gram-Schmidt, it is the part of that pivot which the earlier inputs do not explain.

        Returns
        -------
        spectra : (inputs, frequencies) array
            One-sided spectra of the inputs.
        blades : (frequencies, rows + sums, inputs) complex array
            Loads on the blades without lags, then the sums of the flow that drive the lags.
        tower : (frequencies, rows, inputs) complex array
            Loads on the tower.
        """
        pivots = self.basis[self.pivots]
        spectra, loads = _decorrelate(pivots, self.cross_spectra(omega, pivots))

        # `self.blades` and `self.tower` expand the principal loads to the generalised loads (rows).
        on_blades, on_tower = np.split(loads.swapaxes(1, 2), [self.blades.shape[1]], axis=1)
        blades = real_product(self.blades[WIND_INPUTS:], on_blades)
        return spectra, blades, real_product(self.tower, on_tower)


def wind_weights(
    loads: AerodynamicLoads,
    effective: np.ndarray | None,
    needed: np.ndarray,
    sums: np.ndarray | None,
) -> np.ndarray:
    """Return the weights (azimuths, elements, 4 + rows + sums, 3) of the wind at the blades.

    The last axis is the wind vector, in wind axes. Weighted, summed over the elements and averaged
    over the blades, the wind gives three groups of quantities: the four wind inputs (longitudinal
    and lateral speed, vertical and lateral gradient), the generalised loads (rows), and the `sums`.

    Parameters
    ----------
    loads : AerodynamicLoads
        The linearised blade elements.
    effective : (rows,) array or None
        Weights of the generalised loads (rows) in the first input, the rotor-effective wind speed.
        None takes the mean wind speed over the disk instead.
    needed : (rows,) bool array
        Which generalised loads are wanted; the others get zero weights.
    sums : (azimuths, elements, sums, 2) array or None
        Weights of the axial and tangential flow in the sums that drive dynamic inflow and unsteady
        aerofoils (`Lag`); None without these.
    """
    elements = loads.elements
    axes = loads.air.wind.axes
    d_wind = _loads_per_gust(loads)  # (azimuths, elements, rows, 3)
    fits = _wind_input_weights(loads)  # (4, azimuths, elements, 3)
    if effective is not None:
        fits[0] = effective @ d_wind

    parts = [np.moveaxis(fits, 0, 2), d_wind * needed[:, None]]
    if sums is not None:
        parts.append(sums @ elements.axes[0] @ axes)
    return np.concatenate(parts, axis=2)


def _loads_per_gust(loads: AerodynamicLoads) -> np.ndarray:
    """Return the generalised loads (azimuths, elements, rows, 3) per unit gust at one element.

    The last axis is the gust vector, in wind axes. The gust loads that element directly. It also
    skews the wake, by its share 1 / elements of the effect of a uniform wind.
    """
    elements = loads.elements
    element_count = loads.flow.shape[1]
    direct = loads.sensitivity[..., VELOCITY] @ elements.axes[0]

    # Three uniform winds (3, azimuths, elements, 3) blow along the global axes.
    uniform = np.broadcast_to(np.eye(3)[:, None, None], (3, *elements.relative.shape[1:]))
    only_skew = [0.0, 0.0, 0.0, 1.0]  # of axial and tangential velocity, chord angle and skew
    through_skew = loads.loads_of(loads.flow_change(uniform) * only_skew).T / element_count
    return (direct + through_skew) @ loads.air.wind.axes


def _wind_input_weights(loads: AerodynamicLoads) -> np.ndarray:
    """Return the weights (4, azimuths, elements, 3) of the wind vector u in the four wind inputs.

    Each input scales a pattern p of wind over the disk, such as a vertical gradient. Its
    least-squares fit is Σ A p·u / Σ A p·p, with the area A that each element sweeps. Σ is the sum
    over the elements and the mean over the azimuths.
    """
    blade = loads.air.aerodynamics.blade
    positions = loads.elements.points.position[0]  # (azimuths, elements, 3)
    patterns = loads.wind_patterns(positions) @ loads.air.wind.axes
    weights = patterns * (blade.radius * blade.length)[:, None]
    weights /= (weights * patterns).sum(axis=(1, 2, 3), keepdims=True) / len(positions)
    return weights


def _product_weights(loads: AerodynamicLoads, wind: WindState, needed: np.ndarray) -> np.ndarray:
    """Return the weights (azimuths, elements, 4 + rows, 3) of the three products of gusts.

    The products are v²/√2, v w and w²/√2 of the lateral and vertical turbulence, divided by the σ
    of the wind to have the unit of a speed. They enter the generalised loads in the mask `needed`
    (rows,), but not the four wind inputs that precede these.
    """
    loads_per_product = loads.unit_loads @ quadratic_forces(loads) * standard_deviation(wind)
    return np.pad(loads_per_product * needed[:, None], [(0, 0), (0, 0), (WIND_INPUTS, 0), (0, 0)])


def _principal(weights: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Reduce the weights (..., rows, components) of the wind to their principal components.

    Returns a basis (rows, rank) and reduced weights (..., rank, components), whose product
    approximates the weights. The rows are normalised first, because their units differ.

    Each row is one quantity, such as a load, that is a weighted sum of the wind components.
    """
    flat = np.moveaxis(weights, -2, 0).reshape(weights.shape[-2], -1)
    gram = flat @ flat.T
    norm = np.sqrt(np.diag(gram))
    inverse_norm = (norm > 0) / np.maximum(norm, 1e-300)  # zero for a row without weights
    values, vectors = np.linalg.eigh(inverse_norm[:, None] * gram * inverse_norm)
    vectors = vectors[:, values > _RANK_TOLERANCE**2]
    return norm[:, None] * vectors, (vectors.T * inverse_norm) @ weights


def _decorrelate(pivots: np.ndarray, cross_spectra: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Turn combinations of random loads into uncorrelated inputs, by the Gram-Schmidt method.

    `pivots` (inputs, loads) are the combinations, and `cross_spectra` (frequencies, inputs, loads)
    are those between them and the loads. Input k is the part of pivot k that the earlier inputs do
    not explain. Returns the spectra (inputs, frequencies) of the inputs, and the loads per unit of
    each (frequencies, inputs, loads).
    """
    # Step k overwrites the cross spectra of pivot k with the loads per unit of input k.
    loads = cross_spectra.conj()
    pivot_spectra = np.einsum("kd,nkd->kn", pivots, loads.real)  # input k, load d, frequency n
    spectra = np.zeros_like(pivot_spectra)
    for k, pivot in enumerate(pivots):
        per_earlier_input = loads[:, :k]
        covariance = (per_earlier_input @ pivot).conj() * spectra[:k].T  # of these with the pivot
        explained = (covariance[:, None] @ per_earlier_input)[:, 0]
        unexplained = loads[:, k] - explained
        variance = unexplained.real @ pivot
        spectra[k] = variance * (variance > 1e-9 * pivot_spectra[k])  # less than that is rounding
        inverse_spectrum = 1 / np.where(spectra[k] > 0, spectra[k], np.inf)
        loads[:, k] = unexplained * inverse_spectrum[:, None]
    return spectra, loads


def _harmonic_shares(multiple: int) -> np.ndarray:
    """Return the weights that interpolate load spectra from the `_TABULATED` harmonics to another.

    The harmonics are multiples of the blade-passing frequency. The spectra fall about as
    multiple⁻⁴, so their product with multiple⁴ is interpolated.
    """
    return interpolate([multiple], _TABULATED, np.diag((_TABULATED / multiple) ** 4))[0]


def _normal_distribution(z: np.ndarray) -> np.ndarray:
    """Return Φ(z), which is evaluated only where it differs from 0 and 1 by more than rounding."""
    probability = (z > 0).astype(float)
    near = np.abs(z) < 8
    probability[near] = scipy.special.ndtr(z[near])
    return probability


def _single(values: np.ndarray) -> np.ndarray:
    """Return values in single precision, without tiny ones, whose products would be slow."""
    size = np.abs(values)
    return np.where(size > 1e-14 * size.max(), values, 0.0).astype(np.float32, order="C")


def _coherent_sums(
    wind: WindState, grid: WindGrid, weights: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Tabulate W C Wᴴ for the coherence C = exp(-rate distance) between the nodes of the grid.

    The weights W (orders, nodes, rank, components) are the principal loads per unit wind at each
    node. W C Wᴴ times the spectrum of the wind at a point is the cross spectrum of these loads.

    Returns
    -------
    rates : (rates,) array
        From the rate at frequency zero to that at which the nodes are independent [1/m].
    table : (2, orders, components, rates, rank, rank) array
        The real and the imaginary part.
    """
    lowest = float(coherence_rate(wind, 0.0))
    rates = np.geomspace(lowest, max(_INCOHERENT / min(grid.spacing), 2 * lowest), _RATES)
    # Without rotor averaging, the coherence is 1.
    decay_rates = rates if wind.averaging == "rotor" else np.zeros_like(rates)
    positions, symmetric_parts = _symmetric_parts(grid, weights)
    coherence = _coherence_of_parts(positions, decay_rates)

    orders, _, rank, components = weights.shape
    table = np.zeros((2, orders, components, _RATES, rank, rank), dtype=np.float32)
    # `harmonic` is W of one azimuthal order k, with the axes (parts, wind components, rank, nodes).
    for k, harmonic in enumerate(symmetric_parts.transpose(1, 0, 4, 3, 2)):
        # The loads of the tower come last, and vanish except at the order 0.
        active = np.flatnonzero(harmonic.any(axis=(0, 1, 3))).max(initial=0) + 1
        table[:, k, :, :, :active, :active] = _hermitian_forms(harmonic[:, :, :active], coherence)
    return rates, table


def _symmetric_parts(grid: WindGrid, weights: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Split weights (orders, nodes, ...) into parts that are even or odd about the hub's two axes.

    The coherence has both symmetries, so the four parts are uncorrelated, and each needs only the
    nodes of one quadrant. This saves three quarters of the products with the coherence.

    Returns
    -------
    positions : (loaded nodes, 2) array
        Lateral and vertical position of the nodes of one quadrant, from the hub [m].
    parts : (4, orders, loaded nodes, ...) array
        Their weights, in the order of `_PARITIES`.
    """
    # Nodes lie at whole multiples of half the spacing, on a grid with an even number of points too.
    loaded = np.flatnonzero(weights.any(axis=(0, 2, 3)))
    half_spacing = np.array(grid.spacing) / 2
    steps = np.rint(grid.nodes[loaded] / half_spacing).astype(int)
    quadrant, image = np.unique(np.abs(steps), axis=0, return_inverse=True)
    reflection = (steps < 0) @ [1, 2]  # the row of `_REFLECTIONS` that gives each node

    images = np.zeros((4, len(weights), len(quadrant), *weights.shape[2:]), dtype=weights.dtype)
    images[reflection, :, image.ravel()] = weights[:, loaded].swapaxes(0, 1)
    return quadrant * half_spacing, np.tensordot(_PARITIES / 2, images, 1)


def _coherence_of_parts(positions: np.ndarray, rates: np.ndarray) -> np.ndarray:
    """Return the coherence (4, nodes, rates, nodes) of the `_symmetric_parts`, in single precision.

    It is the sum of exp(-rate distance) over the mirror images of a node, with the part's signs.
    """
    mirrored = _REFLECTIONS[:, None, None] * positions
    distances = np.linalg.norm(positions[:, None] - mirrored, axis=-1)  # (4, nodes, nodes)
    exponent = distances.astype(np.float32)[:, :, None] * rates.astype(np.float32)[:, None]
    decay = np.exp(-np.minimum(exponent, _VANISHING))
    return np.tensordot(_PARITIES.astype(np.float32), decay, 1)


def _hermitian_forms(weights: np.ndarray, coherence: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the real and imaginary part (components, rates, loads, loads) of Σ W C Wᴴ.

    The sum is over the `_symmetric_parts`, whose `weights` W are (4, components, loads, nodes).
    With W = a + i b, the two parts add up to (a + b) C aᵀ + (b - a) C bᵀ. The real part is
    symmetric and the imaginary part antisymmetric, so that sum gives both.
    """
    _, components, loads, nodes = weights.shape
    a, b = _single(weights.real), _single(weights.imag)
    both = np.zeros((components, loads * _RATES, loads), dtype=np.float32)
    for left, right in [(a + b, a), (b - a, b)] if b.any() else [(a, a)]:
        for part, matrices in enumerate(coherence):
            smoothed = left[part].reshape(-1, nodes) @ matrices.reshape(nodes, -1)
            both += smoothed.reshape(components, -1, nodes) @ right[part].swapaxes(1, 2)
    both = both.reshape(components, loads, _RATES, loads).swapaxes(1, 2)
    transposed = both.swapaxes(2, 3)
    return (both + transposed) / 2, (both - transposed) / 2
