"""A document as a folder of report, workbook, figures and attachments."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

from fowtio.alerts import ERROR
from fowtio.atomic import path_inside, write_file
from fowtio.errors import OutputError
from fowtio.parallel import run_here
from fowtio.progress import log
from fowtio.report.document import Document
from fowtio.report.file_list import files_below, files_of_others, results_folder
from fowtio.report.html import html_pieces, to_html
from fowtio.report.plot import draw_all
from fowtio.report.provenance import Provenance
from fowtio.report.table import Table, columns
from fowtio.report.used_inputs import USED_INPUTS, InputCopies, bare_study
from fowtio.report.workbook import Numbers, write_workbook
from fowtio.resources import installed_program

BROWSERS = (
    *("chromium", "chromium-browser", "google-chrome", "chrome", "microsoft-edge", "msedge"),
    # On macOS and Windows, browsers are not on the search path.
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "/Applications/Microsoft Edge.app/Contents/MacOS/Microsoft Edge",
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
    "C:/Program Files/Google/Chrome/Application/chrome.exe",
    "C:/Program Files (x86)/Microsoft/Edge/Application/msedge.exe",
)
_PRINT_TIME = 300  # s; only ends a browser that hangs


def write_document(
    document: Document,
    folder: str | Path | None,
    *,
    figures: bool = True,
    images: bool = False,
    pdf: bool = False,
    with_inputs: bool = False,
    run: Callable[..., list] = run_here,
) -> Document:
    """Write a document and return it with its `files`. Nothing is written without a folder.

    The files of an earlier document of the same name are removed; other files stay. If anything
    fails, the folder remains unchanged. `figures` are drawn into the report. With `images`, or if
    there is no report, they are also written as PNG and SVG files. With `pdf`, the report is also
    printed; if that fails, all other files are written and the reason is the document's `error`.
    The folder gets the values of the study, or `with_inputs` all input files as they were read.
    The figures are drawn with the parallel map `run`.
    """
    if folder is None:
        return document
    report = Path(folder) / f"{document.name}.html"
    workbook = f"{document.workbook or document.name}.xlsx"
    with results_folder(Path(folder), document.name, document.provenance, workbook) as temporary:
        pictures = {}
        if figures or images:
            as_files = images or document.cover is None
            pictures = draw_all(
                document.drawings(), temporary / "figures" if as_files else None, run
            )

        # The figures may have read further files.
        provenance = replace(document.provenance.completed(), with_inputs=with_inputs)
        document = replace(document, provenance=provenance)
        if not with_inputs:
            _write_study(provenance, temporary, report)
        elif problems := InputCopies(provenance).write(temporary):
            remedy = f"All other files are written; put the right files into {report.parent}."
            document = replace(document, error=OutputError(" ".join([*problems, remedy])))

        for name, write in document.attachments.items():
            log.info(f"writing {name}")
            write(path_inside(temporary, name))
        if document.sheets:
            log.info("writing the workbook")
            _write_sheets(document, temporary / workbook)

        if document.cover is not None:
            log.info("writing the report")
            if pdf:
                try:
                    _print_pdf(
                        to_html(document, pictures, files=()), temporary / f"{report.stem}.pdf"
                    )
                except OutputError as error:
                    remedy = f"All other files are written; print {report} from a browser."
                    document = replace(document, error=OutputError(f"{error}. {remedy}"))
            page = html_pieces(document, pictures, files_below(temporary))
            write_file(temporary / report.name, page)
        written_files = [report.parent / name for name in files_below(temporary)]
    return replace(document, files=[*written_files, *document.files])


def _write_study(provenance: Provenance, temporary: Path, report: Path) -> None:
    """Write the values of the study, if the first input is one, into the new files of a report."""
    study = next(iter(provenance.files), None)
    if study is None or study.content is None:
        return
    text = bare_study(study.path, study.content, provenance).encode()
    name = Path(USED_INPUTS, study.path.name)
    present = report.parent / name
    if present.resolve() == study.path.resolve():  # the run reads the copy of an earlier one
        return
    # Another report in the folder may have been made from an earlier state of the study.
    is_shared = name.as_posix() in files_of_others(report.parent, report.stem)
    if is_shared and present.read_bytes() != text:
        name = name.with_stem(f"{name.stem}_{report.stem}")
    write_file(path_inside(temporary, name), text)


def _print_pdf(page: str, target: Path) -> None:
    """Print an HTML page with an installed browser; raise OutputError if that is not possible."""
    browser = next(filter(None, map(installed_program, BROWSERS)), None)
    if browser is None:
        raise OutputError("--pdf needs Chromium, Chrome or Edge, but none of them was found")
    log.info("printing the PDF")
    # A browser that is installed as a snap has its own /tmp, so it works beside the target.
    with TemporaryDirectory(dir=target.parent.absolute(), ignore_cleanup_errors=True) as folder:
        source = write_file(Path(folder, "page.html"), page)
        printed = source.with_suffix(".pdf")
        command = [
            str(browser),
            "--headless",
            "--no-pdf-header-footer",
            f"--print-to-pdf={printed}",
        ]
        command += [f"--user-data-dir={folder}/profile", "--disable-background-networking"]
        if os.name == "posix" and os.geteuid() == 0:
            command.append("--no-sandbox")  # the browser refuses its sandbox to root
        try:
            subprocess.run(
                [*command, source.as_uri()], capture_output=True, check=True, timeout=_PRINT_TIME
            )
            write_file(target, printed.read_bytes())
        except (OSError, subprocess.SubprocessError) as error:
            raise OutputError(f"{browser} did not print the PDF") from error


def _write_sheets(document: Document, path: Path) -> None:
    def relative(table: Table) -> Table:
        shorten = document.provenance.without_folders
        rows = (tuple(shorten(x) if isinstance(x, str) else x for x in row) for row in table.rows)
        return replace(table, rows=tuple(rows), note=shorten(table.note))

    # The first sheet says why results are missing.
    reasons = tuple((alert.message,) for alert in document.alerts if alert.severity == ERROR)
    errors = Table(name="errors", title="Errors", columns=columns("Error"), rows=reasons)
    sheets: list[tuple[str, Sequence[Table] | Numbers]] = []
    for name, content in document.sheets:
        if isinstance(content, Numbers):
            sheets.append((name, content))
        else:
            tables = [*content, errors] if reasons and not sheets else content
            sheets.append((name, list(map(relative, filter(None, tables)))))
    sheets.append(("Provenance", _provenance_tables(document.provenance)))
    write_workbook(path, [(name, content) for name, content in sheets if content], document.title)


def _provenance_tables(provenance: Provenance) -> list[Table]:
    commands = []
    if provenance.command:
        commands.append((f"In {provenance.place_of_command}", provenance.command_line()))
    if provenance.command and provenance.with_inputs:
        commands.append(("In this folder", InputCopies(provenance).command_line))
    headings = columns("Where | Command")
    repeat = Table(name="command", title="To repeat", columns=headings, rows=tuple(commands))
    tables = (
        repeat if commands else None,
        provenance.change_table(),
        provenance.version_table(),
        provenance.settings_table(),
        provenance.file_table(),
    )
    return [table for table in tables if table is not None]
