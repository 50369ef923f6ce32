"""Whether tower base and mooring lines reach their design life."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

from fowtio.lifetime.load_cases import load_case_label
from fowtio.report.alerts import FAILED, PASSED, Verdict
from model.response.resultants import BASE_MOMENT

if TYPE_CHECKING:
    from fowtio.lifetime.fatigue.study import FatigueStudy


@dataclass(frozen=True, kw_only=True)
class LifeCheck:
    """Fatigue life of a part against the design life.

    Attributes
    ----------
    part : str
    channel : str
        Load that causes the fatigue.
    life : float
        Until the damage is one, without design factor [years].
    factor : float
        Design fatigue factor.
    years : float
        Design life.
    worst : str
        Load case that does most damage, with its share.
    assumption : str
        What the strength rests on where it is not given.
    """

    part: str
    channel: str
    life: float
    factor: float
    years: float
    worst: str
    assumption: str = ""

    @property
    def passed(self) -> bool:
        """Whether the life with the design factor reaches the design life."""
        return self.life >= self.years * self.factor

    @property
    def reason(self) -> str:
        """Both lives in words, and what they rest on."""
        relation = "reaches" if self.passed else "is below"
        text = (
            f"The fatigue life of {self.life / self.factor:.3g} years, with the design factor of "
            f"{self.factor:g}, {relation} the design life of {self.years:g} years. {self.worst} "
            f"{self.assumption}"
        )
        return text.strip()

    @property
    def verdict(self) -> Verdict:
        """The judgement for a report."""
        result = PASSED if self.passed else FAILED
        title = f"{self.part}: {result}" + ", strength assumed" * bool(self.assumption)
        return Verdict(result=result, title=title, reason=self.reason)


def life_checks(study: FatigueStudy) -> Iterator[LifeCheck]:
    """Yield the checks of the tower base, and of every mooring line that has fatigue.

    Parameters
    ----------
    study : FatigueStudy
    """
    settings, tower, lines = study.settings, study.tower, study.lines
    if not tower.total.any():
        return
    parts = [("Tower base", BASE_MOMENT, tower, study.worst, settings.design_factor)]
    if lines is not None:
        parts += [
            (f"Mooring line {name}", name, lines.damage, k, settings.mooring_factor)
            for k, name in enumerate(lines.names)
        ]
    for part, channel, damage, k, factor in parts:
        share = damage.by_state[:, k] / max(damage.total[k], 1e-300)
        state = study.loads.states[int(share.argmax())]
        yield LifeCheck(
            part=part,
            channel=channel,
            life=float(damage.life[k]),
            factor=factor,
            years=settings.years,
            worst=f"Load case {load_case_label(state)} does {100 * share.max():.0f} % of the damage.",
            assumption="" if damage is tower else _assumed_line(study, k),
        )


def _assumed_line(study: FatigueStudy, k: int) -> str:
    """Return what the strength of a mooring line rests on, nothing when its diameter is given."""
    settings, lines = study.settings, study.lines
    if lines is None or settings.mooring_diameter is not None:
        return ""
    return (
        f"A {settings.mooring.replace('_', ' ')} of {1e3 * lines.diameter[k]:.0f} mm is assumed, from "
        "the mass per length in the deck; --mooring and --mooring-diameter give the true line."
    )
