"""Report, terminal output and JSON document of fatigue and ultimate loads."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path

import numpy as np

from fowtio.alerts import ATTENTION, Verdict, has_errors, notes_of
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.lifetime.fatigue import tables
from fowtio.lifetime.fatigue.basis import total_hours, turbulence_summary
from fowtio.lifetime.fatigue.design_loads import DesignLoads
from fowtio.lifetime.fatigue.study import FatigueStudy
from fowtio.lifetime.fatigue.ultimate import UltimateLoads
from fowtio.lifetime.fatigue.verdicts import LifeCheck
from fowtio.lifetime.hindcast.report import hindcast_data, hindcast_tables
from fowtio.lifetime.load_cases import conditions_label
from fowtio.lifetime.load_table import MAX_REASONS
from fowtio.lifetime.moorings import report as moorings
from fowtio.report.document import Block, Bullets, Card, Cover, Document, Figures, Rows, Section
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import ROTOR_LOADS, channel_label, display_unit
from fowtio.report.table import Table
from fowtio.results.inputs import input_files
from fowtio.results.tables import assumptions, settings_table
from model.loads.resultants import BASE_MOMENT, COMPONENTS, HEEL, NACELLE_ACCELERATION, OFFSET

_NO_VERDICT = Verdict(
    result=ATTENTION, title="Fatigue: no verdict", reason="The alerts below say what to correct."
)
_LIMITS = (
    "Every load case is stationary. Gusts, faults, start-up and shutdown are not included.",
    "The damage adds up linearly (Palmgren-Miner). Cycles due to the change of the mean load from"
    " one load case to the next are not counted.",
    "The fatigue verdicts concern the tower base and the mooring lines. The strength of tower,"
    " blades and hull is not evaluated.",
)


def fatigue_document(study: FatigueStudy) -> Document:
    """Return fatigue and ultimate loads with their verdicts."""
    case, sheets, cards = study.source, _tables(study), _cards(study)
    details = ["Load cases", "Ultimate loads", "Standard errors", "Settings", "Notes"]
    details += ["Line strength", "Mooring factors", "Failed load cases", "Interpolation"]
    verdicts = [_NO_VERDICT] if study.objections else [c.verdict for c in study.checks]
    count = f"{len(study.loads.cases)} load cases"
    if study.interpolation is not None:
        count += f" solved of {study.interpolation.rows}"
    if study.hindcast is not None:
        count += f" from {study.hindcast.record.path.name}"
    limit_states = list(study.moorings.verdicts.values()) if study.moorings else []
    return Document(
        name="loads",
        title=(case.title or case.path.stem) + (f" · {study.site.title}" if study.site else ""),
        cover=Cover(
            kind="Design loads over a lifetime",
            origin=f"Study {case.path.name}, {count}",
            commission=case.commission,
            verdicts=[*verdicts, *limit_states],
            cards=cards,
            inputs=_input_files(study),
        ),
        alerts=study.alerts,
        summary=[
            Rows(case.path.name, [(c.label, f"{c.value}, {c.note}") for c in cards]),
            tables.failure_table(study.loads, MAX_REASONS),
            *(table for name, table in sheets.items() if name not in details),
            Bullets("Mooring checks", [f"{v.title}. {v.reason}" for v in limit_states]),
            Bullets("Notes", [*notes_of(study.alerts), *study.notes]),
        ],
        sections=_sections(sheets, [*_assumptions(study), *study.notes]),
        sheets=[(name, [table]) for name, table in sheets.items()],
        drawings=lambda: _drawings(study),
        data=_data(study),
        passed=not has_errors(study.alerts),
        omits_errors=False,
    )


def _input_files(study: FatigueStudy) -> list[Path]:
    """Return the files of the model, the site and the hindcast, but no table of load cases."""
    own = study.site, study.hindcast and study.hindcast.record
    return [*input_files(study.loads.model), *(x.path for x in own if x and x.path.is_file())]


def _assumptions(study: FatigueStudy) -> list[str]:
    """Return the assumptions of `fowtio run`, followed by those of a lifetime."""
    loads = study.loads
    assembly = OperatingPoints(
        model=loads.model, settings=loads.settings, cases=loads.cases, points=()
    )
    return [*assumptions(assembly), *_LIMITS]


def _drawings(study: FatigueStudy) -> Iterable[Drawing]:
    from fowtio.lifetime.fatigue.figures import drawings  # loads matplotlib

    return drawings(study)


def _sections(sheets: dict[str, Table], notes: Sequence[str]) -> list[Section]:
    def shown(name: str, *figures: str) -> list[Block]:
        return [sheets[name], Figures(figures)] if name in sheets else []

    return [
        Section("Verdicts", shown("Verdicts")),
        Section("Failed load cases", shown("Failed load cases")),
        Section(
            "Design loads", shown("Design loads", "design"), fold=[sheets.get("Standard errors")]
        ),
        Section("Extremes by design load case", shown("Extremes")),
        Section(
            "Basis",
            [sheets["Basis"], sheets["Settings"], Bullets("Assumptions", notes)],
            fold=[sheets.get("Interpolation")],
        ),
        Section(
            "Fatigue of the tower base", [sheets.get("By wind speed"), Figures(["damage_around"])]
        ),
        Section("Damage over the hindcast", [Figures(["hindcast_damage"])]),
        Section("Long-term extremes", shown("Long-term extremes") + shown("Limits")),
        Section("Basis of the mooring checks", shown("Line strength") + shown("Mooring factors")),
        Section("Fatigue of the moorings", shown("Moorings", "line_damage")),
        Section("Strength of the moorings", shown("Line tensions", "watch_circle")),
        Section("Moorings with one line broken", shown("Broken line")),
        Section("Anchor loads", shown("Anchors")),
        Section("Fibre ropes", shown("Ropes")),
        Section("Ultimate loads", shown("Ultimate loads")),
        Section("Load cases", shown("Load cases")),
    ]


def _data(study: FatigueStudy) -> dict:
    optional: dict = {}
    if study.strengths:
        optional["moorings"] = _moorings(study)
    if study.hindcast is not None:
        optional["hindcast"] = hindcast_data(study.hindcast)
    if (found := study.interpolation) is not None:
        counts = {"rows": found.rows, "solved": found.solved}
        optional["interpolation"] = counts | {"error_bounds": dict(found.errors)}
    if study.ultimate is not None:
        optional["return_period"] = study.ultimate.return_period
        optional["ultimate"] = _ultimate(study.ultimate)
    return {
        "case": study.source.path,
        "site": study.site.path if study.site else None,
        "settings": study.loads.settings,
        "life_years": study.tower.years,
        "design_factor": study.settings.design_factor,
        "mooring_factor": study.settings.mooring_factor,
        "verdicts": [_verdict(check) for check in study.checks],
        "curve": study.curve.name,
        "states": len(study.loads.cases),
        "failed": [
            {"load_case": case.name, "probability": case.hours / study.loads.year, "reason": reason}
            for case, reason in study.loads.failed
        ],
        "total_hours": total_hours(study.loads.all_cases),
        "turbulence": turbulence_summary(study.loads.cases),
        "design": {name: _design(study.design, k) for k, name in enumerate(study.design.channels)},
        "tower": _tower(study),
        "notes": [*notes_of(study.alerts), *study.notes],
        "units": _UNITS,
        **optional,
    }


def _moorings(study: FatigueStudy) -> dict:
    """Return strength, limit states and, with a verdict, fatigue of the moorings as JSON data."""
    data = moorings.strength_data(study.strengths, study.settings)
    if study.moorings is not None:
        data |= moorings.check_data(study.moorings)
    if study.lines and study.has_verdict:
        data["curve"] = _curves(study)
        data["damage"] = {f.line.channel: f.damage.total[f.worst] for f in study.lines}
        data["damage_along"] = {
            f.line.name: {"distance": f.distance, "damage": f.damage.total} for f in study.lines
        }
    return data


def _curves(study: FatigueStudy) -> str:
    return ", ".join(dict.fromkeys(line.curve.name for line in study.strengths if line.curve))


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
    "hindcast": "that of each channel; classes as in their quantities",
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
        "equivalent_range_standard_error": design.equivalent_error[k],
        "wohler_exponent": design.exponent[k],
    }
    if design.extreme[:, k].any():
        row = design.governing[k]
        case = design.cases[row][k]
        out |= {
            "extreme": design.extreme[row, k],
            "extreme_standard_error": design.extreme_error[k],
            "design_case": design.design_cases[row],
            "safety_factor": design.safety[row, k],
            "load_case": case.name,
            "conditions": conditions_label(case),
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
    if any(study.design.design_cases):
        sheets["Extremes"] = tables.extremes_table(study.design)
    sheets["Basis"] = tables.basis_table(study)
    if study.has_verdict:
        sheets = {"Verdicts": tables.verdict_table(study.checks), **sheets}
        if study.has_all_rows:
            sheets["By wind speed"] = tables.speed_table(study)
        if study.lines:
            sheets["Moorings"] = tables.line_table(study.lines, study.pass_limit)
    if study.hindcast is not None:
        sheets |= hindcast_tables(study.hindcast)
    if study.interpolation is not None:
        sheets["Interpolation"] = study.interpolation.table
    if study.moorings is not None:
        sheets |= moorings.check_tables(study.moorings)
    if study.strengths:
        sheets["Line strength"] = moorings.strength_table(study.strengths)
        sheets["Mooring factors"] = moorings.factor_table(study.settings)
    if study.ultimate is not None:
        sheets["Ultimate loads"] = tables.ultimate_table(study.ultimate)
    sheets["Load cases"] = tables.case_table(study)
    if study.loads.failed:
        sheets["Failed load cases"] = tables.failure_table(study.loads)
    if np.any(study.loads.statistics.standard_error > 0):
        sheets["Standard errors"] = tables.error_table(study.design)
    sheets["Settings"] = settings_table(study.loads.settings)
    sheets["Notes"] = tables.notes_table(study.alerts, [*study.notes, *_assumptions(study)])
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
        *((name, channel_label(name)) for name in ROTOR_LOADS),
        (highest, f"Tension of line {highest}"),
        (OFFSET, "Offset"),
        (HEEL, "Heel"),
        (NACELLE_ACCELERATION, "Nacelle acceleration"),
    ):
        if name not in design.channels:
            continue
        k = design.channels.index(name)
        row, (unit, factor) = design.governing[k], display_unit(design.units[k])
        note = (
            f"{conditions_label(design.cases[row][k])}; safety factor {design.safety[row, k]:.3g}"
        )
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
    if hours := total_hours(study.loads.all_cases):
        note = f"turbulence: {turbulence_summary(study.loads.cases)}"
        cards.append(Card(label="Total hours", value=f"{hours:g} h", note=note))
    if not study.has_verdict:
        return cards
    cards += [
        Card(
            label="Tower-base DEL",
            value=f"{design.equivalent[k] * tables.MEGA:.1f} MN m",
            note=f"worst direction, range at 1 Hz, m = {design.exponent[k]:g}",
        ),
        Card(
            label="Tower base, damage",
            value=f"{tower.total[worst]:.3g}",
            note=f"in {tower.years:g} years, without the design factor of {factor:g}",
        ),
        Card(
            label="Tower base, fatigue life",
            value=f"{tower.life[worst] / factor:.3g} years",
            note=f"with the design factor of {factor:g}",
        ),
    ]
    if study.lines:
        largest = f"{max(each.damage.total.max() for each in study.lines):.3g}"
        cards.append(Card(label="Moorings, largest damage", value=largest, note=_curves(study)))
    return cards
