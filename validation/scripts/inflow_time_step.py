"""Mean thrust and torque in turbulence with AeroDyn's two forms of dynamic inflow, and in fowtio.

The rigid IEA 22 MW rotor turns at constant speed in the wind of the load case semi_22mw/low.
DBEMT_Mod 2 is integrated in discrete time, and DBEMT_Mod 3 as continuous states. This needs
OpenFAST (make openfast) and takes three minutes.

python -m validation.scripts.inflow_time_step
"""

import re
import sys
import tempfile
from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.analysis.turbine.aeroelastic import aeroelastic_turbine
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.turbsim import read_turbsim
from fowtio.formats.series.read import read_timeseries
from fowtio.openfast.input_files import MAIN, WIND, WIND_FIELD
from fowtio.openfast.runs import find_program, run_program, write_runs
from fowtio.study.study_file import load
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from validation.tools.scorecard.simulate import reference_plan

SPEED, PITCH = 0.45, 0.0236  # rad/s and rad, the means of the load case
DURATION, TRANSIENT = 400.0, 160.0  # s
TIME_CONSTANT = 45.0  # s, that of DBEMT_Mod 2 at this wind speed and induction
RUNS = (2, 0.2), (2, 0.1), (2, 0.05), (3, 0.2)  # DBEMT_Mod and DT [s]


def edit(path: Path, **values: object) -> None:
    """Change values of an input file."""
    path.write_text(
        set_values(path.read_text(encoding="utf-8"), {k: str(v) for k, v in values.items()}),
        encoding="utf-8",
    )


def run(program: Path, file: str, folder: Path) -> None:
    """Run a program, and exit if it fails."""
    if error := run_program(program, file, folder):
        sys.exit(error)


def fix_rotor(folder: Path) -> None:
    """Lock all degrees of freedom in the upright position, and remove water and controller."""
    structure = folder / "ED.dat"
    free = re.findall(r"(?m)^\s*True\s+(\w*DOF\d?)", structure.read_text())
    initial = [f"Ptfm{name}" for name in ("Surge", "Sway", "Heave", "Roll", "Pitch", "Yaw")]
    pitch = {f"BlPitch({k})": np.degrees(PITCH) for k in (1, 2, 3)}
    edit(structure, RotSpeed=SPEED * 30 / np.pi, **pitch, **dict.fromkeys(free, False))
    edit(structure, **dict.fromkeys([*initial, "TTDspFA", "TTDspSS"], 0))
    edit(folder / MAIN, CompServo=0, CompSeaSt=0, CompHydro=0, CompMooring=0, DT_Out=0.2)


study = load(Path(__file__).parents[1] / "scorecard" / "semi_22mw" / "study.fowt")
case, openfast = study.cases[0], find_program(None)
plan = replace(reference_plan("semi_22mw", case, 0, 1), duration=DURATION, transient=TRANSIENT)
with tempfile.TemporaryDirectory() as name:
    folder = Path(name, write_runs(replace(study, cases=(case,)), Path(name), plan)[1][0].name)
    run(openfast.with_name("turbsim"), WIND, folder)
    std = np.sqrt(read_turbsim(folder / WIND_FIELD).velocity[..., 0].var(axis=0).mean())
    position = {"rotor_speed": SPEED, "blade_pitch": PITCH}
    model, inflow = fowtio.build(study), DynamicInflow()
    own = aeroelastic_turbine(
        model, case.operation, study.settings, position, disk_wind_std=std, inflow=inflow
    ).hub_loads
    print(f"fowtio: thrust {own[0] / 1e6:.3f} MN, torque {own[1] / 1e6:.2f} MN m", flush=True)
    fix_rotor(folder)
    for form, step in RUNS:
        edit(folder / "Aero.dat", DBEMT_Mod=form, tau1_const=TIME_CONSTANT)
        edit(folder / MAIN, DT=step)
        run(openfast, MAIN, folder)
        series = read_timeseries((folder / MAIN).with_suffix(".outb"))
        means = [
            series.channel(n)[series.time > TRANSIENT].mean() for n in ("RtAeroFxh", "RtAeroMxh")
        ]
        thrust, torque = 100 * (means / own - 1)
        print(f"DBEMT_Mod {form}, DT {step} s: {thrust:+.1f} %, {torque:+.1f} %", flush=True)
