"""Quadratic drag at the nodes of dynamic lines in a record, less its linearisation.

Drag that grows with the square of the velocity gives the largest waves a disproportionate tension,
and damps the slow motions less between the wave groups.

The lines keep their mean shape, but the dynamic tension of a catenary depends on that shape. With
the horizontal tension H, a motion of the fairlead lifts a shallow catenary from the seabed in
proportion to √H, and a transverse load adds a tension in proportion to H. The dynamic tension thus
grows as H^(3/2), and so does the static stiffness, whose instantaneous value therefore scales it.

Where the shape changes much, as in shallow water, that scaling fails. The tensions of such a leg
come from `fowtio_model.mooring.lumped_mass` instead.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

import numpy as np

from fowtio_model.dynamics import batch
from fowtio_model.dynamics.force import LinearTerms, NonlinearForce
from fowtio_model.dynamics.motion import polynomial
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.interpolation import interpolate
from fowtio_model.mooring.coupling import Legs, PlatformLines
from fowtio_model.mooring.dynamic import LineResponse, at_frequencies
from fowtio_model.mooring.lumped_mass import LumpedLeg, can_be_integrated, shape_effect
from fowtio_model.mooring.system import MooringSystem, mooring_forces, mooring_state, tension_names

_STEP = 0.5  # s at full scale; the drag of faster motions stays linear
_RELAXATION = 0.4  # the slope of the drag at four standard deviations is five times the linear one
_TOLERANCE = 0.01  # last change of the residual drag over its size
_MAX_ITERATIONS = 100
_LARGE_SHAPE_EFFECT = 0.07  # above this `shape_effect`, a leg is integrated in time
_STIFFNESS_LEVELS = 13  # over the range of the motion
# An empirical bound. A line that comes taut stretches instead of changing its shape, so its dynamic
# tension no longer grows with its stiffness.
_LARGEST_STIFFNESS_RATIO = 2.0


class QuadraticLineDrag(NonlinearForce):
    """The lines of one floater about its `equilibrium` (dofs,), linearised as in a `response`."""

    weak = True
    damps = True

    def __init__(
        self,
        system: MooringSystem,
        equilibrium: np.ndarray,
        lines: PlatformLines,
        response: LineResponse,
        record: PeriodicRecord,
        linear_part: LinearTerms,
    ):
        """Prepare the legs, their mean shape and their linear dynamic tension in the record.

        `lines` has the modal models of the legs (sets of connected lines), and `response` their
        linearised solution in the sea state. Its mean offset differs from the static `equilibrium`
        (dofs,) by `drift`. `linear_part` is the linearised force of the lines on the platform.
        """
        self.linear_part = linear_part
        line_count = lines.gradient.shape[2]
        self.names = tension_names(line_count)
        self.groups = [
            _LegsInRecord(batch.take(legs, 0), response.coefficients[key], lines.omega, record)
            for key, legs in lines.legs.items()
        ]
        assert response.offset is not None
        self.system = system
        self.record = record
        self.mean_shape = mooring_state(system, response.offset)
        self.drift = response.offset - equilibrium

        # Transfer functions (frequencies, tensions, inputs) of the linear dynamic tension.
        on_grid = response.tension @ at_frequencies(response.omega, record.grid.omega)
        transfer = np.moveaxis(on_grid, -1, 0).reshape(len(record.grid.omega), len(self.names), -1)
        self.tension_per_motion, per_wave = np.split(transfer, [len(equilibrium)], axis=-1)
        # Lines in still water have no columns of waves.
        self.wave_tension = record.in_waves(per_wave) if per_wave.size else 0.0

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the platform force and the end tensions that the linearised lines lack.

        `motion` has the amplitudes (harmonics, dofs); the result is (harmonics, dofs + tensions).
        """
        force = np.zeros_like(motion)
        tension = np.zeros((len(motion), 2, len(self.names) // 2), complex)
        # A leg is a set of connected lines. A group holds the legs of one layout, and its `band` is
        # the slice of harmonics in which their drag is nonlinear.
        for group in self.groups:
            legs = group.legs
            loads = group.end_loads(motion)
            fairlead_force, end_tension = np.split(loads, [legs.fairleads.shape[1]], axis=2)
            # The fairlead forces act on the lines. Virtual work sums their reactions on the hull.
            force[group.band] -= np.tensordot(fairlead_force, legs.fairleads, 2)
            by_end = end_tension.reshape(*end_tension.shape[:2], 2, -1)  # fairleads, anchors
            tension[group.band, :, legs.lines] = by_end.swapaxes(1, 2)
        drag_tension = tension.reshape(len(motion), -1)
        shape_tension = self._tension_of_changing_shape(motion, drag_tension)
        return np.hstack([force, drag_tension + shape_tension])

    def final_channels(self, motion: np.ndarray) -> dict[str, np.ndarray]:
        """Return the tensions that the linear lines lack, for legs that change their shape much."""
        record, system, mean_shape = self.record, self.system, self.mean_shape
        line_count = len(system.line_names)
        displacement = record.series(motion) - self.drift
        dynamic = self._linear_tension(motion)
        of_shape = displacement @ mean_shape.tension_gradient.T
        of_motion = record.series(dynamic)[:, :line_count]
        effects = shape_effect(
            system, mean_shape, *np.std([of_shape, of_motion, of_shape + of_motion], axis=1)
        )
        changing = [
            lines
            for (lines, points), effect in zip(system.legs, effects, strict=True)
            if effect > _LARGE_SHAPE_EFFECT and can_be_integrated(system, lines, points)
        ]
        if not changing:
            return {}

        static = mooring_forces(system, mean_shape.offset + displacement, mean_shape)
        static_tension = np.stack([static.fairlead_tension, static.anchor_tension], axis=1)
        legs = (LumpedLeg(system, lines, static) for lines in changing)
        residuals: dict[str, np.ndarray] = {}
        for leg in (leg for leg in legs if leg.is_affordable(record)):
            beyond_static = leg.tensions(record) - static_tension[..., leg.lines]
            columns = np.r_[leg.lines, line_count + leg.lines]
            added = record.amplitudes(beyond_static.reshape(len(beyond_static), -1))
            added -= dynamic[:, columns]
            added[0] = 0.0  # the mean tensions must still balance the mean loads on the platform
            residuals |= zip([self.names[k] for k in columns], added.T, strict=True)
        return residuals

    def _linear_tension(self, motion: np.ndarray) -> np.ndarray:
        """Return the dynamic tension (harmonics, tensions) of the linearised lines."""
        record = self.record
        tension = np.zeros((len(motion), len(self.names)), complex) + self.wave_tension
        for band in record.bands():
            transfer = record.at_harmonics(self.tension_per_motion, band)
            tension[band] += (transfer @ motion[band, :, None])[..., 0]
        return tension

    def _tension_of_changing_shape(
        self, motion: np.ndarray, drag_tension: np.ndarray
    ) -> np.ndarray:
        """Return the tension (harmonics, tensions) that the changing shape of catenaries adds.

        The linear model keeps the mean shape, but a catenary stiffens as the platform's `motion`
        (harmonics, dofs) lifts it off the seabed. The dynamic tension T(t) is taken to scale with
        the static stiffness k(t), which adds T(t) (k(t) / k_mean - 1). T is the linear dynamic
        tension plus `drag_tension`, the part that the nonlinearity of the line drag causes.
        """
        record = self.record
        dynamic = drag_tension + self._linear_tension(motion)

        # In each leg (a set of connected lines), the line that lies most on the seabed sets the
        # `ratio` k(t) / k_mean (times, lines). Suspended legs are not scaled.
        displacement = record.series(motion) - self.drift  # from the mean offset in this sea
        ratio = np.ones((len(displacement), len(self.names) // 2))
        grounded = self.mean_shape.grounded_length
        for group in self.groups:
            for leg_lines in group.legs.lines:
                lowest = leg_lines[grounded[leg_lines].argmax()]
                if grounded[lowest] > 0:
                    ratio[:, leg_lines] = self._stiffness_ratio(lowest, displacement)[:, None]
        added = record.amplitudes(record.series(dynamic) * np.tile(ratio - 1, 2))  # at both ends
        added[0] = 0.0  # the mean tensions must still balance the mean loads on the platform
        return added

    def _stiffness_ratio(self, line: int, displacement: np.ndarray) -> np.ndarray:
        """Return the stiffness of a line over that of its mean shape, at each instant.

        The platform's `displacement` (times, dofs) is replaced by the translation along the tension
        gradient that gives the same linear tension.
        """
        gradient = self.mean_shape.tension_gradient[line]
        per_translation = gradient[:3]
        stiffness = np.linalg.norm(per_translation)
        if not stiffness:  # the line lies slack on the seabed
            return np.ones(len(displacement))
        direction = np.pad(per_translation / stiffness, (0, len(gradient) - 3))
        distance = displacement @ gradient / stiffness

        # The catenary is solved at a few distances only, and its stiffness is interpolated.
        levels = np.linspace(distance.min(), distance.max(), _STIFFNESS_LEVELS)
        offsets = self.mean_shape.offset + np.outer(levels, direction)
        displaced = mooring_state(self.system, offsets, self.mean_shape.point_position)
        ratio = np.interp(
            distance, levels, displaced.tension_gradient[:, line] @ direction / stiffness
        )
        return np.minimum(ratio, _LARGEST_STIFFNESS_RATIO)


class _LegsInRecord:
    """`Legs` of one layout with quadratic drag, at the harmonics in `band` of a periodic record."""

    def __init__(
        self, legs: Legs, coefficients: np.ndarray, grid: np.ndarray, record: PeriodicRecord
    ):
        """Prepare the linear equations of the legs at the harmonics of the record.

        `coefficients` (legs, 3, nodes) are those of the linearised drag [m/s], and `grid` are the
        frequencies [rad/s] at which the legs have their wave loads and rope stiffness.

        A leg moves in shapes: its modes with fixed ends, then the motions that fairleads and water
        impose. Its equations are those of the modes, then those of the loads at its ends. `virtual`
        projects the forces on the nodes onto these equations.
        """
        self.legs = legs
        self.record = record
        self.coefficients = coefficients
        # The band omits the mean, and ends below the Nyquist frequency of the time step.
        self.band = slice(1, min(len(record.omega), len(record.time(_STEP)) // 2))
        self.omega = omega = record.omega[self.band]

        # `legs.blocks` has the number of modes in each uncoupled group, such as in and across the
        # plane of the leg.
        self.mode_count = modes = sum(legs.blocks)
        leg_count = len(legs.drag)
        # Directions and nodes share one axis: (legs, 3 × nodes, shapes or equations).
        self.node_motion = legs.motion.reshape(leg_count, -1, legs.motion.shape[-1])
        self.virtual = legs.virtual.reshape(leg_count, -1, legs.virtual.shape[-1])

        # Impedance K + i ω B - ω² M (legs, harmonics, equations, shapes), with the linear drag.
        drag = (legs.drag * coefficients).reshape(leg_count, -1, 1)
        stiffness, damping, mass, *ropes = legs.matrices.swapaxes(0, 1)
        damping = damping + self.virtual.mT @ (drag * self.node_motion)
        impedance = polynomial([stiffness, damping, mass], omega)
        # Each viscoelastic rope adds its stiffness per EA times a frequency-dependent change of EA.
        stiffening = interpolate(omega, grid, legs.stiffening[..., : len(grid)], axis=-1)
        for rope, factor in zip(ropes, stiffening.swapaxes(0, 1), strict=True):
            impedance += rope[:, None] * factor[..., None, None]

        # Partition the impedance. Its rows are the equations of the modes, then the end loads. Its
        # columns are the modes, then the imposed shapes.
        self.receptance = np.linalg.inv(impedance[..., :modes, :modes])
        self.imposed_to_modes = impedance[..., :modes, modes:].copy()
        self.modes_to_ends = impedance[..., modes:, :modes].copy()

        # Amplitudes (legs, harmonics, water shapes) in the waves of the record.
        water = interpolate(omega, grid, legs.waves[:, : len(grid)], axis=1)
        self.water = (water @ record.waves[self.band, : water.shape[-1], None])[..., 0]
        # The quadratic less the linear drag (legs, harmonics, equations); `end_loads` iterates it.
        self.residual = np.zeros((leg_count, len(omega), self.virtual.shape[-1]), complex)

    def _modal_response(self, loads: np.ndarray) -> np.ndarray:
        return (self.receptance @ loads[..., None])[..., 0]

    def _residual_drag(self, amplitudes: np.ndarray) -> np.ndarray:
        """Return the quadratic drag less the linear one, as loads (legs, harmonics, equations).

        The `amplitudes` (legs, harmonics, shapes) give the velocity u of each node relative to the
        waves. With the current U and the linear coefficient c, the force on the node is
        ½ ρ Cd A (c u - |u - U| (u - U)). It is evaluated in time and transformed back.
        """
        record, legs = self.record, self.legs
        # Single precision is twice as fast, and far below the tolerance of the iteration.
        node_motion, virtual, flow, drag, coefficients = (
            array.astype(np.float32)
            for array in (self.node_motion, self.virtual, legs.flow, legs.drag, self.coefficients)
        )
        rates = (1j * self.omega[:, None] * amplitudes).astype(np.complex64)
        rates = np.pad(rates, [(0, 0), (1, 0), (0, 0)])  # the band omits the mean
        velocity = record.series(rates.swapaxes(0, 1), _STEP).swapaxes(0, 1) @ node_motion.mT
        velocity = velocity.reshape(*velocity.shape[:2], 3, -1)  # (legs, times, 3, nodes)
        relative = velocity - flow[:, None]

        # The two directions across a line share their speed; the third is along it.
        speed = np.abs(relative)
        speed[:, :, :2] = np.sqrt((relative[:, :, :2] ** 2).sum(axis=2, keepdims=True))
        force = drag[:, None] * (coefficients[:, None] * velocity - speed * relative)

        # Virtual work turns the nodal forces into loads on the modes and on the ends of each leg.
        loads = force.reshape(*force.shape[:2], -1) @ virtual
        return record.amplitudes(loads.swapaxes(0, 1))[self.band].swapaxes(0, 1)

    def end_loads(self, motion: np.ndarray) -> np.ndarray:
        """Return what the quadratic less the linear drag adds to fairlead forces and end tensions.

        `motion` has the amplitudes (harmonics, dofs) of the platform. The result has the shape
        (harmonics in the band, legs, end loads). Raises ValueError if the drag does not converge.
        """
        modes, ends = slice(self.mode_count), slice(self.mode_count, None)
        # The motions of the fairleads and of the water are given, and load the modes of each leg.
        imposed = np.concatenate([motion[self.band] @ self.legs.fairleads.mT, self.water], axis=2)
        linear_load = -(self.imposed_to_modes @ imposed[..., None])[..., 0]

        # A relaxed fixed-point iteration, which continues from the residual of the last call.
        relaxation, size_before = _RELAXATION, np.inf
        for _ in range(_MAX_ITERATIONS):
            modal = self._modal_response(linear_load + self.residual[..., modes])
            change = self._residual_drag(np.concatenate([modal, imposed], axis=2)) - self.residual
            size = float(np.linalg.norm(change))
            if size > size_before:  # in a fast motion, the drag is so steep that the step overshot
                relaxation /= 2
            size_before = size
            self.residual += relaxation * change
            if size * _RELAXATION <= _TOLERANCE * np.linalg.norm(self.residual):
                break
        else:
            raise ValueError("the drag of the mooring lines does not converge")

        # The residual reaches the ends through the modes that it excites, and directly.
        excited = self._modal_response(self.residual[..., modes])
        through_modes = (self.modes_to_ends @ excited[..., None])[..., 0]
        return (through_modes - self.residual[..., ends]).swapaxes(0, 1)
