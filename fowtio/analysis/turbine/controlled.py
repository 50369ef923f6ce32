"""The turbine of a deck with the controller that the deck names."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from pathlib import Path

import numpy as np

from fowtio.analysis.turbine.linearised import linearised_rotor
from fowtio.deck.aerodyn import read_dynamic_inflow, read_rotor
from fowtio.deck.blade import flap_mode
from fowtio.deck.deck import Deck
from fowtio.deck.servodyn import VariableSpeed
from fowtio.errors import FormatError, OperatingPointError
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio.study.case import LinearisationEntry
from model.aero.blade_element import blade_performance, wind_sensitivity
from model.aero.dynamic_inflow import DynamicInflow
from model.aero.performance import (
    RotorDerivatives,
    RotorPerformance,
    performance_in_turbulence,
    rotor_derivatives,
    rotor_performance,
    spinning_inertia,
)
from model.dynamics.excitation import EffectiveWind, Excitation
from model.environment.rotor_wind import RotorSensitivity, rotor_sensitivity, rotor_spectra
from model.environment.wind import WindState, standard_deviation
from model.linearisation.rotor import performance_through
from model.rotor.closed_loop import (
    Floater,
    Records,
    RotorInWind,
    RotorStatistics,
    linear_rotor,
    random_records,
    rotor_statistics,
    rotors_at_rest,
    signal_deviations,
    solve_controlled,
)
from model.rotor.controller import PASS, RotorController, TorqueControl
from model.rotor.response import ROTOR_SIGNALS, NacelleMotion, RotorResponse, turbine_with_signals
from model.rotor.simulation import ControlledRotor
from model.structure.turbine import TurbineMatrices
from model.system.assemble import MeanPosition, System
from model.system.response import Response, prepare, solve

_STEP, _DURATION = 0.5, 600.0  # of the simulations [s]
_RECORDS = 240  # simulated together, at least _FEWEST for each operating point
_FEWEST, _MOST = 16, 80
_TOLERANCE = 1e-2  # of the floater's drag coefficients, as in tables of states
_PASSES = 2  # simulations on the moving floater: a third changes loads by less than 0.5 %
_OMEGA = 2 * np.pi * np.geomspace(3e-4, 2.0, 400)


def deck_rotor(
    deck: Deck,
    table: Path | None = None,
    loads: str = "blades",
    inflow: str = "deck",
    linearisations: Sequence[LinearisationEntry] = (),
) -> ControlledRotor | None:
    """Rotor of a deck with its controller.

    Parameters
    ----------
    table : Path, optional
        Rotor performance table, for OpenFAST's simple variable-speed control, which names none.
    loads : {"blades", "table"}
        Whether thrust and torque come from AeroDyn's blades, if its files are there, or from the
        controller's rotor table.
    inflow : {"deck", "dynamic", "equilibrium"}
        Whether the wake follows with a delay: as AeroDyn's file says, always, or never.
    linearisations : sequence of LinearisationEntry
        In wind, with the generator free. Thrust and torque are theirs about their operating points.

    Returns
    -------
    ControlledRotor or None
        None when the deck has no controller that can be read, or its rotor table is missing.
    """
    elastodyn = read_input(deck.elastodyn.path)
    ratio = elastodyn.number("GBRatio", 1.0)
    if deck.has_controller:
        controller, table = deck.servodyn.discon.controller, deck.servodyn.discon.performance_file
    elif table is not None and deck.has_torque_curve:
        pitch = np.radians(elastodyn.number("BlPitch(1)"))
        controller = _torque_curve_control(deck.servodyn.torque_curve, ratio, pitch)
    else:
        return None
    structure = deck.elastodyn.structure
    generator = elastodyn.number("GenIner", 0.0) * ratio**2
    radius, density = structure.rotor.diameter / 2, deck.air_density
    known = table and rotor_performance(read_rotor_table(table), radius, density)
    blades = _blade_performance(deck) if loads == "blades" or known is None else None
    if known is None and blades is None:
        return None
    performance = known if blades is None else blades
    if linearisations:
        points = [linearised_rotor(entry, deck) for entry in linearisations]
        performance = performance_through(performance, points)
    return ControlledRotor(
        performance=performance,
        inertia=spinning_inertia(structure) + generator,
        controller=controller,
        gear_ratio=ratio,
        known=known,
        inflow=_dynamic_inflow(deck, inflow),
    )


def _dynamic_inflow(deck: Deck, wanted: str) -> DynamicInflow | None:
    if wanted == "deck":
        return read_dynamic_inflow(deck)
    return DynamicInflow() if wanted == "dynamic" else None


@lru_cache(maxsize=2)
def _blade_performance(deck: Deck) -> RotorPerformance | None:
    """Coefficients of the rotor by AeroDyn's blades, None when its files are not there."""
    try:
        rotor = read_rotor(deck)
    except FormatError:
        return None
    source = "blades and aerofoils of AeroDyn"
    return blade_performance(rotor, rotor_speed=1.0, air_density=deck.air_density, source=source)


def _torque_curve_control(law: VariableSpeed, ratio: float, pitch: float) -> RotorController:
    """OpenFAST's simple variable-speed control with the blades held at a pitch."""
    speed, torque = law.curve()
    rated = law.rated_torque * ratio
    control = TorqueControl(
        mode="curve",
        rated_speed=law.rated_speed / ratio,
        minimum_speed=0.0,
        rated_torque=rated,
        lowest=0.0,
        highest=rated,
        transition=rated,
        rate=np.inf,
        proportional=0.0,
        integral=0.0,
        optimal_gain=law.optimal_gain * ratio**3,
        tip_speed_ratio=0.0,
        switch_pitch=np.pi,  # never
        constant_power=False,
        rated_power=law.rated_torque * law.rated_speed * law.efficiency,
        efficiency=law.efficiency,
        curve_speed=speed / ratio,
        curve_torque=torque * ratio,
    )
    return RotorController(speed_filter=PASS, pitch=None, held_pitch=pitch, torque=control)


@dataclass(frozen=True, eq=False, kw_only=True)
class ControlledTurbine:
    """A turbine with its controller at one operating point.

    Attributes
    ----------
    response : RotorResponse
        With the hub at rest.
    within : float
        Standard deviation of the wind within the disk [m/s].
    speed_std : float
        Standard deviation of the rotor speed with the hub at rest [rad/s].
    """

    turbine: TurbineMatrices
    rotor: ControlledRotor
    response: RotorResponse
    within: float
    speed_std: float
    note: str

    @property
    def performance(self) -> RotorPerformance:
        """Coefficients of the rotor in the turbulence within the disk."""
        rotor = self.rotor.performance
        wind = self.turbine.rotor_speed * rotor.radius / rotor.tip_speed_ratio
        return performance_in_turbulence(rotor, self.within / wind)


def controlled_turbines(
    deck: Deck,
    rotor: ControlledRotor,
    modes: Sequence[str],
    winds: Sequence[tuple[float, WindState | None]],
) -> list[ControlledTurbine]:
    """Turbines at operating points with their controller.

    Parameters
    ----------
    modes : sequence of str
        Tower modes.
    winds : sequence of (float, WindState or None)
        Mean wind speeds [m/s] with their turbulence, None in steady wind.

    Raises
    ------
    ModelError
        The rotor table does not reach an operating point.
    """
    count = sum(wind is not None for _, wind in winds)
    turbulent = [_rotor_in_wind(deck, rotor, speed, wind, count) for speed, wind in winds if wind]
    at_rest = rotors_at_rest(rotor, turbulent) if turbulent else []
    simulated = iter(zip(turbulent, at_rest, strict=True))
    out = []
    for speed, wind in winds:
        if wind is None:
            within, varying, (means, response) = 0.0, 0.0, linear_rotor(rotor, speed, _OMEGA)
        else:
            place, (signals, response) = next(simulated)
            within, means = place.within, signals.mean(axis=(1, 2))
            varying = float(signals[ROTOR_SIGNALS.index("rotor_speed")].std())
        turbine, nacelle, note = _turbine_with_means(deck, rotor, modes, speed, means)
        response = replace(response, nacelle=nacelle)
        out.append(
            ControlledTurbine(
                turbine=turbine,
                rotor=rotor,
                response=response,
                within=within,
                speed_std=varying,
                note=note,
            )
        )
    return out


def _turbine_with_means(
    deck: Deck, rotor: ControlledRotor, modes: Sequence[str], speed: float, means: np.ndarray
) -> tuple[TurbineMatrices, NacelleMotion, str]:
    """Turbine about the mean values (k) of its signals, and a note."""
    mean = dict(zip(ROTOR_SIGNALS, means, strict=True))
    try:
        point = rotor_derivatives(
            rotor.performance, speed, mean["rotor_speed"], mean["blade_pitch"]
        )
    except ValueError as error:
        raise OperatingPointError(rotor.performance.source, speed, error) from None
    torque = mean["generator_torque"] * rotor.gear_ratio
    point = replace(point, thrust=mean["rotor_thrust"], torque=torque)
    structure = deck.elastodyn.structure
    turbine, nacelle = turbine_with_signals(
        structure,
        modes,
        point,
        means,
        rotor.gear_ratio,
        flap=flap_mode(deck.elastodyn),
        sampling=_wind_sensitivity(deck, point),
    )
    note = (
        f"turbine at {speed:g} m/s with the deck's controller (thrust and torque from "
        f"{Path(rotor.performance.source).name}"
        f"{', wake with a delay' if rotor.inflow else ''}): on average "
        f"{mean['rotor_speed'] * 30 / np.pi:.2f} rpm, pitch {np.degrees(mean['blade_pitch']):.2f} "
        f"deg, {mean['generator_power'] / 1e6:.3g} MW"
    )
    return turbine, nacelle, note


def _wind_sensitivity(deck: Deck, point: RotorDerivatives) -> RotorSensitivity | None:
    """Share of each radius in the thrust's change with the wind, None without AeroDyn's files."""
    try:
        blades = read_rotor(deck)
    except FormatError:
        return None
    return wind_sensitivity(
        blades,
        wind_speed=point.wind_speed,
        rotor_speed=point.rotor_speed,
        pitch=point.pitch,
        air_density=deck.air_density,
    )


def _rotor_in_wind(
    deck: Deck, rotor: ControlledRotor, speed: float, wind: WindState, points: int
) -> RotorInWind:
    """Records of the turbulence over the rotor."""
    blades, torque = deck.elastodyn.structure.rotor, rotor.controller.torque
    turning = torque.tip_speed_ratio * speed / rotor.performance.radius or torque.rated_speed
    turning = float(np.clip(turning, torque.minimum_speed, torque.rated_speed))
    sampling = rotor_sensitivity(blades.diameter, blades.blades, turning, speed)
    gusts, lateral, gradients = rotor_spectra(wind, sampling, _OMEGA)
    spectra = Excitation(
        omega=_OMEGA,
        heading=np.zeros(0),
        wave_spectrum=np.zeros((0, len(_OMEGA))),
        wind_spectrum=gusts,
        lateral_spectrum=lateral,
        gradient_spectrum=gradients,
    )
    within = np.sqrt(max(standard_deviation(wind) ** 2 - np.trapezoid(gusts, _OMEGA), 0.0))
    return RotorInWind(speed=speed, within=float(within), records=_records(spectra, points))


def _records(spectra: Excitation, points: int) -> Records:
    """Records of one of several operating points."""
    cases = 2 * round(min(max(_RECORDS / points, _FEWEST), _MOST) / 2)
    return random_records(spectra, cases=cases, duration=_DURATION, step=_STEP)


@dataclass(frozen=True, eq=False, kw_only=True)
class ClosedLoopRotor:
    """A rotor with its controller on a moving floater.

    Attributes
    ----------
    signals : RotorStatistics
        In a typical sea.
    std : (k,) array
        Standard deviations of `ROTOR_SIGNALS` in that sea, from the response.
    effective_wind : EffectiveWind
        In that sea.
    """

    response: RotorResponse
    signals: RotorStatistics
    std: np.ndarray
    effective_wind: EffectiveWind

    def statistics(self, response: Response) -> RotorStatistics:
        """Statistics of the rotor in other seas: those of the typical one in proportion."""
        ratio = signal_deviations(response) / np.maximum(self.std, 1e-12)
        mean = np.broadcast_to(self.signals.mean, ratio.shape)
        return replace(
            self.signals,
            mean=mean,
            std=ratio * self.signals.std,
            lowest=mean + ratio * (self.signals.lowest - self.signals.mean),
            highest=mean + ratio * (self.signals.highest - self.signals.mean),
        )


def closed_loop_rotors(
    places: Sequence[tuple[ControlledTurbine, System, MeanPosition, Excitation]], low_frequency: str
) -> list[ClosedLoopRotor]:
    """Rotors on their floaters, all simulated together.

    Parameters
    ----------
    places : sequence of (ControlledTurbine, System, MeanPosition, Excitation)
        The last are the spectra of a typical state.
    low_frequency : str
        See `prepare`.
    """
    winds, floaters = [], []
    for controlled, system, mean, drive in places:
        grid = prepare(system, drive.omega, drive.heading, low_frequency=low_frequency)

        def solve_with(rotor, system=system, mean=mean, drive=drive, grid=grid) -> Response:
            return solve(replace(system, rotor=rotor), mean, drive, grid=grid, tolerance=_TOLERANCE)

        speed = controlled.turbine.wind_speed
        speed *= system.rotor.nacelle.facing(system.dofs, mean.offset)
        winds.append(
            RotorInWind(speed=speed, within=controlled.within, records=_records(drive, len(places)))
        )
        floaters.append(Floater(solve_with=solve_with, start=system.rotor))
    found = solve_controlled(places[0][0].rotor, winds, floaters, limit=_PASSES)
    return [
        ClosedLoopRotor(
            response=item.rotor,
            signals=rotor_statistics(item.signals, wind.records),
            std=signal_deviations(item.response),
            effective_wind=item.effective_wind,
        )
        for item, wind in zip(found, winds, strict=True)
    ]
