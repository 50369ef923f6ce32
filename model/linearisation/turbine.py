"""Turbine matrices from linearisation records: mass, second-order form, azimuth average.

A record holds accelerations, M⁻¹ K and M⁻¹ B. Its mass matrix follows from ElastoDyn's load inputs,
or is given.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.conventions import PLATFORM_DOFS, freeze, rotation
from model.dynamics.dofs import platform_rotation
from model.dynamics.force import ConstantMatrices, widen
from model.linearisation.mbc import azimuth_average, quasi_static
from model.linearisation.state_space import Linearisation
from model.structure.flexible import ROTATION_STEP
from model.structure.tower import TOWER_MODES
from model.structure.turbine import ControlInputs, TurbineMatrices

PLATFORM_LOADS = tuple(
    f"ED Platform {axis} {kind}, node 1" for kind in ("force", "moment") for axis in "XYZ"
)
WIND_INPUTS = (
    "IfW Extended input: horizontal wind speed",
    "AD Extended input: horizontal wind speed",
    "horizontal hub-height wind speed",  # FAST v7
)
_PITCH_INPUTS = (
    "ED Extended input: collective blade-pitch command",
    "rotor collective blade pitch",  # FAST v7
)
_GENERALISED_FORCE = "Generalised force of "
_TOWER_FORCE = ("tower_fa1", "tower_ss1")  # modes driven by a force on the nacelle along x and y


@dataclass(frozen=True, eq=False, kw_only=True)
class SecondOrder:
    """Second-order form M q'' + B q' + C q = F + f u of one linearisation.

    Attributes
    ----------
    dofs : tuple of str
        q degrees of freedom.
    mass, damping, stiffness : (q, q) array
    wind_force : (q,) array or None
        Per m/s of wind, None when the record has no wind input.
    point : (q,) array
        Operating point.
    rotor_speed : float
        [rad/s]
    pitch_force : (q,) array or None
        Per rad of collective blade pitch, None when the record has no such input.
    pitch : float
        Operating point of that input [rad], NaN if it is unknown.
    """

    dofs: tuple[str, ...]
    mass: NDArray
    damping: NDArray
    stiffness: NDArray
    wind_force: NDArray | None
    point: NDArray
    rotor_speed: float
    pitch_force: NDArray | None = None
    pitch: float = math.nan

    def __post_init__(self) -> None:
        q = len(self.dofs)
        freeze(self, mass=(q, q), damping=(q, q), stiffness=(q, q), point=(q,))
        freeze(self, wind_force=(q,), pitch_force=(q,))


def in_model_axes(record: Linearisation, euler_angles: bool = False) -> Linearisation:
    """Return a record with the signs and angles of this model.

    ElastoDyn's and FAST v7's side-to-side tower modes are positive along -y. From OpenFAST 4 on the
    platform turns by yaw, pitch and roll in this order; before, and here, small rotations are about
    the fixed axes.

    Parameters
    ----------
    euler_angles : bool
        Whether the file is of OpenFAST 4 or later.

    Returns
    -------
    Linearisation
        The operating point of the states is that of the file but for the signs.
    """
    sign = np.array([-1.0 if d.startswith("tower_ss") else 1.0 for d in record.state_dof])
    change = np.diag(sign)
    if euler_angles and set(PLATFORM_DOFS[3:]) <= set(record.state_dof):
        pairs = list(zip(record.state_dof, record.state_rate, strict=True))
        indices = [[pairs.index((d, rate)) for d in PLATFORM_DOFS[3:]] for rate in (0, 1)]
        axes = _euler_axes(record.state_point[indices[0]])
        for rows in indices:
            change[np.ix_(rows, rows)] = axes
    if np.array_equal(change, np.eye(len(sign))):
        return record
    back, derivative = np.linalg.inv(change), record.state_derivative
    return replace(
        record,
        A=change @ record.A @ back,
        B=change @ record.B,
        C=record.C @ back,
        state_point=sign * record.state_point,
        state_derivative=None if derivative is None else change @ derivative,
    )


def _euler_axes(angles: NDArray) -> NDArray:
    """Fixed-axes rotation rates (3, 3) per unit rate of roll, pitch and yaw."""
    _, pitch, yaw = map(float, angles)
    cos, sin = math.cos(yaw), math.sin(yaw)
    roll_axis = (cos * math.cos(pitch), sin * math.cos(pitch), -math.sin(pitch))
    return np.array([roll_axis, (-sin, cos, 0.0), (0.0, 0.0, 1.0)]).T


def mechanical_dofs(record: Linearisation) -> tuple[tuple[str, ...], list[int], list[int]]:
    """Return the degrees of freedom of a record and the rows of their positions and velocities.

    Raises
    ------
    ValueError
        If there are none, or one lacks its velocity.
    """
    pairs = list(zip(record.state_dof, record.state_rate, strict=True))
    indices = [k for k, (dof, rate) in enumerate(pairs) if dof and not rate]
    dofs = tuple(record.state_dof[k] for k in indices)
    missing = [d for d in dofs if (d, 1) not in pairs]
    if missing or not dofs:
        raise ValueError(
            f"{record.source} lacks the velocity state of "
            f"{missing[0] if missing else 'every degree of freedom'}"
        )
    return dofs, indices, [pairs.index((d, 1)) for d in dofs]


def with_mass(
    record: Linearisation, mass: ArrayLike, stiffness_error: ArrayLike = 0.0
) -> Linearisation:
    """Return a record with a generalised force on each degree of freedom among its inputs.

    Parameters
    ----------
    mass : (q, q) array
        In the order of `mechanical_dofs`, blades in the rotating frame.
    stiffness_error : (q, q) array
        Difference between -M A and the stiffness, which is removed from A.

    Returns
    -------
    Linearisation
        `second_order` finds the mass matrix in the new inputs.
    """
    dofs, indices, rates = mechanical_dofs(record)
    inverse = np.linalg.inv(np.asarray(mass, dtype=float))
    a, b = np.array(record.A), np.zeros((len(record.A), len(dofs)))
    a[np.ix_(rates, indices)] += inverse @ np.broadcast_to(stiffness_error, inverse.shape)
    b[rates] = inverse
    return replace(
        record,
        A=a,
        B=np.hstack([record.B, b]),
        D=np.hstack([record.D, np.zeros((len(record.D), len(dofs)))]),
        input_names=(*record.input_names, *(_GENERALISED_FORCE + d for d in dofs)),
        input_point=(*record.input_point, *[0.0] * len(dofs)),
        input_rotating=np.append(record.input_rotating, record.state_rotating[indices]),
    )


def has_load_inputs(record: Linearisation) -> bool:
    """Return whether a record has ElastoDyn's platform load inputs, which give the mass matrix."""
    return all(_column(record, name) is not None for name in PLATFORM_LOADS)


def _inverse_mass(record: Linearisation, tower_top: NDArray) -> NDArray:
    """Return the inverse mass matrix (q, q) of a record without rotating states.

    A unit load on the platform accelerates the degrees of freedom by a column of the inverse mass
    matrix. The column of a tower's first mode is the effect of a force on the tower top less its
    effect on the platform. Other degrees of freedom get a unit column: their equations are scaled
    to unit inertia.
    """
    dofs, _, rates = _fixed_dofs(record)
    given = [k for k, n in enumerate(record.input_names) if n.startswith(_GENERALISED_FORCE)]
    if given:
        return record.B[np.ix_(rates, given)]
    if not has_load_inputs(record):
        raise ValueError(
            f"{record.source} has no platform load inputs, so its mass matrix cannot be recovered; "
            "linearise with LinInputs = 2, or take the mass from the deck (MassMatrix deck)"
        )
    loads = np.stack([record.B[rates, _column(record, name)] for name in PLATFORM_LOADS], axis=1)
    out = np.zeros((len(dofs), len(dofs)))
    for k, dof in enumerate(dofs):
        if dof in PLATFORM_DOFS:
            out[:, k] = loads[:, PLATFORM_DOFS.index(dof)]
        elif dof in _TOWER_FORCE:
            axis = _TOWER_FORCE.index(dof)
            column = _column(record, f"ED Nacelle {'XY'[axis]} force, node 1")
            if column is None:
                raise ValueError(
                    f"{record.source} has no nacelle load inputs; linearise with LinInputs = 2"
                )
            moment = np.cross(tower_top, np.eye(3)[axis])
            out[:, k] = record.B[rates, column] - loads[:, axis] - loads[:, 3:] @ moment
        elif dof in TOWER_MODES:
            raise ValueError(
                f"{record.source}: the mass matrix of {dof} beside a first mode "
                "cannot be recovered from loads"
            )
        else:
            out[k, k] = 1.0
    return out


def second_order(
    records: Sequence[Linearisation], tower_top: ArrayLike, blades: int = 3
) -> SecondOrder:
    """Return the second-order form of the records of one operating point, averaged over azimuth.

    The equations of degrees of freedom that no load input drives alone (blades, drivetrain) are
    scaled: the matrices then are not symmetric, the solution is the same.

    Parameters
    ----------
    records : sequence of Linearisation
        At equally spaced azimuths, all with the same states.
    tower_top : (3,) array
        Position of the tower top at the operating point [m].
    blades : int
        For multi-blade coordinates.

    Returns
    -------
    SecondOrder
        In the fixed frame.

    Raises
    ------
    ValueError
        If the records are of different runs, or lack loads that give the mass matrix.
    """
    record = quasi_static(azimuth_average(records, blades))
    dofs, indices, rates = _fixed_dofs(record)
    mass = np.linalg.inv(_inverse_mass(record, np.asarray(tower_top, dtype=float)))
    if all(d in PLATFORM_DOFS + TOWER_MODES for d in dofs):
        mass = (mass + mass.T) / 2

    def force_of(names: Sequence[str]) -> NDArray | None:
        columns = [c for name in names if (c := _column(record, name)) is not None]
        return mass @ record.B[rates, columns[0]] if columns else None

    inputs = zip(record.input_names, record.input_point, strict=False)
    return SecondOrder(
        dofs=dofs,
        mass=mass,
        damping=-mass @ record.A[np.ix_(rates, rates)],
        stiffness=-mass @ record.A[np.ix_(rates, indices)],
        wind_force=force_of(WIND_INPUTS),
        pitch_force=force_of(_PITCH_INPUTS),
        pitch=next((float(v) for name, v in inputs if name.startswith(_PITCH_INPUTS)), math.nan),
        point=record.state_point[indices],
        rotor_speed=record.rotor_speed,
    )


def turbine_of_linearisation(
    linearised: SecondOrder,
    subtracted_parts: Sequence[ConstantMatrices],
    *,
    source: str,
    gravity: float | None = None,
    rigid_mass: NDArray | None = None,
    hub_motion: NDArray | None = None,
) -> TurbineMatrices:
    """Return the turbine alone: a linearisation less the other parts of its model.

    Parameters
    ----------
    subtracted_parts : sequence of Contribution
        The other parts of the linearised model: platform, hydrostatics, moorings,
        infinite-frequency added mass, additional springs and dampers. The force on the turbine at
        the operating point follows from equilibrium.
    source : str
        File names.
    gravity : float or None
        To take ElastoDyn's finite rotation step out of the stiffness [m/s²]. None when the records
        are free of it.
    rigid_mass : (r, r) array or None
        Structural mass in platform motions and tower modes, needed with `gravity` where there are
        other degrees of freedom.
    hub_motion : (3, r) array or None
        The hub's motion in them, needed with `gravity` where there is a mean aerodynamic force.

    Returns
    -------
    TurbineMatrices
        Without a wind input among the records, a wind acts as the turbine's own motion against it:
        the column of surge of the damping.
    """
    parts = [widen(p, linearised.dofs) for p in subtracted_parts]
    zero = np.zeros_like(linearised.mass)
    others = sum((p.force - p.stiffness @ (linearised.point - p.point) for p in parts), zero[0])
    damping = linearised.damping - sum((p.damping for p in parts), zero)
    stiffness = linearised.stiffness - sum((p.stiffness for p in parts), zero)
    if gravity is not None:
        stiffness = stiffness - _rotation_step_error(
            linearised, parts, rigid_mass, gravity, -others, hub_motion
        )
    wind_force = linearised.wind_force
    if wind_force is None:
        wind_force = (
            damping[:, linearised.dofs.index("surge")] if "surge" in linearised.dofs else zero[0]
        )
    by_pitch = linearised.pitch_force
    return TurbineMatrices(
        controls=None if by_pitch is None else ControlInputs.of_pitch(linearised.pitch, by_pitch),
        dofs=linearised.dofs,
        mass=linearised.mass - sum((p.mass for p in parts), zero),
        damping=damping,
        stiffness=stiffness,
        force=-others,
        point=linearised.point,
        wind_force=wind_force,
        rotor_speed=linearised.rotor_speed,
        source=source,
    )


def _rotation_step_error(
    linearised: SecondOrder, parts, rigid_mass, gravity: float, force, hub_motion
) -> NDArray:
    """Stiffness error (q, q) of ElastoDyn's finite rotation step, from the rigid part.

    force (q) is the turbine's at the operating point; less its weight it is the mean aerodynamic
    force.
    """
    dofs = linearised.dofs
    structural = linearised.mass - sum(
        (p.mass for p in parts if "added mass" in p.name), np.zeros_like(linearised.mass)
    )
    rigid = [k for k, d in enumerate(dofs) if d in PLATFORM_DOFS + TOWER_MODES]
    names = tuple(dofs[k] for k in rigid)
    if rigid_mass is None:
        if len(rigid) < len(dofs):
            return np.zeros_like(structural)
        rigid_mass = structural
    thrust = None
    if hub_motion is not None and all(d in names for d in PLATFORM_DOFS[:3]):
        own = rigid_mass[2, 2] - sum(p.mass[2, 2] for p in parts if "added mass" not in p.name)
        thrust = np.array([force[dofs.index(d)] for d in PLATFORM_DOFS[:3]])
        thrust[2] += own * gravity
    error = perturbation_error(np.asarray(rigid_mass), names, gravity, thrust, hub_motion)
    out = np.zeros_like(structural)
    out[:, rigid] = structural[:, rigid] @ np.linalg.solve(rigid_mass, error)
    return out


def perturbation_error(
    structural_mass: NDArray,
    dofs: tuple[str, ...],
    gravity: float,
    thrust: NDArray | None = None,
    hub_motion: NDArray | None = None,
) -> NDArray:
    """Return the error of a linearised stiffness by ElastoDyn's finite rotation step.

    ElastoDyn turns the platform by 2 degrees to each side and differences the accelerations. The
    mass matrix turns with the platform, so the difference quotient of M(t)⁻¹ f(t) is not the
    derivative. With uniform gravity a₀ the acceleration is a₀ - M(t)⁻¹ M(0) a₀.

    Parameters
    ----------
    structural_mass : (q, q) array
        Without added mass.
    gravity : float
        [m/s²]
    thrust : (3,) array or None
        Mean aerodynamic force on the hub [N]; it keeps its direction while the hub turns.
    hub_motion : (3, q) array or None
        Motion of the hub, needed with `thrust`.

    Returns
    -------
    (q, q) array
    """
    q = len(dofs)
    fall = np.array([-gravity if dof == "heave" else 0.0 for dof in dofs])
    weight = structural_mass @ fall
    out = np.zeros((q, q))
    for k, axis in enumerate(("roll", "pitch", "yaw")):
        if axis not in dofs:
            continue
        j = dofs.index(axis)
        direction = np.eye(3)[k]

        def turned(angle, direction=direction):
            matrix = rotation(direction * angle)
            t = platform_rotation(dofs, matrix)
            out = fall - t @ np.linalg.solve(structural_mass, t.T @ weight)
            if thrust is not None:
                change = t @ (hub_motion.T @ (matrix.T @ thrust)) - hub_motion.T @ thrust
                out = out + t @ np.linalg.solve(structural_mass, t.T @ change)
            return out

        angle, small = ROTATION_STEP, 1e-5
        coarse = (turned(angle) - turned(-angle)) / (2 * angle)
        exact = (turned(small) - turned(-small)) / (2 * small)
        out[:, j] = -structural_mass @ (coarse - exact)
    return out


def _fixed_dofs(record: Linearisation) -> tuple[tuple[str, ...], list[int], list[int]]:
    """`mechanical_dofs` of a record in the fixed frame; ValueError for rotating states."""
    rotating = [n for n, r in zip(record.state_dof, record.state_rotating, strict=True) if r]
    if rotating:
        raise ValueError(
            f"{record.source} has rotating states ({rotating[0]}); transform them first"
        )
    return mechanical_dofs(record)


def _column(record: Linearisation, name: str) -> int | None:
    """Index of the input whose description begins with a name, None without one."""
    return next((i for i, n in enumerate(record.input_names) if n.startswith(name)), None)
