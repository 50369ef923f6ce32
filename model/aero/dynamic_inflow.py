"""Dynamic inflow: the wake of a rotor follows a change of wind, speed or pitch with a delay.

The induced wind of the wake in equilibrium passes two first-order filters. The blades experience
the wind less the delayed induced wind. Their loads are those in equilibrium in another wind, the
one whose wake leaves the same wind at the blades. `model.rotor.time_step` integrates these
equations.

References
----------
H. Snel and J. G. Schepers, Joint investigation of dynamic inflow effects and implementation of an
engineering method, ECN-C--94-107, 1995 (model of S. Øye).
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, kw_only=True)
class DynamicInflow:
    """Delay of the wake of a rotor.

    Attributes
    ----------
    time_constant : float, optional
        Of the first filter [s]. The default follows from radius, wind and induction.
    """

    time_constant: float | None = None
