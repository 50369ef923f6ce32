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
BASELINE, PUBLIC_BASELINE = FOLDER / "baseline.csv", FOLDER / "public_decks.csv"
BLIND = FOLDER / "blind"
VERSIONS = FOLDER / "versions.json"  # of the scores that continuous integration does not repeat
_PAGE = "docs/validation/validation.md"
_BLIND_PAGE = "docs/validation/blind.md"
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
    """Return README, the validation pages and their CSV files with the figures of the baselines."""
    scores, public = (read_scores(root / name) for name in (BASELINE, PUBLIC_BASELINE))
    paired, statistics = (read_scores(root / FOLDER / f"{n}.csv") for n in ("paired", "statistics"))
    errors = accuracy.design_errors(scores, paired, statistics)
    table = markdown(accuracy.accuracy_table(errors))
    versions = json.loads((root / VERSIONS).read_text(encoding="utf-8"))
    simulated = " and ".join(sorted({versions["hours"], versions["paired"]}))
    of_both = versions["statistics"]
    if simulated != of_both:
        of_both += f", against stored results of `fowtio simulate` from {simulated}"
    misses = markdown(accuracy.largest_misses(errors, statistics))
    of_simulate = statistics.drop(list(accuracy.HOURS_OF_OPENFAST), level="case")
    statement = f"{tables.headline(scores)}\n\n{tables.CRITERION}"
    pooled, peaks = (
        with_version(text, of_both) for text in _pooled(root, (scores, paired, statistics))
    )
    blocks = {
        "pooled": pooled,
        "peaks": peaks,
        "accuracy": with_version(f"{table}\n\n{accuracy.lacking_cases(errors, paired)}", of_both),
        "misses": with_version(
            f"{misses}\n\n{accuracy.warning_rates(errors, statistics)}", of_both
        ),
        "statement": with_version(statement),
        "public": with_version(tables.headline(public)),
        "paired": with_version(tables.simulation_headline(paired), versions["paired"]),
        "statistics": with_version(tables.simulation_headline(of_simulate), of_both),
    }
    pages = {_PAGE: _with_blocks(root / _PAGE, blocks)}
    pages["README.md"] = _with_blocks(root / "README.md", {"pooled": pooled})
    pages["docs/validation/accuracy_by_load_case.csv"] = table_csv(accuracy.error_table(errors))
    pages["docs/validation/errors_by_channel.csv"] = table_csv(tables.channel_summary(scores))
    pages["docs/validation/errors_by_load_case.csv"] = table_csv(tables.case_summary(scores))
    return pages | _blind_pages(root)


def _pooled(root: Path, scorecard: Sequence[pd.DataFrame]) -> tuple[str, str]:
    """Return the accuracy in all load cases, and the accuracy of the peaks from the mean.

    `scorecard` has the arguments of `accuracy.design_errors`.
    """
    new = [read_scores(root / BLIND / f"{name}.csv") for name in ("files", "paired", "statistics")]
    new_errors = accuracy.blind_errors(*new)
    errors = pd.concat([accuracy.design_errors(*scorecard), new_errors])
    from_mean = (
        accuracy.design_errors(*map(accuracy.from_the_mean, scorecard)),
        accuracy.blind_errors(*map(accuracy.from_the_mean, new)),
    )
    peaks = pd.concat(from_mean)[["peak"]]
    new_count = len(new_errors.index.unique("case"))
    remarks = (
        "For the peaks alone, the share from a deck is"
        f" {accuracy.deck_shares(errors[['peak']])}. These peaks include the mean load. For"
        f" the peak minus the mean, the share falls to {accuracy.deck_shares(peaks)}.\n\n"
        f"Most of the load cases were used to develop fowtio, so we added {new_count} new load"
        " cases afterwards, with random wind and waves on known floaters. In the new load cases"
        f" alone, the share from a deck is {accuracy.deck_shares(new_errors)}. This is not quite an"
        " independent test, because we first corrected one fault that they revealed, in the peak"
        " load of a parked blade."
    )
    return (
        f"{markdown(accuracy.pooled_table(errors))}\n\n{remarks}",
        markdown(accuracy.pooled_table(peaks, "Peaks")),
    )


def _blind_pages(root: Path) -> dict[str, str]:
    """Return the page of the new load cases and its CSV file."""
    parts = ("files", "paired", "statistics", "convergence")
    files, paired, statistics, convergence = (read_scores(root / BLIND / f"{n}.csv") for n in parts)
    errors = accuracy.blind_errors(files, paired, statistics)
    versions = " and ".join(sorted({*files["version"], *paired["version"], *statistics["version"]}))
    misses = markdown(accuracy.largest_misses(errors, statistics))
    blocks = {
        "conditions": markdown(tables.blind_conditions()),
        "accuracy": markdown(accuracy.accuracy_table(errors)),
        "bias": markdown(accuracy.bias_table(errors)),
        "misses": f"{misses}\n\n{accuracy.warning_rates(errors, statistics)}",
        "paired": tables.simulation_headline(paired),
        "statistics": tables.simulation_headline(statistics),
        "convergence": markdown(accuracy.convergence_table(convergence)),
    }
    blocks = {name: with_version(content, versions) for name, content in blocks.items()}
    return {
        _BLIND_PAGE: _with_blocks(root / _BLIND_PAGE, blocks),
        "docs/validation/blind.csv": table_csv(accuracy.error_table(errors)),
    }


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
