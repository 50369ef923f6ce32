"""The floating turbine assembled at its operating points: deck, coefficients, mean offsets, natural
modes.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.member_qtf import drift_of_members
from fowtio.analysis.moorings import with_line_dynamics
from fowtio.analysis.turbine.blade_root import blade_root_channel
from fowtio.analysis.turbine.controlled import (
    ClosedLoopRotor,
    ControlledTurbine,
    controlled_turbines,
    deck_rotor,
)
from fowtio.analysis.turbine.matrices import (
    turbine_at_speed,
    turbine_in_gusts,
    with_deck_tower,
    with_gradients,
)
from fowtio.analysis.turbine.structural_control import damper_contributions
from fowtio.analysis.wind import deck_wind, mean_turbulence
from fowtio.checks import check_input, model_alerts
from fowtio.deck.deck import Deck, read_deck
from fowtio.deck.hydro import deck_hydro
from fowtio.deck.morison_elements import drag_members
from fowtio.deck.qtf import NoSecondOrderFile, deck_drift, deck_sum_forces, with_surface_drag
from fowtio.errors import CaseError, ModelError, OperatingPointError, Problem
from fowtio.progress import accepts_progress, log
from fowtio.report.quantities import point_label
from fowtio.study.case import ALL_DOFS, Options, Study
from fowtio.study.load_cases import SAME_SPEED, LoadCase, Operation
from model.aero.parked import yawed
from model.describe import brief_repr
from model.drag.elements import DragMembers, steady_drag
from model.environment.current import Current, current_velocity
from model.environment.rotor_wind import RotorSensitivity
from model.environment.sea import SeaState
from model.frequencies import frequency_grid
from model.hydro.coefficients import HydroCoefficients, headings_cover, refined
from model.hydro.qtf import QTF
from model.loads.channels import LinearOutputs, join_outputs, linear_outputs
from model.loads.sections import with_extras
from model.rotor.blade_root import BladeRoot
from model.rotor.linear_controller import ROTOR_AZIMUTH
from model.rotor.response import ROTOR_DOFS, turned_response, with_idle_dofs
from model.structure.contributions import (
    Contribution,
    additional_contribution,
    contribution,
    hydrostatic_contribution,
    platform_contribution,
    turbine_contribution,
)
from model.structure.tower import TOWER_MODES
from model.structure.turbine import TurbineMatrices, turned_turbine
from model.system.assemble import (
    MeanPosition,
    Modes,
    System,
    assemble,
    equilibrium,
    in_mean_position,
    natural_modes,
)

_SLOW = 0.1  # rad/s, below which spectra of the wind change slowly
_STIFF = 1.0  # rad/s, natural frequency of motions held by tendons, which drag damps little


@dataclass(frozen=True, eq=False, kw_only=True)
class OperatingPoint:
    """The model at one wind speed.

    Attributes
    ----------
    wind_speed : float
        [m/s]
    operation : Operation
        What its states share.
    rotor : RotorSensitivity or None
        How the rotor samples the wind; None without wind.
    outputs : LinearOutputs
        Standard channels.
    blade_channel : LinearOutputs or None
        Flapwise moment at a blade's root.
    blade_root : BladeRoot or None
        That moment, with the weight and gusts that only this blade feels.
    subtracted_parts : tuple of Contribution
        Parts of the linearised deck beside the turbine, subtracted from it.
    controlled : ControlledTurbine or None
        Turbine with the deck's controller; None with speed and pitch as linearised.
    """

    wind_speed: float
    operation: Operation
    turbine: TurbineMatrices
    rotor: RotorSensitivity | None
    system: System
    mean: MeanPosition
    modes: Modes
    outputs: LinearOutputs
    blade_channel: LinearOutputs | None
    blade_root: BladeRoot | None
    subtracted_parts: tuple[Contribution, ...]
    controlled: ControlledTurbine | None = None

    __repr__ = brief_repr

    @property
    def label(self) -> str:
        """Wind speed, and how a turbine at rest stands in it."""
        return point_label(self.wind_speed, self.operation.parked)

    @cached_property
    def all_outputs(self) -> LinearOutputs:
        """The standard channels, and the moment at a blade's root where it is known."""
        if self.blade_channel is None:
            return self.outputs
        return join_outputs([self.blade_channel, self.outputs]).select(
            [*self.outputs.names, *self.blade_channel.names]
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class Assembly:
    """A study read and assembled: deck, coefficients, states, the operating points they need, the
    frequency grid omega (n) [rad/s], second-order wave forces at difference and at sum frequencies
    (None without), and notes on what was assumed.
    """

    case: Study
    deck: Deck
    hydro: HydroCoefficients
    states: tuple[LoadCase, ...]
    points: tuple[OperatingPoint, ...]
    omega: np.ndarray
    drift: QTF | None
    sum_forces: QTF | None
    notes: tuple[str, ...]

    __repr__ = brief_repr

    def _repr_html_(self) -> str:
        """Return the natural periods as HTML, for notebooks."""
        from fowtio.results.tables import natural_periods

        return natural_periods(self)._repr_html_()

    @cached_property
    def alerts(self) -> tuple[Alert, ...]:
        """What is wrong, doubtful or left out in the study, errors first."""
        return model_alerts(self)

    @cached_property
    def rotors(self) -> tuple[ClosedLoopRotor | None, ...]:
        """Rotor with its controller on the moving floater at each operating point, None without."""
        from fowtio.analysis.analyse import simulated_rotors

        return simulated_rotors(self)

    @cached_property
    def _by_operation(self) -> dict[Operation, OperatingPoint]:
        return {point.operation: point for point in self.points}

    def at(self, wind_speed: float) -> OperatingPoint:
        """Return the operating point of a wind speed [m/s]; raise ModelError when the study has
        none.
        """
        for point in self.points:
            if abs(point.wind_speed - wind_speed) < SAME_SPEED:
                return point
        raise ModelError(
            f"no operating point at {wind_speed:g} m/s; there are"
            f" {[p.wind_speed for p in self.points]}"
        )

    def at_state(self, state: LoadCase) -> OperatingPoint:
        """Return the operating point of a state, if need be in another turbulence; raise ModelError
        when there is none.
        """
        wanted = state.operation
        if wanted in self._by_operation:
            return self._by_operation[wanted]
        near = [
            p
            for p in self.points
            if abs(p.wind_speed - state.wind_speed) < SAME_SPEED
            and p.operation._replace(wind_speed=0, turbulence=None)
            == wanted._replace(wind_speed=0, turbulence=None)
        ]
        if not near:
            return self.at(state.wind_speed)
        return next((p for p in near if p.operation.turbulence == wanted.turbulence), near[0])


@accepts_progress
def build(
    case: Study,
    *,
    speeds: Sequence[float] | None = None,
    states: Sequence[LoadCase] | None = None,
    controlled: bool = True,
) -> Assembly:
    """Return the assembled model of a study at the operating points that its states need.

    Parameters
    ----------
    speeds : sequence of float, optional
        Wind speeds [m/s] in place of those of the states. The wind is steady where no state in
        operation has this speed.
    states : sequence of LoadCase, optional
        In place of those of the study.
    controlled : bool
        False leaves the deck's controller out.

    Raises
    ------
    FormatError, CaseError or ModelError
    """
    log.info("reading the deck")
    case = case if states is None else replace(case, states=tuple(states))
    deck, moored = with_line_dynamics(read_deck(case.deck), case.options.line_dynamics)
    own = controlled and _has_controller(case, deck)
    hydro, states, notes = _waves(case, deck, deck_hydro(deck, case.hydro), own)
    notes += moored
    floater = _floater(deck, hydro)
    dofs = deck.elastodyn.dofs if case.dofs is None else case.dofs
    runs = [s.wind_speed for s in states if s.parked is None] if speeds is None else speeds
    own &= max(runs, default=0.0) > 0
    operations = _operations(states, speeds, own or case.thrust_table is not None)
    with_blades = own or all(operation.parked for operation in operations)
    with _naming_states(states):
        at_work = _controlled(case, deck, operations, states, dofs) if own else {}
    turbines = [ours.turbine for ours in at_work.values()]
    rotor_dofs = tuple(d for d in ROTOR_DOFS if turbines and d in turbines[0].dofs)
    points = []
    for operation in operations:
        speed, parked = operation.wind_speed, operation.parked
        ours = at_work.get(operation)
        log.info(f"operating point at {speed:g} m/s" if speed else "parked operating point")
        with _naming_states(states):
            turbine, subtracted_parts, more = _turbine(
                case, deck, dofs, operation, ours, rotor_dofs
            )
        notes += more
        if case.thrust_table is not None and speeds is None and parked is None:
            near = [s for s in states if s.operation == operation]
            turbine, more = turbine_in_gusts(case, deck, turbine, near, speed)
            notes += more
        kept = _kept_dofs(case, turbine, dofs, speed == 0 or parked is not None)
        kept = (*kept, *floater.damper_dofs, *rotor_dofs)
        afloat = floater
        if operation.current is not None:
            afloat = _with_current(floater, operation.current, "the state's Current")
        points.append(
            _operating_point(
                operation, turbine, subtracted_parts, kept, afloat, case.options, ours, with_blades
            )
        )
    drift, sum_forces, more = _second_order_forces(case, deck, hydro, points[0], states)
    notes += more
    return Assembly(
        case=case,
        deck=deck,
        hydro=hydro,
        states=tuple(states),
        points=tuple(points),
        omega=_omega(case, states, points),
        drift=drift,
        sum_forces=sum_forces,
        notes=tuple(dict.fromkeys(notes)),
    )


@contextmanager
def _naming_states(states: Sequence[LoadCase]) -> Iterator[None]:
    """Name the first state whose wind has no operating point in the error."""
    try:
        yield
    except OperatingPointError as error:
        for s in states:
            if s.parked is None and abs(s.wind_speed - error.wind_speed) < SAME_SPEED:
                where = f"line {s.line}, state {s.name!r}" if s.line else f"state {s.name!r}"
                remedy = "Below cut-in and above cut-out, set Turbine to parked."
                raise ModelError(f"{where}: {error}. {remedy}") from None
        raise


def _second_order_forces(
    case: Study,
    deck: Deck,
    hydro: HydroCoefficients,
    point: OperatingPoint,
    states: Sequence[LoadCase],
) -> tuple[QTF | None, QTF | None, list[str | Alert]]:
    """Return the wave forces at difference and at sum frequencies, and notes.

    A deck often travels without the files of these forces, which are large.
    """
    source, wanted = case.drift_file, case.options.wave_drift
    use = "full" if wanted == "members" else wanted
    notes: list[str | Alert] = []
    drift, missing = _from_file(deck_drift, deck, source, use)
    sum_forces, no_sums = _from_file(deck_sum_forces, deck, source, use)
    if wanted == "members" or missing:
        drift = drift_of_members(deck, hydro, point, states, drift)
    if wanted == "members" and drift is None:
        notes.append("no second-order wave forces: the deck's members do not make up the hull")
    for file, instead in ((missing, drift), (no_sums, None)):
        if file:
            how = "left out" if instead is None else "estimated from the members of the hull"
            text = f"The deck's second-order wave forces are {how}: there is no {file}."
            remedy = "Add the file, or set WaveDrift to none."
            notes.append(
                Alert(severity=WARNING, code="second_order_file", message=text, remedy=remedy)
            )
    if wanted not in ("none", "mean") and case.options.drag_model == "third_order":
        drift = with_surface_drag(drift, deck, case.options.surface_drag)
    notes += [f"second-order wave forces of {f.source}" for f in (drift, sum_forces) if f]
    if wanted == "none":
        notes.append("second-order wave forces are left out (WaveDrift none)")
    return drift, sum_forces, notes


def _from_file(
    read: Callable[..., QTF | None], deck: Deck, source: Path | None, use: str
) -> tuple[QTF | None, str]:
    """Return the second-order forces of a file, and the name of the file where it is missing."""
    try:
        return read(deck, source, use), ""
    except NoSecondOrderFile as error:
        return None, error.expected.removeprefix("a ")


def _turbine(
    case: Study,
    deck: Deck,
    dofs: Sequence[str],
    operation: Operation,
    ours: ControlledTurbine | None,
    rotor_dofs: Sequence[str],
) -> tuple[TurbineMatrices, tuple[Contribution, ...], list[str]]:
    """Return the turbine of an operation, what was subtracted from its linearisation, and notes.

    rotor_dofs are those of the turbines with a controller in the same study.
    """
    if ours is not None:
        return ours.turbine, (), [ours.note]
    turbine, subtracted_parts, notes = turbine_at_speed(
        case, deck, None if dofs == ALL_DOFS else dofs, operation
    )
    if rotor_dofs:
        turbine = with_idle_dofs(turbine, rotor_dofs, np.zeros(len(rotor_dofs)))
    return turbine, subtracted_parts, notes


def _kept_dofs(
    case: Study, turbine: TurbineMatrices, dofs: Sequence[str], parked: bool
) -> tuple[str, ...]:
    """Return the degrees of freedom of platform and turbine; a parked rotor does not turn."""
    held = {*ROTOR_DOFS, *([ROTOR_AZIMUTH] if case.rotor is not None and parked else [])}
    return tuple(d for d in (turbine.dofs if dofs == ALL_DOFS else dofs) if d not in held)


def _operations(
    states: Sequence[LoadCase], speeds: Sequence[float] | None, by_turbulence: bool
) -> list[Operation]:
    """Return the operations that need a point each, by wind speed.

    Turbulence changes the operating point of a rotor with its controller or with a thrust table,
    and the position in which a blade of a parked rotor has the largest load.
    """
    wanted = [
        s.operation if by_turbulence or s.parked else s.operation._replace(turbulence=None)
        for s in states
    ]
    if speeds is not None:
        known = {o.wind_speed: o for o in wanted if o.parked is None}
        return [known.get(speed, Operation(speed)) for speed in sorted(set(speeds))]
    return sorted(dict.fromkeys(wanted), key=lambda operation: operation.wind_speed)


def _controlled(
    case: Study,
    deck: Deck,
    operations: Sequence[Operation],
    states: Sequence[LoadCase],
    dofs: Sequence[str],
) -> dict[Operation, ControlledTurbine]:
    """Return the turbine with the deck's controller for each operation in which it runs."""
    table = None if case.rotor is None else case.rotor.path
    in_wind = [entry for entry in case.linearisations if entry.wind_speed > 0]
    rotor = deck_rotor(deck, table, case.options.rotor_loads, case.options.inflow, in_wind)
    structure = deck.elastodyn.structure
    modes = TOWER_MODES if dofs == ALL_DOFS else [d for d in dofs if d in TOWER_MODES]
    running = [o for o in operations if o.wind_speed > 0 and o.parked is None]
    winds = []
    for operation in running:
        near = [s for s in states if s.operation == operation]
        speed = operation.wind_speed
        winds.append((speed, mean_turbulence(structure, case.options, near, speed)))
    turbines = controlled_turbines(deck, rotor, modes, winds)
    if not in_wind:  # the thrust of linearisations holds the drag of the tower
        turbines = [replace(t, turbine=with_deck_tower(t.turbine, deck)) for t in turbines]
    return dict(zip(running, turbines, strict=True))


def _waves(
    case: Study, deck: Deck, hydro: HydroCoefficients, controlled: bool
) -> tuple[HydroCoefficients, tuple[LoadCase, ...], list[str]]:
    """States of the study, or of the deck alone, with coefficients that have exciting forces.

    A deck whose waves have no spectrum, or that lacks the exciting forces, gives a state in still
    water, so that its periods can be had all the same.
    """
    notes, forced = [], hydro.excitation is not None
    if not forced and all(sea.kind == "still" for state in case.states for sea in state.seas):
        notes.append("no exciting forces (is the .3 file missing?): the water is still")
        force = np.zeros((2, len(hydro.omega), 6), dtype=complex)
        hydro = replace(hydro, heading=np.array([-np.pi, np.pi]), excitation=force)
    if case.states:
        _check_headings(hydro, case.states, case.path)
        return hydro, case.states, notes
    sea = deck.sea.sea if deck.sea is not None and forced else SeaState(kind="still")
    if sea is None:
        notes.append(
            f"WaveMod {deck.sea.wave_model} gives no wave spectrum: the state is still water; "
            "name sea states in a study file"
        )
    speed, turbulence = 0.0, None
    if controlled and deck.inflow is not None:
        speed, turbulence, more = deck_wind(deck.inflow)
        notes += more
    state = LoadCase(
        name="deck", wind_speed=speed, turbulence=turbulence, sea=sea or SeaState(kind="still")
    )
    _check_headings(hydro, (state,), case.path)
    return hydro, (state,), notes


def _check_headings(hydro: HydroCoefficients, states: Sequence[LoadCase], path: Path) -> None:
    """Report every state whose waves come from where the coefficients have no data."""
    if hydro.heading is None:
        text = "the hydrodynamic coefficients hold no excitation (is the .3 file missing?)"
        raise CaseError([Problem(text, path)])
    low, high = np.degrees(hydro.heading[[0, -1]])
    bad = [
        (s, sea)
        for s in states
        for sea in s.seas
        if sea.kind != "still" and not headings_cover(hydro, sea.heading)
    ]
    if bad:
        raise CaseError(
            [
                Problem(
                    f"state {s.name!r}: wave heading {np.degrees(sea.heading):g} deg lies outside the"
                    f" excitation data ({low:g} to {high:g} deg)",
                    path,
                    s.line or None,
                )
                for s, sea in bad
            ]
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class _Floater:
    """What all operating points share.

    Attributes
    ----------
    hydro : HydroCoefficients
        Refined.
    current : (s, 3) array or None
        Steady current at the drag elements [m/s].
    damper_dofs : tuple of str
        Degrees of freedom of structural control.
    """

    deck: Deck
    hydro: HydroCoefficients
    drag: DragMembers
    current: np.ndarray | None
    parts: tuple[Contribution, ...]
    damper_dofs: tuple[str, ...]


def _floater(deck: Deck, hydro: HydroCoefficients) -> _Floater:
    """Return the floater of a deck after the checks of its input."""
    parts = _fixed_parts(deck, hydro)
    check_input(deck, hydro)
    controls = deck.servodyn.controls if deck.servodyn else ()
    dampers = damper_contributions(controls, deck.elastodyn.structure)
    out = _Floater(
        deck=deck,
        hydro=refined(hydro),
        drag=drag_members(deck.hydrodyn.members, deck.density),
        current=None,
        parts=(*parts, *dampers),
        damper_dofs=tuple(d for p in dampers for d in p.dofs if d.startswith("damper")),
    )
    if deck.sea is None or deck.sea.current is None:
        return out
    return _with_current(out, deck.sea.current, "the deck's sea (CurrMod)")


def _with_current(floater: _Floater, profile: Current, source: str) -> _Floater:
    """Return a floater in a steady current, which replaces the one it has."""
    drag, name = floater.drag, "steady current"
    current = current_velocity(replace(profile, depth=floater.deck.depth), drag.position[:, 2])
    part = contribution(name, f"{source}, in still water", force=steady_drag(drag, current))
    parts = (*(p for p in floater.parts if p.name != name), part)
    return replace(floater, current=current, parts=parts)


def _fixed_parts(deck: Deck, hydro: HydroCoefficients) -> list[Contribution]:
    """Return platform, hydrostatics and additional linear terms."""
    if hydro.hydrostatic_stiffness is None:
        raise ModelError(
            "the hydrodynamic coefficients hold no hydrostatic stiffness (is the .hst file"
            " missing?)"
        )
    hydrodyn, platform = deck.hydrodyn, deck.elastodyn.structure.platform
    parts = [
        platform_contribution(
            platform, deck.gravity, f"{deck.elastodyn.path.name} (PtfmMass, PtfmCM, inertias)"
        ),
        hydrostatic_contribution(
            hydro, f"hydrodynamic coefficients and {hydrodyn.path.name} (PtfmVol0)"
        ),
    ]
    added = (hydrodyn.preload, hydrodyn.stiffness, hydrodyn.damping)
    if any(np.any(term) for term in added):
        source = f"{hydrodyn.path.name} (AddF0, AddCLin, AddBLin)"
        parts.append(additional_contribution(*added, source))
    return parts


def _operating_point(
    operation: Operation,
    turbine: TurbineMatrices,
    subtracted_parts: tuple[Contribution, ...],
    dofs: Sequence[str],
    floater: _Floater,
    options: Options,
    controlled: ControlledTurbine | None,
    with_blades: bool,
) -> OperatingPoint:
    """Return the assembled system with its mean position, modes and channels."""
    deck, rotor, speed = floater.deck, None, operation.wind_speed
    structure = deck.elastodyn.structure
    if operation.parked is not None:
        structure = yawed(structure, operation.parked)
    if speed > 0:
        turbine, rotor = with_gradients(turbine, structure, speed)
        if controlled is not None:
            rotor = replace(rotor, speed_std=controlled.speed_std)
    turbine = turned_turbine(turbine, operation.wind_heading)
    response = None if controlled is None else controlled.response
    if response is not None:
        response = turned_response(response, operation.wind_heading)
    try:
        system = assemble(
            dofs,
            turbine,
            [turbine_contribution(turbine), *floater.parts],
            floater.hydro,
            floater.drag,
            deck.mooring,
            deck.hydrodyn.quadratic_damping,
            floater.current,
            response,
        )
        mean = equilibrium(system)
        system = in_mean_position(system, mean)
    except ValueError as error:
        raise ModelError(f"{deck.mooring_path or deck.path}: {error}") from None
    try:
        modes = natural_modes(system, mean)
        outputs = linear_outputs(system, mean, structure)
        outputs = with_extras(outputs, system, mean, structure, options.extras)
    except ValueError as error:
        raise ModelError(f"{deck.path}: {error}") from None
    channel, blade = None, None
    if with_blades:
        channel, blade = blade_root_channel(system, turbine, mean, deck, operation, options)
    return OperatingPoint(
        wind_speed=speed,
        operation=operation,
        turbine=turbine,
        rotor=rotor,
        system=system,
        mean=mean,
        modes=modes,
        outputs=outputs,
        blade_channel=channel,
        blade_root=blade,
        subtracted_parts=subtracted_parts,
        controlled=controlled,
    )


def _has_controller(case: Study, deck: Deck) -> bool:
    """Whether the turbine runs with the controller of its deck.

    A study that gives the turbine in wind comes first; a rotor table alone does not replace
    OpenFAST's simple variable-speed control, unless the study asks for a free rotor.
    """
    if case.wind_speeds:
        return False
    if case.rotor is None:
        return deck.has_controller
    return deck.has_torque_curve and ROTOR_AZIMUTH not in (case.dofs or ())


def _omega(case: Study, states: Sequence[LoadCase], points: Sequence[OperatingPoint]) -> np.ndarray:
    """Return one frequency grid for all states: the study's own, or dense around the natural
    frequencies of all operating points.
    """
    if case.settings.frequencies:
        return 2 * np.pi * np.array(case.settings.frequencies)
    natural = np.concatenate([p.modes.frequency for p in points])
    by_drag = np.where(natural > _STIFF, 1.5e-3, 0.02)
    on_tower = [n == "tower_fa1" for p in points for n in p.modes.names]
    damping = np.maximum(
        np.concatenate([p.modes.damping_ratio for p in points]), np.where(on_tower, 0.004, by_drag)
    )
    order = np.argsort(natural)
    natural, damping = natural[order], damping[order]
    apart = np.concatenate([[True], np.diff(np.log(natural)) > 0.02])
    edges = sorted({2 * np.pi * f for s in states if s.sea.band is not None for f in s.sea.band})
    settings = case.settings
    return frequency_grid(
        2 * np.pi * settings.frequency_low,
        2 * np.pi * settings.frequency_high,
        settings.frequency_count,
        natural[apart],
        damping[apart],
        edges=edges,
        share=0.4,
        slow=_SLOW,
    )
