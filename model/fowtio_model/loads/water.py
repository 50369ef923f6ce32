"""The loads of the water on the hull as channels, with HydroDyn's names and signs.

The loads are the terms of the forces that the solver adds up. They act along the global axes. The
moments of the total load refer to the displaced origin, and those of the potential-flow body to
its own displaced reference point.

Source: HydroDyn manual, section on output channels.

Theory: docs/theory/floater.md#hydrodynamic-loads
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

import numpy as np

from fowtio_model.catalogue import (
    FIRST_ORDER,
    HYDRO_LOADS,
    HYDROSTATICS,
    RADIATION,
    SECOND_ORDER,
    TOTAL_LOAD,
    WAVE_EXCITATION,
    si_units,
)
from fowtio_model.dynamics.dofs import PLATFORM, reindex
from fowtio_model.dynamics.excitation import calm
from fowtio_model.dynamics.force import (
    ConstantMatrices,
    Force,
    ForceChannels,
    LinearTerms,
    NonlinearForce,
)
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.hydro.coefficients import HydroCoefficients, infinite_added_mass, without_members
from fowtio_model.hydro.forces import PotentialFlow, SecondOrderWaves
from fowtio_model.loads.channels import LinearOutputs, make_outputs
from fowtio_model.reuse import cached_property
from fowtio_model.system.assemble import MeanPosition, System, to_platform
from fowtio_model.system.response import Response
from fowtio_model.turbine.structure.contributions import hydrostatic_contribution

_SIX = len(PLATFORM.dofs)


@dataclass(frozen=True, eq=False)
class HydroLoads:
    """The channels of `HYDRO_LOADS` about a mean position.

    Attributes
    ----------
    parts : sequence of ConstantMatrices
        The loads of the water with constant matrices on the six platform motions, such as the
        hydrostatics, the additional damping and the ballast water.
    body_point : (3,) array or None
        Reference point of the only potential-flow body [m]. With None, only the total is given.
    """

    system: System
    mean: MeanPosition
    parts: Sequence[ConstantMatrices]
    body_point: np.ndarray | None

    @cached_property
    def loads(self) -> tuple[str, ...]:
        """The keys of `HYDRO_LOADS` that have channels."""
        return (TOTAL_LOAD,) if self.body_point is None else tuple(HYDRO_LOADS)

    @cached_property
    def names(self) -> tuple[str, ...]:
        """The channels, six for each of the `loads`."""
        return tuple(name for load in self.loads for name in HYDRO_LOADS[load])

    @cached_property
    def _body(self) -> HydroCoefficients:
        return without_members(self.system.hydro)

    @cached_property
    def _to_body_point(self) -> np.ndarray:
        """The matrix (6, 6) that refers a load about the origin to the point of the body."""
        matrix = np.eye(_SIX)
        if self.body_point is not None:
            matrix[3:, :3] = np.cross(self.body_point, np.eye(3))  # M - point × F
        return matrix

    def _in_channels(self, by_load: dict[str, np.ndarray]) -> np.ndarray:
        """Join loads (..., 6, columns) about the origin to (..., channels, columns).

        The loads that `by_load` lacks are zero.
        """
        zero = np.zeros(np.broadcast_shapes(*(array.shape for array in by_load.values())))
        rows = [by_load.get(load, zero) + zero for load in self.loads]
        total, *of_body = rows
        return np.concatenate([total, *(self._to_body_point @ row for row in of_body)], axis=-2)

    def outputs(self) -> LinearOutputs:
        """Return the channels with their constant matrices; `in_response` adds all other terms."""
        position = to_platform(self.system, self.mean.offset)
        buoyancy = hydrostatic_contribution(self._body, "")
        parts = {TOTAL_LOAD: self.parts, HYDROSTATICS: [buoyancy]}

        def summed(matrix: str) -> dict[str, np.ndarray]:
            return {load: -np.sum([getattr(p, matrix) for p in parts[load]], 0) for load in parts}

        static = {
            load: np.sum([part.static(position)[0] for part in parts[load]], 0)[:, None]
            for load in parts
        }
        per_offset, per_acceleration = summed("stiffness"), summed("mass")
        per_acceleration[TOTAL_LOAD] -= infinite_added_mass(self.system.hydro)
        per_acceleration[RADIATION] = -infinite_added_mass(self._body)
        if self.body_point is not None:
            # A rotation moves the point of the body, which changes the lever of the buoyancy.
            per_angle = -np.cross(np.cross(np.eye(3), self.body_point), buoyancy.force[:3]).T
            per_offset[HYDROSTATICS][3:, 3:] += per_angle
            static[HYDROSTATICS][3:, 0] += per_angle @ position[3:]

        def on_dofs(by_load: dict[str, np.ndarray]) -> np.ndarray:
            return reindex(self._in_channels(by_load), PLATFORM.dofs, self.system.dofs)

        outputs = make_outputs(
            self.names,
            list(si_units(*self.names).values()),
            self.system.dofs,
            position=on_dofs(per_offset),
            velocity=on_dofs(summed("damping")),
            acceleration=on_dofs(per_acceleration),
            mean=self._in_channels(static)[:, 0],
            depth=self.system.hydro.depth,
            gravity=self.system.hydro.gravity,
        )
        return replace(outputs, in_response=(self.in_response,))

    def in_response(self, response: Response) -> ForceChannels:
        """Return what radiation, waves and the linearised drag add to the channels.

        Raises
        ------
        ValueError
            The solver has not kept the terms of the drag, as in a farm.
        """
        if response.terms is None:
            raise ValueError("HydroLoads are given for a single floater only; switch them off")
        drift = response.terms.get(SecondOrderWaves.name, LinearTerms())
        on_tower = {force.name for force in self.system.forces_on_tower}
        solved = LinearTerms.sum(t for name, t in response.terms.items() if name not in on_tower)
        means = self._second_order(solved.mean_force, drift.mean_force, np.zeros(_SIX))
        count = len(self.names)
        return ForceChannels(
            self.names,
            PLATFORM.dofs,
            mean=self._in_channels({load: mean[..., None] for load, mean in means.items()})[..., 0],
            position=np.zeros((count, _SIX)),
            nonlinearity=np.ones(count),
            dynamic=lambda rows, omega: self._dynamic(response, solved, omega)[..., rows, :, :],
            incoherent=lambda matrix, rows: self._incoherent(response, solved, drift, matrix, rows),
            added=True,
        )

    @staticmethod
    def _second_order(
        total: np.ndarray | None, of_waves: np.ndarray | None, zero: np.ndarray
    ) -> dict[str, np.ndarray]:
        """Return by load a term that is not linear in the waves; None stands for `zero`."""
        total, of_waves = (zero if term is None else term for term in (total, of_waves))
        return {TOTAL_LOAD: total, SECOND_ORDER: of_waves, WAVE_EXCITATION: of_waves}

    def _dynamic(self, response: Response, drag: LinearTerms, omega: np.ndarray) -> np.ndarray:
        """Return the channels (..., channels, 6 + headings, frequencies) per motion and wave."""
        grid = response.excitation
        at = grid.omega.searchsorted(omega)
        waves = calm(omega, grid.heading.tolist())
        shape = len(omega), _SIX, len(grid.heading)

        def columns(impedance: np.ndarray | None, excitation: np.ndarray | None) -> np.ndarray:
            per_motion = np.zeros((*shape[:2], _SIX)) - (0 if impedance is None else impedance)
            per_wave = np.zeros(shape) + (0 if excitation is None else excitation[..., : shape[2]])
            cases = np.broadcast_shapes(per_motion.shape[:-1], per_wave.shape[:-1])
            sides = (np.broadcast_to(a, (*cases, a.shape[-1])) for a in (per_motion, per_wave))
            return np.concatenate(list(sides), axis=-1)

        def potential(hydro: HydroCoefficients) -> LinearTerms:
            flow = PotentialFlow(hydro, low_frequency=self.system.low_frequency)
            return flow.linearise(self.mean.offset, waves)

        hull = potential(self.system.hydro)
        body = hull if self._body is self.system.hydro else potential(self._body)
        drag_force = None if drag.excitation is None else drag.excitation[..., at, :, :]
        of_drag = columns(drag.impedance(grid.omega, at), drag_force)
        by_load = {
            TOTAL_LOAD: columns(hull.dynamic_stiffness, hull.excitation) + of_drag,
            FIRST_ORDER: columns(None, body.excitation),
            WAVE_EXCITATION: columns(None, body.excitation),
            RADIATION: columns(body.dynamic_stiffness, None),
        }
        return np.moveaxis(self._in_channels(by_load), -3, -1)

    def _incoherent(
        self,
        response: Response,
        solved: LinearTerms,
        drift: LinearTerms,
        output_matrix: np.ndarray,
        rows: np.ndarray,
    ) -> np.ndarray | float:
        """Return what incoherent forces f add to the spectra; see `ForceChannels.incoherent`.

        The total load is C x + f, and f causes the motion x = Z⁻¹ f. Beside the spectrum of C x, it
        therefore has that of f, and the cross term 2 Re(C Z⁻¹ S).
        """
        if (of_all := solved.residual_psd) is None:
            return 0.0
        spectra = self._second_order(of_all, drift.residual_psd, np.zeros((_SIX, _SIX)))
        transposed = {
            load: s if load == TOTAL_LOAD else s @ self._to_body_point.T
            for load, s in spectra.items()
        }
        own = self._in_channels(transposed)[..., rows, rows % _SIX].real
        forces = reindex(of_all, PLATFORM.dofs, response.dofs, -2)
        motion = np.linalg.solve(response.dynamic_stiffness, forces)
        cross = (output_matrix @ motion)[..., np.arange(len(rows)), rows % _SIX].real
        return own + 2 * cross * (rows < _SIX)

    def in_record(self, forces: Sequence[Force], of_water: Sequence[str]) -> Iterator[Force]:
        """Yield the forces of a time simulation; those named in `of_water` add to the channels."""
        unit = np.eye(_SIX)
        for force in forces:
            if force.name not in of_water:
                yield force
                continue
            of_waves = unit if force.name == SecondOrderWaves.name else None
            weights = self._in_channels(self._second_order(unit, of_waves, 0 * unit))
            yield _InChannels(force, self.names, weights)


class _InChannels(Force):
    """A force on the platform that channels contain, with the `weights` (channels, 6)."""

    def __init__(self, force: Force, names: tuple[str, ...], weights: np.ndarray) -> None:
        self.force, self.names, self.weights = force, names, weights
        self.name, self.dofs = force.name, force.dofs

    def in_time(
        self, record: PeriodicRecord, position: np.ndarray, result: Any
    ) -> LinearTerms | NonlinearForce:
        nonlinear = self.force.in_time(record, position, result)
        assert isinstance(nonlinear, NonlinearForce)
        return _ResidualInChannels(nonlinear, record, self.names, self.weights)


class _ResidualInChannels(NonlinearForce):
    def __init__(
        self,
        force: NonlinearForce,
        record: PeriodicRecord,
        names: tuple[str, ...],
        weights: np.ndarray,
    ) -> None:
        self.force, self.record, self.names, self.weights = force, record, names, weights
        self.linear_part, self.weak, self.damps = force.linear_part, force.weak, force.damps

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the residual of the force, and then the whole force in each channel."""
        residual = self.force.residual(motion)
        damping = self.linear_part.damping  # the only linear part that these forces have
        load = residual if damping is None else residual - self.record.rate(motion) @ damping.T
        return np.hstack([residual, load @ self.weights.T])
