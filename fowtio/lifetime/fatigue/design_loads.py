"""Loads to design for: lifetime DELs, extremes, and the load case that governs."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.load_cases import EXTRAPOLATED, FATIGUE
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.checks import design_tension, intact_factors
from fowtio.lifetime.moorings.settings import MooringSettings
from fowtio.report.quantities import LOAD_UNITS
from model.loads.extremes import contributions, long_term_extreme, upcrossing_rate
from model.loads.fatigue import wohler_exponents
from model.loads.statistics import ESTIMATES
from model.reuse import cached_property
from model.turbine.structure.kinematics import ROOT_CHANNELS

EXTRAPOLATION_FACTOR = 1.25  # IEC 61400-1, 7.6.2


class Extreme(NamedTuple):
    """The design extreme of a channel, with its safety factor and where it occurs."""

    value: float
    safety: float
    design_case: str
    case: LoadCase


@dataclass(frozen=True, eq=False, kw_only=True)
class DesignLoads:
    """Design loads of the c channels.

    Attributes
    ----------
    exponent : (c,) array
        Wöhler exponents.
    equivalent : (c,) array
        DELs at 1 Hz throughout the hours of the load cases; 0 without hours.
    damage_fraction : (s, c) array
        Of each load case in the damage.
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
    """

    channels: tuple[str, ...]
    units: tuple[str, ...]
    exponent: np.ndarray
    equivalent: np.ndarray
    damage_fraction: np.ndarray
    design_cases: tuple[str, ...]
    extreme: np.ndarray
    safety: np.ndarray
    cases: tuple[tuple[LoadCase, ...], ...]
    equivalent_error: np.ndarray
    extreme_error: np.ndarray

    @property
    def governing(self) -> np.ndarray:
        """Indices (c,) of the design load cases with the largest extremes."""
        return np.abs(self.extreme).argmax(axis=0)

    @cached_property
    def governing_extremes(self) -> dict[str, Extreme]:
        """The largest extreme of each channel that has one."""
        return {
            self.channels[k]: Extreme(
                self.extreme[row, k],
                self.safety[row, k],
                self.design_cases[row],
                self.cases[row][k],
            )
            for k, row in enumerate(self.governing if self.design_cases else ())
            if self.extreme[row, k]
        }


def design_loads(
    loads: LoadTable,
    return_period: float = 50.0,
    *,
    from_site: bool = False,
    mooring_factors: tuple[float, float] = MooringSettings.uls_factors,
) -> DesignLoads:
    """Design loads of the load cases of a table.

    DLC 1.1 has the blade-root moments that are exceeded once in the return period. Responses of the
    platform are not extrapolated: they follow from a thrust that the controller limits, and have
    no Gaussian tail.

    Parameters
    ----------
    return_period : float
        Of DLC 1.1 [years].
    from_site : bool
        Whether the load cases are those of a site, whose DLC 1.2 also gives DLC 1.1. Otherwise it
        has the load cases that are named so.
    mooring_factors : (float, float)
        On the mean and on the dynamic part of tensions in normal design situations.
    """
    exponent = wohler_exponents(loads.statistics.names)

    damage = loads.relative_damage
    total = damage.sum(axis=0)
    names = dict.fromkeys(s.design_case for s in loads.cases if s.safety > 0)
    rows = {name: _extremes(loads, name, mooring_factors) for name in names}
    running = loads.take(lambda s: _is_extrapolated(s, from_site))
    roots = [k for k, name in enumerate(loads.statistics.names) if name in ROOT_CHANNELS]
    if roots and _covers(running, return_period):
        none = np.zeros(len(exponent)), np.ones(len(exponent)), [running.cases[0]] * len(exponent)
        rows = {EXTRAPOLATED: none, **rows}
        factor = EXTRAPOLATION_FACTOR if from_site else max(s.safety for s in running.cases)
        extremes, factors, cases = rows[EXTRAPOLATED]
        for k in roots:
            tails = (_tail(running, k, return_period, sign) for sign in (1, -1))
            value, case = max(tails, key=lambda tail: abs(tail[0]))
            extremes[k], factors[k], cases[k] = factor * value, factor, case
    values = list(zip(*rows.values(), strict=True)) or [np.zeros((0, len(exponent)))] * 3
    equivalent = (total / max(loads.hours.sum(), 1e-300)) ** (1 / exponent)
    fraction = damage / np.maximum(total, 1e-300)
    errors = loads.statistics.standard_error[..., ESTIMATES.index("equivalent")]
    relative_errors = errors / np.maximum(loads.statistics.equivalent, 1e-300)
    design = DesignLoads(
        channels=loads.statistics.names,
        units=loads.statistics.units,
        exponent=exponent,
        equivalent=equivalent,
        damage_fraction=fraction,
        design_cases=tuple(rows),
        extreme=np.array(values[0]),
        safety=np.array(values[1]),
        cases=tuple(map(tuple, values[2])),
        equivalent_error=equivalent * (fraction * relative_errors).sum(axis=0),
        extreme_error=np.full(len(exponent), np.nan),
    )
    return replace(design, extreme_error=_extreme_errors(loads, design)) if rows else design


def _extreme_errors(loads: LoadTable, design: DesignLoads) -> np.ndarray:
    """Return the standard errors (c,) of the governing extremes, with their safety factors."""
    out = np.full(len(design.channels), np.nan)
    for k, row in enumerate(design.governing):
        if design.design_cases[row] != EXTRAPOLATED or design.channels[k] not in ROOT_CHANNELS:
            side = ESTIMATES.index("maximum" if design.extreme[row, k] > 0 else "minimum")
            case = loads.cases.index(design.cases[row][k])
            out[k] = design.safety[row, k] * loads.statistics.standard_error[case, k, side]
    return out


def _is_extrapolated(case: LoadCase, from_site: bool) -> bool:
    """Whether a load case counts for the extrapolation of DLC 1.1."""
    marked = case.design_case == EXTRAPOLATED and case.safety > 0
    runs = case.hours > 0 and case.parked is None and case.wind_speed > 0
    return runs and (case.design_case == FATIGUE if from_site else marked)


def _covers(running: LoadTable, return_period: float) -> bool:
    """Whether load cases with hours come more than once in the return period."""
    once = running.settings.duration / 3600 / return_period
    return sum(running.hours) > once


def _tail(loads: LoadTable, k: int, return_period: float, sign: int) -> tuple[float, LoadCase]:
    """Return the long-term extreme of one sign, and the load case that contributes most."""
    mean, nonlinearity = loads.statistics.mean[:, k], loads.statistics.nonlinearity[:, k]
    # The tail is that of the random part, shifted by what harmonics add to the expected extreme.
    shift = loads.statistics.periodic_extremes[:, k, int(sign < 0)]
    random = loads.statistics.moments[:, k] - loads.statistics.periodic_moments[:, k]
    m0, _, m2, _ = np.maximum(random, 0.0).T
    known = sign * mean + shift, np.sqrt(m0), upcrossing_rate(m0, m2), loads.probability
    value = long_term_extreme(*known, return_period, loads.settings.duration, nonlinearity)
    often = contributions(value, *known, loads.settings.duration, nonlinearity).argmax()
    return sign * float(value), loads.cases[often]


def _extremes(
    table: LoadTable, design_case: str, mooring_factors: tuple[float, float]
) -> tuple[np.ndarray, np.ndarray, list[LoadCase]]:
    """Return the extremes (c,) of a DLC, their safety factors and their load cases."""
    loads = table.take(lambda case: case.design_case == design_case and case.safety > 0)
    factored = _factored(loads, mooring_factors)
    worst = np.abs(factored).argmax(axis=0)
    columns = np.arange(len(worst))
    extreme, plain = factored[worst, columns], loads.statistics.largest[worst, columns]
    safety = np.divide(extreme, plain, out=np.ones_like(plain), where=plain != 0)
    return extreme, safety, [loads.cases[k] for k in worst]


def _factored(loads: LoadTable, mooring_factors: tuple[float, float]) -> np.ndarray:
    """Extremes (s, c) times the partial safety factors.

    In normal design situations the mean and the dynamic part of a tension have factors of their
    own.
    """
    found, safety = loads.statistics, np.array([[case.safety] for case in loads.cases])
    factored = np.where(np.isin(found.units, LOAD_UNITS), safety, 1.0) * found.largest
    factors = np.array([intact_factors(case.safety, mooring_factors) for case in loads.cases])
    tension = design_tension(found.mean, found.largest, factors.T[..., None])
    moored = [name.startswith(("T[", "T_a[")) for name in found.names]
    return np.where(moored, tension, factored)
