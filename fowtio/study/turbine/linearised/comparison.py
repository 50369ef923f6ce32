"""Whether the model of a study reproduces its linearisation files."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import WARNING, Alert, first_few
from fowtio.analysis.model import Model
from fowtio.study.turbine.linearised.additional import additional_damping, additional_stiffness
from fowtio.study.turbine.linearised.counterpart import TENSION_RTOL, Counterpart
from fowtio.study.turbine.linearised.system import LinearisedSystem
from fowtio_model.conventions import PLATFORM_DOFS, dof_unit
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.turbine.linearisation.derivatives import SLOWEST_SUPPORT
from fowtio_model.turbine.linearisation.reassembly import PairedMode, paired_modes

PERIOD, DAMPING, POSITION, MASS, TENSION = "period", "damping ratio", "position", "mass", "tension"
PERIOD_RTOL = 0.015  # which keeps a study within 2 % of its deck
DAMPING_ATOL, DAMPING_RTOL = 0.003, 0.1  # of the critical damping, and of the damping itself
MASS_RTOL = 0.02
ANGLE_TOLERANCE = np.radians(0.2)  # also of a horizontal offset over the hub height
DRAFT_TOLERANCE = 1e-3  # of the hub height
_TOWER_MODES = ("tower_fa1", "tower_ss1")
_DISTORTED = {"SubDyn": PLATFORM_DOFS, "members": ("heave", "roll", "pitch", "yaw")}
_HEAVE, _YAW = 2, 5

# The inputs of a study that determine each quantity, by the motions
_HORIZONTAL, _HEELING = ("surge", "sway", "yaw"), ("roll", "pitch")
_ENTRIES = {
    (PERIOD, _HORIZONTAL): ("AddCLin", "MooringFile", "WtrDpth"),
    (PERIOD, ("heave",)): ("AddCLin", "HydroFile", "PtfmMass", "WtrDens"),
    (PERIOD, _HEELING): ("AddCLin", "PtfmCM", "PtfmIner", "HydroFile"),
    (PERIOD, _TOWER_MODES): ("EDFile", "PtfmIner"),
    (DAMPING, PLATFORM_DOFS): ("AddBLin",),
    (DAMPING, _TOWER_MODES): ("EDFile",),
    (POSITION, _HORIZONTAL): ("AddF0", "MooringFile"),
    (POSITION, ("heave",)): ("HydroVolume", "PtfmMass", "WtrDens", "AddF0"),
    (POSITION, _HEELING): ("PtfmCM", "HydroCOB", "AddF0"),
    (MASS, PLATFORM_DOFS[:3]): ("PtfmMass", "HydroFile", "WtrDens"),
    (MASS, PLATFORM_DOFS[3:]): ("PtfmIner", "PtfmCM", "PtfmRef", "HydroFile"),
}
_OF_TENSIONS = ("WtrDpth", "MooringFile")


@dataclass(frozen=True, kw_only=True)
class Compared:
    """One quantity in the files and in the study, in SI units.

    Attributes
    ----------
    quantity : {"period", "damping ratio", "position", "mass", "tension"}
    of : str
        A degree of freedom, or a mooring line.
    files, study : float
        A period is infinite if nothing restores the motion.
    entries : tuple of str
        The inputs of a study that determine the quantity, the likeliest cause first.
    """

    quantity: str
    of: str
    files: float
    study: float
    agrees: bool
    entries: tuple[str, ...]

    def __str__(self) -> str:
        unit, factor = self.unit
        study, files = (f"{factor * value:z.4g} {unit}" for value in (self.study, self.files))
        return f"the {self.quantity} of {self.of} is {study} in the study and {files} in the files"

    @property
    def unit(self) -> tuple[str, float]:
        """The unit for people, and the factor that converts to it."""
        is_angle = self.of in PLATFORM_DOFS and dof_unit(self.of) == "rad"
        return {
            PERIOD: ("s", 1.0),
            DAMPING: ("%", 100.0),
            POSITION: ("deg", 180 / np.pi) if is_angle else ("m", 1.0),
            MASS: ("t m²" if is_angle else "t", 1e-3),
            TENSION: ("kN", 1e-3),
        }[self.quantity]


@dataclass(frozen=True, kw_only=True)
class FileComparison:
    """The model of a study beside the linearisation files of one wind speed.

    Attributes
    ----------
    omitted : str
        A sentence on what these files cannot confirm; empty if they confirm the whole model.
    additions : dict
        What would have to be added to AddCLin or AddBLin (6, 6), if periods or dampings differ.
    """

    files: str
    wind_speed: float
    values: tuple[Compared, ...]
    omitted: str
    additions: dict[str, np.ndarray]

    @property
    def differences(self) -> list[Compared]:
        """The values that disagree. Masses and tensions come first, because they cause others."""
        order = (MASS, TENSION, PERIOD, POSITION, DAMPING)
        differing = (value for value in self.values if not value.agrees)
        return sorted(differing, key=lambda value: order.index(value.quantity))

    def alerts(self, *, of_damping: bool = True) -> Iterator[Alert]:
        """Yield a warning if a difference remains; one `of_damping` can be left out."""
        differences = [d for d in self.differences if of_damping or d.quantity != DAMPING]
        if not differences:
            return
        first, *others = differences
        names = [f"{value.quantity} of {value.of}" for value in others]
        also = f" These differ too: {first_few(names)}." if others else ""
        entries = dict.fromkeys(entry for value in differences for entry in value.entries)
        yield Alert(
            severity=WARNING,
            code="linearisation",
            kind="other_floater",
            message=f"The study does not reproduce its linearisation: {first}.{also}",
            remedy=f"Unless the study is meant to differ, check {', '.join(entries)}.",
            files=(self.files,),
            size=len(differences),
        )


def compare(system: LinearisedSystem, model: Model) -> FileComparison:
    """Compare natural periods, damping and operating point of a model with a linearisation."""
    both = Counterpart(system, model)
    values = list(_modes(both))
    if system.has_floater:
        values += [*_positions(both), *_masses(both), *_tensions(both)]
    distorted = _DISTORTED.get(system.distorted_by, ())
    differing = (value for value in values if not value.agrees)
    unconfirmed = [v for v in differing if v.quantity == PERIOD and v.of in distorted]
    values = [value for value in values if value not in unconfirmed]
    return FileComparison(
        files=system.name,
        wind_speed=system.wind_speed,
        values=tuple(values),
        omitted=_omitted(system, values, unconfirmed),
        additions=_additions(both, {value.quantity for value in values if not value.agrees}),
    )


def _additions(both: Counterpart, differing: set[str]) -> dict[str, np.ndarray]:
    """Return the matrices that would mend the `differing` quantities, unless these rule it out."""
    if not both.system.has_floater or both.system.distorted_by or differing & {MASS, TENSION}:
        return {}
    matrices = {}
    if PERIOD in differing:
        matrices["AddCLin"] = additional_stiffness(both, has_same_lines=both.has_same_tensions)
    if DAMPING in differing:
        matrices["AddBLin"] = additional_damping(both)
    return {name: matrix for name, matrix in matrices.items() if matrix.any()}


def _omitted(
    system: LinearisedSystem, values: Sequence[Compared], unconfirmed: Sequence[Compared]
) -> str:
    if not system.has_floater:
        return "The files confirm only the turbine, on their own support, and not the floater."
    sentences = []
    if motions := ", ".join(dict.fromkeys(value.of for value in unconfirmed)):
        part = "SubDyn" if system.distorted_by == "SubDyn" else "filled or buoyant members"
        sentences.append(f"The files do not confirm {motions}: OpenFAST linearises {part} poorly.")
    if system.lines == "MoorDyn":
        known = {value.of for value in (*values, *unconfirmed) if value.quantity == PERIOD}
        others = ", ".join(dof for dof in _motions(system) if dof not in known)
        what = f"the lines or the periods of {others}" if others else "the lines"
        sentences.append(f"MoorDyn's linearised stiffness is too uncertain to confirm {what}.")
    if locked := ", ".join(np.array(PLATFORM_DOFS)[~system.free[:6]]):
        sentences.append(f"The files do not confirm {locked}, which they lack.")
    if system.lines == "none":
        sentences.append("The files have no moorings.")
    return " ".join(sentences)


def _motions(system: LinearisedSystem) -> list[str]:
    """Return the platform motions that can be compared."""
    return np.array(PLATFORM_DOFS)[system.free[:6] & system.has_floater].tolist()


def _compared(quantity: str, dof: str, files: float, study: float, agrees: bool) -> Compared:
    entries = next(v for (name, dofs), v in _ENTRIES.items() if name == quantity and dof in dofs)
    return Compared(
        quantity=quantity,
        of=dof,
        files=float(files),
        study=float(study),
        agrees=bool(agrees),
        entries=entries,
    )


def _modes(both: Counterpart) -> Iterator[Compared]:
    """Yield period and damping ratio of the platform motions and the first tower modes."""
    system = both.system
    free = np.ix_(system.free, system.free)
    dofs = np.array(system.turbine.dofs)[system.free].tolist()
    files, model = (widen(_conservative(p, both), dofs) for p in (both.of_files, both.of_model))
    modes = paired_modes(files, model)
    for dof in (*_motions(system), *(dof for dof in _TOWER_MODES if dof in dofs)):
        mode = modes[dof]
        of_files, of_study = mode.squared_frequency
        if mode.squared_frequency.max() < SLOWEST_SUPPORT**2:
            continue
        # A period changes half as much as ω².
        doubt = sum(abs(mode.share(matrix[free])) for matrix in both.stiffness_uncertainties)
        agrees = abs(of_files - of_study) <= 2 * PERIOD_RTOL * abs(of_study) + doubt
        if doubt < 2 * PERIOD_RTOL * abs(of_study) or not agrees:
            yield _compared(PERIOD, dof, _period(of_files), _period(of_study), agrees)
        if dof in _TOWER_MODES or system.has_known_load[PLATFORM_DOFS.index(dof)]:
            yield _damping(dof, mode, mode.share(both.possible_drag[free]))


def _conservative(equations: ConstantMatrices, both: Counterpart) -> ConstantMatrices:
    """Return equations without the platform's stiffness terms that no spring could have.

    Such terms, as of the rotor's torque, make two modes of equal period sensitive to any error. A
    yaw also turns the moment of an unbalanced heel, which leaves only the moorings' true coupling.
    """
    stiffness = np.array(equations.stiffness)
    stiffness[3:5, _YAW] = both.moorings.stiffness[3:5, _YAW]
    stiffness[:6, :6] = (stiffness[:6, :6] + stiffness[:6, :6].T) / 2
    return replace(equations, stiffness=stiffness)


def _period(squared_frequency: float) -> float:
    return 2 * np.pi / np.sqrt(squared_frequency) if squared_frequency > 0 else np.inf


def _damping(dof: str, mode: PairedMode, of_drag: float) -> Compared:
    """Return the damping ratios of a mode, of which the files' may include a part `of_drag`."""
    _, squared_frequency = mode.squared_frequency
    critical = 2 * np.sqrt(max(squared_frequency, SLOWEST_SUPPORT**2))
    of_files, of_study = mode.decay / critical
    # The linearised deck may have had any part of the drag, so the nearest value counts.
    of_files -= np.clip(of_files - of_study, 0.0, max(of_drag, 0.0) / critical)
    agrees = abs(of_files - of_study) <= DAMPING_ATOL + DAMPING_RTOL * abs(of_study)
    return _compared(DAMPING, dof, of_files, of_study, agrees)


def _positions(both: Counterpart) -> Iterator[Compared]:
    """Yield the equilibria, one step of Newton's method away from the operating point."""
    system = both.system
    if system.acceleration is None:
        return
    # Only the motions that are restored and have known loads move in that step.
    stiffness, mass = both.of_model.stiffness[:6, :6], both.of_model.mass[:6, :6]
    is_restored = np.diag(stiffness) > SLOWEST_SUPPORT**2 * np.diag(mass)
    moves = np.isin(PLATFORM_DOFS, _motions(system)) & system.has_known_load & is_restored
    compliance = np.linalg.inv(stiffness[np.ix_(moves, moves)])
    of_files, of_study = (
        system.turbine.point[:6][moves] + compliance @ part.force[:6][moves]
        for part in (both.of_files, both.of_model)
    )

    height = both.model.structure.hub_height
    tolerance = ANGLE_TOLERANCE * np.repeat([height, 1.0], 3)
    tolerance[_HEAVE] = DRAFT_TOLERANCE * height
    if springs := both.moorings.stiffness[_HEAVE, _HEAVE]:  # tendons feel millimetres
        pull = abs(both.moorings.force[_HEAVE])
        tolerance[_HEAVE] = min(tolerance[_HEAVE], TENSION_RTOL * pull / abs(springs))
    tolerance = tolerance[moves] + np.abs(compliance) @ both.force_uncertainty[moves]
    for k, dof in enumerate(np.array(PLATFORM_DOFS)[moves].tolist()):
        agrees = abs(of_files[k] - of_study[k]) <= tolerance[k]
        yield _compared(POSITION, dof, of_files[k], of_study[k], agrees)


def _masses(both: Counterpart) -> Iterator[Compared]:
    """Yield the masses and moments of inertia, with the added mass, if the files give them."""
    system = both.system
    if system.mass is None:
        return
    for dof in _motions(system):
        k = PLATFORM_DOFS.index(dof)
        of_files, of_study = system.mass[k, k], both.of_model.mass[k, k]
        yield _compared(MASS, dof, of_files, of_study, abs(of_study / of_files - 1) <= MASS_RTOL)


def _tensions(both: Counterpart) -> Iterator[Compared]:
    """Yield the fairlead tensions at the operating point, if they are outputs."""
    for line, (of_files, of_study) in both.tensions.items():
        yield Compared(
            quantity=TENSION,
            of=f"line {line + 1}",
            files=of_files,
            study=of_study,
            agrees=abs(of_study - of_files) <= TENSION_RTOL * of_files,
            entries=_OF_TENSIONS,
        )
