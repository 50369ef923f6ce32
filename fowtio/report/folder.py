"""A document as a folder of report, workbook, figures and attachments."""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import replace
from html import unescape
from pathlib import Path

from fowtio.atomic import atomic_folder, inside, write_file
from fowtio.errors import OutputError
from fowtio.progress import log
from fowtio.report.document import Document
from fowtio.report.html import to_html
from fowtio.report.provenance import sha256
from fowtio.report.workbook import Numbers, write_workbook


def write_document(
    document: Document, folder: str | Path | None, *, figures: bool = True, images: bool = False
) -> Document:
    """Write a document and return it with its `files`. Nothing is written without a folder.

    The files of an earlier document of the same name are removed; other files stay. If anything
    fails, the folder remains unchanged. `figures` are drawn into the report. With `images`, or if
    there is no report, they are also written as PNG and SVG files.
    """
    if folder is None:
        return document
    report = Path(folder) / f"{document.name}.html"
    with atomic_folder(folder, lambda: _earlier_files(report)) as temporary:
        for name, write in document.attachments.items():
            log.info(f"writing {name}")
            write(inside(temporary, name))
        if document.sheets:
            log.info("writing the workbook")
            _write_sheets(document, temporary / f"{document.workbook or document.name}.xlsx")
        pictures = {}
        if figures or images:
            from fowtio.report.plot import draw_all  # loads matplotlib

            as_files = images or document.cover is None
            pictures = draw_all(document.drawings, temporary / "figures" if as_files else None)
        if document.cover is not None:
            log.info("writing the report")
            digests = {name: sha256(temporary / name) for name in _contents(temporary)}
            write_file(temporary / report.name, to_html(document, pictures, digests))
        written = [report.parent / name for name in _contents(temporary)]
    return replace(document, files=[*written, *document.files])


def _contents(folder: Path) -> list[str]:
    return [p.relative_to(folder).as_posix() for p in sorted(folder.rglob("*")) if p.is_file()]


def _write_sheets(document: Document, path: Path) -> None:
    sheets = [
        (name, content if isinstance(content, Numbers) else [t for t in content if t is not None])
        for name, content in document.sheets
    ]
    write_workbook(path, [(name, content) for name, content in sheets if content], document.title)


def _earlier_files(report: Path) -> list[Path]:
    """Return a report and the unchanged files that were written with it.

    Its head lists them with their SHA-256. A report that came with a deck cannot list the user's
    own files, because their contents are unknown to its author.
    """
    if not report.is_file():
        return []
    text = report.read_text(encoding="utf-8", errors="replace")
    found = re.search(r'<meta name="files" content="([^"]*)">', text)
    files = [report]
    for entry in unescape(found[1]).split("|") if found else ():
        digest, _, name = entry.partition(" ")
        with suppress(OutputError, OSError):
            file = inside(report.parent, name)
            if file.is_file() and sha256(file) == digest:
                files.append(file)
    return files
