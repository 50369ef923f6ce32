"""Numbers as arrays of C."""

from __future__ import annotations

import numpy as np

from fowtio.errors import ModelError


def sparse_table(name: str, table: np.ndarray, count: int) -> tuple[str, str]:
    """C array of the nonzero entries of a table (row, column, value), with `count` values."""
    if not np.all(np.isfinite(table)):
        raise ModelError("the state space holds a number that is not finite")
    largest = np.abs(table).max(axis=(1, 2), keepdims=True, initial=0.0)
    rows, columns = np.nonzero((np.abs(table) > 1e-13 * largest).any(axis=-1))
    entries = [
        f"{{{i}, {j}, {{{', '.join(f'{v:.12g}' for v in values[:count])}}}}}"
        for i, j, values in zip(rows, columns, table[rows, columns], strict=True)
    ]
    entries = entries or [f"{{0, {table.shape[1] - 1}, {{0}}}}"]  # C has no empty arrays
    return f"static const fw_entry {name}_entry[{len(entries)}]", "{" + ",\n".join(entries) + "}"


def braces(values) -> str:
    """Return numbers as a C initialiser."""
    return "{" + ", ".join(repr(float(v)) for v in np.ravel(values)) + "}"


def scaled_arrays(name: str, values: np.ndarray, *lengths) -> list[tuple[str, str]]:
    """C arrays of 16-bit numbers and of their units, one for each column of the last axis.

    The error is at most 1/65534 of the largest value.
    """
    unit = np.maximum(np.abs(values).max(axis=tuple(range(values.ndim - 1))), 1e-300) / 32767
    whole = np.round(values / unit)
    return [
        c_array("short", name, whole, *lengths),
        c_array("double", f"{name}_unit", unit, len(unit)),
    ]


def c_array(kind: str, name: str, values, *lengths) -> tuple[str, str]:
    """Declaration and initialiser of a C array, named lengths plus one: C has no empty arrays."""
    array = np.asarray(values, dtype=float)
    if not np.all(np.isfinite(array)):
        raise ModelError(f"the state space holds a number in {name} that is not finite")
    shape = "".join(f"[{n} + 1]" if isinstance(n, str) else f"[{n}]" for n in lengths)
    if kind == "double":
        write = repr if len(lengths) == 1 else "{:.11g}".format  # the poles to the last digit
    else:

        def write(x):
            return str(int(x))

    def nested(a: np.ndarray) -> str:
        if not len(a):
            return "{" * a.ndim + "0" + "}" * a.ndim
        if a.ndim == 1:
            return "{" + ", ".join(write(float(x)) for x in a) + "}"
        return "{" + (",\n" if a.ndim == 2 else ",\n\n").join(map(nested, a)) + "}"

    if array.ndim > 1 and array.shape[-1] == 0:
        array = np.zeros((*array.shape[:-1], 1))
    return f"static const {kind} {name}{shape}", nested(array)
