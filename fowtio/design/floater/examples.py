"""The bundled studies, which `start_study` copies from the reference data."""

from __future__ import annotations

import re
from pathlib import Path

from fowtio.atomic import atomic_folder, copy_path, write_file
from fowtio.design.hull.file import write_hull_file
from fowtio.errors import FowtioError, ModelError
from fowtio.formats.version import with_version
from fowtio.resources import case_folder
from fowtio.study.from_deck import write_deck_study
from fowtio.study.study_file import STUDY_FILE

# A pattern that begins with ../ names files of another example. They are copied as if they were the
# study's own, so that the copy is complete.
_FIVE_MEGAWATT = "input hull.toml ../oc4_deepcwind/linearisation/turbine"
_OPTIMUM = "input ../../dtu10mw/turbine.json"
_OTHER_EXAMPLE = re.compile(r"(\.\./)+\w+/")
EXAMPLES = {  # the study file, and the patterns of the files that it needs
    "oc4": (
        "oc4_deepcwind/oc4.fowt",
        "demo*.fowt oc4_operating.fowt input linearisation README.md reference/README.md "
        "reference/wn7_* reference/ww11_* reference/steady.outb reference/decay_*"
        " reference/op18*",
    ),
    "oc4_files": (
        "oc4_deepcwind/oc4_files.fowt",
        "linearisation/turbine/*/*.lin input/hydro input/MAP.dat input/rotor.txt aqwa "
        "reference/wn7_*",
    ),
    "oc3_fast7": (
        "oc3_spar/oc3_fast7.fowt",
        "fast7/without_water input/hydro input/MAP.dat reference",
    ),
    "oc4_elastic": (
        "oc4_elastic/oc4_elastic.fowt",
        "input ../oc4_deepcwind/input/[AID]* ../oc4_deepcwind/input/ServoDyn.dat "
        "../oc4_deepcwind/input/rotor.txt",
    ),
    "oc3_spar": ("oc3_spar/oc3.fowt", _FIVE_MEGAWATT),
    "iti_barge": ("iti_barge/iti.fowt", _FIVE_MEGAWATT),
    "mit_tlp": ("mit_tlp/tlp.fowt", _FIVE_MEGAWATT),
    "semi_10mw": ("semi_10mw/semi_10mw.fowt", "input hull.toml ../dtu10mw/turbine.json"),
    "table31": ("thesis_optima/table31/table31.fowt", _OPTIMUM),
    "table34": ("thesis_optima/table34/table34.fowt", _OPTIMUM),
    "table38": ("thesis_optima/table38/table38.fowt", _OPTIMUM),
}


def start_study(
    folder: str | Path, name: str = "oc4", *, deck: str | Path | None = None
) -> tuple[Path, list[str]]:
    """Write a study to start from.

    Parameters
    ----------
    folder : path
        New or empty, except for a study of a deck.
    name : str
        "oc4", the bundled example with its linearisations; "oc4_files", the same without a
        deck; "oc3_fast7", a spar from FAST v7 files; or another example that `fowtio init --help`
        lists.
    deck : path, optional
        OpenFAST primary file to write a study for, instead of a study by name.

    Returns
    -------
    Path
        The study file.
    list of str
        What was assumed.

    Raises
    ------
    FowtioError
        When the folder is not empty, or the name is not known.

    Examples
    --------
    >>> path, notes = fowtio.start_study("spar", "oc3_spar")
    """
    if deck is not None:
        path, notes = write_deck_study(deck, folder)
        return path, list(map(str, notes))
    folder = Path(folder)
    if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
        raise FowtioError(f"{folder} exists and is not empty; name a new folder")
    if name not in EXAMPLES:
        raise ModelError(f"no study {name!r}; there are {', '.join(EXAMPLES)}")
    with atomic_folder(folder) as temporary:
        study = _copy_example(name, temporary)
    return folder / study.name, []


def _copy_example(name: str, folder: Path) -> Path:
    """Copy a bundled example into a folder and return its study file."""
    location, patterns = EXAMPLES[name]
    study = case_folder() / location
    for pattern in (study.name, *patterns.split()):
        for path in study.parent.glob(pattern):
            relative = path.relative_to(study.parent).as_posix()
            copy_path(path, folder / _OTHER_EXAMPLE.sub("", relative))

    # An example may borrow files from another by a path that begins like "../oc4_deepcwind/"
    # (`_OTHER_EXAMPLE`). These files are now in `folder`, so that beginning is dropped in the study
    # files, and becomes "../" in the decks, which lie one level deeper.
    for path in list(folder.glob("input/*.fst")):
        write_file(path, _OTHER_EXAMPLE.sub("../", path.read_text(encoding="utf-8")))
    for path in list(folder.glob("*.fowt")):
        text = _OTHER_EXAMPLE.sub("", path.read_text(encoding="utf-8"))
        write_file(path, with_version(text, STUDY_FILE.title))
    for path in list(folder.glob("*.toml")):
        write_hull_file(path, path.read_text(encoding="utf-8"))
    return folder / study.name
