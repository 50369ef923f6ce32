"""The classes with which to add forces and bodies to a model, in `Model.forces`."""

from fowtio_model.dynamics.dofs import PLATFORM, Body, RigidMotion
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import (
    Channel,
    ConstantMatrices,
    Force,
    LinearisedForce,
    LinearTerms,
    PointForce,
)
from fowtio_model.dynamics.motion import Motion
from fowtio_model.hydro.drag.elements import DragMembers
from fowtio_model.hydro.drag.forces import MorisonDrag
from fowtio_model.hydro.forces import PotentialFlow
from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.mooring.system import MooringSystem

__all__ = [
    "PLATFORM",
    "Body",
    "RigidMotion",
    "Excitation",
    "Channel",
    "ConstantMatrices",
    "Force",
    "LinearisedForce",
    "LinearTerms",
    "PointForce",
    "Motion",
    "DragMembers",
    "MorisonDrag",
    "PotentialFlow",
    "QuasiStaticMooring",
    "MooringSystem",
]
