"""What remains of moorings after a failure, and the mode of a leg against closed forms."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.mooring.connections import after_failure
from fowtio_model.mooring.network import LineDynamics, MooringSystem
from fowtio_model.mooring.one_mode import leg_mode
from fowtio_model.mooring.system import mooring_forces
from fowtio_model.state_space.leg_tables import LOST, failing_moorings

EA, MASS, LENGTH = 1.5e9, 116.0, 149.7


def _system(kinds, position, ends, length, **more):
    ones = np.ones(len(ends))
    return MooringSystem(
        point_names=tuple(map(str, range(len(kinds)))),
        point_kind=kinds,
        position=np.array(position, dtype=float),
        line_names=tuple(map(str, range(len(ends)))),
        end_a=np.array(ends)[:, 0],
        end_b=np.array(ends)[:, 1],
        length=length * ones,
        mass_per_length=MASS * ones,
        diameter=0.1 * ones,
        axial_stiffness=EA * ones,
        seabed_friction=0 * ones,
        depth=200.0,
        gravity=9.81,
        density=1025.0,
        **more,
    )


def _tendon(**of_rope):
    values = dict.fromkeys(("drag", "axial_drag", "added_mass", "axial_added_mass", "damping"), 0.0)
    dynamics = LineDynamics(**{name: np.array([x]) for name, x in (values | of_rope).items()})
    position = [[20, 0, -200], [20, 0, -50]]
    return _system(("fixed", "vessel"), position, [(0, 1)], LENGTH, dynamics=dynamics)


@pytest.mark.parametrize(
    ("failed", "remaining"),
    [(0, [5]), (1, [5]), (2, [0, 1, 3, 4, 5]), (4, [0, 1, 2, 3, 5]), (5, [0, 1, 2, 3, 4])],
)
def test_the_lines_that_remain(failed, remaining):
    """Lines 0 and 1 are in series, 2 and 3 a bridle, 4 a pendant, and 5 carries ballast."""
    kinds = "fixed", "connect", "connect", "vessel", "vessel", "connect", "connect"
    ends = [(0, 1), (1, 2), (2, 3), (2, 4), (5, 2), (6, 3)]
    system = _system(kinds, np.outer(range(7), [10, 0, -10]), ends, 100.0)
    assert after_failure(system, np.arange(6), failed).tolist() == remaining


def test_a_straight_line_has_a_third_of_its_mass():
    tendon = _tendon()
    mode = leg_mode(tendon, mooring_forces(tendon, np.zeros(6)))
    assert mode.mass == pytest.approx(MASS * LENGTH / 3, rel=0.01)
    assert mode.rope_spring == 0


def test_a_straight_rope_is_a_standard_linear_solid():
    """Its force relaxes in the time c / (k₁ + k₂), with both springs and the dashpot c."""
    fast, dashpot = 2.5 * EA, 4e10
    rope = _tendon(dynamic_stiffness=fast, creep_damping=dashpot)
    mode = leg_mode(rope, mooring_forces(rope, np.zeros(6)))
    slow = 1 / (1 / EA - 1 / fast)
    assert mode.rope_spring == pytest.approx((fast - EA) / LENGTH, rel=0.01)
    assert mode.relaxation == pytest.approx((fast + slow) / dashpot, rel=0.01)


def test_the_table_of_a_tendon_resolves_its_stretch():
    moorings = failing_moorings(replace(_tendon(), dynamics=None), np.zeros(6), buoyancy=1e8)
    (table,) = moorings.tables
    chords, mean_tension = table.nodes[0], table.values[:, 0, 0, 0, 0, 0, 11:13].mean(axis=1)
    stretch = np.array([0.1, 0.3, 1.0])
    tension = np.interp(LENGTH + stretch, chords, mean_tension)
    assert tension == pytest.approx(EA * stretch / LENGTH, rel=2e-3)
    assert moorings.successor.tolist() == [[LOST]]
