"""The damping of a single blade, which the average over the azimuth hides.

References
----------
K. Wang, V. A. Riziotis and S. G. Voutsinas, Aeroelastic stability of idling wind turbines, Wind
Energy Science 2 (2017). https://doi.org/10.5194/wes-2-415-2017
"""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from model.turbine.aeroelastic.aerodynamics import AerodynamicLoads
from model.turbine.structure.kinematics import BLADES, COORDINATES


def blade_damping(loads: AerodynamicLoads) -> NDArray:
    """Return the lowest damping ratio (a,) of a blade at rest on a fixed hub, at each azimuth.

    The polars are steady, and gravity does not stiffen the blade. Rigid blades give infinity.
    """
    state = loads.state
    kinematics = loads.state.kinematics
    blade = kinematics.structure.blade
    rotor = kinematics.structure.rotor
    collective = np.arange(len(COORDINATES))[BLADES][::3]
    free = np.flatnonzero(np.isin(collective, state.columns))
    if blade is None or not len(free):
        return np.full(len(kinematics.azimuth), np.inf)
    shape = blade.modes_at(rotor.node_radius).shape[..., free]
    mass = np.einsum("n,nij,nik->jk", rotor.node_mass, shape, shape)
    elastic = blade.elastic_matrices(rotor.node_radius[:-1], rotor.node_mass[:-1])
    rows = loads.sensitivity[:, :, collective[free]] / rotor.blades
    matrices = [
        structural[np.ix_(free, free)]
        - np.einsum("aejf,aefk->ajk", rows, state.widened(flow)[..., collective[free]])
        for structural, flow in zip(elastic, loads.flow_by_motion, strict=True)
    ]
    lower = -np.linalg.solve(mass, np.concatenate(matrices, axis=2))
    upper = np.broadcast_to(np.eye(len(free), 2 * len(free), len(free)), lower.shape)
    values = np.linalg.eigvals(np.concatenate([upper, lower], axis=1))
    return (-values.real / np.abs(values)).min(axis=1)
