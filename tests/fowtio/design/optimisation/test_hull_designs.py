"""Designs of a hull file: their quantities, the search from the hull file, and what a stopped run
keeps.
"""

import re
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.design.hull.file import changed_hull, hull_dimensions, read_hull
from fowtio.design.optimisation.archive import Archive
from fowtio.design.optimisation.command import _export_fmu
from fowtio.design.optimisation.evaluate import evaluate
from fowtio.design.optimisation.report import optimisation_document
from fowtio.design.optimisation.run import designs_of, optimise_study
from fowtio.design.optimisation.sensitivity import findings_of
from fowtio.errors import CaseError
from fowtio.report.folder import write_document
from fowtio_model.sizing.quantities import Constraint, Evaluation
from fowtio_model.sizing.space import DesignSpace, DesignVariable
from tests.support import SEARCHES


@pytest.fixture(scope="module")
def study():
    """The study with the controller, in two states and with lines that follow quasi-statically."""
    whole = fowtio.load_optimisation(SEARCHES / "controller.opt")
    return replace(whole, cases=whole.cases[:2], probabilities={"rated": 0.5}, line_dynamics=False)


@pytest.fixture(scope="module")
def model(study):
    return designs_of(study)


@pytest.fixture(scope="module")
def reference(model):
    return model.reference()


@pytest.mark.slow
def test_the_study_of_the_guide_starts_at_its_hull():
    """Every variable has its value in the hull file within its bounds."""
    found = designs_of(fowtio.load_optimisation("three_columns"))
    (space,) = map(found.space, found.study.spaces)
    start = np.array([found.study.dimensions[n][0] for n in found.names])
    # A variable without a spacing has a grid of at least a thousand steps.
    assert space.designs(space.indices(start))[0] == pytest.approx(start, rel=1e-3)


@pytest.mark.parametrize(
    ("name", "printed", "tolerance"),
    [  # source thesis, table 38; thrust and heel come from the controller in turbulence here
        ("cost", 4.200, 0.03),
        ("mean_surge:rated", 20.26, 0.1),
        ("mean_pitch:rated", 2.00, 0.1),
    ],
)
@pytest.mark.extended
def test_the_source_design_has_its_printed_values(reference, name, printed, tolerance):
    if name == "cost":  # the thesis does not price the tower, and its anchors hold the steady load
        steady = replace(reference, basis=replace(reference.basis, cases=()))
        value = steady.value(name) - steady.cost_items[-1].cost / 1e6
    else:
        value = reference.value(name)
    assert value == pytest.approx(printed, rel=tolerance)


def test_a_hull_file_and_the_parametric_hull_are_one_design(model, reference):
    """The wire and the source of the turbine mass differ."""
    fast = designs_of(fowtio.load_optimisation("sardinia"))
    other = fast.design(np.array([14.0, 45.0, 24.5, 810.0, 850.0]))
    for name in ("platform_mass", "steel_mass", "metacentric_height", "line_slack"):
        ours, theirs = (d.value(name) for d in (reference, other))
        assert ours == pytest.approx(theirs, rel=0.02)


def test_designs_are_evaluated_from_rest_to_waves(model, reference):
    """A design that breaks a bound at rest is not solved; one that cannot float says why."""
    names = ("mean_pitch:rated",)
    high = Constraint(quantity="metacentric_height", relation=">=", limit=50.0)
    design = np.array(list(reference.dimensions.values()))
    found = evaluate(model, design[None], names, (high,))
    assert found.violation[0] > 0
    assert found.reason[0].startswith("metacentric height below 50 m")
    assert np.isnan(found.values[0, found.names.index("mean_pitch:rated")])
    narrow = design.copy()
    narrow[model.names.index("radius")] = 15.0
    found = evaluate(model, narrow[None], names, ())
    assert "overlap" in found.reason[0]
    assert found.violation[0] > 1e3


@pytest.mark.extended
def test_an_exported_design_is_that_of_the_search(model, reference, tmp_path):
    """With the states of the optimisation in place of those of `fowtio init --hull`."""
    design = np.array(list(reference.dimensions.values()))
    case = fowtio.load(model.export("best", design, tmp_path / "best"))
    rated = next(state for state in case.cases if state.name == "rated")
    assert [sea.significant_height for sea in rated.seas] == [5.6]
    assert case.options.line_dynamics == "deck"
    assert hull_dimensions(tmp_path / "best" / "hull.toml")["draft"] == (24.5, "m")
    mass = fowtio.read_deck(case.deck).elastodyn.structure.platform.mass
    assert mass == pytest.approx(reference.floater.body.mass, rel=1e-9)


@pytest.mark.slow
def test_an_optimum_with_a_controller_becomes_an_fmu(model, reference, tmp_path):
    """Its study has no linearisations, so that the FMU needs the controller."""
    design = np.array(list(reference.dimensions.values()))
    _export_fmu(model.export("best", design, tmp_path / "best"))
    assert (tmp_path / "best" / "best.fmu").is_file()


@pytest.mark.slow
def test_a_search_ends_in_a_report_and_a_study(study, tmp_path):
    """A few designs; the optimum is not worse than the hull that the search begins with."""
    hull = tmp_path / "hull.toml"  # with a central column as wide as the tower of this turbine
    hull.write_text(study.hull.read_text().replace("diameter = 8.3", "diameter = 10.5"))
    study = replace(study, hull=hull, dimensions=hull_dimensions(hull))
    stage = replace(study.stages[0], population=3, generations=1, elite=0)
    stage = replace(stage, objectives=("tower_moment_std:rated",))
    few = replace(study, stages=(stage,), polish=False, constraints=study.constraints[:1])
    linear = replace(study.settings, nonlinear_records=False)  # which halves the time
    few = replace(few, dlcs=("6.1",), tune=False, settings=linear)
    result = optimise_study(few, tmp_path)
    name = stage.objectives[0]
    found = result.stages["lifetime"]
    assert found.archive.value(name, found.best) <= result.reference_values[name]
    findings = findings_of(result)
    write_document(optimisation_document(result, findings), tmp_path, figures=False)
    # Of five load cases, those that govern are repeated in another direction.
    names = [case.name for case in found.verification.loads.loads.cases]
    repeated = {name.removesuffix("-60deg") for name in names if name.endswith("-60deg")}
    assert set() < repeated < set(names)
    verdict = f"design verdict in {5 + len(repeated)} load cases"
    assert verdict in (tmp_path / "optimisation.html").read_text()
    case = fowtio.load(result.model.export("best", found.optimum, tmp_path / "best"))
    assert "storm" in [state.name for state in case.cases]


def test_a_changed_hull_file_keeps_the_rest():
    path = SEARCHES / "barge_5mw.toml"
    text = changed_hull(path, {"length": 44.5, "mooring.offset": 7.0})
    assert re.search(r"length = 44\.5 +# along x", text)
    different = [
        a for a, b in zip(text.split("\n"), path.read_text().split("\n"), strict=True) if a != b
    ]
    assert len(different) == 2
    assert hull_dimensions(path)["mooring.offset"] == (8.0, "%")


def test_quoted_keys_and_inline_tables_can_be_varied(tmp_path):
    file = tmp_path / "a.toml"
    file.write_text('"draft" = 20\nmooring = { offset = 30 }\n')
    text = changed_hull(file, {"draft": 21.5, "mooring.offset": 7.0})
    assert text == '"draft" = 21.5\nmooring = { offset = 7 }\n'


def test_a_spar_by_its_dimensions(tmp_path):
    file = tmp_path / "spar.toml"
    # OC3-Hywind, NREL/TP-500-47535
    file.write_text('kind = "spar"\ndiameter = 9.4\ndraft = 120.0\nneck_diameter = 6.5\n')
    assert read_hull(file).shape["profile"] == [[3.25, 0], [3.25, -4], [4.7, -12], [4.7, -120]]


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("hull   diameter", "hull   diamter ", "did you mean diameter"),
        ('"dtu10mw"            Turbine', '"dtu11mw"            Turbine', "iea15mw"),
    ],
)
def test_errors_of_a_study_with_a_hull_file(tmp_path, old, new, words):
    for file in SEARCHES.glob("s*"):
        (tmp_path / file.name).write_text(file.read_text())
    text = (SEARCHES / "controller.opt").read_text()
    assert old in text
    (tmp_path / "my.opt").write_text(text.replace(old, new, 1))
    with pytest.raises(CaseError, match=words):
        fowtio.load_optimisation(tmp_path / "my.opt")


def test_a_stopped_generation_keeps_its_designs(tmp_path):
    """The history is written after every part; what it holds is not evaluated again."""
    variable = DesignVariable(name="draft", lower=0.0, upper=19.0, spacing=1.0)
    seen = []

    def quantities(designs):
        if len(seen) == 12:
            raise KeyboardInterrupt
        seen.extend(designs[:, 0])
        values = designs**2
        return Evaluation(
            names=("f",), values=values, violation=np.zeros(len(values)), reason=("",) * len(values)
        )

    def archive(evaluate):
        space = DesignSpace(variables=(variable,), fixed={}, names=("draft",))
        path = tmp_path / "stage.nc"
        return Archive(space=space, names=("f",), evaluate=evaluate, path=path, part=4)

    indices = np.arange(20)[:, None]
    with pytest.raises(KeyboardInterrupt):
        archive(quantities).rows(indices)
    again = archive(lambda designs: quantities(designs))
    assert len(again.violation) == 12
    seen.clear()
    assert again.value("f", again.rows(indices)).tolist() == [k**2 for k in range(20)]
    assert sorted(seen) == list(range(12, 20))
