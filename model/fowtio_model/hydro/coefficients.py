"""Linear hydrodynamic coefficients of one body: interpolation and refinement.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from dataclasses import dataclass, fields, replace
from itertools import pairwise
from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.conventions import freeze, turn_about_z
from fowtio_model.describe import brief_repr
from fowtio_model.environment.airy import wavenumber
from fowtio_model.hydro.contents import HydroContents
from fowtio_model.hydro.interpolation import (
    at_heading,
    completed_by_symmetry,
    heading_error,
    is_full_turn,
    wave_phase,
    within_headings,
)
from fowtio_model.hydro.morison import InertiaElements, added_mass_of, wave_force_on
from fowtio_model.hydro.scales import largest_of_kind
from fowtio_model.interpolation import interpolate
from fowtio_model.reuse import cached_property

LOW_FREQUENCY = ("hold", "hydrostatic")
_BUOYANCY_ALONE = HydroContents()
_FADE = 1 / 30  # of the highest frequency, within which the slope of the excitation fades beyond it
_FEW_HEADINGS = 4  # more are interpolated as they are
_ROUND = 1e-6  # added inertia in yaw over that in roll; panels leave 1e-12 to 1e-8
_REFINED_STEP = 0.02  # of the frequency scale; 0.013 rad/s for OC4


class Note(NamedTuple):
    """An assumption about coefficients, or a repair with its lowest frequency [rad/s]."""

    text: str
    omega: float | None = None


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroCoefficients:
    """Hydrodynamic coefficients of one body about the origin.

    Attributes
    ----------
    omega : (frequencies,) array
        Ascending frequencies [rad/s] without zero and infinity.
    added_mass, radiation_damping : (frequencies, 6, 6) array
    added_mass_zero, added_mass_infinite : (6, 6) array, optional
        At zero and infinite frequency.
    heading : (headings,) array, optional
        Ascending directions of propagation [rad].
    excitation : (headings, frequencies, 6) array, optional
        Complex, per metre of wave amplitude [N/m, N m/m].
    hydrostatic_stiffness : (6, 6) array, optional
        Stiffness of the buoyancy alone, unless `contents` says that it may include more.
    volume : float, optional
        Displaced at rest [m³].
    centre_of_buoyancy : (3,) array, optional
        Centre of the displaced volume [m].
    density : float
        Water density [kg/m³].
    gravity : float
        Acceleration of gravity [m/s²].
    depth : float
        Water depth [m].
    members : InertiaElements, optional
        Members outside the potential flow (see `with_members`). All fields but the excitation
        include them. Their wave force is computed at any frequency and heading.
    notes : tuple of Note
        What was assumed or repaired when the data were read.
    contents : HydroContents
        What the stiffness includes, and the additional matrices and RAOs of the run.

    Raises
    ------
    ValueError
        If shapes or values are inconsistent.
    """

    omega: np.ndarray
    added_mass: np.ndarray
    radiation_damping: np.ndarray
    added_mass_zero: np.ndarray | None = None
    added_mass_infinite: np.ndarray | None = None
    heading: np.ndarray | None = None
    excitation: np.ndarray | None = None
    hydrostatic_stiffness: np.ndarray | None = None
    volume: float | None = None
    centre_of_buoyancy: np.ndarray | None = None
    density: float = 1025.0
    gravity: float = 9.80665
    depth: float = np.inf
    members: InertiaElements | None = None
    notes: tuple[Note, ...] = ()
    contents: HydroContents = _BUOYANCY_ALONE

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        """Make the arrays read-only, and check their shapes and values."""
        freeze(
            self,
            omega=("n",),
            heading=("m",),
            added_mass=("n", 6, 6),
            radiation_damping=("n", 6, 6),
            added_mass_zero=(6, 6),
            added_mass_infinite=(6, 6),
            excitation=("m", "n", 6),
            hydrostatic_stiffness=(6, 6),
            centre_of_buoyancy=(3,),
        )

        # Interpolation needs strictly ascending grids.
        for name, values in (("omega", self.omega), ("heading", self.heading)):
            if values is not None and not np.all(np.diff(values) > 0):
                raise ValueError(f"{name} must ascend without repetition")
        if np.any(self.omega <= 0) or not np.all(np.isfinite(self.omega)):
            raise ValueError(
                f"omega runs from {self.omega.min()} to {self.omega.max()} rad/s; it must be "
                "positive and finite: zero and infinity have their own fields, added_mass_zero and "
                "added_mass_infinite"
            )

        if (self.excitation is None) != (self.heading is None):
            raise ValueError("excitation and heading belong together; give both or neither")
        for field in fields(self):
            value = getattr(self, field.name)
            if isinstance(value, np.ndarray) and not np.all(np.isfinite(value)):
                raise ValueError(f"{field.name} has a value that is not a finite number")

    @cached_property
    def refined(self) -> HydroCoefficients:
        """The coefficients at the default frequencies of the function `refined`."""
        return refined(self)

    @cached_property
    def completed_excitation(self) -> tuple[np.ndarray, np.ndarray]:
        """Headings [rad] and excitation, with those that follow from the symmetry of the hull.

        Raises
        ------
        ValueError
            If there is no excitation.
        """
        if self.heading is None or self.excitation is None:
            raise ValueError("these hydrodynamic coefficients hold no excitation")
        grid, values = completed_by_symmetry(self.heading, self.excitation)
        is_sparse = len(self.heading) <= _FEW_HEADINGS or not is_full_turn(grid)
        if is_sparse and _is_body_of_revolution(self):
            angles = np.radians(np.arange(0, 360, 30))
            return self.heading[0] + angles, _turned(self.excitation[0], angles)
        return grid, values

    @property
    def length_scale(self) -> float:
        """Cube root of the displaced volume [m]; 24 m for OC4.

        Without a volume it is 1/k of deep-water waves at the lower quartile of the frequencies.
        """
        if self.volume is not None and self.volume > 0:
            return float(np.cbrt(self.volume))
        return float(self.gravity / self.omega[len(self.omega) // 4] ** 2)

    @property
    def frequency_scale(self) -> float:
        """Froude frequency sqrt(g / L) of the length scale [rad/s]; 0.64 rad/s for OC4."""
        return float(np.sqrt(self.gravity / self.length_scale))


def _turned(forces: np.ndarray, angles: np.ndarray) -> np.ndarray:
    """Return forces (frequencies, 6) rotated about z by each of some angles [rad]."""
    return np.array([forces @ turn_about_z(angle).T for angle in angles])


def _is_body_of_revolution(hydro: HydroCoefficients) -> bool:
    """Return whether a hull moves no water in yaw, and its excitation turns with the heading."""
    assert hydro.heading is not None
    assert hydro.excitation is not None
    _, sway, _, roll, _, yaw = np.abs(np.einsum("nii->ni", hydro.added_mass)).max(axis=0)
    turned = _turned(hydro.excitation[0], hydro.heading - hydro.heading[0])
    error, size = (np.abs(x).max(axis=(0, 1)) for x in (turned - hydro.excitation, turned))
    # The sway shows that the run has computed the lateral motions at all.
    return bool(sway and yaw < _ROUND * roll and np.all(error <= 0.01 * largest_of_kind(size)))


def infinite_added_mass(hydro: HydroCoefficients) -> np.ndarray:
    """Return the infinite-frequency added mass (6, 6).

    Without it in the data it is that of the highest frequency.
    """
    return hydro.added_mass[-1] if hydro.added_mass_infinite is None else hydro.added_mass_infinite


def with_members(hydro: HydroCoefficients, members: InertiaElements) -> HydroCoefficients:
    """Return the coefficients of a body with members outside the potential flow added.

    Their added mass does not depend on frequency. Their buoyancy is added to stiffness, volume and
    centre.

    Parameters
    ----------
    hydro : HydroCoefficients
        The potential-flow coefficients. They must have an excitation, and no members yet.
    members : InertiaElements
        The elements with Morison's inertia force and their buoyancy.

    Raises
    ------
    ValueError
        If the body has members already or no excitation.
    """
    if hydro.members is not None or hydro.excitation is None:
        raise ValueError("members are added once, to coefficients with excitation about the origin")

    hull_volume = hydro.volume or 0.0
    volume = hull_volume + members.volume
    centre = np.zeros(3) if hydro.centre_of_buoyancy is None else hydro.centre_of_buoyancy
    if volume > 0:
        centre = (hull_volume * centre + members.volume * members.centre) / volume

    def add_if_given(matrix: np.ndarray | None, addition: np.ndarray) -> np.ndarray | None:
        return None if matrix is None else matrix + addition

    mass = added_mass_of(members)
    return replace(
        hydro,
        members=members,
        volume=volume,
        centre_of_buoyancy=centre,
        added_mass=hydro.added_mass + mass,
        added_mass_zero=add_if_given(hydro.added_mass_zero, mass),
        added_mass_infinite=add_if_given(hydro.added_mass_infinite, mass),
        hydrostatic_stiffness=add_if_given(hydro.hydrostatic_stiffness, members.stiffness),
    )


def without_members(hydro: HydroCoefficients) -> HydroCoefficients:
    """Return the coefficients of the potential-flow body alone; this undoes `with_members`."""
    if (members := hydro.members) is None:
        return hydro
    assert hydro.volume is not None
    assert hydro.centre_of_buoyancy is not None
    volume = hydro.volume - members.volume
    moment = hydro.volume * hydro.centre_of_buoyancy - members.volume * members.centre

    def less(matrix: np.ndarray | None, of_members: np.ndarray) -> np.ndarray | None:
        return None if matrix is None else matrix - of_members

    mass = added_mass_of(members)
    return replace(
        hydro,
        members=None,
        volume=volume,
        centre_of_buoyancy=moment / volume if volume > 0 else np.zeros(3),
        added_mass=hydro.added_mass - mass,
        added_mass_zero=less(hydro.added_mass_zero, mass),
        added_mass_infinite=less(hydro.added_mass_infinite, mass),
        hydrostatic_stiffness=less(hydro.hydrostatic_stiffness, members.stiffness),
    )


def of_members(
    members: InertiaElements, *, density: float, gravity: float, depth: float
) -> HydroCoefficients:
    """Return the coefficients of a body of members alone, without potential flow.

    Parameters
    ----------
    members : InertiaElements
        The elements with Morison's inertia force and their buoyancy.
    density : float
        Water density [kg/m³].
    gravity : float
        Acceleration of gravity [m/s²].
    depth : float
        Water depth [m].

    Returns
    -------
    HydroCoefficients
        Constant added mass and no damping, at 64 frequencies up to 5 √(g / L) for the size L of
        the body.
    """
    # The members are added to a body whose tables are zero, on a grid that suits their size.
    # Members without buoyancy have no volume; their largest coordinate is then the size.
    length = np.cbrt(members.volume) or np.abs(members.position).max()
    omega = np.arange(1, 65) * 5 / 64 * np.sqrt(gravity / length)
    heading = np.radians(np.arange(-180, 181, 30))
    zero = np.zeros((len(omega), 6, 6))
    empty = HydroCoefficients(
        omega=omega,
        heading=heading,
        added_mass=zero,
        radiation_damping=zero,
        added_mass_zero=zero[0],
        added_mass_infinite=zero[0],
        excitation=np.zeros((len(heading), len(omega), 6), dtype=complex),
        hydrostatic_stiffness=np.zeros((6, 6)),
        volume=0.0,
        centre_of_buoyancy=np.zeros(3),
        density=density,
        gravity=gravity,
        depth=depth,
    )
    return with_members(empty, members)


def tabulated(hydro: HydroCoefficients) -> HydroCoefficients:
    """Return the coefficients with the wave force of members in the table of the excitation."""
    if hydro.members is None or hydro.heading is None:
        return hydro
    return replace(hydro, members=None, excitation=excitation_at(hydro, hydro.omega, hydro.heading))


def damping_from_zero(hydro: HydroCoefficients) -> tuple[np.ndarray, np.ndarray]:
    """Return frequencies and damping, with zero damping at zero frequency in front."""
    return np.append(0.0, hydro.omega), np.insert(hydro.radiation_damping, 0, 0.0, axis=0)


def radiation_at(hydro: HydroCoefficients, omega: ArrayLike) -> tuple[np.ndarray, np.ndarray]:
    """Return added mass and radiation damping at any frequency.

    They are linear between the data, which keeps symmetry and non-negative damping. Below the data
    they tend to the zero-frequency added mass and to no damping. Above, the added mass tends to its
    infinite-frequency value as omega^-2 and the damping falls as omega^-4.

    Parameters
    ----------
    hydro : HydroCoefficients
        The tables to interpolate.
    omega : (frequencies,) array
        Angular frequency [rad/s].

    Returns
    -------
    added_mass, damping : (frequencies, 6, 6) array
    """
    omega = np.asarray(omega, dtype=float)
    at_zero = hydro.added_mass[0] if hydro.added_mass_zero is None else hydro.added_mass_zero
    grid, damping = damping_from_zero(hydro)
    added_mass = interpolate(omega, grid, np.concatenate([at_zero[None], hydro.added_mass]))
    damping = interpolate(omega, grid, damping)

    # The interpolation holds the last values. The decay is 1 within the data.
    decay = np.minimum(1.0, grid[-1] / np.maximum(omega, 1e-12))[:, None, None] ** 2
    at_infinity = infinite_added_mass(hydro)
    return at_infinity + (added_mass - at_infinity) * decay, damping * decay**2


def excitation_at(
    hydro: HydroCoefficients, omega: ArrayLike, heading: ArrayLike, *, low_frequency: str = "hold"
) -> np.ndarray:
    """Return the excitation at any frequency and heading.

    Real and imaginary part are interpolated linearly in frequency; for the heading see the module
    `interpolation`. Above the data, the excitation continues without a kink and then falls as ω⁻².
    The Morison force on members outside the potential flow is computed directly, and added.

    Parameters
    ----------
    hydro : HydroCoefficients
        The tables to interpolate.
    omega : (frequencies,) array
        Angular frequency [rad/s].
    heading : (...) array
        Direction of propagation [rad].
    low_frequency : {"hold", "hydrostatic"}
        Below the data, keep the lowest value as HydroDyn does, or go linearly to the hydrostatic
        limit C[:, 2].

    Returns
    -------
    (..., frequencies, 6) array
        Complex, per metre of wave amplitude [N/m, N m/m].

    Raises
    ------
    ValueError
        If the heading is outside the data or the data have no excitation.
    """
    if low_frequency not in LOW_FREQUENCY:
        raise ValueError(
            f"low_frequency is {low_frequency!r}, needs one of {', '.join(LOW_FREQUENCY)}"
        )
    omega = np.asarray(omega, dtype=float)
    at_headings = _at_heading(hydro, np.asarray(heading, dtype=float))

    # Extend the table to zero frequency, where a wave acts like a rise of the water level.
    at_zero = at_headings[..., :1, :]
    if low_frequency == "hydrostatic":
        if hydro.hydrostatic_stiffness is None:
            raise ValueError('low_frequency "hydrostatic" needs the hydrostatic stiffness')
        heave = 2
        limit = hydro.hydrostatic_stiffness[:, heave]
        if hydro.members is not None:  # their force is added below
            limit = limit - hydro.members.stiffness[:, heave]
        at_zero = np.broadcast_to(limit.astype(complex), at_zero.shape)
    values = np.concatenate([at_zero, at_headings], axis=-2)
    grid = np.concatenate([[0.0], hydro.omega])

    decay = np.minimum(1.0, grid[-1] / np.maximum(omega, 1e-12)) ** 2
    interpolated = interpolate(omega, grid, values, axis=-2)
    potential_force = (interpolated + _fading_slope(grid, values, omega)) * decay[:, None]
    if hydro.members is None:
        return potential_force
    return potential_force + wave_force_on(
        hydro.members,
        omega,
        heading,
        density=hydro.density,
        gravity=hydro.gravity,
        depth=hydro.depth,
    )


def _fading_slope(grid: np.ndarray, values: np.ndarray, omega: np.ndarray) -> np.ndarray | float:
    """Return the term (..., frequencies, 6) that lets the excitation leave its data without a kink.

    The `values` (..., grid, 6) end with F_n at the last frequency ω_n of the `grid` [rad/s]. Above
    it, the caller takes the excitation as (F_n + term) (ω_n / ω)². The term is zero up to ω_n, and
    then s w (1 - exp(-(ω - ω_n) / w)), whose initial slope s continues that of the data.
    """
    excess = np.maximum(omega - grid[-1], 0.0)
    if not np.any(excess) or len(grid) < 3:
        return 0.0
    last = values[..., -1, :]
    data_slope = (last - values[..., -2, :]) / (grid[-1] - grid[-2])
    slope = data_slope + 2 * last / grid[-1]  # offsets the slope of the caller's decay (ω_n / ω)²
    width = _FADE * grid[-1]
    return slope[..., None, :] * (width * -np.expm1(-excess / width))[:, None]


def refined(hydro: HydroCoefficients) -> HydroCoefficients:
    """Return the coefficients with more frequencies, interpolated by cubic splines.

    Where columns interfere the coefficients change within a few hundredths of a rad/s, and straight
    lines between coarse data cut the corners. Negative eigenvalues that a spline gives the damping
    matrix are removed, so that no motion gains energy.
    """
    omega = hydro.omega
    step = _REFINED_STEP * hydro.frequency_scale
    if len(omega) < 4 or np.diff(omega).max() <= step:  # too few for a cubic, or fine enough
        return hydro

    # Each interval is divided evenly, so the given frequencies remain.
    intervals = [
        np.linspace(a, b, 1 + int(np.ceil((b - a) / step - 1e-9))) for a, b in pairwise(omega)
    ]
    fine = np.unique(np.concatenate(intervals))
    is_new = ~np.isin(fine, omega)

    def spline(values: np.ndarray, axis: int = 0) -> np.ndarray:
        inner = scipy.interpolate.CubicSpline(omega, values, axis=axis)(fine[:-1])
        return np.append(inner, values.take([-1], axis), axis)  # the last one without rounding

    damping = spline(hydro.radiation_damping)
    peak = np.abs(np.einsum("nii->ni", hydro.radiation_damping)).max(axis=0)
    damping[is_new] = _passive_damping(damping[is_new], peak)
    return replace(
        hydro,
        omega=fine,
        added_mass=spline(hydro.added_mass),
        radiation_damping=damping,
        excitation=None if hydro.excitation is None else spline(hydro.excitation, axis=1),
    )


def _passive_damping(damping: np.ndarray, peak: np.ndarray) -> np.ndarray:
    """Remove the negative eigenvalues from the symmetric part of damping (frequencies, 6, 6).

    The largest damping of each DOF, `peak` (6,), makes forces and moments comparable.
    """
    root = np.sqrt(np.where(peak > 0, peak, 1.0))
    scale = np.outer(root, root)
    eigenvalues, vectors = np.linalg.eigh((damping + damping.mT) / 2 / scale)
    negative_part = (vectors * np.minimum(eigenvalues, 0.0)[:, None, :]) @ vectors.mT
    return damping - negative_part * scale


def most_parallel_heading(hydro: HydroCoefficients, heading: float) -> float:
    """Return a heading [rad] if the excitation data cover it, or else their most parallel one."""
    if hydro.heading is None or headings_cover(hydro, heading):
        return heading
    return float(hydro.heading[np.argmax(np.abs(np.cos(hydro.heading - heading)))])


def headings_cover(hydro: HydroCoefficients, heading: ArrayLike) -> np.ndarray:
    """Return whether the excitation data include headings (...) [rad].

    Data that span a full turn include all, and those of a symmetric hull their mirror images.
    """
    grid, _ = hydro.completed_excitation
    return within_headings(grid, np.asarray(heading, dtype=float))


def excitation_error(hydro: HydroCoefficients, heading: float, weights: np.ndarray) -> np.ndarray:
    """Estimate the relative error (6,) of the excitation that is interpolated to a heading [rad].

    It is the RMS error over the largest RMS force at any heading, in a sea that has the variances
    `weights` (frequencies,) at the frequencies of the data.
    """
    grid, values = _excitation_for(hydro, np.asarray(heading))
    centred = values / _centre_phase(hydro, grid)  # this is what `_at_heading` interpolates
    error_variance = weights @ heading_error(grid, centred, heading) ** 2
    force_variance = (weights @ np.abs(values) ** 2).max(axis=0)
    floor = 1e-4 * largest_of_kind(force_variance) + 1e-300  # yaw of a body of revolution
    return np.sqrt(error_variance / np.maximum(force_variance, floor))


def extrapolation_error(hydro: HydroCoefficients, heading: float) -> np.ndarray:
    """Estimate the relative error (6,) of the excitation above the data, at a heading [rad].

    The upper third of the frequencies is extrapolated from the others. The result is twice the
    relative RMS error of those amplitudes, because the error grows beyond that range. It is at
    most 1.
    """
    known = hydro.omega < hydro.omega[-1] / 1.5
    if hydro.excitation is None or known.sum() < 3:
        return np.ones(6)
    shortened = replace(
        hydro,
        omega=hydro.omega[known],
        added_mass=hydro.added_mass[known],
        radiation_damping=hydro.radiation_damping[known],
        excitation=hydro.excitation[:, known],
    )
    omega = hydro.omega[~known]
    true, extrapolated = (
        np.abs(excitation_at(data, omega, heading)) for data in (hydro, shortened)
    )
    size = np.linalg.norm(extrapolated, axis=0)
    error = np.linalg.norm(extrapolated - true, axis=0)
    return np.minimum(2 * error / np.maximum(size, 1e-300), 1.0)


def _excitation_for(hydro: HydroCoefficients, heading: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the headings [rad] and the excitation from which to interpolate to some headings.

    Mirror images improve the interpolation within the data only if they complete a full turn.
    """
    grid, values = hydro.completed_excitation
    assert hydro.heading is not None
    assert hydro.excitation is not None
    if is_full_turn(grid) or not within_headings(hydro.heading, heading).all():
        return grid, values
    return hydro.heading, hydro.excitation


def _at_heading(hydro: HydroCoefficients, heading: np.ndarray) -> np.ndarray:
    """Return the excitation (..., frequencies, 6) at headings of any shape."""
    grid, values = _excitation_for(hydro, heading)
    covered = within_headings(grid, heading)
    if not np.all(covered):
        raise ValueError(
            f"heading {np.degrees(heading[~covered]).ravel()[0]:.1f} deg lies outside the "
            "excitation "
            f"data ({np.degrees(grid[0]):.1f} to {np.degrees(grid[-1]):.1f} deg); "
            "compute the coefficients for that heading"
        )

    # With its phase referred to the hull's centre, the force varies least with the heading.
    centred = values / _centre_phase(hydro, grid)
    return at_heading(grid, centred, heading) * _centre_phase(hydro, heading)


def _centre_phase(hydro: HydroCoefficients, heading: np.ndarray) -> np.ndarray | float:
    """Return the phase factor (..., frequencies, 1) of the waves at the centre of buoyancy.

    It is 1 at all headings (...) [rad] if that centre is unknown or close to the origin.
    """
    centre = hydro.centre_of_buoyancy
    if centre is None or np.hypot(*centre[:2]) < 0.05 * hydro.length_scale:
        return 1.0
    k = wavenumber(hydro.omega, hydro.depth, hydro.gravity)
    return wave_phase(centre, heading, k)[..., None]


EXCITATION_OFF = Note("the wave excitation is switched off, as in OpenFAST (ExctnMod 0)")
SAME_WATER = 0.01  # of density, gravity and depth: coefficients are proportional to the first two
