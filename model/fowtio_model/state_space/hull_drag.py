"""Quadratic drag of the hull beside state spaces that contain its linearisation.

Where the velocity u of the waves is known, an element with the velocity w has Morison's drag
K |r| r of the flow r = u + current - w. It replaces the linearised damping and `exciting_drag`.

Otherwise, the drag of the flow r = current - w is averaged over the random relative velocity of
the load case, whose Borgman coefficient is b:

    F = K √(b² + |r|²) r.

This is Morison's drag in still water, and its statistical linearisation for a small r. Between
these limits it is within 3 % of the Gaussian mean for a flow along one direction.

The random motion of the hull is part of b already. To count it once, the nonlinear part of F has
the factor max(0, 1 - L² / |w|²), where L is `COVERED` times σ of w. Both b² and L² are sums of a
part of the waves and a part of the turbulence, which grow with the squares of their sizes.
templates/fmu/drag.h evaluates the force.

Theory: docs/theory/methods.md#drag-of-the-hull
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
import scipy

from fowtio_model.dynamics.dofs import PLATFORM, reindex
from fowtio_model.dynamics.force import Force, LinearisedForce, LinearTerms
from fowtio_model.dynamics.motion import Motion
from fowtio_model.frequencies import integration_weights
from fowtio_model.hydro.drag.elements import borgman_coefficients, resisted_directions
from fowtio_model.hydro.drag.forces import (
    DriftDamping,
    MeanDrag,
    MorisonDrag,
    SplashZoneDrag,
    ThirdOrderDrag,
    velocity_products,
)
from fowtio_model.hydro.drag.linearisation import DragProblem, relative_covariance
from fowtio_model.interpolation import interpolate
from fowtio_model.system.response import Response

COVERED = 3.0  # faster motions add less than 1 % to the damping of a Gaussian velocity
_TOLERANCE = 0.01  # root mean square of the relative error of the force with fewer elements
_SAMPLES = 200  # velocities of that fit; their forces far outnumber the chosen elements


@dataclass(frozen=True, eq=False, kw_only=True)
class HullDrag:
    """The drag of elements with two directions each, at several operating points.

    Attributes
    ----------
    position : (elements, 3) array
        Where the wave kinematics are evaluated [m].
    direction : (elements, 2, 3) array
        Unit vectors along which the waves act; zero for a damping matrix.
    motion : (elements, 2, 6) array
        Velocity of the elements per unit of the platform velocities.
    force : (elements, 2, 6) array
        Force on the platform per unit of |r| r [kg/m, kg].
    current : (elements, 2) array
        Velocity of the current along the directions [m/s].
    one_sided : (elements,) array
        1 for plates with the drag K |r| r + K r² along their first direction.
    squares : (points, elements, 3, 2) array
        b² of both directions and L² [m²/s²], due to the waves and due to the turbulence.
    damping : (points, 6, 6) array
        The drag damping that the state spaces contain.
    mean : (points, 6) array
        The mean drag of the random velocities [N, N m], which the state spaces lack.
    height : float
        Significant wave height of the load case [m].
    intensity : (points,) array
        Its turbulence intensity.
    """

    position: np.ndarray
    direction: np.ndarray
    motion: np.ndarray
    force: np.ndarray
    current: np.ndarray
    one_sided: np.ndarray
    squares: np.ndarray
    damping: np.ndarray
    mean: np.ndarray
    height: float
    intensity: np.ndarray

    def element_forces(
        self,
        velocity: np.ndarray,
        borgman_square: np.ndarray | float = 0.0,
        water: np.ndarray | float = 0.0,
    ) -> np.ndarray:
        """Return the drag (samples, elements, 6) at platform velocities, less the drag at rest.

        The drag is K √(b² + |r|²) r in the relative flow r. `velocity` has the shape (samples, 6).
        `borgman_square` (elements, 2) is b² [m²/s²]; it is zero in still water. `water` (samples,
        elements, 2) is the velocity of the waves [m/s].
        """

        def signed_square(flow: np.ndarray) -> np.ndarray:
            speed = np.sqrt(borgman_square + (flow**2).sum(axis=-1, keepdims=True))
            # A one-sided plate has the further term r², along its first direction.
            return (speed + self.one_sided[:, None] * flow[..., :1]) * flow

        # t: sample, e: element, a: direction of the element, i: platform motion
        flow = water + self.current - np.einsum("eai,ti->tea", self.motion, velocity)
        change = signed_square(flow) - signed_square(self.current)
        return np.einsum("tea,eai->tei", change, self.force)

    def equivalent_velocities(self, point: int) -> np.ndarray:
        """Return velocity amplitudes (6,) [m/s, rad/s] for the damping of an operating point.

        A harmonic motion of this size loses as much energy by the damping as by the quadratic drag
        in still water without current. The value is zero for a motion without drag.
        """
        speed = np.linalg.norm(self.motion, axis=1, keepdims=True)
        # At the amplitude V, the drag K |v| v is equivalent to the damping 8 K V / (3 π).
        per_amplitude = 8 / (3 * np.pi) * (self.force * speed * self.motion).sum(axis=(0, 1))
        damping = np.diag(self.damping[point])
        return np.divide(damping, per_amplitude, out=np.zeros(6), where=per_amplitude > 0)


def hull_drag(
    drag: MorisonDrag,
    responses: Sequence[Response],
    third_order: np.ndarray,
    height: float,
    intensity: np.ndarray,
) -> HullDrag:
    """Return the hull's quadratic drag for a simulation, as elements with two directions each.

    The elements are those of the drag members, then the columns of the quadratic damping matrix.

    Each operating point has one of the `responses`, a `third_order_damping` (6, 6) and a turbulence
    `intensity`. `height` is their significant wave height [m].
    """
    problems = [drag.problem(response.excitation.batched()) for response in responses]
    members = problems[0].elements
    quadratic = problems[0].quadratic
    # Both are (elements, 2 directions, 6): the velocity per platform velocity, and the platform
    # force per |r| r of the relative flow r.
    motion = members.motion.reshape(-1, 2, 6)
    force = members.factors[0, ..., None] * motion
    current = np.zeros((len(motion), 2)) if members.current is None else members.current

    # The quadratic damping is the force -Tᵀ B (|v| v) of some velocities v = T x'. Each v becomes
    # an element with one direction, in water at rest. Its platform force is a column of Tᵀ B.
    first_direction = np.array([[1.0], [0.0]])
    columns = quadratic.matrix.T @ quadratic.motion
    motion = np.vstack([motion, first_direction * quadratic.motion[:, None]])
    # The squared velocities with which the drag is averaged over the random flow of each response.
    squares = [
        _squares(problem, response, motion)
        for problem, response in zip(problems, responses, strict=True)
    ]
    # The padding gives the columns zeros for what only members have, such as waves and current.
    # `response.forces[drag.name]` is the damping matrix (6, 6) of the linearised drag.
    return HullDrag(
        position=np.pad(drag.members.position, [(0, len(columns)), (0, 0)]),
        direction=np.pad(resisted_directions(drag.members), [(0, len(columns)), (0, 0), (0, 0)]),
        motion=motion,
        force=np.vstack([force, first_direction * columns[:, None]]),
        current=np.pad(current, [(0, len(columns)), (0, 0)]),
        one_sided=np.pad(members.one_sided[0], (0, len(columns))),
        squares=np.stack(squares),
        damping=np.stack([response.forces[drag.name] for response in responses]) + third_order,
        mean=np.stack([_mean_drag(drag, response) for response in responses]),
        height=height,
        intensity=intensity,
    )


def _platform_motion(response: Response) -> Motion:
    """Return the platform motion of a response as transfer functions from uncorrelated inputs.

    The inputs are the waves, the wind, and the six principal components of the incoherent motion.
    The eigenvalues of its cross-spectral matrix are their spectra.
    """
    omega = response.excitation.omega
    dofs = response.dofs
    incoherent = reindex(response.incoherent, dofs, PLATFORM.dofs, 1, 2)
    values, vectors = np.linalg.eigh(incoherent)
    coherent = reindex(response.motion, dofs, PLATFORM.dofs, 0)
    spectra = np.vstack([response.excitation.stacked(coherent.shape[1]), np.maximum(values.T, 0)])

    def receptance() -> np.ndarray:
        inverse = np.linalg.inv(response.dynamic_stiffness)
        return np.moveaxis(reindex(inverse, dofs, PLATFORM.dofs, 1, 2), 0, -1)[None]

    # `Motion` holds a batch of load cases, so each array gets a leading axis of length one.
    return Motion(
        dofs=PLATFORM.dofs,
        omega=omega,
        mean=reindex(response.offset, dofs, PLATFORM.dofs)[None],
        transfer=np.hstack([coherent, np.moveaxis(vectors, 0, -1)])[None],
        amplitude=np.sqrt(spectra * integration_weights(omega))[None],
        receptance=receptance,
    )


def _terms(force: Force, response: Response) -> LinearTerms:
    """Return a force's linear terms in a response; they are empty if the force was left out."""
    if force.name not in response.forces:
        return LinearTerms()
    linearised = force.linearise(response.offset, response.excitation.batched())
    if not isinstance(linearised, LinearisedForce):
        return linearised
    # The terms depend on the motion, so the coefficients are evaluated for this response.
    return linearised.terms(linearised.update(_platform_motion(response), coefficients=None))


def _mean_drag(drag: MorisonDrag, response: Response) -> np.ndarray:
    """Return the mean drag (6,) of the random velocities, below and above still water."""
    submerged = _terms(MeanDrag(drag), response).mean_force
    mean = np.zeros(6) if submerged is None else submerged[0]
    # The mean force is the last column of the coefficients of the splash zone.
    splash_zone = response.forces.get(SplashZoneDrag.name)
    return mean if splash_zone is None else mean + splash_zone[:, -1]


def _third_order(drag: MorisonDrag, response: Response) -> ThirdOrderDrag:
    """Return the third-order part of a drag, with the terms that it had in a response."""
    is_damping_drift = DriftDamping.name in response.forces and not drag.cutoff
    return ThirdOrderDrag(drag, beside_drift_damping=is_damping_drift)


def exciting_drag(drag: MorisonDrag, response: Response) -> np.ndarray:
    """Return the linearised drag (headings, frequencies, 6) per metre of wave [N/m, N m/m].

    It is the part of the drag that the velocity of the water causes, as linearised in `response`.
    """
    total = np.zeros((*response.excitation.wave_spectrum.shape, 6), dtype=complex)
    for force in (drag, _third_order(drag, response)):
        excitation = _terms(force, response).excitation
        if excitation is not None:  # its shape is (1 load case, frequencies, 6, headings)
            total += np.moveaxis(excitation[0], -1, 0)
    return total


def _squares(problem: DragProblem, response: Response, element_motion: np.ndarray) -> np.ndarray:
    """Return the squared velocities (elements, 3, 2) of the averaged drag in a load case [m²/s²].

    Averaged over the random relative velocity, the drag in a flow r is K √(b² + |r|²) r, with the
    Borgman coefficient b. Its nonlinear part applies only where the element's own velocity exceeds
    L, which is `COVERED` standard deviations of that velocity.

    The second axis holds b² for both directions of drag, and then L². The last axis separates the
    parts due to waves and turbulence. `element_motion` (elements, 2, 6) is the velocity of the
    elements per platform velocity.
    """

    def squares_of(motion: Motion) -> np.ndarray:
        # The first elements belong to members, and feel the velocity relative to the waves. The
        # others stand for the columns of the quadratic damping matrix, and feel their own velocity.
        own_covariance = element_motion @ motion.velocity_covariance[0] @ element_motion.mT
        of_members = relative_covariance(problem, *velocity_products(problem, motion))[0]
        of_damping_matrix = own_covariance[len(of_members) :]
        borgman = borgman_coefficients(np.vstack([of_members, of_damping_matrix]))
        squared_limit = COVERED**2 * np.einsum("eaa->e", own_covariance)
        return np.column_stack([np.einsum("eaa->ea", borgman) ** 2, squared_limit])

    motion = _platform_motion(response)
    spectra = response.excitation
    # The incoherent motion, which is mostly slow drift, counts among the waves if there are any.
    without_wind = motion.amplitude * spectra.wave_spectrum.any()
    wind_inputs = slice(len(spectra.heading), response.motion.shape[1])
    without_wind[:, wind_inputs] = 0.0
    waves = squares_of(replace(motion, amplitude=without_wind))
    turbulence = squares_of(motion) - waves
    return np.maximum(np.stack([waves, turbulence], axis=-1), 0.0)


def third_order_damping(
    drag: MorisonDrag, response: Response, frequency: np.ndarray, shape: np.ndarray
) -> np.ndarray:
    """Return a constant matrix B (6, 6) that damps modes as a response's third-order drag does.

    It satisfies B φ = B(ω) φ for each mode, with its `frequency` ω [rad/s] and its real platform
    motion φ in `shape` (6, modes).
    """
    dynamic_stiffness = _terms(_third_order(drag, response), response).dynamic_stiffness
    if dynamic_stiffness is None:
        return np.zeros((6, 6))
    omega = response.excitation.omega
    damping = dynamic_stiffness[0].imag / omega[:, None, None]  # B(ω) of the only load case
    forces = np.einsum("mij,jm->im", interpolate(frequency, omega, damping), shape)
    return forces @ np.linalg.pinv(shape)


def with_fewer_elements(drag: HullDrag) -> HullDrag:
    """Return a few of the drag elements, scaled so that they reproduce the force of all.

    The weights are positive, so the drag still dissipates energy.

    Source: An et al. (2008), greedy cubature.
    """
    samples = _sampled_forces(drag)
    target = samples.sum(axis=1)
    size = np.linalg.norm(samples, axis=0) + 1e-300
    chosen, weights = _greedy_cubature(samples / size, target)

    # The weights belong to samples of unit length, so they are divided by the `size` again.
    retained = np.array(chosen, dtype=int)[weights > 0]
    return replace(
        drag,
        position=drag.position[retained],
        direction=drag.direction[retained],
        motion=drag.motion[retained],
        force=drag.force[retained] * (weights[weights > 0] / size[retained])[:, None, None],
        current=drag.current[retained],
        one_sided=drag.one_sided[retained],
        squares=drag.squares[:, retained],
    )


def _greedy_cubature(directions: np.ndarray, target: np.ndarray) -> tuple[list[int], np.ndarray]:
    """Return a few elements, and weights ≥ 0 with which they sum to nearly the `target` (samples,).

    Each element is a column of unit length in `directions` (samples, elements).
    """
    elements = directions.shape[1]
    # Add the element that is most parallel to the remaining error, and fit all weights again.
    chosen: list[int] = []
    weights = np.zeros(0)
    error = target
    while np.linalg.norm(error) > _TOLERANCE * np.linalg.norm(target) and len(chosen) < elements:
        chosen.append(int(np.argmax(error @ directions)))
        weights, _ = scipy.optimize.nnls(directions[:, chosen], target)
        error = target - directions[:, chosen] @ weights
    return chosen, weights


def _sampled_forces(drag: HullDrag) -> np.ndarray:
    """Return normalised drag forces (samples, elements) to which `with_fewer_elements` is fitted.

    Random platform velocities are applied in still water, in the averaged flow of the load case,
    and in random waves. A row of the result holds what each element contributes to one component
    of the platform's force in one of these trials.
    """
    basis = _equal_drag_motions(drag)
    velocity = _sampled_velocities(drag, basis)

    # The random flow of the load case enters the drag K √(b² + |r|²) r by its Borgman coefficient
    # b. The sum adds the b² of waves and turbulence, for both directions of each element.
    borgman_squares = drag.squares[:, :, :2].sum(axis=-1)  # (operating points, elements, 2)
    in_load_case = borgman_squares.mean(axis=0)  # over the operating points
    forces = np.vstack(
        [
            drag.element_forces(velocity),
            drag.element_forces(velocity, borgman_square=in_load_case),
            drag.element_forces(velocity, water=_sampled_waves(drag)),
        ]
    )
    # Slow and fast motions count alike, because the total force of each has unit length.
    forces = forces @ basis  # (trials, elements, motions)
    forces /= np.linalg.norm(forces.sum(axis=1), axis=1)[:, None, None] + 1e-300
    return forces.mT.reshape(-1, len(drag.motion))


def _equal_drag_motions(drag: HullDrag) -> np.ndarray:
    """Return platform motions (6, motions) that all meet a similar drag.

    This holds even for a spar's pitch about its centre of drag. They are the scaled eigenvectors of
    Σ K Tᵀ T, with the drag factor K and the motion T of each element e along its direction a.
    Motions without drag are left out.
    """
    factor = np.linalg.norm(drag.force, axis=2) / (np.linalg.norm(drag.motion, axis=2) + 1e-300)
    values, vectors = np.linalg.eigh(np.einsum("ea,eai,eaj->ij", factor, drag.motion, drag.motion))
    resisted = values > 1e-12 * values.max()
    return vectors[:, resisted] / np.sqrt(values[resisted])


def _sampled_velocities(drag: HullDrag, basis: np.ndarray) -> np.ndarray:
    """Return platform velocities (samples, 6) as random combinations of a `basis` (6, motions)."""
    # Cubes of normal numbers often let one motion dominate, as it does in a free decay.
    velocity = np.random.default_rng(0).normal(size=(_SAMPLES, basis.shape[1])) ** 3 @ basis.T
    fastest = np.abs(drag.motion @ velocity.T).max(axis=(0, 1))
    # Each velocity is scaled so that its fastest element moves at 0.1 to 2 m/s.
    velocity *= (np.geomspace(0.1, 2.0, _SAMPLES) / fastest)[:, None]
    return velocity


def _sampled_waves(drag: HullDrag) -> np.ndarray:
    """Return water velocities (samples, elements, 2) along each drag element's two directions.

    They are the trial flows in which a reduced set of elements must reproduce the drag of the hull.
    Each sample is a snapshot of one regular deep-water wave with a velocity amplitude of 1 m/s at
    z = 0. Heading and phase are random, and the wavelength is 2 to 20 times the radius of the hull.
    """
    random = np.random.default_rng(1)
    heading, phase = random.uniform(0, 2 * np.pi, (2, _SAMPLES))
    radius = np.linalg.norm(drag.position, axis=1).max() or 1.0
    wavelength = radius * random.permutation(np.geomspace(2.0, 20.0, _SAMPLES))
    # The potential is exp(k (z - i x) + i phase), with the wavenumber k and x along the waves. The
    # velocity is its gradient over k, which is the potential times `gradient` = ∇(z - i x).
    gradient = np.stack([-1j * np.cos(heading), -1j * np.sin(heading), np.ones(_SAMPLES)])
    potential = np.exp(2 * np.pi / wavelength * (drag.position @ gradient) + 1j * phase)
    # e: element, a: resisted direction, i: global axis, s: sample
    return np.einsum("eai,is,es->sea", drag.direction, gradient, potential).real
