"""Strength of the lines, intact and with one broken, anchor loads, and ropes on the seabed."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.load_cases import NORMAL
from fowtio.lifetime.moorings.broken import BrokenLine
from fowtio.lifetime.moorings.line_loads import MooringExtremes
from fowtio.lifetime.moorings.settings import MooringSettings
from fowtio.lifetime.moorings.strength import LineStrength
from fowtio_model.describe import brief_repr
from fowtio_model.mooring.system import MooringSystem
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.anchors import UPLIFT_TOLERANCE

INTACT = "intact"


def intact_factors(safety: float, uls_factors: tuple[float, float]) -> tuple[float, float]:
    """Return the factors on mean and dynamic tension in a load case with a safety factor.

    `safety` is the load case's partial safety factor, and NORMAL that of normal design situations.
    From NORMAL upwards, the moorings' `uls_factors` apply, scaled by safety / NORMAL.
    """
    if safety < NORMAL:
        return safety, safety
    return uls_factors[0] * (safety / NORMAL), uls_factors[1] * (safety / NORMAL)


def design_tension(
    mean: np.ndarray, maximum: np.ndarray | float, factors: tuple[float, float] | np.ndarray
) -> np.ndarray:
    """Return the tension with partial safety factors on its mean and on its dynamic part."""
    return factors[0] * mean + factors[1] * (maximum - mean)


@dataclass(frozen=True, eq=False, kw_only=True)
class LineLoad:
    """One line in one load case and condition, in SI units.

    Attributes
    ----------
    condition : str
        "intact", or such as "without line 2".
    mean, maximum, design, uplift_angle : (2,) array
        At the ends A and B; see `MooringExtremes`. The design tension has the safety factors.
    capacity : float
        Characteristic strength.
    """

    line: LineStrength
    case: LoadCase
    condition: str
    mean: np.ndarray
    maximum: np.ndarray
    design: np.ndarray
    minimum: float
    capacity: float
    uplift_angle: np.ndarray
    lifted_fraction: float
    clearance: float
    grounded_length: float

    @property
    def end(self) -> int:
        """Index of the end with the larger design tension."""
        return int(self.design.argmax())

    @property
    def utilisation(self) -> float:
        """Design tension over characteristic strength."""
        return float(self.design.max() / self.capacity)


@dataclass(frozen=True, eq=False, kw_only=True)
class AnchorLoad:
    """The design loads [N] of a line on its anchor; each is the largest of all load cases.

    `case` gives the largest `tension`, and `angle` is the largest angle above the horizontal [rad].
    """

    anchor: str
    line: str
    intact: bool
    tension: float
    horizontal: float
    vertical: float
    angle: float
    case: LoadCase

    @property
    def uplift(self) -> bool:
        """Whether the line lifts the anchor, which a drag-embedment anchor does not resist."""
        return self.angle > UPLIFT_TOLERANCE


@dataclass(frozen=True, eq=False, kw_only=True)
class MooringChecks:
    """Ultimate (ULS) and accidental (ALS) limit state of the moorings.

    Attributes
    ----------
    extremes : mapping
        Of the intact moorings, by the load cases with a safety factor.
    broken : tuple of BrokenLine
        Empty unless the settings ask for them.
    equivalent : (lines, lines) bool array, optional
        The lines that share their extremes, because a symmetry stands for further directions.
    """

    system: MooringSystem
    settings: MooringSettings
    strengths: tuple[LineStrength, ...]
    extremes: Mapping[LoadCase, MooringExtremes]
    broken: tuple[BrokenLine, ...] = ()
    equivalent: np.ndarray | None = None

    __repr__ = brief_repr

    @cached_property
    def intact(self) -> tuple[LineLoad, ...]:
        """Every line in every load case, and then with the loads of its `equivalent` lines."""
        lines = np.arange(len(self.system.line_names))
        solved = tuple(self._line_loads(INTACT, lines, self.extremes))
        if self.equivalent is None:
            return solved
        images = (
            replace(load, line=line, capacity=self.settings.capacity_factor * line.breaking_load)
            for load in solved
            for line in self.strengths
            if line is not load.line and self.equivalent[line.index, load.line.index]
        )
        return (*solved, *images)

    @cached_property
    def damaged(self) -> tuple[LineLoad, ...]:
        """Every remaining line in every load case after every failure."""
        by_failure = (
            self._line_loads(f"without {b.name}", b.remaining, b.extremes) for b in self.broken
        )
        return tuple(load for loads in by_failure for load in loads)

    @property
    def governing_cases(self) -> list[LoadCase]:
        """The load cases with the largest design tension or mean tension of an intact line."""
        worst_loads = [*worst_by_line(self.intact), *worst_by_line(self.intact, "mean")]
        return list(dict.fromkeys(load.case for load in worst_loads))

    @property
    def watch_radius(self) -> float:
        """Expected maximum offset of the intact floater [m]."""
        return max(extremes.radius for extremes in self.extremes.values())

    @property
    def anchors(self) -> list[AnchorLoad]:
        """The loads on every anchor, intact and then after any failure."""
        end_points = self.system.end_a, self.system.end_b  # the point index of each line
        anchors = []
        for loads in (self.intact, self.damaged):
            for line in self.strengths:
                line_loads = [load for load in loads if load.line is line]
                if not line_loads:
                    continue
                # Only the ends at an anchor have an uplift angle.
                for end in np.flatnonzero(np.isfinite(line_loads[0].uplift_angle)):
                    name = str(self.system.point_names[end_points[end][line.index]])
                    anchors.append(_anchor_load(name, line_loads, int(end)))
        return anchors

    @property
    def ropes(self) -> list[LineLoad]:
        """The load case of each fibre rope that is closest to the seabed, intact and then damaged.

        The longest grounded length decides, then the least clearance, then the lowest tension.
        """
        return [
            min(line_loads, key=lambda load: (-load.grounded_length, load.clearance, load.minimum))
            for loads in (self.intact, self.damaged)
            for line in self.strengths
            if line.is_rope and (line_loads := [load for load in loads if load.line is line])
        ]

    @property
    def broken_alerts(self) -> list[Alert]:
        """The alerts of all failures."""
        return [alert for broken in self.broken for alert in broken.alerts]

    def _line_loads(
        self, condition: str, lines: np.ndarray, extremes: Mapping[LoadCase, MooringExtremes]
    ) -> Iterator[LineLoad]:
        """Yield the load of every line in every load case, with the factors of the `condition`.

        `lines` holds the index in the intact system of each line in `extremes`. Power cables have
        no strength and are skipped.
        """
        settings = self.settings
        by_index = {line.index: line for line in self.strengths}
        for case, case_extremes in extremes.items():
            factors = intact_factors(case.safety, settings.uls_factors)
            if condition != INTACT:  # the accidental limit state
                factors = settings.als_factors
            for k, index in enumerate(lines):
                if index not in by_index:
                    continue
                line = by_index[index]
                yield LineLoad(
                    line=line,
                    case=case,
                    condition=condition,
                    mean=case_extremes.mean[k],
                    maximum=case_extremes.maximum[k],
                    design=design_tension(case_extremes.mean[k], case_extremes.maximum[k], factors),
                    minimum=float(case_extremes.minimum[k].min()),
                    capacity=settings.capacity_factor * line.breaking_load,
                    uplift_angle=case_extremes.uplift_angle[k],
                    lifted_fraction=float(case_extremes.lifted_fraction[k]),
                    clearance=float(case_extremes.clearance[k]),
                    grounded_length=float(case_extremes.grounded_length[k]),
                )


def worst_by_line(loads: Iterable[LineLoad], tension: str = "design") -> list[LineLoad]:
    """Return the load with the largest tension of a kind for every line, in their order."""
    ranked = sorted(loads, key=lambda load: (load.line.index, getattr(load, tension).max()))
    return list({load.line: load for load in ranked}.values())


def _anchor_load(anchor: str, loads: Sequence[LineLoad], end: int) -> AnchorLoad:
    """Return the largest of the `loads` of one line on the anchor at its end A (0) or B (1)."""
    tension = np.array([load.design[end] for load in loads])
    angle = np.array([load.uplift_angle[end] for load in loads])
    return AnchorLoad(
        anchor=anchor,
        line=loads[0].line.name,
        intact=loads[0].condition == INTACT,
        tension=float(tension.max()),
        horizontal=float((tension * np.cos(angle)).max()),
        vertical=float((tension * np.sin(angle)).max()),
        angle=float(angle.max()),
        case=loads[int(tension.argmax())].case,
    )
