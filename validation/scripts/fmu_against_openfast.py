"""The FMU against OpenFAST in large motions; see docs/validation/export_validation.md.

python -m validation.scripts.fmu_against_openfast           # prints the table, draws the figure
python -m validation.scripts.fmu_against_openfast FOLDER    # renews the records; OpenFAST runs there
"""

from __future__ import annotations

import re
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.events import Release
from fowtio.formats.openfast.output import write_outb
from fowtio.openfast.runs import Plan, find_program, record, run_all, write_runs

OC4 = Path(__file__).resolve().parents[1] / "oc4_deepcwind"
RECORDS = OC4 / "reference"
RELEASE = 20.0  # m of surge
SET_POINT, RATED_POWER = 3e6, 5e6  # W
_MOTIONS = ("Wave1Elev", "PtfmSurge", "PtfmHeave", "PtfmPitch", "TTDspFA", "TwrBsMyt", "T[2]")
_ROTOR = ("Wind1VelX", "RotSpeed", "BldPitch1", "GenPwr", "RtAeroFxh", "RtAeroMxh")


def write_records(folder: Path) -> None:
    """Run the release, the curtailment and the load case of the demo in OpenFAST."""
    parked = fowtio.load(OC4 / "input" / "oc4.fst")
    release = Plan(event=Release(surge=RELEASE), duration=600.0, step=0.5)
    write_record(parked, release, folder / "release", "release_20m", _MOTIONS)

    operating = fowtio.load(OC4 / "oc4_operating.fowt")
    curtailment = Plan(cases=["op12"], duration=1200.0, transient=300.0)
    write_record(operating, curtailment, folder / "curtailed", "curtailed", _MOTIONS + _ROTOR)

    demo_cases = fowtio.load(OC4 / "demo.fowt").cases
    demo = Plan(cases=["above_rated"], duration=1800.0, transient=300.0)
    study = replace(operating, cases=demo_cases)
    write_record(study, demo, folder / "demo", "above_rated", _MOTIONS + _ROTOR)


def write_record(study, plan: Plan, folder: Path, name: str, channels: tuple[str, ...]) -> None:
    """Run one plan in a folder, and store some channels of its record without the transient."""
    _, (run,) = write_runs(study, folder, plan)
    if name == "curtailed":
        _derate(folder / run.name / "DISCON.IN")
    run_all([run], folder, find_program(None), jobs=1)
    whole = fowtio.read_timeseries(record(folder, run))
    settled = whole.time >= run.transient
    kept = replace(
        whole,
        time=whole.time[settled],
        data=np.column_stack([whole.channel(channel)[settled] for channel in channels]),
        names=channels,
        units=tuple(map(whole.unit, channels)),
    )
    write_outb(kept, RECORDS / f"{name}.outb")


def _derate(discon: Path) -> None:
    """Let ROSCO hold the power at the set-point, by its own derating of the torque."""
    constant_power = re.sub(r"0(\s+! VS_ConstPower)", r"1\1", discon.read_text("utf-8"))
    derating = {
        "PRC_Mode": 2,
        "PRC_Comm": 0,  # the ratings are constant
        "PRC_R_Torque": SET_POINT / RATED_POWER,
        "PRC_R_Speed": 1.0,
        "PRC_R_Pitch": 1.0,
        "PRC_Table_n": 2,
        "PRC_R_Table": "0.0 1.0",
        "PRC_Pitch_Table": "0.0 0.0",
        # ROSCO requires the following, but uses them only in PRC_Mode 1.
        "PRC_n": 2,
        "PRC_WindSpeeds": "3.0 25.0",
        "PRC_GenSpeeds": "122.9097 122.9097",
        "PRC_LPF_Freq": 0.1,
    }
    lines = [f"{value} ! {name}\n" for name, value in derating.items()]
    discon.write_text(constant_power + "".join(lines), "utf-8")


if __name__ == "__main__":
    if sys.argv[1:]:
        write_records(Path(sys.argv[1]))
