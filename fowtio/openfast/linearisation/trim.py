"""The steady operating point of OpenFAST, and the linearisation about it.

A floater needs many minutes of simulated time to come to rest. Newton's method is faster: a short
run gives the unbalanced mean load, and fowtio's stiffness gives the next position. The last run
starts there and uses OpenFAST's CalcSteady only to damp the vibrations of tower and blades.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.atomic import remove_file
from fowtio.errors import ModelError
from fowtio.formats.deck.turbine.elastodyn import PLATFORM_FLAGS
from fowtio.formats.openfast.edit import set_matrix
from fowtio.formats.series.read import read_timeseries
from fowtio.openfast.input_files import MAIN, MOTIONS
from fowtio.openfast.linearisation.inputs import AERO, ED, HYDRO, NEGLIGIBLE, NEVER, SERVO, RunInput
from fowtio.openfast.runs import run_program
from fowtio_model.conventions import PLATFORM_DOFS, point_motion
from fowtio_model.describe import quantity
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.system.assemble import all_parts
from fowtio_model.turbine.aero.performance import rotor_derivatives
from fowtio_model.turbine.structure.contributions import mooring_contribution, turbine_contribution

RPM = np.pi / 30
MAX_ITERATIONS = 8
ANGLE_TOLERANCE = np.radians(0.1)  # of rotations, blade pitch, and translations over hub height
SPEED_RTOL = 0.005  # changes the aerodynamic damping by about as much
_MAX_STEP = np.radians(5.0)  # keeps a Newton step within the range of the tangent stiffness
_STEPS, _TRIM_TIME = 100, 5.0  # per time scale, and in time scales
_UNSTEADY_STEPS = 500  # AeroDyn integrates the unsteady aerofoil states explicitly
_SPRING_FREQUENCY, _DECAY_RATE = 3.0, 3.0  # per time scale
_TO_SI = np.repeat([1.0, np.pi / 180], 3)
_REMEDY = "Change an input with --set NAME=VALUE, such as a smaller DT if the run diverges."


@dataclass(frozen=True, kw_only=True)
class Trim:
    """The operating point of a linearisation.

    Attributes
    ----------
    generator_torque : float
        On the high-speed shaft.
    offset : six floats
        ElastoDyn's platform displacements.
    iterations : int
        Runs before the linearisation.
    residual : float
        Largest of the last correction and of the deviations from the trim during the linearisation,
        each divided by its tolerance.
    """

    wind_speed: float = quantity("m/s")
    rotor_speed: float = quantity("rad/s")
    blade_pitch: float = quantity("rad")
    generator_torque: float = quantity("N m")
    offset: list[float] = quantity("m, rad")
    iterations: int = 0
    residual: float = np.inf
    converged: bool = False


@dataclass(frozen=True, eq=False, kw_only=True)
class Job:
    """One operating point to linearise.

    Attributes
    ----------
    point : OperatingPoint
        fowtio's approximation of it, which gives the Jacobian of the trim.
    system : {"whole", "turbine", "clamped"}
    """

    run: RunInput
    model: Model
    point: OperatingPoint
    start: Trim
    system: str
    azimuths: int
    free_generator: bool


def _time_unit(model: Model) -> float:
    """Return √(hub height / g) [s], the unit of the times of a trim; 3 s for a 5 MW turbine."""
    return float(np.sqrt(model.structure.hub_height / model.gravity))


def springs(model: Model, point: OperatingPoint) -> ConstantMatrices:
    """Return the mass, springs and dampers that replace the floater to linearise a turbine alone.

    This support is preloaded to balance the mean load at zero offset. It has the inertia of the
    turbine, because OpenFAST diverges with a damped, massless platform.
    """
    turbine = widen(turbine_contribution(point.turbine), PLATFORM_DOFS)
    omega = _SPRING_FREQUENCY / _time_unit(model)
    inertia = np.diag(turbine.mass).copy()
    surge, _, heave, _, pitch, yaw = range(6)
    # The thrust of an upwind rotor destabilises yaw, which therefore needs a stiffer spring.
    inertia[yaw] = max(inertia[yaw], inertia[pitch] / 10)
    # The preload cancels the turbine's force f - K (x - x0) at x = 0, where x0 is `turbine.point`.
    # It also carries the weight of the support itself, whose mass is the inertia in surge.
    weight = np.eye(6)[heave] * inertia[surge] * model.gravity
    return ConstantMatrices(
        "springs",
        PLATFORM_DOFS,
        mass=np.diag(inertia),
        stiffness=np.diag(omega**2 * inertia),
        damping=np.diag(omega * inertia),
        force=turbine.stiffness @ -turbine.point - turbine.force + weight,
    )


def trim_and_linearise(job: Job, program: Path) -> Trim:
    """Trim an operating point by short OpenFAST runs, linearise about it, and return the trim.

    The .lin files are left in the folder of the job. A failed run raises ModelError.
    """
    trim, run = job.start, job.run
    duration = _set_time_step(job)
    run.set(MAIN, {"TMax": duration})
    mean = dict(zip(job.point.outputs.names, job.point.outputs.mean, strict=True))
    run.set(ED, {"GenDOF": False, "TTDspFA": mean.get("TTDspFA", 0.0)})
    if job.system == "turbine":
        _set_preload(run, springs(job.model, job.point).force)

    # The residual is relative to its tolerance, so the trim has converged at 1 or less.
    while trim.residual > 1 and trim.iterations < MAX_ITERATIONS:
        trim = _newton_step(job, trim, _simulate(run, trim, program))

    for file in run.folder.glob("*.lin"):  # of an OpenFAST that outlived an interruption
        remove_file(run.folder, file.name)
    _set_linearisation(job, duration)
    record = _simulate(run, trim, program)

    # Position and rotor speed must have stayed at the trim during the last revolution. Each
    # deviation is divided by its tolerance.
    last = record["Time"] >= record["Time"][-1] - _revolution(trim)
    deviation = _size(job, _motion(record)[:, last].mean(axis=1) - trim.offset) / ANGLE_TOLERANCE
    speed_ratio = (
        record["RotSpeed"][last].mean() * RPM / trim.rotor_speed if trim.rotor_speed else 1.0
    )
    residual = float(max(trim.residual, deviation, abs(speed_ratio - 1) / SPEED_RTOL))
    return replace(trim, residual=residual, converged=residual <= 1)


def _revolution(trim: Trim) -> float:
    """Return the rotor period [s]; zero at standstill."""
    return 2 * np.pi / trim.rotor_speed if trim.rotor_speed else 0.0


def _set_time_step(job: Job) -> float:
    """Set OpenFAST's time step and solver, and return the duration of a trim run [s].

    The step divides the time between two linearisation azimuths, and the duration is a whole number
    of revolutions. Both are based on the time scale √(hub height / g).
    """
    run, scale = job.run, _time_unit(job.model)
    # BeamDyn blades (CompElast 2) and pitch actuators need the time step of the deck.
    is_stiff = run[MAIN].integer("CompElast") != 1 or run[ED].flag("PitchDOF", False)
    step = run[MAIN].positive("DT") if is_stiff else scale / _STEPS
    if AERO in run.texts and run[AERO].integer("UA_Mod"):
        step = min(step, scale / _UNSTEADY_STEPS)

    period = _revolution(job.start) or scale  # a rotor at rest has no period of revolution
    interval = period / job.azimuths
    step = interval / np.ceil(interval / step)
    # OpenFAST linearises at the first step after the rotor has passed each azimuth. The steps are
    # lengthened by 0.2 or 0.01 of a step per revolution, so that a slightly slow rotor still passes
    # it in the intended step.
    step *= 1 + (0.2 if job.free_generator else 0.01) * step / period

    solver = {"ModCoupling": 3, "RhoInf": 0, "NumCrctn": 0}
    run.set(MAIN, {"DT": step, "DT_Out": '"DEFAULT"', "OutFileFmt": 1, **solver})
    for file, name in ((ED, "DT"), (SERVO, "DT"), (AERO, "DTAero"), (HYDRO, "RdtnDT")):
        run.set(file, {name: '"DEFAULT"'})
    return float(period * np.ceil(_TRIM_TIME * scale / period))


def _simulate(run: RunInput, trim: Trim, program: Path) -> dict[str, np.ndarray]:
    """Run OpenFAST from an operating point and return its channels, in OpenFAST's units."""
    pitch = np.degrees(trim.blade_pitch)
    run.set(ED, dict(zip(MOTIONS, np.round(trim.offset / _TO_SI, 5), strict=True)))
    run.set(ED, {"RotSpeed": trim.rotor_speed / RPM, **{f"BlPitch({k})": pitch for k in (1, 2, 3)}})
    run.set(SERVO, {f"PitNeut({k})": pitch for k in (1, 2, 3)})
    run.set(SERVO, {"VS_RtTq": max(trim.generator_torque, 0.0)})
    run.set(SERVO, {"TimGenOn": 0 if trim.rotor_speed else NEVER})

    main = run.save()
    if error := run_program(program, MAIN, run.folder, _REMEDY):
        raise ModelError(error)
    output = main.with_suffix(".out")
    if b"NaN" in output.read_bytes()[-2000:]:  # OpenFAST still terminates normally
        raise ModelError(
            f"the simulation diverged, see {output}. Try a smaller step with --set DT=VALUE."
        )
    series = read_timeseries(output)
    if series.invalid:
        raise ModelError(
            f"the simulation gave NaN or infinity in {series.invalid[0]}, see {output}."
        )
    return {"Time": series.time, **dict(zip(series.names, series.data.T, strict=True))}


def _motion(record: dict[str, np.ndarray]) -> np.ndarray:
    """Return the platform displacements (6, n) [m, rad]."""
    return _TO_SI[:, None] * [record[name] for name in MOTIONS]


def _size(job: Job, displacement: np.ndarray) -> float:
    """Return the largest rotation, or translation over hub height, of a displacement (6)."""
    return float(np.abs(displacement / np.repeat([job.model.structure.hub_height, 1], 3)).max())


def _window(time: np.ndarray) -> np.ndarray:
    """Return weights (3, n) that give the mean of a signal and of its first two derivatives.

    The window w is sin⁴ over the n instants of `time`. By partial integration, the weights -w' and
    w'' applied to the signal itself give the means of its derivatives. The window suppresses the
    tower vibration, and over whole revolutions 3P exactly.
    """
    rate = np.pi / time[-1]
    sin, cos = np.sin(rate * time), np.cos(rate * time)
    weights = [sin**4, -4 * rate * sin**3 * cos, rate**2 * (12 * sin**2 * cos**2 - 4 * sin**4)]
    return np.array(weights) / np.sum(sin**4)


def _newton_step(job: Job, trim: Trim, record: dict[str, np.ndarray]) -> Trim:
    """Return the next Newton iterate from the `record` of a run that started at `trim`.

    The mean deflections, and the preload of the springs, are set directly in the job's input.
    """
    run = job.run
    # The three rows of `window` (3, times) are weights that give the mean of a recorded signal, of
    # its rate and of its second derivative.
    window = _window(record["Time"])
    mean_weights, _, _ = window
    mean = {name: float(mean_weights @ values) for name, values in record.items()}
    _set_initial_deflections(run, mean)

    # ElastoDyn's motions are those of its reference point, and fowtio's those of the origin. The
    # rows of `motion` are the mean displacement from the trim, velocity and acceleration.
    structure = run[ED]
    to_reference = np.eye(6)
    to_reference[:3] = point_motion([structure.number(f"PtfmRef{axis}t") for axis in "xyz"])
    offset = np.linalg.solve(to_reference, trim.offset)
    motion = window @ (np.linalg.solve(to_reference, _motion(record)).T - offset)
    _, velocity, _ = motion

    # Correct the rotor's loads for the drift of the hub. `hub_surge` (6,) is its downwind motion
    # per platform motion, and `gearing` the generator torque per rotor torque.
    hub_surge, _, _ = point_motion([0.0, 0.0, job.model.structure.hub_height])
    gearing = structure.number("GBoxEff") / 100 / structure.number("GBRatio")
    recorded_torque = 1e3 * mean["RotTorq"] if trim.rotor_speed else 0.0
    pitch, torque, thrust_change = _rotor_step(
        job, trim, recorded_torque, gearing, hub_surge @ velocity
    )

    # The unbalanced load is K q + B q' + M q'', where `matrices` (3, 6, 6) holds K, B and M.
    matrices = _platform_matrices(job, offset)
    stiffness, _, _ = matrices
    load = np.einsum("kij,kj->i", matrices, motion) + hub_surge * thrust_change
    free = np.array([structure.flag(name) for name in PLATFORM_FLAGS])
    step = _static_displacement(stiffness, load, to_reference, free)
    size = _size(job, step)

    # If the system is "whole", the turbine is on its floater and moves by at most _MAX_STEP. A
    # "turbine" alone stands on springs and stays in place; their preload takes the unbalanced load.
    if job.system == "turbine":
        _set_preload(run, run[HYDRO].array("AddF0", 6, 1)[:, 0] - load)
    share = 1.0 if job.system == "whole" else 0.0
    step *= share / max(size / _MAX_STEP, 1)
    return replace(
        trim,
        offset=(trim.offset + step).tolist(),
        blade_pitch=pitch,
        generator_torque=torque * gearing,
        iterations=trim.iterations + 1,
        residual=max(size, abs(pitch - trim.blade_pitch)) / ANGLE_TOLERANCE,
    )


def _set_initial_deflections(run: RunInput, mean: dict[str, float]) -> None:
    """Start the next run at the `mean` deflections, by channel, averaged over the blades."""
    for kind in ("TTDspFA", "TTDspSS", "OoPDefl", "IPDefl"):
        deflections = [value for channel, value in mean.items() if channel.startswith(kind)]
        run.set(ED, {kind: np.mean(deflections).round(5)})


def _static_displacement(
    stiffness: np.ndarray, load: np.ndarray, to_reference: np.ndarray, free: np.ndarray
) -> np.ndarray:
    """Return the displacement (6,) of ElastoDyn's reference point that balances a load, K q = f.

    `stiffness` (6, 6) and `load` (6,) refer to the origin, whose motion `to_reference` (6, 6)
    converts to that of the reference point. Only the DOFs in the mask `free` (6,) move.
    """
    basis = np.linalg.inv(to_reference)[:, free]  # the motion of the origin per free DOF
    displacement = np.zeros(6)
    displacement[free] = np.linalg.lstsq(basis.T @ stiffness @ basis, basis.T @ load)[0]
    return displacement


def _platform_matrices(job: Job, offset: np.ndarray) -> np.ndarray:
    """Return stiffness, damping and mass (3, 6, 6) of the platform motions at an offset (6).

    They are fowtio's own, and serve as the Jacobian of the trim. The turbine stands on its floater
    if `job.system` is "whole", and otherwise on springs.
    """
    model, point = job.model, job.point
    parts = [turbine_contribution(point.turbine), springs(model, point)]
    if job.system == "whole":
        # The moorings at the mean position are left out, and linearised again at the offset.
        parts = all_parts(point.system, replace(point.mean, mooring=None))
        parts += [mooring_contribution(model.mooring, offset, source="")] if model.mooring else []
    rigid = [widen(part, PLATFORM_DOFS) for part in parts]  # keeps only the platform motions
    return np.sum([(part.stiffness, part.damping, part.mass) for part in rigid], axis=0)


def _rotor_step(
    job: Job, trim: Trim, torque: float, gearing: float, hub_velocity: float
) -> tuple[float, float, float]:
    """Return the next blade pitch, rotor torque and change of thrust in the trim iteration.

    `torque` is the recorded rotor torque [N m], `gearing` the generator torque per rotor torque,
    and `hub_velocity` the mean downwind velocity [m/s]. The loads are corrected to a hub at rest.
    Above rated wind, the pitch is corrected to give the rated torque.

    `trim` is the present iterate, and `job.start` is the first one, at which the slopes of torque
    and thrust are taken: `slopes.torque_pitch`, for example, is ∂torque/∂pitch.
    """
    if job.point.controlled is None:
        return trim.blade_pitch, torque, 0.0
    rotor = job.point.controlled.rotor_and_controller
    start = job.start
    pitch_step = 0.0
    slopes = rotor_derivatives(
        rotor.performance, start.wind_speed, start.rotor_speed, start.blade_pitch
    )
    # A hub that moves downwind sees that much less wind.
    torque += slopes.torque_wind * hub_velocity

    is_rated = (
        start.generator_torque * rotor.gear_ratio > 0.99 * rotor.controller.torque.rated_torque
    )
    if is_rated and rotor.controller.pitch is not None and slopes.torque_pitch < 0:
        # A Newton step towards the rotor torque that balances the rated generator torque.
        pitch_for_rated = (
            trim.blade_pitch + (start.generator_torque / gearing - torque) / slopes.torque_pitch
        )
        # Just above rated wind, OpenFAST's rotor may not reach the rated torque at any pitch.
        limits = min(start.blade_pitch, 0.0), start.blade_pitch + _MAX_STEP
        pitch_step = float(np.clip(pitch_for_rated, *limits)) - trim.blade_pitch
    thrust_change = slopes.thrust_wind * hub_velocity + slopes.thrust_pitch * pitch_step
    return (
        trim.blade_pitch + pitch_step,
        float(torque + slopes.torque_pitch * pitch_step),
        thrust_change,
    )


def _set_preload(run: RunInput, force: np.ndarray) -> None:
    run.texts[HYDRO] = set_matrix(run.texts[HYDRO], "AddF0", force[:, None], digits=8)


def _set_linearisation(job: Job, duration: float) -> None:
    """Set OpenFAST to linearise in the second revolution, or after `duration` [s] at standstill.

    OpenFAST linearises when two revolutions agree within TrimTol, or else at TMax. A huge TrimTol
    selects the former, and a tiny one the latter. The damping that is added to calm the tower and
    the blades does not enter the matrices.
    """
    run = job.run
    structure = job.model.structure
    turning = job.start.rotor_speed > 0

    # OpenFAST damps each node. A decay rate σ needs the damping 2 σ m of a typical node mass m.
    damping_per_mass = 2 * _DECAY_RATE / _time_unit(job.model)
    tower_node_mass = (
        structure.tower.mass_density.mean() * structure.tower.length / structure.tower.nodes
    )
    masses = structure.rotor.node_mass
    outer_node_mass = masses[-len(masses) // 3 :].mean()  # of the outer third of a blade

    values = {
        "Linearize": True,
        "CalcSteady": True,
        # The point is trimmed already, so OpenFAST's own trim of the torque (2) gets no real gain.
        "TrimCase": 2,
        "TrimGain": NEGLIGIBLE,
        "TrimTol": 1e30 if turning else NEGLIGIBLE,
        "TMax": 4 * _revolution(job.start) or duration,
        "NLinTimes": job.azimuths if turning else 1,
        "LinInputs": 2,  # with the load inputs, from which the mass matrix follows
        # The tower gets twice as much, because the top mass adds to its modal mass.
        "Twr_Kdmp": f"{2 * damping_per_mass * tower_node_mass:.3g}",
        "Bld_Kdmp": f"{damping_per_mass * outer_node_mass:.3g}",
    }
    run.set(MAIN, values)
    run.set(ED, {"GenDOF": job.free_generator and turning})
