"""Inertia and drag of mooring lines as a force, in addition to the quasi-static moorings.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Self

import numpy as np

from fowtio_model.dynamics import batch
from fowtio_model.dynamics.dofs import PLATFORM, Dofs
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import (
    Force,
    LinearisedForce,
    LinearTerms,
    NonlinearForce,
    relative_change,
)
from fowtio_model.dynamics.linalg import multiply_elementwise
from fowtio_model.dynamics.motion import Motion
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.mooring.coupling import PlatformLines, platform_lines, resolving_frequencies
from fowtio_model.mooring.dynamic import (
    Drag,
    LineResponse,
    at_frequencies,
    converged_drag,
    force_on_lines,
    in_bands,
    in_probes,
    interpolation_error,
    line_response,
)
from fowtio_model.mooring.line_drag import QuadraticLineDrag
from fowtio_model.mooring.system import MooringSystem, mooring_state
from fowtio_model.reuse import read_only

OFFSET_STEP = 5e-4  # of the water depth; load cases with the same rounded drift share a line model
DIRECTION_STEP = 0.5  # deg; rounding in polar coordinates does not depend on the axes
MAX_LINE_MODELS = 128  # kept by a mooring system
DRAG_RTOL = 0.1  # last change of the line drag within an update; a fifth of it remains


@dataclass(frozen=True, eq=False)
class DynamicMooring(Force):
    """Line dynamics on the six motions of each floater. Its result is a `LineResponse`.

    Attributes
    ----------
    system : MooringSystem
        With `dynamics`.
    rest : (dofs,) array
        Equilibrium position of the floaters in still water.
    resolved : bool
        Solve the lines at the frequencies of the load case, instead of interpolating them.
    """

    system: MooringSystem
    rest: np.ndarray
    dofs: Dofs = PLATFORM.dofs
    name: str = "mooring line dynamics"
    resolved: bool = False

    @classmethod
    def stack(cls, designs: Sequence[Self]) -> Force:
        """Return the lines of all designs, each about its own mean offset."""
        return _StackedLines(designs[0].name, designs[0].dofs, designs)

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearisedForce:
        """Return the lines about their shapes at the mean drift offset of each load case."""
        return _LinearLines(self, excitation)

    def in_time(
        self, record: PeriodicRecord, position: np.ndarray, result: LineResponse
    ) -> NonlinearForce:
        """Return the lines as a nonlinear force with quadratic drag in a periodic time series.

        `result` is their linearised response in the same sea state. It supplies the mean offset,
        and the linear part of the force, which is interpolated to the frequencies of the `record`.
        """
        assert result.offset is not None
        lines = self._cached_lines(result.offset, record.heading, record.grid.omega)
        linear = _terms(result.force @ at_frequencies(result.omega, record.grid.omega))
        return QuadraticLineDrag(self.system, position[0], lines, result, record, linear)

    def offsets(self, mean: np.ndarray, before: np.ndarray | None) -> np.ndarray:
        """Return the platform offsets (cases, dofs) about which the lines are linearised.

        They are the position at rest plus the horizontal drift of the `mean` position, rounded in
        distance and direction so that load cases share line models.

        `before` are the offsets of the previous iteration, if there was one.
        """
        step = OFFSET_STEP * self.system.length_scale
        surge = np.arange(0, self.system.motions, 6)
        sway = surge + 1
        # As the complex number surge + i sway, the drift has a distance and a direction.
        drift = (mean - self.rest)[:, surge] + 1j * (mean - self.rest)[:, sway]
        direction = np.rint(np.angle(drift, deg=True) / DIRECTION_STEP) * DIRECTION_STEP % 360
        drift = step * np.rint(np.abs(drift) / step) * np.exp(1j * np.radians(direction))
        rounded = np.tile(self.rest, (len(mean), 1))
        rounded[:, surge] += drift.real
        rounded[:, sway] += drift.imag
        if before is None:
            return rounded

        # An earlier offset within one step stays, or the iteration could alternate between two.
        distance = np.hypot((mean - before)[:, surge], (mean - before)[:, sway])
        return np.where(distance.max(axis=1, keepdims=True) < step, before, rounded)

    def lines(self, offsets: np.ndarray, heading: np.ndarray, omega: np.ndarray) -> PlatformLines:
        """Return the line models at offsets (cases, dofs); a single one if all are the same."""
        offsets = offsets[:1] if np.all(offsets == offsets[0]) else offsets
        parts = [self._cached_lines(offset, heading, omega) for offset in offsets]
        return batch.concatenate(parts, [1] * len(parts))

    def _cached_lines(
        self, offset: np.ndarray, heading: np.ndarray, omega: np.ndarray
    ) -> PlatformLines:
        """Return the line model at one offset (dofs,), which the mooring system caches.

        `heading` [rad] and `omega` [rad/s] are the wave directions and frequencies of the load
        case. The frequencies matter only if the lines are `resolved` instead of interpolated.
        """
        grid = resolving_frequencies(self.system, omega) if self.resolved else None
        cache = self.system.line_models
        key = (*offset, *heading, True if grid is None else grid.tobytes())
        if key not in cache:
            if len(cache) >= MAX_LINE_MODELS:
                del cache[next(iter(cache))]  # the oldest
            state = mooring_state(self.system, offset)
            cache[key] = read_only(platform_lines(self.system, state, heading, grid))
        return cache[key]


def _terms(force: np.ndarray) -> LinearTerms:
    """Split the line force (..., dofs, inputs, frequencies) into impedance and wave load."""
    per_motion, per_wave = np.split(np.moveaxis(force, -1, -3), [force.shape[-3]], axis=-1)
    return LinearTerms(dynamic_stiffness=per_motion, excitation=-per_wave)


@dataclass(frozen=True, eq=False)
class _StackedLines(Force):
    """The dynamic moorings of several designs, one for each item of a batch."""

    name: str
    dofs: Dofs
    designs: Sequence[DynamicMooring]

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearisedForce:
        return _LinearLines(self, excitation)

    def offsets(self, mean: np.ndarray, before: np.ndarray | None) -> np.ndarray:
        """Return the platform offsets (designs, dofs) about which the lines are linearised.

        `mean` holds the mean positions of the designs, and `before` the offsets of the previous
        iteration, if there was one.
        """
        return np.concatenate(
            [
                design.offsets(mean[[k]], None if before is None else before[[k]])
                for k, design in enumerate(self.designs)
            ]
        )

    def lines(self, offsets: np.ndarray, heading: np.ndarray, omega: np.ndarray) -> PlatformLines:
        parts = [
            d._cached_lines(offset, heading, omega)
            for d, offset in zip(self.designs, offsets, strict=True)
        ]
        return batch.concatenate(parts, [1] * len(parts))


@dataclass(frozen=True, eq=False)
class _LineCoefficients:
    drag: Drag
    speed: np.ndarray  # (b, legs), of the fairleads in the motion that the drag belongs to


class _LinearLines(LinearisedForce):
    """The line models follow the mean offset, which drag and stiffening change in the iteration."""

    stage = 2

    def __init__(self, force: DynamicMooring | _StackedLines, excitation: Excitation):
        self.force = force
        self.omega = excitation.omega
        self.heading = excitation.heading
        self.offsets: np.ndarray | None = None

    def _move_to(self, mean: np.ndarray) -> None:
        """Linearise the lines anew if the `mean` positions (cases, dofs) have left their offsets.

        This sets the line models, and the weights that convert between their frequencies and those
        of the load case.
        """
        offsets = self.force.offsets(mean, self.offsets)
        if self.offsets is not None and np.array_equal(offsets, self.offsets):
            return
        self.offsets = offsets
        self.lines = self.force.lines(offsets, self.heading, self.omega)
        self.interpolation = at_frequencies(self.lines.omega, self.omega)
        self.fairleads = [legs.fairleads for legs in self.lines.legs.values()]

        # The line drag is iterated in a few frequency bands. These weights sum a spectrum to the
        # variances of the displacement in the bands, and then to those of the velocity.
        weights = in_bands(self.lines, self.omega)
        self.bands = np.concatenate([weights, weights * self.omega**2]).T

    def terms(self, coefficients: _LineCoefficients) -> LinearTerms:
        force = force_on_lines(self.lines, coefficients.drag)
        return _terms(np.tensordot(force, self.interpolation, 1))

    def update(self, motion: Motion, coefficients: _LineCoefficients | None) -> _LineCoefficients:
        self._move_to(motion.mean)
        start = coefficients.drag if coefficients else None
        spectra = self._band_covariance(self._input_covariance(motion))
        drag = converged_drag(self.lines, spectra, start, DRAG_RTOL)
        return _LineCoefficients(drag, self._fairlead_speed(motion))

    def residual(self, motion: Motion, coefficients: _LineCoefficients) -> np.ndarray:
        """Return the relative change (cases,) of the fairlead speeds; 1 or more at a new offset."""
        moved = (self.force.offsets(motion.mean, self.offsets) != self.offsets).any(axis=1)
        return np.maximum(relative_change(coefficients.speed, self._fairlead_speed(motion)), moved)

    def result(self, motion: Motion, coefficients: _LineCoefficients) -> LineResponse:
        """Return the response of the lines, with the error of any interpolation in frequency."""
        lines = self.lines
        covariance = self._input_covariance(motion)
        spectra = self._band_covariance(covariance)
        response = replace(line_response(lines, spectra, coefficients.drag), offset=self.offsets)
        # Resolved lines were solved at the frequencies of the load case, without interpolation.
        if response.resolved:
            return response
        # The error is tested at probe frequencies halfway between those of the lines. The
        # covariance of motions and waves is lumped at these probes.
        probed = np.moveaxis(covariance @ in_probes(lines, self.omega).T, -1, 1)
        without_rates, _ = spectra
        return replace(response, error=interpolation_error(lines, response, without_rates, probed))

    def _fairlead_speed(self, motion: Motion) -> np.ndarray:
        """Return the root-mean-square speed (cases, legs) of the fairleads of each leg."""
        covariance = motion.velocity_covariance[:, None]
        variance = [(ends @ covariance * ends).sum(axis=(2, 3)) for ends in self.fairleads]
        return np.sqrt(np.abs(np.concatenate(variance, axis=1)))

    def _input_covariance(self, motion: Motion) -> np.ndarray:
        """Return the covariance (cases, inputs, inputs, frequencies) of motions and waves."""
        # The inputs of the lines (the last axis of `gradient`) are the platform motions and then
        # the wave headings. These waves are also the first uncorrelated sources of the motion.
        headings = self.lines.gradient.shape[-1] - self.lines.motions
        is_wave = np.eye(headings, motion.amplitude.shape[1])  # (headings, sources)
        waves = is_wave[..., None] * motion.amplitude[:, None]
        inputs = np.concatenate([motion.displacement, waves], axis=1)

        # With these amplitudes X (cases, inputs, sources, frequencies), X Xᴴ sums over the sources.
        # The product needs the matrix axes first.
        inputs = np.ascontiguousarray(inputs.transpose(1, 2, 0, 3))
        return multiply_elementwise(inputs, inputs.conj().swapaxes(0, 1)).transpose(2, 0, 1, 3)

    def _band_covariance(self, covariance: np.ndarray) -> np.ndarray:
        """Return the covariance (2, cases, bands, inputs, inputs) of the inputs and their rates."""
        sums = np.tensordot(covariance, self.bands, 1)
        return np.moveaxis(sums.reshape(*sums.shape[:3], 2, -1), (3, 0, 4), (0, 1, 2)).copy()
