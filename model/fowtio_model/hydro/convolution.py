"""Radiation as a time-domain code computes it: a memory kernel of finite length.

The kernel follows from the damping, K(t) = 2/pi times the integral of B cos(omega t), at the
frequencies pi/T that a kernel of length T needs. Its transform gives the added mass and damping
that the time-domain code works with. They agree with the data as far as the data satisfy the
Kramers-Kronig relations and the kernel is long enough.

Source: Ogilvie (1964).

Theory: docs/theory/floater.md#consistency-of-added-mass-and-damping
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio_model.hydro.coefficients import (
    HydroCoefficients,
    excitation_at,
    infinite_added_mass,
    radiation_at,
)

# Steps by which the memory force of HydroDyn in OpenFAST 5 is late
HYDRODYN_LAG = 1.5


def memory_kernel(
    hydro: HydroCoefficients, length: float, step: float
) -> tuple[np.ndarray, np.ndarray]:
    """Return the radiation kernel K(t) = 2/π ∫ B(ω) cos(ωt) dω at equal time steps.

    The damping is taken as zero above the highest frequency of the data.

    Source: Ogilvie (1964).

    Parameters
    ----------
    hydro : HydroCoefficients
        Coefficients with the radiation damping B.
    length, step : float
        Duration and time step of the kernel [s].

    Returns
    -------
    time : (times,) array
        From zero to the length [s].
    kernel : (times, 6, 6) array

    Raises
    ------
    ValueError
        If the step is not below the length.
    """
    if not 0 < step < length:
        raise ValueError(
            f"a kernel of {length:g} s cannot have steps of {step:g} s; it needs 0 < step < length"
        )

    # Trapezoidal rule, with the frequency step whose period is twice the length.
    spacing = np.pi / length
    omega = np.arange(0, int(hydro.omega[-1] / spacing) + 1) * spacing
    _, damping = radiation_at(hydro, np.maximum(omega, 1e-9))
    damping = damping.reshape(len(omega), 36)
    time = np.arange(0, round(length / step) + 1) * step
    weight = np.full(len(omega), spacing)
    weight[0] /= 2
    kernel = 2 / np.pi * np.cos(np.outer(time, omega)) @ (weight[:, None] * damping)
    return time, kernel.reshape(-1, 6, 6)


def convolved_radiation(
    hydro: HydroCoefficients,
    length: float,
    step: float,
    lag: float = HYDRODYN_LAG,
    count: int = 600,
) -> HydroCoefficients:
    """Return the coefficients that correspond to a convolution in the time domain.

    Source: Ogilvie (1964).

    Parameters
    ----------
    hydro : HydroCoefficients
        Coefficients whose damping defines the kernel.
    length, step : float
        Duration and time step of the kernel [s].
    lag : float
        Delay of the force in steps.
    count : int
        Number of frequencies up to the highest of the data.

    Returns
    -------
    HydroCoefficients
        With the added mass and damping of the convolution, and excitation and hydrostatics of the
        data.

    Raises
    ------
    ValueError
        If the step is not below the length.
    """
    time, kernel = memory_kernel(hydro, length, step)
    omega = np.linspace(hydro.omega[0] / 5, hydro.omega[-1], count)

    # B + iω (A - A∞) = ∫ K(t) exp(-iω (t + delay)) dt, by the trapezoidal rule.
    weight = np.full(len(time), step)
    weight[[0, -1]] /= 2
    memory = np.exp(-1j * np.outer(omega, time + lag * step)) @ (
        weight[:, None] * kernel.reshape(-1, 36)
    )
    added_mass = (memory.imag / omega[:, None]).reshape(-1, 6, 6) + infinite_added_mass(hydro)

    # The table of the excitation never includes the force on members.
    excitation = None
    if hydro.heading is not None:
        excitation = excitation_at(replace(hydro, members=None), omega, hydro.heading)
    return replace(
        hydro,
        omega=omega,
        added_mass=added_mass,
        radiation_damping=memory.real.reshape(-1, 6, 6),
        added_mass_zero=added_mass[0],
        excitation=excitation,
    )
