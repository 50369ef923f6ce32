"""Linearisation records in the model's axes, and their second-order form.

A record holds accelerations, M⁻¹ K and M⁻¹ B. The mass matrix M is given from elsewhere.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
import scipy

from fowtio_model.conventions import freeze
from fowtio_model.turbine.linearisation.mbc import azimuth_average, quasi_static
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.structure.turbine import TurbineMatrices, YawBearing

# The descriptions of inputs in OpenFAST, then in FAST v7
WIND_INPUT = "(IfW|AD) Extended input: horizontal wind speed|horizontal hub-height wind speed"
PITCH_INPUT = (
    "ED Extended input: collective blade-pitch|rotor collective blade pitch"
    r"|(ED Blade # pitch command|individual pitch of blade #).*\[collective"
)
TORQUE_INPUT = "ED Generator torque|electrical generator torque"
GENERATOR = "generator_azimuth"


@dataclass(frozen=True, eq=False, kw_only=True)
class SecondOrder:
    """Second-order form M q'' + B q' + C q = F + f u of one linearisation.

    Attributes
    ----------
    dofs : tuple of str
        Names of the degrees of freedom.
    mass, damping, stiffness : (dofs, dofs) array
    wind_force : (dofs,) array or None
        Per m/s of wind, None when the record has no wind input.
    point : (dofs,) array
        Operating point.
    rotor_speed : float
        Speed of the rotor [rad/s].
    """

    dofs: tuple[str, ...]
    mass: np.ndarray
    damping: np.ndarray
    stiffness: np.ndarray
    wind_force: np.ndarray | None
    point: np.ndarray
    rotor_speed: float

    def __post_init__(self) -> None:
        q = len(self.dofs)
        freeze(self, mass=(q, q), damping=(q, q), stiffness=(q, q), point=(q,), wind_force=(q,))


def in_model_axes(record: Linearisation, euler_angles: bool = False) -> Linearisation:
    """Return a record with the signs and angles of this model.

    ElastoDyn's and FAST v7's side-to-side tower modes are positive along -y. From OpenFAST 4 on the
    platform turns by yaw, pitch and roll in this order; before, and here, small rotations are about
    the fixed axes.

    Parameters
    ----------
    record : Linearisation
        The linearisation as the file has it.
    euler_angles : bool
        Whether the file is of OpenFAST 4 or later.

    Returns
    -------
    Linearisation
        In its operating point, the platform's angles are a rotation vector.
    """
    sign = np.array([-1.0 if d.startswith("tower_ss") else 1.0 for d in record.state_dof])
    transform = np.diag(sign)
    point = sign * record.state_point
    angles = ("roll", "pitch", "yaw")
    if euler_angles and set(angles) <= set(record.state_dof):
        # Small changes of the three angles transform as their rates do.
        pairs = list(zip(record.state_dof, record.state_rate, strict=True))
        angle_states = [pairs.index((angle, 0)) for angle in angles]
        rate_states = [pairs.index((angle, 1)) for angle in angles]
        axes = euler_axes(record.state_point[angle_states])
        for rows in (angle_states, rate_states):
            transform[np.ix_(rows, rows)] = axes
        point[angle_states] = scipy.spatial.transform.Rotation.from_euler(
            "xyz", point[angle_states]
        ).as_rotvec()
    if np.array_equal(transform, np.eye(len(sign))):
        return record

    inverse = np.linalg.inv(transform)
    derivative = record.state_derivative
    return replace(
        record,
        A=transform @ record.A @ inverse,
        B=transform @ record.B,
        C=record.C @ inverse,
        state_point=point,
        state_derivative=None if derivative is None else transform @ derivative,
    )


def euler_axes(angles: np.ndarray) -> np.ndarray:
    """Return the rotation rates (3, 3) about fixed axes per unit rate of roll, pitch and yaw."""
    _, pitch, yaw = map(float, angles)
    cos, sin = math.cos(yaw), math.sin(yaw)
    roll_axis = (cos * math.cos(pitch), sin * math.cos(pitch), -math.sin(pitch))
    return np.array([roll_axis, (-sin, cos, 0.0), (0.0, 0.0, 1.0)]).T


def mechanical_dofs(record: Linearisation) -> tuple[tuple[str, ...], list[int], list[int]]:
    """Return the names of the DOFs, the indices of their position states, and of their velocities.

    Raises
    ------
    ValueError
        If there are none, or one lacks its velocity.
    """
    pairs = list(zip(record.state_dof, record.state_rate, strict=True))
    positions = [k for k, (dof, rate) in enumerate(pairs) if dof and not rate]
    dofs = tuple(record.state_dof[k] for k in positions)
    missing = [d for d in dofs if (d, 1) not in pairs]  # a rate of 1 marks a velocity
    if missing or not dofs:
        raise ValueError(
            f"{record.source} lacks the velocity state of "
            f"{missing[0] if missing else 'every degree of freedom'}"
        )
    return dofs, positions, [pairs.index((d, 1)) for d in dofs]


def fixed_frame(records: Sequence[Linearisation], blades: int = 3) -> Linearisation:
    """Return the azimuth average of the records of one operating point, without aerodynamic lags.

    The mean loads are later inferred from the mean accelerations (`state_derivative`). If the rotor
    speed varies, these are corrected for the bias of averaging over few azimuths.

    Raises
    ------
    ValueError
        The records are of different runs, or multi-blade coordinates cannot be formed.
    """
    mean = quasi_static(azimuth_average(records, blades))
    speed_range = np.ptp([record.rotor_speed for record in records])
    if not speed_range or mean.state_derivative is None:
        return mean

    # Few azimuths give a biased mean of the generator's acceleration, because the tower shadow is
    # narrow. The true mean is at most the range of the speeds over the time that the records span.
    revolutions = 1 - 1 / len(records)  # from the first to the last of equally spaced azimuths
    bound = speed_range * abs(mean.rotor_speed) / (2 * np.pi * revolutions)
    dofs = np.array(mean.state_dof)
    is_velocity = mean.state_rate == 1
    generator = is_velocity & (dofs == GENERATOR)
    derivative = mean.state_derivative
    derivative = np.where(generator, derivative.clip(-bound, bound), derivative)

    # The elastic motions of the rotor have the same bias, and their true mean is zero.
    elastic = is_velocity & [dof == "drivetrain" or dof.endswith("_collective") for dof in dofs]
    return replace(mean, state_derivative=np.where(elastic, 0.0, derivative))


def second_order(record: Linearisation, mass: np.ndarray) -> SecondOrder:
    """Return the mass, damping and stiffness matrices of a linearisation in the fixed frame.

    Its state matrix holds only -M⁻¹ K and -M⁻¹ B, so the `mass` M (dofs, dofs) must be given.
    """
    dofs, positions, rates = mechanical_dofs(record)
    wind = input_columns(record, WIND_INPUT)
    return SecondOrder(
        dofs=dofs,
        mass=mass,
        damping=-mass @ record.A[np.ix_(rates, rates)],
        stiffness=-mass @ record.A[np.ix_(rates, positions)],
        wind_force=mass @ record.B[rates, wind[0]] if wind else None,
        point=record.state_point[positions],
        rotor_speed=record.rotor_speed,
    )


def input_columns(record: Linearisation, pattern: str) -> list[int]:
    """Return the inputs whose description begins with a regular expression."""
    match = re.compile(pattern).match
    return [k for k, name in enumerate(record.input_names) if match(name)]


def output_index(record: Linearisation, channel: str) -> int | None:
    """Return the row of an output channel, given as a regular expression; None if unknown."""
    match = re.compile(rf"(\w+ )?({channel})\b", re.IGNORECASE).match  # after OpenFAST's module
    rows = (k for k, name in enumerate(record.output_names) if match(name))
    return next((k for k in rows if np.isfinite(record.output_point[k]).all()), None)


def yaw_bearing_of(turbine: TurbineMatrices, *, has_platform_yaw: bool) -> YawBearing:
    """Return the spring and the damper in the equation of a linearised turbine's nacelle yaw.

    The air resists a yaw of the platform as it does a yaw of the nacelle, so the difference between
    both is the bearing's. In wind, the damping of the air far exceeds that of the bearing, which
    therefore counts as zero unless the platform's yaw was linearised too.
    """
    both = turbine.with_dofs(("yaw", "nacelle_yaw"))
    (stiffness,), (damping,) = np.diff(both.stiffness[1]), np.diff(both.damping[1])
    is_known = has_platform_yaw or not turbine.wind_speed
    return YawBearing(stiffness=float(stiffness), damping=max(float(damping), 0.0) * is_known)
