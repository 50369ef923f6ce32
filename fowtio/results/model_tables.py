"""The load cases, the equations of motion and the assumptions of a model, as tables and texts."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.analysis.load_case import LoadCase, parked_label, point_label, water_labels
from fowtio.analysis.load_case_points import OperatingPoint, OperatingPoints
from fowtio.analysis.model import Model, ModelOptions
from fowtio.atomic import slug
from fowtio.report.quantities import dof_label
from fowtio.report.table import Column, Table, columns, table_of, transposed
from fowtio.study.building.source import source_of
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.environment.sea import SeaState, default_gamma
from fowtio_model.system.assemble import all_parts

_SEAS = {
    "jonswap": "JONSWAP",
    "pierson_moskowitz": "Pierson–Moskowitz",
    "white_noise": "white noise",
    "torsethaugen": "Torsethaugen",
    "ochi_hubble": "Ochi–Hubble",
    "table": "given spectrum",
    "still": "still water",
}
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


def conditions(model: Model, cases: Sequence[LoadCase]) -> Table:
    """Return the load cases of a study."""
    rows = [_conditions(case, model) for case in cases]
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


def contributions(point: OperatingPoint, where: str) -> Table:
    """Return mass, stiffness and force of the parts of the equations; `where` names the point."""
    parts = all_parts(point.system, point.mean)
    # Each force is extrapolated from its point of linearisation to the mean offset.
    rows = [_contribution(p, p.force - p.stiffness @ (point.mean.offset - p.point)) for p in parts]
    number_columns = range(1, 1 + len(_CONTRIBUTIONS))  # between the name and the source
    total = [sum(row[k] for row in rows) for k in number_columns]
    return Table(
        name=f"contributions_{slug(where)}",
        title=f"Contributions to the equation of motion, {where}",
        columns=_contribution_columns(),
        rows=(*rows, ("Sum", *total, "equilibrium at the mean offset")),
        note="Matrices and moments are about the origin, and forces are at the mean offset.",
    )


def mass_and_stiffness(model: Model, table: Table, where: str) -> Table:
    """Return mass and stiffness by source from the `contributions` at a point, and GM.

    Sources that add to none of the columns are omitted.
    """
    # The columns of the name and the matrices precede those of the forces.
    count = 1 + sum(kind != "force" for kind, *_ in _CONTRIBUTIONS)
    roll, pitch = model.metacentric_heights
    return Table(
        name="mass_and_stiffness",
        title=f"Mass and stiffness by source, {where};"
        f" metacentric height {model.metacentric_height:.3g} m",
        columns=table.columns[:count],
        rows=tuple(row[:count] for row in table.rows if any(row[1:count])),
        note=f"Matrices are about the origin. Hydrostatics: {model.hydro.contents.stiffness}. The"
        f" metacentric height is {roll:.3g} m in roll and {pitch:.3g} m in pitch, at rest. It"
        " includes the pull of the lines and the free surfaces of a designed hull, but no tuned"
        " mass dampers.",
        whole=True,
    )


def subtracted_parts(point: OperatingPoint, where: str) -> Table | None:
    """Tabulate the terms that were subtracted from OpenFAST's linearisation to leave the turbine.

    The result is None if there are none.
    """
    if not point.subtracted_parts:
        return None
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


def assumptions(model: Model, cases: Sequence[LoadCase]) -> list[str]:
    """Return the assumptions of a model and of its options."""
    listed = [*method_assumptions(model.options, cases), *_moorings(model)]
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


def _moorings(model: Model) -> list[str]:
    """Return the assumption about the mooring model; nothing for a free floater."""
    mooring = model.mooring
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
