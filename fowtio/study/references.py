"""Validation tables of a study: reference time series, tolerances, decay tests, channels."""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path

from fowtio.study.form import Contents, Table, Value, entries, entry
from fowtio.study.kinds import FILE, FILES, TEXT, number

_PERCENT = number("%", above=0)
_PATTERN = "channel, or a pattern with *; the last row that fits applies"


@dataclass(frozen=True, kw_only=True)
class Tolerance:
    """Largest relative errors of channels; None: not evaluated."""

    channel: str = entry("Channel", TEXT, _PATTERN)
    std: float | None = entry(
        "Std", _PERCENT, "largest error of the standard deviation; -: any", None
    )
    mean: float | None = entry("Mean", _PERCENT, "largest error of the mean; -: any", None)
    rao: float | None = entry(
        "RAO", _PERCENT, "largest error of the response amplitude; -: any", None
    )
    same_waves: float | None = entry(
        "SameWaves",
        _PERCENT,
        "largest error of the standard deviation in the waves of the records with quadratic drag,"
        " for records too short for spectra; -: any",
        None,
    )


@dataclass(frozen=True, kw_only=True)
class Reference:
    """Time series that a load case is compared with.

    Attributes
    ----------
    line : int
        Line in the study file.
    tolerances : tuple of Tolerance
        The last one that names a channel applies.
    channels : tuple
        Channel, its name in the files, and factor to SI (0: by the unit in the files).
    """

    state: str = entry("State", TEXT, "state to compare with")
    files: tuple[Path, ...] = entry("RefFiles", FILES, "time series, one for every seed")
    discard: float = entry("Discard", number("s"), "transient at the beginning to leave out")
    tolerance: float = entry(
        "Tolerance", number("%"), "largest error of standard deviations without a row in NTol"
    )
    wind_fields: tuple[Path, ...] = entry(
        "WindFields",
        FILES,
        "wind field of each time series (TurbSim, .bts), for turbines in operation; -: the wind is"
        " found from the time series",
        (),
    )
    line: int = 0
    tolerances: tuple[Tolerance, ...] = ()
    channels: tuple[tuple[str, str, float], ...] = ()

    def tolerance_of(self, channel: str) -> Tolerance:
        """Tolerances of a channel."""
        named = [t for t in self.tolerances if matches(t.channel, channel)]
        return named[-1] if named else Tolerance(channel=channel, std=self.tolerance)


@dataclass(frozen=True, kw_only=True)
class DecayReference:
    """Free decay that the model is compared with; `line` and `channels` as of `Reference`."""

    channel: str = entry("Channel", TEXT, "channel that decays")
    file: Path = entry("DecayFile", FILE, "time series of the decay")
    wind_speed: float = entry("WindSpeed", number("m/s"), "wind speed of the operating point")
    tolerance: float = entry("Tolerance", number("%"), "largest error of the period")
    line: int = 0
    channels: tuple[tuple[str, str, float], ...] = ()


_CHANNELS = (
    Value("Channel", "channel", TEXT, "name in fowtio; # stands for a number"),
    Value("NameInFile", "name", TEXT, "name in the files"),
    Value("Factor", "factor", number(), "factor to SI; -: by the unit in the file", 0.0),
)
_STATE = Value("State", "state", TEXT, "state, or a pattern with *")
REFERENCE_TABLES = (
    Table("NRef", "references", "reference time series", entries(Reference)),
    Table("NTol", "tolerances", "tolerances by channel", (_STATE, *entries(Tolerance))),
    Table("NDecay", "decays", "free decays in still water", entries(DecayReference)),
    Table("NChan", "channels", "names of channels in the reference files", _CHANNELS),
)


def matches(pattern: str, name: str) -> bool:
    """Whether a pattern refers to a name.

    Parameters
    ----------
    pattern : str
        In which * stands for any text; the case of letters does not matter.
    """
    parts = ".*".join(re.escape(p) for p in pattern.split("*"))
    return re.fullmatch(parts, name, re.IGNORECASE) is not None


def read_references(contents: Contents) -> tuple[tuple[Reference, ...], tuple[DecayReference, ...]]:
    """References of a study; problems are added to its contents.

    Parameters
    ----------
    contents : Contents
        With `REFERENCE_TABLES`.

    Returns
    -------
    tuple
        Time series and decay tests.
    """

    def channel(channel, name, factor, line):
        if ("#" in channel) != ("#" in name):
            raise ValueError(f"# must stand in both names or in none, not only in {name!r}")
        return channel, name, factor

    def tolerance(state, line, **values):
        if not any(matches(state, row["state"]) for row in contents["references"]):
            raise ValueError("no reference time series of this state")
        return state, Tolerance(**values)

    def reference(state, **values):
        own = tuple(t for pattern, t in tolerances if matches(pattern, state))
        found = Reference(state=state, tolerances=own, channels=channels, **values)
        if found.wind_fields and len(found.wind_fields) != len(found.files):
            raise ValueError(
                f"{len(found.wind_fields)} wind fields for {len(found.files)} time series"
            )
        return found

    def decay(**values):
        return DecayReference(channels=channels, **values)

    channels = contents.rows("channels", channel)
    compared = contents["references"] and contents.sound("references")
    tolerances = contents.rows("tolerances", tolerance) if compared else ()
    return contents.rows("references", reference), contents.rows("decays", decay)
