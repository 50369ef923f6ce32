"""The damping of a single blade, which the averages over azimuth and turbulence hide.

Source: Wang et al. (2017).

Theory: docs/theory/turbine.md#parked-and-idling-rotors
"""

from __future__ import annotations

import numpy as np
import scipy

from fowtio_model.environment.wind import COMPONENT_RATIOS
from fowtio_model.turbine.aero.blade_element import section_forces
from fowtio_model.turbine.aeroelastic.aerodynamics import (
    ATTITUDE,
    AXIAL,
    TANGENTIAL,
    VELOCITY,
    AerodynamicLoads,
)
from fowtio_model.turbine.structure.kinematics import BLADES, COORDINATES

_COLLECTIVE = np.arange(len(COORDINATES))[BLADES][::3]
_STIFFNESS, _DAMPING = range(2)
_GUSTS = scipy.special.ndtri((np.arange(50) + 0.5) / 50)  # equally probable, standard normal
_STEP = 0.01  # of the wind speed, for slopes over about one degree, the spacing of usual polars


class SingleBlade:
    """The free modes of a blade at rest on a fixed hub, at each azimuth.

    The polars are steady, and gravity does not stiffen the blade.

    Attributes
    ----------
    mass : (modes, modes) array
    elastic, aerodynamic : (2, modes, modes) and (2, azimuths, modes, modes) arrays
        Stiffness and damping.
    """

    def __init__(self, loads: AerodynamicLoads) -> None:
        """Build the modal mass, and the stiffness and damping of the structure and of the air."""
        state = loads.state
        blade = state.kinematics.structure.blade
        rotor = state.kinematics.structure.rotor
        assert blade is not None
        free = _free_modes(loads)  # indices of the blade modes that are not locked

        # M = Σ m φᵀ φ over the nodes n, with the direction i and the modes j and k.
        shape = blade.modes_at(rotor.node_radius).shape[..., free]
        self.mass = np.einsum("n,nij,nik->jk", rotor.node_mass, shape, shape)
        # The last node is the tip mass, which ElastoDyn's damping leaves out.
        elastic = blade.elastic_matrices(rotor.node_radius[:-1], rotor.node_mass[:-1])
        self.elastic = np.array(elastic)[:, free[:, None], free]

        # The aerodynamics are taken from the rotor's collective coordinates, in which all blades
        # bend alike. Their generalised loads are sums over the blades, hence the division.
        modes = _COLLECTIVE[free]
        self._unit_loads = loads.unit_loads[:, :, modes] / rotor.blades
        self._flows = np.array(
            [state.padded_with_locked(flow)[..., modes] for flow in loads.flow_by_motion]
        )
        # The chain rule: modal load per force × force per flow × flow per modal displacement or
        # velocity, summed over the blade elements (axis -3).
        self.aerodynamic = -(self._unit_loads @ loads.slopes @ self._flows).sum(axis=-3)

    def air_damping(self, slopes: np.ndarray) -> np.ndarray:
        """Return the modal damping (..., azimuths, modes, modes) of the air.

        `slopes` (..., azimuths, elements, 2, 2) are the forces per unit of the relative wind.
        """
        return -(self._unit_loads @ slopes @ self._flows[_DAMPING, :, :, VELOCITY]).sum(axis=-3)

    def lowest_ratio(self, air_damping: np.ndarray) -> np.ndarray:
        """Return the lowest damping ratio (..., azimuths) among the modes of the blade.

        `air_damping` (..., azimuths, modes, modes) is added to the structural damping.
        A ratio is -Re λ / |λ| for an eigenvalue λ of the state matrix [[0, I], [-M⁻¹ K, -M⁻¹ B]].
        """
        stiffness = self.elastic[_STIFFNESS] + self.aerodynamic[_STIFFNESS]
        stiffness = np.broadcast_to(stiffness, air_damping.shape)
        matrices = np.concatenate([stiffness, self.elastic[_DAMPING] + air_damping], axis=-1)
        lower = -np.linalg.solve(self.mass, matrices)
        count = len(self.mass)
        upper = np.broadcast_to(np.eye(count, 2 * count, count), lower.shape)
        poles = np.linalg.eigvals(np.concatenate([upper, lower], axis=-2))
        return (-poles.real / np.abs(poles)).min(axis=-1)


def _free_modes(loads: AerodynamicLoads) -> np.ndarray:
    """Return the indices of the free ones among the modes of a blade."""
    elastic = loads.state.kinematics.structure.blade is not None
    return np.flatnonzero(np.isin(_COLLECTIVE, loads.state.free_coordinates) & elastic)


def blade_damping(loads: AerodynamicLoads) -> np.ndarray:
    """Return the lowest damping ratio (azimuths,) of a `SingleBlade`; infinity if it is rigid."""
    if not len(_free_modes(loads)):
        return np.full(len(loads.flow), np.inf)
    blade = SingleBlade(loads)
    return blade.lowest_ratio(blade.aerodynamic[_DAMPING])


def undamped_share(loads: AerodynamicLoads) -> np.ndarray:
    """Return the share of time (azimuths,) in which gusts give a `SingleBlade` negative damping.

    The gusts are those that last for many cycles. They turn the flow along the whole blade.
    """
    air = loads.air
    # A rigid blade has no free modes.
    if not (air.disk_wind_std and len(_free_modes(loads))):
        return np.zeros(len(loads.flow))
    sections = air.aerodynamics.blade
    attitude = loads.flow[..., ATTITUDE]
    in_gusts = _flow_in_cross_gusts(loads)  # (gusts, azimuths, elements, 2)

    def forces(change: np.ndarray) -> np.ndarray:
        axial, tangential = np.moveaxis(in_gusts + change, -1, 0)
        per_length = section_forces(sections, axial, tangential, attitude, air.density)
        return per_length * sections.length[:, None]

    # The blade is linearised anew in each gust, by central differences.
    step = _STEP * air.wind.speed
    slopes = [(forces(change) - forces(-change)) / (2 * step) for change in step * np.eye(2)]
    blade = SingleBlade(loads)
    ratios = blade.lowest_ratio(blade.air_damping(np.stack(slopes, axis=-1)))
    return (ratios < 0).mean(axis=0)


def _flow_in_cross_gusts(loads: AerodynamicLoads) -> np.ndarray:
    """Return the axial and tangential flow (gusts, azimuths, elements, 2) in gusts [m/s].

    The gusts are equally probable. They are normal to the mean flow at each element, and so change
    its angle of attack.
    """
    air = loads.air
    mean = loads.flow[..., VELOCITY]
    angle = np.arctan2(mean[..., AXIAL], mean[..., TANGENTIAL])
    across = np.stack([np.cos(angle), -np.sin(angle)], axis=-1)
    # The axial and tangential velocity at each element for one σ of each wind component.
    turbulence = loads.elements.axes[0] @ (air.wind.axes * air.disk_wind_std * COMPONENT_RATIOS)
    std = np.linalg.norm(across[..., None, :] @ turbulence, axis=-1)
    return mean + np.multiply.outer(_GUSTS, std * across)


def gust_relief(loads: AerodynamicLoads, omega: np.ndarray) -> np.ndarray:
    """Return the spectrum (...) of the lift on a flapping blade over that on a rigid one.

    The blade yields to a gust of the frequency omega (...) [rad/s] in its first flapwise mode. Of
    the modal force, the share Z / (Z + iω B) remains, with the dynamic stiffness Z of the structure
    and the aerodynamic damping B.
    """
    flap1 = 0
    if flap1 not in _free_modes(loads):
        return np.ones(omega.shape)
    blade = SingleBlade(loads)
    stiffness, damping = blade.elastic[:, flap1, flap1]
    structure = stiffness + 1j * omega * damping - omega**2 * blade.mass[flap1, flap1]
    air_damping = blade.aerodynamic[_DAMPING, :, flap1, flap1].mean()
    air_damping = max(air_damping, 0.0)  # a stalled blade has no relief
    return np.abs(structure / (structure + 1j * omega * air_damping)) ** 2
