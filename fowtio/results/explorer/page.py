"""The explorer's page: one HTML file that needs no network and no server."""

from __future__ import annotations

import datetime
import json
from collections.abc import Sequence
from dataclasses import replace
from html import escape
from pathlib import Path

from fowtio import __version__
from fowtio.alerts import require_plausible
from fowtio.analysis.load_case_points import OperatingPoints, as_operating_points
from fowtio.analysis.model import Model
from fowtio.atomic import write_file
from fowtio.errors import ModelError
from fowtio.lazy import jinja2
from fowtio.progress import entry_point
from fowtio.report.quantities import display_unit, panel_label
from fowtio.report.serialise import plain
from fowtio.resources import template_folder
from fowtio.results.checks import operating_point_alerts
from fowtio.results.explorer.data import design_data
from fowtio.results.explorer.variations import Variations, slider_stops
from fowtio_model.values import fingerprint

_REPORT = "report.html"  # beside which a brief page stands


@entry_point
def write_explorer(
    models: Model | OperatingPoints | Sequence[Model | OperatingPoints],
    path: str | Path,
    *,
    brief: bool = False,
) -> Path:
    """Write the explorer of one design, or of two side by side.

    Parameters
    ----------
    models : Model or StudyResults, or a sequence of them
        A model has the load cases and settings of its study; the results of `analyse` have their
        own. Two designs are both solved for the load cases of either.
    path : str or Path
        HTML file.
    brief : bool
        Show the load cases without variations, as the page beside a report does.

    Raises
    ------
    ValueError
        For more than two designs, or none.
    ModelError
        A design has an error alert, or no load case can be solved.

    Examples
    --------
    >>> from fowtio.results.explorer.page import write_explorer
    >>> page = write_explorer(fowtio.build("my_study/input/oc4.fst"), "explorer.html")
    """
    models = [models] if isinstance(models, Model | OperatingPoints) else models
    if not 1 <= len(models) <= 2:
        raise ValueError(f"the explorer shows one design or two, not {len(models)}")
    data = _page_data([as_operating_points(model) for model in models], brief)
    designs = data["designs"]
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(template_folder("explorer")),
        undefined=jinja2.StrictUndefined,
    )
    text = environment.get_template("explorer.html.j2").render(
        version=__version__,
        date=datetime.date.today().isoformat(),
        title=escape(designs[0]["title"] if len(designs) == 1 else "Two designs in the same sea"),
        report=_REPORT if brief else "",
        data=json.dumps(plain(data), separators=(",", ":")).replace("<", "\\u003c"),
    )
    write_file(path, text)
    return Path(path)


def _page_data(points_of_designs: Sequence[OperatingPoints], brief: bool) -> dict:
    """Solve each design for the load cases of all designs, and return the data of the page.

    With `brief`, the load cases are not varied. A design with an error alert raises CheckError.
    """
    for operating_points in points_of_designs:
        require_plausible(operating_point_alerts(operating_points))

    # Load cases that differ only in their line of the study file count once.
    cases = {
        fingerprint(replace(case, line=0)): case
        for points in points_of_designs
        for case in points.cases
    }
    # Each group holds one load case, followed by the variations of it that the sliders can select.
    groups = slider_stops(points_of_designs[0].model, list(cases.values()), brief=brief)
    designs = [design_data(operating_points, groups) for operating_points in points_of_designs]
    if len({design["title"] for design in designs}) < len(designs):
        for number, design in enumerate(designs, start=1):
            design["title"] = f"{number}: {design['title']}"

    # A design lists its solved operating points under "operating", and its results for each group
    # under "points". The units are moved from the operating points to one list of channels.
    units: dict[str, str] = {}
    for point in (point for design in designs for point in design["operating"]):
        units.update(zip(point["channels"], point.pop("units"), strict=True))
    if not units:
        raise ModelError(f"no load case can be solved. {designs[0]['points'][0]['omitted'][0]}")
    return {
        "designs": designs,
        "start": _opening_case(groups),
        "channels": [
            {"name": name, "label": panel_label(name), "unit": display_unit(unit)}
            for name, unit in units.items()
        ],
    }


def _opening_case(groups: Sequence[Variations]) -> int:
    """Return the first load case that has variations and a peak period, or the nearest to that."""
    merits = [(len(group) > 1, bool(next(iter(group)).sea.peak_period)) for group in groups]
    return merits.index(max(merits))
