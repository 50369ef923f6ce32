"""Print the sampling error of the closed-loop simulation, or the error of its reference seas.

    python validation/scripts/rotor_sampling.py [--seas] [FLOATER ...]

Default settings are compared with another seed and with four times the realisations, below, near
and above rated wind speed. With --seas they are compared with a simulation in the sea of each load
case. Each line gives the largest differences in per cent of standard deviation, DEL and maximum,
and the root mean square of the differences over their standard errors. A maximum is compared
relative to the larger of its own magnitude and that of the minimum. Rotor channels that stay at a
limit most of the time are listed separately.
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path
from unittest.mock import patch

import numpy as np

import fowtio
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.rotor_simulation import RotorSimulator
from fowtio.analysis.turbine.controlled import FEWEST_RECORDS
from fowtio.results.case_result import CaseResult
from fowtio_model.environment.sea import SeaState

FOLDER = Path(__file__).parent.parent
STUDIES = {"oc4": FOLDER / "oc4_deepcwind/oc4_operating.fowt"} | {
    path.parent.name: path for path in sorted(FOLDER.glob("scorecard/*/study.fowt"))
}
WINDS = [(8, 1.5, 8, 30), (11.5, 2, 9, 30), (18, 3.5, 10, 30)]  # m/s, Hs, Tp, heading
SEAS = [(11.5, 0.5, 6, 0), (11.5, 3, 7, 30), (11.5, 5, 12, 0), (11.5, 8, 14, 60), (18, 6, 10, 0)]


def load_case(speed: float, height: float, period: float, heading: float) -> LoadCase:
    """Return a load case with turbulence of class B."""
    sea = SeaState(significant_height=height, peak_period=period, heading=np.radians(heading))
    return LoadCase(name=f"{speed} m/s, Hs {height} m", wind_speed=speed, turbulence="B", sea=sea)


def compare(result: CaseResult, other: CaseResult) -> str:
    """Return one line about the differences of two results."""
    names = [
        n for n, std in zip(other.statistics.names, other.statistics.std, strict=True) if std > 1e-6
    ]
    a, b = result.statistics.select(names), other.statistics.select(names)
    difference = np.abs(
        [a.std - b.std, a.equivalent_range - b.equivalent_range, a.maximum - b.maximum]
    )
    percent = 100 * difference / [b.std, b.equivalent_range, np.abs(b.largest)]
    saturated = np.minimum(b.extreme, b.extreme_below) < 0.4 * b.std
    error = np.hypot(a.standard_error, b.standard_error).T[1:4]
    sampled = error > 1e-3 * b.std
    worst = [f"{row.max():.1f} {names[row.argmax()]:9s}" for row in percent * ~saturated]
    limits = [f"{names[k]} {percent[:, k].round(1)}" for k in np.flatnonzero(saturated)]
    ratio = np.sqrt(np.mean((difference[sampled] / error[sampled]) ** 2))
    return " ".join(
        [*worst, f"{ratio:.1f} SE, {result.solution.rotor_simulation.passes} passes", *limits]
    )


if __name__ == "__main__":
    for floater in [word for word in sys.argv[1:] if word != "--seas"] or STUDIES:
        study = fowtio.load(STUDIES[floater])
        model, settings = fowtio.build(study), replace(study.settings, standard_errors=True)
        cases = [load_case(*row) for row in (SEAS if "--seas" in sys.argv else WINDS)]
        default = fowtio.analyse(model, cases, settings)
        if "--seas" in sys.argv:
            with patch.object(RotorSimulator, "reference_sea", return_value=None):
                others = {"own sea": fowtio.analyse(model, cases, settings)}
        else:
            changes = {"seed": {"seed": 1}, "4 times": {"realisations": 4 * FEWEST_RECORDS}}
            others = {
                label: fowtio.analyse(model, cases, replace(settings, **change))
                for label, change in changes.items()
            }
        for label, results in others.items():
            for ours, theirs in zip(default, results, strict=True):
                print(f"{floater:9s} {ours.case.name:18s} {label:7s}", compare(ours, theirs))
