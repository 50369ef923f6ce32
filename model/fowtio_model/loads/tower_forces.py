"""Added forces that act on the tower, and so pass through its sections.

A force acts on the tower if it loads a tower mode. Its six platform components are then the whole
load, and the line of action of their horizontal part gives its height.

Theory: docs/how-to/python.md#forces-on-the-tower
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics import batch
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.excitation import calm
from fowtio_model.dynamics.force import (
    ConstantMatrices,
    Force,
    ForceChannels,
    LinearTerms,
    NonlinearForce,
    PointForce,
    with_static_stiffness,
)
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.dynamics.solve import linear_terms
from fowtio_model.reuse import cached_property
from fowtio_model.system.assemble import MeanPosition, System
from fowtio_model.turbine.structure.frame import Frame
from fowtio_model.turbine.structure.kinematics import RIGID_ROTOR_DOFS
from fowtio_model.turbine.structure.matrices import tower_motion
from fowtio_model.turbine.structure.tower import TOWER_MODES, Tower

if TYPE_CHECKING:
    from fowtio_model.system.response import Response

_AT_TOP = 0.01  # of the tower's length; a force this close to the top acts on the nacelle
_ON_TOWER = 0.1  # of its length; a point this close to its axis is on the tower or the nacelle
_FREQUENCIES = np.array([0.5, 1.0])  # rad/s, at which terms that depend on frequency are sampled


class PointLoad(ConstantMatrices):
    """A constant load on the tower whose `height` [m] is known, even if it is vertical."""

    height: float


def point_loads(forces: Sequence[Force], tower: Tower, frame: Frame) -> Iterator[PointLoad]:
    """Yield the load on the upright tower of each `PointForce` that lies on tower or nacelle."""
    for force in (force for force in forces if isinstance(force, PointForce)):
        point = np.asarray(force.point)
        x, y, height = point - [*frame.position[:2], 0.0]
        if height > tower.base_height and np.hypot(x, y) < _ON_TOWER * tower.length:
            translation = tower_motion(tower, frame, RIGID_ROTOR_DOFS, point)[:3]
            name = f"{force.name} on the tower"
            load = PointLoad(name, RIGID_ROTOR_DOFS, force=np.asarray(force.force) @ translation)
            vars(load)["height"] = height
            yield load


def tower_forces(system: System, mean: MeanPosition) -> Iterator[TowerForce]:
    """Yield the user's forces that act on the tower."""
    for force in system.forces_on_tower:
        yield TowerForce(force, system, reindex(mean.offset, system.dofs, force.dofs))


@dataclass(frozen=True, eq=False)
class TowerForce:
    """A force on the tower, about the mean `position` of its degrees of freedom."""

    force: Force
    system: System
    position: np.ndarray

    @cached_property
    def _terms(self) -> LinearTerms:
        waves = calm(_FREQUENCIES, [0.0])
        return linear_terms([self.force], self.force.dofs, self.position, waves)

    @cached_property
    def constant(self) -> ConstantMatrices:
        """The part that does not depend on the load case."""
        load, _ = self.force.static(self.position[None])
        return ConstantMatrices(
            self.force.name,
            self.force.dofs,
            mass=self._terms.mass,
            damping=self._terms.damping,
            stiffness=self._terms.stiffness,
            force=np.reshape(load, -1),
            point=self.position,
        )

    @cached_property
    def _samples(self) -> np.ndarray:
        """Loads (samples, `RIGID_ROTOR_DOFS`) that the force exerts, scaled to a similar size."""
        terms = [term.mT for term in vars(self._terms).values() if np.ndim(term) > 1]
        rows = [self.constant.force, self._terms.mean_force, *terms]
        size = len(self.force.dofs)
        loads = np.vstack([np.reshape(row, (-1, size)) for row in rows if row is not None])
        loads = reindex(np.vstack([loads.real, loads.imag]), self.force.dofs, RIGID_ROTOR_DOFS)
        scale = np.linalg.norm(loads, axis=1)
        return loads[scale > 0] / scale[scale > 0, None]

    @cached_property
    def height(self) -> float:
        """The height [m] up to which it loads the tower; minus infinity if it loads no mode."""
        tower = self.system.linear_turbine.structure.tower
        if isinstance(self.force, PointLoad):
            return min(self.force.height, tower.top_height)
        f_x, f_y, f_z, m_x, m_y, _, *modal = self._samples.T
        if self._samples.size and not np.any(modal):
            return -np.inf
        if not (horizontal := f_x @ f_x + f_y @ f_y):
            return tower.top_height
        # The moments are taken about the tower's axis, and fitted by least squares.
        x, y = self.system.turbine.frame.position[:2]
        height = ((m_y + x * f_z) @ f_x - (m_x - y * f_z) @ f_y) / horizontal
        is_at_top = height > tower.top_height - _AT_TOP * tower.length
        return tower.top_height if is_at_top else max(height, tower.base_height)

    @property
    def mismatch(self) -> float:
        """The relative error with which one load at the `height` gives the modal forces."""
        if isinstance(self.force, PointLoad) or not (
            self._samples.size and np.isfinite(self.height)
        ):
            return 0.0
        frame = self.system.turbine.frame
        tower = self.system.linear_turbine.structure.tower
        point = np.append(frame.position[:2], self.height)
        motion = tower_motion(tower, frame, RIGID_ROTOR_DOFS, point)
        rigid, bending = np.split(motion, [len(PLATFORM_DOFS)], axis=1)
        on_platform, modal = np.split(self._samples, [len(PLATFORM_DOFS)], axis=1)
        expected = on_platform @ np.linalg.solve(rigid, bending)
        expected *= np.isin(TOWER_MODES, self.force.dofs)
        size = max(np.linalg.norm(modal), np.linalg.norm(expected))
        return float(np.linalg.norm(modal - expected) / size)

    @property
    def _weights(self) -> np.ndarray:
        """The turbine's channels (channels, dofs) per unit of the force's components."""
        channels = self.system.linear_turbine.channels
        transfer = channels.transfer * channels.below(self.height)
        return reindex(transfer, PLATFORM_DOFS, self.force.dofs)

    def terms_in(self, record: PeriodicRecord, result: Any) -> LinearTerms:
        """Return its linear terms in a record, given its `result` of the spectral solution."""
        terms = self.force.in_time(record, self.position[None], result)
        terms = terms.linear_part if isinstance(terms, NonlinearForce) else terms
        terms = with_static_stiffness(terms, self.force, self.position[None])
        sizes = record.grid.batched().sizes
        return batch.take(terms.checked(self.force.name, d=len(self.position), **sizes), 0)

    def with_section_loads(self) -> Force:
        """Return the force for a record, in which its nonlinear part also loads the sections."""
        return _WithSectionLoads(
            self.force, self.system.linear_turbine.channels.names, self._weights
        )

    def in_response(self, response: Response) -> ForceChannels:
        """Return what the force adds to the turbine's channels beside its `constant` part."""
        channels = self.system.linear_turbine.channels
        dofs = self.force.dofs
        weights = self._weights
        solved = (response.terms or {}).get(self.force.name, self._constant_terms)
        grid = response.excitation.omega

        def dynamic(rows: np.ndarray, omega: np.ndarray) -> np.ndarray:
            at = grid.searchsorted(omega)
            per_motion = self._constant_terms.impedance(grid, at) - solved.impedance(grid, at)
            columns = [per_motion]
            if solved.excitation is not None:
                shape = (*solved.excitation.shape[:-3], len(grid), *solved.excitation.shape[-2:])
                columns.append(np.broadcast_to(solved.excitation, shape)[..., at, :, :])
            cases = np.broadcast_shapes(*(part.shape[:-1] for part in columns))
            sides = [np.broadcast_to(part, (*cases, part.shape[-1])) for part in columns]
            return np.moveaxis(weights[rows] @ np.concatenate(sides, axis=-1), -3, -1)

        mean_force = np.zeros(len(dofs)) if solved.mean_force is None else solved.mean_force
        return ForceChannels(
            channels.names,
            dofs,
            mean=mean_force @ weights.T,
            position=0 * weights,
            nonlinearity=np.ones(len(weights)),
            dynamic=dynamic,
            added=True,
        )

    @property
    def _constant_terms(self) -> LinearTerms:
        constant = self.constant
        return LinearTerms(
            mass=constant.mass, damping=constant.damping, stiffness=constant.stiffness
        )


class _WithSectionLoads(Force):
    """A force whose residual adds to the channels `names`, with `weights` (channels, dofs)."""

    def __init__(self, force: Force, names: tuple[str, ...], weights: np.ndarray) -> None:
        self.force, self.names, self.weights = force, names, weights
        self.name, self.dofs = force.name, force.dofs

    def static(self, position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        return self.force.static(position)

    def in_time(
        self, record: PeriodicRecord, position: np.ndarray, result: Any
    ) -> LinearTerms | NonlinearForce:
        force = self.force.in_time(record, position, result)
        if isinstance(force, LinearTerms):
            return force
        return _ResidualInSections(force, self.names, self.weights)


class _ResidualInSections(NonlinearForce):
    def __init__(self, force: NonlinearForce, names: tuple[str, ...], weights: np.ndarray) -> None:
        self.force, self.weights, self.names = force, weights, (*force.names, *names)
        self.linear_part, self.damps = force.linear_part, force.damps
        self.weak, self.repeated = force.weak, force.repeated

    def residual(self, motion: np.ndarray) -> np.ndarray:
        residual = self.force.residual(motion)
        return np.hstack([residual, residual[:, : motion.shape[1]] @ self.weights.T])

    def final_channels(self, motion: np.ndarray) -> dict[str, np.ndarray]:
        return self.force.final_channels(motion)
