"""Lifetime DELs of the 15 MW semisubmersible over a DLC 1.2 set, against OpenFAST.

    python -m validation.scripts.dlc12

The wind speeds have the Rayleigh distribution of IEC class I between cut-in and cut-out.
"""

from pathlib import Path

import numpy as np
import pandas as pd

from fowtio.study.study_file import load
from fowtio_model.loads.fatigue import wohler_exponents
from validation.tools.scorecard.score import score_study
from validation.tools.tables import print_table

STUDY = Path(__file__).parents[1] / "scorecard/dlc12/semi_15mw/study.fowt"
CUT_IN, CUT_OUT, ANNUAL_MEAN = 3.0, 25.0, 10.0  # m/s


def lifetime_dels() -> pd.DataFrame:
    """Return the DELs at 1 Hz of both programs, with error and sampling interval in per cent."""
    cases = score_study("semi_15mw", load(STUDY))
    speeds = np.array([case.state.wind_speed for case in cases])
    edges = np.r_[CUT_IN, (speeds[1:] + speeds[:-1]) / 2, CUT_OUT]
    probability = -np.diff(np.exp(-np.pi / 4 * (edges / ANNUAL_MEAN) ** 2))[:, None]
    channels = cases[0].channels.index
    m = wohler_exponents(list(channels))
    openfast, fowtio, interval = (
        np.array([case.channels[column] for case in cases])
        for column in ("del_openfast", "del_fowtio", "del_interval")
    )
    damage = probability * openfast**m
    reference = damage.sum(axis=0) ** (1 / m)
    predicted = (probability * fowtio**m).sum(axis=0) ** (1 / m)
    columns = {
        "OpenFAST": reference,
        "fowtio": predicted,
        "error": 100 * (predicted / reference - 1),
        "interval": np.linalg.norm(damage / damage.sum(axis=0) * interval, axis=0),
    }
    return pd.DataFrame(columns, index=channels)


if __name__ == "__main__":
    channels = ["TwrBsMyt", "TwrBsMxt", "RootMyb1", "RootMxb1", "T[1]"]
    print_table(lifetime_dels().loc[channels, ["error", "interval"]].add_suffix(" [%]").T)
