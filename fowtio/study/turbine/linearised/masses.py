"""How the mass in linearisation files is divided between the turbine and its support.

The deck that made the files, or else the study, supplies candidates, and the files decide.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

import numpy as np

from fowtio.alerts import Alert
from fowtio.formats.deck.hydrodyn import HydroDyn
from fowtio.study.turbine.lin_files import FAST7, LinFiles
from fowtio.study.turbine.structure import CONTENTS, Below, KnownTurbine, possible_masses
from fowtio_model.conventions import PLATFORM_DOFS, move_matrix, rigid_mass, rotation
from fowtio_model.dynamics.dofs import platform_rotation
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation.derivatives import Derivatives
from fowtio_model.turbine.linearisation.mbc import mean_mass
from fowtio_model.turbine.linearisation.separation import Separation
from fowtio_model.turbine.linearisation.turbine import fixed_frame
from fowtio_model.turbine.structure.frame import Frame, displaced_point

# Differences between mass matrices, relative to that of the turbine
SAME_MASS = 0.02  # four digits of a whole floater leave 0.015
MAX_MISFIT = 0.1  # of the support's mass, where it cannot be measured
MAX_ADJUSTMENT = 0.35  # another tower under the same rotor; more is another turbine
NEGLIGIBLE = 1e-3
STEADY_BLADES = 3.0  # m/s² at their tips; an undeflected blade has 10 to 50
SURGE_AND_PITCH = [0, 4]  # indices of the platform motions, and of the loads Fx and My

Floater = Callable[[Sequence[float]], Sequence[ConstantMatrices]]
"""Returns the parts of a floater about the origin, the platform first, at an offset (6,)."""


@dataclass(frozen=True, eq=False)
class Candidates:
    """What files may contain. Those at lower wind speeds add what they were found to contain.

    Attributes
    ----------
    certain : bool
        Whether `turbine` and `floater` are those of the deck that made the files.
    hydrodyn : HydroDyn or None
        That of the floater, if it has one.
    """

    turbine: KnownTurbine
    floater: Floater
    certain: bool = False
    hydrodyn: HydroDyn | None = None
    masses: list[Below] = field(default_factory=list)
    damping: list[np.ndarray] = field(default_factory=list)


@dataclass(frozen=True, eq=False)
class SplitMasses:
    """The files of one wind speed, with the masses of their turbine and of its support.

    Attributes
    ----------
    is_replaced : bool
        Whether the blade model gives the turbine, so that the limits of the files do not matter.
    notes : list of Alert
        The doubts about the turbine's matrices.
    misfits : list of Alert
        The doubts that concern the blade model too.
    """

    files: LinFiles
    candidates: Candidates
    is_replaced: bool = False
    notes: list[Alert] = field(default_factory=list, init=False)
    misfits: list[Alert] = field(default_factory=list, init=False)

    @property
    def known(self) -> KnownTurbine:
        """What the deck or the study says about the turbine."""
        return self.candidates.turbine

    @cached_property
    def parts(self) -> list[ConstantMatrices]:
        """The parts of the candidate floater at the operating point, about the reference point."""
        origin = Frame(tuple(-self.known.structure.reference_point))
        parts = self.candidates.floater(self.offset.tolist())
        return [replace(part, **origin.equations(part)) for part in parts]

    @property
    def offset(self) -> np.ndarray:
        """The motions (6,) of the platform's origin at the operating point [m, rad]."""
        reference = self.known.structure.reference_point
        return displaced_point(-reference, self.derivatives.point[:6])[0]

    @cached_property
    def derivatives(self) -> Derivatives:
        """The azimuth-averaged linearisation in the non-rotating frame, with six platform DOFs.

        Surge and pitch must be free in wind.
        """
        files = self.files
        if files.lacks_wind_loads:
            raise ValueError(
                f"{files.name} does not give the wind loads on the platform; linearise with"
                " PtfmSgDOF and PtfmPDOF True, or name EDFile and AeroFile"
            )
        mean = fixed_frame(files.records, self.known.structure.rotor.blades)
        return Derivatives(
            mean, files.entry.wind_speed, files.rounding, self.known.locked_offset(files)
        )

    @property
    def below(self) -> Below:
        """The masses of platform and water that the files contain."""
        _, below = self._masses
        return below

    @cached_property
    def has_study_floater(self) -> bool:
        """Whether the support has the mass of the candidate platform with an added mass.

        The added mass is the one that the files state, or else that of the candidate floater.
        """
        expected, below = self._masses
        platform, *others = self.parts
        if (added := self.files.inputs.added_mass) is None or not added[0, 0] > 0:
            added = np.sum([part.mass for part in others], axis=0)
        floater = Below("system", platform.mass, added)
        candidate = replace(expected, support_mass=floater.mass(self.derivatives.point[:6]))
        support = self.separation.support_mass
        whole = self.separation.mass[:6, :6] + support
        excess = _relative_size(support - candidate.support_mass, whole)
        return below.contents == "system" and max(excess, candidate.misfit) <= SAME_MASS

    @cached_property
    def separation(self) -> Separation:
        """The linearisation with its mass split between turbine and support (platform and water).

        The turbine's mass is fitted to the .lin files, starting from that of the study's turbine.
        """
        expected, _ = self._masses
        fitted = expected.with_fitted_mass()
        rigid_count = len(self.derivatives.rigid_dofs)
        if self._file_masses:  # the sum of turbine and support is known
            change = fitted.mass[:6, :6] - expected.mass[:6, :6]
            fitted = replace(fitted, support_mass=fitted.support_mass - change)

        # The fitted mass must be close to that of the study's turbine.
        point = self.derivatives.point[:rigid_count]
        known = self.known.mass(self.derivatives.rigid_dofs, point)
        difference = _relative_size(fitted.mass[:rigid_count, :rigid_count] - known, known)
        if difference > MAX_ADJUSTMENT:
            raise ValueError(
                f"the masses of the turbine in {self.files.name} differ from those of the study by"
                f" {difference:.0%}; name the ElastoDyn input (EDFile) that made the files"
            )
        if difference > SAME_MASS and self.known.structure.rotor.blades > 2:
            text = (
                "Load cases with these .lin files have another turbine than the study describes,"
                " because the linearised masses differ from the study's by up to"
                f" {difference:.0%}."
            )
            remedy = "Check that the files and ElastoDyn's input are of the same tower and rotor."
            if self.known.elastodyn is None:
                remedy = "If all files are of one turbine, their masses are uncertain; name EDFile."
            self.notes.append(self.files.warning("other_masses", text, remedy, difference))
        return fitted

    def total_resistance(self, accelerations: np.ndarray) -> np.ndarray:
        """Return the platform's stiffness or damping (6, 6) from derivatives of accelerations."""
        separated = self.separation
        return -separated.mass[:6] @ accelerations - separated.support_mass @ accelerations[:6]

    @property
    def blades_accelerate(self) -> bool:
        """Whether flexible blades may be far from their equilibrium."""
        acceleration = self.derivatives.mean_acceleration
        if acceleration is None:
            return bool(self._blades.any())
        return bool((np.abs(acceleration[self._blades]) > STEADY_BLADES).any())

    @property
    def has_blade_masses(self) -> bool:
        """Whether the inertia forces of the blades are known at any blade pitch."""
        return not self._file_masses and self.derivatives.mean_acceleration is not None

    @cached_property
    def _file_masses(self) -> list[np.ndarray]:
        """The mass matrix in the .lin file of each azimuth; empty if the study's is to be used."""
        files = self.files
        # A mass matrix that is derived from the load inputs (`inputs.complete`) mixes the equations
        # of the blade modes. With tower and blade modes, ElastoDyn's data are therefore preferred.
        replaceable = self.known.elastodyn is not None and files.entry.mass == "auto"
        if replaceable and files.inputs.complete and files.inputs.modes and self._blades.any():
            return []
        return files.masses

    @cached_property
    def _blades(self) -> np.ndarray:
        """Whether each of the q degrees of freedom is a collective blade mode."""
        return np.array([dof.endswith("_collective") for dof in self.derivatives.dofs])

    @cached_property
    def _masses(self) -> tuple[Separation, Below]:
        """A first split of the mass between turbine and support, and the parts of the latter.

        The support is all that lies below the tower; its parts are the platform and the added mass.
        The turbine has the mass that is expected from the study's data (`known`). The support has
        the rest of the files' mass matrix or, without one, the candidate that fits best.
        """
        derivatives = self.derivatives
        dofs = derivatives.rigid_dofs  # the six platform motions, then the tower modes
        point = derivatives.point[: len(dofs)]
        azimuth = self.files.records[0].azimuth
        expected_turbine = self.known.mass(dofs, point, azimuth)
        if self._file_masses:
            mass = self._mean_file_mass(expected_turbine)
        else:
            mass = self.known.mean_mass(self.files)

        without_support = Separation(
            files=derivatives,
            structure=self.known.local,
            mass=mass,
            mass_slopes=self.known.mass_slopes(dofs, point, azimuth),
            support_mass=np.zeros((6, 6)),
        )
        if self._file_masses:
            # What the files have in excess of the expected turbine belongs to its support.
            support = mass[:6, :6] - expected_turbine[:6, :6]
            if _relative_size(support, expected_turbine[:6, :6]) < SAME_MASS:
                support = np.zeros((6, 6))
            mass[:6, :6] -= support
            below = self._split_support_mass(support, turbine_mass=expected_turbine[0, 0])
        else:
            below = self._best_mass(without_support)

        declared = self.files.entry.contents
        if declared not in ("auto", below.contents):
            raise ValueError(
                f"Contents is {declared}, but the mass in {self.files.name} is that of"
                f" {CONTENTS[below.contents]}; set it to {below.contents} or auto"
            )
        return replace(without_support, support_mass=below.mass(point[:6])), below

    def _mean_file_mass(self, expected_turbine: np.ndarray) -> np.ndarray:
        """Return the mass matrix of the files, averaged over the azimuths.

        The files lack the rows and columns of locked motions. These are taken from the mass matrix
        `expected_turbine`, which covers the platform motions and tower modes.
        """
        derivatives = self.derivatives
        blades = self.known.structure.rotor.blades
        of_free_dofs = mean_mass(self.files.records, self._file_masses, blades)
        mass = derivatives.padded_with_locked(of_free_dofs, 0, 1)  # zero rows and columns

        rigid = slice(len(derivatives.rigid_dofs))
        locked = ~np.outer(derivatives.free[rigid], derivatives.free[rigid])
        mass[rigid, rigid][locked] = expected_turbine[locked]
        return mass

    @cached_property
    def _possible_masses(self) -> list[Below]:
        """The candidates for the mass of platform and water that the .lin files contain.

        A turbine may have been linearised alone, on a dry platform, or with added mass too. The
        list begins with these cases for the study's floater, in this order. It continues with the
        masses found in the files of lower wind speeds, and the same cases for ElastoDyn's platform.
        """
        platform_part, *others = self.parts
        added = sum((part.mass for part in others), np.zeros((6, 6)))
        masses = possible_masses(self.files, platform_part.mass, added) + self.candidates.masses
        if self.known.elastodyn is not None:
            body = self.known.elastodyn.structure.platform
            platform = rigid_mass(body.mass, body.centre, body.inertia)
            platform = move_matrix(platform, self.known.structure.reference_point)
            masses += possible_masses(self.files, platform, added)
        return masses

    def _split_support_mass(self, support: np.ndarray, turbine_mass: float) -> Below:
        """Split the measured mass (6, 6) of the support into platform mass and added mass.

        The support is all that the .lin files have below the tower. They give only its total mass,
        so the added mass is taken from one of the candidates in `_possible_masses`. If there is a
        platform, the result also becomes a candidate for further wind speeds.

        `turbine_mass` [kg] is the scale against which the support can be negligible.
        """
        # The candidates are no mass, a platform alone ("dry"), and one with added mass ("system").
        turbine_alone, dry, *_ = self._possible_masses
        surge_mass = support[0, 0]
        if surge_mass < MAX_MISFIT * turbine_mass:  # rounding errors, or a yaw inertia alone
            return turbine_alone._replace(added=support)
        point = self.derivatives.point[:6]  # the platform's displacement in the files
        free = self.derivatives.free[:6]  # a mask of its motions that are not locked
        # Added mass differs between the directions, whereas the mass of a platform does not.
        translational_masses = np.diag(support)[:3][free[:3]]
        isotropic = np.ptp(translational_masses) < NEGLIGIBLE * surge_mass
        wet = [below for below in self._possible_masses if below.contents == "system"]
        below = dry if isotropic or not wet else wet[0]

        # The files say nothing about locked motions, so those rows and columns come from the chosen
        # candidate. The platform is the support less the added mass, rotated back to upright.
        support = np.where(np.outer(free, free), support, below.mass(point))
        turn = platform_rotation(PLATFORM_DOFS, rotation(point[3:]))
        below = below._replace(platform=turn.T @ (support - below.added) @ turn)
        self.candidates.masses.append(below)
        return below

    def _best_mass(self, without_support: Separation) -> Below:
        """Return the masses below the tower that best balance the inertia as the tower bends.

        The .lin files may contain the turbine alone, or also a platform and its added mass. Each
        candidate is inserted in `without_support`, the linearisation with no mass below the tower.
        Its misfit is the relative load that a deflection of the tower then leaves unbalanced.

        A poor fit gives a warning or a ValueError. It is accepted if the fore-aft tower-base loads
        are outputs (`measured`), because these separate the turbine from what lies below it.
        """
        files = self.files
        point = self.derivatives.point[:6]
        if not files.inputs.modes:  # the tower is rigid
            return self._stated_mass()

        def misfit(below: Below) -> float:
            return replace(without_support, support_mass=below.mass(point)).misfit

        # Very small misfits count as equal, so that the first such candidate is taken.
        below = min(self._possible_masses, key=lambda b: max(misfit(b), SAME_MASS / 4))
        if below.contents == "turbine" and misfit(below) < MAX_ADJUSTMENT:
            # The files hold the turbine alone, so the misfit lies in its mass. That is adjusted.
            return below
        if misfit(below) < SAME_MASS or without_support.measured[SURGE_AND_PITCH].all():
            return below
        remedy = (
            "Check the turbine, and for a whole floater PtfmMass, PtfmCM, PtfmIner and HydroFile."
            f" Otherwise, linearise with {files.advice('LinInputs 2', 'MdlOrder 2')}, or with the"
            " tower-base loads as outputs"
        )
        if misfit(below) > MAX_MISFIT:
            raise ValueError(
                f"{files.name} has no mass matrix, and fits that of the study's turbine neither"
                f" alone nor with the platform. {remedy}"
            )
        cause = f"the study's masses fit the linearisation only within {misfit(below):.0%}"
        text = f"The natural periods of pitch and tower may be wrong, because {cause}."
        if self.is_replaced:
            text = f"The .lin files may describe another turbine, because {cause}."
            remedy = "The results have the study's masses. Check that the turbines are the same"
        self.misfits.append(files.warning("mass_misfit", text, f"{remedy}.", misfit(below)))
        return below

    def _stated_mass(self) -> Below:
        """Return the masses below a rigid tower, which the accelerations do not reveal.

        The column Contents of the study selects them. With moorings in the files, or with "auto"
        and a known deck (`certain`), the modules decide: "system" has added mass, "dry" has none.
        """
        wanted = self.files.entry.contents
        if self.files.has_mooring_module or (self.candidates.certain and wanted == "auto"):
            wanted = "system" if self.files.links("HydroDyn", FAST7) else "dry"
        for below in self._possible_masses:
            if below.contents == wanted:
                return below
        possible = dict.fromkeys(below.contents for below in self._possible_masses)
        raise ValueError(
            f"Contents is {wanted}: {self.files.name} has neither a mass matrix nor a tower mode,"
            f" so state what it contains ({', '.join(possible)})"
        )


def _relative_size(change: np.ndarray, mass: np.ndarray) -> float:
    """Return the largest entry of a change (n, n) of a mass matrix, relative to its diagonal."""
    scale = np.sqrt(np.diag(mass))
    return float(np.abs(change / np.outer(scale, scale)).max())
