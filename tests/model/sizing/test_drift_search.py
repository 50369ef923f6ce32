"""The search for an equilibrium far from the start, and moorings with a broken line."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.conventions import PLATFORM_DOFS, turn_about_z
from fowtio_model.dynamics.equilibrium import HORIZONTAL, NoEquilibrium, equilibrium
from fowtio_model.mooring.network import subsystem, usual_dynamics
from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.mooring.seabed import Bathymetry
from fowtio_model.mooring.system import MooringSystem, mooring_state
from fowtio_model.sizing.broken_line import line_failures, seen_from
from fowtio_model.sizing.families import ring
from fowtio_model.sizing.lines import LineType, spread_mooring

CHAIN = LineType(mass_per_length=113.35, diameter=0.0766, axial_stiffness=1e13, seabed_friction=0.0)
OC4 = spread_mooring(ring(40.868, -14.0, 3, np.pi), 837.6, 835.35, line=CHAIN, depth=200.0)


def network(kinds, ends):
    """Return lines between points of the kinds f(ixed), v(essel) and c(onnect)."""
    names, ones = {"f": "fixed", "v": "vessel", "c": "connect"}, np.ones(len(ends))
    return MooringSystem(
        point_names=tuple(map(str, range(len(kinds)))),
        point_kind=tuple(names[kind] for kind in kinds),
        position=np.zeros((len(kinds), 3)),
        line_names=tuple(map(str, range(len(ends)))),
        end_a=np.array(ends)[:, 0],
        end_b=np.array(ends)[:, 1],
        **dict.fromkeys(("length", "mass_per_length", "diameter", "axial_stiffness"), ones),
        seabed_friction=0 * ones,
        depth=100.0,
        gravity=9.81,
        density=1025.0,
    )


def failures(system):
    return [(broken.tolist(), remaining.tolist()) for broken, remaining in line_failures(system)]


@pytest.mark.parametrize("degrees", [60, 135, 180])
@pytest.mark.extended
def test_a_floater_on_one_chain_swings_behind_its_anchor(degrees):
    """Closed form of the inextensible catenary. At 180° it passes over the anchor and turns."""
    pull, angle, height = 5e5, np.radians(degrees), 186.0
    direction, chain = np.array([np.cos(angle), np.sin(angle)]), subsystem(OC4, [0])[0]
    load = np.append(pull * direction, 0.0)[None]
    (found,) = equilibrium([QuasiStaticMooring(chain)], HORIZONTAL, load=load)
    a = pull / OC4.weight_per_length[0]
    span = 835.35 - np.sqrt(height**2 + 2 * height * a) + a * np.arccosh(1 + height / a)
    assert found[:2] == pytest.approx([-837.6, 0.0] + (span + 40.868) * direction, abs=1e-3)
    assert np.exp(1j * found[2]) == pytest.approx(np.exp(1j * angle), abs=1e-6)


@pytest.mark.extended
def test_a_floater_that_drifts_free_is_named():
    """Its only line joins two of its own points."""
    loop = replace(subsystem(OC4, [0])[0], point_kind=("vessel", "vessel"))
    dofs = tuple(f"T2.{dof}" for dof in PLATFORM_DOFS)
    loop = replace(loop, position=[[-20, 0, -10], [20, 0, -10]], length=[50.0])
    with pytest.raises(NoEquilibrium, match=r"T2 drifts free.*1e\+05 in sway"):
        equilibrium([QuasiStaticMooring(loop, dofs)], dofs[:2], load=np.array([[0.0, 1e5]]))


def test_lines_in_series_fail_as_one():
    legs = network("fccvfv", [(1, 2), (4, 5), (3, 2), (0, 1)])
    assert failures(legs) == [([0, 2, 3], [1]), ([1], [0, 2, 3])]


def test_the_lines_of_a_bridle_fail_one_at_a_time():
    bridle = network("fcvvfv", [(0, 1), (1, 2), (1, 3), (4, 5)])
    assert failures(bridle) == [([0], [3]), ([1], [0, 2, 3]), ([2], [0, 1, 3]), ([3], [0, 1, 2])]


def test_neither_a_pendant_nor_a_power_cable_holds_the_floater():
    system = network("fcvcfv", [(0, 1), (1, 2), (1, 3), (4, 5)])
    dynamics = usual_dynamics(system.mass_per_length, system.diameter)
    system = replace(system, dynamics=replace(dynamics, bending_stiffness=[0, 0, 0, 2e4]))
    assert failures(system) == [([0], []), ([1], [])]


@pytest.mark.parametrize("slope", [0.0, 0.03])
def test_moved_axes_give_the_same_loads(slope):
    system, offset = subsystem(OC4, [1, 2])[0], np.array([760.0, 25.0, 0.0, 0.0, 0.0, -0.4])
    if slope:
        x, y = np.array([-2e3, 2e3]), np.array([-2e3, 2e3])
        seabed = Bathymetry(x=x, y=y, depth=200 + slope * (x - 418.8) + 0 * y[:, None])
        system = replace(system, bathymetry=seabed)
    there, moved = (
        mooring_state(system, offset),
        mooring_state(seen_from(system, offset), 0 * offset),
    )
    assert moved.fairlead_tension == pytest.approx(there.fairlead_tension, rel=1e-9)
    assert turn_about_z(offset[5]) @ moved.force == pytest.approx(there.force, rel=1e-8)
