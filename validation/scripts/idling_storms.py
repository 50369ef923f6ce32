"""The tower stress of `fowtio loads` in idling storms, against simulations with stalling blades.

None of these storms served to find the bounds of the stall. Each is simulated once, and with
--openfast two are also run in OpenFAST, in other waves and wind. The table is that of
docs/validation/turbine_validation.md.

python -m validation.scripts.idling_storms [--openfast]
"""

import sys
from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case_points import assemble_model
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.lifetime.fatigue.tower import stress_utilisations
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.verdict.bounds import TOWER_STRESS
from fowtio.openfast.runs import find_program, record, run_all, write_runs
from fowtio_model.loads.resultants import BASE_MOMENT, TOP_MOMENT, components
from fowtio_model.loads.statistics import Statistics, stack
from validation.tools.reference_runs import stored_plan
from validation.tools.scorecard.report import FOLDER

ROOT = Path(__file__).parents[2]
RUNS = ROOT / "results/idling_storms"
DURATION, TRANSIENT, STEP = 900.0, 100.0, 0.05  # s
STORMS = (  # floater, wind speed [m/s], yaw error [deg], and whether OpenFAST runs it
    ("spar_5mw", 44.0, 12.0, True),
    ("spar_5mw", 36.0, -15.0, False),
    ("spar_5mw", 38.0, 20.0, True),
    ("semi_10mw", 46.0, -5.0, False),
    ("semi_10mw", 34.0, 16.0, False),
    ("semi_15mw", 45.0, 4.0, False),
    ("semi_15mw", 32.0, -20.0, False),
    ("semi_22mw", 42.0, -6.0, False),
)
MOMENTS = BASE_MOMENT, TOP_MOMENT


def storm(speed: float, yaw_error: float) -> fowtio.LoadCase:
    """Return an idling storm of a wind speed [m/s] and a yaw error [deg]."""
    return fowtio.LoadCase(
        name=f"storm{speed:g}",
        wind_speed=speed,
        turbulence=0.11,
        shear=0.11,
        sea=fowtio.SeaState(significant_height=8.0, peak_period=12.5),
        parked=fowtio.Parked(idling=True, yaw_error=np.radians(yaw_error)),
        safety=1.35,
    )


def in_openfast(floater: str, case: fowtio.LoadCase) -> list[float]:
    """Return the largest `MOMENTS` [N m] in one run; a finished run is kept."""
    study = replace(fowtio.load(FOLDER / floater / "study.fowt"), cases=(case,))
    folder = RUNS / floater
    _, runs = write_runs(study, folder, stored_plan(duration=DURATION, transient=TRANSIENT))
    run_all(runs, folder, find_program(None), jobs=1)
    series = fowtio.read_timeseries(record(folder, runs[0]))
    resultants = (np.hypot(*map(series.channel, components(name))) for name in MOMENTS)
    return [1e3 * values[series.time > TRANSIENT].max() for values in resultants]


def simulated(loads: LoadTable) -> Statistics:
    """Return the statistics of the only load case, with the extremes of one nonlinear record."""
    (result,) = solve_cases(assemble_model(loads.model, loads.cases, loads.settings))
    series = simulate_channels(result, Realisation(count=round(DURATION / STEP), step=STEP, seed=1))
    linear = loads.statistics.take(0)
    for name in linear.cross_moments:  # a resultant is the magnitude of two channels
        series[name] = np.hypot(*(series.get(part, 0.0) for part in components(name)))
    lowest, highest = np.transpose([(series[n].min(), series[n].max()) for n in linear.names])
    return replace(linear, extreme=highest - linear.mean, extreme_below=linear.mean - lowest)


def row(floater: str, speed: float, yaw_error: float, with_openfast: bool) -> list[str]:
    """Return the cells of one storm."""
    case, model = storm(speed, yaw_error), fowtio.build(FOLDER / floater / "study.fowt")
    cells = [f"{floater}, {speed:g} m/s, {yaw_error:g}°".replace("-", "−")]
    points = assemble_model(model, [case], fowtio.Settings(duration=DURATION).linear)
    try:
        as_simulated = fowtio.FatigueSettings(as_is=True, design_current=0.0)
        study = fowtio.fatigue_study(points, settings=as_simulated)
    except fowtio.ModelError:
        return [*cells, "no result: unstable", *[""] * 6]
    stress = study.criteria[TOWER_STRESS]
    bound = study.worst_utilisations[TOWER_STRESS].item()
    cells += [stress.doubt or "none", f"{stress.utilisation:.2f}", f"{bound:.2f}"]

    try:
        linear, nonlinear = study.loads.statistics.take(0), simulated(study.loads)
    except fowtio.ModelError:
        return [*cells, "not converged", "", "", ""]
    simulated_loads = replace(study.loads, statistics=stack([nonlinear]))
    utilisation = stress_utilisations(simulated_loads, study.settings)
    moments = [one.select(MOMENTS).maximum for one in (linear, nonlinear)]
    moments.append(np.array(in_openfast(floater, case) if with_openfast else []))
    texts = (", ".join(f"{moment / 1e6:.3g}" for moment in pair) for pair in moments)
    return [*cells, f"{utilisation.item():.2f}", *texts]


def main(*options: str) -> None:
    """Print the table."""
    print(
        "| storm | mark | utilisation | its bound | simulated | moments [MN m]: linear | simulated"
        f" | OpenFAST |\n{'|---' * 8}|"
    )
    for floater, speed, yaw_error, is_run in STORMS:
        cells = row(floater, speed, yaw_error, is_run and "--openfast" in options)
        print(f"| {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
