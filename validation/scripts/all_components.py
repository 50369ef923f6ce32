"""The channels of the option AllComponents against OpenFAST, operating and parked.

    python -m validation.scripts.all_components [FOLDER]

With a folder, OpenFAST first runs there and renews the records in validation/all_components.
`simulate` has the waves and the wind of these records. They are too short for statistics, so `run`
is compared with one hour of `simulate`.
"""

from __future__ import annotations

import sys
from pathlib import Path

import pandas as pd

from fowtio.study.study_file import Study
from fowtio_model.loads.sections import ExtraOutputs
from fowtio_model.turbine.structure.channels import YAW_BEARING_FORCES
from fowtio_model.turbine.structure.kinematics import BLADE_CHANNELS
from validation.tools import short_records
from validation.tools.scorecard.records import read_record, write_record

VALIDATION = Path(__file__).parents[1]
RECORDS = VALIDATION / "all_components"
CASES = ("high", "storm")  # operating at 18 m/s, and parked at 33 m/s
CHANNELS = [*YAW_BEARING_FORCES, *BLADE_CHANNELS]
PERIOD, TRANSIENT = 200.0, 100.0  # s
DURATION = 3600.0  # s, of the record that `run` is compared with


def spar_study(name: str) -> Study:
    """Return the scorecard's spar with all components, and with one of its load cases."""
    path = VALIDATION / "scorecard" / "spar_5mw" / "study.fowt"
    return short_records.with_one_case(path, name, ExtraOutputs(all_components=True))


def renew_record(name: str, folder: Path) -> None:
    """Run OpenFAST below a folder, and store the period after the transient."""
    run = short_records.write_run(spar_study(name), folder, PERIOD, TRANSIENT)
    write_record(short_records.last_period(run, PERIOD, CHANNELS), RECORDS / f"{name}.nc")


def simulate_against_openfast(name: str) -> pd.DataFrame:
    """Return the errors of `simulate` in a stored record, and the correlations with it."""
    record = read_record(RECORDS / f"{name}.nc")
    simulated = short_records.replay(spar_study(name), record)[CHANNELS]
    return short_records.replay_errors(simulated, record.to_pandas().reset_index()[CHANNELS])


def run_against_simulate(name: str) -> pd.DataFrame:
    """Return the errors of `run` against a simulated record."""
    return short_records.run_errors(spar_study(name), CHANNELS, DURATION)


if __name__ == "__main__":
    for case_name in CASES:
        if len(sys.argv) > 1:
            renew_record(case_name, Path(sys.argv[1]))
        for comparison in (simulate_against_openfast, run_against_simulate):
            print(f"\n{case_name}, {comparison.__name__} [%]")
            print((100 * comparison(case_name)).round(1))
