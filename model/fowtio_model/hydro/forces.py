"""Potential flow as forces: radiation, and wave excitation of first and second order.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import product

import numpy as np

from fowtio_model.dynamics.dofs import PLATFORM, Dofs
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import Force, LinearTerms, NonlinearForce
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.hydro.coefficients import (
    HydroCoefficients,
    excitation_at,
    infinite_added_mass,
    radiation_at,
)
from fowtio_model.hydro.qtf import QTF
from fowtio_model.hydro.slow_drift import force_in_record
from fowtio_model.reuse import cached_property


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
        """Return the radiation and wave forces at the frequencies and headings of an excitation.

        Raises ValueError for a heading outside the data.
        """
        omega = excitation.omega
        added_mass, damping = radiation_at(self.hydro, omega)

        # The added mass at infinite frequency is a true mass; the rest is the fluid's memory.
        infinite = infinite_added_mass(self.hydro)
        s = 1j * omega[:, None, None]
        memory = s**2 * (added_mass - infinite) + s * damping

        force = None
        if len(excitation.heading):
            force = excitation_at(
                self.hydro, omega, excitation.heading, low_frequency=self.low_frequency
            )
            force = force.transpose(1, 2, 0)  # (frequencies, dofs, headings)
        return LinearTerms(mass=infinite, dynamic_stiffness=memory, excitation=force)


@dataclass(frozen=True, eq=False)
class SecondOrderWaves(Force):
    """Mean drift, and the forces at difference and sum frequencies; see `slow_drift`."""

    dofs: Dofs = PLATFORM.dofs
    name: str = "second-order waves"

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return the force spectra, which are incoherent with the wave elevation."""
        return LinearTerms(residual_psd=excitation.added_force, mean_force=excitation.mean_force)


@dataclass(frozen=True, eq=False)
class SecondOrderInRecord(Force, NonlinearForce):
    """The second-order forces of the wave groups in a record.

    Two waves of different headings have the mean of the QTFs of these headings.
    """

    qtfs: Sequence[QTF]
    record: PeriodicRecord
    dofs: Dofs = PLATFORM.dofs
    name: str = SecondOrderWaves.name
    weak = True

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the amplitudes (harmonics, 6) of the second-order wave forces, for any motion."""
        return self._amplitudes

    @cached_property
    def _amplitudes(self) -> np.ndarray:
        record = self.record
        step = record.time()[1]
        by_heading = record.series(record.waves)  # elevations (times, headings)
        force = np.zeros((len(by_heading), len(self.dofs)))
        for qtf, k, sign in product(self.qtfs, range(len(record.heading)), (1, -1)):
            # A QTF squares one record. The product of all waves a with those of one heading b is
            # therefore written as a b = ((a + b) / 2)² - ((a - b) / 2)².
            elevation = (by_heading.sum(axis=1) + sign * by_heading[:, k]) / 2
            force += sign * force_in_record(qtf, record.heading[k], elevation, step)
        return record.amplitudes(force)


@dataclass(frozen=True, eq=False)
class EulerYawSpring(Force, NonlinearForce):
    """What a yaw stiffness adds if it acts on OpenFAST's Euler angle, as HydroDyn's AddCLin does.

    To second order, that angle exceeds the yaw of `attitude` by half of roll times pitch.

    Attributes
    ----------
    stiffness : float
        Stiffness in yaw [N m/rad].
    heel : (2,) array
        Roll and pitch in the static equilibrium [rad].
    """

    stiffness: float
    heel: np.ndarray
    record: PeriodicRecord

    name = "yaw spring"
    dofs = ("roll", "pitch", "yaw")

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the moments (frequencies, 3)."""
        roll, pitch = (self.heel + self.record.series(motion[:, :2])).T
        moments = np.zeros_like(motion)
        moments[:, 2] = self.record.amplitudes(-self.stiffness * roll * pitch / 2)
        return moments
