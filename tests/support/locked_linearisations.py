"""OpenFAST's linearisations of bundled floaters in which some platform motions are locked.

They are stored as OpenFAST wrote them. After a change of their decks or of OpenFAST, renew them
with `python -m tests.support.locked_linearisations`.
"""

import shutil
import subprocess
import tarfile
from functools import cache
from itertools import product
from pathlib import Path
from tempfile import TemporaryDirectory

from fowtio.atomic import atomic_file
from fowtio.formats.openfast.edit import set_values
from fowtio.resources import case_folder
from tests.support import DATA

ARCHIVE = DATA / "locked_linearisations.tar.xz"
LOCKED = ["Sg", "Sw", "Hv", "R", "P", "Y", "Sg Sw Hv", "R P Y", "Sg Sw Hv R P Y"]
# Flexible blades, and the reference point at the tower base
FLEXIBLE = {"FlapDOF1": "True", "EdgeDOF": "True", "TwFADOF2": "True", "PtfmRefzt": 10}
FLOATERS = {  # the deck, and changes of ElastoDyn's input
    "oc4": ("oc4_deepcwind/input/oc4.fst", {}),
    "spar": ("oc3_spar/input/oc3.fst", {}),
    "flexible_spar": ("oc3_spar/input/oc3.fst", FLEXIBLE),
}


def edit(path: Path, **values) -> None:
    path.write_text(set_values(path.read_text(encoding="utf-8"), values), encoding="utf-8")


def copy_deck(folder: Path, floater: str, locked: str) -> Path:
    """Copy the deck of a floater in still water with locked motions; return its primary file."""
    deck, changes = FLOATERS[floater]
    shutil.copytree((case_folder() / deck).parent, folder, dirs_exist_ok=True)
    locks = {f"Ptfm{motion}DOF": "False" for motion in locked.split()}
    edit(folder / "SeaState.dat", WaveMod=0, WaveTMax=10)
    edit(folder / "HydroDyn.dat", ExctnMod=0, RdtnMod=0)
    edit(folder / "ElastoDyn.dat", TwSSDOF1="True", **changes, **locks)
    return folder / Path(deck).name


def linearise(deck: Path, inputs: int = 1) -> Path:
    """Let OpenFAST linearise a deck at time zero, and return the file main.1.lin beside it."""
    main = shutil.copy(deck, deck.with_name("main.fst"))
    edit(main, TMax=0.05, Linearize="True", NLinTimes=1, LinTimes=0, LinInputs=inputs)
    command = ["openfast", main.name]
    done = subprocess.run(command, cwd=main.parent, capture_output=True, encoding="utf-8")
    assert done.returncode == 0, done.stdout
    main.unlink()  # the study must do without the deck
    return deck.with_name("main.1.lin")


def stored_linearisation(floater: str, locked: str) -> bytes:
    return _stored_files()[_name(floater, locked)]


@cache
def _stored_files() -> dict[str, bytes]:
    with tarfile.open(ARCHIVE) as archive:
        return {member.name: archive.extractfile(member).read() for member in archive}


def _name(floater: str, locked: str) -> str:
    return "_".join([floater, *locked.split()]) + ".lin"


if __name__ == "__main__":
    with atomic_file(ARCHIVE) as temporary, tarfile.open(temporary, "w:xz") as archive:
        for floater, locked in product(FLOATERS, ["", *LOCKED]):
            with TemporaryDirectory() as folder:
                file = linearise(copy_deck(Path(folder), floater, locked))
                archive.add(file, _name(floater, locked))
