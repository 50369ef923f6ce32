"""Boundary-element solution of a hull with Capytaine (the extra `bem`).

Linear potential flow: radiation and diffraction by constant panels. The error of constant flat
panels is of order 1.0 to 1.4 in their size, so the coefficients of two meshes, one with half the
panel sides of the other, are extrapolated. Damping follows from the excitation by waves from all
around (Haskind's relation): from the pressure on the hull it is the small imaginary part of a large
number, with three to four times the error.
"""

from __future__ import annotations

import zipfile
import zlib
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import numpy as np

from fowtio.atomic import copy_path, move_file, remove_file
from fowtio.design.hull.meshes import load_capytaine
from fowtio.design.hull.panels import HullMesh
from fowtio_model.environment.airy import wavenumber
from fowtio_model.hydro.far_field import far_field_damping, sector_headings

EXTRAPOLATION = 0.77
DEEP = 5.0
SECTOR_STEP = np.radians(5.0)
FAR_FIELD = np.radians(np.arange(0.0, 360.0, 4.0))
DOFS = ("Surge", "Sway", "Heave", "Roll", "Pitch", "Yaw")


@dataclass(frozen=True, eq=False, kw_only=True)
class BemSettings:
    """How a hull is solved.

    Attributes
    ----------
    depth : float
        Of the water [m], inf for deep water.
    density : float
        Of the water [kg/m³].
    gravity : float
        [m/s²]
    headings : tuple of float
        [rad]
    method : {"direct", "indirect"}
        Solves for the potential, or for sources.
    lid : bool
        Use the mesh's lid against irregular frequencies.
    """

    depth: float = np.inf
    density: float = 1025.0
    gravity: float = 9.80665
    headings: tuple[float, ...] = (0.0,)
    method: str = "direct"
    lid: bool = True


@cache
def green_function(**table: Any) -> Any:
    """Return Capytaine's Green function with its table.

    Capytaine computes the table once, for a minute or more, and keeps it in its cache folder. Here
    the file appears there whole, so that other processes never read a part of it, and a damaged one
    is replaced.

    Parameters
    ----------
    **table
        Parameters of Capytaine's `Delhommeau`.
    """
    cpt = load_capytaine()
    from capytaine.tools.cache_on_disk import cache_directory

    folder = Path(cache_directory()).resolve()
    # Capytaine works on private copies of the tables, which are then moved into its cache.
    with TemporaryDirectory(dir=folder, prefix=".") as private:
        for file in folder.glob("tabulation_*.npz"):
            copy_path(file, Path(private, file.name))
        try:
            function = cpt.Delhommeau(tabulation_cache_dir=private, **table)
        except zipfile.BadZipFile, zlib.error:
            for file in Path(private).iterdir():
                remove_file(file.parent, file.name)
            function = cpt.Delhommeau(tabulation_cache_dir=private, **table)
        for file in Path(private).iterdir():
            move_file(folder, file.relative_to(folder), file.name)
    return function


@dataclass(frozen=True, eq=False, kw_only=True)
class BemBody:
    """A body to solve."""

    floating: object
    symmetry: str


def capytaine_body(mesh: HullMesh, *, lid: bool = True) -> BemBody:
    """Return Capytaine's body of a mesh, with its symmetries and six motions about the origin.

    Parameters
    ----------
    lid : bool
        Whether to include the panels on the inner waterplane, which remove irregular frequencies.
    """
    cpt = load_capytaine()

    def symmetric(panels: np.ndarray) -> Any:
        """Return Capytaine's mesh of panels (panels, 4, 3) with their copies by symmetry."""
        from capytaine.meshes.symmetric_meshes import ReflectionSymmetricMesh, RotationSymmetricMesh

        part = cpt.Mesh(
            vertices=panels.reshape(-1, 3), faces=np.arange(4 * len(panels)).reshape(-1, 4)
        )
        if mesh.symmetry == "none":
            return part
        part = ReflectionSymmetricMesh(part, plane="xOz")
        if mesh.symmetry == "xz yz":
            return ReflectionSymmetricMesh(part, plane="yOz")
        return RotationSymmetricMesh(part, n=3) if mesh.symmetry == "three-fold xz" else part

    floating = cpt.FloatingBody(
        mesh=symmetric(mesh.part),
        lid_mesh=symmetric(mesh.lid) if lid and len(mesh.lid) else None,
        dofs=cpt.rigid_body_dofs(rotation_center=(0.0, 0.0, 0.0)),
        name="hull",
    )
    return BemBody(floating=floating, symmetry=mesh.symmetry)


def extrapolated(coarse: np.ndarray, fine: np.ndarray) -> np.ndarray:
    """Return coefficients extrapolated to panels of no size.

    The result is fine + EXTRAPOLATION (fine - coarse), with the weight 1 / (2^p - 1) of an error of
    order p = 1.2, between the orders seen for heave (1.0) and surge (1.4) with constant panels on
    round columns.

    Parameters
    ----------
    coarse, fine : (...) array
        Coefficients of two meshes, the fine one with half the panel sides.

    Returns
    -------
    (...) array
    """
    return fine + EXTRAPOLATION * (np.asarray(fine) - np.asarray(coarse))


def solve_frequency(body: BemBody, omega: float, settings: BemSettings) -> dict[str, np.ndarray]:
    """Solve radiation and diffraction at one frequency, with the time factor e^{+iωt}.

    Frequencies 0 and inf are solved in deep water and give the added mass alone. Where k h > DEEP
    the water counts as deep (tanh k h = 1 to 1e-4): the Green function is then quicker and the same
    to four digits. The two limits need deep water, because Capytaine does not accept k h < 0.1,
    and its finite-depth Green function is inaccurate at infinite frequency.

    Parameters
    ----------
    omega : float
        Wave frequency [rad/s].

    Returns
    -------
    dict
        "added_mass" and "pressure_damping" (6, 6) come from the pressure on the hull. "asymmetry"
        is that of the added mass over its largest element. "excitation" (headings, 6) is at the
        headings of the settings, and "circle" at the evenly spaced ones that `far_field` takes.
        "kochin" (directions, 6 + headings) has the Kochin functions at FAR_FIELD, of motions with
        unit velocity and of the scattered waves [m³/s].
    """
    cpt = load_capytaine()
    solver = cpt.BEMSolver(method=settings.method, green_function=green_function())
    floating = body.floating
    depth = _effective_depth(omega, settings)
    common = {
        "body": floating,
        "omega": omega,
        "water_depth": depth,
        "rho": settings.density,
        "g": settings.gravity,
    }

    if omega == 0 or np.isinf(omega):
        results = [
            solver.solve(cpt.RadiationProblem(radiating_dof=d, **common), keep_details=False)
            for d in DOFS
        ]
        added = np.array([[r.added_mass[dof] for r in results] for dof in DOFS])
        damping = np.zeros((6, 6))
        force = np.zeros((0, 6))
        headings = tuple[float, ...]()
        kochin = np.zeros((len(FAR_FIELD), 6 + len(settings.headings)))
    else:
        headings = settings.headings
        around = (*headings, *sector_headings(body.symmetry, SECTOR_STEP))
        waves = [cpt.DiffractionProblem(wave_direction=beta, **common) for beta in around]
        added, damping, force, kochin = _radiation_and_diffraction(
            floating, waves, omega, depth, settings, solver
        )

    # The conjugate converts from Capytaine's time factor e^{-iωt}.
    return {
        "added_mass": (added + added.T) / 2,
        "pressure_damping": (damping + damping.T) / 2,
        "asymmetry": np.abs(added - added.T).max() / np.abs(added).max(),
        "excitation": np.conj(force[: len(headings)]),
        "circle": np.conj(force[len(headings) :]),
        "kochin": np.conj(kochin),
    }


def far_field(circle: np.ndarray, symmetry: str, omega: float, settings: BemSettings) -> np.ndarray:
    """Return the radiation damping from the wave excitation, by Haskind's relation.

    Parameters
    ----------
    circle : (b, 6) array
        Excitation at b evenly spaced headings, which the hull's `symmetry` extends to a full
        circle.
    omega : float
        Wave frequency [rad/s].

    Returns
    -------
    (6, 6) array
        Zero at zero and infinite frequency.
    """
    if not len(circle):
        return np.zeros((6, 6))
    return far_field_damping(
        circle,
        symmetry,
        omega,
        depth=_effective_depth(omega, settings),
        density=settings.density,
        gravity=settings.gravity,
    )


def _effective_depth(omega: float, settings: BemSettings) -> float:
    """Return the water depth for the solution of a frequency.

    Capytaine's finite-depth Green function is inaccurate at infinite frequency.
    """
    finite = 0 < omega < np.sqrt(DEEP * settings.gravity / settings.depth)
    return settings.depth if finite else np.inf


def _radiation_and_diffraction(
    body: Any, waves: Sequence[Any], omega: float, depth: float, settings: BemSettings, solver: Any
) -> tuple[np.ndarray, np.ndarray, np.ndarray, np.ndarray]:
    """Return added mass, damping, excitation and Kochin functions (e^{-iωt}) at one frequency.

    `body`, `waves` and `solver` are Capytaine's floating body, diffraction problems and solver.
    """
    from capytaine.bem.airy_waves import airy_waves_pressure

    # All problems share their matrices, so they are the columns of one right-hand side: unit
    # velocity in the six degrees of freedom, then the diffraction of each wave.
    panels = body.mesh_including_lid
    wet = body.hull_mask
    mode_normals = np.stack(
        [np.sum(_motion(body, dof) * body.mesh.faces_normals, axis=1) for dof in DOFS], axis=1
    )
    normal_velocity = np.zeros((panels.nb_faces, 6 + len(waves)), dtype=complex)
    normal_velocity[wet, :6] = mode_normals
    for column, wave in enumerate(waves, start=6):
        normal_velocity[:, column] = wave.boundary_condition
    k = float(wavenumber(omega, depth, settings.gravity))
    # The influence matrices of the single and the double layer
    single, double = solver.engine.build_matrices(
        panels,
        panels,
        free_surface=0.0,
        water_depth=depth,
        wavenumber=k,
        adjoint_double_layer=settings.method == "indirect",
    )
    potential = _potential(single, double, normal_velocity, settings.method)[wet]

    # The force is -∫ p n dS, with the pressure p = i ω ρ φ.
    normal_areas = (mode_normals * body.mesh.faces_areas[:, None]).T
    forces = -1j * omega * settings.density * normal_areas @ potential
    # The Froude-Krylov force of the incident waves
    incident = -normal_areas @ np.stack(
        [airy_waves_pressure(body.mesh.faces_centers, wave) for wave in waves], axis=1
    )
    radiation = forces[:, :6]  # i ω A - B
    excitation = (forces[:, 6:] + incident).T

    # The waves at the requested headings come first; the others serve only for the damping.
    kochin_count = 6 + len(settings.headings)
    kochin = _kochin(
        body.mesh, potential[:, :kochin_count], normal_velocity[wet, :kochin_count], k, depth
    )
    return radiation.imag / omega, -radiation.real, excitation, kochin


def _kochin(
    mesh: Any, potential: np.ndarray, velocity: np.ndarray, k: float, depth: float
) -> np.ndarray:
    """Return the Kochin functions (directions, problems) at the directions θ of FAR_FIELD.

    The potentials φ and normal velocities ∂φ/∂n are (panels, problems); k is the wavenumber.

    The result is H = ∫ (ψ ∂φ/∂n - φ ∂ψ/∂n) dS over the hull, with the plane wave
    ψ = cosh k(z + h) / cosh kh exp(-ik (x cos θ + y sin θ)) in the depth h.
    J. N. Newman, J. Ship Research 11 (1967) 51.
    """
    x, y, z = mesh.faces_centers.T
    nx, ny, nz = mesh.faces_normals.T
    # The ratio of the cosh terms, and tanh k(z + h), in a form that does not overflow in deep water
    seabed_term = np.exp(-2 * k * (z + depth)) if np.isfinite(depth) else 0.0
    cosh_ratio = np.exp(k * z) * (1 + seabed_term) / (1 + np.exp(-2 * k * depth))
    tanh = (1 - seabed_term) / (1 + seabed_term)
    cos, sin = np.cos(FAR_FIELD)[:, None], np.sin(FAR_FIELD)[:, None]
    psi_area = cosh_ratio * np.exp(-1j * k * (x * cos + y * sin)) * mesh.faces_areas
    slope = k * (tanh * nz - 1j * (nx * cos + ny * sin))  # (∂ψ/∂n) / ψ
    return psi_area @ velocity - (psi_area * slope) @ potential


def _motion(body: Any, dof: str) -> np.ndarray:
    shape = body.dofs[dof]
    return shape.evaluate_motion(body.mesh) if hasattr(shape, "evaluate_motion") else shape


def _potential(single: Any, double: Any, condition: np.ndarray, method: str) -> np.ndarray:
    """Return the potentials for the normal velocities `condition`, both (panels, problems).

    `single` and `double` are Capytaine's influence matrices of the single and the double layer.

    Symmetric hulls have block-circulant matrices; a discrete Fourier transform over the copies
    makes them block-diagonal.
    """
    if isinstance(single, np.ndarray):  # a hull without symmetry
        return _solved(single, double, condition, method)
    # There is one block for each copy of the symmetric part of the mesh.
    blocks = [np.asarray(m.blocks) for m in (single, double)]
    copy_count = len(blocks[0])
    if copy_count == 6:  # three turns of 120°, each with its mirror image
        return _three_fold(blocks[0], blocks[1], condition, method)

    # Each plane of symmetry is one axis of the transform, with two copies.
    copies = (2, 2) if copy_count == 4 else (2,)
    axes = tuple(range(len(copies)))
    problems = condition.shape[1]
    by_copy = condition.reshape(*copies, -1, problems)
    transformed = np.fft.fftn(by_copy, axes=axes).reshape(copy_count, -1, problems)
    # The transformed blocks (copies, panels of a copy, panels of a copy) are independent systems.
    single_diagonal, double_diagonal = [
        np.fft.fftn(b.reshape(*copies, *b.shape[1:]), axes=axes).reshape(b.shape) for b in blocks
    ]
    potential = _solved(single_diagonal, double_diagonal, transformed, method)
    return np.fft.ifftn(potential.reshape(*copies, -1, problems), axes=axes).reshape(
        condition.shape
    )


def _solved(single: np.ndarray, double: np.ndarray, known: np.ndarray, method: str) -> np.ndarray:
    """Return the potential: from sources (indirect) or from Green's second identity (direct)."""
    if method == "direct":
        return np.linalg.solve(double, single @ known)
    return single @ np.linalg.solve(double, known)


def _three_fold(
    single: np.ndarray, double: np.ndarray, condition: np.ndarray, method: str
) -> np.ndarray:
    """Return the potential on a hull with three-fold and mirror symmetry.

    `single` and `double` (6, n, n) are the first block columns of the influence matrices, where a
    sixth of the hull has n panels. The normal velocities `condition` are (6 n, problems).
    `single` belongs to the sources and `double` to the dipoles; see `_solved` for `method`.

    A discrete Fourier transform over the three 120° sectors decouples the equations into the
    harmonics 0, 1 and 2. Each has 2 n unknowns: those of a sixth and of its mirror image. Harmonic
    0 splits further into an even and an odd part. Harmonics 1 and 2 are each other's mirror image,
    so that one factorisation serves both.
    """
    n = single.shape[1]
    problems = condition.shape[1]
    harmonics = np.fft.fft(condition.reshape(3, 2 * n, problems), axis=0)
    w = np.exp(2j * np.pi / 3)  # the phase factor of harmonic 1 from one sector to the next

    def split(blocks: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the even and odd matrices of harmonic 0, and the matrix of harmonic 1."""
        a, b, c, d, e, f = blocks  # a, c and e are rotated copies; b, d and f are also mirrored
        direct = a + c + e
        mirrored = b + d + f
        harmonic = np.empty((2 * n, 2 * n), dtype=complex)
        harmonic[:n, :n] = a + w.conjugate() * c + w * e
        harmonic[:n, n:] = b + w.conjugate() * f + w * d
        harmonic[n:, :n] = b + w.conjugate() * d + w * f
        harmonic[n:, n:] = a + w.conjugate() * e + w * c
        return np.stack([direct + mirrored, direct - mirrored]), harmonic

    single_0, single_1 = split(single)
    double_0, double_1 = split(double)

    # Harmonic 0 is solved as its even and its odd part with respect to the mirror plane.
    first, second = harmonics[0, :n], harmonics[0, n:]
    even, odd = _solved(single_0, double_0, np.stack([first + second, first - second]) / 2, method)

    # With its two halves exchanged, harmonic 2 has the matrices of harmonic 1.
    mirror = np.roll(harmonics[2], n, axis=0)
    rotating = _solved(single_1, double_1, np.concatenate([harmonics[1], mirror], axis=1), method)
    potential = np.stack(
        [
            np.concatenate([even + odd, even - odd]),
            rotating[:, :problems],
            np.roll(rotating[:, problems:], n, axis=0),
        ]
    )
    return np.fft.ifft(potential, axis=0).reshape(condition.shape)
