"""The directions in which a floater is judged if its load cases leave them open.

All load cases act in a main direction, which has one mooring line upwind. Those that govern are
repeated along every other line and between each two. These directions turn with the floater, so a
verdict does not depend on the axes in which the floater is described.

Theory: docs/how-to/design_loads.md#directions
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import combinations

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.lifetime.hull import designed_hull
from fowtio.lifetime.load_cases import for_extremes, produces_power, signed_angle
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.site import Site
from fowtio.study.building.source import source_of
from fowtio_model.catalogue import Location, located_at
from fowtio_model.environment.current import Current
from fowtio_model.hydro.coefficients import headings_cover
from fowtio_model.hydro.strip.shape import MemberShape
from fowtio_model.loads.resultants import BASE_MOMENT, HEEL, NACELLE_ACCELERATION, OFFSET
from fowtio_model.mooring.channels import is_tension
from fowtio_model.mooring.connections import power_cables
from fowtio_model.sizing.lines import main_heading

_SAME_BUNDLE = np.radians(15.0)  # lines that are closer together act as one
_SIDE_STEP = np.radians(15.0)
_SAME_PLACE = 0.01  # of the distance from the centre, or of a size
_LEAST_DISTANCE = 30.0  # m; nearer points have the tolerance of this distance


@dataclass(frozen=True, eq=False, kw_only=True)
class Directions:
    """The headings [rad] of wind, waves and current in which a floater is judged.

    Attributes
    ----------
    are_chosen : bool
        Whether fowtio has chosen them. Otherwise each load case acts in its own direction only.
    main : float
        All load cases are turned by it.
    further : tuple of float
        The other headings along and between the lines, except those that a symmetry makes equal.
    sides : tuple of float
        Headings beside those between the lines, in which the offset can be largest.
    missing_along, missing_between : tuple of float
        The headings along and between the lines that the hydrodynamic coefficients do not cover.
    equivalent_lines : (lines, lines) bool array, optional
        The lines that a symmetry exchanges, so that they have the same worst loads.
    current : Current, optional
        The current of the deck, which is turned with the load cases that have none of their own.
    """

    are_chosen: bool = False
    main: float = 0.0
    further: tuple[float, ...] = ()
    sides: tuple[float, ...] = ()
    missing_along: tuple[float, ...] = ()
    missing_between: tuple[float, ...] = ()
    equivalent_lines: np.ndarray | None = None
    current: Current | None = None

    def in_main(self, cases: Sequence[LoadCase]) -> Sequence[LoadCase]:
        """Return load cases along +x with the main heading."""
        return [_turned(case, self.main, self.current) for case in cases] if self.main else cases

    def repeated(self, case: LoadCase, heading: float) -> LoadCase:
        """Return a load case of the main heading with another one [rad], and without hours."""
        name = f"{case.name}-{np.degrees(heading) % 360:.0f}deg"
        return replace(_turned(case, heading - self.main, self.current), name=name, hours=0.0)

    def governing_repeats(self, loads: LoadTable) -> list[LoadCase]:
        """Return the load cases that govern an extreme, in the `further` headings.

        Those that govern the offset also get the `sides`.
        """
        if not (self.are_chosen and loads.has_design_cases):
            return []
        repeats = (
            self.repeated(case, heading)
            for case, of_offset in _governing_cases(loads)
            for heading in (self.further + self.sides if of_offset else self.further)
        )
        return list({case.name: case for case in repeats}.values())

    def statement(self, cases: Sequence[LoadCase]) -> str:
        """Return the sentences that tell in which directions some solved load cases have acted."""
        if not self.are_chosen:
            if any(case.wind_heading for case in cases):
                return "The load cases act only in the directions that are given."
            return "The wind blows only along +x, as given. Other directions can be worse."
        text = f"All load cases act in the direction {_degrees([self.main])}"
        if not self.further:
            return f"{text}."
        sides = " The largest offset is also sought beside these directions." if self.sides else ""
        return (
            f"{text}. Those that govern an extreme or the fatigue are repeated in"
            f" {_degrees(self.further)}, and the worst direction counts.{sides}"
        )


def directions_of(
    model: Model, site: Site | None, cases: Sequence[LoadCase], wanted: str | None = None
) -> Directions:
    """Return the directions in which a model is judged.

    Parameters
    ----------
    cases : sequence of LoadCase
        If these or the `site` have directions of their own, they keep them.
    wanted : {"worst", "given"}, optional
        By default, the worst directions are chosen at a site, and else the given ones are kept.
    """
    are_given = any(case.wind_heading for case in cases)
    are_given |= site is not None and site.directions != Site.directions
    wanted = wanted or ("given" if site is None else "worst")
    if wanted == "given" or are_given or model.mooring is None or not len(_anchors(model)):
        return Directions()

    along, between = _along_and_between(model)
    main = _main_heading(model, along)
    distinct = [main]
    for heading in _from_main(np.concatenate([along, between]), main):
        if not any(_are_equivalent(model, heading, known) for known in distinct):
            distinct.append(heading)
    # A tower beside a heading between two lines yaws the floater, whose offset is then largest next
    # to that heading. Mirror images are kept, because the torque of the rotor makes them differ.
    pairs = np.array(_from_main(between, main))[:, None] + [-_SIDE_STEP, _SIDE_STEP]
    sides = signed_angle(np.ravel([pair for pair in pairs if not _are_equivalent(model, *pair)]))

    missing = [heading for heading in distinct if not headings_cover(model.hydro, heading)]
    on_lines = _from_main(along, main)
    return Directions(
        are_chosen=True,
        main=main,
        further=tuple(heading for heading in distinct[1:] if heading not in missing),
        sides=tuple(side for side in sides.tolist() if headings_cover(model.hydro, side)),
        missing_along=tuple(heading for heading in missing if heading in on_lines),
        missing_between=tuple(heading for heading in missing if heading not in on_lines),
        equivalent_lines=_equivalent_lines(model),
        current=None if model.current is None or model.current.still else model.current,
    )


def _degrees(headings: Sequence[float]) -> str:
    *first, last = (f"{round(np.degrees(heading)) % 360}°" for heading in headings)
    return f"{', '.join(first)} and {last}" if first else last


def _from_main(headings: np.ndarray, main: float) -> list[float]:
    """Return headings [rad] in whole degrees, those nearest to the `main` heading first."""

    def wrapped(degrees: np.ndarray) -> np.ndarray:
        return 180 - (180 - degrees.round()) % 360

    turns = sorted(wrapped(np.degrees(headings - main)), key=lambda turn: (abs(turn), -turn))
    return np.radians(wrapped(np.degrees(main) + np.array(turns))).tolist()


def _main_heading(model: Model, along: np.ndarray) -> float:
    """Return the heading [rad] that has the bundle of lines nearest to the tower upwind.

    Of lines that are equally near, one in a plane of symmetry is preferred. Of the headings
    `along` the lines that a rotation makes equal, the result is the one nearest to +x. If the
    hydrodynamic coefficients cover none of them, it is +x itself.
    """
    anchors, centre = _anchors(model), _centre(model)
    headings = np.angle((centre - anchors[:, :2]) @ [1, 1j])
    is_oblique = [not _are_equivalent(model, h - _SIDE_STEP, h + _SIDE_STEP) for h in headings]
    anchors = anchors[np.argsort(is_oblique, kind="stable")]
    of_line = main_heading(anchors, centre, model.reference_point[:2])
    of_bundle = along[np.abs(signed_angle(along - of_line)).argmin()]
    equal = [h for h in along if _are_equivalent(model, h, of_bundle, mirrored=False)]
    covered = (h for h in _from_main(np.array(equal), 0.0) if headings_cover(model.hydro, h))
    return next(covered, 0.0)


def _equivalent_lines(model: Model) -> np.ndarray:
    """Return which lines (lines, lines) a symmetry of the floater exchanges."""
    mooring = model.mooring
    assert mooring is not None
    equivalent = np.eye(len(mooring.length), dtype=bool)
    ends = mooring.position[[mooring.end_a, mooring.end_b]]  # (2, lines, 3)
    plan = (ends[..., :2] - _centre(model)) @ [1, 1j]
    sizes = np.vstack([np.abs(plan), ends[..., 2], mooring.length, mooring.mass_per_length]).T
    headings = np.angle(plan.sum(axis=0))
    for one, other in combinations(range(len(sizes)), 2):
        is_alike = np.allclose(sizes[one], sizes[other], rtol=_SAME_PLACE, atol=0.01)
        equivalent[one, other] = is_alike and _are_equivalent(model, *headings[[one, other]])
    return equivalent | equivalent.T


def _turned(case: LoadCase, angle: float, of_deck: Current | None) -> LoadCase:
    """Return a load case with wind, waves and current turned by an angle [rad]."""

    def plus(direction: float) -> float:
        return float(signed_angle(direction + angle))

    sea, *more_seas = (replace(sea, heading=plus(sea.heading)) for sea in case.seas)
    current = case.current or of_deck
    return replace(
        case,
        sea=sea,
        more_seas=tuple(more_seas),
        current=current and current.turned(plus),
        wind_heading=plus(case.wind_heading),
    )


def _governing_cases(loads: LoadTable) -> Iterator[tuple[LoadCase, bool]]:
    """Yield the stationary load cases with the largest extremes, and whether that is the offset.

    Fatigue load cases count too, as in the verdict. Thrust and waves act differently in another
    direction, so the offset and the tension have one load case in operation and one at rest.
    """
    table = loads.take(lambda case: not case.shutdown)
    if not table.cases:
        return
    names, largest = np.array(table.statistics.names), np.abs(table.statistics.largest)
    cases = list(map(for_extremes, table.cases))
    factored = np.array([[case.safety] for case in cases]) * largest
    offsets = largest[:, names == OFFSET]
    operates = np.array([produces_power(case) for case in table.cases])
    everywhere = [np.ones_like(operates)]
    for extremes, situations in (
        (offsets, [operates, ~operates]),
        (factored[:, is_tension(table.statistics.names)], [operates, ~operates]),
        (largest[:, names == HEEL], everywhere),
        (largest[:, names == NACELLE_ACCELERATION], everywhere),
        (largest[:, np.isin(names, located_at(names.tolist(), Location.AIR_GAP))], everywhere),
        (factored[:, names == BASE_MOMENT], everywhere),
    ):
        for inside in situations:
            if extremes.size and inside.any():
                yield cases[(extremes.max(axis=1) * inside).argmax()], extremes is offsets


def _along_and_between(model: Model) -> tuple[np.ndarray, np.ndarray]:
    """Return the headings [rad] along each bundle of lines, and midway to the next."""
    along = _bundles(np.angle((_centre(model) - _anchors(model)[:, :2]) @ [1, 1j]))
    return along, along + np.diff(along, append=along[:1] + 2 * np.pi) / 2


def _anchors(model: Model) -> np.ndarray:
    """Return the anchors (anchors, 3) of the mooring lines, without those of power cables [m]."""
    mooring = model.mooring
    assert mooring is not None
    ends = np.unique(np.stack([mooring.end_a, mooring.end_b])[:, ~power_cables(mooring)])
    return mooring.position[ends[np.array(mooring.point_kind)[ends] == "fixed"]]


def _centre(model: Model) -> np.ndarray:
    """Return the mean position (2,) of the fairleads, without those of power cables [m]."""
    mooring = model.mooring
    assert mooring is not None
    ends = np.unique(np.stack([mooring.end_a, mooring.end_b])[:, ~power_cables(mooring)])
    fairleads = mooring.position[ends[np.array(mooring.point_kind)[ends] == "vessel"], :2]
    return fairleads.mean(axis=0) if len(fairleads) else np.zeros(2)


def _bundles(headings: np.ndarray) -> np.ndarray:
    """Return the ascending mean headings [rad] of the groups of neighbouring lines."""
    headings = np.sort(headings)
    is_first = np.diff(headings, prepend=headings[-1:] - 2 * np.pi) > _SAME_BUNDLE
    count = max(is_first.sum(), 1)
    bundle = np.cumsum(is_first) % count  # the last bundle may continue at the start
    return np.sort([np.angle(np.exp(1j * headings[bundle == k]).sum()) for k in np.unique(bundle)])


def _are_equivalent(model: Model, heading: float, other: float, *, mirrored: bool = True) -> bool:
    """Return whether a rotation of the floater relates two headings, or a reflection does."""
    x, y, *others = _landmarks(model).T
    plan, sizes = x + 1j * y, np.transpose(others)
    is_alike = np.isclose(sizes[:, None], sizes, rtol=_SAME_PLACE, atol=0.01).all(axis=2)
    tolerance = _SAME_PLACE * np.maximum(np.abs(plan), _LEAST_DISTANCE)
    images = [plan * np.exp(1j * (heading - other))]
    if mirrored:
        images.append(plan.conj() * np.exp(1j * (heading + other)))
    return any(
        ((np.abs(image[:, None] - plan) < tolerance) & is_alike).any(axis=1).all()
        for image in images
    )


def _landmarks(model: Model) -> np.ndarray:
    """Return x, y, z and two sizes (parts, 5) of the tower, the hull's members and the lines."""
    mooring, source = model.mooring, source_of(model)
    assert mooring is not None
    members: Sequence[MemberShape] = source.members.segments if source and source.members else ()
    if hull := designed_hull(model):
        members = hull.members
    # Diagonal braces are too slender for their handedness to matter, so only the centres count.
    parts = [(*member.points(0.5), member.length, member.diameter) for member in members]
    for box in (member for member in members if member.sides and member.upright):
        parts += [(*corner, 0.0, 0.0) for corner in box.panels()[:4, 0]]  # those of its bottom
    middles = (mooring.position[mooring.end_a] + mooring.position[mooring.end_b]) / 2
    lines = np.column_stack([middles, mooring.length, mooring.mass_per_length])
    tower = (*model.reference_point, 0.0, 0.0)
    landmarks = np.array([tower, *parts, *lines[~power_cables(mooring)]])
    landmarks[:, :2] -= _centre(model)
    return np.vstack([landmarks, _broadside(model)])


def _broadside(model: Model) -> list[tuple[float, ...]]:
    """Return two landmarks on the axis of the larger added mass, the farther out the larger it is.

    They stand for the shape of an oblong hull, which the centres of its members do not show.
    """
    (least, largest), axes = np.linalg.eigh(model.hydro.added_mass[0, :2, :2])
    x, y = axes[:, 1] * _LEAST_DISTANCE * (largest - least) / (2 * abs(largest) or 1.0)
    return [(x, y, 0.0, 0.0, 0.0), (-x, -y, 0.0, 0.0, 0.0)]
