"""The reduction of linear equations to a state space, for `fowtio.state_space` and the FMU.

Theory: docs/theory/methods.md#frequency-dependent-forces
"""

from __future__ import annotations

import operator
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from itertools import compress

import numpy as np

from fowtio_model.blocks import Block, Signals, connect, numbered
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import platform_matrix, reindex
from fowtio_model.froude import frequency_factor
from fowtio_model.state_space.direct_loads import with_direct_loads
from fowtio_model.state_space.equations import (
    LinearEquations,
    channel_signals,
    force_signals,
    motion_signals,
)
from fowtio_model.state_space.excitation import LONG_SHIFT, ExcitationFit, WaveForce, fit_wave_force
from fowtio_model.state_space.lead_time import fit_with_lead
from fowtio_model.state_space.moving_base import hull_loads
from fowtio_model.state_space.radiation.fit import RadiationFit, fit_radiation
from fowtio_model.state_space.remainder import (
    Caller,
    RemainderFitter,
    Searches,
    line_loads,
    missed_line_loads,
    with_exact_tensions,
)
from fowtio_model.state_space.sensitivity import (
    ForceTargets,
    fitting_frequencies,
    force_targets,
    response_sensitivity,
)
from fowtio_model.triangular import reachable
from fowtio_model.turbine.control.tangent import SENSED, generator_speed

# Largest steps [rad/s at full scale]. The wave force needs more, because its delay turns its phase.
RADIATION_STEP, WAVE_STEP = 0.01, 0.003
# Radiation data beyond this multiple of the band have little weight: their irregular frequencies
# would limit the accuracy of the whole fit.
NEAR_BAND = 1.2
# Wave loads that are fitted together have a half to a fifth of the error, but the effort grows with
# their number cubed. A floater with three dynamic lines and a rotor in turbulence has about 20.
_MOST_JOINT_LOADS = 30
SPEED_RATE = "force_rotor_speed_velocity"
"""The signal that holds the angular acceleration of a controlled rotor."""


@dataclass(frozen=True, eq=False)
class Reduction:
    """Rational approximations of the frequency-dependent terms of linear equations.

    Attributes
    ----------
    radiation : RadiationFit or None
        None on a moving base, which has no `excitation` either.
    waves : WaveForce
        With the loads that make up for errors of the other fits.
    excitation : mapping of str to ExcitationFit
        By the name of the wave elevation input.
    remainder, wind_lag, rotor : Block or None
        Fits of these terms of the equations.
    searches : mapping
        Their poles, from which the fits at another operating point start.
    """

    equations: LinearEquations
    radiation: RadiationFit | None
    waves: WaveForce
    excitation: Mapping[str, ExcitationFit] = field(default_factory=dict)
    remainder: Block | None = None
    wind_lag: Block | None = None
    rotor: Block | None = None
    searches: Searches = field(default_factory=dict)

    @property
    def time_advance(self) -> float:
        """Time [s] by which the elevation inputs must lead the waves at the origin."""
        return max((fit.shift for fit in self.excitation.values()), default=0.0)

    @property
    def common_states(self) -> list[str]:
        """Names of the states that all operating points share: structure, radiation and waves."""
        return [
            name
            for block in replace(self, remainder=None, wind_lag=None).blocks()
            for name in block.states
        ]

    def blocks(self) -> list[Block]:
        """Return the unconnected blocks: structure, radiation, wave filters, and the other fits."""
        units = self.equations.loads
        blocks = [self._structure()]
        if self.radiation is not None:
            blocks.append(self._radiation(self.radiation))
        # A wave filter turns an elevation into the six platform forces and the loads named in
        # `fit.extra_load_names`. Its matrix is [[A, B], [C, 0]].
        for name, fit in self.excitation.items():
            matrix = np.block([[fit.a, fit.b[:, None]], [fit.c, np.zeros((len(fit.c), 1))]])
            states = numbered(f"{name}_filter", len(fit.a))
            outputs = force_signals(PLATFORM_DOFS) | {
                load: units[load] for load in fit.extra_load_names
            }
            blocks.append(Block.of(matrix, states, {name: "m"}, outputs))
        return [*blocks, *(fit for fit in (self.remainder, self.wind_lag) if fit is not None)]

    def connected(
        self,
        inputs: Signals,
        loads: np.ndarray,
        rotor: Block | None,
        sensors: Signals,
        *,
        loaded: bool = False,
    ) -> Block:
        """Return the complete model, whose outputs are the channels and then the sensors.

        Parameters
        ----------
        inputs : Signals
            The inputs that follow the wave elevations. The rotor responds to the `winds`.
            The `base_inputs` of the equations follow in turn.
        loads : (loads, inputs) array
            Forces and direct terms of the channels per unit input, with constant rotor signals.
        rotor : Block or None
            The controlled rotor, from relative wind, nacelle motion and generator slip (`SENSED`)
            and some of the inputs to its signals: speed, blade pitch, torque, power and thrust.
        sensors : Signals
            Internal signals that become further outputs, such as the `HULL_LOADS` of a moving base.
        loaded : bool
            Whether each of the `LinearEquations.loads`, and `SPEED_RATE`, is a further input.
        """
        # `connect` joins the blocks by the names of their signals.
        equations = self.equations
        channels = equations.outputs
        structure, *fits = self.blocks()
        blocks = [structure, self._instant_loads(inputs, loads)]
        if rotor is not None:
            sensing = _rotor_inputs(equations)
            blocks += [sensing, _as_forces(rotor), generator_speed("force_rotor_speed")]
        if equations.moving_base:
            blocks.append(hull_loads(equations))

        all_inputs = {**dict.fromkeys(self.excitation, "m"), **inputs, **equations.base_inputs}
        if loaded:
            all_inputs |= equations.loads | {SPEED_RATE: "rad/s^2"}
        model = connect([*blocks, *fits], all_inputs, {**channel_signals(channels), **sensors})

        # Once connected, the channels no longer need the prefix that sets them apart from DOFs.
        plain_names = dict(zip(channels.names, channels.units, strict=True))
        return replace(model, outputs={**plain_names, **sensors})

    def _instant_loads(self, inputs: Signals, loads: np.ndarray) -> Block:
        """Return the block without states from motions, rotor signals and inputs to the loads.

        The loads are the generalised forces on the DOFs x, followed by the channels. With the given
        `loads` (loads, inputs) per unit of the `inputs` u, the block is

            [forces; channels] = [signal_forces; output_matrix] [x; x'; x''] + loads u.
        """
        equations = self.equations
        channels = equations.outputs
        # The DOFs that are not `mechanical_dofs` are rotor signals, such as the thrust. Their
        # columns in the equations of the structure move to the right-hand side.
        is_moving = np.isin(equations.dofs, equations.mechanical_dofs)
        matrices = np.stack([equations.stiffness, equations.damping, equations.mass])
        signal_on_structure = np.outer(is_moving, ~is_moving)  # a mask of these entries
        signal_forces = np.hstack(list(-matrices * signal_on_structure))
        output_matrix = np.hstack([channels.position, channels.velocity, channels.acceleration])
        matrix = np.hstack([np.vstack([signal_forces, output_matrix]), loads])

        # A rotor signal has unit stiffness, so it equals its generalised force.
        names = [
            dof if dof in equations.mechanical_dofs else f"force_{dof}" for dof in equations.dofs
        ]
        motions = motion_signals(names, 0, 1, 2)  # displacements, velocities and accelerations
        return Block.of(matrix, states={}, inputs={**motions, **inputs}, outputs=equations.loads)

    def _structure(self) -> Block:
        """Return M x'' + B x' + K x = f as a state space from the forces f to x, x' and x''.

        The states are the free displacements q, followed by the velocities of those with a mass.
        With x = T q, the equations are Tᵀ (M x'' + B x' + K x − f) = 0. The penalty springs of
        locked motions drop out; they would be undamped modes that every step of an input excites.

        A moving base adds its motion u to x = T q + G u. Then u, u' and u'' are further inputs.
        """
        equations = self.equations
        motions = equations.mechanical_dofs  # the other DOFs are rotor signals, such as the thrust
        dofs = equations.state_dofs
        free = reindex(equations.free_motion, equations.dofs, motions, 0)
        free = reindex(free, equations.free_dofs, dofs)
        base = reindex(equations.base_motion, equations.dofs, motions, 0)
        mass = equations.mass
        if self.radiation is not None:  # its fit corrects the added mass at infinite frequency
            mass = mass + platform_matrix(equations.dofs, self.radiation.added_mass_change)
        matrices = np.stack([equations.stiffness, equations.damping, mass])
        matrices = free.T @ reindex(matrices, equations.dofs, motions, 1, 2)
        stiffness, damping, mass = matrices @ free

        # The speed of an idling rotor has no mass: its inertia is in the damping matrix. Its
        # equation is of first order, so its rate is no state.
        has_mass = mass.any(axis=0)
        states = motion_signals(dofs, 0) | motion_signals(list(compress(dofs, has_mass)), 1)

        # The columns of the following matrices are the states, the forces and the base inputs.
        inputs = force_signals(motions) | equations.base_inputs
        identity = np.eye(len(states), len(states) + len(inputs))
        position, velocity_states = np.split(identity, [len(dofs)])
        net_force = np.hstack([-stiffness, -damping[:, has_mass], free.T, *(-matrices @ base)])
        # Each equation is solved for x'', or for x' if the DOF has no mass.
        highest_derivative = np.linalg.inv(np.where(has_mass, mass, damping)) @ net_force
        velocity = highest_derivative.copy()
        velocity[has_mass] = velocity_states
        acceleration = highest_derivative * has_mass[:, None]

        rates = [velocity, acceleration[has_mass]]
        outputs = np.vstack([free @ position, free @ velocity, free @ acceleration])
        outputs[:, len(states) + len(motions) :] += np.kron(np.eye(3), base)
        matrix = np.vstack([*rates, outputs])  # [[A, B], [C, D]]
        return Block.of(matrix, states, inputs, motion_signals(motions, 0, 1, 2))

    def _radiation(self, fit: RadiationFit) -> Block:
        """Return the radiation force per platform velocity, without the states of locked DOFs."""
        driven = reachable(fit.a, fit.b[:, self.equations.platform_moves].any(axis=1))
        return Block(
            a=fit.a[driven][:, driven],
            b=fit.b[driven],
            c=-fit.c[:, driven],
            d=np.zeros((6, 6)),
            states=numbered("radiation", driven.sum()),
            inputs=motion_signals(PLATFORM_DOFS, 1),
            outputs=force_signals(PLATFORM_DOFS),
        )


def _rotor_inputs(equations: LinearEquations) -> Block:
    """Return the block from displacements, velocities and wind to what the rotor senses."""
    # The winds add to the first signal, the relative wind.
    per_wind = np.eye(len(SENSED), 1) * equations.effective_wind
    matrix = np.hstack([*equations.system.sensed, per_wind])
    inputs = motion_signals(equations.dofs, 0, 1) | equations.winds
    return Block.of(matrix, states={}, inputs=inputs, outputs=SENSED)


def _as_forces(rotor: Block) -> Block:
    """Rename the outputs of a rotor to generalised forces, and append its angular acceleration.

    Blocks are connected by the names of their signals, so the prefix "force_" makes each output
    drive the equation of the DOF of that name. The first output is the rotor speed c x, whose rate
    is c A x + c B u.
    """
    outputs = {f"force_{name}": unit for name, unit in rotor.outputs.items()}
    return replace(
        rotor,
        c=np.vstack([rotor.c, rotor.c[0] @ rotor.a]),
        d=np.vstack([rotor.d, rotor.c[0] @ rotor.b]),
        outputs=outputs | {SPEED_RATE: "rad/s^2"},
    )


def reduce_equations(
    equations: LinearEquations,
    waves: WaveForce,
    columns: Mapping[str, int],
    *,
    data: np.ndarray,
    natural: np.ndarray,
    sea: np.ndarray,
    elevations: bool = True,
    fit_rotor: bool = False,
    long_shift: bool = False,
    lead_time: float | None = None,
    jointly: bool = True,
    like: Reduction | None = None,
    call: Caller = operator.call,
) -> Reduction:
    """Fit state spaces to the frequency-dependent terms, each by its effect on the channels.

    The terms are radiation, wave loads, unsteady wind loads (`wind_lag`), and the remaining forces
    due to the motion (`remainder`), such as those of dynamic mooring lines.

    Parameters
    ----------
    equations : LinearEquations
        The equations of a solved load case.
    waves : WaveForce
        Their wave loads.
    columns : mapping of str to int
        Index among the headings of `waves`, by the name of each elevation input; at least one.
    data, natural : array
        Frequencies of the hydrodynamic coefficients and of the modes [rad/s].
    sea : (frequencies,) array
        Wave spectrum of the load case at `waves.omega`.
    elevations : bool
        False omits the elevation inputs. Their waves still weight the other fits.
    fit_rotor : bool
        Whether to fit the rotor too, which is needed if only its frequency response is known.
    long_shift : bool
        Fit the wave loads with `LONG_SHIFT`, which needs more states.
    lead_time : float, optional
        Time shift of the elevations [s], whatever error it leaves; it needs `jointly` to be False.
        By default the shift is as long as the data require.
    jointly : bool
        Fit all wave loads together by their effect on the RAOs, with what the other fits miss, if
        they are few. Otherwise only those on the platform are fitted so, with the aim of a small
        mean error where the largest one cannot be small.
    like : Reduction, optional
        The reduction at another operating point, whose fits of radiation and waves are reused.
    call : callable
        Calls each fit with its arguments, and may do so through a cache.
    """
    indices = list(columns.values())
    if equations.moving_base:
        wave_loads = equations.base_loads(waves.omega)
    else:
        wave_loads = waves.loads(equations, waves.omega, indices)
    similar = like.searches if like else None
    fitter = RemainderFitter(equations, waves.omega, wave_loads, similar, call)
    remainder = fitter.remainder()
    rotor = fitter.rotor() if fit_rotor else None
    wind_lag = fitter.wind_lag() if equations.wind_lag else None
    if equations.moving_base:
        return Reduction(equations, None, waves, {}, remainder, wind_lag, rotor, fitter.searches)
    if like is not None:  # only the fits above depend on the operating point
        return replace(
            like,
            equations=equations,
            remainder=remainder,
            wind_lag=wind_lag,
            rotor=rotor,
            searches=fitter.searches,
        )
    radiation = _radiation_fit(equations, waves, indices, data, natural, call)

    # The waves are known in advance, so their loads can supply what these causal fits miss.
    # `waves` gains these corrections, and `fitted` has the fits in place of the exact terms.
    inputs = columns if elevations else {}
    exact_waves = waves
    fitted = replace(equations, remainder=remainder, rotor=rotor or equations.rotor)
    if jointly:
        for column in set(inputs.values()):
            waves = waves.plus(column, *fitter.misfit(fitted, indices.index(column)))
    jointly = jointly and len(waves.names) <= _MOST_JOINT_LOADS
    if not jointly:
        waves = _with_missed_line_loads(equations, remainder, exact_waves)
        fitted = replace(fitted, remainder=with_exact_tensions(equations, remainder))
    fitted = replace(fitted, radiation=radiation)

    # Each elevation input gets a filter with which the fitted equations have the exact responses.
    omega = fitting_frequencies(equations, data, natural, WAVE_STEP)
    if lead_time is None:
        to_fit = waves if jointly else waves.on_platform()
        targets = {}
        for name, column in inputs.items():
            force = reindex(exact_waves.at(omega, column), exact_waves.names, to_fit.names)
            corrected = to_fit.at(omega, column)
            targets[name] = force_targets(
                equations, fitted, omega, force, corrected, to_fit.names, data
            )
        shift = LONG_SHIFT / frequency_factor(waves.time_scale) if long_shift else 0.0
        excitation = _wave_fits(to_fit, columns, targets, shift, call, robust=not jointly)
    else:
        excitation = {
            name: fit_with_lead(fitted, waves, column, omega, sea, lead_time)
            for name, column in inputs.items()
        }

    if not jointly:  # so far, the filters have only the loads on the platform
        fitted = replace(fitted, remainder=remainder)
        for name, column in inputs.items():
            raos = _channel_raos(equations, exact_waves, column)
            excitation[name] = with_direct_loads(excitation[name], fitted, waves, column, raos, sea)
    return Reduction(
        equations, radiation, waves, excitation, remainder, wind_lag, rotor, fitter.searches
    )


def _channel_raos(equations: LinearEquations, waves: WaveForce, column: int) -> np.ndarray:
    """Return the RAOs (frequencies, channels) at `waves.omega` for the heading index `column`."""
    _, gain = equations.responses(waves.omega)
    return (gain @ waves.loads(equations, waves.omega, [column]))[..., 0]


def _radiation_fit(
    equations: LinearEquations,
    waves: WaveForce,
    indices: list[int],
    data: np.ndarray,
    natural: np.ndarray,
    call: Caller,
) -> RadiationFit:
    """Fit the radiation by its effect on the responses, in waves of the heading `indices[0]`.

    `data` and `natural` are the frequencies of the coefficients and of the modes [rad/s].
    """
    omega = fitting_frequencies(equations, data, natural, RADIATION_STEP)
    loads = waves.loads(equations, omega, indices)[..., 0]
    sensitivity = response_sensitivity(equations, omega, loads, data, natural)
    # Data far above the band get little weight, because their irregular frequencies would limit
    # the accuracy of the whole fit.
    _, band_top = equations.band
    nodes = data[data < NEAR_BAND * band_top]
    system = equations.system
    return call(fit_radiation, system.hydro, sensitivity, data=nodes, time_scale=system.time_scale)


def _with_missed_line_loads(equations: LinearEquations, fit: Block, waves: WaveForce) -> WaveForce:
    """Return the wave loads, corrected for the error of a fit of the mooring line dynamics.

    `fit` is the state space fitted to `equations.remainder`, which contains the dynamic lines. Its
    error in the motion that the waves of each heading cause is added to their loads.
    """
    # A mask of the loads to which dynamic lines contribute: platform forces and tensions.
    is_line_load = line_loads(equations)
    if not is_line_load.any():
        return waves
    names = tuple(compress(equations.loads, is_line_load))
    columns = range(len(waves.heading))
    loads = waves.loads(equations, waves.omega, columns)
    missed = missed_line_loads(equations, fit, waves.omega, loads)
    for column in columns:
        waves = waves.plus(column, names, missed[:, is_line_load, column])
    return waves


def _wave_fits(
    waves: WaveForce,
    columns: Mapping[str, int],
    targets: Mapping[str, ForceTargets],
    shift: float,
    call: Caller,
    robust: bool,
) -> dict[str, ExcitationFit]:
    """Fit all elevations with the longest time shift that one of them needs, at least `shift`.

    `columns` and `targets` hold the index of the heading and the responses to reproduce, by the
    name of each elevation input. For `robust`, see `fit_excitation`.
    """
    fits: dict[str, ExcitationFit] = {}
    # A fit is repeated if a later one needs a longer shift. A shift of 0 means there is no force.
    while True:
        pending = [name for name in targets if name not in fits or 0 < fits[name].shift < shift]
        if not pending:
            return fits
        name = pending[0]
        fits[name] = call(
            fit_wave_force, waves, columns[name], targets[name], min_shift=shift, robust=robust
        )
        shift = max(shift, fits[name].shift)
