# ruff: noqa: I001
"""The main job's speed on this machine: one evaluation, the whole run without figures, the help
text.
"""

from __future__ import annotations

import subprocess
import sys
import tempfile
import time
from dataclasses import replace
from pathlib import Path

import fowtio.cli
import numpy as np

from fowtio.results.timing import time_case
from fowtio.study.case import load
from fowtio.analysis.analyse import as_tables_do
from fowtio.resources import case_folder
from fowtio.analysis.assembly import build
from model.environment.sea import SeaState, wave_spectrum
from model.dynamics.excitation import Excitation
from model.loads.lifetime import channel_moments
from model.system.response import prepare, solve

STUDY = case_folder("oc4_deepcwind") / "oc4.fowt"


def _wall(*arguments: str) -> float:
    start = time.perf_counter()
    subprocess.run(
        [sys.executable, "-m", "fowtio", *arguments], check=True, stdout=subprocess.DEVNULL
    )
    return time.perf_counter() - start


def _many_states(drag: str, count: int = 1000) -> float:
    """Return the seconds for the channels' moments in random sea states, parked (best of 3).

    With the frequencies and the tolerance of drag of a table of load cases.
    """
    model = build(as_tables_do(load(STUDY)))
    point, rng = model.points[0], np.random.default_rng(1)
    heights, periods = rng.uniform(0.5, 9.0, count), rng.uniform(5.0, 16.0, count)
    seas = [
        SeaState(kind="jonswap", significant_height=h, peak_period=t, gamma=2.0)
        for h, t in zip(heights, periods, strict=True)
    ]
    calm = np.zeros((count, len(model.omega)))
    spectra = Excitation(
        omega=model.omega,
        heading=np.zeros(1),
        wave_spectrum=np.stack([wave_spectrum(sea, model.omega) for sea in seas])[:, None],
        wind_spectrum=calm,
        lateral_spectrum=calm,
        gradient_spectrum=calm,
    )
    grid = prepare(point.system, model.omega, spectra.heading)
    best = np.inf
    for _ in range(3):
        start = time.perf_counter()
        response = solve(
            point.system,
            point.mean,
            spectra,
            grid=grid,
            drag=drag,
            tolerance=model.case.options.drag_tolerance,
            workers=2,
        )
        channel_moments(point.outputs, response)
        best = min(best, time.perf_counter() - start)
    return best


def _operating_case(study: Path) -> float:
    """Return the processor time [s] of the study's first load case in wind, set-up included."""
    start = time.process_time()
    case = load(study)
    state = next(state for state in case.states if state.wind_speed > 0)
    fowtio.channel_loads(fowtio.solve(build(replace(case, states=(state,)))))
    return time.process_time() - start


def main() -> None:
    """Print the timings."""
    print(f"{'':44}{'measured':>12}{'wanted':>12}")
    for name, seconds in time_case(STUDY).items():
        wanted = "10 ms" if name == "one evaluation in all" else ""
        print(f"{name:44}{seconds * 1e3:9.2f} ms{wanted:>12}")
    for drag, wanted in (("relative", "1 s"), ("third_order", "2 s")):
        name = f"1,000 sea states, {drag.replace('_', ' ')} drag"
        print(f"{name:44}{_many_states(drag):9.2f} s {wanted:>12}")
    seconds = _operating_case(STUDY.parents[1] / "iea15_semi" / "semi.fowt")
    print(f"{'IEA 15 MW in closed loop, with set-up':44}{seconds:9.2f} s")
    with tempfile.TemporaryDirectory() as folder:
        runs = [
            _wall("run", str(STUDY), "-o", str(Path(folder) / str(k)), "--no-figures", "--quiet")
            for k in range(3)
        ]
        full = _wall("run", str(STUDY), "-o", str(Path(folder) / "full"), "--quiet")
    print(f"{'fowtio run without figures (warm)':44}{min(runs):9.2f} s {'3 s':>12}")
    print(f"{'fowtio run with figures and report':44}{full:9.2f} s ")
    print(f"{'fowtio --help':44}{min(_wall('--help') for _ in range(3)):9.2f} s {'0.5 s':>12}")


if __name__ == "__main__":
    main()
