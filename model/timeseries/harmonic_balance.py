"""Response to a wave record with quadratic drag instead of its linearisation.

The linear parts are solved in the frequency domain. The drag force is evaluated in the time domain
and transformed back, until both agree (alternating frequency-time harmonic balance [2]). The record
is periodic, as the waves of OpenFAST are.

References
----------
[2] T. M. Cameron and J. H. Griffin, J. Appl. Mech. 56 (1989) 149-154, doi:10.1115/1.3176036
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from model import fourier
from model.conventions import PLATFORM_DOFS, dof_unit, platform_indices
from model.dynamics.dofs import platform_matrix, reindex
from model.dynamics.excitation import calm
from model.dynamics.solve import linear_terms
from model.hydro.drag.elements import high_pass
from model.hydro.drag.linearisation import QuadraticDamping
from model.loads.channels import LinearOutputs
from model.mooring.channels import tension_names
from model.mooring.dynamic import LineResponse, at_frequencies, nonlinear_variance_factor
from model.mooring.quasi_static import MeanRestoring
from model.system.assemble import MeanPosition, System, to_platform
from model.system.response import platform_drag

NEGLIGIBLE = 1e-4  # of the largest translation or rotation: smaller motions need not converge
SLOW = 0.9  # ratio of successive changes above which the drag damping is updated
RELAXATION = 0.6  # fraction of a step that is taken after such an update


@dataclass(frozen=True, eq=False, kw_only=True)
class RecordModel:
    """A system prepared for wave records of one length.

    Attributes
    ----------
    step : float
        Time step [s].
    omega : (k,) array
        Angular frequencies that are solved [rad/s].
    damping : (r, r) array
        Linearised drag damping of the platform's degrees of freedom, which speeds up the iteration.
    receptance : (k, q, q) array
        Motions per unit of force, that damping included.
    force : (k, q) array
        Wave force per metre of wave amplitude.
    water : (2 s, k) array
        Water velocity per metre along the two directions that each drag element resists.
    current : (2 s,) array
        Steady current along these directions [m/s].
    motion : (2 s, r) array
        Motion of the elements along these directions per unit of platform motion.
    lines : LineResponse or None
        Of dynamic mooring lines.
    """

    system: System
    samples: int
    step: float
    omega: np.ndarray
    damping: np.ndarray
    receptance: np.ndarray
    force: np.ndarray
    water: np.ndarray
    current: np.ndarray
    motion: np.ndarray
    quadratic: QuadraticDamping
    lines: LineResponse | None


@dataclass(frozen=True, eq=False, kw_only=True)
class RecordResponse:
    """Response to one wave record.

    Attributes
    ----------
    omega : (k,) array
        Angular frequencies [rad/s].
    amplitude : (k, q) array
        Complex Fourier sums of the degrees of freedom [m s or rad s over the time step].
    step : float
        Time step [s].
    iterations : int
        Evaluations of the drag force.
    change : float
        Relative change of the motions in the last iteration.
    tension : (2 l, k) array or None
        Complex Fourier sums of the dynamic tension of l lines at fairleads, then anchors.
    tension_scale : (2 l,) array or None
        Factors on their whole tension, for the variance of `nonlinear_variance_factor`.
    """

    omega: np.ndarray
    amplitude: np.ndarray
    samples: int
    step: float
    iterations: int
    change: float
    tension: np.ndarray | None = None
    tension_scale: np.ndarray | None = None


def record_model(
    system: System,
    mean: MeanPosition,
    samples: int,
    step: float,
    heading: float,
    drag_damping,
    *,
    highest: float = 2 * np.pi * 0.6,
    restoring: MeanRestoring | None = None,
    lines: LineResponse | None = None,
) -> RecordModel:
    """Prepare a system for wave records of one length.

    Parameters
    ----------
    step : float
        Time step [s].
    heading : float
        Direction of the waves [rad].
    drag_damping : (6, 6) array
        Linearised drag damping, the start of the iteration.
    highest : float
        Frequency above which nothing is solved [rad/s].
    restoring : MeanRestoring, optional
        Of moorings that were linearised over the motion.
    lines : LineResponse, optional
        Of dynamic mooring lines, with the drag of a sea state.
    """
    omega = 2 * np.pi * np.fft.rfftfreq(samples, step)
    omega = omega[1 : int(np.searchsorted(omega, highest))]
    rows, waves = platform_indices(system.dofs)[1], calm(omega, [heading])
    damping = np.asarray(drag_damping)[np.ix_(rows, rows)]
    terms = linear_terms(
        [*system.linear_forces, *system.user_forces], system.dofs, mean.offset, waves
    )
    stiffness, force = terms.impedance(omega), np.asarray(terms.excitation)[..., 0].copy()
    if moorings := restoring or mean.mooring:
        stiffness += platform_matrix(system.dofs, moorings.stiffness)
    if lines is not None:
        moored = np.moveaxis(lines.force @ at_frequencies(lines.omega, omega), -1, 0)
        own, by_waves = np.split(moored, [len(PLATFORM_DOFS)], axis=-1)
        stiffness += platform_matrix(system.dofs, own)
        force -= reindex(by_waves.sum(axis=-1), PLATFORM_DOFS, system.dofs)
    unfiltered = replace(system, drag=replace(system.drag, cutoff=0 * system.drag.cutoff))
    elements = platform_drag(unfiltered).elements(omega, waves.heading)
    flow = elements.current
    return RecordModel(
        system=system,
        samples=samples,
        step=step,
        omega=omega,
        damping=damping,
        receptance=np.linalg.inv(_with_damping(stiffness, damping, omega, system.platform)),
        force=force,
        water=elements.water_along()[0, :, 0],
        current=np.zeros(2 * len(system.drag)) if flow is None else flow.ravel(),
        motion=elements.motion[0][:, rows],
        quadratic=QuadraticDamping(system.quadratic_damping, system.quadratic_motion[:, rows]),
        lines=lines,
    )


def solve_record(
    prepared: RecordModel,
    elevation,
    *,
    added_force=None,
    start=None,
    tolerance: float = 1e-4,
    limit: int = 60,
) -> RecordResponse:
    """Steady response to a periodic wave record with quadratic drag.

    Parameters
    ----------
    elevation : (t,) array
        Wave elevation [m].
    added_force : (t, 6) array, optional
        Further forces on the platform, as those of second order [N, N m].
    start : (k, q) array, optional
        Amplitudes to start from, for example those of a similar system.
    tolerance : float
        Relative change of the motions at which the iteration ends. Motions smaller than
        `NEGLIGIBLE` times the largest of their kind are compared with that bound: in head waves
        sway, roll and yaw are numerical noise.

    Raises
    ------
    ValueError
        The record has another length than the prepared one, or the iteration does not converge.
    """
    elevation = np.asarray(elevation, dtype=float)
    if len(elevation) != prepared.samples:
        raise ValueError(
            f"the model is prepared for {prepared.samples} samples, the record has {len(elevation)}"
        )
    platform, omega = prepared.system.platform, prepared.omega
    waves = np.fft.rfft(elevation)[1 : 1 + len(omega)]
    force, water = prepared.force * waves[:, None], _to_time(prepared.water * waves, len(elevation))
    water += prepared.current[:, None]
    if added_force is not None:
        added = np.fft.rfft(added_force, axis=0)[1 : 1 + len(omega)]
        force += reindex(added, PLATFORM_DOFS, prepared.system.dofs)
    damping, receptance = prepared.damping, prepared.receptance
    amplitude = _motions(receptance, force) if start is None else start
    fraction, change = 1.0, np.inf
    for iterations in range(1, limit + 1):
        velocity = (1j * omega[:, None] * amplitude[:, platform]).T
        moving = _to_time(velocity, len(elevation))
        relative = _filtered(prepared, water - prepared.motion @ moving)
        drag = np.fft.rfft(_drag_force(prepared, relative, moving))[:, 1 : 1 + len(omega)]
        total = force.copy()
        total[:, platform] += (drag + damping @ velocity).T
        correction = _motions(receptance, total) - amplitude
        previous, change = change, _relative_change(prepared.system, amplitude, correction)
        if change < tolerance:
            amplitude = amplitude + correction
            return RecordResponse(
                omega=omega,
                amplitude=amplitude,
                samples=len(elevation),
                step=prepared.step,
                iterations=iterations,
                change=change,
                tension=_line_tension(prepared, to_platform(prepared.system, amplitude), waves),
                tension_scale=None
                if prepared.lines is None
                else np.sqrt(nonlinear_variance_factor(prepared.lines.nonlinearity)).ravel(),
            )
        if change <= SLOW * previous:
            amplitude = amplitude + fraction * correction
            continue
        added = _equivalent_damping(prepared, relative, moving) - damping
        dynamic = _with_damping(np.linalg.inv(receptance), added, omega, platform)
        damping, receptance = damping + added, np.linalg.inv(dynamic)
        amplitude, fraction, change = _motions(receptance, force), RELAXATION, np.inf
    raise ValueError(
        f"drag did not converge on the wave record: change {previous:.2g} after {limit} iterations"
    )


def record_channels(outputs: LinearOutputs, response: RecordResponse, names=None) -> np.ndarray:
    """Time series of output channels, deviations from the mean.

    Parameters
    ----------
    names : sequence of str, optional
        Channels (c), by default all.

    Returns
    -------
    (t, c) array
        In the SI units of `outputs`.
    """
    index = [outputs.names.index(n) for n in (names or outputs.names)]
    iw, x = 1j * response.omega[:, None], response.amplitude
    amplitude = (
        x @ outputs.position[index].T
        + iw * (x @ outputs.velocity[index].T)
        + iw**2 * (x @ outputs.acceleration[index].T)
    )
    if response.tension is not None and response.tension_scale is not None:
        ends, wanted = tension_names(len(response.tension) // 2), tuple(names or outputs.names)
        amplitude += reindex(response.tension.T, ends, wanted)
        amplitude *= 1 + reindex(response.tension_scale - 1, ends, wanted)
    return _to_time(amplitude.T, response.samples).T


def _line_tension(
    prepared: RecordModel, motion: np.ndarray, waves: np.ndarray
) -> np.ndarray | None:
    """Return the dynamic tension (2 l, k) of lines for platform motions (k, 6) and waves."""
    if prepared.lines is None:
        return None
    per_drive = prepared.lines.tension @ at_frequencies(prepared.lines.omega, prepared.omega)
    drive = np.column_stack([motion, waves])[:, : per_drive.shape[-2]].T
    return (per_drive * drive).sum(axis=-2).reshape(-1, len(waves))


def _motions(receptance: np.ndarray, force: np.ndarray) -> np.ndarray:
    return np.einsum("kij,kj->ki", receptance, force)


def _with_damping(stiffness, damping, omega, platform) -> np.ndarray:
    """Dynamic stiffness (k, q, q) with damping (r, r) of the platform added."""
    out = np.array(stiffness)
    out[:, np.asarray(platform)[:, None], platform] += 1j * omega[:, None, None] * damping
    return out


def _relative_change(system: System, amplitude: np.ndarray, correction: np.ndarray) -> float:
    """Largest correction of a degree of freedom relative to its motion."""
    size = np.linalg.norm(amplitude + correction, axis=0)
    rotates = np.array([dof_unit(d) == "rad" for d in system.dofs])
    largest = np.where(rotates, size[rotates].max(initial=0.0), size[~rotates].max(initial=0.0))
    scale = np.maximum(np.maximum(size, NEGLIGIBLE * largest), np.finfo(float).tiny)
    return float(np.max(np.linalg.norm(correction, axis=0) / scale))


def _filtered(prepared: RecordModel, relative: np.ndarray) -> np.ndarray:
    """Apply the high-pass filters of the elements to their velocities (2 s, t), in place."""
    cutoff = prepared.system.drag.cutoff.repeat(2)
    if (rows := cutoff > 0).any():
        sums = np.fft.rfft(relative[rows])[:, 1 : 1 + len(prepared.omega)]
        sums *= high_pass(prepared.omega, cutoff[rows, None])
        relative[rows] = _to_time(sums, prepared.samples)
    return relative


def _drag_force(prepared: RecordModel, relative: np.ndarray, moving: np.ndarray) -> np.ndarray:
    """Drag force (r, t) on the platform.

    Relative velocities (2 s, t) are those of the elements, moving (r, t) those of the platform.
    """
    pairs = relative.reshape(len(relative) // 2, 2, relative.shape[1])
    speed = np.sqrt(pairs[:, 0] ** 2 + pairs[:, 1] ** 2)
    drag = prepared.system.drag
    speed[drag.one_sided > 0] += pairs[drag.one_sided > 0, 0]
    out = (prepared.motion.T * drag.factors.ravel()) @ (speed[:, None] * pairs).reshape(
        relative.shape
    )
    return out + prepared.quadratic.force(moving)


def _equivalent_damping(
    prepared: RecordModel, relative: np.ndarray, moving: np.ndarray
) -> np.ndarray:
    """Damping (r, r) of the same work: E[|u|^3] / E[|u|^2] of each velocity; see `_drag_force`."""
    square = (relative.reshape(len(relative) // 2, 2, relative.shape[1]) ** 2).sum(axis=1)
    coefficient = (square**1.5).mean(axis=1) / np.maximum(square.mean(axis=1), 1e-300)
    coefficient = coefficient[:, None] * prepared.system.drag.factors
    out = prepared.motion.T @ (coefficient.reshape(-1, 1) * prepared.motion)
    moving = prepared.quadratic.motion @ moving
    speed = (np.abs(moving) ** 3).mean(axis=1) / np.maximum((moving**2).mean(axis=1), 1e-300)
    return out + prepared.quadratic.linear(speed)


def _to_time(amplitude: np.ndarray, samples: int) -> np.ndarray:
    """Time series (..., t) of Fourier sums (..., k) from the first harmonic on."""
    return fourier.series(np.insert(amplitude * (2 / samples), 0, 0.0, axis=-1), samples, axis=-1)
