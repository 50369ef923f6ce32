"""Statistics of hours from `simulate`, against which the spectral estimates of `run` are tested.

They are fowtio's own output, and are stored because an hour of the storm takes minutes. After a
change of the simulation, delete their files and run `python -m tests.support.simulated_hours`,
which simulates the hours that are missing.
"""

from dataclasses import replace
from pathlib import Path

import fatpack
import numpy as np
import pandas as pd

import fowtio
from fowtio.atomic import write_file
from fowtio.formats.units import openfast_unit
from fowtio.resources import case_folder
from fowtio_model.loads.statistics import ESTIMATES
from tests.support import DATA

SEEDS = 16
WIND_GRID = 17  # of both `run` and `simulate`, as in the scorecard
CASES = {  # the study, and the index of its load case
    "rated": ("oc4_deepcwind/oc4_operating.fowt", 1),
    # The rotor idles at 0.004 rad/s, with a standard deviation of 0.036 rad/s.
    "storm": ("scorecard/semi_5mw/study.fowt", 2),
}


def analysed(name: str):
    """Return the result of one of the `CASES`."""
    file, index = CASES[name]
    study = fowtio.load(case_folder() / file)
    settings = replace(study.settings, wind_grid=WIND_GRID)
    return fowtio.analyse(fowtio.build(study), [study.cases[index]], settings)[0]


def statistics_of_hour(result, record: np.ndarray) -> pd.DataFrame:
    """Return the `ESTIMATES` of the moving channels in a record (channels, times) in SI units."""
    known, rows = result.statistics, {}
    for k in np.flatnonzero(known.std > 1e-6):
        values, exponent = record[k], known.exponent[k]
        ranges = fatpack.find_rainflow_ranges(values, k=256)
        equivalent = (np.sum(ranges**exponent) / 3600) ** (1 / exponent)
        rows[known.names[k]] = values.mean(), values.std(), equivalent, values.max(), values.min()
    return pd.DataFrame(rows, list(ESTIMATES)).T.rename_axis("channel")


def simulated_hour(result, seed: int) -> pd.DataFrame:
    """Simulate one hour of a load case, and return its statistics."""
    channels = zip(result.statistics.names, result.statistics.units, strict=True)
    factors = [openfast_unit(name, unit)[1] for name, unit in channels]
    return statistics_of_hour(result, (result.time_series(seed=seed).data[:, 2:] / factors).T)


def stored_hours(name: str) -> list[pd.DataFrame]:
    """Return the stored statistics of one of the `CASES`, for each seed."""
    return [pd.read_csv(_file(name, seed), index_col="channel") for seed in range(SEEDS)]


def _file(name: str, seed: int) -> Path:
    return DATA / "simulated_hours" / f"{name}_{seed:02}.csv"


if __name__ == "__main__":
    for name in CASES:
        result = analysed(name)
        for seed in range(SEEDS):
            if not _file(name, seed).exists():
                print(f"simulating {name}, seed {seed}", flush=True)
                hour = simulated_hour(result, seed)
                write_file(_file(name, seed), hour.to_csv(float_format="%.7g"))
