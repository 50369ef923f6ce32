"""All comparisons that a study names: time series, decay tests and its options."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, replace
from math import inf
from typing import TypeVar

from fowtio.alerts import PASS, Alert, by_severity, concerning, require_plausible
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.errors import CaseError, Problem
from fowtio.results.checks import assembly_alerts
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.references import CALIBRATION, VALIDATION, DecayReference, Reference
from fowtio.study.study_file import Study
from fowtio.validation.comparison import validate
from fowtio.validation.decay import DecayComparison, compare_decay
from fowtio.validation.reference.records import check_recorded_sea
from fowtio.validation.results import Case, Validation, verdict_of
from fowtio.validation.tables import channel_tables
from model.describe import brief_repr

Row = TypeVar("Row", Reference, DecayReference)


@dataclass(frozen=True, eq=False, kw_only=True)
class StudyValidation:
    """A study against all of its references."""

    assembly: OperatingPoints
    comparisons: tuple[Validation, ...]
    decays: tuple[DecayComparison, ...] = ()

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        numbered, count = [], Counter[str]()
        for c in self.comparisons:
            count[c.case] += 1
            c = replace(c, suffix=f" ({count[c.case]})" if count[c.case] > 1 else "")
            numbered.append(replace(c, tables=channel_tables(c)))
        object.__setattr__(self, "comparisons", tuple(numbered))

    @property
    def evidence(self) -> list[Case]:
        """All references, then all decay tests."""
        return [c.evidence for c in self.comparisons] + [d.evidence for d in self.decays]

    def cases(self, use: str = VALIDATION) -> list[Case]:
        """Return the references and decay tests of validation or of calibration."""
        return [case for case in self.evidence if case.use == use]

    @property
    def verdict(self) -> str:
        """The verdict on the validation cases: "pass", "fail" or "inconclusive"."""
        return verdict_of(self.cases())

    @property
    def passed(self) -> bool:
        """Whether the verdict is a pass."""
        return self.verdict == PASS

    @property
    def alerts(self) -> tuple[Alert, ...]:
        """Warnings about the model in the compared load cases."""
        alerts = concerning(assembly_alerts(self.assembly), (c.case for c in self.comparisons))
        return tuple(by_severity([*alerts, *(a for c in self.comparisons for a in c.alerts)]))


def validate_study(study: Study, *, quadratic_drag: bool = True) -> StudyValidation:
    """Compare a study with all references that it names.

    Parameters
    ----------
    quadratic_drag : bool
        Also solve every wave record with quadratic drag.

    Raises
    ------
    CaseError, ModelError, FormatError
        The study names no reference, cannot be built, or a reference cannot be compared.
    """
    study.require_one_floater()
    if not study.references and not study.decays:
        text = "the study names no reference time series (table REFERENCES)"
        raise CaseError([Problem(text, study.path)])
    assembly = assemble_study(study)
    for reference in study.references:
        check_recorded_sea(assembly.model, assembly.named_case(reference.case), reference)
    require_plausible(assembly_alerts(assembly))
    comparisons = tuple(
        validate(assembly, with_use(reference, study), quadratic_drag=quadratic_drag)
        for reference in study.references
    )
    decays = tuple(compare_decay(assembly, with_use(d, study)) for d in study.decays)
    return StudyValidation(assembly=assembly, comparisons=comparisons, decays=decays)


def with_use(reference: Row, study: Study) -> Row:
    """A reference that shares data with a calibration case is a calibration case too."""
    rows: list[Reference | DecayReference] = [*study.references, *study.decays]
    for other in (r for r in rows if r.use == CALIBRATION):
        (a, b), (c, d) = (r.window or (-inf, inf) for r in (reference, other))
        same = set(other.files) & set(reference.files) and other.sheet == reference.sheet
        if same and max(a, c) < min(b, d):
            return replace(reference, use=CALIBRATION)
    return reference
