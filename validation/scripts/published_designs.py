"""The published designs of an optimisation file (table PUBLISHED DESIGNS), recomputed.

    python -m validation.scripts.published_designs STUDY FOLDER

FOLDER is the output folder of `fowtio optimise STUDY`, whose history is reused. If it has no
history, the optimisation runs first.
"""

from __future__ import annotations

import sys
from pathlib import Path

import numpy as np
import pandas as pd

from fowtio.design.optimisation.evaluate import evaluate
from fowtio.design.optimisation.run import OptimisationResult, optimise_study
from fowtio.design.optimisation.sensitivity import broken
from fowtio.design.optimisation.tables import why
from fowtio.study.optimisation import load_optimisation
from validation.tools.published import completed


def recomputed(result: OptimisationResult) -> pd.DataFrame:
    """Return dimensions, quantities and violated constraints, by stage and published design.

    A dimension that is not published has the value that the space of its stage gives it.
    """
    objectives = [name for stage in result.stages.values() for name in stage.stage.objectives]
    rows = {}
    for published in result.study.published:
        stage = result.stages[published.stage]
        names = [*published.values, *objectives, *(c.quantity for c in stage.constraints)]
        designs = completed(stage.space, published.design[None])
        evaluation = evaluate(result.model, designs, names)
        rows[published.stage, published.name] = {
            **dict(zip(result.dimensions, designs[0], strict=True)),
            **dict(zip(evaluation.names, evaluation.values[0], strict=True)),
            "violated": why(broken(stage.constraints, evaluation, 0)),
        }
    return pd.DataFrame.from_dict(rows, orient="index")


def comparison(result: OptimisationResult, designs: pd.DataFrame) -> pd.DataFrame:
    """Return the printed and the `recomputed` values, by stage, design and quantity.

    The ratios refer to the published optimum of the stage that the objectives are relative to.
    """
    rows = {}
    for published in result.study.published:
        base_stage = result.stages[published.stage].stage.relative_to
        base = next((p for p in result.study.published if p.stage == base_stage), None)
        for name, printed in published.values.items():
            here = designs.loc[(published.stage, published.name), name]
            row = {"here": here, "printed": printed, "difference [%]": 100 * (here / printed - 1)}
            if base is not None and name in base.values:
                row["ratio here"] = here / designs.loc[(base.stage, base.name), name]
                row["ratio printed"] = printed / base.values[name]
            rows[published.stage, published.name, name] = row
    return pd.DataFrame.from_dict(rows, orient="index")


def computed(result: OptimisationResult, name: str) -> pd.DataFrame:
    """Return the dimensions and objectives of the optimum or of the selected designs of a stage."""
    stage = result.stages[name]
    rows = stage.picks if stage.best is None else np.array([stage.best])
    table = pd.DataFrame(stage.archive.designs[rows], columns=list(result.dimensions))
    for objective in stage.stage.objectives:
        table[objective] = stage.archive.value(objective, rows)
    return table


def main(study: str, folder: str) -> None:
    result = optimise_study(load_optimisation(study), Path(folder))
    designs = recomputed(result)
    print(comparison(result, designs).round(3).to_string(na_rep=""))
    for name in designs.index.unique(level=0):
        optima = computed(result, name)
        print(f"\nStage {name}, computed\n{optima.round(3).to_string(index=False)}")
        published = designs.loc[name][[*optima.columns, "violated"]]
        print(f"\nStage {name}, published and recomputed\n{published.round(3).to_string()}")


if __name__ == "__main__":
    main(*sys.argv[1:])
