"""The validation's speed and memory on this machine: six records of 8000 s read, processed and
reported; and the whole bundled study.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import numpy as np
import pandas as pd

from fowtio import read_timeseries
from fowtio.resources import case_folder

SIX_RECORDS, WHOLE = "oc4_rigid_tower.fowt", "oc4.fowt"


def measure(study: Path, *options: str, job: str = "validate") -> tuple[float, float, float]:
    """Return wall time [s], processor time [s] and peak memory [GB] of one validation with its
    report.
    """
    with tempfile.TemporaryDirectory() as folder:
        start = time.perf_counter()
        command = [
            sys.executable,
            "-m",
            "fowtio",
            job,
            str(study),
            "-o",
            str(Path(folder) / "out"),
            "--quiet",
            *options,
        ]
        process = subprocess.Popen(command, stdout=subprocess.DEVNULL)
        _, status, usage = os.wait4(process.pid, 0)
        wall = time.perf_counter() - start
        if os.waitstatus_to_exitcode(status):
            raise SystemExit(f"{study.name}: exit status {os.waitstatus_to_exitcode(status)}")
    return wall, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1e6


def reading_time(separator: str, decimal: str) -> float:
    """Return the processor time [s] to read a table of 100,000 rows and 10 channels."""
    frame = pd.DataFrame(np.random.default_rng(0).normal(size=(100_000, 10)).round(5))
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "test.csv"
        frame.add_prefix("x").to_csv(path, sep=separator, decimal=decimal, index_label="Time (s)")
        start = time.process_time()
        read_timeseries(path)
    return time.process_time() - start


def main() -> None:
    """Print the timings."""
    print(f"{'':52}{'wall':>9}{'processor':>11}{'memory':>10}   wanted")
    for name, study, options, wanted in (
        ("6 records of 8000 s, quadratic drag, report", SIX_RECORDS, (), "20 s, 1 GB"),
        ("the same without quadratic drag", SIX_RECORDS, ("--no-quadratic",), ""),
        ("whole bundled study (16 records), report", WHOLE, (), ""),
    ):
        wall, processor, memory = measure(case_folder("oc4_deepcwind") / study, *options)
        print(f"{name:52}{wall:7.1f} s{processor:9.1f} s{memory:7.2f} GB   {wanted}")
    study, name = case_folder("oc4_deepcwind") / SIX_RECORDS, "calibration on 6 records, report"
    wall, processor, memory = measure(study, "--fit=CdFactor", "--fit=AxCd", job="calibrate")
    print(f"{name:52}{wall:7.1f} s{processor:9.1f} s{memory:7.2f} GB")
    for name, signs in (("points", ",."), ("commas", ";,")):
        print(f"{'reading a million values with decimal ' + name:61}{reading_time(*signs):9.1f} s")


if __name__ == "__main__":
    main()
