"""Taut and semi-taut moorings in `fowtio init --hull` and `fowtio optimise`."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.design.floater.from_hull import propose_study
from fowtio.design.floater.report import new_document
from fowtio.design.floater.turbine import read_turbine
from fowtio.design.hull.file import hull_dimensions
from fowtio.design.optimisation.run import designs_of
from fowtio.errors import ModelError
from fowtio.resources import template_folder
from fowtio_model.dynamics.equilibrium import equilibrium
from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.mooring.system import mooring_state
from tests.support import SEARCHES

pytestmark = pytest.mark.extended

DEPTHS = {"taut": 600.0, "semi_taut": 200.0}
STORM = fowtio.LoadCase(
    name="storm",
    wind_speed=0.0,
    turbulence=None,
    sea=fowtio.SeaState(significant_height=8.0, peak_period=13.0),
)


def hull_file(folder, system, *more):
    text = (template_folder("hulls") / "semi.toml").read_text()
    path = folder / f"{system}.toml"
    path.write_text("\n".join([text.replace('= "catenary"', f'= "{system}"'), *more]))
    return path


def surge_under(mooring, load):
    return equilibrium([QuasiStaticMooring(mooring)], ("surge",), load=np.array([[load]])).item()


@pytest.fixture(scope="module", params=DEPTHS)
def new(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("ropes")
    path = hull_file(folder, request.param)
    return fowtio.new_study(path, folder / "study", depth=DEPTHS[request.param], tune=False)


def test_the_proposal_meets_its_criteria(new):
    """On the whole network, whereas the proposal interpolates the curve of one leg."""
    found, taut = new.moorings, new.moorings.kind == "taut"
    rope, limit = found.sections[1], 0.06 * found.mooring.depth
    surge = surge_under(found.mooring, new.load)
    assert surge == pytest.approx(found.offset, rel=1e-3)
    assert surge < limit if taut else surge == pytest.approx(limit, rel=0.03)
    hard = mooring_state(found.mooring, surge_under(found.mooring, 2 * new.load) * np.eye(6)[0])
    assert hard.fairlead_tension.max() < rope.breaking_load / 1.67
    assert not hard.grounded_length[1 :: len(found.sections)].any()
    assert (hard.anchor_vertical[0] > 0) == taut
    if taut:
        top = new.platform.at_rest.fairlead_tension[2]
        assert top == pytest.approx(0.15 * rope.breaking_load, rel=0.01)
    assert new_document(new).data["line_diameter"] == pytest.approx(1e3 * rope.diameter)


@pytest.mark.slow
def test_the_deck_has_the_ropes_and_floats_at_its_draft(new):
    model, proposed = fowtio.build(fowtio.load(new.study)), new.moorings.mooring
    for name in ("damping", "dynamic_stiffness", "stiffness_per_tension", "creep_damping"):
        assert getattr(model.mooring.dynamics, name) == pytest.approx(
            getattr(proposed.dynamics, name)
        )
    loads = fowtio.fatigue_study(model, cases=[replace(STORM, safety=1.35)])
    (no_drift,) = fowtio.analyse(replace(model, drift_members=None), [STORM])
    assert no_drift.statistics.select(["PtfmHeave"]).mean.item() == pytest.approx(0, abs=0.02)
    assert loads.criteria["Line tension"].utilisation < 1
    assert loads.criteria["Rope length on the seabed"].result == "passed"
    assert loads.strengths[1].breaking_load == pytest.approx(new.moorings.sections[1].breaking_load)
    assert not [a for a in loads.alerts if a.code.startswith(("mooring", "line", "asym", "anchor"))]


@pytest.mark.parametrize("system", DEPTHS)
def test_given_dimensions_are_kept(tmp_path, system):
    given = "anchor_radius = 1100.0", "line_diameter = 0.2", "chain_diameter = 0.14"
    path = hull_file(tmp_path, system, *given)
    found = propose_study(path, read_turbine("nrel5mw"), DEPTHS[system], 2.0).moorings
    assert np.hypot(*found.ends("fixed")[:, :2].T) == pytest.approx(1100.0)
    assert [section.diameter for section in found.sections[:2]] == [0.14, 0.2]


@pytest.mark.parametrize(
    ("system", "more", "words"),
    [
        ("taut", "line_diameter = 0.06", "with a rope of 60 mm, the lines are too weak"),
        ("taut", "line_length = 900.0", "does not use line_length"),
        ("semi_taut", "rope_pretension = 10.0", "does not use rope_pretension"),
        ("semi_taut", "anchor_radius = 50.0", "93 m or more beyond the fairleads"),
    ],
)
def test_moorings_that_cannot_be_are_refused(tmp_path, system, more, words):
    with pytest.raises(ModelError, match=words):
        propose_study(hull_file(tmp_path, system, more), read_turbine("nrel5mw"), 200.0, 2.0)


@pytest.mark.slow
def test_a_taut_design_is_priced_and_analysed_as_its_exported_study(tmp_path):
    whole, path = (
        fowtio.load_optimisation(SEARCHES / "controller.opt"),
        hull_file(tmp_path, "taut", "line_diameter = 0.17"),
    )
    variable = replace(
        whole.spaces["hull"][0], name="mooring.line_diameter", lower=0.16, upper=0.2, spacing=0.01
    )
    study = replace(
        whole,
        hull=path,
        turbine="nrel5mw",
        dimensions=hull_dimensions(path),
        spaces={"hull": (variable,)},
        cost=replace(whole.cost, depth=600.0),
        cases=(STORM,),
        cost_case="storm",
        probabilities={},
        options=whole.options | {"wave_drift": "none"},
    )
    designs = designs_of(study)
    design = designs.design(np.array([0.19]))
    written = fowtio.load(designs.export("one", np.array([0.19]), tmp_path / "one"))
    new_lines = tuple(replace(row, corrosion=None) for row in written.line_strength)
    exported = fowtio.fatigue_study(replace(written, line_strength=new_lines))
    checks, account = exported.moorings, {item.name: item for item in design.cost_items}
    use = max(load.maximum[1] / load.line.breaking_load for load in checks.intact)
    assert design.value("tension_use:storm") == pytest.approx(use, rel=1e-3)  # digits of the deck
    clearance = min(load.clearance for load in checks.ropes)
    assert design.value("rope_clearance:storm") == pytest.approx(clearance, rel=1e-3)
    mass = 3 * 679 * 0.19**2 * design.sections[1].length
    assert account["Mooring lines (polyester)"].quantity == pytest.approx(mass)
    assert "Anchors (suction pile)" in account
    assert design.value("line_slack") < 1
