"""Jobs that `bench_versions.py` runs in a copy of the OC4 example; each prints its times [s].

They use only the public interface of version 0.3.0, except for changes in memory.
"""

import cProfile
import pstats
import sys
from dataclasses import replace
from pathlib import Path
from time import process_time

import fowtio

STUDY, MOORING = "oc4_parked.fowt", Path("input/MAP.dat")
LINE_LENGTH = "835.35"  # m, as the mooring file gives it
LARGE, LARGE_LINE_LENGTH = "validation/scorecard/semi_15mw/main.fst", "900.0133786158191"
TIME_LOOP = "time_step", "integrate"
LENGTHS = [830.0 + k for k in range(10)]


def solve(study) -> None:
    """Compute responses and statistics of the parked turbine in 200 sea states."""
    seas = [
        fowtio.SeaState(kind="jonswap", significant_height=0.5 + 0.4 * k, peak_period=period)
        for k in range(20)
        for period in range(8, 18)
    ]
    cases = [replace(study.states[0], name=f"sea{k}", sea=sea) for k, sea in enumerate(seas)]
    fowtio.channel_loads(fowtio.solve(fowtio.build(study), cases))


def calm(study) -> None:
    """Do the same without wind, which leaves the waves as the only input."""
    solve(replace(study, states=(replace(study.states[0], wind_speed=0.0, turbulence=None),)))


def sweep_files(study) -> None:
    """Analyse the study with each line length written into its mooring file."""
    text = MOORING.read_text()
    assert LINE_LENGTH in text
    for length in LENGTHS:
        MOORING.write_text(text.replace(LINE_LENGTH, str(length)))
        fowtio.channel_loads(fowtio.solve(fowtio.build(study)))


def sweep_memory(study) -> None:
    """Analyse changed copies of one model, in versions that can."""
    if not hasattr(fowtio.Model, "with_value"):
        return sweep_files(study)
    model = fowtio.build(study)
    for length in LENGTHS:
        fowtio.analyse(model.with_value("mooring.length", length), study.states, study.settings)


def parked_job(job) -> float:
    """Time a job with the parked OC4 turbine."""
    study = fowtio.load(STUDY)
    study = replace(study, states=study.states[:1], references=())
    fowtio.run_study(study)  # imports the modules
    return seconds(job, study)


def operate(wind_speed: float, height: float) -> None:
    """Read the 15 MW deck and analyse one operating case."""
    study = fowtio.load("large.fowt")
    sea = replace(study.states[0].sea, significant_height=height)
    fowtio.run_study(study, [replace(study.states[0], wind_speed=wind_speed, sea=sea)])


def operating() -> list[float]:
    """Time the 15 MW case after different changes."""
    operate(20.0, 4.5)  # imports the modules
    new_wind, new_sea = seconds(operate, 18.0, 4.5), seconds(operate, 18.0, 4.6)
    mooring = Path(LARGE).with_name("MoorDyn.dat")
    text = mooring.read_text()
    assert LARGE_LINE_LENGTH in text
    mooring.write_text(text.replace(LARGE_LINE_LENGTH, "895.0"))
    return [new_wind, new_sea, seconds(operate, 18.0, 4.6)]


def time_loop() -> list[float]:
    """Time the compiled loop of the rotor in the 15 MW case; in versions without one, the case."""
    operate(20.0, 4.5)
    with cProfile.Profile(process_time) as profile:
        operate(18.0, 4.5)
    calls = pstats.Stats(profile).stats
    loop = [calls[key][3] for key in calls if (Path(key[0]).stem, key[2]) == TIME_LOOP]
    return loop or [seconds(operate, 18.1, 4.5)]


def seconds(job, *arguments) -> float:
    """Return the processor time of a call."""
    start = process_time()
    job(*arguments)
    return process_time() - start


if __name__ == "__main__":
    parked = {job.__name__: job for job in (solve, calm, sweep_files, sweep_memory)}
    name = sys.argv[1]
    print(*[parked_job(parked[name])] if name in parked else globals()[name]())
