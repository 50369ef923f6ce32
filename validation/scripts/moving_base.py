"""Compare the turbine on the platform motions of OpenFAST's records with those records.

python -m validation.scripts.moving_base         # prints the table
python -m validation.scripts.moving_base FOLDER  # renews the records; OpenFAST runs there
"""

from __future__ import annotations

import sys
from dataclasses import replace
from itertools import product
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from fowtio.events import PlatformMotion
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.series.record import PLATFORM
from fowtio.openfast.runs import Plan, find_program, record, run_all, write_runs
from validation.tools.tables import print_table

FOLDER = Path(__file__).resolve().parents[1] / "events" / "motion"
FLOATERS, CASES = ("spar_5mw", "semi_15mw"), ("parked", "operating")
LOADS = ("TwrBsMyt", "TwrBsMxt", "NcIMUTAxs", "NcIMUTAys")
ROTOR = ("RootMyb1", "RotSpeed", "BldPitch1")
PLAN = Plan(transient=100.0, duration=300.0)


def store(path: Path, floater: str, case: str) -> None:
    """Keep every second sample of the motions and the compared channels of a record."""
    series = fowtio.read_timeseries(path)
    names = (*PLATFORM, *LOADS, *(("Azimuth", *ROTOR) if case == "operating" else ()))
    kept = replace(
        series,
        time=series.time[::2],
        data=np.column_stack([series.channel(name)[::2] for name in names]),
        names=names,
        units=tuple(map(series.unit, names)),
    )
    write_outb(kept, FOLDER / f"{floater}_{case}.outb")


def write_records(folder: Path) -> None:
    """Run both load cases of both floaters as `fowtio openfast` does."""
    for floater in FLOATERS:
        _, runs = write_runs(fowtio.load(FOLDER / f"{floater}.fowt"), folder / floater, PLAN)
        run_all(runs, folder / floater, find_program(None), jobs=1)
        for run in runs:
            store(record(folder / floater, run), floater, run.case.name)


def std_errors(floater: str, case: str) -> dict[str, float]:
    """Return the relative error of σ of each compared channel, after OpenFAST's transient."""
    reference = fowtio.read_timeseries(FOLDER / f"{floater}_{case}.outb")
    series = fowtio.simulate(
        fowtio.build(FOLDER / f"{floater}.fowt"),
        case,
        event=PlatformMotion(reference),
        step=reference.time[1],
    )
    settled = reference.time >= PLAN.transient
    return {
        name: series.channel(name)[settled].std() / reference.channel(name)[settled].std() - 1
        for name in (*LOADS, *ROTOR)
        if name in reference.names
    }


if __name__ == "__main__":
    if len(sys.argv) > 1:
        write_records(Path(sys.argv[1]))
    errors = {", ".join(pair): std_errors(*pair) for pair in product(FLOATERS, CASES)}
    print_table((100 * pd.DataFrame(errors).T).rename_axis("record"))
