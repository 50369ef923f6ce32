"""Simulation of an FMU, and its errors against a record in the same waves and wind."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.errors import FormatError, ModelError, require_type
from fowtio.export.fmu.simulation.simulate import Simulation, run_fmu
from fowtio.formats.series.channels import NOTE, WAVE, WIND, ChannelFinding
from fowtio.formats.series.read import read_timeseries
from fowtio.formats.series.record import PLATFORM, RecordSetup, read_record
from fowtio.formats.timeseries import TimeSeries
from fowtio.platform_motion import PlatformMotion
from fowtio.progress import log
from fowtio.validation.evaluation import channel_errors
from fowtio.validation.reference.records import Records, finding_alerts, records_of
from fowtio.validation.reference.sample_statistics import sample_statistics
from fowtio.validation.results import ChannelErrors
from fowtio_model.describe import brief_repr, internal
from fowtio_model.timeseries.reconstruct import correlation

DISCARD = 2000.0  # s, by default, if the FMU is compared with a record


@dataclass(frozen=True, eq=False, kw_only=True)
class ChannelMatch(ChannelErrors):
    """One output of the FMU beside the record, after the transient.

    Attributes
    ----------
    name, channel, unit : str
        Output of the FMU, its name in OpenFAST, and its SI unit.
    correlation : float
        Zero for an output that does not vary.
    difference : float
        Standard deviation of the difference over that of the record.
    """

    name: str = internal()
    channel: str
    unit: str = internal()
    correlation: float
    difference: float


@dataclass(frozen=True, eq=False, kw_only=True)
class ComparedSimulation(Simulation):
    """Time series of an FMU, and their errors if a record has the same channels.

    Attributes
    ----------
    time, values : (times,) and (times, outputs) array
        The instants [s], and the outputs in SI units.
    names, units : tuple of str
        Name and unit of each output.
    discard : float
        Start of the statistics and of the comparison [s].
    records : Records or None
        The part of the reference that was simulated.
    matches : tuple of ChannelMatch
        One for each channel that moves in it.
    alerts : tuple of Alert
        On the valid range of the FMU, and on the reference.
    """

    discard: float
    records: Records | None = None
    matches: tuple[ChannelMatch, ...] = ()
    alerts: tuple[Alert, ...] = ()

    __repr__ = brief_repr

    @property
    def settled_values(self) -> np.ndarray:
        """The outputs (times, outputs) from the time `discard` on."""
        return self.values[self.time >= self.discard]


def simulate_fmu(
    path: str | Path,
    *,
    duration: float | None = None,
    step: float | None = None,
    elevation: str | Path | None = None,
    motion: PlatformMotion | None = None,
    inputs: str | Path | None = None,
    controller: str | Path | None = None,
    library: str | Path | None = None,
    start: Mapping[str, float] | None = None,
    outputs: Sequence[str] | None = None,
    discard: float | None = None,
    allow_deck_libraries: bool = False,
    note: Callable[[str], None] = log.warning,
) -> ComparedSimulation:
    """Simulate an FMU in co-simulation, and compare it with the record that drives it.

    Parameters
    ----------
    path : str or Path
        An FMU that `export_fmu` has written.
    duration, step : float, optional
        Length and time step of the simulation [s]. By default 600 s in steps of 0.1 s; with a
        record, its duration less Wave.TimeShift, and a fraction of its step.
    elevation : str or Path, optional
        Time series whose wave elevation (Wave1Elev) and wind drive the FMU; see `read_timeseries`.
    motion : fowtio.events.PlatformMotion, optional
        For an FMU with the inputs "motion", in place of `elevation`. A time series also gives its
        wind and its duration, and is compared with the FMU. The default step is 0.025 s.
    inputs : str or Path, optional
        Table with the time and any inputs of the FMU, such as "Rotor.BladePitch (deg)". They take
        precedence over record and controller. Without a record, its end is the default duration.
    controller : str or Path, optional
        Input file of ROSCO (DISCON.IN), which then sets blade pitch and generator torque.
    library : str or Path, optional
        Another controller with a Bladed interface, by default that of the package rosco.
    start : mapping of str to float, optional
        Parameters by name, such as Sea.Hs.
    outputs : sequence of str, optional
        By default all.
    discard : float, optional
        Start of the statistics and of the comparison [s]. With a record it is by default 2000 s,
        or half of a shorter simulation. Without one, nothing is discarded by default.
    allow_deck_libraries : bool
        Let ROSCO load an external controller that its input file names (Ext_Mode).
    note : callable
        Receives a line before each native library is loaded.

    Returns
    -------
    ComparedSimulation
        The time series of the outputs, and their errors if the record has the same channels.

    Raises
    ------
    FormatError
        A file cannot be read, or the FMU has no variable of that name.
    ModelError
        The FMU refuses a parameter, or the duration, step or discarded time is out of range.

    Examples
    --------
    >>> exported = fowtio.export_fmu(fowtio.build("my_study/input/oc4.fst"), "oc4.fmu")
    >>> simulation = fowtio.simulate_fmu("oc4.fmu", duration=600.0, start={"Sea.Hs": 3.0})
    """
    for name, value in (("duration", duration), ("step", step), ("discard", discard)):
        if value is not None and not (0 < value < np.inf or (value == 0 and name == "discard")):
            raise ModelError(f"the {name} is {value:g} s; expected a positive number")
    require_type("motion", motion, PlatformMotion | None, "a fowtio.events.PlatformMotion")
    if motion is not None and elevation is not None:
        raise ModelError("waves do not act on a prescribed motion; omit the elevation")
    reference = None if elevation is None else read_timeseries(elevation)
    if motion is not None:
        reference = motion.series
    defects = motion.alerts if motion else ()
    simulation = run_fmu(
        path,
        duration=duration,
        step=step,
        reference=reference,
        motion=motion,
        inputs=inputs,
        controller=controller,
        library=library,
        start=start,
        outputs=outputs,
        allow_deck_libraries=allow_deck_libraries,
        note=note,
    )
    if motion is not None and reference is not None and len(reference.names) <= len(PLATFORM):
        simulation, reference = replace(simulation, reference=None), None  # it has only motions
    end = float(simulation.time[-1])
    if discard is None:
        # Without a record, the start may be the subject of the simulation, as in a free decay.
        discard = 0.0 if reference is None else min(DISCARD, end / 2)
    elif discard >= end:
        raise ModelError(f"the simulation ends at {end:g} s; simulate longer, or discard less")
    compared = compare_simulation(simulation, discard)
    alerts = dict.fromkeys((*_range_alerts(simulation), *defects, *compared.alerts))
    return replace(compared, alerts=tuple(alerts))


def _range_alerts(simulation: Simulation) -> Iterator[Alert]:
    """Warn if the FMU's output Status.InRange shows that it has left its valid range."""
    if "Status.InRange" not in simulation.names:
        return
    is_outside = simulation.values[:, simulation.names.index("Status.InRange")] < 0.5
    if is_outside.any():
        yield Alert(
            severity=WARNING,
            code="fmu_range",
            message=f"The FMU is outside its valid range for {100 * is_outside.mean():.3g} % of"
            f" the time, first at {simulation.time[is_outside][0]:g} s. Its messages"
            " above give the reason.",
            remedy="Distrust the results from then on. For other wind speeds or waves, export again"
            " with --wind-speed or --case.",
        )


def compare_simulation(simulation: Simulation, discard: float) -> ComparedSimulation:
    """Compare the outputs of an FMU with its reference, after a transient [s]."""
    uncompared = ComparedSimulation(**vars(simulation), discard=discard)
    if simulation.reference is None:
        return uncompared
    try:
        records = _simulated_part(simulation, simulation.reference, discard)
    except (FormatError, ModelError) as error:  # the time series are still of use
        finding = ChannelFinding(NOTE, "The FMU is not compared", str(error).rstrip("."))
        return replace(uncompared, alerts=tuple(finding_alerts([finding])))
    return replace(
        uncompared,
        records=records,
        matches=tuple(_matches(simulation, records)) if records.names else (),
        alerts=tuple(finding_alerts(records.findings)),
    )


def _simulated_part(simulation: Simulation, reference: TimeSeries, discard: float) -> Records:
    """Read the channels of the FMU's outputs, for the time that both have."""
    units = {channel: simulation.units[k] for channel, k in simulation.channels.items()}
    units.pop("Azimuth", None)  # beside its sawtooth, small rotations would count as at rest
    start = reference.time[0]
    end = min(start + simulation.time[-1], reference.time[-1])
    # The driving channels are read too, so that their defects are reported.
    driving = {WAVE: "m", WIND: "m/s"} if "Wind.Speed" in simulation.driven_by else {WAVE: "m"}
    record = read_record(reference, RecordSetup(window=(start, end)), units | driving)
    return records_of([record], units, discard)


def _matches(simulation: Simulation, records: Records) -> Iterator[ChannelMatch]:
    """Yield the errors of each output of the FMU that has a varying channel in the record.

    The outputs are interpolated to the samples of the record, so that both miss the same peaks.
    """
    (recorded,) = records.cut_channels
    time = (records.start + np.arange(len(recorded))) * records.step
    outputs = [simulation.channels[channel] for channel in records.names]
    simulated = np.column_stack(
        [np.interp(time, simulation.time, simulation.values[:, k]) for k in outputs]
    )
    errors = channel_errors(
        sample_statistics(simulated, records.step, records.names),
        sample_statistics(recorded, records.step, records.names),
        records.datum,
    )
    correlations = np.nan_to_num(correlation(simulated, recorded))
    differences = (simulated - recorded).std(axis=0) / recorded.std(axis=0)
    for k, output in enumerate(outputs):
        yield ChannelMatch(
            **asdict(errors[k]),
            name=simulation.names[output],
            channel=records.names[k],
            unit=simulation.units[output],
            correlation=float(correlations[k]),
            difference=float(differences[k]),
        )
