"""Strength and fatigue of the members of an elastic hull."""

from __future__ import annotations

from dataclasses import dataclass, replace
from decimal import ROUND_DOWN, Context

import numpy as np

from fowtio.lifetime.load_cases import for_extremes
from fowtio.lifetime.load_table import LoadTable
from fowtio.results.members import MemberCheck, strength_checks
from fowtio_model.hull.stress import POINTS
from fowtio_model.loads.lifetime import Damage, lifetime_damage
from fowtio_model.loads.sn_curves import sn_curve, thickness_factor

MAX_SHOWN_LIFE = 1e6  # years
STIFFENED_JOINT = 2.0
"""The stress concentration factor that we assume for the joints of a hull that fowtio designs."""


@dataclass(frozen=True, eq=False)
class MemberFatigue:
    """The checks of all ends of beams, and the damage around the one with the shortest life.

    `tower` is the weakest of those that belong to the tower, with its damage; usually None.
    """

    checks: list[MemberCheck]
    weakest: MemberCheck
    damage: Damage
    tower: tuple[MemberCheck, Damage] | None


def fatigue_life(damage: Damage, factor: float) -> float:
    """Return the life [years] of the worst point, divided by the design fatigue factor."""
    return min(float(damage.life.min()) / factor, MAX_SHOWN_LIFE)


def design_stresses(loads: LoadTable) -> np.ndarray:
    """Return the members' extreme stresses (load cases, points) with their safety factors [Pa]."""
    assert loads.members is not None
    safety = np.array([[for_extremes(case).safety] for case in loads.cases])
    # If no load case has a safety factor, all of them count without one.
    return loads.members.largest * (safety if loads.has_design_cases else 1.0)


def member_fatigue(
    loads: LoadTable,
    probability: np.ndarray,
    *,
    detail: str,
    environment: str,
    concentration: float,
    strength: float,
    years: float,
    factor: float,
) -> MemberFatigue | None:
    """Check stress and fatigue at the ends of the hull's tubes and boxes; None without any.

    Parameters
    ----------
    probability : (load cases,) array
        Fractions of the life in the load cases; all zero to omit the fatigue.
    detail : str
        Class of the welds in DNV-RP-C203.
    environment : str
        That of the S-N curve. With "air", members below still water have cathodic protection.
    concentration : float
        Hot-spot stress over nominal stress, in fatigue.
    strength : float
        Limit of the nominal stress times the safety factor of its load case [Pa].
    years, factor : float
        Design life, and design fatigue factor.
    """
    stresses, hull = loads.members, loads.model.hull
    if stresses is None or hull is None:
        return None
    of_strength = strength_checks(hull.frame, design_stresses(loads), loads.cases, strength)

    checks, damages = [], []
    for k, check in enumerate(of_strength):
        is_submerged = check.position[2] < 0
        curve = sn_curve(
            detail, "seawater" if is_submerged and environment == "air" else environment
        )
        points_of_end = np.s_[:, k * POINTS : (k + 1) * POINTS]
        damage = lifetime_damage(
            stresses.moments[points_of_end],
            probability,
            curve,
            factor=concentration * thickness_factor(curve, check.end.section.wall),
            years=years,
        )
        if damage.total.any():
            life = fatigue_life(damage, factor)
            check = replace(check, life=life, utilisation=max(check.utilisation, years / life))
        checks.append(check)
        damages.append(damage)

    weakest = int(np.argmax([damage.total.max() for damage in damages]))
    # A tower that is part of the frame gets a criterion of its own.
    in_tower = {beam.name for beam in hull.tower}
    of_tower = [k for k, check in enumerate(checks) if check.end.beam.name in in_tower]
    tower = None
    if of_tower:
        weakest_of_tower = max(of_tower, key=lambda k: damages[k].total.max())
        tower = checks[weakest_of_tower], damages[weakest_of_tower]
    return MemberFatigue(checks, checks[weakest], damages[weakest], tower)


def two_digits(value: float | None) -> float | None:
    """Return a life or a margin rounded down to two digits, because more are not known."""
    return value and float(Context(prec=2, rounding=ROUND_DOWN).create_decimal(value))
