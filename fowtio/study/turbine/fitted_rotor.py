"""The generic rotor of a study without blade data, and what its fit tells the user."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np

from fowtio.alerts import WARNING_EFFECT, Alert, severity_of
from fowtio.analysis.model import Model
from fowtio.cache import content_key, disk_cached
from fowtio.progress import log
from fowtio_model.turbine.aero.performance import RotorTable, rotor_performance
from fowtio_model.turbine.linearisation.generic_rotor import (
    MEAN,
    LinearisedLoads,
    RotorFit,
    fitted_rotor,
)

_USUAL_DERIVATIVE_ERROR = 0.05  # that of the true blades against files with four digits


def rotor_fit(model: Model, loads: Sequence[LinearisedLoads], table: RotorTable | None) -> RotorFit:
    """Return the generic rotor with the loads of linearisations and of a table, cached on disk."""
    density = model.air_density
    performance = rotor_performance(table, model.rotor.diameter / 2, density) if table else None

    def fit() -> RotorFit:
        log.info("fitting a generic rotor")
        return fitted_rotor(model.structure, loads, performance, density)

    return disk_cached(
        "generic_rotor", content_key(model.structure, loads, performance, density), fit
    )


def fit_alerts(fit: RotorFit, table: RotorTable | None) -> Iterator[Alert]:
    """Yield how well a generic rotor has the loads of its files; a poor fit is a warning."""
    remedy = (
        "Check that ElastoDyn's file, the linearisations and the rotor table are of one turbine,"
        " and check AirDens. If you have AeroDyn's file, name it as AeroFile."
    )
    errors = np.abs(np.nan_to_num(fit.errors))
    findings = []
    if errors.size:
        mean_error, derivative_error = errors[..., MEAN].max(), errors[..., MEAN + 1 :].max()
        wake = "is frozen" if fit.frozen_wake else "is in equilibrium"
        text = (
            "The generic rotor matches the mean loads of the linearisations within"
            f" {mean_error:.1%},"
            f" and their derivatives within {derivative_error:.0%}. The wake in these files {wake}."
        )
        findings.append((max(mean_error, derivative_error - _USUAL_DERIVATIVE_ERROR), text))
    if table is not None:
        error = np.abs(fit.table_errors).max()
        text = (
            f"The generic rotor matches the thrust and torque of {table.source} within {error:.0%}."
        )
        findings.append((error, text))

    for effect, text in findings:
        is_poor = effect > WARNING_EFFECT
        yield Alert(
            severity=severity_of(effect),
            code="rotor_fit",
            message=f"All wind loads are uncertain. {text}" if is_poor else text,
            remedy=remedy if is_poor else "",
            effect=float(effect),
        )
