"""Section loads and stresses in the members of an elastic hull, as channels.

A section load is the work of all loads, inertia included, on its influence field (the
mode-acceleration method). It therefore has the static response of the modes that were left out.
The loads of the turbine need not be known: they are what the equations of the modes lack.

Source: Craig and Kurdila (2006), section 11.4.

Theory: docs/theory/floater.md#section-loads-and-stresses
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

import numpy as np
import scipy

from fowtio_model.dynamics.dofs import PLATFORM, reindex
from fowtio_model.dynamics.excitation import Excitation, calm
from fowtio_model.dynamics.force import ForceChannels, LinearisedForce, LinearTerms
from fowtio_model.dynamics.motion import real_product
from fowtio_model.hull.elastic import SectionLoad
from fowtio_model.hull.loads import HullLoads
from fowtio_model.hydro.drag.elements import steady_drag
from fowtio_model.hydro.drag.forces import DragCoefficients
from fowtio_model.hydro.drag.linearisation import linear_drag_model
from fowtio_model.loads.channels import LinearOutputs, make_outputs
from fowtio_model.mooring.system import fairlead_forces
from fowtio_model.reuse import cached_property
from fowtio_model.system.assemble import SHAPE_LEVER, MeanPosition, System
from fowtio_model.system.response import Response, platform_drag


class MemberLoads:
    """Channels that are linear combinations of section loads, about a mean position.

    The loads act on "fields": the six rigid-body motions, the elastic modes, and then the influence
    field of each section load. `output_matrix` and `direct` (channels, fields) turn them into
    channels, with and without the loads of the turbine that follow from the equations of the modes.

    Parameters
    ----------
    drag : str
        One of `DRAG_MODELS`.
    channels : tuple, optional
        Names, units and factors (channels, loads). By default they are the section loads.
    """

    def __init__(
        self,
        system: System,
        mean: MeanPosition,
        loads: Sequence[SectionLoad],
        drag: str,
        channels: tuple[list[str], list[str], np.ndarray] | None = None,
    ) -> None:
        """Prepare the matrices (channels, fields) that turn generalised forces into section loads.

        A section load is the work of all loads on a virtual displacement, its influence field. The
        fields are the six rigid-body motions, the elastic modes, and these influence fields.
        `channels` holds names, units and factors (channels, loads) of combinations of the `loads`.
        """
        assert system.hull is not None
        units = [load.unit for load in loads]
        plain_loads = [load.name for load in loads], units, np.eye(len(loads))  # one channel each
        names, units, factors = channels or plain_loads
        self.names = tuple(names)
        self.units = units
        self.system = system
        self.mean = mean
        modes = system.hull.modes
        body = modes.with_influence(loads)
        self.loads = HullLoads(modes, body, system.hull.platform, system.low_frequency)
        self.position = reindex(mean.offset, system.dofs, body.dofs)
        self.motion_dofs = system.hull.dofs if self.loads.flows else PLATFORM.dofs

        # Subtracting these shares of the modes from the influence fields holds the tower base
        # still, so that the turbine's loads do no work in `output_matrix`.
        mode_count = len(modes.dofs)
        shares = _modes_with_same_base_motion(body.base, np.diag(modes.stiffness))
        # The columns of both matrices are the 6 rigid motions, the modes and the influence fields.
        # `direct` only combines the work on the influence fields into channels. It is for loads
        # that are not in the equations of the modes.
        self.direct = np.pad(factors, [(0, 0), (6 + mode_count, 0)])
        self.output_matrix = self.direct - np.pad(factors @ shares.T, [(0, 0), (6, len(loads))])

        # The drag of the platform once more, now acting on all fields.
        self.drags = {}
        for cutoff in {0.0, *system.drag.cutoff}:
            morison = platform_drag(system, linear_drag_model(drag), cutoff)
            # AddBQuad does no work on the fields, but its speeds are among the coefficients.
            speed_count = 6 if cutoff else len(system.quadratic_damping)
            on_members = replace(
                morison,
                body=body,
                quadratic_damping=np.zeros((speed_count, speed_count)),
                quadratic_motion=np.zeros((speed_count, len(body.dofs))),
            )
            self.drags[DragCoefficients(morison).name] = on_members
        self._in_waves: tuple[bytes, np.ndarray] | None = None

    def outputs(self) -> LinearOutputs:
        """Return the section loads as channels that are linear in the motion of the hull.

        They include the constant matrices of the hull and the static mooring lines. What depends on
        the response is added later, by `of_water` and `of_lines`.
        """
        system = self.system
        body = self.loads.body
        constant = self.loads.constant
        force, stiffness = constant.static(self.position)
        line_force, line_stiffness = self.loads.static(self.position[None])

        # `output_matrix` turns generalised forces on the hull into the channels. `direct` does so
        # for forces that are not in the equations of the elastic modes, such as drag.
        mean = self.output_matrix @ (force + line_force).ravel()
        if system.current is not None:
            mean += self.direct @ steady_drag(system.drag, system.current, body)

        # The motion adds the loads -K x - B x' - M x''.
        stiffness = stiffness + line_stiffness.reshape(stiffness.shape)
        matrices = -self.output_matrix @ np.stack([stiffness, constant.damping, constant.mass])
        position, velocity, acceleration = reindex(matrices, body.dofs, system.dofs)
        outputs = make_outputs(
            self.names,
            self.units,
            system.dofs,
            position=position,
            velocity=velocity,
            acceleration=acceleration,
            mean=mean,
        )
        return replace(outputs, in_response=(self.of_water, self.of_lines))

    def of_water(self, response: Response) -> ForceChannels:
        """Return what waves, radiation and linearised drag add to the section loads.

        The loads are transfer functions, per unit of each motion and of the wave amplitude at each
        heading. The `response` supplies the frequencies, the headings and the drag coefficients.
        """
        grid = response.excitation
        # Transfer functions do not depend on the spectra, so a calm sea on the same grid serves.
        waves = calm(grid.omega, grid.heading.tolist()).batched()
        is_batch = response.offset.ndim > 1

        def dynamic(channels: np.ndarray, omega: np.ndarray) -> np.ndarray:
            """Return the loads (..., channels, motions + headings, frequencies) of the water.

            `channels` are the indices of the wanted channels, and omega [rad/s] lies on the grid.
            """
            at = grid.omega.searchsorted(omega)  # indices of the wanted frequencies
            # `output_matrix` turns the generalised forces of the potential flow into section loads.
            potential = self._potential(waves)
            potential = potential if len(at) == len(grid.omega) else potential[..., at]
            # A channel has only a few of the influence fields.
            matrix = scipy.sparse.csr_array(self.output_matrix[channels])
            loads = real_product(matrix, potential.reshape(len(potential), -1))
            loads = loads.reshape(len(channels), *potential.shape[1:])
            # `response.forces` holds the result of each force by name. That of a drag force is its
            # converged coefficients, which give loads (cases, frequencies, channels, inputs).
            for name in self.drags.keys() & response.forces:
                coefficients = np.atleast_2d(response.forces[name])
                drag = self._drag(name, coefficients, waves, channels, at)
                loads = loads + np.moveaxis(drag if is_batch else drag[0], -3, -1)  # frequency last
            return loads

        # The water adds only this function of frequency, and neither a mean nor a static slope.
        return self._added(self.motion_dofs, dynamic=dynamic)

    def _drag(
        self,
        name: str,
        coefficients: np.ndarray,
        waves: Excitation,
        channels: np.ndarray,
        at: np.ndarray,
    ) -> np.ndarray:
        """Return the loads of one drag force with its converged coefficients (cases, ...).

        The result (cases, frequencies, channels, motions + headings) is per unit of each motion and
        wave. `channels` and `at` are the indices of the wanted channels and frequencies.
        """
        drag = self.drags[name].linearise(self.position, waves)
        assert isinstance(drag, LinearisedForce)
        terms = drag.terms(coefficients)
        to_channels = self.direct[channels]  # section loads per unit of the generalised forces
        motions = len(self.motion_dofs)
        shape = (len(coefficients), len(at), len(channels), motions + len(waves.heading))
        loads = np.zeros(shape, complex)

        rigid = slice(6)  # the drag does not depend on the elastic motion
        # A unit motion causes the load -(iω B + Z), and a unit wave the excitation.
        matrices = {"damping": terms.damping, "dynamic_stiffness": terms.dynamic_stiffness}
        projected = {
            key: to_channels @ matrix[..., rigid]
            for key, matrix in matrices.items()
            if matrix is not None
        }
        loads[..., rigid] = -LinearTerms(**projected).impedance(waves.omega, at)
        if terms.excitation is not None:
            loads[..., motions:] = to_channels @ terms.excitation[:, at]
        return loads

    def _potential(self, waves: Excitation) -> np.ndarray:
        """Return the radiation and wave loads (fields, motions + headings, frequencies).

        Each load is the work on a displacement field of the hull: a rigid-body motion, an elastic
        mode, or an influence field, on which the work equals a section load. The loads are per unit
        of each motion and wave. The result for the last frequencies and headings is cached.
        """
        key = waves.omega.tobytes() + waves.heading.tobytes()
        if self._in_waves is None or self._in_waves[0] != key:  # the cache is (key, loads)
            terms = self.loads.linearise(self.position[None], waves)
            motions = len(self.motion_dofs)
            shape = (len(waves.omega), len(self.position))
            loads = np.zeros((*shape, motions + len(waves.heading)), complex)
            if terms.dynamic_stiffness is not None:
                loads[..., :motions] = -terms.dynamic_stiffness
            if terms.excitation is not None:
                loads[..., motions:] = terms.excitation
            self._in_waves = key, np.moveaxis(loads, 0, -1).copy()
        return self._in_waves[1]

    @cached_property
    def _per_tension(self) -> np.ndarray:
        """The loads (channels, lines) per unit tension of the lines, in their mean directions."""
        state, mooring = self.mean.mooring, self.system.mooring
        assert state is not None
        assert mooring is not None
        pull = fairlead_forces(mooring, state)
        pull *= np.isin(mooring.end_b, mooring.points["vessel"])[:, None]  # only lines on the hull
        direction = pull / np.maximum(state.fairlead_tension, 1.0)[:, None]  # finite if slack
        fairleads = self.loads.body.displacement(mooring.position[mooring.end_b])
        # The work of line l along the axes a is a generalised force on each displacement field r of
        # the hull. `direct` turns these forces into section loads.
        return self.direct @ np.einsum("la,lar->rl", direction, fairleads)

    def of_lines(self, response: Response) -> ForceChannels:
        """Return what the nonlinear and dynamic parts of the mooring tensions add to the channels.

        `outputs` already has the static tangent of the lines. The solved tension less that tangent
        acts at each fairlead, in the mean direction of its line.
        """
        state = self.mean.mooring
        if state is None:
            return self._added(dofs=())  # without moorings, all terms are zero
        per_tension = self._per_tension  # section loads (channels, lines) per unit tension
        lines = np.arange(len(state.fairlead_tension))
        tensions = response.force_channels[0]  # the channels of the moorings come first
        offset = reindex(response.offset, response.dofs, tensions.dofs)
        tangent = state.fairlead_tension + offset @ state.tension_gradient.T

        def dynamic(channels: np.ndarray, omega: np.ndarray) -> np.ndarray:
            assert tensions.dynamic is not None
            # Sum over the lines l, for each channel r, input g and frequency n.
            return np.einsum(
                "rl,...lgn->...rgn", per_tension[channels], tensions.dynamic(lines, omega)
            )

        return self._added(
            tensions.dofs,
            mean=(tensions.mean[..., lines] - tangent) @ per_tension.T,
            position=per_tension @ (tensions.position[..., lines, :] - state.tension_gradient),
            dynamic=None if tensions.dynamic is None else dynamic,
        )

    def _added(self, dofs: tuple[str, ...], **terms: Any) -> ForceChannels:
        """Return `ForceChannels` that add the given terms to the channels, and nothing else."""
        count = len(self.names)
        zero = ForceChannels(
            self.names, dofs, np.zeros(count), np.zeros((count, len(dofs))), np.ones(count)
        )
        return replace(zero, added=True, **terms)


def _modes_with_same_base_motion(base: np.ndarray, stiffness: np.ndarray) -> np.ndarray:
    """Return modal amplitudes (modes, fields) that move the tower base as influence fields do.

    `base` (6, modes + fields) is the motion of the tower base in each elastic mode and each field.
    With the modes scaled by 1/√k of their `stiffness` k (modes,), the least-squares solution has
    the least strain energy.
    """
    mode_count = len(stiffness)
    scale = stiffness**-0.5
    as_lengths = base * np.repeat([[1.0], [SHAPE_LEVER]], 3, axis=0)  # rotations times a lever
    of_modes, of_fields = as_lengths[:, :mode_count], as_lengths[:, mode_count:]
    scaled_amplitudes, *_ = np.linalg.lstsq(of_modes * scale, of_fields, rcond=1e-6)
    return scale[:, None] * scaled_amplitudes
