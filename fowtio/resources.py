"""Bundled templates, reference cases and sites, in a checkout or an installed package."""

from __future__ import annotations

from importlib import resources
from pathlib import Path

_CHECKOUT = Path(__file__).resolve().parent.parent
_PACKAGES = {"templates": "fowtio.templates", "validation": "fowtio.cases"}


def template_folder(kind: str) -> Path:
    """Return the folder of one kind of templates ("report", "fmu"); raise FileNotFoundError."""
    return _shipped("templates", kind)


def case_folder(name: str = "") -> Path:
    """Return the folder of a bundled example, or of all; raise FileNotFoundError if absent."""
    return _shipped("validation", name)


def _shipped(kind: str, name: str) -> Path:
    """Return a folder of the checkout, or of the package that holds it in an installation."""
    folder = _CHECKOUT / kind / name
    if not folder.is_dir():
        try:
            folder = Path(str(resources.files(_PACKAGES[kind]).joinpath(name or ".")))
        except ModuleNotFoundError:
            folder = _CHECKOUT / kind / name
    if not folder.is_dir():
        raise FileNotFoundError(f"{folder} does not exist; install fowtio again")
    return folder
