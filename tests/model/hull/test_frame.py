"""The beam frame and its section loads, against closed forms and SubDyn."""

from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest
from scipy.integrate import trapezoid
from scipy.linalg import eigh

from fowtio.formats.deck.subdyn import read_subdyn
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.excitation import calm
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.hull.elastic import AttachedMass, ElasticHull, SectionLoad
from fowtio_model.hull.frame import Beam, BeamFrame, beam_axes
from fowtio_model.hull.loads import HullLoads
from fowtio_model.hull.sections import BeamSection, box_section, rigid_section, tube_section
from fowtio_model.hull.stress import stress_channels
from fowtio_model.hydro.coefficients import of_members
from fowtio_model.hydro.drag.elements import no_drag
from fowtio_model.hydro.strip.drag import drag_members
from fowtio_model.hydro.strip.inertia import inertia_elements
from fowtio_model.hydro.strip.members import Joint, Members, StripMember
from fowtio_model.loads.channels import channel_response
from fowtio_model.loads.members import MemberLoads
from fowtio_model.sizing import families
from fowtio_model.sizing.frame import hull_with_frame
from fowtio_model.system.assemble import assemble, equilibrium, natural_modes
from fowtio_model.system.response import solve
from fowtio_model.turbine.structure.contributions import (
    hydrostatic_contribution,
    platform_contribution,
)
from fowtio_model.turbine.structure.turbine import TurbineMatrices

STEEL = 210e9, 80.8e9, 7850.0
RHO, G = 1025.0, 9.80665
DIAMETER, DRAFT, FREEBOARD = 6.0, 60.0, 20.0
AREA = np.pi / 4 * DIAMETER**2
PER_LENGTH = 0.3 * RHO * AREA
KEEL_MASS = RHO * AREA * DRAFT - PER_LENGTH * (DRAFT + FREEBOARD)
HEIGHTS = np.array([-50.0, -30.0, -10.0, 10.0])  # of the sections


def straight(start, end, section, elements):
    """Return a frame of one beam that is clamped at its start."""
    joints = np.array([start, end], dtype=float)
    beam = Beam("1", (0, 1), beam_axes(joints[1] - joints[0]), (section,) * elements)
    return BeamFrame(joints=joints, beams=(beam,), base=(0,))


def test_a_cantilever_bends_and_shears_as_timoshenko_says():
    """w = P x² (3 L - x) / (6 EI) + P x / (G A_s), also within an element."""
    section, length = tube_section(*STEEL, 4.0, 0.04), 10.0
    mesh = straight([0, 0, 0], [6, 0, 8], section, 2).mesh
    across, x = np.array([0.8, 0.0, -0.6]), np.array([1.3, 5.0, 8.9, length])
    motion = across @ mesh.unit.at(np.outer(x, [0.6, 0.0, 0.8]))[:, :3]
    deflection = motion @ np.linalg.solve(mesh.stiffness, motion[-1])
    shear, bending = section.rigidity[[0, 3]]
    assert deflection == pytest.approx(x**2 * (3 * length - x) / (6 * bending) + x / shear, 1e-9)


def test_influence_fields_give_the_loads_of_a_beam_clamped_at_both_ends():
    """Under a uniform load q the ends have q L / 2 and q L² / 12, and the middle q L² / 24."""
    frame = straight([0, 0, 0], [12, 0, 0], tube_section(*STEEL, 1.0, 0.02), 2)
    mesh = replace(frame, base=(0, 1)).mesh
    points = mesh.points(*mesh.gauss_points).reshape(-1, 3)
    shares = np.tile(3.0 * np.polynomial.legendre.leggauss(4)[1], 2)  # [m]
    # The local y axis points down. Shear y and moment x at the start, moment x in the middle:
    fields = mesh.influence(np.zeros((6, 0)), [(0, 1), (0, 3), (1, 3)])
    assert -shares @ fields.at(points)[:, 2] == pytest.approx([6.0, -12.0, 6.0])


def test_tapered_spun_and_rectangular_sections_have_the_frequencies_of_subdyn():
    """CB_frequencies of SubDyn 5.0.0 for this file; its mass matrix lacks the shear deformation."""
    hull = read_subdyn(Path(__file__).with_name("sections.dat")).hull
    modes = hull.modes_in(_spar()[1], None)
    mesh = hull.frame.mesh
    mass = mesh.mass_matrix(modes.points, modes.anchors, modes.mass)
    hertz = eigh(mass, mesh.stiffness)[0][::-1][:8] ** -0.5 / (2 * np.pi)
    subdyn = [7.745904, 8.256578, 9.884408, 12.60945, 18.09744, 19.92297, 25.99349, 28.71068]
    assert hertz == pytest.approx(subdyn, rel=0.007)


def test_a_loose_member_is_named():
    frame = straight([0, 0, 0], [0, 0, -5], tube_section(*STEEL, 1.0, 0.02), 1)
    loose = Beam("7", (2, 3), np.eye(3), (rigid_section(0.0),))
    joints = np.vstack([frame.joints, frame.joints + 3])
    with pytest.raises(ValueError, match="member 7"):
        _ = replace(frame, joints=joints, beams=(*frame.beams, loose)).mesh


def test_the_braces_of_a_designed_hull_are_linked_to_the_axes_of_its_columns():
    hull = families.oc4()
    platform, *_ = hull.ballasted(13.473e6, np.zeros(2))
    frame = hull_with_frame(hull, platform, np.array([0.0, 0.0, 10.0])).frame
    rigid = (beam for beam in frame.beams if np.isinf(beam.sections[0].rigidity).all())
    links = [frame.joints[list(beam.joints)] for beam in rigid]
    columns = np.array([member.start[:2] for member in hull.members if member.upright])
    assert len(links) == 2 * sum(not member.upright for member in hull.members)
    for on_wall, on_axis in links:
        assert np.linalg.norm(columns - on_axis[:2], axis=1).min() < 1e-5  # rounding of joints
        # A link moves to an existing joint within a tenth of the diameter, which is at most 24 m.
        assert abs(on_wall[2] - on_axis[2]) < 2.4
    assert np.linalg.eigvalsh(frame.mesh.stiffness).min() > 0  # no member is loose


def test_the_stress_around_a_tube_is_that_of_beam_theory():
    """N / A, and M / W with tension on the +y side for a moment about +x."""
    frame = straight([0, 0, 0], [0, 0, 5], tube_section(*STEEL, 2.0, 0.05), 1)
    loads, names, factors = stress_channels(frame)
    area, modulus = np.pi / 4 * (2.0**2 - 1.9**2), np.pi / 32 * (2.0**4 - 1.9**4) / 2.0
    assert [load.name for load in loads[:3]] == ["M1J1FKze", "M1J1MKxe", "M1J1MKye"]
    assert factors[names.index("M1J1Stress3"), :3] == pytest.approx([1 / area, 1 / modulus, 0])
    assert factors[names.index("M1J1Stress1"), :3] == pytest.approx([1 / area, 0, -1 / modulus])


def _spar(drag=0.0):
    """Return the members and the coefficients of a vertical cylinder in deep water."""
    ends = {"start": np.array([0, 0, -DRAFT]), "end": np.array([0, 0, FREEBOARD])}
    member = StripMember(name="1", diameter=DIAMETER, drag=np.full((2, 2), drag), **ends)
    members = Members((member,), (Joint(ends=((member, 0),)),))
    hydro = of_members(inertia_elements(members, RHO, G), density=RHO, gravity=G, depth=np.inf)
    return members, hydro


def floating(dofs, parts, hydro, drag=None, forces=()):
    """Return a system without turbine and moorings."""
    zero, line = np.zeros((6, 6)), np.zeros(6)
    matrices = {"mass": zero, "damping": zero, "stiffness": zero}
    none = TurbineMatrices(dofs=PLATFORM_DOFS, force=line, point=line, wind_force=line, **matrices)
    return assemble(dofs, none, parts, hydro, drag or no_drag(), None, user_forces=forces)


def free_cylinder(component, drag=0.0):
    """Return system, mean position and channels of a cylinder with ballast at its keel."""
    members, hydro = _spar(drag)
    steel = tube_section(*STEEL, DIAMETER, 0.08)
    section = BeamSection(100 * steel.rigidity, np.array([PER_LENGTH, 0.0, 0.0, 1e3]))
    frame = replace(straight([0, 0, -DRAFT], [0, 0, FREEBOARD], section, 8), base=(1,))
    keel = RigidBody(mass=KEEL_MASS, centre=frame.joints[0], inertia=np.zeros((3, 3)))
    along = (HEIGHTS + DRAFT) / (DRAFT + FREEBOARD)
    sections = tuple(SectionLoad(f"at {x}", "1", x, component) for x in along)
    masses = (AttachedMass(keel.centre, keel),)
    hull = ElasticHull(frame=frame, masses=masses, members=members, outputs=sections)
    modes = hull.modes_in(hydro, None)
    body = joined([keel, *frame.mesh.masses])
    loads = HullLoads(modes, modes.body, body)
    parts = [
        platform_contribution(body, G, ""),
        hydrostatic_contribution(hydro, ""),
        loads.constant,
    ]
    system = floating(loads.dofs, parts, hydro, drag_members(members, RHO), [loads])
    system = replace(system, hull=loads)
    mean = equilibrium(system)
    return system, mean, MemberLoads(system, mean, sections, "relative").outputs()


def strip_theory(omega):
    """Return shear and moment (2, 4) per metre of wave: the loads on the part above a section."""
    z = np.linspace(-DRAFT, FREEBOARD, 8001)
    displaced = RHO * AREA * (z < 0)
    motion = np.stack([np.ones_like(z), z])
    # Loads per length and per unit of surge and pitch; a tilt gives weight and buoyancy a part
    # across the axis.
    per_motion = omega**2 * (PER_LENGTH + displaced) * motion
    per_motion[1] += G * (PER_LENGTH - displaced)
    wave = 2 * displaced * 1j * omega**2 * np.exp(omega**2 / G * np.minimum(z, 0))
    at_keel = KEEL_MASS * np.outer([1, -DRAFT], [omega**2, G - omega**2 * DRAFT])
    matrix = trapezoid(motion[:, None] * per_motion, z) + at_keel
    matrix[1, 1] -= RHO * G * np.pi / 64 * DIAMETER**4  # of the waterplane
    load = wave + np.linalg.solve(matrix, -trapezoid(motion * wave, z)) @ per_motion
    above = z >= HEIGHTS[:, None]
    return trapezoid(load * above, z), trapezoid(load * above * (z - HEIGHTS[:, None]), z)


@pytest.mark.parametrize(("component", "row"), [(0, 0), (4, 1)])
def test_a_free_cylinder_in_waves_has_the_section_loads_of_its_closed_form(component, row):
    """Within 1 % of the largest; the moment of the waterplane is distributed as the mass is."""
    system, mean, outputs = free_cylinder(component)
    omega = np.array([0.5, 0.8, 1.2])
    response = solve(system, mean, calm(omega, [0.0]), drag="none")
    for w, own in zip(omega, channel_response(outputs, response).to_wave[0], strict=True):
        expected = strip_theory(w)[row]
        assert own == pytest.approx(expected, abs=0.01 * np.abs(expected).max())


def test_the_axial_force_at_rest_is_the_weight_above_the_section():
    """The buoyancy of a vertical cylinder acts on its bottom."""
    expected = -G * PER_LENGTH * (FREEBOARD - HEIGHTS)
    assert free_cylinder(2)[2].mean == pytest.approx(expected, rel=1e-6)


def test_the_drag_of_a_current_loads_the_members_where_it_acts():
    """A held resultant is distributed as the mass is; the rest is the drag above a section."""
    system, mean, outputs = free_cylinder(0, drag=1.0)
    sections = [SectionLoad("top", "1", 7 / 8, 0), SectionLoad("keel", "1", 0.0, 0)]
    current = np.outer(np.ones(len(system.drag)), [1.0, 0.0, 0.0])
    flowing = MemberLoads(replace(system, current=current), mean, sections, "relative").outputs()
    z = np.linspace(-DRAFT, FREEBOARD, 8001)
    mass, motion = PER_LENGTH + RHO * AREA * (z < 0), np.stack([np.ones_like(z), z])
    keel = KEEL_MASS * np.outer([1, -DRAFT], [1, -DRAFT])
    drag = 0.5 * RHO * DIAMETER * (z < 0)
    inertia = trapezoid(mass * motion[:, None] * motion, z) + keel
    load = drag - mass * (np.linalg.solve(inertia, trapezoid(motion * drag, z)) @ motion)
    expected = [trapezoid(load * (z >= 10.0), z), trapezoid(load, z)]
    assert outputs.mean == pytest.approx(0, abs=1.0)
    assert flowing.mean == pytest.approx(expected, rel=0.005)


def test_a_mode_of_the_hull_needs_only_its_matrices():
    """A free-free mode is uncoupled from heave, and both keep their frequencies."""
    hydro = _spar()[1]
    matrices = {"mass": np.diag([4e6, 1e5]), "stiffness": np.diag([1e6, 9e5])}
    system = floating(
        ("heave", "bending"), [ConstantMatrices("", ("heave", "bending"), **matrices)], hydro
    )
    modes = natural_modes(system, equilibrium(system))
    assert modes.names == ("heave", "bending")
    assert modes.frequency == pytest.approx([0.5, 3.0])
    assert system.linear_turbine.turning_dofs == ()


@pytest.mark.parametrize("along", [0, 1])
def test_a_box_bends_and_shears_with_the_stiffness_of_each_plane(along):
    section, length = box_section(*STEEL, 6.0, 2.0, 0.04), 10.0
    frame = straight([0, 0, 0], [0, 0, length], section, 2)
    x, across = np.array([1.3, 5.0, 8.9, length]), np.eye(3)[along]
    motion = across @ frame.mesh.unit.at(np.outer(x, [0.0, 0.0, 1.0]))[:, :3]
    deflection = motion @ np.linalg.solve(frame.mesh.stiffness, motion[-1])
    shear, bending = section.rigidity[[along, 4 - along]]
    assert deflection == pytest.approx(x**2 * (3 * length - x) / (6 * bending) + x / shear, 1e-9)
