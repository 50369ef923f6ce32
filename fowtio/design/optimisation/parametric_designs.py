"""Designs of an optimisation study without a hull file."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import fields, replace
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.atomic import copy_path, write_file
from fowtio.design.bem.database import database_plan, read_database
from fowtio.design.bem.sources import (
    DATABASE_LAYOUT,
    HydroSource,
    database_coefficients,
    with_hydrostatics,
)
from fowtio.design.floater.deck_writer import plain
from fowtio.design.floater.model import model_of
from fowtio.design.floater.turbine import (
    MATRICES,
    tabulated_turbine,
    ten_megawatt_floater,
    turbine_folder,
)
from fowtio.design.optimisation.design import Foundation
from fowtio.design.optimisation.design_model import DesignModel, SearchEffort
from fowtio.errors import ModelError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.resources import case_folder
from fowtio_model.dynamics.settings import Settings
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.database import HydroDatabase
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.families import oc4
from fowtio_model.sizing.hull import Hull
from fowtio_model.sizing.lines import length_for_stiffness, straight_distance
from fowtio_model.sizing.space import DIMENSIONS, DesignSpace
from fowtio_model.sizing.station_keeping import line_section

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


class _OnGrid(HydroCoefficients):
    """Coefficients that are given at the frequencies of the solver and need no refinement."""

    @property
    def refined(self) -> HydroCoefficients:
        return self


class ParametricDesigns(DesignModel):
    """Semisubmersibles on the lines of the cost file, as in the source thesis.

    The coefficients come from the database, and the DTU 10 MW turbine from its matrices. The
    reference is OC4 scaled to 10 MW.
    """

    names = DIMENSIONS
    effort = SearchEffort(
        chunk=25, changed=2, steps=3, keeps_sensitivity=False, starts_at_reference=False
    )

    @cached_property
    def settings(self) -> Settings:
        """Linear settings with one frequency grid, so that all designs are solved as a batch."""
        hertz = tuple(f for b in self.study.bands for f in np.geomspace(b.low, b.high, b.count))
        return replace(self.study.settings.linear, frequencies=hertz)

    def space(self, name: str) -> DesignSpace:
        """Return a space of the study. Dimensions that it does not vary follow the reference.

        The line length then keeps the reference's surge stiffness at rest.

        Raises
        ------
        ModelError
            If the coefficient database does not cover the space.
        """
        self._check_database(name)
        variables = self.study.spaces[name]
        fixed = self._fixed(variables)
        # A line length that does not vary is computed for each design, instead of being fixed.
        rule = self._line_lengths if fixed.pop("line_length", None) else None
        return DesignSpace(variables=variables, fixed=fixed, length_rule=rule, names=self.names)

    def line_slack(self, designs: np.ndarray) -> np.ndarray:
        """Return the line length over the straight distance, for semisubmersibles (N, 5)."""
        straight = straight_distance(self._fairleads(designs), designs[:, 3], self.study.cost.depth)
        return designs[:, 4] / straight

    def _foundation(self, dimensions: np.ndarray, headings: np.ndarray) -> Foundation:
        """Return the floater of diameter, radius, draft, anchor radius and line length [m]."""
        try:
            hull = self.study.cost.semisubmersible(*dimensions[:3])
        except ValueError as error:
            raise ModelError(str(error)) from None
        source = partial(self._coefficients, headings=headings)
        return self._moored(hull, source, *dimensions[3:])

    def _coefficients(self, hull: Hull, headings: np.ndarray) -> HydroCoefficients:
        """Return the coefficients of the database at the frequencies of the search."""
        hydro = database_coefficients(
            hull,
            database=self._database,
            layout=self._layout,
            omega=2 * np.pi * np.array(self.settings.frequencies),
            heading=headings,
            **self.study.cost.water,
        )
        if self.options.wave_drift == "members":  # their QTF needs other frequencies too
            return hydro
        # The same coefficients, in the class that skips the refinement of their frequencies
        return _OnGrid(**{f.name: getattr(hydro, f.name) for f in fields(hydro) if f.init})

    def _moored(self, hull: Hull, source: HydroSource, radius: float, length: float) -> Foundation:
        """Return a hull on the cost file's lines, given anchor `radius` and line `length` [m].

        `source` gives the hydrodynamic coefficients of a hull. It is called only when the model is
        built, which a design that fails at rest does not need.
        """
        cost = self.study.cost
        turbine = tabulated_turbine(cost.gravity)
        floater = ten_megawatt_floater(hull, radius, length, line=cost.line, **cost.water)
        return Foundation(
            floater=floater,
            line_kind=cost.line_kind,
            sections=(line_section(cost.line, cost.line_kind, length),),
            model=lambda options: model_of(floater, source(hull), turbine, options),
        )

    @cached_property
    def _reference(self) -> tuple[np.ndarray, Foundation]:
        """The dimensions and the floater of OC4's semisubmersible, scaled from 5 to 10 MW.

        The dimensions [m] are column diameter, platform radius, draft, anchor radius and line
        length. If the study gives no length, it is that which gives OC4's surge stiffness.
        """
        study, cost = self.study, self.study.cost
        hull = oc4(power_ratio=2.0, central_diameter=DATABASE_LAYOUT["central_diameter"])
        radius, length = study.reference  # of the anchors, and of a line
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

    def _hull_inputs(self) -> tuple:
        return self._database.values, self._layout

    def _hull_text(self, dimensions: np.ndarray, hull: Hull, title: str) -> str:
        sizes = (n for n in hull.dimensions if n != "columns" and not n.endswith("_wall"))
        rows = "".join(f"{n} = {plain(hull.dimensions[n])}\n" for n in sizes)
        return f'title = "{title}"\nkind = "semi"\n{rows}' + _BEM_TABLE.format(
            **self.study.cost.water
        )

    def _study_values(self, folder: Path) -> dict[str, Any]:
        """Return the inputs of a design's study file, and write the files they name into `folder`.

        These files hold the turbine's matrices and the frequencies that the optimisation used.
        """
        matrices = Path("input", MATRICES)
        copy_path(turbine_folder() / MATRICES, folder / matrices)
        frequencies = Path("input", "frequencies.txt")
        hertz = "\n".join(map(plain, self.settings.frequencies))
        write_file(folder / frequencies, f"! frequencies of the search [Hz]\n{hertz}\n")
        values = {"dofs": "7", "turbine": matrices, "frequencies": frequencies}
        return super()._study_values(folder) | values

    @cached_property
    def _database(self) -> HydroDatabase:
        return read_database(self.study.database)

    @cached_property
    def _layout(self) -> dict[str, float]:
        plan = database_plan(self.study.database)
        values = 3, plan.plate_ratio, plan.plate_thickness, plan.central_diameter
        return dict(zip(DATABASE_LAYOUT, values, strict=True))

    def _check_database(self, space: str) -> None:
        """Raise ModelError if a space has another hull layout than the database, or exceeds it."""
        cost = self.study.cost
        problems = []
        layout = {name: cost.hull.get(name, value) for name, value in DATABASE_LAYOUT.items()}
        if cost.plate_diameter is not None or layout != self._layout:
            expected = ", ".join(f"{name} {value:g}" for name, value in self._layout.items())
            problems.append(
                f"the hulls of the coefficient database have {expected}; give these as NColumns, "
                f"PlateHeight and MainDiameter in {cost.path.name} and leave PlateDiameter at "
                "DEFAULT, or use a HullFile"
            )

        variables = {variable.name: variable for variable in self.study.spaces[space]}
        for name in DIMENSIONS[:3]:  # diameter, radius and draft
            variable = variables.get(name)
            low, *_, high = getattr(self._database, name)
            if variable is None:
                problems.append(f"space {space!r} lacks {name}; give equal bounds to hold it")
            elif variable.lower < low - 1e-9 or variable.upper > high + 1e-9:
                problems.append(
                    f"{name} from {variable.lower:g} to {variable.upper:g} m in space {space!r}; "
                    f"the coefficient database has {low:g} to {high:g} m"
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

    def _lengths(
        self, fairleads: np.ndarray, radius: float | np.ndarray, stiffness: float
    ) -> np.ndarray:
        cost = self.study.cost
        return length_for_stiffness(fairleads, radius, stiffness, line=cost.line, **cost.water)

    def _line_lengths(self, designs: np.ndarray) -> np.ndarray:
        stiffness = self._reference[1].floater.at_rest.stiffness[0, 0]
        return self._lengths(self._fairleads(designs), designs[:, 3], stiffness)
