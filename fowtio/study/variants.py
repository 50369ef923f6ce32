"""The table VARIANTS of a study: named changes of its model."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from dataclasses import dataclass

import numpy as np

from fowtio.alerts import with_count
from fowtio.analysis.input_names import input_path
from fowtio.analysis.model import Model
from fowtio.analysis.parameters import parameter_unit
from fowtio.errors import ModelError
from fowtio.study.schemas.kinds import TEXT, number, numbers
from fowtio.study.schemas.schema import Contents, TableSchema, Value, entries, entry

ORIGINAL = "original"
_VECTORS = ("centre", "force")  # attributes whose elements are components, unlike lines or stations


@dataclass(frozen=True, kw_only=True)
class InputChange:
    """A row of the table. Rows of the same `variant` apply together, in their order."""

    variant: str = entry("Variant", TEXT, "name of the variant; several rows may have it")
    name: str = entry("Input", TEXT, "a name that fowtio check --parameters lists")
    value: tuple[float, ...] | None = entry(
        "Value", numbers(), "new value, by default in SI units", None
    )
    factor: float | None = entry(
        "Factor", number(), "factor on the old value, in place of Value", None
    )
    line: int = 0

    def __post_init__(self) -> None:
        if (self.value is None) == (self.factor is None):
            raise ValueError("give either a Value or a Factor, and - for the other")
        if self.variant.lower() == ORIGINAL:
            raise ValueError("this is the name of the unchanged study; choose another")

    def __str__(self) -> str:
        if self.value is None:
            return f"{self.name} × {self.factor:.12g}"
        return f"{self.name} = {' '.join(f'{number:.12g}' for number in self.value)}"

    def applied(self, model: Model) -> Model:
        """Return the changed model; raise ModelError if it has no such number or array."""
        old = model.value(self.name)
        if not isinstance(old, float | np.ndarray):
            raise ModelError(
                f"{self.name} is no number or array of this model; fowtio check --parameters lists"
                " those, and their elements are counted from 0"
            )
        if self.value is None:
            assert self.factor is not None
            if not np.any(old):
                raise ModelError(f"{self.name} is 0, so a Factor changes nothing; give a Value")
            return model.scaled(self.name, self.factor)
        return model.with_value(self.name, self._shaped(np.array(self.value), np.shape(old)))

    def _shaped(self, values: np.ndarray, shape: tuple[int, ...]) -> np.ndarray:
        """Return the numbers as an array, which they give in the same way as in a study's entry."""
        size = math.prod(shape)
        is_square = len(shape) == 2 and shape[0] == shape[1]
        is_vector = (input_path(self.name) or self.name).endswith(_VECTORS)
        has_components = len(shape) > 1 or is_vector or self.name[-1].isdigit()
        if len(values) == size:
            return values.reshape(shape)
        if is_square and len(values) == shape[0]:
            return np.diag(values)
        if len(values) == 1 and (not has_components or (is_square and not values[0])):
            return np.full(shape, values[0])
        expected = f"one for all, or {size}" if shape else "one"
        if shape and has_components:
            expected = (
                f"{shape[0]} of the diagonal, or {size} row by row" if is_square else f"{size}"
            )
            expected += f". An index selects one, as in {self.name}{'.2' * len(shape)}"
        count = with_count(len(values), "value")
        raise ModelError(f"{self.name} has {count}; expected {expected}")


def _unit_in_row(column: Value, row: Mapping[str, str]) -> str:
    if column.key == "value":
        return parameter_unit(row["name"])
    # A factor of 102 % is clear, but one of 2 % or +60 % may be meant as a change.
    is_clear = re.match(r"[5-9]\d|[1-9]\d\d", row[column.key])
    return "" if is_clear else "a factor such as 1.02"


VARIANTS = TableSchema(
    "NVariants",
    "variants",
    "VARIANTS",
    entries(InputChange),
    names_inputs=True,
    unit_in_row=_unit_in_row,
)


def read_variants(contents: Contents) -> tuple[InputChange, ...]:
    """Return the rows of the table, and note the problems of their names."""
    changes = contents.rows("variants", InputChange)
    spellings: dict[str, str] = {}
    for change in changes:
        # Each variant has a folder, whose name may not tell upper from lower case.
        if (
            first := spellings.setdefault(change.variant.lower(), change.variant)
        ) != change.variant:
            text = f"the variants {first!r} and {change.variant!r} differ only in upper case"
            contents.problem("variants", text, change.line)
    return changes
