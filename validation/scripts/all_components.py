"""The channels of the option AllComponents against OpenFAST, operating and parked.

    python -m validation.scripts.all_components [FOLDER]

With a folder, OpenFAST first runs there and renews the records in validation/all_components.
`simulate` has the waves and the wind of these records. They are too short for statistics, so `run`
is compared with one hour of `simulate`.
"""

from __future__ import annotations

import sys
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
from fowtio.openfast.input_files import MAIN, WIND_FIELD
from fowtio.openfast.runs import Plan, run_program, write_runs
from fowtio.results.rainflow import rainflow_del
from fowtio.study.study_file import Study
from model.loads.fatigue import wohler_exponents
from model.loads.sections import ExtraOutputs
from model.turbine.structure.channels import YAW_BEARING_FORCES
from model.turbine.structure.kinematics import BLADE_CHANNELS
from validation.tools.scorecard.records import between, read_record, write_record
from validation.tools.scorecard.wind import field_axes, veers_field

VALIDATION = Path(__file__).parents[1]
RECORDS = VALIDATION / "all_components"
CASES = ("high", "storm")  # operating at 18 m/s, and parked at 33 m/s
CHANNELS = [*YAW_BEARING_FORCES, *BLADE_CHANNELS]
PERIOD, TRANSIENT, STEP = 200.0, 100.0, 0.05  # s
DURATION = 3600.0  # s, of the record that `run` is compared with


def spar_study(name: str) -> Study:
    """Return the scorecard's spar with all components, and with one of its load cases."""
    study = fowtio.load(VALIDATION / "scorecard" / "spar_5mw" / "study.fowt")
    options = replace(study.options, extras=ExtraOutputs(all_components=True))
    return replace(study, options=options, cases=(named_case(study.cases, name),))


def write_wind(model: fowtio.Model, case: LoadCase, folder: Path) -> Path:
    """Write the periodic wind field of a load case, which is the same on every machine."""
    wind = turbulent_wind(case, model.structure, model.options)
    y, z = field_axes(model.structure, Plan.clearance)
    field = veers_field(wind, y, z, shear=case.shear, period=PERIOD, seed=1)
    return write_turbsim(field, folder / WIND_FIELD)


def renew_record(name: str, folder: Path) -> None:
    """Run OpenFAST below a folder, and store the period after the transient."""
    study = spar_study(name)
    _, (run,) = write_runs(study, folder, Plan(duration=PERIOD, transient=TRANSIENT, step=STEP))
    write_wind(fowtio.build(study), run.case, folder / run.name)
    if error := run_program(Path("openfast"), MAIN, folder / run.name):
        sys.exit(error)
    series = read_timeseries(folder / run.name / "main.outb")
    names = ("Wave1Elev", "Azimuth", *CHANNELS)
    columns = [series.names.index(channel) for channel in names]
    units = tuple(series.units[k] for k in columns)
    series = replace(series, data=series.data[:, columns], names=names, units=units)
    write_record(between(series, TRANSIENT, TRANSIENT + PERIOD), RECORDS / f"{name}.nc")


def statistics_of(series: pd.DataFrame) -> pd.DataFrame:
    """Return mean, standard deviation and DEL of the `CHANNELS`."""
    series = series[CHANNELS]
    equivalent = rainflow_del([series.to_numpy()], STEP, wohler_exponents(CHANNELS))
    return pd.DataFrame({"mean": series.mean(), "std": series.std(), "del": equivalent})


def errors(model: pd.DataFrame, reference: pd.DataFrame) -> pd.DataFrame:
    """Return relative errors of statistics; that of the mean refers to the root mean square."""
    scale = reference.assign(mean=np.hypot(reference["mean"], reference["std"]))
    return (model - reference) / scale


def simulate_against_openfast(name: str) -> pd.DataFrame:
    """Return the `errors` of `simulate` in a stored record, and the correlations with it."""
    study, record = spar_study(name), read_record(RECORDS / f"{name}.nc")
    model, case = fowtio.build(study), study.cases[0]
    with TemporaryDirectory() as folder:
        wind = write_wind(model, case, Path(folder))
        series = fowtio.simulate(model, case, waves=record, wind=wind)
    simulated, recorded = (s.to_pandas().reset_index()[CHANNELS] for s in (series, record))
    table = errors(statistics_of(simulated), statistics_of(recorded))
    return table.assign(correlation=simulated.corrwith(recorded))


def run_against_simulate(name: str, duration: float = DURATION) -> pd.DataFrame:
    """Return the `errors` of `run` against a simulated record of a duration [s]."""
    study = spar_study(name)
    result = fowtio.analyse(fowtio.build(study), study.cases)[0]
    series = simulate_channels(result, Realisation(count=round(duration / STEP), step=STEP))
    spectral = result.statistics.select(CHANNELS)
    columns = {"mean": spectral.mean, "std": spectral.std, "del": spectral.equivalent_range}
    return errors(pd.DataFrame(columns, CHANNELS), statistics_of(pd.DataFrame(series)))


if __name__ == "__main__":
    for case_name in CASES:
        if len(sys.argv) > 1:
            renew_record(case_name, Path(sys.argv[1]))
        for comparison in (simulate_against_openfast, run_against_simulate):
            print(f"\n{case_name}, {comparison.__name__} [%]")
            print((100 * comparison(case_name)).round(1))
