"""Mass matrix and finite steps of a flexible turbine against closed forms and against the
rigid-blade matrices.
"""

import numpy as np
import pytest

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.turbine.structure.blade import Blade
from fowtio_model.turbine.structure.matrices import elastodyn_mass, structural_matrices
from fowtio_model.turbine.structure.tower import TOWER_MODES, Tower
from fowtio_model.turbine.structure.turbine import Drivetrain, Rotor, TurbineStructure

G, ELEMENTS, LENGTH, DENSITY = 9.81, 400, 60.0, 300.0
SQUARE = [1.0, 0, 0, 0, 0]  # the shape x^2, whose integrals are known
ALL = (
    *PLATFORM_DOFS,
    *TOWER_MODES,
    "nacelle_yaw",
    "generator_azimuth",
    "drivetrain",
    *(f"blade{b}_{mode}" for mode in ("flap1", "flap2", "edge1") for b in (1, 2, 3)),
)


def turbine(tilt=0.0, cone=0.0, generator=0.0) -> TurbineStructure:
    """Three uniform untwisted blades on a hub without radius; tower, nacelle and platform with
    round numbers.
    """
    step = LENGTH / ELEMENTS
    radius = np.append((np.arange(ELEMENTS) + 0.5) * step, LENGTH)
    tower = Tower(
        base_height=10.0,
        top_height=80.0,
        station=[0.0, 1.0],
        mass_density=[5000.0, 3000.0],
        stiffness_fa=[5e11, 3e11],
        stiffness_ss=[5e11, 3e11],
        modes=[SQUARE, [0, 0, 3.0, -2.0, 0], SQUARE, [0, 0, 3.0, -2.0, 0]],
        damping_ratio=[0.01] * 4,
    )
    rotor = Rotor(
        blades=3,
        apex=[-5.0, 0.0, 2.0],
        tilt=tilt,
        cone=cone,
        hub_mass=5e4,
        hub_inertia=1e5,
        hub_offset=0.0,
        node_radius=radius,
        node_mass=np.append(np.full(ELEMENTS, DENSITY * step), 0.0),
        diameter=2 * LENGTH,
    )
    blade = Blade(
        root_radius=0.0,
        length=LENGTH,
        twist=np.zeros(ELEMENTS),
        stiffness_flap=np.full(ELEMENTS, 1e9),
        stiffness_edge=np.full(ELEMENTS, 1e9),
        modes=[SQUARE] * 3,
        damping_ratio=np.zeros(3),
    )
    return TurbineStructure(
        blade=blade,
        drivetrain=Drivetrain(generator_inertia=generator / 100, gear_ratio=10.0),
        tower=tower,
        nacelle=RigidBody(mass=2e5, centre=[1.0, 0.0, 1.5], inertia=np.diag([1e5, 2e5, 2e6])),
        rotor=rotor,
        platform=RigidBody(mass=8e6, centre=[0, 0, -60.0], inertia=np.diag([4e9, 4e9, 2e8])),
        accelerometer=[0, 0, 0],
        gravity=G,
    )


def mass_of(structure, dofs=ALL, pitch=0.0):
    return elastodyn_mass(structure, dofs, np.zeros(len(dofs)), 0.0, pitch)


@pytest.mark.parametrize("bent", [0.0, 0.4])
@pytest.mark.parametrize("azimuth", [0.0, 0.7])
def test_rigid_part_is_that_of_the_deck_alone(bent, azimuth):
    """Platform motions and tower modes: the same kinetic energy at any azimuth, to rounding."""
    flexible = turbine(tilt=-0.1, cone=-0.04)
    dofs = (*PLATFORM_DOFS, *TOWER_MODES)
    point = np.zeros(10)
    point[6] = bent
    found = elastodyn_mass(flexible, dofs, point, azimuth)
    expected = structural_matrices(flexible, TOWER_MODES, point[6:]).mass
    scale = np.sqrt(np.outer(np.diag(expected), np.diag(expected)))
    assert np.abs((found - expected) / scale).max() < 1e-12


def test_uniform_blades():
    """Shape x^2: modal mass m L / 5, force on the hub m L / 3, moment about the shaft m L^2 / 4,
    rotor inertia 3 m L^3 / 3.

    The shape is the discretised integral of its curvature: second order in 400 elements.
    """
    found = mass_of(turbine(generator=5e6))
    line = {name: k for k, name in enumerate(ALL)}
    flap, edge, azimuth = line["blade1_flap1"], line["blade1_edge1"], line["generator_azimuth"]
    total = DENSITY * LENGTH
    assert found[flap, flap] == pytest.approx(total / 5, rel=1e-4)
    assert found[flap, line["surge"]] == pytest.approx(total / 3, rel=1e-4)
    # blade 1 points up and edge is along +y there; the rotor turns from +z to -y
    assert found[edge, line["sway"]] == pytest.approx(total / 3, rel=1e-4)
    assert found[edge, azimuth] == pytest.approx(-total * LENGTH / 4, rel=1e-4)
    inertia = total * LENGTH**2 + 1e5
    assert found[azimuth, azimuth] == pytest.approx(inertia + 5e6, rel=1e-4)
    assert found[line["drivetrain"], line["drivetrain"]] == pytest.approx(inertia, rel=1e-4)
    assert found[line["nacelle_yaw"], line["yaw"]] == pytest.approx(
        found[line["nacelle_yaw"], line["nacelle_yaw"]]
    )


def test_a_pitched_blade_flaps_across():
    """Pitched by 90 degrees to feather, a blade that points up flaps along -y."""
    found = mass_of(turbine(), ("surge", "sway", "blade1_flap1"), pitch=np.pi / 2)
    assert found[0, 2] == pytest.approx(0.0, abs=1e-6)
    assert found[1, 2] == pytest.approx(-DENSITY * LENGTH / 3, rel=1e-4)


def test_each_blade_has_its_own_modes():
    """Blades are not coupled with each other, and only the bent one shortens as it flaps."""
    point = np.where(np.array(ALL) == "blade2_flap1", 3.0, 0.0)
    mass = elastodyn_mass(turbine(), ALL, point, azimuth=-2 * np.pi / 3)  # blade 2 points up
    flaps = [ALL.index(f"blade{b}_flap1") for b in (1, 2, 3)]
    modal = mass[np.ix_(flaps, flaps)]
    assert np.allclose(modal, np.diag(np.diag(modal)), atol=1e-6)
    # The shape x² shortens the blade by 4 q x³ / (3 L) per metre of further deflection.
    assert mass[ALL.index("heave"), flaps] == pytest.approx([0, -DENSITY, 0], rel=1e-4, abs=1e-6)


def test_teeter_has_no_mass_here():
    with pytest.raises(ValueError, match="no mass for teeter; lock it"):
        mass_of(turbine(), ("surge", "teeter"))
