"""The calibration of a study: its cases, its coefficients and their fit."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import count
from pathlib import Path

import numpy as np

from fowtio.alerts import require_plausible
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case_points import OperatingPoints, as_operating_points, assemble_model
from fowtio.analysis.model import Model
from fowtio.errors import CaseError, ModelError, Problem, require_type
from fowtio.formats.series.channels import WAVE
from fowtio.formats.series.spectra import is_frequency_table
from fowtio.progress import Progress, entry_point, log
from fowtio.results.checks import operating_point_alerts
from fowtio.study.building.coefficients import present_value
from fowtio.study.building.model import read_model, with_coefficients
from fowtio.study.building.source import source_of
from fowtio.study.parts import DAMPING, Coefficient
from fowtio.study.references import CALIBRATION, DecayReference, Reference, matches
from fowtio.study.study_file import Study, load
from fowtio.validation.against_reference import is_excited
from fowtio.validation.calibration.estimation import estimate
from fowtio.validation.calibration.observations import (
    DecayObservation,
    Observation,
    RecordObservation,
)
from fowtio.validation.calibration.results import Calibration, Change, FittedCoefficient
from fowtio.validation.decay import DOF_OF, compare_decay
from fowtio.validation.reference.records import reference_records
from fowtio.validation.reference.solver_raos import is_solver_file
from fowtio.validation.study import with_use
from fowtio_model.conventions import PLATFORM_DOFS

Row = Reference | DecayReference
TYPICAL_DAMPING = 0.05  # of critical; it only scales the unknowns
TYPICAL_AMPLITUDE = 0.05  # rad, or length scales of the hull


@entry_point
def calibrate(
    study: Study | str | Path,
    *,
    on: Sequence[str] = (),
    fit: Sequence[Coefficient | str] = (),
    progress: Progress | None = None,
) -> Calibration:
    """Fit damping or drag coefficients to the decay tests and records of a study.

    Parameters
    ----------
    study : Study, str or Path
        With table DECAY TESTS or REFERENCES.
    on : sequence of str
        Load cases, file names or "decays" to fit to; * stands for any text. By default the rows
        whose Use is calibration, else the decays of the platform, else the first reference.
    fit : sequence of Coefficient or str
        Such as "AddBQuad:surge,sway" or "Cd:column*". By default table COEFFICIENTS, else
        AddBLin and AddBQuad of the recorded platform motions.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    Calibration
        The fitted `coefficients` with their confidence intervals, the `model` that has them, and
        the `changes` of its predictions.

    Raises
    ------
    CaseError, ModelError, FormatError
        A name is unknown, or a calibration case cannot be read or says nothing about damping.
    CheckError
        The model is physically implausible before the fit.

    Examples
    --------
    >>> result = fowtio.calibrate("my_study/oc4.fowt", on=["decays"], fit=["CdFactor", "AxCd"])
    >>> result.write_study("my_study/calibrated.fowt")
    """
    require_type("study", study, Study | str | Path, "a study or its file")
    study = study if isinstance(study, Study) else load(study)
    study.require_one_floater()
    on = [on] if isinstance(on, str) else on
    chosen = _chosen_rows(study, on)
    wanted = [_parsed(c) for c in ([fit] if isinstance(fit, str | Coefficient) else fit)]

    # The base model lacks table COEFFICIENTS, so that each trial can apply its own values.
    base = read_model(_with_table(study, ()))
    source = source_of(base)
    assert source is not None
    before = as_operating_points(with_coefficients(base, study))
    require_plausible(operating_point_alerts(before))
    # An observation is the recorded data of a decay test or reference, or None if it is unusable.
    observations = [_observation(before, row) for row in _rows(study)]
    used = _usable(study, observations, chosen)
    free, fixed = _coefficients(study, wanted, used)
    marked = _marked(study, chosen)  # the study, with the Use of these rows set to calibration
    trials = count(1)

    def model_of(values: Sequence[float | None]) -> Model:
        """Return the model with these values of the free coefficients; None leaves one unset."""
        # A coefficient refuses a value above its maximum, so the maximum is raised if necessary.
        rows = [
            replace(c, value=v, maximum=max(c.maximum, v or 0))
            for c, v in zip(free, values, strict=True)
        ]
        return with_coefficients(base, _with_table(marked, [*rows, *fixed]))

    def residuals(values: np.ndarray) -> np.ndarray:
        """Return the weighted misfits of all used observations for these free coefficients."""
        log.info(f"calibration: trial {next(trials)}")
        minima, _ = bounds
        model = model_of(values.clip(minima).tolist())
        operating_points = assemble_model(model, [o.case for o in used], study.settings)
        return np.concatenate([o.residuals(operating_points) for o in used])

    model_of([c.value for c in free])  # checks the names of the members
    start = np.array([present_value(c, base, source.members) for c in free])
    bounds = np.transpose([(c.minimum, c.maximum) for c in free])  # (2, coefficients)
    scales = np.maximum(start, [_typical_size(c, before) for c in free])  # the fit divides by them
    solution = estimate(residuals, start, bounds, size=scales)

    # A coefficient without effect on the residuals keeps the value that it had before the fit.
    fitted = [FittedCoefficient.of(c, start[k], solution, k) for k, c in enumerate(free)]
    model = model_of(
        [f.value if solution.effective[k] else free[k].value for k, f in enumerate(fitted)]
    )
    return Calibration(
        model=model,
        coefficients=tuple(fitted),
        estimate=solution,
        fitted_channels={k: o.channels for k, o in enumerate(observations) if o in used and o},
        changes=tuple(_changes(_rows(marked), observations, before, as_operating_points(model))),
        arguments=tuple(_arguments(on, wanted)),
    )


def _rows(study: Study) -> list[Row]:
    return [*study.references, *study.decays]


def _arguments(on: Sequence[str], fit: Sequence[Coefficient]) -> list[str]:
    return [*(f'--on "{name}"' for name in on), *(f'--fit "{c.name}"' for c in fit)]


def _with_table(study: Study, rows: Sequence[Coefficient]) -> Study:
    return replace(study, parts=replace(study.parts, coefficients=tuple(rows)))


def _parsed(given: Coefficient | str) -> Coefficient:
    """Return a coefficient, parsing a text NAME:OF such as "AddBQuad:surge,sway"."""
    if isinstance(given, Coefficient):
        return given
    kind, _, of = given.partition(":")
    try:
        return Coefficient(kind, of.replace(",", " ") or "*")
    except ValueError as error:
        raise ModelError(f"cannot fit {given!r} (NAME:OF, as in AddBLin:heave): {error}") from None


def _names(row: Row) -> list[str]:
    """The names by which a row can be chosen."""
    files = [Path(file).name for file in row.files]
    if isinstance(row, Reference):
        return [row.case, *files]
    return ["decays", *files] if row.channel.lower().startswith("ptfm") else files


def _chosen_rows(study: Study, on: Sequence[str]) -> list[int]:
    """Return the indices of the calibration cases among the references and decay tests.

    These are the rows that match a pattern of `on`, else those marked for calibration, else the
    platform decays, else the first row.
    """
    names = [_names(row) for row in _rows(study)]
    if not names:
        text = "there is nothing to fit to; add table DECAY TESTS or table REFERENCES"
        raise CaseError([Problem(text, study.path)])

    def named(pattern: str) -> list[int]:
        return [
            k for k, row_names in enumerate(names) if any(matches(pattern, n) for n in row_names)
        ]

    unknown = [pattern for pattern in on if not named(pattern)]
    if unknown:
        known = ", ".join(dict.fromkeys(name for row_names in names for name in row_names))
        text = f"no reference is named {', '.join(unknown)}; there are {known}"
        raise CaseError([Problem(text, study.path)])
    marked = [k for k, row in enumerate(_rows(study)) if row.use == CALIBRATION]
    requested = sorted({k for pattern in on for k in named(pattern)})
    return requested or marked or named("decays") or [0]


def _marked(study: Study, chosen: Sequence[int]) -> Study:
    """Return the study with the Use "calibration" in the chosen references and decay tests.

    `chosen` holds indices into `_rows`. Other rows that share their data get the same Use.
    """
    rows = [replace(r, use=CALIBRATION) if k in chosen else r for k, r in enumerate(_rows(study))]
    references = tuple(row for row in rows if isinstance(row, Reference))
    decays = tuple(row for row in rows if isinstance(row, DecayReference))
    study = replace(study, references=references, decays=decays)
    return replace(
        study,
        references=tuple(with_use(row, study) for row in references),
        decays=tuple(with_use(row, study) for row in decays),
    )


def _observation(operating_points: OperatingPoints, row: Row) -> Observation | None:
    """Read a row for the fit; None unless it is a decay test or a record of excited motions."""
    if isinstance(row, DecayReference):
        return DecayObservation(compare_decay(operating_points, row))
    if is_solver_file(row.files[0]) or is_frequency_table(row.files[0], row.sheet):
        return None
    (result,) = solve_cases(operating_points.linear, [operating_points.named_case(row.case)])
    observation = RecordObservation(row, reference_records(row, result), result)
    excited = WAVE not in observation.records.origins or is_excited(result, observation.records)
    return observation if excited and observation.channels else None


def _usable(
    study: Study, observations: Sequence[Observation | None], chosen: Sequence[int]
) -> list[Observation]:
    """Return the observations with the indices `chosen`; raise CaseError if any cannot be fitted.

    There is one observation for each reference and decay test, or None if it has no usable data.
    """
    problems = []
    for k in chosen:
        row, observation = _rows(study)[k], observations[k]
        text = ""
        if observation is None:
            text = (
                "give time series of platform motions in waves or turbulent wind that table"
                " TOLERANCES does not exclude"
            )
        elif isinstance(observation, DecayObservation) and observation.decay.fit.defect:
            text = f"{observation.decay.fit.defect}; select a free decay with Window"
        if text:
            text = f"{_names(row)[-1]}: {text}, or choose other calibration cases"
            problems.append(Problem(text, study.path, row.line or None))
    if problems:
        raise CaseError(problems)
    return [observation for k in chosen if (observation := observations[k])]


def _coefficients(
    study: Study, wanted: Sequence[Coefficient], used: Sequence[Observation]
) -> tuple[list[Coefficient], list[Coefficient]]:
    """Return the coefficients to fit, and the other rows of table COEFFICIENTS that have a value.

    The former are those `wanted`, or else those that the table marks, or else the damping of the
    motions that the `used` observations have recorded.
    """
    table = {row.name: row for row in study.parts.coefficients}
    free = []
    for row in wanted:
        is_name_only = row == Coefficient(row.kind, row.of)
        free.append(table.get(row.name, row) if is_name_only else row)
    if not free:
        free = [row for row in table.values() if row.fit]
    if not free:
        recorded = {DOF_OF[name] for observation in used for name in observation.channels}
        in_table = {(row.kind, dof) for row in table.values() for dof in row.targets}
        pairs = [(kind, dof) for dof in PLATFORM_DOFS if dof in recorded for kind in DAMPING]
        free = [Coefficient(*pair) for pair in pairs if pair not in in_table]

    if not free:
        text = "no coefficient is left to fit; name some in table COEFFICIENTS or with --fit"
        raise CaseError([Problem(text, study.path)])
    if study.options.drag_model == "none" and any(row.kind != "AddBLin" for row in free):
        text = "with DragModel none, only AddBLin has an effect; change it, or fit only AddBLin"
        raise CaseError([Problem(text, study.path)])

    free_names = {row.name for row in free}
    fixed = [row for row in table.values() if row.name not in free_names and row.value is not None]
    return [replace(row, fit=True) for row in free], [replace(row, fit=False) for row in fixed]


def _typical_size(row: Coefficient, operating_points: OperatingPoints) -> float:
    """Return the order of magnitude of a coefficient, by which the fit scales it.

    It is 1 for drag. With the ratio ζ = TYPICAL_DAMPING, it is 2 ζ m ω for linear damping, and
    2 ζ m / a for quadratic damping, which has the same peak force at the typical amplitude a.
    """
    point = operating_points.points[0]
    hydro = operating_points.model.hydro
    dof = next((name for name in row.targets if name in point.system.dofs), None)
    if row.kind not in DAMPING or dof is None:
        return 1.0

    if row.kind == "AddBLin":
        natural = dict(zip(point.modes.names, point.modes.frequency, strict=True))
        factor = natural.get(dof, hydro.frequency_scale)
    else:
        is_translation = dof in PLATFORM_DOFS[:3]
        amplitude = TYPICAL_AMPLITUDE * (hydro.length_scale if is_translation else 1.0)
        factor = 1 / amplitude
    k = point.system.dofs.index(dof)
    return 2 * TYPICAL_DAMPING * point.system.mass[k, k] * factor


def _changes(
    rows: Sequence[Row],
    observations: Sequence[Observation | None],
    before: OperatingPoints,
    after: OperatingPoints,
) -> Iterator[Change]:
    """Yield each statistic of each observed row, as predicted before and after the fit."""
    for row, observation in zip(rows, observations, strict=True):
        title = row.case if isinstance(row, Reference) else row.title
        if not observation:
            continue
        pairs = zip(observation.statistics(before), observation.statistics(after), strict=True)
        for old, new in pairs:
            # `old` is channel, quantity, unit, reference value and the prediction before the fit.
            yield Change(title, row.use, *old, new.model)
