"""A synthetic hindcast with wind sea, swell, current and directions, as a record or a table."""

from pathlib import Path

import numpy as np
import pandas as pd
from scipy.signal import lfilter
from scipy.stats import norm, weibull_min


def write_record(path: Path, rows: int, step: int = 1) -> Path:
    """Write the `record`."""
    record(rows, step).to_csv(path, index=False, float_format="%.3f")
    return path


def write_table(path: Path, rows: int) -> Path:
    """Write a year of load cases, each with wind sea and swell, that version 0.3.0 also reads."""
    _, wind, turn, *seas, current, towards = record(rows, 25).to_numpy().T
    lines = ["Name,WindSpeed,Turbulence,Turbine,WindDir,Current,CurrentDir,Hours,Hs,Tp,WaveDir"]
    for k in range(rows):
        turbine = "operating" if 4 <= wind[k] <= 25 else "idling"
        common = f"h{k},{max(wind[k], 1):.3f},B,{turbine},{(90 - turn[k]) % 360 - 180:.1f},"
        common += f"{current[k]:.3f},{90 - towards[k]},{8766 / rows:.6f}"
        for height, period, heading in (seas[:3], seas[3:]):
            lines += [
                f"{common},{height[k]:.3f},{period[k]:.3f},{(90 - heading[k]) % 360 - 180:.1f}"
            ]
    path.write_text("\n".join(lines), encoding="utf-8")
    return path


def record(rows: int, step: int) -> pd.DataFrame:
    """Return rows every `step` hours. All quantities are correlated over about a day."""
    memory, hours = np.exp(-step / 18), step * np.arange(rows)
    noise = np.random.default_rng(0).standard_normal((rows + 200, 10))
    z = lfilter([np.sqrt(1 - memory**2)], [1, -memory], noise, axis=0)[200:].T
    season = 1 + 0.2 * np.cos(2 * np.pi * hours / 8766)
    wind = season * weibull_min.ppf(norm.cdf(z[0]), 2.2, scale=10.5)
    direction = np.degrees(np.arctan2(z[1] - 0.8, z[2] - 0.4))
    sea = (0.1 + 0.011 * wind**1.9) * np.exp(0.2 * z[3])
    columns = {
        "time": pd.Timestamp("2001-01-01") + pd.to_timedelta(hours, "h"),
        "wind speed at 90 m (m/s)": wind,
        "wind from direction (deg)": direction % 360,
        "wind sea Hs (m)": sea,
        "wind sea Tp (s)": (1.2 + 3.9 * np.sqrt(sea)) * np.exp(0.05 * z[4]),
        "wind sea from direction (deg)": (direction + 20 * z[5]) % 360,
        "swell Hs (m)": season * 1.1 * np.exp(0.45 * z[6]),
        "swell Tp (s)": 11.0 * np.exp(0.15 * z[7] + 0.05 * z[6]),
        "swell from direction (deg)": (290 + 30 * z[8]) % 360,
        "current speed (m/s)": np.abs(0.25 * np.sin(2 * np.pi * hours / 12.42) + 0.08 * z[9]),
        "current to direction (deg)": np.where(np.sin(2 * np.pi * hours / 12.42) > 0, 40, 220),
    }
    return pd.DataFrame(columns)
