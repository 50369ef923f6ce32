"""The two stalled storms of the scorecard in OpenFAST, with steady and with unsteady aerofoils.

The stored references have steady polars. With --openfast, the same seeds are run with unsteady
aerofoils, which takes about 20 minutes of one core, and their statistics are stored beside the
references. The table is that of docs/validation/accuracy.md.

python -m validation.scripts.unsteady_storms [--openfast]
"""

import sys
from dataclasses import replace
from pathlib import Path

import pandas as pd
import xarray as xr

import fowtio
from fowtio.atomic import write_file
from fowtio.formats.netcdf import write_dataset
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.series.read import read_timeseries
from fowtio.openfast.runs import find_program, record, run_all, write_runs
from validation.tools.scorecard.references import (
    fingerprint,
    join_seeds,
    pooled_statistics,
    read_reference,
    reduce_record,
)
from validation.tools.scorecard.report import FOLDER
from validation.tools.scorecard.simulate import TRANSIENT, reference_plan

RUNS = Path(__file__).parents[2] / "results/unsteady_storms"
# The decks have UA_Mod 3 (Beddoes-Leishman). With it, the vibration of the parked 10 MW rotor grows
# until a blade strikes the tower, so that storm has UA_Mod 6 (Øye).
UA_MOD = {"semi_5mw": "3", "semi_10mw": "6"}
CHANNELS = ("RootMxb1", "RootMyb1", "YawBrMxp", "YawBrMyp", "TwrBsMxt", "TwrBsMyt")
HOUR = 3600.0  # s


def storm_study(floater: str) -> fowtio.Study:
    """Return the study of a floater of the scorecard, with its storm as the only load case."""
    study = fowtio.load(FOLDER / floater / "study.fowt")
    return replace(study, cases=tuple(case for case in study.cases if case.name == "storm"))


def unsteady_path(floater: str) -> Path:
    """Return the file with the statistics of the runs with unsteady aerofoils."""
    return FOLDER / floater / "storm_unsteady.nc"


def run_unsteady(floater: str) -> None:
    """Run the seeds of the stored reference with unsteady aerofoils, and store their statistics."""
    study = storm_study(floater)
    (case,) = study.cases
    seeds = read_reference(study, case).seed.size
    plan = replace(reference_plan(floater, case, 0, seeds), unsteady_aerofoils=True)
    folder = RUNS / floater
    _, runs = write_runs(study, folder, plan)
    for aerodyn in (folder / run.name / "Aero.dat" for run in runs):
        write_file(aerodyn, set_values(aerodyn.read_text("utf-8"), {"UA_Mod": UA_MOD[floater]}))
    run_all(runs, folder, find_program(None), jobs=1)
    records = [read_timeseries(record(folder, run)) for run in runs]
    statistics = join_seeds([reduce_record(series, case, TRANSIENT) for series in records])
    statistics.attrs |= {"fingerprint": fingerprint(study, case), "source": records[0].description}
    write_dataset(unsteady_path(floater), statistics)


def equivalent_loads(floater: str) -> pd.DataFrame:
    """Return the DELs [N m] of `CHANNELS` in both references and in `fowtio run`."""
    study = storm_study(floater)
    steady = read_reference(study, study.cases[0])
    unsteady = xr.load_dataset(unsteady_path(floater), engine="h5netcdf")
    (result,) = fowtio.analyse(fowtio.build(study))
    columns = {
        "steady": pooled_statistics(steady, HOUR)["del"],
        "unsteady": pooled_statistics(unsteady, HOUR)["del"],
        "run": pd.Series({name: result.statistics[name].equivalent_range for name in CHANNELS}),
    }
    return pd.DataFrame(columns).loc[list(CHANNELS)]


def main() -> None:
    """Print the DELs of both storms."""
    if "--openfast" in sys.argv:
        for floater in UA_MOD:
            run_unsteady(floater)
    print("| storm | DEL [MN m] | OpenFAST, steady | OpenFAST, unsteady | `run` | error of `run` |")
    print("|---|---|---|---|---|---|")
    for floater in UA_MOD:
        for name, row in equivalent_loads(floater).iterrows():
            values = " | ".join(f"{value / 1e6:.3g}" for value in row)
            error = f"{row['run'] / row['unsteady'] - 1:+z.0%}".replace("-", "−").replace("%", " %")
            print(f"| {floater} | {name} | {values} | {error} |")


if __name__ == "__main__":
    main()
