"""The masses of a hull at the joints of its frame: end plates, equipment and ballast.

`fowtio_model.hydro.strip.shape` defines the "moments" of a body.

The masses are shared among the joints of their member. A last affine correction gives the frame
exactly the mass, the centre and the inertia of the rigid platform (Olkin and Pukelsheim, Linear
Algebra and its Applications 48, 1982, 257-263).

Theory: docs/theory/floater.md#frame
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np

from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.hull.elastic import AttachedMass
from fowtio_model.hull.frame import BeamFrame
from fowtio_model.hydro.strip.members import bodies_of
from fowtio_model.hydro.strip.shape import Solids
from fowtio_model.sizing.hull import Hull, Member
from fowtio_model.sizing.solids import inside, nearest_fraction, nearest_member

_ON_AXIS = 0.01  # m
_INERTIA_TOLERANCE = 1e-4  # by which the walls alone may exceed the inertia of the platform


def shell_density(member: Member, parts: Sequence[Member], steel: np.ndarray) -> float:
    """Return the density [kg/m³] of the beams of a member, whose `steel` has moments (4, 4).

    It includes the outfitting. It is lower if the shell is buried where the axis is not.
    """
    volume = _shells(member, parts)[3, 3]
    nominal = member.density * member.outfitting
    return min(nominal, max(steel[3, 3], 0.0) / volume) if volume else nominal


def _shells(member: Member, parts: Sequence[Member]) -> np.ndarray:
    """Return the moments (4, 4) of the volume of the walls of those parts that become beams."""
    if not (beams := [part for part in parts if not part.is_plate]):
        return np.zeros((4, 4))
    solids = Solids(beams)
    return (solids.moments() - solids.moments(inset=np.full(len(beams), member.wall))).sum(axis=0)


def joint_masses(hull: Hull, frame: BeamFrame, platform: RigidBody) -> tuple[AttachedMass, ...]:
    """Return one mass for each loaded joint, so that they and the beams make up the platform.

    They lack its centre and its inertia only if these are impossible with the walls.

    Raises
    ------
    ValueError
        The walls weigh more than the platform.
    """
    if platform.mass < hull.steel_mass * (1 - 1e-9):
        raise ValueError("its walls weigh more than the platform")
    ranked = sorted(hull.members, key=hull.rank)
    at_joints = np.zeros((len(frame.joints), 4, 4))
    for body in (*_plates(hull), *hull.further_masses, *hull.ballast_moments(platform)):
        if body[3, 3] > 0:
            carrier = _carrier(ranked, body[3, :3] / body[3, 3])
            joints, shares = _shared_among_joints(body, carrier, frame.joints)
            at_joints[joints] += shares

    required = moments_of(platform) - moments_of(joined(frame.mesh.masses))
    at_joints = _mapped_onto(at_joints, required, moments_of(platform))
    return tuple(
        AttachedMass(joint, body)
        for joint, moments in zip(frame.joints, at_joints, strict=True)
        for body in bodies_of([moments])
    )


def moments_of(body: RigidBody) -> np.ndarray:
    """Return the mass moments (4, 4) of a rigid body."""
    point = np.append(body.centre, 1.0)
    spread = np.trace(body.inertia) / 2 * np.eye(3) - body.inertia
    return body.mass * np.outer(point, point) + np.pad(spread, (0, 1))


def _plates(hull: Hull) -> Iterator[np.ndarray]:
    """Yield the moments (4, 4) of the steel that the beams lack, as plates at their ends."""
    for member, steel in zip(hull.members, hull.steel, strict=True):
        parts = hull.clear_parts(member)
        rest = steel - shell_density(member, parts, steel) * _shells(member, parts)
        if all(part.is_plate for part in parts):
            yield rest
        elif rest[3, 3] > 1.0:  # kg
            first, last = (
                nearest_fraction(member, point) for point in (parts[0].start, parts[-1].end)
            )
            centre = nearest_fraction(member, rest[3, :3] / rest[3, 3])
            share = np.interp(centre, [first, last], [0.0, 1.0])  # of the plate at the end
            faces = Solids([member]).sections(np.array([[first, last]]))[0]
            for face, mass in zip(faces, rest[3, 3] * np.array([1 - share, share]), strict=True):
                yield mass * face / face[3, 3]


def _carrier(ranked: Sequence[Member], point: np.ndarray) -> Member:
    """Return the first member that contains a point (3,), or else that with the nearest axis."""
    containing = (member for member in ranked if inside([member], point[None], 1e-3)[0])
    return next(containing, None) or nearest_member(ranked, point)


def _shared_among_joints(
    body: np.ndarray, member: Member, joints: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Cut a body of moments (4, 4) into slices, halfway between the joints on a member's axis.

    Returns the indices of these joints, and the moments (joints, 4, 4) of their slices. The body
    counts as uniform along the axis, so that the slices add up to it exactly.
    """
    mass, centre, axis = body[3, 3], body[3, :3] / body[3, 3], member.frame[2]
    local = (joints - member.start) @ member.frame.T
    on_axis = np.flatnonzero(np.hypot(*local[:, :2].T) < _ON_AXIS)
    covariance = body[:3, :3] / mass - np.outer(centre, centre)
    variance = axis @ covariance @ axis
    if variance < _ON_AXIS**2 or not len(on_axis):
        candidates = on_axis if len(on_axis) else np.arange(len(joints))
        distance = np.linalg.norm(joints[candidates] - centre, axis=1).round(6)
        return candidates[[distance.argmin()]], body[None]

    # ξ runs from -1/2 to 1/2 along the body, whose points are centre + ξ chord + the rest.
    length = np.sqrt(12 * variance)
    chord = covariance @ axis / variance * length
    on_axis = on_axis[local[on_axis, 2].argsort()]
    positions = (joints[on_axis] - centre) @ axis / length
    cuts = np.clip([-0.5, *(positions[1:] + positions[:-1]) / 2, 0.5], -0.5, 0.5)
    widths, middles = np.diff(cuts)[:, None, None], (cuts[1:] + cuts[:-1]) / 2
    points = np.insert(centre + np.outer(middles, chord), 3, 1.0, axis=1)
    spread = covariance + (widths**2 - 1) / 12 * np.outer(chord, chord)
    moments = points[:, :, None] * points[:, None] + np.pad(spread, [(0, 0), (0, 1), (0, 1)])
    return on_axis, mass * widths * moments


def _mapped_onto(bodies: np.ndarray, required: np.ndarray, whole: np.ndarray) -> np.ndarray:
    """Move and scale bodies (n, 4, 4) as little as possible, so that they have `required` moments.

    The change is slight, unless the hull file states the centre of mass or the inertia. The affine
    map is that of least mean square displacement between two distributions with the covariances C
    and R: C^-1/2 (C^1/2 R C^1/2)^1/2 C^-1/2 (Olkin and Pukelsheim 1982). If no masses can have
    these moments, the bodies only get their mass; `whole` (4, 4) are the moments of the platform.
    """
    (mass, centre, covariance), (new_mass, new_centre, new_covariance) = (
        _central(moments) for moments in (bodies.sum(axis=0), required)
    )
    whole_mass, _, whole_covariance = _central(whole)
    lacking = -new_mass * np.linalg.eigvalsh(new_covariance)[0]
    if lacking > _INERTIA_TOLERANCE * whole_mass * np.trace(whole_covariance):
        return new_mass / mass * bodies
    root, inverse_root = _power(covariance, 0.5), _power(covariance, -0.5)
    affine = np.eye(4)
    affine[:3, :3] = inverse_root @ _power(root @ new_covariance @ root, 0.5) @ inverse_root
    affine[:3, 3] = new_centre - affine[:3, :3] @ centre
    return new_mass / mass * affine @ bodies @ affine.T


def _central(moments: np.ndarray) -> tuple[float, np.ndarray, np.ndarray]:
    """Return the mass, the centre (3,) and the covariance (3, 3) of mass moments (4, 4)."""
    mass = moments[3, 3]
    centre = moments[3, :3] / mass
    return mass, centre, moments[:3, :3] / mass - np.outer(centre, centre)


def _power(matrix: np.ndarray, exponent: float) -> np.ndarray:
    """Return a power of a symmetric matrix, whose negative eigenvalues count as nearly zero."""
    values, vectors = np.linalg.eigh(matrix)
    return vectors * np.maximum(values, 1e-12) ** exponent @ vectors.T
