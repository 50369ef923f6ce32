"""Response spectra of RAFT, as `Model.saveResponses` writes them.

One text file for each load case and turbine: frequency [rad/s], then spectra of waves, surge,
heave, pitch, nacelle acceleration, and, depending on the version, of line tensions or the
tower-base moment. Older versions call them spectra per Hz; all versions write them per rad/s.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from math import radians
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_lines, span
from fowtio.formats.text import number_table, read_lines
from fowtio_model.describe import brief_repr

WAVE = "Wave1Elev"
_CHANNELS = {  # OpenFAST's name, SI unit, factor to it
    "wave": (WAVE, "m", 1.0),
    "surge": ("PtfmSurge", "m", 1.0),
    "heave": ("PtfmHeave", "m", 1.0),
    "pitch": ("PtfmPitch", "rad", radians(1.0)),
    "AxRNA": ("NcIMUTAxs", "m/s^2", 1.0),
    "Mbase": ("TwrBsMyt", "N m", 1.0),
}
_HEADING = re.compile(r"\s*(\w+?)_PSD(?:_(\d+))?\s*\[[^]]*\]\s*")


@dataclass(frozen=True, eq=False, kw_only=True)
class ResponseSpectra:
    """Spectra of channels.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    wave : (n,) array
        Wave spectrum [m²/(rad/s)].
    names, units : (c,) tuple of str
        OpenFAST's names and SI units.
    spectra : (n, c) array
        [unit²/(rad/s)]
    """

    omega: np.ndarray
    wave: np.ndarray
    names: tuple[str, ...]
    units: tuple[str, ...]
    spectra: np.ndarray
    source: str = ""

    __repr__ = brief_repr


def read_raft_spectra(path: str | Path) -> ResponseSpectra:
    """Return the spectra that RAFT saved of one load case.

    Raises
    ------
    FormatError
        The headings are not RAFT's, the wave spectrum is missing, or the frequencies do not rise.
    """
    path = Path(path)
    lines = read_lines(path)
    headings = [text for text in lines[0].split("\t")[1:] if text.strip()]
    matches = [_HEADING.fullmatch(text) for text in headings]
    if not lines[0].startswith("Frequency [rad/s]") or not matches or None in matches:
        raise FormatError(path, 1, "'Frequency [rad/s]' and headings such as 'surge_PSD'", lines[0])
    width = len(headings) + 1
    table, _ = number_table(path, lines[1:], 2, [width], f"{width} numbers")
    if len(table) < 2 or np.any(np.diff(table[:, 0]) <= 0):
        raise FormatError(path, 2, "rising frequencies", f"{len(table)} rows")

    # RAFT writes a tension for both ends of each mooring line.
    quantities = [match.groups() for match in matches if match]
    line_count = sum(quantity == "Tmoor" for quantity, _ in quantities) // 2
    columns = [_channel(quantity, number, line_count) for quantity, number in quantities]
    names, units, factors = zip(*columns, strict=True)
    spectra = table[:, 1:] * np.array([factor**2 for factor in factors])  # to SI units squared
    if WAVE not in names:
        raise FormatError(path, 1, "a column wave_PSD", lines[0])
    responses = [k for k, name in enumerate(names) if name != WAVE]
    return ResponseSpectra(
        omega=table[:, 0],
        wave=spectra[:, names.index(WAVE)],
        names=tuple(names[k] for k in responses),
        units=tuple(units[k] for k in responses),
        spectra=spectra[:, responses],
        source=str(path),
    )


def _channel(quantity: str, number: str | None, lines: int) -> tuple[str, str, float]:
    """Return name, unit and factor; tensions are those of all ends A, then of all ends B."""
    if quantity == "Tmoor":
        k = int(number or 0)
        return (f"T[{k - lines + 1}]" if k >= lines else f"T_a[{k + 1}]"), "N", 1.0
    return _CHANNELS.get(quantity, (quantity, "", 1.0))


def _recognises(path: Path, head: bytes) -> bool:
    first = head_lines(head)[:1]
    return bool(first) and first[0].startswith("Frequency [rad/s]") and "_PSD" in first[0]


def _describe(content: ResponseSpectra) -> list[tuple[str, str]]:
    return [
        ("channels", f"{len(content.names)}: {', '.join(content.names)}"),
        ("frequencies", f"{len(content.omega)}, {span(content.omega, 'rad/s')}"),
        (
            "significant wave height",
            f"{4 * np.trapezoid(content.wave, content.omega) ** 0.5:.3g} m",
        ),
    ]


RAFT_SPECTRA = Format(
    name="RAFT response spectra", recognises=_recognises, read=read_raft_spectra, describe=_describe
)
