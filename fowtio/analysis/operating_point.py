"""The model in an operating condition: equations, mean position, natural modes and channels."""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, fields, replace

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.equations import equations_of_motion, hydro_loads
from fowtio.analysis.load_case import LoadCase, Operation, case_label, parked_label, point_label
from fowtio.analysis.mean_position import Balance, Equilibrium, relinearised, uncoupled
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.selection import is_aeroelastic, mounted_on_floater, turbine_model
from fowtio.analysis.turbine_point import ControlledPoint, TurbinePoint
from fowtio.analysis.wind import turbulent_wind
from fowtio.cache import content_key, memory_cached
from fowtio.errors import CaseError, ModelError, OperatingPointError, Problem
from fowtio.progress import log
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.rotor_wind import ParkedSensitivity, RotorSensitivity
from fowtio_model.environment.sea import SeaState
from fowtio_model.environment.wind import WindState
from fowtio_model.hydro.coefficients import EXCITATION_OFF, headings_cover
from fowtio_model.loads.channels import (
    MOTION_CHANNELS,
    ROTOR_CHANNELS,
    LinearOutputs,
    join_outputs,
    linear_outputs,
    motion_from_channels,
)
from fowtio_model.loads.members import MemberLoads
from fowtio_model.loads.rotating import RotatingLoads, rotating_loads
from fowtio_model.loads.sections import with_extras
from fowtio_model.reuse import cached_property
from fowtio_model.system.assemble import (
    MeanPosition,
    Modes,
    System,
    equilibrium,
    in_mean_position,
    natural_modes,
)
from fowtio_model.system.closed_loop import RotorSimulation
from fowtio_model.system.designs import equilibria
from fowtio_model.system.matrices import SystemMatrices, system_matrices
from fowtio_model.system.response import Response
from fowtio_model.turbine.aero.performance import rotor_derivatives
from fowtio_model.turbine.control.closed_loop import RotorInWind
from fowtio_model.turbine.control.response import ROTOR_SIGNALS
from fowtio_model.turbine.structure.channels import CYCLIC_ROWS, OTHER_BLADES, TurbineChannels
from fowtio_model.turbine.structure.matrices import nacelle_motion
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure

CACHED_POINTS = 3  # between analyses; one with flexible blades in turbulence holds about 80 MB
_FLOATER = (
    "hull",
    "base_modes",
    "hydro",
    "drag",
    "mooring",
    "drift",
    "sum_forces",
    "drift_members",
)


@dataclass(frozen=True, eq=False, kw_only=True)
class OperatingPoint:
    """The model in one operating condition.

    Attributes
    ----------
    wind_speed : float
        Mean wind speed at hub height [m/s].
    operation : Operation
        Wind, current and state of the rotor.
    wind_sampling : RotorSensitivity or None
        How the rotor samples the wind; None without wind.
    outputs : LinearOutputs
        Standard channels.
    cyclic : LinearOutputs
        The cosine and sine parts of the blade channels, unless the rotor is locked.
    other_blades : LinearOutputs
        The channels of blades 2 and 3, if the rotor is locked.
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
        Hash of all that the point was computed from, for `fowtio.cache`. A changed copy has none.
    """

    wind_speed: float
    operation: Operation
    turbine: TurbineMatrices
    wind_sampling: RotorSensitivity | ParkedSensitivity | None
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
    def conditions(self) -> str:
        """The wind for a sentence, such as "in a wind of 42 m/s (idling)"."""
        if not self.wind_speed:
            return "in calm air"
        parked = self.operation.parked
        return f"in a wind of {self.wind_speed:.4g} m/s" + (
            f" ({parked_label(parked)})" if parked else ""
        )

    @property
    def mean_offset(self) -> dict[str, float]:
        """The equilibrium by degree of freedom, with the translations of the reference point."""
        offset = dict(zip(self.system.dofs, self.mean.offset.tolist(), strict=True))
        means = dict(zip(self.outputs.names, self.outputs.mean.tolist(), strict=True))
        of_channels = (dof for dof in (*PLATFORM_DOFS, "rotor_thrust") if dof in offset)
        return offset | {dof: means[MOTION_CHANNELS[dof][0]] for dof in of_channels}

    def hub_displacement(self, structure: TurbineStructure, names: Sequence[str]) -> np.ndarray:
        """Return the downwind displacement of the hub per unit of each of the named channels."""
        hub = nacelle_motion(structure, self.turbine.frame, self.system.dofs, structure.rotor.apex)
        per_dof = hub[0] @ self.system.of_turbine
        return per_dof @ motion_from_channels(self.outputs, self.system.dofs, names)

    def limits(self, names: Sequence[str]) -> np.ndarray:
        """Return the limits (2, channels) that the controller sets; infinite where it has none."""
        known = {}
        if self.controlled is not None:
            known = dict(
                zip(ROTOR_CHANNELS, self.controlled.rotor_and_controller.limits.T, strict=True)
            )
        return np.transpose([known.get(name, (-np.inf, np.inf)) for name in names])

    @cached_property
    def static_gains(self) -> np.ndarray:
        """The change of the channels in equilibrium (channels, signals) per `ROTOR_SIGNALS`.

        With a controller, these signals, such as rotor speed and thrust, are among the DOFs.
        """
        is_signal = np.isin(self.system.dofs, ROTOR_SIGNALS)
        stiffness = self.mean.stiffness[~is_signal]
        # The structural DOFs x balance the signals s: K_xx x = -K_xs s.
        deflection, *_ = np.linalg.lstsq(stiffness[:, ~is_signal], -stiffness[:, is_signal])
        position = self.outputs.position
        return position[:, is_signal] + position[:, ~is_signal] @ deflection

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
        return memory_cached("modes", key, lambda: natural_modes(self.system, self.mean, drag), 64)

    @cached_property
    def matrices(self) -> SystemMatrices:
        """Mass, damping and stiffness of the mechanical degrees of freedom."""
        if self.controlled is None:
            return system_matrices(self.system, self.mean)
        speed, pitch = (self.mean_offset[name] for name in ("rotor_speed", "blade_pitch"))
        rotor = rotor_derivatives(
            self.controlled.rotor_and_controller.performance, self.wind_speed, speed, pitch
        )
        return system_matrices(self.system, self.mean, rotor.thrust_wind)

    @property
    def rotor_in_wind(self) -> RotorInWind:
        """The rotor of the closed-loop simulation, in the wind that the heeled turbine meets."""
        assert self.controlled is not None
        wind = self.controlled.in_wind
        system = self.system
        # A turbine that can be displaced is linearised at its heel, so its wind is already correct.
        if self.mounted_turbine.linearise_at or system.rotor_response is None:
            return wind
        linearised_at = reindex(self.turbine.point, self.turbine.dofs, system.dofs)
        # The platform pitch adds to the shaft tilt, which changes the wind along the shaft.
        factor = system.rotor_response.nacelle.axial_wind(
            system.dofs, self.mean.offset - linearised_at
        )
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


def solve_operating_points(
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
    check_cases(model, cases)
    points = dict(known or {})
    for case in cases:
        if case.operation not in points:
            points[case.operation] = _operating_point(model, case, settings)
    return tuple(points[case.operation] for case in cases)


def check_cases(model: Model, cases: Sequence[LoadCase]) -> None:
    """Raise the errors of `solve_operating_points` that are known without any computation."""
    check_headings(model, cases)
    for case in cases:
        if case.shutdown:
            raise ModelError(f"{case_label(case)} is a transient; give it to fowtio loads")


def check_headings(model: Model, cases: Sequence[LoadCase]) -> None:
    """Raise CaseError if the wave excitation is missing or does not cover a wave heading."""
    hydro = model.hydro
    path = model.source.study.path if model.source else None
    assert hydro.heading is not None  # ensured by Model
    seas = [(case, sea) for case in cases for sea in case.seas if sea.kind != "still"]
    needs_excitation = hydro.members is None and EXCITATION_OFF not in hydro.notes
    if seas and needs_excitation and not np.asarray(hydro.excitation).any():
        cause = model.source.excitation_error if model.source else "is the .3 file missing?"
        text = f"the hydrodynamic coefficients hold no excitation: {cause}"
        raise CaseError([Problem(text, path)])

    low, high = np.degrees(hydro.completed_excitation[0][[0, -1]])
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
    """Return the operating point of each model in a load case, without computing its modes.

    The models differ in their floaters only; all take the turbine of the first.
    """
    operation = case.operation
    with _in_load_case(case):
        turbine = _turbine_point(models[0], case, settings)
        with _as_model_error(models[0], mooring=True):
            states = _equilibria(models, operation, turbine)
    return [
        _with_channels(model, operation, state) for model, state in zip(models, states, strict=True)
    ]


def variant_point(model: Model, reference: OperatingPoint, operation: Operation) -> OperatingPoint:
    """Return the operating point of a changed floater, reusing the turbine of a `reference`.

    The turbine is not linearised again at the new heel, which makes this fast but approximate.
    The `operation` may differ from that of the reference in its current only.
    """
    turbine = reference.mounted_turbine
    with _as_model_error(model, mooring=True):
        system = equations_of_motion(model, operation, turbine)
        mean = equilibrium(system)
        point = _with_channels(model, operation, Equilibrium(turbine, system, mean))
        if np.linalg.eigvals(mean.stiffness).real.min() <= 0:
            _ = point.modes  # the slower, decisive test: raises if statically unstable
    return point


def coupled_points(
    models: Sequence[Model], cases: Sequence[LoadCase], settings: Settings, balance: Balance
) -> list[OperatingPoint]:
    """Return the operating points of floaters, each in its own wind, in a common equilibrium.

    Each model has one of the `cases`. `balance` solves the static equilibrium of all floaters.
    """
    keys = [(model, case.operation) for model, case in zip(models, cases, strict=True)]
    distinct_cases = dict(zip(keys, cases, strict=True))
    turbines = {}  # equal floaters in equal winds start from one turbine
    with _in_load_case(cases[0]):
        for (model, operation), case in distinct_cases.items():
            turbine = _turbine_point(model, case, settings)
            if turbine.linearise_at is None:  # constant matrices, still in the turbine's own frame
                turbine = mounted_on_floater(model, operation, turbine)
            turbines[model, operation] = turbine
        starts = [(model, operation, turbines[model, operation]) for model, operation in keys]
        states = relinearised(starts, balance)
    return [
        _with_channels(model, operation, state)
        for (model, operation), state in zip(keys, states, strict=True)
    ]


def _turbine_point(model: Model, case: LoadCase, settings: Settings) -> TurbinePoint:
    """Return the turbine at zero heel; raise ModelError if no turbine model covers the case."""
    if (turbine := turbine_model(model, case.operation)) is None:
        if model.source and model.source.obstacles:  # why the files gave no operating turbine
            raise ModelError(f"{case_label(case)}: {model.source.obstacles}")
        raise ModelError(
            f"{case_label(case)}: no linearisation at {case.wind_speed:g} m/s, nor below and above "
            "it; name its files in the study's table, or use a controller or a RotorTable"
        )
    # The upright turbine does not depend on the floater, so variants of the floater share it.
    key = _key(model, case.operation, settings, without=_FLOATER)
    return memory_cached(
        "turbine", key, lambda: turbine.at(model, case.operation, settings), count=1
    )


def _key(
    model: Model,
    operation: Operation,
    settings: Settings,
    without: Sequence[str] = (),
    labelled: bool = True,
) -> str | None:
    """Return a cache key of the arguments, ignoring the fields of the model named in `without`.

    It is None unless the turbine is aeroelastic, because other points are too fast to need a cache.
    """
    if not is_aeroelastic(model, operation):
        return None
    without = (*without, "source", "designed_hull")  # no result depends on these two
    values = [getattr(model, item.name) for item in fields(Model) if item.name not in without]
    return content_key(values, operation, settings, labelled=labelled)


@contextmanager
def _in_load_case(case: LoadCase) -> Iterator[None]:
    """Name the load case if the turbine has no operating point."""
    try:
        yield
    except OperatingPointError as error:
        remedy = (
            "Below cut-in and above cut-out, set Turbine to parked in table LOAD CASES"
            " (parked=fowtio.Parked() in Python). A constant generator torque (VS_RtTq) also stops"
            " the rotor in too little wind."
        )
        raise ModelError(f"{case_label(case)}: {error}. {remedy}") from None


def _operating_point(model: Model, case: LoadCase, settings: Settings) -> OperatingPoint:
    """Return the statically stable operating point of a load case, from the cache if possible."""
    log.info(f"operating point: {point_label(case.wind_speed, case.parked)}")
    key = _key(model, case.operation, settings)

    def compute() -> OperatingPoint:
        with _as_model_error(model):
            (point,) = design_points([model], case, settings)
            _ = point.modes  # checks the static stability
        numbers_key = _key(model, case.operation, settings, labelled=False)
        object.__setattr__(point, "key", numbers_key)  # the dataclass is frozen
        return point

    return memory_cached("operating point", key, compute, CACHED_POINTS)


def _equilibria(
    models: Sequence[Model], operation: Operation, turbine: TurbinePoint
) -> list[Equilibrium]:
    """Return the static equilibria of floaters that carry the same `turbine`, one per model."""
    if turbine.linearise_at is not None:
        # Each floater has its own heel, and so its own linearisation.
        return [relinearised([(model, operation, turbine)], uncoupled)[0] for model in models]
    # Constant matrices are mounted once, and all floaters are solved together.
    turbine = mounted_on_floater(models[0], operation, turbine)
    systems = [equations_of_motion(model, operation, turbine) for model in models]
    means = equilibria(systems) if len(systems) > 1 else [equilibrium(systems[0])]
    return [Equilibrium(turbine, system, mean) for system, mean in zip(systems, means, strict=True)]


def _with_channels(model: Model, operation: Operation, state: Equilibrium) -> OperatingPoint:
    """Return the operating point of a floater in equilibrium, with all its output channels."""
    turbine_point = state.turbine
    mean = state.mean
    system = in_mean_position(state.system, mean)
    turbine = system.linear_turbine

    outputs = linear_outputs(system, mean, turbine, model.reference_point)
    if model.hull and model.hull.outputs:
        members = MemberLoads(system, mean, model.hull.outputs, model.options.drag_model)
        outputs = join_outputs([outputs, members.outputs()])
    if model.options.extras.hydro_loads:
        outputs = join_outputs([outputs, hydro_loads(model, system, mean).outputs()])
    outputs = with_extras(outputs, system, mean, turbine.structure, model.options.extras)

    controlled = turbine_point.controlled
    # The rotor response of the system also includes the modes of an elastic hull.
    if controlled is not None and system.rotor_response is not None:
        controlled = replace(controlled, response=system.rotor_response)
    # The cosine and sine parts of the blade loads, and the other blades' loads, are kept apart.
    standard_names = [name for name in outputs.names if name not in CYCLIC_ROWS + OTHER_BLADES]
    return OperatingPoint(
        wind_speed=operation.wind_speed,
        operation=operation,
        turbine=system.turbine,
        wind_sampling=system.turbine.sampling,
        system=system,
        mean=mean,
        outputs=outputs.select(standard_names),
        other_blades=outputs.select([name for name in OTHER_BLADES if name in outputs.names]),
        cyclic=outputs.select([name for name in CYCLIC_ROWS if name in outputs.names]),
        turbine_channels=turbine.channels,
        structure=turbine.structure,
        subtracted_parts=turbine_point.subtracted_parts,
        mounted_turbine=turbine_point,
        controlled=controlled,
        wind=turbulent_wind(operation, model.structure, model.options),
        notes=turbine_point.notes,
    )


@contextmanager
def _as_model_error(model: Model, *, mooring: bool = False) -> Iterator[None]:
    """Turn a ValueError into a ModelError that names the deck, or with `mooring` its moorings.

    No file is named if the model differs from its files.
    """
    try:
        yield
    except ValueError as error:
        if model.source is None or model.physical_changes:
            raise ModelError(str(error)) from error  # the traceback may end in the user's code
        study = model.source.study
        mooring_path = model.source.mooring_path if mooring else None
        path = mooring_path or study.deck or study.path
        raise ModelError(f"{path}: {error}") from None
