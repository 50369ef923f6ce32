"""The flexible rotor of the embedded linearisation: whirling pairs, and the model with it
condensed.
"""

from dataclasses import replace

import pytest

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.assembly import assemble_study
from fowtio.results.rotor_comparison import (
    compare_flexible_rotor,
    comparison_table,
    rotor_drawing,
    whirl_table,
)
from model.conventions import PLATFORM_DOFS


@pytest.fixture(scope="module")
def case(oc4_folder):
    return fowtio.load(oc4_folder / "oc4_flexible.fowt")


@pytest.fixture(scope="module")
def flexible(case):
    return assemble_study(case)


@pytest.fixture(scope="module")
def results(flexible):
    return solve_cases(flexible).loads


@pytest.fixture(scope="module")
def comparison(flexible, results):
    return compare_flexible_rotor(flexible, results)


def test_whirling_modes_of_a_real_linearisation_lie_two_rotor_speeds_apart(comparison):
    # a blade mode at w0 is w0 - Omega and w0 + Omega in the fixed frame; tower, drivetrain and air
    # couple the three blade modes of this rotor, which moves their distance by up to 2 % (flap,
    # half of critical damping), so 3 %
    pairs = {p.name: p for p in comparison.whirling}
    assert set(pairs) == {"flap1", "flap2", "edge1"}
    for pair in pairs.values():
        assert pair.rotor_speed == pytest.approx(11.89 / 60, rel=1e-3)  # the deck's 11.89 rpm
        assert pair.half_distance == pytest.approx(pair.rotor_speed, rel=0.03), pair
    # NREL/TP-500-38060, table 9-1: first asymmetric edge modes of the parked rotor at 1.08 Hz,
    # between the two
    edge = pairs["edge1"]
    assert (edge.forward + edge.backward) / 2 == pytest.approx(1.08, rel=0.03)


def test_condensed_model_is_that_of_a_study_with_seven_dofs(case, comparison):
    assert len(comparison.condensed) == 10
    seven = replace(case, dofs=(*PLATFORM_DOFS, "tower_fa1"))
    own = next(
        i for i in solve_cases(assemble_study(seven)).loads if i.case.name == comparison.state
    )
    for name, channel in comparison.channels.items():
        # the two studies have frequency grids of their own, 400 points that integrate to 0.5 %
        std = own.statistics.std[own.channels.index(name)]
        assert channel.std_condensed == pytest.approx(std, rel=0.01), name
    assert comparison.channels["PtfmSurge"].wave_difference < 0.01  # surge hardly feels blades
    assert comparison.channels["TTDspFA"].wind_difference > 0.02  # the tower's mode does


def test_a_study_without_flexible_rotor_has_no_such_comparison(oc4, oc4_loads):
    assert compare_flexible_rotor(oc4, tuple(oc4_loads.values())) is None


def test_tables_and_figure(comparison):
    assert "PtfmSurge" in comparison_table(comparison).column("Channel")
    assert len(whirl_table(comparison.whirling).rows) == 3
    assert len(rotor_drawing(comparison).figure.panels) == 8  # four channels, waves and wind
