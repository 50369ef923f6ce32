"""Report, terminal output and JSON document of fatigue and ultimate loads."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import numpy as np

from fowtio.alerts import ATTENTION, Verdict, notes_of, show_alerts
from fowtio.atomic import output_folder
from fowtio.lifetime.fatigue import tables
from fowtio.lifetime.fatigue.basis import total_hours, turbulence_summary
from fowtio.lifetime.fatigue.design_loads import DesignLoads
from fowtio.lifetime.fatigue.rainflow import RainflowCheck
from fowtio.lifetime.fatigue.study import FatigueStudy
from fowtio.lifetime.fatigue.ultimate import UltimateLoads
from fowtio.lifetime.fatigue.verdicts import LifeCheck
from fowtio.lifetime.load_cases import state_label
from fowtio.report.document import Card, Pictures, Section, bullet_list, write_document
from fowtio.report.quantities import display_unit
from fowtio.report.serialise import document
from fowtio.report.table import Table
from fowtio.report.terminal import show_files, show_notes, show_rows, show_table
from model.loads.resultants import BASE_MOMENT, COMPONENTS, HEEL, NACELLE_ACCELERATION, OFFSET

_NO_VERDICT = Verdict(
    result=ATTENTION, title="Fatigue: no verdict", reason="The alerts below say what to correct."
)


def write_fatigue(
    study: FatigueStudy, folder: str | Path | None, *, figures: bool = True
) -> list[Path]:
    """Write the report of a lifetime.

    Parameters
    ----------
    folder : str or Path, or None
        Folder for `loads.html`, `loads.xlsx` and `figures/`; by default named after study and
        site, in `results`.
    figures : bool
        Whether figures are drawn.

    Returns
    -------
    list of Path
        Files written.
    """
    case, sheets = study.loads.model.case, _tables(study)
    if folder is None:
        place = f"_{study.site.path.stem}" if study.site else ""
        folder = output_folder(None, f"{case.path.stem}{place}_loads")

    def sections(pictures: Pictures) -> list[Section]:
        def shown(name: str, *drawn: str) -> tuple:
            if name not in sheets:
                return ()
            return sheets[name], *(pictures[d] for d in drawn if d in pictures)

        return [
            Section(title="Verdicts", content=shown("Verdicts")),
            Section(title="Design loads", content=shown("Design loads", "design")),
            Section(title="Extremes by design load case", content=shown("Extremes")),
            Section(title="Basis", content=(sheets["Basis"], bullet_list(study.notes))),
            Section(
                title="Fatigue of the tower base",
                content=shown("By wind speed", "damage_around", "damage_by_state"),
                fold=shown("Tower"),
            ),
            Section(title="Fatigue of the moorings", content=shown("Moorings")),
            Section(title="Check by rainflow counting", content=shown("Rainflow", "rainflow")),
            Section(title="Ultimate loads", content=shown("Ultimate loads", "ultimate")),
            Section(title="Load cases", content=shown("Load cases", "states")),
        ]

    def drawings():
        from fowtio.lifetime.fatigue.figures import drawings

        return drawings(study)

    return write_document(
        folder,
        name="loads",
        kind="Design loads over a lifetime",
        title=(case.title or case.path.stem) + (f" · {study.site.title}" if study.site else ""),
        origin=f"Study {case.path.name}, {len(study.loads.states)} load cases",
        commission=case.commission,
        verdicts=[_NO_VERDICT] if study.objections else [c.verdict for c in study.checks],
        alerts=study.alerts,
        cards=_cards(study),
        drawings=drawings,
        sections=sections,
        sheets=[(name, [table]) for name, table in sheets.items()],
        figures=figures,
    )


def show_fatigue(study: FatigueStudy, files: Sequence[Path]) -> None:
    """Print a lifetime in the terminal."""
    title = study.loads.model.case.path.name + (f" at {study.site.title}" if study.site else "")
    show_alerts(study.alerts, left_out=False)
    show_rows(title, [(c.label, f"{c.value}, {c.note}") for c in _cards(study)])
    for name, table in _tables(study).items():
        if name not in ("Tower", "Load cases", "Ultimate loads", "Notes"):
            show_table(table)
    show_notes([*notes_of(study.alerts), *study.notes])
    show_files(files)


def fatigue_json(study: FatigueStudy, files: Sequence[Path]) -> dict:
    """Return fatigue and ultimate loads as JSON data."""
    optional: dict = {}
    if study.lines is not None and study.has_verdict:
        damage = dict(zip(study.lines.names, study.lines.damage.total, strict=True))
        optional["moorings"] = {"curve": study.lines.curve.name, "damage": damage}
    if study.check is not None:
        optional["rainflow"] = _counted(study.check)
    if study.ultimate is not None:
        optional["return_period"] = study.ultimate.return_period
        optional["ultimate"] = _ultimate(study.ultimate)
    return document(
        {},
        case=study.loads.model.case.path,
        site=study.site.path if study.site else None,
        life_years=study.tower.years,
        design_factor=study.settings.design_factor,
        mooring_factor=study.settings.mooring_factor,
        verdicts=[_verdict(check) for check in study.checks],
        curve=study.curve.name,
        states=len(study.loads.states),
        total_hours=total_hours(study.loads.states),
        turbulence=turbulence_summary(study.loads.states),
        design={name: _design(study.design, k) for k, name in enumerate(study.design.channels)},
        tower=_tower(study),
        alerts=study.alerts,
        notes=[*notes_of(study.alerts), *study.notes],
        files=files,
        units=_UNITS,
        **optional,
    )


_UNITS = {
    "angle": "rad",
    "damage": "-",
    "equivalent_range": "Pa",
    "worst_angle": "rad",
    "diameter": "m",
    "wall": "m",
    "total_hours": "h",
    "return_period": "years",
    "ultimate": "that of each channel",
    "design": "that of each channel",
}


def _verdict(check: LifeCheck) -> dict:
    return {
        "part": check.part,
        "channel": check.channel,
        "result": check.verdict.result,
        "reason": check.reason,
        "fatigue_life_years": check.life / check.factor,
        "design_factor": check.factor,
    }


def _counted(check: RainflowCheck) -> dict:
    return {
        "slopes": check.slopes,
        "hours": check.hours,
        "spectral": check.spectral,
        "counted": check.counted,
        "largest_error": np.abs(check.error).max(),
    }


def _ultimate(ultimate: UltimateLoads) -> dict:
    """Return the ultimate loads by channel as JSON data."""
    return {
        name: {
            "unit": ultimate.units[k],
            "mean_plus_std": ultimate.objective[k],
            "expected_largest": ultimate.expected[k],
            "fractile_90": ultimate.fractile[k],
            "long_term": ultimate.long_term[k],
            "contour": ultimate.contour[k],
            "contour_fractile_90": ultimate.contour_fractile[k],
        }
        for k, name in enumerate(ultimate.channels)
    }


def _tower(study: FatigueStudy) -> dict:
    """Return the fatigue around the tower base as JSON data; results are None without a verdict."""
    tower, worst = study.tower, study.worst
    results = {
        "damage": tower.total,
        "equivalent_range": tower.equivalent,
        "worst_angle": study.angles[worst],
        "worst_damage": tower.total[worst],
        "fatigue_life_years": tower.life[worst] / study.settings.design_factor,
    }
    return {
        "angle": study.angles,
        **(results if study.has_verdict else dict.fromkeys(results)),
        "slope": tower.power,
        "cycles": tower.cycles,
        "diameter": study.section.diameter,
        "wall": study.section.thickness,
        "factor": study.factor,
    }


def _design(design: DesignLoads, k: int) -> dict:
    """Return the design loads of one channel as JSON data."""
    out = {
        "unit": design.units[k],
        "equivalent_range": design.equivalent[k],
        "wohler_exponent": design.exponent[k],
    }
    if design.extreme[:, k].any():
        row = design.governing[k]
        state = design.states[row][k]
        out |= {
            "extreme": design.extreme[row, k],
            "design_case": design.design_cases[row],
            "safety_factor": design.safety[row, k],
            "load_case": state.name,
            "conditions": state_label(state),
            "extreme_by_design_case": {
                name: value
                for name, value in zip(design.design_cases, design.extreme[:, k], strict=True)
                if value
            },
        }
    return out


def _tables(study: FatigueStudy) -> dict[str, Table]:
    """All tables by the name of their sheet."""
    sheets = {"Design loads": tables.design_table(study.design)}
    if study.design.design_cases:
        sheets["Extremes"] = tables.extremes_table(study.design)
    sheets["Basis"] = tables.basis_table(study)
    if study.has_verdict:
        sheets = {"Verdicts": tables.verdict_table(study), **sheets}
        sheets["Tower"] = tables.tower_table(study)
        sheets["By wind speed"] = tables.speed_table(study)
        if study.lines is not None:
            sheets["Moorings"] = tables.line_table(
                study.lines, study.settings.mooring_factor, study.coverage
            )
    if study.ultimate is not None:
        sheets["Ultimate loads"] = tables.ultimate_table(study.ultimate)
    if study.check is not None:
        sheets["Rainflow"] = tables.rainflow_table(study.check)
    sheets["Load cases"] = tables.state_table(study)
    sheets["Notes"] = tables.notes_table(study)
    return sheets


def _extreme_cards(design: DesignLoads) -> list[Card]:
    """Design extremes of the main loads and motions, with their governing load cases."""
    if not design.design_cases:
        return []
    largest = np.abs(design.extreme).max(axis=0)
    lines = [name for name in design.channels if name.startswith("T[")]
    highest = max(lines, key=lambda name: largest[design.channels.index(name)], default="")
    cards = []
    for name, label in (
        (BASE_MOMENT, "Tower-base moment"),
        ("RootMyb1", "Blade-root moment"),
        (highest, f"Tension of line {highest}"),
        (OFFSET, "Offset"),
        (HEEL, "Heel"),
        (NACELLE_ACCELERATION, "Nacelle acceleration"),
    ):
        if name not in design.channels:
            continue
        k = design.channels.index(name)
        row, (unit, factor) = design.governing[k], display_unit(design.units[k])
        note = f"{state_label(design.states[row][k])}; safety factor {design.safety[row, k]:.3g}"
        if design.design_cases[row]:
            note = f"DLC {design.design_cases[row]}, {note}"
        if name in COMPONENTS:
            note = f"worst direction, {note}"
        cards.append(Card(label=label, value=f"{largest[k] * factor:.4g} {unit}", note=note))
    return cards


def _cards(study: FatigueStudy) -> list[Card]:
    """Key numbers."""
    worst, factor, tower, design = (
        study.worst,
        study.settings.design_factor,
        study.tower,
        study.design,
    )
    cards, k = _extreme_cards(design), design.channels.index(BASE_MOMENT)
    if hours := total_hours(study.loads.states):
        note = f"turbulence: {turbulence_summary(study.loads.states)}"
        cards.append(Card(label="Total hours", value=f"{hours:g} h", note=note))
    if not study.has_verdict:
        return cards
    cards += [
        Card(
            label="Tower-base equivalent moment",
            value=f"{design.equivalent[k] * tables.MEGA:.1f} MN m",
            note=f"worst direction, range at 1 Hz, m = {design.exponent[k]:g}",
        ),
        Card(
            label="Tower base, damage",
            value=f"{tower.total[worst]:.3g}",
            note=f"in {tower.years:g} years, without the design factor of {factor:g}",
        ),
        Card(
            label="Fatigue life",
            value=f"{tower.life[worst] / factor:.3g} years",
            note=f"with the design factor of {factor:g}",
        ),
    ]
    if study.lines is not None:
        largest = f"{study.lines.damage.total.max():.3g}"
        note = study.lines.curve.name
        cards.append(Card(label="Moorings, largest damage", value=largest, note=note))
    return cards
