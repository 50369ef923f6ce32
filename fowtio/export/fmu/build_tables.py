"""The tables of an FMU from its solved load cases: sea, turbulence, periodic loads and rotor."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import compress, pairwise

import numpy as np

from fowtio.analysis.excitation import batch_excitation
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.point_system import with_rotor
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.turbine.selection import is_aeroelastic
from fowtio.analysis.wind import turbulence_intensity, wind_grid
from fowtio.errors import ModelError
from fowtio.export.fmu.description import MAX_SUBSTEP
from fowtio.export.fmu.tables import (
    DRIFT_TOP,
    REPEAT_PERIOD,
    ROTATION_MEMORY,
    SEA_TOP,
    WIND_MARGIN,
    FmuRotor,
    FmuTables,
    MorisonTable,
    NoiseTable,
    PeriodicTable,
    SeaTable,
    TurbulenceTable,
    ValidRange,
    drift_table,
    rotor_table,
)
from fowtio.export.state_space.fit import SolvedCase, separation, solved_case, with_headings
from fowtio.export.state_space.loops import operates
from fowtio.results.checks.results import shutdown_speed
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.excitation import WIND_INPUTS, Excitation
from fowtio_model.environment.airy import depth_profiles, wavenumber
from fowtio_model.environment.rotor_wind import ParkedSensitivity, RotorSensitivity
from fowtio_model.environment.sea import SeaState
from fowtio_model.environment.wind import WindState
from fowtio_model.frequencies import band_edges, midpoints
from fowtio_model.froude import frequency_factor
from fowtio_model.hydro.coefficients import HydroCoefficients, headings_cover
from fowtio_model.hydro.drag.drift_damping import damped
from fowtio_model.hydro.drag.linearisation import follows_water, linear_drag_model
from fowtio_model.hydro.qtf import QTF
from fowtio_model.interpolation import interpolate
from fowtio_model.loads.channels import MOTION_CHANNELS, response_spectra
from fowtio_model.mooring.channels import is_tension
from fowtio_model.mooring.yaw_moment import SecondOrderYaw, yaw_spectra
from fowtio_model.state_space.equations import LinearEquations, force_signals
from fowtio_model.state_space.hull_drag import (
    HullDrag,
    exciting_drag,
    hull_drag,
    third_order_damping,
    with_fewer_elements,
)
from fowtio_model.state_space.line_drag import HIGH_PASS, LineDrag, line_drag
from fowtio_model.state_space.mooring_table import MooringTable, mooring_table
from fowtio_model.state_space.ports import WAVE_FORCES, linear_range, load_port
from fowtio_model.state_space.reduction import Reduction
from fowtio_model.state_space.remainder import line_loads, missed_line_loads
from fowtio_model.state_space.wind_filter import GUST_INTERVAL, averaging_filter, gust_shares
from fowtio_model.system.assemble import System, to_platform
from fowtio_model.system.response import Response, platform_drag, solve
from fowtio_model.turbine.control.stopping import StoppingRotor
from fowtio_model.turbine.control.tuning import CUT_OUT
from fowtio_model.turbine.structure.channels import turning_channels

SEA_STEP = (
    0.025  # rad/s; the phase of the force on a column 50 m aside turns by 0.25 rad at 1 rad/s
)
HEADING_STEP = np.radians(10.01)  # largest interval between the headings of the sea table
# Forces that are linear within this substep lose 2 % at 3 Hz, which is a second tower mode.
ELASTIC_SUBSTEP = 0.025  # s
SERIES_STEP = 0.05  # s between the samples of the series that the FMU synthesises
NOISE_TOP = 8.0  # Hz, below the Nyquist frequency of the series that the FMU synthesises
WIND_BANDS = 200  # in geometric progression: they are 5 % wide
# A mode with less damping is narrower than these bands. It gets four of its own, because the
# spectrum can be steep there, on the flank of a rotor harmonic.
_SHARP, _AROUND_SHARP = 0.02, 1 + 0.0125 * np.array([-1.5, -0.5, 0.5, 1.5])
_NOMINAL_INTENSITY = 0.1  # of the table of a steady load case; the FMU scales it
_ROUNDING = np.finfo(np.float32).eps  # of the largest variance, because the spectra are complex64


def longest_substep(point: OperatingPoint) -> float:
    """Return the longest substep [s]. An elastic rotor in wind needs the shorter one."""
    return ELASTIC_SUBSTEP if point.system.linear_turbine.loads_blades else MAX_SUBSTEP


def hold_gain(omega: np.ndarray, point: OperatingPoint) -> np.ndarray:
    """Return the gain (n,) with which the states receive loads that are linear in a substep."""
    return np.sinc(omega * longest_substep(point) / (2 * np.pi)) ** 2


def series_gain(omega: np.ndarray, point: OperatingPoint) -> np.ndarray:
    """Return the mean gain (n,) of the cubic interpolation of the series that the FMU synthesises.

    The short substeps of an elastic rotor end in turn on a sample and midway between two samples.
    """
    half = omega * SERIES_STEP / 2
    midpoint = (9 * np.cos(half) - np.cos(3 * half)) / 8
    return (1 + midpoint) / 2 if longest_substep(point) < SERIES_STEP else np.ones(len(omega))


def emphasis(omega: np.ndarray, point: OperatingPoint) -> np.ndarray:
    """Return factors (n,) on an elastic rotor's turbulence that undo the hold and series gains."""
    resolved = (longest_substep(point) < SERIES_STEP) & (omega <= 2 * np.pi * NOISE_TOP)
    return 1 / np.where(resolved, hold_gain(omega, point) * series_gain(omega, point), 1.0)


def build_tables(
    solved: Sequence[SolvedCase],
    reductions: Sequence[Reduction],
    case_index: int,
    groups: Collection[str],
    *,
    moorings: bool,
    controller: bool,
    dynamic_lines: bool,
) -> FmuTables:
    """Return the tables of the FMU's own sea, turbulence, rotor, drag and moorings.

    They are the data of the parts that the FMU computes beside its linear state spaces. The table
    of a part that the FMU lacks is None.

    Parameters
    ----------
    solved, reductions : sequence
        The load case and its reduced model at each operating point.
    case_index : int
        The operating point of the exported load case.
    groups : collection of str
        The groups of inputs.
    moorings, controller : bool
        Whether these act inside the FMU.
    dynamic_lines : bool
        Whether the study has such lines, even if still water leaves them out.
    """
    exported = solved[case_index]
    result = exported.result
    points = [case.result.point for case in solved]
    moorings = moorings and result.point.system.mooring is not None

    sea = _sea_table(exported) if "sea" in groups else None
    drag = None if result.model.moving_base else drag_of([case.result for case in solved])
    if drag is not None:
        drag = with_fewer_elements(drag)

    rotor = _rotor(result.model, points, case_index, controller)
    turbulence = None
    if "turbulence" in groups:
        turbulence = _turbulence_table(solved, reductions, case_index)
    # A controller, or the choice between operating points, needs the wind over the whole rotor.
    needs_rotor_wind = rotor is not None or len(points) > 1
    has_wind_input = "wind" in groups and result.point.wind_sampling

    return FmuTables(
        sea=sea,
        sea_noise=_sea_noise(result) if sea else None,
        drag=drag,
        morison=_morison_table(exported, sea, drag) if sea and drag else None,
        turbulence=turbulence,
        periodic=_periodic_table(solved),
        rotor=rotor,
        mooring=_mooring_table(points, case_index) if moorings else None,
        line_drag=tuple(map(_line_drag, solved)) if result.response.lines is not None else None,
        wind_filter=_wind_filters(result.model, points)
        if has_wind_input and needs_rotor_wind
        else None,
        valid_range=_valid_range(result, points[-1].wind_speed, moorings, dynamic_lines),
    )


def _wind_filters(model: Model, points: Sequence[OperatingPoint]) -> np.ndarray:
    """Return for each operating rotor the filter from the wind at the hub to its rotor average."""
    return np.stack([averaging_filter(*pair) for pair in _sampling_rotors(model, points)])


def _sampling_rotors(
    model: Model, points: Sequence[OperatingPoint]
) -> list[tuple[WindState, RotorSensitivity | ParkedSensitivity]]:
    """Return a turbulent wind at each operating point, and how its rotor samples that."""
    return [(nominal_wind(model, p.wind_speed), p.wind_sampling) for p in points if p.wind_sampling]


def _valid_range(
    result: CaseSolution, highest_wind: float, moorings: bool, dynamic_lines: bool
) -> ValidRange:
    """Return the range of the FMU of a load case, whose operating points end at a wind [m/s]."""
    model, point = result.model, result.point
    length_scale = frequency_factor(model.time_scale) ** -2  # frequencies vary as 1/√length
    mooring = point.system.mooring if moorings else None
    overspeed = np.inf
    if point.controlled is not None:
        overspeed = shutdown_speed(
            model, point.controlled.rotor_and_controller.controller.torque.rated_speed
        )
    # An operating point beyond the usual cut-out shows that this turbine has a higher one.
    cut_out = max(CUT_OUT * model.time_scale, highest_wind)
    std = dict(zip(result.statistics.names, result.statistics.std.tolist(), strict=True))
    rotations = (MOTION_CHANNELS[dof][0] for dof in ("roll", "pitch", "yaw"))
    reach = linear_range(mooring, point.mean, PLATFORM_DOFS, length_scale)
    if model.moving_base:  # the turbine is linear in any translation, and the importer has the rest
        reach[:3], std = np.inf, {}
    return ValidRange(
        reach=reach,
        rotation_std=tuple(std.get(name, 0.0) for name in rotations),
        wave_height=result.case.wave_height,
        memory=ROTATION_MEMORY * model.time_scale,
        any_sea=not (dynamic_lines or _has_forces_of_its_sea(result)),
        cut_out=cut_out if operates(result.case) else np.inf,
        wind_margin=WIND_MARGIN * model.time_scale,
        overspeed=overspeed,
        rotor_radius=model.rotor.diameter / 2,
    )


def _has_forces_of_its_sea(result: CaseSolution) -> bool:
    """Return whether the hull has forces that the FMU knows only for the sea of the load case."""
    system, model = result.point.system, result.model
    return bool(system.drag.cutoff.any() or system.hull or model.forces or model.sum_forces)


def load_columns(tables: FmuTables, equations: LinearEquations) -> dict[str, str]:
    """Return names and units of the loads that must be inputs of the FMU's state space.

    These are the platform forces, and the loads of its internal sea, turbulence and nP harmonics.
    """
    load_tables = (
        tables.sea,
        tables.periodic,
        *(tables.turbulence.points[:1] if tables.turbulence else ()),  # all have equal columns
    )
    table_columns = {
        column for table in load_tables if table is not None for column in table.columns
    }
    table_loads = {name: unit for name, unit in equations.loads.items() if name in table_columns}
    return force_signals(PLATFORM_DOFS) | table_loads


def with_sea_headings(solved: SolvedCase, headings: Sequence[float], *, sea: bool) -> SolvedCase:
    """Return the solved case with the wave loads of further headings [rad].

    `sea` says that the FMU generates waves itself; the headings that it needs for them are then
    added too. The new loads lack the third-order part of the drag, which belongs to the waves of
    the load case.
    """
    result = solved.result
    old_headings = solved.waves.heading
    new_headings = np.union1d(
        headings, _sea_headings(result.model.hydro, result.case) if sea else []
    )
    is_unsolved = separation(new_headings, old_headings).min(axis=1) > 1e-9
    new_headings = new_headings[is_unsolved]
    if not len(new_headings):
        return solved

    # Solve the load case again with the new headings after the old ones, and append only the loads
    # of the new ones to those that are known.
    spectra = with_headings(_first_order(result.response.excitation), new_headings)
    response = _with_linear_drag(
        result, with_rotor(result.model, result.point, result.rotor_simulation), spectra
    )
    waves = solved_case(result, solved.equations.outputs, response).waves
    joined = solved.waves.joined(waves, range(len(old_headings), len(waves.heading)))
    return replace(solved, waves=joined, response_with_more_headings=response)


def _first_order(spectra: Excitation) -> Excitation:
    """Return the spectra without the QTF, which belongs to their headings and wave height."""
    return Excitation(**{name: getattr(spectra, name) for name in Excitation.__dataclass_fields__})


def _with_linear_drag(result: CaseSolution, system: System, spectra: Excitation) -> Response:
    """Solve a load case again in other spectra, without the third-order part of the drag."""
    drag = linear_drag_model(result.model.options.drag_model)
    response = solve(system, result.point.mean, spectra, result.solver_settings, drag=drag)
    if response.failure and not result.unresolved_peaks:  # these have their own alert
        raise ModelError(f"load case {result.case.name!r}, FMU drag: {response.failure}")
    return response


def _subdivided(nodes: np.ndarray, step: float) -> np.ndarray:
    """Return ascending nodes with equal intervals of at most `step` between them."""
    gaps = (np.linspace(a, b, 1 + int(np.ceil((b - a) / step))) for a, b in pairwise(nodes))
    return np.concatenate([nodes[:1], *(gap[1:] for gap in gaps)])


def _sea_headings(hydro: HydroCoefficients, case: LoadCase) -> np.ndarray:
    """Return the ascending headings [rad] at which the internal sea tabulates its wave loads.

    They subdivide the headings of the hydrodynamic data. If these cover all directions, the table
    ends one full turn after its start.
    """
    heading, _ = hydro.completed_excitation
    every_5_degrees = np.linspace(-np.pi, np.pi, 73)
    covers_full_turn = len(heading) > 2 and np.all(headings_cover(hydro, every_5_degrees))
    if covers_full_turn and heading[-1] - heading[0] < 2 * np.pi - 1e-6:
        heading = np.append(heading, heading[0] + 2 * np.pi)
    finer = _subdivided(heading, HEADING_STEP)
    heading = finer[np.isin(finer, heading) | headings_cover(hydro, finer)]

    # The headings of the seas become nodes too, so that their forces need no interpolation.
    wrapped = heading[0] + (np.array([sea.heading for sea in case.seas]) - heading[0]) % (2 * np.pi)
    is_new_node = (separation(wrapped, heading).min(axis=1) > 1e-6) & (wrapped < heading[-1])
    return np.union1d(heading, wrapped[is_new_node])


def _sea_table(solved: SolvedCase) -> SeaTable:
    """Tabulate the wave loads over heading and frequency for the waves that the FMU generates.

    The FMU starts with the seas of the load case, and has at least two.
    """
    result = solved.result
    waves = solved.waves
    first, *others = result.case.seas
    no_swell = SeaState(significant_height=0.0, peak_period=15.0, heading=first.heading)

    # The `nodes` are the frequencies of the hydrodynamic data up to SEA_TOP [Hz]. The table
    # subdivides them into steps of at most SEA_STEP [rad/s], and stays within the solved range.
    hydro_omega = result.model.hydro.omega
    nodes = np.union1d(hydro_omega[hydro_omega < 2 * np.pi * SEA_TOP], [0.0, 2 * np.pi * SEA_TOP])
    if result.response.lines is not None:
        # Dynamic mooring lines have resonances, which the grid of the load case resolves.
        nodes = np.union1d(nodes, waves.omega[waves.omega < nodes[-1]])
    omega = np.unique(np.clip(_subdivided(nodes, SEA_STEP), *waves.omega[[0, -1]]))

    drift = _damped_drift(result)  # the slow-drift QTF, including the contribution of drag
    # Each heading of the table takes the loads of the nearest heading that has been solved.
    heading = _sea_headings(result.model.hydro, result.case)
    nearest_solved = separation(heading, waves.heading).argmin(axis=1)
    return SeaTable(
        omega=omega,
        heading=heading,
        columns=tuple(map(load_port, waves.names)),
        force=np.stack([waves.at(omega, index) for index in nearest_solved]),
        start=(first, *(others or [no_swell])),
        drift=drift_table(drift, first.heading),
        drift_band=(0.0, 0.0) if drift is None else (drift.band[0], min(drift.band[1], DRIFT_TOP)),
    )


def hull_exciting_drag(solved: SolvedCase) -> np.ndarray:
    """Return the part of the wave loads (headings, frequencies, 6) that is linearised hull drag.

    The headings of the load case come first, followed by those added for the FMU.
    """
    drag = platform_drag(solved.result.point.system)
    in_load_case = exciting_drag(drag, solved.result.response)
    if solved.response_with_more_headings is None:
        return in_load_case
    added = exciting_drag(drag, solved.response_with_more_headings)[len(in_load_case) :]
    return np.vstack([in_load_case, added])


def _morison_table(solved: SolvedCase, sea: SeaTable, drag: HullDrag) -> MorisonTable | None:
    """Return the wave kinematics with which the FMU evaluates Morison's drag in the time domain.

    The result is None if the drag ignores the water velocity, or needs what the FMU lacks: drag at
    the free surface, or the Doppler shift of a current.
    """
    result = solved.result
    model = result.model
    system = result.point.system
    hydro = system.hydro
    if not follows_water(model.options.drag_model) or system.surface_drag or any(system.doppler):
        return None
    # This is the linearised drag (headings, frequencies, 6) that the wave loads already contain.
    exciting = hull_exciting_drag(solved)
    # For each heading of the FMU's sea, this is the index of the nearest solved heading.
    columns = separation(sea.heading, solved.waves.heading).argmin(axis=1)
    k = wavenumber(sea.omega, hydro.depth, hydro.gravity)
    # The FMU generates some wave forces as random noise with their spectra. With this table it
    # computes the drag itself, so only the sum-frequency forces remain in that noise.
    sum_forces = batch_excitation(result.point, [result.case], result.omega, [model.sum_forces])
    sum_spectra = sum_forces.added_force
    return MorisonTable(
        wavenumber=k,
        profile=np.transpose(depth_profiles(sea.omega, k, hydro.depth, drag.position[:, 2])),
        exciting=interpolate(sea.omega, result.omega, exciting[columns], 1),
        drift=drift_table(result.drift, result.case.sea.heading),
        noise=None if sum_spectra is None else _force_noise(result, sum_spectra[0]),
    )


def _damped_drift(result: CaseSolution) -> QTF | None:
    """Return the QTF with the contribution of drag in the load case."""
    drift, drag = result.drift, result.response.drift_drag
    return drift if drift is None or drag is None else damped(drift, result.case.sea.heading, drag)


def incoherent_forces(response: Response) -> np.ndarray:
    """Return the cross spectra (n, 6, 6) per rad/s of the platform forces that no input causes."""
    spectra = response.incoherent_force.astype(complex)
    return reindex(spectra, response.retained, PLATFORM_DOFS, 1, 2)


def spectral_factor(spectra: np.ndarray, lever: float) -> np.ndarray:
    """Return L (n, 6, 6) such that L Lᴴ is the non-negative part of the forces' cross spectra.

    The moments are divided by a `lever` [m], so that all six share one scale. Scaling each by its
    own variance would inflate a force that vanishes by symmetry, and holds only rounding errors, to
    the size of the others. Such a force gets no part in L.
    """
    size = np.repeat([1.0, lever], 3)
    scaled = spectra / np.outer(size, size)
    variance = np.einsum("nii->ni", scaled).real.max(axis=0)
    acts = variance > _ROUNDING * variance.max()
    values, vectors = np.linalg.eigh(scaled * np.outer(acts, acts))
    # The phases of eigenvectors depend on the processor, and so would the forces for a given seed.
    # They cancel in the Hermitian square root.
    root = (vectors * np.sqrt(np.maximum(values, 0.0))[:, None]) @ vectors.conj().mT
    return (acts * size)[:, None] * root


def _sea_noise(result: CaseSolution) -> NoiseTable | None:
    """Table of the incoherent forces beside the slow drift, which the waves themselves cause."""
    spectra, drift = incoherent_forces(result.response), _damped_drift(result)
    if drift is not None:
        slow = batch_excitation(result.point, [result.case], result.omega, [drift]).added_force
        spectra = spectra if slow is None else spectra - slow[0]
    if (of_lines := result.response.forces.get(SecondOrderYaw.name)) is not None:
        spectra = spectra - yaw_spectra(of_lines)  # the nonlinear moorings give this moment
    return _force_noise(result, spectra)


def _force_noise(result: CaseSolution, spectra: np.ndarray) -> NoiseTable | None:
    """Return a table of random platform forces; None without waves or forces.

    `spectra` (frequencies, 6, 6) are their cross spectra per rad/s in the sea of the load case.
    """
    height = result.case.wave_height
    if not (height and spectra.any()):
        return None
    edges = band_edges(result.omega) / (2 * np.pi)
    bands = np.searchsorted(edges[1:], NOISE_TOP)
    # The factor √(2π) converts from spectra per rad/s to spectra per Hz.
    root = spectral_factor(spectra[:bands], result.model.hydro.length_scale)
    factor = np.sqrt(2 * np.pi) * root.swapaxes(1, 2)
    return NoiseTable(columns=WAVE_FORCES, edges=edges[: bands + 1], factor=factor, scale=height)


def drag_of(results: Sequence[CaseSolution]) -> HullDrag | None:
    """Return the data from which the FMU computes the hull's quadratic drag; None without drag.

    `results` are load cases in the same sea, one for each operating point. Drag with a high-pass
    filter is not included.
    """
    options = results[0].model.options
    system = results[0].point.system
    drag = platform_drag(system, linear_drag_model(options.drag_model))
    if drag.model == "none" or not (drag.members.factor.any() or system.quadratic_damping.any()):
        return None

    # The damping of the third-order drag model depends on the frequency, but the FMU needs a
    # constant matrix (6, 6). At each operating point, it gets the one that damps the platform modes
    # equally at their natural frequencies. `shape` (6, modes) holds their platform motions.
    third_order = []
    for result in results:
        modes = result.point.modes
        rigid = np.isin(modes.names, PLATFORM_DOFS)
        shape = reindex(modes.shape[:, rigid].real, result.point.system.dofs, PLATFORM_DOFS, 0)
        third_order.append(
            third_order_damping(drag, result.response, modes.frequency[rigid], shape)
        )
    return hull_drag(
        drag,
        [result.response for result in results],
        np.stack(third_order),
        height=results[0].case.wave_height,
        intensity=np.array([turbulence_intensity(result.case, options) for result in results]),
    )


def nominal_wind(model: Model, speed: float) -> WindState:
    """Return the turbulent wind of a study at a mean speed [m/s], with a nominal intensity."""
    return WindState(
        mean_speed=speed,
        hub_height=model.structure.hub_height,
        spectrum="kaimal" if model.options.wind_spectrum == "api" else model.options.wind_spectrum,
        averaging=model.options.wind_averaging,
        turbulence_intensity=_NOMINAL_INTENSITY,
    )


def turbulent_loads(reduction: Reduction, spectra: Excitation) -> np.ndarray:
    """Return the turbulent loads that the fitted state space does not produce by itself.

    They are complex amplitudes (frequencies, loads, wind inputs) per unit of each wind input of
    `spectra`. The loads are the forces on the DOFs, followed by the direct terms of the channels.
    """
    equations = reduction.equations
    omega = spectra.omega
    uniform_wind_loads = np.tile(equations.steady_wind_loads + 0j, (len(omega), 1, 1))
    loads = uniform_wind_loads.copy()
    if spectra.wind_loads is not None:  # blade elements sample the wind field
        turbine = equations.system.linear_turbine
        forces = reindex(
            spectra.wind_loads[:, : len(turbine.dofs)], turbine.dofs, equations.dofs, 1
        )
        # The direct terms come as (channels, wind inputs, frequencies).
        loads = np.hstack([forces, np.moveaxis(equations.outputs.to_wind(spectra), -1, 0)])

    # The state space has only a rational fit (`remainder`) of the loads of dynamic mooring lines.
    # Add the line loads that this fit misses in the motion due to the wind. That motion follows
    # from the total loads, which include the reaction of the rotor to the first wind input.
    if reduction.remainder is not None and line_loads(equations).any():
        total_loads = loads.copy()
        total_loads[..., 0] += equations.rotor_loads(omega)[..., 0] if equations.rotor else 0.0
        loads = loads + missed_line_loads(equations, reduction.remainder, omega, total_loads)

    # The first input is the uniform wind. The state space applies its loads, so subtract them.
    if reduction.wind_lag is not None:
        uniform_wind_loads += reduction.wind_lag(omega)
    loads[..., 0] -= uniform_wind_loads[..., 0]
    return loads


def _turbulence_table(
    solved: Sequence[SolvedCase], reductions: Sequence[Reduction], case_index: int
) -> TurbulenceTable:
    """Return the spectra of wind speed and turbulent loads at each operating point, in bands.

    The FMU synthesises its turbulence from the square roots of these spectra, the factors.
    `case_index` is the exported load case among those `solved`, and sets the bands.
    """
    result = solved[case_index].result
    grid, edges = _turbulence_bands(result)  # in rad/s and in Hz
    # From a PSD per rad/s to one per Hz, such that each band keeps its variance in the analysis.
    to_per_hertz = np.diff(band_edges(grid)) / np.diff(edges)

    # The factors are (bands, sources, columns). The sources are the uncorrelated wind inputs of the
    # analysis. The first column is the rotor-effective wind speed, which is the first source
    # itself, and the others are loads. `scales` holds σ [m/s] of the wind to which they belong.
    factors = []
    scales = []
    for case, reduction in zip(solved, reductions, strict=True):
        point, intensity = _in_turbulence(case.result)
        spectra = point.excitation(grid, [SeaState(kind="still")])
        loads = turbulent_loads(reduction, spectra).swapaxes(1, 2)
        first_input_only = np.eye(loads.shape[1], 1)
        wind = np.tile(first_input_only, (len(grid), 1, 1))
        wind_spectra = spectra.stacked()[len(spectra.heading) :]  # without the rows of the waves
        amplitude = np.sqrt(wind_spectra * to_per_hertz).T  # (bands, wind inputs)
        # Compensate for the attenuation by the FMU's interpolation in time.
        amplitude *= emphasis(grid, point)[:, None]
        factors.append(np.dstack([wind, loads]) * amplitude[..., None])
        scales.append(intensity * point.wind_speed)

    # All operating points get the same columns and the same number of sources.
    used = np.any([factor.any(axis=(0, 1)) for factor in factors], axis=0)
    columns = tuple(
        compress(("wind", *map(load_port, reductions[case_index].equations.loads)), used)
    )
    sources = max(WIND_INPUTS, *(factor.shape[1] for factor in factors))
    tables = (
        NoiseTable(
            columns=columns,
            edges=edges,
            factor=np.pad(factor[..., used], [(0, 0), (0, sources - factor.shape[1]), (0, 0)]),
            scale=scale,
        )
        for factor, scale in zip(factors, scales, strict=True)
    )
    model, interval = result.model, GUST_INTERVAL * result.model.time_scale
    rotors = _sampling_rotors(model, [case.result.point for case in solved])
    return TurbulenceTable(
        points=tuple(tables),
        intensity=turbulence_intensity(result.case, model.options),
        class_std=_class_std(result),
        gust_share=np.array([gust_shares(wind, rotor, interval) for wind, rotor in rotors]),
        gust_interval=interval,
    )


def _class_std(result: CaseSolution) -> tuple[float, float]:
    """Return a [m/s] and b of σ = a + b U; the turbulence models of IEC 61400-1 are such lines."""
    operation, options = result.case.operation, result.model.options
    speed = operation.wind_speed
    std, at_double = (
        wind * turbulence_intensity(operation._replace(wind_speed=wind), options)
        for wind in (speed, 2 * speed)
    )
    return 2 * std - at_double, (at_double - std) / speed


def _turbulence_bands(result: CaseSolution) -> tuple[np.ndarray, np.ndarray]:
    """Return a frequency [rad/s] for each band of the turbulence, and the band edges [Hz]."""
    # The centres of the bands are harmonics of the period after which the wind repeats. `top`,
    # `sharp`, `harmonics` and `edges` are frequencies in units of 1 / REPEAT_PERIOD.
    omega = result.omega
    top = min(NOISE_TOP, omega[-1] / (2 * np.pi)) * REPEAT_PERIOD
    modes = result.point.modes
    # Lightly damped modes get narrow bands of their own.
    sharp = modes.frequency[modes.damping_ratio < _SHARP] / (2 * np.pi) * REPEAT_PERIOD
    harmonics = np.r_[np.geomspace(1, top, WIND_BANDS), np.outer(sharp, _AROUND_SHARP).ravel()]
    harmonics = np.unique(np.round(np.clip(harmonics, 1, top)))
    # The spectra are evaluated on `grid` [rad/s]: at the centres, except that the first band takes
    # the lowest solved frequency. An edge lies halfway between two whole harmonics.
    grid = np.r_[omega[0], 2 * np.pi * harmonics[1:] / REPEAT_PERIOD]
    edges = np.r_[0.0, np.floor(midpoints(harmonics)), harmonics[-1]] + 0.5
    return grid, edges / REPEAT_PERIOD


def _in_turbulence(result: CaseSolution) -> tuple[OperatingPoint, float]:
    """Return the operating point of a load case in turbulent wind, and the turbulence intensity.

    A steady load case gets a nominal intensity, so that the FMU has spectra that it can scale.
    """
    point, model = result.point, result.model
    intensity = turbulence_intensity(result.case, model.options)
    if intensity:
        return point, intensity
    wind = nominal_wind(model, point.wind_speed)
    system = point.system
    turbine = system.linear_turbine.in_turbulence(wind, wind_grid(result.model, result.settings))
    system = replace(system, linear_turbine=turbine)
    return replace(point, wind=wind, system=system), _NOMINAL_INTENSITY


def _periodic_table(solved: Sequence[SolvedCase]) -> PeriodicTable | None:
    """Return the rotor's nP loads up to `NOISE_TOP` [Hz]; None unless it turns in all load cases.

    The loads are the forces on the DOFs, followed by the parts of the output channels that do not
    arise through the motion. Each is a complex amplitude of exp(i n ψ), with the order n and the
    azimuth ψ of blade 1. `solved` has a load case for each operating point.
    """
    turbines = [case.equations.system.linear_turbine for case in solved]
    speed = np.array([turbine.matrices.rotor_speed for turbine in turbines])
    if not (speed.all() and all(turbine.rotates for turbine in turbines)):
        return None

    orders, _ = turbines[0].periodic
    amplitudes = []
    for case, turbine, rotor_speed in zip(solved, turbines, speed, strict=True):
        equations = case.equations
        _, loads_by_order = turbine.periodic
        turbine_loads = loads_by_order.T  # (dofs + channels, orders)
        forces = reindex(turbine_loads[: len(turbine.dofs)], turbine.dofs, equations.dofs, 0)
        loads = np.vstack([forces, equations.outputs.of_turbine(turbine_loads)]).T
        if "rotor_speed" not in equations.mechanical_dofs and "rotor_speed" in equations.dofs:
            loads = loads + _speed_ripple_loads(equations, loads, orders, rotor_speed)
        # The FMU interpolates loads linearly in time, which attenuates them by `hold_gain`.
        frequency = np.minimum(orders * abs(rotor_speed), 2 * np.pi * NOISE_TOP)
        amplitudes.append(loads / hold_gain(frequency, case.result.point)[:, None])

    amplitude = np.stack(amplitudes)  # (operating points, orders, loads)
    # The table keeps the orders below NOISE_TOP, and the loads that are not zero throughout.
    resolved = orders * np.abs(speed).max() < 2 * np.pi * NOISE_TOP
    used = np.ravel(amplitude.any(axis=(0, 1)))
    cyclic = solved[0].result.point.cyclic.names  # the cosine and the sine part of each in turn
    return PeriodicTable(
        columns=tuple(compress(map(load_port, solved[0].equations.loads), used)),
        orders=orders[resolved],
        amplitude=amplitude[:, resolved][..., used],
        speed=speed,
        blade=tuple(zip(turning_channels(cyclic), cyclic[::2], cyclic[1::2], strict=True)),
    )


def _speed_ripple_loads(
    equations: LinearEquations, loads: np.ndarray, orders: np.ndarray, rotor_speed: float
) -> np.ndarray:
    """Return the inertial loads (orders, loads) of the nP ripple about a rotor speed [rad/s].

    This applies if the rotor speed has no equation of motion. Its entry in the periodic `loads`
    (orders, loads) is then the ripple itself.
    """
    k = equations.dofs.index("rotor_speed")
    ripple = loads[:, k]
    acceleration = 1j * orders * rotor_speed * ripple
    # The DOF is a speed, so its columns of `damping` and `velocity` are per angular acceleration.
    per_acceleration = np.append(-equations.damping[:, k], equations.outputs.velocity[:, k])
    return np.outer(acceleration, per_acceleration)


def _rotor(
    model: Model, points: Sequence[OperatingPoint], case_index: int, controller: bool
) -> FmuRotor | None:
    """Return the rotor tables of a turbine with a controller; None for any other turbine.

    `controller` says whether the controller acts inside the FMU too.
    """
    if (controlled := points[case_index].controlled) is None:
        return None
    # The thrust and torque coefficients allow for the σ of the wind within the rotor disk.
    performance = controlled.performance(controlled.disk_wind_std)
    stopping = None
    if model.aerodynamics is not None and is_aeroelastic(model, points[case_index].operation):
        # Blade elements extend these coefficients to feather and standstill, for a shutdown.
        blades = model.aerodynamics.blade_elements(model.rotor)
        stopping = StoppingRotor(blades, points[case_index].structure, performance)
    return rotor_table(
        [point.rotor_in_wind for point in points],
        [point.wind_speed for point in points],
        performance,
        controller=controller,
        step=longest_substep(points[case_index]),
        stopping=stopping,
    )


def _mooring_table(points: Sequence[OperatingPoint], case_index: int) -> MooringTable:
    """Tabulate the moorings about the exported one of the operating `points`, for all of them."""
    positions = [to_platform(point.system, point.mean.offset) for point in points]
    try:
        return mooring_table(points[case_index].system, points[case_index].mean, positions)
    except ValueError as error:
        raise ModelError(f"the moorings have no solution near the mean position: {error}") from None


def _line_drag(solved: SolvedCase) -> LineDrag:
    """Return how drag makes the dynamic line tensions grow nonlinearly with their amplitude.

    This applies to the tension above `HIGH_PASS`, a frequency between surge mode and waves.
    """
    channels = solved.channels
    result = solved.result
    tensions = is_tension(solved.equations.outputs.names)
    return line_drag(
        tuple(compress(channels.names, tensions)),
        channels.nonlinearity[tensions],
        result.omega,
        np.maximum(response_spectra(channels, result.response)[:, tensions], 0.0),
        HIGH_PASS * frequency_factor(result.model.time_scale),
        result.response.excitation.regular,
    )
