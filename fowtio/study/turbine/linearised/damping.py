"""How the damping in linearisation files is divided between the turbine and its support."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import combinations

import numpy as np

from fowtio.alerts import Alert
from fowtio.study.turbine.lin_files import FAST7, LinFiles
from fowtio.study.turbine.linearised.masses import SURGE_AND_PITCH, SplitMasses
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation import separation
from fowtio_model.turbine.linearisation.derivatives import PITCH, WIND
from fowtio_model.turbine.structure.turbine import PitchInput, TurbineMatrices

PITCH_STEP = 0.01  # rad


@dataclass(frozen=True, eq=False)
class SplitDamping:
    """The damping of a linearised turbine and of its support, with `notes` on any doubts."""

    masses: SplitMasses
    notes: list[str | Alert] = field(default_factory=list, init=False)

    @property
    def files(self) -> LinFiles:
        """The files of one wind speed."""
        return self.masses.files

    @cached_property
    def of_turbine(self) -> np.ndarray:
        """The damping (dofs, dofs) of the turbine, without that of the support below the tower.

        The support is whatever carried the tower in the linearised deck: a floater or springs. In
        calm air, all symmetric damping of the platform motions is the support's. In wind, the rotor
        damps them too, so the support's share comes from `_support_damping`, or the rotor's share
        is estimated. If nothing held the platform (not `is_supported`), nothing is removed.

        The rows and columns of locked motions are zero.
        """
        derivatives = self.masses.derivatives
        separated = self.masses.separation
        damping = np.array(self.unseparated.damping)
        rigid = slice(len(derivatives.rigid_dofs))  # platform motions and tower modes
        modes = slice(6, len(derivatives.rigid_dofs))
        if self._is_ill_conditioned:
            text = (
                "The turbine's damping and the stiffness of its tower are uncertain, and so are"
                " its masses without EDFile. The .lin files have four digits, which is too few"
                " for a turbine without a platform."
            )
            advice = self.files.advice("OutFmt ES17.9E3", "MdlOrder 2")
            self.notes.append(self.files.warning("few_digits", text, f"Linearise with {advice}."))

        if derivatives.wind_speed == 0:
            # This damping is the support's. It is saved to be tried on the files in wind.
            self.masses.candidates.damping.append(_symmetric(self.total))
            # In calm air, only gyroscopic terms involve the platform motions.
            tower = damping[modes, modes].copy()
            damping[rigid, rigid] -= _symmetric(damping[rigid, rigid])
            damping[modes, modes] = tower
        elif derivatives.is_supported and self._is_ill_conditioned:
            damping[:6, :6] = self._estimated_damping()
            # Fore-aft damping is nearly symmetric.
            damping[modes, SURGE_AND_PITCH] = damping[SURGE_AND_PITCH, modes].T
        elif derivatives.is_supported and not separated.measured[derivatives.free[:6]].all():
            # The rows whose tower-base load is no output still contain the support's damping.
            damping[:6, :6] -= separated.unmeasured(self._support_damping())
        return damping * np.outer(derivatives.free, derivatives.free)

    @property
    def total(self) -> np.ndarray:
        """The damping (6, 6) of turbine and support in the platform motions."""
        files = self.masses.derivatives
        return self.masses.total_resistance(files.accelerations[:, files.velocities][:, :6])

    @cached_property
    def unseparated(self) -> TurbineMatrices:
        """The turbine's matrices without mean loads, before the support's damping is removed.

        The support is all that lies below the tower. `separation` has already removed its mass.
        Its damping remains in the platform rows whose tower-base load is not an output.
        """
        separated = self.masses.separation
        derivatives = self.masses.derivatives
        # The derivatives of the generalised forces (rows) with respect to displacements, velocities
        # and inputs (columns). The rows of locked motions are set to zero.
        forces = separated.forces * derivatives.free[:, None]
        controls = None
        if derivatives.input_point(PITCH) is not None:  # the blade pitch is an input of the files
            pitch_derivative = (
                forces[:, PITCH] + self._inertia_pitch_derivative() * derivatives.free
            )
            controls = PitchInput(self.files.blade_pitch(default=np.nan), pitch_derivative)
        return TurbineMatrices(
            dofs=derivatives.dofs,
            mass=separated.mass,
            damping=-forces[:, derivatives.velocities],
            stiffness=separated.stiffness,
            force=np.zeros(len(derivatives.dofs)),
            point=derivatives.point,
            wind_force=forces[:, WIND],
            wind_speed=derivatives.wind_speed,
            rotor_speed=derivatives.record.rotor_speed,
            controls=controls,
            source=self.files.name,
        )

    def _inertia_pitch_derivative(self) -> np.ndarray:
        """Return (∂M/∂θ) a (dofs,), the change of the inertia forces with the blade pitch θ.

        M is the mass matrix, and a holds the accelerations at the operating point.
        """
        derivatives = self.masses.derivatives
        known = self.masses.known
        if not (self.masses.blades_accelerate and self.masses.has_blade_masses):
            return np.zeros(len(derivatives.dofs))
        ahead, behind = (known.mean_mass(self.files, step) for step in (PITCH_STEP, -PITCH_STEP))
        return (ahead - behind) / (2 * PITCH_STEP) @ derivatives.mean_acceleration

    @cached_property
    def _is_ill_conditioned(self) -> bool:
        """Whether the files have four digits or fewer, and a tower without a mass below it."""
        files = self.files
        has_tower = {"surge", "tower_fa1"} <= set(files.inputs.dofs)
        return has_tower and files.has_few_digits and self.masses.below.contents == "turbine"

    @cached_property
    def _gust_force(self) -> np.ndarray:
        """The platform load (6,) per m/s of wind relative to the rotor.

        It is the derivative with respect to the wind input, if the files have a reliable one.
        Otherwise it follows from the damping: a hub that moves downwind at v meets the wind -v, so
        its damping force -B v is the force of that wind.
        """
        turbine = self.unseparated
        along = self.masses.separation.hub.translation[0]  # downwind motion of the hub per DOF
        has_input = self.masses.derivatives.input_point(WIND) is not None
        # In FAST v7, the derivative with respect to the wind differs from this by up to a half.
        if "tower_fa1" in turbine.dofs and (self.files.links(FAST7) or not has_input):
            # The tower mode moves the hub but not the platform, so its damping is the rotor's. The
            # surge force per hub velocity is applied at the hub.
            surge, tower_mode = 0, 6
            return along[:6] * turbine.damping[surge, tower_mode] / along[tower_mode]
        return turbine.wind_force[:6]

    def _support_damping(self) -> np.ndarray:
        """Return the damping (6, 6) of the support in the files.

        The support is all below the tower. The files hold only the sum of its damping and the
        rotor's, so candidates are tried: those found at lower wind speeds, and then sums of the
        damping terms of the study's floater. The result is the first whose subtraction leaves a
        damping that a rotor can have, or else an estimate. If the study gives LinDamping, that is
        the only candidate and must fit.
        """
        files = self.files
        separated = self.masses.separation
        declared = self.files.entry.damping
        terms = [part.damping for part in self.masses.parts if part.damping.any()]
        sums = _subset_sums(terms)  # the files may contain any subset of the terms
        # If the floater is that of the deck that made the files, they contain all of its terms.
        if self.masses.candidates.certain and declared is None and not files.links(FAST7):
            return sums[0]

        total = self.unseparated.damping[:6, :6]
        free = self.masses.derivatives.free[:6]
        candidates = [*self.masses.candidates.damping, *sums] if declared is None else [declared]
        for damping in candidates:
            # Rows whose tower-base load is an output are already free of the support's damping.
            rest = total - separated.unmeasured(damping)
            # The thrust per wind speed [N s/m]; if it is unknown, the surge damping stands in.
            thrust_slope = self._gust_force[0] or rest[0, 0]
            if separation.is_rotor_damping(
                rest, thrust_slope, self.masses.known.local.hub_height, free
            ):
                return damping

        # No candidate fits, so an estimate of the rotor's damping is subtracted. The message uses
        # the damping of all rows, whereas `total` lacks the support's in the measured ones.
        estimate = self.total - self._estimated_damping()
        values = " ".join(f"{value:.3g}" for value in np.diag(estimate) * free)
        if declared is not None:
            raise ValueError(f"LinDamping is wrong: {files.name} has about {values}")
        text = (
            "The damping below the tower is not known, so fowtio subtracts an estimate from the"
            f" linearisation: {values} (surge to yaw, SI units)."
        )
        if separated.measured[SURGE_AND_PITCH].all():
            self.notes.append(text)
        else:
            remedy = "For exact values, make all six tower-base loads outputs, or give LinDamping."
            text = f"The damping of the platform's motions is uncertain. {text}"
            self.notes.append(files.warning("estimated_damping", text, remedy))
        return total - self._estimated_damping()

    def _estimated_damping(self) -> np.ndarray:
        """Return an estimate of the rotor's damping (6, 6) from its load per m/s of wind."""
        if not self._gust_force[0]:
            raise ValueError(
                f"LinDamping is missing or wrong: {self.files.name} has more damping than a rotor;"
                " give the linear damping of the linearised platform"
            )
        total = self.unseparated.damping[:6, :6]
        radius = self.masses.known.local.rotor.diameter / 2
        return separation.estimated_rotor_damping(total, self._gust_force, radius)


def _symmetric(matrix: np.ndarray) -> np.ndarray:
    return (matrix + matrix.T) / 2


def _subset_sums(terms: Sequence[np.ndarray]) -> list[np.ndarray]:
    """Return the sum of each subset of matrices (6, 6), from that of all down to that of none."""
    return [
        sum(subset, np.zeros((6, 6)))
        for count in range(len(terms), -1, -1)
        for subset in combinations(terms, count)
    ]
