"""Turbulent wind and the closed-loop rotor as forces.

Theory: docs/theory/turbine.md#coupling-with-the-floater
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

import numpy as np

from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import Force, LinearTerms
from fowtio_model.turbine.control.response import ROTOR_SIGNALS, RotorResponse


@dataclass(frozen=True, eq=False)
class TurbulentWind(Force):
    """The loads of `Excitation.wind_loads`, or else constant loads per wind input (4, dofs)."""

    per_input: np.ndarray
    dofs: Dofs
    name: str = "turbulent wind"
    depends_on_position = False

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return the loads per wind input, after zeros for the wave headings."""
        loads = self.per_input.T[None] if excitation.wind_loads is None else excitation.wind_loads
        padding = [(0, 0), (0, 0), (len(excitation.heading), 0)]
        return LinearTerms(excitation=np.pad(loads[:, : len(self.dofs)], padding))


@dataclass(frozen=True, eq=False)
class AerodynamicLag(Force):
    """Dynamic inflow and unsteady aerofoils: loads (frequencies, dofs or more, dofs) per motion."""

    loads: Callable[[np.ndarray], np.ndarray]
    dofs: Dofs
    name: str = "unsteady aerodynamics"
    depends_on_position = False

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return the dynamic stiffness."""
        return LinearTerms(dynamic_stiffness=-self.loads(excitation.omega)[:, : len(self.dofs)])


@dataclass(frozen=True, eq=False)
class RotorFeedback(Force):
    """The equations of `ROTOR_SIGNALS`, which respond to the wind and to the nacelle velocity."""

    response: RotorResponse
    dofs: Dofs
    name: str = "rotor"
    depends_on_position = False

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return the closed-loop frequency responses as terms in the equations of the signals.

        The `ROTOR_SIGNALS`, such as speed and thrust, are massless DOFs with unit stiffness. Each
        obeys signal = per_motion x + per_wind u + residual, for the motion x and the wind speed u.
        """
        per_motion, per_wind = self.response.equations(excitation.omega, self.dofs)
        # The inputs are the wave headings, which do not act on the rotor, and then the wind.
        force = np.pad(per_wind[..., None], [(0, 0), (0, 0), (len(excitation.heading), 0)])
        change = self.response.mean_change
        residual = self.response.residual_at(excitation.omega)
        if residual is not None:
            residual = reindex(residual, ROTOR_SIGNALS, self.dofs, 1, 2)
        return LinearTerms(
            residual_psd=residual,
            mean_force=None if change is None else reindex(change, ROTOR_SIGNALS, self.dofs),
            dynamic_stiffness=reindex(-per_motion, ROTOR_SIGNALS, self.dofs, 1),
            excitation=reindex(force, ROTOR_SIGNALS, self.dofs, 1),
        )
