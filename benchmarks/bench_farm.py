"""Time and memory of farms of 1, 2, 10 and 25 floaters, and of a single turbine.

    python benchmarks/bench_farm.py [COUNT ...]

Parked OC4 floaters with dynamic mooring lines and third-order drag stand on a square grid in a
storm. Neighbours share a chain, and the outer floaters have anchor lines, so that each has four.
The time is that of `analyse_farm`: equilibrium, modes, response, statistics and checks. The single
turbine has four anchor lines and is solved by `analyse`. Each size runs in a process of its own.
"""

from __future__ import annotations

import resource
import sys
from concurrent.futures import ProcessPoolExecutor
from dataclasses import replace
from multiprocessing import get_context
from pathlib import Path
from time import process_time

import numpy as np

import fowtio
from fowtio.forces import MooringSystem
from model.mooring.network import usual_dynamics

DECK = Path(__file__).parent.parent / "validation/oc4_deepcwind/input/moordyn.fst"
SEA = fowtio.SeaState(significant_height=9.0, peak_period=13.0, heading=np.radians(30))
STORM = fowtio.LoadCase(name="storm", wind_speed=0.0, turbulence=None, sea=SEA)
SPACING, FAIRLEAD, ANCHOR = 800.0, 40.868, 837.6  # m
SHARED, ANCHORED = 739.0, 835.35  # m, unstretched
REPEATS = 5  # of the timings of up to two floaters


def grid_farm(model: fowtio.Model, count: int) -> fowtio.Farm:
    """Return floaters in rows of five with the chains of the model."""
    cells = [(k % 5, k // 5) for k in range(count)]
    points, lengths = [], []  # two points (kind, position, floater) for each line
    for k, cell in enumerate(cells):
        for way in np.array([(1, 0), (0, 1), (-1, 0), (0, -1)]):
            fairlead = ("vessel", (*(FAIRLEAD * way), -14.0), k)
            if (other := tuple(cell + way)) not in cells:
                anchor = (*(SPACING * np.array(cell) + ANCHOR * way), -model.depth)
                points, lengths = [*points, ("fixed", anchor, 0), fairlead], [*lengths, ANCHORED]
            elif way.sum() > 0:
                far = ("vessel", (*(-FAIRLEAD * way), -14.0), cells.index(other))
                points, lengths = [*points, far, fairlead], [*lengths, SHARED]
    kinds, positions, carriers = zip(*points, strict=True)
    names = ("mass_per_length", "diameter", "axial_stiffness", "seabed_friction")
    chain = {name: np.full(len(lengths), getattr(model.mooring, name)[0]) for name in names}
    mooring = MooringSystem(
        point_names=tuple(str(k + 1) for k in range(len(points))),
        point_kind=kinds,
        position=np.array(positions),
        point_floater=np.array(carriers),
        floater_origin=np.zeros((count, 3)),
        line_names=tuple(str(k + 1) for k in range(len(lengths))),
        end_a=np.arange(0, len(points), 2),
        end_b=np.arange(1, len(points), 2),
        length=np.array(lengths),
        dynamics=replace(
            usual_dynamics(chain["mass_per_length"], chain["diameter"]), in_waves=False
        ),
        **chain,
        **{name: getattr(model, name) for name in ("depth", "density", "gravity")},
    )
    hull = replace(model, mooring=None)
    floaters = [
        fowtio.Floater(name=f"T{k + 1}", model=hull, position=(SPACING * x, SPACING * y))
        for k, (x, y) in enumerate(cells)
    ]
    return fowtio.Farm(floaters=tuple(floaters), mooring=mooring)


def measure(count: int) -> tuple[float, float]:
    """Return processor time [s] and peak memory [MB] of a farm; of a single turbine for 0."""
    model = replace(fowtio.build(DECK), source=None)
    fowtio.analyse_farm(grid_farm(model, 1), [STORM])  # imports and compiles
    times = []
    for _ in range(REPEATS if count < 3 else 1):
        farm = grid_farm(model, count or 1)
        start = process_time()
        if count:
            fowtio.analyse_farm(farm, [STORM])
        else:
            fowtio.analyse(replace(model, mooring=farm.mooring), [STORM])
        times.append(process_time() - start)
    return float(np.median(times)), resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024


if __name__ == "__main__":
    counts = [0, 1, *(map(int, sys.argv[1:]) if sys.argv[1:] else (2, 10, 25))]
    with ProcessPoolExecutor(1, get_context("spawn"), max_tasks_per_child=1) as pool:
        found = list(pool.map(measure, counts))
    print("floaters  time [s]  over single  over one  peak memory [MB]")
    for size, (seconds, memory) in zip(counts, found, strict=True):
        ratios = f"{seconds / found[0][0]:11.1f}  {seconds / found[1][0]:8.1f}"
        print(f"{size or 'single':>8}  {seconds:8.2f}  {ratios}  {memory:16.0f}")
