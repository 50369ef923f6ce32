"""The state spaces of an FMU: one for each wind speed, in the sea of one load case."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import WARNING, Alert, require_plausible
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoint, OperatingPoints, assemble_model
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.errors import CheckError, FowtioError, ModelError
from fowtio.export.fmu.blade_pitch import BladePitchTable, with_blade_signals
from fowtio.export.fmu.build_tables import (
    build_tables,
    hull_exciting_drag,
    load_columns,
    with_sea_headings,
)
from fowtio.export.fmu.description import EXTRA_GROUPS, GROUPS
from fowtio.export.fmu.line_failure import leg_tables, require_lines
from fowtio.export.fmu.omissions import has_drift_forces, has_waves
from fowtio.export.fmu.tables import FmuTables
from fowtio.export.fmu.wind_speeds import cases_at_wind_speeds
from fowtio.export.state_space.fit import (
    SolvedCase,
    check_headings,
    fitting_settings,
    heading_columns,
    in_still_water,
    solved_case,
    with_resolved_loads,
)
from fowtio.export.state_space.individual_pitch import INDIVIDUAL_PITCH, why_no_individual_pitch
from fowtio.export.state_space.loops import operates
from fowtio.results.checks import operating_point_alerts, require_stable
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.froude import frequency_factor
from fowtio_model.hydro.drag.linearisation import follows_water
from fowtio_model.loads.channels import LinearOutputs, join_outputs
from fowtio_model.loads.sections import anchor_tensions
from fowtio_model.state_space import ports
from fowtio_model.state_space.cyclic_pitch import CYCLIC_PITCH, with_cyclic_pitch
from fowtio_model.state_space.excitation import LONG_SHIFT, WaveForce
from fowtio_model.state_space.exciting_drag import (
    drag_growth,
    grown_filter,
    growth_ports,
    with_exciting_drag,
)
from fowtio_model.state_space.line_drag import with_dynamic_forces
from fowtio_model.state_space.ports import DEVIATIONS, WAVE_FORCES, ConnectionPoint, Port
from fowtio_model.state_space.reduction import Reduction
from fowtio_model.state_space.state_space import StateSpace, reduce_balanced
from fowtio_model.state_space.wave_drift import DriftForm, fit_drift
from fowtio_model.state_space.wave_flow import fit_flow, with_flow
from fowtio_model.system.points import Point


@dataclass(frozen=True, eq=False, kw_only=True)
class Linearised:
    """The model of an FMU at k operating points, in ascending order of wind speed.

    Attributes
    ----------
    solved : (k,) tuple of SolvedCase
        The load case at each wind speed, as `fowtio run` solves it.
    case_index : int
        Index of the load case itself. Its wave loads have all headings of the FMU.
    groups : tuple of str
        The groups of inputs that the FMU has, among `GROUPS` and `EXTRA_GROUPS`.
    columns : dict of str to int
        Index among the headings of the wave loads, by the name of each elevation input.
    lead_time : float or None
        How far in advance the elevation inputs are known [s], if the user has chosen it.
    exact_waves : WaveForce
        The wave loads of the load case, without those that make up for errors of the fits.
    attached : tuple of ConnectionPoint
        The points whose forces are inputs.
    reductions : (k,) tuple of Reduction
    spaces : (k,) tuple of StateSpace
        With the moorings as the load case has linearised them, or without moorings.
    tables : FmuTables
    reduction_bound : float
        Largest error bound of the balanced reductions, 0 without.
    alerts : tuple of Alert
        On wind speeds that the export has added, and at which the model is unstable or unsolved.
    """

    solved: tuple[SolvedCase, ...]
    case_index: int
    groups: tuple[str, ...]
    columns: dict[str, int]
    lead_time: float | None
    exact_waves: WaveForce
    attached: tuple[ConnectionPoint, ...]
    reductions: tuple[Reduction, ...]
    spaces: tuple[StateSpace, ...]
    tables: FmuTables
    reduction_bound: float
    alerts: tuple[Alert, ...] = ()

    @property
    def result(self) -> CaseSolution:
        """The analysis of the load case."""
        return self.solved[self.case_index].result

    @property
    def case(self) -> LoadCase:
        """The load case that gives the sea and the start values."""
        return self.result.case

    @property
    def point(self) -> OperatingPoint:
        """The operating point of the load case."""
        return self.result.point

    @property
    def points(self) -> tuple[OperatingPoint, ...]:
        """All operating points."""
        return tuple(at_speed.result.point for at_speed in self.solved)

    @property
    def reduction(self) -> Reduction:
        """The reduction of the load case, whose fits of radiation and waves all others share."""
        return self.reductions[self.case_index]

    @property
    def headings(self) -> list[float]:
        """Headings of the waves of Wave.Elevation, Wave.Elevation2, ... [rad]."""
        return self.solved[self.case_index].waves.heading[list(self.columns.values())].tolist()


def linearise(
    operating_points: OperatingPoints,
    name: str | None = None,
    *,
    inputs: Sequence[str] | None = None,
    controller: bool = True,
    points: Mapping[str, Sequence[float]] | None = None,
    headings: Sequence[float] = (),
    lead_time: float | None = None,
    wind_speeds: Sequence[float] | None = None,
    moorings: bool = True,
    order: int | None = None,
    allow_unstable: bool = False,
) -> Linearised:
    """Return the state spaces of an FMU, one for each wind speed, and its nonlinear tables.

    `name` is the exported load case. See `export_fmu` for the other arguments and the errors.
    """
    case = (
        _default_case(operating_points.cases) if name is None else operating_points.named_case(name)
    )
    if order is not None and order < 1:
        raise ModelError(f"the order is {order}; expected 1 or more states")
    if operating_points.model.moving_base:  # the importer has the floater and its waves
        case, moorings, allow_unstable = in_still_water(case), False, True
    if "line_failure" in (inputs or ()):
        require_lines(operating_points.model, moorings)
    attached = _connections(operating_points.model, points or {}, moorings)
    groups = _input_groups(operating_points.point_of(case), case, inputs, controller)
    if not (groups or attached or not moorings):
        raise ModelError(f"nothing would act on the FMU; the inputs are {', '.join(GROUPS)}")
    headings = tuple(headings) or (case.sea.heading,)
    check_headings(operating_points.model.hydro, headings)
    if lead_time is not None:
        _check_lead_time(
            lead_time, LONG_SHIFT / frequency_factor(operating_points.model.time_scale), groups
        )
    require_plausible(operating_point_alerts(operating_points), case.name)

    # Solve the load case at every wind speed.
    cases = cases_at_wind_speeds(operating_points, case, groups, wind_speeds)
    lines = operating_points.model.mooring
    dynamic_lines = moorings and lines is not None and lines.dynamics is not None
    required = cases if wind_speeds is not None else [case]
    solved, alerts = _solved(
        operating_points, cases, required, dynamic_lines and has_waves(case), allow_unstable
    )
    cases = [at_speed.result.case for at_speed in solved]
    case_index = cases.index(case)

    # Fit the frequency-dependent forces. The wave loads of the load case serve all wind speeds.
    solved[case_index] = with_sea_headings(solved[case_index], headings, sea="sea" in groups)
    if len(cases) > 1:
        solved[case_index] = replace(
            solved[case_index], waves=with_exciting_drag(solved[case_index].waves)
        )
    if INDIVIDUAL_PITCH in groups:
        solved = [replace(each, equations=with_cyclic_pitch(each.equations)) for each in solved]
    # Only their linearised drag differs; `growth` is its relative change at each wind speed.
    growth = [_drag_growth(at_speed, solved[case_index]) for at_speed in solved]
    columns = heading_columns("elevation", headings, solved[case_index].waves.heading)
    reductions = _reductions(
        solved, case_index, columns, growth, elevations="elevation" in groups, lead_time=lead_time
    )
    exact_waves = solved[case_index].waves
    solved[case_index] = replace(solved[case_index], waves=reductions[case_index].waves)

    # Tabulate the sea, the turbulence and the nonlinear parts.
    point = solved[case_index].result.point
    tables = build_tables(
        solved,
        reductions,
        case_index,
        groups,
        moorings=moorings,
        controller=controller,
        dynamic_lines=dynamic_lines,
    )
    if "line_failure" in groups:
        tables = replace(tables, legs=leg_tables(operating_points.model, point))

    # Assemble the state spaces, with inputs for the loads of these tables.
    loads = load_columns(tables, reductions[case_index].equations)
    load_ports = [Port(name=ports.load_port(n), unit=u, acts={n: 1.0}) for n, u in loads.items()]
    reduced = []
    for at_speed, fits, factors in zip(solved, reductions, growth, strict=True):
        drag_ports = growth_ports(factors) if tables.sea and len(cases) > 1 else []
        load_inputs = [*load_ports, *drag_ports]
        space = _state_space(at_speed.result, fits, point, groups, load_inputs, attached, moorings)
        reduced.append(_reduced(space, order))
    linear, bounds = zip(*reduced, strict=True)

    # Add the outputs from which the FMU computes its nonlinear moorings, drag and slow drift.
    spaces = [_with_moorings(linear[k], solved[k].result, tables, k) for k in range(len(cases))]
    has_wave_filters = "elevation" in groups and order is None  # a reduction mixes their states
    if (
        has_wave_filters
        and tables.drag
        and follows_water(operating_points.model.options.drag_model)
    ):
        # Quadratic drag needs the water velocities, which are fitted as outputs of the wave
        # filters.
        flow = fit_flow(
            reductions[case_index], columns, tables.drag, hull_exciting_drag(solved[case_index])
        )
        spaces = [with_flow(spaces[k], tables.drag, flow, growth[k]) for k in range(len(cases))]
    if has_wave_filters and has_drift_forces(solved[case_index].result):
        drift = _drift_form(solved[case_index].result, reductions[case_index], columns)
        spaces = list(map(drift.with_signals, spaces))
        tables = replace(tables, drift=drift)
    if INDIVIDUAL_PITCH in groups:
        spaces = list(map(with_blade_signals, spaces))
        wind = [each.equations.system.linear_turbine.cyclic_pitch_wind for each in solved]
        tables = replace(tables, blade_pitch=BladePitchTable(np.array(wind)))
    return Linearised(
        solved=tuple(solved),
        case_index=case_index,
        groups=groups,
        columns=columns,
        lead_time=lead_time,
        exact_waves=exact_waves,
        attached=_with_fairleads(attached, solved[case_index].result, moorings),
        reductions=tuple(reductions),
        spaces=tuple(spaces),
        tables=tables,
        reduction_bound=max(bounds),
        alerts=tuple(alerts),
    )


def _check_lead_time(lead_time: float, longest: float, groups: Collection[str]) -> None:
    if "elevation" not in groups:
        raise ModelError("a lead time needs the input Wave.Elevation; add elevation to --inputs")
    if not 0 <= lead_time <= longest:
        raise ModelError(f"the lead time is {lead_time:g} s; expected 0 to {longest:g} s")


def _default_case(cases: Sequence[LoadCase]) -> LoadCase:
    """Return the first load case in operation, or else in wind, or else the first."""
    return max(cases, key=lambda case: (operates(case), case.wind_speed > 0))


def _input_groups(
    point: OperatingPoint, case: LoadCase, inputs: Sequence[str] | None, controller: bool
) -> tuple[str, ...]:
    """Return the groups of inputs; raise ModelError for a requested one that cannot be given."""
    reasons = {}  # why a group is not available
    if point.controlled is None:
        reasons["rotor"] = "has no controlled rotor; that needs a deck with its controller"
    elif controller:
        reasons["rotor"] = "has the deck's controller inside; add --controller none"
    if point.wind_sampling is None:
        reasons["turbulence"] = "has no rotor that samples the wind"
    if case.wind_speed == 0:
        remedy = "has no wind; choose a load case in wind with --case"
        reasons = dict.fromkeys(("wind", "turbulence", "rotor"), remedy)
    if "motion" in (inputs or ()):
        remedy = "has a prescribed motion, on which no load of the hull acts"
        reasons |= dict.fromkeys(("elevation", "wave_force", "sea", "platform_force"), remedy)
    if reason := why_no_individual_pitch(point, case) or reasons.get("rotor"):
        reasons[INDIVIDUAL_PITCH] = reason
    for group in inputs or ():
        if group in reasons:
            raise ModelError(
                f"the inputs {group!r} cannot be given: load case {case.name!r} {reasons[group]}"
            )
    wanted = set(("all",) if inputs is None else inputs)
    if "all" in wanted or (wanted and wanted <= set(EXTRA_GROUPS)):
        wanted.update(GROUPS)
    if INDIVIDUAL_PITCH in wanted:  # its inputs are offsets from the collective pitch
        wanted.add("rotor")
    return tuple(g for g in (*GROUPS, *EXTRA_GROUPS) if g in wanted and g not in reasons)


def _solved(
    operating_points: OperatingPoints,
    cases: Sequence[LoadCase],
    required: Collection[LoadCase],
    dynamic_lines: bool,
    allow_unstable: bool,
) -> tuple[list[SolvedCase], list[Alert]]:
    """Analyse the load cases, and return the linear equations of each for the state-space fits.

    Only the `required` load cases prevent the export. Any other gets an alert if it is unstable,
    and is left out if it has no solution. Without `dynamic_lines`, the moorings are quasi-static.
    """
    model, settings = operating_points.model, fitting_settings(operating_points.settings)
    if not dynamic_lines and model.mooring is not None and model.mooring.dynamics is not None:
        model = replace(model, mooring=replace(model.mooring, dynamics=None))
        operating_points = assemble_model(model, list(required), settings)
    operating_points = replace(operating_points, settings=settings, tangent_rotor=True)

    solved, unsolved, unstable = [], [], []
    for case in cases:
        try:
            (result,) = solve_cases(operating_points.linear, [case])
            if case in required:
                result = with_resolved_loads(result)
        except FowtioError as error:
            if case in required:
                raise
            unsolved.append(f"{case.wind_speed:g} m/s ({str(error).splitlines()[0].rstrip('.')})")
            continue
        try:
            if not allow_unstable:
                require_stable(result.point, result.response, case.name)
        except CheckError:
            if case in required:
                raise
            unstable.append(f"{case.wind_speed:g}")
        solved.append(solved_case(result, fitted_channels(result.point), result.response))
    return solved, list(_wind_speed_alerts(unsolved, unstable))


def _wind_speed_alerts(unsolved: Sequence[str], unstable: Sequence[str]) -> Iterator[Alert]:
    if unsolved:
        yield Alert(
            severity=WARNING,
            code="fmu_omission",
            message=f"The FMU has no operating point at {'; '.join(unsolved)}.",
            remedy="Choose the operating points with --wind-speed.",
        )
    if unstable:
        yield Alert(
            severity=WARNING,
            code="fmu_unstable",
            message=f"The FMU can oscillate by itself near {', '.join(unstable)} m/s, and its"
            " loads there are uncertain, because a mode has negative damping.",
            remedy="To see which mode it is, run fowtio modes at these wind speeds.",
        )


def fitted_channels(point: OperatingPoint) -> LinearOutputs:
    """Return the usual output channels, cyclic root moments, anchor tensions and shaft torque."""
    parts = [point.cyclic]
    if point.controlled is not None:
        parts.append(ports.shaft_torque(point.system, point.mean, point.structure.drivetrain))
    if point.mean.mooring is not None and "T_a[1]" not in point.outputs.names:
        parts.append(anchor_tensions(point.system, point.mean.mooring, point.outputs))
    joined = join_outputs([point.outputs, *parts])
    return replace(joined, depth=point.outputs.depth, gravity=point.outputs.gravity)


def _drag_growth(solved: SolvedCase, reference: SolvedCase) -> np.ndarray:
    spectrum = solved.result.response.excitation.wave_spectrum
    return drag_growth(solved.waves, reference.waves, spectrum)


def _reductions(
    solved: Sequence[SolvedCase],
    case_index: int,
    columns: Mapping[str, int],
    growth: Sequence[np.ndarray],
    *,
    elevations: bool,
    lead_time: float | None,
) -> list[Reduction]:
    """Return rational fits of the frequency-dependent forces, for each wind speed in `solved`.

    Radiation and wave loads are fitted only in the exported load case, `solved[case_index]`. The
    linearised drag by which waves excite the hull differs at the other wind speeds; `growth` has
    its relative change (6,) at each. `columns` gives the heading index of each elevation input. See
    `reduce_equations` for `elevations` and `lead_time`.
    """
    exported_fits = solved[case_index].reduced(
        columns, elevations=elevations, lead_time=lead_time, jointly=False
    )
    # The other wind speeds reuse these fits (`like`), with the drag in each wave filter scaled by
    # its growth. Their remaining forces are fitted anew, for the heading with most wave energy.
    # These fits start from the poles of the next wind speed towards that of the load case.
    reductions: dict[int, Reduction] = {}
    for k in sorted(range(len(solved)), key=lambda k: abs(k - case_index)):
        case = solved[k]
        main_heading = int(case.result.response.excitation.wave_spectrum.sum(axis=1).argmax())
        filters = {
            name: grown_filter(fit, growth[k]) for name, fit in exported_fits.excitation.items()
        }
        if k == case_index:
            reductions[k] = replace(exported_fits, excitation=filters)
        else:
            neighbour = reductions[k + 1 if k < case_index else k - 1]
            like = replace(neighbour, excitation=filters)
            reductions[k] = case.reduced({"elevation": main_heading}, like=like)
    return [reductions[k] for k in range(len(solved))]


def _with_fairleads(
    attached: Sequence[ConnectionPoint], result: CaseSolution, moorings: bool
) -> tuple[ConnectionPoint, ...]:
    """Return the connection points, to which a floater without moorings adds the fairleads."""
    lines, state = result.point.system.mooring, result.point.mean.mooring
    if moorings or result.model.moving_base or lines is None or state is None:
        return tuple(attached)
    return (*attached, *ports.fairlead_points(lines, state))


def _state_space(
    result: CaseSolution,
    reduction: Reduction,
    reference: OperatingPoint,
    groups: Collection[str],
    loads: Sequence[Port],
    attached: Sequence[ConnectionPoint],
    moorings: bool,
) -> StateSpace:
    """Return the state space of one operating point, with all inputs and outputs of the FMU.

    `reference` is the operating point of the exported load case, `loads` are the inputs that the
    FMU's tables drive, and `attached` are the points at which external forces act.

    `reduction` has the rational fits of the frequency-dependent forces, and `groups` names the
    kinds of inputs. Without `moorings`, the fairleads become points for external forces.
    """
    point = result.point
    equations = reduction.equations
    system = point.system
    mean = point.mean
    attached = _with_fairleads(attached, result, moorings)
    if not moorings:
        system = replace(system, mooring=None)

    # A `Port` is an input of the FMU, and `acts` gives the inputs of `reduction` per unit of it.
    # The first ports are the wave elevations, which are passed on unchanged.
    inputs = [Port(name=name, unit="m", acts={name: 1.0}) for name in reduction.excitation]
    inputs += [*ports.base_ports(equations), *loads]
    inputs += ports.wind_ports(point.wind_speed) if point.wind_speed else []
    if point.controlled is not None:
        inputs += ports.rotor_ports(system, mean, point.controlled.rotor_and_controller)
    if INDIVIDUAL_PITCH in groups:
        inputs += [Port(name=n, unit=unit, acts={n: 1.0}) for n, unit in CYCLIC_PITCH.items()]
    inputs += ports.force_ports(
        equations, point.structure, point.turbine_channels, groups, attached, mean
    )

    outputs = ports.kinematic_outputs(system, mean, point.structure, attached, equations.outputs)
    nacelle = ports.nacelle_outputs(system, mean, point.structure, point.operation.wind_heading)
    outputs = join_outputs([outputs, *nacelle])
    if not equations.moving_base:  # the moments of turning levers act on the hull alone
        levers = ports.lever_outputs(system, mean, point.structure, groups, attached)
        outputs = join_outputs([outputs, *levers])
    # All operating points share their states, which count from the mean position of `reference`.
    offset = mean.offset - reindex(reference.mean.offset, reference.system.dofs, system.dofs)
    space = ports.floater_space(reduction, inputs, outputs, offset)
    if point.controlled is None:
        return space
    # The thrust of a controlled rotor is an input, so the floater alone lacks aerodynamic damping.
    return ports.with_thrust_slope(space, point.rotor_in_wind.tangent.plant)


def _reduced(space: StateSpace, order: int | None) -> tuple[StateSpace, float]:
    """Reduce a state space to at most `order` states, and return it with the error bound."""
    if order is None:
        return space, 0.0
    try:
        space, _, bound = reduce_balanced(space, order)
    except ValueError as error:
        raise ModelError(str(error)) from None
    return space, bound


def _with_moorings(
    space: StateSpace, result: CaseSolution, tables: FmuTables, k: int
) -> StateSpace:
    """Return the state space of operating point k, adapted to the moorings of the FMU.

    If the FMU has moorings, it gets the outputs that their nonlinear parts need. If the importer
    models the moorings, their stiffness is removed.
    """
    restoring = result.response.restoring
    mooring = result.point.system.mooring
    static_state = result.point.mean.mooring
    if restoring is None or mooring is None or static_state is None:
        return space
    if tables.mooring is None:
        # Feeding the platform displacements back to the force inputs cancels the stiffness of the
        # lines, except the part due to the rotation of the fairleads' lever arms.
        levers = ports.fairlead_lever_stiffness(mooring, static_state)
        return space.fed_back(WAVE_FORCES, DEVIATIONS, restoring.stiffness - levers)

    # The nonlinear drag of dynamic lines needs the high-pass filtered tensions as further outputs.
    lines = tables.line_drag[k] if tables.line_drag else None
    space = lines.filtered(space) if lines else space
    space = tables.mooring.with_linear_loads(space, static_state.offset, restoring)
    return with_dynamic_forces(space, lines, mooring, static_state) if tables.legs else space


def _drift_form(
    result: CaseSolution, reduction: Reduction, columns: Mapping[str, int]
) -> DriftForm:
    assert result.drift is not None
    sea = result.response.excitation.wave_spectrum.sum(axis=0)
    return fit_drift(reduction, columns, result.drift, result.omega, sea)


def _connections(
    model: Model, points: Mapping[str, Sequence[float]], moorings: bool
) -> list[ConnectionPoint]:
    """Return the model's own points, followed by further `points` [m] by their names."""
    try:
        further = [Point(name, tuple(position)) for name, position in points.items()]
    except ValueError as error:
        raise ModelError(str(error)) from None
    named = [*model.options.extras.points, *further]
    names = [point.name for point in named]
    for name in names:
        if names.count(name) > 1:
            raise ModelError(
                f"the FMU already has the point {name} from table POINTS; omit it in --point, or"
                " give it another name"
            )
        if not moorings and re.fullmatch(r"fairlead\d+", name):
            raise ModelError(f"an FMU without moorings names its fairleads so; rename point {name}")
    return list(map(ConnectionPoint, named))
