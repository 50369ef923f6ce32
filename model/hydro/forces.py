"""Potential flow as forces: radiation, and wave excitation of first and second order."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from model.dynamics.dofs import PLATFORM, Dofs
from model.dynamics.excitation import Excitation
from model.dynamics.force import Force, LinearTerms
from model.hydro.coefficients import (
    HydroCoefficients,
    excitation_at,
    infinite_added_mass,
    radiation_at,
)


@dataclass(frozen=True, eq=False)
class PotentialFlow(Force):
    """Added mass, radiation damping and first-order wave excitation, without hydrostatics.

    Attributes
    ----------
    dofs : tuple of str
        One for each row of the coefficients, whose phases refer to the wave at the global origin.
    low_frequency : {"hold", "hydrostatic"}
        Continuation of the excitation below its lowest frequency; see `excitation_at`.
    """

    hydro: HydroCoefficients
    dofs: Dofs = PLATFORM.dofs
    name: str = "potential flow"
    low_frequency: str = "hold"

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Interpolate the coefficients; raise ValueError for a heading outside their range."""
        omega, heading = excitation.omega, excitation.heading
        added_mass, damping = radiation_at(self.hydro, omega)
        infinite, s, force = infinite_added_mass(self.hydro), 1j * omega[:, None, None], None
        if len(heading):
            force = excitation_at(self.hydro, omega, heading, low_frequency=self.low_frequency)
            force = force.transpose(1, 2, 0)
        memory = s**2 * (added_mass - infinite) + s * damping
        return LinearTerms(mass=infinite, dynamic_stiffness=memory, excitation=force)


@dataclass(frozen=True, eq=False)
class SecondOrderWaves(Force):
    """Mean drift, and the forces at difference and sum frequencies; see `slow_drift`."""

    dofs: Dofs = PLATFORM.dofs
    name: str = "second-order waves"

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return the force spectra, which are incoherent with the wave elevation."""
        return LinearTerms(residual_psd=excitation.added_force, mean_force=excitation.mean_force)
