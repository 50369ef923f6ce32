"""The intact stability of a designed floater, under the largest steady wind load."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

import numpy as np

from fowtio.alerts import with_count
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.errors import ModelError
from fowtio.lifetime.design_cases import pitched_rotor
from fowtio.lifetime.hull import designed_hull
from fowtio.lifetime.load_cases import produces_power
from fowtio.lifetime.load_table import LoadTable
from fowtio_model.loads.resultants import HEEL
from fowtio_model.mooring.system import line_pull, mooring_state
from fowtio_model.sizing.floater import has_tendons
from fowtio_model.sizing.hull import Hull
from fowtio_model.sizing.stability import IntactStability, intact_stability
from fowtio_model.sizing.tanks import DENSEST_WATER, Ballast
from fowtio_model.turbine.structure.total_mass import tower_and_top_mass


def why_unchecked(model: Model) -> str:
    """Return why the criterion of intact stability does not apply to a model; empty if it does."""
    if model.designed_hull is None:
        return "no geometry"
    return "tension legs" if model.mooring and has_tendons(model.mooring) else ""


def floater_stability(loads: LoadTable) -> IntactStability | None:
    """Return the stability of the floater; None if it is `why_unchecked`, or without wind load."""
    model = loads.model
    if why_unchecked(model) or not (wind_force := max(_wind_forces(loads), default=0.0)):
        return None
    hull, platform = designed_hull(model), model.structure.platform
    assert hull is not None

    # The lines restore nothing, but their pull acts as a weight at the fairleads.
    pull, fairlead_height = 0.0, float(hull.fairleads[:, 2].mean())
    if model.mooring:
        pull, fairlead_height = line_pull(model.mooring, mooring_state(model.mooring, np.zeros(6)))
    tower_foot = np.append(model.reference_point[:2], model.tower.base_height)
    turbine = tower_and_top_mass(model.structure)
    masses = np.array([platform.mass, turbine.mass, pull / model.gravity])
    heights = [platform.centre[2], turbine.height, fairlead_height]
    # The lines resist the wind, or else the water does. The longer lever counts.
    lever = model.structure.hub_height - min(fairlead_height, hull.centre_of_buoyancy[2])
    return intact_stability(
        hull,
        volume=masses.sum() / model.density,
        weight=masses.sum() * model.gravity,
        centre_height=float(np.average(heights, weights=masses)),
        wind_moment=wind_force * lever,
        slack=hull.ballast_of(platform).slack,
        openings=tower_foot[None] if hull.openings is None else hull.openings,
        gravity=model.gravity,
    )


def compartment_note(hull: Hull, ballast: Ballast) -> str:
    """Return how the water tanks of a hull are divided, as a clause."""
    size = max(tank.layout.compartment_size for tank in hull.tanks if tank.layout.holds_water)
    count = sum(tank.compartments for tank in ballast.tanks if tank.density < DENSEST_WATER)
    return (
        f"the water ballast lies in {with_count(count, 'compartment')} of at most {size:g} m by"
        f" {size:g} m (compartment_size), with a free surface in {len(ballast.slack)} of them; the"
        f" bulkheads between them weigh {hull.bulkheads[:, 3, 3].sum() / 1e3:.0f} t (bulkhead_wall)"
    )


def stability_assumptions(model: Model) -> Iterator[str]:
    """Yield what the check of stability assumes about tanks and openings."""
    if (hull := designed_hull(model)) is None or why_unchecked(model):
        return
    if (ballast := hull.ballast_of(model.platform)).water_mass:
        yield f"For the stability, {compartment_note(hull, ballast)}."
    if hull.openings is None:
        yield "The hull is taken as watertight until the foot of the tower is immersed (openings)."


def _wind_forces(loads: LoadTable) -> Iterator[float]:
    """Yield the force [N] of steady wind on rotor and tower, where it may be largest."""
    for case in _heeling_cases(loads):
        with suppress(ModelError):  # turbulence can give a solution where steady wind has none
            steady = replace(case, turbulence=None)
            (point,) = solve_operating_points(loads.model, [steady], loads.settings)
            force = dict(zip(point.turbine.dofs, point.turbine.force, strict=True))
            yield float(np.hypot(force.get("surge", 0.0), force.get("sway", 0.0)))


def _heeling_cases(loads: LoadTable) -> Iterator[LoadCase]:
    """Yield rated wind, and the load cases with the largest mean heel in operation and at rest."""
    if rotor := pitched_rotor(loads.model):
        first = loads.cases[0]
        yield LoadCase(
            name="rated",
            wind_speed=rotor.rated_wind,
            wind_heading=first.wind_heading,
            turbulence=None,
            sea=first.sea,
        )
    if HEEL in loads.statistics.names:
        heel = dict(
            zip(loads.cases, np.abs(loads.statistics.select([HEEL]).mean[:, 0]), strict=True)
        )
        in_wind = [case for case in loads.cases if case.wind_speed and not case.shutdown]
        for operates in (True, False):
            if cases := [case for case in in_wind if produces_power(case) == operates]:
                yield max(cases, key=heel.__getitem__)
