"""The largest tension and offset with the line dynamics and the wave drift that a deck omits."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from fowtio.alerts import WARNING, WARNING_EFFECT, Alert
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.linear_range import largest_offset
from fowtio.analysis.load_case_points import assemble_model
from fowtio.analysis.results import LoadCaseResult, Results
from fowtio.errors import FowtioError
from fowtio.progress import log
from fowtio.report.table import Table, table_of
from fowtio.study.design_physics import with_mooring_physics
from fowtio_model.loads.resultants import OFFSET
from fowtio_model.mooring.channels import upper_tensions

OMITTED_PHYSICS = "omitted_physics"
_HIGH_SEA = 5.0  # m of significant height at full scale; a lower sea rarely sizes the moorings
_STEEP_SEA = 0.5  # m/s of Hs over Tp; short waves have the largest drift


@dataclass(frozen=True, kw_only=True)
class OmittedPhysics:
    """The expected maxima of a load case, without and with the physics that its input omits.

    Attributes
    ----------
    case : str
        Name of the load case.
    physics : tuple of str
        What the input omits: "line dynamics", "wave drift" or both.
    tension, tension_with_physics : float
        The largest tension at the upper end of any mooring line [N].
    offset, offset_with_physics : float
        The horizontal offset in the worst direction [m].
    """

    case: str
    physics: tuple[str, ...]
    tension: float
    tension_with_physics: float
    offset: float
    offset_with_physics: float

    @property
    def label(self) -> str:
        """The omitted physics for a sentence."""
        return " and ".join(self.physics)


def governing_storms[Result: LoadCaseResult](results: Sequence[Result]) -> list[Result]:
    """Return the severe seas that can have the largest tension or offset with all physics."""
    storms = [item for item in results if _is_severe(item) and _is_comparable(item)]
    # Wind and current can govern the quasi-static tension, although the waves govern the true one.
    measures = (largest_tension, largest_offset, lambda item: item.case.wave_height)
    governing = {max(storms, key=measure).case.name for measure in measures if storms}
    return [item for item in storms if item.case.name in governing]


def measure_omitted_physics(item: LoadCaseResult) -> OmittedPhysics | None:
    """Solve a load case again with line dynamics and wave drift; None if nothing can be added."""
    if not _is_comparable(item):
        return None
    model, study_lines = with_mooring_physics(item.model)
    if not study_lines:
        return None
    try:
        (fuller,) = solve_cases(assemble_model(model, [item.case], item.settings))
    except FowtioError as error:
        physics = " and ".join(study_lines)
        log.warning(f"the effect of {physics} on {item.case.name!r} is unknown: {error}")
        return None
    return OmittedPhysics(
        case=item.case.name,
        physics=tuple(study_lines),
        tension=largest_tension(item),
        tension_with_physics=largest_tension(fuller),
        offset=largest_offset(item),
        offset_with_physics=largest_offset(fuller),
    )


def omitted_physics_table(storms: Sequence[OmittedPhysics]) -> Table | None:
    """Return the key figures without and with the omitted physics; None without any."""
    if not storms:
        return None
    cells: dict[str, list] = {
        "Load case": [storm.case for storm in storms],
        "Tension, as input [kN]": [storm.tension / 1e3 for storm in storms],
        "Tension, with added physics [kN]": [storm.tension_with_physics / 1e3 for storm in storms],
        "Offset, as input [m]": [storm.offset for storm in storms],
        "Offset, with added physics [m]": [storm.offset_with_physics for storm in storms],
    }
    note = (
        f"The input omits {storms[0].label}. All other results keep the physics of the input, so"
        " that they can be compared with OpenFAST."
    )
    return table_of(OMITTED_PHYSICS, f"Expected maxima with {storms[0].label}", cells, note)


def omitted_physics_alerts(results: Results, storms: Sequence[OmittedPhysics]) -> Iterator[Alert]:
    """Mark the load cases and channels whose expected maxima are too low."""
    by_case = {storm.case: found for storm in storms if (found := _shortfalls(storm))}
    if not by_case:
        return
    worst: dict[str, float] = {}
    for shortfalls in by_case.values():
        worst |= {name: max(share, worst.get(name, 0.0)) for name, share in shortfalls.items()}
    up_to = "up to " if len(by_case) > 1 else ""
    too_low = (f"maximum {name} is {up_to}{100 * x:.0f} % too low" for name, x in worst.items())
    lines = upper_tensions(results.model.mooring, results[storms[0].case].largest)
    channels = {"tension": lines, "offset": [OFFSET]}
    _, study_lines = with_mooring_physics(results.model)
    yield Alert(
        severity=WARNING,
        code=OMITTED_PHYSICS,
        message=f"In {' and '.join(map(repr, by_case))}, the expected {' and the '.join(too_low)},"
        f" because the input omits {storms[0].label}. The key figures give both values.",
        remedy=f"Add {' and '.join(study_lines.values())} to the study, or use fowtio loads,"
        " which does so by itself.",
        states=tuple(by_case),
        effect=max(worst.values()),
        channels=tuple(channel for name in worst for channel in channels[name]),
    )


def _shortfalls(storm: OmittedPhysics) -> dict[str, float]:
    """Return the shares [-] by which tension and offset are too low, where they need a warning."""
    maxima = {
        "tension": (storm.tension, storm.tension_with_physics),
        "offset": (storm.offset, storm.offset_with_physics),
    }
    return {
        name: 1 - stated / full
        for name, (stated, full) in maxima.items()
        if stated < (1 - WARNING_EFFECT) * full
    }


def _is_comparable(item: LoadCaseResult) -> bool:
    """Return whether a load case has mooring lines and a natural, irregular sea."""
    is_white_noise = item.case.sea.band is not None  # it only identifies a model
    return bool(largest_tension(item)) and not (is_white_noise or item.response.excitation.regular)


def _is_severe(item: LoadCaseResult) -> bool:
    """Return whether a sea is high or steep enough to size the moorings."""
    scale = item.model.froude_scale
    speeds = (sea.height / sea.peak_period for sea in item.case.seas if sea.peak_period)
    is_steep = max(speeds, default=0.0) > _STEEP_SEA * scale**0.5
    return is_steep or item.case.wave_height >= _HIGH_SEA * scale


def largest_tension(item: LoadCaseResult) -> float:
    """Return the expected maximum [N] of all lines; 0 without any."""
    names = upper_tensions(item.model.mooring, item.largest)
    return float(max((item.largest[name] for name in names), default=0.0))
