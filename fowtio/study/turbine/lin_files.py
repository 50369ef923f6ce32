"""The linearisation files of one wind speed, and what they tell without the deck that made them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from math import isclose
from pathlib import Path

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.errors import FormatError, ModelError
from fowtio.formats.openfast.fast7 import read_records
from fowtio.formats.openfast.linearisation import root_name
from fowtio.study.study_file import LinearisationEntry
from fowtio_model.conventions import PLATFORM_DOFS, STANDARD_GRAVITY
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation.load_inputs import LoadInputs
from fowtio_model.turbine.linearisation.pitch import with_prescribed_pitch
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.linearisation.substructure import subdyn_states, with_rigid_hull
from fowtio_model.turbine.linearisation.turbine import (
    PITCH_INPUT,
    in_model_axes,
    input_columns,
    mechanical_dofs,
    output_index,
)
from fowtio_model.turbine.structure.elastic_base import BaseModes

FAST7 = "FAST v7"
WIND_TOLERANCE = 0.1  # m/s between a file's header and the study; headers have four decimals
SPEED_TOLERANCE = 0.02  # of the rotor speed; trimming leaves less
IDLING = 0.1  # rad/s
_AT_REST = 0.01  # rad/s
_STEADY_FROUDE = 0.003  # 0.1 m/s on a 5 MW turbine, which doubles the linearised drag
_TENSION = re.compile(r"(?:MAP T\[|MD FAIRTEN)(\d+)", re.IGNORECASE)  # an output in N
_FROZEN = {"AD": "AeroDyn", "SrvD": "ServoDyn"}  # by the prefix of their states


@dataclass(frozen=True, eq=False)
class LinFiles:
    """A row of the table of linearisations. Its files are read when they are first needed."""

    entry: LinearisationEntry

    @cached_property
    def records(self) -> list[Linearisation]:
        """The `elastic_records` as they would be with a rigid hull."""
        return [with_rigid_hull(record) for record in self.elastic_records]

    @cached_property
    def elastic_records(self) -> list[Linearisation]:
        """One record per azimuth, in the model's axes, with any states of SubDyn."""
        return [with_prescribed_pitch(record) for record in self.whole_records]

    @cached_property
    def whole_records(self) -> list[Linearisation]:
        """The `elastic_records` with any states of the blade pitch too."""
        return [in_model_axes(r, has_euler_angles(r)) for r in entry_records(self.entry)]

    @cached_property
    def inputs(self) -> LoadInputs:
        """Degrees of freedom and load inputs of the first record."""
        return LoadInputs(self.records[0])

    @property
    def name(self) -> str:
        """A short name for messages."""
        return span(self.entry.files)

    @cached_property
    def masses(self) -> list[np.ndarray]:
        """The mass matrix of each record; empty if the files do not give it."""
        # `entry.mass` is the study's MassMatrix. OpenFAST's files give M through the accelerations
        # per unit of their load inputs, if they have all of these; FAST v7 can write M itself.
        if self.entry.mass == "deck":
            return []
        if self.inputs.complete:
            return [LoadInputs(record).mass for record in self.records]
        masses = [mass for mass in map(written_mass, self.records) if mass is not None]
        if self.entry.mass == "lin" and not (masses or self.inputs.columns("ED Platform")):
            hint = f"Set MassMatrix to auto, or use {self.advice('LinInputs = 2', 'MdlOrder 2')}"
            expected = "a mass matrix or the load inputs that give it"
            raise FormatError(self.records[0].source, expected=expected, hint=hint)
        return masses

    @property
    def mass(self) -> np.ndarray | None:
        """Mass matrix of the first record in `inputs.point`, if it is known; locked rows are 0."""
        if not self.masses:
            return None
        return reindex(self.masses[0], self.inputs.dofs, PLATFORM_DOFS + self.inputs.modes, 0, 1)

    @cached_property
    def rounding(self) -> float:
        """The relative rounding error of the accelerations, from the digits in the state matrix."""
        if "M" in self.records[0].jacobians:  # the reader has computed them from M, C and K
            return 0.0
        record = self.whole_records[0]
        dofs, positions, rates = mechanical_dofs(record)
        # The digits are counted in the accelerations per unit displacement. The platform rotations
        # are left out, because the conversion to the model's axes has changed their entries.
        rotations = PLATFORM_DOFS[3:]
        unconverted = [k for k, dof in enumerate(dofs) if dof not in rotations]
        values = record.A[
            np.ix_(np.take(rates, unconverted), np.take(positions, unconverted))
        ].ravel()
        # The file has the least number of decimals that reproduces all of these entries.
        sufficient_decimals = (
            n for n in range(2, 16) if all(float(f"{v:.{n}e}") == v for v in values)
        )
        decimals = next(sufficient_decimals, 16)
        # An error that is uniform within ± half a unit of the last digit has σ = 1 / √12 ≈ 0.3
        # units. Relative to a typical leading digit of 2, this gives the factor 0.15.
        return 0.15 * 10.0**-decimals

    @property
    def has_few_digits(self) -> bool:
        """Whether the matrices have four digits, as by default, or fewer."""
        return self.rounding >= 1e-4

    @property
    def lacks_wind_loads(self) -> bool:
        """Whether they are in wind with surge or pitch locked, whose equations hold these loads."""
        return self.entry.wind_speed > 0 and not {"surge", "pitch"} <= set(self.inputs.dofs)

    @property
    def rotor_speed(self) -> float:
        """The mean of the rotor speeds at all azimuths [rad/s]."""
        return float(np.mean([record.rotor_speed for record in self.records]))

    @property
    def is_turning(self) -> bool:
        """Whether the rotor turns faster than an idling one."""
        return self.rotor_speed >= IDLING

    @property
    def gives_rotor_loads(self) -> bool:
        """Whether they have the loads of a rotor that operates in wind."""
        return self.entry.wind_speed > 0 and self.is_turning and not self.lacks_wind_loads

    def blade_pitch(self, default: float) -> float:
        """Return the blade pitch [rad] at the operating point, of an input or an output."""
        record = self.records[0]
        if columns := input_columns(record, f"{PITCH_INPUT}|ED Blade 1 pitch c|individual pitch"):
            return float(record.input_point[columns[0]])
        index = output_index(record, "Bld?Pitch1|PtchPMzc1")
        return default if index is None else float(np.radians(record.output_point[index]))

    @cached_property
    def platform_outputs(self) -> np.ndarray:
        """The six platform motions among the outputs [m, rad]; NaN for the others."""
        record = self.records[0]
        indices = (output_index(record, f"Ptfm{dof.title()}") for dof in PLATFORM_DOFS)
        values = [np.nan if k is None else record.output_point[k] for k in indices]
        return np.append(values[:3], np.radians(values[3:]))

    @cached_property
    def tensions(self) -> dict[int, float]:
        """The mean fairlead tensions [N] among the outputs, by the index of their line."""
        means = np.mean([record.output_point for record in self.records], axis=0)
        matches = map(_TENSION.match, self.records[0].output_names)
        return {int(m[1]) - 1: float(mean) for m, mean in zip(matches, means, strict=True) if m}

    @property
    def shear(self) -> float:
        """The exponent of the wind shear, zero if it is not among the inputs."""
        columns = input_columns(self.records[0], ".*vertical power.law")
        return float(np.nan_to_num(self.records[0].input_point[columns[0]])) if columns else 0.0

    def advice(self, openfast: str, fast7: str) -> str:
        """Return the advice for the program that wrote the files."""
        return fast7 if self.links(FAST7) else openfast

    def warning(self, kind: str, message: str, remedy: str, size: float = 0.0) -> Alert:
        """Return a warning on these files; see `Alert` for the arguments."""
        return Alert(
            severity=WARNING,
            code="linearisation",
            kind=kind,
            message=message,
            remedy=remedy,
            files=(self.name,),
            size=float(size),
        )

    def links(self, *modules: str) -> bool:
        """Return whether the header names one of these OpenFAST modules."""
        return any(name.startswith(modules) for name in self.records[0].modules)

    @property
    def has_dampers(self) -> bool:
        """Whether they have the states of ServoDyn's tuned mass dampers."""
        return any(name.startswith("SrvD") for name in self.records[0].state_names)

    @property
    def has_mooring_module(self) -> bool:
        """Whether a mooring module was linked."""
        return self.links("MAP", "MoorDyn")


def entry_records(entry: LinearisationEntry) -> list[Linearisation]:
    """Return the records of all files as written, one per azimuth.

    Raises
    ------
    FormatError
        The files have BeamDyn's blades, another wind speed or several rotor speeds.
    """
    records = [record for path in entry.files for record in read_records(path)]
    first = records[0]
    if any(name.startswith("BeamDyn") for name in first.modules):
        hint = (
            "Linearise with CompElast 1 (fowtio linearise DECK --set CompElast=1), or name the Deck"
            " without linearisations. fowtio mbc gives the modes of these files"
        )
        raise FormatError(first.source, None, "blades of ElastoDyn", "BeamDyn", hint)
    try:
        mechanical_dofs(first)
    except ValueError as error:
        raise ModelError(str(error)) from None
    for record in records:
        speed = record.wind_speed
        if speed is not None and abs(speed - entry.wind_speed) > WIND_TOLERANCE:
            raise FormatError(
                record.source,
                expected=f"a linearisation at {entry.wind_speed:g} m/s, as in the study",
                found=f"{speed:g} m/s in its header",
                hint="Change WindSpeed or LinFiles in table LINEARISATIONS. With wind shear,"
                " RefHt of InflowWind must be the hub height",
            )
        if not have_same_speed(record, first):
            name = Path(first.source).name
            raise FormatError(
                record.source,
                expected=f"{first.rotor_speed:g} rad/s, the rotor speed of {name}",
                found=f"{record.rotor_speed:g} rad/s",
                hint="LinFiles must match the files of one operating point only",
            )
    return records


def have_same_speed(one: Linearisation, other: Linearisation) -> bool:
    """Return whether two records have the same rotor speed, which may be negative near rest."""
    return isclose(one.rotor_speed, other.rotor_speed, rel_tol=SPEED_TOLERANCE, abs_tol=_AT_REST)


def written_mass(record: Linearisation) -> np.ndarray | None:
    """Return the mass matrix of a second-order FAST v7 record, with the model's signs."""
    if "M" not in record.jacobians:
        return None
    sign = np.array([-1.0 if d.startswith("tower_ss") else 1.0 for d in mechanical_dofs(record)[0]])
    return sign[:, None] * record.jacobians["M"] * sign


def record_alerts(files: LinFiles, blades: int) -> Iterator[Alert]:
    """Yield alerts for omitted states, and for azimuths that do not average out."""
    records = files.records
    first = records[0]
    prefixes = {state.split()[0] for state in first.state_names}
    if frozen := [module for prefix, module in _FROZEN.items() if prefix in prefixes]:
        yield files.warning(
            "frozen_states",
            "The turbine's damping can be wrong, because fowtio holds the linearised states of"
            f" {' and '.join(frozen)} constant.",
            "Linearise without dynamic wake, unsteady aerofoils and dampers.",
        )

    # The mean of the blade-passing harmonic vanishes for equally spaced azimuths.
    periodic_part = abs(np.mean([np.exp(1j * blades * r.azimuth) for r in records]))
    # The limit admits that OpenFAST misses an azimuth by a time step or two, but not a missing
    # file, which leaves 1 / (files found).
    if abs(first.rotor_speed) >= _AT_REST and periodic_part >= min(0.1, 0.7 / len(records)):
        what = (
            "there is only one azimuth"
            if len(records) == 1
            else "the azimuths are not equally spaced"
        )
        yield Alert(
            severity=WARNING,
            code="azimuths",
            kind="periodic_terms",
            message=f"The frequencies and damping of tower and rotor can be wrong, because {what}."
            " The average of the linearisations then retains terms that vary with the azimuth.",
            remedy="Linearise at equal steps over a revolution, and name all files in LinFiles.",
            files=(files.name,),
            size=periodic_part,
        )


def motion_alerts(files: LinFiles, hub_height: float) -> Iterator[Alert]:
    """Yield a warning if the floating turbine moved while it was linearised."""
    dofs, _, rates = mechanical_dofs(files.records[0])
    velocities = np.array([record.state_point[rates] for record in files.records])
    levers = np.array([1.0, 1.0, 1.0, hub_height, hub_height, 0.0])  # of the hub
    speed = np.abs(levers * reindex(velocities, dofs, PLATFORM_DOFS)).max()
    if speed > _STEADY_FROUDE * np.sqrt(STANDARD_GRAVITY * hub_height):
        yield files.warning(
            "moving",
            "The damping and the wind loads that fowtio takes from the .lin files are uncertain,"
            f" because the turbine moved at up to {speed:.2g} m/s while it was linearised.",
            "Linearise in a steady state, as fowtio linearise does.",
            speed,
        )


def substructure_notes(files: Sequence[LinFiles], modes: BaseModes | None) -> Iterator[str | Alert]:
    """Yield a note or warning on whether SubDyn's states in .lin files make the hull elastic.

    `modes` are the hull modes that were identified from these states, or None if that failed.
    """
    elastic = [row for row in files if any(subdyn_states(row.records[0]))]
    if modes is not None:
        yield (
            f"the hull is elastic, with {len(modes.frequency)} modes from SubDyn's states in the"
            " linearisation; the tower deforms it, but waves and moorings do not"
        )
    elif elastic:
        yield elastic[0].warning(
            "rigid_hull",
            "The tower's natural period is too short and its loads are uncertain, because the"
            " hull is taken as rigid. SubDyn's states in the linearisation do not determine the"
            " modes of a floating hull.",
            "Linearise with all six platform motions and with TwFADOF1 and TwSSDOF1 or LinInputs"
            " 2, or name the Deck. HullModes 0 accepts a rigid hull.",
        )


def has_euler_angles(record: Linearisation) -> bool:
    """Return whether a record is of OpenFAST 4 or later, by its modules and inputs."""
    return "SeaState" in record.modules or bool(input_columns(record, "AD Extended input"))


def deck_beside(file: Path) -> Path | None:
    """Return the primary file with the root name of a linearisation file, if it exists."""
    path = file.with_name(f"{root_name(file)}.fst")
    return path if path.is_file() else None


def span(files: Sequence[Path]) -> str:
    """Return a short name of one or several files."""
    if len(files) == 1:
        return files[0].name
    return f"{files[0].parent.name}/{files[0].name} to {files[-1].name} ({len(files)} azimuths)"
