"""Wind blade by blade and node by node, from a linearisation with AeroDyn's node inputs.

AeroDyn's loads depend on the velocity of the air past a node, so an input that moves a node by -u
is a wind u there. Its sum over the nodes is a uniform wind; weighted with the position in the rotor
disk it gives the wind's gradients; node by node it shows how strongly each radius drives the
thrust.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS, even_angles, freeze
from fowtio_model.environment.rotor_wind import RotorSensitivity
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.linearisation.turbine import SecondOrder
from fowtio_model.turbine.structure.tower import TOWER_MODES

_NODE = re.compile(r"AD Blade (\d+) X translation velocity, node (\d+)\b")


@dataclass(frozen=True, eq=False, kw_only=True)
class BladeWind:
    """Response of the turbine to the wind along x at the blades' nodes.

    Attributes
    ----------
    dofs : tuple of str
        Names of the degrees of freedom.
    radius : (nodes,) array
        Radii of the nodes [m].
    thrust : (nodes,) array
        Thrust of all blades there [N/(m/s)].
    uniform_force : (dofs,) array
        Per m/s at all nodes.
    gradient_force : (2, dofs) array
        Per (m/s)/m of the vertical and of the lateral gradient.
    """

    dofs: tuple[str, ...]
    radius: np.ndarray
    thrust: np.ndarray
    uniform_force: np.ndarray
    gradient_force: np.ndarray
    blades: int

    def __post_init__(self) -> None:
        q = len(self.dofs)
        freeze(self, radius=("r",), thrust=("r",), uniform_force=(q,), gradient_force=(2, q))


def has_blade_inputs(record: Linearisation) -> bool:
    """Whether a record has AeroDyn's velocities of blade nodes as inputs."""
    return any(_NODE.match(name) for name in record.input_names)


def wind_from_blade_inputs(
    records: Sequence[Linearisation], equations: SecondOrder, blades: int = 3
) -> BladeWind:
    """Return the generalised forces of a uniform wind and of its gradients, averaged over azimuth.

    The radius of a node follows from its own moment: at azimuth ψ its thrust acts r cos ψ above the
    hub.

    Parameters
    ----------
    records : sequence of Linearisation
        At several azimuths, with `LinInputs` 2.
    equations : SecondOrder
        Second-order form of the same records.
    blades : int
        Number of blades.

    Raises
    ------
    ValueError
        The blades are flexible (their inputs turn with them), or the records lack node inputs,
        surge or pitch.
    """
    first = records[0]
    if not has_blade_inputs(first):
        raise ValueError(
            f"{first.source} has no inputs of blade nodes (AD Blade 1 X translation velocity ...): "
            "linearise with LinInputs = 2"
        )
    if not {"surge", "pitch"} <= set(equations.dofs) or any(
        d not in PLATFORM_DOFS + TOWER_MODES for d in equations.dofs
    ):
        raise ValueError(
            f"{first.source}: blade-wise wind needs surge, pitch and rigid blades "
            "among its degrees of freedom"
        )

    # The forces are (records, blades, nodes, dofs).
    force, azimuth = _node_forces(records, equations, blades)
    thrust = force[..., equations.dofs.index("surge")]
    radius = _radii(thrust, force[..., equations.dofs.index("pitch")], azimuth)
    mean_thrust = thrust.sum(axis=1).mean(axis=0)
    loaded = mean_thrust > 1e-4 * mean_thrust.sum()  # a node without thrust reveals no radius

    # In a unit gradient, the wind at a node equals its distance above or beside the hub.
    above = radius * np.cos(azimuth)[..., None]
    beside = -radius * np.sin(azimuth)[..., None]
    gradients = [wind[..., loaded, None] * force[:, :, loaded] for wind in (above, beside)]
    return BladeWind(
        dofs=equations.dofs,
        radius=radius[loaded],
        thrust=mean_thrust[loaded],
        uniform_force=force.sum(axis=(1, 2)).mean(axis=0),
        blades=blades,
        gradient_force=np.stack([part.sum(axis=(1, 2)).mean(axis=0) for part in gradients]),
    )


def sensitivity(wind: BladeWind, rotor_speed: float) -> RotorSensitivity:
    """Weight of each radius in the thrust, for the sampling of turbulence.

    Parameters
    ----------
    wind : BladeWind
        The thrust per unit wind at each node.
    rotor_speed : float
        Mean speed of the rotor [rad/s].
    """
    return RotorSensitivity(
        radius=wind.radius,
        weight=wind.thrust,
        step=np.ones(len(wind.radius)),  # the thrust is per node, not per length
        blades=wind.blades,
        rotor_speed=rotor_speed,
    )


def _node_forces(
    records: Sequence[Linearisation], equations: SecondOrder, blades: int
) -> tuple[np.ndarray, np.ndarray]:
    """Return the generalised forces (records, blades, nodes, dofs) per m/s of wind at each node.

    They are -M B, because a velocity of the node is the opposite wind. The second result is the
    azimuth (records, blades) of each blade [rad].
    """
    first = records[0]
    columns = _node_inputs(first, blades)

    pairs = list(zip(first.state_dof, first.state_rate, strict=True))
    rates = [pairs.index((dof, 1)) for dof in equations.dofs]  # the velocity states
    accelerations = (record.B[rates][:, columns] for record in records)  # (dofs, blades, nodes)
    force = np.stack([-np.einsum("ij,jbn->bni", equations.mass, a) for a in accelerations])
    azimuth = np.array([r.azimuth for r in records])[:, None] + even_angles(blades)
    return force, azimuth


def _node_inputs(record: Linearisation, blades: int) -> np.ndarray:
    """Return the indices (blades, nodes) of the inputs that are the velocities of blade nodes."""
    input_index = {}
    for column, name in enumerate(record.input_names):
        if match := _NODE.match(name):
            blade, node = map(int, match.groups())
            input_index[blade, node] = column
    nodes = sorted({node for _, node in input_index})
    return np.array([[input_index[b, n] for n in nodes] for b in range(1, blades + 1)])


def _radii(thrust: np.ndarray, moment: np.ndarray, azimuth: np.ndarray) -> np.ndarray:
    """Return the radius r [m] of each node, from its thrust T and pitch moment M.

    Both have the shape (records, blades, nodes). The fit is M = T (h + r cos ψ), by least squares
    over the azimuths ψ, where h is the height of the hub.
    """
    nodes = thrust.shape[-1]
    cyclic_thrust = thrust * np.cos(azimuth)[..., None]
    radii = np.empty(nodes)
    for k in range(nodes):
        columns = np.stack([thrust[..., k].ravel(), cyclic_thrust[..., k].ravel()], axis=1)
        fit, *_ = np.linalg.lstsq(columns, moment[..., k].ravel(), rcond=None)
        _hub_height, radii[k] = fit
    return radii
