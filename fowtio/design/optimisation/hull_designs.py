"""Designs of an optimisation study that varies the dimensions in a hull file."""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.alerts import require_plausible
from fowtio.design.bem.sources import HEADINGS
from fowtio.design.floater.from_hull import NewStudy, initial_cases, propose_study
from fowtio.design.floater.model import drag_cylinders
from fowtio.design.floater.turbine import read_turbine
from fowtio.design.optimisation.design import Design, Foundation, fatigue_settings
from fowtio.design.optimisation.design_model import DesignModel, SearchEffort
from fowtio.lifetime.fatigue.study import FatigueStudy, fatigue_study
from fowtio.study.building.model import with_line_dynamics
from fowtio.study.building.source import Source
from fowtio.study.hull.file import changed_hull
from fowtio.study.study_file import Study
from model.reuse import cached_property
from model.sizing.hull import Hull, morison_members


@dataclass(frozen=True, eq=False)
class HullFileDesigns(DesignModel):
    """Hull, moorings, coefficients and controller are those that `new_study` makes of a hull file.

    The reference is the hull in that file.
    """

    hull_file: Path

    # A design in closed loop takes seconds.
    effort = SearchEffort(
        chunk=1, saved_after=8, changed=1, steps=1, keeps_sensitivity=True, starts_at_reference=True
    )

    @cached_property
    def names(self) -> tuple[str, ...]:
        """The dimensions of the hull file that a space varies or refers to."""
        variables = [v for space in self.study.spaces.values() for v in space]
        varied = {name for v in variables for name in (v.name, v.relative_to)}
        return tuple(name for name in self.study.dimensions if name in varied)

    def site_loads(self, design: Design) -> FatigueStudy | None:
        """Run `fowtio loads` at the site on a design; None if the study has no site."""
        if self.study.site is None:
            return None
        model = design.foundation.model(self.options)
        # The optimisation file is the study of this model: it gives the settings, and the title
        # of the report.
        study = Study(
            path=self.study.path,
            title=self.study.title,
            cases=self.study.cases,
            settings=self.settings,
        )
        members = morison_members(drag_cylinders(design.floater.hull))
        _, notes = with_line_dynamics(design.floater.mooring, self.options.line_dynamics)
        source = Source(
            study=study,
            deck=None,
            members=members,
            original=model,
            load_cases=(),
            notes=tuple(notes),
        )
        settings = fatigue_settings(self.study)
        lifetime = fatigue_study(replace(model, source=source), self.study.site, settings=settings)
        require_plausible(lifetime.loads.failure_alerts)
        return lifetime

    def proposal(self, dimensions: dict[str, float]) -> NewStudy:
        """Return what `new_study` makes of the hull file with other dimensions."""
        turbine = read_turbine(self.study.turbine)
        depth = self.study.cost.depth
        return propose_study(self.hull_file, turbine, depth, self._rated_height, changes=dimensions)

    def _foundation(self, dimensions: np.ndarray, headings: np.ndarray) -> Foundation:
        """Return the floater of these dimensions; its coefficients always cover all headings."""
        new = self.proposal(self._named(dimensions))
        return Foundation(
            floater=new.platform,
            line_kind=new.moorings.kind,
            sections=new.moorings.sections,
            model=new.model,
        )

    @cached_property
    def _reference(self) -> tuple[np.ndarray, Foundation]:
        dimensions = np.array([self.study.dimensions[name][0] for name in self.names])
        return dimensions, self._foundation(dimensions, HEADINGS)

    def _hull_inputs(self) -> tuple:
        return self._rated_height, self.hull_file.read_text(encoding="utf-8")

    def _hull_text(self, dimensions: np.ndarray, hull: Hull, title: str) -> str:
        return changed_hull(self.hull_file, self._named(dimensions))

    @cached_property
    def _rated_height(self) -> float:
        """Significant wave height for which moorings are proposed [m]."""
        cases = initial_cases(read_turbine(self.study.turbine), self.study.site)
        return cases[1]["significant_height"]
