"""Wave loads of decks by HydroDyn and by fowtio: `public_decks.py FOLDER [PATTERN]`.

FOLDER holds `decks.txt`, a primary file in each line.
HydroDyn's driver (`hydrodyn_driver`, `make openfast`)
moves the hull of each deck, and holds it in white noise. The table has the largest differences in
per cent of the largest value of the same kind.
"""

from __future__ import annotations

import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.formats.openfast.edit import set_channels, set_table, set_values
from fowtio.openfast.runs import find_program
from fowtio.openfast.version5 import write_version_5
from model.hydro.coefficients import HydroCoefficients, excitation_at, infinite_added_mass

FORCES = [f"Hydro{kind}{axis}i" for kind in "FM" for axis in "xyz"]
LENGTH, STEP = 400.0, 0.25  # s
MOVED = np.array([1.0, 1.0, 1.0, 0.01, 0.01, 0.01])  # m, rad
NODES = 3.0  # m between nodes of the wave field
SEA = {"WaveMod": 3, "WaveHs": 0.1, "WvLowCOff": 0.05, "WvHiCOff": 1.6, "WaveDirMod": 0}
SEA |= {"WaveDir": 0, "CurrMod": 0, "WvDiffQTF": "F", "WvSumQTF": "F"}
HYDRODYN = dict.fromkeys(("RdtnMod", "ExctnDisp", "MnDrift", "NewmanApp", "DiffQTF", "SumQTF"), "0")
HYDRODYN |= {"OutSwtch": "1", "OutFmt": '"ES18.9E3"', "RdtnDT": '"DEFAULT"'}
DRIVER = """HydroDyn driver
white noise, or motions of the hull
F Echo - -
--- WATER
{gravity} Gravity - -
{density} WtrDens - -
{depth} WtrDpth - -
0 MSL2SWL - -
--- FILES
"HydroDyn.dat" HDInputFile - -
"SeaState.dat" SeaStateInputFile - -
"out" OutRootName - -
F Linearize - -
{steps} NSteps - -
{step} TimeInterval - -
--- MOTION
{motion} PRPInputsMod - -
0 NAddDOF - -
0 PtfmRefzt - -
"motion.dat" PRPInputsFile - -
--- CONSTANT
0 0 0 0 0 0 uPRPInSteady - -
0 0 0 0 0 0 uDotPRPInSteady - -
0 0 0 0 0 0 uDotDotPRPInSteady - -
END
"""


@dataclass(frozen=True, eq=False, kw_only=True)
class WaveLoads:
    """Stiffness and added mass (6, 6), and wave forces (k, 6) at angular frequencies (k,), in SI
    units.
    """

    stiffness: np.ndarray
    added_mass: np.ndarray
    omega: np.ndarray
    force: np.ndarray


def by_hydrodyn(deck: Deck, folder: Path) -> WaveLoads:
    """Return the loads that HydroDyn computes, without ballast in members."""
    write_version_5(deck, folder)
    hydrodyn = folder / "HydroDyn.dat"
    values = HYDRODYN | {"ExctnMod": str(min(deck.hydrodyn.excitation_model, 1))}
    text = set_table(set_values(hydrodyn.read_text(), values), "NFillGroups", [])
    hydrodyn.write_text(set_channels(text, FORCES), encoding="utf-8")
    motions, steps = _motions(), round(LENGTH / STEP)
    np.savetxt(folder / "motion.dat", motions, fmt="%.6f")
    moved = _run(deck, folder, SEA | {"WaveMod": 0}, len(motions), motion=2)[0]
    moved = moved.reshape(-1, 4, 6)[:, 2]
    pairs = moved[1:13].reshape(6, 2, 6)
    force, elevation = _run(deck, folder, SEA, steps, motion=0)
    waves, omega = np.fft.rfft(elevation), 2 * np.pi * np.fft.rfftfreq(steps, STEP)
    used = np.abs(waves) > 0.05 * np.abs(waves).max()
    return WaveLoads(
        stiffness=(pairs[:, 1] - pairs[:, 0]).T / (2 * MOVED),
        added_mass=(moved[0] - moved[13:]).T,
        omega=omega[used],
        force=np.fft.rfft(force, axis=0)[used] / waves[used, None],
    )


def by_fowtio(deck: Deck, hydro: HydroCoefficients, omega: np.ndarray) -> WaveLoads:
    """Return the loads of fowtio's model."""
    return WaveLoads(
        stiffness=hydro.hydrostatic_stiffness + deck.hydrodyn.stiffness,
        added_mass=infinite_added_mass(hydro),
        omega=omega,
        force=excitation_at(hydro, omega, np.zeros(1)).reshape(-1, 6),
    )


def _motions() -> np.ndarray:
    """Return time, place, velocity and acceleration of the hull, four steps in each state."""
    cases = np.zeros((19, 18))
    for k in range(6):
        cases[1 + 2 * k, k], cases[2 + 2 * k, k], cases[13 + k, 12 + k] = MOVED[k], -MOVED[k], 1.0
    rows = np.repeat(cases, 4, axis=0)
    return np.column_stack([STEP * np.arange(len(rows)), rows])


def _run(deck: Deck, folder: Path, sea: dict, steps: int, motion: int) -> tuple[np.ndarray, ...]:
    """Return forces (t, 6) and wave elevation (t,)."""
    path = folder / "SeaState.dat"
    text = path.read_text()
    width = float(re.search(r"(\S+)\s+X_HalfWidth", text)[1])
    grid = {"NX": round(width / NODES) + 2, "WaveTMax": LENGTH, "WaveDT": STEP}
    text = set_values(text, {name: str(value) for name, value in (grid | sea).items()})
    path.write_text(text, encoding="utf-8")
    water = {"gravity": deck.gravity, "density": deck.density, "depth": deck.depth}
    text = DRIVER.format(steps=steps, step=STEP, motion=motion, **water)
    (folder / "driver.inp").write_text(text, encoding="utf-8")
    program = [find_program("hydrodyn_driver"), "driver.inp"]
    done = subprocess.run(program, cwd=folder, capture_output=True, text=True)
    if done.returncode:
        raise SystemExit(f"hydrodyn_driver: {done.stdout[-600:]}{done.stderr[-600:]}")
    forces = np.loadtxt(folder / "out.HD.out", skiprows=8)[:steps, 1:7]
    return forces, np.loadtxt(folder / "out.out", skiprows=8)[:steps, 1]


def _difference(found: np.ndarray, reference: np.ndarray) -> float:
    return 100 * np.abs(found - reference).max() / np.abs(reference).max()


def compared(path: Path) -> str:
    """Return the row of a deck."""
    deck = read_deck(path)
    hydro = deck_hydro(deck)
    if hydro.excitation is None:
        raise FormatError(deck.hydrodyn.coefficients, expected="wave forces (.3)", found="none")
    with TemporaryDirectory() as folder:
        reference = by_hydrodyn(deck, Path(folder))
    found = by_fowtio(deck, hydro, reference.omega)
    blocks = (slice(0, 3), slice(3, 6))  # of translations and rotations
    cells = [
        max(_difference(getattr(found, name)[s, s], getattr(reference, name)[s, s]) for s in blocks)
        for name in ("stiffness", "added_mass")
    ]
    cells += [_difference(found.force[:, k], reference.force[:, k]) for k in (0, 2, 4)]
    return f"| {path.stem} | " + " | ".join(f"{cell:.2f}" for cell in cells) + " |"


def main() -> None:
    """Print the table."""
    folder, pattern = Path(sys.argv[1]), sys.argv[2] if len(sys.argv) > 2 else ""
    print("| deck | stiffness | added mass | wave force, surge | heave | pitch |")
    print("|---|---|---|---|---|---|")
    for line in (folder / "decks.txt").read_text().split():
        if re.search(pattern, line):
            try:
                print(compared(folder / line), flush=True)
            except FormatError as error:
                print(f"| {Path(line).stem} | {error} |", flush=True)


if __name__ == "__main__":
    main()
