"""The inputs of an FMU on a moving base, from a prescribed motion."""

from __future__ import annotations

import numpy as np

from fowtio.errors import FormatError
from fowtio.export.fmu.names import input_name
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.formats.timeseries import TimeSeries
from fowtio.platform_motion import PlatformMotion
from model.state_space.equations import BASE_INPUTS

MOTION_STEP = 0.025  # s; straight lines between such steps lose 0.05 % at a tower mode of 0.5 Hz
_NAMES = [input_name(column)[0] for column in BASE_INPUTS]
_POSITIONS = _NAMES[:6]


def base_inputs(runner: Runner, motion: PlatformMotion, time: np.ndarray) -> dict[str, np.ndarray]:
    """Return the FMU's inputs at times [s]; raise FormatError if its platform floats."""
    if not set(_NAMES) <= set(runner.names("input")):
        raise FormatError(
            runner.path,
            expected="an FMU whose platform motions are inputs",
            hint="Export it with --inputs motion",
        )
    mean = [runner.constant(name) for name in _POSITIONS]
    return dict(zip(_NAMES, motion.at(time, mean), strict=True))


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
