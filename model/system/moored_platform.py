"""Response of a platform to waves and wind together with its moorings.

The platform, the stiffness of the moorings over its motion, and moving lines are solved in turn.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from model.drag.linearisation import linear_drag_model
from model.frequencies import integration_weights
from model.mooring.coupling import PlatformLines
from model.mooring.dynamic import force_on_platform, in_bands, line_response, settled_drag
from model.mooring.quasi_static import MeanRestoring, MooringsInMotion
from model.system.drag_iteration import (
    PlatformEquations,
    PlatformSolution,
    is_rough,
    solve_platform,
)

_TOLERANCE = 0.05  # of drag in the turns
_TURNS = 0.3, 0.1  # tolerances of the drag of lines in the first turns
_MOST = 30  # iterations; OC4 needs 2 or 3
MOORING_STIFFNESS_RTOL = 0.01  # last change of the stiffness of the moorings over the total one


def solve_moored(
    equations: PlatformEquations,
    moorings: MooringsInMotion | None,
    lines: PlatformLines | None,
    tolerance: float,
    limit: int,
) -> PlatformSolution:
    """Return the response of a platform and its moorings; see `solve_platform`.

    Drag is linearised until the moorings are known. Where moving lines damp a resonance most, 17 %
    of surge in white noise, two turns leave 0.1 %.

    Parameters
    ----------
    equations : PlatformEquations
        With the moorings at rest.
    moorings : MooringsInMotion or None
        None leaves their force linear.
    lines : PlatformLines or None
        Lines that move; otherwise they follow quasi-statically.
    tolerance, limit
        See `solve_platform`.
    """
    if moorings is None and lines is None:
        return solve_platform(equations, tolerance, limit)
    first = equations.rounded()
    if is_rough(tolerance):
        equations, lines, first = first, lines and lines.rounded(), first.thinned()
    found = _settled(first.driven(), moorings, lines, limit)
    held = _held(equations, found.restoring, lines, found.line_drag)
    solution = solve_platform(held, tolerance, limit, found.drag)
    solution = replace(solution, restoring=found.restoring)
    if lines is None:
        return solution
    assert found.line_drag is not None
    spectra = _drive_in_bands(equations.omega, solution, lines)
    return replace(solution, lines=line_response(lines, spectra, found.line_drag))


@dataclass(frozen=True, eq=False, kw_only=True)
class _Moored:
    """What is known of s platforms and their moorings after some turns.

    Attributes
    ----------
    drag : (s, k) array
        Coefficients of linearised drag on the floater.
    covariance : (s, p, p) array
        Of the platform motions, averaged over the turns.
    line_drag : (s, l, 3, e) array or None
        Coefficients of linearised drag on moving lines.
    """

    drag: np.ndarray
    covariance: np.ndarray
    restoring: MeanRestoring | None
    line_drag: np.ndarray | None

    def take(self, index: np.ndarray) -> _Moored:
        """Return some items."""
        return _Moored(
            drag=self.drag[index],
            covariance=self.covariance[index],
            restoring=self.restoring and self.restoring.take(index),
            line_drag=None if self.line_drag is None else self.line_drag[index],
        )

    def put(self, index: np.ndarray, new: _Moored) -> _Moored:
        """Return all items with some of them replaced."""
        self.drag[index], self.covariance[index] = new.drag, new.covariance
        if self.line_drag is not None:
            self.line_drag[index] = new.line_drag
        if self.restoring is None or new.restoring is None:
            return self
        return replace(self, restoring=self.restoring.put(index, new.restoring))


def _settled(
    equations: PlatformEquations,
    moorings: MooringsInMotion | None,
    lines: PlatformLines | None,
    limit: int,
) -> _Moored:
    """Return moorings that have settled; each item is solved by itself."""
    linear = replace(equations.drag, model=linear_drag_model(equations.drag.model))
    equations = replace(equations, drag=linear)
    lines, index = lines and lines.rounded(), np.arange(len(equations.amplitude))
    every = before = None
    for turn in range(_MOST):
        now, change = _turn(equations, moorings, lines, before, turn, limit)
        every = now if every is None else every.put(index, now)
        left = np.flatnonzero(
            (change >= MOORING_STIFFNESS_RTOL) | (lines is not None and turn == 0)
        )
        if not len(left):
            break
        index, before, equations = index[left], now.take(left), equations.take(left)
        moorings, lines = moorings and moorings.take(left), lines and lines.take(left)
    assert every is not None
    return every


def _turn(
    equations: PlatformEquations,
    moorings: MooringsInMotion | None,
    lines: PlatformLines | None,
    before: _Moored | None,
    turn: int,
    limit: int,
) -> tuple[_Moored, np.ndarray]:
    """Return platforms and moorings after another turn, and the change (s,) of the stiffness."""
    restoring, line_drag, drag = None, None, None
    if before is not None:
        restoring, line_drag, drag = before.restoring, before.line_drag, before.drag
    held = _held(equations, restoring, lines, line_drag, rough=True)
    solution = solve_platform(held, _TOLERANCE, limit, drag)
    covariance, change = solution.covariance(), np.zeros(len(held.amplitude))
    if before is not None and turn > 1:  # the first one is that with moorings at rest
        covariance = (covariance + before.covariance) / 2
    if lines is not None:
        spectra = _drive_in_bands(held.omega, solution, lines)
        line_drag = settled_drag(lines, spectra, line_drag, _TURNS[min(turn, 1)])
    if moorings is not None:
        new = moorings.averaged(covariance, restoring)
        change = moorings.change(restoring, new)
        restoring = replace(new, residual=change)
    now = _Moored(
        drag=solution.coefficients, covariance=covariance, restoring=restoring, line_drag=line_drag
    )
    return now, change


def _held(
    equations: PlatformEquations,
    restoring: MeanRestoring | None,
    lines: PlatformLines | None,
    drag: np.ndarray | None,
    *,
    rough: bool = False,
) -> PlatformEquations:
    """Return the equations of a platform with what is known of its moorings.

    Their stiffness over the motion, and the forces of moving lines with drag coefficients.
    """
    if restoring is None and drag is None:
        return equations
    p, columns, items, n = equations.system.shape
    items = max(items, len(equations.amplitude))
    out = np.empty((p, columns, items, n), dtype=equations.system.dtype)
    out[:] = equations.system
    if restoring is not None:
        out.real[:, :p] += restoring.stiffening.transpose(1, 2, 0)[..., None]
    if lines is not None and drag is not None:
        force = np.moveaxis(force_on_platform(lines, drag, equations.omega, rough=rough), 0, 2)
        out[:, :p] += force[:, :p]
        out[:, p : force.shape[1]] -= force[:, p:]
    return replace(equations, system=out)


def _drive_in_bands(
    omega: np.ndarray, solution: PlatformSolution, lines: PlatformLines
) -> np.ndarray:
    """Return the covariance of platform motions and waves, and of their rates (2, s, c, g, g), in
    the bands of drag.
    """
    p, inputs, s, n = solution.motion.shape
    waves = lines.imposed.shape[-1] - p
    drive = np.zeros((p + waves, inputs, s, n), dtype=solution.motion.dtype)
    drive[:p], drive[np.arange(p, p + waves), np.arange(waves)] = solution.motion, 1.0
    drive *= solution.amplitude.swapaxes(0, 1)
    spectra = np.einsum("irsn,jrsn->ijsn", drive, drive.conj())
    if solution.incoherent is not None:
        weights = integration_weights(omega)
        spectra[:p, :p] += solution.incoherent.transpose(2, 3, 0, 1) * weights
    bands = in_bands(lines.omega, omega)
    both = spectra @ np.concatenate([bands, bands * omega**2]).T.astype(drive.real.dtype)
    return np.moveaxis(both.reshape(*both.shape[:3], 2, -1), (3, 2, 4), (0, 1, 2)).copy()
