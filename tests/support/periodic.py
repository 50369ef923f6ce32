"""A system in a periodic wave record with its quadratic drag, to test its linearisation."""

from dataclasses import dataclass

import numpy as np

from fowtio_model import fourier
from fowtio_model.dynamics.dofs import PLATFORM
from fowtio_model.dynamics.force import Force, NonlinearForce
from fowtio_model.dynamics.harmonic_balance import solve_periodic
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.system.response import system_forces


@dataclass(eq=False)
class GivenForce(Force, NonlinearForce):
    amplitudes: np.ndarray
    name = "given"
    dofs = PLATFORM.dofs
    weak = True

    def residual(self, motion):
        return self.amplitudes


def periodic_motion(system, mean, results, elevation, step, force=None):
    """Return the Fourier amplitudes (f, q) of the motion in head waves (t,) and a force (t, 6).

    The `results` are the `Solution.forces` of a linearisation.
    """
    waves = fourier.amplitudes(elevation)[: len(elevation) // 2, None]
    record = PeriodicRecord(len(elevation) * step, np.zeros(1), waves)
    forces = system_forces(system, mean, "relative")
    if force is not None:
        forces.append(GivenForce(record.amplitudes(force)))
    return solve_periodic(forces, system.dofs, mean.offset, record, results).motion
