"""The equations of motion of a model in one wind and current, from its parts."""

from __future__ import annotations

from dataclasses import replace
from typing import cast

import numpy as np

from fowtio.analysis.load_case import Operation
from fowtio.analysis.model import ALL_DOFS, Model
from fowtio.analysis.turbine.selection import turbine_kind
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.environment.current import Current, current_velocity
from fowtio_model.hydro.coefficients import without_members
from fowtio_model.hydro.drag.elements import steady_drag, steady_drag_stiffness
from fowtio_model.loads.tower_forces import PointLoad, point_loads
from fowtio_model.loads.water import HydroLoads
from fowtio_model.mooring.network import at_water_level
from fowtio_model.system.assemble import MeanPosition, System, assemble
from fowtio_model.turbine.control.response import ROTOR_SIGNALS, with_idle_dofs
from fowtio_model.turbine.structure.contributions import (
    constrained_dofs,
    constraint_contribution,
    fairlead_inertia,
    hydrostatic_contribution,
    platform_contribution,
    turbine_contribution,
)
from fowtio_model.turbine.structure.dampers import DamperTerms, damper_contributions
from fowtio_model.turbine.structure.elastic_base import TowerBase, TurbineOnHull
from fowtio_model.turbine.structure.frame import with_platform
from fowtio_model.turbine.structure.interface import LinearTurbine
from fowtio_model.turbine.structure.turbine import TurbineMatrices


def equations_of_motion(model: Model, operation: Operation, point: TurbinePoint) -> System:
    """Assemble the equations of motion of platform, turbine and moorings in one operation.

    `point` has the turbine's matrices in the frame of the platform. For an elastic hull, `hull` has
    the equations of its modes and `base` says how they move the turbine; otherwise both are None.
    """
    hull = model.hull_loads
    base = model.tower_base
    if base is not None:
        point = _on_hull(point, base)
    turbine = point.matrices
    heel = point.linear_turbine.heel
    if model.closed_loop:
        # Missing rotor signals become uncoupled DOFs, so that all load cases have the same
        # channels.
        means = _signals_at_rest(model, operation, point.linear_turbine)
        idle = [name for name in means if name not in turbine.dofs]
        turbine = with_idle_dofs(turbine, idle, [means[name] for name in idle])

    # Constant matrices and forces
    moving_masses = tuple(
        damper_contributions(model.dampers, point.linear_turbine.structure, turbine.frame.heading)
    )
    if base is not None:
        moving_masses = tuple(_damper_on_hull(damper, base) for damper in moving_masses)
    dampers = [damper.matrices for damper in moving_masses]
    parts = [
        turbine_contribution(turbine),
        platform_contribution(
            model.platform, model.gravity, "PtfmMass, PtfmCM, inertias, ballast", heel
        ),
        *_still_water_parts(model, heel),
        *_at_fairleads(model),
        *dampers,
        *([hull.constant] if hull else []),
        *([model.base_modes.matrices] if model.base_modes else []),
    ]

    # A point force acts on the platform. If it lies on the tower, its load is moved there.
    on_tower = _point_loads(model, point)
    parts += [
        ConstantMatrices(load.name, PLATFORM_DOFS, force=-load.force[: len(PLATFORM_DOFS)])
        for load in on_tower
    ]

    # A current loads the members, and the lines if they feel the motion of the water.
    profile = operation.current or model.current
    current = None
    mooring = model.mooring and at_water_level(model.mooring, operation.water_level)
    if profile is not None:
        profile = replace(profile, depth=model.depth)
        current = current_velocity(profile, model.drag.position[:, 2])
        if mooring and mooring.dynamics and mooring.dynamics.in_waves:
            mooring = replace(mooring, current=profile)
        parts.append(_steady_current(model, current))

    # ElastoDyn locks a motion at its reference point, where the model's origin may still move.
    # Such a motion therefore remains a DOF, and a stiff spring holds the reference point.
    dofs = _free_dofs(model, operation, turbine, dampers)
    structural_dofs = [dof for dof in dofs if dof not in ROTOR_SIGNALS]
    constrained = constrained_dofs(structural_dofs, model.reference_point, model.locked_offset)
    if model.moving_base:
        constrained = tuple(dof for dof in PLATFORM_DOFS if dof not in dofs)
    if constrained:
        mass = np.sum([widen(part, PLATFORM_DOFS).mass for part in parts], axis=0)
        parts.append(
            constraint_contribution(constrained, model.reference_point, model.locked_offset, mass)
        )
        dofs = [dof for dof in with_platform(dofs) if dof in (*dofs, *constrained)]

    system = assemble(
        dofs,
        turbine,
        parts,
        model.hydro.refined,
        model.drag,
        mooring,
        model.quadratic_damping,
        current,
        point.controlled.response if point.controlled else None,
        quadratic_motion=model.quadratic_motion,
        low_frequency=model.options.low_frequency_excitation,
        user_forces=(*([hull] if hull else []), *model.forces, *on_tower),
    )
    locked_offsets = {dof: model.locked_offset[PLATFORM_DOFS.index(dof)] for dof in constrained}
    system = replace(
        system,
        surface_drag=model.surface_drag,
        constrained=locked_offsets,
        moving_base=model.moving_base,
        reference_point=tuple(model.reference_point),
        dampers=moving_masses,
        hull=hull,
        tower_base=base,
        linear_turbine=point.linear_turbine,
        time_scale=model.time_scale,
        reports_water=model.options.extras.hydro_loads,
    )
    return system if profile is None else _with_surface_current(system, profile, model.doppler)


def _point_loads(model: Model, point: TurbinePoint) -> list[PointLoad]:
    structure = point.linear_turbine.structure
    return list(point_loads(model.forces, structure.tower, point.matrices.frame))


def _still_water_parts(model: Model, heel: np.ndarray) -> list[ConstantMatrices]:
    """Return the hydrostatics, and any additional matrices of HydroDyn, at a heel (3,) [rad]."""
    source = "hydrodynamic coefficients and volume"
    hydrostatics = hydrostatic_contribution(model.hydro, source, heel)
    return [hydrostatics, *([model.additional] if model.additional else [])]


def _at_fairleads(model: Model) -> list[ConstantMatrices]:
    """Return the inertia of the masses that the moorings attach to the platform, if any."""
    inertia = model.mooring and fairlead_inertia(model.mooring)
    return [inertia] if inertia and inertia.mass.any() else []


def _steady_current(model: Model, current: np.ndarray) -> ConstantMatrices:
    """Return the drag of a current (elements, 3) [m/s] on the hull at rest."""
    return ConstantMatrices(
        "steady current",
        PLATFORM_DOFS,
        stiffness=steady_drag_stiffness(model.drag, current),
        force=steady_drag(model.drag, current),
        source="drag members in still water",
    )


def hydro_loads(model: Model, system: System, mean: MeanPosition) -> HydroLoads:
    """Return the hydrodynamic loads of a model in its equations of motion.

    As in HydroDyn, they include the weight and the inertia of its ballast water and marine growth.
    """
    heel = system.linear_turbine.heel
    parts = _still_water_parts(model, heel)
    if system.current is not None:
        parts.append(_steady_current(model, system.current))
    source = model.source
    if source is not None and source.hydrodyn_mass is not None:
        parts.append(platform_contribution(source.hydrodyn_mass, model.gravity, "", heel))

    points = source.body_points if source is not None else [np.zeros(3)]
    body = without_members(system.hydro)
    has_one_body = len(points) == 1 and bool(body.volume or np.any(body.radiation_damping))
    parts = [widen(part, PLATFORM_DOFS) for part in parts]
    return HydroLoads(system, mean, parts, points[0] if has_one_body else None)


def _signals_at_rest(
    model: Model, operation: Operation, turbine: LinearTurbine
) -> dict[str, float]:
    """Return the `ROTOR_SIGNALS` of a parked turbine; in wind, it may have no known thrust.

    The turbine's own channels replace those signals that vary.
    """
    means = dict.fromkeys(ROTOR_SIGNALS, 0.0)
    parked = operation.parked or model.standstill
    means["blade_pitch"] = parked.blade_pitch
    means["rotor_speed"] = parked.rotor_speed
    if operation.wind_speed and not turbine.stalls:
        del means["rotor_thrust"]
    return means


def _damper_on_hull(damper: DamperTerms, base: TowerBase) -> DamperTerms:
    """Return the terms of a damper that also moves with the modes of an elastic hull."""
    matrices = replace(damper.matrices, **base.equations(damper.matrices))
    return damper._replace(matrices=matrices)


def _on_hull(point: TurbinePoint, base: TowerBase) -> TurbinePoint:
    """Return a mounted turbine whose base moves with the modes of the hull."""
    turbine = cast(LinearTurbine, TurbineOnHull(point.linear_turbine, base))
    # The nacelle motion that the controlled rotor feels gets the modes of the hull too.
    controlled = point.controlled
    if controlled is not None:
        nacelle = controlled.response.nacelle
        nacelle = nacelle.transformed(
            (*nacelle.dofs, *base.modes), base.transformation(nacelle.dofs)
        )
        controlled = replace(controlled, response=replace(controlled.response, nacelle=nacelle))
    return replace(point, matrices=turbine.matrices, mounted=turbine, controlled=controlled)


def _free_dofs(
    model: Model, operation: Operation, turbine: TurbineMatrices, dampers: list[ConstantMatrices]
) -> list[str]:
    """Return the names of the unknowns: structural DOFs, then dampers, then rotor signals.

    The signals, such as rotor speed and blade pitch, are unknowns if the `turbine` has them.
    """
    excluded = set(ROTOR_SIGNALS)
    kind = turbine_kind(model, operation)
    if kind and (kind.rotor == "controlled" or kind.loads == "table"):
        # A turbine with a performance table instead of blades lacks their DOFs.
        excluded |= set(model.structure.rotor_dofs) - set(turbine.dofs)
    # The modes of an elastic hull move the tower base. `model.dofs` does not list them.
    hull_modes = model.tower_base.modes if model.tower_base else ()
    wanted = turbine.dofs if model.dofs == ALL_DOFS else (*model.dofs, *hull_modes)
    structural = [dof for dof in wanted if dof not in excluded]
    # The matrices of a damper also have the DOFs of the structure that carries it.
    damper_dofs = [dof for damper in dampers for dof in damper.dofs if dof.startswith("damper")]
    signals = [dof for dof in ROTOR_SIGNALS if dof in turbine.dofs]
    return [*structural, *damper_dofs, *signals]


def _with_surface_current(system: System, profile: Current, doppler: bool) -> System:
    """Return the system with the current at still water level in the drag of the splash zone.

    With `doppler`, this current also shifts the frequency of the wave kinematics at the members.
    """
    velocity = tuple(current_velocity(profile, 0.0).tolist())
    doppler_current = velocity[:2] if doppler else ()  # horizontal components
    hydro, surface = system.hydro, system.surface_drag
    if doppler_current and hydro.members is not None:
        hydro = replace(hydro, members=replace(hydro.members, doppler=doppler_current))
    if surface:
        surface = replace(surface, current=velocity, doppler=doppler_current)
    return replace(system, hydro=hydro, surface_drag=surface, doppler=doppler_current)
