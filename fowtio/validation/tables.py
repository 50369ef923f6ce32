"""Tables of comparisons with time series, for terminal, report and workbook."""

from __future__ import annotations

from collections.abc import Sequence
from operator import attrgetter
from textwrap import shorten

import numpy as np

from fowtio.alerts import FAIL, INCONCLUSIVE, PASS
from fowtio.formats.series.record import file_name
from fowtio.report.quantities import channel_label, display_unit
from fowtio.report.table import Table, columns, table_of, transposed
from fowtio.report.workbook import Numbers
from fowtio.validation.bands import MAGNITUDE, PHASE
from fowtio.validation.criteria import NOT_EVALUATED, PREDICTION, RAO, REPLAY, Check, worst
from fowtio.validation.decay import DecayComparison
from fowtio.validation.differences import Compared, case_remark
from fowtio.validation.replay.record_checks import HINT
from fowtio.validation.results import (
    MEAN,
    TABLE,
    WAVES,
    Case,
    ChannelComparison,
    SpectralValidation,
    Validation,
    verdict_of,
)
from fowtio_model.catalogue import OF_MOTION

_COUNTED = "The lead-in of the replay is omitted."


def summary(comparisons: Sequence[Compared]) -> Table:
    """Return the verdict and the largest difference of each case."""
    occurring = {check.verdict for comparison in comparisons for check in comparison.checks}
    verdicts = (PASS, INCONCLUSIVE, FAIL) if INCONCLUSIVE in occurring else (PASS, FAIL)

    rows = []
    for comparison in comparisons:
        case = comparison.evidence
        counts = [float(sum(c.verdict == v for c in case.checks)) for v in verdicts]
        verdict = verdict_of([case])
        if case.has_errors:
            verdict += " (reference data)"
        rows.append((case.title, case.use, verdict, *counts, case_remark(comparison)))

    headings = columns(
        "Case | Use | Verdict",
        *(f"{verdict.capitalize()} [:.0f]" for verdict in verdicts),
        "Largest difference",
    )
    return Table(
        name="verdicts_by_case",
        title="Verdicts by case",
        columns=headings,
        rows=tuple(rows),
        whole=True,
    )


def all_checks(cases: Sequence[Case]) -> Table:
    """Return every error with its tolerance, 95 % interval and verdict."""
    rows = []
    for case in cases:
        # The RAOs come first, and the replay last.
        for c in sorted(case.checks, key=lambda check: (check.stage != RAO, check.stage == REPLAY)):
            subject = case.title, case.use, c.stage, c.channel, c.label, c.band
            numbers = (None,) * 4 if c.negligible else (c.error, c.tolerance, *c.interval)
            unit = "deg" if c.quantity == PHASE else "%"
            rows.append((*subject, unit, *(_shown(c, n) for n in numbers), c.verdict, c.reason))
    headings = columns(
        "Case | Use | Stage | Channel | Quantity | Band | Unit | Error [:.1f] | Tolerance [:.1f]",
        "Interval from [:.1f] | to [:.1f] | Verdict | Reason",
    )
    return Table(name="checks", title="All checks", columns=headings, rows=tuple(rows))


def channel_tables(comparison: Validation) -> tuple[Table, ...]:
    """Return the errors of every channel: of the RAOs, of the prediction and of the replay.

    The prediction solves the load case; the replay is the model in the recorded waves and wind.
    """
    taken = "only the wave spectrum" if comparison.reference.gives_spectrum else "nothing"
    note = f"These are the results of fowtio run; {taken} is taken from the reference."
    if comparison.kind == MEAN:
        note = "The model is in static equilibrium, without waves and turbulence."
    if comparison.kind == TABLE:
        note = "Both statistics are those of the frequency range of the table."
    elif comparison.reference.zero:
        note += " Means are relative to the zero of the records."
    note += " Negligible values and differences have no error."
    tables = [rao_table(comparison), _statistics(comparison, PREDICTION, note)]
    if isinstance(comparison, SpectralValidation):
        note = (
            f"The replay takes from the reference: {'; '.join(comparison.replay.from_reference)}."
        )
        # Only a replay in the time domain has statistics of each record.
        if comparison.replay.statistics_by_record:
            note += f" {_COUNTED}"
        tables.append(_statistics(comparison, REPLAY, note))
    return tuple(table for table in tables if table is not None)


def _shown(check: Check, value: float | None) -> float | None:
    """Return a figure of a check in per cent, or in degrees if it is that of a phase."""
    if value is not None and check.quantity == PHASE:
        return float(np.degrees(value))
    return _in_percent(value)


def rao_table(comparison: Validation) -> Table | None:
    """Return the checks of the RAOs by channel and band, None without any."""
    by_band: dict[tuple[str, str], dict[str, Check]] = {}
    for check in comparison.checks:
        if check.stage == RAO and not check.negligible:
            by_band.setdefault((check.channel, check.band), {})[check.quantity] = check
    if not by_band:
        return None

    def figures(check: Check | None) -> list[float | None]:
        if check is None:
            return [None] * 3
        return [_shown(check, value) for value in (check.error, check.tolerance, check.uncertainty)]

    rows = []
    for subject, checks in by_band.items():
        verdict = worst(check.verdict for check in checks.values())
        rows.append((*subject, *figures(checks[MAGNITUDE]), *figures(checks.get(PHASE)), verdict))
    headings = columns(
        "Channel | Band | RAO error [%:.1f] | Tolerance [%:.1f] | Uncertainty [%:.1f]",
        "Phase error [deg:.1f] | Phase tolerance [deg:.1f] | Phase uncertainty [deg:.1f] | Verdict",
    )
    note = "The errors are root-mean-square differences in each band"
    if isinstance(comparison, SpectralValidation):
        note += ", weighted by the wave spectrum"
    title = f"{comparison.heading}: RAOs"
    return Table(
        name="validation_rao", title=title, columns=headings, rows=tuple(rows), note=f"{note}."
    )


def main_values(comparison: Validation, names: Sequence[str], program: str) -> Table:
    """Tabulate the predicted statistics of some channels beside those of a reference `program`."""
    channels = [channel for channel in comparison.channels if channel.name in names]
    cells = _names_and_units(channels)
    for label, quantity in (("Mean", "mean"), ("σ", "std"), ("DEL", "equivalent")):
        predicted = _displayed(channels, f"prediction.{quantity}")
        if np.isfinite(predicted).any():
            cells[f"{label}, fowtio"] = predicted
            cells[f"{label}, {program}"] = _displayed(channels, f"prediction.{quantity}_reference")
    cells["Verdict"] = [channel.verdict for channel in channels]
    note = (
        "The values of fowtio are its prediction. The verdict is that of all checks of a channel."
    )
    if comparison.reference.zero:
        note += " Means are relative to the zero of the records."
    return table_of("validation_values", f"Statistics in load case {comparison.title}", cells, note)


def _statistics(comparison: Validation, stage: str, note: str) -> Table:
    """Tabulate the values, errors and verdicts by channel for the `stage` PREDICTION or REPLAY."""
    checks = {(c.channel, c.quantity): c for c in comparison.checks if c.stage == stage}

    def error(quantity: str, channel: ChannelComparison) -> float | None:
        check = checks.get((channel.name, quantity))
        return None if check is None or check.negligible else _in_percent(check.error)

    def verdict(channel: ChannelComparison) -> str:
        """Return the worst verdict of a channel, and its quantities unless it applies to all."""
        relevant = [c for c in channel.checks if c.stage == stage and not c.negligible]
        worst_verdict = worst(c.verdict for c in relevant)
        labels = [c.label for c in relevant if c.verdict == worst_verdict]
        if not relevant:  # radiation and hydrostatics have checks only in the replay
            has_others = any(c.stage != stage and not c.negligible for c in channel.checks)
            return NOT_EVALUATED if has_others and channel.name in OF_MOTION else "negligible"
        return (
            f"{worst_verdict}: {', '.join(labels)}"
            if len(labels) < len(relevant)
            else worst_verdict
        )

    # Channels that hardly vary are listed only if one of their checks matters.
    constant = [c for c in comparison.constant if verdict(c) != "negligible"]
    channels = (*comparison.channels, *constant)
    labels = {check.quantity: check.label for check in checks.values()}

    cells = _names_and_units(channels)
    for quantity, label in labels.items():
        if quantity in ("mean", "std"):
            cells[f"{label} model"] = _displayed(channels, f"{stage}.{quantity}")
            cells[f"{label} reference"] = _displayed(channels, f"{stage}.{quantity}_reference")
        cells[f"{label} error [%:.1f]"] = [error(quantity, channel) for channel in channels]
    cells["Verdict"] = [verdict(channel) for channel in channels]
    return table_of(f"validation_{stage}", f"{comparison.heading}: {stage}", cells, note)


def details(comparison: Validation) -> list[Table | None]:
    """Return the tables that explain errors, but do not enter the verdict."""
    return [
        None if comparison.kind in (MEAN, TABLE) else _predicted_loads(comparison),
        _mapping(comparison),
    ]


def _predicted_loads(comparison: Validation) -> Table:
    """Tabulate the predicted DEL and maximum of each channel beside those of the reference."""
    channels = comparison.channels
    cells = _names_and_units(channels)
    for label, name in (("DEL", "equivalent"), ("maximum", "maximum")):
        cells[f"{label} model"] = _displayed(channels, f"prediction.{name}")
        cells[f"{label} reference"] = _displayed(channels, f"prediction.{name}_reference")
    note = (
        f"The maximum of the model is expected in {comparison.prediction_duration:g} s. That of the"
        f" reference is the average over records of {comparison.duration:.0f} s."
    )
    heading = f"Load case {comparison.title}: predicted DELs and maxima"
    return table_of("validation_prediction_loads", heading, cells, note)


def decay_table(decays: Sequence[DecayComparison]) -> Table | None:
    """Return the decay tests, None without any."""
    if not decays:
        return None

    note = (
        "Damping ratio = linear + quadratic × amplitude. The quadratic part of the model is its "
        "drag, linearised for harmonic motion in the shape of the mode."
    )
    return table_of("decays", "Decay tests", transposed(list(map(_decay_cells, decays))), note)


def _decay_cells(d: DecayComparison) -> dict[str, object]:
    """Return the table row of a decay test by column heading, in display units."""
    unit, factor = display_unit(d.unit)
    return {
        "Channel": d.channel,
        "Unit": unit,
        "Use": d.use,
        "Release [s:.1f]": d.release,
        "First amplitude [:.3f]": abs(d.fit.start) * factor,
        "Period, reference [s:.3f]": d.period_reference,
        "Period, model [s:.3f]": d.period,
        "error [%]": _in_percent(d.period_error),
        "Linear damping, reference [%:.3f]": _in_percent(d.damping_linear_reference),
        "Linear damping, model [%:.3f]": _in_percent(d.damping_linear),
        "Quadratic, reference [% per unit:.4f]": 100 * d.damping_quadratic_reference / factor,
        "Quadratic, model [% per unit:.4f]": 100 * d.damping_quadratic / factor,
        "Damping error, low amplitude [%:.1f]": 100 * d.level_errors[0],
        "Damping error, high amplitude [%:.1f]": 100 * d.level_errors[1],
        "residual of the fit [%:.3f]": 100 * d.fit.residual,
        "Verdict": d.verdict,
    }


def findings(cases: Sequence[Case]) -> Table | None:
    """Return the remarks on the reference data, None without any."""
    rows = [
        (c.title, f.severity, f.subject, f.text)
        for c in cases
        for f in c.findings
        if f.severity != HINT
    ]
    headings = columns("Case | Severity | Subject | Finding")
    heading = "Remarks on the reference data"
    if not rows:
        return None
    return Table(name="findings", title=heading, columns=headings, rows=tuple(rows))


def provenance(comparison: Validation) -> list[tuple[str, str]]:
    """Return the origin of a reference and how it was processed, as labels and texts."""
    r = comparison.reference
    # `r.zero` is a keyword, the time window [s] in which the floater was at rest, or None.
    zero = (
        r.zero
        if isinstance(r.zero, str)
        else r.zero and "at rest from {:g} to {:g} s".format(*r.zero)
    )
    length = f"{comparison.duration:.0f} s at a time step of {comparison.step:.3g} s"
    # An entry that does not apply is false or empty, and is left out.
    rows = {
        "Files": ", ".join(map(file_name, comparison.files))
        + (f", sheet {r.sheet}" if r.sheet else ""),
        "File header": shorten(comparison.description, 300),
        "Froude scale": (r.scale, r.density_ratio) != (1, 1)
        and f"1:{r.scale:g}, density ratio {r.density_ratio:g}",
        "Window": r.window and "{:g} to {:g} s".format(*r.window),
        "Evaluated": comparison.kind != TABLE and f"{length}, after a transient of {r.discard:g} s",
        "Zero": zero,
        "Motion sensor": any(r.sensor) and "({:g}, {:g}, {:g}) m".format(*r.sensor),
        "Wave probe": any(r.probe) and "({:g}, {:g}) m".format(*r.probe),
    }
    return [(label, str(text)) for label, text in rows.items() if text]


def _mapping(comparison: Validation) -> Table:
    """Tabulate which column, unit and factor of the reference files each channel was read with."""
    rows = [
        {
            "Channel": name,
            "Meaning": channel_label(name),
            "Name in the files": origin.name,
            "Unit in the files": origin.unit,
            "Factor to SI, before Froude scaling": f"{origin.factor:g}",
        }
        for name, origin in comparison.origins.items()
    ]
    unmatched = ", ".join(comparison.unmatched) or "none"
    note = f"Channels of the files that are not compared: {unmatched}."
    if comparison.missing:
        missing = ", ".join(comparison.missing)
        note += f" Channels of the model that some or all files lack: {missing}."
    heading = f"Load case {comparison.title}: channels"
    return table_of("mapping", heading, transposed(rows), note)


def spectra_numbers(comparison: SpectralValidation) -> Numbers:
    """Return the spectra of reference and model by channel, as numbers for workbook and CSV.

    Where the model has RAOs, which needs one long-crested sea without turbulence, these replace the
    spectra. The reference then gives |H|₂ = √(Syy / Sηη) with its confidence bounds, and |H₁| =
    |Sηy| / Sηη, for the channel y and the wave elevation η. The phases are those of Sηy.
    """
    estimate, replay = comparison.estimate, comparison.replay
    hertz = estimate.frequency
    if comparison.kind == WAVES:
        highest_hertz = max(comparison.band[1], 0.2 / comparison.time_scale)  # waves of 5 s
    else:
        highest_hertz = 0.5 / comparison.step  # the Nyquist frequency
    # The frequencies are multiples of 1 / segment length, so the first condition drops 0 Hz.
    inside = (hertz > 0.5 / estimate.segment) & (hertz <= highest_hertz)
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
        power, unit_pattern = 1, "{}/m"
    else:
        parts = {
            "reference": estimate.output_spectrum,
            "model": replay.spectrum,
            "model, waves alone": replay.wave_spectrum,
        }
        power, unit_pattern = 2, "({})²/Hz"

    headings, values = ["Frequency [Hz]"], [hertz[inside]]
    for k, c in enumerate(comparison.channels):
        unit, factor = display_unit(c.unit)
        headings += [f"{c.name} {label} [{unit_pattern.format(unit)}]" for label in parts]
        values += [array[inside, k] * factor**power for array in parts.values()]
        if replay.rao is not None or c.rao_bands:
            headings += [f"{c.name} phase, {side} [deg]" for side in ("reference", "model")]
            values += [np.angle(s.coherent_rao[inside, k], deg=True) for s in (estimate, replay)]
        headings.append(f"{c.name} coherence with waves")
        values.append(estimate.coherence[inside, k])
    formats = ("0.0000", *["0.0000E+00"] * (len(headings) - 1))
    return Numbers(headings=tuple(headings), values=np.stack(values, axis=1), formats=formats)


def _names_and_units(channels: Sequence[ChannelComparison]) -> dict[str, list]:
    """Return the first two columns of a table of channels."""
    return {
        "Channel": [channel.name for channel in channels],
        "Unit": [display_unit(channel.unit)[0] for channel in channels],
    }


def _displayed(channels: Sequence[ChannelComparison], attribute: str) -> list[float]:
    """Return an attribute of each channel, such as "prediction.std", in its display unit."""
    return [attrgetter(attribute)(channel) * display_unit(channel.unit)[1] for channel in channels]


def _in_percent(value: float | None) -> float | None:
    return None if value is None or not np.isfinite(value) else 100 * float(value)
