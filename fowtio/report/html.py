"""A document as one HTML page that needs no other file."""

from __future__ import annotations

import base64
import datetime
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from html import escape
from itertools import groupby
from pathlib import Path

from fowtio import __version__
from fowtio.alerts import (
    ATTENTION,
    ERROR,
    FAILED,
    SIGNS,
    WARNING,
    Alert,
    by_cause,
    notes_of,
    plausibility,
    with_count,
)
from fowtio.lazy import jinja2
from fowtio.report.document import (
    EXPLORER,
    Block,
    Bullets,
    Cover,
    Document,
    Figures,
    HeatMap,
    Rows,
    Section,
    Verbatim,
)
from fowtio.report.drawing import Picture
from fowtio.report.provenance import Provenance, versions
from fowtio.report.table import Table, columns, marked, typeset_numbers
from fowtio.report.used_inputs import InputCopies
from fowtio.resources import template_folder
from fowtio.study.study_file import IMAGES, Commission

_DATA = {".xlsx": "workbook", ".nc": "netCDF", ".csv": "CSV", ".mat": "MATLAB"}
_SIGN_OF = {ERROR: SIGNS[FAILED], WARNING: SIGNS[ATTENTION]}
_FOR_ANALYST = "Notes for the analyst (not printed)"
_MAP_COLUMNS = 18  # of a heat map, which fill a printed page; more continue below


def to_html(document: Document, pictures: Mapping[str, Picture], files: Sequence[str]) -> str:
    """Return the `html_pieces` of a report as one text."""
    return "".join(html_pieces(document, pictures, files))


def html_pieces(
    document: Document, pictures: Mapping[str, Picture], files: Sequence[str]
) -> Iterator[str]:
    """Return the report; `files` are the relative paths of the files beside it.

    Figures and tables are numbered. The first page shows verdicts, alerts and tables, and a later
    section has the notes. In a report for a client, the remedies of the alerts move there too.
    """
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(template_folder("report")),
        autoescape=True,
        undefined=jinja2.StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters["typeset"] = typeset_numbers
    cover = document.cover or Cover(kind="", origin="")
    page = _Page(environment, pictures, document.alerts)
    assumptions = _notes(document.alerts)

    causes = by_cause(document.alerts)  # errors and warnings, each with its `related` ones
    remedies = []
    if cover.for_client:  # what to do concerns the analyst
        remedies = [str(alert) for alert in causes if alert.remedy]
        causes = [replace(alert, remedy="") for alert in causes]
    verdicts = [replace(v, reason=typeset_numbers(v.reason)) for v in cover.verdicts]
    opening = "\n".join(page.blocks(cover.opening))
    tables = "\n".join(page.blocks(cover.tables))

    # A client's report ends with the notes; any other has them before the appendix.
    notes = [
        Bullets("Alerts with their remedies", remedies),
        Bullets("Assumptions and limits of the model", assumptions),
        Bullets("Related and similar alerts", [str(r) for a in causes for r in a.related]),
    ]
    if cover.for_client:
        parts = [
            *document.sections,
            _provenance(document.provenance),
            Section(_FOR_ANALYST, notes, printed=False),
        ]
    else:
        main = [_without(assumptions, section) for section in document.sections]
        parts = [*main, Section("Notes", notes), _provenance(document.provenance)]
    # What is not printed comes last, so that the numbers in the PDF have no gaps.
    sections = page.sections(sorted(parts, key=lambda section: not section.printed))
    printed = [section["number"] for section in sections if section["printed"]]
    refers_to_notes = any(bullets.items for bullets in notes) and not cover.for_client

    pieces = environment.get_template("report.html.j2").generate(
        version=__version__,
        date=datetime.date.today().isoformat(),
        title=document.title,
        cover=cover,
        details=_details(cover.commission or Commission()),
        logo=_logo(cover.commission),
        verdicts=verdicts,
        alerts=_serious_html(causes),
        plausibility=plausibility(document.alerts),
        opening=opening,
        tables=tables,
        notes=printed[-2] if refers_to_notes else None,  # the number of that section
        sections=sections,
        downloads={f: _DATA[Path(f).suffix] for f in files if Path(f).suffix in _DATA},
        explorer=EXPLORER if EXPLORER in files else "",
    )
    return map(document.provenance.without_folders, pieces)


def _notes(alerts: Sequence[Alert]) -> list[str]:
    return notes_of(dict.fromkeys(alerts))


def _without(notes: Sequence[str], section: Section) -> Section:
    """Return a section whose lists do not repeat the notes."""
    content = [
        replace(b, items=[i for i in b.items if i not in notes]) if isinstance(b, Bullets) else b
        for b in section.content
    ]
    return replace(section, content=content)


def _section_numbers(cases: Sequence[str]) -> list[str]:
    """Return the numbers of sections, given the load case of each, or an empty text for none.

    Successive load cases get 3.1, 3.2 and so on, so that showing only one of them leaves no gap.
    """
    numbers: list[str] = []
    count = 0
    for of_cases, run in groupby(cases, key=bool):
        length = len(list(run))
        if of_cases and length > 1:
            count += 1
            numbers += (f"{count}.{k}" for k in range(1, length + 1))
        else:
            numbers += (str(count + k) for k in range(1, length + 1))
            count += length
    return numbers


class _Page:
    """Renders blocks in the order of the page, and numbers their figures and tables."""

    def __init__(
        self,
        environment: jinja2.Environment,
        pictures: Mapping[str, Picture],
        alerts: Sequence[Alert],
    ) -> None:
        self._environment = environment
        self._pictures = pictures
        self._alerts = alerts
        self._counts: Counter[str] = Counter()

    def sections(self, sections: Iterable[Section]) -> list[dict]:
        """Return number, title, markup and supplementary tables of the sections with content."""
        parts = [
            {
                "title": section.title,
                "html": html,
                "printed": section.printed,
                "case": section.case,
                **self._fold(section),
            }
            for section in sections
            if (html := self.blocks(section.content))
        ]
        numbers = _section_numbers([part["case"] for part in parts])
        return [part | {"number": number} for part, number in zip(parts, numbers, strict=True)]

    def _fold(self, section: Section) -> dict:
        """Return the supplementary tables of a section, and the number of the first one."""
        first = self._counts["Table S"] + 1
        return {"first": first, "fold": [self._table(t, "Table S") for t in section.fold if t]}

    def blocks(self, blocks: Iterable[Block]) -> list[str]:
        """Return the markup of blocks, with each table and figure as one text."""
        return [html for block in blocks for html in self._block(block)]

    def _block(self, block: Block) -> Iterator[str]:
        """Yield the HTML of a block; nothing if the block is empty."""
        match block:
            case str() if block:
                yield f"<p>{_text(block)}</p>"
            case Table(rows=()):
                yield f"<p>{_text(block.title)}: none.</p>"
            case Table():
                yield self._table(block)._repr_html_()
            case Rows(title, rows):
                headings = columns("Quantity | Value")
                yield from self._block(
                    Table(name="description", title=title, columns=headings, rows=tuple(rows))
                )
            case Bullets(title, items) if items:
                heading = f"<h3>{escape(title)}</h3>" if title else ""
                yield f"{heading}<ul>{''.join(f'<li>{_text(item)}</li>' for item in items)}</ul>"
            case Verbatim(text):
                yield f"<pre>{escape(text)}</pre>"
            case Figures(names, group):
                pictures = [self._pictures[name] for name in names if name in self._pictures]
                pictures += [p for p in self._pictures.values() if p.group == group]
                yield from map(self._figure, pictures)
            case HeatMap() if block.cells:
                yield self._figure(self._heat_map(block))

    def _numbered(self, kind: str, title: str) -> str:
        self._counts[kind] += 1
        return f"{kind}{self._counts[kind]}. {title}".strip()

    def _table(self, table: Table, kind: str = "Table ") -> Table:
        title, note = self._numbered(kind, table.title), typeset_numbers(table.note)
        row_cases = table.row_cases
        for column in table.columns:
            if column.name in ("Load case", "Case"):
                row_cases = tuple((str(name),) for name in table.column(column.name))
        return marked(replace(table, title=title, note=note, row_cases=row_cases), self._alerts)

    def _figure(self, picture: Picture) -> str:
        title, caption = self._numbered("Figure ", picture.title), typeset_numbers(picture.caption)
        return replace(picture, title=title, caption=caption)._repr_html_()

    def _heat_map(self, heat: HeatMap) -> Picture:
        """Render a heat map without its empty columns, in parts that fit the width of a page."""
        filled = {column for *_, column in heat.cells}
        names = [column for column in heat.columns if column in filled]
        parts = []
        for start in range(0, len(names), _MAP_COLUMNS):
            part_columns = names[start : start + _MAP_COLUMNS]
            groups: dict[str, dict[str, dict]] = {}  # the cells by group, row and column
            for (group, row, column), cell in heat.cells.items():
                if column in part_columns:
                    groups.setdefault(group, {}).setdefault(row, {})[column] = cell
            parts.append((part_columns, groups))
        template = self._environment.get_template("heat_map.html.j2")
        html = template.render(
            parts=parts, legend=heat.legend, remarks=heat.remarks, cases=heat.cases, signs=SIGNS
        )
        return Picture(name="", group="", title=heat.title, caption=heat.caption, html=html)


def _text(text: str) -> str:
    return escape(typeset_numbers(text))


def _serious_html(alerts: Sequence[Alert]) -> str:
    """Return errors and warnings as an HTML list, or an empty text if there are none."""
    rows = "".join(
        f'<li class="{a.severity}"><strong><b aria-hidden="true">{_SIGN_OF[a.severity]}</b> '
        f"{a.severity.capitalize()}.</strong> "
        f"{_text(str(a))} <code>{escape(a.code)}</code></li>"
        for a in alerts
    )
    return f'<ul class="serious">{rows}</ul>' if rows else ""


def alerts_html(alerts: Sequence[Alert]) -> str:
    """Return alerts as HTML; notes are folded, as suits a notebook."""
    out = _serious_html(by_cause(alerts))
    if notes := _notes(alerts):
        rows = "".join(f"<li>{escape(note)}</li>" for note in notes)
        title = with_count(len(notes), "note")
        out += f"<details><summary>{title}</summary><ul>{rows}</ul></details>"
    return out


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


def _provenance(provenance: Provenance) -> Section:
    """Return the appendix, which says what made the results."""
    software = ", ".join(f"{name} {version}" for name, version in versions().items())
    content: list[Block] = [provenance.change_table(), f"Computed with {software}."]
    if command := provenance.command_line():
        words = f"To repeat this analysis, in {provenance.place_of_command}:"
        content = [words, Verbatim(command), *content]
    if provenance.with_inputs and command:
        words = "To repeat it from the copies of the input files, in the folder of this report:"
        content[2:2] = [words, Verbatim(InputCopies(provenance).command_line)]
    return Section(
        "Appendix: versions and input files",
        [*content, provenance.file_table()],
        fold=[provenance.settings_table()],
    )
