"""The reader of time series in all formats."""

from __future__ import annotations

import os
from pathlib import Path

from fowtio.formats.by_products import refuse_summary
from fowtio.formats.format import read_head
from fowtio.formats.hdf5 import refuse_foreign_hdf5
from fowtio.formats.openfast.output import OPENFAST_OUT, read_output
from fowtio.formats.openfast.wave_files import read_elevation
from fowtio.formats.series.bladed import BLADED
from fowtio.formats.series.columns import read_columns
from fowtio.formats.series.hawc2 import HAWC2
from fowtio.formats.series.netcdf import SERIES_NETCDF
from fowtio.formats.series.table import SERIES_CSV, table_series
from fowtio.formats.timeseries import TimeSeries
from fowtio.lazy import pd

type SeriesSource = str | Path | pd.DataFrame | TimeSeries
SERIES_FORMATS = (HAWC2, BLADED, OPENFAST_OUT, SERIES_NETCDF, SERIES_CSV)


def read_timeseries(
    path: SeriesSource, *, sheet: str = "", time: str = "", seconds: float = 0.0
) -> TimeSeries:
    """Read a time series with the channel names and units of its source.

    Parameters
    ----------
    path : path or pandas.DataFrame
        Output of OpenFAST, HAWC2 or Bladed, delimited text, a workbook, or fowtio's netCDF file.
        A file that ends in .Elev is OpenFAST's wave file, with the channel Wave1Elev.
        A DataFrame has the time as its index or as a column, and the units in its headings,
        such as "Surge (m)", or in `attrs["units"]`.
    sheet : str
        Sheet of a workbook; by default the longest.
    time : str
        Name of the time column of a table, if its heading is not recognised.
    seconds : float
        Factor from that column to seconds; by default that of its unit.

    Returns
    -------
    TimeSeries
        The time [s] and the channels; `to_pandas()` gives them as a table.

    Raises
    ------
    FormatError
        The file is missing or cannot be read, or its table has no time column.

    Examples
    --------
    >>> series = fowtio.read_timeseries("my_study/reference/decay_heave.outb")
    """
    if isinstance(path, TimeSeries):
        return path
    if isinstance(path, str | os.PathLike) or not isinstance(path, pd.DataFrame):
        path = Path(path)
        if path.suffix.lower() == ".elev":  # its contents do not say what they are
            return read_elevation(path)
        head = read_head(path)
        refuse_foreign_hdf5(path, head)
        refuse_summary(path)
        for known in SERIES_FORMATS:
            if known is not SERIES_CSV and known.recognises(path, head):
                return known.read(path)
        if path.suffix.lower() == ".outb":
            return read_output(path)
    return table_series(read_columns(path, sheet), time, seconds)
