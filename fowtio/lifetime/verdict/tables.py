"""Tables of fatigue and ultimate loads."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import compress, groupby

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.lifetime.extremes.design_loads import DesignLoads
from fowtio.lifetime.extremes.ultimate import UltimateLoads
from fowtio.lifetime.fatigue.basis import listed_cases, total_hours, turbulence_summary
from fowtio.lifetime.fatigue.members import fatigue_life, two_digits
from fowtio.lifetime.isolines import hub_wind_range, site_reliability_index
from fowtio.lifetime.load_cases import EXTRAPOLATED, NORMAL, conditions_label
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.checks import worst_by_line
from fowtio.lifetime.moorings.report import factor_rows
from fowtio.lifetime.site import Site
from fowtio.lifetime.verdict.by_wind_speed import WindStatistics
from fowtio.lifetime.verdict.deficits import LowerBounds
from fowtio.lifetime.verdict.plan import condition_columns
from fowtio.lifetime.verdict.results import LifetimeLoads
from fowtio.report.quantities import (
    DEL_NOTE,
    LOAD_UNITS,
    WORST_DIRECTION,
    channel_label,
    del_note,
    display_unit,
    dof_label,
)
from fowtio.report.table import ROW, Leading, Table, columns, table_of, transposed
from fowtio.results.corrections import corrected_subject, correction_sentence
from fowtio_model.conventions import HOURS_PER_YEAR, PLATFORM_DOFS
from fowtio_model.environment.metocean.contours import highest_sea
from fowtio_model.environment.metocean.joint_distribution import WIND, marginal_mean
from fowtio_model.loads.resultants import BASE_MOMENT

MEGA = 1e-6


def _display_units(units: Sequence[str]) -> tuple[tuple[str, ...], np.ndarray]:
    """Return the units (c) of channels in reports, and the factors (c,) from SI."""
    shown, factors = zip(*map(display_unit, units), strict=True)
    return shown, np.array(factors)


def correction_note(loads: LoadTable, channels: Collection[str]) -> str:
    """Return in which load cases nonlinear records correct some `channels`; empty if in none."""
    shown = set(channels)
    affected = {case.name: shown.intersection(names) for case, names in loads.corrected.items()}
    return correction_sentence(affected)


def with_correction_note(table: Table, loads: LoadTable, channels: Collection[str]) -> Table:
    """Return a table of some `channels` with their `correction_note`."""
    return replace(table, note=f"{table.note} {correction_note(loads, channels)}".strip())


def basis_table(study: LifetimeLoads) -> Table:
    """Return the settings and data that the fatigue is based on."""
    curve, section = study.curve, study.section
    cases = study.loads.all_cases
    slopes = f"{curve.slope:g}"
    if curve.knee:
        slopes += f", {curve.second_slope:g} below {curve.knee * MEGA:.1f} MPa"
    rows: tuple[tuple[str, str], ...] = (
        ("Duration of a load case", f"{study.loads.settings.duration:g} s, for the extremes"),
        ("S–N curve", curve.name),
        ("Slopes of the S–N curve", slopes),
        (
            "Section",
            f"{study.weakest_station.label}, {section.diameter:.3f} m by"
            f" {1e3 * section.thickness:.1f} mm, modulus {section.modulus:.3f} m³",
        ),
        ("Stress factor", f"{study.factor:.3f}, for stress concentration and thickness"),
        ("Design fatigue factor of the tower", f"{study.settings.design_factor:g}"),
        ("Cycle distribution", study.settings.method.replace("_", " ")),
    )
    if study.site or study.hindcast or EXTRAPOLATED in study.design.design_cases:
        rows = (("Return period", f"{study.return_period:g} years"), *rows)
    concentrations = study.settings.concentration, study.members and study.member_concentration
    for part, factor in zip(("tower", "members"), concentrations, strict=True):
        if factor:
            rows += ((f"Stress concentration factor of the {part}", f"{factor:g}"),)
    hours = total_hours(cases)
    if hours:
        rows += (
            ("Total hours", f"{hours:g} h, {100 * hours / HOURS_PER_YEAR:.4g} % of a year"),
            ("Turbulence", turbulence_summary(cases)),
        )
    if study.loads.model.mooring is not None:
        dynamic = study.loads.model.mooring.dynamics is not None
        static = "quasi-static, which can underestimate tension ranges"
        rows += (("Mooring lines", "dynamic" if dynamic else static),)
        curves = dict.fromkeys(line.curve.name for line in study.strengths if line.curve)
        rows += (("Fatigue curves of the lines", ", ".join(curves)), *factor_rows(study.settings))
    return Table(name="basis", title="Basis", columns=columns("Quantity | Value"), rows=rows)


def site_table(site: Site, return_period: float) -> Table:
    """Return the main values of the distribution of a site."""
    mean_wind = site.to_hub * marginal_mean(site.model, WIND)
    rows = [("Mean wind speed at the hub", f"{mean_wind:.1f} m/s, {site.hub_height:.0f} m high")]
    for years in (1.0, return_period):
        _, height, period = highest_sea(site.model, site_reliability_index(site, years))
        if site.wind_class:
            wind = f"of class {site.wind_class.upper()}"
        else:
            _, highest_wind = hub_wind_range(site, years)
            wind = f"{highest_wind:.1f} m/s"
        rows.append((f"{years:g}-year storm", f"wind {wind}, Hs {height:.1f} m, Tp {period:.1f} s"))
    peak = "from Hs and Tp" if site.gamma is None else f"{site.gamma:g}"
    rows += [
        ("Wave spectrum", f"JONSWAP, long-crested, peak factor {peak}"),
        ("Operating range", f"{site.cut_in:g} to {site.cut_out:g} m/s"),
        ("Water depth", f"{site.depth:g} m"),
    ]
    note = "The appendix has the conditions that were solved, with any currents and water levels."
    headings = columns("Quantity | Value")
    return Table(name="site", title="Site", columns=headings, rows=tuple(rows), note=note)


def period_table(point: OperatingPoint, *, with_tower: bool = True) -> Table:
    """Return the natural periods of the platform, and on request of the tower, in one row."""
    omega = dict(zip(point.modes.names, point.modes.frequency.tolist(), strict=True))
    periods = {  # a motion without stiffness has no period
        f"{dof_label(name)} [s]": 2 * np.pi / omega[name] if omega[name] > 1e-6 else None
        for name in (*PLATFORM_DOFS, *(("tower_fa1", "tower_ss1") if with_tower else ()))
        if name in omega
    }
    return Table(
        name="periods",
        title=f"Natural periods ({point.label})",
        columns=columns(*periods),
        rows=(tuple(periods.values()),),
        note="The periods change with wind, rotor speed and blade pitch.",
    )


def notes_table(alerts: Sequence[Alert], notes: Sequence[str]) -> Table:
    """Return the warnings and notes for the workbook."""
    rows = [(alert.severity.capitalize(), str(alert)) for alert in alerts]
    rows += [("Note", note) for note in notes]
    return Table(name="notes", title="Notes", columns=columns("Kind | Text"), rows=tuple(rows))


def line_table(study: LifetimeLoads) -> Table:
    """Return the strength, the design tension and the fatigue life of every intact line."""
    lines = study.strengths
    cells: dict[str, list] = {
        "Line": [line.name for line in lines],
        "Component": [line.label + (", assumed" if line.fatigue_assumed else "") for line in lines],
        "MBL [kN:.0f]": [line.breaking_load / 1e3 for line in lines],
        "Source of the MBL": [line.source for line in lines],
    }
    if study.moorings is not None:
        worst = {load.line: load for load in worst_by_line(study.moorings.intact)}
        lifted = {load.line for load in study.moorings.anchors if load.intact and load.uplift}
        cells |= {
            "Design tension [kN:.0f]": [worst[line].design.max() / 1e3 for line in lines],
            "Utilisation [:.2f]": [worst[line].utilisation for line in lines],
            "Governing load case": [worst[line].case.name for line in lines],
            "Anchor uplift": ["yes" if line.name in lifted else "no" for line in lines],
        }
    if study.has_verdict:
        lives = {x.line: fatigue_life(x.damage, x.line.fatigue_factor) for x in study.lines}
        cells["Design fatigue factor"] = [line.fatigue_factor for line in lines]
        cells["Fatigue life [years]"] = [two_digits(lives.get(line)) for line in lines]
    note = (
        "MBL: minimum breaking load. Assumed values follow from mass, volume and stiffness in the "
        "mooring file. Corrosion counts only where the source states it; fatigue has half of it. "
        "Power cables are not checked, nor is the holding capacity of anchors; drag-embedment "
        "anchors do not resist uplift."
    )
    if study.directions.are_chosen:
        note += (
            " Each line has its worst direction, so lines that are equivalent by symmetry share"
            " their tension and their life."
        )
    return table_of("lines", "Mooring lines", cells, note)


def case_table(study: LifetimeLoads) -> Table:
    """Return all load cases with the tower-base moment, its DEL and damage."""
    loads, cases, statistics = study.loads, study.loads.cases, study.loads.statistics
    k = statistics.index(BASE_MOMENT)
    cells = condition_columns(cases, loads.model) | {
        "Mean moment [MN m:.2f]": statistics.mean[:, k] * MEGA,
        "σ of moment [MN m:.2f]": statistics.std[:, k] * MEGA,
        "DEL [MN m:.2f]": statistics.equivalent_range[:, k] * MEGA,
        "Expected extreme [MN m:.2f]": statistics.largest[:, k] * MEGA,
    }
    if study.has_tower_damage:
        base = study.stations[0].damage
        cells["Damage at the weakest station [:.3e]"] = study.tower.by_case[:, study.worst]
        cells["Damage [:.3e]"] = base.by_case[:, base.total.argmax()]
    if corrected := loads.corrected:
        cells["Corrected"] = [
            corrected_subject(corrected[c]) if c in corrected else None for c in cases
        ]
    note = f"Tower-base moment. {WORST_DIRECTION} {del_note(loads.settings)}"
    if study.has_tower_damage:
        note += " The damages are without the design fatigue factor."
    if any(case.more_seas for case in cases):
        note += " Hs is that of all seas together; Tp and heading are those of the highest sea."
    if study.interpolation is not None:
        note += " These are the solved rows; their hours are weights that stand for all rows."
    return table_of("states", "Load cases", cells, note)


def tower_table(study: LifetimeLoads) -> Table:
    """Return tube, stress and fatigue life of every station of the tower, from the top down."""
    stations, settings = study.stations[::-1], study.settings
    cells: dict[str, list] = {
        "Height [m:.2f]": [station.height for station in stations],
        "Diameter [m:.2f]": [station.section.diameter for station in stations],
        "Wall [mm]": [1e3 * station.section.thickness for station in stations],
        "Needed wall [mm]": [1e3 * study.needed_wall(station) for station in stations],
        "Stress [MPa:.0f]": [station.stress * MEGA for station in stations],
        "Strength [MPa:.0f]": [station.strength * MEGA for station in stations],
        "Stress over strength [:.2f]": [station.stress_utilisation for station in stations],
        "Load case of the stress": [station.case.name for station in stations],
    }
    if study.has_verdict:
        lives = [fatigue_life(station.damage, settings.design_factor) for station in stations]
        cells["Stress factor in fatigue [:.2f]"] = [station.factor for station in stations]
        cells["Fatigue life [years]"] = list(map(two_digits, lives))
    note = (
        "The tubes are derived from the mass and stiffness of the model. The stress is the nominal"
        " von Mises stress under the largest bending moment, axial force and torsion of a load case"
        " together. The stress factor is that of weld and thickness. Stress and life include their"
        " safety factors."
    )
    return table_of("tower", "Stations of the tower", cells, note)


def lifetime_del_note(study: LifetimeLoads) -> str:
    """Return the definition of a lifetime DEL, with its number of cycles and the life."""
    cycles = f"{study.seconds.sum():.3e}"
    return (
        f"A lifetime DEL is the range of {cycles} cycles, one in each second of the listed hours in"
        f" {study.settings.years:g} years. For N cycles and the Wöhler exponent m, multiply it by"
        f" ({cycles} / N)^(1/m)."
    )


def cycle_tables(study: LifetimeLoads) -> tuple[Table, list[Table]]:
    """Return the load spectra of all section loads as one table, and their Markov matrices."""
    units = dict(zip(study.design.channels, map(display_unit, study.design.units), strict=True))
    note = (
        f"Full cycles in {study.settings.years:g} years, without safety factors. The equivalent"
        f" range does the mean damage of the cycles in its bin. {lifetime_del_note(study)}"
    )
    spectra, matrices = [], []
    for name, matrix in study.markov_matrices.items():
        unit, factor = units[name]
        bins = {
            "Range from": factor * matrix.range_edges[:-1],
            "Range to": factor * matrix.range_edges[1:],
            "Equivalent range": factor * matrix.ranges,
        }
        for k, cycles in enumerate(matrix.cycles.sum(axis=1)):
            spectra.append(
                {"Channel": name, "Unit": unit, "Wöhler exponent": matrix.exponent}
                | {f"{heading} [{ROW}]": values[k] for heading, values in bins.items()}
                | {
                    "Cycles [:.3e]": cycles,
                    "Cycles from this range up [:.3e]": matrix.exceedance[k],
                }
            )
        # The headings must differ, also for a load that hardly varies.
        decimals = max(int(2 - np.log10(factor * np.diff(matrix.mean_edges)[0])), 0)
        cells = {f"{heading} [{unit}]": values for heading, values in bins.items()} | {
            f"Mean {factor * mean:.{decimals}f} [:.3e]": cycles
            for mean, cycles in zip(matrix.means, matrix.cycles.T, strict=True)
        }
        title = (
            f"{name}: {channel_label(name)} in {unit}, cycles in {study.settings.years:g} years,"
            f" Wöhler exponent {matrix.exponent:g}"
        )
        matrix_table = table_of("markov", title, cells, note)
        matrices.append(with_correction_note(matrix_table, study.loads, [name]))
    table = table_of("load_spectra", "Load spectra", transposed(spectra), note)
    return with_correction_note(table, study.loads, study.markov_matrices), matrices


def failure_table(loads: LoadTable) -> Table:
    """Return the load cases without a result, the most probable first."""
    failed = sorted(loads.failed, key=lambda failure: -failure.case.hours)
    cells: dict[str, list] = {
        "Load case": [f.case.name for f in failed],
        "Conditions": [conditions_label(f.case) for f in failed],
        "Probability [%:.4f]": [100 * f.case.hours / loads.year for f in failed],
        "Reason": [f.reason for f in failed],
    }
    return table_of("failed", "Failed load cases", cells, loads.doubt())


def deficit_table(bounds: Sequence[LowerBounds]) -> Table:
    """Return what each known deficit of the model can make too low, and what settles it."""
    cells: dict[str, list] = {
        "Deficit": [bound.deficit.name for bound in bounds],
        "In": [listed_cases(bound.cases) for bound in bounds],
        "Extremes of": [", ".join(bound.extremes) or None for bound in bounds],
        "Fatigue of": [", ".join(bound.damages) or None for bound in bounds],
        "Size": [bound.deficit.size for bound in bounds],
        "Settled by": [bound.command for bound in bounds],
    }
    note = "A criterion of these channels passes only if it does so with the largest known size."
    return table_of("lower_bounds", "Results that are lower bounds", cells, note)


def _bound_remark(channel: str, bounds: Sequence[LowerBounds]) -> str | None:
    """Return which results of a channel are lower bounds; None if none is."""
    results = {
        "extreme": any(channel in bound.extremes for bound in bounds),
        "DEL": any(channel in bound.damages for bound in bounds),
    }
    marked = ", ".join(compress(results, results.values()))
    return f"▲ {marked}" if marked else None


def design_table(
    design: DesignLoads, bounds: Sequence[LowerBounds] = (), del_definition: str = DEL_NOTE
) -> Table:
    """Return DEL, design extreme and governing load case of every channel, and any `bounds`."""
    units, factors = _display_units(design.units)
    is_load = np.isin(design.units, LOAD_UNITS)
    cells: dict[str, Iterable] = {
        "Channel": design.channels,
        "Quantity": map(channel_label, design.channels),
        "Unit": units,
    }
    note = "Resultants refer to their worst horizontal direction."
    if np.any(design.equivalent_range):
        dels = design.equivalent_range * factors
        cells["Lifetime DEL"] = [x if load else None for x, load in zip(dels, is_load, strict=True)]
        cells["m [:.0f]"] = [
            m if load else None for m, load in zip(design.exponent, is_load, strict=True)
        ]
        note += f" {del_definition}"
    if design.design_cases:
        # A channel without an extreme has None, which leaves its cells empty.
        extremes = list(map(design.governing_extremes.get, design.channels))
        cells |= {
            "Design extreme": [e and e.value * f for e, f in zip(extremes, factors, strict=True)],
            "DLC": [e and (e.design_case or None) for e in extremes],
            "Safety factor [:.2f]": [e and e.safety for e in extremes],
            "Governing load case": [e and e.case.name for e in extremes],
        }
        note += (
            " Extremes are expected values in the duration of a load case, of loads times the"
            " partial safety factor; the blade in DLC 1.1 has the value exceeded once in the"
            " return period."
        )
    if bounds:
        cells["Lower bound"] = [_bound_remark(name, bounds) for name in design.channels]
    table = table_of("design", "Design loads", cells, note)
    if design.design_cases:
        return table
    # Without extremes only the DELs remain, which motions do not have.
    return replace(table, rows=tuple(compress(table.rows, is_load)))


def section_tables(study: LifetimeLoads) -> Iterator[Table]:
    """Yield a table of extreme and contemporaneous loads for each section, such as the tower base.

    A row has the maximum or minimum of one load (`Leading`), and the other loads at that instant.
    """
    units = dict(zip(study.design.channels, map(display_unit, study.design.units), strict=True))
    for section, group in groupby(study.extreme_table, key=lambda row: row.section):
        rows = list(group)
        channels = dict.fromkeys(row.channel for row in rows)
        records = []
        for row in rows:
            cells: dict[str, object] = {
                "Load": row.channel,
                "Extreme": row.kind[:3],  # "max" or "min"
                "DLC": row.design_case,
                "Case": row.case.name,
                "Safety factor [:.2f]": row.safety,
            }
            for name in channels:
                unit, factor = units[name]
                value = factor * row.contemporaneous.get(name, np.nan)
                is_extreme = name == row.channel
                cells[f"{name} [{unit}]"] = Leading(factor * row.value) if is_extreme else value
            records.append(cells)
        note = correction_note(study.loads, channels)
        yield replace(table_of("section_extremes", section, transposed(records), note), digits=4)


def production_table(table: WindStatistics) -> Table:
    """Return the time, the power and the energy at each wind speed."""
    cells: dict[str, Iterable] = {
        "Wind speed [m/s]": table.wind_speed,
        "Load cases": table.count.tolist(),
        "Hours per year [:.1f]": table.hours,
    }
    if table.power is not None:
        cells["Mean power [MW:.2f]"] = table.power * MEGA
        cells["Energy per year [GWh:.2f]"] = table.power * table.hours / 1e9
    return table_of("production", "Power production", cells)


def wind_table(table: WindStatistics) -> Table:
    """Return the statistics of all channels over the wind speed, for the workbook."""
    units, factors = _display_units(table.units)
    count = len(table.wind_speed)  # rows of each channel
    cells: dict[str, Iterable] = {
        "Channel": np.repeat(table.names, count).tolist(),
        "Unit": np.repeat(units, count).tolist(),
        "Wind speed [m/s]": np.tile(table.wind_speed, len(units)),
    }
    for heading, values in (
        ("Mean", table.mean),
        ("σ", table.std),
        ("Minimum", table.minimum),
        ("Maximum", table.maximum),
        ("DEL", table.equivalent_range),
    ):
        cells[f"{heading} [{ROW}]"] = (factors * values).T.ravel()
    note = f"Power production, without safety factors. {DEL_NOTE}"
    return table_of("by_wind_speed", "Statistics over the wind speed", cells, note)


def extremes_table(design: DesignLoads) -> Table:
    """Return the factored extremes of every channel in every design load case."""

    units, factors = _display_units(design.units)
    cells: dict[str, Iterable] = {"Channel": design.channels, "Unit": units}
    for name, extremes in zip(design.design_cases, design.extreme * factors, strict=True):
        heading = f"DLC {name}" if name else "Other load cases"
        cells[f"{heading} [{ROW}]"] = [value or None for value in extremes]
    note = "Loads with the partial safety factors. DLC 1.1 of a site is for the blade only."
    note += f" Fatigue load cases have the factor {NORMAL:g}."
    return table_of("extremes", "Extremes by design load case", cells, note)


def ultimate_table(loads: UltimateLoads) -> Table:
    """Return the ultimate loads of all channels by several definitions."""

    units, factors = _display_units(loads.units)
    years = f"{loads.return_period:g} years"
    cells: dict[str, Iterable] = {
        "Channel": loads.channels,
        "Unit": units,
        f"|μ| + σ [{ROW}]": loads.objective * factors,
        f"Expected largest [{ROW}]": loads.expected * factors,
        f"90 % fractile [{ROW}]": loads.fractile * factors,
        "Governing load case": map(conditions_label, loads.governing),
        f"Once in {years}, all load cases [{ROW}]": loads.long_term * factors,
        f"Contour of {years} [{ROW}]": loads.contour * factors,
        f"Contour, 90 % [{ROW}]": loads.contour_fractile * factors,
        "State of the contour": map(conditions_label, loads.contour_case),
    }
    note = (
        "Largest in a load case's duration, with the sign of the mean; without safety factors (IEC"
        " 61400-3: 1.35 on normal design situations). The value of all load cases extrapolates"
        " Gaussian responses: too high where the controller limits the thrust that causes them. For"
        " a resultant it takes the mean and the largest σ in the same direction, which is"
        " conservative."
    )
    title = "Ultimate loads by several definitions"
    return table_of("ultimate", title, cells, note)
