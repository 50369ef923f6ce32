"""Results of load cases as tables for the terminal, the report and the workbook."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence

import numpy as np

from fowtio.atomic import slug
from fowtio.report.quantities import (
    LOAD_UNITS,
    WORST_DIRECTION,
    at_rest,
    channel_label,
    del_note,
    display_unit,
    dof_label,
    tension_channels,
)
from fowtio.report.table import ROW, Table, columns, damping_cell, table_of, transposed
from fowtio.results.case_values import CaseValues
from fowtio.results.corrections import with_corrections
from fowtio.results.point_result import ModeValues, PointResult
from fowtio.study.study_file import SETTINGS
from fowtio_model.conventions import PLATFORM_DOFS, dof_unit
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.channels import ROTOR_CHANNELS
from fowtio_model.loads.line_tension import CableLoads
from fowtio_model.loads.resultants import BASE_MOMENT, HEEL, NACELLE_ACCELERATION, OFFSET
from fowtio_model.turbine.control.response import ROTOR_SIGNALS
from fowtio_model.turbine.structure.blade import BLADE_MODES
from fowtio_model.turbine.structure.kinematics import ROTOR_DOFS
from fowtio_model.turbine.structure.tower import TOWER_MODES

_ENDS = {"fixed": "anchor", "connect": "junction", "vessel": "fairlead"}


def summary(loads: Sequence[CaseValues]) -> Table:
    """Return main motions, tower-base moment and largest tension of every load case."""
    note = with_corrections(f"{WORST_DIRECTION} {_extremes(loads[0])}", loads)
    return table_of("summary", "Key figures", transposed(list(map(_key_figures, loads))), note)


def main_loads(loads: Sequence[CaseValues]) -> Table:
    """Return the DELs of tower base, blade root and mooring lines, and the blade's extreme."""
    title = "Damage-equivalent loads (DEL) and blade loads"
    note = del_note(loads[0].settings)
    if loads[0].tower_moments == (BASE_MOMENT,):
        note += " The tower-base moment is that of the worst direction."
    cells = transposed(list(map(_main_loads, loads)))
    return table_of("main_loads", title, cells, with_corrections(note, loads))


def _main_loads(item: CaseValues) -> dict[str, object]:
    """Return one row of `main_loads` by column heading, in engineering units."""
    statistics = item.all_statistics
    out: dict[str, object] = {"Load case": item.name}
    of_tower = item.tower_moments
    for name in (*of_tower, "RootMyb1", "RootMxb1"):
        if name in statistics.names:
            k, label = statistics.index(name), channel_label(name)
            unit, factor = display_unit(statistics.units[k])
            out[f"{label}, DEL [{unit}]"] = float(statistics.equivalent_range[k]) * factor
            if name not in of_tower:
                extreme = max(statistics.maximum[k], statistics.minimum[k], key=abs)
                out[f"{label}, expected extreme [{unit}]"] = float(extreme) * factor
    if lines := item.upper_tensions:
        out["Line tension, largest DEL [kN]"] = (
            float(statistics.select(lines).equivalent_range.max()) * 1e-3
        )
    return out


def _key_figures(item: CaseValues) -> dict[str, object]:
    """Return one row of `summary` by column heading, in engineering units."""
    statistics = item.all_statistics
    out: dict[str, object] = {"Load case": item.name}
    for name, figure in (
        (OFFSET, "mean"),
        (OFFSET, "std"),
        ("PtfmHeave", "std"),
        (HEEL, "mean"),
        (HEEL, "std"),
        (NACELLE_ACCELERATION, "std"),
        *((name, "std") for name in item.tower_moments),
    ):
        if name in statistics.names:
            k = statistics.index(name)
            unit, factor = display_unit(statistics.units[k])
            heading = f"{channel_label(name)}, {figure} [{unit}]"
            out[heading] = float(getattr(statistics, figure)[k]) * factor
    if lines := item.upper_tensions:
        out["Expected maximum tension [kN]"] = float(statistics.select(lines).maximum.max()) * 1e-3
    return out


def _of_rotor(mode: str) -> bool:
    return mode in ROTOR_DOFS or mode.startswith(BLADE_MODES)


def periods_by_point(points: Sequence[PointResult]) -> Table:
    """Return the natural periods of platform and tower, with one row for each operating point."""
    return _by_point(points, "Natural periods", "s", lambda m: map(_period, m.frequency))


def damping_by_point(points: Sequence[PointResult]) -> Table:
    """Return the damping ratios of the modes of `periods_by_point`."""
    title = "Damping ratios without drag"
    return _by_point(points, title, "%", lambda m: map(damping_cell, m.damping_ratio))


def _by_point(
    points: Sequence[PointResult], title: str, unit: str, cells: Callable[[ModeValues], Iterable]
) -> Table:
    """Return a table with a row per operating point and a column per main mode.

    `cells` gives one value in `unit` for each mode of a point.
    """
    values = {p: dict(zip(p.modes.names, cells(p.modes), strict=True)) for p in points}
    main = (*PLATFORM_DOFS, *TOWER_MODES[::2], "hull1")  # the first tower mode of each direction
    names = [name for name in main if any(name in row for row in values.values())]
    return Table(
        name=slug(title),
        title=title,
        columns=columns("Operating point", *(f"{dof_label(name)} [{unit}]" for name in names)),
        rows=tuple((point.name, *map(row.get, names)) for point, row in values.items()),
        row_cases=tuple(point.cases for point in points),
    )


def natural_periods(points: Sequence[PointResult], *, without_memory: bool = False) -> Table:
    """Return the natural modes of every operating point.

    `without_memory` adds the periods with the infinite-frequency added mass.
    """
    headings = "Operating point | Mode | Period [s] | Frequency [Hz] | Damping without drag [%]"
    if without_memory:
        headings += " | Period with infinite-frequency added mass [s]"
    closed_loop = any("rotor_speed" in point.dofs for point in points)
    rows, row_cases = [], []
    for point in points:
        modes = point.modes
        row_cases += [point.cases] * len(modes.names)
        for k, omega in enumerate(modes.frequency.tolist()):
            cells = [_period(omega), omega / (2 * np.pi), damping_cell(modes.damping_ratio[k])]
            if without_memory:
                cells.append(_period(modes.frequency_infinite[k]))
            rows.append((point.name, dof_label(modes.names[k]), *cells))
    note = (
        "Undamped natural periods, with the added mass at the frequency of each mode. "
        "Damping of radiation, structure and aerodynamics, per cent of critical."
    )
    if closed_loop:
        note += " In operation, periods and damping include the controller in closed loop."
    return Table(
        name="natural_periods",
        title="Natural periods",
        columns=columns(headings),
        rows=tuple(rows),
        note=note,
        row_cases=tuple(row_cases),
    )


def damping_with_drag(loads: Sequence[CaseValues]) -> Table:
    """Return the modal damping ratios with the drag linearised for each load case."""
    every = dict.fromkeys(n for item in loads for n in item.natural_frequencies)
    names = [name for name in every if not _of_rotor(name)]
    rows = []
    for item in loads:
        ratios = {name: damping_cell(ratio) for name, ratio in item.damping_with_drag.items()}
        rows.append((item.name, *map(ratios.get, names)))
    return Table(
        name="damping_with_drag",
        title="Damping ratios with drag",
        columns=columns("Load case", *(f"{dof_label(n)} [%]" for n in names)),
        rows=tuple(rows),
        note="Per cent of critical. The drag of the platform is linearised for each load case.",
    )


def mean_offsets(points: Sequence[PointResult]) -> Table:
    """Return the equilibrium of every operating point."""
    dofs = [dof for p in points for dof in p.mean_offset if dof not in ROTOR_SIGNALS]
    rows = [{"Operating point": p.name, **offset_cells(p.mean_offset, dofs)} for p in points]
    note = (
        "Equilibrium in the mean wind and current. The means of a load case also include "
        "wave drift and the effect of the motions."
    )
    return table_of("mean_offsets", "Mean offsets without waves", transposed(rows), note)


def offset_cells(offset: Mapping[str, float], dofs: Iterable[str]) -> dict[str, float]:
    """Return the mean offsets by column heading, in engineering units."""
    cells = {}
    for dof in dofs:
        unit, factor = display_unit(dof_unit(dof))
        cells[f"{dof_label(dof)} [{unit}]"] = offset.get(dof, 0.0) * factor
    return cells


def is_simulated(item: CaseValues) -> bool:
    """Return whether the rotor of a load case was simulated in closed loop."""
    return item.has_controller and item.has_wind


def rotor_operation(loads: Sequence[CaseValues]) -> Table | None:
    """Return the statistics of the rotor channels; None without a closed-loop simulation."""
    rows = []
    for item in filter(is_simulated, loads):
        statistics = item.statistics.select(ROTOR_CHANNELS)
        values = np.transpose(
            [statistics.mean, statistics.std, statistics.minimum, statistics.maximum]
        )
        for dof, row in zip(ROTOR_SIGNALS, values, strict=True):
            unit, factor = display_unit(dof_unit(dof))
            rows.append((item.name, f"{dof_label(dof)} [{unit}]", *(row * factor).tolist()))
    if not rows:
        return None
    return Table(
        name="rotor_operation",
        title="Rotor in operation",
        columns=columns("Load case | Signal | Mean | Std | Expected min | Expected max"),
        rows=tuple(rows),
        note="Simulated in closed loop with the motion of the hub. The torque is that of the "
        f"high-speed shaft. Extremes in {loads[0].settings.duration:g} s.",
    )


def standard_errors(item: CaseValues) -> Table | None:
    """Return the sampling errors of the statistics; None unless they were estimated."""
    statistics, sources = item.all_statistics, []
    if item.has_rotor_errors:
        sources.append("the closed-loop simulation, which SamplingTol or NRealisations reduces")
    elif item.correction:
        statistics = statistics.select(item.correction.channels)
    else:
        return None
    if item.correction:
        sources.insert(0, "the nonlinear records")
    rows = []
    for name, si, errors in zip(
        statistics.names, statistics.units, statistics.standard_error, strict=True
    ):
        unit, factor = display_unit(si)
        rows.append((name, unit, *(errors * factor).tolist()))
    headings = ("Mean", "Std", "DEL", "Expected max", "Expected min")
    return Table(
        name="standard_errors",
        title=f"Standard errors of the statistics: {item.name}",
        columns=columns("Channel | Unit", *(f"{name} [{ROW}]" for name in headings)),
        rows=tuple(rows),
        note=f"Sampling error of {', or else of '.join(sources)}. It does not include the error of"
        " the model.",
    )


def settings_table(settings: Settings) -> Table:
    """Return the numerical settings with their names in a study file."""
    rows = []
    for entry in SETTINGS:
        value = getattr(settings, entry.key)
        if isinstance(value, tuple):  # the frequencies that the user gave
            text = f"{len(value)} from {value[0]:g} to {value[-1]:g} Hz" if value else "none"
        else:
            text = "automatic" if value is None else f"{entry.kind.write(value)} {entry.kind.unit}"
        rows.append((entry.name, text.strip(), entry.help))
    return Table(
        name="settings",
        title="Numerical settings",
        columns=columns("Name | Value | Meaning"),
        rows=tuple(rows),
    )


def mooring_tensions(loads: Sequence[CaseValues]) -> Table | None:
    """Return the statistics of the mooring tensions; None without moorings."""
    rows = []
    for item in loads:
        state, statistics = item.static_mooring, item.statistics
        if state is None:
            return None
        uplift = np.degrees(state.uplift)
        for line, k in enumerate(tension_channels(item.statistics.names)):  # k indexes the channels
            kind_a, kind_b = state.ends[line]
            tensions = (
                statistics.mean[k],
                statistics.std[k],
                statistics.maximum[k],
                statistics.minimum[k],
                state.anchor_tension[line],
            )
            rows.append(
                (
                    item.name,
                    state.names[line],
                    _ENDS[kind_a],
                    _ENDS[kind_b],
                    *(1e-3 * float(v) for v in tensions),
                    float(np.nanmax(uplift[line])) if "fixed" in (kind_a, kind_b) else None,
                    float(state.grounded_length[line]),
                )
            )
    return Table(
        name="mooring_tensions",
        title="Mooring tensions",
        columns=columns(
            "Load case | Line | End A | End B | Mean [kN] | Std [kN] | Expected max [kN] | Expected"
            " min [kN] | At A without waves [kN] | Anchor uplift [deg:.1f] | On seabed [m:.1f]"
        ),
        rows=tuple(rows),
        note=with_corrections(
            "Tension at end B. Tension at end A, uplift and length on the seabed are those "
            f"of the equilibrium without waves. {_extremes(loads[0])}",
            loads,
        ),
    )


def statistics_table(item: CaseValues) -> Table:
    """Return the table of the statistics of every channel in one load case, in engineering units.

    In turbulence or with a turning rotor, σ is also split into the parts due to waves and to wind.
    Only forces and moments have a Wöhler exponent and a DEL.
    """
    statistics, peak_period = item.statistics, item.peak_period
    turning = item.has_rotation
    _, lowest_omega, _ = item.grid
    std_by_cause = list(item.std_by_cause) if item.has_wind or turning else []
    values = np.transpose(
        [statistics.mean, statistics.std, statistics.maximum, statistics.minimum, *std_by_cause]
    )

    rows = []
    for k, name in enumerate(statistics.names):
        unit, factor = display_unit(statistics.units[k])
        mean, std, maximum, minimum, *partial_stds = (values[k] * factor).tolist()
        periods = [float(statistics.zero_crossing_period[k]), _peak(peak_period[k], lowest_omega)]
        if at_rest(std, unit):
            periods = [None, None]
        row = [mean, std, maximum, minimum, *periods, *partial_stds]
        is_load = statistics.units[k] in LOAD_UNITS
        fatigue = float(statistics.exponent[k]), float(statistics.equivalent_range[k]) * factor
        label = channel_label(name)
        if name in item.underestimated_channels:
            label += " (too low without the blade model)"
        rows.append((name, label, unit, *row, *(fatigue if is_load else [None] * 2)))

    headings = [f"{name} [{ROW}]" for name in ("Mean", "Std", "Expected max", "Expected min")]
    causes = ("waves", "wind and rotation" if turning else "wind") if std_by_cause else ()
    by_cause = [f"Std, {source} [{ROW}]" for source in causes]
    rotation = (
        " Rotation: periodic loads due to gravity, wind shear, inflow angle and tower."
        if turning
        else ""
    )
    return Table(
        name=f"statistics_{slug(item.name)}",
        title=f"Statistics, {item.name}",
        case=item.name,
        columns=columns(
            "Channel | Quantity | Unit",
            *headings,
            "Zero-crossing period [s] | Spectrum peak period [s]",
            *by_cause,
            f"Wöhler exponent | DEL [{ROW}]",
        ),
        rows=tuple(rows),
        note=with_corrections(
            f"{_extremes(item)} {del_note(item.settings)} No peak period is given for a channel at"
            f" rest or a spectrum that still rises at the lowest frequency.{rotation}",
            [item],
        ),
    )


def _extremes(item: CaseValues) -> str:
    rotor = " In operation, they come from the rotor's records." if is_simulated(item) else ""
    counted = " Corrected channels have counted peaks instead." if item.correction else ""
    return (
        f"Expected maximum and minimum in {item.statistics.duration:g} s (Davenport 1964), with"
        " skewness and kurtosis of any slow drift and stiffening moorings (Winterstein 1994)."
        f"{rotor}{counted}"
    )


def _period(omega: float) -> float | None:
    """Return a period [s]; None for a motion without stiffness."""
    return 2 * np.pi / float(omega) if omega > 1e-6 else None


def _peak(period: float, lowest_omega: float) -> float | None:
    """Return a peak period [s]; None for a spectrum that rises at the lowest frequency."""
    return float(period) if 2 * np.pi / period > 1.0001 * lowest_omega else None


def cable_table(loads: Sequence[CaseValues]) -> Table | None:
    """Return the extremes of each line with bending stiffness; None without such lines."""
    rows = [_cable_row(item, cable) for item in loads for cable in item.cables]
    if not rows:
        return None
    tension, radius = loads[0].cable_limits
    limits = (
        f"{name} is {factor * value:g} {unit}" if value else f"{name} is not given"
        for name, value, factor, unit in (
            ("CableTension", tension, 1e-3, "kN"),
            ("CableRadius", radius, 1.0, "m"),
        )
    )
    return Table(
        name="cables",
        title="Power cables",
        columns=columns(
            "Load case | Line | Max tension [kN] | Min tension [kN] | Min bend radius [m] | At"
            " [m:.1f] | Tension / limit [-:.2f] | Curvature / limit [-:.2f] | Verdict"
        ),
        rows=tuple(rows),
        note=f"Expected extremes in {loads[0].statistics.duration:g} s along the line. At: "
        f"place of the smallest radius, from end A. {'; '.join(limits)}.",
    )


def _cable_row(item: CaseValues, cable: CableLoads) -> tuple:
    """Return the row of `cable_table` for one cable in one load case."""
    assert item.static_mooring is not None
    sharpest_bend = int(cable.curvature_max.argmax())
    utilisations = cable.utilisation(*item.cable_limits)
    if any(ratio and ratio > 1 for ratio in utilisations):
        verdict = "fail"
    else:
        verdict = "no limit" if None in utilisations else "pass"
    curvature = cable.curvature_max[sharpest_bend]
    bend_radius = 1 / float(curvature) if curvature else None
    return (
        item.name,
        item.static_mooring.names[cable.line],
        1e-3 * float(cable.tension_max.max()),
        1e-3 * float(cable.tension_min.min()),
        bend_radius,
        float(cable.arc[sharpest_bend]),
        *utilisations,
        verdict if cable.converged else "inconclusive",
    )


def cable_data(item: CaseValues) -> dict[str, dict[str, object]]:
    """Return the loads along the cables by the names of their lines, in SI units."""
    mooring = item.static_mooring
    return {
        mooring.names[cable.line]: {
            name: value for name, value in vars(cable).items() if name != "line"
        }
        for cable in item.cables
        if mooring
    }
