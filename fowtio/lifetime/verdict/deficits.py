"""Known deficits of the model that can make a design load or a damage too low.

Each is recognised by the code of its warning, or is a part of the physics that the model omits.
docs/how-to/design_loads.md#known-underestimates lists them with their factors.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass

import numpy as np

from fowtio.alerts import WARNING
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.lifetime.extremes.design_loads import DesignLoads
from fowtio.lifetime.load_cases import produces_power
from fowtio.lifetime.load_table import LoadTable
from fowtio.study.design_physics import FIRST_TOWER_MODES, has_slow_drift, locked
from fowtio_model.catalogue import Location, definition
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.resultants import COMPONENTS, HEEL, NACELLE_ACCELERATION, OFFSET
from fowtio_model.mooring.channels import is_tension
from fowtio_model.sizing.floater import has_tendons
from fowtio_model.turbine.structure.kinematics import ACCELERATIONS

CORRECTION, OPENFAST = "NonlinearRecords true", "fowtio openfast"
MINOR_DAMAGE = 0.1  # share of a damage that load cases with a deficit may have

_NACELLE = {*ACCELERATIONS, NACELLE_ACCELERATION}
_ABOVE_BASE = (Location.TOWER_SECTION, Location.YAW_BEARING)
_AXIAL = {"YawBrFzp", "YawBrMzp"}
_EDGEWISE = {"RootMxb1", "RootFyb1", "IPDefl1"}
_MOTIONS = {OFFSET, HEEL, *COMPONENTS[OFFSET], *COMPONENTS[HEEL], "PtfmYaw"}


@dataclass(frozen=True, eq=False, kw_only=True)
class Deficit:
    """An effect that the model in the frequency domain lacks.

    Attributes
    ----------
    codes : tuple of str
        The warnings that report it.
    is_omitted : callable, optional
        Whether a model omits the effect in a load case, although `remedy` could add it.
    in_extreme, in_damage : callable
        Whether the extreme or the fatigue damage of a channel can be too low.
    size : str
        What is known about the error.
    extreme_factor, del_factor : float
        The largest factors on the distance of an extreme from the mean, and on a DEL.
    shakes_tower_top : bool
        Whether the tower gets only the additional moment at its top; see `bounds.widened`.
    is_correctable : bool
        Whether nonlinear records have the effect. It then remains only if they are off or fail.
    """

    name: str
    codes: tuple[str, ...] = ()
    is_omitted: Callable[[Model, LoadCase], bool] | None = None
    remedy: str = ""
    in_extreme: Callable[[str], bool]
    in_damage: Callable[[str], bool]
    size: str
    extreme_factor: float = np.inf
    del_factor: float = np.inf
    shakes_tower_top: bool = False
    is_correctable: bool = False

    def cases(self, loads: LoadTable) -> list[LoadCase]:
        """Return the load cases that have this deficit."""
        if self.is_omitted is not None:
            return [case for case in loads.cases if self.is_omitted(loads.model, case)]
        warnings = (a for a in loads.alerts if a.code in self.codes and a.severity == WARNING)
        names = {name for alert in warnings for name in alert.states}
        return [case for case in loads.cases if case.name in names and case.shutdown is None]

    def command(self, settings: Settings) -> str:
        """Return what settles this deficit in results that have these settings."""
        if self.is_correctable and not settings.nonlinear_records:
            return CORRECTION
        return self.remedy or OPENFAST


def _is_line(channel: str) -> bool:
    return bool(is_tension([channel]))


def _is_tower(channel: str) -> bool:
    return definition(channel).location in (Location.TOWER_BASE, *_ABOVE_BASE)


def _is_shaken_by_blades(channel: str) -> bool:
    """Return whether an edgewise vibration reaches a channel; the tower base hardly feels it."""
    is_bending = definition(channel).location in _ABOVE_BASE and channel not in _AXIAL
    return is_bending or channel in _EDGEWISE | _NACELLE


def _follows_motion(channel: str) -> bool:
    is_air_gap = definition(channel).location is Location.AIR_GAP
    return channel in _MOTIONS or _is_line(channel) or is_air_gap


def _follows_offset(channel: str) -> bool:
    return _is_line(channel) or channel in (OFFSET, HEEL, *COMPONENTS[OFFSET], *COMPONENTS[HEEL])


def _always(channel: str) -> bool:
    return True


def _never(channel: str) -> bool:
    return False


def _has_static_lines(model: Model, case: LoadCase) -> bool:
    return model.mooring is not None and model.mooring.dynamics is None and case.wave_height > 0


def _has_rigid_tower(model: Model, case: LoadCase) -> bool:
    return bool(locked(model, FIRST_TOWER_MODES)) and not model.tower_in_subdyn


def _lacks_drift(model: Model, case: LoadCase) -> bool:
    return not has_slow_drift(model) and case.wave_height > 0


def _lacks_coupling_of_tendons(model: Model, case: LoadCase) -> bool:
    """On tendons, pitch and tower bending are one mode, which loads both tower and tendons."""
    is_incomplete = _has_rigid_tower(model, case) or _lacks_drift(model, case)
    return is_incomplete and model.mooring is not None and has_tendons(model.mooring)


def _lacks_tower_drag(model: Model, case: LoadCase) -> bool:
    """In operation, the thrust is ten or more times that drag."""
    has_drag = model.aerodynamics is not None and model.aerodynamics.tower is not None
    return case.parked is not None and case.wind_speed > 0 and not has_drag


DEFICITS = (
    Deficit(
        name="blades stall",
        codes=("edgewise",),
        in_extreme=_is_shaken_by_blades,
        in_damage=lambda channel: channel in _EDGEWISE or _is_tower(channel),
        size="Their vibration can make the dynamic loads at the tower top ten times as large.",
        extreme_factor=10.0,
        shakes_tower_top=True,
    ),
    Deficit(
        name="gusts stall the blades",
        codes=("blade_stall",),
        in_extreme=_is_shaken_by_blades,
        in_damage=_is_shaken_by_blades,
        size="In bursts, the dynamic loads at the tower top can be five times as large.",
        extreme_factor=5.0,
        shakes_tower_top=True,
    ),
    Deficit(
        name="generic rotor in a storm",
        codes=("generic_rotor",),
        remedy="an AeroFile",
        in_extreme=_always,
        in_damage=_always,
        size="At large yaw errors, single loads can be less than half of those of the true blades.",
    ),
    Deficit(
        name="a line is pulled taut",
        codes=("taut_line",),
        in_extreme=_is_line,
        in_damage=_is_line,
        size="The tensions can be a third too low, and their dynamic part by half.",
        extreme_factor=2.0,
        del_factor=2.0,
        is_correctable=True,
    ),
    Deficit(
        name="a line changes its shape",
        codes=("line_shape",),
        in_extreme=_never,
        in_damage=_is_line,
        size="The DELs can be a fifth too low.",
        del_factor=1.25,
        is_correctable=True,
    ),
    Deficit(
        name="a line goes slack",
        codes=("slack_line",),
        in_extreme=_is_line,
        in_damage=_is_line,
        size="Snap loads are omitted, and their size is unknown.",
    ),
    Deficit(
        name="large motions",
        codes=("large_motion",),
        in_extreme=_always,
        in_damage=_always,
        size="The dynamic part of a motion can be three times as large, and that of a load twice.",
        extreme_factor=3.0,
        is_correctable=True,
    ),
    Deficit(
        name="no line dynamics",
        is_omitted=_has_static_lines,
        remedy="LineDynamics dynamic",
        in_extreme=_is_line,
        in_damage=_is_line,
        size="In a storm, OC4's design tension is 30 % too low, and its damage 13 times.",
    ),
    Deficit(
        name="no wave drift",
        is_omitted=_lacks_drift,
        remedy="WaveDrift members, or a DriftFile",
        in_extreme=_follows_offset,
        in_damage=_is_line,
        size="In a storm, OC4's offset is 40 % too low.",
    ),
    Deficit(
        name="no tower drag",
        is_omitted=_lacks_tower_drag,
        remedy="TowerDrag yes, with a tower in AeroDyn",
        in_extreme=lambda channel: _follows_motion(channel) or _is_tower(channel),
        in_damage=_never,
        size="The tower has about half of the wind load on a parked turbine.",
    ),
    Deficit(
        name="bending of the tower",
        is_omitted=_has_rigid_tower,
        remedy="DOFs with tower_fa1 and tower_ss1",
        in_extreme=lambda channel: _is_tower(channel) or channel in _NACELLE,
        in_damage=_is_tower,
        size="The resonance of the tower is missing in one direction or in both.",
    ),
    Deficit(
        name="pitch mode on tendons",
        is_omitted=_lacks_coupling_of_tendons,
        remedy="a flexible tower with wave drift",
        in_extreme=_always,
        in_damage=_always,
        size="Without either, the loads of tower or tendons of the MIT/NREL TLP are 14 % lower.",
    ),
    Deficit(
        name="locked motions",
        is_omitted=lambda model, case: bool(locked(model, PLATFORM_DOFS)),
        remedy="DOFs with all six motions",
        in_extreme=_always,
        in_damage=_always,
        size="The loads due to these motions are missing.",
    ),
    Deficit(
        name="no controller",
        is_omitted=lambda model, case: produces_power(case) and not model.closed_loop,
        remedy="a ControllerFile, or GenericController",
        in_extreme=_always,
        in_damage=_always,
        size="A controller changes the thrust, and can remove its damping of the platform.",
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


def lower_bounds(loads: LoadTable, design: DesignLoads) -> Iterator[LowerBounds]:
    """Yield the deficits that concern a design extreme, or more than a minor part of a damage.

    A load case counts for the extremes if it has a safety factor or governs one.
    """
    governing = {extreme.case for extreme in design.governing_extremes.values()}
    for deficit in DEFICITS:
        cases = deficit.cases(loads)
        severe = [case for case in cases if case.safety or case in governing]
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
                command=deficit.command(loads.settings),
            )
