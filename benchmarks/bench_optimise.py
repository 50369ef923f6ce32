"""Speed of the optimisation on this machine: one design among 200 (with --one-design nothing else),
stages, whole studies; with --exhaustive the genetic algorithm against every design of the
three-variable space.
"""

from __future__ import annotations

import sys
import tempfile
import time
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.design.optimisation.evaluate import evaluate
from fowtio.design.optimisation.run import designs_of, optimise_study
from fowtio.parallel import workers
from fowtio.study.optimisation import load_optimisation

PEAKS = ("surge_peak:parked", "heave_peak:parked", "pitch_peak:parked")
TIMED = (("tuscany", ["ultimate"]), ("rao_peaks", ["surge5"]), ("tuscany", None))  # study, stages
EXHAUSTIVE = "rao_peaks"  # the study whose whole space is evaluated
BATCH, SEEDS, JOBS = 200, 10, 2


def one_design(drag: str) -> float:
    """Return the processor time [ms] of moment, cost and offsets of one design in a batch."""
    model = designs_of(replace(load_optimisation("tuscany"), drag_model=drag))
    rng = np.random.default_rng(1)
    anchor = rng.uniform(600, 900, BATCH)
    designs = np.column_stack(
        [
            rng.uniform(14, 20, BATCH),
            rng.uniform(38, 45, BATCH),
            rng.uniform(20, 32, BATCH),
            anchor,
            anchor,
        ]
    )
    names = ["tower_moment", "mean_surge", "mean_pitch", "grounded_share"]
    names = ["cost", *(f"{name}:rated" for name in names)]
    evaluate(model, designs[:2], names)  # reads the files
    start = time.process_time()
    assert np.isfinite(evaluate(model, designs, names).values).all()
    return (time.process_time() - start) / BATCH * 1e3


def stage(name: str, stages) -> tuple[float, object]:
    """Return the seconds of wall time of stages of a shipped study, going downhill included, and
    the result.
    """
    study = load_optimisation(name)
    start = time.perf_counter()
    with tempfile.TemporaryDirectory() as folder, workers(JOBS) as spread:
        result = optimise_study(study, Path(folder), stages=stages, mapper=spread)
    return time.perf_counter() - start, result


def exhaustive() -> None:
    """Print how close the genetic algorithm comes to the best of all 10,075 designs of three
    variables, for several seeds.
    """
    study = load_optimisation(EXHAUSTIVE)
    first = study.stage("surge3")
    grid = replace(
        study,
        stages=tuple(
            replace(first, name=f"grid {n}", method="grid", objectives=(n,)) for n in PEAKS
        ),
        published=(),
    )
    with workers(JOBS) as spread:
        start = time.perf_counter()
        whole = {
            n: optimise_study(grid, mapper=spread, stages=[f"grid {n}"]).stages[f"grid {n}"]
            for n in PEAKS
        }
        print(f"every design of the space, three times: {time.perf_counter() - start:.0f} s")
        for n, every in whole.items():
            gaps = []
            for seed in range(1, SEEDS + 1):
                tried = replace(
                    study,
                    stages=(replace(first, objectives=(n,), seed=seed),),
                    polish=False,
                    published=(),
                )
                found = optimise_study(tried, mapper=spread).stages["surge3"]
                gaps.append(
                    100
                    * (found.archive.value(n, found.found) / every.archive.value(n, every.best) - 1)
                )
            print(
                f"{n:20} every design {every.archive.value(n, every.best):.4f} at"
                f" {every.optimum[:3]}, genetic algorithm {gaps[0]:+.2f} % (seed 1), {SEEDS} seeds"
                f" mean {np.mean(gaps):+.2f} %, worst {max(gaps):+.2f} %"
            )


def main() -> None:
    """Print the timings."""
    for drag in ("relative", "third_order"):
        print(f"one design among {BATCH}, DragModel {drag}: {one_design(drag):.1f} ms")
    if "--one-design" in sys.argv:
        return
    for name, stages in TIMED:
        print(f"{name}, {stages or 'all stages'}, {JOBS} processes: {stage(name, stages)[0]:.0f} s")
    if "--exhaustive" in sys.argv:
        exhaustive()


if __name__ == "__main__":
    main()
