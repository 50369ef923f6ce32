"""The keys of the JSON object of `validate`."""

from __future__ import annotations

from fowtio.validation.results import SpectralValidation, Validation
from fowtio.validation.study import StudyValidation

MEANING = {
    "prediction": "the result of fowtio run; nothing is taken from the reference",
    "replay": (
        "the model with the inputs that replay_takes_from_reference lists; std_error, mean_error"
        " and the other statistics directly under a channel are those of the replay"
    ),
    "in_each_record": "the replay of each file",
    "from_state": "the name of prediction in version 0.3",
    "in_records": "the name of replay in version 0.3",
    "interval_in_records": (
        "95 % interval of std_error, for what follows neither waves nor wind of the records"
    ),
    "interval": "95 % interval of prediction.std_error that the length of the records allows",
}


def validation_data(study: StudyValidation) -> dict:
    """Return all comparisons; `channels` are those of the first reference."""
    references = [_reference(c) for c in study.comparisons]
    choices = {"drag_models": study.drag_models, "tower_loads": study.tower_loads}
    return {
        "units": {"errors": "fraction", "segment": "s", "prediction_duration": "s"},
        "meaning": MEANING,
        "channels": references[0]["channels"] if references else {},
        "passed": study.passed,
        "references": references,
        "decays": {d.channel: d for d in study.decays},
        **(choices if study.choice_tables else {}),
    }


def _reference(comparison: Validation) -> dict:
    spectral = comparison if isinstance(comparison, SpectralValidation) else None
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
        "prediction_duration": comparison.prediction_duration,
        "replay_takes_from_reference": spectral.replay.from_reference if spectral else (),
        "averages": spectral and spectral.estimate.averages,
        "segment": spectral and spectral.estimate.segment,
        "wave_std_error": spectral and spectral.wave_error,
        "hub_wind_std_error": spectral and spectral.wind_error,
        "rotor_wind_std_error": spectral and spectral.rotor_wind_error,
        "rotor_wind_found_from": spectral and spectral.replay.rotor_wind_source,
        "lacking": {t.dof: t for t in spectral.unmodelled} if spectral else {},
    }
