"""Results of the analysis of a lifetime."""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.operating_point import OperatingPoint, solve_operating_points
from fowtio.errors import ModelError
from fowtio.lifetime.directions import Directions
from fowtio.lifetime.extremes.design_loads import DesignLoads
from fowtio.lifetime.extremes.extreme_table import SectionExtreme, section_extremes
from fowtio.lifetime.extremes.ultimate import UltimateLoads
from fowtio.lifetime.fatigue.basis import basis_alerts, total_hours
from fowtio.lifetime.fatigue.lines import LineFatigue
from fowtio.lifetime.fatigue.members import STIFFENED_JOINT, MemberFatigue, member_fatigue
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.fatigue.tower import TowerStation
from fowtio.lifetime.hindcast.results import HindcastLoads
from fowtio.lifetime.hull import designed_hull
from fowtio.lifetime.interpolation.results import Interpolation
from fowtio.lifetime.load_cases import produces_power, within_turbine_data
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.checks import MooringChecks
from fowtio.lifetime.moorings.strength import LineStrength
from fowtio.lifetime.sections import section_channels
from fowtio.lifetime.site import Site
from fowtio.lifetime.verdict.bounds import at_worst, utilisations
from fowtio.lifetime.verdict.by_wind_speed import WindStatistics, wind_statistics
from fowtio.lifetime.verdict.deficits import LowerBounds, lower_bounds
from fowtio.lifetime.verdict.stability import floater_stability
from fowtio.lifetime.verdict.walls import least_walls
from fowtio.report.quantities import LOAD_UNITS
from fowtio_model.conventions import even_angles
from fowtio_model.describe import brief_repr
from fowtio_model.loads.fatigue import SECONDS_PER_YEAR, TubeSection
from fowtio_model.loads.lifetime import Damage
from fowtio_model.loads.markov import MarkovMatrix, markov_matrix
from fowtio_model.loads.resultants import components, section_moments
from fowtio_model.loads.sn_curves import SNCurve, sn_curve
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.stability import IntactStability
from fowtio_model.sizing.walls import WallCheck


@dataclass(frozen=True, eq=False, kw_only=True)
class LifetimeLoads:
    """Loads of a lifetime.

    Attributes
    ----------
    site : Site, or None
        With the hub height of the deck; None for load cases of a table.
    return_period : float
        Return period of the extremes [years].
    directions : Directions
        Those in which the load cases have acted.
    stations : tuple of TowerStation
        Fatigue and stress of the tower from its base upwards; see `weakest_station`.
    strengths : tuple of LineStrength
        Strength of each mooring line; power cables are left out.
    lines : tuple of LineFatigue
        Damage along each line that has a fatigue curve; empty if no load case has hours.
    moorings : MooringChecks, or None
        None without moorings, or if no load case has a safety factor.
    ultimate : UltimateLoads, or None
        Extremes by the long-term and the contour method; None without a site.
    hindcast : HindcastLoads, or None
        Further results if the load cases are those of a hindcast record.
    interpolation : Interpolation, or None
        None if all rows were solved. Otherwise the hours in `loads` stand for all rows.
    site_alerts : tuple of Alert
        How the site and the load cases differ from what the model and settings cover.
    """

    site: Site | None
    return_period: float
    settings: FatigueSettings
    loads: LoadTable
    design: DesignLoads
    directions: Directions
    stations: tuple[TowerStation, ...]
    strengths: tuple[LineStrength, ...]
    lines: tuple[LineFatigue, ...]
    moorings: MooringChecks | None
    ultimate: UltimateLoads | None
    hindcast: HindcastLoads | None = None
    interpolation: Interpolation | None = None
    site_alerts: tuple[Alert, ...] = ()
    notes: tuple[str, ...] = ()

    __repr__ = brief_repr

    @cached_property
    def weakest_station(self) -> TowerStation:
        """The station of the tower with the largest fatigue damage."""
        return max(self.stations, key=lambda station: station.damage.total.max())

    def needed_wall(self, station: TowerStation) -> float:
        """Return the wall [m] with which a station would bear its loads, but at least its own."""
        return max(station.yield_wall, station.fatigue_wall if self.has_verdict else 0.0)

    @property
    def tower(self) -> Damage:
        """Damage around the `weakest_station`. It is that of a lifetime only if `has_verdict`."""
        return self.weakest_station.damage

    @property
    def section(self) -> TubeSection:
        """The tube of the `weakest_station`."""
        return self.weakest_station.section

    @property
    def factor(self) -> float:
        """The factor on the stress of the `weakest_station`, for concentration and thickness."""
        return self.weakest_station.factor

    @property
    def curve(self) -> SNCurve:
        """The S-N curve of the tower."""
        return sn_curve(self.settings.detail, self.settings.environment)

    @property
    def angles(self) -> np.ndarray:
        """The points (points,) around a station [rad], from the platform's +x axis."""
        return even_angles(self.settings.points)

    @property
    def worst(self) -> int:
        """Index of the point of `tower` with the largest damage."""
        return int(np.argmax(self.tower.total))

    @property
    def seconds(self) -> np.ndarray:
        """The time (load cases,) that each load case lasts in the design life [s]."""
        return self.loads.probability * self.settings.years * SECONDS_PER_YEAR

    @cached_property
    def markov_matrices(self) -> dict[str, MarkovMatrix]:
        """The cycles in the design life of the loads of `extreme_table` and of tower sections."""
        statistics = self.loads.statistics
        units = dict(zip(statistics.names, statistics.units, strict=True))
        sections = section_channels(self.loads.model, statistics.names).values()
        loads = [n for names in sections for n in names if units[n] in LOAD_UNITS]
        loads += section_moments(statistics.names)
        matrices = {
            n: markov_matrix(statistics, n, self.seconds) for n in loads if not components(n)
        }
        return {name: matrix for name, matrix in matrices.items() if matrix is not None}

    @cached_property
    def objections(self) -> tuple[Alert, ...]:
        """Reasons why there is no fatigue verdict although load cases have hours."""
        return basis_alerts(self.loads.all_cases)

    @property
    def has_verdict(self) -> bool:
        """Whether the damage is that of a lifetime, so that fatigue lives are reported."""
        return bool(self.tower.total.any()) and not self.objections

    @property
    def has_tower_damage(self) -> bool:
        """Whether `tower` is the lifetime damage of a real section; see `has_stations`."""
        return self.has_verdict and self.has_tower_stress

    @property
    def has_tower_stress(self) -> bool:
        """Whether the `stations` are real sections, and not a stub on a tower in SubDyn."""
        return len(self.stations) > 1 or not self.loads.model.tower_in_subdyn

    @property
    def member_concentration(self) -> float | None:
        """The members' stress concentration factor; None if a deck's joints lack one."""
        assumed = STIFFENED_JOINT if designed_hull(self.loads.model) else None
        return self.settings.member_concentration or assumed

    @cached_property
    def walls(self) -> list[WallCheck]:
        """The walls of a hull of members against the pressure of the water."""
        return least_walls(self.loads.model, self.settings)

    @cached_property
    def members(self) -> MemberFatigue | None:
        """Strength and fatigue of the tubes and boxes of an elastic hull; None without any."""
        settings = self.settings
        # Unless the load cases describe a lifetime, zero probabilities omit the fatigue.
        return member_fatigue(
            self.loads,
            self.loads.probability * self.has_verdict,
            detail=settings.detail,
            environment=settings.environment,
            concentration=self.member_concentration or 1.0,
            strength=settings.member_strength,
            years=settings.years,
            factor=settings.design_factor,
        )

    @property
    def anchor_tension(self) -> float:
        """The largest design tension at any anchor [N]; 0 without design load cases."""
        anchors = self.moorings.anchors if self.moorings else ()
        return max((anchor.tension for anchor in anchors), default=0.0)

    @property
    def anchor_capacity(self) -> float:
        """The capacity [N] that the anchors need: design tension times material factor."""
        return self.settings.anchor_factor * self.anchor_tension

    @cached_property
    def stability(self) -> IntactStability | None:
        """The righting and heeling moments; None for tension legs, or without a hull file."""
        return floater_stability(self.loads)

    @cached_property
    def extreme_table(self) -> tuple[SectionExtreme, ...]:
        """Maximum and minimum of each section load, with the contemporaneous loads."""
        return tuple(section_extremes(self.loads, self.design, self.settings.uls_factors))

    @cached_property
    def lower_bounds(self) -> tuple[LowerBounds, ...]:
        """The known deficits of the model, with the results that each can make too low."""
        return tuple(lower_bounds(self.loads, self.design))

    @cached_property
    def worst_utilisations(self) -> dict[str, np.ndarray]:
        """The utilisations (load cases,) by criterion if the deficits have their largest size."""
        return utilisations(at_worst(self.loads), self.settings, self.strengths)

    @cached_property
    def by_wind_speed(self) -> WindStatistics | None:
        """Statistics of power production over the wind speed; None without such load cases."""
        return wind_statistics(self.loads)

    @property
    def annual_energy(self) -> float | None:
        """Electrical energy of a year [J]; None unless the solved load cases describe a year."""
        table = self.by_wind_speed
        lacks_hours = any(case.hours and produces_power(case) for case, _ in self.loads.failed)
        if table is None or table.power is None or lacks_hours or not self.has_verdict:
            return None
        return float(3600 * table.hours @ table.power)

    @property
    def coverage(self) -> float:
        """Fraction of a year of 365 days that the load cases cover, at most 1."""
        return min(total_hours(self.loads.all_cases) / (365 * 24), 1.0)

    @cached_property
    def operating_point(self) -> OperatingPoint:
        """The operating point of the natural modes: parked in calm air, or the first load case."""
        model, settings = self.loads.model, self.loads.settings
        (first,), _ = within_turbine_data(model, self.loads.cases[:1])
        calm = LoadCase(name="calm", wind_speed=0.0, turbulence=None, sea=first.sea)
        try:
            return solve_operating_points(model, [calm], settings)[0]
        except ModelError:  # the turbine may be known in operation only
            return solve_operating_points(model, [replace(first, shutdown=None)], settings)[0]

    @property
    def missing_resonance(self) -> str:
        """Why the resonance of the tower does no damage in this model; empty if it does."""
        modes = self.operating_point.modes
        settings = self.loads.settings
        hull = self.loads.model.hull
        if hull and hull.tower:  # the tower bends in the modes of the hull
            return ""
        if "tower_fa1" not in self.loads.model.tower_modes:
            return "The tower is rigid"
        hertz = dict(zip(modes.names, modes.frequency / (2 * np.pi), strict=True))
        tower = hertz.get("tower_fa1", 0.0)
        grid_top = max(settings.frequencies, default=settings.frequency_high or np.inf)
        if tower > grid_top:
            return f"The tower mode at {tower:.2f} Hz lies above the frequency grid"
        return ""

    @property
    def damage_error(self) -> float:
        """Bound of the relative error of a damage that is due to interpolated rows."""
        return self.interpolation.damage_error if self.interpolation else 0.0
