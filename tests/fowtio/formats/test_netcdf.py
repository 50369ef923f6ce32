"""The netCDF writer against xarray's reader."""

import numpy as np
import xarray as xr

from fowtio.formats.netcdf import write_dataset


def test_every_kind_of_variable_is_read_back(tmp_path):
    """One dimension has no coordinate, and one coordinate has a row for each case."""
    table = ("case", "frequency"), np.arange(6.0).reshape(2, 3), {"units": "m"}
    data = xr.Dataset(
        {"psd": table, "scalar": 1.5, "empty": ("design", np.zeros(0, "U1"))},
        coords={"frequency": table, "channel": ["T[1]", "Längs"], "unit": ("channel", ["N", "m"])},
        attrs={"title": "Fähre", "count": 3},
    )
    path = write_dataset(tmp_path / "data.nc", data)
    xr.testing.assert_identical(
        xr.load_dataset(path, engine="h5netcdf"), data.assign_attrs(fowtio_format=1)
    )


def test_rows_fill_the_variables_that_they_name(tmp_path):
    data = xr.Dataset({"psd": (("case", "frequency"), np.arange(6.0).reshape(2, 3)), "depth": 200})
    rows = (data[["psd"]].isel(case=k) for k in range(2))
    path = write_dataset(tmp_path / "data.nc", data.assign(psd=np.nan * data.psd), rows)
    xr.testing.assert_identical(
        xr.load_dataset(path, engine="h5netcdf"), data.assign_attrs(fowtio_format=1)
    )
