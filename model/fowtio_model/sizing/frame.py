"""The beam frame of a hull that is given by its members.

A member is a beam wherever its axis lies outside the members that have precedence. Rigid links
cross the zones in which members meet, so a beam ends at the face of the member that carries it.

Theory: docs/theory/floater.md#frame
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from itertools import pairwise

import numpy as np

from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hull.elastic import ElasticHull
from fowtio_model.hull.frame import Beam, BeamFrame, beam_axes
from fowtio_model.hull.sections import BeamSection, box_section, rigid_section, tube_section
from fowtio_model.hydro.strip.members import Members, StripMember
from fowtio_model.hydro.strip.shape import between
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.frame_masses import joint_masses, shell_density
from fowtio_model.sizing.hull import Hull, Member
from fowtio_model.sizing.solids import (
    grown,
    inside,
    nearest_fraction,
    nearest_member,
    solid,
    volume_moments,
)

_STEEL = 210e9, 80.8e9  # E and G [Pa]
_CONCRETE = 35e9, 14.6e9  # the same, uncracked; our assumption
_STATIONS = 2.0  # diameters between the joints of a column or a tank, at most
# Ballast is lumped at the joints. In a lying tank of n beams, the moments err by w (L / n)² / 8.
_TANK_BEAMS = 8  # which makes that error 2 % of the moment w L² / 12 at a clamped end
_SHORTEST_TANK_BEAM = 0.5  # of the diameter; a shorter tank has fewer beams
_SAME_JOINT = 0.1  # of the diameter; shorter beams would only make the equations ill-conditioned
_CONTACT = 0.05  # m; members with a smaller gap are attached to each other


def hull_with_frame(hull: Hull, platform: RigidBody, tower_base: np.ndarray) -> ElasticHull:
    """Return a hull as beams with the walls of its members. The beams are numbered from 1.

    The masses on the frame add up to the `platform`, the hull with its ballast. The tower stands on
    the section that is nearest to the `tower_base` (3,) [m].

    Raises
    ------
    ValueError
        The hull is a barge, or its walls weigh more than the platform.
    """
    if hull.family == "barge":
        raise ValueError("a barge is no frame of beams")
    spans = list(_spans(hull))
    links = list(_links(hull, spans))
    seat = _nearest(spans, tower_base).joint_near(tower_base)

    frame = _FrameParts()
    for span in spans:
        for low, high in pairwise(sorted(span.stations)):
            frame.add(span.part.points([low, high]), span.sections(low, high), span.part)
    for ends in links:
        frame.add(ends, [rigid_section(0.0)] * 3)
    beams = BeamFrame(
        joints=np.array(list(frame.joints)), beams=tuple(frame.beams), base=(frame.index(seat),)
    )
    in_water = tuple(StripMember.of(member, potential=True) for member in hull.exposed_members)
    return ElasticHull(
        frame=beams, masses=joint_masses(hull, beams, platform), members=Members(in_water)
    )


@dataclass(frozen=True, eq=False)
class _Span:
    """A `part` of a member that becomes beams, which end at `stations`, fractions of its length.

    `density` [kg/m³] gives the beams the mass of the member's shell. A column or a tank
    `is_loaded` along its length, and has several beams.
    """

    member: Member
    part: Member
    density: float
    is_loaded: bool

    @cached_property
    def stations(self) -> list[float]:
        """Even ones at first; `joint_near` adds others."""
        part = self.part
        count = np.ceil(part.length / (_STATIONS * part.diameter)) if self.is_loaded else 1
        if self.is_loaded and not part.upright:
            most = np.ceil(part.length / (_SHORTEST_TANK_BEAM * part.diameter))
            count = max(count, min(_TANK_BEAMS, most))
        return np.linspace(0.0, 1.0, int(count) + 1).tolist()

    def joint_near(self, point: np.ndarray) -> np.ndarray:
        """Return the joint (3,) at which a point is attached; add a station if none is close."""
        along = nearest_fraction(self.part, point)
        nearest = min(self.stations, key=lambda station: abs(station - along))
        if abs(nearest - along) * self.part.length >= _SAME_JOINT * self.part.diameter:
            self.stations.append(nearest := along)
        return self.part.points(nearest)

    def sections(self, low: float, high: float) -> list[BeamSection]:
        """Return the sections of a beam: at its start, amid each element, and at its end."""
        part = self.part
        if part.is_plate:
            return [rigid_section(0.0)] * 3
        material = (*(_CONCRETE if part.is_concrete else _STEEL), self.density)
        fractions = between([low, high], [0.0, 0.25, 0.75, 1.0])
        on_member = (nearest_fraction(self.member, point) for point in part.points(fractions))
        shapes = zip(
            between(part.size, fractions), map(self.member.wall_at, on_member), strict=True
        )
        if part.sides:
            return [box_section(*material, a, b, wall) for (a, b), wall in shapes]
        return [tube_section(*material, diameter, wall) for (diameter, _), wall in shapes]


def _spans(hull: Hull) -> Iterator[_Span]:
    with_tanks = {tank.member for tank in hull.tanks}
    for member, steel in zip(hull.members, hull.steel, strict=True):
        parts = hull.clear_parts(member)
        density = shell_density(member, parts, steel)
        is_loaded = member.upright or member.ballast or member.name in with_tanks
        yield from (_Span(member, part, density, is_loaded) for part in parts)


def _nearest(spans: Sequence[_Span], point: np.ndarray) -> _Span:
    """Return the span whose axis is nearest to a point (3,)."""
    parts = [span.part for span in spans]
    return spans[parts.index(nearest_member(parts, point))]


def _links(hull: Hull, spans: Sequence[_Span]) -> Iterator[np.ndarray]:
    """Yield the ends (2, 3) of the rigid links that join the spans, and add their stations."""
    ranked = sorted(hull.members, key=hull.rank)

    def joint_on(member: Member, point: np.ndarray) -> np.ndarray:
        own = [span for span in spans if span.member.name == member.name]
        return _nearest(own or spans, point).joint_near(point)

    # An end on the wall of a member with precedence is joined to the axis of that member.
    joined = set()
    for span in spans:
        hosts = [m for m in ranked[: ranked.index(span.member)] if m.name != span.member.name]
        margin = _CONTACT + span.member.length / 1000  # the accuracy of `clear_parts`
        for end in (span.part.start, span.part.end):
            if host := next((m for m in hosts if inside([m], end[None], margin)[0]), None):
                joined.add((host.name, span.member.name))
                yield np.array([end, joint_on(host, end)])

    # Other members touch beside their axes, as a deck does that lies on top of the columns.
    for first, second, centre in _contacts(ranked):
        if (first.name, second.name) not in joined:
            joined.add((first.name, second.name))
            yield np.array([joint_on(second, centre), joint_on(first, centre)])


def _contacts(ranked: Sequence[Member]) -> Iterator[tuple[Member, Member, np.ndarray]]:
    """Yield the pairs of members that touch, in order of precedence, and the centre (3,) of it.

    A contact beside a third member that has precedence and touches both is part of that joint.
    """
    solids = [solid(grown(member, _CONTACT / 2), corners=24) for member in ranked]
    low, high = np.reshape([body.bounding_box() for body in solids], (-1, 2, 3)).swapaxes(0, 1)
    are_near = np.triu(((low[:, None] < high) & (high[:, None] > low)).all(axis=2), 1)
    centres = {}
    for first, second in np.argwhere(are_near).tolist():
        if ranked[first].name != ranked[second].name:
            moments = volume_moments(solids[first] ^ solids[second])
            if moments[3, 3] > 0:
                centres[first, second] = moments[3, :3] / moments[3, 3]

    for (first, second), centre in centres.items():
        hosts = [ranked[k] for k in range(first) if {(k, first), (k, second)} <= centres.keys()]
        if not inside(hosts, centre[None], margin=ranked[second].diameter)[0]:
            yield ranked[first], ranked[second], centre


@dataclass(frozen=True)
class _FrameParts:
    """The beams so far, and the indices of their joints by position."""

    joints: dict[tuple[float, ...], int] = field(default_factory=dict)
    beams: list[Beam] = field(default_factory=list)

    def index(self, point: np.ndarray) -> int:
        """Return the index of the joint at a point, which is added unless one lies within 1 mm."""
        known = np.reshape(list(self.joints), (-1, 3))
        same = np.flatnonzero(np.linalg.norm(known - point, axis=1) < 1e-3)
        if len(same):
            return int(same[0])
        return self.joints.setdefault(tuple(point.round(6) + 0.0), len(self.joints))

    def add(
        self, ends: np.ndarray, sections: list[BeamSection], part: Member | None = None
    ) -> None:
        """Add a beam of a member, or a link, between two points (2, 3) unless it has no length."""
        first, last = map(self.index, ends)
        is_repeated = not part and any({first, last} == set(beam.joints) for beam in self.beams)
        if first == last or is_repeated:
            return
        points = np.array(list(self.joints))
        start, *elements, end = sections
        self.beams.append(
            Beam(
                name=str(len(self.beams) + 1),
                joints=(first, last),
                axes=beam_axes(points[last] - points[first]) if part is None else part.frame,
                sections=tuple(elements),
                ends=(start, end),
                member="" if part is None else part.name,
            )
        )
