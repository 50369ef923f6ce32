"""The tables of inputs in `tables/`, one for each kind of file.

A table has a `title`, a default `part` and `rows`. It may list in `shares` other tables that judge
the inputs which it does not name. The first row that names an input and whose
condition holds gives its state; if there is none, the input is inactive. The keys of a row are:

used, no_effect or not_modelled
    The names. Braces are expanded as in a shell, and case and parentheses are ignored. `*` stands
    for all other columns of a `table`.
text
    The reason why there is no effect, or the likely effect, or a remark on a used input.
when
    The condition under which the row applies.
table
    Restricts the row to tables with this column, or to this section of a mooring file.
neutral
    The value, or a list of values, that needs no model.
minor
    True or a condition: the likely effect is below 5 %, and the alert is a note, not a warning.
    This leaves a margin to the 10 % of a warning, because the effect depends on the deck.
part
    A key of `PARTS`. There is no alert unless the analysis uses that part.
of
    Switches whose parameters these inputs are. They share its alert, and are inactive without it.
also
    True if the next matching row applies too, to another part.
optional
    True if the reader decides whether a used input is active, and takes it only then.
alert
    The code of another check that reports the input.
code
    The code of the alert, if all loads of a part of the turbine are missing.
opens
    The table for the file that the input names.

A condition is a Python expression. `x` is the value, `exists` says whether it names a file,
`aerodyn14` whether that file is of AeroDyn 13 or 14,
`differs` and `other_stiffness` whether that file has other contents than the one of blade 1, and
other values apart from the mass, `imbalance` is the relative difference of their static moments,
`varies` says whether a prescribed force is not constant in the second half of the run,
`repeated` says whether an earlier line has the same name, and `has_controller` whether fowtio has
the deck's controller. `on_floater` and `is_free` tell what a point, rod or body of MoorDyn is
attached to. Other names are inputs, without their parentheses, of the same table row, the
same file, or else the deck; absent ones are 0. Flags are 0 or 1, text is in lower case, and a list
of numbers is its largest magnitude. `column.Name` is a whole column, and `given.Name` says whether
the file has an input.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from fowtio.lazy import yaml
from fowtio_model.reuse import cached_property

USED, NO_EFFECT, NOT_MODELLED = STATES = ("used", "no effect", "not modelled")
ROTOR_MODES = {
    "flap1": "first flap mode",
    "flap2": "second flap mode",
    "edge1": "edge mode",
    "drivetrain": "drivetrain",
    "nacelle_yaw": "yaw bearing",
}
"""The elastic degrees of freedom above the tower, by the start of their names."""
SIMPLIFIED = {
    "matrices in wind": "in wind, if a rotor table or linearisations replace the turbine",
    "matrices in operation": "in operation, if a rotor table or linearisations replace the turbine",
    "table in closed loop": "in closed-loop operation without AeroDyn's blades",
    **{
        f"locked {mode}": f"if the {label} is locked by the study, a rotor table or a lack of data"
        for mode, label in ROTOR_MODES.items()
    },
}
"""The parts of a simpler model than the deck allows."""
PARTS = {
    "always": "in every analysis",
    "dofs": "unless the study lists the degrees of freedom",
    "condition": "if the load case is the deck's own",
    "platform": "unless the study gives the platform mass",
    "elastic blades": "if the blades are elastic",
    "free drivetrain": "if the drivetrain is elastic",
    "free nacelle_yaw": "if the yaw bearing is elastic",
    "no rotation": "at rest, or if a rotor table or linearisations replace the turbine",
    "potential flow": "unless the study names a coefficient file",
    "excitation": "in waves, unless the study names a coefficient file",
    "structure": "unless linearisations replace the turbine",
    "waves": "in waves",
    "second order": "in waves, with the deck's difference-frequency forces",
    "sum frequencies": "in waves, with the deck's sum-frequency forces",
    "mooring": "if the model has this mooring system",
    "line dynamics": "with dynamic mooring lines",
    "aerodynamics": "in wind or in the deck's own load case, unless the study replaces the rotor",
    "wind": "in wind, unless linearisations replace the turbine",
    "operation": "in operation, unless linearisations replace the turbine",
    "closed loop": "in closed-loop operation",
    "elements": "in wind, with the loads of AeroDyn's blades",
    "blades": "in operation, with the loads of AeroDyn's blades",
    "inflow": "in operation, unless the study sets the inflow model",
    **SIMPLIFIED,
}
_FOLDER = Path(__file__).with_name("tables")
MODULES = tuple(sorted(path.stem for path in _FOLDER.glob("*.yaml")))


@dataclass(frozen=True, kw_only=True)
class Rule:
    """A row of a table; the module's docstring explains the attributes."""

    state: str
    names: tuple[str, ...]
    part: str
    text: str = ""
    when: str = ""
    table: str = ""
    neutral: tuple[float | str, ...] = ()
    minor: bool | str = False
    of: tuple[str, ...] = ()
    also: bool = False
    optional: bool = False
    alert: str = ""
    code: str = ""
    opens: str = ""


@dataclass(frozen=True)
class RuleTable:
    """The rules for one kind of file."""

    title: str
    part: str
    rules: tuple[Rule, ...]
    shares: tuple[str, ...] = ()

    @cached_property
    def by_name(self) -> dict[str, list[Rule]]:
        """The rules of each input, by its `key`."""
        out: dict[str, list[Rule]] = {}
        for rule in self.rules:
            for name in rule.names:
                out.setdefault(key(name), []).append(rule)
        return out

    def spelling(self, name: str) -> str:
        """Return a name as the table spells it."""
        known = (n for rule in self.by_name.get(key(name), ()) for n in rule.names)
        return next((n for n in known if key(n) == key(name)), name)


@cache
def key(name: str) -> str:
    """Return a name in lower case and without parentheses."""
    return name.lower().replace("(", "").replace(")", "")


@cache
def input_table(module: str) -> RuleTable:
    """Return the table of one of `MODULES`."""
    text = (_FOLDER / f"{module}.yaml").read_text(encoding="utf-8")
    data = yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    rules = tuple(_rule({"part": data["part"]} | r) for r in data["rows"])
    return RuleTable(data["title"], data["part"], rules, tuple(data.get("shares", ())))


def _rule(row: dict[str, Any]) -> Rule:
    """Return the rule of a YAML row, removing from `row` the keys that need conversion.

    A rule says whether fowtio models some OpenFAST inputs. `of` names the switches that activate
    them, and `neutral` the values that need no model. Braces in names are expanded as in a shell.
    """
    # Exactly one of the keys used, no_effect and not_modelled lists the names of the inputs.
    (state,) = (state for state in STATES if state.replace(" ", "_") in row)
    words = row.pop(state.replace(" ", "_")).split()
    neutral = row.pop("neutral", [])
    return Rule(
        state=state,
        names=tuple(name for word in words for name in _expanded(word)),
        of=tuple(name for word in row.pop("of", "").split() for name in _expanded(word)),
        neutral=tuple(neutral) if isinstance(neutral, list) else (neutral,),
        **row,
    )


def _expanded(word: str) -> list[str]:
    match = re.fullmatch(r"(.*?)\{(.*?)\}(.*)", word)
    if match is None:
        return [word]
    return [match[1] + part + rest for part in match[2].split(",") for rest in _expanded(match[3])]
