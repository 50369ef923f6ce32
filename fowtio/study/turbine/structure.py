"""The turbine's structure: from ElastoDyn's files, or identified from linearisation files."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import MISSING, dataclass, fields, replace
from typing import Any, NamedTuple

import numpy as np
import scipy

from fowtio.alerts import WARNING, Alert
from fowtio.errors import CaseError, Problem
from fowtio.formats.deck.turbine.elastodyn import ElastoDyn
from fowtio.formats.openfast.input import read_input
from fowtio.study.parts import GEOMETRY
from fowtio.study.study_file import Study
from fowtio.study.turbine.lin_files import FAST7, LinFiles
from fowtio_model.conventions import PLATFORM_DOFS, move_matrix, rigid_mass, rotation
from fowtio_model.dynamics.dofs import platform_rotation, reindex
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation.equivalent import (
    MASSLESS,
    YAW_INERTIA_RTOL,
    TurbineGeometry,
    by_symmetry,
    with_equivalent_masses,
)
from fowtio_model.turbine.linearisation.mbc import mean_mass
from fowtio_model.turbine.linearisation.separation import is_turbine_mass
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.linearisation.turbine import (
    GENERATOR,
    WIND_INPUT,
    mechanical_dofs,
    output_index,
)
from fowtio_model.turbine.structure.frame import with_platform
from fowtio_model.turbine.structure.matrices import elastodyn_mass, structural_matrices
from fowtio_model.turbine.structure.tower import TOWER_MODES
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure, condense

# Differences between the turbine's mass by subtraction and by the tower-base loads
TOWER_BASE_RTOL = 0.03  # beyond this, the tower-base loads are used
ANOTHER_PLATFORM = 0.1  # four digits of a whole spar leave up to 0.09
TOWER_RTOL = 0.1  # of its stiffness; gravity and air change it by up to 5 %
ROUNDING = 5e-4  # of a number with four digits
_FORE_AFT = np.ix_([0, 4], [0, 4])
_YAW = 5
_SAME_SPEED = 1e-3  # relative; the header of a .lin file has four decimals
_STEP = 1e-4  # m, for derivatives
CONTENTS = {
    "turbine": "the turbine alone",
    "dry": "turbine and platform without added mass",
    "system": "the whole system",
}


class Below(NamedTuple):
    """The masses (6, 6) below the tower in some files, about their reference point.

    `contents` is a key of CONTENTS. The platform rotates with the heel, the added mass does not.
    """

    contents: str
    platform: np.ndarray
    added: np.ndarray

    def mass(self, point: np.ndarray) -> np.ndarray:
        """Return their sum (q, q) at an operating point (q,)."""
        turn = platform_rotation(PLATFORM_DOFS, rotation(point[3:6]))
        return np.pad(turn @ self.platform @ turn.T + self.added, (0, len(point) - 6))


@dataclass(frozen=True, eq=False, kw_only=True)
class KnownTurbine:
    """What is known of the turbine before its equations are taken from linearisation files.

    Attributes
    ----------
    elastodyn : ElastoDyn or None
        None if `structure` has equivalent masses.
    dofs, residual : tuple of str, (r, r) array
        The part of the files' mass matrix that the equivalent masses do not reproduce.
    """

    structure: TurbineStructure
    elastodyn: ElastoDyn | None = None
    dofs: tuple[str, ...] = ()
    residual: np.ndarray | None = None
    notes: tuple[str | Alert, ...] = ()

    @cached_property
    def local(self) -> TurbineStructure:
        """The structure without its platform, with heights from the reference point."""
        lowered = _raised(self.structure, -self.structure.reference_point[2])
        return replace(lowered, platform=MASSLESS, reference_point=np.zeros(3))

    def mass(
        self, dofs: Sequence[str], point: np.ndarray, azimuth: float = 0.0, pitch: float = 0.0
    ) -> np.ndarray:
        """Return the turbine's mass matrix (dofs, dofs) about the platform's reference point.

        `point` holds the displacements of the `dofs`, `azimuth` the rotor's position [rad], and
        `pitch` the blade pitch [rad].
        """
        mass = elastodyn_mass(self.local, dofs, point, azimuth, pitch)
        if self.residual is None:
            return mass
        # Add what the fitted masses miss of the linearised mass matrix, rotated with the platform.
        turn = platform_rotation(dofs, rotation(point[3:6]))
        return mass + turn @ reindex(self.residual, self.dofs, tuple(dofs), 0, 1) @ turn.T

    def mass_slopes(self, dofs: Sequence[str], point: np.ndarray, azimuth: float) -> np.ndarray:
        """Return the derivatives (r, r, r - 6) of `mass` with respect to the tower modes."""
        mass = self.mass(dofs, point, azimuth)
        slopes = np.zeros((*mass.shape, len(dofs) - 6))
        for k, step in enumerate(_STEP * np.eye(len(dofs))[6:]):
            slopes[..., k] = (self.mass(dofs, point + step, azimuth) - mass) / _STEP
        return slopes

    def mean_mass(self, files: LinFiles, more_pitch: float = 0.0) -> np.ndarray:
        """Return the mass matrix (q, q) in the fixed frame, with all six platform motions."""
        pitch = files.blade_pitch(np.nan)
        if np.isnan(pitch):
            pitch = self._blade_pitch(files)
        masses = [self._record_mass(files, record, pitch + more_pitch) for record in files.records]
        return mean_mass(files.records, masses, self.structure.rotor.blades)

    def locked_offset(self, files: LinFiles) -> np.ndarray:
        """Return the values (6,) of the platform motions that are locked in some files [m, rad].

        They are outputs of the files, or else the values of ElastoDyn's input.
        """
        if self.elastodyn is None:  # its masses were identified from the files as they stand
            return np.zeros(6)
        outputs = files.platform_outputs
        offset = np.where(np.isnan(outputs), self.elastodyn.locked_offset, outputs)
        return offset * ~np.isin(PLATFORM_DOFS, files.inputs.dofs)

    def _record_mass(self, files: LinFiles, record: Linearisation, pitch: float) -> np.ndarray:
        free, positions, _ = mechanical_dofs(record)
        dofs = with_platform(free)
        point = reindex(record.state_point[positions], free, dofs)
        point[:6] += self.locked_offset(files)
        return self.mass(dofs, point, record.azimuth, pitch)

    def _blade_pitch(self, files: LinFiles) -> float:
        """Return the blade pitch [rad] of files that do not state it; it turns the blade modes.

        With the right pitch, the elastic forces of the blades do no work on the tower mode.
        """
        record = files.records[0]
        dofs, positions, rates = mechanical_dofs(record)
        collective = np.array([[d.endswith(mode) for mode in ("flap1", "edge1")] for d in dofs])
        if not collective.any():
            return self.elastodyn.blade_pitch if self.elastodyn else 0.0
        if "tower_fa1" not in dofs:
            raise ValueError(
                f"{files.name} has flexible blades, but not their pitch; make BldPitch1 an output"
            )
        # The accelerations (dofs, 2) per unit collective flapwise and edgewise deflection
        accelerations = record.A[np.ix_(rates, positions)] @ collective

        def squared_tower_force(pitch: float) -> float:
            with_locked = self._record_mass(files, record, pitch)
            mass = reindex(with_locked, with_platform(dofs), dofs, 0, 1)
            forces = mass[dofs.index("tower_fa1")] @ accelerations
            return forces @ forces

        return scipy.optimize.minimize_scalar(
            squared_tower_force, bounds=np.radians([-10, 100]), options={"xatol": 1e-3}
        ).x


def blade_pitches(files: Sequence[LinFiles], known: KnownTurbine) -> dict[LinFiles, float]:
    """Return the blade pitch [rad] of each linearisation in wind; NaN if it is unknown.

    ElastoDyn's file states it for a single linearisation, if it has the same fixed rotor speed.
    """
    in_wind = [row for row in files if row.entry.wind_speed > 0]
    elastodyn, stated = known.elastodyn, np.nan
    if elastodyn is not None and len(in_wind) == 1 and GENERATOR not in in_wind[0].inputs.dofs:
        is_same = np.isclose(elastodyn.rotor_speed, in_wind[0].rotor_speed, rtol=_SAME_SPEED)
        is_fixed = not read_input(elastodyn.path).flag("GenDOF", True)
        stated = elastodyn.blade_pitch if is_same and is_fixed else np.nan
    return {row: row.blade_pitch(stated) for row in in_wind}


def tower_alerts(
    files: LinFiles, turbine: TurbineMatrices, known: KnownTurbine, is_replaced: bool
) -> Iterator[Alert]:
    """Yield a warning if the stiffness of a linearised tower is not that of ElastoDyn's input.

    A turbine that `is_replaced` by the blade model has the latter.
    """
    name = TOWER_MODES[0]
    if known.elastodyn is None or name not in turbine.dofs:
        return
    # Compare the stiffness of the first fore-aft mode. In the linearisation, all degrees of freedom
    # but those of platform and tower are first eliminated by static condensation.
    condensed = condense(turbine, keep=PLATFORM_DOFS + TOWER_MODES)
    parked = structural_matrices(known.elastodyn.structure, (name,))
    mode = 6  # its index in `parked`, after the six platform motions
    ratio = np.diag(condensed.stiffness)[condensed.dofs.index(name)] / parked.stiffness[mode, mode]
    if abs(ratio - 1) > TOWER_RTOL:
        used = "ElastoDyn's input" if is_replaced else "the .lin files"
        yield files.warning(
            "tower_stiffness",
            "The tower's frequency and loads may be those of another tower. Its fore-aft"
            f" stiffness in the .lin files is {ratio:.1f} times the stiffness in"
            f" {known.elastodyn.path.name}, and the results use {used}.",
            "Check that the towers are the same.",
            abs(ratio - 1),
        )


def possible_masses(files: LinFiles, platform: np.ndarray, added: np.ndarray) -> list[Below]:
    """Return the candidates for the mass that linearisation files contain below the tower.

    This is nothing ("turbine"), the `platform` ("dry"), or the platform with an added mass
    ("system"): the one found in the files, or the study's `added`. All matrices are (6, 6).
    """
    zero = np.zeros((6, 6))
    candidates = [Below("turbine", zero, zero), Below("dry", platform, zero)]
    added_in_files = files.inputs.added_mass
    if added_in_files is not None and added_in_files[0, 0] > 1e-6 * platform[0, 0]:
        candidates.append(Below("system", platform, added_in_files))
    if files.links("HydroDyn", FAST7):
        candidates.append(Below("system", platform, added))
    return candidates


def missing_turbine_inputs(study: Study, files: Sequence[LinFiles]) -> Iterator[Problem]:
    """Yield the inputs that are missing to identify the turbine from linearisation files alone."""
    without_deck = [row for row in files if row.entry.deck is None]
    yield from _missing_columns(study, without_deck)
    if study.parts.elastodyn or len(without_deck) < len(files):
        return
    if not files:
        yield Problem(
            "LINEARISATIONS is missing: the table of the turbine's linearisation files", study.path
        )
        return

    for row in without_masses(files):
        advice = row.advice("LinInputs 2 and all six platform motions", "MdlOrder 2")
        text = f"EDFile is missing: the files give no mass matrix for {row.name}; name an"
        text += f" ElastoDyn input file of the turbine, or linearise with {advice}"
        yield Problem(text, study.path, row.entry.line)
        return

    # The files or the study must give each field of `TurbineGeometry` that has no default, and the
    # shape of each tower mode. The key of a shape is the name of its DOF, such as "tower_fa1".
    reference = mass_reference(files)
    assert reference is not None
    required = [
        f.name for f in fields(TurbineGeometry) if f.default is f.default_factory is MISSING
    ]
    missing = {*required, *reference.inputs.modes} - _geometry(study, reference).keys()
    for value in (value for value in GEOMETRY if value.key in missing):
        yield Problem(f"{value.name} is missing: {value.description}", study.path)


def without_masses(files: Sequence[LinFiles]) -> list[LinFiles]:
    """Return the linearisations whose masses only ElastoDyn's file can give.

    The mass matrix of the most complete files must cover all DOFs of files without a mass matrix,
    and the tower modes of files that have one.
    """
    reference = mass_reference(files)
    known = {*PLATFORM_DOFS, *reference.inputs.modes} if reference else set()
    return [
        row
        for row in files
        if not known.issuperset(row.inputs.dofs if row.mass is None else row.inputs.modes)
    ]


def _missing_columns(study: Study, files: Sequence[LinFiles]) -> Iterator[Problem]:
    """Yield a problem for each Contents or LinDamping that table LINEARISATIONS needs but lacks.

    Only files without tower modes can need them, and only if they lack a platform motion or a load
    input that gives the mass matrix (they are not `complete`).
    """
    has_calm_air = any(row.entry.wind_speed == 0 for row in files)
    for row in (row for row in files if not (row.inputs.modes or row.inputs.complete)):
        entry = row.entry
        if study.parts.aerodyn and entry.wind_speed > 0:  # the blade model replaces these files
            continue
        record = row.records[0]
        if entry.contents == "auto" and row.mass is None and not row.has_mooring_module:
            text = f"Contents is missing: what {row.name} contains ({', '.join(CONTENTS)})"
            yield Problem(text, study.path, entry.line)
        # Files of HydroDyn or FAST v7 may hold the sum of the platform's and the rotor's damping.
        # Without LinDamping, the two can be separated only with files in calm air, a wind input, or
        # the tower-base shear as an output.
        measured = row.inputs.columns(WIND_INPUT) or output_index(record, "TwrBsFxt") is not None
        if (
            entry.damping is None
            and row.links("HydroDyn", FAST7)
            and not (has_calm_air or measured)
        ):
            text = f"LinDamping is missing: the linear damping of the platform in {row.name}"
            yield Problem(text, study.path, entry.line)


def identified_structure(
    study: Study, files: Sequence[LinFiles], platform: RigidBody, added: np.ndarray, gravity: float
) -> KnownTurbine:
    """Fit the masses of a turbine to the mass matrix of its linearisation files.

    The platform and its added mass (6, 6) about the origin are subtracted if the files have them.
    The files must have passed `missing_turbine_inputs`.

    Raises
    ------
    CaseError
        What remains is not a turbine.
    """
    best_files = mass_reference(files)
    assert best_files is not None
    inputs = best_files.inputs
    geometry = _geometry(study, best_files)
    reference_point = geometry.pop("reference_point")
    # Heights are measured from the reference point during the fit, and shifted back afterwards.
    massless = _raised(TurbineGeometry(**geometry).structure(gravity), -reference_point[2])

    # Subtract the platform, with all masses about the reference point.
    body = rigid_mass(platform.mass, platform.centre, platform.inertia)
    candidates = possible_masses(
        best_files, move_matrix(body, reference_point), move_matrix(added, reference_point)
    )
    mass = _turbine_mass(study, best_files, candidates, massless)

    # Fit equivalent masses, and keep the part of the matrix that they do not reproduce.
    structure = with_equivalent_masses(massless, mass, inputs.modes, inputs.point[6:])
    residual = mass - structural_matrices(structure, inputs.modes, inputs.point[6:]).mass
    # A solid has the same mass in heave (2) as in surge (0). Any difference is left over from the
    # added mass, and is removed so that it does not count as weight.
    residual[2, 2] = residual[0, 0]
    structure = replace(
        _raised(structure, reference_point[2]), platform=platform, reference_point=reference_point
    )
    notes = (
        *_notes(best_files.name, structure, mass),
        *_torsion_alerts(best_files, mass, massless),
    )
    dofs = PLATFORM_DOFS + inputs.modes
    return KnownTurbine(structure=structure, dofs=dofs, residual=residual, notes=notes)


def _notes(name: str, structure: TurbineStructure, mass: np.ndarray) -> Iterator[str | Alert]:
    """Describe a turbine that was identified from the files `name`.

    It warns if the turbine's `mass` matrix differs between surge, sway and heave.
    """
    tower = structure.tower
    sensor = ", ".join(f"{v:z.2f}" for v in structure.accelerometer)
    yield (
        f"the turbine was identified from {name}. It has a mass of {mass[0, 0] / 1e3:.4g} t, a"
        " tower from"
        f" {tower.base_height:.4g} to {tower.top_height:.4g} m, the hub at"
        f" {structure.hub_height:.4g} m and a rotor diameter of {structure.rotor.diameter:.4g} m"
    )
    yield f"nacelle accelerations refer to the point ({sensor}) m from the tower top (NcIMU)"
    yield (
        "blade loads and loads along the tower are not available, because linearisation files"
        " contain no distributed properties"
    )
    if (spread := np.ptp(np.diag(mass)[:3]) / mass[0, 0]) > 0.01:
        yield Alert(
            severity=WARNING,
            code="linearisation",
            kind="unequal_mass",
            message="The natural periods are uncertain, because the mass of the linearised"
            f" turbine differs by {100 * spread:.1f} % between surge, sway and heave.",
            remedy="Check HydroFile, or write the files with at least 8 digits (OutFmt).",
            files=(name,),
            size=spread,
        )


def _torsion_alerts(files: LinFiles, mass: np.ndarray, bare: TurbineStructure) -> Iterator[Alert]:
    """Yield a warning unless the files give the yaw inertia of a turbine with this `mass`.

    They do so by an output, or by a subtraction that has enough digits. A platform that `init` has
    derived with the estimate leaves just that estimate.
    """
    assert files.mass is not None
    inertia, whole = mass[_YAW, _YAW], files.mass[_YAW, _YAW]
    is_measured = files.inputs.complete and output_index(files.records[0], "TwrBsMzt") is not None
    is_estimate = np.isclose(inertia, _estimated_yaw_inertia(mass, bare), rtol=TOWER_BASE_RTOL)
    is_rounded = ROUNDING * whole > TOWER_BASE_RTOL * inertia
    has_platform = whole > (1 + TOWER_BASE_RTOL) * inertia
    if has_platform and not is_measured and (is_estimate or is_rounded):
        yield Alert(
            severity=WARNING,
            code="linearisation",
            kind="yaw_inertia",
            message=f"The torsion of the tower (TwrBsMzt) can be {YAW_INERTIA_RTOL:.0%} off,"
            " because the .lin files give only the yaw inertia of platform and turbine together.",
            remedy="Linearise with TwrBsMzt among the outputs, or name EDFile.",
            files=(files.name,),
            effect=YAW_INERTIA_RTOL,
            channels=("TwrBsMzt", "YawBrMzp"),
        )


def mass_reference(files: Sequence[LinFiles]) -> LinFiles | None:
    """Return the files that are best for identifying the turbine; None without a mass matrix.

    The order of preference is: most tower modes, most platform motions, no moorings, least wind.
    """
    return min(
        (row for row in files if row.mass is not None),
        key=lambda row: (
            -len(row.inputs.modes),
            -len(set(row.inputs.dofs) & set(PLATFORM_DOFS)),
            row.has_mooring_module,
            row.entry.wind_speed,
        ),
        default=None,
    )


def _geometry(study: Study, files: LinFiles) -> dict[str, Any]:
    """Return the geometry of the files, with the values that the study gives in its place."""
    point = study.geometry.get("reference_point", np.zeros(3))
    geometry = files.inputs.geometry()
    # The files measure heights from the reference point, and the study from still water.
    geometry |= {
        key: geometry[key] + point[2] for key in ("base_height", "top_height") if key in geometry
    }
    return {**geometry, **study.geometry, "reference_point": point}


def _turbine_mass(
    study: Study, files: LinFiles, candidates: Sequence[Below], bare: TurbineStructure
) -> np.ndarray:
    """Return the mass matrix of the upright turbine alone, in platform motions and tower modes.

    The mass matrix of the .lin files may include a platform and added mass. The `candidates` for
    these are subtracted in turn, until the rest has the mass distribution of a turbine; CaseError
    is raised if none fits. `bare` is the structure without masses.
    """
    assert files.mass is not None
    inputs = files.inputs
    tower = bare.tower
    turn = platform_rotation(PLATFORM_DOFS + inputs.modes, inputs.axes)
    free = np.diag(files.mass) > 0  # the rows of locked motions are zero
    # The tower-base loads, if they are outputs, measure the turbine's mass independently.
    from_base_loads = (
        inputs.mass_above(tower.base_height) if inputs.complete else np.full((6, 6), np.nan)
    )
    tonnes_left = (files.mass[0, 0] - candidates[-1].mass(inputs.point)[0, 0]) / 1e3
    reason = f"the remaining {tonnes_left:.4g} t do not have the mass distribution of a turbine"

    for below in (candidate.mass(inputs.point) for candidate in candidates):
        # Rotate the rest upright, and complete the rows of locked motions by symmetry.
        mass = by_symmetry(turn.T @ (files.mass - below) @ turn, free, bare)
        # Compare the surge and pitch entries of both estimates; without tower-base loads, the error
        # is zero. If it is moderate, the estimate from these loads is preferred. If it is large,
        # the files contain another platform than this candidate.
        error = np.nan_to_num(np.abs(mass[_FORE_AFT] / from_base_loads[_FORE_AFT] - 1).max())
        if TOWER_BASE_RTOL < error < ANOTHER_PLATFORM:
            mass[:6, :6] = by_symmetry(
                np.nan_to_num(from_base_loads), np.isfinite(np.diag(from_base_loads)), bare
            )
        if not is_turbine_mass(mass, tower.top_height):
            continue
        if below.any():
            mass[_YAW, _YAW] = _yaw_inertia(mass, from_base_loads[_YAW, _YAW], bare)
        if error < ANOTHER_PLATFORM:
            # Surge, sway and heave must have the same mass. If they differ only by the rounding of
            # the files, all take the best value. The tower-base loads give it with the digits of
            # the turbine's mass. Otherwise it is that of heave, which has the least added mass.
            rounding = ROUNDING * files.mass[0, 0]
            if np.ptp(np.diag(mass)[:3]) < rounding:
                is_measured = abs(from_base_loads[0, 0] - mass[2, 2]) < rounding
                mass[range(3), range(3)] = from_base_loads[0, 0] if is_measured else mass[2, 2]
            return (mass + mass.T) / 2
        reason = f"the remaining inertia contradicts its tower-base loads by {error:.0%}"
    text = (
        f"{files.name} contains a platform, but not that of the study: after subtracting it,"
        f" {reason}. Give PtfmMass, PtfmCM, PtfmIner and PtfmRef as linearised. To analyse another"
        " platform, name EDFile or LinDeck too. If the files have few digits, change OutFmt"
    )
    raise CaseError([Problem(text, study.path, files.entry.line)])


def _yaw_inertia(mass: np.ndarray, measured: float, bare: TurbineStructure) -> float:
    """Return the yaw inertia [kg m²] of a turbine that was linearised on a platform.

    It is a thousandth of a semisubmersible's, so the subtraction in `mass` may leave only rounding
    errors. The value that the output TwrBsMzt has `measured` comes first, and an estimate last.
    """
    if np.isfinite(measured):
        return measured
    estimate = _estimated_yaw_inertia(mass, bare)
    is_plausible = abs(mass[_YAW, _YAW] / estimate - 1) < YAW_INERTIA_RTOL
    return mass[_YAW, _YAW] if is_plausible else estimate


def _estimated_yaw_inertia(mass: np.ndarray, bare: TurbineStructure) -> float:
    return by_symmetry(mass, np.arange(len(mass)) != _YAW, bare)[_YAW, _YAW]


def _raised(structure: TurbineStructure, height: float) -> TurbineStructure:
    tower = structure.tower
    base = tower.base_height + height
    top = tower.top_height + height
    return replace(structure, tower=replace(tower, base_height=base, top_height=top))
