"""Decks with arbitrary potential-flow coefficients, and their loads according to hydrodyn_driver.

`python -m tests.support.potential_cases` repeats the runs and updates `REFERENCE`.
"""

import json
import shutil
import tempfile
from pathlib import Path

import numpy as np

from fowtio.formats.openfast.edit import set_channels, set_table, set_values
from fowtio.resources import case_folder
from tests.support import DATA
from tests.support.driver_cases import run_driver

REFERENCE = DATA / "potential_driver.json"
DURATION, WAVES = 60, np.array([5, 8])  # s, and the harmonics of two waves of unit amplitude
HEADING = 60.0  # deg; all angles are those of the tables, so that neither program interpolates
PERIODS, HEADINGS = DURATION / np.array([4, 5, 8, 9]), np.arange(-180, 181, 60)
VELOCITIES = np.array([[1.0, -0.4, 0.3, 0.02, 0.05, -0.03], [-0.5, 2.0, 0.7, -0.06, 0.01, 0.04]])
BODIES = {
    "PtfmRefxt": (12, -25),
    "PtfmRefyt": (-7, 16),
    "PtfmRefzt": (-9, -4),
    "PtfmRefztRot": (120, -60),
    "PtfmVol0": (50, 30),
    "PtfmCOBxt": (11, -23),
    "PtfmCOByt": (-4, 15),
    "WAMITULEN": (2, 1.5),
    "PotFile": ('"a"', '"b"'),
}
FULL = {"DiffQTF": 12, "SumQTF": 12}
# Three combinations in which HydroDyn 5.0 is inconsistent are left out
# (docs/reference/formats.md#hydrodynamic-coefficients).
CASES = {
    "one_body": {"NBody": 1, "NBodyMod": 1} | FULL,
    "one_body_computed_at_the_origin": {"NBody": 1, "NBodyMod": 2} | FULL,
    "coupled": {"NBody": 2, "NBodyMod": 1, "WAMITULEN": "1 1"} | FULL,
    "computed_at_the_origin": {"NBody": 2, "NBodyMod": 2} | FULL,
    "computed_in_place": {"NBody": 2, "NBodyMod": 3} | FULL,
    "newman": {"NBody": 2, "NBodyMod": 2, "NewmanApp": 12, "PtfmRefztRot": "0 0"},
    "mean_drift": {"NBody": 2, "NBodyMod": 1, "WAMITULEN": "1 1", "MnDrift": 12},
    "yawed_first_order": {"NBody": 2, "NBodyMod": 2, "PtfmRefY": 60},
    "yawed": {"NBody": 2, "NBodyMod": 3, "PtfmRefY": 60} | FULL,
    "no_excitation": {"NBody": 1, "NBodyMod": 1, "ExctnMod": 0},
}


def arbitrary(seed, *shape):
    """Return numbers between -1 and 1 without a pattern."""
    return np.sin(seed * (np.arange(np.prod(shape)) + 1.0) ** 2).reshape(shape)


def write_rows(path, axes, *values):
    grid = np.meshgrid(*axes, indexing="ij")
    np.savetxt(path, np.column_stack([v.ravel() for v in (*grid, *values)]), fmt="%.7g")


def write_forces(path, axes, force):
    write_rows(path, axes, np.abs(force), np.angle(force, deg=True), force.real, force.imag)


def write_coefficients(stem, size, seed, second_order):
    modes, turn = np.arange(1, size + 1), np.arange(7) % 6
    arm = np.resize(np.repeat([1, 5], 3), size)
    restored = np.kron(np.eye(size // 6), np.pad(np.ones((3, 3)), (2, 1)))  # heave, roll, pitch
    root = arbitrary(seed, size, size) * arm[:, None]
    write_rows(f"{stem}.hst", (modes, modes), 3 * root * arm * restored)
    mass = np.multiply.outer([2, 1, 1.9, 1.8, 1.3, 1.2], 10 * root @ root.T)
    write_rows(f"{stem}.1", ([-1, 0, *PERIODS], modes, modes), mass, 0.1 * mass)
    force = 10 * arm * arbitrary(seed + 1, 4, 6, 2 * size).view(complex)
    write_forces(f"{stem}.3", (PERIODS, HEADINGS, modes), force[:, turn])
    pairs = arm * arbitrary(seed + 2, 4, 4, 6, 6, 2 * size).view(complex)[:, :, turn][:, :, :, turn]
    pairs = pairs + pairs.swapaxes(2, 3)  # HydroDyn mirrors the periods without the headings
    mirror, axes = pairs.transpose(1, 0, 3, 2, 4), (PERIODS, PERIODS, HEADINGS, HEADINGS, modes)
    if second_order:
        write_forces(f"{stem}.12d", axes, pairs + mirror.conj())
        write_forces(f"{stem}.12s", axes, pairs + mirror)


def additional_loads(rows, blocks):
    arm, text = np.resize(np.repeat([1, 10], 3), rows), ""
    for k, name in enumerate(("AddF0", "AddCLin", "AddBLin", "AddBQuad")):
        columns = np.tile(arm, blocks) if k else np.full(blocks, 10)
        values = 1e5 * arbitrary(k + 7, rows, len(columns)) * np.outer(arm, columns)
        lines = [" ".join(f"{v:.0f}" for v in row) for row in values]
        text += "\n".join([f"{lines[0]} {name} - arbitrary", *lines[1:], ""])
    return text


def write_deck(folder, case):
    """Write the OC3 deck with the bodies of a case, without members, in two waves."""
    shutil.copytree(case_folder("oc3_spar") / "input", folder, dirs_exist_ok=True)
    count = case["NBody"]
    rows, files = (6 * count, 1) if case["NBodyMod"] == 1 else (6, count)
    for k in range(files):
        write_coefficients(folder / "ab"[k], rows, 1 + 3 * k, 12 in case.values())
    values = {name: " ".join(map(str, pair[:count])) for name, pair in BODIES.items()}
    values |= {"RdtnMod": 0, "NAddDOF": "0 " * count} | case
    if case["NBodyMod"] == 2:  # HydroDyn requires it
        values["PtfmRefzt"] = "0 " * count
    lines = set_values((folder / "HydroDyn.dat").read_text(), values).splitlines(keepends=True)
    at = next(k for k, line in enumerate(lines) if "AddF0" in line)
    text = "".join([*lines[:at], additional_loads(rows, files), *lines[at + 24 :]])
    for table in ("NJoints", "NMembers", "NCoefMembersCyl"):
        text = set_table(text, table, [])
    channels = [f"Hydro{load}{axis}i" for load in "FM" for axis in "xyz"]
    (folder / "HydroDyn.dat").write_text(set_channels(text, channels))
    np.savetxt(folder / "waves", [(2 * np.pi * k / DURATION, 2, HEADING, 0) for k in WAVES])
    sea = {"WaveMod": 7, "WvKinFile": '"waves"', "WaveTMax": DURATION, "WaveDT": 1, "NX": 2}
    sea |= {"WvLowCOff": 0.45, "WvHiCOff": 0.9, "WvLowCOffD": 0, "WvHiCOffD": 0.4}
    sea |= {"WvLowCOffS": 1.0, "WvHiCOffS": 1.7, "WaveDir": HEADING}
    (folder / "SeaState.dat").write_text(set_values((folder / "SeaState.dat").read_text(), sea))
    return folder / "oc3.fst"


def driver_loads(folder, case):
    """Return the loads in waves, then those of displacements, accelerations and velocities."""
    write_deck(folder, case)
    waves = 2 * np.fft.rfft(run_driver(folder, DURATION, 1.0)[1], axis=0, norm="forward")
    first_order = case | dict.fromkeys(("DiffQTF", "SumQTF", "NewmanApp", "MnDrift", "ExctnMod"), 0)
    write_deck(folder, first_order)
    steps, states = np.repeat([0.1, 0.005], 3), np.zeros((23, 18))
    states[1:7, :6], states[7:13, :6] = np.diag(steps), -np.diag(steps)
    states[13:19, 12:], states[19:, 6:12] = np.eye(6), [*VELOCITIES, *-VELOCITIES]
    loads = run_driver(folder, len(states), 1.0, states)[1]
    return {
        "static": loads[0],
        "stiffness": (loads[7:13] - loads[1:7]).T / (2 * steps),
        "mass": (loads[0] - loads[13:19]).T,
        "damping": (loads[19:21] - loads[21:]) / 2,  # without the centripetal added-mass force
        "excitation": waves[WAVES],
        "mean": waves[0].real / 2 - loads[0],
        "difference": waves[np.ptp(WAVES)],
        "sum": waves[WAVES.sum()],
    }


def as_real(values):
    return np.array([values.real, values.imag]) if np.iscomplexobj(values) else values


if __name__ == "__main__":
    stored = {}
    for name, case in CASES.items():
        with tempfile.TemporaryDirectory() as folder:
            loads = driver_loads(Path(folder), case)
        stored[name] = {k: as_real(v).round().astype(int).tolist() for k, v in loads.items()}
    REFERENCE.write_text(json.dumps(stored).replace("}, ", "},\n ") + "\n")
