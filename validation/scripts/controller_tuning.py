"""Checks of the controller: `python -m validation.scripts.controller_tuning PART`.

gains DATA       the schedules against those that ROSCO ships; DATA has the folders iea15 and nrel5
critical DIR     the platform pitch in OpenFAST below and above the critical gain; five minutes
focal DATA DIR   the first test of FOCAL's campaign 4, measured and in both programs; half an hour
"""

import sys
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path

import numpy as np
import pandas as pd
import scipy

import fowtio
from fowtio.formats.openfast.discon import read_discon, with_gains
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio.openfast.runs import Plan, find_program, record, run_all, write_runs
from fowtio.study.study_file import Study
from fowtio_model.turbine.aero.performance import rotor_performance
from fowtio_model.turbine.control.simulation import ControlledRotor
from fowtio_model.turbine.control.tuning import GenericTuning
from validation.tools.reference_runs import stored_plan
from validation.tools.tables import print_table

STUDY = Path(__file__).parents[1] / "oc4_deepcwind" / "oc4_operating.fowt"
# Folder: the frequency [rad/s] and the damping ratio of ROSCO's tuning input, and the hub height
SHIPPED = {"iea15": (0.2, 1.0, 150.0), "nrel5": (0.6, 0.7, 90.0)}
PUSH = 0.2  # deg of platform pitch; quadratic drag would hide the growth of a large motion
CRITICAL_WINDS, CRITICAL_PARTS = (13, 15), (0.8, 1.25)  # m/s, and parts of the critical gain
CRITICAL_PLAN = stored_plan(duration=240.0, transient=60.0)
FOCAL_PERIOD = 13.45  # s
FOCAL_PLAN = stored_plan(duration=10 * FOCAL_PERIOD, transient=20 * FOCAL_PERIOD)
FOCAL_AEROFOILS = (5, 0)  # UA_Mod
FOCAL_WINDOWS = {"w9": (705.0, 810.0), "w13": (1050.0, 1300.0)}  # s, of steady wind in the basin


def gains(data: str) -> pd.DataFrame:
    """Return the largest differences over the schedule, in per cent of its first entry."""
    rows = {}
    for name, (omega, zeta, hub_height) in SHIPPED.items():
        folder = Path(data, name)
        controller = read_discon(next(folder.glob("*DISCON.IN"))).controller
        table, known = read_rotor_table(next(folder.glob("Cp_Ct_Cq*"))), controller.estimator
        performance = rotor_performance(table, known.radius, known.air_density)
        generic = GenericTuning(
            ControlledRotor(performance=performance, inertia=known.inertia, controller=controller)
        )
        shipped = np.array([controller.pitch.proportional, controller.pitch.integral])
        errors = 100 * np.abs((generic.schedule(omega, zeta) - shipped) / shipped[:, :1]).max(
            axis=1
        )
        rows[name] = (*errors, -generic.floating_gain(hub_height), -controller.floating.gain[0])
    names = ("PC_GS_KP [%]", "PC_GS_KI [%]", "Fl_Kp [s]", "shipped Fl_Kp [s]")
    return pd.DataFrame(rows, index=names).T


def _openfast(study: Study, folder: Path, plan: Plan, change: Callable[[Path], None]) -> dict:
    """Return the records by load case, without the transient, after a change of each input."""
    _, runs = write_runs(study, folder, plan)
    for run in runs:
        if not record(folder, run).exists():
            change(folder / run.name)
    run_all(runs, folder, find_program(None))
    records = {}
    for run in runs:
        series = fowtio.read_timeseries(record(folder, run))
        table = pd.DataFrame(series.data, columns=series.names, index=series.time)
        records[run.case.name] = table.loc[plan.transient :]
    return records


def _set_gains(values: dict, folder: Path) -> None:
    (folder / "DISCON.IN").write_bytes(with_gains(folder / "DISCON.IN", values))


def _set_inputs(path: Path, **values: float) -> None:
    path.write_text(
        set_values(
            path.read_text(encoding="utf-8"), {name: f"{x:g}" for name, x in values.items()}
        ),
        encoding="utf-8",
    )


def _push(values: dict, folder: Path) -> None:
    _set_gains(values, folder)
    _set_inputs(
        folder / "ED.dat", PtfmPitch=read_input(folder / "ED.dat").number("PtfmPitch") + PUSH
    )


def _fitted_pole(series: pd.Series, guess: float) -> complex:
    """Return the pole of the oscillation near a frequency; a polynomial takes the slow motions."""
    time = series.index.to_numpy() - series.index[0]
    slow = np.polynomial.chebyshev.chebvander(2 * time / time[-1] - 1, 9)

    def residual(pole: np.ndarray) -> np.ndarray:
        wave = np.exp(complex(*pole) * time)
        basis = np.column_stack([wave.real, wave.imag, slow])
        return series.to_numpy() - basis @ np.linalg.lstsq(basis, series, rcond=None)[0]

    return complex(*scipy.optimize.least_squares(residual, [0.0, guess], x_scale=0.01).x)


def critical(folder: str) -> pd.DataFrame:
    """Return the pitch mode in still water, with the PI gains at parts of their critical value."""
    still = fowtio.SeaState(kind="still")
    cases = [
        fowtio.LoadCase(name=f"w{wind}", wind_speed=wind, turbulence=None, sea=still)
        for wind in CRITICAL_WINDS
    ]
    study = replace(fowtio.load(STUDY), cases=tuple(cases))
    model, rows = fowtio.build(study), {}
    for case in cases:
        options = {"search": False, "wind_speeds": [case.wind_speed], "cases": [case.name]}
        given = fowtio.tune(model, **options).before
        frequency = given.poles[0]["pitch"][0]
        factor, _ = min(given.margins[0].critical_factors, key=lambda x: abs(x[1] - frequency))
        for part in CRITICAL_PARTS:
            changed = model.scaled("PC_GS_KP", part * factor).scaled("PC_GS_KI", part * factor)
            omega, zeta = fowtio.tune(changed, **options).before.poles[0]["pitch"]
            values = {name: changed.gains[name] for name in ("PC_GS_KP", "PC_GS_KI")}
            plan = replace(CRITICAL_PLAN, cases=[case.name])
            where = Path(folder, f"{case.name}_{part}")
            pitch = _openfast(study, where, plan, partial(_push, values))[case.name]["PtfmPitch"]
            pole = _fitted_pole(pitch, omega)
            rows[case.wind_speed, part] = {
                "critical factor": factor,
                "period, fowtio [s]": 2 * np.pi / omega,
                "OpenFAST [s]": 2 * np.pi / abs(pole),
                "damping, fowtio [%]": 100 * zeta,
                "OpenFAST [%]": -100 * pole.real / abs(pole),
            }
    return pd.DataFrame(rows).T.rename_axis(["wind [m/s]", "part of the critical gain"])


def _set_aerofoil_model(model: int, folder: Path) -> None:
    _set_inputs(folder / "Aero.dat", UA_Mod=model)


def _mean_and_amplitude(series: pd.Series) -> np.ndarray:
    phase = 2 * np.pi / FOCAL_PERIOD * series.index.to_numpy()
    basis = np.column_stack([np.ones_like(phase), np.cos(phase), np.sin(phase)])
    mean, cosine, sine = np.linalg.lstsq(basis, series, rcond=None)[0]
    return np.array([mean, np.hypot(cosine, sine)])


def focal(data: str, folder: str) -> pd.DataFrame:
    """Return the mean and the amplitude of the platform pitch [deg] in two steady winds."""
    study = fowtio.load(Path(data, "regular_wave.fowt"))
    measured = pd.read_csv(Path(data, "regular_wave_wind_step.csv"), index_col=0).iloc[:, 2]
    results = fowtio.run_study(study)
    pitch = {name: results[name].statistics["PtfmPitch"] for name in FOCAL_WINDOWS}
    rows = {
        "measured": [_mean_and_amplitude(measured.loc[a:b]) for a, b in FOCAL_WINDOWS.values()],
        "fowtio": [np.degrees([each.mean, np.sqrt(2) * each.std]) for each in pitch.values()],
    }
    plan = replace(FOCAL_PLAN, cases=list(FOCAL_WINDOWS))
    for model in FOCAL_AEROFOILS:
        change = partial(_set_aerofoil_model, model)
        records = _openfast(study, Path(folder, f"ua{model}"), plan, change).values()
        rows[f"OpenFAST, UA_Mod {model}"] = [_mean_and_amplitude(r["PtfmPitch"]) for r in records]
    names = pd.MultiIndex.from_product([FOCAL_WINDOWS, ["mean", "amplitude"]])
    return pd.DataFrame({name: np.ravel(row) for name, row in rows.items()}, index=names).T


if __name__ == "__main__":
    parts = {f.__name__: f for f in (gains, critical, focal)}
    print_table(parts[sys.argv[1]](*sys.argv[2:]), decimals=2)
