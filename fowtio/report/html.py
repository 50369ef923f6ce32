"""A document as one HTML page that needs no other file."""

from __future__ import annotations

import base64
import datetime
from collections.abc import Mapping, Sequence
from html import escape
from pathlib import Path

import jinja2

from fowtio import __version__
from fowtio.alerts import (
    ATTENTION,
    ERROR,
    FAILED,
    INFO,
    SIGNS,
    WARNING,
    Alert,
    by_severity,
    counted,
)
from fowtio.report.document import (
    EXPLORER,
    Block,
    Bullets,
    Cover,
    Document,
    Figures,
    Html,
    Rows,
    Section,
    Verbatim,
)
from fowtio.report.drawing import Picture
from fowtio.report.provenance import input_table, versions
from fowtio.report.table import Table, columns
from fowtio.resources import template_folder
from fowtio.study.case import IMAGES, Commission

_DATA = {".xlsx": "workbook", ".nc": "netCDF", ".csv": "CSV", ".mat": "MATLAB"}
_SIGN_OF = {ERROR: SIGNS[FAILED], WARNING: SIGNS[ATTENTION]}


def to_html(document: Document, pictures: Mapping[str, Picture], files: Mapping[str, str]) -> str:
    """Return the report; `files` are the relative paths and SHA-256 of the files beside it."""
    cover = document.cover or Cover(kind="", origin="")
    sections = [
        {"title": section.title, "html": html, "fold": [t for t in section.fold if t is not None]}
        for section in (*document.sections, _provenance(cover))
        if (html := "".join(_block(block, pictures) for block in section.content))
    ]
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
        title=document.title,
        cover=cover,
        details=_details(cover.commission or Commission()),
        logo=_logo(cover.commission),
        alerts=alerts_html(document.alerts),
        sections=sections,
        downloads={f: _DATA[Path(f).suffix] for f in files if Path(f).suffix in _DATA},
        explorer=EXPLORER if EXPLORER in files else "",
        files="|".join(f"{digest} {name}" for name, digest in files.items()),
    )


def _block(block: Block, pictures: Mapping[str, Picture]) -> str:
    match block:
        case str() if block:
            return f"<p>{escape(block)}</p>"
        case Table():
            return block._repr_html_()
        case Rows(title, rows):
            headings = columns("Quantity | Value")
            table = Table(name="description", title=title, columns=headings, rows=tuple(rows))
            return table._repr_html_()
        case Bullets(title, items) if items:
            heading = f"<h3>{escape(title)}</h3>" if title else ""
            return f"{heading}<ul>{''.join(f'<li>{escape(item)}</li>' for item in items)}</ul>"
        case Verbatim(text):
            return f"<pre>{escape(text)}</pre>"
        case Figures(names, group):
            chosen = [pictures[name] for name in names if name in pictures]
            chosen += [picture for picture in pictures.values() if picture.group == group]
            return "\n".join(picture._repr_html_() for picture in chosen)
        case Html(markup):
            return markup
    return ""


def alerts_html(alerts: Sequence[Alert]) -> str:
    """Return alerts as HTML, notes folded."""
    ordered = by_severity(alerts)
    serious = [a for a in ordered if a.severity != INFO]
    notes = [a for a in ordered if a.severity == INFO]
    out = ""
    if serious:
        rows = "".join(
            f'<li class="{a.severity}"><strong><b aria-hidden="true">{_SIGN_OF[a.severity]}</b> '
            f"{a.severity.capitalize()}.</strong> "
            f"{escape(str(a))} <code>{escape(a.code)}</code></li>"
            for a in serious
        )
        out += f'<ul class="serious">{rows}</ul>'
    if notes:
        rows = "".join(f"<li>{escape(str(a))}</li>" for a in notes)
        title = counted(len(notes), "note")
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


def _provenance(cover: Cover) -> Section:
    content: list[Block] = [versions(), input_table(cover.inputs) if cover.inputs else None]
    if cover.command:
        words = "To repeat this analysis, in the folder of the study:"
        content = [words, Verbatim(cover.command), *content]
    return Section("Appendix: versions" + (" and input files" if cover.inputs else ""), content)
