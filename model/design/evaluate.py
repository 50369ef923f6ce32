"""Many designs on one design basis: mean positions, responses, cost and fatigue.

A batch keeps what it has computed, so that a second quantity of the same state costs little.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, fields, replace
from functools import cached_property
from typing import Any

import numpy as np

from model.conventions import PLATFORM_DOFS
from model.design.anchors import SAFETY, drag_anchor_mass, suction_pile_size
from model.design.cost import (
    CostItem,
    PlateLayout,
    Plating,
    Prices,
    cost_items,
    hull_plating,
    total_cost,
)
from model.design.energy import Finance, PowerCurve, levelised_cost, yearly_energy
from model.design.floating import TurbineMass
from model.design.hull import HullMember, Semisubmersible, drag_elements, hull_members
from model.design.moored import LineType, MooredHull, moor_hull
from model.design.population import mean_positions, platform_mass, population_matrices
from model.design.station_keeping import breaking_load
from model.drag.linearisation import elements_in_waves
from model.dynamics.excitation import Excitation
from model.hydro.database import HydroBatch, HydroDatabase, interpolate
from model.loads.channels import (
    ChannelResponse,
    LinearOutputs,
    channel_response,
    make_outputs,
    response_spectra,
    tower_base_loads,
)
from model.loads.fatigue import (
    SECONDS_PER_YEAR,
    damage_rate,
    equivalent_range,
    range_distribution,
    stress_moments,
    wohler_exponents,
)
from model.loads.sn_curves import EnduranceCurve
from model.mooring.coupling import PlatformLines, platform_lines
from model.mooring.system import MooringState, line_profiles, usual_dynamics
from model.structure.turbine import TurbineMatrices
from model.system.assemble import MeanPosition
from model.system.response import Response

HydroOnGrid = hydro_on_grid = respond = None  # removed; the optimiser moves to `analyse`


@dataclass(frozen=True, eq=False, kw_only=True)
class DesignState:
    """A sea and wind that designs are judged in.

    Attributes
    ----------
    turbine : TurbineMatrices
        At its operating point.
    spectra : Excitation
        Of waves at one heading and of the wind.
    share : float
        Share of the time in a life; 0 for a state that does not count for fatigue.
    """

    name: str
    turbine: TurbineMatrices
    spectra: Excitation
    share: float = 0.0

    @property
    def heading(self) -> float:
        """Direction of wave propagation [rad]."""
        return float(self.spectra.heading[0])


@dataclass(frozen=True, eq=False, kw_only=True)
class CostRules:
    """Rules of the cost of a design.

    Attributes
    ----------
    state : str
        State whose mean load the anchors hold.
    line, anchor : str
        "chain" or "wire"; "drag" or "pile".
    safety : float
        Factor on the load of the anchors.
    finance : Finance
        What energy costs beside this.
    power : PowerCurve, optional
        Of the turbine, for the energy.
    """

    state: str
    prices: Prices
    layout: PlateLayout
    line: str = "chain"
    anchor: str = "drag"
    soil: str = "mk5_very_soft_clay"
    safety: float = SAFETY
    finance: Finance = field(default_factory=Finance)
    power: PowerCurve | None = None


@dataclass(frozen=True, eq=False, kw_only=True)
class FatigueRules:
    """Rules of the fatigue of the tower base.

    Attributes
    ----------
    modulus : float
        Section modulus [m³].
    factor : float
        On the stress: concentration times thickness effect.
    years : float
        Length of the life.
    method : str
        See `range_distribution`.
    """

    curve: EnduranceCurve
    modulus: float
    factor: float
    years: float
    method: str = "dirlik"


@dataclass(frozen=True, eq=False, kw_only=True)
class DesignBasis:
    """What all designs of a study have in common.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    depth : float
        [m]
    tower_base : float
        Height of the tower base [m].
    nacelle_motion : (q,) array
        Acceleration of the nacelle per unit of acceleration of each degree of freedom.
    hull : dict
        Dimensions of the hull that are not varied [m].
    duration : float
        That expected extremes are given for [s].
    density, gravity : float
        [kg/m³], [m/s²]
    drag_model, drag_tolerance : str, float
        See `solve`.
    line_dynamics : bool
        Whether mooring lines move with inertia and drag.
    """

    omega: np.ndarray
    states: tuple[DesignState, ...]
    line: LineType
    depth: float
    turbine_mass: TurbineMass
    tower_base: float
    nacelle_motion: np.ndarray
    database: HydroDatabase
    hull: dict[str, Any]
    cost: CostRules | None = None
    fatigue: FatigueRules | None = None
    duration: float = 3600.0
    density: float = 1025.0
    gravity: float = 9.80665
    drag_model: str = "third_order"
    drag_tolerance: float = 1e-4
    line_dynamics: bool = False

    @property
    def breaking_load(self) -> float:
        """Of a line, by its mass and kind [N]."""
        return breaking_load(self.line, "chain" if self.cost is None else self.cost.line)

    def state(self, name: str) -> DesignState:
        """Return a state by its name; raise KeyError with those there are."""
        for state in self.states:
            if state.name == name:
                return state
        raise KeyError(f"no state {name!r}; there are {', '.join(s.name for s in self.states)}")

    def hulls(self, diameter, radius, draft) -> Semisubmersible:
        """Return hulls of these dimensions [m]."""
        return Semisubmersible(diameter=diameter, radius=radius, draft=draft, **self.hull)

    def moor(self, hull: Semisubmersible, anchor_radius, length) -> MooredHull:
        """Return hulls on lines of this basis, as `moor_hull`."""
        return moor_hull(
            hull,
            anchor_radius,
            length,
            line=self.line,
            turbine=self.turbine_mass,
            depth=self.depth,
            density=self.density,
            gravity=self.gravity,
        )


CHANNELS = {
    "surge": "m",
    "heave": "m",
    "pitch": "rad",
    "tower_moment": "N m",
    "nacelle_acceleration": "m/s^2",
    "tension": "N",
}
"""Channels of a design; the tension is that of the most loaded line at its fairlead."""


class Batch:
    """N designs on one design basis, with everything that has been computed for them."""

    def __init__(self, basis: DesignBasis, population: MooredHull, hydro: HydroBatch | None = None):
        self.basis, self.population, self.given_hydro = basis, population, hydro
        self._means: dict[str, MeanPosition] = {}
        self._responses: dict[str, Response] = {}
        self._channels: dict[tuple[str, str], ChannelResponse] = {}
        self._grids: dict[float, HydroOnGrid] = {}
        self._hydro: dict[float, HydroBatch] = {}

    def __len__(self) -> int:
        return len(self.population)

    @property
    def hull(self) -> Semisubmersible:
        """The hulls."""
        return self.population.hull

    def take(self, index: np.ndarray) -> Batch:
        """Return the batch of some of the designs, with the mean positions that are known."""
        p = self.population
        out = Batch(
            self.basis,
            self.basis.moor(self.hull[index], p.anchor_radius[index], p.length[index]),
            self.given_hydro,
        )
        out._means = {k: _taken(m, index) for k, m in self._means.items()}
        return out

    def mean(self, name: str) -> MeanPosition:
        """Return the mean positions in a state."""
        if name not in self._means:
            s = self.basis
            self._means[name] = mean_positions(
                self.population, s.state(name).turbine, density=s.density, gravity=s.gravity
            )
        return self._means[name]

    def hydro(self, heading: float) -> HydroBatch:
        """Return the coefficients at the frequencies of the basis for one heading [rad]."""
        if self.given_hydro is not None:
            return self.given_hydro
        if heading not in self._hydro:
            h = self.hull
            designs = np.stack(np.broadcast_arrays(h.diameter, h.radius, h.draft), axis=-1)
            self._hydro[heading] = interpolate(
                self.basis.database, designs, self.basis.omega, (heading,), depth=self.basis.depth
            )
        return self._hydro[heading]

    def response(self, name: str) -> Response:
        """Return the responses to a state."""
        if name not in self._responses:
            s, state = self.basis, self.basis.state(name)
            matrices = population_matrices(self.population, state.turbine, self.mean(name))
            if s.line_dynamics:
                matrices = replace(matrices, lines=self._moving_lines(state))
            found = respond(
                matrices,
                self._grid(state.heading),
                state.spectra,
                drag=s.drag_model,
                tolerance=s.drag_tolerance,
            )
            line = self.loaded_line(name)
            found = replace(
                found,
                restoring=found.restoring and found.restoring.at(line),
                lines=found.lines and found.lines.at(line),
            )
            self._responses[name] = found
        return self._responses[name]

    def _moving_lines(self, state: DesignState) -> PlatformLines:
        """Return the lines about their mean shapes in a state."""
        mooring, mean = self.population.mooring, self.mean(state.name).mooring
        assert mean is not None
        dynamics = usual_dynamics(mooring.mass_per_length, mooring.diameter)
        return platform_lines(replace(mooring, dynamics=dynamics), mean, [state.heading])

    def channel(self, name: str, channel: str) -> ChannelResponse:
        """Return the response of one of CHANNELS to a state."""
        if (name, channel) not in self._channels:
            outputs = _outputs(self, self.basis.state(name)).select([channel])
            self._channels[name, channel] = channel_response(outputs, self.response(name))
        return self._channels[name, channel]

    def spectra(self, name: str, channel: str) -> np.ndarray:
        """Return the response spectra (N, n) of one of CHANNELS in a state [unit²/(rad/s)]."""
        return response_spectra(self.channel(name, channel), self.response(name))[..., 0]

    def _grid(self, heading: float) -> HydroOnGrid:
        """Return hydrodynamics and drag elements for one heading [rad]."""
        if heading not in self._grids:
            s, hydro = self.basis, self.hydro(heading)
            drag = elements_in_waves(
                drag_elements(self.hull, density=s.density),
                s.omega,
                np.array([heading]),
                depth=s.depth,
                gravity=s.gravity,
                designs=len(self),
            )
            self._grids[heading] = hydro_on_grid(
                s.omega,
                np.array([heading]),
                hydro.added_mass,
                hydro.radiation_damping,
                hydro.excitation,
                drag,
            )
        return self._grids[heading]

    @property
    def members(self) -> tuple[HullMember, ...]:
        """Members of the first hull."""
        return hull_members(self.hull[0])

    def line_shapes(self, name: str | None = None) -> np.ndarray:
        """Return points (l, n, 3) along the lines of the first design at rest, or at the mean
        offset of a state [m].
        """
        found = self.population.at_rest if name is None else self.mean(name).mooring
        assert found is not None
        return line_profiles(self.population.mooring, found, 301)[0][0]

    def loaded_line(self, name: str) -> np.ndarray:
        """Return the line (N) with the largest mean tension in a state."""
        mooring = self.mean(name).mooring
        assert mooring is not None
        return np.argmax(mooring.fairlead_tension, axis=1)

    @cached_property
    def platform_mass(self) -> np.ndarray:
        """Mass of platform and lines (N) [kg]."""
        s = self.basis
        return self.population.floating.mass + 3 * s.line.mass_per_length * self.population.length

    def periods(self, name: str) -> np.ndarray:
        """Return the natural periods (N, 3) [s] of surge, heave and pitch about the mean position.

        Undamped, with the added mass at the frequency of each mode.
        """
        return 2 * np.pi / natural_frequencies(self, self.basis.state(name))


def make_batch(basis: DesignBasis, designs: np.ndarray, hydro: HydroBatch | None = None) -> Batch:
    """Return designs as a batch.

    Parameters
    ----------
    designs : (N, 5) array
        Dimensions in the order of DIMENSIONS [m].
    hydro : HydroBatch, optional
        Coefficients to use in place of the database.

    Raises
    ------
    ValueError
        When a line does not reach its anchor.
    """
    diameter, radius, draft, anchor_radius, length = np.asarray(designs, dtype=float).T
    moored = basis.moor(basis.hulls(diameter, radius, draft), anchor_radius, length)
    return Batch(basis, moored, hydro)


def _taken(means: MeanPosition, index) -> MeanPosition:
    mooring = MooringState(
        **{f.name: getattr(means.mooring, f.name)[index] for f in fields(MooringState)}
    )
    return replace(
        means,
        offset=means.offset[index],
        stiffness=means.stiffness[index],
        converged=means.converged[index],
        mooring=mooring,
    )


def _outputs(batch: Batch, state: DesignState) -> LinearOutputs:
    """Return CHANNELS as linear outputs."""
    mean, turbine = batch.mean(state.name), state.turbine
    mooring, dofs, every = mean.mooring, turbine.dofs, np.arange(len(batch))
    assert mooring is not None
    base = tower_base_loads(turbine, dofs, mean.offset, batch.basis.tower_base)
    base = base.select(["TwrBsMyt"])
    names, motions = list(CHANNELS), [dofs.index(dof) for dof in ("surge", "heave", "pitch")]
    moment, nacelle, tension = (names.index(n) for n in names[3:])
    position = np.zeros((len(batch), len(names), len(dofs)))
    velocity, acceleration = np.zeros((2, *position.shape[1:]))
    level, wind = np.zeros((len(batch), len(names))), np.zeros((len(names), 4))
    position[:, np.arange(3), motions], level[:, :3] = 1.0, mean.offset[:, motions]
    position[:, moment], level[:, moment] = base.position[:, 0], base.mean[:, 0]
    velocity[moment], acceleration[moment], wind[moment] = (
        rows[0] for rows in (base.velocity, base.acceleration, base.wind)
    )
    acceleration[nacelle] = batch.basis.nacelle_motion[: len(dofs)]
    line, ends = batch.loaded_line(state.name), np.full(len(names), -1)
    ends[tension] = 0  # the lines of the response are the loaded ones
    position[:, tension, :6] = mooring.tension_gradient[every, line]
    level[:, tension] = mooring.fairlead_tension[every, line]
    return make_outputs(
        names,
        list(CHANNELS.values()),
        dofs,
        position=position,
        velocity=velocity,
        acceleration=acceleration,
        wind=wind,
        mean=level,
        line_end=ends,
    )


def natural_frequencies(batch: Batch, state: DesignState) -> np.ndarray:
    """Return the undamped natural frequencies (N, 3) [rad/s] of surge, heave and pitch.

    About the mean position in a state, with the added mass at the frequency of each mode. The mode
    of a motion is the one in which the motion has the largest share of the kinetic energy.
    """
    basis, mean, hydro = batch.basis, batch.mean(state.name), batch.hydro(state.heading)
    q = len(state.turbine.dofs)
    mass = np.repeat(state.turbine.mass[None], len(batch), axis=0)
    mass[:, :6, :6] += platform_mass(batch.population)
    stiffness = (mean.stiffness + mean.stiffness.swapaxes(1, 2)) / 2
    out = np.zeros((len(batch), 3))
    for c, dof in enumerate(("surge", "heave", "pitch")):
        k = PLATFORM_DOFS.index(dof)
        added = hydro.added_mass_infinite
        for _ in range(4):
            total = mass.copy()
            total[:, :6, :6] += added
            root = np.linalg.cholesky((total + total.swapaxes(1, 2)) / 2)
            inverse = np.linalg.inv(root)
            values, vectors = np.linalg.eigh(inverse @ stiffness @ inverse.swapaxes(1, 2))
            shapes = inverse.swapaxes(1, 2) @ vectors
            energy = total[:, k, k, None] * shapes[:, k] ** 2
            if q > 6:
                energy = np.where(
                    values > (2 * np.pi) ** 2 * 0.04, 0.0, energy
                )  # the tower's mode is not one of the platform's
            mode = np.argmax(energy, axis=1)
            out[:, c] = np.sqrt(np.maximum(values[np.arange(len(batch)), mode], 1e-12))
            added = _added_mass_at(hydro, basis.omega, out[:, c])
    return out


def _added_mass_at(hydro: HydroBatch, omega, at) -> np.ndarray:
    """Return the added mass (N, 6, 6) at a frequency (N,) [rad/s] of each design."""
    high = np.clip(np.searchsorted(omega, at), 1, len(omega) - 1)
    share = np.clip((at - omega[high - 1]) / (omega[high] - omega[high - 1]), 0.0, 1.0)[
        :, None, None
    ]
    every = np.arange(len(at)) if len(hydro.added_mass) > 1 else np.zeros(len(at), dtype=int)
    return (1 - share) * hydro.added_mass[every, high - 1] + share * hydro.added_mass[every, high]


def cost_account(batch: Batch) -> tuple[CostItem, ...]:
    """Return the cost items of designs, with quantities (N,)."""
    rules = batch.basis.cost
    assert rules is not None
    mooring = batch.mean(rules.state).mooring
    assert mooring is not None
    return foundation_account(
        rules,
        hull_plating(batch.hull),
        batch.population.floating.ballast_mass,
        3 * batch.population.length * batch.basis.line.mass_per_length,
        mooring.anchor_tension.max(axis=1),
        anchors=3,
    )


def foundation_account(
    rules: CostRules, plating: Sequence[Plating], ballast, mooring_mass, tension, *, anchors: int
) -> tuple[CostItem, ...]:
    """Return the cost items of foundations.

    Parameters
    ----------
    plating : sequence of Plating
        Steel of the hull.
    ballast, mooring_mass : (...) array
        [kg]
    tension : (...) array
        Largest steady tension at an anchor [N].
    anchors : int
        Their number.
    """
    load, drag = rules.safety * tension, rules.anchor == "drag"
    mass = drag_anchor_mass(load, rules.soil) if drag else suction_pile_size(load, rules.soil)[3]
    return cost_items(
        plating,
        ballast,
        mooring_mass,
        anchors * mass,
        line=rules.line,
        anchor="drag" if drag else "suction pile",
        prices=rules.prices,
        layout=rules.layout,
    )


def total_costs(batch: Batch) -> np.ndarray:
    """Return the cost (N,) of designs [EUR]."""
    return np.asarray(total_cost(cost_account(batch)), dtype=float)


def lifetime_damages(batch: Batch, names: Sequence[str]) -> np.ndarray:
    """Return the fatigue damage (N,) of the tower base fore-aft over the life.

    States count with their share of the time.
    """
    rules, total = batch.basis.fatigue, np.zeros(len(batch))
    assert rules is not None
    for name in names:
        state = batch.basis.state(name)
        spectrum = batch.spectra(name, "tower_moment") / rules.modulus**2
        ranges = range_distribution(stress_moments(spectrum, batch.basis.omega), rules.method)
        total = total + state.share * rules.years * SECONDS_PER_YEAR * damage_rate(
            ranges, rules.curve, rules.factor
        )
    return total


def lifetime_equivalent(batch: Batch, names: Sequence[str], channel: str) -> np.ndarray:
    """Return the damage-equivalent range (N,) of a channel over the life, at one cycle per second.

    States count with their share of the time; the rest of the time does no damage.
    """
    power = float(wohler_exponents([channel])[0])
    total = np.zeros(len(batch))
    for name in names:
        moments = stress_moments(batch.spectra(name, channel), batch.basis.omega)
        ranges = range_distribution(moments, growth=batch.channel(name, channel).growth[:, 0])
        total += batch.basis.state(name).share * equivalent_range(ranges, power) ** power
    return total ** (1 / power)


def energy_costs(batch: Batch, names: Sequence[str]) -> np.ndarray:
    """Return the levelised cost of energy (N,) [EUR/MWh] from states with a share of the time."""
    basis, rules = batch.basis, batch.basis.cost
    assert rules is not None
    assert rules.power is not None
    assert basis.fatigue is not None
    states = [basis.state(name) for name in names]
    pitch = [batch.mean(name).offset[:, PLATFORM_DOFS.index("pitch")] for name in names]
    energy = yearly_energy(
        rules.power,
        [s.turbine.wind_speed for s in states],
        [s.share for s in states],
        np.stack(pitch, axis=-1),
    )
    return levelised_cost(total_costs(batch), energy, rules.finance, basis.fatigue.years)


def relative_elevation(batch: Batch, name: str) -> tuple[np.ndarray, np.ndarray]:
    """Return the wave elevation over the hull at its three columns, for undisturbed waves.

    Returns
    -------
    mean : (N, 3) array
        [m]
    spectra : (N, n, 3) array
        [m²/(rad/s)]
    """
    state, mean, response = batch.basis.state(name), batch.mean(name), batch.response(name)
    dofs = state.turbine.dofs
    azimuth = np.pi + np.array([0.0, 2.0, 4.0]) * np.pi / 3
    radius = np.broadcast_to(batch.hull.radius, (len(batch),))[:, None]
    x, y = radius * np.cos(azimuth), radius * np.sin(azimuth)
    rise = np.zeros((len(batch), 3, len(dofs)))
    for dof, value in (("heave", 1.0), ("roll", y), ("pitch", -x)):
        rise[..., dofs.index(dof)] = value
    outputs = make_outputs(
        ["column 1", "column 2", "column 3"],
        ["m"] * 3,
        dofs,
        position=-rise,
        mean=-(rise @ mean.offset[..., None])[..., 0],
        wave_point=np.stack([x, y], axis=-1),
        depth=batch.basis.depth,
        gravity=batch.basis.gravity,
    )
    return outputs.mean, response_spectra(channel_response(outputs, response), response)
