"""The tensions of catenary chains in shallow water against OpenFAST with MoorDyn.

    python -m validation.scripts.shallow_water [FOLDER]

`simulate` has the waves and the wind of the records in validation/shallow_water. They are too short
for statistics, so `run` is compared with two hours of `simulate`. With a folder, MoorDyn's driver
first checks the mesh there, and OpenFAST renews the records, which takes about an hour.
"""

from __future__ import annotations

import sys
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from fowtio.study.study_file import Study
from validation.moorings import driver
from validation.tools import short_records
from validation.tools.scorecard.records import read_record, write_record
from validation.tools.tables import print_table

FOLDER = Path(__file__).parents[1] / "shallow_water"
FLOATERS = ("semi_5mw", "semi_15mw")
TENSIONS = {"FAIRTEN1": "T[1]", "FAIRTEN2": "T[2]", "FAIRTEN3": "T[3]", "ANCHTEN1": "T_a[1]"}
MOTIONS = ["PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmRoll", "PtfmPitch", "PtfmYaw"]
PERIOD, TRANSIENT = 600.0, 300.0  # s, of OpenFAST
MESH_PERIOD, MESH_TRANSIENT = 80.0, 30.0  # s, of MoorDyn's driver
DURATION = 7200.0  # s, of the record that `run` is compared with


def study_of(floater: str) -> Study:
    """Return the study of one of the `FLOATERS`. Its line 1 is the most loaded."""
    return fowtio.load(FOLDER / floater / "study.fowt")


def renew_record(floater: str, folder: Path) -> None:
    """Run OpenFAST below a folder, and store the period after the transient."""
    run = short_records.write_run(study_of(floater), folder / floater, PERIOD, TRANSIENT)
    record = short_records.last_period(run, PERIOD, [*MOTIONS, *TENSIONS])
    write_record(record, FOLDER / floater / "record.nc")


def mesh_change(floater: str, folder: Path) -> pd.Series:
    """Return the relative change of MoorDyn's tension T[1] with twice the segments."""
    figures = []
    for factor in (1, 2):
        run = folder / f"{floater}_mesh{factor}"
        common = {"period": MESH_PERIOD, "transient": MESH_TRANSIENT, "lines": [1]}
        depth = fowtio.build(study_of(floater)).depth
        steps = {"time_step": 0.001 / factor, "coupling_step": 0.005}
        path = FOLDER / floater / "MoorDyn.dat"
        driver.simulate(path, run, depth=depth, segments=factor, **steps, **common)
        figures.append(np.array(driver.statistics(run, **common)["1"]["T"]))
    return pd.Series(figures[1] / figures[0] - 1, ["mean", "std", "del", "maximum"])


def simulate_against_openfast(floater: str) -> pd.DataFrame:
    """Return the errors of `simulate` in a stored record; those of extremes refer to the mean."""
    record = read_record(FOLDER / floater / "record.nc")
    channels = ["PtfmSurge", "PtfmPitch", *TENSIONS.values()]
    recorded = record.to_pandas().reset_index().rename(columns=TENSIONS)[channels]
    simulated = short_records.replay(study_of(floater), record)[channels]
    return short_records.replay_errors(simulated, recorded).assign(
        minimum=(simulated.min() - recorded.min()) / recorded.mean(),
        maximum=(simulated.max() - recorded.max()) / recorded.mean(),
    )


if __name__ == "__main__":
    rows = {}
    for name in FLOATERS:
        if len(sys.argv) > 1:
            print(f"\n{name}, change of T[1] with twice the segments [%]")
            print((100 * mesh_change(name, Path(sys.argv[1]))).round(1).to_string())
            renew_record(name, Path(sys.argv[1]))
        rows[name, "`simulate` against OpenFAST"] = simulate_against_openfast(name).loc["T[1]"]
        of_run = short_records.run_errors(study_of(name), ["T[1]"], DURATION)
        rows[name, "`run` against `simulate`"] = of_run.loc["T[1]"]
    errors = pd.DataFrame(rows).T[["std", "del"]].set_axis(["σ", "DEL"], axis=1)
    print_table(100 * errors.rename_axis(["floater", "error [%]"]))
