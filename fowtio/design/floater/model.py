"""The `Model` of a designed floater."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.analysis.model import Model
from fowtio.design.floater.turbine import Turbine
from fowtio.study.building.model import has_surface_drag, model_with, with_line_dynamics
from fowtio.study.study_file import Options
from fowtio_model.hull.elastic import DEFAULT_MODES, FEWEST_MODES, ElasticHull
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.strip.drag import drag_members, surface_drag
from fowtio_model.hydro.strip.inertia import drift_members
from fowtio_model.sizing.floater import MooredHull
from fowtio_model.sizing.frame import hull_with_frame
from fowtio_model.sizing.hull import Hull, Member, morison_members
from fowtio_model.sizing.joined_hull import JoinedHull
from fowtio_model.turbine.aero.aerodynamics import Parked
from fowtio_model.turbine.structure.contributions import additional_contribution
from fowtio_model.turbine.structure.turbine import TurbineStructure

HULL_OPTIONS = Options(low_frequency_excitation="hydrostatic")
"""The options of a designed floater, unless its study sets others."""
DESIGN_OPTIONS = replace(HULL_OPTIONS, line_dynamics="dynamic", wave_drift="members")
"""Those with the physics that design loads need."""


def model_of(
    floater: MooredHull,
    hydro: HydroCoefficients,
    turbine: Turbine,
    options: Options = HULL_OPTIONS,
    legs: np.ndarray | None = None,
) -> Model:
    """Return the model of a turbine on a floater.

    Parameters
    ----------
    hydro : HydroCoefficients
        Potential-flow coefficients of the hull. They also give water density, depth and gravity.
    options : Options
        Modelling options of a study file. Those for the rotor's loads and inflow have no effect.
    legs : (6, 6) array, optional
        Stiffness of the bridles in which the mooring lines end.
    """
    members = morison_members(drag_cylinders(floater.hull))
    mooring, _ = with_line_dynamics(floater.mooring, options.line_dynamics)
    additional = None
    stiffness = floater.ballast.free_surface_stiffness(hydro.gravity)
    if (stiffness := stiffness if legs is None else stiffness + legs).any():
        source = "free surfaces and mooring legs"
        additional = additional_contribution(np.zeros(6), stiffness, np.zeros((6, 6)), source)
    surface = None
    if has_surface_drag(options):
        surface = surface_drag(members, hydro.density, hydro.gravity, hydro.depth)
    structure = replace(turbine.structure, platform=floater.body, gravity=hydro.gravity)
    return model_with(
        structure,
        options,
        hydro=hydro,
        hull=_elastic_hull(floater.hull, structure, options.hull_modes),
        drag=drag_members(members, hydro.density),
        surface_drag=surface,
        drift_members=drift_members(members, hydro) if options.wave_drift == "members" else None,
        mooring=mooring,
        additional=additional,
        aerodynamics=turbine.aerodynamics,
        standstill=Parked(blade_pitch=0.0, azimuth=0.0),  # as in the turbines' ElastoDyn files
        controller=turbine.controller,
        turbines=(turbine.method,),
        dofs=turbine.dofs,
    )


def _elastic_hull(hull: Hull, structure: TurbineStructure, modes: int | None) -> ElasticHull | None:
    """Return the frame with the `modes` of HullModes. By default only a hull of members has one."""
    if modes is None and isinstance(hull, JoinedHull):
        modes = DEFAULT_MODES
    if not modes:
        return None
    return replace(hull_with_frame(hull, structure.platform, structure.tower_base), modes=modes)


def with_fewest_modes(model: Model) -> Model:
    """Return a model whose elastic hull has only the modes that the tower needs.

    It is a quarter faster, and the loads of tower and members change by about 1 %.
    """
    return replace(model, hull=replace(model.hull, modes=FEWEST_MODES)) if model.hull else model


def drag_cylinders(hull: Hull) -> list[Member]:
    """Return the members of a hull that have drag, as cylinders unless they have `side_drag`."""
    return [_cylindrical(member) for member in hull.exposed_members if not member.hole]


def _cylindrical(member: Member) -> Member:
    """Replace a rectangular column by its wetted inscribed cylinder with the same drag.

    The drag coefficients are scaled so that Cd D and AxCd D² stay the same.
    """
    if member.sides is None or member.side_drag or not member.upright:
        return member
    ratio = member.diameter / min(member.sides)
    return replace(
        member.wetted(),
        diameter=min(member.sides),
        end_diameter=None,
        drag=member.drag * ratio,
        axial_drag=member.axial_drag * ratio**2,
    )
