"""Prescribed platform motions, and the response of a mooring file according to moordyn_driver.

The motion resembles that of a semisubmersible in a sea of Hs 6 m and Tp 11 s from 30°, with a slow
drift about a mean offset. It has fixed amplitudes and random phases, and one period is evaluated.
"""

import re
import shutil
import subprocess

import fatpack
import numpy as np
from scipy.spatial.transform import Rotation

from fowtio.formats.mooring.moordyn import read_moordyn
from fowtio.openfast.runs import find_program
from fowtio_model.environment.sea import SeaState, wave_spectrum

HEADING = np.radians(30)
SEA = SeaState(kind="jonswap", significant_height=6.0, peak_period=11.0, gamma=2.0)
ALONG = np.array([np.cos(HEADING), np.sin(HEADING), 0, 0, 0, 0])
MEAN = 4.0 * ALONG
STEP, WOHLER = 0.1, 4


def wave_motion(omega):
    """Return the platform motion (n, 6) per metre of wave amplitude [m, rad]."""
    decay = np.exp(-((omega[:, None] / 0.68) ** 2))
    tilt = 0.012 * np.array([0, 0, 0, -np.sin(HEADING), np.cos(HEADING), 0])
    return decay * (-1j * ALONG + np.eye(6)[2] + 1j * tilt)


def drift_spectrum(omega):
    """Return the spectrum of the slow drift along the heading, whose σ is 1 m."""
    return np.exp(-0.5 * ((omega - 0.06) / 0.015) ** 2) / (0.015 * np.sqrt(2 * np.pi))


def platform_motion(period, transient, seed, time_step):
    """Return time and motions (t, 6), which begin smoothly at the mean offset."""
    step = 2 * np.pi / period
    omega = np.arange(step, 2.0, step)
    waves, drift = np.exp(2j * np.pi * np.random.default_rng(seed).random((2, len(omega))))
    amplitude = np.sqrt(2 * step * wave_spectrum(SEA, omega) + 0j)[:, None] * wave_motion(omega)
    amplitude *= waves[:, None]
    amplitude += np.outer(np.sqrt(2 * step * drift_spectrum(omega)) * drift, ALONG)
    time = np.arange(0, transient + period + 1, time_step)
    ramp = np.sin(np.pi / 2 * np.minimum(time / 20, 1)) ** 2
    return time, MEAN + ramp[:, None] * (np.exp(1j * np.outer(time, omega)) @ amplitude).real


def coupled_columns(file, motion):
    """Return the positions of the coupled rods and points, as the driver reads them."""
    turn, columns = Rotation.from_rotvec(motion[:, 3:]), []
    for section, kind, first in (("rods", 2, 3), ("points", 1, 2)):
        for _, row in file.rows.get(section, []):
            if row[kind].lower() == "coupled":
                columns.append(motion[:, :3] + turn.apply(np.array(row[first : first + 3], float)))
                columns += [motion[:, 3:]] * (section == "rods")
    return np.hstack(columns)


def edited(path, time_step, segments, lines):
    """Return the text of a mooring file with other numerical options and with outputs.

    `lines` keeps the lines of these numbers alone; under a prescribed motion the legs of a mooring
    do not interact. `segments` multiplies their numbers of segments.
    """
    file, text = read_moordyn(path), path.read_text().splitlines()
    kept = [(i, row) for i, row in file.rows["lines"] if lines is None or int(row[0]) in lines]
    ends = {end for _, row in kept for end in row[2:4]}
    for i, _ in file.rows["lines"]:
        text[i - 1] = None
    for k, (i, row) in enumerate(kept, 1):
        text[i - 1] = " ".join([str(k), *row[1:5], str(segments * int(row[5])), "tK"])
    for section, kind, name in (("points", 1, "{}"), ("rods", 2, "R{}A")):
        for i, row in file.rows.get(section, []):
            if (
                len(kept) < len(file.rows["lines"])
                and row[kind].lower() == "free"
                and name.format(row[0]) not in ends
            ):
                text[i - 1] = re.sub("(?i)free", "Fixed", text[i - 1])
    text[file.options["dtm"][0] - 1] = f"{time_step} dtM\n{STEP} dtOut"
    head = "\n".join(filter(None, text)).split("OUTPUTS")[0]
    names = [f"{end}Ten{k + 1}" for end in ("Fair", "Anch") for k in range(len(kept))]
    return "\n".join([head + "OUTPUTS ---", *names, "END", "-" * 20, ""])


def simulate(
    path, folder, *, depth, period, transient, time_step, coupling_step, segments, lines, seed=1
):
    """Run moordyn_driver on a mooring file in a folder.

    The driver smooths the motion over ten coupling steps, so short ones need it sampled finely.
    """
    shutil.copytree(path.parent, folder, dirs_exist_ok=True, copy_function=shutil.copyfile)
    folder.chmod(0o755)
    (folder / "lines.dat").write_text(edited(path, time_step, segments, lines))
    time, motion = platform_motion(period, transient, seed, STEP * (coupling_step / 0.005) ** 1.5)
    columns = coupled_columns(read_moordyn(path), motion)
    np.savetxt(folder / "motion.txt", np.column_stack([time, columns]), fmt="%.9f")
    rows = ["MoorDyn driver", "", "---", "9.81 Gravity", "1025 rhoW", f"{depth} WtrDpth", "---"]
    rows += [
        '"lines.dat" MDInputFile',
        '"run" OutRootName',
        f"{time[-1]} TMax",
        f"{coupling_step} dtC",
    ]
    rows += ["1 InputsMode", '"motion.txt" InputsFile', "0 NumTurbines"]
    rows += ["---", "x y surge sway heave roll pitch yaw", "(m)"]
    rows += [" ".join(map(str, [0, 0, *MEAN])), "END", ""]
    (folder / "driver.inp").write_text("\n".join(rows))
    with (folder / "log.txt").open("w") as log:
        command = [find_program("moordyn_driver"), "driver.inp"]
        subprocess.run(command, cwd=folder, stdout=log, check=True)


def _record(path, period, transient):
    """Return the channels of an output file in the period after the transient."""
    words = path.read_text().split()  # long rows continue on further lines
    words = words[words.index("Time") :]
    count = words.index("(s)")
    values = np.array(words[2 * count :], dtype=float).reshape(-1, count)
    values = values[(values[:, 0] >= transient) & (values[:, 0] < transient + period)]
    return dict(zip(map(str.upper, words[:count]), values.T, strict=True))


def _figures(values, period):
    ranges = fatpack.find_rainflow_ranges(values, k=1024) if np.ptp(values) else np.zeros(1)
    equivalent = (np.sum(ranges**WOHLER) / period) ** (1 / WOHLER)
    return [float(f"{v:.6g}") for v in (values.mean(), values.std(), equivalent, values.max())]


def statistics(folder, period, transient, lines):
    """Return mean, σ, DEL at 1 Hz and maximum of end tensions and curvatures, by line number."""
    ends, out = _record(folder / "run.MD.out", period, transient), {}
    for k, number in enumerate(lines, 1):
        line = _record(folder / f"run.MD.Line{k}.out", period, transient)
        curvature = [_figures(v, period) for name, v in line.items() if "KURV" in name]
        out[str(number)] = {
            "T": _figures(ends[f"FAIRTEN{k}"], period),
            "T_a": _figures(ends[f"ANCHTEN{k}"], period),
        } | ({"curvature": curvature} if np.any(curvature) else {})
    return out
