"""Writing, moving and deleting files: inside the output folder, and whole or not at all.

A path that the user gives is trusted and may lead through symbolic links. The contents of that
folder and the names in input files are not trusted, because both can come with a downloaded deck.
Therefore:

- A name from an input file becomes a file name through `safe_name`.
- A folder that fowtio adds to the user's path comes from `path_inside`, `output_folder` or
  `work_folder`.
- An existing file is replaced and never opened for writing, so the target of a symbolic or hard
  link does not change.

Files are written into a hidden workspace in the output folder and moved into place when all of them
are complete. A workspace is locked while it is in use: one without a lock was left by a killed
process, and the next writer in that folder removes it.

Windows does not replace a file that another program has open, such as a workbook in Excel. Then all
earlier files stay, the new ones are saved in a subfolder, and `FileInUseError` names it. An error
is raised so that no caller goes on to read or announce the earlier files as if they were new.

The checks do not protect against a process that changes the folder while fowtio writes to it.
"""

from __future__ import annotations

import hashlib
import json
import logging
import os
import re
import secrets
import shutil
import stat
from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from io import BytesIO
from itertools import chain, count
from pathlib import Path
from typing import Any, BinaryIO

from fowtio.errors import FileInUseError, OutputError

try:
    import fcntl
except ImportError:  # Windows has no locks of folders: abandoned workspaces stay
    fcntl = None  # type: ignore[assignment]

log = logging.getLogger(__name__)

_PREFIX = ".fowtio-"
_JUNCTION = 0xA0000003  # IO_REPARSE_TAG_MOUNT_POINT: a link to a folder on Windows
_MAX_NAME_BYTES = 120  # file systems allow 255; callers add prefixes and suffixes
_UNSAFE = re.compile(
    r'[\x00-\x1f/\\:<>"|?*\[\]]'  # separators, wildcards and what Windows forbids
    r"|^[. ]+|[. ]+$"
    r"|^(?=(con|prn|aux|nul|com\d|lpt\d) *(\.|$))",  # device names of Windows
    re.IGNORECASE,
)
_DIGEST_BYTES = 32  # of SHA-256


def safe_name(name: str) -> str:
    """Return a name from an input file as one component of a path, valid on every system.

    An ordinary name such as "DLC 1.6" is unchanged. In any other, underscores replace the unsafe
    characters, and a checksum is appended so that different names give different files.
    """
    encoded = _UNSAFE.sub("_", name).encode(errors="ignore")
    safe = encoded[:_MAX_NAME_BYTES].decode(errors="ignore")
    if name and safe == name:
        return name
    return f"{safe}_{hashlib.sha256(name.encode(errors='backslashreplace')).hexdigest()[:8]}"


def path_inside(folder: str | Path, *names: str | Path) -> Path:
    """Join relative paths to a trusted folder and verify that the result lies in it.

    Nothing is created.

    Raises
    ------
    OutputError
        A name is absolute or contains "..", or a component below `folder` is a symbolic link.
    """
    path, relative = Path(folder), Path(*names)
    if relative.anchor or any(not part.strip(". ") or "\0" in part for part in relative.parts):
        raise OutputError(
            f"{str(relative)!r} is not a path inside the output folder {folder}; "
            "change the name in the input or name another folder with -o"
        )
    for part in relative.parts:
        path /= part
        if _is_link(path):
            raise OutputError(
                f"{path} is a symbolic link to {os.readlink(path)!r}, and fowtio writes only"
                " through links that you name; remove the link or name the output folder with -o"
            )
    return path


def output_folder(given: str | Path | None, name: str) -> Path:
    """Return the folder that the user gave, or else results/`name`, verified by `path_inside`.

    A command asks for it before it solves anything, because `require_writable` checks it.
    """
    folder = path_inside(".", "results", safe_name(name)) if given is None else Path(given)
    require_writable(folder)
    return folder


def require_writable(folder: str | Path | None) -> None:
    """Raise OutputError if results cannot be written into a folder, which need not exist yet.

    Nothing is left behind. None stands for no output, and passes.
    """
    if folder is None:
        return
    # No missing folder is created, for removing it again could disturb a process that needs it too.
    for place in (Path(folder), *Path(folder).parents):
        probe = place / f"{_PREFIX}{secrets.token_hex(4)}"
        try:
            probe.mkdir()
        except OSError as error:
            if isinstance(error, FileNotFoundError) and not os.path.lexists(place):
                continue
            obstacle = next((p for p in (place, *place.parents) if p.is_file()), None)
            reason = f"{obstacle} is a file" if obstacle else f"{place}: {error.strerror}"
            raise OutputError(
                f"no results can be written into {folder} ({reason}); name another folder"
            ) from error
        _remove_empty([probe])
        return


def work_folder(folder: str | Path, *names: str | Path) -> Path:
    """Create or reuse a subfolder of a trusted folder, in which an external program can write.

    Such a program opens existing files and follows links, so the subfolder must contain none.
    Regular files are kept, which lets an interrupted run continue.

    Raises
    ------
    OutputError
        `path_inside` refuses the path, or the subfolder contains symbolic links, hard links or
        special files.
    """
    path = path_inside(folder, *names)
    path.mkdir(parents=True, exist_ok=True)
    statuses = {str(file): (path / file).lstat() for file in _files(path)}
    links = [
        file
        for file, status in statuses.items()
        if not stat.S_ISREG(status.st_mode) or status.st_nlink > 1  # a hard link has several names
    ]
    if links:
        raise OutputError(
            f"{path} contains links or special files, through which a program could write "
            f"elsewhere: {', '.join(links)}; remove them or name another folder with -o"
        )
    return path


def write_file(path: str | Path, content: str | Iterator[str] | bytes | memoryview) -> Path:
    """Write text (as UTF-8), its pieces, or bytes through `atomic_file` and return the path.

    Line ends are not translated: on Windows, the CR LF of an edited deck would become CR CR LF.
    """
    with atomic_file(path) as temporary:
        if isinstance(content, str):
            temporary.write_text(content, encoding="utf-8", newline="")
        elif isinstance(content, Iterator):
            with temporary.open("w", encoding="utf-8", newline="") as file:
                file.writelines(content)
        else:
            temporary.write_bytes(content)
    return Path(path)


def copy_path(source: Path, target: Path) -> Path:
    """Copy a file, or all files below a folder, without their permissions; return `target`."""
    if not source.is_dir():
        return write_file(target, source.read_bytes())
    for file in _files(source):
        write_file(path_inside(target, file), (source / file).read_bytes())
    return target


def move_file(folder: Path, source: str | Path, target: str | Path) -> None:
    """Move a file within a trusted folder; both paths are relative to it, as in `path_inside`."""
    source, target = _entry(folder, source), _entry(folder, target)
    try:
        _move(source, target)
    except PermissionError as error:
        raise _in_use(target, source, target) from error


def remove_file(folder: Path, name: str | Path) -> None:
    """Delete a file, if it exists, by its path relative to a trusted folder (`path_inside`)."""
    _entry(folder, name).unlink(missing_ok=True)


def remove_files(folder: Path, pattern: str) -> None:
    """Delete the matching files of a folder from `path_inside`, then the folder if it is empty."""
    for file in folder.glob(pattern):
        remove_file(folder, file.name)
    _remove_empty([folder])


@contextmanager
def program_log(folder: Path, name: str) -> Iterator[BinaryIO]:
    """Give a new file for the output of a program, once no earlier program writes to that name.

    A program outlives a fowtio that is killed. It inherits the lock on its log, so a resumed run
    waits for it instead of writing the same results at the same time.
    """
    path = _entry(folder, name)
    if fcntl and path.is_file():
        with _locked(path, wait=False) as free:
            if not free:
                log.warning(f"Waiting until the earlier program that writes {path} has ended.")
        with _locked(path):
            pass  # acquiring the lock waits for the earlier program
    remove_file(folder, name)
    with path.open("xb") as stream:
        with suppress(OSError, AttributeError):  # a system without locks
            fcntl.flock(stream, fcntl.LOCK_EX)
        yield stream


@contextmanager
def atomic_file(path: str | Path) -> Iterator[Path]:
    """Give a temporary path whose file replaces `path` on success.

    On an exception the earlier file stays and nothing else is left.

    Parameters
    ----------
    path : str or Path
        File to write; missing folders are created.

    Yields
    ------
    Path
        Temporary file with the same name.

    Raises
    ------
    OSError
        With the name of the file, also when the disk is full.
    FileInUseError
        The earlier file cannot be replaced.
    """
    path = Path(path)
    with _workspace(path.parent) as workspace:
        new = workspace / "new"  # not locked, so that a nested writer does not wait for this one
        new.mkdir()
        yield new / path.name
        try:
            os.replace(new / path.name, path)
        except PermissionError as error:
            raise _in_use(path, _set_aside(new, path.parent), path.parent) from error


@contextmanager
def atomic_folder(
    folder: str | Path, outdated: Callable[[], Iterable[Path]] = tuple
) -> Iterator[Path]:
    """Give a temporary folder whose files move into `folder` together on success.

    On an exception the earlier files stay and nothing else is left. Other files of the folder are
    not touched. Two processes that write into one folder do so one after the other.

    Parameters
    ----------
    folder : str or Path
        Folder of the results, new or existing.
    outdated : callable
        Returns files below `folder` that belong to earlier results and are removed with them.

    Raises
    ------
    OSError
        With the name of the file, also when the disk is full.
    OutputError
        A subfolder that would change is a symbolic link.
    FileInUseError
        An earlier file cannot be replaced.
    """
    folder = Path(folder)
    with _workspace(folder) as workspace:
        new = workspace / "new"
        new.mkdir()
        yield new
        with _exclusive(folder):
            try:
                _exchange(workspace, folder, [p.relative_to(folder) for p in outdated()])
            except PermissionError as error:
                raise _in_use(error.filename, _set_aside(new, folder), folder) from error


def _set_aside(new: Path, folder: Path) -> Path:
    """Turn the new files of a workspace into a subfolder of `folder`, and return that."""
    number = 1
    while os.path.lexists(saved := folder / f"new_results_{number}"):
        number += 1
    return new.rename(saved)


def _in_use(file: str | Path, saved: Path, destination: Path) -> FileInUseError:
    return FileInUseError(
        f"{file} cannot be replaced, because it is open in another program or write-protected.\n"
        f"The new results are saved in {saved}\n"
        f"Close the file, and then move them to {destination.absolute()} or repeat the command."
    )


@contextmanager
def _workspace(folder: Path) -> Iterator[Path]:
    """Yield a hidden, locked subfolder of `folder`, in which new results can be prepared.

    Afterwards it is deleted, and so are the folders created for it if they are still empty. The
    error of a failed write names the final path of the file instead of the temporary one.
    """
    created_folders = [p for p in (folder, *folder.parents) if not p.exists()]
    folder.mkdir(parents=True, exist_ok=True)
    with ExitStack() as stack:
        stack.callback(_remove_empty, created_folders)
        with _exclusive(folder):
            # On Windows, files from a folder of mkdtemp stay private to their owner when moved.
            workspace = folder / f"{_PREFIX}{secrets.token_hex(4)}"
            workspace.mkdir()
            stack.enter_context(_locked(workspace))
        stack.callback(shutil.rmtree, workspace, ignore_errors=True)
        try:
            yield workspace
        except (OSError, RuntimeError) as error:
            if (renamed_error := _with_result_path(error, workspace, folder)) is None:
                raise
            raise renamed_error from error


def _with_result_path(error: Exception, workspace: Path, folder: Path) -> OSError | None:
    """Convert a failed write in the workspace to an OSError that names the result in `folder`.

    Any other error gives None. Some libraries give the error number only in their message.
    """
    in_message = re.search(r"errno\W+(\d+)", str(error), re.IGNORECASE)
    number = getattr(error, "errno", None) or (int(in_message[1]) if in_message else None)
    file = getattr(error, "filename", None)
    if number is None or (file is not None and workspace not in Path(os.fsdecode(file)).parents):
        return None

    # Python names no file when the disk is full, so the last one written is taken.
    if file is None:
        staged_files = [workspace / p for p in _files(workspace)]
        file = max(staged_files, key=lambda p: p.stat().st_mtime_ns, default=workspace)
    # The file workspace/new/x would have become folder/x.
    parts = [p for p in Path(os.fsdecode(file)).relative_to(workspace).parts if p != "new"]
    return OSError(number, os.strerror(number), str(folder.joinpath(*parts)))


def _exchange(workspace: Path, folder: Path, outdated: Iterable[Path]) -> None:
    """Move the files of workspace/new into `folder`, all together or not at all.

    The files that they replace, and the `outdated` ones, move to workspace/old. A journal lists the
    new files meanwhile, so that a later process can undo an interrupted exchange. Its stamp proves
    that it was written in this workspace.
    """
    new, old, journal = (workspace / name for name in ("new", "old", "journal"))
    files, outdated = _files(new), list(outdated)
    targets = {path: _entry(folder, path) for path in [*outdated, *files]}

    # The journal is written under another name, so that it is never seen incomplete.
    (workspace / "stamp").touch()
    entries = {"stamp": _stamp(workspace), "files": [str(p) for p in files]}
    (workspace / "list").write_text(json.dumps(entries), encoding="utf-8")
    os.replace(workspace / "list", journal)

    try:
        for path, target in targets.items():
            if target.is_symlink() or target.is_file():
                _move(target, old / path)
        for path in files:
            _move(new / path, targets[path])
        journal.unlink()
    except BaseException:
        _restore(workspace, folder)
        raise
    _remove_empty(folder / above for path in outdated for above in path.parents[:-1])


def _stamp(workspace: Path) -> list[int]:
    """Return the inode and change time of a workspace's stamp file.

    The system sets both, so an archive or a repository cannot supply a journal that matches them.
    """
    status = (workspace / "stamp").lstat()
    return [status.st_ino, status.st_ctime_ns]


def _is_own(workspace: Path) -> bool:
    """Check if a workspace belongs to this user and its journal, if any, was written in it.

    A workspace is a temporary folder whose journal lists file moves to undo. The stamp is an inode
    and a change time, which a journal planted by an archive or a repository cannot match.
    """
    try:
        journal = path_inside(workspace, "journal")
        return workspace.lstat().st_uid == os.geteuid() and (
            not journal.exists()
            or (
                journal.is_file() and json.loads(journal.read_bytes())["stamp"] == _stamp(workspace)
            )
        )
    except OutputError, OSError, ValueError, TypeError, KeyError, RecursionError:
        return False


def _restore(workspace: Path, folder: Path) -> None:
    """Undo an interrupted `_exchange`, so that `folder` has its earlier files again.

    The journal lists the files that were to move from workspace/new into `folder`. The files that
    they replaced are in workspace/old. If this function is interrupted, it can be called again.
    """
    journal = workspace / "journal"
    if not journal.exists():
        return
    new, old = path_inside(workspace, "new"), path_inside(workspace, "old")
    files = [Path(name) for name in json.loads(journal.read_bytes())["files"]]

    # Take the new files out of the folder, and then put the earlier files back.
    for path in files:
        staged, target = _entry(new, path), _entry(folder, path)
        if not staged.exists() and target.is_file():
            _move(target, staged)
    for path in _files(old):
        _move(old / path, _entry(folder, path))
    _remove_empty([folder / p.parent for p in files if p.parent.parts])
    journal.unlink()


@contextmanager
def _exclusive(folder: Path) -> Iterator[None]:
    """Keep other writers out of a folder, and remove the workspaces of killed processes."""
    with _locked(folder):
        for workspace in filter(_is_folder, folder.glob(f"{_PREFIX}*")):
            # A running process holds the lock of its workspace, so a free lock shows that it died.
            with _locked(workspace, wait=False) as abandoned:
                if abandoned and _is_own(workspace):
                    _restore(workspace, folder)
                    shutil.rmtree(workspace, ignore_errors=True)
        yield


@contextmanager
def _locked(path: Path, *, wait: bool = True) -> Iterator[bool]:
    """Lock a path until the block or the process ends; give False if that is not possible."""
    with ExitStack() as stack:
        try:
            handle = os.open(path, os.O_RDONLY)
            stack.callback(os.close, handle)
            fcntl.flock(handle, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB))
        except OSError, AttributeError:  # in use, removed just now, or a system without locks
            yield False
        else:
            yield True


def _is_link(path: Path) -> bool:
    try:
        status = path.lstat()
    except FileNotFoundError, NotADirectoryError:
        return False
    return stat.S_ISLNK(status.st_mode) or getattr(status, "st_reparse_tag", 0) == _JUNCTION


def _is_folder(path: Path) -> bool:
    return not _is_link(path) and path.is_dir()


def _entry(folder: Path, name: str | Path) -> Path:
    """Return a file in a folder to move or delete. It may be a link, which neither follows."""
    return path_inside(folder, Path(name).parent) / Path(name).name


def _files(folder: Path) -> list[Path]:
    """Return all files and links below a folder, relative to it; links are not followed."""
    files = []
    for path in sorted(folder.iterdir()) if folder.is_dir() else ():
        files += [path.name / p for p in _files(path)] if _is_folder(path) else [Path(path.name)]
    return files


def _move(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    os.replace(source, target)


def _remove_empty(folders: Iterable[Path]) -> None:
    for folder in folders:
        with suppress(OSError):
            folder.rmdir()


def slug(text: str) -> str:
    """Return a text in the characters of a file name."""
    text = text.replace(".", "p").replace("°", "deg")
    return re.sub(r"[^A-Za-z0-9]+", "_", text).strip("_").lower() or "unnamed"


def unused_name(name: str, taken: Container[str]) -> str:
    """Return a name, with the suffix _2, _3 and so on if it is already taken."""
    numbered = (f"{name}_{k}" for k in count(2))
    return next(candidate for candidate in chain([name], numbered) if candidate not in taken)


def store_arrays(file: Path, arrays: Mapping[str, Any]) -> int:
    """Write arrays as an .npz file that ends with its SHA-256, and return its size in bytes."""
    import numpy as np  # the command line starts without it

    stream = BytesIO()
    np.savez(stream, **arrays)
    content = stream.getvalue()
    write_file(file, content + hashlib.sha256(content).digest())
    return len(content)


def stored_arrays(file: Path) -> dict[str, Any] | None:
    """Return the arrays of `store_arrays`; None if the file is missing or has changed."""
    import numpy as np

    try:
        stored = file.read_bytes() if file.is_file() else b""
        content, checksum = stored[:-_DIGEST_BYTES], stored[-_DIGEST_BYTES:]
        if hashlib.sha256(content).digest() != checksum:
            return None
        with np.load(BytesIO(content)) as arrays:
            # Only a forged file has compressed members, which could unpack to any size.
            is_compressed = any(member.compress_type for member in arrays.zip.infolist())
            return None if is_compressed else dict(arrays)
    except Exception:  # the parsers of the archive and of its headers raise many kinds
        return None
