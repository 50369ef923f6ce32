"""Damping and stiffness to add to a model: fitted to a reference, then verified by applying
them.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

import numpy as np
from scipy.signal import get_window

from fowtio.alerts import require_plausible
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.assembly import assemble_model
from fowtio.analysis.results import LoadCaseResult
from fowtio.checks import loads_alerts
from fowtio.errors import FowtioError
from fowtio.validation.criteria import Check, mean_error
from fowtio.validation.reference.records import Records
from fowtio.validation.replay.transfer import TransferModel, interpolated, uniform_spectra
from model.describe import internal, quantity
from model.dynamics.force import ConstantMatrices
from model.loads.channels import MOTION_CHANNELS
from model.system.response import Response
from model.timeseries.errors import amplitude_error
from model.timeseries.estimation import Estimate
from model.timeseries.missing_terms import missing_terms

FITTED = ("surge", "sway", "heave", "roll", "pitch", "yaw")
FITTED_IN_WIND = ("surge", "heave", "pitch")
BAND = (0.003, 0.22)  # Hz
GAIN = 0.8  # advice must reduce the errors to this fraction
SIDE_EFFECT = 0.01  # by which it may increase an error that ends above its tolerance


@dataclass(frozen=True, kw_only=True)
class UnmodelledTerms:
    """Linear terms that would bring the model closest to the reference in one motion.

    Attributes
    ----------
    frequency : float
        Natural frequency of the model [Hz].
    damping_ratio : float
        Damping ratio of the model with drag.
    critical_damping, restoring : float
        Critical damping and stiffness of the model (SI).
    damping, stiffness : float
        Terms to add (SI); damping below zero means that the model damps too much.
    damping_error, stiffness_error : float
        Their standard errors.
    error_before, error_after : float
        Error of the predicted amplitude spectrum without and with all advised terms.
    std_error_before, std_error_after : float
        The same for the predicted σ.
    """

    dof: str = internal()
    frequency: float = quantity("Hz", key="frequency_hz")
    damping_ratio: float = quantity("-")
    critical_damping: float = internal()
    restoring: float = internal()
    damping: float = quantity("N s/m, N m s")
    stiffness: float = quantity("N/m, N m")
    damping_error: float = quantity("N s/m, N m s")
    stiffness_error: float = quantity("N/m, N m")
    error_before: float = quantity("-")
    error_after: float = quantity("-")
    std_error_before: float = quantity("-", default=np.nan)
    std_error_after: float = quantity("-", default=np.nan)


def verified_terms(
    model: TransferModel,
    spectra: Estimate,
    terms: Sequence[UnmodelledTerms],
    checks: Sequence[Check],
    datum: np.ndarray,
) -> tuple[UnmodelledTerms, ...]:
    """Return the terms that improve the prediction when the load case is analysed with them.

    They must reduce the errors of spectrum and σ of their own motion, and keep the errors of mean
    and σ of the `checks` within their tolerances or at their present size.
    """
    terms = [t for t in terms if _is_physical(t)]
    before = _errors(model, model.prediction, spectra, datum)
    while terms:
        try:
            after = _errors(model, _applied(model.prediction, terms), spectra, datum)
        except FowtioError:  # the changed model has no equilibrium or does not converge
            return ()
        names = [MOTION_CHANNELS[t.dof][0] for t in terms]
        ratios = [max(abs(after[n, q] / before[n, q]) for q in ("spectrum", "std")) for n in names]
        harmful = any(
            abs(after[key]) > max(c.tolerance or 0.0, abs(before[key]) + SIDE_EFFECT)
            for c in checks
            if (key := (c.channel, c.quantity)) in after and not c.negligible
        )
        if max(ratios) < GAIN and not harmful:
            return tuple(
                replace(
                    t,
                    error_before=before[n, "spectrum"],
                    error_after=after[n, "spectrum"],
                    std_error_before=before[n, "std"],
                    std_error_after=after[n, "std"],
                )
                for t, n in zip(terms, names, strict=True)
            )
        del terms[int(np.argmax(ratios))]
    return ()


def _is_physical(terms: UnmodelledTerms) -> bool:
    """Whether the fit helped, and leaves a damped oscillation near the natural period."""
    ratio = terms.damping_ratio + terms.damping / terms.critical_damping
    helped = terms.error_after < GAIN * terms.error_before
    return helped and 0 < ratio < 1 and abs(terms.stiffness) < 0.5 * terms.restoring


def _applied(result: LoadCaseResult, terms: Sequence[UnmodelledTerms]) -> LoadCaseResult:
    added = ConstantMatrices(
        "advised terms",
        [t.dof for t in terms],
        damping=np.diag([t.damping for t in terms]),
        stiffness=np.diag([t.stiffness for t in terms]),
    )
    model = replace(result.model, forces=(*result.model.forces, added))
    (changed,) = solve_cases(assemble_model(model, [result.case], result.settings))
    require_plausible(loads_alerts(model, [changed]))
    return changed


def _errors(
    model: TransferModel, result: LoadCaseResult, spectra: Estimate, datum: np.ndarray
) -> dict[tuple[str, str], float]:
    """Errors of a prediction by channel and quantity."""
    found = result.statistics.select(model.names)
    smoothed = model.through_window(uniform_spectra(result, model.names, model.frequency))
    amplitudes = np.sqrt([smoothed.clip(0), spectra.output_spectrum])
    band = np.divide(BAND, model.time_scale)
    errors = {
        "spectrum": amplitude_error(amplitudes[0], amplitudes[1], spectra.frequency, band),
        "std": found.std / spectra.std - 1,
        "mean": mean_error(found.mean - datum, spectra.mean - datum, spectra.std),
    }
    return {(n, q): float(e[k]) for q, e in errors.items() for k, n in enumerate(model.names)}


def unmodelled_terms(
    model: TransferModel,
    records: Records,
    spectra: Estimate,
    waves: np.ndarray,
    wind: np.ndarray | None,
    channels: Collection[str],
) -> tuple[UnmodelledTerms, ...]:
    """Fit damping and stiffness to add to the platform motions among some channels.

    Parameters
    ----------
    waves : (m, k) array
        Wave spectra per Hz.
    wind : (k,) array, or None
        Spectrum of the wind over the rotor per Hz.
    """
    low, high = np.divide(BAND, model.time_scale)
    modes = {
        name: (omega / (2 * np.pi), ratio)
        for name, omega, ratio in zip(
            model.modes.names, model.modes.frequency, model.modes.damping_ratio, strict=True
        )
        if low < omega / (2 * np.pi) < model.band[1]
    }
    dofs = [
        d
        for d in (FITTED if wind is None else FITTED_IN_WIND)
        if d in modes and MOTION_CHANNELS[d][0] in channels
    ]
    if not dofs:
        return ()
    inside = (model.frequency >= 0.5 * low) & (model.frequency <= 1.1 * high)
    hertz, point = model.frequency[inside], model.point
    transfer, inputs = _inputs(model, inside, waves, wind)
    fitted = (spectra.frequency >= low) & (spectra.frequency <= high)
    weights = _window_weights(hertz, spectra.frequency[fitted], spectra.segment, records.step)
    columns = [records.names.index(MOTION_CHANNELS[d][0]) for d in dofs]
    target = spectra.output_spectrum[fitted][:, columns]
    if wind is None:  # the RAO seen through the window, times the waves of the records
        total, energy = weights @ waves.sum(axis=0)[inside], spectra.input_spectrum[fitted]
        usable = (energy > 1e-2 * energy.max()) & (total > 1e-6 * total.max())
        weights[usable] *= (energy[usable] / total[usable])[:, None]
    stiffness = _matrices(model.response.dynamic_stiffness, model.response, hertz)
    rows = [point.system.dofs.index(d) for d in dofs]
    restoring = np.diag(point.mean.stiffness)[rows]
    critical = 2 * restoring / (2 * np.pi * np.array([modes[d][0] for d in dofs]))
    terms = missing_terms(
        dofs,
        rows,
        2 * np.pi * hertz,
        stiffness,
        transfer,
        inputs,
        weights,
        target,
        critical,
        restoring,
    )
    return tuple(
        UnmodelledTerms(
            dof=dof,
            frequency=float(modes[dof][0]),
            damping_ratio=float(modes[dof][1]),
            critical_damping=float(critical[k]),
            restoring=float(restoring[k]),
            damping=float(terms.damping[k]),
            stiffness=float(terms.stiffness[k]),
            damping_error=float(terms.damping_error[k]),
            stiffness_error=float(terms.stiffness_error[k]),
            error_before=float(terms.error_before[k]),
            error_after=float(terms.error_after[k]),
        )
        for k, dof in enumerate(dofs)
    )


def _inputs(
    model: TransferModel, inside: np.ndarray, waves: np.ndarray, wind: np.ndarray | None
) -> tuple[np.ndarray, np.ndarray]:
    """Motions (n, q, r) per unit of each independent input, and the input spectra (n, r)."""
    response, hertz = model.response, model.frequency[inside]
    motions, spectra = list(response.to_wave), [w[inside] for w in waves]
    omega = response.excitation.omega
    if wind is not None:
        first = len(response.excitation.heading) + 1
        others = response.excitation.stacked(response.motion.shape[1])[first:]
        white = response.motion[:, first:] * np.sqrt(2 * np.pi * others)
        motions += [response.to_wind, *np.moveaxis(white, 0, -1)]
        spectra += [wind[inside], *np.ones((len(others), len(hertz)))]
    transfer = np.stack([interpolated(x, omega, hertz) for x in motions], axis=-1)
    if np.any(response.incoherent):
        drag = _incoherent_motions(response, hertz)
        transfer = np.concatenate([transfer, drag], axis=-1)
        spectra += [np.ones(len(hertz))] * drag.shape[-1]
    return transfer, np.stack(spectra, axis=1)


def _incoherent_motions(response: Response, hertz: np.ndarray) -> np.ndarray:
    """Motions (n, q, r) per unit of white noise that give the incoherent response."""
    spectra = _matrices(response.incoherent * 2 * np.pi, response, hertz)
    values, vectors = np.linalg.eigh(spectra)
    columns = vectors * np.sqrt(values.clip(0))[:, None, :]
    largest = np.abs(columns).max(axis=(0, 1))
    return columns[..., largest > 1e-6 * largest.max()]


def _matrices(values: np.ndarray, response: Response, hertz: np.ndarray) -> np.ndarray:
    """Matrices of a response interpolated to frequencies [Hz]."""
    flat = interpolated(values.reshape(len(values), -1), response.excitation.omega, hertz)
    return flat.reshape(len(hertz), *values.shape[1:])


def _window_weights(hertz: np.ndarray, frequency, segment: float, step: float) -> np.ndarray:
    """Weights (n, k) of a Hann segment from uniform frequencies (k) to others (n)."""
    spacing, length = hertz[1] - hertz[0], round(segment / step)
    reach = np.arange(-round(8 / segment / spacing), round(8 / segment / spacing) + 1)
    turns = np.exp(-2j * np.pi * np.outer(reach * spacing, np.arange(length) * step))
    power = np.abs(turns @ get_window("hann", length)) ** 2
    power /= power.sum()
    out = np.zeros((len(frequency), len(hertz)))
    for row, f in enumerate(frequency):
        columns = round((f - hertz[0]) / spacing) + reach
        inside = (columns >= 0) & (columns < len(hertz))
        out[row, columns[inside]] = power[inside]
    return out
