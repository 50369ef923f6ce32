"""A small table of wind and wave conditions."""

import numpy as np
import pandas as pd

N = 30
RNG = np.random.default_rng(5)
TIME = pd.date_range("2020-02-28 20:00", periods=N, freq="h")
SPEED, HEIGHT, PERIOD = (
    np.round(RNG.uniform(3, 25, N), 2),
    np.round(RNG.uniform(0.5, 8, N), 2),
    np.round(RNG.uniform(4, 15, N), 2),
)


def frame(**more):
    return pd.DataFrame(
        {
            "time": TIME.strftime("%Y-%m-%d %H:%M"),
            "wind speed (m/s)": SPEED,
            "Hs (m)": HEIGHT,
            "Tp (s)": PERIOD,
        }
        | more
    )
