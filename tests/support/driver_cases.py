"""Small HydroDyn and SeaState models, and their loads according to OpenFAST's hydrodyn_driver.

`python -m tests.support.driver_cases [NAME ...]` repeats the runs and updates `REFERENCE`.
"""

import json
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np

from fowtio.formats.openfast.edit import set_channels, set_table, set_values
from fowtio.resources import case_folder
from tests.support import DATA

REFERENCE = DATA / "hydrodyn_driver.json"
OMEGA = 2 * np.pi / 40 * np.array([3, 6, 9])  # rad/s
HEADING = 25.0  # deg
VELOCITIES = np.array([[1.0, 0, 0], [0, -1, 0], [0, 0, 1], [0.5, 0.7, -0.6]])  # m/s
SLOW = 0.25  # rad/s, below all waves of `STORM`
CURRENT = {"CurrMod": 1, "CurrSSV0": 0.5, "CurrSSDir": 10, "CurrNSV0": 0.6, "CurrNSDir": 70}
CURRENT |= {"CurrNSRef": 25, "CurrDIV": 0.3, "CurrDIDir": -40}
STORM = {"WaveHs": 6, "WaveTp": 9, "WvHiCOff": 1.6, "WaveTMax": 3000, "WaveDT": 0.5}

CONE = {
    "NAxCoef": ["1 2.0 0.7 0.9"],
    "NJoints": ["1 3 -2 -18 1 0", "2 -3 2 9 1 0"],
    "NPropSetsCyl": ["1 9 0.1", "2 5 0.3"],
    "NPropSetsRec": ["1 9 4 0.1", "2 5 3 0.3"],
    "SimplCd": "0.7 1.1 0.8 1.2 0.9 1.1 1.5 2.5 0.6 0.9 0.8 1.2 0.9 0.8",
    "SimplCdA": "1.9 2.4 1.1 1.5 1.3 1.6 0.8 1.0 0.9 1.1 1.5 2.5 0.6 0.9 0.8 1.2 0.9 0.8",
    "NCoefMembersCyl": [],
    "NMembers": ["1 1 2 1 2 1 0 0.25 1 2 FALSE"],
}


def varied(key, count, seed):
    """Return a row of coefficients that all differ."""
    return f"{key} " + " ".join(f"{0.6 + (seed * k) % 37 / 40:.3f}" for k in range(1, count + 1))


BOX = {"NMembers": ["1 1 2 1 2 2 30 0.25 1 2 FALSE"]}
GROWTH = {"NMGDepths": ["-3.05 0.02 1300", "-10 0.3 1500", "-30 0.2 1400"]}
FILLED = {"NFillGroups": ["1 1 -7 1500"]}
# Members whose hydrostatics, mass, steady drag and wave force are compared
MEMBERS = {
    "inclined_cone": {},
    "by_member": {
        "NMembers": ["1 1 2 1 2 1 0 0.25 3 2 FALSE"],
        "NCoefMembersCyl": [varied(1, 28, 11)],
    },
    "by_member_downwards": {
        "NMembers": ["1 2 1 1 1 1 0 0.25 3 2 FALSE"],
        "NCoefMembersCyl": [varied(1, 28, 11)],
    },
    "by_depth": {
        "NMembers": ["1 1 2 1 2 1 0 0.25 2 2 FALSE"],
        "NCoefDpthCyl": [varied(15, 14, 5), varied(-6, 14, 17), varied(-25, 14, 29)],
    },
    "grown_cone": GROWTH,
    "flooded_cone": FILLED,
    "grown_and_flooded": FILLED
    | {"NPropSetsCyl": ["1 8 0.25", "2 8 0.25"], "NMGDepths": ["10 0.25 1300", "-30 0.25 1500"]},
    "box": BOX,
    "box_downwards": {"NMembers": ["1 2 1 1 1 2 30 0.25 1 2 FALSE"]},
    "box_upright": BOX | {"NJoints": ["1 3 -2 -18 1 0", "2 3 -2 9 1 0"]},
    "box_in_the_surface": BOX | {"NJoints": ["1 -6 -5 -1 1 0", "2 6 4 -1 1 0"]},
    "box_by_member": {
        "NMembers": ["1 1 2 1 2 2 30 0.25 3 2 FALSE"],
        "NCoefMembersRec": [varied(1, 36, 11)],
    },
    "box_by_depth": {
        "NMembers": ["1 1 2 1 2 2 30 0.25 2 2 FALSE"],
        "NCoefDpthRec": [varied(15, 18, 5), varied(-6, 18, 17), varied(-25, 18, 29)],
    },
    "box_grown_and_flooded": BOX | GROWTH | FILLED,
    "box_faces": {"NMembers": ["1 1 2 1 2 2 30 0.25 1 2 FALSE 1 0 0 1 1"]},
    "box_suction_faces": {"NMembers": ["1 1 2 1 2 2 30 0.25 1 2 FALSE 2 0 0 1 1"]},
    "one_sided_end": {"NAxCoef": ["1 6.0 0.7 0.9 1"]},
    "shared_joint": {
        "NJoints": [*CONE["NJoints"], "3 -6 -5 -14 1 0"],
        "NMembers": [*CONE["NMembers"], "2 1 3 2 2 2 0 0.25 1 0 FALSE"],
    },
    "maccamy_fuchs": {
        "NJoints": ["1 3 -2 -18 1 0", "2 2 -1 9 1 0"],
        "NPropSetsCyl": ["1 12 0.1", "2 12 0.1"],
        "SimplCd": CONE["SimplCd"].replace("0.9 1.1", "MCF MCF"),
        "sea": {"MCFD": 12.5},
    },
    "current": {"sea": CURRENT},
}

DRAG_ONLY = {
    "NAxCoef": ["1 0 0 0"],
    "NJoints": ["1 0 0 -12 1 0", "2 0 0 9 1 0"],
    "SimplCd": "1 1" + " 0" * 12,
    "SimplCdA": "2 2 1 1" + " 0" * 14,
    "NMembers": ["1 1 2 1 1 1 0 1 1 0 FALSE"],
}
# Fixed members whose drag in `STORM` is compared
DRAG = {
    "waves_and_current": {"sea": CURRENT},
    "stretching": {"sea": {"WaveStMod": 1}},
    "stretching_and_current": {"sea": CURRENT | {"WaveStMod": 1}},
    "one_sided_plate": {"NAxCoef": ["1 9 0 0 1"]},
    "filtered_plate": {"NAxCoef": ["1 9 0 0 0 0.12 0.3"], "step": 0.02},
    "filtered_one_sided_plate": {"NAxCoef": ["1 9 0 0 1 0.07 0.5"], "step": 0.02},
    "oblique_box": {"NMembers": ["1 1 2 1 1 2 -20 1 1 0 FALSE"], "sea": CURRENT},
    "filtered_faces": {
        "NMembers": ["1 1 2 1 1 2 -20 2 1 0 FALSE 2 0.1 0.05 0.3 0.6"],
        "step": 0.02,
    },
}

SPAR = {
    "NAxCoef": ["1 0 0 1"],
    "NJoints": ["1 0 0 -120 1 0", "2 0 0 10 1 0"],
    "NPropSetsCyl": ["1 9.23 0.1"],
    "SimplCd": "0 0 1 1 1 1 0 0 0 0 1 1 1 1",
    "NMembers": ["1 1 2 1 1 1 0 1 1 1 FALSE"],
}
FOLLOWING = {"CurrMod": 1, "CurrSSV0": 1.5}
SPREAD = {"WaveDirMod": 1, "WaveDirSpread": 2, "WaveDirRange": 60, "WaveDir": 5}
# Seas whose elevation and force on the fixed `SPAR` are compared
SEAS = {
    "default_peak_shape": {"WavePkShp": "DEFAULT", "WaveHs": 6, "WvLowCOff": 0.52},
    "nyquist": {"WaveMod": 3, "WaveDT": 2, "WvLowCOff": 0.4032},  # midway between two frequencies
    "regular": {"WaveMod": "1P30", "WaveTp": 19, "WaveTMax": 50},
    "spreading_range": SPREAD | {"WaveNDir": 25, "WaveTMax": 5000},
    "one_direction": SPREAD | {"WaveNDir": 1},
    "record": {"WaveMod": 5, "WvKinFile": '"many"', "WvHiCOff": 0.9},
    "few_components": {"WaveMod": 7, "WvKinFile": '"few"', "WvLowCOff": 0.35},
    "many_components": {"WaveMod": 7, "WvKinFile": '"many"'},
    "doppler": CURRENT | {"WvCrntMod": 1, "CurrNSV0": 2, "WaveTp": 20},
    "blocking": FOLLOWING | {"WvCrntMod": 1, "CurrSSDir": HEADING - 180, "CurrSSV0": 2.5},
    "following_current": FOLLOWING | {"WvCrntMod": 2},
    "opposing_current": FOLLOWING | {"WvCrntMod": 2, "CurrSSDir": HEADING - 180, "WvHiCOff": 1.3},
}


def write_sea(folder, sea):
    """Write the deck of `SPAR` with its wave files, and return the primary file."""
    grid = {"Z_Depth": 125, "NZ": 40, "WaveTMax": 600, "WaveDT": 1}
    k, time = np.arange(30, 120), np.arange(900.0)
    omega, height, phase = 2 * np.pi / 600 * k, 20 / k, k**2 % 7
    rows = np.column_stack([omega, height, 37 * k % 140 - 40, phase])
    np.savetxt(folder / "many", rows, fmt="%.8f")
    np.savetxt(folder / "few", rows[::22], fmt="%.8f")
    elevation = np.cos(np.outer(time, omega) + phase) @ height * np.where(time > 600, 3, 0.5)
    np.savetxt(folder / "many.Elev", np.column_stack([time, elevation]), fmt="%.5f")
    return write_deck(folder, SPAR, **grid | sea)


def write_deck(folder, case, **sea):
    """Write the OC3 deck with the members and the sea of a case, and return its primary file."""
    source, case = case_folder("oc3_spar") / "input", CONE | case
    shutil.copytree(source, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("hydro"))
    text = set_values((source / "HydroDyn.dat").read_text(), {"PotMod": "0", "HDSum": "False"})
    text = re.sub(r"\d\.\d{5}E\+0\d", "0", text)  # AddCLin and AddBLin
    for name, value in case.items():
        if name.startswith("Simpl"):
            text = re.sub(rf"(\n{name} .*\n.*\n).*", rf"\g<1>{value}", text)
        elif name.startswith("N"):
            text = set_table(text, name, value)
    channels = [f"Hydro{kind}{axis}i" for kind in "FM" for axis in "xyz"]
    (folder / "HydroDyn.dat").write_text(set_channels(text, channels))
    grid = {"X_HalfWidth": 10, "Y_HalfWidth": 10, "Z_Depth": 24, "NX": 2, "NY": 2, "NZ": 30}
    values = grid | {"WaveDir": HEADING} | case.get("sea", {}) | sea
    text = set_values((source / "SeaState.dat").read_text(), {k: str(v) for k, v in values.items()})
    (folder / "SeaState.dat").write_text(text)
    return folder / "oc3.fst"


def run_driver(folder, count, step, states=None):
    """Return elevation (t,) and loads (t, 6), for positions, velocities and accelerations."""
    if states is not None:
        np.savetxt(folder / "states", np.column_stack([step * np.arange(count), states]))
    lines = ["-", "-", False, "-", 9.80665, 1025, 320, 0, "-", "HydroDyn.dat", "SeaState.dat"]
    lines += ["run", False, count, step, "-", 2 * (states is not None), 0, 0, "states", "-"]
    (folder / "run.inp").write_text("\n".join(map(str, lines + ["0 0 0 0 0 0"] * 3)) + "\n")
    done = subprocess.run(["hydrodyn_driver", "run.inp"], cwd=folder, capture_output=True)
    assert done.returncode == 0, done.stdout.decode()[-700:]
    rows = np.loadtxt((folder / "run.out").read_text().splitlines()[-count:])
    return rows[:, 1], rows[:, 2:]


def member_loads(folder, case):
    calm = {"WaveHs": 1e-9, "WaveTMax": 40, "WaveDT": 1}  # MCFD is refused in still water
    steps = np.repeat([0.05, 0.005], 3)
    states = np.zeros((23, 18))
    states[1:7, :6], states[7:13, :6] = np.diag(steps), -np.diag(steps)
    states[13:19, 12:], states[19:, 6:9] = np.eye(6), VELOCITIES
    write_deck(folder, case, **calm, CurrMod=0)
    loads = run_driver(folder, len(states), 1.0, states)[1]
    write_deck(folder, case, **calm)
    drag = run_driver(folder, 4, 1.0, states[19:])[1] - loads[0]
    np.savetxt(folder / "waves", [(omega, 0.02, HEADING, 0) for omega in OMEGA], fmt="%.8f")
    waves = {"WaveMod": 7, "WvKinFile": '"waves"', "WaveTMax": 40, "WaveDT": 1, "NX": 12, "NY": 12}
    write_deck(folder, case, **waves, CurrMod=0)
    elevation, force = (np.fft.rfft(x, axis=0)[[3, 6, 9]] for x in run_driver(folder, 40, 1.0))
    return {
        "static": loads[0],
        "stiffness": (loads[7:13] - loads[1:7]).T / (2 * steps),
        "mass": (loads[0] - loads[13:19]).T,
        "drag": drag,
        "waves": np.ascontiguousarray(force / elevation[:, None]).view(float),
    }


def drag_statistics(folder, case):
    step, duration = case.get("step", 0.5), 600 if "step" in case else 12000
    grid = {"X_HalfWidth": 5, "Y_HalfWidth": 5, "NZ": 12, "Z_Depth": 13, "WaveTMax": duration}
    write_deck(folder, DRAG_ONLY | case, **STORM | grid | {"WaveDT": min(5 * step, 0.5)})
    force = run_driver(folder, round(duration / step), step)[1][:, :3]
    slow = np.fft.rfft(force, axis=0, norm="forward")[1 : int(SLOW * duration / (2 * np.pi))]
    slow_std = np.sqrt(2) * np.linalg.norm(slow, axis=0)
    return {"mean": force.mean(axis=0), "std": force.std(axis=0), "slow_std": slow_std}


def sea_statistics(folder, sea):
    write_sea(folder, sea)
    step = sea.get("WaveDT", 1)
    elevation, force = run_driver(folder, sea.get("WaveTMax", 600) // step, step)
    return {"elevation": elevation.std(), "force": force.std(axis=0)[:5]}


def main(names):
    stored = json.loads(REFERENCE.read_text()) if REFERENCE.exists() else {}
    rounded = np.vectorize(lambda x: float(f"{x:.5g}"))
    for cases, run in ((MEMBERS, member_loads), (DRAG, drag_statistics), (SEAS, sea_statistics)):
        for name in (name for name in cases if name in names or not names):
            with tempfile.TemporaryDirectory() as folder:
                found = run(Path(folder), cases[name])
            stored[name] = {key: rounded(value).tolist() for key, value in found.items()}
            rows = (f'"{key}": {json.dumps(value)}' for key, value in stored.items())
            REFERENCE.write_text("{\n" + ",\n".join(rows) + "\n}\n")


if __name__ == "__main__":
    main(sys.argv[1:])
