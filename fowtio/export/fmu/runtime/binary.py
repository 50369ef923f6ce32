"""The binary of the runtime: platforms, compilers, and the cache of what they have built."""

from __future__ import annotations

import hashlib
import importlib.util
import os
import platform as host
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import platformdirs

from fowtio.atomic import write_file
from fowtio.cache import CACHE_VARIABLE, cache_folder, is_writable
from fowtio.errors import ModelError, OutputError, install_hint
from fowtio.progress import log
from fowtio.resources import installed_program, template_folder

FLAGS = ("-std=c99", "-O3", "-fvisibility=hidden", "-s")


@dataclass(frozen=True)
class Platform:
    """A target of the export.

    Attributes
    ----------
    folders : (str, str)
        Folders of the binary in FMI 2.0 and 3.0.
    zig_target : str
        Target of the compiler in the package ziglang.
    cross_compiler : str
        A GCC that builds for this platform on others.
    """

    folders: tuple[str, str]
    suffix: str
    zig_target: str
    cross_compiler: str = ""

    def folder(self, version: str) -> str:
        """Return the folder of the binary in an FMI version."""
        return self.folders[version != "2.0"]


PLATFORMS = {
    "linux64": Platform(
        ("linux64", "x86_64-linux"), ".so", "x86_64-linux-gnu.2.17", "x86_64-linux-gnu-gcc"
    ),
    "win64": Platform(
        ("win64", "x86_64-windows"), ".dll", "x86_64-windows-gnu", "x86_64-w64-mingw32-gcc"
    ),
    "aarch64": Platform(
        ("aarch64-linux",) * 2, ".so", "aarch64-linux-gnu.2.17", "aarch64-linux-gnu-gcc"
    ),
    "darwin64": Platform(("darwin64", "x86_64-darwin"), ".dylib", "x86_64-macos"),
    "darwin_arm": Platform(("aarch64-darwin",) * 2, ".dylib", "aarch64-macos"),
}


def this_platform() -> str:
    """Return the platform of this computer, of PLATFORMS; empty for another."""
    # Each operating system has a platform for x86 (index 0) and one for ARM (index 1).
    machine = {"x86_64": 0, "amd64": 0, "arm64": 1, "aarch64": 1}.get(host.machine().lower())
    known = {
        "linux": ("linux64", "aarch64"),
        "darwin": ("darwin64", "darwin_arm"),
        "win32": ("win64", ""),
    }
    return "" if machine is None else known.get(sys.platform, ("", ""))[machine]


def target_platforms(names: str) -> tuple[str, ...]:
    """Return the platforms in a comma-separated list, in which "host" and "all" may stand.

    Raises
    ------
    ModelError
        A name is not known, or this computer is none of PLATFORMS.
    """
    groups = {"host": [this_platform()], "all": list(PLATFORMS)} | {n: [n] for n in PLATFORMS}
    platforms = []
    for name in map(str.strip, names.split(",")):
        if name not in groups:
            raise ModelError(f"platform {name!r} is unknown; there are {', '.join(groups)}")
        platforms += groups[name]
    if "" in platforms:  # `this_platform` does not know the host
        raise ModelError(
            f"this computer ({sys.platform}, {host.machine()}) is no target of the export; choose"
            f" one with --platform: {', '.join(PLATFORMS)}"
        )
    return tuple(dict.fromkeys(platforms))


def runtime_sources(version: str) -> list[Path]:
    """Return the C files of the runtime for an FMI version, the one to compile first."""
    folder = template_folder("fmu")
    return [folder / f"fmi{version[0]}.c", *sorted(folder.glob("*.h"))]


def runtime_binary(platform: str, version: str) -> bytes:
    """Return the runtime for one of PLATFORMS, from the cache or newly compiled into it.

    The cache is keyed by the sources. An entry ends with the SHA-256 of the binary, so a damaged
    one is compiled again.

    Raises
    ------
    ModelError
        It is not in the cache, and there is no compiler or the compiler fails.
    """
    sources = runtime_sources(version)
    parts = [repr((FLAGS, PLATFORMS[platform])).encode(), *map(Path.read_bytes, sources)]
    key = hashlib.sha256(b"".join(parts)).hexdigest()[:16]
    entry = cache_folder() / f"fmi{version[0]}-{platform}-{key}"
    stored = entry.read_bytes() if os.access(entry, os.R_OK) else b""
    digest_size = 32  # bytes of SHA-256
    cached_binary, checksum = stored[:-digest_size], stored[-digest_size:]
    if hashlib.sha256(cached_binary).digest() == checksum:
        return cached_binary

    compiler = find_compiler(platform)
    log.info(f"compiling the FMI {version} runtime for {platform}, which is needed once")
    with tempfile.TemporaryDirectory() as scratch:
        library = Path(scratch, f"fowtio{PLATFORMS[platform].suffix}")
        compile_library(sources[0], library, compiler)
        binary = library.read_bytes()
    try:
        write_file(entry, binary + hashlib.sha256(binary).digest())
    except (OSError, OutputError) as error:
        log.warning(f"The runtime is not cached ({error}); set {CACHE_VARIABLE} to another folder.")
    return binary


def find_compiler(platform: str) -> tuple[str, ...]:
    """Return the command of a compiler for one of PLATFORMS.

    The package ziglang is preferred: its binaries do not depend on the C library of this computer.

    Raises
    ------
    ModelError
        No compiler for the platform is installed.
    """
    target = PLATFORMS[platform]
    if importlib.util.find_spec("ziglang") is not None:
        return (sys.executable, "-m", "ziglang", "cc", "-target", target.zig_target)
    native = ("gcc", "cc", "clang") if platform == this_platform() else ()
    for path in filter(None, map(installed_program, (*native, target.cross_compiler))):
        links_statically = platform == "win64" and "gcc" in path.name
        return (str(path), "-static-libgcc") if links_statically else (str(path),)
    raise ModelError(
        f"no C compiler for {platform} is installed: {install_hint('fmu')}, which installs the"
        " compiler ziglang and the FMU simulator FMPy"
    )


def compile_library(
    source: Path, library: Path, compiler: Sequence[str], flags: Sequence[str] = FLAGS
) -> None:
    """Compile a C file into a shared library.

    Raises
    ------
    ModelError
        The compiler fails; the error repeats its messages.
    """
    relocatable = () if library.suffix == ".dll" else ("-fPIC",)
    command = [*compiler, *flags, *relocatable, "-shared", "-o", str(library), str(source), "-lm"]
    environment = dict(os.environ)
    if not is_writable(platformdirs.user_cache_path("zig", False)):
        environment.setdefault("ZIG_GLOBAL_CACHE_DIR", str(library.parent.resolve() / "zig"))
    done = subprocess.run(
        command,
        cwd=library.parent,
        env=environment,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        check=False,
    )
    if done.returncode:
        raise ModelError(
            f"{' '.join(compiler)} could not compile {source}:\n{done.stderr.strip()[:2000]}"
        )
