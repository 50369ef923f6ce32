"""The order of the verdicts of a stage, and what happens between its rounds."""

from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest

from fowtio.alerts import ATTENTION, FAILED, PASSED, Verdict
from fowtio.atomic import write_file
from fowtio.design.optimisation import command, rounds
from fowtio.design.optimisation.file import Stage
from fowtio.design.optimisation.hull_designs import HullFileDesigns
from fowtio.design.optimisation.rounds import StageSearch
from fowtio.design.optimisation.verification import NO_SHUTDOWNS, Verification
from fowtio.errors import FileInUseError
from fowtio.report.document import Document
from fowtio_model.sizing.quantities import Constraint, Evaluation
from fowtio_model.sizing.space import DesignSpace, DesignVariable

OFFSET = "offset_utilisation"
COARSE, STATIONARY, SHUTDOWNS = (True, False), (False, False), (False, True)


def scripted(monkeypatch, folder, offsets, constraints=()):
    """Run a stage whose verdicts have these utilisations of the offset, one after the other.

    Returns the result, the kinds of the verdicts, and the shutdown factor of each correction.
    """
    kinds, factors, offsets = [], [], iter(offsets)
    study = SimpleNamespace(
        site=True, hull=True, rounds=4, coefficients="quick", cost_case=None, polish=False
    )

    class Designs(HullFileDesigns):
        constraints = (Constraint(quantity=OFFSET, relation="<=", limit=1.0),)
        digest = ""

        def __post_init__(self):
            pass

    def evaluate(model, designs, names, *_):
        values = np.full((1, len(names)), 0.95)
        return Evaluation(names=tuple(names), values=values, violation=np.zeros(1), reason=("",))

    def verify(tuned, dimensions, history, names, *, coarse, shutdowns):
        kinds.append((coarse, shutdowns))
        offset = next(offsets)
        verdict = Verdict(result=PASSED if offset <= 1 else FAILED, title="")
        return Verification(
            dimensions=np.array([len(kinds)]),
            study=tuned,
            loads=SimpleNamespace(verdict=verdict, loads=SimpleNamespace(failed=())),
            values={OFFSET: offset, "cost": 5.0},
            is_coarse=coarse,
            lacks_shutdowns=not shutdowns,
        )

    def corrected(check, shutdown_factors):
        factors.append(shutdown_factors.get(OFFSET))
        return model

    model = Designs(study, folder)
    monkeypatch.setattr(rounds, "evaluate", evaluate)
    monkeypatch.setattr(rounds, "verify", verify)
    monkeypatch.setattr(rounds, "tuned_study", lambda *_, **__: SimpleNamespace(margin=0.1))
    monkeypatch.setattr(rounds.Archive, "save", lambda _: None)
    monkeypatch.setattr(Verification, "corrected_designs", corrected)
    variable = DesignVariable(name="x", lower=1.0, upper=1.0, spacing=1.0)
    space = DesignSpace(variables=(variable,), fixed={}, names=("x",))
    stage = Stage(name="best", method="grid", line=0)
    search = StageSearch(stage, space, constraints, folder, map, {}, {})
    between = []
    search.run(model, np.zeros(1, int), lambda: between.append(search.result.passes))
    assert between == [False] * len(factors)
    return search.result, kinds, factors


@pytest.mark.parametrize(
    ("offsets", "kinds", "factors"),
    [
        ([0.9, 0.9, 0.9], [COARSE, STATIONARY, SHUTDOWNS], []),
        ([1.1, 1.1, 0.9, 0.9], [COARSE, STATIONARY, STATIONARY, SHUTDOWNS], [None, None]),
        (
            [0.9, 0.8, 1.2, 1.1, 0.6, 0.9],
            [COARSE, STATIONARY, SHUTDOWNS, STATIONARY, STATIONARY, SHUTDOWNS],
            [1.5, 1.5],
        ),
    ],
)
def test_only_a_design_that_passes_all_else_shuts_down(
    monkeypatch, tmp_path, offsets, kinds, factors
):
    result, *found = scripted(monkeypatch, tmp_path, offsets)
    assert found == [kinds, pytest.approx(factors)]
    assert result.passes


@pytest.mark.parametrize(
    ("offset", "most_cost", "verdict"), [(1.1, 6.0, FAILED), (0.9, 4.0, ATTENTION)]
)
def test_a_verdict_without_shutdowns_is_no_pass(monkeypatch, tmp_path, offset, most_cost, verdict):
    cheap = Constraint(quantity="cost", relation="<=", limit=most_cost)
    result, kinds, _ = scripted(monkeypatch, tmp_path, [offset] * 4, (cheap,))
    assert SHUTDOWNS not in kinds
    assert (result.passes, result.verification.verdict.result) == (False, verdict)
    assert NO_SHUTDOWNS in result.verification.verdict.reason


def test_a_coarse_verdict_is_no_pass(monkeypatch, tmp_path):
    result, _, _ = scripted(monkeypatch, tmp_path, [0.9] * 3)
    assert replace(result.verification, is_coarse=True).verdict.result == ATTENTION


def test_no_design_of_an_earlier_search_remains(monkeypatch, tmp_path):
    monkeypatch.setattr(command, "findings_of", lambda result: None)
    monkeypatch.setattr(command, "optimisation_document", lambda *_: Document())
    model = SimpleNamespace(export=lambda name, _, folder: write_file(folder / "a.fowt", name))
    search = SimpleNamespace(model=model, study=SimpleNamespace(hull=None), unfinished=False)
    for name in ("first", "second"):
        search.stages = {name: SimpleNamespace(verification=None, optimum=1.0)}
        written = command._write_results(search, tmp_path, lambda document, _: document, fmu=False)
    assert list(tmp_path.rglob("*.fowt")) == [written.data["designs"]["second"]]


def test_an_open_workbook_does_not_end_the_search(monkeypatch, tmp_path, caplog):
    def refuse(*_, **__):
        raise FileInUseError("optimisation.xlsx")

    monkeypatch.setattr(command, "_write_results", refuse)
    command._write_interim(None, tmp_path, None)
    assert "optimisation.xlsx" in caplog.text


@pytest.mark.parametrize(("designs", "is_cut_short"), [(2, True), (20, False)])
def test_a_search_knows_whether_its_limit_of_designs_has_ended_it(
    monkeypatch, designs, is_cut_short
):
    """The cost is the only variable, so the optimum is its lower bound."""

    def evaluate(model, x, names, *_):
        values, count = x.repeat(len(names), axis=1), len(x)
        return Evaluation(
            names=tuple(names), values=values, violation=np.zeros(count), reason=("",) * count
        )

    monkeypatch.setattr(rounds, "evaluate", evaluate)
    study = SimpleNamespace(site=None, hull=True, cost_case=None, polish=False)
    model = SimpleNamespace(study=study, constraints=(), digest="", effort=HullFileDesigns.effort)
    variable = DesignVariable(name="x", lower=1.0, upper=9.0, spacing=0.1)
    space = DesignSpace(variables=(variable,), fixed={}, names=("x",))
    stage = Stage(name="best", method="slopes", designs=designs, line=0)
    found = StageSearch(stage, space, (), None, map, {}, {})._search(model, np.array([70]))
    assert (found.is_cut_short, found.optimum[0] > 1.0) == (is_cut_short, is_cut_short)
