"""The measured effect of the line dynamics and the wave drift that a deck omits."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from fowtio.alerts import WARNING, WARNING_EFFECT, Alert
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case_points import assemble_model
from fowtio.analysis.results import LoadCaseResult
from fowtio.errors import FowtioError
from fowtio.progress import log
from fowtio.report.table import number
from fowtio.results.checks.hull import basin_scale
from fowtio.study.design_physics import with_mooring_physics
from model.loads.resultants import OFFSET
from model.mooring.channels import upper_tensions

OMITTED_PHYSICS = "omitted_physics"
_HIGH_SEA = 5.0  # m of significant height at full scale; a lower sea rarely sizes the moorings


def omitted_physics_alerts(results: Sequence[LoadCaseResult]) -> Iterator[Alert]:
    """Solve the storm with the largest tension again with that physics, and warn if it matters."""
    storms = [
        item
        for item in results
        if item.case.wave_height >= _HIGH_SEA * basin_scale(item.model)
        and item.case.sea.band is None  # white noise only identifies a model
        and not item.response.excitation.regular
        and _tension(item)
    ]
    if not storms:
        return
    storm = max(storms, key=_tension)
    model, study_lines = with_mooring_physics(storm.model)
    if not study_lines:
        return
    physics, name = " and ".join(study_lines), storm.case.name
    try:
        (fuller,) = solve_cases(assemble_model(model, [storm.case], storm.settings)).case_results
    except FowtioError as error:
        log.warning(f"the effect of {physics} on {name!r} is unknown: {error}")
        return

    offsets = [item.largest.get(OFFSET, 0.0) for item in (storm, fuller)]
    lines = upper_tensions(storm.model.mooring, storm.largest)
    figures = (
        ("tension", "kN", lines, [_tension(item) / 1e3 for item in (storm, fuller)]),
        ("offset", "m", [OFFSET], offsets),
    )
    shortfalls: dict[str, float] = {}
    channels: list[str] = []
    for label, unit, names, (stated, full) in figures:
        if stated < (1 - WARNING_EFFECT) * full:
            text = f"{label} is {number(full)} instead of {number(stated)} {unit}"
            shortfalls[text] = 1 - stated / full
            channels += names
    if shortfalls:
        yield Alert(
            severity=WARNING,
            code=OMITTED_PHYSICS,
            message=f"With {physics}, which the input omits, the expected maximum"
            f" {', and the '.join(shortfalls)} in {name!r}.",
            remedy=f"Add {' and '.join(study_lines.values())} to the study, or use fowtio loads.",
            states=(name,),
            effect=max(shortfalls.values()),
            channels=tuple(channels),
        )


def _tension(item: LoadCaseResult) -> float:
    """Return the expected maximum [N] of all lines; 0 without any."""
    names = upper_tensions(item.model.mooring, item.largest)
    return max((item.largest[name] for name in names), default=0.0)
