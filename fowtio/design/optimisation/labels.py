"""The words for quantities, constraints and variables in messages and reports."""

from __future__ import annotations

from collections.abc import Sequence

from fowtio.alerts import first_few
from fowtio.report.table import number
from fowtio_model.sizing.quantities import (
    BALLAST_RESERVE,
    CONTROLLER_MARGIN,
    CRITERIA,
    QUANTITIES,
    TOWER_FIT,
    Constraint,
    split_name,
)
from fowtio_model.sizing.space import DesignVariable

DIMENSION_LABELS = {
    "diameter": "Column diameter",
    "radius": "Platform radius",
    "draft": "Draft",
    "anchor_radius": "Anchor radius",
    "line_length": "Line length",
    "mooring.offset": "Mooring offset",
}
_LABELS = {
    **{name: f"{criterion}, utilisation" for name, criterion in CRITERIA.items()},
    BALLAST_RESERVE: "Ballast reserve for draft and trim",
    CONTROLLER_MARGIN: "Modulus margin of the speed loop",
    "tower_moment": "Tower-base moment, μ + σ",
    "tower_moment_mean": "Tower-base moment, μ",
    "tower_moment_std": "Tower-base moment, σ",
    "extreme_tower_moment": "Tower-base moment, expected maximum",
    "offset_ratio": "Surge over depth",
    "grounded_share": "Line on seabed",
    "rest_grounded_share": "Line on seabed at rest",
    "surge_std": "Surge, σ",
    "heave_std": "Heave, σ",
    "pitch_std": "Pitch, σ",
    "tension_std": "Tension, σ",
    "surge_peak": "Surge RAO peak",
    "heave_peak": "Heave RAO peak",
    "pitch_peak": "Pitch RAO peak",
    "extreme_tension": "Tension, expected maximum",
    "nacelle_acceleration_std": "Nacelle acceleration, σ",
    "line_slack": "Line over straight distance",
    "extreme_surge": "Surge, expected maximum",
    "extreme_pitch": "Pitch, expected maximum",
    "tension_use": "Maximum tension over MBL",
    "anchor_use": "Anchor maximum over design load",
    TOWER_FIT: "Tower base over the width below it",
    "frequency_margin": "Tower frequency margin",
    "equivalent_moment": "Tower-base moment, DEL",
    "equivalent_tension": "Tension, DEL",
}
_UNITS = {"MEUR": "M€", "m2": "m²", "m/s2": "m/s²", "-": ""}
RELATIONS = {"<=": "≤", ">=": "≥"}
_VALUE = " (it is "


def label(name: str, case: bool = True) -> str:
    """Return a quantity's name for reports, with its load case unless told not to."""
    quantity, of = split_name(name)
    text = _LABELS.get(quantity, quantity.replace("_", " ").capitalize())
    return f"{text}, {of}" if of and case else text


def lowered(text: str) -> str:
    """Return a label for the middle of a sentence."""
    return text[:1].lower() + text[1:]


def name_in_sentence(name: str) -> str:
    """Return a quantity's name for the middle of a sentence."""
    return lowered(label(name))


def unit(name: str) -> str:
    """Return the unit of a quantity in reports."""
    text = QUANTITIES[split_name(name)[0]].unit
    return _UNITS.get(text, text)


def bound(constraint: Constraint) -> str:
    """Return a constraint in words."""
    return (
        f"{label(constraint.quantity)} {RELATIONS[constraint.relation]} {number(constraint.limit)}"
        f" {unit(constraint.quantity)}".rstrip()
    )


def dimension_label(name: str) -> str:
    """Return the name of a dimension for reports."""
    return DIMENSION_LABELS.get(name) or name.split(".")[-1].replace("_", " ").capitalize()


def variable_label(variable: DesignVariable) -> str:
    """Return a design variable for reports; one that is relative to another as a difference."""
    text = dimension_label(variable.name)
    return (
        text
        if variable.relative_to is None
        else f"{text} less {lowered(dimension_label(variable.relative_to))}"
    )


def limit_label(constraint: Constraint) -> str:
    """Return the name of a criterion of the verdict, or any other constraint with its limit."""
    return CRITERIA.get(constraint.quantity) or bound(constraint)


def places_label(parts: Sequence[Constraint]) -> str:
    """Return the places of some parts of a constraint: their names, or numbered stations."""
    places = [split_name(part.quantity)[1] for part in parts]
    if all(place.isdigit() for place in places):
        return f"station{'s' if len(places) > 1 else ''} {', '.join(places)}"
    return first_few(places)


def violation_text(constraint: Constraint, value: float) -> str:
    """Return how a value breaks a constraint, such as "cost above 5 M€ (it is 5.2 M€)"."""
    name = constraint.quantity
    side = "above" if constraint.relation == "<=" else "below"
    limit, found = (f"{x:.4g} {unit(name)}".rstrip() for x in (constraint.limit, value))
    return f"{name_in_sentence(name)} {side} {limit}{_VALUE}{found})"


def violated_limit(reason: str) -> str | None:
    """Return a `violation_text` without the design's value; None for any other text."""
    limit, separator, _ = reason.partition(_VALUE)
    return limit if separator else None
