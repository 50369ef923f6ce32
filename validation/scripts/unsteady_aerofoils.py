"""First harmonics of lift and drag of plunging aerofoils, from OpenFAST's unsteady aero driver.

    python validation/scripts/unsteady_aerofoils.py [PATH/TO/unsteadyaero_driver]

Writes tests/model/turbine/unsteady_aerofoils.csv. The angle of attack oscillates without a pitch
rate. The rows of the lowest reduced frequency stand for the static slopes of AeroDyn's model.
"""

from __future__ import annotations

import itertools
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np

from fowtio.formats.openfast.output import read_output
from fowtio.openfast.runs import find_program

ROOT = Path(__file__).parents[2]
CHORD, SPEED, AMPLITUDE = 3.0, 60.0, 2.0  # m, m/s, deg
AEROFOILS = {  # with the values of UA_Mod
    "oc4_deepcwind/input/Airfoil_NACA64.dat": (2, 3, 4, 5, 6),
    "dtu10mw/input/Airfoil_FFAW3241.dat": (2, 3, 4, 5, 6),
    "oc4_deepcwind/input/Airfoil_DU25.dat": (3,),
    "iea15mw/input/Airfoil_21.dat": (3,),
}
MEANS = (-8, -4, 0, 4, 8, 12)  # deg
REDUCED_FREQUENCIES = (0.002, 0.01, 0.05, 0.1, 0.2, 0.5)
TRANSIENT = 60.0  # semichords: 8 time constants of the slowest lag
MAX_STEP, MIN_STEPS_PER_CYCLE = 0.5, 400  # semichords; half a step is below 0.5 deg of phase


def driver_input(aerofoil: Path, model: int, duration: float, step: float) -> str:
    """Return the driver's input for prescribed inflow. The driver wants the unused inputs too."""
    matrices = ("GFScaling", "MassMatrix", "DampMatrix", "StifMatrix")
    elastic = {"TMax": 1, "DT": 1, "activeDOFs": "F, F, F", "initPos": "0, 0, 0"}
    elastic |= {"initVel": "0, 0, 0"} | {f"{m}{k}": "1, 1, 1" for m in matrices for k in (1, 2, 3)}
    elastic |= {"Twist": 0, "InflowMod": 1, "Inflow": "1, 1", "InflowTSFile": '"unused"'}
    elastic |= {"MotionMod": 1, "MotionTSFile": '"unused"'}
    section = {"AirFoil": f'"{aerofoil}"', "Chord": CHORD, "Vec_AQ": "0, 0", "Vec_AT": "0, 0.5"}
    periodic = ("InflowVel", "NCycles", "StepsPerCycle", "Frequency", "Amplitude", "Mean", "Phase")
    groups = [
        {"Echo": False},
        {"FldDens": 1.225, "KinVisc": 1.464e-5, "SpdSound": 335.0},
        {"UAMod": model, "Flookup": True},
        section | {"UseCm": True},
        {"SimMod": 2},
        dict.fromkeys(periodic, 1),
        {"TMax_PA": duration, "DT_PA": step, "AeroTSFile": '"inflow.csv"'},
        elastic,
        {"SumPrint": False, "WrAFITables": False},
    ]
    blocks = ("".join(f"{value} {name}\n" for name, value in group.items()) for group in groups)
    return "Plunging aerofoil\n-----\n" + "-----\n".join(blocks)


def harmonics(driver: Path, aerofoil: Path, model: int, mean: float, reduced: float) -> np.ndarray:
    """Return the complex amplitudes of Cl and Cd over that of the angle of attack [1/rad]."""
    omega = 2 * SPEED * reduced / CHORD
    per_cycle = max(MIN_STEPS_PER_CYCLE, round(2 * np.pi / reduced / MAX_STEP))
    step = 2 * np.pi / omega / per_cycle
    time = step * np.arange(per_cycle + round(TRANSIENT * reduced / omega / step) + 4)
    inflow = np.broadcast_arrays(time, mean + AMPLITUDE * np.sin(omega * time), SPEED, 0.0)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        np.savetxt(
            folder / "inflow.csv", np.transpose(inflow), "%.9g", ",", header="t,a,U,q", comments=""
        )
        (folder / "case.dvr").write_text(driver_input(aerofoil, model, time[-3], step))
        subprocess.run([driver, "case.dvr"], cwd=folder, check=True, capture_output=True)
        output = read_output(folder / "case.outb")
    columns = [
        next(k for k, name in enumerate(output.names) if name.lower().endswith(channel))
        for channel in ("alpha", "cl", "cd")
    ]
    attack, lift, drag = output.data[-per_cycle:, columns].T
    first = np.fft.rfft([np.radians(attack), lift, drag])[:, 1]
    return first[1:] / first[0]


def main(program: str = "unsteadyaero_driver") -> None:
    """Run all cases and write the table."""
    driver = find_program(program)
    rows = ["aerofoil,model,mean,reduced,lift_real,lift_imag,drag_real,drag_imag"]
    for name, models in AEROFOILS.items():
        for case in itertools.product(models, MEANS, REDUCED_FREQUENCIES):
            slopes = harmonics(driver, ROOT / "validation" / name, *case)
            label = f"{name.split('/')[0]}/{Path(name).stem.removeprefix('Airfoil_')}"
            rows.append(
                ",".join([label, *map(str, case), *(f"{x:.3f}" for x in slopes.view(float))])
            )
    (ROOT / "tests/model/turbine/unsteady_aerofoils.csv").write_text("\n".join(rows) + "\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
