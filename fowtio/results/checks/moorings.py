"""Checks of the moorings."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence

import numpy as np

from fowtio.alerts import INFO
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.results.checks.hull import cube_side, member_draft
from fowtio.results.checks.registry import Finding, check
from fowtio.study.building.source import source_of
from fowtio_model.mooring.connections import power_cables
from fowtio_model.mooring.spans import omitted_tension, solve_spans
from fowtio_model.mooring.system import (
    MooringState,
    MooringSystem,
    line_profiles,
    mooring_state,
    tension_names,
    uplift_angles,
)

_FIBRE_DENSITY = 2000.0  # kg/m³; polyester has 1380
_DESCENDING = 0.05  # of a line; on a seabed, so much of it changes the tension by about 1 %
SAME_DEPTH = 0.01  # of the water depth
NET_PULL = 0.03  # of the sum of the horizontal tensions
STEEL_STRAIN, FIBRE_STRAIN = 0.02, 0.1
OMITTED_TENSION = 0.05  # of the mean tension


def _listed(names: Sequence[object], chosen: Iterable[int]) -> str:
    """Return the names of some lines or points."""
    return ", ".join(str(names[k]) for k in chosen)


def _if_moored(find: Callable[[Model, MooringSystem], Iterator[Finding]]) -> Callable:
    """Give a check of the input the moorings of the model, and skip it without any."""
    return lambda model: () if model.mooring is None else find(model, model.mooring)


def _in_equilibrium(
    find: Callable[[MooringSystem, MooringState, str], Iterator[Finding]],
) -> Callable:
    """Give a check the moorings of an operating point, their state and its conditions, if any."""

    def at_point(model: Model, point: OperatingPoint) -> Iterator[Finding]:
        if point.system.mooring is not None and point.mean.mooring is not None:
            yield from find(point.system.mooring, point.mean.mooring, point.conditions)

    return at_point


def _is_of_springs(mooring: MooringSystem) -> bool:
    """Return whether all lines are almost horizontal and weightless, and far above the seabed.

    Such springs stand for the moorings in a wave basin. Their material and the depth do not matter.
    """
    if np.any(mooring.position[mooring.points["fixed"], 2] < -0.5 * mooring.depth):
        return False
    try:
        state = mooring_state(mooring, np.zeros(6))
    except ValueError:  # the mean position reports it
        return False
    is_light = np.abs(mooring.weight_per_length) * mooring.length < 0.05 * state.fairlead_tension
    is_horizontal = state.fairlead_horizontal > np.cos(np.radians(10)) * state.fairlead_tension
    return bool(np.all(is_light & is_horizontal))


@check("input", "anchors", "Check WtrDpth and column Z of the anchors.")
@_if_moored
def _anchors(model: Model, mooring: MooringSystem) -> Iterator[Finding]:
    """Report anchors that lie more than 1 m at full scale and 1 % of the depth above the seabed."""
    height = mooring.position[:, 2] + mooring.depth_at(mooring.position)
    limit = max(model.froude_scale, SAME_DEPTH * mooring.depth)
    raised = [k for k in mooring.points["fixed"] if height[k] > limit]
    if raised and _is_of_springs(mooring):
        yield Finding(
            "springs",
            "The moorings are taken as horizontal springs above the seabed, as in a wave basin.",
            severity=INFO,
            remedy="",
        )
    elif raised:
        first, *others = raised
        names = mooring.point_names
        also = f" These anchors are above it too: {_listed(names, others)}." if others else ""
        yield Finding(
            "raised",
            f"Tensions and mooring stiffness may be wrong, because anchor {names[first]} (Z ="
            f" {mooring.position[first, 2]:.4g} m) is {height[first]:.4g} m above the seabed"
            f" (WtrDpth).{also}",
        )


@check("input", "mooring_depth", "Give the same WtrDpth to the hull and to the mooring file.")
@_if_moored
def _depth(model: Model, mooring: MooringSystem) -> Iterator[Finding]:
    """Report moorings whose water depth differs from that of the hull.

    A mooring file can have a depth of its own; 1 % is a sloping seabed or the tide.
    """
    depth = mooring.depth
    if abs(depth - model.depth) > SAME_DEPTH * model.depth:
        yield Finding(
            "other_depth",
            f"Tensions or wave forces are wrong, because the moorings are in {depth:g} m of water,"
            f" but the hull is in {model.depth:g} m (WtrDpth).",
        )


@check("input", "constants", "Use the same values for moorings and hydrodynamics.")
@_if_moored
def _constants(model: Model, mooring: MooringSystem) -> Iterator[Finding]:
    """Report a water density or gravity that differs between moorings and hull.

    Rounded values differ by less than 1 %; fresh water and sea water differ by 2.5 %.
    """
    for name, value, hull, unit in (
        ("water density", mooring.density, model.density, "kg/m³"),
        ("gravity", mooring.gravity, model.gravity, "m/s²"),
    ):
        if abs(value - hull) > 0.01 * hull:
            yield Finding(
                f"{name.split()[-1]}_of_moorings",
                f"The weight of the lines in water may be wrong, because the {name} is {value:g}"
                f" {unit} for the moorings, but {hull:g} {unit} for the hull.",
                effect=abs(value / hull - 1),
            )


@check("input", "fairleads", "Check the coordinates of the fairleads.")
@_if_moored
def _fairleads(model: Model, mooring: MooringSystem) -> Iterator[Finding]:
    """Report fairleads above the tower base, below the keel, or far from the tower axis.

    On reference floaters, fairleads lie within 2 V^(1/3) of the axis, with the displaced volume V.
    They are reported beyond 5 V^(1/3).
    """
    side, keel = cube_side(model.hydro), member_draft(model)
    freeboard = max(model.tower.base_height, 0.0)
    for k in np.intersect1d(mooring.points["vessel"], mooring.ends):
        name = mooring.point_names[k]
        x, y, z = mooring.position[k]
        if z > freeboard + 0.01 or (keel > 0 and z < -1.2 * keel):
            yield Finding(
                "height",
                f"The moorings' moments may be wrong, because fairlead {name} at z = {z:.4g} m is"
                f" outside the hull, which reaches from {-keel:.3g} m to {freeboard:.3g} m.",
                size=abs(z),
            )
        if side > 0 and np.hypot(x, y) > 5 * side:
            yield Finding(
                "distance",
                f"The moorings' moments may be wrong, because fairlead {name} is"
                f" {np.hypot(x, y):.4g} m from the tower axis, which is far for a hull of this"
                " size.",
                size=np.hypot(x, y),
            )


@check("input", "asymmetric_moorings", "Check for a missing line or a wrong property.")
@_if_moored
def _asymmetric(model: Model, mooring: MooringSystem) -> Iterator[Finding]:
    """Report a net horizontal force of the moorings at zero offset, and lines that differ.

    The horizontal forces of a spread mooring should cancel. If one of eight lines is missing, the
    net force is 12 % of their sum; it is reported above 3 %.
    """
    try:
        state = mooring_state(mooring, np.zeros(6))
    except ValueError:  # the mean position reports it
        return
    # The net force is compared with the sum of the horizontal tensions. Vertical tendons have none,
    # so at least 1 % of the whole tensions is taken.
    total = max(float(state.fairlead_horizontal.sum()), 0.01 * float(state.fairlead_tension.sum()))
    pull = float(np.hypot(*state.force[:2]))  # the resultant of surge and sway
    if pull > NET_PULL * total:
        yield Finding(
            "net_force",
            "The floater has an offset even in calm conditions, because the moorings pull it"
            f" sideways with {pull / 1000.0:.4g} kN. That is {100 * pull / total:.0f} % of the sum"
            " of their horizontal tensions.",
            effect=pull / total,
        )

    # Unequal lines at the fairleads may be the cause. Power cables are not compared.
    cables = power_cables(mooring)
    units = {"length": "m", "mass_per_length": "kg/m", "diameter": "m", "axial_stiffness": "N"}
    for name, unit in units.items():
        values = getattr(mooring, name)
        at_fairlead = np.isin(mooring.ends, mooring.points["vessel"]).any(axis=1) & ~cables
        values = np.asarray(values)[at_fairlead] if any(at_fairlead) else values
        if len(values) > 1 and values.max() > 1.005 * values.min() and pull > 0.003 * total:
            span = f"{values.min():.4g} to {values.max():.4g} {unit}"
            yield Finding(
                name,
                "The moorings are not symmetric, because the lines differ in"
                f" {name.replace('_', ' ')}, from {span}.",
                severity=INFO,
            )


@check("input", "line_properties", "Check mass, diameter, EA and length of the lines.")
@_if_moored
def _line_properties(model: Model, mooring: MooringSystem) -> Iterator[Finding]:
    """Report lines with an implausible density, ratio of EA to mass, or seabed friction.

    The density and the ratio of EA to mass per length depend on the material only, which lies
    between fibre rope and steel. The lower limit of the ratio is Froude-scaled for a basin model.
    """
    if _is_of_springs(mooring):
        return
    mass, stiffness = mooring.mass_per_length, mooring.axial_stiffness
    area = np.pi / 4 * mooring.diameter**2
    friction = mooring.seabed_friction
    density, ratio = mass / area, stiffness / mass
    for kind, bad, text, values, unit in (
        # polyester 1000, steel 7850, chain with the diameter of its bar 25,000
        ("density", (density < 700) | (density > 40e3), "a density of", density, " kg/m³"),
        # chain 4e6, steel 2.7e7, synthetic ropes up to 1e8
        (
            "stiffness",
            (ratio < 5e5 * model.froude_scale) | (ratio > 2e8),
            "a ratio of EA to mass of",
            ratio,
            " N m/kg",
        ),
        ("friction", (friction < 0) | (friction > 3), "a seabed friction of", friction, ""),
    ):
        if np.any(bad):
            k = np.flatnonzero(bad)
            lines = _listed(mooring.line_names, k)
            subject = f"line {lines} has" if len(k) == 1 else f"lines {lines} have"
            yield Finding(
                kind,
                f"Tensions and mooring stiffness may be wrong, because {subject} {text}"
                f" {values[k[0]]:.4g}{unit}. No usual chain, wire or rope has that.",
            )


@check("point", "mooring_lines", "Check length and mass of the lines, and the anchors.")
@_in_equilibrium
def _lines(mooring: MooringSystem, state: MooringState, where: str) -> Iterator[Finding]:
    """Report lines that are overstretched, slack, or lifted at the anchor in the equilibrium.

    Chain and wire break below 2 % strain, and fibre ropes at 10 to 25 %. Drag anchors are laid for
    little or no uplift, which concerns the design and not the accuracy. `where` gives the
    conditions of the operating point.
    """
    strain, beyond_table = _fairlead_strain(mooring, state)
    fibre = mooring.mass_per_length < _FIBRE_DENSITY * np.pi / 4 * mooring.diameter**2
    stretched = strain > np.where(fibre, FIBRE_STRAIN, STEEL_STRAIN)
    if stretched.any() and _is_of_springs(mooring):
        stretched[:] = False

    # Unlike a tendon, a catenary owes much of its tension to its weight.
    weight = mooring.weight_per_length * mooring.length
    is_catenary = (weight > 0.1 * state.fairlead_tension) & ~power_cables(mooring)
    slack = state.fairlead_horizontal < 0.02 * state.fairlead_tension
    uplift = np.where(is_catenary, _anchor_uplift(mooring, state, fibre), 0.0)

    def subject(is_concerned: np.ndarray) -> str:
        names = _listed(mooring.line_names, np.flatnonzero(is_concerned))
        return f"line {names} is" if np.sum(is_concerned) == 1 else f"lines {names} are"

    if stretched.any():
        largest = strain[stretched].max()
        yield Finding(
            "stretched",
            f"The moorings may break {where}, because {subject(stretched)} stretched by"
            f" {100 * largest:.1f} %.",
            size=largest,
        )
    if beyond_table.any():
        yield Finding(
            "beyond_table",
            f"Tensions are uncertain {where}, because {subject(beyond_table)} beyond the"
            " tension-strain table, whose last slope is continued.",
            size=strain[beyond_table].max(),
        )
    if (is_slack := slack & is_catenary).any():
        yield Finding(
            "slack",
            f"The moorings may be too soft {where}, because {subject(is_slack)} slack, with almost"
            " no horizontal tension.",
            size=is_slack.sum(),
        )
    if (is_lifted := uplift > 10).any():
        yield Finding(
            "lifted",
            f"An anchor is pulled upwards {where}, because {subject(is_lifted)} lifted off the"
            f" seabed, at an angle of {uplift.max():.0f}°.",
            severity=INFO,
            size=uplift.max(),
            remedy="A drag anchor cannot take this load. If the anchors are of that kind, use"
            " longer or heavier lines.",
        )


def _fairlead_strain(mooring: MooringSystem, state: MooringState) -> tuple[np.ndarray, np.ndarray]:
    """Return the strain of each line, and whether its tension exceeds its tension-strain table.

    The strain is T / EA for a line without such a table.
    """
    strain = state.fairlead_tension / mooring.axial_stiffness
    beyond_table = np.zeros(len(strain), dtype=bool)
    for k, curve in enumerate(mooring.strain_curves):
        if curve is not None:
            strain[k] = np.interp(state.fairlead_tension[k], curve.tension, curve.strain)
            beyond_table[k] = state.fairlead_tension[k] > curve.tension[-1]
    return strain, beyond_table


def _anchor_uplift(mooring: MooringSystem, state: MooringState, fibre: np.ndarray) -> np.ndarray:
    """Return the uplift angles (lines,) [deg] at the anchors; `fibre` marks the fibre ropes.

    The angle is zero for a line without an anchor, and in a leg of mostly fibre rope.
    """
    uplift = np.nan_to_num(uplift_angles(mooring, state)).max(axis=-1)
    for lines, _ in mooring.legs:  # a leg that is mostly fibre rope is taut by design
        fibre_length = (mooring.length * fibre)[lines].sum()
        if fibre_length >= mooring.length[lines].sum() / 2:
            uplift[lines] = 0.0
    return np.degrees(uplift)


@check("point", "mooring_buoy", "Use a smaller buoy, or shorter lines.")
@_in_equilibrium
def _emerged(mooring: MooringSystem, state: MooringState, where: str) -> Iterator[Finding]:
    """Report free points and buoyant lines of the moorings that rise above the water.

    Free points, rods, bodies and lines keep their whole buoyancy at any height.
    """
    free = mooring.points["connect"]
    above = free[state.point_position[free, 2] > 0]  # z above still water
    if len(above):
        names = _listed(mooring.point_names, above)
        yield Finding(
            "point",
            f"Tensions are wrong {where}, because point {names} of the moorings is above the"
            " water, but keeps the buoyancy of a submerged point.",
            size=state.point_position[above, 2].max(),
        )

    buoyant = np.flatnonzero(mooring.weight_per_length < 0)
    if not len(buoyant):
        return
    positions, _ = line_profiles(mooring, state)
    height = positions[..., 2]  # (lines, points)
    # A line counts only if it rises above both of its ends too.
    emerged = [k for k in buoyant if height[k].max() > max(0.0, *height[k, [0, -1]])]
    for k in emerged:
        yield Finding(
            "line",
            f"Tensions are wrong {where}, because line {mooring.line_names[k]} rises"
            f" {height[k].max():.3g} m above the water, but keeps the buoyancy of a submerged"
            " line.",
            size=height[k].max(),
        )


@check("point", "omit_contact", "Add the flag OMIT_CONTACT to these lines in MAP++'s file.")
def _imaginary_seabed(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report lines of a MAP++ file that hang below their NodeAnch, without the flag OMIT_CONTACT.

    MAP++ takes a heavy line that does not pull that node upwards to lie on a seabed at its level,
    even if it is a buoy or a fairlead.
    """
    source, mooring, state = source_of(model), point.system.mooring, point.mean.mooring
    is_of_map = source is not None and any(entry.module == "map" for entry in source.inputs)
    if not is_of_map or mooring is None or state is None:
        return
    # The downward pull on the node is the weight of the line between it and the lowest point.
    weight = mooring.weight_per_length * mooring.length
    descends = (weight > 0) & (-state.anchor_vertical > _DESCENDING * weight)
    if (lines := np.flatnonzero(descends & np.isfinite(mooring.seabed_offset))).size:
        yield Finding(
            "OMIT_CONTACT",
            "Tensions and mooring stiffness differ from OpenFAST's, because line"
            f" {_listed(mooring.line_names, lines)} hangs below its NodeAnch {point.conditions}."
            " Without OMIT_CONTACT, MAP++ lays such a line on an imaginary seabed at the level of"
            " that node. fowtio's tensions are the physical ones.",
            channels=tension_names(len(lines), lines + 1),
            size=float(np.max(-state.anchor_vertical[lines] / weight[lines])),
        )


@check("point", "line_current", "Simulate the load case in the time domain (fowtio openfast).")
@_in_equilibrium
def _light_lines(mooring: MooringSystem, state: MooringState, where: str) -> Iterator[Finding]:
    """Report lines whose mean tension is over 5 % too low, because a current deflects them.

    The drag of a current on a slack fibre rope can exceed its weight.
    """
    if mooring.flow is None:
        return
    omitted = omitted_tension(mooring, solve_spans(mooring, state.point_position))
    lines = np.flatnonzero((omitted > OMITTED_TENSION) & ~power_cables(mooring))
    if len(lines):
        names = _listed(mooring.line_names, lines)
        yield Finding(
            "deflected",
            f"The mean tension of line {names} is more than 5 % too low {where}, because the"
            " current deflects the line sideways. The model has only the first-order effect of"
            " this drag.",
            effect=omitted[lines].max(),
        )


@check("point", "bathymetry", "Divide the line at a free point near its touchdown point.")
@_in_equilibrium
def _uneven_seabed(mooring: MooringSystem, state: MooringState, where: str) -> Iterator[Finding]:
    """Report lines under which the bathymetry differs from the straight seabed of the model.

    A seabed that is higher by 1 % of the depth changes the tension by about as much.

    """
    if mooring.bathymetry is None:
        return
    spans = solve_spans(mooring, state.point_position)
    fraction = np.linspace(0, 1, 101)  # of the length of a line
    # Each line rests on the seabed between these two fractions of its length.
    first, last = spans.touchdown.T[..., None]
    position, _ = spans.profile(fraction)
    height = position[..., 2] + mooring.depth_at(position)
    # The grounded part should lie on the seabed, and the suspended part should not lie below it.
    is_grounded = (fraction > first) & (fraction < last)
    error = np.where(is_grounded, np.abs(height), -height).max(axis=1)
    for k in np.flatnonzero(error > SAME_DEPTH * mooring.depth):
        yield Finding(
            "uneven",
            f"The tension of line {mooring.line_names[k]} is uncertain {where}, because the model"
            " has a straight seabed between its ends. The bathymetry differs from this by"
            f" {error[k]:.3g} m.",
            effect=error[k] / mooring.depth,
        )


@check("loads", "cable", "Change the length or the buoyancy of the cable.")
def _cables(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report power cables that are unconverged, in compression, or beyond their limits.

    The limits are the user's. A cable in compression can buckle, which the model omits.
    """
    options = model.options
    for cable in item.cables:
        assert model.mooring is not None
        subject = f"The cable (line {model.mooring.line_names[cable.line]}) in {item.case.name!r}"
        if not cable.converged:
            yield Finding(
                "no_shape",
                f"{subject} has the loads of a catenary, because no mean shape with bending was"
                " found.",
            )
        if (lowest := cable.tension_min.min()) < 0:
            yield Finding(
                "compression",
                f"{subject} may buckle, because it is expected to be in compression, by"
                f" {-lowest / 1e3:.3g} kN.",
                size=-lowest,
            )
        tension, curvature = cable.utilisation(options.cable_tension, options.cable_radius)
        if tension and tension > 1:
            yield Finding(
                "tension",
                f"{subject} is overloaded: it is expected to reach {tension:.2f} times"
                " CableTension.",
                size=tension,
            )
        if curvature and curvature > 1:
            radius = 1 / cable.curvature_max.max()
            yield Finding(
                "curvature",
                f"{subject} is bent too sharply: it is expected to reach a radius of {radius:.3g}"
                " m, which is below CableRadius.",
                size=curvature,
            )


@check(
    "input", "options", "Give the cable an EI in a MoorDyn file, with dynamic lines.", severity=INFO
)
def _unused_limits(model: Model) -> Iterator[Finding]:
    given = model.options.cable_tension or model.options.cable_radius
    if given and not (model.mooring and model.mooring.cables.any()):
        yield Finding(
            "cable_limits",
            "CableTension and CableRadius have no effect, because no dynamic line has a bending"
            " stiffness (EI).",
        )


@check(
    "input",
    "no_moorings",
    "Name the mooring file in the deck (CompMooring), or in the study (MooringFile).",
)
def _no_moorings(model: Model) -> Iterator[Finding]:
    if model.mooring is None:
        yield Finding(
            "adrift",
            "The floater drifts freely in surge, sway and yaw, because it has no moorings.",
        )
