"""Whether mooring lines move by themselves or follow the platform."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.deck.deck import Deck
from model.mooring.system import MooringSystem, usual_dynamics


def with_line_dynamics(deck: Deck, choice: str) -> tuple[Deck, list[str]]:
    """Return a deck whose lines move as a study asks (`LineDynamics`), and what was taken for
    it.
    """
    mooring, source = deck.mooring, "the deck"
    if mooring is None:
        return deck, []
    dynamics = mooring.dynamics
    if choice == "dynamic" and dynamics is None:
        dynamics = usual_dynamics(mooring.mass_per_length, mooring.diameter)
        source = "DNV-OS-E301, the deck has none"
    if choice == "quasi_static":
        dynamics = None
    if dynamics is None:
        return replace(deck, mooring=replace(mooring, dynamics=None)), [
            "mooring lines follow the platform quasi-statically"
        ]
    moving = replace(mooring, dynamics=dynamics)
    return replace(deck, mooring=moving), [_description(moving, source)]


def _description(mooring: MooringSystem, source: str) -> str:
    """Return what the dynamics of the lines are made of."""
    dynamics = mooring.dynamics
    assert dynamics is not None
    names = {"drag": "Cd", "axial_drag": "CdAx", "added_mass": "Ca", "axial_added_mass": "CaAx"}
    values = ", ".join(
        f"{symbol} {' and '.join(f'{v:.3g}' for v in np.unique(getattr(dynamics, name)))}"
        for name, symbol in names.items()
    )
    water = "waves move the water around them" if dynamics.in_waves else "in still water (WaterKin)"
    return f"mooring lines move with inertia and drag: {values} ({source}); {water}"
