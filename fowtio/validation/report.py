"""Report, workbook, figures and tables of a study against its references."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from html import escape
from operator import attrgetter
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.alerts import ATTENTION, FAILED, PASSED, Verdict
from fowtio.atomic import atomic_file
from fowtio.formats.series.channels import ERROR
from fowtio.report.document import (
    Block,
    Bullets,
    Card,
    Cover,
    Document,
    Figures,
    Html,
    Section,
    Sheet,
)
from fowtio.report.provenance import input_table, versions
from fowtio.report.quantities import slug
from fowtio.report.workbook import Numbers
from fowtio.results.inputs import input_files, repeat_command
from fowtio.results.tables import conditions_label
from fowtio.validation import tables
from fowtio.validation.figures import drawings, signed_percent
from fowtio.validation.results import (
    FAIL,
    INCONCLUSIVE,
    MEAN,
    NOT_EVALUATED,
    PASS,
    SpectralValidation,
    Validation,
)
from fowtio.validation.study import StudyValidation

MEANING = {
    "prediction": "the result of fowtio run; nothing is taken from the reference",
    "replay": (
        "the model with the inputs that replay_takes_from_reference lists; std_error, mean_error"
        " and the other statistics directly under a channel are those of the replay"
    ),
    "in_each_record": "the replay of each file",
    "from_state": "the name of prediction in version 0.3",
    "in_records": "the name of replay in version 0.3",
    "interval_in_records": (
        "95 % interval of std_error, for what follows neither waves nor wind of the records"
    ),
    "interval": "95 % interval of prediction.std_error that the length of the records allows",
}
METHOD = (
    (
        "Prediction: the result of fowtio run, with nothing taken from the reference. The 95 %"
        " interval is the sampling uncertainty of σ for a Gaussian process with the predicted"
        " spectrum."
    ),
    (
        "Replay: the model is driven by the recorded waves and, if the channels allow it, the"
        " rotor-effective wind speed. This removes most of the sampling error, but also the error"
        " of the wave and turbulence models. Each table lists what is taken from the reference."
    ),
    "σ error: standard deviation of the model over that of the reference, less one.",
    (
        "RAO and spectrum error: √(Σ(a − a_ref)²/Σ a_ref²) of amplitudes over 0.006 to 0.199 Hz,"
        " for RAOs weighted by the energy of the response."
    ),
    (
        "|H|₂ = √(Syy/Sηη) includes all energy, H₁ = Sηy/Sηη the part that follows the waves;"
        " bounds after Bendat and Piersol."
    ),
    "The spectra of the model are seen through the same window as those of the reference.",
    (
        "Mean error: relative to the mean of the reference, or to its standard deviation where that"
        " is larger."
    ),
    (
        "Quadratic drag: the model without linearisation of the drag, driven by the waves of the"
        " reference. Memory: besides, with the radiation kernel of HydroDyn, its length, step and"
        " lag."
    ),
)
_CHECKS = (
    "Checked: signs, units, time axes, wave channels, wave height and period, lengths of the "
    "records, missing "
    "channels, repeated records."
)
_LEGEND = (
    "Errors in per cent are followed by the tolerance. ✓ pass, ▲ inconclusive (the excess is within"
    " the sampling uncertainty), ✕ fail; no sign: not evaluated. The prediction is the result of"
    " fowtio run. The replay uses the recorded waves and wind."
)
_SIGNS = {  # sign, and its colour by that of verdicts
    PASS: ("✓", PASSED),
    INCONCLUSIVE: ("▲", ATTENTION),
    FAIL: ("✕", FAILED),
    NOT_EVALUATED: ("", ""),
}


def validation_document(study: StudyValidation) -> Document:
    """Return all comparisons and decay tests, with the spectra attached as CSV files."""
    source, inputs = study.assembly.model.source, _inputs(study)
    assert source is not None  # references belong to a study file
    return Document(
        name="validation",
        title=source.study.title or source.study.path.stem,
        cover=Cover(
            kind="Code-to-code validation against time-domain simulations",
            origin=f"Study {source.study.path.name}",
            commission=source.study.commission,
            lead=_lead(study),
            verdicts=[_verdict(study)],
            cards=cards(study),
            inputs=inputs,
            command=repeat_command(study.assembly, "validate", "validation"),
        ),
        alerts=study.alerts,
        summary=list(_summary(study)),
        sections=_sections(study),
        drawings=lambda: drawings(study.comparisons, study.decays),
        sheets=_sheets(study, inputs),
        attachments={
            f"{slug(c.state)}_{c.kind}.csv": partial(_write_csv, tables.spectra_numbers(c))
            for c in study.comparisons
            if isinstance(c, SpectralValidation)
        },
        data=_data(study),
        passed=study.passed,
    )


def _summary(study: StudyValidation) -> Iterator[Block]:
    for comparison in study.comparisons:
        yield from comparison.tables
        yield tables.unmodelled(comparison)
        yield tables.mapping(comparison).note
    yield tables.decay_table(study.decays)
    yield tables.findings(study.comparisons, study.decays)
    yield from study.choice_tables


def _lead(study: StudyValidation) -> str:
    """Return in a sentence what was compared."""
    cases = ", ".join(dict.fromkeys(c.state for c in study.comparisons))
    parts = [f"the load cases {cases}"] if cases else []
    parts += [f"{len(study.decays)} decay tests"] if study.decays else []
    return (
        "Standard deviations, means, response amplitude operators and natural periods of the "
        f"frequency-domain model beside time-domain simulations: {' and '.join(parts)}."
    )


def _verdict(study: StudyValidation) -> Verdict:
    """Return whether all errors are within their tolerances."""
    channels = [(c.state, v) for c in study.comparisons for v in c.channels]
    failed = [f"{channel.name} in {case}" for case, channel in channels if not channel.passed]
    failed += [f"decay of {d.channel}" for d in study.decays if not d.passed]
    if failed:
        reason = f"Failed: {', '.join(failed)}."
        return Verdict(result=FAILED, title="Errors exceed their tolerances", reason=reason)
    wrong = [
        f"{c.state}: {f.subject} {f.text}."
        for c in study.comparisons
        for f in c.findings
        if f.severity == ERROR
    ]
    if wrong:
        return Verdict(
            result=ATTENTION, title="The reference data have errors", reason=" ".join(wrong[:3])
        )
    return Verdict(
        result=PASSED, title="No error exceeds its tolerance beyond the sampling uncertainty"
    )


def cards(study: StudyValidation) -> list[Card]:
    """Return the key numbers: verdicts, and the largest error of each comparison."""
    verdicts = [v for c in study.comparisons for channel in c.channels for v in channel.verdicts]
    verdicts += [PASS if d.passed else FAIL for d in study.decays]
    inconclusive = verdicts.count(INCONCLUSIVE)
    wrong = sum(f.severity == ERROR for c in study.comparisons for f in c.findings)
    notes = [f"{inconclusive} inconclusive"] if inconclusive else []
    notes.append(
        f"{wrong} errors in the reference data" if wrong else "reference data without errors"
    )
    out = [
        Card(
            label="Errors within their tolerance",
            value=f"{verdicts.count(PASS)} of {len(verdicts)}",
            note="; ".join(notes),
        )
    ]
    for comparison in study.comparisons:
        quantity = "mean" if comparison.kind == MEAN else "σ"
        field = "mean_error" if comparison.kind == MEAN else "std_error"
        errors = {c.name: getattr(c.prediction, field) for c in comparison.channels if c.verdicts}
        if errors:
            label = f"Largest error of the predicted {quantity}, {comparison.state}"
            out.append(_largest(label, errors, 1))
    if study.decays:
        errors = {d.channel: d.period_error for d in study.decays}
        out.append(_largest("Largest error of a decay period", errors, 2))
    return out


def _largest(label: str, errors: dict[str, float], decimals: int) -> Card:
    """Card of the largest of some errors."""
    name = max(errors, key=lambda n: abs(errors[n]))
    return Card(label=label, value=f"{signed_percent(errors[name], decimals)} %", note=name)


def _sections(study: StudyValidation) -> list[Section]:
    comparisons, decays = study.comparisons, study.decays
    options = study.assembly.model.options
    settings = (
        f"Drag model {options.drag_model}; excitation below the data "
        f"{options.low_frequency_excitation}; "
        f"wind {options.wind_spectrum}, {options.wind_averaging}."
    )
    findings = tables.findings(comparisons, decays) or "No remarks."
    return [
        Section(
            "Overview",
            (_LEGEND, Html(_verdict_table(study))),
            fold=(tables.overview(comparisons, decays),),
        ),
        Section("Checks of the reference data", (_CHECKS, findings)),
        *(_case_section(study, comparison) for comparison in comparisons),
        Section("Decay tests", (tables.decay_table(decays), Figures(group="decays"))),
        Section("Options of the study", study.choice_tables),
        Section("Method", (tables.settings(comparisons), settings, Bullets("", METHOD))),
    ]


def _case_section(study: StudyValidation, comparison: Validation) -> Section:
    case = study.assembly.named_case(comparison.state)
    unmodelled = tables.unmodelled(comparison)
    drawn = Figures(group=f"validation {comparison.state}") if comparison.kind != MEAN else None
    bands = [tables.bands(comparison)] if comparison.kind != MEAN else []
    return Section(
        f"{comparison.state}: {tables.KINDS[comparison.kind]}",
        (f"{conditions_label(case)}.", *comparison.tables, drawn, unmodelled),
        fold=(*bands, tables.mapping(comparison)),
    )


class _Light(NamedTuple):
    """An error with its tolerance and verdict."""

    error: float
    tolerance: float | None
    verdict: str


def _verdict_table(study: StudyValidation) -> str:
    """The verdicts as an HTML table: a row for every channel, a coloured cell for every error."""
    columns = list(_verdict_columns(study))
    channels = dict.fromkeys(name for *_, cells in columns for name in cells)
    spans = {heading: [c[0] for c in columns].count(heading) for heading, *_ in columns}
    first = "".join(f'<th class="n" colspan="{n}">{escape(h)}</th>' for h, n in spans.items())
    second = "".join(f'<th class="n">{escape(label)}</th>' for _, label, _ in columns)
    body = ""
    for name in channels:
        row = "".join(_cell(cells.get(name)) for *_, cells in columns)
        body += f"<tr><td class='s'>{escape(name)}</td>{row}</tr>"
    return (
        f"<div class='table lights'><table><thead><tr><th></th>{first}</tr>"
        f"<tr><th>Channel</th>{second}</tr></thead><tbody>{body}</tbody></table></div>"
    )


def _verdict_columns(study: StudyValidation) -> Iterator[tuple[str, str, dict[str, _Light]]]:
    """Yield comparison, quantity and the errors by channel of every column with a verdict."""
    quantities = {
        "σ, prediction": ("prediction.std_error", "std", "prediction_verdict"),
        "σ, replay": ("std_error", "std", "std_verdict"),
        "σ, same waves": ("std_error_quadratic_drag", "same_waves", "same_waves_verdict"),
        "mean": ("mean_error", "mean", "mean_verdict"),
        "RAO": ("rao_error", "rao", "rao_verdict"),
    }
    for comparison in study.comparisons:
        for label, (error, tolerance, verdict) in quantities.items():
            cells = {
                c.name: _Light(
                    attrgetter(error)(c), getattr(c.tolerance, tolerance), getattr(c, verdict)
                )
                for c in comparison.channels
                if np.isfinite(attrgetter(error)(c))
            }
            if cells and (
                tolerance == "std" or any(c.verdict != NOT_EVALUATED for c in cells.values())
            ):
                yield tables.title(comparison), label, cells
    if study.decays:
        cells = {
            d.channel: _Light(d.period_error, d.tolerance, PASS if d.passed else FAIL)
            for d in study.decays
        }
        yield "decay", "period", cells


def _cell(light: _Light | None) -> str:
    if light is None:
        return "<td class='n'></td>"
    allowed = f"{100 * light.tolerance:g}" if light.tolerance else "–"
    sign, kind = _SIGNS[light.verdict]
    return (
        f"<td class='n' title='{light.verdict}'>"
        f"<span class='{kind}'><b>{sign}</b></span> {signed_percent(light.error, 2)} "
        f"<small>{allowed}</small></td>"
    )


def _sheets(study: StudyValidation, inputs: Sequence[Path]) -> list[Sheet]:
    comparisons, decays = study.comparisons, study.decays
    sheets: list[Sheet] = [
        ("Overview", [tables.overview(comparisons, decays)]),
        ("Reference data", [tables.findings(comparisons, decays)]),
    ]
    for comparison in comparisons:
        bands = tables.bands(comparison) if comparison.kind != MEAN else None
        sheet = [*comparison.tables, tables.unmodelled(comparison), bands]
        sheets.append((tables.title(comparison), [*sheet, tables.mapping(comparison)]))
        if isinstance(comparison, SpectralValidation):
            sheets.append((f"{comparison.state} numbers", tables.spectra_numbers(comparison)))
    return [
        *sheets,
        ("Decay tests", [tables.decay_table(decays)]),
        ("Options", study.choice_tables),
        ("Settings", [tables.settings(comparisons), versions()]),
        ("Files", [input_table(inputs)]),
    ]


def _inputs(study: StudyValidation) -> list[Path]:
    """Input files of the study, with all time series."""
    return [*input_files(study.assembly.model), *(Path(d.file).absolute() for d in study.decays)]


def _write_csv(numbers: Numbers, path: Path) -> None:
    header = ",".join(numbers.headings)
    with atomic_file(path) as temporary:
        np.savetxt(
            temporary, numbers.values, "%.6g", ",", header=header, comments="", encoding="utf-8"
        )


def _data(study: StudyValidation) -> dict:
    """Return all comparisons; `channels` are those of the first reference."""
    references = [_reference(c) for c in study.comparisons]
    choices = {"drag_models": study.drag_models, "tower_loads": study.tower_loads}
    return {
        "units": {"errors": "fraction", "segment": "s", "prediction_duration": "s"},
        "meaning": MEANING,
        "channels": references[0]["channels"] if references else {},
        "passed": study.passed,
        "references": references,
        "decays": {d.channel: d for d in study.decays},
        **(choices if study.choice_tables else {}),
    }


def _reference(comparison: Validation) -> dict:
    spectral = comparison if isinstance(comparison, SpectralValidation) else None
    return {
        "state": comparison.state,
        "kind": comparison.kind,
        "passed": comparison.passed,
        "tolerance": comparison.tolerance,
        "files": comparison.files,
        "channels": {c.name: c for c in comparison.channels},
        "channels_without_counterpart": comparison.unmatched,
        "channels_missing": comparison.missing,
        "findings": comparison.findings,
        "prediction_duration": comparison.prediction_duration,
        "replay_takes_from_reference": spectral.replay.from_reference if spectral else (),
        "averages": spectral and spectral.estimate.averages,
        "segment": spectral and spectral.estimate.segment,
        "wave_std_error": spectral and spectral.wave_error,
        "hub_wind_std_error": spectral and spectral.wind_error,
        "rotor_wind_std_error": spectral and spectral.rotor_wind_error,
        "rotor_wind_found_from": spectral and spectral.replay.rotor_wind_source,
        "lacking": {t.dof: t for t in spectral.unmodelled} if spectral else {},
    }
