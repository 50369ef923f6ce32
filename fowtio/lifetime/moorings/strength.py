"""Breaking load and fatigue curve of every mooring line, given or assumed."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.errors import ModelError
from fowtio.lifetime.moorings.settings import MooringSettings
from fowtio.study.line_strength import LineSpecification
from fowtio_model.loads.line_components import COMPONENTS, ROPES, fatigue_curve, likely_component
from fowtio_model.loads.sn_curves import MEGAPASCAL, SNCurve, tension_curve
from fowtio_model.mooring.connections import power_cables
from fowtio_model.mooring.system import MooringSystem

_SAME_DIAMETER = 1.03  # the masses of equal lines differ by up to 6 % between makers
_BEST_GRADE = 1.35  # the MBL of the strongest steel over the assumed one, with a margin


@dataclass(frozen=True, eq=False, kw_only=True)
class LineStrength:
    """The strength of one mooring line, in SI units.

    Attributes
    ----------
    index : int
        Among the lines of the mooring system.
    curve : SNCurve or None
        None if neither the standard nor the user gives one.
    area : float
        Tension per unit of the curve's stress.
    breaking_load : float
        At the end of the design life, after any corrosion.
    source : str
        Of the breaking load.
    strength_assumed, fatigue_assumed : bool
        Whether the breaking load, or the fatigue strength, rests on values that were not given.
    """

    index: int
    name: str
    component: str
    diameter: float
    breaking_load: float
    source: str
    curve: SNCurve | None
    area: float
    fatigue_factor: float
    strength_assumed: bool
    fatigue_assumed: bool

    @property
    def is_rope(self) -> bool:
        """Whether the line is a fibre rope."""
        return self.component in ROPES

    @property
    def channel(self) -> str:
        """Name of the tension at end B."""
        return f"T[{self.index + 1}]"

    @property
    def label(self) -> str:
        """Component and nominal diameter in words."""
        return f"{COMPONENTS[self.component].label} of {1e3 * self.diameter:.0f} mm"


def line_strengths(
    system: MooringSystem, settings: MooringSettings, of_study: Sequence[LineSpecification] = ()
) -> tuple[LineStrength, ...]:
    """Return the strength of all lines other than power cables.

    The `settings` take precedence over the rows `of_study`, value by value.

    Raises
    ------
    ModelError
        The settings name a line that does not exist, name one twice, or give ropes and steel lines
        the same strength.
    """
    lines = {str(system.line_names[k]): int(k) for k in np.flatnonzero(~power_cables(system))}
    specified = _by_line(settings.line_strength, lines)

    # Guess the component of each line from its properties in the mooring file.
    properties = system.mass_per_length, system.diameter, system.axial_stiffness
    guessed = {
        name: likely_component(*(float(values[k]) for values in properties))
        for name, k in lines.items()
    }
    unspecified = lines.keys() - specified.keys()
    has_rope_and_steel = {guessed[name] in ROPES for name in unspecified} == {True, False}
    if has_rope_and_steel and (settings.mooring or settings.mooring_diameter):
        raise ModelError(
            "--mooring and --mooring-diameter apply to all lines, but these moorings have both "
            "fibre ropes and steel; give each kind its row in a table (--strength)"
        )

    rows = {name: specified.get(name, settings.all_lines) for name in lines}
    for name, row in _by_line(of_study, lines).items():
        credible = _credible(row, float(system.mass_per_length[lines[name]]))
        rows[name] = _completed(rows[name], credible)
    return tuple(
        _strength(system, k, guessed[name], rows[name], settings) for name, k in lines.items()
    )


def _by_line(
    rows: Sequence[LineSpecification], lines: Collection[str]
) -> dict[str, LineSpecification]:
    """Return rows by the names of their lines; raise ModelError for an unknown or repeated one."""
    specified: dict[str, LineSpecification] = {}
    for row in rows:
        for name in row.lines:
            if name not in lines or name in specified:
                problem = "twice" if name in specified else f"but the lines are {', '.join(lines)}"
                raise ModelError(f"the table of line strengths names line {name}, {problem}")
            specified[name] = row
    return specified


def _credible(row: LineSpecification, mass_per_length: float) -> LineSpecification:
    """Return a row without the values that are too large for a line, which may have changed."""
    if not row.component:
        return row
    component = COMPONENTS[row.component]
    diameter = component.diameter(mass_per_length)
    largest = np.inf if row.component in ROPES else _BEST_GRADE * component.breaking_load(diameter)
    if row.diameter and row.diameter > _SAME_DIAMETER * diameter:
        row, largest = replace(row, diameter=None), component.breaking_load(diameter)
    return replace(row, breaking_load=None) if (row.breaking_load or 0.0) > largest > 0 else row


def _completed(row: LineSpecification, of_study: LineSpecification) -> LineSpecification:
    """Return a row with the study's values where it gives none, unless it has another component."""
    if row.component and of_study.component not in (None, row.component):
        return row
    if row.diameter not in (None, of_study.diameter):  # the study's MBL is that of its own diameter
        of_study = replace(of_study, breaking_load=None)
    missing = {name: getattr(of_study, name) for name, value in vars(row).items() if value is None}
    has_own_source = row.breaking_load or row.slope
    return replace(row, **missing, source=row.source if has_own_source else of_study.source)


def strength_alerts(system: MooringSystem, rows: Sequence[LineSpecification]) -> tuple[Alert, ...]:
    """Return a warning if a study states more strength than the mass of some lines allows."""
    mass = dict(zip(map(str, system.line_names), system.mass_per_length, strict=True))
    known = ((name, row) for row in rows for name in row.lines if name in mass)
    names = ", ".join(name for name, row in known if _credible(row, mass[name]) != row)
    alert = Alert(
        severity=WARNING,
        code="line_properties",
        message=f"The checks of lines {names} use a lower strength than table LINE STRENGTH gives,"
        " because its diameter or breaking load (MBL) is too large for the mass in the mooring"
        " file.",
        remedy="Update the table, or confirm its values with --strength.",
    )
    return (alert,) if names else ()


def _strength(
    system: MooringSystem, k: int, likely: str, given: LineSpecification, settings: MooringSettings
) -> LineStrength:
    """Return the strength of line k from the user's specification, and assume what it lacks.

    `likely` is the component that the properties in the mooring file suggest.
    """
    name = given.component or likely
    component, is_rope = COMPONENTS[name], name in ROPES
    diameter = given.diameter or component.diameter(float(system.mass_per_length[k]))
    breaking_load = given.breaking_load or component.breaking_load(diameter)
    if not breaking_load > 0:
        raise ModelError(
            f"line {system.line_names[k]}: no MBL is known for a {component.label} of "
            f"{1e3 * diameter:.0f} mm; give it in a table of line strengths (--strength)"
        )

    # The fatigue curve is one of stress, which is the tension over `area`.
    curve, area = fatigue_curve(name, diameter, breaking_load) or (None, 0.0)
    # The fatigue strength is reported as assumed, unless the user has given the component and the
    # value on which it rests: the diameter of steel, or the minimum breaking load (MBL) of a rope.
    fatigue_basis = given.component and (given.breaking_load if is_rope else given.diameter)
    if given.slope and given.constant:  # the user's own T-N curve, which needs only the MBL
        text = f"N R^{given.slope:g} = {given.constant:g} ({given.source})"
        # With this area, a stress range in MPa equals R, the tension range over the MBL.
        curve, area = tension_curve(text, given.slope, given.constant), breaking_load / MEGAPASCAL
        fatigue_basis = given.breaking_load

    # The strength is that at the end of the life, and the stress ranges those of its middle.
    source = given.source if given.breaking_load else f"assumed, {component.source}"
    if loss := 0.0 if is_rope else 1e-3 * (given.corrosion or 0.0) * settings.years:
        if loss >= diameter:
            raise ModelError(
                f"line {system.line_names[k]}: a Corrosion of {given.corrosion:g} mm a year leaves"
                f" nothing of {1e3 * diameter:.0f} mm in {settings.years:g} years"
            )
        breaking_load *= (1 - loss / diameter) ** 2
        area *= (1 - loss / 2 / diameter) ** 2
        source += f", less {1e3 * loss:.3g} mm of corrosion"
    factor = settings.rope_factor if is_rope else settings.mooring_factor
    return LineStrength(
        index=k,
        name=str(system.line_names[k]),
        component=name,
        diameter=diameter,
        breaking_load=breaking_load,
        source=source,
        curve=curve,
        area=area,
        fatigue_factor=given.fatigue_factor or factor,
        strength_assumed=given.breaking_load is None,
        fatigue_assumed=not fatigue_basis,
    )
