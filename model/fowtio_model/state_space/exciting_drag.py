"""The exciting drag force at wind speeds other than that of the fitted load case.

Turbulence moves the hull, and so raises its linearised drag. The waves then pull harder too, which
matters in heave, where the potential-flow force almost cancels. All operating points share one wave
filter and one table of wave loads. These give the exciting drag as six further loads, and each
point adds a multiple of them to the platform forces.

Theory: docs/theory/methods.md#drag-of-the-hull
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.frequencies import integration_weights
from fowtio_model.interpolation import interpolate
from fowtio_model.state_space.equations import force_signals
from fowtio_model.state_space.excitation import ExcitationFit, WaveForce
from fowtio_model.state_space.ports import Port

EXCITING_DRAG = tuple(f"exciting_drag_{dof}" for dof in PLATFORM_DOFS)


def with_exciting_drag(waves: WaveForce) -> WaveForce:
    """Return wave loads that repeat their drag on the platform as the loads `EXCITING_DRAG`."""
    drag = np.concatenate([waves.drag, waves.drag[..., :6] * waves.free], axis=-1)
    return replace(waves, drag=drag, extra_load_names=(*waves.extra_load_names, *EXCITING_DRAG))


def drag_growth(waves: WaveForce, reference: WaveForce, spectrum: np.ndarray) -> np.ndarray:
    """Return the relative increase (6,) of the waves' drag force over that of a reference case.

    The growth g minimises Σ S Δω |F − (1 + g) F₀|², where F is the drag of `waves` and F₀ that of
    the reference. The wave spectrum S (headings, frequencies) has the grid of `waves`; the
    reference begins with the same headings.
    """
    headings, platform = slice(len(spectrum)), slice(6)
    base = interpolate(waves.omega, reference.omega, reference.drag[headings, :, platform], axis=1)
    energy = (spectrum * integration_weights(waves.omega))[..., None]
    change = waves.drag[headings, :, platform] - base
    product = (energy * base.conj() * change).real.sum(axis=(0, 1))
    square = (energy * np.abs(base) ** 2).sum(axis=(0, 1))
    # A force that vanishes by symmetry holds only rounding errors.
    return np.divide(product, square, out=np.zeros(6), where=square > 1e-10 * square.max())


def grown_filter(fit: ExcitationFit, growth: np.ndarray) -> ExcitationFit:
    """Return the wave filter for an operating point with more drag than the fitted load case.

    The exciting drag is the part of the wave force that is due to linearised drag. It is multiplied
    by 1 + `growth` (6,) in the platform forces.
    """
    is_drag = np.isin([*PLATFORM_DOFS, *fit.extra_load_names], EXCITING_DRAG)
    if not is_drag.any():
        return fit
    # The outputs of the exciting drag are merged into the six platform forces, and then dropped.
    c = fit.c[~is_drag]
    c[:6] += growth[:, None] * fit.c[is_drag]
    others = tuple(name for name in fit.extra_load_names if name not in EXCITING_DRAG)
    return replace(fit, c=c, error=fit.error[~is_drag], extra_load_names=others)


def growth_ports(growth: np.ndarray) -> list[Port]:
    """Return the inputs through which a table of wave loads adds the growth (6,)."""
    forces = force_signals(PLATFORM_DOFS).items()
    return [
        Port(name=name, unit=unit, acts={force: factor})
        for name, (force, unit), factor in zip(EXCITING_DRAG, forces, growth, strict=True)
    ]
