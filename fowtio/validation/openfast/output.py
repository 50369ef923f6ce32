"""What `fowtio openfast` reports: changes to the deck, native libraries, and the comparison."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import NamedTuple

from fowtio.alerts import WARNING, Alert, show_alerts
from fowtio.deck.deck import Deck, read_deck
from fowtio.formats.openfast.native import NativeLibrary
from fowtio.report.document import Section, bullet_list, paragraph, write_document
from fowtio.report.serialise import plain
from fowtio.report.table import Table, table_of
from fowtio.report.terminal import show_list, show_rows
from fowtio.study.case import Study
from fowtio.validation.openfast.changes import Change, compare_decks
from fowtio.validation.openfast.input_files import MAIN, Run
from fowtio.validation.openfast.missing import missing_files
from fowtio.validation.openfast.runs import record, reference_table
from fowtio.validation.output import show_validation, validation_json
from fowtio.validation.report import write_validation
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

    changes: dict[str, Sequence[Change]]
    libraries: tuple[NativeLibrary, ...]
    alerts: tuple[Alert, ...]


class Outcome(NamedTuple):
    """JSON document and terminal output of the command, and whether its checks were met."""

    document: dict
    show: Callable[[], None]
    passed: bool = True


def summarise(case: Study, runs: Sequence[Run], folder: Path) -> InputSummary:
    """Compare the input files that `write_runs` wrote into a folder with the deck of a study."""
    base = runs[0].deck
    own = {run.name: compare_decks(base, folder / run.name / MAIN) for run in runs}
    common = [c for c in own[runs[0].name] if all(c in found for found in own.values())]
    changes = {_CONVERSION: compare_decks(case.deck, base), "all runs": common}
    changes |= {name: [c for c in found if c not in common] for name, found in own.items()}
    return InputSummary(
        changes={scope: found for scope, found in changes.items() if found},
        libraries=tuple(dict.fromkeys(library for run in runs for library in run.libraries)),
        alerts=tuple(dict.fromkeys(_alerts(read_deck(case.deck), runs))),
    )


def _alerts(deck: Deck, runs: Sequence[Run]) -> Iterator[Alert]:
    for missing in missing_files(deck):
        if missing.name != "StC_CMODE" or not all(run.libraries for run in runs):
            text = f"The deck lacks {missing.file} ({missing.name})."
            yield Alert(severity=WARNING, code="missing_file", message=text, remedy=missing.effect)
    if deck.aerodynamics and not any(r.state.wind_speed or r.keeps_turbine for r in runs):
        text = "The deck has aerodynamics, but the runs have no wind."
        remedy = "Give a wind speed in a study file; fowtio init FOLDER --deck DECK writes one."
        if deck.blades is None:
            remedy = "The deck lacks the files of AeroDyn 15; OpenFAST 5 has no AeroDyn 14."
        yield Alert(severity=WARNING, code="no_wind", message=text, remedy=remedy)


def show_summary(summary: InputSummary) -> None:
    """Print the changes, one line per file, then the libraries and the alerts."""
    for scope, changes in summary.changes.items():
        print()
        show_rows(f"Changes to the deck: {scope}", list(_by_file(changes)))
    show_list("Native libraries that OpenFAST will load", _libraries(summary))
    show_alerts(summary.alerts)
    print(end="", flush=True)


def summary_json(summary: InputSummary, outcome: Outcome) -> dict:
    """Return the JSON document of an outcome with the changes, the libraries and all alerts."""
    changes = summary.changes.items()
    return outcome.document | {
        "deck_changes": [{"scope": scope, **asdict(c)} for scope, found in changes for c in found],
        "native_libraries": plain(summary.libraries),
        "alerts": [*plain(summary.alerts), *outcome.document.get("alerts", ())],
    }


def _section(summary: InputSummary) -> Section:
    """Return the section of the report; inputs that only one version has are folded away."""
    changed, others = [], []
    for scope, changes in summary.changes.items():
        both = [c for c in changes if None not in (c.old, c.new)]
        changed.append(_table(f"Changed values: {scope}", both))
        rest = [c for c in changes if c not in both]
        others.append(_table(f"Added and removed inputs: {scope}", rest))
    libraries = paragraph("Native libraries:") + bullet_list(_libraries(summary))
    return Section(
        title="Changes to the deck",
        content=(paragraph(_METHOD), libraries, *(table for table in changed if table.rows)),
        fold=tuple(table for table in others if table.rows),
    )


def report_comparison(case: Study, summary: InputSummary, folder: Path, figures: bool) -> Outcome:
    """Compare the records with the model and write validation.html with the changes."""
    compared, table = (validate_study(case), reference_table(case, case.path.parent))
    files = write_validation(
        compared, folder, figures=figures, appendix=[_section(summary)], alerts=summary.alerts
    )

    def show() -> None:
        show_validation(compared, files)
        print(f"\nTo keep the records as references of {case.path.name}:\n{table}")

    return Outcome(
        validation_json(compared, files) | {"reference_table": table}, show, compared.passed
    )


def report_input(
    case: Study, runs: Sequence[Run], summary: InputSummary, folder: Path, lead: str
) -> Outcome:
    """Write openfast.html for runs that are not compared with the model; `lead` says why."""
    files = write_document(
        folder,
        name="openfast",
        kind="OpenFAST input",
        title=case.title or case.path.stem,
        origin=f"OpenFAST deck {case.deck.name}",
        commission=case.commission,
        lead=lead,
        alerts=summary.alerts,
        sections=lambda pictures: [_section(summary)],
        figures=False,
    )
    mains = [folder / run.name / MAIN for run in runs]
    records = [record(folder, run) for run in runs if record(folder, run).exists()]
    entries = {"status": lead, "input": mains, "records": records, "files": files}
    entries["references"] = reference_table(case, case.path.parent)
    return Outcome(plain(entries), lambda: print("", lead, *mains, *records, *files, sep="\n"))


def _libraries(summary: InputSummary) -> list[str]:
    return [str(library) for library in summary.libraries] or ["none"]


def _by_file(changes: Sequence[Change]) -> Iterator[tuple[str, str]]:
    """Yield the kind of change and the text for each file, changed values first."""
    for kind, text in {
        "changed": lambda c: None not in (c.old, c.new) and f"{c.name} {c.old} → {c.new}",
        "removed": lambda c: c.new is None and f"{c.name} {c.old}",
        "added": lambda c: c.old is None and f"{c.name} {c.new}",
    }.items():
        for file in dict.fromkeys(c.file for c in changes):
            if texts := [text(c) for c in changes if c.file == file and text(c)]:
                yield kind, f"{file}: {'; '.join(texts)}"


def _table(title: str, changes: Sequence[Change]) -> Table:
    cells = {"File": lambda c: c.file, "Input": lambda c: c.name}
    cells |= {"Before": lambda c: c.old, "After": lambda c: c.new}
    return table_of("deck_changes", title, changes, cells)
