"""Comparisons as tables, figures, a report and JSON."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from fowtio.alerts import has_errors
from fowtio.atomic import slug
from fowtio.report.document import Bullets, Cover, Document, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import (
    DEL_NOTE,
    LOAD_UNITS,
    at_rest,
    channel_label,
    display_unit,
    dof_label,
    tension_names,
)
from fowtio.report.table import ROW, Column, Table, columns
from fowtio.results.charts import spectrum_chart, transfer_chart
from fowtio.validation.compare.results import CaseComparison, Comparison
from fowtio.validation.compare.sources import FIGURES

_HEADINGS = {"equivalent": "DEL"}  # other figures keep their names
_AVERAGED = (
    " Narrow peaks of time series are lower and wider than those of models: their spectra are "
    "averages over segments of at most 1000 s."
)
_SHOWN = ("mean", "std", "maximum", "equivalent")  # on the terminal
_MAIN = ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TTDspFA", "NcIMUTAxs", "TwrBsMyt")


def source_table(comparison: Comparison) -> Table:
    """Return what is compared, with sea and wind of every load case."""
    rows = [
        (source.label, source.kind, side.case, side.wind_speed, side.wave_height, side.wave_period)
        for case in comparison.cases
        for source, side in zip(comparison.sources, case.sides, strict=True)
    ]
    return Table(
        name="sources",
        title="Sources and their conditions",
        columns=columns("Source | Kind | Load case | Wind [m/s:.2f] | Hs [m:.2f] | Te [s:.2f]"),
        rows=tuple(rows),
        note="Te: energy period of the waves.",
    )


def period_table(comparison: Comparison) -> Table | None:
    """Return the natural periods of the sources that have them; None without two."""
    sources = [s for s in comparison.sources if s.periods]
    modes = dict.fromkeys(mode for s in sources for mode in s.periods)
    if len(sources) < 2:
        return None
    return Table(
        name="periods",
        title="Natural periods",
        columns=_columns("Mode", [s.label for s in sources], "s"),
        rows=tuple(
            (dof_label(mode), *_with_differences([s.periods.get(mode) for s in sources]))
            for mode in modes
        ),
        note=f"In load case {comparison.cases[0].name}. Differences are from the first source.",
    )


def case_table(
    comparison: Comparison,
    case: CaseComparison,
    channels: Sequence[str] = (),
    figures: Sequence[str] = FIGURES,
) -> Table:
    """Tabulate statistics of channels in one load case, with a column for each source.

    Parameters
    ----------
    channels : sequence of str
        By default all channels that two sources have.
    figures : sequence of str
        Names of the statistics, among `FIGURES`.
    """
    units = case.units
    rows = []
    for figure in figures:
        for name in channels or case.shared:
            unit, factor = display_unit(units[name])
            # `case.sides` holds the results of each source in this load case.
            values = [side.value(name, figure) for side in case.sides]
            shown = [None if v is None else v * factor for v in values]
            std = (case.sides[0].value(name, "std") or 0.0) * factor
            moving = [v for v in shown if v is not None and not at_rest(v, unit)]
            # Channels at rest have no row, and only loads have a DEL.
            if moving and (figure != "equivalent" or units[name] in LOAD_UNITS):
                label = f"{channel_label(name)}, {_HEADINGS.get(figure, figure)}"
                rows.append((label, unit, *_with_differences(shown, std)))
    times = ", ".join(
        f"{label} {side.duration:.0f} s"
        for label, side in zip(comparison.labels, case.sides, strict=True)
    )
    return Table(
        name=f"case_{slug(case.name)}",
        title=f"Statistics, {case.name}",
        columns=_columns("Quantity | Unit", comparison.labels, ROW),
        rows=tuple(rows),
        note=(
            "Extremes are expected values for models and observed values for time series, in these"
            f" durations: {times}. {DEL_NOTE} Differences are from the first source, in per cent"
            " of its value, or of its standard deviation where that is larger."
        ),
    )


def _columns(first: str, labels: Sequence[str], unit: str) -> tuple[Column, ...]:
    """Return the columns of values, and of their differences from the first ones."""
    out = (*columns(first), Column(name=labels[0], unit=unit))
    for label in labels[1:]:
        out += (Column(name=label, unit=unit), *columns("Diff. [%:.1f]"))
    return out


def _with_differences(values: Sequence[float | None], scale: float = 0.0) -> list[float | None]:
    """Return values, each but the first followed by its difference from the first [%].

    A difference is relative to the first value, or to `scale` if that is larger. It is None for a
    value that is zero or missing.
    """
    first = values[0]
    out = [first]
    for value in values[1:]:
        if value and first is not None and (size := max(abs(first), scale)) > 0:
            out += [value, 100 * (value - first) / size]
        else:
            out += [value, None]
    return out


def drawings(comparison: Comparison) -> Iterator[Drawing]:
    """Yield transfer functions and spectra of every load case, a line for each source."""

    for case in comparison.cases:
        if not any(side.spectra.names for side in case.sides):  # records at rest
            continue
        transfers = [curves for curves in case.plot.waves() if curves.names]
        if len(transfers) > 1:
            yield Drawing(
                name=f"rao_{slug(case.name)}",
                group=case.name,
                title=f"Motions and loads in waves: {case.name}",
                caption="Per metre of wave amplitude, in the main heading. Time series are shown "
                f"where their coherence with the waves is at least 0.5.{_AVERAGED}",
                figure=transfer_chart(transfers),
            )
        yield Drawing(
            name=f"spectra_{slug(case.name)}",
            group=case.name,
            title=f"Response spectra: {case.name}",
            caption=f"One-sided spectra.{_AVERAGED}",
            figure=spectrum_chart(case.plot.spectra()),
        )


def comparison_document(comparison: Comparison) -> Document:
    """Return the report of a comparison.

    The terminal shows the natural periods and the main channels of the first load case.
    """
    sources = [source_table(comparison), period_table(comparison)]
    tables = {case.name: case_table(comparison, case) for case in comparison.cases}
    paths = [source.path for source in comparison.sources]
    notes = [Bullets(source.label, source.notes) for source in comparison.sources]
    return Document(
        name="comparison",
        title=" – ".join(comparison.labels),
        cover=Cover(kind="Comparison", origin=", ".join(map(str, paths)), tables=sources),
        summary=comparison.tables[:3],
        sections=[
            *(Section(f"Load case {n}", [table, Figures(group=n)]) for n, table in tables.items()),
            Section("Alerts and assumptions of the models", notes),
        ],
        alerts=comparison.alerts,
        passed=not has_errors(comparison.alerts),
        drawings=lambda: drawings(comparison),
        sheets=[("Sources", sources), *((name, [table]) for name, table in tables.items())],
        data=_data(comparison),
    )


def all_tables(comparison: Comparison) -> list[Table]:
    """Return sources, natural periods and the main channels of every load case."""
    tables = [source_table(comparison), period_table(comparison)]
    tables += [case_table(comparison, s, _main_channels(s), _SHOWN) for s in comparison.cases]
    return [table for table in tables if table is not None]


def _main_channels(case: CaseComparison) -> list[str]:
    """Return the main motions and loads, and the line with the largest tension."""
    lines = tension_names(case.shared)
    lines.sort(key=lambda name: -max(side.value(name, "std") or 0.0 for side in case.sides))
    return [name for name in _MAIN if name in case.shared] + lines[:1]


def _data(comparison: Comparison) -> dict:
    """Return the conditions and statistics of all load cases and sources for the JSON document."""
    cases = {
        case.name: {
            "conditions": {
                label: {k: getattr(side, k) for k in ("wind_speed", "wave_height", "wave_period")}
                for label, side in zip(comparison.labels, case.sides, strict=True)
            },
            "channels": {
                name: {
                    label: {figure: side.value(name, figure) for figure in FIGURES}
                    for label, side in zip(comparison.labels, case.sides, strict=True)
                    if name in side.names
                }
                for name in case.units
            },
        }
        for case in comparison.cases
    }
    units = {name: unit for case in comparison.cases for name, unit in case.units.items()}
    return {
        "states": cases,
        "units": {
            "periods": "s",
            "wind_speed": "m/s",
            "wave_height": "m",
            "wave_period": "s",
            "channels": units,
        },
        "sources": [
            {"label": s.label, "path": s.path, "kind": s.kind, "periods": s.periods}
            for s in comparison.sources
        ],
    }
