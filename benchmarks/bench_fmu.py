"""Processor time of the FMU and of OpenFAST for one hour of the same load case, on Linux.

    python benchmarks/bench_fmu.py [STUDY LOAD_CASE] [--openfast SECONDS] [--fmu FILE]

The FMU runs with its internal sea, turbulence and controller, and gives all outputs that are
channels of OpenFAST every 0.1 s. Its time includes loading and the synthesis of waves and wind.
It is called from C (fmu_loop.c); the time through FMPy is given beside it.

OpenFAST runs the deck with its own time step, and with a ConvTol of 1e-4 because a tighter one
slows it down. Its time is extrapolated to an hour from the last two thirds of a shorter run,
so it includes neither TurbSim, nor the initialisation, nor the first Jacobians.
"""

from __future__ import annotations

import argparse
import re
import subprocess
import tempfile
import time
from pathlib import Path

import fowtio
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.openfast.input_files import MAIN
from fowtio.openfast.runs import Plan, find_program, record, run_all, write_runs
from fowtio.resources import case_folder

HOUR, STEP = 3600.0, 0.1  # s
STEPS = round(HOUR / STEP)


def openfast_hour(study: Path, case: str, duration: float, folder: Path) -> float:
    """Return the processor time [s] of OpenFAST's time loop per simulated hour."""
    plan = Plan(cases=[case], duration=duration, transient=0.0)
    _, (run,) = write_runs(fowtio.load(study), folder, plan)
    main, times = folder / run.name / MAIN, []
    for end in (duration / 3, duration):
        text = re.sub(r"\S+(?= +ConvTol)", "1e-4", main.read_text())
        main.write_text(re.sub(r"\S+(?= +TMax)", f"{end:g}", text))
        run_all([run], folder, find_program(None), jobs=1)
        record(folder, run).unlink()
        log = (main.parent / "openfast.log").read_text()
        times.append(end / float(re.search(r"Time Ratio \(Sim/CPU\):\s*(\S+)", log)[1]))
    return HOUR * (times[1] - times[0]) / (duration * 2 / 3)


def hour_in_c(runner: Runner, outputs: list[str], folder: Path) -> tuple[float, float]:
    """Return the processor times [s] to the first output and of the hour; the best of three."""
    program, unpacked = folder / "fmu_loop", Path(runner.folder)
    source = Path(__file__).with_name("fmu_loop.c")
    subprocess.run(["gcc", "-O2", "-o", program, source, "-ldl"], check=True)
    library = unpacked / runner.library.path.relative_to(runner.path)
    command = [program, library, runner.description.guid, (unpacked / "resources").as_uri()]
    command += [str(STEPS), str(STEP), *(str(runner.variables[n].valueReference) for n in outputs)]
    runs = [tuple(map(float, subprocess.check_output(command).split())) for _ in range(3)]
    return min(runs, key=lambda times: times[1])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    default = case_folder("oc4_deepcwind") / "oc4_operating.fowt"
    parser.add_argument("study", nargs="?", type=Path, default=default)
    parser.add_argument("case", nargs="?", default="op12")
    parser.add_argument("--openfast", type=float, default=120.0, help="its simulated time [s]")
    parser.add_argument("--fmu", type=Path, help="an earlier export of this load case")
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        folder, path = Path(scratch), given.fmu or Path(scratch, "bench.fmu")
        if given.fmu is None:
            began = time.process_time()
            fowtio.export_fmu(fowtio.build(given.study), path, case=given.case, wind_speeds=[])
            print(f"export: {time.process_time() - began:.0f} s")
        openfast = openfast_hour(given.study, given.case, given.openfast, folder / "openfast")
        with Runner(path) as runner:
            outputs = [
                n for n in runner.metadata["openfast_channels"] if n in runner.names("output")
            ]
            start, total = hour_in_c(runner, outputs, folder)
            began = time.process_time()
            runner.run(STEPS, STEP, {}, outputs)
            through_fmpy = time.process_time() - began
            print(f"{given.case}: {runner.notes['states']} states, {len(outputs)} outputs")
    print(f"OpenFAST: {openfast:.0f} s for an hour")
    for label, seconds in (
        ("FMU", total),
        ("FMU after its start", total - start),
        ("FMU through FMPy", through_fmpy),
    ):
        print(f"{label}: {seconds:.2f} s, {openfast / seconds:,.0f} times faster than OpenFAST")


if __name__ == "__main__":
    main()
