"""The mean loads of a linearised turbine, from the best evidence that its files have."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import NamedTuple

import numpy as np

from fowtio.alerts import Alert, severity_of
from fowtio.analysis.model import Model
from fowtio.study.turbine.lin_files import FAST7, LinFiles, motion_alerts
from fowtio.study.turbine.linearised.damping import SplitDamping
from fowtio.study.turbine.linearised.masses import SURGE_AND_PITCH, SplitMasses
from fowtio.study.turbine.structure import Below
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation.derivatives import WIND
from fowtio_model.turbine.linearisation.load_inputs import TOWER_BASE_LOADS
from fowtio_model.turbine.linearisation.mean_load import MeanLoads

_TOWER_SLENDERNESS = 15  # height over mean diameter of the NREL 5-MW and IEA 15-MW towers


class _SteadyLoads(NamedTuple):
    force: np.ndarray  # generalised forces (dofs,)
    thrust: float  # N
    torque: float  # N m


@dataclass(frozen=True, eq=False)
class OperatingLoads:
    """The loads on a linearised turbine at its operating point.

    Attributes
    ----------
    notes : list of str or Alert
        The assumptions that concern the turbine's matrices.
    alerts : list of Alert
        The doubts that concern a generic rotor too.
    """

    masses: SplitMasses
    damping: SplitDamping
    notes: list[str | Alert] = field(default_factory=list, init=False)
    alerts: list[Alert] = field(default_factory=list, init=False)

    @property
    def files(self) -> LinFiles:
        """The files of one wind speed."""
        return self.masses.files

    @cached_property
    def steady(self) -> _SteadyLoads:
        """The loads at the operating point, from the evidence that `evidence` has collected."""
        evidence = self.evidence
        if self.masses.derivatives.wind_speed == 0:
            # In calm air, the platform has only the constant load, that of the weight.
            force = evidence.force(thrust=0.0, torque=0.0, balanced=np.zeros(6, bool))
            constant_load, _, _ = evidence.model.T
            force[:6] = constant_load[:6]
            return _SteadyLoads(force, thrust=0.0, torque=0.0)

        self.alerts.extend(motion_alerts(self.files, self.masses.known.structure.hub_height))
        balanced = self._balanced_components()
        thrust = self._mean_thrust(balanced)
        torque = self._mean_torque(thrust, balanced)
        return _SteadyLoads(evidence.force(thrust, torque, balanced), thrust, torque)

    @cached_property
    def evidence(self) -> MeanLoads:
        """The data from which the mean thrust, torque and generalised forces are found.

        If the wind speed is no input of the .lin files, the surge damping gives the wind force.
        """
        wind_force = self.damping.unseparated.wind_force
        if self.masses.derivatives.input_point(WIND) is None:
            wind_force = self.damping.of_turbine[:, 0]  # moving upwind is the same as more wind
            text = (
                "The linearisation has no wind input, so the wind force is derived from the surge"
                " damping."
            )
            if self.masses.derivatives.wind_speed and self.files.links(FAST7):
                text = (
                    f"The responses to wind can be only half as large as they should be. {text} In"
                    " FAST v7, that can give half of the force."
                )
                remedy = "Linearise with Disturbnc 1."
                self.notes.append(self.files.warning("no_wind_input", text, remedy))
            elif self.masses.derivatives.wind_speed:
                self.notes.append(text)
        return MeanLoads(
            separation=self.masses.separation,
            damping=self.damping.of_turbine,
            wind_force=wind_force,
            support_force=self._support_force(),
        )

    @property
    def rotor_thrust(self) -> float:
        """The thrust [N] without the tower's drag, from the study or an output; otherwise NaN."""
        return first_known(self.files.entry.thrust, self.evidence.rotor_thrust)

    @property
    def determines_surge_force(self) -> bool:
        """Whether the platform's equation or the tower-base shear gives the whole surge force."""
        surge = 0
        is_known = self._balanced_components() | self.masses.separation.measured
        return self.masses.derivatives.mean_acceleration is not None and bool(is_known[surge])

    def _support_force(self) -> np.ndarray | None:
        """Return the mean external load (6,) on the platform, or None if it is unknown.

        It is the platform's weight plus the loads of buoyancy, springs and moorings, at the
        operating point of the .lin files. The load from the tower is not included.
        """
        below = self.masses.below
        gravity = self.masses.known.structure.gravity
        # A weight is -g times the heave column of a mass matrix.
        heave = 2
        # A platform that was linearised without water, moorings or springs has only its weight.
        if not self.masses.derivatives.is_supported:
            return -gravity * self.masses.separation.support_mass[:, heave]
        # The loads are taken from the study's floater. That requires files that contain a whole
        # floater ("system"), or that are `certain` to have been made with the study's floater.
        if below.contents != "system" and not self.masses.candidates.certain:
            return None
        platform, *others = self.masses.parts
        point = self.masses.derivatives.point[:6]
        heeled_mass = Below("dry", platform=platform.mass, added=np.zeros((6, 6))).mass(point)
        weight = -gravity * heeled_mass[:, heave]
        return weight + sum(part.static(point)[0] for part in others)

    def _mean_thrust(self, balanced: np.ndarray) -> float:
        """Return the thrust [N] from the study, the outputs, the surge balance, or an estimate.

        The platform's equation of motion requires constant + thrust × per_thrust = `loads.balance`
        in surge, where the constant is the load of weight and cross wind. The mask `balanced` (6,)
        marks the components in which that equation is reliable.
        """
        loads = self.evidence
        surge = 0
        constant, per_thrust, _ = loads.model[surge]
        balance_thrust = (loads.balance[surge] - constant) / per_thrust
        of_rotor = self.rotor_thrust
        of_balance = balance_thrust if balanced[surge] else None
        thrust = first_known(of_rotor, loads.base_thrust, of_balance)
        if np.isnan(thrust):
            return self._estimated_thrust()
        if np.isnan(of_rotor) and not self.files.links(FAST7):  # which has no tower drag
            self.notes.append(self._tower_drag_alert(thrust))
            return thrust

        if not self.determines_surge_force:
            self.notes.append(
                f"the mean loads are those of a thrust of {thrust / 1e3:.4g} kN, without the drag"
                " of the tower and the moment of wind shear"
            )
        return thrust

    def _tower_drag_alert(self, thrust: float) -> Alert:
        """Return the alert on a thrust [N] that is the wind load of the whole turbine."""
        tower = self.masses.known.structure.tower
        area = (tower.top_height - tower.base_height) ** 2 / _TOWER_SLENDERNESS
        drag = 0.5 * Model.air_density * self.masses.derivatives.wind_speed**2 * area
        effect = min(drag / max(abs(thrust), 1.0), 1.0)
        return Alert(
            severity=severity_of(effect),
            code="thrust_with_drag",
            kind="whole_turbine",
            message=f"The thrust of {thrust / 1e3:.4g} kN and the yaw bearing's force can be about"
            f" {drag / 1e3:.0f} kN too high. The linearisation has no output of the rotor thrust,"
            " so they include the drag of the tower if TwrAero was True.",
            remedy="Linearise with RtAeroFxh as an output, give Thrust in table LINEARISATIONS,"
            " or name AeroFile.",
            files=(self.files.name,),
            effect=effect,
        )

    def _mean_torque(self, thrust: float, balanced: np.ndarray) -> float:
        """Return the torque [N m] from the outputs or the roll balance, or else 0 with a note.

        The platform's equation of motion requires `loads.model` @ (1, thrust, torque) =
        `loads.balance`. The mask `balanced` (6,) marks the components in which it is reliable.
        """
        loads = self.evidence
        roll = 3
        _, _, per_torque = loads.model[roll]
        without_torque = loads.model[roll] @ [1.0, thrust, 0.0]
        balance_torque = (loads.balance[roll] - without_torque) / per_torque
        torque = first_known(loads.torque(thrust), balance_torque if balanced[roll] else None)
        if np.isnan(torque):
            self.notes.append("the mean rotor torque is omitted; make RotTorq an output")
            return 0.0
        return torque

    def _balanced_components(self) -> np.ndarray:
        """Return a mask (6,) of the mean turbine loads that can be taken from a force balance.

        Newton's law gives these loads (`loads.balance`) as the inertia forces minus the load of
        weight, water and moorings on the platform. That load is known if the floater is that of the
        linearised deck (`certain`), or if the deck has nothing that holds the platform, so that
        only its weight acts. Otherwise only surge and pitch are trusted, after a check.
        """
        loads = self.evidence
        derivatives = self.masses.derivatives
        surge, heave, pitch = 0, 2, 4
        if np.isnan(loads.balance).any():
            return np.zeros(6, bool)
        # In heave, a small error of the buoyancy would exceed the aerodynamic force.
        components = derivatives.free[:6] & (np.arange(6) != heave)
        if self.masses.candidates.certain or not derivatives.is_supported:
            return components

        # The study's floater may differ from the linearised one. If it does not, the force that it
        # resists acts at the hub, or a little lower with the drag of the tower. The loads are
        # modelled as a constant (weight, and wind across the shaft), a thrust and a torque term.
        constant, per_thrust, _ = loads.model[:6].T
        aerodynamic = loads.balance - constant
        # The lever arm My / Fx of the aerodynamic load, over that of a thrust at the hub
        arm_ratio = aerodynamic[pitch] / aerodynamic[surge] / per_thrust[pitch] * per_thrust[surge]
        return components & np.isin(range(6), SURGE_AND_PITCH) & (0.85 < arm_ratio < 1.1)

    def _estimated_thrust(self) -> float:
        """Return a thrust [N] estimated from its derivatives, for files that do not give it.

        This works only for FAST v7, and adds one of the `alerts`. Otherwise it raises
        ValueError.
        """
        files = self.files
        thrust = self.evidence.thrust_from_slopes
        outputs = files.advice(
            f"{TOWER_BASE_LOADS[0]} and {TOWER_BASE_LOADS[4]} among the outputs",
            "RotThrust among the outputs and, if the blades are flexible, CalcStdy True",
        )
        remedy = f"Give Thrust in table LINEARISATIONS, or linearise with {outputs}"
        if not files.links(FAST7) or np.isnan(thrust):
            raise ValueError(f"Thrust is missing: {files.name} does not determine it. {remedy}")
        text = (
            "The mean position and loads may be wrong by 10 %, because the linearisation does not"
            f" give the mean thrust. It is estimated from its derivatives as {thrust / 1e3:.3g}"
            " kN."
        )
        self.alerts.append(files.warning("estimated_thrust", text, f"{remedy}.", thrust))
        return thrust


def first_known(*values: float | None) -> float:
    """Return the first finite value, or NaN."""
    return next((value for value in values if value is not None and np.isfinite(value)), np.nan)
