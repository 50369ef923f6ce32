"""From a hull file to a study: ballast, moorings, coefficients, deck."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.model import Model
from fowtio.atomic import atomic_folder, path_inside, safe_name, write_file
from fowtio.cache import input_key, memory_cached
from fowtio.design.bem.quick import quick_coefficients
from fowtio.design.bem.sources import HydroSource, bem_coefficients, database_coefficients
from fowtio.design.floater.deck_writer import write_study
from fowtio.design.floater.hull_moorings import (
    can_have_legs,
    design_heading,
    leg_length,
    leg_stiffness,
    propose_moorings,
    water_load,
)
from fowtio.design.floater.model import DESIGN_OPTIONS, model_of, with_fewest_modes
from fowtio.design.floater.turbine import Turbine, read_turbine
from fowtio.design.hull.file import HullFile, read_hull
from fowtio.design.tuning.evaluator import discon_path
from fowtio.design.tuning.report import outcome, tuning_alerts
from fowtio.design.tuning.tune import tune as tuned
from fowtio.errors import FowtioError, ModelError
from fowtio.formats.openfast.discon import with_gains
from fowtio.lifetime.moorings.settings import DESIGN_CURRENT
from fowtio.lifetime.site import Site, load_site
from fowtio.lifetime.verdict.stability import compartment_note
from fowtio.progress import Progress, entry_point, log
from fowtio.study.building.model import read_model
from fowtio.study.study_file import Options, load
from fowtio_model.conventions import about_axis, point_motion, weight_stiffness
from fowtio_model.environment.metocean.bins import expected_sea
from fowtio_model.environment.metocean.contours import highest_sea, level_range, reliability_index
from fowtio_model.environment.sea import shortest_period
from fowtio_model.hydro.coefficients import HydroCoefficients, infinite_added_mass
from fowtio_model.loads.line_components import ROPES
from fowtio_model.loads.sections import ExtraOutputs
from fowtio_model.mooring.system import MooringState, mooring_state
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.anchors import SAFETY
from fowtio_model.sizing.cost import (
    CostItem,
    anchor_design_load,
    anchor_kind,
    floater_cost,
    tower_cost,
)
from fowtio_model.sizing.floater import MooredHull, float_hull, require_upright
from fowtio_model.sizing.station_keeping import YAW_MARGIN, StationKeeping, yaw_stiffness_in_wind
from fowtio_model.turbine.control.schedule import RotorSchedule
from fowtio_model.turbine.structure.tower_fe import tower_on_floater
from fowtio_model.turbine.structure.tube import tube_of
from fowtio_model.turbine.structure.turbine import platform_matrices

COEFFICIENTS = ("quick", "bem", "database")
APPROXIMATE = "with approximate hydrodynamic coefficients"
"""Ends the title of a study, and so that of its reports, unless a panel method gave them."""
WIDEST_TOWER = 1.01  # over the width of its seat; diameters are rounded, or estimated from a mass
_MAX_HEEL = np.radians(10.0)
_NOTABLE_OFFSET = 1.0  # m
_LOWEST_DECK, _USUAL_DECK = 5.0, 10.0  # m; a tower with a lower base was made for land
_MIN_CLEARANCE = 10.0  # m between keel and seabed
RETURN_PERIOD = 50.0  # years
_OPERATION = {"below_rated": 0.7, "rated": 1.05, "above_rated": 1.6}  # wind over rated wind
_SEAS = ((1.3, 8.0), (2.1, 9.0), (3.6, 10.5))  # Hs [m] and Tp [s] without a site
_STORM = (40.0, 9.5, 13.5)  # wind [m/s], Hs and Tp without a site


@dataclass(frozen=True, eq=False, kw_only=True)
class NewStudy:
    """A floating turbine made from a hull file. Its coefficients are computed on first use.

    Attributes
    ----------
    study : Path
        The study file that `new_study` writes.
    load : float
        Steady horizontal load for which the moorings are sized [N].
    tuning : tuple of str
        Notes on the gains of the controller; empty if they are those of the turbine.
    tuning_alerts : tuple of Alert
        Warnings if the controller is unstable or misses a limit.
    mounting : tuple of str
        Notes on how the turbine stands on this hull.
    """

    study: Path
    hull: HullFile
    turbine: Turbine
    platform: MooredHull
    moorings: StationKeeping
    load: float
    source: HydroSource | None = None  # by default `quick_coefficients`
    tuning: tuple[str, ...] = ()
    tuning_alerts: tuple[Alert, ...] = ()
    mounting: tuple[str, ...] = ()

    @cached_property
    def hydro(self) -> HydroCoefficients:
        """Hydrodynamic coefficients of the hull."""
        hull, water = self.platform.hull, self.hull.water
        if self.source:
            return self.source(hull)
        # In a search, many designs differ only in their tower or their moorings.
        compute = partial(quick_coefficients, hull, **water)
        return memory_cached("quick coefficients", input_key(hull, water), compute, count=4)

    @property
    def heel(self) -> float:
        """Heel under the maximum thrust [rad]."""
        turbine, mass = self.turbine, self.turbine.mass
        x, y, _ = turbine.structure.reference_point
        weight = weight_stiffness(mass.mass, [x, y, mass.height], self.hull.bem["gravity"])
        force = turbine.thrust * point_motion([x, y, turbine.structure.hub_height])[0]
        return float(np.linalg.solve(self.platform.stiffness + weight, force)[4])

    @property
    def legs(self) -> float:
        """Length of the two legs in which a line ends at the hull [m]."""
        return leg_length(self.hull, self.moorings, self._missing_yaw_stiffness)

    @cached_property
    def cost_items(self) -> tuple[CostItem, ...]:
        """Cost items at the default prices, with anchors for the steady load."""
        return self.priced(least_capacity=0.0)

    def priced(self, least_capacity: float, anchor: str = "drag") -> tuple[CostItem, ...]:
        """Return the `cost_items` with anchors of a kind, and of at least a capacity [N]."""
        moorings = self.moorings
        capacity = max(anchor_design_load(self.platform, self.loaded_lines, SAFETY), least_capacity)
        floater = floater_cost(
            self.platform, moorings.sections, moorings.kind, capacity, anchor=anchor
        )
        return (*floater, tower_cost(tube_of(self.turbine.structure.tower)))

    @property
    def loaded_lines(self) -> MooringState:
        """The moorings under the steady `load`."""
        moorings = self.moorings
        offset = moorings.offset * about_axis(moorings.heading, 2)[:, 0]
        return mooring_state(moorings.mooring, np.append(offset, np.zeros(3)))

    @property
    def alerts(self) -> tuple[Alert, ...]:
        """Warnings that the tower does not fit, or that floater or controller is unstable."""
        return (*self._fit_alerts(), *self._yaw_alerts(), *self.tuning_alerts)

    def _fit_alerts(self) -> Iterator[Alert]:
        (diameter, _), width = self.turbine.base_tube, self.turbine.seat_width(self.platform.hull)
        if diameter > WIDEST_TOWER * width:
            yield Alert(
                severity=WARNING,
                code="margin",
                message="The tower does not fit on the hull: its base has a diameter of"
                f" {diameter:.3g} m, but the member below it supports only {width:.3g} m.",
                remedy="Widen that member, or give a narrower tower in the table [tower].",
            )

    def _yaw_alerts(self) -> Iterator[Alert]:
        if not can_have_legs(self.hull) and (missing := self._missing_yaw_stiffness):
            yield Alert(
                severity=WARNING,
                code="margin",
                message="In wind, roll and yaw may be unstable, because the given moorings lack"
                f" {missing / 1e6:.0f} MN m/rad of yaw stiffness.",
                remedy="Move the fairleads outwards, or raise the pretension.",
            )

    @property
    def notes(self) -> tuple[str, ...]:
        """What a designer should check."""
        file = self.hull
        notes = [*file.notes, *self.mounting]
        if self.platform.ballast.water_mass:
            notes.append(compartment_note(self.platform.hull, self.platform.ballast))
        needed_stiffness = self._missing_yaw_stiffness
        if self.heel > _MAX_HEEL:
            notes.append(
                f"the maximum thrust heels the floater by {np.degrees(self.heel):.1f} deg; designs "
                f"usually stay below {np.degrees(_MAX_HEEL):.0f}"
            )
        # Without a `source` of coefficients, the quick approximation is used.
        if self.source is None:
            # The largest errors of docs/validation/accuracy.md#floater-and-moorings
            error = {"barge": 26, "semi": 10, "members": 26}.get(file.kind, 3)
            scope = " on the reference hulls" if file.kind == "members" else ""
            notes.append(
                f"the hydrodynamic coefficients are approximate: in waves longer than 9 s, the"
                f" excitation errs by up to {error} %{scope}; use --coefficients bem for a final"
                " design"
            )
        if file.kind == "members" and self.legs and file.mooring["delta"] is None:
            notes.append(
                f"without the damping of drag, roll and yaw are unstable in wind, so the lines end"
                f" in bridles of {self.legs:g} m, whose yaw stiffness is AddCLin; delta = 0 in"
                " [mooring] omits them"
            )
        hull = self.platform.hull
        eccentricity = np.hypot(*self.moorings.centre - hull.centre_of_buoyancy[:2])
        if eccentricity > np.cbrt(hull.volume) / 2:
            notes.append(
                f"the centre of the fairleads lies {eccentricity:.0f} m beside the centre of"
                " buoyancy; lines and copies repeat around the z axis, and not around the hull"
            )
        if abs(offset := self._offset_at_rest) > _NOTABLE_OFFSET:
            notes.append(
                f"the lines do not balance each other, and move the floater by about {offset:.1f} m"
                " without any load"
            )
        # The legs of a delta connection (crowfoot) between line and hull add yaw stiffness.
        given_legs = file.mooring["delta"]
        if (
            given_legs
            and leg_stiffness(self.moorings, given_legs)[5, 5] * YAW_MARGIN < needed_stiffness
        ):
            without_legs = replace(file, mooring=file.mooring | {"delta": None})
            notes.append(
                f"in wind, roll and yaw are unstable with legs (delta) of {given_legs:g} m; "
                f"{leg_length(without_legs, self.moorings, needed_stiffness):g} m suffice"
            )
        return (*notes, *self.tuning)

    def model(self, options: Options | None = None) -> Model:
        """Return the model, whose tower has the mode shapes on this floater by finite elements.

        Without `options`, it is that of the written study, with line dynamics and wave drift.
        """
        if options is None:
            points = tuple(map(tuple, self.platform.hull.deck_points))
            options = replace(DESIGN_OPTIONS, extras=ExtraOutputs(air_gap_points=points))
        # This is the yaw stiffness that the delta connections (crowfeet) of the lines add.
        legs = leg_stiffness(self.moorings, self.legs)
        hydro, platform = self.hydro, self.platform
        free_surfaces = platform.ballast.free_surface_stiffness(hydro.gravity)
        structure = replace(self.turbine.structure, platform=platform.body, gravity=hydro.gravity)
        buoyancy = platform.hull.hydrostatic_stiffness(hydro.density, hydro.gravity)
        stiffness = buoyancy + platform.at_rest.stiffness + free_surfaces + legs
        tower = tower_on_floater(structure, infinite_added_mass(hydro), stiffness)
        turbine = replace(self.turbine, structure=replace(structure, tower=tower))
        model = model_of(platform, hydro, turbine, options, legs)
        if options.line_dynamics != "dynamic":
            return model
        # MoorDyn's friction would also damp the lines, which the model cannot represent.
        model = model.scaled("mooring.seabed_friction", 0.0)
        return model.with_value("mooring.dynamics.in_waves", False)  # MoorDyn's water is still

    @property
    def _offset_at_rest(self) -> float:
        """Horizontal distance by which the lines alone move the floater [m]."""
        rest = self.platform.at_rest
        return float(np.hypot(*np.linalg.solve(rest.stiffness[:2, :2], rest.force[:2])))

    @cached_property
    def _mass(self) -> np.ndarray:
        """Mass and infinite-frequency added mass (6, 6) of the platform."""
        mass = platform_matrices(self.platform.body, self.hydro.gravity)[0]
        return mass + infinite_added_mass(self.hydro)

    @cached_property
    def _missing_yaw_stiffness(self) -> float:
        """Yaw stiffness that the lines lack for stability in wind [N m/rad]."""
        # The wind has the heading of the design load, so all is expressed in axes along it.
        to_wind = about_axis(-self.moorings.heading, 2)
        rotation = np.kron(np.eye(2), to_wind)
        mass, stiffness = (rotation @ m @ rotation.T for m in (self._mass, self.platform.stiffness))
        tower_axis = to_wind @ self.turbine.structure.reference_point
        structure = replace(self.turbine.structure, reference_point=tower_axis)
        turbines = replace(self.turbine, structure=structure).in_wind  # one for each wind speed
        sideways = tower_axis[1], (to_wind @ self.platform.hull.centre_of_buoyancy)[1]
        try:
            return yaw_stiffness_in_wind(
                [mass + t.mass for t in turbines],
                [t.damping for t in turbines],
                [stiffness + t.stiffness for t in turbines],
                symmetric=bool(np.abs(sideways).max() < 0.01),
            )
        except ValueError as error:
            raise ModelError(f"{self.hull.path}: {error}") from None


@entry_point
def new_study(
    path: str | Path,
    folder: str | Path | None = None,
    *,
    turbine: str | Path = "nrel5mw",
    depth: float | None = None,
    site: str | None = None,
    coefficients: str = "quick",
    current: float | None = None,
    jobs: int = 2,
    tune: bool = True,
    progress: Progress | None = None,
) -> NewStudy:
    """Write a study of a floating turbine from the members or the dimensions of its hull.

    Parameters
    ----------
    path : path
        Hull file (.toml), or windIO file (.yaml).
    folder : path, optional
        By default named after the hull file.
    turbine : str or path
        "nrel5mw", "dtu10mw", "iea15mw", "iea22mw", or the primary file of an OpenFAST deck.
    depth : float, optional
        Water depth [m]; by default that of given anchors, else of the site, else of the hull file.
    site : str, optional
        Site file, or name of one that comes with fowtio, for the load cases.
    coefficients : {"quick", "bem", "database"}
        Source of the hydrodynamic coefficients: an approximation, Capytaine or the database.
    current : float, optional
        Surface current that acts with the greatest thrust [m/s], and the study's DesignCurrent; by
        default 0.5 m/s.
    jobs : int
        Number of processes for Capytaine.
    tune : bool
        Whether `fowtio.tune` searches for the gains of the controller on this floater.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    NewStudy
        The sized floater and its moorings; `study` is the path of the study file.

    Raises
    ------
    FowtioError
        When the hull cannot float upright or be held, or the folder is not empty.

    Examples
    --------
    >>> made = fowtio.new_study("validation/sites/passing_5mw.toml", "semi", depth=370, tune=False)
    """
    if coefficients not in COEFFICIENTS:
        raise ModelError(f"coefficients is {coefficients!r}; use one of {', '.join(COEFFICIENTS)}")
    folder = Path(folder) if folder is not None else path_inside(".", safe_name(Path(path).stem))
    resumable = {folder / "solved"}  # of an interrupted run with Capytaine
    if folder.exists() and (not folder.is_dir() or set(folder.iterdir()) - resumable):
        raise FowtioError(f"{folder} exists and is not empty; name a new folder")

    site_data = None if site is None else load_site(site)
    turbine_data = read_turbine(turbine)
    file = _read_for(path, turbine_data)
    cases = initial_cases(_mounted(turbine_data, file), site_data)
    if depth is None and site_data is not None and file.lines is None:
        depth = site_data.depth
    log.info("ballast and moorings")
    _, rated_case, *_ = cases
    speed = DESIGN_CURRENT if current is None else current
    new = _proposal(file, turbine_data, depth, rated_case["significant_height"], speed)
    new = replace(new, study=folder / new.study)
    if coefficients == "bem":
        new = replace(
            new, source=partial(bem_coefficients, file=new.hull, folder=folder, jobs=jobs)
        )
    elif coefficients == "database":
        new = replace(new, source=partial(database_coefficients, **new.hull.water))

    with atomic_folder(folder) as temporary:
        log.info("hydrodynamic coefficients")
        write_study(
            new.model(),
            new.platform.hull,
            new.turbine,
            temporary / new.study.name,
            title=new.hull.title + ("" if coefficients == "bem" else f", {APPROXIMATE}"),
            hull_text=file.text,
            values={
                "cases": cases,
                "hull": Path(f"hull{file.path.suffix}"),
                "reballast": True,
                "anchors": anchor_kind(new.moorings.kind),
                **({} if current is None else {"design_current": current}),
            },
            sections=new.moorings.sections,
        )
        if tune:
            notes, alerts = _tune_controller(temporary / new.study.name, site_data)
            new = replace(new, tuning=notes, tuning_alerts=alerts)
    return new


def tuning_model(study: Path) -> Model:
    """Return the model of a study without line dynamics and wave drift.

    They would triple the time of a tuning, and only add damping and slow motion.
    """
    whole = load(study)
    has_ropes = any(row.component in ROPES for row in whole.line_strength)
    lines = "deck" if has_ropes else "quasi_static"  # ropes need their dynamic stiffness
    options = replace(whole.options, line_dynamics=lines, wave_drift="none")
    return with_fewest_modes(read_model(replace(whole, options=options)))


def write_gains(study: Path, gains: Mapping[str, Any]) -> None:
    """Replace gains in the input file of a study's ROSCO."""
    if gains and (path := discon_path(tuning_model(study))):
        write_file(path, with_gains(path, gains))


def _tune_controller(study: Path, site: Site | None) -> tuple[tuple[str, ...], tuple[Alert, ...]]:
    """Replace the gains in ROSCO's input of a new study; return the notes and the warnings.

    Any other controller keeps its gains, and is only checked.
    """
    remedy = "The study is written. Run fowtio tune on it before you use its results in wind."
    try:
        model = tuning_model(study)
        path = discon_path(model)
        tuning = tuned(model, search=path is not None, site=site)
    except FowtioError as error:  # the study itself is still of use, and its run explains more
        text = f"The controller could not be tuned: {error}"
        return (), (Alert(severity=WARNING, code="margin", message=text, remedy=remedy),)
    if tuning.after:
        write_gains(study, tuning.after.gains)
    kept = "" if path else "Only ROSCO's gains can be written, so it keeps its own. "
    alerts = (replace(alert, remedy=remedy) for alert in tuning_alerts(tuning))
    return (f"controller: {kept}{outcome(tuning)}",), tuple(alerts)


def propose_study(
    path: str | Path,
    turbine: Turbine,
    depth: float | None,
    wave_height: float | None = None,
    *,
    site: Site | None = None,
    current: float = DESIGN_CURRENT,
    changes: Mapping[str, float] | None = None,
) -> NewStudy:
    """Return the floater of a hull file with its moorings and ballast sized, and write nothing.

    Parameters
    ----------
    wave_height : float, optional
        Significant wave height at rated wind, for the load on the moorings [m]; by default that
        which `new_study` takes at the `site`.
    changes : mapping, optional
        Numbers that replace those of the hull file, by names such as "draft".
    """
    file = _read_for(path, turbine, changes)
    if wave_height is None:
        wave_height = initial_cases(_mounted(turbine, file), site)[1]["significant_height"]
    return _proposal(file, turbine, depth, wave_height, current)


def _deck_height(turbine: Turbine) -> float:
    """Return the height [m] of the tower base on a hull that does not determine it."""
    tower = turbine.structure.tower
    is_usual = tower.base_height >= _LOWEST_DECK and not tower.is_upper_part
    return tower.base_height if is_usual else _USUAL_DECK


def _read_for(
    path: str | Path, turbine: Turbine, changes: Mapping[str, float] | None = None
) -> HullFile:
    """Return a centred hull file that can carry a turbine; raise FowtioError."""
    file = read_hull(path, tower_base=_deck_height(turbine), changes=changes)
    if file.hull is None:
        raise ModelError(
            f"{path}: a mesh has no walls and ballast; describe the hull by its members or its"
            " dimensions (kind = members, spar, semi, barge or tlp)"
        )
    if file.kind == "members" and file.hull.tower_base is None:
        raise ModelError(f"{path}: the tower has no place; name its joint in the table [tower]")
    if file.tower is None and turbine.structure.tower.is_upper_part:
        raise ModelError(
            f"{turbine.name}: ElastoDyn has only the upper part of the tower; give the whole tower"
            f" in the table [tower] of {path}"
        )
    return file.centred()


def _mounted(turbine: Turbine, file: HullFile) -> Turbine:
    """Return a turbine in its place on a hull, with the tower of the file if that has one."""
    assert file.hull is not None
    base = file.hull.tower_base
    return turbine.mounted(
        np.array([0, 0, _deck_height(turbine)]) if base is None else base, file.tower
    )


def _mounting_notes(original: Turbine, turbine: Turbine) -> Iterator[str]:
    """Yield what has changed between a turbine as it was read and the same one on its hull."""
    old, new = original.structure, turbine.structure
    if new.tower.material:
        yield (
            f"the tower of the hull file, of {new.tower.mass / 1e3:.0f} t, replaces that of the"
            f" turbine, of {old.tower.mass / 1e3:.0f} t"
        )
    if abs(new.hub_height - old.hub_height) > 0.05:
        yield f"the hub height changes from {old.hub_height:.1f} m to {new.hub_height:.1f} m"
    if new.reference_point.any():
        x, y, _ = new.reference_point
        yield (
            f"PtfmSurge, PtfmSway and PtfmHeave are the motions of the tower axis at x = {x:.4g} m,"
            f" y = {y:.4g} m"
        )
    if isinstance(turbine.controller, RotorSchedule):
        yield (
            "fowtio cannot read the deck's controller, so the study has a generic one; check its"
            " RotorPower and RatedSpeed"
        )
    servodyn = turbine.deck and turbine.deck.servodyn
    if servodyn and len(servodyn.controls) > len(turbine.dampers):
        yield "the structural controls of the deck's platform are left out"


def _proposal(
    file: HullFile, original: Turbine, depth: float | None, wave_height: float, current: float
) -> NewStudy:
    """Return the result of `propose_study` for a file that has been read."""
    path, hull, turbine = file.path, file.hull, _mounted(original, file)
    assert hull is not None
    if file.lines is not None and depth is not None and abs(depth - file.bem["depth"]) > 0.01:
        raise ModelError(
            f"{path}: the anchors lie {file.bem['depth']:g} m deep, not {depth:g} m; leave out"
            " --depth, or move the anchors"
        )
    depth = float(file.bem["depth"] if depth is None else depth)
    if (clearance := turbine.structure.hub_height - turbine.structure.rotor.diameter / 2) <= 0:
        raise ModelError(
            f"{path}: the blades reach {-clearance:.1f} m into the water; raise the tower"
        )
    if depth < hull.draft + _MIN_CLEARANCE:
        raise ModelError(
            f"{path}: the draft is {hull.draft:g} m and the water {depth:g} m deep; leave "
            f"{_MIN_CLEARANCE:g} m below the keel"
        )
    if not np.isfinite(depth):
        raise ModelError(f"{path}: moorings need a water depth; give --depth")

    file = replace(file, bem=file.bem | {"depth": depth})
    try:
        heading = design_heading(file, hull, turbine)
        load = turbine.thrust + water_load(file, hull, current, wave_height, heading)
        moorings = propose_moorings(file, hull, turbine, load, heading)
        floater = _with_known_masses(float_hull(hull, turbine.mass, moorings.mooring), file)
    except ValueError as error:
        raise ModelError(f"{path}: {error}") from None
    return NewStudy(
        study=Path(f"{file.path.stem}.fowt"),
        hull=file,
        turbine=turbine,
        platform=floater,
        moorings=moorings,
        load=load,
        mounting=tuple(_mounting_notes(original, turbine)),
    )


def _with_known_masses(floater: MooredHull, file: HullFile) -> MooredHull:
    """Return a floater with any centre of mass and inertia of its hull file; raise ValueError."""
    body, known = floater.body, file.platform
    if known["centre_of_mass"] is not None:
        body = replace(body, centre=np.append(body.centre[:2], known["centre_of_mass"]))
    if known["inertia"] is not None:
        body = replace(body, inertia=np.diag(known["inertia"]))
    return require_upright(replace(floater, body=body))


def initial_cases(turbine: Turbine, site: Site | None) -> list[dict]:
    """Return load cases below, at and above rated wind, and a storm with the turbine parked.

    Parameters
    ----------
    site : Site or None
        Gives the expected sea of each wind speed, and wind and highest sea of 50 years.

    Returns
    -------
    list of dict
        Rows of a study file by key.
    """
    speeds = np.round(turbine.rated_wind * np.array(list(_OPERATION.values())), 1)
    seas = list(_SEAS)
    storm = list(_STORM)
    turbulence = site.turbulence if site else "B"
    if site is not None:
        # `to_hub` is the factor from the site's wind speed to that at this turbine's hub.
        to_hub = replace(site, hub_height=turbine.structure.hub_height).to_hub
        seas = list(zip(*expected_sea(site.model, to_hub, speeds), strict=True))
        # The storm has the highest wind and the highest sea on the 50-year environmental contour.
        beta = reliability_index(RETURN_PERIOD, site.state_duration)
        _, highest_wind = level_range(site.model, beta)
        _, *extreme_sea = highest_sea(site.model, beta)
        storm = [highest_wind * to_hub, *extreme_sea]
    rows = [
        _row(name, speed, sea, turbulence=turbulence)
        for name, speed, sea in zip(_OPERATION, speeds, seas, strict=True)
    ]
    storm_wind, *storm_sea = storm
    # The turbulence intensity of 0.11 is that of the extreme wind model of IEC 61400-1.
    return [*rows, _row("storm", storm_wind, storm_sea, turbulence=0.11, turbine="parked")]


def _row(name: str, speed: float, sea: Sequence[float] | np.ndarray, **further: Any) -> dict:
    """Return a row of table LOAD CASES for a wind speed [m/s] and a sea of Hs [m] and Tp [s].

    Tp is raised if the waves would break, as those of a fitted distribution can.
    """
    height = round(float(sea[0]), 2)
    period = max(float(sea[1]), 1.01 * shortest_period(height))
    return {
        "name": name,
        "wind_speed": round(float(speed), 1),
        "spectrum": "jonswap",
        "significant_height": height,
        "peak_period": round(period, 1),
        **further,
    }
