"""Processor times beside RAFT and OpenFAST. Run it in the root of the project.

    python benchmarks/bench_peers.py [--repeat 3] [--accept]

The script needs OpenFAST (`make openfast`), and installs RAFT into build/peers (1.3 GB).
"""

from __future__ import annotations

import argparse
import json
import os
import re
import statistics
import subprocess
import sys
import time
import venv
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

from long_jobs import LARGE, ONE_CASE, TABLE, large_study
from speed_page import write_block

ROOT = Path(__file__).resolve().parents[1]
ONE_THREAD = dict.fromkeys(("OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS"), "1")
OC4 = ROOT / "validation" / "oc4_deepcwind"
RAFT = "openraft==2.0.4"
OPENFAST_SECONDS = 100.0  # simulated; the time for one hour is extrapolated from them


def raft_time(environment: Path, repeat: int) -> float:
    """Return RAFT's time for the parked OC4; its environment is made when it is missing."""
    python = environment / "bin" / "python"
    if not python.is_file():
        venv.create(environment, with_pip=True)
        subprocess.run([python, "-m", "pip", "install", "-q", RAFT], check=True)
    script = ROOT / "benchmarks" / "peers" / "openraft_oc4.py"
    options = ["--coefficients", OC4 / "input/hydro/oc4", "--repeat", str(repeat)]
    found = json.loads(subprocess.check_output([python, script, *options]).splitlines()[-1])
    return found["setup_s"] + found["case_s"]


def beside_raft(environments: Path, repeat: int) -> tuple[float, float]:
    """Return the times of RAFT and fowtio for the parked OC4 at 80 frequencies, with set-up."""
    import fowtio
    from fowtio.analysis.analyse import solve_cases
    from fowtio.study.building.operating_points import assemble_study

    study = fowtio.load(OC4 / "oc4_rigid_tower.fowt")
    study = replace(study, settings=replace(study.settings, frequency_count=80))

    def own_time() -> float:
        start = time.process_time()
        solve_cases(assemble_study(study))
        return time.process_time() - start

    own_time()  # imports the modules
    own = statistics.median(own_time() for _ in range(repeat))
    return raft_time(environments / "openraft", repeat), own


def in_python(study: Path) -> float:
    """Return the processor time for each load case of a study, including the reading."""
    import fowtio

    start = time.process_time()
    count = len(fowtio.analyse(fowtio.build(study)))
    return (time.process_time() - start) / count


def whole_command(study: Path, *options: str) -> float:
    """Return the processor time of `fowtio run`, with its start-up."""
    folder = study.parent
    command = [sys.executable, "-m", "fowtio", "run", study, "--quiet", "-o", folder / "results"]
    environment = os.environ | {"FOWTIO_REUSE": "0", "PYTHONDONTWRITEBYTECODE": ""}
    subprocess.run([*command, *options], check=True, env=environment)  # compiles the modules
    before = os.times()
    subprocess.run([*command, *options], check=True, env=environment)
    after = os.times()
    return (
        after.children_user + after.children_system - before.children_user - before.children_system
    )


def beside_openfast() -> dict[str, tuple[float, float]]:
    """Return the times of OpenFAST and fowtio for the 15 MW case, by what fowtio does.

    OpenFAST's time is that of one hour, without its initialisation, the transient and TurbSim.
    fowtio reuses nothing.
    """
    import fowtio
    from fowtio.cache import without_reuse
    from fowtio.openfast.runs import Plan, find_program, run_all, write_runs

    program = find_program(None)
    with TemporaryDirectory() as name, without_reuse():
        folder, sea = Path(name), fowtio.SeaState(significant_height=4.5, peak_period=11.5)
        case = fowtio.LoadCase(name="op18", wind_speed=18.0, turbulence="B", sea=sea)
        study = replace(fowtio.load(LARGE), cases=(case,))
        plan = Plan(duration=OPENFAST_SECONDS, transient=0.0)
        run_all(write_runs(study, folder / "runs", plan)[1], folder / "runs", program, jobs=1)
        log = next(folder.glob("runs/*/openfast.log")).read_text()
        value, unit = re.findall(r"Simulation CPU Time: +(\S+) +(\w+)", log)[0]
        fowtio.run_study(study)  # imports the modules
        one, table = folder / "one.fowt", folder / "table.fowt"
        one.write_text(large_study(ONE_CASE), encoding="utf-8")
        own = {
            "one load case": in_python(one),
            "whole command, no figures": whole_command(one, "--no-figures"),
            "whole command with figures": whole_command(one),
        }
        table.write_text(large_study(TABLE), encoding="utf-8")
        own["each of 100 load cases"] = in_python(table)
    hour = float(value) * {"seconds": 1, "minutes": 60}[unit] * 3600 / OPENFAST_SECONDS
    return {f"Against OpenFAST: {job}": (hour, seconds) for job, seconds in own.items()}


def main() -> None:
    """Read the options and print the tables."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--repeat", type=int, default=3, help="runs of RAFT and of fowtio")
    parser.add_argument("--environments", type=Path, default=ROOT / "build" / "peers")
    parser.add_argument("--accept", action="store_true", help="write the table into the manual")
    options = parser.parse_args()
    os.environ.update(ONE_THREAD)
    times = beside_openfast()
    times["Against RAFT: one load case"] = beside_raft(options.environments, options.repeat)
    table = [f"{'Processor time [s]':46}{'other program':>14}{'fowtio':>9}{'speed-up':>10}"]
    for name, (other, own) in times.items():
        table.append(f"{name:46}{other:14.2f}{own:9.2f}{other / own:10.0f}")
    print(*table, sep="\n")
    if options.accept:
        write_block("peers", table)


if __name__ == "__main__":
    main()
