"""The closed-loop simulation of each load case, in a reference sea that similar seas share.

Waves act on the rotor through the velocity of the hub. Its standard deviation is divided into
levels, and the load cases of one level share a long-crested JONSWAP sea that moves the hub as much.
The rule uses the operating point and the sea of one load case only.

In steady wind, the tangent of the rotor suffices unless the waves take the controller across a
switch. The rotor is then simulated in the sea of the load case itself.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple, cast

import numpy as np

from fowtio.analysis.frequencies import load_case_grid
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import point_channels
from fowtio.analysis.turbine_point import ControlledPoint
from fowtio.cache import content_key, disk_cached
from fowtio.errors import ModelError
from fowtio.progress import log
from fowtio_model import fourier
from fowtio_model.catalogue import STEEL_EXPONENT
from fowtio_model.dynamics.excitation import calm, wave_headings
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import SeaState, directional_spectrum, moments
from fowtio_model.hydro.coefficients import most_parallel_heading
from fowtio_model.hydro.drag.linearisation import linear_drag_model
from fowtio_model.loads.channels import channel_response, response_spectra
from fowtio_model.loads.rotating import RotatingLoads
from fowtio_model.loads.statistics import ESTIMATES, statistics
from fowtio_model.mooring.channels import is_tension
from fowtio_model.reuse import read_only
from fowtio_model.system.closed_loop import (
    RotorSimulation,
    replicates,
    simulated_part,
    solve_closed_loop,
    summarise,
)
from fowtio_model.system.response import Response, solve
from fowtio_model.turbine.control.closed_loop import Sample, tangent_errors
from fowtio_model.turbine.control.records import STEP, STEPS
from fowtio_model.turbine.control.response import NACELLE_VELOCITY, RotorResponse

# Width of a level: the smaller of two fractions. validation/scripts/rotor_sampling.py --seas
# prints the error that follows.
_OF_TIP_SPEED, _OF_TURBULENCE = 0.005, 0.4
# Peak periods over 2π/sqrt(g/L), which is 10 s for OC4. The two lowest levels prefer the first.
_PERIODS = (1.0, 0.65, 1.4)
_MILD_HEIGHT = 0.15  # of the length scale L: the highest reference sea of the lowest level
# Of σ, the error of the tangent above which the rotor is simulated in steady wind. Most of it is
# uncorrelated with the waves, and then changes σ by half its square.
_TANGENT_TOLERANCE = 0.2
_STALLED = 0.5  # mean rotor speed in waves, over that in still water
_TRIED_TOGETHER = 64  # load cases, whose records are simulated side by side


class _HubVelocity(NamedTuple):
    std: float  # m/s
    omega: float  # rad/s, its mean frequency
    wave_height: float  # m, Hs of the waves that cause it


@dataclass(frozen=True, eq=False)
class RotorSimulator:
    """Simulates the rotor of an operating point, once per reference sea.

    The frequencies omega (n,) [rad/s] must not depend on a load case.
    """

    model: Model
    point: OperatingPoint
    controlled: ControlledPoint
    omega: np.ndarray
    settings: Settings
    _nacelle_raos: dict[tuple[float, ...], np.ndarray] = field(default_factory=dict)

    def shared(self, seas: Sequence[SeaState]) -> RotorSimulation:
        """Return the simulation in the `reference_sea`, which load cases with similar seas share.

        Seas that have no reference sea are simulated themselves.
        """
        sea = self.reference_sea(seas)
        if sea is None:
            return self.simulate(seas)
        key = sea.significant_height, sea.peak_period, self.settings.linear
        if key not in self.point.simulations:
            self.point.simulations[key] = read_only(self.simulate([sea]))
        return self.point.simulations[key]

    def reference_sea(self, seas: Sequence[SeaState]) -> SeaState | None:
        """Return a JONSWAP sea that moves the hub about as fast as the seas of a load case do.

        The hub velocity is rounded, so that similar load cases can share one rotor simulation. The
        result is None if the reference sea would be over twice as high as the given `seas`.
        """
        rotor = self.controlled.rotor_and_controller
        hydro = self.point.system.hydro

        # The σ of the hub velocity is divided into levels of equal width. The target is the root
        # mean square of the interval from level × width to (level + 1) × width.
        tip_speed = rotor.controller.torque.rated_speed * rotor.performance.radius
        width = min(_OF_TIP_SPEED * tip_speed, _OF_TURBULENCE * self.controlled.wind_std)
        actual = self._hub_velocity(seas)
        level = int(actual.std / width)
        target_std = width * np.sqrt(level**2 + level + 1 / 3)

        # The candidates have a few peak periods around the hull's typical one (10 s for OC4).
        period = 2 * np.pi / hydro.frequency_scale
        heading = most_parallel_heading(hydro, self.point.operation.wind_heading)
        candidates = [
            SeaState(
                significant_height=1.0, peak_period=period * factor, gamma=2.0, heading=heading
            )
            for factor in _PERIODS
        ]
        if level > 1:  # in large motions, prefer the sea that moves the hub at a similar frequency
            candidates.sort(key=lambda sea: abs(self._hub_velocity([sea]).omega - actual.omega))

        # The velocity is proportional to the wave height, which is 1 m in the candidates. The first
        # that reaches the target at an acceptable height is taken. At the lowest level, the first
        # is always taken, with its height limited to that of a mild sea.
        for sea in candidates:
            height = target_std / max(self._hub_velocity([sea]).std, 1e-9)
            if level == 0:
                height = min(height, _MILD_HEIGHT * hydro.length_scale)
            if level == 0 or height < 2 * actual.wave_height:
                return replace(sea, significant_height=height)
        return None

    def beyond_tangent(self, seas_of_cases: Sequence[Sequence[SeaState]]) -> Iterator[bool]:
        """Yield for the seas of each load case whether the tangent fails in one record of them."""
        step = STEP * self.controlled.rotor_and_controller.time_scale
        harmonics = fourier.harmonics(STEPS, step)
        for start in range(0, len(seas_of_cases), _TRIED_TOGETHER):
            batch = seas_of_cases[start : start + _TRIED_TOGETHER]
            motion = np.stack([self._nacelle_motion(seas, harmonics) for seas in batch], axis=-1)
            errors = np.zeros(len(batch))
            if motion.any():
                errors = tangent_errors(self.point.rotor_in_wind, motion, step)
            yield from errors > _TANGENT_TOLERANCE

    def _nacelle_motion(self, seas: Sequence[SeaState], harmonics: np.ndarray) -> np.ndarray:
        """Return the amplitudes (harmonics, 3) of the `NacelleMotion.sensors` in a fixed record."""
        headings = tuple(wave_headings(seas))
        spectrum = directional_spectrum(seas, self.omega, np.array(headings))
        if not spectrum.any():
            return np.zeros((len(harmonics), 3))
        waves = fourier.spectral_amplitudes(harmonics, self.omega, spectrum.T)
        waves = waves * fourier.random_phasors(np.random.default_rng(0), waves.shape)
        raos = fourier.interpolated(harmonics, self.omega, self._nacelle_rao(headings))
        return (raos @ waves[..., None])[..., 0]

    def _nacelle_rao(self, headings: tuple[float, ...]) -> np.ndarray:
        """Return the RAOs (frequencies, 3, headings) of the `NacelleMotion.sensors`.

        They are those of small waves without drag and line dynamics, so that all seas of equal
        headings share them.
        """
        system = self.point.system

        def raos() -> np.ndarray:
            no_waves = calm(self.omega, headings)
            static_lines = system.mooring and replace(system.mooring, dynamics=None)
            linear = replace(system, mooring=static_lines)
            rao = solve(linear, self.point.mean, no_waves, self.settings, drag="none").to_wave
            return self._at_rest.nacelle.sensors(self.omega, system.dofs) @ np.moveaxis(rao, 0, -1)

        if headings not in self._nacelle_raos:
            self._nacelle_raos[headings] = disk_cached("nacelle_raos", self._key(headings), raos)
        return self._nacelle_raos[headings]

    def _hub_velocity(self, seas: Sequence[SeaState]) -> _HubVelocity:
        """Return the statistics of the hub velocity along the shaft that the seas cause."""
        headings = tuple(wave_headings(seas))
        spectrum = directional_spectrum(seas, self.omega, np.array(headings))
        gains = np.abs(self._nacelle_rao(headings)[:, NACELLE_VELOCITY].T) ** 2
        velocity_spectrum = (spectrum * gains).sum(axis=0)
        m0, m1 = moments(velocity_spectrum, self.omega, (0, 1))
        height = 4 * np.sqrt(np.trapezoid(spectrum.sum(axis=0), self.omega))
        return _HubVelocity(std=np.sqrt(m0), omega=m1 / max(m0, 1e-300), wave_height=float(height))

    def _key(self, *inputs: object) -> str | None:
        drag = self.model.options.drag_model
        return self.point.key and content_key(
            self.point.key, drag, self.omega, self.settings.linear, inputs
        )

    @property
    def _at_rest(self) -> RotorResponse:
        assert self.point.system.rotor_response is not None
        return self.point.system.rotor_response

    def simulate(self, seas: Sequence[SeaState]) -> RotorSimulation:
        """Simulate the rotor on the floater in the first-order waves of given seas."""
        log.info(f"simulating the rotor at {self.point.label}")

        def simulate_for_cache() -> RotorSimulation:
            # The disk cache omits what belongs to the operating point; it is restored below.
            whole = self._simulate(seas)
            none = cast(Any, None)
            return replace(whole, wind=none, response=replace(whole.response, nacelle=none))

        simulation = disk_cached("simulation", self._key(seas), simulate_for_cache)
        response = replace(simulation.response, nacelle=self._at_rest.nacelle)
        return replace(simulation, wind=self.point.rotor_in_wind, response=response)

    def _simulate(self, seas: Sequence[SeaState]) -> RotorSimulation:
        """Iterate the rotor simulation with the floater's response, without the cache.

        The rotor is simulated in time in random records of wind and waves, and the floater is
        solved in the frequency domain. The start is the rotor response with a fixed hub
        (`_at_rest`).
        """
        point = self.point
        controlled = self.controlled
        settings = self.settings
        excitation = point.excitation(self.omega, seas)
        drag = linear_drag_model(self.model.options.drag_model)

        def solve_with(rotor: RotorResponse) -> Response:
            system = replace(point.system, rotor_response=rotor)
            return solve(system, point.mean, excitation, settings, drag=drag)

        wind = point.rotor_in_wind
        records = wind.records(excitation, controlled.realisations, settings.seed)
        solution = solve_closed_loop(wind, records, solve_with, self._at_rest)
        simulation = summarise(solution, int(STEEL_EXPONENT))
        if simulation.signals.mean[0] < _STALLED * controlled.means[0]:
            raise ModelError(
                f"at {point.label}, the motion in the waves stalls the rotor, which then stops."
                " Lower the generator torque (VS_RtTq), or give more wind."
            )
        if not settings.standard_errors:
            return simulation
        errors = self._standard_errors(simulation, solution.sample, solve_with(solution.rotor))
        return replace(simulation, standard_error=errors)

    def _standard_errors(
        self, simulation: RotorSimulation, sample: Sample, full_response: Response
    ) -> dict[str, np.ndarray]:
        """Estimate the errors of the statistics that the finite number of random records causes.

        The statistics are computed again for replicates, which are reweightings of the simulated
        records in `sample`; the standard error is their σ. The result maps each channel to the
        errors of its `ESTIMATES` (mean, σ, DEL and extremes).
        """
        point = self.point
        outputs = replace(point.outputs, lag=None)

        # Only the response to the inputs of the simulation, the waves and the wind speed over the
        # rotor, varies between replicates. The rest of the spectra is constant. `statistics` adds
        # the spectra of `RotatingLoads` to those of the response, so the rest is passed as such.
        simulated = simulated_part(full_response, simulation.response)
        constant_spectra = response_spectra(point_channels(point, full_response), full_response)
        constant_spectra -= response_spectra(channel_response(point.outputs, simulated), simulated)
        rotating = RotatingLoads(
            spectra=np.maximum(constant_spectra, 0.0), periodic=None, lines=0 * constant_spectra
        )

        # Each replicate also has an error in the mean rotor signals, such as speed and thrust. This
        # shifts the equilibrium, and the means by `mean_per_signal` (channels, signals) per unit.
        mean_per_signal = point.static_gains
        replicated = replicates(simulation, sample, full_response)
        replicate_estimates = []
        for (response, rotor), signal_error in zip(
            replicated, self.controlled.mean_errors, strict=True
        ):
            mean_shift = mean_per_signal @ signal_error
            shifted = replace(outputs, mean=outputs.mean + mean_shift)
            replicate = statistics(
                shifted,
                response,
                self.settings.duration,
                rotor=rotor,
                rotating=rotating,
                rainflow=False,
            )
            # Mean tensions are taken from the response, not from the outputs, so they are shifted
            # here. The padding is for the resultants, which follow the channels.
            tension_shift = np.pad(
                mean_shift * is_tension(outputs.names), (0, len(replicate.cross_moments))
            )
            replicate = replace(replicate, mean=replicate.mean + tension_shift)
            replicate_estimates.append([getattr(replicate, name) for name in ESTIMATES])
        errors = np.std(replicate_estimates, axis=0)  # (estimates, channels)
        return dict(zip(replicate.names, errors.T, strict=True))


def rotor_simulations(
    model: Model,
    point: OperatingPoint,
    cases: Sequence[LoadCase],
    settings: Settings,
    *,
    tangent: bool = False,
) -> Iterator[RotorSimulation | None]:
    """Yield the closed-loop rotor simulation for each load case of one operating point.

    Load cases with similar seas get the same simulation. A load case gets None without a
    controller, and in a steady wind in which the tangent of the rotor holds or is asked for.

    Raises
    ------
    ModelError
        The floater has no solution in a reference sea.
    """
    if point.controlled is None or (tangent and not point.controlled.wind_std):
        yield from [None] * len(cases)
        return
    omega = load_case_grid(point, (), settings)
    simulator = RotorSimulator(model, point, point.controlled, omega, settings)
    beyond_tangent = simulator.beyond_tangent([case.seas for case in cases])
    for case in cases:
        try:
            if point.controlled.wind_std:
                yield simulator.shared(case.seas)
            else:
                yield simulator.simulate(case.seas) if next(beyond_tangent) else None
        except ValueError as error:
            raise ModelError(
                f"load case {case.name!r}: the rotor simulation failed; check the load case, the"
                f" controller and the moorings: {error}"
            ) from None
