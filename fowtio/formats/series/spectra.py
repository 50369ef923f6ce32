"""Tables of response spectra (PSDs) or RAO amplitudes over frequency or period."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import Format, read_head, span
from fowtio.formats.raft import RAFT_SPECTRA
from fowtio.formats.series.channels import (
    NOTE,
    WAVE,
    ChannelFinding,
    FileChannel,
    find_channel,
    si_factor,
    unit_error,
)
from fowtio.formats.series.columns import Columns, first_rows, read_columns
from fowtio.formats.series.record import RecordSetup, file_name
from fowtio.formats.units import channel_unit, frequency_unit, froude_factor
from fowtio.lazy import pd

_ANGULAR = r"omega|ω|(angular|circular)[ _]?freq\w*\.?"
_ABSCISSA = re.compile(rf"(wave[ _]?)?(f|freq\w*\.?|period\w*|{_ANGULAR})", re.IGNORECASE)
_SUFFIX = re.compile(r"([ _](rao|psd|spectrum|amplitude|amp|magnitude))+$", re.IGNORECASE)
_PSD = re.compile(r"(.+?)(?:\^?2|²)[ *·]*(/ ?Hz|s/rad|/ ?\(?rad/s\)?)", re.IGNORECASE)
_RAO = re.compile(r"(.+)/ ?(m|cm|mm|ft)")


@dataclass(frozen=True, eq=False, kw_only=True)
class FrequencyTable:
    """Channels of the model in a table, in SI units at the scale of the study.

    Attributes
    ----------
    omega : (n,) array
        Ascending [rad/s].
    spectra, raos : dict of str to (n,) array
        One-sided PSDs per rad/s, and amplitudes per metre of wave amplitude.
    unmatched : tuple of str
        The other columns.
    findings : tuple of ChannelFinding
        What the reader omitted or assumed.
    """

    source: str
    description: str
    omega: np.ndarray
    spectra: dict[str, np.ndarray]
    raos: dict[str, np.ndarray]
    origins: dict[str, FileChannel]
    unmatched: tuple[str, ...]
    findings: tuple[ChannelFinding, ...] = ()


def is_frequency_table(source: str | Path | pd.DataFrame, sheet: str = "") -> bool:
    """Return whether the first column of a source is a frequency or a period."""
    if isinstance(source, pd.DataFrame):
        return _over_frequency(read_columns(source.head()))
    return _over_frequency(first_rows(Path(source), read_head(Path(source)), sheet))


def read_frequency_table(
    source: str | Path | pd.DataFrame | Columns, recording: RecordSetup, units: Mapping[str, str]
) -> FrequencyTable:
    """Read spectra and RAOs from a table. The unit of a column tells which of them it holds.

    `units` maps each wanted channel of the model to its SI unit.

    Raises
    ------
    FormatError
        A unit is missing, a value is missing or negative, or no column is a wanted channel.
    """
    table = source if isinstance(source, Columns) else _columns(source, recording.sheet)
    omega, rows = _frequencies(table)

    # A column answers to its name with or without a suffix. Column 0 is the frequency.
    short = [_SUFFIX.sub("", name) for name in table.names]
    index = {name: k for names in (short, table.names) for k, name in enumerate(names) if k}
    spectra, raos, origins = {}, {}, {}
    problems = []
    for name, unit in units.items():
        column = find_channel(name, list(index), recording.channels)
        if column is None:
            continue
        k = index[column.name]
        # A unit from the study replaces that of the file if it is one of a spectrum or an RAO.
        file_unit = (
            column.unit
            if _PSD.fullmatch(column.unit) or _RAO.fullmatch(column.unit)
            else table.units[k]
        )
        try:
            # The unit is base_unit^power / denominator, such as m²/Hz or deg/m. The denominator is
            # a number in rad/s or m, such as 2π for Hz. `factor` converts the column to SI units.
            base_unit, power, denominator = _unit_parts(column.name, file_unit)
            factor = (
                abs(si_factor(column._replace(unit=base_unit), base_unit, unit)) ** power
                / denominator
            )
        except ValueError as error:
            problems.append(str(error))
            continue
        origins[name] = FileChannel(table.names[k], file_unit, factor)

        # At Froude scale λ, a spectrum is per frequency (1/√λ) and an RAO per wave amplitude (λ).
        froude = froude_factor(unit, recording.scale, recording.density_ratio)
        values = _amplitudes(table, k, rows) * factor * froude**power
        is_spectrum = power == 2
        if is_spectrum:
            spectra[name] = values * np.sqrt(recording.scale)
        else:
            raos[name] = values / recording.scale

    if problems:
        raise unit_error(table.source, problems)
    if not origins.keys() - {WAVE}:
        headings, hint = ", ".join(table.names), "Assign the columns in table CHANNELS"
        raise FormatError(table.source, None, "channels of the model", headings, hint)
    return FrequencyTable(
        source=table.source,
        description=table.description,
        omega=omega / np.sqrt(recording.scale),
        spectra=spectra,
        raos=raos,
        origins=origins,
        findings=tuple(ChannelFinding(NOTE, file_name(table.source), n) for n in table.notes),
        unmatched=tuple(n for n in table.names[1:] if all(n != c.name for c in origins.values())),
    )


def _columns(source: str | Path | pd.DataFrame, sheet: str) -> Columns:
    """Return the columns of a table, or those of a file of RAFT's response spectra."""
    if isinstance(source, pd.DataFrame) or not RAFT_SPECTRA.recognises(
        Path(source), read_head(Path(source))
    ):
        return read_columns(source, sheet)
    raft = RAFT_SPECTRA.read(source)
    return Columns(
        source=str(source),
        names=("Frequency", WAVE, *raft.names),
        units=("rad/s", *(f"({unit})^2 s/rad" for unit in ("m", *raft.units))),
        values=np.column_stack([raft.omega, raft.wave, raft.spectra]),
        description="RAFT",
    )


def _unit_parts(name: str, unit: str) -> tuple[str, int, float]:
    """Unit of the channel, its power, and the denominator in rad/s or m."""
    if psd := _PSD.fullmatch(unit):
        return psd[1], 2, 2 * np.pi if "hz" in psd[2].lower() else 1.0
    if (rao := _RAO.fullmatch(unit)) and (length := channel_unit(rao[2])):
        return rao[1], 1, length[1]
    raise ValueError(f"{name} has the unit {unit!r}, not one like m^2/Hz, m^2 s/rad or deg/m")


def _frequencies(table: Columns) -> tuple[np.ndarray, np.ndarray]:
    """Return the first column as ascending frequencies above zero [rad/s], and their row indices.

    The column may hold frequencies or periods.
    """
    abscissa, unit = table.values[:, 0], table.units[0]
    rows = np.flatnonzero(abscissa > 0)
    factor = frequency_unit(unit)  # None for periods
    # Radians have no dimension, so only the name tells whether 1/s means Hz or rad/s.
    is_angular = re.search(_ANGULAR, table.names[0], re.IGNORECASE)
    if factor and is_angular and "hz" not in unit.lower():
        factor = 1.0
    if factor is None and channel_unit(unit) != ("time", 1.0):
        expected = f"the unit Hz, rad/s or s for {table.names[0]}"
        raise FormatError(table.source, expected=expected, found=unit or "none")
    omega = abscissa[rows] * factor if factor else 2 * np.pi / abscissa[rows]
    omega, order = np.unique(omega, return_index=True)
    if len(omega) < max(len(rows), 2):
        hint = "Use one table for each wave heading"
        raise FormatError(table.source, expected="two or more frequencies, each once", hint=hint)
    return omega, rows[order]


def _amplitudes(table: Columns, k: int, rows: np.ndarray) -> np.ndarray:
    """Return some rows of column k; raise FormatError for a negative or missing value."""
    for row in rows[~(table.values[rows, k] >= 0)]:
        wrong_value = f"{table.values[row, k]:g} at {table.values[row, 0]:g} {table.units[0]}"
        raise FormatError(
            table.source, None, f"values of 0 or more in {table.names[k]}", wrong_value
        )
    return table.values[rows, k]


def _over_frequency(table: Columns | None) -> bool:
    """Return whether the name of the first column, or the units, show a table over frequency."""
    return table is not None and bool(
        _ABSCISSA.fullmatch(table.names[0])
        or (
            frequency_unit(table.units[0])
            and any(_PSD.fullmatch(u) or _RAO.fullmatch(u) for u in table.units)
        )
    )


def _describe(table: Columns) -> list[tuple[str, str]]:
    omega, _ = _frequencies(table)
    kinds: dict[str, list[str]] = {}
    for name, unit in zip(table.names[1:], table.units[1:], strict=True):
        kind = "PSDs" if _PSD.fullmatch(unit) else "RAOs" if _RAO.fullmatch(unit) else "not used"
        kinds.setdefault(kind, []).append(f"{name} ({unit or 'no unit'})")
    frequencies = f"{len(omega)}, {span(omega / (2 * np.pi), 'Hz')}"
    return [
        ("frequencies", frequencies),
        *((k, ", ".join(v)) for k, v in kinds.items()),
        *table.reading,
    ]


def _recognises(path: Path, head: bytes) -> bool:
    return not RAFT_SPECTRA.recognises(path, head) and _over_frequency(first_rows(path, head))


FREQUENCY_TABLE = Format(
    name="spectra or RAOs (.csv, .xlsx)",
    recognises=_recognises,
    read=lambda path: read_columns(path),
    describe=_describe,
    problems=lambda table: list(table.notes),
)
