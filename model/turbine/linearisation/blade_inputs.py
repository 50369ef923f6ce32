"""Wind blade by blade and node by node, from a linearisation with AeroDyn's node inputs.

AeroDyn's loads depend on the velocity of the air past a node, so an input that moves a node by -u
is a wind u there. Its sum over the nodes is a uniform wind; weighted with the position in the rotor
disk it gives the wind's gradients; node by node it shows how strongly each radius drives the
thrust.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from model.conventions import PLATFORM_DOFS, even_angles, freeze
from model.environment.rotor_wind import RotorSensitivity
from model.turbine.linearisation.state_space import Linearisation
from model.turbine.linearisation.turbine import SecondOrder
from model.turbine.structure.tower import TOWER_MODES

_NODE = re.compile(r"AD Blade (\d+) X translation velocity, node (\d+)\b")


@dataclass(frozen=True, eq=False, kw_only=True)
class BladeWind:
    """Response of the turbine to the wind along x at the blades' nodes.

    Attributes
    ----------
    dofs : tuple of str
        q degrees of freedom.
    radius : (r,) array
        Radii of the nodes [m].
    thrust : (r,) array
        Thrust of all blades there [N/(m/s)].
    uniform_force : (q,) array
        Per m/s at all nodes.
    gradient_force : (2, q) array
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
    records: Sequence[Linearisation], found: SecondOrder, blades: int = 3
) -> BladeWind:
    """Effect of the wind at every node, averaged over azimuth.

    The radius of a node follows from its own moment: at azimuth ψ its thrust acts r cos ψ above the
    hub.

    Parameters
    ----------
    records : sequence of Linearisation
        At several azimuths, with `LinInputs` 2.
    found : SecondOrder
        Second-order form of the same records.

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
    if not {"surge", "pitch"} <= set(found.dofs) or any(
        d not in PLATFORM_DOFS + TOWER_MODES for d in found.dofs
    ):
        raise ValueError(
            f"{first.source}: blade-wise wind needs surge, pitch and rigid blades "
            "among its degrees of freedom"
        )
    force, azimuth = _node_forces(records, found, blades)
    thrust = force[..., found.dofs.index("surge")]
    radius = _radii(thrust, force[..., found.dofs.index("pitch")], azimuth)
    mean = thrust.sum(axis=1).mean(axis=0)
    kept = mean > 1e-4 * mean.sum()
    high = (radius * np.cos(azimuth)[..., None])[..., kept, None] * force[:, :, kept]
    aside = (-radius * np.sin(azimuth)[..., None])[..., kept, None] * force[:, :, kept]
    return BladeWind(
        dofs=found.dofs,
        radius=radius[kept],
        thrust=mean[kept],
        uniform_force=force.sum(axis=(1, 2)).mean(axis=0),
        blades=blades,
        gradient_force=np.stack([part.sum(axis=(1, 2)).mean(axis=0) for part in (high, aside)]),
    )


def sensitivity(wind: BladeWind, rotor_speed: float) -> RotorSensitivity:
    """Weight of each radius in the thrust, for the sampling of turbulence.

    Parameters
    ----------
    rotor_speed : float
        [rad/s]
    """
    return RotorSensitivity(
        radius=wind.radius,
        weight=wind.thrust,
        step=np.ones(len(wind.radius)),
        blades=wind.blades,
        rotor_speed=rotor_speed,
    )


def _node_forces(records, found: SecondOrder, blades: int) -> tuple[np.ndarray, np.ndarray]:
    """Forces (z, b, r, q) per m/s at each node, azimuth and blade, and azimuths (z, b) [rad]."""
    first = records[0]
    input_index = {
        (int(m[1]), int(m[2])): k for k, m in enumerate(map(_NODE.match, first.input_names)) if m
    }
    nodes = sorted({n for _, n in input_index})
    columns = np.array([[input_index[b, n] for n in nodes] for b in range(1, blades + 1)])
    pairs = list(zip(first.state_dof, first.state_rate, strict=True))
    rates = [pairs.index((dof, 1)) for dof in found.dofs]
    force = np.stack(
        [-np.einsum("ij,jbn->bni", found.mass, r.B[rates][:, columns]) for r in records]
    )
    azimuth = np.array([r.azimuth for r in records])[:, None] + even_angles(blades)
    return force, azimuth


def _radii(thrust: np.ndarray, moment: np.ndarray, azimuth: np.ndarray) -> np.ndarray:
    """Radii (r) of nodes from their thrusts and the moments (z, b, r) about a point below."""
    n = thrust.shape[-1]
    lobe = thrust * np.cos(azimuth)[..., None]
    out = np.empty(n)
    for k in range(n):
        columns = np.stack([thrust[..., k].ravel(), lobe[..., k].ravel()], axis=1)
        out[k] = np.linalg.lstsq(columns, moment[..., k].ravel(), rcond=None)[0][1]
    return out
