"""The result of a calibration: coefficients, verdict, alerts and the calibrated study."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

import numpy as np

from fowtio.alerts import FAIL, INCONCLUSIVE, PASS, WARNING, Alert
from fowtio.analysis.model import Model
from fowtio.atomic import write_file
from fowtio.study.building.source import source_of
from fowtio.study.parts import COEFFICIENTS, Coefficient
from fowtio.study.schemas.writing import EditedFile
from fowtio.study.study_file import STUDY_FILE, Study
from fowtio.validation.calibration.estimation import ParameterEstimate
from fowtio.validation.criteria import REPLAY, worst
from fowtio.validation.results import Case
from fowtio.validation.study import StudyValidation, validate_study
from fowtio_model.describe import brief_repr, reported
from fowtio_model.reuse import cached_property

IDENTIFIED, UPPER_LIMIT, UNIDENTIFIED = "identified", "upper limit", "not identified"
SIGNIFICANCE = 0.01  # of the χ² test
CORRELATED = 0.95  # the interval is then three times as wide as with the other coefficient known


@dataclass(frozen=True, kw_only=True)
class FittedCoefficient:
    """A coefficient before and after the fit, with its 95 % interval, in SI units.

    `status` is UPPER_LIMIT if the interval reaches the lower bound, and UNIDENTIFIED if it reaches
    the upper bound.
    """

    name: str
    unit: str
    initial: float
    value: float
    low: float
    high: float
    status: str

    @classmethod
    def of(
        cls, row: Coefficient, initial: float, estimate: ParameterEstimate, k: int
    ) -> FittedCoefficient:
        """Return parameter k of an estimate, rounded to the five digits of the study file.

        If the confidence interval reaches the coefficient's minimum, the data give only an upper
        limit. If it reaches the maximum, the coefficient is unidentified.
        """
        low, high = estimate.interval[k].tolist()
        status = UPPER_LIMIT if np.isclose(low, row.minimum, atol=0) else IDENTIFIED
        return cls(
            name=row.name,
            unit=row.unit,
            initial=float(initial),
            value=min(max(float(f"{estimate.value[k]:.5g}"), row.minimum), row.maximum),
            low=low,
            high=high,
            status=UNIDENTIFIED if np.isclose(high, row.maximum, atol=0) else status,
        )


@dataclass(frozen=True)
class Change:
    """A statistic of a case: the reference and the predictions before and after the fit, in SI."""

    case: str
    use: str
    channel: str
    quantity: str
    unit: str
    reference: float
    before: float
    after: float

    @reported
    def error_before(self) -> float:
        """Relative to the magnitude of the reference."""
        return (self.before - self.reference) / abs(self.reference)

    @reported
    def error_after(self) -> float:
        """Relative to the magnitude of the reference."""
        return (self.after - self.reference) / abs(self.reference)


@dataclass(frozen=True, eq=False, kw_only=True)
class Calibration:
    """The result of `calibrate`.

    Attributes
    ----------
    model : Model
        With the fitted coefficients, for `analyse` and the other functions.
    coefficients : tuple of FittedCoefficient
        Each has `name`, `unit`, `initial`, `value`, `status` and the 95 % interval `low`, `high`.
    estimate : ParameterEstimate
        With `correlation`, `chi_square` and its degrees of `freedom`.
    changes : tuple of Change
        Statistics of all cases, with `error_before` and `error_after`.
    fitted_channels : mapping
        By the index of a case among the references followed by the decay tests.
    arguments : tuple of str
        The options of the equivalent command.
    """

    model: Model
    coefficients: tuple[FittedCoefficient, ...]
    estimate: ParameterEstimate
    changes: tuple[Change, ...]
    fitted_channels: Mapping[int, Sequence[str]]
    arguments: tuple[str, ...]

    __repr__ = brief_repr

    @property
    def study(self) -> Study:
        """The study with the coefficients, in which the calibration cases are marked."""
        source = source_of(self.model)
        assert source is not None
        return source.study

    @cached_property
    def validation(self) -> StudyValidation:
        """The calibrated model against all references; calibration cases do not count."""
        return validate_study(self.study, quadratic_drag=False, causes=False)

    @property
    def fitted_cases(self) -> list[Case]:
        """The calibration cases with the checks of σ, period and damping of the fitted channels."""
        # The evidence has one case with its checks for each reference and decay test of the study.
        evidence = self.validation.evidence
        cases = []
        for k, names in self.fitted_channels.items():
            fitted_checks = (
                c for c in evidence[k].checks if c.channel in names and c.stage != REPLAY
            )
            checks = tuple(c for c in fitted_checks if c.quantity in ("std", "period", "damping"))
            cases.append(evidence[k]._replace(checks=checks, lacking=()))
        return cases

    @property
    def verdict(self) -> str:
        """The quality of the fit: "pass", "fail" or "inconclusive". It is no validation."""
        return worst((verdict for verdict, _ in self._objections()), PASS)

    @property
    def reasons(self) -> list[str]:
        """Why the fit does not pass."""
        return [text for _, text in self._objections()]

    def _objections(self) -> Iterator[tuple[str, str]]:
        """Yield a verdict and a sentence for each reason why the fit does not pass."""
        if not self.estimate.converged:
            yield FAIL, "The fit has not converged."
        for case in self.fitted_cases:
            if case.has_errors:
                yield FAIL, f"The reference data of {case.title} have errors."
            for c in (c for c in case.checks if c.verdict in (FAIL, INCONCLUSIVE)):
                text = f"The {c.label} of {c.channel} in {case.title} is {100 * c.error:+.1f} % off"
                yield c.verdict, f"{text} ({c.reason or 'outside the tolerance'})."
        if self.estimate.probability < SIGNIFICANCE:
            text = "The residuals exceed their standard errors, so the coefficients may compensate"
            yield INCONCLUSIVE, f"{text} for another error of the model."
        if names := [c.name for c in self.coefficients if c.status == UNIDENTIFIED]:
            yield INCONCLUSIVE, f"The data give no upper limit of {', '.join(names)} below Max."

    @property
    def alerts(self) -> list[Alert]:
        """Warnings about coefficients that the data cannot separate or may bias."""
        return list(self._doubts())

    def _doubts(self) -> Iterator[Alert]:
        names = [c.name for c in self.coefficients]
        correlation = self.estimate.correlation
        # A strong correlation is not reported if both coefficients are identified nevertheless.
        pairs = [
            f"{names[i]} from {names[j]} (correlation {correlation[i, j]:.2f})"
            for i, j in np.argwhere(np.abs(np.triu(correlation, 1)) > CORRELATED)
            if {self.coefficients[i].status, self.coefficients[j].status} != {IDENTIFIED}
        ]
        if pairs:
            text = (
                "Some coefficients are uncertain, because the data hardly separate"
                f" {', '.join(pairs)}."
            )
            remedy = "Add a case with another amplitude, or fit only one coefficient of a pair."
            yield Alert(severity=WARNING, code="identifiability", message=text, remedy=remedy)

        zero = ", ".join(c.name for c in self.coefficients if c.value == 0)
        if zero and self.estimate.probability < SIGNIFICANCE:
            text = f"The fit is poor with {zero} at zero; negative damping is not allowed."
            remedy = "Fit the drag of the members, or look for a missing excitation."
            yield Alert(severity=WARNING, code="zero_damping", message=text, remedy=remedy)

        fitted = {r.case for k, r in enumerate(self.study.references) if k in self.fitted_channels}
        windy = [c.name for c in self.study.cases if c.name in fitted and c.turbulence]
        if windy:
            text = (
                "The coefficients may be biased and their intervals too narrow, because errors of"
                f" the wind loads in {', '.join(windy)} enter the fit."
            )
            remedy = "Prefer tests without wind."
            yield Alert(severity=WARNING, code="calibration_in_wind", message=text, remedy=remedy)

    def study_text(self, folder: Path) -> str:
        """Return the text of the calibrated study file, with paths that are valid from `folder`.

        It has the original values, the new Use of each case and a new table COEFFICIENTS.
        """
        file = EditedFile.for_folder(STUDY_FILE, self.study.path, folder)
        for table, rows in (("references", self.study.references), ("decays", self.study.decays)):
            file.set_column(table, "Use", {row.line: row.use for row in rows if row.line})
        cases = "; ".join(case.title for case in self.fitted_cases)
        comments = [f"Fitted to {cases}. Fit: {self.verdict}. 95 % intervals:"] + [
            f"  {c.name} from {c.low:.3g} to {c.high:.3g} ({c.unit}), {c.status}"
            for c in self.coefficients
        ]
        values = [asdict(row) for row in self.study.parts.coefficients]
        file.set_table(COEFFICIENTS, values, comments)
        return file.text()

    def write_study(self, path: str | Path) -> Path:
        """Write a copy of the study file with the coefficients and the marked calibration cases.

        Its paths lead to the original files. Other changes made in Python are not written.
        """
        return write_file(path, self.study_text(Path(path).parent))
