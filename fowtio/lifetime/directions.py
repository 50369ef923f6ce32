"""The directions in which the extremes of a site are judged, if it gives none."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import combinations, starmap

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.lifetime.load_cases import for_extremes, produces_power, signed_angle
from fowtio.lifetime.load_table import LoadTable
from fowtio.study.building.source import source_of
from fowtio.study.site import Site
from model.hydro.coefficients import headings_cover
from model.hydro.strip.shape import MemberShape
from model.loads.resultants import BASE_MOMENT, HEEL, NACELLE_ACCELERATION, OFFSET
from model.mooring.channels import is_tension
from model.sizing.broken_line import power_cables

_SAME_BUNDLE = np.radians(15.0)  # lines that are closer together act as one
_SIDE_STEP = np.radians(15.0)
_SAME_PLACE = 0.01  # of the distance from the centre, or of a size
_LEAST_DISTANCE = 30.0  # m; nearer points have the tolerance of this distance


def further_headings(model: Model, site: Site | None, cases: Sequence[LoadCase]) -> list[float]:
    """Return the headings [rad] along and between the lines that load cases along +x leave out.

    They are empty if the site or the load cases have directions of their own. Of headings that are
    equivalent by symmetry, that nearest to +x is returned.
    """
    if site is None or site.directions != Site.directions or model.mooring is None:
        return []
    if any(case.wind_heading for case in cases):
        return []
    degrees = np.degrees(signed_angle(np.concatenate(_along_and_between(model)))).round()
    degrees[degrees == -180] = 180
    headings = [0.0]
    for heading in np.radians(sorted(degrees, key=lambda angle: (abs(angle), -angle))).tolist():
        if not any(_are_equivalent(model, heading, known) for known in headings):
            headings.append(heading)
    return headings[1:]


def equivalent_lines(model: Model, site: Site | None, cases: Sequence[LoadCase]) -> np.ndarray:
    """Return which lines (lines, lines) have the same extremes in the headings that are not solved.

    A symmetry that spares one of the `further_headings` also exchanges lines. Without such
    headings, each line is equivalent only to itself.
    """
    mooring = model.mooring
    assert mooring is not None
    equivalent = np.eye(len(mooring.length), dtype=bool)
    if not further_headings(model, site, [case for case in cases if not case.wind_heading]):
        return equivalent
    ends = mooring.position[[mooring.end_a, mooring.end_b]]  # (2, lines, 3)
    plan = ends[..., :2] @ [1, 1j]
    sizes = np.vstack([np.abs(plan), ends[..., 2], mooring.length, mooring.mass_per_length]).T
    headings = np.angle(plan.sum(axis=0))
    for one, other in combinations(range(len(sizes)), 2):
        is_alike = np.allclose(sizes[one], sizes[other], rtol=_SAME_PLACE, atol=0.01)
        equivalent[one, other] = is_alike and _are_equivalent(model, *headings[[one, other]])
    return equivalent | equivalent.T


def side_headings(model: Model) -> list[float]:
    """Return the headings [rad] on both sides of those between the lines that lack a symmetry.

    A tower that stands to one side of such a heading yaws the floater, whose offset is then largest
    beside it. Mirror images are kept, because the torque of the rotor makes them differ.
    """
    _, between = _along_and_between(model)
    pairs = np.radians(np.degrees(between).round())[:, None] + [-_SIDE_STEP, _SIDE_STEP]
    unequal = [pair for pair in pairs if not _are_equivalent(model, *pair)]
    return signed_angle(np.ravel(unequal)).tolist()


def has_waves_from(model: Model, heading: float) -> bool:
    """Return whether the hydrodynamic coefficients cover a heading [rad]."""
    return bool(headings_cover(model.hydro, heading))


def turned(case: LoadCase, heading: float) -> LoadCase:
    """Return a load case for extremes, with wind, waves and current turned by an angle [rad]."""

    def plus(direction: float) -> float:
        return float(signed_angle(direction + heading))

    sea, *more_seas = (replace(sea, heading=plus(sea.heading)) for sea in case.seas)
    if current := case.current:
        names = "sub_surface_heading", "near_surface_heading", "depth_independent_heading"
        current = replace(current, **{name: plus(getattr(current, name)) for name in names})
    return replace(
        case,
        name=f"{case.name}-{np.degrees(heading) % 360:.0f}deg",
        sea=sea,
        more_seas=tuple(more_seas),
        current=current,
        wind_heading=plus(case.wind_heading),
        hours=0.0,
    )


def repeated_cases(site: Site | None, loads: LoadTable) -> list[LoadCase]:
    """Return the governing load cases in the `further_headings` that have coefficients.

    Those that govern the offset also get the `side_headings`.
    """
    model = loads.model
    headings = further_headings(model, site, loads.all_cases)
    if not (headings and loads.has_design_cases):
        return []
    sides = side_headings(model)
    repeats = (
        (case, heading)
        for case, of_offset in _governing_cases(loads)
        for heading in (headings + sides if of_offset else headings)
        if has_waves_from(model, heading)
    )
    return list({case.name: case for case in starmap(turned, repeats)}.values())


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
        (largest[:, np.char.startswith(names, "RelElev")], everywhere),
        (factored[:, names == BASE_MOMENT], everywhere),
    ):
        for inside in situations:
            if extremes.size and inside.any():
                yield cases[(extremes.max(axis=1) * inside).argmax()], extremes is offsets


def _along_and_between(model: Model) -> tuple[np.ndarray, np.ndarray]:
    """Return the headings [rad] along each bundle of lines, and midway to the next."""
    along = _bundles(_line_headings(model))
    return along, along + np.diff(along, append=along[:1] + 2 * np.pi) / 2


def _line_headings(model: Model) -> np.ndarray:
    """Return the headings (anchors,) [rad] of loads that point from the anchors to their centre."""
    mooring = model.mooring
    assert mooring is not None
    ends = np.unique(np.stack([mooring.end_a, mooring.end_b])[:, ~power_cables(mooring)])
    is_anchor = np.array(mooring.point_kind)[ends] == "fixed"
    return np.angle(-mooring.position[ends[is_anchor], :2] @ [1, 1j])


def _bundles(headings: np.ndarray) -> np.ndarray:
    """Return the ascending mean headings [rad] of the groups of neighbouring lines."""
    headings = np.sort(headings)
    is_first = np.diff(headings, prepend=headings[-1:] - 2 * np.pi) > _SAME_BUNDLE
    count = max(is_first.sum(), 1)
    bundle = np.cumsum(is_first) % count  # the last bundle may continue at the start
    return np.sort([np.angle(np.exp(1j * headings[bundle == k]).sum()) for k in np.unique(bundle)])


def _are_equivalent(model: Model, heading: float, other: float) -> bool:
    """Return whether a symmetry of the floater, rotation or reflection, relates two headings."""
    x, y, *others = _landmarks(model).T
    plan, sizes = x + 1j * y, np.transpose(others)
    is_alike = np.isclose(sizes[:, None], sizes, rtol=_SAME_PLACE, atol=0.01).all(axis=2)
    tolerance = _SAME_PLACE * np.maximum(np.abs(plan), _LEAST_DISTANCE)
    images = plan * np.exp(1j * (heading - other)), plan.conj() * np.exp(1j * (heading + other))
    return any(
        ((np.abs(image[:, None] - plan) < tolerance) & is_alike).any(axis=1).all()
        for image in images
    )


def _landmarks(model: Model) -> np.ndarray:
    """Return x, y, z and two sizes (parts, 5) of the tower, the hull's members and the lines."""
    mooring, source = model.mooring, source_of(model)
    assert mooring is not None
    members: Sequence[MemberShape] = source.members.segments if source and source.members else ()
    if model.designed_hull:
        members = model.designed_hull.members
    # Diagonal braces are too slender for their handedness to matter, so only the centres count.
    parts = [(*member.points(0.5), member.length, member.diameter) for member in members]
    middles = (mooring.position[mooring.end_a] + mooring.position[mooring.end_b]) / 2
    lines = np.column_stack([middles, mooring.length, mooring.mass_per_length])
    tower = (*model.reference_point, 0.0, 0.0)
    return np.array([tower, *parts, *lines[~power_cables(mooring)], *_broadside(model)])


def _broadside(model: Model) -> list[tuple[float, ...]]:
    """Return two landmarks on the axis of the larger added mass, the farther out the larger it is.

    They stand for the shape of an oblong hull, which the centres of its members do not show.
    """
    (least, largest), axes = np.linalg.eigh(model.hydro.added_mass[0, :2, :2])
    x, y = axes[:, 1] * _LEAST_DISTANCE * (largest - least) / (2 * abs(largest) or 1.0)
    return [(x, y, 0.0, 0.0, 0.0), (-x, -y, 0.0, 0.0, 0.0)]
