"""Proposals for taut and semi-taut moorings of polyester rope and chain.

A taut leg is a rope between two short chains, and its anchor takes uplift. A semi-taut leg is a
chain on the seabed below a rope. Like those of `station_keeping`, the proposals are where a design
starts; they are not sized for fatigue.

Source: MoorPy, version 1.3, for the stiffness of polyester over its MBL;
Floating Wind Array Design, for the damping, in proportion to the MBL.

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.loads.line_components import COMPONENTS
from fowtio_model.mooring.network import LineDynamics, MooringSystem, usual_dynamics
from fowtio_model.mooring.system import line_profiles, mooring_state
from fowtio_model.sizing.lines import LineType, Water
from fowtio_model.sizing.station_keeping import (
    DYNAMICS,
    LONGEST,
    SAFETY,
    SIZES,
    LineSection,
    StationKeeping,
    chain,
)

SYSTEMS = ("taut", "semi_taut")
PRETENSION = 0.15  # of the MBL of a taut rope
WAVE_MOTION = 6.0  # m along the seabed; expected maximum of a fairlead in a sea of Hs = 10 m
END_CHAIN = 50.0  # m at both ends of a taut leg, against abrasion and marine growth
SEGMENT = 25.0  # m; the internal damping of chain is 80 % of critical for such a segment
_TAUT_SPAN = 1.6, 900.0  # over the height of the fairleads, and at least [m]
_ROPE_FRACTION = 0.85  # of that height; such a semi-taut rope cannot reach the seabed
_STATIC, _DYNAMIC, _PER_TENSION = 14.0, 11.6, 40.0  # EA over the MBL; growth with the mean tension
_DAMPING, _CREEP_DAMPING = 1.1, 385.0  # s, times the MBL
_FIBRE_DENSITY = 1380.0  # kg/m³
_POINTS = 41  # of the force-span curve of a leg


def polyester(diameter: float) -> tuple[LineType, float]:
    """Return polyester rope of a nominal diameter [m], and its breaking load [N].

    Source: MoorPy, version 1.3.
    """
    rope = COMPONENTS["polyester"]
    mass = rope.mass * diameter**2
    strength = rope.breaking_load(diameter)
    volume_diameter = float(np.sqrt(4 * mass / (np.pi * _FIBRE_DENSITY)))
    line = LineType(
        mass_per_length=mass, diameter=volume_diameter, axial_stiffness=_STATIC * strength
    )
    return line, strength


_LINES = {"chain": chain, "polyester": polyester}


def _line_type(section: LineSection) -> LineType:
    line, _ = _LINES[section.kind](section.diameter)
    return line


def _section(kind: str, diameter: float, length: float) -> LineSection:
    _, strength = _LINES[kind](diameter)
    return LineSection(kind=kind, diameter=diameter, length=length, breaking_load=strength)


def leg_mooring(
    fairleads: np.ndarray, span: float, sections: Sequence[LineSection], water: Water
) -> MooringSystem:
    """Return a mooring system of equal legs, radially outwards from the fairleads (legs, 3).

    `span` is the horizontal distance from a fairlead to its anchor [m]. Each of the `sections`
    becomes a line without seabed friction. They are numbered leg by leg, from the anchor upwards.
    """
    count = len(fairleads)
    length = np.array([section.length for section in sections])
    anchors = fairleads * (1 + span / np.hypot(*fairleads[:, :2].T))[:, None]
    anchors[:, 2] = -water["depth"]

    # The points (legs, sections + 1, 3) start on the chord. All but the fairleads begin a line.
    along = np.append(0.0, np.cumsum(length))[:, None] / length.sum()
    points = anchors[:, None] + along * (fairleads - anchors)[:, None]
    point_index = np.arange(points[..., 0].size).reshape(count, -1)
    end_a = point_index[:, :-1].ravel()

    types = [_line_type(section) for section in sections] * count
    mass, diameter, stiffness = (
        np.array([getattr(line, name) for line in types])
        for name in ("mass_per_length", "diameter", "axial_stiffness")
    )
    rope_mbl = np.tile(
        [section.breaking_load if section.kind == "polyester" else 0.0 for section in sections],
        count,
    )
    return MooringSystem(
        point_names=tuple(str(k + 1) for k in range(len(end_a) + count)),
        point_kind=("fixed", *["connect"] * (len(sections) - 1), "vessel") * count,
        position=points.reshape(-1, 3),
        line_names=tuple(str(k + 1) for k in range(len(end_a))),
        end_a=end_a,
        end_b=end_a + 1,
        length=np.tile(length, count),
        mass_per_length=mass,
        diameter=diameter,
        axial_stiffness=stiffness,
        seabed_friction=np.zeros(len(end_a)),
        dynamics=_line_dynamics(mass, diameter, stiffness, rope_mbl),
        **water,
    )


def _line_dynamics(
    mass: np.ndarray, diameter: np.ndarray, stiffness: np.ndarray, rope_mbl: np.ndarray
) -> LineDynamics:
    """Return the dynamic properties of lines (lines,) of chain or polyester rope.

    The lines have a `mass` [kg/m], a `diameter` [m] and a `stiffness` EA [N]. The viscoelastic
    constants scale with the minimum breaking load `rope_mbl` [N], which is zero for chain.
    """
    is_rope = rope_mbl > 0
    chain_damping = 0.8 * SEGMENT * np.sqrt(stiffness * mass)  # 80 % of critical for one segment
    return replace(
        usual_dynamics(mass, diameter),
        damping=np.where(is_rope, _DAMPING * rope_mbl, chain_damping),
        dynamic_stiffness=_DYNAMIC * rope_mbl,
        stiffness_per_tension=_PER_TENSION * is_rope,
        creep_damping=_CREEP_DAMPING * rope_mbl,
        in_waves=False,
    )


@dataclass(frozen=True, eq=False)
class _Legs:
    """Equal legs at fairleads (legs, 3), with the static state of one over its horizontal span.

    Attributes
    ----------
    span : (spans,) array
        Horizontal distance from anchor to fairlead, ascending [m].
    horizontal, tension : (spans,) array
        Horizontal force and tension at the fairlead [N].
    uplift : (spans,) array
        Vertical force on the anchor [N].
    touches : (spans,) bool array
        Whether the rope comes within 1 m of the seabed.
    """

    fairleads: np.ndarray
    sections: tuple[LineSection, ...]
    span: np.ndarray
    horizontal: np.ndarray
    tension: np.ndarray
    uplift: np.ndarray
    touches: np.ndarray

    @classmethod
    def of(cls, fairleads: np.ndarray, sections: Sequence[LineSection], water: Water) -> _Legs:
        """Tabulate the forces of one leg over its span, from slack to the rope's breaking load."""
        height = water["depth"] + fairleads[0, 2]
        length = sum(section.length for section in sections)
        rope = [section.kind for section in sections].index("polyester")
        is_semi_taut = len(sections) == 2  # a taut leg has a second chain at the top

        # At the longest span, the leg is straight and stretched by Σ L MBL / EA.
        mbl = sections[rope].breaking_load
        stretch = sum(s.length * mbl / _line_type(s).axial_stiffness for s in sections)
        longest = np.sqrt((length + stretch) ** 2 - height**2)
        # The table begins at a fixed fraction of that span. A semi-taut leg stays at or beyond the
        # span length - height, at which it hangs vertically from the fairlead.
        shortest = max(length - height, 0.85 * longest) if is_semi_taut else 0.88 * longest
        span = np.linspace(shortest, longest, _POINTS)

        # One leg points towards -x, so that surge changes its span.
        leg = leg_mooring(np.array([[-1.0, 0.0, fairleads[0, 2]]]), longest, sections, water)
        unit_surge = np.eye(6)[0]
        state = mooring_state(leg, (span - longest)[:, None] * unit_surge)
        position, _ = line_profiles(leg, state, n=21)
        rope_clearance = position[:, rope, :, 2].min(axis=1) + water["depth"]
        return cls(
            fairleads=fairleads,
            sections=tuple(sections),
            span=span,
            # The last line ends at the fairlead, and the first begins at the anchor.
            horizontal=state.fairlead_horizontal[:, -1],
            tension=state.fairlead_tension[:, -1],
            uplift=state.anchor_vertical[:, 0],
            touches=rope_clearance < 1.0,
        )

    def spans(self, span: float, surge: float) -> tuple[np.ndarray, np.ndarray]:
        """Return the spans (legs,) at a surge offset, and the legs' cosines with the x axis."""
        outwards = self.fairleads[:, :2] / np.hypot(*self.fairleads[:, :2].T)[:, None]
        to_anchor = span * outwards - [surge, 0.0]
        return np.hypot(*to_anchor.T), to_anchor[:, 0] / np.hypot(*to_anchor.T)

    def offset(self, span: float, load: float) -> float:
        """Return the surge under a load [N] of either sign; infinite if the legs do not hold it.

        `span` is the horizontal distance from anchor to fairlead at rest [m]. The force of each leg
        is interpolated in the table of `self.horizontal` over `self.span`.
        """

        def unbalanced(surge: float) -> float:
            spans, cosine = self.spans(span, surge)
            return load + np.interp(spans, self.span, self.horizontal) @ cosine

        limit = np.copysign(0.4 * span, load)  # the largest surge that is searched
        if unbalanced(limit) * load > 0:
            return float(np.copysign(np.inf, load))
        return scipy.optimize.brentq(unbalanced, -limit, limit, xtol=1e-4)

    def extreme_spans(self, span: float, load: float) -> np.ndarray:
        """Return the spans (2 legs,) [m] at the extreme surge towards +x and towards -x.

        That surge is the larger of two: under the amplified load, and under the steady `load` [N]
        plus the motion in waves. `span` is that at rest.
        """
        spans = []
        for sign in (1.0, -1.0):
            amplified = abs(self.offset(span, sign * DYNAMICS * load))
            in_waves = abs(self.offset(span, sign * load)) + WAVE_MOTION
            surge = np.clip(sign * max(amplified, in_waves), -span / 2, span / 2)
            leg_spans, _ = self.spans(span, surge)
            spans.append(leg_spans)
        return np.concatenate(spans)

    def problem(self, span: float, load: float, max_offset: float) -> str:
        """Return the first design criterion that the legs fail, or "" if they meet all.

        `span` is that at rest [m], and `max_offset` [m] is allowed under the steady `load` [N].
        """
        # Tension, seabed contact and uplift are interpolated in their tables over `self.span`.
        spans = self.extreme_spans(span, load)
        strength = min(section.breaking_load for section in self.sections)
        if SAFETY * np.interp(spans.max(), self.span, self.tension) > strength:
            return "the lines are too weak"
        if self.offset(span, load) > 1.001 * max_offset:
            return "the offset is too large"
        if np.interp(spans.min(), self.span, self.touches) > 0:
            return "a slack rope touches the seabed"
        is_semi_taut = len(self.sections) == 2  # a taut leg has a second chain at the top
        if is_semi_taut and np.interp(spans.max(), self.span, self.uplift) > 1e-3 * load:
            return "the chain lifts its anchor"
        return ""


def rope_mooring(
    fairleads: ArrayLike,
    load: float,
    system: str,
    *,
    offset: float,
    anchor_radius: float | None = None,
    diameter: float | None = None,
    chain_diameter: float | None = None,
    pretension: float = PRETENSION,
    depth: float,
    density: float = 1025.0,
    gravity: float = 9.80665,
) -> StationKeeping:
    """Return the thinnest polyester legs that hold a steady load with its dynamics.

    The dynamics are twice the load, or the load and `WAVE_MOTION`. In both directions along x, the
    tension keeps its safety factor, the rope stays clear of the seabed, and a semi-taut leg does
    not lift its anchor.

    Parameters
    ----------
    fairleads : (legs, 3) array
        Positions from which the legs go radially outwards [m].
    load : float
        Steady horizontal load along x [N].
    system : {"taut", "semi_taut"}
        A rope between two short chains, or a rope above a chain on the seabed.
    offset : float
        Mean surge under the load [m]: a limit for taut legs, the target for semi-taut ones.
    anchor_radius, diameter, chain_diameter : float, optional
        Distance of the anchors from the tower axis, and nominal diameters of rope and chain [m].
        By default the chain is at least as strong as the rope.
    pretension : float
        Tension of a taut rope at rest, over its MBL.
    depth, density, gravity : float
        Water depth [m], water density [kg/m³] and acceleration of gravity [m/s²].

    Raises
    ------
    ValueError
        No legs meet these criteria. The message gives the reason.
    """
    fairleads = np.asarray(fairleads, dtype=float)
    water = Water(depth=depth, density=density, gravity=gravity)
    given_span = None if anchor_radius is None else anchor_radius - np.hypot(*fairleads[0, :2])
    height = depth + fairleads[0, 2]
    if given_span is not None and given_span < height / 2:
        raise ValueError(f"the anchors must lie {height / 2:.0f} m or more beyond the fairleads")

    reason = "the lines are too weak"
    for rope_size in [diameter] if diameter else _rope_sizes(load):
        _, strength = polyester(rope_size)
        if system == "taut":
            span_per_height, shortest_span = _TAUT_SPAN
            span = given_span or max(span_per_height * height, shortest_span)
            chain_size = chain_diameter or next(_chain_sizes(strength))
            legs = _taut_legs(fairleads, span, rope_size, chain_size, pretension * strength, water)
        else:
            sections = _semi_taut_sections(height, rope_size, chain_diameter, water)
            legs = _Legs.of(fairleads, sections, water)
            legs, span = _place_anchors(legs, load, offset, given_span, water)
        reason = legs.problem(span, load, offset)
        if not reason:
            return _summary(system, legs, span, load, water)
    raise ValueError(
        f"no {system.replace('_', '-')} legs hold {load / 1e3:.0f} kN in {depth:g} m of water "
        f"within {offset:.1f} m; with a rope of {1e3 * rope_size:.0f} mm, {reason}; change offset, "
        "anchor_radius, the diameters or the pretension of the rope"
    )


def _rope_sizes(load: float) -> list[float]:
    """Return every second size that is not too weak for the load alone."""
    strong = [float(size) for size in SIZES[::2] if polyester(size)[1] > SAFETY * DYNAMICS * load]
    return strong or [float(SIZES[-1])]


def _chain_sizes(strength: float) -> Iterator[float]:
    yield from (float(size) for size in SIZES[:-1] if chain(size)[1] >= strength)
    yield float(SIZES[-1])


def _taut_legs(
    fairleads: np.ndarray,
    span: float,
    rope_size: float,
    chain_size: float,
    tension: float,
    water: Water,
) -> _Legs:
    """Return legs of chain, rope and chain, with the rope length that gives a pretension.

    `tension` [N] is wanted at the fairleads when they lie the horizontal distance `span` [m] from
    the anchors. The sizes are nominal diameters [m].
    """
    chord = np.hypot(span, water["depth"] + fairleads[0, 2])
    end_chain = _section("chain", chain_size, END_CHAIN)
    if chord < 4 * END_CHAIN:
        raise ValueError(f"taut legs of {chord:.0f} m are too short; move the anchors outwards")

    # The first guess is a straight leg with rigid chains.
    rope, _ = polyester(rope_size)
    stretch = 1 + tension / rope.axial_stiffness
    length = (chord - 2 * END_CHAIN) / stretch
    trial = _Legs.of(
        fairleads, (end_chain, _section("polyester", rope_size, length), end_chain), water
    )

    # That leg has the tension at another span. The rope makes up the difference along the chord.
    missing_span = span - np.interp(tension, trial.tension, trial.span)
    length += missing_span * span / chord / stretch
    return _Legs.of(
        fairleads, (end_chain, _section("polyester", rope_size, round(length, 2)), end_chain), water
    )


def _semi_taut_sections(
    height: float, rope_size: float, chain_size: float | None, water: Water
) -> tuple[LineSection, LineSection]:
    """Return the lightest chain that does not lift its anchor, and the rope above it.

    The chain is sized for the allowed tension of the rope. `height` is that of the fairleads above
    the seabed, and the sizes are nominal diameters [m]; a given `chain_size` is used as it is.
    """
    rope = _section("polyester", rope_size, round(_ROPE_FRACTION * height, 1))
    angle = np.linspace(0, 1.5, 301)  # of the straight rope above the horizontal [rad]
    for diameter in [chain_size] if chain_size else _chain_sizes(rope.breaking_load):
        line, _ = chain(diameter)
        wet_mass = line.mass_per_length - water["density"] * np.pi / 4 * line.diameter**2

        # A catenary with the top tension T at the angle θ rises by (T / w)(1 - cos θ) over the
        # length (T / w) sin θ. The leg must reach the fairlead, and the chain gets 10 % more.
        tension_over_weight = rope.breaking_load / SAFETY / (wet_mass * water["gravity"])
        rise = rope.length * np.sin(angle) + tension_over_weight * (1 - np.cos(angle))
        length = 1.1 * tension_over_weight * np.sin(np.interp(height, rise, angle))
        if length <= LONGEST * height:
            break
    return _section("chain", diameter, round(length, 1)), rope


def _place_anchors(
    legs: _Legs, load: float, offset: float, given_span: float | None, water: Water
) -> tuple[_Legs, float]:
    """Return semi-taut legs with the span at rest that gives an offset under the load.

    The span is the horizontal distance from anchor to fairlead [m], and `legs.span` its tabulated
    values. With a `given_span`, the chain on the seabed becomes longer or shorter to suit it.
    """
    # The offset falls as the span grows. It is made finite and monotonic, and then inverted.
    offsets = np.array([min(legs.offset(span, load), span) for span in legs.span])
    span = float(np.interp(-offset, np.maximum.accumulate(-offsets), legs.span))
    # Within one step of the table, the shortest span that keeps the offset is taken.
    fine = np.linspace(-1, 1, 41) * np.diff(legs.span)[0] + span
    span = float(next((s for s in fine if legs.offset(s, load) <= offset), span))
    if given_span is None:
        return legs, span

    # The chain takes up the difference in span, but stays at least half as long as the rope.
    ground_chain, rope = legs.sections
    length = max(ground_chain.length + given_span - span, rope.length / 2)
    return _Legs.of(legs.fairleads, (replace(ground_chain, length=length), rope), water), given_span


def _summary(system: str, legs: _Legs, span: float, load: float, water: Water) -> StationKeeping:
    """Return the proposal of legs with a span at rest [m], solved under the steady load [N]."""
    mooring = leg_mooring(legs.fairleads, span, legs.sections, water)
    surge = legs.offset(span, load)
    unit_surge = np.eye(6)[0]
    state = mooring_state(mooring, surge * unit_surge)
    # The surge was interpolated in a table. One Newton step removes that error.
    surge += (load + state.force[0]) / state.stiffness[0, 0]
    state = mooring_state(mooring, surge * unit_surge, start=state.point_position)
    return StationKeeping(
        mooring=mooring,
        kind=system,
        sections=legs.sections,
        steady_tension=float(state.fairlead_tension.max()),
        offset=float(surge),
    )
