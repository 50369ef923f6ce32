"""What `fowtio check FILE` prints of a single file."""

from __future__ import annotations

from fowtio.formats.format import Inspection
from fowtio.report.serialise import document
from fowtio.report.terminal import show_list, show_rows


def inspection_json(inspection: Inspection) -> dict:
    """Return the summary of a file as JSON data, with a key for every label."""
    labels = [label for label, _ in inspection.rows]
    values = {
        label: [text for other, text in inspection.rows if other == label] for label in labels
    }
    return document(
        {label: texts[0] if len(texts) == 1 else texts for label, texts in values.items()},
        file=inspection.path,
        format=inspection.format,
        problems=inspection.problems,
    )


def show_inspection(inspection: Inspection) -> None:
    """Print the summary of a file and its problems."""
    show_rows(str(inspection.path), [("format", inspection.format), *inspection.rows])
    count = len(inspection.problems)
    title = f"{count} problem{'s' if count > 1 else ''}" if count else "no problems"
    show_list(title, inspection.problems)
