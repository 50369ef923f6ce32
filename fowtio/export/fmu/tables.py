"""Data tables of an FMU: sea, turbulence, drag, rotor and controller."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.export.fmu.blade_pitch import BladePitchTable
from fowtio_model.conventions import frozen, turn_about_z
from fowtio_model.environment.sea import SeaState
from fowtio_model.hydro.qtf import QTF
from fowtio_model.state_space.hull_drag import HullDrag
from fowtio_model.state_space.leg_tables import FailingMoorings
from fowtio_model.state_space.line_drag import LineDrag
from fowtio_model.state_space.mooring_table import MooringTable
from fowtio_model.state_space.wave_drift import DriftForm
from fowtio_model.turbine.aero.performance import RotorPerformance
from fowtio_model.turbine.control.closed_loop import RotorInWind
from fowtio_model.turbine.control.simulation import (
    RotorStep,
    coefficient_table,
    steady_state,
    uniform_grid,
)
from fowtio_model.turbine.control.stopping import RigidBlade, StoppingRotor, continued
from fowtio_model.turbine.control.time_step import CoefficientTable, Wake

DRIFT_STEP = 0.05  # rad/s, of the table of slow drift
DRIFT_TOP = 2.5  # rad/s, the highest difference frequency
WIND_MARGIN = 0.5  # m/s at full scale; see ValidRange
ROTATION_MEMORY = 600.0  # s at full scale; see ValidRange
REPEAT_PERIOD = 3600.0  # s, after which internal sea and wind repeat
SEA_TOP = 1.0  # Hz
ROTOR_CELLS = (100, 100)  # into which the performance table is divided


@dataclass(frozen=True, eq=False, kw_only=True)
class SeaTable:
    """Wave forces for the sea inside the FMU.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    heading : (m,) array
        [rad]
    columns : (l,) tuple of str
        The six wave forces, then loads on other bodies and direct terms of channels.
    force : (m, n, l) complex array
        Per metre of amplitude.
    start : tuple of SeaState
        The seas of the load case, at least two.
    drift : (k, k, 6) array
        Second-order transfer functions at the difference of uniform frequencies, from DRIFT_STEP
        on, for waves along x; empty without slow drift.
    drift_band : (float, float)
        Difference frequencies with a force [rad/s].
    """

    omega: np.ndarray
    heading: np.ndarray
    columns: tuple[str, ...]
    force: np.ndarray
    start: tuple[SeaState, ...]
    drift: np.ndarray
    drift_band: tuple[float, float]

    @property
    def by_name(self) -> dict[str, SeaState]:
        """The seas at the start, by the prefix of their parameters."""
        names = ["Sea", "Swell", *(f"Sea{k + 1}" for k in range(2, len(self.start)))]
        return dict(zip(names, self.start, strict=True))


def is_tabulated(sea: SeaState) -> bool:
    """Return whether a sea has waves that the JONSWAP formula of the runtime does not give."""
    is_jonswap = sea.kind in ("jonswap", "pierson_moskowitz") and sea.normalisation == "iec"
    return sea.height > 0 and not (is_jonswap and sea.on_current is None)


@dataclass(frozen=True, eq=False, kw_only=True)
class NoiseTable:
    """Gaussian loads from r independent sources, whose spectra are constant in each of n bands.

    Attributes
    ----------
    columns : (l,) tuple of str
    edges : (n + 1,) array
        Frequencies at which the bands begin and end [Hz].
    factor : (n, r, l) complex array
        Its products, summed over the sources, are the one-sided cross spectra per Hz.
    scale : float
        To which the table belongs: turbulence intensity times wind speed [m/s], or significant
        wave height [m].
    """

    columns: tuple[str, ...]
    edges: np.ndarray
    factor: np.ndarray
    scale: float


@dataclass(frozen=True, eq=False, kw_only=True)
class MorisonTable:
    """What the internal sea needs for Morison's drag in the actual flow at the e drag elements.

    The m headings and n frequencies are those of the `SeaTable`.

    Attributes
    ----------
    wavenumber : (n,) array
        [rad/m]
    profile : (n, e, 2) array
        Amplitudes of the velocity along the waves and upwards, per metre of amplitude [1/s].
    exciting : (m, n, 6) complex array
        The linearised drag that `SeaTable.force` contains.
    drift : (k, k, 6) array
        `SeaTable.drift` without the contribution of drag.
    noise : NoiseTable or None
        `FmuTables.sea_noise` without that contribution.
    """

    wavenumber: np.ndarray
    profile: np.ndarray
    exciting: np.ndarray
    drift: np.ndarray
    noise: NoiseTable | None


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbulenceTable:
    """Turbulence inside the FMU.

    Attributes
    ----------
    points : (k,) tuple of NoiseTable
        With the same columns and bands. The first source is the rotor-effective wind speed.
    intensity : float
        Turbulence intensity at the start.
    class_std : (float, float) or None
        a [m/s] and b of σ = a + b U at other mean wind speeds; None for a constant intensity.
    gust_share : (k, 2) array or float
        The `gust_shares` of each operating point, for samples at the `gust_interval` [s].
    """

    points: tuple[NoiseTable, ...]
    intensity: float
    class_std: tuple[float, float] | None = None
    gust_share: np.ndarray | float = 1.0
    gust_interval: float = 1.0


@dataclass(frozen=True, eq=False, kw_only=True)
class PeriodicTable:
    """Loads that repeat with the azimuth ψ of blade 1: Re Σ amplitude exp(i order ψ).

    Attributes
    ----------
    columns : (l,) tuple of str
    orders : (h,) int array
    amplitude : (k, h, l) complex array
    speed : (k,) array
        Mean rotor speed [rad/s].
    blade : tuple of (str, str, str)
        The row of each root moment, and the rows that add to it times cos ψ and sin ψ.
    """

    columns: tuple[str, ...]
    orders: np.ndarray
    amplitude: np.ndarray
    speed: np.ndarray
    blade: tuple[tuple[str, str, str], ...]


@dataclass(frozen=True, eq=False, kw_only=True)
class FmuRotor:
    """Rotor and drivetrain.

    Attributes
    ----------
    thrust, torque, known_torque : CoefficientTable
        Coefficients [-]; the last is that of the controller's wind estimator.
    radius, pressure_area : float
        [m], half the air density times the disk area [kg/m].
    inertia : float
        Of rotor and generator on the low-speed shaft [kg m²].
    torque_ratio : float
        See `ControlledRotor`.
    gear_ratio, efficiency : float
        Of the generator [-].
    factors : (k, 3) array
        On the wind speed, on the thrust, and the offset of the wind speed; see `RotorInWind`.
    wake : Wake or None
        Dynamic inflow; None for a wake in equilibrium.
    control : RotorStep or None
        The controller; None: pitch and torque are inputs.
    control_start : (k, s) array
        States of rotor and controller at each operating point, the rotor speed first.
    blade : RigidBlade or None
        Gives the root moments in a shutdown; None without blade data.
    """

    thrust: CoefficientTable
    torque: CoefficientTable
    known_torque: CoefficientTable
    radius: float
    pressure_area: float
    inertia: float
    gear_ratio: float
    torque_ratio: float
    efficiency: float
    factors: np.ndarray
    wake: Wake | None
    control: RotorStep | None
    control_start: np.ndarray
    blade: RigidBlade | None


@dataclass(frozen=True, eq=False, kw_only=True)
class ValidRange:
    """The limits beyond which the output Status.InRange becomes 0.

    Attributes
    ----------
    reach : (6,) array
        Largest deviations of the platform from its mean position [m, rad]. Those of surge and sway
        apply to linear moorings, and that of roll to the heel in any direction. Heel and yaw are
        also judged by the peaks that their running standard deviations let expect.
    rotation_std : tuple of float
        Standard deviations of roll, pitch and yaw in the load case [rad], from which the running
        ones start.
    wave_height : float
        Significant wave height of the load case [m]. In a lower sea, they start lower.
    memory : float
        Time constant of the running variances [s].
    any_sea : bool
        False if forces beside the drag of the hull, such as the drag of lines, hold only near the
        exported sea.
    cut_out : float
        Highest mean wind speed [m/s].
    wind_margin : float
        By how much the mean wind speed may lie beyond cut-out and the operating points [m/s].
    overspeed : float
        Highest rotor speed [rad/s].
    rotor_radius : float
        Distance at which the gradients of the wind are judged [m].
    """

    reach: np.ndarray
    rotation_std: tuple[float, ...] = (0.0, 0.0, 0.0)
    wave_height: float = 0.0
    memory: float = ROTATION_MEMORY
    any_sea: bool = True
    cut_out: float = np.inf
    wind_margin: float = WIND_MARGIN
    overspeed: float = np.inf
    rotor_radius: float = 0.0


@dataclass(frozen=True, eq=False, kw_only=True)
class FmuTables:
    """What an FMU has inside beside the motions; each part may be missing.

    Attributes
    ----------
    mooring : MooringTable
        Static forces and tensions of the lines over the position of the platform.
    legs : FailingMoorings
        They replace the `mooring` once a line has failed.
    drift : DriftForm
        Second-order forces of the elevation inputs.
    line_drag : (k,) tuple of LineDrag
        Of dynamic lines, at each operating point.
    sea_noise : NoiseTable
        Third-order drag and sum-frequency forces of the internal sea.
    wind_filter : (k, 3) array
        Time constants of `fowtio_model.state_space.wind_filter` at each operating point [s]. The
        FMU then takes the wind measured at the hub.
    blade_pitch : BladePitchTable
        If each blade has a pitch of its own.
    """

    sea: SeaTable | None = None
    turbulence: TurbulenceTable | None = None
    sea_noise: NoiseTable | None = None
    periodic: PeriodicTable | None = None
    drag: HullDrag | None = None
    morison: MorisonTable | None = None
    rotor: FmuRotor | None = None
    mooring: MooringTable | None = None
    legs: FailingMoorings | None = None
    drift: DriftForm | None = None
    line_drag: tuple[LineDrag, ...] | None = None
    wind_filter: np.ndarray | None = None
    valid_range: ValidRange | None = None
    blade_pitch: BladePitchTable | None = None

    @property
    def controlled(self) -> bool:
        """Whether the controller acts inside the FMU."""
        return self.rotor is not None and self.rotor.control is not None


def drift_table(drift: QTF | None, heading: float) -> np.ndarray:
    """Return the QTF of one heading at multiples of `DRIFT_STEP`, rotated to waves along x.

    Its shape is (frequencies, frequencies, 6). It is empty if there is no slow drift, that is, if
    the `band` of difference frequencies ends at zero and leaves only the mean force.
    """
    if drift is None or drift.band[1] <= 0:
        return np.zeros((0, 0, 6), dtype=complex)
    top = min(drift.omega[-1], 2 * np.pi * SEA_TOP)
    frequencies = np.arange(1, int(top / DRIFT_STEP) + 2) * DRIFT_STEP
    # Take each value from the nearest frequency of the QTF's uniform `grid`. Outside the range of
    # its original data, `drift.omega`, the force is zero.
    nearest = [int(np.argmin(np.abs(drift.grid - w))) for w in frequencies]
    has_data = (frequencies >= drift.omega[0] - 1e-9) & (frequencies <= drift.omega[-1] + 1e-9)
    table = (
        drift.on_grid(heading)[np.ix_(nearest, nearest)] * np.outer(has_data, has_data)[..., None]
    )
    return frozen(table @ turn_about_z(-heading).T, dtype=complex)


def rotor_table(
    winds: Sequence[RotorInWind],
    speeds: Sequence[float],
    performance: RotorPerformance,
    *,
    controller: bool,
    step: float,
    stopping: StoppingRotor | None = None,
) -> FmuRotor:
    """Return the FMU's nonlinear rotor, with coefficients over tip-speed ratio and blade pitch.

    `winds` holds the rotor at each operating point, and `speeds` the mean wind speeds [m/s] there.
    `controller` says whether the controller acts inside the FMU, with the time `step` [s].
    `stopping` extends the coefficients of `performance` to feather and standstill.
    """
    rotor = winds[0].rotor
    states, _ = steady_state(rotor, [wind.speed for wind in winds], step)
    estimator = rotor.estimator_performance or performance
    control = RotorStep(rotor, step)
    # Factors on wind and thrust, and an offset of the wind speed [m/s], adapt the coefficients of
    # the upright, rigid rotor to the mean state of the turbine at each operating point.
    factors = [
        (wind.wind_factor, wind.thrust_factor, wind.speed - wind.wind_factor * speed)
        for wind, speed in zip(winds, speeds, strict=True)
    ]

    grid = uniform_grid(performance, ROTOR_CELLS)
    ratio, pitch = grid
    thrust = coefficient_table(grid, performance.thrust_spline(ratio, pitch))
    torque = coefficient_table(grid, performance.torque_spline(ratio, pitch))
    # The wind estimator of the controller may have its own table, with a smaller range.
    known_torque = estimator.torque_spline(
        np.clip(ratio, *estimator.tip_speed_ratio[[0, -1]]),
        np.clip(pitch, *estimator.pitch[[0, -1]]),
    )
    # `row` is the index of the first state of the dynamic inflow, or 0 for a wake in equilibrium.
    wake = control.wake if control.wake.row else None
    if stopping is not None:
        thrust = continued(thrust, stopping.thrust)
        torque = continued(torque, stopping.torque)
        if wake is not None:
            wake = wake._replace(induction=continued(wake.induction, stopping.induction))
    return FmuRotor(
        thrust=thrust,
        torque=torque,
        known_torque=coefficient_table(grid, known_torque),
        radius=performance.radius,
        pressure_area=performance.pressure_area,
        inertia=rotor.inertia,
        gear_ratio=rotor.gear_ratio,
        torque_ratio=rotor.torque_ratio,
        efficiency=rotor.controller.torque.efficiency,
        factors=np.array(factors),
        wake=wake,
        control=control if controller else None,
        control_start=states.T,
        blade=None if stopping is None else stopping.blade,
    )
