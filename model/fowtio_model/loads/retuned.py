"""Estimates of a load and of the rotor speed in a solved load case, for other pitch gains.

The operating point and the linearisation of drag and moorings are kept. The rotor is simulated with
the new gains in a few records, and the change of its best linear approximation closes a loop of low
rank about the solved response. Only differences between two such simulations are used, so that most
of their sampling error cancels (control variates with common random numbers).

Source: Pintelon and Schoukens (2012), chapter 3 (best linear approximation).

Theory: docs/theory/turbine.md#the-search-for-gains
"""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

import numpy as np

from fowtio_model.catalogue import STEEL_EXPONENT
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.channels import LinearOutputs, channel_output_matrix, channel_transfer
from fowtio_model.loads.periodic import Harmonics
from fowtio_model.loads.speed_mixture import SpeedMixture
from fowtio_model.loads.synthesis import synthesised_del
from fowtio_model.system.assemble import System
from fowtio_model.system.closed_loop import FrozenFloater, simulate_pass
from fowtio_model.system.response import Response
from fowtio_model.turbine.control.closed_loop import (
    RotorInWind,
    identify,
    linear_rotor,
    residual_thrust,
    rotor_statistics,
    sample_at_rest,
)
from fowtio_model.turbine.control.controller import RotorController
from fowtio_model.turbine.control.records import RandomRecords
from fowtio_model.turbine.control.response import (
    ROTOR_SIGNALS,
    TO_PITCH_RATE,
    TO_RELATIVE_WIND,
    TO_SLIP,
    TO_VELOCITY,
    TO_WIND,
    NacelleMotion,
    RotorResponse,
)
from fowtio_model.turbine.control.retuning import RetunableController

_SPEED = ROTOR_SIGNALS.index("rotor_speed")
# The inputs of `RotorResponse.at` in the order of the `SENSED` motions, followed by the wind.
_INPUTS = [TO_RELATIVE_WIND, TO_VELOCITY, TO_PITCH_RATE, TO_SLIP, TO_WIND]


class OutputLoop:
    """The spectra of some outputs of a solved load case, as its rotor's gains change by ΔG.

    The change adds the signals a = ΔG v, where v are the rotor's inputs. With the receptances R of
    these inputs and of the outputs y, the new values are v + R_v a and y + R_y a. The outputs thus
    become y + R_y (I − ΔG R_v)⁻¹ ΔG v, and their spectra follow from the cross spectra of y and v.
    """

    def __init__(
        self, outputs: LinearOutputs, response: Response, sensed: np.ndarray, receptance: np.ndarray
    ) -> None:
        """Reduce a response to the `outputs` and the rotor's inputs.

        `sensed` is `System.sensed`, and `receptance` is `FrozenFloater.receptance`.
        """
        excitation = response.excitation
        motion = np.moveaxis(response.motion, -1, 0)  # (frequencies, dofs, inputs)
        per_displacement, per_velocity = sensed
        sensors = per_displacement + 1j * excitation.omega[:, None, None] * per_velocity

        # The rows are the outputs, the sensed motions and the wind, which no motion changes.
        wind = np.zeros_like(motion[:, :1])
        headings = len(excitation.heading)  # the inputs are the waves, and then the wind
        wind[..., headings] = 1.0
        of_outputs = np.moveaxis(channel_transfer(outputs, response), -1, 0)
        per_input = np.hstack([of_outputs, sensors @ motion, wind])
        per_motion = np.hstack(
            [channel_output_matrix(outputs, response), sensors, 0 * sensors[:, :1]]
        )

        weighted = per_input * excitation.stacked(motion.shape[-1]).T[:, None]
        total = weighted @ per_input.conj().mT
        total += per_motion @ response.incoherent @ per_motion.conj().mT
        of_waves = weighted[..., :headings] @ per_input[..., :headings].conj().mT
        self._cross_spectra = np.array([total, total - of_waves])
        self._of_outputs, self._of_inputs = np.hsplit(per_motion @ receptance, [len(outputs.names)])

    def spectra(self, change: np.ndarray) -> np.ndarray:
        """Return the PSDs for a change (frequencies, signals, 5) of `RotorResponse.at`.

        The result (2, outputs, frequencies) has the whole PSDs, and their part without the waves.
        """
        change = change[..., _INPUTS]
        added = np.linalg.solve(np.eye(len(ROTOR_SIGNALS)) - change @ self._of_inputs, change)
        frequencies, outputs, _ = self._of_outputs.shape
        unchanged = np.tile(np.eye(outputs), (frequencies, 1, 1))
        combination = np.dstack([unchanged, self._of_outputs @ added])
        return ((combination @ self._cross_spectra) * combination.conj()).sum(axis=-1).real.mT


class LoadAndSpeed(NamedTuple):
    """The DEL of a load, and the expected maximum of the rotor speed [rad/s]."""

    equivalent_range: float
    maximum_speed: float


class _SimulatedRotor(NamedTuple):
    """What the estimates take from the rotor with one set of gains."""

    gains: np.ndarray  # those of `RotorResponse.at`
    speed_levels: np.ndarray  # rad/s, equally probable speeds with the hub at rest
    maximum_speed: float  # rad/s; in steady wind it is the steady speed


class RetunedCase:
    """A solved load case, in which other pitch gains can be tried within milliseconds."""

    def __init__(
        self,
        *,
        outputs: LinearOutputs,
        response: Response,
        system: System,
        periodic: Harmonics | None,
        solved: LoadAndSpeed,
        wind: RotorInWind,
        rotor: RotorResponse,
        records: RandomRecords | None,
        duration: float,
    ) -> None:
        """Keep what the estimates need of a load case.

        Parameters
        ----------
        outputs : LinearOutputs
            The load, followed by the rotor speed.
        response, rotor : Response, RotorResponse
            The solution, and the linear rotor that it contains.
        system : System
            The floater with its linearised turbine.
        periodic : Harmonics or None
            The periodic part of the load.
        solved : LoadAndSpeed
            The results of the analysis, which the estimates reproduce for the same gains.
        wind : RotorInWind
            The rotor with these gains.
        records : RandomRecords or None
            Those in which it is simulated. None stands for steady wind, where its tangent is used.
        duration : float
            Reference period of the maximum [s].
        """
        self._omega = response.excitation.omega
        self._periodic = periodic
        self._solved = solved
        self._wind = wind
        self._records = records
        self._duration = duration
        self._rotor = rotor
        self._floater = FrozenFloater(response, rotor)
        self._loop = OutputLoop(outputs, response, system.sensed, self._floater.receptance(rotor))
        self._turbine = system.linear_turbine

        self._given = self._rotor_with(wind.rotor.controller)
        (linear_psd, self._speed_psd), (of_wind, _) = self._loop.spectra(0 * self._given.gains)
        self._equivalent_range = self._del(linear_psd, of_wind, self._given)

    def __call__(self, tuned: RotorController) -> LoadAndSpeed:
        """Estimate the results with other gains; raise ValueError if the simulation diverges."""
        rotor, given, solved = self._rotor_with(tuned), self._given, self._solved
        if not np.isfinite(rotor.gains).all():
            raise ValueError("it diverges")
        (load_psd, speed_psd), (of_wind, _) = self._loop.spectra(rotor.gains - given.gains)
        equivalent_range = self._del(load_psd, of_wind, rotor)
        factor = equivalent_range / self._equivalent_range if self._equivalent_range else 1.0

        rise = rotor.maximum_speed - given.maximum_speed
        # The tangent's maximum exceeds its steady speed by a multiple of σ.
        if self._records is None:
            variances = np.array([speed_psd, self._speed_psd]) @ integration_weights(self._omega)
            std_ratio = np.sqrt(variances[0] / variances[1]) if variances[1] else 1.0
            rise += (std_ratio - 1) * (solved.maximum_speed - given.maximum_speed)
        return LoadAndSpeed(factor * solved.equivalent_range, solved.maximum_speed + rise)

    def _del(self, linear_psd: np.ndarray, of_wind: np.ndarray, rotor: _SimulatedRotor) -> float:
        """Return the DEL of the load from its PSD, and from the part of that without the waves.

        The more the rotor speed varies, the nearer the blade passing comes to a resonance of the
        tower. This changes the mean PSD, and concentrates the damage in bursts.
        """
        omega, turbine = self._omega, self._turbine
        factors = np.ones((1, len(omega)))
        if self._records is not None:
            levels = turbine.speed_levels + (rotor.speed_levels - self._given.speed_levels)
            factors = turbine.wind_at_rotor_speeds(omega, levels)
        mean = factors.mean(axis=0)
        psd = (linear_psd + (mean - 1) * of_wind)[None]
        mixture = SpeedMixture(omega, psd, mean * of_wind[None], factors / mean)
        bursts = mixture.damage_factor([STEEL_EXPONENT])
        return (bursts * synthesised_del(psd, omega, STEEL_EXPONENT, self._periodic)).item()

    def _rotor_with(self, tuned: RotorController) -> _SimulatedRotor:
        """Simulate the rotor with some gains, or linearise it in steady wind."""
        wind = replace(self._wind, rotor=self._wind.rotor.with_pitch_gains(tuned))
        nacelle = self._nacelle_with(tuned)
        if (records := self._records) is None:
            steady, rotor = linear_rotor(wind, self._omega)
            gains = replace(rotor, nacelle=nacelle).at(self._omega)
            return _SimulatedRotor(gains, steady[[_SPEED]], float(steady[_SPEED]))

        # The rotor with the hub at rest gives the motion, in which it is then simulated again.
        at_rest = sample_at_rest(wind, records)
        rotor = identify(at_rest, nacelle)
        moved = self._floater.with_rotor(rotor)
        thrust = residual_thrust(at_rest, rotor)
        moving = simulate_pass(wind, moved, rotor, records, thrust, at_rest.probed)

        signals = rotor_statistics(moving)
        above, _ = signals.deviations(self._duration, np.ones(len(ROTOR_SIGNALS)))
        return _SimulatedRotor(
            gains=identify(moving, nacelle).at(self._omega),
            speed_levels=at_rest.means[:, _SPEED].mean() + at_rest.speed_levels(),
            maximum_speed=float(signals.mean[_SPEED] + above[_SPEED]),
        )

    def _nacelle_with(self, tuned: RotorController) -> NacelleMotion:
        """Return the nacelle with the linear loop that holds above the simulated frequencies."""
        nacelle, wind = self._rotor.nacelle, self._wind
        if nacelle.controller is None:
            return nacelle
        _, pitch, _ = wind.rotor.approximate_state(np.array(wind.speed))
        linearised = RetunableController(
            controller=wind.rotor.controller,
            omega=self._omega,
            response=nacelle.controller(self._omega),
            pitch=float(pitch),
            wind=wind.speed,
        )
        return replace(nacelle, controller=lambda omega: linearised(tuned))
