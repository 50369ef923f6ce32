"""What to change in a design that fails a criterion. All estimates take the loads as unchanged."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from math import ceil

from fowtio.lifetime.fatigue.tower import TowerStation
from fowtio.lifetime.moorings.strength import LineStrength

_MUCH_THICKER = 1.5  # factor on a wall whose weight changes the stability of the floater
_THICKEST_WALL = 0.15  # m, about the thickest plate that is rolled into cans
_THICKEST_CHAIN = 0.22  # m, about the largest that is made


def thicker_walls(stations: Sequence[TowerStation], needed: Callable[[TowerStation], float]) -> str:
    """Return which walls of a tower must grow; `needed` gives the wall [m] of a station."""
    thin = [station for station in stations if needed(station) > station.section.thickness]
    if not thin:
        return ""
    worst = max(thin, key=lambda station: needed(station) / station.section.thickness)
    present, wall = worst.section, needed(worst)
    # A similar tube with the same section modulus, or a wider one if that is still too thick
    similar_wall = min(present.thickness * (wall / present.thickness) ** (1 / 3), _THICKEST_WALL)
    diameter = present.diameter * (wall / similar_wall) ** 0.5
    tube = f"tube of {diameter:.1f} m by {ceil(1e3 * similar_wall)} mm"
    weight = diameter * similar_wall / (present.diameter * present.thickness)
    conditions = f"the hull must be as wide, and carry {weight:.1f} times the present weight there"
    text = (
        f"Thicken the wall at {worst.height:.1f} m from {1e3 * present.thickness:.0f} to"
        f" about {ceil(1e3 * wall)} mm"
    )
    if wall > _THICKEST_WALL:
        text = f"Widen the tower at {worst.height:.1f} m to a {tube}; {conditions}"
    elif wall > _MUCH_THICKER * present.thickness:
        text += f". A {tube} is as strong, stiffer and lighter, but {conditions}"
    if len(thin) == 1:
        return f"{text}."
    span = f"from {thin[0].height:.0f} to {thin[-1].height:.0f} m"
    return f"{text}. {len(thin)} stations {span} are too thin; sheet Tower gives their walls."


def thicker_line(line: LineStrength, area_factor: float) -> str:
    """Return the diameter with which the cross-section of a line grows by a factor."""
    diameter = line.diameter * area_factor**0.5
    if diameter > _THICKEST_CHAIN and not line.is_rope:
        return (
            f"Add lines or lower their pretension, because line {line.name} would need more than"
            f" the largest diameter that is made, about {1e3 * _THICKEST_CHAIN:.0f} mm."
        )
    return (
        f"Increase the diameter of line {line.name} from {1e3 * line.diameter:.0f} to at least"
        f" {ceil(1e3 * diameter)} mm, and that of the lines like it: as line_diameter of a hull"
        " file, or else in the mooring file and in the table of strengths. A heavier line attracts"
        " more load."
    )


def higher_deck(height: float, utilisation: float) -> str:
    """Return how far a point at a height [m] must rise to keep its air gap."""
    return (
        f"Raise this point by about {ceil(10 * height * (utilisation - 1)) / 10:g} m. A negative"
        " AirGapLimit allows crests above a deck that is built for them."
    )


def larger_by(subject: str, factor: float) -> str:
    """Return the advice to raise a quantity by a factor."""
    return f"Raise {subject} by about {ceil(100 * (factor - 1))} %."
