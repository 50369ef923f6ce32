"""The inputs of an FMU on a moving base, from a prescribed motion."""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np

from fowtio.errors import FormatError
from fowtio.events import SETTLING
from fowtio.export.fmu.names import input_name
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.formats.timeseries import TimeSeries
from fowtio.platform_motion import AZIMUTH, PlatformMotion
from model.state_space.equations import BASE_INPUTS
from model.state_space.moving_base import felt_accelerations

MOTION_STEP = 0.025  # s; straight lines between such steps lose 0.05 % at a tower mode of 0.5 Hz
_NAMES = [input_name(column)[0] for column in BASE_INPUTS]
_POSITIONS = _NAMES[:6]


def inputs_in_motion(
    runner: Runner,
    motion: PlatformMotion,
    step: float,
    steps: int,
    others: Mapping[str, np.ndarray],
    parameters: Mapping[str, float],
) -> tuple[dict[str, np.ndarray], int]:
    """Return all inputs for some steps [s] from time zero, and the number of steps before that.

    The motion acts before time zero too, so that the response is stationary from then on. The
    `others` (steps + 1,) rest meanwhile, and take precedence. Raises FormatError if the FMU's
    platform floats.
    """
    if not set(_NAMES) <= set(runner.names("input")):
        raise FormatError(
            runner.path,
            expected="an FMU whose platform motions are inputs",
            hint="Export it with --inputs motion",
        )

    def inputs(earlier: int) -> dict[str, np.ndarray]:
        base = _base_inputs(runner, motion, step * np.arange(-earlier, steps + 1))
        return base | {name: np.pad(x, (earlier, 0), "edge") for name, x in others.items()}

    earlier = round(SETTLING / runner.notes["froude_factor"] / step)
    record = motion.record
    is_controlled = "Generator.CommandMode" in runner.variables
    if not (record and AZIMUTH in record.values and is_controlled):
        return inputs(earlier), earlier

    # A recorded motion contains the response to the loads at multiples of the rotor speed, so these
    # loads need the recorded phase. A longer settling turns the rotor by what a trial run lags.
    outputs = ["Rotor.Azimuth", "Rotor.Speed"]
    trial = runner.run(earlier + steps, step, inputs(earlier), outputs, parameters, first=earlier)
    samples = np.round((record.time - record.time[0]) / step).astype(int)
    azimuth, speed = trial[samples[samples <= steps]].T
    lag = np.angle(np.exp(1j * (record.values[AZIMUTH][: len(azimuth)] - azimuth)).sum())
    earlier += round(lag % (2 * np.pi) / speed.mean() / step) if speed.min() > 0 else 0
    return inputs(earlier), earlier


def _base_inputs(runner: Runner, motion: PlatformMotion, time: np.ndarray) -> dict[str, np.ndarray]:
    mean = np.array([runner.constant(name) for name in _POSITIONS])
    values = motion.at(time, mean)
    values[2] = felt_accelerations(values, mean, runner.notes["hub_height_m"])
    return dict(zip(_NAMES, values.reshape(len(_NAMES), -1), strict=True))


def require_rates(runner: Runner, table: TimeSeries) -> None:
    """Raise FormatError if a table of inputs changes a position without both of its derivatives."""
    for name in _POSITIONS:
        rates = [f"{name}Velocity", f"{name}Acceleration"]
        is_given = name in runner.names("input") and name in table.names
        if is_given and np.ptp(table.channel(name)) and not set(rates) <= set(table.names):
            raise FormatError(
                table.source,
                expected=f"the columns {' and '.join(rates)} beside {name}",
                hint="To have them derived, give the positions as a time series with --motion",
            )
