"""Tables of environmental contours."""

from __future__ import annotations

import numpy as np

from fowtio.lifetime.contours.pair import PairStudy
from fowtio.lifetime.contours.record_fit import RecordFit
from fowtio.lifetime.contours.surface import ContourSurface
from fowtio.lifetime.contours.worst_state import WorstState
from fowtio.report.quantities import display_unit
from fowtio.report.table import Table, columns, table_of
from fowtio_model.environment.metocean.joint_distribution import UNITS, JointDistribution

LABELS = {
    "wind_speed": "Wind speed",
    "significant_height": "Hs",
    "peak_period": "Tp",
    "zero_crossing_period": "Tz",
}
METHODS = {
    "iform": "IFORM",
    "highest_density": "highest density",
    "direct_sampling": "direct sampling",
}
PARAMETERS = {
    "mean_log": "mean of ln Tp",
    "std_log": "std of ln Tp",
    "variance_log": "variance of ln Tp",
}


def isoline_table(study: ContourSurface) -> Table:
    """Return the states of largest height and period on every isoline."""
    isolines = study.isolines
    cells: dict[str, list] = {
        "Hub wind speed [m/s]": [line.hub_wind_speed for line in isolines],
        "Largest Hs [m:.2f]": [line.max_hs for line in isolines],
        "Associated Tp [s]": [line.tp_at_max_hs for line in isolines],
        "Largest Tp [s]": [line.max_tp for line in isolines],
        "Associated Hs [m:.2f]": [line.hs_at_max_tp for line in isolines],
    }
    if study.reference:
        # The contour of one year is smaller, so it can lack the highest wind speeds.
        by_wind_speed = {line.hub_wind_speed: line for line in study.reference}
        one_year = [by_wind_speed.get(line.hub_wind_speed) for line in isolines]
        cells["Hs, 1 year [m:.2f]"] = [line.max_hs if line else None for line in one_year]
        cells["Tp, 1 year [s]"] = [line.tp_at_max_hs if line else None for line in one_year]

    intervals = [line.max_hs_interval for line in isolines]
    if any(ends is not None for ends in intervals):
        cells["Hs from [m:.2f]"] = [None if ends is None else float(ends[0]) for ends in intervals]
        cells["Hs to [m:.2f]"] = [None if ends is None else float(ends[1]) for ends in intervals]

    title = f"Design points of the {study.return_period:g}-year contour"
    note = "The Tp associated with the largest Hs is the conditional median."
    return table_of("isolines", title, cells, note)


def marginal_table(study: ContourSurface) -> Table:
    """Return mean and extremes of wind speed, Hs and Tp, each alone."""
    cells: dict[str, list] = {
        "Quantity": [label(m.variable) for m in study.marginals],
        "Unit": [UNITS[m.variable] for m in study.marginals],
        "Mean [:.2f]": [m.mean for m in study.marginals],
        "1 year [:.2f]": [m.one_year for m in study.marginals],
    }
    if study.return_period != 1.0:
        cells[f"{study.return_period:g} years [:.2f]"] = [m.return_value for m in study.marginals]
    height = f"{study.site.wind_height:g} m"
    note = f"Return values of each quantity alone. The wind speed is at {height}."
    return table_of("marginals", "Marginal distributions", cells, note)


def line_table(study: ContourSurface) -> Table:
    """Return the points of all isolines."""
    headings = columns("Hub wind speed [m/s] | Hs [m] | Tp [s:.3f]")
    rows = tuple(tuple(point) for i in study.isolines for point in i.line.tolist())
    return Table(name="lines", title="Isolines", columns=headings, rows=rows)


def distribution_table(distribution: JointDistribution) -> Table:
    """Return the parameters of a joint distribution with their coefficients."""
    rows = []
    for variable in distribution.variables:
        for name, parameter in variable.parameters.items():
            given = f", x = {label(parameter.given)}" if parameter.given else ""
            values = [f"{c:.6g}".replace("-", "−") for c in parameter.coefficients]
            rows.append(
                (
                    label(variable.name),
                    variable.family.replace("_variance", "").capitalize(),
                    PARAMETERS.get(name, name),
                    parameter.form + given,
                    *(values + ["", ""])[:3],  # blank cells for unused coefficients
                )
            )
    return Table(
        name="distribution",
        title="Joint distribution",
        columns=columns("Variable | Distribution | Parameter | Form | c1 | c2 | c3"),
        rows=tuple(rows),
        note="The forms are constant: c1; power: c1 + c2 x^c3; exponential: c1 + c2 exp(c3 x); "
        "hyperbolic: c1 + c2/(1 + c3 x).",
    )


def fit_table(fitted: RecordFit) -> Table:
    """Return the goodness of the fit of every variable."""
    fits = fitted.fit.variables
    cells: dict[str, list] = {
        "Variable": [label(v.variable.name) for v in fits],
        "Method": [v.method.replace("_", " ") for v in fits],
        "Sea states [:.0f]": [float(fitted.fit.count)] * len(fits),
        "Coefficients [:.0f]": [float(v.goodness.free) for v in fits],
        "Log-likelihood [:.0f]": [v.goodness.log_likelihood for v in fits],
        "AIC [:.0f]": [v.goodness.aic for v in fits],
        "KS distance [:.4f]": [v.goodness.ks_distance for v in fits],
        "KS p-value [:.3f]": [v.goodness.ks_probability for v in fits],
    }
    note = (
        "AIC: Akaike information criterion. The Kolmogorov–Smirnov (KS) p-value assumes "
        "independent samples. Hourly data are correlated, so it is small for long records."
    )
    return table_of("goodness", "Goodness of fit", cells, note)


def worst_table(worst: WorstState) -> Table:
    """Return a table of the sea state that makes the load largest at each wind speed."""
    unit, factor = display_unit(worst.unit)
    rows = tuple(
        (*state, float(value * factor))
        for state, value in zip(worst.by_speed.tolist(), worst.values, strict=True)
    )
    load = f"{worst.channel}, expected maximum [{unit}]"
    return Table(
        name="search",
        title=f"Sea states on the contour that maximise {worst.channel}",
        columns=columns("Hub wind speed [m/s] | Hs [m:.2f] | Tp [s]", load),
        rows=rows,
    )


def extreme_table(study: PairStudy) -> Table:
    """Return a table of the two points of each contour at which one quantity is largest."""
    first, second = map(label, study.names)
    first_unit, second_unit = (UNITS[n] for n in study.names)
    rows = []
    for name, line in study.contours.items():
        # Each is a point (first, second). In the table, the maximised quantity comes first.
        at_largest_first, at_largest_second = line[np.argmax(line, axis=0)].tolist()
        rows.append((METHODS[name], *at_largest_first, *reversed(at_largest_second)))
    headings = columns(
        f"Method | Largest {first} [{first_unit}:.2f] | Associated {second} [{second_unit}:.2f]",
        f"Largest {second} [{second_unit}:.2f] | Associated {first} [{first_unit}:.2f]",
    )
    title = f"Extremes of the {study.return_period:g}-year contours"
    return Table(name="extremes", title=title, columns=headings, rows=tuple(rows))


def point_table(study: PairStudy) -> Table:
    """Return the points of all contours."""
    headings = columns("Method", *(f"{label(n)} [{UNITS[n]}:.3f]" for n in study.names))
    rows = tuple((METHODS[n], *p) for n, line in study.contours.items() for p in line.tolist())
    return Table(name="points", title="Contours", columns=headings, rows=rows)


def label(name: str) -> str:
    """Return the symbol or name of a quantity."""
    return LABELS.get(name, name)
