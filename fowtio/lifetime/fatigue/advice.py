"""What to change in a design that fails a criterion. All estimates take the loads as unchanged."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from math import ceil

from fowtio.lifetime.fatigue.tower import TowerStation
from fowtio.lifetime.moorings.strength import LineStrength

_MUCH_THICKER = 1.5  # factor on a wall whose weight changes the stability of the floater
_THICKEST_CHAIN = 0.22  # m, about the largest that is made


def thicker_walls(stations: Sequence[TowerStation], needed: Callable[[TowerStation], float]) -> str:
    """Return which walls of a tower must grow; `needed` gives the wall [m] of a station."""
    thin = [station for station in stations if needed(station) > station.section.thickness]
    if not thin:
        return ""
    worst = max(thin, key=lambda station: needed(station) / station.section.thickness)
    text = (
        f"Thicken the wall at {worst.height:.1f} m from {1e3 * worst.section.thickness:.0f} to"
        f" about {ceil(1e3 * needed(worst))} mm"
    )
    if (factor := needed(worst) / worst.section.thickness) > _MUCH_THICKER:
        scale = factor ** (1 / 3)  # of a similar tube with the same section modulus
        text += (
            f". A tube of {scale * worst.section.diameter:.1f} m by"
            f" {ceil(1e3 * scale * worst.section.thickness)} mm is as strong, stiffer and lighter,"
            f" but the hull must still carry {scale**2:.1f} times the present weight there"
        )
    if len(thin) == 1:
        return f"{text}."
    span = f"from {thin[0].height:.0f} to {thin[-1].height:.0f} m"
    return f"{text}. {len(thin)} stations {span} are too thin; sheet Tower gives their walls."


def thicker_line(line: LineStrength, area_factor: float) -> str:
    """Return the diameter with which the cross-section of a line grows by a factor."""
    diameter = line.diameter * area_factor**0.5
    text = (
        f"Increase the diameter of line {line.name} from {1e3 * line.diameter:.0f} to at least"
        f" {ceil(1e3 * diameter)} mm"
    )
    if diameter > _THICKEST_CHAIN and not line.is_rope:
        return f"{text}, which is not made, or rather add lines or lower their pretension."
    return f"{text}, in its file and in a table of its strength. A heavier line attracts more load."


def larger_by(subject: str, factor: float) -> str:
    """Return the advice to raise a quantity by a factor."""
    return f"Raise {subject} by about {ceil(100 * (factor - 1))} %."
