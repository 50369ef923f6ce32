"""From the dimensions of a hull to a study: ballast, moorings, coefficients, deck."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.analysis.model import Model
from fowtio.atomic import atomic_folder, path_inside, safe_name, write_file
from fowtio.design.bem.quick import quick_coefficients
from fowtio.design.bem.sources import HydroSource, bem_coefficients, database_coefficients
from fowtio.design.floater.deck_writer import write_study
from fowtio.design.floater.hull_moorings import (
    leg_length,
    leg_stiffness,
    propose_moorings,
    water_load,
)
from fowtio.design.floater.model import HULL_OPTIONS, model_of
from fowtio.design.floater.turbine import Turbine, read_turbine
from fowtio.design.tuning.report import outcome, tuning_alerts
from fowtio.design.tuning.tune import discon_path
from fowtio.design.tuning.tune import tune as tuned
from fowtio.errors import FowtioError, ModelError
from fowtio.formats.openfast.discon import with_gains
from fowtio.progress import Progress, entry_point, log
from fowtio.study.building.model import build
from fowtio.study.hull.file import HullFile, read_hull
from fowtio.study.site import Site, load_site
from fowtio.study.study_file import Options, load
from model.conventions import weight_stiffness
from model.environment.metocean.bins import expected_sea
from model.environment.metocean.contours import highest_sea, level_range, reliability_index
from model.environment.sea import shortest_period
from model.hydro.coefficients import HydroCoefficients, infinite_added_mass
from model.mooring.system import mooring_state
from model.reuse import cached_property
from model.sizing.cost import CostItem, floater_cost
from model.sizing.floater import MooredHull, float_hull
from model.sizing.station_keeping import YAW_MARGIN, StationKeeping, yaw_stiffness_in_wind
from model.turbine.structure.matrices import rotor_nacelle
from model.turbine.structure.tower_fe import bending_modes, fit_polynomials, with_modes
from model.turbine.structure.turbine import platform_matrices

COEFFICIENTS = ("quick", "bem", "database")
APPROXIMATE = "with approximate hydrodynamic coefficients"
"""Ends the title of a study, and so that of its reports, unless a panel method gave them."""
_MAX_HEEL = np.radians(10.0)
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
    """

    study: Path
    hull: HullFile
    turbine: Turbine
    platform: MooredHull
    moorings: StationKeeping
    load: float
    source: HydroSource | None = None  # by default `quick_coefficients`
    tuning: tuple[str, ...] = ()

    @cached_property
    def hydro(self) -> HydroCoefficients:
        """Hydrodynamic coefficients of the hull."""
        source = self.source or partial(quick_coefficients, **self.hull.water)
        return source(self.platform.hull)

    @property
    def heel(self) -> float:
        """Heel under the maximum thrust [rad]."""
        turbine, mass = self.turbine, self.turbine.mass
        weight = weight_stiffness(mass.mass, [0.0, 0.0, mass.height], self.hull.bem["gravity"])
        force = turbine.thrust * np.array([1.0, 0.0, 0.0, 0.0, turbine.structure.hub_height, 0.0])
        return float(np.linalg.solve(self.platform.stiffness + weight, force)[4])

    @property
    def legs(self) -> float:
        """Length of the two legs in which a line ends at the hull [m]."""
        return leg_length(self.hull, self.moorings, self._missing_yaw_stiffness)

    @cached_property
    def cost_items(self) -> tuple[CostItem, ...]:
        """Cost items at the default prices, with anchors for the steady load."""
        moorings = self.moorings
        loaded = mooring_state(moorings.mooring, [moorings.offset, 0.0, 0.0, 0.0, 0.0, 0.0])
        return floater_cost(self.platform, moorings.sections, moorings.kind, loaded)

    @property
    def notes(self) -> tuple[str, ...]:
        """What a designer should check."""
        notes = []
        file = self.hull
        needed_stiffness = self._missing_yaw_stiffness
        if self.heel > _MAX_HEEL:
            notes.append(
                f"the maximum thrust heels the floater by {np.degrees(self.heel):.1f} deg; designs "
                f"usually stay below {np.degrees(_MAX_HEEL):.0f}"
            )
        # Without a `source` of coefficients, the quick approximation is used.
        if self.source is None:
            # The largest errors of docs/validation/coefficient_validation.md
            error = {"barge": 26, "semi": 10}.get(file.kind, 3)
            notes.append(
                f"the hydrodynamic coefficients are approximate: in waves longer than 9 s, the"
                f" excitation errs by up to {error} %; use --coefficients bem for a final design"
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

    def model(self, options: Options = HULL_OPTIONS) -> Model:
        """Return the model, whose tower has the mode shapes on this floater by finite elements."""
        structure = self.turbine.structure
        # This is the yaw stiffness that the delta connections (crowfeet) of the lines add.
        legs = leg_stiffness(self.moorings, self.legs)
        shapes = bending_modes(
            structure.tower,
            rotor_nacelle(structure),
            self.hydro.gravity,
            platform_mass=self._mass,
            platform_stiffness=self.platform.stiffness + legs,
        )
        tower = with_modes(structure.tower, fit_polynomials(shapes))
        turbine = replace(self.turbine, structure=replace(structure, tower=tower))
        return model_of(self.platform, self.hydro, turbine, options, legs)

    @cached_property
    def _mass(self) -> np.ndarray:
        """Mass and infinite-frequency added mass (6, 6) of the platform."""
        mass = platform_matrices(self.platform.body, self.hydro.gravity)[0]
        return mass + infinite_added_mass(self.hydro)

    @cached_property
    def _missing_yaw_stiffness(self) -> float:
        """Yaw stiffness that the lines lack for stability in wind [N m/rad]."""
        mass, stiffness = self._mass, self.platform.stiffness
        turbines = self.turbine.in_wind  # one for each wind speed
        try:
            return yaw_stiffness_in_wind(
                [mass + t.mass for t in turbines],
                [t.damping for t in turbines],
                [stiffness + t.stiffness for t in turbines],
            )
        except ValueError as error:
            raise ModelError(f"{self.hull.path}: {error}") from None


@entry_point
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
    tune: bool = True,
    progress: Progress | None = None,
) -> NewStudy:
    """Write a study of a floating turbine from the dimensions of its hull.

    Parameters
    ----------
    path : path
        Hull file.
    folder : path, optional
        By default named after the hull file.
    turbine : str
        "nrel5mw", "dtu10mw", "iea15mw" or "iea22mw".
    depth : float, optional
        Water depth [m]; by default that of the site, else of the hull file.
    site : str, optional
        Site file, or name of one that comes with fowtio, for the load cases.
    coefficients : {"quick", "bem", "database"}
        Source of the hydrodynamic coefficients: an approximation, Capytaine or the database.
    current : float
        Speed of the surface current that acts together with the greatest thrust [m/s].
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
    >>> made = fowtio.new_study("validation/sites/barge_5mw.toml", "barge", depth=150.0)
    """
    if coefficients not in COEFFICIENTS:
        raise ModelError(f"coefficients is {coefficients!r}; use one of {', '.join(COEFFICIENTS)}")
    folder = Path(folder) if folder is not None else path_inside(".", safe_name(Path(path).stem))
    resumable = {folder / "solved"}  # of an interrupted run with Capytaine
    if folder.exists() and (not folder.is_dir() or set(folder.iterdir()) - resumable):
        raise FowtioError(f"{folder} exists and is not empty; name a new folder")

    site_data = None if site is None else load_site(site)
    turbine_data = read_turbine(turbine)
    cases = initial_cases(turbine_data, site_data)
    if depth is None and site_data is not None:
        depth = site_data.depth
    log.info("ballast and moorings")
    _, rated_case, *_ = cases
    new = propose_study(
        path, turbine_data, depth, rated_case["significant_height"], current=current
    )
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
            turbine,
            temporary / new.study.name,
            title=new.hull.title + ("" if coefficients == "bem" else f", {APPROXIMATE}"),
            hull_text=new.hull.path.read_text(encoding="utf-8"),
            values={"cases": cases},
        )
        if tune:
            new = replace(new, tuning=_tune_controller(temporary / new.study.name))
    return new


def _tune_controller(study: Path) -> tuple[str, ...]:
    """Replace the gains in the DISCON.IN of a new study, and return the notes on them."""
    try:
        tuning = tuned(build(load(study)))
    except FowtioError as error:  # the study itself is still of use, and its run explains more
        return (f"the controller could not be tuned: {error}",)
    if tuning.after and (path := discon_path(tuning.model)):
        write_file(path, with_gains(path, tuning.after.gains))
    return (f"controller: {outcome(tuning)}", *(alert.message for alert in tuning_alerts(tuning)))


def propose_study(
    path: str | Path,
    turbine: Turbine,
    depth: float | None,
    wave_height: float,
    *,
    current: float = 0.5,
    changes: Mapping[str, float] | None = None,
) -> NewStudy:
    """Return the floater of a hull file with its moorings and ballast sized, and write nothing.

    Parameters
    ----------
    wave_height : float
        Significant wave height at rated wind, for the load on the moorings [m].
    changes : mapping, optional
        Numbers that replace those of the hull file, by names such as "draft".
    """
    file = read_hull(path, tower_base=turbine.structure.tower.base_height, changes=changes)
    hull = file.hull
    depth = float(file.bem["depth"] if depth is None else depth)
    if hull is None:
        raise ModelError(
            f"{path}: a mesh has no walls and ballast; describe the hull by its dimensions "
            "(kind = spar, semi, barge or tlp)"
        )
    if depth < hull.draft + _MIN_CLEARANCE:
        raise ModelError(
            f"{path}: the draft is {hull.draft:g} m and the water {depth:g} m deep; leave "
            f"{_MIN_CLEARANCE:g} m below the keel"
        )
    if not np.isfinite(depth):
        raise ModelError(f"{path}: moorings need a water depth; give --depth")

    file = replace(file, bem=file.bem | {"depth": depth})
    load = turbine.thrust + water_load(file, hull, current, wave_height)
    try:
        moorings = propose_moorings(file, hull, turbine, load)
        floater = float_hull(hull, turbine.mass, moorings.mooring)
    except ValueError as error:
        raise ModelError(f"{path}: {error}") from None

    # A centre of mass or an inertia in the hull file replaces the computed one.
    body, known = floater.body, file.platform
    if known["centre_of_mass"] is not None:
        body = replace(body, centre=np.append(body.centre[:2], known["centre_of_mass"]))
    if known["inertia"] is not None:
        body = replace(body, inertia=np.diag(known["inertia"]))
    return NewStudy(
        study=Path(f"{file.path.stem}.fowt"),
        hull=file,
        turbine=turbine,
        platform=replace(floater, body=body),
        moorings=moorings,
        load=load,
    )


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
