"""The current of the design load cases that have none of their own."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.lifetime.load_cases import dominant_sea
from fowtio.lifetime.moorings.settings import MooringSettings
from fowtio.lifetime.site import Site
from fowtio_model.environment.current import Current


def design_current(model: Model, site: Site | None, settings: MooringSettings) -> float | None:
    """Return the surface speed [m/s] for design load cases without a current; None: the deck's."""
    if site and site.normal_current is not None:
        return site.normal_current
    has_own = model.current is not None and not model.current.still
    if has_own and not settings.is_stated("design_current"):
        return None
    # The current in operation cannot exceed one that the site gives for its storms.
    of_storms = (site.one_year_current, site.extreme_current) if site else ()
    return min([settings.design_current, *(speed for speed in of_storms if speed is not None)])


def is_design_case(case: LoadCase) -> bool:
    """Return whether a load case is for extremes only, and has a partial safety factor.

    Load cases with hours get no current, because its damping would reduce their fatigue damage.
    """
    return case.safety > 1 and not case.hours


def with_design_current(
    cases: Sequence[LoadCase], model: Model, site: Site | None, settings: MooringSettings
) -> Sequence[LoadCase]:
    """Return load cases in which the design current flows with the waves, or else with the wind."""
    speed = design_current(model, site, settings)
    if speed is None:
        return cases

    def completed(case: LoadCase) -> LoadCase:
        if case.current is not None or not is_design_case(case):
            return case
        heading = dominant_sea(case).heading if case.wave_height else case.wind_heading
        return replace(case, current=Current(sub_surface=speed, sub_surface_heading=heading))

    return tuple(map(completed, cases))
