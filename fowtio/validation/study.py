"""All comparisons that a study names: time series, decay tests and its options."""

from __future__ import annotations

from dataclasses import dataclass

from fowtio.alerts import Alert, by_severity, concerning, require_plausible
from fowtio.analysis.assembly import Assembly, assemble_study
from fowtio.checks import assembly_alerts
from fowtio.errors import CaseError, Problem
from fowtio.report.table import Table
from fowtio.study.case import Study
from fowtio.validation.choices import (
    DragComparison,
    TowerComparison,
    choice_tables,
    compare_drag_models,
    compare_tower_loads,
)
from fowtio.validation.comparison import validate
from fowtio.validation.decay import DecayComparison, compare_decay
from fowtio.validation.results import WAVES, Validation
from model.describe import brief_repr


@dataclass(frozen=True, eq=False, kw_only=True)
class StudyValidation:
    """A study against all of its references.

    Attributes
    ----------
    tower_loads : tuple of TowerComparison
        Both empty unless asked for.
    """

    assembly: Assembly
    comparisons: tuple[Validation, ...]
    decays: tuple[DecayComparison, ...] = ()
    drag_models: tuple[DragComparison, ...] = ()
    tower_loads: tuple[TowerComparison, ...] = ()

    __repr__ = brief_repr

    @property
    def passed(self) -> bool:
        """Whether everything is within its tolerance and the reference data have no error."""
        return all(c.passed for c in self.comparisons) and all(d.passed for d in self.decays)

    @property
    def alerts(self) -> tuple[Alert, ...]:
        """Warnings about the model in the compared load cases."""
        alerts = concerning(assembly_alerts(self.assembly), (c.state for c in self.comparisons))
        return tuple(by_severity([*alerts, *(a for c in self.comparisons for a in c.alerts)]))

    @property
    def choice_tables(self) -> tuple[Table, ...]:
        """Tables of drag models and tower loads."""
        return choice_tables(self.drag_models, self.tower_loads)


def validate_study(
    study: Study, *, quadratic_drag: bool = True, choices: bool = False
) -> StudyValidation:
    """Compare a study with all references that it names.

    Parameters
    ----------
    quadratic_drag : bool
        Also solve every wave record with quadratic drag.
    choices : bool
        Also compare all drag models, and both ways to the tower-base loads.

    Raises
    ------
    CaseError, ModelError, FormatError
        The study names no reference, cannot be built, or a reference cannot be compared.
    """
    if not study.references and not study.decays:
        text = "the study names no reference time series (table NRef)"
        raise CaseError([Problem(text, study.path)])
    assembly = assemble_study(study)
    require_plausible(assembly_alerts(assembly))
    comparisons = tuple(
        validate(assembly, reference, quadratic_drag=quadratic_drag)
        for reference in study.references
    )
    decays = tuple(compare_decay(assembly, d) for d in study.decays)
    if not choices:
        return StudyValidation(assembly=assembly, comparisons=comparisons, decays=decays)
    in_waves = [r for r, c in zip(study.references, comparisons, strict=True) if c.kind == WAVES]
    return StudyValidation(
        assembly=assembly,
        comparisons=comparisons,
        decays=decays,
        drag_models=compare_drag_models(assembly, in_waves[0]) if in_waves else (),
        tower_loads=tuple(row for c in comparisons for row in compare_tower_loads(assembly, c)),
    )
