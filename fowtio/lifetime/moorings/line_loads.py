"""What the mooring checks keep of the result of a load case."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.analysis.results import CaseSolution
from fowtio.lifetime.load_cases import signed_angle
from fowtio_model.catalogue import Location, definition, located_at
from fowtio_model.conventions import attitude
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.loads.extremes import peak_factor
from fowtio_model.loads.fatigue import stress_moments
from fowtio_model.loads.line_tension import STATIONS, tension_along
from fowtio_model.loads.resultants import OFFSET
from fowtio_model.loads.statistics import Statistics
from fowtio_model.mooring.dynamic import nonlinear_variance_factor
from fowtio_model.mooring.system import (
    MooringState,
    MooringSystem,
    line_profiles,
    mooring_state,
    uplift_angles,
)
from fowtio_model.sizing.broken_line import steady_load
from fowtio_model.turbine.control.response import ROTOR_SIGNALS

_TINY = 1e-30  # a spectral moment of a constant tension
_CIRCLE = np.exp(1j * np.linspace(0, 2 * np.pi, 73))


@dataclass(frozen=True, eq=False, kw_only=True)
class TensionCycles:
    """Tension cycles at n points of l lines, from end A to end B; see `Statistics`.

    Attributes
    ----------
    length_fraction : (n,) array
        Fraction of the unstretched length.
    moments : (l, n, 4) array
    nonlinearity, range_factor : (l, n) array
    """

    length_fraction: np.ndarray
    moments: np.ndarray
    nonlinearity: np.ndarray
    range_factor: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class MooringExtremes:
    """Extremes of l lines and of the position of the floater, in SI units.

    Attributes
    ----------
    mean, maximum, minimum : (l, 2) array
        Tension at the ends A and B.
    uplift_angle : (l, 2) array
        Largest angle at which the line rises from each end; NaN where that is no anchor.
    lifted_fraction : (l,) array
        Largest fraction of the length that does not lie on the seabed.
    clearance, grounded_length : (l,) array
        Smallest height above the seabed and largest length on it; NaN except for fibre ropes.
    position : (3,) array
        Mean surge, sway and yaw.
    envelope : (k, 2) array
        Ellipse of the expected extreme positions.
    load : (2,) array
        Mean horizontal load that the moorings hold.
    """

    mean: np.ndarray
    maximum: np.ndarray
    minimum: np.ndarray
    uplift_angle: np.ndarray
    lifted_fraction: np.ndarray
    clearance: np.ndarray
    grounded_length: np.ndarray
    position: np.ndarray
    envelope: np.ndarray
    load: np.ndarray

    __repr__ = brief_repr

    @property
    def radius(self) -> float:
        """Expected maximum distance from the origin [m]."""
        return float(np.linalg.norm(self.envelope, axis=1).max())

    def moved(self, offset: np.ndarray) -> MooringExtremes:
        """Return the extremes in global axes, from those in horizontally displaced axes.

        `offset` (6,) holds the surge, sway and yaw of the displaced axes. `position` is the
        floater's surge, sway and yaw, and `envelope` the outline (points, 2) of its motion.
        """
        rotation = attitude(offset[3:]).T[:2, :2]  # of horizontal row vectors
        shift, axes_yaw = offset[:2], offset[5]
        centre = self.position[:2] @ rotation + shift
        yaw = signed_angle(self.position[2] + axes_yaw)
        return replace(
            self,
            position=np.append(centre, yaw),
            envelope=self.envelope @ rotation + shift,
            load=self.load @ rotation,
        )


@dataclass(frozen=True, eq=False)
class MooringLoads:
    """The moorings in one load case.

    Attributes
    ----------
    dofs : tuple of str
        Those of platform and turbine that are free, as in `Model.dofs`.
    load : ConstantMatrices
        The `steady_load` that the moorings hold.
    cycles, extremes
        None without hours, and without a safety factor.
    """

    dofs: tuple[str, ...]
    load: ConstantMatrices
    cycles: TensionCycles | None
    extremes: MooringExtremes | None


def mooring_loads(result: CaseSolution, ropes: Sequence[int]) -> MooringLoads:
    """Reduce the result of a load case to the mooring loads that the design checks need.

    Only a load case with hours has tension cycles for fatigue, and only one with a safety factor
    has extremes. `ropes` are the indices of the lines that are fibre ropes.
    """
    restoring = result.response.restoring
    ends = _end_tensions(result.all_statistics)
    case = result.case
    assert restoring is not None
    # `restoring` has the mean position and the mean force of the moorings. The `load` is what
    # balances that force: weight, buoyancy and the steady loads of the environment.
    # The `dofs` are the free ones of platform and turbine. Rotor signals, locked motions, dampers
    # and other bodies, whose DOFs have a dot in their names, are left out.
    not_free = (*ROTOR_SIGNALS, *result.point.system.constrained)
    floater_dofs = (d for d in result.response.dofs if not ("." in d or d.startswith("damper")))
    return MooringLoads(
        dofs=tuple(dof for dof in floater_dofs if dof not in not_free),
        load=steady_load(result.point.system, restoring.mean, restoring.force),
        cycles=_cycles(result, ends) if case.hours else None,
        extremes=_extremes(result, ends, list(ropes)) if case.safety else None,
    )


def _end_tensions(channels: Statistics) -> tuple[Statistics, Statistics]:
    """Return the statistics of the tensions at the ends A and at the ends B."""
    # The channel T[k] is the tension of line k at end B, and T_a[k] that at end A.
    at_b = channels.select(located_at(channels.names, Location.FAIRLEAD))
    return channels.select([f"T_a[{definition(name).place}]" for name in at_b.names]), at_b


def _at_both_ends(ends: Sequence[Statistics], name: str) -> np.ndarray:
    return np.stack([getattr(end, name) for end in ends], axis=1)


def _cycles(result: CaseSolution, ends: Sequence[Statistics]) -> TensionCycles:
    """Return the spectral data for the tension fatigue at points along each mooring line.

    `ends` are the tension statistics at the ends A and B. Only dynamic lines have inner points.

    The tension range of a quasi-static line is largest at an end. The corrections for nonlinear
    drag and for rainflow counting are interpolated between the ends.
    """
    end_moments = _at_both_ends(ends, "moments")  # (lines, 2 ends, 4 spectral moments)
    along = np.array([0.0, 1.0])  # fraction of the length from end A
    inner_moments = np.zeros((len(end_moments), 0, 4))
    system = result.point.system.mooring
    if result.response.lines and system and result.mooring:
        _, spectra = tension_along(system, result.mooring, result.response)
        inner_moments = stress_moments(spectra, result.omega)
        along = np.r_[0.0, STATIONS, 1.0]

    end_weights = [1 - along, along]  # (2 ends, points), for linear interpolation
    nonlinearity = _at_both_ends(ends, "nonlinearity") @ end_weights
    # The inner points come from linear spectra, so they still need the nonlinear correction.
    is_regular = result.response.excitation.regular
    inner_moments *= nonlinear_variance_factor(nonlinearity[:, 1:-1, None], is_regular)
    if result.correction is not None:  # the records have only the ends, whose ratios they take
        linear_moments = _at_both_ends(_end_tensions(result.correction.linear), "moments")
        ratios = np.maximum(end_moments, _TINY) / np.maximum(linear_moments, _TINY)
        inner_moments *= np.exp(np.transpose(end_weights)[1:-1] @ np.log(ratios))
    return TensionCycles(
        length_fraction=along,
        moments=np.concatenate([end_moments[:, :1], inner_moments, end_moments[:, 1:]], axis=1),
        nonlinearity=nonlinearity,
        range_factor=_at_both_ends(ends, "range_factor") @ end_weights,
    )


def _extremes(
    result: CaseSolution, ends: Sequence[Statistics], ropes: list[int]
) -> MooringExtremes:
    """Return the extreme tensions, anchor angles, rope clearances and positions of a load case.

    `ends` are the statistics of the tensions at the ends A and B, and `ropes` the indices of the
    fibre ropes.
    """
    system = result.point.system.mooring
    state = result.mooring
    restoring = result.response.restoring
    assert system is not None
    assert state is not None
    assert restoring is not None

    # Angles and clearances are those of the static lines at the extreme offsets.
    _, at_end_b = ends
    offsets = _design_offsets(result, at_end_b, state, ropes)
    at_extremes = mooring_state(system, offsets, state.point_position)
    uplift_angle = uplift_angles(system, at_extremes).max(axis=0)
    clearance, grounded = _seabed_contact(system, at_extremes, ropes)
    return MooringExtremes(
        mean=_at_both_ends(ends, "mean"),
        maximum=_at_both_ends(ends, "maximum"),
        minimum=_at_both_ends(ends, "minimum"),
        uplift_angle=uplift_angle,
        lifted_fraction=1 - at_extremes.grounded_length.min(axis=0) / system.length,
        clearance=clearance,
        grounded_length=grounded,
        position=state.offset[[0, 1, 5]],  # surge, sway and yaw
        envelope=_envelope(result),
        load=-restoring.force[:2],  # the horizontal load that the moorings balance
    )


def _seabed_contact(
    system: MooringSystem, at_extremes: MooringState, ropes: list[int]
) -> tuple[np.ndarray, np.ndarray]:
    """Return the least clearance and the largest grounded length (lines,) [m] over all offsets.

    Only the fibre ropes, with the indices `ropes`, are checked; the other lines have NaN.
    """
    clearance, grounded = np.full((2, len(system.ends)), np.nan)
    if ropes:
        profiles, _ = line_profiles(system, at_extremes)
        points = profiles[:, ropes]  # (offsets, ropes, points, 3)
        above_seabed = points[..., 2] + system.depth_at(points)
        clearance[ropes] = np.maximum(above_seabed.min(axis=(0, 2)), 0.0)
        grounded[ropes] = at_extremes.grounded_length[:, ropes].max(axis=0)
    return clearance, grounded


def _design_offsets(
    result: CaseSolution, tension: Statistics, state: MooringState, ropes: list[int]
) -> np.ndarray:
    """Return the most probable offsets (k, 6) at the extremes of the quasi-static tensions.

    These are the maximum of every line and the minimum of every rope. A rope is stiffer in waves
    than at rest, so its offset is extended until the static tension has the expected minimum.
    """
    assert result.response.restoring is not None
    # A tension g·x of a motion x with the covariance C has σ² = gᵀ C g. When the tension is n σ
    # from its mean, the most probable motion is n C g / σ.
    covariance = state.tension_gradient @ result.response.restoring.covariance  # C g (lines, 6)
    std = np.sqrt(np.maximum((covariance * state.tension_gradient).sum(axis=1), 0.0))
    std[std <= 1e-9 * state.fairlead_tension.max()] = np.inf  # a constant tension gives no motion
    sigmas_above = peak_factor(tension.rate, tension.duration)
    tension_drop = np.minimum(tension.extreme_below, tension.mean)  # at most to a slack line
    sigmas_below = np.maximum(sigmas_above, tension_drop / std)
    motion_per_sigma = covariance / std[:, None]
    at_maximum = sigmas_above[:, None] * motion_per_sigma
    at_minimum = -(sigmas_below[:, None] * motion_per_sigma)
    return state.offset + np.vstack([at_maximum, at_minimum[ropes]])


def _envelope(result: CaseSolution) -> np.ndarray:
    """Return the ellipse (points, 2) [m] within which the floater moves in the horizontal plane.

    It is the curve of constant Gaussian density that touches the circle of the expected maximum
    offset from inside.
    """
    restoring = result.response.restoring
    statistics = result.all_statistics
    assert restoring is not None
    mean = restoring.mean[:2]  # surge and sway
    covariance = restoring.covariance[:2, :2]

    variances, principal_axes = np.linalg.eigh(covariance)
    directions = np.column_stack([_CIRCLE.real, _CIRCLE.imag])  # unit vectors all round
    one_sigma_ellipse = directions * np.sqrt(np.maximum(variances, 0.0)) @ principal_axes.T
    if OFFSET not in statistics.names or variances.max() <= 0:
        return mean + one_sigma_ellipse

    # The ellipse first touches the circle where that is the fewest standard deviations away.
    radius = np.linalg.norm(mean) + statistics.extreme[statistics.index(OFFSET)]
    directional_variance = (directions @ covariance * directions).sum(axis=1)
    std = np.sqrt(np.maximum(directional_variance, 1e-12 * variances.max()))
    return mean + np.min((radius - directions @ mean) / std) * one_sigma_ellipse
