"""Synthesised time histories of one load case, with OpenFAST's names and units."""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.alerts import WARNING, Alert, concerning, require_plausible
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.results import LoadCaseResult
from fowtio.atomic import safe_name
from fowtio.errors import ModelError
from fowtio.formats.series.table import write_series_csv
from fowtio.formats.timeseries import TimeSeries
from fowtio.formats.units import openfast_unit
from fowtio.report.document import Document, Verbatim
from fowtio.results.checks import all_alerts, assembly_alerts
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.study_file import Study
from model.loads.channels import channel_response, join_outputs
from model.timeseries.synthesis import synthesise, with_rotation

_SAMPLES_PER_PEAK = 12  # sampling then reduces the load ranges by (π / 12)² / 6 = 1.1 %


@dataclass(frozen=True, eq=False, kw_only=True)
class HistoryFile:
    """Time histories and the file that holds them.

    Attributes
    ----------
    alerts : tuple of Alert
        Warnings about the load case.
    """

    file: Path
    item: LoadCaseResult
    series: TimeSeries
    alerts: tuple[Alert, ...] = ()


def write_history(
    study: Study,
    folder: str | Path,
    case: str | None = None,
    duration: float = 3600.0,
    step: float | None = None,
    seed: int = 1,
) -> HistoryFile:
    """Synthesise time histories of every channel of a load case and write them as CSV.

    Parameters
    ----------
    case : str or None
        Name of the load case, by default the first.
    duration, step, seed
        As in `synthesised_series`.

    Raises
    ------
    ModelError
        There is no such load case, or duration and step do not fit it.
    """
    model = assemble_study(study)
    chosen = model.cases[0] if case is None else model.named_case(case)
    require_plausible(assembly_alerts(model), chosen.name)
    item = solve_cases(model, [chosen])[0]
    alerts = concerning(all_alerts(model.model, [item]), [chosen.name])
    require_plausible(alerts)
    series = synthesised_series(item, duration, step, seed)
    if step is not None and step > 2 * (needed := resolving_step(item)):
        text = (
            f"The time step of {step:g} s misses peaks of the fastest channels: their DELs are low."
        )
        remedy = f"Use a time step of {needed:g} s, the default."
        alerts += (Alert(severity=WARNING, code="history_step", message=text, remedy=remedy),)
    file = Path(folder) / f"history_{safe_name(chosen.name)}_seed{seed}.csv"
    return HistoryFile(file=write_series_csv(series, file), item=item, series=series, alerts=alerts)


def resolving_step(item: LoadCaseResult) -> float:
    """Return a round time step [s], at most 0.5 s, that resolves the peaks of all channels."""
    found = item.statistics
    m0, _, _, m4 = found.moments[found.std > 1e-6].T  # in SI units, the rest is rounding noise
    # A sine with the same ratio of curvature to amplitude has the frequency (m4 / m0)^¼.
    longest = 1 / (_SAMPLES_PER_PEAK * np.max((m4 / m0) ** 0.25, initial=1 / 6))
    steps = np.array([1, 2, 2.5, 5]) / 10 ** -np.floor(np.log10(longest))
    return float(steps[steps <= longest * (1 + 1e-9)][-1])


def synthesised_series(
    item: LoadCaseResult, duration: float = 3600.0, step: float | None = None, seed: int = 1
) -> TimeSeries:
    """Return one realisation of all channels of a load case, with OpenFAST's names and units.

    Parameters
    ----------
    duration, step : float
        [s]. The default step is that of `resolving_step`.

    Returns
    -------
    TimeSeries
        Wave elevation, rotor-effective wind speed about its mean, and every channel.

    Raises
    ------
    ModelError
        Duration and step do not fit the spectra.
    """
    step, point = resolving_step(item) if step is None else step, item.point
    outputs = join_outputs([point.outputs, point.cyclic])
    channels = channel_response(outputs, item.response)
    channels = replace(channels, mean=channels.mean * ~np.isin(outputs.names, point.cyclic.names))
    try:
        found = synthesise(outputs, channels, item.response, duration, step, seed, item.rotor)
    except ValueError as error:
        raise ModelError(str(error)) from None
    if (rotating := point.rotating(item.response)) and rotating.periodic:
        found = with_rotation(found, rotating.periodic, seed, simulated=item.rotor is not None)
    data = np.clip(found.data, *item.point.limits(found.names))
    units, factors = zip(*map(openfast_unit, found.names, found.units), strict=True)
    return TimeSeries(
        time=found.time,
        data=np.column_stack([found.elevation, found.wind, data * factors]),
        names=("Wave1Elev", "RotorWind", *found.names),
        units=("m", "m/s", *units),
        description=f"synthesised response to load case {item.case.name}, seed {seed}",
    )


def history_document(history: HistoryFile) -> Document:
    """Return the file of time histories and the standard deviations of its channels."""
    channels, series = history.item.channels, history.series
    units = dict(zip(channels.names, channels.units, strict=True))
    std = {n: np.std(series.channel(n)) / openfast_unit(n, unit)[1] for n, unit in units.items()}
    data = {
        "file": history.file,
        "state": history.item.case.name,
        "units": {"std": units},
        "std": std,
    }
    samples = f"{len(series.time)} samples of {series.time[1] - series.time[0]:g} s"
    text = f"{history.file}: {len(series.names)} channels, {samples}"
    return Document(alerts=history.alerts, summary=[Verbatim(text)], data=data)
