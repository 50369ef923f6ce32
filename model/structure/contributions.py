"""Contributions to the equation of motion as named parts, so that nothing is counted twice."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.conventions import PLATFORM_DOFS, freeze
from model.describe import brief_repr
from model.hydro.coefficients import HydroCoefficients, infinite_added_mass
from model.mooring.system import MooringSystem, mooring_state
from model.structure.turbine import RigidBody, TurbineMatrices, platform_matrices


@dataclass(frozen=True, eq=False, kw_only=True)
class Contribution:
    """One part of the equation of motion.

    Its force at x is force - stiffness (x - point).

    Attributes
    ----------
    source : str
        Where the numbers come from.
    dofs : (q,) tuple of str
    mass, damping, stiffness : (q, q) array
    force : (q,) array
        At `point` [N, N m].
    point : (q,) array
    """

    name: str
    source: str
    dofs: tuple[str, ...]
    mass: NDArray
    damping: NDArray
    stiffness: NDArray
    force: NDArray
    point: NDArray

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        q = len(self.dofs)
        freeze(self, mass=(q, q), damping=(q, q), stiffness=(q, q), force=(q,), point=(q,))


def contribution(
    name: str,
    source: str,
    *,
    mass: ArrayLike | None = None,
    damping: ArrayLike | None = None,
    stiffness: ArrayLike | None = None,
    force: ArrayLike | None = None,
    point: ArrayLike | None = None,
) -> Contribution:
    """Return a contribution in the six platform motions.

    Parameters
    ----------
    name, source : str
        As in `Contribution`.
    mass, damping, stiffness : (6, 6) array, optional
        Zero if left out.
    force : (6,) array, optional
        Force [N] and moment [N m] at `point`; zero if left out.
    point : (6,) array, optional
        Platform position of the linearisation; zero if left out.
    """

    def term(value: ArrayLike | None, *shape: int) -> NDArray:
        return np.zeros(shape) if value is None else np.asarray(value, dtype=float)

    return Contribution(
        name=name,
        source=source,
        dofs=PLATFORM_DOFS,
        mass=term(mass, 6, 6),
        damping=term(damping, 6, 6),
        stiffness=term(stiffness, 6, 6),
        force=term(force, 6),
        point=term(point, 6),
    )


def platform_contribution(platform: RigidBody, gravity: float, source: str) -> Contribution:
    """Return the platform body: its mass, and stiffness and force of its weight.

    Parameters
    ----------
    gravity : float
        [m/s²]
    """
    mass, stiffness, force = platform_matrices(platform, gravity)
    return contribution(
        "platform mass and weight", source, mass=mass, stiffness=stiffness, force=force
    )


def hydrostatic_contribution(hydro: HydroCoefficients, source: str) -> Contribution:
    """Return the hydrostatics: stiffness of the buoyancy and its force at the centre of
    buoyancy.
    """
    lift = hydro.density * hydro.gravity * (hydro.volume or 0.0)
    x, y = (0.0, 0.0) if hydro.centre_of_buoyancy is None else hydro.centre_of_buoyancy[:2]
    force = np.array([0.0, 0.0, lift, y * lift, -x * lift, 0.0])
    stiffness = (
        np.zeros((6, 6)) if hydro.hydrostatic_stiffness is None else hydro.hydrostatic_stiffness
    )
    return contribution("hydrostatics", source, stiffness=stiffness, force=force)


def added_mass_contribution(hydro: HydroCoefficients, source: str) -> Contribution:
    """Return the infinite-frequency added mass as a constant part."""
    return contribution("infinite-frequency added mass", source, mass=infinite_added_mass(hydro))


def additional_contribution(
    preload: ArrayLike, stiffness: ArrayLike, damping: ArrayLike, source: str
) -> Contribution:
    """Return HydroDyn's additional linear terms as a contribution.

    Parameters
    ----------
    preload : (6,) array
        Constant force [N] and moment [N m] (AddF0).
    stiffness, damping : (6, 6) array
        AddCLin and AddBLin.
    """
    return contribution(
        "additional linear terms", source, damping=damping, stiffness=stiffness, force=preload
    )


def mooring_contribution(mooring: MooringSystem, offset: ArrayLike, source: str) -> Contribution:
    """Return the moorings, linearised about a platform offset.

    Parameters
    ----------
    offset : (6,) array
        Platform position [m, rad].
    """
    state = mooring_state(mooring, np.asarray(offset, dtype=float))
    return contribution(
        "moorings", source, stiffness=state.stiffness, force=state.force, point=offset
    )


def turbine_contribution(turbine: TurbineMatrices) -> Contribution:
    """Return the matrices of the turbine as a contribution."""
    return Contribution(
        name="turbine on its tower",
        source=turbine.source,
        dofs=turbine.dofs,
        mass=turbine.mass,
        damping=turbine.damping,
        stiffness=turbine.stiffness,
        force=turbine.force,
        point=turbine.point,
    )


def widen(part: Contribution, dofs: Sequence[str]) -> Contribution:
    """Return a contribution in the degrees of freedom of another model.

    New degrees of freedom have zeros, those that the other model does not have are locked.
    """
    index = [dofs.index(d) if d in dofs else None for d in part.dofs]
    keep = [k for k, i in enumerate(index) if i is not None]
    to = [i for i in index if i is not None]

    def matrix(a):
        out = np.zeros((len(dofs), len(dofs)))
        out[np.ix_(to, to)] = a[np.ix_(keep, keep)]
        return out

    def vector(a):
        out = np.zeros(len(dofs))
        out[to] = a[keep]
        return out

    return Contribution(
        name=part.name,
        source=part.source,
        dofs=tuple(dofs),
        mass=matrix(part.mass),
        damping=matrix(part.damping),
        stiffness=matrix(part.stiffness),
        force=vector(part.force),
        point=vector(part.point),
    )
