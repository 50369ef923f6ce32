"""Acceptance criteria. Every verdict of a validation follows from its checks."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio.alerts import FAIL, INCONCLUSIVE, PASS
from fowtio.report.quantities import SECONDARY, main_component
from fowtio_model.catalogue import Location, definition
from fowtio_model.describe import internal, reported
from fowtio_model.reuse import cached_property
from fowtio_model.timeseries.errors import relative_mean_error
from fowtio_model.timeseries.sampling import SamplingError

NOT_EVALUATED = "not evaluated"
RAO = "rao"
PREDICTION = "prediction"
REPLAY = "replay"
DECAY = "decay"
WAVEFORM = "waveform"  # σ of the difference between two time series, over σ of the reference
SMALL_MEAN = 0.25  # of σ; such a mean is 7 % of the expected one-hour extreme
RESOLUTION = 1e-3  # of σ over the mean, and of the blade pitch [rad]
SMALL_DIFFERENCE = 0.01  # of the range of a channel; a design margin is ten times as large
EXTREME = 4.0  # σ, the largest deviation of a Gaussian response in three hours
EXCLUDED = 2.0  # tolerances; a check passes only if the records exclude so large an error
TOO_SHORT = "the records are too short to exclude twice the tolerance"
WITHIN_UNCERTAINTY = "the excess over the tolerance may be chance in records of this length"
MOTIONS, TOWER, MOORINGS = "platform motions", "tower", "moorings"
ROTOR, CONTROLLER, HULL, OTHER = "rotor", "controller", "hull loads", "other channels"
WATER = "hydrodynamic loads"
GROUPS = (MOTIONS, TOWER, MOORINGS, ROTOR, CONTROLLER, HULL, WATER, OTHER)
_GROUP_AT = {
    **dict.fromkeys((Location.PLATFORM, Location.AIR_GAP), MOTIONS),
    **dict.fromkeys((Location.TOWER_BASE, Location.TOWER_SECTION, Location.TOWER_TOP), TOWER),
    **dict.fromkeys((Location.YAW_BEARING, Location.NACELLE), TOWER),
    **dict.fromkeys((Location.FAIRLEAD, Location.ANCHOR), MOORINGS),
    **dict.fromkeys((Location.ROTOR, Location.BLADE_ROOT, Location.BLADE_TIP), ROTOR),
    Location.DRIVETRAIN: CONTROLLER,
    Location.MEMBER: HULL,
    Location.HYDRODYNAMICS: WATER,
}
_BEARING_MOMENTS = ("YawBrMxp", "YawBrMyp", "YawBrMzp")
_EXACT = SamplingError()
_LABELS = {"std": "σ", "equivalent": "DEL", "rao": "RAO", "same_waves": "σ with quadratic drag"}


@dataclass(frozen=True, kw_only=True)
class Check:
    """One relative error with its tolerance.

    Attributes
    ----------
    stage : str
        RAO, PREDICTION, REPLAY or DECAY.
    quantity : str
        Such as "mean", "std", "equivalent" (DEL), "rao", "phase" [rad] or "period".
    band : str
        The frequencies of an RAO, such as "slow motions".
    tolerance : float or None
        None if the study excludes the quantity.
    sampling : SamplingError
        How the error scatters in records of this length.
    simultaneous : int
        The number of checks that are judged together, none of which may fail by chance.
    settled_by : str
        What passes this quantity, such as the replay, if this check is too uncertain to object.
    unresolved : bool
        The error may be chance, in a secondary channel that follows a wind which was not recorded.
    negligible : bool
        The quantity is too small for a relative error in both model and reference, or a mean
        exceeds its tolerance by a difference that is too small to matter.
    obstacle : str
        Why the reference allows no conclusion; empty if it does.
    """

    stage: str
    channel: str
    quantity: str
    band: str = ""
    error: float
    tolerance: float | None
    sampling: SamplingError = internal(_EXACT)
    simultaneous: int = 1
    settled_by: str = ""
    unresolved: bool = False
    negligible: bool = False
    obstacle: str = ""

    @property
    def label(self) -> str:
        """The quantity as reports name it."""
        return _LABELS.get(self.quantity, self.quantity)

    @property
    def key(self) -> tuple[str, str, str]:
        """What identifies the same check in the comparison of another model."""
        return self.stage, self.channel, f"{self.quantity} {self.band}".strip()

    @property
    def is_settled_excess(self) -> bool:
        """Whether its error exceeds the tolerance, but is attributed to chance by another check."""
        return bool(self.settled_by) and self.verdict == NOT_EVALUATED and not self.negligible

    @property
    def may_be_right(self) -> bool:
        """Whether it is inconclusive, although its error is small or may be chance alone."""
        is_chance = self.reason == WITHIN_UNCERTAINTY and self.smallest_error == 0
        return is_chance or self.reason == TOO_SHORT

    @reported
    def group(self) -> str:
        """The one of the `GROUPS` to which the channel belongs."""
        return group_of(self.channel)

    @reported
    def interval(self) -> tuple[float, float]:
        """The 95 % interval of the error that infinitely long records would give."""
        return self.sampling.interval(self.error)

    @reported
    def uncertainty(self) -> float:
        """The distance from the error to the end of its interval that favours the model."""
        low, high = self.interval
        if not np.isfinite(self.error):
            return 0.0
        return self.error - low if self.error > 0 else high - self.error

    @cached_property
    def largest_error(self) -> float:
        """The magnitude above which the records exclude an error."""
        return max(map(abs, self.interval))

    @cached_property
    def smallest_error(self) -> float:
        """The magnitude that the error has at least, allowing for the number of checks."""
        low, high = self.sampling.interval(self.error, self.simultaneous)
        return max(low, -high, 0.0)

    @reported
    def verdict(self) -> str:
        """PASS, INCONCLUSIVE, FAIL or NOT_EVALUATED."""
        if self.negligible or self.unresolved or self.tolerance is None:
            return NOT_EVALUATED
        if self.obstacle or np.isnan(self.error):
            return INCONCLUSIVE
        if self.smallest_error > self.tolerance:
            return FAIL
        is_within = abs(self.error) <= self.tolerance
        if self.settled_by:
            return PASS if is_within else NOT_EVALUATED
        is_resolved = self.largest_error <= EXCLUDED * self.tolerance
        return PASS if is_within and is_resolved else INCONCLUSIVE

    @reported
    def reason(self) -> str:
        """Why the check neither passes nor fails."""
        if self.negligible or self.tolerance is None:
            return "negligible" if self.negligible else "excluded by the study"
        if self.unresolved:
            return "the error may be chance, because the wind field is not known"
        if self.verdict == NOT_EVALUATED:
            return f"the error may be chance, and the {self.settled_by} passes"
        if self.verdict != INCONCLUSIVE:
            return ""
        is_within = abs(self.error) <= self.tolerance
        return self.obstacle or (TOO_SHORT if is_within else WITHIN_UNCERTAINTY)


def group_of(channel: str) -> str:
    """Return the one of the `GROUPS` to which a channel belongs."""
    return _GROUP_AT.get(definition(channel).location, OTHER)


def failing_groups(checks: Sequence[Check]) -> list[str]:
    """Return the groups with failed checks, beginning with that of the largest share of them."""
    evaluated = Counter(check.group for check in checks if check.verdict != NOT_EVALUATED)
    failed = Counter(check.group for check in checks if check.verdict == FAIL)
    return sorted(failed, key=lambda group: -failed[group] / evaluated[group])


def judged_together(
    checks: Sequence[Check], in_same_waves: Collection[tuple[str, str]] = ()
) -> list[Check]:
    """Return the checks of one load case, of which each allows for the others.

    Prediction and replay measure the same quantities, and either may have the smaller uncertainty.
    A pass in one settles the other if its error is within the tolerance, or may be chance alone.
    So does a passing RAO for the pairs of channel and quantity that agree `in_same_waves`, and so
    have no large difference outside the frequencies of the RAO.
    """
    # The risk of a false failure is divided evenly, and the checks of one RAO divide its part.
    evaluated = [check for check in checks if check.verdict != NOT_EVALUATED]
    of_rao = Counter(check.channel for check in evaluated if check.stage == RAO)
    count = len(evaluated) - of_rao.total() + len(of_rao)
    checks = [
        replace(c, simultaneous=max(count * (of_rao[c.channel] if c.stage == RAO else 1), 1))
        for c in checks
    ]
    passing = {(c.channel, c.quantity): c for c in checks if c.verdict == PASS and c.stage != RAO}
    magnitudes = [check for check in checks if check.quantity == "rao"]
    with_passing_rao = {c.channel for c in magnitudes} - {
        c.channel for c in magnitudes if c.verdict != PASS
    }

    def settled(check: Check) -> Check:
        subject = check.channel, check.quantity
        if not check.may_be_right:
            return check
        # An excess in the more certain check must not be dismissed by the less certain one.
        other = passing.get(subject)
        if other and (check.reason == TOO_SHORT or other.sampling.width <= check.sampling.width):
            return replace(check, settled_by=other.stage)
        if subject in in_same_waves and check.channel in with_passing_rao:
            return replace(check, settled_by="RAO")
        return check

    return list(map(settled, checks))


def without_unresolved(checks: Sequence[Check], secondary: Collection[str]) -> list[Check]:
    """Return checks of which those of `secondary` channels do not delay their group by chance.

    They can still fail, and they count in full in a group that has no other channel.
    """
    evaluated = (c for c in checks if c.verdict != NOT_EVALUATED)
    with_main_channel = {c.group for c in evaluated if c.channel not in secondary}
    return [
        replace(check, unresolved=check.may_be_right)
        if check.channel in secondary and check.group in with_main_channel
        else check
        for check in checks
    ]


def mean_error(model: ArrayLike, reference: ArrayLike, std: ArrayLike) -> np.ndarray:
    """Return the errors of means relative to the reference, or to σ/4 if that is larger."""
    return relative_mean_error(model, reference, np.multiply(SMALL_MEAN, std))


def worst(verdicts: Iterable[str], default: str = NOT_EVALUATED) -> str:
    """Return the worst of some verdicts, or the default if nothing was evaluated."""
    present = set(verdicts)
    return next((v for v in (FAIL, INCONCLUSIVE, PASS) if v in present), default)


def largest(checks: Iterable[Check]) -> Check | None:
    """Return the largest error that is not negligible, even if the study excludes it."""
    relevant = (c for c in checks if not c.negligible and np.isfinite(c.error))
    return max(relevant, key=lambda check: abs(check.error), default=None)


def negligible(
    mean: Mapping[str, float],
    std: Mapping[str, float],
    hub_height: float,
    secondary: float = SECONDARY,
) -> set[tuple[str, str]]:
    """Return the pairs of channel and "mean" or "std" that are too small for a relative error.

    Parameters
    ----------
    mean, std : mapping
        The larger magnitude of model and reference by channel, in SI units.
    hub_height : float
        Length scale of the platform motions [m].
    secondary : float
        Fraction of the main component of a vector below which another component is negligible.
    """
    small = set()
    for name in std:
        # This is the largest σ among the components of the vector to which the channel belongs.
        main_std = main_component(name, std)
        level = 1.0 if name == "BldPitch1" else mean[name]  # the mean pitch is 0 below rated
        # σ is negligible beside that of the main component, or if the channel is nearly constant.
        if std[name] <= max(secondary * main_std, RESOLUTION * level):
            small.add((name, "std"))
        # A mean is negligible beside the main mean or σ, or if it is too small to matter in design.
        smallest = small_difference(name, mean, std, hub_height)
        if mean[name] <= max(
            secondary * main_component(name, mean), SMALL_MEAN * main_std, smallest
        ):
            small.add((name, "mean"))
    return small


def small_difference(
    name: str, mean: Mapping[str, float], std: Mapping[str, float], hub_height: float
) -> float:
    """Return the difference between two means of a channel that is too small to matter.

    It is a fraction of the extreme value of the channel, or of the motion for which floaters are
    designed. Lengths are relative to the hub height [m], so they hold at model scale too. `mean`
    and `std` hold magnitudes by channel, in SI units.
    """
    # As at the tower base, the largest of the three moments sizes the yaw bearing.
    of_section = [n for n in _BEARING_MOMENTS if n in std] if name in _BEARING_MOMENTS else [name]
    extreme = max(main_component(n, mean) + EXTREME * main_component(n, std) for n in of_section)
    return SMALL_DIFFERENCE * max(extreme, design_range(name, hub_height))


def design_range(name: str, hub_height: float) -> float:
    """Return the motion [m, rad] for which floaters are designed; zero for other channels."""
    ranges = {
        **dict.fromkeys(("PtfmSurge", "PtfmSway"), hub_height / 4),
        "PtfmHeave": hub_height / 10,
        **dict.fromkeys(("PtfmRoll", "PtfmPitch", "PtfmYaw", "BldPitch1"), 0.1),
    }
    return ranges.get(name, 0.0)
