"""The linear model of a study about one of its load cases, as a state space."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import require_plausible
from fowtio.analysis.analyse import analyse, point_response, solve_cases
from fowtio.analysis.assembly import Assembly, OperatingPoint
from fowtio.analysis.model import Model
from fowtio.analysis.results import LoadCaseResult
from fowtio.checks import assembly_alerts, require_stable
from fowtio.errors import ModelError
from fowtio.fmu.description import GROUPS, SEAS
from fowtio.fmu.omissions import exportable_model, exported_channels, jonswap_sea
from fowtio.fmu.tables import DragTable
from fowtio.linear.waves import check_headings, separation, with_headings
from fowtio.progress import log
from fowtio.study.load_cases import SAME_SPEED, LoadCase
from model.conventions import PLATFORM_DOFS
from model.dynamics.dofs import platform_matrix, reindex
from model.dynamics.excitation import Excitation
from model.environment.sea import wave_spectrum
from model.hydro.coefficients import HydroCoefficients, headings_cover
from model.hydro.qtf import QTF
from model.loads.channels import MOTION_CHANNELS
from model.reduce.equations import mechanical_dofs, tangent_equations
from model.reduce.excitation import ExcitationFit, WaveForce, fit_live_force, wave_force
from model.reduce.ports import (
    ConnectionPoint,
    Ports,
    about_reference,
    fairlead_points,
    floater_ports,
    linear_range,
)
from model.reduce.radiation import RadiationFit
from model.reduce.reduction import WAVE_STEP, Reduction, reduce_equations
from model.reduce.sensitivity import fitting_frequencies
from model.reduce.state_space import StateSpace, floater_state_space, reduce_balanced
from model.reduce.tension_table import TensionTable, tension_table
from model.rotor.response import ROTOR_SIGNALS
from model.system.response import Response

HEIGHTS = (0.0, 0.5, 1.0, 2.0, 4.0, 8.0)  # of the load case's waves, for which drag is solved
MAX_HEIGHT = 20.0  # m
_SIGNALS = [MOTION_CHANNELS[name][0] for name in ROTOR_SIGNALS]
# inputs of the model that groups without inputs of their own need
_PORTS = {"sea": "wave_force", "turbulence": "wind"}


@dataclass(frozen=True, eq=False, kw_only=True)
class Linearised:
    """The linear model about one load case, and its matrices at other operating points.

    Attributes
    ----------
    complete, exported : LoadCaseResult
        The load case as `fowtio run` solves it, and without the forces that the FMU omits.
    response : Response
        Response of the load case, with the headings of the internal sea after its own.
    columns : tuple of int
        Positions of the headings of Wave.Elevation, Wave.Elevation2, ... among those of the
        response. Those of the internal sea follow the first.
    data : (n,) array
        Frequencies of the hydrodynamic coefficients [rad/s].
    excitation : dict of str to ExcitationFit
        Of the inputs "elevation", "live_elevation" and "elevation_2" ..., if they are there.
    space : StateSpace
        Motions by forces.
    points : tuple of OperatingPoint
        All operating points of the FMU, by wind speed.
    ports : tuple of Ports
        Inputs and outputs there.
    reach : (q,) array
        Largest deviations from the mean position for which the model is nearly linear.
    tension : TensionTable or None
        Nonlinear change of the line tensions with the offset; None without moorings.
    drag : DragTable, or None
        None without drag or without the internal sea.
    reduction_bound : float
        Error bound of the balanced reduction, 0 without.
    drift : QTF or None
        Second-order forces of the internal sea.
    """

    complete: LoadCaseResult
    exported: LoadCaseResult
    response: Response
    columns: tuple[int, ...]
    waves: WaveForce
    data: np.ndarray
    radiation: RadiationFit
    excitation: dict[str, ExcitationFit]
    space: StateSpace
    points: tuple[OperatingPoint, ...]
    ports: tuple[Ports, ...]
    reach: np.ndarray
    tension: TensionTable | None
    drag: DragTable | None
    reduction_bound: float
    drift: QTF | None

    @property
    def case(self) -> LoadCase:
        """The load case about which the model is linearised."""
        return self.exported.case

    @property
    def point(self) -> OperatingPoint:
        """The operating point of the load case."""
        return self.exported.point

    @property
    def column(self) -> int:
        """Position of the heading of Wave.Elevation among those of the response."""
        return self.columns[0]

    @property
    def headings(self) -> list[float]:
        """Headings of the waves of Wave.Elevation, Wave.Elevation2, ... [rad]."""
        return [float(self.waves.heading[column]) for column in self.columns]


def linearise(
    assembly: Assembly,
    state: str | None = None,
    *,
    inputs: Sequence[str] = GROUPS,
    points: Mapping[str, Sequence[float]] | None = None,
    headings: Sequence[float] = (),
    moorings: bool = True,
    order: int | None = None,
) -> Linearised:
    """Fit a state space to the model about one of its load cases.

    Parameters
    ----------
    state : str, optional
        Name of the load case, by default the first.
    inputs : sequence of str
        Groups of inputs, of `fowtio.fmu.description.GROUPS`.
    points : mapping of str to (x, y, z), optional
        Points where something is attached, from the origin [m].
    headings : sequence of float
        Of the waves that elevations from outside belong to [rad], by default that of the load case.
    moorings : bool
        False leaves the mooring lines out; their fairleads are then points.
    order : int, optional
        States to keep by balanced reduction, by default all.

    Raises
    ------
    ModelError
        There is no such load case, its drag does not converge, or the order is not possible.
    """
    case = assembly.cases[0] if state is None else assembly.named_case(state)
    _check_request(case, inputs, order, alone=moorings and not points)
    own = [_connection(name, position) for name, position in (points or {}).items()]
    headings = tuple(headings) or (case.sea.heading,)
    check_headings(assembly.model.hydro, headings)
    require_plausible(assembly_alerts(assembly), case.name)
    (complete,) = solve_cases(assembly, [case])
    model = exportable_model(complete)
    results = analyse(model, [case], assembly.settings)
    point = results[0].point
    response, column, drag = _respond(results[0], headings)
    require_stable(point, response, case.name)
    low_frequency = model.options.low_frequency_excitation
    waves = wave_force(point.system.hydro, response, low_frequency=low_frequency)
    columns = (column, *range(len(waves.heading) - len(headings) + 1, len(waves.heading)))
    fits = _fits(model, case, point, response, waves, columns, inputs)
    space = floater_state_space(fits)
    every = _operating_points(results, assembly.cases)
    ports = _ports(every, point, space, inputs, own, moorings)
    space, bound = _reduced(space, order)
    held = point.system.mooring if moorings else None
    reach = linear_range(held, point.mean, mechanical_dofs(point.system))
    return Linearised(
        complete=complete,
        exported=results[0],
        response=response,
        columns=columns,
        waves=waves,
        data=model.hydro.omega,
        radiation=fits.radiation,
        excitation=dict(fits.excitation),
        space=space,
        points=every,
        ports=ports,
        reach=reach,
        tension=_tensions(point, every, reach) if moorings else None,
        drag=drag if "sea" in inputs else None,
        reduction_bound=bound,
        drift=model.drift if "sea" in inputs else None,
    )


def _check_request(
    case: LoadCase, inputs: Sequence[str], order: int | None, *, alone: bool
) -> None:
    """Raise ModelError when no state is kept or nothing acts; alone: without connection points."""
    if order is not None and order < 1:
        raise ModelError(f"the order is {order}; expected 1 or more states")
    calm = {"wind", "turbulence", "rotor"} if case.wind_speed == 0 else set()
    if alone and not set(inputs) - calm:
        raise ModelError(
            f"nothing would act on the FMU: load case {case.name!r} has no wind, and the inputs are"
            f" {', '.join(inputs) or 'none'}; there are {', '.join(GROUPS)}"
        )


def _fits(
    model: Model,
    case: LoadCase,
    point: OperatingPoint,
    response: Response,
    waves: WaveForce,
    columns: Sequence[int],
    inputs: Sequence[str],
) -> Reduction:
    """Reduce the equations, with an input for each elevation from outside (columns)."""
    log.info("fitting radiation and excitation")
    channels = point.outputs.select([n for n in exported_channels(point) if n not in _SIGNALS])
    equations = tangent_equations(point.system, point.mean, channels, response.drag_damping)
    named = {"elevation" + f"_{k + 1}" * bool(k): column for k, column in enumerate(columns)}
    data, natural = model.hydro.omega, point.modes.frequency
    found = reduce_equations(
        equations, waves, named, data=data, natural=natural, elevations="elevation" in inputs
    )
    if not found.excitation:
        return found
    omega = fitting_frequencies(equations, data, natural, WAVE_STEP)
    motion = equations.responses(omega)[0][..., : len(equations.dofs)]
    compliance = reindex(motion, equations.dofs, PLATFORM_DOFS, 1, 2)
    spectrum = wave_spectrum(jonswap_sea(case.sea), omega)
    live = fit_live_force(waves, columns[0], omega, spectrum, compliance)
    first = {"elevation": found.excitation["elevation"], "live_elevation": live}
    return replace(found, excitation={**first, **found.excitation})


def _reduced(space: StateSpace, order: int | None) -> tuple[StateSpace, float]:
    """The system with at most `order` states, and the error bound."""
    if order is None:
        return space, 0.0
    try:
        space, _, bound = reduce_balanced(space, order)
    except ValueError as error:
        raise ModelError(str(error)) from None
    return space, bound


def _operating_points(exported: Assembly, cases: Sequence[LoadCase]) -> tuple[OperatingPoint, ...]:
    """Operating points of the exported load case at the wind speeds of the study, ascending."""
    (own,) = exported.cases
    if own.wind_speed == 0 or own.parked is not None:
        return exported.points
    others = [(c.wind_speed, c.turbulence) for c in cases if c.wind_speed > 0 and c.parked is None]
    others += [(speed, own.turbulence) for speed in exported.model.wind_speeds]
    varied = [own]
    for speed, turbulence in others:
        if all(abs(speed - case.wind_speed) >= SAME_SPEED for case in varied):
            varied.append(
                replace(own, name=f"{speed:g} m/s", wind_speed=speed, turbulence=turbulence)
            )
    return exported.with_cases(varied).points


def _ports(
    every: Sequence[OperatingPoint],
    reference: OperatingPoint,
    space: StateSpace,
    inputs: Sequence[str],
    own: list[ConnectionPoint],
    moorings: bool,
) -> tuple[Ports, ...]:
    """Inputs and outputs at each operating point."""
    groups = {_PORTS.get(group, group) for group in inputs} | {"points"}
    if reference.wind_speed == 0:
        groups -= {"wind"}
    groups = groups - {"rotor"} if reference.controlled is None else groups | {"rotor", "wind"}
    q, out = len(mechanical_dofs(reference.system)), []

    def matrices(point: OperatingPoint) -> np.ndarray:
        return np.stack([point.mean.stiffness, point.system.damping])[:, :q, :q]

    for point in every:
        system, mean, here, held = point.system, point.mean, matrices(point), own
        if not moorings and system.mooring is not None and mean.mooring is not None:
            held = own + fairlead_points(system.mooring, mean.mooring)
            here[0] -= platform_matrix(system.dofs, mean.mooring.stiffness)[:q, :q]
            system = replace(system, mooring=None)
        turbine = point.outputs.select(exported_channels(point)), point.structure
        ports = floater_ports(
            space,
            system,
            mean,
            *turbine,
            point.turbine_channels,
            groups=sorted(groups),
            points=held,
        )
        offset = (mean.offset - reference.mean.offset)[:q]
        out.append(about_reference(ports, offset, here, matrices(reference)))
    return tuple(out)


def _tensions(
    point: OperatingPoint, every: Sequence[OperatingPoint], reach: np.ndarray
) -> TensionTable | None:
    """Line tensions about all operating points, half as far again as the FMU is in its range."""
    if point.system.mooring is None:
        return None
    dofs = mechanical_dofs(point.system)
    beyond = [reach[dofs.index(d)] if d in dofs else 1.0 for d in ("surge", "sway")]
    means = [(p.mean.offset - point.mean.offset)[: len(dofs)] for p in every]
    return tension_table(point.system, point.mean, means, np.minimum(1.5 * np.array(beyond), 60.0))


def _connection(name: str, position: Sequence[float]) -> ConnectionPoint:
    if not re.fullmatch(r"[A-Za-z]\w*", name) or len(position) != 3:
        raise ModelError(
            f"point {name!r} at {tuple(position)}: expected a name of letters and digits and x, y,"
            " z in m"
        )
    return ConnectionPoint(name=name, position=np.array(position, dtype=float), force=np.zeros(3))


def _respond(
    result: LoadCaseResult, headings: Sequence[float]
) -> tuple[Response, int, DragTable | None]:
    """Response of a load case with appended zero-energy headings, and the index of the first.

    These are the first heading of the elevation, those of the internal sea, and the others of the
    elevation. The drag in lower and higher waves of the same spectrum comes with it.
    """
    case, point, drive = result.case, result.point, result.response.excitation
    added = np.concatenate([headings[:1], _sea_headings(point.system.hydro, case), headings[1:]])
    wide = with_headings(drive, added)

    def solve_in(spectra: Excitation) -> Response:
        response = point_response(result.model, point, spectra, result.settings, result.rotor)
        if response.failure and not result.unresolved_peaks:  # these have their own alert
            raise ModelError(f"load case {case.name!r}, FMU drag: {response.failure}")
        return response

    response, height = solve_in(wide), _height(case)
    if height == 0 or not np.any(response.drag_damping):
        return response, len(drive.heading), None
    factors = np.array([f for f in HEIGHTS if f <= 1 or f * height <= MAX_HEIGHT])
    changes = [
        solve_in(replace(drive, wave_spectrum=drive.wave_spectrum * f**2)).drag_damping
        - response.drag_damping
        if f != 1
        else np.zeros((6, 6))
        for f in factors
    ]
    dofs = mechanical_dofs(point.system)
    damping = np.stack([platform_matrix(dofs, change) for change in changes])
    table = DragTable(height=factors * height, damping=damping, reference=height)
    return response, len(drive.heading), table


def _height(case: LoadCase) -> float:
    """Significant height of all seas of a load case that the FMU has inside [m]."""
    heights = [sea.significant_height or 0.0 for sea in case.seas[: len(SEAS)]]
    return float(np.hypot.reduce(heights))


def _sea_headings(hydro: HydroCoefficients, case: LoadCase) -> np.ndarray:
    """Headings [rad] of the data and of the seas, closed to a full turn if they cover it."""
    heading = hydro.heading
    assert heading is not None  # a Model always has wave excitation
    closed = len(heading) > 2 and np.all(headings_cover(hydro, np.linspace(-np.pi, np.pi, 73)))
    if closed and heading[-1] - heading[0] < 2 * np.pi - 1e-6:
        heading = np.append(heading, heading[0] + 2 * np.pi)
    own = heading[0] + (np.array([sea.heading for sea in case.seas]) - heading[0]) % (2 * np.pi)
    between = (separation(own, heading).min(axis=1) > 1e-6) & (own < heading[-1])
    return np.union1d(heading, own[between])
