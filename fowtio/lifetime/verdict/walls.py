"""The walls of a hull of members against the pressure of the water."""

from __future__ import annotations

from fowtio.analysis.model import Model
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.hull import designed_hull
from fowtio_model.sizing.joined_hull import JoinedHull
from fowtio_model.sizing.walls import WallCheck, wall_checks


def least_walls(model: Model, settings: FatigueSettings) -> list[WallCheck]:
    """Return the check of each steel segment; none unless a hull file gives the members."""
    hull = designed_hull(model)
    if not isinstance(hull, JoinedHull):
        return []
    return wall_checks(hull, model.density * model.gravity, settings.member_strength)
