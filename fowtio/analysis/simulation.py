"""Time series of a load case: its model in one record of waves and wind, with nonlinear forces.

The operating point and all linear terms are those of the frequency-domain result. Drag, catenaries,
controller, large rotations and blade elements add their residuals; see `harmonic_balance`.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, replace

import numpy as np
import scipy

from fowtio.analysis.equations import hydro_loads
from fowtio.analysis.load_case import case_label
from fowtio.analysis.point_system import with_rotor
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.turbine.simulated import field_bytes, sampled_wind, turbine_residuals
from fowtio.capacity import require_capacity
from fowtio.errors import ModelError
from fowtio.progress import log
from fowtio.scratch import large_array
from fowtio_model import fourier
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.force import Force
from fowtio_model.dynamics.harmonic_balance import (
    PULL_DURATION,
    InitialPosition,
    InitialState,
    LeadIn,
    PeriodicResponse,
    solve_periodic,
)
from fowtio_model.dynamics.periodic_record import FORCE_STEP, PeriodicRecord
from fowtio_model.environment.wind_field import WindField
from fowtio_model.hydro.drag.forces import DriftDamping, MeanDrag, ThirdOrderDrag
from fowtio_model.hydro.forces import EulerYawSpring, SecondOrderInRecord, SecondOrderWaves
from fowtio_model.loads.channels import (
    MOTION_CHANNELS,
    LinearOutputs,
    about_mean,
    channel_output_matrix,
    channel_transfer,
    join_outputs,
)
from fowtio_model.loads.point_channels import finite_motion
from fowtio_model.loads.tower_forces import tower_forces
from fowtio_model.mooring.line_force import DynamicMooring
from fowtio_model.mooring.yaw_moment import SecondOrderYaw
from fowtio_model.system.response import system_forces, water_forces
from fowtio_model.turbine.control.forces import RotorFeedback, TurbulentWind
from fowtio_model.turbine.control.in_record import (
    WIND_CORRECTION,
    WIND_STEP,
    RecordedWind,
    SimulatedController,
    WindOfInputs,
)
from fowtio_model.turbine.structure.channels import turning_channels

SHORTEST_PERIOD = 200.0  # s at full scale; shorter records do not resolve the wave spectrum
_TRANSITION = 100.0  # s at full scale, from the end of given waves to their beginning
_LONGEST_STEP = 0.5  # s at full scale, that resolves the response to waves
_GOLDEN = (5**0.5 - 1) / 2  # its multiples cover the unit interval evenly
# The growth of the peak memory, as measured for the OC4 semisubmersible and rounded down
_BYTES_PER_HARMONIC = 7e3
_BYTES_PER_WIND_STEP = 4.5e3  # in addition, where blade elements sample a wind field
_BYTES_PER_VALUE = 32  # of the time series, with the copies that convert and write it
# These forces stand for statistics of the nonlinear ones, or the record has its own.
_SPECTRAL = (
    ThirdOrderDrag,
    MeanDrag,
    DriftDamping,
    SecondOrderWaves,
    SecondOrderYaw,
    TurbulentWind,
    RotorFeedback,
)


@dataclass(frozen=True, eq=False, kw_only=True)
class Realisation:
    """What is known of waves and wind at t instants. All else has random phases.

    Attributes
    ----------
    count, step : int, float
        The number t, and the time step [s].
    elevation : (t,) array, optional
        Wave elevation at the origin [m].
    field : WindField, optional
        For a turbine with blade elements.
    start : float
        The time of the field that is at the origin at the first instant [s].
    rotor_wind : (t,) array, optional
        Rotor-effective wind speed [m/s], instead of a field.
    known_below : float
        Above this frequency [Hz], that wind is random too.
    antithetic : bool
        Whether the random wind inputs beside that wind have the opposite sign.
    disk_wind_std : float, optional
        Standard deviation of the wind speed within the disk in that wind [m/s].
    azimuth : (t,) array, optional
        Azimuth of blade 1 [rad]. By default it follows from the simulated rotor speed.
    release : mapping of str to float, optional
        The platform starts at rest, at these offsets from its equilibrium [m, rad]. The last
        `PULL_DURATION` of the instants bring it there, and must be discarded.
    lead_in : mapping of str to (instants,) array, optional
        Platform channels at the first instants, about their means at the others [m, rad]. The
        platform starts in the state from which it follows them best.
    linear_blades : bool
        Whether the blade loads are linear in a random wind, up to 2 Hz. This is several times
        faster, and excludes stall. Thrust, torque and controller remain nonlinear.
    linear_vibration : bool
        Whether gusts and motions stall the blades of a parked rotor without making them vibrate.
    looseness : float
        Factor on the tolerances of the iteration.
    """

    count: int
    step: float
    seed: int = 1
    elevation: np.ndarray | None = None
    field: WindField | None = None
    start: float = 0.0
    rotor_wind: np.ndarray | None = None
    known_below: float = np.inf
    antithetic: bool = False
    disk_wind_std: float | None = None
    azimuth: np.ndarray | None = None
    release: Mapping[str, float] | None = None
    lead_in: Mapping[str, np.ndarray] | None = None
    linear_blades: bool = False
    linear_vibration: bool = False
    looseness: float = 1.0


def check_record_size(result: CaseSolution, given: Realisation) -> None:
    """Raise ModelError if the memory or the temporary files cannot hold a simulation."""
    duration = given.count * given.step
    harmonics = duration * _nyquist_frequency(result, given) / (2 * np.pi)
    field = field_bytes(result.point.system.linear_turbine, duration)
    receptance = harmonics * len(_unknowns(result)) ** 2 * np.complex64().itemsize
    wind_steps = duration / (WIND_STEP * result.model.time_scale) if field else 0.0
    to_solve = harmonics * _BYTES_PER_HARMONIC + wind_steps * _BYTES_PER_WIND_STEP
    to_write = float(given.count) * len(result.point.outputs.names) * _BYTES_PER_VALUE

    def remedy(fraction: float) -> str:
        longest = float(f"{fraction * duration:.2g}")
        shorter = f"a duration such as {longest:g} s, which leaves a reserve"
        if to_write > to_solve:
            return f"Use a longer time step, or {shorter}."
        return f"Use {shorter}. For statistics of a longer time, simulate several seeds."

    require_capacity(
        f"a simulation of {duration:g} s in steps of {given.step:g} s",
        memory=max(to_solve, to_write),
        temporary=receptance + (field if given.field is None else 0.0),
        remedy=remedy,
    )


def simulate_channels(result: CaseSolution, given: Realisation) -> dict[str, np.ndarray]:
    """Simulate a load case with its nonlinear forces, and return time series by channel, in SI.

    They include Wave1Elev, and RotorWind about its mean. `given` holds the time steps and any known
    waves and wind; the rest is random. The response is periodic. Unless the given waves and wind
    repeat or an initial state is given, its beginning is therefore the response to their end, and
    must be discarded as a transient is.

    Raises
    ------
    ModelError
        The iteration does not converge, or the motion leaves the range of a force model.
    """
    point = result.point
    rng = np.random.default_rng(given.seed)
    samples = _samples_per_period(result, given)
    record = _wave_record(result, given, samples, rng)
    wind = _wind(result, given, record, samples, rng)
    try:
        solved = solve_periodic(
            _forces(result, given, wind),
            _unknowns(result),
            reindex(point.mean.offset, point.system.dofs, _unknowns(result)),
            record,
            # The results of each force in the frequency-domain solution of this load case
            results=result.response.forces,
            start=_initial_state(result, given),
            looseness=given.looseness,
            report=lambda text: log.info(
                f"simulating {result.case.name}, seed {given.seed}: {text}"
            ),
        )
    except ValueError as error:
        raise ModelError(f"{case_label(result.case)} cannot be simulated: {error}") from None

    # A controlled rotor adds a correction of its wind as the last unknown, which is no motion and
    # is dropped. Then the Fourier amplitudes of elevation, wind and channels are collected.
    solved = replace(solved, motion=solved.motion[:, : len(point.system.dofs)])
    outputs = join_outputs([point.outputs, point.cyclic])
    amplitudes = [
        record.waves.sum(axis=1),
        wind.effective,
        _channels(result, outputs, record, solved),
    ]

    # The time step may not resolve all harmonics, so one period is synthesised with a finer step
    # and then sampled. `index` is the position of each requested instant within the period.
    substeps = math.ceil(2 * len(record.omega) / samples)
    index = np.arange(given.count) % samples
    data = fourier.series(np.column_stack(amplitudes), substeps * samples)[substeps * index]
    series = dict(zip(("Wave1Elev", "RotorWind", *outputs.names), data.T, strict=True))

    # The load on one blade is its collective part plus its cyclic parts at the azimuth.
    azimuth = np.interp(index * given.step, wind.time, wind.azimuth)
    for name in turning_channels(point.cyclic.names):
        series[name] += series.pop(f"{name} cosine") * np.cos(azimuth)
        series[name] += series.pop(f"{name} sine") * np.sin(azimuth)

    limits = point.limits(list(series)).T  # (lower, upper) of each channel, from the controller
    return {name: np.clip(series[name], *limit) for name, limit in zip(series, limits, strict=True)}


def _unknowns(result: CaseSolution) -> tuple[str, ...]:
    """Return the degrees of freedom of a record, which begin with those of the result."""
    dofs = result.point.system.dofs
    return dofs if result.point.controlled is None else (*dofs, WIND_CORRECTION)


def _initial_state(result: CaseSolution, given: Realisation) -> InitialState | None:
    """Return the state in which the platform starts; None for that of the periodic response."""
    if given.release is not None:
        return _initial_position(result, given.release)
    if not given.lead_in:
        return None
    position = result.point.outputs.select(list(given.lead_in)).position
    return LeadIn(
        rows=reindex(position, result.point.system.dofs, _unknowns(result)),
        values=np.column_stack(list(given.lead_in.values())),
        step=given.step,
        end=(given.count - 1) * given.step,
    )


def _initial_position(result: CaseSolution, offsets: Mapping[str, float]) -> InitialPosition:
    """Return the initial condition of a free decay, from `offsets` [m, rad] by platform motion.

    It consists of a matrix (channels, dofs) and the values of these channels at time zero, so the
    offsets apply at ElastoDyn's reference point. As in OpenFAST, a flexible tower starts with the
    deflection that it has in the equilibrium.
    """
    system = result.point.system
    outputs = result.point.outputs
    free = [dof for dof in PLATFORM_DOFS if dof in system.dofs and dof not in system.constrained]
    # Each row of this matrix holds the change of one channel per unit displacement of each DOF.
    position = reindex(outputs.position, system.dofs, _unknowns(result))
    per_dof = dict(zip(outputs.names, position, strict=True))
    # `start` has the initial deviation from the equilibrium by channel. The tower-top deflections
    # are prescribed only if a DOF changes them, that is, if the tower is flexible.
    start = {MOTION_CHANNELS[dof][0]: offsets.get(dof, 0.0) for dof in free}
    start |= {
        name: 0.0 for name in ("TTDspFA", "TTDspSS") if name in per_dof and per_dof[name].any()
    }
    return InitialPosition(np.array([per_dof[name] for name in start]), np.array([*start.values()]))


def _samples_per_period(result: CaseSolution, given: Realisation) -> int:
    """Return the number of time steps after which the simulation repeats.

    It is the period of the given waves and wind, if they repeat. Otherwise a transition is
    appended, in which they return to their beginning, and the platform to any initial state.
    """
    time_scale = result.model.time_scale
    if given.lead_in:
        return given.count + round((_TRANSITION + PULL_DURATION) * time_scale / given.step)
    transition = round(_TRANSITION * time_scale / given.step)
    return repeat_period(result, given) or given.count + transition


def repeat_period(result: CaseSolution, given: Realisation) -> int | None:
    """Return the time steps after which the given waves and wind repeat; None if they do not."""
    shortest = round(SHORTEST_PERIOD * result.model.time_scale / given.step)
    # A free decay needs no transition: its last steps pull the platform back to the release.
    if given.release is not None:
        return max(given.count, shortest)
    if given.field is None and given.rotor_wind is None:
        if given.elevation is None:  # waves and wind are random, so they can have any period
            return max(given.count, shortest)
        # Random turbulence must not repeat within the record, even if the given waves do.
        if result.point.wind is not None:
            shortest = max(given.count - 1, shortest)

    # The candidates are periods in time steps. Keep those that equal the duration of a periodic
    # wind field, and after which every given series repeats.
    known = [series for series in (given.elevation, given.rotor_wind) if series is not None]
    candidates = np.arange(shortest, given.count + 1)
    if given.field is not None:
        same = np.abs(candidates * given.step - given.field.duration) < given.step / 2
        candidates = candidates[same & given.field.periodic]
    for series in known:
        tolerance = 2e-3 * np.std(series)  # OpenFAST packs its output into 16 bits
        # Comparing the first value is a fast test before comparing the whole shifted series.
        candidates = candidates[candidates < given.count]
        candidates = candidates[np.abs(series[candidates] - series[0]) <= tolerance]
        repeats = [np.abs(series[k:] - series[:-k]).max() <= tolerance for k in candidates]
        candidates = candidates[np.array(repeats, dtype=bool)]
    return int(candidates[0]) if len(candidates) else None


def _amplitudes(series: np.ndarray, samples: int, count: int) -> np.ndarray:
    """Return the first `count` complex Fourier amplitudes of a time series, without its mean.

    The period is `samples` time steps. A shorter series continues with the values that its spectrum
    makes most likely (kriging). Loads precede the waves at the origin by some seconds, so a kink
    would disturb the end of the series.
    """
    series = series[:samples] - series[:samples].mean()
    gap = samples - len(series)
    period = np.pad(series, (0, gap))
    if gap and series.any():
        # The gap minimises xᵀ P x, so P[gap, gap] x[gap] = −P[gap, known] x[known]. The precision
        # matrix P is circulant, and its eigenvalues are the reciprocal of the spectrum.
        _, density = scipy.signal.welch(series, nperseg=min(len(series), gap), nfft=samples)
        precision = 1 / (density + 1e-6 * density.max())
        coupling = np.fft.irfft(precision * np.fft.rfft(period), samples)[-gap:]
        first_column = np.fft.irfft(precision, samples)[:gap]
        period[-gap:] = -scipy.linalg.solve_toeplitz(first_column, coupling)
    amplitudes = fourier.amplitudes(period)[1 : min(count, samples // 2)]
    # The mean and the harmonics that the time step does not resolve are zero.
    return np.pad(amplitudes, (1, count - 1 - len(amplitudes)))


def _wave_record(
    result: CaseSolution, given: Realisation, samples: int, rng: np.random.Generator
) -> PeriodicRecord:
    """Return the wave amplitudes (harmonics, headings) of a period of `samples` time steps.

    As in OpenFAST, the amplitudes are those of the spectrum, and each harmonic has one heading.
    """
    sea = result.response.excitation
    period = samples * given.step
    omega = np.arange(0.0, _nyquist_frequency(result, given), 2 * np.pi / period)

    # `variance` has the shape (harmonics, headings), and `elevation` (harmonics,).
    variance = fourier.spectral_amplitudes(omega, sea.omega, sea.wave_spectrum.T) ** 2
    if sea.regular:  # all energy goes into the strongest harmonic, because several would beat
        is_strongest = omega == omega[variance.sum(axis=1).argmax()]
        variance = np.outer(is_strongest, variance.sum(axis=0))
    elevation = np.sqrt(variance.sum(axis=1)) * fourier.random_phasors(rng, len(omega))
    if given.elevation is not None:
        elevation = _amplitudes(given.elevation, samples, len(omega))

    chosen = _drawn_headings(variance, rng)
    waves = np.eye(len(sea.heading))[chosen] * elevation[:, None]
    return PeriodicRecord(period, sea.heading, waves, result.model.time_scale, large_array)


def _nyquist_frequency(result: CaseSolution, given: Realisation) -> float:
    """Return the limit π / Δt [rad/s] of the harmonics, which sets the simulation's step Δt."""
    time_scale = result.model.time_scale  # converts the constant steps from full scale
    of_shortest_step = np.pi / WIND_STEP / time_scale
    if given.release:
        # The force that displaces the platform must end within a fraction of the tower's period.
        return of_shortest_step
    if given.linear_blades:
        return min(result.response.excitation.omega[-1], np.pi / FORCE_STEP / time_scale)
    in_wind_field = result.point.system.linear_turbine.turbulence and given.rotor_wind is None
    if in_wind_field and result.point.operation.parked is None:
        # Turning blades pass tower and eddies so quickly that a longer step would alias the loads.
        return of_shortest_step

    highest = min(result.response.excitation.omega[-1], of_shortest_step)
    if not result.case.wind_speed:  # in calm air, the step of the output can set a lower limit
        return min(highest, np.pi / min(given.step, _LONGEST_STEP * time_scale))
    return highest


def _drawn_headings(variance: np.ndarray, rng: np.random.Generator) -> np.ndarray:
    """Draw the index of a heading for each harmonic, with a probability proportional to its energy.

    `variance` (harmonics, headings) is the distribution of the wave energy.
    """
    # Where the sea has no energy, given waves have its mean distribution over the headings.
    cumulative = (variance + 1e-9 * variance.mean(axis=0)).cumsum(axis=1)
    # Multiples of the golden ratio cover the interval from 0 to 1 evenly.
    quantile = (rng.random() + _GOLDEN * np.arange(len(variance))) % 1
    level = quantile * cumulative[:, -1]
    return (cumulative >= level[:, None]).argmax(axis=1)


def _wind(
    result: CaseSolution,
    given: Realisation,
    record: PeriodicRecord,
    samples: int,
    rng: np.random.Generator,
) -> RecordedWind:
    """Return the wind of a periodic simulation of `samples` time steps.

    In turbulence, blade elements sample the given wind field or a random one. Otherwise, or if the
    rotor-effective wind is given, the wind is drawn from the input spectra of `result`.
    """
    point = result.point
    turbine = point.system.linear_turbine
    azimuth: np.ndarray | float = rng.uniform(0, 2 * np.pi)
    if given.azimuth is not None:
        # By the last period, the rotor has left its initial state.
        turning = _continued(np.unwrap(given.azimuth), samples)
        period_time, period_azimuth = _last_period(turning, given.step, samples)
        azimuth = np.interp(record.time(WIND_STEP), period_time, period_azimuth)

    # `of_turbine` converts the static equilibrium to the turbine's own degrees of freedom.
    base = point.system.of_turbine @ point.mean.offset
    position = reindex(base, point.system.dofs, turbine.dofs)
    if given.rotor_wind is None and not given.linear_blades:
        sampled = sampled_wind(turbine, position, record, azimuth, given.field, given.start, rng)
        if sampled:
            return sampled

    # Without a field, the wind inputs have random phases. The first is the rotor-effective wind,
    # whose slow harmonics and mean may be given.
    spectra = result.response.excitation
    density = spectra.stacked()[len(spectra.heading) :]  # the wind inputs follow the wave headings
    magnitudes = fourier.spectral_amplitudes(record.omega, spectra.omega, density.T)
    # Further channels add inputs, which must leave the phases of the others as they are.
    inputs = magnitudes * fourier.random_phasors(rng, magnitudes.T.shape).T  # (harmonics, inputs)
    if given.antithetic:
        inputs = -inputs
    if given.rotor_wind is not None:
        known_count = int(record.omega.searchsorted(2 * np.pi * given.known_below))
        inputs[:known_count, 0] = _amplitudes(given.rotor_wind, samples, known_count)
        # The means must hold at the given instants, without the transition that ends the period.
        means = -fourier.series(inputs, samples)[: given.count].mean(axis=0)
        means[0] += given.rotor_wind[:samples].mean() - point.wind_speed
        inputs[0] = 2 * means  # harmonic 0 is twice the mean
    return WindOfInputs(turbine, record, azimuth, given.disk_wind_std, spectra, inputs)


def _continued(azimuth: np.ndarray, samples: int) -> np.ndarray:
    """Continue an unwrapped azimuth [rad] to a period of `samples` steps, if it is shorter.

    The rotor keeps about its mean speed, and ends the period in its initial position.
    """
    gap = samples - len(azimuth)
    if gap <= 0:
        return azimuth
    per_step = (azimuth[-1] - azimuth[0]) / (len(azimuth) - 1)
    end = azimuth[0] + 2 * np.pi * round(per_step * samples / (2 * np.pi))
    return np.concatenate([azimuth, np.linspace(azimuth[-1], end, gap + 2)[1:-1]])


def _last_period(series: np.ndarray, step: float, samples: int) -> tuple[np.ndarray, np.ndarray]:
    """Return ascending times [s] within a period, and the last values that a series has at them.

    The series has the time `step` [s], and the period is `samples` steps long.
    """
    last = np.arange(max(len(series) - samples, 0), len(series))
    step_in_period = last % samples
    order = np.argsort(step_in_period)
    return step_in_period[order] * step, series[last[order]]


def _forces(result: CaseSolution, given: Realisation, wind: RecordedWind) -> list[Force]:
    """Return the forces of a time simulation of a load case.

    Forces that exist only as spectra or statistical averages (`_SPECTRAL`) are replaced by their
    counterparts in the simulated waves and wind.
    """
    model = result.model
    point = result.point
    record = wind.record
    system = with_rotor(model, point, result.rotor_simulation)
    linear = system_forces(system, point.mean, model.options.drag_model)
    on_tower = {f.force.name: f.with_section_loads() for f in tower_forces(system, point.mean)}
    forces = [on_tower.get(f.name, f) for f in linear if not isinstance(f, _SPECTRAL)]

    qtfs = [qtf for qtf in (result.drift, model.sum_forces) if qtf is not None]
    forces += [SecondOrderInRecord(qtfs, record)]
    if system.reports_water:
        loads = hydro_loads(model, system, point.mean)
        forces = list(loads.in_record(forces, water_forces(linear)))
    if point.controlled is not None and system.rotor_response is not None:
        rotor = point.rotor_in_wind
        means = point.controlled.means
        forces.append(
            SimulatedController(rotor, system.rotor_response, means, wind, _unknowns(result))
        )
    if (additional := model.additional) is not None:
        # A yaw spring of HydroDyn's AddCLin acts on OpenFAST's Euler angle, which exceeds the
        # model's yaw by roll × pitch / 2. This force adds the moment of that difference.
        stiffness = reindex(additional.stiffness, additional.dofs, ("yaw",), 0, 1).item()
        heel = reindex(point.mean.offset, system.dofs, ("roll", "pitch"))
        forces.append(EulerYawSpring(stiffness, heel, record))

    # Finally, add the turbine's nonlinear forces. The variances of roll, pitch and yaw tell whether
    # the effects of large rotations are strong enough to change the motion.
    rotations = wind.dofs[3:6]
    angle_variances = reindex(result.response.covariance.diagonal(), system.dofs, rotations)
    return forces + turbine_residuals(
        system.linear_turbine,
        wind,
        model,
        point.operation,
        angle_variances.max(),
        linear_vibration=given.linear_vibration,
    )


def _channels(
    result: CaseSolution, outputs: LinearOutputs, record: PeriodicRecord, solved: PeriodicResponse
) -> np.ndarray:
    """Return the Fourier amplitudes (harmonics, channels) of the channels with their means.

    Each channel is the sum of its linear responses to the waves of `record` and to the motion in
    `solved`, and of what the nonlinear forces and the finite motion of a point add to it.
    """
    grid = record.grid
    # The record's own drag and second-order forces replace their `terms` in the channels.
    on_tower = tower_forces(result.point.system, result.point.mean)
    solved_forces = result.response.forces
    terms = {f.force.name: f.terms_in(record, solved_forces.get(f.force.name)) for f in on_tower}
    response = replace(result.response, terms=terms)

    # The direct effect of the waves is that on a floater at rest.
    at_rest = np.zeros((len(response.dofs), len(grid.heading), len(grid.omega)), complex)
    forces = dict(response.forces)
    if (lines := response.lines) is not None:
        # The record already has the nonlinear drag of the lines. An exponent `nonlinearity` of 1
        # marks their response as linear, so that this drag does not count twice.
        forces[DynamicMooring.name] = replace(lines, nonlinearity=np.ones_like(lines.nonlinearity))
    on_grid = replace(response, excitation=grid, motion=at_rest, forces=forces)
    amplitudes = record.in_waves(
        channel_transfer(replace(outputs, lag=None), on_grid).transpose(2, 0, 1)
    )

    # The effect of the motion.
    amplitudes += record.applied(channel_output_matrix(outputs, on_grid), solved.motion)

    # Harmonic 0 holds twice the mean. A channel's mean is that of the frequency-domain result, plus
    # its slope (`position`) times the shift of the mean motion from that result.
    linearised = about_mean(outputs, response)
    shift = solved.motion[0] - 2 * response.offset
    amplitudes[0] = 2 * linearised.mean + linearised.position @ shift
    added = dict(solved.channels)
    for named in result.model.options.extras.points:
        added |= finite_motion(result.point.system, result.point.mean, named, record, solved.motion)
    return amplitudes + reindex(np.transpose(list(added.values())), tuple(added), outputs.names)
