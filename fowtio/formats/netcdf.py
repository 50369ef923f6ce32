"""Labelled arrays of xarray as netCDF-4 files."""

from __future__ import annotations

import io
from pathlib import Path
from typing import Any

from fowtio.atomic import write_file
from fowtio.lazy import h5py, xr

_ONLY_DIMENSION = "This is a netCDF dimension but not a netCDF variable.{:10}"


def write_dataset(path: str | Path, data: xr.Dataset, **storage: Any) -> Path:
    """Write numbers and texts as a netCDF-4 file, whole or not at all.

    Such a file is HDF5 with a dimension scale for each dimension (netCDF User's Guide, "File Format
    Specifications"). h5py writes it five times as fast as xarray's backends do. The file is made in
    memory, because a full disk can crash the interpreter in HDF5.

    Parameters
    ----------
    storage
        Compression of the variables, as of `h5py.Group.create_dataset`.
    """
    variables, attributes = xr.conventions.encode_dataset_coordinates(data)
    image = io.BytesIO()
    with h5py.File(image, "w", track_order=True) as file:
        file.attrs.update(attributes)
        datasets = {}
        for name, item in variables.items():
            values = item.values
            if values.dtype.kind in "UO":
                values = values.astype(h5py.string_dtype())
            # A variable that has the name of a dimension without being its scale needs a prefix.
            is_homonym = name in data.dims and item.dims != (name,)
            key = f"_nc4_non_coord_{name}" if is_homonym else name
            dataset = file.create_dataset(key, data=values, **storage)
            dataset.attrs.update(item.attrs)
            datasets[name] = dataset

        # The scale of a dimension is its coordinate, or else an empty placeholder.
        for name, size in data.sizes.items():
            if name in file:
                file[name].make_scale(name)
            else:
                file.create_dataset(name, (size,), "f4").make_scale(_ONLY_DIMENSION.format(size))

        for name, dataset in datasets.items():
            if not dataset.is_scale:
                for axis, dimension in zip(dataset.dims, data[name].dims, strict=True):
                    axis.attach_scale(file[dimension])
    return write_file(path, image.getbuffer())
