"""`fowtio check FILE`. Input files of fowtio are checked by the code that uses them."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

from fowtio.alerts import with_count
from fowtio.errors import FormatError, FowtioError
from fowtio.formats.format import Inspection, head_text, read_head, span
from fowtio.formats.hydro.orcaflex import ORCAFLEX
from fowtio.formats.metocean.record import METOCEAN
from fowtio.formats.openfast.fast7 import FAST7_LIN, read_records
from fowtio.formats.openfast.input import OPENFAST_INPUT
from fowtio.formats.openfast.linearisation import OPENFAST_LIN
from fowtio.formats.registry import FORMATS, inspect
from fowtio.formats.text import read_lines
from fowtio.report.document import Bullets, Document, Rows

_TABLES = (".csv", ".tsv", ".txt", ".xlsx", ".xlsm")
_MESHES = (".gdf", ".stl", ".msh")
Contents = list[tuple[str, str]]


def inspection_document(path: Path, **options: Any) -> Document:
    """Return format, contents and problems of a file; the data have a key for every label."""
    if kind := _kind(path):
        format_name, check = kind
        inspection = Inspection(path=path, format=format_name, rows=tuple(check(path)), problems=())
    else:
        inspection = inspect(path, **options)
    if inspection.format in (OPENFAST_LIN.name, FAST7_LIN.name):
        inspection = replace(inspection, problems=(*inspection.problems, *_in_a_study(path)))

    # In the data, a label that occurs in several rows gets the list of their texts.
    texts: dict[str, list[str]] = {}
    for label, text in inspection.rows:
        texts.setdefault(label, []).append(text)
    values = {label: group[0] if len(group) == 1 else group for label, group in texts.items()}
    problems = Bullets(with_count(len(inspection.problems), "problem"), inspection.problems)
    all_clear = None if "warning" in texts else "no problems"
    if inspection.format == OPENFAST_INPUT.name:
        all_clear = "Only the syntax is checked. To find problems, check the deck or the study."
    return Document(
        summary=[
            Rows(str(path), [("format", inspection.format), *inspection.rows]),
            problems if inspection.problems else all_clear,
        ],
        data={
            **values,
            "file": path,
            "format": inspection.format,
            "problems": inspection.problems,
            "units": {},
        },
    )


def _in_a_study(path: Path) -> list[str]:
    """Return why a study would refuse a linearisation file, if it would."""
    from fowtio.study.study_file import LinearisationEntry
    from fowtio.study.turbine.lin_files import LinFiles

    speed = read_records(path)[0].wind_speed or 0.0
    files = LinFiles(LinearisationEntry(wind_speed=speed, files=(path,)))
    try:
        _ = files.records
    except FowtioError as error:
        return [f"a study cannot use it: {error}"]
    if files.lacks_wind_loads:
        return [
            "it lacks the wind loads on the platform, because surge or pitch is locked; a study"
            " then needs EDFile and AeroFile"
        ]
    return []


def _kind(path: Path) -> tuple[str, Callable[[Path], Contents]] | None:
    """Return the format name of one of fowtio's own input files, and the function that checks it.

    The first line of a site, cost or optimisation file takes precedence over its suffix. The result
    is None for a file of any other format.
    """
    if not path.is_file():
        return None
    suffix = path.suffix.lower()
    if suffix in (".yaml", ".yml") and not ORCAFLEX.recognises(path, read_head(path)):
        return "windIO file", _hull
    if suffix in (".toml", *_MESHES):
        return "hull file" if suffix == ".toml" else "panel mesh", _hull
    kinds = {
        ".site": ("site file", _site),
        ".cost": ("cost file", _cost),
        ".opt": ("optimisation file", _optimisation),
    }
    first_line = head_text(read_head(path))[:200].partition("\n")[0]
    for name, check in kinds.values():
        if f"FOWTIO {name}".upper() in first_line.upper():
            return name, check
    return _table_kind(path) if suffix in _TABLES else kinds.get(suffix)


def _table_kind(path: Path) -> tuple[str, Callable[[Path], Contents]] | None:
    """Tell tables of load cases and of line strengths from those over time or frequency."""
    from fowtio.lifetime.moorings.settings import strength_table
    from fowtio.lifetime.sources import is_record
    from fowtio.study.load_case_table import case_columns

    head = read_head(path)
    if any(known.recognises(path, head) for known in FORMATS if known is not METOCEAN):
        return None
    if is_record(path):
        return None
    if case_columns(path) & {"WindSpeed", "Hours", "Probability", "Safety"}:
        return "table of load cases", _load_cases
    with suppress(FormatError):  # the readers of the other tables report it
        if {"lines", "mbl"} & {name.lower() for name in strength_table(path).names}:
            return "table of line strengths", _line_strength
    return None


def _line_strength(path: Path) -> Contents:
    """Read a table of line strengths, and return how it is understood as (label, text) rows."""
    from fowtio.lifetime.moorings.settings import read_line_strength, strength_columns

    columns = strength_columns(path)
    rows = read_line_strength(path)
    return [
        *columns.table.describe(columns.meanings),
        ("lines", " ".join(line for row in rows for line in row.lines)),
        ("diameters", span((row.diameter for row in rows if row.diameter), "m")),
        ("MBL", span((row.breaking_load for row in rows if row.breaking_load), "kN", 1e-3)),
    ]


def _load_cases(path: Path) -> Contents:
    """Read a table of load cases, and return its summary and alerts as (label, text) rows."""
    from fowtio.lifetime.fatigue.basis import basis_alerts, total_hours, turbulence_summary
    from fowtio.study.load_case_table import read_load_cases

    cases = read_load_cases(path)
    speeds = [case.wind_speed for case in cases]
    seas = [sea for case in cases for sea in case.seas]
    names = dict.fromkeys(case.design_case for case in cases if case.design_case)
    return [
        *cases.reading,
        ("load cases", str(len(cases))),
        ("design load cases", ", ".join(names) or "none named"),
        ("wind speeds", f"{min(speeds):g} to {max(speeds):g} m/s"),
        ("Hs", span((sea.height for sea in seas), "m")),
        ("Tp", span((sea.peak_period for sea in seas if sea.peak_period), "s")),
        ("hours in a year", f"{total_hours(cases):g}"),
        *([("turbulence", turbulence_summary(cases))] if total_hours(cases) else []),
        *((alert.severity, str(alert)) for alert in (*cases.alerts, *basis_alerts(cases))),
    ]


def _site(path: Path) -> Contents:
    """Read a site file, and return its summary and 50-year extremes as (label, text) rows."""
    from fowtio.lifetime.contours.study import contour_study
    from fowtio.lifetime.site import load_site

    site = load_site(path)
    contours = contour_study(site)
    highest_hs = float(contours.surface[..., 1].max())  # the last axis is wind speed, Hs, Tp
    _, highest_wind = contours.hub_range
    return [
        ("title", site.title),
        ("water depth", f"{site.depth:g} m"),
        ("variables", ", ".join(site.model.names)),
        ("50 years", f"hub wind up to {highest_wind:.1f} m/s, Hs up to {highest_hs:.1f} m"),
    ]


def _cost(path: Path) -> Contents:
    from fowtio.design.cost import cost_study

    study = cost_study(path)
    designs = [(d.name, f"{d.total / 1e6:.2f} MEUR") for d in study.designs]
    return [("title", study.title), *designs]


def _optimisation(path: Path) -> Contents:
    """Check an optimisation file, and return its load cases and stages as (label, text) rows."""
    from fowtio.design.optimisation.file import load_optimisation
    from fowtio.design.optimisation.run import check_optimisation

    study = load_optimisation(path)
    sizes = check_optimisation(study)
    stages = [(f"stage {name}", f"{size:,} designs") for name, size in sizes.items()]
    cases = [case.name for case in study.cases]
    if study.hull and study.site:
        cases.append(f"those of {study.site.path.stem}")
    depth = f"{study.cost.depth:g} m"
    return [("title", study.title), ("depth", depth), ("load cases", ", ".join(cases)), *stages]


def _hull(path: Path) -> Contents:
    """Read a hull file, a mesh or a database plan, and summarise it as (label, text) rows."""

    from fowtio.design.bem.database import read_plan
    from fowtio.design.hull.file import read_hull
    from fowtio.design.hull.meshes import hull_meshes
    from fowtio.formats.bounded import parse_toml

    if path.suffix.lower() == ".toml":
        data = parse_toml(path, "\n".join(read_lines(path)))
        is_plan = data and "kind" not in data and "bem" not in data
        if is_plan:
            plan = read_plan(path)
            return [("contents", f"plan of a coefficient database, {type(plan).__name__}")]
    file = read_hull(path)
    rows = [("title", file.title), ("kind", file.kind)]
    if hull := file.hull:
        rows += [
            ("displaced volume", f"{hull.volume:.5g} m3"),
            ("waterplane area", f"{hull.waterplane[3, 3]:.5g} m2"),
            ("mass without ballast", f"{hull.steel_mass / 1e3:.5g} t"),
        ]
    panels = sum(len(mesh.part) for mesh in hull_meshes(file))
    rows.append(("panels", f"{panels} of the solved part"))
    return rows + [("note", note) for note in file.notes]
