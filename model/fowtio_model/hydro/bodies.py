"""Several potential-flow bodies, each with its own point and axes, as one rigid body.

Theory: docs/reference/formats.md#potential-flow-in-hydrodyn
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Any

import numpy as np

from fowtio_model.conventions import point_motion, turn_about_z, weight_stiffness
from fowtio_model.environment.airy import wavenumber
from fowtio_model.hydro.coefficients import HydroCoefficients, excitation_at, radiation_at
from fowtio_model.hydro.interpolation import wave_phase, within_headings
from fowtio_model.hydro.qtf import QTF
from fowtio_model.interpolation import interpolate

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
        Angle of the body's axes about z [rad].
    volume : float, optional
        Displaced at rest [m³].
    centre_of_buoyancy : (3,) array, optional
        From the origin, in global axes [m].
    """

    position: np.ndarray = field(default_factory=lambda: np.zeros(3))
    rotation: float = 0.0
    volume: float | None = None
    centre_of_buoyancy: np.ndarray | None = None


def body_motions(bodies: Sequence[HydroBody]) -> np.ndarray:
    """Return the motions (6 × bodies, 6) of bodies in their own axes, per platform motion."""
    rotation = np.eye(6)[3:]  # all points of a rigid body have the same
    blocks = []
    for body in bodies:
        in_global_axes = np.vstack([point_motion(body.position), rotation])
        blocks.append(turn_about_z(-body.rotation) @ in_global_axes)
    return np.vstack(blocks)


def displacement(bodies: Sequence[HydroBody | HydroCoefficients]) -> dict[str, Any]:
    """Return the total displaced volume [m³] and its centre [m], as fields of `HydroCoefficients`.

    `volume` is None if any body lacks it, and so is `centre_of_buoyancy`.
    """
    volumes: list[Any] = [body.volume for body in bodies]
    centres: list[Any] = [body.centre_of_buoyancy for body in bodies]
    volume = None if None in volumes else float(sum(volumes))
    centre = centres[0] if len(bodies) == 1 else None  # a single centre needs no volume as weight
    if centre is None and volume and all(c is not None for c in centres):
        centre = np.average(centres, axis=0, weights=volumes)
    return {"volume": volume, "centre_of_buoyancy": centre}


def rigid_body(bodies: Sequence[HydroBody], **fields: Any) -> HydroCoefficients:
    """Return the coefficients about the origin of several bodies that move together.

    With the motions T of `body_motions`, a matrix becomes Tᵀ A T and a force Tᵀ X. The stiffness
    also gains the moment of each buoyancy, whose point of action rotates about the origin.

    Parameters
    ----------
    bodies : Sequence[HydroBody]
        The reference point, the axes and the volume of each body.
    **fields
        Fields of `HydroCoefficients`, with six rows and columns for each body.
    """
    motion = body_motions(bodies)
    for name in fields.keys() & MATRICES:
        fields[name] = motion.T @ fields[name] @ motion
    if "excitation" in fields:
        fields["excitation"] = fields["excitation"] @ motion
    if "hydrostatic_stiffness" in fields:
        for body in bodies:  # buoyancy is the negative weight of the displaced water
            mass = fields["density"] * (body.volume or 0.0)
            weight = weight_stiffness(mass, body.position, fields["gravity"])
            fields["hydrostatic_stiffness"] -= weight
    return HydroCoefficients(**fields, **displacement(bodies))


def superposed(parts: Sequence[HydroCoefficients], crests: np.ndarray) -> HydroCoefficients:
    """Return the sum of the coefficients of bodies that do not disturb each other's waves.

    `parts` has the coefficients of each body about the origin. The phases of its excitation refer
    to a wave crest at its point in `crests` (bodies, 3) [m]; those of the sum refer to the origin.
    Raises ValueError if the bodies have no heading in common.
    """
    first = parts[0]
    omega = _union([part.omega for part in parts])
    sums: dict[str, Any] = {"heading": None, "excitation": None}
    radiation = [radiation_at(part, omega) for part in parts]
    sums["added_mass"], sums["radiation_damping"] = np.sum(radiation, axis=0)

    # An optional quantity has a sum only if every part has it.
    for name in ("added_mass_zero", "added_mass_infinite", "hydrostatic_stiffness"):
        matrices = [getattr(part, name) for part in parts]
        sums[name] = None if any(matrix is None for matrix in matrices) else sum(matrices)

    # The excitation of each body is shifted by the phase of the wave at its point.
    heading_grids = [part.heading for part in parts if part.heading is not None]
    if len(heading_grids) == len(parts):
        heading = _common_headings(heading_grids, crests)
        k = wavenumber(omega, first.depth, first.gravity)
        if not len(heading):
            raise ValueError("the bodies have no wave heading in common")
        sums["heading"] = heading
        sums["excitation"] = sum(
            excitation_at(part, omega, heading) * wave_phase(crest, heading, k)[..., None]
            for part, crest in zip(parts, crests, strict=True)
        )

    notes = tuple(dict.fromkeys(note for part in parts for note in part.notes))  # each once
    return replace(first, omega=omega, notes=notes, **sums, **displacement(parts))


def superposed_qtf(parts: Sequence[QTF], crests: np.ndarray, depth: float, gravity: float) -> QTF:
    """Return the sum of the QTFs of bodies that do not disturb each other's waves.

    `parts` has the QTF of each body about the origin. Its phases refer to a wave crest at the
    body's point in `crests` (bodies, 3) [m]. Depth [m] and gravity [m/s²] give the wavenumbers.
    """
    first = parts[0]
    omega = _union([part.omega for part in parts])
    heading = _common_headings([part.heading for part in parts], crests)
    if not len(heading):
        heading = first.heading  # the parts have no heading in common
    k = wavenumber(omega, depth, gravity)

    means = []
    transfers = []
    for part, crest in zip(parts, crests, strict=True):
        # This matrix interpolates to the common frequencies, with zeros beyond the part's range.
        inside = np.isclose(omega, np.clip(omega, *part.omega[[0, -1]]), rtol=_SAME)
        resample = interpolate(omega, part.omega, np.eye(len(part.omega))) * inside[:, None]
        means.append([resample @ part.at_heading(part.mean, angle) for angle in heading])
        if part.transfer is None:
            continue

        # Both waves of a pair reach the body with a phase; a difference QTF conjugates the second.
        wave1 = wave_phase(crest, heading, k)[..., None] * resample
        wave2 = wave1 if part.sums else wave1.conj()
        qtf = np.array([part.at_heading(part.transfer, angle) for angle in heading])
        # p: heading, i and j: the body's frequencies, a and b: the common ones, d: DOF
        transfers.append(np.einsum("pai,pijd,pbj->pabd", wave1, qtf, wave2, optimize=True))

    transfer = np.sum(transfers, axis=0) if transfers else None
    filled = np.zeros((len(omega), len(omega)), dtype=bool)
    for part in parts:
        if part.filled is not None:
            nearest = np.abs(omega[:, None] - part.omega).argmin(axis=1)
            filled |= part.filled[np.ix_(nearest, nearest)]
    return replace(
        first,
        omega=omega,
        heading=heading,
        mean=np.sum(means, axis=0),
        transfer=transfer,
        filled=filled if filled.any() else None,
    )


def _union(grids: Sequence[np.ndarray]) -> np.ndarray:
    """Return the frequencies of several files, without those that differ by rounding."""
    values = np.sort(np.concatenate(grids))
    return values[np.diff(values, prepend=0.0) > _SAME * values]


def _common_headings(grids: Sequence[np.ndarray], crests: np.ndarray) -> np.ndarray:
    """Return headings that all grids cover, fine enough for the phases between the bodies.

    `grids` has the headings [rad] of each body, and `crests` (bodies, 3) the points [m] to which
    their wave phases refer.
    """
    heading = min(grids, key=np.ptp)  # the grid with the narrowest range
    bodies_are_apart = np.any(np.ptp(crests[:, :2], axis=0))
    if bodies_are_apart and len(heading) > 1:
        # Only a full turn covers the angle just before its start.
        is_full_turn = within_headings(heading, heading[0] - 1e-3)
        span = 2 * np.pi if is_full_turn else np.ptp(heading)
        heading = heading[0] + np.linspace(0.0, span, 1 + max(round(span / _HEADING_STEP), 1))
    covered = np.all([within_headings(grid, heading) for grid in grids], axis=0)
    return heading[covered]
