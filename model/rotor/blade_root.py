"""Flapwise moment at the root of a blade.

In operation blade-element momentum theory gives its distribution along the blade. The moment
follows the thrust, the inertia of the blade, the weight that the turning blade experiences across
its chord, and the turbulence that it passes through. A blade at rest has the lift and drag of its
sections, its weight and its inertia; blades differ by their azimuth.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.aero.blade_element import BladeElementRotor, BladeSections, rotor_loads, wind_sensitivity
from model.aero.flap import FLAP_MOTIONS, FlapMode, FlappingBlade, flapping_blade
from model.aero.parked import Parked, blades_at_rest, yawed
from model.aero.performance import rotor_frame
from model.conventions import PLATFORM_DOFS, freeze, skew
from model.environment.rotor_wind import (
    ParkedSensitivity,
    RotorSensitivity,
    band_means,
    blade_spectrum,
    rotor_spectra,
)
from model.environment.wind import COMPONENT_RATIOS, WindState, standard_deviation
from model.rotor.response import NacelleMotion
from model.structure.tower import TOWER_MODES
from model.structure.turbine import Rotor, TurbineStructure

_AZIMUTHS = 24  # among which the worst position of a blade at rest is sought
_STEP = 0.02  # of wind, rotor speed (as fractions) and pitch [rad], for derivatives
_PEAK = 3.5  # standard deviations of the turbulence that count in it


@dataclass(frozen=True, kw_only=True)
class RootFlapping:
    """Flapping of a blade as its root experiences it.

    Attributes
    ----------
    rotor_speed : float
        [rad/s]
    inertia, straightening : float
        Moment per acceleration and per deflection of the tip [kg m, N].
    air : float
        Per velocity of the tip [N s].
    wind, weight : float
        Force on the mode per wind over the blade [N s/m], and per moment of the weight [1/m].
    """

    blade: FlappingBlade
    rotor_speed: float
    inertia: float
    straightening: float
    air: float
    wind: float
    weight: float

    def moment(self, omega: ArrayLike) -> NDArray:
        """Return the moment (n,) per force on the mode at frequencies on the blade [m]."""
        omega = np.asarray(omega, dtype=float)
        per_tip = omega**2 * self.inertia - self.straightening - 1j * omega * self.air
        return per_tip * self.blade.deflection(omega)


@dataclass(frozen=True, eq=False, kw_only=True)
class BladeRoot:
    """Flapwise moment at a blade's root about an operating point.

    Attributes
    ----------
    mean : float
        [N m]
    position, velocity, acceleration : (q,) array
        Moment per unit of the motions.
    wind : (4,) array
        Per unit of the wind inputs, see `TurbineMatrices.wind_inputs`.
    own_wind : (c,) array
        Per m/s of longitudinal, and at rest of lateral and vertical wind over this blade [N s].
    sampling : RotorSensitivity or ParkedSensitivity
        Of the rotor, or at rest of this blade.
    common : ParkedSensitivity or None
        Of the parked turbine.
    weight : float
        Amplitude of the weight's moment in a turn [N m].
    azimuth : float
        Of a blade at rest [rad].
    flapping : RootFlapping or None
        None for rigid blades.
    """

    mean: float
    position: NDArray
    velocity: NDArray
    acceleration: NDArray
    wind: NDArray
    own_wind: NDArray
    sampling: RotorSensitivity | ParkedSensitivity
    turbulence: WindState | None
    common: ParkedSensitivity | None = None
    weight: float = 0.0
    azimuth: float = 0.0
    flapping: RootFlapping | None = None

    def __post_init__(self) -> None:
        freeze(self, position=("q",), velocity=("q",), acceleration=("q",), wind=(4,))
        freeze(self, own_wind=("c",))

    def turning_spectrum(self, omega: ArrayLike) -> NDArray:
        """Return the spectrum (n,) of the local turbulence and the weight of this blade."""
        omega = np.asarray(omega, dtype=float)
        out = np.zeros_like(omega)
        if self.turbulence is not None:
            out += band_means(partial(self._own_turbulence, self.turbulence), omega)
        if self.weight and isinstance(self.sampling, RotorSensitivity):
            speed, weight = self.sampling.rotor_speed, self.weight
            if self.flapping is not None:
                weight *= abs(1 + self.flapping.weight * self.flapping.moment(speed))
            at = int(np.argmin(np.abs(omega - speed)))
            out[at] += weight**2 / 2 / np.gradient(omega)[at]
        return out

    def _own_turbulence(self, wind: WindState, omega: NDArray) -> NDArray:
        """Return the turbulence spectrum (n,) of this blade without the rotor's part."""
        if isinstance(self.sampling, RotorSensitivity):
            per_wind = self.own_wind[0]
            if self.flapping is not None:
                per_wind = np.abs(per_wind + self.flapping.wind * self.flapping.moment(omega))
            return per_wind**2 * blade_spectrum(wind, self.sampling, omega)
        whole = self.own_wind**2 @ self.sampling.spectra(wind, omega)
        if self.common is None:
            return whole
        shared = self.wind[:3] ** 2 @ np.stack(rotor_spectra(wind, self.common, omega))
        return np.maximum(whole - shared, 0.0)


def blade_root(
    structure: TurbineStructure,
    rotor: BladeElementRotor,
    dofs: Sequence[str],
    nacelle: NacelleMotion,
    *,
    wind_speed: float,
    rotor_speed: float,
    pitch: float,
    thrust: float,
    air_density: float = 1.225,
    wind: WindState | None = None,
    flap: FlapMode | None = None,
    deflection: float = 0.0,
) -> BladeRoot:
    """Return the flapwise moment at a blade's root in operation.

    Parameters
    ----------
    dofs : (q,) sequence of str
        With the signals of the rotor.
    wind_speed, rotor_speed, pitch, thrust : float
        Means [m/s], [rad/s], [rad], [N].
    air_density : float
        [kg/m³]
    wind : WindState, optional
        Turbulence; None in steady wind.
    flap : FlapMode, optional
        Of the blades. They are rigid without it.
    deflection : float
        Mean of their tips [m].
    """
    blade, parts = rotor.blade, structure.rotor
    (moment, whole), slopes, change = _root_loads(
        rotor, np.array([wind_speed, rotor_speed, pitch]), air_density
    )
    arm = parts.node_radius - blade.radius[0]
    mass_moment = float(parts.node_mass @ arm)
    weight = structure.gravity * mass_moment
    # centrifugal forces straighten a blade with precone and prebend
    upwind = -arm * np.sin(parts.cone) - np.interp(parts.node_radius, blade.radius, blade.prebend)
    straightened = rotor_speed**2 * float((parts.node_mass * parts.node_radius) @ upwind)
    thrust_sampling = wind_sensitivity(
        rotor, wind_speed=wind_speed, rotor_speed=rotor_speed, pitch=pitch, air_density=air_density
    )
    weights = np.interp(thrust_sampling.radius, blade.radius, change)
    sampling = replace(thrust_sampling, weight=weights)  # for the moment
    # the thrust tells the wind; where it acts on the blade changes with speed and pitch
    per_thrust = slopes[0, 0] / slopes[1, 0]
    apart = slopes[0] - per_thrust * slopes[1]
    rows = {"rotor_thrust": per_thrust, "rotor_speed": apart[1], "blade_pitch": apart[2]}
    position = np.array([rows.get(dof, 0.0) for dof in dofs])
    acceleration = -mass_moment * nacelle.rows(dofs)[0]
    flapping = None
    if flap is not None:
        flapping = _root_flapping(
            parts, flap, thrust_sampling, blade.radius[0], pitch=pitch, thrust_wind=slopes[1, 0]
        )
        bent = np.array([dof == FLAP_MOTIONS[0] for dof in dofs])
        position = position - flapping.straightening * bent
        acceleration = acceleration - flapping.inertia * bent
        straightened -= flapping.straightening * deflection
    return BladeRoot(
        mean=moment / whole * thrust - weight * np.sin(parts.tilt) + straightened,
        position=position,
        velocity=np.zeros(len(dofs)),
        acceleration=acceleration,
        wind=np.zeros(4),
        own_wind=slopes[0, :1],
        sampling=sampling,
        flapping=flapping,
        turbulence=wind,
        weight=weight * abs(np.sin(pitch)),
    )


def _root_loads(
    rotor: BladeElementRotor, point: NDArray, air_density: float
) -> tuple[NDArray, NDArray, NDArray]:
    """Return moment at the root and thrust (2), their derivatives (2, 3), and a distribution (n).

    The derivatives are those by wind, rotor speed and pitch (3), the distribution is that of the
    moment's change with the wind over the blade.
    """
    blade, steps = rotor.blade, _STEP * np.array([point[0], point[1], 1.0])
    sides = np.kron(np.diag(steps), [1.0, -1.0])
    points = point[:, None] + np.concatenate([np.zeros((3, 1)), sides], axis=1)
    winds, speeds, pitches = points
    loads, pitch = rotor_loads(rotor, winds, speeds, pitches, air_density), pitches[:, None]
    flapwise = np.cos(pitch) * loads.normal + np.sin(pitch) * loads.tangential
    flapwise = flapwise * (blade.radius - blade.radius[0])
    both = np.stack([np.trapezoid(flapwise, blade.radius), loads.thrust])
    slopes = (both[:, 1::2] - both[:, 2::2]) / (2 * steps)
    return both[:, 0], slopes, flapwise[1] - flapwise[2]


def _root_flapping(
    parts: Rotor,
    mode: FlapMode,
    sampling: RotorSensitivity,
    root: float,
    *,
    pitch: float,
    thrust_wind: float,
) -> RootFlapping:
    """Return how a blade with its root at a radius [m] flaps; see `flapping_blade`."""
    blade = flapping_blade(parts, mode, sampling, pitch=pitch, thrust_wind=thrust_wind)
    push = thrust_wind / parts.blades * blade.participation
    return RootFlapping(
        blade=blade,
        rotor_speed=sampling.rotor_speed,
        inertia=blade.inertia - root * blade.lever,
        straightening=sampling.rotor_speed**2 * blade.inertia,
        air=blade.air_lever - root * push,
        wind=push,
        weight=blade.lever / float(parts.node_mass @ (parts.node_radius - root)),
    )


def parked_blade_root(
    structure: TurbineStructure,
    blade: BladeSections,
    rotor: Parked,
    dofs: Sequence[str],
    deflection: ArrayLike,
    *,
    wind_speed: float,
    air_density: float = 1.225,
    wind: WindState | None = None,
    common: ParkedSensitivity | None = None,
) -> BladeRoot:
    """Return the flapwise moment at the root of a blade at rest.

    It is that of the first blade at the azimuth of the rotor. Without an azimuth it is that of a
    blade where the mean and the turbulence make it largest.

    Parameters
    ----------
    dofs : (q,) sequence of str
        In axes that face the wind.
    deflection : (k,) array
        Of the tower modes among them [m].
    wind_speed, air_density : float
        [m/s], [kg/m³]
    wind : WindState, optional
        Turbulence; None in steady wind.
    common : ParkedSensitivity, optional
        Of the parked turbine.
    """
    structure, parts = yawed(structure, rotor), structure.rotor
    modes = [dof for dof in dofs if dof in TOWER_MODES]
    frame = rotor_frame(structure, modes, deflection)
    first = rotor.azimuth or 0.0
    count = 1 if rotor.azimuth is not None else _AZIMUTHS
    azimuth = first + 2 * np.pi * np.arange(count) / count
    turbulence = 0.0 if wind is None else standard_deviation(wind)
    winds = wind_speed, turbulence
    blades = blades_at_rest(structure, frame, blade, rotor, azimuth, winds, air_density)
    lever, inner = blade.radius - blade.radius[0], parts.node_radius - blade.radius[0]
    weight = np.array([0.0, 0.0, -structure.gravity * float(parts.node_mass @ inner)])
    means = np.einsum("n,bni,bi->b", lever, blades.force, blades.suction) + blades.suction @ weight
    slopes = np.einsum("n,bnij,bi->bj", lever, blades.slope, blades.suction)
    std = np.linalg.norm(slopes * turbulence * COMPONENT_RATIOS, axis=1)
    k = int(np.argmax(np.abs(means) + _PEAK * std))
    suction, slope, along = blades.suction[k], blades.slope[k], blades.span[k]

    def moved(arm: NDArray) -> NDArray:  # sections across the chord, per unit of motion
        return frame.translation - skew(arm[:, None] * along) @ frame.rotation

    across = np.einsum("n,nij,i->nj", lever, slope, suction)
    turned = np.cross(suction, weight) + slopes[k] @ skew([wind_speed, 0.0, 0.0])
    inertia = np.einsum("n,nij,i->j", parts.node_mass * inner, moved(parts.node_radius), suction)
    known = (*PLATFORM_DOFS, *modes)
    indices = [known.index(dof) if dof in known else -1 for dof in dofs]

    def rows(values: NDArray) -> NDArray:
        return np.append(values, 0.0)[indices]

    return BladeRoot(
        mean=float(means[k]),
        position=rows(turned @ frame.rotation),
        velocity=-rows(np.einsum("nj,njq->q", across, moved(blade.radius))),
        acceleration=-rows(inertia),
        wind=np.append(slopes[k], 0.0),
        own_wind=slopes[k],
        sampling=ParkedSensitivity(position=blades.arm[k, :, 1:], weight=across.T),
        common=common,
        turbulence=wind,
        azimuth=float(azimuth[k]),
    )
