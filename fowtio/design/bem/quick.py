"""Hydrodynamic coefficients of a hull in seconds, without Capytaine."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

import numpy as np

from fowtio.design.bem.solution import full_circle
from fowtio.design.bem.solver import extrapolated
from fowtio.study.hull.meshes import panel_mesh
from fowtio.study.hull.panels import HullMesh, whole
from model.hydro.coefficients import HydroCoefficients
from model.hydro.far_field import far_field_damping
from model.hydro.long_waves import (
    SHORTEST,
    HullFlow,
    hull_flow,
    panel_radius,
    still_added_mass,
    wave_force,
)
from model.hydro.morison import InertiaElements, added_mass_of, wave_force_on
from model.hydro.radiation import added_mass_of_damping, zero_added_mass_of_damping
from model.hydro.strip.inertia import in_ideal_flow, inertia_elements
from model.hydro.strip.members import Members
from model.sizing.hull import Hull, Member

OMEGA = np.concatenate([np.arange(2, 21) * 0.025, 0.5 + np.arange(1, 51) * 0.05])  # rad/s
HEADING = np.radians(np.arange(0.0, 181.0, 10.0))
_PANELS = 200  # of the coarse mesh at most
_AROUND = 12  # panels on a circle of the coarse mesh


def quick_coefficients(
    hull: Hull, *, depth: float, density: float, gravity: float
) -> HydroCoefficients:
    """Return the coefficients of a hull in the approximation of `model.hydro.long_waves`.

    They reach 3 rad/s and cover all headings. Pontoons and braces have Morison's inertia.
    """
    meshes = _meshes(hull)
    columns = hull.waterline_circles
    water = {"depth": depth, "density": density, "gravity": gravity}

    # The flow is solved on a coarse and a fine mesh, from which the results are extrapolated. The
    # hull is `capped` if a deck closes a moonpool at still water. The flow at infinite frequency
    # then needs `sunk` meshes, in which that deck lies below the surface; see `panel_mesh`.
    capped = any(m.hole and m.end[2] == 0 for m in hull.members)
    sunk = _meshes(hull, omega=np.inf) if capped else (None, None)
    flows = [
        hull_flow(whole(mesh), None if deck is None else whole(deck))
        for mesh, deck in zip(meshes, sunk, strict=True)
    ]
    # The wave force, and the added mass at zero and at infinite frequency
    force = extrapolated(*(_wave_force(hull, flow, columns, water) for flow in flows))
    coarse, fine = (still_added_mass(flow, density) for flow in flows)
    zero, infinite = (extrapolated(*pair) for pair in zip(coarse, fine, strict=True))
    if (slender := slender_elements(hull.members, density)) is not None:
        force = force + wave_force_on(slender, OMEGA, HEADING, None, **water)
        zero, infinite = (matrix + added_mass_of(slender) for matrix in (zero, infinite))

    # The damping follows from the excitation by Haskind's relation.
    damping = [far_field_damping(force[:, n], "xz", w, **water) for n, w in enumerate(OMEGA)]
    heading, force = full_circle(HEADING, force, "xz")
    hydro = HydroCoefficients(
        omega=OMEGA,
        added_mass=np.broadcast_to(infinite, (len(OMEGA), 6, 6)),
        radiation_damping=np.array(damping),
        added_mass_zero=zero,
        heading=heading,
        excitation=force,
        hydrostatic_stiffness=hull.hydrostatic_stiffness(density, gravity),
        volume=hull.volume,
        centre_of_buoyancy=hull.centre_of_buoyancy,
        depth=depth,
        density=density,
        gravity=gravity,
    )

    # So far, the added mass A in `hydro` is constant. The damping gives A(ω) - A∞ (Kramers-Kronig),
    # so only one of the two computed limits can be kept. Heave keeps A∞, because its wave force is
    # also based on the flow at infinite frequency. The other terms keep A(0), from which their A∞
    # follows.
    heave = np.arange(6) == 2
    of_heave = heave | heave[:, None]  # the row and the column of heave in a matrix
    infinite = np.where(of_heave, infinite, zero - zero_added_mass_of_damping(hydro))
    added_mass = infinite + added_mass_of_damping(hydro, OMEGA)
    return replace(hydro, added_mass=added_mass, added_mass_infinite=infinite)


def _wave_force(
    hull: Hull, flow: HullFlow, columns: Sequence[tuple[float, float, float]], water: dict
) -> np.ndarray:
    """Return the wave force (headings, frequencies, 6) at HEADING and OMEGA.

    Above the frequency limit of the long-wave approximation it falls as ω⁻³, like MacCamy and
    Fuchs's force on a column. `columns` holds x, y and radius [m] of each waterline circle.
    """
    widest = max(radius for *_, radius in columns)
    # `SHORTEST` is the largest wavenumber times radius; in deep water, ω² = g k.
    omega_limit = np.sqrt(water["gravity"] * SHORTEST / widest)
    omega = OMEGA[omega_limit >= OMEGA]
    radius = panel_radius(flow.centre, columns) * (hull.family != "barge")  # 0: no round column
    force = wave_force(flow, omega, HEADING, radius, **water)
    decay = (omega[-1] / OMEGA[len(omega) :])[:, None] ** 3
    return np.concatenate([force, force[:, -1:] * decay], axis=1)


def slender_elements(members: Sequence[Member], density: float) -> InertiaElements | None:
    """Return the inertia of the wetted pontoons and braces, without their buoyancy."""
    slender = tuple(in_ideal_flow(m) for m in members if not m.upright and m.start[2] < 0)
    longest = max((m.length for m in slender), default=0.0)
    return inertia_elements(Members(slender), density, gravity=0.0, length_scale=longest / 2)


def _meshes(hull: Hull, omega: float = 1.0) -> list[HullMesh]:
    """Return a coarse and a fine mesh of a hull without its pontoons and braces."""
    mesh, size = partial(panel_mesh, hull, around=_AROUND, braces=False, omega=omega), 1.0
    while len(whole(mesh(size=size))) > _PANELS and size < 10 * np.cbrt(hull.volume):
        size *= 1.25
    return [mesh(size=size, refine=k) for k in (1, 2)]
