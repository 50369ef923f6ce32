"""Run the notebooks of the manual and store their outputs, which the site then shows.

python -m validation.tools.notebooks [NOTEBOOK ...]
"""

from __future__ import annotations

import ast
import base64
import contextlib
import io
import json
import sys
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import matplotlib.pyplot as plt

from fowtio.atomic import write_file

FOLDER = Path(__file__).resolve().parents[2] / "docs/tutorials/notebooks"


def executed(path: Path) -> dict[str, Any]:
    """Return a notebook with the outputs of a run from top to bottom, in an empty folder."""
    notebook = json.loads(path.read_text(encoding="utf-8"))
    cells = [cell for cell in notebook["cells"] if cell["cell_type"] == "code"]
    names: dict[str, Any] = {}
    plt.close("all")  # figures of earlier work would be taken as outputs
    with TemporaryDirectory() as folder, contextlib.chdir(folder):
        for count, cell in enumerate(cells, start=1):
            cell["outputs"] = list(_outputs("".join(cell["source"]), names))
            cell["execution_count"] = count
    return notebook


def _outputs(source: str, names: dict[str, Any]) -> Iterator[dict[str, Any]]:
    """Yield what Jupyter shows: the printed text, the value of the last line, and open figures."""
    tree = ast.parse(source)
    last = tree.body[-1]
    if isinstance(last, ast.Expr):
        tree.body[-1] = ast.parse(f"_ = {ast.unparse(last)}").body[0]
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        exec(compile(tree, "cell", "exec"), names)
    if printed.getvalue():
        yield {"output_type": "stream", "name": "stdout", "text": printed.getvalue()}
    value = names.pop("_", None)
    figures = [plt.figure(number) for number in plt.get_fignums()]
    for shown in figures or ([] if value is None else [value]):
        yield {"output_type": "display_data", "metadata": {}, "data": _representation(shown)}
    plt.close("all")


def _representation(value: Any) -> dict[str, str]:
    if hasattr(value, "savefig"):
        value.canvas.print_figure(image := io.BytesIO(), format="png", dpi=96)
        return {"image/png": base64.b64encode(image.getvalue()).decode()}
    if hasattr(value, "_repr_html_"):
        return {"text/html": value._repr_html_()}
    return {"text/plain": repr(value)}


if __name__ == "__main__":
    for file in [Path(name) for name in sys.argv[1:]] or sorted(FOLDER.glob("*.ipynb")):
        text = json.dumps(executed(file), indent=1, ensure_ascii=False)
        write_file(file, f"{text}\n")
