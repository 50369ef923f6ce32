"""The refinement of the frequency grid, until it resolves the spectra of each load case.

Each decision depends on one load case only, so a result does not depend on its batch.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace

import numpy as np

from fowtio.analysis.batches import Batch
from fowtio.analysis.frequencies import (
    ALERT_TOLERANCE,
    MAX_REFINEMENTS,
    PEAK_TOLERANCE,
    SAME_PEAK,
    needs_refinement,
)
from fowtio.analysis.load_case import LoadCase, case_label
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.solved import SolvedBatch
from fowtio.errors import ModelError
from fowtio_model.frequencies import Peak
from fowtio_model.system.response import Response

Solver = Callable[[Batch], SolvedBatch]


def solve_accurately(solve: Solver, batch: Batch) -> Iterator[CaseSolution]:
    """Yield the results of a batch. `solve` solves one once, on its frequency grid.

    A load case whose spectra have peaks that this grid does not resolve gets a finer one. Only its
    last solution has statistics.

    Raises
    ------
    ModelError
        A load case has no solution, or its iteration does not converge.
    """
    try:
        results = [
            result
            for solved in _with_resolved_lines(solve, batch)
            for result in _converged_results(solve, solved, len(batch.cases) == 1)
        ]
    except ValueError as error:
        if len(batch.cases) == 1:
            raise ModelError(f"{case_label(batch.cases[0])} has no solution: {error}") from None
        for case in batch.cases:  # one by one, so that the error names its load case
            yield from solve_accurately(solve, replace(batch, cases=[case]))
        return

    for result in results:
        if not result.unresolved_peaks:  # their alert also reports a failed iteration
            require_convergence(result.case, result.response)
        yield result


def _with_resolved_lines(solve: Solver, batch: Batch) -> Iterator[SolvedBatch]:
    """Solve a batch, and again those load cases whose dynamic lines cannot be interpolated."""
    solved = solve(batch)
    is_coarse = solved.response.unresolved_lines
    if not is_coarse.all():
        yield solved.take(~is_coarse)
    if is_coarse.any():
        cases = [case for case, coarse in zip(batch.cases, is_coarse, strict=True) if coarse]
        yield solve(replace(batch, cases=cases, resolved_lines=True))


def _converged_results(
    solve: Solver, solved: SolvedBatch, is_alone: bool
) -> Iterator[CaseSolution]:
    """Yield the results of a solution, or of a finer one where its spectra need that."""
    is_resolved = np.array([not peaks for peaks in solved.peaks])
    if is_resolved.any():
        yield from solved.take(is_resolved).results()
    for k in np.flatnonzero(~is_resolved).tolist():
        single, peaks = solved.take(np.arange(len(is_resolved)) == k), solved.peaks[k]
        is_refinable = not solved.batch.settings.frequencies
        if is_refinable and not is_alone and peaks[0].error > ALERT_TOLERANCE:
            # Refinement at an undamped resonance would amplify the rounding errors of the batch.
            single = solve(single.batch)
            (peaks,) = single.peaks
        if is_refinable:
            single, peaks = _refined(solve, single, peaks)
        (result,) = single.results()
        unresolved = tuple(peak for peak in peaks if peak.error > ALERT_TOLERANCE)
        yield replace(result, unresolved_peaks=unresolved)


def _refined(
    solve: Solver, solved: SolvedBatch, peaks: list[Peak]
) -> tuple[SolvedBatch, list[Peak]]:
    """Return one load case on a grid with further frequencies at its peaks, and those that remain.

    Drag couples all frequencies, so each step iterates on the whole grid. The refinement ends
    early if a finer grid has no solution.
    """
    for _ in range(MAX_REFINEMENTS):
        if not peaks:
            break
        try:
            (finer,) = _with_resolved_lines(solve, solved.batch.refined_at(peaks))
        except ValueError:
            break
        remaining = _confirmed_peaks(finer, solved, peaks)
        if not remaining and not finer.response.converged.all():
            break
        solved, peaks = finer, remaining
    return solved, peaks


def _confirmed_peaks(finer: SolvedBatch, coarser: SolvedBatch, known: list[Peak]) -> list[Peak]:
    """Return the unresolved peaks of a finer solution, without the spurious ones.

    A peak is spurious if the coarser grid had no peak there and gave its channel the same variance.
    Three values between two cancellation frequencies of the wave excitation can resemble a narrow
    resonance. Unlike a resonance, they do so on one grid only.
    """
    (peaks,) = finer.peaks
    if finer.response.failure:
        return peaks
    (is_same,) = np.isclose(finer.variances, coarser.variances, rtol=PEAK_TOLERANCE, atol=0.0)
    frequencies = [peak.frequency for peak in known]
    remaining = [
        peak
        for peak in peaks
        if not is_same[peak.channel]
        or np.isclose(frequencies, peak.frequency, rtol=SAME_PEAK).any()
    ]
    return remaining if needs_refinement(remaining) else []


def require_convergence(case: LoadCase, response: Response) -> None:
    """Raise ModelError with the forces that have not converged."""
    if not response.converged:
        raise ModelError(
            f"{case_label(case)}: {response.failure}. Increase the number of iterations"
            " (MaxIter), or add damping to motions that have none."
        )
