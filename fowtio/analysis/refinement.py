"""Repetition of the load cases whose first solution is not accurate enough.

Each decision depends on one load case only, so a result does not depend on its batch.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import chain

import numpy as np

from fowtio.analysis.batches import Batch
from fowtio.analysis.frequencies import (
    ALERT_TOLERANCE,
    MAX_REFINEMENTS,
    PEAK_TOLERANCE,
    SAME_PEAK,
    load_case_grid,
    response_peaks,
)
from fowtio.analysis.load_case import LoadCase, case_label
from fowtio.analysis.results import LoadCaseResult
from fowtio.errors import ModelError
from model.frequencies import Peak
from model.system.response import Response

Solver = Callable[[Batch], list[LoadCaseResult]]


def solve_accurately(
    solve: Solver, batch: Batch, refinements: Sequence[list[Peak]] = ()
) -> Iterator[LoadCaseResult]:
    """Yield the results of a batch, solving again the load cases that are not accurate enough.

    `solve` solves a batch once. A load case is repeated if its dynamic mooring lines need more
    frequencies, or if its spectra have peaks that the grid does not resolve. The function calls
    itself for this, with the peaks of each earlier solution in `refinements`.

    Raises
    ------
    ModelError
        A load case has no solution, or its iteration does not converge.
    """
    try:
        results = solve(batch)
    except ValueError as error:
        if len(batch.cases) == 1:
            raise ModelError(f"{case_label(batch.cases[0])} has no solution: {error}") from None
        for case in batch.cases:  # one by one, so that the error names its load case
            yield from solve_accurately(solve, replace(batch, cases=[case]))
        return

    # Load cases whose dynamic lines need more frequencies have no result, and are solved again.
    solved_cases = {result.case for result in results}
    if coarse_cases := [case for case in batch.cases if case not in solved_cases]:
        resolved = replace(batch, cases=coarse_cases, resolved_lines=True)
        yield from solve_accurately(solve, resolved, refinements)
    if not results:
        return

    # Each of the other load cases gets a finer grid if its spectra have narrow peaks.
    spectra = np.stack([result.fixed_frame_spectra for result in results])
    is_dynamic = results[0].response.lines is not None
    all_peaks = response_peaks(batch.point.outputs, batch.omega, spectra, dynamic_lines=is_dynamic)
    for result, peaks in zip(results, all_peaks, strict=True):
        alone = replace(batch, cases=[result.case])
        unresolved = tuple(peak for peak in peaks if peak.error > ALERT_TOLERANCE)
        if unresolved and len(batch.cases) > 1 and not batch.settings.frequencies:
            # Start again with this load case alone, because refinement at an undamped resonance
            # would amplify the rounding errors of the batch.
            yield from solve_accurately(solve, alone)
        elif refined := _on_finer_grid(solve, alone, [*refinements, peaks]):
            yield _with_confirmed_peaks(refined, peaks, result.all_statistics.std)
        elif unresolved:  # their alert also reports a failed iteration, with its cause
            yield replace(result, unresolved_peaks=unresolved)
        else:
            require_convergence(result.case, result.response)
            yield result


def _on_finer_grid(
    solve: Solver, batch: Batch, refinements: Sequence[list[Peak]]
) -> LoadCaseResult | None:
    """Solve one load case again, on a grid that also resolves the peaks of its last solution.

    `refinements` holds the peaks of each solution so far. The result is None if the last solution
    has none, the user gave the grid, `MAX_REFINEMENTS` is exceeded, or the solution fails.
    """
    if not refinements[-1] or batch.settings.frequencies or len(refinements) > MAX_REFINEMENTS:
        return None
    peaks = list(chain(*refinements))
    omega = load_case_grid(batch.point, batch.cases[0].seas, batch.settings, peaks)
    try:
        return next(solve_accurately(solve, replace(batch, omega=omega), refinements))
    except ModelError:
        return None


def _with_confirmed_peaks(
    refined: LoadCaseResult, coarse_peaks: list[Peak], coarse_std: np.ndarray
) -> LoadCaseResult:
    """Return the result on a refined grid without its spurious unresolved peaks.

    A peak is spurious if the coarser grid had no peak there and gave its channel the same variance.
    Three values between two cancellation frequencies of the wave excitation can resemble a narrow
    resonance. Unlike a resonance, they do so on one grid only.
    """
    if refined.response.failure:
        return refined
    same_variance = np.isclose(
        refined.all_statistics.std**2, coarse_std**2, rtol=PEAK_TOLERANCE, atol=0.0
    )
    coarse_frequencies = [peak.frequency for peak in coarse_peaks]
    confirmed = tuple(
        peak
        for peak in refined.unresolved_peaks
        if not same_variance[peak.channel]
        or np.isclose(coarse_frequencies, peak.frequency, rtol=SAME_PEAK).any()
    )
    return replace(refined, unresolved_peaks=confirmed)


def require_convergence(case: LoadCase, response: Response) -> None:
    """Raise ModelError with the forces that have not converged."""
    if not response.converged:
        raise ModelError(
            f"{case_label(case)}: {response.failure}. Increase the number of iterations"
            " (MaxIter), or add damping to motions that have none."
        )
