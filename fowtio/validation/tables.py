"""Tables of comparisons with time series, for terminal, report and workbook."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from operator import attrgetter
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.report.quantities import LOAD_UNITS, channel_label, display_unit, dof_label
from fowtio.report.table import Table, columns, table_of
from fowtio.report.workbook import Numbers
from fowtio.validation.decay import DecayComparison
from fowtio.validation.replay.closed_loop import TRANSIENT
from fowtio.validation.results import (
    FAIL,
    MEAN,
    PASS,
    SPECTRA,
    WAVES,
    ChannelComparison,
    ChannelErrors,
    SpectralValidation,
    Validation,
)
from model.timeseries.errors import BANDS, WHOLE_BAND

KINDS = {WAVES: "RAOs", SPECTRA: "spectra", MEAN: "means"}
Cells = Mapping[str, Callable[[Any], Any]]  # heading of a column, and its cell for an item
_SPECTRAL_DEL = "The DEL at 1 Hz (Dirlik) is compared with rainflow counting of the records."
_AT_RANDOM = (
    " The 95 % interval is due to the response that is incoherent with the recorded waves and wind."
)
_COUNTED = (
    "The DEL at 1 Hz is computed by rainflow counting. The initial transient is omitted:"
    f" {TRANSIENT:.0f} s, or one surge period if that is longer."
)
_CHANNEL: Cells = {"Channel": lambda c: c.name, "Unit": lambda c: display_unit(c.unit)[0]}
_VERDICT: Cells = {"Verdict": lambda c: c.verdict}


def title(comparison: Validation) -> str:
    """Return load case and kind of a comparison."""
    return f"{comparison.state}, {KINDS[comparison.kind]}"


def overview(comparisons: Sequence[Validation], decays: Sequence[DecayComparison] = ()) -> Table:
    """Return all evaluated errors with their tolerances and verdicts."""
    rows = []
    for comparison in comparisons:
        for c in comparison.channels:
            allowed = c.tolerance
            values = (
                c.prediction.std_error,
                c.interval,
                c.std_error,
                allowed.std,
                c.mean_error if allowed.mean else None,
                allowed.mean,
                c.rao_error,
                allowed.rao,
                None,
                None,
            )
            rows.append((title(comparison), c.name, c.verdict, *map(_in_percent, values)))
    for d in decays:
        period = (*[None] * 8, d.period_error, d.tolerance)
        name = f"decay, {d.wind_speed:g} m/s"
        rows.append((name, d.channel, _passed(d), *map(_in_percent, period)))
    note = (
        "Errors are relative to the reference. Pass: within the tolerance of the study."
        " Inconclusive: the excess is within the sampling uncertainty. Not evaluated: there is no"
        " tolerance, or the records are too short. Mean and RAO errors are those of the replay."
    )
    headings = columns(
        "Comparison | Channel | Verdict | σ error, prediction [%] | 95 % interval [±%:.1f]",
        "σ error, replay [%] | σ allowed [%:.1f]",
        "mean error [%] | mean allowed [%:.1f] | RAO error [%] | RAO allowed [%:.1f]",
        "period error [%] | period allowed [%:.1f]",
    )
    return Table(name="overview", title="All errors", columns=headings, rows=tuple(rows), note=note)


def channel_tables(comparison: Validation) -> tuple[Table, ...]:
    """Return the statistics of every channel: first the prediction, then the replay."""
    if not isinstance(comparison, SpectralValidation):
        return _mean_tables(comparison)
    replay = _wave_tables if comparison.kind == WAVES else _wind_tables
    return (_prediction(comparison), _predicted_loads(comparison), *replay(comparison))


def _wave_tables(comparison: SpectralValidation) -> tuple[Table, ...]:
    """Standard deviations and RAOs in one long-crested sea."""
    deviations = {
        **_CHANNEL,
        "σ model [:.4f]": _displayed("std"),
        "σ reference [:.4f]": _displayed("std_reference"),
        "σ error [%]": _percent("std_error"),
        "same waves [%]": _percent("std_error_same_waves"),
        "quadratic drag [%]": _percent("std_error_quadratic_drag"),
        "and memory [%]": _percent("std_error_memory"),
        "scatter of seeds [%:.1f]": _percent("scatter"),
        "DEL error [%]": _load_error,
        **_VERDICT,
    }
    raos = {
        "Channel": _CHANNEL["Channel"],
        "RAO error [%]": _percent("rao_error"),
        "same waves [%]": _percent("rao_error_same_waves"),
        "quadratic drag [%]": _percent("rao_error_quadratic_drag"),
        "and memory [%]": _percent("rao_error_memory"),
        "estimator [%]": _percent("estimator_error"),
        "peak [Hz]": lambda c: c.peak_frequency,
        "peak shift [%]": _percent("peak_frequency_error"),
        "peak height [%:.1f]": _percent("peak_error"),
        "coherence [:.2f]": lambda c: c.coherence_mean,
    }
    note = (
        f"{_from_reference(comparison)} Same waves: driven by the recorded wave elevation."
        " Quadratic drag: in addition, drag is not linearised. And memory: in addition, with the"
        f" radiation memory of HydroDyn. {_SPECTRAL_DEL}"
    )
    estimator = "Estimator: sampling error, the RAO error that a perfect model would have."
    heading = f"Load case {comparison.state}: RAOs"
    return (
        table_of("validation", _heading(comparison), comparison.channels, deviations, note),
        table_of("validation_rao", heading, comparison.channels, raos, estimator),
    )


def _wind_tables(comparison: SpectralValidation) -> tuple[Table, ...]:
    """The replay in turbulence or in several wave headings."""
    found = (_replay(comparison), _means(comparison), _each_record(comparison))
    return tuple(table for table in found if table is not None)


def _replay(comparison: SpectralValidation) -> Table:
    """Standard deviations and DELs in the waves and wind of the records."""
    variants, more = {"95 % interval [±%:.1f]": _percent("interval_in_records")}, _AT_RANDOM
    if not comparison.in_operation:
        variants = {
            "hub wind [%]": _percent("std_error_hub_wind"),
            "same waves and wind [%]": _percent("std_error_same_waves"),
        }
        more = (
            " Hub wind: the wind of the load case, scaled to the spectrum of the reference at the"
            " hub. Same waves and wind: driven by both as time series, without gradients and blade"
            " passing."
        )
    cells = {
        **_CHANNEL,
        "σ model [:.4f]": _displayed("std"),
        "σ reference [:.4f]": _displayed("std_reference"),
        "σ error [%]": _percent("std_error"),
        **variants,
        "DEL error [%]": _load_error,
        "spectrum error [%:.1f]": _percent("rao_error"),
        "correlation [:.3f]": lambda c: c.correlation_same_waves,
        "Verdict": lambda c: c.std_verdict,
    }
    note = (
        f"{_from_reference(comparison)}{more} "
        f"{_COUNTED if comparison.in_operation else _SPECTRAL_DEL}"
    )
    heading = f"Load case {comparison.state}: replay"
    return table_of("validation", heading, comparison.channels, cells, note)


def _from_reference(comparison: SpectralValidation) -> str:
    return f"The replay takes from the reference: {'; '.join(comparison.replay.from_reference)}."


def _means(comparison: Validation) -> Table:
    """Means and extremes in the waves and wind of the records."""
    cells = {
        **_CHANNEL,
        "mean model [:.4f]": _displayed("mean"),
        "mean reference [:.4f]": _displayed("mean_reference"),
        "mean error [%]": _percent("mean_error"),
        "extreme, model [:.3f]": _displayed("extreme"),
        "extreme, reference [:.3f]": _displayed("extreme_reference"),
        "excess kurtosis [:.2f]": lambda c: c.excess_kurtosis,
        "Verdict": lambda c: c.mean_verdict,
    }
    note = "The extreme is the maximum deviation from the mean in a record."
    heading = f"Load case {comparison.state}: replay, means and extremes"
    return table_of("validation_means", heading, comparison.channels, cells, note)


def _each_record(comparison: Validation) -> Table | None:
    """Errors in each of several records of a turbine in operation."""
    count = len(comparison.channels[0].in_each_record)
    if count < 2:
        return None

    def error(k: int, field: str) -> Callable[[Any], float | None]:
        return lambda c: _in_percent(getattr(c.in_each_record[k], field))

    def range_error(k: int) -> Callable[[Any], float | None]:
        return lambda c: _load_error(c, c.in_each_record[k])

    names = [Path(file).stem for file in comparison.files]
    cells = {
        "Channel": _CHANNEL["Channel"],
        **{f"σ, {name} [%]": error(k, "std_error") for k, name in enumerate(names)},
        **{f"DEL, {name} [%]": range_error(k) for k, name in enumerate(names)},
        **{f"mean, {name} [%]": error(k, "mean_error") for k, name in enumerate(names)},
    }
    heading = f"Load case {comparison.state}: replay of each record"
    return table_of("validation_each", heading, comparison.channels, cells, _COUNTED)


def _prediction(comparison: Validation) -> Table:
    cells = {
        **_CHANNEL,
        "σ model [:.4f]": _displayed("prediction.std"),
        "σ reference [:.4f]": _displayed("prediction.std_reference"),
        "σ error [%]": _percent("prediction.std_error"),
        "95 % interval [±%:.1f]": _percent("interval"),
        "record bias [%:.1f]": _percent("record_bias"),
        "DEL error [%]": lambda c: _load_error(c, c.prediction),
        "mean error [%]": _percent("prediction.mean_error"),
        "Verdict": lambda c: c.prediction_verdict,
    }
    note = (
        "These are the results of fowtio run; nothing is taken from the reference. The interval is"
        " the sampling uncertainty of σ in the records. The record bias is the σ error of a perfect"
        f" model, because a record omits variations slower than its length. {_SPECTRAL_DEL}"
    )
    heading = f"Load case {comparison.state}: prediction"
    return table_of("validation_prediction", heading, comparison.channels, cells, note)


def _predicted_loads(comparison: Validation) -> Table:
    cells = dict(_CHANNEL)
    for label, name in (("mean", "mean"), ("DEL", "equivalent"), ("maximum", "maximum")):
        cells[f"{label} model [:.3f]"] = _displayed(f"prediction.{name}")
        cells[f"{label} reference [:.3f]"] = _displayed(f"prediction.{name}_reference")
    note = (
        f"The maximum of the model is expected in {comparison.prediction_duration:g} s. That of the"
        f" reference is the average over records of {comparison.duration:.0f} s."
    )
    heading = f"Load case {comparison.state}: prediction, means, DELs and maxima"
    return table_of("validation_prediction_loads", heading, comparison.channels, cells, note)


def _mean_tables(comparison: Validation) -> tuple[Table, ...]:
    """Means in steady wind and still water, or of short records."""
    cells = {
        **_CHANNEL,
        "mean model [:.4f]": _displayed("mean"),
        "mean reference [:.4f]": _displayed("mean_reference"),
        "mean error [%]": _percent("mean_error"),
        **_VERDICT,
    }
    heading = f"Load case {comparison.state}: means"
    note = "Error relative to the reference's mean, or to its standard deviation if that is larger."
    return (table_of("validation", heading, comparison.channels, cells, note),)


def bands(comparison: Validation) -> Table:
    """Return the errors by frequency band."""

    def band_error(k: int) -> Callable[[Any], float | None]:
        return lambda c: _in_percent(c.rao_error_bands[k])

    cells = {
        "Channel": _CHANNEL["Channel"],
        f"{WHOLE_BAND[0]:g} to {WHOLE_BAND[1]:g} Hz [%]": _percent("rao_error"),
        **{f"{low:g} to {high:g} Hz [%]": band_error(k) for k, (low, high) in enumerate(BANDS)},
        "logarithmic [%:.1f]": _percent("log_error"),
        "peak lowered by the window [%:.1f]": _percent("peak_leakage"),
        "correlation, phases of the reference [:.3f]": lambda c: c.correlation,
        "correlation, same waves [:.3f]": lambda c: c.correlation_same_waves,
    }
    note = (
        "Amplitude errors weighted by the energy of the reference; logarithmic: root mean square of"
        " ln(model/reference), weighted by coherence."
    )
    heading = f"Load case {comparison.state}: errors by band"
    return table_of("bands", heading, comparison.channels, cells, note)


def unmodelled(comparison: Validation) -> Table | None:
    """Return the damping and stiffness that the linear model does not have, None without any."""
    if not isinstance(comparison, SpectralValidation) or not comparison.unmodelled:
        return None
    cells = {
        "Motion": lambda t: dof_label(t.dof),
        "Natural frequency [Hz:.5f]": lambda t: t.frequency,
        "Damping ratio [%]": _percent("damping_ratio"),
        "Damping to add [% of critical:.3f]": lambda t: 100 * t.damping / t.critical_damping,
        "standard error of damping [%:.3f]": lambda t: 100 * t.damping_error / t.critical_damping,
        "Stiffness to add [%]": lambda t: 100 * t.stiffness / t.restoring,
        "standard error of stiffness [%]": lambda t: 100 * t.stiffness_error / t.restoring,
        "Error before [%]": _percent("error_before"),
        "after [%]": _percent("error_after"),
        "Damping to add, SI [:.3e]": lambda t: t.damping,
        "Stiffness to add, SI [:.3e]": lambda t: t.stiffness,
    }
    note = (
        "Linear terms on the diagonal that bring the spectra of the model closest to the reference"
        " (least squares of amplitudes, all motions together). Negative damping: the model damps"
        " too much."
    )
    heading = f"Load case {comparison.state}: damping and stiffness missing in the model"
    return table_of("unmodelled", heading, comparison.unmodelled, cells, note)


def decay_table(decays: Sequence[DecayComparison]) -> Table | None:
    """Return the decay tests, None without any."""
    if not decays:
        return None

    def per_unit(field: str) -> Callable[[Any], float]:
        return lambda d: 100 * getattr(d, field) / display_unit(d.unit)[1]

    cells = {
        "Channel": lambda d: d.channel,
        "Unit": _CHANNEL["Unit"],
        "First amplitude [:.3f]": lambda d: abs(d.fit.start) * display_unit(d.unit)[1],
        "Period, reference [s:.3f]": lambda d: d.period_reference,
        "Period, model [s:.3f]": lambda d: d.period,
        "error [%]": _percent("period_error"),
        "Linear damping, reference [%:.3f]": _percent("damping_linear_reference"),
        "Linear damping, model [%:.3f]": _percent("damping_linear"),
        "Quadratic, reference [% per unit:.4f]": per_unit("damping_quadratic_reference"),
        "Quadratic, model [% per unit:.4f]": per_unit("damping_quadratic"),
        "Damping at half amplitude, error [%:.1f]": _percent("damping_error"),
        "residual of the fit [%:.3f]": lambda d: 100 * d.fit.residual,
        "Verdict": _passed,
    }
    note = (
        "Damping ratio = linear + quadratic × amplitude. The quadratic part of the model is its "
        "drag, linearised for harmonic motion in the shape of the mode."
    )
    return table_of("decays", "Decay tests", decays, cells, note)


def findings(
    comparisons: Sequence[Validation], decays: Sequence[DecayComparison] = ()
) -> Table | None:
    """Return the remarks on the reference data, None without any."""
    sources = [(title(c), c.findings) for c in comparisons]
    sources += [(f"decay {d.channel}", d.findings) for d in decays]
    rows = [(name, f.severity, f.subject, f.text) for name, remarks in sources for f in remarks]
    headings = columns("Comparison | Severity | Subject | Finding")
    heading = "Remarks on the reference data"
    if not rows:
        return None
    return Table(name="findings", title=heading, columns=headings, rows=tuple(rows))


def mapping(comparison: Validation) -> Table:
    """Return the names of the channels in the files."""
    cells = {
        "Channel": _CHANNEL["Channel"],
        "Meaning": lambda c: channel_label(c.name),
        "In the files": lambda c: c.name_in_files,
        "SI unit": lambda c: c.unit,
    }
    unmatched = ", ".join(comparison.unmatched) or "none"
    note = f"Channels of the files that are not compared: {unmatched}."
    if comparison.missing:
        missing = ", ".join(comparison.missing)
        note += f" Channels of the model that the files do not have: {missing}."
    heading = f"Load case {comparison.state}: channels"
    return table_of("mapping", heading, comparison.channels, cells, note)


def settings(comparisons: Sequence[Validation]) -> Table:
    """Return how the spectra were estimated, and how the inputs of the load case compare."""

    def estimated(value: Callable[[Any], float | None]) -> Callable[[Any], float | None]:
        return lambda v: value(v) if isinstance(v, SpectralValidation) else None

    cells = {
        "Comparison": title,
        "Records [:.0f]": lambda v: float(len(v.files)),
        "Length each [s:.0f]": lambda v: v.duration,
        "Discarded [s:.0f]": lambda v: v.discard,
        "Step [s:.3f]": lambda v: v.step,
        "Segments [s:.0f]": estimated(lambda v: v.estimate.segment),
        "Independent averages [:.1f]": estimated(lambda v: v.estimate.averages),
        "Degrees of freedom [:.0f]": estimated(lambda v: v.estimate.degrees_of_freedom),
        "Width of the window [Hz:.5f]": estimated(lambda v: 1.44 / v.estimate.segment),
        "Narrowest peak [Hz:.5f]": estimated(lambda v: v.narrowest),
        "σ of waves, model over records [%:.1f]": estimated(_percent("wave_error")),
        "σ of hub wind, model over records [%:.1f]": estimated(_percent("wind_error")),
        "σ of rotor wind, model over records [%:.1f]": estimated(_percent("rotor_wind_error")),
    }
    note = (
        "Welch's method, Hann window, half overlap; widths at half power. A peak narrower than the"
        " window is lowered in model and reference alike, since both are seen through the same"
        " window."
    )
    return table_of("settings", "Estimation of the spectra", comparisons, cells, note)


def spectra_numbers(comparison: SpectralValidation) -> Numbers:
    """Return the spectra of reference and model by channel, as numbers for workbook and CSV."""
    estimate, replay = comparison.estimate, comparison.replay
    f = estimate.frequency
    top = 0.2 if comparison.kind == WAVES else 0.5 / comparison.step
    inside = (f > 0.5 / estimate.segment) & (f <= top)
    if replay.rao is not None:
        low, high = estimate.energy_bounds()
        drag = replay.responses.get("quadratic_drag")
        parts = {
            "|H|₂": estimate.energy_rao,
            "low": low,
            "high": high,
            "|H₁|": np.abs(estimate.coherent_rao),
            "model": replay.rao.magnitude,
            "model unsmoothed": replay.rao.unsmoothed,
        } | ({"quadratic drag": drag.rao} if drag and drag.rao is not None else {})
        power, per = 1, "{}/m"
    else:
        parts = {
            "reference": estimate.output_spectrum,
            "model": replay.spectrum,
            "model, waves alone": replay.wave_spectrum,
        }
        power, per = 2, "({})²/Hz"
    headings, values = ["Frequency [Hz]"], [f[inside]]
    for k, c in enumerate(comparison.channels):
        unit, factor = display_unit(c.unit)
        headings += [f"{c.name} {label} [{per.format(unit)}]" for label in parts]
        values += [array[inside, k] * factor**power for array in parts.values()]
        headings.append(f"{c.name} coherence with waves")
        values.append(estimate.coherence[inside, k])
    formats = ("0.0000", *["0.0000E+00"] * (len(headings) - 1))
    return Numbers(headings=tuple(headings), values=np.stack(values, axis=1), formats=formats)


def _displayed(field: str) -> Callable[[Any], float]:
    """Figure of a channel in its display unit."""
    return lambda c: attrgetter(field)(c) * display_unit(c.unit)[1]


def _load_error(channel: ChannelComparison, errors: ChannelErrors | None = None) -> float | None:
    """Error of the DEL of a load, by default in the inputs of the records."""
    found = errors or channel
    return _in_percent(found.equivalent_error) if channel.unit in LOAD_UNITS else None


def _percent(field: str) -> Callable[[Any], float | None]:
    return lambda item: _in_percent(attrgetter(field)(item))


def _in_percent(value: float | None) -> float | None:
    return None if value is None or not np.isfinite(value) else 100 * float(value)


def _heading(comparison: Validation) -> str:
    return f"Load case {comparison.state}: replay of {len(comparison.files)} time series"


def _passed(decay: DecayComparison) -> str:
    return PASS if decay.passed else FAIL
