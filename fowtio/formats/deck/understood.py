"""Which of the files that a deck names are its inputs. A stranger's deck can name any file."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from fowtio.errors import FormatError
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.file_log import logged_files
from fowtio.formats.openfast.discon import is_rotor_table
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.syntax import included_files


def understood_files(deck: Deck, servodyn: Path | None, others: Iterable[Path] = ()) -> set[Path]:
    """Return the files of a deck that fowtio's readers accept as its inputs.

    They are those of the turbine, and any `others` that have been read.
    """
    doubtful: list[Path | None] = []  # files that were opened or named, but not understood
    with logged_files() as log:
        read_deck(deck.path, floater=False)
        try:
            deck.read_aerodynamics()
        except FormatError as error:
            doubtful.append(error.path)

    if (discon := deck.library_controller) is None:
        doubtful.append(servodyn and read_input(servodyn).optional_file("DLL_InFile"))
    elif discon.performance_file and not is_rotor_table(discon.performance_file):
        doubtful.append(discon.performance_file)
    # Any text can be included after the last input, so only the folder shows whose file it is.
    files = [*log.parsed, *others]
    for file in files:
        folder = file.resolve().parent
        doubtful += [p for p in included_files(file) if not p.resolve().is_relative_to(folder)]

    opened = {path.resolve() for path in (*files, *deck.files)}
    return opened - {Path(path).resolve() for path in doubtful if path}
