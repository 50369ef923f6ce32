"""The table VARIANTS of a study: named changes of its model."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio.analysis.model import Model
from fowtio.errors import ModelError
from fowtio.study.schemas.kinds import TEXT, number, numbers
from fowtio.study.schemas.schema import Contents, TableSchema, entries, entry

ORIGINAL = "original"


@dataclass(frozen=True, kw_only=True)
class InputChange:
    """A row of the table. Rows of the same `variant` apply together, in their order."""

    variant: str = entry("Variant", TEXT, "name of the variant; several rows may have it")
    name: str = entry("Input", TEXT, "a name that fowtio check --parameters lists")
    value: tuple[float, ...] | None = entry("Value", numbers(), "new value, in SI units", None)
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
            return model.scaled(self.name, self.factor)
        if len(self.value) not in (1, np.size(old)):
            expected = "one" if np.size(old) == 1 else f"one for all, or {np.size(old)}"
            raise ModelError(f"{self.name} has {len(self.value)} values; expected {expected}")
        # One number fills an array, and a matrix is given row by row.
        return model.with_value(self.name, np.resize(self.value, np.shape(old)))


VARIANTS = TableSchema("NVariants", "variants", "VARIANTS", entries(InputChange), names_inputs=True)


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
