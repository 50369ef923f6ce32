"""What made a result: the command, the versions, the settings, the changes and the input files."""

from __future__ import annotations

import json
import os
import platform
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from html import escape
from importlib import metadata
from pathlib import Path
from typing import Any, Self

from fowtio import __version__
from fowtio.formats.file_log import FileLog, LoggedFile, current_command
from fowtio.report.table import Column, Table, columns
from fowtio_model.reuse import cached_property

_LIBRARIES = ("numpy", "scipy", "numba")
# Of a text: plain, and as Python and Jinja escape it for HTML
_NOTATIONS = (str, escape, lambda text: escape(text).replace("&#x27;", "&#39;"))


@dataclass(frozen=True, eq=False, kw_only=True)
class Provenance:
    """The origin of a result, which reports, workbooks, netCDF files and FMUs state alike.

    Attributes
    ----------
    log : FileLog
        The input files. Their names are relative to the folder of the first, which is the study.
    command : sequence of str or Path
        The words of the command that repeats the result; empty if no command does.
    settings, changes : mapping of str to str
        The numerical settings, and the values that differ from the input files, with their units.
    software : mapping of str to str
        The `versions` that made the result, unless they are the present ones.
    with_inputs : bool
        Whether the folder of the results gets copies of all input files, and not only the study.
    """

    log: FileLog = field(default_factory=FileLog)
    command: Sequence[str | Path] = ()
    settings: Mapping[str, str] = field(default_factory=dict)
    changes: Mapping[str, str] = field(default_factory=dict)
    software: Mapping[str, str] = field(default_factory=dict)
    with_inputs: bool = False

    @classmethod
    def from_json(cls, text: str) -> Self:
        """Return the provenance whose `json` this is. Its files are named, but not at hand."""
        data = json.loads(text)
        files = [LoggedFile(Path(f["path"]), f["size"], f["sha256"]) for f in data["files"]]
        return cls(
            log=FileLog({(file.path, file.sha256): file for file in files}),
            command=[word.strip('"') for word in re.findall(r'"[^"]*"|\S+', data["command"])],
            settings=data["settings"],
            changes=data["changes"],
            software=data["versions"],
        )

    def completed(self) -> Self:
        """Return the provenance with the words and the further files of the running command."""
        words, log = current_command()
        lasting = {key: file for key, file in log.files.items() if file.path.exists()}
        return replace(
            self, log=self.log | replace(log, files=lasting), command=words or self.command
        )

    @property
    def files(self) -> list[LoggedFile]:
        """The input files; each occurs once, unless it changed while it was in use."""
        distinct: dict[tuple[str, str], LoggedFile] = {}
        for file in self.log.files.values():
            distinct.setdefault((os.path.abspath(file.path), file.sha256), file)
        return list(distinct.values())

    def name_of(self, path: Path) -> str:
        """Return a path relative to the study, or the name alone if they share no folder."""
        first, _ = next(iter(self.log.files), (path, ""))
        path, folder = Path(os.path.abspath(path)), Path(os.path.abspath(first)).parent
        try:
            shares_folder = len(Path(os.path.commonpath([path, folder])).parts) > 1
            return Path(os.path.relpath(path, folder)).as_posix() if shares_folder else path.name
        except ValueError:  # another drive
            return path.name

    def without_folders(self, text: str) -> str:
        """Return a text or a piece of HTML with its absolute paths made relative to the study."""
        relative, pattern = self._folders
        return pattern.sub(lambda match: relative[match[0]], text) if relative else text

    @cached_property
    def _folders(self) -> tuple[dict[str, str], re.Pattern[str]]:
        """What replaces each absolute folder of the inputs, and a pattern of these folders."""
        paths = [*(path for path, _ in self.log.files), *self.log.named, *self.command]
        as_opened = {path.parent for path in paths if isinstance(path, Path)}
        folders = as_opened | {Path(os.path.abspath(folder)) for folder in as_opened}
        folders |= {above for folder in folders for above in folder.parents}
        relative: dict[str, str] = {}
        for folder in (folder for folder in folders if folder.name and folder.is_absolute()):
            name = self.name_of(folder / "_").removesuffix("_")
            for spelling in (f"{folder}{os.sep}", f"{folder.as_posix()}/"):
                relative |= {written(spelling): written(name) for written in _NOTATIONS}
        longest_first = sorted(relative, key=len, reverse=True)
        return relative, re.compile(rf"(?<![\w./<+-])(?:{'|'.join(map(re.escape, longest_first))})")

    @property
    def place_of_command(self) -> str:
        """The folder in which the `command_line` is to be run, in words."""
        return f"the folder of {self.log.paths[0].name}" if self.log.files else "the working folder"

    def command_line(self, name_of: Callable[[Path], str] | None = None) -> str:
        """Return the command as a text; by default, it is to be run in the folder of the study."""
        name_of = name_of or self.name_of
        words = (name_of(word) if isinstance(word, Path) else word for word in self.command)
        return " ".join(w if re.fullmatch(r"[\w@%+=:,./-]+", w) else f'"{w}"' for w in words)

    def data(self) -> dict[str, Any]:
        """Return everything as JSON data."""
        return {
            "command": self.command_line(),
            "versions": dict(self.software) or versions(),
            "settings": dict(self.settings),
            "changes": dict(self.changes),
            "files": [
                {"path": self.name_of(file.path), "size": file.size, "sha256": file.sha256}
                for file in self.files
            ],
        }

    def json(self) -> str:
        """Return the `data` as a text."""
        return json.dumps(self.data(), ensure_ascii=False)

    def version_table(self) -> Table:
        """Return the versions of the software."""
        return _texts("versions", "Versions", "Software | Version", self.software or versions())

    def change_table(self) -> Table | None:
        """Return the values that differ from the input files; None without any."""
        title = "Values that differ from the input files"
        return _texts("changes", title, "Name | Value", self.changes) if self.changes else None

    def settings_table(self) -> Table | None:
        """Return the numerical settings; None without any."""
        settings = self.settings
        return _texts("settings", "Settings", "Name | Value", settings) if settings else None

    def file_table(self) -> Table | None:
        """Return the input files with their size and SHA-256; None without any."""
        if not self.files:
            return None
        return Table(
            name="input_files",
            title="Input files",
            columns=(
                Column(name="File"),
                Column(name="Size", unit="bytes"),
                Column(name="SHA-256"),
            ),
            rows=tuple((self.name_of(f.path), float(f.size), f.sha256) for f in self.files),
            note="The checksums are those of the bytes that were read. Paths are relative to the"
            " folder of the first file.",
        )


def versions() -> dict[str, str]:
    """Return the versions of fowtio, Python and the numerical libraries, and the system."""
    return {
        "fowtio": __version__,
        "Python": platform.python_version(),
        **{name: metadata.version(name) for name in _LIBRARIES},
        platform.system(): platform.machine(),
    }


def _texts(name: str, title: str, headings: str, texts: Mapping[str, str]) -> Table:
    return Table(name=name, title=title, columns=columns(headings), rows=tuple(texts.items()))
