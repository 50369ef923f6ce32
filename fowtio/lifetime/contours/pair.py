"""Contours of two quantities, for records without a third: waves alone, or wind and wave height."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import numpy as np

from fowtio.errors import ModelError
from fowtio.formats.metocean.record import Metocean
from fowtio.lifetime.contours.record_fit import RecordFit, fit_record, record_notes
from fowtio.progress import log
from fowtio_model.environment.metocean.contours import (
    exceedance_probability,
    highest_density_contour,
    iform_contour,
    reliability_index,
    sampled_contour,
)


@dataclass(frozen=True, eq=False, kw_only=True)
class PairStudy:
    """Contours of two quantities of a record.

    Attributes
    ----------
    return_period, beta : float
        Return period [years] and reliability index.
    contours : mapping of str to (n, 2) array
        By method: "iform", "highest_density", "direct_sampling".
    """

    names: tuple[str, str]
    return_period: float
    beta: float
    contours: Mapping[str, np.ndarray]
    fitted: RecordFit
    notes: tuple[str, ...]


def pair_study(
    record: Metocean, names: tuple[str, str], return_period: float, *, wind: str, method: str
) -> PairStudy:
    """Contours of two quantities of a record, by three methods.

    Parameters
    ----------
    names : tuple of str
        The quantities, from `source.pair_record`; the second is conditional on the first.
    return_period : float
        Return period of the contours [years].
    wind, method : str
        Distribution of the wind speed, and method of the fit.

    Raises
    ------
    ModelError
        There are too few complete states, values that no distribution has, or the return period is
        too short.
    """
    fitted = fit_record(record, names, wind, method)
    distribution, hours = fitted.fit.model, fitted.state_duration
    try:
        beta = reliability_index(return_period, hours)
    except ValueError as error:
        raise ModelError(f"{record.source}: {error}") from None
    probability = exceedance_probability(beta)
    methods = {
        "iform": lambda: iform_contour(distribution, beta, count=181),
        "highest_density": lambda: highest_density_contour(distribution, probability),
        "direct_sampling": lambda: sampled_contour(
            distribution, probability, np.random.default_rng(1)
        ),
    }

    notes = [f"β = {beta:.4g} for {return_period:g} years of {hours:g}-hour sea states."]
    contours = {}
    for name, contour in methods.items():
        log.info(f"contour: {name.replace('_', ' ')}")
        try:
            contours[name] = contour()
        except ValueError as error:
            notes.append(f"There is no {name.replace('_', ' ')} contour: {error}")
    return PairStudy(
        names=names,
        return_period=return_period,
        beta=beta,
        contours=contours,
        fitted=fitted,
        notes=(*notes, *record_notes(record)),
    )
