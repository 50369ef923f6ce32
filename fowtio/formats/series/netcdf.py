"""Time series as netCDF, with one variable for each channel."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.errors import FormatError, ModelError
from fowtio.formats.bounded import load_dataset
from fowtio.formats.netcdf import write_dataset
from fowtio.formats.timeseries import TimeSeries, checked_series, series_format
from fowtio.lazy import h5py, xr

_CONTENT = "time series of channels"


def read_series_netcdf(path: str | Path) -> TimeSeries:
    """Return the time series of a netCDF file written by fowtio.

    Raises
    ------
    FormatError
        The file is not netCDF, or its variables are not finite values over an ascending time.
    """
    path = Path(path)
    data = load_dataset(path, decode_times=False)
    names = list(map(str, data.data_vars))
    if "time" not in data.coords or not names or any(data[n].dims != ("time",) for n in names):
        raise FormatError(path, expected="variables over time", found=", ".join(names) or "none")
    table = np.stack([data[n].values.astype(float) for n in names], axis=1)
    units = [str(data[n].attrs.get("units", "")) for n in names]
    time = data["time"].values.astype(float)
    if not np.all(np.isfinite(time)):
        raise FormatError(path, expected="finite times", found="NaN or infinity")
    return checked_series(path, time, table, names, units, str(data.attrs.get("description", "")))


def write_series_netcdf(series: TimeSeries, path: str | Path) -> Path:
    """Write a time series as netCDF, one variable with its unit per channel.

    Raises
    ------
    ModelError
        A name cannot be a netCDF variable.
    """
    bad = [n for n in series.names if "/" in n or n.lower() == "time" or n != n.strip() or not n]
    if bad or len(set(series.names)) < len(series.names):
        raise ModelError(
            "netCDF takes different names without '/', and none called time; found"
            f" {', '.join(bad[:5]) or 'a name twice'}"
        )
    columns = zip(series.names, series.units, series.data.T, strict=True)
    data = xr.Dataset(
        {name: ("time", values, {"units": unit}) for name, unit, values in columns},
        coords={"time": ("time", series.time, {"units": "s"})},
        attrs={"content": _CONTENT, "written_by": "fowtio", "description": series.description},
    )
    return write_dataset(path, data)


def _is_netcdf(path: Path, head: bytes) -> bool:
    """Return whether a file has the `content` attribute that `write_series_netcdf` sets."""
    if not head.startswith(b"\x89HDF"):
        return False
    try:
        with h5py.File(path) as file:
            content = file.attrs.get("content", b"")
    except OSError, RuntimeError, KeyError:
        return False
    return (content.decode("latin-1") if isinstance(content, bytes) else str(content)) == _CONTENT


SERIES_NETCDF = series_format("time series (.nc)", _is_netcdf, read_series_netcdf)
