"""The large libraries, each of which is imported when a command first uses it.

Write `from fowtio.lazy import pd` instead of `import pandas as pd`, and use its attributes only
inside functions. SciPy does the same by itself: write `import scipy`, and then
`scipy.signal.welch`.

Numba and Matplotlib read a file of settings in the working folder, which may be a stranger's.
These settings can load code, so `imported` hides that file from them.
"""

from __future__ import annotations

import importlib
import os
import sys
from contextlib import chdir, nullcontext
from threading import RLock
from types import ModuleType
from typing import TYPE_CHECKING, Any

__all__ = ["h5py", "imported", "jinja2", "joblib", "mpl", "openpyxl", "pd", "xr", "yaml"]

_SETTINGS = {"numba": ".numba_config.yaml", "matplotlib": "matplotlibrc"}
_LOCK = RLock()


def imported(name: str) -> ModuleType:
    """Import a library without the settings that the working folder has for it.

    A library that the user's own program has already imported keeps its settings.
    """
    with _LOCK:
        is_new = name not in sys.modules
        has_settings = is_new and name in _SETTINGS and os.path.exists(_SETTINGS[name])
        with chdir(os.path.dirname(__file__)) if has_settings else nullcontext():
            library = importlib.import_module(name)
        if is_new and name == "numba":  # it would look for its file again before each compilation
            library.core.config._config_fname = ""
        return library


def hide_settings() -> None:
    """Import the libraries for which the working folder has settings, before another one does."""
    for name, file in _SETTINGS.items():
        if os.path.exists(file):
            imported(name)


class _Library:
    """Stands for a library, and imports it and its submodules when an attribute is needed."""

    def __init__(self, name: str) -> None:
        self._name = name

    def __getattr__(self, attribute: str) -> Any:
        if attribute.startswith("_") and attribute not in ("__version__", "__with_libyaml__"):
            raise AttributeError(attribute)  # tools such as doctest and pickle probe for these
        library = imported(self._name)
        if hasattr(library, attribute):
            return getattr(library, attribute)
        return importlib.import_module(f"{self._name}.{attribute}")


if TYPE_CHECKING:
    import h5py
    import jinja2
    import joblib
    import matplotlib as mpl
    import openpyxl
    import pandas as pd
    import tomlkit
    import xarray as xr
    import yaml
else:
    h5py, jinja2, joblib, yaml = map(_Library, ("h5py", "jinja2", "joblib", "yaml"))
    tomlkit = _Library("tomlkit")
    mpl, openpyxl, pd, xr = map(_Library, ("matplotlib", "openpyxl", "pandas", "xarray"))
