"""What `fowtio openfast` reports: changes to the deck, native libraries, and the comparison."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from fowtio.alerts import WARNING, Alert, first_few
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.openfast.native import NativeLibrary
from fowtio.formats.series.read import read_timeseries
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.changes import DeckChange, compare_decks
from fowtio.openfast.input_files import MAIN, WIND, Run
from fowtio.openfast.missing import missing_files
from fowtio.openfast.runs import (
    Plan,
    record,
    reference_table,
    run_all,
    why_not_compared,
    write_runs,
)
from fowtio.progress import log
from fowtio.report.document import Bullets, Cover, Document, Section, Verbatim
from fowtio.report.table import Table, table_of
from fowtio.simulation.report import event_document
from fowtio.study.building.model import read_model
from fowtio.study.study_file import Study
from fowtio.validation.report import reported_early, validation_document
from fowtio.validation.study import validate_study

_CONVERSION = "conversion to OpenFAST 5"
_METHOD = (
    "The lists come from a comparison of the deck with the files that OpenFAST reads. "
    "Output settings and channel lists are not compared."
)


@dataclass(frozen=True, kw_only=True)
class InputSummary:
    """How the input of the runs differs from the deck.

    Attributes
    ----------
    changes : dict
        By scope: the conversion, all runs, or the name of one run.
    """

    changes: dict[str, Sequence[DeckChange]]
    libraries: tuple[NativeLibrary, ...]
    alerts: tuple[Alert, ...]


def summarise(study: Study, runs: Sequence[Run], folder: Path) -> InputSummary:
    """Compare the input files that `write_runs` wrote into a folder with the deck of a study."""
    deck = study.require_deck("running OpenFAST")
    mains = {run.name: folder / run.name / MAIN for run in runs}
    return InputSummary(
        changes=deck_changes(deck, runs[0].deck or deck, mains),
        libraries=tuple(dict.fromkeys(library for run in runs for library in run.libraries)),
        alerts=tuple(dict.fromkeys(_alerts(read_deck(deck), runs))),
    )


def deck_changes(deck: Path, base: Path, mains: dict[str, Path]) -> dict[str, Sequence[DeckChange]]:
    """Return the changed inputs by scope: the conversion, all runs, or the name of a single run.

    The arguments are main files: of the original deck, of its conversion to OpenFAST 5 (`base`),
    and of each run by name (`mains`).
    """
    run_changes = {name: compare_decks(base, main) for name, main in mains.items()}
    first_run = next(iter(run_changes.values()))
    common = [c for c in first_run if all(c in edits for edits in run_changes.values())]
    changes = {_CONVERSION: compare_decks(deck, base), "all runs": common}
    changes |= {name: [c for c in edits if c not in common] for name, edits in run_changes.items()}
    return {scope: edits for scope, edits in changes.items() if edits}


def _alerts(deck: Deck, runs: Sequence[Run]) -> Iterator[Alert]:
    """Warn of files that the deck lacks, and of aerodynamics that no run uses."""
    for missing in missing_files(deck):
        # StC_CMODE marks a missing controller library that commands the structural control. This
        # needs no warning if every run loads another library in its place.
        if missing.name != "StC_CMODE" or not all(run.libraries for run in runs):
            text = f"The deck lacks {missing.file} ({missing.name})."
            yield Alert(severity=WARNING, code="missing_file", message=text, remedy=missing.effect)
    if deck.aerodynamics and not any(r.case.wind_speed or r.keeps_turbine for r in runs):
        text = "The runs lack wind loads, although the deck has aerodynamics."
        remedy = "Give a wind speed in a study file; fowtio init FOLDER --deck DECK writes one."
        if deck.blades is None:
            remedy = "The deck lacks the files of AeroDyn 15; OpenFAST 5 has no AeroDyn 14."
        yield Alert(severity=WARNING, code="no_wind", message=text, remedy=remedy)


def run_openfast(
    study: Study,
    folder: Path,
    plan: Plan,
    program: Path | None,
    *,
    jobs: int,
    announce: Callable[[Document], None] | None,
    write: Callable[[Document], Document],
) -> Document:
    """Write the input files, run them if there is a program, and compare the records.

    `announce` receives the native libraries that OpenFAST will load, before it starts. Without it,
    they are logged as warnings. `write` receives a failing report before its causes are sought.
    """
    study, runs = write_runs(study, folder, plan)
    summary = summarise(study, runs, folder)
    if announce is not None:
        libraries = Bullets("Native libraries that OpenFAST will load", _libraries(summary))
        announce(Document(alerts=summary.alerts if program else (), summary=[libraries]))
    if program is None:
        lead = "OpenFAST was not run."
        if any(run.intensity for run in runs):
            lead += f" Run TurbSim first in each folder that has {WIND}."
        return with_changes(_input_document(study, runs, folder, lead), summary)

    if announce is None:
        for library in summary.libraries:
            log.warning(f"OpenFAST will load the native library {library}")
    run_all(runs, folder, program, jobs=jobs)
    if plan.event is not None:
        (run,) = runs
        series, mooring = event_record(folder, run), read_model(study).mooring
        document = event_document(plan.event, run.case, series, run.seed, mooring=mooring)
        cover = _cover(study, "Event in OpenFAST", f"{document.title}.")
        return with_changes(replace(document, cover=cover), summary)
    if reason := why_not_compared(runs, plan):
        lead = f"OpenFAST completed all runs of {runs[0].duration:g} s. {reason}"
        return with_changes(_input_document(study, runs, folder, lead), summary)
    return with_changes(_comparison_document(study, write), summary)


def event_record(folder: Path, run: Run) -> TimeSeries:
    """Return the record of a run from the start of its event, which becomes time zero."""
    whole = read_timeseries(record(folder, run))
    first = abs(whole.time - run.transient).argmin()
    return replace(whole, time=whole.time[first:] - whole.time[first], data=whole.data[first:])


def with_changes(document: Document, summary: InputSummary) -> Document:
    """Return a document with the changes to the deck in its report and its data."""
    changes = [{"scope": s, **asdict(c)} for s, edits in summary.changes.items() for c in edits]
    return replace(
        document,
        alerts=[*summary.alerts, *document.alerts],
        sections=[*document.sections, _section(summary)],
        data={**document.data, "deck_changes": changes, "native_libraries": summary.libraries},
    )


def _section(summary: InputSummary) -> Section:
    """Return the section of the report; inputs that only one version has are folded away."""
    changed, added_or_removed = [], []
    for scope, changes in summary.changes.items():
        in_both_decks = [c for c in changes if None not in (c.old, c.new)]
        changed.append(_table(f"Changed values: {scope}", in_both_decks))
        in_one_deck = [c for c in changes if c not in in_both_decks]
        added_or_removed.append(_table(f"Added and removed inputs: {scope}", in_one_deck))
    libraries = Bullets("Native libraries", _libraries(summary))
    return Section(
        "Changes to the deck",
        (_METHOD, libraries, *(table for table in changed if table.rows)),
        fold=tuple(table for table in added_or_removed if table.rows),
    )


def _comparison_document(study: Study, write: Callable[[Document], Document]) -> Document:
    """Validate a study against the new records, and append the table that names them."""
    document = validation_document(reported_early(validate_study(study, causes=False), write))
    table = reference_table(study, study.path.parent)
    return replace(
        document,
        closing=[Verbatim(f"To keep the records as references of {study.path.name}:\n{table}")],
        data={**document.data, "reference_table": table},
    )


def _input_document(study: Study, runs: Sequence[Run], folder: Path, lead: str) -> Document:
    """Return a report of the files of runs that are not compared; `lead` gives the reason."""
    mains = [folder / run.name / MAIN for run in runs]
    records = [record(folder, run) for run in runs if record(folder, run).exists()]
    references = reference_table(study, study.path.parent)
    return Document(
        name="openfast",
        title=study.title or study.path.stem,
        cover=_cover(study, "OpenFAST input", lead),
        summary=[lead, Verbatim(first_few(map(str, [*mains, *records])))],
        data={"status": lead, "input": mains, "records": records, "references": references},
    )


def _cover(study: Study, kind: str, lead: str) -> Cover:
    origin = f"OpenFAST deck {study.require_deck('running OpenFAST').name}"
    return Cover(kind=kind, origin=origin, commission=study.commission, lead=lead)


def _libraries(summary: InputSummary) -> list[str]:
    return [str(library) for library in summary.libraries] or ["none"]


def _table(title: str, changes: Sequence[DeckChange]) -> Table:
    cells: dict[str, list] = {
        "File": [change.file for change in changes],
        "Input": [change.name for change in changes],
        "Before": [change.old for change in changes],
        "After": [change.new for change in changes],
    }
    return table_of("deck_changes", title, cells)
