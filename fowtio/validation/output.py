"""The keys of the JSON object of `validate`."""

from __future__ import annotations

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


def validation_data(study: StudyValidation) -> dict:
    """Return all comparisons; `channels` are those of the first reference."""
    references = [_reference(c) for c in study.comparisons]
    choices = {"drag_models": study.drag_models, "tower_loads": study.tower_loads}
    return {
        "units": {"errors": "fraction", "segment": "s"},
        "meaning": MEANING,
        "channels": references[0]["channels"] if references else {},
        "passed": study.passed,
        "references": references,
        "decays": {d.channel: d for d in study.decays},
        **(choices if study.choice_tables else {}),
    }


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
