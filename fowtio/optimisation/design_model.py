"""The designs of an optimisation study: from dimensions to a `Design`, and to a study on disk."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property, partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import numpy as np

from fowtio import __version__
from fowtio.alerts import require_plausible
from fowtio.analysis.build import build
from fowtio.analysis.model import Model
from fowtio.atomic import atomic_folder, copy_path, safe_name, write_file
from fowtio.deck.deck import read_deck
from fowtio.deck.hydro import deck_hydro
from fowtio.errors import ModelError
from fowtio.floater.bem.database import database_plan, read_database
from fowtio.floater.bem.sources import (
    DATABASE_LAYOUT,
    HEADINGS,
    HydroSource,
    database_coefficients,
    with_hydrostatics,
)
from fowtio.floater.deck_writer import DeckPlan, floater_plan, plain, write_deck
from fowtio.floater.from_hull import NewStudy, propose_study
from fowtio.floater.load_cases import initial_cases
from fowtio.floater.turbine import MATRICES, read_turbine, ten_megawatt_floater, turbine_folder
from fowtio.lifetime.fatigue.study import FatigueStudy, fatigue_study
from fowtio.optimisation.design import Design, Foundation, fatigue_settings
from fowtio.resources import case_folder
from fowtio.study.case import load
from fowtio.study.hull import changed_hull
from fowtio.study.load_cases import LoadCase, load_case_row
from fowtio.study.optimisation import SEARCH_SETTINGS, OptimisationStudy
from model.design.families import oc4
from model.design.hull import Hull
from model.design.lines import length_for_stiffness, straight_distance
from model.design.space import DIMENSIONS, DesignSpace
from model.design.station_keeping import line_section
from model.dynamics.excitation import wave_headings
from model.dynamics.settings import Settings
from model.hydro.database import HydroDatabase
from model.values import fingerprint

OC4_SURGE_STIFFNESS = 7.08e4  # N/m, NREL/TP-5000-60601
_BEM_TABLE = """
[bem]  # without pontoons and braces, as in the coefficient database
depth = {depth}
frequency_low = 0.05
frequency_high = 2.1
frequency_count = 42
headings = [0.0]
panel_size = 6.0
around = 14
braces = false
"""


@dataclass(frozen=True, eq=False)
class DesignModel:
    """Makes the designs of a study. It can be sent to other processes.

    A study with a HullFile takes hull, moorings, coefficients and controller as `new_study` does.
    Any other takes the semisubmersible and the lines of its cost file, coefficients from the
    database, and the matrices of the DTU 10 MW turbine. From the `Model` on, both are the same.
    """

    study: OptimisationStudy

    def __post_init__(self) -> None:
        try:
            fatigue_settings(self.study)
        except ModelError as error:
            raise ModelError(f"{self.study.path}: {error}") from None

    @cached_property
    def names(self) -> tuple[str, ...]:
        """The d dimensions of a design."""
        if self.study.hull is None:
            return DIMENSIONS
        variables = [v for space in self.study.spaces.values() for v in space]
        varied = {name for v in variables for name in (v.name, v.relative_to)}
        return tuple(name for name in self.study.dimensions if name in varied)

    @cached_property
    def settings(self) -> Settings:
        """Numerical settings of every analysis, and of the exported studies."""
        bands = self.study.bands if self.study.hull is None else ()
        hertz = tuple(f for b in bands for f in np.geomspace(b.low, b.high, b.count))
        return replace(self.study.settings, frequencies=hertz)

    @cached_property
    def template(self) -> Model:
        """Turbine and physical options, read from the exported study of the reference."""
        with TemporaryDirectory(prefix="fowtio_") as folder:
            study = self._write(self._reference[1].plan(), Path(folder), ())
            return replace(build(load(study)), source=None)

    @property
    def digest(self) -> str:
        """Digest of everything on which the quantities of a design depend."""
        study, template = self.study, self.template
        inputs = fingerprint(
            __version__,
            (self._database.values, self._layout) if study.hull is None else self._rated_height,
            study.hull and study.hull.read_text(encoding="utf-8"),
            (template.structure, template.options, self.settings, fatigue_settings(study)),
            [replace(case, line=0) for case in study.cases.values()],
            replace(study.cost, path=Path(), title="", designs=()),
            (self.names, study.cost_case, study.options, study.line_dynamics, study.reference),
        )
        return hashlib.sha256(repr(inputs).encode()).hexdigest()[:16]

    def design(self, dimensions: np.ndarray) -> Design:
        """Return the design of dimensions (d,); raise FowtioError if it cannot be built."""
        return self._design(dimensions, self._foundation(dimensions, self._headings))

    def reference(self) -> Design:
        """Return the design of the hull file, or OC4 scaled to 10 MW."""
        return self._design(*self._reference)

    def space(self, name: str) -> DesignSpace:
        """Return a space of the study. Dimensions that it does not vary follow the reference.

        Without a hull file, the line length then keeps the reference's surge stiffness at rest.

        Raises
        ------
        ModelError
            If the coefficient database does not cover the space.
        """
        variables = self.study.spaces[name]
        reference = zip(self.names, self._reference[0].tolist(), strict=True)
        fixed = {n: value for n, value in reference if n not in [v.name for v in variables]}
        rule = None
        if self.study.hull is None:
            self._check_database(name)
            if fixed.pop("line_length", None):
                rule = self._line_lengths
        return DesignSpace(variables=variables, fixed=fixed, length_rule=rule, names=self.names)

    def export(self, name: str, dimensions: np.ndarray, folder: Path) -> Path:
        """Write a design as hull file, deck and study with the load cases; return the study."""
        name, study = safe_name(name), self.study
        foundation = self._foundation(dimensions, np.union1d(HEADINGS[::3], self._headings))
        hull, title = foundation.floater.hull, f"{name}, found by fowtio optimise"
        if study.hull is None:
            sizes = (n for n in hull.dimensions if n != "columns" and not n.endswith("_wall"))
            rows = "".join(f"{n} = {plain(hull.dimensions[n])}\n" for n in sizes)
            text = f'title = "{title}"\nkind = "semi"\n{rows}' + _BEM_TABLE.format(
                **study.cost.water
            )
        else:
            text = changed_hull(study.hull, self._named(dimensions))
        options = {"air_gap_points": tuple(map(tuple, hull.deck_points))}
        plan = replace(foundation.plan(), name=name, title=title, options=options)
        with atomic_folder(folder) as temporary:
            written = self._write(plan, temporary, list(study.cases.values()))
            write_file(temporary / "hull.toml", text)  # replaces the copy of the original file
        return folder / written.name

    def site_loads(self, design: Design) -> FatigueStudy | None:
        """Run `fowtio loads` at the site on a design of a hull file; None for other studies."""
        if self.study.hull is None or self.study.site is None:
            return None
        with TemporaryDirectory(prefix="fowtio_") as folder:
            study = load(self._write(design.foundation.plan(), Path(folder), ()))
            found = fatigue_study(study, self.study.site, settings=fatigue_settings(self.study))
        require_plausible(found.loads.failure_alerts)
        return found

    def proposal(self, dimensions: dict[str, float]) -> NewStudy:
        """Return what `fowtio init --hull` makes of the hull file with other dimensions."""
        study = self.study
        assert study.hull is not None
        turbine, depth = read_turbine(study.turbine), study.cost.depth
        return propose_study(study.hull, turbine, depth, self._rated_height, changes=dimensions)

    def line_slack(self, designs: np.ndarray) -> np.ndarray:
        """Return the line length over the straight distance, for semisubmersibles (N, 5)."""
        straight = straight_distance(self._fairleads(designs), designs[:, 3], self.study.cost.depth)
        return designs[:, 4] / straight

    def _named(self, dimensions: np.ndarray) -> dict[str, float]:
        return dict(zip(self.names, map(float, dimensions), strict=True))

    def _design(self, dimensions: np.ndarray, foundation: Foundation) -> Design:
        return Design(
            study=self.study,
            dimensions=self._named(dimensions),
            foundation=foundation,
            template=self.template,
            settings=self.settings,
        )

    def _foundation(self, dimensions: np.ndarray, headings: np.ndarray) -> Foundation:
        if self.study.hull is not None:
            new = self.proposal(self._named(dimensions))
            return Foundation(
                floater=new.platform,
                line_kind=new.moorings.kind,
                sections=new.moorings.sections,
                plan=lambda: new.plan,
            )
        try:
            hull = self.study.cost.semisubmersible(*dimensions[:3])
        except ValueError as error:
            raise ModelError(str(error)) from None
        source = partial(
            database_coefficients,
            database=self._database,
            layout=self._layout,
            omega=2 * np.pi * np.array(self.settings.frequencies),
            heading=headings,
            **self.study.cost.water,
        )
        return self._moored(hull, source, *dimensions[3:])

    def _moored(self, hull: Hull, source: HydroSource, radius: float, length: float) -> Foundation:
        """Return a hull on the lines of the cost file."""
        cost, turbine = self.study.cost, self.study.turbine
        floater = ten_megawatt_floater(hull, radius, length, line=cost.line, **cost.water)
        return Foundation(
            floater=floater,
            line_kind=cost.line_kind,
            sections=(line_section(cost.line, cost.line_kind, length),),
            plan=lambda: floater_plan(floater, source(hull), turbine, "design", "a design"),
        )

    @cached_property
    def _reference(self) -> tuple[np.ndarray, Foundation]:
        study, cost = self.study, self.study.cost
        if study.hull is not None:
            dimensions = np.array([study.dimensions[name][0] for name in self.names])
            return dimensions, self._foundation(dimensions, HEADINGS)
        hull, (radius, length) = oc4(2.0, DATABASE_LAYOUT["central_diameter"]), study.reference
        assert radius is not None  # required by `load_optimisation`
        if length is None:
            length = float(self._lengths(hull.fairleads, radius, OC4_SURGE_STIFFNESS))
        # These coefficients include the braces. They are those of 200 m of water at any depth.
        deck = read_deck(case_folder("semi_10mw") / "input" / "semi_10mw.fst")
        hydro = replace(
            deck_hydro(deck), depth=cost.depth, density=cost.density, gravity=cost.gravity
        )
        try:
            foundation = self._moored(hull, partial(with_hydrostatics, hydro=hydro), radius, length)
        except ModelError as error:
            raise ModelError(f"{study.path}: the reference design: {error}") from None
        return np.array([*(hull.dimensions[n] for n in DIMENSIONS[:3]), radius, length]), foundation

    @cached_property
    def _rated_height(self) -> float:
        """Significant wave height for which moorings are proposed [m]."""
        turbine = read_turbine(self.study.turbine)
        cases = initial_cases(turbine.rated_wind, turbine.structure.hub_height, self.study.site)
        return cases[1]["significant_height"]

    @cached_property
    def _headings(self) -> np.ndarray:
        """The wave headings of all load cases [rad], so that none is interpolated."""
        headings = np.concatenate([wave_headings(case.seas) for case in self.study.states])
        return np.radians(
            np.union1d(np.angle(np.exp(1j * headings), deg=True).round(3), [-180, 180])
        )

    @cached_property
    def _database(self) -> HydroDatabase:
        return read_database(self.study.database)

    @cached_property
    def _layout(self) -> dict[str, float]:
        plan = database_plan(self.study.database)
        values = 3, plan.plate_ratio, plan.plate_thickness, plan.central_diameter
        return dict(zip(DATABASE_LAYOUT, values, strict=True))

    def _check_database(self, space: str) -> None:
        cost, problems = self.study.cost, []
        layout = {name: cost.hull.get(name, value) for name, value in DATABASE_LAYOUT.items()}
        if cost.plate_diameter is not None or layout != self._layout:
            expected = ", ".join(f"{name} {value:g}" for name, value in self._layout.items())
            problems.append(
                f"the hulls of the coefficient database have {expected}; give these as NColumns, "
                f"PlateHeight and MainDiameter in {cost.path.name} and leave PlateDiameter at "
                "DEFAULT, or use a HullFile"
            )
        variables = {v.name: v for v in self.study.spaces[space]}
        for name in DIMENSIONS[:3]:
            v, (low, *_, high) = variables.get(name), getattr(self._database, name)
            if v is None:
                problems.append(f"space {space!r} lacks {name}; give equal bounds to hold it")
            elif v.lower < low - 1e-9 or v.upper > high + 1e-9:
                problems.append(
                    f"{name} from {v.lower:g} to {v.upper:g} m in space {space!r}; the coefficient "
                    f"database has {low:g} to {high:g} m"
                )
        if problems:
            raise ModelError("\n".join(f"{self.study.path}: {text}" for text in problems))

    def _fairleads(self, designs: np.ndarray) -> np.ndarray:
        """Return the fairleads (N, l, 3); those of the reference if a hull cannot be built."""
        points = np.tile(self._reference[1].floater.hull.fairleads, (len(designs), 1, 1))
        for k, design in enumerate(designs):
            with suppress(ValueError):
                points[k] = self.study.cost.semisubmersible(*design[:3]).fairleads
        return points

    def _lengths(self, fairleads: np.ndarray, radius, stiffness: float) -> np.ndarray:
        cost = self.study.cost
        return length_for_stiffness(fairleads, radius, stiffness, line=cost.line, **cost.water)

    def _line_lengths(self, designs: np.ndarray) -> np.ndarray:
        stiffness = self._reference[1].floater.at_rest.stiffness[0, 0]
        return self._lengths(self._fairleads(designs), designs[:, 3], stiffness)

    def _write(self, plan: DeckPlan, folder: Path, cases: Sequence[LoadCase]) -> Path:
        """Write a deck and a study with the options and settings of the optimisation."""
        study = self.study
        options: dict[str, Any] = {
            **plan.options,
            **study.options,
            "drag_model": study.drag_model,
            "line_dynamics": "dynamic" if study.line_dynamics else "deck",
            **{value.key: getattr(self.settings, value.key) for value in SEARCH_SETTINGS},
        }
        if bands := [sea.band for case in cases for sea in case.seas if sea.band is not None]:
            options["noise_low"], options["noise_high"] = bands[0]
        if study.hull is None:
            matrices, frequencies = Path("input", MATRICES), Path("input/frequencies.txt")
            options |= {"dofs": "7", "turbine": matrices, "frequencies": frequencies}
            copy_path(turbine_folder() / MATRICES, folder / matrices)
            hertz = "\n".join(map(plain, self.settings.frequencies))
            write_file(folder / frequencies, f"! frequencies of the search [Hz]\n{hertz}\n")
            # A parked rotor in wind needs AeroDyn's files.
            plan = replace(plan, operating=any(case.parked for case in study.states))
        return write_deck(replace(plan, cases=_rows(cases, folder), options=options), folder)


def _rows(cases: Sequence[LoadCase], folder: Path) -> list[dict[str, Any]]:
    """Return the rows of a study file, one per sea, and write tabulated spectra beside it."""
    rows: list[dict[str, Any]] = []
    for case in cases:
        for sea in case.seas:
            row = load_case_row(replace(case, sea=sea))
            if sea.omega is not None and sea.spectrum is not None:
                row["spectrum"] = f"input/spectrum{len(rows) + 1}.txt"
                pairs = zip(sea.omega / (2 * np.pi), 2 * np.pi * sea.spectrum, strict=True)
                write_file(folder / row["spectrum"], "".join(f"{f} {s}\n" for f, s in pairs))
            rows.append(row | {"spreading": sea.spreading, "hours": case.hours})
    return rows
