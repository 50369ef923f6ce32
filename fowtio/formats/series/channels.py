"""The model's channels in the files of other programs: names, units and signs."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from math import isclose
from typing import NamedTuple

from fowtio.errors import FormatError
from fowtio.formats.timeseries import TimeSeries
from fowtio.formats.units import channel_unit, split_unit
from fowtio_model.catalogue import definition

WAVE, WIND, THRUST = "Wave1Elev", "Wind1VelX", "RtAeroFxh"
WIND_Y = "Wind1VelY"
ROTOR_WIND = "RotorWind"  # of `fowtio simulate`: the rotor-effective wind speed less its mean
ERROR, MISMATCH, NOTE = "error", "mismatch", "note"


@dataclass(frozen=True)
class ChannelFinding:
    """A remark on the reference data.

    Attributes
    ----------
    severity : str
        "error" makes the validation fail, "limit" restricts what it shows, "note" informs.
        "mismatch" is a difference of sign or timing for which either side may be responsible.
    subject : str
        Channel, file or property.
    """

    severity: str
    subject: str
    text: str

    @property
    def prevents_pass(self) -> bool:
        """Whether it must be resolved before its subject can pass."""
        return self.severity in (ERROR, MISMATCH)


class ChannelName(NamedTuple):
    """The name, unit and sign that reference files use for a channel of the model.

    Attributes
    ----------
    channel, name : str
        Names in fowtio and in the files; # in both stands for a number. An empty `name` excludes
        the channel.
    factor : float
        Factor to `unit`, or to SI without one; 0 for none.
    unit : str
        Replaces the unit in the files.
    """

    channel: str
    name: str
    factor: float = 0.0
    unit: str = ""
    sign: float = 1.0

    def excludes(self, channel: str) -> bool:
        """Whether this row leaves a channel of the model out."""
        return _instance(self.channel, self.name, channel) == ""

    def assigns(self, column: str) -> bool:
        """Whether this row names a column of the files, with any number in place of #."""
        return _instance(self.name, self.channel, column) is not None


class FileChannel(NamedTuple):
    """Name and unit of a channel in a file, and its factor to SI, including the sign."""

    name: str
    unit: str
    factor: float


def find_channel(
    name: str, present: Sequence[str], given: Sequence[ChannelName] = ()
) -> ChannelName | None:
    """Find the model's channel `name` among the names that are `present` in a file.

    The names `given` in the study come first, then the channel's own name, then the names in other
    modules and versions. A leading - or _ reverses the sign, as in the output lists of OpenFAST.
    """
    for row in given:
        # The name in the file according to this row; None if the row is for another channel.
        wanted = _instance(row.channel, row.name, name)
        if wanted == "":  # the study excludes the channel
            return None
        spellings = {wanted.lower(), split_unit(wanted)[0].lower()} if wanted else set()
        if wanted and wanted in present:  # first in its own case, because H[1] is not h[1]
            return row._replace(channel=name, name=wanted)
        for candidate in present:  # HAWC2's "17: Mx coo: tower" is also found by its number
            if spellings & {candidate.lower(), *re.findall(r"^(\d+): ", candidate)}:
                return row._replace(channel=name, name=candidate)

    # Columns that the study assigns are not matched automatically.
    taken = {row.name.lower() for row in given}
    if name in present and name.lower() not in taken:
        return ChannelName(name, name)
    for pattern in filter(None, (re.escape(name), definition(name).aliases)):
        for sign, prefix in ((1.0, ""), (-1.0, "[-_]")):
            matches = re.compile(f"{prefix}(?:{pattern})", re.IGNORECASE).fullmatch
            for text in present:
                if text.lower() not in taken and (matches(text) or matches(text.strip("[]"))):
                    return ChannelName(name, text, sign=sign)
    return None


def file_channels(
    series: TimeSeries, units: Mapping[str, str], given: Sequence[ChannelName] = ()
) -> tuple[dict[str, FileChannel], list[ChannelFinding]]:
    """Return the column, unit and SI factor of each wanted channel, and remarks on them.

    `units` maps the wanted channels to their SI units. `given` is the study's table CHANNELS.

    Raises
    ------
    FormatError
        With all channels whose unit is missing, unknown or of another dimension, or for a wanted
        channel with NaN or infinity.
    """
    # OpenFAST gives the unit INVALID to a channel that it cannot compute.
    present = [n for n, u in zip(series.names, series.units, strict=True) if u != "INVALID"]
    present += (*series.invalid, *series.repeated)  # the series raises an error if one is wanted
    channels, findings, problems = {}, [], []
    for name, unit in units.items():
        if (column := find_channel(name, present, given)) is None:
            # A missing channel gets a note only if table CHANNELS names a column for it.
            # `_instance` gives the column that a row names, with a number in place of any #. It is
            # None if the row is for another channel, and empty if the row excludes this one.
            names = filter(None, (_instance(r.channel, r.name, name) for r in given))
            text = "the file has no column {!r}, which table CHANNELS names"
            findings += [ChannelFinding(NOTE, name, text.format(wanted)) for wanted in names]
            continue
        file_unit = series.unit(column.name)
        try:
            factor = si_factor(column, column.unit or file_unit, unit)
        except ValueError as error:
            problems.append(str(error))
            continue
        channels[name] = FileChannel(column.name, column.unit or file_unit, factor)

        # Note it if the study's factor contradicts a known unit in the file.
        dimension, file_factor = channel_unit(file_unit) or ("", 1.0)
        if dimension and not isclose(abs(factor), file_factor, rel_tol=1e-3):
            text = (
                f"the file gives {file_unit}, but table CHANNELS sets the factor {factor:g}"
                f" to {unit}"
            )
            findings.append(ChannelFinding(NOTE, column.name, text))
    if problems:
        raise unit_error(series.source, problems)
    return channels, findings


def si_factor(row: ChannelName, written: str, unit: str) -> float:
    """Return the factor from the unit `written` in a file to the SI `unit`, or raise ValueError.

    The result includes the sign and the factor of `row`, the study's entry for the channel. An
    entry with a factor but no unit converts to SI directly.
    """
    if row.factor and not row.unit:
        return row.sign * row.factor
    given, expected = channel_unit(written), channel_unit(unit)
    if given is None:
        raise ValueError(f"{row.name} has the unknown unit {written!r}")
    dimension, factor = given
    expected_dimension, _ = expected or given  # an unknown SI unit is not checked
    if dimension != expected_dimension:
        has = f"the unit {written}, but {row.channel} needs a unit of {expected_dimension}"
        raise ValueError(f"{row.name} has {has if dimension else 'no unit'}")
    return row.sign * (row.factor or 1.0) * factor


def unit_error(source: str, problems: Sequence[str]) -> FormatError:
    """Return the error for channels without a usable unit."""
    hint = (
        f"{'; '.join(problems)}. Write the unit in the heading, as in 'Surge (m)', or give Unit or"
        " Factor in table CHANNELS of the study"
    )
    return FormatError(source, expected="a unit for every compared channel", hint=hint)


def _instance(channel: str, name_in_file: str, name: str) -> str | None:
    """Name in the files by one row of the study, None if it is for another channel."""
    pattern = r"(\d+)".join(re.escape(part) for part in channel.split("#"))
    match = re.fullmatch(pattern, name, re.IGNORECASE)
    if match is None:
        return None
    return name_in_file.replace("#", match[1]) if "#" in channel else name_in_file
