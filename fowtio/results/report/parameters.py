"""The document of `check --parameters`."""

from __future__ import annotations

import numpy as np

from fowtio.analysis.model import Model
from fowtio.analysis.parameters import Parameter, parameters_of
from fowtio.report.document import Document, Verbatim

_MOST_SHOWN = 3  # different numbers of an array
_VALUE_WIDTH = 36  # characters; a longer value shifts its meaning
_HINT = (
    "An index from 0 selects an element: UnstrLen.1 is the second line, and AddBLin.2.2 the heave"
    " damping. --json gives all elements."
)


def parameters_document(model: Model) -> Document:
    """Return the names that VARIANTS and `with_value` take, with their values and units."""
    parameters = list(parameters_of(model))
    width = max(len(item.name) for item in parameters)
    values = [f"{_short_value(item)} [{item.unit}]" for item in parameters]
    lines = (
        f"{item.name:{width}}  {value:{_VALUE_WIDTH}}  {item.meaning}"
        for item, value in zip(parameters, values, strict=True)
    )
    return Document(
        summary=[Verbatim("\n".join(lines)), _HINT],
        data={"parameters": parameters},
        ignores_quiet=True,
    )


def _short_value(parameter: Parameter) -> str:
    """Return a number, a few numbers, or the shape and the range of an array."""
    values = np.asarray(parameter.value)
    if values.size <= _MOST_SHOWN:
        return " ".join(f"{value:.10g}" for value in values.flat)
    shape = " × ".join(map(str, values.shape))
    low, high = values.min(), values.max()
    extent = f"all {low:.10g}" if low == high else f"{low:.6g} to {high:.6g}"
    return f"{shape} values, {extent}"
