"""Tables of fatigue and ultimate loads."""

from __future__ import annotations

from collections.abc import Callable, Sequence

import numpy as np

from fowtio.alerts import VERDICTS, Alert
from fowtio.analysis.wind import turbulence_intensity
from fowtio.lifetime.fatigue.basis import total_hours, turbulence_summary
from fowtio.lifetime.fatigue.design_loads import DesignLoads
from fowtio.lifetime.fatigue.results import LifetimeLoads, LineFatigue
from fowtio.lifetime.fatigue.ultimate import UltimateLoads
from fowtio.lifetime.fatigue.verdicts import LifeCheck, fatigue_result
from fowtio.lifetime.load_cases import conditions_label, dominant_sea, operation_label, total_height
from fowtio.lifetime.load_table import LoadTable
from fowtio.report.quantities import (
    DEL_NOTE,
    LOAD_UNITS,
    WORST_DIRECTION,
    channel_label,
    del_note,
    display_unit,
)
from fowtio.report.table import ROW, Table, columns, table_of
from model.conventions import HOURS_PER_YEAR
from model.loads.resultants import BASE_MOMENT

MEGA = 1e-6
MAX_SPEEDS = 30  # more wind speeds are listed in classes of 2 m/s


def basis_table(study: LifetimeLoads) -> Table:
    """Return the settings and data that the fatigue is based on."""
    curve, section, cases = study.curve, study.section, study.loads.all_cases
    slopes = f"{curve.slope:g}"
    if curve.knee:
        slopes += f", {curve.second_slope:g} below {curve.knee * MEGA:.1f} MPa"
    rows: tuple[tuple[str, str], ...] = (
        ("S–N curve", curve.name),
        ("Wöhler exponents", slopes),
        (
            "Section",
            f"{section.diameter:.3f} m by {1e3 * section.thickness:.1f} mm, modulus "
            f"{section.modulus:.3f} m³",
        ),
        ("Stress factor", f"{study.factor:.3f}, for stress concentration and thickness"),
        ("Cycle distribution", study.settings.method.replace("_", " ")),
        ("Load cases", str(len(cases))),
    )
    if hours := total_hours(cases):
        rows += (
            ("Total hours", f"{hours:g} h, {100 * hours / HOURS_PER_YEAR:.4g} % of a year"),
            ("Turbulence", turbulence_summary(cases)),
        )
    if study.loads.model.mooring is not None:
        dynamic = study.loads.model.mooring.dynamics is not None
        static = "quasi-static, which can underestimate tension ranges (option LineDynamics)"
        rows += (("Mooring lines", "dynamic" if dynamic else static),)
    return Table(name="basis", title="Basis", columns=columns("Quantity | Value"), rows=rows)


def notes_table(alerts: Sequence[Alert], notes: Sequence[str]) -> Table:
    """Return the warnings and notes for the workbook."""
    rows = [(alert.severity.capitalize(), str(alert)) for alert in alerts]
    rows += [("Note", note) for note in notes]
    return Table(name="notes", title="Notes", columns=columns("Kind | Text"), rows=tuple(rows))


def line_table(lines: Sequence[LineFatigue], coverage: float) -> Table:
    """Return the damage of every mooring line at its worst point."""
    cells: dict[str, Callable[[LineFatigue], object]] = {
        "Line": lambda f: f.line.name,
        "Component": lambda f: f.line.label + (", assumed" if f.line.fatigue_assumed else ""),
        "From end A [m:.0f]": lambda f: float(f.distance[f.worst]),
        "Damage [:.3e]": lambda f: float(f.damage.total[f.worst]),
        "Life [years:.1f]": lambda f: min(float(f.damage.life[f.worst]), 1e6),
        "Design fatigue factor [:.1f]": lambda f: f.line.fatigue_factor,
        "Verdict": lambda f: VERDICTS[
            fatigue_result(f.damage.total[f.worst] * f.line.fatigue_factor, coverage)
        ],
    }
    note = (
        "Tension-tension fatigue at the worst point of each line. Damage and life are without the "
        "design fatigue factor; lives are shown up to a million years."
    )
    return table_of("line_damage", "Damage of the mooring lines", lines, cells, note)


def verdict_table(checks: Sequence[LifeCheck]) -> Table:
    """Return whether each part reaches its design life, and why."""
    cells: dict[str, Callable[[LifeCheck], object]] = {
        "Part": lambda c: c.part,
        "Verdict": lambda c: str(c.verdict),
        "Fatigue life [years:.1f]": lambda c: min(c.life, 1e6),
        "Design fatigue factor [:.1f]": lambda c: c.factor,
        "Factored life [years:.1f]": lambda c: min(c.life, 1e6) / c.factor,
        "Design life [years:.0f]": lambda c: c.years,
    }
    note = (
        "A part passes when its fatigue life over the design fatigue factor reaches the design"
        " life."
    )
    for text in dict.fromkeys(c.assumption for c in checks if c.assumption):
        parts = ", ".join(c.part for c in checks if c.assumption == text)
        note = f"{note} {parts}: {text[0].lower()}{text[1:]}"
    return table_of("verdicts", "Verdicts", checks, cells, note)


def speed_table(study: LifetimeLoads) -> Table:
    """Return the fraction of every operating point in time and damage."""
    k = study.loads.statistics.index(BASE_MOMENT)
    loads = study.loads
    damage, probability = study.tower.by_case[:, study.worst], loads.probability
    speeds = np.array([0.0 if s.parked else s.wind_speed for s in loads.cases])
    if len(np.unique(speeds[probability > 0])) > MAX_SPEEDS:
        speeds = np.where(speeds > 0, 2 * (speeds // 2) + 1, 0.0)
    rows = []
    for speed in np.unique(speeds[probability > 0]):
        cases = (speeds == speed) & (probability > 0)
        variance = np.average(
            loads.statistics.std[cases, k] ** 2, weights=probability[cases] + 1e-300
        )
        fraction = damage[cases].sum() / max(damage.sum(), 1e-300)
        rows.append(
            (
                "parked" if speed == 0 else f"{speed:.3g} m/s",
                float(probability[cases].sum() * HOURS_PER_YEAR),
                float(damage[cases].sum()),
                float(100 * fraction),
                float(np.sqrt(variance) * MEGA),
            )
        )
    return Table(
        name="damage_by_speed",
        title="Damage by operating point",
        columns=columns(
            "Operating point | Hours per year [:.1f] | Damage [:.3e] | Fraction of damage [%:.1f]",
            "σ of tower-base moment [MN m:.2f]",
        ),
        rows=tuple(rows),
    )


def case_table(study: LifetimeLoads) -> Table:
    """Return all load cases with the tower-base moment, its DEL and damage."""
    loads, cases, k = study.loads, study.loads.cases, study.loads.statistics.index(BASE_MOMENT)
    damage, options = study.tower.by_case[:, study.worst], loads.model.options
    cells = {
        "Load case": lambda i: cases[i].name,
        "DLC": lambda i: cases[i].design_case,
        "Wind speed [m/s:.2f]": lambda i: float(cases[i].wind_speed),
        "Turbulence [%:.1f]": lambda i: (
            100 * float(turbulence_intensity(cases[i], options)) if cases[i].wind_speed else None
        ),
        "Hs [m:.2f]": lambda i: total_height(cases[i]),
        "Tp [s]": lambda i: dominant_sea(cases[i]).peak_period,
        "Wave heading [deg:.0f]": lambda i: float(np.degrees(dominant_sea(cases[i]).heading)),
        "Wind heading [deg:.0f]": lambda i: float(np.degrees(cases[i].wind_heading)),
        "Turbine": lambda i: operation_label(cases[i]),
        "Hours per year [:.2f]": lambda i: float(cases[i].hours),
        "Mean moment [MN m:.2f]": lambda i: float(loads.statistics.mean[i, k] * MEGA),
        "σ of moment [MN m:.2f]": lambda i: float(loads.statistics.std[i, k] * MEGA),
        "DEL [MN m:.2f]": lambda i: float(loads.statistics.equivalent[i, k] * MEGA),
        "Expected extreme [MN m:.2f]": lambda i: float(loads.statistics.largest[i, k] * MEGA),
    }
    if study.has_verdict:
        cells["Damage [:.3e]"] = lambda i: float(damage[i])
    note = f"Tower-base moment. {WORST_DIRECTION} {del_note(loads.settings)}"
    if any(case.more_seas for case in cases):
        note += " Hs is that of all seas together; Tp and heading are those of the highest sea."
    if study.interpolation is not None:
        note += " These are the solved rows; their hours are weights that stand for all rows."
    return table_of("states", "Load cases", range(len(cases)), cells, note)


def failure_table(loads: LoadTable, count: int | None = None) -> Table:
    """Return the load cases without a result, or some of them, the most probable first."""
    failed = sorted(loads.failed, key=lambda failure: -failure.case.hours)[:count]
    cells = {
        "Load case": lambda f: f.case.name,
        "Conditions": lambda f: conditions_label(f.case),
        "Probability [%:.4f]": lambda f: 100 * f.case.hours / loads.year,
        "Reason": lambda f: f.reason,
    }
    return table_of("failed", "Failed load cases", failed, cells, loads.doubt())


def error_table(design: DesignLoads) -> Table:
    """Return the standard errors of the design loads."""
    rows = []
    for k, name in enumerate(design.channels):
        unit, factor = display_unit(design.units[k])
        errors = factor * np.array([design.equivalent_error[k], design.extreme_error[k]])
        rows.append((name, unit, *(float(e) if np.isfinite(e) else None for e in errors)))
    return Table(
        name="standard_errors",
        title="Standard errors of the design loads",
        columns=columns("Channel", "Unit", f"Lifetime DEL [{ROW}]", f"Design extreme [{ROW}]"),
        rows=tuple(rows),
        note="Sampling error of the closed-loop simulation. The errors of all load cases are taken "
        "as fully correlated. An extrapolated extreme (DLC 1.1) has no estimate.",
    )


def design_table(design: DesignLoads) -> Table:
    """Return DEL, design extreme and governing load case of every channel."""

    def governing(value: Callable[[int, int], object]) -> Callable[[int], object]:
        """Value at the governing design load case, None for a channel without extremes."""
        return lambda k: value(design.governing[k], k) if design.extreme[:, k].any() else None

    def shown(k: int, value: float) -> float:
        return value * display_unit(design.units[k])[1]

    cells: dict[str, Callable[[int], object]] = {
        "Channel": lambda k: design.channels[k],
        "Quantity": lambda k: channel_label(design.channels[k]),
        "Unit": lambda k: display_unit(design.units[k])[0],
    }
    if np.any(design.equivalent):
        cells[f"Lifetime DEL [{ROW}]"] = lambda k: (
            shown(k, float(design.equivalent[k])) if design.units[k] in LOAD_UNITS else None
        )
    note = f"{WORST_DIRECTION} {DEL_NOTE}"
    if design.design_cases:
        cells |= {
            f"Design extreme [{ROW}]": governing(
                lambda row, k: shown(k, float(design.extreme[row, k]))
            ),
            "DLC": governing(lambda row, k: design.design_cases[row] or None),
            "Safety factor [:.2f]": governing(lambda row, k: float(design.safety[row, k])),
            "Governing load case": governing(lambda row, k: conditions_label(design.cases[row][k])),
        }
        note += (
            " Extremes are expected values in the duration of a load case, of loads times the"
            " partial safety factor; the blade root in DLC 1.1 has the value exceeded once in the"
            " return period."
        )
    rows = [k for k, unit in enumerate(design.units) if design.design_cases or unit in LOAD_UNITS]
    return table_of("design", "Design loads", rows, cells, note)


def extremes_table(design: DesignLoads) -> Table:
    """Return the factored extremes of every channel in every design load case."""

    def cell(row: int) -> Callable[[int], float | None]:
        return lambda k: float(design.extreme[row, k] * display_unit(design.units[k])[1]) or None

    cells = {
        "Channel": lambda k: design.channels[k],
        "Unit": lambda k: display_unit(design.units[k])[0],
        **{
            f"{f'DLC {name}' if name else 'Other load cases'} [{ROW}]": cell(row)
            for row, name in enumerate(design.design_cases)
        },
    }
    return table_of(
        "extremes",
        "Extremes by design load case",
        range(len(design.channels)),
        cells,
        "Loads with the partial safety factors. DLC 1.1 of a site is for the blade root only.",
    )


def ultimate_table(loads: UltimateLoads) -> Table:
    """Return the ultimate loads of all channels by several definitions."""

    def load(values: np.ndarray) -> Callable[[int], float]:
        return lambda k: float(values[k] * display_unit(loads.units[k])[1])

    years = f"{loads.return_period:g} years"
    cells = {
        "Channel": lambda k: loads.channels[k],
        "Unit": lambda k: display_unit(loads.units[k])[0],
        f"|μ| + σ [{ROW}]": load(loads.objective),
        f"Expected largest [{ROW}]": load(loads.expected),
        f"90 % fractile [{ROW}]": load(loads.fractile),
        "Governing load case": lambda k: conditions_label(loads.governing[k]),
        f"Once in {years}, all load cases [{ROW}]": load(loads.long_term),
        f"Contour of {years} [{ROW}]": load(loads.contour),
        f"Contour, 90 % [{ROW}]": load(loads.contour_fractile),
        "State of the contour": lambda k: conditions_label(loads.contour_case[k]),
    }
    note = (
        "Largest in a load case's duration, with the sign of the mean; without safety factors (IEC"
        " 61400-3: 1.35 on normal design situations). The value of all load cases extrapolates"
        " Gaussian responses: too high where the controller limits the thrust that causes them. For"
        " a resultant it takes the mean and the largest σ in the same direction, which is"
        " conservative."
    )
    title = "Ultimate loads by several definitions"
    return table_of("ultimate", title, range(len(loads.channels)), cells, note)
