"""The table of extremes: maximum and minimum of each section load, with the other loads then."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.extremes.design_loads import EXTRAPOLATION_FACTOR, DesignLoads, Extreme
from fowtio.lifetime.load_cases import EXTRAPOLATED, for_extremes
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.checks import design_tension, intact_factors
from fowtio.lifetime.sections import section_channels
from fowtio.report.quantities import LOAD_UNITS
from fowtio_model.loads.contemporaneous import MAXIMUM, MINIMUM
from fowtio_model.loads.resultants import COMPONENTS
from fowtio_model.mooring.channels import is_tension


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
            for side, kind, extreme in listed_extremes(design, channel):
                unfactored = _other_loads(loads, channels, channel, side, extreme)
                if is_tension([channel]):
                    safety = extreme.safety
                    factors = _tension_factors(extreme.case, side, mooring_factors)
                    factored = _factored_tensions(loads, extreme.case, unfactored, factors)
                else:
                    safety = _section_factor(loads, channel, extreme)
                    factored = _factored_loads(loads, unfactored, safety)
                yield SectionExtreme(
                    section=section,
                    channel=channel,
                    kind=kind,
                    value=float(extreme.value),
                    safety=float(safety),
                    design_case=extreme.design_case,
                    case=extreme.case,
                    contemporaneous=factored,
                )


def listed_extremes(design: DesignLoads, channel: str) -> Iterator[tuple[int, str, Extreme]]:
    """Yield the design maximum and minimum of a channel, each as its side, label and extreme."""
    yield MAXIMUM, "maximum", design.maxima[channel]
    is_resultant = channel in COMPONENTS
    if not is_resultant:  # the minimum of a magnitude is of no interest
        yield MINIMUM, "minimum", design.minima[channel]


def _tension_factors(
    case: LoadCase, side: int, mooring_factors: tuple[float, float]
) -> tuple[float, float]:
    """Return the safety factors on mean and dynamic tension at a `MAXIMUM` or `MINIMUM`."""
    if side == MAXIMUM:
        return intact_factors(for_extremes(case).safety, mooring_factors)
    return 1.0, 1.0  # a factor on the smallest tension would hide a line that becomes slack


def _section_factor(loads: LoadTable, channel: str, extreme: Extreme) -> float:
    """Return the safety factor of a section's loads at an extreme of one of its channels."""
    if _is_load(loads, channel):
        return extreme.safety
    # A deflection has no factor itself, so the loads that accompany it get that of the load case.
    if extreme.design_case == EXTRAPOLATED:
        return extreme.case.safety or EXTRAPOLATION_FACTOR
    return for_extremes(extreme.case).safety


def _factored_loads(loads: LoadTable, values: dict[str, float], safety: float) -> dict[str, float]:
    """Return values by channel, with a safety factor on the loads but not on the deflections."""
    return {
        name: value * safety if _is_load(loads, name) else value for name, value in values.items()
    }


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
