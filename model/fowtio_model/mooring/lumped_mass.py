"""A catenary leg in the time domain, as lumped masses that follow a periodic motion of the floater.

The modes of the linear model belong to the mean shape of a line. In shallow water, one wave can
double the tension and move the touchdown point by tens of metres. The line then has another shape,
mass and drag at every instant, which only an integration in time follows.

Drag erases the memory of a line within a few wave periods. The record is therefore cut into short
windows, which start from rest a little early and are all integrated at the same time.

Source: Hall and Goupee (2015).

Theory: docs/theory/methods.md#lines-in-shallow-water
"""

from __future__ import annotations

import math

import numpy as np
import scipy

from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.environment.airy import wave_kinematics, wavenumber
from fowtio_model.environment.current import current_velocity
from fowtio_model.mooring.lumped_step import advance_nodes
from fowtio_model.mooring.spans import solve_spans
from fowtio_model.mooring.system import MooringForces, MooringSystem

ELEMENTS = 24  # of the part of a leg that leaves the seabed; 32 change a DEL by 0.4 %
_RESTING_ELEMENTS = 3  # of the part of a line that stays on it
_LIFT_MARGIN = 1.2  # inertia and drag lift more of a line than its static shape does
_WINDOW, _LEAD_IN = 30.0, 20.0  # s at full scale
_DAMPING_RATIO = 0.3  # of the highest axial mode; at wave frequencies it is below 0.1 %
_COURANT = 0.65  # the limit of stability with that damping is 0.74
_SLACK = 0.02  # horizontal over whole tension, below which a line only hangs from its fairlead
_SHORTEST_STEP = 2.5e-4  # s at full scale; a leg that needs a shorter one takes too long


def shape_effect(
    system: MooringSystem,
    mean: MooringForces,
    static: np.ndarray,
    dynamic: np.ndarray,
    total: np.ndarray,
) -> np.ndarray:
    """Return for each of the `legs` the relative effect of its moving shape on its tension.

    The shape of a catenary changes with the σ of its `static` tension over the mean horizontal
    tension. It modulates the `dynamic` tension, whose σ is a part of the `total` one. All three are
    arrays (lines,) [N]. The result is that of the line that lies most on the seabed, and 0 for a
    suspended or slack leg.
    """
    lowest = [lines[mean.grounded_length[lines].argmax()] for lines, _ in system.legs]
    is_catenary = (mean.grounded_length > 0) & (
        mean.fairlead_horizontal > _SLACK * mean.fairlead_tension
    )
    scale = np.where(is_catenary & (total > 0), mean.fairlead_horizontal * total, np.inf)
    return (static * dynamic / scale)[lowest]


def can_be_integrated(system: MooringSystem, lines: np.ndarray, points: np.ndarray) -> bool:
    """Return whether a leg has only elastic lines and point masses, on a flat and smooth seabed."""
    assert system.dynamics is not None
    has_curve = bool(system.strain_curves) and any(system.strain_curves[k] for k in lines)
    special = system.cables | system.dynamics.viscoelastic
    special = special | (system.seabed_friction > 0) | (system.seabed_offset != 0)
    is_plain = not (has_curve or special[lines].any() or system.point_body[points].any())
    return is_plain and system.bathymetry is None


class LumpedLeg:
    """The nodes and elements of a leg. Its last nodes are the points of the mooring system.

    Arrays of vectors have the axes (3, nodes or elements, windows).
    """

    def __init__(self, system: MooringSystem, lines: np.ndarray, static: MooringForces) -> None:
        """Divide the `lines` of a leg, given their `static` states at all instants of a record."""
        dynamics = system.dynamics
        assert dynamics is not None
        self.system, self.lines, self.static = system, lines, static
        self.fractions = _node_fractions(
            system, lines, static.grounded_length[:, lines].min(axis=0)
        )
        self.points, ends = np.unique(system.ends[lines], return_inverse=True)
        counts = np.array([len(fractions) - 1 for fractions in self.fractions])

        # Each line runs from the node of its end a, through its inner nodes, to that of its end b.
        inner = np.split(np.arange((counts - 1).sum()), np.cumsum(counts - 1)[:-1])
        first_point = sum(map(len, inner))
        paths = [
            np.r_[a, nodes, b] for nodes, (a, b) in zip(inner, first_point + ends, strict=True)
        ]
        unit = np.eye(first_point + len(self.points))
        self.ends = np.vstack([np.column_stack([path[:-1], path[1:]]) for path in paths])
        self.difference = unit[self.ends[:, 1]] - unit[self.ends[:, 0]]
        self.end_elements = np.array([np.cumsum(counts) - 1, np.cumsum(counts) - counts])  # b, a
        self.is_held = np.r_[[False] * first_point, ~np.isin(self.points, system.points["connect"])]

        line = np.repeat(lines, counts)  # of each element
        self.length = system.length[line] * np.concatenate(list(map(np.diff, self.fractions)))
        self.stiffness = system.axial_stiffness[line] / self.length
        self.weight_per_length = system.weight_per_length[line]

        def at_nodes(per_length: np.ndarray, of_points: np.ndarray) -> np.ndarray:
            lumped = (per_length[line] * self.length / 2) @ np.abs(self.difference)
            lumped[first_point:] += of_points[self.points]
            return lumped[:, None]

        # These pairs are across and along the line. A point has the same values in all directions.
        displaced = system.density * np.pi / 4 * system.diameter**2
        point_mass = system.point_mass + system.point_added_mass[:, 0]
        self.mass = [
            at_nodes(system.mass_per_length + added * displaced, point_mass)
            for added in (dynamics.added_mass, dynamics.axial_added_mass)
        ]
        self.drag = [
            system.density / 2 * at_nodes(coefficient * system.diameter, system.point_drag[:, 0])
            for coefficient in (dynamics.drag, np.pi * dynamics.axial_drag)
        ]
        weights = np.outer([0.0, 0.0, -1.0], system.weight_per_length)
        self.load = np.array(list(map(at_nodes, weights, system.point_load.T, strict=True)))

        # No axial mode is faster than that in which neighbouring nodes move against each other.
        node_stiffness = 2 * self.stiffness @ np.abs(self.difference)
        lightest = np.minimum(*self.mass)[:, 0]
        self.highest_frequency = np.sqrt((node_stiffness / lightest)[~self.is_held].max())

    def is_affordable(self, record: PeriodicRecord) -> bool:
        """Return whether the stable time step is long enough."""
        return bool(2 * _COURANT / self.highest_frequency > _SHORTEST_STEP * record.time_scale)

    def tensions(self, record: PeriodicRecord) -> np.ndarray:
        """Return the tensions (times, 2, lines) [N] at the ends b and a, at `record.time()`."""
        time = record.time()
        substeps = math.ceil(time[1] * self.highest_frequency / (2 * _COURANT))
        step = time[1] / substeps
        window, lead_in = (
            round(span * record.time_scale / time[1]) for span in (_WINDOW, _LEAD_IN)
        )
        starts = np.arange(0, len(time), window) - lead_in  # as indices of `time`

        held_points = self.points[self.is_held[-len(self.points) :]]
        held = self.static.point_position[:, held_points].T
        held = np.ascontiguousarray(scipy.signal.resample(held, len(time) * substeps, axis=-1))
        position = self._static_shape(starts % len(time))
        velocity = np.zeros_like(position)
        water = np.ascontiguousarray(self._water_velocity(record, position.mean(axis=-1)))

        retardation = np.full(len(self.length), 2 * _DAMPING_RATIO / self.highest_frequency)
        elements = np.column_stack([self.length, self.stiffness, retardation])
        nodes = np.hstack([*self.mass, *self.drag, *self.load])
        tension = np.empty((len(elements), len(starts)))
        tensions = np.zeros((len(starts), lead_in + window, 2, len(self.lines)))
        for sample in range(lead_in + window):
            flow = water.take((starts + sample) % water.shape[-1], axis=-1)
            # The tension of an instant is the mean over the interval around it.
            first = (starts + sample) * substeps - substeps // 2
            for substep in range(substeps):
                following = held.take((first + substep + 1) % held.shape[-1], axis=-1)
                advance_nodes(position, velocity, flow, self.ends, elements, nodes, step, tension)
                velocity[:, self.is_held] = (following - position[:, self.is_held]) / step
                self._stop_at_seabed(position, velocity, step)
                position += step * velocity
                tensions[:, sample] += np.moveaxis(tension[self.end_elements], -1, 0) / substeps
            tensions[:, sample] += self._weight_to_ends(position)
        return tensions[:, lead_in:].reshape(-1, 2, len(self.lines))[: len(time)]

    def _stop_at_seabed(self, position: np.ndarray, velocity: np.ndarray, step: float) -> None:
        """Limit the downward velocities, so that no node passes the seabed in a time step [s]."""
        clearance = np.maximum(position[2] + self.system.depth, 0.0)
        velocity[2] = np.maximum(velocity[2], -clearance / step)

    def _weight_to_ends(self, position: np.ndarray) -> np.ndarray:
        """Return what half an element adds to the tensions (windows, 2, lines) at the ends."""
        rise = (self.difference @ position[2])[self.end_elements]
        half_weight = self.weight_per_length[self.end_elements, None] * rise / 2
        return np.moveaxis(half_weight, -1, 0) * [[1.0], [-1.0]]

    def _static_shape(self, instants: np.ndarray) -> np.ndarray:
        """Return the positions of the nodes on their catenaries, at indices of the record."""
        points = self.static.point_position[instants]
        spans = solve_spans(self.system, points)
        inner = [
            spans.profile(fractions[1:-1])[0][:, line]
            for line, fractions in zip(self.lines, self.fractions, strict=True)
        ]
        return np.concatenate([*inner, points[:, self.points]], axis=1).T.copy()

    def _water_velocity(self, record: PeriodicRecord, position: np.ndarray) -> np.ndarray:
        """Return the velocity (3, nodes, times or 1) of waves and current at fixed positions."""
        system = self.system
        assert system.dynamics is not None
        water = np.zeros((*position.shape, 1))
        if system.flow is not None:
            water += current_velocity(system.flow, position[2]).T[..., None]
        if not system.dynamics.in_waves or not record.waves.any():
            return water
        omega = record.grid.omega
        number = wavenumber(omega, system.depth, system.gravity)
        nodes = np.clip(position.T - system.floater_origin[0], None, [np.inf, np.inf, 0.0])
        waves = wave_kinematics(omega, number, system.depth, nodes[None], record.heading[:, None])
        # (headings, nodes, frequencies, 3) becomes (frequencies, 3 × nodes, headings).
        transfer = waves.velocity.transpose(2, 3, 1, 0).reshape(len(omega), position.size, -1)
        return water + record.series(record.in_waves(transfer)).T.reshape(*position.shape, -1)


def _node_fractions(
    system: MooringSystem, lines: np.ndarray, resting: np.ndarray
) -> list[np.ndarray]:
    """Return the nodes of each line as fractions of its length, from end a.

    `resting` (lines,) is the least length on the seabed [m], which lies towards the anchor.
    """
    length = system.length[lines]
    lifted = np.minimum(_LIFT_MARGIN * (length - resting), length)
    element = lifted.sum() / ELEMENTS
    nodes = []
    for whole, moving, rises in zip(length, lifted, ~system.reversed_lines[lines], strict=True):
        coarse = min(int((whole - moving) / element), _RESTING_ELEMENTS)
        boundary = 1 - moving / whole if coarse and moving > element else 0.0
        fine = max(round((1 - boundary) * whole / element), 1) if moving > element else coarse or 1
        fractions = np.union1d(
            np.linspace(0, boundary, coarse + 1), np.linspace(boundary, 1, fine + 1)
        )
        nodes.append(fractions if rises else 1 - fractions[::-1])
    return nodes
