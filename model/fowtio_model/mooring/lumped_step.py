"""One time step of the nodes of a lumped-mass line, as a compiled loop.

Source: Hall and Goupee (2015).
"""

from __future__ import annotations

import numpy as np

from fowtio_model.compiled import compiled


@compiled
def advance_nodes(
    position: np.ndarray,
    velocity: np.ndarray,
    flow: np.ndarray,
    ends: np.ndarray,
    elements: np.ndarray,
    nodes: np.ndarray,
    step: float,
    tension: np.ndarray,
) -> None:
    """Add to the `velocity` of the nodes what their forces cause in one time step.

    Parameters
    ----------
    position, velocity, flow : (3, nodes, windows) array
        Of the nodes, and the velocity of the water there.
    ends : (elements, 2) array of int
        The nodes that each element joins.
    elements : (elements, 3) array
        Unstretched length [m], axial stiffness [N/m] and its retardation time [s].
    nodes : (nodes, 7) array
        Mass [kg] and drag factor [kg/m], each across and along the line, and the steady load [N].
    step : float
        The time step [s].
    tension : (elements, windows) array
        Takes the tensions [N].
    """
    windows = position.shape[2]
    force, tangent = np.zeros(position.shape), np.zeros(position.shape)
    for e in range(len(ends)):
        a, b = ends[e, 0], ends[e, 1]
        length, stiffness, retardation = elements[e, 0], elements[e, 1], elements[e, 2]
        for w in range(windows):
            square, rate = 0.0, 0.0
            for i in range(3):
                chord = position[i, b, w] - position[i, a, w]
                square += chord**2
                rate += chord * (velocity[i, b, w] - velocity[i, a, w])
            inverse = 1 / np.sqrt(square)
            elongation = (square + retardation * rate) * inverse - length
            tension[e, w] = stiffness * max(elongation, 0.0)  # a chain cannot push
            for i in range(3):
                direction = (position[i, b, w] - position[i, a, w]) * inverse
                force[i, a, w] += tension[e, w] * direction
                force[i, b, w] -= tension[e, w] * direction
                tangent[i, a, w] += direction
                tangent[i, b, w] += direction

    for n in range(len(nodes)):
        per_normal_mass, per_axial_mass = 1 / nodes[n, 0], 1 / nodes[n, 1]
        normal_drag, axial_drag = nodes[n, 2], nodes[n, 3]
        for w in range(windows):
            square = tangent[0, n, w] ** 2 + tangent[1, n, w] ** 2 + tangent[2, n, w] ** 2
            inverse = 1 / (np.sqrt(square) + 1e-12)
            # The relative flow and the force, resolved along the line
            along, speed_squared, axial_force = 0.0, 0.0, 0.0
            for i in range(3):
                relative = flow[i, n, w] - velocity[i, n, w]
                along += relative * tangent[i, n, w] * inverse
                speed_squared += relative**2
                axial_force += (force[i, n, w] + nodes[n, 4 + i]) * tangent[i, n, w] * inverse
            cross_drag = normal_drag * np.sqrt(max(speed_squared - along**2, 0.0))
            axial = (axial_force + axial_drag * abs(along) * along) * per_axial_mass
            for i in range(3):
                unit = tangent[i, n, w] * inverse
                across = flow[i, n, w] - velocity[i, n, w] - along * unit
                normal = force[i, n, w] + nodes[n, 4 + i] - axial_force * unit + cross_drag * across
                velocity[i, n, w] += step * (normal * per_normal_mass + axial * unit)
