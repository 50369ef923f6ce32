"""Designs of a hull file: each is written as a study with its deck and solved as `fowtio run` does,
with the controller of its turbine.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import numpy as np

from fowtio import __version__
from fowtio.analysis.build import build as build_model
from fowtio.atomic import copy_path, write_file
from fowtio.errors import FowtioError, ModelError
from fowtio.floater.from_hull import NewStudy, in_depth, write_study
from fowtio.floater.site_states import start_states
from fowtio.floater.turbine import read_turbine
from fowtio.lifetime.fatigue.study import FatigueStudy, fatigue_study
from fowtio.lifetime.load_table import LoadTable, load_table
from fowtio.optimisation.design_basis import Reference, cost_rules
from fowtio.study.case import Study, load
from fowtio.study.hull import changed_hull, read_hull
from fowtio.study.load_cases import LoadCase, load_case_row
from fowtio.study.optimisation import OptimisationStudy, site_states
from fowtio.study.site import Site, site_text
from model.conventions import HOURS_PER_YEAR, PLATFORM_DOFS
from model.design.cost import CostItem, total_cost
from model.design.energy import levelised_cost, yearly_energy
from model.design.evaluate import CostRules, foundation_account
from model.design.members import ClosedMember, member_plating
from model.design.quantities import (
    REST,
    Constraint,
    Evaluation,
    level_of,
    quantity_value,
    split_name,
)
from model.design.space import DesignSpace
from model.loads.fatigue import wohler_exponents
from model.loads.resultants import BASE_MOMENT, HEEL, NACELLE_ACCELERATION, OFFSET
from model.loads.sections import ExtraOutputs
from model.mooring.system import MooringState, line_profiles, mooring_state

_UNSOUND = 1e5  # violation of a design that cannot be built or solved


@dataclass(frozen=True, eq=False, kw_only=True)
class HullBasis:
    """What all designs of a hull file have in common.

    Attributes
    ----------
    names : tuple of str
        Dimensions (d) of a design, numbers of the hull file.
    states : tuple of LoadCase
        With their hours in a year.
    depth, years : float
        [m], and the length of the life.
    options : dict
        Values of the study file by key.
    """

    hull: Path
    names: tuple[str, ...]
    turbine: str
    site: Site | None
    states: tuple[LoadCase, ...]
    cost: CostRules
    depth: float
    years: float
    options: dict[str, Any]

    def write(
        self, design: Sequence[float], hull_file: Path, folder: Path, states: Sequence[dict] = ()
    ) -> NewStudy:
        """Write a design (d) as a hull file and a study, with further states."""
        values = dict(zip(self.names, map(float, design), strict=True))
        write_file(hull_file, changed_hull(self.hull, values))
        turbine = read_turbine(self.turbine)
        start = start_states(turbine.rated_wind, turbine.structure.hub_height, self.site)
        hull = in_depth(read_hull(hull_file), self.depth)
        rows = {row["name"]: row for row in (*start, *states)}
        height = start[1]["significant_height"]
        return write_study(hull, turbine, list(rows.values()), height, folder, options=self.options)


class HullDesign:
    """One design as a study; its load cases are solved when they are first needed."""

    def __init__(self, basis: HullBasis, design: Sequence[float]):
        self.basis = basis
        self._folder = TemporaryDirectory(prefix="fowtio_")
        folder = Path(self._folder.name)
        self.new = basis.write(design, folder / "design.toml", folder / "design")

    def __len__(self) -> int:
        return 1

    @cached_property
    def loads(self) -> LoadTable:
        """Loads in all states."""
        case = self._case
        extras = ExtraOutputs(air_gap_points=tuple(map(tuple, self._edges)))
        case = replace(case, options=replace(case.options, extras=extras))
        return load_table(build_model(case), self.basis.states, case.settings)

    @cached_property
    def lifetime(self) -> FatigueStudy | None:
        """Loads in all design load cases of the site, None without one."""
        return None if self.basis.site is None else fatigue_study(self._case, self.basis.site)

    @cached_property
    def _case(self) -> Study:
        return load(self.new.study)

    @property
    def members(self) -> tuple[ClosedMember, ...]:
        """Members of the hull."""
        return self.new.platform.members

    @property
    def _edges(self) -> np.ndarray:
        """Points (k, 3) on the top of the hull that waves must not reach [m]."""
        out = []
        for member in self.members:
            if member.hole or not member.upright or not member.start[2] < 0 < member.end[2]:
                continue
            corners = [(0.0, 0.0)]
            if member.sides is not None:
                x, y = np.array(member.sides) / 2
                corners = [(x, y), (-x, y), (-x, -y), (x, -y)]
            out += [member.end + [*corner, 0.0] for corner in corners]
        return np.array(out)

    def row(self, state: str) -> int:
        """Return the place of a state."""
        return [s.name for s in self.basis.states].index(state)

    def mooring_at(self, state: str | None) -> MooringState:
        """Return the lines at rest, or at the mean offset of a state."""
        offset = np.zeros(6)
        if state is not None:
            channels = [f"Ptfm{dof.capitalize()}" for dof in PLATFORM_DOFS]
            offset = self.loads.statistics.mean[
                self.row(state), [self.loads.statistics.index(c) for c in channels]
            ]
        return mooring_state(self.new.moorings.mooring, offset)

    def line_shapes(self, state: str | None = None) -> np.ndarray:
        """Return points (l, n, 3) along the lines at rest, or at the mean offset of a state [m]."""
        return line_profiles(self.new.moorings.mooring, self.mooring_at(state), 301)[0]

    def loaded_line(self, state: str) -> np.ndarray:
        """Return the line (1) with the largest mean tension in a state."""
        return np.array([np.argmax(self.mooring_at(state).fairlead_tension)])

    def account(self) -> tuple[CostItem, ...]:
        """Return the cost items of hull, lines and anchors; tendons are held by piles."""
        rules, new = self.basis.cost, self.new
        mooring, kind = new.moorings.mooring, new.moorings.kind
        rules = replace(rules, line="chain" if kind == "chain" else "wire")
        if kind == "tendon" and rules.anchor == "drag":
            rules = replace(rules, anchor="pile", soil="soft_clay")
        return foundation_account(
            rules,
            member_plating(self.members),
            new.platform.ballast_mass,
            float(np.sum(mooring.length * mooring.mass_per_length)),
            self.mooring_at(rules.state).anchor_tension.max(),
            anchors=len(mooring.length),
        )

    def quantity(self, name: str, state: str) -> float:
        """Return one of `HULL_QUANTITIES` in SI, of a state or without one."""
        return HULL_QUANTITIES[name](self, state)

    def _of(self, values: np.ndarray, channel: str, state: str) -> float:
        return float(values[self.row(state), self.loads.statistics.index(channel)])

    def _lines(self, values: np.ndarray) -> np.ndarray:
        """Return values (s, l) of the fairleads' tensions."""
        return values[
            :, [k for k, c in enumerate(self.loads.statistics.names) if c.startswith("T[")]
        ]


def _motion(kind: str, resultant: str) -> Callable[[HullDesign, str], float]:
    """Return the mean, standard deviation or extreme of a vector in its worst direction."""
    return lambda design, state: design._of(getattr(design.loads, kind), resultant, state)


def _tension(kind: str) -> Callable[[HullDesign, str], float]:
    """Return the largest mean, standard deviation or extreme of all fairlead tensions."""
    return lambda d, state: float(d._lines(getattr(d.loads, kind))[d.row(state)].max())


def _period(dof: str) -> Callable[[HullDesign, str], float]:
    def value(design: HullDesign, state: str) -> float:
        entry = design.loads.cases[design.row(state)]
        modes = design.loads.model.at_state(entry).modes
        return float(2 * np.pi / modes.frequency[modes.names.index(dof)])

    return value


def _slack(design: HullDesign, _: str) -> float:
    mooring = design.new.moorings.mooring
    way = mooring.position[mooring.end_a] - mooring.position[mooring.end_b]
    return float(np.max(mooring.length / np.linalg.norm(way, axis=-1)))


def _air_gap(design: HullDesign, state: str) -> float:
    edges, loads = design._edges, design.loads
    highest = [
        design._of(loads.statistics.maximum, f"RelElev{k + 1}", state) for k in range(len(edges))
    ]
    return float(np.min(edges[:, 2] - highest))


def _lifetime_ranges(loads: LoadTable) -> np.ndarray:
    """Return the DELs (c,) at 1 Hz that do the damage of all load cases in a year."""
    damage = loads.relative_damage.sum(axis=0) / HOURS_PER_YEAR
    return damage ** (1 / wohler_exponents(loads.statistics.names))


def _equivalent_moment(design: HullDesign, _: str) -> float:
    return float(_lifetime_ranges(design.loads)[design.loads.statistics.index(BASE_MOMENT)])


def _equivalent_tension(design: HullDesign, _: str) -> float:
    return float(design._lines(_lifetime_ranges(design.loads)[None]).max())


def _energy_cost(design: HullDesign, _: str) -> float:
    basis, rules = design.basis, design.basis.cost
    running = [s for s in basis.states if s.hours > 0 and s.parked is None]
    lean = [design.quantity("mean_pitch", s.name) for s in running]
    shares = [s.hours / HOURS_PER_YEAR for s in running]
    energy = yearly_energy(rules.power, [s.wind_speed for s in running], shares, lean)
    return float(levelised_cost(design.quantity("cost", ""), energy, rules.finance, basis.years))


HULL_QUANTITIES: Mapping[str, Callable[[HullDesign, str], float]] = {
    "platform_mass": lambda d, _: d.new.platform.body.mass,
    "total_mass": lambda d, _: (
        d.new.platform.body.mass
        + float(np.sum(d.new.moorings.mooring.length * d.new.moorings.mooring.mass_per_length))
    ),
    "steel_mass": lambda d, _: d.new.platform.steel_mass,
    "ballast_mass": lambda d, _: d.new.platform.ballast_mass,
    "metacentric_height": lambda d, _: d.new.platform.metacentric_height,
    "centre_of_mass": lambda d, _: float(d.new.platform.body.centre[2]),
    "line_slack": _slack,
    "mooring_stiffness": lambda d, _: float(d.mooring_at(None).stiffness[0, 0]),
    "mean_surge": _motion("mean", OFFSET),
    "mean_heave": lambda d, s: d._of(d.loads.statistics.mean, "PtfmHeave", s),
    "mean_pitch": _motion("mean", HEEL),
    "offset_ratio": lambda d, s: d.quantity("mean_surge", s) / d.basis.depth,
    "mean_tension": _tension("mean"),
    "anchor_tension": lambda d, s: float(d.mooring_at(s).anchor_tension.max()),
    "surge_period": _period("surge"),
    "heave_period": _period("heave"),
    "pitch_period": _period("pitch"),
    "cost": lambda d, _: float(total_cost(d.account())),
    "surge_std": _motion("std", OFFSET),
    "heave_std": lambda d, s: d._of(d.loads.statistics.std, "PtfmHeave", s),
    "pitch_std": _motion("std", HEEL),
    "tower_moment": lambda d, s: (
        d.quantity("tower_moment_mean", s) + d.quantity("tower_moment_std", s)
    ),
    "tower_moment_mean": _motion("mean", BASE_MOMENT),
    "tower_moment_std": _motion("std", BASE_MOMENT),
    "extreme_tower_moment": _motion("extreme", BASE_MOMENT),
    "nacelle_acceleration_std": _motion("std", NACELLE_ACCELERATION),
    "tension_std": _tension("std"),
    "extreme_tension": _tension("extreme"),
    "extreme_surge": _motion("extreme", OFFSET),
    "extreme_pitch": _motion("extreme", HEEL),
    "tension_use": lambda d, s: d.quantity("extreme_tension", s) / d.new.moorings.breaking_load,
    "air_gap": _air_gap,
    "equivalent_moment": _equivalent_moment,
    "equivalent_tension": _equivalent_tension,
    "energy_cost": _energy_cost,
}
"""Quantities of `QUANTITIES` that designs of a hull file have."""


@dataclass(frozen=True, eq=False, kw_only=True)
class HullJudge:
    """Evaluates designs (N, d) of a hull file; a plain object that can travel to other
    processes.
    """

    basis: HullBasis
    names: tuple[str, ...]
    constraints: tuple[Constraint, ...]

    def __call__(self, designs: np.ndarray) -> Evaluation:
        names = tuple(dict.fromkeys([*(c.quantity for c in self.constraints), *self.names]))
        found = [self._judged(design, names) for design in designs]
        values, violation, reason = zip(*found, strict=True)
        return Evaluation(
            names=names, values=np.array(values), violation=np.array(violation), reason=reason
        )

    def _judged(self, design: np.ndarray, names: Sequence[str]) -> tuple[np.ndarray, float, str]:
        """Return values (k), violation and reason; load cases wait for what is known at rest."""
        values = np.full(len(names), np.nan)
        try:
            made = HullDesign(self.basis, design)
            for at_rest in (True, False):
                level = [k for k, n in enumerate(names) if (level_of(n) == REST) is at_rest]
                for k in level:
                    values[k] = quantity_value(made, names[k])[0]
                broken = [
                    (float(c.excess(values[k])), c.reason(values[k]))
                    for c in self.constraints
                    if (k := names.index(c.quantity)) in level and c.excess(values[k]) > 0
                ]
                if broken:
                    excess = sum(part for part, _ in broken)
                    return values, excess * (1e3 if at_rest else 1.0), broken[0][1]
        except FowtioError as error:
            return values, _UNSOUND, re.sub(r"^\S*design\S*: ", "", str(error))
        return values, 0.0, ""


@dataclass(frozen=True, eq=False)
class HullModel:
    """Designs of a hull file, each solved by itself."""

    study: OptimisationStudy
    chunk = 1
    part = 8

    def __post_init__(self) -> None:
        study = self.study
        names = [n for s in study.stages for n in s.objectives]
        names += [c.quantity for c in study.constraints]
        if wrong := [n for n in names if split_name(n)[0] not in HULL_QUANTITIES]:
            raise ModelError(
                f"{study.path}: designs of a hull file have no {', '.join(dict.fromkeys(wrong))}; "
                f"there are {', '.join(HULL_QUANTITIES)}"
            )

    @cached_property
    def basis(self) -> HullBasis:
        """What all designs have in common."""
        study = self.study
        varied = {
            n for space in study.spaces.values() for v in space for n in (v.name, v.relative_to)
        }
        return HullBasis(
            hull=study.hull,
            names=tuple(name for name in study.dimensions if name in varied),
            turbine=study.turbine,
            site=study.site,
            states=tuple(
                replace(s, hours=study.shares.get(s.name, 0.0) * HOURS_PER_YEAR)
                for s in study.states
            ),
            cost=cost_rules(study),
            depth=study.cost.depth,
            years=study.years,
            options={
                "drag_model": study.drag_model,
                "line_dynamics": "dynamic" if study.line_dynamics else "deck",
                "duration": study.duration,
                **study.options,
            },
        )

    @cached_property
    def reference(self) -> Reference:
        """The design of the hull file."""
        design = np.array([self.study.dimensions[name][0] for name in self.basis.names])
        return Reference(design=design, batch=self.batch(design))

    @cached_property
    def digest(self) -> str:
        """Digest of hull file, turbine, states, options, costs and version."""
        basis = self.basis
        site = "" if basis.site is None else site_text(basis.site)
        text = repr((__version__, basis.hull.read_text(encoding="utf-8"), site))
        parts = [basis.names, basis.turbine, basis.depth, basis.years, basis.options]
        parts += [vars(state) for state in basis.states]
        parts += [{k: v for k, v in vars(basis.cost).items() if k != "power"}]
        return hashlib.sha256((text + repr(parts)).encode()).hexdigest()[:16]

    def space(self, name: str) -> DesignSpace:
        """Return a space of the study; dimensions that it does not vary are those of the hull
        file.
        """
        variables = self.study.spaces[name]
        varied = {v.name for v in variables}
        return DesignSpace(
            variables=variables,
            fixed={n: self.study.dimensions[n][0] for n in self.basis.names if n not in varied},
            names=self.basis.names,
        )

    def judge(self, names: tuple[str, ...], constraints: tuple[Constraint, ...]) -> HullJudge:
        """Return what evaluates designs (N, d)."""
        return HullJudge(basis=self.basis, names=names, constraints=constraints)

    def batch(self, design: np.ndarray) -> HullDesign:
        """Return one design (d)."""
        return HullDesign(self.basis, design)

    def export(self, name: str, design: np.ndarray, folder: Path) -> Path:
        """Write a design (d) as hull file, deck and study, with the states of the optimisation."""
        site = self.study.site
        known = {s.name for s, _ in site_states(site, all_round=True)} if site else set()
        rows = [load_case_row(s) for s in self.study.states if s.name not in known]
        with TemporaryDirectory() as place:
            hull_file = Path(place) / f"{name}.toml"
            new = self.basis.write(design, hull_file, folder, rows)
            copy_path(hull_file, folder / "hull.toml")
        return new.study
