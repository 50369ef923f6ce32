"""From a load case to its checked state space."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.alerts import by_severity, concerning, require_plausible
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import assemble_model, named_case
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.errors import ModelError, require_type
from fowtio.export.state_space.alerts import (
    check_alerts,
    input_alerts,
    omission_alerts,
    stability_alerts,
)
from fowtio.export.state_space.check import (
    TOLERANCE,
    ResponseCheck,
    beside_resonances,
    undamped_frequencies,
)
from fowtio.export.state_space.fit import (
    SolvedCase,
    fitting_settings,
    in_still_water,
    on_moving_base,
    response_to,
    solved_case,
    with_resolved_loads,
)
from fowtio.export.state_space.individual_pitch import (
    INDIVIDUAL_PITCH,
    cyclic_outputs,
    pitch_feedthrough,
    why_no_individual_pitch,
)
from fowtio.export.state_space.loops import Loop, rotor_loop
from fowtio.export.state_space.model import LinearModel, about_point
from fowtio.progress import Progress, entry_point
from fowtio.results.analysis import build
from fowtio.results.checks import all_alerts, operating_point_alerts
from fowtio.study.study_file import Study
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.channels import ChannelResponse, LinearOutputs, channel_mean, join_outputs
from fowtio_model.state_space.cyclic_pitch import with_cyclic_pitch
from fowtio_model.state_space.equations import WINDS, LinearEquations
from fowtio_model.state_space.moving_base import HULL_LOADS, base_means, per_motion
from fowtio_model.state_space.reduction import Reduction
from fowtio_model.system.response import Response
from fowtio_model.turbine.control.tangent import CONTROLS, SENSED
from fowtio_model.turbine.structure.kinematics import BLADE_CHANNELS

EXTRA_INPUTS = ("motion", INDIVIDUAL_PITCH)
"""The inputs that a state space has only on request."""


@entry_point
def state_space(
    model: Model | Study | str | Path,
    case: LoadCase | str | None = None,
    settings: Settings | None = None,
    *,
    loop: str = "closed",
    steady_wind: bool = False,
    headings: Sequence[float] | None = None,
    inputs: Sequence[str] = (),
    progress: Progress | None = None,
) -> LinearModel:
    """Return the linear model of one load case as a state space, checked against `analyse`.

    Drag, moorings and added forces are linearised for the response in this load case.

    Parameters
    ----------
    model : Model, Study, str or Path
        A model, a study, or its file (.fowt, .fst).
    case : LoadCase or str, optional
        A load case or its name; by default the first of the study.
    settings : Settings, optional
        By default those of the study. A coarse or restricted frequency grid is not used.
    loop : {"closed", "open"}
        "open" removes the controller, if there is one, and then implies `steady_wind`.
    steady_wind : bool
        Remove the turbulence from the load case. The controller is then linearised exactly, and
        blade pitch and generator torque are inputs also in closed loop.
    headings : sequence of float, optional
        Headings of the wave inputs [rad]; by default those of the seas. An empty list omits the
        waves.
    inputs : sequence of str
        Further inputs. "motion" gives the turbine alone, with the platform's motion as inputs in
        place of the waves, and with its loads on the hull as outputs. "individual_pitch" adds the
        cyclic blade pitch, with the tilt and yaw moments of the rotor as outputs.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    LinearModel
        The matrices of x' = A x + B u, y = C x + D u in SI units and radians, with `alerts`.

    Raises
    ------
    ModelError
        The load case, loop, heading or input is unknown, or the load case lacks that input or has
        no solution.
    CheckError
        The model is physically implausible.

    Examples
    --------
    >>> import control
    >>> plant = fowtio.state_space("my_study/oc4_operating.fowt", "op18", loop="open")
    >>> control.bode_plot(plant.to_control()["RotSpeed", "blade_pitch"])
    """
    if loop not in ("closed", "open"):
        raise ModelError(f"loop is {loop!r}, expected 'closed' or 'open'")
    require_type("model", model, Model | Study | str | Path, "a Model, a study or its file")
    require_type("settings", settings, Settings | None, "fowtio.Settings")
    if headings is not None and (np.ndim(headings) != 1 or not np.isfinite(headings).all()):
        raise ModelError(f"headings is {headings!r}, expected a list of finite angles")
    if isinstance(inputs, str) or not set(inputs) <= set(EXTRA_INPUTS):
        raise ModelError(f"inputs is {inputs!r}, expected a list of {', '.join(EXTRA_INPUTS)}")

    model = model if isinstance(model, Model) else build(model)
    model = model.with_hydro_loads(False)  # the state space has no such outputs
    case = _load_case(model, case)
    if steady_wind or (loop == "open" and model.controller is not None and case.parked is None):
        case = replace(case, turbulence=None)
    if "motion" in inputs:
        if headings is not None and len(headings):
            raise ModelError("waves do not act on a prescribed motion; omit the headings")
        model, case = on_moving_base(model), in_still_water(case)
        headings = ()
    settings = settings or model.settings
    operating_points = assemble_model(model, [case], fitting_settings(settings))
    operating_points = replace(operating_points, tangent_rotor=True)
    require_plausible(operating_point_alerts(operating_points), case.name)
    point = operating_points.point_of(case)
    if INDIVIDUAL_PITCH in inputs and (reason := why_no_individual_pitch(point, case)):
        raise ModelError(
            f"the inputs {INDIVIDUAL_PITCH!r} cannot be given: load case {case.name!r} {reason}"
        )
    (result,) = solve_cases(operating_points.linear)
    result = with_resolved_loads(result, members=model.hull is not None)
    linear = _best_fit(result, headings, closed=loop == "closed", inputs=inputs)
    alerts = by_severity([*linear.alerts, *concerning(all_alerts(model, [result]), [case.name])])
    return replace(linear, alerts=tuple(alerts))


def _load_case(model: Model, case: LoadCase | str | None) -> LoadCase:
    require_type("case", case, LoadCase | str | None, "a fowtio.LoadCase or its name")
    if isinstance(case, LoadCase):
        return case
    if model.source is None or not (cases := model.source.load_cases):
        raise ModelError("the model has no load cases; pass a fowtio.LoadCase")
    return cases[0] if case is None else named_case(cases, case)


def _best_fit(
    result: CaseSolution, headings: Sequence[float] | None, closed: bool, inputs: Sequence[str]
) -> LinearModel:
    """Fit the state space, and retry with a longer time advance if a response to waves fails.

    The second fit is returned if fewer of its responses exceed the tolerance.
    """
    first = _fitted_model(result, headings, closed, inputs)
    failed = _failed(first)  # (channels, inputs), with the wave inputs first
    # In turbulence the fit of the rotor, which is not refined, determines the error.
    if result.rotor_simulation is not None or not failed[:, : len(first.headings)].any():
        return first
    second = _fitted_model(result, headings, closed, inputs, long_shift=True)
    return second if _failed(second).sum() < failed.sum() else first


def _failed(model: LinearModel) -> np.ndarray:
    assert model.check is not None
    return model.check.errors["error"] > TOLERANCE


def _fitted_model(
    result: CaseSolution,
    headings: Sequence[float] | None,
    closed: bool,
    inputs: Sequence[str],
    long_shift: bool = False,
) -> LinearModel:
    """Fit the state space of a solved load case, and check it against the frequency domain.

    Each of the `headings` [rad] gets a wave elevation input; None selects those of the load case.
    `closed` keeps the controller in the loop, and `inputs` are some of the `EXTRA_INPUTS`.
    `long_shift` fits the wave loads with a longer time advance, which needs more states.
    """
    point = result.point
    sea_headings = tuple(dict.fromkeys(sea.heading for sea in result.case.seas))
    headings = sea_headings if headings is None else tuple(map(float, headings))
    if not (headings or point.wind_speed or result.model.moving_base):
        raise ModelError(f"load case {result.case.name!r} has no wind, so it needs a wave input")

    # `columns` maps the name of each wave input to the index of its heading in the response. A
    # model without wave inputs still needs the waves of the load case, which weight the fits.
    response, columns = response_to(result, headings or sea_headings)
    indices = list(columns.values())
    solved = _solved(result, response, inputs)
    equations, waves, channels = solved.equations, solved.waves, solved.channels

    # The reduction approximates the frequency-dependent forces by rational functions.
    fit_rotor = result.rotor_simulation is not None
    _, band_top = equations.band
    reduction = solved.reduced(
        columns,
        elevations=bool(headings),
        fit_rotor=fit_rotor,
        long_shift=long_shift,
        sea=1.0 * (waves.omega < band_top),  # a flat spectrum, because the fit must suit any sea
    )
    loads = waves.loads(equations, result.omega, indices)
    loop = rotor_loop(result, reduction, closed=closed)
    model = replace(_assembled(result, reduction, loop), headings=headings)

    # The reference is the frequency response of the unfitted equations to the model's inputs.
    reference = _reference(result, loop, loads[..., : len(headings)], channels, indices)
    check = _compared(model, equations, result.omega, reference)
    alerts = (
        *check_alerts(check, result),
        *stability_alerts(model.A),
        *omission_alerts(model, result, waves=set(sea_headings) <= set(headings)),
        *input_alerts(model, result),
    )
    return replace(model, check=check, alerts=alerts)


def _solved(result: CaseSolution, response: Response, inputs: Sequence[str]) -> SolvedCase:
    """Return the equations of a load case, with the cyclic pitch if `inputs` asks for it."""
    if INDIVIDUAL_PITCH not in inputs:
        return solved_case(result, _outputs(result), response)
    outputs = join_outputs([_outputs(result), cyclic_outputs(result.point)])
    solved = solved_case(result, outputs, response)
    direct = pitch_feedthrough(result.point, solved.equations.outputs)[:, 1:]
    return replace(solved, equations=with_cyclic_pitch(solved.equations, direct))


def _compared(
    model: LinearModel, equations: LinearEquations, omega: np.ndarray, reference: np.ndarray
) -> ResponseCheck:
    """Return the check of the model's transfer functions against those of the frequency domain.

    `reference` (frequencies, channels, inputs) holds the latter at `omega` [rad/s]. Frequencies
    outside the band of the fits or near undamped modes are left out.
    """
    low, high = equations.band
    outputs = equations.outputs
    undamped = undamped_frequencies(model.A, equations.band)
    inside = (omega >= low) & (omega <= high) & beside_resonances(omega, undamped)
    omega, reference = omega[inside], reference[inside]
    exported = model.frequency_response(omega)[:, : len(outputs.names)]
    inputs = list(zip(model.inputs, model.input_units, strict=True))
    if equations.moving_base:  # a motion is checked together with its two derivatives
        exported, reference = per_motion(exported, omega), per_motion(reference, omega)
    return ResponseCheck(
        omega=omega,
        channels=dict(zip(outputs.names, outputs.units, strict=True)),
        inputs=dict(inputs[: reference.shape[2]]),
        exported=exported,
        reference=reference,
        undamped=undamped,
    )


def _outputs(result: CaseSolution) -> LinearOutputs:
    """Return the channels. Of a turning rotor those of a blade are the mean of all blades."""
    outputs = result.point.outputs
    if not result.point.cyclic.names:
        return outputs
    names = (f"{name}_collective" if name in BLADE_CHANNELS else name for name in outputs.names)
    return replace(outputs, names=tuple(names))


def _wind_inputs(result: CaseSolution, equations: LinearEquations) -> dict[str, str]:
    return equations.winds if result.point.wind_speed else {}


def _assembled(result: CaseSolution, reduction: Reduction, loop: Loop) -> LinearModel:
    """Join the rational fits of `reduction` and the rotor of `loop` into one state space.

    The model gets the means of the load case as its operating point, and a description in words.
    """
    equations = loop.equations
    point = result.point
    # Beside the waves, the inputs are wind and controls, such as the blade pitch. Each column of
    # `loads` holds the loads per unit of one input. It is zero for a control that acts only through
    # the rotor model, `loop.rotor`.
    winds = _wind_inputs(result, equations)
    inputs = winds | {name: CONTROLS[name] for name in loop.controls}
    control_loads = [loop.loads.get(name, np.zeros(len(equations.loads))) for name in loop.controls]
    loads = np.column_stack([equations.steady_wind_loads[:, : len(winds)], *control_loads])
    sensors = {**loop.sensors, **HULL_LOADS} if equations.moving_base else loop.sensors
    block = replace(reduction, equations=equations).connected(inputs, loads, loop.rotor, sensors)

    # The signals are deviations from these means, which become the operating point.
    channel_means = channel_mean(equations.outputs, result.response)
    run_means = result.statistics.select(point.outputs.names).mean
    means = {
        **dict(zip(equations.dofs, point.mean.offset + result.response.offset, strict=True)),
        **dict(zip(equations.outputs.names, channel_means, strict=True)),
        **dict(zip(_outputs(result).names, run_means, strict=True)),
        **(base_means(equations) if equations.moving_base else {}),
        **dict.fromkeys(("wind", "relative_wind"), point.wind_speed),
        **loop.controls,
    }

    forces = [*point.system.linear_forces, *point.system.user_forces]
    force_names = dict.fromkeys([*(force.name for force in forces), *result.response.forces])
    where = f"load case {result.case.name!r} at {point.wind_speed:g} m/s"
    text = f"Model of {where}: {loop.description}. Linearised forces: {'; '.join(force_names)}."
    if equations.moving_base:
        text = f"Turbine of {where} on a moving base: {loop.description}."
    title = f"Controller of {where}."
    controller = about_point(loop.controller, means, title) if loop.controller else None
    model = about_point(block, means, text)
    return replace(model, time_advance=reduction.time_advance, controller=controller)


def _reference(
    result: CaseSolution,
    loop: Loop,
    wave_loads: np.ndarray,
    channels: ChannelResponse,
    columns: Sequence[int],
) -> np.ndarray:
    """Return the transfer functions (frequencies, channels, inputs) that the model should have.

    They are the reference for the error of the fitted state space, and are solved from the unfitted
    equations of `loop`, which has the rotor in open or closed loop. Where `analyse` has solved the
    same loop for the same input, its transfer functions (`channels`) replace them.

    `wave_loads` is (frequencies, loads, wave inputs). `columns` holds, for each wave input, the
    index of its heading in `channels`.
    """
    equations = loop.equations
    omega = result.omega
    wave_count = wave_loads.shape[2]
    wind_count = len(_wind_inputs(result, equations))
    # Collect the loads (frequencies, loads, inputs) of waves, wind and controls, in this order.
    loads = [wave_loads, equations.wind_loads(omega)[..., :wind_count]]
    loads += [np.tile(load[:, None], (len(omega), 1, 1)) for load in loop.loads.values()]
    if loop.rotor is not None:
        # The rotor's inputs are the motions that it senses (`SENSED`), and then its controls.
        loads.append(equations.rotor_loads(omega)[..., len(SENSED) :])
    loads.append(equations.base_loads(omega))
    _, per_load = equations.responses(omega)
    reference = per_load @ np.concatenate(loads, axis=2)

    # `analyse` has solved these equations, unless the loop is open, the base moves, or it has
    # penalty springs where these have rigid locks.
    if loop.controller is None and not (equations.moving_base or equations.system.constrained):
        # `solved` is (frequencies, channels, wave headings and then wind inputs).
        solved = np.moveaxis(channels.transfer, -1, 0)
        reference[..., :wave_count] = solved[..., columns[:wave_count]]
        # Skip the first wind input of a simulated rotor, whose `to_wind` is not linear.
        first = 0 if result.rotor_simulation is None else 1
        if result.point.system.linear_turbine.turbulence is not None:
            wind_count = 0  # the inputs of `analyse` include the turbulence correlated with them
        for k in range(first, min(wind_count, len(WINDS), solved.shape[2] - channels.headings)):
            reference[..., wave_count + k] = solved[..., channels.headings + k]
    return reference
