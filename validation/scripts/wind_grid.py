"""Errors of the DELs with a coarse and the default wind grid against a fine one, in per cent.

python -m validation.scripts.wind_grid [FLOATER/CASE ...]
"""

import sys
from dataclasses import replace
from pathlib import Path

import pandas as pd

import fowtio
from fowtio.analysis.load_case_points import named_case
from fowtio.study.study_file import load
from fowtio_model.environment.wind_grid import POINTS
from validation.tools.tables import print_table

FOLDER = Path(__file__).parents[1] / "scorecard"
CHANNELS = ["TwrBsMyt", "TwrBsMxt", "YawBrMyp", "RootMyb1", "RootMxb1", "NcIMUTAxs", "NcIMUTAys"]
CHANNELS += ["NcIMUTAzs"]  # no design channel, but the last to converge
CASES = ["semi_5mw/high", "semi_15mw/high", "spar_5mw/low", "semi_22mw/low", "semi_15mw/storm"]
COARSE, FINE = 17, 49

rows = {}
for name in sys.argv[1:] or CASES:
    floater, case = name.split("/")
    study = load(FOLDER / floater / "study.fowt")
    model, cases = fowtio.build(study), [named_case(study.cases, case)]
    dels = {}
    for points in (COARSE, POINTS, FINE):
        (result,) = fowtio.analyse(model, cases, replace(study.settings, wind_grid=points))
        dels[points] = result.statistics.select(CHANNELS).equivalent_range
    for points in (COARSE, POINTS):
        rows[f"{name}, {points} points"] = 100 * (dels[points] / dels[FINE] - 1)
print_table(pd.DataFrame(rows, index=CHANNELS).T, decimals=1)
