"""Dynamic inflow: the wake of a rotor follows a change of wind, speed or pitch with a delay.

The induced wind of the wake in equilibrium passes two first-order filters. The blades experience
the wind less the delayed induced wind. Their loads are those in equilibrium in another wind, the
one whose wake leaves the same wind at the blades. `fowtio_model.turbine.control.time_step`
integrates these equations.

Source: Snel and Schepers (1995), model of S. Øye.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

FEEDTHROUGH = 0.6  # of the first filter


@dataclass(frozen=True, kw_only=True)
class DynamicInflow:
    """Delay of the wake of a rotor.

    Attributes
    ----------
    time_constant : float, optional
        τ₁ of the first filter [s]. The default follows from radius, wind and induction.
    """

    time_constant: float | None = None

    def response(
        self, omega: np.ndarray, radius: np.ndarray, induction: float, wind_speed: float
    ) -> np.ndarray:
        """Return the induced velocity (frequencies, sections) over its equilibrium value.

        Øye's filters are (1 + 0.6 iωτ₁) / (1 + iωτ₁) / (1 + iωτ₂) (Snel and Schepers 1995).

        Parameters
        ----------
        omega : (frequencies,) array
            Frequencies in the rotating frame, of either sign [rad/s].
        radius : (sections,) array
            Radii of the sections, ascending to the tip [m].
        induction, wind_speed : float
            Axial induction [-] and axial wind speed [m/s], averaged over the disk.
        """
        default_tau1 = 1.1 / (1 - 1.3 * min(induction, 0.5)) * radius[-1] / wind_speed
        tau2_over_tau1 = 0.39 - 0.26 * (radius / radius[-1]) ** 2
        tau1 = self.time_constant or default_tau1
        s = 1j * omega[:, None] * tau1
        return (1 + FEEDTHROUGH * s) / (1 + s) / (1 + tau2_over_tau1 * s)
