"""One period of OpenFAST in periodic waves and wind, and its replay by `simulate`."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np
import pandas as pd

import fowtio
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import named_case
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.analysis.wind import turbulent_wind
from fowtio.formats.openfast.turbsim import write_turbsim
from fowtio.formats.series.read import read_timeseries
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.input_files import MAIN, WIND_FIELD
from fowtio.openfast.runs import Plan, run_program, write_runs
from fowtio.study.study_file import Study
from fowtio_model.loads.fatigue import wohler_exponents
from fowtio_model.loads.sections import ExtraOutputs
from fowtio_model.rainflow import rainflow_del
from validation.tools.reference_runs import stored_plan
from validation.tools.scorecard.records import between
from validation.tools.scorecard.wind import field_axes, veers_field

STEP = 0.05  # s


def with_one_case(path: Path, name: str, extras: ExtraOutputs | None = None) -> Study:
    """Return a study with one of its load cases, and with further channels."""
    study = fowtio.load(path)
    options = replace(study.options, extras=extras or study.options.extras)
    return replace(study, options=options, cases=(named_case(study.cases, name),))


def write_wind(model: fowtio.Model, case: LoadCase, period: float, folder: Path) -> Path:
    """Write the wind field of a load case with a period [s]. It is the same on every machine."""
    wind = turbulent_wind(case, model.structure, model.options)
    assert wind is not None
    assert case.shear is not None
    y, z = field_axes(model.structure, Plan.clearance)
    field = veers_field(wind, y, z, shear=case.shear, period=period, seed=1)
    return write_turbsim(field, folder / WIND_FIELD)


def write_run(study: Study, folder: Path, period: float, transient: float) -> Path:
    """Write OpenFAST's input for the load case of a study, and return the folder of the run."""
    _, (run,) = write_runs(
        study, folder, stored_plan(duration=period, transient=transient, step=STEP)
    )
    write_wind(fowtio.build(study), run.case, period, folder / run.name)
    return folder / run.name


def last_period(folder: Path, period: float, channels: Sequence[str]) -> TimeSeries:
    """Run OpenFAST in a folder. Return channels in the last period [s], with those of a replay."""
    if error := run_program(Path("openfast"), MAIN, folder):
        sys.exit(error)
    series = read_timeseries(folder / "main.outb")
    names = ("Wave1Elev", "Azimuth", *channels)
    columns = [series.names.index(channel) for channel in names]
    units = tuple(series.units[k] for k in columns)
    series = replace(series, data=series.data[:, columns], names=names, units=units)
    return between(series, series.time[-1] - period, series.time[-1])


def replay(study: Study, record: TimeSeries) -> pd.DataFrame:
    """Return the series of `simulate` in the waves and the wind of a record."""
    model, case = fowtio.build(study), study.cases[0]
    with TemporaryDirectory() as folder:
        wind = write_wind(model, case, round(record.time[-1] - record.time[0]), Path(folder))
        return fowtio.simulate(model, case, waves=record, wind=wind).to_pandas().reset_index()


def statistics_of(series: pd.DataFrame) -> pd.DataFrame:
    """Return mean, standard deviation and DEL of each column."""
    equivalent = rainflow_del([series.to_numpy()], STEP, wohler_exponents(list(series)))
    return pd.DataFrame({"mean": series.mean(), "std": series.std(), "del": equivalent})


def errors(model: pd.DataFrame, reference: pd.DataFrame) -> pd.DataFrame:
    """Return relative errors of statistics; that of the mean refers to the root mean square."""
    scale = reference.assign(mean=np.hypot(reference["mean"], reference["std"]))
    return (model - reference) / scale


def replay_errors(simulated: pd.DataFrame, recorded: pd.DataFrame) -> pd.DataFrame:
    """Return the `errors` of the columns of a replay, and their correlations with the record."""
    table = errors(statistics_of(simulated), statistics_of(recorded))
    return table.assign(correlation=simulated.corrwith(recorded))


def run_errors(study: Study, channels: list[str], duration: float) -> pd.DataFrame:
    """Return the `errors` of `run` against a simulated record of a duration [s]."""
    result = fowtio.analyse(fowtio.build(study), study.cases)[0].solution
    series = simulate_channels(result, Realisation(count=round(duration / STEP), step=STEP))
    spectral = result.statistics.select(channels)
    columns = {"mean": spectral.mean, "std": spectral.std, "del": spectral.equivalent_range}
    return errors(pd.DataFrame(columns, channels), statistics_of(pd.DataFrame(series)[channels]))
