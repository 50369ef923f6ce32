"""Hydrodynamic coefficients of a hull in seconds, without Capytaine."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

import numpy as np

from fowtio.design.bem.solution import full_circle
from fowtio.design.bem.solver import extrapolated
from fowtio.design.hull.meshes import panel_mesh
from fowtio.design.hull.panels import HullMesh, whole
from fowtio.design.hull.union_mesh import symmetry_of
from fowtio_model.conventions import move_force, move_matrix
from fowtio_model.environment.airy import wavenumber
from fowtio_model.hydro.coefficients import HydroCoefficients, infinite_added_mass
from fowtio_model.hydro.far_field import far_field_damping
from fowtio_model.hydro.interpolation import wave_phase
from fowtio_model.hydro.long_waves import (
    SHORTEST,
    HullFlow,
    hull_flow,
    still_added_mass,
    wave_force,
)
from fowtio_model.hydro.morison import InertiaElements, added_mass_of, wave_force_on
from fowtio_model.hydro.radiation import added_mass_of_damping, zero_added_mass_of_damping
from fowtio_model.hydro.strip.inertia import in_ideal_flow, inertia_elements
from fowtio_model.hydro.strip.members import Members
from fowtio_model.sizing.hull import Hull, Member
from fowtio_model.sizing.joined_hull import JoinedHull

OMEGA = np.concatenate([np.arange(2, 21) * 0.025, 0.5 + np.arange(1, 51) * 0.05])  # rad/s
HEADING = np.radians(np.arange(0.0, 181.0, 10.0))
_PANELS, _UNION_PANELS = 200, 550  # of the coarse mesh at most
_AROUND = 12  # panels on a circle of the coarse mesh
_THINNEST_PLATE = 1 / 60  # of its width


def quick_coefficients(
    hull: Hull, *, depth: float, density: float, gravity: float
) -> HydroCoefficients:
    """Return the coefficients of a hull in the approximation of `fowtio_model.hydro.long_waves`.

    They reach 3 rad/s and cover all headings. Slender members have Morison's inertia.
    """
    # The approximation treats heave apart from the rotations, so it refers to the hull's centre.
    centre = (hull.centre_of_buoyancy * [1.0, 1.0, 0.0]).round(2)
    if isinstance(hull, JoinedHull) and centre.any():
        water = {"depth": depth, "density": density, "gravity": gravity}
        return _about_origin(quick_coefficients(hull.moved(-centre), **water), centre, hull)

    meshes = _meshes(hull)
    symmetry = "none" if hull.family == "" and symmetry_of(hull.members) == "none" else "xz"
    heading = HEADING if symmetry == "xz" else np.concatenate([-HEADING[:0:-1], HEADING])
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
    force = extrapolated(*(_wave_force(hull, flow, heading, water) for flow in flows))
    coarse, fine = (still_added_mass(flow, density) for flow in flows)
    zero, infinite = (extrapolated(*pair) for pair in zip(coarse, fine, strict=True))
    if (slender := slender_elements(hull, density)) is not None:
        force = force + wave_force_on(slender, OMEGA, heading, None, **water)
        zero, infinite = (matrix + added_mass_of(slender) for matrix in (zero, infinite))

    # The damping follows from the excitation by Haskind's relation.
    damping = [far_field_damping(force[:, n], symmetry, w, **water) for n, w in enumerate(OMEGA)]
    heading, force = full_circle(heading, force, symmetry)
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


def _about_origin(hydro: HydroCoefficients, centre: np.ndarray, hull: Hull) -> HydroCoefficients:
    """Return the coefficients of a hull from those about a `centre` (3,) at still water [m]."""
    assert hydro.heading is not None
    assert hydro.excitation is not None
    assert hydro.added_mass_zero is not None
    k = wavenumber(hydro.omega, hydro.depth, hydro.gravity)
    phase = wave_phase(centre, hydro.heading, k)[..., None]
    return replace(
        hydro,
        added_mass=move_matrix(hydro.added_mass, -centre),
        added_mass_zero=move_matrix(hydro.added_mass_zero, -centre),
        added_mass_infinite=move_matrix(infinite_added_mass(hydro), -centre),
        radiation_damping=move_matrix(hydro.radiation_damping, -centre),
        excitation=phase * move_force(hydro.excitation, -centre),
        hydrostatic_stiffness=hull.hydrostatic_stiffness(hydro.density, hydro.gravity),
        centre_of_buoyancy=hull.centre_of_buoyancy,
    )


def _wave_force(hull: Hull, flow: HullFlow, heading: np.ndarray, water: dict) -> np.ndarray:
    """Return the wave force (headings, frequencies, 6) at some headings [rad] and at OMEGA.

    Above the frequency limit of the long-wave approximation it falls as ω⁻³, like MacCamy and
    Fuchs's force on a column.
    """
    widest = max(radius for *_, radius in hull.waterline_circles)
    # `SHORTEST` is the largest wavenumber times radius; in deep water, ω² = g k.
    omega_limit = np.sqrt(water["gravity"] * SHORTEST / widest)
    omega = OMEGA[omega_limit >= OMEGA]
    force = wave_force(flow, omega, heading, hull.column_radius(flow.centre), **water)
    decay = (omega[-1] / OMEGA[len(omega) :])[:, None] ** 3
    return np.concatenate([force, force[:, -1:] * decay], axis=1)


def slender_elements(hull: Hull, density: float) -> InertiaElements | None:
    """Return the inertia of the wetted slender members, without their buoyancy."""
    wetted = (m for m in hull.exposed_members if m.start[2] < 0)
    slender = tuple(in_ideal_flow(m) for m in wetted if hull.is_slender(m))
    longest = max((m.length for m in slender), default=0.0)
    return inertia_elements(Members(slender), density, gravity=0.0, length_scale=longest / 2)


def _meshes(hull: Hull, omega: float = 1.0) -> list[HullMesh]:
    """Return a coarse and a fine mesh of a hull without its slender members."""
    meshed = replace(hull, members=tuple(map(_meshable, hull.members)))
    mesh = partial(panel_mesh, meshed, around=_AROUND, braces=False, omega=omega)
    # The mesh of a union has pontoons too, and is too slow to start from the finest size.
    size, most = (1.0, _PANELS) if hull.family else (np.cbrt(hull.volume) / 10, _UNION_PANELS)
    while len(whole(mesh(size=size))) > most and size < 10 * np.cbrt(hull.volume):
        size *= 1.25
    return [mesh(size=size, refine=k) for k in (1, 2)]


def _meshable(member: Member) -> Member:
    """Return a submerged plate with at least the thickness that the panels resolve.

    Its added mass hardly depends on the thickness. The flow between the panels of its two faces
    cannot be solved if they are much closer together than they are wide.
    """
    start_size, end_size = member.size
    extents = np.append(start_size, member.length)  # along the axes of its `frame`
    thinnest, width, _ = np.sort(extents)
    growth = _THINNEST_PLATE * width - thinnest
    is_submerged = max(member.start[2], member.end[2]) < -growth
    if growth <= 0 or not is_submerged or (start_size != end_size).any():
        return member
    *across, along = growth * (extents == thinnest)
    lower_end = member.start - along * member.frame[2]
    return replace(member.resized(member.size + across), start=lower_end)
