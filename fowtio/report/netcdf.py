"""Labelled arrays: as netCDF-4 files, and as xarray has them.

Files are written by h5py, since importing xarray takes half a second.
"""

from __future__ import annotations

import io
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy as np

from fowtio.atomic import write_file

if TYPE_CHECKING:
    import h5py
    import xarray as xr

COMPLEX = "Re{X e^(+i omega t)}"


class Variable(NamedTuple):
    """A variable of a netCDF file.

    Attributes
    ----------
    dims : str
        Names of the dimensions, separated by blanks.
    values : array
        Numbers or texts. A complex variable is written as `<name>_real` and `<name>_imag`.
    long_name, units : str
        Description and unit.
    """

    dims: str
    values: Any
    long_name: str = ""
    units: str = ""


def write_netcdf(
    path: str | Path, variables: Mapping[str, Variable], attributes: Mapping[str, Any]
) -> None:
    """Write a netCDF-4 file.

    Parameters
    ----------
    path : str or Path
        File to write.
    variables : mapping of str to Variable
        A variable with the name of its only dimension is the coordinate of that dimension.
    attributes : mapping
        Global attributes; `coordinates` names further coordinates.
    """
    import h5py

    parts = {part: item for name, v in variables.items() for part, item in _parts(name, v).items()}
    sizes = {
        dimension: size
        for item in parts.values()
        for dimension, size in zip(item.dims.split(), np.shape(item.values), strict=True)
    }
    image = io.BytesIO()  # a full disk can crash the interpreter in HDF5
    with h5py.File(image, "w", track_order=True) as file:
        file.attrs.update(attributes)
        written = {name: _create(file, name, item) for name, item in parts.items()}
        for name, size in sizes.items():
            label = name
            if name not in written:
                written[name] = file.create_dataset(name, shape=size, dtype=">f4")
                label = f"This is a netCDF dimension but not a netCDF variable. {size:10d}"
            written[name].make_scale(label)
        for name, item in parts.items():
            for k, dimension in enumerate(item.dims.split() if name not in sizes else ()):
                h5py.h5ds.attach_scale(written[name].id, written[dimension].id, k)
    write_file(path, image.getbuffer())


def to_dataset(variables: Mapping[str, Variable], attributes: Mapping[str, Any]) -> xr.Dataset:
    """Return labelled arrays as a dataset: what `fowtio.read` returns of the file with them.

    Parameters
    ----------
    variables, attributes : mapping
        As in `write_netcdf`.

    Returns
    -------
    xarray.Dataset
        Complex variables are complex.
    """
    import xarray as xr

    content = {}
    for name, item in variables.items():
        values = np.asarray(item.values)
        content[name] = (item.dims.split(), values, _texts(item, np.iscomplexobj(values)))
    others = {key: value for key, value in attributes.items() if key != "coordinates"}
    return xr.Dataset(content, attrs=others).set_coords(attributes["coordinates"].split())


def _create(file: h5py.File, name: str, item: Variable) -> h5py.Dataset:
    """Write the values and the attributes of a variable that is not complex."""
    import h5py

    data = np.asarray(item.values)
    if data.dtype.kind == "U":
        data = data.astype(h5py.string_dtype())
    dataset = file.create_dataset(name, data=data)
    dataset.attrs.update(_texts(item, name.endswith(("_real", "_imag"))))
    return dataset


def _texts(item: Variable, is_complex: bool) -> dict[str, str]:
    """Return the attributes of a variable."""
    convention = COMPLEX if is_complex else ""
    texts = {"long_name": item.long_name, "units": item.units, "convention": convention}
    return {key: text for key, text in texts.items() if text}


def _parts(name: str, item: Variable) -> dict[str, Variable]:
    """Return a variable by its name, a complex one as its real and imaginary part."""
    values = np.asarray(item.values)
    if not np.iscomplexobj(values):
        return {name: item}
    return {
        f"{name}_{part[:4]}": item._replace(
            values=getattr(values, part[:4]), long_name=f"{item.long_name}, {part} part"
        )
        for part in ("real", "imaginary")
    }
