"""The turbine in a linearisation, apart from its support: platform, water, moorings or springs.

The support acts on the turbine through the tower base only. With the turbine's own mass matrix M,
the accelerations a and the load Y that the tower exerts on the platform, the turbine's generalised
forces are therefore

    F = M a + (Y, 0),

both at the operating point and in every derivative. Each component of Y is an output of the
linearisation, or follows from the support's equation of motion, Y = M_s a - F_s.

All arrays begin with the six platform motions, in fixed axes about the platform's reference point.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from model.conventions import move_force, rotation, skew
from model.reuse import cached_property
from model.turbine.aero.performance import RotorFrame, rotor_frame
from model.turbine.linearisation.derivatives import SLOWEST_SUPPORT, Derivatives
from model.turbine.linearisation.equivalent import rigid_body_basis
from model.turbine.linearisation.load_inputs import KILO, TOWER_BASE_LOADS
from model.turbine.structure.turbine import TurbineMatrices, TurbineStructure

# Standard errors of the loads that a turbine's inertia is expected to explain
_RELATIVE_ERROR = 0.002  # of any derivative, by its finite step
_BENDING_ERROR = 0.01  # the aerodynamic loads turn with the tower top
_NOISE = 2e-5  # of the turbine's weight per metre, in single precision
_SHEAR = 0.2 * 1.225 / 2  # a shear exponent times half the air density: thrust changes with heave
_VERTICAL_SHARE = 0.2  # of an aerodynamic load, by shaft tilt and heel
_MASS_UNCERTAINTY = 0.1  # of a mass matrix that comes from another source than the files


@dataclass(frozen=True, eq=False, kw_only=True)
class Separation:
    """A linearisation with the masses of its turbine and of its support.

    Attributes
    ----------
    structure : TurbineStructure
        With heights from the platform's reference point.
    mass : (q, q) array
        Of the turbine, at the operating point.
    mass_slopes : (r, r, r - 6) array
        Its derivatives with respect to the tower modes.
    support_mass : (6, 6) array
    """

    files: Derivatives
    structure: TurbineStructure
    mass: NDArray
    mass_slopes: NDArray
    support_mass: NDArray

    @cached_property
    def hub(self) -> RotorFrame:
        """The position and motion of the hub."""
        return rotor_frame(self.structure, self.files.dofs, self.files.point)

    @cached_property
    def to_base(self) -> NDArray:
        """The matrix (6, 6) that turns a load on the platform into the tower-base outputs."""
        axes = np.kron(np.eye(2), rotation(self.files.point[3:6]))
        return move_force(axes, [0.0, 0.0, self.structure.tower.base_height]).T

    @cached_property
    def base_outputs(self) -> tuple[NDArray, NDArray]:
        """The tower-base loads (6,) and their derivatives (6, c) in SI units; NaN if missing."""
        means, derivatives = zip(*map(self.files.output, TOWER_BASE_LOADS), strict=True)
        return KILO * np.array(means), KILO * np.array(derivatives)

    @cached_property
    def measured(self) -> NDArray:
        """Whether each tower-base load (6,) is an output and belongs to a free motion."""
        return np.isfinite(self.base_outputs[0]) & self.files.free[:6]

    def with_outputs(self, load: NDArray, outputs: NDArray, components: NDArray) -> NDArray:
        """Return platform loads (6, ...) in which some components are the tower-base outputs."""
        at_base = self.to_base @ load
        at_base[components] = outputs[components]
        return np.linalg.solve(self.to_base, at_base)

    def unmeasured(self, load: NDArray) -> NDArray:
        """Return the part of platform loads (6, ...) that the outputs do not measure."""
        return self.with_outputs(load, np.zeros_like(load), self.measured)

    @cached_property
    def forces(self) -> NDArray:
        """The derivatives (q, c) of F; where Y is not measured, less those of the support's F_s."""
        accelerations = self.files.accelerations
        modelled = self.support_mass @ accelerations[:6]
        forces = self.mass @ accelerations
        # A lock takes up whatever load it gets, so the support's equation does not give Y there.
        # F is then that of the structure. Y matters even so, by its lever about the tower base.
        locked = ~self.files.free[:6]
        modelled[locked] = -forces[:6][locked]
        modelled[locked, 6 : len(self._scale)] += self._bending_loads[locked]
        forces[:6] += self.with_outputs(modelled, self.base_outputs[1], self.measured)
        return forces

    def inertial_stiffness(self, acceleration: NDArray) -> NDArray:
        """Return the change (r, r - 6) of the inertia forces M a as the tower bends."""
        return np.einsum("ijk,j->ik", self.mass_slopes, acceleration[: len(self.mass_slopes)])

    @cached_property
    def weight_stiffness(self) -> NDArray:
        """The stiffness (r, r - 6) of the turbine's weight in the tower modes."""
        return self.structure.gravity * self.mass_slopes[:, 2]

    @cached_property
    def _bending_loads(self) -> NDArray:
        """The platform rows (6, r - 6) of `forces` for tower bending, without aerodynamic loads.

        Elastic forces are internal, so only the displaced mass loads the platform.
        """
        acceleration = self.files.mean_acceleration
        if acceleration is None:  # only a free fall makes a difference
            falling = 0.0 if self.files.is_supported else self.structure.gravity
            acceleration = -falling * np.eye(len(self.mass))[2]
        return -(self.weight_stiffness + self.inertial_stiffness(acceleration))[:6]

    @cached_property
    def _scale(self) -> NDArray:
        """Factors (r,) that make translations and rotations comparable."""
        return np.sqrt(np.diag(self.mass)[: len(self.mass_slopes)])

    @property
    def misfit(self) -> float:
        """The error of the masses, relative to the turbine's, as the first tower mode shows it."""
        if not self._bending_loads.size:
            return 0.0
        acceleration = self.files.accelerations[:, 6]
        load = self.mass[:6] @ acceleration + self.support_mass @ acceleration[:6]
        error = (load - self._bending_loads[:, 0]) * self.files.free[:6] / self._scale[:6]
        size = np.linalg.norm(self._scale * acceleration[: len(self._scale)])
        return float(np.abs(error).max() / size)

    def with_fitted_mass(self) -> Separation:
        """Return the separation with the mass matrix of the linearised turbine, if that differs.

        A translation of the platform changes no force on the turbine, and the platform loads of
        tower bending are known. The mass matrix is changed as little as these conditions allow, by
        weighted least squares, unless it meets them within three standard errors.
        """
        r = len(self._scale)
        basis = self._mass_basis()
        sensitivities, residuals = [], []
        for column, rows, expected, error in self._conditions():
            acceleration = self.files.accelerations[:r, column]
            error += self.files.rounding * np.linalg.norm(acceleration * self._scale)
            weighted = rows / (error * np.linalg.norm(rows * self._scale, axis=1, keepdims=True))
            sensitivities.append(weighted @ (basis @ acceleration).T)
            residuals.append(weighted @ (expected - self.forces[:r, column]))
        if not residuals or np.abs(np.concatenate(residuals)).max(initial=0.0) < 3:
            return self
        prior = np.eye(len(basis)) / _MASS_UNCERTAINTY
        target = np.concatenate([*residuals, np.zeros(len(basis))])
        change = np.linalg.lstsq(np.vstack([*sensitivities, prior]), target)[0]
        mass = self.mass.copy()
        mass[:r, :r] += np.tensordot(change, basis, 1)
        return replace(self, mass=mass)

    def _conditions(self) -> Iterator[tuple[int, NDArray, NDArray, float]]:
        """Yield columns of `forces`, rows (k, r) in which they are known, and values (r,).

        Last comes the standard error of a force, divided by its `_scale`.
        """
        files, structure, r = self.files, self.structure, len(self._scale)
        sizes = np.linalg.norm(self.mass[:r] @ files.accelerations / self._scale[:, None], axis=0)
        # The turbine's yaw inertia is too small to show beside the aerodynamic moments.
        base_rows, not_yaw = np.pad(self.to_base, [(0, 0), (0, r - 6)]), np.arange(6) < 5
        first_modes = np.eye(r)[np.isin(files.rigid_dofs, ("tower_fa1", "tower_ss1"))]
        shifted_rows = np.vstack([base_rows[self.measured & not_yaw], first_modes])
        noise = _NOISE * structure.gravity * self._scale[0]
        swept_area = np.pi * structure.rotor.diameter**2 / 4
        shear = _SHEAR * swept_area * files.wind_speed**2 / structure.hub_height / self._scale[0]
        # Without a support, the accelerations of a translation are only noise.
        held = files.is_supported & (-np.diag(files.accelerations)[:3] > SLOWEST_SUPPORT**2)
        for k in np.flatnonzero(held).tolist():
            error = _RELATIVE_ERROR * sizes[k] + noise
            yield k, shifted_rows, np.zeros(r), (error + shear if k == 2 else error)
            if k == 2 and self.measured[2]:
                yield k, base_rows[[2]], np.zeros(r), error + _VERTICAL_SHARE * shear
        # A massless support takes no load from a bending tower, so no output is needed.
        known = self.measured if self.support_mass.any() else files.free[:6]
        for k, load in enumerate(self._bending_loads.T, 6):
            yield k, base_rows[known & not_yaw], np.pad(load, (0, r - 6)), _BENDING_ERROR * sizes[k]

    def _mass_basis(self) -> NDArray:
        """Return changes (n, r, r) of the mass matrix that are each as large as the matrix."""
        r = len(self._scale)
        basis = list(np.pad(rigid_body_basis(), [(0, 0), (0, r - 6), (0, r - 6)]))
        for row, column in zip(*np.tril_indices(r), strict=True):
            if row >= 6:
                entry = np.zeros((r, r))
                entry[row, column] = entry[column, row] = 1.0
                basis.append(entry)
        sizes = np.abs(np.array(basis) / np.outer(self._scale, self._scale)).max(axis=(1, 2))
        return np.array(basis) / sizes[:, None, None]

    @cached_property
    def stiffness(self) -> NDArray:
        """The derivatives -∂F/∂q (q, q), with less rounding error in those of the tower modes.

        A bending tower gives a light support large accelerations, whose inertia forces almost
        cancel. The known platform loads reveal the rounding errors of these accelerations, which
        are estimated by generalised least squares and removed.
        """
        q, r = len(self.mass), len(self._scale)
        forces = self.forces[:, :q].copy()
        inertia = self.mass.copy()
        inertia[:6, :6] += self.unmeasured(self.support_mass)
        rows = np.flatnonzero(self.files.free[:6])
        for k, expected in enumerate(self._bending_loads.T, 6):
            variance = (self.files.rounding * self.files.accelerations[:, k]) ** 2
            aerodynamic = _BENDING_ERROR * np.linalg.norm(forces[:r, k] / self._scale)
            covariance = (inertia * variance) @ inertia[rows].T
            observed = covariance[rows] + np.diag((aerodynamic * self._scale[rows]) ** 2)
            forces[:, k] -= covariance @ np.linalg.solve(observed, (forces[:6, k] - expected)[rows])
        return -forces


def rigid_body_stiffness(turbine: TurbineMatrices, gravity: float) -> NDArray:
    """Return the stiffness (q, 6) of a turbine in uniform wind along x to platform motions.

    A translation changes no force. A rotation is equivalent to the opposite rotation of gravity
    and wind, whose effects are in the mass and damping matrices; the mean load rotates with it.
    The weight moment of the heel is not rotated by yaw, because the model omits the opposite terms
    of the platform and its buoyancy.

    These columns are more accurate than those of the files, which hold the error of ElastoDyn's
    finite rotation step and of any acceleration.
    """
    out = np.zeros((len(turbine.dofs), 6))
    out[:, 3:] = turbine.mass[:, :3] @ skew(np.array([0.0, 0.0, gravity]))
    out[:, 3:] -= turbine.damping[:, :3] @ skew(np.array([turbine.wind_speed, 0.0, 0.0]))
    out[:6, 3:] += skew(turbine.force[:6].reshape(2, 3)).reshape(6, 3)
    out[3:5, 5] -= gravity * turbine.mass[0, 4] * turbine.point[[4, 3]] * [1, -1]
    return out


def is_turbine_mass(mass: NDArray, top_height: float) -> bool:
    """Return whether a mass matrix can be that of a tower with its rotor-nacelle assembly.

    Added mass differs between surge and heave, and a platform lowers the centre of mass, which
    lies at 0.6 to 0.8 of the tower-top height [m] in the 5 to 22 MW reference turbines.
    """
    total = mass[0, 0]
    if total <= 0 or np.ptp(np.diag(mass)[:3]) > 0.05 * total:
        return False
    height = mass[0, 4] / total / top_height
    return bool(0.4 < height < 1.05 and 0 < mass[4, 4] / total / top_height**2 - height**2 < 0.3)


def estimated_rotor_damping(total: NDArray, wind_force: NDArray, radius: float) -> NDArray:
    """Return the rotor's part of a damping matrix (6, 6) with unknown dampers below the tower.

    A surge velocity acts like a change of the wind, whose force (6,) is given. The damping of tilt
    and yaw about the hub is 0.17 to 0.22 R² times that of surge in the 5 to 22 MW reference
    turbines. The small damping in the rotor plane is taken from the sway-roll term if that is
    plausible, and otherwise from the assumption of equal dampers in surge and sway.
    """
    out, slope = np.array(total), wind_force[0]
    height, tilt = wind_force[4] / slope, 0.2 * radius**2 * slope
    in_plane, limit = -total[3, 1] / height, 0.2 * slope  # the 10 MW rotor has 0.13 at cut-out
    if not 0 < in_plane < limit:
        in_plane = np.clip(total[1, 1] - total[0, 0] + slope, 0.0, limit)
    out[np.ix_([0, 4], [0, 4])] = slope * np.outer([1, height], [1, height]) + np.diag([0, tilt])
    out[np.ix_([1, 3], [1, 3])] = in_plane * np.outer([1, -height], [1, -height])
    out[3, 3] += in_plane * radius**2 / 2  # roll also turns the rotor about its shaft
    out[2, 2], out[5, 5] = in_plane + wind_force[2] ** 2 / slope, tilt
    return out


def is_rotor_damping(
    damping: NDArray, thrust_slope: float, hub_height: float, free: NDArray
) -> bool:
    """Return whether a damping matrix (6, 6) can be that of a rotor alone, in the `free` motions.

    A surge velocity acts like a change of the wind, whose force is `thrust_slope` [N s/m]. By the
    symmetry of the rotor, sway resembles heave, and yaw resembles tilt about the hub. Tilt adds
    9 to 13 % to the pitch damping of the 5 and 10 MW reference turbines.
    """
    scale = thrust_slope * np.repeat([1.0, hub_height**2], 3)
    surge, sway, heave, roll, pitch, yaw = np.diag(damping)[:6] / scale
    tilt = pitch - damping[0, 4] * damping[4, 0] / (surge * scale[0] * scale[4])
    plausible = [
        abs(surge - 1) < 0.06,
        abs(sway - heave) < 0.06,
        -0.02 < heave < 0.3,
        -0.02 < roll < 0.4,
        0 < tilt < 0.3,
        abs(yaw - tilt) < 0.04,
    ]
    return bool(np.all(plausible, where=free))
