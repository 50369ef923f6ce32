"""The analysis of load cases, which every command uses."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import chain, compress

import numpy as np

from fowtio.analysis.assembly import Assembly, assemble_model
from fowtio.analysis.excitation import batch_excitation, case_excitation, wave_drift
from fowtio.analysis.frequencies import (
    ALERT_TOLERANCE,
    MAX_REFINEMENTS,
    PEAK_TOLERANCE,
    SAME_PEAK,
    load_case_grid,
    response_peaks,
    sea_edges,
)
from fowtio.analysis.member_qtf import reference_sea
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import (
    OperatingPoint,
    case_label,
    check_headings,
    design_points,
    turbine_model,
    variant_point,
)
from fowtio.analysis.results import LoadCaseResult, Results
from fowtio.analysis.rotor_simulation import rotor_simulations
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.parked import ParkedTurbine
from fowtio.errors import ModelError
from fowtio.progress import log
from fowtio.study.load_cases import LoadCase, Parked
from model.dynamics.excitation import Excitation, wave_headings
from model.dynamics.force import ConstantMatrices, widen
from model.dynamics.settings import Settings
from model.frequencies import Peak
from model.hydro.qtf import QTF
from model.loads.channels import stack_outputs
from model.loads.resultants import with_projections
from model.loads.statistics import Statistics, channel_spectra, statistics
from model.system.assemble import System
from model.system.closed_loop import RotorSimulation
from model.system.designs import solve_designs
from model.system.response import Response, solve
from model.system.undamped import finite_duration_damping

# Load cases times frequencies in one batch. For OC4, four times as many need 200 MB more and save
# 6 % of the time.
BATCH_FREQUENCIES = 6400
ROTOR_POSITIONS = 4  # of a parked rotor at an unknown azimuth; a blade then stands every 30°


@dataclass(frozen=True, eq=False, kw_only=True)
class _Batch:
    """Load cases that differ in their wave spectra only, on one frequency grid [rad/s]."""

    cases: Sequence[LoadCase]
    point: OperatingPoint
    omega: np.ndarray
    drift: QTF | None
    rotor: RotorSimulation | None
    peaks: tuple[list[Peak], ...] = ()  # that the grid was refined at, step by step
    resolved_lines: bool = False  # because their interpolation was too coarse


def analyse(model: Model, cases: Sequence[LoadCase], settings: Settings) -> Results:
    """Solve each load case about its own operating point, independently of the others.

    Raises
    ------
    CaseError
        The hydrodynamic coefficients do not cover the waves of a load case.
    ModelError
        A load case has no operating point, or its iteration does not converge.
    """
    return solve_cases(assemble_model(model, cases, settings))


def solve_cases(assembly: Assembly, cases: Sequence[LoadCase] | None = None) -> Results:
    """Return the results of an assembly's load cases, or of others; see `analyse`."""
    assembly = assembly if cases is None else assembly.with_cases(cases)
    found = {item.case: item for item in iter_results(assembly)}
    return Results(
        model=assembly.model,
        settings=assembly.settings,
        cases=assembly.cases,
        points=assembly.points,
        loads=tuple(found[case] for case in assembly.cases),
    )


def iter_results(assembly: Assembly) -> Iterator[LoadCaseResult]:
    """Yield the results batch by batch, not in the order of the load cases, and retain none."""
    solved, total = 0, len(assembly.cases)
    locked = replace(assembly, settings=replace(assembly.settings, del_method="dirlik"))
    for batch in _batches(assembly):
        log.info(f"solving {batch.cases[0].name} ({solved} of {total} load cases solved)")
        results = _solve_batch(assembly.model, batch, assembly.settings)
        ultimate = [c for c in batch.cases if c.safety or assembly.settings.all_locked_rotors]
        if positions := ultimate and locked_rotors(batch.point):
            cases = {replace(c, parked=each): c for each in positions for c in ultimate}
            locked = locked.with_cases(list(cases))
            results = _over_azimuths(results, locked, cases)
        yield from results
        solved += len(batch.cases)


def locked_rotors(point: OperatingPoint) -> list[Parked]:
    """Return the positions that the extremes of a parked rotor at an unknown azimuth must cover.

    In steady wind there are none, because the averaged model has the mean loads of each azimuth.
    One blade stands where its damping is lowest, because a stalled blade vibrates most.
    """
    turbine, parked = point.system.linear_turbine, point.operation.parked
    if parked is None or turbine.turbulence is None or turbine.idling:
        return []
    if (blade := turbine.least_damped_blade) is None:
        return []
    first, _ = blade
    step = 2 * np.pi / (ROTOR_POSITIONS * turbine.structure.rotor.blades)
    return [replace(parked, azimuth=first + k * step) for k in range(ROTOR_POSITIONS)]


def of_each_blade(item: LoadCaseResult) -> list[Statistics]:
    """Return the statistics of a locked rotor, and of its other blades under blade 1's names."""
    if not (blades := item.point.other_blades).names:
        return [item.all_statistics]
    others = statistics(blades, item.response, item.settings.duration, counted=False)
    return [item.all_statistics, replace(others, names=tuple(n[:-1] + "1" for n in others.names))]


def _over_azimuths(
    results: Iterator[LoadCaseResult], locked: Assembly, originals: dict[LoadCase, LoadCase]
) -> Iterator[LoadCaseResult]:
    """Widen the extremes of azimuth-averaged results to those of each blade of locked rotors."""
    found: dict[LoadCase, list[Statistics]] = defaultdict(list)
    for batch in _batches(locked):
        for item in _solve_batch(locked.model, batch, locked.settings):
            found[originals[item.case]] += of_each_blade(item)
    for item in results:
        if item.case in found:
            item = replace(item, all_statistics=item.all_statistics.covering(found[item.case]))
        yield item


def analyse_variant(model: Model, reference: LoadCaseResult) -> LoadCaseResult:
    """Solve the load case of a reference result for another floater, approximately.

    The linearised turbine, the frequency grid and the rotor simulation are those of the reference.
    The extremes do not cover `locked_rotors`. See `analyse` for the errors.
    """
    case = reference.case
    check_headings(model, [case])
    point = variant_point(model, reference.point)
    drift = wave_drift(model, point, case)
    batch = _Batch(
        cases=[case], point=point, omega=reference.omega, drift=drift, rotor=reference.rotor
    )
    return next(_solve_batch(model, batch, reference.settings))


def analyse_designs(
    models: Sequence[Model], case: LoadCase, settings: Settings
) -> list[LoadCaseResult]:
    """Return what `analyse` gives for each of several floaters, solved as one batch.

    The models may differ in platform, hydrodynamic coefficients, drag, moorings and air gap points.
    The spectra are not searched for `unresolved_peaks`.

    Raises
    ------
    ValueError, FowtioError
        The models do not meet `can_batch`, or one has no solution; `analyse` tells which and why.
    """
    first = models[0]
    if not can_batch(first, case, settings):
        raise ValueError(f"{case_label(case)}: these models must be analysed one at a time")
    points, omega = (
        design_points(models, case, settings),
        2 * np.pi * np.array(settings.frequencies),
    )
    systems, means = [point.system for point in points], [point.mean for point in points]
    np.linalg.cholesky([mean.stiffness + mean.stiffness.T for mean in means])  # static stability
    excitation = case_excitation(first, points[0], case, omega)
    solved = partial(solve_designs, systems, means, excitation, drag=first.options.drag_model)
    if (response := solved(settings)).unresolved_lines.any():
        response = solved(settings.with_resolved_lines())
    if response.failure:
        raise ModelError(f"{case_label(case)}: {response.failure}")
    outputs = stack_outputs([point.outputs for point in points])
    found = statistics(outputs, response, settings.duration, counted=settings.counted)
    return [
        LoadCaseResult(
            model=model,
            case=case,
            settings=settings,
            point=point,
            response=response.take(k),
            all_statistics=found.take(k),
        )
        for k, (model, point) in enumerate(zip(models, points, strict=True))
    ]


def can_batch(model: Model, case: LoadCase, settings: Settings) -> bool:
    """Return whether grid and excitation are independent of the floater; see `analyse_designs`."""
    second_order = model.drift or model.drift_members or model.sum_forces or model.surface_drag
    excluded: object = model.closed_loop or second_order or case.current or model.current
    if isinstance(turbine_model(model, case.operation), ParkedTurbine):
        # The wind loads and the periodic loads depend on the heel of each floater.
        excluded = excluded or case.wind_speed or (case.parked or model.standstill).azimuth is None
    elif model.aerodynamics is not None and isinstance(
        turbine_model(model, case.operation), ControlledTurbine
    ):
        excluded = True
    damped = model.options.drag_model != "none"  # see added_damping
    return bool(settings.frequencies and model.mooring and damped and not excluded)


def _batches(assembly: Assembly) -> Iterator[_Batch]:
    for point, cases in assembly.cases_by_point.items():
        groups = defaultdict(list)
        rotors = rotor_simulations(assembly.model, point, cases, assembly.settings)
        for case, rotor in zip(cases, rotors, strict=True):
            sea = assembly.model.drift_members and reference_sea(case.seas, assembly.model.hydro)
            groups[rotor, sea, _sea_type(case)].append(case)
        for (rotor, *_), group in groups.items():
            drift = wave_drift(assembly.model, point, group[0])
            omega = load_case_grid(point, group[0].seas, assembly.settings)
            size = max(BATCH_FREQUENCIES // len(omega), 1)
            for start in range(0, len(group), size):
                part = group[start : start + size]
                yield _Batch(cases=part, point=point, omega=omega, drift=drift, rotor=rotor)


def _sea_type(case: LoadCase) -> Hashable:
    """Return what the seas of a batch must share.

    Headings and band limits determine the discretisation. Still water and a regular wave, which a
    tabulated spectrum can represent, have no slow drift.
    """
    if any(sea.kind in ("table", "still") or sea.significant_height == 0 for sea in case.seas):
        return case
    return tuple(wave_headings(case.seas)), sea_edges(case.seas)


def _solve_batch(model: Model, batch: _Batch, settings: Settings) -> Iterator[LoadCaseResult]:
    point, cases = batch.point, batch.cases
    excitation = batch_excitation(point, cases, batch.omega, (batch.drift, model.sum_forces))
    solver = settings.with_resolved_lines(batch.resolved_lines)
    try:
        response = point_response(model, point, excitation, solver, batch.rotor)
    except ValueError as error:
        if len(cases) == 1:
            raise ModelError(f"{case_label(cases[0])} has no solution: {error}") from None
        for case in cases:  # one by one, so that the error names its load case
            yield from _solve_batch(model, replace(batch, cases=[case]), settings)
        return
    if (coarse := response.unresolved_lines).any():
        again = replace(batch, cases=list(compress(cases, coarse)), resolved_lines=True)
        yield from _solve_batch(model, again, settings)
        batch = replace(batch, cases=list(compress(cases, ~coarse)))
        response = response.take(np.flatnonzero(~coarse))
    if batch.cases:
        yield from _batch_results(model, batch, settings, response)


def _batch_results(
    model: Model, batch: _Batch, settings: Settings, response: Response
) -> Iterator[LoadCaseResult]:
    """Yield the results of a response, or of a finer grid where it has unresolved peaks."""
    point, cases = batch.point, batch.cases
    spectra = channel_spectra(with_projections(point.outputs), response)
    found = point_statistics(point, response, settings, batch.rotor, spectra)
    spectra = spectra[:, : len(point.outputs.names)]
    peaks = response_peaks(point.outputs, batch.omega, spectra)
    for k, case in enumerate(cases):
        own, alone = response.take(k), replace(batch, cases=[case])
        unresolved = tuple(peak for peak in peaks[k] if peak.error > ALERT_TOLERANCE)
        if unresolved and len(cases) > 1 and not settings.frequencies:
            # Refinement at an undamped resonance would amplify the rounding errors of the batch.
            yield from _solve_batch(model, alone, settings)
            continue
        if refined := _solve_refined(model, alone, settings, peaks[k]):
            yield _with_confirmed_peaks(refined, peaks[k], found.std[k])
            continue
        if not unresolved:  # otherwise their alert reports a failed iteration with its cause
            require_convergence(case, own)
        yield LoadCaseResult(
            model=model,
            case=case,
            settings=settings,
            point=point,
            response=own,
            all_statistics=found.take(k),
            drift=batch.drift,
            unresolved_peaks=unresolved,
            rotor=batch.rotor,
            known_spectra=spectra[k],
        )


def point_statistics(
    point: OperatingPoint,
    response: Response,
    settings: Settings,
    rotor: RotorSimulation | None,
    spectra: np.ndarray | None = None,
) -> Statistics:
    """Return the statistics of all channels and resultants, within the controller's limits."""
    found = statistics(
        point.outputs,
        response,
        settings.duration,
        rotor=rotor,
        rotating=point.rotating(response),
        counted=settings.counted,
        spectra=spectra,
    )
    return found.limited(*point.limits(found.names))


def _solve_refined(
    model: Model, batch: _Batch, settings: Settings, peaks: list[Peak]
) -> LoadCaseResult | None:
    """Solve one load case again, on a grid that resolves the peaks of its last solution.

    The result is None if that is unnecessary or fails. A peak that remains gives an alert.
    """
    if not peaks or settings.frequencies or len(batch.peaks) == MAX_REFINEMENTS:
        return None
    steps = (*batch.peaks, peaks)
    omega = load_case_grid(batch.point, batch.cases[0].seas, settings, list(chain(*steps)))
    try:
        return next(_solve_batch(model, replace(batch, omega=omega, peaks=steps), settings))
    except ModelError:
        return None


def _with_confirmed_peaks(
    refined: LoadCaseResult, peaks: list[Peak], std: np.ndarray
) -> LoadCaseResult:
    """Drop unresolved peaks where another grid had no peak and the same standard deviations (c,).

    Three values between two cancellation frequencies of the wave excitation can resemble a narrow
    resonance. Unlike a resonance, they do so on one grid only.
    """
    if refined.response.failure:
        return refined
    agrees = np.isclose(refined.all_statistics.std**2, std**2, rtol=PEAK_TOLERANCE, atol=0.0)
    before = [peak.frequency for peak in peaks]
    confirmed = tuple(
        peak
        for peak in refined.unresolved_peaks
        if not agrees[peak.channel] or np.isclose(before, peak.frequency, rtol=SAME_PEAK).any()
    )
    return replace(refined, unresolved_peaks=confirmed)


def point_response(
    model: Model,
    point: OperatingPoint,
    excitation: Excitation,
    settings: Settings,
    rotor: RotorSimulation | None = None,
) -> Response:
    """Solve the equations of motion about an operating point.

    Raises
    ------
    ValueError
        The mooring lines have no solution for the motion.
    """
    system = with_rotor(model, point, rotor)
    return solve(system, point.mean, excitation, settings, drag=model.options.drag_model)


def with_rotor(model: Model, point: OperatingPoint, rotor: RotorSimulation | None) -> System:
    """Return the system of an operating point with its simulated rotor and `added_damping`."""
    system = point.system
    if rotor is not None:
        assert point.controlled is not None
        change = rotor.signals.mean - point.controlled.means
        system = replace(system, rotor=replace(rotor.response, mean_change=change))
    if damping := added_damping(model, point):
        system = replace(system, parts=(*system.parts, widen(damping, system.dofs)))
    return system


def added_damping(model: Model, point: OperatingPoint) -> ConstantMatrices | None:
    """Return the damping of moored motions that have none; see `model.system.undamped`."""
    drag = model.options.drag_model != "none"
    return finite_duration_damping(point.system, point.mean, lambda: point.modes, drag=drag)


def require_convergence(case: LoadCase, response: Response) -> None:
    """Raise ModelError with the forces that have not converged."""
    if not response.converged:
        raise ModelError(
            f"{case_label(case)}: {response.failure}. Increase the number of iterations"
            " (MaxIter), or add damping to motions that have none."
        )
