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
from fowtio.study.design_physics import with_mooring_physics
from model.loads.resultants import OFFSET
from model.mooring.channels import upper_tensions

OMITTED_PHYSICS = "omitted_physics"
_HIGH_SEA = 5.0  # m of significant height at full scale; a lower sea rarely sizes the moorings
_STEEP_SEA = 0.5  # m/s of Hs over Tp; short waves have the largest drift


def omitted_physics_alerts(results: Sequence[LoadCaseResult]) -> Iterator[Alert]:
    """Solve the governing storm again with that physics, and warn if it matters."""
    storms = [
        item
        for item in results
        if _is_severe(item)
        and item.case.sea.band is None  # white noise only identifies a model
        and not item.response.excitation.regular
        and _tension(item)
    ]
    if not storms:
        return
    model, study_lines = with_mooring_physics(storms[0].model)
    if not study_lines:
        return
    physics = " and ".join(study_lines)
    # Wind and current can govern the quasi-static tension, although the waves govern the true one.
    candidates = max(storms, key=_tension), max(storms, key=lambda item: item.case.wave_height)
    pairs = []
    for storm in {item.case: item for item in candidates}.values():
        try:
            (fuller,) = solve_cases(
                assemble_model(model, [storm.case], storm.settings)
            ).case_results
            pairs.append((storm, fuller))
        except FowtioError as error:
            log.warning(f"the effect of {physics} on {storm.case.name!r} is unknown: {error}")
    if not pairs:
        return
    storm, fuller = max(pairs, key=lambda pair: _tension(pair[1]))
    name = storm.case.name

    offsets = [item.largest.get(OFFSET, 0.0) for item in (storm, fuller)]
    lines = upper_tensions(storm.model.mooring, storm.largest)
    figures = (
        ("tension", "kN", lines, [_tension(item) / 1e3 for item in (storm, fuller)]),
        ("offset", "m", [OFFSET], offsets),
    )
    shortfalls: dict[str, float] = {}
    changes, channels = [], []
    for label, unit, names, (stated, full) in figures:
        if stated < (1 - WARNING_EFFECT) * full:
            shortfalls[label] = 1 - stated / full
            changes.append(f"the {label} rises from {number(stated)} to {number(full)} {unit}")
            channels += names
    if shortfalls:
        too_low = (f"maximum {label} is {100 * x:.0f} % too low" for label, x in shortfalls.items())
        yield Alert(
            severity=WARNING,
            code=OMITTED_PHYSICS,
            message=f"In {name!r}, the expected {' and the '.join(too_low)}, because the input"
            f" omits {physics}. When fowtio adds this, {', and '.join(changes)}.",
            remedy=f"Add {' and '.join(study_lines.values())} to the study, or use fowtio loads,"
            " which does so by itself.",
            states=(name,),
            effect=max(shortfalls.values()),
            channels=tuple(channels),
        )


def _is_severe(item: LoadCaseResult) -> bool:
    """Return whether a sea is high or steep enough to size the moorings."""
    scale = item.model.froude_scale
    speeds = (sea.height / sea.peak_period for sea in item.case.seas if sea.peak_period)
    is_steep = max(speeds, default=0.0) > _STEEP_SEA * scale**0.5
    return is_steep or item.case.wave_height >= _HIGH_SEA * scale


def _tension(item: LoadCaseResult) -> float:
    """Return the expected maximum [N] of all lines; 0 without any."""
    names = upper_tensions(item.model.mooring, item.largest)
    return max((item.largest[name] for name in names), default=0.0)
