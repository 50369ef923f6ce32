"""The simulation of an FMU on a moving base in a prescribed motion.

A tower on a prescribed base resonates at its fixed-base frequency, often with only 0.1 % of
critical damping. A floater's record excites that resonance unless it is replayed very exactly.

Theory: docs/theory/methods.md#moving-base
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.errors import FormatError, ModelError
from fowtio.events import SETTLING
from fowtio.export.fmu.names import input_name, output_name
from fowtio.export.fmu.simulation.discon import BladedController
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.formats.timeseries import TimeSeries
from fowtio.platform_motion import AZIMUTH, PlatformMotion
from fowtio_model.reuse import cached_property
from fowtio_model.state_space.equations import BASE_INPUTS
from fowtio_model.state_space.moving_base import (
    HULL_LOADS,
    TOWER_BASE,
    BaseHeights,
    exact_hull_loads,
    felt_accelerations,
)

MOTION_STEP = 0.025  # s; straight lines between such steps lose 0.05 % at a tower mode of 0.5 Hz
_NAMES = [input_name(column)[0] for column in BASE_INPUTS]
_POSITIONS, _VELOCITIES = _NAMES[:6], _NAMES[6:12]
_HULL_LOADS, _TOWER_BASE = (
    [output_name(n)[0] for n in names] for names in (HULL_LOADS, TOWER_BASE)
)
_DEFLECTIONS = ("Tower.TopDeflectionFA", "Tower.TopDeflectionSS")
_INITIAL = [f"Initial.Tower{mode}{rate}" for mode in ("FA1", "SS1") for rate in ("", "Velocity")]
_FEWEST_STEPS = 10  # in the period of a sinusoid
_AT_REST = 0.01  # of the largest velocity of a motion
_TRIAL = 0.01  # m and m/s, the initial values whose effects are measured
_DECAYED = 0.02  # of an initial value; a mode that keeps less through the settling is left alone


def run_in_motion(
    runner: Runner,
    motion: PlatformMotion,
    steps: int,
    step: float,
    inputs: Mapping[str, np.ndarray],
    outputs: Sequence[str],
    parameters: Mapping[str, float],
    controller: BladedController | None = None,
) -> np.ndarray:
    """Return the outputs (steps + 1, outputs) from time zero on; see `Runner.run`.

    The motion acts before time zero too, so that the response is stationary from then on. The other
    `inputs` rest meanwhile, and take precedence. Raises FormatError if the FMU's platform floats.
    """
    if not set(_NAMES) <= set(runner.names("input")):
        raise FormatError(
            runner.path,
            expected="an FMU whose platform motions are inputs",
            hint="Export it with --inputs motion",
        )
    period = min((part.period for part in motion.oscillations), default=np.inf)
    if period < _FEWEST_STEPS * step:
        raise ModelError(
            f"the motion has a period of {period:g} s, which steps of {step:g} s cannot follow;"
            f" expected at least {_FEWEST_STEPS * step:g} s"
        )
    earlier = round(SETTLING / runner.notes["froude_factor"] / step)
    run = _MotionRun(runner, motion, steps, step, earlier, inputs, parameters)
    return run.in_phase().without_free_vibration().turned_outputs(outputs, controller)


@dataclass(frozen=True, eq=False)
class _MotionRun:
    """A simulation of some `steps` from time zero, and of `earlier` ones before."""

    runner: Runner
    motion: PlatformMotion
    steps: int
    step: float
    earlier: int
    others: Mapping[str, np.ndarray]
    parameters: Mapping[str, float]

    @property
    def mean(self) -> np.ndarray:
        """The mean position (6,) of the FMU."""
        return np.array([self.runner.constant(name) for name in _POSITIONS])

    @property
    def heights(self) -> BaseHeights:
        """Those of the FMU's turbine."""
        return BaseHeights(**self.runner.notes["base_heights_m"])

    @cached_property
    def inputs(self) -> dict[str, np.ndarray]:
        """All inputs at each step."""
        time = self.step * np.arange(-self.earlier, self.steps + 1)
        mean = self.mean
        values = self.motion.at(time, mean)
        values[2] = felt_accelerations(values, mean, self.heights)
        # The FMU starts in its mean position, and leaves it smoothly in half of the earlier time.
        start = np.pad([mean], [(0, 2), (0, 0)])[..., None]
        fade = np.sin(np.pi / 2 * np.minimum(2 * (1 - time / time[0]), 1.0)) ** 2
        base = (start + fade * (values - start)).reshape(len(_NAMES), -1)
        others = {name: np.pad(x, (self.earlier, 0), "edge") for name, x in self.others.items()}
        return dict(zip(_NAMES, base, strict=True)) | others

    def outputs(
        self,
        names: Sequence[str],
        controller: BladedController | None = None,
        end: int | None = None,
    ) -> np.ndarray:
        """Return outputs from time zero to the step `end`, by default the last."""
        steps = self.earlier + (self.steps if end is None else end)
        inputs = {name: values[: steps + 1] for name, values in self.inputs.items()}
        return self.runner.run(
            steps, self.step, inputs, names, self.parameters, controller, first=self.earlier
        )

    def turned_outputs(
        self, names: Sequence[str], controller: BladedController | None
    ) -> np.ndarray:
        """Return the `outputs`, with the loads on the hull in the exact global axes.

        The FMU gets its accelerations in the moving axes, so its own are turned too little.
        """
        asked = [*names, *(name for name in _TOWER_BASE if name not in names)]
        columns = dict(zip(asked, self.outputs(asked, controller).T, strict=True))
        at_base = np.transpose([columns[name] for name in _TOWER_BASE])
        angles = np.transpose([self.inputs[name][self.earlier :] for name in _POSITIONS[3:]])
        loads = exact_hull_loads(at_base, angles, self.mean[3:], self.heights.tower_base)
        columns |= dict(zip(_HULL_LOADS, loads.T, strict=True))
        return np.transpose([columns[name] for name in names])

    def in_phase(self) -> _MotionRun:
        """Return the run in which the rotor has the recorded azimuth on average, if there is one.

        A recorded motion contains the response to the loads at multiples of the rotor speed, so
        these loads need the recorded phase. An earlier start turns the rotor by what it lags.
        """
        record = self.motion.record
        is_controlled = "Generator.CommandMode" in self.runner.variables
        if not (record and AZIMUTH in record.values and is_controlled):
            return self
        samples = np.round((record.time - record.time[0]) / self.step).astype(int)
        trial = self.outputs(["Rotor.Azimuth", "Rotor.Speed"])
        azimuth, speed = trial[samples[samples <= self.steps]].T
        lag = np.angle(np.exp(1j * (record.values[AZIMUTH][: len(azimuth)] - azimuth)).sum())
        turning = lag % (2 * np.pi) / speed.mean() if speed.min() > 0 else 0.0
        return replace(self, earlier=self.earlier + round(turning / self.step))

    def without_free_vibration(self) -> _MotionRun:
        """Return the run whose initial values leave the least vibration in the first tower modes.

        A record that begins in motion does not tell how the tower vibrates then, and a wrong guess
        would ring for many minutes. The deflections after time zero are linear in the initial
        values, so these follow by least squares.
        """
        initial = [n for n in _INITIAL if n in self.runner.variables and n not in self.parameters]
        deflections = [name for name in _DEFLECTIONS if name in self.runner.variables]
        speeds = np.abs([self.inputs[name] for name in _VELOCITIES])
        begins_at_rest = np.all(_AT_REST * speeds.max(axis=1) >= speeds[:, : self.earlier].T)
        end = self.earlier // 2
        if not (self.motion.record and initial) or begins_at_rest or self.steps < end:
            return self

        # The window keeps the forced response, which has other frequencies, out of the fit.
        window = np.hanning(end + 1)[:, None]
        window /= np.linalg.norm(window)

        def on_resting_base(values: Mapping[str, float]) -> np.ndarray:
            parameters, settling = {**self.parameters, **values}, self.earlier * self.step
            return self.runner.run(end, self.step, {}, deflections, parameters, settling=settling)

        unmoved = on_resting_base({})
        effects = [
            window * (on_resting_base({name: _TRIAL}) - unmoved) / _TRIAL for name in initial
        ]
        basis = np.reshape(effects, (len(initial), -1))
        found = self.outputs(deflections, end=end)
        vibration = (window * (found - found.mean(axis=0))).ravel()
        normal = basis @ basis.T + _DECAYED**2 * np.eye(len(initial))
        values = dict(zip(initial, np.linalg.solve(normal, -basis @ vibration), strict=True))
        return replace(self, parameters={**self.parameters, **values})


def require_rates(runner: Runner, table: TimeSeries) -> None:
    """Raise FormatError if a table of inputs changes a position without both of its derivatives."""
    for name in _POSITIONS:
        rates = [f"{name}Velocity", f"{name}Acceleration"]
        is_given = name in runner.names("input") and name in table.names
        if is_given and np.ptp(table.channel(name)) and not set(rates) <= set(table.names):
            raise FormatError(
                table.source,
                expected=f"the columns {' and '.join(rates)} beside {name}",
                hint="To derive them, name the columns PtfmSurge to PtfmYaw, and use --motion",
            )
