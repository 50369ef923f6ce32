"""Copies of the study and of its input files, from which a result can be repeated."""

from __future__ import annotations

import hashlib
import os
import re
from dataclasses import dataclass
from itertools import takewhile
from pathlib import Path

from fowtio.atomic import path_inside, write_file
from fowtio.formats.file_log import LoggedFile
from fowtio.formats.openfast.native import LIBRARY_SUFFIXES
from fowtio.formats.text import decoded, split_lines
from fowtio.progress import log
from fowtio.report.provenance import Provenance
from fowtio.resources import case_folder
from fowtio.study.schemas.writing import EditedFile
from fowtio.study.study_file import STUDY_FILE
from fowtio_model.reuse import cached_property

USED_INPUTS = "used_inputs"
# A study is refused if a file that it names is missing, even if the command does not read that.
STAND_IN = b"fowtio did not copy this file with the results. Replace this text by the file.\n"
_ABSOLUTE_PATH = re.compile(
    rb"""(?<=["'|;])(?:[A-Za-z]:)?[/\\][^"'|;\r\n]+|(?<![^\s@])(?:[A-Za-z]:)?[/\\][^\s"'|;]+"""
)


def bare_study(path: Path, content: bytes, provenance: Provenance) -> str:
    """Return a study without its comments, and with its files named as the report names them."""
    file = EditedFile(STUDY_FILE, path, split_lines(decoded(content)))
    file.rename_paths(provenance.name_of)
    return provenance.without_folders(file.text())


@dataclass(frozen=True, eq=False)
class InputCopies:
    """All input files in their own layout, below the folder that they have in common."""

    provenance: Provenance

    @property
    def command_line(self) -> str:
        """The command that repeats the result from the copies, in the folder of the results."""
        return self.provenance.command_line(lambda path: self.place(path).as_posix())

    def place(self, path: Path) -> Path:
        """Return where the copy of a file is, within the folder of the results."""
        absolute = Path(os.path.abspath(path))
        parts = absolute.parts[self._common_depth :]
        return Path(USED_INPUTS, *(part.strip(":/\\") for part in parts))  # a drive is a folder

    def write(self, folder: Path) -> list[str]:
        """Write the copies into a folder of results, and return a sentence on each changed file."""
        contents = dict.fromkeys(map(self.place, self._named), STAND_IN)
        problems = []
        for file in self._files:
            name, content = self.provenance.name_of(file.path), _as_read(file)
            if content is None:
                problems.append(f"{name} is not copied, because it has changed since it was read.")
            elif file.path.resolve() in self.provenance.log.doubtful:
                log.warning(f"{name} is not copied, because it may be no input of a turbine.")
                content = None
            copy = STAND_IN if content is None else self._with_relative_paths(content, file.path)
            contents[self.place(file.path)] = copy
        for place, content in contents.items():
            write_file(path_inside(folder, place), content)
        return problems

    @cached_property
    def _files(self) -> list[LoggedFile]:
        """The files that were read, except for a bundled site that the command takes by name."""
        words, sites = self.provenance.command, case_folder("sites")
        files = self.provenance.files
        return [f for f in files if not (f.path.parent == sites and f.path.stem in words)]

    @cached_property
    def _named(self) -> list[Path]:
        """The files that are opened or named; a controller's library suits only one computer."""
        named = (
            path
            for path in self.provenance.log.named
            if path.suffix.lower() not in LIBRARY_SUFFIXES
        )
        opened = (file.path for file in self._files)
        return [Path(os.path.abspath(path)) for path in (*opened, *named)]

    @cached_property
    def _common_depth(self) -> int:
        """The number of parts of the folder that has all files; 0 on several drives."""
        levels = zip(*(path.parent.parts for path in self._named), strict=False)
        return len(list(takewhile(lambda names: len(set(names)) == 1, levels)))

    def _with_relative_paths(self, content: bytes, file: Path) -> bytes:
        """Return a text in which absolute paths lead to the copies. Nothing else changes."""
        folders = {path.parent for path in self._named}

        def relative(match: re.Match[bytes]) -> bytes:
            path = Path(os.path.normpath(os.fsdecode(match[0]).replace("\\", "/")))
            # A stem or a pattern is no file, but it is in the folder of one.
            if not any(
                folder.full_match(path.parent) or folder == path.parent for folder in folders
            ):
                return match[0]
            to_copy = self.place(path).relative_to(self.place(file).parent, walk_up=True)
            return os.fsencode(to_copy.as_posix())

        return content if b"\0" in content else _ABSOLUTE_PATH.sub(relative, content)


def _as_read(file: LoggedFile) -> bytes | None:
    """Return the bytes that were read; None if the file no longer has them."""
    if file.content is not None:
        return file.content
    content = file.path.read_bytes() if file.path.is_file() else b""
    return content if hashlib.sha256(content).hexdigest() == file.sha256 else None
