"""Loads to design for: lifetime DELs, extremes, and the load case that governs."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.load_cases import EXTRAPOLATED, NORMAL, UNKNOWN_IN_SHUTDOWN, is_extrapolated
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.checks import design_tension, intact_factors
from fowtio.lifetime.moorings.settings import ULS_FACTORS
from fowtio.report.quantities import LOAD_UNITS
from fowtio_model.loads.extremes import contributions, long_term_extreme, upcrossing_rate
from fowtio_model.loads.fatigue import wohler_exponents
from fowtio_model.loads.statistics import ESTIMATES
from fowtio_model.mooring.channels import is_tension
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.structure.kinematics import BLADE_CHANNELS

EXTRAPOLATION_FACTOR = 1.25  # IEC 61400-1, 7.6.2


class Extreme(NamedTuple):
    """The design extreme of a channel, with its safety factor and where it occurs."""

    value: float
    safety: float
    design_case: str
    case: LoadCase


class _Range(NamedTuple):
    maximum: Extreme
    minimum: Extreme


@dataclass(frozen=True, eq=False, kw_only=True)
class DesignLoads:
    """Design loads of the c channels.

    Attributes
    ----------
    exponent : (c,) array
        Wöhler exponents.
    equivalent_range : (c,) array
        DELs at 1 Hz throughout the hours of the load cases; 0 without hours.
    damage_fraction : (s, c) array
        Share of each load case in the damage.
    design_cases : tuple of str
        The f design load cases with extremes.
    extreme : (f, c) array
        Expected value farthest from zero, of loads times the partial safety factor; 0: none.
    safety : (f, c) array
        The factors; 1 for motions. For mooring lines the factored tension over the plain one.
    cases : (f, c) tuple of tuples of LoadCase
        Where the extremes occur, for DLC 1.1 most often.
    equivalent_error, extreme_error : (c,) array
        Standard errors of the lifetime DELs and of the governing extremes; NaN if unknown.
    maxima, minima : dict of str to Extreme
        The factored extremes of each channel over all design load cases.
    """

    channels: tuple[str, ...]
    units: tuple[str, ...]
    exponent: np.ndarray
    equivalent_range: np.ndarray
    damage_fraction: np.ndarray
    design_cases: tuple[str, ...]
    extreme: np.ndarray
    safety: np.ndarray
    cases: tuple[tuple[LoadCase, ...], ...]
    equivalent_error: np.ndarray
    extreme_error: np.ndarray
    maxima: dict[str, Extreme]
    minima: dict[str, Extreme]

    @property
    def governing(self) -> np.ndarray:
        """Indices (c,) of the design load cases with the largest extremes."""
        return np.abs(self.extreme).argmax(axis=0)

    @cached_property
    def governing_extremes(self) -> dict[str, Extreme]:
        """The factored extreme of each channel in its governing DLC; zero extremes are omitted."""
        return {
            self.channels[k]: Extreme(
                self.extreme[dlc, k],
                self.safety[dlc, k],
                self.design_cases[dlc],
                self.cases[dlc][k],
            )
            for k, dlc in enumerate(self.governing if self.design_cases else ())
            if self.extreme[dlc, k]
        }


def design_loads(
    loads: LoadTable,
    return_period: float = 50.0,
    *,
    mooring_factors: tuple[float, float] = ULS_FACTORS,
) -> DesignLoads:
    """Return the lifetime DELs and the factored extremes of all channels in a table of load cases.

    DLC 1.1 has the loads of the blade that are exceeded once in the return period. Responses of the
    platform are not extrapolated: they follow from a thrust that the controller limits, and have
    no Gaussian tail.

    Parameters
    ----------
    return_period : float
        Return period of the extrapolated loads of DLC 1.1 [years].
    mooring_factors : (float, float)
        Safety factors on the mean and on the dynamic part of tensions in normal design situations.
    """
    statistics = loads.statistics
    channels = statistics.names

    exponent = wohler_exponents(channels)
    lifetime_del, del_error, damage_fraction = _lifetime_dels(loads, exponent)

    ranges = _ranges_by_dlc(loads, return_period, mooring_factors)

    # The extreme of a DLC is the end of its range with the larger magnitude. A channel that the DLC
    # lacks gets the zero in `absent`.
    absent = [Extreme(value=0.0, safety=1.0, design_case="", case=case) for case in loads.cases[:1]]
    extremes = [
        [max(of_dlc.get(name, absent), key=lambda end: abs(end.value)) for name in channels]
        for of_dlc in ranges.values()
    ]
    shape = len(extremes), len(channels)

    maxima, minima = _envelope(ranges, channels)

    design = DesignLoads(
        channels=channels,
        units=statistics.units,
        exponent=exponent,
        equivalent_range=lifetime_del,
        damage_fraction=damage_fraction,
        design_cases=tuple(ranges),
        extreme=np.reshape([end.value for row in extremes for end in row], shape),
        safety=np.reshape([end.safety for row in extremes for end in row], shape),
        cases=tuple(tuple(end.case for end in row) for row in extremes),
        maxima=maxima,
        minima=minima,
        equivalent_error=del_error,
        extreme_error=np.full(len(exponent), np.nan),
    )
    return replace(design, extreme_error=_extreme_errors(loads, design)) if extremes else design


def _lifetime_dels(
    loads: LoadTable, exponent: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the lifetime DELs, their standard errors, and each load case's share of the damage.

    The lifetime DEL is (Σ hours DEL^m / Σ hours)^(1/m), with the Wöhler `exponent` m (channels,).
    """
    damage = loads.relative_damage  # (load cases, channels)
    total_damage = damage.sum(axis=0)
    lifetime_del = (total_damage / max(loads.hours.sum(), 1e-300)) ** (1 / exponent)
    damage_fraction = damage / np.maximum(total_damage, 1e-300)

    # The sampling error of a load case counts in proportion to its damage.
    statistics = loads.statistics
    del_errors = statistics.standard_error[..., ESTIMATES.index("equivalent_range")]
    relative_errors = del_errors / np.maximum(statistics.equivalent_range, 1e-300)
    lifetime_error = lifetime_del * (damage_fraction * relative_errors).sum(axis=0)
    return lifetime_del, lifetime_error, damage_fraction


def _ranges_by_dlc(
    loads: LoadTable, return_period: float, mooring_factors: tuple[float, float]
) -> dict[str, dict[str, _Range]]:
    """Return the factored maximum and minimum by DLC and channel.

    Without design load cases, there is only the extrapolation of DLC 1.1.
    """
    dlcs = dict.fromkeys(map(_dlc_of, loads.cases if loads.has_design_cases else ()))
    ranges = {dlc: _ranges(loads, dlc, mooring_factors) for dlc in dlcs}
    extrapolated = _extrapolated(loads.take(is_extrapolated), return_period)
    if extrapolated:
        ranges = {EXTRAPOLATED: {}} | ranges  # puts DLC 1.1 first
        ranges[EXTRAPOLATED] |= extrapolated
    return ranges


def _dlc_of(case: LoadCase) -> str:
    """Return the DLC of a load case's own extremes; that of "1.1/1.2" without a factor is 1.2."""
    return case.design_case if case.safety else case.design_cases[-1]


def _envelope(
    ranges: dict[str, dict[str, _Range]], channels: tuple[str, ...]
) -> tuple[dict[str, Extreme], dict[str, Extreme]]:
    """Return the maxima and the minima over all DLCs, from the `ranges` by DLC and channel."""
    maxima, minima = {}, {}
    for name in channels:
        in_all_dlcs = [of_dlc[name] for of_dlc in ranges.values() if name in of_dlc]
        if in_all_dlcs:
            maxima[name] = max((ends.maximum for ends in in_all_dlcs), key=lambda end: end.value)
            minima[name] = min((ends.minimum for ends in in_all_dlcs), key=lambda end: end.value)
    return maxima, minima


def _extreme_errors(loads: LoadTable, design: DesignLoads) -> np.ndarray:
    """Return the standard error of each channel's governing extreme, times its safety factor.

    It is NaN for the extrapolated blade loads of DLC 1.1.
    """
    errors = np.full(len(design.channels), np.nan)
    # `dlc` is the index of the design load case that gives channel k its largest extreme.
    for k, dlc in enumerate(design.governing):
        if design.design_cases[dlc] != EXTRAPOLATED or design.channels[k] not in BLADE_CHANNELS:
            # The standard errors have the axes (load cases, channels, `ESTIMATES`).
            side = ESTIMATES.index("maximum" if design.extreme[dlc, k] > 0 else "minimum")
            case = loads.cases.index(design.cases[dlc][k])
            errors[k] = design.safety[dlc, k] * loads.statistics.standard_error[case, k, side]
    return errors


def _extrapolated(running: LoadTable, return_period: float) -> dict[str, _Range]:
    """Return the factored long-term extremes of the blade over the load cases of DLC 1.1."""
    least_hours = running.settings.duration / 3600 / return_period  # per year
    if sum(running.hours) <= least_hours:  # less than one load case in the return period
        return {}
    safety = max(case.safety for case in running.cases) or EXTRAPOLATION_FACTOR
    ranges = {}
    for k, name in enumerate(running.statistics.names):
        if name in BLADE_CHANNELS:
            factor = safety if running.statistics.units[k] in LOAD_UNITS else 1.0
            # The signs 1 and -1 give the maximum and the minimum.
            tails = (_tail(running, k, return_period, sign) for sign in (1, -1))
            ends = (Extreme(factor * value, factor, EXTRAPOLATED, case) for value, case in tails)
            ranges[name] = _Range(*ends)
    return ranges


def _tail(loads: LoadTable, k: int, return_period: float, sign: int) -> tuple[float, LoadCase]:
    """Return the long-term extreme of channel k, and the load case that contributes most.

    `sign` is 1 for the maximum and -1 for the minimum. The return period is in years.
    """
    mean = loads.statistics.mean[:, k]
    nonlinearity = loads.statistics.nonlinearity[:, k]
    # The tail is that of the random part, shifted by what harmonics add to the expected extreme.
    side = 1 if sign < 0 else 0  # the last axis has the maximum, then the minimum
    shift = loads.statistics.periodic_extremes[:, k, side]
    random_moments = loads.statistics.moments[:, k] - loads.statistics.periodic_moments[:, k]
    m0, _, m2, _ = np.maximum(random_moments, 0.0).T
    # Each load case has a mean, a standard deviation, an up-crossing rate and a probability.
    distributions = sign * mean + shift, np.sqrt(m0), upcrossing_rate(m0, m2), loads.probability
    value = long_term_extreme(*distributions, return_period, loads.settings.duration, nonlinearity)
    governing = contributions(value, *distributions, loads.settings.duration, nonlinearity).argmax()
    return sign * float(value), loads.cases[governing]


def _ranges(
    table: LoadTable, design_case: str, mooring_factors: tuple[float, float]
) -> dict[str, _Range]:
    """Return the maximum and minimum of each channel in one DLC, times the partial safety factors.

    Fatigue load cases get the factor of normal design situations, and motions get none.
    `mooring_factors` apply to the mean and the dynamic part of a tension.
    """
    loads = table.take(lambda case: _dlc_of(case) == design_case)
    statistics, cases = loads.statistics, loads.cases
    safety = np.array([case.safety or NORMAL for case in cases])
    tension_factors = np.transpose([intact_factors(factor, mooring_factors) for factor in safety])
    shuts_down = np.array([case.shutdown is not None for case in cases])
    max_and_min = np.array([statistics.maximum, statistics.minimum])

    def extreme(factored: np.ndarray, unfactored: np.ndarray, row: np.intp) -> Extreme:
        """Return the extreme of the load case `row`, with the factor that it has in effect."""
        factor = factored[row] / unfactored[row] if unfactored[row] else 1.0
        return Extreme(factored[row], factor, design_case, cases[row])

    ranges = {}
    for k, (name, unit) in enumerate(zip(statistics.names, statistics.units, strict=True)):
        is_unknown = shuts_down & (name in UNKNOWN_IN_SHUTDOWN)
        maximum, minimum = np.where(is_unknown, np.nan, max_and_min[..., k])
        if np.isnan(maximum).all():
            continue
        if is_tension([name]):
            highest = design_tension(statistics.mean[:, k], maximum, tension_factors)
            # A factor on the smallest tension would hide a line that becomes slack.
            lowest = minimum = np.maximum(minimum, 0.0)
        else:
            factor = safety if unit in LOAD_UNITS else 1.0
            highest, lowest = factor * maximum, factor * minimum
        ranges[name] = _Range(
            extreme(highest, maximum, np.nanargmax(highest)),
            extreme(lowest, minimum, np.nanargmin(lowest)),
        )
    return ranges
