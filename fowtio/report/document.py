"""A folder of results: report, workbook, figures and other files appear together or not at all."""

from __future__ import annotations

import base64
import datetime
import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from html import escape, unescape
from pathlib import Path
from typing import TYPE_CHECKING, Any

from fowtio import __version__
from fowtio.alerts import Alert, Verdict, alerts_html
from fowtio.atomic import atomic_folder, inside, write_file
from fowtio.errors import OutputError
from fowtio.progress import log
from fowtio.report.provenance import input_table, sha256, versions
from fowtio.report.table import Table
from fowtio.report.terminal import EXPLORER
from fowtio.resources import template_folder
from fowtio.study.case import IMAGES, Commission

if TYPE_CHECKING:
    from fowtio.report.style import Drawing, Picture
    from fowtio.report.workbook import Numbers

Pictures = Mapping[str, "Picture"]
_DATA = {".xlsx": "workbook", ".nc": "netCDF", ".csv": "CSV"}


@dataclass(frozen=True, kw_only=True)
class Card:
    """A key number of the summary.

    Attributes
    ----------
    label : str
        What the number is.
    value : str
        The number with its unit.
    note : str
        Line below the number.
    """

    label: str
    value: str
    note: str = ""


@dataclass(frozen=True, kw_only=True)
class Section:
    """A section of a report; one without content is left out.

    Attributes
    ----------
    title : str
        Heading.
    content : tuple of Table, Picture or str
        What the section shows; texts are HTML.
    fold : tuple of Table
        Tables that the reader can unfold.
    """

    title: str
    content: tuple[Table | Picture | str, ...]
    fold: tuple[Table, ...] = ()


def write_document(
    folder: str | Path,
    *,
    name: str,
    kind: str,
    title: str,
    origin: str,
    commission: Commission | None = None,
    lead: str = "",
    verdicts: Sequence[Verdict] = (),
    alerts: Sequence[Alert] = (),
    cards: Sequence[Card] = (),
    summary: Sequence[Table] = (),
    sections: Callable[[Pictures], Sequence[Section]] | None = None,
    drawings: Callable[[], Sequence[Drawing]] | None = None,
    sheets: Sequence[tuple[str, Sequence[Table] | Numbers]] = (),
    workbook: str = "",
    files: Mapping[str, Callable[[Path], Any]] | None = None,
    inputs: Sequence[Path] = (),
    command: str = "",
    figures: bool = True,
) -> list[Path]:
    """Write the results of an analysis into a folder.

    The files of the earlier run of this kind are removed, all other files of the folder stay. When
    anything fails, the folder stays as it was.

    Parameters
    ----------
    folder : str or Path
        Folder to write, new or existing.
    name : str
        The report is `name`.html, the workbook `name`.xlsx.
    kind, title, origin : str
        Heading of the report: kind of analysis, title, study it comes from.
    commission : Commission
        Client, project, revision, author and logo.
    lead : str
        What was analysed, in a sentence or two.
    verdicts : sequence of Verdict
        Judgements below it.
    alerts : sequence of Alert
        Below the verdicts.
    cards : sequence of Card
        Key numbers of the summary.
    summary : sequence of Table
        Tables below the key numbers.
    sections : callable
        Returns the sections of the report, given the pictures by name. Without it there is no
        report.
    drawings : callable
        Returns the figures, written as PNG and SVG into `figures/`.
    sheets : sequence of (str, tables or Numbers)
        Sheets of the workbook; without any no workbook is written.
    workbook : str
        File name of the workbook without suffix, by default `name`.
    files : mapping of str to callable
        Further files: a function for every name that writes the file at the path given.
    inputs : sequence of Path
        Input files, the study file first; the report lists them with their SHA-256.
    command : str
        Command line that repeats the analysis.
    figures : bool
        Whether figures are drawn.

    Returns
    -------
    list of Path
        Files written.
    """
    folder, report = Path(folder), f"{name}.html"
    with atomic_folder(folder, lambda: _earlier_files(folder / report)) as temporary:
        if sheets or files:
            log.info("writing tables")
        for file, write in (files or {}).items():
            write(inside(temporary, file))
        if sheets:
            from fowtio.report.workbook import write_workbook

            write_workbook(temporary / f"{workbook or name}.xlsx", sheets, title)
        pictures = _draw(drawings, temporary / "figures") if figures and drawings else {}
        if sections is not None:
            log.info("writing the report")
            written = [p.relative_to(temporary) for p in temporary.rglob("*") if p.is_file()]
            page = _render(
                kind=kind,
                title=title,
                origin=origin,
                details=_details(commission or Commission()),
                logo=_logo(commission),
                lead=lead,
                verdicts=verdicts,
                downloads=[f for f in map(str, written) if Path(f).suffix in _DATA],
                explorer=EXPLORER if Path(EXPLORER) in written else "",
                alerts=alerts_html(alerts),
                cards=cards,
                summary=summary,
                sections=[*sections(pictures), _provenance(inputs, command)],
                files="|".join(f"{sha256(temporary / p)} {p.as_posix()}" for p in sorted(written)),
            )
            write_file(temporary / report, page)
        written = sorted(p.relative_to(temporary) for p in temporary.rglob("*") if p.is_file())
    return [folder / p for p in written]


def paragraph(text: str) -> str:
    """Return a text as an HTML paragraph.

    Parameters
    ----------
    text : str
        Plain text.

    Returns
    -------
    str
        HTML.
    """
    return f"<p>{escape(text)}</p>"


def bullet_list(items: Sequence[str]) -> str:
    """Return sentences as an HTML list.

    Parameters
    ----------
    items : sequence of str
        Plain text.

    Returns
    -------
    str
        HTML, empty without items.
    """
    return "<ul>" + "".join(f"<li>{escape(i)}</li>" for i in items) + "</ul>" if items else ""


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


def _render(*, sections: Sequence[Section], **content: Any) -> str:
    """Return the report as HTML."""
    import jinja2

    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(template_folder("report")),
        autoescape=True,
        undefined=jinja2.StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    return environment.get_template("report.html.j2").render(
        version=__version__,
        date=datetime.date.today().isoformat(),
        kinds=_DATA,
        sections=[s for s in sections if s.content],
        **content,
    )


def _details(commission: Commission) -> list[tuple[str, str]]:
    """Return the lines of the heading that the study gives."""
    names = ("client", "project", "revision", "author")
    return [(n.capitalize(), getattr(commission, n)) for n in names if getattr(commission, n)]


def _logo(commission: Commission | None) -> str:
    """Return the logo as an address that holds the image itself."""
    if commission is None or commission.logo is None:
        return ""
    kind = IMAGES[commission.logo.suffix.lower()]
    image = base64.b64encode(commission.logo.read_bytes()).decode("ascii")
    return f"data:image/{kind};base64,{image}"


def _provenance(inputs: Sequence[Path], command: str) -> Section:
    words = (
        f"<p>To repeat this analysis, in the folder of the study:</p><pre>{escape(command)}</pre>"
        if command
        else ""
    )
    return Section(
        title="Appendix: versions and input files" if inputs else "Appendix: versions",
        content=(words, versions(), *([input_table(inputs)] if inputs else [])),
    )


def _draw(drawings: Callable[[], Sequence[Drawing]], folder: Path) -> dict[str, Picture]:
    """Draw all figures into a folder and return them by name."""
    import matplotlib as mpl

    from fowtio.report.plot import RC
    from fowtio.report.style import save

    pictures = {}
    with mpl.rc_context(RC):
        for drawing in drawings():
            log.info(f"drawing {drawing.title}")
            name, k = drawing.name, 2
            while name in pictures:
                name, k = f"{drawing.name}_{k}", k + 1
            pictures[name] = save(replace(drawing, name=name), folder)
    return pictures
