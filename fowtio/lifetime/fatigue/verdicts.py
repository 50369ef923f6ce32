"""Whether tower base and mooring lines reach their design life."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from fowtio.alerts import ATTENTION, FAILED, PASSED, VERDICTS, Verdict
from fowtio.lifetime.fatigue.results import LifetimeLoads
from fowtio.lifetime.load_cases import load_case_label
from fowtio.lifetime.moorings.strength import LineStrength
from model.loads.resultants import BASE_MOMENT


def fatigue_result(utilisation: float, coverage: float) -> str:
    """Return PASSED, FAILED, or ATTENTION if the result depends on hours that are not listed.

    The utilisation is the damage times the design fatigue factor, and the coverage is the listed
    fraction of a year. A part must also pass if the other hours do damage at the mean rate.
    """
    if utilisation <= coverage:
        return PASSED
    return ATTENTION if utilisation <= 1 else FAILED


@dataclass(frozen=True, kw_only=True)
class LifeCheck:
    """Fatigue life of a part against the design life.

    Attributes
    ----------
    channel : str
        Load that causes the fatigue.
    life : float
        Until the damage is one, without design factor [years].
    factor : float
        Design fatigue factor.
    years : float
        Design life.
    coverage : float
        Fraction of a year that the load cases cover.
    worst : str
        Load case that does most damage, with its fraction; empty if hours are weights.
    assumption : str
        What the strength rests on where it is not given.
    doubt : str
        Which load cases have failed, so that the part cannot pass.
    error : float
        Bound of the relative error of the damage that is due to interpolated rows.
    """

    part: str
    channel: str
    life: float
    factor: float
    years: float
    coverage: float
    worst: str
    assumption: str = ""
    doubt: str = ""
    error: float = 0.0

    @property
    def utilisation(self) -> float:
        """Damage in the design life times the design fatigue factor."""
        return self.years * self.factor / self.life

    @property
    def result(self) -> str:
        """See `fatigue_result`; a part must also pass with the largest error."""
        result = fatigue_result(self.utilisation, self.coverage / (1 + self.error))
        return ATTENTION if self.doubt and result == PASSED else result

    @property
    def passed(self) -> bool:
        """Whether the life with the design factor reaches the design life."""
        return self.result == PASSED

    @property
    def reason(self) -> str:
        """Both lives in words, and what they rest on."""
        relation = "is below" if self.result == FAILED else "reaches"
        condition = ""
        if self.result == ATTENTION and not self.doubt:
            condition = (
                f", but not if the {100 * (1 - self.coverage):.2g} % of the year without load "
                "cases does damage at the same rate. Add these hours"
                if self.utilisation > self.coverage
                else f", but the damage has an error of up to {100 * self.error:.2g} % from "
                "interpolated rows. Reduce --tolerance"
            )
        text = (
            f"The fatigue life of {self.life / self.factor:.3g} years, with the design factor of "
            f"{self.factor:g}, {relation} the design life of {self.years:g} years{condition}. "
            f"{self.doubt} {self.worst} {self.assumption}"
        )
        return " ".join(text.split())

    @property
    def verdict(self) -> Verdict:
        """The verdict for a report."""
        assumed = ", strength assumed" if self.assumption else ""
        title = f"{self.part}: {VERDICTS[self.result]}{assumed}"
        return Verdict(result=self.result, title=title, reason=self.reason)


def life_checks(study: LifetimeLoads) -> Iterator[LifeCheck]:
    """Yield the checks of the tower base, and of every mooring line that has fatigue."""
    settings = study.settings
    parts = [("Tower base", BASE_MOMENT, study.tower, study.worst, settings.design_factor, "")]
    for each in study.lines:
        line = each.line
        name = f"Mooring line {line.channel}"
        parts.append(
            (name, line.channel, each.damage, each.worst, line.fatigue_factor, _assumed(line))
        )
    for part, channel, damage, k, factor, assumption in parts:
        fraction = damage.by_case[:, k] / max(damage.total[k], 1e-300)
        case = study.loads.cases[int(fraction.argmax())]
        worst = (
            f"Load case {load_case_label(case)} causes {100 * fraction.max():.0f} % of the damage."
        )
        yield LifeCheck(
            part=part,
            channel=channel,
            life=float(damage.life[k]),
            factor=factor,
            years=settings.years,
            coverage=study.coverage,
            worst="" if study.interpolation else worst,
            assumption=assumption,
            doubt=study.doubt,
            error=study.damage_error,
        )


def _assumed(line: LineStrength) -> str:
    """Return what the fatigue strength of a mooring line rests on; nothing if it is given."""
    if not line.fatigue_assumed:
        return ""
    return (
        f"A new {line.label} is assumed; specify the actual line with --strength, or with "
        "--mooring and --mooring-diameter."
    )
