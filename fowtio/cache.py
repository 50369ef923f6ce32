"""Reuse of computed values, in the process and between runs, by the content of their inputs.

A key covers the inputs, fowtio's source code and the versions of its numerical libraries. A value
that is reused is therefore the one that would be computed.
"""

from __future__ import annotations

import atexit
import hashlib
import os
import sys
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import is_dataclass
from functools import cache
from importlib import metadata
from pathlib import Path
from typing import Any

import numpy as np
import platformdirs
import scipy

from fowtio.atomic import (
    path_inside,
    remove_file,
    remove_files,
    store_arrays,
    stored_arrays,
    write_file,
)
from fowtio.errors import OutputError
from fowtio.lazy import imported
from fowtio.packing import DAMAGED, pack, unpack
from fowtio_model.compiled import hooks
from fowtio_model.reuse import read_only
from fowtio_model.values import fingerprint

CACHE_VARIABLE, REUSE_VARIABLE = "FOWTIO_CACHE", "FOWTIO_REUSE"
SIZE_VARIABLE = "FOWTIO_CACHE_MB"
MAX_BYTES = 200e6  # of the stored values, by default; about 400 closed-loop simulations
_BETWEEN_CHECKS = 0.05  # of that limit; listing the folder takes longer than writing a value
_WEEK = 7 * 86_400  # s
_PACKAGES = ("fowtio", "fowtio_model")

_in_memory: dict[str, dict[str, Any]] = defaultdict(dict)
_unchecked_bytes: dict[Path, float] = {}  # by folder, written since its size was checked
_suspended = ContextVar("suspended", default=False)


def cache_folder() -> Path:
    """Return the folder of stored values and compiled FMU runtimes."""
    return Path(os.environ.get(CACHE_VARIABLE) or platformdirs.user_cache_dir("fowtio", False))


def _cache_compiled(dispatcher: Any) -> None:
    """Keep a compiled function in fowtio's cache folder if the installation cannot be written.

    That cache begins with the code which the installation holds. Raises RuntimeError if no folder
    can be written.
    """
    source = Path(dispatcher.py_func.__code__.co_filename)
    installed = source.with_name("__pycache__")
    settings = imported("numba").config
    before = settings.CACHE_DIR
    # Numba's own setting may come from a file in the working folder, and a cache holds pickles.
    chosen = os.environ.get("NUMBA_CACHE_DIR", "")
    is_moved = not is_writable(Path(chosen or installed))
    try:
        settings.CACHE_DIR = str(cache_folder() / "compiled") if is_moved else chosen
        dispatcher.enable_caching()
    finally:
        settings.CACHE_DIR = before

    folder, pattern = Path(dispatcher.stats.cache_path), f"{source.stem}.{dispatcher.__name__}-*"
    with suppress(OSError, OutputError):
        if is_moved and not any(folder.glob(pattern)):
            for file in sorted(installed.glob(pattern)):  # the index comes last
                write_file(folder / file.name, file.read_bytes())
        # Numba would run damaged machine code, but compiles a missing file again.
        for file in folder.glob(f"{pattern}.nbc"):
            record = file.with_suffix(".sum")
            if record.exists() and record.read_bytes() != _checksum(file):
                remove_file(folder, file.name)
                remove_file(folder, record.name)
    atexit.register(_record_checksums, dispatcher, folder, pattern)


def _record_checksums(dispatcher: Any, folder: Path, pattern: str) -> None:
    with suppress(OSError, OutputError):
        for file in folder.glob(f"{pattern}.nbc"):
            if dispatcher.stats.cache_misses or not file.with_suffix(".sum").exists():
                write_file(file.with_suffix(".sum"), _checksum(file))


def _checksum(file: Path) -> bytes:
    return hashlib.sha256(file.read_bytes()).digest()


def is_writable(folder: Path) -> bool:
    """Return whether a folder can be written, or else created."""
    existing = next(path for path in (folder, *folder.parents) if os.path.exists(path))
    return existing.is_dir() and os.access(existing, os.W_OK)


hooks.import_library, hooks.enable_cache = imported, _cache_compiled


@contextmanager
def without_reuse() -> Iterator[None]:
    """Compute every value anew, as with FOWTIO_REUSE=0."""
    token = _suspended.set(True)
    try:
        yield
    finally:
        _suspended.reset(token)


def content_key(*inputs: object, labelled: bool = True) -> str | None:
    """Return the `input_key` of a value, or None if reuse is switched off."""
    switched_off = _suspended.get() or os.environ.get(REUSE_VARIABLE) == "0"
    return None if switched_off else input_key(*inputs, labelled=labelled)


def input_key(*inputs: object, labelled: bool = True) -> str | None:
    """Return the key of inputs and of fowtio's code.

    It is None if an input holds code of the user, such as a `Force`, whose changes are not seen.
    A value that is not `labelled` holds numbers only. Its key omits the `source` of the inputs, so
    that the copies of a deck share it.
    """
    omitted = () if labelled else ("source",)
    try:
        return fingerprint(_code_version(), inputs, packages=_PACKAGES, omitted=omitted).hex()[:32]
    except TypeError:
        return None


def memory_cached[T](kind: str, key: str | None, compute: Callable[[], T], count: int) -> T:
    """Return the value that this process has cached under `key`, or else compute and cache it.

    Each `kind` of value has a cache of its own, which holds the `count` most recently used. A key
    of None switches caching off. The arrays of the value are read-only in either case, so that
    reuse never changes what a script does.
    """
    if key is None:
        return read_only(compute())
    known = _in_memory[kind]
    # Removing and inserting the key keeps the dictionary in the order of last use.
    if (value := known.pop(key, None)) is None:
        value = read_only(compute())
    known[key] = value
    for old in list(known)[:-count]:  # all but the `count` most recently used
        known.pop(old, None)
    return value


def disk_cached[T](kind: str, key: str | None, compute: Callable[[], T], count: int = 8) -> T:
    """Return a value as `memory_cached` does, but look in the cache folder before computing it.

    The value is one that `fowtio.packing` takes, and its classes are dataclasses of `model`. A
    damaged file is replaced, and a folder that cannot be written is not used. The oldest files are
    deleted beyond `MAX_BYTES`.
    """

    def from_file() -> T:
        path = cache_folder() / "values" / f"{kind}-{key}.npz"
        with suppress(*DAMAGED):
            if arrays := stored_arrays(path):
                return unpack(arrays, _model_classes())
        value = compute()
        with suppress(OSError, OutputError):
            _write(path, value)
        return value

    return memory_cached(kind, key, compute if key is None else from_file, count)


@contextmanager
def unfinished_folder(key: str | None) -> Iterator[Path | None]:
    """Yield the folder for the finished parts of a job, which is deleted if the job ends well.

    There is none without a `key`, or if the cache cannot be written. The parts of jobs that were
    not continued are deleted after a week.
    """
    parent = cache_folder() / "unfinished"
    if key is None or not is_writable(parent):
        yield None
        return
    yield parent / key
    with suppress(OSError, OutputError):
        for folder in parent.iterdir():
            if folder.name == key or folder.stat().st_mtime < time.time() - _WEEK:
                remove_files(path_inside(parent, folder.name), "*.npz")


def forget(kind: str | None = None, spare: int = 0) -> None:
    """Release all values that this process keeps, or those of one kind but the last `spare`."""
    if kind is None:
        _in_memory.clear()
    else:
        _in_memory[kind] = dict(list(_in_memory[kind].items())[-spare:] if spare else ())


@cache
def _code_version() -> bytes:
    digest = hashlib.sha256(
        repr([np.__version__, scipy.__version__, metadata.version("numba")]).encode()
    )
    for package in _PACKAGES:
        for path in sorted(Path(sys.modules[package].__path__[0]).rglob("*.py")):
            digest.update(path.read_bytes())
    return digest.digest()


def _write(path: Path, value: object) -> None:
    """Store a value, and delete the oldest files of its folder beyond `MAX_BYTES`."""
    size = store_arrays(path, pack(value))

    # The first value that a process writes also starts a check.
    limit = _size_limit()
    _unchecked_bytes[path.parent] = _unchecked_bytes.get(path.parent, np.inf) + size
    if _unchecked_bytes[path.parent] > _BETWEEN_CHECKS * limit:
        _unchecked_bytes[path.parent] = 0
        _delete_oldest(path.parent, limit)


def _size_limit() -> float:
    """Return the bytes that the stored values may take; a variable that is no number is ignored."""
    megabytes = os.environ.get(SIZE_VARIABLE, "")
    return 1e6 * int(megabytes) if megabytes.isdecimal() else MAX_BYTES


def _delete_oldest(folder: Path, limit: float) -> None:
    with os.scandir(folder) as entries:
        files = {entry.name: entry.stat() for entry in entries if entry.name.endswith(".npz")}
    newest_first = sorted(files, key=lambda name: -files[name].st_mtime)
    total_bytes = 0
    for name in newest_first:
        total_bytes += files[name].st_size
        if total_bytes > limit:
            remove_file(folder, name)


def _model_classes() -> dict[str, type]:
    """Return the dataclasses of the physics by name; no others are built from a file."""
    modules = [m for name, m in list(sys.modules.items()) if name.startswith("fowtio_model.")]
    return {
        name: item
        for module in modules
        for name, item in vars(module).items()
        if isinstance(item, type) and item.__module__ == module.__name__ and is_dataclass(item)
    }
