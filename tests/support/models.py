"""The models of the bundled studies and decks, which a process builds only once."""

from collections.abc import Iterable
from dataclasses import replace
from functools import cache
from pathlib import Path

import fowtio
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.results import CaseSolution
from fowtio.results.case_result import CaseResult
from fowtio.results.checks import all_alerts
from fowtio_model.reuse import read_only
from tests.support import ROOT


@cache
def shared_model(path: Path) -> fowtio.Model:
    """Return the model of a bundled file. A test that patches the code must build its own."""
    assert path.is_relative_to(ROOT / "validation"), f"{path} could change between two tests."
    return read_only(fowtio.build(path))


def with_matrices(study: fowtio.Study) -> fowtio.Study:
    """Return a study whose operating turbine has the matrices of its linearisations."""
    return replace(study, options=replace(study.options, turbine_model="matrices"))


def results_of(solutions: Iterable[CaseSolution]) -> fowtio.StudyResults:
    """Return solutions of one model as results, with their alerts."""
    first, *_ = items = list(solutions)
    points = OperatingPoints(
        model=first.model, settings=first.settings, cases=(), points=tuple(i.point for i in items)
    )
    results = fowtio.StudyResults(
        case_results=tuple(map(CaseResult.of, items)),
        alerts=(),
        known_points=points.with_cases([item.case for item in items]),
    )
    return results.with_alerts(all_alerts(first.model, items))
