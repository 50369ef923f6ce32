"""Frequency-domain model of a floating wind turbine, read from its OpenFAST deck.

>>> import fowtio
>>> model = fowtio.build("my_study/oc4.fowt")  # a study, or an OpenFAST deck (main.fst)
>>> model.modes().to_pandas()  # natural periods
>>> results = fowtio.analyse(model)  # or with a list of `LoadCase`, and `Settings`
>>> results["storm"].statistics["TwrBsMyt"].std
>>> results["storm"].rao.sel(channel="PtfmPitch")  # xarray; also .psd
>>> results.to_pandas()  # statistics of every channel in every load case
>>> results.plot.rao("PtfmPitch")  # also plot.psd()

`start_study` writes a study to begin with, `new_study` one from the dimensions of a hull.
`run_study` builds and analyses in one step, `write_results` writes the report, and `load_results`
reads it back. `compare` sets studies, results and time series side by side. `read` and `convert`
take any supported file.

More: `simulate` time series, `sweep` design variants, `validate` against OpenFAST, `state_space`,
`export_fmu`, `fatigue_study`, `contour_study`, `optimise_study`. Own forces need `fowtio.forces`.

Numbers are in SI units and angles in rad. The coordinate `frequency` is in Hz, and `heading` in
degrees. Time series have the units of their files. Errors are subclasses of `FowtioError`.
"""

from __future__ import annotations

import ast
import importlib
from pathlib import Path

__version__ = "1.1.0"


def _public_names() -> dict[str, str]:
    """Return the module of everything that `__init__.pyi` lists."""
    stub = ast.parse(Path(__file__).with_suffix(".pyi").read_text(encoding="utf-8"))
    return {
        alias.name: str(node.module)
        for node in stub.body
        if isinstance(node, ast.ImportFrom)
        for alias in node.names
    }


_PUBLIC = _public_names()
__all__ = ["__version__", *sorted(_PUBLIC)]


def __getattr__(name: str) -> object:
    """Import a public name when it is first used, so that `import fowtio` stays fast."""
    if name in ("events", "forces"):
        return importlib.import_module(f"fowtio.{name}")
    if name not in _PUBLIC:
        from fowtio_model.names import nearest

        hint = nearest(name, _PUBLIC)
        raise AttributeError(f"module 'fowtio' has no attribute {name!r}" + (hint and f"; {hint}"))
    value = getattr(importlib.import_module(_PUBLIC[name]), name)
    globals()[name] = value
    return value


def __dir__() -> list[str]:
    return __all__
