"""Independent values of the hydrostatic stiffness and the RAOs, against which a file is checked.

Theory: docs/reference/formats.md#every-term-is-counted-once
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
from numpy.polynomial.polynomial import polyfit

from fowtio_model.conventions import weight_stiffness
from fowtio_model.environment.airy import wavenumber
from fowtio_model.hydro.coefficients import HydroCoefficients, excitation_at, radiation_at
from fowtio_model.hydro.contents import ADDITIONAL
from fowtio_model.hydro.interpolation import within_headings
from fowtio_model.hydro.strip.shape import panel_buoyancy

MEMBERS, MESH, WAVES = "the members", "the mesh", "the excitation in long waves"
_SURGE, _SWAY, _HEAVE, _ROLL, _PITCH = range(5)
_TILT = slice(_ROLL, _PITCH + 1)
_ACCURACY = 0.015  # metacentric height per length scale, for the error of panels
_SAME_HULL = 0.05  # of volume and waterplane area; braces may be missing from members or panels
_SUBMERGED = 0.1  # of the length scale; the added mass of the reference hulls acts below 0.3
_FEELS_SEABED = 0.85  # tanh kh, below which an error of k changes the depth by at most threefold
_LONG_WAVES = 0.5  # of the frequency scale; 0.32 rad/s for OC4


class BuoyancyEstimate(NamedTuple):
    """Stiffness of buoyancy in heave [N/m], and in roll and pitch (2,) with its error [N m/rad].

    `flotation` (2,) is the centre of the waterplane [m].
    """

    source: str
    heave: float
    tilt: np.ndarray
    error: float
    flotation: np.ndarray

    @property
    def central_tilt(self) -> np.ndarray:
        """The stiffness in roll and pitch (2,) about the centre of flotation [N m/rad]."""
        return self.tilt - self.heave * self.flotation[::-1] ** 2


class ReferenceMisfit(NamedTuple):
    """How the coefficients differ from the geometry of the hull.

    Attributes
    ----------
    heights : (2,) array
        The metacentric heights in roll and pitch, less those of the geometry [m].
    point : (3,) array
        The reference point of the coefficients that fits best, from the assumed one [m].
    is_explained : bool
        Whether that point removes the difference in both roll and pitch.
    """

    heights: np.ndarray
    point: np.ndarray
    is_explained: bool


def buoyancy_force(hydro: HydroCoefficients) -> float:
    """Return ρ g V [N], which is also the stiffness in tilt per metre of metacentric height."""
    return hydro.density * hydro.gravity * (hydro.volume or 0.0)


def from_geometry(
    hydro: HydroCoefficients, source: str, panels: np.ndarray, heave: float
) -> BuoyancyEstimate | None:
    """Estimate the hydrostatic stiffness from the panels (panels, 4, 3) of members or a mesh.

    The result is None unless they have the volume of `hydro` and the heave stiffness `heave` [N/m].
    Otherwise they do not describe the hull, but for example only its drag.
    """
    volume, _, stiffness = panel_buoyancy(panels, density=hydro.density, gravity=hydro.gravity)
    diagonal = np.diag(stiffness)
    if not np.allclose([volume, diagonal[_HEAVE]], [hydro.volume or 0.0, heave], rtol=_SAME_HULL):
        return None
    error = _ACCURACY * hydro.length_scale * buoyancy_force(hydro)
    return BuoyancyEstimate(source, diagonal[_HEAVE], diagonal[_TILT], error, _flotation(stiffness))


def _flotation(stiffness: np.ndarray) -> np.ndarray:
    """Return the centre of the waterplane (2,) [m] of a hydrostatic stiffness (6, 6)."""
    moments = np.array([-stiffness[_HEAVE, _PITCH], stiffness[_HEAVE, _ROLL]])
    return moments / stiffness[_HEAVE, _HEAVE] if stiffness[_HEAVE, _HEAVE] else np.zeros(2)


def reference_misfit(
    hydro: HydroCoefficients, geometry: BuoyancyEstimate, waves: BuoyancyEstimate
) -> ReferenceMisfit | None:
    """Compare the excitation in long waves with the geometry; None if they agree.

    The long-wave limits hold about any reference point, and include no weight. About a point that
    lies deeper by d, the metacentric height seems larger by d. A horizontal shift of the point
    moves the centre of flotation instead.
    """
    buoyancy = buoyancy_force(hydro)
    error = (geometry.error + waves.error) / buoyancy
    heights = (waves.central_tilt - geometry.central_tilt) / buoyancy
    point = np.append(geometry.flotation - waves.flotation, -heights.mean())
    # The horizontal position does not depend on the error of the excitation.
    is_shifted = np.abs(point) > [2 * geometry.error / buoyancy] * 2 + [error]
    if not is_shifted.any() and np.abs(heights).max() <= error:
        return None
    is_explained = bool(is_shifted.any() and np.ptp(heights) / 2 <= error)
    return ReferenceMisfit(heights, np.where(is_shifted, point, 0.0), is_explained)


def added_mass_height(hydro: HydroCoefficients) -> float | None:
    """Return the height [m] at which the added mass of a deep hull acts; None for other hulls.

    In long waves, the added mass of a column acts at A15 / A11, near its centre of buoyancy. A hull
    counts as deep if its mean draft V / A_w exceeds √A_w; on a barge, that height can be positive.
    """
    area = np.asarray(hydro.hydrostatic_stiffness)[_HEAVE, _HEAVE] / (hydro.density * hydro.gravity)
    of_surge, of_pitch = hydro.added_mass[0][_SURGE, [_SURGE, _PITCH]]
    is_deep = hydro.volume and hydro.volume > max(area, 0.0) ** 1.5
    has_coupling = of_surge > 0 and of_pitch != 0  # a simplified file may omit it
    return float(of_pitch / of_surge) if is_deep and has_coupling else None


def is_submerged(hydro: HydroCoefficients, height: float) -> bool:
    """Return whether a height [m] lies well below still water, for the size of a hull."""
    return height <= -_SUBMERGED * hydro.length_scale


def from_long_waves(hydro: HydroCoefficients) -> BuoyancyEstimate | None:
    """Estimate the hydrostatic stiffness from the excitation; None without suitable long waves.

    A long wave lifts, tilts and accelerates the water around the hull as a whole (Newman, Marine
    Hydrodynamics, chapter 6). At the heading 0 and the wavenumber k,

        X3 = C33,   X1 = i k g (ρ V + A11),   X5 = i k (C55 + g A51),

    where C is the stiffness of buoyancy alone. X5 / X1 gives C55 without k, and so without the
    water depth of the run. The next terms grow with ω², and are removed by extrapolation.

    Source: Newman (1977), chapter 6.
    """
    if hydro.heading is None or not hydro.volume or len(hydro.omega) < 2:
        return None
    if hydro.members is not None and hydro.members.volume > _SAME_HULL * hydro.volume:
        return None  # the wave loads of strip theory depend on the user's coefficients

    lowest_octave = slice(max(2, np.count_nonzero(hydro.omega < 2.01 * hydro.omega[0])))
    omega = hydro.omega[lowest_octave]
    added_mass = hydro.added_mass[lowest_octave]
    if omega[0] > _LONG_WAVES * hydro.frequency_scale or omega[1] > hydro.frequency_scale:
        return None
    # Many runs are for deep water, whatever the depth of the site is.
    wavenumbers = wavenumber(omega, hydro.depth, hydro.gravity), omega**2 / hydro.gravity

    def at_zero_frequency(values: np.ndarray) -> float:
        intercept, _ = polyfit(omega**2, values, deg=1)
        return float(intercept)

    stiffness_scale = hydro.length_scale * buoyancy_force(hydro)
    tilt = np.full(2, np.nan)  # roll and pitch
    heave = 0.0
    error = 0.0
    # Waves along x give the pitch stiffness, and waves along y that in roll.
    for heading, along, about, sign in ((0.0, _SURGE, _PITCH, 1), (np.pi / 2, _SWAY, _ROLL, -1)):
        # The data must have a heading that is nearly parallel to that axis, in either sense.
        cosine = np.cos(hydro.heading - heading)
        nearest = np.abs(cosine).argmax()
        force = excitation_at(hydro, omega, hydro.heading[nearest])
        if abs(cosine[nearest]) < 0.99 or not force[:, [along, about]].imag.all():
            continue

        # X1 implies a wavenumber, which is too small if the panels leave out braces or pontoons.
        mass = hydro.density * hydro.volume + added_mass[:, along, along]
        implied_k = force[:, along].imag / (hydro.gravity * mass)
        deficits = (1 - at_zero_frequency(implied_k / (k * cosine[nearest])) for k in wavenumbers)
        missing_fraction = max(min(deficits, key=abs), 0.0)
        if missing_fraction > 2 * _SAME_HULL:
            continue

        # C55 = Im X5 / k - g A51. Half of the extrapolation counts as a further error.
        inertia_moment = hydro.gravity * added_mass[:, about, along]
        stiffness = sign * (force[:, about].imag / implied_k - inertia_moment)
        limit = at_zero_frequency(stiffness)
        tilt[about - _ROLL] = limit
        heave = at_zero_frequency(force[:, _HEAVE].real)
        panel_error = (_ACCURACY + missing_fraction) * stiffness_scale
        error = max(error, panel_error + abs(limit - stiffness[0]) / 2)
    if np.isnan(tilt).all():
        return None

    # A weight in the file's stiffness acts equally in roll and pitch, so one heading is enough.
    hydrostatics = np.asarray(hydro.hydrostatic_stiffness)
    stated = np.diag(hydrostatics)[_TILT]
    tilt = np.where(np.isnan(tilt), stated + np.nanmean(tilt - stated), tilt)
    return BuoyancyEstimate(WAVES, heave, tilt, error, _flotation(hydrostatics))


def depth_of_run(hydro: HydroCoefficients) -> float | None:
    """Estimate the water depth [m] for which the excitation was computed.

    The force X1 = i k g (ρ V + A11) of the longest wave gives its wavenumber k, and then
    ω² = g k tanh kh the depth h. The result is None if that wave is too short to feel the seabed.
    """
    if hydro.heading is None or not hydro.volume:
        return None
    heading = hydro.heading[np.abs(np.cos(hydro.heading)).argmax()]
    omega = hydro.omega[0]
    (force,) = excitation_at(hydro, [omega], heading)[:, _SURGE].imag
    mass = hydro.density * hydro.volume + hydro.added_mass[0, _SURGE, _SURGE]
    k = force / (hydro.gravity * mass * np.cos(heading))
    if not k * hydro.gravity > omega**2 / _FEELS_SEABED:
        return None
    return float(np.arctanh(omega**2 / (hydro.gravity * k)) / k)


def weight_of(mass: np.ndarray, gravity: float) -> np.ndarray:
    """Return the stiffness (6, 6) of the weight of a rigid body with a mass matrix (6, 6)."""
    first_moments = mass[[1, 2, 0], [5, 3, 4]]  # m x, m y, m z
    return weight_stiffness(mass=1.0, centre=first_moments, gravity=gravity)


def rao_errors(hydro: HydroCoefficients) -> np.ndarray | None:
    """Return the relative error (6,) with which a file's coefficients reproduce the RAOs in it.

    The RAOs solve (-ω² (M + A) + iω B + C) x = X with the file's own coefficients. The result is
    None unless the file has RAOs, mass, stiffness and excitation.
    """
    # The RAOs that the diffraction program has printed. They refer to a reference point of the
    # body, whose motion per motion of the origin is `printed.motion` (6, 6).
    printed = hydro.contents.motions
    stiffness = hydro.hydrostatic_stiffness
    if printed is None or printed.mass is None or stiffness is None or hydro.heading is None:
        return None
    free = printed.raos.any(axis=(0, 1))  # a run may lock some DOFs
    if not free.any() or not within_headings(hydro.heading, printed.heading).all():
        return None

    # The run takes moments about the body's point, where buoyancy and weight need not balance.
    to_origin = np.linalg.inv(printed.motion)
    skew_of_point = to_origin[:3, 3:] @ printed.motion[3:, 3:]
    point = skew_of_point[[2, 0, 1], [1, 2, 0]]  # x, y and z from their `skew` matrix
    stiffness = stiffness + weight_stiffness(buoyancy_force(hydro), point, gravity=1.0)

    # The terms of the water refer to the origin, and those of the body to its reference point.
    # The user may have added a mass, a damping and a stiffness matrix to the run.
    more_mass, more_damping, springs = (hydro.contents.additional.get(n, 0) for n in ADDITIONAL)
    added, damping = radiation_at(hydro, printed.omega)
    s = 1j * printed.omega[:, None, None]
    water = s**2 * (added + more_mass) + s * (damping + more_damping) + stiffness + springs
    body = s**2 * printed.mass + weight_of(printed.mass, hydro.gravity)
    impedance = (to_origin.T @ water @ to_origin + body)[:, free][:, :, free]
    force = excitation_at(hydro, printed.omega, printed.heading) @ to_origin
    raos = np.zeros_like(printed.raos)
    raos[..., free] = (np.linalg.pinv(impedance) @ force[..., free, None])[..., 0]

    return _relative_rao_error(raos, printed.raos, hydro.length_scale)


def _relative_rao_error(raos: np.ndarray, reference: np.ndarray, length: float) -> np.ndarray:
    """Return Σ |raos - reference| / Σ |reference| (6,) of RAOs (headings, frequencies, 6).

    A `length` [m] makes the rotations comparable with the translations.
    """
    lever = np.repeat([1.0, length], 3)
    size = lever * np.nansum(np.abs(reference), axis=(0, 1))
    difference = lever * np.nansum(np.abs(raos - reference), axis=(0, 1))
    return difference / np.maximum(size, 0.02 * size.max())  # smaller motions are rounding noise
