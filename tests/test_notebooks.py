"""The notebooks of docs/tutorials/notebooks run from top to bottom, each in an empty folder."""

from __future__ import annotations

import ast
import json
from pathlib import Path

import pytest

FOLDER = Path(__file__).resolve().parent.parent / "docs" / "tutorials" / "notebooks"
SLOW = "4_fmu_with_controller", "5_design_study", "7_parameter_sweep"


@pytest.mark.parametrize(
    "path",
    [
        pytest.param(path, id=path.stem, marks=pytest.mark.slow if path.stem in SLOW else ())
        for path in sorted(FOLDER.glob("*.ipynb"))
    ],
)
@pytest.mark.extended
def test_notebook_runs(path, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    names: dict = {}
    for cell in json.loads(path.read_text(encoding="utf-8"))["cells"]:
        if cell["cell_type"] == "code":
            assert not cell["outputs"], "clear the outputs before committing"
            value = _run("".join(cell["source"]), names)
            if hasattr(value, "_repr_html_"):
                value._repr_html_()  # what Jupyter would show


def _run(source: str, names: dict):
    """Execute a cell and return the value of its last line, as Jupyter does."""
    tree = ast.parse(source)
    last = tree.body.pop() if isinstance(tree.body[-1], ast.Expr) else None
    exec(compile(tree, "cell", "exec"), names)
    return (
        None if last is None else eval(compile(ast.Expression(last.value), "cell", "eval"), names)
    )
