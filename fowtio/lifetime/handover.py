"""A small study for OpenFAST: load cases that govern extremes, and weighted ones for fatigue."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import INFO, Alert, with_count
from fowtio.analysis.load_case import LoadCase
from fowtio.atomic import write_file
from fowtio.formats.openfast.edit import relative_path
from fowtio.lifetime.load_cases import for_extremes, within_turbine_data
from fowtio.lifetime.load_table import Failure, LoadTable, load_table
from fowtio.lifetime.verdict.study import FatigueStudy
from fowtio.progress import prefixed
from fowtio.report.document import Bullets, Document, Verbatim
from fowtio.report.quantities import ROTOR_LOADS
from fowtio.report.used_inputs import InputCopies
from fowtio.results.runner import Work
from fowtio.study.building.source import source_of
from fowtio.study.design_physics import ADDED
from fowtio.study.load_cases import LOAD_CASES, load_case_row
from fowtio.study.references import REFERENCE_TABLES
from fowtio.study.schemas.writing import EditedFile, text_by_schema
from fowtio.study.study_file import STUDY_FILE, Study
from fowtio_model.environment.metocean.selection import calibrated_weights, representatives
from fowtio_model.environment.sea import SeaState, equivalent_sea
from fowtio_model.loads.resultants import (
    BASE_MOMENT,
    COMPONENTS,
    HEEL,
    NACELLE_ACCELERATION,
    OFFSET,
)
from fowtio_model.mooring.channels import upper_tensions
from fowtio_model.values import differences

FILE = "handover.fowt"
MAX_CASES, MAX_EXTREMES = 30, 10
TOLERANCE = 0.03  # of the lifetime DELs of tower and lines
_BLADES = ("RootMyb1", "RootMxb1")
_WEAK = 1e-4  # of the tower's damage in its worst direction; a tenth of its DEL
_SLACK = 1e-3  # see `calibrated_weights`; a closer fit would give single load cases extreme weights


@dataclass(frozen=True, eq=False, kw_only=True)
class Handover:
    """Load cases that OpenFAST can run.

    Attributes
    ----------
    cases : tuple of LoadCase
        Their hours are the weights for fatigue.
    governs : mapping
        The channels whose extremes a load case governs, by its name.
    errors : mapping
        Relative errors of the lifetime DELs of these load cases, by channel.
    changed : tuple of str
        Names of the load cases that have another sea or wind speed than in the lifetime.
    failed : tuple of Failure
        Changed load cases that have no result and are left out.
    obstacles : tuple of str
        Why OpenFAST cannot run these load cases, or why they do not stand for the lifetime.
    unsettled : tuple of str
        Names of the load cases that decide an open criterion.
    basis : mapping
        The entries of the design basis that the user has stated in place of the study's.
    """

    study: Study
    cases: tuple[LoadCase, ...]
    governs: Mapping[str, list[str]]
    errors: Mapping[str, float]
    changed: tuple[str, ...]
    failed: tuple[Failure, ...]
    obstacles: tuple[str, ...] = ()
    unsettled: tuple[str, ...] = ()
    basis: Mapping[str, Any] = field(default_factory=dict)

    def text(self, folder: Path) -> str:
        """Return the text of a study with these load cases, with paths valid from `folder`."""
        rows = [
            load_case_row(case)
            | {"hours": case.hours, "safety": case.safety}
            | {"design_case": case.design_cases[-1] or None}
            for case in self.cases
        ]
        if self.study.path.suffix.lower() == ".fst":  # a deck alone, without a study file to edit
            values = {"deck": relative_path(self.study.path, folder), "cases": rows, **self.basis}
            return text_by_schema(STUDY_FILE, " ".join([self.study.title, *self.obstacles]), values)
        file = EditedFile.for_folder(STUDY_FILE, self.study.path, folder)
        for table in REFERENCE_TABLES:  # they name the original load cases
            file.remove(table)
        file.set_values(self.basis)
        comments = "Hours are the weights of the lifetime damage.", *self.obstacles
        file.set_table(LOAD_CASES, rows, comments)
        return file.text()


def hand_over(lifetime: FatigueStudy, work: Work | None = None) -> Handover | None:
    """Select a few weighted load cases with which OpenFAST can verify the lifetime loads.

    The result is None if the deck does not describe the whole model.

    OpenFAST has one wave spectrum, and without a controller it needs the rotor speed and pitch of a
    linearisation. Load cases that must be changed for this are solved again before the weighting.
    """
    loads, study = lifetime.loads, lifetime.source
    if study.deck is None or study.parts.names or loads.model.physical_changes:
        return None
    governs = _governing(lifetime)
    hours = _representatives(loads, MAX_CASES - len(governs))
    table = loads.take(lambda case: case in governs or case in hours)
    if not table.cases:
        return None

    # Adapt the load cases to OpenFAST. Only those that govern an extreme get a safety factor.
    solved_cases, _ = within_turbine_data(loads.model, table.cases)
    cases, changed = [], []
    for case, solved in zip(table.cases, solved_cases, strict=True):
        new = _for_openfast(solved, [] if loads.model.closed_loop else loads.model.wind_speeds)
        if solved.more_seas or differences(solved, new):
            changed.append(case.name)
        safety = for_extremes(case).safety * (case in governs)
        cases.append(replace(new, hours=hours.get(case, 0.0), safety=safety))

    if changed:
        with prefixed("hand-over"):
            table = load_table(loads.model, cases, loads.settings, work=work)
    else:
        table = replace(table, cases=tuple(cases))
    # Adjust the hours so that the selected load cases reproduce the damage of the lifetime.
    table = _calibrated(table, loads) if table.hours.any() else table
    return Handover(
        study=study,
        cases=table.cases,
        governs={case.name: channels for case, channels in governs.items()},
        errors={
            name: _del(table, name) / _del(loads, name) - 1 for name in _fatigue_channels(loads)
        },
        changed=tuple(changed),
        failed=table.failed if changed else (),
        obstacles=tuple(_obstacles(lifetime)),
        unsettled=tuple(case.name for case in _unsettled(lifetime)),
        basis=_replaced_basis(lifetime),
    )


def _replaced_basis(lifetime: FatigueStudy) -> dict[str, Any]:
    """Return the entries of the design basis that options or settings gave, and not the study."""
    settings, study = lifetime.settings, lifetime.source
    of_study = {**study.limits.given_limits, **study.design_basis}
    return {
        name: value
        for name, value in settings.design_basis.items()
        if settings.is_stated(name) and value != of_study.get(name)
    }


def _obstacles(lifetime: FatigueStudy) -> Iterator[str]:
    loads = lifetime.loads
    if any(alert.code == ADDED for alert in lifetime.site_alerts):
        yield "OpenFAST runs the deck as it is, so add to it the physics that fowtio loads added."
    source = source_of(loads.model)
    deck = source and source.deck
    if deck and deck.blades is None and any(case.wind_speed for case in loads.cases):
        yield "OpenFAST 5 needs the files of AeroDyn 15 for wind, and the deck lacks them."
    if doubt := loads.doubt():
        yield f"{doubt} The selection lacks these loads."


def _unsettled(lifetime: FatigueStudy) -> list[LoadCase]:
    """Return the load cases in which only OpenFAST can settle a criterion."""
    cases = (row.for_openfast for row in lifetime.criteria.values())
    return list(dict.fromkeys(filter(None, cases)))


def _governing(lifetime: FatigueStudy) -> dict[LoadCase, list[str]]:
    """Return load cases with the channels whose extremes they govern, the most important first."""
    design = lifetime.design
    extremes = lifetime.hindcast.extremes if lifetime.hindcast else ()
    governing = {e.channel: e.case for e in extremes}
    extreme_value = {e.channel: e.long_term for e in extremes}
    for name, extreme in design.governing_extremes.items():
        if extreme.case.shutdown is None:  # a study has only stationary load cases
            governing[name], extreme_value[name] = extreme.case, extreme.value

    # The three most loaded lines rank just after the tower base, and the other lines last.
    tensions = upper_tensions(lifetime.loads.model.mooring, lifetime.loads.statistics.names)
    lines = sorted(
        (name for name in tensions if name in governing), key=lambda n: -extreme_value[n]
    )
    ranked = (BASE_MOMENT, *lines[:3], OFFSET, HEEL, NACELLE_ACCELERATION, *ROTOR_LOADS, *lines[3:])
    # After `MAX_EXTREMES` load cases, a channel is added only if one of them governs it.
    channels_by_case: dict[LoadCase, list[str]] = {case: [] for case in _unsettled(lifetime)}
    for name in ranked:
        if name in governing and (
            governing[name] in channels_by_case or len(channels_by_case) < MAX_EXTREMES
        ):
            channels_by_case.setdefault(governing[name], []).append(name)
    return channels_by_case


def _fatigue_channels(loads: LoadTable) -> list[str]:
    """Return the channels of tower base, lines and blade root that have a damage."""
    names = loads.statistics.names
    lines = upper_tensions(loads.model.mooring, names)
    damage = loads.relative_damage.sum(axis=0)
    # A component of the tower-base moment counts only above a part of the resultant's damage.
    least_damage = dict.fromkeys(COMPONENTS[BASE_MOMENT], _WEAK * damage[names.index(BASE_MOMENT)])
    return [
        name
        for name, total in zip(names, damage, strict=True)
        if name in (BASE_MOMENT, *least_damage, *_BLADES, *lines)
        if total > least_damage.get(name, 0.0)
    ]


def _del(loads: LoadTable, name: str) -> float:
    k, hours = loads.statistics.index(name), sum(loads.hours)
    total = loads.relative_damage[:, k].sum() / max(hours, 1e-300)
    return float(total ** (1 / loads.statistics.exponent[k]))


def _shares_per_hour(table: LoadTable, whole: LoadTable) -> np.ndarray:
    """Return the shares of the lifetime's time and damages in one hour of each load case.

    The rows are the load cases of `table`, and `whole` is the lifetime. The first column is the
    time. The tower-base moment has a column for each of several directions with much damage.
    """
    hours = whole.hours
    columns = [np.full((len(table.cases), 1), 1 / hours.sum())]
    for name in _fatigue_channels(whole):
        exponent = whole.statistics.exponent[whole.statistics.index(name)]
        # The damage is proportional to hours × DELᵐ. `dels` has the shape (load cases, directions):
        # a moment with two components is projected on every tenth of its stored directions, and any
        # other channel has one column. Directions with over 30 % of the largest damage are kept.
        total = hours @ whole.dels(name, step=10) ** exponent
        strong = total > 0.3 * total.max()
        columns.append(table.dels(name, step=10)[:, strong] ** exponent / total[strong])
    return np.hstack(columns)


def _representatives(loads: LoadTable, count: int) -> dict[LoadCase, float]:
    """Cluster the load cases by their damage, and return one from each of `count` clusters.

    Each comes with the hours in which it does the damage of its cluster.
    """
    loads = loads.take(lambda case: case.hours > 0)
    hours = loads.hours
    if len(hours) <= count:
        return dict(zip(loads.cases, hours.tolist(), strict=True))
    rates = _shares_per_hour(loads, loads)
    mean_rate = rates.mean(axis=1)
    speed = np.array([case.wind_speed for case in loads.cases])
    # The coordinates are the distribution of the damage over the channels, its rate, and the wind
    # speed. A doubled rate and a difference of 4 m/s each count as a distance of 1.
    points = np.column_stack([np.sqrt(rates / mean_rate[:, None]), np.log2(mean_rate), speed / 4])
    chosen, weights = representatives(points, hours * mean_rate, count)
    return {loads.cases[k]: float(w / mean_rate[k]) for k, w in zip(chosen, weights, strict=True)}


def _calibrated(table: LoadTable, whole: LoadTable) -> LoadTable:
    """Return `table` with its hours adjusted to give the time and damages of the table `whole`."""
    hours = table.hours
    used = hours > 0
    hours[used] = calibrated_weights(hours[used], _shares_per_hour(table, whole)[used], _SLACK)
    hours *= sum(whole.hours) / hours.sum()
    pairs = zip(table.cases, hours.tolist(), strict=True)
    return replace(
        table, cases=tuple(replace(case, hours=case_hours) for case, case_hours in pairs)
    )


def _for_openfast(case: LoadCase, speeds: Sequence[float]) -> LoadCase:
    """Return a load case that OpenFAST can run, with one wave spectrum and the deck's water level.

    An operating turbine takes the nearest of the wind `speeds` [m/s], if any are given.
    """
    sea, speed = case.sea, case.wind_speed
    if case.more_seas or sea.kind not in ("jonswap", "pierson_moskowitz", "still"):
        sea = equivalent_sea(case.seas)
    if speeds and speed and case.parked is None:
        speed = min(speeds, key=lambda other: abs(other - case.wind_speed))
    keys = "kind", "significant_height", "peak_period", "gamma", "heading", "spreading"
    plain = SeaState(**{key: getattr(sea, key) for key in (*keys, "spreading_range")})
    return replace(case, wind_speed=speed, sea=plain, more_seas=(), water_level=0.0)


def with_handover(
    document: Document, handover: Handover | None, folder: Path, *, with_inputs: bool = False
) -> Document:
    """Return the document with the study file of load cases for OpenFAST, and notes on it.

    `with_inputs`, that study names the copies of the input files in the `folder`.
    """
    if handover is None:
        return document

    def write(target: Path) -> None:
        if not with_inputs:
            write_file(target, handover.text(folder))
            return
        copy = InputCopies(document.provenance.completed()).place(handover.study.path)
        study = replace(handover.study, path=target.parent / copy)
        write_file(target, replace(handover, study=study).text(target.parent))

    path = folder / FILE
    notes = list(_notes(handover))
    command = (
        f'{with_count(len(handover.cases), "load case")} for OpenFAST: fowtio openfast "{path}"'
    )
    data = {
        "study": path,
        "hours": {case.name: case.hours for case in handover.cases},
        "governs": dict(handover.governs),
        "del_errors": dict(handover.errors),
        "changed": handover.changed,
        "unsettled": handover.unsettled,
    }
    options = "".join(f' --case "{name}"' for name in handover.unsettled)
    closing = [Verbatim(f'For the open criteria: fowtio openfast "{path}"{options}')]
    return replace(
        document,
        alerts=[
            *document.alerts,
            *(Alert(severity=INFO, code="handover", message=x) for x in notes),
        ],
        details=[*document.details, Bullets("Hand-over", notes), Verbatim(command)],
        closing=[*document.closing, *(closing if options else [])],
        attachments={**document.attachments, FILE: write},
        data={**document.data, "handover": data},
    )


def _notes(handover: Handover) -> Iterator[str]:
    """Yield a note on each way in which the study for OpenFAST falls short of the lifetime."""
    for text in handover.obstacles:
        yield f"{FILE}: {text}"
    if handover.changed:
        yield (
            f"{FILE}: {with_count(len(handover.changed), 'load case')} had to be changed for"
            " OpenFAST, to one JONSWAP sea, a power-law current, the deck's water level or the"
            " wind speed of a linearisation. The weights allow for this, but the extremes change."
        )
    for case, reason in handover.failed:
        yield f"{FILE} lacks the load case {case.name!r}, which fails when it is changed: {reason}"
    errors = {name: abs(error) for name, error in handover.errors.items() if name not in _BLADES}
    worst = max(errors, key=errors.__getitem__, default="")
    if errors and errors[worst] > TOLERANCE:
        yield (
            f"The load cases of {FILE} miss the lifetime DEL of {worst} by"
            f" {100 * errors[worst]:.1f} %. Correct the DELs of OpenFAST by del_errors in JSON."
        )
