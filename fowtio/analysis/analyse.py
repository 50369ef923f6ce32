"""The analysis of load cases, which every command uses.

1. Each wind and current gives an operating point: the equilibrium, and the turbine linearised
   about it (`operating_point`).
2. In turbulence, the rotor is simulated with its controller and replaced by its best linear
   approximation (`rotor_simulation`).
3. Waves and wind give the excitation on a frequency grid (`excitation`, `frequencies`).
4. The equations of motion are solved, while drag and moorings are linearised statistically.
5. The grid gains frequencies until it resolves the spectra of the channels (`refinement`).
6. These spectra give the statistics (`solved`).
7. Beyond the linear range, nonlinear records replace the statistics that it affects (`correction`).
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from fowtio.analysis.batches import Batch, batches
from fowtio.analysis.correction import corrected
from fowtio.analysis.excitation import batch_excitation
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints, assemble_model
from fowtio.analysis.locked_rotors import (
    LockedRotorObserver,
    covering_locked_rotors,
    locked_rotor_cases,
)
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.point_system import with_rotor
from fowtio.analysis.refinement import solve_accurately
from fowtio.analysis.results import CaseSolution, Results
from fowtio.analysis.solved import SolvedBatch
from fowtio.progress import log
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.settings import Settings
from fowtio_model.system.closed_loop import RotorSimulation
from fowtio_model.system.response import Response, solve


def solve_model(model: Model, cases: Sequence[LoadCase], settings: Settings) -> Results:
    """Solve each load case about its own operating point, independently of the others.

    Raises
    ------
    CaseError
        The hydrodynamic coefficients do not cover the waves of a load case.
    ModelError
        A load case has no operating point, or its iteration does not converge.
    """
    return solve_cases(assemble_model(model, cases, settings))


def solve_cases(points: OperatingPoints, cases: Sequence[LoadCase] | None = None) -> Results:
    """Return the results of the load cases of operating points, or of others; see `solve_model`."""
    if cases is not None:
        points = points.with_cases(cases)
    by_case = {result.case: result for result in iter_results(points)}
    return Results(
        model=points.model,
        settings=points.settings,
        cases=points.cases,
        points=points.points,
        case_results=tuple(by_case[case] for case in points.cases),
    )


def iter_results(
    points: OperatingPoints, observe: LockedRotorObserver | None = None
) -> Iterator[CaseSolution]:
    """Yield the results batch by batch, not in the order of the load cases, and retain none.

    Before a result is yielded, `observe` gets each of the locked rotors that its extremes cover.
    """
    # Locked rotors supply only extremes, so their rainflow cycles need not be counted.
    locked_points = replace(points, settings=replace(points.settings, del_method="dirlik"))
    solved = 0
    for batch in batches(points):
        name = batch.cases[0].name
        count = f" ({solved} of {len(points.cases)} load cases solved)" if solved else ""
        log.info(f"solving {name}{count}")
        results = solve_accurately(solve_batch, batch)

        # A parked rotor at an unknown azimuth is solved again, locked in several positions.
        if original_of_locked := locked_rotor_cases(batch):
            locked_points = locked_points.with_cases(list(original_of_locked))
            locked_results = (
                result
                for locked_batch in batches(locked_points)
                for result in solve_accurately(solve_batch, locked_batch)
            )
            results = covering_locked_rotors(results, locked_results, original_of_locked, observe)
        yield from map(corrected, results)
        solved += len(batch.cases)


def solve_batch(batch: Batch) -> SolvedBatch:
    """Solve for the motions due to waves and wind; see `point_response` for the errors."""
    second_order = (batch.drift, batch.model.sum_forces)
    excitation = batch_excitation(batch.point, batch.cases, batch.omega, second_order)
    settings = batch.settings.with_resolved_lines(batch.resolved_lines)
    response = point_response(batch.model, batch.point, excitation, settings, batch.rotor)
    return SolvedBatch(batch, response)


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
