"""Two floaters with a shared line in white noise, compared with FAST.Farm.

    python -m validation.scripts.fast_farm          # prints the comparison
    python -m validation.scripts.fast_farm FOLDER   # first renews the reference, in 17 minutes

The waves repeat, and the statistics are those of their last whole period. The resonances of the
coupled modes dominate σ; `wave_std` is its part above 0.05 Hz.
"""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

import numpy as np
import pandas as pd

import fowtio
from fowtio.openfast.runs import find_program
from fowtio_model.frequencies import band_edges
from validation.tools.tables import print_table

VALIDATION = Path(__file__).resolve().parent.parent
DECK = Path("shared_mooring/input/pair.fstf")
REFERENCE = VALIDATION / "shared_mooring/reference/fast_farm.csv"
PERIOD = 1800.0  # s, WaveTMax
WAVE_BAND = 0.05  # Hz
CHANNELS = {
    **dict.fromkeys(("PtfmSurge", "PtfmSway", "PtfmHeave", "TTDspFA"), 1.0),
    **dict.fromkeys(("PtfmRoll", "PtfmPitch", "PtfmYaw"), np.pi / 180),
    "TwrBsMyt": 1e3,
    "NcIMUTAxs": 1.0,
}
"""Channels of the turbines, with their factors to SI units."""


def simulate(folder: Path) -> None:
    """Run FAST.Farm on a copy of the deck."""
    for name in ("shared_mooring", "oc4_deepcwind"):
        shutil.copytree(VALIDATION / name / "input", folder / name / "input", dirs_exist_ok=True)
    subprocess.run([find_program("FAST.Farm"), DECK.name], cwd=folder / DECK.parent, check=True)


def statistics(folder: Path) -> pd.DataFrame:
    """Return mean and standard deviations of the records of `simulate`, in SI units."""
    deck, rows = folder / DECK, {}
    for floater in ("T1", "T2"):
        series = fowtio.read_timeseries(deck.with_suffix(f".{floater}.outb"))
        for name, unit in CHANNELS.items():
            rows[f"{floater}.{name}"] = _of_record(series.time, series.channel(name) * unit)
    lines = pd.read_csv(deck.with_suffix(".FarmMD.MD.out"), sep=r"\s+", skiprows=[*range(6), 7])
    for name, column in (
        {f"T[{k}]": f"FAIRTEN{k}" for k in range(1, 6)} | {"T_a[5]": "ANCHTEN5"}
    ).items():
        rows[name] = _of_record(lines["Time"].to_numpy(), lines[column].to_numpy())
    return pd.DataFrame.from_dict(rows, "index", columns=["mean", "std", "wave_std"])


def _of_record(time: np.ndarray, values: np.ndarray) -> tuple[float, float, float]:
    values = values[time > time[-1] - PERIOD + 1e-3]
    lines = np.fft.rfft(values)[round(WAVE_BAND * PERIOD) :] / len(values)
    return values.mean(), values.std(), np.sqrt(2) * np.linalg.norm(lines)


def comparison() -> pd.DataFrame:
    """Return FAST.Farm's statistics with the means of the model and its relative errors."""
    results = fowtio.analyse_farm(fowtio.build_farm(VALIDATION / DECK))
    item, table = results[0], pd.read_csv(REFERENCE, index_col="channel")
    spectra = dict(zip(item.tensions.names, item.tension_spectra.T, strict=True))
    for floater, own in item.floaters.items():
        spectra |= {
            f"{floater}.{n}": s for n, s in zip(own.channels.names, own.spectra.T, strict=True)
        }
    weights = np.diff(np.maximum(band_edges(item.omega), 2 * np.pi * WAVE_BAND))
    waves = np.sqrt([spectra[name] @ weights for name in table.index])
    model = results.to_pandas().loc[item.case.name].loc[table.index]
    return table.assign(
        model_mean=model["mean"],
        std_error=model["std"] / table["std"] - 1,
        wave_std_error=waves / table["wave_std"] - 1,
    )


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        simulate(Path(argument))
        statistics(Path(argument)).to_csv(REFERENCE, float_format="%.5g", index_label="channel")
    headings = {"std_error": "error of σ [%]", "wave_std_error": "above 0.05 Hz [%]"}
    print_table(100 * comparison()[list(headings)].rename(columns=headings))
