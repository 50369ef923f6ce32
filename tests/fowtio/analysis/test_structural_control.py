"""Dampers of a deck as degrees of freedom, against the closed form of a mass on a spring and a
damper.
"""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import as_operating_points
from fowtio.formats.deck.deck import read_deck
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.conventions import PLATFORM_DOFS, point_motion
from fowtio_model.loads.sections import ExtraOutputs
from fowtio_model.turbine.structure.dampers import damper_contributions
from fowtio_model.turbine.structure.tower import TOWER_MODES
from tests.support import deck_builder as builder
from tests.support import openfast_samples as samples

MASS, STIFFNESS, DAMPING = 7e5, 3e4, 6e4
PLACE = (25.0, -40.0, -7.0)


@pytest.fixture
def deck(tmp_path):
    fst = samples.copy_deck(tmp_path / "deck")
    text = builder.damper_text(
        place=PLACE, masses=(0.0, 0.0, MASS), stiffness=STIFFNESS, damping=DAMPING
    )
    builder.add_control(fst, platform={"tmd.dat": text})
    return read_deck(fst)


def test_a_damper_acts_as_a_mass_that_depends_on_frequency(deck):
    """m (k + i w c) / (k - w2 m + i w c) along its axis; the part beyond m is the
    contribution's.
    """
    ((part, _),) = damper_contributions(deck.servodyn.controls, deck.elastodyn.structure)
    assert part.dofs == (*PLATFORM_DOFS, *TOWER_MODES, "damper1_z")
    row = point_motion(PLACE)[2]
    for omega in (0.05, 0.2, 0.5):
        dynamic = part.stiffness + 1j * omega * part.damping - omega**2 * part.mass
        condensed = -np.outer(dynamic[:6, 10], dynamic[10, :6]) / dynamic[10, 10]
        spring = STIFFNESS + 1j * omega * DAMPING
        effective = MASS * spring / (spring - omega**2 * MASS)
        want = -(omega**2) * (effective - MASS) * np.outer(row, row)
        np.testing.assert_allclose(condensed, want, rtol=1e-9, atol=1e-6 * np.abs(want).max())


def test_a_sideways_damper_sinks_when_the_platform_tilts(tmp_path):
    """Its weight m g at a displacement q makes a moment -m g q in pitch (x) and +m g q in roll
    (y).
    """
    fst = samples.copy_deck(tmp_path / "deck")
    builder.add_control(
        fst, platform={"tmd.dat": builder.damper_text(mode=2, masses=(MASS, MASS, 0.0))}
    )
    deck = read_deck(fst)
    ((part, _),) = damper_contributions(deck.servodyn.controls, deck.elastodyn.structure)
    pitch, roll = PLATFORM_DOFS.index("pitch"), PLATFORM_DOFS.index("roll")
    assert part.stiffness[10, pitch] == pytest.approx(-MASS * deck.gravity)
    assert part.stiffness[11, roll] == pytest.approx(MASS * deck.gravity)


@pytest.mark.extended
def test_the_model_has_the_damper_and_its_weight(deck):
    point = assemble_study(fowtio.load(deck.path)).points[0]
    assert "damper1_z" in point.modes.names
    without = assemble_study(fowtio.load(samples.OC4 / "input" / "oc4.fst")).points[0]
    heave = point.system.dofs.index("heave")
    sunk = point.mean.offset[heave] - without.mean.offset[heave]
    # the weight over the heave stiffness of waterplane and moorings; the moorings' is not constant
    want = -MASS * deck.gravity / without.mean.stiffness[heave, heave]
    assert sunk == pytest.approx(want, rel=0.05)


@pytest.mark.extended
def test_the_stroke_of_a_tower_damper_loads_only_the_sections_below_it(tmp_path):
    """The damper is 50 m above still water. Its inertia force is -m q'' and its moment m g q."""
    fst, mass = samples.copy_deck(tmp_path / "deck"), 2e4
    text = builder.damper_text(free="x", place=(0.0, 0.0, 40.0), masses=(mass, 0.0, 0.0))
    builder.add_control(fst, tower={"tmd.dat": text})
    model = fowtio.build(fowtio.load(fst))
    options = replace(model.options, extras=ExtraOutputs(tower_sections=(30.0, 60.0)))
    point = as_operating_points(replace(model, options=options)).points[0]
    structure = model.structure
    moments = point.outputs.select(["TwrBsMyt", "TwrMy@30m", "TwrMy@60m"])
    stroke = point.system.dofs.index("damper1_x")
    # The sections move with the mean deflection of the tower.
    assert moments.acceleration[:, stroke] / mass == pytest.approx([-40, -20, 0], rel=2e-3)
    assert moments.position[:, stroke] / (mass * structure.gravity) == pytest.approx(
        [1, 1, 0], rel=2e-3
    )
