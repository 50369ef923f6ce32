"""HydroDyn input files: potential flow, additional linear and quadratic terms, Morison members."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.deck.layouts import HYDRODYN_FILE
from fowtio.deck.morison import read_members
from fowtio.errors import FormatError
from fowtio.formats.format import Format
from fowtio.formats.openfast.input import InputFile, gives, read_input, unquote
from fowtio.formats.text import find_file
from model.conventions import move_force, move_matrix
from model.describe import brief_repr
from model.strip.members import Filling, Members

_REFERENCE_POINT = ("PtfmRefxt", "PtfmRefyt", "PtfmRefzt")
_ADDED = {"stiffness": "AddCLin", "damping": "AddBLin", "quadratic_damping": "AddBQuad"}
_PHASE_AT_BODY = 2  # NBodyMod of coefficients that were computed with the body at the origin


@dataclass(frozen=True, eq=False, kw_only=True)
class PotentialBody:
    """Potential-flow body that is fixed to the platform.

    Attributes
    ----------
    coefficients : Path
        Stem of the WAMIT files.
    length_scale : float
        WAMITULEN [m].
    position : (3,) array
        Its reference point [m].
    phase_at_body : bool
        Whether the wave of its excitation has phase 0 at the body.
    volume : float
        [m³]
    centre_of_buoyancy : (2,) array
        PtfmCOBxt and PtfmCOByt, which HydroDyn measures from the global origin [m].
    """

    coefficients: Path
    length_scale: float
    position: np.ndarray
    phase_at_body: bool
    volume: float
    centre_of_buoyancy: np.ndarray

    def wave_phase(self, wavenumber: np.ndarray, heading: np.ndarray) -> np.ndarray:
        """Return the factors (m, n) that refer the wave phase of its files to the origin.

        The n wavenumbers are in 1/m and the m headings in rad.
        """
        x, y = self.position[:2] if self.phase_at_body else (0.0, 0.0)
        return np.exp(-1j * np.outer(x * np.cos(heading) + y * np.sin(heading), wavenumber))


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroDyn:
    """Content of a HydroDyn file.

    Attributes
    ----------
    bodies : tuple of PotentialBody
        Empty without potential flow.
    excitation_model, radiation_model : int
        ExctnMod and RdtnMod.
    preload : (6,) array
        AddF0 [N, N m].
    stiffness, damping, quadratic_damping : (6, 6) array
        AddCLin, AddBLin, AddBQuad.
    input : InputFile
        The file itself, with its notes.
    """

    path: Path
    potential_flow: bool
    bodies: tuple[PotentialBody, ...]
    excitation_model: int
    radiation_model: int
    preload: np.ndarray
    stiffness: np.ndarray
    damping: np.ndarray
    quadratic_damping: np.ndarray
    members: Members
    input: InputFile
    fillings: tuple[Filling, ...] = ()

    __repr__ = brief_repr

    @property
    def coefficients(self) -> Path | None:
        """Stem of the WAMIT files of the first body."""
        return self.bodies[0].coefficients if self.bodies else None

    @property
    def length_scale(self) -> float:
        """WAMITULEN of the first body [m]."""
        return self.bodies[0].length_scale if self.bodies else 1.0

    @property
    def volume(self) -> float:
        """Displaced by all bodies [m³]."""
        return sum(body.volume for body in self.bodies)

    @property
    def centre_of_buoyancy(self) -> np.ndarray:
        """Horizontal position (2,) of the buoyancy of all bodies [m]."""
        if not self.volume:
            return np.zeros(2)
        moments = [b.volume * b.centre_of_buoyancy for b in self.bodies]
        return sum(moments, np.zeros(2)) / self.volume

    @property
    def floats(self) -> bool:
        """Whether there is potential flow, or a member outside it in the water."""
        return self.potential_flow or bool(self.members.floating)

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
        Also for what is not modelled: bodies that interact or are turned.
    """
    deck = read_input(path, HYDRODYN_FILE)
    potential = _potential_flow(deck)
    bodies = _bodies(deck) if potential else ()
    members, fillings = read_members(deck, potential)
    return HydroDyn(
        path=deck.path,
        potential_flow=potential,
        bodies=bodies,
        excitation_model=deck.integer("ExctnMod", 1),
        radiation_model=deck.integer("RdtnMod", 1),
        preload=_preload(deck, bodies),
        **{name: _added_matrix(deck, key, bodies) for name, key in _ADDED.items()},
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
        raise FormatError(deck.path, deck.line("PotMod"), expected, deck.text("PotMod"))
    return model == 1


def _bodies(deck: InputFile) -> tuple[PotentialBody, ...]:
    """Return the potential-flow bodies, each with its values at its position in the lists."""
    count, mode = deck.integer("NBody", 1), deck.integer("NBodyMod", 1)
    if deck.number("NAddDOF", 0) != 0:
        raise FormatError(
            deck.path, deck.line("NAddDOF"), "NAddDOF = 0, a rigid body", deck.text("NAddDOF")
        )
    if count < 1 or (count > 1 and mode == 1):
        expected = "one body, or several without coupling (NBodyMod 2 or 3)"
        raise FormatError(deck.path, deck.line("NBody"), expected, f"{count} with NBodyMod {mode}")
    names = (*_REFERENCE_POINT, "PtfmRefztRot", "PtfmVol0", "PtfmCOBxt", "PtfmCOByt", "WAMITULEN")
    values = {name: _each(deck, name, count) for name in names}
    if np.any(values["PtfmRefztRot"]):
        expected, found = "PtfmRefztRot = 0", deck.text("PtfmRefztRot")
        raise FormatError(deck.path, deck.line("PtfmRefztRot"), expected, found)
    stems = deck.values("PotFile")[:count]
    if len(stems) < count:
        found = " ".join(stems)
        raise FormatError(deck.path, deck.line("PotFile"), f"{count} names for PotFile", found)
    return tuple(
        PotentialBody(
            coefficients=_stem(deck, unquote(stem)),
            length_scale=values["WAMITULEN"][k],
            position=np.array([values[name][k] for name in _REFERENCE_POINT]),
            phase_at_body=mode == _PHASE_AT_BODY,
            volume=values["PtfmVol0"][k],
            centre_of_buoyancy=np.array([values[f"PtfmCOB{c}t"][k] for c in "xy"]),
        )
        for k, stem in enumerate(stems)
    )


def _each(deck: InputFile, name: str, count: int) -> np.ndarray:
    """Return the numbers of a name, one for each body; zeros where old versions do not have it."""
    if not deck.has(name) and name.startswith("PtfmRef"):
        return np.zeros(count)
    return deck.array(name, 1, count)[0]


def _stem(deck: InputFile, text: str) -> Path:
    """Return the root name of coefficient files as it is on disk."""
    text = text.replace("\\", "/")
    radiation = find_file(deck.path.parent, f"{text}.1")
    return deck.path.parent / text if radiation is None else radiation.with_suffix("")


def _preload(deck: InputFile, bodies: Sequence[PotentialBody]) -> np.ndarray:
    """Return AddF0 (6) about the origin, where each body has a column.

    The six numbers of a single body may stand on the line of its name.
    """
    if len(bodies) < 2 and len(deck.values("AddF0")) >= 6:
        columns = deck.array("AddF0", 1, 6)
    else:
        columns = deck.array("AddF0", 6, max(len(bodies), 1)).T
    positions = [body.position for body in bodies] or [np.zeros(3)]
    return np.sum(
        [move_force(f, -position) for f, position in zip(columns, positions, strict=True)], axis=0
    )


def _added_matrix(deck: InputFile, name: str, bodies: Sequence[PotentialBody]) -> np.ndarray:
    """Return a matrix (6, 6) about the origin, where each body has six columns."""
    blocks = np.split(deck.array(name, 6, 6 * max(len(bodies), 1)), max(len(bodies), 1), axis=1)
    positions = [body.position for body in bodies] or [np.zeros(3)]
    return np.sum(
        [move_matrix(block, -position) for block, position in zip(blocks, positions, strict=True)],
        axis=0,
    )


def _describe(deck: HydroDyn) -> list[tuple[str, str]]:
    flow, members = "none", deck.members
    if deck.potential_flow:
        names = ", ".join(body.coefficients.name for body in deck.bodies)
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


HYDRODYN = Format(
    name="HydroDyn input file",
    recognises=gives("NAxCoef", "NMembers"),
    read=read_hydrodyn,
    describe=_describe,
    problems=lambda deck: [str(note) for note in deck.input.notes],
)
