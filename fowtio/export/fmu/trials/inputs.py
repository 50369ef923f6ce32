"""The response of an FMU's binary to each of its inputs, beside the frequency-domain equations.

One input at a time oscillates with a small amplitude, in still water and steady wind. The
frequencies lie away from the resonances, so the response is stationary after a short ramp.
The expected response is solved from the equations of `analyse`, without the state space.
A nonlinear rotor enters them by its tangent, with the blade pitch and generator torque that the FMU
had. The comparison therefore also holds where a controller switches between its regions.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

import numpy as np

from fowtio.export.fmu.blade_pitch import PITCH_OFFSETS
from fowtio.export.fmu.linear_model import Linearised
from fowtio.export.fmu.names import COMMAND_MODES, COMMANDS, LINE_FAILURE, MEASURED_WIND, input_name
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.trials.bench import LINEAR, STEADY, Bench, TrialFinding
from fowtio.parallel import in_threads
from fowtio_model.dynamics.dofs import platform_matrix, reindex
from fowtio_model.froude import frequency_factor
from fowtio_model.mooring.channels import is_tension
from fowtio_model.state_space import ports
from fowtio_model.state_space.equations import LinearEquations
from fowtio_model.state_space.rational import frequency_response
from fowtio_model.state_space.sensitivity import largest_of_unit
from fowtio_model.state_space.wind_filter import filter_response
from fowtio_model.turbine.control.tangent import CONTROLS, SENSED, SIGNALS, TangentRotor

INPUT_TOLERANCE = 0.1  # that of the least accurate fit, the one of the loads of dynamic lines
_STEP = 0.05  # s at full scale; with longer ones, the kinks of an input shake the tower top
_RAMP, _SETTLING, _RECORD = 800, 400, 2400  # steps
# Of the record: periods of 12 to 5.5 s at full scale. Their sums and differences lie between them.
_HARMONICS = np.array([10, 14, 18, 22])
_FREQUENCIES = 2  # of these harmonics are used
# Amplitudes by unit, about a hundredth of the loads in operation, and their powers of the length
_AMPLITUDES = {
    "m": (0.01, 1.0),
    "N": (1e4, 3.0),
    "N.m": (3e5, 4.0),
    "m/s": (0.05, 0.5),
    "m/s2": (0.01, 0.0),
    "1/s": (1e-3, -0.5),
    "rad": (1e-3, 0.0),
    "rad/s": (5e-4, -0.5),
    "rad/s2": (1e-4, -1.0),
}
_TORQUE_SHARE = 0.01  # amplitude of the generator torque over its mean
_MINOR = 0.2  # of the strongest response to an input: weaker ones are compared with this part
_ROUNDING = 1e-14  # in SI units; a smaller response is none, as that of a held blade pitch
_NO_WAVES = {"Sea.HighCutoff": 0.0, "Swell.HighCutoff": 0.0}  # unlike Hs = 0, this keeps the drag


@dataclass(frozen=True, kw_only=True)
class InputResponse:
    """The largest relative error of the response to an input, and the output that has it."""

    input: str
    output: str
    error: float


def input_trial(bench: Bench) -> Iterator[TrialFinding]:
    """Oscillate all inputs but commands, failures and pitch offsets; yield the largest errors."""
    description = bench.description
    # These are the names that the FMU's inputs have in the state space.
    columns = [description.columns[k] for k in description.input_column]
    columns = [column for column in columns if not column.startswith(LINE_FAILURE)]
    if driven := [column for column in columns if column not in (*COMMANDS, *PITCH_OFFSETS)]:
        yield oscillation_finding("response to each input", bench, driven)


def oscillation_finding(name: str, bench: Bench, columns: list[str]) -> TrialFinding:
    """Return the finding of a trial in which some inputs of the state space oscillate in turn."""
    return _finding(name, _oscillation_errors(bench, columns))


def command_trial(bench: Bench) -> Iterator[TrialFinding]:
    """Ramp the command of each mode down by a fifth, and yield how well the generator follows.

    Each error is the root mean square deviation from the command, over the size of the ramp.
    """
    if not bench.description.tables.controlled:
        return
    runner, start = bench.runner, _undisturbed(bench)
    step = _STEP * bench.time_scale
    responses = []
    for mode, meaning in enumerate(COMMAND_MODES[1:], start=1):
        output = "Generator.Torque" if meaning == "torque" else "Generator.Power"
        # Without a command, the output leaves its start, which is a mean in turbulence. The command
        # must stay below it, because a set-point is only an upper limit.
        lowest = runner.run(_SETTLING, step, {}, [output], start).min()
        command = lowest * np.linspace(0.9, 0.7, _SETTLING + 1)
        inputs = {"Generator.CommandMode": np.full(len(command), mode), f"{output}Command": command}
        series = runner.run(_SETTLING, step, inputs, [output], start)[:, 0]
        if lowest > 0:  # at cut-in there may be no power to curtail
            error = float(np.sqrt(np.mean((series - command) ** 2)) / np.ptp(command))
            name = f"{output}Command in mode {mode}"
            responses.append(InputResponse(input=name, output=output, error=error))
    if responses:
        yield _finding("commands", responses)


def _undisturbed(bench: Bench) -> dict[str, float]:
    """Return the parameters of a linear floater in still water and steady wind."""
    return bench.available(LINEAR | STEADY | _NO_WAVES)


def _finding(name: str, responses: list[InputResponse]) -> TrialFinding:
    """Return the finding that names all wrong responses, or else the worst."""
    ranked = sorted(responses, key=lambda response: -response.error)
    failed = [response for response in ranked if not response.error <= INPUT_TOLERANCE]
    errors = (f"{100 * r.error:.1f} % from {r.input} to {r.output}" for r in failed or ranked[:1])
    text = f"The largest error is {', '.join(errors)}; the limit is {100 * INPUT_TOLERANCE:g} %."
    return TrialFinding(name=name, passed=not failed, text=text)


def _oscillation_errors(bench: Bench, columns: list[str]) -> list[InputResponse]:
    """Oscillate the inputs `columns` one by one, and return the worst output of each.

    The FMU's simulated amplitudes are compared with the frequency-domain solution. `columns` names
    the inputs as the state space does.
    """
    linearised, runner, start = bench.linearised, bench.runner, _undisturbed(bench)
    # The fit of dynamic lines is judged in the waves, for which it is corrected.
    channels = {c: name for c, name in bench.linear_outputs.items() if not is_tension([c])[0]}
    names = [input_name(column)[0] for column in columns]
    amplitudes = {name: _amplitude(linearised, runner, name) for name in names}
    outputs = list(channels.values())
    rotor = _tangent(linearised)
    omega, simulated = _simulated_responses(linearised, rotor, runner, amplitudes, outputs, start)

    equations = floater_equations(linearised, linearised.case_index)
    if rotor is not None:
        equations = replace(equations, rotor=rotor.loop(closed=False))
    rows = [equations.outputs.names.index(channel) for channel in channels]
    # `gain` (frequencies, channels, loads) is the response to unit loads, and `loads` (inputs,
    # frequencies, loads) are those that each oscillating input applies.
    _, per_load = equations.responses(omega)
    gain = per_load[:, rows]
    per_unit = _input_loads(linearised, equations, omega)
    loads = np.stack([per_unit[c] * amplitudes[n] for c, n in zip(columns, names, strict=True)])
    # The equations have no controller. If the FMU has one, the blade pitch and generator torque
    # that it commanded in the simulation are applied to them as further loads.
    if linearised.tables.controlled:
        for control in CONTROLS:
            loads += per_unit[control] * simulated[..., [outputs.index(input_name(control)[0])]]
    expected = np.einsum("ncl,inl->inc", gain, loads)  # (inputs, frequencies, channels)

    scales = _error_scales(expected, [equations.outputs.units[k] for k in rows])
    errors = np.linalg.norm(simulated - expected, axis=1) / scales  # (inputs, channels)
    return [
        InputResponse(input=name, output=outputs[error.argmax()], error=float(error.max()))
        for name, error in zip(names, errors, strict=True)
    ]


def _error_scales(responses: np.ndarray, units: list[str]) -> np.ndarray:
    """Return the sizes (inputs, channels) to which the errors of responses are relative.

    Each is the norm of the `responses` (inputs, frequencies, channels) over the frequencies, but at
    least the fraction _MINOR of the strongest response to the same input.
    """
    size = np.linalg.norm(responses, axis=1)
    # Channels of different units are compared as fractions of the largest size with their unit.
    largest = largest_of_unit(size.max(axis=0), units)
    largest = np.where(largest > _ROUNDING, largest, np.inf)
    strongest_fraction = (size / largest).max(axis=1, keepdims=True, initial=1e-6)
    return np.maximum(size, _MINOR * strongest_fraction * largest)


def _amplitude(linearised: Linearised, runner: Runner, name: str) -> float:
    if name == "Generator.Torque":
        return _TORQUE_SHARE * runner.constant(name)
    amplitude, power = _AMPLITUDES[runner.variables[name].unit]
    length_scale = frequency_factor(linearised.result.model.time_scale) ** -2
    return amplitude * length_scale**power


def _tangent(linearised: Linearised) -> TangentRotor | None:
    """Linearise a controlled rotor, with its coefficients averaged over the turbulent disk."""
    if (controlled := linearised.point.controlled) is None:
        return None
    in_wind = linearised.point.rotor_in_wind
    rotor = replace(in_wind.rotor, performance=controlled.performance(controlled.disk_wind_std))
    return replace(in_wind, rotor=rotor).tangent


def _steady_input(runner: Runner, name: str, rotor: TangentRotor | None) -> float:
    """Return the value of the FMU's input `name` in still water and steady wind.

    Blade pitch and generator torque (`CONTROLS`) take the steady values of the linearised `rotor`.
    """
    if name.startswith("Wave."):
        return 1e-12  # any value but zero ends the random forces of the internal sea
    for control in CONTROLS:
        if rotor and name == input_name(control)[0]:  # its start value is the mean in turbulence
            return rotor.steady[list(SIGNALS).index(control)]
    return runner.constant(name)


def _simulated_responses(
    linearised: Linearised,
    rotor: TangentRotor | None,
    runner: Runner,
    amplitudes: Mapping[str, float],
    outputs: list[str],
    start: Mapping[str, float],
) -> tuple[np.ndarray, np.ndarray]:
    """Return frequencies [rad/s], and the simulated amplitudes (inputs, frequencies, outputs).

    Each input in turn oscillates about its steady value with its entry of `amplitudes`. The
    response is the difference from a simulation in which all inputs are steady.
    """
    step = _STEP / frequency_factor(linearised.result.model.time_scale)
    omega = _test_frequencies(linearised.point.modes.frequency, duration=_RECORD * step)

    # The input is ramped up and the response settles; only the last `_RECORD` steps are evaluated.
    steps = _RAMP + _SETTLING + round(linearised.reduction.time_advance / step) + _RECORD
    signal, transform = _test_signal(omega, step, steps)

    steady = {name: np.full(steps + 1, _steady_input(runner, name, rotor)) for name in amplitudes}
    if rotor and "Generator.Torque" in steady:
        # The steady thrust heels the floater differently, which changes the aerodynamic power.
        # Without a controller, the torque must follow it to keep the speed of the tangent.
        speed = runner.run(steps, step, steady, ["Rotor.Speed"], start)[-_RECORD:].mean()
        steady["Generator.Torque"] *= speed / rotor.steady[list(SIGNALS).index("rotor_speed")]
    first = steps + 1 - _RECORD
    undisturbed = runner.run(steps, step, steady, outputs, start, first=first)

    def response(name: str) -> np.ndarray:
        # A Wind.PointSpeed of 0 means that it is unused, so it oscillates about the mean wind.
        mean = linearised.case.wind_speed if name == "Wind.PointSpeed" else steady[name]
        inputs = steady | {name: mean + amplitudes[name] * signal}
        series = runner.run(steps, step, inputs, outputs, start, first=first)
        return transform @ (series - undisturbed)

    return omega, np.array(in_threads(response, amplitudes))


def _test_frequencies(natural: np.ndarray, duration: float) -> np.ndarray:
    """Return the harmonics [rad/s] of a duration [s] furthest from the `natural` frequencies."""
    candidates = 2 * np.pi * _HARMONICS / duration
    clearance = np.abs(candidates[:, None] - natural).min(axis=1, initial=np.inf)
    return np.sort(candidates[np.argsort(-clearance)[:_FREQUENCIES]])


def _test_signal(omega: np.ndarray, step: float, steps: int) -> tuple[np.ndarray, np.ndarray]:
    """Return a sum of unit cosines at `omega` [rad/s] that is ramped up, and a Fourier matrix.

    The signal lasts for `steps` time steps of `step` [s]. The matrix (frequencies, _RECORD) turns
    the last _RECORD samples of a response into its complex amplitudes at `omega`.
    """
    samples = np.arange(steps + 1)
    phasors = np.exp(1j * np.outer(omega, step * samples))
    ramp = np.sin(np.pi / 2 * np.minimum(samples / _RAMP, 1.0)) ** 2
    signal = ramp * phasors.real.sum(axis=0)
    # Hann's window keeps the remaining free vibrations out of the amplitudes.
    window = np.hanning(_RECORD + 1)[1:]
    transform = 2 * phasors[:, -_RECORD:].conj() * window / window.sum()
    return signal, transform


def floater_equations(linearised: Linearised, k: int) -> LinearEquations:
    """Return the frequency-domain equations with which the FMU is compared at operating point k.

    A nonlinear rotor has constant signals in them. They have no moorings if the FMU has none.
    """
    equations, result = linearised.solved[k].equations, linearised.solved[k].result
    point = result.point
    if linearised.tables.rotor is not None:
        equations = replace(equations, rotor=None)

    mooring, static_state = point.system.mooring, point.mean.mooring
    averaged = result.response.restoring
    # `averaged.stiffness` is the mooring stiffness that the equations contain. It stays if the FMU
    # has moorings too, which shows in their table.
    if linearised.tables.mooring or mooring is None or static_state is None or averaged is None:
        return equations
    # Otherwise it is subtracted, except for one part: the mean line forces still act at the
    # fairleads, and their moment changes as the hull rotates.
    line_stiffness = averaged.stiffness - ports.fairlead_lever_stiffness(mooring, static_state)
    stiffness = equations.stiffness - platform_matrix(equations.dofs, line_stiffness)
    return replace(equations, stiffness=stiffness)


def _input_loads(
    linearised: Linearised, equations: LinearEquations, omega: np.ndarray
) -> dict[str, np.ndarray]:
    """Return the complex loads (frequencies, loads) that a unit amplitude of each FMU input exerts.

    The keys are the names of the inputs in the state space; the last axis is `equations.loads`.
    """
    point, names = linearised.point, tuple(equations.loads)
    constant = np.ones((len(omega), 1), dtype=complex)
    # A force input (a port) acts equally at all frequencies. A wave force is a unit load on one
    # platform motion; any other port lists in `acts` what it contributes to each load.
    load_ports = [ports.load_port(name) for name in names]
    loads = {force: constant * np.isin(load_ports, force) for force in ports.WAVE_FORCES}
    for port in ports.force_ports(
        equations,
        point.structure,
        point.turbine_channels,
        linearised.groups,
        linearised.attached,
        point.mean,
    ):
        loads[port.name] = constant * [port.acts[name] for name in names]

    # In the FMU, a fitted filter turns each wave elevation into loads, which are late by its
    # `shift`. Here the exact wave loads get the same delay. If the user has chosen the lead time,
    # by which the elevation is known in advance, the loads of the filter are taken instead.
    waves = linearised.exact_waves
    for name, fit in linearised.reduction.excitation.items():
        if linearised.lead_time is None:
            delay = np.exp(-1j * omega * fit.shift)[:, None]
            loads[name] = delay * waves.loads(equations, omega, [linearised.columns[name]])[..., 0]
        else:  # the export has stated the error of this filter
            filtered = frequency_response(fit.a, fit.b[:, None], fit.c, omega)[..., 0]
            loads[name] = reindex(filtered, (*waves.names[:6], *fit.extra_load_names), names)

    by_base = np.moveaxis(equations.base_loads(omega), -1, 0)
    loads.update(zip(equations.base_inputs, by_base, strict=True))

    # Wind inputs, then blade pitch and generator torque.
    loads.update(zip(equations.winds, np.moveaxis(equations.wind_loads(omega), -1, 0), strict=True))
    if linearised.tables.wind_filter is not None:
        averaging = filter_response(linearised.tables.wind_filter[linearised.case_index], omega)
        loads[MEASURED_WIND] = averaging[:, None] * loads["wind"]
    if point.controlled is not None:
        # The inputs of the rotor are the `SENSED` wind and motions, followed by the controls.
        by_control = equations.rotor_loads(omega)[..., len(SENSED) :]
        loads.update(zip(CONTROLS, np.moveaxis(by_control, -1, 0), strict=True))
    return loads
