"""The wind for which TurbSim made the field of a record.

It is better evidence than the field, which is one sample of it, and than the hub channel, whose σ
InflowWind lowers by interpolating between grid points.
"""

from __future__ import annotations

from dataclasses import replace
from math import isclose
from pathlib import Path

from fowtio.alerts import first_few
from fowtio.errors import FormatError
from fowtio.formats.deck.inflowwind import InflowWind
from fowtio.formats.openfast.turbsim_text import NominalWind, read_nominal_wind
from fowtio.validation.inference.conditions import (
    ASSUMED,
    CHANNELS,
    INPUT_FILES,
    TURBSIM_INPUT,
    TURBSIM_SUMMARY,
    WIND_FIELD,
    RecordConditions,
    WindOfRecord,
)
from fowtio_model.reuse import shared_results

_SUFFIXES = (".sum", ".inp", ".in", ".ipt")  # of files whose name does not tie them to a field
_SAME_SPEED = 0.04  # relative; this tells 11.4 from 12 m/s


def with_turbsim(
    conditions: RecordConditions, hub_height: float, inflow: InflowWind | None = None
) -> RecordConditions:
    """Return the conditions with the wind of TurbSim's summary or input, if there is one that fits.

    `inflow` names the wind field, which need not exist. Without it, TurbSim's files may have the
    name of the record. A file that cannot be read, or that does not fit, gets a remark.
    """
    measured = None if conditions.origins["wind"] == ASSUMED else conditions.wind
    field = conditions.file if inflow is None else inflow.field
    if field is None or (inflow is None and not (measured and measured.std)):
        return conditions

    named, remarks = _read_all([f for f in _files_in(field.parent) if f.stem == field.stem])
    if named:
        nominal = named[0]
        if measured and not _fits(nominal, measured, hub_height, is_named=True):
            evidence = "wind field" if measured.field else "record"
            remark = (
                f"{nominal.path.name} is not used, because it gives"
                f" {nominal.speed_at(hub_height):.3g} m/s with σ = {nominal.std:.2g} m/s, but the"
                f" {evidence} has {measured.speed:.3g} and {measured.std:.2g} m/s."
            )
            return _with_remarks(conditions, remark)
        return _with_nominal(conditions, nominal, hub_height, inflow)
    if remarks or measured is None:
        return _with_remarks(conditions, *remarks)

    # No name ties a file to this wind, so one is used only if all that fit say the same.
    folders = dict.fromkeys([field.parent, conditions.file.parent])
    folders |= dict.fromkeys(sorted(conditions.file.parent.glob("[Ww]ind*/")))
    files = [f for folder in folders for f in _files_in(folder) if f.suffix.lower() in _SUFFIXES]
    others, _ = _read_all(files)
    fitting = [n for n in others if _fits(n, measured, hub_height, is_named=False)]
    if not fitting:
        return conditions
    if not all(_are_alike(fitting[0], other, hub_height) for other in fitting):
        names = first_few(nominal.path.name for nominal in fitting)
        remark = f"TurbSim's files are not used, because several different ones fit: {names}."
        return _with_remarks(conditions, remark)
    remark = (
        f"The wind conditions are taken from {fitting[0].path.name}, because its speed and σ fit."
    )
    return _with_nominal(_with_remarks(conditions, remark), fitting[0], hub_height, inflow)


def _files_in(folder: Path) -> list[Path]:
    return sorted(folder.glob("*.*"))


def _read_all(files: list[Path]) -> tuple[list[NominalWind], list[str]]:
    """Return the winds of TurbSim's files among some files, and remarks on unreadable ones.

    Summaries come first: they are written with the field, whereas an input may be edited later.
    """
    winds, remarks = [], []
    for file in filter(Path.is_file, files):
        try:
            winds.append(_read(file, file.stat().st_mtime_ns))
        except FormatError as error:
            remarks.append(f"A file of TurbSim is not used: {str(error).rstrip('.')}.")
    return sorted(filter(None, winds), key=lambda wind: not wind.is_summary), remarks


@shared_results(4096)
def _read(file: Path, modified: int) -> NominalWind | None:
    """Read a file once for all records of its folder, unless it has been modified."""
    return read_nominal_wind(file)


def _fits(nominal: NominalWind, measured: WindOfRecord, hub_height: float, is_named: bool) -> bool:
    """Whether a field or a record can be a sample of a nominal wind.

    A record may cover only a part of its field, with another mean. That is accepted only if the
    file `is_named` like the field or the record.
    """
    speed = nominal.speed_at(hub_height)
    may_be_a_part = is_named and not measured.field
    allowed = measured.mean_scatter(speed) if may_be_a_part else _SAME_SPEED * speed
    has_mean = abs(measured.speed - measured.excess - speed) <= allowed
    return has_mean and measured.can_have_std(nominal.std)


def _are_alike(first: NominalWind, second: NominalWind, hub_height: float) -> bool:
    """Whether two files, such as those of two seeds, ask for the same wind."""
    return (
        isclose(first.speed_at(hub_height), second.speed_at(hub_height), rel_tol=0.002)
        and isclose(first.std, second.std, rel_tol=0.01)
        and isclose(first.shear, second.shear, abs_tol=0.01)
    )


def _with_remarks(conditions: RecordConditions, *remarks: str) -> RecordConditions:
    return replace(conditions, remarks=(*conditions.remarks, *remarks))


def _with_nominal(
    conditions: RecordConditions, nominal: NominalWind, hub_height: float, inflow: InflowWind | None
) -> RecordConditions:
    """Return the conditions with the speed, turbulence and shear of a nominal wind."""
    origins = dict(conditions.origins)
    wind = replace(
        conditions.wind or WindOfRecord(),
        speed=nominal.speed_at(hub_height),
        nominal_speed=nominal.speed,
        excess=0.0,
        std=nominal.std,
        duration=None,
        shear=round(nominal.shear, 3),
        spacing=nominal.spacing,
    )
    is_measured = origins["wind direction"] == CHANNELS or origins.get("turbulence") == WIND_FIELD
    if inflow and not (is_measured and conditions.wind):
        wind = replace(wind, heading=inflow.heading + nominal.heading)
        origins["wind direction"] = INPUT_FILES
    origins["wind"] = origins["wind shear"] = INPUT_FILES
    origins["turbulence"] = TURBSIM_SUMMARY if nominal.is_summary else TURBSIM_INPUT
    return replace(conditions, wind=wind, released="", origins=origins)
