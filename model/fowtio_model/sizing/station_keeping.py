"""Proposals for the station keeping of a floating turbine: catenary chains, or tendons.

They hold the turbine's maximum thrust with the current, and are where a design starts: the loads
in waves and turbulence follow from an analysis.

Source: DNV-OS-E302; DNV-OS-E301, both for MBL, mass and stiffness of R4 studless chain; MoorPy,
version 1.2, for those of spiral strand; API RP 2SK, for the safety factor of intact lines under
dynamic loads.

Theory: docs/how-to/new_floaters.md#standard-hulls-and-windio-files
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.conventions import about_axis
from fowtio_model.loads.line_components import COMPONENTS, likely_component
from fowtio_model.mooring.system import MooringSystem, mooring_state
from fowtio_model.sizing.floater import has_tendons
from fowtio_model.sizing.lines import (
    LineType,
    Water,
    mooring_lines,
    spread_mooring,
    state_under_thrust,
)

SAFETY = 1.67
DYNAMICS = 2.0  # maximum load in waves and turbulence over the steady one
_UPWIND_FACTOR = 1.15  # of the load in the first line: the others pull with the load
YAW_MARGIN = 1.2  # added yaw stiffness over the minimum with which a turbine is stable in wind
_NEUTRAL = 1e-4  # 1/s; the wind leaves heave undamped, and any drag prevents so slow a growth
LONGEST = 5.0  # line length over the height of the fairleads above the seabed
_RESERVES = np.arange(11, 21) / 10  # line length over the length that hangs at the peak load
SIZES = np.arange(0.04, 0.301, 0.005)  # m


@dataclass(frozen=True, kw_only=True)
class LineSection:
    """Part of a leg: "chain", "wire" or "polyester", with nominal diameter, length and MBL (SI).

    These are `assumed` for a line of which only mass and stiffness are known.
    """

    kind: str
    diameter: float
    length: float
    breaking_load: float
    assumed: bool = False


@dataclass(frozen=True, eq=False, kw_only=True)
class StationKeeping:
    """Equal legs, each of one or more lines, or any lines that were given.

    Attributes
    ----------
    kind : str
        "chain", "wire", "tendon", "taut" or "semi_taut".
    sections : tuple of LineSection
        The sections of one leg, from the anchor to the fairlead; or those of all given lines.
    steady_tension : float
        Maximum tension under the steady load [N]; for tendons, their pretension.
    offset : float
        Mean offset under that load [m]; zero for tendons, which are evaluated at rest.
    heading : float
        Direction of that load [rad].
    """

    mooring: MooringSystem
    kind: str
    sections: tuple[LineSection, ...]
    steady_tension: float
    offset: float
    heading: float = 0.0

    @property
    def breaking_load(self) -> float:
        """Breaking load of the weakest section [N]."""
        return min(section.breaking_load for section in self.sections)

    def ends(self, kind: str) -> np.ndarray:
        """Return the positions (lines, 3) of the anchors ("fixed") or fairleads ("vessel") [m]."""
        return self.mooring.position[np.array(self.mooring.point_kind) == kind]

    @property
    def centre(self) -> np.ndarray:
        """The mean position (2,) of the fairleads in plan [m]."""
        return self.ends("vessel")[:, :2].mean(axis=0).round(9)

    def moved(self, shift: np.ndarray) -> StationKeeping:
        """Return the same moorings with anchors and fairleads moved by a vector (3,) [m]."""
        return replace(self, mooring=replace(self.mooring, position=self.mooring.position + shift))

    def turned(self, angle: float) -> StationKeeping:
        """Return the same moorings and their load, turned by an angle [rad] about the z axis."""
        return replace(
            self, mooring=turned_mooring(self.mooring, angle), heading=self.heading + angle
        )


def turned_points(points: np.ndarray, angle: float) -> np.ndarray:
    """Return points (..., 3) [m] that are turned by an angle [rad] about the z axis."""
    # Rounding keeps the points that are meant to lie on an axis exactly there.
    return (points @ about_axis(angle, 2).T).round(8) + 0.0 if angle else points


def turned_mooring(mooring: MooringSystem, angle: float) -> MooringSystem:
    """Return moorings whose points are turned by an angle [rad] about the z axis."""
    return replace(mooring, position=turned_points(mooring.position, angle))


def chain(diameter: float) -> tuple[LineType, float]:
    """Return R4 studless chain of a nominal diameter [m], and its breaking load [N].

    Source: MoorPy, version 1.3.
    """
    line = LineType(
        mass_per_length=COMPONENTS["studless_chain"].mass * diameter**2,
        diameter=1.8 * diameter,  # of a cylinder with the same volume
        axial_stiffness=85.6e9 * diameter**2 - 39.3e6 * diameter**3,
    )
    return line, COMPONENTS["studless_chain"].breaking_load(diameter)


def strand(diameter: float) -> tuple[LineType, float]:
    """Return spiral strand of a nominal diameter [m], and its breaking load [N].

    The line has the volume-equivalent diameter.

    Source: MoorPy, version 1.2.
    """
    line = LineType(
        mass_per_length=COMPONENTS["spiral_strand_wire"].mass * diameter**2,
        diameter=1.18 * diameter,
        axial_stiffness=97.1e9 * diameter**2,
    )
    return line, COMPONENTS["spiral_strand_wire"].breaking_load(diameter)


LINES = {"chain": chain, "wire": strand}


def likely_section(line: LineType, length: float) -> LineSection:
    """Return the section of the material that fits any line best, for its strength and its cost."""
    name = likely_component(line.mass_per_length, line.diameter, line.axial_stiffness)
    kind = next((kind for kind in LINES if kind in name), "polyester")
    diameter = COMPONENTS[name].diameter(line.mass_per_length)
    strength = COMPONENTS[name].breaking_load(diameter)
    return LineSection(
        kind=kind, diameter=diameter, length=length, breaking_load=strength, assumed=True
    )


def line_section(line: LineType, kind: str, length: float) -> LineSection:
    """Return the section of one of LINES that has the mass per length of a line."""
    unit_line, _ = LINES[kind](1.0)  # 1 m thick; the mass grows with the diameter squared
    diameter = float(np.sqrt(line.mass_per_length / unit_line.mass_per_length))
    _, strength = LINES[kind](diameter)
    return LineSection(kind=kind, diameter=diameter, length=length, breaking_load=strength)


def catenary_mooring(
    fairleads: ArrayLike,
    load: float,
    *,
    depth: float,
    offset: float,
    diameter: float | None = None,
    density: float = 1025.0,
    gravity: float = 9.80665,
) -> StationKeeping:
    """Return the thinnest chains that hold `DYNAMICS` times a load without anchor uplift.

    Parameters
    ----------
    fairleads : (lines, 3) array
        Positions from which the lines go radially outwards [m].
    load : float
        Steady horizontal load away from the first line [N].
    depth : float
        Water depth [m].
    offset : float
        Mean surge that the load may cause [m].
    diameter : float, optional
        The only nominal diameter to try [m].
    density, gravity : float
        Water density [kg/m³] and acceleration of gravity [m/s²].

    Raises
    ------
    ValueError
        When no chain holds the load in this depth.
    """
    fairleads = np.asarray(fairleads, dtype=float)
    water = Water(depth=depth, density=density, gravity=gravity)
    height = depth + float(fairleads[0, 2])
    # `DYNAMICS` is the peak load over the steady one. The upwind line carries more than that peak,
    # because the other lines pull with the load.
    horizontal = _UPWIND_FACTOR * DYNAMICS * load
    # A chain that is heavier than needed has more pretension, and so more length off the seabed.
    of_any_size = [(size, _RESERVES[0]) for size in SIZES]
    for size, reserve in [(diameter, r) for r in _RESERVES] if diameter else of_any_size:
        line, strength = chain(float(size))
        weight = gravity * (line.mass_per_length - density * np.pi / 4 * line.diameter**2)

        # A catenary of height h hangs over the length √(h² + 2 h H / w), with the top tension
        # H + w h.
        length = reserve * float(np.sqrt(height**2 + 2 * height * horizontal / weight))
        if length > LONGEST * height or SAFETY * (horizontal + weight * height) > strength:
            continue
        mooring = _spread_for_offset(fairleads, length, load, offset, line, water)
        if mooring is not None and _holds(mooring, DYNAMICS * load, strength):
            return _summary("chain", mooring, load, float(size), strength)
    sizes = f"up to {SIZES[-1] * 1e3:.0f}" if diameter is None else f"of {1e3 * diameter:g}"
    raise ValueError(
        f"no chain {sizes} mm holds {load / 1e3:.0f} kN in {depth:g} m of"
        f" water within {offset:.1f} m; allow a larger offset or more lines"
    )


def given_mooring(
    fairleads: ArrayLike,
    load: float,
    *,
    anchor_radius: float,
    length: float,
    kind: str = "chain",
    diameter: float | None = None,
    depth: float,
    density: float = 1025.0,
    gravity: float = 9.80665,
) -> StationKeeping:
    """Return lines of a given length to given anchors.

    Parameters
    ----------
    fairleads : (lines, 3) array
        Positions from which the lines go radially outwards [m].
    load : float
        Steady horizontal load away from the first line [N].
    anchor_radius, length : float
        Distance of the anchors from the tower axis, and unstretched length of a line [m].
    kind : str
        The material, "chain" or "wire".
    diameter : float, optional
        Nominal diameter [m]; by default the smallest that holds `DYNAMICS` times the load with the
        safety factor `SAFETY`.
    depth, density, gravity : float
        Water depth [m], water density [kg/m³] and acceleration of gravity [m/s²].

    Raises
    ------
    ValueError
        When the lines do not reach, or do not hold the load.
    """
    fairleads = np.asarray(fairleads, dtype=float)
    water = {"depth": depth, "density": density, "gravity": gravity}
    for size in SIZES if diameter is None else [diameter]:
        line, strength = LINES[kind](float(size))
        mooring = spread_mooring(fairleads, anchor_radius, length, line=line, **water)
        try:
            peak_tension = state_under_thrust(mooring, DYNAMICS * load).fairlead_tension.max()
        except ValueError:  # the lines would stretch too far
            continue
        if SAFETY * peak_tension <= strength:
            return _summary(kind, mooring, load, float(size), strength)
    size = "of any size" if diameter is None else f"of {1e3 * diameter:g} mm"
    raise ValueError(
        f"lines {size} do not hold {load / 1000.0:.0f} kN with its dynamics; use longer or thicker"
        " ones"
    )


def existing_mooring(
    mooring: MooringSystem, sections: tuple[LineSection, ...], load: float
) -> StationKeeping:
    """Describe given lines under a steady load [N]. They have one section each, or all the same.

    Raises
    ------
    ValueError
        When the lines are too short, or do not hold the load.
    """
    chords = np.linalg.norm(
        mooring.position[mooring.end_b] - mooring.position[mooring.end_a], axis=1
    )
    is_guessed = np.isin([mooring.end_a, mooring.end_b], mooring.points["connect"]).any(axis=0)
    stretch = np.where(is_guessed, 0.0, chords / mooring.length - 1)
    overloaded = stretch * mooring.axial_stiffness > [section.breaking_load for section in sections]
    if overloaded.any():
        k = overloaded.argmax()
        raise ValueError(
            f"line {mooring.line_names[k]} would break at rest: it is {mooring.length[k]:g} m long,"
            f" but its ends are {chords[k]:.1f} m apart; check its anchor and its fairlead"
        )
    if has_tendons(mooring):
        kind, state = "tendon", mooring_state(mooring, np.zeros(6))
    else:
        state = state_under_thrust(mooring, load)
        lifts_anchor = state.anchor_vertical[np.isin(mooring.end_a, mooring.points["fixed"])] > 1
        has_rope = any(section.kind == "polyester" for section in sections)
        kind = ("taut" if lifts_anchor.any() else "semi_taut") if has_rope else sections[0].kind
    return StationKeeping(
        mooring=mooring,
        kind=kind,
        sections=sections,
        steady_tension=float(state.fairlead_tension.max()),
        offset=float(state.offset[0]),
    )


def _holds(mooring: MooringSystem, load: float, strength: float) -> bool:
    """Return whether lines hold a load [N] with their safety, without lifting an anchor."""
    state = state_under_thrust(mooring, load)
    lifts = state.anchor_vertical.max() > 1e-6 * load
    return bool(SAFETY * state.fairlead_tension.max() <= strength and not lifts)


def _spread_for_offset(
    fairleads: np.ndarray, length: float, load: float, offset: float, line: LineType, water: Water
) -> MooringSystem | None:
    """Return a spread mooring whose anchors lie where a load [N] causes a surge offset [m].

    The result is None if even straight lines of this length [m] allow a larger offset.
    """
    radius = np.hypot(*fairleads[0, :2])  # of the fairleads, from the tower axis
    height = water["depth"] + fairleads[0, 2]

    def system(span: float) -> MooringSystem:
        return spread_mooring(fairleads, radius + span, length, line=line, **water)

    def excess(span: float) -> float:
        try:
            return float(state_under_thrust(system(span), load).offset[0]) - offset
        except ValueError:
            return float(length)  # lines that do not hold count as a large offset

    # The horizontal span lies between those of a line that hangs vertically and a straight one.
    slack = length - height
    taut = 0.9999 * float(np.sqrt(length**2 - height**2))
    if excess(taut) > 0:
        return None
    if excess(slack) < 0:
        return system(slack)
    return system(scipy.optimize.brentq(excess, slack, taut, xtol=1e-3))


def tendon_mooring(
    porches: ArrayLike,
    load: float,
    arm: float,
    pretension: float,
    *,
    depth: float,
    diameter: float | None = None,
    density: float = 1025.0,
    gravity: float = 9.80665,
) -> StationKeeping:
    """Return vertical tendons that stay taut and hold a steady load with its dynamics.

    Parameters
    ----------
    porches : (lines, 3) array
        Upper ends of the tendons [m].
    load : float
        Steady horizontal load [N].
    arm : float
        Height of the load above the porches [m].
    pretension : float
        Pretension of all tendons together [N].
    diameter : float, optional
        Nominal diameter [m]; by default the smallest that holds.
    depth, density, gravity : float
        Water depth [m], water density [kg/m³] and acceleration of gravity [m/s²].

    Raises
    ------
    ValueError
        When a tendon would go slack, or none is strong enough.
    """
    porches = np.asarray(porches, dtype=float)
    count = len(porches)

    # The overturning moment M changes the tension of the outermost tendon by M x_max / Σ x².
    change = load * arm * float(np.abs(porches[:, 0]).max() / np.sum(porches[:, 0] ** 2))
    if DYNAMICS * change > pretension / count:
        raise ValueError(
            f"a tendon has {pretension / count / 1e6:.2f} MN and loses"
            f" {DYNAMICS * change / 1e6:.2f} MN under the maximum thrust; take a larger pretension"
            " or fairlead_radius"
        )

    # Take the thinnest strand that holds the peak tension. The pretension stretches it to `height`.
    maximum = pretension / count + DYNAMICS * change
    anchors = porches * [1.0, 1.0, 0.0] - [0.0, 0.0, depth]
    height = depth + float(porches[0, 2])
    if np.ptp(porches[:, 2]) > 1e-3:
        raise ValueError("the fairleads of tendons must all lie at one depth")
    for size in [diameter] if diameter else SIZES:
        line, strength = strand(float(size))
        if diameter or SAFETY * maximum <= strength:
            length = height / (1 + pretension / count / line.axial_stiffness)
            mooring = mooring_lines(
                anchors, porches, length, line=line, depth=depth, density=density, gravity=gravity
            )
            return _summary("tendon", mooring, load, float(size), strength)
    raise ValueError(
        f"no tendon up to {SIZES[-1] * 1000.0:.0f} mm holds {maximum / 1000000.0:.1f} MN; use more"
        " tendons"
    )


def yaw_stiffness_in_wind(
    mass: ArrayLike, damping: ArrayLike, stiffness: ArrayLike, *, symmetric: bool = True
) -> float:
    """Return the yaw stiffness to add so that a floating turbine is stable in wind.

    Thrust turns with the nacelle, so that yaw pushes the turbine over sideways, and it turns the
    floater when it rolls. By its aerodynamic damping yaw follows roll with a lag, which feeds roll
    unless yaw is stiff. Drag and wave radiation are left out.

    Parameters
    ----------
    mass, damping, stiffness : (winds, 6, 6) array
        Matrices of the floating turbine at several wind speeds, with added mass and moorings.
    symmetric : bool
        Whether the floater is symmetric about the plane y = 0, so that sway, roll and yaw suffice.

    Returns
    -------
    float
        `YAW_MARGIN` times the minimum, 0 where none is needed [N m/rad].

    Raises
    ------
    ValueError
        When sway, roll and yaw stay unstable however stiff yaw is.
    """
    dofs = [1, 3, 5] if symmetric else list(range(6))
    lateral = np.ix_(dofs, dofs)
    yaw = -1  # among these
    m, c, k = (
        np.array([matrix[lateral] for matrix in np.asarray(matrices)])
        for matrices in (mass, damping, stiffness)
    )

    # The candidates are zero, and six decades around the present yaw stiffness.
    added = np.append(0.0, np.geomspace(1e-3, 1e3, 241) * np.abs(k[:, yaw, yaw]).max())
    stiffened = np.repeat(k[None], len(added), axis=0)
    stiffened[..., yaw, yaw] += added[:, None]
    stable = _stable_in_all_winds(m, c, stiffened)
    if stable[0]:
        return 0.0

    # The minimum is the first candidate that stays stable up to `YAW_MARGIN` times its value.
    # After the zero, the candidates form a geometric series, so that range has a fixed length.
    step_ratio = added[2] / added[1]
    window = 1 + int(np.ceil(np.log(YAW_MARGIN) / np.log(step_ratio)))
    stays_stable = np.lib.stride_tricks.sliding_window_view(stable[1:], window).all(axis=1)
    if not stays_stable.any():
        raise ValueError("sway, roll and yaw are unstable in wind for any yaw stiffness")
    return YAW_MARGIN * float(added[1 + np.argmax(stays_stable)])


def _stable_in_all_winds(
    mass: np.ndarray, damping: np.ndarray, stiffness: np.ndarray
) -> np.ndarray:
    """Return for which candidates of K no solution of M x'' + C x' + K x = 0 grows in any wind.

    `mass` and `damping` have the shape (winds, n, n), and `stiffness` (candidates, winds, n, n).
    """
    # The state matrix is [[0, I], [-M⁻¹ K, -M⁻¹ C]].
    n = mass.shape[-1]
    state_matrix = np.zeros((len(stiffness), len(mass), 2 * n, 2 * n))
    state_matrix[..., :n, n:] = np.eye(n)
    state_matrix[..., n:, :n] = -np.linalg.solve(mass, stiffness)
    state_matrix[..., n:, n:] = -np.linalg.solve(mass, damping)
    return np.linalg.eigvals(state_matrix).real.max(axis=(1, 2)) <= (0 if n == 3 else _NEUTRAL)


def _summary(
    kind: str, mooring: MooringSystem, load: float, diameter: float, strength: float
) -> StationKeeping:
    """Describe a mooring of uniform lines by its section, largest tension and surge offset.

    Catenaries are evaluated under the steady horizontal `load` [N], and tendons at rest. `diameter`
    is the nominal one [m], and `strength` the breaking load [N].
    """
    if kind in LINES:  # catenaries of chain or wire
        state = state_under_thrust(mooring, load)
    else:
        state = mooring_state(mooring, np.zeros(6))
    material = "wire" if kind == "tendon" else kind
    length = float(mooring.length[0])
    return StationKeeping(
        mooring=mooring,
        kind=kind,
        sections=(
            LineSection(kind=material, diameter=diameter, length=length, breaking_load=strength),
        ),
        steady_tension=float(state.fairlead_tension.max()),
        offset=float(state.offset[0]),
    )
