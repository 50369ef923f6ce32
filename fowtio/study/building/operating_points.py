"""The operating points of the load cases of a study."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import (
    OperatingPoints,
    assemble_model,
    modal_points,
    steady_case,
)
from fowtio.study.building.model import read_model
from fowtio.study.study_file import Study, load


def assemble_study(
    study: Study, *, cases: Sequence[LoadCase] | None = None, speeds: Sequence[float] | None = None
) -> OperatingPoints:
    """Build the model of a study, and assemble it at its own load cases or at others.

    For `speeds` [m/s], see `modal_points`.
    """
    model = read_model(study if cases is None else replace(study, cases=tuple(cases)))
    assert model.source is not None
    if speeds is not None:
        return modal_points(model, speeds)
    return assemble_model(model, model.source.load_cases, study.settings)


def check_study(path: Study | str | Path) -> OperatingPoints:
    """Read a study or deck, and assemble it at its load cases and at all its linearisations.

    Raises
    ------
    FowtioError
        For input that cannot be used.
    """
    study = path if isinstance(path, Study) else load(path)
    operating_points = assemble_study(study)
    used = {case.wind_speed for case in operating_points.cases if case.parked is None}
    unused = [steady_case(e.wind_speed) for e in study.linearisations if e.wind_speed not in used]
    # The unused linearisations are assembled to check them, but do not become load cases.
    return replace(
        operating_points.with_cases([*operating_points.cases, *unused]),
        cases=operating_points.cases,
    )
