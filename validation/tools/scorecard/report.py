"""The report of the scorecard and the parts of the documentation that are generated from it."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path

import pandas as pd

from fowtio.atomic import copy_path, path_inside, write_file
from fowtio.report.document import Block, Bullets, Cover, Document, Figures, Section
from fowtio.report.table import Table
from validation.tools.data_files import table_csv
from validation.tools.scorecard import accuracy, figures, tables
from validation.tools.scorecard.score import CaseScore, all_scores, read_scores, write_scores
from validation.tools.tables import replace_block, with_version

FOLDER = Path("validation/scorecard")
BASELINE = FOLDER / "baseline.csv"
BLIND = FOLDER / "blind"
VERSIONS = FOLDER / "versions.json"  # of the scores that continuous integration does not repeat
_PAGE = "docs/validation/accuracy.md"
_RATIOS = ("paired", "statistics")  # `simulate` over OpenFAST, and `run` over `simulate`
_LIMITS = (
    "The model predicts each load case from the deck, at default settings. It takes only the "
    "resolution of the wind field from the OpenFAST records.",
    "The reference is another numerical model with the same input, not a measurement.",
    "The records are of finite length. A channel with a wide confidence interval can count as"
    " agreeing although its error is large.",
    "The peaks have a score of their own, and do not enter the verdicts of the channels.",
)


def scorecard_document(cases: Sequence[CaseScore]) -> Document:
    """Return the scores of all load cases, with scorecard.csv attached."""
    scores = all_scores(cases)
    summaries = [
        tables.channel_summary(scores),
        tables.case_summary(scores),
        tables.gross_summary(scores),
    ]
    return Document(
        name="scorecard",
        title="Scorecard against OpenFAST",
        cover=Cover(
            kind="Validation",
            origin="Stored statistics of OpenFAST runs",
            lead=f"{tables.headline(scores)} {tables.CRITERION}",
        ),
        summary=[f"{tables.headline(scores)} {tables.best_and_worst(scores)}", *summaries],
        details=summaries,  # the tables of the single load cases are in the report only
        sections=[
            Section("Overview", [Figures(["scorecard"]), *summaries]),
            Section("Assumptions and limits", [Bullets("", _LIMITS)]),
            Section("Load cases", [tables.conditions(cases)]),
            *map(_case_section, cases),
        ],
        drawings=lambda: [
            figures.heat_map(scores),
            *(figures.spectra(c) for c in cases if c.loads),
        ],
        attachments={"scorecard.csv": lambda path: write_scores(scores, path)},
    )


def publish(root: Path, report: Path, cases: Sequence[CaseScore]) -> None:
    """Update the documentation of a clone from its baselines and the folder of the report."""
    pages = generated_pages(root)
    pages["docs/validation/scorecard_conditions.csv"] = table_csv(tables.conditions(cases))
    for name, text in pages.items():
        write_file(path_inside(root, name), text)
    copy_path(report / "figures/scorecard.png", path_inside(root, "docs/figures/scorecard.png"))


def generated_pages(root: Path) -> dict[str, str]:
    """Return README, the page of accuracy and its CSV files with the figures of the baselines."""
    scorecard = [read_scores(root / FOLDER / f"{n}.csv") for n in ("baseline", *_RATIOS)]
    new = [read_scores(root / BLIND / f"{n}.csv") for n in ("files", *_RATIOS)]
    scores, paired, statistics = scorecard
    errors, new_errors = accuracy.design_errors(*scorecard), accuracy.blind_errors(*new)

    versions = json.loads((root / VERSIONS).read_text(encoding="utf-8"))
    simulated = " and ".join(sorted({versions["hours"], versions["paired"]}))
    of_both = versions["statistics"]
    if simulated != of_both:
        of_both += f", against stored results of `fowtio simulate` from {simulated}"
    of_new = " and ".join(sorted({version for part in new for version in part["version"]}))

    pooled = markdown(accuracy.pooled_table(pd.concat([errors, new_errors])))
    development = (
        "Most load cases served fowtio's development. In the"
        f" {len(new_errors.index.unique('case'))} cases drawn afterwards, the share from a deck is"
        f" {accuracy.deck_shares(new_errors)}."
    )
    table = markdown(accuracy.accuracy_table(errors))
    of_simulate = statistics.drop(list(accuracy.HOURS_OF_OPENFAST), level="case")
    blocks = {
        "pooled": with_version(f"{pooled}\n\n{development}\n\n{_peaks(scorecard, new)}", of_both),
        "accuracy": with_version(f"{table}\n\n{accuracy.lacking_cases(errors, paired)}", of_both),
        "misses": with_version(_misses(errors, statistics), of_both),
        "statement": with_version(f"{tables.headline(scores)}\n\n{tables.CRITERION}"),
        "paired": with_version(tables.simulation_headline(paired), versions["paired"]),
        "statistics": with_version(tables.simulation_headline(of_simulate), of_both),
        "new load cases": with_version(_misses(new_errors, new[-1]), of_new),
    }
    in_readme = {"pooled": with_version(f"{pooled}\n\n{development}", of_both)}
    return {
        _PAGE: _with_blocks(root / _PAGE, blocks),
        "README.md": _with_blocks(root / "README.md", in_readme),
        "docs/validation/accuracy_by_load_case.csv": table_csv(accuracy.error_table(errors)),
        "docs/validation/errors_by_channel.csv": table_csv(tables.channel_summary(scores)),
        "docs/validation/blind.csv": table_csv(accuracy.error_table(new_errors)),
        "docs/validation/blind_conditions.csv": table_csv(tables.blind_conditions()),
    }


def _peaks(scorecard: Sequence[pd.DataFrame], new: Sequence[pd.DataFrame]) -> str:
    """Return sentences on the peaks of all load cases, measured from zero and from the mean.

    The arguments are those of `accuracy.design_errors` and of `accuracy.blind_errors`.
    """
    from_zero = accuracy.design_errors(*scorecard), accuracy.blind_errors(*new)
    from_mean = (
        accuracy.design_errors(*map(accuracy.from_the_mean, scorecard)),
        accuracy.blind_errors(*map(accuracy.from_the_mean, new)),
    )
    whole, dynamic = (accuracy.deck_shares(pd.concat(e)[["peak"]]) for e in (from_zero, from_mean))
    return (
        f"For the peaks alone, the share from a deck is {whole}. These peaks include the mean load."
        f" For the peak minus the mean, the share falls to {dynamic}."
    )


def _misses(errors: pd.DataFrame, statistics: pd.DataFrame) -> str:
    """Return the table of the large errors, and how well the warnings name them."""
    table = markdown(accuracy.largest_misses(errors, statistics))
    return f"{table}\n\n{accuracy.warning_rates(errors, statistics)}"


def _with_blocks(page: Path, blocks: dict[str, str]) -> str:
    text = page.read_text(encoding="utf-8")
    for name, content in blocks.items():
        text = replace_block(text, name, content, "scorecard")
    return text


def _case_section(case: CaseScore) -> Section:
    spectra = Figures(group=case.name)
    content: list[Block] = [Bullets("Warnings", case.alerts), tables.case_details(case), spectra]
    return Section(f"Load case {case.name}", content)


def markdown(table: Table) -> str:
    """Return a table for the documentation, with numbers aligned to the right."""
    rule = ["---:" if table.numeric(k) else "---" for k in range(len(table.columns))]
    rows = [[column.heading for column in table.columns], rule, *table.text()]
    return "\n".join(f"| {' | '.join(row)} |" for row in rows)
