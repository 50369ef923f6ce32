"""The notebooks of docs/tutorials/notebooks run, and give the kinds of output that they store."""

from __future__ import annotations

import json

import pytest

from validation.tools.notebooks import FOLDER, executed


def kinds_of_output(notebook):
    outputs = (cell.get("outputs", ()) for cell in notebook["cells"])
    return [[list(output.get("data", ["printed"])) for output in of_cell] for of_cell in outputs]


@pytest.mark.parametrize(
    "path", [pytest.param(path, id=path.stem) for path in sorted(FOLDER.glob("*.ipynb"))]
)
@pytest.mark.slow
def test_notebook_runs(path):
    stored = kinds_of_output(json.loads(path.read_text(encoding="utf-8")))
    assert any(stored)
    assert kinds_of_output(executed(path)) == stored, "run python -m validation.tools.notebooks"
