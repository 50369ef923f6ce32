"""What a validation report states: the verdict, its criteria, the method and its limits."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from textwrap import shorten

from fowtio.alerts import (
    FAIL,
    INCONCLUSIVE,
    PASS,
    VERDICTS,
    Verdict,
    first_few,
    upper_bound,
    with_count,
)
from fowtio.formats.series.channels import MISMATCH
from fowtio.report.quantities import SECONDARY
from fowtio.study.references import CALIBRATION, DEL_ALLOWANCE, VALIDATION
from fowtio.validation.bands import PHASE
from fowtio.validation.causes import report as causes
from fowtio.validation.coverage import not_covered
from fowtio.validation.criteria import NOT_EVALUATED, RAO, RESOLUTION, SMALL_DIFFERENCE, Check
from fowtio.validation.differences import Compared, difference_text, importance, relative_difference
from fowtio.validation.explanation import where_it_fails
from fowtio.validation.groups import group_summary
from fowtio.validation.hydro_loads import load_causes
from fowtio.validation.overview import STAGE_NAMES
from fowtio.validation.reference.records import LIMIT
from fowtio.validation.results import MEAN, REGULAR, SPECTRA, TABLE, Validation, verdict_of
from fowtio.validation.study import StudyValidation
from fowtio.validation.uncertainty import RINGING

_PROGRAM = re.compile(
    r"\b(OpenFAST|FAST|HAWC2|Bladed|OrcaFlex|QBlade|RAFT)\b"
    r"(?:(?: \(?(?:OpenFAST-)?v?|, compiled .*? at commit v)(\d+(?:\.\d+)+))?"
)
COLOURS = {verdict: result for result, verdict in VERDICTS.items()}
PREDICTION_AND_REPLAY = (
    "The prediction is what fowtio computes from the load case alone. The replay drives the same"
    " model with the recorded waves and wind, which removes most of the chance differences."
)
CRITERIA = (
    (
        "Each check compares one quantity of one channel: the response amplitude operator (RAO),"
        " the mean, the standard deviation (σ) or the damage-equivalent load (DEL) at 1 Hz. The"
        " error is the model value minus the reference value, divided by the magnitude of the"
        " reference (for a mean, by at least σ/4). For an RAO, both are root-mean-square values"
        " over all frequencies, and again over each band: the slow motions, three ranges of wave"
        " periods, and the periods of the tower. Its phase is judged in these bands too."
    ),
    (
        "The study file sets the tolerances. Unless it gives one for the DEL, that of σ"
        f" applies with {100 * DEL_ALLOWANCE:g} percentage points added for the difference"
        " between spectral fatigue methods and rainflow counting. Unless it gives one for the"
        " phase, that is the angle which moves the RAO by its tolerance (5.7° for 10 %), but at"
        " least 2.9°."
    ),
    (
        "A check passes if its error is within the tolerance, and its 95 % interval excludes twice"
        " the tolerance. It fails if the whole interval lies beyond the tolerance; for this, the"
        " intervals are widened so that all of a load case hold together with 95 % (Bonferroni)."
        " Otherwise the check is inconclusive."
    ),
    (
        "Prediction and replay measure the same quantities. If one passes, the other is not"
        " inconclusive as long as its error is within the tolerance or may be chance alone. The"
        " same holds for σ and DEL if the RAO passes and they agree in the recorded waves."
        " Without the wind field, such a check is not evaluated in a secondary channel that follows"
        " the cross wind, such as sway, yaw or the tension of a side line, nor in one that rests at"
        " a limit of the controller."
    ),
    (
        "A quantity is not evaluated if it is negligible in both model and reference: below"
        f" {100 * SECONDARY:g} % of the main component of the same vector (sway beside surge), a"
        f" mean below σ/4, or a σ below {100 * RESOLUTION:g} % of the mean. A mean, or a difference"
        f" of means, is also negligible below {100 * SMALL_DIFFERENCE:g} % of the extreme value of"
        " the channel or of the motion for which floaters are designed."
    ),
    (
        "A group of channels has the worst verdict of its checks, and cannot pass if the records"
        " have a part of it that the model lacks. The overall verdict is that of the worst group."
        " An error in the reference data makes it fail. Calibration cases do not count."
    ),
)
METHOD = (
    (
        "The prediction is the result of fowtio run. Its sampling uncertainty is the largest of"
        " three estimates: that of a Gaussian process with the predicted spectrum, a block"
        " jackknife of the records, and the scatter of the model's own simulations of the rotor."
    ),
    (
        "The replay drives the model with the recorded waves and, if possible, the rotor-effective"
        " wind speed. This removes most of the sampling error, but also the error of the wave and"
        " turbulence models, so it does not state the accuracy of fowtio run. If the records do not"
        " repeat, the replay starts in the state of the platform that their lead-in shows. The"
        " section of each load case lists all that its replay takes from the records."
    ),
    (
        "DELs of time series are computed by rainflow counting, and DELs of spectra by counting a"
        " synthesised record; those of tabulated reference spectra by Dirlik's method."
    ),
    (
        "Spectra are estimated by Welch's method, with a Hann window and half overlap. A peak that"
        " is narrower than the window is lowered in model and reference alike."
    ),
    (
        "The RAO or spectrum error is √(Σ(a − a_ref)²/Σ a_ref²) of the response amplitudes a. The"
        " RAOs of model and reference are estimated in the same way and in the same waves. Their"
        " uncertainty follows from the coherence of the channel and its unknown initial state."
    ),
    (
        "The reference data are checked for signs, units, scale, gaps, time shifts, wave-probe"
        " position, wave height and period, and duplicates. Most of these checks need the"
        " wave elevation. A sign or unit counts as wrong only if its correction fits the quantity"
        " and makes the channel agree. A reversed sign or a shift is attributed to the records only"
        " if they contradict each other, or if the mean is reversed too."
    ),
)


def headline(study: StudyValidation, use: str = VALIDATION) -> Verdict:
    """Return the verdict on the validation cases or the calibration cases, with its reasons."""
    cases = study.cases(use)
    verdict = verdict_of(cases)
    checks = [check for case in cases for check in case.checks]
    count = Counter(check.verdict for check in checks)
    # The keys of COLOURS are the verdicts. Passes and failures are listed even if there are none.
    counts = (f"{count[v]} {v}" for v in COLOURS if count[v] or v != INCONCLUSIVE)
    parts = [f"Checks: {', '.join(counts)}."]
    if not cases:
        parts = ["The study has no reference that is independent of the calibration."]
    faulty = [case.title for case in cases if case.has_errors]
    if faulty:
        parts.append(f"The reference data have errors: {'; '.join(faulty)}.")
    parts += _largest_differences(study.compared(use))
    for kind in (INCONCLUSIVE, NOT_EVALUATED):
        reasons = Counter(c.reason for c in checks if c.verdict == kind)
        if reasons:
            listed = "; ".join(f"{reason} ({n})" for reason, n in reasons.items())
            parts.append(f"{kind.capitalize()}: {listed}.")
    title = "Validation" if use == VALIDATION else "Calibration cases (not a validation)"
    return Verdict(result=COLOURS[verdict], title=f"{title}: {verdict}", reason=" ".join(parts))


def _largest_differences(comparisons: Sequence[Compared]) -> Iterator[str]:
    """Yield a sentence on the most important difference of a statistic, and one on the RAOs."""
    relevant = [
        (c, check) for c in comparisons for check in c.checks if check.verdict != NOT_EVALUATED
    ]
    statistics = [(c, check) for c, check in relevant if check.stage != RAO]
    raos = [(c, check) for c, check in relevant if check.stage == RAO]
    kinds = {FAIL: "main failing", INCONCLUSIVE: "largest inconclusive"}
    for candidates in (statistics, raos):
        if candidates:
            comparison, check = max(candidates, key=lambda pair: importance(*pair))
            subject = STAGE_NAMES.get(check.stage, check.stage)
            yield (
                f"The {kinds.get(check.verdict, 'largest')} difference of the {subject} is in"
                f" {comparison.evidence.title}: {difference_text(comparison, check)}."
            )


def brief_verdict(study: StudyValidation) -> Verdict:
    """Return the verdict on the validation cases for a reader who sees only the first page."""
    verdict = main_verdict(study)
    sentences = [verdict.reason, *verdict_remarks(study), coverage_remark(study)]
    return replace(verdict, reason=" ".join(filter(None, sentences)))


def main_verdict(study: StudyValidation) -> Verdict:
    """Return the verdict on the validation cases, and say which groups of channels agree."""
    reason = " ".join(group_summary(study.groups)) or headline(study).reason
    title = f"Validation: {study.verdict}"
    return Verdict(result=COLOURS[study.verdict], title=title, reason=reason)


def verdict_remarks(study: StudyValidation) -> list[str]:
    """Return the sentences that explain the verdict."""
    cases = study.cases()
    parts = []
    if lacking := dict.fromkeys(lack.part for case in cases for lack in case.lacking):
        parts.append(f"The records have {first_few(lacking)}, which the model lacks.")
    validating = [c for c in study.comparisons if c.evidence.use == VALIDATION]
    parts += load_causes(validating)
    parts += where_it_fails(validating)
    mismatches = (f for case in cases for f in case.findings if f.severity == MISMATCH)
    if subjects := dict.fromkeys(finding.subject for finding in mismatches):
        parts.append(
            f"The sign or timing of {first_few(subjects)} differs, which may be due to either side."
        )
    elif any(map(_has_phases_off, validating)):
        parts.append("If the waves were not recorded at the origin, give their position as Probe.")
    if study.verdict != verdict_of(cases):
        parts.append("The result is inconclusive, because some records could not be compared.")
    if wrong := [case.title for case in cases if case.has_errors]:
        parts.append(f"The reference data have errors in {first_few(wrong)}.")
    parts += causes.summary(study.comparisons)
    passing = {group.group for group in study.groups if group.verdict == PASS}
    settled = [(c, check) for c in validating for check in c.checks if check.is_settled_excess]
    if sizes := [
        abs(relative_difference(c, check)) for c, check in settled if check.group in passing
    ]:
        cause = "chance or the start" if any(map(_unsettled, validating)) else "chance"
        parts.append(
            f"The groups that pass also have differences of up to {upper_bound(100 * max(sizes))} %"
            f" that are attributed to {cause}."
        )
    if unsettled := dict.fromkeys(name for c in validating for name in _unsettled(c)):
        parts.append(
            f"Motion that may remain from the start widens the uncertainty of"
            f" {first_few(unsettled)}."
        )
    return parts


def coverage_remark(study: StudyValidation) -> str:
    """Return a sentence on what the verdict does not cover; it is empty if nothing is omitted."""
    omitted = not_covered(study)
    return f"The verdict does not cover {'; '.join(omitted)}." if omitted else ""


def _has_phases_off(comparison: Validation) -> bool:
    """Whether three or more channels have phases, and none agrees in all its bands."""
    phases = [c for c in comparison.checks if c.quantity == PHASE and c.verdict != NOT_EVALUATED]
    differing = {check.channel for check in phases if check.verdict != PASS}
    fails = any(check.verdict == FAIL for check in phases)
    return fails and len(differing) >= 3 and differing == {check.channel for check in phases}


def _unsettled(comparison: Validation) -> list[str]:
    """Return the channels whose uncertainty is noticeably raised by the start of the records."""

    def of_start(check: Check) -> float:
        return check.sampling.width if comparison.kind == MEAN else check.sampling.excess

    checks = (c for c in comparison.checks if not c.negligible and c.tolerance is not None)
    return list(dict.fromkeys(check.channel for check in checks if of_start(check) > RINGING))


def reference_program(study: StudyValidation) -> str:
    """Return the name and version of the program that made all records; empty if unknown."""
    of_decays = [decay.description for decay in study.decays]
    return program_of([comparison.description for comparison in study.comparisons] + of_decays)


def program_of(descriptions: Sequence[str]) -> str:
    """Return the name and version of the program that all these headers name; empty if none."""
    matches = [_PROGRAM.search(text) for text in descriptions]
    # The groups of `_PROGRAM` are the name and, if the header has one, the version.
    names = {match[1] if match else "" for match in matches}
    versions = {match[2] for match in matches if match}
    if len(names) > 1 or "" in names:
        return ""
    version = versions.pop() if len(versions) == 1 else None
    return f"{names.pop()} {version}" if version else names.pop()


def limits(study: StudyValidation) -> list[str]:
    """Return the sentences of the report that say what the validation does not cover."""
    statements = [
        "The verdict applies to the listed load cases and channels. Extremes are not evaluated.",
        "The uncertainties cover sampling only. Measurement uncertainty, scale effects and"
        " assumptions that the model shares with a reference code are not included.",
    ]
    if fitted := [case.title for case in study.cases(CALIBRATION)]:
        statements.append(
            f"Agreement with the calibration cases is no validation: {'; '.join(fitted)}."
        )
    if others := study.cases_without_reference:
        count, listed = with_count(len(others), "load case"), shorten(", ".join(others), 200)
        statements.append(f"No reference exists for {count} of the study: {listed}.")
    if study.passed_over:
        statements.append(
            "These files were not read, because they have no known channel or format, or have the"
            f" name of an .outb file: {', '.join(map(str, study.passed_over))}."
        )
    # Each limit is stated once, after the titles of all load cases that it concerns.
    titles: dict[str, list[str]] = {}
    for comparison in study.comparisons:
        for text in _limits_of(comparison):
            titles.setdefault(text, []).append(comparison.title)
    return statements + [f"{', '.join(names)}: {text}." for text, names in titles.items()]


def _limits_of(comparison: Validation) -> Iterator[str]:
    """Yield a clause for each thing that the comparison of one load case does not show."""
    if comparison.reference.gives_spectrum:
        yield "the wave spectrum of the load case was estimated from the reference"
    if comparison.kind == REGULAR:
        yield "the RAO is that of the first harmonic, and σ and DEL omit slow free motions"
    if comparison.kind == MEAN:
        yield "the records have no waves or turbulence, so only the static equilibrium is compared"
    if hertz := [f for c in comparison.channels for e in c.rao_bands for f in e.frequencies]:
        if comparison.kind != REGULAR:
            yield (
                f"RAOs are compared only from {min(hertz):.2g} to {max(hertz):.2g} Hz, in the bands"
                " in which the waves drive a channel"
            )
    elif comparison.kind == SPECTRA:
        yield "RAOs are not compared, because no response is dominated by one long-crested sea"
    if names := ", ".join(_unsettled(comparison)):
        yield f"the motion that remains from the start is part of the uncertainty of {names}"
    if comparison.kind == TABLE:
        yield "the table is taken as exact; means and phases are not compared"
    yield from (f"{f.subject}: {f.text}" for f in comparison.findings if f.severity == LIMIT)
    if comparison.missing:
        yield f"some or all records lack {', '.join(comparison.missing)}"
    if names := shorten(", ".join(comparison.unmatched), 200):
        yield f"no channel of the model is compared with {names}"

    excluded: dict[str, dict[str, None]] = {}  # by quantity, an ordered set of channels
    for check in comparison.checks:
        if check.tolerance is None and not check.negligible:
            excluded.setdefault(check.label, {})[check.channel] = None
    for label, channels in excluded.items():
        yield f"the study excludes the {label} of {', '.join(channels)}"
