"""What the command `validate` prints: tables, or one JSON document."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from fowtio.alerts import show_alerts
from fowtio.report.serialise import document
from fowtio.report.terminal import show_files, show_table, show_text
from fowtio.validation import tables
from fowtio.validation.results import Validation
from fowtio.validation.study import StudyValidation

MEANING = {
    "in_records": (
        "the model in the waves and rotor wind of the records; std_error, mean_error, "
        "equivalent_error and so on beside it are the same figures"
    ),
    "in_each_record": "the same for each of the files by itself",
    "from_state": (
        "the model from the state alone, as fowtio run has it; nothing taken from the records"
    ),
    "interval_in_records": (
        "95 % interval of std_error, for what follows neither waves nor wind of the records"
    ),
    "interval": "95 % interval of from_state.std_error that the length of the records allows",
}


def show_validation(study: StudyValidation, files: Sequence[Path]) -> None:
    """Print the figures of all comparisons and decay tests, and the remarks."""
    show_alerts(study.alerts)
    for comparison in study.comparisons:
        for table in (*tables.channel_tables(comparison), tables.unmodelled(comparison)):
            show_table(table)
        show_text(tables.mapping(comparison).note)
    show_table(tables.decay_table(study.decays))
    show_table(tables.findings(study.comparisons, study.decays))
    for table in study.choice_tables:
        show_table(table)
    show_files(files)


def validation_json(study: StudyValidation, files: Sequence[Path]) -> dict:
    """Return all comparisons as JSON data; `channels` are those of the first reference."""
    references = [_reference(c) for c in study.comparisons]
    choices = {"drag_models": study.drag_models, "tower_loads": study.tower_loads}
    return document(
        {},
        units={"errors": "fraction", "segment": "s"},
        meaning=MEANING,
        channels=references[0]["channels"] if references else {},
        passed=study.passed,
        alerts=study.alerts,
        references=references,
        decays={d.channel: d for d in study.decays},
        files=files,
        **(choices if study.choice_tables else {}),
    )


def _reference(comparison: Validation) -> dict:
    estimate = comparison.estimate
    return {
        "state": comparison.state,
        "kind": comparison.kind,
        "passed": comparison.passed,
        "tolerance": comparison.tolerance,
        "files": comparison.files,
        "channels": {c.name: c for c in comparison.channels},
        "channels_without_counterpart": comparison.unmatched,
        "channels_missing": comparison.missing,
        "findings": comparison.findings,
        "averages": None if estimate is None else estimate.averages,
        "segment": None if estimate is None else estimate.segment,
        "wave_std_error": comparison.wave_error,
        "hub_wind_std_error": comparison.wind_error,
        "rotor_wind_std_error": comparison.rotor_wind_error,
        "rotor_wind_found_from": comparison.replay and comparison.replay.rotor_wind_source,
        "lacking": {t.dof: t for t in comparison.unmodelled},
    }
