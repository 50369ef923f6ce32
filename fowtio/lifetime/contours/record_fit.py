"""A joint distribution fitted to a metocean record, with the alerts of that record."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.errors import ModelError
from fowtio.formats.metocean.record import Metocean, MetoceanReport
from fowtio.study.site import Site
from model.environment.metocean.fit import Fit, VariableForm, fit_joint, site_forms

MIN_SAMPLES = 500


@dataclass(frozen=True, eq=False, kw_only=True)
class RecordFit:
    """A joint distribution fitted to a metocean record.

    Attributes
    ----------
    states : mapping of str to (n,) array
        Complete states by quantity.
    """

    fit: Fit
    states: Mapping[str, np.ndarray]
    record: Metocean


def fit_record(record: Metocean, forms: Sequence[VariableForm], method: str) -> RecordFit:
    """Fit a joint distribution to a metocean record.

    Parameters
    ----------
    record : Metocean
        Rows without one of the quantities are left out.
    method : str
        "likelihood" or "least_squares".

    Raises
    ------
    ModelError
        There are too few complete states, a quantity is constant, or no such distribution has these
        values.
    """
    names = [f.name for f in forms]
    rows = record.complete(*names)
    if len(rows) < MIN_SAMPLES:
        raise ModelError(
            f"{record.source}: {len(rows)} of {len(record.time)} states have {', '.join(names)}; "
            f"{MIN_SAMPLES} "
            f"are needed to fit a distribution ({describe_report(record.report)})"
        )
    flat = [n for k, n in enumerate(names) if np.ptp(rows[:, k]) == 0]
    if flat:
        raise ModelError(f"{record.source}: {', '.join(flat)} is constant throughout the record")
    states = {name: rows[:, k] for k, name in enumerate(names)}
    try:
        fit = fit_joint(states, tuple(forms), method)
    except ValueError as error:
        raise ModelError(f"{record.source}: {error}") from None
    return RecordFit(fit=fit, states=states, record=record)


def site_of_record(
    record: Metocean,
    *,
    hub_height: float,
    depth: float,
    wind_height: float = 10.0,
    shear: float = 0.14,
    wind: str = "exponentiated",
    method: str = "likelihood",
) -> tuple[Site, RecordFit]:
    """Fit the distribution of a site to a metocean record.

    Parameters
    ----------
    record : Metocean
        With wind speed, significant height and peak period.
    hub_height, depth, wind_height, shear : float
        As of `Site`.
    wind, method : str
        Distribution of the wind speed, see `site_forms`, and method of `fit_record`.

    Raises
    ------
    ModelError
        As `fit_record`.
    """
    fitted = fit_record(record, site_forms(wind), method)
    hours = record.report.step / 3600
    site = Site(
        path=Path(record.source),
        title=Path(record.source).stem,
        model=fitted.fit.model,
        depth=depth,
        wind_height=wind_height,
        hub_height=hub_height,
        shear=shear,
        state_duration=hours if 0 < hours <= 24 else 1.0,
        report=record.report,
    )
    return site, fitted


def describe_report(report: MetoceanReport) -> str:
    """Doubtful values of a record, counted in one line."""
    by_quantity = {
        "missing": report.missing,
        "sentinels": report.sentinel,
        "out of range": report.out_of_range,
        "unreadable": report.unreadable,
    }
    rows = {
        "unreadable times": report.bad_times,
        "duplicated rows": report.duplicates,
        "rows that contradict another": report.conflicting,
        "rows out of order": report.unsorted,
        f"gaps of {report.missing_steps} steps in all": report.gaps,
    }
    for words, counts in by_quantity.items():
        rows |= {f"{name.replace('_', ' ')} {words}": count for name, count in counts.items()}
    return (
        "; ".join(f"{count} {words}" for words, count in rows.items() if count)
        or "no invalid values"
    )


def record_notes(record: Metocean) -> list[str]:
    """Sentences on what was found and assumed in a record."""
    return [
        f"The record has {record.report.rows} rows: {describe_report(record.report)}.",
        *record.report.notes,
    ]
