"""Processor times and source lines of this checkout beside version 0.3.0 (`make bench`).

    python benchmarks/bench_versions.py [--repeat 3] [--against COMMIT] [--only TEXT]

Both versions run the same input files in the same environment, on one thread. Each job runs in one
version directly after the other, in alternating order; the ratio is the median over these pairs.
Each version uses its own default settings. Times of commands include the start of the program,
times of Python jobs do not. The script needs a Git clone and a Unix system.
"""

from __future__ import annotations

import argparse
import compileall
import os
import shutil
import subprocess
import sys
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

ROOT = Path(__file__).resolve().parents[1]
VERSION_030 = "fd6c98b"
PACKAGES = ("fowtio", "model")
ONE_THREAD = dict.fromkeys(("OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS"), "1")
JOBS = {
    "check": "-m fowtio check oc4_parked.fowt",
    "run, parked": "-m fowtio run oc4_parked.fowt --no-figures",
    "run, parked, with figures": "-m fowtio run oc4_parked.fowt",
    "run, operating": "-m fowtio run oc4_operating.fowt --no-figures",
    "loads, 16 design load cases": (
        "-m fowtio loads oc4_operating.fowt --cases load_cases.csv --no-figures"
    ),
    "loads, 200 parked load cases": "-m fowtio loads oc4_parked.fowt --cases seas.csv --no-figures",
    "optimise, 20 designs, 3 generations": (
        "-m fowtio optimise small.opt --stage pitch3 --jobs 1 --no-figures"
    ),
    "Python: solve 200 load cases": "python_jobs.py solve",
    "Python: 10 line lengths, edited files": "python_jobs.py sweep_files",
    "Python: the same in memory (before: files)": "python_jobs.py sweep_memory",
}


def extract(commit: str, folder: Path) -> Path:
    """Write the files of a commit into a new folder."""
    archive = folder.with_suffix(".zip")
    if subprocess.run(["git", "archive", "-0", "-o", archive, commit], cwd=ROOT).returncode:
        raise SystemExit(f"commit {commit} was not found; use a clone with the full history")
    shutil.unpack_archive(archive, folder)
    return folder


def write_inputs(folder: Path) -> None:
    """Write the OC4 example, a table of 200 sea states and a small optimisation."""
    examples = ROOT / "validation"
    shutil.copytree(examples / "oc4_deepcwind", folder, dirs_exist_ok=True)
    shutil.copy(ROOT / "benchmarks" / "python_jobs.py", folder)
    rows = [f"sea{k},0,{0.5 + 0.4 * (k % 20):.1f},{8 + k // 20},43.83\n" for k in range(200)]
    (folder / "seas.csv").write_text("".join(["Name,WindSpeed,Hs,Tp,Hours\n", *rows]))
    lines = (examples / "sites" / "rao_peaks.opt").read_text().splitlines()
    stage = "pitch3 hull ga pitch_peak:parked reference - 20 3 0.8 2 1"
    lines = [stage if line.startswith("pitch3 ") else line for line in lines]
    (folder / "small.opt").write_text("\n".join(lines))


def processor_time(tree: Path, job: str) -> float:
    """Run a job with the source code in `tree` and return its time [s]."""
    with TemporaryDirectory() as folder:
        write_inputs(Path(folder))
        environment = os.environ | ONE_THREAD | {"PYTHONPATH": str(tree)}
        start = os.times()
        done = subprocess.run(
            [sys.executable, *job.split()],
            cwd=folder,
            env=environment,
            capture_output=True,
            text=True,
        )
        end = os.times()
    if done.returncode:
        raise SystemExit(f"'{job}' failed with the code in {tree}:\n{done.stderr}")
    if job.startswith("python_jobs.py"):
        return float(done.stdout)
    return end.children_user + end.children_system - start.children_user - start.children_system


def source_lines(tree: Path) -> int:
    """Count all lines of the Python files in the packages."""
    paths = [path for name in PACKAGES for path in (tree / name).rglob("*.py")]
    return sum(path.read_bytes().count(b"\n") for path in paths)


def compare(before: Path, job: str, repeat: int) -> str:
    """Return the median times of both versions, and the median and range of their ratio."""
    times: dict[Path, list[float]] = {before: [], ROOT: []}
    for k in range(repeat):
        for tree in (ROOT, before) if k % 2 else (before, ROOT):
            times[tree].append(processor_time(tree, job))
    ratios = [new / old for old, new in zip(*times.values(), strict=True)]
    spread = f"  ({min(ratios):.2f} to {max(ratios):.2f})" if repeat > 1 else ""
    return f"{median(times[before]):9.2f}{median(times[ROOT]):9.2f}{median(ratios):7.2f}{spread}"


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--repeat", type=int, default=3, help="pairs of runs of each job")
    parser.add_argument("--against", default=VERSION_030, help="commit to compare with")
    parser.add_argument("--only", default="", help="part of the names of the jobs to run")
    options = parser.parse_args()
    with TemporaryDirectory() as folder:
        before = extract(options.against, Path(folder) / "before")
        for tree in (before, ROOT):  # no job is charged for compiling modules or Numba kernels
            for name in PACKAGES:
                compileall.compile_dir(tree / name, quiet=1)
            processor_time(tree, "-m fowtio run oc4_operating.fowt")
        label = "0.3.0" if options.against == VERSION_030 else options.against[:8]
        print(f"{'Processor time [s]':44}{label:>9}{'now':>9}{'ratio':>7}")
        for name, job in JOBS.items():
            if options.only in name:
                print(f"{name:44}{compare(before, job, options.repeat)}", flush=True)
        old, new = source_lines(before), source_lines(ROOT)
        print(f"\n{'Source lines':44}{old:9,}{new:9,}{new / old:7.2f}")


if __name__ == "__main__":
    main()
