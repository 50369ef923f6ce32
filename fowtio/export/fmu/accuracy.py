"""Comparison of the state spaces and wave loads of an FMU with `analyse`, channel by channel.

The error of a channel is the root mean square of the difference between the two responses to the
same waves and wind, over its standard deviation. It bounds the error of that standard deviation,
and unlike it includes the phase. The fatigue error is the same ratio with the spectra weighted by
ω^(2/m), for the Wöhler exponent m. It bounds the error of the DEL by the single-moment method.
Two parts of a response are not compared, but reported: nearly undamped resonances, whose stationary
variance a simulation does not reach, and for the elevation inputs the waves above their band.

References
----------
C. E. Larsen and L. D. Lutes, Predicting the fatigue life of offshore structures by the
single-moment spectral method, Probabilistic Engineering Mechanics 6 (1991).
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert, severity_of
from fowtio.export.fmu.build_tables import (
    NOISE_TOP,
    emphasis,
    hold_gain,
    incoherent_forces,
    series_gain,
    spectral_factor,
    turbulent_loads,
)
from fowtio.export.fmu.linear_model import Linearised
from fowtio.export.fmu.omissions import has_waves
from fowtio.export.fmu.tables import SEA_TOP
from fowtio.export.state_space.check import UNDAMPED, beside_resonances, undamped_frequencies
from fowtio.export.state_space.fit import SolvedCase, separation
from fowtio.report.quantities import compared_channels
from model.conventions import PLATFORM_DOFS
from model.dynamics.dofs import reindex, unit_platform_forces
from model.frequencies import integration_weights
from model.interpolation import interpolate
from model.loads.channels import MOTION_CHANNELS
from model.loads.fatigue import wohler_exponents
from model.state_space.excitation import fading
from model.state_space.lead_time import broad_spectrum
from model.state_space.ports import SENSED_BLEND, SENSED_ROWS, WAVE_FORCES, load_port
from model.state_space.state_space import StateSpace, modal_form
from model.turbine.control.response import (
    ROTOR_SIGNALS,
    TO_PITCH_RATE,
    TO_RELATIVE_WIND,
    TO_SLIP,
    TO_VELOCITY,
    TO_WIND,
)

TOLERANCE, FATIGUE_TOLERANCE = 0.03, 0.05  # those of σ and DEL against `fowtio run`
LEAD_TOLERANCE = 0.1  # above this error, a chosen lead time gives a warning
_LONGEST_WAVES = 2 / 30  # of the top of the band: periods of 2 to 30 s stand in for still water
_PLAIN, _FATIGUE = range(2)  # the rows of weights and root mean squares
_LISTED = 4  # channels in the alert
_NOT_COMPARED = {
    "undamped": (
        f"the resonance of a mode whose damping ratio is below {100 * UNDAMPED:g} %",
        "Give the mode its physical damping; fowtio modes lists the damping ratios.",
    ),
    "above_band": (
        "waves above 0.5 Hz (at full scale) in the input Wave.Elevation",
        "Use the internal sea or the wave force inputs for these channels.",
    ),
}


@dataclass(frozen=True, kw_only=True)
class ChannelError:
    """Relative errors of one channel.

    Attributes
    ----------
    waves : str
        The inputs that bring the waves: "sea", "elevation" or "wave_force".
    std : float
        The FMU's standard deviation over that of `analyse`, less 1.
    error, fatigue_error : float
        Root mean square of the difference, plain and weighted for fatigue.
    undamped, above_band : float
        By how much σ or the DEL of `analyse` falls without the parts that are not compared.
    """

    wind_speed: float
    waves: str
    channel: str
    std: float
    error: float
    fatigue_error: float
    undamped: float = 0.0
    above_band: float = 0.0

    @property
    def excess(self) -> float:
        """The larger of the two errors over its tolerance."""
        return max(self.error / TOLERANCE, self.fatigue_error / FATIGUE_TOLERANCE)


def channel_errors(linearised: Linearised) -> list[ChannelError]:
    """Return the FMU's errors against `analyse`, by wind speed, kind of wave input and channel.

    The nonlinear rotor is replaced by the frequency response that `analyse` has for it.
    """
    wave_inputs: list[str] = [group for group in ("sea", "elevation") if group in linearised.groups]
    if linearised.lead_time is not None:
        wave_inputs.remove("elevation")  # `lead_errors` reports the errors of a chosen lead time
    if not wave_inputs:
        wave_inputs = ["wave_force"]
    return [
        error
        for k in range(len(linearised.solved))
        for error in _errors_at_point(linearised, k, wave_inputs)
    ]


def accuracy_alerts(errors: list[ChannelError]) -> Iterator[Alert]:
    """Warn of channels whose error exceeds the tolerance (`excess` > 1), and of omitted parts."""
    # In ascending order, the largest error of a channel overwrites its others.
    worst = {e.channel: e for e in sorted(errors, key=lambda e: e.excess) if e.excess > 1}
    listed = "; ".join(
        f"{e.channel} by {100 * e.error:.1f} % and {100 * e.fatigue_error:.1f} % at "
        f"{e.wind_speed:g} m/s"
        for e in sorted(worst.values(), key=lambda e: -e.excess)[:_LISTED]
    )
    if worst:
        yield Alert(
            severity=WARNING,
            code="fmu_error",
            message=f"{len(worst)} channels of the FMU differ from the frequency-domain model by "
            f"more than {100 * TOLERANCE:g} %, or, weighted for fatigue, by more than "
            f"{100 * FATIGUE_TOLERANCE:g} %: {listed}.",
            remedy="Take these channels from fowtio run. Check the damping of the modes and the "
            "hydrodynamic coefficients. If you gave --order, raise it.",
        )

    # The parts are the response at undamped resonances and to waves above the fitted band.
    for part, (what, remedy) in _NOT_COMPARED.items():
        ascending = sorted(errors, key=lambda e: getattr(e, part))
        shares = {e.channel: getattr(e, part) for e in ascending}
        names = sorted((n for n in shares if shares[n] > TOLERANCE), key=lambda n: -shares[n])
        if names:
            listed = ", ".join(f"{name} {100 * shares[name]:.0f} %" for name in names[:_LISTED])
            yield Alert(
                severity=severity_of(shares[names[0]]),
                effect=shares[names[0]],
                code="fmu_omission",
                message=f"The FMU and its check omit {what}. In fowtio run, this part exceeds "
                f"{100 * TOLERANCE:g} % of σ or the DEL in {len(names)} channels: {listed}.",
                remedy=remedy,
            )


def lead_errors(linearised: Linearised) -> list[ChannelError]:
    """Return the errors of the responses to each elevation input, if the user chose the lead time.

    The lead time is how far in advance the FMU receives the elevation; a short one makes the fit of
    the wave loads less accurate. The errors are evaluated in long-crested waves, with the spectrum
    and the wind speed of the load case. Turbulence is left out, because it would hide them.
    """
    if linearised.lead_time is None:
        return []
    solved = linearised.solved[linearised.case_index]
    space = linearised.linear[linearised.case_index]
    equations = solved.equations
    omega = solved.result.omega
    channels = solved.channels
    spectrum = solved.result.response.excitation.wave_spectrum.sum(axis=0)
    if not spectrum.any():
        spectrum = broad_spectrum(equations, omega)
    damped = _damped_frequencies(space, omega)
    weights = _variance_weights(omega, channels.names) * spectrum[:, None]

    def rms(raos: np.ndarray) -> np.ndarray:
        """Return the root mean squares (2, channels): plain, and weighted for fatigue."""
        return np.sqrt((weights * np.abs(raos) ** 2)[:, damped].sum(axis=1))

    # The responses of the channels to the FMU's inputs, and to the loads of the exact equations.
    advance = np.exp(1j * omega * space.time_shift)[:, None, None]
    per_input = advance * _closed_loop(space, solved)[:, : len(channels.names)]
    _, per_load = equations.responses(omega)
    errors = []
    # Each elevation input belongs to one wave heading, whose index is `column`.
    for name, column in linearised.columns.items():
        exact = (per_load @ linearised.exact_waves.loads(equations, omega, [column]))[..., 0]
        fitted = per_input[..., space.inputs.index(name)]
        exact_rms, fitted_rms, difference = rms(exact), rms(fitted), rms(fitted - exact)
        errors += [
            ChannelError(
                wind_speed=linearised.case.wind_speed,
                waves=name,
                channel=channels.names[c],
                std=float(fitted_rms[_PLAIN, c] / exact_rms[_PLAIN, c] - 1),
                error=float(difference[_PLAIN, c] / exact_rms[_PLAIN, c]),
                fatigue_error=float(difference[_FATIGUE, c] / exact_rms[_FATIGUE, c]),
            )
            for c in compared_channels(channels.names, channels.units, exact_rms[_PLAIN])
        ]
    return errors


def largest_errors(errors: Sequence[ChannelError]) -> str:
    """Return in words the largest error of the platform motions, and that of the other channels."""
    motions = {MOTION_CHANNELS[dof][0] for dof in PLATFORM_DOFS}
    groups = {
        "platform motions": [e for e in errors if e.channel in motions],
        "loads and other outputs": [e for e in errors if e.channel not in motions],
    }
    worst = {kind: max(group, key=lambda e: e.error) for kind, group in groups.items() if group}
    return " and ".join(
        f"{100 * e.error:.1f} % of σ in the {kind} ({e.channel})" for kind, e in worst.items()
    )


def lead_alerts(errors: Sequence[ChannelError], lead_time: float) -> Iterator[Alert]:
    """Yield the errors that a chosen lead time [s] leaves, as a warning if they are large.

    The lead time is how far in advance the FMU receives the wave elevation.
    """
    if not errors:
        return
    large = max(e.error for e in errors) > LEAD_TOLERANCE
    yield Alert(
        severity=WARNING if large else INFO,
        code="fmu_lead_time",
        message=f"With a lead time of {lead_time:g} s, the response to Wave.Elevation has errors "
        f"of up to {largest_errors(errors)}. In seas other than that of the load case they can "
        "be several times larger.",
        remedy="Choose a longer --lead-time, or supply the wave forces." if large else "",
    )


def _variance_weights(omega: np.ndarray, names: Sequence[str]) -> np.ndarray:
    """Return the weights (2, frequencies, channels) that integrate spectra: plain, for fatigue."""
    power = np.outer([0.0, 2.0], 1 / wohler_exponents(names))[:, None]
    return integration_weights(omega)[:, None] * omega[:, None] ** power


def _uncorrelated_inputs(
    linearised: Linearised, k: int
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the spectral amplitudes due to the uncorrelated sources of operating point k.

    The sources are the wave headings, the wind inputs and the incoherent platform forces. Without
    waves and turbulence, a flat wave spectrum takes their place.

    Returns
    -------
    channels : (frequencies, channels, sources) complex array
        The response in `analyse`.
    waves : (frequencies, 1, headings) array
        The wave elevation.
    others : (frequencies, inputs, sources − headings) complex array
        The inputs of the state space due to the other sources.
    """
    solved = linearised.solved[k]
    response = solved.result.response
    omega = solved.result.omega
    heading_count = solved.channels.headings

    # The rows of `psd` are the spectra of the wave headings, followed by those of the wind inputs.
    # The transfer functions have the axes (channels, these rows, frequencies).
    psd = response.excitation.stacked(solved.channels.transfer.shape[1]).copy()
    if "turbulence" not in linearised.groups:
        psd[heading_count:] = 0.0
    if not psd.any():
        _, top = solved.equations.band
        psd[:heading_count] = (omega > _LONGEST_WAVES * top) & (omega < top)
    amplitude = np.sqrt(psd).T[:, None]  # (frequencies, 1, headings + wind inputs)
    # Incoherent forces are those that no input causes linearly. Their cross spectra are factored as
    # L Lᴴ, and each column of L (frequencies, 6 forces, 6 sources) is an uncorrelated source.
    forces = spectral_factor(incoherent_forces(response))

    # The response to waves and wind is the transfer function times the root of the input spectrum.
    coherent = np.moveaxis(solved.channels.transfer, -1, 0) * amplitude
    _, per_load = solved.equations.responses(omega)
    per_force = per_load[..., : len(response.dofs)]  # the channels per unit force on each DOF
    incoherent = per_force @ unit_platform_forces(response.dofs) @ forces

    # Express the wind and the incoherent forces as inputs of the state space.
    winds = (
        _wind_columns(linearised, k)[..., : len(psd) - heading_count]
        * amplitude[..., heading_count:]
    )
    others = np.dstack([winds, reindex(forces, WAVE_FORCES, linearised.linear[k].inputs, 1)])
    return np.dstack([coherent, incoherent]), amplitude[..., :heading_count], others


def _errors_at_point(
    linearised: Linearised, k: int, wave_inputs: list[str]
) -> Iterator[ChannelError]:
    """Yield the FMU's errors against `analyse` in all excited channels at operating point k.

    The comparison is repeated for each of the `wave_inputs`: "sea", "elevation" or "wave_force".

    Undamped resonances and waves above the fitted band are not compared; `ChannelError` reports
    their shares separately.
    """
    solved = linearised.solved[k]
    case = solved.result.case
    omega = solved.result.omega
    names, units = solved.channels.names, solved.channels.units
    exact, comparisons = _compared_responses(linearised, k, wave_inputs)

    # Each root mean square has a column per channel, and the rows _PLAIN (σ) and _FATIGUE.
    weights = _variance_weights(omega, names)
    damped = _damped_frequencies(linearised.linear[k], omega)
    damped_rms = _rms(exact, weights, damped)
    total_rms = _rms(exact, weights)

    # The errors of a channel are relative to its damped response. If it has only an undamped
    # resonance, they are relative to that.
    scales = {c: total_rms[:, c] for c in compared_channels(names, units, total_rms[_PLAIN])}
    scales |= {c: damped_rms[:, c] for c in compared_channels(names, units, damped_rms[_PLAIN])}

    in_waves = has_waves(case)
    for wave_input, (fmu, reference) in zip(wave_inputs, comparisons, strict=True):
        reference_rms = _rms(reference, weights, damped)
        change_of_rms = _rms(fmu, weights, damped) - reference_rms
        rms_of_difference = _rms(fmu - reference, weights, damped)
        lost_above_band = damped_rms - reference_rms
        for c, scale in sorted(scales.items()):
            yield ChannelError(
                wind_speed=case.wind_speed,
                waves=wave_input,
                channel=names[c],
                std=float(change_of_rms[_PLAIN, c] / scale[_PLAIN]),
                error=float(rms_of_difference[_PLAIN, c] / scale[_PLAIN]),
                fatigue_error=float(rms_of_difference[_FATIGUE, c] / scale[_FATIGUE]),
                undamped=float(1 - np.min(damped_rms[:, c] / total_rms[:, c])) if in_waves else 0.0,
                above_band=float(np.max(lost_above_band[:, c] / scale)),
            )


def _compared_responses(
    linearised: Linearised, k: int, wave_inputs: list[str]
) -> tuple[np.ndarray, Iterator[tuple[np.ndarray, np.ndarray]]]:
    """Return the response in `analyse` at operating point k, and a pair to compare per wave input.

    Responses are spectral amplitudes (frequencies, channels, sources). The sources are mutually
    uncorrelated, and begin with the wave headings.
    """
    solved = linearised.solved[k]
    _, band_top = solved.equations.band
    transfer = _closed_loop(linearised.linear[k], solved)[:, : len(solved.channels.names)]
    exact, wave_amplitudes, other_inputs = _uncorrelated_inputs(linearised, k)

    def pair(wave_input: str) -> tuple[np.ndarray, np.ndarray]:
        """Return the FMU's response, and the part of the exact one that it should reproduce."""
        reference = exact.copy()
        if wave_input == "elevation":  # this input omits the waves above the fitted band
            in_band = fading(solved.result.omega, band_top)
            reference[..., : solved.channels.headings] *= in_band[:, None, None]

        inputs_per_wave, has_heading = _wave_columns(linearised, k, wave_input)
        fmu = transfer @ np.dstack([inputs_per_wave * wave_amplitudes, other_inputs])
        # Waves from a heading for which the FMU has no input do not count as an error.
        missing_headings = np.flatnonzero(~has_heading)
        fmu[..., missing_headings] = reference[..., missing_headings]
        return fmu, reference

    return exact, map(pair, wave_inputs)


def _damped_frequencies(space: StateSpace, omega: np.ndarray) -> np.ndarray:
    """Return the mask of the frequencies [rad/s] that are not near an undamped resonance."""
    return beside_resonances(omega, undamped_frequencies(space.a, omega[[0, -1]]))


def _rms(
    amplitudes: np.ndarray, weights: np.ndarray, frequencies: np.ndarray | slice = slice(None)
) -> np.ndarray:
    """Return the root mean squares (2, channels) of a response: plain, and weighted for fatigue.

    The spectral `amplitudes` are (frequencies, channels, uncorrelated sources), and the integration
    `weights` are (2, frequencies, channels). The mask `frequencies` limits the integral.
    """
    spectra = (np.abs(amplitudes) ** 2).sum(axis=2)
    return np.sqrt((weights * spectra)[:, frequencies].sum(axis=1))


def _closed_loop(space: StateSpace, solved: SolvedCase) -> np.ndarray:
    """Return the transfer functions (frequencies, outputs, inputs) with a linear rotor in the loop.

    `space` is the FMU's state space, whose inputs include the signals of the rotor. Here these
    signals follow from the sensed motions and the wind, as they do in the load case `solved`.
    """
    omega = solved.result.omega
    rotor = solved.equations.system.rotor
    # The FMU takes its loads as linear in time within each substep, which attenuates them.
    hold = hold_gain(omega, solved.result.point)
    gain = space.d + hold[:, None, None] * modal_form(space).state_response(omega)
    if rotor is None or (controlled := solved.result.point.controlled) is None:
        return gain

    # The rotor has five inputs, which are the last axis below: four sensed motions, then the wind.
    # It passes to the state space its signals (frequencies, signals, 5), the aerodynamic torque
    # that accelerates it and drives the generator, and the relative wind that it senses.
    signals = rotor.at(omega)[..., [TO_RELATIVE_WIND, TO_VELOCITY, TO_PITCH_RATE, TO_SLIP, TO_WIND]]
    speed = signals[:, ROTOR_SIGNALS.index("rotor_speed")]
    torque = controlled.rotor.inertia * 1j * omega[:, None] * speed
    torque += controlled.rotor.torque_ratio * signals[:, ROTOR_SIGNALS.index("generator_torque")]
    relative_wind_only = np.array([[1.0, 0.0, 0.0, 0.0, 0.0]])  # over the five columns above
    sensed_wind = np.tile(relative_wind_only, (len(omega), 1, 1))
    rotor_outputs = np.hstack([signals, torque[:, None], sensed_wind])

    # The outputs of the state space per input of the rotor are (frequencies, outputs, 5).
    via_rotor = (
        reindex(gain, space.inputs, (*ROTOR_SIGNALS, "RtAeroMxh", SENSED_BLEND)) @ rotor_outputs
    )
    per_sensed, per_wind = via_rotor[..., :-1], via_rotor[..., -1]
    gain[..., space.inputs.index("wind")] += per_wind

    sensed = [space.outputs.index(name) for name in SENSED_ROWS]
    return _with_feedback(gain, per_sensed, sensed)


def _with_feedback(gain: np.ndarray, per_sensed: np.ndarray, sensed: list[int]) -> np.ndarray:
    """Solve y = G u + P s for y per unit of u, where s are the rows `sensed` of the outputs y.

    G is `gain` (frequencies, outputs, inputs) and P is `per_sensed` (frequencies, outputs, sensed).
    With their sensed rows G_s and P_s, the solution has s = (I - P_s)⁻¹ G_s u.
    """
    loop_matrix = np.eye(len(sensed)) - per_sensed[:, sensed]
    return gain + per_sensed @ np.linalg.solve(loop_matrix, gain[:, sensed])


def _wind_columns(linearised: Linearised, k: int) -> np.ndarray:
    """Return the inputs of the FMU's state space at operating point k per unit of turbulence.

    The shape is (frequencies, inputs, wind inputs of `analyse`). Turbulence reaches the state space
    in two ways: the rotor-effective wind speed through the input "wind", and all other turbulent
    loads through the inputs for loads.
    """
    reduction = linearised.reductions[k]
    inputs = linearised.linear[k].inputs
    result = linearised.solved[k].result
    loads = turbulent_loads(reduction, result.response.excitation)
    # Each load goes into the row of the input that applies it; the other rows are zero.
    load_inputs = tuple(map(load_port, reduction.equations.loads))
    columns = np.array(reindex(loads, load_inputs, inputs, 1))
    columns[:, np.equal(inputs, "wind"), 0] = 1.0  # the first is the rotor-effective wind speed

    omega = result.omega
    # The FMU synthesises turbulence up to `NOISE_TOP`. Interpolating that series attenuates it
    # (`series_gain`), and it is amplified beforehand to compensate (`emphasis`).
    synthesised = omega <= 2 * np.pi * NOISE_TOP
    gain = emphasis(omega, result.point) * series_gain(omega, result.point) * synthesised
    return columns * gain[:, None, None]


def _wave_columns(linearised: Linearised, k: int, wave_input: str) -> tuple[np.ndarray, np.ndarray]:
    """Return the inputs of the FMU's state space at operating point k per metre of wave amplitude.

    The shape is (frequencies, inputs, headings). The second result marks the headings that the FMU
    can represent. `wave_input` says how it gets the waves: from an "elevation" input, from its own
    synthesised "sea", or from "wave_force" inputs.
    """
    solved = linearised.solved[k]
    space = linearised.linear[k]
    sea = linearised.tables.sea
    omega = solved.result.omega
    headings = solved.result.response.excitation.heading
    if wave_input == "elevation":  # each such input takes the waves of one heading, ahead in time
        # This mask is (elevation inputs, headings of the load case).
        same_heading = separation(linearised.headings, headings) < 1e-9
        advance = np.exp(1j * omega * space.time_shift)[:, None, None]
        has_input = np.ravel(same_heading.any(axis=0))
        elevations = reindex(advance * same_heading, tuple(linearised.columns), space.inputs, 1)
        return elevations, has_input

    # Otherwise the waves enter as loads (headings, frequencies, loads), at the inputs `names`.
    if wave_input == "sea" and sea is not None:
        # The FMU interpolates its table over heading and then frequency, up to SEA_TOP [Hz]. The
        # headings are wrapped into the full turn that begins at the table's first heading.
        wrapped = sea.heading[0] + (headings - sea.heading[0] + 1e-9) % (2 * np.pi)
        force = interpolate(omega, sea.omega, interpolate(wrapped, sea.heading, sea.force), 1)
        force = force * (omega <= 2 * np.pi * SEA_TOP)[:, None]
        names = sea.columns
    else:
        force = np.stack([solved.waves.at(omega, h) for h in range(len(headings))])
        names = tuple(map(load_port, solved.waves.names))
    return reindex(np.moveaxis(force, 0, -1), names, space.inputs, 1), np.ones(len(headings), bool)
