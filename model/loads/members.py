"""Section loads and stresses in the members of an elastic hull, as channels.

A section load is the work of all loads, inertia included, on its influence field (the
mode-acceleration method). It therefore has the static response of the modes that were left out.
The loads of the turbine need not be known: they are what the equations of the modes lack.

References
----------
R. R. Craig and A. J. Kurdila, Fundamentals of Structural Dynamics, Wiley 2006, section 11.4.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np
from numpy.typing import NDArray

from model.dynamics.dofs import PLATFORM, reindex
from model.dynamics.excitation import Excitation, calm
from model.dynamics.force import ForceChannels, LinearisedForce, LinearTerms
from model.hull.elastic import SectionLoad
from model.hull.loads import HullLoads
from model.hydro.drag.elements import steady_drag
from model.hydro.drag.forces import DragCoefficients
from model.hydro.drag.linearisation import linear_drag_model
from model.loads.channels import LinearOutputs, make_outputs
from model.mooring.system import fairlead_forces
from model.reuse import cached_property
from model.system.assemble import SHAPE_LEVER, MeanPosition, System
from model.system.response import Response, platform_drag


class MemberLoads:
    """c linear combinations of s section loads, about a mean position.

    Parameters
    ----------
    drag : str
        One of `DRAG_MODELS`.
    channels : tuple, optional
        Their names, units and factors (c, s). By default they are the section loads themselves.
    """

    def __init__(
        self,
        system: System,
        mean: MeanPosition,
        loads: Sequence[SectionLoad],
        drag: str,
        channels: tuple[list[str], list[str], NDArray] | None = None,
    ):
        assert system.hull is not None
        units = ["N m" if load.component > 2 else "N" for load in loads]
        own = [load.name for load in loads], units, np.eye(len(loads))
        names, units, factors = channels or own
        self.names = tuple(names)
        self.units = units
        self.system = system
        self.mean = mean
        modes = system.hull.modes
        body = modes.with_influence(loads)
        self.loads = HullLoads(modes, body, system.hull.platform, system.low_frequency)
        self.position = reindex(mean.offset, system.dofs, body.dofs)
        self.moving = system.hull.dofs if self.loads.flows else PLATFORM.dofs

        # These amplitudes of the modes move the tower base as the influence fields do.
        k = len(modes.dofs)
        compliance = np.diag(modes.stiffness) ** -0.5
        base = body.base * np.repeat([[1.0], [SHAPE_LEVER]], 3, axis=0)
        shares = (
            compliance[:, None] * np.linalg.lstsq(base[:, :k] * compliance, base[:, k:], 1e-6)[0]
        )
        self.direct = np.pad(factors, [(0, 0), (6 + k, 0)])  # for loads that the modes do not feel
        self.rows = self.direct - np.pad(factors @ shares.T, [(0, 0), (6, len(loads))])
        self.drags = {}
        for cutoff in {0.0, *system.drag.cutoff}:
            morison = platform_drag(system, linear_drag_model(drag), cutoff)
            # AddBQuad does no work on the fields, but its speeds are among the coefficients.
            count = 6 if cutoff else len(system.quadratic_damping)
            on_members = replace(
                morison,
                body=body,
                quadratic_damping=np.zeros((count, count)),
                quadratic_motion=np.zeros((count, len(body.dofs))),
            )
            self.drags[DragCoefficients(morison).name] = on_members
        self._in_waves: tuple[bytes, NDArray] | None = None

    def outputs(self) -> LinearOutputs:
        """Return the channels."""
        system, body = self.system, self.loads.body
        constant = self.loads.constant
        force, stiffness = constant.static(self.position)
        of_lines = self.loads.static(self.position[None])
        mean = self.rows @ (force + of_lines[0]).ravel()
        if system.current is not None:
            mean += self.direct @ steady_drag(system.drag, system.current, body)
        stiffness = stiffness + of_lines[1].reshape(stiffness.shape)
        matrices = -self.rows @ np.stack([stiffness, constant.damping, constant.mass])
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
        """Return what waves, radiation and the linearised drag of a response add."""
        grid = response.excitation
        waves = calm(grid.omega, grid.heading.tolist()).batched()
        leading = response.offset.shape[:-1]
        d = len(self.moving)

        def dynamic(rows: NDArray, omega: NDArray) -> NDArray:
            at = grid.omega.searchsorted(omega)
            loads = np.tensordot(self.rows[rows], self._potential(waves)[..., at], 1)
            for name in self.drags.keys() & response.forces:
                drag = self.drags[name].linearise(self.position, waves)
                assert isinstance(drag, LinearisedForce)
                coefficients = np.atleast_2d(response.forces[name])
                terms = drag.terms(coefficients)
                added = np.zeros(
                    (len(coefficients), len(omega), len(rows), loads.shape[-2]), complex
                )
                matrices = {"damping": terms.damping, "dynamic_stiffness": terms.dynamic_stiffness}
                own = {
                    k: self.direct[rows] @ m[..., :6] for k, m in matrices.items() if m is not None
                }
                added[..., :6] = -LinearTerms(**own).impedance(grid.omega, at)
                if terms.excitation is not None:
                    added[..., d:] = self.direct[rows] @ terms.excitation[:, at]
                loads = loads + np.moveaxis(added if leading else added[0], -3, -1)
            return loads

        return self._added(self.moving, dynamic=dynamic)

    def _potential(self, waves: Excitation) -> NDArray:
        """Return all rows (r, d + m, n) of `HullLoads` per motion and wave, without stiffness."""
        key = waves.omega.tobytes() + waves.heading.tobytes()
        if self._in_waves is None or self._in_waves[0] != key:
            terms = self.loads.linearise(self.position[None], waves)
            d, shape = len(self.moving), (len(waves.omega), len(self.position))
            rows = np.zeros((*shape, d + len(waves.heading)), complex)
            if terms.dynamic_stiffness is not None:
                rows[..., :d] = -terms.dynamic_stiffness
            if terms.excitation is not None:
                rows[..., d:] = terms.excitation
            self._in_waves = key, np.moveaxis(rows, 0, -1)
        return self._in_waves[1]

    @cached_property
    def _per_tension(self) -> NDArray:
        """The channels (c, l) per unit tension of the lines, in their mean directions."""
        state, mooring = self.mean.mooring, self.system.mooring
        assert state is not None
        assert mooring is not None
        pull = fairlead_forces(mooring, state.offset)
        pull *= np.isin(mooring.end_b, mooring.points["vessel"])[:, None]
        direction = pull / np.maximum(state.fairlead_tension, 1.0)[:, None]
        fairleads = self.loads.body.displacement(mooring.position[mooring.end_b])
        return self.direct @ np.einsum("la,lar->rl", direction, fairleads)

    def of_lines(self, response: Response) -> ForceChannels:
        """Return the loads of the tensions that the static tangent lacks, along their lines."""
        state = self.mean.mooring
        if state is None:
            return self._added(())
        per_tension = self._per_tension
        lines = np.arange(len(state.fairlead_tension))
        tensions = response.force_channels[0]
        offset = reindex(response.offset, response.dofs, tensions.dofs)
        tangent = state.fairlead_tension + offset @ state.tension_gradient.T

        def dynamic(rows: NDArray, omega: NDArray) -> NDArray:
            assert tensions.dynamic is not None
            return np.einsum("rl,...lgn->...rgn", per_tension[rows], tensions.dynamic(lines, omega))

        return self._added(
            tensions.dofs,
            mean=(tensions.mean[..., lines] - tangent) @ per_tension.T,
            position=per_tension @ (tensions.position[..., lines, :] - state.tension_gradient),
            dynamic=tensions.dynamic and dynamic,
        )

    def _added(self, dofs: tuple[str, ...], **terms) -> ForceChannels:
        c = len(self.names)
        none = ForceChannels(self.names, dofs, np.zeros(c), np.zeros((c, len(dofs))), np.ones(c))
        return replace(none, added=True, **terms)
