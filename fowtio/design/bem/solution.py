"""Parallel, resumable computation of the hydrodynamic coefficients of one hull."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import numpy as np

from fowtio.atomic import path_inside
from fowtio.design.bem.solver import (
    FAR_FIELD,
    BemSettings,
    capytaine_body,
    extrapolated,
    far_field,
    green_function,
    solve_frequency,
)
from fowtio.design.hull.file import HullFile
from fowtio.design.hull.meshes import hull_meshes
from fowtio.design.hull.panels import mesh_hydrostatics, whole
from fowtio.parallel import claim_folder, workers
from fowtio.progress import log
from fowtio_model.conventions import rigid_mass, weight_stiffness
from fowtio_model.hydro.coefficients import HydroCoefficients, excitation_at
from fowtio_model.hydro.far_field import far_field_drift

_FORM = 5  # of the files that hold a frequency


@dataclass(frozen=True, eq=False, kw_only=True)
class BemSolution:
    """The coefficients of a hull and their accuracy.

    Attributes
    ----------
    drift : (m, n, 2) array
        Mean drift force in surge and sway per amplitude squared, at the headings and frequencies of
        `hydro` [N/m²].
    quality : dict
        panels of each mesh; asymmetry of the added mass over its largest element;
        pressure_damping_gap (6), the largest difference of the damping from the pressure on the
        hull, over the peak; zero_frequency_gap (6), change of the added mass from zero to the
        lowest frequency; bottom_at_infinite_frequency, fraction by which the bottom would change
        heave; mesh_change, A at infinite frequency and the peak of B on the coarse mesh, on the
        fine one and extrapolated.
    """

    hull: HullFile
    hydro: HydroCoefficients
    drift: np.ndarray
    quality: dict


def solve_hull(hull: HullFile, folder: str | Path, *, jobs: int = 1) -> BemSolution:
    """Return the coefficients of a hull.

    Two meshes are solved and extrapolated; a mesh file is solved as it is.

    Parameters
    ----------
    folder : path
        Keeps the solution of every frequency in `solved`; a run in the same folder continues from
        there.

    Raises
    ------
    ModelError
        When Capytaine is not installed, or the folder holds solutions of another hull.
    """
    solved = path_inside(folder, "solved")
    omega = _frequencies(hull.bem)
    claim_folder(solved, "hull.json", _description(hull))
    log.info("loading the Green function (its table is computed once, for a minute or more)")
    green_function()  # caches the table before the workers need it
    with workers(jobs) as run:
        rows = run(
            partial(_solve_meshes, hull),
            omega,
            [solved / f"omega_{w:.6f}.npz" for w in omega],
            "frequency %d of %d",
        )
    return _assembled(hull, omega, rows)


def _frequencies(bem: dict) -> np.ndarray:
    """Return evenly spaced frequencies [rad/s], with zero first and infinity last."""
    grid = np.linspace(bem["frequency_low"], bem["frequency_high"], int(bem["frequency_count"]))
    return np.concatenate([[0.0], grid, [np.inf]])


def _description(hull: HullFile) -> str:
    """Return a text of all inputs of a hull, which tells whether stored solutions are current."""
    text = json.dumps([_FORM, hull.kind, hull.shape, hull.bem], sort_keys=True)
    if hull.hull is not None:  # the braces depend on the height of the tower base
        text += repr([np.round(m.end, 6).tolist() for m in hull.hull.wetted])
        text += "" if hull.shape else hull.text  # a windIO file has no `shape`
    else:
        text += hashlib.sha256((hull.path.parent / hull.shape["file"]).read_bytes()).hexdigest()
    return text


def _settings(bem: dict) -> BemSettings:
    return BemSettings(
        depth=float(bem["depth"]),
        density=bem["density"],
        gravity=bem["gravity"],
        method=bem["method"],
        lid=bem["lid"],
        headings=tuple(np.radians(bem["headings"])),
    )


def _solve_meshes(hull: HullFile, omega: float) -> dict[str, np.ndarray]:
    """Apply `solve_frequency` [rad/s] to all meshes of a hull; the keys carry the mesh number."""
    settings, out = _settings(hull.bem), dict[str, np.ndarray]()
    for k, mesh in enumerate(hull_meshes(hull, omega)):
        solution = solve_frequency(capytaine_body(mesh, lid=settings.lid), omega, settings)
        out |= {f"{name}_{k}": value for name, value in solution.items()}
    return out


def _assembled(hull: HullFile, omega: np.ndarray, rows: Sequence[dict]) -> BemSolution:
    """Return the coefficients of a hull from its solutions `rows`, one for each frequency.

    `omega` [rad/s] begins with zero and ends with infinity, where only the added mass is used.

    The hull was solved on one mesh, or on a coarse and a fine one. The keys of a row end with the
    index of the mesh, as in "added_mass_0". "excitation" holds the wave forces at the requested
    headings, and "circle" those at evenly spaced headings, from which Haskind's relation gives the
    damping. "pressure_damping", from the pressure on the hull, serves only as a check.
    """
    meshes = hull_meshes(hull)
    settings = _settings(hull.bem)
    symmetry = meshes[0].symmetry
    wave_omega = omega[1:-1]
    wave_rows = rows[1:-1]

    def on_meshes(name: str, chosen: Sequence[dict]) -> list[np.ndarray]:
        """Return a result (frequencies, ...) of each mesh, then their extrapolation if two."""
        values = [np.array([r[f"{name}_{k}"] for r in chosen]) for k in range(len(meshes))]
        return values if len(values) == 1 else [*values, extrapolated(*values)]

    def damping(circle: np.ndarray) -> np.ndarray:
        """Return the radiation damping from the excitation by waves from all around."""
        return np.array(
            [far_field(c, symmetry, w, settings) for c, w in zip(circle, wave_omega, strict=True)]
        )

    # The last entry of `on_meshes` is the best estimate, and gives the coefficients.
    added = on_meshes("added_mass", rows)
    radiation = [damping(circle) for circle in on_meshes("circle", wave_rows)]
    pressure = on_meshes("pressure_damping", wave_rows)[-1]
    force = np.swapaxes(on_meshes("excitation", wave_rows)[-1], 0, 1)
    heading, force = full_circle(np.array(settings.headings), force, symmetry)
    stiffness, volume, centre = mesh_hydrostatics(meshes[-1], settings.density, settings.gravity)
    added_mass = added[-1]
    hydro = HydroCoefficients(
        omega=wave_omega,
        added_mass=added_mass[1:-1],
        radiation_damping=radiation[-1],
        added_mass_zero=added_mass[0],
        added_mass_infinite=added_mass[-1],
        heading=heading,
        excitation=force,
        hydrostatic_stiffness=stiffness,
        volume=volume,
        centre_of_buoyancy=centre,
        density=settings.density,
        gravity=settings.gravity,
        depth=settings.depth,
    )

    # The measures of accuracy, which `BemSolution` describes
    quality = {
        "panels": [len(whole(m)) for m in meshes],
        "asymmetry": float(max(r["asymmetry_0"] for r in rows)),
        "pressure_damping_gap": _peak_gap(radiation[-1], pressure),
        "zero_frequency_gap": [
            float(abs(added_mass[0, k, k] / added_mass[1, k, k] - 1)) for k in range(6)
        ],
        "bottom_at_infinite_frequency": _bottom_fraction(
            added_mass[-1, 2, 2] / settings.density, volume, settings.depth
        ),
    }
    if len(meshes) == 2:
        quality["mesh_change"] = _mesh_convergence(added, radiation)

    # The drift force is quadratic in the Kochin functions, so the force itself is extrapolated.
    kochin = on_meshes("kochin", wave_rows)
    drifts = [_drift(k, hydro, hull.bem) for k in kochin[: len(meshes)]]
    drift = drifts[0] if len(drifts) == 1 else extrapolated(*drifts)
    _, drift = full_circle(np.array(settings.headings), drift, symmetry)
    return BemSolution(hull=hull, hydro=hydro, drift=drift[..., :2], quality=quality)


def _mesh_convergence(
    added_masses: Sequence[np.ndarray], dampings: Sequence[np.ndarray]
) -> dict[str, list[float]]:
    """Return the diagonal coefficients on the coarse mesh, on the fine mesh and extrapolated.

    Both arguments have an array (frequencies, 6, 6) for each of these three. "A11" to "A66" are the
    added masses at the last frequency, infinity, and "B11" to "B66" the peaks of the damping.
    """
    limits = {f"A{k + 1}{k + 1}": [float(a[-1, k, k]) for a in added_masses] for k in range(6)}
    peaks = {f"B{k + 1}{k + 1}": [float(b[:, k, k].max()) for b in dampings] for k in range(6)}
    return limits | peaks


def _drift(kochin: np.ndarray, hydro: HydroCoefficients, bem: dict) -> np.ndarray:
    """Return the mean drift force (headings, frequencies, 6); only surge and sway are non-zero.

    `kochin` has the Kochin functions of `solve_frequency` at each frequency. The hull floats freely
    if the table `bem` gives its radii of gyration, and is held otherwise.
    """
    heading = np.radians(bem["headings"])
    water = {name: getattr(hydro, name) for name in ("depth", "density", "gravity")}
    velocity = np.zeros((len(hydro.omega), len(heading), 6), dtype=complex)
    if bem["gyration"] is not None:
        velocity = _free_velocity(hydro, heading, bem["centre_of_mass"], bem["gyration"])
    drift = np.zeros((len(heading), len(hydro.omega), 6))
    for n, omega in enumerate(hydro.omega):
        drift[:, n, :2] = far_field_drift(
            kochin[n], FAR_FIELD, velocity[n], heading, omega, **water
        )
    return drift


def _free_velocity(
    hydro: HydroCoefficients, heading: np.ndarray, height: float, gyration: Sequence[float]
) -> np.ndarray:
    """Return the velocity (frequencies, headings, 6) of a free hull per metre of wave amplitude.

    The hull has its displaced mass, centred at `height` [m], with three radii of `gyration` [m].
    """
    assert hydro.volume is not None
    assert hydro.centre_of_buoyancy is not None
    mass = hydro.density * hydro.volume
    centre = [*hydro.centre_of_buoyancy[:2], height]
    body = rigid_mass(mass, centre, mass * np.diag(np.square(gyration)))
    stiffness = hydro.hydrostatic_stiffness + weight_stiffness(mass, centre, hydro.gravity)
    # Solve (-ω² (M + A) + iω B + C) x = X for the motion x; the velocity is iω x.
    omega = hydro.omega[:, None, None]
    dynamic = -(omega**2) * (body + hydro.added_mass) + 1j * omega * hydro.radiation_damping
    force = excitation_at(hydro, hydro.omega, heading)
    motion = np.linalg.solve(dynamic + stiffness, np.moveaxis(force, 0, -1))
    return 1j * omega * motion.swapaxes(1, 2)


def _bottom_fraction(added: float, volume: float, depth: float) -> float:
    """Return the relative seabed effect on the deep-water heave added mass at infinite frequency.

    `added` is the added mass over the density [m³]. The hull and its image above still water form
    a dipole, whose image in the seabed lies twice the depth away.
    """
    return float((added + volume) ** 2 / (4 * np.pi * depth**3 * added))


def _peak_gap(damping: np.ndarray, pressure: np.ndarray) -> list[float]:
    """Return the largest deviation from pressure-integrated damping over its peak, by motion."""
    peak, gap = (
        np.abs(np.diagonal(x, axis1=1, axis2=2)).max(axis=0) for x in (damping, pressure - damping)
    )
    return [float(x) for x in gap / np.where(peak > 0, peak, 1.0)]


def full_circle(
    heading: np.ndarray, force: np.ndarray, symmetry: str
) -> tuple[np.ndarray, np.ndarray]:
    """Return headings and forces in ascending order, completed by symmetry about y = 0.

    Parameters
    ----------
    heading : (headings,) array
        Wave headings that were solved [rad].
    force : (headings, frequencies, 6) array
        Wave excitation or drift force at these headings.
    symmetry : str
        As in `HullMesh`. Nothing is added for "none", or if negative headings were solved.

    Returns
    -------
    (all headings,) array
        Headings [rad], on both sides of the plane y = 0 when the hull is symmetric about it.
    (all headings, frequencies, 6) array
    """
    order = np.argsort(heading)
    heading, force = heading[order], force[order]
    if symmetry == "none" or heading[0] < -1e-9:
        return heading, force
    has_image = (heading > 1e-9) & (heading <= np.pi + 1e-9)
    # At the mirrored heading, sway, roll and yaw change their signs.
    mirrored = force[has_image][::-1] * np.array([1.0, -1, 1, -1, 1, -1])
    return np.concatenate([-heading[has_image][::-1], heading]), np.concatenate([mirrored, force])
