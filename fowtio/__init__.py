"""Frequency-domain model of a floating wind turbine, read from its OpenFAST deck.

>>> import fowtio
>>> results = fowtio.run_study("my_study/oc4.fowt")  # a study, or an OpenFAST deck (main.fst)
>>> results.to_pandas()  # statistics of every channel in every load case
>>> results.to_xarray()  # transfer functions, spectra and matrices with names and units
>>> results.plot.rao("PtfmPitch")  # also plot.spectrum()

`start_study` writes a study to begin with, `new_study` one from the dimensions of a hull.
`run_study(study, cases)` takes other seas and winds (`LoadCase`, `SeaState`); `compare` sets
studies, results and time series side by side.

The steps of `run_study`, to change things between them: `load` a study, `build` its model,
`analyse` load cases with `Settings`, `write_results` into a folder.

Files: `read` any supported file, `convert` it, or call the reader of one kind: `read_deck`,
`read_hydro`, `read_linearisation`, `read_timeseries`.

More: `sweep` design variants, `validate` against OpenFAST, `export_fmu`, `fatigue_study`,
`contour_study`, `cost_study`, `optimise_study`.

Numbers are in SI units, angles in rad, frequencies in rad/s unless a name says Hz. Time series have
the units of their files. Errors are subclasses of `FowtioError`.
"""

from __future__ import annotations

import ast
import importlib
import importlib.util
from pathlib import Path

__version__ = "0.4.0"


def _public_names() -> dict[str, tuple[str, str]]:
    """Return module and name of everything that `__init__.pyi` lists."""
    stub = ast.parse(Path(__file__).with_suffix(".pyi").read_text(encoding="utf-8"))
    return {
        alias.asname or alias.name: (node.module or "", alias.name)
        for node in stub.body
        if isinstance(node, ast.ImportFrom)
        for alias in node.names
    }


_PUBLIC = _public_names()
__all__ = ["__version__", *sorted(_PUBLIC)]


def __getattr__(name: str):
    """Import a public name when it is first used, so that `import fowtio` stays fast."""
    if name not in _PUBLIC:
        raise AttributeError(f"module 'fowtio' has no attribute {name!r}")
    module, attribute = _PUBLIC[name]
    value = getattr(importlib.import_module(module), attribute)
    globals()[name] = value
    return value


def __dir__() -> list[str]:
    return __all__


def _check_model_package() -> None:
    """Raise ImportError if another package named `model` hides that of fowtio."""
    spec = importlib.util.find_spec("model")
    ours = Path(__file__).resolve().parent.parent / "model" / "__init__.py"
    if spec is None or spec.origin is None:
        raise ImportError("fowtio's package 'model' is not installed; install fowtio again")
    found = Path(spec.origin).resolve()
    if found != ours and not (found.parent / "conventions.py").is_file():
        raise ImportError(
            f"a foreign module named 'model' ({found}) hides fowtio's own; run from another folder"
            " or rename that module"
        )


_check_model_package()
