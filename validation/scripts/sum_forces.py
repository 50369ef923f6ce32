"""Response to forces at sum frequencies beside OpenFAST's, in the same waves.

    python validation/scripts/sum_forces.py STUDY WITHOUT.outb WITH.outb

STUDY has sum-frequency transfer functions (SumQTF of its deck). The records are those of its deck
without and with them. Printed are standard deviation and correlation of what the forces add.
"""

from __future__ import annotations

import sys

import numpy as np

import fowtio
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.study.building.operating_points import assemble_study
from model.conventions import PLATFORM_DOFS
from model.dynamics.excitation import input_spectra
from model.system.response import solve

CHANNELS = {"PtfmSurge": "surge", "PtfmPitch": "pitch", "TTDspFA": "tower_fa1"}
SETTLED = 200.0  # s


def added_motion(model: OperatingPoints, waves: np.ndarray, step: float) -> dict[str, np.ndarray]:
    """Return the motions (n,) by name that the forces add in waves (n,)."""
    count, point = len(waves), model.points[0]
    omega = 2 * np.pi * np.fft.rfftfreq(count, step)
    lines = 2 * np.fft.rfft(waves) / count
    grid = model.model.sum_forces.grid
    inside = np.flatnonzero((omega >= grid[0]) & (omega <= min(grid[-1], omega[-1] / 2)))
    nearest = np.rint((omega[inside] - grid[0]) / model.model.sum_forces.step).astype(int)
    transfer = model.model.sum_forces.on_grid(0.0)[np.ix_(nearest, nearest)]
    products = np.multiply.outer(lines[inside], lines[inside])
    force = np.zeros((len(omega), 6), dtype=complex)
    np.add.at(force, np.add.outer(inside, inside), products[..., None] * transfer)
    response = solve(
        point.system, point.mean, input_spectra(omega[1:-1], model.cases[0].seas), drag="relative"
    )
    load = np.zeros((len(omega) - 2, len(response.dofs)), dtype=complex)
    for k, dof in enumerate(PLATFORM_DOFS):
        if dof in response.dofs:
            load[:, response.dofs.index(dof)] = force[1:-1, k]
    motion = np.linalg.solve(response.stiffness_at(np.arange(len(load))), load[..., None])[..., 0]
    padded = np.pad(motion, [(1, 1), (0, 0)]) * count / 2
    return dict(zip(response.dofs, np.fft.irfft(padded, count, axis=0).T, strict=True))


def main() -> None:
    """Print the comparison."""
    model = assemble_study(fowtio.load(sys.argv[1]))
    without, with_forces = (fowtio.read_timeseries(path) for path in sys.argv[2:4])
    time = without.time[:-1]
    found = added_motion(model, without.channel("Wave1Elev")[:-1], time[1] - time[0])
    settled = time > SETTLED
    for channel, dof in CHANNELS.items():
        added = (with_forces.channel(channel) - without.channel(channel))[:-1][settled]
        own = found[dof][settled] * (180 / np.pi if dof == "pitch" else 1.0)
        error, same = 100 * (own.std() / added.std() - 1), np.corrcoef(own, added)[0, 1]
        print(f"{channel:10s} σ {error:+.1f} %, correlation {same:.3f}")


if __name__ == "__main__":
    main()
