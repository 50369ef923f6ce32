"""The response to an event.

After a release or a gust the turbine returns to its operating point, which suits the harmonic
balance. The other events end elsewhere, so the runtime of the FMU steps through them.
"""

from __future__ import annotations

from contextlib import ExitStack
from dataclasses import dataclass, replace
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np
import scipy

from fowtio.alerts import WARNING, Alert, concerning, require_plausible
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import assemble_model
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.simulation import Realisation, check_record_size, simulate_channels
from fowtio.analysis.turbine.selection import is_aeroelastic
from fowtio.errors import ModelError
from fowtio.events import (
    EVENT_STEP,
    FEATHER,
    NOT_FEATHERED,
    SETTLING,
    Event,
    LineFailure,
    OperatingGust,
    PlatformMotion,
    Release,
    Shutdown,
    UniformWind,
    WindEvent,
    event_case,
    event_duration,
    require_possible,
    require_within,
    wind_of,
)
from fowtio.export.fmu.description import WIND_MEMORY
from fowtio.export.fmu.export import export_fmu
from fowtio.export.fmu.names import LINE_FAILURE, input_name, output_name
from fowtio.export.fmu.omissions import STILL_WATER, has_waves
from fowtio.export.fmu.simulation.runner import Runner, need_fmpy
from fowtio.export.state_space.fit import in_still_water, on_moving_base
from fowtio.formats.series.channels import WAVE
from fowtio.formats.timeseries import TimeSeries
from fowtio.progress import log
from fowtio.results.checks import all_alerts
from fowtio.results.simulation import HUB_WIND, analysed_case, in_openfast_units
from fowtio.simulation.moving_base import motion_response
from fowtio_model.dynamics.harmonic_balance import PULL_DURATION
from fowtio_model.environment.sea import SeaState
from fowtio_model.environment.wind import GUST_DURATION

_RECOVERY = 400.0  # s after the duration, in which a periodic response to a gust dies away
_TRIAL_HEIGHT, _TRIAL_PERIOD = 6.0, 14.0  # m, s; this sea moves lines about as fast as a release
_FMU_STEP = 0.025  # s, that of its controller
_POINT_SPACING = 3.0  # m/s, at most, between the operating points of the FMU
_IN_RANGE = "in_range"
_REMEDY = "Check the response with fowtio openfast, which takes the same event."

Channels = dict[str, np.ndarray]


@dataclass(frozen=True, eq=False)
class EventResponse:
    """The time series from the start of an event, and the conditions before it."""

    series: TimeSeries
    case: LoadCase
    alerts: tuple[Alert, ...]


def simulate_event(
    model: Model,
    case: LoadCase | str | None,
    event: Event,
    duration: float | None = None,
    step: float | None = None,
    seed: int = 1,
) -> EventResponse:
    """Return the response to an event; see `fowtio.simulate` for the arguments and errors."""
    case = event_case(model, case, event)
    if isinstance(event, UniformWind):
        model = _in_uniform_wind(model, case, event)
    if isinstance(event, PlatformMotion):
        model, case = on_moving_base(model), in_still_water(case)
    result = analysed_case(model, case)
    require_possible(event, result.point)
    alerts = event_alerts(result)
    require_plausible(alerts)

    if duration is None:
        duration = event_duration(event, model, case, result.point)
    if step is None:
        step = EVENT_STEP * model.time_scale
    if not 0 < step < duration < np.inf or seed < 0:
        raise ModelError(
            "expected a positive time step below the duration, and a seed of 0 or more; found"
            f" {step:g} s, {duration:g} s and {seed}"
        )
    require_within(event, duration)

    steps = round(duration / step)
    check_record_size(result, Realisation(count=steps, step=step))
    time = step * np.arange(steps + 1)
    log.info(f"simulating {duration:.0f} s of {case.name}")
    # In waves, an unstable floater has no periodic response from which a gust could start.
    is_periodic = not has_waves(case) or all(alert.code != "unstable" for alert in alerts)
    # The harmonic balance needs an event that ends at the operating point. The others are
    # integrated in time by an FMU.
    if isinstance(event, Release) or (isinstance(event, OperatingGust) and is_periodic):
        channels = _by_harmonic_balance(result, event, time, seed)
    elif isinstance(event, PlatformMotion):
        channels, fmu_alerts = motion_response(result, event, time)
        alerts += fmu_alerts
    else:
        with EventRunner(result) as runner:
            channels, fmu_alerts = runner.response(event, time, seed)
        alerts += fmu_alerts

    if wind_event := wind_of(event):
        wind = wind_event.table(model, case)
        horizontal = wind.hub_speed * np.cos(model.upflow)
        channels = {HUB_WIND: np.interp(time, wind.time, horizontal), **channels}
    description = f"simulated {event.name} in load case {case.name}, seed {seed}"
    series = in_openfast_units(result, time, channels, description)
    return EventResponse(series, case, tuple(alerts))


def _in_uniform_wind(model: Model, case: LoadCase, event: UniformWind) -> Model:
    """Return the model with the upflow of a wind file.

    Raise ModelError if the file has changes of the wind that the model cannot follow.
    """
    wind = event.table(model, case)
    unsupported = wind.other_changes
    upflow = float(wind.inclination[0])
    if upflow and not is_aeroelastic(model, case.operation):
        unsupported.append("upflow, which needs blade data")
    if unsupported:
        raise ModelError(
            f"{event.path}: the model cannot follow {', '.join(unsupported)}; run this wind with"
            " fowtio openfast"
        )
    return replace(model, upflow=model.upflow + upflow) if upflow else model


def event_alerts(result: CaseSolution) -> list[Alert]:
    """Return the alerts of the load case.

    Many floaters are unstable in a steady wind just above rated. An event has a response
    nevertheless, because it is short and the nonlinear forces limit the motion.
    """
    alerts = concerning(all_alerts(result.model, [result]), [result.case.name])
    return [replace(a, severity=WARNING) if a.code == "unstable" else a for a in alerts]


def _by_harmonic_balance(
    result: CaseSolution, event: Release | OperatingGust, time: np.ndarray, seed: int
) -> Channels:
    """Return the channels in SI units at times [s] after a release or the start of a gust.

    The solution is periodic, so its record is longer than the output. In the extra time, the
    floater is pulled to its offsets, or recovers from the gust.
    """
    step = EVENT_STEP * result.model.time_scale  # a coarse output must not blunt the event
    if isinstance(event, Release):
        solved_time = np.arange(0.0, time[-1] + PULL_DURATION * result.model.time_scale, step)
        # The set-down is the heave by which the moorings pull the displaced platform down.
        offsets = event.with_set_down(result.point)
        realisation = Realisation(count=len(solved_time), step=step, seed=seed, release=offsets)
    else:
        solved_time = np.arange(0.0, time[-1] + _RECOVERY, step)
        wind = event.table(result.model, result.case)
        realisation = Realisation(
            count=len(solved_time),
            step=step,
            seed=seed,
            rotor_wind=np.interp(solved_time, wind.time, wind.hub_speed),
            # Still water hardly damps what remains of the gust of the period before. A release
            # without offsets, {}, therefore makes the floater start at rest in its equilibrium.
            release=None if has_waves(result.case) else {},
        )

    # Dynamic lines need the linearised drag of a sea as a start, but the water remains still.
    if result.response.lines is not None and not has_waves(result.case):
        result = _in_trial_sea(result)
        realisation = replace(realisation, elevation=np.zeros(realisation.count))
    channels = simulate_channels(result, realisation)
    del channels["RotorWind"]
    return {name: np.interp(time, solved_time, values) for name, values in channels.items()}


def _in_trial_sea(result: CaseSolution) -> CaseSolution:
    """Return the load case solved in a nominal sea, as a start for iterating the line drag.

    In still water the linearised drag vanishes, so the modes of dynamic lines would be undamped.
    """
    scale = result.model.time_scale
    sea = SeaState(significant_height=_TRIAL_HEIGHT * scale**2, peak_period=_TRIAL_PERIOD * scale)
    return analysed_case(result.model, replace(result.case, sea=sea, more_seas=()))


class EventRunner(ExitStack):
    """Runs events in the FMUs of one load case, which are kept until the `with` block ends.

    The FMUs have the waves and any turbulence of the load case. Unless `silent`, they log where
    they leave their range.
    """

    def __init__(self, result: CaseSolution, *, silent: bool = False) -> None:
        super().__init__()
        need_fmpy()
        self._result = result
        self._silent = silent
        self._fmus: dict[tuple, tuple[Runner, list[Alert]]] = {}
        self._until_shutdown: dict[tuple, Channels] = {}

    def response(
        self,
        event: WindEvent | Shutdown | LineFailure,
        time: np.ndarray,
        seed: int,
        settling: float = SETTLING,
    ) -> tuple[Channels, list[Alert]]:
        """Return the channels in SI units at times [s] from the start of an event, and alerts.

        The FMU first runs for the `settling` time [s] before the event.
        """
        first_step = -round(settling / _FMU_STEP)
        fmu_time = _FMU_STEP * np.arange(first_step, np.ceil(time[-1] / _FMU_STEP) + 1)
        wind = np.full(len(fmu_time), self._result.case.wind_speed)
        if wind_event := wind_of(event):
            table = wind_event.table(self._result.model, self._result.case)
            wind = np.interp(fmu_time, table.time, table.hub_speed)

        if isinstance(event, Shutdown):
            commands = self._shutdown_commands(event, fmu_time, wind, seed)
            channels, alerts = self._run(seed, wind, speeds=[wind[0]], commands=commands)
            channels = {name: x for name, x in channels.items() if name not in NOT_FEATHERED}
        elif isinstance(event, LineFailure):
            failed, _ = input_name(f"{LINE_FAILURE}{event.line}")
            failures = {failed: 1.0 * (fmu_time > event.time - _FMU_STEP / 2)}
            channels, alerts = self._run(seed, wind, speeds=[], commands={}, failures=failures)
            # In still water nothing moves before the failure, and after it the lines are dynamic.
            alerts = [alert for alert in alerts if alert.kind != STILL_WATER]
        else:
            channels, alerts = self._run(seed, wind, _operating_speeds(wind), commands={})

        # The FMU also flags the wind of a gust, although its rotor follows that nonlinearly.
        checked_from = GUST_DURATION if isinstance(wind_event, OperatingGust) else 0.0
        out_of_range = channels.pop(_IN_RANGE) < 0.5  # the flag is 1 in range and 0 outside
        times_outside = fmu_time[out_of_range & (fmu_time >= checked_from)]
        if len(times_outside):
            text = (
                f"The response is uncertain after {times_outside[0]:.1f} s, because it then leaves"
                " the valid range of the model."
            )
            alerts.append(Alert(severity=WARNING, code="event_range", message=text, remedy=_REMEDY))
        return {name: np.interp(time, fmu_time, x) for name, x in channels.items()}, alerts

    def _shutdown_commands(
        self, event: Shutdown, time: np.ndarray, wind: np.ndarray, seed: int
    ) -> Channels:
        """Return the blade pitch [rad] and generator torque [N m] of a shutdown at each time [s].

        Only an FMU without a controller accepts these commands. Their values before the shutdown
        therefore come from a first run with the controller, in the same waves and `wind` [m/s].
        """
        # The shutdown begins at `event.delay`. The first run lasts at least to the end of the gust,
        # so that it can be stored and reused for shutdowns at other instants of the same gust.
        before = time <= max(event.delay, GUST_DURATION)
        key = seed, event.gust, before.sum()
        if key not in self._until_shutdown:
            self._until_shutdown[key], _ = self._run(
                seed, wind[before], speeds=[wind[0]], commands={}
            )
        controlled = self._until_shutdown[key]

        # From their values at the shutdown, the pitch ramps to feather and the torque to zero.
        control_time = np.minimum(time, event.delay)  # stands still from the shutdown on
        pitch = np.interp(control_time, time[before], controlled["BldPitch1"])
        torque = np.interp(control_time, time[before], controlled["GenTq"])
        elapsed = time - control_time
        torque_fraction = np.maximum(1 - elapsed / max(event.torque_time, _FMU_STEP), 0.0)
        return {
            "Rotor.BladePitch": np.minimum(pitch + event.pitch_rate * elapsed, FEATHER),
            "Generator.Torque": torque_fraction * torque,
        }

    def _run(
        self,
        seed: int,
        wind: np.ndarray,
        speeds: list[float],
        commands: Channels,
        failures: Channels | None = None,
    ) -> tuple[Channels, list[Alert]]:
        """Run the FMU, which is exported on first use, and return its channels and alerts.

        `wind` is the wind speed at each step, and `speeds` are those of the operating points [m/s].
        Any `commands`, given at each step too, replace the controller. `failures` are inputs
        that let lines fail.
        """
        case = self._result.case
        names = (*self._result.point.outputs.names, _IN_RANGE)
        # The name of each channel's variable in the FMU.
        variables = {name: output_name(name)[0] for name in names}
        input_groups = ["wind", "rotor"] if commands else ["wind"]
        inputs = {"Wind.Speed": wind, **commands}
        if failures:
            # Calm air has no wind input, and "line_failure" alone would bring all other groups.
            input_groups = ["line_failure", "wind" if case.wind_speed else "platform_force"]
            inputs = inputs | failures if case.wind_speed else failures
        parameters = {}
        if has_waves(case):
            input_groups.append("sea")
            variables[WAVE] = "Sea.Elevation"
            parameters["Sea.Seed"] = seed
        if case.turbulence:
            input_groups.append("turbulence")
            parameters |= {"Wind.Seed": seed, "Wind.GustGradients": 0}  # an event's wind is uniform

        if (key := (*input_groups, *speeds)) not in self._fmus:
            self._fmus[key] = self._export(input_groups, speeds)
        runner, alerts = self._fmus[key]
        values = runner.run(len(wind) - 1, _FMU_STEP, inputs, list(variables.values()), parameters)
        channels = dict(zip(variables, values.T, strict=True))
        return {WAVE: np.zeros(len(wind))} | channels, list(alerts)

    def _export(self, groups: list[str], speeds: list[float]) -> tuple[Runner, list[Alert]]:
        """Export an FMU with these groups of inputs and wind speeds [m/s], and open it.

        Its runner and its temporary folder last until the `with` block ends.
        """
        result = self._result
        exported = export_fmu(
            assemble_model(result.model, [result.case], result.settings),
            Path(self.enter_context(TemporaryDirectory()), "event.fmu"),
            inputs=groups,
            controller="none" if "rotor" in groups else "deck",
            wind_speeds=speeds,
            model_exchange=False,
            allow_unstable=True,
            check=None,
        )
        # Their own remedies name options of the export, which an event does not have.
        alerts = [replace(a, remedy=_REMEDY) for a in exported.alerts if a.code.startswith("fmu_")]
        return self.enter_context(Runner(exported.files["2.0"], silent=self._silent)), alerts


def _operating_speeds(wind: np.ndarray) -> list[float]:
    """Return the wind speeds [m/s] at which an FMU needs operating points for a wind history.

    The FMU's operating point follows the `wind` through a first-order low-pass filter. The speeds
    are evenly spaced over the range of that filtered wind, extended to the final wind speed.
    """
    share = _FMU_STEP / WIND_MEMORY
    slow = wind[0] + scipy.signal.lfilter([share], [1.0, share - 1], wind - wind[0])
    reached = np.append(slow, wind[-1])
    count = 1 + int(np.ceil(np.ptp(reached) / _POINT_SPACING))
    return np.linspace(reached.min(), reached.max(), count).tolist()
