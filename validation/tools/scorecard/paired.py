"""The two parts of the error of `run`: that of the physics, and that of the statistics.

The first is `simulate` against OpenFAST in the same waves and wind. Each load case of the scorecard
has one periodic record. Its wind field is remade from its seed, and the model follows the azimuth
of its rotor. The second is `run` against hours of `simulate`.
"""

from __future__ import annotations

import re
import zlib
from collections.abc import Iterator
from dataclasses import replace
from itertools import compress
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from fowtio.alerts import concerning
from fowtio.analysis.load_case import LoadCase
from fowtio.atomic import copy_path, path_inside, work_folder, write_file
from fowtio.errors import ModelError
from fowtio.formats.openfast.edit import set_matrix, set_values
from fowtio.formats.openfast.turbsim import hub_wind, write_turbsim
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.input_files import WIND_FIELD
from fowtio.openfast.runs import Plan, write_runs
from fowtio.results.simulation import simulated_series
from fowtio.study.study_file import Study
from fowtio_model.environment.wind_field import WindField
from validation.tools.scorecard.records import (
    LEAD_INS,
    PERIOD,
    last_period,
    read_record,
    run_until_settled,
    write_record,
)
from validation.tools.scorecard.references import (
    join_seeds,
    pooled_statistics,
    read_reference,
    reduce_record,
)
from validation.tools.scorecard.report import FOLDER
from validation.tools.scorecard.score import STUDY, predicted, score_channels
from validation.tools.scorecard.simulate import OUTPUT_STEP, reference_plan
from validation.tools.scorecard.wind import planned_field

RECORDS = FOLDER / "paired"
TIME_STEP = 0.0125  # s; the mean yaw moment of AeroDyn 5.0.0 has an error that grows with it
HOUR = 3600.0  # s
_SEED = 50  # after those of the statistical references
# tau1_const [s]: 45 s for the 22 MW rotor, and otherwise in proportion to the radius
_INFLOW_TIMES = {"nrel5mw": 20, "dtu10mw": 28, "iea15mw": 38, "iea22mw": 45}
_TLP_HEAVE_DAMPING = 6e5  # N s/m, about 1 % of critical; without it the heave never settles
# In single precision, a pitch at PC_FinePit lies below an equal PC_MinPit. ROSCO then switches its
# wind speed estimator off.
_MIN_PITCH_22MW = "0.02181"  # rad
_NOT_STORED = ("Conv", "NumUJac", "H[", "V[")  # the solver's channels, and components of tensions
_SAME_WIND = 0.02  # of σ; OpenFAST's time in the field has single precision


def paired_cases(
    folder: Path, only: str = "", step: float = TIME_STEP
) -> Iterator[tuple[str, Study, LoadCase]]:
    """Yield name, study and load case of each record, with `adapted_decks` below a folder."""
    for path in sorted(adapted_decks(folder, step).glob(f"*/{STUDY}")):
        yield from named_cases(fowtio.load(path), only)


def named_cases(study: Study, only: str) -> Iterator[tuple[str, Study, LoadCase]]:
    """Yield name, study and load case of the records of a study whose names contain a text."""
    for case in study.cases:
        if only in (name := f"{study.path.parent.name}_{case.name}"):
            yield name, study, case


def adapted_decks(folder: Path, step: float = TIME_STEP) -> Path:
    """Copy the decks below a folder, and return the folder of the floaters.

    The decks get the time step [s], and `DBEMT_Mod` 3, whose mean loads do not depend on it.
    """
    copy = work_folder(folder, "decks")
    for path in FOLDER.parent.rglob("*"):
        if path.is_file() and path.suffix not in (".nc", ".outb", ".lin", ".pyc"):
            copy_path(path, path_inside(copy, path.relative_to(FOLDER.parent)))
    copy /= FOLDER.name
    for turbine, seconds in _INFLOW_TIMES.items():
        path = copy / "turbines" / f"{turbine}_AeroDyn.dat"
        change_file(path, {"DBEMT_Mod": "3", "tau1_const": f"{seconds}"})
    for path in copy.glob("*/main.fst"):
        change_file(path, {"DT": f"{step:g}"})
    path = copy.parent / "iea22mw" / "input" / "DISCON.IN"
    write_file(path, re.sub(r"\S+(?= +! PC_MinPit)", _MIN_PITCH_22MW, path.read_text()))
    path, damping = copy / "tlp_5mw" / "HydroDyn.dat", np.diag([0, 0, _TLP_HEAVE_DAMPING, 0, 0, 0])
    write_file(path, set_matrix(path.read_text(), "AddBLin", damping))
    return copy


def change_file(path: Path, values: dict[str, str]) -> None:
    """Give inputs of a file other values."""
    write_file(path, set_values(path.read_text("utf-8"), values))


def record_path(name: str) -> Path:
    """Return the file of a stored record."""
    return RECORDS / f"{name}.nc"


def _plan(study: Study, case: LoadCase) -> Plan:
    plan = reference_plan(study.path.parent.name, case, _SEED, _SEED + 1)
    return replace(plan, duration=PERIOD, transient=LEAD_INS[-1])


def paired_field(study: Study, case: LoadCase) -> WindField:
    """Return the wind field of the record of a load case."""
    return planned_field(study, case, _plan(study, case))


def write_paired_run(study: Study, case: LoadCase, field: WindField, folder: Path) -> Path:
    """Write the input of OpenFAST below a folder, and return the folder of the run."""
    folder = work_folder(folder, study.path.parent.name)
    _, (run,) = write_runs(replace(study, cases=(case,)), folder, _plan(study, case))
    write_turbsim(field, folder / run.name / WIND_FIELD)
    return folder / run.name


def make_record(name: str, case: LoadCase, field: WindField, run: Path, program: Path) -> None:
    """Run OpenFAST in the folder of a run until its motions repeat, and store the record."""
    record = run_until_settled(run, program)
    require_same_wind(record, field, case.wind_heading)
    kept = [not channel.startswith(_NOT_STORED) for channel in record.names]
    names, units = tuple(compress(record.names, kept)), tuple(compress(record.units, kept))
    record = replace(record, data=record.data[:, kept], names=names, units=units)
    write_record(record, record_path(name))


def require_same_wind(record: TimeSeries, field: WindField, heading: float) -> None:
    """Raise a ModelError unless OpenFAST had the hub wind of a field with a heading [rad]."""
    x, y = record.channel("Wind1VelX"), record.channel("Wind1VelY")
    recorded = x * np.cos(heading) + y * np.sin(heading)
    expected = np.interp(record.time, field.time, hub_wind(field)[:, 0], period=field.duration)
    difference = np.abs(recorded - expected).max()
    if difference > _SAME_WIND * expected.std():
        raise ModelError(
            f"{record.source}: the wind at the hub differs by {difference:.2g} m/s from the field. "
            "Undo the change of the synthesis or the load case, or delete the record and its run."
        )


def score_record(name: str, study: Study, case: LoadCase, folder: Path) -> pd.DataFrame:
    """Return the `score_channels` of a stored record, without sampling intervals."""
    record, field = last_period(read_record(record_path(name))), paired_field(study, case)
    require_same_wind(record, field, case.wind_heading)
    wind = write_turbsim(field, work_folder(folder, name) / WIND_FIELD)
    simulated = fowtio.simulate(fowtio.build(study), case, waves=record, wind=wind)
    model = pooled_statistics(reduce_record(simulated, case, simulated.time[0]), PERIOD)
    reference = pooled_statistics(reduce_record(record, case, record.time[0]), PERIOD)
    reference[reference.filter(like="_interval").columns] = 0.0
    return score_channels(model, reference)


def seeds_of(name: str, hours: int) -> range:
    """Return seeds of a load case's own, so that load cases do not share their sampling errors."""
    first = zlib.crc32(name.encode()) // 4
    return range(first, first + hours)


def simulated_hours(name: str, study: Study, case: LoadCase, hours: int) -> pd.DataFrame:
    """Return the `pooled_statistics` of records of one hour from `simulate`."""
    result, records = fowtio.analyse(fowtio.build(study), [case])[0].solution, []
    for seed in seeds_of(name, hours):
        series = simulated_series(result, HOUR, OUTPUT_STEP, seed)
        records.append(reduce_record(replace(series, source=f"seed{seed}"), case, -OUTPUT_STEP))
    return pooled_statistics(join_seeds(records), HOUR)


def hours_of_openfast(study: Study, case: LoadCase) -> tuple[pd.DataFrame, float]:
    """Return the `pooled_statistics` of the stored reference of a load case, and its hours."""
    stored = read_reference(study, case)
    return pooled_statistics(stored, HOUR), stored.seed.size * stored.attrs["duration_s"] / HOUR


def score_run(study: Study, case: LoadCase, reference: pd.DataFrame) -> pd.DataFrame:
    """Return the `score_channels` of `run` against `simulated_hours`.

    The further column `warnings` has the codes of the warnings that name each channel.
    """
    results = fowtio.analyse(fowtio.build(study), [case])
    scores = score_channels(predicted(results[0].solution), reference)
    warnings = concerning(results.alerts, [case.name])
    codes = [
        sorted({a.code for a in warnings if channel in a.channels}) for channel in scores.index
    ]
    return scores.assign(warnings=list(map(" ".join, codes)))
