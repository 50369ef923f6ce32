"""Quadratic drag linearised for the velocities of a response, for one case or many.

The covariance of the relative velocity at a drag element is that of the water, plus that of the
element, minus their cross-covariances. The first does not change during the iteration.

The cases are sea states on one floater, or designs. The axis "designs" has one entry that all cases
share, or one for each case. The axis "2 × elements" lists the two resisted directions of each
element in turn, and "speeds" are those of the `QuadraticDamping`.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.dynamics.dofs import PLATFORM, Body
from fowtio_model.dynamics.motion import as_real
from fowtio_model.environment.airy import depth_profiles, doppler_shifted, phase_factor, wavenumber
from fowtio_model.hydro.drag.elements import (
    DragMembers,
    borgman_coefficients,
    mean_drag_increase,
    mean_flow_coefficients,
    resisted_directions,
)

DRAG_MODELS = ("relative", "third_order", "body", "global", "none")
# A harmonic velocity has the coefficient 8 a / (3 π): that of a Gaussian one with less variance.
HARMONIC = 16 / (9 * np.pi)
_LEVEL = 1e-12  # component of a unit vector that counts as zero
_FIRST = slice(0, None, 2)  # resisted direction of every element, on an axis (2 × elements)
_SECOND = slice(1, None, 2)
_ALIKE = 9  # decimals to which positions and directions are compared
_BLOCK = 128  # elements whose velocities are computed together, in the processor's memory
_DESIGNS = 4  # whose water velocities are squared together, in the processor's memory
_SMALLEST = 1e-13  # of the variance of the water: rounding error where water and body move alike


@dataclass(frozen=True, eq=False, kw_only=True)
class DragElements:
    """Drag elements of one floater, or of several designs with equally many elements.

    Attributes
    ----------
    factor : (designs, elements) array
        K of each element [kg/m]; its drag force is K |u| u.
    motion : (designs, 2 × elements, dofs) array
        Velocity along the two resisted directions per unit of the platform velocities.
    water : (designs, distinct, headings, frequencies) complex array
        Distinct water velocities per metre of wave amplitude [1/s]. Elements on one wave crest
        share them.
    selection : (distinct, 2 × elements) array
        1 or -1 where the water velocity along a resisted direction is one of them or its opposite.
    axial : (designs, elements) array
        1 for end plates, 0 for strips.
    weights, one_sided : (designs, elements, 2), (designs, elements) array
        See `DragMembers`.
    current : (elements, 2) array or None
        Steady current along the resisted directions [m/s].
    """

    factor: np.ndarray
    motion: np.ndarray
    water: np.ndarray
    selection: np.ndarray
    axial: np.ndarray
    weights: np.ndarray
    one_sided: np.ndarray
    current: np.ndarray | None = None

    @property
    def factors(self) -> np.ndarray:
        """K (designs, elements, 2) along the resisted directions [kg/m]."""
        return self.factor[..., None] * self.weights

    @property
    def asymmetric(self) -> bool:
        """Whether the drag of an oscillating velocity has a mean."""
        return self.current is not None or bool(self.one_sided.any())

    def mean_force(self, covariance: np.ndarray) -> np.ndarray:
        """Return the mean drag (cases, elements, 2) that an oscillating velocity adds [N].

        The relative velocity has the `covariance` (cases, elements, 2, 2) [m²/s²].
        """
        # A one-sided plate adds K u² along its axis, which is its first resisted direction.
        squares = self.one_sided[..., None] * covariance[..., 0]
        if self.current is not None:
            squares = squares + mean_drag_increase(covariance, self.current)
        return self.factors * squares

    @property
    def flat_water(self) -> np.ndarray:
        """Distinct water velocities (designs, distinct, headings × frequencies)."""
        designs, distinct, headings, frequencies = self.water.shape
        return self.water.reshape(designs, distinct, headings * frequencies)

    def water_along(self, step: int = 1) -> np.ndarray:
        """Return the water velocities along the resisted directions, at every `step`-th frequency.

        The result (designs, 2 × elements, headings, frequencies) is per metre of wave amplitude.
        """
        water = np.ascontiguousarray(self.water[..., ::step])
        designs, distinct, headings, frequencies = water.shape
        # Elements with the same water velocity share one entry, which `selection` copies to each
        # with its sign. The matrix is real, so the velocities pass as (Re, Im) pairs.
        along = self.selection.T @ as_real(water.reshape(designs, distinct, headings * frequencies))
        return along.view(water.dtype).reshape(
            designs, self.selection.shape[1], headings, frequencies
        )

    def rounded(self) -> DragElements:
        """Return the elements with velocities in single precision."""
        return replace(
            self,
            motion=self.motion.astype(np.float32),
            water=self.water.astype(np.complex64),
            selection=self.selection.astype(np.float32),
        )


def elements_in_waves(
    members: DragMembers,
    omega: np.ndarray,
    heading: np.ndarray,
    *,
    depth: float,
    gravity: float,
    designs: int = 1,
    current: np.ndarray | None = None,
    body: Body = PLATFORM,
    doppler: tuple[float, ...] = (),
) -> DragElements:
    """Return drag elements with their motion per DOF and the water velocity in unit waves.

    Both are taken along the two directions in which each element has drag.

    Parameters
    ----------
    members : DragMembers
        The strips and end plates, listed design by design, with equally many for each.
    omega : (frequencies,) array
        Wave frequencies [rad/s].
    heading : (headings,) array
        Directions of wave propagation [rad].
    depth, gravity : float
        Water depth [m] and acceleration of gravity [m/s²].
    designs : int
        Number of designs in `members`.
    current : (elements, 3) array, optional
        Steady current at the members [m/s].
    body : Body
        Defines how the elements move with each degree of freedom.
    doppler : tuple of float
        Surface current (x, y) [m/s] that shifts the wave kinematics; empty for none.
    """
    directions = resisted_directions(members)
    count = len(members) // designs
    design_directions = directions.reshape(designs, 2 * count, 3)
    position = members.position.reshape(designs, count, 3)

    # Many elements see the same water velocity, which is computed only once.
    indices, selection = _distinct_velocities(
        position.repeat(2, axis=1), design_directions, heading
    )
    distinct_points = position[:, indices // 2].reshape(-1, 3)  # two directions per element
    distinct_directions = design_directions[:, indices].reshape(-1, 3)
    water = np.empty((len(distinct_points), len(heading), len(omega)), dtype=complex)
    for column, angle in enumerate(heading):
        shifted = doppler_shifted(omega, angle, doppler, depth, gravity)
        _write_wave_velocities(
            water[:, column], distinct_points, distinct_directions, shifted, depth, gravity, angle
        )

    return DragElements(
        factor=members.factor.reshape(designs, count),
        motion=(directions @ body.displacement(members.position)).reshape(
            designs, 2 * count, len(body.dofs)
        ),
        water=water.reshape(designs, len(indices), len(heading), len(omega)),
        selection=selection,
        axial=members.axial.reshape(designs, count),
        weights=members.weights.reshape(designs, count, 2),
        one_sided=members.one_sided.reshape(designs, count),
        current=None if current is None else np.einsum("eak,ek->ea", directions, current),
    )


def _distinct_velocities(
    position: np.ndarray, direction: np.ndarray, heading: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Find the velocity components of the water that differ by more than their sign.

    A component is taken at a `position` along a `direction`, both (designs, components, 3). Two are
    equal if these have the same projections on the vertical and on every heading, in all designs.

    Returns
    -------
    indices : (distinct,) int array
        The first component with each distinct velocity.
    selection : (distinct, components) array
        1 or -1 where a component is a distinct velocity or its opposite, and 0 elsewhere.
    """
    designs, count, _ = direction.shape
    along_waves = np.stack([np.cos(heading), np.sin(heading)])

    def projections(vectors: np.ndarray) -> np.ndarray:
        """Return one row for each component, with its projections in all designs."""
        parts = np.concatenate([vectors[..., :2] @ along_waves, vectors[..., 2:]], axis=-1)
        return parts.swapaxes(0, 1).reshape(count, designs * parts.shape[-1])

    cosines = projections(direction)
    cosines[np.abs(cosines) < _LEVEL] = 0.0
    with_flow = np.flatnonzero(cosines.any(axis=1))  # the others are along the crests, or zero

    # Opposite directions get the same key if the first non-zero cosine is made positive.
    first_nonzero = (cosines != 0).argmax(axis=1)
    sign = np.sign(cosines[np.arange(count), first_nonzero])
    keys = np.concatenate([projections(position), sign[:, None] * cosines], axis=1)

    distinct_index = _number_distinct_rows(keys, with_flow)
    _, first_occurrence = np.unique(distinct_index, return_index=True)
    indices = with_flow[first_occurrence]
    selection = np.zeros((len(indices), count))
    selection[distinct_index, with_flow] = sign[with_flow] * sign[indices[distinct_index]]
    return indices, selection


def _number_distinct_rows(table: np.ndarray, rows: np.ndarray) -> np.ndarray:
    """Number some `rows` of a table from 0, in the order in which their values first appear.

    Rows that are equal when rounded to `_ALIKE` decimals get the same number.
    """
    rounded = np.round(table, _ALIKE) + 0.0  # turns -0.0 into 0.0, whose bytes differ
    numbers: dict[bytes, int] = {}
    return np.array([numbers.setdefault(rounded[k].tobytes(), len(numbers)) for k in rows], int)


def _write_wave_velocities(
    out: np.ndarray,
    position: np.ndarray,
    direction: np.ndarray,
    omega: np.ndarray,
    depth: float,
    gravity: float,
    heading: float,
) -> None:
    """Write the water velocity [1/s] of unit Airy waves into `out` (points, frequencies).

    At each `position` (points, 3), the component along the `direction` d (points, 3) is
    (d_s u(z) + i d_z w(z)) exp(-i k s), with the distance s along the heading and the horizontal
    and vertical amplitudes u and w.
    """
    k = wavenumber(omega, depth, gravity)
    d_s = direction[:, 0] * np.cos(heading) + direction[:, 1] * np.sin(heading)
    d_z = direction[:, 2]
    distance = position[:, 0] * np.cos(heading) + position[:, 1] * np.sin(heading)

    # Points on one wave crest share their phase, and points at one height their amplitudes.
    distances, distance_index = np.unique(distance, return_inverse=True)
    heights, height_index = np.unique(position[:, 2], return_inverse=True)
    horizontal, vertical = depth_profiles(omega, k, depth, heights)
    phases = phase_factor(distances[:, None] * k)

    for start in range(0, len(out), _BLOCK):
        block = slice(start, start + _BLOCK)
        velocity = np.empty((len(out[block]), len(k)), dtype=complex)
        np.multiply(d_s[block, None], horizontal[height_index[block]], out=velocity.real)
        np.multiply(d_z[block, None], vertical[height_index[block]], out=velocity.imag)
        np.multiply(velocity, phases[distance_index[block]], out=out[block])


@dataclass(frozen=True, eq=False)
class QuadraticDamping:
    """The force -Tᵀ B (|v| v) of velocities v = T x' at points of a body, as HydroDyn's AddBQuad.

    Attributes
    ----------
    matrix, motion : (speeds, speeds), (speeds, dofs) array
        B and T.
    """

    matrix: np.ndarray
    motion: np.ndarray

    def linear(self, speed: np.ndarray) -> np.ndarray:
        """Return the damping (..., dofs, dofs) when constants replace |v| (..., speeds)."""
        return self.motion.T @ (self.matrix * speed[..., None, :]) @ self.motion

    def force(self, velocity: np.ndarray) -> np.ndarray:
        """Return the force for velocities (dofs,) or (dofs, times) of the body."""
        local = self.motion @ velocity
        return -self.motion.T @ self.matrix @ (np.abs(local) * local)


@dataclass(frozen=True, eq=False, kw_only=True)
class DragProblem:
    """What does not change while the drag of a batch of cases is iterated.

    Attributes
    ----------
    model : str
        One of DRAG_MODELS.
    water_covariance : (cases, elements, 2, 2) array
        Covariance of the water velocity along the resisted directions [m²/s²].
    harmonic : bool
        Whether the velocities are harmonic, as in a regular wave, instead of Gaussian.
    """

    elements: DragElements
    quadratic: QuadraticDamping
    model: str
    water_covariance: np.ndarray
    harmonic: bool = False

    @property
    def waves_drive(self) -> bool:
        """Whether drag depends on the velocity of the water."""
        return follows_water(self.model)


def follows_water(model: str) -> bool:
    """Return whether a drag model takes the relative velocity between water and body."""
    return model in ("relative", "third_order")


def linear_drag_model(model: str) -> str:
    """Return the drag model with constant coefficients that a drag model builds on."""
    return "relative" if model == "third_order" else model


def drag_problem(
    elements: DragElements, quadratic: QuadraticDamping, model: str, variance: np.ndarray
) -> DragProblem:
    """Return the part of the drag linearisation that does not depend on the motion.

    Parameters
    ----------
    elements : DragElements
        The strips and end plates with their water velocities in unit waves.
    quadratic : QuadraticDamping
        Additional quadratic damping of the body's velocities.
    model : str
        One of DRAG_MODELS.
    variance : (cases, headings, frequencies) array
        Variance of the wave elevation at every heading and frequency [m²].
    """
    if follows_water(model):
        covariance = _water_covariance(elements, variance)
    else:
        covariance = np.zeros((len(variance), elements.factor.shape[1], 2, 2))
    return DragProblem(
        elements=elements, quadratic=quadratic, model=model, water_covariance=covariance
    )


def _water_covariance(elements: DragElements, variance: np.ndarray) -> np.ndarray:
    """Return the covariance (cases, elements, 2, 2) of the water velocity [m²/s²].

    It is the sum of Re(u_a u_b*) in unit waves times the `variance` (cases, headings, frequencies)
    of the wave elevation [m²].

    a and b are an element's two directions of drag. Elements with the same water velocity share one
    entry of `flat_water`, which `selection` copies with its sign to these directions.
    """
    cases = len(variance)
    designs, count = elements.factor.shape
    covariance = np.zeros((cases, count, 2, 2))
    # Only the `coupled` elements have a covariance between their two directions. `first` and
    # `second` index their two velocities in `flat_water`.
    coupled, first, second, sign = _with_flow_in_both_directions(elements.selection)

    # Re(a b*) is a real dot product of (Re, Im) pairs, so each variance is needed twice.
    weight = variance.reshape(cases, -1, 1).repeat(2, axis=1)
    block_size = cases if designs == 1 else _DESIGNS
    for start in range(0, cases, block_size):
        block = slice(start, start + block_size)
        water = elements.flat_water[block].view(float)  # one design broadcasts over all cases
        diagonal = (water**2 @ weight[block])[..., 0] @ elements.selection**2
        covariance[block, :, 0, 0] = diagonal[:, _FIRST]
        covariance[block, :, 1, 1] = diagonal[:, _SECOND]
        cross = (water[:, first] * water[:, second]) @ weight[block]
        covariance[block, coupled, 0, 1] = covariance[block, coupled, 1, 0] = sign * cross[..., 0]
    return covariance


def _with_flow_in_both_directions(selection: np.ndarray) -> tuple[np.ndarray, ...]:
    """Find the elements at which the water moves along both of their directions of drag.

    `selection` (distinct, 2 × elements) assigns the distinct water velocities to these directions.

    Returns
    -------
    elements : int array
        Their indices.
    first, second : int array
        Indices of the distinct velocities along the two directions.
    sign : array
        Product of the signs of these two velocities.
    """
    # A column has one entry of ±1, or none if there is no flow along its direction.
    column_sign = selection.sum(axis=0)
    columns, rows = np.nonzero(selection.T)
    row_of_column = np.zeros(selection.shape[1], dtype=int)
    row_of_column[columns] = rows

    sign = column_sign[_FIRST] * column_sign[_SECOND]
    elements = np.flatnonzero(sign)
    return (
        elements,
        row_of_column[_FIRST][elements],
        row_of_column[_SECOND][elements],
        sign[elements],
    )


def coefficients_at_rest(problem: DragProblem) -> np.ndarray:
    """Return the coefficients (cases, 4 × elements + speeds) for a body at rest in the waves."""
    linear = _linear_coefficients(problem, problem.water_covariance)
    speeds = np.zeros((len(linear), len(problem.quadratic.matrix)))
    return np.concatenate([linear.reshape(len(linear), -1), speeds], axis=1)


def damping_and_force(
    problem: DragProblem, coefficients: np.ndarray
) -> tuple[np.ndarray, np.ndarray | None]:
    """Return the damping and the wave force of the drag, linearised with `drag_coefficients`.

    An element with the motion T and the coefficients b gives the force Tᵀ K b (u - T ẋ), where u is
    the water velocity and ẋ that of the body.

    Returns
    -------
    damping : (cases, dofs, dofs) array
        Σ Tᵀ K b T, plus the linearised `QuadraticDamping`.
    force : (cases, dofs, headings, frequencies) complex array or None
        Σ Tᵀ K b u per metre of wave amplitude; None if the drag model ignores the water velocity.
    """
    elements = problem.elements
    cases = len(coefficients)
    speed_count, dofs = problem.quadratic.motion.shape
    # `coefficients` lists the matrices b (2, 2), then the speeds |v| of the quadratic damping.
    b = coefficients[:, :-speed_count].reshape(cases, -1, 2, 2)
    speeds = coefficients[:, -speed_count:]

    # Tᵀ K b is the transpose of b K T, whose sum over the two directions is written out.
    b_k = b * elements.factors[..., None, :]
    motion = elements.motion.reshape(*elements.factor.shape, 2, dofs)
    b_k_t = b_k[..., :1] * motion[..., :1, :] + b_k[..., 1:] * motion[..., 1:, :]
    force_per_velocity = b_k_t.reshape(cases, -1, dofs).mT
    damping = force_per_velocity @ elements.motion + problem.quadratic.linear(speeds)
    if not problem.waves_drive:
        return damping, None

    # Only distinct water velocities are stored; `selection` sums the elements that share each.
    water = as_real(elements.flat_water)
    per_distinct_velocity = force_per_velocity.astype(water.dtype) @ elements.selection.T
    wave_force = (per_distinct_velocity @ water).view(elements.water.dtype)
    return damping, wave_force.reshape(cases, dofs, *elements.water.shape[2:])


def drag_coefficients(
    problem: DragProblem, rate_covariance: np.ndarray, wave_rate: np.ndarray
) -> np.ndarray:
    """Return the equivalent linear drag coefficients for the velocities of a response.

    They replace the drag K |u| u of an element by K b u, with the least mean square error.

    Source: Borgman (1967).

    Parameters
    ----------
    problem : DragProblem
        The drag elements and the waves.
    rate_covariance : (cases, dofs, dofs) array
        Covariance of the platform velocities.
    wave_rate : (cases, dofs, headings, frequencies) complex array
        Platform velocities per metre of wave amplitude times the variance of the elevation.

    Returns
    -------
    (cases, 4 × elements + speeds) array
        The matrix b (2, 2) of every element [m/s], flattened, followed by the speeds
        [m/s, rad/s] that multiply the columns of the quadratic damping matrix.
    """
    covariance = relative_covariance(problem, rate_covariance, wave_rate)
    linear = _linear_coefficients(problem, covariance).reshape(len(covariance), -1)

    # In the quadratic damping, Borgman's √(8/π) σ replaces each |v|.
    motion = problem.quadratic.motion
    variance = np.abs((motion @ rate_covariance * motion).sum(axis=-1))
    speeds = np.sqrt(8 / np.pi * variance)
    if problem.harmonic:
        # A harmonic velocity of amplitude a has the coefficient 8 a / (3π) instead.
        speeds *= HARMONIC**0.5
    return np.concatenate([linear, speeds], axis=1)


def relative_covariance(
    problem: DragProblem, rate_covariance: np.ndarray, wave_rate: np.ndarray
) -> np.ndarray:
    """Return the covariance (cases, elements, 2, 2) of the relative velocity u - T ẋ [m²/s²].

    With the water velocity u, the motion T of an element and the body's velocities ẋ, it is
    cov(u, u) plus the symmetric part of G Tᵀ, where G = T cov(ẋ, ẋ) - 2 cov(u, ẋ).

    Parameters
    ----------
    problem : DragProblem
        The drag elements and the waves.
    rate_covariance : (cases, dofs, dofs) array
        cov(ẋ, ẋ).
    wave_rate : (cases, dofs, headings, frequencies) complex array
        ẋ per metre of wave amplitude times the variance of the elevation.
    """
    motion = problem.elements.motion
    g = motion @ rate_covariance
    if problem.waves_drive:
        g -= 2 * _body_water_covariance(problem.elements, wave_rate).mT

    covariance = np.empty(problem.water_covariance.shape)
    covariance[..., 0, 0] = (g[:, _FIRST] * motion[:, _FIRST]).sum(axis=-1)
    covariance[..., 1, 1] = (g[:, _SECOND] * motion[:, _SECOND]).sum(axis=-1)
    cross = g[:, _FIRST] * motion[:, _SECOND] + g[:, _SECOND] * motion[:, _FIRST]
    covariance[..., 0, 1] = covariance[..., 1, 0] = cross.sum(axis=-1) / 2
    covariance += problem.water_covariance

    # Where the body follows the water the terms cancel, and rounding can leave a negative variance.
    for k in (0, 1):
        floor = _SMALLEST * problem.water_covariance[..., k, k]
        np.maximum(covariance[..., k, k], floor, out=covariance[..., k, k])
    return covariance


def _body_water_covariance(elements: DragElements, wave_rate: np.ndarray) -> np.ndarray:
    """Return the covariance (cases, dofs, 2 × elements) of the velocities of body and water.

    `wave_rate` (cases, dofs, headings, frequencies) is the body's velocity in unit waves times the
    variance of the elevation.

    `flat_water` has only the distinct water velocities, which `selection` expands to the two
    directions of drag of each element.
    """
    cases, dofs = wave_rate.shape[:2]
    # Σ Re(a b*) is a real dot product of (Re, Im) pairs.
    water = as_real(elements.flat_water)
    body = as_real(wave_rate.reshape(cases, dofs, -1))
    if len(water) > 1:  # each case is a design with its own water velocities
        return body @ water.mT @ elements.selection

    # One product serves all cases. In double precision, none depends on the rest of the batch.
    stacked = body.reshape(-1, body.shape[-1]).astype(float, copy=False)
    covariance = stacked @ water[0].T.astype(float, copy=False) @ elements.selection
    return covariance.reshape(cases, dofs, elements.selection.shape[1])


def _linear_coefficients(problem: DragProblem, covariance: np.ndarray) -> np.ndarray:
    """Return the matrices b (cases, elements, 2, 2) [m/s] that replace |u| u by b u.

    The relative velocity u has the `covariance` (cases, elements, 2, 2) [m²/s²] about the current.
    """
    elements = problem.elements
    if problem.harmonic:
        # This factor turns Borgman's √(8/π) σ into the 8 a / (3π) of a harmonic amplitude a.
        covariance = HARMONIC * covariance
    if problem.model == "global":
        return _global_coefficients(elements, covariance)
    if elements.current is not None:
        flow = np.broadcast_to(elements.current, covariance.shape[:-1])
        linear = mean_flow_coefficients(covariance, flow)
        # A one-sided plate has the further term u², whose mean derivative is twice the current.
        linear[..., 0, 0] += 2 * elements.one_sided * flow[..., 0]
        return linear
    return borgman_coefficients(covariance)


def _global_coefficients(elements: DragElements, covariance: np.ndarray) -> np.ndarray:
    """Return drag coefficients (cases, elements, 2, 2) [m/s] with only two values for each case.

    All end plates share one √(8/π) σ and all strips another. σ² is their mean variance per resisted
    direction, weighted by the drag factors K.
    """
    coefficients = np.zeros_like(covariance)
    is_plate = elements.axial > 0
    mean_square = np.trace(covariance, axis1=2, axis2=3)
    # A plate resists only the first of its two directions, and a strip both.
    for in_group, resisted in ((is_plate, [1.0, 0.0]), (~is_plate, [1.0, 1.0])):
        weight = elements.factor * in_group
        variance = (weight * mean_square).sum(axis=1) / np.maximum(weight.sum(axis=1), 1e-300)
        speed = np.sqrt(8 / np.pi * variance / sum(resisted))[:, None] * in_group
        coefficients += speed[..., None, None] * np.diag(resisted)
    return coefficients
