"""Which design load cases (DLCs) a set of load cases covers, and the plan that precedes a run."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from itertools import count
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.alerts import with_count
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.selection import is_aeroelastic
from fowtio.analysis.wind import turbulence_intensity
from fowtio.atomic import path_inside, write_file
from fowtio.lifetime.design_cases import STANDARD
from fowtio.lifetime.fatigue.basis import basis_alerts
from fowtio.lifetime.load_cases import (
    EXTRAPOLATED,
    FATIGUE,
    FATIGUE_PARKED,
    dominant_sea,
    operation_label,
    produces_power,
)
from fowtio.lifetime.site import Site
from fowtio.lifetime.site_checks import site_alerts
from fowtio.report.document import Document, Verbatim
from fowtio.report.table import Table, table_of
from fowtio.study.load_case_table import load_cases_text

ANALYSED, IN_PART, NOT_ANALYSED = "analysed", "in part", "not analysed"
# Seconds on one core, measured with the bundled OC4 decks and the IEA 22 MW semisubmersible
_PER_POINT, _PER_CASE = 1.0, 0.4  # with flexible blades
_PER_RIGID_POINT, _PER_RIGID_CASE = 0.1, 0.05
_PER_FMU_PAIR, _PER_SHUTDOWN = 10.0, 1.0
_DYNAMIC_LINES = 3.5  # factor on the time; they also need finer grids and more states


class DesignCaseStatus(NamedTuple):
    """A DLC with its solved load cases."""

    name: str
    cases: list[LoadCase]
    status: str


def coverage(
    cases: Sequence[LoadCase],
    *,
    failed: Collection[LoadCase] = (),
    without_line: Collection[LoadCase] = (),
    extrapolated: bool = True,
) -> list[DesignCaseStatus]:
    """Return the status of every DLC of the standard, followed by any that the user has named.

    Parameters
    ----------
    cases, failed : collection of LoadCase
        The load cases with a result and without one.
    without_line : collection of LoadCase
        The load cases that were repeated with a broken line, which is a part of DLC 9.2 and 10.2.
    extrapolated : bool
        Whether DLC 1.1 has a result; it needs the loads of a blade.
    """
    named_dlcs = (name for case in (*cases, *failed) for name in _design_cases(case))
    broken_line_cases = {
        "9.2": [case for case in without_line if produces_power(case)],
        "10.2": [case for case in without_line if not produces_power(case)],
    }
    rows = []
    for name in dict.fromkeys([*STANDARD, *named_dlcs]):
        solved = [case for case in cases if name in _design_cases(case)]
        # Load cases that bear the name of a DLC do not count if the turbine is in the wrong state
        # in all of them, such as parked in a DLC of power production.
        if solved and not any(_fits(case, name) for case in solved):
            rows.append(DesignCaseStatus(name, solved, NOT_ANALYSED))
        elif solved and (extrapolated or name != EXTRAPOLATED):
            has_gaps = any(name in _design_cases(case) for case in failed)
            rows.append(DesignCaseStatus(name, solved, IN_PART if has_gaps else ANALYSED))
        elif broken_line_cases.get(name):
            rows.append(DesignCaseStatus(name, broken_line_cases[name], IN_PART))
        else:
            rows.append(DesignCaseStatus(name, [], NOT_ANALYSED))
    return rows


def _design_cases(case: LoadCase) -> list[str]:
    """Return the DLCs of a load case; rows of records and scatter matrices are those of fatigue."""
    if case.hours and not case.design_case:
        return [FATIGUE if produces_power(case) else FATIGUE_PARKED]
    return case.design_cases


def _fits(case: LoadCase, design_case: str) -> bool:
    """Return whether the turbine shuts down, operates or is parked as the named DLC requires.

    Any load case fits a DLC that is not in the standard.
    """
    if design_case not in STANDARD:
        return True
    if case.shutdown:
        return design_case in (("2.3", "4.2") if case.shutdown.gust else ("2.1", "4.3", "5.1"))
    if produces_power(case):
        return design_case in ("1.1", "1.2", "1.3", "1.6", "2.4", "2.6")
    return design_case.startswith(("6.", "7.", "8."))


def scope_sentence(rows: Sequence[DesignCaseStatus]) -> str:
    """Return which DLCs of the standard have load cases, and that these are not all."""
    names = [row.name for row in rows if row.status != NOT_ANALYSED and row.name in STANDARD]
    covered = f"DLC {', '.join(names)}" if names else "no named design load case"
    return (
        f"The load cases belong to {covered} of IEC 61400-3-2. They are not the complete set that"
        " the standard requires."
    )


def coverage_table(rows: Sequence[DesignCaseStatus], *, with_status: bool = True) -> Table:
    """Return the DLCs with the ranges of their conditions."""
    cells: dict[str, list] = {
        "DLC": [row.name for row in rows],
        "Situation": [STANDARD.get(row.name, "Load cases of the user") for row in rows],
        "Load cases": [len(row.cases) or None for row in rows],
        "Wind speed [m/s]": [_span(case.wind_speed for case in row.cases) for row in rows],
        "Hs [m]": [_span(case.wave_height for case in row.cases) for row in rows],
    }
    if with_status:
        cells["Status"] = [row.status for row in rows]
    note = (
        "Analysed: load cases that name the DLC fit its situation and have results. They need not"
        " cover all of its wind speeds and directions. In part: some have failed, or only the"
        " moorings are evaluated (9.2, 10.2). Sea ice, earthquakes and tropical cyclones are not"
        " analysed."
    )
    table = table_of("design_cases", "Design load cases of IEC 61400-3-2", cells, note)
    return replace(table, whole=True)


def _span(values: Iterable[float]) -> str:
    ordered = sorted(values)
    return "–".join(dict.fromkeys(f"{end:.1f}" for end in ordered[:1] + ordered[-1:]))


def condition_columns(cases: Sequence[LoadCase], model: Model) -> dict[str, Iterable]:
    """Return the conditions of load cases as columns of a table, by heading."""
    seas = list(map(dominant_sea, cases))
    cells: dict[str, Iterable] = {
        "Load case": [case.name for case in cases],
        "DLC": [case.design_case for case in cases],
        "Wind speed [m/s:.2f]": [float(case.wind_speed) for case in cases],
        "Turbulence [%:.1f]": [
            100 * float(turbulence_intensity(case, model.options)) if case.wind_speed else None
            for case in cases
        ],
        "Hs [m:.2f]": [case.wave_height for case in cases],
        "Tp [s]": [sea.peak_period for sea in seas],
        "Wave heading [deg:.0f]": np.degrees([sea.heading for sea in seas]),
        "Wind heading [deg:.0f]": np.degrees([case.wind_heading for case in cases]),
    }
    if any(case.current for case in cases):
        cells["Current [m/s:.2f]"] = [case.current and case.current.surface_speed for case in cases]
    if any(case.water_level for case in cases):
        cells["Water level [m:.2f]"] = [case.water_level for case in cases]
    return cells | {
        "Turbine": map(operation_label, cases),
        "Hours per year [:.2f]": [float(case.hours) for case in cases],
        "Safety factor [:.2f]": [case.safety or None for case in cases],
    }


def estimated_time(cases: Sequence[LoadCase], model: Model) -> float:
    """Return roughly how long one core takes for load cases [s], without solving any."""
    seconds = 0.0
    prepared = set()
    for case in cases:
        if case.shutdown:
            per_point, per_case = _PER_FMU_PAIR, _PER_SHUTDOWN
        elif is_aeroelastic(model, case.operation):
            per_point, per_case = _PER_POINT, _PER_CASE
        else:
            per_point, per_case = _PER_RIGID_POINT, _PER_RIGID_CASE
        # Each operating point is prepared once; that of a shutdown once for each wave heading.
        point = case.operation, case.shutdown and case.sea.heading
        seconds += per_case if point in prepared else per_point + per_case
        prepared.add(point)
    return seconds * (_DYNAMIC_LINES if model.mooring and model.mooring.dynamics else 1.0)


def write_plan(
    cases: Sequence[LoadCase], model: Model, site: Site, folder: Path, command: str, jobs: int
) -> Document:
    """Write the planned load cases as a table, and return their DLCs and the estimated run time.

    The user edits the table and passes it to `command --cases`, so an edited one is never replaced.
    """
    text = load_cases_text(cases)
    # Take the first of load_cases.csv, load_cases_2.csv, ... that is free or has the same text.
    names = (f"load_cases_{k}.csv" if k > 1 else "load_cases.csv" for k in count(1))
    paths = (path_inside(folder, name) for name in names)
    path = next(p for p in paths if not p.exists() or p.read_text("utf-8", "replace") == text)
    write_file(path, text)

    rows = coverage(cases)
    planned = [row for row in rows if row.cases]
    omitted = [row.name for row in rows if not row.cases]
    seconds = estimated_time(cases, model) / jobs
    minutes = with_count(max(round(seconds / 60), 1), "minute")
    return Document(
        alerts=(*site_alerts(model, site), *basis_alerts(cases)),
        summary=[
            coverage_table(planned, with_status=False),
            f"Not included: DLC {', '.join(omitted)}.",
            f"Estimated time for {with_count(len(cases), 'load case')} with --jobs {jobs}:"
            f" {minutes}. Nothing was solved. Edit the table, and then run this, with any other"
            " options:",
            Verbatim(f'{command} --cases "{path}" -o "{folder}"'),
        ],
        data={
            "table": path,
            "load_cases": len(cases),
            "design_load_cases": [{"name": r.name, "load_cases": len(r.cases)} for r in planned],
            "estimated_time_s": seconds,
        },
        files=[path],
    )
