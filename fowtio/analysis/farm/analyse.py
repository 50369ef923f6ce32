"""The analysis of a farm: that of a single turbine, with the floaters solved together."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import repeat, zip_longest

import numpy as np

from fowtio.analysis.excitation import batch_excitation, wave_drift
from fowtio.analysis.farm.model import Farm
from fowtio.analysis.frequencies import ALERT_TOLERANCE, SAME_PEAK, common_grid, response_peaks
from fowtio.analysis.load_case import LoadCase, case_label
from fowtio.analysis.locked_rotors import locked_rotors, of_each_blade
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint, check_headings, coupled_points
from fowtio.analysis.point_system import with_rotor
from fowtio.analysis.refinement import require_convergence
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.rotor_simulation import rotor_simulations
from fowtio.analysis.solved import point_statistics
from fowtio.errors import ModelError
from fowtio.progress import log, prefixed
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.excitation import wave_headings
from fowtio_model.dynamics.modes import Modes
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.airy import wavenumber
from fowtio_model.frequencies import Peak
from fowtio_model.hydro.qtf import QTF
from fowtio_model.loads.channels import channel_response, force_outputs, response_spectra
from fowtio_model.loads.statistics import Statistics, channel_spectra, join, statistics
from fowtio_model.mooring.channels import anchor_channels, fairlead_channels, tension_names
from fowtio_model.reuse import cached_property
from fowtio_model.system.assemble import MeanPosition, System
from fowtio_model.system.closed_loop import RotorSimulation
from fowtio_model.system.farm import FarmPosition, farm_equilibrium, farm_modes, farm_response
from fowtio_model.system.response import Response


@dataclass(frozen=True, eq=False, kw_only=True)
class FarmPoint:
    """A farm in one operating condition.

    Attributes
    ----------
    position : FarmPosition
        The coupled equilibrium in the mean wind and current, without waves.
    points : tuple of OperatingPoint
        One per floater, with the other floaters held. Their modes include tower and rotor.
    """

    position: FarmPosition
    points: tuple[OperatingPoint, ...]

    __repr__ = brief_repr

    @cached_property
    def modes(self) -> Modes:
        """The coupled modes of the platform motions, each named after one FLOATER.MOTION."""
        systems = [point.system for point in self.points]
        alone = [point.modes for point in self.points]
        return farm_modes(self.position, systems, alone)


@dataclass(frozen=True, eq=False, kw_only=True)
class FarmCaseResult:
    """The result of a farm in one load case.

    Attributes
    ----------
    floaters : dict of str to CaseSolution
        In the axes of each floater, with phases that refer to the wave at its origin.
    phases : dict of str to (headings, frequencies) complex array
        That wave per unit of the wave at the origin of the farm.
    tensions : Statistics or None
        The shared moorings: T[k] at end B and T_a[k] at end A of each line k.
    tension_transfer : (tensions, headings, frequencies) complex array
        The tensions per metre of wave amplitude at the origin of the farm [N/m].
    tension_spectra : (frequencies, tensions) array
        Their one-sided PSDs [N²/(rad/s)].
    """

    case: LoadCase
    point: FarmPoint
    floaters: dict[str, CaseSolution]
    phases: dict[str, np.ndarray]
    tensions: Statistics | None
    tension_transfer: np.ndarray
    tension_spectra: np.ndarray

    __repr__ = brief_repr

    @property
    def omega(self) -> np.ndarray:
        """Frequency grid of this load case [rad/s]."""
        return next(iter(self.floaters.values())).omega


def farm_points(farm: Farm, cases: Sequence[LoadCase], settings: Settings) -> list[FarmPoint]:
    """Return the operating point of each load case. Equal conditions share one object.

    Raises
    ------
    CaseError
        The hydrodynamic coefficients of a floater do not cover the waves in its own axes.
    ModelError
        A floater drifts free, is unstable, or has no turbine model for its wind.
    """
    point_by_conditions: dict[tuple, FarmPoint] = {}
    for case in cases:
        if case.water_level:
            raise ModelError(f"{case_label(case)}: a farm takes no WaterLevel; remove that column")
        if case.shutdown:
            raise ModelError(f"{case_label(case)} is a transient, but a farm must be stationary")
        local_cases = [floater.own_case(case) for floater in farm.floaters]
        for floater, local in zip(farm.floaters, local_cases, strict=True):
            check_headings(floater.model, [replace(local, name=f"{case.name}, {floater.name}")])
        key = _conditions(farm, case)
        if key not in point_by_conditions:
            log.info(f"operating point of {len(local_cases)} floaters: {case.name}")
            try:
                point_by_conditions[key] = _farm_point(farm, case, local_cases, settings)
            except ValueError as error:
                where = f"{farm.source.study.path}: " if farm.source else ""
                raise ModelError(f"{where}{case_label(case)}: {error}") from None
    return [point_by_conditions[_conditions(farm, case)] for case in cases]


def _conditions(farm: Farm, case: LoadCase) -> tuple:
    """Return the operating conditions of all floaters, which identify an operating point."""
    return tuple(floater.own_case(case).operation for floater in farm.floaters)


def _farm_point(
    farm: Farm, case: LoadCase, local_cases: Sequence[LoadCase], settings: Settings
) -> FarmPoint:
    """Return the coupled operating point, given the load case in the axes of each floater."""
    mooring = farm.mooring
    models = [floater.model for floater in farm.floaters]
    current = case.current or models[0].current
    if current and mooring and mooring.dynamics and mooring.dynamics.in_waves:
        mooring = replace(mooring, current=replace(current, depth=models[0].depth))
    positions: list[FarmPosition] = []

    def balance(systems: Sequence[System]) -> list[tuple[System, MeanPosition]]:
        """Solve the equilibrium of the farm, and append it to `positions`.

        Return the equations and the mean position of each floater, with the others held fixed.
        """
        previous = positions[-1] if positions else None
        position = farm_equilibrium(farm.names, systems, mooring, start=previous)
        positions.append(position)
        return list(map(position.alone, farm.names, systems, strict=True))

    # This calls `balance` in its iteration, so the last of the `positions` is the final one.
    points = coupled_points(models, local_cases, settings, balance)
    for name, point in zip(farm.names, points, strict=True):
        try:
            _ = point.modes  # checks the static stability
        except ValueError as error:
            raise ValueError(f"{name}: {error}") from None
    farm_point = FarmPoint(position=positions[-1], points=tuple(points))
    _ = farm_point.modes  # so that an error of the coupled modes is raised here
    return farm_point


def solve_farm_case(
    farm: Farm, case: LoadCase, point: FarmPoint, settings: Settings
) -> FarmCaseResult:
    """Return the response and the statistics of all floaters and lines in a load case.

    A parked rotor at an unknown azimuth is also solved in several locked positions, and the
    extremes cover them all.

    Raises
    ------
    ModelError
        The iteration does not converge, or a line has no solution.
    """
    result = _solve_case(farm, case, point, settings)

    # Locked rotors supply only extremes, so their rainflow cycles need not be counted.
    dirlik = replace(settings, del_method="dirlik")
    locked_results = [
        _solve_case(locked_farm, case, locked_point, dirlik)
        for locked_farm in _locked_farms(farm, case, point)
        for locked_point in farm_points(locked_farm, [case], dirlik)
    ]
    if not locked_results:
        return result

    # The extremes of the azimuth-averaged result are widened to those of the locked rotors.
    floaters = {}
    for name, averaged in result.floaters.items():
        blades = [
            blade for locked in locked_results for blade in of_each_blade(locked.floaters[name])
        ]
        floaters[name] = replace(
            averaged, all_statistics=averaged.all_statistics.envelope_with(blades)
        )
    locked_tensions = [locked.tensions for locked in locked_results if locked.tensions]
    tensions = result.tensions and result.tensions.envelope_with(locked_tensions)
    return replace(result, floaters=floaters, tensions=tensions)


def _locked_farms(farm: Farm, case: LoadCase, point: FarmPoint) -> Iterator[Farm]:
    """Yield a copy of the farm for each position of its `locked_rotors`.

    In copy n, every rotor at an unknown azimuth is locked in its position n. The other turbines are
    unchanged.
    """
    for positions in zip_longest(*map(locked_rotors, point.points)):
        floaters = list(farm.floaters)
        for k, (floater, parked) in enumerate(zip(farm.floaters, positions, strict=True)):
            if parked is not None:
                operation = floater.winds.get(case.name, case.operation)._replace(parked=parked)
                floaters[k] = replace(floater, winds={case.name: operation})
        yield replace(farm, floaters=tuple(floaters))


def _solve_case(farm: Farm, case: LoadCase, point: FarmPoint, settings: Settings) -> FarmCaseResult:
    """Solve a load case, on a grid that is refined once if a resonance is not resolved."""
    floaters = list(_floaters(farm, case, point, settings))
    log.info(f"solving {case.name} for {len(floaters)} floaters")
    peaks: list[Peak] = []
    for _ in range(2):  # the second pass refines the grid at the peaks that the first one found
        natural, damping = _resonances(point)
        omega = common_grid(point.points, natural, damping, case.seas, settings, peaks)
        phases, responses, line_responses = _solve(farm, case, point, floaters, omega, settings)
        unresolved = list(map(_unresolved_peaks, point.points, responses, repeat(omega)))
        peaks = [peak for floater_peaks in unresolved for peak in floater_peaks]
        if not peaks or settings.frequencies:  # a grid that the user gave is not refined
            break
    for response in (*responses, *line_responses):
        require_convergence(case, response)

    results = {
        name: CaseSolution(
            **vars(floater),
            settings=settings,
            response=response,
            all_statistics=point_statistics(
                floater.point, response, settings, floater.rotor_simulation
            ),
            unresolved_peaks=tuple(floater_peaks),
        )
        for name, floater, response, floater_peaks in zip(
            farm.names, floaters, responses, unresolved, strict=True
        )
    }
    return FarmCaseResult(
        case=case,
        point=point,
        floaters=results,
        phases=dict(zip(farm.names, phases, strict=True)),
        **_tensions(point.position, line_responses, phases, settings),
    )


def _unresolved_peaks(point: OperatingPoint, response: Response, omega: np.ndarray) -> list[Peak]:
    """Return the peaks in the channels of one floater whose error deserves an alert."""
    spectra, is_dynamic = channel_spectra(point.outputs, response).total, response.lines is not None
    (peaks,) = response_peaks(point.outputs, omega, spectra, dynamic_lines=is_dynamic)
    return [peak for peak in peaks if peak.error > ALERT_TOLERANCE]


@dataclass(frozen=True, eq=False)
class _FloaterCase:
    """The fields of a `CaseSolution` that are known before the farm is solved."""

    model: Model
    case: LoadCase
    point: OperatingPoint
    drift: QTF | None
    rotor_simulation: RotorSimulation | None


def _floaters(
    farm: Farm, case: LoadCase, point: FarmPoint, settings: Settings
) -> Iterator[_FloaterCase]:
    """Yield each floater with the load case in its own axes, its QTF and its rotor simulation.

    Each rotor is simulated with the other floaters fixed at their mean positions.
    """
    for floater, local_point in zip(farm.floaters, point.points, strict=True):
        local_case = floater.own_case(case)
        with prefixed(floater.name):
            (rotor,) = rotor_simulations(floater.model, local_point, [local_case], settings)
        drift = wave_drift(floater.model, local_point, local_case)
        yield _FloaterCase(floater.model, local_case, local_point, drift, rotor)


def _resonances(point: FarmPoint) -> tuple[np.ndarray, np.ndarray]:
    """Return the natural frequencies [rad/s] and damping ratios at which the grid is refined.

    They belong to the coupled platform modes of the farm and to the elastic modes of each turbine.
    """
    modes = [np.stack([point.modes.frequency, point.modes.damping_ratio])]
    for floater in point.points:
        elastic = ~np.isin(floater.modes.names, PLATFORM_DOFS)
        modes.append(np.stack([floater.modes.frequency, floater.modes.damping_ratio])[:, elastic])
    frequency, damping = np.hstack(modes)

    # Similar floaters repeat their modes. Keep only the least damped mode in each frequency band
    # of the relative width `SAME_PEAK`.
    order = np.argsort(np.abs(damping))
    band = np.rint(np.log(frequency[order]) / SAME_PEAK)
    _, first_in_band = np.unique(band, return_index=True)
    chosen = order[first_in_band]
    return frequency[chosen], damping[chosen]


def _solve(
    farm: Farm,
    case: LoadCase,
    point: FarmPoint,
    floaters: Sequence[_FloaterCase],
    omega: np.ndarray,
    settings: Settings,
) -> tuple[list[np.ndarray], list[Response], list[Response]]:
    """Solve the coupled equations of motion of a farm at the frequencies `omega` [rad/s].

    Returns
    -------
    phases : list of (headings, frequencies) complex arrays
        The wave at each floater per unit of the wave at the origin of the farm.
    floater_responses, line_responses : list of Response
        One for each floater, and one for each group of shared mooring lines.
    """
    # A wave reaches a floater with the phase −k s, where s is its distance along the heading.
    heading = np.array(wave_headings(case.seas))
    water = floaters[0].model  # all floaters have the same depth and gravity
    direction = np.column_stack([np.cos(heading), np.sin(heading)])
    k = wavenumber(omega, water.depth, water.hydro.gravity)
    phases = [np.exp(-1j * np.outer(direction @ floater.position, k)) for floater in farm.floaters]

    floater_inputs = []
    for floater, local in zip(farm.floaters, floaters, strict=True):
        qtfs = local.drift, local.model.sum_forces
        local_headings = list(map(floater.turned, heading))
        batch = batch_excitation(local.point, [local.case], omega, qtfs, local_headings)
        excitation = batch.take(0)  # its only load case
        system = with_rotor(local.model, local.point, local.rotor_simulation)
        floater_inputs.append(
            (system, local.point.mean, excitation, local.model.options.drag_model)
        )

    try:
        solution = farm_response(point.position, floater_inputs, heading, phases, settings)
        # If any dynamic line needs more frequencies, the whole farm is solved again.
        if any(response.unresolved_lines for responses in solution for response in responses):
            resolved = settings.with_resolved_lines()
            solution = farm_response(point.position, floater_inputs, heading, phases, resolved)
        floater_responses, line_responses = solution
        return phases, floater_responses, line_responses
    except ValueError as error:
        raise ModelError(f"{case_label(case)} has no solution: {error}") from None


def _tensions(
    position: FarmPosition,
    responses: Sequence[Response],
    phases: Sequence[np.ndarray],
    settings: Settings,
) -> dict:
    """Return the fields of `FarmCaseResult` with the tensions, in the order of the lines.

    There is one of the `responses` for each group of shared lines, and one of the wave `phases`
    (headings, frequencies) for each floater.
    """
    # The empty arrays give the shapes for a farm without shared lines.
    headings, frequencies = phases[0].shape
    transfers = [np.zeros((0, headings, frequencies))]
    spectra = [np.zeros((frequencies, 0))]
    group_statistics = []
    for group, state, response in zip(position.groups, position.states, responses, strict=True):
        stiffness = position.stiffness_of(group.dofs)
        line_numbers = group.lines + 1
        # Each line has two channels: the tensions at its fairlead and at its anchor. `curvature`
        # holds the second derivatives (lines, dofs, dofs) of the former, which serve the latter.
        tensions = fairlead_channels(group.system, state, stiffness, line_numbers)
        curvature = np.array([tension.curvature for tension in tensions])
        tensions += anchor_channels(state, curvature, line_numbers)
        outputs = force_outputs(tensions, group.dofs, group.dofs)

        channels = channel_response(outputs, response)
        group_statistics.append(
            statistics(outputs, response, settings.duration, rainflow=settings.rainflow)
        )
        # The phases of a group refer to the wave at its first floater.
        transfers.append(channels.transfer * phases[group.floaters[0]])
        spectra.append(response_spectra(channels, response))

    # The channels of all groups are joined, and sorted by the numbers of their lines.
    joined = join(group_statistics) if group_statistics else None
    line_count = sum(len(group.lines) for group in position.groups)
    names = tension_names(line_count)
    order = list(map(joined.index, names)) if joined else []
    return {
        "tensions": joined and joined.select(names),
        "tension_transfer": np.concatenate(transfers)[order],
        "tension_spectra": np.hstack(spectra)[:, order],
    }
