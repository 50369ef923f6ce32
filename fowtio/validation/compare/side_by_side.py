"""Sources beside each other: load cases that belong together, natural periods, differences."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import combinations
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import (
    ERROR,
    WARNING,
    Alert,
    by_severity,
    concerning,
    load_cases,
    require_plausible,
)
from fowtio.errors import ModelError, require_type
from fowtio.progress import Progress, entry_point
from fowtio.report.quantities import unique_labels
from fowtio.results.study_results import StudyResults
from fowtio.study.references import Reference
from fowtio.study.study_file import load
from fowtio.validation.compare.coefficients import (
    are_coefficients,
    compare_coefficients,
    file_labels,
)
from fowtio.validation.compare.report import all_tables
from fowtio.validation.compare.results import CaseComparison, Comparison
from fowtio.validation.compare.sources import (
    TIME_SERIES,
    ComparedSource,
    Side,
    model_in_conditions,
    read_source,
)
from fowtio.validation.reference.records import finding_alerts
from fowtio_model.conventions import wrapped

_SAME_HEADING = 2.0  # deg
_CONDITIONS = (  # name, unit, largest relative and absolute difference without an alert
    ("wave_height", "significant wave height", "m", 0.05, 0.05),
    ("wave_period", "energy period", "s", 0.05, 0.2),
    ("wind_speed", "mean wind", "m/s", 0.05, 0.2),
)


@entry_point
def compare(
    paths: Sequence[str | Path] | Mapping[str, str | Path | StudyResults],
    *,
    case: str | None = None,
    discard: float | None = None,
    read: Sequence[Mapping[str, Any]] = (),
    progress: Progress | None = None,
) -> Comparison:
    """Compare studies, decks, results, time series and spectra, or hydrodynamic coefficients.

    Parameters
    ----------
    paths : sequence of path, or mapping of label to path or StudyResults
        At least two; the first one is the reference.
    case : str, optional
        Compare this load case only. By default all load cases whose names the studies share. Beside
        a time series that no study names, models are analysed in its conditions. Beside other
        records, the load case of table REFERENCES, or else that with the most similar sea and wind
        is taken.
    discard : float, optional
        Start of time series that is left out [s].
    read : sequence of mapping, optional
        For each coefficient file, what it does not state: options of `read_hydro`, such as
        ``[{}, {"length": 10.0}]``, and `crest`, the x and y [m] to which its wave phases refer.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    Comparison
        The `sources`, their results side by side in `cases`, and `tables` and `alerts`.
        Coefficient files have `differences` instead of `cases`.

    Raises
    ------
    FowtioError
        A source cannot be read, or does not have the load case.

    Examples
    --------
    >>> decks = {"MAP++": "my_study/input/oc4.fst", "MoorDyn": "my_study/input/moordyn.fst"}
    >>> fowtio.compare(decks).cases[0].plot.rao("PtfmSurge")
    >>> fowtio.convert("my_study/input/hydro/oc4.1", "hull.nc")
    >>> fowtio.compare(["my_study/input/hydro/oc4.1", "hull.nc"]).differences["hull.nc"][0]
    """
    if len(paths) < 2:
        raise ModelError("a comparison needs at least two studies or files")
    if not isinstance(paths, Mapping):
        for path in paths:
            require_type("a source", path, str | Path, "a path; pass results as {label: results}")
        labels = file_labels(paths) if are_coefficients(paths) else unique_labels(paths)
        paths = dict(zip(labels, paths, strict=True))
    for item in paths.values():
        expected = "a path or the results of analyse or load_results"
        require_type("a source", item, str | Path | StudyResults, expected)
    items = {str(label): item for label, item in paths.items()}
    if are_coefficients(list(items.values())):
        if case is not None or discard is not None:
            raise ModelError("coefficient files have neither load cases nor a time to discard")
        return compare_coefficients({label: Path(str(p)) for label, p in items.items()}, read)
    if any(read):
        raise ModelError("--read is for files of hydrodynamic coefficients, but none is compared")
    references = _references(items.values(), case)
    sources = _sources(items, references, case, discard)
    cases = tuple(_cases(sources, case, recorded={row.case for row in references.values()}))
    # Natural periods depend on the operating point, so all are those of the first compared case.
    sources = tuple(
        replace(source, periods=side.periods)
        for source, side in zip(sources, cases[0].sides, strict=True)
    )
    alerts = tuple(_alerts(sources, cases, case))
    comparison = Comparison(sources=sources, cases=cases, alerts=alerts)
    return replace(comparison, tables=tuple(all_tables(comparison)))


def is_model(item: object) -> bool:
    """Return whether a source is the path of a study or deck."""
    return isinstance(item, str | Path) and Path(item).suffix.lower() in (".fowt", ".fst")


def _sources(
    items: Mapping[str, str | Path | StudyResults],
    references: Mapping[str, Reference],
    case: str | None,
    discard: float | None,
) -> tuple[ComparedSource, ...]:
    """Read or analyse all compared sources, which `items` holds by label.

    Beside a time series, a deck or study is analysed in the conditions of that record, unless a
    load case is chosen by `case` or by the study's table REFERENCES. `references` holds the rows of
    that table by path, and `discard` is the time left out at the start of records [s].
    """
    models = {label: Path(str(item)) for label, item in items.items() if is_model(item)}
    sources = {
        label: read_source(item, label, discard=discard, reference=references.get(str(item)))
        for label, item in items.items()
        if label not in models
    }
    records = [source.path for source in sources.values() if source.kind == TIME_SERIES]
    for label, path in models.items():
        case_from_references = references and path.suffix.lower() == ".fowt"  # a study file
        if records and case is None and not case_from_references:
            sources[label] = model_in_conditions(path, label, records[0], discard)
        else:
            sources[label] = read_source(path, label)
    return tuple(sources[label] for label in items)


def _references(items: Iterable[object], case: str | None) -> dict[str, Reference]:
    """Return, by path, the row of a compared study that says how a compared file was recorded."""
    paths = {str(item): Path(item).resolve() for item in items if isinstance(item, str | Path)}
    rows = [r for p in paths.values() if p.suffix.lower() == ".fowt" for r in load(p).references]
    references: dict[str, Reference] = {}
    # Where several rows name a file, the first counts, so the rows of `case` are put first.
    for row in sorted(rows, key=lambda row: row.case != case):
        files = {file.resolve() for file in row.files}
        references = {key: row for key, path in paths.items() if path in files} | references
    return references


def _cases(
    sources: Sequence[ComparedSource], wanted: str | None, recorded: Collection[str]
) -> list[CaseComparison]:
    """Match the load cases of the sources, and return one comparison for each match.

    They are matched by name: the `wanted` one, or else all shared names. If a source has no names
    or none is shared, each source gives the load case with the most similar sea and wind. The load
    cases to which table REFERENCES assigns the compared records (`recorded`) take precedence.
    """
    # A "side" holds the results of one source in one load case.
    with_names = [s for s in sources if s.named_cases]
    shared = [
        side.case
        for side in (with_names[0].sides if with_names else ())
        if all(side.case in {other.case for other in s.sides} for s in with_names)
    ]
    if wanted is not None:
        for source in with_names:
            names = [side.case for side in source.sides]
            if wanted not in names:
                require_plausible((a for a in source.alerts if a.states), wanted, source.path)
                raise ModelError(
                    f"{source.path}: no load case {wanted!r}; there are {', '.join(names)}"
                )
        shared = [wanted]
    elif len(with_names) < len(sources) or not shared:
        # The conditions to match are those of the first source without names, such as a record.
        target = next((s for s in sources if not s.named_cases), sources[0]).sides[0]

        def mismatch(side: Side) -> tuple[bool, float]:
            return side.case not in recorded, _distance(side, target)

        sides = tuple(min(source.sides, key=mismatch) for source in sources)
        name = ", ".join(dict.fromkeys(s.case for s in sides))
        return [CaseComparison(name=name, sides=sides)]
    # A source without named load cases enters every comparison with its first side.
    return [
        CaseComparison(
            name=name,
            sides=tuple(
                next((side for side in s.sides if side.case == name), s.sides[0]) for s in sources
            ),
        )
        for name in shared
    ]


def _distance(side: Side, other: Side) -> float:
    """Return the sum of the relative differences in the waves and the wind speed."""
    distance = _angle_between(side, other) / np.pi
    for name, *_ in _CONDITIONS:
        a, b = getattr(side, name), getattr(other, name)
        if a is not None and b is not None:
            distance += abs(a - b) / max(abs(a), abs(b), 1.0)
    return distance


def _angle_between(side: Side, other: Side) -> float:
    """Return the angle between two wave headings [rad]; zero if one is unknown."""
    if side.wave_heading is None or other.wave_heading is None:
        return 0.0
    return float(abs(wrapped(side.wave_heading - other.wave_heading)))


def _named(alert: Alert) -> str:
    """Return the message of an alert; that of an error says which load cases it concerns."""
    is_about_cases = alert.severity == ERROR and alert.states
    concerned = f" This concerns {load_cases(alert.states)}." if is_about_cases else ""
    return alert.message + concerned


def _alerts(
    sources: Sequence[ComparedSource], cases: Sequence[CaseComparison], wanted: str | None
) -> list[Alert]:
    """Return the alerts of models and records, and a warning where sea or wind differ.

    An error is reported even for a load case that is not compared, because it may be the reason.
    """
    alerts = finding_alerts(f for source in sources for f in source.findings)
    for k, source in enumerate(sources):
        compared = concerning(source.alerts, [case.sides[k].case for case in cases])
        alerts += (
            replace(a, kind=f"{source.label} {a.kind}", message=f"{source.label}: {_named(a)}")
            for a in source.alerts
            if a in compared or (a.severity == ERROR and (wanted is None or wanted in a.states))
        )
    for case in cases:
        texts = []
        for name, text, unit, relative, absolute in _CONDITIONS:
            values = [getattr(side, name) for side in case.sides]
            known = [v for v in values if v is not None]
            if known and np.ptp(known) > max(absolute, relative * max(known)):
                shown = ", ".join(
                    f"{source.label} {value:.3g}"
                    for source, value in zip(sources, values, strict=True)
                    if value is not None
                )
                texts.append(f"{text} [{unit}]: {shown}")
        angle = np.degrees(max(_angle_between(*pair) for pair in combinations(case.sides, 2)))
        if angle > _SAME_HEADING:
            texts.append(f"the wave headings are {angle:.0f}° apart")
        if texts:
            message = (
                f"The results of {case.name!r} are not directly comparable, because the conditions"
                f" differ: {'; '.join(texts)}."
            )
            remedy = "Give all sources the same sea and wind."
            alerts.append(
                Alert(
                    severity=WARNING,
                    code="conditions_differ",
                    kind="sea_or_wind",
                    message=message,
                    remedy=remedy,
                    size=len(texts),
                )
            )
    return by_severity(alerts)
