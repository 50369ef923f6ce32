"""Moorings whose lines can fail: a table of the loads of each leg, intact and damaged.

A leg consists of the lines that connect points join. Legs do not load each other, so their sum
holds for any combination of failures. Each table has polar coordinates about the anchor. It thus
covers the drift to any new equilibrium, and still resolves the centimetres in which a tendon
becomes taut.

Theory: docs/theory/methods.md#line-failure
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.conventions import about_axis, attitude
from fowtio_model.mooring.connections import after_failure
from fowtio_model.mooring.network import MooringSystem, subsystem
from fowtio_model.mooring.one_mode import IMBALANCE, LegMode, leg_mode
from fowtio_model.mooring.system import MooringForces, fairlead_forces, mooring_forces

LOST, UNKNOWN = -1, -2
"""In place of a table: no line of the leg remains, or its damage has no table."""
_MOST_TABLES = 8  # of a leg; beyond them, only single failures get one
_LARGEST_FORCE = 0.1  # of the displacement, at the end of a table; thrust is about 0.01
_LARGEST_GROWTH = 5.0  # of the pull of a leg, if that is more, as in a tendon
_LARGEST_STRAIN = 0.3  # beyond the sum of the lengths of the lines
_UPRIGHT = 0.5  # a leg whose horizontal span is below this part of its height is a tendon
_TOLERANCE = 1e-3  # of the force, for linear interpolation along the chord
_MOST_NODES, _MOST_BRIDLE_NODES = 64, 24  # along the chord
_SLACK_RANGES = (1.0, 0.5, 0.2, 0.05)  # parts of the way to the anchor, which are tried in turn
_TILT, _TURN = np.radians([15.0, 40.0])  # the range of heel, and of yaw and azimuth
_BATCH = 1000  # coordinates at one chord, beyond which the chords are solved one by one
_FAR = 1e3  # water depths to the centre of the coordinates of ballast, which has no anchor
# The simulation integrates the mode explicitly, in steps of up to 0.1 s.
_FASTEST = 5.0  # rad/s or 1/s
_SHORTEST_STOP = 0.4  # m, the mass over the drag


@dataclass(frozen=True, eq=False, kw_only=True)
class LegFrame:
    """The six coordinates of a leg.

    They are the chord from the anchor to the fairlead; the height of that chord, or its horizontal
    span if the leg is `upright`; the angle by which the leg has turned about the anchor; and roll,
    pitch and yaw in axes that have turned with it.

    Attributes
    ----------
    anchor, fairlead : (3,) array
        The centres of the anchors in fixed axes, and of the fairleads in those of the platform [m].
    azimuth : float
        Direction from the anchor to the fairlead before the leg has turned [rad].
    """

    anchor: np.ndarray
    fairlead: np.ndarray
    azimuth: float
    upright: bool

    def offsets(self, coordinates: np.ndarray) -> np.ndarray:
        """Return the positions (..., 6) of the platform at coordinates (..., 6)."""
        chord, side, turn = np.unstack(coordinates[..., :3], axis=-1)
        other_side = np.sqrt(chord**2 - side**2)
        span, height = (side, other_side) if self.upright else (other_side, side)
        azimuth = self.azimuth + turn
        to_fairlead = np.stack([span * np.cos(azimuth), span * np.sin(azimuth), height], axis=-1)
        angles = np.matvec(about_axis(turn, 2), coordinates[..., 3:])
        angles[..., 2] += turn
        translation = self.anchor + to_fairlead - attitude(angles) @ self.fairlead
        return np.concat([translation, angles], axis=-1)


@dataclass(frozen=True, eq=False, kw_only=True)
class LegTable:
    """The loads of the remaining lines of one leg, between which a simulation interpolates.

    Attributes
    ----------
    nodes : (6,) tuple of array
        Of each coordinate of the `frame`. One that has no effect has a single node.
    is_slack_below : bool
        Whether the chord begins above the anchor, so that a shorter one changes nothing.
    values : (*nodes, 11 + 7 lines) array
        In the turned axes: the force and its moment about the fairlead, and the five coefficients
        of the `LegMode`. Each line of the intact leg follows with its tensions at both ends, its
        force on its fairlead, and the two shares of the mode.
    steady : (6,) array
        What the current adds to force and moment, in fixed axes.
    """

    frame: LegFrame
    nodes: tuple[np.ndarray, ...]
    is_slack_below: bool
    values: np.ndarray
    steady: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class FailingMoorings:
    """The tables of all legs, and which of them holds after which failure.

    Attributes
    ----------
    tables : tuple of LegTable
    intact : (legs,) int array
        The index of the table of each leg before any failure.
    successor : (tables, lines) int array
        The table that follows when a line fails, `LOST` or `UNKNOWN`.
    leg, place : (lines,) int array
        The leg of each line, and its position among the lines of that leg.
    carried : (6,) array
        The load of the weights on the fairleads, which no failure removes [N, N m].
    is_dynamic : bool
        Whether the legs have their modes.
    """

    tables: tuple[LegTable, ...]
    intact: np.ndarray
    successor: np.ndarray
    leg: np.ndarray
    place: np.ndarray
    carried: np.ndarray
    is_dynamic: bool

    @property
    def inputs(self) -> tuple[str, ...]:
        """Names of the signals that are 1 once a line has failed."""
        return tuple(f"line_failure_{k}" for k in range(1, len(self.leg) + 1))

    @property
    def states(self) -> dict[str, str]:
        """Names and units of the states of the modes."""
        units = {"Tension": "N", "Velocity": "m/s", "RopeTension": "N"} if self.is_dynamic else {}
        legs = range(1, len(self.intact) + 1)
        return {f"Leg{k}{name}": unit for k in legs for name, unit in units.items()}


def failing_moorings(
    mooring: MooringSystem, origin: np.ndarray, buoyancy: float
) -> FailingMoorings:
    """Return the tables of moorings about the mean position `origin` (6,) of their floater.

    Each table ends at a tenth of the floater's `buoyancy` [N], or at five times the leg's pull.

    Raises
    ------
    ValueError
        A leg has no solution near that position.
    """
    bare = _without_fairlead_loads(mooring)
    legs = [lines for lines, _ in mooring.legs if len(lines)]
    legs = [lines for lines in legs if np.isin(mooring.ends[lines], mooring.points["vessel"]).any()]
    count = len(mooring.line_names)
    leg, place = np.full(count, LOST), np.zeros(count, dtype=int)
    width = max(map(len, legs))

    tables: list[LegTable] = []
    intact, successor = [], []
    for number, lines in enumerate(legs):
        leg[lines], place[lines] = number, np.arange(len(lines))
        intact.append(len(tables))
        damages = _damages(mooring, lines)
        index = {damage: len(tables) + k for k, damage in enumerate(damages)} | {(): LOST}
        for damage in damages:
            remaining = np.array(damage)
            following = (tuple(after_failure(mooring, remaining, k)) for k in range(count))
            successor.append([index.get(after, UNKNOWN) for after in following])
            part, _ = subsystem(bare, remaining)
            tables.append(_leg_table(part, origin, buoyancy, place[remaining], width))
    return FailingMoorings(
        tables=tuple(tables),
        intact=np.array(intact),
        successor=np.array(successor),
        leg=leg,
        place=place,
        carried=mooring_forces(mooring, origin).force - mooring_forces(bare, origin).force,
        is_dynamic=mooring.dynamics is not None,
    )


def _without_fairlead_loads(mooring: MooringSystem) -> MooringSystem:
    is_off_floater = np.array(mooring.point_kind) != "vessel"
    return replace(
        mooring,
        point_mass=mooring.point_mass * is_off_floater,
        point_volume=mooring.point_volume * is_off_floater,
        point_force=mooring.point_force * is_off_floater[:, None],
    )


def _damages(mooring: MooringSystem, lines: np.ndarray) -> list[tuple[int, ...]]:
    """Return the lines of a leg, followed by those that can remain after ever more failures."""
    damages = [tuple(lines)]
    for earlier in damages:  # the list grows meanwhile
        for failed in earlier:
            remaining = tuple(after_failure(mooring, np.array(earlier), failed))
            has_room = earlier is damages[0] or len(damages) < _MOST_TABLES
            if remaining and remaining not in damages and has_room:
                damages.append(remaining)
    return damages


def _leg_table(
    leg: MooringSystem, origin: np.ndarray, buoyancy: float, places: np.ndarray, width: int
) -> LegTable:
    """Return the table of a leg, whose lines get the `places` among `width` in its values."""
    still = replace(leg, current=None)  # the drag of a current would not turn with the leg
    at_origin = mooring_forces(still, origin)
    frame, centre = _frame(leg, at_origin)
    others = _other_nodes(leg, frame, centre)
    pull = np.linalg.norm(at_origin.force[:3])
    largest = max(_LARGEST_FORCE * buoyancy, _LARGEST_GROWTH * pull)

    def table(slack_range: float) -> LegTable:
        shortest = 1.0001 * np.abs(others[0]).max()  # the fairlead is then above the anchor
        shortest = centre[0] - slack_range * max(centre[0] - shortest, 0.0)
        chords, points = _chord_nodes(still, frame, centre, shortest, largest)
        grid = np.stack(np.meshgrid(chords, *others, indexing="ij"), axis=-1)
        # All positions of a batch take as many steps as the worst, which is one of slack lines.
        batches = len(chords) if grid[0].size > _BATCH else 1
        parts = zip(np.split(grid, batches), np.split(points, batches), strict=True)
        solved = ((_solved(still, frame, part, start), part[..., 2]) for part, start in parts)
        values = [_values(still, frame, state, turn, places, width) for state, turn in solved]
        return LegTable(
            frame=frame,
            nodes=(chords, *others),
            is_slack_below=slack_range == 1 and not frame.upright,
            values=np.concat(values),
            steady=_about_fairlead(frame, mooring_forces(leg, origin))
            - _about_fairlead(frame, at_origin),
        )

    for slack_range in _SLACK_RANGES[:-1]:
        with suppress(ValueError):
            return table(slack_range)
    return table(_SLACK_RANGES[-1])


def _frame(leg: MooringSystem, state: MooringForces) -> tuple[LegFrame, np.ndarray]:
    """Return the frame of a leg in a solved position, and the coordinates (6,) of that position."""
    fairleads, anchors = leg.points["vessel"], leg.points["fixed"]
    top = state.point_position[fairleads].mean(axis=0)
    anchor = top - leg.length_scale * np.array([_FAR, 0.0, 1.0])
    if len(anchors):
        anchor = leg.position[anchors].mean(axis=0)
    x, y, height = top - anchor
    span = np.hypot(x, y)
    frame = LegFrame(
        anchor=anchor,
        fairlead=leg.position[fairleads].mean(axis=0),
        azimuth=float(np.arctan2(y, x)),
        upright=bool(span < _UPRIGHT * height),
    )
    side = span if frame.upright else height
    return frame, np.r_[np.hypot(span, height), side, 0.0, state.offset[3:]]


def _is_one_point(positions: np.ndarray) -> bool:
    return bool(np.all(positions == positions[:1]))


def _other_nodes(leg: MooringSystem, frame: LegFrame, centre: np.ndarray) -> list[np.ndarray]:
    """Return the nodes of the five coordinates after the chord, about their values `centre`."""
    chord, side, _, roll, pitch, yaw = centre

    def about(middle: float, reach: float, count: int) -> np.ndarray:
        steps = np.linspace(-1.0, 1.0, count) if count > 1 else np.zeros(1)
        return middle + reach * steps * np.abs(steps)  # they are closest in the middle

    has_bridle = not _is_one_point(leg.position[leg.points["vessel"]])
    is_round = _is_one_point(leg.position[leg.points["fixed"]]) and leg.bathymetry is None
    if frame.upright:
        sides = chord * np.linspace(1e-6, 0.8, 17)
    else:
        # The fairlead heaves and heels with the floater, but stays above the seabed.
        fairlead_depth = -(frame.anchor[2] + side)
        clearance = max(leg.depth - fairlead_depth, side)
        reach = 0.05 * leg.length_scale + _TILT * np.linalg.norm(frame.fairlead)
        sides = about(side, min(reach, 0.8 * clearance), 5 if has_bridle else 9)
    return [
        sides,
        about(0.0, _TURN, 1 if is_round else 9),
        about(roll, _TILT, 3 if has_bridle else 1),
        about(pitch, _TILT, 3 if has_bridle else 1),
        about(yaw, _TURN, 11 if has_bridle else 1),
    ]


def _chord_nodes(
    leg: MooringSystem, frame: LegFrame, centre: np.ndarray, shortest: float, largest: float
) -> tuple[np.ndarray, np.ndarray]:
    """Return the chords (n,) [m] of a table, and the positions (n, points, 3) of the leg's points.

    The chords reach from the `shortest` to the `largest` force [N]. Among many trial chords, the
    one at which interpolation errs most becomes a node in turn.
    """
    if not len(leg.points["fixed"]):
        return centre[:1], mooring_forces(leg, frame.offsets(centre[None])).point_position
    longest = max((1 + _LARGEST_STRAIN) * leg.length.sum(), 1.01 * centre[0])
    steps = np.geomspace(1e-5, 1.0, 160)
    trials = centre[0] + np.r_[(shortest - centre[0]) * steps, 0.0, (longest - centre[0]) * steps]
    trials = np.unique(trials)
    coordinates = np.column_stack([trials, np.tile(centre[1:], (len(trials), 1))])
    state = mooring_forces(leg, frame.offsets(coordinates), imbalance=IMBALANCE)
    force = state.force[:, :3]
    size = np.linalg.norm(force, axis=1)

    middle = int(np.searchsorted(trials, centre[0]))
    last = min(middle + 1 + int(np.sum(size[middle + 1 :] < largest)), len(trials) - 1)
    chosen = np.unique([0, middle, last])
    has_bridle = not _is_one_point(leg.position[leg.points["vessel"]])
    while len(chosen) < (_MOST_BRIDLE_NODES if has_bridle else _MOST_NODES):
        linear = np.transpose([np.interp(trials, trials[chosen], f[chosen]) for f in force.T])
        error = (np.linalg.norm(linear - force, axis=1) / (size + size[middle]))[:last]
        if error.max() < _TOLERANCE / 2:
            break
        chosen = np.union1d(chosen, [error.argmax()])
    return trials[chosen], state.point_position[chosen]


def _solved(
    leg: MooringSystem, frame: LegFrame, grid: np.ndarray, points: np.ndarray
) -> MooringForces:
    """Solve a leg at coordinates (..., 6), from its `points` (chords, points, 3) at each chord."""
    points = np.expand_dims(points, (1, 2, 3, 4, 5))
    turned = frame.anchor + (points - frame.anchor) @ about_axis(grid[..., 2], 2).mT
    return mooring_forces(leg, frame.offsets(grid), imbalance=IMBALANCE, start=turned)


def _about_fairlead(frame: LegFrame, state: MooringForces) -> np.ndarray:
    """Return the force of a leg and its moment about the fairlead (..., 6)."""
    force, moment = np.split(state.force, 2, axis=-1)
    arm = attitude(state.offset[..., 3:]) @ frame.fairlead
    return np.concat([force, moment - np.cross(arm, force)], axis=-1)


def _values(
    leg: MooringSystem,
    frame: LegFrame,
    state: MooringForces,
    turn: np.ndarray,
    places: np.ndarray,
    width: int,
) -> np.ndarray:
    """Return the `LegTable.values` of a solved leg that has turned by angles (...) [rad]."""
    axes = about_axis(turn, 2)
    loads = _about_fairlead(frame, state).reshape(*turn.shape, 2, 3) @ axes
    coefficients = np.zeros((*turn.shape, 5))
    of_lines = np.zeros((*turn.shape, width, 7))
    of_lines[..., places, 0] = state.fairlead_tension
    of_lines[..., places, 1] = state.anchor_tension
    of_lines[..., places, 2:5] = fairlead_forces(leg, state) @ axes
    if leg.dynamics is not None:
        *of_mode, of_lines[..., places, 5:] = _slow_enough(leg_mode(leg, state))
        coefficients = np.stack(of_mode, axis=-1)
    parts = [part.reshape(*turn.shape, -1) for part in (loads, coefficients, of_lines)]
    return np.concat(parts, axis=-1).astype(np.float32)


def _slow_enough(mode: LegMode) -> LegMode:
    """Return a mode that explicit time steps can follow, and that differs only above the waves."""
    mass = np.maximum(mode.mass, _SHORTEST_STOP * mode.drag)
    return mode._replace(
        mass=mass,
        spring=np.minimum(mode.spring, _FASTEST**2 * mass),
        relaxation=np.minimum(mode.relaxation, _FASTEST),
    )
