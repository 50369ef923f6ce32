"""Known deficits of the model that can make a design load or a damage too low.

Each is recognised by the code of its warning. docs/reference/design_criteria.md lists them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass

import numpy as np

from fowtio.alerts import WARNING
from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.fatigue.design_loads import DesignLoads
from fowtio.lifetime.load_table import LoadTable
from model.catalogue import Location, definition
from model.loads.resultants import COMPONENTS, HEEL, NACELLE_ACCELERATION, OFFSET
from model.mooring.channels import is_tension
from model.turbine.structure.kinematics import ACCELERATIONS

FAILED_SIMULATION = "failed_simulation"
SIMULATE, OPENFAST = "fowtio loads --simulate 6", "fowtio openfast"
MINOR_DAMAGE = 0.1  # share of a damage that load cases with a deficit may have

_NACELLE = {*ACCELERATIONS, NACELLE_ACCELERATION}
_ABOVE_BASE = (Location.TOWER_SECTION, Location.YAW_BEARING)
_EDGEWISE = {"RootMxb1", "RootFyb1", "IPDefl1"}
_MOTIONS = {OFFSET, HEEL, *COMPONENTS[OFFSET], *COMPONENTS[HEEL], "PtfmYaw"}


@dataclass(frozen=True, eq=False, kw_only=True)
class Deficit:
    """An effect that the model in the frequency domain lacks.

    Attributes
    ----------
    codes : tuple of str
        The warnings that report it.
    in_extreme, in_damage : callable
        Whether the extreme or the fatigue damage of a channel can be too low.
    size : str
        What is known about the error.
    is_simulated : bool
        Whether a simulation of the model has the effect.
    """

    name: str
    codes: tuple[str, ...]
    in_extreme: Callable[[str], bool]
    in_damage: Callable[[str], bool]
    size: str
    is_simulated: bool = True

    def cases(self, loads: LoadTable) -> list[LoadCase]:
        """Return the stationary load cases that have this deficit."""
        names = _warned(loads, self.codes)
        return [case for case in loads.cases if case.name in names and case.shutdown is None]


def _is_line(channel: str) -> bool:
    return bool(is_tension([channel]))


def _is_tower(channel: str) -> bool:
    return definition(channel).location in (Location.TOWER_BASE, *_ABOVE_BASE)


def _is_tower_top(channel: str) -> bool:
    """Return whether a channel is a load of the tower above its base, or the torsion."""
    return channel == "TwrBsMzt" or definition(channel).location in _ABOVE_BASE


DEFICITS = (
    Deficit(
        name="blades stall",
        codes=("blade_stall", "edgewise"),
        in_extreme=lambda channel: channel in _EDGEWISE | _NACELLE or _is_tower_top(channel),
        in_damage=lambda channel: channel in _EDGEWISE or _is_tower(channel),
        size="If a blade vibrates, these loads can be several times the stated ones.",
    ),
    Deficit(
        name="a line is pulled taut",
        codes=("taut_line",),
        in_extreme=_is_line,
        in_damage=_is_line,
        size="The tensions can be a third too low.",
    ),
    Deficit(
        name="a line changes its shape",
        codes=("line_shape", "fixed_line_shape"),
        in_extreme=lambda channel: False,
        in_damage=_is_line,
        size="The DELs can be a fifth too low.",
    ),
    Deficit(
        name="a line goes slack",
        codes=("slack_line",),
        in_extreme=_is_line,
        in_damage=_is_line,
        size="Snap loads are omitted, and their size is unknown.",
        is_simulated=False,
    ),
    Deficit(
        name="tower resonance",
        codes=("tower_resonance",),
        in_extreme=lambda channel: False,
        in_damage=_is_tower,
        size="The DELs can be a quarter too low.",
    ),
    Deficit(
        name="large motions",
        codes=("large_motion",),
        in_extreme=lambda channel: (
            channel in _MOTIONS
            or _is_line(channel)
            or definition(channel).location is Location.AIR_GAP
        ),
        in_damage=_is_line,
        size="The motions are beyond the range in which the model was validated.",
    ),
)


@dataclass(frozen=True, eq=False, kw_only=True)
class LowerBounds:
    """The results of a lifetime that one deficit can make too low, and its load cases.

    Attributes
    ----------
    extremes, damages : tuple of str
        The channels whose design extreme, or whose lifetime DEL and damage, are lower bounds.
    """

    deficit: Deficit
    cases: tuple[LoadCase, ...]
    extremes: tuple[str, ...]
    damages: tuple[str, ...]
    command: str


def cases_to_simulate(loads: LoadTable) -> list[LoadCase]:
    """Return the load cases with a safety factor whose extremes a simulation can correct."""
    deficits = (d for d in DEFICITS if d.is_simulated)
    affecting = (d for d in deficits if any(map(d.in_extreme, loads.statistics.names)))
    return [case for deficit in affecting for case in deficit.cases(loads) if case.safety]


def lower_bounds(
    loads: LoadTable, design: DesignLoads, *, simulated: bool
) -> Iterator[LowerBounds]:
    """Yield the deficits that concern a design extreme, or more than a minor part of a damage.

    A load case counts for the extremes if it has a safety factor or governs one. With `simulated`,
    the extremes of these load cases include simulations, except where those have failed.
    """
    governing = {extreme.case for extreme in design.governing_extremes.values()}
    not_simulated = _warned(loads, (FAILED_SIMULATION,))
    for deficit in DEFICITS:
        cases = deficit.cases(loads)
        severe = [case for case in cases if case.safety or case in governing]
        can_be_simulated = deficit.is_simulated and not simulated
        if deficit.is_simulated and simulated:
            severe = [case for case in severe if case.name in not_simulated]
        extremes = tuple(filter(deficit.in_extreme, design.channels)) if severe else ()

        flagged = set(cases)
        shares = np.array([case in flagged for case in loads.cases]) @ design.damage_fraction
        is_major = dict(zip(design.channels, shares >= MINOR_DAMAGE, strict=True))
        damages = tuple(name for name in filter(deficit.in_damage, is_major) if is_major[name])
        if extremes or damages:
            yield LowerBounds(
                deficit=deficit,
                cases=tuple(cases if damages else severe),
                extremes=extremes,
                damages=damages,
                # The DELs of `loads` stay linear.
                command=SIMULATE if can_be_simulated and not damages else OPENFAST,
            )


def _warned(loads: LoadTable, codes: tuple[str, ...]) -> set[str]:
    """Return the names of the load cases that have a warning with one of these codes."""
    warnings = (a for a in loads.alerts if a.code in codes and a.severity == WARNING)
    return {name for alert in warnings for name in alert.states}
