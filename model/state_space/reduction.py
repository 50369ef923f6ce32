"""The reduction of linear equations to a state space, for `fowtio.state_space` and the FMU."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from itertools import compress

import numpy as np
from numpy.typing import NDArray

from model.blocks import Block, Signals, connect, numbered, reachable
from model.conventions import PLATFORM_DOFS
from model.dynamics.dofs import platform_matrix, reindex
from model.state_space.direct_loads import with_direct_loads
from model.state_space.equations import (
    LinearEquations,
    channel_signals,
    force_signals,
    froude_factor,
    motion_signals,
)
from model.state_space.excitation import LONG_SHIFT, ExcitationFit, WaveForce, fit_wave_force
from model.state_space.lead_time import fit_with_lead
from model.state_space.radiation.fit import RadiationFit, fit_radiation
from model.state_space.remainder import (
    RemainderFitter,
    line_loads,
    missed_line_loads,
    with_exact_tensions,
)
from model.state_space.sensitivity import (
    ForceTargets,
    fitting_frequencies,
    force_targets,
    response_sensitivity,
)
from model.turbine.control.tangent import SENSED, generator_speed

# Largest steps [rad/s at full scale]. The wave force needs more, because its delay turns its phase.
RADIATION_STEP, WAVE_STEP = 0.01, 0.003
# Radiation data beyond this multiple of the band have little weight: their irregular frequencies
# would limit the accuracy of the whole fit.
NEAR_BAND = 1.2
SPEED_RATE = "force_rotor_speed_velocity"
"""The signal that holds the angular acceleration of a controlled rotor."""


@dataclass(frozen=True, eq=False)
class Reduction:
    """Rational approximations of the frequency-dependent terms of linear equations.

    Attributes
    ----------
    waves : WaveForce
        With the loads that make up for errors of the other fits.
    excitation : mapping of str to ExcitationFit
        By the name of the wave elevation input.
    remainder, wind_lag, rotor : Block or None
        Fits of these terms of the equations.
    """

    equations: LinearEquations
    radiation: RadiationFit
    waves: WaveForce
    excitation: Mapping[str, ExcitationFit] = field(default_factory=dict)
    remainder: Block | None = None
    wind_lag: Block | None = None
    rotor: Block | None = None

    @property
    def time_advance(self) -> float:
        """Time [s] by which the elevation inputs must lead the waves at the origin."""
        return max((fit.shift for fit in self.excitation.values()), default=0.0)

    @property
    def common_states(self) -> list[str]:
        """The states that all reductions have which are `like` this one."""
        return [
            name
            for block in replace(self, remainder=None, wind_lag=None).blocks()
            for name in block.states
        ]

    def blocks(self) -> list[Block]:
        """Return the floater, from generalised forces and wave elevations to its motions."""
        loads, out = self.equations.loads, [self._structure(), self._radiation()]
        for name, fit in self.excitation.items():
            matrix = np.block([[fit.a, fit.b[:, None]], [fit.c, np.zeros((len(fit.c), 1))]])
            outputs = force_signals(PLATFORM_DOFS) | {load: loads[load] for load in fit.others}
            out.append(
                Block.of(matrix, numbered(f"{name}_filter", len(fit.a)), {name: "m"}, outputs)
            )
        return [*out, *(fit for fit in (self.remainder, self.wind_lag) if fit is not None)]

    def connected(
        self,
        inputs: Signals,
        loads: NDArray,
        rotor: Block | None,
        sensors: Signals,
        *,
        loaded: bool = False,
    ) -> Block:
        """Return the complete model, whose outputs are the channels and then the sensors.

        Parameters
        ----------
        inputs : Signals
            The u inputs that follow the wave elevations. The rotor responds to "wind".
        loads : (q + c, u) array
            Per unit of these inputs, with constant rotor signals.
        rotor : Block or None
            From the `SENSED`, and from some of the inputs, to the rotor signals.
        loaded : bool
            Whether each of the `LinearEquations.loads`, and `SPEED_RATE`, is a further input.
        """
        equations, (structure, *fits) = self.equations, self.blocks()
        dofs, channels = equations.dofs, equations.outputs
        # A rotor signal has unit stiffness, so it equals its generalised force.
        held = np.isin(dofs, equations.moving, invert=True)
        names = [f"force_{dof}" if signal else dof for dof, signal in zip(dofs, held, strict=True)]
        matrices = np.stack([equations.stiffness, equations.damping, equations.mass])
        forces = np.hstack(list(-matrices * np.outer(~held, held)))
        rows = np.hstack([channels.position, channels.velocity, channels.acceleration])
        matrix = np.hstack([np.vstack([forces, rows]), loads])
        parts = [
            Block.of(matrix, {}, {**motion_signals(names, 0, 1, 2), **inputs}, equations.loads)
        ]
        if rotor is not None:
            matrix = np.hstack([*equations.system.sensed, np.eye(len(SENSED), 1)])
            motions = motion_signals(dofs, 0, 1) | {"wind": "m/s"}
            parts += [Block.of(matrix, {}, motions, SENSED), _as_forces(rotor)]
            parts.append(generator_speed("force_rotor_speed"))
        waves = dict.fromkeys(self.excitation, "m")
        outputs = {**channel_signals(channels), **sensors}
        direct = equations.loads | {SPEED_RATE: "rad/s^2"} if loaded else {}
        whole = connect([structure, *parts, *fits], {**waves, **inputs, **direct}, outputs)
        own = dict(zip(channels.names, channels.units, strict=True))
        return replace(whole, outputs={**own, **sensors})

    def _structure(self) -> Block:
        equations, dofs = self.equations, self.equations.moving
        mass = equations.mass + platform_matrix(equations.dofs, self.radiation.added_mass_change)
        matrices = np.stack([mass, equations.damping, equations.stiffness])
        mass, damping, stiffness = reindex(matrices, equations.dofs, dofs, 1, 2)
        # The speed of an idling rotor has no mass: its inertia is in the damping matrix.
        q, inert = len(dofs), mass.any(axis=0)
        n = q + inert.sum()
        loads = np.hstack([-stiffness, -damping[:, inert], np.eye(q)])
        highest = np.linalg.inv(np.where(inert, mass, damping)) @ loads
        velocity = highest.copy()
        velocity[inert] = np.eye(n, n + q)[q:]
        rows = [velocity, highest[inert], np.eye(q, n + q), velocity, highest * inert[:, None]]
        states = motion_signals(dofs, 0) | motion_signals(list(compress(dofs, inert)), 1)
        return Block.of(np.vstack(rows), states, force_signals(dofs), motion_signals(dofs, 0, 1, 2))

    def _radiation(self) -> Block:
        fit, free = self.radiation, np.isin(PLATFORM_DOFS, self.equations.moving)
        live = reachable(fit.a, fit.b[:, free].any(axis=1))
        return Block(
            a=fit.a[live][:, live],
            b=fit.b[live],
            c=-fit.c[:, live],
            d=np.zeros((6, 6)),
            states=numbered("radiation", live.sum()),
            inputs=motion_signals(PLATFORM_DOFS, 1),
            outputs=force_signals(PLATFORM_DOFS),
        )


def _as_forces(rotor: Block) -> Block:
    """Return the rotor signals as generalised forces, and the rate of the speed, which is first."""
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
    data: NDArray,
    natural: NDArray,
    sea: NDArray,
    elevations: bool = True,
    fit_rotor: bool = False,
    long_shift: bool = False,
    lead_time: float | None = None,
    jointly: bool = True,
    like: Reduction | None = None,
) -> Reduction:
    """Fit radiation, the remaining forces and the wave loads, each by its effect on the channels.

    Parameters
    ----------
    columns : mapping of str to int
        Index among the headings of `waves`, by the name of each elevation input; at least one.
    data, natural : array
        Frequencies of the hydrodynamic coefficients and of the modes [rad/s].
    sea : (n,) array
        Wave spectrum of the load case at `waves.omega`.
    elevations : bool
        False omits the elevation inputs. Their waves still weight the other fits.
    fit_rotor : bool
        For a rotor that is known only by its frequency response.
    long_shift : bool
        Fit the wave loads with `LONG_SHIFT`, which needs more states.
    lead_time : float, optional
        Time shift of the elevations [s], whatever error it leaves; it needs `jointly` to be False.
        By default the shift is as long as the data require.
    jointly : bool
        Fit all wave loads together by their effect on the RAOs, with what the other fits miss. The
        effort grows with the cube of their number. False does so only for those on the platform,
        and aims at a small mean error where the largest one cannot be small.
    like : Reduction, optional
        Of another operating point, whose fits of radiation and wave loads are taken over.
    """
    indices = list(columns.values())
    fitter = RemainderFitter(equations, waves.omega, waves.loads(equations, waves.omega, indices))
    remainder, rotor = fitter.remainder(), fitter.rotor() if fit_rotor else None
    wind_lag = fitter.wind_lag() if equations.wind_lag else None
    if like is not None:
        return replace(
            like, equations=equations, remainder=remainder, wind_lag=wind_lag, rotor=rotor
        )
    radiation = _radiation_fit(equations, waves, indices, data, natural)
    given, fitted = waves, replace(equations, remainder=remainder, rotor=rotor or equations.rotor)
    if jointly:
        for column in set(indices) if elevations else ():
            waves = waves.plus(column, *fitter.misfit(fitted, indices.index(column)))
    else:
        waves = _with_missed_line_loads(equations, remainder, waves)
        fitted = replace(fitted, remainder=with_exact_tensions(equations, remainder))
    omega, targets = fitting_frequencies(equations, data, natural, WAVE_STEP), {}
    fitted, shared = replace(fitted, radiation=radiation), waves if jointly else waves.on_platform()
    inputs = columns if elevations else {}
    if lead_time is None:
        for name, column in inputs.items():
            force = reindex(given.at(omega, column), given.names, shared.names)
            targets[name] = force_targets(equations, fitted, omega, force, shared.names, data)
        shift = LONG_SHIFT / froude_factor(waves.hydro) if long_shift else 0.0
        excitation = _wave_fits(shared, columns, targets, shift, robust=not jointly)
    else:
        excitation = {
            name: fit_with_lead(fitted, waves, column, omega, sea, lead_time)
            for name, column in inputs.items()
        }
    fitted = replace(fitted, remainder=remainder)
    for name, fit in () if jointly else excitation.items():
        raos = equations.responses(given.omega)[1] @ given.loads(
            equations, given.omega, [columns[name]]
        )
        excitation[name] = with_direct_loads(fit, fitted, waves, columns[name], raos[..., 0], sea)
    return Reduction(equations, radiation, waves, excitation, remainder, wind_lag, rotor)


def _radiation_fit(
    equations: LinearEquations,
    waves: WaveForce,
    indices: list[int],
    data: NDArray,
    natural: NDArray,
) -> RadiationFit:
    omega = fitting_frequencies(equations, data, natural, RADIATION_STEP)
    loads = waves.loads(equations, omega, indices)[..., 0]
    sensitivity = response_sensitivity(equations, omega, loads, data, natural)
    nodes = data[data < NEAR_BAND * equations.band[1]]
    return fit_radiation(equations.system.hydro, sensitivity, data=nodes)


def _with_missed_line_loads(equations: LinearEquations, fit: Block, waves: WaveForce) -> WaveForce:
    columns, rows = range(len(waves.heading)), line_loads(equations)
    if not rows.any():
        return waves
    loads = missed_line_loads(
        equations, fit, waves.omega, waves.loads(equations, waves.omega, columns)
    )
    for column in columns:
        waves = waves.plus(column, tuple(compress(equations.loads, rows)), loads[:, rows, column])
    return waves


def _wave_fits(
    waves: WaveForce,
    columns: Mapping[str, int],
    targets: Mapping[str, ForceTargets],
    shift: float,
    robust: bool,
) -> dict[str, ExcitationFit]:
    """Fit all elevations with the longest time shift that one of them needs, at least `shift`."""
    fits: dict[str, ExcitationFit] = {}
    while name := next((n for n in targets if n not in fits or 0 < fits[n].shift < shift), ""):
        fits[name] = fit_wave_force(
            waves, columns[name], targets[name], min_shift=shift, robust=robust
        )
        shift = max(shift, fits[name].shift)
    return fits
