"""Anchors: published piles and curves, inversion, and what a drag anchor cannot hold."""

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from fowtio_model.sizing.anchors import (
    DRAG_SOILS,
    PILE_SOILS,
    drag_anchor,
    drag_anchor_mass,
    suction_pile,
)


@pytest.mark.parametrize(
    ("length", "diameter"), [(12.319, 2.129), (12.059, 2.089), (12.479, 2.154), (12.536, 2.162)]
)  # thesis Table 39
def test_the_piles_of_the_thesis(length, diameter):
    c, d = PILE_SOILS["medium_clay"][0]
    pile = suction_pile(1e3 * (length / c) ** (1 / d), safety=1.0)
    assert pile.length == pytest.approx(length, rel=1e-12)
    # printed to a millimetre of two metres
    assert pile.diameter == pytest.approx(diameter, rel=0.0005)
    assert pile.wall == pytest.approx(0.014, abs=0.0005)  # printed to a millimetre


def test_the_capacity_of_the_first_pile():
    # thesis errata 8.2: 12.319 m is 2804 kN, with a wall of 14.2 mm
    pile = suction_pile(2804e3, safety=1.0)
    assert pile.length == pytest.approx(12.319, rel=0.0005)  # 2804 kN is rounded to 1 kN
    assert pile.wall == pytest.approx(0.0142, abs=5e-5)


@given(st.floats(1e5, 5e7), st.floats(1.0, 3.0), st.sampled_from(list(DRAG_SOILS)))
def test_drag_anchors_invert_exactly(load, safety, soil):
    anchor = drag_anchor(load, 0.0, soil, safety)
    a, b = DRAG_SOILS[soil]
    assert 1e3 * a * (anchor.mass / 1e3) ** b == pytest.approx(safety * load, rel=1e-12)
    assert anchor.capacity == pytest.approx(safety * load, rel=1e-12)


def test_the_drag_anchor_of_the_thesis():
    # errata 8.1 inverted: W [t] = (UHC [kN] / 392.28)^(1/0.92); 1 t holds 392.28 kN
    assert drag_anchor_mass(392.28e3) == pytest.approx(1000.0)
    assert drag_anchor(2000e3).mass == pytest.approx(1e3 * (3000 / 392.28) ** (1 / 0.92))


def test_a_drag_anchor_refuses_uplift_and_a_pile_takes_it():
    with pytest.raises(ValueError, match=r"pulls a drag anchor up with 600\.0 kN"):
        drag_anchor(2000e3, 600e3)
    pile = suction_pile(2000e3, 600e3)
    assert pile.capacity == pytest.approx(1.5 * np.hypot(2000e3, 600e3))
    assert drag_anchor(2000e3, 1e3).kind == "drag"  # rounding of a line that rests on the seabed


def test_the_mass_of_a_pile_is_that_of_its_shell():
    pile = suction_pile(2804e3, safety=1.0)
    shell = (
        7850 * np.pi / 4 * (pile.diameter**2 - (pile.diameter - 2 * pile.wall) ** 2) * pile.length
    )
    assert pile.mass == pytest.approx(shell)


def test_softer_clay_needs_more():
    for load in (1e6, 3e6, 1e7):
        assert (
            suction_pile(load, soil="soft_clay").mass > suction_pile(load, soil="medium_clay").mass
        )
        assert (
            drag_anchor(load, soil="mk6_soft_clay").mass > drag_anchor(load, soil="mk6_sand").mass
        )


def test_problems_are_named():
    with pytest.raises(ValueError, match=", ".join(DRAG_SOILS)):
        drag_anchor(1e6, soil="rock")
    with pytest.raises(ValueError, match=", ".join(PILE_SOILS)):
        suction_pile(1e6, soil="rock")
    with pytest.raises(ValueError, match="load is 0 N"):
        drag_anchor(0.0)
