"""Fatigue and yielding at every station of the tower."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

import numpy as np
import scipy

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.errors import ModelError
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.load_cases import for_extremes
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.sections import tower_resultants
from fowtio_model.catalogue import STEEL_EXPONENT
from fowtio_model.conventions import even_angles
from fowtio_model.loads.fatigue import (
    RAINFLOW,
    TubeSection,
    bending_directions,
    damage_equivalent_load,
    moments_around,
    range_distribution,
)
from fowtio_model.loads.lifetime import Damage, lifetime_damage
from fowtio_model.loads.resultants import BASE_MOMENT, directional_factors
from fowtio_model.loads.sn_curves import (
    INHERENT_MISALIGNMENT,
    MISALIGNMENT,
    SNCurve,
    effective_thickness,
    sn_curve,
    thickness_factor,
    weld_concentration,
)
from fowtio_model.loads.tower_profile import (
    equal_tube,
    equivalent_stress,
    evaluated_stations,
    interpolated_loads,
    largest_moments,
    yield_strength,
)
from fowtio_model.turbine.structure.tower import Tower
from fowtio_model.turbine.structure.tube import material_of

MATERIAL_FACTOR = 1.1  # IEC 61400-1, 7.6.2
_STUB = 0.2  # of the height of the top; a shorter tower on one in SubDyn only carries the nacelle
_STOCKIEST, _MOST_SLENDER = 90, 600  # diameter over wall; the reference towers have 200 to 400
_STEEL_MODULI = 180e9, 230e9  # Pa; tower files use 200 to 210 GPa
_ROUNDNESS = 0.2  # relative difference of the two bending stiffnesses
_THICKEST = 0.2  # of the diameter; a thicker wall hardly adds to the section modulus
_STEP = 1e-3  # of the length; stations this close are the two sides of a step in the wall


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerStation:
    """Fatigue and yielding of one cross-section of the tower.

    Attributes
    ----------
    height : float
        Above still water [m].
    label : str
        Names the station in reports, such as "above the step at 54.0 m".
    factor : float
        On the stress ranges, for concentration and thickness.
    damage : Damage
        At points around the section, evenly spaced from the platform's +x axis.
    stress, strength : float
        Largest von Mises stress with its safety factor, and the design strength [Pa].
    case : LoadCase
        The load case of that stress.
    fatigue_wall, yield_wall : float
        The walls that meet the two criteria in the same loads, but at least the present one [m].
    """

    height: float
    label: str
    section: TubeSection
    factor: float
    damage: Damage
    stress: float
    strength: float
    case: LoadCase
    fatigue_wall: float
    yield_wall: float

    @property
    def stress_utilisation(self) -> float:
        """The stress over the strength."""
        return self.stress / self.strength


def has_stations(model: Model) -> bool:
    """Return whether the model knows the mass and stiffness of a real tower over its height."""
    is_stub = model.tower_in_subdyn and model.tower.length < _STUB * model.tower.top_height
    return not (model.equivalent_structure or is_stub)


def is_steel_tube(stations: Sequence[TowerStation], tower: Tower, *, is_given: bool) -> bool:
    """Return whether a tower can be circular and of steel; its base may be a given tube.

    The mass and stiffness of concrete, or of a basin model, give other proportions than steel.
    """
    if not np.allclose(tower.stiffness_ss, tower.stiffness_fa, rtol=_ROUNDNESS, atol=0.0):
        return False
    slenderness = np.median([s.section.diameter / s.section.thickness for s in stations])
    return is_given or bool(_STOCKIEST < slenderness < _MOST_SLENDER)


def has_other_stiffness(base: TubeSection, model: Model) -> bool:
    """Return whether a steel tube cannot be the base of a tower, which may have changed since."""
    if not has_stations(model) or model.tower.material:
        return False
    _, modulus = material_of(model.tower, base.diameter, base.thickness)
    lowest, highest = _STEEL_MODULI
    return not lowest < modulus < highest


def tower_stations(
    loads: LoadTable, settings: FatigueSettings, growth: np.ndarray | float = 1.0
) -> tuple[TowerStation, ...]:
    """Evaluate the stations of the tower from its base upwards.

    Only the base is evaluated if the model lacks `ExtraOutputs.tower_moments`. `growth`
    (stations,) multiplies the damage, for directions that the load cases do not have.

    Raises
    ------
    ModelError
        The model has no turbine.
    """
    return tuple(_stations(loads, settings, *_sections(loads.model), growth))


def _sections(model: Model) -> tuple[Sequence[str], np.ndarray, np.ndarray]:
    """Return the resultant moments, their fractions of the length, and those of the stations."""
    tower, heights = model.tower, model.options.extras.tower_moments
    if not heights:
        return [BASE_MOMENT], np.zeros(1), np.zeros(1)
    known = np.array([0.0, *((np.array(heights) - tower.base_height) / tower.length), 1.0])
    return tower_resultants(model), known, evaluated_stations(tower)


def stress_utilisations(loads: LoadTable, settings: FatigueSettings) -> np.ndarray:
    """Return the stress over the strength (load cases,) at the worst station of the tower."""
    moments, known, wanted = _sections(loads.model)
    tubes = (equal_tube(loads.model.tower, station, settings.section) for station in wanted)
    pairs = zip(tubes, _factored_loads(loads, moments, known, wanted), strict=True)
    return np.max([_yielding(tube, of_station, settings) for tube, of_station in pairs], axis=0)


def _factored_loads(
    loads: LoadTable, moments: Sequence[str], known: np.ndarray, wanted: np.ndarray
) -> np.ndarray:
    """Return bending moment, axial force and torsion (stations, 3, load cases) for yielding."""
    bending = largest_moments(loads.statistics, moments, known, wanted)
    safety = [for_extremes(case).safety if loads.has_design_cases else 1.0 for case in loads.cases]
    return np.stack([bending, *_axial_loads(loads, wanted)], axis=1) * safety


def _strength(tube: TubeSection, settings: FatigueSettings) -> float:
    return settings.tower_strength or yield_strength(tube.thickness) / MATERIAL_FACTOR


def _yielding(tube: TubeSection, factored: np.ndarray, settings: FatigueSettings) -> np.ndarray:
    """Return the stress over the strength (load cases,) in the `_factored_loads` of a station."""
    return equivalent_stress(tube, *factored) / _strength(tube, settings)


def _range_factor(tube: TubeSection, curve: SNCurve, settings: FatigueSettings) -> float:
    """Return the factor on stress ranges; by default, a girth weld is as wide as the wall."""
    wall = weld_width = tube.thickness
    misalignment, thickness = MISALIGNMENT * wall, wall
    if not settings.thesis_weld:
        misalignment -= INHERENT_MISALIGNMENT.get(settings.detail, 0.0) * wall
        thickness = effective_thickness(wall, weld_width)
    weld = weld_concentration(wall, tube.diameter, weld_width, misalignment)
    return (settings.concentration or weld) * thickness_factor(curve, thickness)


def _needed_wall(tube: TubeSection, utilisation: Callable[[TubeSection], float]) -> float:
    """Return the wall [m] that a tube needs for a utilisation of 1, but at least its own."""

    def excess(wall: float) -> float:
        return float(np.log(utilisation(replace(tube, thickness=wall)) + 1e-300))

    thickest = max(_THICKEST * tube.diameter, tube.thickness)
    if excess(tube.thickness) <= 0:
        return tube.thickness
    if excess(thickest) > 0:
        return thickest
    return scipy.optimize.brentq(excess, tube.thickness, thickest, rtol=1e-5)


def base_station(loads: LoadTable, settings: FatigueSettings) -> TowerStation:
    """Evaluate the tower base; raise ModelError if the model has no turbine."""
    return _stations(loads, settings, [BASE_MOMENT], np.zeros(1), np.zeros(1))[0]


def _stations(
    loads: LoadTable,
    settings: FatigueSettings,
    moments: Sequence[str],
    known: np.ndarray,
    wanted: np.ndarray,
    growth: np.ndarray | float = 1.0,
) -> list[TowerStation]:
    """Evaluate the `wanted` stations from the resultant `moments` at the `known` ones.

    Both are fractions of the tower's length. A station has the distribution of cycles of the
    nearest section, scaled to its own DEL.
    """
    statistics, tower = loads.statistics, loads.model.tower
    if BASE_MOMENT not in statistics.names or not loads.tower.any():
        raise ModelError("no tower-base moments; the model has no turbine")
    curve = sn_curve(settings.detail, settings.environment)
    directions = bending_directions(even_angles(settings.points))
    nonlinearity = statistics.nonlinearity[:, [statistics.index(BASE_MOMENT)]]

    # These have the axes (sections, load cases, points).
    cross_moments = np.array([statistics.cross_moments[name] for name in moments])
    spectral_moments = moments_around(directions, cross_moments)
    counted_factors = np.array([statistics.vector_factors[name] for name in moments])
    range_factors = directional_factors(directions, cross_moments, counted_factors)
    ranges = range_distribution(spectral_moments, nonlinearity=nonlinearity)
    dels = range_factors * damage_equivalent_load(ranges, STEEL_EXPONENT)
    station_dels = interpolated_loads(known, dels, wanted)

    factored = _factored_loads(loads, moments, known, wanted)

    def station(k: int, label: str) -> TowerStation:
        nearest = np.abs(known - wanted[k]).argmin()
        del_ratio = station_dels[k] / np.where(dels[nearest] > 0, dels[nearest], np.inf)

        def fatigue(tube: TubeSection, points: slice = slice(None)) -> Damage:
            scale = del_ratio[:, points, None] / tube.modulus
            of_stress = spectral_moments[nearest][:, points] * scale**2
            factor, counted = (
                _range_factor(tube, curve, settings),
                range_factors[nearest][:, points],
            )
            damage = part_fatigue(of_stress, loads, curve, factor, settings, nonlinearity, counted)
            return damage.scaled(float(np.broadcast_to(growth, wanted.shape)[k]))

        tube = equal_tube(tower, wanted[k], settings.section)
        damage, stress = fatigue(tube), equivalent_stress(tube, *factored[k])
        worst = slice(damage.total.argmax(), damage.total.argmax() + 1)
        return TowerStation(
            height=float(tower.base_height + wanted[k] * tower.length),
            label=label,
            section=tube,
            factor=_range_factor(tube, curve, settings),
            damage=damage,
            stress=float(stress.max()),
            strength=_strength(tube, settings),
            case=loads.cases[stress.argmax()],
            fatigue_wall=_needed_wall(
                tube, lambda other: settings.design_factor * fatigue(other, worst).total.item()
            ),
            yield_wall=_needed_wall(
                tube, lambda other: _yielding(other, factored[k], settings).max()
            ),
        )

    return [station(k, label) for k, label in enumerate(_labels(loads.model, wanted))]


def _axial_loads(loads: LoadTable, wanted: np.ndarray) -> np.ndarray:
    """Return the largest magnitudes of axial force and torsion (2, stations, load cases).

    They change from the base to the yaw bearing in proportion to the mass that lies below.
    """
    statistics, tower = loads.statistics, loads.model.tower

    def largest(*names: str) -> np.ndarray:
        return np.abs(statistics.select(names).largest).T[:, None]

    at_base = largest("TwrBsFzt", "TwrBsMzt")
    if not wanted.any():
        return at_base
    mass_density = np.interp(wanted, tower.station, tower.mass_density)
    mass_below = scipy.integrate.cumulative_trapezoid(mass_density, wanted, initial=0.0)
    points_below = tower.point_mass.sum() - tower.point_mass_above(wanted)
    mass_below = (mass_below * tower.length + points_below)[:, None]
    return at_base + (largest("YawBrFzp", "YawBrMzp") - at_base) * mass_below / mass_below[-1]


def _labels(model: Model, stations: np.ndarray) -> list[str]:
    """Return the names of stations, which are fractions of the tower's length."""
    is_step = np.diff(stations) < _STEP
    labels = []
    for station, step_below, step_above in zip(
        stations, [False, *is_step], [*is_step, False], strict=True
    ):
        side = "above the step " if step_below else "below the step " if step_above else ""
        labels.append(f"{side}at {model.tower.base_height + station * model.tower.length:.1f} m")
    labels[-1] = f"top {labels[-1]}"
    if not model.tower_in_subdyn:
        labels[0] = f"base at {model.tower.base_height:.1f} m"
    return labels


def part_fatigue(
    moments: np.ndarray,
    loads: LoadTable,
    curve: SNCurve,
    factor: float,
    settings: FatigueSettings,
    nonlinearity: np.ndarray,
    range_factor: np.ndarray,
) -> Damage:
    """Return the lifetime damage from the spectral moments of a stress, which `factor` scales.

    `moments` is (load cases, points, 4 orders). `nonlinearity` is the power with which the stress
    grows with a Gaussian amplitude, 1 if it is linear. The method "rainflow" is Dirlik's, with the
    ranges scaled by `range_factor` to the counted DEL.
    """
    is_rainflow = settings.method == RAINFLOW
    return lifetime_damage(
        moments,
        loads.probability,
        curve,
        factor=factor,
        years=settings.years,
        method="dirlik" if is_rainflow else settings.method,
        nonlinearity=nonlinearity,
        range_factor=range_factor if is_rainflow else 1.0,
    )
