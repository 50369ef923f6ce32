"""Report, terminal output and JSON document of environmental contours."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from fowtio.lifetime.contours import tables
from fowtio.lifetime.contours.pair import PairStudy
from fowtio.lifetime.contours.record_fit import record_notes
from fowtio.lifetime.contours.study import ContourStudy
from fowtio.report.document import Card, Pictures, Section, bullet_list, write_document
from fowtio.report.serialise import document, plain
from fowtio.report.table import Table, number
from fowtio.report.terminal import show_files, show_notes, show_rows, show_table
from fowtio.study.site import SITE_FILE, write_site
from model.metocean.joint_distribution import UNITS, JointDistribution


def write_contours(
    study: ContourStudy | PairStudy, folder: str | Path | None, *, figures: bool = True
) -> list[Path]:
    """Write the report of contours, and the site file of a fitted site.

    Parameters
    ----------
    folder : str or Path, or None
        Folder for `contour.html`, `contour.xlsx` and `figures/`; nothing is written without.
    figures : bool
        Whether figures are drawn.

    Returns
    -------
    list of Path
        Files written.
    """
    if folder is None:
        return []
    write = _write_pair if isinstance(study, PairStudy) else _write_site_contours
    return write(study, folder, figures=figures)


def show_contours(study: ContourStudy | PairStudy, files: Sequence[Path]) -> None:
    """Print contours in the terminal."""
    if isinstance(study, PairStudy):
        show_table(tables.fit_table(study.fitted))
        show_table(tables.extreme_table(study))
        show_notes(study.notes)
    else:
        low, high = study.hub_range
        rows = [
            ("depth", f"{number(study.site.depth, 'm', 0)} m"),
            ("return period", f"{study.return_period:g} years, β = {study.beta:.4f}"),
            ("hub wind speeds", f"{low:.2f} to {high:.2f} m/s"),
        ]
        show_rows(study.site.title, rows)
        for table in (
            *_fit_tables(study),
            tables.isoline_table(study),
            tables.marginal_table(study),
            *_worst_tables(study),
        ):
            show_table(table)
        show_notes(_site_notes(study))
    show_files(files)


def contours_json(study: ContourStudy | PairStudy, files: Sequence[Path]) -> dict:
    """Return contours as JSON data."""
    common = {"return_period": study.return_period, "beta": study.beta, "files": files}
    if isinstance(study, PairStudy):
        return document(
            common,
            record=study.fitted.record.source,
            variables=study.names,
            contours=study.contours,
            largest={name: line.max(axis=0) for name, line in study.contours.items()},
            distribution=_distribution(study.fitted.fit.model),
            notes=study.notes,
            units={"variables": [UNITS[n] for n in study.names], "return_period": "years"},
        )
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
        }
    return document(
        common,
        site=study.site.path,
        title=study.site.title,
        state_duration_h=study.site.state_duration,
        hub_wind_speed_range=study.hub_range,
        isolines=study.isolines,
        marginals=study.marginals,
        distribution=_distribution(study.site.model),
        notes=[*study.notes, *_record_notes(study)],
        units={"return_period": "years", "hub_wind_speed_range": "m/s"},
        **optional,
    )


def _distribution(distribution: JointDistribution) -> list[dict]:
    return [
        {"variable": v.name, "family": v.family, "parameters": v.parameters}
        for v in distribution.variables
    ]


def _write_site_contours(study: ContourStudy, folder: str | Path, **options) -> list[Path]:
    isolines, alone = tables.isoline_table(study), tables.marginal_table(study)
    distribution, site = tables.distribution_table(study.site.model), study.site

    def sections(pictures: Pictures) -> list[Section]:
        notes = _site_notes(study)
        return [
            Section(
                title="Design points",
                content=(isolines, alone, *_drawn(pictures, "isolines_plan", "contour_surface")),
            ),
            Section(title="Isolines by wind speed", content=_drawn(pictures, "isolines_panels")),
            Section(title="Worst state of a load", content=_worst_tables(study)),
            Section(
                title="Joint distribution",
                content=(distribution, *_drawn(pictures, "fit_marginals", "fit_conditionals")),
            ),
            Section(
                title="Goodness of fit", content=(*_fit_tables(study), *_drawn(pictures, "fit_qq"))
            ),
            Section(title="Record and notes", content=(bullet_list(notes),)),
        ]

    def drawings():
        from fowtio.lifetime.contours.figures import site_drawings

        return site_drawings(study)

    fitted = study.fitted is not None
    return write_document(
        folder,
        name="contour",
        kind="Environmental contour of a site",
        title=site.title,
        origin=f"Site {site.path.name}",
        cards=_site_cards(study),
        drawings=drawings,
        sections=sections,
        sheets=[
            ("Design points", [isolines, alone]),
            ("Distribution", [distribution, *_fit_tables(study), *_worst_tables(study)]),
            ("Isolines", [tables.line_table(study)]),
        ],
        files={f"{site.path.stem}{SITE_FILE.suffix}": lambda path: write_site(site, path)}
        if fitted
        else {},
        **options,
    )


def _write_pair(study: PairStudy, folder: str | Path, **options) -> list[Path]:
    extremes, fit = tables.extreme_table(study), tables.fit_table(study.fitted)

    def sections(pictures: Pictures) -> list[Section]:
        return [
            Section(title="Contours", content=(*_drawn(pictures, "contours"), extremes)),
            Section(title="Fit", content=(fit, *_drawn(pictures, "fit_qq"))),
            Section(title="Record and notes", content=(bullet_list(study.notes),)),
        ]

    def drawings():
        from fowtio.lifetime.contours.figures import pair_drawings

        return pair_drawings(study)

    source = Path(study.fitted.record.source).name
    return write_document(
        folder,
        name="contour",
        kind="Environmental contours of two quantities",
        title=f"{source}: {' and '.join(map(tables.label, study.names))}",
        origin=f"Record {source}",
        cards=_pair_cards(study),
        drawings=drawings,
        sections=sections,
        sheets=[
            ("Extremes", [extremes]),
            ("Fit", [fit]),
            ("Contours", [tables.point_table(study)]),
        ],
        **options,
    )


def _site_cards(study: ContourStudy) -> list[Card]:
    highest = max(study.isolines, key=lambda i: i.max_hs)
    return [
        _period_card(study),
        Card(
            label="Largest Hs in operation",
            value=f"{highest.max_hs:.2f} m",
            note=f"Tp {highest.tp_at_max_hs:.2f} s at {highest.hub_wind_speed:g} m/s",
        ),
        Card(
            label="Largest wind speed", value=f"{study.hub_range[1]:.1f} m/s", note="at hub height"
        ),
        Card(
            label="Largest Hs",
            value=f"{study.surface[..., 1].max():.2f} m",
            note="at any wind speed",
        ),
    ]


def _pair_cards(study: PairStudy) -> list[Card]:
    out = [_period_card(study)]
    for name, line in study.contours.items():
        largest = zip(line.max(axis=0), study.names, strict=True)
        out.append(
            Card(
                label=f"Extremes, {tables.METHODS[name]}",
                value=", ".join(f"{v:.2f} {UNITS[n]}" for v, n in largest),
                note="not in the same state",
            )
        )
    return out


def _period_card(study: ContourStudy | PairStudy) -> Card:
    years = f"{study.return_period:g} years"
    return Card(label="Return period", value=years, note=f"β = {study.beta:.3f}")


def _fit_tables(study: ContourStudy) -> tuple[Table, ...]:
    return () if study.fitted is None else (tables.fit_table(study.fitted),)


def _worst_tables(study: ContourStudy) -> tuple[Table, ...]:
    return () if study.worst is None else (tables.worst_table(study.worst),)


def _drawn(pictures: Pictures, *names: str) -> tuple:
    return tuple(pictures[n] for n in names if n in pictures)


def _record_notes(study: ContourStudy) -> list[str]:
    return [] if study.fitted is None else record_notes(study.fitted.record)


def _site_notes(study: ContourStudy) -> list[str]:
    """Assumptions of the contour, and remarks on the record."""
    site = study.site
    return [
        f"wind speed of the distribution at {site.wind_height:g} m; {site.to_hub:.4g} times that "
        "at the hub "
        f"({site.hub_height:g} m; power law, exponent {site.shear:g})",
        f"IFORM, beta = {study.beta:.4g} for {study.return_period:g} years of "
        f"{site.state_duration:g}-hour states",
        *study.notes,
        *_record_notes(study),
    ]
