"""Bundled templates, reference cases and sites, in a checkout or an installed package."""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from pathlib import Path

_PACKAGE = Path(__file__).resolve().parent
_INSTALLED_AS = {"templates": "templates", "validation": "cases"}  # see pyproject.toml


def template_folder(kind: str) -> Path:
    """Return the folder of one kind of templates ("report", "fmu"); raise FileNotFoundError."""
    return _shipped("templates", kind)


def case_folder(name: str = "") -> Path:
    """Return the folder of a bundled example, or of all; raise FileNotFoundError if absent."""
    return _shipped("validation", name)


def _shipped(kind: str, name: str) -> Path:
    """Return a folder of the package in an installation, or else of the checkout."""
    installed = _PACKAGE / _INSTALLED_AS[kind]
    folder = (installed if installed.is_dir() else _PACKAGE.parent / kind) / name
    if not folder.is_dir():
        raise FileNotFoundError(f"{folder} does not exist; install fowtio again")
    return folder


def installed_program(name: str, folders: Sequence[str] | None = None) -> Path | None:
    """Return an executable in one of the absolute folders of PATH, or of those given.

    Unlike `shutil.which` on Windows, it never looks in the working folder, which may be a deck.
    """
    for folder in os.get_exec_path() if folders is None else folders:
        path = Path(folder, name)
        if sys.platform == "win32" and not path.suffix:
            path = path.with_suffix(".exe")
        if path.is_absolute() and path.is_file() and os.access(path, os.X_OK):
            return path
    return None
