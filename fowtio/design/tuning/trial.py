"""A controller with its margins and responses, and the result of a tuning."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoint, modal_points
from fowtio.analysis.model import Model
from fowtio_model.describe import brief_repr
from fowtio_model.loads.statistics import Statistics
from fowtio_model.reuse import cached_property
from fowtio_model.system.assemble import FreeFloater, natural_modes
from fowtio_model.system.speed_loop import Margins, speed_mode


class Targets(NamedTuple):
    """The parameters of ROSCO's generic tuning.

    `omega` [rad/s] and `zeta` are those of the rotor speed on a fixed foundation. `feedback` is a
    factor on the generic floating feedback, and `corner` the frequency of its filter [rad/s].
    The damping ratio changes from `zeta` at rated wind speed to `zeta_cut_out`.
    """

    omega: float
    zeta: float
    feedback: float
    corner: float
    zeta_cut_out: float


@dataclass(frozen=True, eq=False, kw_only=True)
class Trial:
    """A controller with its margins in w steady winds, and its responses in the load cases.

    Attributes
    ----------
    targets : Targets or None
        None for the controller as it was given.
    gains : mapping
        What differs from that controller, by ROSCO's names.
    points : sequence of OperatingPoint
        Those of the wind speeds with this controller; empty if they have not been computed.
    drag_damping : (w, 6, 6) array
        That of the load case with the nearest wind speed.
    statistics : sequence of Statistics
        Of each load case that counts for the fatigue.
    fatigue : float
        DEL of the tower-base moment [N m], with equal weights of those load cases.
    responses : mapping
        The statistics of every load case that was analysed, or why it has no solution.
        Its overspeed and its DEL are then infinite.
    rated_speed : float
        Of the rotor [rad/s].
    """

    model: Model
    targets: Targets | None
    gains: Mapping[str, Any]
    wind_speeds: Sequence[float]
    points: Sequence[OperatingPoint]
    margins: Sequence[Margins]
    drag_damping: Sequence[np.ndarray]
    statistics: Sequence[Statistics]
    fatigue: float
    responses: Mapping[LoadCase, Statistics | str]
    rated_speed: float

    __repr__ = brief_repr

    def overspeed_in(self, case: LoadCase) -> float:
        """Return the expected maximum of the rotor speed in a load case, over the rated speed."""
        statistics = self.responses[case]
        if isinstance(statistics, str):
            return np.inf
        return statistics["RotSpeed"].expected_maximum / self.rated_speed

    @property
    def fastest_case(self) -> LoadCase:
        """The load case with the largest overspeed."""
        return max(self.responses, key=self.overspeed_in)

    @property
    def overspeed(self) -> float:
        """The largest expected maximum of the rotor speed, over the rated speed."""
        return self.overspeed_in(self.fastest_case)

    @property
    def margin(self) -> float:
        """The least modulus margin, negative if the loop is unstable."""
        return min(margins.modulus[0] for margins in self.margins)

    @cached_property
    def poles(self) -> list[dict[str, tuple[float, float]]]:
        """Frequency [rad/s] and damping ratio of the closed-loop modes by name, in each wind."""
        points = self.points or modal_points(self.model, self.wind_speeds).points
        poles = []
        for point, drag in zip(points, self.drag_damping, strict=True):
            modes = natural_modes(point.system, point.mean, drag)
            values = zip(modes.frequency.tolist(), modes.damping_ratio.tolist(), strict=True)
            # The speed controller adds a mode that is not among the natural ones.
            speed_pole = speed_mode(FreeFloater(point.system, point.mean, drag), modes)
            poles.append(dict(zip(modes.names, values, strict=True), rotor_speed=speed_pole))
        return poles


@dataclass(frozen=True, eq=False, kw_only=True)
class Tuning:
    """The controller before and after the tuning, and the `trials` of a search.

    `after` is None if only the margins were asked for. If no trial meets the required `margin` and
    the limit of the `overspeed`, it is the one that comes closest. The `cases` give the fatigue.
    """

    before: Trial
    after: Trial | None
    trials: Sequence[Trial]
    cases: Sequence[LoadCase]
    margin: float
    overspeed: float

    __repr__ = brief_repr

    @property
    def model(self) -> Model:
        """The model with the tuned controller."""
        return (self.after or self.before).model

    def shortfalls(self, trial: Trial) -> np.ndarray:
        """Return by how much margin and overspeed (2,) miss their limits; negative if met."""
        return np.array([self.margin - trial.margin, trial.overspeed - self.overspeed])

    def rank(self, trial: Trial) -> tuple[float, ...]:
        """Return a key by which the margin comes first, then the overspeed, then the DEL."""
        return (*np.maximum(self.shortfalls(trial), 0.0), trial.fatigue)
