"""Energy yield of a turbine on a heeling floater, and the levelised cost of energy.

Theory: docs/how-to/new_floaters.md#quantities
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import HOURS_PER_YEAR


@dataclass(frozen=True, kw_only=True)
class Finance:
    """Terms of the cost of energy other than hull, moorings and anchors.

    Attributes
    ----------
    other_cost : float
        Turbine, installation and grid connection [EUR].
    yearly_cost : float
        Operation and maintenance [EUR a year].
    discount_rate : float
        Yearly rate, as a fraction.
    """

    other_cost: float = 0.0
    yearly_cost: float = 0.0
    discount_rate: float = 0.0


@dataclass(frozen=True, eq=False, kw_only=True)
class PowerCurve:
    """Power over the wind speed: ascending wind speeds [m/s], and the power at each [W]."""

    wind_speed: np.ndarray
    power: np.ndarray

    def at(self, wind_speed: ArrayLike) -> np.ndarray:
        """Return the power (...) [W]; below the curve it falls with the cube of the wind speed."""
        wind = np.asarray(wind_speed, dtype=float)
        lowest = self.wind_speed[0]
        below = self.power[0] * (np.minimum(wind, lowest) / lowest) ** 3
        return np.where(wind < lowest, below, np.interp(wind, self.wind_speed, self.power))


def yearly_energy(
    curve: PowerCurve,
    wind_speed: ArrayLike,
    probability: ArrayLike,
    pitch: ArrayLike,
    shaft_tilt: float = 0.0,
) -> np.ndarray:
    """Return the energy of a year [MWh].

    The power follows from the wind speed along the shaft. The curve already includes the shaft
    tilt, so only the further inclination by the mean pitch reduces that wind speed.

    Parameters
    ----------
    curve : PowerCurve
        Power of the upright turbine.
    wind_speed, probability : (cases,) array
        Mean wind speeds of the operating load cases [m/s], and their fractions of the time.
    pitch : (..., cases) array
        Mean pitch of the floater in these load cases [rad].
    shaft_tilt : float
        As in ElastoDyn, it is negative if the upwind end of the shaft is raised [rad]. A positive
        pitch raises that end further.
    """
    inclination = np.asarray(pitch) - shaft_tilt
    power = curve.at(np.asarray(wind_speed) * np.cos(inclination) / np.cos(shaft_tilt))
    return HOURS_PER_YEAR * 1e-6 * (power * np.asarray(probability)).sum(axis=-1)


def levelised_cost(
    cost: ArrayLike, energy: ArrayLike, finance: Finance, years: float
) -> np.ndarray:
    """Return the levelised cost of energy [EUR/MWh].

    Parameters
    ----------
    cost : (...) array
        Cost of hull, moorings and anchors [EUR].
    energy : (...) array
        Yearly energy yield [MWh].
    finance : Finance
        All other costs, and the discount rate.
    years : float
        Lifetime over which the capital is repaid in equal annuities.
    """
    rate = finance.discount_rate
    annuity = rate / (1 - (1 + rate) ** -years) if rate > 0 else 1 / years
    capital = np.asarray(cost) + finance.other_cost
    return (annuity * capital + finance.yearly_cost) / np.asarray(energy)
