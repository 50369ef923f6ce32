"""The two parts of the error of `run`: that of the physics, and that of the statistics.

The first is `simulate` against OpenFAST in the same waves and wind. Each load case of the scorecard
has one periodic record. Its wind field is remade from the stored input of TurbSim, and the model
follows the azimuth of its rotor. The second is `run` against hours of `simulate`.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd
import xarray as xr

import fowtio
from fowtio.analysis.load_case import LoadCase
from fowtio.atomic import copy_path, inside, work_folder, write_file
from fowtio.errors import ModelError
from fowtio.formats.netcdf import write_dataset
from fowtio.formats.openfast.edit import set_matrix, set_values
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.series.read import read_timeseries
from fowtio.openfast.input_files import WIND, WIND_FIELD
from fowtio.openfast.runs import record, run_all, run_program, write_runs
from fowtio.results.simulation import simulated_series
from fowtio.study.study_file import Study
from validation.tools.scorecard.references import join_seeds, pooled_statistics, reduce_record
from validation.tools.scorecard.report import FOLDER
from validation.tools.scorecard.score import STUDY, predicted, score_channels
from validation.tools.scorecard.simulate import OUTPUT_STEP, reference_plan

RECORDS = FOLDER / "paired"
PERIOD = 600.0  # s
HOUR = 3600.0  # s
_SEED = 50  # after those of the statistical references
# tau1_const [s]: 45 s for the 22 MW rotor, and otherwise in proportion to the radius
_INFLOW_TIMES = {"nrel5mw": 20, "dtu10mw": 28, "iea15mw": 38, "iea22mw": 45}
_TLP_HEAVE_DAMPING = 6e5  # N s/m, about 1 % of critical; without it the heave never settles
_LONG_TRANSIENT = 600.0  # s; in operation, a semisubmersible still surges freely after 200 s
_INPUTS = ("Wave1Elev", "Azimuth")


def paired_cases(folder: Path, only: str = "") -> Iterator[tuple[str, Study, LoadCase]]:
    """Copy the decks into a folder, adapt them, and yield name, study and load case of each record.

    The decks get `DBEMT_Mod` 3, whose mean loads do not depend on OpenFAST's time step.
    """
    copy = work_folder(folder, "decks")
    for path in FOLDER.parent.rglob("*"):
        if path.is_file() and path.suffix not in (".nc", ".outb", ".lin", ".pyc"):
            copy_path(path, inside(copy, path.relative_to(FOLDER.parent)))
    copy /= FOLDER.name
    for turbine, seconds in _INFLOW_TIMES.items():
        path = copy / "turbines" / f"{turbine}_AeroDyn.dat"
        write_file(
            path, set_values(path.read_text(), {"DBEMT_Mod": "3", "tau1_const": f"{seconds}"})
        )
    path, damping = copy / "tlp_5mw" / "HydroDyn.dat", np.diag([0, 0, _TLP_HEAVE_DAMPING, 0, 0, 0])
    write_file(path, set_matrix(path.read_text(), "AddBLin", damping))
    for path in sorted(copy.glob(f"*/{STUDY}")):
        for case in (study := fowtio.load(path)).cases:
            if only in (name := f"{path.parent.name}_{case.name}"):
                yield name, study, case


def make_record(name: str, study: Study, case: LoadCase, folder: Path, program: Path) -> None:
    """Run OpenFAST, and store what is needed to repeat the comparison with its record."""
    floater = study.path.parent.name
    plan = replace(reference_plan(floater, case, _SEED, _SEED + 1), duration=PERIOD)
    if floater.startswith("semi") and case.parked is None:
        plan = replace(plan, transient=_LONG_TRANSIENT)
    folder = work_folder(folder, floater)
    _, (run,) = write_runs(replace(study, cases=(case,)), folder, plan)
    run_all([run], folder, program, jobs=1)
    series = read_timeseries(record(folder, run))
    write_dataset(RECORDS / f"{name}.nc", reduce_record(series, case, plan.transient))
    rows = series.time > plan.transient - 1e-3
    columns = [series.names.index(channel) for channel in _INPUTS]
    inputs = replace(
        series,
        time=series.time[rows],
        data=series.data[rows][:, columns],
        names=_INPUTS,
        units=tuple(series.units[k] for k in columns),
    )
    write_outb(inputs, RECORDS / f"{name}.outb")
    write_file(RECORDS / f"{name}.inp", (folder / run.name / WIND).read_text())


def score_record(
    name: str, study: Study, case: LoadCase, folder: Path, program: Path
) -> pd.DataFrame:
    """Return the `score_channels` of a stored record, without sampling intervals."""
    folder = work_folder(folder, name)
    if not (folder / WIND_FIELD).exists():
        write_file(folder / WIND, (RECORDS / f"{name}.inp").read_text())
        if error := run_program(program.with_name("turbsim"), WIND, folder):
            raise ModelError(error)
    waves, wind = RECORDS / f"{name}.outb", folder / WIND_FIELD
    simulated = fowtio.simulate(fowtio.build(study), case, waves=waves, wind=wind)
    model = pooled_statistics(reduce_record(simulated, case, simulated.time[0]), PERIOD)
    recorded = xr.load_dataset(RECORDS / f"{name}.nc", engine="h5netcdf")
    reference = pooled_statistics(recorded, PERIOD)
    reference[reference.filter(like="_interval").columns] = 0.0
    return score_channels(model, reference)


def score_hours(study: Study, case: LoadCase, hours: int) -> pd.DataFrame:
    """Return the `score_channels` of `run` against records of one hour from `simulate`."""
    result, records = fowtio.analyse(fowtio.build(study), [case])[0], []
    for seed in range(1, hours + 1):
        series = simulated_series(result, HOUR, OUTPUT_STEP, seed)
        records.append(reduce_record(replace(series, source=f"seed{seed}"), case, -OUTPUT_STEP))
    return score_channels(predicted(result), pooled_statistics(join_seeds(records), HOUR))
