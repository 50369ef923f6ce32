"""Reference statistics: reduced from OpenFAST records, stored by seed, and pooled."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from pathlib import Path

import numpy as np
import pandas as pd
import xarray as xr

from fowtio.analysis.load_case import LoadCase
from fowtio.atomic import path_inside, safe_name
from fowtio.errors import ModelError
from fowtio.formats.series.channels import file_channels, find_channel
from fowtio.formats.series.read import read_timeseries
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.deck_values import deck_values
from fowtio.study.load_cases import load_case_row
from fowtio.study.study_file import Study
from fowtio_model.loads.fatigue import wohler_exponents
from fowtio_model.rainflow import rainflow_del
from fowtio_model.timeseries import sampling
from validation.tools.scorecard.seeds import (
    band_variances,
    expected_maximum,
    fixed_amplitude_factor,
)

CHANNELS = {
    **dict.fromkeys(("PtfmSurge", "PtfmSway", "PtfmHeave"), "m"),
    **dict.fromkeys(("PtfmRoll", "PtfmPitch", "PtfmYaw"), "rad"),
    **dict.fromkeys(("TTDspFA", "TTDspSS"), "m"),
    **dict.fromkeys(("NcIMUTAxs", "NcIMUTAys", "NcIMUTAzs"), "m/s^2"),
    **dict.fromkeys(("TwrBsFxt", "TwrBsFyt", "TwrBsFzt"), "N"),
    **dict.fromkeys(("TwrBsMxt", "TwrBsMyt", "TwrBsMzt"), "N m"),
    **dict.fromkeys(("YawBrMxp", "YawBrMyp", "YawBrMzp", "RootMyb1", "RootMxb1"), "N m"),
    "RotSpeed": "rad/s",
    "BldPitch1": "rad",
    "GenPwr": "W",
}
"""SI units of the scored channels, to which the fairlead and anchor tensions are added."""

REMADE = Path(__file__).parents[2] / "scorecard" / "remade"
"""Statistics that replace the faulty records of third-party studies with the same names."""
BATCH = 300.0  # s; longer than the surge periods of the floaters
_PRESCRIBED_AT_STANDSTILL = ("BldPitch1", "GenPwr")


def reference_path(study: Study, case: LoadCase) -> Path:
    """Return the file of the stored statistics of a load case, beside its study file."""
    return path_inside(study.path.parent, f"{safe_name(case.name)}.nc")


def read_reference(study: Study, case: LoadCase) -> xr.Dataset:
    """Return the statistics of a load case from the study's own records, or else the stored ones.

    Those in `REMADE` take precedence.

    Raises
    ------
    ModelError
        There is no reference, or the deck or the load case has changed since it was made.
    """
    if (remade := REMADE / f"{study.path.stem}.nc").is_file():
        return xr.load_dataset(remade, engine="h5netcdf")
    records = [(f, r.discard) for r in study.references if r.case == case.name for f in r.files]
    if records:
        return join_seeds([reduce_record(read_timeseries(f), case, t) for f, t in records])
    path = reference_path(study, case)
    remake = f"python -m validation.tools.scorecard references {path.parent}"
    if not path.is_file():
        raise ModelError(f"{path}: the reference does not exist. Create it with: {remake}")
    stored = xr.load_dataset(path, engine="h5netcdf")
    if stored.attrs["fingerprint"] != fingerprint(study, case):
        raise ModelError(
            f"{path}: the deck or the load case has changed since OpenFAST was run. Undo the "
            "change, or delete this file and its runs and repeat them with: " + remake
        )
    return stored


def reduce_record(series: TimeSeries, case: LoadCase, transient: float) -> xr.Dataset:
    """Return the statistics of one record after its transient [s], in SI units.

    Raises
    ------
    ModelError
        The record is too short, lacks a channel, or has a wrong unit or a non-finite value.
    """
    step = float(np.diff(series.time).mean())
    units, data = scored_channels(series, case)
    data = data[series.time > transient + step / 2]
    count = round(len(data) * step / BATCH)
    if count < 2 or not np.isfinite(data).all():
        raise ModelError(f"{series.source}: expected {2 * BATCH:g} s or more of finite values")
    batches, exponent = np.array_split(data, count), wohler_exponents(list(units))
    edges, variances = band_variances(data, step)
    by_batch = {
        "batch_mean": [b.mean(axis=0) for b in batches],
        "batch_variance": [((b - data.mean(axis=0)) ** 2).mean(axis=0) for b in batches],
        "batch_del": [rainflow_del([b], step, exponent) for b in batches],
        "batch_maximum": [b.max(axis=0) for b in batches],
        "batch_minimum": [b.min(axis=0) for b in batches],
    }
    return xr.Dataset(
        {name: (("batch", "channel"), values) for name, values in by_batch.items()}
        | {"record_del": ("channel", rainflow_del([data], step, exponent))}
        | {"band_variance": (("band", "channel"), variances.astype(np.float32))},
        coords={
            "channel": list(units),
            "unit": ("channel", list(units.values())),
            "wohler_exponent": ("channel", exponent),
            "band_edge_hz": edges.round(8),
        },
        attrs={"duration_s": round(len(data) * step), "transient_s": transient},
    ).expand_dims(seed=[Path(series.source).stem])


def join_seeds(parts: Sequence[xr.Dataset]) -> xr.Dataset:
    """Join the statistics of records; raise ModelError unless length and channels are equal."""
    try:
        return xr.concat(parts, "seed", coords="minimal", compat="equals", join="exact")
    except ValueError:
        names = ", ".join(str(seed) for part in parts for seed in part.seed.values)
        raise ModelError(f"{names}: expected equal lengths, time steps and channels") from None


def pooled_statistics(reference: xr.Dataset, duration: float) -> pd.DataFrame:
    """Return the statistics of all seeds by channel, with extremes expected in a duration [s].

    The columns `*_interval` are half-widths of 95 % intervals in the unit of the channel.
    """
    m, bands = reference.wohler_exponent.values, reference.band_variance.values.astype(float)
    means, variances = reference.batch_mean.values, reference.batch_variance.values
    std = np.sqrt(variances.mean(axis=(0, 1)))
    equivalent = (reference.record_del.values**m).mean(axis=0) ** (1 / m)
    damage = sampling.ratio(reference.batch_del.values, equivalent) ** m
    records = duration / reference.attrs["duration_s"]

    def relative_interval(batches: np.ndarray) -> np.ndarray:
        factor = fixed_amplitude_factor(batches, variances, bands)
        return sampling.ratio(sampling.half_width(batches, factor), batches.mean(axis=(0, 1)))

    columns = {
        "unit": reference.unit.values,
        "mean": means.mean(axis=(0, 1)),
        "std": std,
        "del": equivalent,
        "maximum": expected_maximum(reference.batch_maximum.values, records),
        "minimum": -expected_maximum(-reference.batch_minimum.values, records),
        "mean_interval": sampling.half_width(means),
        "std_interval": std * relative_interval(variances) / 2,
        "del_interval": equivalent * relative_interval(damage) / m,
    }
    return pd.DataFrame(columns, index=pd.Index(reference.channel.values, name="channel"))


def fingerprint(study: Study, case: LoadCase) -> str:
    """Return a checksum of a load case and of the numbers and flags in all files of its deck.

    Comments and file names do not enter it, so they can be edited without repeating the runs.
    """
    row = load_case_row(case) | {"spreading": case.sea.spreading, "seas": len(case.more_seas)}
    values = [f"{v:.6g}" if isinstance(v, float) else str(v) for _, v in sorted(row.items())]
    values += deck_values(study.require_deck("the scorecard"))
    return hashlib.sha256(" ".join(values).encode()).hexdigest()


def scored_channels(series: TimeSeries, case: LoadCase) -> tuple[dict[str, str], np.ndarray]:
    """Return the SI units and the values (t, c) of the channels that are scored in a load case."""
    operating = case.wind_speed > 0 and case.parked is None
    units = {n: u for n, u in CHANNELS.items() if operating or n not in _PRESCRIBED_AT_STANDSTILL}
    tensions = (f"{end}[{k + 1}]" for end in ("T", "T_a") for k in range(len(series.names)))
    units |= {name: "N" for name in tensions if find_channel(name, series.names)}
    found, _ = file_channels(series, units)
    data = [series.channel(c.name) * c.factor for c in found.values()]
    problems = [f"{name} is missing" for name in units if name not in found]
    if problems:
        raise ModelError(
            f"{series.source}: {'; '.join(problems)}. Records of fowtio openfast have all channels."
        )
    return units, np.stack(data, axis=1).astype(float)
