"""Time, memory and accuracy of `fowtio loads` on long tables and hindcasts.

    python benchmarks/bench_loads.py scale [--rows 100 1000 10000 175320] [--table]
    python benchmarks/bench_loads.py jobs [--rows 480]
    python benchmarks/bench_loads.py accuracy [--step 1] [--record FILE] [--keep FOLDER]

`scale` runs the command on synthetic records, or tables, in which every row has its own wind, wind
sea, swell, current and directions.
`jobs` solves every row of a table in one and in two processes; it needs two idle cores.
`accuracy` solves every row of one year, and compares the interpolation, with several seeds, and the
hand-over to OpenFAST with that. The default study is OC4 with linearisation files.
The script needs a Git clone and a Unix system.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory, mkdtemp
from unittest.mock import patch

import numpy as np
from bench_peers import ONE_THREAD, ROOT
from hindcast_record import write_record, write_table
from speed_page import printed_block

import fowtio
from fowtio.analysis.model import Model
from fowtio.lifetime.handover import hand_over
from fowtio.lifetime.hindcast import results as hindcast
from fowtio.lifetime.hindcast.record import Hindcast, read_hindcast
from fowtio.lifetime.interpolation import results as interpolation
from fowtio.lifetime.streaming import Work, solve_rows
from fowtio.lifetime.verdict.study import FatigueStudy, with_design_channels
from fowtio.parallel import workers
from fowtio.report.quantities import LOAD_UNITS
from fowtio.study.load_case_table import Conditions

TOLERANCE = 0.01  # of the interpolation whose accuracy is measured


def command(folder: Path, *words: object) -> tuple[float, float, float, dict]:
    """Run `fowtio loads`; return elapsed and processor time [s], peak memory [MB] and its JSON."""
    arguments = [*map(str, (sys.executable, "-m", "fowtio", "loads", *words)), "--no-figures"]
    arguments.append("--as-is")  # the times remain comparable with those of earlier versions
    clone = os.pathsep.join([str(ROOT), str(ROOT / "model")])
    own = {"PYTHONPATH": clone, "FOWTIO_CACHE": mkdtemp(dir=folder)}  # no earlier results
    environment, start = os.environ | ONE_THREAD | own, time.monotonic()
    with subprocess.Popen(
        [*arguments, "--json"], cwd=folder, env=environment, stdout=subprocess.PIPE
    ) as process:
        output = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) not in (0, 3):
        raise SystemExit(f"'{' '.join(arguments)}' failed")
    processor = usage.ru_utime + usage.ru_stime
    return time.monotonic() - start, processor, usage.ru_maxrss / 1024, json.loads(output)


def table_time(folder: Path, study: Path, rows: int) -> float:
    """Return the processor time [s] of a table; a first call also compiles modules and kernels."""
    return command(folder, study, "--cases", write_table(folder / "table.csv", rows))[1]


def largest_error(errors: dict[str, float]) -> float:
    """Return the largest error of a DEL of the tower base and the lines [%]."""
    return 100 * max(abs(x) for name, x in errors.items() if name.startswith(("TwrBsM", "T[")))


def scale(options: argparse.Namespace, folder: Path) -> None:
    """Print time and memory for several lengths."""
    table_time(folder, options.study, 10)
    print("    rows  solved  processor [s]  memory [MB]  bound [%]  hand-over  error [%]")
    for rows in options.rows or (100, 1000, 10_000, 175_320):
        path = (write_table if options.table else write_record)(folder / "rows.csv", rows)
        _, seconds, memory, data = command(folder, options.study, "--cases", path)
        bounds, design = data.get("interpolation", {}).get("error_bounds", {}), data["design"]
        loads = [x for n, x in bounds.items() if n not in design or design[n]["unit"] in LOAD_UNITS]
        print(
            f"{rows:8}{data['states']:8}{seconds:15.0f}"
            f"{memory:13.0f}{100 * max(loads, default=0):11.2f}{len(data['handover']['hours']):11}"
            f"{largest_error(data['handover']['del_errors']):11.2f}"
            + f"  {len(data['failed'])} rows failed"
            * bool(data["failed"])
        )


def jobs(options: argparse.Namespace, folder: Path) -> None:
    """Print the elapsed time of the whole command in one and in two processes.

    Cores can share caches or execution units. Two separate commands at once show what they allow.
    """
    table_time(folder, options.study, 10)
    for rows in options.rows or (480,):
        words = options.study, "--cases", write_table(folder / "table.csv", rows), "--tolerance", 0
        (one, *_, first), (two, *_, second) = (command(folder, *words, "--jobs", n) for n in (1, 2))
        print(
            f"{rows} rows: {one:.1f} s in one process, {two:.1f} s in two, ratio {one / two:.2f};"
            f" the design loads {'are equal' if first['design'] == second['design'] else 'differ'}"
        )
    words = options.study, "--cases", write_table(folder / "table.csv", 60)
    alone = command(folder, *words, "-o", "alone")[0]
    with ThreadPoolExecutor(2) as pool:
        together = max(pool.map(lambda out: command(folder, *words, "-o", out)[0], "ab"))
    print(f"Two separate commands at once have {2 * alone / together:.2f} times the rate of one")


def solved_once(model: Model, record: Hindcast, work: Work) -> Callable[..., FatigueStudy]:
    """Solve all rows; return a function of tolerance and seed that evaluates them."""
    study, cases = model.source.study, record.cases()
    with_stations = with_design_channels(model, fowtio.FatigueSettings(as_is=True))
    rows = solve_rows(with_stations, cases, study.settings, (), work, with_gains=True)
    known = {case.name: row for case, row in zip(cases, rows, strict=True)}

    def evaluate(tolerance: float, seed: int = 0) -> FatigueStudy:
        settings = fowtio.FatigueSettings(
            as_is=True, tolerance=tolerance, heel_limit=np.radians(4.0)
        )
        seeded = replace(study, settings=replace(study.settings, seed=seed))
        with (
            patch.object(
                interpolation, "solve_rows", lambda _, some, *a, **k: [known[c.name] for c in some]
            ),
            patch.object(hindcast, "contour_cases", side_effect=ValueError("not compared")),
        ):
            own = replace(model, source=replace(model.source, study=seeded))
            return fowtio.fatigue_study(own, cases=record, settings=settings)

    return evaluate


def accuracy(options: argparse.Namespace, folder: Path) -> None:
    """Print the errors of interpolation and hand-over against solving every row."""
    model = fowtio.build(options.study)
    path = options.record or write_record(folder / "year.csv", 8766 // options.step, options.step)
    conditions = Conditions(wind_speed=options.wind_speed)
    record = read_hindcast(path, model.structure.hub_height, conditions)
    with workers(options.jobs) as run:
        evaluate = solved_once(model, record, Work(run, options.keep))
    exact = evaluate(0.0)
    dels, units = exact.design.equivalent_range, np.array(exact.design.units)
    # The tolerance applies to the same loads; smaller ones are rounding errors.
    largest = np.array([dels[units == unit].max() for unit in units])
    loads = np.isin(units, LOAD_UNITS) & (dels > 1e-3 * largest)
    names = np.array(exact.design.channels)[loads]
    compared = {
        "load DELs": lambda x: x.design.equivalent_range[loads],
        "tower damage": lambda x: x.tower.total.max(),
        "line damage": lambda x: [line.damage.total.max() for line in x.lines],
        "extremes": lambda x: [extreme.long_term for extreme in x.hindcast.extremes],
        "time > 4°": lambda x: x.hindcast.limits[0].time + 1e-12,
    }
    print(f"{len(record)} rows, {len(exact.loads.failed)} failed. Largest errors [%]:")
    headings = "seed", "solved", "bound", *compared, "hand-over", "DELs beyond"
    print("  ".join(headings))
    for seed in range(options.seeds):
        found = evaluate(TOLERANCE, seed)
        if found.interpolation is None:
            sys.exit("Nothing was interpolated, because all rows were needed. Use a longer record.")
        errors = [np.abs(np.divide(of(found), of(exact)) - 1) for of in compared.values()]
        bounds = np.array([found.interpolation.errors[name] for name in names])
        ratio = dict(zip(names, found.design.equivalent_range[loads] / dels[loads], strict=True))
        handover = {n: (1 + x) * ratio[n] - 1 for n, x in hand_over(found).errors.items()}
        cells = (
            str(seed),
            str(found.interpolation.solved),
            *(f"{100 * np.max(x):.2f}" for x in (bounds, *errors)),
            f"{largest_error(handover):.2f}",
            f"{(errors[0] > bounds).sum()} of {len(names)}",
        )
        print("  ".join(map(str.rjust, cells, map(len, headings), strict=True)))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("job", choices=("scale", "jobs", "accuracy"))
    study = ROOT / "validation/oc4_deepcwind/oc4.fowt"
    parser.add_argument("--study", type=lambda text: Path(text).resolve(), default=study)
    parser.add_argument("--rows", type=int, nargs="+")
    parser.add_argument("--record", type=Path, help="in place of the synthetic year")
    parser.add_argument("--step", type=int, default=1, help="hours; a row needs 0.3 MB")
    parser.add_argument("--wind-speed", type=float, help="for a record without one [m/s]")
    parser.add_argument("--table", action="store_true", help="load tables in place of records")
    parser.add_argument("--seeds", type=int, default=3)
    parser.add_argument("--jobs", type=int, default=1, help="processes that solve every row")
    parser.add_argument("--keep", type=Path, help="folder from which that continues")
    parser.add_argument("--accept", action="store_true", help="write the table into the manual")
    given = parser.parse_args()
    with TemporaryDirectory() as temporary, printed_block(given.job, accept=given.accept):
        globals()[given.job](given, Path(temporary))
