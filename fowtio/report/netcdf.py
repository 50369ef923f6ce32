"""Labelled arrays as xarray datasets and as netCDF-4 files."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
import xarray as xr

from fowtio.formats.netcdf import write_dataset
from fowtio.formats.results import without_complex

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
    variables : mapping of str to Variable
        A variable with the name of its only dimension is the coordinate of that dimension.
    attributes : mapping
        Global attributes; `coordinates` names further coordinates.
    """
    write_dataset(path, without_complex(to_dataset(variables, attributes)))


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
    content = {}
    for name, item in variables.items():
        values = np.asarray(item.values)
        content[name] = (item.dims.split(), values, _texts(item, np.iscomplexobj(values)))
    others = {key: value for key, value in attributes.items() if key != "coordinates"}
    return xr.Dataset(content, attrs=others).set_coords(attributes["coordinates"].split())


def _texts(item: Variable, is_complex: bool) -> dict[str, str]:
    """Return the attributes of a variable."""
    convention = COMPLEX if is_complex else ""
    texts = {"long_name": item.long_name, "units": item.units, "convention": convention}
    return {key: text for key, text in texts.items() if text}
