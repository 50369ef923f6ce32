"""Validation tables of a study: reference time series, tolerances, decay tests, channels."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.formats.series.channels import WAVE, ChannelName
from fowtio.formats.series.record import MEAN_REMOVED, MIN_SAMPLES, ZEROED, RecordSetup, read_record
from fowtio.progress import log
from fowtio.study.load_cases import FROM_REFERENCE
from fowtio.study.schemas.kinds import FILE, FILES, TEXT, Kind, choice, number, numbers
from fowtio.study.schemas.schema import Contents, TableSchema, Value, defaults_of, entries, entry
from fowtio_model.timeseries.measurement import wave_spectrum

VALIDATION, CALIBRATION = "validation", "calibration"
_USE, _USE_HELP = (
    choice((VALIDATION, CALIBRATION)),
    "purpose of the data; calibration means that the model was fitted to them",
)
_PERCENT = number("%", above=0)


def _or_none(kind: Kind) -> Kind:
    """Return a kind of value that may also be "-" or "none", which differs from its default."""
    words = ("-", "none")
    return replace(
        kind,
        options=words,
        read=lambda text, folder: None if text.lower() in words else kind.read(text, folder),
    )


_OR_NONE, _ANGLE_OR_NONE = _or_none(_PERCENT), _or_none(number("deg", above=0))
DEL_ALLOWANCE = 0.05  # Dirlik's method is typically within 20 % of rainflow damage: 5 % at m = 4
_FINEST_PHASE = 0.05  # rad; a reference that lags by a step of 0.05 s has as much in waves of 6 s
_PATTERN = "channel, or a pattern with *; the last row that fits applies"


@dataclass(frozen=True, kw_only=True)
class Tolerance:
    """Allowed relative errors of channels. None excludes a quantity; NaN follows from `std`."""

    channel: str = entry("Channel", TEXT, _PATTERN)
    std: float | None = entry(
        "Std", _PERCENT, "allowed error of σ; - or no column: not evaluated", None
    )
    mean: float | None = entry(
        "Mean", _OR_NONE, "allowed error of the mean; -: not evaluated; no column: Std", np.nan
    )
    equivalent: float | None = entry(
        "DEL", _OR_NONE, "allowed error of the DEL; -: not evaluated; no column: Std + 5", np.nan
    )
    rao: float | None = entry(
        "RAO", _OR_NONE, "allowed RAO error in each band; -: not evaluated; no column: Std", np.nan
    )
    phase: float | None = entry(
        "Phase",
        _ANGLE_OR_NONE,
        "allowed error of the RAO's phase; -: not evaluated; no column: 0.57° per 1 % of RAO,"
        " but at least 2.9°",
        np.nan,
    )
    same_waves: float | None = entry(
        "SameWaves",
        _PERCENT,
        "allowed error of σ in the replay with quadratic drag; -: not evaluated",
        None,
    )

    def allowed(self, quantity: str) -> float | None:
        """Return the tolerance of the attribute with this name, or of a "waveform"."""
        if quantity == "waveform":  # errors of size and of timing can both be at their limits
            return None if self.std is None else 2 * self.std
        given = getattr(self, quantity)
        if given is None or not np.isnan(given):
            return given
        if quantity == "phase":  # this angle [rad] moves a complex RAO by its tolerance
            of_magnitude = self.allowed("rao")
            return None if of_magnitude is None else max(of_magnitude, _FINEST_PHASE)
        return None if self.std is None else self.std + DEL_ALLOWANCE * (quantity == "equivalent")


@dataclass(frozen=True, kw_only=True)
class Reference(RecordSetup):
    """Time series, spectra or RAOs that a load case is compared with: a row of table REFERENCES.

    The keywords `channels`, `scale`, `density_ratio`, `window`, `zero`, `sensor`, `probe`,
    `wind_height` and `sheet` say how the files were recorded, like the columns of that table.

    Attributes
    ----------
    case : str
        Name of the load case.
    discard : float
        Initial transient [s].
    tolerance : float
        Allowed relative error of channels that `tolerances` does not name.
    use : str
        "validation", or "calibration" if the model was fitted to this reference.
    tolerances : tuple of Tolerance
        The last one that names a channel applies.
    gives_spectrum : bool
        Whether the wave spectrum of the load case was estimated from this reference.
    """

    case: str = entry("Case", TEXT, "load case to compare with")
    files: tuple[Path, ...] = ()
    discard: float = entry(
        "Discard", number("s", minimum=0), "transient to omit at the start of the Window", 0.0
    )
    tolerance: float = entry(
        "Tolerance",
        number("%", minimum=0),
        "allowed error of RAO, mean and σ, plus 5 for the DEL, unless TOLERANCES gives others",
        0.1,
    )
    use: str = entry("Use", _USE, _USE_HELP, VALIDATION)
    wind_fields: tuple[Path, ...] = entry(
        "WindFields",
        FILES,
        "wind field of each time series (.bts or .wnd), for turbines in operation; -: the wind is"
        " found from the time series",
        (),
    )
    grid_spacing: float | None = entry(
        "GridSpacing",
        number("m", above=0),
        "spacing of the records' wind field, which the model adopts; -: from WindFields, the "
        "deck or WindGrid",
        None,
    )
    line: int = 0
    tolerances: tuple[Tolerance, ...] = ()
    gives_spectrum: bool = False

    def tolerance_of(self, channel: str) -> Tolerance:
        """Tolerances of a channel."""
        named = [t for t in self.tolerances if matches(t.channel, channel)]
        return named[-1] if named else Tolerance(channel=channel, std=self.tolerance)


@dataclass(frozen=True, kw_only=True)
class DecayReference(RecordSetup):
    """Free decay that the model is compared with: a row of table DECAY TESTS."""

    channel: str = entry("Channel", TEXT, "channel that decays")
    file: Path = entry("DecayFile", FILE, "time series of the decay")
    wind_speed: float = entry("WindSpeed", number("m/s"), "speed of a steady wind", 0.0)
    turbine: str | None = entry(
        "Turbine",
        choice(("operating", "parked", "idling")),
        "condition of the turbine in wind; -: as in the deck",
        None,
    )
    blade_pitch: float = entry(
        "BladePitch", number("deg"), "blade pitch, if parked or idling", np.pi / 2
    )
    azimuth: float | None = entry(
        "Azimuth", number("deg"), "azimuth of blade 1, if parked; -: any", None
    )
    rotor_speed: float | None = entry(
        "RotSpeed", number("rpm", minimum=0), "as in table LOAD CASES; -: as in the deck", None
    )
    wind_heading: float = entry("WindDir", number("deg"), "as in table LOAD CASES", 0.0)
    yaw_error: float = entry("YawError", number("deg"), "as in table LOAD CASES", 0.0)
    shear: float | None = entry(
        "Shear", number(minimum=-1, maximum=1), "as in table LOAD CASES", None
    )
    tolerance: float = entry("Tolerance", number("%"), "largest error of the period", 0.05)
    damping_tolerance: float | None = entry(
        "DampingTol", _OR_NONE, "largest error of the damping ratio; -: not evaluated", 0.2
    )  # 20 % of the damping change a resonant σ by 10 %, the default tolerance of table REFERENCES
    use: str = entry("Use", _USE, _USE_HELP, VALIDATION)
    line: int = 0

    @property
    def files(self) -> tuple[Path, ...]:
        """The file, as in `Reference`."""
        return (self.file,)

    @property
    def title(self) -> str:
        """The name of the test in reports."""
        start = f" from {self.window[0]:g} s" if self.window else ""
        name = f"{Path(self.file).name} {self.sheet}".rstrip() + start
        return name if "decay" in name.lower() else f"decay {name}"


def _vector(names: str, unit: str, words: tuple[str, ...] = ()) -> Kind:
    """Return the type of a value with one number for each word of `names`, such as "x y z".

    One of the `words` is accepted instead. With the unit "s", the start must precede the end.
    """
    several = numbers(unit)

    def read(written: object, folder: Path) -> str | tuple[float, ...]:
        if str(written).lower() in words:
            return str(written).lower()
        values = several.read(written, folder)
        # Without quotation marks, only the first number reaches this function.
        if len(values) != len(names.split()) or (unit == "s" and values[0] >= values[1]):
            raise ValueError("write the numbers in quotation marks" if len(values) == 1 else "")
        return values

    return Kind(
        expected=" or ".join([f'"{names}"', *words]),
        read=read,
        write=lambda value: value if value in words else several.write(value),
        unit=unit,
    )


_RATIO = number(above=0)
_RECORDING = defaults_of(
    RecordSetup,
    Value(
        "FroudeScale",
        "scale",
        _RATIO,
        "model scale, such as 70 for 1:70; all other columns are full scale",
    ),
    Value("DensityRatio", "density_ratio", _RATIO, "water density of the study over the basin's"),
    Value("Window", "window", _vector("start end", "s"), "part of the record to use; -: all"),
    Value(
        "Zero",
        "zero",
        _vector("start end", "s", (ZEROED, MEAN_REMOVED)),
        "time at rest whose means are subtracted; zeroed: the files are relative to rest; mean:"
        " means are removed and not evaluated",
    ),
    Value(
        "Sensor",
        "sensor",
        _vector("x y z", "m"),
        "point whose surge, sway and heave were recorded, from the platform reference point",
    ),
    Value("Sheet", "sheet", TEXT, "sheet of a workbook; -: the longest"),
)
_PROBE = defaults_of(
    RecordSetup,
    Value("Probe", "probe", _vector("x y", "m"), "wave-probe position"),
    Value("WindHeight", "wind_height", number("m", above=0), "height of the recorded wind; -: hub"),
)
_NAME, *_OTHERS = entries(Reference)
_FILES = Value(
    "RefFiles", "files", FILES, "time series of each seed, or a table of spectra or RAOs"
)
_CHANNELS = (
    Value("Channel", "channel", TEXT, "name in fowtio, or Time; # stands for a number"),
    Value("NameInFile", "name", TEXT, "name in the files, or HAWC2's channel number; -: omit it"),
    Value("Unit", "unit", TEXT, "unit of the values; -: that in the file", ""),
    Value("Sign", "sign", number(whole=True), "-1 reverses the channel", 1),
    Value("Factor", "factor", number(), "factor to Unit, or without Unit to SI; -: none", 0.0),
)
_CASE = Value("Case", "case", TEXT, "load case, or a pattern with *")
REFERENCE_TABLES = (
    TableSchema(
        "NRef", "references", "REFERENCES", (_NAME, _FILES, *_OTHERS, *_RECORDING, *_PROBE)
    ),
    TableSchema("NTol", "tolerances", "TOLERANCES", (_CASE, *entries(Tolerance))),
    TableSchema("NDecay", "decays", "DECAY TESTS", entries(DecayReference) + _RECORDING),
    TableSchema("NChan", "channels", "CHANNELS", _CHANNELS),
)


def matches(pattern: str, name: str) -> bool:
    """Whether a pattern refers to a name.

    Parameters
    ----------
    pattern : str
        A name in which * stands for any text; the case of letters does not matter.
    """
    parts = ".*".join(re.escape(p) for p in pattern.split("*"))
    return re.fullmatch(parts, name, re.IGNORECASE) is not None


def channel_name(line: int, **values: Any) -> ChannelName:
    """Return a row of table CHANNELS; raise ValueError.

    The row maps a `channel` of the model to its `name` in the records. The name "-" excludes the
    channel, and # stands for a number in both. `line` is not used.
    """
    row = ChannelName(**values)
    if row.name == "-":
        return row._replace(name="")
    if "#" in row.channel and "#" not in row.name:
        raise ValueError(f"# must stand in both names, but is missing in {row.name!r}")
    if abs(row.sign) != 1:
        raise ValueError(f"Sign is {row.sign}, expected 1 or -1")
    return row


def read_references(
    contents: Contents, channels: tuple[ChannelName, ...]
) -> tuple[tuple[Reference, ...], tuple[DecayReference, ...]]:
    """Return the reference time series and decay tests of a study; note problems in `contents`.

    This also changes table LOAD CASES in `contents`: a load case whose spectrum is "reference"
    receives the wave spectrum that is estimated from the first of its rows in table REFERENCES.

    Parameters
    ----------
    contents : Contents
        The parsed study file, which includes the `REFERENCE_TABLES`.
    channels : tuple of ChannelName
        The rows of table CHANNELS, which give the names and units of the channels in the files.

    Returns
    -------
    tuple
        Time series and decay tests.
    """

    # `contents.rows` calls one of the next three functions for each row of a table, with the cells
    # and the `line` number as keywords. It notes a ValueError as a problem of that row.
    def tolerance(case: str, line: int, **values: Any) -> tuple[str, Tolerance]:
        """Return a row of table TOLERANCES: a pattern of load case names, and its tolerance."""
        if not any(matches(case, row["case"]) for row in contents["references"]):
            raise ValueError("no reference time series of this load case")
        return case, Tolerance(**values)

    def reference(case: str, **values: Any) -> Reference:
        """Return a row of table REFERENCES with the tolerances of its load case."""
        # `tolerances` is read below, before this function is first called.
        case_tolerances = tuple(t for pattern, t in tolerances if matches(pattern, case))
        entry = Reference(case=case, tolerances=case_tolerances, channels=channels, **values)
        if entry.wind_fields and len(entry.wind_fields) != len(entry.files):
            raise ValueError(
                f"{len(entry.wind_fields)} wind fields for {len(entry.files)} time series"
            )
        return _giving_spectrum(entry, contents["cases"])

    def decay(**values: Any) -> DecayReference:
        return DecayReference(channels=channels, **values)

    # Tolerances are read only if table REFERENCES has rows and no problem was noted in it.
    has_references = contents["references"] and contents.is_valid("references")
    tolerances = contents.rows("tolerances", tolerance) if has_references else ()
    return contents.rows("references", reference), contents.rows("decays", decay)


def _giving_spectrum(reference: Reference, cases: tuple[dict, ...]) -> Reference:
    """Give a load case with the spectrum "reference" the wave spectrum of its recorded waves.

    `cases` are the rows of table LOAD CASES, of which that of the reference is changed in place. If
    so, the returned reference has `gives_spectrum` set.
    """
    rows = [r for r in cases if r["name"] == reference.case and r["spectrum"] == FROM_REFERENCE]
    if not rows:
        return reference
    rows[0]["spectrum"] = "still"  # so that an error below is reported only once
    records = [read_record(file, reference, {WAVE: "m"}) for file in reference.files]
    for finding in (f for record in records for f in record.findings if f.prevents_pass):
        log.warning(f"The spectrum of {reference.case!r} is too low: {finding.text}.")
    step = max(record.step for record in records)
    start = round(reference.discard / step)
    waves = [r.at_step(step).values.get(WAVE, np.empty(0))[start:] for r in records]
    if any(len(w) < MIN_SAMPLES or np.ptp(w) == 0 for w in waves):
        raise ValueError(
            f"the spectrum 'reference' needs {MIN_SAMPLES} or more samples of waves after Discard."
            f" Assign {WAVE} in table CHANNELS to one of {', '.join(records[0].names_in_file[:20])}"
        )
    rows[0]["spectrum"] = dict(zip(("omega", "spectrum"), wave_spectrum(waves, step), strict=True))
    rows[0].update(significant_height=None, peak_period=None)  # the record replaces nominal values
    return replace(reference, gives_spectrum=True)
