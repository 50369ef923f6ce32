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
from fowtio.analysis.load_case_points import assemble_model
from fowtio.lifetime.fatigue.tower import stress_utilisations
from fowtio.lifetime.streaming import Work
from fowtio.lifetime.verdict.bounds import TOWER_STRESS
from fowtio.lifetime.verdict.simulated import with_simulations
from fowtio.openfast.runs import find_program, record, run_all, write_runs
from model.loads.resultants import BASE_MOMENT, TOP_MOMENT, components
from model.loads.statistics import stack
from validation.tools.reference_runs import stored_plan
from validation.tools.scorecard.report import FOLDER

ROOT = Path(__file__).parents[2]
RUNS = ROOT / "results/idling_storms"
DURATION, TRANSIENT = 900.0, 100.0  # s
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


def row(floater: str, speed: float, yaw_error: float, with_openfast: bool) -> list[str]:
    """Return the cells of one storm."""
    case, model = storm(speed, yaw_error), fowtio.build(FOLDER / floater / "study.fowt")
    cells = [f"{floater}, {speed:g} m/s, {yaw_error:g}°".replace("-", "−")]
    points = assemble_model(model, [case], fowtio.Settings(duration=DURATION))
    try:
        study = fowtio.fatigue_study(points, settings=fowtio.FatigueSettings(as_is=True))
    except fowtio.ModelError:
        return [*cells, "no result: unstable", *[""] * 6]
    stress = study.criteria[TOWER_STRESS]
    bound = study.worst_utilisations[TOWER_STRESS].item()
    cells += [stress.doubt or "none", f"{stress.utilisation:.2f}", f"{bound:.2f}"]

    settings = replace(study.settings, simulations=1)
    _, simulated = with_simulations(study.loads, settings, (), Work())
    if case not in simulated:
        return [*cells, "not converged", "", "", ""]
    _, linear, nonlinear = simulated[case]
    utilisation = stress_utilisations(replace(study.loads, statistics=stack([nonlinear])), settings)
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
