"""Acceptance criteria. Every verdict of a validation follows from its checks."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike

from fowtio.alerts import FAIL, INCONCLUSIVE, PASS
from fowtio.report.quantities import SECONDARY, main_component
from model.describe import reported
from model.timeseries.errors import relative_mean_error

NOT_EVALUATED = "not evaluated"
RAO = "rao"
PREDICTION = "prediction"
REPLAY = "replay"
DECAY = "decay"
SMALL_MEAN = 0.25  # of σ; such a mean is 7 % of the expected one-hour extreme
RESOLUTION = 1e-3  # of σ over the mean, and of the blade pitch [rad]
SMALL_DIFFERENCE = 0.01  # of the range of a channel; a design margin is ten times as large
EXTREME = 4.0  # σ, the largest deviation of a Gaussian response in three hours
WIDEST = 0.3  # uncertainty that still allows a pass: that of σ from ten independent values
_LABELS = {"std": "σ", "equivalent": "DEL", "rao": "RAO", "same_waves": "σ with quadratic drag"}


@dataclass(frozen=True, kw_only=True)
class Check:
    """One relative error with its tolerance.

    Attributes
    ----------
    stage : str
        RAO, PREDICTION, REPLAY or DECAY.
    quantity : str
        Such as "mean", "std", "equivalent" (DEL), "rao" or "period".
    tolerance : float or None
        None if the study excludes the quantity.
    uncertainty : float
        Half-width of the 95 % interval of the error.
    negligible : bool
        The quantity is too small for a relative error in both model and reference, or a mean
        exceeds its tolerance by a difference that is too small to matter.
    obstacle : str
        Why the reference allows no conclusion; empty if it does.
    """

    stage: str
    channel: str
    quantity: str
    error: float
    tolerance: float | None
    uncertainty: float = 0.0
    negligible: bool = False
    obstacle: str = ""

    @property
    def label(self) -> str:
        """The quantity as reports name it."""
        return _LABELS.get(self.quantity, self.quantity)

    @property
    def key(self) -> tuple[str, str, str]:
        """What identifies the same check in the comparison of another model."""
        return self.stage, self.channel, self.quantity

    @reported
    def verdict(self) -> str:
        """PASS, INCONCLUSIVE, FAIL or NOT_EVALUATED."""
        if self.negligible or self.tolerance is None:
            return NOT_EVALUATED
        # An obstacle is a reason why the reference data allow no conclusion.
        if self.obstacle or np.isnan(self.error):
            return INCONCLUSIVE
        if abs(self.error) <= self.tolerance:
            return PASS
        return INCONCLUSIVE if abs(self.error) <= self.tolerance + self.uncertainty else FAIL

    @reported
    def reason(self) -> str:
        """Why the check neither passes nor fails."""
        if self.verdict == NOT_EVALUATED:
            return "negligible" if self.negligible else "excluded by the study"
        sampling = "the excess is within the sampling uncertainty"
        return (self.obstacle or sampling) if self.verdict == INCONCLUSIVE else ""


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
    design_range = {
        **dict.fromkeys(("PtfmSurge", "PtfmSway"), hub_height / 4),
        "PtfmHeave": hub_height / 10,
        **dict.fromkeys(("PtfmRoll", "PtfmPitch", "PtfmYaw", "BldPitch1"), 0.1),  # rad
    }
    extreme = main_component(name, mean) + EXTREME * main_component(name, std)
    return SMALL_DIFFERENCE * max(extreme, design_range.get(name, 0.0))
