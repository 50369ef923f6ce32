"""Processor time of `linearise`, including OpenFAST, of Campbell diagrams and state spaces."""

import os
import subprocess
import sys
from tempfile import TemporaryDirectory

from fowtio.resources import case_folder

JOBS = (
    "mbc linearisation/turbine",
    "modes input/operating.fst --wind-speeds 0,4:24:2",
    "statespace oc4_operating.fowt --case op18 --loop open",
    "linearise input/operating.fst --wind-speeds 0,18",
)

if __name__ == "__main__":
    for job in JOBS:
        with TemporaryDirectory() as out:
            before = sum(os.times()[2:4])
            arguments = [sys.executable, "-m", "fowtio", *job.split(), "--json", "-o", out]
            oc4 = case_folder("oc4_deepcwind")
            subprocess.run(arguments, cwd=oc4, stdout=subprocess.DEVNULL, check=True)
            print(f"{job:55}{sum(os.times()[2:4]) - before:7.1f} s")
