"""Report, terminal output and JSON document of environmental contours."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from math import ceil
from pathlib import Path

from fowtio.lifetime.contours import tables
from fowtio.lifetime.contours.figures import pair_drawings, site_drawings
from fowtio.lifetime.contours.pair import PairStudy
from fowtio.lifetime.contours.record_fit import record_notes
from fowtio.lifetime.contours.study import ContourStudy
from fowtio.lifetime.site import SITE_FILE, write_site
from fowtio.report.document import Bullets, Cover, Document, Figures, Rows, Section
from fowtio.report.quantities import display_unit
from fowtio.report.serialise import plain
from fowtio.report.table import Table, number
from fowtio_model.environment.metocean.joint_distribution import UNITS, WIND, JointDistribution


def contours_document(study: ContourStudy | PairStudy, *, is_written: bool = True) -> Document:
    """Return the report of the contours of a site, or of two quantities of a metocean record.

    A site that was fitted to a record has its site file attached. The summary says why there is no
    such file if the record has only two quantities, or if the report is not written to a folder
    (`is_written` is false).
    """
    document = _pair_document(study) if isinstance(study, PairStudy) else _site_document(study)
    if study.fitted is None:
        return document
    document = replace(
        document, alerts=(*document.alerts, *study.fitted.alerts(study.return_period))
    )
    if isinstance(study, ContourStudy) and is_written:
        return document

    if isinstance(study, ContourStudy):
        reason = "no folder is given. Add -o FOLDER"
    elif WIND in study.names:
        reason = (
            "the record has no wave period. With --hub-height, --depth and -o FOLDER, the periods"
            " of a wind sea are assumed"
        )
    else:
        reason = (
            "the record has no wind. Give --weibull SCALE SHAPE of the wind at the hub,"
            " --hub-height, --depth and -o FOLDER"
        )
    advice = Bullets("", [f"No site file is written, because {reason}."])
    return replace(document, summary=[*document.summary, advice])


def _site_document(study: ContourStudy) -> Document:
    """Return the report of a site's contour surface; a fitted site has its file attached."""
    site = study.site
    notes = _site_notes(study)
    low, high = study.hub_range
    _, hs, _ = study.surface.T
    isolines, marginals = tables.isoline_table(study), tables.marginal_table(study)
    distribution = tables.distribution_table(site.model)
    fit = tables.fit_table(study.fitted) if study.fitted else None
    worst = tables.worst_table(study.worst) if study.worst else None

    rows = [
        ("depth", f"{number(site.depth, 'm', 0)} m"),
        ("return period", f"{study.return_period:g} years, β = {study.beta:.3f}"),
        ("hub wind speeds", f"{low:.2f} to {high:.2f} m/s"),
        ("largest Hs", f"{hs.max():.2f} m"),
    ]
    if site.model.unknown_dependence:
        rows.append(("wind and waves", "dependence unknown, so all isolines are equal"))
    if study.worst is not None:
        unit, factor = display_unit(study.worst.unit)
        conditions = "{:.1f} m/s, Hs {:.2f} m, Tp {:.1f} s".format(*study.worst.state)
        largest = f"{study.worst.value * factor:.4g} {unit} at {conditions}"
        rows.append((f"largest {study.worst.channel}", largest))

    return Document(
        name="contour",
        title=site.title,
        cover=Cover(
            kind="Environmental contour of a site",
            origin=f"Site {site.path.name}",
            lead=f"The {study.return_period:g}-year contour of wind speed, significant "
            "wave height Hs and peak period Tp follows from their joint distribution by the "
            "inverse first-order reliability method (IFORM).",
            tables=[Rows("Key results", rows)],
        ),
        alerts=study.worst.alerts if study.worst else (),
        summary=[Rows("Key results", rows), _thinned(isolines), marginals],
        details=[isolines, worst, fit, Bullets("Notes", notes)],
        sections=[
            Section("Design points", [isolines, marginals, Figures(["isolines_plan"])]),
            Section("Governing sea state", [worst]),
            Section("Joint distribution", [distribution]),
            Section("Goodness of fit", [fit, Figures(["fit_qq"])]),
            Section("Assumptions and limits", [Bullets("", [*notes, *_limits(study)])]),
        ],
        sheets=[
            ("Design points", [isolines, marginals]),
            ("Distribution", [distribution, fit, worst]),
            ("Isolines", [tables.line_table(study)]),
        ],
        drawings=lambda: site_drawings(study),
        attachments={site.path.stem + SITE_FILE.suffix: partial(write_site, site)} if fit else {},
        data=_site_data(study),
    )


def _thinned(table: Table) -> Table:
    """Return a table with at most eight evenly spaced rows, among them the last."""
    step = ceil(len(table.rows) / 8)
    return replace(table, rows=table.rows[::-step][::-1])


def _site_data(study: ContourStudy) -> dict:
    """Return the contour of a site as JSON data, with any fit and governing sea state."""
    optional: dict = {}
    if study.fitted is not None:
        report = study.fitted.record.report
        optional["fit"] = [
            {"variable": v.variable.name, "method": v.method, "states": study.fitted.fit.count}
            | {k: x for k, x in plain(v.goodness).items() if not k.endswith("quantiles")}
            for v in study.fitted.fit.variables
        ]
        optional["record"] = plain(report) | {"clean": report.clean}
    if study.worst is not None:
        speed, height, period = study.worst.state
        optional["worst"] = {
            "channel": study.worst.channel,
            "unit": study.worst.unit,
            "hub_wind_speed": speed,
            "hs": height,
            "tp": period,
            "expected_largest": study.worst.value,
            "settings": study.worst.settings,
        }
    return {
        "return_period": study.return_period,
        "beta": study.beta,
        "site": study.site.path,
        "title": study.site.title,
        "state_duration_h": study.site.state_duration,
        "hub_wind_speed_range": study.hub_range,
        "isolines": study.isolines,
        "marginals": study.marginals,
        "distribution": _distribution(study.site.model),
        "unknown_dependence": study.site.model.unknown_dependence,
        "notes": [*study.notes, *_record_notes(study)],
        "units": {"return_period": "years", "hub_wind_speed_range": "m/s"},
        **optional,
    }


def _distribution(distribution: JointDistribution) -> list[dict]:
    return [
        {"variable": v.name, "family": v.family, "parameters": v.parameters}
        for v in distribution.variables
    ]


def _pair_document(study: PairStudy) -> Document:
    """Return the report of the contours of two quantities of a record."""
    extremes, fit = tables.extreme_table(study), tables.fit_table(study.fitted)
    source = Path(study.fitted.record.source).name
    return Document(
        name="contour",
        title=f"{source}: {' and '.join(map(tables.label, study.names))}",
        cover=Cover(
            kind="Environmental contours of two quantities",
            origin=f"Record {source}",
            tables=[extremes],
        ),
        summary=[extremes],
        details=[fit, Bullets("Notes", study.notes)],
        sections=[
            Section("Contours", [Figures(["contours"])]),
            Section("Goodness of fit", [fit, Figures(["fit_qq"])]),
            Section("Assumptions and limits", [Bullets("", [*study.notes, *_limits(study)])]),
        ],
        sheets=[
            ("Extremes", [extremes]),
            ("Fit", [fit]),
            ("Contours", [tables.point_table(study)]),
        ],
        drawings=lambda: pair_drawings(study),
        data={
            "return_period": study.return_period,
            "beta": study.beta,
            "record": study.fitted.record.source,
            "variables": study.names,
            "contours": study.contours,
            "largest": {name: line.max(axis=0) for name, line in study.contours.items()},
            "distribution": _distribution(study.fitted.fit.model),
            "notes": study.notes,
            "units": {"variables": [UNITS[n] for n in study.names], "return_period": "years"},
        },
    )


def _limits(study: ContourStudy | PairStudy) -> list[str]:
    """Return the limits of the method, and how far a fitted record is extrapolated."""
    limits = [
        "Sea states are taken as independent and identically distributed. Seasons, directions and"
        " trends are not resolved by the contour.",
        "A contour does not include the short-term variability of a response within a sea state.",
    ]
    if study.fitted is not None:
        limits.append(
            f"The fitted data cover {study.fitted.years:.1f} years, against a return period"
            f" of {study.return_period:g} years. The extremes depend on the tails of the"
            " fitted distributions; check them in the quantile plot."
        )
    return limits


def _record_notes(study: ContourStudy) -> list[str]:
    return [] if study.fitted is None else record_notes(study.fitted.record)


def _site_notes(study: ContourStudy) -> list[str]:
    """Assumptions of the contour, and remarks on the record."""
    site = study.site
    return [
        f"The distribution gives the wind speed at {site.wind_height:g} m. At the hub"
        f" ({site.hub_height:g} m) it is {site.to_hub:.4g} times as high, by a power law with the"
        f" exponent {site.shear:g}.",
        f"The inverse first-order reliability method (IFORM) uses β = {study.beta:.4g}, for"
        f" {study.return_period:g} years of {site.state_duration:g}-hour sea states.",
        *study.notes,
        *_record_notes(study),
    ]
