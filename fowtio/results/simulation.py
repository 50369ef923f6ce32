"""Simulated time series of one load case, with OpenFAST's names and units."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import ERROR, WARNING, Alert, concerning, require_plausible
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import assemble_model, named_case
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.simulation import Realisation, check_record_size, simulate_channels
from fowtio.atomic import atomic_folder, safe_name
from fowtio.errors import ModelError
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.openfast.turbsim import hub_wind
from fowtio.formats.openfast.wind_files import read_wind_field, require_rotor_inside
from fowtio.formats.series.channels import ROTOR_WIND, WAVE, file_channels
from fowtio.formats.series.read import SeriesSource, read_timeseries
from fowtio.formats.series.table import write_series_csv
from fowtio.formats.timeseries import TimeSeries
from fowtio.formats.units import openfast_unit
from fowtio.progress import log
from fowtio.report.document import Document
from fowtio.results.checks import all_alerts
from fowtio_model.environment.wind_field import WindField
from fowtio_model.timeseries.sampling import std_scatter

DURATION = 3600.0  # s
_SAMPLES_PER_PEAK = 12  # sampling then reduces the load ranges by (π / 12)² / 6 = 1.1 %
_FEWEST_SAMPLES = 10
_DIGITS = 9  # in the CSV file; more would be rounding noise, and take thrice as long to write
_SAME_WIND = 0.02  # relative difference between the mean wind speeds of field and load case
_SCATTER_CHANNELS = ("PtfmSurge", "PtfmPitch", "TwrBsMyt", "RotSpeed")
_NOISE = 1e-6  # in SI units; a smaller standard deviation is due to rounding
# These alerts concern the statistics of `run`; a record has the forces that they lack.
_OF_LINEAR_STATISTICS = ("taut_line", "line_shape", "large_motion")
_INSTABILITIES = ("unstable", "edgewise")
HUB_WIND = "Wind1VelX"
_INPUT_UNITS = {WAVE: "m", ROTOR_WIND: "m/s", HUB_WIND: "m/s"}


def analysed_case(model: Model, case: LoadCase | str | None) -> CaseSolution:
    """Return the linear analysis of one load case, by default the first of the study."""
    if not isinstance(case, LoadCase):
        cases = model.source.load_cases if model.source else ()
        case = named_case(cases, cases[0].name if cases and case is None else str(case))
    return solve_cases(assemble_model(model, [case], model.settings.linear))[0]


def simulated_series(
    result: CaseSolution,
    duration: float | None = None,
    step: float | None = None,
    seed: int = 1,
    waves: SeriesSource | None = None,
    wind: str | Path | None = None,
) -> TimeSeries:
    """Return the time series of a solved load case; see `simulate`."""
    field = None if wind is None else _checked_field(result, Path(wind))

    # The instants are those of given waves, or else they follow from duration and step.
    known: dict[str, np.ndarray] = {}  # the recorded wave elevation and azimuth
    if waves is None:
        step = resolving_step(result) if step is None else step
        if duration is None:
            duration = DURATION if field is None else field.duration - 2 * field.lead
        # An invalid step or duration gives no samples, which is reported below.
        count = round(duration / step) if 0 < step < duration < np.inf else 0
        if count:  # before the instants themselves can fill the memory
            check_record_size(result, Realisation(count=count, step=step, field=field))
        time = step * np.arange(count)
    elif duration or step:
        raise ModelError("given waves have their own duration and step; omit both options")
    else:
        time, known = _recorded(read_timeseries(waves))
    if len(time) < _FEWEST_SAMPLES:
        raise ModelError(
            f"expected ten or more time steps, but the record has {len(time)}; "
            "give a positive duration of at least ten times the step"
        )
    if seed < 0:
        raise ModelError(f"expected a seed of 0 or more; found {seed}")
    if field is not None and not field.periodic and time[-1] + field.lead > field.duration:
        raise ModelError(f"{wind}: the field ends before {time[-1]:g} s, and does not repeat")

    # At time zero, the field has already passed the origin by its `lead` [s], as in InflowWind.
    given = Realisation(
        count=len(time),
        step=time[1] - time[0],
        seed=seed,
        elevation=known.get(WAVE),
        azimuth=known.get("Azimuth"),
        field=field,
        start=time[0] + (field.lead if field else 0.0),
    )
    if waves is not None:
        check_record_size(result, given)
    log.info(f"simulating {time[-1] - time[0]:.0f} s of {result.case.name}")
    description = f"simulated response to load case {result.case.name}, seed {seed}"
    return in_openfast_units(result, time, simulate_channels(result, given), description)


def in_openfast_units(
    result: CaseSolution, time: np.ndarray, series: dict[str, np.ndarray], description: str
) -> TimeSeries:
    """Convert the simulated histories of a load case from SI to a series in OpenFAST's units.

    `series` maps the names of inputs and channels to their values at the instants `time` [s].
    """
    outputs = result.point.outputs
    si_units = _INPUT_UNITS | dict(zip(outputs.names, outputs.units, strict=True))
    units, factors = zip(*(openfast_unit(name, si_units[name]) for name in series), strict=True)
    return TimeSeries(
        time=time,
        data=np.transpose(list(series.values())) * factors,
        names=tuple(series),
        units=units,
        description=description,
    )


def _recorded(record: TimeSeries) -> tuple[np.ndarray, dict[str, np.ndarray]]:
    """Return equally spaced times, and a record's wave elevation and any azimuth in SI units."""
    columns, _ = file_channels(record, {WAVE: "m", "Azimuth": "rad"})
    steps = np.diff(record.time)
    if WAVE not in columns:
        raise ModelError(f"{record.source}: expected the channel {WAVE}")
    used = {column.name for column in columns.values()}
    places = [gap.start for gap in record.gaps if gap.channel in used]
    if places := places or list(record.time[:-1][~np.isclose(steps, steps[:1], rtol=0.01)]):
        raise ModelError(
            f"{record.source}: expected the channel {WAVE} at even steps without gaps, found a gap"
            f" after {places[0]:g} s. Fill it, or cut the record there."
        )
    for note in record.notes:
        log.warning(f"{record.source}: {note}.")
    known = {name: c.factor * record.channel(c.name).astype(float) for name, c in columns.items()}
    return np.linspace(record.time[0], record.time[-1], len(record.time)), known


def _checked_field(result: CaseSolution, path: Path) -> WindField:
    """Read a TurbSim wind field, and check that it suits a load case.

    The turbine must have blade elements in turbulence, the grid must cover the rotor, and the mean
    wind speed at the hub must be that of the load case.
    """
    point, speed = result.point, result.case.wind_speed
    field = read_wind_field(path, point.structure.hub_height)
    if point.system.linear_turbine.turbulence is None:
        raise ModelError(
            f"{path}: a wind field needs a load case with turbulence, and AeroDyn's blade data"
        )
    # The tower may stand off the platform's origin. This is its distance from it across the wind.
    lateral = -point.turbine.frame.inverse.position[1]
    require_rotor_inside(field, point.structure.rotor.diameter, lateral)
    mean_u, mean_v = hub_wind(field)[:, :2].mean(axis=0, dtype=float)  # horizontal components
    at_hub = np.hypot(mean_u, mean_v)
    if abs(at_hub - speed) > _SAME_WIND * speed:
        raise ModelError(
            f"{path}: the mean wind speed is {at_hub:.3g} m/s at the hub, but that of load case"
            f" {result.case.name!r} is {speed:.3g} m/s"
        )
    return field


def resolving_step(item: CaseSolution) -> float:
    """Return a round time step [s], at most 0.5 s, that resolves the peaks of all channels."""
    statistics = item.statistics
    m0, _, _, m4 = statistics.moments[statistics.std > _NOISE].T
    # A sine with the same ratio of curvature to amplitude has the frequency (m4 / m0)^¼.
    return step_for_peaks(np.max((m4 / m0) ** 0.25, initial=0.0))


def step_for_peaks(frequency: float) -> float:
    """Return a round time step [s], at most 0.5 s, that resolves the peaks of a sine [Hz]."""
    # The floor of 1/6 Hz gives the longest step of 0.5 s.
    longest = 1 / (_SAMPLES_PER_PEAK * max(frequency, 1 / 6))

    # Take the longest round step in the same decade that does not exceed this limit.
    exponent = np.floor(np.log10(longest))
    steps = np.array([1, 2, 2.5, 5]) / 10**-exponent
    return float(steps[steps <= longest * (1 + 1e-9)][-1])


def _scatter(result: CaseSolution, duration: float) -> dict[str, float]:
    """Return how much σ of the main channels scatters between random records, as a fraction of σ.

    The records have a `duration` [s]. The result is empty in a regular wave or without excitation.
    """
    inputs = result.response.excitation
    if inputs.regular or not inputs.stacked().any():
        return {}
    scatter = std_scatter(result.omega, result.fixed_frame_spectra.total.T, duration)
    return {
        name: float(value)
        for name, value in zip(result.point.outputs.names, scatter, strict=True)
        if name in _SCATTER_CHANNELS and result.statistics[name].std > _NOISE
    }


def _record_alerts(result: CaseSolution, step: float, duration: float) -> Iterator[Alert]:
    """Warn if a record with this time step and duration [s] misses peaks or rotor positions."""
    needed_step = resolving_step(result)
    if step > 2 * needed_step:
        yield Alert(
            severity=WARNING,
            code="history_step",
            message="The fatigue loads (DELs) of the fastest channels are too low, because the"
            f" time step of {step:g} s misses their peaks.",
            remedy=f"Use a time step of {needed_step:g} s, also in given waves.",
        )

    point = result.point
    # The frequency domain averages over the azimuth of an idling or unlocked parked rotor.
    is_averaged_at_rest = point.operation.parked is not None and point.system.linear_turbine.rotates
    revolutions = abs(point.turbine.rotor_speed) * duration / (2 * np.pi)
    if result.case.wind_speed and is_averaged_at_rest and revolutions < 1:
        yield Alert(
            severity=WARNING,
            code="record_azimuth",
            message="The loads of blades and yaw bearing, and the side-side loads of the tower,"
            " can be much too low. The rotor makes less than one revolution, so the record misses"
            " some of its positions.",
            remedy="Simulate several seeds, or a parked rotor with several values of Azimuth.",
        )


def write_simulation_of(
    model: Model, folder: Path, case: LoadCase | str | None, seed: int, **given: Any
) -> Document:
    """Write the time series of `simulate` as OpenFAST's binary output and as CSV.

    `given` holds the duration, step, waves and wind, as in `simulated_series`.
    """
    result = analysed_case(model, case)
    name = result.case.name
    alerts = concerning(all_alerts(model, [result]), [name])
    require_plausible(alerts)
    try:
        series = simulated_series(result, seed=seed, **given)
    except ModelError as error:  # an instability explains why the iteration diverges
        instabilities = [alert for alert in alerts if alert.code in _INSTABILITIES]
        raise ModelError("\n".join(map(str, (error, *instabilities)))) from None
    step = series.time[1] - series.time[0]
    duration = len(series.time) * step
    alerts = tuple(a for a in alerts if a.code not in _OF_LINEAR_STATISTICS or a.severity == ERROR)
    alerts += tuple(_record_alerts(result, step, duration))

    # The files of given waves have another name, because the waves may be those of a simulation.
    stem = f"{'replay' if given.get('waves') else 'history'}_{safe_name(name)}_seed{seed}"
    with atomic_folder(folder) as temporary:
        table = write_series_csv(series, temporary / f"{stem}.csv", _DIGITS)
        binary = write_outb(series, temporary / f"{stem}.outb")
    files = [folder / table.name, folder / binary.name]

    summary = [f"{name}: {len(series.names)} channels in {len(series.time)} steps of {step:g} s."]
    if scatter := _scatter(result, duration):
        listed = ", ".join(f"{100 * value:.0f} % ({channel})" for channel, value in scatter.items())
        summary.append(
            f"In random waves and wind, the standard deviations of {duration:.0f} s scatter by"
            f" about {listed}. A longer record reduces this."
        )
    data = {"load_case": name, "std_scatter": scatter}
    return Document(alerts=alerts, summary=summary, files=files, data=data)
