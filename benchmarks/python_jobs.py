"""Jobs that `bench_versions.py` runs in a copy of the OC4 example; each prints its time [s].

They use only the public interface of version 0.3.0, except for the sweep in memory.
"""

import sys
from dataclasses import replace
from pathlib import Path
from time import process_time

import fowtio

STUDY, MOORING = "oc4_parked.fowt", Path("input/MAP.dat")
LINE_LENGTH = "835.35"  # m, as the mooring file gives it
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


if __name__ == "__main__":
    jobs = {job.__name__: job for job in (solve, sweep_files, sweep_memory)}
    parked = fowtio.load(STUDY)
    parked = replace(parked, states=parked.states[:1], references=())
    fowtio.run_study(parked)  # imports the modules
    start = process_time()
    jobs[sys.argv[1]](parked)
    print(process_time() - start)
