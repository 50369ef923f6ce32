"""Errors of `run` against the references, the verdict of each channel, and changes in both."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np
import pandas as pd
import xarray as xr

from fowtio.alerts import INFO
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.results import CaseSolution
from fowtio.atomic import atomic_file
from fowtio.errors import CheckError, ModelError
from fowtio.results.analysis import run_study
from fowtio.study.study_file import Study, load
from validation.tools.scorecard.references import pooled_statistics, read_reference
from validation.tools.scorecard.wind import POINTS

TOLERANCES = {"mean": 3.0, "std": 5.0, "del": 5.0}  # per cent
GROSS_ERROR = 15.0  # per cent; a larger error should come with a warning
STATISTICS = (*TOLERANCES, "maximum", "minimum")
HOLDS, FAILS, MISSING = "holds", "fails", "missing"
STUDY = "study.fowt"
WITHOUT_DECK = "files*.fowt"  # beside a STUDY, whose floater and references they share
_CODES = ("alerts", "warnings")  # columns of text, which may be empty
# The records of this floater's storm take minutes and hundreds of iterations, which may amplify
# the rounding of a processor. A slow test compares its corrected result with OpenFAST instead.
_LINEAR_ONLY = ("tlp_5mw",)
_RESOLUTION = 1e-5  # of |mean| + 1 in SI units; a smaller σ is rounding in single precision
_NOISE = 0.2  # per cent of a statistic; allows for rounding in iterations on other processors


@dataclass(frozen=True, eq=False, kw_only=True)
class CaseScore:
    """One scored load case.

    Attributes
    ----------
    loads : CaseSolution or None
        None when `run` gives no result; all channels are then missing.
    alerts, codes : tuple of str
        Warnings and errors of `run`, and their codes.
    channels : DataFrame
        From `score_channels`.
    """

    name: str
    state: LoadCase
    reference: xr.Dataset
    loads: CaseSolution | None
    alerts: tuple[str, ...]
    codes: tuple[str, ...]
    channels: pd.DataFrame


def find_studies(folder: Path) -> dict[str, Study]:
    """Return the studies of a folder and of its subfolders; raise ModelError for none."""
    files = [*folder.glob(f"*/{STUDY}"), *folder.glob("*.fowt")]
    if not files:
        raise ModelError(f"{folder}: expected study files (.fowt), or subfolders with {STUDY}")
    named = {}
    for file in (*files, *folder.glob(f"*/{WITHOUT_DECK}")):
        floater = file.resolve().parent.name
        if file.match(WITHOUT_DECK):
            named[f"{floater}_{file.stem}"] = file
        else:
            named[floater if file.name == STUDY else file.stem] = file
    return {name: load(named[name]) for name in sorted(named)}


def score_study(name: str, study: Study) -> list[CaseScore]:
    """Analyse a study as `fowtio run` does, and score each of its load cases."""
    simulated = load(study.path.with_name(STUDY)) if study.path.match(WITHOUT_DECK) else study
    references = [read_reference(simulated, case) for case in study.cases]
    settings = replace(study.settings, wind_grid=POINTS)  # third-party studies do not state it
    if name in _LINEAR_ONLY:
        settings = settings.linear
    try:
        results = run_study(replace(study, settings=settings))
        solved = {item.name: item.solution for item in results.case_results}
        alerts = [(a.states, a.message, a.code) for a in results.alerts if a.severity != INFO]
    except (ModelError, CheckError) as error:
        solved, alerts = {}, [((), str(error), "error")]
    return [
        CaseScore(
            name=f"{name}/{case.name}",
            state=case,
            reference=reference,
            loads=solved.get(case.name),
            alerts=tuple(text for cases, text, _ in alerts if not cases or case.name in cases),
            codes=tuple(code for cases, _, code in alerts if not cases or case.name in cases),
            channels=score_channels(
                predicted(solved.get(case.name)),
                pooled_statistics(reference, study.settings.duration),
            ),
        )
        for case, reference in zip(study.cases, references, strict=True)
    ]


def score_channels(model: pd.DataFrame, reference: pd.DataFrame) -> pd.DataFrame:
    """Return values (SI), errors and intervals [%] and the verdict of each reference channel.

    The error of the mean refers to |mean| + σ of the reference, and those of the extremes to the
    larger magnitude of both. The columns of both arguments are named as in `pooled_statistics`.
    """
    model, scales = model.reindex(reference.index), _scales(reference)
    out = reference[["unit"]].copy()
    for key in STATISTICS:
        out[f"{key}_openfast"], out[f"{key}_fowtio"] = reference[key], model[key]
        out[f"{key}_error"] = (model[key] - reference[key]) / scales[key]
        if key in TOLERANCES:
            out[f"{key}_interval"] = reference[f"{key}_interval"] / scales[key]
    excess = exceedance(out)
    verdict = np.select(
        [excess.isna().any(axis=1), (excess > 0).any(axis=1)], [MISSING, FAILS], HOLDS
    )
    out.insert(1, "verdict", verdict)
    return out


def stored_reference(scores: pd.DataFrame) -> pd.DataFrame:
    """Return the reference from which `score_channels` made the scores of one load case."""
    reference = scores[["unit"]].assign(**{key: scores[f"{key}_openfast"] for key in STATISTICS})
    scales = _scales(reference)
    return reference.assign(
        **{f"{key}_interval": scores[f"{key}_interval"] * scales[key] for key in TOLERANCES}
    )


def _scales(reference: pd.DataFrame) -> pd.DataFrame:
    """Return the difference of each statistic that counts as one per cent."""
    extreme = reference[["maximum", "minimum"]].abs().max(axis=1)
    scales = reference[["std", "del"]].assign(
        mean=reference["mean"].abs() + reference["std"], maximum=extreme, minimum=extreme
    )
    return scales.clip(lower=_RESOLUTION * (reference["mean"].abs() + 1), axis=0) / 100


def exceedance(scores: pd.DataFrame, *, interval: bool = True) -> pd.DataFrame:
    """Return the percentage points by which each evaluated statistic exceeds its allowed error."""
    return pd.DataFrame(
        {
            key: scores[f"{key}_error"].abs() - limit - interval * scores[f"{key}_interval"]
            for key, limit in TOLERANCES.items()
        }
    )


def gross_errors(scores: pd.DataFrame) -> pd.DataFrame:
    """Return the rows with an error beyond `GROSS_ERROR` plus the sampling interval."""
    beyond = (
        scores[f"{k}_error"].abs() > GROSS_ERROR + scores[f"{k}_interval"] for k in TOLERANCES
    )
    return scores[np.any(list(beyond), axis=0)]


def all_scores(cases: Sequence[CaseScore]) -> pd.DataFrame:
    """Return one table indexed by load case and channel, with percentages to two decimals."""
    tables = {c.name: c.channels.assign(alerts=" ".join(sorted(set(c.codes)))) for c in cases}
    scores = pd.concat(tables, names=["case"])
    return scores.round(dict.fromkeys(scores.filter(regex="_error|_interval"), 2))


def write_scores(scores: pd.DataFrame, path: Path) -> None:
    """Write the table of `all_scores` as CSV."""
    with atomic_file(path) as temporary:
        scores.to_csv(temporary, float_format="%.5g", lineterminator="\n")


def read_scores(path: Path) -> pd.DataFrame:
    """Read a file of `write_scores`; raise ModelError if it is another table."""
    try:
        scores = pd.read_csv(path, index_col=["case", "channel"], dtype=dict.fromkeys(_CODES, str))
    except ValueError as error:
        raise ModelError(f"{path}: expected a table of scores ({error})") from None
    return scores.fillna(dict.fromkeys(_CODES, ""))


def changes(baseline: pd.DataFrame, scores: pd.DataFrame) -> list[str]:
    """List the channels whose verdict, errors or intervals differ from the baseline, worse first.

    Improvements are listed too: unless they enter the baseline, they could be lost unnoticed.
    """
    old, new = baseline.align(scores, axis=0)
    rank = {HOLDS: 0, FAILS: 1, MISSING: 2, "not scored": 3}
    found = []
    before, after = (table["verdict"].fillna("not scored") for table in (old, new))
    for row in old.index[before != after]:
        found.append((rank[after[row]] > rank[before[row]], row, f"{before[row]} → {after[row]}"))
    for key in scores.filter(regex="_error|_interval"):
        a, b = old[key], new[key]
        moved = (b - a).abs() > _NOISE * (1 + a.abs() / 100)
        for row in old.index[moved | ((before == after) & (a.isna() != b.isna()))]:
            text = f"{key} {a[row]:.1f} → {b[row]:.1f} %"
            found.append((not abs(b[row]) <= abs(a[row]), row, text))
    return [
        f"{'worse' if worse else 'better'}: {' '.join(row)}: {text}"
        for worse, row, text in sorted(found, key=lambda item: (not item[0], item[1]))
    ]


def predicted(loads: CaseSolution | None) -> pd.DataFrame:
    """Return the `STATISTICS` of a result by channel."""
    if loads is None:
        return pd.DataFrame(columns=list(STATISTICS), dtype=float)
    s = loads.statistics
    values = (s.mean, s.std, s.equivalent_range, s.maximum, s.minimum)
    return pd.DataFrame(dict(zip(STATISTICS, values, strict=True)), list(s.names))
