"""Processor times of this checkout beside version 0.3.0, RAFT and OpenFAST (`make bench`).

    python benchmarks/bench_versions.py [--repeat 3] [--against COMMIT] [--only TEXT ...]

Both versions run the same input files in the same environment, on one thread. Each job runs in one
version directly after the other, in alternating order; the speed-up is the median over these pairs.
Each version uses its own default settings. Times of commands include the start of the program,
times of Python jobs do not. Every job starts with an empty cache of values unless its name says
otherwise. A bound compares one part of a job in this version with the whole job in the other.
The script needs a Git clone and a Unix system, and installs RAFT into build/peers.
"""

from __future__ import annotations

import argparse
import compileall
import os
import re
import shutil
import subprocess
import sys
import time
from dataclasses import replace
from functools import partial
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from speed_page import printed_block

ROOT = Path(__file__).resolve().parents[1]
VERSION_030 = "fd6c98b"
PACKAGES = ("fowtio", "model")
ONE_THREAD = dict.fromkeys(("OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS"), "1")
OPERATING = "-m fowtio run oc4_operating.fowt --no-figures"
LARGE_STUDY = """------- FOWTIO STUDY FILE -------
IEA 15 MW turbine on a semisubmersible, with flexible blades, ROSCO and dynamic mooring lines
------- MODEL -------
"validation/scorecard/semi_15mw/main.fst"  Deck
------- STATES -------
1  NStates
Name  WindSpeed  Turbulence  Hs   Tp
(-)   (m/s)      (-)         (m)  (s)
op18  18         B           4.5  11.5
END of study file
"""
OPENFAST_SECONDS = 20.0  # simulated; the time for one hour is extrapolated from them
# A job that prints several times has a name for each, separated by "|".
JOBS = {
    "15 MW: new wind speed|15 MW: similar sea, rotor reused|15 MW: new line length": (
        "python_jobs.py operating"
    ),
    "run, operating": OPERATING,
    "run, operating, repeated (cache filled)": OPERATING,
    "run, operating, first after installation": OPERATING,
    "check": "-m fowtio check oc4_parked.fowt",
    "run, parked": "-m fowtio run oc4_parked.fowt --no-figures",
    "run, parked, with figures": "-m fowtio run oc4_parked.fowt",
    "loads, 16 design load cases": (
        "-m fowtio loads oc4_operating.fowt --cases load_cases.csv --no-figures"
    ),
    "loads, 200 parked load cases": "-m fowtio loads oc4_parked.fowt --cases seas.csv --no-figures",
    "optimise, 20 designs, 3 generations": (
        "-m fowtio optimise small.opt --stage pitch3 --jobs 1 --no-figures"
    ),
    "Python: parked in calm air, 200 seas": "python_jobs.py calm",
    "Python: parked in a storm, 200 seas": "python_jobs.py solve",
    "Python: 10 line lengths, edited files": "python_jobs.py sweep_files",
    "Python: the same in memory (before: files)": "python_jobs.py sweep_memory",
    "bound: run, only importing the libraries": OPERATING,
    "bound: 15 MW, only the compiled time loop": "python_jobs.py time_loop",
}
LIBRARIES = "import h5netcdf, numba, scipy.interpolate, typer, xarray, xlsxwriter"


def extract(commit: str, folder: Path) -> Path:
    """Write the files of a commit into a new folder."""
    archive = folder.with_suffix(".zip")
    if subprocess.run(["git", "archive", "-0", "-o", archive, commit], cwd=ROOT).returncode:
        raise SystemExit(f"commit {commit} was not found; use a clone with the full history")
    shutil.unpack_archive(archive, folder)
    return folder


def write_inputs(folder: Path) -> None:
    """Write the OC4 example, the 15 MW deck, a table of 200 sea states and a small optimisation."""
    examples = ROOT / "validation"
    shutil.copytree(examples / "oc4_deepcwind", folder, dirs_exist_ok=True)
    inputs = (f"{name}/input" for name in ("iea15mw", "iea15_semi", "oc4_deepcwind"))
    for name in ("scorecard/semi_15mw", "scorecard/turbines", *inputs):
        shutil.copytree(examples / name, folder / "validation" / name)
    (folder / "large.fowt").write_text(LARGE_STUDY)
    shutil.copy(ROOT / "benchmarks" / "python_jobs.py", folder)
    rows = [f"sea{k},0,{0.5 + 0.4 * (k % 20):.1f},{8 + k // 20},43.83\n" for k in range(200)]
    (folder / "seas.csv").write_text("".join(["Name,WindSpeed,Hs,Tp,Hours\n", *rows]))
    lines = (examples / "sites" / "rao_peaks.opt").read_text().splitlines()
    stage = "pitch3 hull ga pitch_peak:parked reference - 20 3 0.8 2 1"
    lines = [stage if line.startswith("pitch3 ") else line for line in lines]
    (folder / "small.opt").write_text("\n".join(lines))


def processor_times(tree: Path, job: str, name: str = "") -> list[float]:
    """Run a job with the source code in `tree` and return its times [s]."""
    with TemporaryDirectory() as folder:
        write_inputs(Path(folder))
        environment = os.environ | ONE_THREAD | {"PYTHONPATH": str(tree)}
        environment |= {"FOWTIO_CACHE": f"{folder}/cache", "FOWTIO_REUSE": "1"}
        if "first after installation" in name:
            environment["NUMBA_CACHE_DIR"] = f"{folder}/numba"
        libraries = "libraries" in name and tree == ROOT
        for _ in range(2 if "repeated" in name and tree == ROOT else 1):
            start = os.times()
            done = subprocess.run(
                [sys.executable, *(("-c", LIBRARIES) if libraries else job.split())],
                cwd=folder,
                env=environment,
                capture_output=True,
                text=True,
            )
            end = os.times()
    if done.returncode:
        raise SystemExit(f"'{job}' failed with the code in {tree}:\n{done.stderr}")
    if job.startswith("python_jobs.py"):
        return [float(word) for word in done.stdout.split()]
    return [end.children_user + end.children_system - start.children_user - start.children_system]


def source_lines(tree: Path) -> int:
    """Count all lines of the Python files in the packages."""
    paths = [path for name in PACKAGES for path in (tree / name).rglob("*.py")]
    return sum(path.read_bytes().count(b"\n") for path in paths)


def compare(before: Path, names: str, repeat: int) -> None:
    """Print the median times of both versions, and the median and range of the speed-up."""
    runs: dict[Path, list[list[float]]] = {before: [], ROOT: []}
    for k in range(repeat):
        for tree in (ROOT, before) if k % 2 else (before, ROOT):
            runs[tree].append(processor_times(tree, JOBS[names], names))
    for k, name in enumerate(names.split("|")):
        old, new = ([times[k] for times in each] for each in runs.values())
        ratios = [a / b for a, b in zip(old, new, strict=True)]
        spread = f"  ({min(ratios):.2f} to {max(ratios):.2f})" if repeat > 1 else ""
        print(f"{name:44}{median(old):9.2f}{median(new):9.2f}{median(ratios):10.2f}{spread}")


def beside_version(commit: str, jobs: list[str], repeat: int) -> None:
    """Print the table of some `JOBS`, and the source lines."""
    with TemporaryDirectory() as folder:
        before = extract(commit, Path(folder) / "before")
        for tree in (before, ROOT):  # no job is charged for compiling modules or Numba kernels
            for name in PACKAGES:
                compileall.compile_dir(tree / name, quiet=1)
        processor_times(ROOT, OPERATING)
        if commit != VERSION_030:  # which has no Numba kernels
            processor_times(before, OPERATING)
        label = "0.3.0" if commit == VERSION_030 else commit[:8]
        print(f"{'Processor time [s]':44}{label:>9}{'now':>9}{'speed-up':>10}")
        for names in jobs:
            compare(before, names, repeat)
        print(f"\n{'Source lines':44}{source_lines(before):9,}{source_lines(ROOT):9,}")


def beside_raft(environments: Path, repeat: int) -> tuple[float, float]:
    """Return the times of RAFT and fowtio for the parked OC4 at 80 frequencies, with set-up."""
    from peers.compare import CASE, own_run, run_peer

    import fowtio

    study = fowtio.load(CASE / "oc4_rigid_tower.fowt")
    study = replace(study, settings=replace(study.settings, frequency_count=80))
    arguments = ["--coefficients", str(CASE / "input/hydro/oc4"), "--repeat", str(repeat)]
    own_run(study, 1)  # imports the modules
    raft, own = run_peer("openraft", environments, arguments), own_run(study, repeat)
    return raft["setup_s"] + raft["case_s"], own["setup_s"] + own["case_s"]


def beside_openfast() -> tuple[float, float]:
    """Return the times of the 15 MW case: one hour in OpenFAST, and fowtio without any reuse.

    OpenFAST's time excludes its initialisation, the transient and TurbSim.
    """
    import fowtio
    from fowtio.cache import without_reuse
    from fowtio.validation.openfast.runs import Plan, find_program, run_all, write_runs

    program = find_program(None)
    with TemporaryDirectory() as name, without_reuse():
        write_inputs(folder := Path(name))
        study = fowtio.load(folder / "large.fowt")
        plan = Plan(duration=OPENFAST_SECONDS, transient=0.0)
        run_all(write_runs(study, folder / "runs", plan)[1], folder / "runs", program, jobs=1)
        log = next(folder.glob("runs/*/openfast.log")).read_text()
        value, unit = re.findall(r"Simulation CPU Time: +(\S+) +(\w+)", log)[0]
        fowtio.run_study(study)  # imports the modules
        start = time.process_time()
        fowtio.run_study(folder / "large.fowt")
        own = time.process_time() - start
    return float(value) * {"seconds": 1, "minutes": 60}[unit] * 3600 / OPENFAST_SECONDS, own


def main() -> None:
    """Read the options and print the tables."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--repeat", type=int, default=3, help="pairs of runs of each job")
    parser.add_argument("--against", default=VERSION_030, help="commit to compare with")
    parser.add_argument("--only", nargs="+", default=[""], help="parts of the names of the jobs")
    parser.add_argument("--environments", type=Path, default=ROOT / "build" / "peers")
    parser.add_argument("--accept", action="store_true", help="write the tables into the manual")
    options = parser.parse_args()
    os.environ.update(ONE_THREAD)
    with printed_block("versions", accept=options.accept):
        print_tables(options)


def print_tables(options: argparse.Namespace) -> None:
    """Print the comparisons that the options select."""
    if jobs := [names for names in JOBS if any(part in names for part in options.only)]:
        beside_version(options.against, jobs, options.repeat)
    print(f"\n{'Processor time [s]':44}{'other':>9}{'fowtio':>9}{'speed-up':>10}")
    raft = partial(beside_raft, options.environments, options.repeat)
    for name, measure in {
        "RAFT: OC4 parked, 80 frequencies": raft,
        "OpenFAST: 15 MW case, one hour": beside_openfast,
    }.items():
        if any(part in name for part in options.only):
            other, own = measure()
            print(f"{name:44}{other:9.2f}{own:9.2f}{other / own:10.0f}")


if __name__ == "__main__":
    main()
