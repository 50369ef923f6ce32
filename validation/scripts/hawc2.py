"""The lifetime DELs of the IEA 22 MW semisubmersible against those of HAWC2.

    python -m validation.scripts.hawc2 [VARIANT ...]

It needs the third-party deck and HAWC2's workbook; see validation/third_party.toml. Without a name,
all `VARIANTS` are computed. docs/validation/accuracy.md states the assumptions.
"""

from __future__ import annotations

import sys
from dataclasses import dataclass
from itertools import product

import numpy as np
import pandas as pd
import scipy

import fowtio
from fowtio_model.conventions import HOURS_PER_YEAR
from validation.tools.tables import print_table
from validation.tools.third_party import SHARED

DECK = SHARED / "decks/iea22_semi/IEA-22-280-RWT-Semi/IEA-22-280-RWT-Semi.fst"
WORKBOOK = (
    SHARED / "reference/iea22_hawc2/IEA-22-280-RWT-Semi_DLB_directional_equivalent_loads.xlsx"
)
# Of each channel: HAWC2's sensor, the angle of the moment [deg], and the Wöhler exponent.
SENSORS = {
    "TwrBsMyt": ("Tower base bending moment", 0, 4),
    "TwrBsMxt": ("Tower base bending moment", 90, 4),
    "YawBrMyp": ("Yaw bearing bending moment", 0, 4),
    "YawBrMxp": ("Yaw bearing bending moment", 90, 4),
    "RootMyb1": ("Blade 1 node 1 bending moment", 0, 10),
    "RootMxb1": ("Blade 1 node 1 bending moment", 90, 10),
}
# The hub wind speed [m/s] in bins of 3 m/s, with Hs [m] and Tp [s] of its normal sea state.
CONDITIONS = (
    *((4.0, 1.10, 8.52), (7.0, 1.24, 8.17), (10.0, 1.54, 7.65), (13.0, 2.00, 7.43)),
    *((16.0, 2.60, 7.64), (19.0, 3.34, 8.28), (22.0, 4.03, 8.99), (25.0, 4.78, 9.68)),
)
CUT_IN, CUT_OUT, MEAN_WIND = 3.0, 25.0, 10.0  # m/s
YEARS, CYCLES = 25.0, 1e7


@dataclass(frozen=True)
class Assumptions:
    """What the variants change: yaw errors [deg] with their shares, and the tower's damping."""

    yaw_errors: tuple[tuple[float, float], ...] = ((0.0, 1.0),)
    side_side_damping: float = 1.0  # factor on that of the deck


VARIANTS = {
    "aligned": Assumptions(),
    "yawed": Assumptions(yaw_errors=((-10.0, 0.25), (0.0, 0.5), (10.0, 0.25))),
    "undamped": Assumptions(side_side_damping=0.1),
}


def load_cases(assumed: Assumptions) -> list[fowtio.LoadCase]:
    """Return DLC 1.2 in class B and a Rayleigh distribution of the wind speed."""
    wind = scipy.stats.rayleigh(scale=MEAN_WIND * np.sqrt(2 / np.pi))
    cases = []
    for (speed, height, period), (yaw_error, share) in product(CONDITIONS, assumed.yaw_errors):
        low, high = wind.cdf(np.clip([speed - 1.5, speed + 1.5], CUT_IN, CUT_OUT))
        case = fowtio.LoadCase(
            name=f"{speed:g} m/s, yaw error {yaw_error:g}",
            wind_speed=speed,
            turbulence="B",
            yaw_error=np.radians(yaw_error),
            sea=fowtio.SeaState(significant_height=height, peak_period=period, gamma=1.0),
            hours=(high - low) * share * HOURS_PER_YEAR,
            safety=0.0,
        )
        cases.append(case)
    return cases


def hawc2_dels() -> pd.Series:
    """Return HAWC2's lifetime DELs [MN m] by channel."""
    table = pd.read_excel(WORKBOOK).set_index(["sensor_name", "angle", "m"])["value"]
    return pd.Series({name: table[sensor] / 1e3 for name, sensor in SENSORS.items()})


def fowtio_dels(assumed: Assumptions) -> pd.Series:
    """Return the lifetime DELs [MN m] of `fowtio loads` by channel, for `CYCLES` cycles."""
    settings = fowtio.FatigueSettings(years=YEARS, as_is=True)
    model = fowtio.build(DECK)
    damping = model.tower.damping_ratio * np.repeat([1.0, assumed.side_side_damping], 2)
    model = model.with_value("tower.damping_ratio", damping)
    study = fowtio.fatigue_study(model, cases=load_cases(assumed), settings=settings)
    design = study.design
    dels = design.equivalent_range * (study.seconds.sum() / CYCLES) ** (1 / design.exponent)
    return pd.Series(dels / 1e6, design.channels)[list(SENSORS)]


if __name__ == "__main__":
    comparison = pd.DataFrame({"HAWC2": hawc2_dels()})
    for variant in sys.argv[1:] or VARIANTS:
        comparison[variant] = fowtio_dels(VARIANTS[variant])
        comparison[f"{variant} [%]"] = 100 * (comparison[variant] / comparison["HAWC2"] - 1)
    print_table(comparison)
