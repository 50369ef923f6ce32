"""Time 1,000 parked sea states with slow drift and dynamic mooring.

    python benchmarks/bench_parked.py [DRIFTFILE]

Without a file with second-order forces, mean drift of a size like that of the hull is written to
one.
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from time import process_time

import numpy as np

import fowtio
from fowtio.analysis.build import build as build_model
from fowtio.formats.hydro.wamit_qtf import write_wamit_drift
from fowtio.lifetime.load_table import load_table

STUDY = Path(__file__).parent.parent / "validation/oc4_deepcwind/oc4.fowt"


def write_drift(folder: str) -> Path:
    """Write the mean drift of a wall of 30 m that long waves pass; return the file."""
    omega = np.linspace(0.1, 3.0, 59)
    force = np.stack([15 * omega**4 / (0.8**4 + omega**4), 0 * omega], axis=-1)
    return write_wamit_drift(Path(folder) / "oc4.8", omega, np.zeros(1), force[None])


def parked_cases(study: fowtio.Study, heights: int = 25, periods: int = 40) -> list:
    """Return sea states of one heading without wind."""
    typical = study.states[2]
    return [
        replace(
            typical,
            name=f"{height:.2f}-{period:.2f}",
            sea=replace(
                typical.sea,
                significant_height=float(height),
                peak_period=float(period),
                heading=0.0,
            ),
        )
        for height in np.linspace(0.5, 12, heights)
        for period in np.linspace(6, 18, periods)
    ]


if __name__ == "__main__":
    with TemporaryDirectory() as folder:
        drift = Path(sys.argv[1]) if len(sys.argv) > 1 else write_drift(folder)
        study = fowtio.load(STUDY)
        options = replace(study.options, line_dynamics="dynamic")
        study = replace(study, drift_file=drift, options=options)
        cases = parked_cases(study)
        load_table(build_model(study), cases[:1], study.settings)  # imports
        start = process_time()
        load_table(build_model(study), cases, study.settings)
        print(f"{len(cases)} parked sea states: {process_time() - start:.1f} s")
