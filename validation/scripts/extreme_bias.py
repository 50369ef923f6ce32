"""Bias of the peaks of the scorecard's references: `python -m validation.scripts.extreme_bias`.

Gaussian records with the stored spectrum of each fore-aft nacelle acceleration are reduced as the
references are. Their estimated peak is compared with the true mean of their hourly extremes.
"""

import numpy as np
import xarray as xr

from validation.tools.scorecard.report import FOLDER
from validation.tools.scorecard.seeds import expected_maximum

STEP, HOUR, TRIALS = 0.05, 3600.0, 100


def bias(reference: xr.Dataset, rng: np.random.Generator) -> float:
    """Return the median estimate of the peak over its true expected value, less one."""
    seeds, batches = reference.batch_maximum.shape
    count, edges = round(HOUR / STEP), reference.band_edge_hz.values
    below = np.r_[0.0, reference.band_variance.mean("seed").cumsum()]
    size = np.sqrt(np.diff(np.interp(np.arange(count // 2 + 2) / HOUR, edges, below)))
    estimates, true = [], []
    for _ in range(TRIALS):
        hours = np.fft.irfft(size * np.exp(2j * np.pi * rng.random((seeds, len(size)))))
        records = hours[:, : round(reference.duration_s / STEP)].reshape(seeds, batches, -1, 1)
        sides = (sign * records for sign in (1, -1))
        estimates.append(
            max(expected_maximum(s.max(2), HOUR / reference.duration_s) for s in sides)
        )
        true.append(np.ptp(hours, axis=1).mean() / 2)
    return np.median(estimates) / np.mean(true) - 1


if __name__ == "__main__":
    random, found = np.random.default_rng(0), []
    for study in sorted(FOLDER.glob("*mw/study.fowt")):
        for path in sorted(study.parent.glob("*.nc")):
            stored = xr.load_dataset(path, engine="h5netcdf").sel(channel="NcIMUTAxs")
            found.append(bias(stored, random))
    print(f"{len(found)} references; median bias {100 * np.median(found):+.1f} %")
