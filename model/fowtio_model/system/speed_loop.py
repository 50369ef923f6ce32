"""The loop from blade pitch to generator speed on the floater, and its stability margins.

The loop is broken at the output of the PI controller. The torque control and the feedback of the
nacelle motion remain closed, so a factor on the loop gain is a factor on the PI gains.

Source: Åström and Murray (2008), chapter 9.

Theory: docs/theory/turbine.md#poles-margins-and-tuning
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.blocks import Block
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import platform_matrix, reindex
from fowtio_model.dynamics.modes import Modes
from fowtio_model.system.assemble import FreeFloater, MeanPosition, System
from fowtio_model.turbine.control.tangent import SENSED, TangentRotor

_FREQUENCIES = np.geomspace(0.005, 120.0, 360)  # over the frequency scale of the hull
_REFINEMENTS = 5
_LARGEST_TURN = 0.3  # rad, of a phase between neighbouring frequencies
_RESTING = 1e-6  # rad/s
_NEARLY_REAL = 0.3  # imaginary part of a pole over its magnitude
_SAME_POLE = 0.03  # relative distance between a natural mode and its pole in one state matrix


@dataclass(frozen=True, eq=False, kw_only=True)
class Margins:
    """The loop gain L at one wind speed, and its distances from instability.

    Attributes
    ----------
    omega, gain : (frequencies,) arrays
        Frequencies [rad/s] and the complex L. The closed loop has the denominator 1 + L.
    stable : bool
        By the Nyquist criterion, if the floater is stable with constant blade pitch and torque.
    """

    omega: np.ndarray
    gain: np.ndarray
    stable: bool

    __repr__ = brief_repr

    @property
    def modulus(self) -> tuple[float, float]:
        """The least distance of L from -1, negative if the loop is unstable, and its frequency.

        This is the modulus margin of the loop gain L in the Nyquist plot.
        """
        # The nearest point may lie between two frequencies, so -1 is projected on each segment.
        start = 1 + self.gain[:-1]
        step = np.diff(self.gain)
        along = np.clip(-(start * step.conj()).real / np.maximum(abs(step) ** 2, 1e-300), 0, 1)
        distance = np.abs(start + along * step)
        k = distance.argmin()
        return float(distance[k] if self.stable else -distance[k]), float(self.omega[k])

    @property
    def critical_factors(self) -> list[tuple[float, float]]:
        """Each factor on the PI gains that puts a pole on the imaginary axis, and its frequency."""
        crossings = self._where_zero(self.gain.imag)
        return [(-1 / gain.real, omega) for gain, omega in crossings if gain.real < 0]

    @property
    def gain_margin(self) -> float:
        """The critical factor that is nearest to 1 by its ratio; infinite without any."""
        factors = (factor for factor, _ in self.critical_factors)
        return min(factors, key=lambda factor: abs(np.log(factor)), default=np.inf)

    @property
    def phase_margin(self) -> float:
        """The least angle [rad] between -1 and L where |L| is 1, negative if it is unstable."""
        crossings = self._where_zero(np.abs(self.gain) - 1)
        angle = min((abs(np.angle(-gain)) for gain, _ in crossings), default=np.inf)
        return float(angle if self.stable else -angle)

    def _where_zero(self, values: np.ndarray) -> list[tuple[complex, float]]:
        """Return L and the frequency wherever values (frequencies,) change their sign."""
        k = np.flatnonzero(values[:-1] * values[1:] < 0)
        at = k + values[k] / (values[k] - values[k + 1])  # fractional index of each zero
        gain, omega = (np.interp(at, np.arange(len(values)), x) for x in (self.gain, self.omega))
        return list(zip(gain.tolist(), omega.tolist(), strict=True))


class SpeedLoop:
    """The floater and its rotor at a steady operating point, for any controller and any drag."""

    def __init__(self, system: System, mean: MeanPosition, tangent: TangentRotor) -> None:
        self._floater = FreeFloater(system, mean)
        self._rotor = tangent.loop(closed=False)
        self._sensed = reindex(system.sensed, system.dofs, self._floater.dofs)

    def plant(self, omega: np.ndarray, drag_damping: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the open-loop response of floater and rotor, with a drag damping (6, 6).

        Returns
        -------
        transfer : (frequencies, 4, 2) complex array
            The `MEASURED` signals per unit of the `CONTROLS`, blade pitch and generator torque.
        phase : (frequencies,) complex array
            The phase factor of the determinant of the equations, whose zeros are the poles.
        """
        dofs = self._floater.dofs
        s = 1j * omega[:, None, None]

        # The floater: the `SENSED` motions per unit of the rotor signals, such as the thrust.
        impedance = np.add(*self._floater.impedances(omega))[:, : len(dofs)]
        z_motion, z_signals = np.split(impedance, [len(dofs)], axis=2)
        z_motion = z_motion + s * platform_matrix(dofs, drag_damping)
        per_displacement, per_velocity = self._sensed
        sensed = -(per_displacement + s * per_velocity) @ np.linalg.solve(z_motion, z_signals)

        # The rotor: its signals follow the controls, and the motions that they cause themselves.
        d_sensed, d_controls = np.split(self._rotor(omega), [len(SENSED)], axis=2)
        coupling = np.eye(sensed.shape[2]) - d_sensed @ sensed
        signals = np.linalg.solve(coupling, d_controls)

        # The generator speed is the rotor speed plus the slip, which is the last sensed motion.
        sensors, slip = np.split(sensed @ signals, [-1], axis=1)
        rotor_speed = signals[:, :1]
        phase = np.linalg.slogdet(z_motion).sign * np.linalg.slogdet(coupling).sign
        return np.concatenate([rotor_speed + slip, sensors], axis=1), phase

    def margins(self, controller: Block, drag_damping: np.ndarray) -> Margins:
        """Return the loop gain and the stability of a controller, with a drag damping (6, 6).

        The controller C maps the `MEASURED` signals to the `CONTROLS`. With the plant P, the loop
        gain follows from 1 + L = det(I - C P) / det(I - C₀ P), where C₀ lacks the PI controller.
        """
        new_omega = self._floater.system.hydro.frequency_scale * _FREQUENCIES
        omega = np.empty(0)
        determinants = np.empty((3, 0))  # of the closed loop, the broken loop and the plant
        for _ in range(_REFINEMENTS):
            plant, plant_phase = self.plant(new_omega, drag_damping)
            new_determinants = [*_determinants(controller(new_omega), plant), plant_phase]
            omega, order = np.unique(np.append(omega, new_omega), return_index=True)
            determinants = np.hstack([determinants, new_determinants])[:, order]

            # However narrow a resonance is, the phase of a determinant turns there: refine it.
            coarse = np.abs(_turns(determinants)).max(axis=0) > _LARGEST_TURN
            if not coarse.any():
                break
            new_omega = np.linspace(omega[:-1][coarse], omega[1:][coarse], 9)[1:-1].ravel()
        closed, broken, _ = determinants
        return _margins(omega, closed, broken)


def margins_on_grid(omega: np.ndarray, controller: np.ndarray, plant: np.ndarray) -> Margins:
    """Return the margins from the responses of a controller and of `SpeedLoop.plant`.

    Both are given at frequencies omega [rad/s], which must resolve the resonances of the plant.
    """
    return _margins(omega, *_determinants(controller, plant))


def _determinants(controller: np.ndarray, plant: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return det(I - C P) of the closed loop, and the same without the PI controller."""
    without_pi = controller.copy()
    without_pi[:, 0, 0] = 0.0  # from generator speed to blade pitch
    closed, broken = np.linalg.det(np.eye(2) - np.array([controller, without_pi]) @ plant)
    return closed, broken


def _turns(values: np.ndarray) -> np.ndarray:
    """Return the changes of phase [rad] of values (..., frequencies) between the frequencies."""
    return np.angle(values[..., 1:] / values[..., :-1])


def _margins(omega: np.ndarray, closed: np.ndarray, broken: np.ndarray) -> Margins:
    """Return loop gain and stability from the determinants of the closed and the broken loop."""
    # Nyquist criterion: over all frequencies, an integrator adds a quarter of a turn to the
    # phase of the closed loop's determinant, and each unstable pole takes half a turn.
    stable = _turns(closed).sum() > -np.pi / 4
    return Margins(omega=omega, gain=closed / broken - 1, stable=bool(stable))


def speed_mode(floater: FreeFloater, modes: Modes) -> tuple[float, float]:
    """Return the frequency [rad/s] and the damping ratio of the mode of the rotor speed.

    Its pole is the one, apart from those of the natural `modes`, in which the pitch integrator
    participates most. If that pole is nearly real, it forms an overdamped pair with the pole in
    which the rotor speed participates most. An unstable pole is not paired.
    """
    # The poles of floater and closed-loop rotor, with the added mass of one typical frequency.
    rotor = floater.system.rotor_response.states if floater.system.rotor_response else None
    assert rotor is not None
    typical_omega = floater.system.hydro.frequency_scale / 3
    poles, shapes = np.linalg.eig(floater.state_matrix(rotor, typical_omega))

    of_rotor = slice(-len(rotor.states), None)  # the states of the rotor come last
    share = np.where(_is_natural(poles, modes), 0.0, _participation_factors(shapes)[of_rotor])
    share_by_state = dict(zip(rotor.states, share, strict=True))
    slow = poles[share_by_state["pitch_integrator"].argmax()]
    fast = poles[share_by_state["rotor_speed"].argmax()]
    if abs(slow) < _RESTING:  # near rated wind speed the integrator can be at its limit
        slow = fast

    pole = fast if fast.real > 0 else slow
    if pole.real > 0 or abs(pole.imag) > _NEARLY_REAL * abs(pole):
        return float(abs(pole)), float(-pole.real / abs(pole))
    # An overdamped pair has ω = √(s₁ s₂) and ζ = (|s₁| + |s₂|) / 2ω. Magnitudes are taken because,
    # with high gains, the fast pole joins that of the speed filter and becomes complex.
    frequency = float(np.sqrt(abs(slow * fast)))
    return frequency, float((abs(slow) + abs(fast)) / (2 * frequency))


def _participation_factors(eigenvectors: np.ndarray) -> np.ndarray:
    """Return the share (states, poles) of each state in each pole, from the right eigenvectors."""
    left_eigenvectors = np.linalg.inv(eigenvectors).T
    participation = np.abs(eigenvectors * left_eigenvectors)
    return participation / participation.sum(axis=0)


def _is_natural(poles: np.ndarray, modes: Modes) -> np.ndarray:
    """Return whether each pole is close to the pole ω (√(ζ² - 1) - ζ) of a natural mode."""
    ratio = modes.damping_ratio
    natural_poles = modes.frequency * (np.sqrt(ratio**2 - 1 + 0j) - ratio)
    return np.abs(poles[:, None] / natural_poles - 1).min(axis=1) < _SAME_POLE
