"""Periodic records of OpenFAST: the test of periodicity, the run that awaits it, and their files.

A record has the `PERIOD` that is scored, and before it the `OVERLAP` that shows whether it repeats.
"""

from __future__ import annotations

import subprocess
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd
import xarray as xr

from fowtio.atomic import move_file, program_log, remove_file, write_file
from fowtio.errors import ModelError
from fowtio.formats.netcdf import write_dataset
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.series.read import read_timeseries
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.input_files import MAIN, MOTIONS

PERIOD = 600.0  # s, of waves and wind
OVERLAP = 100.0  # s; more than half a period of the slowest motions
LEAD_INS = range(300, 1201, 100)  # s; the times at which the scored period may begin
# Of σ. In the model, another azimuth alone gives a mismatch that is mostly below the first value,
# but reaches 0.17 in the roll of a large turbine in low wind.
_SETTLED = 0.1  # ends a run
MAX_MISMATCH = 0.2  # of a periodic record
_AVERAGING = 5.0  # s; longer than the passage of a blade, shorter than the slowly decaying motions
_POLL = 60.0  # s of the clock between two looks at a running simulation
_LEVELS = 2000  # per σ in a stored record, so that a peak is rounded by at most 0.025 % of σ
_OUTPUT, _SNAPSHOT = "main.out", "snapshot.out"
FINISHED = "finished.out"  # the whole output of a run that has given its record


def between(series: TimeSeries, start: float, end: float) -> TimeSeries:
    """Return the part of a series between two times [s], including both."""
    margin = (series.time[1] - series.time[0]) / 2
    rows = (series.time > start - margin) & (series.time < end + margin)
    return replace(series, time=series.time[rows], data=series.data[rows])


def last_period(record: TimeSeries) -> TimeSeries:
    """Return the part of a record that is scored."""
    return between(record, record.time[-1] - PERIOD, record.time[-1])


def mismatch(record: TimeSeries) -> pd.Series:
    """Return by how much each platform motion differs from itself one period later, as RMS over σ.

    A rotor makes no whole number of turns in a period, so the response to its blades never
    repeats. A running mean removes most of that, and keeps what is left of the start.
    """
    step = record.time[1] - record.time[0]
    samples = round(PERIOD / step)
    motions = record.to_pandas()[list(MOTIONS)]
    change = motions.diff(samples).rolling(round(_AVERAGING / step)).mean()
    return (change**2).mean() ** 0.5 / motions.tail(samples).std()


def periodicity(record: TimeSeries) -> str:
    """Return the verdict on a record, with its lead-in and its largest `mismatch`."""
    by_motion = mismatch(record)
    verdict = "periodic" if by_motion.max() <= MAX_MISMATCH else "NOT periodic"
    lead_in = record.time[-1] - PERIOD
    return f"{verdict} after {lead_in:.0f} s ({by_motion.idxmax()}: {by_motion.max():.2f} σ)"


def settled_record(series: TimeSeries) -> TimeSeries | None:
    """Return the first settled record of a run, or None if the run must continue.

    A motion that is chaotic or has a longer period never repeats. After the longest lead-in, the
    record with the least mismatch is therefore returned.
    """
    starts = [start for start in LEAD_INS if start + PERIOD <= series.time[-1].round(3)]
    records = [between(series, start - OVERLAP, start + PERIOD) for start in starts]
    mismatches = [mismatch(record).max() for record in records]
    for record, largest in zip(records, mismatches, strict=True):
        if largest <= _SETTLED:
            return record
    return records[np.argmin(mismatches)] if len(records) == len(LEAD_INS) else None


def run_until_settled(folder: Path, program: Path) -> TimeSeries:
    """Return the `settled_record` of the run in a folder; a finished run is not repeated.

    Raises
    ------
    ModelError
        OpenFAST ended before that.
    """
    finished = folder / FINISHED
    if finished.exists() and (record := settled_record(read_timeseries(finished))):
        return record
    # Only the text output can be read while OpenFAST runs.
    text_output = {"OutFileFmt": "1", "OutFmt": '"ES15.7E2"'}
    write_file(folder / MAIN, set_values((folder / MAIN).read_text("utf-8"), text_output))
    remove_file(folder, _OUTPUT)
    with (
        program_log(folder, "openfast.log") as log,
        subprocess.Popen([program, MAIN], cwd=folder, stdout=log, stderr=log) as process,
    ):
        try:
            while process.returncode is None:
                with suppress(subprocess.TimeoutExpired):
                    process.wait(_POLL)
                if (series := _output_so_far(folder)) and (record := settled_record(series)):
                    move_file(folder, _SNAPSHOT, FINISHED)
                    return record
        finally:
            process.kill()
    raise ModelError(f"OpenFAST ended before the record was complete; see {folder}/openfast.log")


def _output_so_far(folder: Path) -> TimeSeries | None:
    """Return the complete lines of OpenFAST's output, or None if it has hardly begun."""
    output = folder / _OUTPUT
    content = output.read_bytes() if output.exists() else b""
    if content.count(b"\n") < 100:
        return None
    return read_timeseries(write_file(folder / _SNAPSHOT, content[: content.rindex(b"\n") + 1]))


def write_record(record: TimeSeries, path: Path) -> None:
    """Write a record as whole-numbered increments, which compress better than its values."""
    data = record.data.astype(float)
    resolution = np.where(np.ptp(data, axis=0) > 0, data.std(axis=0) / _LEVELS, 1.0)
    levels = np.round((data - data[0]) / resolution)
    increments = np.diff(levels, axis=0, prepend=0).astype(np.int32)
    dataset = xr.Dataset(
        {
            "increment": (("channel", "time"), increments.T),
            "first": ("channel", data[0]),
            "resolution": ("channel", resolution),
            "unit": ("channel", list(record.units)),
        },
        coords={"channel": list(record.names)},
        attrs={"start_s": record.time[0], "end_s": record.time[-1], "source": record.description},
    )
    write_dataset(path, dataset, compression="gzip", shuffle=True)


def read_record(path: Path) -> TimeSeries:
    """Return a record of `write_record`, with OpenFAST's names and units."""
    stored = xr.load_dataset(path, engine="h5netcdf")
    data = stored["first"] + stored["resolution"] * stored["increment"].cumsum("time")
    return TimeSeries(
        time=np.linspace(stored.attrs["start_s"], stored.attrs["end_s"], stored.sizes["time"]),
        data=data.values.T,
        names=tuple(stored["channel"].values.tolist()),
        units=tuple(stored["unit"].values.tolist()),
        description=stored.attrs["source"],
        source=str(path),
    )
