"""Repair of hydrodynamic coefficients that are wrong at single frequencies.

Values are replaced only if they are missing or violate a property of potential flow: passivity
(negative damping), reciprocity (asymmetry) or causality (a spike without the flanks of a
resonance). Faults that extend over many frequencies are left to the checks.

Theory: docs/reference/formats.md#repairs
"""

from __future__ import annotations

import numpy as np
import scipy

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.hydro.coefficients import Note
from fowtio_model.hydro.scales import largest_of_kind

NEGATIVE_DAMPING = 0.03  # of the peak; panels and rounding leave up to 0.01 in published data
ASYMMETRY = 0.1  # of the diagonal; published data are symmetric within 0.03
SPIKE_HEIGHT = 0.25  # of the variation of a coefficient over all frequencies
SPIKE_ISOLATION = 20.0  # a resonance reaches it at a half width of a tenth of the frequency step
MIN_FREQUENCIES = 8  # fewer do not tell a spike from the curve
_NEGLIGIBLE = 1e-3  # of the largest translation or rotation: yaw of a body of revolution
_LISTED = 6  # frequencies or entries in a note


class Tables:
    """Coefficients during their repair; NaN marks a value to replace.

    Attributes
    ----------
    omega : (frequencies,) array
        Ascending [rad/s].
    added_mass, damping : (frequencies, dofs, dofs) array
    excitation : (frequencies, headings, dofs) array
        There may be no headings.
    """

    def __init__(
        self, omega: np.ndarray, added_mass: np.ndarray, damping: np.ndarray, excitation: np.ndarray
    ) -> None:
        self.omega = omega
        self.added_mass = added_mass
        self.damping = damping
        self.excitation = excitation
        self.notes: list[Note] = []

    @property
    def by_name(self) -> dict[str, np.ndarray]:
        """The three tables, by their names in messages."""
        names = ("added mass", "radiation damping", "excitation")
        return dict(zip(names, (self.added_mass, self.damping, self.excitation), strict=True))


def repair(tables: Tables, *, outliers: bool = True) -> None:
    """Repair tables of hydrodynamic coefficients in place, and record each repair in their notes.

    Missing values (NaN) are always replaced. With `outliers`, so are zeros, negative damping,
    asymmetry and spikes that occur at single frequencies.

    Raises
    ------
    ValueError
        Values are missing at half of the frequencies or more.
    """
    gaps = _nan_fraction(tables) > 0
    if 2 * gaps.sum() >= len(gaps):
        raise ValueError(f"missing values or NaN at {gaps.sum()} of {len(gaps)} frequencies")
    _fill_nans(tables, f"values are missing or not finite ({_nan_entries(tables)})")
    if outliers and len(tables.omega) > 2:
        _repair_zeros(tables)
        _repair_negative_damping(tables)
        _repair_asymmetry(tables)
        if len(tables.omega) >= MIN_FREQUENCIES:
            _repair_spikes(tables)


def magnitude(values: np.ndarray) -> np.ndarray:
    """Return the largest modulus (dofs,) of values (frequencies, dofs) without single spikes.

    It has a floor, so that the numerical noise of a motion without forces is negligible.
    """
    size = scipy.ndimage.median_filter(np.abs(values), size=(3, 1), mode="mirror").max(axis=0)
    return np.maximum(size, _NEGLIGIBLE * largest_of_kind(size) + 1e-100)


def _diagonal(matrices: np.ndarray) -> np.ndarray:
    return np.einsum("nii->ni", matrices)


def _nan_fraction(tables: Tables) -> np.ndarray:
    """Return the largest fraction (frequencies,) of a table that is marked at each frequency."""
    return np.max([np.isnan(v).mean(axis=(1, 2)) for v in tables.by_name.values() if v.size], 0)


def _listing(items: list[str]) -> str:
    more = f" and {len(items) - _LISTED} more" if len(items) > _LISTED else ""
    return ", ".join(items[:_LISTED]) + more


def _dof_names(chosen: np.ndarray) -> str:
    return ", ".join(dict.fromkeys(PLATFORM_DOFS[k % 6] for k in np.flatnonzero(chosen)))


def _entries(chosen: np.ndarray) -> str:
    return _listing([f"({i + 1},{j + 1})" for i, j in np.argwhere(chosen)])


def _nan_entries(tables: Tables) -> str:
    """Name the entries with a NaN, as in "added mass (1,5); excitation in heave"."""
    parts = []
    for name, values in tables.by_name.items():
        has_nan = np.isnan(values).any(axis=0)  # at any frequency
        if not has_nan.any():
            continue
        if has_nan.all():
            parts.append(name)
        elif name == "excitation":
            parts.append(f"{name} in {_dof_names(has_nan.any(axis=0))}")
        else:
            parts.append(f"{name} {_entries(has_nan)}")
    return "; ".join(parts)


def _note(tables: Tables, at: np.ndarray, text: str) -> None:
    """Add a note on the frequencies of a mask (frequencies,), if there are any."""
    if len(omega := tables.omega[at]):
        period = f" (period {2 * np.pi / omega[0]:.4g} s)" if len(omega) == 1 else ""
        text = f"at {_listing([f'{w:.4g}' for w in omega])} rad/s{period}, {text}"
        tables.notes.append(Note(text, float(omega[0])))


def _fill_nans(tables: Tables, fault: str) -> None:
    """Interpolate the NaNs of the tables in place, and add a note that names the `fault`.

    A frequency is sound if it has no NaN. Any other is interpolated if it lies between sound ones
    and at most half of each table is NaN there; otherwise it is removed. The interpolation is
    monotonic between data, so it keeps the damping positive.
    """
    nan_fraction = _nan_fraction(tables)
    sound = nan_fraction == 0
    has_sound_below = np.maximum.accumulate(sound)
    has_sound_above = np.maximum.accumulate(sound[::-1])[::-1]
    usable = has_sound_below & has_sound_above & (nan_fraction <= 0.5)
    to_fill = usable & ~sound
    _note(tables, ~usable, f"{fault}; the data there are left out")
    _note(tables, to_fill, f"{fault}; they are interpolated from the neighbouring frequencies")

    for values in tables.by_name.values():
        missing = np.isnan(values) & to_fill[:, None, None]
        if missing.any():
            # PCHIP takes real numbers, so complex ones pass as (Re, Im) pairs.
            real_values = np.ascontiguousarray(values[sound]).view(float)
            with np.errstate(over="ignore"):  # the reciprocal slopes of numerical noise
                curve = scipy.interpolate.PchipInterpolator(tables.omega[sound], real_values)(
                    tables.omega
                )
            values[missing] = curve.view(values.dtype)[missing]

    for name in ("omega", "added_mass", "damping", "excitation"):
        setattr(tables, name, getattr(tables, name)[usable])


def _repair_zeros(tables: Tables) -> None:
    """Omit a frequency at which a failed solution has left a whole table at zero."""
    for values in (tables.added_mass, tables.excitation):
        nonzero = np.asarray(values.any(axis=(1, 2)))
        isolated_zero = nonzero[:-2] & ~nonzero[1:-1] & nonzero[2:]
        values[1:-1][isolated_zero] = np.nan
    _fill_nans(tables, f"all values are zero ({_nan_entries(tables)})")


def _repair_negative_damping(tables: Tables) -> None:
    """Interpolate the matrix entries of a DOF with negative damping at one or two frequencies."""
    diagonal = _diagonal(tables.damping)
    negative = diagonal < -NEGATIVE_DAMPING * magnitude(diagonal)
    negative &= ~scipy.ndimage.binary_opening(
        negative, np.ones((3, 1))
    )  # drops runs of three or more
    if 2 * negative.any(axis=1).sum() >= len(diagonal):
        return  # too few sound frequencies would remain

    marked = negative[:, :, None] | negative[:, None, :]  # the row and the column of that DOF
    tables.added_mass[marked] = tables.damping[marked] = np.nan
    motions = _dof_names(negative.any(axis=0))
    fault = f"the radiation damping in {motions} is negative, as at an irregular frequency"
    _fill_nans(tables, f"{fault}, so its added mass and damping are invalid")


def _repair_asymmetry(tables: Tables) -> None:
    """Replace an entry by its transpose if the two disagree at one frequency only."""

    def mean_of_neighbours(matrices: np.ndarray) -> np.ndarray:
        padded = np.pad(matrices, [(1, 1), (0, 0), (0, 0)], mode="reflect")
        return (padded[2:] + padded[:-2]) / 2

    for name in ("added mass", "radiation damping"):
        values = tables.by_name[name]
        # Entry (i, j) is measured against √(d_i d_j), where d is the peak of the diagonal over all
        # frequencies without spikes (`magnitude`), or the local value if that is larger.
        scale = np.sqrt(np.maximum(magnitude(_diagonal(values)), np.abs(_diagonal(values))))
        asymmetry = np.abs(values - values.mT) / (scale[:, :, None] * scale[:, None, :])
        stands_out = asymmetry > ASYMMETRY + 5 * mean_of_neighbours(asymmetry)

        # Of the two entries, the wrong one departs more from the neighbouring frequencies.
        departure = np.abs(values - mean_of_neighbours(values))
        wrong = stands_out & (departure > departure.mT)
        values[wrong] = values.mT[wrong]
        text = f"the {name} is not symmetric; {_entries(wrong.any(axis=0))} takes the value"
        _note(tables, wrong.any(axis=(1, 2)), f"{text} of the transposed entry")


def _neighbours(count: int, side: int) -> np.ndarray:
    """Return the 2 * side indices nearest to each of `count` indices, without itself."""
    itself = np.arange(count)[:, None]
    window = np.clip(itself - side, 0, count - 2 * side - 1) + np.arange(2 * side)
    return window + (window >= itself)


def _departure(omega: np.ndarray, values: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Measure how far values (frequencies, rows, columns) depart from a smooth curve.

    Returns
    -------
    departure : array
        Distance of each value from the line through its two nearest neighbours in frequency.
    explained : array
        The distance that the curvature among its four nearest neighbours would cause.
    """
    x = omega[:, None, None]

    def curvature(a: np.ndarray, b: np.ndarray, c: np.ndarray) -> np.ndarray:
        """Return the modulus of the second divided difference at three arrays of indices."""
        first_slope = (values[b] - values[a]) / (x[b] - x[a])
        second_slope = (values[c] - values[b]) / (x[c] - x[b])
        return np.abs((second_slope - first_slope) / (x[c] - x[a]))

    # The line through a and b has the error f[a, b, x] (x - x_a) (x - x_b).
    a, b = _neighbours(len(x), side=1).T
    error_per_curvature = np.abs((x - x[a]) * (x - x[b]))
    with_value = curvature(a, b, np.arange(len(x)))
    first, second, third, fourth = _neighbours(len(x), side=2).T
    without_value = np.maximum(curvature(first, second, third), curvature(second, third, fourth))
    return with_value * error_per_curvature, without_value * error_per_curvature


def _repair_spikes(tables: Tables) -> None:
    """Interpolate the spikes in the tables in place, unless they are a physical resonance.

    A spike departs from the line through its neighbours by much of its coefficient's variation over
    all frequencies (it is `high`), and by far more than the curvature of the neighbours explains.
    """
    omega = tables.omega
    force = tables.excitation
    threshold = np.full((len(omega), 1, 1), SPIKE_HEIGHT)
    threshold[[0, -1]] = 2.0  # at the ends, the curve is extrapolated

    # Added mass and damping are tested together, as A - i B / ω.
    complex_mass = tables.added_mass - 1j * tables.damping / omega[:, None, None]
    diagonal = _diagonal(complex_mass)
    variation = _variation_over_frequencies(diagonal)
    departure, explained = _departure(omega, complex_mass)
    high = departure > threshold * np.sqrt(np.outer(variation, variation))
    spike = high & (departure > SPIKE_ISOLATION * explained)

    # Nothing is replaced at a frequency with a resonance, whether the grid resolves it or not.
    narrow_resonance = np.zeros(len(omega), dtype=bool)
    for k, dof in np.argwhere(_diagonal(spike)):
        narrow_resonance[k] |= _is_resonance(omega, diagonal[:, dof], force[..., dof], k)
    text = "a resonance is narrower than the frequency step; it is kept, but needs more frequencies"
    _note(tables, narrow_resonance, text)
    resolved_resonance = _diagonal(high).any(axis=1) & ~_diagonal(spike).any(axis=1)
    off_resonance = ~(narrow_resonance | resolved_resonance)[:, None, None]
    to_replace = spike & off_resonance
    tables.added_mass[to_replace] = tables.damping[to_replace] = np.nan  # `_fill_nans` fills them

    if force.size:
        force[_excitation_spikes(omega, force, threshold) & off_resonance] = np.nan
    _fill_nans(tables, f"values form a spike that is not a resonance ({_nan_entries(tables)})")


def _variation_over_frequencies(values: np.ndarray) -> np.ndarray:
    """Return how far (dofs,) values (frequencies, dofs) depart from their median real part.

    Single spikes are ignored. A part of the values' size is added as a floor for constant ones.
    """
    return magnitude(values - np.median(values.real, axis=0)) + 0.05 * magnitude(values)


def _excitation_spikes(omega: np.ndarray, force: np.ndarray, threshold: np.ndarray) -> np.ndarray:
    """Return a mask of the spikes in the excitation `force` (frequencies, headings, dofs).

    A spike departs from the line through its neighbours by more than `threshold` times the largest
    force in its DOF, and by far more than the curvature at any heading explains.
    """
    departure, explained = _departure(omega, force)
    high = departure > threshold * magnitude(np.abs(force).max(axis=1))
    isolated = departure > SPIKE_ISOLATION * explained.max(axis=1, keepdims=True)
    return high & isolated


def _is_resonance(omega: np.ndarray, complex_mass: np.ndarray, force: np.ndarray, k: int) -> bool:
    """Return whether a spike at `omega[k]` in one DOF is a physical resonance rather than an error.

    `complex_mass` (frequencies,) is A - i B / ω, with that DOF's added mass A and damping B.
    A resonance adds r / (ω₀ - ω + i γ) with r > 0. It is recognised by these flanks in the added
    mass, or by a peak of the excitation (frequencies, headings) that satisfies Haskind's relation.

    Source: McIver (2005).
    """
    damping = -complex_mass.imag
    return _is_haskind_peak(damping, force, k) or _has_flanks_of_pole(omega, complex_mass, k)


def _is_haskind_peak(damping: np.ndarray, force: np.ndarray, k: int) -> bool:
    """Return whether the damping (frequencies,) has a peak at index k that the excitation confirms.

    By Haskind's relation, the damping and the squared excitation `force` (frequencies, headings)
    exceed their neighbours by the same factor.
    """
    near = _neighbours(len(damping), side=1)[k]
    force_squared = (np.abs(force) ** 2).sum(axis=1)
    damping_nearby = damping[near].mean()
    is_peak = damping[k] > 3 * damping_nearby
    # The two factors are compared by cross-multiplication.
    implied = force_squared[k] * damping_nearby
    actual = damping[k] * force_squared[near].mean()
    return bool(is_peak and actual / 1.5 < implied < 1.5 * actual)


def _has_flanks_of_pole(omega: np.ndarray, complex_mass: np.ndarray, k: int) -> bool:
    """Return whether the added mass A varies as r / (ω₀ - ω) with r > 0 around ω₀ = `omega[k]`.

    `complex_mass` (frequencies,) is A - i B / ω. At six neighbours of ω₀, this pole plus a parabola
    must fit A better than a cubic does, which has as many coefficients.
    """
    near = _neighbours(len(omega), side=1)[k]
    flanks = _neighbours(len(omega), side=3)[k]
    x = (omega[flanks] - omega[k]) / np.abs(omega[near] - omega[k]).mean()
    added_mass = complex_mass.real[flanks]
    pole_and_parabola = np.column_stack([-1 / x, np.vander(x, 3)])
    coefficients, pole_misfit, *_ = np.linalg.lstsq(pole_and_parabola, added_mass, rcond=None)
    _, cubic_misfit, *_ = np.linalg.lstsq(np.vander(x, 4), added_mass, rcond=None)
    residue = coefficients[0]  # r, the factor of the pole -1 / x
    height = abs(complex_mass[k] - complex_mass[near].mean())
    return bool(residue > 1e-3 * height and pole_misfit.sum() < 0.5 * cubic_misfit.sum())
