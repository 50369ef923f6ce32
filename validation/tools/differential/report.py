"""Tables of the comparison, for the terminal and for docs/validation/accuracy.md."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

import pandas as pd

from fowtio.atomic import atomic_file
from fowtio.report.document import Document
from fowtio.report.table import Table, columns
from validation.tools.data_files import table_csv
from validation.tools.differential.compare import AGREES, REPORTED, TOLERANCE, VERDICTS, WRONG
from validation.tools.differential.variants import BASE, COMBINATION, Variant
from validation.tools.tables import ROOT, replace_block, with_version

PAGE, RESULTS = Path("docs/validation/accuracy.md"), "results.csv"
CHANGES = PAGE.with_name("differential.csv")
VERSION = ROOT / "validation/differential/version.txt"  # of fowtio, when it gave the RESULTS
_FEW = 20  # a selection up to this size is listed in full


def write_results(results: pd.DataFrame, path: Path) -> None:
    """Write the table of `compare` as CSV."""
    with atomic_file(path) as temporary:
        results.to_csv(temporary, index_label="name", float_format="%.2f", lineterminator="\n")


def read_results(path: Path) -> pd.DataFrame:
    """Read a file of `write_results`."""
    return pd.read_csv(path, index_col="name", dtype={"alert": str}).fillna({"alert": ""})


def differential_document(results: pd.DataFrame) -> Document:
    """Return the counts by module and the silently wrong decks, with all rows attached."""
    wrong = results[results.verdict == WRONG]
    listed = results if len(results) <= _FEW else wrong
    return Document(
        title="Changed inputs against OpenFAST",
        summary=[_headline(results), _counts(results), _details(listed) if len(listed) else None],
        data={"changes": results.reset_index(names="name").to_dict("records")},
        attachments={RESULTS: lambda path: write_results(results, path)},
        passed=wrong.empty,
    )


def generated_page(page: str, results: pd.DataFrame) -> str:
    """Return the text of PAGE with the counts of these results."""
    content = with_version(_headline(results), VERSION.read_text(encoding="utf-8").strip())
    return replace_block(page, "summary", content, "differential")


def changes_csv(results: pd.DataFrame, variants: Mapping[str, Variant]) -> str:
    """Return the text of CHANGES, which has one row for each changed deck."""
    rows = []
    for variant in variants.values():
        if variant.base and variant.module != BASE:
            change = variant.about or variant.name.split("/", 2)[2]
            outcome = results.loc[variant.name, ["effect", "error", "quantity", "verdict"]]
            rows.append((variant.module, variant.base.name, change, *outcome))
    headings = "Module | Deck | Change | Effect [%:.0f] | Error [%:.1f] | Quantity | Verdict"
    return table_csv(_table(headings, rows))


def _headline(results: pd.DataFrame) -> str:
    kinds = {
        "single changes": results[~results.module.isin([BASE, COMBINATION])],
        "combinations": results[results.module == COMBINATION],
    }
    return " ".join(
        f"fowtio agrees with OpenFAST in {sum(rows.verdict == AGREES)} of {len(rows)} {kind}, "
        f"reports {sum(rows.verdict == REPORTED)}, and is silently wrong in "
        f"{sum(rows.verdict == WRONG)}. Of these {kind}, {sum(rows.effect > TOLERANCE)} alter the "
        f"response of OpenFAST by more than {TOLERANCE:g} %."
        for kind, rows in kinds.items()
        if len(rows)
    )


def _counts(results: pd.DataFrame) -> Table:
    rows = [
        (name, len(of), sum(of.effect > TOLERANCE), *(sum(of.verdict == v) for v in VERDICTS))
        for name, of in results[results.module != BASE].groupby("module")
    ]
    names = ["Changes", f"Effect above {TOLERANCE:g} %", *map(str.capitalize, VERDICTS)]
    return _table(" | ".join(["Module", *(f"{name} [:.0f]" for name in names)]), rows)


def _details(results: pd.DataFrame) -> Table:
    rows = results[["effect", "error", "quantity", "verdict"]].itertuples()
    return _table("Change | Effect [%:.0f] | Error [%:.1f] | Quantity | Verdict", list(rows))


def _table(headings: str, rows: list[tuple]) -> Table:
    return Table(name="differential", title="", columns=columns(headings), rows=tuple(rows))
