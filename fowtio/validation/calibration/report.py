"""The report of a calibration: the fit, followed by the validation of the calibrated study."""

from __future__ import annotations

import shlex
from dataclasses import replace
from math import isfinite
from pathlib import Path

from fowtio.alerts import FAIL, PASS, Verdict
from fowtio.atomic import write_file
from fowtio.errors import ModelError
from fowtio.report.document import Bullets, Document, Section, Verbatim
from fowtio.report.quantities import display_unit
from fowtio.report.table import Table, table_of, transposed
from fowtio.validation.calibration.observations import MODEL_ERROR
from fowtio.validation.calibration.results import UPPER_LIMIT, Calibration
from fowtio.validation.report import validation_document
from fowtio.validation.results import as_flag
from fowtio.validation.statements import COLOURS, PREDICTION_AND_REPLAY, headline
from fowtio.validation.tables import findings

METHOD = (
    "The coefficients minimise χ², the sum of the squared residuals over their standard errors. "
    "No coefficient can be negative.",
    "A decay test contributes its damping ratio at two amplitudes. A record contributes σ of the "
    "platform motions in frequency bands. Periods and means are not fitted.",
    f"The standard errors combine noise or sampling with a model error of {100 * MODEL_ERROR:g} %.",
    "The intervals are profile intervals of the linearised problem, widened if χ² exceeds its "
    "degrees of freedom. They do not cover missing physics or scale effects.",
)


def study_path(study: Path, folder: Path) -> Path:
    """Return the path of the calibrated study; raise ModelError if it would replace its source."""
    path = folder / f"{study.stem.removesuffix('_calibrated')}_calibrated.fowt"
    if path.resolve() == study.resolve():
        raise ModelError(f"the calibrated study would replace {study}; choose another folder (-o)")
    return path


def calibration_document(result: Calibration, path: Path) -> Document:
    """Return the report of a calibration, which extends the validation report of the new model.

    The calibrated study file is an attachment; `path` is where it will be written.
    """
    validation = validation_document(result.validation)
    study_text = result.study_text(path.parent)
    assert validation.cover is not None
    verdicts = [_fit_verdict(result), headline(result.validation)]
    coefficients = _coefficients(result)
    changes = _changes(result)
    cases = "; ".join(case.title for case in result.fitted_cases)
    lead = f"The coefficients were fitted to {cases}."
    advice = _advice(result)
    command: list[str | Path] = ["fowtio", "calibrate", result.study.path]
    command += shlex.split(" ".join(result.arguments))
    return replace(
        validation,
        name="calibration",
        cover=replace(
            validation.cover,
            kind="Calibration report",
            lead=f"{lead} The calibrated study is {path.name}. {PREDICTION_AND_REPLAY}",
            verdicts=verdicts,
            tables=[coefficients, *validation.cover.tables],
        ),
        provenance=replace(validation.provenance, command=command),
        alerts=[*result.alerts, *validation.alerts],
        summary=[
            lead,
            replace(coefficients, whole=True),
            findings(result.fitted_cases),
            *(f"{v.title}. {v.reason}" for v in verdicts),
            *advice,
        ],
        closing=[Verbatim(f"Calibrated study: {path}")],
        sections=[
            Section("Calibration", [*advice, changes, Bullets("Method of the fit", METHOD)]),
            *(section for section in validation.sections if section.title != "Review"),
        ],
        sheets=[("Calibration", [coefficients, changes]), *validation.sheets],
        attachments={**validation.attachments, path.name: lambda to: write_file(to, study_text)},
        data=_data(result) | {"study": path, "validation": validation.data},
        passed=result.verdict == PASS and validation.passed,
    )


def _data(result: Calibration) -> dict:
    """Return the result of the fit for the JSON document."""
    return {
        "verdict": result.verdict,
        "passed": as_flag(result.verdict),
        "reasons": result.reasons,
        "calibration_cases": [case.title for case in result.fitted_cases],
        "coefficients": result.coefficients,
        "correlation": result.estimate.correlation,
        "chi_square": result.estimate.chi_square,
        "degrees_of_freedom": result.estimate.freedom,
        "statistics": result.changes,
    }


def _fit_verdict(result: Calibration) -> Verdict:
    estimate = result.estimate
    text = f"χ² is {estimate.chi_square:.1f} for {estimate.freedom} degrees of freedom."
    if not estimate.freedom:
        text = "There are no more data than coefficients, so only other cases can test the fit."
    title, reason = f"Fit: {result.verdict}", " ".join([text, *result.reasons])
    return Verdict(result=COLOURS[result.verdict], title=title, reason=reason)


def _advice(result: Calibration) -> list[str]:
    """Return what to conclude if the fit passes but checks of the validation fail."""
    checks = [check for case in result.validation.cases() for check in case.checks]
    failed = dict.fromkeys(check.channel for check in checks if check.verdict == FAIL)
    if result.verdict != PASS or not failed:
        return []
    fitted = {name for names in result.fitted_channels.values() for name in names}
    groups = {
        "Fitted channels that fail": [name for name in failed if name in fitted],
        "Channels that fail and were not fitted": [name for name in failed if name not in fitted],
    }
    lists = " ".join(f"{label}: {', '.join(names)}." for label, names in groups.items() if names)
    return [
        "The fit covers only the fitted channels of the calibration cases, without their means, so"
        f" it does not validate the model. {lists} For the next steps, see 'Read the result'"
        " on the manual's page 'Validate and calibrate'."
    ]


def _coefficients(result: Calibration) -> Table:
    """Tabulate the initial and fitted coefficients with their 95 % intervals."""
    rows = [
        {
            "Coefficient": c.name,
            "Unit": c.unit,
            "Initial [:.3e]": c.initial,
            "Fitted [:.3e]": c.value,
            "95 % from [:.2e]": c.low,
            "to [:.2e]": c.high if isfinite(c.high) else None,
            "Status": c.status,
        }
        for c in result.coefficients
    ]
    note = ""
    if any(c.status == UPPER_LIMIT for c in result.coefficients):
        note = (
            "With the status 'upper limit', the interval reaches the lower bound: the data do not"
            " need this coefficient, or others can replace it."
        )
    return table_of("coefficients", "Fitted coefficients", transposed(rows), note)


def _changes(result: Calibration) -> Table:
    """Tabulate the error of each statistic before and after the fit."""
    rows = []
    for change in sorted(result.changes, key=lambda change: change.use):
        unit, factor = ("%", 100.0) if change.unit == "-" else display_unit(change.unit)
        rows.append(
            {
                "Use": change.use,
                "Case": change.case,
                "Channel": change.channel,
                "Quantity": change.quantity,
                "Unit": unit,
                "Reference [:.3f]": change.reference * factor,
                "Error before [%:.1f]": 100 * change.error_before,
                "Error after [%:.1f]": 100 * change.error_after,
            }
        )
    return table_of("changes", "The prediction before and after the fit", transposed(rows))
