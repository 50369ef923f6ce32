"""The list of trials, and the alerts that follow from their findings."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from fowtio.alerts import ERROR, INFO, WARNING, Alert
from fowtio.errors import CheckError, ModelError
from fowtio.export.fmu.description import Description
from fowtio.export.fmu.linear_model import Linearised
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.trials.bench import Bench, ChannelError, TrialFinding, largest_errors
from fowtio.export.fmu.trials.blade_pitch import blade_pitch_trial
from fowtio.export.fmu.trials.inputs import command_trial, input_trial
from fowtio.export.fmu.trials.load_case import load_case_trial
from fowtio.export.fmu.trials.moorings import failure_trial, mooring_trial
from fowtio.export.fmu.trials.releases import release_trial
from fowtio.export.fmu.trials.waves import drift_trial, wave_trials
from fowtio.progress import log

Trial = Callable[[Bench], Iterator[TrialFinding]]
LEAD_TOLERANCE = 0.1  # above this error, a chosen lead time gives a warning


def standard_trial(bench: Bench) -> Iterator[TrialFinding]:
    """Yield the result of FMPy's validation of the file."""
    from fmpy.validation import validate_fmu

    problems = validate_fmu(str(bench.runner.path))
    text = " ".join(problems) or "FMPy finds no violation."
    yield TrialFinding(name="rules of the standard", passed=not problems, text=text)


BRIEF: tuple[Trial, ...] = (wave_trials, load_case_trial, mooring_trial, failure_trial)
"""Every export makes these trials, in their short form."""
THOROUGH: tuple[Trial, ...] = (
    standard_trial,
    *BRIEF,
    drift_trial,
    input_trial,
    blade_pitch_trial,
    command_trial,
    release_trial,
)


def run_trials(
    linearised: Linearised, description: Description, path: Path, *, thorough: bool
) -> list[TrialFinding]:
    """Run the binary in an FMU file, and return what its trials find.

    A simulation that ends with an error is a gross failure.
    """
    log.info("checking the FMU" if thorough else "running the FMU")
    # The trials leave the valid range on purpose, so the log of the FMU would mislead.
    with Runner(path, silent=True) as runner:
        bench = Bench(
            linearised=linearised, description=description, runner=runner, thorough=thorough
        )
        findings = [f for trial in (THOROUGH if thorough else BRIEF) for f in _made(trial, bench)]
        if not (thorough or any(finding.errors or finding.gross for finding in findings)):
            findings += _made(input_trial, bench)  # the FMU has no waves by which to judge it
    return findings


def _made(trial: Trial, bench: Bench) -> list[TrialFinding]:
    try:
        return list(trial(bench))
    except ModelError as error:
        text = str(error).removeprefix(f"{bench.runner.path}: ")
        return [TrialFinding(name="simulation", passed=False, text=text, gross=True)]


def named_after(path: Path, findings: Sequence[TrialFinding]) -> list[TrialFinding]:
    """Return findings whose names begin with that of their file."""
    return [replace(finding, name=f"{path.name}: {finding.name}") for finding in findings]


def require_usable(findings: Sequence[TrialFinding], order: int | None) -> None:
    """Raise CheckError if a trial has found a gross error. `order` is that of a reduced model."""
    remedy = (
        "Raise --order, or leave it out."
        if order is not None
        else "Check the alerts of fowtio run for this load case, and export another one with"
        " --case. If the study has no such alert, please report this as a bug."
    )
    if gross := [finding for finding in findings if finding.gross]:
        message = f"The FMU is not written, because its binary fails a self-test. {gross[0].text}"
        raise CheckError([Alert(severity=ERROR, code="fmu_error", message=message, remedy=remedy)])


def trial_alerts(findings: Sequence[TrialFinding]) -> Iterator[Alert]:
    """Yield a warning that names the trials that have failed."""
    if failed := [finding.name for finding in findings if finding.passed is False]:
        yield Alert(
            severity=WARNING,
            code="fmu_error",
            message="Some outputs of the FMU are inaccurate, because it misses the tolerance of"
            f" these self-tests: {'; '.join(failed)}.",
            remedy="Take the outputs that these tests name from fowtio run. Check the damping of"
            " the modes and the hydrodynamic coefficients. If you gave --order, raise it.",
        )


def lead_alerts(errors: Sequence[ChannelError], lead_time: float) -> Iterator[Alert]:
    """Yield the errors that a chosen lead time [s] leaves, as a warning if they are large."""
    if not errors:
        return
    large = max(e.error for e in errors) > LEAD_TOLERANCE
    yield Alert(
        severity=WARNING if large else INFO,
        code="fmu_lead_time",
        message=f"With a lead time of {lead_time:g} s, the response to Wave.Elevation has errors "
        f"of up to {largest_errors(errors)}, relative to σ. In seas other than that of the load "
        "case they can be several times larger.",
        remedy="Choose a longer --lead-time, or supply the wave forces." if large else "",
    )
