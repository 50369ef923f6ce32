"""The data of a mooring system: a network of lines, points and free bodies.

Lines join points that are fixed to the seabed, fixed to a floater ("vessel") or free ("connect").
Their order and direction are arbitrary. Connect points carry clump weights and buoys, and several
of them can form a rigid body.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import about_axis, frozen
from fowtio_model.describe import brief_repr
from fowtio_model.environment.current import Current
from fowtio_model.mooring.rope import StrainCurve
from fowtio_model.mooring.seabed import Bathymetry
from fowtio_model.reuse import cached_property

SEABED_TOLERANCE = 2e-4  # of the depth; a fixed or vessel point this close lies on the seabed
BATHYMETRY_TOLERANCE = 0.01  # of the depth; an anchor may lie this far below an interpolated seabed
PER_LINE = (
    "length",
    "mass_per_length",
    "diameter",
    "axial_stiffness",
    "seabed_friction",
    "seabed_offset",
)

_POINT_KINDS = ("fixed", "vessel", "connect")
_PER_POINT: dict[str, tuple[int, ...]] = {
    "position": (3,),
    "point_mass": (),
    "point_volume": (),
    "point_force": (3,),
    "point_drag": (2,),
    "point_added_mass": (2,),
    "point_axis": (3,),
}
_SEGMENT_SHARE = 0.8 / 20  # gives the damping of a usual MoorDyn file: BA -0.8 with 20 segments
_STEEL_DENSITY = 7850.0  # kg/m³
_ROUNDED_DIAMETER = 1.1  # factor by which that of a chain's volume may be too small
_CHAIN_DENSITY = 5000.0  # kg/m³; ropes have, with their voids, less than 4500
_ZEROS: Any = None  # default of an optional array, which the constructor fills


@dataclass(frozen=True, eq=False, kw_only=True)
class LineDynamics:
    """What dynamic mooring lines need beside the properties of resting ones.

    Attributes
    ----------
    drag, axial_drag : (..., lines) array
        Coefficients across and along the line [-], for the areas D and π D per length.
    added_mass, axial_added_mass : (..., lines) array
        Coefficients across and along the line [-].
    damping : (..., lines) array
        Internal damping: force per rate of strain [N s]. In a viscoelastic rope it acts in parallel
        with the dynamic stiffness.
    in_waves : bool
        Whether the water around the lines moves with the waves and the current.
    bending_stiffness : (..., lines) array, optional
        EI [N m²]. Lines that have one are called cables. By default zero.
    dynamic_stiffness, stiffness_per_tension : (..., lines) array, optional
        A viscoelastic rope has the dynamic stiffness EA_d [N], which is the first plus the second
        [-] times its mean tension. Both are zero in an elastic line.
    creep_damping : (..., lines) array, optional
        Damping [N s] of the slow element of a viscoelastic rope; see `complex_stiffness`.
    by_ratio : (..., lines) array, optional
        1 where the file gives the damping as a ratio, so that it follows a change of the line.
    clamp : (..., lines, 2, 3) array, optional
        Unit tangents, from end a towards end b, that the points hold at both ends of a cable at
        zero offset. They turn with the point. An end with a zero vector is pinned.
    """

    drag: np.ndarray
    axial_drag: np.ndarray
    added_mass: np.ndarray
    axial_added_mass: np.ndarray
    damping: np.ndarray
    in_waves: bool = True
    bending_stiffness: np.ndarray = _ZEROS
    dynamic_stiffness: np.ndarray = _ZEROS
    stiffness_per_tension: np.ndarray = _ZEROS
    creep_damping: np.ndarray = _ZEROS
    clamp: np.ndarray = _ZEROS
    by_ratio: np.ndarray = _ZEROS

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        """Make the arrays read-only, with zeros for those that are not given."""
        for name, value in vars(self).items():
            if name != "in_waves":
                shape = np.shape(self.drag)
                if name == "clamp":
                    shape += (2, 3)  # the tangent vector at which each end is clamped
                object.__setattr__(self, name, frozen(np.zeros(shape) if value is None else value))

    @property
    def viscoelastic(self) -> np.ndarray:
        """Which lines (..., lines) are viscoelastic ropes."""
        return (self.dynamic_stiffness > 0) | (self.stiffness_per_tension > 0)


def usual_dynamics(mass_per_length: np.ndarray, diameter: np.ndarray) -> LineDynamics:
    """Return the dynamics of chains, or of ropes where the line is lighter than steel.

    The diameter is that of the displaced volume: 1.8 times the nominal one of a chain. If it would
    make a line denser than steel, it is the nominal one, and the mass gives the volume. Drag
    coefficients are those of studless chain and of ropes.

    Source: DNV-OS-E301, section 2.7, for the drag coefficients.

    Parameters
    ----------
    mass_per_length, diameter : (..., lines) array
        Mass in air [kg/m], and volume-equivalent diameter [m].
    """
    chain = mass_per_length > _CHAIN_DENSITY * np.pi / 4 * diameter**2
    zeros = np.zeros(chain.shape)
    # The coefficients refer to the given diameter, and so grow by the ratio of the true one to it.
    of_steel = np.sqrt(4 / np.pi * mass_per_length / _STEEL_DENSITY)
    is_nominal = (diameter > 0) & (of_steel > _ROUNDED_DIAMETER * diameter)
    ratio = np.divide(of_steel, diameter, out=np.ones(chain.shape), where=is_nominal)
    # The standard's 2.4 and 1.15 refer to the nominal diameter. Here they refer to D and to π D.
    return LineDynamics(
        drag=np.where(chain, 2.4 / 1.8 * ratio, 1.6),
        axial_drag=np.where(chain, 1.15 / 1.8 / np.pi * ratio, 0.0),
        added_mass=ratio**2,
        axial_added_mass=np.where(chain, 0.5 * ratio**2, 0.0),
        damping=zeros,
    )


@dataclass(frozen=True, eq=False, kw_only=True)
class MooringSystem:
    """Points and lines of a mooring system.

    Leading axes (...) are designs. They broadcast with each other and with the offsets.

    Attributes
    ----------
    point_names : (points,) tuple of str
    point_kind : (points,) tuple of {"fixed", "vessel", "connect"}
    position : (..., points, 3) array
        Position [m]. That of a vessel point is in the body frame from the platform reference point.
        That of a connect point is where the search for its equilibrium starts.
    line_names : (lines,) tuple of str
    end_a, end_b : (lines,) array
        Indices of the points of anchor and fairlead.
    length : (..., lines) array
        Unstretched length [m].
    mass_per_length : (..., lines) array
        In air [kg/m].
    diameter : (..., lines) array
        Volume-equivalent diameter [m].
    axial_stiffness : (..., lines) array
        EA [N]. For a line with a strain curve it is only a nominal value.
    seabed_friction : (..., lines) array
        Friction coefficient [-].
    depth : float
        Water depth [m]. With a `bathymetry` it is that of the waves.
    gravity : float
        Acceleration of gravity [m/s²].
    density : float
        Water density [kg/m³].
    seabed_offset : (..., lines) array, optional
        How far the seabed under each line lies below that of the system [m]. It is infinite for a
        line without seabed contact.
    point_mass, point_volume : (points,) array, optional
        Mass and volume of connect and vessel points, always submerged [kg, m³].
    point_force : (points, 3) array, optional
        External force on these points [N].
    dynamics : LineDynamics, optional
        Without it the lines follow the platform quasi-statically.
    floater_origin : (floaters, 3) array, optional
        Reference points of the floaters at zero offset [m]; by default one, at the origin.
    floater_heading : (floaters,) array, optional
        Direction of the x axis of each floater at zero offset [rad]; by default zero.
    point_floater : (points,) int array, optional
        Index of the floater that carries each vessel point; by default the first.
    point_body : (points,) int array, optional
        Connect points with the same positive number form one free rigid body, such as a rod.
    point_drag, point_added_mass : (points, 2) array, optional
        Drag coefficient times area [m²] and added mass [kg] of connect points, across and along
        their axis.
    point_axis : (points, 3) array, optional
        Unit vectors at `position`, which turn with a body; by default vertical.
    strain_curves : (lines,) tuple of StrainCurve or None, optional
        They replace the axial stiffness. The tuple is empty if no line has one.
    bathymetry : Bathymetry, optional
        By default the seabed is flat.
    current : Current, optional
        It loads lines and connect points if `dynamics.in_waves` is set.
    cable_names : tuple of str, optional
        Lines that are power cables, although no bending stiffness in `dynamics` marks them.

    Raises
    ------
    ValueError
        If a shape, a kind of point, an index or a property of a line is not valid, or if a connect
        point is not connected to an anchor or a floater.
    """

    point_names: tuple[str, ...]
    point_kind: tuple[str, ...]
    position: np.ndarray
    line_names: tuple[str, ...]
    end_a: np.ndarray
    end_b: np.ndarray
    length: np.ndarray
    mass_per_length: np.ndarray
    diameter: np.ndarray
    axial_stiffness: np.ndarray
    seabed_friction: np.ndarray
    depth: float
    gravity: float
    density: float
    seabed_offset: np.ndarray = _ZEROS
    point_mass: np.ndarray = _ZEROS
    point_volume: np.ndarray = _ZEROS
    point_force: np.ndarray = _ZEROS
    dynamics: LineDynamics | None = None
    floater_origin: np.ndarray = field(default_factory=lambda: np.zeros((1, 3)))
    floater_heading: np.ndarray = _ZEROS
    point_floater: np.ndarray = _ZEROS
    point_body: np.ndarray = _ZEROS
    point_drag: np.ndarray = _ZEROS
    point_added_mass: np.ndarray = _ZEROS
    point_axis: np.ndarray = _ZEROS
    strain_curves: tuple[StrainCurve | None, ...] = ()
    bathymetry: Bathymetry | None = None
    current: Current | None = None
    cable_names: tuple[str, ...] = ()

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        """Fill in the defaults, make all fields immutable, and check the system."""
        points, lines = len(self.point_names), len(self.line_names)
        if self.point_axis is None:
            object.__setattr__(self, "point_axis", np.tile([0.0, 0.0, 1.0], (points, 1)))

        # Only the last axes are prescribed, because any leading ones are designs.
        shapes = {name: (points, *shape) for name, shape in _PER_POINT.items()}
        shapes |= dict.fromkeys(PER_LINE, (lines,))
        for name, shape in shapes.items():
            value = getattr(self, name)
            array = frozen(np.zeros(shape) if value is None else value)
            if array.shape[-len(shape) :] != shape:
                raise ValueError(
                    f"{name} has shape {array.shape}, needs "
                    f"(...{', '.join(map(str, ('',) + shape))})"
                )
            object.__setattr__(self, name, array)

        for name in ("point_names", "point_kind", "line_names", "strain_curves"):
            object.__setattr__(self, name, tuple(getattr(self, name)))
        for name in ("end_a", "end_b"):
            object.__setattr__(self, name, frozen(getattr(self, name), dtype=int))
        object.__setattr__(self, "floater_origin", frozen(self.floater_origin))
        heading = 0.0 if self.floater_heading is None else self.floater_heading
        per_floater = 0 * self.floater_origin[:, 0] + heading  # broadcasts a single heading
        object.__setattr__(self, "floater_heading", frozen(per_floater))
        for name in ("point_floater", "point_body"):
            value = getattr(self, name)
            object.__setattr__(
                self, name, frozen(np.zeros(points) if value is None else value, int)
            )
        _check_system(self)

    @property
    def motions(self) -> int:
        """Number of DOFs of all floaters, six for each."""
        return 6 * len(self.floater_origin)

    @property
    def length_scale(self) -> float:
        """The water depth, or the length of the longest line in infinitely deep water [m]."""
        return float(self.depth if np.isfinite(self.depth) else self.length.max())

    @property
    def frequency_scale(self) -> float:
        """Froude frequency sqrt(g / L) [rad/s], the scale of the modes of catenaries."""
        return float(np.sqrt(self.gravity / self.length_scale))

    @cached_property
    def line_models(self) -> dict[tuple, Any]:
        """Cache of `DynamicMooring`: line models by platform offset, headings and frequencies."""
        return {}

    @cached_property
    def weight_per_length(self) -> np.ndarray:
        """Submerged weight per length (..., lines) [N/m], negative for a buoyant line."""
        return frozen(
            (self.mass_per_length - self.density * np.pi / 4 * self.diameter**2) * self.gravity
        )

    @cached_property
    def point_load(self) -> np.ndarray:
        """Force on the points (points, 3) [N]: external force plus buoyancy minus weight."""
        load = np.array(self.point_force)
        load[..., 2] += (self.density * self.point_volume - self.point_mass) * self.gravity
        return frozen(load)

    @property
    def cables(self) -> np.ndarray:
        """Which lines (lines,) of one design have a bending stiffness."""
        if self.dynamics is None:
            return np.zeros(len(self.line_names), dtype=bool)
        return self.dynamics.bending_stiffness > 0

    @property
    def flow(self) -> Current | None:
        """The current, if it loads the lines."""
        acts = self.dynamics and self.dynamics.in_waves and self.current and not self.current.still
        return self.current if acts else None

    @cached_property
    def designs(self) -> tuple[int, ...]:
        """Shape of the leading axes."""
        lines = (getattr(self, name).shape[:-1] for name in PER_LINE)
        return np.broadcast_shapes(self.position.shape[:-2], *lines)

    @cached_property
    def points(self) -> dict[str, np.ndarray]:
        """Indices of the points by kind, and under "single" of connect points outside bodies."""
        kind = np.array(self.point_kind, dtype=object)
        out = {name: np.flatnonzero(kind == name) for name in _POINT_KINDS}
        return out | {"single": np.flatnonzero((kind == "connect") & (self.point_body == 0))}

    @cached_property
    def vessel_axes(self) -> np.ndarray:
        """Axes (fairleads, 3, 3) of the floater of each vessel point, at zero offset."""
        heading = self.floater_heading[self.point_floater[self.points["vessel"]]]
        return about_axis(heading, 2)

    @cached_property
    def bodies(self) -> list[np.ndarray]:
        """Indices of the points of each free body."""
        numbers = np.unique(self.point_body[self.point_body > 0])
        return [np.flatnonzero(self.point_body == number) for number in numbers]

    @cached_property
    def owner(self) -> np.ndarray:
        """The point (points,) that stands for each point: itself, or the first of its free body."""
        out = np.arange(len(self.point_names))
        for body in self.bodies:
            out[body] = body[0]
        return out

    @cached_property
    def ends(self) -> np.ndarray:
        """Indices (lines, 2) of the points at both ends of the lines."""
        return np.stack([self.end_a, self.end_b], axis=-1)

    @cached_property
    def legs(self) -> list[tuple[np.ndarray, np.ndarray]]:
        """Indices of lines and connect points of each leg.

        A leg consists of the lines that are joined by connect points and free bodies.
        """
        # The vertices of a graph are the lines, then the points. Its edges join each line to its
        # connect points, and each point of a body to the first one.
        line_count = len(self.line_names)
        free = self.points["connect"]
        line, end = np.nonzero(np.isin(self.ends, free))
        tails = np.concatenate([line, *(line_count + body for body in self.bodies)])
        first_of_body = (np.full(len(body), line_count + body[0]) for body in self.bodies)
        heads = np.concatenate([line_count + self.ends[line, end], *first_of_body])

        label = _component_labels(line_count + len(self.point_names), tails, heads)
        line_label, point_label = label[:line_count], label[line_count + free]
        return [
            (np.flatnonzero(line_label == leg), free[point_label == leg])
            for leg in np.unique(np.r_[line_label, point_label])
        ]

    @cached_property
    def reversed_lines(self) -> np.ndarray:
        """Which lines (lines,) have end b nearer to an anchor than end a, counted in lines."""
        # Each pass extends the shortest paths from the anchors by one line (Bellman-Ford).
        count = np.where(np.array(self.point_kind) == "fixed", 0.0, np.inf)
        for _ in self.points["connect"]:
            np.minimum.at(count, self.ends, count[self.ends[:, ::-1]] + 1)
        return count[self.end_b] < count[self.end_a]

    @cached_property
    def point_seabed_offset(self) -> np.ndarray:
        """The largest `seabed_offset` (..., points) of the lines at each point, at least 0 m."""
        attached = (self.ends == np.arange(len(self.point_names))[:, None, None]).any(axis=-1)
        return np.where(attached, self.seabed_offset[..., None, :], 0.0).max(axis=-1, initial=0)

    def depth_at(self, position: np.ndarray) -> np.ndarray:
        """Return the water depth (...) [m] at positions (..., 3)."""
        if self.bathymetry is None:
            return np.full(position.shape[:-1], self.depth)
        return self.bathymetry.at(position)[0]


def _component_labels(vertices: int, tails: np.ndarray, heads: np.ndarray) -> np.ndarray:
    """Return for each vertex of a graph the lowest vertex of its connected component.

    Edge k joins the vertices `tails[k]` and `heads[k]`.
    """
    # The lowest label spreads along the edges until each connected component has only one.
    label = np.arange(vertices)
    while np.any(label[tails] != label[heads]):
        lowest = np.minimum(label[tails], label[heads])
        np.minimum.at(label, np.r_[tails, heads], np.r_[lowest, lowest])
    return label


def at_water_level(system: MooringSystem, level: float) -> MooringSystem:
    """Return the moorings in axes whose origin has risen with the water by a `level` [m].

    Seabed and anchors lie deeper in these axes. A floater at zero offset keeps its draught, so its
    hydrostatics need no change.
    """
    if not level:
        return system
    stays_behind = np.array(system.point_kind) != "vessel"
    seabed = system.bathymetry
    return replace(
        system,
        position=system.position - np.outer(stays_behind, [0.0, 0.0, level]),
        depth=system.depth + level,
        bathymetry=seabed and replace(seabed, depth=seabed.depth + level),
    )


def loaded_fairleads(system: MooringSystem) -> np.ndarray:
    """Return the indices of the vessel points that have a mass or a volume."""
    vessel = system.points["vessel"]
    return vessel[(system.point_mass[vessel] != 0) | (system.point_volume[vessel] != 0)]


def subsystem(
    system: MooringSystem, lines: ArrayLike, carried: ArrayLike = ()
) -> tuple[MooringSystem, np.ndarray]:
    """Return the system of some lines of one design, and the indices of its floaters.

    `lines` are indices into the lines of `system`. The result keeps only the points, free bodies
    and floaters that these lines touch, but at least one floater. It also keeps the vessel points
    with the indices `carried`.

    Raises
    ------
    ValueError
        The lines leave a connect point without a connection to an anchor or a floater.
    """
    lines = np.asarray(lines, dtype=int)
    ends = np.unique(system.ends[lines])
    bodies = [body for body in system.bodies if np.isin(body, ends).any()]
    points = np.unique(np.concatenate([ends, *bodies, np.asarray(carried, dtype=int)]))
    floaters = np.unique(system.point_floater[np.intersect1d(points, system.points["vessel"])])
    if not len(floaters):
        floaters = np.zeros(1, dtype=int)

    changes: dict[str, Any] = {name: getattr(system, name)[lines] for name in PER_LINE}
    changes |= {name: getattr(system, name)[points] for name in (*_PER_POINT, "point_body")}
    if system.strain_curves:
        changes["strain_curves"] = [system.strain_curves[k] for k in lines]
    if system.dynamics is not None:
        fields = vars(system.dynamics)
        arrays = {name: value[lines] for name, value in fields.items() if name != "in_waves"}
        changes["dynamics"] = replace(system.dynamics, **arrays)

    # Points and floaters are renumbered. A point that no floater carries only needs a valid index.
    part = replace(
        system,
        point_names=tuple(system.point_names[k] for k in points),
        point_kind=tuple(system.point_kind[k] for k in points),
        line_names=tuple(system.line_names[k] for k in lines),
        end_a=np.searchsorted(points, system.end_a[lines]),
        end_b=np.searchsorted(points, system.end_b[lines]),
        point_floater=np.searchsorted(floaters, system.point_floater[points]) % len(floaters),
        floater_origin=system.floater_origin[floaters],
        floater_heading=system.floater_heading[floaters],
        **changes,
    )
    return part, floaters


def _check_system(system: MooringSystem) -> None:
    """Raise ValueError for invalid kinds of points, indices, floaters, lines or connections."""
    unknown = sorted(set(system.point_kind) - set(_POINT_KINDS))
    if unknown or len(system.point_kind) != len(system.point_names):
        raise ValueError(
            f"point_kind needs one of {_POINT_KINDS} for each of the {len(system.point_names)} "
            f"points: {unknown}"
        )
    ends = np.stack([system.end_a, system.end_b])
    points = len(system.point_names)
    if ends.shape != (2, len(system.line_names)) or ends.min() < 0 or ends.max() >= points:
        raise ValueError(
            f"end_a and end_b need {len(system.line_names)} indices of points from 0, are "
            f"{ends.tolist()}"
        )
    _check_floaters(system)
    _check_lines(system)
    _check_points(system)


def _check_lines(system: MooringSystem) -> None:
    """Raise ValueError for lines with impossible properties."""
    length, weight = system.length, system.weight_per_length
    stiffness, friction = system.axial_stiffness, system.seabed_friction
    refuse_lines(system, system.end_a == system.end_b, "both ends are the same point")
    finite = np.isfinite(length + weight + stiffness + friction)
    refuse_lines(system, ~finite, "the numbers must be finite")
    positive = (length > 0) & (stiffness > 0)
    refuse_lines(system, ~positive, "length and axial stiffness must be positive")
    refuse_lines(system, ~(friction >= 0), "seabed friction must not be negative")
    if len(system.strain_curves) not in (0, len(system.line_names)):
        raise ValueError(f"strain_curves needs {len(system.line_names)} entries, or none")


def _check_points(system: MooringSystem) -> None:
    """Raise ValueError for anchors below the seabed and for connect points that nothing holds.

    The points of a free body must also be connect points.
    """

    fixed, free = system.points["fixed"], system.points["connect"]
    depth = system.depth_at(system.position[..., fixed, :])
    allowed = SEABED_TOLERANCE if system.bathymetry is None else BATHYMETRY_TOLERANCE
    buried = system.position[..., fixed, 2] < -depth - allowed * system.length_scale
    if buried.any():
        names = named_points(system, fixed[buried.nonzero()[-1]])
        raise ValueError(f"{names} is below the seabed at z = {-depth[buried][0]:g} m: raise it")

    not_free = np.setdiff1d(np.flatnonzero(system.point_body), free)
    if len(not_free):
        raise ValueError(
            f"{named_points(system, not_free)} belongs to a free body, so its kind must be connect"
        )

    if not len(free):  # every line then ends at anchors or floaters
        return
    for lines, points in system.legs:
        if np.isin(system.ends[lines], free).all():
            raise ValueError(
                f"{named_points(system, points)} is disconnected: no line leads from it to an "
                "anchor or a floater; attach a line or remove the point"
            )


def _check_floaters(system: MooringSystem) -> None:
    """Raise ValueError unless every point has the index of a floater."""
    origin = system.floater_origin
    carrier = system.point_floater  # the index of the floater that carries each point
    if origin.shape[1:] != (3,):
        raise ValueError(f"floater_origin has shape {origin.shape}, needs (m, 3)")
    points = len(system.point_names)
    if carrier.shape != (points,) or carrier.min() < 0 or carrier.max() >= len(origin):
        raise ValueError(
            f"point_floater needs {points} indices from 0 to {len(origin) - 1}, is "
            f"{carrier.tolist()}"
        )


def named_points(system: MooringSystem, points: np.ndarray) -> str:
    """Return the names of points for a message, each once."""
    return "point " + ", ".join(str(system.point_names[i]) for i in np.unique(points))


def refuse_lines(system: MooringSystem, bad: np.ndarray, problem: str) -> None:
    """Raise ValueError with the names of the marked lines (..., lines)."""
    if bad.any():
        marked = np.unique(bad.nonzero()[-1])
        names = ", ".join(str(system.line_names[i]) for i in marked)
        raise ValueError(f"line {names}: {problem}")


def assumed_dynamics(mooring: MooringSystem) -> LineDynamics:
    """Return the `usual_dynamics` of quasi-static lines, with internal damping."""
    usual = usual_dynamics(mooring.mass_per_length, mooring.diameter)
    # Without internal damping, the axial modes of a line would have unbounded resonances.
    impedance = np.sqrt(mooring.axial_stiffness * mooring.mass_per_length)
    return replace(usual, damping=_SEGMENT_SHARE * mooring.length * impedance)
