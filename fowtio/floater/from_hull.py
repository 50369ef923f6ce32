"""From the dimensions of a hull to a study: ballast, moorings, coefficients, deck."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.atomic import atomic_folder, inside, safe_name
from fowtio.errors import FowtioError, ModelError
from fowtio.floater.bem.quick import quick_coefficients, slender_elements
from fowtio.floater.bem.solution import solve_hull
from fowtio.floater.deck_writer import DeckPlan, write_deck
from fowtio.floater.hull_moorings import (
    hull_draft,
    leg_length,
    leg_stiffness,
    propose_moorings,
    water_load,
)
from fowtio.floater.platform import closed_members, float_platform
from fowtio.floater.site_states import start_states
from fowtio.floater.turbine import Turbine, read_turbine
from fowtio.progress import accepts_progress, log
from fowtio.study.hull import HullFile, read_hull
from fowtio.study.site import load_site
from model.conventions import weight_stiffness
from model.design.hull import wetted
from model.design.members import ClosedMember, FloatingPlatform
from model.design.station_keeping import YAW_MARGIN, StationKeeping, yaw_stiffness_in_wind
from model.hydro.coefficients import HydroCoefficients, infinite_added_mass, tabulated, with_members
from model.mooring.system import mooring_state
from model.structure.tower_fe import bending_modes, fit_polynomials, with_modes
from model.structure.turbine import platform_matrices, rotor_nacelle

COEFFICIENTS = ("quick", "bem")
_LARGEST_HEEL = np.radians(10.0)
_LEAST_CLEARANCE = 10.0  # m between keel and seabed


@dataclass(frozen=True, eq=False, kw_only=True)
class NewStudy:
    """A study made from the dimensions of a hull.

    Attributes
    ----------
    load : float
        Steady horizontal load that the moorings are made for [N].
    heel : float
        Under it [rad].
    pull : float
        Of lines or tendons at rest, downwards [N].
    legs : float
        Length of the two legs in which a line ends at the hull [m].
    notes : tuple of str
        What to look at.
    """

    study: Path
    hull: HullFile
    turbine: Turbine
    platform: FloatingPlatform
    moorings: StationKeeping
    load: float
    heel: float
    pull: float
    legs: float
    hydro: HydroCoefficients
    notes: tuple[str, ...] = ()


@accepts_progress
def new_study(
    path: str | Path,
    folder: str | Path | None = None,
    *,
    turbine: str = "nrel5mw",
    depth: float | None = None,
    site: str | None = None,
    coefficients: str = "quick",
    current: float = 0.5,
    jobs: int = 2,
) -> NewStudy:
    """Write a study of a floating turbine from the dimensions of its hull.

    Parameters
    ----------
    path : path
        Hull file.
    folder : path, optional
        By default named after the hull file.
    turbine : str
        A key of TURBINES.
    depth : float, optional
        Of the water [m]; by default that of the site, else of the hull file.
    site : str, optional
        Site file, or name of one that comes with fowtio, for the states.
    coefficients : {"quick", "bem"}
        Hydrodynamic coefficients in seconds, or by Capytaine.
    current : float
        At the surface, together with the greatest thrust [m/s].
    jobs : int
        Number of processes for Capytaine.

    Raises
    ------
    FowtioError
        When the hull cannot float upright or be held, or the folder is not empty.
    """
    if coefficients not in COEFFICIENTS:
        raise ModelError(f"coefficients is {coefficients!r}; use {' or '.join(COEFFICIENTS)}")
    folder = Path(folder) if folder is not None else inside(".", safe_name(Path(path).stem))
    resumable = {folder / "solved"}  # of an interrupted run with Capytaine
    if folder.exists() and (not folder.is_dir() or set(folder.iterdir()) - resumable):
        raise FowtioError(f"{folder} exists and is not empty; name a new folder with -o")
    place = None if site is None else load_site(site)
    hull = in_depth(read_hull(path), depth or (place.depth if place else None))
    machine = read_turbine(turbine)
    states = start_states(machine.rated_wind, machine.structure.hub_height, place)
    height = states[1]["significant_height"]
    further = {"coefficients": coefficients, "current": current, "jobs": jobs}
    return write_study(hull, machine, states, height, folder, **further)


def write_study(
    hull: HullFile,
    turbine: Turbine,
    states: Sequence[dict],
    wave_height: float,
    folder: Path,
    *,
    options: Mapping[str, Any] | None = None,
    coefficients: str = "quick",
    current: float = 0.5,
    jobs: int = 1,
) -> NewStudy:
    """Write a study of a hull under a turbine, as `new_study`.

    Parameters
    ----------
    hull : HullFile
        In its depth of water.
    states : sequence of dict
        Rows of the study file by key.
    wave_height : float
        Significant, at rated wind, for the load on the moorings [m].
    options : mapping, optional
        Further values of the study file by key.
    coefficients, current, jobs
        As in `new_study`.
    """
    log.info("ballast and moorings")
    members = closed_members(hull, turbine.structure.tower.base_height)
    load = turbine.thrust + water_load(hull, members, current, wave_height)
    moorings = propose_moorings(hull, members, turbine, load)
    pull = -float(mooring_state(moorings.mooring, np.zeros(6)).force[2])
    platform = float_platform(hull, members, turbine.mass, pull)
    heel = _heel(hull, platform, moorings, turbine)
    with atomic_folder(folder) as temporary:
        log.info("hydrodynamic coefficients")
        hydro = _coefficients(hull, platform, coefficients, folder, jobs)
        needed = _needed_yaw_stiffness(hull, platform, moorings, turbine, hydro)
        new = NewStudy(
            study=folder / f"{hull.path.stem}.fowt",
            hull=hull,
            turbine=turbine,
            platform=platform,
            moorings=moorings,
            load=load,
            heel=heel,
            pull=pull,
            legs=leg_length(hull, moorings, needed),
            hydro=hydro,
            notes=tuple(_notes(hull, moorings, heel, coefficients, needed)),
        )
        write_deck(_deck_plan(new, states, options or {}), temporary)
    return new


def _needed_yaw_stiffness(
    hull: HullFile,
    platform: FloatingPlatform,
    moorings: StationKeeping,
    turbine: Turbine,
    hydro: HydroCoefficients,
) -> float:
    """Return the yaw stiffness that lines lack for a stable turbine in wind [N m/rad]."""
    mass, weight, _ = platform_matrices(platform.body, hydro.gravity)
    mass = mass + infinite_added_mass(hydro)
    stiffness = (
        weight
        + platform.hydrostatic_stiffness
        + mooring_state(moorings.mooring, np.zeros(6)).stiffness
    )
    winds = turbine.in_wind
    try:
        return yaw_stiffness_in_wind(
            [mass + t.mass for t in winds],
            [t.damping for t in winds],
            [stiffness + t.stiffness for t in winds],
        )
    except ValueError as error:
        raise ModelError(f"{hull.path}: {error}") from None


def _notes(
    hull: HullFile, moorings: StationKeeping, heel: float, coefficients: str, needed: float
) -> Iterator[str]:
    """Yield what a designer should know about a new study."""
    if heel > _LARGEST_HEEL:
        yield (
            f"the greatest thrust heels the floater by {np.degrees(heel):.1f} deg; designs usually "
            f"stay below {np.degrees(_LARGEST_HEEL):.0f}"
        )
    if hull.kind == "barge" and coefficients == "quick":
        yield "quick coefficients err by up to 26 % on a barge; use --coefficients bem"
    given = hull.mooring["delta"] or 0.0
    if leg_stiffness(moorings, given)[5, 5] * YAW_MARGIN < needed and hull.mooring["delta"]:
        free = replace(hull, mooring=hull.mooring | {"delta": None})
        enough = leg_length(free, moorings, needed)
        yield (
            f"in wind, roll and yaw are unstable with legs (delta) of {given:g} m; {enough:g} m "
            "suffice"
        )


def _deck_plan(new: NewStudy, states: Sequence[dict], options: Mapping[str, Any]) -> DeckPlan:
    """Return what the deck of a new study holds."""
    legs = leg_stiffness(new.moorings, new.legs)
    return DeckPlan(
        name=new.study.stem,
        title=new.hull.title,
        turbine=new.turbine.name,
        platform=new.platform.body,
        hydro=new.hydro,
        members=[_drag_member(m) for m in new.platform.members if not m.hole],
        mooring=new.moorings.mooring,
        added_stiffness=legs,
        tower_modes=_tower_modes(new, legs),
        states=states,
        options=options,
        operating=True,
        hull_file=str(new.hull.path.resolve()) if new.hull.kind == "barge" else None,
    )


def in_depth(hull: HullFile, depth: float | None) -> HullFile:
    """Return a hull in water of a depth [m]."""
    if depth is not None:
        hull = replace(hull, bem=hull.bem | {"depth": float(depth)})
    depth, draft = hull.bem["depth"], hull_draft(hull)
    if depth < draft + _LEAST_CLEARANCE:
        raise ModelError(
            f"{hull.path}: the draft is {draft:g} m and the water {depth:g} m deep; leave "
            f"{_LEAST_CLEARANCE:g} m below the keel"
        )
    if not np.isfinite(depth):
        raise ModelError(f"{hull.path}: moorings need a water depth; give --depth")
    return hull


def _drag_member(member: ClosedMember) -> ClosedMember:
    """Return a member for HydroDyn.

    A rectangular one that pierces the water ends there, as a cylinder within it with its drag.
    """
    if member.sides is None or not member.upright:
        return member
    inside = min(member.sides)
    ratio = member.diameter / inside
    drag = {"drag": member.drag * ratio, "axial_drag": member.axial_drag * ratio**2}
    return replace(wetted([member])[0], diameter=inside, end_diameter=None, **drag)


def _coefficients(
    hull: HullFile, platform: FloatingPlatform, method: str, folder: Path, jobs: int
) -> HydroCoefficients:
    """Return the hull's coefficients with the buoyancy of all its members."""
    if method == "bem":
        hydro = solve_hull(hull, folder, jobs=jobs).hydro
        pontoons = slender_elements(platform.members, hydro.density)
        if pontoons is not None and not hull.braced:
            hydro = tabulated(with_members(hydro, pontoons))
    else:
        hydro = quick_coefficients(hull, platform.members)
    return replace(
        hydro,
        volume=platform.volume,
        centre_of_buoyancy=platform.centre_of_buoyancy,
        hydrostatic_stiffness=platform.hydrostatic_stiffness,
    )


def _tower_modes(new: NewStudy, legs: np.ndarray) -> np.ndarray:
    """Return ElastoDyn's polynomials (4, 5) of the tower on this platform, by finite elements."""
    structure, platform, hydro = new.turbine.structure, new.platform, new.hydro
    mass, stiffness, _ = platform_matrices(platform.body, hydro.gravity)
    shapes = bending_modes(
        structure.tower,
        rotor_nacelle(structure),
        hydro.gravity,
        platform_mass=mass + infinite_added_mass(hydro),
        platform_stiffness=stiffness
        + platform.hydrostatic_stiffness
        + mooring_state(new.moorings.mooring, np.zeros(6)).stiffness
        + legs,
    )
    return with_modes(structure.tower, fit_polynomials(shapes)).modes


def _heel(
    hull: HullFile, platform: FloatingPlatform, moorings: StationKeeping, turbine: Turbine
) -> float:
    """Return the heel [rad] under the turbine's greatest thrust."""
    gravity, mass = hull.bem["gravity"], turbine.mass
    stiffness = (
        platform.hydrostatic_stiffness
        + weight_stiffness(platform.body.mass, platform.body.centre, gravity)
        + weight_stiffness(mass.mass, [0.0, 0.0, mass.height], gravity)
        + mooring_state(moorings.mooring, np.zeros(6)).stiffness
    )
    force = np.zeros(6)
    force[[0, 4]] = turbine.thrust, turbine.thrust * turbine.structure.hub_height
    return float(np.linalg.solve(stiffness, force)[4])
