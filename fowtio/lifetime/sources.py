"""The files that `fowtio loads --cases` names: tables, scatter matrices and a hindcast record."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from fowtio.analysis.model import Model
from fowtio.errors import ModelError
from fowtio.formats.format import read_head
from fowtio.formats.metocean.record import METOCEAN
from fowtio.lifetime.design_cases import BinWidths, selected, site_load_cases
from fowtio.lifetime.hindcast.record import Hindcast, read_hindcast
from fowtio.lifetime.site import Site
from fowtio.study.building.source import source_of
from fowtio.study.load_case_table import Conditions, LoadCases, case_columns, read_load_cases
from fowtio.study.load_cases import TURBULENCE

_OF_RECORDS = ("wind_height", "shear", "x_bearing")


def read_cases(
    paths: Sequence[Path], hub_height: float, **options: Any
) -> LoadCases | Hindcast | None:
    """Read tables of load cases, scatter matrices and at most one hindcast record.

    `options` are fields of `Conditions`, with the turbulence as text; those that are None are
    ignored. Beside a record, the tables become its `design_cases`. No files give None.

    Raises
    ------
    ModelError
        An option is invalid or does not apply to this kind of file, or two files give the hours.
    FormatError, CaseError
        A file cannot be read.
    """
    given_options = {name: value for name, value in options.items() if value is not None}
    records = [path for path in paths if is_record(path)]
    for name in given_options:
        if not paths or (name in _OF_RECORDS and not records):
            kind = "a hindcast record" if name in _OF_RECORDS else "a file"
            raise ModelError(
                f"--{name.replace('_', '-')} applies only to {kind} given by --cases; a site has"
                " its wind and turbulence in its file"
            )
    if not paths:
        return None
    text = given_options.get("turbulence")
    if text is not None:
        try:
            given_options["turbulence"] = TURBULENCE.read(text.removesuffix("%"), Path())
        except ValueError:
            raise ModelError(f"--turbulence is {text!r}, expected {TURBULENCE.expected}") from None
    conditions = Conditions(**given_options)

    if len(records) > 1:
        raise ModelError(f"{records[0]} and {records[1]} are both records; join them in one file")
    table_paths = [path for path in paths if path not in records]
    tables = [read_load_cases(path, conditions) for path in table_paths]
    cases = LoadCases(case for table in tables for case in table)
    cases.alerts = tuple(alert for table in tables for alert in table.alerts)
    if not records:
        return cases

    for path, table in zip(table_paths, tables, strict=True):
        if any(case.hours for case in table):
            raise ModelError(
                f"{path} has load cases with hours, but the record {records[0]} already stands for"
                " all time; keep only the load cases for extremes, without Hours"
            )
    record = read_hindcast(records[0], hub_height, conditions)
    return replace(record, design_cases=tuple(cases), alerts=(*record.alerts, *cases.alerts))


def is_record(path: Path) -> bool:
    """Return whether a file has times, and no column that only a table of load cases has."""
    is_table = not case_columns(path).isdisjoint(("Hours", "Probability", "Safety"))
    return not is_table and METOCEAN.recognises(path, read_head(path))


def chosen_cases(
    model: Model,
    site: Site | None,
    given: LoadCases | Hindcast | None,
    design_cases: Sequence[str],
    bins: BinWidths | None,
    return_period: float,
) -> LoadCases | Hindcast:
    """Return the load cases to solve: those `given`, or else those of the site or of the study.

    If `design_cases` names DLCs, only their load cases are kept. `bins` and `return_period` [years]
    apply to the load cases of a site.

    Raises
    ------
    ModelError
        A DLC has no load case, or a record is combined with a site or a choice of DLCs.
    """
    if isinstance(given, Hindcast):
        if site or design_cases:
            raise ModelError(
                "a hindcast record takes neither --site nor --dlc; write the storms of a site with"
                " --plan, and give that table as a second --cases"
            )
        return given
    if given is None and site is not None:
        return LoadCases(
            site_load_cases(site, return_period, model=model, design_cases=design_cases, bins=bins)
        )
    source = source_of(model)
    if given is None:
        given = LoadCases(source.study_cases if source else ())
    chosen = LoadCases(selected(given, design_cases) if design_cases else given)
    chosen.alerts = given.alerts
    return chosen
