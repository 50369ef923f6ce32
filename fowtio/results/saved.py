"""The file results.nc, from which results come back as they were.

Its variables are for users. Two further ones hold the packed `StudyResults` without their large
arrays. Files of fowtio 1.1.0 and earlier lack these, so their results are made from the variables.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from inspect import signature
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.load_case import LoadCase, Operation, Shutdown
from fowtio.analysis.results import Correction, Nonlinearity
from fowtio.atomic import safe_name
from fowtio.errors import FormatError, require_type
from fowtio.formats.results import RECORD, read_results, variable, write_netcdf
from fowtio.lazy import xr
from fowtio.packing import DAMAGED, by_name, pack, unpack
from fowtio.progress import log
from fowtio.report.document import EXPLORER, Rows
from fowtio.report.provenance import Provenance
from fowtio.report.serialise import plain
from fowtio.report.table import Column, Table
from fowtio.report.used_inputs import USED_INPUTS
from fowtio.results.case_result import CaseResult
from fowtio.results.case_values import CaseSpectra
from fowtio.results.dataset import response_rows
from fowtio.results.description import ModelDescription
from fowtio.results.omitted_physics import OmittedPhysics
from fowtio.results.point_result import LineShapes, ModeValues, PointResult, StaticMooring
from fowtio.results.study_results import StudyResults
from fowtio.study.study_file import Commission
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.current import Current, WavesOnCurrent
from fowtio_model.environment.sea import SeaState
from fowtio_model.loads.line_tension import CableLoads
from fowtio_model.loads.statistics import ESTIMATES, STATISTIC_KEYS, Statistics
from fowtio_model.turbine.aero.aerodynamics import Parked

QTF_FILE = "second_order.12d"
STORED_CLASSES = by_name(
    *(StudyResults, CaseResult, PointResult, ModelDescription, Alert, OmittedPhysics),
    *(LoadCase, Operation, SeaState, WavesOnCurrent, Current, Parked, Shutdown, Settings),
    *(Statistics, Correction, Nonlinearity, CableLoads, StaticMooring, LineShapes, ModeValues),
    *(Table, Column, Rows, Commission),
)
"""Their names and those of their fields are a part of the format."""


def variant_file(name: str) -> str:
    """Return the file of a variant's results, relative to the folder of the study's."""
    return f"variants/{safe_name(name)}/results.nc"


def write_study_netcdf(results: StudyResults, path: Path, **attributes: str) -> None:
    """Write results with further `attributes`, and with one load case in memory at a time."""
    record = pack(_as_stored(results), results.provenance.completed().without_folders)
    text = "for load_results of fowtio"
    data = results.dataset(outline=True).assign(
        {name: variable(f"{name}_byte", record[key], text) for key, name in RECORD.items()}
    )
    data = data.assign_attrs(omitted_physics=json.dumps(plain(results.omitted_physics)))
    rows = () if results.read_data else response_rows(data, results.case_results)
    write_netcdf(path, data.assign_attrs(attributes), rows)


def _as_stored(results: StudyResults) -> StudyResults:
    """Return results that know all their values, and name no file."""
    description = results.description
    if description.commission:
        description = replace(description, commission=replace(description.commission, logo=None))
    names = "cases", "settings", "point_results", "omitted_physics"
    known = {name: getattr(results, name) for name in names}
    return replace(
        results,
        case_results=tuple(item.detached() for item in results),
        variants={name: _as_stored(variant) for name, variant in results.variants.items()},
        known=known | {"description": description},
    )


def load_results(path: str | Path) -> StudyResults:
    """Read back the results that `write_results` or `fowtio run` has written.

    Parameters
    ----------
    path : str or Path
        The folder of the results, or its file `results.nc`.

    Returns
    -------
    StudyResults
        As they were written, with their variants, but without the model. Files of fowtio 1.1.0 and
        earlier have RAOs, spectra, the statistics of the channels and the alerts.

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
    data = read_results(file, with_record=True)
    if (results := _of_record(data, file)) is None:
        results = _of_variables(data)
    variants = {
        name: _reading(variant, _VariantData(file.absolute().parent / variant_file(name), variant))
        for name, variant in results.variants.items()
    }
    data = data.drop_vars(RECORD.values(), errors="ignore")
    return replace(_reading(results, partial(xr.Dataset.copy, data)), variants=variants)


def _of_record(data: xr.Dataset, file: Path) -> StudyResults | None:
    """Return the packed results; None if the file has none that belong to its variables."""
    if not set(RECORD.values()) <= set(data.variables):
        return None
    try:
        results = unpack({key: data[name].values for key, name in RECORD.items()}, STORED_CLASSES)
        if _belongs_to(results, data):
            provenance = _provenance(data, file.absolute().parent)
            for part in (results, *results.variants.values()):
                part.known["provenance"] = provenance
            return results
    except DAMAGED:
        pass
    log.warning(f"{file} was changed, or is from a later release; only its variables are read")
    return None


def _provenance(data: xr.Dataset, folder: Path) -> Provenance:
    provenance = Provenance.from_json(data.attrs["provenance"])
    # A new report cannot write these files again. As its inputs, they stay in the folder.
    inputs = [*folder.glob(f"{USED_INPUTS}/**/*"), folder / EXPLORER, folder / QTF_FILE]
    provenance.log.named.update(inputs)
    return provenance


def _belongs_to(results: StudyResults, data: xr.Dataset) -> bool:
    """Return whether a dataset has the load cases and the standard deviations of results."""
    std = results.statistics.select(data["channel"].values.tolist()).std
    return np.array_equal(std, data["std"].values, equal_nan=True)


class _VariantData:
    """Reads the file of a variant when its large arrays are first needed."""

    def __init__(self, file: Path, results: StudyResults) -> None:
        self.file, self.results = file, results
        self.data: xr.Dataset | None = None

    def __call__(self) -> xr.Dataset:
        if self.data is None:
            data = read_results(self.file)
            if not _belongs_to(self.results, data):
                raise FormatError(self.file, hint="It is from another run; load the results again.")
            self.data = data
        return self.data


def _reading(results: StudyResults, read: Callable[[], xr.Dataset]) -> StudyResults:
    """Return results that take their large arrays from the dataset which `read` returns."""
    items = (
        replace(
            item,
            read_data=partial(_case_data, read, k),
            read_spectra=partial(_spectra, read, k, list(item.statistics)),
        )
        for k, item in enumerate(results)
    )
    return replace(results, case_results=tuple(items), read_data=read).with_alerts(results.alerts)


def _case_data(read: Callable[[], xr.Dataset], index: int) -> xr.Dataset:
    """Return one load case without the frequencies, headings and channels that only others have."""
    case = read().isel(case=index)
    case = case.isel(
        frequency=np.isfinite(case["frequency"].values),
        heading=np.isfinite(case["heading"].values),
        channel=np.isfinite(case["mean"].values),
    )
    for name in ("frequency", "heading"):
        if name not in case.indexes:
            case = case.set_xindex(name)
    return case


def _spectra(read: Callable[[], xr.Dataset], index: int, channels: list[str]) -> CaseSpectra:
    """Return the large arrays of a load case, in the order of its own `channels`."""
    case = _case_data(read, index).sel(channel=channels)

    def per_radian(name: str) -> np.ndarray:
        return case[name].values / (2 * np.pi)

    return CaseSpectra(
        omega=2 * np.pi * case["frequency"].values,
        heading=np.radians(case["heading"].values),
        wave_spectrum=per_radian("wave_psd"),
        wind_spectrum=per_radian("wind_psd"),
        turbulence_spectra=np.vstack([per_radian("lateral_psd"), per_radian("gradient_psd")]),
        to_wave=case["rao"].values,
        to_wind=case["rao_wind"].values,
        to_lateral=case["rao_lateral"].values,
        to_gradients=case["rao_gradient"].values,
        from_waves=per_radian("psd_waves"),
        from_wind=per_radian("psd_wind"),
    )


def _of_variables(data: xr.Dataset) -> StudyResults:
    """Return the results that the variables and attributes of a file hold."""
    storms = _from_json(OmittedPhysics, data.attrs.get("omitted_physics", "[]"))
    items = []
    for index, name in enumerate(data["case"].values.tolist()):
        case = _case_data(lambda: data, index)
        periods = case["period"].isel(operating_point=int(case["case_operating_point"]))
        known = {
            "natural_frequencies": (2 * np.pi / periods).dropna("mode").to_series().to_dict(),
            "has_wind": bool(case["wind_psd"].any()),
            "omitted_physics": next((storm for storm in storms if storm.case == name), None),
        }
        items.append(CaseResult(name=name, all_statistics=_statistics(case), known=known))
    alerts = _from_json(Alert, data.attrs["alerts"])
    return StudyResults(case_results=tuple(items), alerts=alerts, known={"omitted_physics": storms})


def _statistics(case: xr.Dataset) -> Statistics:
    """Return the statistics of a load case from its variables; what these lack is NaN."""
    unknown = np.full(case.sizes["channel"], np.nan)
    column = {name: case[key].values for name, key in STATISTIC_KEYS.items()}
    errors = (f"{STATISTIC_KEYS[name]}_standard_error" for name in ESTIMATES)
    variance = column["std"] ** 2
    second_moment = np.nan_to_num(variance / column["zero_crossing_period"] ** 2)
    return Statistics(
        names=tuple(case["channel"].values.tolist()),
        units=tuple(case["unit"].values.tolist()),
        duration=float(case.attrs["statistics_duration"]),
        mean=column["mean"],
        moments=np.column_stack([variance, unknown, second_moment, unknown]),
        equivalent_range=column["equivalent_range"],
        extreme=column["maximum"] - column["mean"],
        extreme_below=column["mean"] - column["minimum"],
        nonlinearity=unknown,
        skewness=column["skewness"],
        kurtosis=column["kurtosis"],
        standard_error=np.column_stack([case[key].values for key in errors]),
        range_factor=unknown,
        periodic_moments=np.column_stack([unknown] * 4),
        periodic_extremes=np.column_stack([unknown] * 2),
    )


def _from_json[T](kind: Callable[..., T], text: str) -> tuple[T, ...]:
    """Return the dataclasses of a JSON list, ignoring the keys that a later release has added."""
    known = signature(kind).parameters

    def fields(stored: dict[str, Any]) -> dict[str, Any]:
        values = {key: value for key, value in stored.items() if key in known}
        return {key: tuple(x) if isinstance(x, list) else x for key, x in values.items()}

    return tuple(kind(**fields(stored)) for stored in json.loads(text))
