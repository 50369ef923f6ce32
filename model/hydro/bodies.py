"""Several potential-flow bodies, each with its own point and axes, as one rigid body."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Any

import numpy as np
from numpy.typing import NDArray

from model.conventions import point_motion, turn_about_z, weight_stiffness
from model.environment.airy import wavenumber
from model.hydro.coefficients import HydroCoefficients, excitation_at, radiation_at
from model.hydro.interpolation import wave_phase, within_headings
from model.hydro.qtf import QTF
from model.interpolation import interpolate

_SAME = 1e-4  # relative; files have periods of five digits
_HEADING_STEP = np.radians(5.0)  # resolves bodies within five wavelengths of their centre
MATRICES = (
    "added_mass",
    "radiation_damping",
    "added_mass_zero",
    "added_mass_infinite",
    "hydrostatic_stiffness",
)


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroBody:
    """Point and axes to which six rows of hydrodynamic coefficients refer.

    Attributes
    ----------
    position : (3,) array
        Reference point [m].
    rotation : float
        Of the body's axes about z [rad].
    volume : float, optional
        Displaced at rest [m³].
    centre_of_buoyancy : (3,) array, optional
        From the origin, in global axes [m].
    """

    position: NDArray = field(default_factory=lambda: np.zeros(3))
    rotation: float = 0.0
    volume: float | None = None
    centre_of_buoyancy: NDArray | None = None


def body_motions(bodies: Sequence[HydroBody]) -> NDArray:
    """Return the motions of k bodies in their own axes per unit of platform motion (6 k, 6)."""
    return np.vstack(
        [
            turn_about_z(-body.rotation) @ np.vstack([point_motion(body.position), np.eye(6)[3:]])
            for body in bodies
        ]
    )


def displacement(bodies: Sequence[HydroBody | HydroCoefficients]) -> dict[str, Any]:
    """Return `volume` and `centre_of_buoyancy` of all bodies; None unless each of them has it."""
    volumes: list[Any] = [body.volume for body in bodies]
    centres: list[Any] = [body.centre_of_buoyancy for body in bodies]
    volume = None if None in volumes else float(sum(volumes))
    centre = centres[0] if len(bodies) == 1 else None
    if centre is None and volume and all(c is not None for c in centres):
        centre = np.average(centres, axis=0, weights=volumes)
    return {"volume": volume, "centre_of_buoyancy": centre}


def rigid_body(bodies: Sequence[HydroBody], **fields: Any) -> HydroCoefficients:
    """Return the coefficients about the origin of k bodies that move together.

    With the motions T of `body_motions`, a matrix becomes Tᵀ A T and a force Tᵀ X. The stiffness
    also gains the moment of each buoyancy, whose point of action rotates about the origin.

    Parameters
    ----------
    **fields
        Of `HydroCoefficients`, with 6 k rows and columns in place of 6.
    """
    motion = body_motions(bodies)
    for name in fields.keys() & MATRICES:
        fields[name] = motion.T @ fields[name] @ motion
    if "excitation" in fields:
        fields["excitation"] = fields["excitation"] @ motion
    for body in bodies if "hydrostatic_stiffness" in fields else ():
        mass = fields["density"] * (body.volume or 0.0)
        fields["hydrostatic_stiffness"] -= weight_stiffness(mass, body.position, fields["gravity"])
    return HydroCoefficients(**fields, **displacement(bodies))


def superposed(parts: Sequence[HydroCoefficients], crests: NDArray) -> HydroCoefficients:
    """Return the sum of the coefficients of bodies that do not disturb each other's waves.

    All parts are about the origin, but their phases refer to wave crests at points (k, 3) [m].
    Raises ValueError if they have no heading in common.
    """
    first = parts[0]
    omega = _union([part.omega for part in parts])
    sums: dict[str, Any] = {"heading": None, "excitation": None}
    radiation = np.sum([radiation_at(part, omega) for part in parts], axis=0)
    sums |= dict(zip(MATRICES[:2], radiation, strict=True))
    for name in MATRICES[2:]:
        values = [getattr(part, name) for part in parts]
        sums[name] = None if any(v is None for v in values) else sum(values)
    grids = [part.heading for part in parts if part.heading is not None]
    if len(grids) == len(parts):
        heading, k = _common_headings(grids, crests), wavenumber(omega, first.depth, first.gravity)
        if not len(heading):
            raise ValueError("the bodies have no wave heading in common")
        sums["heading"] = heading
        sums["excitation"] = sum(
            excitation_at(part, omega, heading) * wave_phase(crest, heading, k)[..., None]
            for part, crest in zip(parts, crests, strict=True)
        )
    notes = tuple(dict.fromkeys(note for part in parts for note in part.notes))
    return replace(first, omega=omega, notes=notes, **sums, **displacement(parts))


def superposed_qtf(parts: Sequence[QTF], crests: NDArray, depth: float, gravity: float) -> QTF:
    """Return the sum of second-order forces; see `superposed`."""
    first, omega = parts[0], _union([part.omega for part in parts])
    heading = _common_headings([part.heading for part in parts], crests)
    heading = heading if len(heading) else first.heading
    k = wavenumber(omega, depth, gravity)
    means, transfers = [], []
    for part, crest in zip(parts, crests, strict=True):
        inside = np.isclose(omega, np.clip(omega, *part.omega[[0, -1]]), rtol=_SAME)
        weights = interpolate(omega, part.omega, np.eye(len(part.omega))) * inside[:, None]
        means.append([weights @ part.at_heading(part.mean, angle) for angle in heading])
        if part.transfer is not None:
            one = wave_phase(crest, heading, k)[..., None] * weights
            other = one if part.sums else one.conj()
            of_part = np.array([part.at_heading(part.transfer, angle) for angle in heading])
            transfers.append(np.einsum("pai,pijd,pbj->pabd", one, of_part, other, optimize=True))
    transfer = np.sum(transfers, axis=0) if transfers else None
    return replace(
        first, omega=omega, heading=heading, mean=np.sum(means, axis=0), transfer=transfer
    )


def _union(grids: Sequence[NDArray]) -> NDArray:
    """Return the frequencies of several files, without those that differ by rounding."""
    values = np.sort(np.concatenate(grids))
    return values[np.diff(values, prepend=0.0) > _SAME * values]


def _common_headings(grids: Sequence[NDArray], crests: NDArray) -> NDArray:
    """Return headings that all grids cover, fine enough for the phases between the bodies."""
    heading = min(grids, key=np.ptp)
    if np.any(np.ptp(crests[:, :2], axis=0)) and len(heading) > 1:
        whole = within_headings(heading, heading[0] - 1e-3)
        span = 2 * np.pi if whole else np.ptp(heading)
        heading = heading[0] + np.linspace(0.0, span, 1 + max(round(span / _HEADING_STEP), 1))
    return heading[np.all([within_headings(grid, heading) for grid in grids], axis=0)]
