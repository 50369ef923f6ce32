"""What a command returns for presentation.

A `Document` is data. `terminal`, `serialise`, `html` and `folder` render it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

from fowtio.alerts import Alert, Verdict
from fowtio.errors import FowtioError
from fowtio.report.provenance import Provenance
from fowtio.report.table import Table

if TYPE_CHECKING:
    from fowtio.report.drawing import Drawing
    from fowtio.report.workbook import Numbers
    from fowtio.study.study_file import Commission

EXPLORER = "explorer.html"
"""Attachment to which a report has a link."""


@dataclass(frozen=True)
class Rows:
    """Labels with their texts, in two columns."""

    title: str
    rows: Sequence[tuple[str, str]]


@dataclass(frozen=True)
class Bullets:
    """A list; it is omitted with its title if it has no items."""

    title: str
    items: Sequence[str]


@dataclass(frozen=True)
class Verbatim:
    """Text whose lines are not wrapped, such as paths, commands and lines of input files."""

    text: str


@dataclass(frozen=True)
class Figures:
    """The position in a report of the drawings with these names and of those in this group."""

    names: Sequence[str] = ()
    group: str | None = None


@dataclass(frozen=True)
class Shade:
    """A cell of a heat map.

    Attributes
    ----------
    level : str
        One of "low", "medium" and "high" for a value within its limit, ATTENTION, FAILED, or
        empty for a cell without colour.
    tip : str
        Shown under the pointer.
    """

    text: str
    level: str = ""
    tip: str = ""


@dataclass(frozen=True, kw_only=True)
class HeatMap:
    """Coloured cells in a report. The terminal omits them.

    Attributes
    ----------
    cells : mapping
        By group of rows, row and column. Rows are in the order of their first cells.
    columns : sequence of str
        In their order; those without a cell are omitted.
    legend : mapping
        The meaning of each level of `Shade`.
    remarks : mapping
        A line of text below some groups of rows.
    cases : mapping
        The load case of each group of rows that a reader's choice of another one hides.
    """

    title: str
    caption: str
    cells: Mapping[tuple[str, str, str], Shade]
    columns: Sequence[str]
    legend: Mapping[str, str]
    remarks: Mapping[str, str] = field(default_factory=dict)
    cases: Mapping[str, str] = field(default_factory=dict)


Block = str | Table | Rows | Bullets | Verbatim | Figures | HeatMap | None
"""A string is a paragraph of plain text. None is omitted."""

Sheet = tuple[str, "Sequence[Table | None] | Numbers"]
"""Name and content of a sheet of a workbook. A sheet without a table is omitted."""


@dataclass(frozen=True)
class Section:
    """A section of a report, omitted if it has no content.

    The supplementary tables of `fold` are collapsed, and are printed only if the reader opens them.
    Assumptions and limits therefore belong in `content`. A section that is not `printed` appears
    only on the screen. A section that belongs to one load case has the name of that `case`; the
    reader can choose to see one load case alone.
    """

    title: str
    content: Sequence[Block]
    fold: Sequence[Table | None] = ()
    printed: bool = True
    case: str = ""


@dataclass(frozen=True, kw_only=True)
class Card:
    """A key figure: its value includes the unit, and the note is the line below it."""

    label: str
    value: str
    note: str = ""


@dataclass(frozen=True, kw_only=True)
class Cover:
    """The first page of a report.

    Attributes
    ----------
    kind, origin : str
        Kind of analysis, and the study or file that was analysed.
    lead : str
        A paragraph on what was analysed. It follows the result.
    cards, verdicts, opening
        The result, in this order. It should fit on the first screen.
    one_page : bool
        The cover is printed as a page of its own, and errors and warnings follow it.
    for_client : bool
        The printed report omits what concerns only the analyst: the notes, and the remedies of
        alerts.
    """

    kind: str
    origin: str
    commission: Commission | None = None
    lead: str = ""
    verdicts: Sequence[Verdict] = ()
    opening: Sequence[Block] = ()
    cards: Sequence[Card] = ()
    tables: Sequence[Block] = ()
    one_page: bool = False
    for_client: bool = False


@dataclass(frozen=True, eq=False, kw_only=True)
class Document:
    """The result of a command.

    Attributes
    ----------
    lead : str
        Paragraphs that the terminal shows even before the alerts.
    summary, closing : sequence of Block
        What the terminal shows before and after the line about the files. It shortens their tables
        to fit one screen, and omits the notes below the tables.
    details : sequence of Block
        What `--details` adds after the summary; by default the content of the `sections`.
    parts : sequence of Document
        Documents that the terminal shows first, such as one per study.
    data : mapping
        Keys of the JSON object. Values may be dataclasses and arrays; "units" holds the units
        that no dataclass declares. Version, alerts and files are added.
    name, workbook : str
        File names without suffix of the report, and of the workbook if that differs.
    cover : Cover or None
        No report is written without it.
    provenance : Provenance
        For the report's appendix and the workbook. `write_document` adds the running command.
    drawings : callable
        Called only when figures are written.
    attachments : mapping
        Names of further files, each with the function that writes it to a path.
    files : sequence of Path
        Files that have been written.
    passed : bool
        False gives exit status 3.
    error : FowtioError or None
        Raised after the presentation, if a part of the work failed.
    omits_errors : bool
        Whether load cases with an error have no statistics.
    ignores_quiet : bool
        The summary is the only result, so `--quiet` does not suppress it.
    """

    title: str = ""
    lead: str = ""
    alerts: Sequence[Alert] = ()
    summary: Sequence[Block] = ()
    details: Sequence[Block] = ()
    closing: Sequence[Block] = ()
    parts: Sequence[Document] = ()
    data: Mapping[str, Any] = field(default_factory=dict)

    name: str = "report"
    workbook: str = ""
    cover: Cover | None = None
    provenance: Provenance = field(default_factory=Provenance)
    sections: Sequence[Section] = ()
    sheets: Sequence[Sheet] = ()
    drawings: Callable[[], Iterable[Drawing]] = tuple
    attachments: Mapping[str, Callable[[Path], object]] = field(default_factory=dict)
    files: Sequence[Path] = ()

    passed: bool = True
    error: FowtioError | None = None
    omits_errors: bool = True
    ignores_quiet: bool = False
