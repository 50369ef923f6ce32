"""The searches of the source thesis beside its optima; see docs/validation/thesis.md.

python -m validation.scripts.source_searches

This takes about three minutes on two cores.
"""

from __future__ import annotations

import numpy as np

import fowtio
from fowtio.design.optimisation.results import OptimisationResult
from fowtio.parallel import workers
from validation.scripts.source_results import show

SITES = ("tuscany", "sardinia")
DIMENSIONS = ("column [m]", "radius [m]", "draft [m]", "anchors [m]", "lines [m]")
QUANTITIES = {"moment [MN m]": "tower_moment:rated", "cost [M€]": "cost", "damage": "damage"}
PUBLISHED = {"ultimate": "first", "pareto": "1", "fatigue": "third"}


def row(result: OptimisationResult, dimensions: np.ndarray) -> dict[str, str]:
    """Return the dimensions of a design, and the quantities that fowtio computes for it."""
    design = result.model.design(dimensions)
    sizes = {name: f"{size:g}" for name, size in zip(DIMENSIONS, dimensions, strict=True)}
    return sizes | {heading: f"{design.value(name):#.4g}" for heading, name in QUANTITIES.items()}


def main() -> None:
    """Run the three stages at both sites, and print their optima."""
    optima = {}
    for site in SITES:
        study = fowtio.load_optimisation(site)
        with workers(2) as mapper:
            result = fowtio.optimise_study(study, mapper=mapper)
        published = {design.name: design.design for design in study.published}
        for name, stage in result.stages.items():
            found = stage.shown
            if stage.best is None:  # of a front, the design that costs as much as the published one
                cost = result.model.design(published[PUBLISHED[name]]).value("cost")
                found = stage.front[
                    np.abs(stage.archive.value("cost", stage.front) - cost).argmin()
                ]
            optima[site, name, "thesis"] = row(result, published[PUBLISHED[name]])
            optima[site, name, "fowtio"] = row(result, stage.archive.designs[found])
    caption = "**The optima** of the thesis (Tables 31 to 38), and those that fowtio finds."
    show(caption, optima, ["site", "stage", "found by"], decimals=0)


if __name__ == "__main__":
    main()
