"""From a hull with its moorings to a `Model`, without writing a deck."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.analysis.model import Model
from fowtio.design.floater.deck_writer import DeckPlan
from model.hydro.strip.drag import drag_members, surface_drag
from model.hydro.strip.inertia import drift_members
from model.loads.sections import ExtraOutputs
from model.mooring.system import usual_dynamics
from model.sizing.hull import morison_members
from model.turbine.structure.contributions import additional_contribution


def model_of(
    floater: DeckPlan,
    turbine: Model,
    *,
    dynamic_lines: bool,
    member_drift: bool,
    air_gap_points: np.ndarray,
) -> Model:
    """Return the model that `build` would read from the deck of a floater.

    Parameters
    ----------
    turbine : Model
        Supplies the turbine, its controller and the physical options. Its floater is replaced.
    dynamic_lines : bool
        Whether quasi-static mooring lines get the usual inertia and drag.
    member_drift : bool
        Whether second-order wave forces are estimated from the members of the hull.
    air_gap_points : (k, 3) array
        Points of the deck [m].
    """
    hydro = floater.hydro
    members = morison_members(floater.members)
    mooring = floater.mooring
    if dynamic_lines and mooring.dynamics is None:
        dynamics = usual_dynamics(mooring.mass_per_length, mooring.diameter)
        mooring = replace(mooring, dynamics=dynamics)
    tower = turbine.tower
    if floater.tower_modes is not None:  # the mode shapes depend on the mass of the floater
        tower = replace(tower, modes=floater.tower_modes)
    additional = None
    if (legs := floater.added_stiffness) is not None and legs.any():
        additional = additional_contribution(np.zeros(6), legs, 0 * legs, "mooring legs")
    extras = ExtraOutputs(air_gap_points=tuple(map(tuple, air_gap_points)))
    water = hydro.density, hydro.gravity, hydro.depth
    return replace(
        turbine,
        platform=floater.platform,
        tower=tower,
        hydro=hydro,
        drag=drag_members(members, hydro.density),
        mooring=mooring,
        additional=additional,
        drift_members=drift_members(members, hydro) if member_drift else None,
        surface_drag=turbine.surface_drag and surface_drag(members, *water),
        options=replace(turbine.options, extras=extras),
    )
