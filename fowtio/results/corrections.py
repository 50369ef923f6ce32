"""The words with which tables name the load cases that nonlinear records have corrected."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping

from fowtio.alerts import first_few
from fowtio.results.case_values import CaseValues
from fowtio_model.catalogue import is_horizontal_motion
from fowtio_model.mooring.channels import is_tension


def corrected_subject(channels: Collection[str]) -> str:
    """Return a short name for corrected channels."""
    others = {name for name in channels if not is_tension([name])}
    if not others:
        return "the tensions"
    is_offset = all(map(is_horizontal_motion, others))
    return "the tensions and horizontal motions" if is_offset else "the motions and loads"


def correction_sentence(corrected: Mapping[str, Collection[str]]) -> str:
    """Return a sentence on the corrected channels of load cases by name; empty without any."""
    by_subject: dict[str, list[str]] = defaultdict(list)
    for case, channels in corrected.items():
        if channels:
            by_subject[corrected_subject(channels)].append(repr(case))
    parts = [f"{subject} in {first_few(cases)}" for subject, cases in by_subject.items()]
    return f"Nonlinear records correct {', and '.join(parts)}." if parts else ""


def with_corrections(note: str, results: Iterable[CaseValues]) -> str:
    """Return the note of a table of statistics, followed by its `correction_sentence`."""
    corrected = {item.name: item.correction.channels for item in results if item.correction}
    return f"{note} {correction_sentence(corrected)}".strip()
