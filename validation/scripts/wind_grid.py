"""Change of the DELs of scorecard load cases with a finer grid of the wind field, in per cent.

python -m validation.scripts.wind_grid [FLOATER/CASE ...]
"""

import sys
from dataclasses import replace
from pathlib import Path

import pandas as pd

import fowtio
from fowtio.analysis.load_case_points import named_case
from fowtio.study.study_file import load
from validation.tools.tables import print_table

FOLDER = Path(__file__).parents[1] / "scorecard"
CHANNELS = ["TwrBsMyt", "TwrBsMxt", "YawBrMyp", "RootMyb1", "RootMxb1", "NcIMUTAxs", "NcIMUTAys"]
FINE = 49

rows = {}
for name in sys.argv[1:] or ["semi_5mw/high", "semi_15mw/high"]:
    floater, case = name.split("/")
    study = load(FOLDER / floater / "study.fowt")
    model, cases = fowtio.build(study), [named_case(study.cases, case)]
    default, fine = (
        fowtio.analyse(model, cases, settings)[0].statistics.select(CHANNELS).equivalent_range
        for settings in (study.settings, replace(study.settings, wind_grid=FINE))
    )
    rows[name] = 100 * (fine / default - 1)
print_table(pd.DataFrame(rows, index=CHANNELS).T, decimals=0)
