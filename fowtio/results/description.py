"""What a report says about the model of its results, as plain data."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from fowtio.alerts import with_count
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.parameters import changed_values
from fowtio.packing import NOT_STORED
from fowtio.report.document import Rows
from fowtio.report.quantities import dof_list
from fowtio.report.table import Table, number
from fowtio.results import model_tables
from fowtio.results.case_values import CaseValues
from fowtio.results.inputs import origin, study_path, turbine_data, turbine_statement
from fowtio.results.members import MemberCheck, member_table, strength_checks
from fowtio.results.point_result import PointResult
from fowtio.study.building.source import source_of
from fowtio.study.study_file import Commission
from fowtio_model.environment.current import Current
from fowtio_model.hull.stress import YIELD_STRENGTH
from fowtio_model.loads.statistics import stack
from fowtio_model.turbine.control.response import ROTOR_SIGNALS

MEMBER_NOTE = (
    "The stress is the expected maximum of the nominal longitudinal stress in any load case. The"
    f" utilisation is its ratio to {YIELD_STRENGTH / 1e6:g} MPa, without safety factors."
)


@dataclass(frozen=True, eq=False, kw_only=True)
class ModelDescription:
    """The texts and tables of a report that need the model.

    Attributes
    ----------
    origin, turbine, changes : dict
        See `origin`, `turbine_data` and `changed_values`.
    lead : str
        What was analysed, and with which model of the turbine.
    current : Current or None
        That of the model, which a load case has unless it gives its own.
    variants : dict
        By the name of a variant, its changes as a text.
    """

    origin: dict[str, str]
    turbine: dict[str, str] | None
    changes: dict[str, str]
    commission: Commission | None
    lead: str
    current: Current | None
    conditions: Table
    main_data: Rows
    mass_and_stiffness: Table | None
    members: Table | None
    assumptions: list[str]
    variants: dict[str, str]
    study_path: Path | None = field(default=None, metadata=NOT_STORED)


def describe(
    model: Model,
    cases: Sequence[LoadCase],
    points: Sequence[PointResult],
    loads: Sequence[CaseValues],
) -> ModelDescription:
    """Return the description of a model that was analysed in `cases`, with the results `loads`."""
    source, members = source_of(model), member_checks(model, loads)
    rows = source.study.variants if source else ()
    terms = None
    if points:
        terms = model_tables.mass_and_stiffness(model, points[0].contributions, points[0].name)
    return ModelDescription(
        origin=origin(model),
        turbine=turbine_data(model),
        changes=changed_values(model),
        commission=source.study.commission if source else None,
        lead=_lead(model, [item.name for item in loads]),
        current=model.current,
        conditions=model_tables.conditions(model, cases),
        main_data=_main_data(model, points),
        mass_and_stiffness=terms,
        members=member_table(members, MEMBER_NOTE) if members else None,
        assumptions=model_tables.assumptions(model, cases),
        variants={
            name: "; ".join(str(row) for row in rows if row.variant == name)
            for name in dict.fromkeys(row.variant for row in rows)
        },
        study_path=study_path(model),
    )


def member_checks(model: Model, loads: Sequence[CaseValues]) -> list[MemberCheck]:
    """Return the expected maximum stresses in the tubes of an elastic hull."""
    stresses = list(filter(None, (item.member_stresses for item in loads)))
    if model.hull is None or not stresses:
        return []
    cases = [item.case for item in loads]
    return strength_checks(model.hull.frame, stack(stresses).largest, cases, YIELD_STRENGTH)


def _lead(model: Model, names: Sequence[str]) -> str:
    count = len(model.mooring.line_names) if model.mooring else 0
    lines = f", with {with_count(count, 'mooring line')}" if count else ""
    cases = f"the load case {names[0]!r}" if len(names) == 1 else f"{len(names)} load cases"
    return (
        f"The turbine has a rotor diameter of {model.rotor.diameter:.4g} m. Its floater displaces"
        f" {number(model.hydro.volume, 'm³')} m³ in {model.depth:g} m of water{lines}. This report"
        f" gives natural periods, motions and loads in {cases}, from the linearised equations of"
        f" motion in the frequency domain. {turbine_statement(model)}"
    ).strip()


def _main_data(model: Model, points: Sequence[PointResult]) -> Rows:
    """Return the table "Main data" of the report: dimensions, masses, water and DOFs."""
    structure, tower, hydro = model.structure, model.tower, model.hydro
    values = (
        ("Rotor diameter", structure.rotor.diameter, "m"),
        ("Hub height above still water", structure.hub_height, "m"),
        ("Length of the tower", tower.top_height - tower.base_height, "m"),
        ("Mass of the platform", structure.platform.mass * 1e-3, "t"),
        ("Centre of mass of the platform, z", float(structure.platform.centre[2]), "m"),
        ("Displaced volume", hydro.volume, "m³"),
        ("Water depth", model.depth, "m"),
        ("Density of the water", model.density, "kg/m³"),
    )
    rows = [(name, f"{number(value)} {unit}") for name, value, unit in values]
    if model.mooring is not None:
        rows.append(("Mooring lines", str(len(model.mooring.line_names))))
    signals = ROTOR_SIGNALS[1:]  # unknowns of the closed loop; only the speed is a motion
    dofs = (dof for point in points for dof in point.dofs if dof not in signals)
    rows.append(("Degrees of freedom", dof_list(dofs)))
    return Rows("Main data", rows)
