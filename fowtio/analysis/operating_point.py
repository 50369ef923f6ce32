"""The model in an operating condition: equations, mean position, natural modes and channels."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, fields, replace
from functools import cached_property

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.load_case import SAME_SPEED, LoadCase, Operation, case_label, point_label
from fowtio.analysis.model import ALL_DOFS, Model, TurbineModel
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.parked import ParkedTurbine
from fowtio.analysis.turbine.tabulated import TabulatedTurbine
from fowtio.analysis.turbine.turbulence import in_turbulence, with_gradients, with_yaw_error
from fowtio.analysis.turbine_point import ControlledPoint, TurbinePoint
from fowtio.analysis.wind import turbulent_wind
from fowtio.cache import content_key, kept
from fowtio.errors import CaseError, ModelError, OperatingPointError, Problem
from fowtio.progress import log
from model.aero.performance import rotor_derivatives
from model.conventions import PLATFORM_DOFS, dof_unit
from model.describe import brief_repr
from model.drag.elements import steady_drag
from model.dynamics.dofs import reindex
from model.dynamics.excitation import Excitation
from model.dynamics.force import ConstantMatrices, widen
from model.dynamics.settings import Settings
from model.environment.current import Current, current_velocity
from model.environment.rotor_wind import ParkedSensitivity, RotorSensitivity
from model.environment.sea import SeaState
from model.environment.wind import WindState
from model.hydro.coefficients import EXCITATION_OFF, headings_cover
from model.loads.channels import (
    MOTION_CHANNELS,
    ROTOR_CHANNELS,
    LinearOutputs,
    linear_outputs,
    motion_from_channels,
)
from model.loads.rotating import RotatingLoads, rotating_loads
from model.loads.sections import with_extras
from model.rotor.closed_loop import RotorInWind
from model.rotor.response import ROTOR_SIGNALS, mounted_response, with_idle_dofs
from model.structure.channels import CYCLIC_ROWS, OTHER_BLADES, TurbineChannels
from model.structure.contributions import (
    constrained_dofs,
    constraint_contribution,
    hydrostatic_contribution,
    platform_contribution,
    turbine_contribution,
)
from model.structure.dampers import damper_contributions
from model.structure.frame import with_platform
from model.structure.interface import MatrixTurbine
from model.structure.matrices import nacelle_motion
from model.structure.turbine import TurbineMatrices, TurbineStructure, mounted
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
from model.system.response import Response

MAX_LINEARISATIONS = 8
KEPT_POINTS = 3  # between analyses; one with flexible blades in turbulence holds about 80 MB
_FLOATER = ("hydro", "drag", "mooring", "drift", "sum_forces", "drift_members")
# The turbine is linearised again until its position changes less. The equilibrium follows the last
# linearisation, so its own error is of second order.
_ANGLE_TOLERANCE = 0.005  # rad
_DEFLECTION_TOLERANCE = 0.005  # of the rotor radius; likewise the idling speed over the wind speed

Balance = Callable[[Sequence[System]], Sequence[tuple[System, MeanPosition]]]
"""Gives floaters their equilibria, and may add forces to their systems."""
_Balanced = tuple[TurbinePoint, System, MeanPosition]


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
    cyclic : LinearOutputs
        The cosine and sine parts of the root moments, unless the rotor is locked.
    other_blades : LinearOutputs
        The root moments of blades 2 and 3, if the rotor is locked.
    turbine_channels : TurbineChannels
        How loads on the turbine enter the section loads.
    structure : TurbineStructure
        With the yaw error.
    subtracted_parts : tuple of ConstantMatrices
        Parts of the linearised deck beside the turbine, subtracted from it.
    mounted_turbine : TurbinePoint
        The turbine as it was linearised, which another floater can take over.
    controlled : ControlledPoint or None
        Turbine with the deck's controller; None with speed and pitch as linearised.
    wind : WindState or None
        None in calm air and in steady wind.
    notes : tuple of str or Alert
        Assumptions of the turbine model.
    key : str or None
        Of all that the point was computed from, for `fowtio.cache`. A changed copy has none.
    """

    wind_speed: float
    operation: Operation
    turbine: TurbineMatrices
    rotor: RotorSensitivity | ParkedSensitivity | None
    system: System
    mean: MeanPosition
    outputs: LinearOutputs
    cyclic: LinearOutputs
    other_blades: LinearOutputs
    turbine_channels: TurbineChannels
    structure: TurbineStructure
    subtracted_parts: tuple[ConstantMatrices, ...]
    mounted_turbine: TurbinePoint
    controlled: ControlledPoint | None = None
    wind: WindState | None = None
    notes: tuple[str | Alert, ...] = ()
    key: str | None = field(default=None, init=False)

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

    def modes_with_drag(self, response: Response) -> Modes:
        """Return the natural modes with the linearised drag of a response."""
        drag = response.drag_damping
        key = self.key and content_key(self.key, drag)
        return kept("modes", key, lambda: natural_modes(self.system, self.mean, drag), 64)

    @cached_property
    def matrices(self) -> SystemMatrices:
        """Mass, damping and stiffness of the mechanical degrees of freedom."""
        if self.controlled is None:
            return system_matrices(self.system, self.mean)
        speed, pitch = (self.mean_offset[name] for name in ("rotor_speed", "blade_pitch"))
        rotor = rotor_derivatives(self.controlled.rotor.performance, self.wind_speed, speed, pitch)
        return system_matrices(self.system, self.mean, rotor.thrust_wind)

    @property
    def rotor_in_wind(self) -> RotorInWind:
        """The rotor of the closed-loop simulation, in the wind that the heeled turbine meets."""
        assert self.controlled is not None
        wind, system = self.controlled.in_wind, self.system
        if self.mounted_turbine.displaced or system.rotor is None:  # it is linearised at its heel
            return wind
        linearised = reindex(self.turbine.point, self.turbine.dofs, system.dofs)
        factor = system.rotor.nacelle.axial_wind(system.dofs, self.mean.offset - linearised)
        return replace(wind, speed=factor * wind.speed, wind_factor=factor * wind.wind_factor)

    def excitation(
        self, omega: np.ndarray, seas: Sequence[SeaState], headings: Sequence[float] | None = None
    ) -> Excitation:
        """Return the `input_spectra` of seas and of this wind at frequencies (n,) [rad/s]."""
        return self.system.linear_turbine.excitation(omega, seas, self.wind, headings)

    def rotating(self, response: Response) -> RotatingLoads | None:
        """Return what the rotation adds to the `outputs`; None for a locked rotor or matrices."""
        turbine = self.system.linear_turbine
        if not turbine.rotates:
            return None
        return rotating_loads(turbine, self.outputs, self.cyclic, response)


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
    check_headings(model, cases)
    points = dict(known or {})
    for case in cases:
        if case.operation not in points:
            points[case.operation] = _operating_point(model, case, settings)
    return tuple(points[case.operation] for case in cases)


def turbine_model(model: Model, operation: Operation) -> TurbineModel | None:
    """Return the turbine model that applies to an operating condition; see `Model.turbines`."""
    candidates: tuple[TurbineModel, ...] = (ParkedTurbine(), *model.turbines)
    speed, covering = operation.wind_speed, [t for t in candidates if t.covers(operation)]
    exact = (t for t in covering if any(abs(s - speed) < SAME_SPEED for s in t.wind_speeds))
    return next(exact, covering[-1]) if covering else None


def turbine_table(model: Model, operation: Operation) -> TabulatedTurbine | None:
    """Return the matrices that give the turbine, in open or closed loop; None without any."""
    turbine = turbine_model(model, operation)
    if isinstance(turbine, ControlledTurbine):
        return turbine.remainder
    return turbine if isinstance(turbine, TabulatedTurbine) else None


def is_aeroelastic(model: Model, operation: Operation) -> bool:
    """Return whether the turbine has blade elements, unlike linearisations and rotor tables."""
    turbine = turbine_model(model, operation)
    if isinstance(turbine, ControlledTurbine):
        return turbine.uses_blades(model)
    return isinstance(turbine, ParkedTurbine) and not model.equivalent_structure


def check_headings(model: Model, cases: Sequence[LoadCase]) -> None:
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
    with _in_load_case(case):
        return list(_points(models, case.operation, _turbine_point(models[0], case, settings)))


def variant_point(model: Model, reference: OperatingPoint) -> OperatingPoint:
    """Return the operating point of another floater under the linearised turbine of a reference."""
    operation, turbine = reference.operation, reference.mounted_turbine
    with _as_model_error(model, mooring=True):
        system = _system(model, operation, turbine)
        mean = equilibrium(system)
        (point,) = _with_channels([model], operation, reference.wind, [(turbine, system, mean)])
        if np.linalg.eigvals(mean.stiffness).real.min() <= 0:
            _ = point.modes  # decides on the static stability, but takes longer
    return point


def coupled_points(
    models: Sequence[Model], cases: Sequence[LoadCase], settings: Settings, balance: Balance
) -> list[OperatingPoint]:
    """Return the operating points of floaters, each in its own wind, in a common equilibrium."""
    keys = [(model, case.operation) for model, case in zip(models, cases, strict=True)]
    points, winds = {}, {}
    with _in_load_case(cases[0]):
        for key, case in dict(zip(keys, cases, strict=True)).items():
            model, operation = key
            point = _turbine_point(model, case, settings)
            winds[key] = turbulent_wind(operation, model.structure, model.options)
            points[key] = point if point.displaced else _mounted(*key, point, winds[key])
        found = _relinearised([(*key, points[key]) for key in keys], balance)
    return [
        next(_with_channels([model], operation, winds[model, operation], [each]))
        for (model, operation), each in zip(keys, found, strict=True)
    ]


def _turbine_point(model: Model, case: LoadCase, settings: Settings) -> TurbinePoint:
    if (turbine := turbine_model(model, case.operation)) is None:
        raise ModelError(
            f"{case_label(case)}: no linearisation at {case.wind_speed:g} m/s, nor below and above "
            "it; name its files in the study's table, or use a controller or a RotorTable"
        )
    key = _key(model, case.operation, settings, without=_FLOATER)
    return kept("turbine", key, lambda: turbine.at(model, case.operation, settings), 1)


def _key(
    model: Model, operation: Operation, settings: Settings, without: Sequence[str] = ()
) -> str | None:
    """Return the key of an aeroelastic turbine; other points take too little time."""
    if not is_aeroelastic(model, operation):
        return None
    names = (item.name for item in fields(Model) if item.name not in ("source", *without))
    return content_key([getattr(model, name) for name in names], operation, settings)


@contextmanager
def _in_load_case(case: LoadCase) -> Iterator[None]:
    """Name the load case if the turbine has no operating point."""
    try:
        yield
    except OperatingPointError as error:
        remedy = "Below cut-in and above cut-out, set Turbine to parked."
        raise ModelError(f"{case_label(case)}: {error}. {remedy}") from None


def _operating_point(model: Model, case: LoadCase, settings: Settings) -> OperatingPoint:
    log.info(f"operating point: {point_label(case.wind_speed, case.parked)}")
    key = _key(model, case.operation, settings)

    def compute() -> OperatingPoint:
        with _as_model_error(model):
            (found,) = design_points([model], case, settings)
            _ = found.modes  # checks the static stability
        object.__setattr__(found, "key", key)
        return found

    return kept("operating point", key, compute, KEPT_POINTS)


def _points(
    models: Sequence[Model], operation: Operation, point: TurbinePoint
) -> Iterator[OperatingPoint]:
    """Yield the operating points of models that all have the turbine of the first."""
    model = models[0]
    wind = turbulent_wind(operation, model.structure, model.options)
    with _as_model_error(model, mooring=True):
        if point.displaced is not None:
            found = [_relinearised([(each, operation, point)], _uncoupled)[0] for each in models]
        else:
            point = _mounted(model, operation, point, wind)
            systems = [_system(each, operation, point) for each in models]
            means = equilibria(systems) if len(systems) > 1 else [equilibrium(systems[0])]
            found = [(point, *each) for each in zip(systems, means, strict=True)]
    yield from _with_channels(models, operation, wind, found)


def _with_channels(
    models: Sequence[Model],
    operation: Operation,
    wind: WindState | None,
    found: Sequence[_Balanced],
) -> Iterator[OperatingPoint]:
    """Yield the operating points of floaters in equilibrium under the same turbine."""
    for model, (point, upright, mean) in zip(models, found, strict=True):
        system, turbine = in_mean_position(upright, mean), point.linear_turbine
        structure = turbine.structure
        outputs = linear_outputs(system, mean, turbine, model.reference_point)
        outputs = with_extras(outputs, system, mean, structure, model.options.extras)
        yield OperatingPoint(
            wind_speed=operation.wind_speed,
            operation=operation,
            turbine=system.turbine,
            rotor=system.turbine.sampling,
            system=system,
            mean=mean,
            outputs=outputs.select(
                [n for n in outputs.names if n not in CYCLIC_ROWS + OTHER_BLADES]
            ),
            other_blades=outputs.select([name for name in OTHER_BLADES if name in outputs.names]),
            cyclic=outputs.select([name for name in CYCLIC_ROWS if name in outputs.names]),
            turbine_channels=turbine.channels,
            structure=structure,
            subtracted_parts=point.subtracted_parts,
            mounted_turbine=point,
            controlled=point.controlled,
            wind=wind,
            notes=point.notes,
        )


def _relinearised(
    turbines: Sequence[tuple[Model, Operation, TurbinePoint]], balance: Balance
) -> list[_Balanced]:
    """Linearise turbines about their equilibrium by Newton's method; ModelError if it diverges."""
    models, operations, first = zip(*turbines, strict=True)
    points = list(first)
    for count in range(MAX_LINEARISATIONS):
        systems = list(map(_system, models, operations, points))
        found = [(point, *each) for point, each in zip(points, balance(systems), strict=True)]
        moving = [k for k, point in enumerate(points) if point.displaced is not None]
        changes = {k: _change(models[k], operations[k], found[k]) for k in moving}
        if not moving or (count and max(changes.values())[0] < 1):
            return found
        for k in moving:
            _, system, mean = found[k]
            position = dict(zip(system.dofs, mean.offset.tolist(), strict=True))
            points[k] = points[k].displaced(position)
    k = max(moving, key=changes.__getitem__)
    _, worst, change = changes[k]
    raise ModelError(
        f"{point_label(operations[k].wind_speed, operations[k].parked)}: "
        f"the mean state of the turbine does not converge: {worst} still changes by "
        f"{change:.3g} {dof_unit(worst)} after {MAX_LINEARISATIONS} linearisations. Check "
        "the centres of mass and buoyancy, the stiffness of the turbine, and the blade pitch and "
        "yaw error of an idling rotor"
    )


def _change(model: Model, operation: Operation, found: _Balanced) -> tuple[float, str, float]:
    """Return the largest change since the linearisation over its tolerance, its DOF and size."""
    (point, system, mean), radius = found, model.rotor.diameter / 2
    position, turbine = dict(zip(system.dofs, mean.offset.tolist(), strict=True)), point.matrices
    change = {
        dof: abs(position.get(dof, x) - x)
        for dof, x in zip(turbine.dofs, turbine.point, strict=True)
    }
    limits = {
        dof: _ANGLE_TOLERANCE if dof_unit(dof) == "rad" else _DEFLECTION_TOLERANCE * radius
        for dof in turbine.dofs[2:]
        if dof not in ROTOR_SIGNALS[1:]
    }
    limits["rotor_speed"] = _DEFLECTION_TOLERANCE * operation.wind_speed / radius + 1e-9
    return max((change.get(d, 0.0) / limit, d, change.get(d, 0.0)) for d, limit in limits.items())


def _uncoupled(systems: Sequence[System]) -> list[tuple[System, MeanPosition]]:
    return [(system, equilibrium(system)) for system in systems]


def _mounted(
    model: Model, operation: Operation, point: TurbinePoint, wind: WindState | None
) -> TurbinePoint:
    """Return upright matrices in the platform's frame, with their sampling of the wind."""
    structure = model.yawed(operation.parked.yaw_error if operation.parked else 0.0)
    controlled = point.controlled
    turbine, heading = point.matrices, operation.wind_heading
    if operation.parked is None and operation.wind_speed > 0:
        point = in_turbulence(model, point, wind)
        turbine = with_yaw_error(point.matrices, operation.yaw_error)
        heading -= operation.yaw_error
    frame = structure.frame(heading)
    if operation.wind_speed > 0:
        turbine, rotor = with_gradients(turbine, structure, operation.wind_speed)
        if controlled is not None and isinstance(rotor, RotorSensitivity):
            rotor = replace(rotor, speed_std=controlled.speed_std)
        turbine = replace(turbine, sampling=rotor)
    if controlled is not None:
        controlled = replace(controlled, response=mounted_response(controlled.response, frame))
    turbine = mounted(turbine, frame)
    sections = model.options.extras.tower_sections
    whole = MatrixTurbine(turbine, structure, sections, tower=not model.equivalent_structure)
    return replace(point, matrices=turbine, mounted=whole, controlled=controlled)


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


def _system(model: Model, operation: Operation, point: TurbinePoint) -> System:
    """Assemble the equations of motion with a mounted turbine."""
    structure, turbine = point.linear_turbine.structure, point.matrices
    angles = point.linear_turbine.heel
    if model.closed_loop:  # the same channels in all load cases
        idle = [name for name in ROTOR_SIGNALS if name not in turbine.dofs]
        turbine = with_idle_dofs(turbine, idle, np.zeros(len(idle)))
    moving = tuple(damper_contributions(model.dampers, structure, turbine.frame.heading))
    dampers = [damper.matrices for damper in moving]
    parts = [
        turbine_contribution(turbine),
        platform_contribution(
            model.platform, model.gravity, "PtfmMass, PtfmCM, inertias, ballast", angles
        ),
        hydrostatic_contribution(model.hydro, "hydrodynamic coefficients and volume"),
        *([model.additional] if model.additional else []),
        *dampers,
    ]
    profile, current, mooring = operation.current or model.current, None, model.mooring
    if profile is not None:
        profile = replace(profile, depth=model.depth)
        current = current_velocity(profile, model.drag.position[:, 2])
        if mooring and mooring.dynamics and mooring.dynamics.in_waves:
            mooring = replace(mooring, current=profile)
        force = steady_drag(model.drag, current)
        parts.append(
            ConstantMatrices(
                "steady current", PLATFORM_DOFS, force=force, source="drag members in still water"
            )
        )
    dofs = _free_dofs(model, operation, turbine, dampers)
    structural = [dof for dof in dofs if dof not in ROTOR_SIGNALS]
    if constrained := constrained_dofs(structural, model.reference_point, model.locked_offset):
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
        user_forces=model.forces,
    )
    values = {dof: model.locked_offset[PLATFORM_DOFS.index(dof)] for dof in constrained}
    system = replace(
        system,
        surface_drag=model.surface_drag,
        constrained=values,
        dampers=moving,
        linear_turbine=point.linear_turbine,
    )
    return system if profile is None else _with_surface_current(system, profile, model.doppler)


def _free_dofs(
    model: Model, operation: Operation, turbine: TurbineMatrices, dampers: list[ConstantMatrices]
) -> list[str]:
    excluded = set(ROTOR_SIGNALS)
    if isinstance(turbine_model(model, operation), ControlledTurbine):  # a rotor table is rigid
        excluded |= set(model.structure.rotor_dofs) - set(turbine.dofs)
    return [
        *(d for d in (turbine.dofs if model.dofs == ALL_DOFS else model.dofs) if d not in excluded),
        *(d for damper in dampers for d in damper.dofs if d.startswith("damper")),
        *(d for d in ROTOR_SIGNALS if d in turbine.dofs),
    ]


def _with_surface_current(system: System, profile: Current, doppler: bool) -> System:
    """Apply the current at still water to the drag above it and, if asked, to the waves."""
    velocity, hydro = tuple(current_velocity(profile, 0.0).tolist()), system.hydro
    shift, surface = velocity[:2] if doppler else (), system.surface_drag
    if shift and hydro.members is not None:
        hydro = replace(hydro, members=replace(hydro.members, doppler=shift))
    surface = surface and replace(surface, current=velocity, doppler=shift)
    return replace(system, hydro=hydro, surface_drag=surface, doppler=shift)
