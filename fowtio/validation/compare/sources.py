"""What can be compared: studies, decks, results of fowtio, time series, spectra of RAFT."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np

from fowtio.alerts import INFO, Alert, require_plausible
from fowtio.errors import FormatError, ModelError
from fowtio.formats.registry import recognise
from fowtio.formats.results import RESULTS
from fowtio.formats.series.channels import NOTE, WAVE, WIND, ChannelFinding
from fowtio.formats.series.read import SERIES_FORMATS
from fowtio.formats.series.record import RecordSetup, read_record
from fowtio.formats.series.spectra import FrequencyTable, is_frequency_table, read_frequency_table
from fowtio.lazy import xr
from fowtio.progress import log, prefixed
from fowtio.results.analysis import run_study
from fowtio.results.charts import Curves
from fowtio.results.saved import load_results
from fowtio.results.study_results import StudyResults
from fowtio.study.references import Reference
from fowtio.study.study_file import load
from fowtio.validation.inference.report import assumptions
from fowtio.validation.inference.study import infer_study
from fowtio.validation.reference.records import (
    STANDARD_CHANNELS,
    Records,
    default_discard,
    records_of,
)
from fowtio.validation.reference.sample_statistics import sample_statistics
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import moments
from fowtio_model.loads.fatigue import stress_moments
from fowtio_model.loads.statistics import STATISTIC_KEYS, moment_statistics
from fowtio_model.timeseries.estimation import choose_segment, estimate

_FREE_PERIOD = 2e6 * np.pi  # s; a longer natural period belongs to a motion without stiffness
TIME_SERIES = "time series"
FIGURES = ("mean", "std", "maximum", "minimum", "equivalent")
_ATTRIBUTES = {figure: figure for figure in FIGURES} | {"equivalent": "equivalent_range"}
_COHERENT = 0.5  # squared coherence below which an estimated transfer function is noise
_SEA_BAND = (0.03, 0.5)  # Hz, of the frequencies that describe a sea


@dataclass(frozen=True, eq=False, kw_only=True)
class Side:
    """The results of one source in one load case, in SI units.

    Attributes
    ----------
    wave_height, wave_period, wind_speed : float or None
        Significant wave height [m], energy period [s], mean wind [m/s]; None when unknown.
    names, units : (c) tuple of str
        Channels by OpenFAST's names.
    figures : mapping of str to (c) array
        `FIGURES` of every channel, not-a-number when unknown.
    duration : float
        Time of the largest and smallest values [s].
    transfer, wind_transfer : Curves or None
        Transfer functions to the waves and to the wind.
    wave_heading : float or None
        Mean direction of wave propagation [rad]; None when unknown.
    periods : mapping of str to float
        Natural periods [s] by mode, empty when unknown.
    """

    case: str
    wave_height: float | None
    wave_period: float | None
    wind_speed: float | None
    names: tuple[str, ...]
    units: tuple[str, ...]
    figures: Mapping[str, np.ndarray]
    duration: float
    spectra: Curves
    transfer: Curves | None = None
    wind_transfer: Curves | None = None
    wave_heading: float | None = None
    periods: Mapping[str, float] = field(default_factory=dict)

    __repr__ = brief_repr

    def value(self, channel: str, figure: str) -> float | None:
        """Return one of `FIGURES` of a channel; None when unknown."""
        if channel not in self.names:
            return None
        value = float(self.figures[figure][self.names.index(channel)])
        return value if np.isfinite(value) else None


@dataclass(frozen=True, eq=False, kw_only=True)
class ComparedSource:
    """One of the things to compare.

    Attributes
    ----------
    label : str
        Name in tables and figures.
    sides : tuple of Side
        Results of every load case.
    periods : mapping of str to float
        Natural periods [s] by mode, in the first compared load case; empty when unknown.
    named_cases : bool
        Whether its load cases have names that others can share.
    notes : tuple of str
        The alerts of a model with their severity, including its assumptions.
    alerts : tuple of Alert
        The errors and warnings of a model.
    """

    label: str
    path: Path
    kind: str
    sides: tuple[Side, ...]
    periods: Mapping[str, float] = field(default_factory=dict)
    named_cases: bool = False
    findings: tuple[ChannelFinding, ...] = ()
    notes: tuple[str, ...] = ()
    alerts: tuple[Alert, ...] = ()

    __repr__ = brief_repr


def read_source(
    path: str | Path | StudyResults,
    label: str,
    *,
    discard: float | None = None,
    reference: Reference | None = None,
) -> ComparedSource:
    """Return the results of a study or file; studies and decks are analysed.

    Parameters
    ----------
    path : str, Path or StudyResults
        Study (.fowt), deck (.fst), folder of results, results.nc, time series, or spectra that RAFT
        saved.
    discard : float, optional
        Start of time series that is left out [s]; see `default_discard`.
    reference : Reference, optional
        How the file was recorded.

    Raises
    ------
    FowtioError
        The file cannot be read or holds no results.
    """
    if isinstance(path, StudyResults):
        return _of_results(path, label, Path(label), "results in memory")
    path = Path(path)
    if path.suffix.lower() in (".fowt", ".fst", ".fstf"):
        with prefixed(label):
            results = run_study(path, jobs=None)
        if not results.case_results:
            require_plausible(results.alerts, path=path)
        return _of_results(results, label, path, "model")

    log.info(f"reading {path}")
    file = path / "results.nc" if (path / "results.nc").is_file() else path
    recording = reference or RecordSetup()
    units = STANDARD_CHANNELS | {WAVE: "m", WIND: "m/s"}
    if file.is_file() and is_frequency_table(file, recording.sheet):
        table = read_frequency_table(file, recording, units)
        kind = "spectra of RAFT" if table.description == "RAFT" else "spectra"
        sides = (_of_spectra(table, label),)
        return ComparedSource(
            label=label, path=path, kind=kind, sides=sides, findings=table.findings
        )
    # A file that a study names as a reference is a time series; others are recognised here.
    if reference is None and (file_format := recognise(file)) not in SERIES_FORMATS:
        if file_format is RESULTS:
            return _of_results(load_results(file), label, path, "results of fowtio")
        expected = "a study, a deck, results of fowtio, a time series, or a table of spectra"
        raise FormatError(file, None, expected, file_format.name)

    record = read_record(file, recording, units)
    if not record.values.keys() & STANDARD_CHANNELS.keys():
        present = ", ".join(record.names_in_file[:8])
        hint = "Tables CHANNELS and REFERENCES of a compared study give channel names and scale"
        raise FormatError(file, None, "channels of platform, tower or moorings", present, hint)
    if discard is None:
        discard = reference.discard if reference else default_discard(record)
    records = records_of([record], STANDARD_CHANNELS, discard)
    side = _of_records(records, label)
    findings = records.findings
    if recording.zero or any(recording.probe):
        text = "means are relative to Zero and phases to Probe; fowtio validate corrects for both"
        findings += (ChannelFinding(NOTE, file.name, text),)
    return ComparedSource(
        label=label, path=path, kind=TIME_SERIES, sides=(side,), findings=findings
    )


def model_in_conditions(
    path: Path, label: str, record: Path, discard: float | None
) -> ComparedSource:
    """Return the results of a deck or study in the conditions that `validate` finds in a record."""
    with TemporaryDirectory() as folder:
        inferred = infer_study(load(path), [record], Path(folder), discard=discard)
        if inferred.study.decays:
            raise ModelError(f"{record} is a free decay; compare it with fowtio validate")
        source = read_source(inferred.study.path, label)
    note = f"The load case is that of {record.name}. {assumptions(inferred.cases)}".strip()
    return replace(source, path=path, notes=(note, *source.notes))


def _of_results(results: StudyResults, label: str, path: Path, kind: str) -> ComparedSource:
    """Prepare results of fowtio for a comparison, with one `Side` for each load case.

    `kind` describes the source in words.
    """
    data = results.dataset()  # solves nothing again
    sides = tuple(_of_case(data.sel(case=name), label) for name in data.case.values)
    return ComparedSource(
        label=label,
        path=path,
        kind=kind,
        sides=sides,
        named_cases=True,
        notes=tuple(data.attrs.get("notes", "").splitlines()),
        alerts=tuple(alert for alert in results.alerts if alert.severity != INFO),
    )


def _periods(data: xr.Dataset, point: int) -> dict[str, float]:
    """Return the natural periods [s] of an operating point by mode, without free motions."""
    periods = data.period.isel(operating_point=point).to_series()
    return periods[periods < _FREE_PERIOD].to_dict()


def _of_case(data: xr.Dataset, label: str) -> Side:
    """Return the statistics, spectra and RAOs of a results dataset with one selected load case.

    The spectra of the dataset are per Hz, and are converted to per rad/s.
    """
    # Drop the frequencies and channels that this load case lacks; the dataset has NaN there.
    data = data.isel(
        frequency=np.isfinite(data.frequency.values), channel=np.isfinite(data["mean"].values)
    )
    names, units = (tuple(map(str, data[k].values)) for k in ("channel", "unit"))
    omega = 2 * np.pi * data.frequency.values
    waves = np.nan_to_num(data.wave_psd.values) / (2 * np.pi)
    periods = _periods(data, int(data.case_operating_point))
    natural = {mode: 2 * np.pi / period for mode, period in periods.items()}
    curves = partial(Curves, label=label, omega=omega, names=names, units=units, natural=natural)

    main_heading = int(np.argmax(waves.max(axis=1)))
    to_wave = data.rao.values[main_heading]
    height, period = _sea(omega, waves.sum(axis=0))
    return Side(
        case=str(data.case.values),
        wave_height=height,
        wave_period=period,
        wave_heading=float(data.sea_heading) if height else None,
        wind_speed=float(data.case_wind_speed),
        periods=periods,
        names=names,
        units=units,
        figures={name: data[STATISTIC_KEYS[_ATTRIBUTES[name]]].values for name in FIGURES},
        duration=float(data.attrs["statistics_duration"]),
        spectra=curves(values=data.psd.values / (2 * np.pi)),
        transfer=curves(values=to_wave),
        wind_transfer=curves(values=data.rao_wind.values) if np.any(data.wind_psd.values) else None,
    )


def _of_records(records: Records, label: str) -> Side:
    """Return the statistics, spectra and RAOs of a single time series.

    Channels at rest have only a mean and a standard deviation.
    """
    (file,) = records.files
    try:
        segment = choose_segment(records.duration)
    except ValueError as error:
        raise FormatError(file, None, "a record for spectra", str(error)) from None
    spectra = estimate(records.cut_waves, records.cut_channels, records.step, segment)

    # The slices [1:] leave out the zero frequency. Spectra are converted to per rad/s.
    omega = 2 * np.pi * spectra.frequency[1:]
    units = tuple(STANDARD_CHANNELS[name] for name in records.names)
    curves = partial(Curves, label=label, omega=omega, names=records.names, units=units)
    height = period = transfer = None
    if np.any(records.cut_waves):
        height, period = _sea(omega, spectra.input_spectrum[1:] / (2 * np.pi))
        rao = np.where(spectra.coherence > _COHERENT, spectra.coherent_rao, np.nan)
        transfer = curves(values=rao[1:])

    statistics = sample_statistics(records.cut_channels[0], records.step, records.names)
    names = (*records.names, *(channel.name for channel in records.at_rest))
    figures = {}
    for figure in FIGURES:
        at_rest = [getattr(channel, figure, np.nan) for channel in records.at_rest]
        figures[figure] = np.append(getattr(statistics, _ATTRIBUTES[figure]), at_rest)
    return Side(
        case=Path(file).stem,
        wave_height=height,
        wave_period=period,
        wind_speed=None if records.wind is None else float(np.mean(records.cut(records.wind))),
        names=names,
        units=tuple(STANDARD_CHANNELS[name] for name in names),
        figures=figures,
        duration=records.duration,
        spectra=curves(values=spectra.output_spectrum[1:] / (2 * np.pi)),
        transfer=transfer,
    )


def _of_spectra(table: FrequencyTable, label: str) -> Side:
    """Return the channels of a file of spectra, whose means and phases are unknown."""
    names = tuple(name for name in table.spectra if name in STANDARD_CHANNELS)
    if not names:
        hint = "Name a table of RAOs in table REFERENCES of a study, and use fowtio validate"
        raise FormatError(table.source, expected="response spectra", hint=hint)
    units = tuple(STANDARD_CHANNELS[n] for n in names)
    spectra = np.stack([table.spectra[n] for n in names], 1)
    sea = table.spectra.get(WAVE, np.zeros_like(table.omega))
    unknown = np.full(len(names), np.nan)
    spectral_moments = stress_moments(spectra.T, table.omega)
    statistics = moment_statistics(names, units, unknown, spectral_moments, Settings.duration)
    curves = partial(Curves, label=label, omega=table.omega, names=names, units=units)

    # The RAO magnitude is √(S_response / S_waves), where the waves have energy.
    has_energy = sea > 1e-4 * sea.max()
    wave = np.where(has_energy, sea, np.nan)[:, None]
    figures = {"std": statistics.std, "equivalent": statistics.equivalent_range}
    height, period = _sea(table.omega, sea) if sea.any() else (None, None)
    return Side(
        case=Path(table.source).stem,
        wave_height=height,
        wave_period=period,
        wind_speed=None,
        names=names,
        units=units,
        figures={name: figures.get(name, unknown) for name in FIGURES},
        duration=statistics.duration,
        spectra=curves(values=spectra),
        transfer=curves(values=np.sqrt(spectra / wave)) if sea.any() else None,
    )


def _sea(omega: np.ndarray, spectrum: np.ndarray) -> tuple[float, float | None]:
    """Return Hs = 4 √m₀ [m] and the energy period 2π m₋₁ / m₀ [s], which is None in still water."""
    low, high = (2 * np.pi * hertz for hertz in _SEA_BAND)
    inside = (omega >= low) & (omega <= high)
    m_0, m_minus_1 = map(float, moments(spectrum[inside], omega[inside], [0, -1]))
    if not m_0 > 0:
        return 0.0, None
    return 4 * m_0**0.5, 2 * np.pi * m_minus_1 / m_0
