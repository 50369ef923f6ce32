"""Turbulent wind and the closed-loop rotor as forces."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

import numpy as np

from model.dynamics.dofs import Dofs, reindex
from model.dynamics.excitation import Excitation
from model.dynamics.force import Force, LinearTerms
from model.turbine.control.response import ROTOR_SIGNALS, RotorResponse


@dataclass(frozen=True, eq=False)
class TurbulentWind(Force):
    """The wind loads of `Excitation.wind_loads`, or else constant ones per wind input (4, d)."""

    per_input: np.ndarray
    dofs: Dofs
    name: str = "turbulent wind"

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return the excitation."""
        loads = self.per_input.T[None] if excitation.wind_loads is None else excitation.wind_loads
        before = len(excitation.heading), 0
        return LinearTerms(excitation=np.pad(loads[:, : len(self.dofs)], [(0, 0), (0, 0), before]))


@dataclass(frozen=True, eq=False)
class AerodynamicLag(Force):
    """Dynamic inflow and unsteady aerofoils: loads (n, d or more, d) per motion over frequency."""

    loads: Callable[[np.ndarray], np.ndarray]
    dofs: Dofs
    name: str = "unsteady aerodynamics"

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return the dynamic stiffness."""
        return LinearTerms(dynamic_stiffness=-self.loads(excitation.omega)[:, : len(self.dofs)])


@dataclass(frozen=True, eq=False)
class RotorFeedback(Force):
    """The equations of `ROTOR_SIGNALS`, which respond to the wind and to the nacelle velocity."""

    response: RotorResponse
    dofs: Dofs
    name: str = "rotor"

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Interpolate the closed-loop frequency responses."""
        by_motion, by_wind = self.response.equations(excitation.omega, self.dofs)
        force = np.pad(by_wind[..., None], [(0, 0), (0, 0), (len(excitation.heading), 0)])
        change = self.response.mean_change
        return LinearTerms(
            mean_force=None if change is None else reindex(change, ROTOR_SIGNALS, self.dofs),
            dynamic_stiffness=reindex(-by_motion, ROTOR_SIGNALS, self.dofs, 1),
            excitation=reindex(force, ROTOR_SIGNALS, self.dofs, 1),
        )
