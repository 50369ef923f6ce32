"""Proposals for taut and semi-taut moorings of polyester rope and chain.

A taut leg is a rope between two short chains, and its anchor takes uplift. A semi-taut leg is a
chain on the seabed below a rope. Like those of `station_keeping`, the proposals are where a design
starts; they are not sized for fatigue.

References
----------
Stiffness of polyester over its MBL: MoorPy 1.3 (MoorProps). Damping: the reference moorings of
NREL's Floating Wind Array Design project, in proportion to the MBL.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike
from scipy.optimize import brentq

from model.mooring.network import MooringSystem, usual_dynamics
from model.mooring.system import line_profiles, mooring_state
from model.sizing.components import COMPONENTS
from model.sizing.lines import LineType, Water
from model.sizing.station_keeping import (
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
    """Return polyester rope of a nominal diameter [m], and its breaking load [N]."""
    rope = COMPONENTS["polyester"]
    mass, strength = rope.mass * diameter**2, rope.breaking_load(diameter)
    displaced = float(np.sqrt(4 * mass / (np.pi * _FIBRE_DENSITY)))
    return LineType(
        mass_per_length=mass, diameter=displaced, axial_stiffness=_STATIC * strength
    ), strength


_LINES = {"chain": chain, "polyester": polyester}


def _section(kind: str, diameter: float, length: float) -> LineSection:
    strength = _LINES[kind](diameter)[1]
    return LineSection(kind=kind, diameter=diameter, length=length, breaking_load=strength)


def leg_mooring(
    fairleads: np.ndarray, span: float, sections: Sequence[LineSection], water: Water
) -> MooringSystem:
    """Return equal legs from fairleads (l, 3) outwards to anchors at a horizontal distance [m].

    The lines are numbered leg by leg, from the anchor to the fairlead. They have no friction.
    """
    count, length = len(fairleads), np.array([section.length for section in sections])
    anchors = fairleads * (1 + span / np.hypot(*fairleads[:, :2].T))[:, None]
    anchors[:, 2] = -water["depth"]
    along = np.append(0.0, np.cumsum(length))[:, None] / length.sum()
    points = anchors[:, None] + along * (fairleads - anchors)[:, None]
    first = np.arange(points[..., 0].size).reshape(count, -1)[:, :-1].ravel()
    types = [_LINES[section.kind](section.diameter)[0] for section in sections] * count
    mass, diameter, stiffness = (
        np.array([getattr(line, name) for line in types])
        for name in ("mass_per_length", "diameter", "axial_stiffness")
    )
    rope = np.tile([s.breaking_load * (s.kind == "polyester") for s in sections], count)
    dynamics = replace(
        usual_dynamics(mass, diameter),
        damping=np.where(rope, _DAMPING * rope, 0.8 * SEGMENT * np.sqrt(stiffness * mass)),
        dynamic_stiffness=_DYNAMIC * rope,
        stiffness_per_tension=_PER_TENSION * (rope > 0),
        creep_damping=_CREEP_DAMPING * rope,
        in_waves=False,
    )
    return MooringSystem(
        point_names=tuple(str(k + 1) for k in range(len(first) + count)),
        point_kind=("fixed", *["connect"] * (len(sections) - 1), "vessel") * count,
        position=points.reshape(-1, 3),
        line_names=tuple(str(k + 1) for k in range(len(first))),
        end_a=first,
        end_b=first + 1,
        length=np.tile(length, count),
        mass_per_length=mass,
        diameter=diameter,
        axial_stiffness=stiffness,
        seabed_friction=np.zeros(len(first)),
        dynamics=dynamics,
        **water,
    )


@dataclass(frozen=True, eq=False)
class _Legs:
    """Equal legs at fairleads (l, 3), with their static state at n horizontal spans."""

    fairleads: np.ndarray
    sections: tuple[LineSection, ...]
    span: np.ndarray
    horizontal: np.ndarray
    tension: np.ndarray
    uplift: np.ndarray
    touches: np.ndarray

    @classmethod
    def of(cls, fairleads: np.ndarray, sections: Sequence[LineSection], water: Water) -> _Legs:
        """Solve one leg from slack to the breaking load of its rope."""
        height, length = water["depth"] + fairleads[0, 2], sum(s.length for s in sections)
        rope = [section.kind for section in sections].index("polyester")
        stretched = length + sum(
            s.length * sections[rope].breaking_load / _LINES[s.kind](s.diameter)[0].axial_stiffness
            for s in sections
        )
        longest = np.sqrt(stretched**2 - height**2)
        shortest = max(length - height, 0.85 * longest) if len(sections) == 2 else 0.88 * longest
        span = np.linspace(shortest, longest, _POINTS)
        leg = leg_mooring(np.array([[-1.0, 0.0, fairleads[0, 2]]]), longest, sections, water)
        state = mooring_state(leg, (span - longest)[:, None] * np.eye(6)[0])
        lowest = line_profiles(leg, state, 21)[0][:, rope, :, 2].min(axis=1)
        return cls(
            fairleads,
            tuple(sections),
            span,
            state.fairlead_horizontal[:, -1],
            state.fairlead_tension[:, -1],
            state.anchor_vertical[:, 0],
            lowest + water["depth"] < 1.0,
        )

    def spans(self, span: float, surge: float) -> tuple[np.ndarray, np.ndarray]:
        """Return the spans (l,) at a surge offset, and the cosines of the legs with the x axis."""
        outwards = self.fairleads[:, :2] / np.hypot(*self.fairleads[:, :2].T)[:, None]
        way = span * outwards - [surge, 0.0]
        return np.hypot(*way.T), way[:, 0] / np.hypot(*way.T)

    def offset(self, span: float, load: float) -> float:
        """Return the surge under a load [N] of either sign; infinite if the legs do not hold it."""

        def unbalanced(surge: float) -> float:
            spans, cosine = self.spans(span, surge)
            return load + np.interp(spans, self.span, self.horizontal) @ cosine

        limit = np.copysign(0.4 * span, load)
        if unbalanced(limit) * load > 0:
            return float(np.copysign(np.inf, load))
        return brentq(unbalanced, -limit, limit, xtol=1e-4)

    def extreme_spans(self, span: float, load: float) -> np.ndarray:
        """Return the spans under the load with its dynamics, towards +x and towards -x."""
        surges = (
            sign
            * max(
                abs(self.offset(span, sign * DYNAMICS * load)),
                abs(self.offset(span, sign * load)) + WAVE_MOTION,
            )
            for sign in (1.0, -1.0)
        )
        return np.concatenate(
            [self.spans(span, np.clip(x, -span / 2, span / 2))[0] for x in surges]
        )

    def problem(self, span: float, load: float, offset: float) -> str:
        """Return why legs with a span at rest do not suit, or nothing."""
        spans = self.extreme_spans(span, load)
        strength = min(section.breaking_load for section in self.sections)
        if SAFETY * np.interp(spans.max(), self.span, self.tension) > strength:
            return "the lines are too weak"
        if self.offset(span, load) > 1.001 * offset:
            return "the offset is too large"
        if np.interp(spans.min(), self.span, self.touches) > 0:
            return "a slack rope touches the seabed"
        if len(self.sections) == 2 and np.interp(spans.max(), self.span, self.uplift) > 1e-3 * load:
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
    system : {"taut", "semi_taut"}
    offset : float
        Mean surge under the load [m]: a limit for taut legs, the target for semi-taut ones.
    anchor_radius, diameter, chain_diameter : float, optional
        Distance of the anchors from the tower axis, and nominal diameters of rope and chain [m].
        By default the chain is at least as strong as the rope.
    pretension : float
        Of a taut rope, over its MBL.
    fairleads, load, depth, density, gravity
        As in `catenary_mooring`.

    Raises
    ------
    ValueError
        No legs do. The message gives the reason.
    """
    fairleads, water = (
        np.asarray(fairleads, dtype=float),
        Water(depth=depth, density=density, gravity=gravity),
    )
    wanted = None if anchor_radius is None else anchor_radius - np.hypot(*fairleads[0, :2])
    height, reason = depth + fairleads[0, 2], "the lines are too weak"
    if wanted is not None and wanted < height / 2:
        raise ValueError(f"the anchors must lie {height / 2:.0f} m or more beyond the fairleads")
    for size in [diameter] if diameter else _rope_sizes(load):
        strength = polyester(size)[1]
        if system == "taut":
            span = wanted or max(_TAUT_SPAN[0] * height, _TAUT_SPAN[1])
            link = chain_diameter or next(_chain_sizes(strength))
            legs = _taut_legs(fairleads, span, size, link, pretension * strength, water)
        else:
            sections = _semi_taut_sections(height, size, chain_diameter, water)
            legs = _Legs.of(fairleads, sections, water)
            legs, span = _placed(legs, load, offset, wanted, water)
        if not (reason := legs.problem(span, load, offset)):
            return _summary(system, legs, span, load, water)
    raise ValueError(
        f"no {system.replace('_', '-')} legs hold {load / 1e3:.0f} kN in {depth:g} m of water "
        f"within {offset:.1f} m; with a rope of {1e3 * size:.0f} mm, {reason}; change offset, "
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
    fairleads: np.ndarray, span: float, size: float, link: float, tension: float, water: Water
) -> _Legs:
    """Return legs whose rope has the length that gives a fairlead tension [N] at a span."""
    chord, end = (
        np.hypot(span, water["depth"] + fairleads[0, 2]),
        _section("chain", link, END_CHAIN),
    )
    if chord < 4 * END_CHAIN:
        raise ValueError(f"taut legs of {chord:.0f} m are too short; move the anchors outwards")
    stretch = 1 + tension / polyester(size)[0].axial_stiffness
    length = (chord - 2 * END_CHAIN) / stretch
    first = _Legs.of(fairleads, (end, _section("polyester", size, length), end), water)
    length += (span - np.interp(tension, first.tension, first.span)) * span / chord / stretch
    return _Legs.of(fairleads, (end, _section("polyester", size, round(length, 2)), end), water)


def _semi_taut_sections(
    height: float, size: float, link: float | None, water: Water
) -> tuple[LineSection, LineSection]:
    """Return a rope, and the lightest chain that stays on the seabed up to its allowed tension."""
    rope = _section("polyester", size, round(_ROPE_FRACTION * height, 1))
    for diameter in [link] if link else _chain_sizes(rope.breaking_load):
        line = chain(diameter)[0]
        weight = line.mass_per_length - water["density"] * np.pi / 4 * line.diameter**2
        scale, angle = (
            rope.breaking_load / SAFETY / (weight * water["gravity"]),
            np.linspace(0, 1.5, 301),
        )
        rise = rope.length * np.sin(angle) + scale * (1 - np.cos(angle))
        length = 1.1 * scale * np.sin(np.interp(height, rise, angle))
        if length <= LONGEST * height:
            break
    return _section("chain", diameter, round(length, 1)), rope


def _placed(
    legs: _Legs, load: float, offset: float, wanted: float | None, water: Water
) -> tuple[_Legs, float]:
    """Return semi-taut legs with the span at rest that gives an offset under the load.

    For a wanted span, the chain on the seabed becomes longer or shorter.
    """
    offsets = np.array([min(legs.offset(span, load), span) for span in legs.span])
    span = float(np.interp(-offset, np.maximum.accumulate(-offsets), legs.span))
    fine = np.linspace(-1, 1, 41) * np.diff(legs.span)[0] + span
    span = float(next((s for s in fine if legs.offset(s, load) <= offset), span))
    if wanted is None:
        return legs, span
    lower, rope = legs.sections
    length = max(lower.length + wanted - span, rope.length / 2)
    return _Legs.of(legs.fairleads, (replace(lower, length=length), rope), water), wanted


def _summary(system: str, legs: _Legs, span: float, load: float, water: Water) -> StationKeeping:
    mooring, surge = (
        leg_mooring(legs.fairleads, span, legs.sections, water),
        legs.offset(span, load),
    )
    state = mooring_state(mooring, surge * np.eye(6)[0])
    surge += (load + state.force[0]) / state.stiffness[0, 0]  # removes the error of interpolation
    state = mooring_state(mooring, surge * np.eye(6)[0], state.point_position)
    return StationKeeping(
        mooring=mooring,
        kind=system,
        sections=legs.sections,
        steady_tension=float(state.fairlead_tension.max()),
        offset=float(surge),
    )
