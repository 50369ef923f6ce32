"""Repair of hydrodynamic coefficients that are wrong at single frequencies.

Values are replaced only if they are missing or violate a property of potential flow: passivity
(negative damping), reciprocity (asymmetry) or causality (a spike without the flanks of a
resonance). Faults that extend over many frequencies are left to the checks.
"""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray
from scipy.interpolate import PchipInterpolator
from scipy.ndimage import binary_opening, median_filter

from model.conventions import PLATFORM_DOFS
from model.hydro.coefficients import Note
from model.hydro.scales import largest_of_kind

NEGATIVE_DAMPING = 0.03  # of the peak; panels and rounding leave up to 0.01 in published data
ASYMMETRY = 0.1  # of the diagonal; published data are symmetric within 0.03
SPIKE_HEIGHT = 0.25  # of the variation of a coefficient over all frequencies
SPIKE_ISOLATION = 20.0  # a resonance reaches it at a half width of a tenth of the frequency step
MIN_FREQUENCIES = 8  # fewer do not tell a spike from the curve
_NEGLIGIBLE = 1e-3  # of the largest translation or rotation: yaw of a body of revolution
_LISTED = 6  # frequencies or entries in a note


class Tables:
    """Coefficients of d motions during their repair; NaN marks a value to replace.

    Attributes
    ----------
    omega : (n,) array
        Ascending [rad/s].
    added_mass, damping : (n, d, d) array
    excitation : (n, m, d) array
        At m headings, which may be none.
    """

    def __init__(self, omega: NDArray, added_mass: NDArray, damping: NDArray, excitation: NDArray):
        self.omega, self.added_mass, self.damping = omega, added_mass, damping
        self.excitation = excitation
        self.notes: list[Note] = []

    @property
    def by_name(self) -> dict[str, NDArray]:
        """The three tables, by their names in messages."""
        names = ("added mass", "radiation damping", "excitation")
        return dict(zip(names, (self.added_mass, self.damping, self.excitation), strict=True))


def repair(tables: Tables, *, outliers: bool = True) -> None:
    """Replace missing values in place and, with `outliers`, the unphysical ones.

    Raises
    ------
    ValueError
        Values are missing at half of the frequencies or more.
    """
    gaps = _gaps(tables) > 0
    if 2 * gaps.sum() >= len(gaps):
        raise ValueError(f"missing values or NaN at {gaps.sum()} of {len(gaps)} frequencies")
    _fill(tables, f"values are missing or not finite ({_marked(tables)})")
    if outliers and len(tables.omega) > 2:
        _zeros(tables)
        _negative_damping(tables)
        _asymmetry(tables)
        if len(tables.omega) >= MIN_FREQUENCIES:
            _spikes(tables)


def magnitude(values: NDArray) -> NDArray:
    """Return the largest modulus (d,) of values (n, d) without single spikes.

    It has a floor, so that the numerical noise of a motion without forces is negligible.
    """
    size = median_filter(np.abs(values), (3, 1), mode="mirror").max(axis=0)
    return np.maximum(size, _NEGLIGIBLE * largest_of_kind(size) + 1e-100)


def _diagonal(matrices: NDArray) -> NDArray:
    return np.einsum("nii->ni", matrices)


def _gaps(tables: Tables) -> NDArray:
    """Return the largest fraction (n,) of a table that is marked at each frequency."""
    return np.max([np.isnan(v).mean(axis=(1, 2)) for v in tables.by_name.values() if v.size], 0)


def _listing(items: list[str]) -> str:
    more = f" and {len(items) - _LISTED} more" if len(items) > _LISTED else ""
    return ", ".join(items[:_LISTED]) + more


def _motions(chosen: NDArray) -> str:
    return ", ".join(dict.fromkeys(PLATFORM_DOFS[k % 6] for k in np.flatnonzero(chosen)))


def _entries(chosen: NDArray) -> str:
    return _listing([f"({i + 1},{j + 1})" for i, j in np.argwhere(chosen)])


def _marked(tables: Tables) -> str:
    """Name the entries that are marked."""
    parts = []
    for name, values in tables.by_name.items():
        if (marked := np.isnan(values).any(axis=0)).any():
            where = f"in {_motions(marked.any(0))}" if name == "excitation" else _entries(marked)
            parts.append(name if marked.all() else f"{name} {where}")
    return "; ".join(parts)


def _note(tables: Tables, at: NDArray, text: str) -> None:
    """Add a note on the frequencies of a mask (n,), if there are any."""
    if len(omega := tables.omega[at]):
        period = f" (period {2 * np.pi / omega[0]:.4g} s)" if len(omega) == 1 else ""
        text = f"at {_listing([f'{w:.4g}' for w in omega])} rad/s{period}, {text}"
        tables.notes.append(Note(text, float(omega[0])))


def _fill(tables: Tables, fault: str) -> None:
    """Interpolate the marked values, or omit their frequency if it is at an end or mostly marked.

    The interpolation is monotonic between data, so it keeps the damping positive.
    """
    gaps = _gaps(tables)
    sound = gaps == 0
    inside = np.maximum.accumulate(sound) & np.maximum.accumulate(sound[::-1])[::-1]
    kept = inside & (gaps <= 0.5)
    filled = kept & ~sound
    _note(tables, ~kept, f"{fault}; the data there are left out")
    _note(tables, filled, f"{fault}; they are interpolated from the neighbouring frequencies")
    for values in tables.by_name.values():
        marked = np.isnan(values) & filled[:, None, None]
        if marked.any():
            parts = np.ascontiguousarray(values[sound]).view(float)
            with np.errstate(over="ignore"):  # the reciprocal slopes of numerical noise
                curve = PchipInterpolator(tables.omega[sound], parts)(tables.omega)
            values[marked] = curve.view(values.dtype)[marked]
    for name in ("omega", "added_mass", "damping", "excitation"):
        setattr(tables, name, getattr(tables, name)[kept])


def _zeros(tables: Tables) -> None:
    """Omit a frequency at which a failed solution has left a whole table at zero."""
    for values in (tables.added_mass, tables.excitation):
        given = np.asarray(values.any(axis=(1, 2)))
        values[1:-1][given[:-2] & ~given[1:-1] & given[2:]] = np.nan
    _fill(tables, f"all values are zero ({_marked(tables)})")


def _negative_damping(tables: Tables) -> None:
    """Replace the matrices of a motion whose damping is negative at one or two frequencies."""
    diagonal = _diagonal(tables.damping)
    negative = diagonal < -NEGATIVE_DAMPING * magnitude(diagonal)
    negative &= ~binary_opening(negative, np.ones((3, 1)))
    if 2 * negative.any(axis=1).sum() >= len(diagonal):
        return
    marked = negative[:, :, None] | negative[:, None, :]
    tables.added_mass[marked] = tables.damping[marked] = np.nan
    motions = _motions(negative.any(axis=0))
    fault = f"the radiation damping in {motions} is negative, as at an irregular frequency"
    _fill(tables, f"{fault}, so its added mass and damping are invalid")


def _asymmetry(tables: Tables) -> None:
    """Replace an entry by its transpose if the two disagree at one frequency only."""
    for name in ("added mass", "radiation damping"):
        values = tables.by_name[name]
        size = np.sqrt(np.maximum(magnitude(_diagonal(values)), np.abs(_diagonal(values))))
        transposed = values.mT
        error = np.abs(values - transposed) / (size[:, :, None] * size[:, None, :])
        beside = np.pad([error, values], [(0, 0), (1, 1), (0, 0), (0, 0)], mode="reflect")
        usual_error, usual = (beside[:, 2:] + beside[:, :-2]) / 2
        change = np.abs(values - usual)
        wrong = (error > ASYMMETRY + 5 * usual_error) & (change > change.mT)
        values[wrong] = transposed[wrong]
        text = f"the {name} is not symmetric; {_entries(wrong.any(axis=0))} takes the value"
        _note(tables, wrong.any(axis=(1, 2)), f"{text} of the transposed entry")


def _neighbours(count: int, side: int) -> NDArray:
    """Return the 2 * side indices nearest to each of `count` indices, without itself."""
    itself = np.arange(count)[:, None]
    window = np.clip(itself - side, 0, count - 2 * side - 1) + np.arange(2 * side)
    return window + (window >= itself)


def _departure(omega: NDArray, values: NDArray) -> tuple[NDArray, NDArray]:
    """Return the distance of values (n, p, q) from the line through their two neighbours.

    The second result is the distance that the curvature among four neighbours explains.
    """
    x = omega[:, None, None]

    def curvature(a: NDArray, b: NDArray, c: NDArray) -> NDArray:
        slopes = [(values[j] - values[i]) / (x[j] - x[i]) for i, j in ((a, b), (b, c))]
        return np.abs((slopes[1] - slopes[0]) / (x[c] - x[a]))

    (a, b), wide = _neighbours(len(x), 1).T, _neighbours(len(x), 2).T
    reach = np.abs((x - x[a]) * (x - x[b]))
    explained = np.maximum(curvature(*wide[:3]), curvature(*wide[1:]))
    return curvature(a, b, np.arange(len(x))) * reach, explained * reach


def _spikes(tables: Tables) -> None:
    """Replace single values that depart from a smooth curve, unless they are a resonance."""
    omega, force = tables.omega, tables.excitation
    impedance = tables.added_mass - 1j * tables.damping / omega[:, None, None]
    diagonal = _diagonal(impedance)
    size = magnitude(diagonal - np.median(diagonal.real, axis=0)) + 0.05 * magnitude(diagonal)
    height = np.full((len(omega), 1, 1), SPIKE_HEIGHT)
    height[[0, -1]] = 2.0  # the line is extrapolated
    departure, explained = _departure(omega, impedance)
    high = departure > height * np.sqrt(np.outer(size, size))
    spike = high & (departure > SPIKE_ISOLATION * explained)
    narrow = np.zeros(len(omega), dtype=bool)
    for k, motion in np.argwhere(_diagonal(spike)):
        narrow[k] |= _is_resonance(omega, diagonal[:, motion], force[..., motion], k)
    text = "a resonance is narrower than the frequency step; it is kept, but needs more frequencies"
    _note(tables, narrow, text)
    resolved = _diagonal(high).any(axis=1) & ~_diagonal(spike).any(axis=1)
    suspect = ~(narrow | resolved)[:, None, None]
    tables.added_mass[spike & suspect] = tables.damping[spike & suspect] = np.nan
    if force.size:
        departure, explained = _departure(omega, force)
        high = departure > height * magnitude(np.abs(force).max(axis=1))
        isolated = departure > SPIKE_ISOLATION * explained.max(axis=1, keepdims=True)
        force[high & isolated & suspect] = np.nan
    _fill(tables, f"values form a spike that is not a resonance ({_marked(tables)})")


def _is_resonance(omega: NDArray, impedance: NDArray, force: NDArray, k: int) -> bool:
    """Return whether a spike of A - i B / ω (n,) at the index k is physical.

    A resonance adds r / (ω₀ - ω + i γ) with r > 0 (McIver, "Complex resonances in the water-wave
    problem for a floating structure", J. Fluid Mech. 536, 2005). It is recognised by these flanks
    in the added mass, or by a peak of the excitation (n, m) that satisfies Haskind's relation.
    """
    near = _neighbours(len(omega), 1)[k]
    damping, power = -impedance.imag, (np.abs(force) ** 2).sum(axis=1)
    usual = damping[near].mean()
    implied, given = power[k] * usual, damping[k] * power[near].mean()
    if damping[k] > 3 * usual and given / 1.5 < implied < 1.5 * given:
        return True
    wide = _neighbours(len(omega), 3)[k]
    x = (omega[wide] - omega[k]) / np.abs(omega[near] - omega[k]).mean()
    basis = np.column_stack([-1 / x, np.vander(x, 3)])
    (flank, *_), with_pole, *_ = np.linalg.lstsq(basis, impedance.real[wide], rcond=None)
    without = np.linalg.lstsq(np.vander(x, 4), impedance.real[wide], rcond=None)[1]
    height = abs(impedance[k] - impedance[near].mean())
    return bool(flank > 1e-3 * height and with_pole.sum() < 0.5 * without.sum())
