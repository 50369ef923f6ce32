"""Members and joints with the coefficients of Morison's equation, and the masses that they carry.

The coefficients have the definitions of OpenFAST's HydroDyn.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import numpy as np

from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hydro.strip.shape import MemberShape, Solids
from fowtio_model.reuse import cached_property

_NODES, _WEIGHTS = np.polynomial.legendre.leggauss(6)  # slices that resolve loads along a member
_ALONG = (_NODES + 1) / 2


@dataclass(frozen=True)
class FaceDrag:
    """Options of the drag normal to a flat face.

    Source: Wang et al. (2022).

    Attributes
    ----------
    one_sided : bool
        Whether the drag acts only while the water moves away from the face, with twice the size.
    cutoff : float
        Cut-off frequency of a first-order high-pass filter on the relative velocity [rad/s]; zero
        for none.
    unfiltered : float
        Fraction of the drag that is computed with the unfiltered velocity.
    """

    one_sided: bool = False
    cutoff: float = 0.0
    unfiltered: float = 1.0


@dataclass(frozen=True, eq=False, kw_only=True)
class StripMember(MemberShape):
    """A member whose coefficients vary linearly from start to end (their first axis).

    Attributes
    ----------
    drag, added_mass : (2, 2) array
        Cd and Ca for a flow normal to side A and to side B.
    pressure, buoyancy : (2,) array
        Cp and Cb.
    axial_drag, axial_added_mass, axial_pressure : (2,) array
        AxCd, AxCa and AxCp, which act where the member tapers.
    growth, growth_density : (2,) array
        Thickness [m] and density [kg/m³] of marine growth. The section includes it.
    potential : bool
        Whether the potential flow includes the member, which then has drag only.
    diffracts : bool
        Whether the inertia coefficient of MacCamy and Fuchs replaces Ca + Cp.
    faces : (FaceDrag, FaceDrag), optional
        For sides A and B, if the drag acts on the four faces instead of the axis.
    """

    drag: np.ndarray = field(default_factory=partial(np.zeros, (2, 2)))
    added_mass: np.ndarray = field(default_factory=partial(np.ones, (2, 2)))
    pressure: np.ndarray = field(default_factory=partial(np.ones, 2))
    buoyancy: np.ndarray = field(default_factory=partial(np.ones, 2))
    axial_drag: np.ndarray = field(default_factory=partial(np.zeros, 2))
    axial_added_mass: np.ndarray = field(default_factory=partial(np.zeros, 2))
    axial_pressure: np.ndarray = field(default_factory=partial(np.ones, 2))
    growth: np.ndarray = field(default_factory=partial(np.zeros, 2))
    growth_density: np.ndarray = field(default_factory=partial(np.zeros, 2))
    potential: bool = False
    diffracts: bool = False
    faces: tuple[FaceDrag, ...] = ()

    @classmethod
    def of(cls, shape: MemberShape, **coefficients: Any) -> StripMember:
        """Return a member with the geometry of any other."""
        geometry = {key: getattr(shape, key) for key in MemberShape.__dataclass_fields__}
        return cls(**geometry, **coefficients)


@dataclass(frozen=True, eq=False, kw_only=True)
class Joint:
    """Ends of members that meet in a point. Opposite ends cover each other.

    Attributes
    ----------
    ends : tuple of (StripMember, int)
        Each member with 0 for its start or 1 for its end.
    drag, added_mass, pressure : float
        AxCd, AxCa and AxCp.
    """

    ends: tuple[tuple[StripMember, int], ...]
    drag: float = 0.0
    added_mass: float = 0.0
    pressure: float = 1.0
    face: FaceDrag = FaceDrag()

    @property
    def position(self) -> np.ndarray:
        """The common point (3,) [m]."""
        member, end = self.ends[0]
        return member.end if end else member.start

    def outward(self, power: int, *, potential: bool = False) -> np.ndarray:
        """Return the sum (3,) over the ends of π R^power times the outward normal.

        R is the radius of a member's end. The power 2 gives the exposed area, 3 serves the added
        mass, and 4 the second moment of area. Members that the potential flow includes count only
        if `potential` is true.
        """
        total = np.zeros(3)
        for member, end in self.ends:
            if potential or not member.potential:
                axis = member.frame[2]
                normal = axis if end == 1 else -axis
                total += normal * (member.diameters[end] / 2) ** power
        return np.pi * total


@dataclass(frozen=True, eq=False)
class Members:
    """The strip-theory model of a hull.

    Attributes
    ----------
    segments : tuple of StripMember
        A member whose properties are piecewise linear has several, all with its name.
    diffraction_diameter : float
        For which the coefficient of MacCamy and Fuchs is evaluated [m].
    """

    segments: tuple[StripMember, ...] = ()
    joints: tuple[Joint, ...] = ()
    diffraction_diameter: float = 0.0

    @property
    def names(self) -> tuple[str, ...]:
        """The name of each member, once."""
        return tuple(dict.fromkeys(m.name for m in self.segments))

    @property
    def points(self) -> np.ndarray:
        """Both ends (2 × segments, 3) of all segments [m]."""
        return np.reshape([(m.start, m.end) for m in self.segments], (-1, 3))

    @cached_property
    def floating(self) -> tuple[StripMember, ...]:
        """The segments outside the potential flow that reach into the water."""
        outside = (m for m in self.segments if not m.potential)
        return tuple(m for m in outside if m.start[2] < 0 or m.panels()[..., 2].min() < 0)

    @cached_property
    def length_scale(self) -> float:
        """Cube root of the submerged volume [m], at least a tenth of the longest member."""
        if not self.segments:
            return 0.0
        solids = Solids(self.segments)
        wet_fraction = np.array([segment.fraction_below(0.0) for segment in self.segments])
        moments = solids.moments(first=0.0, last=wet_fraction)
        volume = moments[:, 3, 3].sum()  # this moment is ∫ 1 dV
        return float(max(np.cbrt(volume), solids.length.max() / 10))


@dataclass(frozen=True, eq=False, kw_only=True)
class Filling:
    """Fluid ballast, which moves with the hull as a solid.

    Attributes
    ----------
    tanks : tuple of MemberShape
        The insides of the filled members.
    level : float
        Each tank is full up to the section in which its axis reaches this elevation [m].
    density : float or None
        [kg/m³], None for that of the sea.
    """

    tanks: tuple[MemberShape, ...]
    level: float
    density: float | None


def ballast_slices(fillings: Sequence[Filling], density: float) -> list[RigidBody]:
    """Return the fluid in filled members as rigid slices, one at each Gauss point of a tank.

    A filling without a density of its own has the `density` of the sea [kg/m³].
    """
    slices = []
    for filling in fillings:
        if not filling.tanks:
            continue
        # The moments (4, 4) of a slice hold its mass, centre and inertia; see `bodies_of`.
        tanks = Solids(filling.tanks)
        filled_fraction = np.array([[tank.fraction_below(filling.level)] for tank in filling.tanks])
        thickness = tanks.length[:, None] * filled_fraction * _WEIGHTS / 2  # (tanks, slices)
        area_moments = tanks.sections(filled_fraction * _ALONG)
        fluid_density = density if filling.density is None else filling.density
        mass_moments = fluid_density * thickness[..., None, None] * area_moments
        slices += list(mass_moments.reshape(-1, 4, 4))
    return bodies_of(slices)


def growth_slices(members: Members) -> list[RigidBody]:
    """Return the marine growth on the sides and ends of members outside the potential flow."""
    slices = []  # their mass moments (4, 4), see `bodies_of`

    # On the sides, each Gauss point has a ring between the fouled and the clean section.
    for member in members.segments:
        if member.potential or not member.growth.any():
            continue
        clean = member.resized(member.size - 2 * member.growth[:, None])
        outer, inner = Solids([member, clean]).sections(_ALONG[None])
        thickness = member.length * _WEIGHTS / 2
        mass_per_area = thickness * np.interp(_ALONG, [0, 1], member.growth_density)
        slices += list(mass_per_area[:, None, None] * (outer - inner))

    # A joint has a thin disk with the normal n and the second moment π R⁴ / 4 (I - n nᵀ).
    for joint in members.joints:
        member, end = joint.ends[0]
        mass_per_area = member.growth[end] * member.growth_density[end]
        if not mass_per_area:
            continue
        disk = joint.outward(power=4)  # π R⁴ n; zero if the ends cover each other
        if disk.any():
            area = np.linalg.norm(joint.outward(power=2))
            centre = np.append(joint.position, 1.0)
            pi_r4 = np.linalg.norm(disk)
            moments = area * np.outer(centre, centre)  # parallel-axis theorem
            moments[:3, :3] += (pi_r4 * np.eye(3) - np.outer(disk, disk) / pi_r4) / 4
            slices.append(mass_per_area * moments)
    return bodies_of(slices)


def bodies_of(moments: Iterable[np.ndarray]) -> list[RigidBody]:
    """Return a rigid body for each matrix of mass moments, unless it has no mass.

    The moments (4, 4) are ∫ p pᵀ dm with p = (x, y, z, 1). Their last column has the first moments
    and the mass, and their upper 3 × 3 block has the second moments about the origin.
    """
    bodies = []
    for moment in moments:
        mass = float(moment[3, 3])
        if mass > 0:
            centre = moment[:3, 3] / mass
            about_centre = moment[:3, :3] - mass * np.outer(centre, centre)
            inertia = np.trace(about_centre) * np.eye(3) - about_centre
            bodies.append(RigidBody(mass=mass, centre=centre, inertia=inertia))
    return bodies
