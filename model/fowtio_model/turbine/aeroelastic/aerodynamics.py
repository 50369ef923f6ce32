"""Loads of the air on the blade elements, linearised about the mean state.

The force on an element depends on its `flow`: the relative wind normal to the blade and against the
rotation, the attitude of the chord, and the skew of the wake. The flow follows from the kinematics
by differences, and the force from blade-element momentum theory. Forces and their slopes are
expected values in the turbulence within the disk (statistical linearisation).

The constant matrices have steady polars, and a frozen wake if the inflow is dynamic. `element_lag`
is what unsteady aerofoils and dynamic inflow add. Loads are generalised loads, in the rows of
`Kinematics`. The two components of an element's force lie along its axial and tangential flow.

Source: Pitt and Peters (1981), for the skewed wake; Hansen (2007).

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

import numpy as np

from fowtio_model.compiled import stacked
from fowtio_model.conventions import unit_vector
from fowtio_model.environment.wind import COMPONENT_RATIOS, MeanWind
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics
from fowtio_model.turbine.aero.blade_element import (
    BladeElementRotor,
    induced_velocity,
    section_forces,
)
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from fowtio_model.turbine.aero.unsteady import unsteady_slopes
from fowtio_model.turbine.aeroelastic.drag import WindDrag
from fowtio_model.turbine.aeroelastic.element_axes import orient_elements
from fowtio_model.turbine.structure.kinematics import PITCH, BladePoints, Pose
from fowtio_model.turbine.structure.loads import LinearLoads, MeanState

AXIAL, TANGENTIAL, ATTITUDE, SKEW = range(4)  # the last axis of a flow
VELOCITY = slice(AXIAL, TANGENTIAL + 1)
FINE = 10  # azimuths per one of the kinematics, for the tower influence and the turbulence
_STEP = 1e-3  # m/s, for the derivatives of the flow, which is almost linear in the wind
_MINIMUM_ANGLE = 0.002  # rad, smallest standard deviation of the inflow angle for slopes
_NODES, _WEIGHTS = np.polynomial.hermite_e.hermegauss(5)
_SAMPLES = np.stack(np.meshgrid(_NODES, _NODES), axis=-1).reshape(-1, 2)
_PROBABILITY = np.outer(_WEIGHTS, _WEIGHTS).ravel() / _WEIGHTS.sum() ** 2


@dataclass(frozen=True, eq=False, kw_only=True)
class Airflow:
    """The air about a turbine in one operating condition.

    Attributes
    ----------
    density : float
        Density of the air [kg/m³].
    turbulence, disk_wind_std : float
        Standard deviation of the longitudinal wind speed, and the part of it that the blades meet
        at a given rotor speed and blade pitch [m/s].
    operating : bool
        Whether the rotor has a wake and unsteady aerofoils. Neither model applies to a parked or
        idling rotor.
    inflow : DynamicInflow or None
        None for a wake in equilibrium.
    """

    aerodynamics: Aerodynamics
    wind: MeanWind
    density: float = 1.225
    turbulence: float = 0.0
    disk_wind_std: float = 0.0
    operating: bool = False
    inflow: DynamicInflow | None = None


class SkewedWake(NamedTuple):
    """The ratio of the wake's angle to that of the wind, and K / R [1/m]; both are (elements,)."""

    angle_ratio: np.ndarray
    gain: np.ndarray


class BladeElementsInPose:
    """The geometry of the blade elements in a pose, and the wind that they meet.

    Attributes
    ----------
    axes : (poses, azimuths, elements, 2, 3) array
        Unit vectors of the axial flow, normal to the bent blade, and of the tangential flow.
    """

    def __init__(self, state: MeanState, air: Airflow, pose: Pose) -> None:
        """Find the axial and tangential directions and the chord angle of each bent element.

        `pose` holds one or more deflected positions of the turbine, and `state` its rotor speed.
        """
        blade = air.aerodynamics.blade
        self.state = state
        self.air = air
        self.pose = pose
        self.points = BladePoints(pose, blade.radius, blade.prebend)

        batch, count = pose.azimuth.shape, len(blade.radius)
        axes = np.empty((pose.azimuth.size, count, 2, 3))
        chord = np.empty((2, pose.azimuth.size, count))
        orient_elements(
            stacked(pose.coned, batch, (3, 3)),
            stacked(unit_vector(pose.coordinates[:, PITCH, None]), batch, (2,)),
            stacked(self.points.slope, batch, (count, 2)),
            stacked(unit_vector(blade.curve_angle), (count,), (2,)),
            axes,
            chord,
        )
        self.axes = axes.reshape(*batch, count, 2, 3)
        self._chord = chord.reshape(2, *batch, count)
        self.shaft = pose.shaft[:, None, None, :, 0]  # unit vector (poses, 1, 1, 3) along the shaft

    @cached_property
    def attitude(self) -> np.ndarray:
        """The angles (poses, azimuths, elements) from the plane of rotation to the chord [rad]."""
        cos, sin = self._chord
        return np.arctan2(sin, cos) + self.air.aerodynamics.blade.twist

    @cached_property
    def relative(self) -> np.ndarray:
        """The mean wind (poses, azimuths, elements, 3) relative to the rotating blade [m/s]."""
        position = self.points.position
        relative = self.air.wind.velocity(position)
        if self.state.rotor_speed:
            relative -= self.state.rotor_speed * self.state.kinematics.azimuth_derivative(position)
        return relative

    @cached_property
    def radial(self) -> np.ndarray:
        """The vectors (poses, azimuths, elements, 3) from the shaft to the elements [m]."""
        arm = self.points.position - self.pose.apex[:, None, None]
        return arm - arm @ (self.shaft.mT @ self.shaft)

    def flow(self, relative: np.ndarray, wake: SkewedWake | None = None) -> np.ndarray:
        """Return the flow (poses, azimuths, elements, 4) in a relative wind (..., 3) [m/s].

        Its components are `AXIAL` and `TANGENTIAL` [m/s], `ATTITUDE` [rad] and `SKEW`. The last is
        the relative increase of the axial induction, and is zero without a skewed `wake`.
        """
        velocity = np.einsum("...ij,...j->...i", self.axes, relative)
        flow = np.empty((*velocity.shape[:-1], 4))
        flow[..., VELOCITY] = velocity
        flow[..., ATTITUDE] = self.attitude
        flow[..., SKEW] = 0.0 if wake is None else self._induction_increase(relative, wake)
        return flow

    def _induction_increase(self, relative: np.ndarray, wake: SkewedWake) -> np.ndarray:
        """Return K (r / R) tan(χ / 2) cos ψ of Pitt and Peters (1981) at each element.

        χ is the angle of the wake to the shaft, and ψ the azimuth from the disk's downwind edge.
        """
        at_points = relative.reshape(len(relative), 1, -1, 3)
        disk_wind = np.full((1, at_points.shape[2]), 1 / at_points.shape[2]) @ at_points  # the mean
        axial = (disk_wind * self.shaft).sum(axis=-1)
        in_plane_wind = disk_wind - axial[..., None] * self.shaft
        in_plane = np.maximum(np.linalg.norm(in_plane_wind, axis=-1), 1e-6)
        wake_angle = np.minimum(wake.angle_ratio * np.arctan2(in_plane, axial), np.pi / 2)
        # The distance from the apex in the direction of the in-plane wind is r cos ψ.
        direction = (in_plane_wind / in_plane[..., None]).mT
        apex = self.pose.apex[:, None, None]
        downwind = (self.points.position @ direction - apex @ direction)[..., 0]
        return wake.gain * np.tan(wake_angle / 2) * downwind

    def loads(self, force: np.ndarray) -> np.ndarray:
        """Return the loads (poses, azimuths, rows) of forces (..., elements, 2) along the axes."""
        return self.points.loads(np.einsum("...i,...ij->...j", force, self.axes))


@dataclass(frozen=True, eq=False)
class AerodynamicLoads:
    """The linearised loads of the air on a turbine."""

    state: MeanState
    air: Airflow

    @cached_property
    def elements(self) -> BladeElementsInPose:
        """The blade elements in the mean pose."""
        return BladeElementsInPose(self.state, self.air, self.state.pose)

    @cached_property
    def blades(self) -> BladeElementRotor:
        """The blades with their wake model."""
        return self.air.aerodynamics.blade_elements(self.state.kinematics.structure.rotor)

    @cached_property
    def _delayed(self) -> np.ndarray:
        """Whether the wake is delayed (elements, 1). That of the `ends` never is."""
        return ~self.blades.ends[:, None] & (self.air.inflow is not None)

    @cached_property
    def _gust_matrix(self) -> np.ndarray:
        """The matrices (azimuths, elements, 2, 2) that turn standard normal pairs into gusts [m/s].

        A gust is the turbulent part of the axial and the tangential velocity at a blade element,
        and the matrix is the Cholesky factor of its covariance.
        """
        (element_axes,) = self.elements.axes  # of the mean pose, which is the only one
        (relative_wind,) = self.elements.relative
        # Each column is one standard deviation of the longitudinal, lateral or vertical turbulence.
        turbulence = self.air.wind.axes * self.air.disk_wind_std * COMPONENT_RATIOS
        at_element = element_axes @ turbulence
        covariance = at_element @ at_element.mT
        # A small variance keeps the slopes of the forces defined in steady wind.
        least_variance = _MINIMUM_ANGLE**2 * (relative_wind**2).sum(axis=-1) + 1e-12
        return np.linalg.cholesky(covariance + least_variance[..., None, None] * np.eye(2))

    @cached_property
    def _wake(self) -> tuple[np.ndarray, np.ndarray]:
        """The induced velocity (azimuths, elements, 2) of the equilibrium wake, and its slopes.

        The velocity [m/s] is the expected value in the axial turbulence. The slopes (..., 2, 4) are
        central differences with respect to the flow; that of the skew is zero.

        The flow is the axial and tangential velocity, the chord angle (attitude) and the wake skew.
        """
        # The first three components (azimuths, elements, 3) of the flow in the mean pose.
        flow = self.elements.flow(self.elements.relative)[0, ..., :SKEW]
        if not self.air.operating:
            return np.zeros((*flow.shape[:2], 2)), np.zeros((*flow.shape[:2], 2, 4))

        # The axial steps also serve as the outer Gauss-Hermite nodes of the expected value.
        steps = self._difference_steps(flow)

        # Seven flows are solved: the mean, then each of its three components raised, then lowered.
        changes = np.vstack([np.zeros(3), np.eye(3), -np.eye(3)])[:, None, None] * steps
        from_shaft = np.linalg.norm(self.elements.radial[0], axis=-1)
        induced = induced_velocity(self.blades, flow + changes, np.maximum(from_shaft, 1e-6))
        centre, raised, lowered = induced[0], induced[1:4], induced[4:]
        slopes = np.moveaxis(raised - lowered, 0, -1) / (2 * steps[..., None, :])
        mean = (4 * centre + raised[AXIAL] + lowered[AXIAL]) / 6  # the Gauss-Hermite weights
        return mean, np.pad(slopes, [(0, 0)] * 3 + [(0, 1)])

    def _difference_steps(self, flow: np.ndarray) -> np.ndarray:
        """Return the steps of central differences about a flow, both (azimuths, elements, 3).

        The components are the axial and tangential velocity [m/s] and the chord angle [rad]. The
        axial step is √3 σ of the turbulence, as in the three-point Gauss-Hermite rule, but at most
        half of the axial flow.
        """
        axial_std = self._gust_matrix[..., AXIAL, AXIAL]
        axial_step = np.minimum(np.sqrt(3) * axial_std, 0.5 * np.abs(flow[..., AXIAL]))
        tangential_step = 0.02 * np.abs(flow[..., TANGENTIAL])
        attitude_step = np.full_like(axial_step, 0.01)
        return np.stack([axial_step, tangential_step, attitude_step], axis=-1) + 1e-9

    @cached_property
    def _induction(self) -> np.ndarray:
        """Mean axial induction (elements,) [-]."""
        axial = self.elements.flow(self.elements.relative)[0, ..., 0].mean(axis=0)
        return -self._wake[0][..., 0].mean(axis=0) / np.maximum(axial, 1e-6)

    @property
    def lull_induction(self) -> float:
        """The axial induction [-] of the disk in a wind two standard deviations below its mean.

        Rotor speed and blade pitch keep their mean values in this lull. The result serves to warn
        that the rotor enters the turbulent wake state.
        """
        # The flow components before the wake's `SKEW` are axial velocity, tangential velocity and
        # chord angle. Their mean over the azimuth is (elements, 3).
        flow = self.flow[..., :SKEW].mean(axis=0)
        # The floor prevents reversed flow, to which momentum theory does not apply.
        flow[:, AXIAL] = np.maximum(
            flow[:, AXIAL] - 2 * self.air.disk_wind_std, 0.1 * flow[:, AXIAL]
        )
        # The distance (azimuths, elements) of each element from the shaft, in the mean pose
        from_shaft = np.linalg.norm(self.elements.radial[0], axis=-1)
        radius = np.maximum(from_shaft.mean(axis=0), 1e-6)
        induction = -induced_velocity(self.blades, flow, radius)[:, AXIAL] / flow[:, AXIAL]
        # Each element counts by the area of its annulus. Root and tip are left out, because their
        # losses can stop the wind altogether.
        element_length = self.blades.blade.length
        area = radius * element_length
        return float(np.average(induction[1:-1], weights=area[1:-1]))

    @cached_property
    def skew(self) -> SkewedWake:
        """The constants of the skewed wake."""
        tip = np.linalg.norm(self.elements.radial[0, :, -1], axis=-1).mean()
        factor = self.air.operating * self.blades.wake.skew_factor / tip
        return SkewedWake(angle_ratio=1 + 0.6 * self._induction, gain=factor * ~self.blades.ends)

    @cached_property
    def flow(self) -> np.ndarray:
        """The mean flow (azimuths, elements, 4) without the wake."""
        return self.elements.flow(self.elements.relative, self.skew)[0]

    def flow_change(self, wind: np.ndarray) -> np.ndarray:
        """Return the flow (winds, azimuths, elements, 4) per unit of relative winds (..., 3)."""
        changed = self.elements.flow(self.elements.relative + _STEP * wind, self.skew)
        return (changed - self.flow) / _STEP

    @cached_property
    def _forces(self) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        """The forces on the elements, statistically linearised in a frozen wake.

        Returns
        -------
        mean : (azimuths, elements, 2) array
            Expected force in the turbulence [N].
        slopes : (azimuths, elements, 2, 4) array
            Its derivatives by axial and tangential velocity, chord angle (attitude) and wake skew.
        inflow : (azimuths, elements, 2) array
            Mean axial and tangential velocity with the wake [m/s].
        """
        flow = self.flow

        # With dynamic inflow, the wake is too slow to follow the azimuth, so `_delayed` elements
        # get its mean. The skew of the wake changes only the axial induction.
        induced, _ = self._wake
        induced = np.where(self._delayed, induced.mean(axis=0), induced)
        skew_factor = 1 + flow[..., SKEW:] * [1.0, 0.0]
        inflow = flow[..., VELOCITY] + induced * skew_factor
        mean, d_wind = self._linearised_in_gusts(inflow)

        # Rotating section and flow together merely rotates the force. The effect of rotating the
        # section alone is therefore that rotation of the force, less the effect of the flow's.
        d_attitude = _quarter_turn(mean) - (d_wind @ _quarter_turn(inflow)[..., None])[..., 0]
        d_skew = d_wind[..., AXIAL] * induced[..., :1]
        slopes = np.concatenate([d_wind, np.stack([d_attitude, d_skew], axis=-1)], axis=-1)
        return mean, slopes, inflow

    def _linearised_in_gusts(self, inflow: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the expected force (..., 2) [N] in the turbulence, and its slopes (..., 2, 2).

        The axial and tangential gusts about the `inflow` (azimuths, elements, 2) are L z, where z
        is standard normal and L (`_variation`) is the Cholesky factor of their covariance. The
        least-squares slope of the force F is then E[F zᵀ] L⁻¹.
        """
        blade = self.air.aerodynamics.blade
        attitude = self.flow[..., ATTITUDE]
        # `_SAMPLES` (samples, 2) and `_PROBABILITY` (samples,) are a Gauss-Hermite rule for z.
        samples = inflow[..., None] + self._gust_matrix @ _SAMPLES.T
        axial, tangential = np.moveaxis(samples, (2, 3), (0, 1))  # (samples, azimuths, elements)
        forces = section_forces(blade, axial, tangential, attitude, self.air.density)
        forces *= blade.length[:, None]
        mean = np.tensordot(_PROBABILITY, forces, 1)
        covariance = np.tensordot(forces, _PROBABILITY[:, None] * _SAMPLES, (0, 0))  # E[F zᵀ]
        return mean, covariance @ np.linalg.inv(self._gust_matrix)

    @cached_property
    def slopes(self) -> np.ndarray:
        """Forces per unit of the flow (azimuths, elements, 2, 4) in the constant matrices."""
        _, frozen, _ = self._forces
        _, wake_slopes = self._wake
        # A wake without delay follows the flow at once.
        return frozen + (frozen[..., VELOCITY] * ~self._delayed[..., None]) @ wake_slopes

    @property
    def has_lag(self) -> bool:
        """Whether the forces depend on frequency."""
        return self.air.operating and bool(self.air.inflow or self.air.aerodynamics.unsteady)

    def wake_response(self, omega: np.ndarray) -> np.ndarray:
        """Return the induced velocity (frequencies, elements, 1) over that in equilibrium."""
        assert self.air.inflow is not None
        radius = self.blades.blade.radius
        axial = self.flow[..., AXIAL].mean()
        response = self.air.inflow.response(omega, radius, self._induction.mean(), axial)
        return np.where(self._delayed, response[..., None], 1.0)

    def element_lag(self, omega: np.ndarray) -> np.ndarray:
        """Return what dynamic inflow and unsteady aerofoils add to the `slopes` of the forces.

        The result (frequencies, elements, 2, 4) holds for the mean flow over the azimuth, at
        frequencies omega [rad/s] in the rotating frame.

        The last two axes are the axial and tangential force, and the flow: axial and tangential
        velocity, chord angle (attitude) and wake skew.
        """
        air = self.air
        _, frozen_slopes, inflow = self._forces
        frozen_slopes = frozen_slopes.mean(axis=0)
        inflow = inflow.mean(axis=0)

        # The induced flow per unit of the flow (elements, 4, 4); a wake changes neither attitude
        # nor skew. Dynamic inflow delays it, which adds a leading axis of frequencies.
        _, wake_slopes = self._wake
        induced_in_equilibrium = np.pad(wake_slopes.mean(0), [(0, 0), (0, 2), (0, 0)])
        induced = induced_in_equilibrium
        inflow_lag = np.zeros((len(omega), *frozen_slopes.shape))
        if air.inflow is not None:
            induced = self.wake_response(omega)[..., None] * induced_in_equilibrium
            inflow_lag = (frozen_slopes * self._delayed[..., None]) @ induced
        if air.aerodynamics.unsteady is None:
            return inflow_lag

        # The angle of attack follows the flow and what that induces.
        force_per_attack, attack_per_flow = self._aerofoil_lag(inflow, omega)
        attack_with_wake = attack_per_flow[:, None] @ (np.eye(4) + induced)
        return inflow_lag + force_per_attack[..., None] * attack_with_wake

    def _aerofoil_lag(self, inflow: np.ndarray, omega: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Linearise the unsteady aerofoils about an axial and tangential inflow (elements, 2).

        Returns
        -------
        force_per_attack : (frequencies, elements, 2) complex array
            The unsteady less the steady force per angle of attack [N/rad], at omega [rad/s].
        attack_per_flow : (elements, 4) array
            Slopes of that angle by axial and tangential velocity, chord angle (attitude) and skew.
        """
        blade = self.air.aerodynamics.blade
        unsteady = self.air.aerodynamics.unsteady
        assert unsteady is not None
        speed = np.linalg.norm(inflow, axis=-1, keepdims=True)
        attack = np.arctan2(*inflow.T) - self.flow[..., ATTITUDE].mean(axis=0)
        slopes = unsteady_slopes(blade, unsteady, attack, speed[:, 0], omega)
        lift, drag = slopes[..., :1], slopes[..., 1:]

        # Lift acts across the inflow, and drag along it. Both vectors have the length `speed`, so
        # `scale` has only the other factor of the speed² in the dynamic pressure.
        across = _quarter_turn(inflow)
        scale = self.air.density / 2 * (blade.chord * blade.length)[:, None] * speed
        force_per_attack = scale * (lift * across + drag * inflow)

        per_velocity = across / speed**2  # the gradient of atan2(axial, tangential)
        per_attitude_and_skew = np.tile([-1.0, 0.0], (len(speed), 1))
        return force_per_attack, np.hstack([per_velocity, per_attitude_and_skew])

    @cached_property
    def unit_loads(self) -> np.ndarray:
        """The generalised loads (azimuths, elements, rows, 2) per unit force on each element."""
        azimuths, elements = self.flow.shape[:2]
        cases = 2 * elements  # one for each component of each force
        unit = np.eye(cases).reshape(cases, 1, elements, 2)
        loads = self.elements.loads(np.broadcast_to(unit, (cases, azimuths, elements, 2)))
        return loads.reshape(elements, 2, azimuths, -1).transpose(2, 0, 3, 1)

    @cached_property
    def sensitivity(self) -> np.ndarray:
        """The loads (azimuths, elements, rows, 4) per unit of the flow at each element."""
        return self.unit_loads @ self.slopes

    def loads_of(self, flow: np.ndarray) -> np.ndarray:
        """Return the mean loads (cases, rows) of flow changes (cases, azimuths, elements, 4)."""
        return np.tensordot(flow, self.sensitivity, ((1, 2, 3), (0, 1, 3))) / flow.shape[1]

    @cached_property
    def _perturbed_elements(self) -> BladeElementsInPose:
        return BladeElementsInPose(self.state, self.air, self.state.perturbed_poses)

    @cached_property
    def flow_by_motion(self) -> tuple[np.ndarray, np.ndarray]:
        """The flow (columns, azimuths, elements, 4) per unit of each coordinate and its rate."""
        state = self.state
        varied = self._perturbed_elements
        d_position = state.central_difference(varied.flow(varied.relative, self.skew))
        return d_position, self.flow_change(-state.central_difference(varied.points.position))

    @property
    def displaced_mean_forces(self) -> np.ndarray:
        """The loads (free coordinates, azimuths, rows) of the mean forces per unit displacement."""
        mean_forces, _, _ = self._forces
        return self.state.central_difference(self._perturbed_elements.loads(mean_forces[None]))

    @cached_property
    def rotor(self) -> LinearLoads:
        """The aerodynamic mean force, damping and stiffness (loads, coordinates) of the blades.

        The derivatives are central differences over poses in which one coordinate is perturbed.
        """
        state = self.state
        # The change of the flow at each element per unit displacement and per unit velocity
        d_position, d_velocity = self.flow_by_motion
        # A displacement changes the flow, and also moves and rotates the mean forces.
        geometric = self.displaced_mean_forces.mean(axis=1)
        damping = -state.padded_with_locked(self.loads_of(d_velocity))
        return LinearLoads(
            force=self.periodic.mean(axis=0),
            mass=0 * damping,
            damping=damping,
            stiffness=-state.padded_with_locked(geometric + self.loads_of(d_position)),
        )

    def refined(self, values: np.ndarray) -> np.ndarray:
        """Interpolate values (azimuths, ...) to `FINE` times as many azimuths.

        The interpolation is trigonometric. The values of a locked rotor stay as they are.
        """
        count = len(values)
        if self.state.kinematics.locked:
            return values
        # Zero padding of the spectrum, without its Nyquist term.
        matrix = FINE * np.fft.irfft(np.fft.rfft(np.eye(count), axis=0)[:-1], FINE * count, axis=0)
        return np.tensordot(matrix, values, 1)

    @cached_property
    def periodic(self) -> np.ndarray:
        """The generalised loads (refined azimuths, rows) of a blade over a revolution in mean wind.

        They include the tower influence, dynamic inflow and unsteady aerofoils. `refined`
        interpolates to a finer grid of azimuths, and `slopes` are the forces per unit of the flow.
        """
        disturbance = self._tower_influence()
        mean_forces, _, _ = self._forces
        force = self.refined(mean_forces)
        force = force + (self.refined(self.slopes) @ disturbance[..., None])[..., 0]
        if self.has_lag:
            # The blade meets the harmonic k of its flow at the frequency k Ω.
            variation = self.refined(self.flow - self.flow.mean(0)) + disturbance
            harmonics = np.fft.rfft(variation, axis=0)
            lag = self.element_lag(self.state.rotor_speed * np.arange(len(harmonics)))
            force += np.fft.irfft((lag @ harmonics[..., None])[..., 0], len(force), axis=0)

        # `unit_loads` (azimuths, elements, rows, force components) is too large to refine. The sum
        # over elements and components comes first, and gives (refined azimuths, azimuths, rows).
        loads = np.tensordot(force, self.unit_loads, axes=([1, 2], [1, 3]))
        interpolation = self.refined(np.eye(len(self.unit_loads)))
        return (interpolation[..., None] * loads).sum(axis=1)

    def _tower_influence(self) -> np.ndarray:
        """Return the change of the flow (refined azimuths, elements, 4) due to the tower.

        The tower changes the axial and the tangential velocity. The other two components of the
        flow, the chord angle and the wake skew, are zero.
        """
        pose = self.state.pose
        influence = self.air.aerodynamics.tower_influence
        position = self.refined(self.elements.points.position[0])
        flow = np.zeros((*position.shape[:2], 4))
        if influence is None:
            return flow

        # In platform axes, the arm leads from the bent tower to each element at the same height.
        platform_axes = pose.platform[0]
        centreline = np.vstack([pose.tower[0], pose.top])
        local = (position - pose.origin) @ platform_axes
        centreline = (centreline - pose.origin) @ platform_axes
        height = local[..., 2]
        centre = np.stack([np.interp(height, centreline[:, 2], x) for x in centreline.T], axis=-1)
        arm = local - centre

        # The tower disturbs the wind normal to its axis, by the fractions u along and v across it.
        wind = self.air.wind.velocity(position) @ platform_axes * [1.0, 1.0, 0.0]
        aside = np.cross([0.0, 0.0, 1.0], wind)
        speed = np.linalg.norm(wind, axis=-1)
        u, v = influence.velocity(
            (arm * wind).sum(-1) / speed, (arm * aside).sum(-1) / speed, height
        )
        change = (u[..., None] * wind + v[..., None] * aside) @ platform_axes.T
        flow[..., VELOCITY] = (self.refined(self.elements.axes[0]) @ change[..., None])[..., 0]
        return flow

    @cached_property
    def drag(self) -> WindDrag:
        """The drag on tower and nacelle."""
        air = self.air
        return WindDrag(self.state, air.aerodynamics, air.wind, air.density, air.turbulence)

    def wind_patterns(self, position: np.ndarray) -> np.ndarray:
        """Return the wind (4, ..., 3) at positions (..., 3) per unit of the four wind inputs.

        These are the longitudinal and the lateral wind speed, and the vertical and the lateral
        gradient of the longitudinal wind speed about the rotor apex.
        """
        along, lateral, up = self.air.wind.axes.T
        arm = position - self.state.pose.apex[0]
        patterns = along, lateral, (arm @ up)[..., None] * along, (arm @ lateral)[..., None] * along
        return np.stack(np.broadcast_arrays(*patterns))

    @cached_property
    def wind_loads(self) -> tuple[np.ndarray, np.ndarray]:
        """The loads (rows, 4) per unit of the `wind_patterns`, on the blades and of the `drag`."""
        blades = self.flow_change(self.wind_patterns(self.elements.points.position[0]))
        at_points = self.wind_patterns(self.drag.points(self.state.pose)[0])
        return self.loads_of(blades).T, np.einsum("npi,kni->pk", self.drag.sensitivity, at_points)


def _quarter_turn(vector: np.ndarray) -> np.ndarray:
    """Return the change of vectors (..., 2) per radian of inflow angle."""
    return vector[..., ::-1] * [1.0, -1.0]
