"""What all trials share: the FMU under trial, and the form of their results."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from fowtio.export.fmu.description import Description
from fowtio.export.fmu.linear_model import Linearised
from fowtio.export.fmu.simulation.runner import Runner
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.froude import frequency_factor
from fowtio_model.loads.channels import MOTION_CHANNELS

TOLERANCE, FATIGUE_TOLERANCE = 0.03, 0.05  # of σ and DEL against `fowtio run`
STANDARD_ERRORS = 3.0  # by which a statistic may exceed its tolerance
LINEAR_MOORING = "Settings.LinearMooring"
LINEAR = {"Settings.LinearDrag": 1, LINEAR_MOORING: 1, "Wave.DriftForces": 0.0}
"""Parameters that make the floater linear."""
STEADY = {"Wind.TurbulenceIntensity": 0.0, "Wind.GustGradients": 0.0, "Rotor.PeriodicLoads": 0.0}
STILL = {"Sea.Hs": 0.0, "Swell.Hs": 0.0}
PLATFORM_CHANNELS = tuple(MOTION_CHANNELS[dof][0] for dof in PLATFORM_DOFS)
_LISTED = 6  # errors in the text of a finding


@dataclass(frozen=True, kw_only=True)
class ChannelError:
    """A relative error of one channel, as measured on the binary.

    Attributes
    ----------
    source : str
        What excited the FMU: "load case", or an input such as "Wave.Elevation".
    wind_speed : float
        [m/s]
    statistic : str
        "σ" and "DEL" are ratios to `fowtio run`, less 1. "time series" is the root mean square of
        the difference over σ, and "fatigue" the same with the spectral weights of a DEL.
    standard_error : float
        Of the `error`, due to sampling.
    limit : float
        The tolerance of the error.
    """

    source: str
    wind_speed: float
    channel: str
    statistic: str
    error: float
    limit: float
    standard_error: float = 0.0

    @property
    def excess(self) -> float:
        """The error beyond sampling, over its tolerance."""
        return (abs(self.error) - STANDARD_ERRORS * self.standard_error) / self.limit

    def __str__(self) -> str:
        if self.statistic not in ("σ", "DEL"):
            return f"{self.statistic} of {self.channel} {100 * self.error:.1f} %"
        error = f"{100 * self.error:+.1f} ± {100 * self.standard_error:.1f} %"
        return f"{self.statistic} of {self.channel} {error}"


@dataclass(frozen=True, kw_only=True)
class TrialFinding:
    """The result of one trial.

    Attributes
    ----------
    passed : bool or None
        None if the trial could not be made, or gives no verdict.
    errors : tuple of ChannelError
        What was measured, in trials that compare channels.
    gross : bool
        Whether the error is so large that the FMU is of no use.
    """

    name: str
    passed: bool | None
    text: str
    errors: tuple[ChannelError, ...] = ()
    gross: bool = False

    @property
    def verdict(self) -> str:
        """The result in words."""
        return {True: "ok", False: "NOT MET", None: "not checked"}[self.passed]


@dataclass(frozen=True, eq=False, kw_only=True)
class Bench:
    """An opened FMU, and the model that it is to reproduce.

    `thorough` selects the long form of the trials.
    """

    linearised: Linearised
    description: Description
    runner: Runner
    thorough: bool = False

    @property
    def outputs(self) -> dict[str, str]:
        """The FMU's name of each output that is a channel of OpenFAST."""
        return {v.channel: v.name for v in self.description.of_kind("output") if v.channel}

    @property
    def linear_outputs(self) -> dict[str, str]:
        """The `outputs` that are channels of the equations, and do not depend on the azimuth."""
        periodic = self.linearised.tables.periodic
        turning = [channel for channel, *_ in periodic.blade] if periodic else []
        known = set(self.linearised.point.outputs.names).difference(turning)
        return {channel: name for channel, name in self.outputs.items() if channel in known}

    @property
    def time_scale(self) -> float:
        """Factor on durations: 1 at full scale, and less for a basin model."""
        return 1 / frequency_factor(self.linearised.result.model.time_scale)

    def available(self, parameters: Mapping[str, float]) -> dict[str, float]:
        """Return those of some parameters that the FMU has."""
        return {name: value for name, value in parameters.items() if name in self.runner.variables}


def listed(errors: Iterable[ChannelError]) -> str:
    """Return in words the errors that most exceed their tolerances."""
    ranked = sorted(errors, key=lambda error: -error.excess)
    more = f" and {len(ranked) - _LISTED} more" if len(ranked) > _LISTED else ""
    return ", ".join(map(str, ranked[:_LISTED])) + more


def largest_errors(errors: Sequence[ChannelError]) -> str:
    """Return in words the largest error of the platform motions, and that of the other channels."""
    groups = {
        "platform motions": [e for e in errors if e.channel in PLATFORM_CHANNELS],
        "other outputs": [e for e in errors if e.channel not in PLATFORM_CHANNELS],
    }
    texts = []
    for kind, group in groups.items():
        if group:
            worst = max(group, key=lambda e: abs(e.error))
            texts.append(f"{100 * abs(worst.error):.1f} % in the {kind} ({worst.channel})")
    return " and ".join(texts)
