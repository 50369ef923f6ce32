"""Quantities of designs by name, for objectives, constraints and tables.

They come at four levels of effort: at rest, at the mean position in a state, in the response to a
state, and over a life of states.
"""

from __future__ import annotations

import difflib
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial

import numpy as np

from model.design.evaluate import (
    Batch,
    energy_costs,
    lifetime_damages,
    lifetime_equivalent,
    relative_elevation,
    total_costs,
)
from model.design.moored import straight_distance
from model.loads.extremes import (
    expected_deviations,
    expected_largest,
    mean_plus_deviation,
    upcrossing_rate,
)
from model.loads.fatigue import stress_moments
from model.loads.peaks import resonance_peak

REST, MEAN, RESPONSE, LIFE = range(4)
_DEGREE = np.pi / 180


@dataclass(frozen=True, kw_only=True)
class Quantity:
    """A quantity of designs.

    Attributes
    ----------
    text : str
        Description.
    unit, factor : str, float
        Unit that reports use, and the factor from SI to it.
    level : int
        Level of effort.
    value : callable
        Returns the quantity (N,) of a batch in a state, in SI.
    """

    text: str
    unit: str
    factor: float
    level: int
    value: Callable[[Batch, str], np.ndarray]

    @property
    def of_state(self) -> bool:
        """Whether the name needs a state behind a colon."""
        return self.level in (MEAN, RESPONSE)


def _rest(text, unit, value, factor=1.0):
    return Quantity(
        text=text, unit=unit, factor=factor, level=REST, value=lambda batch, _: value(batch)
    )


def _mean(text, unit, value, factor=1.0):
    return Quantity(text=text, unit=unit, factor=factor, level=MEAN, value=value)


def _response(text, unit, value, factor=1.0):
    return Quantity(text=text, unit=unit, factor=factor, level=RESPONSE, value=value)


def _life(text, unit, value, factor=1.0):
    """A quantity of all states that have a share of the time."""

    def of_batch(batch, _):
        return value(batch, [s.name for s in batch.basis.states if s.share > 0])

    return Quantity(text=text, unit=unit, factor=factor, level=LIFE, value=of_batch)


def _offset(dof: str):
    return lambda batch, state: batch.mean(state).offset[
        :, ("surge", "sway", "heave", "roll", "pitch", "yaw").index(dof)
    ]


def _std(channel: str):
    return lambda batch, state: np.sqrt(_moments(batch, state, channel)[:, 0])


def _moments(batch: Batch, state: str, channel: str) -> np.ndarray:
    return stress_moments(batch.spectra(state, channel), batch.basis.omega)


def _channel_mean(channel: str):
    def value(batch, state):
        return batch.channel(state, channel).mean[:, 0]

    return value


def _deviation(channel: str):
    return lambda batch, state: mean_plus_deviation(
        _channel_mean(channel)(batch, state), _std(channel)(batch, state)
    )


def _largest(channel: str):
    def value(batch, state):
        m = _moments(batch, state, channel)
        std, rate = np.sqrt(m[:, 0]), upcrossing_rate(m[:, 0], m[:, 2])
        growth = batch.channel(state, channel).growth[:, 0]
        above, _ = expected_deviations(std, rate, batch.basis.duration, growth)
        return np.abs(_channel_mean(channel)(batch, state)) + above

    return value


def _peak(channel: str, place: int):
    def value(batch, state):
        magnitude = np.abs(batch.channel(state, channel).transfer[:, 0, 0])
        return resonance_peak(
            batch.basis.omega, magnitude, 2 * np.pi / batch.periods(state)[:, place]
        )[0]

    return value


def _air_gap(batch: Batch, state: str) -> np.ndarray:
    mean, spectra = relative_elevation(batch, state)
    m = stress_moments(spectra.swapaxes(1, 2), batch.basis.omega)
    largest = expected_largest(
        mean, np.sqrt(m[..., 0]), upcrossing_rate(m[..., 0], m[..., 2]), batch.basis.duration
    )
    return batch.hull.column_freeboard - largest.max(axis=1)


def _uplift(state) -> np.ndarray:
    return (state.anchor_vertical / np.maximum(state.anchor_horizontal, 1.0)).max(axis=1)


def _lying(state) -> np.ndarray:
    return state.grounded_length.min(axis=1)


QUANTITIES = {
    "platform_mass": _rest(
        "mass of the platform with ballast", "t", lambda b: b.population.floating.mass, 1e-3
    ),
    "total_mass": _rest("mass of platform and lines", "t", lambda b: b.platform_mass, 1e-3),
    "steel_mass": _rest(
        "mass of the platform's steel", "t", lambda b: b.population.floating.steel_mass, 1e-3
    ),
    "ballast_mass": _rest(
        "mass of the ballast", "t", lambda b: b.population.floating.ballast_mass, 1e-3
    ),
    "metacentric_height": _rest(
        "metacentric height of platform and turbine",
        "m",
        lambda b: b.population.floating.metacentric_height,
    ),
    "centre_of_mass": _rest(
        "height of the platform's centre of mass",
        "m",
        lambda b: b.population.floating.centre_of_mass,
    ),
    "line_slack": _rest(
        "line length over the straight distance from fairlead to anchor",
        "-",
        lambda b: (
            b.population.length
            / straight_distance(b.hull, b.population.anchor_radius, b.population.depth)
        ),
    ),
    "rest_grounded_share": _rest(
        "part of a line that lies on the seabed at rest",
        "-",
        lambda b: _lying(b.population.at_rest) / b.population.length,
    ),
    "mooring_stiffness": _rest(
        "surge stiffness of the moorings at rest",
        "kN/m",
        lambda b: b.population.at_rest.stiffness[:, 0, 0],
        1e-3,
    ),
    "mean_surge": _mean("mean surge", "m", _offset("surge")),
    "mean_heave": _mean("mean heave", "m", _offset("heave")),
    "mean_pitch": _mean(
        "mean pitch", "deg", lambda b, s: np.abs(_offset("pitch")(b, s)), 1 / _DEGREE
    ),
    "offset_ratio": _mean(
        "mean surge over water depth",
        "-",
        lambda b, s: np.abs(_offset("surge")(b, s)) / b.population.depth,
    ),
    "grounded_share": _mean(
        "part of the tightest line that lies on the seabed",
        "-",
        lambda b, s: _lying(b.mean(s).mooring) / b.population.length,
    ),
    "anchor_uplift": _mean(
        "vertical over horizontal load of the worst anchor",
        "-",
        lambda b, s: _uplift(b.mean(s).mooring),
    ),
    "mean_tension": _mean(
        "mean tension of the most loaded fairlead",
        "kN",
        lambda b, s: b.mean(s).mooring.fairlead_tension.max(axis=1),
        1e-3,
    ),
    "anchor_tension": _mean(
        "mean tension of the most loaded anchor",
        "kN",
        lambda b, s: b.mean(s).mooring.anchor_tension.max(axis=1),
        1e-3,
    ),
    "surge_period": _mean("natural period of surge", "s", lambda b, s: b.periods(s)[:, 0]),
    "heave_period": _mean("natural period of heave", "s", lambda b, s: b.periods(s)[:, 1]),
    "pitch_period": _mean("natural period of pitch", "s", lambda b, s: b.periods(s)[:, 2]),
    "cost": Quantity(
        text="cost of hull, ballast, lines and anchors",
        unit="MEUR",
        factor=1e-6,
        level=MEAN,
        value=lambda b, _: total_costs(b),
    ),
    "surge_peak": _response("surge RAO at its eigenfrequency", "m/m", _peak("surge", 0)),
    "heave_peak": _response("heave RAO at its eigenfrequency", "m/m", _peak("heave", 1)),
    "pitch_peak": _response(
        "pitch RAO at its eigenfrequency", "deg/m", _peak("pitch", 2), 1 / _DEGREE
    ),
    "surge_std": _response("standard deviation of surge", "m", _std("surge")),
    "heave_std": _response("standard deviation of heave", "m", _std("heave")),
    "pitch_std": _response("standard deviation of pitch", "deg", _std("pitch"), 1 / _DEGREE),
    "tower_moment": _response(
        "mean plus standard deviation of the fore-aft tower-base moment",
        "MN m",
        _deviation("tower_moment"),
        1e-6,
    ),
    "tower_moment_mean": _response(
        "mean fore-aft tower-base moment", "MN m", _channel_mean("tower_moment"), 1e-6
    ),
    "tower_moment_std": _response(
        "standard deviation of the fore-aft tower-base moment", "MN m", _std("tower_moment"), 1e-6
    ),
    "extreme_tower_moment": _response(
        "expected largest fore-aft tower-base moment", "MN m", _largest("tower_moment"), 1e-6
    ),
    "nacelle_acceleration_std": _response(
        "standard deviation of the nacelle's acceleration", "m/s2", _std("nacelle_acceleration")
    ),
    "tension_std": _response(
        "standard deviation of the most loaded fairlead's tension", "kN", _std("tension"), 1e-3
    ),
    "extreme_tension": _response(
        "expected largest tension of the most loaded fairlead", "kN", _largest("tension"), 1e-3
    ),
    "extreme_surge": _response("expected largest surge", "m", _largest("surge")),
    "extreme_pitch": _response("expected largest pitch", "deg", _largest("pitch"), 1 / _DEGREE),
    "tension_use": _response(
        "expected largest tension of the most loaded fairlead over the line's breaking load",
        "-",
        lambda b, s: _largest("tension")(b, s) / b.basis.breaking_load,
    ),
    "air_gap": _response(
        "column freeboard less the expected largest relative wave elevation", "m", _air_gap
    ),
    "damage": _life("fatigue damage of the tower base over the life", "-", lifetime_damages),
    "equivalent_moment": _life(
        "damage-equivalent range of the fore-aft tower-base moment over the life, at 1 Hz",
        "MN m",
        partial(lifetime_equivalent, channel="tower_moment"),
        1e-6,
    ),
    "equivalent_tension": _life(
        "damage-equivalent range of the most loaded fairlead's tension over the life, at 1 Hz",
        "kN",
        partial(lifetime_equivalent, channel="tension"),
        1e-3,
    ),
    "energy_cost": _life("levelised cost of energy", "EUR/MWh", energy_costs),
}
"""Quantities that a study may name, `name:state` for those of a state."""


def split_name(text: str) -> tuple[str, str]:
    """Return the quantity and state of "quantity:state", the state "" without one."""
    name, _, state = text.partition(":")
    return name.strip(), state.strip()


def check_name(text: str, states: Sequence[str]) -> str | None:
    """Return what is wrong with the name of a quantity, None when nothing is.

    Parameters
    ----------
    text : str
        "quantity" or "quantity:state".
    states : sequence of str
        Names of the states of the study.
    """
    name, state = split_name(text)
    if name not in QUANTITIES:
        near = difflib.get_close_matches(name, QUANTITIES, n=1)
        hint = f"did you mean {near[0]}?" if near else f"there are {', '.join(QUANTITIES)}"
        return f"unknown quantity {name!r}; {hint}"
    if QUANTITIES[name].of_state and name != "cost":
        if state not in states:
            example = f"{name}:{states[0] if states else 'STATE'}"
            return (
                f"{name} needs a state behind a colon, as {example}; there are {', '.join(states)}"
            )
    elif state:
        return f"{name} takes no state, found {text!r}"
    return None


def level_of(text: str) -> int:
    """Return the level of effort of a quantity."""
    return QUANTITIES[split_name(text)[0]].level


def quantity_value(designs, text: str) -> np.ndarray:
    """Return a quantity of designs in the unit that reports use.

    Parameters
    ----------
    designs : Batch
        Or designs of another model, whose `quantity(name, state)` is the quantity in SI.
    text : str
        "quantity" or "quantity:state".

    Returns
    -------
    (N,) array
    """
    name, state = split_name(text)
    quantity = QUANTITIES[name]
    if isinstance(designs, Batch):
        value = quantity.value(designs, state)
    else:
        value = designs.quantity(name, state)
    value = quantity.factor * np.asarray(value, dtype=float)
    return np.broadcast_to(value, (len(designs),))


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

    def excess(self, value: np.ndarray) -> np.ndarray:
        """Return by how much values (N,) break the bound over its size, 0 where they keep it."""
        sign = 1.0 if self.relation == "<=" else -1.0
        over = sign * (np.asarray(value) - self.limit)
        return np.maximum(over, 0.0) / max(abs(self.limit), 1e-3)

    def reason(self, value: float) -> str:
        """Return why a value breaks the bound."""
        unit = QUANTITIES[split_name(self.quantity)[0]].unit
        return f"{self.quantity} {value:.4g} is not {self.relation} {self.limit:.4g} {unit}"


@dataclass(frozen=True, eq=False, kw_only=True)
class Evaluation:
    """Quantities and feasibility of N designs.

    Attributes
    ----------
    names : tuple of str
        The k quantities.
    values : (N, k) array
        NaN where a design was found infeasible before.
    violation : (N,) array
        0 for feasible designs; the larger the earlier and the further a design fails.
    reason : tuple of str
        Why designs are infeasible; empty for feasible ones.
    """

    names: tuple[str, ...]
    values: np.ndarray
    violation: np.ndarray
    reason: tuple[str, ...]


def evaluate(
    make: Callable[[np.ndarray], Batch],
    designs: np.ndarray,
    reach: np.ndarray,
    wanted: Sequence[str],
    constraints: Sequence[Constraint],
) -> Evaluation:
    """Return quantities and feasibility of designs.

    Quantities are computed level by level of effort; infeasible designs do not reach the next.

    Parameters
    ----------
    make : callable
        Returns the batch of some designs.
    designs : (N, v) array
    reach : (N,) array
        How much too short the lines are, over the straight distance; 0 where they reach.
    wanted : sequence of str
        Quantities beside those of the constraints.
    """
    names = tuple(dict.fromkeys([*(c.quantity for c in constraints), *wanted]))
    values = np.full((len(designs), len(names)), np.nan)
    screening = _Screening(make, designs, reach)
    for level in range(LIFE + 1):
        columns = [k for k, name in enumerate(names) if level_of(name) == level]
        if level == MEAN and columns:
            screening.need_moorings([split_name(names[k])[1] for k in columns])
        if screening.batch is None:
            break
        for k in columns:
            values[screening.index, k] = quantity_value(screening.batch, names[k])
        of_level = [c for c in constraints if level_of(c.quantity) == level]
        columns = [names.index(c.quantity) for c in of_level]
        screening.apply(of_level, values[screening.index][:, columns], 10.0 ** (LIFE - level))
    reasons = tuple(str(text) for text in screening.reason)
    return Evaluation(names=names, values=values, violation=screening.violation, reason=reasons)


class _Screening:
    """Designs that are still feasible: their places `index` and their batch, None without any."""

    def __init__(self, make: Callable[[np.ndarray], Batch], designs, reach):
        self.violation = 1e5 * (reach > 0) * (1 + reach)
        self.reason = np.array([""] * len(designs), dtype=object)
        text = "the line is shorter than the straight distance from fairlead to anchor"
        self.reason[reach > 0] = text
        self.index = np.flatnonzero(reach <= 0)
        self.batch = make(designs[self.index]) if len(self.index) else None
        if self.batch is not None:
            self._need_buoyancy(self.batch)

    def _need_buoyancy(self, batch: Batch) -> None:
        floating, reasons = batch.population.floating, np.full(len(batch), "", dtype=object)
        for mask, text in floating.problems:
            places = np.broadcast_to(mask, reasons.shape) & (reasons == "")
            reasons[places] = [str(text[j]).split(";")[0] for j in np.flatnonzero(places)]
        self._remove(~np.broadcast_to(floating.possible, reasons.shape), reasons, 5e4)

    def need_moorings(self, states: Sequence[str]) -> None:
        """Remove designs whose moorings cannot hold the mean force of a state."""
        if self.batch is None:
            return
        means = [self.batch.mean(state) for state in sorted(set(states) - {""})]
        bad = ~np.all([mean.converged for mean in means], axis=0) if means else np.False_
        reasons = np.full(len(self.batch), "the moorings cannot hold the mean force of a state")
        self._remove(np.broadcast_to(bad, reasons.shape), reasons, 500.0)

    def apply(self, constraints: Sequence[Constraint], values: np.ndarray, weight: float) -> None:
        """Remove designs whose values (N, c) break one of c constraints."""
        total, reasons = np.zeros(len(values)), np.full(len(values), "", dtype=object)
        for constraint, value in zip(constraints, values.T, strict=True):
            excess = np.where(np.isfinite(value), constraint.excess(value), 1.0)
            for j in np.flatnonzero((excess > 0) & (total == 0)):
                reasons[j] = constraint.reason(value[j])
            total += excess
        self._remove(total > 0, reasons, weight * (1 + total))

    def _remove(self, bad: np.ndarray, reasons: np.ndarray, violation) -> None:
        """Remove designs with a reason each and their violation."""
        if self.batch is None or not bad.any():
            return
        removed = self.index[bad]
        self.reason[removed] = reasons[bad]
        self.violation[removed] += np.broadcast_to(violation, bad.shape)[bad]
        self.index = self.index[~bad]
        self.batch = self.batch.take(~bad) if len(self.index) else None
