"""The turbine of linearisation files whose deck is unknown.

Whatever lies below the tower is identified in the files and removed, so that the platform, the
water and the mooring of the study count once. Matrices refer to the files' reference point.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import combinations

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.turbine.lin_files import FAST7, LinFiles, record_alerts
from fowtio.analysis.turbine.linearised import (
    blade_pitch,
    hub_motion,
    tower_alerts,
    with_blade_inputs,
    without_free_dofs,
)
from fowtio.analysis.turbine.structure import CONTENTS, Below, KnownTurbine, possible_masses
from fowtio.analysis.turbine_point import TurbinePoint
from model.conventions import PLATFORM_DOFS, move_force, move_matrix, rigid_mass
from model.dynamics.dofs import platform_rotation
from model.dynamics.force import ConstantMatrices
from model.linearisation import separation
from model.linearisation.load_inputs import KILO, TOWER_BASE_LOADS, LoadInputs
from model.linearisation.mbc import azimuth_average
from model.linearisation.turbine import (
    WIND_INPUTS,
    SecondOrder,
    mechanical_dofs,
    second_order,
    turbine_of_linearisation,
    with_mass,
)
from model.structure.flexible import SMALL_STEP
from model.structure.frame import Frame
from model.structure.turbine import TurbineMatrices, condense, mounted

MAX_ELASTIC_COUPLING = 0.1  # see `elastic_coupling`
DOUBTFUL_COUPLING = 0.02  # changes the pitch period of OC4 by 0.4 %
MASS_RTOL = 0.02  # between the tower terms of two mass matrices of the same turbine
SAME_TURBINE = 5e-4  # of a mass matrix; another number of nodes changes it by 1e-4
FLOATER_RTOL = 0.2  # of a stiffness; it changes a natural period by 10 %
BALANCE_RTOL = 0.01  # of the weight, as in the alert `balance`
SPRINGS_RTOL = 0.02  # the finite steps change the same springs by up to 1 %
NEGLIGIBLE = 1e-3  # of the turbine's mass


@dataclass(frozen=True, eq=False)
class Separator:
    """Extracts the turbine from the files of a study, in ascending order of wind speed.

    Attributes
    ----------
    floater : callable
        Returns the parts that whole-system files may contain, the platform first, at a platform
        offset (6,) and about the origin.
    measured_masses, measured_damping, measured_springs : list
        What earlier files were found to contain; later ones with fewer inputs may have the same.
    """

    known: KnownTurbine
    floater: Callable[[Sequence[float]], Sequence[ConstantMatrices]]
    measured_masses: list[Below] = field(default_factory=list)
    measured_damping: list[np.ndarray] = field(default_factory=list)
    measured_springs: list[np.ndarray] = field(default_factory=list)

    def turbine(self, files: LinFiles, by_blades: bool = False) -> TurbinePoint:
        """Return the turbine alone; ValueError names what the study must add or correct."""
        structure, parts = self.known.structure, self._parts(files)
        below, whole, notes = self._second_order(files, parts)
        turbine = turbine_of_linearisation(whole, (), source=files.name)
        turbine = replace(turbine, mass=whole.mass - below.mass(whole.point))
        turbine = self._without_acceleration(files, turbine)
        if by_blades:
            turbine, note = with_blade_inputs(turbine, files.records, whole, structure.rotor.blades)
            notes.append(note)
        turbine, held = without_free_dofs(replace(turbine, wind_speed=files.entry.wind_speed))
        damping, doubts = self._damping_below(files, turbine, parts, whole.wind_force is not None)
        extra = (0, len(turbine.dofs) - 6)
        turbine = replace(turbine, damping=turbine.damping - np.pad(damping, extra))
        if whole.wind_force is None:
            turbine = replace(turbine, wind_force=turbine.damping[:, 0])
        load, more = self._mean_load(files, turbine, below, parts)
        turbine = replace(turbine, force=np.append(load, turbine.force[6:]))
        columns = self._platform_stiffness(turbine, below)
        stiffness = turbine.stiffness[:6, :6] - columns[:6]
        turbine = replace(turbine, stiffness=np.hstack([columns, turbine.stiffness[:, 6:]]))
        removed = _removed(files, below, damping, stiffness, turbine.mass[0, 0])
        names = "; ".join(part.name for part in removed) or "nothing"
        notes += [f"contains {CONTENTS[below.contents]}; removed: {names}", *held, *more]
        notes += [*doubts, *_floater_alerts(files, stiffness, parts)]
        notes += self._coupling_alerts(files, turbine) if files.mass is None else ()
        notes = [f"{files.name}: {note}" if isinstance(note, str) else note for note in notes]
        notes += record_alerts(files.entry, files.records, structure.rotor.blades)
        if self.known.elastodyn is not None:
            notes += tower_alerts(files.entry, turbine, self.known.elastodyn)
        raised = mounted(turbine, Frame((0.0, 0.0, float(structure.reference_point[2]))))
        matrices = replace(raised, frame=Frame())
        return TurbinePoint(matrices=matrices, notes=tuple(notes), subtracted_parts=removed)

    def _parts(self, files: LinFiles) -> list[ConstantMatrices]:
        origin = Frame(tuple(self.known.structure.reference_point)).inverse
        offset = origin.motion(PLATFORM_DOFS) @ files.inputs.point[:6]
        return [replace(part, **origin.equations(part)) for part in self.floater(offset)]

    def _platform_stiffness(self, turbine: TurbineMatrices, below: Below) -> np.ndarray:
        """Return the turbine's stiffness (q, 6) in the platform motions.

        On the springs of the parked file, the yaw column is kept as written. Unlike roll and pitch,
        it has no error from the weight in ElastoDyn's finite rotation step.
        """
        columns = separation.rigid_body_stiffness(turbine, self.known.structure.gravity)
        rest = turbine.stiffness[:, :6] - columns
        if below.contents == "turbine" and turbine.wind_speed == 0:
            self.measured_springs.append(rest[:6])
        elif below.contents == "turbine":
            for springs in self.measured_springs:
                if np.allclose(np.diag(rest), np.diag(springs), rtol=SPRINGS_RTOL):
                    columns[:, 5] += rest[:, 5] - np.pad(springs[:, 5], (0, len(rest) - 6))
        return columns

    # --- mass -------------------------------------------------------------------------------------

    def _second_order(
        self, files: LinFiles, parts: Sequence[ConstantMatrices]
    ) -> tuple[Below, SecondOrder, list[str | Alert]]:
        """Return the masses below the tower, the equations of all in the files, and alerts."""
        notes: list[str | Alert] = []
        added = sum((part.mass for part in parts[1:]), np.zeros((6, 6)))
        candidates = possible_masses(files, parts[0].mass, added)
        blades, declared = self.known.structure.rotor.blades, files.entry.contents
        if files.mass is None:
            masses, notes = self._corrected(files, self._turbine_masses(files))
            below = self._tested_mass(files, [*candidates, *self._others(files, added)], masses[0])
            points = (r.state_point[mechanical_dofs(r)[1]] for r in files.records)
            totals = (mass + below.mass(point) for mass, point in zip(masses, points, strict=True))
            records = list(map(with_mass, files.records, totals))
        elif files.inputs.complete:
            below, mean = (
                self._measured_mass(files, candidates),
                azimuth_average(files.records, blades),
            )
            records = [with_mass(mean, np.linalg.inv(LoadInputs(mean).inverse_mass))]
        else:
            below = self._measured_mass(files, candidates)
            records = list(map(with_mass, files.records, files.masses))
        if declared not in ("auto", below.contents):
            raise ValueError(
                f"Contents is {declared}, but the mass in {files.name} is that of"
                f" {CONTENTS[below.contents]}; set it to {below.contents} or auto"
            )
        return below, second_order(records, np.zeros(3), blades), notes

    def _turbine_masses(self, files: LinFiles) -> list[np.ndarray]:
        """Return the turbine's own mass matrix (q, q) in each record."""
        elastodyn, (dofs, indices, _) = self.known.elastodyn, mechanical_dofs(files.records[0])
        pitch = blade_pitch(files.records[0], elastodyn.blade_pitch if elastodyn else 0.0)
        return [
            self.known.mass(dofs, r.state_point[indices], r.azimuth, pitch) for r in files.records
        ]

    def _corrected(
        self, files: LinFiles, masses: list[np.ndarray]
    ) -> tuple[list[np.ndarray], list[str | Alert]]:
        """Fit borrowed mass matrices to the files of a turbine on dampers.

        Without a platform, M is nearly singular: an error of 1e-4, as from another number of nodes,
        changes the damping -M A by 5 %. A surge velocity with an equal change of the wind loads the
        dampers alone, which corrects M. The result must keep the tower's elastic forces internal.
        """
        known = self.measured_damping if files.entry.damping is None else [files.entry.damping]
        wind = files.inputs.columns("|".join(WIND_INPUTS))
        if files.moored or "tower_fa1" not in files.inputs.modes or not wind:
            return masses, []
        (dofs, indices, rates), changes = mechanical_dofs(files.records[0]), []
        for record, mass in zip(files.records, masses, strict=True):
            a, b = record.A[rates], record.B[rates, wind[0]]
            acceleration = -a[:, rates[0]] - b
            if abs(acceleration[0]) <= abs(b[0]):  # there is no damper
                return masses, []
            found = separation.surge_damper(mass, acceleration, a[:, indices[6]])
            damper = next((d[0, 0] for d in known if abs(d[0, 0] / found - 1) < 0.03), found)
            if abs(damper - mass[0] @ acceleration) < 0.005 * abs(mass[0] @ b):
                return masses, []
            force = damper * np.eye(len(dofs))[0]
            changes.append(separation.mass_correction(mass, acceleration, force))
        size = np.sqrt(np.diag(masses[0]))
        if (largest := np.abs(changes / np.outer(size, size)).max()) > MASS_RTOL:
            return masses, []
        text = f"the study has another turbine; its mass matrix is adjusted by {largest:.2%}"
        alert = files.warning(text, "Use files of one turbine, or name LinDeck.")
        return list(np.add(masses, changes)), [alert] if largest > SAME_TURBINE else []

    def _others(self, files: LinFiles, added: np.ndarray) -> Iterator[Below]:
        """Yield the masses of earlier files, and the platform of ElastoDyn's file."""
        yield from self.measured_masses
        if self.known.elastodyn is not None:
            body = self.known.elastodyn.structure.platform
            mass = rigid_mass(body.mass, body.centre, body.inertia)
            mass = move_matrix(mass, self.known.structure.reference_point)
            yield from possible_masses(files, mass, added)

    def _measured_mass(self, files: LinFiles, candidates: Sequence[Below]) -> Below:
        """Return the difference between the mass matrix of the files and that of the turbine."""
        assert files.mass is not None
        inputs = files.inputs
        own = self.known.mass(PLATFORM_DOFS + inputs.modes, inputs.point, inputs.record.azimuth)
        rest, size = files.mass - own, np.sqrt(np.diag(own))
        if (error := np.abs(rest / np.outer(size, size))[6:].max(initial=0.0)) > MASS_RTOL:
            raise ValueError(
                f"the tower's modal masses in {files.name} differ from those of the study's turbine"
                f" by {100 * error:.0f} %; name in LinDeck the deck that made the files"
            )
        if abs(rest[0, 0]) < MASS_RTOL * own[0, 0]:
            return candidates[0]
        isotropic = np.ptp(np.diag(rest)[:3]) < NEGLIGIBLE * rest[0, 0]
        below = candidates[1] if isotropic else candidates[:3][-1]
        turn = platform_rotation(PLATFORM_DOFS, inputs.axes)
        below = below._replace(platform=turn.T @ (rest[:6, :6] - below.added) @ turn)
        self.measured_masses.append(below)
        return below

    def _tested_mass(self, files: LinFiles, candidates: Sequence[Below], own: np.ndarray) -> Below:
        """Return the candidate with which the elastic forces of the tower are internal."""
        record, declared = files.records[0], files.entry.contents
        if not files.inputs.modes:
            wanted = "system" if files.moored else declared
            if found := [below for below in candidates if below.contents == wanted]:
                return found[0]
            possible = dict.fromkeys(below.contents for below in candidates)
            raise ValueError(
                f"Contents is {declared}: {files.name} has neither load inputs nor a tower mode, so"
                f" state what it contains ({', '.join(possible)})"
            )
        _, indices, rates = mechanical_dofs(record)

        def coupling(below: Below) -> float:
            mass = own + below.mass(record.state_point[indices])
            return self._coupling(files, -mass @ record.A[np.ix_(rates, indices)], own)

        fitting = [below for below in candidates if coupling(below) < MAX_ELASTIC_COUPLING]
        if not fitting:
            raise ValueError(
                f"{files.name} has no mass matrix, and fits that of the study's turbine neither"
                " alone nor with the platform. Check that the turbines are the same, and for a"
                " whole system PtfmMass, PtfmCM, PtfmIner and HydroFile. Otherwise name LinDeck, or"
                " linearise with LinInputs 2"
            )
        measured = [below for below in fitting if any(below is m for m in self.measured_masses)]
        return measured[0] if measured else min(fitting, key=lambda b: max(coupling(b), 0.005))

    def _coupling(self, files: LinFiles, stiffness: np.ndarray, mass: np.ndarray) -> float:
        if not files.inputs.modes:
            return 0.0
        local = self.known.local
        return separation.elastic_coupling(stiffness, local.gravity * mass, local.tower.top_height)

    def _coupling_alerts(self, files: LinFiles, turbine: TurbineMatrices) -> Iterator[Alert]:
        if (error := self._coupling(files, turbine.stiffness, turbine.mass)) > DOUBTFUL_COUPLING:
            yield files.warning(
                f"the study's masses fit the files only within {error:.0%}, which changes the"
                " natural periods of pitch and tower",
                "Check PtfmMass, PtfmCM, PtfmIner and HydroFile, or linearise with LinInputs 2.",
            )

    def _without_acceleration(self, files: LinFiles, turbine: TurbineMatrices) -> TurbineMatrices:
        """Correct the tower terms of files that are not in equilibrium, such as in free fall.

        With the accelerations a, the modal force is M a, and -M A exceeds the stiffness by ∂M/∂q a.
        """
        r = len(files.inputs.point)
        dofs, point, acceleration = turbine.dofs[:r], turbine.point[:r], _acceleration(files)
        stiffness, force = np.array(turbine.stiffness), np.zeros(len(turbine.dofs))
        mass = self.known.mass(dofs, point)
        for k in range(6, r):
            change = self.known.mass(dofs, point + SMALL_STEP * np.eye(r)[k]) - mass
            stiffness[:r, k] -= change @ acceleration / SMALL_STEP
        rates = mechanical_dofs(files.records[0])[2]
        masses = files.masses or self._turbine_masses(files)
        for record, rows in zip(files.records, masses, strict=True):
            if record.state_derivative is not None:
                force[6:r] += rows[6:r] @ record.state_derivative[rates] / len(masses)
        return replace(turbine, stiffness=stiffness, force=force)

    # --- damping ----------------------------------------------------------------------------------

    def _damping_below(
        self,
        files: LinFiles,
        turbine: TurbineMatrices,
        parts: Sequence[ConstantMatrices],
        has_wind_input: bool,
    ) -> tuple[np.ndarray, list[Alert]]:
        """Return the damping (6, 6) of the water or of dampers on the platform, with alerts."""
        rigid, declared = (
            condense(turbine, turbine.dofs[: len(files.inputs.point)]),
            files.entry.damping,
        )
        total, zero = rigid.damping[:6, :6], np.zeros((6, 6))
        if not (files.moored or files.links("HydroDyn", FAST7)):
            return zero, []
        if turbine.wind_speed == 0:  # the turbine has only gyroscopic terms
            self.measured_damping.append((total + total.T) / 2 if turbine.rotor_speed else total)
            return self.measured_damping[-1], []
        measured = files.inputs.hydrodynamic("velocity") if files.inputs.complete else None
        if measured is not None and not files.links("MoorDyn"):
            self.measured_damping.append(measured)
            return measured, []
        terms = [part.damping for part in parts if part.damping.any()]
        sums = [
            sum(some, zero) for k in range(len(terms), -1, -1) for some in combinations(terms, k)
        ]
        for damping in [*self.measured_damping, *sums] if declared is None else [declared]:
            slope = rigid.wind_force[0] if has_wind_input else (total - damping)[0, 0]
            if separation.is_rotor_damping(total - damping, slope, self.known.local.hub_height):
                return damping, []
        rotor = self._rotor_damping(files, rigid, has_wind_input)
        found = " ".join(f"{value:.3g}" for value in np.diag(total - rotor))
        if declared is not None:  # an adjusted mass matrix leaves an error of 2 % in pitch
            plane, damping = np.ix_([0, 4], [0, 4]), np.array(declared)
            damping[plane] = (total - rotor)[plane]
            close = np.allclose(np.diag(damping), np.diag(declared), rtol=0.05)
            height = self.known.local.hub_height
            if close and separation.is_rotor_damping(total - damping, rotor[0, 0], height):
                return damping, []
            raise ValueError(f"LinDamping is wrong: {files.name} has about {found}")
        text = f"the damping below the tower is estimated as {found} (SI) and removed"
        remedy = "For exact values, give LinDamping, the linearisation at 0 m/s or LinDeck."
        return total - rotor, [files.warning(text, remedy)]

    def _rotor_damping(
        self, files: LinFiles, rigid: TurbineMatrices, has_wind_input: bool
    ) -> np.ndarray:
        """Estimate the damping (6, 6) from the wind input, or from the velocity of the tower."""
        local, force = self.known.local, rigid.wind_force
        if "tower_fa1" in rigid.dofs:
            hub = hub_motion(local, rigid.dofs)[0]
            force = force if has_wind_input else hub * rigid.damping[0, 6] / hub[6]
            if abs(rigid.damping[6, 0] / force[6] - 1) > 0.1:
                raise ValueError(
                    f"the mass matrix of the study's turbine does not fit {files.name}; name"
                    " LinDeck, or linearise with LinInputs 2 and at least 8 digits (OutFmt)"
                )
        elif not has_wind_input:
            raise ValueError(
                f"LinDamping is missing or wrong: {files.name} has more damping than a rotor; give"
                " the AddBLin of the linearised model"
            )
        total, radius = rigid.damping[:6, :6], local.rotor.diameter / 2
        return separation.estimated_rotor_damping(total, force[:6], radius)

    # --- mean load --------------------------------------------------------------------------------

    def _mean_load(
        self,
        files: LinFiles,
        turbine: TurbineMatrices,
        below: Below,
        parts: Sequence[ConstantMatrices],
    ) -> tuple[np.ndarray, list[str | Alert]]:
        """Return the turbine's weight and mean aerodynamic load (6,), with notes."""
        r, gravity = len(files.inputs.point), self.known.structure.gravity
        point, acceleration = turbine.point[:r], _acceleration(files)
        mass = self.known.mass(turbine.dofs[:r], point)[:6]
        weight, inertia = -gravity * mass[:, 2], mass @ acceleration
        if turbine.wind_speed == 0:
            return weight, []
        platform = below._replace(added=np.zeros((6, 6))).mass(point)[:6]
        unsupported = inertia + platform @ acceleration + gravity * platform[:, 2]
        if files.inputs.complete and files.inputs.hydrodynamic("acceleration") is not None:
            loads = [LoadInputs(record).platform_load() for record in files.records]
            return unsupported - np.mean(loads, axis=0), []
        if not (files.moored or files.links("HydroDyn", FAST7)) or acceleration[2] < -gravity / 2:
            return unsupported, []
        if below.contents == "system":
            support = sum(p.force - p.stiffness @ (point[:6] - p.point) for p in parts[1:])
            load = unsupported + below.added @ acceleration[:6] - support
            method = "the equilibrium with the study's hydrostatics and mooring"
            reliable = abs(load[2] - weight[2]) < BALANCE_RTOL * gravity * platform[2, 2]
        else:
            load = separation.load_from_stiffness(condense(turbine, turbine.dofs[:r]), gravity)
            method, reliable = "the stiffness matrix", False
            if len(turbine.dofs) > r:  # stiff springs amplify any error of the blade masses
                load[[1, 5]] = weight[[1, 5]]
                method += " without side force and yaw moment"
            if (torque := _rotor_torque(files)) is not None:
                load[3] = weight[3] + torque - self.known.local.hub_height * load[1]
            else:
                method += ", whose rotor torque may be wrong by 20 %"
        local, wind = self.known.local, load - weight
        load[2] = weight[2] + wind[0] * np.tan(local.rotor.tilt - point[4])
        reliable &= abs(wind[4] / (wind[0] * local.hub_height) - 1) < 0.1
        load, missing = _with_outputs(files, load - inertia, local.tower.base_height)
        return load + inertia, _mean_load_notes(files, missing, method, reliable)


def _acceleration(files: LinFiles) -> np.ndarray:
    """Return the mean accelerations (r,) of platform and tower at the operating point."""
    rates = mechanical_dofs(files.records[0])[2][: len(files.inputs.point)]
    known = [r.state_derivative[rates] for r in files.records if r.state_derivative is not None]
    return np.mean(known, axis=0) if known else np.zeros(len(rates))


def _rotor_torque(files: LinFiles) -> float | None:
    """Return the mean aerodynamic torque [N m], if the outputs give it."""
    torque, thrust, cp, ct = (
        files.mean_output(f"Rt(Aero|Fld){n}") for n in ("Mxh", "Fxh", "Cp", "Ct")
    )
    if torque is None and (shaft := files.mean_output("RotTorq")) is not None:
        return KILO * shaft
    if torque is None and thrust and cp and ct and (speed := files.records[0].rotor_speed):
        return thrust * cp / ct * files.entry.wind_speed / speed
    return torque


def _with_outputs(files: LinFiles, load: np.ndarray, height: float) -> tuple[np.ndarray, list[str]]:
    """Replace components of a load (6,) with the tower-base outputs; also name the missing ones."""
    turn, base = platform_rotation(PLATFORM_DOFS, files.inputs.axes), np.array([0.0, 0.0, height])
    at_base, missing = move_force(load @ turn, base), []
    for k, channel in enumerate(TOWER_BASE_LOADS):
        if (mean := files.mean_output(channel)) is None:
            missing.append(channel)
        else:
            at_base[k] = KILO * mean
    return turn @ move_force(at_base, -base), missing


def _mean_load_notes(
    files: LinFiles, missing: Sequence[str], method: str, reliable: bool
) -> list[str | Alert]:
    text = f"the outputs lack {', '.join(missing)}, whose means are derived from {method}"
    if reliable or {"TwrBsFxt", "TwrBsMyt"}.isdisjoint(missing):
        return [text] if missing else []
    remedy = "Linearise with the tower-base loads as outputs or with LinInputs 2, or name LinDeck."
    return [files.warning(f"the mean thrust is uncertain; {text}", remedy)]


def _floater_alerts(
    files: LinFiles, stiffness: np.ndarray, parts: Sequence[ConstantMatrices]
) -> Iterator[Alert]:
    """Compare the stiffness (6, 6) that was removed from a whole system with its replacement."""
    own = np.sum([np.diag(part.stiffness) for part in parts], axis=0)
    other = [
        f"{dof} {removed:.3g} by {added:.3g}"
        for dof, removed, added in zip(PLATFORM_DOFS, np.diag(stiffness), own, strict=True)
        if abs(added - removed) > FLOATER_RTOL * abs(removed)
    ]
    if files.moored and other:
        yield files.warning(
            f"the study replaces the stiffness of the linearised floater: {', '.join(other)} (SI)",
            "If the floater is the same, check AddCLin, MooringFile, WtrDpth, HydroFile, PtfmCM.",
        )


def _removed(
    files: LinFiles, below: Below, damping: np.ndarray, stiffness: np.ndarray, turbine_mass: float
) -> tuple[ConstantMatrices, ...]:
    """Return the parts that were found below the tower, for reports."""
    restoring = "supporting springs"
    if below.contents == "system":
        restoring = "hydrostatics, weight and " + ("mooring" if files.moored else "other stiffness")
    found = (
        ("platform mass", "mass", below.platform),
        ("infinite-frequency added mass", "mass", below.added),
        (restoring, "stiffness", stiffness),
        ("additional damping or drag", "damping", damping),
    )
    return tuple(
        ConstantMatrices(name, PLATFORM_DOFS, source=files.name, **{kind: matrix})
        for name, kind, matrix in found
        if np.abs(np.diag(matrix)[:3]).max() > NEGLIGIBLE * turbine_mass
    )
