"""The cyclic blade pitch as an input of the linear equations, and the moments that it controls.

Theory: docs/theory/methods.md#individual-blade-pitch
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio_model.dynamics.dofs import reindex
from fowtio_model.loads.channels import LinearOutputs
from fowtio_model.state_space.equations import LinearEquations, turbine_loads
from fowtio_model.turbine.structure.kinematics import ROOT_CHANNELS, multi_blade_rows

CYCLIC_PITCH = {"blade_pitch_cosine": "rad", "blade_pitch_sine": "rad"}
"""The factors of cos ψ and sin ψ in the pitch of a blade at the azimuth ψ."""
ROTOR_MOMENTS = ("tilt_moment", "yaw_moment")
"""The same factors in the out-of-plane moment at its root."""
_EDGE, _FLAP = (multi_blade_rows([name], ("cosine", "sine")) for name in ROOT_CHANNELS)


def with_cyclic_pitch(
    equations: LinearEquations, direct: np.ndarray | float = 0.0
) -> LinearEquations:
    """Return equations of an operating blade model, with the `CYCLIC_PITCH` after the winds.

    `direct` (channels, 2) is what the channels have per unit of it beside the turbine's loads.
    """
    system = equations.system
    turbine = system.linear_turbine
    wind_lag = equations.wind_lag

    def loads(omega: np.ndarray) -> np.ndarray:
        return turbine_loads(system, equations.outputs, turbine.cyclic_pitch_loads(omega))

    (steady,) = loads(np.zeros(1)).real

    def lag(omega: np.ndarray) -> np.ndarray:
        assert wind_lag is not None
        return np.dstack([wind_lag(omega), loads(omega) - steady])

    constant = steady.copy()
    constant[len(equations.dofs) :] += direct
    return replace(
        equations,
        winds=equations.winds | CYCLIC_PITCH,
        steady_wind_loads=np.hstack([equations.steady_wind_loads, constant]),
        effective_wind=np.append(equations.effective_wind, turbine.cyclic_pitch_wind),
        wind_lag=lag if wind_lag else None,
    )


def rotor_moments(blade: LinearOutputs, dofs: Sequence[str], pitch: float) -> LinearOutputs:
    """Return the `ROTOR_MOMENTS`, given the three parts of the `blade`'s root moments.

    At the mean `pitch` θ [rad], the out-of-plane moment is flap cos θ - edge sin θ. A pitch that is
    among the `dofs` also has its `turned_axes` here.
    """
    weights = np.kron([-np.sin(pitch), np.cos(pitch)], np.eye(2))
    moments = blade.select([*_EDGE, *_FLAP]).combined(ROTOR_MOMENTS, weights)
    per_collective = turned_axes(blade, pitch, ROTOR_MOMENTS)[:, :1]
    per_dof = reindex(per_collective, ("blade_pitch",), tuple(dofs))
    return replace(moments, position=moments.position + per_dof)


def turned_axes(blade: LinearOutputs, pitch: float, channels: Sequence[str]) -> np.ndarray:
    """Return the direct terms (channels, 3) of the collective, cosine and sine pitch.

    Only the `ROTOR_MOMENTS` have them. The derivative of flap cos θ - edge sin θ by the pitch θ is
    the negative in-plane moment, whose mean parts follow from the `blade` at the mean `pitch`.
    """
    edge, flap = ROOT_CHANNELS
    means = blade.select([edge, *_EDGE, flap, *_FLAP]).mean.reshape(2, 3)
    collective, cosine, sine = np.array([np.cos(pitch), np.sin(pitch)]) @ means
    per_pitch = -np.array([[cosine, collective, 0.0], [sine, 0.0, collective]])
    return reindex(per_pitch, ROTOR_MOMENTS, tuple(channels), 0)
