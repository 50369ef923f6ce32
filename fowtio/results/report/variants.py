"""The comparison of the variants of a study with the original, in the document of `run`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial

from fowtio.alerts import INFO
from fowtio.report.document import Bullets, Document, Section
from fowtio.report.quantities import display_unit
from fowtio.report.table import Column, Table, columns
from fowtio.results.corrections import correction_sentence
from fowtio.results.key_figures import KeyFigure, governing_figures, mode_figures, response_figures
from fowtio.results.saved import variant_file, write_study_netcdf
from fowtio.results.study_results import StudyResults
from fowtio.study.variants import ORIGINAL

Figures = Mapping[str, KeyFigure]


def with_variants(document: Document, results: StudyResults) -> Document:
    """Return the document of a study with the comparison and the files of its variants."""
    if not (variants := results.variants):
        return document
    solved = {name: variant for name, variant in variants.items() if variant.case_results}
    # Figures of different load cases would not compare the designs.
    complete = {name: v for name, v in solved.items() if _names(v) >= _names(results)}
    overall = _comparison(
        "variants",
        "Key figures of the variants",
        governing_figures(results),
        {name: _governing(complete.get(name), results) for name in variants},
        "Natural periods are those of the first load case. The power is the lowest of all load"
        f" cases, and the other figures are the largest. {_corrections(results, solved)}".strip(),
    )
    by_case = [
        _comparison(
            f"variants_{number}",
            f"Variants in the load case {case}",
            _of_case(results, case),
            {name: _of_case(variant, case) for name, variant in variants.items()},
        )
        for number, case in enumerate((item.name for item in results), start=1)
    ]
    definitions = _definitions(results)
    warnings = Bullets("Errors and warnings of the variants alone", _own_alerts(results))
    files = {
        variant_file(name): partial(write_study_netcdf, variant, variant=name)
        for name, variant in solved.items()
    }
    section = Section("Variants", [definitions, overall, warnings], fold=by_case)
    return replace(
        document,
        summary=[*document.summary, replace(overall, whole=True), warnings],
        sections=[section, *document.sections],
        sheets=[*document.sheets, ("Variants", [definitions, overall, *by_case])],
        attachments={**document.attachments, **files},
    )


def _names(results: StudyResults) -> set[str]:
    return {item.name for item in results}


def _governing(variant: StudyResults | None, original: StudyResults) -> Figures:
    """Return the figures of a variant in the load cases for which the original has results."""
    return governing_figures(variant[item.name] for item in original) if variant else {}


def _of_case(results: StudyResults, case: str) -> Figures:
    if case not in _names(results):
        return {}
    return mode_figures(results[case]) | response_figures(results[case])


def _comparison(
    name: str, title: str, original: Figures, variants: Mapping[str, Figures], note: str = ""
) -> Table:
    """Return each figure of the original, and its value and its change in each variant."""
    rows = []
    for label, figure in original.items():
        unit, factor = display_unit(figure.unit)
        cells: list[float | None] = []
        for figures in variants.values():
            value = figures[label].value if label in figures else None
            cells.append(value and value * factor)
            cells.append(100 * (value / figure.value - 1) if value and figure.value else None)
        rows.append((label, unit, figure.value * factor, *cells))
    of_variants = (
        column
        for variant in variants
        for column in (Column(name=variant), *columns("Change [%:.1f]"))
    )
    headings = (*columns("Figure | Unit"), Column(name=ORIGINAL), *of_variants)
    return Table(name=name, title=title, columns=headings, rows=tuple(rows), note=note)


def _definitions(results: StudyResults) -> Table:
    rows = tuple(results.description.variants.items())
    headings = columns("Variant | Changes, in SI units")
    return Table(name="variant_inputs", title="Variants", columns=headings, rows=rows)


def _corrections(results: StudyResults, variants: Mapping[str, StudyResults]) -> str:
    return correction_sentence(
        {
            f"{name}: {item.name}": item.correction.channels
            for name, design in {ORIGINAL: results, **variants}.items()
            for item in design
            if item.correction
        }
    )


def _own_alerts(results: StudyResults) -> list[str]:
    """Return the errors and warnings of the variants that the original does not have."""
    known = {(alert.severity, alert.code, alert.states) for alert in results.alerts}
    return [
        f"{name}, {alert.severity}: {alert.message}"
        for name, variant in results.variants.items()
        for alert in variant.alerts
        if alert.severity != INFO and (alert.severity, alert.code, alert.states) not in known
    ]
