"""Simulation of an FMU, driven by a table of inputs or by the waves and wind of a record."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError, ModelError
from fowtio.export.fmu.simulation.base_motion import MOTION_STEP, require_rates, run_in_motion
from fowtio.export.fmu.simulation.discon import BladedController
from fowtio.export.fmu.simulation.input_table import read_input_table, table_inputs
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.formats.openfast.native import NativeLibrary
from fowtio.formats.series.channels import WAVE, WIND
from fowtio.formats.series.record import PLATFORM, Record, RecordSetup, read_record
from fowtio.formats.text import is_number, number
from fowtio.formats.timeseries import TimeSeries
from fowtio.platform_motion import PlatformMotion
from fowtio.progress import log
from fowtio_model import fourier
from fowtio_model.catalogue import si_units
from fowtio_model.describe import brief_repr
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.timeseries.recognition import is_smooth
from fowtio_model.turbine.aero.performance import RotorPerformance, wind_from_load

# torque, speed and pitch tell the wind over the rotor
ROTOR = si_units("RtAeroMxh", "RotSpeed", "BldPitch1")
GRADIENTS = "Wind.GradientIntensity"  # records of OpenFAST do not tell the gradients themselves
GUSTS = "Wind.GustGradients"
TURBULENCE = "Wind.TurbulenceIntensity"
COMMANDS = {"Generator.TorqueCommand", "Generator.PowerCommand"}
DURATION, STEP = 600.0, 0.1  # s, by default
MAX_STEPS = 1e7  # about 2 GB of outputs


@dataclass(frozen=True, eq=False, kw_only=True)
class Simulation:
    """Time series of an FMU.

    Attributes
    ----------
    time : (t,) array
        [s]
    names, units : tuple of str
        Outputs, followed by the inputs that were driven (c).
    values : (t, c) array
    reference : TimeSeries, or None
        Record of another simulation in the same waves.
    channels : dict of str to int
        Index of the outputs that OpenFAST has too, by their names there.
    driven_by : dict of str to str
        Channel of the record behind each input of the FMU.
    libraries : tuple of NativeLibrary
        Native code that was loaded.
    """

    path: Path
    time: np.ndarray
    names: tuple[str, ...]
    units: tuple[str, ...]
    values: np.ndarray
    reference: TimeSeries | None
    channels: dict[str, int]
    driven_by: dict[str, str]
    libraries: tuple[NativeLibrary, ...] = ()

    __repr__ = brief_repr


def run_fmu(
    path: str | Path,
    *,
    duration: float | None,
    step: float | None,
    reference: TimeSeries | None,
    motion: PlatformMotion | None,
    inputs: str | Path | None,
    controller: str | Path | None,
    library: str | Path | None,
    start: Mapping[str, float] | None,
    outputs: Sequence[str] | None,
    allow_deck_libraries: bool,
    note: Callable[[str], None],
) -> Simulation:
    """Run an FMU in the waves and wind of a reference; `fowtio.simulate_fmu` has the details.

    `inputs` is a table of further input signals, and `start` has values of the FMU's parameters.
    A `motion` takes the place of the waves; if it is recorded, its record is the `reference`.
    `note` receives a message for each native library that is loaded.
    """
    table = None if inputs is None else read_input_table(inputs)
    if duration is None and reference is None and table is not None:
        duration = float(table.time[-1])
    if motion is not None:
        duration, step = duration or motion.duration, step or MOTION_STEP
    libraries = []

    def announce(loaded: NativeLibrary) -> None:
        libraries.append(loaded)
        note(f"Loading the native library {loaded}")

    with Runner(path) as runner:
        if reference is not None and motion is None:
            _require_waves(runner, reference)
        record = None if reference is None else _driving_record(runner, reference)
        step, steps = _steps(runner, record, duration, step)
        time = np.arange(steps + 1) * step
        drive = _Drive() if record is None else _drive(runner, record, step, steps)
        if table is not None:
            require_rates(runner, table)
            drive = drive.overridden(table_inputs(runner, table, time))
        if motion is not None and record is not None:
            drive.driven_by["Platform"] = ", ".join(n for n in PLATFORM if n in record.values)
        wind_inputs = drive.inputs.keys() & {"Wind.Speed", "Wind.PointSpeed"}
        if TURBULENCE in runner.variables and wind_inputs:
            drive.start[TURBULENCE] = 0.0  # the given wind replaces the internal turbulence

        driven = [*drive.inputs, *(runner.commanded if controller is not None else ())]
        names = outputs or [*filter(runner.varies, runner.names("output")), *dict.fromkeys(driven)]
        control = None
        if controller is not None:
            control = BladedController(
                controller, library, allowed=allow_deck_libraries, announce=announce
            )
        announce(runner.library)
        parameters = drive.start | dict(start or {})
        given = {*drive.inputs, *parameters}
        if given & COMMANDS and "Generator.CommandMode" not in given:
            log.warning("The command of the generator has no effect without Generator.CommandMode.")
        run = runner.run if motion is None else partial(run_in_motion, runner, motion)
        values = run(steps, step, drive.inputs, names, parameters, control)
        units = tuple(runner.variables[n].unit or "1" for n in names)
        channels = runner.metadata.get("openfast_channels", {})
    return Simulation(
        path=Path(path),
        time=time,
        names=tuple(names),
        units=units,
        values=values,
        reference=reference,
        channels={channels[name]: k for k, name in enumerate(names) if name in channels},
        driven_by=drive.driven_by,
        libraries=tuple(libraries),
    )


def _require_waves(runner: Runner, reference: TimeSeries) -> None:
    """Raise FormatError unless the FMU takes a wave elevation, and the reference has one."""
    if "Wave.Elevation" not in runner.variables:
        has_base = "Platform.Surge" in runner.names("input")
        raise FormatError(
            runner.path,
            expected="an FMU with the input Wave.Elevation",
            found=", ".join(runner.names("input")) or "no input",
            hint="Give the record as --motion" if has_base else "",
        )
    if WAVE not in read_record(reference, RecordSetup(), {WAVE: "m"}).values:
        present = ", ".join(reference.names[:8])
        raise FormatError(reference.source, expected=f"the channel {WAVE}", found=present)


def _driving_record(runner: Runner, reference: TimeSeries) -> Record:
    """Read the waves or the motion of a reference and, for an FMU with a wind input, its wind.

    If the FMU has a rotor table, the rotor signals and motions that reveal the wind are read too.
    """
    units = {WAVE: "m"} if "Wave.Elevation" in runner.variables else dict(PLATFORM)
    if "Wind.Speed" in runner.variables:
        units[WIND] = "m/s"
        if "rotor" in runner.notes:
            units |= ROTOR | dict(MOTION_CHANNELS.values())
    return read_record(reference, RecordSetup(), units)


def _steps(
    runner: Runner, record: Record | None, duration: float | None, step: float | None
) -> tuple[float, int]:
    """Return the time step [s] and the number of steps.

    With a record, the step is adjusted to divide that of the record, which also gives the default
    duration.
    """
    step = step or STEP
    if record is not None:
        step = record.step / max(1, round(record.step / step))
        record_length = float(record.time[-1] - record.time[0])
        # The FMU needs the waves in advance, so it stops before the record ends.
        duration = duration or record_length - runner.constant("Wave.TimeShift")
    duration = duration or DURATION
    if duration / step > MAX_STEPS:
        raise ModelError(f"{duration:g} s in steps of {step:g} s exceed {MAX_STEPS:g} steps")
    return step, max(1, round(duration / step))


@dataclass(frozen=True)
class _Drive:
    """Inputs and parameters that a record gives, and its channels behind the inputs."""

    inputs: dict[str, np.ndarray] = field(default_factory=dict)
    start: dict[str, float] = field(default_factory=dict)
    driven_by: dict[str, str] = field(default_factory=dict)

    def overridden(self, inputs: dict[str, np.ndarray]) -> _Drive:
        """Return the drive with further inputs, which replace those of the record."""
        channels = {name: text for name, text in self.driven_by.items() if name not in inputs}
        return replace(self, inputs=self.inputs | inputs, driven_by=channels)


def _drive(runner: Runner, record: Record, step: float, steps: int) -> _Drive:
    """Return the waves and the wind of a record as inputs at the time steps of the FMU.

    The result also has the FMU's parameters (`start`) and the source of each input (`driven_by`).
    """
    drive = _waves(runner, record, step, steps) if WAVE in record.values else _Drive()
    if "Wind.Speed" not in runner.variables:
        return drive
    # A smooth wind is taken as uniform over the rotor. Otherwise the rotor-effective wind is
    # estimated.
    if WIND in record.values and is_smooth(record.values[WIND], record.step):
        time = record.time[0] + np.arange(steps + 1) * step
        drive.inputs["Wind.Speed"] = np.interp(time, record.time, record.values[WIND])
        drive.driven_by["Wind.Speed"] = f"{record.origins[WIND].name} (coherent)"
        if GUSTS in runner.variables:
            drive.start[GUSTS] = 0.0
    elif (wind := _wind(record, runner.notes)) is not None:
        source_channels, speed = wind
        drive.driven_by["Wind.Speed"] = source_channels
        drive.inputs["Wind.Speed"] = _resampled(record, speed, step, steps)
        if GRADIENTS in runner.variables:
            drive.start[GRADIENTS] = _turbulence_intensity(record)
    return drive


def _waves(runner: Runner, record: Record, step: float, steps: int) -> _Drive:
    """Return the wave elevation of a record as an input, and its height as a parameter."""
    drive = _Drive()
    waves = record.values[WAVE]
    shift = runner.constant("Wave.TimeShift")
    drive.inputs["Wave.Elevation"] = _resampled(record, waves, step, steps, shift)
    drive.driven_by["Wave.Elevation"] = record.origins[WAVE].name
    # The FMU adapts its drag to these parameters, so they get the record's Hs = 4σ.
    heights = {"Sea.Hs": 4 * float(waves.std()), "Swell.Hs": 0.0}
    within_limits = {
        n: min(v, runner.largest(n)) for n, v in heights.items() if n in runner.variables
    }
    drive.start.update(within_limits)
    return drive


def start_values(texts: Sequence[str]) -> dict[str, float]:
    """Return parameters from texts such as "Sea.Hs=3".

    Raises
    ------
    ModelError
        A text has another form.
    """
    values = {}
    for text in texts:
        name, _, value = text.partition("=")
        if not is_number(value.strip()):
            raise ModelError(f"--start is {text!r}; expected a name and a number, such as Sea.Hs=3")
        values[name.strip()] = number(value.strip())
    return values


def _resampled(
    record: Record, values: np.ndarray, step: float, steps: int, shift: float = 0.0
) -> np.ndarray:
    """Return a channel of a record at the FMU's time steps (steps + 1,), `shift` seconds ahead.

    The `values` are interpolated by their Fourier series, because linear interpolation would take
    energy from the short waves. After its end, the record starts again.
    """
    count = len(record.time) - 1  # samples in one period
    finer = max(1, round(record.step / step))
    ahead = np.exp(2j * np.pi * np.fft.rfftfreq(count, record.step) * shift)
    period = fourier.series(fourier.amplitudes(values[:count]) * ahead, count * finer)
    return period[np.arange(steps + 1) % len(period)]


def _wind(record: Record, notes: dict) -> tuple[str, np.ndarray] | None:
    """Return the names of the channels used, and the rotor-effective wind of a record; or None.

    If the FMU's `notes` have a rotor table, this is the relative wind that gives the recorded
    torque, plus the velocity of the hub. Otherwise the wind at the hub is filtered to the
    amplitudes of the average over the rotor.
    """
    count = len(record.time) - 1  # the record is taken as periodic, ending on its first sample
    hertz = np.fft.rfftfreq(count, record.step)
    if "rotor" in notes and set(ROTOR) <= set(record.values):
        relative_wind = _wind_from_torque(record, notes)
        hub_velocity = fourier.filtered(
            _hub_displacement(record, notes)[:count], 2j * np.pi * hertz
        )
        return ", ".join(ROTOR), relative_wind + np.append(hub_velocity, hub_velocity[0])

    if WIND not in record.values:
        return None
    gain = np.interp(hertz, notes.get("rotor_gain_hz", [0.0]), notes.get("rotor_gain", [1.0]))
    gain[0] = 1.0  # keeps the mean
    wind = fourier.filtered(record.values[WIND][:count], gain)
    return record.origins[WIND].name, np.append(wind, wind[0])


def _hub_displacement(record: Record, notes: dict) -> np.ndarray:
    """Return the fore-aft displacement of the hub [m]: the recorded motions times their arms."""
    default_arms = {"PtfmSurge": 1.0, "PtfmPitch": notes["hub_height_m"], "TTDspFA": 1.0}
    arms = notes.get("hub_displacement", default_arms)  # FMUs of version 0.3 lack this note
    displacement = sum(record.values[n] * arm for n, arm in arms.items() if n in record.values)
    return displacement + 0 * record.values["RotSpeed"]  # an array even without any motions


def _wind_from_torque(record: Record, notes: dict) -> np.ndarray:
    """Return the relative wind [m/s] at which the FMU's rotor table gives the recorded torque."""
    table = notes["rotor"]
    performance = RotorPerformance(
        pitch=np.array(table["pitch"]),
        tip_speed_ratio=np.array(table["tip_speed_ratio"]),
        power=np.array(table["power"]),
        thrust=np.array(table["thrust"]),
        radius=table["radius"],
        air_density=table["air_density"],
    )
    torque, speed, pitch = (record.values[n] for n in ROTOR)
    relative_wind = wind_from_load(performance, speed, pitch, torque)
    # The FMU multiplies the wind by this factor before it enters the table, so undo that.
    relative_wind /= np.interp(relative_wind.mean(), *notes.get("wind_factor", ([0.0], [1.0])))
    return relative_wind


def _turbulence_intensity(record: Record) -> float:
    """Turbulence intensity of the wind at the hub in a record, 0 without one."""
    wind = record.values.get(WIND)
    if wind is None or wind.mean() <= 0:
        return 0.0
    return float(min(wind.std() / wind.mean(), 1.0))
