"""Turbulent wind and the closed-loop rotor as forces."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from model.dynamics.dofs import Dofs, reindex
from model.dynamics.excitation import Excitation
from model.dynamics.force import Force, LinearTerms
from model.rotor.response import ROTOR_SIGNALS, RotorResponse


@dataclass(frozen=True, eq=False)
class TurbulentWind(Force):
    """Quasi-steady wind loads, given per unit of each wind input of `Excitation` (4, d)."""

    per_input: np.ndarray
    dofs: Dofs
    name: str = "turbulent wind"

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return the excitation, which is the same at all frequencies."""
        waves = np.zeros((len(self.dofs), len(excitation.heading)))
        return LinearTerms(excitation=np.hstack([waves, self.per_input.T]))


@dataclass(frozen=True, eq=False)
class RotorFeedback(Force):
    """The equations of `ROTOR_SIGNALS`, which respond to the wind and to the nacelle velocity."""

    response: RotorResponse
    dofs: Dofs
    name: str = "rotor"

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Interpolate the closed-loop frequency responses."""
        omega = excitation.omega
        feedback = -1j * omega * self.response.to_velocity(omega, self.dofs)
        force = np.zeros(
            (len(omega), len(ROTOR_SIGNALS), len(excitation.heading) + 1), dtype=complex
        )
        force[..., -1] = self.response.to_wind_at(omega).T
        return LinearTerms(
            dynamic_stiffness=np.moveaxis(reindex(feedback, ROTOR_SIGNALS, self.dofs, 0), -1, 0),
            excitation=reindex(force, ROTOR_SIGNALS, self.dofs, 1),
        )
