"""Changed copies of bundled decks. As a script, this runs them in OpenFAST and stores the results.

Usage: python -m tests.support.deck_variants FOLDER [NAME ...]
"""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import numpy as np

import fowtio
from fowtio.export.fmu.simulation.discon import installed_rosco
from fowtio.formats.openfast.edit import set_channels, set_matrix, set_table, set_values
from fowtio.formats.openfast.input import read_input
from fowtio.resources import case_folder
from tests.support import DATA

REFERENCES = DATA / "openfast.json"
PERIOD = 10.0  # s, of the regular waves
MOTIONS = [f"Ptfm{name}" for name in ("Surge", "Sway", "Heave", "Roll", "Pitch", "Yaw")]
TOWER = [
    "TTDspFA",
    "TTDspSS",
    "NcIMUTAxs",
    "NcIMUTAys",
    "TwrBsFxt",
    "TwrBsFyt",
    "TwrBsMxt",
    "TwrBsMyt",
]
MODULES = {"ed": "EDFile", "sea": "SeaStFile", "wind": "InflowFile", "servo": "ServoFile"}


def each_blade(name, value):
    return {f"{name}({k})": value for k in (1, 2, 3)}


WAVES = {"WaveMod": "1P0", "WaveHs": 2, "WaveTp": PERIOD, "WaveDir": 30, "WaveTMax": 100, "NY": 13}
STILL = {"WaveMod": 0, "WaveTMax": 100}
OFF_CENTRE = {
    "PtfmRefxt": 14.43,
    "PtfmRefyt": 25,
    "PtfmRefzt": -8,
    "PtfmCMxt": -0.642,
    "PtfmCMyt": -1.113,
    "TwSSDOF1": True,
}
PRODUCTS = {"PtfmXYIner": 2e9, "PtfmYZIner": -3e9, "PtfmXZIner": 2.5e9}
RIGID = dict.fromkeys(("FlapDOF1", "FlapDOF2", "EdgeDOF", "DrTrDOF", "TwFADOF2", "TwSSDOF2"), False)
FIXED = RIGID | {f"Ptfm{k}DOF": False for k in ("Sg", "Sw", "Hv", "R", "P", "Y")}
FIXED_IN_WIND = {"primary": "operating.fst", "main": {"TMax": 60}, "sea": STILL}
VARIANTS = {
    "off_centre": {"ed": OFF_CENTRE | PRODUCTS, "sea": WAVES},
    "nacelle_yaw": {
        "main": {"TMax": 100},
        "damped": True,
        "ed": {"NacYaw": 70, "TwSSDOF1": True},
        "sea": WAVES,
    },
    "turning_rotor": {
        "main": {"TMax": 100},
        "damped": True,
        "ed": {"RotSpeed": 12.1, "TwSSDOF1": True},
        "sea": WAVES | {"WaveDir": 0},
    },
    "coasting_rotor": {
        "main": {"TMax": 100},
        "damped": True,
        "ed": {"RotSpeed": 12.1, "GenDOF": True, "TwSSDOF1": True},
        "sea": WAVES | {"WaveDir": 60},
    },
    "locked": {
        "main": {"TMax": 100},
        "damped": True,
        "ed": OFF_CENTRE
        | {"PtfmSgDOF": False, "PtfmSurge": 6, "PtfmHvDOF": False, "PtfmYDOF": False},
        "sea": WAVES,
    },
    "wind_direction": {
        "main": {"TMax": 200},
        "damped": True,
        "primary": "operating.fst",
        "ed": RIGID | OFF_CENTRE | {"NacYaw": 50},
        "wind": {"PropagationDir": -50, "HWindSpeed": 9},
        "sea": STILL,
    },
    "efficiencies": FIXED_IN_WIND
    | {"ed": FIXED | {"GBoxEff": 85}, "servo": {"GenEff": 80}, "wind": {"HWindSpeed": 14}},
    "held_pitch": FIXED_IN_WIND
    | {"ed": FIXED, "servo": {"PCMode": 0} | each_blade("PitNeut", 6), "wind": {"HWindSpeed": 9}},
    "fixed_speed": FIXED_IN_WIND
    | {
        "main": {"TMax": 60, "CompServo": 0},
        "ed": FIXED | {"GenDOF": False, "RotSpeed": 10} | each_blade("BlPitch", 4),
    },
    "feathered_turning": FIXED_IN_WIND
    | {
        "main": {"TMax": 60, "CompServo": 0},
        "ed": FIXED | {"GenDOF": False, "RotSpeed": 3} | each_blade("BlPitch", 90),
        "wind": {"HWindSpeed": 25},
    },
    "parked": FIXED_IN_WIND
    | {
        "ed": FIXED
        | {"GenDOF": False, "RotSpeed": 0, "NacYaw": -10, "Azimuth": 70, "AzimB1Up": 40},
        "servo": {"TimGenOn": 9999}
        | each_blade("TPitManS", 0)
        | each_blade("PitManRat", 8)
        | each_blade("BlPitchF", 88),
        "wind": {"HWindSpeed": 30, "PropagationDir": 70},
    },
}


def write_deck(folder: Path, primary="oc4.fst", main=None, damped=False, **modules) -> Path:
    """Copy the OC4 deck with other values in its primary file and in the `MODULES`.

    With `damped`, strong linear damping replaces the members, which shortens a simulation.
    """
    source = case_folder("oc4_deepcwind") / "input"
    shutil.copytree(source, folder, dirs_exist_ok=True, copy_function=shutil.copyfile)
    change(folder / primary, {"TMax": 400} | (main or {}))
    for module, values in modules.items():
        change(read_input(folder / primary).file(MODULES[module]), values)
    if damped:
        text = set_table(
            set_table((folder / "HydroDyn.dat").read_text(), "NMembers", []), "NJoints", []
        )
        damping = np.diag([2e6, 2e6, 5e6, 4e9, 4e9, 2e9])
        (folder / "HydroDyn.dat").write_text(
            set_matrix(set_table(text, "NCoefMembersCyl", []), "AddBLin", damping)
        )
    return folder / primary


def change(path: Path, values: dict) -> None:
    path.write_text(
        set_values(path.read_text(encoding="utf-8"), {k: str(v) for k, v in values.items()}),
        encoding="utf-8",
    )


def simulate(path: Path) -> dict[str, list[float]]:
    """Return the mean, and the amplitude at the wave period, of the last 60 % of a run."""
    change(path, {"ModCoupling": 1, "ConvTol": 1e-3, "MaxConvIter": 6})
    if not read_input(read_input(path).file("EDFile")).flag("PtfmPDOF"):  # a fixed platform
        change(path, {"CompSeaSt": 0, "CompHydro": 0, "CompMooring": 0})
    change(path.with_name("ServoDyn.dat"), {"DLL_FileName": f'"{installed_rosco()}"'})
    structure = read_input(path).file("EDFile")
    channels = [*MOTIONS, *TOWER, "RotSpeed", "BldPitch1", "YawBrMxp"]
    structure.write_text(set_channels(structure.read_text(), channels))
    with path.with_suffix(".log").open("w") as log:
        subprocess.run(["openfast", path.name], cwd=path.parent, check=True, stdout=log)
    series = fowtio.read_timeseries(path.with_suffix(".outb"))
    count = round(0.6 * len(series.time))
    window = np.hanning(count) / np.hanning(count).sum()
    harmonic = 2 * window * np.exp(2j * np.pi * series.time[-count:] / PERIOD)
    names = [n for n in (*channels, "GenPwr", "T[1]", "T[2]", "T[3]") if n in series.names]
    ends = {name: series.channel(name)[-count:] for name in names}
    return {
        n: [float(f"{v:.5g}") for v in (window @ x, abs(harmonic @ (x - window @ x)))]
        for n, x in ends.items()
    }


if __name__ == "__main__":
    stored = json.loads(REFERENCES.read_text()) if REFERENCES.exists() else {}
    for name in sys.argv[2:] or VARIANTS:
        stored[name] = simulate(write_deck(Path(sys.argv[1]) / name, **VARIANTS[name]))
        REFERENCES.write_text(json.dumps(stored).replace("}, ", "},\n ") + "\n")
