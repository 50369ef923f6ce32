"""The results of the source thesis beside fowtio's, for docs/validation/thesis.md.

    python -m validation.scripts.source_results

It runs no search, and also draws the figure of that page.
"""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from fowtio.design.optimisation.design import Design
from fowtio.design.optimisation.file import load_optimisation
from fowtio.design.optimisation.run import designs_of
from fowtio.report.chart import BLUE, GREEN, HALF, INK, Axis, Chart, Curve, single_panel
from fowtio.report.plot import save_figure
from fowtio.resources import case_folder
from fowtio.results.tower import tower_report
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.loads.sections import ExtraOutputs
from validation.tools.tables import print_table

FIGURES = Path(__file__).resolve().parents[2] / "docs" / "figures"
OC4 = case_folder("oc4_deepcwind") / "oc4.fowt"
SEMI_10MW = case_folder("semi_10mw") / "semi_10mw.fowt"
SITES = ("tuscany", "sardinia")
THESIS_OPTIONS = {"drag_model": "body", "wind_averaging": "point"}  # eq. 2.53 and 4.21
# The columns of the tower-base moment; all but the last have THESIS_OPTIONS and eq. 5.8.
THESIS, SAME_OPTIONS, STEADY_WIND, DEFAULTS = "thesis", "fowtio", "in steady wind", "own options"

# The values of the thesis that the bundled optimisation files lack
TOWER_MODES = {"tower_fa1": 0.397, "tower_fa2": 2.237}  # Hz, Table 3
OC4_MODES = {"surge": 0.0085, "heave": 0.058, "pitch": 0.040, "tower_fa1": 0.44}  # Hz, 5.2.2


def show(caption: str, rows: dict, index: list[str], decimals: int) -> None:
    """Print a caption, and a table of mappings from column to value."""
    print(f"{caption}\n")
    print_table(pd.DataFrame.from_dict(rows, orient="index").rename_axis(index), decimals)


def as_in_thesis(design: Design) -> Design:
    """Return a design with the thesis's models of drag and turbulence."""
    return replace(design, options=replace(design.options, **THESIS_OPTIONS))


def tower_moments(design: Design) -> dict[str, float]:
    """Return mean plus σ of the tower-base moment at rated wind speed [MN m], by model."""
    options = replace(as_in_thesis(design).options, extras=ExtraOutputs(modal_tower_loads=True))
    turbulent = design.study.named_cases["rated"]
    cases = [replace(turbulent, name=SAME_OPTIONS)]
    cases.append(replace(turbulent, name=STEADY_WIND, turbulence=None))
    moments = {}
    for result in fowtio.analyse(design.foundation.model(options), cases, design.settings):
        modal = result.statistics.select(["TwrBsMyt modal"])
        moments[result.case.name] = float(modal.mean[0] + modal.std[0]) / 1e6
    return moments | {DEFAULTS: design.value("tower_moment:rated")}


def published_designs(site: str) -> pd.DataFrame:
    """Return the values of a site's published designs, with columns by quantity and source."""
    study = load_optimisation(site)
    model = designs_of(study)
    rows = {}
    for published in study.published:
        design = model.design(published.design)
        static = design.result("rated").point.mean.offset  # as in the thesis
        own = {"cost": design.value("cost"), "surge": static[0], "pitch": np.degrees(static[4])}
        printed = published.values
        rows[site, published.name] = {
            ("moment", THESIS): printed["tower_moment:rated"],
            **{("moment", source): value for source, value in tower_moments(design).items()},
            ("cost", THESIS): printed["cost"],
            ("surge", THESIS): printed["mean_surge:rated"],
            ("pitch", THESIS): printed["mean_pitch:rated"],
            **{(name, SAME_OPTIONS): value for name, value in own.items()},
        }
    return pd.DataFrame.from_dict(rows, orient="index")


def trade_off(designs_of_site: pd.DataFrame) -> pd.Series:
    """Return the changes [%] from the first-stage optimum to design 1 of the Pareto front."""
    by_name = designs_of_site.droplevel(0)
    return 100 * (by_name.loc["1"] / by_name.loc["first"] - 1)


def designs() -> None:
    """Print the trade-off of chapter 8, and draw the cost of its designs against their moment."""
    by_site = {site: published_designs(site) for site in SITES}
    changes = {}
    for site, table in by_site.items():
        change = trade_off(table)
        changes |= {(site, name): change[name].to_dict() for name in ("cost", "moment")}
    show(
        "**Cost against load** (Tables 31, 32, 35 and 36): the change in per cent from the design"
        " with the least tower-base moment to design 1 of the Pareto front.",
        changes,
        ["site", "quantity"],
        decimals=1,
    )
    save_figure(_cost_against_moment(by_site), FIGURES / "thesis_designs.png")


def _cost_against_moment(by_site: dict[str, pd.DataFrame]) -> Chart:
    panels = []
    for site, table in by_site.items():
        curves = [
            Curve(
                x=table["moment", moment].to_numpy(),
                y=table["cost", cost].to_numpy(),
                label=label,
                colour=colour,
                marker=marker,
                hollow=moment != THESIS,
                width=6,
            )
            for moment, cost, label, colour, marker in (
                (THESIS, THESIS, "thesis", INK, "circle"),
                (SAME_OPTIONS, SAME_OPTIONS, "fowtio", BLUE, "square"),
                (STEADY_WIND, SAME_OPTIONS, "fowtio in steady wind", GREEN, "diamond"),
            )
        ]
        x = Axis(low=190.0, high=260.0, label="Mean plus σ of the tower-base moment [MN m]")
        panels.append(single_panel(f"{site.title()}: cost [M€]", curves, x, width=HALF, height=220))
    return Chart(panels=panels)


def frequencies() -> None:
    """Print the natural frequencies of chapters 4 and 5."""
    tower = tower_report(SEMI_10MW).clamped.shapes
    oc4 = assemble_study(fowtio.load(OC4), speeds=[0.0]).at(0.0).modes
    rows = {}
    for system, modes, printed in (("10 MW tower", tower, TOWER_MODES), ("OC4", oc4, OC4_MODES)):
        for name, hertz in printed.items():
            own = modes.frequency[modes.names.index(name)] / (2 * np.pi)
            rows[system, name] = {THESIS: f"{hertz:g}", "fowtio": f"{own:#.3g}"}
    caption = "**Natural frequencies** in Hz (Table 3, and Figures 32 to 42)."
    show(caption, rows, ["system", "mode"], decimals=3)


if __name__ == "__main__":
    designs()
    frequencies()
