"""Checks of the reference data: signs, units, time axes, wave channels."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np
from scipy.integrate import trapezoid

from fowtio.formats.series.channels import ERROR, WAVE, ChannelFinding
from fowtio.formats.series.record import file_name
from fowtio.validation.reference.records import Records
from fowtio.validation.replay.transfer import TransferModel
from model.environment.airy import wavenumber
from model.interpolation import interpolate
from model.loads.channels import ROTOR_CHANNELS
from model.loads.statistics import Statistics
from model.timeseries.errors import deviation_interval
from model.timeseries.estimation import Estimate, estimate

FACTORS = {
    180 / np.pi: "degrees taken for radians",
    np.pi / 180: "radians taken for degrees",
    1e3: "a factor of 1000 (kN for N?)",
    1e-3: "a factor of 1/1000 (N for kN?)",
    9.81: "multiples of g taken for m/s² (or the reverse)",
    1 / 9.81: "m/s² taken for multiples of g",
    1e6: "a factor of a million (MN for N?)",
    1e-6: "a factor of a millionth (N for MN?)",
    3.28: "feet taken for metres",
    1 / 3.28: "metres taken for feet",
}
DOUBT = "hint"  # severity of a finding that may explain why a channel does not pass
SHIFTS = np.arange(-400.0, 400.1, 0.2)  # s, of the time axis
DISTANCES = np.arange(-300.0, 300.25, 0.5)  # m, of the wave channel along the waves
RESOLVED = 0.8  # expected coherence below which the window distorts the phase and size of an RAO
SEA_ERROR = 0.1  # allowed in wave height and period, or three standard errors if that is more
BETTER = 0.03  # gain in agreement from which a shift counts


def check_records(
    model: TransferModel, records: Records, small: set[tuple[str, str]]
) -> tuple[ChannelFinding, ...]:
    """Check records against the response to waves that the model of their load case has."""
    findings = _repeated(records)
    if np.any(model.waves):
        of_waves, of_wind = (s.sum(axis=0) for s in model.response_spectra(model.waves))
        coherent = of_waves - model.incoherent.sum(axis=0)
        by_waves = [
            n
            for n, a, b in zip(records.names, coherent, of_waves + of_wind, strict=True)
            if a > b / 6 and (n, "std") not in small
        ]
        findings += [*_sea(model, records), *_agreement(model, records, by_waves)]
    return tuple(dict.fromkeys(findings))


def _repeated(records: Records) -> list[ChannelFinding]:
    """Records with the waves of an earlier one."""
    names = [file_name(f) for f in records.files]
    return [
        ChannelFinding(ERROR, names[i], f"the same waves as {names[j]}: not an independent record")
        for i, a in enumerate(records.waves)
        for j, b in enumerate(records.waves[:i])
        if np.ptp(a) > 0 and np.array_equal(a, b)
    ]


def check_constant(
    predicted: Statistics, records: Records, small: set[tuple[str, str]]
) -> tuple[ChannelFinding, ...]:
    """Return an error for each channel that is constant in the reference but not in the model."""
    out = []
    for name, _, std, _ in records.at_rest:  # a controller may hold pitch or torque for an hour
        expected, unit = predicted.std[k := predicted.index(name)], predicted.units[k]
        if (name, "std") not in small and expected > 2 * std and name not in ROTOR_CHANNELS:
            reason = _factor(std / expected, 0.3)
            text = f"σ is {std:.3g} {unit} in the reference but {expected:.3g} {unit} in the model"
            out.append(
                ChannelFinding(ERROR, name, f"{text}: {reason or 'is the sensor or DOF active?'}")
            )
    return tuple(out)


def _sea(model: TransferModel, records: Records) -> list[ChannelFinding]:
    """Waves whose height or period is not that of the load case."""
    hertz, spectrum = model.frequency, model.waves.sum(axis=0)
    waves = records.cut_waves
    expected, variance = trapezoid(spectrum, hertz), float(np.mean([w.var() for w in waves]))
    if expected <= 0 or variance <= 0:
        return []
    duration = sum(map(len, waves)) * records.step
    allowed = max(SEA_ERROR, float(deviation_interval(spectrum, model.spacing, duration, 0.997)))
    out = []
    if abs(np.sqrt(variance / expected) - 1) > allowed:
        text = (
            f"the wave height differs: 4σ is {4 * np.sqrt(variance):.3g} m in the reference, "
            f"{4 * np.sqrt(expected):.3g} m in the load case"
        )
        out.append(ChannelFinding(ERROR, WAVE, text))
    recorded = estimate(
        waves,
        [w[:, None] for w in waves],
        records.step,
        min(200 * model.time_scale, records.duration),
    )
    state, record = (
        trapezoid(f * s, f) / trapezoid(s, f)
        for f, s in ((hertz, spectrum), (recorded.frequency, recorded.input_spectrum))
    )
    if abs(record / state - 1) > allowed:
        text = (
            f"the wave period differs: the mean frequency is {record:.4g} Hz in the reference, "
            f"{state:.4g} Hz in the load case"
        )
        out.append(ChannelFinding(ERROR, WAVE, text))
    return out


def _agreement(
    model: TransferModel, records: Records, by_waves: Sequence[str]
) -> list[ChannelFinding]:
    """Shifted time axes, other wave channels, wrong signs and units, by the response to the waves.

    by_waves are the channels whose size the waves determine.
    """
    aligned = [
        _Alignment(estimate([w], [y], records.step, model.segment), model)
        for w, y in zip(records.cut_waves, records.cut_channels, strict=True)
    ]
    files = [file_name(f) for f in records.files]
    out = [f for file, a in zip(files, aligned, strict=True) if (f := a.finding(file))]
    usable = {file: a for file, a in zip(files, aligned, strict=True) if a.belongs}
    if not usable:
        return out
    score, size, fraction = (
        np.median([getattr(a, name) for a in usable.values()], axis=0)
        for name in ("score", "size", "fraction")
    )
    if np.all(score < -0.5):
        text = "wrong sign: every channel is reversed; the wave elevation has the other sign"
        return [*out, ChannelFinding(ERROR, WAVE, text)]
    for k, name in enumerate(records.names):
        if fraction[k] <= 0.3 or name not in by_waves:
            continue
        reversed_in = [f for f, a in usable.items() if a.score[k] < -0.5]
        if reversed_in:
            out.append(_wrong_sign(name, reversed_in, len(usable), score[k]))
        elif score[k] < 0.5:
            text = f"its phase to the waves differs from the model's (correlation {score[k]:.2f})"
            out.append(ChannelFinding(DOUBT, name, text))
        out += _size(name, float(size[k]))
        out += [
            ChannelFinding(
                ERROR, name, f"in {f} {a.size[k] / size[k]:.3g} times the size of the other records"
            )
            for f, a in usable.items()
            if not 0.5 < a.size[k] / size[k] < 2
        ]
    return out


def _wrong_sign(name: str, files: list[str], records: int, score: float) -> ChannelFinding:
    """A channel with the wrong sign in some records, or in all."""
    if len(files) < records:
        return ChannelFinding(ERROR, name, f"wrong sign in {', '.join(files)} alone")
    text = f"wrong sign: its response to the waves is reversed (correlation {score:.2f})"
    return ChannelFinding(ERROR, name, text)


def _size(name: str, ratio: float) -> list[ChannelFinding]:
    """A channel whose size over the model's points to another unit or quantity."""
    if 0.55 < ratio < 1.8:
        return []
    reason = _factor(ratio, 0.15)
    text = f"{ratio:.3g} times the model's response to waves"
    text += f": {reason}" if reason else "; is it the same quantity?"
    return [ChannelFinding(ERROR if reason else DOUBT, name, text)]


def _factor(ratio: float, tolerance: float) -> str:
    """The mistake in units that explains a ratio, empty without any."""
    matches = (text for factor, text in FACTORS.items() if abs(ratio / factor - 1) < tolerance)
    return next(matches, "")


class _Alignment:
    """The response to waves of one record beside that of the model.

    Attributes
    ----------
    delay : float
        Delay of the channels [s] at which all agree best.
    distance : float
        Distance of the wave channel along the waves [m] at which all agree best.
    score : (c,) array
        Correlation of the coherent parts, the delay or the distance corrected.
    size : (c,) array
        Coherent part over the model's.
    fraction : (c,) array
        Fraction of the waves in the response.
    """

    def __init__(self, spectra: Estimate, model: TransferModel):
        f, s = spectra.frequency, spectra.input_spectrum
        inside = (s > 1e-2 * s.max()) & (f >= model.band[0]) & (f <= model.frequency[-1])
        f, s, cross = f[inside], s[inside], spectra.cross_spectrum[inside]
        transfer = interpolate(f, model.frequency, model.to_wave[model.main_heading])
        in_record = (np.abs(cross) ** 2 / s[:, None]).sum(axis=0)
        coherence = np.nan_to_num(model.coherence[inside])
        resolved = coherence >= np.minimum(RESOLVED, np.median(coherence, axis=0))
        cross = cross * resolved
        transfer = transfer * resolved
        coherent = (np.abs(cross) ** 2 / s[:, None]).sum(axis=0)
        expected = np.maximum((np.abs(transfer) ** 2 * s[:, None]).sum(axis=0), 1e-300)
        product = transfer.conj() * cross / np.sqrt(np.maximum(coherent * expected, 1e-300))
        self.fraction = in_record / spectra.output_spectrum[inside].sum(axis=0)
        self.size = np.sqrt(coherent / expected)
        hydro, scale = model.point.system.hydro, model.time_scale
        number = wavenumber(2 * np.pi * f, hydro.depth, hydro.gravity)
        self.delay, in_time = _best(product, 2 * np.pi * f, SHIFTS * scale)
        self.distance, in_space = _best(product, -number, DISTANCES * scale**2)
        now = np.abs(product.sum(axis=0).real).mean()
        self.is_late = (
            in_time - now > BETTER and abs(self.delay) > 0.3 * scale and in_time >= in_space - 0.002
        )
        self.is_away = (
            not self.is_late and in_space - now > BETTER and abs(self.distance) > 2 * scale**2
        )
        turn = (
            2 * np.pi * f * self.delay
            if self.is_late
            else -number * self.distance
            if self.is_away
            else 0 * f
        )
        self.score = (product * np.exp(1j * turn)[:, None]).sum(axis=0).real
        self.belongs = self.fraction.max() > 0.35 and np.abs(self.score).max() > 0.5

    def finding(self, file: str) -> ChannelFinding | None:
        """The finding on waves and time axis of the record, None without any."""
        if not self.belongs:
            text = (
                "the wave channel is not what drove this record: coherence"
                f" {self.fraction.max():.2f} at most; waves of another record, or a time axis"
                " with a large shift"
            )
        elif self.is_late:
            word = "after" if self.delay > 0 else "before"
            text = f"time axis shifted: the channels come {abs(self.delay):.1f} s {word} the waves"
            text += (
                f", unless the wave probe is {self.distance:.3g} m along the wave heading (Probe)"
            )
        elif self.is_away:
            word = "down-wave" if self.distance > 0 else "up-wave"
            text = (
                f"the wave elevation appears to be that {abs(self.distance):.3g} m {word} of the"
                " origin; give the position as Probe in table REFERENCES"
            )
        else:
            return None
        return ChannelFinding(ERROR, file, text)


def _best(product: np.ndarray, rate: np.ndarray, values: np.ndarray) -> tuple[float, float]:
    """Value whose phase shift, rate (n) times it, makes products (n, c) agree best."""
    turned = np.exp(1j * np.outer(values, rate)) @ product
    agreement = np.abs(turned.real).mean(axis=1)
    best = int(np.argmax(agreement))
    return float(values[best]), float(agreement[best])
