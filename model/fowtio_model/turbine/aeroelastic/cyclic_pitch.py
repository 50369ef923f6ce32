"""The loads of a cyclic blade pitch θc cos ψ + θs sin ψ, where ψ is the azimuth of each blade.

A blade at an azimuth responds to its own pitch as it does to the collective pitch. The loads per
unit of θc and θs are therefore those of the collective pitch, weighted with cos ψ and sin ψ before
they are averaged over the azimuth. As for the collective pitch, the pitch rate moves no mass and no
blade element. The last axis of all results is θc and θs [rad].

Theory: docs/theory/methods.md#individual-blade-pitch
"""

from __future__ import annotations

import numpy as np

from fowtio_model.turbine.aeroelastic.aerodynamics import AerodynamicLoads
from fowtio_model.turbine.structure.kinematics import PITCH, THRUST_ROW, TORQUE_ROW
from fowtio_model.turbine.structure.loads import MeanState, blade_weight


def cyclic_flow(air: AerodynamicLoads) -> np.ndarray:
    """Return the change of the flow (azimuths, elements, 4, 2) at the blade elements."""
    per_coordinate, _ = air.flow_by_motion
    per_pitch = _of_pitch(air.state, per_coordinate)
    return per_pitch[..., None] * _cosine_and_sine(air.state)[:, None, None]


def cyclic_loads(air: AerodynamicLoads) -> np.ndarray:
    """Return the generalised loads (rows, 2), without dynamic inflow and unsteady aerofoils."""
    state = air.state
    of_flow = air.loads_of(np.moveaxis(cyclic_flow(air), -1, 0)).T

    # The pitch also turns the bent blade and the axes of its root under the mean forces.
    weight = state.central_difference(blade_weight(state, state.perturbed_poses))
    is_structural = ~np.isin(state.kinematics.load_names, (THRUST_ROW, TORQUE_ROW))
    turned = _of_pitch(state, air.displaced_mean_forces + weight * is_structural)
    of_turning = turned.T @ _cosine_and_sine(state) / len(turned)
    return of_flow + of_turning + _tip_deflections(state)


def _tip_deflections(state: MeanState) -> np.ndarray:
    """Return the rows (rows, 2) of the tip deflections, whose axes do not pitch with the blade."""
    per_coordinate = state.central_difference(state.perturbed_poses.tip_deflections())
    rows = state.kinematics.blade_rows
    parts = _of_pitch(state, per_coordinate)[rows].reshape(-1, 3)  # collective, cosine and sine
    (factors,) = state.pose.mbc
    # The parts of a product are its means with the weights 1, 2 cos ψ and 2 sin ψ.
    weights = factors * [1.0, 2.0, 2.0] / len(factors)
    of_product = np.einsum("cq,aq,ak,ap->cpk", parts, factors, _cosine_and_sine(state), weights)
    deflections = np.zeros((len(state.kinematics.load_names), 2))
    deflections[rows] = of_product.reshape(-1, 2)
    return deflections


def _of_pitch(state: MeanState, derivatives: np.ndarray) -> np.ndarray:
    """Return the derivative by the blade pitch, among those (free coordinates, ...) of a state."""
    return derivatives[state.free_coordinates.index(PITCH)]


def _cosine_and_sine(state: MeanState) -> np.ndarray:
    """Return cos ψ and sin ψ (azimuths, 2)."""
    return state.pose.mbc[0, :, 1:]
