"""The DELs of sway and tensions in `semi_10mw_high`: `run` against 15 further simulated hours.

    python -m validation.scripts.rare_offsets

One of the scorecard's three hours has a rare offset, which dominates the DEL of a line.
"""

from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np
import pandas as pd

import fowtio
from model.loads.synthesis import record_damage
from validation.scripts.error_rates import simulated
from validation.tools.scorecard.paired import HOUR, paired_cases
from validation.tools.tables import print_table

CHANNELS = ("PtfmSway", "T[1]", "T[2]", "T[3]")  # their records have SI units
SEEDS = (1, 2, 3)
HOURS = 5  # of each seed
EXPONENT = 4


def del_errors(model: fowtio.Model, case: fowtio.LoadCase) -> pd.DataFrame:
    """Return the relative errors against all hours together, and their range in single hours."""
    statistics = fowtio.analyse(model, [case])[0].statistics
    records = [simulated(model, case, HOURS * HOUR, seed) for seed in SEEDS]
    columns = {}
    for name in CHANNELS:
        hours = np.concatenate([record.channel(name).reshape(HOURS, -1) for record in records])
        rates = record_damage(hours, EXPONENT) / HOUR
        counted = np.array([rates.mean(), rates.max(), rates.min()]) ** (1 / EXPONENT)
        columns[name] = statistics[name].equivalent_range / counted - 1
    return pd.DataFrame(columns, index=["all hours", "worst hour", "mildest hour"])


if __name__ == "__main__":
    with TemporaryDirectory() as folder:
        ((_, study, load_case),) = paired_cases(Path(folder), "semi_10mw_high")
        print_table(100 * del_errors(fowtio.build(study), load_case))
