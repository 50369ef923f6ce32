"""Labelled arrays of xarray as netCDF-4 files."""

from __future__ import annotations

import io
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import h5netcdf
import xarray as xr
from xarray.backends import H5NetCDFStore

from fowtio.atomic import write_file


def write_dataset(
    path: str | Path, data: xr.Dataset, encoding: Mapping[str, Mapping[str, Any]] | None = None
) -> Path:
    """Write a netCDF-4 file, whole or not at all.

    The file is made in memory, because a full disk can crash the interpreter in HDF5.

    Parameters
    ----------
    encoding : mapping, optional
        Compression of the variables, as of `xarray.Dataset.to_netcdf`.
    """
    path, image = Path(path), io.BytesIO()
    with h5netcdf.File(image, "w") as file:
        data.dump_to_store(H5NetCDFStore(file), encoding=encoding)
    write_file(path, image.getbuffer())
    return path
