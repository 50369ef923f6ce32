"""The table of extremes: maximum and minimum of each section load, with the other loads then."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.fatigue.design_loads import EXTRAPOLATION_FACTOR, DesignLoads, Extreme
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.checks import design_tension, intact_factors
from fowtio.lifetime.sections import section_channels
from fowtio.report.quantities import LOAD_UNITS
from model.loads.contemporaneous import MAXIMUM, MINIMUM
from model.loads.resultants import COMPONENTS
from model.mooring.channels import is_tension


@dataclass(frozen=True, eq=False, kw_only=True)
class SectionExtreme:
    """One row of the table of extremes, in SI units and with the partial safety factors.

    Attributes
    ----------
    kind : {"maximum", "minimum"}
    safety : float
        The factor on the loads of the row. For a tension, it is the factored over the plain one.
    contemporaneous : dict of str to float
        The other channels of the section. A shutdown lacks some of the blade.
    """

    section: str
    channel: str
    kind: str
    value: float
    safety: float
    design_case: str
    case: LoadCase
    contemporaneous: dict[str, float]


def section_extremes(
    loads: LoadTable, design: DesignLoads, mooring_factors: tuple[float, float]
) -> Iterator[SectionExtreme]:
    """Yield the maximum and minimum of every section load, with the contemporaneous loads.

    A section groups the channels at one place, such as the tower base. The contemporaneous loads
    are its other channels at the instant of the extreme. `mooring_factors` are the safety factors
    on the mean and on the dynamic part of a tension.
    """
    for section, channels in section_channels(loads.model, design.maxima).items():
        for channel in channels:
            ends = [(MAXIMUM, "maximum", design.maxima[channel])]
            if channel not in COMPONENTS:  # the minimum of a resultant is of no interest
                ends.append((MINIMUM, "minimum", design.minima[channel]))
            for side, kind, extreme in ends:
                unfactored = _other_loads(loads, channels, channel, side, extreme)
                safety = extreme.safety
                if is_tension([channel]):
                    tension_factors = intact_factors(extreme.case.safety, mooring_factors)
                    # A factor on the smallest tension would hide a line that becomes slack.
                    factors = tension_factors if side == MAXIMUM else (1.0, 1.0)
                    others = _factored_tensions(loads, extreme.case, unfactored, factors)
                else:
                    # A deflection has no factor itself, but the loads that accompany it do.
                    if not _is_load(loads, channel):
                        safety = extreme.case.safety or EXTRAPOLATION_FACTOR
                    others = {
                        n: x * safety if _is_load(loads, n) else x for n, x in unfactored.items()
                    }
                yield SectionExtreme(
                    section=section,
                    channel=channel,
                    kind=kind,
                    value=float(extreme.value),
                    safety=float(safety),
                    design_case=extreme.design_case,
                    case=extreme.case,
                    contemporaneous=others,
                )


def _is_load(loads: LoadTable, channel: str) -> bool:
    return loads.statistics.units[loads.statistics.index(channel)] in LOAD_UNITS


def _other_loads(
    loads: LoadTable, section: Sequence[str], channel: str, side: int, extreme: Extreme
) -> dict[str, float]:
    """Return the other channels of a section at an extreme, without safety factors."""
    values = loads.contemporaneous[extreme.case].at(channel, side, extreme.value / extreme.safety)
    return {name: values[name] for name in section if name in values and name != channel}


def _factored_tensions(
    loads: LoadTable, case: LoadCase, tensions: dict[str, float], factors: tuple[float, float]
) -> dict[str, float]:
    """Return the tensions of a load case with `factors` on their mean and dynamic parts."""
    means = loads.statistics.mean[loads.cases.index(case)]
    return {
        name: max(float(design_tension(means[loads.statistics.index(name)], tension, factors)), 0.0)
        for name, tension in tensions.items()
    }
