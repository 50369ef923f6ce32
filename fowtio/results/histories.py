"""Synthesised time histories of one state, with OpenFAST's names and units."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.alerts import Alert, concerning, require_plausible
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.assembly import build
from fowtio.analysis.results import LoadCaseResult
from fowtio.atomic import safe_name
from fowtio.checks import all_alerts, assembly_alerts
from fowtio.errors import ModelError
from fowtio.formats.openfast.output import TimeSeries
from fowtio.formats.series import write_series_csv
from fowtio.formats.units import openfast_unit
from fowtio.report.document import Document, Verbatim
from fowtio.study.case import Study
from model.timeseries.synthesis import synthesise


@dataclass(frozen=True, eq=False, kw_only=True)
class HistoryFile:
    """Time histories and the file that holds them.

    Attributes
    ----------
    item : LoadCaseResult
        The state and its responses.
    alerts : tuple of Alert
        Warnings about the load case.
    """

    file: Path
    item: LoadCaseResult
    series: TimeSeries
    alerts: tuple[Alert, ...] = ()


def write_history(
    case: Study,
    folder: str | Path,
    state: str | None = None,
    duration: float = 3600.0,
    step: float = 0.5,
    seed: int = 1,
) -> HistoryFile:
    """Synthesise time histories of every channel of a state and write them as CSV.

    Parameters
    ----------
    case : Study
        Study.
    folder : str or Path
        Folder for the file.
    state : str or None
        Name of the state, by default the first.
    duration, step, seed
        As in `state_series`.

    Raises
    ------
    ModelError
        There is no such state, or duration and step do not fit it.
    """
    model = build(case)
    chosen = next((s for s in model.states if state in (None, s.name)), None)
    if chosen is None:
        raise ModelError(f"no state {state!r}; there are {', '.join(s.name for s in model.states)}")
    require_plausible(assembly_alerts(model), chosen.name)
    item = solve_cases(model, [chosen])[0]
    alerts = concerning(all_alerts(model.model, [item]), [chosen.name])
    require_plausible(alerts)
    series = state_series(item, duration, step, seed)
    file = Path(folder) / f"history_{safe_name(chosen.name)}_seed{seed}.csv"
    return HistoryFile(file=write_series_csv(series, file), item=item, series=series, alerts=alerts)


def state_series(
    item: LoadCaseResult, duration: float = 3600.0, step: float = 0.5, seed: int = 1
) -> TimeSeries:
    """Return one realisation of all channels of a state, with OpenFAST's names and units.

    Parameters
    ----------
    duration, step : float
        [s]
    seed : int
        Seed of the random phases.

    Returns
    -------
    TimeSeries
        Wave elevation, wind averaged over the rotor about its mean, and every channel.

    Raises
    ------
    ModelError
        Duration and step do not fit the spectra.
    """
    try:
        found = synthesise(item.channels, item.response, duration, step, seed)
    except ValueError as error:
        raise ModelError(str(error)) from None
    units, factors = zip(*map(openfast_unit, found.names, found.units), strict=True)
    return TimeSeries(
        time=found.time,
        data=np.column_stack([found.elevation, found.wind, found.data * factors]),
        names=("Wave1Elev", "RotorWind", *found.names),
        units=("m", "m/s", *units),
        description=f"synthesised response to state {item.state.name}, seed {seed}",
    )


def history_document(history: HistoryFile) -> Document:
    """Return the file of time histories and the standard deviations of its channels."""
    channels, series = history.item.channels, history.series
    units = dict(zip(channels.names, channels.units, strict=True))
    std = {n: np.std(series.channel(n)) / openfast_unit(n, unit)[1] for n, unit in units.items()}
    data = {
        "file": history.file,
        "state": history.item.state.name,
        "units": {"std": units},
        "std": std,
    }
    samples = f"{len(series.time)} samples of {series.time[1] - series.time[0]:g} s"
    text = f"{history.file}: {len(series.names)} channels, {samples}"
    return Document(alerts=history.alerts, summary=[Verbatim(text)], data=data)
