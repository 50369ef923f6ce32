"""Dynamic tension of the upwind line of `oc4_moordyn.fowt` beside MoorPy's, for the same motion.

    python benchmarks/line_tension.py

MoorPy (1.3 or later, the extra `test`) linearises the drag of a line in still water, with as many
equal segments as are asked for. Printed are the standard deviation at the fairlead and the time.
"""

from __future__ import annotations

import time

import moorpy
import numpy as np

import fowtio
from fowtio.analysis.analyse import channel_loads, solve_states
from fowtio.resources import case_folder
from model.conventions import point_motion
from model.environment.sea import wave_spectrum
from model.mooring.dynamic import growth_factor
from model.mooring.system import MooringSystem

LINE = 1
OMEGA = np.linspace(0.2, 2.2, 101)
SEABED = 3e6  # Pa/m, MoorDyn's default


def moorpy_line(system: MooringSystem) -> moorpy.System:
    """Return a line at its mean position in MoorPy."""
    dynamics = system.dynamics
    assert dynamics is not None
    out = moorpy.System(depth=system.depth, rho=system.density, g=system.gravity)
    out.lineTypes["line"] = {
        "name": "line",
        "d_vol": system.diameter[LINE],
        "m": system.mass_per_length[LINE],
        "w": system.weight_per_length[LINE],
        "EA": system.axial_stiffness[LINE],
        "Cd": dynamics.drag[LINE],
        "Ca": dynamics.added_mass[LINE],
        "CdAx": np.pi * dynamics.axial_drag[LINE],  # MoorPy takes the diameter, MoorDyn the girth
        "CaAx": dynamics.axial_added_mass[LINE],
    }
    for end in (system.end_a, system.end_b):
        out.addPoint(1, np.array(system.position[end[LINE]]))
    out.addLine(float(system.length[LINE]), "line", pointA=1, pointB=2)
    out.initialize()
    return out


def main() -> None:
    """Print the tensions."""
    model = fowtio.build(fowtio.load(case_folder("oc4_deepcwind") / "oc4_moordyn.fowt"))
    (loads,) = channel_loads(solve_states(model))
    response, system = loads.response, model.deck.mooring
    name = f"T[{LINE + 1}]"
    std = loads.statistics.std[loads.channels.index(name)] / 1e3
    linear = std / np.sqrt(growth_factor(response.lines.growth[0, LINE]))
    print(f"fowtio                 {linear:6.1f} kN linear, {std:.1f} kN with the growth of drag")
    fairlead = system.position[system.end_b[LINE]]
    moved = response.to_wave[0, :, :6] @ point_motion(fairlead[None])[0].T
    parts = [[np.interp(OMEGA, model.omega, x) for x in (m.real, m.imag)] for m in moved.T]
    motion = np.array([1, 1j]) @ np.array(parts).transpose(2, 1, 0)
    waves = wave_spectrum(loads.state.sea, OMEGA)
    for segments in (20, 40, 80):
        (line,) = moorpy_line(system).lineList
        line.nNodes = segments + 1
        stiffness = SEABED * system.diameter[LINE] * system.length[LINE] / segments
        start = time.process_time()
        found = line.dynamicSolve(
            OMEGA, waves, np.zeros((len(OMEGA), 3)), motion, system.depth, kbot=stiffness
        )[2]
        seconds = time.process_time() - start
        print(f"MoorPy, {segments:3d} segments  {found[-1] / 1e3:6.1f} kN in {seconds:.1f} s")


if __name__ == "__main__":
    main()
