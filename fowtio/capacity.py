"""The memory and the temporary disk space of this computer, and the refusal of larger jobs."""

from __future__ import annotations

import ctypes
import math
import os
import shutil
import sys
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from tempfile import gettempdir

from fowtio.errors import ModelError
from fowtio.scratch import DISK_REMEDY, IN_MEMORY

# The limit of a container, in versions 2 and 1 of Linux's control groups
_CONTAINER_LIMITS = ("/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes")
_RESERVE = 2.0  # the needs are lower estimates, so the remedy names a job of half the size


def memory_limit() -> float:
    """Return the installed memory [bytes], or a lower limit of this process; inf if unknown."""
    if sys.platform == "win32":
        kilobytes = ctypes.c_ulonglong()
        ctypes.windll.kernel32.GetPhysicallyInstalledSystemMemory(ctypes.byref(kilobytes))
        return 1024 * kilobytes.value or math.inf  # some virtual machines do not tell

    import resource

    limits = [os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")]
    limits.append(resource.getrlimit(resource.RLIMIT_AS)[0])  # of `ulimit -v`
    for path in _CONTAINER_LIMITS:
        with suppress(OSError, ValueError):  # no container, or the text "max"
            limits.append(int(Path(path).read_bytes()))
    return min((limit for limit in limits if limit > 0), default=math.inf)


def require_capacity(
    job: str, memory: float, remedy: Callable[[float], str], temporary: float = 0.0
) -> None:
    """Raise ModelError if a job needs more `memory` or `temporary` files [bytes] than there are.

    `remedy` gets the fraction of the job that would fit, and returns what the user can do.
    """
    limit = memory_limit()
    free = _temporary_space() if temporary > IN_MEMORY else math.inf
    excess = max(memory / limit, temporary / max(free, 1))
    if excess <= 1:
        return

    advice = remedy(1 / (_RESERVE * excess))
    if memory > limit:
        raise ModelError(
            f"{job} needs about {_gigabytes(memory)} of memory, but fowtio can use only"
            f" {_gigabytes(limit)} on this computer. {advice}"
        )
    raise ModelError(
        f"{job} needs about {_gigabytes(temporary)} of temporary files, but {gettempdir()} has"
        f" only {_gigabytes(free)} left; {DISK_REMEDY}. {advice}"
    )


def _temporary_space() -> int:
    """Return the free bytes for temporary files. Python itself would ignore a wrong TMPDIR."""
    named = os.environ.get("TMPDIR")
    if named and not (os.path.isdir(named) and os.access(named, os.W_OK)):
        raise ModelError(
            f"TMPDIR is {named}, which is not a folder that fowtio can write to. Create the folder,"
            " or name another one."
        )
    return shutil.disk_usage(gettempdir()).free


def _gigabytes(size: float) -> str:
    return f"{size / 1e9:.1f} GB" if size < 1e11 else f"{size / 1e9:,.0f} GB"
