"""Time series of another code: the model's channels in SI, on one time step."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import PureWindowsPath
from typing import NamedTuple

import numpy as np

from fowtio.errors import ModelError
from fowtio.formats.openfast.output import TimeSeries
from fowtio.formats.units import channel_unit
from fowtio.study.references import Reference
from model.loads.channels import ROTOR_CHANNELS

WAVE, WIND, THRUST = "Wave1Elev", "Wind1VelX", "RtAeroFxh"
ROTOR = {"RotSpeed": "rad/s", "BldPitch1": "rad", "RtAeroMxh": "N m", "GenTq": "N m"}
MIN_SAMPLES = 100
AT_REST = 1e-3  # of the largest standard deviation of the same unit
ERROR, NOTE = "error", "note"
_ALIASES = {
    "PtfmSurge": r"PtfmTDx[it]|(?:B1|PRP)Surge|Surge",
    "PtfmSway": r"PtfmTDy[it]|(?:B1|PRP)Sway|Sway",
    "PtfmHeave": r"PtfmTDz[it]|(?:B1|PRP)Heave|Heave",
    "PtfmRoll": r"PtfmRDxi|(?:B1|PRP)Roll|Roll",
    "PtfmPitch": r"PtfmRDyi|(?:B1|PRP)Pitch|Pitch",
    "PtfmYaw": r"PtfmRDzi|(?:B1|PRP)Yaw|Yaw",
    "TTDspFA": r"YawBrTDxt|TwrTpTDxt",
    "TTDspSS": r"YawBrTDyt|TwrTpTDyt",
    "NcIMUTAxs": r"NacIMUTAxs",
    "NcIMUTAys": r"NacIMUTAys",
    "TwrBsFxt": r"TwrBsFxt1|TwrBsShrFA|TwrBsFx",
    "TwrBsFyt": r"TwrBsFyt1|TwrBsFy",
    "TwrBsMyt": r"TwrBsMyt1|TwrBsMomFA|TwrBsMy",
    "TwrBsMxt": r"TwrBsMxt1|TwrBsMx",
    WAVE: r"WaveElev1?|Wave1Elv|Waves1Elev|WaveElevation",
    WIND: r"WindVxi|Wind1VelXi|WindHubVelX|HubWindX",
    THRUST: r"RtFldFxh|RtAeroFxhub|RotAeroThrust",
    "RtAeroMxh": r"RtFldMxh|RtAeroMxhub",
    "BldPitch1": r"PtchPMzc1|BlPitchC1",
}
_FAIRLEAD = (
    r"T_?#|FairTen#|FairT#|(?:L|Line)_?#_?FairT(?:en|ension)?|Line#(?:_?Fair)?_?T(?:en|ension)?"
    r"|(?:L|Line)#_?Fairlead_?Tension"
)
_ANCHOR = r"T_?a\[?#\]?|AnchTen#|AnchT#|(?:L|Line)_?#_?AnchT(?:en|ension)?"


@dataclass(frozen=True)
class Finding:
    """A remark on the reference data.

    Attributes
    ----------
    severity : str
        "error" makes the validation fail, "note" does not.
    subject : str
        Channel, file or property.
    """

    severity: str
    subject: str
    text: str


class FileChannel(NamedTuple):
    """A channel of a file: its name there, 1 or -1 for its sign, factor to SI (0: by its unit)."""

    name: str
    sign: float
    factor: float


@dataclass(frozen=True, eq=False, kw_only=True)
class Records:
    """Records of one load case.

    Attributes
    ----------
    files : tuple of str
        File of each record (s).
    step : float
        Time step [s].
    start : int
        First sample after the transient.
    waves : list of (t,) arrays
        Wave elevation [m] of the whole records.
    wind, thrust : list of (t,) arrays, or None
        Wind speed at the hub [m/s] and aerodynamic thrust [N].
    rotor : dict of str to list of (t,) arrays
        Rotor speed [rad/s], blade pitch [rad], torque of the air and of the generator [N m], as far
        as the files have them.
    names, units, names_in_files : tuple of str
        Channels (c) that the model has and that move.
    channels : list of (t, c) arrays
        Their values in SI.
    unmatched : tuple of str
        Channels of the files that the model does not have, or that are at rest.
    missing : tuple of str
        Channels of the model that the files do not have.
    at_rest : tuple of (str, float)
        Channels that hardly move, with their standard deviation.
    findings : tuple of Finding
        Remarks on files, time axes and units.
    """

    files: tuple[str, ...]
    step: float
    start: int
    waves: list[np.ndarray]
    wind: list[np.ndarray] | None
    thrust: list[np.ndarray] | None
    rotor: dict[str, list[np.ndarray]]
    names: tuple[str, ...]
    units: tuple[str, ...]
    names_in_files: tuple[str, ...]
    channels: list[np.ndarray]
    unmatched: tuple[str, ...]
    missing: tuple[str, ...]
    at_rest: tuple[tuple[str, float], ...]
    findings: tuple[Finding, ...]

    @property
    def duration(self) -> float:
        """Length of the shortest record without its transient [s]."""
        return (min(len(w) for w in self.waves) - self.start) * self.step

    def only(self, k: int) -> Records:
        """Return record k alone."""
        one = slice(k, k + 1)
        return replace(
            self,
            files=self.files[one],
            waves=self.waves[one],
            wind=self.wind and self.wind[one],
            thrust=self.thrust and self.thrust[one],
            rotor={name: values[one] for name, values in self.rotor.items()},
            channels=self.channels[one],
        )

    def cut(self, arrays: Sequence[np.ndarray]) -> list[np.ndarray]:
        """Return series of whole records without the transient."""
        return [a[self.start :] for a in arrays]


def reference_records(
    series: Sequence[TimeSeries], reference: Reference, names: Sequence[str], units: Sequence[str]
) -> Records:
    """Select the model's channels from the time series of a reference.

    Parameters
    ----------
    series : sequence of TimeSeries
        One for each seed.
    reference : Reference
        Transient to discard, and names of channels in these files.
    names, units : sequences of str
        Channels of the model and their SI units.

    Raises
    ------
    ModelError
        The records are too short, have no wave elevation, or no channel of the model moves in them.
    """
    findings: list[Finding] = []
    step = _common_step(series, findings)
    series = [_resampled(s, step, findings) for s in series]
    start = round(reference.discard / step)
    _check_start(series, start, reference.discard, findings)
    file_channels = {
        name: [find_channel(name, s.names, reference.channels) for s in series]
        for name in (*names, WAVE, WIND, THRUST)
    }
    _check_presence(file_channels, series, findings)
    file_channels |= {
        name: [find_channel(name, s.names, reference.channels) for s in series]
        for name in ROTOR
        if name not in file_channels
    }
    complete = {
        name: list(filter(None, files)) for name, files in file_channels.items() if all(files)
    }

    def read(name: str, unit: str) -> list[np.ndarray]:
        return [in_si(s, p, unit, findings) for s, p in zip(series, complete[name], strict=True)]

    expected = dict(zip(names, units, strict=True))
    data = {name: read(name, unit) for name, unit in expected.items() if name in complete}
    std = {name: max(float(np.std(r[start:])) for r in records) for name, records in data.items()}
    moving = _moving(std, data, expected)
    if not moving:
        raise ModelError(
            f"{series[0].source} has none of the model's channels ({', '.join(names)}) in motion"
        )
    used = {
        file_channel.name.lower()
        for name in (*moving, WAVE, WIND, THRUST)
        for file_channel in complete.get(name, ())
    }
    others = (n for s in series for n in s.names if n.lower() not in used)
    return Records(
        files=tuple(s.source for s in series),
        step=step,
        start=start,
        waves=read(WAVE, "m"),
        wind=read(WIND, "m/s") if WIND in complete else None,
        thrust=read(THRUST, "N") if THRUST in complete else None,
        rotor={name: read(name, unit) for name, unit in ROTOR.items() if name in complete},
        names=tuple(moving),
        units=tuple(expected[n] for n in moving),
        names_in_files=tuple(complete[n][0].name for n in moving),
        channels=[np.stack([data[n][k] for n in moving], axis=1) for k in range(len(series))],
        unmatched=tuple(dict.fromkeys(others)),
        missing=tuple(n for n in names if n not in complete),
        at_rest=tuple((n, s) for n, s in std.items() if n not in moving),
        findings=tuple(dict.fromkeys(findings)),
    )


def find_channel(
    name: str, present: Sequence[str], study_names: Sequence[tuple[str, str, float]] = ()
) -> FileChannel | None:
    """Find a channel of the model in a file.

    The names that the study gives come first, then the channel's own name, then the names in other
    modules and versions. A leading - or _ reverses the sign, as in the output lists of OpenFAST.

    Parameters
    ----------
    study_names : sequence of (str, str, float)
        Channel, name in the files and factor to SI (0: by the unit); # in both names is a number.
    """
    for channel, name_in_file, factor in study_names:
        wanted = _instance(channel, name_in_file, name)
        for candidate in present:
            if wanted and candidate.lower() == wanted.lower():
                return FileChannel(candidate, 1.0, factor)
    for pattern in (re.escape(name), _pattern(name)):
        for sign, prefix in ((1.0, ""), (-1.0, "[-_]")):
            for candidate in present if pattern else ():
                if any(
                    re.fullmatch(f"{prefix}(?:{pattern})", text, re.IGNORECASE)
                    for text in (candidate, candidate.strip("[]"))
                ):
                    return FileChannel(candidate, sign, 0.0)
    return None


def in_si(
    series: TimeSeries, file_channel: FileChannel, unit: str, findings: list[Finding]
) -> np.ndarray:
    """Read a channel in SI.

    Parameters
    ----------
    unit : str
        SI unit of the channel.
    findings : list of Finding
        Receives remarks on unknown, missing and unexpected units.

    Returns
    -------
    (t,) array
    """
    written = series.unit(file_channel.name)
    recognised, expected = channel_unit(written), channel_unit(unit)
    values = series.channel(file_channel.name) * file_channel.sign
    if file_channel.factor:
        return values * file_channel.factor
    if recognised is None:
        text = f"unit {written!r} is not known; taken as {unit}. Give a factor in table NChan"
        findings.append(Finding(ERROR, file_channel.name, text))
        return values
    if not recognised[0]:
        text = f"no unit in {file_name(series.source)}; taken as {unit}"
        findings.append(Finding(NOTE, file_channel.name, text))
    elif expected and recognised[0] != expected[0]:
        text = f"unit {written!r} is a unit of {recognised[0]}, expected {expected[0]} ({unit})"
        findings.append(Finding(ERROR, file_channel.name, text))
    return values * recognised[1]


def file_name(path: str) -> str:
    """Return the last part of a path written on any system."""
    return PureWindowsPath(path).name


def _pattern(name: str) -> str:
    """Names of a channel in other modules and versions, as a regular expression."""
    line = re.fullmatch(r"T(_a)?\[(\d+)\]", name)
    if line:
        return (_ANCHOR if line[1] else _FAIRLEAD).replace("#", line[2])
    return _ALIASES.get(name, "")


def _instance(channel: str, name_in_file: str, name: str) -> str | None:
    """Name in the files by one row of the study, None if it is for another channel."""
    pattern = r"(\d+)".join(re.escape(part) for part in channel.split("#"))
    match = re.fullmatch(pattern, name, re.IGNORECASE)
    if match is None:
        return None
    return name_in_file.replace("#", match[1]) if "#" in channel else name_in_file


def _common_step(series: Sequence[TimeSeries], findings: list[Finding]) -> float:
    steps = [float(np.median(np.diff(s.time))) if len(s.time) > 1 else 0.0 for s in series]
    if max(steps) > 1.001 * min(steps):
        text = f"steps of {min(steps):g} to {max(steps):g} s; all records are taken at the longest"
        findings.append(Finding(NOTE, "time step", text))
    return max(steps)


def _resampled(series: TimeSeries, step: float, findings: list[Finding]) -> TimeSeries:
    """The series on even steps, interpolated where it has gaps or another step."""
    steps = np.diff(series.time)
    if np.abs(steps - step).max() < 0.01 * step:
        return series
    usual = np.median(steps)
    if np.abs(steps - usual).max() > 0.01 * usual:
        at = series.time[int(np.argmax(np.abs(steps - usual)))]
        longest = np.abs(steps).max()
        text = f"time axis uneven: a step of {longest:g} s at {at:g} s, otherwise {usual:g} s"
        findings.append(Finding(ERROR, file_name(series.source), text))
    time = np.arange(series.time[0], series.time[-1] + step / 2, step)
    data = np.stack([np.interp(time, series.time, c) for c in series.data.T], axis=1)
    return replace(series, time=time, data=data)


def _check_start(
    series: Sequence[TimeSeries], start: int, discard: float, findings: list[Finding]
) -> None:
    """Note records that do not begin at zero; refuse those that end with the transient."""
    first = sorted({round(float(s.time[0]), 3) for s in series})
    if first != [0.0]:
        times = ", ".join(f"{t:g}" for t in first)
        text = f"records begin at {times} s; the transient is counted from there"
        findings.append(Finding(NOTE if len(first) == 1 else ERROR, "time axis", text))
    if min(len(s.time) for s in series) - start < MIN_SAMPLES:
        raise ModelError(
            f"{series[0].source}: fewer than {MIN_SAMPLES} samples remain after {discard:g} s "
            "are discarded"
        )


def _check_presence(
    file_channels: dict[str, list[FileChannel | None]], series: Sequence[TimeSeries], findings
) -> None:
    """Note channels that only some files have; refuse files without wave elevation."""
    for name, files in file_channels.items():
        without = [
            s.source for s, file_channel in zip(series, files, strict=True) if file_channel is None
        ]
        if without and name == WAVE:
            raise ModelError(
                f"{without[0]} has no wave elevation channel ({WAVE}); name it in the study (table "
                "NChan)"
            )
        if without and len(without) < len(series):
            names = ", ".join(map(file_name, without))
            text = f"channel missing in {names}, present in the other records; it is not compared"
            findings.append(Finding(NOTE, name, text))


def _moving(
    std: dict[str, float], data: dict[str, list[np.ndarray]], units: dict[str, str]
) -> list[str]:
    """Return the channels that move; sway in head waves does not.

    Those of the rotor are compared with their means, others with the largest of their unit.
    """
    size: dict[str, float] = {}
    for name, value in std.items():
        size[units[name]] = max(size.get(units[name], 0.0), value)
    size |= {name: abs(float(np.mean(data[name][0]))) for name in ROTOR_CHANNELS if name in data}
    return [n for n, s in std.items() if s > AT_REST * size.get(n, size[units[n]])]
