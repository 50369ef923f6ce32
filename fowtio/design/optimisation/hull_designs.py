"""Designs of an optimisation study that varies the numbers in a hull file."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.design.bem.sources import HEADINGS, bem_coefficients
from fowtio.design.floater.from_hull import (
    WIDEST_TOWER,
    NewStudy,
    initial_cases,
    propose_study,
    write_gains,
)
from fowtio.design.hull.file import changed_hull
from fowtio.design.optimisation.criteria import SearchBasis, first_basis, member_kind
from fowtio.design.optimisation.design import Foundation, fatigue_settings
from fowtio.design.optimisation.design_model import DesignModel, SearchEffort
from fowtio.design.tuning.trial import Targets
from fowtio.lazy import joblib
from fowtio.lifetime.design_cases import BinWidths, site_load_cases
from fowtio.lifetime.directions import directions_of
from fowtio.lifetime.fatigue.basis import basis_alerts
from fowtio.lifetime.load_cases import NORMAL, produces_power
from fowtio.lifetime.verdict.bounds import has_pitch_control
from fowtio.lifetime.verdict.walls import least_walls
from fowtio.study.design_physics import has_slow_drift
from fowtio.study.study_file import Options
from fowtio_model.dynamics.settings import Settings
from fowtio_model.hull.stress import stressed_ends
from fowtio_model.loads.tower_profile import evaluated_stations
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.floater import has_tendons
from fowtio_model.sizing.hull import Hull
from fowtio_model.sizing.quantities import (
    BALLAST_RESERVE,
    CONTROLLER_MARGIN,
    LINEARITY,
    LIVES,
    MEMBER_LIFE,
    MEMBER_STRESS,
    OF_MEMBERS,
    OF_STATIONS,
    OVERSPEED,
    SLACK,
    STALL,
    TOWER_FIT,
    WALL,
    Constraint,
)

_SEARCH_RECORDS = 64  # of wind; all designs have the same, so their differences are accurate
# A search in few load cases or wind records keeps a reserve for the error of its factors.
_LIFE_RESERVE, _EXTREME_RESERVE = 0.05, 0.01
_LEAST_MARGIN = 0.02  # of a loop that counts as stable in a search


@dataclass(frozen=True, eq=False)
class HullFileDesigns(DesignModel):
    """Hull, moorings and coefficients are those that `new_study` makes of a hull file.

    The reference is the hull in that file.

    Attributes
    ----------
    gains : mapping
        Those that differ from the turbine's controller, by ROSCO's names.
    targets : Targets or None
        Those of the tuning that gave these gains.
    verified_basis : SearchBasis or None
        From the last design that was verified.
    checks_loop : bool
        Whether every design needs a margin of its speed loop, because no gains suited a winner.
    bem_folder : Path or None
        If it is given, Capytaine computes the coefficients, and keeps its results there.
    """

    hull_file: Path
    gains: Mapping[str, np.ndarray] = field(default_factory=dict)
    targets: Targets | None = None
    verified_basis: SearchBasis | None = None
    checks_loop: bool = False
    bem_folder: Path | None = None

    # A design in closed loop takes seconds.
    effort = SearchEffort(
        chunk=1, changed=1, steps=1, keeps_sensitivity=True, starts_at_reference=True
    )

    @cached_property
    def names(self) -> tuple[str, ...]:
        """The dimensions of the hull file that a space varies or refers to."""
        variables = [v for space in self.study.spaces.values() for v in space]
        varied = {name for v in variables for name in (v.name, v.relative_to)}
        return tuple(name for name in self.study.dimensions if name in varied)

    @cached_property
    def settings(self) -> Settings:
        """The settings of the search: linear, with few wind records unless the study sets them."""
        settings = self.study.settings.linear
        return replace(settings, realisations=settings.realisations or _SEARCH_RECORDS)

    @cached_property
    def basis(self) -> SearchBasis:
        """The load cases in which the search judges designs."""
        if self.verified_basis is not None:
            return self.verified_basis
        model = self._reference_model
        cases = self.design_cases(model)
        directions = directions_of(model, self.study.site, cases, self.study.directions)
        return first_basis(cases, self.turbine.rated_wind, directions)

    def design_cases(self, model: Model, *, coarse: bool = False) -> tuple[LoadCase, ...]:
        """Return all load cases of the verdict: those of the site, or else those of the study.

        A `coarse` verdict has wider bins of the site's conditions.
        """
        study = self.study
        listed = tuple(study.named_cases.values())
        if study.site is None:
            return listed
        # The rows of the file count for the extremes, by default with the normal safety factor.
        rows = (case for case in listed if case.line)
        further = (replace(c, hours=0.0, safety=c.safety if c.safety > 1 else NORMAL) for c in rows)
        bins = BinWidths(*study.bins)
        bins = bins.widened() if coarse else bins
        of_site = site_load_cases(study.site, model=model, design_cases=study.dlcs, bins=bins)
        return (*of_site, *further)

    @property
    def constraints(self) -> tuple[Constraint, ...]:
        """The criteria of the design verdict that the load cases and the limits can decide."""
        study, basis = self.study, self.basis
        floats = Constraint(quantity=BALLAST_RESERVE, relation=">=", limit=0.0)
        stable = Constraint(quantity=CONTROLLER_MARGIN, relation=">=", limit=_LEAST_MARGIN)
        fits = Constraint(quantity=TOWER_FIT, relation="<=", limit=WIDEST_TOWER)
        always = (floats, fits, stable) if self.checks_loop else (floats, fits)
        if not study.must_pass:
            return always
        has_life = any(case.hours for case in basis.cases) and not basis_alerts(basis.cases)
        reference = self._reference_model
        has_stresses = bool(reference.hull and stressed_ends(reference.hull.frame))
        applies = {
            **dict.fromkeys(LIVES, has_life),
            **dict.fromkeys(("stress_utilisation", "tension_utilisation", SLACK, LINEARITY), True),
            MEMBER_LIFE: has_life and has_stresses,
            MEMBER_STRESS: has_stresses,
            WALL: bool(least_walls(reference, fatigue_settings(study))),
            STALL: any(case.parked for case in basis.cases),
            "uplift_utilisation": self._reference[1].anchors(study) == "drag",
            "rope_utilisation": any(s.kind == "polyester" for s in self._reference[1].sections),
            "offset_utilisation": study.limits.offset_limit,
            "heel_utilisation": study.limits.heel_limit,
            "acceleration_utilisation": study.limits.acceleration_limit,
            "air_gap_utilisation": True,
            # The gains decide the overspeed, so it waits for the tuning of the first winner.
            OVERSPEED: (self.verified_basis or not study.tune)
            and has_pitch_control(reference)
            and any(map(produces_power, basis.cases)),
            "stability_utilisation": not has_tendons(self._reference[1].floater.mooring),
            "resonance_utilisation": study.frequency_margin
            and any(map(produces_power, basis.cases)),
        }

        is_exact = basis.is_complete and study.settings.realisations and not basis.factors

        def criterion(name: str) -> Constraint:
            reserve = _LIFE_RESERVE if name in LIVES else _EXTREME_RESERVE
            if basis.is_coarse:  # the wide bins add an error of their own
                reserve *= 2
            return Constraint(quantity=name, relation="<=", limit=1.0 if is_exact else 1 - reserve)

        return (*(criterion(name) for name in applies if applies[name]), *always)

    def parts_of(self, constraint: Constraint) -> tuple[Constraint, ...]:
        """Return a constraint on the tower or the hull as one on each station or member."""
        if constraint.quantity in OF_MEMBERS:
            members = self._reference[1].floater.hull.members
            kinds = dict.fromkeys(member_kind(member.name) for member in members)
            return tuple(replace(constraint, quantity=f"{constraint.quantity}:{k}") for k in kinds)
        if constraint.quantity not in OF_STATIONS:
            return (constraint,)
        proposal = self._reference[1].proposal
        assert proposal is not None
        numbers = range(1, len(evaluated_stations(proposal.turbine.structure.tower)) + 1)
        return tuple(replace(constraint, quantity=f"{constraint.quantity}:{k}") for k in numbers)

    def obstacles(self) -> Iterator[str]:
        """Yield the reasons why no design can pass, whatever its dimensions."""
        _, foundation = self._reference
        if any(section.assumed for section in foundation.sections):
            yield "the strength of lines with a line_mass is unknown. Give their nominal diameter"
        if not has_slow_drift(self._reference_model):
            yield "this hull has no wave drift. Judge its moorings with a DriftFile"
        cases = self.basis.cases
        if not any(case.safety >= NORMAL for case in cases):
            yield f"no load case has a Safety of {NORMAL:g}. Add a storm"
        if not any(case.hours for case in cases) or basis_alerts(cases):
            yield "the load cases do not make up a year of turbulent wind and waves. Check Share"

    def proposal(self, dimensions: dict[str, float]) -> NewStudy:
        """Return what `new_study` makes of the hull file with other dimensions."""
        new = propose_study(
            self.hull_file,
            self.turbine,
            self.study.cost.depth,
            site=self.study.site,
            changes=dimensions,
        )
        if self.bem_folder is None:
            return new
        jobs = min(
            joblib.effective_n_jobs(None), joblib.cpu_count()
        )  # of the search, but on this machine
        solver = partial(bem_coefficients, file=new.hull, folder=self.bem_folder, jobs=jobs)
        return replace(new, source=solver)

    def export(self, name: str, dimensions: np.ndarray, folder: Path) -> Path:
        """Write a design as hull file, deck and study, with the gains of the search."""
        study = super().export(name, dimensions, folder)
        write_gains(study, self.gains)
        return study

    def _foundation(self, dimensions: np.ndarray, headings: np.ndarray) -> Foundation:
        """Return the floater of these dimensions; its coefficients always cover all headings."""
        new = self.proposal(self._named(dimensions))
        return Foundation(
            floater=new.platform,
            line_kind=new.moorings.kind,
            sections=new.moorings.sections,
            model=partial(_with_gains, new, self.gains),
            proposal=new,
        )

    @cached_property
    def _reference(self) -> tuple[np.ndarray, Foundation]:
        dimensions = np.array([self.study.dimensions[name][0] for name in self.names])
        return dimensions, self._foundation(dimensions, HEADINGS)

    @cached_property
    def _reference_model(self) -> Model:
        foundation = self._reference[1]
        return replace(foundation.model(self.options), designed_hull=foundation.floater.hull)

    def _hull_inputs(self) -> tuple:
        text = self.hull_file.read_text(encoding="utf-8")
        cases = [replace(case, line=0) for case in self.basis.cases]
        turbine = self.turbine.aerodynamics, self.turbine.controller, self.turbine.dofs, self.gains
        return text, self.proposal({}).load, turbine, cases, self.basis.factors

    def _hull_text(self, dimensions: np.ndarray, hull: Hull, title: str) -> str:
        return changed_hull(self.hull_file, self._named(dimensions))

    def _study_values(self, folder: Path) -> dict[str, Any]:
        values = super()._study_values(folder) | {"hull": Path("hull.toml"), "reballast": True}
        cases = values["cases"] or initial_cases(self.proposal({}).turbine, self.study.site)
        return values | {"cases": cases}


def _with_gains(new: NewStudy, gains: Mapping[str, np.ndarray], options: Options) -> Model:
    model = new.model(options)
    for name, value in gains.items():
        model = model.with_value(name, value)
    return model
