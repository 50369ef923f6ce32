"""A free hull as a diffraction program sees it."""

import numpy as np

import fowtio
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.turbine.structure.tower import Tower
from fowtio_model.turbine.structure.turbine import Rotor


def bare_hull(hydro, mass, centre, inertia, reference_point) -> fowtio.Model:
    """Return a rigid hull with a turbine of a few grams, and springs with periods of hours."""
    gram, base = 1e-3, reference_point[2] + 1.0
    springs = 1e-7 * np.diag([mass, mass, 0, 0, 0, inertia[2, 2]])
    return fowtio.Model(
        platform=RigidBody(mass=mass, centre=centre, inertia=inertia),
        tower=Tower(
            base_height=base,
            top_height=base + 4.0,
            station=[0, 1],
            mass_density=[gram] * 2,
            stiffness_fa=[1e3] * 2,
            stiffness_ss=[1e3] * 2,
            modes=np.eye(5)[[0, 1, 0, 1]],
            damping_ratio=[0.01] * 4,
        ),
        nacelle=RigidBody(mass=gram, centre=[0, 0, 0], inertia=np.zeros((3, 3))),
        rotor=Rotor(
            blades=3,
            apex=[0, 0, 0],
            tilt=0.0,
            cone=0.0,
            hub_mass=gram,
            hub_inertia=0.0,
            hub_offset=0.0,
            node_radius=[0.2, 0.8],
            node_mass=[gram, gram],
            diameter=2.0,
        ),
        hydro=hydro,
        additional=ConstantMatrices("springs", PLATFORM_DOFS, stiffness=springs),
        reference_point=reference_point,
        gravity=hydro.gravity,
        dofs=PLATFORM_DOFS,
    )
