"""A hull of members is elastic: in its deck, in the verdict and in OpenFAST's input."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.resonance import swaying_modes
from fowtio.design.floater.deck_writer import write_study
from fowtio.design.floater.model import HULL_OPTIONS
from fowtio.openfast.runs import Plan, write_runs
from fowtio.study.design_physics import with_design_physics
from fowtio_model.conventions import PLATFORM_DOFS
from validation.scripts import hull_frame

pytestmark = pytest.mark.extended
WAVES = replace(hull_frame.CALM, sea=fowtio.SeaState(significant_height=4.0, peak_period=8.0))


def written(new, model, path):
    values = {"cases": [], "hull": path.with_name("hull.toml").relative_to(path.parent)}
    contents = {
        "title": "square",
        "hull_text": new.hull.text,
        "values": values | {"reballast": True},
    }
    write_study(model, new.platform.hull, new.turbine, path, **contents)
    return fowtio.build(path)


@pytest.fixture(scope="module")
def new():
    return hull_frame.proposal()


@pytest.fixture(scope="module")
def from_deck(new, tmp_path_factory):
    return written(new, new.model(HULL_OPTIONS), tmp_path_factory.mktemp("square") / "square.fowt")


@pytest.fixture(scope="module")
def result(from_deck):
    return fowtio.analyse(from_deck.with_hydro_loads(True), [WAVES])[0]


def tower_frequency(point):
    return point.modes.frequency[point.modes.names.index("tower_fa1")] / (2 * np.pi)


def test_the_tower_has_the_frequency_of_openfast(result):
    assert tower_frequency(result.point) == pytest.approx(hull_frame.recorded_frequency(), rel=0.05)


@pytest.mark.slow
def test_the_deck_has_the_platform_and_the_frame(new, from_deck, result):
    platform, expected = from_deck.platform, new.platform.body
    assert platform.mass == pytest.approx(expected.mass, rel=1e-8)
    assert platform.centre == pytest.approx(expected.centre, abs=1e-5)
    assert platform.inertia == pytest.approx(expected.inertia, abs=1e-6 * expected.inertia.max())
    in_memory = fowtio.analyse(new.model(HULL_OPTIONS), [WAVES])[0]
    for name in ("PtfmPitch", "TwrBsMyt", "T[1]"):
        assert result.statistics[name].std == pytest.approx(
            in_memory.statistics[name].std, rel=2e-3
        )
    assert {beam.member for beam in from_deck.hull.frame.beams} >= {"hub", "girder 4"}


def test_the_water_lifts_the_hull_by_its_displacement(new, result):
    buoyancy = 1025 * 9.80665 * new.platform.hull.volume
    assert result.statistics["HydroFzi"].mean == pytest.approx(buoyancy, rel=1e-3)


@pytest.mark.slow
def test_the_verdict_of_a_rigid_deck_adds_the_frame(new, result, tmp_path):
    rigid = written(new, new.model(replace(HULL_OPTIONS, hull_modes=0)), tmp_path / "rigid.fowt")
    assert rigid.hull is None
    judged, _ = with_design_physics(rigid)
    frequency = tower_frequency(fowtio.analyse(replace(rigid, hull=judged.hull), [WAVES])[0].point)
    assert frequency == pytest.approx(tower_frequency(result.point), rel=1e-3)


def test_the_bodies_of_openfast_add_up_to_the_hull(from_deck, result, tmp_path):
    """fowtio reads the written bodies as those of any deck, with no strips between them."""
    study = replace(from_deck.source.study, cases=(WAVES,))
    _, (run,) = write_runs(study, tmp_path, Plan(duration=100.0))
    of_run = fowtio.build(tmp_path / run.name / "main.fst")
    assert len(of_run.hull.bodies) == 9
    rigid, expected = (
        fowtio.analyse(replace(model, hull=None), [WAVES])[0] for model in (of_run, from_deck)
    )
    for name in ("PtfmSurge", "PtfmHeave", "PtfmPitch"):
        assert rigid.statistics[name].std == pytest.approx(expected.statistics[name].std, rel=0.01)
    elastic = fowtio.analyse(of_run, [WAVES])[0]
    assert tower_frequency(elastic.point) == pytest.approx(tower_frequency(result.point), rel=0.01)
    moments = [each.statistics["TwrBsMyt"].std for each in (elastic, result)]
    assert moments[0] == pytest.approx(moments[1], rel=0.05)


@pytest.mark.slow
def test_the_margin_finds_a_stiff_tower_on_a_soft_hull(new):
    """The girders do most of the bending, so the tower sways nearly as a rigid one."""
    hull = replace(new.model(HULL_OPTIONS), dofs=(*PLATFORM_DOFS, "tower_fa1", "tower_ss1"))
    model = hull.scaled("tower.stiffness_fa", 25.0).scaled("tower.stiffness_ss", 25.0)
    point = fowtio.analyse(model, [hull_frame.CALM])[0].point
    swaying = point.modes.frequency[swaying_modes(model, point)]
    with_rigid_tower = replace(model, dofs=PLATFORM_DOFS)
    modes = fowtio.analyse(with_rigid_tower, [hull_frame.CALM])[0].point.modes
    assert swaying.min() == pytest.approx(np.sort(modes.frequency)[6], rel=0.06)


def test_the_girders_carry_the_turbine_by_statics(new, from_deck):
    """Four girders share the weight; each bends between its two rigid joints."""
    calm = replace(WAVES, sea=replace(WAVES.sea, significant_height=0.01), safety=1.35)
    study = fowtio.fatigue_study(
        from_deck, cases=[calm], settings=fowtio.FatigueSettings(as_is=True)
    )
    length, area = 48.6 - (9.7 + 10.7) / 2, 4 * 5 - 3.93 * 4.93
    modulus = (4 * 5**3 - 3.93 * 4.93**3) / 12 / 2.5
    hub = next(part.mass for part in new.platform.hull.plating if part.name == "hub")
    shear, own = 9.80665 * (new.turbine.mass.mass + hub) / 4, 9.80665 * 7850 * area
    # The sum of the two end moments is known, although their shares are not.
    expected = (shear * length + own * length**2 / 2) / modulus
    ends = [check for check in study.members.checks if check.end.beam.member == "girder 2"]
    assert sum(check.stress for check in ends) / 1.35 == pytest.approx(expected, rel=0.1)
    assert study.criteria["Wall against water pressure"].where.startswith("pontoon")
