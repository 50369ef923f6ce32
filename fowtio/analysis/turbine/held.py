"""The aeroelastic turbine in open loop, with rotor speed and blade pitch held."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial

import numpy as np

from fowtio.alerts import WARNING, WARNING_EFFECT, Alert, note
from fowtio.analysis.load_case import SAME_SPEED, Operation
from fowtio.analysis.model import Model, TurbineKind
from fowtio.analysis.turbine.aeroelastic import Position, aeroelastic_turbine
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio_model.dynamics.settings import Settings
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow


@dataclass(frozen=True, kw_only=True)
class HeldTurbine:
    """The blade elements at the operating points of linearisations, and linearly between them.

    Attributes
    ----------
    wind_speeds, rotor_speeds, blade_pitches : tuple of float
        In ascending order of wind speed [m/s, rad/s, rad].
    surge_forces : tuple of float
        The mean wind loads in the linearisations [N], which check the blade data; NaN if unknown.
    inflow : DynamicInflow or None
        None for an equilibrium wake.
    """

    wind_speeds: tuple[float, ...]
    rotor_speeds: tuple[float, ...]
    blade_pitches: tuple[float, ...]
    surge_forces: tuple[float, ...]
    inflow: DynamicInflow | None = None

    uses_controller = False

    def kind(self, model: Model) -> TurbineKind:
        """Return that the blade model operates in open loop."""
        return TurbineKind("held", "blades")

    def covers(self, operation: Operation) -> bool:
        """Return whether the turbine operates within the range of the wind speeds."""
        lowest = self.wind_speeds[0] - SAME_SPEED
        highest = self.wind_speeds[-1] + SAME_SPEED
        return operation.parked is None and lowest < operation.wind_speed < highest

    def at(self, model: Model, operation: Operation, settings: Settings) -> TurbinePoint:
        """Linearise the blade model at the rotor speed and pitch of the .lin files."""
        alerts = self.force_alerts(model, operation, settings)
        return held_point(model, operation, settings, self._held(operation), self.inflow, alerts)

    def _held(self, operation: Operation) -> Position:
        values = {"rotor_speed": self.rotor_speeds, "blade_pitch": self.blade_pitches}
        speed = operation.wind_speed
        return {name: float(np.interp(speed, self.wind_speeds, v)) for name, v in values.items()}

    def force_alerts(
        self, model: Model, operation: Operation, settings: Settings
    ) -> tuple[Alert, ...]:
        """Check the blade data by their surge force in the conditions of the linearisations."""
        force_of_files = float(np.interp(operation.wind_speed, self.wind_speeds, self.surge_forces))
        if np.isnan(force_of_files):
            return ()
        as_linearised = operation._replace(
            turbulence=None, wind_heading=0.0, yaw_error=0.0, shear=None
        )
        turbine = aeroelastic_turbine(model, as_linearised, settings, self._held(operation))
        force_of_blades, *_ = turbine.matrices.force  # surge is the first DOF
        return _force_alerts(operation.wind_speed, force_of_blades, force_of_files)


def _force_alerts(wind_speed: float, of_blades: float, of_files: float) -> tuple[Alert, ...]:
    """Warn if the mean wind loads [N] of the blade data and of the linearisation files differ."""
    if abs(of_blades - of_files) <= WARNING_EFFECT * abs(of_files):
        return ()
    alert = Alert(
        severity=WARNING,
        code="linearisation",
        kind="mean_wind_load",
        message=f"The mean offset and heel at {wind_speed:g} m/s may be wrong, because the blade"
        " data and the linearisations disagree. The results have the blade data's mean wind load"
        f" of {of_blades / 1e3:.0f} kN, whereas the linearisations give {of_files / 1e3:.0f} kN.",
        remedy="Check that AeroFile describes the linearised rotor, and linearise at this wind"
        " speed.",
        size=abs(of_blades - of_files),
    )
    return (alert,)


def held_point(
    model: Model,
    operation: Operation,
    settings: Settings,
    held: Position,
    inflow: DynamicInflow | None,
    alerts: tuple[Alert, ...] = (),
    position: Position | None = None,
) -> TurbinePoint:
    """Linearise the turbine without a controller, at a fixed rotor speed and blade pitch.

    `held` has "rotor_speed" [rad/s] and "blade_pitch" [rad]. `position` gives the other degrees of
    freedom, zero by default. The `alerts` join the notes.
    """
    position = {**(position or {}), **held}
    turbine = aeroelastic_turbine(model, operation, settings, position, inflow=inflow)
    assert model.aerodynamics is not None
    held_at = held_note(model.aerodynamics.name, operation.wind_speed, **held)
    linearise_at = partial(held_point, model, operation, settings, held, inflow, alerts)
    return TurbinePoint(
        matrices=turbine.matrices,
        notes=(held_at, *alerts),
        mounted=turbine,
        linearise_at=linearise_at,
    )


def held_note(source: str, wind_speed: float, rotor_speed: float, blade_pitch: float) -> Alert:
    """Return the note on a turbine in open loop."""
    return note(
        f"At {wind_speed:g} m/s, the rotor is held at {rotor_speed * 30 / np.pi:.2f} rpm and a"
        f" blade pitch of {np.degrees(blade_pitch):.2f}°. Its loads come from {source}",
        kind="held_rotor",
    )
