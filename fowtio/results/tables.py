"""Results of a study as tables for the terminal, the report and the workbook."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

import numpy as np

from fowtio.analysis.load_case import LoadCase, parked_label, point_label, water_labels
from fowtio.analysis.load_case_points import OperatingPoint, OperatingPoints
from fowtio.analysis.model import Model, ModelOptions
from fowtio.analysis.results import LoadCaseResult
from fowtio.analysis.turbine.selection import underestimated_channels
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
from fowtio.report.table import ROW, Column, Table, columns, damping_cell, table_of, transposed
from fowtio.results.corrections import with_corrections
from fowtio.study.building.source import source_of
from fowtio.study.study_file import SETTINGS
from fowtio_model.conventions import PLATFORM_DOFS, dof_unit
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.modes import Modes
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import SeaState, default_gamma, moments
from fowtio_model.loads.channels import ROTOR_CHANNELS
from fowtio_model.loads.line_tension import CableLoads
from fowtio_model.loads.resultants import BASE_MOMENT, HEEL, NACELLE_ACCELERATION, OFFSET
from fowtio_model.mooring.channels import upper_tensions
from fowtio_model.mooring.system import uplift_angles
from fowtio_model.system.assemble import all_parts
from fowtio_model.turbine.control.response import ROTOR_SIGNALS
from fowtio_model.turbine.structure.blade import BLADE_MODES
from fowtio_model.turbine.structure.kinematics import ROTOR_DOFS
from fowtio_model.turbine.structure.tower import TOWER_MODES

_SEAS = {
    "jonswap": "JONSWAP",
    "pierson_moskowitz": "Pierson–Moskowitz",
    "white_noise": "white noise",
    "torsethaugen": "Torsethaugen",
    "ochi_hubble": "Ochi–Hubble",
    "table": "given spectrum",
    "still": "still water",
}
_ENDS = {"fixed": "anchor", "connect": "junction", "vessel": "fairlead"}
_WINDS = {"kaimal": "Kaimal", "von_karman": "von Kármán", "api": "API"}
_GAUSSIAN_DRAG = (
    "Drag is linearised for the Gaussian relative velocity of water and body, "
    "iterated in each load case"
)
_DRAG = {
    "relative": f"{_GAUSSIAN_DRAG}.",
    "third_order": f"{_GAUSSIAN_DRAG}; the remainder is included to third order.",
    "body": "Drag is linearised for the body's velocity alone; the drag force of the waves is "
    "neglected.",
    "global": "Drag is linearised for one velocity of all strips and one of all end plates; "
    "the drag force of the waves is neglected.",
    "none": "Drag is neglected.",
}
_LOW_FREQUENCY = {
    "hold": "Below the lowest frequency of the coefficients the excitation keeps its lowest "
    "value, as in HydroDyn.",
    "hydrostatic": "Below the lowest frequency of the coefficients the excitation approaches its "
    "hydrostatic limit.",
}
_CONTRIBUTIONS = (  # entries of matrices and forces that the table shows, with their factors
    ("mass", "surge", "M11 [t]", 1e-3),
    ("mass", "heave", "M33 [t]", 1e-3),
    ("mass", "pitch", "M55 [10⁶ t m²]", 1e-9),
    ("stiffness", "surge", "C11 [kN/m]", 1e-3),
    ("stiffness", "heave", "C33 [kN/m]", 1e-3),
    ("stiffness", "pitch", "C55 [MN m/rad]", 1e-6),
    ("force", "surge", "Fx [kN]", 1e-3),
    ("force", "heave", "Fz [kN]", 1e-3),
    ("force", "pitch", "My [MN m]", 1e-6),
)


def has_wind(item: LoadCaseResult) -> bool:
    """Return whether turbulence drives a load case."""
    return bool(np.any(item.response.excitation.wind_spectrum))


def has_rotation(item: LoadCaseResult) -> bool:
    """Return whether a turning rotor causes periodic loads."""
    return bool(np.any(item.channels.rotation_spectra))


def main_headings(item: LoadCaseResult) -> list[int]:
    """Return the indices of the headings with the most wave energy, several if they are equal."""
    return strongest_headings(item.response.excitation.wave_spectrum)


def strongest_headings(wave_spectrum: np.ndarray) -> list[int]:
    """Return the `main_headings` of a wave spectrum (headings, frequencies)."""
    energy = wave_spectrum.max(axis=1)
    largest = np.flatnonzero(energy >= 0.999 * energy.max()) if np.any(energy) else [0]
    return [int(k) for k in largest]


def conditions_label(case: LoadCase) -> str:
    """Return the sea, the wind, the current and the water level of a load case in one line."""
    turns = case.parked is not None and case.parked.rotor_speed != 0
    wind = point_label(0.0, case.parked) if turns else "no wind, parked"
    if case.wind_speed:
        wind = f"wind {point_label(case.wind_speed, case.parked)}, {_turbulence(case)}"
    seas = " and ".join(map(sea_label, case.seas))
    return "; ".join([seas[0].upper() + seas[1:], wind, *water_labels(case.operation)])


def sea_label(sea: SeaState) -> str:
    """Return the kind of a sea with its height, period and heading."""
    if sea.kind == "still":
        return _SEAS["still"]
    if sea.regular and sea.period:
        size = f"regular waves, H {sea.height / np.sqrt(2):.4g} m, T {sea.period:.4g} s"
    else:
        size = f"{_SEAS.get(sea.kind, sea.kind)}, Hs {sea.height:.4g} m"
        if sea.band is not None:
            size += f", {sea.band[0]:g} to {sea.band[1]:g} Hz"
        elif sea.period:
            size += f", Tp {sea.period:.4g} s"
    return f"{size}, heading {np.degrees(sea.heading):g}°"


def _turbulence(case: LoadCase) -> str:
    """Return the turbulence class or intensity of a load case as text."""
    if not case.wind_speed:
        return "–"
    if case.turbulence is None:
        return "steady"
    if isinstance(case.turbulence, str):
        return f"class {case.turbulence.replace('ETM-', 'extreme, ')}"
    return f"{100 * case.turbulence:g} %"


def conditions(operating_points: OperatingPoints) -> Table:
    """Return the load cases of a study."""
    rows = [_conditions(case, operating_points.model) for case in operating_points.cases]
    return table_of("conditions", "Load cases", transposed(rows))


def _conditions(case: LoadCase, model: Model) -> dict[str, object]:
    """Return one row of `conditions` by column heading."""
    sea = case.sea
    no_waves = sea.kind == "still"
    kind = _SEAS.get(sea.kind, sea.kind)
    spreading = "long-crested" if sea.spreading is None else f"cos²ˢ, s = {sea.spreading:g}"
    if sea.spreading and sea.spreading_range < 2 * np.pi:
        spreading += f" over {np.degrees(sea.spreading_range):g}°"
    gamma = sea.gamma
    if sea.kind == "jonswap" and gamma is None and sea.height and sea.period:
        gamma = default_gamma(sea.height, sea.period)
    row: dict[str, object] = {
        "Load case": case.name,
        "Wind [m/s]": float(case.wind_speed) or None,
        "Turbulence": _turbulence(case),
        "Sea": f"regular, H {sea.height / np.sqrt(2):.4g} m" if sea.regular else kind,
        "Hs [m]": None if no_waves or sea.regular else sea.height,
        "Tp [s]": None if sea.band and not sea.regular else sea.period,
        "Gamma": gamma,
        "Heading [deg:.1f]": None if no_waves else float(np.degrees(sea.heading)),
        "Spreading": "–" if no_waves else spreading,
    }

    # The rarer conditions share one column, which most studies do not need.
    operation = case.operation
    angles = {"wind direction": operation.wind_heading, "yaw error": operation.yaw_error}
    parked = case.parked
    further = [parked_label(parked)] if parked and (case.wind_speed or parked.rotor_speed) else []
    further += (f"{name} {np.degrees(angle):.3g}°" for name, angle in angles.items() if angle)
    further += water_labels(operation, model.current)
    if further:
        row["Further conditions"] = ", ".join(further)
    return row


def summary(loads: Sequence[LoadCaseResult]) -> Table:
    """Return main motions, tower-base moment and largest tension of every load case."""
    note = with_corrections(f"{WORST_DIRECTION} {_extremes(loads[0])}", loads)
    return table_of("summary", "Key figures", transposed(list(map(_key_figures, loads))), note)


def main_loads(loads: Sequence[LoadCaseResult]) -> Table:
    """Return the DELs of tower base, blade root and mooring lines, and the blade's extreme."""
    title = "Damage-equivalent loads (DEL) and blade loads"
    note = del_note(loads[0].settings)
    if not loads[0].model.tower_in_subdyn:
        note += " The tower-base moment is that of the worst direction."
    cells = transposed(list(map(_main_loads, loads)))
    return table_of("main_loads", title, cells, with_corrections(note, loads))


def tower_moments(model: Model) -> tuple[str, ...]:
    """Return the channels that stand for the tower base in a summary."""
    return model.base_moment_channels if model.tower_in_subdyn else (BASE_MOMENT,)


def _main_loads(item: LoadCaseResult) -> dict[str, object]:
    """Return one row of `main_loads` by column heading, in engineering units."""
    statistics = item.all_statistics
    out: dict[str, object] = {"Load case": item.case.name}
    of_tower = tower_moments(item.model)
    for name in (*of_tower, "RootMyb1", "RootMxb1"):
        if name in statistics.names:
            k, label = statistics.index(name), channel_label(name)
            unit, factor = display_unit(statistics.units[k])
            out[f"{label}, DEL [{unit}]"] = float(statistics.equivalent_range[k]) * factor
            if name not in of_tower:
                extreme = max(statistics.maximum[k], statistics.minimum[k], key=abs)
                out[f"{label}, expected extreme [{unit}]"] = float(extreme) * factor
    if lines := upper_tensions(item.model.mooring, statistics.names):
        out["Line tension, largest DEL [kN]"] = (
            float(statistics.select(lines).equivalent_range.max()) * 1e-3
        )
    return out


def _key_figures(item: LoadCaseResult) -> dict[str, object]:
    """Return one row of `summary` by column heading, in engineering units."""
    statistics = item.all_statistics
    out: dict[str, object] = {"Load case": item.case.name}
    for name, figure in (
        (OFFSET, "mean"),
        (OFFSET, "std"),
        ("PtfmHeave", "std"),
        (HEEL, "mean"),
        (HEEL, "std"),
        (NACELLE_ACCELERATION, "std"),
        *((name, "std") for name in tower_moments(item.model)),
    ):
        if name in statistics.names:
            k = statistics.index(name)
            unit, factor = display_unit(statistics.units[k])
            heading = f"{channel_label(name)}, {figure} [{unit}]"
            out[heading] = float(getattr(statistics, figure)[k]) * factor
    if lines := upper_tensions(item.model.mooring, statistics.names):
        out["Expected maximum tension [kN]"] = float(statistics.select(lines).maximum.max()) * 1e-3
    return out


def _of_rotor(mode: str) -> bool:
    return mode in ROTOR_DOFS or mode.startswith(BLADE_MODES)


def periods_by_point(operating_points: OperatingPoints) -> Table:
    """Return the natural periods of platform and tower, with one row for each operating point."""
    return _by_point(operating_points, "Natural periods", "s", lambda m: map(_period, m.frequency))


def damping_by_point(operating_points: OperatingPoints) -> Table:
    """Return the damping ratios of the modes of `periods_by_point`."""
    title = "Damping ratios without drag"
    return _by_point(operating_points, title, "%", lambda m: map(damping_cell, m.damping_ratio))


def _by_point(
    operating_points: OperatingPoints, title: str, unit: str, cells: Callable[[Modes], Iterable]
) -> Table:
    """Return a table with a row per operating point and a column per main mode.

    `cells` gives one value in `unit` for each mode of a point.
    """
    values = {
        p: dict(zip(p.modes.names, cells(p.modes), strict=True)) for p in operating_points.points
    }
    main = (*PLATFORM_DOFS, *TOWER_MODES[::2], "hull1")  # the first tower mode of each direction
    names = [name for name in main if any(name in row for row in values.values())]
    return Table(
        name=slug(title),
        title=title,
        columns=columns("Operating point", *(f"{dof_label(name)} [{unit}]" for name in names)),
        rows=tuple((operating_points.label(p), *map(row.get, names)) for p, row in values.items()),
        row_cases=tuple(_case_names(operating_points, point) for point in values),
    )


def _case_names(operating_points: OperatingPoints, point: OperatingPoint) -> tuple[str, ...]:
    return tuple(case.name for case in operating_points.cases_by_point.get(point, ()))


def natural_periods(operating_points: OperatingPoints, *, without_memory: bool = False) -> Table:
    """Return the natural modes of every operating point.

    `without_memory` adds the periods with the infinite-frequency added mass, which take as long to
    compute as the modes.
    """
    headings = "Operating point | Mode | Period [s] | Frequency [Hz] | Damping without drag [%]"
    if without_memory:
        headings += " | Period with infinite-frequency added mass [s]"
    closed_loop = any("rotor_speed" in point.system.dofs for point in operating_points.points)
    rows, row_cases = [], []
    for point in operating_points.points:
        modes = point.modes
        row_cases += [_case_names(operating_points, point)] * len(modes.names)
        for k, omega in enumerate(modes.frequency.tolist()):
            cells = [_period(omega), omega / (2 * np.pi), damping_cell(modes.damping_ratio[k])]
            if without_memory:
                cells.append(_period(modes.frequency_infinite[k]))
            rows.append((operating_points.label(point), dof_label(modes.names[k]), *cells))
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


def published_periods(operating_points: OperatingPoints) -> Table | None:
    """Return a table that compares the natural periods with the study's published ones.

    Each mode has two periods, with the added mass at its own frequency and at infinite frequency.
    The result is None if no published period matches a mode.
    """
    point = operating_points.points[0]
    source = source_of(operating_points.model)
    frequencies = np.column_stack([point.modes.frequency, point.modes.frequency_infinite])
    periods = dict(zip(point.modes.names, (2 * np.pi / frequencies).tolist(), strict=True))
    rows = []
    for name, published in source.study.published if source else ():
        if name in periods:
            cells = []
            for period in periods[name]:
                cells += [period, 100 * (period / published - 1)]
            rows.append((dof_label(name), published, *cells))
    if not rows:
        return None
    return Table(
        name="published_periods",
        title="Natural periods and published values",
        columns=columns(
            "Mode | Published [s] | Period [s] | Difference [%:.1f] | "
            "With infinite-frequency added mass [s] | Its difference [%:.1f]"
        ),
        rows=tuple(rows),
        note=f"{point.label}. Published periods from a linearisation without radiation memory "
        "contain the infinite-frequency added mass, those from decay tests the added mass at the "
        "frequency of the mode.",
    )


def damping_with_drag(loads: Sequence[LoadCaseResult]) -> Table:
    """Return the modal damping ratios with the drag linearised for each load case."""
    every = dict.fromkeys(n for item in loads for n in item.point.modes.names)
    names = [name for name in every if not _of_rotor(name)]
    rows = []
    for item in loads:
        modes = item.modes_with_drag
        ratios = dict(zip(modes.names, map(damping_cell, modes.damping_ratio), strict=True))
        rows.append((item.case.name, *map(ratios.get, names)))
    return Table(
        name="damping_with_drag",
        title="Damping ratios with drag",
        columns=columns("Load case", *(f"{dof_label(n)} [%]" for n in names)),
        rows=tuple(rows),
        note="Per cent of critical. The drag of the platform is linearised for each load case.",
    )


def mean_offsets(operating_points: OperatingPoints) -> Table:
    """Return the equilibrium of every operating point."""
    dofs = [
        dof for p in operating_points.points for dof in p.mean_offset if dof not in ROTOR_SIGNALS
    ]
    rows = [
        {"Operating point": operating_points.label(p), **offset_cells(p, dofs)}
        for p in operating_points.points
    ]
    note = (
        "Equilibrium in the mean wind and current. The means of a load case also include "
        "wave drift and the effect of the motions."
    )
    return table_of("mean_offsets", "Mean offsets without waves", transposed(rows), note)


def offset_cells(point: OperatingPoint, dofs: Iterable[str]) -> dict[str, float]:
    """Return the mean offsets by column heading, in engineering units."""
    cells, offset = {}, point.mean_offset
    for dof in dofs:
        unit, factor = display_unit(dof_unit(dof))
        cells[f"{dof_label(dof)} [{unit}]"] = offset.get(dof, 0.0) * factor
    return cells


def is_simulated(item: LoadCaseResult) -> bool:
    """Return whether the rotor of a load case was simulated in closed loop."""
    return item.point.controlled is not None and has_wind(item)


def rotor_operation(loads: Sequence[LoadCaseResult]) -> Table | None:
    """Return the statistics of the rotor channels; None without a closed-loop simulation."""
    rows = []
    for item in filter(is_simulated, loads):
        statistics = item.statistics.select(ROTOR_CHANNELS)
        values = np.transpose(
            [statistics.mean, statistics.std, statistics.minimum, statistics.maximum]
        )
        for dof, row in zip(ROTOR_SIGNALS, values, strict=True):
            unit, factor = display_unit(dof_unit(dof))
            rows.append((item.case.name, f"{dof_label(dof)} [{unit}]", *(row * factor).tolist()))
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


def standard_errors(item: LoadCaseResult) -> Table | None:
    """Return the sampling errors of the statistics; None unless they were estimated."""
    statistics, sources = item.all_statistics, []
    if item.rotor and item.rotor.standard_error:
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
        title=f"Standard errors of the statistics: {item.case.name}",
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


def mooring_tensions(
    operating_points: OperatingPoints, loads: Sequence[LoadCaseResult]
) -> Table | None:
    """Return the statistics of the mooring tensions; None without moorings."""
    system = operating_points.model.mooring
    if system is None:
        return None
    rows = []
    for item in loads:
        state, statistics = item.point.mean.mooring, item.statistics
        assert state is not None
        uplift = np.degrees(uplift_angles(system, state))  # (lines, ends)
        for line, k in enumerate(tension_channels(item.statistics.names)):  # k indexes the channels
            kind_a = system.point_kind[system.end_a[line]]
            kind_b = system.point_kind[system.end_b[line]]
            tensions = (
                statistics.mean[k],
                statistics.std[k],
                statistics.maximum[k],
                statistics.minimum[k],
                state.anchor_tension[line],
            )
            rows.append(
                (
                    item.case.name,
                    str(system.line_names[line]),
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


def statistics_table(item: LoadCaseResult) -> Table:
    """Return the table of the statistics of every channel in one load case, in engineering units.

    In turbulence or with a turning rotor, σ is also split into the parts due to waves and to wind.
    Only forces and moments have a Wöhler exponent and a DEL.
    """
    statistics, peak_period = item.statistics, item.peak_period
    turning = has_rotation(item)
    std_by_cause = _std_by_cause(item) if has_wind(item) or turning else []
    values = np.transpose(
        [statistics.mean, statistics.std, statistics.maximum, statistics.minimum, *std_by_cause]
    )
    too_low = underestimated_channels(item.model, item.case.operation)

    rows = []
    for k, name in enumerate(statistics.names):
        unit, factor = display_unit(statistics.units[k])
        mean, std, maximum, minimum, *partial_stds = (values[k] * factor).tolist()
        periods = [float(statistics.zero_crossing_period[k]), _peak(peak_period[k], item.omega)]
        if at_rest(std, unit):
            periods = [None, None]
        row = [mean, std, maximum, minimum, *periods, *partial_stds]
        is_load = statistics.units[k] in LOAD_UNITS
        fatigue = float(statistics.exponent[k]), float(statistics.equivalent_range[k]) * factor
        label = channel_label(name)
        if name in too_low:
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
        name=f"statistics_{slug(item.case.name)}",
        title=f"Statistics, {item.case.name}",
        case=item.case.name,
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


def _std_by_cause(item: LoadCaseResult) -> list[np.ndarray]:
    """Divide the variance of each channel between waves and wind in the ratio of their PSDs."""
    variances = np.array([moments(part.T, item.omega, 0) for part in item.spectra_by_cause])
    total = variances.sum(axis=0)
    return list(item.statistics.std * np.sqrt(variances / np.where(total > 0, total, np.inf)))


def contributions(operating_points: OperatingPoints, point: OperatingPoint) -> Table:
    """Return mass, stiffness and force of all parts of the equation of motion."""
    parts = all_parts(point.system, point.mean)
    # Each force is extrapolated from its point of linearisation to the mean offset.
    rows = [_contribution(p, p.force - p.stiffness @ (point.mean.offset - p.point)) for p in parts]
    number_columns = range(1, 1 + len(_CONTRIBUTIONS))  # between the name and the source
    total = [sum(row[k] for row in rows) for k in number_columns]
    where = operating_points.label(point)
    return Table(
        name=f"contributions_{slug(where)}",
        title=f"Contributions to the equation of motion, {where}",
        columns=_contribution_columns(),
        rows=(*rows, ("Sum", *total, "equilibrium at the mean offset")),
        note="Matrices and moments are about the origin, and forces are at the mean offset.",
    )


def mass_and_stiffness(operating_points: OperatingPoints) -> Table:
    """Return mass and stiffness by source at the first operating point, and GM.

    Sources that add to none of the columns are omitted.
    """
    point, model = operating_points.points[0], operating_points.model
    table = contributions(operating_points, point)
    # The columns of the name and the matrices precede those of the forces.
    count = 1 + sum(kind != "force" for kind, *_ in _CONTRIBUTIONS)
    roll, pitch = model.metacentric_heights
    return Table(
        name="mass_and_stiffness",
        title=f"Mass and stiffness by source, {operating_points.label(point)};"
        f" metacentric height {model.metacentric_height:.3g} m",
        columns=table.columns[:count],
        rows=tuple(row[:count] for row in table.rows if any(row[1:count])),
        note=f"Matrices are about the origin. Hydrostatics: {model.hydro.contents.stiffness}. The"
        f" metacentric height is {roll:.3g} m in roll and {pitch:.3g} m in pitch, at rest. It"
        " includes the pull of the lines and the free surfaces of a designed hull, but no tuned"
        " mass dampers.",
        whole=True,
    )


def subtracted_parts(operating_points: OperatingPoints, point: OperatingPoint) -> Table | None:
    """Tabulate the terms that were subtracted from OpenFAST's linearisation to leave the turbine.

    The result is None if there are none.
    """
    if not point.subtracted_parts:
        return None
    where = operating_points.label(point)
    return Table(
        name=f"subtracted_parts_{slug(where)}",
        title=f"Subtracted from the linearisation to obtain the turbine, {where}",
        columns=_contribution_columns(),
        rows=tuple(
            _contribution(p, p.force)
            for p in point.subtracted_parts
            if any(np.any(a) for a in (p.mass, p.stiffness, p.force))
        ),
        note="Forces at the operating point of the linearisation.",
    )


def assumptions(operating_points: OperatingPoints) -> list[str]:
    """Return the assumptions of a model and of its options."""
    model = operating_points.model
    listed = [
        *method_assumptions(model.options, operating_points.cases),
        *_moorings(operating_points),
    ]
    if model.drift is None and model.drift_members is None:
        listed.append("Second-order wave drift forces are omitted.")
    return listed


def method_assumptions(options: ModelOptions, cases: Sequence[LoadCase]) -> list[str]:
    """Return the assumptions about linearisation, drag, waves and wind."""
    seen = "as the rotating blades see it" if options.wind_averaging == "rotor" else "at one point"
    turbulent = any(s.turbulence is not None for s in cases)
    wind = [f"Turbulence: {_WINDS[options.wind_spectrum]} spectrum, {seen}."] if turbulent else []
    return [
        "The equations are linearised about the mean state; waves and wind are uncorrelated.",
        _DRAG[options.drag_model],
        _LOW_FREQUENCY[options.low_frequency_excitation],
        *wind,
    ]


def _moorings(operating_points: OperatingPoints) -> list[str]:
    """Return the assumption about the mooring model; nothing for a free floater."""
    mooring = operating_points.model.mooring
    if mooring is None:
        return []
    if mooring.dynamics is None:
        return ["Moorings are quasi-static, with their exact stiffness at the mean offset."]
    return [
        (
            "The mooring line dynamics are linearised about the catenaries at the mean offset,"
            " including the line drag."
        )
    ]


def _extremes(item: LoadCaseResult) -> str:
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


def _peak(period: float, omega: np.ndarray) -> float | None:
    """Return a peak period [s]; None for a spectrum that rises at the lowest frequency."""
    return float(period) if 2 * np.pi / period > 1.0001 * omega[0] else None


def _contribution_columns() -> tuple[Column, ...]:
    return columns("Contribution", *(heading for *_, heading, _ in _CONTRIBUTIONS), "Source")


def _contribution(part: ConstantMatrices, force: np.ndarray) -> tuple:
    """Return a table row with the mass, stiffness and `force` (dofs,) of a part, such as moorings.

    `_CONTRIBUTIONS` lists the entries that are shown, with the factors to their display units.
    """
    values = {"mass": np.diag(part.mass), "stiffness": np.diag(part.stiffness), "force": force}
    entries = (
        float(values[kind][part.dofs.index(dof)]) * factor if dof in part.dofs else 0.0
        for kind, dof, _, factor in _CONTRIBUTIONS
    )
    return (part.name, *entries, part.source)


def cable_table(loads: Sequence[LoadCaseResult]) -> Table | None:
    """Return the extremes of each line with bending stiffness; None without such lines."""
    rows = [_cable_row(item, cable) for item in loads for cable in item.cables]
    if not rows:
        return None
    options = loads[0].model.options
    limits = (
        f"{name} is {factor * value:g} {unit}" if value else f"{name} is not given"
        for name, value, factor, unit in (
            ("CableTension", options.cable_tension, 1e-3, "kN"),
            ("CableRadius", options.cable_radius, 1.0, "m"),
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


def _cable_row(item: LoadCaseResult, cable: CableLoads) -> tuple:
    """Return the row of `cable_table` for one cable in one load case."""
    assert item.model.mooring is not None
    options = item.model.options
    sharpest_bend = int(cable.curvature_max.argmax())
    utilisations = cable.utilisation(options.cable_tension, options.cable_radius)
    if any(ratio and ratio > 1 for ratio in utilisations):
        verdict = "fail"
    else:
        verdict = "no limit" if None in utilisations else "pass"
    curvature = cable.curvature_max[sharpest_bend]
    bend_radius = 1 / float(curvature) if curvature else None
    return (
        item.case.name,
        str(item.model.mooring.line_names[cable.line]),
        1e-3 * float(cable.tension_max.max()),
        1e-3 * float(cable.tension_min.min()),
        bend_radius,
        float(cable.arc[sharpest_bend]),
        *utilisations,
        verdict if cable.converged else "inconclusive",
    )


def cable_data(item: LoadCaseResult) -> dict[str, dict[str, object]]:
    """Return the loads along the cables by the names of their lines, in SI units."""
    assert item.model.mooring is not None
    return {
        str(item.model.mooring.line_names[cable.line]): {
            name: value for name, value in vars(cable).items() if name != "line"
        }
        for cable in item.cables
    }
