"""The largest tension and offset with the line dynamics and the wave drift that a deck omits."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from fowtio.alerts import WARNING, WARNING_EFFECT, Alert, load_cases
from fowtio.analysis.linear_range import largest_offset
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.parallel import run_here
from fowtio.progress import log
from fowtio.report.table import Table, table_of
from fowtio.results.case_values import CaseValues
from fowtio.results.runner import CaseJob, Reducer, Work, solve_jobs
from fowtio.study.design_physics import omitted_mooring_physics, with_mooring_physics
from fowtio_model.loads.resultants import OFFSET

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


def severe_seas[Result: CaseValues](model: Model, results: Sequence[Result]) -> list[Result]:
    """Return the results in natural seas that are high or steep enough to size the moorings."""
    scale = model.froude_scale

    def is_severe(item: Result) -> bool:
        speeds = (sea.height / sea.peak_period for sea in item.case.seas if sea.peak_period)
        is_steep = max(speeds, default=0.0) > _STEEP_SEA * scale**0.5
        return is_steep or item.case.wave_height >= _HIGH_SEA * scale

    return [item for item in results if is_severe(item) and _is_comparable(item)]


def governing_storms[Result: CaseValues](model: Model, results: Sequence[Result]) -> list[Result]:
    """Return the severe seas that can have the largest tension or offset with all physics."""
    storms = severe_seas(model, results)
    # Wind and current can govern the quasi-static tension, although the waves govern the true one.
    measures = (
        largest_tension,
        lambda item: largest_offset(item.largest),
        lambda item: item.case.wave_height,
    )
    governing = {max(storms, key=measure).name for measure in measures if storms}
    return [item for item in storms if item.name in governing]


@dataclass(frozen=True, kw_only=True)
class _ToMaxima(Reducer):
    def of_point(self, model: Model, point: OperatingPoint) -> None:
        return None

    def of_case(self, solution: CaseSolution, locked: Sequence) -> tuple[float, float]:
        item = CaseValues.of(solution)
        return largest_tension(item), largest_offset(item.largest)


def measure_omitted_physics(
    model: Model, results: Sequence[CaseValues], work: Work = Work(run_here)
) -> list[OmittedPhysics | None]:
    """Solve load cases again with line dynamics and wave drift; None if nothing can be added."""
    comparable = [item for item in results if _is_comparable(item)]
    fuller, physics = with_mooring_physics(model) if comparable else (model, ())
    if not physics:
        return [None] * len(results)
    label = f"with {' and '.join(physics)}"
    jobs = [CaseJob(fuller, [item.case], item.settings, label) for item in comparable]

    measured = {}
    for item, solved in zip(
        comparable, solve_jobs(jobs, _ToMaxima(implausible=True), work), strict=True
    ):
        (outcome,) = solved.outcomes
        if outcome.failure:
            log.warning(
                f"the effect of {' and '.join(physics)} on {item.name!r} is unknown:"
                f" {outcome.failure}"
            )
            continue
        tension, offset = outcome.kept
        measured[item] = OmittedPhysics(
            case=item.name,
            physics=physics,
            tension=largest_tension(item),
            tension_with_physics=tension,
            offset=largest_offset(item.largest),
            offset_with_physics=offset,
        )
    return [measured.get(item) for item in results]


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


def unmeasured_alerts(model: Model, storms: Sequence[CaseValues], how: str) -> Iterator[Alert]:
    """Warn of severe seas that were not solved again; the sentence `how` tells how to do so."""
    if not (storms and (study_lines := omitted_mooring_physics(model))):
        return
    names = [item.name for item in storms]
    yield Alert(
        severity=WARNING,
        code=OMITTED_PHYSICS,
        kind="unmeasured",
        message=f"In {load_cases(names)}, the expected maxima of tension and offset can be far too"
        f" low, because the input omits {' and '.join(study_lines)}.",
        remedy=f"{how} To include the physics, add {' and '.join(study_lines.values())} to the"
        " study.",
        states=tuple(names),
        channels=(*storms[0].upper_tensions, OFFSET),
    )


def omitted_physics_alerts(
    model: Model, storms: Sequence[OmittedPhysics], lines: Sequence[str]
) -> Iterator[Alert]:
    """Mark the load cases whose expected maxima are too low; `lines` names the tensions."""
    by_case = {storm.case: found for storm in storms if (found := _shortfalls(storm))}
    if not by_case:
        return
    worst: dict[str, float] = {}
    for shortfalls in by_case.values():
        worst |= {name: max(share, worst.get(name, 0.0)) for name, share in shortfalls.items()}
    up_to = "up to " if len(by_case) > 1 else ""
    too_low = (f"maximum {name} is {up_to}{100 * x:.0f} % too low" for name, x in worst.items())
    channels = {"tension": lines, "offset": [OFFSET]}
    inputs = omitted_mooring_physics(model)
    study_lines = [inputs[name] for name in storms[0].physics]
    yield Alert(
        severity=WARNING,
        code=OMITTED_PHYSICS,
        message=f"In {' and '.join(map(repr, by_case))}, the expected {' and the '.join(too_low)},"
        f" because the input omits {storms[0].label}. The key figures give both values.",
        remedy=f"Add {' and '.join(study_lines)} to the study, or use fowtio loads,"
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


def _is_comparable(item: CaseValues) -> bool:
    """Return whether a load case has mooring lines and a natural, irregular sea."""
    is_white_noise = item.case.sea.band is not None  # it only identifies a model
    return bool(largest_tension(item)) and not (is_white_noise or item.is_regular)


def largest_tension(item: CaseValues) -> float:
    """Return the expected maximum [N] of all lines; 0 without any."""
    largest = item.largest
    return max((largest[name] for name in item.upper_tensions), default=0.0)
