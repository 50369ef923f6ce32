"""The turbine in a linearisation, apart from its support: platform, water, moorings or springs.

The support acts on the turbine through the tower base only. With the turbine's own mass matrix M,
the accelerations a and the load Y that the tower exerts on the platform, the turbine's generalised
forces are therefore

    F = M a + (Y, 0),

both at the operating point and in every derivative. Each component of Y is an output of the
linearisation, or follows from the support's equation of motion, Y = M_s a - F_s.

All arrays begin with the six platform motions, in fixed axes about the platform's reference point.
The "rigid dofs" are those of a turbine with a rigid rotor: these six and the tower modes.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np

from fowtio_model.conventions import move_force, rotation, skew
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.aero.performance import RotorFrame, rotor_frame
from fowtio_model.turbine.linearisation.derivatives import SLOWEST_SUPPORT, Derivatives
from fowtio_model.turbine.linearisation.equivalent import rigid_body_basis
from fowtio_model.turbine.linearisation.load_inputs import KILO, TOWER_BASE_LOADS
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure

_SURGE, _SWAY, _HEAVE, _ROLL, _PITCH, _YAW = range(6)
# The turbine's yaw inertia is too small to show beside the aerodynamic moments.
_NOT_YAW = np.arange(6) < _YAW

# Standard errors of the loads that a turbine's inertia is expected to explain
_RELATIVE_ERROR = 0.002  # of any derivative, by its finite step
_BENDING_ERROR = 0.01  # the aerodynamic loads turn with the tower top
_NOISE = 2e-5  # of the turbine's weight per metre, in single precision
_SHEAR = 0.2 * 1.225 / 2  # a shear exponent times half the air density: thrust changes with heave
_VERTICAL_SHARE = 0.2  # of an aerodynamic load, by shaft tilt and heel
_MASS_UNCERTAINTY = 0.1  # of a mass matrix that comes from another source than the files


class _KnownForces(NamedTuple):
    """The forces on the turbine that one displacement is known to cause.

    Attributes
    ----------
    column : int
        The displacement, as a column of `Separation.forces`.
    selection : (equations, rigid dofs) array
        The combinations of the forces that are known.
    expected : (rigid dofs,) array
        The forces per unit of the displacement.
    error : float
        The standard error of a force, divided by the square root of its DOF's mass.
    """

    column: int
    selection: np.ndarray
    expected: np.ndarray
    error: float


@dataclass(frozen=True, eq=False, kw_only=True)
class Separation:
    """A linearisation with the masses of its turbine and of its support.

    Attributes
    ----------
    structure : TurbineStructure
        With heights from the platform's reference point.
    mass : (dofs, dofs) array
        Mass matrix of the turbine at the operating point.
    mass_slopes : (rigid dofs, rigid dofs, tower modes) array
        Its derivatives with respect to the tower modes.
    support_mass : (6, 6) array
    """

    files: Derivatives
    structure: TurbineStructure
    mass: np.ndarray
    mass_slopes: np.ndarray
    support_mass: np.ndarray

    @cached_property
    def hub(self) -> RotorFrame:
        """The position and motion of the hub."""
        return rotor_frame(self.structure, self.files.dofs, self.files.point)

    @cached_property
    def to_base(self) -> np.ndarray:
        """The matrix (6, 6) that turns a load on the platform into the tower-base outputs."""
        axes = np.kron(np.eye(2), rotation(self.files.point[3:6]))
        return move_force(axes, [0.0, 0.0, self.structure.tower.base_height]).T

    @cached_property
    def base_outputs(self) -> tuple[np.ndarray, np.ndarray]:
        """Tower-base loads (6,) and their derivatives (6, columns) in SI units; NaN if missing."""
        means, derivatives = zip(*map(self.files.output, TOWER_BASE_LOADS), strict=True)
        return KILO * np.array(means), KILO * np.array(derivatives)

    @cached_property
    def measured(self) -> np.ndarray:
        """Whether each tower-base load (6,) is an output and belongs to a free motion."""
        return np.isfinite(self.base_outputs[0]) & self.files.free[:6]

    def with_outputs(
        self, load: np.ndarray, outputs: np.ndarray, components: np.ndarray
    ) -> np.ndarray:
        """Return platform loads (6, ...) in which some components are the tower-base outputs."""
        at_base = self.to_base @ load
        at_base[components] = outputs[components]
        return np.linalg.solve(self.to_base, at_base)

    def unmeasured(self, load: np.ndarray) -> np.ndarray:
        """Return the part of platform loads (6, ...) that the outputs do not measure."""
        return self.with_outputs(load, np.zeros_like(load), self.measured)

    @cached_property
    def forces(self) -> np.ndarray:
        """The derivatives (dofs, columns) of the turbine's forces F = M a + (Y, 0).

        The columns are the displacements, velocities and inputs of the linearisation files. M is
        the turbine's mass, a the accelerations, and Y (6,) the load of the tower on the platform.

        The components of Y that the files output as tower-base loads are taken from there. The
        others follow from the equation Y = M_s a - F_s of the support (platform, water, moorings).
        Its force F_s is left out here, so these components of the result are those of F + F_s.
        """
        accelerations = self.files.accelerations
        base_load = self.support_mass @ accelerations[:6]
        forces = self.mass @ accelerations

        # The support's equation does not hold for a locked platform motion, which takes any load.
        # There, Y = F - M a, where F is taken as zero except for the `_bending_loads`. This Y is
        # needed because its forces add to the moments about the tower base.
        locked = ~self.files.free[:6]
        base_load[locked] = -forces[:6][locked]
        tower_modes = slice(6, len(self._scale))
        base_load[locked, tower_modes] += self._bending_loads[locked]

        _, output_slopes = self.base_outputs
        forces[:6] += self.with_outputs(base_load, output_slopes, self.measured)
        return forces

    def inertial_stiffness(self, acceleration: np.ndarray) -> np.ndarray:
        """Return the slopes (rigid dofs, tower modes) of the inertia forces M a."""
        return np.einsum("ijk,j->ik", self.mass_slopes, acceleration[: len(self.mass_slopes)])

    @cached_property
    def weight_stiffness(self) -> np.ndarray:
        """The stiffness (rigid dofs, tower modes) of the turbine's weight."""
        return self.structure.gravity * self.mass_slopes[:, _HEAVE]

    @cached_property
    def _bending_loads(self) -> np.ndarray:
        """The expected platform loads (6, tower modes) per tower deflection, without aerodynamics.

        Elastic forces are internal, so the load changes only because the deflection moves mass.
        That mass has its weight, and the inertia force of the acceleration at the operating point.
        """
        acceleration = self.files.mean_acceleration
        if acceleration is None:
            # The files lack this acceleration. A supported turbine is taken to be at rest. One that
            # was linearised without any support falls freely, so that inertia cancels its weight.
            falling = 0.0 if self.files.is_supported else self.structure.gravity
            acceleration = -falling * np.eye(len(self.mass))[_HEAVE]
        return -(self.weight_stiffness + self.inertial_stiffness(acceleration))[:6]

    @cached_property
    def _scale(self) -> np.ndarray:
        """Factors (rigid dofs,) that make translations and rotations comparable."""
        return np.sqrt(np.diag(self.mass)[: len(self.mass_slopes)])

    @property
    def misfit(self) -> float:
        """The relative error of the masses of turbine and support; zero without a tower mode.

        It is the largest load that a deflection of the first tower mode leaves unbalanced on the
        platform, over the size of the inertia loads.
        """
        if not self._bending_loads.size:  # there is no tower mode
            return 0.0
        # As the tower bends, the inertia of turbine and support must balance the known loads.
        first_mode = 6
        acceleration = self.files.accelerations[:, first_mode]
        load = self.mass[:6] @ acceleration + self.support_mass @ acceleration[:6]
        # Only free platform motions count. `_scale`, the square root of each DOF's mass, makes
        # forces and moments comparable.
        error = (load - self._bending_loads[:, 0]) * self.files.free[:6] / self._scale[:6]
        size = np.linalg.norm(self._scale * acceleration[: len(self._scale)])
        return float(np.abs(error).max() / size)

    def with_fitted_mass(self) -> Separation:
        """Return the separation with a turbine mass matrix that is fitted to the linearisation.

        Some derivatives of the `forces` F = M a + (Y, 0) are known beforehand: a translation of the
        platform changes no force, and tower bending causes the `_bending_loads`. If the mass matrix
        M meets these conditions within three standard errors, it is kept. Otherwise it is changed
        as little as they allow, by weighted least squares.
        """
        rigid = len(self._scale)  # the number of platform motions and tower modes
        # The unknowns c are the amounts of the admissible changes of the mass: δM = Σ c_k basis_k.
        basis = self._mass_basis()

        sensitivities, residuals = [], []
        for condition in self._conditions():
            sensitivity, residual = self._fit_equations(condition, basis)
            sensitivities.append(sensitivity)
            residuals.append(residual)
        if not residuals or np.abs(np.concatenate(residuals)).max(initial=0.0) < 3:
            return self

        # Further equations c / uncertainty = 0 keep M unchanged where the conditions leave it open.
        prior = np.eye(len(basis)) / _MASS_UNCERTAINTY
        target = np.concatenate([*residuals, np.zeros(len(basis))])
        change = np.linalg.lstsq(np.vstack([*sensitivities, prior]), target)[0]
        mass = self.mass.copy()
        mass[:rigid, :rigid] += np.tensordot(change, basis, 1)
        return replace(self, mass=mass)

    def _fit_equations(
        self, known: _KnownForces, basis: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return A (equations, changes) and b of the equations A c = b for a change of the mass.

        The change δM = Σ c_k basis_k must bring the forces F of one displacement, which causes the
        accelerations a, to their known values: selection δM a = selection (expected - F). Each
        equation is divided by its standard error.
        """
        root_mass = self._scale  # of each platform motion and tower mode
        rigid = len(root_mass)
        acceleration = self.files.accelerations[:rigid, known.column]
        missing_force = known.expected - self.forces[:rigid, known.column]

        # Both errors are forces divided by √mass.
        rounding_error = self.files.rounding * np.linalg.norm(acceleration * root_mass)
        equation_scale = np.linalg.norm(known.selection * root_mass, axis=1, keepdims=True)
        standard_error = (known.error + rounding_error) * equation_scale
        weighted = known.selection / standard_error
        return weighted @ (basis @ acceleration).T, weighted @ missing_force

    def _conditions(self) -> Iterator[_KnownForces]:
        """Yield the known derivatives of the forces, to which the mass matrix is fitted."""
        rigid = len(self._scale)  # the number of platform motions and tower modes
        # The errors are relative to the size of the inertia forces in each column, over √mass.
        inertia_forces = self.mass[:rigid] @ self.files.accelerations
        sizes = np.linalg.norm(inertia_forces / self._scale[:, None], axis=0)
        to_base = np.pad(self.to_base, [(0, 0), (0, rigid - 6)])
        if not self.files.has_line_states:  # whose condensation amplifies the rounding errors
            yield from self._translation_conditions(to_base, sizes)
        yield from self._bending_conditions(to_base, sizes)

    def _translation_conditions(
        self, to_base: np.ndarray, sizes: np.ndarray
    ) -> Iterator[_KnownForces]:
        """Yield the conditions that surge, sway and heave change no force on the turbine.

        They apply to the `measured` tower-base loads and to the first tower modes. `to_base`
        (6, rigid dofs) turns generalised forces into tower-base loads. `sizes` has the norm of the
        inertia forces of each displacement. Like all errors here, it is divided by √mass.
        """
        files = self.files
        rigid = len(self._scale)
        no_force = np.zeros(rigid)
        first_modes = np.eye(rigid)[np.isin(files.rigid_dofs, ("tower_fa1", "tower_ss1"))]
        selection = np.vstack([to_base[self.measured & _NOT_YAW], first_modes])

        root_mass = self._scale[_SURGE]
        weight_rounding = _NOISE * self.structure.gravity * root_mass
        shear_error = self._thrust_per_heave() / root_mass

        # Unless a support restores a translation, its accelerations are only noise.
        frequency_squared = -np.diag(files.accelerations)[:3]
        is_restored = files.is_supported & (frequency_squared > SLOWEST_SUPPORT**2)
        for column in np.flatnonzero(is_restored).tolist():
            error = _RELATIVE_ERROR * sizes[column] + weight_rounding
            if column != _HEAVE:
                yield _KnownForces(column, selection, no_force, error)
                continue
            # Heave moves the rotor in the wind shear, which hardly changes the vertical load.
            yield _KnownForces(column, selection, no_force, error + shear_error)
            if self.measured[_HEAVE]:
                vertical_error = error + _VERTICAL_SHARE * shear_error
                yield _KnownForces(column, to_base[[_HEAVE]], no_force, vertical_error)

    def _thrust_per_heave(self) -> float:
        """Estimate the effect of wind shear [N/m] as (shear exponent) ½ ρ A U² / hub height."""
        swept_area = np.pi * self.structure.rotor.diameter**2 / 4
        return _SHEAR * swept_area * self.files.wind_speed**2 / self.structure.hub_height

    def _bending_conditions(self, to_base: np.ndarray, sizes: np.ndarray) -> Iterator[_KnownForces]:
        """Yield the conditions that each tower mode loads the platform with its `_bending_loads`.

        `to_base` (6, rigid dofs) turns generalised forces into tower-base loads. `sizes` has the
        norm of the inertia forces of each displacement, divided by √mass.
        """
        mode_count = len(self._scale) - 6
        # A massless support takes no load from the tower, so no tower-base output is needed then.
        known = self.measured if self.support_mass.any() else self.files.free[:6]
        selection = to_base[known & _NOT_YAW]
        for column, load in enumerate(self._bending_loads.T, start=6):
            expected = np.pad(load, (0, mode_count))
            yield _KnownForces(column, selection, expected, _BENDING_ERROR * sizes[column])

    def _mass_basis(self) -> np.ndarray:
        """Return the admissible changes (changes, rigid dofs, rigid dofs) of the mass matrix.

        The rigid DOFs are the platform motions and tower modes. The changes are the ten parameters
        of a rigid body, and each symmetric entry of a tower mode. Each is scaled so that its
        largest entry relative to √(M_ii M_jj) is 1.
        """
        rigid = len(self._scale)
        basis = list(np.pad(rigid_body_basis(), [(0, 0), (0, rigid - 6), (0, rigid - 6)]))
        for row, column in zip(*np.tril_indices(rigid), strict=True):
            if row >= 6:  # a tower mode
                entry = np.zeros((rigid, rigid))
                entry[row, column] = entry[column, row] = 1.0
                basis.append(entry)
        sizes = np.abs(np.array(basis) / np.outer(self._scale, self._scale)).max(axis=(1, 2))
        return np.array(basis) / sizes[:, None, None]

    @cached_property
    def stiffness(self) -> np.ndarray:
        """The derivatives -∂F/∂q (dofs, dofs), with less rounding error for the tower modes.

        A bending tower gives a light support large accelerations, whose inertia forces almost
        cancel. The known platform loads reveal the rounding errors of these accelerations, which
        are estimated by generalised least squares and removed.
        """
        # `_scale` has the square root of the mass of each platform motion and tower mode.
        rigid = len(self._scale)
        forces = self.forces[:, : len(self.mass)].copy()
        inertia = self.mass.copy()
        # The support's mass enters F only where the files do not output the tower-base load.
        inertia[:6, :6] += self.unmeasured(self.support_mass)
        free = np.flatnonzero(self.files.free[:6])
        for k, expected in enumerate(self._bending_loads.T, start=6):  # the tower modes
            # The platform loads deviate by the rounding errors, and by unknown aerodynamic loads.
            rounding_variance = (self.files.rounding * self.files.accelerations[:, k]) ** 2
            aerodynamic_std = _BENDING_ERROR * np.linalg.norm(forces[:rigid, k] / self._scale)
            # The covariance of the rounding errors in all forces with those in the platform loads
            covariance = (inertia * rounding_variance) @ inertia[free].T
            deviation_covariance = covariance[free] + np.diag(
                (aerodynamic_std * self._scale[free]) ** 2
            )
            deviation = (forces[:6, k] - expected)[free]
            forces[:, k] -= covariance @ np.linalg.solve(deviation_covariance, deviation)
        return -forces


def rigid_body_stiffness(turbine: TurbineMatrices, gravity: float) -> np.ndarray:
    """Return the stiffness (dofs, 6) of a turbine in uniform wind along x to platform motions.

    A translation changes no force. To a turbine that is rotated by θ, gravity and the wind U appear
    rotated by -θ. A change of gravity acts like an acceleration of the platform, through the mass
    matrix M, and a change of wind like a velocity, through the damping matrix B. The mean force and
    moment F on the platform also rotate with the turbine. With g pointing up,

        K θ = M[:, translations] (g × θ) - B[:, translations] (U × θ) + F × θ.

    These columns are more accurate than those of OpenFAST's linearisation files, which hold the
    error of ElastoDyn's finite rotation step and of any acceleration at the operating point.
    """
    stiffness = np.zeros((len(turbine.dofs), 6))
    translations, rotations = slice(3), slice(3, 6)
    wind = np.array([turbine.wind_speed, 0.0, 0.0])
    force_and_moment = turbine.force[:6].reshape(2, 3)
    stiffness[:, rotations] = turbine.mass[:, translations] @ skew(np.array([0.0, 0.0, gravity]))
    stiffness[:, rotations] -= turbine.damping[:, translations] @ skew(wind)
    stiffness[:6, rotations] += skew(force_and_moment).reshape(6, 3)

    # The weight of a heeled turbine has a moment, which yaw rotates as a part of F. That term is
    # taken out again, because the model omits the opposite terms of the platform and its buoyancy.
    weight_moment = gravity * turbine.mass[_SURGE, _PITCH]  # m g z, per radian of heel
    stiffness[_ROLL, _YAW] -= weight_moment * turbine.point[_PITCH]
    stiffness[_PITCH, _YAW] += weight_moment * turbine.point[_ROLL]
    return stiffness


def is_turbine_mass(mass: np.ndarray, top_height: float) -> bool:
    """Return whether a mass matrix can be that of a tower with its rotor-nacelle assembly.

    Added mass differs between surge and heave, and a platform lowers the centre of mass, which
    lies at 0.6 to 0.8 of the tower-top height [m] in the 5 to 22 MW reference turbines.
    """
    total = mass[_SURGE, _SURGE]
    if total <= 0 or np.ptp(np.diag(mass)[:3]) > 0.05 * total:
        return False
    # The height of the centre of mass and the radius of gyration about it, over the top height
    height = mass[_SURGE, _PITCH] / total / top_height
    gyration_squared = mass[_PITCH, _PITCH] / total / top_height**2 - height**2
    return bool(0.4 < height < 1.05 and 0 < gyration_squared < 0.3)


def estimated_rotor_damping(total: np.ndarray, wind_force: np.ndarray, radius: float) -> np.ndarray:
    """Estimate the rotor's part of the `total` damping (6, 6), which has unknown platform dampers.

    A surge velocity acts like a change of the wind, whose load per m/s is `wind_force` (6,). With
    the rotor's `radius` R [m], the damping of tilt and yaw about the hub is 0.17 to 0.22 R² times
    that of surge in the 5 to 22 MW reference turbines. The small damping in the rotor plane is
    taken from the sway-roll term if that is plausible, and otherwise from the assumption of equal
    dampers in surge and sway.
    """
    axial = wind_force[_SURGE]
    height = wind_force[_PITCH] / axial
    tilt = 0.2 * radius**2 * axial
    in_plane = -total[_ROLL, _SWAY] / height
    limit = 0.2 * axial  # the 10 MW rotor has 0.13 at cut-out
    if not 0 < in_plane < limit:
        in_plane = np.clip(total[_SWAY, _SWAY] - total[_SURGE, _SURGE] + axial, 0.0, limit)

    # These dampers act at the height of the hub.
    fore_aft = np.ix_([_SURGE, _PITCH], [_SURGE, _PITCH])
    side_side = np.ix_([_SWAY, _ROLL], [_SWAY, _ROLL])
    damping = np.array(total)
    damping[fore_aft] = axial * np.outer([1, height], [1, height]) + np.diag([0, tilt])
    damping[side_side] = in_plane * np.outer([1, -height], [1, -height])
    damping[_ROLL, _ROLL] += in_plane * radius**2 / 2  # roll also turns the rotor about its shaft
    damping[_HEAVE, _HEAVE] = in_plane + wind_force[_HEAVE] ** 2 / axial
    damping[_YAW, _YAW] = tilt
    return damping


def is_rotor_damping(
    damping: np.ndarray, thrust_slope: float, hub_height: float, free: np.ndarray
) -> bool:
    """Return whether a damping matrix (6, 6) can be that of a rotor alone, in the `free` motions.

    A surge velocity acts like a change of the wind, whose force is `thrust_slope` [N s/m]. By the
    symmetry of the rotor, sway resembles heave, and yaw resembles tilt about the hub. Tilt adds
    9 to 13 % to the pitch damping of the 5 and 10 MW reference turbines.
    """
    # The dampings are relative to that of the thrust at hub height. The tilt is the pitch damping
    # less the part due to the translation of the hub.
    scale = thrust_slope * np.repeat([1.0, hub_height**2], 3)
    surge, sway, heave, roll, pitch, yaw = np.diag(damping)[:6] / scale
    coupling = damping[_SURGE, _PITCH] * damping[_PITCH, _SURGE]
    tilt = pitch - coupling / (surge * scale[_SURGE] * scale[_PITCH])
    # One condition for each motion, from surge to yaw.
    plausible = [
        abs(surge - 1) < 0.06,
        abs(sway - heave) < 0.06,
        -0.02 < heave < 0.3,
        -0.02 < roll < 0.4,
        0 < tilt < 0.3,
        abs(yaw - tilt) < 0.04,
    ]
    return bool(np.all(plausible, where=free))
