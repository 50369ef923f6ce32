"""Compare the controller of fowtio with ROSCO's library.

    pip install rosco
    python validation/scripts/rosco_controller.py [DISCON.IN] [VARIANT ...]

Both get the same small harmonic changes of the generator speed and of the nacelle's motion about an
operating point, below and above rated wind, for the controller of the input file and for variants
of it. The largest differences of blade pitch and torque are printed, in per cent and degrees, at
frequencies with at least 5 % of the largest response.
"""

from __future__ import annotations

import ctypes
import os
import re
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from importlib.util import find_spec
from multiprocessing import get_context
from pathlib import Path

import numpy as np

from fowtio.formats.openfast.discon import read_discon
from fowtio.formats.openfast.rotor_table import read_rotor_table
from model.turbine.aero.performance import rotor_performance
from model.turbine.control.simulation import ControlledRotor, RotorStep
from model.turbine.control.time_step import PITCH, SPEED, TORQUE

OWN = Path(__file__).parents[2] / "validation/oc4_deepcwind/input/DISCON.IN"
STEP, SETTLING = 0.0125, 300.0  # s
FADING = (
    50.0,
    100.0,
)  # s, time constants of what remains then of the library's first estimate of the wind
OF_SPEED, OF_MOTION = (0.06, 0.14, 0.32, 0.72), (0.1, 0.34, 0.52)  # rad/s, none a sum of others
LENGTH = 2 * np.pi / 0.02  # s, whole periods of all
SMALL = 2e-4  # of the speed; rad/s or m/s of the nacelle
WINDS = (8.0, 18.0)
NOTCH = {"F_NumNotchFilts": 1, "F_NotchFreqs": 2.0, "F_NotchBetaNum": 0.0, "F_NotchBetaDen": 0.25}
FLOATING = {"Fl_n": 1, "Fl_U": 0.0, "F_FlCornerFreq": "0.2 1.0", "F_FlHighPassFreq": 0.01}
PEAK = {"PS_BldPitchMin_N": 3, "PS_WindSpeeds": "3 12 25", "PS_BldPitchMin": "0 0.05 0.1"}
VARIANTS: dict[str, dict[str, object]] = {
    "as it is": {},
    "second-order filter": {"F_LPFType": 2, "F_LPFDamping": 0.7},
    "notch filter": {**NOTCH, "F_GenSpdNotch_N": 1, "F_GenSpdNotch_Ind": 1},
    "constant power": {"VS_ConstPower": 1},
    "torque of the square of the speed": {"VS_ControlMode": 1},
    "speed from the power": {"VS_ControlMode": 3},
    "speed from the torque": {"VS_ControlMode": 4},
    "no torque control": {"VS_ControlMode": 0},
    "immersion estimator": {"WE_Mode": 1, "WE_Gamma": 30.0},
    "peak shaving": {**PEAK, "PS_Mode": 1},
    "translational feedback": {**FLOATING, "Fl_Mode": 1, "Fl_Kp": 0.05},
    "rotational feedback": {**FLOATING, "Fl_Mode": 2, "Fl_Kp": -5.0},
}


def library() -> Path | None:
    """Return ROSCO's library, None when it is not installed."""
    found = find_spec("rosco")
    folders = [] if found is None else list(found.submodule_search_locations or [])
    return next((p for f in folders for p in Path(f).glob("lib/libdiscon.*")), None)


def written(source: Path, changes: dict[str, object], folder: Path) -> Path:
    """Write an input file with other values, and with those that it lacks."""
    text = source.read_text(encoding="utf-8", errors="replace")
    table = re.search(r'"([^"]+)"\s*!\s*PerfFileName', text)
    changes = {"PerfFileName": f'"{source.parent / table[1]}"', **changes}
    for name, value in changes.items():
        line = f"{value} ! {name}"
        text, count = re.subn(rf"^[^!\n]*!\s*{name}\b.*$", lambda _, x=line: x, text, flags=re.M)
        text += "" if count else f"\n{line}\n"
    out = folder / "DISCON.IN"
    out.write_text(text)
    return out


def inputs(speed: float) -> tuple[np.ndarray, ...]:
    """Return time, generator speed, velocity or rate of the nacelle, and its acceleration."""
    time = np.arange(0.0, SETTLING + LENGTH, STEP)
    omega = np.array(OF_MOTION)[:, None]
    turning = speed * (1 + SMALL * np.sin(np.outer(OF_SPEED, time)).sum(axis=0))
    moved = SMALL * np.sin(omega * time).sum(axis=0)
    return time, turning, moved, SMALL * (omega * np.cos(omega * time)).sum(axis=0)


def run_library(path: str, source: str, wind: float, start: tuple[float, ...]) -> np.ndarray:
    """Return pitch and torque (2, t) of ROSCO's library through its Bladed interface."""
    speed, pitch, torque, ratio, efficiency = start
    os.chdir(Path(source).parent)
    call, swap = ctypes.CDLL(path).DISCON, np.zeros(3000, np.float32)
    failed, message = ctypes.c_int(0), ctypes.create_string_buffer(1024)
    time, turning, _, acceleration = inputs(speed)
    out = np.empty((2, len(time)))
    for k, t in enumerate(time):
        swap[[0, 1, 2]] = k > 0, t, STEP
        swap[[3, 32, 33]], swap[[19, 20, 22, 26]] = (
            pitch,
            (turning[k], turning[k] / ratio, torque, wind),
        )
        swap[14] = turning[k] * torque * efficiency
        swap[[52, 82]], swap[60] = acceleration[k], 3
        swap[[48, 49, 50, 51]] = 1024, len(source) + 1, 4, 1024
        call(
            swap.ctypes.data_as(ctypes.POINTER(ctypes.c_float)),
            ctypes.byref(failed),
            ctypes.c_char_p(source.encode()),
            ctypes.c_char_p(b"sim"),
            message,
        )
        if failed.value < 0:
            raise RuntimeError(message.value.decode(errors="replace").strip())
        pitch, torque = out[:, k] = float(swap[41]), float(swap[46])
    return out


def run_model(rotor: ControlledRotor, wind: float, speed: float) -> np.ndarray:
    """Return pitch and torque (2, t) of the controller in fowtio."""
    advance = RotorStep(rotor, STEP)
    state, place = advance.start(wind), np.full(1, wind)
    state[SPEED] = speed / rotor.gear_ratio
    time, turning, moved, _ = inputs(speed)
    out = np.empty((2, len(time)))
    for k in range(len(time)):
        motion = moved[k : k + 1]
        state, _ = advance.control_at(
            state, turning[k : k + 1] / rotor.gear_ratio, place, motion, motion
        )
        out[:, k] = state[PITCH, 0], state[TORQUE, 0] / rotor.gear_ratio
    return out


def harmonics(series: np.ndarray) -> np.ndarray:
    """Return complex amplitudes (2, n) of two time series after they have settled."""
    time = np.arange(series.shape[1]) * STEP
    late, omega = time >= SETTLING, np.array(OF_SPEED + OF_MOTION)[:, None]
    rest = time**0, time, *(np.exp(-time / constant) for constant in FADING)
    basis = np.vstack([np.cos(omega * time), np.sin(omega * time), *rest])[:, late]
    found = np.linalg.lstsq(basis.T, series[:, late].T, rcond=None)[0].T
    return found[:, : len(omega)] - 1j * found[:, len(omega) : 2 * len(omega)]


def compare(task: tuple[Path, Path, str, float]) -> str:
    """Return one line of the comparison."""
    path, source, name, wind = task
    with tempfile.TemporaryDirectory() as folder:
        file = written(source, VARIANTS[name], Path(folder))
        discon = read_discon(file)
        table = read_rotor_table(discon.performance_file)
        rotor = ControlledRotor(
            performance=rotor_performance(table, 63.0, 1.225),
            inertia=43784725.0,
            controller=discon.controller,
            control_step=STEP,
            gear_ratio=97.0,
        )
        state = RotorStep(rotor, STEP).start(wind)[:, 0]
        efficiency = rotor.controller.torque.efficiency
        start = (state[SPEED] * 97, state[PITCH], state[TORQUE] / 97, 97.0, efficiency)
        try:
            theirs = harmonics(run_library(str(path), str(file), wind, start))
        except RuntimeError as error:
            return f"{name:35s} {wind:4.0f} m/s   {error}"
    ours = harmonics(run_model(rotor, wind, start[0]))
    cells = []
    for label, a, b, scale in zip(("pitch", "torque"), ours, theirs, (1.0, start[2]), strict=True):
        moves = np.abs(b) > max(0.05 * np.abs(b).max(), 1e-6 * scale)
        if not moves.any():
            cells.append(
                f"{label} constant{'' if np.abs(a).max() < 1e-6 * scale else ', ours not'}"
            )
            continue
        ratio = a[moves] / b[moves]
        size, angle = (
            np.abs(np.abs(ratio) - 1).max() * 100,
            np.abs(np.degrees(np.angle(ratio))).max(),
        )
        cells.append(f"{label} {size:.2f} % {angle:.2f} deg")
    return f"{name:35s} {wind:4.0f} m/s   {',  '.join(cells)}"


def main() -> None:
    path, source = library(), Path(sys.argv[1] if sys.argv[1:] else OWN).resolve()
    if path is None:
        sys.exit("ROSCO's library is not installed: pip install rosco")
    wanted = sys.argv[2:] or VARIANTS
    tasks = [(path, source, name, wind) for name in wanted for wind in WINDS]
    with ProcessPoolExecutor(1, mp_context=get_context("spawn"), max_tasks_per_child=1) as pool:
        for line in pool.map(compare, tasks):
            print(line, flush=True)


if __name__ == "__main__":
    main()
