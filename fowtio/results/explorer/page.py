"""The explorer's page: one HTML file that needs no network and no server."""

from __future__ import annotations

import datetime
import json
from collections.abc import Sequence
from contextlib import nullcontext
from dataclasses import replace
from html import escape
from pathlib import Path

from fowtio import __version__
from fowtio.alerts import Alert
from fowtio.analysis.load_case_points import OperatingPoints, study_cases
from fowtio.analysis.model import Model
from fowtio.atomic import write_file
from fowtio.errors import ModelError
from fowtio.lazy import jinja2
from fowtio.parallel import run_here, workers
from fowtio.progress import entry_point, log
from fowtio.report.quantities import display_unit, panel_label
from fowtio.report.serialise import plain
from fowtio.resources import template_folder
from fowtio.results.explorer.data import design_data
from fowtio.results.explorer.variations import Variations, slider_stops
from fowtio.results.runner import Work
from fowtio.results.study_results import StudyResults
from fowtio_model.values import fingerprint

_REPORT = "report.html"  # beside which a brief page stands


@entry_point
def write_explorer(
    models: Model | StudyResults | Sequence[Model | StudyResults],
    path: str | Path,
    *,
    brief: bool = False,
    jobs: int | None = 1,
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
    jobs : int or None
        As in `fowtio.analyse`.

    Raises
    ------
    ValueError
        For more than two designs, or none.
    ModelError
        No load case can be solved.
    CheckError
        An error concerns a design as a whole.

    Examples
    --------
    >>> from fowtio.results.explorer.page import write_explorer
    >>> page = write_explorer(fowtio.build("my_study/input/oc4.fst"), "explorer.html")
    """
    models = [models] if isinstance(models, Model | StudyResults) else models
    if not 1 <= len(models) <= 2:
        raise ValueError(f"the explorer shows one design or two, not {len(models)}")
    with nullcontext(run_here) if jobs == 1 else workers(jobs) as run:
        errors = explore_designs(models, Path(path), Work(run), brief=brief)
    for alert in errors:
        log.warning(f"the page omits a load case. {alert.message}")
    return Path(path)


def explore_designs(
    models: Sequence[Model | StudyResults], path: Path, work: Work, *, brief: bool = False
) -> list[Alert]:
    """Write the page of `write_explorer`, and return the errors of the studies' load cases."""
    data, errors = _page_data(list(map(_design, models)), brief, work)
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
    return errors


def _design(model: Model | StudyResults) -> OperatingPoints | StudyResults:
    """Return results as they are, and a model with the load cases and settings of its study."""
    if isinstance(model, StudyResults):
        return model
    cases = study_cases(model)
    return OperatingPoints(model=model, settings=model.settings, cases=cases, points=())


def _page_data(
    inputs: Sequence[OperatingPoints | StudyResults], brief: bool, work: Work
) -> tuple[dict, list[Alert]]:
    """Solve each design for the load cases of all designs, and return data and errors.

    With `brief`, the load cases are not varied.
    """
    # Load cases that differ only in their line of the study file count once.
    cases = {fingerprint(replace(case, line=0)): case for design in inputs for case in design.cases}
    # Each group holds one load case, followed by the variations of it that the sliders can select.
    groups = slider_stops(inputs[0].model, list(cases.values()), brief=brief)
    designs, errors = [], []
    for given in inputs:
        data, of_design = design_data(given, groups, work)
        designs.append(data)
        errors += of_design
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
    page = {
        "designs": designs,
        "start": _opening_case(groups),
        "channels": [
            {"name": name, "label": panel_label(name), "unit": display_unit(unit)}
            for name, unit in units.items()
        ],
    }
    return page, errors


def _opening_case(groups: Sequence[Variations]) -> int:
    """Return the first load case that has variations and a peak period, or the nearest to that."""
    merits = [(len(group) > 1, bool(next(iter(group)).sea.peak_period)) for group in groups]
    return merits.index(max(merits))
