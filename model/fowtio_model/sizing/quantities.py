"""Quantities of designs by name, for objectives, constraints and tables.

They need increasing effort: the floater at rest, its response in one load case, or its responses in
all load cases of a lifetime. Surge, pitch, nacelle acceleration and tower moment are resultants
(`fowtio_model.loads.resultants`). Tensions are the maximum over all lines.

Theory: docs/how-to/new_floaters.md#quantities
"""

from __future__ import annotations

import difflib
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Protocol

import numpy as np

from fowtio_model.catalogue import STEEL_EXPONENT, Location, located_at
from fowtio_model.loads.resultants import BASE_MOMENT, HEEL, NACELLE_ACCELERATION, OFFSET
from fowtio_model.loads.statistics import Statistics
from fowtio_model.mooring.system import MooringState
from fowtio_model.sizing.cost import CostItem, total_cost
from fowtio_model.sizing.floater import MooredHull
from fowtio_model.sizing.station_keeping import LineSection

REST, RESPONSE, LIFE, VERDICT = range(4)
MEMBER_LIFE, MEMBER_STRESS = "member_life_utilisation", "member_stress_utilisation"
WALL, OVERSPEED = "wall_utilisation", "overspeed_utilisation"
LIVES = ("tower_life_utilisation", "line_life_utilisation", MEMBER_LIFE)
SLACK, BALLAST_RESERVE, CONTROLLER_MARGIN = "slack_utilisation", "ballast_reserve", "loop_margin"
TOWER_FIT = "tower_fit"
OF_STATIONS = ("tower_life_utilisation", "stress_utilisation")
"""The criteria that also exist for each station of the tower, as "quantity:number"."""
OF_MEMBERS = (MEMBER_LIFE, MEMBER_STRESS, WALL)
"""Those that exist for each member of the hull with its copies, as "quantity:name"."""
LINEARITY, STALL = "motion_utilisation", "stall_utilisation"
CRITERIA = {
    "tower_life_utilisation": "Tower fatigue life",
    "line_life_utilisation": "Line fatigue life",
    "stress_utilisation": "Tower stress",
    MEMBER_LIFE: "Member fatigue life",
    MEMBER_STRESS: "Member stress",
    WALL: "Wall against water pressure",
    "tension_utilisation": "Line tension",
    "uplift_utilisation": "Anchor uplift",
    "rope_utilisation": "Rope length on the seabed",
    "offset_utilisation": "Offset",
    "heel_utilisation": "Heel",
    "acceleration_utilisation": "Nacelle acceleration",
    "air_gap_utilisation": "Air gap",
    OVERSPEED: "Overspeed",
    "stability_utilisation": "Intact stability",
    "resonance_utilisation": "Frequency margin",
    SLACK: "Slack of a line",
    LINEARITY: "Motions within the linear model",
    STALL: "Damping of the tower in stall",
}
"""The criteria of the design verdict by quantity. Beyond the last three, it is inconclusive."""
_FROM_SI = {
    **dict.fromkeys(("t", "kN", "kN/m"), 1e-3),
    **dict.fromkeys(("MN m", "MEUR"), 1e-6),
    **dict.fromkeys(("deg", "deg/m"), 180 / np.pi),
}


class AnalysedDesign(Protocol):
    """What the quantities are read from, in SI units. `case` is the name of a load case."""

    @property
    def floater(self) -> MooredHull:
        """The ballasted hull with its moorings."""

    @property
    def sections(self) -> tuple[LineSection, ...]:
        """The section that each mooring line is."""

    @property
    def cost_items(self) -> tuple[CostItem, ...]:
        """Cost items of the foundation."""

    @property
    def tower_fit(self) -> float:
        """Diameter of the tower base over the width of the member below it."""

    @property
    def anchor_design_load(self) -> float:
        """The load for which the anchors of the `cost_items` are sized."""

    def statistics(self, case: str) -> Statistics:
        """Return the statistics of channels and resultants."""

    def moorings(self, case: str) -> MooringState:
        """Return the moorings at the operating point."""

    def rope_clearance(self, case: str) -> float:
        """Return the smallest height of a fibre rope above the seabed."""

    def natural_frequency(self, case: str, dof: str) -> float:
        """Return the frequency of the mode that is named after a DOF."""

    def frequency_margin(self, case: str) -> float:
        """Return the margin of the tower modes to 1P and blade passing."""

    def rao_peak(self, case: str, dof: str) -> float:
        """Return the largest motion per metre of wave amplitude."""

    def lifetime_dels(self) -> dict[str, float]:
        """Return the DELs over the fatigue table, by channel."""

    def damage(self) -> float:
        """Return the fatigue damage of the tower at its weakest station."""

    def utilisation(self, quantity: str) -> float:
        """Return one of the `CRITERIA`, or a part of those `OF_STATIONS` or `OF_MEMBERS`."""

    def loop_margin(self) -> float:
        """Return the least modulus margin of the controller's speed loop."""

    def energy_cost(self) -> float:
        """Return the levelised cost of energy."""


Getter = Callable[[AnalysedDesign, str], float]


@dataclass(frozen=True)
class Quantity:
    """A level of effort, a description, the unit of the reports, and the value in SI units."""

    level: int
    text: str
    unit: str
    value: Getter

    @property
    def factor(self) -> float:
        """Factor from SI to `unit`."""
        return _FROM_SI.get(self.unit, 1.0)


def selected(names: Iterable[str], channel: str | Location) -> list[str]:
    """Return one channel, or all among `names` that have a location."""
    return located_at(names, channel) if isinstance(channel, Location) else [channel]


def _statistic(kind: str, channel: str | Location) -> Getter:
    """Return a getter of the largest "mean", "std" or "maximum" among the `selected` channels."""

    def value(design: AnalysedDesign, case: str) -> float:
        statistics = design.statistics(case)
        rows = [statistics.index(name) for name in selected(statistics.names, channel)]
        return getattr(statistics, kind)[rows].max()

    return value


def _lifetime_del(channel: str | Location) -> Getter:
    def value(design: AnalysedDesign, _: str) -> float:
        dels = design.lifetime_dels()
        return max(dels[name] for name in selected(dels, channel))

    return value


def _period(dof: str) -> Getter:
    return lambda design, case: 2 * np.pi / design.natural_frequency(case, dof)


def _peak(dof: str) -> Getter:
    return lambda design, case: design.rao_peak(case, dof)


def _utilisation(quantity: str) -> Getter:
    return lambda design, station: design.utilisation(f"{quantity}:{station}".rstrip(":"))


def _slack(design: AnalysedDesign, _: str) -> float:
    """Return the largest length of a leg over the distance from its anchor to its fairlead."""
    mooring = design.floater.mooring
    chord = mooring.position[mooring.points["fixed"]] - mooring.position[mooring.points["vessel"]]
    return (_by_leg(design, mooring.length) / np.linalg.norm(chord, axis=-1)).max()


def _by_leg(design: AnalysedDesign, values: np.ndarray) -> np.ndarray:
    """Return the sums over the lines of each leg."""
    return values.reshape(design.floater.anchored.sum(), -1).sum(axis=1)


def _grounded(design: AnalysedDesign, case: str) -> float:
    """Return the smallest fraction of a leg's length that lies on the seabed."""
    lying = _by_leg(design, design.moorings(case).grounded_length)
    return (lying / _by_leg(design, design.floater.mooring.length)).min()


def _uplift(design: AnalysedDesign, case: str) -> float:
    lines = design.moorings(case)
    ratio = lines.anchor_vertical / np.maximum(lines.anchor_horizontal, 1.0)
    return ratio[design.floater.anchored].max()


def _tension_use(design: AnalysedDesign, case: str) -> float:
    statistics = design.statistics(case)
    tension = statistics.select(located_at(statistics.names, Location.FAIRLEAD)).maximum
    return (tension / [section.breaking_load for section in design.sections]).max()


def _anchor_use(design: AnalysedDesign, case: str) -> float:
    statistics = design.statistics(case)
    lower_ends = statistics.select(located_at(statistics.names, Location.ANCHOR)).maximum
    return lower_ends[design.floater.anchored].max() / design.anchor_design_load


def _air_gap(design: AnalysedDesign, case: str) -> float:
    heights = design.floater.hull.deck_points[:, 2]
    waves = design.statistics(case).select([f"RelElev{k + 1}" for k in range(len(heights))])
    return (heights - waves.maximum).min()


_rest, _response, _life = (partial(Quantity, level) for level in (REST, RESPONSE, LIFE))
_mean, _std, _maximum = (partial(_statistic, kind) for kind in ("mean", "std", "maximum"))
QUANTITIES = {
    "platform_mass": _rest(
        "mass of the platform with ballast", "t", lambda d, _: d.floater.body.mass
    ),
    "total_mass": _rest(
        "mass of platform and lines", "t", lambda d, _: d.floater.body.mass + d.floater.mooring_mass
    ),
    "hull_mass": _rest("mass without ballast", "t", lambda d, _: d.floater.hull.steel_mass),
    "steel_mass": _rest(
        "the same without walls of concrete",
        "t",
        lambda d, _: d.floater.hull.steel_mass - d.floater.hull.concrete_mass,
    ),
    BALLAST_RESERVE: _rest(
        "reserve of the tanks for draft and trim", "-", lambda d, _: d.floater.ballast.reserve
    ),
    TOWER_FIT: _rest(
        "diameter of the tower base over the width below it", "-", lambda d, _: d.tower_fit
    ),
    "ballast_mass": _rest("mass of the ballast", "t", lambda d, _: d.floater.ballast_mass),
    "metacentric_height": _rest(
        "metacentric height of the floater", "m", lambda d, _: d.floater.metacentric_height
    ),
    "centre_of_mass": _rest(
        "height of the platform's centre of mass", "m", lambda d, _: d.floater.body.centre[2]
    ),
    "line_slack": _rest(
        "line length over the straight distance from fairlead to anchor", "-", _slack
    ),
    "rest_grounded_share": _rest("fraction of a line on the seabed at rest", "-", _grounded),
    "mooring_stiffness": _rest(
        "surge stiffness of the moorings at rest",
        "kN/m",
        lambda d, _: d.floater.at_rest.stiffness[0, 0],
    ),
    "mean_surge": _response("mean surge", "m", _mean(OFFSET)),
    "mean_heave": _response("mean heave", "m", _mean("PtfmHeave")),
    "mean_pitch": _response("mean pitch", "deg", _mean(HEEL)),
    "offset_ratio": _response(
        "mean surge over water depth",
        "-",
        lambda d, c: _mean(OFFSET)(d, c) / d.floater.mooring.depth,
    ),
    "grounded_share": _response("fraction of the tightest line on the seabed", "-", _grounded),
    "anchor_uplift": _response("vertical over horizontal load of the worst anchor", "-", _uplift),
    "mean_tension": _response(
        "mean tension of the most loaded fairlead", "kN", _mean(Location.FAIRLEAD)
    ),
    "anchor_tension": _response(
        "tension of the most loaded anchor at the mean offset",
        "kN",
        lambda d, c: d.moorings(c).anchor_tension[d.floater.anchored].max(),
    ),
    "surge_period": _response("natural period of surge", "s", _period("surge")),
    "heave_period": _response("natural period of heave", "s", _period("heave")),
    "pitch_period": _response("natural period of pitch", "s", _period("pitch")),
    "frequency_margin": _response(
        "margin of the tower modes to 1P and blade passing", "-", lambda d, c: d.frequency_margin(c)
    ),
    "cost": _response(
        "cost of hull, ballast, lines and anchors", "MEUR", lambda d, _: total_cost(d.cost_items)
    ),
    "surge_peak": _response("surge RAO at its eigenfrequency", "m/m", _peak("surge")),
    "heave_peak": _response("heave RAO at its eigenfrequency", "m/m", _peak("heave")),
    "pitch_peak": _response("pitch RAO at its eigenfrequency", "deg/m", _peak("pitch")),
    "surge_std": _response("standard deviation of surge", "m", _std(OFFSET)),
    "heave_std": _response("standard deviation of heave", "m", _std("PtfmHeave")),
    "pitch_std": _response("standard deviation of pitch", "deg", _std(HEEL)),
    "tower_moment": _response(
        "mean plus standard deviation of the tower-base moment",
        "MN m",
        lambda d, c: _mean(BASE_MOMENT)(d, c) + _std(BASE_MOMENT)(d, c),
    ),
    "tower_moment_mean": _response("mean tower-base moment", "MN m", _mean(BASE_MOMENT)),
    "tower_moment_std": _response(
        "standard deviation of the tower-base moment", "MN m", _std(BASE_MOMENT)
    ),
    "extreme_tower_moment": _response(
        "expected maximum tower-base moment", "MN m", _maximum(BASE_MOMENT)
    ),
    "nacelle_acceleration_std": _response(
        "standard deviation of the nacelle acceleration", "m/s2", _std(NACELLE_ACCELERATION)
    ),
    "tension_std": _response(
        "standard deviation of the fairlead tension", "kN", _std(Location.FAIRLEAD)
    ),
    "extreme_tension": _response(
        "expected maximum fairlead tension", "kN", _maximum(Location.FAIRLEAD)
    ),
    "extreme_surge": _response("expected maximum surge", "m", _maximum(OFFSET)),
    "extreme_pitch": _response("expected maximum pitch", "deg", _maximum(HEEL)),
    "tension_use": _response(
        "expected maximum fairlead tension over the breaking load", "-", _tension_use
    ),
    "anchor_use": _response(
        "expected maximum anchor tension over the anchor's design load", "-", _anchor_use
    ),
    "rope_clearance": _response(
        "smallest height of a fibre rope above the seabed", "m", lambda d, c: d.rope_clearance(c)
    ),
    "air_gap": _response(
        "column freeboard less the expected maximum relative wave elevation", "m", _air_gap
    ),
    "damage": _life("fatigue damage of the tower over the life", "-", lambda d, _: d.damage()),
    "equivalent_moment": _life(
        "lifetime DEL of the tower-base moment at 1 Hz", "MN m", _lifetime_del(BASE_MOMENT)
    ),
    "equivalent_tension": _life(
        "lifetime DEL of the fairlead tension at 1 Hz", "kN", _lifetime_del(Location.FAIRLEAD)
    ),
    "energy_cost": _life("levelised cost of energy", "EUR/MWh", lambda d, _: d.energy_cost()),
    **{name: Quantity(VERDICT, text, "-", _utilisation(name)) for name, text in CRITERIA.items()},
    CONTROLLER_MARGIN: Quantity(VERDICT, "modulus margin", "-", lambda d, _: d.loop_margin()),
}
"""Quantities that a study may name; those of a load case as `name:case`."""


def split_name(text: str) -> tuple[str, str]:
    """Return the quantity and the load case of "quantity:case", "" without a load case."""
    name, _, case = text.partition(":")
    return name.strip(), case.strip()


def check_name(text: str, cases: Sequence[str]) -> str | None:
    """Return what is wrong with "quantity" or "quantity:case", None if nothing is."""
    name, case = split_name(text)
    if name not in QUANTITIES:
        near = difflib.get_close_matches(name, QUANTITIES, n=1)
        hint = f"did you mean {near[0]}?" if near else f"there are {', '.join(QUANTITIES)}"
        return f"unknown quantity {name!r}; {hint}"

    # The cost needs a response, which sizes the anchors, but the user names no load case for it.
    if QUANTITIES[name].level == RESPONSE and name != "cost":
        if case not in cases:
            example = f"{name}:{cases[0] if cases else 'CASE'}"
            return (
                f"{name} needs a load case after a colon, as {example}; there are"
                f" {', '.join(cases)}"
            )
    elif case:
        return f"{name} takes no load case, found {text!r}"
    return None


def level_of(text: str) -> int:
    """Return the level of effort of a quantity."""
    return QUANTITIES[split_name(text)[0]].level


def quantity_value(design: AnalysedDesign, text: str) -> float:
    """Return "quantity" or "quantity:case" of a design in the unit of the reports."""
    name, case = split_name(text)
    return QUANTITIES[name].factor * float(QUANTITIES[name].value(design, case))


@dataclass(frozen=True, kw_only=True)
class Constraint:
    """A bound on a quantity.

    Attributes
    ----------
    relation : str
        "<=" or ">=".
    limit : float
        In the unit that reports use.
    """

    quantity: str
    relation: str
    limit: float

    def excess(self, value: np.ndarray | float) -> np.ndarray:
        """Return the violation (designs,) of the bound relative to its limit; 0 where it holds."""
        sign = 1.0 if self.relation == "<=" else -1.0
        over = sign * (np.asarray(value) - self.limit)
        return np.maximum(over, 0.0) / max(abs(self.limit), 1e-3)

    def slack(self, value: np.ndarray | float) -> np.ndarray:
        """Return the distance from the limit, negative beyond it, as a relative change of a load.

        A utilisation is nearly a power of each dimension, so its logarithm is nearly linear.
        """
        sign = 1.0 if self.relation == "<=" else -1.0
        name, _ = split_name(self.quantity)
        if name in CRITERIA and self.limit > 0:
            exponent = STEEL_EXPONENT if name in LIVES else 1.0
            return sign * np.log(self.limit / np.maximum(value, 1e-6)) / exponent
        return sign * (self.limit - np.asarray(value)) / (abs(self.limit) or 1.0)


@dataclass(frozen=True, eq=False, kw_only=True)
class Evaluation:
    """Quantities and feasibility of several designs.

    Attributes
    ----------
    names : tuple of str
        The quantities.
    values : (designs, quantities) array
        NaN where a design was found infeasible before.
    violation : (designs,) array
        0 for feasible designs; the larger the earlier and the further a design fails.
    reason : tuple of str
        Why designs are infeasible; empty for feasible ones.
    """

    names: tuple[str, ...]
    values: np.ndarray
    violation: np.ndarray
    reason: tuple[str, ...]
