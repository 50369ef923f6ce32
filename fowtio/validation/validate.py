"""The validation from Python, which does what `fowtio validate` does."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import nullcontext
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, overload

from fowtio.analysis.load_case_points import Analysis, OperatingPoints
from fowtio.analysis.model import Model
from fowtio.atomic import require_writable
from fowtio.errors import ModelError, require_type
from fowtio.formats.file_log import logged_command
from fowtio.formats.series.read import SeriesSource
from fowtio.progress import Progress, entry_point
from fowtio.report.folder import write_document
from fowtio.study.building.model import read_model
from fowtio.study.building.source import source_of
from fowtio.study.references import Reference
from fowtio.study.study_file import Study, load
from fowtio.validation.against_reference import validate_reference
from fowtio.validation.report import validation_document
from fowtio.validation.results import Validation
from fowtio.validation.study import StudyValidation, validate_records, validate_study

Subject = Model | OperatingPoints | Analysis | Study | str | Path
Records = str | Path | Sequence[str | Path]


@overload
def validate(model: Subject, records: Reference, **options: Any) -> Validation: ...
@overload
def validate(
    model: Subject, records: Records | None = None, folder: str | Path | None = None, **options: Any
) -> StudyValidation: ...


@entry_point  # type: ignore[misc]
@logged_command()  # for the checksums of the records
def validate(
    model: Subject,
    records: Records | Reference | None = None,
    folder: str | Path | None = None,
    *,
    discard: float | None = None,
    tolerance: float | None = None,
    quadratic_drag: bool | None = None,
    causes: bool = True,
    jobs: int = 1,
    series: SeriesSource | Sequence[SeriesSource] | None = None,
    progress: Progress | None = None,
) -> StudyValidation | Validation:
    """Compare a study or a model with simulated or measured records, as `fowtio validate` does.

    The conditions of a record come from the input files beside it, and otherwise from its channels.
    Seeds of one condition form one load case.

    Parameters
    ----------
    model : Model, StudyResults, Study, str or Path
        A model from `build`, which may have been changed; or a study or deck, or its file.
    records : path, sequence of path, or Reference, optional
        Files, patterns with *, or folders. By default, the references that the study names are
        compared. One of `Study.references` gives the comparison of just that load case.
    folder : str or Path, optional
        Receives the report and the workbook and, for given files, a study with their conditions.
        That study lacks any changes that were made in Python.
    discard : float, optional
        Initial transient of given files [s]; by default 600 s, but at most a quarter of a run.
    tolerance : float, optional
        Allowed relative error of RAO, mean and standard deviation in given files; by default 0.1.
        Free decays have their own tolerances.
    quadratic_drag : bool, optional
        Also solve every wave record with quadratic drag, which shows the error of its
        linearisation. By default, this is done where it can change or explain a verdict.
    causes : bool
        Solve a failing load case again with each uncertain condition and switchable part changed.
    jobs : int
        Number of processes that compare load cases.
    series : DataFrame, TimeSeries or path, or a sequence of them, optional
        Data in place of the files of one `Reference`: the time series of each seed, or one table of
        spectra or RAOs. See `read_timeseries`.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    StudyValidation or Validation
        The `verdict`, the `comparisons` of the load cases, the `decays`, and the records that were
        `not_compared`. For one `Reference`, the result is that one comparison.

    Raises
    ------
    FowtioError
        The model cannot be built, or no record can be compared.

    Examples
    --------
    >>> longer = fowtio.build("my_study/oc4.fowt").with_value("mooring.length", 836.0)
    >>> fowtio.validate(longer, "my_study/reference/decay_heave.outb").verdict
    """
    require_type("model", model, Subject, "a Model, a study or its file")
    expected = "a file, a folder or a list of them"
    require_type("records", records, str | Path | Sequence | Reference | None, expected)
    are_files = records is not None and not isinstance(records, Reference)
    if not are_files and (discard is not None or tolerance is not None):
        raise TypeError(
            "discard and tolerance apply to given files; a study's references have both"
        )

    if tolerance is not None and not 0 < tolerance < 1:
        raise ValueError(f"tolerance is {tolerance:g}, expected a fraction, such as 0.1 for 10 %")

    if isinstance(records, Reference):
        if folder is not None:
            raise TypeError("a report is written for files or a whole study, not for one Reference")
        if not isinstance(model, Model | OperatingPoints | Analysis):
            model = read_model(model if isinstance(model, Study) else load(model))
        return validate_reference(model, records, quadratic_drag=quadratic_drag, series=series)
    if series is not None:
        raise TypeError("series replaces the files of one Reference; pass that as records")

    require_writable(folder)
    study, changed = _study_of(model)
    options: dict[str, Any] = {"quadratic_drag": quadratic_drag, "causes": causes, "jobs": jobs}
    if records is None:
        validation = validate_study(study, changed=changed, **options)
    else:
        tolerance = Reference.tolerance if tolerance is None else tolerance
        with TemporaryDirectory() if folder is None else nullcontext(folder) as place:
            validation = validate_records(
                study,
                records,
                place,
                changed=changed,
                discard=discard,
                tolerance=tolerance,
                **options,
            )
    if folder is not None:
        write_document(validation_document(validation), folder)
    return validation


def _study_of(subject: Subject) -> tuple[Study, Model | None]:
    """Return the study of a model, and the model if it may have been changed in Python."""
    if isinstance(subject, str | Path | Study):
        return (subject if isinstance(subject, Study) else load(subject)), None
    subject = subject.analysed if isinstance(subject, Analysis) else subject
    model = subject if isinstance(subject, Model) else subject.model
    if (source := source_of(model)) is None:
        raise ModelError("the model was not built from a study or a deck; use fowtio.build")
    return source.study, model
