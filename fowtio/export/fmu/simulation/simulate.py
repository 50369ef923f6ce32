"""Simulation of an FMU: time series, and a comparison with a record driven by the same waves."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError, ModelError
from fowtio.export.fmu.simulation.discon import BladedController
from fowtio.export.fmu.simulation.input_table import read_input_table, table_inputs
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.formats.openfast.native import NativeLibrary
from fowtio.formats.series.read import read_timeseries
from fowtio.formats.text import is_number, number
from fowtio.formats.timeseries import TimeSeries
from fowtio.formats.units import channel_unit
from fowtio.progress import log
from model import fourier
from model.describe import brief_repr, internal
from model.turbine.aero.performance import RotorPerformance, wind_from_load

WAVE = "Wave1Elev"
# torque, speed and pitch tell the wind over the rotor
ROTOR = ("RtAeroMxh", "RotSpeed", "BldPitch1")
HUB_WINDS = ("Wind1VelX", "WindHubVelX")
GRADIENTS = "Wind.GradientIntensity"  # records of OpenFAST do not tell the gradients themselves
TURBULENCE = "Wind.TurbulenceIntensity"
SMOOTH = 0.03  # see `_is_coherent`; IEC's turbulence has more than 0.1
DURATION, STEP, DISCARD = 600.0, 0.1, 2000.0  # s, by default
MAX_STEPS = 1e7  # about 2 GB of outputs
AT_REST = 1e-3  # of the largest of the same unit: a channel that moves less is not compared


@dataclass(frozen=True, kw_only=True)
class ChannelMatch:
    """One output of the FMU beside the record, after the transient.

    Attributes
    ----------
    name, channel, unit : str
        Output of the FMU, channel of the record, SI unit.
    std, std_reference : float
        Standard deviations.
    std_error : float
        Error of the first, a fraction.
    difference : float
        Standard deviation of the difference over that of the record.
    """

    name: str = internal()
    channel: str
    unit: str = internal()
    std: float
    std_reference: float
    std_error: float
    correlation: float
    difference: float


@dataclass(frozen=True, eq=False, kw_only=True)
class Simulation:
    """Time series of an FMU.

    Attributes
    ----------
    time : (t,) array
        [s]
    names, units : tuple of str
        Outputs (c).
    values : (t, c) array
    reference : TimeSeries, or None
        Record of another simulation in the same waves.
    discard : float
        Start of the comparison [s].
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
    discard: float
    matches: tuple[ChannelMatch, ...]
    driven_by: dict[str, str]
    libraries: tuple[NativeLibrary, ...] = ()

    __repr__ = brief_repr


def simulate_fmu(
    path: str | Path,
    *,
    duration: float | None = None,
    step: float | None = None,
    elevation: str | Path | None = None,
    inputs: str | Path | None = None,
    controller: str | Path | None = None,
    library: str | Path | None = None,
    start: Mapping[str, float] | None = None,
    outputs: Sequence[str] | None = None,
    discard: float | None = None,
    allow_deck_libraries: bool = False,
    note: Callable[[str], None] = log.warning,
) -> Simulation:
    """Simulate an FMU in co-simulation.

    Parameters
    ----------
    duration, step : float, optional
        By default 600 s in steps of 0.1 s; with a record its duration less
        Wave.TimeShift, and a fraction of its step
        [s].
    elevation : str or Path, optional
        Time series of OpenFAST whose wave elevation (Wave1Elev) and wind drive the FMU.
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
        Start of the comparison with the record, by default 2000 s, or half of a shorter record.
    allow_deck_libraries : bool
        Let ROSCO load an external controller that its input file names (Ext_Mode).
    note : callable
        Receives a line before each native library is loaded.

    Raises
    ------
    FormatError
        A file cannot be read, or the FMU has no variable of that name.
    ModelError
        The FMU refuses a parameter, or the duration or step is out of range.

    Examples
    --------
    >>> exported = fowtio.export_fmu(fowtio.build("my_study/input/oc4.fst"), "oc4.fmu")
    >>> simulation = fowtio.simulate_fmu("oc4.fmu", duration=600.0, start={"Sea.Hs": 3.0})
    """
    for name, value in (("duration", duration), ("step", step), ("discard", discard)):
        if value is not None and not (0 < value < np.inf or (value == 0 and name == "discard")):
            raise ModelError(f"the {name} is {value:g} s; expected a positive number")
    record = None if elevation is None else read_timeseries(elevation)
    table = None if inputs is None else read_input_table(inputs)
    if duration is None and record is None and table is not None:
        duration = float(table.time[-1])
    libraries = []

    def announce(loaded: NativeLibrary) -> None:
        libraries.append(loaded)
        note(f"Loading the native library {loaded}")

    with Runner(path) as runner:
        step, steps = _steps(runner, record, duration, step)
        drive = _Drive() if record is None else _drive(runner, record, step, steps)
        if table is not None:
            drive = drive.overridden(table_inputs(runner, table, np.arange(steps + 1) * step))
        if TURBULENCE in runner.variables and drive.inputs.keys() & {
            "Wind.Speed",
            "Wind.PointSpeed",
        }:
            drive.start[TURBULENCE] = 0.0  # also while the given wind equals its start value
        names = outputs or [n for n in runner.names("output") if runner.varies(n)]
        control = None
        if controller is not None:
            control = BladedController(
                controller, library, allowed=allow_deck_libraries, announce=announce
            )
        announce(runner.library)
        parameters = drive.start | dict(start or {})
        values = runner.run(steps, step, drive.inputs, names, parameters, controller=control)
        units = tuple(runner.variables[n].unit or "1" for n in names)
        channels = runner.about.get("openfast_channels", {})
    simulation = Simulation(
        path=Path(path),
        time=np.arange(steps + 1) * step,
        names=tuple(names),
        units=units,
        values=values,
        reference=record,
        discard=min(DISCARD, steps * step / 2) if discard is None else discard,
        matches=(),
        driven_by=drive.driven_by,
        libraries=tuple(libraries),
    )
    return simulation if record is None else _with_matches(simulation, record, channels)


def _steps(
    runner: Runner, record: TimeSeries | None, duration: float | None, step: float | None
) -> tuple[float, int]:
    """Step [s] and number of steps; with a record a fraction of its step, up to its duration."""
    step = step or STEP
    if record is not None:
        if "Wave.Elevation" not in runner.variables:
            raise FormatError(
                runner.path,
                expected="an FMU with the input Wave.Elevation",
                found=", ".join(runner.names("input")) or "no input",
            )
        record_step = float(np.median(np.diff(record.time)))
        step = record_step / max(1, round(record_step / step))
        known = float(record.time[-1] - record.time[0])
        # later waves are not known
        duration = duration or known - runner.constant("Wave.TimeShift")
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


def _drive(runner: Runner, record: TimeSeries, step: float, steps: int) -> _Drive:
    """Waves and wind of a record, on the steps of the FMU."""
    waves, shift, drive = record.channel(WAVE), runner.constant("Wave.TimeShift"), _Drive()
    drive.inputs["Wave.Elevation"] = _resampled(record, waves, step, steps, shift)
    drive.driven_by["Wave.Elevation"] = WAVE
    seas = {"Sea.Hs": 4 * float(waves.std()), "Swell.Hs": 0.0}  # drag follows them
    known = {n: min(v, runner.largest(n)) for n, v in seas.items() if n in runner.variables}
    drive.start.update(known)
    if "Wind.Speed" not in runner.variables:
        return drive
    hub_wind = _hub_wind(record)
    if hub_wind is not None and _is_coherent(record.time, record.channel(hub_wind)):
        time = np.arange(steps + 1) * step
        drive.inputs["Wind.Speed"] = np.interp(time, *reference_series(record, hub_wind))
        drive.driven_by["Wind.Speed"] = f"{hub_wind} (coherent)"
    elif (wind := _wind(record, runner.notes)) is not None:
        drive.driven_by["Wind.Speed"], speed = wind
        drive.inputs["Wind.Speed"] = _resampled(record, speed, step, steps)
        if GRADIENTS in runner.variables:
            drive.start[GRADIENTS] = _turbulence_intensity(record)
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


def reference_series(record: TimeSeries, channel: str) -> tuple[np.ndarray, np.ndarray]:
    """Time from zero [s] and values in SI of a channel of a record."""
    unit = channel_unit(record.unit(channel))
    return record.time - record.time[0], record.channel(channel) * (unit[1] if unit else 1.0)


def _resampled(
    record: TimeSeries, values: np.ndarray, step: float, steps: int, shift: float = 0.0
) -> np.ndarray:
    """Values (steps + 1) of a record, `shift` seconds ahead.

    Between its samples its Fourier series is evaluated: linear interpolation would take energy from
    the short waves. After its end the record starts again.
    """
    count = len(record.time) - 1
    record_step = (record.time[-1] - record.time[0]) / count
    finer = max(1, round(record_step / step))
    ahead = np.exp(2j * np.pi * np.fft.rfftfreq(count, record_step) * shift)
    period = fourier.series(fourier.amplitudes(values[:count]) * ahead, count * finer)
    return period[np.arange(steps + 1) % len(period)]


def _wind(record: TimeSeries, notes: dict) -> tuple[str, np.ndarray] | None:
    """Wind over the rotor in a record, and the channels that tell it; None without.

    With a rotor table in the FMU it is the wind in which the rotor has its torque, less the motion
    of the hub; otherwise that at the hub with the amplitudes of the average over the rotor.
    """
    count = len(record.time) - 1
    hertz = np.fft.rfftfreq(count, (record.time[-1] - record.time[0]) / count)
    if "rotor" in notes and set(ROTOR) <= set(record.names):
        table = notes["rotor"]
        performance = RotorPerformance(
            pitch=np.array(table["pitch"]),
            tip_speed_ratio=np.array(table["tip_speed_ratio"]),
            power=np.array(table["power"]),
            thrust=np.array(table["thrust"]),
            radius=table["radius"],
            air_density=table["air_density"],
        )
        torque, speed, pitch = (reference_series(record, n)[1] for n in ROTOR)
        relative = wind_from_load(performance, speed, pitch, torque)
        relative /= np.interp(relative.mean(), *notes.get("wind_factor", ([0.0], [1.0])))
        centred = {"PtfmSurge": 1.0, "PtfmPitch": notes["hub_height_m"], "TTDspFA": 1.0}
        arms = notes.get("hub_displacement", centred)  # FMUs of version 0.3 lack this note
        hub = sum(reference_series(record, n)[1] * a for n, a in arms.items() if n in record.names)
        moved = fourier.filtered((hub + 0 * speed)[:count], 2j * np.pi * hertz)
        return ", ".join(ROTOR), relative + np.append(moved, moved[0])
    name = _hub_wind(record)
    if name is None:
        return None
    gain = np.interp(hertz, notes.get("rotor_gain_hz", [0.0]), notes.get("rotor_gain", [1.0]))
    gain[0] = 1.0
    wind = fourier.filtered(record.channel(name)[:count], gain)
    return name, np.append(wind, wind[0])


def _is_coherent(time: np.ndarray, wind: np.ndarray) -> bool:
    """Whether a wind at one point is a gust, step or ramp, which the whole rotor meets.

    Turbulence is rough all the time. A deterministic wind is smooth at least a quarter of the time:
    its second differences over a second are then small against its standard deviation.
    """
    stride = max(1, round(1.0 / float(np.median(np.diff(time)))))
    roughness = np.abs(np.diff(wind[::stride], 2))
    return not len(roughness) or bool(np.quantile(roughness, 0.25) <= SMOOTH * wind.std())


def _hub_wind(record: TimeSeries) -> str | None:
    """Channel of the wind at the hub in a record; None without one."""
    return next((n for n in HUB_WINDS if n in record.names), None)


def _turbulence_intensity(record: TimeSeries) -> float:
    """Turbulence intensity of the wind at the hub in a record, 0 without one."""
    name = _hub_wind(record)
    if name is None or (wind := record.channel(name)).mean() <= 0:
        return 0.0
    return float(min(wind.std() / wind.mean(), 1.0))


def _with_matches(
    simulation: Simulation, record: TimeSeries, channels: dict[str, str]
) -> Simulation:
    """The simulation with the outputs compared that the record has and that move there."""
    present, late = {n.lower() for n in record.names}, simulation.time >= simulation.discard
    references = {}
    largest: dict[str, float] = {}
    for k, name in enumerate(simulation.names):
        if channels.get(name, "").lower() in present:
            time, values = reference_series(record, channels[name])
            references[k] = np.interp(simulation.time[late], time, values)
            unit = simulation.units[k]
            largest[unit] = max(largest.get(unit, 0.0), float(references[k].std()))
    matches = []
    for k, reference in references.items():
        name, unit, values = simulation.names[k], simulation.units[k], simulation.values[late, k]
        if reference.std() <= AT_REST * largest[unit]:
            continue
        difference = (values - values.mean()) - (reference - reference.mean())
        matches.append(
            ChannelMatch(
                name=name,
                channel=channels[name],
                unit=unit,
                std=float(values.std()),
                std_reference=float(reference.std()),
                std_error=float(values.std() / reference.std() - 1),
                correlation=float(np.corrcoef(values, reference)[0, 1])
                if values.std() > 0
                else 0.0,
                difference=float(difference.std() / reference.std()),
            )
        )
    return replace(simulation, matches=tuple(matches))
