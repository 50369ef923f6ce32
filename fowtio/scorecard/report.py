"""The report of the scorecard and the parts of the documentation that are generated from it."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Sequence
from pathlib import Path

from fowtio.atomic import copy_path, inside, write_file
from fowtio.errors import ModelError
from fowtio.report.document import Pictures, Section, bullet_list, write_document
from fowtio.report.table import Table
from fowtio.scorecard import figures, tables
from fowtio.scorecard.score import CaseScore, all_scores, read_scores, write_scores

FOLDER = Path("validation/scorecard")
BASELINE, PUBLIC_BASELINE = FOLDER / "baseline.csv", FOLDER / "public_decks.csv"
_PAGE = "docs/validation.md"


def write_report(cases: Sequence[CaseScore], folder: Path) -> list[Path]:
    """Write scorecard.html, scorecard.csv and the figures, and return their paths."""
    scores = all_scores(cases)

    def sections(pictures: Pictures) -> list[Section]:
        summaries = (tables.channel_summary(scores), tables.case_summary(scores))
        return [
            Section(title="Overview", content=(pictures["scorecard"], *summaries)),
            Section(title="Load cases", content=(tables.conditions(cases),)),
            *(_case_section(case, pictures) for case in cases),
        ]

    return write_document(
        folder,
        name="scorecard",
        kind="Validation",
        title="Scorecard against OpenFAST",
        origin="fowtio run",
        lead=f"{tables.CRITERION} {tables.headline(scores)}",
        sections=sections,
        drawings=lambda: [
            figures.heat_map(scores),
            *(figures.spectra(c) for c in cases if c.loads),
        ],
        files={"scorecard.csv": lambda path: write_scores(scores, path)},
    )


def publish(root: Path, report: Path, cases: Sequence[CaseScore]) -> None:
    """Update the documentation of a clone from its baselines and the folder of the report."""
    pages = generated_pages(root)
    pages[_PAGE] = _replace_block(pages[_PAGE], "conditions", _markdown(tables.conditions(cases)))
    for name, text in pages.items():
        write_file(inside(root, name), text)
    copy_path(report / "figures/scorecard.png", inside(root, "docs/figures/scorecard.png"))


def generated_pages(root: Path) -> dict[str, str]:
    """Return README and the validation page of a clone with the figures of its baselines."""
    scores, public = (read_scores(root / name) for name in (BASELINE, PUBLIC_BASELINE))
    paragraphs = (f"{tables.CRITERION} {tables.headline(scores)}", tables.best_and_worst(scores))
    statement = "\n\n".join(textwrap.fill(text, 120) for text in paragraphs)
    blocks = [
        ("README.md", "statement", statement),
        (_PAGE, "statement", statement),
        (_PAGE, "channels", _markdown(tables.channel_summary(scores))),
        (_PAGE, "cases", _markdown(tables.case_summary(scores))),
        (_PAGE, "public", f"{tables.headline(public)}\n\n{_markdown(tables.case_summary(public))}"),
    ]
    pages = {name: (root / name).read_text(encoding="utf-8") for name in ("README.md", _PAGE)}
    for page, name, content in blocks:
        pages[page] = _replace_block(pages[page], name, content)
    return pages


def _case_section(case: CaseScore, pictures: Pictures) -> Section:
    spectra = [picture for picture in pictures.values() if picture.group == case.name]
    content = (bullet_list(case.alerts), tables.case_details(case), *spectra)
    return Section(title=case.name, content=content)


def _replace_block(page: str, name: str, content: str) -> str:
    start, end = f"<!-- scorecard: {name} -->", "<!-- end -->"
    block = f"{start}\n\n{content}\n\n{end}"
    page, count = re.subn(f"{start}.*?{end}", lambda _: block, page, flags=re.DOTALL)
    if count != 1:
        raise ModelError(f"expected one block from {start} to {end} in the documentation")
    return page


def _markdown(table: Table) -> str:
    rule = ["---:" if table.numeric(k) else "---" for k in range(len(table.columns))]
    rows = [[column.heading for column in table.columns], rule, *table.text()]
    return "\n".join(f"| {' | '.join(row)} |" for row in rows)
