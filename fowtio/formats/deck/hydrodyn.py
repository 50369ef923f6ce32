"""HydroDyn input files: potential flow, additional linear and quadratic terms, Morison members."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np
from scipy.linalg import block_diag

from fowtio.errors import FormatError
from fowtio.formats.deck.layouts import HYDRODYN_FILE
from fowtio.formats.deck.morison import read_members
from fowtio.formats.format import Format
from fowtio.formats.hydro.wamit import companion_file
from fowtio.formats.openfast.input import InputFile, gives, read_input, unquote
from fowtio.formats.text import find_file
from fowtio_model.conventions import skew
from fowtio_model.describe import brief_repr
from fowtio_model.hydro.bodies import HydroBody, body_motions, displacement
from fowtio_model.hydro.strip.members import Filling, Members

_REFERENCE_POINT = ("PtfmRefxt", "PtfmRefyt", "PtfmRefzt")
_COUPLED, _AT_ORIGIN = 1, 2  # NBodyMod: one run of all bodies; one run of each at the origin
_IN_A_STUDY = "A study can name other files: HydroFile beside a Deck, PotFile beside a HydroDynFile"


@dataclass(frozen=True, eq=False, kw_only=True)
class PotentialFile:
    """A set of WAMIT files with the bodies that it describes.

    Attributes
    ----------
    coefficients : Path
        Stem of the files.
    length_scale : float
        WAMITULEN [m].
    bodies : tuple of HydroBody
        Several if they interact. HydroDyn gives no height of their centres of buoyancy.
    waves : HydroBody
        The point and axes to which wave phases and headings refer: the body's with NBodyMod 2.
    """

    coefficients: Path
    length_scale: float
    bodies: tuple[HydroBody, ...]
    waves: HydroBody


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroDyn:
    """Content of a HydroDyn file.

    Attributes
    ----------
    files : tuple of PotentialFile
        Empty without potential flow.
    yaw : float
        PtfmRefY [rad], by which the wave and radiation loads are rotated.
    excitation_model, radiation_model : int
        ExctnMod and RdtnMod.
    preload : (6,) array
        AddF0 about the origin [N, N m].
    stiffness, damping : (6, 6) array
        AddCLin and AddBLin about the origin.
    quadratic_damping, quadratic_motion : (6 k, 6 k), (6 k, 6) array
        AddBQuad, and the motions of the k bodies on which it acts.
    input : InputFile
        The file itself, with its notes.
    ballast_stiffness : (6, 6) array or None
        The restoring moment of ballast that was subtracted from AddCLin; see `restores_ballast`.
    """

    path: Path
    potential_flow: bool
    files: tuple[PotentialFile, ...]
    yaw: float
    excitation_model: int
    radiation_model: int
    preload: np.ndarray
    stiffness: np.ndarray
    damping: np.ndarray
    quadratic_damping: np.ndarray
    quadratic_motion: np.ndarray
    members: Members
    input: InputFile
    fillings: tuple[Filling, ...] = ()
    ballast_stiffness: np.ndarray | None = None

    __repr__ = brief_repr

    @property
    def bodies(self) -> list[HydroBody]:
        """All potential-flow bodies."""
        return [body for file in self.files for body in file.bodies]

    @property
    def coefficients(self) -> Path | None:
        """Stem of the WAMIT files of the first body."""
        return self.files[0].coefficients if self.files else None

    @property
    def length_scale(self) -> float:
        """WAMITULEN of the first body [m]."""
        return self.files[0].length_scale if self.files else 1.0

    @property
    def volume(self) -> float:
        """Displaced by all bodies [m³]."""
        return displacement(self.bodies)["volume"]

    @property
    def centre_of_buoyancy(self) -> np.ndarray:
        """Horizontal position (2,) of the buoyancy of all bodies [m]."""
        return displacement(self.bodies)["centre_of_buoyancy"][:2] if self.volume else np.zeros(2)

    @property
    def floats(self) -> bool:
        """Whether there is potential flow, or a member outside it in the water."""
        return self.potential_flow or bool(self.members.floating)

    @property
    def has_additional_loads(self) -> bool:
        """Whether OpenFAST applies AddF0, AddCLin, AddBLin and AddBQuad of this file."""
        return _applies_additional_loads(self.input, self.files)

    @property
    def lacks_coefficients(self) -> bool:
        """Whether some of the WAMIT files that PotFile names do not exist."""
        return self.missing_file(".1") is not None

    def missing_file(self, *suffixes: str) -> FormatError | None:
        """Return the error for the first body that has a WAMIT file with none of these suffixes."""
        for stem in (file.coefficients for file in self.files):
            if not any(companion_file(f"{stem}.1", suffix).is_file() for suffix in suffixes):
                folder = self.path.parent
                is_relative = stem.is_relative_to(folder)
                name = stem.relative_to(folder) if is_relative else stem.absolute()
                return self.input.missing("PotFile", name.as_posix() + suffixes[0], _IN_A_STUDY)
        return None

    def with_coefficients_at(self, stem: Path) -> HydroDyn:
        """Return the module with its first WAMIT files at `stem`, and all others beside them."""
        files = []
        for file in self.files:
            name = stem.name if file.coefficients == self.coefficients else file.coefficients.name
            files.append(replace(file, coefficients=stem.with_name(name)))
        return replace(self, files=tuple(files))

    @property
    def restores_ballast(self) -> bool:
        """Whether HydroDyn itself has the restoring moment of the ballast in filled members.

        Versions before OpenFAST 2.6, whose files have no NBody, leave it to AddCLin.
        """
        return self.input.has("NBody")


def read_hydrodyn(path: str | Path) -> HydroDyn:
    """Return the content of a HydroDyn file of FAST 8 or OpenFAST.

    Raises
    ------
    FormatError
        An input is missing or invalid, or the file has generalised modes, which are not modelled.
    """
    deck = read_input(path, HYDRODYN_FILE)
    potential = _potential_flow(deck)
    files = _files(deck) if potential else ()
    members, fillings = read_members(deck, potential)
    return HydroDyn(
        path=deck.path,
        potential_flow=potential,
        files=files,
        # PtfmRefY is a fixed reference yaw only with PtfmYMod 0.
        yaw=0.0 if deck.integer("PtfmYMod", 0) else np.radians(deck.number("PtfmRefY", 0.0)),
        excitation_model=deck.integer("ExctnMod", 1),
        radiation_model=deck.integer("RdtnMod", 1),
        **_additional_loads(deck, files),
        members=members,
        input=deck,
        fillings=fillings,
    )


def _potential_flow(deck: InputFile) -> bool:
    """Return whether coefficients of WAMIT form are used (PotMod 1, in early versions HasWAMIT)."""
    if not deck.has("PotMod") and deck.has("HasWAMIT"):
        return deck.flag("HasWAMIT")
    model = deck.integer("PotMod")
    if model not in (0, 1):
        expected = "PotMod 0 (none) or 1 (WAMIT form)"
        raise deck.error("PotMod", expected)
    return model == 1


def _files(deck: InputFile) -> tuple[PotentialFile, ...]:
    """Return the sets of coefficient files: one for coupled bodies, else one for each body."""
    count = deck.integer("NBody", 1)
    coupling = deck.integer("NBodyMod", 1)
    for name, valid, expected in (
        ("NAddDOF", deck.number("NAddDOF", 0) == 0, "NAddDOF = 0, a rigid body"),
        ("NBody", count >= 1, "NBody of 1 or more"),
        ("NBodyMod", coupling in (1, 2, 3), "NBodyMod 1, 2 or 3"),
    ):
        if not valid:
            raise deck.error(name, expected)

    names = (*_REFERENCE_POINT, "PtfmRefztRot", "PtfmVol0", "PtfmCOBxt", "PtfmCOByt")
    body_values = np.transpose([_each(deck, name, count) for name in names])
    bodies = tuple(
        HydroBody(
            position=np.array([x, y, z]),
            rotation=np.radians(rotation),
            volume=volume,
            centre_of_buoyancy=np.array([buoyancy_x, buoyancy_y, 0.0]),
        )
        for x, y, z, rotation, volume, buoyancy_x, buoyancy_y in body_values
    )

    groups = [bodies] if coupling == _COUPLED else [(body,) for body in bodies]
    stems = deck.values("PotFile")
    lengths = _each(deck, "WAMITULEN", len(groups))
    if len(stems) < len(groups):
        given_names = " ".join(stems)
        raise deck.error("PotFile", f"{count} names for PotFile", given_names)
    return tuple(
        PotentialFile(
            coefficients=coefficient_stem(deck, unquote(stem)),
            length_scale=length,
            bodies=group,
            # With NBodyMod 2, wave phases and headings refer to the body, not to the origin.
            waves=group[0] if coupling == _AT_ORIGIN else HydroBody(),
        )
        for group, stem, length in zip(groups, stems, lengths, strict=False)
    )


def _each(deck: InputFile, name: str, count: int) -> np.ndarray:
    """Return the numbers of a name, one for each body; zeros where old versions do not have it."""
    if not deck.has(name) and name.startswith("PtfmRef"):
        return np.zeros(count)
    return deck.array(name, 1, count)[0]


def coefficient_stem(deck: InputFile, text: str) -> Path:
    """Return the root name of coefficient files as it is on disk."""
    text = text.replace("\\", "/")
    radiation = find_file(deck.path.parent, f"{text}.1")
    return deck.path.parent / text if radiation is None else radiation.with_suffix("")


def additional_arrays(deck: InputFile, files: Sequence[PotentialFile]) -> dict[str, np.ndarray]:
    """Return AddCLin, AddBLin, AddBQuad and AddF0 by name, in the layout of the file.

    There are six rows for each body of a set of coefficient files. Each set has a square block of
    the matrices, side by side, and a column of AddF0. The AddF0 of a single body may stand on one
    line.
    """
    blocks = max(len(files), 1)
    rows = 6 * len(files[0].bodies) if files else 6
    matrices = {
        name: deck.array(name, rows, rows * blocks) for name in ("AddCLin", "AddBLin", "AddBQuad")
    }
    on_one_line = rows * blocks == 6 and len(deck.values("AddF0")) >= 6
    return matrices | {
        "AddF0": deck.array("AddF0", 1, 6).T if on_one_line else deck.array("AddF0", rows, blocks)
    }


def _applies_additional_loads(deck: InputFile, files: Sequence[PotentialFile]) -> bool:
    """Return False for a file without potential flow of OpenFAST 2.6 or later, which has NBody."""
    return bool(files) or not deck.has("NBody")


def _additional_loads(deck: InputFile, files: Sequence[PotentialFile]) -> dict[str, Any]:
    """Return AddF0, AddCLin, AddBLin and AddBQuad as the fields of `HydroDyn`.

    The file gives them at the reference points of the bodies, in the platform's axes. The preload
    and the linear matrices are moved to the origin.
    """
    arrays = additional_arrays(deck, files)
    active = _applies_additional_loads(deck, files)
    points = [body.position for file in files for body in file.bodies] or [np.zeros(3)]
    # This matrix (6 × bodies, 6) gives the motions of the bodies from those of the platform.
    motion = body_motions([HydroBody(position=point) for point in points])
    preload = active * arrays.pop("AddF0").T.ravel()
    # The remaining arrays are AddCLin, AddBLin and AddBQuad. Each has one square block for each of
    # the `files`, side by side; these become a block-diagonal matrix over all bodies.
    linear, damping, quadratic = (
        active * block_diag(*np.hsplit(v, max(len(files), 1))) for v in arrays.values()
    )

    stiffness = motion.T @ linear @ motion
    # A rotation θ moves the point r of a force F by θ × r, which adds the moment (θ × r) × F.
    preload_forces = preload.reshape(-1, 6)[:, :3]
    stiffness[3:, 3:] -= (skew(preload_forces) @ skew(points)).sum(axis=0)
    return {
        "preload": preload @ motion,
        "stiffness": stiffness,
        "damping": motion.T @ damping @ motion,
        # Quadratic damping cannot be moved to the origin, so it is kept with the bodies' motions.
        "quadratic_damping": quadratic if quadratic.any() else np.zeros((6, 6)),
        "quadratic_motion": motion if quadratic.any() else np.eye(6),
    }


def _describe(deck: HydroDyn) -> list[tuple[str, str]]:
    flow, members = "none", deck.members
    if deck.potential_flow:
        names = ", ".join(file.coefficients.name for file in deck.files)
        flow = f"{names}, length {deck.length_scale:g} m, volume {deck.volume:g} m3"
    plates = sum(bool(joint.drag) for joint in members.joints)
    filled = sum(len(f.tanks) for f in deck.fillings)
    matrices = ("preload", "stiffness", "damping", "quadratic_damping")
    added = [name.replace("_", " ") for name in matrices if np.any(getattr(deck, name))]
    return [
        ("potential flow", flow),
        ("members", f"{len(members.names)}, end plates {plates}, filled {filled}"),
        ("added matrices", ", ".join(added) or "none"),
    ]


def _problems(deck: HydroDyn) -> list[str]:
    missing = (deck.missing_file(*suffixes) for suffixes in ([".1"], [".hst"], [".3", ".2"]))
    return [*map(str, deck.input.notes), *(str(error) for error in missing if error)]


HYDRODYN = Format(
    name="HydroDyn input file",
    recognises=gives("NAxCoef", "NMembers"),
    read=read_hydrodyn,
    describe=_describe,
    problems=_problems,
)
