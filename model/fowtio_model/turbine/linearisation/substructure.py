"""The elastic hull in a linearisation that has the states of SubDyn.

SubDyn describes the hull by the motion of its interface, which is ElastoDyn's platform, and by
Craig-Bampton modes η with that interface clamped. They are coupled by inertia alone:

    M x'' + L η'' = f,      Lᵀ x'' + M_η η'' + B η' + K η = 0,

where x are ElastoDyn's degrees of freedom. With η'' = 0, the first equation is that of a rigid
hull, from which the turbine is separated as usual. The file states neither M_η nor K, but they can
be found for the deformations that the tower causes.

Source: Wilson et al. (1982).

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio_model.turbine.linearisation.state_space import RATE, Linearisation
from fowtio_model.turbine.linearisation.turbine import input_columns, mechanical_dofs
from fowtio_model.turbine.structure.elastic_base import BaseModes
from fowtio_model.turbine.structure.tower import TOWER_MODES

_RITZ_BLOCKS = 2  # the static deformations, and those under their own inertia forces
_DEPENDENT = 1e-2  # of the strain energy of a shape; the couplings that are neglected are smaller
_FASTEST = 2 * np.pi * 20  # rad/s; a faster mode acts as a spring, and its mass is lost in rounding
_LEAST_DAMPING = 1e-3  # of critical, for the same reason


def subdyn_states(record: Linearisation) -> tuple[list[int], list[int]]:
    """Return the indices of the amplitudes of SubDyn's modes, and those of their rates."""
    names = record.state_names
    states = [k for k, name in enumerate(names) if name.startswith("SD ")]
    return [k for k in states if RATE not in names[k]], [k for k in states if RATE in names[k]]


def with_rigid_hull(record: Linearisation) -> Linearisation:
    """Return a linearisation whose equations are those of a rigid hull.

    SubDyn's modes η act on the platform only through their accelerations. They are therefore given
    the amplitudes at which η'' = 0. A record without these modes is returned as it is.
    """
    amplitudes, rates = subdyn_states(record)
    if not amplitudes:
        return record

    # The equations η'' = 0 are solved for the amplitudes η, which are substituted everywhere.
    inverse = np.linalg.inv(record.A[np.ix_(rates, amplitudes)])
    to_states = record.A[:, amplitudes] @ inverse
    to_outputs = record.C[:, amplitudes] @ inverse
    rigid = replace(
        record,
        A=record.A - to_states @ record.A[rates],
        B=record.B - to_states @ record.B[rates],
        C=record.C - to_outputs @ record.A[rates],
        D=record.D - to_outputs @ record.B[rates],
    )
    if record.state_derivative is None:
        return rigid
    acceleration = record.state_derivative[rates]  # the hull need not be in equilibrium
    changes = zip(record.output_point, to_outputs @ acceleration, strict=True)
    return replace(
        rigid,
        state_derivative=record.state_derivative - to_states @ acceleration,
        # An orientation, which has three numbers, stays as it is.
        output_point=tuple(
            mean - change if np.ndim(mean) == 0 else mean for mean, change in changes
        ),
    )


def hull_modes(
    record: Linearisation, turbine_mass: np.ndarray, hull_mass: np.ndarray
) -> BaseModes | None:
    """Return the modes of the free hull that loads at the tower base excite.

    They are combinations of Ritz vectors: the static deformations under a bent tower or a load on
    the platform, and the deformations under the inertia of those.

    Source: Wilson et al. (1982).

    Parameters
    ----------
    record : Linearisation
        In the fixed frame, with SubDyn's states and all six platform motions.
    turbine_mass : (dofs, dofs) array
        In ElastoDyn's degrees of freedom.
    hull_mass : (6, 6) array
        Mass of the rigid hull with its added mass, about the platform's reference point.

    Returns
    -------
    BaseModes or None
        About that point. None if neither a tower mode nor an input loads the interface.
    """
    dofs, positions, velocities = mechanical_dofs(record)
    amplitudes, rates = subdyn_states(record)
    tower_states = [k for k, dof in zip(positions, dofs, strict=True) if dof in TOWER_MODES]
    load_inputs = input_columns(record, "ED Platform [XYZ] (force|moment)")
    # The rates of the states per unit tower deflection and per unit load on the platform
    d_load = np.hstack([record.A[:, tower_states], record.B[:, load_inputs]])
    if not d_load.size:
        return None

    # The block of A from SubDyn's modal amplitudes η to η'' is -M*⁻¹ K, with the modal stiffness K
    # and the modal mass M* on a free floater. `flexibility` thus turns the modal acceleration that
    # a load causes into the static deformation under that load.
    flexibility = -np.linalg.inv(record.A[np.ix_(rates, amplitudes)])  # K⁻¹ M*
    # A mode leaves the momentum of the floater unchanged, so turbine and hull recoil. `recoil`
    # (dofs, modes) is the motion of ElastoDyn's DOFs per unit of η; its first six rows are those
    # of the platform. The hull as a whole moves so as to balance the turbine's `momentum`.
    recoil = -record.A[np.ix_(velocities, amplitudes)] @ flexibility
    momentum = turbine_mass[:6] @ recoil
    mean_axes = -np.linalg.solve(hull_mass, momentum)  # the rigid-body recoil of the hull
    base_motion = recoil[:6] - mean_axes  # of the tower base, relative to the hull as a whole

    # Each shape Ψ is found together with its elastic force K Ψ, which is all that is needed of K.
    # The first shapes are the static deformations. Their forces follow from the acceleration
    # (6, loads) that the platform would have with a rigid hull, that is, with η'' = 0.
    rigid_acceleration = (d_load[velocities] - recoil @ d_load[rates])[:6]
    static_shape = flexibility @ d_load[rates]
    static_force = base_motion.T @ hull_mass @ rigid_acceleration
    shape, force = _ritz_vectors(flexibility, static_shape, static_force)

    # The mass about the mean axes is M* less the kinetic energy of the recoil.
    recoil_mass = recoil[:6].T @ momentum + mean_axes.T @ hull_mass @ mean_axes
    mass = force.T @ flexibility @ shape - shape.T @ recoil_mass @ shape
    damping = -force.T @ flexibility @ record.A[np.ix_(rates, rates)] @ shape
    return _uncoupled(base_motion @ shape, mass, damping, modal_mass=hull_mass[0, 0])


def _ritz_vectors(
    flexibility: np.ndarray, static_shape: np.ndarray, static_force: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return Ritz vectors Ψ of unit stiffness and their elastic forces K Ψ, both (modes, vectors).

    The first block is the static deformation (modes, loads) with its elastic force. Each further
    block is the deformation K⁻¹ M Ψ under the inertia of the previous one; `flexibility` is K⁻¹ M.
    """
    shapes, forces = [static_shape], [static_force]
    for _ in range(1, _RITZ_BLOCKS):
        shapes.append(flexibility @ shapes[-1])
        forces.append(flexibility.T @ forces[-1])  # M Ψ, because K and M are symmetric
    return _of_unit_stiffness(np.hstack(shapes), np.hstack(forces))


def _of_unit_stiffness(shape: np.ndarray, force: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return independent combinations of shapes Ψ and of their forces K Ψ, with Ψᵀ K Ψ = I.

    Both have one column for each shape. Combinations with hardly any strain energy are dropped.
    """
    stiffness = (shape.T @ force + force.T @ shape) / 2
    # Each shape is scaled to unit stiffness, or to zero if its stiffness is not positive.
    scale = np.where(np.diag(stiffness) > 0, np.diag(stiffness), np.inf) ** -0.5
    energy, directions = np.linalg.eigh(stiffness * np.outer(scale, scale))
    independent = energy > _DEPENDENT
    weights = scale[:, None] * directions[:, independent] / np.sqrt(energy[independent])
    return shape @ weights, force @ weights


def _uncoupled(
    motion: np.ndarray, mass: np.ndarray, damping: np.ndarray, modal_mass: float
) -> BaseModes:
    """Combine deflection shapes of the hull into natural modes with a given modal mass [kg].

    The shapes have the matrices `mass` and `damping` (shapes, shapes), and the stiffness K = I.
    `motion` (6, shapes) is what each gives the tower base.

    The eigenvectors of the mass matrix are then modes with unit stiffness and the mass 1 / ω². One
    with the damping b has the damping ratio b ω / 2. Scaling it by ω √modal_mass sets its mass.
    """
    masses, modes = np.linalg.eigh((mass + mass.T) / 2)
    # The order is reversed, so that the frequencies ascend.
    frequency = np.maximum(masses[::-1], _FASTEST**-2) ** -0.5
    modes = modes[:, ::-1]
    damping_ratio = np.diag(modes.T @ damping @ modes) * frequency / 2
    return BaseModes(
        motion=motion @ modes * frequency * np.sqrt(modal_mass),
        modal_mass=float(modal_mass),
        frequency=frequency,
        damping_ratio=np.maximum(damping_ratio, _LEAST_DAMPING),
    )
