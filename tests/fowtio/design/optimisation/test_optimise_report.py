"""The report of an optimisation: files, tables against the archive, JSON with its units;
and the script that recomputes published designs.
"""

import json
import re
from dataclasses import replace
from html import unescape
from types import SimpleNamespace

import numpy as np
import pytest
from openpyxl import load_workbook

from fowtio.design.optimisation import labels, tables
from fowtio.design.optimisation.file import FrequencyBand, load_optimisation
from fowtio.design.optimisation.report import optimisation_document
from fowtio.design.optimisation.run import optimise_study
from fowtio.design.optimisation.sensitivity import findings_of
from fowtio.design.optimisation.statements import assumptions, sensitivity_statement
from fowtio.report.folder import write_document
from fowtio.report.serialise import plain
from fowtio.report.terminal import print_document
from fowtio_model.sizing.quantities import QUANTITIES, Constraint, split_name
from fowtio_model.sizing.space import DIMENSIONS, DesignVariable
from validation.tools.published import completed

pytestmark = pytest.mark.extended

# the report is under test, not the physics
COARSE = (FrequencyBand(low=0.004, high=0.4, count=50),)


def small(**changes):
    """The shipped study of Tuscany with few frequencies, two states in a life, small populations
    and no polish.
    """
    study = load_optimisation("tuscany")
    sizes = {"ultimate": (16, 2), "pareto": (16, 2), "fatigue": (8, 2)}
    stages = tuple(
        replace(s, population=sizes[s.name][0], generations=sizes[s.name][1]) for s in study.stages
    )
    probabilities = {"u11": 0.5, "u17": 0.5}
    states = tuple(s for s in study.cases if s.name in ("rated", *probabilities))
    limits = tuple(
        replace(c, factor=0.95) if (c.stage, c.quantity) == ("fatigue", "cost") else c
        for c in study.constraints
    )  # few designs: none cheaper
    return replace(
        study,
        **{
            "constraints": limits,
            "bands": COARSE,
            "cases": states,
            "probabilities": probabilities,
            "stages": stages,
            "polish": False,
        }
        | changes,
    )


@pytest.fixture(scope="module")
def result():
    return optimise_study(small())


@pytest.fixture(scope="module")
def findings(result):
    return findings_of(result)


@pytest.fixture(scope="module")
def grid_result():
    """One stage, three variables, every design tried, no constraints, nothing published."""
    study = small()
    space = (
        DesignVariable(name="diameter", lower=15.0, upper=16.0, spacing=1.0),
        DesignVariable(name="radius", lower=42.0, upper=44.0, spacing=1.0),
        DesignVariable(name="draft", lower=24.0, upper=25.0, spacing=1.0),
    )
    stage = replace(
        study.stages[0],
        name="only",
        space="three",
        method="grid",
        objectives=("pitch_peak:rated",),
        relative_to=None,
    )
    search = replace(stage, name="search", method="ga", population=6, generations=2)
    return optimise_study(
        replace(
            study, spaces={"three": space}, stages=(search, stage), constraints=(), published=()
        )
    )


def test_report_workbook_and_figures_appear(result, findings, tmp_path):
    files = write_document(
        optimisation_document(result, findings), tmp_path / "out", images=True
    ).files
    assert all(f.is_file() and f.stat().st_size > 0 for f in files)
    stems = {f.stem for f in files if f.suffix == ".png"}
    of_stages = {f"{kind}_{stage}" for kind in ("evolution", "system") for stage in result.stages}
    assert stems == {"pareto_pareto", "hulls", *of_stages}
    text = unescape(next(f for f in files if f.suffix == ".html").read_text(encoding="utf-8"))
    for sentence in assumptions(result):
        assert sentence in text
    for stem in stems:
        assert f'id="{stem}"' in text, f"{stem} is drawn but not in the report"
    book = load_workbook(next(f for f in files if f.suffix == ".xlsx"))
    stages = ["Stage ultimate", "Stage pareto", "Stage fatigue"]
    assert book.sheetnames == ["Optima", *stages, "Cost", "Provenance"]


def test_optima_table_holds_the_archive(result, findings):
    table = tables.optima_table(result, findings)
    assert table.column("Cost")[0] == result.reference_values["cost"]
    for name in ("ultimate", "fatigue"):
        stage = result.stages[name]
        row = table.column("Design").index(f"{name}, optimum")
        for k, d in enumerate(DIMENSIONS):
            assert table.column(labels.DIMENSION_LABELS[d])[row] == stage.optimum[k]
        # The design is built again for the report, so only rounding differs.
        cost = stage.archive.value("cost", stage.best)
        assert table.column("Cost")[row] == pytest.approx(cost, rel=1e-9)


@pytest.mark.slow
def test_the_terminal_shows_every_optimum_and_what_it_lacks(result, findings, capsys):
    print_document(optimisation_document(result, findings))
    printed = capsys.readouterr().out
    assert all(design.label in printed for design in findings.designs)
    assert "The design fails" in printed


def test_downhill_stands_beside_the_search(result, findings):
    """With another best design than the search's, the JSON document has both."""
    stage = result.stages["ultimate"]
    other = next(int(r) for r in np.flatnonzero(stage.archive.feasible) if r != stage.best)
    changed = replace(
        result,
        study=replace(result.study, polish=True),
        stages=result.stages | {"ultimate": replace(stage, best=other)},
    )
    data = plain(optimisation_document(changed, findings))["stages"]["ultimate"]
    for design, row in ((data["search_best"], stage.found), (data["optimum"], other)):
        assert [design[d] for d in DIMENSIONS] == stage.archive.designs[row].tolist()


def test_gap_of_a_search_that_stopped_early(result):
    """A tower moment of 100 where descent finds 80 is 25 % too much."""
    stage = result.stages["ultimate"]
    moments = {stage.found: 100.0, stage.found + 1: 80.0}
    archive = SimpleNamespace(value=lambda name, design: moments[design])
    changed = replace(stage, archive=archive, best=stage.found + 1)
    polished = replace(
        result, study=replace(result.study, polish=True), stages={"ultimate": changed}
    )
    assert tables.search_gap(polished, "ultimate") == pytest.approx(0.25)


def test_front_table_holds_front_and_picks(result):
    stage, base = result.stages["pareto"], result.stages["ultimate"]
    whole, picked = (tables.front_table(result, "pareto", picked=p) for p in (False, True))
    assert (len(whole.rows), len(picked.rows)) == (len(stage.front), len(stage.picks))
    costs = stage.archive.value("cost", stage.front)
    assert whole.column("Cost") == costs.tolist()
    assert np.allclose(
        whole.column("f2"), costs / base.archive.value("cost", base.best), rtol=1e-12
    )  # one division


def test_margin_and_failures_count(result, findings):
    assert tables.margin(Constraint(quantity="cost", relation="<=", limit=8.0), 6.0) == 25.0
    assert tables.margin(Constraint(quantity="cost", relation=">=", limit=8.0), 6.0) == -25.0
    for stage in result.stages.values():
        table = tables.failure_table(stage)
        assert sum(table.column("Designs")) == len(stage.archive.violation)
        assert table.column("Designs")[0] == (stage.archive.violation == 0).sum()


def test_two_bounds_on_one_quantity_are_counted_apart(result):
    """The stage of fatigue bounds the cost twice; designs that fail at the tighter bound are not
    counted at the other.
    """
    stage = result.stages["fatigue"]
    archive = stage.archive
    limits = [c for c in stage.constraints if c.quantity == "cost"]
    loose, tight = sorted(limits, key=lambda c: -c.limit)
    reasons = [
        labels.violation_text(loose, loose.limit + 1),
        labels.violation_text(tight, tight.limit + 0.1),
        labels.violation_text(tight, tight.limit + 0.2),
    ]
    kept, archive.reason = archive.reason, reasons + [""] * (len(archive.reason) - 3)
    try:
        counted = dict(
            zip(
                *(tables.failure_table(stage).column(c) for c in ("Outcome", "Designs")),
                strict=True,
            )
        )
    finally:
        archive.reason = kept
    assert counted[labels.violated_limit(reasons[0])] == 1
    assert counted[labels.violated_limit(reasons[1])] == 2


def test_sensitivity_moves_one_variable_alone(result, findings):
    stage = result.stages["ultimate"]
    for s in findings.sensitivities["ultimate"]:
        assert len(s.step) >= 4
        assert s.of("tower_moment:rated")[s.step == 0] == pytest.approx(
            stage.archive.value("tower_moment:rated", stage.best), rel=1e-9
        )  # iterated to 1e-10
        assert s.change("tower_moment:rated")[s.step == 0] == 0
        changed = {DIMENSIONS[k] for k in range(5) if np.ptp(s.designs[:, k]) > 0}
        # the line's length is given relative to the anchor radius and keeps its difference
        assert changed == (
            {"anchor_radius", "line_length"}
            if s.variable.name == "anchor_radius"
            else {s.variable.name}
        )
        for k, why in enumerate(s.broken):
            for c in stage.constraints:
                assert (c in why) == bool(
                    c.excess(s.of(c.quantity)[k]) > 0 or np.isnan(s.of(c.quantity)[k])
                )


def test_sensitivity_statement_names_what_hardly_matters(result, findings):
    text = sensitivity_statement(result, findings, "fatigue")
    assert text.startswith("Stage fatigue, up to 3 steps")
    much, slight = text.split("by less than 0.5 % with ")
    for s in findings.sensitivities["fatigue"]:
        change = 100 * s.change("damage")
        slightly = bool(
            re.search(rf"(^|; ){labels.lowered(labels.variable_label(s.variable))} \(", slight)
        )
        assert slightly == (np.nanmax(np.abs(change)) < 0.5)
        assert (
            bool(re.search(rf" with {labels.lowered(labels.variable_label(s.variable))}", much))
            != slightly
        )


def test_slack_is_line_over_straight_distance(result):
    """By hand for a hull: fairlead at radius + plate radius, on top of the plate of 6 m."""
    design = np.array([[14.0, 44.5, 24.5, 730.0, 730.0]])
    depth = result.study.cost.depth
    straight = np.hypot(730.0 - (44.5 + 14.0), depth - 24.5 + 6.0)
    assert result.model.line_slack(design)[0] == pytest.approx(730.0 / straight, rel=1e-12)


def numbers(node, key=""):
    """Every number of a JSON document with the last word key above it."""
    if isinstance(node, dict):
        for k, v in node.items():
            yield from numbers(v, k)
    elif isinstance(node, list):
        for v in node:
            yield from numbers(v, key)
    elif isinstance(node, int | float) and not isinstance(node, bool):
        yield key, node


@pytest.mark.slow
def test_json_has_units_for_all_numbers(result, findings, tmp_path):
    out = plain(optimisation_document(result, findings))
    json.dumps(out, allow_nan=False)
    units = out["units"]
    known = {
        *units,
        *units["values"],
        *out["reference"]["cost_items"],
        "here",
        "printed",
        "same_base",
    }
    assert {k for k, _ in numbers({k: v for k, v in out.items() if k != "units"})} <= known
    stage, found = out["stages"]["ultimate"], result.stages["ultimate"]
    assert stage["optimum"] == dict(zip(DIMENSIONS, found.optimum.tolist(), strict=True))
    for n, value in stage["values"].items():
        factor = QUANTITIES[split_name(n)[0]].factor
        assert value * factor == pytest.approx(found.archive.value(n, found.best), rel=1e-12)
    assert units["values"]["tower_moment:rated"] == "N m"
    assert 1e8 < stage["values"]["tower_moment:rated"] < 1e9  # a moment of hundreds of MN m in N m
    # nothing to tell it by: no polish, no stage that tried every design
    assert stage["ga_gap"] is None
    assert out["stages"]["pareto"]["optimum"] is None
    assert len(out["stages"]["pareto"]["pareto"]) == len(result.stages["pareto"].front)
    assert all(p in out["stages"]["pareto"]["pareto"] for p in out["stages"]["pareto"]["picks"])


def test_cost_items_sum_to_the_cost(result, findings):
    table = tables.cost_table(findings)
    sums = table.rows[-1][3::2]
    assert sum(row[4] for row in table.rows[:-1]) == pytest.approx(100)  # the shares
    assert table.rows[0][:3] == ("Steel of the hull", 0.5, "€/kg")  # table 24 of the thesis
    assert sums[0] == pytest.approx(result.reference_values["cost"], rel=1e-9)  # the same account
    assert sums[1] == pytest.approx(
        result.stages["ultimate"].archive.value("cost", result.stages["ultimate"].best), rel=1e-9
    )


@pytest.mark.slow
def test_every_design_of_a_small_space(grid_result, tmp_path, capsys):
    findings = findings_of(grid_result)
    files = write_document(
        optimisation_document(grid_result, findings), tmp_path / "out", images=True
    ).files
    stems = {f.stem for f in files if f.suffix == ".png"}
    assert stems == {"evolution_search", "system_search", "system_only", "hulls"}
    out = plain(optimisation_document(grid_result, findings))
    only = grid_result.stages["only"]
    assert out["stages"]["only"]["evaluations"] == 12
    assert out["stages"]["only"]["ga_gap"] is None
    least = only.archive.value("pitch_peak:rated").min()
    mine = grid_result.stages["search"].archive.value(
        "pitch_peak:rated", grid_result.stages["search"].found
    )
    # against every design of the space, though the stage itself never went downhill
    assert out["stages"]["search"]["ga_gap"] == pytest.approx(mine / least - 1, abs=1e-12)
    print_document(optimisation_document(grid_result, findings), details=True)
    shown = capsys.readouterr().out
    titles = ("Stages", "Optima and reference design", "Cost by item")
    assert all(f"\n{title}\n" in shown for title in titles)


@pytest.mark.slow
def test_a_published_design_is_completed_by_the_space(grid_result):
    """What a publication leaves open is what the space holds: the reference's anchor radius, lines
    of the reference's surge stiffness.
    """
    (dimensions,) = completed(grid_result.stages["only"].space, [15.0, 43.0, 24.0, np.nan, np.nan])
    design = grid_result.model.design(dimensions)
    assert design.dimensions["anchor_radius"] == grid_result.reference.dimensions["anchor_radius"]
    only = grid_result.stages["only"].archive
    row = np.flatnonzero(np.all(only.designs[:, :3] == [15.0, 43.0, 24.0], axis=1))[0]
    assert design.value("pitch_peak:rated") == pytest.approx(
        only.value("pitch_peak:rated", row), rel=1e-6
    )  # what rounding in the single-precision iterations of drag leaves; the documentation says so
    # bisected to a micrometre of some 830 m of line
    assert design.value("mooring_stiffness") == pytest.approx(
        grid_result.reference.floater.at_rest.stiffness[0, 0] * 1e-3, rel=1e-5
    )


@pytest.mark.slow
def test_two_objectives_alone_without_picks(tmp_path):
    study = small()
    pair = replace(study.stages[1], relative_to=None, picks=None)
    result = optimise_study(
        replace(study, stages=(pair,), published=(), constraints=study.constraints[:1])
    )
    files = write_document(
        optimisation_document(result, findings_of(result)), tmp_path / "out", images=True
    ).files
    assert "pareto_pareto" in {f.stem for f in files}
    table = tables.front_table(result, "pareto", picked=True)
    assert 1 <= len(table.rows) <= 5
    assert "f1" not in [c.name for c in table.columns]


@pytest.mark.slow
def test_without_figures(grid_result, tmp_path):
    files = write_document(
        optimisation_document(grid_result, findings_of(grid_result)),
        tmp_path / "out",
        figures=False,
    ).files
    assert sorted(f.name for f in files) == ["optimisation.html", "optimisation.xlsx"]


@pytest.mark.slow
def test_an_incomplete_fatigue_table_is_reported(result, findings):
    def codes(probabilities):
        changed = replace(result, study=replace(result.study, probabilities=probabilities))
        return {alert.code for alert in optimisation_document(changed, findings).alerts}

    assert "fatigue_hours" not in codes({"u11": 0.5, "u17": 0.5})
    assert "fatigue_hours" in codes({"u11": 0.1, "u17": 0.1})


def test_the_shown_pick_has_its_number_in_the_table(result, findings):
    stage, table = result.stages["pareto"], tables.front_table(result, "pareto", picked=True)
    row = table.column("Cost").index(stage.archive.value("cost", [stage.shown]).item())
    assert f"pick {table.column('Design')[row]:.0f}" in findings.shown["pareto"].label
