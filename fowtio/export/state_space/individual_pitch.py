"""Which load cases can have an individual blade pitch, and its signals in the state space."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoint
from fowtio_model.loads.channels import LinearOutputs, join_outputs
from fowtio_model.state_space.cyclic_pitch import rotor_moments, turned_axes

INDIVIDUAL_PITCH = "individual_pitch"
"""The name by which an export is asked for it."""


def why_no_individual_pitch(point: OperatingPoint, case: LoadCase) -> str:
    """Return what a load case lacks for an individual pitch, to follow its name; empty: nothing."""
    blades = point.structure.rotor.blades
    if case.wind_speed == 0 or case.parked is not None:
        return "has no operating rotor; choose a load case in operation with --case"
    if blades != 3:
        return f"has a rotor with {blades} blades, and multi-blade coordinates need three"
    if not point.system.linear_turbine.loads_blades:
        return (
            "has a turbine of constant matrices, without the loads of each blade; name AeroDyn's"
            " file (AeroFile), or set TurbineModel to blades"
        )
    return ""


def cyclic_outputs(point: OperatingPoint) -> LinearOutputs:
    """Return the tilt and yaw moments, and the cosine and sine parts of all blade channels."""
    moments = rotor_moments(_blade_outputs(point), point.system.dofs, _mean_pitch(point))
    names = tuple(name.replace(" ", "_") for name in point.cyclic.names)
    return join_outputs([moments, replace(point.cyclic, names=names)])


def pitch_feedthrough(point: OperatingPoint, outputs: LinearOutputs) -> np.ndarray:
    """Return the `turned_axes` (channels, 3) of some outputs; zero without blade channels."""
    if not point.cyclic.names:
        return np.zeros((len(outputs.names), 3))
    return turned_axes(_blade_outputs(point), _mean_pitch(point), outputs.names)


def _blade_outputs(point: OperatingPoint) -> LinearOutputs:
    return join_outputs([point.outputs, point.cyclic])


def _mean_pitch(point: OperatingPoint) -> float:
    controls = point.turbine.controls
    return point.mean_offset["blade_pitch"] if controls is None else controls.point
