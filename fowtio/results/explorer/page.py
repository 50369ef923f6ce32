"""The explorer's page: one HTML file that needs no network and no server."""

from __future__ import annotations

import datetime
import json
from collections.abc import Sequence
from html import escape
from pathlib import Path

import jinja2
import numpy as np

from fowtio import __version__
from fowtio.alerts import require_plausible
from fowtio.analysis.assembly import Assembly
from fowtio.atomic import write_file
from fowtio.checks import assembly_alerts
from fowtio.progress import accepts_progress
from fowtio.report.serialise import plain
from fowtio.resources import template_folder
from fowtio.results.explorer.data import design_data
from fowtio.results.explorer.surface import DEGREES, HEIGHTS, PERIODS, STEEPEST

_REPORT = "report.html"  # beside which a brief page stands


@accepts_progress
def write_explorer(models: Sequence[Assembly], path: str | Path, *, brief: bool = False) -> Path:
    """Write the explorer of one design, or of two side by side.

    Parameters
    ----------
    path : str or Path
        HTML file.
    brief : bool
        Only operating points and headings of the study, as in the page beside a report.

    Raises
    ------
    ValueError
        For more than two designs, or none.
    ModelError
        For a design whose alerts are errors.
    """
    if not 1 <= len(models) <= 2:
        raise ValueError(f"the explorer shows one design or two, not {len(models)}")
    for model in models:
        require_plausible(assembly_alerts(model))
    designs = [design_data(model, brief=brief) for model in models]
    errors = np.abs(np.concatenate([p.pop("errors") for d in designs for p in d["points"]]))
    data = {
        "heights": HEIGHTS,
        "periods": PERIODS,
        "steepest": STEEPEST,
        "degrees": DEGREES,
        "designs": designs,
    }
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(template_folder("explorer")),
        undefined=jinja2.StrictUndefined,
    )
    text = environment.get_template("explorer.html.j2").render(
        version=__version__,
        date=datetime.date.today().isoformat(),
        title=escape(designs[0]["title"] if len(designs) == 1 else "Two designs in the same sea"),
        accuracy=_accuracy(errors),
        report=_REPORT if brief else "",
        data=json.dumps(plain(data), separators=(",", ":")).replace("<", "\\u003c"),
    )
    write_file(path, text)
    return Path(path)


def write_beside_report(model: Assembly, path: Path) -> Path:
    """Write the explorer of the operating points and headings of a study, beside its report."""
    return write_explorer([model], path, brief=True)


def _accuracy(errors: np.ndarray) -> str:
    """Return a sentence on the errors of interpolated standard deviations."""
    middle, most = (f"{100 * np.quantile(errors, part):.2g} %" for part in (0.5, 0.95))
    return (
        "Interpolated between solved seas; between them the standard deviations differ from the "
        f"model's by {middle} (median), 95 % of them by less than {most}. Every wind speed and "
        "heading of the controls is solved."
    )
