"""The peak periods of a record that has other wave periods, or none."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.errors import FormatError
from fowtio.formats.format import span
from fowtio.formats.metocean.columns import QUANTITIES
from fowtio.formats.metocean.record import Metocean
from fowtio_model.environment.metocean.joint_distribution import HEIGHT, PERIOD
from fowtio_model.environment.sea import PERIOD_RATIOS, peak_period_of


def with_peak_periods(record: Metocean) -> tuple[Metocean, list[str]]:
    """Return a record whose missing Tp follow from Tz, Tm01 or Te, and sentences that say so.

    The other periods are tried in the order of `PERIOD_RATIOS`. Each fills the gaps that remain.
    """
    notes = []
    for kind in (kind for kind in PERIOD_RATIOS if kind in record.values):
        peak_period = record.values.get(PERIOD, np.nan)
        derived = peak_period_of(record[HEIGHT], record[kind], kind=kind)
        is_filled = np.isnan(peak_period) & np.isfinite(derived)
        values = {**record.values, PERIOD: np.where(is_filled, derived, peak_period)}
        record = replace(record, values=values)
        if is_filled.any():
            ratio_text = span((derived / record[kind])[is_filled].round(2), "")
            notes.append(
                f"In {is_filled.sum()} rows, Tp is {ratio_text} times the {QUANTITIES[kind].what}"
                f" {record.column_name(kind)!r}, as in a JONSWAP spectrum with the default gamma."
            )
    return record, notes


def assumed_period_alert(record: Metocean) -> Alert:
    """Return the warning that a record without a wave period is taken to have wind seas.

    Raises
    ------
    FormatError
        The record has columns that are not used, of which one may be the period.
    """
    unused = list(record.report.unused)
    unused += [record.column_name(name) for name in record.values if name.endswith("_period")]
    if unused:
        hint = (
            "Name the column of the wave period Tp, Tz, Tm01 or Te. If there is none, remove these"
            " columns, and the periods of a wind sea are assumed"
        )
        raise FormatError(record.source, None, "a column of peak_period", ", ".join(unused), hint)
    return Alert(
        severity=WARNING,
        code="assumed_period",
        message="All wave loads rest on an assumption, because the record has no wave period. Tp"
        " follows from Hs as in the wind seas of FINO 1 in the North Sea, so ocean swell is"
        " missing.",
        remedy="Add a column Tp, Tz, Tm01 or Te.",
    )
