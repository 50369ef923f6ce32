"""The file of the coefficient database: written packed, read with its checksum verified."""

from __future__ import annotations

import hashlib
import json
from dataclasses import asdict, fields
from pathlib import Path

import numpy as np

from fowtio.design.bem.family import DIMENSIONS, DatabasePlan
from fowtio.design.hull.meshes import load_capytaine
from fowtio.errors import FormatError, ModelError
from fowtio.formats.bounded import load_dataset, parse_toml
from fowtio.formats.netcdf import write_dataset
from fowtio.formats.text import read_text
from fowtio.lazy import h5py, xr
from fowtio.resources import case_folder
from fowtio_model.hydro.database import HydroDatabase

FORM = "fowtio hydrodynamic database 2"
_FIXED_LENGTH = (*DIMENSIONS, "depth_points", "panels")
_AXES = (*DIMENSIONS, "scaled_frequency", "heading")


def write_database(database: HydroDatabase, path: str | Path, plan: DatabasePlan) -> Path:
    """Write a database as netCDF with its plan, the solver's version and a checksum.

    Finite depths are kept as differences from deep water. Numbers are rounded to 4 parts in a
    million, for a file of half the size.
    """
    path = Path(path)
    values = np.asarray(database.values)

    # The axes are depth (deep water first), diameter, radius, draft, frequency and quantity. The
    # change from deep water is stored only up to the last frequency that it affects.
    change = values[1:] - values[0]
    affected = np.flatnonzero(np.any(change != 0, axis=(0, 1, 2, 3, 5)))
    affected_count = int(affected.max()) + 1 if len(affected) else 0
    low = change[..., :affected_count, :]
    data = xr.Dataset(
        {
            "deep": ((*DIMENSIONS, "scaled_frequency", "quantity"), _rounded(values[0])),
            "change": (("finite_depth", *DIMENSIONS, "low_frequency", "quantity"), _rounded(low)),
            "infinite": ((*DIMENSIONS, "matrix"), _rounded(database.infinite)),
        },
        coords={name: getattr(database, name) for name in _AXES}
        | {"inverse_depth": ("finite_depth", database.inverse_depth[1:])},
        attrs={
            "form": FORM,
            "solver": f"Capytaine {load_capytaine().__version__}",
            "plan": json.dumps(asdict(plan), default=str),
            "density": database.density,
            "gravity": database.gravity,
            "stretch": database.stretch,
            "quantities": "added mass 11 33 55 66 15, damping alike, real and imaginary excitation "
            "(heading, 6), SI, e^{+i omega t}",
        },
    )
    data.attrs["checksum"] = _checksum(data)
    return write_dataset(path, data, compression=6, shuffle=True)


def _rounded(values: np.ndarray) -> np.ndarray:
    """Return 32-bit numbers with the last 6 of their 24 binary digits zero: they pack better."""
    mantissa, exponent = np.frexp(values)
    return np.ldexp(np.round(mantissa * 2**18), exponent - 18).astype(np.float32)


def _checksum(data: xr.Dataset) -> str:
    """Return the SHA-256 of the numbers of a database's file."""
    digest = hashlib.sha256()
    for name in sorted(map(str, data.variables)):
        digest.update(np.ascontiguousarray(data[name].values).tobytes())
    return digest.hexdigest()


def read_database(path: str | Path | None = None) -> HydroDatabase:
    """Return a database from its file.

    Parameters
    ----------
    path : path, optional
        By default the database that comes with fowtio.

    Raises
    ------
    FormatError
        When the file is no database or its checksum does not match.
    ModelError
        When no database is installed.
    """
    data = _read(path)
    deep, change = data["deep"].values, data["change"].values
    # Deep water comes first. Finite depths differ from it only at the lowest frequencies.
    values = np.repeat(deep[None], 1 + data.sizes["finite_depth"], axis=0)
    values[1:, ..., : change.shape[-2], :] += change
    return HydroDatabase(
        diameter=data["diameter"].values,
        radius=data["radius"].values,
        draft=data["draft"].values,
        scaled_frequency=data["scaled_frequency"].values,
        heading=data["heading"].values,
        inverse_depth=np.concatenate([[0.0], data["inverse_depth"].values]),
        values=values,
        infinite=data["infinite"].values,
        **{name: data.attrs[name] for name in ("density", "gravity", "stretch")},
    )


def _read(path: str | Path | None) -> xr.Dataset:
    """Return the contents of a database's file, checked."""
    path = bundled_path() if path is None else Path(path)
    data = load_dataset(path, "a coefficient database (netCDF)")
    if data.attrs.get("form") != FORM:
        raise FormatError(
            path,
            expected=FORM,
            found=str(data.attrs.get("form")),
            hint="fowtio bem --database writes one",
        )
    if (checksum := _checksum(data)) != data.attrs["checksum"]:
        raise FormatError(
            path,
            expected=f"checksum {data.attrs['checksum']}",
            found=checksum,
            hint="The file is damaged; build or fetch it again",
        )
    return data


def bundled_path() -> Path:
    """Return the path of the database that comes with fowtio; raise ModelError without one."""
    path = case_folder("semi_10mw") / "semi_database.nc"
    if not path.is_file():
        raise ModelError("no coefficient database is installed; build one: fowtio bem --database")
    return path


def database_plan(path: str | Path | None = None) -> DatabasePlan:
    """Return the plan that a database was built from.

    Parameters
    ----------
    path : path, optional
        By default the database that comes with fowtio.
    """
    with h5py.File(bundled_path() if path is None else path) as file:
        return _plan(json.loads(file.attrs["plan"]))


def read_plan(path: str | Path) -> DatabasePlan:
    """Return the plan of a TOML file with fields of DatabasePlan; others are as by default.

    Raises
    ------
    FormatError
        When the file is not TOML or has other fields or values.
    """
    data = parse_toml(Path(path), read_text(path))
    known = {f.name: f.default for f in fields(DatabasePlan)}
    for name, value in data.items():
        if name not in known:
            raise FormatError(path, expected=f"fields of a plan: {', '.join(known)}", found=name)
        default = known[name]
        # A value must be a list exactly if its default is a tuple; some lengths are fixed too.
        if isinstance(value, list) != isinstance(default, tuple) or (
            name in _FIXED_LENGTH and isinstance(default, tuple) and len(value) != len(default)
        ):
            raise FormatError(path, expected=f"{name} like {default}", found=str(value))
    return _plan(data)


def _plan(data: dict) -> DatabasePlan:
    lists = {name: tuple(value) for name, value in data.items() if isinstance(value, list)}
    if "depths" in lists:
        lists["depths"] = tuple(map(float, lists["depths"]))
    data.update(lists)
    return DatabasePlan(**data)
