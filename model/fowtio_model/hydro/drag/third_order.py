"""Third-order terms of quadratic drag, which its linearisation leaves out, for many cases at once.

For a Gaussian velocity u of standard deviation s, |u| u = s² (c1 He1 + c3 He3 + ...)(u / s) in
Hermite polynomials, with c1² = 8 / π and c3² = 2 / (9 π). The first term is Borgman's linear drag.
The third is a force that is not coherent with the waves; its covariance between two elements is
6 c3² K s² K' s'² ρ³. It moves the floater, that motion changes the drag, and one part of the change
follows the waves again: a linear force with memory, whose kernel is -(4 / π) K s K' s' y ρ², where
y is the velocity at one element after an impulse on the other. It reduces the damping at
resonances, because drag limits the largest motions most.

This is the first order of a series that overshoots where drag is the only damping. The excess
kurtosis k of the velocities is therefore limited to k / (1 + β |k|), with the β that gives an
oscillator damped by |v| v alone in white noise its exact kurtosis, and the forces likewise.

In a current, and on a one-sided plate, the drag also has a term q He2, which drives slow motions.
By Price's theorem, q is s² times the derivative of the mean drag by s². The covariance of
the term is 2 q q' ρ².

The axis "cases" has the sea states or designs of a batch. A real matrix multiplies complex values
through their view as (Re, Im) pairs, which halves the work.

Source: Borgman (1965), for the covariance; Roberts and Spanos (1990), chapter 7, for the exact
kurtosis.

Theory: docs/theory/floater.md#drag-to-third-order
"""

from __future__ import annotations

from dataclasses import dataclass
from math import gamma, pi, sqrt

import numpy as np
import scipy

from fowtio_model.frequencies import integration_weights
from fowtio_model.hydro.drag.elements import major_angle
from fowtio_model.hydro.drag.linearisation import DragElements, QuadraticDamping

C3 = sqrt(2 / pi) / 3
STEP = 1e-3  # relative change of a variance, for derivatives by it
_MIN_REDUCTION = 1e-6  # of the cubic term by a current; smaller ones underflow
_EXACT_KURTOSIS = 1.5 * gamma(2) * gamma(2 / 3) / gamma(4 / 3) ** 2 - 3  # with |v| v alone
_LIMIT = -1 / _EXACT_KURTOSIS - 4 / 3  # β; the first order gives a kurtosis of -3/4 there
_GROUPS = 12  # of drag elements, whose velocities stand for those of all
_THIN = 4  # of the frequencies, one is enough to see which elements move alike
# four times as many change standard deviations by 0.1 %, that of surge in low seas by 0.4 %
_LAGS = 384
_HIGHEST = 1.65  # frequency of the lags, over that below which velocities have this fraction:
_ENERGY = 0.97  # of their variance

# These terms are a few per cent of the response, so single precision changes it by 1e-8.
_Real, _Complex = np.float32, np.complex64
_TINY = np.finfo(_Real).tiny
_AT_REST = 1e-9  # m/s or rad/s; numerical noise of motions that nothing drives is smaller


@dataclass(frozen=True, eq=False, kw_only=True)
class PlatformRates:
    """Velocities of the platform in the frequency bands of their responses.

    Attributes
    ----------
    omega : (frequencies,) array
        Frequencies of the bands [rad/s].
    amplitude : (cases, headings, frequencies) array
        Root of the variance of the wave elevation in each band [m].
    waves : (cases, dofs, headings, frequencies) complex array
        Velocities due to the waves, times that root.
    non_wave_covariance : (cases, dofs, dofs, frequencies) complex array
        Covariance in each band of the velocities due to all other inputs.
    """

    omega: np.ndarray
    amplitude: np.ndarray
    waves: np.ndarray
    non_wave_covariance: np.ndarray

    def every(self, step: int) -> PlatformRates:
        """Return the velocities in every second, third ... frequency band."""
        arrays = {name: values[..., ::step] for name, values in vars(self).items()}
        return PlatformRates(**arrays)


@dataclass(frozen=True, eq=False, kw_only=True)
class ThirdOrderTerms:
    """What drag adds to its linearisation, as forces on the platform.

    Attributes
    ----------
    damping : (cases, dofs, dofs, frequencies) complex array
        Damping with memory.
    wave_force : (cases, dofs, headings, frequencies) complex array
        Force that follows the waves, per metre of wave amplitude.
    force_spectrum : (cases, dofs, dofs, frequencies) complex array
        One-sided spectra per rad/s of the force that is not coherent with any input.
    kurtosis : (cases, groups) array
        Excess kurtosis of the velocities of the groups.
    """

    damping: np.ndarray
    wave_force: np.ndarray
    force_spectrum: np.ndarray
    kurtosis: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class ElementGroups:
    """Groups of drag elements that move alike, each along the direction in which it moves most.

    Attributes
    ----------
    force : (cases, groups, dofs) array
        Force f on the platform motions; the drag of a group is f |u| u.
    quadratic : (cases, groups, dofs) array
        Force q on the platform motions that multiplies He2(u / s).
    motion : (cases, groups, dofs) array
        Velocity per unit of the platform velocities.
    water : (cases, groups, headings, frequencies) complex array
        Water velocity per metre of wave amplitude [1/s].
    step : (cases,) array
        Spacing of the time lags that resolve the velocities [s].
    """

    force: np.ndarray
    quadratic: np.ndarray
    motion: np.ndarray
    water: np.ndarray
    step: np.ndarray


class LagGrid:
    """Uniform time lags of each case, and the uniform frequencies that belong to them.

    Values on the frequencies of the model are shared between the uniform frequencies
    next to them, and interpolated back linearly.
    """

    def __init__(self, omega: np.ndarray, step: np.ndarray) -> None:
        """Prepare Fourier transforms between spectra at omega [rad/s] and functions of a time lag.

        Each case of the batch has its own `step` (cases,) between lags [s], and so its own uniform
        frequencies of the FFT, the "lines". Sparse matrices interpolate between these and `omega`.
        """
        self.step = step.astype(_Real)
        self.width = integration_weights(omega).astype(_Real)
        cases = len(step)
        lines = _LAGS // 2 + 1  # frequencies of the FFT

        # Each frequency lies between two lines. Those above the Nyquist frequency get no weight.
        index = omega * step[:, None] * _LAGS / (2 * np.pi)
        below = np.minimum(index.astype(int), lines - 2)
        fraction = index - below
        weights = np.stack([1 - fraction, fraction], axis=-1) * (index < lines - 1)[..., None]

        # One block-diagonal matrix, with two entries in each row, interpolates for all cases.
        row_count = cases * len(omega)
        row_starts = 2 * np.arange(row_count + 1)
        columns = (below + lines * np.arange(cases)[:, None])[..., None] + [0, 1]
        entries = (weights.astype(_Real).ravel(), columns.ravel(), row_starts)
        self._from_lines = scipy.sparse.csr_array(entries, shape=(row_count, cases * lines))
        self._to_lines = self._from_lines.T * _Real(_LAGS / 2)  # cancels the factor of `irfft`

    def series(self, values: np.ndarray) -> np.ndarray:
        """Return Re Σ values e^{iωt} (cases, signals, lags), with the negative lags at the end."""
        return np.fft.irfft(_on_last_axis(self._to_lines, values), _LAGS)

    def impulse(self, transfer: np.ndarray) -> np.ndarray:
        """Return the causal impulse responses h(t) = 2/π ∫ Re H(ω) cos(ωt) dω, for t ≥ 0.

        H is `transfer` (cases, signals, frequencies), and h is (cases, signals, lags / 2 + 1).
        """
        even = self.series(transfer.real * self.width)
        response = even[..., : _LAGS // 2 + 1] * _Real(2 / np.pi)
        response[..., 0] /= 2  # the middle of the jump at t = 0
        response[..., -1] = 0  # this lag is both positive and negative
        return response

    def transform(self, series: np.ndarray) -> np.ndarray:
        """Return ∫ series(t) e^{-iωt} dt (cases, signals, frequencies); missing lags are zero."""
        padded = np.zeros((*series.shape[:2], _LAGS), _Real)
        np.multiply(series, _LAGS * self.step[:, None, None], out=padded[..., : series.shape[-1]])
        lines = np.fft.rfft(padded, norm="forward")  # the faster norm; _LAGS above cancels it
        return np.ascontiguousarray(_on_last_axis(self._from_lines, lines))


def _on_last_axis(matrix: scipy.sparse.sparray, values: np.ndarray) -> np.ndarray:
    """Apply a real matrix with one block per case to the last axis of (cases, signals, :)."""
    cases, signals, _ = values.shape
    real_pairs = np.ascontiguousarray(values.mT, _Complex).reshape(-1, signals).view(_Real)
    return (matrix @ real_pairs).view(_Complex).reshape(cases, -1, signals).mT


def group_elements(
    elements: DragElements,
    quadratic: QuadraticDamping,
    covariance: np.ndarray,
    rates: PlatformRates,
) -> ElementGroups:
    """Merge the drag elements into a few groups whose relative velocities are correlated.

    The third-order terms need all pairs of elements, which is affordable only for such groups.

    Parameters
    ----------
    elements : DragElements
        The strips and end plates with their water velocities in unit waves.
    quadratic : QuadraticDamping
        Additional quadratic damping. Each non-zero column of its matrix becomes one more group.
    covariance : (cases, elements, 2, 2) array
        Covariance of the relative velocity at the elements.
    rates : PlatformRates
        Platform velocities in the response.
    """
    force, second_order, motion, water = _merge_into_groups(elements, covariance, rates)

    # The groups of the quadratic damping see no water velocity and have no second-order term.
    columns = np.flatnonzero(quadratic.matrix.any(axis=0))
    if len(columns):
        cases, _, dofs = motion.shape
        shape = (cases, len(columns), dofs)
        damper_motion = np.broadcast_to(quadratic.motion[columns], shape)
        damper_force = np.broadcast_to(quadratic.matrix.T[columns] @ quadratic.motion, shape)
        no_water = np.zeros((cases, len(columns), *water.shape[2:]), _Complex)
        motion = np.concatenate([motion, damper_motion], axis=1)
        force = np.concatenate([force, damper_force], axis=1)
        water = np.concatenate([water, no_water], axis=1)
        second_order = np.concatenate([second_order, np.zeros(shape)], axis=1)

    return ElementGroups(
        force=force.astype(_Real),
        quadratic=second_order.astype(_Real),
        motion=motion.astype(_Real),
        water=water,
        step=_lag_step(rates, motion, _relative_in_waves(motion, water, rates)),
    )


def _merge_into_groups(
    elements: DragElements, covariance: np.ndarray, rates: PlatformRates
) -> tuple[np.ndarray, ...]:
    """Replace drag elements with correlated velocities by one equivalent element for each group.

    `covariance` (cases, elements, 2, 2) is that of the relative velocities u [m²/s²] in each
    element's two directions of drag. `rates` has the platform velocities.

    Returns
    -------
    force, second_order : (cases, groups, dofs) array
        The platform force per |u| u, and the force q per (u² / σ² - 1).
    motion : (cases, groups, dofs) array
        The group's velocity per platform velocity.
    water : (cases, groups, headings, frequencies) complex array
        The water velocity per metre of wave amplitude.
    """
    cases, dofs, headings, frequencies = rates.waves.shape
    if not covariance.shape[1]:  # no drag elements
        no_water = np.zeros((cases, 0, headings, frequencies), _Complex)
        return *np.zeros((3, cases, 0, dofs)), no_water

    # Reduce each element to the one direction in which its relative velocity is largest.
    std, cos, sin = main_direction(covariance)
    along_first, along_second = elements.motion[:, ::2], elements.motion[:, 1::2]
    motion = cos[..., None] * along_first + sin[..., None] * along_second
    factor = elements.factors[..., 0] * cos**2 + elements.factors[..., 1] * sin**2
    if elements.current is not None:
        factor *= _reduction_by_current(elements.current, covariance)

    # The motion and the water velocity of a group are weighted means over its elements.
    correlation = _correlations(elements, cos, sin, motion, rates)
    weights, group_factor = _group_weights(factor, std, correlation)
    group_motion = weights @ motion
    water = _mean_water_velocity(elements, weights, cos, sin)
    force = group_factor[..., None] * group_motion

    second_order = np.zeros_like(force)
    if elements.asymmetric:  # in a current, or with one-sided plates
        # Price's theorem: q = σ² ∂(mean drag)/∂σ², here by a forward difference.
        change = elements.mean_force((1 + STEP) * covariance) - elements.mean_force(covariance)
        in_group = (weights != 0).repeat(2, axis=2)
        second_order = (in_group * change.reshape(cases, 1, -1)) @ elements.motion / STEP
    return force, second_order, group_motion, water


def _mean_water_velocity(
    elements: DragElements, weights: np.ndarray, cos: np.ndarray, sin: np.ndarray
) -> np.ndarray:
    """Return the water velocity (cases, groups, headings, frequencies) of groups in unit waves.

    It is a mean over the drag elements with the `weights` (cases, groups, elements). `cos` and
    `sin` (cases, elements) project each element's two directions of drag on its main direction.
    """
    cases, groups, _ = weights.shape
    per_direction = np.stack([weights * cos[:, None], weights * sin[:, None]], axis=-1)
    # Each distinct water velocity is stored once; `selection` sums the weights that share it.
    per_distinct = (per_direction.reshape(cases, groups, -1) @ elements.selection.T).astype(_Real)
    # The view as (Re, Im) pairs makes the product a real one.
    distinct_water = elements.flat_water.astype(_Complex, copy=False).view(_Real)
    water = (per_distinct @ distinct_water).view(_Complex)
    return water.reshape(cases, groups, *elements.water.shape[2:])


def _reduction_by_current(current: np.ndarray, covariance: np.ndarray) -> np.ndarray:
    """Return the factor exp(-U² / 2σ²) of a current U on the third Hermite coefficient of drag.

    `current` (elements, 2) [m/s] is along each element's two directions of drag. σ² is the trace of
    the `covariance` (cases, elements, 2, 2) of the relative velocity.
    """
    variance = np.maximum(np.trace(covariance, axis1=2, axis2=3), 1e-30)
    reduction = np.exp(-(current**2).sum(axis=1) / (2 * variance))
    return np.maximum(reduction, _MIN_REDUCTION)


def third_order_terms(
    groups: ElementGroups, rates: PlatformRates, receptance: np.ndarray
) -> ThirdOrderTerms:
    """Return the memory force and the incoherent force that drag adds to its linearisation.

    The part of the drag that linearisation omits is a random force, incoherent with the waves. It
    moves the floater, and so changes the drag at later times. The part of that change which is
    linear in the relative velocity is the memory force.

    Two groups of elements have the drag f |u| u and f' |u'| u'. Their relative velocities u and u'
    have the standard deviations σ and σ', and the correlation ρ(t) at the time lag t. y(t) is the
    velocity of the first group after an impulse f' on the platform. Each such pair contributes:

        kernel of the memory force:          -18 c3² f σ σ' y ρ²,
        covariance of the incoherent force:  6 c3² f σ² f' σ'² ρ³ + 2 q q' ρ².

    Here c3 is the third Hermite coefficient of |u| u, and q is the quadratic term of the drag.

    Source: Borgman (1965), for the incoherent force.

    Parameters
    ----------
    groups : ElementGroups
        The drag elements, from `group_elements`.
    rates : PlatformRates
        Platform velocities in the response.
    receptance : (cases, dofs, dofs, frequencies) complex array
        Platform motions per unit of force on the platform.
    """
    lags = LagGrid(rates.omega, groups.step)

    # Powers of ρ are convolutions in frequency, so they are formed over time lags.
    covariance = lags.series(_cross_spectra(groups, rates))
    group_impulse = _impulse_responses(groups, lags, mobility=1j * rates.omega * receptance)
    # y ρ² and ρ³ are (cases, groups, groups, lags), and y ρ³ is already summed over the lags.
    std, y_rho2, rho3, sum_y_rho3 = _kernels(covariance, group_impulse, groups.force)

    # These formulas overestimate the effect where drag is the only damping. The excess kurtosis of
    # a group's velocity, κ = -24 c3 Σ σ'² ∫ y ρ³ dt / σ, is therefore divided by 1 + β |κ|, with
    # β = `_LIMIT`. The cubic terms of a pair are divided by √(1 + β |κ|) for each of its groups.
    kurtosis = (sum_y_rho3 @ std[..., None] ** 2)[..., 0] / np.maximum(std, _AT_REST)
    kurtosis *= -24 * C3 * lags.step[:, None]
    limiter = 1 / np.sqrt(1 + _LIMIT * np.abs(kurtosis))
    limited_std = (std * limiter)[..., None]

    damping, wave_force = _memory_force(groups, lags, y_rho2, limited_std)

    # The incoherent force has a cubic part with the correlation ρ³, and a quadratic one with ρ².
    cubic_force = sqrt(6) * C3 * limited_std * std[..., None] * groups.force
    spectrum = _force_spectrum(lags, rho3, cubic_force)
    if groups.quadratic.any():
        spectrum += _force_spectrum(lags, np.cbrt(rho3) ** 2, sqrt(2) * groups.quadratic)
    return ThirdOrderTerms(
        damping=damping,
        wave_force=wave_force,
        force_spectrum=spectrum,
        kurtosis=kurtosis * limiter**2,
    )


def _impulse_responses(groups: ElementGroups, lags: LagGrid, mobility: np.ndarray) -> np.ndarray:
    """Return the velocity (cases, groups, dofs, lags) of drag groups after an impulse on each DOF.

    `mobility` (cases, dofs, dofs, frequencies) is the platform velocity per unit of force.
    """
    cases, group_count, dofs = groups.motion.shape
    platform_velocity = lags.impulse(mobility.reshape(cases, dofs * dofs, -1))
    group_velocity = groups.motion @ platform_velocity.reshape(cases, dofs, -1)
    return group_velocity.reshape(cases, group_count, dofs, -1)


def _memory_force(
    groups: ElementGroups, lags: LagGrid, y_rho2: np.ndarray, std: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the damping and the wave force of the drag's memory kernel -18 c3² f σ σ' y ρ².

    The kernel gives the force of one group of drag elements per relative velocity of a second.
    f is `groups.force`, and σ and σ' are the `std` (cases, groups, 1) of their velocities. `y_rho2`
    (cases, groups, groups, lags) is their impulse response y times their squared correlation ρ².

    Returns
    -------
    damping : (cases, dofs, dofs, frequencies) complex array
        Due to the platform's part of the relative velocity.
    wave_force : (cases, dofs, headings, frequencies) complex array
        Due to the water's part, per metre of wave amplitude.
    """
    cases, count, dofs = groups.motion.shape
    # Sum f σ y ρ² over the first group, and transform it from time lags to frequencies.
    kernel = (std * groups.force).mT @ y_rho2.reshape(cases, count, -1)
    memory = lags.transform(kernel.reshape(cases, dofs * count, -1)).reshape(cases, dofs, count, -1)

    # Sum over the second group. The view as (Re, Im) pairs makes the product a real one.
    gain = _Real(-18 * C3**2) * std
    damping = ((gain * groups.motion).mT[:, None] @ memory.view(_Real)).view(_Complex)
    water = gain[..., None] * groups.water
    wave_force = (memory[:, :, :, None] * water[:, None]).sum(axis=2)
    return damping, wave_force


def _force_spectrum(lags: LagGrid, correlation: np.ndarray, force: np.ndarray) -> np.ndarray:
    """Return the one-sided cross spectra (cases, dofs, dofs, frequencies) of a sum of forces.

    Each group exerts its `force` F (cases, groups, dofs) times a signal of unit variance. The
    signals have the `correlation` r (cases, groups, groups, lags ≥ 0). The sum has the covariance
    R(t) = Fᵀ r(t) F and the spectrum 1/π ∫ R(t) e^{-iωt} dt.
    """
    cases, groups, dofs = force.shape
    scaled = force.mT * _Real(1 / sqrt(pi))
    left_product = scaled @ correlation.reshape(cases, groups, -1)
    covariance = scaled[:, None] @ left_product.reshape(cases, dofs, groups, -1)

    # R_ij(-t) = R_ji(t). The spectrum is Hermitian, so only its upper triangle is transformed.
    i, j = np.triu_indices(dofs)
    negative_lags = covariance[:, j, i, -2:0:-1]
    all_lags = np.concatenate([covariance[:, i, j], negative_lags], axis=-1)
    spectrum = np.empty((cases, dofs, dofs, len(lags.width)), _Complex)
    spectrum[:, i, j] = lags.transform(all_lags)
    spectrum[:, j, i] = spectrum[:, i, j].conj()
    return spectrum


def _kernels(
    covariance: np.ndarray, velocity: np.ndarray, force: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray, np.ndarray]:
    """Return y ρ² and ρ³, the factors of the third-order drag, for all pairs of element groups.

    ρ_kj(t) correlates the velocity of group k at the time t with that of group j at zero. y_kj(t)
    is the velocity of group k after an impulse of the force of group j.

    Parameters
    ----------
    covariance : (cases, pairs, lags) array
        Covariance functions of the pairs k ≤ j, row by row, with the negative lags at the end.
    velocity : (cases, groups, dofs, lags ≥ 0) array
        Velocity of each group after a unit impulse on each DOF of the platform.
    force : (cases, groups, dofs) array
        Force of each group on the platform per unit of |u| u.

    Returns
    -------
    std : (cases, groups) array
        Standard deviations of the velocities.
    y_rho2, rho3 : (cases, groups, groups, lags ≥ 0) array
        y ρ² and ρ³.
    sum_y_rho3 : (cases, groups, groups) array
        Sum of y ρ³ over the lags.
    """
    cases, groups, _, lags = velocity.shape
    diagonal = np.cumsum([0, *range(groups, 1, -1)])  # index of each pair (k, k)
    negative_lags = slice(None, lags - 2, -1)  # -1, -2, ...
    std = np.sqrt(np.maximum(covariance[:, diagonal, 0], 0.0))
    # A group at rest is correlated with none, not even with itself. A floor on σ σ' would reduce
    # its own ρ more than that with a moving group, and make the force spectra indefinite.
    moving_std = np.where(std > _AT_REST, std, np.inf)

    # One row k of ρ at a time stays in the processor's cache.
    rho = np.empty((cases, groups, lags), _Real)
    y_rho2, rho3 = np.empty((2, cases, groups, groups, lags), _Real)
    sum_y_rho3 = np.empty((cases, groups, groups), _Real)
    for k in range(groups):
        # For j < k only the pair (j, k) is given, and ρ_kj(t) = ρ_jk(-t).
        transposed = diagonal[:k] + np.arange(k, 0, -1)  # indices of the pairs (j, k)
        rho[:, :k, 0] = covariance[:, transposed, 0]
        rho[:, :k, 1:] = covariance[:, transposed, negative_lags]
        rho[:, k:] = covariance[:, diagonal[k] : diagonal[k] + groups - k, :lags]
        rho /= (moving_std[:, k, None] * moving_std)[..., None]

        rho2 = rho * rho
        np.matmul(force, velocity[:, k], out=y_rho2[:, k])  # y
        y_rho2[:, k] *= rho2
        sum_y_rho3[:, k] = np.einsum("sgt,sgt->sg", y_rho2[:, k], rho)
        np.multiply(rho2, rho, out=rho3[:, k])
    return std, y_rho2, rho3, sum_y_rho3


def _cross_spectra(groups: ElementGroups, rates: PlatformRates) -> np.ndarray:
    """Return the cross spectra of the relative velocities of drag groups, times the band widths.

    For groups k and j it is Σ u_k u_j* over the wave headings, plus T_k S T_jᵀ with their motions T
    and the cross spectra S of the platform velocities due to other inputs. The result
    (cases, pairs, frequencies) lists the pairs k ≤ j row by row.
    """
    velocity = _relative_in_waves(groups.motion, groups.water, rates)
    conjugate = velocity.conj()
    cases, count, headings, frequencies = velocity.shape

    group_with_platform = None  # T S
    if np.any(rates.non_wave_covariance):
        # A real matrix multiplies complex values faster through their view as (Re, Im) pairs.
        others = np.ascontiguousarray(rates.non_wave_covariance, _Complex).view(_Real)
        product = groups.motion @ others.reshape(cases, others.shape[1], -1)
        group_with_platform = product.reshape(cases, count, -1, 2 * frequencies)

    spectra = np.empty((cases, count * (count + 1) // 2, frequencies), _Complex)
    start = 0
    for k in range(count):
        row = spectra[:, start : start + count - k]  # a view, which is filled in place
        np.multiply(velocity[:, k, None, 0], conjugate[:, k:, 0], out=row)
        for heading in range(1, headings):
            row += velocity[:, k, None, heading] * conjugate[:, k:, heading]
        if group_with_platform is not None:
            row += (groups.motion[:, k:] @ group_with_platform[:, k]).view(_Complex)
        start += count - k
    return spectra


def relative_velocity(groups: ElementGroups, rates: PlatformRates) -> tuple[np.ndarray, np.ndarray]:
    """Return the velocity of the water relative to each group of drag elements [m/s].

    Returns
    -------
    velocity : (cases, groups, headings, frequencies) complex array
        The part due to the waves; its squared modulus is the variance in a band.
    std : (cases, groups) array
        The standard deviation due to all inputs.
    """
    velocity = _relative_in_waves(groups.motion, groups.water, rates)
    wave_variance = (np.abs(velocity) ** 2).sum(axis=(2, 3))
    platform_covariance = rates.non_wave_covariance.real.sum(axis=-1)
    other_variance = (groups.motion @ platform_covariance * groups.motion).sum(axis=-1)
    return velocity, np.sqrt(np.maximum(wave_variance + other_variance, _AT_REST**2))


def _relative_in_waves(motion: np.ndarray, water: np.ndarray, rates: PlatformRates) -> np.ndarray:
    """Return the velocity of the water minus that of the elements, in each band of the waves.

    `motion` (cases, elements, dofs) is per platform velocity. `water` is per metre of wave
    amplitude, and has the shape of the result: (cases, elements, headings, frequencies).
    """
    cases, dofs, headings, frequencies = rates.waves.shape
    platform = np.ascontiguousarray(rates.waves, _Complex)
    platform = platform.reshape(cases, dofs, headings * frequencies)
    # Both velocities are scaled so that their squared modulus is the variance in a frequency band.
    # The real `motion` multiplies the complex values faster through their view as (Re, Im) pairs.
    relative = water * rates.amplitude[:, None].astype(_Real, copy=False)
    relative -= (motion.astype(_Real) @ platform.view(_Real)).view(_Complex).reshape(relative.shape)
    return relative


def main_direction(covariance: np.ndarray) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return σ along the major axis of covariances (..., 2, 2), and that axis's cosine and sine."""
    c11, c22, c12 = covariance[..., 0, 0], covariance[..., 1, 1], covariance[..., 0, 1]
    std = np.sqrt((c11 + c22) / 2 + np.hypot((c11 - c22) / 2, c12))
    angle = major_angle(covariance)
    return std, np.cos(angle), np.sin(angle)


def _correlations(
    elements: DragElements,
    cos: np.ndarray,
    sin: np.ndarray,
    motion: np.ndarray,
    rates: PlatformRates,
) -> np.ndarray:
    """Return the correlation matrix (cases, elements, elements) of the relative velocities.

    Each velocity is taken along the direction in which it is largest, whose angle has the `cos` and
    `sin` (cases, elements). `motion` (cases, elements, dofs) is the element's velocity along it per
    platform velocity. The result only serves to group the elements, so a few frequencies suffice.
    """
    rates = rates.every(_THIN)
    # The water velocities alternate between the two directions of drag of each element.
    resisted = elements.water_along(_THIN)
    water = (
        cos.astype(_Real)[..., None, None] * resisted[:, ::2]
        + sin.astype(_Real)[..., None, None] * resisted[:, 1::2]
    )
    velocity = _relative_in_waves(motion, water.astype(_Complex, copy=False), rates)

    # Σ Re(u u'*) over the bands is a real dot product of (Re, Im) pairs.
    real_pairs = velocity.reshape(*cos.shape, -1).view(_Real)
    covariance = real_pairs @ real_pairs.mT
    if np.any(rates.non_wave_covariance):  # the motion due to wind and other inputs
        covariance += motion @ rates.non_wave_covariance.sum(axis=-1).real @ motion.mT
    std = np.sqrt(np.maximum(np.diagonal(covariance, axis1=1, axis2=2), _TINY))
    return covariance / std[:, :, None] / std[:, None]


def _group_weights(
    factor: np.ndarray, std: np.ndarray, correlation: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Cluster the drag elements by the `correlation` (cases, elements, elements) of their velocity.

    The elements have the drag `factor` K and the velocity's `std` σ, both (cases, elements). Each
    group grows around one element, its seed. The error of the grouping is largest for surge in
    steep, short seas, where the third-order force causes most of the motion.

    Returns
    -------
    weights : (cases, groups, elements) array
        ±K σ / Σ K σ within a group, with the sign of the correlation with the group's seed.
    group_factor : (cases, groups) array
        (Σ K σ)² / Σ K σ², which keeps the drag of fully correlated elements.
    """
    case_index = np.arange(len(std))
    group_count = min(_GROUPS, std.shape[1])
    drag = factor * std**2
    damping = factor * std

    # The next seed is the element with the most drag that the seeds before it do not represent.
    # Every element joins the seed with which it correlates best.
    best_correlation = np.full(std.shape, -1.0)
    group = np.zeros(std.shape, int)
    sign = np.ones(std.shape)
    for k in range(group_count):
        seed = (drag * (1 - best_correlation)).argmax(axis=1)
        with_seed = correlation[case_index, seed]
        joins = np.abs(with_seed) > best_correlation
        group[joins] = k
        sign[joins] = np.sign(with_seed[joins])
        best_correlation = np.maximum(best_correlation, np.abs(with_seed))

    in_group = group[:, None] == np.arange(group_count)[:, None]
    group_damping = in_group @ damping[..., None]
    group_drag = in_group @ drag[..., None]
    weights = in_group * (sign * damping)[:, None] / np.maximum(group_damping, _TINY)
    return weights, (group_damping**2 / np.maximum(group_drag, _TINY))[..., 0]


def _lag_step(rates: PlatformRates, motion: np.ndarray, in_waves: np.ndarray) -> np.ndarray:
    """Return the time step (cases,) [s] that resolves the relative velocities of all groups.

    Each group of drag elements has a velocity `motion` (cases, groups, dofs) per platform velocity,
    and the relative velocity `in_waves` (cases, groups, headings, frequencies). The step puts the
    Nyquist frequency at `_HIGHEST` times the frequency below which these velocities have the
    fraction `_ENERGY` of their variance.
    """
    variance = (in_waves.real**2 + in_waves.imag**2).sum(axis=2)  # of each group in each band
    if np.any(rates.non_wave_covariance):  # add T C Tᵀ, with the motion T and that covariance C
        dof_pairs = (motion[..., None] * motion[:, :, None]).reshape(*motion.shape[:2], -1)
        variance += dof_pairs @ rates.non_wave_covariance.real.reshape(
            len(dof_pairs), -1, len(rates.omega)
        )

    # The envelope of the normalised spectra lets every group count, however little it moves.
    variance /= np.maximum(variance.sum(axis=-1, keepdims=True), _TINY)
    cumulative = np.cumsum(variance.max(axis=1), axis=-1)
    highest_band = (cumulative < _ENERGY * cumulative[:, -1:]).sum(axis=-1)
    nyquist_frequency = _HIGHEST * rates.omega[highest_band]
    return np.pi / nyquist_frequency
