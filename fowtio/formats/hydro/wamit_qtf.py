"""WAMIT's mean drift (.7, .8, .9) and second-order forces (.10 to .12, d and s), non-dimensional.

Source of the formats: WAMIT User Manual v7, chapters 5 and 11. Forces are divided by ρ g ULEN^k
(k = 1 forces, 2 moments) and the amplitude squared, e^{+iωt}.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.atomic import write_file
from fowtio.errors import FormatError
from fowtio.formats.format import Format, span
from fowtio.formats.hydro.wamit import as_period, check_polar, recogniser, wamit_table
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.qtf import QTF

_NEGLIGIBLE = 1e-4  # of the largest force or moment: what is below is zero by symmetry


@dataclass(frozen=True, eq=False, kw_only=True)
class WamitDrift:
    """Mean drift forces of a .7 (control surface), .8 (momentum) or .9 (pressure) file.

    Attributes
    ----------
    period : (n,) array
        [s]
    headings : (p, 2) array
        Of the two waves [deg].
    modes : tuple of int
        As numbered in the file.
    force : (p, n, k) array
        Complex.
    """

    period: np.ndarray
    headings: np.ndarray
    modes: tuple[int, ...]
    force: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class WamitSecondOrder:
    """Quadratic transfer functions of a .10d to .12d (difference) or .10s to .12s (sum) file.

    Attributes
    ----------
    kind : str
        "difference" or "sum".
    period : (n,) array
        [s]
    headings : (p, 2) array
        Of the two waves [deg].
    modes : tuple of int
        As numbered in the file.
    force : (p, n, n, k) array
        Complex; NaN where the file has neither the element nor its mirror. With the headings
        exchanged `force[j, i]` is the conjugate of `force[i, j]` for a difference and equal to it
        for a sum.
    """

    kind: str
    period: np.ndarray
    headings: np.ndarray
    modes: tuple[int, ...]
    force: np.ndarray


def read_wamit_drift(path: str | Path, *, frequency: str = "period") -> WamitDrift:
    """Return the mean drift forces of a .7, .8 or .9 file.

    Parameters
    ----------
    frequency : str
        First column: "period" [s] or "omega" [rad/s].

    Raises
    ------
    FormatError
        A row is faulty, repeated or missing, or modulus and phase contradict the complex number.
    """
    table, lines = wamit_table(
        path,
        (8,),
        "a drift row: period, heading, heading, i, modulus, phase, real, imaginary",
        gaps=False,
    )
    period, period_index = np.unique(as_period(path, table[:, 0], frequency), return_inverse=True)
    headings, heading_index = np.unique(table[:, 1:3], axis=0, return_inverse=True)
    modes, mode_index = _modes(path, table[:, 3], lines)
    # Modulus and phase must agree with the real and imaginary parts.
    check_polar(path, table[:, 4:], np.zeros(len(table), dtype=int), lines)
    force = _scatter(
        path,
        (len(headings), len(period), len(modes)),
        (heading_index.ravel(), period_index, mode_index),
        table,
    )
    _check_complete(path, force, "period, pair of headings and mode")
    return WamitDrift(period=period, headings=headings, modes=modes, force=force)


def read_wamit_second_order(path: str | Path, *, frequency: str = "period") -> WamitSecondOrder:
    """Return the second-order forces of a file whose suffix ends in d (difference) or s (sum).

    Parameters
    ----------
    frequency : str
        First two columns: "period" [s] or "omega" [rad/s].

    Raises
    ------
    FormatError
        The suffix is another, a row is faulty or repeated, or modulus and phase contradict the
        complex number.
    """
    kind = {"d": "difference", "s": "sum"}.get(Path(path).suffix.lower()[-1:])
    if kind is None:
        raise FormatError(
            path,
            expected="a name that ends in .12d (difference) or .12s (sum)",
            found=Path(path).name,
        )
    table, lines = wamit_table(
        path,
        (9,),
        "a .12 row: period, period, heading, heading, i, modulus, phase, real, imaginary",
        gaps=False,
    )

    period, period_indices = np.unique(
        as_period(path, table[:, :2], frequency), return_inverse=True
    )
    headings, heading_index = np.unique(table[:, 2:4], axis=0, return_inverse=True)
    modes, mode_index = _modes(path, table[:, 4], lines)
    # Modulus and phase must agree with the real and imaginary parts.
    check_polar(path, table[:, 5:], np.zeros(len(table), dtype=int), lines)
    i, j = period_indices.reshape(-1, 2).T
    force = _scatter(
        path,
        (len(headings), len(period), len(period), len(modes)),
        (heading_index.ravel(), i, j, mode_index),
        table,
    )
    return WamitSecondOrder(
        kind=kind,
        period=period,
        headings=headings,
        modes=modes,
        force=_mirrored(force, headings, kind),
    )


def write_wamit_drift(
    path: str | Path, omega: np.ndarray, heading: np.ndarray, force: np.ndarray
) -> Path:
    """Write mean drift forces in surge and sway as a WAMIT .8 file, for ULEN 1 m.

    `force` (headings, frequencies, 2) is divided by ρ g and the squared wave amplitude. `heading`
    [rad] and `omega` [rad/s] belong to its first two axes.
    """
    # The columns are the period, the headings β of both waves, the mode (1 surge, 2 sway), and the
    # force as modulus, phase [deg], real part and imaginary part. A mean force is real.
    rows = [
        f" {2 * np.pi / w:13.6E} {beta:13.6E} {beta:13.6E} {mode + 1:5d} {abs(value):13.6E} "
        f"{0.0 if value >= 0 else 180.0:13.6E} {value:13.6E} {0.0:13.6E}"
        for n, w in enumerate(omega)
        for m, beta in enumerate(np.degrees(heading))
        for mode, value in enumerate(force[m, n])
    ]
    return write_file(path, "\n".join(rows) + "\n")


def write_wamit_second_order(
    path: str | Path, omega: np.ndarray, heading: np.ndarray, force: np.ndarray
) -> Path:
    """Write difference-frequency transfer functions as a WAMIT .12d file, for ULEN 1 m.

    `force` (headings, frequencies, frequencies, 6) is divided by ρ g and both wave amplitudes. Both
    waves have the same `heading` [rad] and frequencies from `omega` [rad/s]. Only the upper
    triangle of the frequency pairs is written, and modes with negligible forces are omitted.
    """
    size = np.abs(force).max(axis=(0, 1, 2))
    largest_of_kind = np.repeat([size[:3].max(), size[3:6].max()], 3)  # force or moment
    modes = [k for k in range(6) if size[k] > _NEGLIGIBLE * largest_of_kind[k]]
    rows = [
        f"{2 * np.pi / omega[i]:12.5E}{2 * np.pi / omega[j]:12.5E}"
        f"{beta:9.3f}{beta:9.3f}{mode + 1:3d}"
        f"{abs(value):13.5E}{np.degrees(np.angle(value)):9.3f}{value.real:13.5E}{value.imag:13.5E}"
        for m, beta in enumerate(np.degrees(heading))
        for i in range(len(omega))
        for j in range(i, len(omega))
        for mode in modes
        for value in [complex(force[m, i, j, mode])]
    ]
    return write_file(path, "\n".join(rows) + "\n")


def write_member_drift(drift: QTF, hydro: HydroCoefficients, path: Path) -> None:
    """Write the QTF of `drift_of_members` as a WAMIT .12d file, at every second frequency."""
    assert drift.transfer is not None
    transfer = drift.transfer[:, ::2, ::2] / (hydro.density * hydro.gravity)
    write_wamit_second_order(path, drift.omega[::2], drift.heading, transfer)


def write_zero_second_order(path: Path, like: Path) -> None:
    """Write a .12d file without forces, for the range of periods and the headings of another."""
    periods, _, headings = np.loadtxt(like, usecols=range(3), unpack=True)
    ends = periods.max(), periods.min()
    rows = [
        f"{first:12.5E}{second:12.5E}{heading:9.3f}{heading:9.3f}  1  0 0 0 0"
        for heading in np.unique(headings)
        for first in ends
        for second in ends
    ]
    write_file(path, "\n".join(rows) + "\n")


def _mirrored(force: np.ndarray, headings: np.ndarray, kind: str) -> np.ndarray:
    """Return QTFs (heading pairs, periods, periods, modes) with NaN filled in by symmetry.

    Exchanging the two waves conjugates the force of the `kind` "difference" and keeps that of
    "sum".
    """
    index_of_pair = {tuple(pair): n for n, pair in enumerate(headings)}
    swapped = [index_of_pair.get((b, a)) for a, b in headings]
    filled = force.copy()
    for n, other in enumerate(swapped):
        if other is not None:
            mirror = np.swapaxes(force[other], 0, 1)
            mirror = np.conj(mirror) if kind == "difference" else mirror
            filled[n] = np.where(np.isnan(filled[n]), mirror, filled[n])
    return filled


def _modes(
    path: str | Path, column: np.ndarray, lines: np.ndarray
) -> tuple[tuple[int, ...], np.ndarray]:
    """Return the distinct mode numbers of a column, and the index of each row among them."""
    wrong = (column != np.round(column)) | (column == 0) | (np.abs(column) > 999)
    if np.any(wrong):
        raise FormatError(
            path,
            lines[np.argmax(wrong)],
            expected="a mode number",
            found=f"{column[np.argmax(wrong)]:g}",
        )
    modes, index = np.unique(column.astype(int), return_inverse=True)
    return tuple(int(m) for m in modes), index


def _scatter(
    path: str | Path, shape: tuple[int, ...], index: tuple[np.ndarray, ...], table: np.ndarray
) -> np.ndarray:
    """Return a complex array of a shape with each table row at its `index`, and NaN elsewhere.

    The last two columns are the real and imaginary part. A repeated index raises FormatError.
    """
    count = np.zeros(shape, dtype=int)
    np.add.at(count, index, 1)
    if count.max() > 1:
        raise FormatError(
            path,
            expected="each element once",
            found=f"{np.count_nonzero(count > 1)} more than once",
        )
    out = np.full(shape, complex(np.nan, np.nan))
    out[index] = table[:, -2] + 1j * table[:, -1]
    return out


def _check_complete(path: str | Path, values: np.ndarray, what: str) -> None:
    """Raise FormatError if a value is NaN, which means that the file has no row for it."""
    lacking = np.count_nonzero(np.isnan(values))
    if lacking:
        raise FormatError(
            path,
            expected=f"a row for every {what}",
            found=f"{lacking} fewer",
            hint="Is the file complete?",
        )


def _describe(data: WamitDrift | WamitSecondOrder) -> list[tuple[str, str]]:
    rows = [
        ("periods", f"{len(data.period)}, {span(data.period, 's')}"),
        ("modes", ", ".join(map(str, data.modes))),
        ("convention", "non-dimensional, e^{+i omega t}, crest at the origin"),
    ]
    rows.append(("pairs of headings", f"{len(data.headings)}"))
    if isinstance(data, WamitSecondOrder):
        given = np.count_nonzero(~np.isnan(data.force)) / data.force.size
        rows.append(("frequencies", f"{data.kind}, {100 * given:.0f} % of the pairs of periods"))
    return rows


WAMIT_DRIFT = Format(
    name="WAMIT .7, .8, .9 (mean drift)",
    recognises=recogniser(".7", ".8", ".9", widths=(8,), integers=(3,)),
    read=read_wamit_drift,
    describe=_describe,
)
WAMIT_SECOND_ORDER = Format(
    name="WAMIT .10, .11, .12 (second-order forces)",
    recognises=recogniser(
        ".10d", ".10s", ".11d", ".11s", ".12d", ".12s", widths=(9,), integers=(4,)
    ),
    read=read_wamit_second_order,
    describe=_describe,
)
