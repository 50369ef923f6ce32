"""The flexible rotor of the embedded linearisation: whirling pairs, and the model with it
condensed.
"""

from dataclasses import replace

import pytest

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.assembly import assemble_study
from fowtio.deck.aerodyn import read_aerodynamics
from fowtio.deck.deck import read_deck
from fowtio.deck.turbine.blade import flap_mode
from fowtio.results.rotor_comparison import (
    compare_flexible_rotor,
    comparison_table,
    rotor_drawing,
    whirl_table,
)
from model.aero.blade_element import blade_performance, wind_sensitivity
from model.aero.flap import with_flapping
from model.aero.performance import operating_turbine, rotor_derivatives, rotor_frame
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


def test_flapping_blades_have_the_equations_of_openfast(flexible, oc4_folder):
    """The disk that leans, coupled to pitch, yaw and tower, against the linearisation at 11 m/s."""
    theirs = next(p.turbine for p in flexible.points if p.wind_speed > 0)
    deck = read_deck(oc4_folder / "input" / "operating.fst")
    blades, structure = (
        read_aerodynamics(deck).blade_elements(deck.elastodyn.structure.rotor),
        deck.elastodyn.structure,
    )
    point = {"wind_speed": theirs.wind_speed, "rotor_speed": theirs.rotor_speed, "pitch": 0.0}
    rotor = rotor_derivatives(blade_performance(blades, rotor_speed=1.0), **point)
    rigid = operating_turbine(structure, ("tower_fa1",), rotor, collective=False)
    frame = rotor_frame(structure, ("tower_fa1",), rigid.point[6:])
    mode, sampling = flap_mode(deck.elastodyn), wind_sensitivity(blades, **point)
    ours, _ = with_flapping(rigid, structure, mode, frame, rotor, sampling)

    def terms(turbine, cosine, sine, matrix):
        """Those of both equations per unit of their mass, which the linearisation does not hold."""
        dofs = [turbine.dofs.index(d) for d in (cosine, sine, "pitch", "yaw", "tower_fa1")]
        rows = getattr(turbine, matrix)[dofs[:2]][:, dofs]
        return rows / turbine.mass[dofs[0], dofs[0]]

    ours, theirs = (
        {name: terms(t, *dofs, name) for name in ("mass", "damping", "stiffness")}
        for t, dofs in (
            (ours, ("flap_cosine", "flap_sine")),
            (theirs, ("flap1_cosine", "flap1_sine")),
        )
    )
    # the linearisation has the second flap mode and the edge mode too, and the bent blades
    lever = ours["mass"][0, 2], ours["mass"][1, 3], ours["mass"][0, 4]
    assert lever == pytest.approx(
        (theirs["mass"][0, 2], theirs["mass"][1, 3], theirs["mass"][0, 4]), rel=0.01
    )
    assert ours["damping"][:, :2] == pytest.approx(theirs["damping"][:, :2], rel=0.06)
    assert ours["stiffness"][:, :2] == pytest.approx(theirs["stiffness"][:, :2], rel=0.06)
    # yaw and pitch rates: gyroscopic moments and air
    assert ours["damping"][:, 3] == pytest.approx(theirs["damping"][:, 3], rel=0.01)
