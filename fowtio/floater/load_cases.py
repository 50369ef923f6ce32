"""Load cases that a new study starts with."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.study.site import Site
from model.environment.sea import shortest_period
from model.metocean.bins import expected_sea
from model.metocean.contours import highest_sea, level_range, reliability_index

RETURN_PERIOD = 50.0  # years
_OPERATION = {"below_rated": 0.7, "rated": 1.05, "above_rated": 1.6}  # wind over rated wind
_SEAS = ((1.3, 8.0), (2.1, 9.0), (3.6, 10.5))  # Hs [m] and Tp [s] without a site
_STORM = (40.0, 9.5, 13.5)  # wind [m/s], Hs and Tp without a site


def initial_cases(rated: float, hub_height: float, site: Site | None = None) -> list[dict]:
    """Return load cases below, at and above rated wind, and a storm with the turbine parked.

    Parameters
    ----------
    rated : float
        Rated wind speed [m/s].
    hub_height : float
        [m]
    site : Site, optional
        Gives the expected sea of each wind speed, and wind and highest sea of 50 years.

    Returns
    -------
    list of dict
        Rows of a study file by key.
    """
    speeds = np.round(rated * np.array(list(_OPERATION.values())), 1)
    seas, storm, turbulence = list(_SEAS), list(_STORM), site.turbulence if site else "B"
    if site is not None:
        to_hub = replace(site, hub_height=hub_height).to_hub
        seas = list(zip(*expected_sea(site.model, to_hub, speeds), strict=True))
        beta = reliability_index(RETURN_PERIOD, site.state_duration)
        wind = level_range(site.model, beta)[1] * to_hub
        storm = [wind, *highest_sea(site.model, beta)[1:]]
    rows = [
        _row(name, speed, sea, turbulence=turbulence)
        for name, speed, sea in zip(_OPERATION, speeds, seas, strict=True)
    ]
    return [*rows, _row("storm", storm[0], storm[1:], turbulence=0.11, turbine="parked")]


def _row(name: str, speed: float, sea, **further) -> dict:
    """Return a load case; fitted distributions also give seas that would break."""
    height = round(float(sea[0]), 2)
    period = max(float(sea[1]), 1.01 * shortest_period(height))
    return {
        "name": name,
        "wind_speed": round(float(speed), 1),
        "spectrum": "jonswap",
        "significant_height": height,
        "peak_period": round(period, 1),
        **further,
    }
