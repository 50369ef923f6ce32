"""The model in an operating condition: equations, mean position, natural modes and channels."""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.model import Model, TurbineModel
from fowtio.analysis.turbine.blade_root import blade_root_channel
from fowtio.analysis.turbine.parked import ParkedTurbine
from fowtio.analysis.turbine.turbulence import in_turbulence, with_gradients
from fowtio.analysis.turbine_point import ControlledPoint, TurbinePoint
from fowtio.analysis.wind import turbulent_wind
from fowtio.deck.hydro import EXCITATION_OFF
from fowtio.errors import CaseError, ModelError, OperatingPointError, Problem
from fowtio.progress import log
from fowtio.report.quantities import point_label
from fowtio.study.case import ALL_DOFS
from fowtio.study.load_cases import SAME_SPEED, LoadCase, Operation
from model.aero.parked import yawed
from model.aero.performance import rotor_derivatives
from model.conventions import PLATFORM_DOFS
from model.describe import brief_repr
from model.drag.elements import steady_drag
from model.dynamics.force import ConstantMatrices, widen
from model.dynamics.settings import Settings
from model.environment.current import Current, current_velocity
from model.environment.rotor_wind import ParkedSensitivity, RotorSensitivity
from model.environment.wind import WindState
from model.hydro.coefficients import headings_cover
from model.loads.channels import (
    MOTION_CHANNELS,
    ROTOR_CHANNELS,
    LinearOutputs,
    join_outputs,
    linear_outputs,
    motion_from_channels,
)
from model.loads.sections import with_extras
from model.rotor.blade_root import BladeRoot
from model.rotor.linear_controller import ROTOR_AZIMUTH, RotorSchedule
from model.rotor.response import ROTOR_DOFS, ROTOR_SIGNALS, mounted_response, with_idle_dofs
from model.structure.contributions import (
    hydrostatic_contribution,
    platform_contribution,
    turbine_contribution,
)
from model.structure.dampers import damper_contributions
from model.structure.frame import with_platform
from model.structure.locked import constrained_dofs, constraint_contribution
from model.structure.turbine import TurbineMatrices, TurbineStructure, mounted, nacelle_motion
from model.system.assemble import (
    MeanPosition,
    Modes,
    System,
    assemble,
    equilibrium,
    in_mean_position,
    natural_modes,
)
from model.system.closed_loop import RotorSimulation
from model.system.designs import equilibria
from model.system.matrices import SystemMatrices, system_matrices


@dataclass(frozen=True, eq=False, kw_only=True)
class OperatingPoint:
    """The model in one operating condition.

    Attributes
    ----------
    wind_speed : float
        [m/s]
    operation : Operation
        Wind, current and state of the rotor.
    rotor : RotorSensitivity or None
        How the rotor samples the wind; None without wind.
    outputs : LinearOutputs
        Standard channels.
    blade_channel : LinearOutputs or None
        Flapwise moment at a blade's root.
    blade_root : BladeRoot or None
        That moment, with the gravity and turbulence loads of the single blade.
    subtracted_parts : tuple of ConstantMatrices
        Parts of the linearised deck beside the turbine, subtracted from it.
    controlled : ControlledPoint or None
        Turbine with the deck's controller; None with speed and pitch as linearised.
    wind : WindState or None
        None in calm air and in steady wind.
    notes : tuple of str or Alert
        Assumptions of the turbine model.
    """

    wind_speed: float
    operation: Operation
    turbine: TurbineMatrices
    rotor: RotorSensitivity | ParkedSensitivity | None
    system: System
    mean: MeanPosition
    outputs: LinearOutputs
    blade_channel: LinearOutputs | None
    blade_root: BladeRoot | None
    subtracted_parts: tuple[ConstantMatrices, ...]
    controlled: ControlledPoint | None = None
    wind: WindState | None = None
    notes: tuple[str | Alert, ...] = ()

    __repr__ = brief_repr

    @property
    def label(self) -> str:
        """Wind speed, and how a turbine at rest stands in it."""
        return point_label(self.wind_speed, self.operation.parked)

    @property
    def mean_offset(self) -> dict[str, float]:
        """The equilibrium by degree of freedom, with the translations of the reference point."""
        offset = dict(zip(self.system.dofs, self.mean.offset.tolist(), strict=True))
        means = dict(zip(self.outputs.names, self.outputs.mean.tolist(), strict=True))
        return offset | {d: means[MOTION_CHANNELS[d][0]] for d in PLATFORM_DOFS if d in offset}

    def hub_displacement(self, structure: TurbineStructure, names: Sequence[str]) -> np.ndarray:
        """Return the downwind displacement (c,) of the hub per unit of recorded channels."""
        hub = nacelle_motion(structure, self.turbine.frame, self.system.dofs, structure.rotor.apex)
        return hub[0] @ motion_from_channels(self.outputs, self.system.dofs, names)

    def limits(self, names: Sequence[str]) -> np.ndarray:
        """Return the limits (2, c) that the controller sets to channels, infinite without."""
        known = {}
        if self.controlled is not None:
            known = dict(zip(ROTOR_CHANNELS, self.controlled.rotor.limits.T, strict=True))
        return np.transpose([known.get(name, (-np.inf, np.inf)) for name in names])

    @cached_property
    def simulations(self) -> dict[Hashable, RotorSimulation]:
        """The closed-loop simulations that were made about this point, by reference sea."""
        return {}

    @cached_property
    def modes(self) -> Modes:
        """Natural modes about the mean position; ValueError if that is statically unstable."""
        return natural_modes(self.system, self.mean)

    @cached_property
    def matrices(self) -> SystemMatrices:
        """Mass, damping and stiffness of the mechanical degrees of freedom."""
        if self.controlled is None:
            return system_matrices(self.system, self.mean)
        speed, pitch = (self.mean_offset[name] for name in ("rotor_speed", "blade_pitch"))
        rotor = rotor_derivatives(self.controlled.rotor.performance, self.wind_speed, speed, pitch)
        return system_matrices(self.system, self.mean, rotor.thrust_wind)

    @cached_property
    def all_outputs(self) -> LinearOutputs:
        """The standard channels, and the moment at a blade's root where it is known."""
        if self.blade_channel is None:
            return self.outputs
        return join_outputs([self.blade_channel, self.outputs]).select(
            [*self.outputs.names, *self.blade_channel.names]
        )


def operating_points(
    model: Model,
    cases: Sequence[LoadCase],
    settings: Settings,
    known: Mapping[Operation, OperatingPoint] | None = None,
) -> tuple[OperatingPoint, ...]:
    """Return the operating point of each load case. Equal operating conditions share one object.

    Points of this model and these settings that are `known` are not computed again.

    Raises
    ------
    CaseError
        The hydrodynamic coefficients do not cover the waves of a load case.
    ModelError
        No turbine model covers a load case, or the floater has no stable equilibrium.
    """
    _check_headings(model, cases)
    points = dict(known or {})
    for case in cases:
        if case.operation not in points:
            points[case.operation] = _operating_point(model, case, settings)
    return tuple(points[case.operation] for case in cases)


def turbine_model(model: Model, case: LoadCase) -> TurbineModel | None:
    """Return the turbine model that applies to a load case; see `Model.turbines`."""
    candidates: tuple[TurbineModel, ...] = (ParkedTurbine(), *model.turbines)
    speed, covering = case.wind_speed, [t for t in candidates if t.covers(case.operation)]
    exact = (t for t in covering if any(abs(s - speed) < SAME_SPEED for s in t.wind_speeds))
    return next(exact, covering[-1]) if covering else None


def _turbine(model: Model, case: LoadCase, settings: Settings) -> TurbinePoint:
    where = f"line {case.line}, " * bool(case.line) + f"load case {case.name!r}"
    speed, turbine = case.wind_speed, turbine_model(model, case)
    if turbine is None:
        raise ModelError(
            f"{where}: no linearisation at {speed:g} m/s, nor below and above it; name its files "
            "in the study's table, or use a controller or a RotorTable"
        )
    try:
        return turbine.at(model, case.operation, settings)
    except OperatingPointError as error:
        remedy = "Below cut-in and above cut-out, set Turbine to parked."
        raise ModelError(f"{where}: {error}. {remedy}") from None


def _check_headings(model: Model, cases: Sequence[LoadCase]) -> None:
    """Report every load case whose wave heading lies outside the excitation data."""
    hydro, path = model.hydro, model.source.study.path if model.source else None
    assert hydro.heading is not None  # ensured by Model
    seas = [(case, sea) for case in cases for sea in case.seas if sea.kind != "still"]
    expected = hydro.members is None and EXCITATION_OFF not in hydro.notes
    if seas and expected and not np.asarray(hydro.excitation).any():
        text = "the hydrodynamic coefficients hold no excitation (is the .3 file missing?)"
        raise CaseError([Problem(text, path)])
    low, high = np.degrees(hydro.heading[[0, -1]])
    problems = [
        Problem(
            f"load case {case.name!r}: wave heading {np.degrees(sea.heading):g} deg lies outside"
            f" the excitation data ({low:g} to {high:g} deg)",
            path,
            case.line or None,
        )
        for case, sea in seas
        if not headings_cover(hydro, sea.heading)
    ]
    if problems:
        raise CaseError(problems)


def design_points(
    models: Sequence[Model], case: LoadCase, settings: Settings
) -> list[OperatingPoint]:
    """Return the operating points of moored floaters under one turbine, without their modes."""
    turbine = _turbine(models[0], case, settings)
    return list(_points(models, case.operation, turbine))


def _operating_point(model: Model, case: LoadCase, settings: Settings) -> OperatingPoint:
    log.info(f"operating point: {point_label(case.wind_speed, case.parked)}")
    with _as_model_error(model):
        (found,) = design_points([model], case, settings)
        _ = found.modes  # checks the static stability
    return found


def _points(
    models: Sequence[Model], operation: Operation, point: TurbinePoint
) -> Iterator[OperatingPoint]:
    """Yield the operating points of models that all have the turbine of the first."""
    model = models[0]
    structure, controlled = model.structure, point.controlled
    wind = turbulent_wind(operation, structure, model.options)
    if operation.parked is None:
        point = in_turbulence(model, point, wind)
    else:
        structure = yawed(structure, operation.parked)
    turbine, rotor = point.matrices, None
    if model.closed_loop and controlled is None:  # the same channels as in operation
        idle = ROTOR_SIGNALS if model.flap_mode is None else ROTOR_DOFS
        turbine = with_idle_dofs(turbine, idle, np.zeros(len(idle)))
    if operation.wind_speed > 0:
        turbine, rotor = with_gradients(turbine, structure, operation.wind_speed)
        if controlled is not None and isinstance(rotor, RotorSensitivity):
            rotor = replace(rotor, speed_std=controlled.speed_std)
    turbine = mounted(turbine, structure.frame(operation.wind_heading))
    with _as_model_error(model, mooring=True):
        systems = [_system(each, operation, turbine, controlled) for each in models]
        means = equilibria(systems) if len(systems) > 1 else [equilibrium(systems[0])]
    for model, upright, mean in zip(models, systems, means, strict=True):
        system = in_mean_position(upright, mean)
        outputs = linear_outputs(system, mean, structure)
        outputs = with_extras(outputs, system, mean, structure, model.options.extras)
        channel, blade = blade_root_channel(system, turbine, mean, model, operation)
        yield OperatingPoint(
            wind_speed=operation.wind_speed,
            operation=operation,
            turbine=turbine,
            rotor=rotor,
            system=system,
            mean=mean,
            outputs=outputs,
            blade_channel=channel,
            blade_root=blade,
            subtracted_parts=point.subtracted_parts,
            controlled=controlled,
            wind=wind,
            notes=point.notes,
        )


@contextmanager
def _as_model_error(model: Model, *, mooring: bool = False) -> Iterator[None]:
    """Name the deck or its mooring file in an error, unless the model differs from its files."""
    try:
        yield
    except ValueError as error:
        if model.source is None or model.changes:
            raise ModelError(str(error)) from error  # the traceback may end in the user's code
        study = model.source.study
        path = (mooring and model.source.mooring_path) or study.deck or study.path
        raise ModelError(f"{path}: {error}") from None


def _system(
    model: Model, operation: Operation, turbine: TurbineMatrices, controlled: ControlledPoint | None
) -> System:
    """Assemble the equations of motion."""
    structure = yawed(model.structure, operation.parked or model.standstill)
    moving = tuple(damper_contributions(model.dampers, structure, operation.wind_heading))
    dampers = [damper.matrices for damper in moving]
    parts = [
        turbine_contribution(turbine),
        platform_contribution(model.platform, model.gravity, "PtfmMass, PtfmCM, inertias, ballast"),
        hydrostatic_contribution(model.hydro, "hydrodynamic coefficients and volume"),
        *([model.additional] if model.additional else []),
        *dampers,
    ]
    profile, current = operation.current or model.current, None
    if profile is not None:
        current = current_velocity(replace(profile, depth=model.depth), model.drag.position[:, 2])
        force = steady_drag(model.drag, current)
        parts.append(
            ConstantMatrices(
                "steady current", PLATFORM_DOFS, force=force, source="drag members in still water"
            )
        )
    dofs = _free_dofs(model, operation, turbine, dampers)
    if constrained := constrained_dofs(dofs, model.reference_point, model.locked_offset):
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
        model.mooring,
        model.quadratic_damping,
        current,
        mounted_response(controlled.response, turbine.frame) if controlled else None,
        quadratic_motion=model.quadratic_motion,
        low_frequency=model.options.low_frequency_excitation,
        user_forces=model.forces,
    )
    values = {dof: model.locked_offset[PLATFORM_DOFS.index(dof)] for dof in constrained}
    system = replace(system, surface_drag=model.surface_drag, constrained=values, dampers=moving)
    return system if profile is None else _with_surface_current(system, profile, model.doppler)


def _free_dofs(
    model: Model, operation: Operation, turbine: TurbineMatrices, dampers: list[ConstantMatrices]
) -> list[str]:
    excluded = set(ROTOR_DOFS)
    if isinstance(model.controller, RotorSchedule) and ParkedTurbine().covers(operation):
        excluded.add(ROTOR_AZIMUTH)
    return [
        *(d for d in (turbine.dofs if model.dofs == ALL_DOFS else model.dofs) if d not in excluded),
        *(d for damper in dampers for d in damper.dofs if d.startswith("damper")),
        *(d for d in ROTOR_DOFS if d in turbine.dofs),
    ]


def _with_surface_current(system: System, profile: Current, doppler: bool) -> System:
    """Apply the current at still water to the drag above it and, if asked, to the waves."""
    velocity, hydro = tuple(current_velocity(profile, 0.0).tolist()), system.hydro
    shift, surface = velocity[:2] if doppler else (), system.surface_drag
    if shift and hydro.members is not None:
        hydro = replace(hydro, members=replace(hydro.members, doppler=shift))
    surface = surface and replace(surface, current=velocity, doppler=shift)
    return replace(system, hydro=hydro, surface_drag=surface, doppler=shift)
