"""The FMU against OpenFAST in large motions; see docs/validation/accuracy.md.

python -m validation.scripts.fmu_against_openfast         # prints the table
python -m validation.scripts.fmu_against_openfast FOLDER  # renews the records; OpenFAST runs there
"""

from __future__ import annotations

import re
import sys
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

import numpy as np
import pandas as pd

import fowtio
from fowtio.events import Release
from fowtio.export.fmu.simulation.simulate import Simulation
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.units import channel_unit
from fowtio.openfast.runs import Plan, find_program, record, run_all, write_runs
from validation.tools.reference_runs import stored_plan
from validation.tools.tables import print_table

OC4 = Path(__file__).resolve().parents[1] / "oc4_deepcwind"
RECORDS = OC4 / "reference"
RELEASE = 20.0  # m of surge
SET_POINT, RATED_POWER = 3e6, 5e6  # W
LEAD_IN = 300.0  # s from the start at full power to the record of the curtailment
_MOTIONS = ("Wave1Elev", "PtfmSurge", "PtfmHeave", "PtfmPitch", "TTDspFA", "TwrBsMyt", "T[2]")
_ROTOR = ("Wind1VelX", "RotSpeed", "BldPitch1", "GenPwr", "RtAeroFxh", "RtAeroMxh")


class Pair(NamedTuple):
    """One channel of OpenFAST and of the FMU over time [s], in SI units."""

    time: np.ndarray
    reference: np.ndarray
    fmu: np.ndarray

    def after(self, start: float) -> Pair:
        """Return the part from a time [s] on."""
        return Pair(*(values[self.time >= start] for values in self))

    @property
    def mean_error(self) -> float:
        """Relative error of the mean."""
        return float(self.fmu.mean() / self.reference.mean() - 1)

    @property
    def std_error(self) -> float:
        """Relative error of σ."""
        return float(self.fmu.std() / self.reference.std() - 1)

    @property
    def rms_error(self) -> float:
        """Root mean square of the difference, over σ of OpenFAST."""
        return float(np.sqrt(np.mean((self.fmu - self.reference) ** 2)) / self.reference.std())


def write_records(folder: Path) -> None:
    """Run the release and the curtailment in OpenFAST."""
    parked = fowtio.load(OC4 / "input" / "oc4.fst")
    release = stored_plan(event=Release(surge=RELEASE), duration=600.0, step=0.5)
    write_record(parked, release, folder / "release", "release_20m", _MOTIONS)

    operating = fowtio.load(OC4 / "oc4_operating.fowt")
    curtailment = stored_plan(cases=["op12"], duration=1200.0, transient=LEAD_IN)
    write_record(operating, curtailment, folder / "curtailed", "curtailed", _MOTIONS + _ROTOR)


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


def recorded(name: str, channel: str) -> tuple[np.ndarray, np.ndarray]:
    """Return the time from zero [s], and the values in SI units of a channel of a record."""
    record = fowtio.read_timeseries(RECORDS / f"{name}.outb")
    _, to_si = channel_unit(record.unit(channel)) or ("", 1.0)
    return record.time - record.time[0], to_si * record.channel(channel)


def beside(simulation: Simulation, name: str, channel: str) -> Pair:
    """Return a channel of a record and of the FMU, as long as both last."""
    time, reference = recorded(name, channel)
    both = time <= simulation.time[-1]
    values = simulation.values[:, simulation.channels[channel]]
    return Pair(time[both], reference[both], np.interp(time[both], simulation.time, values))


def release(folder: Path, linear: bool = False) -> Pair:
    """Return the surge of the parked floater after its release in still water."""
    exported = fowtio.export_fmu(fowtio.build(OC4 / "input" / "oc4.fst"), folder, inputs=["sea"])
    start = {"Sea.Hs": 0.0, "Initial.Surge": RELEASE, "Settings.LinearMooring": int(linear)}
    simulation = fowtio.simulate_fmu(exported.files["2.0"], start=start, note=str)
    return beside(simulation, "release_20m", "PtfmSurge")


def storm(folder: Path) -> Pair:
    """Return the surge in the recorded waves of a storm with second-order forces."""
    model = fowtio.build(OC4 / "oc4_drift.fowt")
    exported = fowtio.export_fmu(model, folder, inputs=["elevation"])
    record = RECORDS / "storm_drift.outb"
    simulation = fowtio.simulate_fmu(exported.files["2.0"], elevation=record, note=str)
    return beside(simulation, "storm_drift", "PtfmSurge").after(600.0)


def curtailment(folder: Path) -> dict[str, Pair]:
    """Return some channels at a set-point, in the recorded waves and rotor-effective wind."""
    exported = fowtio.export_fmu(
        fowtio.build(OC4 / "oc4_operating.fowt"),
        folder,
        case="op12",
        inputs=["elevation", "wind", "turbulence"],
        wind_speeds=[8.0, 16.0],
    )
    simulation = fowtio.simulate_fmu(
        exported.files["2.0"],
        elevation=_with_lead_in(folder),
        start={"Generator.CommandMode": 2, "Generator.PowerCommand": SET_POINT},
        note=str,
    )
    channels = "GenPwr", "RotSpeed", "BldPitch1", "RtAeroFxh", "PtfmSurge", "PtfmPitch", "TwrBsMyt"
    in_record = replace(simulation, time=simulation.time - LEAD_IN)
    return {name: beside(in_record, "curtailed", name) for name in channels}


def _with_lead_in(folder: Path) -> Path:
    """Write the record of the curtailment, preceded by the waves and wind of OpenFAST's start.

    The drop of the thrust excites a surge that hardly decays, so both programs must be curtailed at
    the same instant. Waves and wind are periodic, so the lead-in is the end of the record.
    """
    stored = fowtio.read_timeseries(RECORDS / "curtailed.outb")
    step = stored.time[1] - stored.time[0]
    lead_in = stored.data[-1 - round(LEAD_IN / step) : -1]
    data = np.concatenate([lead_in, stored.data])
    path = folder / "with_lead_in.outb"
    write_outb(replace(stored, time=step * np.arange(len(data)), data=data), path)
    return path


def main() -> None:
    """Print the errors of all trials."""
    with TemporaryDirectory() as scratch:
        folder = Path(scratch)
        pairs = {
            "release: surge": release(folder),
            "release with linear moorings: surge": release(folder, linear=True),
            "storm: surge": storm(folder),
            **{f"curtailment: {name}": pair for name, pair in curtailment(folder).items()},
        }
    errors = [(pair.mean_error, pair.std_error, pair.rms_error) for pair in pairs.values()]
    headings = ["error of the mean [%]", "error of σ [%]", "rms error over σ [%]"]
    print_table(100 * pd.DataFrame(errors, pd.Index(pairs, name="case"), headings))


if __name__ == "__main__":
    if sys.argv[1:]:
        write_records(Path(sys.argv[1]))
    else:
        main()
