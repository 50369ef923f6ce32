"""The prediction of a load case against a table of spectra or RAOs."""

from __future__ import annotations

from dataclasses import asdict
from pathlib import Path
from typing import Any

import numpy as np
import scipy

from fowtio.analysis.results import CaseSolution
from fowtio.errors import ModelError
from fowtio.formats.series.channels import ERROR, WAVE, ChannelFinding
from fowtio.formats.series.columns import Columns
from fowtio.formats.series.spectra import FrequencyTable, read_frequency_table
from fowtio.lazy import pd
from fowtio.study.references import Reference
from fowtio.validation.bands import table_band_errors
from fowtio.validation.evaluation import negligible_quantities, with_checks
from fowtio.validation.reference.records import LIMIT, comparable_channels
from fowtio.validation.replay.transfer import solve_again
from fowtio.validation.results import NAN, TABLE, ChannelComparison, ChannelErrors, TableValidation
from fowtio_model.loads.fatigue import stress_moments
from fowtio_model.loads.statistics import moment_statistics
from fowtio_model.timeseries.errors import relative_rms

COVERED = 0.9  # of the predicted variance; a table that covers less is reported


def compare_table(
    prediction: CaseSolution, reference: Reference, source: str | Path | pd.DataFrame | Columns
) -> TableValidation:
    """Compare a load case with a table of response spectra or RAOs, within its frequency range.

    A spectrum is compared by its σ and DEL. An RAO is compared by its magnitudes, and by the σ that
    it gives in the sea of the load case.

    Raises
    ------
    FormatError, ModelError
        The table cannot be read, or does not fit the load case.
    """
    units = comparable_channels(prediction)
    table = read_frequency_table(source, reference, units | {WAVE: "m"})
    _require_comparable(prediction, reference, table)

    # Solve again with the frequencies of the table added, so that the model is exact there.
    hertz = np.unique(np.round(np.union1d(prediction.omega, table.omega) / (2 * np.pi), 9))
    result = solve_again(prediction, frequencies=tuple(hertz))
    names = [name for name in units if name in table.origins]
    curves = {name: _curve(result, name, name in table.raos) for name in names}
    errors = {n: _errors(result, table, n, units[n], curves[n]) for n in names}

    small, differences = negligible_quantities(prediction, reference, errors)
    channels = []
    for name, channel_errors in errors.items():
        channel = ChannelComparison(
            name=name,
            unit=units[name],
            name_in_files=table.origins[name].name,
            tolerance=reference.tolerance_of(name),
            prediction=channel_errors,
            **_rao_figures(result, table, name, curves[name]),
            **asdict(channel_errors),
        )
        channels.append(channel)
    checked = with_checks(dict.fromkeys(channels, TABLE), reference, small, differences)
    return TableValidation(
        case=reference.case,
        kind=TABLE,
        reference=reference,
        files=(table.source,),
        description=table.description,
        origins=table.origins,
        channels=tuple(checked.values()),
        unmatched=table.unmatched,
        missing=tuple(name for name in units if name not in names),
        findings=(
            *table.findings,
            *_findings(result, table, [n for n in names if (n, "std") not in small]),
        ),
        prediction_duration=prediction.settings.duration,
        table=table,
        omega=result.omega,
        curves=curves,
    )


def _require_comparable(result: CaseSolution, reference: Reference, table: FrequencyTable) -> None:
    """Raise ModelError if the sensor position, the sea or the frequencies rule out a comparison."""
    waves = result.response.excitation.wave_spectrum
    if any(reference.sensor):
        problem = "amplitudes without phases cannot be transferred from Sensor; use time series"
    elif table.raos and (len(waves) > 1 or not np.any(waves)):
        problem = "RAOs need a load case with one long-crested sea, in which drag is linearised"
    elif np.any(waves) and table.omega[0] > 2 * np.average(result.omega, weights=waves.sum(axis=0)):
        problem = (
            f"the table begins at {table.omega[0] / (2 * np.pi):.3g} Hz, above the waves of the"
            " load case; check FroudeScale and the unit of its first column"
        )
    else:
        return
    raise ModelError(f"{table.source}, load case {reference.case}: {problem}")


def _curve(result: CaseSolution, name: str, is_rao: bool) -> np.ndarray:
    k = result.channels.index(name)
    return np.abs(result.channels.to_wave[0, :, k]) if is_rao else result.spectra[:, k]


def _in_range(result: CaseSolution, table: FrequencyTable) -> np.ndarray:
    return np.isclose(result.omega, result.omega.clip(*table.omega[[0, -1]]))


def _errors(
    result: CaseSolution, table: FrequencyTable, name: str, unit: str, curve: np.ndarray
) -> ChannelErrors:
    """Compare σ of a channel, and the DEL of a spectrum, within the frequency range of a table.

    `curve` is the model's RAO magnitude or spectrum at `result.omega`. The model's RAO is sampled
    at the frequencies of the table, so that both RAOs have the same interpolation error.
    """
    inside = _in_range(result, table)
    omega = result.omega[inside]
    waves = result.response.excitation.wave_spectrum[0, inside]
    if name in table.raos:
        raos = np.interp(table.omega, result.omega, curve), table.raos[name]
        spectra = [np.interp(omega, table.omega, rao) ** 2 * waves for rao in raos]
    else:
        spectra = [curve[inside], np.interp(omega, table.omega, table.spectra[name])]
    # Model and reference are evaluated together, as two channels with zero mean.
    moments = stress_moments(np.array(spectra), omega)
    statistics = moment_statistics(
        (name,) * 2, (unit,) * 2, np.zeros(2), moments, result.settings.duration
    )

    figures = {"mean": NAN, "mean_reference": NAN, "mean_error": NAN}
    compared = {"std": statistics.std}
    if name not in table.raos:
        compared["equivalent"] = statistics.equivalent_range
    for key, values in compared.items():
        model, reference = map(float, values)
        error = model / reference - 1 if reference else np.inf
        figures |= {key: model, f"{key}_reference": reference, f"{key}_error": error}
    return ChannelErrors(**figures)


def _rao_figures(
    result: CaseSolution, table: FrequencyTable, name: str, curve: np.ndarray
) -> dict[str, Any]:
    """Return the errors of the model's RAO `curve` at the frequencies of a table, if it has one.

    The keys are fields of `ChannelComparison`.
    """
    if name not in table.raos:
        return {}
    model, tabulated = np.interp(table.omega, result.omega, curve), table.raos[name]
    hertz = table.omega / (2 * np.pi)
    return {
        "rao_error": float(relative_rms(model, tabulated)) if tabulated.any() else np.inf,
        "rao_bands": table_band_errors(hertz, model, tabulated, result.model.time_scale),
    }


def _findings(
    result: CaseSolution, table: FrequencyTable, names: list[str]
) -> list[ChannelFinding]:
    """Report channels with much variance outside the table's range, and a differing wave height."""
    inside = _in_range(result, table)
    findings = []
    for name in names:
        spectrum = _curve(result, name, is_rao=False)
        part = scipy.integrate.trapezoid(spectrum[inside], result.omega[inside])
        whole = scipy.integrate.trapezoid(spectrum, result.omega)
        if part < COVERED * whole:
            text = f"the table covers {100 * part / whole:.0f} % of the predicted variance"
            findings.append(ChannelFinding(LIMIT, name, text))

    if WAVE in table.spectra:
        waves = result.response.excitation.wave_spectrum.sum(axis=0)
        case_hs = 4 * np.sqrt(scipy.integrate.trapezoid(waves[inside], result.omega[inside]))
        table_hs = 4 * np.sqrt(scipy.integrate.trapezoid(table.spectra[WAVE], table.omega))
        if abs(table_hs - case_hs) > 0.1 * case_hs:
            text = f"Hs is {table_hs:.3g} m in the table and {case_hs:.3g} m in the load case"
            findings.append(ChannelFinding(ERROR, WAVE, text))
    return findings
