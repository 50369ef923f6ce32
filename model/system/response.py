"""Responses to waves and wind, with quadratic drag linearised to convergence.

One solver for one state, for many states about one mean position, and for many designs. The cases
differ only in which arrays have an entry for each item: a leading axis of one is shared by all
items. Each item is iterated by itself, so that results do not depend on which items are solved
together.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import cache, cached_property, lru_cache

import numpy as np

from model.conventions import PLATFORM_DOFS, platform_indices
from model.describe import brief_repr
from model.drag.drift_damping import DriftDrag, joined_drag, slow_drift
from model.drag.linearisation import (
    DRAG_MODELS,
    DragElements,
    as_real,
    drag_problem,
    elements_in_waves,
)
from model.dynamics.equilibrium import MeanPosition
from model.dynamics.excitation import Excitation
from model.dynamics.linalg import semidefinite_factor, solve_elementwise
from model.frequencies import integration_weights
from model.hydro.coefficients import excitation_at, radiation_at
from model.mooring.coupling import PlatformLines, platform_lines
from model.mooring.dynamic import LineResponse, at_frequencies, joined_lines
from model.mooring.quasi_static import (
    MeanRestoring,
    MooringsInMotion,
    joined_restoring,
    moorings_in_motion,
)
from model.mooring.system import MooringSystem, mooring_state
from model.rotor.response import ROTOR_SIGNALS, RotorResponse
from model.system.assemble import System
from model.system.drag_iteration import PlatformEquations, PlatformSolution, is_rough, with_force
from model.system.moored_platform import solve_moored

_EQUATIONS = 16384  # solved together, so that they stay in the processor's memory
_SAME_PLACE = 0.1  # m, least step of the mean drift that moving lines are solved at
_PLACES = 12  # largest number of steps in surge and in sway
_MooredPart = tuple[MeanRestoring | None, LineResponse | None, DriftDrag | None]
_LAGS = 400  # frequencies whose equations take as much memory as the time lags of one item


def _keep_memory() -> None:
    """Let the C library keep freed memory, which it does once a large array has been freed.

    Otherwise a third of the time of a solution can go into fetching memory from the system.
    """
    np.empty(2**25 - 2**16, dtype=np.uint8)


_keep_memory()


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroOnGrid:
    """Hydrodynamics of one floater (a = 1) or of a designs on given frequencies and headings.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    heading : (m,) array
        Directions of wave propagation [rad].
    radiation : (6, 6, a, n) complex array
        -ω² A + iω B of added mass A and radiation damping B.
    wave_force : (6, m, a, n) complex array
        Excitation per metre of wave amplitude.
    """

    omega: np.ndarray
    heading: np.ndarray
    radiation: np.ndarray
    wave_force: np.ndarray
    drag: DragElements

    __repr__ = brief_repr


@dataclass(frozen=True, eq=False, kw_only=True)
class MotionMatrices:
    """Constant matrices about the mean position of one floater (a = 1) or of a designs.

    Attributes
    ----------
    dofs : tuple of str
        The q degrees of freedom.
    mass, damping, stiffness : (a, q, q) array
        Without added mass, radiation damping and drag; the stiffness with moorings.
    wind_inputs : (4, q) array
        Force per m/s of wind and of lateral wind, and per 1/s of the vertical and lateral gradient.
    quadratic_damping : (6, 6) array
        Of the platform motions.
    rotor : RotorResponse, optional
        Of a turbine with `ROTOR_SIGNALS` among its degrees of freedom.
    moorings : MooringsInMotion, optional
        Moorings to be linearised over the motion; otherwise their stiffness is that at rest.
    lines : PlatformLines, optional
        Mooring lines that move; otherwise they follow quasi-statically.
    """

    dofs: tuple[str, ...]
    mass: np.ndarray
    damping: np.ndarray
    stiffness: np.ndarray
    wind_inputs: np.ndarray
    quadratic_damping: np.ndarray
    rotor: RotorResponse | None = None
    moorings: MooringsInMotion | None = None
    lines: PlatformLines | None = None


@dataclass(frozen=True, eq=False, kw_only=True)
class Response:
    """Complex responses about the mean position, of one item or of many with a leading axis.

    Attributes
    ----------
    dofs : tuple of str
        The q degrees of freedom.
    excitation : Excitation
        What drives the model: m wave headings and the wind.
    motion : (..., q, r, n) complex array
        Motion per unit of each of the r inputs: waves at m headings, then the wind, the
        lateral wind, and the vertical and lateral gradient as far as they act.
    drag_damping : (..., 6, 6) array
        Linearised drag damping of the platform.
    iterations : int or (...) array
    converged : bool or (...) array
        Whether the linearisation and the third-order terms of drag have settled.
    undamped : (q, q, a, n) complex array
        Dynamic stiffness without drag, with the moorings at rest.
    memory_damping : (..., 6, 6, n) complex array or None
        Damping due to the third-order terms of drag.
    incoherent : (..., n, q, q) complex array
        One-sided spectra per rad/s of the motions without coherence with any input: of
        `Excitation.added_force`, and of what linearised drag leaves out.
    offset : (..., q) array
        Change of the mean position: by `Excitation.mean_force` and `drift_drag`, and because
        moorings hold a moving floater otherwise than one at rest.
    restoring : MeanRestoring or None
        Of moorings that were linearised over the motion.
    lines : LineResponse or None
        What moving mooring lines add to quasi-static ones.
    drift_drag : DriftDrag or None
        What drag in wave groups adds to the second-order forces.
    """

    dofs: tuple[str, ...]
    excitation: Excitation
    motion: np.ndarray
    drag_damping: np.ndarray
    iterations: int | np.ndarray
    converged: bool | np.ndarray
    undamped: np.ndarray
    memory_damping: np.ndarray | None
    incoherent: np.ndarray
    offset: np.ndarray
    restoring: MeanRestoring | None = None
    lines: LineResponse | None = None
    drift_drag: DriftDrag | None = None

    __repr__ = brief_repr

    def take(self, index: int | slice) -> Response:
        """Return the response to one load case of a batch, or to several."""
        return replace(
            self,
            excitation=self.excitation.take(index),
            motion=self.motion[index],
            drag_damping=self.drag_damping[index],
            iterations=np.asarray(self.iterations)[index],
            converged=np.asarray(self.converged)[index],
            memory_damping=None if self.memory_damping is None else self.memory_damping[index],
            incoherent=self.incoherent[index],
            offset=self.offset[index],
            restoring=self.restoring and self.restoring.take(index),
            lines=self.lines and self.lines.take(index),
            drift_drag=self.drift_drag and self.drift_drag.take(index),
        )

    @property
    def to_wave(self) -> np.ndarray:
        """Motion (..., m, n, q) per metre of wave amplitude at each heading."""
        return np.moveaxis(self.motion[..., : len(self.excitation.heading), :], -3, -1)

    @property
    def to_wind(self) -> np.ndarray:
        """Motion (..., n, q) per m/s of wind."""
        return to_input(self.motion, len(self.excitation.heading))

    @property
    def to_lateral(self) -> np.ndarray:
        """Motion (..., n, q) per m/s of lateral wind."""
        return to_input(self.motion, len(self.excitation.heading) + 1)

    @property
    def to_gradients(self) -> np.ndarray:
        """Motion (..., 2, n, q) per 1/s of the vertical and the lateral wind gradient."""
        first = len(self.excitation.heading) + 2
        return np.stack([to_input(self.motion, first + k) for k in (0, 1)], axis=-3)

    @cached_property
    def covariance(self) -> np.ndarray:
        """Covariance (..., q, q) of the motions."""
        weights = integration_weights(self.excitation.omega)
        energy = self.excitation.stacked(self.motion.shape[-2]) * weights
        size = np.sqrt(energy).astype(self.motion.real.dtype)
        motion = self.motion * size[..., None, :, :]
        motion = as_real(motion.reshape(*motion.shape[:-2], -1)).astype(float, copy=False)
        spectra = self.incoherent
        numbers = as_real(np.ascontiguousarray(spectra).reshape(*spectra.shape[:-2], -1))
        incoherent = (weights.astype(numbers.dtype) @ numbers)[..., ::2]
        incoherent = incoherent.reshape(*spectra.shape[:-3], *spectra.shape[-2:])
        return motion @ motion.swapaxes(-2, -1) + incoherent

    @cached_property
    def dynamic_stiffness(self) -> np.ndarray:
        """Dynamic stiffness (..., n, q, q) that was solved, drag included."""
        return self.stiffness_at(np.arange(len(self.excitation.omega)))

    def stiffness_at(self, index: np.ndarray) -> np.ndarray:
        """Return the dynamic stiffness (..., k, q, q) at some of the frequencies."""
        places, rows = platform_indices(self.dofs)
        omega = self.excitation.omega[index]
        damping = self.drag_damping[..., rows[:, None], rows, None]
        if self.memory_damping is not None:
            damping = damping + self.memory_damping[..., index]
        items = self.motion.shape[:-3]
        shared = np.moveaxis(self.undamped[..., index], 2, 0)
        shape = (*items, *shared.shape[1:])
        out = np.broadcast_to(shared if items else shared[0], shape).copy()
        out[..., places[:, None], places, :] += 1j * omega * damping
        if self.restoring is not None:
            out[..., places[:, None], places, :] += self.restoring.stiffening[..., None]
        if self.lines is not None:
            added = self.lines.force[..., : len(places), :]
            out[..., places[:, None], places, :] += added @ at_frequencies(self.lines.omega, omega)
        return np.moveaxis(out, -1, -3)


def to_input(transfer: np.ndarray, place: int) -> np.ndarray:
    """Return transfer functions (..., n, q) to one input of (..., q, r, n), zero if it is
    absent.
    """
    if place < transfer.shape[-2]:
        return np.moveaxis(transfer[..., place, :], -2, -1)
    return np.zeros((*transfer.shape[:-3], transfer.shape[-1], transfer.shape[-3]), dtype=complex)


@cache
def _other_places(dofs: tuple[str, ...]) -> np.ndarray:
    """Return the places of the degrees of freedom that are not platform motions."""
    return np.array([k for k, d in enumerate(dofs) if d not in PLATFORM_DOFS], dtype=int)


def prepare(
    system: System, omega: np.ndarray, heading: np.ndarray, *, low_frequency: str = "hold"
) -> HydroOnGrid:
    """Return the hydrodynamics of a system on a frequency grid, to be used for many solutions.

    Parameters
    ----------
    omega : (n,) array
        [rad/s]
    heading : (m,) array
        Directions of wave propagation [rad].
    low_frequency : str
        How the excitation continues below its data; see `excitation_at`.

    Raises
    ------
    ValueError
        For a heading outside the data.
    """
    hydro = system.hydro
    omega, heading = np.asarray(omega, dtype=float), np.asarray(heading, dtype=float)
    added_mass, damping = radiation_at(hydro, omega)
    force = excitation_at(hydro, omega, heading, low_frequency=low_frequency)
    drag = elements_in_waves(
        system.drag,
        omega,
        heading,
        depth=hydro.depth,
        gravity=hydro.gravity,
        current=system.current,
    )
    return hydro_on_grid(omega, heading, added_mass[None], damping[None], force[None], drag)


def hydro_on_grid(
    omega: np.ndarray,
    heading: np.ndarray,
    added_mass: np.ndarray,
    radiation_damping: np.ndarray,
    wave_force: np.ndarray,
    drag: DragElements,
) -> HydroOnGrid:
    """Return the hydrodynamics of a hulls.

    Parameters
    ----------
    omega, heading : (n,), (m,) array
        [rad/s], [rad]
    added_mass, radiation_damping : (a, n, 6, 6) array
    wave_force : (a, m, n, 6) complex array
        Per metre of wave amplitude.
    """
    radiation = np.empty((6, 6, len(added_mass), len(omega)), dtype=complex)
    radiation.real = -(omega**2) * added_mass.transpose(2, 3, 0, 1)
    radiation.imag = omega * radiation_damping.transpose(2, 3, 0, 1)
    force = np.ascontiguousarray(wave_force.transpose(3, 1, 0, 2))
    return HydroOnGrid(
        omega=omega, heading=heading, radiation=radiation, wave_force=force, drag=drag
    )


def solve(
    system: System,
    mean: MeanPosition,
    spectra: Excitation,
    *,
    grid: HydroOnGrid | None = None,
    drag: str = "relative",
    tolerance: float = 1e-4,
    limit: int = 40,
    workers: int = 1,
) -> Response:
    """Return the response of a floating turbine about its mean position.

    Parameters
    ----------
    spectra : Excitation
        Of one state, or of many with a leading axis.
    grid : HydroOnGrid, optional
        From `prepare`; computed with default settings when it is not given.
    drag : str
        Velocity that quadratic drag is linearised for: "relative" between water and body at each
        element, "body" of each element alone, "global" one for all strips and one for all end
        plates; "third_order" adds to "relative" what the linearisation leaves out (without a
        current); "none" leaves drag out.
    tolerance : float
        Largest change of a drag coefficient, over the largest coefficient, when it has settled.
    limit : int
        Largest number of iterations.
    workers : int
        Threads that share many states.

    Raises
    ------
    ValueError
        For an unknown drag model.
    """
    grid = grid or prepare(system, spectra.omega, spectra.heading)
    matrices, moorings = constant_matrices(system, mean), None
    if mean.mooring is not None and system.mooring is not None:
        moorings = moorings_in_motion(system.mooring, mean, system.dofs, spectra.mean_force)
        matrices = replace(matrices, moorings=moorings)
        if system.mooring.dynamics:
            lines = _drifted_lines(system.mooring, moorings, tuple(grid.heading))
            matrices = replace(matrices, lines=lines)
    many = respond(
        matrices, grid, spectra, drag=drag, tolerance=tolerance, limit=limit, workers=workers
    )
    if spectra.wind_spectrum.ndim > 1:
        return many
    return replace(
        many,
        motion=many.motion[0],
        drag_damping=many.drag_damping[0],
        iterations=int(np.max(many.iterations)),
        converged=bool(np.all(many.converged)),
        memory_damping=None if many.memory_damping is None else many.memory_damping[0],
        incoherent=many.incoherent[0],
        offset=many.offset[0],
        restoring=many.restoring and many.restoring.take(0),
        lines=many.lines and many.lines.take(0),
        drift_drag=many.drift_drag and many.drift_drag.take(0),
    )


def _drifted_lines(
    mooring: MooringSystem, moorings: MooringsInMotion, heading: tuple[float, ...]
) -> PlatformLines:
    """Return the lines where the mean forces of the states push the floater.

    Offsets are rounded, so that many states share lines.
    """
    at_rest, p = moorings.rest.offset, len(moorings.rows)
    if not np.any(moorings.force):
        return _lines_at(mooring, at_rest.tobytes(), heading)
    shift = np.zeros((len(moorings.force), 6))
    still = np.zeros((len(shift), p, p))
    shift[:, moorings.rows] = moorings.averaged(still).offset
    offset = np.tile(at_rest, (len(shift), 1))
    step = max(_SAME_PLACE, np.ptp(shift[:, :2], axis=0).max() / _PLACES)
    offset[:, :2] += step * np.rint(shift[:, :2] / step)
    places, item = np.unique(offset, axis=0, return_inverse=True)
    lines = _lines_at(mooring, places.tobytes(), heading)
    return lines.take(item.ravel()) if len(places) > 1 else lines


@lru_cache(maxsize=32)
def _lines_at(mooring: MooringSystem, offset: bytes, heading: tuple[float, ...]) -> PlatformLines:
    """Return the lines at platform offsets (a, 6), which many solutions share."""
    state = mooring_state(mooring, np.frombuffer(offset).reshape(-1, 6))
    return platform_lines(mooring, state, heading)


def constant_matrices(system: System, mean: MeanPosition) -> MotionMatrices:
    """Return the constant matrices of a system about its mean position."""
    return MotionMatrices(
        dofs=system.dofs,
        mass=system.mass[None],
        damping=system.damping[None],
        stiffness=mean.stiffness[None],
        wind_inputs=system.wind_inputs,
        quadratic_damping=system.quadratic_damping,
        rotor=system.rotor,
    )


def undamped_stiffness(matrices: MotionMatrices, grid: HydroOnGrid) -> np.ndarray:
    """Return the dynamic stiffness (q, q, a, n) without drag."""
    places, rows = platform_indices(matrices.dofs)
    mass, damping, stiffness = (
        m.transpose(1, 2, 0)[..., None]
        for m in (matrices.mass, matrices.damping, matrices.stiffness)
    )
    items = max(mass.shape[2], stiffness.shape[2], grid.radiation.shape[2])
    out = np.empty((*mass.shape[:2], items, len(grid.omega)), dtype=complex)
    np.multiply(mass, -(grid.omega**2), out=out.real)
    out.real += stiffness
    out.imag = grid.omega * damping
    out[places[:, None], places] += grid.radiation[rows[:, None], rows]
    if matrices.rotor is not None:
        follow = 1j * grid.omega * matrices.rotor.to_velocity(grid.omega, matrices.dofs)
        out[_signal_places(matrices.dofs)] -= follow[:, :, None]
    return out


def _signal_places(dofs: tuple[str, ...]) -> list[int]:
    """Return the places of the rotor's signals."""
    return [dofs.index(name) for name in ROTOR_SIGNALS]


def respond(
    matrices: MotionMatrices,
    grid: HydroOnGrid,
    spectra: Excitation,
    *,
    drag: str = "relative",
    tolerance: float = 1e-4,
    limit: int = 40,
    workers: int = 1,
) -> Response:
    """Return the response of items, always with a leading axis; see `solve`.

    Parameters
    ----------
    matrices, grid : MotionMatrices, HydroOnGrid
        Of one floater, or of a designs.
    spectra : Excitation
        Of one state, or of many with a leading axis, one for each design.
    """
    if drag not in DRAG_MODELS:
        raise ValueError(f"drag model {drag!r} is none of {', '.join(DRAG_MODELS)}")
    equations, undamped, followers = _platform_equations(matrices, grid, spectra, drag)
    count = len(equations.amplitude)
    each = max(len(grid.omega) * len(grid.heading), _LAGS if drag == "third_order" else 0)
    size = max(1, _EQUATIONS // each)
    size = math.ceil(count / math.ceil(count / size))  # parts of equal size
    parts = [slice(k, k + size) for k in range(0, count, size)]
    added, (_, rows) = spectra.added_force, platform_indices(matrices.dofs)
    sea = spectra.drifting_sea if drag == "third_order" and len(grid.heading) == 1 else None
    lines = None if matrices.lines is None else matrices.lines.keep(rows)
    if added is not None:
        added = added[..., rows[:, None], rows].reshape(-1, len(grid.omega), len(rows), len(rows))

    found = _arrays(matrices.dofs, equations, spectra.added_force is not None, tolerance)

    def solve_part(part: slice) -> _MooredPart:
        moorings = matrices.moorings and matrices.moorings.take(part)
        moving = lines and lines.take(part)

        def solve_one(some: PlatformEquations) -> PlatformSolution:
            return solve_moored(some, moorings, moving, tolerance, limit)

        if added is None:
            solution = solve_one(equations.take(part))
        else:
            some = equations.take(part)
            if sea is not None:
                inputs, waves = some.amplitude.shape[1], sea.waves.reshape(count, -1)[part]
                drift = slow_drift(sea.drift, waves, grid.heading[0], rows, inputs)
                some = replace(some, drift=drift)
            solution = _with_added_force(some, added[part], solve_one)
        following = followers[:, :, part] if followers.shape[2] > 1 else followers
        _write(found, part, matrices.dofs, solution, following)
        return solution.restoring, solution.lines, solution.drift_drag

    if workers > 1 and len(parts) > 1:
        from concurrent.futures import ThreadPoolExecutor  # here, because it takes long to import

        with ThreadPoolExecutor(workers) as pool:
            held, moved, damped = zip(*pool.map(solve_part, parts), strict=True)
    else:
        held, moved, damped = zip(*map(solve_part, parts), strict=True)
    response = Response(
        dofs=matrices.dofs,
        excitation=spectra,
        undamped=undamped,
        offset=np.zeros((count, len(matrices.dofs))),
        restoring=joined_restoring([part for part in held if part is not None]),
        lines=joined_lines([part for part in moved if part is not None]),
        drift_drag=joined_drag([part.among(rows, 6) for part in damped if part is not None]),
        memory_damping=found.pop("memory_damping", None),
        **found,
    )
    return response if response.restoring is None else _about_mean_position(response, matrices)


def _about_mean_position(response: Response, matrices: MotionMatrices) -> Response:
    """Return a response with the offsets (s, q) of all degrees of freedom, which follow the
    platform.
    """
    restoring, moorings = response.restoring, matrices.moorings
    places = platform_indices(response.dofs)[0]
    assert restoring is not None
    assert moorings is not None
    if response.drift_drag is not None:
        force = moorings.force + response.drift_drag.mean_force[..., moorings.rows]
        moved = response.covariance[..., places[:, None], places]
        drifted = replace(moorings, force=force).averaged(moved, restoring)
        restoring = replace(drifted, residual=restoring.residual)
    follow = np.linalg.inv(matrices.stiffness)[..., places]
    force = np.linalg.solve(follow[..., places, :], restoring.offset[..., None])
    return replace(response, restoring=restoring, offset=(follow @ force)[..., 0])


def _with_added_force(
    equations: PlatformEquations,
    spectra: np.ndarray,
    solve_one: Callable[[PlatformEquations], PlatformSolution],
) -> PlatformSolution:
    """Return the solution with a force of cross spectra (s, n, p, p) that no input causes.

    Its factors are inputs of their own while drag is iterated.
    """
    inputs = equations.amplitude.shape[1]
    factor = semidefinite_factor(spectra.transpose(2, 3, 0, 1))
    solution = solve_one(with_force(equations, inputs, factor))
    motion = np.ascontiguousarray(solution.motion[:, inputs:].transpose(2, 3, 0, 1))
    incoherent = motion @ motion.conj().swapaxes(2, 3)
    if solution.incoherent is not None:
        incoherent += solution.incoherent
    return replace(solution, motion=solution.motion[:, :inputs], incoherent=incoherent)


def _platform_equations(
    matrices: MotionMatrices, grid: HydroOnGrid, spectra: Excitation, drag: str
) -> tuple[PlatformEquations, np.ndarray, np.ndarray]:
    """Return the equations, the undamped stiffness (q, q, a, n), and the followers (k, p + r, a,
    n).

    The k degrees of freedom that are not platform motions follow: they are the last r columns of
    the followers minus the first p times the platform motions.
    """
    omega = grid.omega
    places, rows = platform_indices(matrices.dofs)
    rest = _other_places(matrices.dofs)
    undamped = undamped_stiffness(matrices, grid)
    force = _forces(matrices, grid, spectra)
    count, items = len(places), max(undamped.shape[2], force.shape[2])
    system = np.empty((count, count + force.shape[1], items, len(omega)), dtype=complex)
    system[:, :count], system[:, count:] = undamped[places[:, None], places], force[places]
    followers = np.zeros((0, *system.shape[1:]), dtype=complex)
    if len(rest):
        own = undamped[rest[:, None], rest]
        driven = np.concatenate([undamped[rest[:, None], places], force[rest]], axis=1)
        followers = solve_elementwise(lambda: np.concatenate([own, driven], axis=1))
        for k, row in enumerate(rest):
            system -= undamped[places, row][:, None] * followers[k]
    variance = spectra.stacked(force.shape[1]) * integration_weights(omega)
    variance = variance.reshape(-1, *variance.shape[-2:])
    variance = np.broadcast_to(variance, (max(len(variance), items), *variance.shape[1:]))
    waves = variance[:, : len(grid.heading)]
    quadratic = matrices.quadratic_damping[rows[:, None], rows]
    problem = drag_problem(grid.drag.keep(rows), quadratic, drag, waves)
    equations = PlatformEquations(
        omega=omega, system=system, amplitude=np.sqrt(variance), drag=problem
    )
    return equations, undamped, followers


def _forces(matrices: MotionMatrices, grid: HydroOnGrid, spectra: Excitation) -> np.ndarray:
    """Return the forces (q, r, a, n) of waves at every heading and of the wind inputs that act."""
    places, rows = platform_indices(matrices.dofs)
    m, shape = len(grid.heading), grid.wave_force.shape[2:]
    acts = np.any(matrices.wind_inputs, axis=1)
    acts[1] &= np.any(spectra.lateral_spectrum)
    acts[2:] &= np.any(spectra.gradient_spectrum)
    winds = int(np.max(np.flatnonzero(acts) + 1, initial=0))
    out = np.zeros((len(matrices.dofs), m + winds, *shape), dtype=complex)
    out[places, :m] = grid.wave_force[rows]
    out[:, m:] = matrices.wind_inputs[:winds].T[..., None, None]
    if winds and matrices.rotor is not None:
        out[_signal_places(matrices.dofs), m] += matrices.rotor.to_gusts(grid.omega)[:, None]
    return out


def _arrays(
    dofs: tuple[str, ...], equations: PlatformEquations, added_force: bool, tolerance: float
) -> dict[str, np.ndarray]:
    """Return the arrays of a response, to be written.

    Spectra of incoherent motions take memory only where there can be any.
    """
    p, columns, _, n = equations.system.shape
    q, count = len(dofs), len(equations.amplitude)
    out = {
        "motion": np.empty(
            (count, q, columns - p, n), dtype=np.complex64 if is_rough(tolerance) else complex
        ),
        "drag_damping": np.zeros((count, 6, 6)),
        "iterations": np.zeros(count, dtype=int),
        "converged": np.zeros(count, dtype=bool),
        "incoherent": np.broadcast_to(np.complex64(0), (count, n, q, q)),
    }
    if equations.drag.model == "third_order":
        out["memory_damping"] = np.zeros((count, p, p, n), dtype=np.complex64)
    if equations.drag.model == "third_order" or added_force:
        out["incoherent"] = np.zeros((count, n, q, q), dtype=np.complex64)
    return out


def _write(
    out: dict[str, np.ndarray],
    part: slice,
    dofs: tuple[str, ...],
    solution: PlatformSolution,
    followers: np.ndarray,
) -> None:
    """Write the responses of some items in all degrees of freedom."""
    (places, rows), rest = platform_indices(dofs), _other_places(dofs)
    p, motion = len(places), out["motion"][part]
    motion[:, places] = solution.motion.transpose(2, 0, 1, 3)
    for row, follow in zip(rest, followers, strict=True):
        moved = follow[p:] - (follow[:p, None] * solution.motion).sum(axis=0)
        motion[:, row] = moved.transpose(1, 0, 2)
    out["drag_damping"][part, rows[:, None], rows] = solution.damping
    out["iterations"][part], out["converged"][part] = solution.iterations, solution.converged
    if solution.memory_damping is not None:
        out["memory_damping"][part] = solution.memory_damping
    if solution.incoherent is not None:
        _write_spectra(out["incoherent"][part], solution.incoherent, followers, places, rest)


def _write_spectra(
    out: np.ndarray,
    platform: np.ndarray,
    followers: np.ndarray,
    places: np.ndarray,
    rest: np.ndarray,
) -> None:
    """Write the spectra (s, n, q, q) of all motions that follow from those of the platform."""
    p, order = len(places), np.concatenate([places, rest])
    in_order = np.array_equal(order, np.arange(len(order)))
    spectra = out if in_order else np.empty_like(out)
    spectra[..., :p, :p] = platform
    if len(rest):
        reach = -followers[:, :p].transpose(2, 3, 0, 1).astype(np.complex64)
        along = reach @ platform
        spectra[..., p:, :p], spectra[..., :p, p:] = along, along.conj().swapaxes(2, 3)
        spectra[..., p:, p:] = along @ reach.conj().swapaxes(2, 3)
    if not in_order:
        out[..., order[:, None], order] = spectra
