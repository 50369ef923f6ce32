"""The beam frame of a hull that is given by its members.

Theory: docs/how-to/elastic_hull.md#give-the-frame
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

import numpy as np
from numpy.typing import NDArray

from model.hull.elastic import AttachedMass, ElasticHull
from model.hull.frame import Beam, BeamFrame, beam_axes
from model.hull.sections import BeamSection, box_section, rigid_section, tube_section
from model.hydro.strip.inertia import meeting_ends
from model.hydro.strip.members import (
    Filling,
    Joint,
    Members,
    StripMember,
    ballast_slices,
    bodies_of,
)
from model.hydro.strip.shape import Solids, between
from model.sizing.hull import STEEL_DENSITY, Hull, Member

_STEEL = 210e9, 80.8e9, STEEL_DENSITY  # E and G [Pa], and the density
_STATIONS = 2.0  # diameters between the stress stations of a column, at most
_SAME_JOINT = 0.1  # of the diameter; shorter beams would only make the equations ill-conditioned


def hull_with_frame(hull: Hull, mass: float, base_height: float) -> ElasticHull:
    """Return a hull as steel beams with the walls of its members, which are numbered from 1.

    A brace that ends on the wall of a column is joined to its axis by a rigid link.

    Parameters
    ----------
    hull : Hull
        The members, with their wall thicknesses.
    mass : float
        Mass of the platform [kg]; what exceeds the steel is ballast.
    base_height : float
        Elevation of the tower base, which stands on the nearest joint [m].

    Raises
    ------
    ValueError
        The hull is a barge or a union of members, or cannot hold the ballast.
    """
    if hull.family == "barge":
        raise ValueError("a barge is no frame of beams")
    if not hull.family:
        raise ValueError("the frame of a hull of overlapping members must come from SubDyn")

    stations, links = _stations_and_links(hull)
    joints: dict[tuple[float, ...], int] = {}  # indices by rounded position

    def beam(number: int, start: NDArray, end: NDArray, sections: list[BeamSection]) -> Beam:
        """Return a beam between two points, and add these to the `joints` if they are new.

        The sections are those of the start, of each element, and of the end.
        """
        first, last = (joints.setdefault(tuple(p.round(6)), len(joints)) for p in (start, end))
        return Beam(
            str(number),
            (first, last),
            beam_axes(end - start),
            tuple(sections[1:-1]),
            (sections[0], sections[-1]),
        )

    # Each beam has two elements, with the sections at their middles.
    beams: list[Beam] = []
    for member in hull.members:
        for low, high in pairwise(sorted(stations[member])):
            sections = [_section(member, low + x * (high - low)) for x in (0, 0.25, 0.75, 1)]
            beams.append(beam(len(beams) + 1, member.points(low), member.points(high), sections))
    # Each link that has a length is a massless, rigid beam of one element.
    for start, end in (link for link in links if not np.allclose(*link)):
        beams.append(beam(len(beams) + 1, start, end, [rigid_section(0.0)] * 3))

    points = np.array(list(joints))
    base = int(np.linalg.norm(points - [0.0, 0.0, base_height], axis=1).argmin())
    return ElasticHull(
        frame=BeamFrame(joints=points, beams=tuple(beams), base=(base,)),
        masses=tuple(_plates_and_ballast(hull, mass - hull.steel_mass)),
        members=_in_potential_flow(hull),
    )


def _stations_and_links(
    hull: Hull,
) -> tuple[dict[Member, list[float]], list[tuple[NDArray, NDArray]]]:
    """Return where the members are divided into beams, and the links of braces to columns.

    The stations of a member are unsorted fractions of its length. A link is a pair of points [m]:
    the end of a brace, and a station on the axis of its column, which is added if none is near.
    """
    stations = {member: _stations(member) for member in hull.members}
    links = []
    for member in hull.members:
        for end in (member.start, member.end):
            host = next((other for other in hull.members if _ends_on(other, end, member)), None)
            if host:  # the column on which this brace ends
                on_axis = host.points(_station_near(host, end, stations[host]))
                links.append((end, on_axis))
    return stations, links


def _stations(member: Member) -> list[float]:
    """Return the fractions of its length at which a member is divided in any case."""
    pieces = member.length / (_STATIONS * member.diameter) if member.upright else 1
    return np.linspace(0.0, 1.0, int(np.ceil(pieces)) + 1).tolist()


def _ends_on(host: Member, point: NDArray, member: Member) -> bool:
    """Return whether `point`, an end of a brace `member`, is in or on the upright `host`."""
    *across, along = host.frame @ (point - host.start)
    inside = np.hypot(*across) < 0.51 * max(host.diameters) and -1e-6 < along < host.length + 1e-6
    return bool(inside and host.upright and not member.upright)


def _station_near(host: Member, point: NDArray, stations: list[float]) -> float:
    """Return the fraction of the length of `host` at which a point joins it.

    This is one of the `stations` if any is close. Otherwise a new one is appended to that list.
    """
    along = float(host.frame[2] @ (point - host.start)) / host.length
    nearest = min(stations, key=lambda station: abs(station - along))
    if abs(nearest - along) * host.length < _SAME_JOINT * host.diameter:
        return nearest
    stations.append(along)
    return along


def _section(member: Member, along: float) -> BeamSection:
    side_a, side_b = between(member.size, along)
    if member.sides:
        return box_section(*_STEEL, side_a, side_b, member.wall)
    return tube_section(*_STEEL, side_a, member.wall)


def _plates_and_ballast(hull: Hull, ballast: float) -> Iterator[AttachedMass]:
    """Yield the masses that the beams lack: the members' end plates, and the ballast.

    The `ballast` [kg] fills the tanks from the keel up to a common level.
    """
    level, _ = hull.ballast(max(ballast, 0.0))
    for member in hull.members:
        inside = member.resized(member.size - 2 * member.wall)
        # The area moments (2, 4, 4) of both end sections give the mass moments of their plates.
        ends = Solids([inside]).sections(np.array([[0.0, 1.0]]))[0]
        plates = STEEL_DENSITY * member.wall * np.reshape(member.plated, (2, 1, 1)) * ends
        bodies = bodies_of(plates)
        if member.ballast and member.upright:
            filling = Filling(tanks=(inside,), level=level, density=None)
            bodies += ballast_slices([filling], hull.ballast_density)
        elif member.ballast:  # a pontoon fills across its axis: it is full, at a lower density
            height = member.size[0, 1]  # side B, which is vertical
            filled_share = np.clip((level - member.start[2]) / height + 0.5, 0.0, 1.0)
            filling = Filling(tanks=(inside,), level=np.inf, density=None)
            bodies += ballast_slices([filling], filled_share * hull.ballast_density)
        yield from (AttachedMass(body.centre, body) for body in bodies)


def _in_potential_flow(hull: Hull) -> Members:
    """Return the members with joints, in which the ends of two columns cover each other."""
    segments = tuple(StripMember.of(member, potential=True) for member in hull.members)
    return Members(segments, tuple(Joint(ends=ends) for ends in meeting_ends(segments).values()))
