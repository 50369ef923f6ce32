"""Report, workbook, figures and tables of a study against its references."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

import numpy as np

from fowtio import __version__
from fowtio.alerts import FAIL, INCONCLUSIVE, notes_of, with_count
from fowtio.atomic import copy_path, slug, unused_name
from fowtio.formats.csv_file import write_csv
from fowtio.lazy import pd
from fowtio.progress import RESULT, log
from fowtio.report.document import (
    Block,
    Bullets,
    Cover,
    Document,
    Figures,
    HeatMap,
    Rows,
    Section,
    Sheet,
)
from fowtio.report.drawing import Drawing
from fowtio.report.table import Table, columns
from fowtio.report.workbook import Numbers
from fowtio.results.checks import operating_point_alerts
from fowtio.results.inputs import analysis_provenance, turbine_statement
from fowtio.results.model_tables import assumptions, conditions_label
from fowtio.results.report.check_and_modes import model_contents
from fowtio.study.building.source import source_of
from fowtio.study.references import CALIBRATION, VALIDATION
from fowtio.study.study_file import Study
from fowtio.validation import overlays, tables
from fowtio.validation.causes import report as causes
from fowtio.validation.coverage import not_covered
from fowtio.validation.criteria import DECAY, PREDICTION, RAO, REPLAY, Check, largest
from fowtio.validation.differences import Compared
from fowtio.validation.figures import drawings
from fowtio.validation.groups import group_table, group_verdicts
from fowtio.validation.inference import report as inferred
from fowtio.validation.overview import case_overview, heat_map, tolerances
from fowtio.validation.results import Case, SpectralValidation, Validation, as_flag
from fowtio.validation.statements import (
    CRITERIA,
    METHOD,
    PREDICTION_AND_REPLAY,
    brief_verdict,
    coverage_remark,
    headline,
    limits,
    main_verdict,
    reference_program,
    verdict_remarks,
)
from fowtio.validation.study import StudyValidation, explained
from fowtio_model.environment.current import current_velocity

MEANING = {
    "verdict": "pass, fail or inconclusive: the worst of the groups in all validation cases",
    "lacking": "what the records have and the model lacks; its group cannot pass",
    "passed": "true for pass, false for fail, otherwise null",
    "rao_error": (
        "error of the RAO magnitudes over all frequencies, both estimated in the recorded waves; in"
        " turbulence or several wave headings, that of the roots of the spectra"
    ),
    "rao_bands": "the errors of magnitude and phase [rad] in each band, which are the ones judged",
    "prediction": "the result of fowtio run",
    "replay": (
        "the model with the inputs that replay_takes_from_reference lists; std_error, mean_error"
        " and the other statistics directly under a channel are those of the replay"
    ),
    "causes": (
        "changes of the study with which a failing load case fails fewer checks, the best first;"
        " only an established one is stated as the cause"
    ),
    "in_each_record": "the replay of each file",
    "interval_in_records": "1.96 standard errors of std_error",
    "interval": (
        "of a check, the 95 % interval of its error; of a channel, 1.96 standard errors of"
        " prediction.std_error"
    ),
}
_DETAILED_CASES = 8  # have figures of all channels; a report with more would be too large to send
_NOT_PRINTED = (
    "The PDF gives the RAOs and spectra of the main channels only. The other channels are at the"
    " end of the HTML version of this report, and their numbers are in the workbook."
)
_IN_REGULAR_WAVES, _DECAYS = Figures(names=[overlays.IN_REGULAR_WAVES]), Figures(group="decays")
_SIGNATURES = Table(
    name="signatures",
    title="Signatures",
    columns=columns("Role | Name | Date | Signature"),
    rows=tuple((role, "", "", "") for role in ("Prepared by", "Reviewed by", "Approved by")),
)


def validation_document(study: StudyValidation, *, strict: bool = False) -> Document:
    """Return the report of a validation. With `strict`, an inconclusive one gives exit status 3."""
    source = source_of(study.operating_points.model)
    assert source is not None  # references belong to a study file
    # Cases to which coefficients were fitted get a verdict of their own.
    fitted = study.cases(CALIBRATION)
    cases = study.cases() + fitted
    of_fitted = [headline(study, CALIBRATION)] if fitted else []
    groups = group_table(study.groups)
    deck = f", OpenFAST deck {source.deck.path.name}" if source.deck else ""
    # As one of the results, the study of the records is removed with them.
    path = source.study.path
    written_study = {path.name: partial(copy_path, path)} if study.inferred else {}
    return Document(
        name="validation",
        title=_title(study, source.study),
        cover=Cover(
            kind="Validation report",
            origin=f"Study {source.study.path.name}{deck}",
            commission=source.study.commission,
            lead=_lead(study),
            verdicts=[main_verdict(study), *of_fitted],
            opening=[
                groups,
                coverage_remark(study),
                _cover_figure(study),
                " ".join(verdict_remarks(study)),
            ],
            tables=[_overview(study)],
            one_page=True,
        ),
        provenance=analysis_provenance(study.operating_points, "validate", "validation"),
        alerts=study.alerts,
        summary=[
            inferred.conditions_table(study.inferred),
            inferred.assumptions(study.inferred) or None,
            Bullets("", inferred.remarks(study.inferred)),
            tables.findings(cases),
            PREDICTION_AND_REPLAY,
            tables.summary(_all_compared(study)),
            groups,
            causes.causes_table(study.comparisons),
            *(f"{v.title}. {v.reason}" for v in (*of_fitted, brief_verdict(study))),
        ],
        sections=_sections(study, cases),
        closing=[f"To change the conditions, edit {source.study.path} and validate that study."]
        if study.inferred
        else (),
        drawings=partial(_drawings, study),
        sheets=_sheets(study, cases),
        attachments=_spectra_files(study) | written_study,
        data=_data(study),
        passed=study.passed if strict else study.verdict != FAIL,
    )


def reported_early(
    study: StudyValidation, write: Callable[[Document], Document], jobs: int = 1
) -> StudyValidation:
    """Return a validation with the causes of its failures, after announcing it without them.

    The search takes long, so `write` receives the report first, and an interruption loses nothing.
    """
    if not any(comparison.failures for comparison in study.comparisons):
        return study
    verdict = brief_verdict(study)
    log.log(RESULT, f"{verdict.title}. {verdict.reason}")
    report = next(f for f in write(validation_document(study)).files if f.suffix == ".html")
    log.log(RESULT, f"{report} is written. The search for causes follows, and may be interrupted.")
    return explained(study, jobs)


def _validation_first(study: StudyValidation) -> list[Validation]:
    return sorted(study.comparisons, key=lambda c: c.reference.use == CALIBRATION)


def _all_compared(study: StudyValidation) -> list[Compared]:
    return [*study.compared(VALIDATION), *study.compared(CALIBRATION)]


def _spectra_files(study: StudyValidation) -> dict[str, Callable[[Path], None]]:
    """Return the writer of a CSV file for each load case that has spectra, by the file's name."""
    by_stem: dict[str, SpectralValidation] = {}
    for comparison in _spectral(study):
        by_stem[unused_name(f"{slug(comparison.title)}_{comparison.kind}", by_stem)] = comparison
    return {
        f"{stem}.csv": partial(_write_csv, tables.spectra_numbers(comparison))
        for stem, comparison in by_stem.items()
    }


def _overview(study: StudyValidation) -> HeatMap:
    channels = [*overlays.main_channels(study.comparisons), *(d.channel for d in study.decays)]
    return case_overview(_all_compared(study), list(dict.fromkeys(channels)))


def _title(validation: StudyValidation, study: Study) -> str:
    title, program = study.title or study.path.stem, reference_program(validation)
    is_file_name = study.deck is not None and title == study.deck.stem
    return f"fowtio against {program}: {title}" if is_file_name and program else title


def _lead(study: StudyValidation) -> str:
    """Return the opening paragraph: what was compared, and what was assumed."""
    counts = {use: len(study.cases(use)) for use in (VALIDATION, CALIBRATION)}
    cases = " and ".join(with_count(n, f"{use} case") for use, n in counts.items() if n)
    records = sum(len(comparison.files) for comparison in study.comparisons) + len(study.decays)
    sentences = [
        f"This report compares the frequency-domain model of fowtio {__version__} with"
        f" {reference_program(study) or 'reference data'} in {cases}, from"
        f" {with_count(records, 'record')}."
    ]
    model = study.operating_points.model
    if (source := source_of(model)) and source.study.linearisations:
        sentences.append(turbine_statement(model))
    if model.changes:
        sentences.append(
            f"The model was changed in Python ({', '.join(model.changes)}), and the study file"
            " lacks these changes."
        )
    assumed = dict.fromkeys(name for case in study.inferred for name in case.assumptions)
    if assumed:
        sentences.append(f"Section 1 lists what had to be assumed: {', '.join(assumed)}.")
    return " ".join([*sentences, PREDICTION_AND_REPLAY])


def _spectral(study: StudyValidation) -> list[SpectralValidation]:
    return [c for c in _validation_first(study) if isinstance(c, SpectralValidation)]


def _cover_figure(study: StudyValidation) -> Figures:
    """Return the figure that opens the report.

    It shows the load case with the most failures. Without failures it shows RAOs if there are any,
    and prefers long records.
    """

    def interest(case: SpectralValidation) -> tuple[int, bool, float]:
        return case.failures, case.replay.rao is not None, len(case.files) * case.duration

    if spectral := _spectral(study):
        validating = [c for c in spectral if c.reference.use == VALIDATION] or spectral
        return Figures(group=overlays.overlay_group(max(validating, key=interest)))
    return _IN_REGULAR_WAVES if study.comparisons else _DECAYS


def _unless_on_cover(study: StudyValidation, figure: Figures) -> Figures | None:
    return None if figure == _cover_figure(study) else figure


def _drawings(study: StudyValidation) -> Iterator[Drawing]:
    program = reference_program(study) or "reference"
    yield from (overlays.overlay(comparison, program) for comparison in _spectral(study))
    yield from overlays.regular_waves(study.comparisons, program)
    yield from overlays.over_wind_speed(study, program)
    worst_first = sorted(study.comparisons, key=lambda c: -c.failures)
    for comparison in worst_first[:_DETAILED_CASES]:
        if isinstance(comparison, SpectralValidation):
            yield from overlays.phases(comparison, program)
            yield overlays.excerpt(comparison, program)
    yield from drawings(worst_first[:_DETAILED_CASES], study.decays)


def _largest_errors(cases: Sequence[Case]) -> dict[str, tuple[str, Check]]:
    """Case and check with the largest error of the RAOs and the prediction, by quantity."""
    titles = {c: case.title for case in cases for c in case.checks if c.stage != REPLAY}
    quantities = dict.fromkeys(check.quantity for check in titles)
    worst_checks = [largest(c for c in titles if c.quantity == quantity) for quantity in quantities]
    return {check.quantity: (titles[check], check) for check in worst_checks if check}


def _sections(study: StudyValidation, cases: Sequence[Case]) -> list[Section]:
    """Return the sections of the validation report in their order."""
    comparisons = _validation_first(study)
    decays = study.decays
    options = study.operating_points.model.options
    settings = (
        f"The model uses DragModel {options.drag_model}, LowFreqExctn"
        f" {options.low_frequency_excitation}, WindSpectrum {options.wind_spectrum} and"
        f" WindAveraging {options.wind_averaging}."
    )
    model: list[Block] = [
        replace(model_contents(study.operating_points), title="Contents of the model"),
        Bullets(
            "Assumptions", assumptions(study.operating_points.model, study.operating_points.cases)
        ),
        Bullets("Notes on the input", notes_of(operating_point_alerts(study.operating_points))),
    ]
    conditions: list[Block] = [
        inferred.conditions_table(study.inferred),
        inferred.origins_table(study.inferred),
        Bullets("Remarks on the input files", inferred.remarks(study.inferred)),
    ]
    heat_maps = [heat_map(cases, stage) for stage in (RAO, PREDICTION, REPLAY, DECAY)]

    return [
        Section("Conditions of the records", conditions),
        Section(
            "Differences and their causes",
            [
                causes.causes_table(comparisons),
                Bullets("What was tried", causes.tried(comparisons)),
                causes.differences_table(comparisons, FAIL) or "No channel of a load case fails.",
            ],
            fold=[causes.differences_table(comparisons, INCONCLUSIVE)],
        ),
        Section(
            "Errors of all channels",
            [
                headline(study).reason,
                tables.summary(_all_compared(study)),
                *heat_maps,
                _NOT_PRINTED if comparisons else None,
            ],
        ),
        *_main_channels(study),
        Section("Statistics over the wind speed", [Figures(names=[overlays.OVER_WIND])]),
        Section("Decay tests", (tables.decay_table(decays), _unless_on_cover(study, _DECAYS))),
        Section("Model", model),
        Section(
            "Acceptance criteria",
            [Bullets("", CRITERIA), tolerances(cases)],
            fold=[tables.all_checks(cases)],
        ),
        Section("Limits of this validation", [Bullets("", limits(study))]),
        Section(
            "Reference data",
            [tables.findings(cases) or "No fault was found in the reference data."],
        ),
        Section("Method", (Bullets("", [*METHOD, causes.METHOD]), settings)),
        Section("Review", [_SIGNATURES]),
        *(_case_section(study, comparison) for comparison in comparisons),
    ]


def _main_channels(study: StudyValidation) -> Iterator[Section]:
    """Yield for each load case its statistics, RAOs or spectra, phases and time series."""
    program = reference_program(study).partition(" ")[0] or "reference"
    failing_first = sorted(
        study.comparisons, key=lambda c: (c.evidence.use == CALIBRATION, -c.failures)
    )
    for comparison in failing_first:
        content = [
            tables.main_values(comparison, overlays.main_channels([comparison]), program),
            _unless_on_cover(study, Figures(group=overlays.overlay_group(comparison))),
            Figures(group=overlays.main_group(comparison)),
        ]
        yield Section(f"Main channels: {comparison.title}", content, case=comparison.title)
    yield Section("RAOs in regular waves", [_unless_on_cover(study, _IN_REGULAR_WAVES)])


def _conditions(study: StudyValidation, comparison: Validation) -> str:
    """Describe the sea, wind, shear and surface current of a compared load case in one line."""
    case = study.operating_points.named_case(comparison.case)
    model = study.operating_points.model
    text = conditions_label(case)
    if case.wind_speed:
        text += f", shear exponent {model.shear if case.shear is None else case.shear:g}"
    current = case.current or model.current
    if current is None or current.still:
        return f"{text}; no current"
    return f"{text}; current of {np.linalg.norm(current_velocity(current, 0.0)):.3g} m/s"


def _case_section(study: StudyValidation, comparison: Validation) -> Section:
    """Return the section with the details of one load case, which is not printed."""
    conditions = ("Conditions", _conditions(study, comparison))
    content: list[Block] = [
        Rows("Reference data", [conditions, *tables.provenance(comparison)]),
        *comparison.tables,
        Figures(group=f"RAOs {comparison.title}"),
        Figures(group=f"validation {comparison.title}"),
    ]
    title = f"{comparison.heading}: {comparison.verdict}"
    return Section(
        title, content, fold=tables.details(comparison), printed=False, case=comparison.title
    )


def _sheets(study: StudyValidation, cases: Sequence[Case]) -> list[Sheet]:
    """Return the sheets of the workbook, each as its title and its contents."""
    sheets: list[Sheet] = [
        ("Overview", [group_table(study.groups), tables.summary(_all_compared(study))]),
        ("Checks", [tables.all_checks(cases)]),
        ("Causes", [causes.causes_table(study.comparisons)]),
        (
            "Differences",
            [causes.differences_table(study.comparisons, v) for v in (FAIL, INCONCLUSIVE)],
        ),
        (
            "Conditions",
            [inferred.conditions_table(study.inferred), inferred.origins_table(study.inferred)],
        ),
        ("Reference data", [tables.findings(cases)]),
    ]
    for c in _validation_first(study):
        sheets.append((c.title, [*c.tables, *tables.details(c)]))
        if isinstance(c, SpectralValidation):
            sheets.append((f"{c.title} numbers", tables.spectra_numbers(c)))
    return [*sheets, ("Decay tests", [tables.decay_table(study.decays)])]


def _write_csv(numbers: Numbers, path: Path) -> None:
    write_csv(pd.DataFrame(numbers.values, columns=list(numbers.headings)), path, digits=6)


def _data(study: StudyValidation) -> dict:
    """Return the JSON document of a validation; `channels` are those of the first reference."""
    references = [_reference(c) for c in study.comparisons]
    return {
        "units": {"errors": "fraction", "segment": "s", "prediction_duration": "s"},
        "meaning": MEANING,
        "channels": references[0]["channels"] if references else {},
        "verdict": study.verdict,
        "passed": as_flag(study.verdict),
        "headline": f"{brief_verdict(study).reason} {headline(study).reason}",
        "groups": {verdict.group: verdict for verdict in study.groups},
        "largest_errors": {
            quantity: {"case": title, "channel": check.channel, "error": check.error}
            for quantity, (title, check) in _largest_errors(study.cases()).items()
        },
        "criteria": CRITERIA,
        "limits": limits(study),
        "not_covered": not_covered(study),
        "reference_program": reference_program(study) or None,
        "conditions": [inferred.conditions_data(case) for case in study.inferred],
        "not_compared": [{"files": n.files, "reason": str(n.error)} for n in study.not_compared],
        "references": references,
        "decays": {d.channel: d for d in study.decays},
        "decay_tests": [{"channel": d.channel, "result": d} for d in study.decays],
    }


def _reference(comparison: Validation) -> dict:
    """Return one comparison for the JSON document; entries that need spectra may be None."""
    spectral = comparison if isinstance(comparison, SpectralValidation) else None
    return {
        "state": comparison.case,
        "kind": comparison.kind,
        "use": comparison.reference.use,
        "verdict": comparison.verdict,
        "passed": as_flag(comparison.verdict),
        "groups": {verdict.group: verdict for verdict in group_verdicts([comparison])},
        "lacking": comparison.lacking,
        "tolerance": comparison.reference.tolerance,
        "provenance": dict(tables.provenance(comparison)),
        "files": comparison.files,
        "channels": {c.name: c for c in comparison.channels},
        "constant_channels": {c.name: c for c in comparison.constant},
        "channels_without_counterpart": comparison.unmatched,
        "channels_missing": comparison.missing,
        "findings": comparison.findings,
        "differences": comparison.differences,
        "causes": comparison.causes,
        "changes_tried": comparison.search.tried if comparison.search else (),
        "changes_not_tried": comparison.search.untried if comparison.search else (),
        "prediction_duration": comparison.prediction_duration,
        "replay_takes_from_reference": spectral.replay.from_reference if spectral else (),
        "averages": spectral and spectral.estimate.averages,
        "segment": spectral and spectral.estimate.segment,
        "wave_std_error": spectral and spectral.wave_error,
        "hub_wind_std_error": spectral and spectral.wind_error,
        "rotor_wind_std_error": spectral and spectral.rotor_wind_error,
        "rotor_wind_found_from": spectral and spectral.replay.rotor_wind_source,
    }
