"""Numbers of what an FMU has inside: sea, turbulence, drag, rotor and controller."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np

from model.aero.performance import RotorPerformance
from model.conventions import frozen, turn_about_z
from model.environment.rotor_wind import ParkedSensitivity, RotorSensitivity, rotor_spectra
from model.environment.sea import SeaState
from model.environment.wind import WindState
from model.hydro.qtf import QTF
from model.reduce.excitation import WaveForce
from model.reduce.tension_table import TensionTable
from model.rotor.closed_loop import RotorInWind
from model.rotor.simulation import RotorStep, steady_state

DRIFT_STEP, DRIFT_TOP = 0.05, 2.5  # rad/s, of the table of slow drift
REPEAT_PERIOD = 3600.0  # s, after which internal sea and wind repeat
SEA_TOP, WIND_TOP = 1.0, 0.8  # Hz
# Components of the turbulence, from the slowest on: the first have amplitudes of their own, the
# others share them in bands of 0.005 Hz.
WIND_SINGLE, WIND_BAND = 72, 18
ROTOR_CELLS = 101  # values of the coefficients in each direction
CONTROL_STEP = 0.1  # s between calls of the controller


@dataclass(frozen=True, eq=False, kw_only=True)
class SeaTable:
    """Wave forces for the sea inside the FMU.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    heading : (m,) array
        [rad]
    force : (m, n, 6) array
        Wave force per metre of amplitude.
    start : tuple of SeaState
        Seas at the start, at most two, each with height and peak period.
    drift : (k, k, 6) array
        Second-order transfer functions at the difference of uniform frequencies, from DRIFT_STEP
        on, for waves along x; empty without slow drift.
    drift_band : (float, float)
        Difference frequencies with a force [rad/s].
    """

    omega: np.ndarray
    heading: np.ndarray
    force: np.ndarray
    start: tuple[SeaState, ...]
    drift: np.ndarray
    drift_band: tuple[float, float]


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbulenceTable:
    """Turbulence inside the FMU.

    Attributes
    ----------
    amplitude : (k, n, 3) array
        Amplitudes of the components of the wind and of the lateral wind [-] and of each gradient
        [1/m] in every band, over the mean speed, for unit turbulence intensity at each operating
        point.
    intensity : float
        Turbulence intensity at the start.
    """

    amplitude: np.ndarray
    intensity: float


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorTable:
    """Rotor and drivetrain.

    Attributes
    ----------
    tip_speed_ratio, pitch : (t,), (p,) array
        Evenly spaced [-], [rad].
    thrust, torque, known_torque : (t, p) array
        Coefficients [-]; the last is that of the controller's wind estimator.
    radius, pressure_area : float
        [m], half the air density times the disk area [kg/m].
    inertia : float
        Of rotor and generator on the low-speed shaft [kg m²].
    torque_ratio : float
        See `ControlledRotor`.
    gear_ratio, efficiency : float
        Of the generator [-].
    hub_motion : (q,) array
        Translation of the hub along the shaft per unit of each degree of freedom.
    nacelle_pitch : (q,) array
        Rotation of the nacelle in pitch.
    relative_wind : (k, 2 q + 1) array
        What displacements, velocities and 1 add to the rotor-effective wind speed at each operating
        point.
    factors : (k, 2) array
        On that wind speed and on the thrust; see `RotorInWind`.
    control : RotorStep or None
        Controller in steps of CONTROL_STEP; None: pitch and torque are inputs.
    control_start : (k, s) array
        States of rotor and controller at each operating point, the rotor speed first.
    """

    tip_speed_ratio: np.ndarray
    pitch: np.ndarray
    thrust: np.ndarray
    torque: np.ndarray
    known_torque: np.ndarray
    radius: float
    pressure_area: float
    inertia: float
    gear_ratio: float
    torque_ratio: float
    efficiency: float
    hub_motion: np.ndarray
    nacelle_pitch: np.ndarray
    relative_wind: np.ndarray
    factors: np.ndarray
    control: RotorStep | None
    control_start: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class DragTable:
    """Change of the drag damping with the sea.

    Attributes
    ----------
    height : (j,) array
        Significant wave height, ascending [m].
    damping : (j, q, q) array
        Less that of the load case.
    reference : float
        Significant wave height of the load case [m].
    """

    height: np.ndarray
    damping: np.ndarray
    reference: float


@dataclass(frozen=True, eq=False, kw_only=True)
class Inside:
    """What an FMU has inside beside the motions; each part may be missing.

    Attributes
    ----------
    tension : TensionTable
        Line tensions over the offset, whose tangent the ports have.
    wind_filter : (k, 3) array
        Time constants of `model.reduce.wind_filter` at each operating point [s]. The FMU then takes
        the wind measured at the hub.
    """

    sea: SeaTable | None = None
    turbulence: TurbulenceTable | None = None
    drag: DragTable | None = None
    rotor: RotorTable | None = None
    tension: TensionTable | None = None
    wind_filter: np.ndarray | None = None


def sea_table(
    waves: WaveForce,
    columns: Sequence[int],
    omega,
    start: Sequence[SeaState],
    drift: QTF | None = None,
) -> SeaTable:
    """Table of the wave forces for the sea inside an FMU.

    Parameters
    ----------
    columns : sequence of int
        Headings of `waves` to take.
    omega : (n,) array
        Frequencies [rad/s], between which the force is interpolated linearly.
    start : sequence of SeaState
        Seas at the start.
    drift : QTF, optional
        Slow drift, taken at the heading of the first sea and turned with each.
    """
    chosen = [list(columns)[k] for k in np.argsort(waves.heading[list(columns)])]
    force = np.stack([waves.at(omega, column) for column in chosen])
    return SeaTable(
        omega=frozen(omega),
        heading=frozen(waves.heading[chosen]),
        force=frozen(force, dtype=complex),
        start=tuple(start),
        drift=_drift_table(drift, start[0].heading),
        drift_band=(0.0, 0.0) if drift is None else (drift.band[0], min(drift.band[1], DRIFT_TOP)),
    )


def _drift_table(drift: QTF | None, heading: float) -> np.ndarray:
    """Second-order transfer functions (k, k, 6) of waves from one side, turned to waves along x."""
    if drift is None or drift.band[1] <= 0:
        return np.zeros((0, 0, 6), dtype=complex)
    frequencies = np.arange(1, int(DRIFT_TOP / DRIFT_STEP) + 1) * DRIFT_STEP
    inside = [int(np.argmin(np.abs(drift.grid - w))) for w in frequencies]
    known = (frequencies >= drift.omega[0] - 1e-9) & (frequencies <= drift.omega[-1] + 1e-9)
    table = drift.on_grid(heading)[np.ix_(inside, inside)] * np.outer(known, known)[..., None]
    return frozen(table @ turn_about_z(-heading).T, dtype=complex)


def rotor_table(
    winds: Sequence[RotorInWind],
    performance: RotorPerformance,
    nacelle: np.ndarray,
    relative_wind: np.ndarray,
    *,
    controller: bool,
) -> RotorTable:
    """Rotor and drivetrain of a controlled turbine.

    Parameters
    ----------
    winds : (k,) sequence of RotorInWind
        At the operating points.
    performance : RotorPerformance
        Coefficients, those in turbulence if there is some.
    nacelle : (2, q) array
        Translation of the hub along the shaft and rotation of the nacelle in pitch, per unit of
        each degree of freedom.
    relative_wind : (k, 2 q + 1) array
        See `RotorTable`.
    controller : bool
        Whether the controller acts inside.
    """
    ratio = np.linspace(
        performance.tip_speed_ratio[0], performance.tip_speed_ratio[-1], ROTOR_CELLS
    )
    pitch = np.linspace(performance.pitch[0], performance.pitch[-1], ROTOR_CELLS)
    rotor, wind_speed = winds[0].rotor, [wind.speed for wind in winds]
    states, known = steady_state(rotor, wind_speed, CONTROL_STEP)[0].T, rotor.known or performance
    return RotorTable(
        tip_speed_ratio=ratio,
        pitch=pitch,
        thrust=performance.thrust_spline(ratio, pitch),
        torque=performance.torque_spline(ratio, pitch),
        known_torque=known.torque_spline(
            np.clip(ratio, *known.tip_speed_ratio[[0, -1]]), np.clip(pitch, *known.pitch[[0, -1]])
        ),
        radius=performance.radius,
        pressure_area=performance.pressure_area,
        inertia=rotor.inertia,
        gear_ratio=rotor.gear_ratio,
        torque_ratio=rotor.torque_ratio,
        efficiency=rotor.controller.torque.efficiency,
        hub_motion=nacelle[0],
        nacelle_pitch=nacelle[1],
        relative_wind=relative_wind,
        factors=np.array([(wind.wind_factor, wind.thrust_factor) for wind in winds]),
        control=RotorStep(rotor, CONTROL_STEP) if controller else None,
        control_start=states,
    )


def turbulence_table(
    winds: Sequence[WindState],
    rotors: Sequence[RotorSensitivity | ParkedSensitivity],
    intensity: float,
) -> TurbulenceTable:
    """Table of the turbulence inside an FMU, every 1/REPEAT_PERIOD up to WIND_TOP.

    Parameters
    ----------
    winds : sequence of WindState
        At each operating point.
    rotors : sequence of RotorSensitivity
        How the turning rotor samples them.
    intensity : float
        Turbulence intensity at the start.
    """
    step = 2 * np.pi / REPEAT_PERIOD
    omega = step * np.arange(1, int(WIND_TOP * REPEAT_PERIOD) + 1)
    index = np.arange(len(omega))
    band = np.minimum(index, WIND_SINGLE + np.maximum(index - WIND_SINGLE, 0) // WIND_BAND)
    amplitudes = []
    for wind, rotor in zip(winds, rotors, strict=True):
        unit = replace(wind, turbulence_class=None, turbulence_intensity=0.5)
        energy = [
            np.bincount(band, s) / np.bincount(band) for s in rotor_spectra(unit, rotor, omega)
        ]
        amplitudes.append(2 * np.sqrt(2 * step * np.stack(energy, axis=1)) / wind.mean_speed)
    return TurbulenceTable(amplitude=frozen(np.stack(amplitudes)), intensity=intensity)
