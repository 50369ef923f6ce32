"""Workbooks (.xlsx) of tables and of plain numbers, one style for all.

The XML parts are written directly: openpyxl takes five times as long for the 150,000 numbers of a
study.
"""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from html import escape
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile

import numpy as np

from fowtio.atomic import atomic_file
from fowtio.report.table import Table, excel_format

_WIDEST, _NUMBER_WIDTH = 60, 13  # characters of a column
_XML = '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'
_SCHEMAS = "http://schemas.openxmlformats.org"
_MAIN = f'xmlns="{_SCHEMAS}/spreadsheetml/2006/main"'
_OFFICE = f"{_SCHEMAS}/officeDocument/2006/relationships"
_TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml"
_COLOUR = '<fgColor rgb="FFDCE6F1"/>'  # behind headings
_PLAIN, _BOLD, _TITLE, _HEADING = range(4)  # cell styles before those of the number formats


@dataclass(frozen=True, eq=False, kw_only=True)
class Numbers:
    """Content of a sheet that holds plain numbers below one row of headings.

    Attributes
    ----------
    headings : (c) sequence of str
        Headings with units.
    values : (n, c) array
        Numbers; not-a-number gives an empty cell.
    formats : (c) sequence of str
        Number formats of the columns.
    """

    headings: Sequence[str]
    values: np.ndarray
    formats: Sequence[str]


def write_workbook(
    path: str | Path, sheets: Sequence[tuple[str, Sequence[Table] | Numbers]], title: str = ""
) -> None:
    """Write a workbook.

    Parameters
    ----------
    path : str or Path
        File to write.
    sheets : sequence of (str, tables or Numbers)
        Name and content of every sheet.
    title : str
        Heading of the first sheet.
    """
    styles = _Styles()
    parts, names = [], []
    for name, content in sheets:
        names.append(_sheet_name(name, names))
        if isinstance(content, Numbers):
            parts.append(_number_sheet(content, styles))
        else:
            parts.append(_table_sheet(content, styles, "" if parts else title))
    with (
        atomic_file(path) as temporary,
        ZipFile(temporary, "w", ZIP_DEFLATED, compresslevel=1) as file,
    ):
        for name, text in _package(names, styles).items():
            file.writestr(name, _XML + text)
        for k, text in enumerate(parts, start=1):
            file.writestr(f"xl/worksheets/sheet{k}.xml", _XML + text)


@dataclass
class _Styles:
    """Number formats in the order of their first use."""

    formats: dict[str, int] = field(default_factory=dict)

    def index(self, number_format: str) -> int:
        """Return the cell style of a number format."""
        return self.formats.setdefault(number_format, _HEADING + 1 + len(self.formats))

    def xml(self) -> str:
        """Return the part `styles.xml`."""
        first = 164  # identifiers of number formats below are built in
        formats = "".join(
            f'<numFmt numFmtId="{k}" formatCode="{escape(name)}"/>'
            for k, name in enumerate(self.formats, start=first)
        )
        font = '<font>{}<sz val="{}"/><name val="Calibri"/></font>'
        fill = '<fill><patternFill patternType="{}">{}</patternFill></fill>'
        cell = (
            '<xf numFmtId="{}" fontId="{}" fillId="{}" borderId="0" xfId="0" '
            'applyNumberFormat="1" applyFill="1"/>'
        )
        cells = [cell.format(0, *of) for of in ((0, 0), (1, 0), (2, 0), (1, 2))]
        cells += [cell.format(k, 0, 0) for k in range(first, first + len(self.formats))]
        cells[_HEADING] = cells[_HEADING].replace(
            "/>", ' applyAlignment="1"><alignment wrapText="1" vertical="top"/></xf>'
        )
        return "".join(
            (
                f"<styleSheet {_MAIN}>",
                f'<numFmts count="{len(self.formats)}">{formats}</numFmts>' if formats else "",
                f'<fonts count="3">{font.format("", 11)}{font.format("<b/>", 11)}',
                f"{font.format('<b/>', 13)}</fonts>",
                f'<fills count="3">{fill.format("none", "")}{fill.format("gray125", "")}',
                f'{fill.format("solid", _COLOUR)}</fills><borders count="1"><border/></borders>',
                '<cellStyleXfs count="1"><xf/></cellStyleXfs>',
                f'<cellXfs count="{len(cells)}">{"".join(cells)}</cellXfs>',
                '<cellStyles count="1"><cellStyle name="Normal" xfId="0" '
                'builtinId="0"/></cellStyles></styleSheet>',
            )
        )


def _package(names: Sequence[str], styles: _Styles) -> dict[str, str]:
    """Return all parts of a workbook but its sheets."""
    numbers = range(1, len(names) + 1)
    relation = '<Relationship Id="rId{}" Type="{}/{}" Target="{}"/>'
    relations = f'<Relationships xmlns="{_SCHEMAS}/package/2006/relationships">'
    override = '<Override PartName="/xl/{}.xml" ContentType="{}.{}+xml"/>'
    return {
        "[Content_Types].xml": f'<Types xmlns="{_SCHEMAS}/package/2006/content-types">'
        '<Default Extension="rels" '
        'ContentType="application/vnd.openxmlformats-package.relationships+xml"/>'
        + override.format("workbook", _TYPE, "sheet.main")
        + override.format("styles", _TYPE, "styles")
        + "".join(override.format(f"worksheets/sheet{k}", _TYPE, "worksheet") for k in numbers)
        + "</Types>",
        "_rels/.rels": relations
        + relation.format(1, _OFFICE, "officeDocument", "xl/workbook.xml")
        + "</Relationships>",
        "xl/_rels/workbook.xml.rels": relations
        + relation.format(0, _OFFICE, "styles", "styles.xml")
        + "".join(
            relation.format(k, _OFFICE, "worksheet", f"worksheets/sheet{k}.xml") for k in numbers
        )
        + "</Relationships>",
        "xl/workbook.xml": f'<workbook {_MAIN} xmlns:r="{_OFFICE}"><sheets>'
        + "".join(
            f'<sheet name="{escape(name)}" sheetId="{k}" r:id="rId{k}"/>'
            for k, name in enumerate(names, start=1)
        )
        + "</sheets></workbook>",
        "xl/styles.xml": styles.xml(),
    }


def _sheet_name(name: str, used: Sequence[str]) -> str:
    """Return a name that Excel accepts and that no other sheet has."""
    clean = re.sub(r"[\[\]:*?/\\']", "_", name)[:31]
    out, k = clean, 2
    while out.lower() in (other.lower() for other in used):
        out, k = f"{clean[:27]} ({k})", k + 1
    return out


def _sheet(rows: str, widths: Sequence[float], frozen_rows: int) -> str:
    """Return a sheet whose first column and first rows stay in view."""
    below = f' ySplit="{frozen_rows}"' if frozen_rows else ""
    pane = "bottomRight" if frozen_rows else "topRight"
    columns = "".join(
        f'<col min="{k}" max="{k}" width="{width:.4g}" customWidth="1"/>'
        for k, width in enumerate(widths, start=1)
    )
    return (
        f'<worksheet {_MAIN}><sheetViews><sheetView workbookViewId="0"><pane xSplit="1"{below} '
        f'topLeftCell="B{frozen_rows + 1}" activePane="{pane}" '
        'state="frozen"/></sheetView></sheetViews>'
        f"<cols>{columns}</cols><sheetData>{rows}</sheetData></worksheet>"
    )


def _number_sheet(content: Numbers, styles: _Styles) -> str:
    """Return a sheet of plain numbers below one heading row."""
    cells = "".join(f'<c s="{styles.index(f)}"><v>%r</v></c>' for f in content.formats)
    values = np.asarray(content.values, dtype=float)
    rows = f"<row>{cells}</row>" * len(values) % tuple(values.ravel().tolist())
    if not np.all(np.isfinite(values)):
        rows = re.sub(r"<v>(nan|-?inf)</v>", "", rows)
    widths = [_NUMBER_WIDTH] * len(content.headings)
    return _sheet(_heading_row(content.headings, widths) + rows, widths, 1)


def _table_sheet(tables: Sequence[Table], styles: _Styles, title: str) -> str:
    """Return a sheet of tables below each other; the headings of a single table stay in view."""
    rows = [_text_row([title], _TITLE), "<row/>"] if title else []
    frozen = len(rows) + 2 if len(tables) == 1 else 0
    widths = _widths(tables)
    for table in tables:
        rows.append(_text_row([table.title], _BOLD))
        rows.append(_heading_row([c.heading for c in table.columns], widths))
        rows += [
            "<row>"
            + "".join(
                _cell(value, styles.index(excel_format(column, table.unit(row, k))))
                for k, (value, column) in enumerate(zip(row, table.columns, strict=True))
            )
            + "</row>"
            for row in table.rows
        ]
        rows += [_text_row([table.note], _PLAIN)] if table.note else []
        rows.append("<row/>")
    return _sheet("".join(rows), widths, frozen)


def _text_row(texts: Sequence[str], style: int) -> str:
    return "<row>" + "".join(_cell(text, style) for text in texts) + "</row>"


def _heading_row(headings: Sequence[str], widths: Sequence[float]) -> str:
    """Return a row of headings, as high as the longest one needs when it is broken."""
    lines = max(
        math.ceil(1.05 * len(text) / width) for text, width in zip(headings, widths, strict=False)
    )
    height = f'<row ht="{15 * max(lines, 1)}" customHeight="1">'
    return _text_row(headings, _HEADING).replace("<row>", height, 1)


def _cell(value, style: int) -> str:
    """Return a text, a number in its format, or an empty cell for nothing and not-a-number."""
    if isinstance(value, str):
        text = escape(re.sub(r"[\x00-\x08\x0b-\x1f]", "", value), quote=False)
        style = style if style <= _HEADING else _PLAIN
        return f'<c s="{style}" t="inlineStr"><is><t xml:space="preserve">{text}</t></is></c>'
    if value is None or not math.isfinite(value):
        return "<c/>"
    return f'<c s="{style}"><v>{float(value)!r}</v></c>'


def _widths(tables: Sequence[Table]) -> list[float]:
    """Return column widths: the longest text of each column, headings broken over two lines."""
    widths = [0.0] * max(len(t.columns) for t in tables)
    for table in tables:
        texts = table.text()
        for k, column in enumerate(table.columns):
            words = [len(word) for word in column.heading.split()]
            cells = [len(row[k]) for row in texts]
            widths[k] = max(widths[k], len(column.heading) / 2, *words, *cells)
    return [min(width + 2.5, _WIDEST) for width in widths]
