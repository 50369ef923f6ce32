"""What the turning rotor of linearisation files gives to a closed loop and to a generic rotor."""

from __future__ import annotations

import numpy as np

from fowtio.study.turbine.lin_files import FAST7
from fowtio.study.turbine.linearised.masses import SplitMasses
from fowtio.study.turbine.linearised.mean_loads import first_known
from fowtio.study.turbine.linearised.turbine import LinearisedTurbine
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.turbine.linearisation.derivatives import TORQUE, WIND
from fowtio_model.turbine.linearisation.generic_rotor import (
    MEAN,
    PER_PITCH,
    PER_SPEED,
    PER_WIND,
    SHAFT_TORQUE,
    SURGE_FORCE,
    THRUST,
    LinearisedLoads,
)
from fowtio_model.turbine.linearisation.rotor import FreeRotor
from fowtio_model.turbine.linearisation.turbine import GENERATOR


def free_rotor(linearised: LinearisedTurbine) -> FreeRotor:
    """Return the turbine with its generator free, for a closed loop; raise ValueError."""
    files, masses = linearised.files, linearised.masses
    derivatives = masses.derivatives
    # A locked motion has no aerodynamic terms, so thrust and torque must not be taken from it.
    free_dofs = tuple(dof for dof in linearised.matrices.dofs if dof in derivatives.free_dofs)
    turbine = linearised.matrices.with_dofs(free_dofs)

    # Errors name the inputs to set: `advice` takes those of OpenFAST, then those of FAST v7.
    needed = {
        "a turning rotor with a free generator": turbine.rotor_speed and GENERATOR in turbine.dofs,
        "the blade pitch as an input": turbine.controls is not None,
        "the generator torque as an input": derivatives.input_point(TORQUE) is not None,
    }
    if missing := [name for name, present in needed.items() if not present]:
        advice = files.advice("LinInputs 1", "CntrlInpt 3,4")
        raise ValueError(
            f"a closed loop needs {' and '.join(missing)} in {files.name}; linearise with"
            f" GenDOF True and {advice}"
        )
    if masses.blades_accelerate and not masses.has_blade_masses:
        advice = files.advice(
            "CalcSteady True, or name EDFile and leave MassMatrix at auto", "CalcStdy True"
        )
        raise ValueError(
            f"the flexible blades in {files.name} are not in equilibrium, which distorts"
            f" the effect of the blade pitch in a closed loop; linearise with {advice}"
        )

    # The generalised forces per unit of generator torque
    torque_derivative = reindex(masses.separation.forces[:, TORQUE], derivatives.dofs, turbine.dofs)
    return FreeRotor(
        turbine=turbine,
        structure=masses.known.structure,
        torque_derivative=torque_derivative @ linearised.to_still_water.motion(turbine.dofs),
        generator_torque=derivatives.input_point(TORQUE) or 0.0,
        thrust=linearised.loads.steady.thrust,
    )


def aerodynamic_loads(linearised: LinearisedTurbine) -> LinearisedLoads:
    """Return the loads of the rotor, which must turn in wind, for the fit of a generic one."""
    files, masses, operating = linearised.files, linearised.masses, linearised.loads
    turbine, steady = linearised.about_reference_point, operating.steady
    surge = 0
    loads = np.full((3, 4), np.nan)
    if np.isfinite(operating.rotor_thrust):
        loads[THRUST, MEAN] = steady.thrust
    # FAST v7 has no drag of the tower, so its thrust gives the surge force.
    if operating.determines_surge_force or files.links(FAST7) or np.isnan(operating.rotor_thrust):
        loads[SURGE_FORCE, MEAN] = steady.force[surge]
    driving_torque = _driving_torque(masses, steady.force)
    loads[SHAFT_TORQUE, MEAN] = first_known(driving_torque, steady.torque or np.nan)

    # The generalised forces (dofs, 3) per unit of wind speed, blade pitch and rotor speed
    slopes = np.full((len(turbine.dofs), 3), np.nan)
    if masses.derivatives.input_point(WIND) is not None:
        slopes[:, 0] = turbine.wind_force
    if turbine.controls and (masses.has_blade_masses or not masses.blades_accelerate):
        slopes[:, 1] = turbine.controls.force
    if (spin := _spin(masses)) is not None:
        slopes[:, 2] = -turbine.damping @ spin
        # The derivative of the torque by the rotor speed may contain a torque controller.
        loads[SHAFT_TORQUE, [PER_WIND, PER_PITCH]] = spin @ slopes[:, :2] / _torque_scale(masses)
    loads[SURGE_FORCE, [PER_WIND, PER_PITCH, PER_SPEED]] = slopes[surge]

    hub_velocity = masses.separation.hub.translation[surge] @ masses.derivatives.velocity
    position = dict(zip(turbine.dofs, turbine.point.tolist(), strict=True))
    position.pop(GENERATOR, None)
    return LinearisedLoads(
        wind_speed=turbine.wind_speed - hub_velocity,
        rotor_speed=turbine.rotor_speed,
        pitch=files.blade_pitch(np.nan),
        shear=files.shear,
        position=position,
        loads=loads,
    )


def _spin(masses: SplitMasses) -> np.ndarray | None:
    """Return the motion (dofs,) that turns the rotor by 1 rad; None if it is locked.

    It is the generator's motion, or else a rotation of the whole turbine about the shaft.
    """
    derivatives = masses.derivatives
    if GENERATOR in derivatives.dofs:
        return reindex(np.ones(1), (GENERATOR,), derivatives.dofs)
    if not derivatives.free[:6].all():
        return None
    return reindex(masses.separation.hub.spin, PLATFORM_DOFS, derivatives.dofs)


def _driving_torque(masses: SplitMasses, force: np.ndarray) -> float | None:
    """Return the rotor's torque [N m] from the equation of a free generator; None without one.

    `force` (dofs,) holds the generalised forces. An output of the torque is biased by 1 % if few
    azimuths sample the shadow of the tower.
    """
    derivatives = masses.derivatives
    generator_torque = derivatives.input_point(TORQUE)
    is_free = GENERATOR in derivatives.dofs
    if not is_free or generator_torque is None or derivatives.mean_acceleration is None:
        return None
    excess = force[derivatives.dofs.index(GENERATOR)] / _torque_scale(masses)
    return masses.known.structure.drivetrain.torque_ratio * generator_torque + excess


def _torque_scale(masses: SplitMasses) -> float:
    """Return the factor by which an error of the rotor's inertia scales the generator's equation.

    The input of the generator torque measures it.
    """
    derivatives = masses.derivatives
    if GENERATOR not in derivatives.dofs or derivatives.input_point(TORQUE) is None:
        return 1.0
    per_generator_torque = masses.separation.forces[derivatives.dofs.index(GENERATOR), TORQUE]
    return -per_generator_torque / masses.known.structure.drivetrain.torque_ratio
