"""Archive of evaluated designs, saved as they are finished so that a search can resume."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

import numpy as np
from numpy.typing import ArrayLike

from fowtio.design.optimisation.labels import violated_limit
from fowtio.errors import FormatError, ModelError
from fowtio.formats.bounded import load_dataset
from fowtio.formats.netcdf import write_dataset
from fowtio.lazy import xr
from fowtio_model.sizing.quantities import Evaluation
from fowtio_model.sizing.space import DesignSpace


@dataclass(eq=False, kw_only=True)
class Archive:
    """The N designs that a stage has evaluated; see also `Evaluation`.

    Attributes
    ----------
    digest : str
        Of everything on which the results depend. A file with another digest is refused, unless
        the archive `replaces_other` histories.
    path : Path or None
        History file.
    part : int or None
        Number of designs that are evaluated before it is written; None for all that are asked for.
    indices, designs : (N, v) and (N, d) array
        Grid indices and dimensions.
    generations : list of array
        Rows of the members of each generation.
    visited : set of int
        Rows requested in this run, including those read from the file.
    """

    space: DesignSpace
    names: tuple[str, ...]
    evaluate: Callable[[np.ndarray], Evaluation]
    digest: str = ""
    path: Path | None = None
    part: int | None = None
    replaces_other: bool = False
    indices: np.ndarray = field(init=False)
    designs: np.ndarray = field(init=False)
    values: np.ndarray = field(init=False)
    violation: np.ndarray = field(init=False)
    reason: list[str] = field(default_factory=list)
    generations: list[np.ndarray] = field(default_factory=list)
    row_by_design: dict[bytes, int] = field(default_factory=dict)
    evaluated: int = 0
    visited: set[int] = field(default_factory=set)

    def __post_init__(self) -> None:
        self.indices = np.zeros((0, len(self.space.variables)), dtype=int)
        self.designs = np.zeros((0, len(self.space.names)))
        self.values, self.violation = np.zeros((0, len(self.names))), np.zeros(0)
        if self.path is not None and self.path.is_file():
            self._load(self.path)

    def rows(self, indices: ArrayLike) -> np.ndarray:
        """Return the archive's rows for grid indices (designs, variables); evaluate new designs."""
        indices = np.asarray(indices, dtype=int)
        keys = [p.tobytes() for p in indices]
        distinct = dict(zip(keys, indices, strict=True))
        new = [index for key, index in distinct.items() if key not in self.row_by_design]

        # Saving after every `self.part` designs lets an interrupted search resume.
        size = self.part or max(len(new), 1)
        for k in range(0, len(new), size):
            part = np.array(new[k : k + size])
            designs = self.space.designs(part)
            self._add(part, designs, self.evaluate(designs))
            self.save()
        self.evaluated += len(new)
        design_rows = np.array([self.row_by_design[k] for k in keys], dtype=int)
        self.visited.update(design_rows.tolist())
        return design_rows

    def close_generation(self, rows: np.ndarray) -> None:
        """Note the members of a generation and write the archive."""
        self.generations.append(np.asarray(rows))
        self.save()

    def value(
        self, name: str, rows: int | slice | list[int] | np.ndarray = slice(None)
    ) -> np.ndarray:
        """Return a quantity of rows."""
        return self.values[rows, self.names.index(name)]

    def values_of(self, names: Sequence[str], rows: np.ndarray) -> np.ndarray:
        """Return the quantities (N, k) of rows."""
        return np.column_stack([self.value(name, rows) for name in names])

    @property
    def feasible(self) -> np.ndarray:
        """Whether each design (N) keeps all constraints."""
        return self.violation == 0

    def evaluation(self, rows: np.ndarray) -> Evaluation:
        """Return the stored results of the designs with the indices `rows` in the archive."""
        return Evaluation(
            names=self.names,
            values=self.values[rows],
            violation=self.violation[rows],
            reason=tuple(self.reason[k] for k in rows),
        )

    def best(self, name: str, rows: np.ndarray | None = None) -> int | None:
        """Return the row of the feasible design that minimises a quantity, or None."""
        rows = np.arange(len(self.violation)) if rows is None else np.asarray(rows)
        rows = rows[self.feasible[rows]]
        return int(rows[np.argmin(self.value(name, rows))]) if len(rows) else None

    def _add(self, indices: np.ndarray, designs: np.ndarray, evaluation: Evaluation) -> None:
        """Append evaluated designs, given by their grid indices and their dimensions."""
        for row, index in enumerate(indices, start=len(self.violation)):
            self.row_by_design[index.tobytes()] = row
        columns = [evaluation.names.index(n) for n in self.names]
        self.indices = np.concatenate([self.indices, indices])
        self.designs = np.concatenate([self.designs, designs])
        self.values = np.concatenate([self.values, evaluation.values[:, columns]])
        self.violation = np.concatenate([self.violation, evaluation.violation])
        self.reason += evaluation.reason

    def save(self) -> None:
        """Write the archive to its file, whole or not at all."""
        if self.path is None:
            return
        # Each member is the number of a generation and the row of one of its designs.
        members = [(k, row) for k, rows in enumerate(self.generations) for row in rows.tolist()]
        data = xr.Dataset(
            {
                "place": (("design", "variable"), self.indices),
                "dimension": (("design", "name_of_dimension"), self.designs),
                "value": (("design", "quantity"), self.values),
                "violation": ("design", self.violation),
                "reason": ("design", np.array(self.reason, dtype=str)),
                "member": (
                    ("entry", "generation_and_design"),
                    np.array(members, int).reshape(-1, 2),
                ),
            },
            coords={
                "variable": [v.name for v in self.space.variables],
                "name_of_dimension": list(self.space.names),
                "quantity": list(self.names),
            },
            attrs={"title": "designs evaluated by fowtio optimise", "digest": self.digest},
        )
        try:
            write_dataset(self.path, data)
        except OSError as error:
            raise ModelError(
                f"{self.path}: the history cannot be written ({error.strerror or error}); what was"
                " written before is intact"
            ) from None

    def _load(self, path: Path) -> None:
        """Add the designs of a history file; raise ModelError if it is unreadable or outdated."""
        try:
            data = load_dataset(path)
        except FormatError as error:
            raise ModelError(
                f"{path}: not a readable history ({error}); remove it or give another folder"
            ) from None
        if data.attrs.get("digest") != self.digest or tuple(data["quantity"].values) != self.names:
            if self.replaces_other:
                return
            raise ModelError(
                f"{path}: the history belongs to another study or version (its file, cost"
                " file, coefficients or fowtio changed); give another folder with -o, or --fresh"
                " to start again"
            )
        evaluation = Evaluation(
            names=self.names,
            values=data["value"].values,
            violation=data["violation"].values,
            reason=tuple(map(str, data["reason"].values)),
        )
        self._add(data["place"].values.astype(int), data["dimension"].values, evaluation)


def failed_constraints(archive: Archive) -> list[tuple[str, int]]:
    """Return each reason of failure with its number of designs, the most frequent first."""
    counts: Counter[str] = Counter()
    examples: dict[str, str] = {}
    varying = set()
    for text in filter(None, archive.reason):
        if limit := violated_limit(text):
            counts[limit] += 1
        else:
            # Other reasons are counted together if they differ only in their numbers.
            first = examples.setdefault(re.sub(r"-?\d[\d.e+-]*", "", text), text)
            counts[first] += 1
            if text != first:
                varying.add(first)
    return [
        (f"{reason} (or other values)" if reason in varying else reason, count)
        for reason, count in counts.most_common()
    ]
