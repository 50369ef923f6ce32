"""What takes the place of a wind speed or a wave period that a record lacks.

Theory: docs/theory/methods.md#long-term-statistics
"""

from __future__ import annotations

import numpy as np

from fowtio_model.environment.metocean.joint_distribution import (
    HEIGHT,
    PERIOD,
    WIND,
    Dependence,
    JointDistribution,
    Variable,
    constant,
)

# The fit of the source thesis to FINO 1 in the North Sea. For Hs from 2 to 19 m, its median lies
# where DNV-RP-C205, 3.5.5, expects JONSWAP seas: Tp / sqrt(Hs) is 3.6 to 5 s/sqrt(m).
WIND_SEA_PERIOD = Variable(
    name=PERIOD,
    family="lognormal_variance",
    parameters={
        "mean_log": Dependence(form="power", coefficients=(1.1884, 0.524, 0.4328), given=HEIGHT),
        "variance_log": Dependence(
            form="exponential", coefficients=(0.0146, 0.2076, -1.2701), given=HEIGHT
        ),
    },
)


def site_distribution(
    fitted: JointDistribution, weibull: tuple[float, float] | None = None
) -> JointDistribution:
    """Complete a fitted distribution to wind speed, Hs and Tp, by assuming what it lacks.

    Parameters
    ----------
    fitted : JointDistribution
        The distribution of a record. If it has no Tp, it gets the periods of a wind sea.
    weibull : (float, float), optional
        Scale [m/s] and shape of the wind speed, which are used if `fitted` has no wind.

    Raises
    ------
    ValueError
        If `fitted` has no wind speed and `weibull` is None.
    """
    variables = fitted.variables
    if PERIOD not in fitted.names:
        variables = (*variables, WIND_SEA_PERIOD)
    if WIND in fitted.names:
        return JointDistribution(variables=variables)
    if weibull is None:
        raise ValueError("there is no distribution of the wind speed")
    scale, shape = map(constant, weibull)
    wind = Variable(name=WIND, family="weibull", parameters={"scale": scale, "shape": shape})
    return JointDistribution(variables=(wind, *variables), unknown_dependence=True)


def paired_wind(height: np.ndarray, duration: np.ndarray, scale: float, shape: float) -> np.ndarray:
    """Assign a wind speed (states,) [m/s] to each sea state of a record that has no wind.

    It is the speed that a Weibull distribution exceeds as often as the record exceeds that Hs.

    Parameters
    ----------
    height, duration : (states,) array
        Hs and duration of each sea state. NaN in Hs gives NaN.
    scale, shape : float
        Weibull scale [m/s] and shape [-] of the wind speed.
    """
    known = np.flatnonzero(np.isfinite(height))
    # Equal heights get different ranks, so that rounded heights leave no gaps in the wind speeds.
    ascending = known[np.argsort(height[known], kind="stable")]
    fraction = duration[ascending] / duration[ascending].sum()
    cdf = np.cumsum(fraction) - fraction / 2
    speed = np.full(len(height), np.nan)
    speed[ascending] = scale * (-np.log1p(-cdf)) ** (1 / shape)  # inverse Weibull CDF
    return speed
