"""What each choice of the database's plan brings: errors of interpolation on the coarse mesh, a
thirteenth of the cost.

    python benchmarks/bench_database_plan.py [--hulls 16] [--seed 5] [--jobs 2] [--only NAME ...]

Every plan's hulls and the random ones are solved on the coarse mesh alone; the table gives the
largest error, in % of a coefficient's largest value on a hull, from the polynomials in the
dimensions (at the plan's frequencies and headings) and with the splines and headings (half-way
between them), and where it lies. 5 to 8 minutes of processor time a plan.
"""

from __future__ import annotations

import argparse
import time
from dataclasses import replace
from functools import partial

import numpy as np

from fowtio.floater.accuracy import HullErrors, interpolation_errors, plan_between, random_sizes
from fowtio.floater.bem.family import DatabasePlan, assemble_database, plan_sizes, solve_size
from fowtio.parallel import workers

PLAN = replace(DatabasePlan(), depths=(np.inf,))
EVEN = tuple(np.round(np.arange(1, 48) * 0.1, 3).tolist())
PLANS = {
    "the plan": PLAN,
    "no stretch": replace(PLAN, stretch=0.0),
    "four diameters": replace(PLAN, diameter=(14.0, 20.0, 4)),
    "panels of 1.4": replace(PLAN, waterline_power=1.4),
    "steps of 0.1 in s": replace(PLAN, scaled_frequency=EVEN),
    "steps of 10 deg": replace(PLAN, headings_deg=tuple(np.arange(0.0, 61.0, 10.0).tolist())),
}


def solved(plan: DatabasePlan, sizes, jobs: int) -> list[dict]:
    """Return the solutions of hulls on the coarse mesh in deep water."""
    with workers(jobs) as run:
        return run(partial(solve_size, plan, depth=np.inf, coarse=True), sizes)


def worst(rows: list[HullErrors]) -> str:
    """Return the four coefficients with the largest errors."""
    largest = {name: max(r.errors[name] for r in rows) for name in rows[0].errors}
    order = sorted(largest, key=largest.get, reverse=True)
    return ", ".join(f"{name} {100 * largest[name]:.2f}" for name in order[:4])


def main() -> None:
    """Print one line a plan."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    for name, default in (("hulls", 16), ("seed", 5), ("jobs", 2)):
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--only", nargs="*", choices=list(PLANS), default=list(PLANS))
    args = parser.parse_args()
    print(f"{'':18s} {'dimensions alone':42s} with frequencies and headings")
    for name in args.only:
        plan, start = PLANS[name], time.perf_counter()
        database = assemble_database(plan, solved(plan, plan_sizes(plan), args.jobs))
        sizes = random_sizes(database, args.hulls, args.seed)
        texts = []
        for tested in (plan, plan_between(plan)):
            texts.append(
                worst(
                    [
                        interpolation_errors(database, tested, size, solution, np.inf)
                        for size, solution in zip(
                            sizes, solved(tested, sizes, args.jobs), strict=True
                        )
                    ]
                )
            )
        print(
            f"{name:18s} {texts[0]:42s} {texts[1]}   ({time.perf_counter() - start:.0f} s)",
            flush=True,
        )


if __name__ == "__main__":
    main()
