"""The classes with which to add forces and bodies to a model, in `Model.forces`."""

from model.dynamics.dofs import PLATFORM, Body, RigidMotion
from model.dynamics.excitation import Excitation
from model.dynamics.force import (
    Channel,
    ConstantMatrices,
    Force,
    LinearisedForce,
    LinearTerms,
    PointForce,
)
from model.dynamics.motion import Motion
from model.hydro.drag.elements import DragMembers
from model.hydro.drag.forces import MorisonDrag
from model.hydro.forces import PotentialFlow
from model.mooring.quasi_static import QuasiStaticMooring
from model.mooring.system import MooringSystem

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
