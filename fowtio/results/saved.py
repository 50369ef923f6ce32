"""Results that are read back from the file results.nc."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from inspect import signature
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import Alert, has_errors, with_count
from fowtio.errors import FormatError, require_type
from fowtio.formats.results import read_results
from fowtio.lazy import pd, xr
from fowtio.results.charts import Curves
from fowtio.results.labelled import NO_TURBULENCE, Labelled, Plots, heading_styles
from fowtio.results.omitted_physics import OmittedPhysics
from fowtio.results.tables import strongest_headings
from fowtio_model.catalogue import channel_index
from fowtio_model.loads.statistics import ChannelStatistics
from fowtio_model.names import suggestion


@dataclass(frozen=True, eq=False, repr=False)
class SavedResults(Labelled):
    """The results of a study, or of one of its load cases, as `load_results` reads them.

    `results["storm"]` or `results[0]` is the result of one load case. The model is not saved, so
    time series and reports need a new analysis.

    Attributes
    ----------
    data : xarray.Dataset
        Everything in the file; see `StudyResults.to_xarray`.
    rao, psd : xarray.DataArray
        As in `StudyResults`.
    alerts : tuple of Alert
        Those of the analysis, errors first.
    """

    data: xr.Dataset
    alerts: tuple[Alert, ...] = ()

    def __repr__(self) -> str:
        count = with_count(len(self), "load case")
        errors = ", with errors" if has_errors(self.alerts) else ""
        return f"<Saved results of {count} ({', '.join(self.case_names)}){errors}>"

    @property
    def case_names(self) -> list[str]:
        """The names of the load cases."""
        return np.atleast_1d(self.data["case"]).tolist()

    def __len__(self) -> int:
        return len(self.case_names)

    def __iter__(self) -> Iterator[SavedResults]:
        return (self[k] for k in range(len(self)))

    def __getitem__(self, key: int | str) -> SavedResults:
        names = self.case_names
        if isinstance(key, str) and key not in names:
            raise KeyError(f"there is no load case {key!r}; {suggestion(key, names)}")
        if not isinstance(key, str) and not -len(names) <= key < len(names):
            raise IndexError(f"there is no load case {key}; the results have {len(names)}")
        index = names.index(key) if isinstance(key, str) else range(len(names))[key]
        if "case" not in self.data.dims:
            return self
        alerts = (a for a in self.alerts if not a.states or names[index] in a.states)
        return SavedResults(_without_padding(self.data.isel(case=index)), tuple(alerts))

    @property
    def statistics(self) -> Mapping[str, ChannelStatistics]:
        """The statistics by channel, as in `statistics["TwrBsMyt"].std`."""
        return _StatisticsByChannel(self.data)

    @property
    def omitted_physics(self) -> tuple[OmittedPhysics, ...]:
        """As in `StudyResults`, for the load cases of this result; empty in a file of 1.0.0."""
        storms = _from_json(OmittedPhysics, self.data.attrs.get("omitted_physics", "[]"))
        return tuple(storm for storm in storms if storm.case in self.case_names)

    def to_xarray(self) -> xr.Dataset:
        """Return everything in the file, in SI units."""
        return self.data

    def to_pandas(self) -> pd.DataFrame:
        """Return the statistics in SI units; see `StudyResults.to_pandas`."""
        if "case" in self.data.dims:
            return pd.concat(
                [case.to_pandas() for case in self], keys=self.case_names, names=["case"]
            )
        columns = {name: self.data[name].values for name in ("unit", *_statistic_names(self.data))}
        return pd.DataFrame(columns, pd.Index(self.data["channel"].values.tolist(), name="channel"))

    @property
    def plot(self) -> Plots:
        """Figures of the results: `plot.rao()` and `plot.psd()`."""
        cases = [case.data for case in self]
        return Plots(
            waves=lambda: _wave_transfers(cases),
            wind=lambda: _wind_transfers(cases),
            spectra=lambda: [_curves(c, c["psd"] / (2 * np.pi), k) for k, c in enumerate(cases)],
        )


def load_results(path: str | Path) -> SavedResults:
    """Read back the results that `write_results` or `fowtio run` has written.

    Parameters
    ----------
    path : str or Path
        The folder of the results, or its file `results.nc`.

    Returns
    -------
    SavedResults
        RAOs, spectra, statistics and alerts by load case, with their plots.

    Raises
    ------
    FormatError
        The file is missing, does not hold the results of fowtio, or has the format of a later
        release.

    Examples
    --------
    >>> fowtio.write_results(fowtio.run_study("my_study/oc4.fowt"), "saved", figures=False)
    >>> results = fowtio.load_results("saved")
    >>> results["storm"].plot.rao("PtfmPitch")
    """
    require_type("path", path, str | Path, "the folder of the results, or its file results.nc")
    file = Path(path) / "results.nc" if Path(path).is_dir() else Path(path)
    if not file.is_file():
        raise FormatError(file, hint="It does not exist. Name a folder that fowtio run wrote.")
    data = read_results(file)
    return SavedResults(data, _from_json(Alert, data.attrs["alerts"]))


def _from_json[T](kind: Callable[..., T], text: str) -> tuple[T, ...]:
    """Return the dataclasses of a JSON list, ignoring the keys that a later release has added."""
    known = signature(kind).parameters

    def fields(stored: dict[str, Any]) -> dict[str, Any]:
        values = {key: value for key, value in stored.items() if key in known}
        return {key: tuple(x) if isinstance(x, list) else x for key, x in values.items()}

    return tuple(kind(**fields(stored)) for stored in json.loads(text))


def _without_padding(case: xr.Dataset) -> xr.Dataset:
    """Return one load case without the frequencies, headings and channels that only others have."""
    case = case.isel(
        frequency=np.isfinite(case["frequency"].values),
        heading=np.isfinite(case["heading"].values),
        channel=np.isfinite(case["mean"].values),
    )
    for name in ("frequency", "heading"):
        if name not in case.indexes:
            case = case.set_xindex(name)
    return case


def _statistic_names(data: xr.Dataset) -> list[str]:
    of_channels = (name for name, item in data.items() if {*item.dims} - {"case"} == {"channel"})
    return list(map(str, of_channels))


@dataclass(frozen=True, eq=False, repr=False)
class _StatisticsByChannel(Mapping[str, ChannelStatistics]):
    data: xr.Dataset

    def __repr__(self) -> str:
        return f"<Statistics of {', '.join(self)}>"

    def __iter__(self) -> Iterator[str]:
        return iter(self.data["channel"].values.tolist())

    def __len__(self) -> int:
        return self.data.sizes["channel"]

    def __getitem__(self, name: str) -> ChannelStatistics:
        channel = self.data.isel(channel=channel_index(name, list(self)))
        values = {key: channel[key].values for key in _statistic_names(self.data)}
        return ChannelStatistics.of(channel["unit"].item(), values)


def _wave_transfers(cases: Sequence[xr.Dataset]) -> list[Curves]:
    headings = [case["heading"].values for case in cases]
    spectra = (case["wave_psd"].transpose("heading", "frequency").values for case in cases)
    shown = [strongest_headings(spectrum) for spectrum in spectra]
    names = [case["case"].item() for case in cases]
    return [
        _curves(cases[k], cases[k]["rao"].isel(heading=index), style, label)
        for k, index, style, label in heading_styles(names, headings, shown)
    ]


def _wind_transfers(cases: Sequence[xr.Dataset]) -> list[Curves]:
    curves = [_curves(c, c["rao_wind"], k) for k, c in enumerate(cases) if c["wind_psd"].any()]
    if not curves:
        raise ValueError(NO_TURBULENCE)
    return curves


def _curves(case: xr.Dataset, values: xr.DataArray, style: int, label: str = "") -> Curves:
    periods = case["period"].isel(operating_point=int(case["case_operating_point"]))
    natural = (2 * np.pi / periods).dropna("mode").to_series()
    return Curves(
        label=label or case["case"].item(),
        omega=2 * np.pi * case["frequency"].values,
        names=tuple(case["channel"].values.tolist()),
        units=tuple(case["unit"].values.tolist()),
        values=values.transpose("frequency", "channel").values,
        natural=natural.to_dict(),
        style=style,
    )
