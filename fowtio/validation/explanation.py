"""Where a channel differs from its reference, and which omissions of the model can cause that."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import compress

import numpy as np

from fowtio.alerts import FAIL, INCONCLUSIVE, Alert
from fowtio.analysis.results import LoadCaseResult
from fowtio.report.quantities import dof_label
from fowtio.validation.criteria import PREDICTION, RAO, REPLAY, Check
from fowtio.validation.replay.record_checks import HINT
from fowtio.validation.results import (
    ChannelComparison,
    ExplainedDifference,
    SpectralValidation,
    Validation,
)
from model.loads.channels import MOTION_CHANNELS, ROTOR_CHANNELS

MEAN, SLOW, WAVE, FAST = "mean", "below", "at", "above"  # the last three: of the wave frequencies
_SHARE = 2 / 3  # of a difference that its band contains
_RARE_EVENTS = 20.0  # excess kurtosis of a channel that moves for less than an eighth of the time
_WITHOUT_WAVES = 0.04, 0.25  # Hz, the usual wave frequencies
_TENSIONS = r"T(_a)?\[\d+\]"
_TOWER = r"Twr.*|TTDsp..|NcIMU.*|YawBr.*"
_LATERAL = r"Ptfm(Sway|Roll|Yaw)|TTDspSS|NcIMUTAys|(TwrBs|YawBr)(Fy|Mx|Mz)."
_ROTOR = "|".join([*ROTOR_CHANNELS, "RtAero.*", "Root.*"])
# Alerts about these inputs of the model concern channels that their messages do not name.
_ALERT_CHANNELS = {
    "no_controller": ".*",
    "no_aerodynamics": ".*",
    "open_loop": ".*",
    "wind": ".*",
    "baseline_controller": f"{_ROTOR}|PtfmSurge|PtfmPitch",
    "no_blade_data": f"{_TOWER}|{_ROTOR}",
    "rigid_hull": _TOWER,
    "tower_in_subdyn": _TOWER,
    "mooring_lines": _TENSIONS,
    "stiffening": f"{_TENSIONS}|PtfmSurge|PtfmSway",
    "edgewise": f"{_TOWER}|Root.*",
    "idling_at_rest": "Root.*|PtfmYaw|TwrBsMzt|YawBr.*",
    "minimum_pitch": f"{_ROTOR}|PtfmSurge|PtfmPitch",
    "regular_wave": _ROTOR,
    "turbulent_wake": f"{_ROTOR}|PtfmSurge|PtfmPitch",
}


@dataclass(frozen=True)
class _Omission:
    """A sentence, with the channels (a regular expression) and frequency ranges that it affects."""

    text: str
    channels: str
    ranges: tuple[str, ...] = (MEAN, SLOW, WAVE, FAST)


_ASSUMED = {  # by the name of a condition that a record did not tell
    "wave heading": _Omission("The wave heading was assumed.", ".*", (WAVE,)),
    "wave spreading": _Omission("Long-crested waves were assumed.", _LATERAL, (WAVE,)),
    "wind": _Omission("Calm air was assumed.", "PtfmSurge|PtfmPitch|TwrBsMyt", (MEAN,)),
    "wind direction": _Omission("The wind direction was assumed.", _LATERAL, (MEAN,)),
    "yaw error": _Omission("The yaw error was assumed to be zero.", _LATERAL, (MEAN, SLOW)),
    "rotor state": _Omission("The state of the rotor was assumed.", ".*"),
    "blade pitch": _Omission("The pitch of the parked blades was assumed.", "Root.*"),
}


def with_assumptions(
    comparison: Validation, assumed: Collection[str], is_parked: bool
) -> Validation:
    """Add assumed conditions to the possible causes of each difference from the reference.

    `assumed` names the conditions that the records did not show, such as "yaw error". Each has a
    sentence and a regular expression of the channels that it affects.
    """
    omissions = [_ASSUMED[name] for name in assumed if name in _ASSUMED]
    if is_parked and "yaw error" in assumed:  # it turns feathered blades broadside to the wind
        omissions.append(_Omission(_ASSUMED["yaw error"].text, ".*"))
    explained = (
        replace(d, omissions=(*_causes(omissions, d.check.channel, d.ranges), *d.omissions))
        for d in comparison.differences
    )
    return replace(comparison, differences=tuple(explained))


def _causes(omissions: Iterable[_Omission], channel: str, ranges: frozenset[str]) -> list[str]:
    texts = (
        omission.text
        for omission in omissions
        if re.fullmatch(omission.channels, channel) and ranges.intersection(omission.ranges)
    )
    return list(dict.fromkeys(texts))


def differences(
    comparison: Validation, prediction: LoadCaseResult, alerts: Sequence[Alert]
) -> tuple[ExplainedDifference, ...]:
    """Return an explanation of each channel beyond its tolerance, the failed ones first.

    An explanation gives the frequency band of the difference, and those omissions of the model and
    `alerts` of the load case that affect the channel there.
    """
    omissions = [
        *_omissions_of_reference(comparison, prediction),
        *_default_conditions(prediction),
        *_omissions(prediction, comparison.description),
    ]
    explained = []
    for channel in (*comparison.channels, *comparison.constant):
        exceeded = [check for check in channel.checks if _exceeds(check)]
        if not exceeded:
            continue
        check = max(exceeded, key=_seriousness)
        band, ranges, evidence = _evidence(comparison, prediction, channel, check)
        hints = (f for f in comparison.findings if (f.severity, f.subject) == (HINT, channel.name))
        evidence = " ".join([evidence, *(hint.text for hint in hints)])
        causes = _causes(omissions, channel.name, frozenset(ranges))
        if _agrees_in_replay(channel, check):
            evidence += " It is within the tolerance in the replay of the recorded inputs."
            causes = [
                "The prediction is linearised, and the record is one sample of its load case."
            ]
        causes += [f"See the warning {a.code}." for a in alerts if _concerns(a, channel.name)]
        unique = tuple(dict.fromkeys(causes))
        explained.append(
            ExplainedDifference(
                check=check,
                band=band,
                ranges=frozenset(ranges),
                evidence=evidence,
                omissions=unique,
            )
        )
    return tuple(sorted(explained, key=lambda d: _seriousness(d.check), reverse=True))


def _exceeds(check: Check) -> bool:
    return check.verdict in (FAIL, INCONCLUSIVE) and abs(check.error) > (check.tolerance or 0.0)


def _seriousness(check: Check) -> tuple[bool, bool, float]:
    """An error in the recorded inputs says more about the model than one of the prediction."""
    return check.verdict == FAIL, check.stage != PREDICTION, abs(check.error)


def _agrees_in_replay(channel: ChannelComparison, check: Check) -> bool:
    replayed = [c for c in channel.checks if (c.stage, c.quantity) == (REPLAY, check.quantity)]
    return check.stage == PREDICTION and bool(replayed) and not any(map(_exceeds, replayed))


def _concerns(alert: Alert, channel: str) -> bool:
    is_named = channel in re.findall(r"[\w\[\]]+", alert.message)
    return is_named or bool(re.fullmatch(_ALERT_CHANNELS.get(alert.code, ""), channel))


def _evidence(
    comparison: Validation, prediction: LoadCaseResult, channel: ChannelComparison, check: Check
) -> tuple[tuple[float, float] | None, set[str], str]:
    """Locate in frequency the difference between model and reference that a check has found.

    Returns its band [Hz] or None, its ranges (MEAN, or SLOW, WAVE and FAST for below, at and above
    the wave frequencies), and a sentence for the report.
    """
    if np.isinf(channel.prediction.std_error):
        return None, set(), "The channel is constant in the reference."
    if check.quantity == "mean":
        return None, {MEAN}, "The difference is static."
    if not isinstance(comparison, SpectralValidation):
        if check.stage == RAO:
            return None, {WAVE}, "The difference lies at the wave frequencies."
        return None, {SLOW, WAVE, FAST}, "The frequencies of the difference are not known."

    if channel.excess_kurtosis > _RARE_EVENTS:
        text = (
            "A few rare events, such as lulls below rated wind speed or snap loads, dominate the"
            f" record (excess kurtosis {channel.excess_kurtosis:.0f})."
        )
        return None, {SLOW, WAVE, FAST}, text

    hertz = comparison.estimate.frequency
    excess = np.maximum(_excess(comparison, prediction, channel, check), 0.0)
    first, last = narrowest_band(excess)
    spacing = hertz[1]
    low, high = max(hertz[first] - spacing / 2, 0.0), hertz[last] + spacing / 2

    # A range below, at or above the waves counts if it holds a quarter of the band's excess.
    range_index = np.digitize(hertz[first : last + 1], _wave_band(comparison))
    shares = np.bincount(range_index, excess[first : last + 1], minlength=3)
    ranges = list(compress((SLOW, WAVE, FAST), shares >= shares.sum() / 4))

    text = f"Most of the difference lies between {low:.2g} and {high:.2g} Hz"
    if comparison.estimate.input_spectrum.any() and len(ranges) < 3:
        text += f", {' and '.join(ranges)} the wave frequencies"
    peaks = _peaks_inside(prediction, channel.name, low, high)
    if peaks:
        text += f". This band contains {' and '.join(peaks)}"
    return (float(low), float(high)), set(ranges), f"{text}."


def _excess(
    comparison: SpectralValidation,
    prediction: LoadCaseResult,
    channel: ChannelComparison,
    check: Check,
) -> np.ndarray:
    """Return how much each frequency of the spectral estimate contributes to a check's error.

    For an RAO, it is the squared difference times the wave spectrum. Otherwise it is the difference
    between the spectra of model and reference, counted positive where it has the sign of the error.
    """
    k = comparison.channels.index(channel)
    hertz = comparison.estimate.frequency
    reference = comparison.estimate.output_spectrum[:, k]
    replay = comparison.replay
    if check.stage == RAO and replay.rao is not None:
        error = np.nan_to_num(replay.rao.magnitude - comparison.estimate.energy_rao)[:, k]
        is_inside = hertz == hertz.clip(*comparison.band)
        return np.where(is_inside, error, 0.0) ** 2 * comparison.estimate.input_spectrum

    # Only a replay that was simulated in time has statistics of each record.
    is_simulated = check.stage == REPLAY and replay.statistics_by_record
    model = np.nan_to_num(
        (replay.spectrum if is_simulated else comparison.predicted_spectrum)[:, k]
    )
    excess = np.sign(check.error) * (model - reference)
    if check.quantity == "equivalent":  # the single-moment method of Larsen and Lutes (1991)
        excess *= hertz ** (2 / prediction.statistics.select([channel.name]).exponent[0])
    return excess


def narrowest_band(excess: np.ndarray) -> tuple[int, int]:
    """Return the first and last index of the shortest run with most of the positive excess (n,)."""
    before = np.concatenate([[0.0], np.cumsum(np.maximum(excess, 0.0))])
    ends = np.searchsorted(before, before[:-1] + _SHARE * before[-1])
    starts = np.flatnonzero(ends < len(before))
    first = starts[np.argmin(ends[starts] - starts)]
    return int(first), int(max(ends[first] - 1, first))


def _wave_band(comparison: SpectralValidation) -> np.ndarray:
    """Return the frequencies (2,) [Hz] between which the waves have 97 % of their variance."""
    variance = np.cumsum(comparison.estimate.input_spectrum)
    if not variance[-1]:
        return np.divide(_WITHOUT_WAVES, comparison.time_scale)
    return np.interp([0.01, 0.98], variance / variance[-1], comparison.estimate.frequency)


def _peaks_inside(prediction: LoadCaseResult, channel: str, low: float, high: float) -> list[str]:
    """Name the natural frequencies and rotor harmonics in a band [Hz], if they are few."""
    point = prediction.point
    names = []
    # Lateral channels are explained by lateral modes, and the other channels by the other modes.
    is_lateral = bool(re.fullmatch(_LATERAL, channel))
    modes = [
        dof_label(mode).lower()
        for mode, omega in zip(point.modes.names, point.modes.frequency, strict=True)
        if low < omega / (2 * np.pi) < high
        and mode in MOTION_CHANNELS
        and bool(re.fullmatch(_LATERAL, MOTION_CHANNELS[mode][0])) == is_lateral
    ]
    if 0 < len(modes) < 3:
        names.append(f"the resonance of {' and '.join(modes)}")
    if point.controlled is not None:
        rotor_hertz = prediction.statistics.select(["RotSpeed"]).mean[0] / (2 * np.pi)
        blades = point.structure.rotor.blades
        # A single blade feels 1P and 2P, and the rest of the turbine the passing of all blades.
        harmonics = (1, 2) if channel.startswith("Root") else (blades, 2 * blades)
        names += [f"{n}P" for n in harmonics if low < n * rotor_hertz < high]
    return names


def _omissions_of_reference(
    comparison: Validation, prediction: LoadCaseResult
) -> Iterator[_Omission]:
    """Yield what the model has, whereas constant channels show that the reference lacks it."""
    constant = {channel.name: channel.prediction for channel in comparison.constant}
    # An infinite error of σ marks a channel that moves only in the model.
    if "TTDspFA" in constant and np.isinf(constant["TTDspFA"].std_error):
        yield _Omission("The tower of the reference appears to be rigid (DOFs).", _TOWER)
    if "RotSpeed" in constant and prediction.point.controlled is not None and comparison.channels:
        text = "The rotor speed is constant in the reference, whereas the model has a controller."
        yield _Omission(text, ".*")


def _default_conditions(prediction: LoadCaseResult) -> Iterator[_Omission]:
    """Yield a default current or wind shear as a possible cause of differences from a record.

    Each item has a sentence, a pattern of the affected channels, and the affected frequency ranges.
    """
    model, case = prediction.model, prediction.case
    if case.current is None:
        is_still = model.current is None or model.current.still
        subject = "No current" if is_still else "The current of the model"
        yield _Omission(f"{subject} was assumed (Current).", f"Ptfm.*|{_TENSIONS}", (MEAN, SLOW))
    if case.wind_speed and case.shear is None:
        text = f"A wind shear exponent of {model.shear:g} was assumed (Shear)."
        yield _Omission(text, f"Ptfm.*|{_TOWER}", (MEAN,))
        yield _Omission(text, "Root.*|YawBrM.*", (MEAN, WAVE))


def _omissions(prediction: LoadCaseResult, header: str) -> Iterator[_Omission]:
    """Yield what the model leaves out, unless the header of the record shows the same omission.

    Each item has a sentence, a pattern of the affected channels, and the affected ranges: the MEAN,
    or the frequencies below (SLOW), at (WAVE) and above (FAST) those of the waves.
    """
    model, point, case = prediction.model, prediction.point, prediction.case
    dofs = [dof for dof in point.system.dofs if dof not in point.system.constrained]
    # A `header` that names MAP++ belongs to a record with quasi-static lines.
    if model.mooring is not None and prediction.response.lines is None:
        if "MAP++" not in header:
            text = "The lines are quasi-static, without inertia and drag (LineDynamics)."
            yield _Omission(text, _TENSIONS, (SLOW, WAVE, FAST))
            yield _Omission(text, "PtfmSurge|PtfmSway|PtfmYaw", (SLOW,))
        text = "Programs differ in the seabed friction, which relieves the anchors."
        yield _Omission(text, r"T_a\[\d+\]", (MEAN,))
    elif model.mooring is not None and "MAP++" in header:
        text = "The lines of the reference are quasi-static (MAP++), unlike those of the model."
        yield _Omission(text, _TENSIONS, (SLOW, WAVE, FAST))
    elif model.mooring is not None:
        text = "The dynamics of the lines are linearised about a fixed touchdown point."
        yield _Omission(text, _TENSIONS, (WAVE, FAST))

    if np.any(prediction.response.excitation.wave_spectrum):
        if prediction.drift is None:
            text = "The model lacks wave drift forces (DriftFile), if the reference has them."
            yield _Omission(text, f"Ptfm.*|{_TENSIONS}", (MEAN, SLOW))
        if model.sum_forces is None:
            text = "The model lacks sum-frequency wave forces, if the reference has them."
            yield _Omission(text, f"{_TOWER}|PtfmHeave|PtfmRoll|PtfmPitch", (FAST,))

    if "tower_fa1" not in dofs:
        text = "The tower is rigid in the fore-aft direction (DOFs)."
        yield _Omission(text, "TTDspFA|NcIMUTAxs|TwrBs(Fx|My)t|YawBrMyp")
    if "tower_ss1" not in dofs:
        text = "The tower is rigid in the side-side direction (DOFs)."
        yield _Omission(text, "TTDspSS|NcIMUTAys|TwrBs(Fy|Mx)t|YawBrMxp")
    if not any(dof.startswith(("flap", "edge")) for dof in (*dofs, *model.dofs)):
        yield _Omission("The blades are rigid (DOFs).", f"{_TOWER}|Root.*", (FAST,))
    if model.equivalent_structure:
        text = "The masses of tower and rotor are estimated from the linearisation (EDFile)."
        yield _Omission(text, _TOWER)

    if case.wind_speed and case.parked is None:
        if point.controlled is None:
            text = "Rotor speed and blade pitch are held, without a controller."
            yield _Omission(text, ".*", (MEAN, SLOW))
        text = (
            "Apart from thrust and torque, the blade loads are linearised, unless a replay"
            " evaluates the blade elements in a wind field."
        )
        yield _Omission(text, f"Root.*|YawBr.*|{_LATERAL}")
    elif case.wind_speed:
        text = "The aerodynamic damping of stalled blades is uncertain."
        yield _Omission(text, f"{_TOWER}|Root.*", (FAST,))
