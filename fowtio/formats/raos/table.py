"""The RAOs of a results file on one grid of periods, with the facts that a recipient needs."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import numpy as np
from numpy.typing import ArrayLike

from fowtio.errors import FormatError
from fowtio.formats.format import span
from fowtio.formats.results import read_results
from fowtio.lazy import xr
from fowtio_model.catalogue import channel_index
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.loads.rao_grid import SolvedRaos, common_frequencies
from fowtio_model.names import suggestion

MOTIONS = tuple(f"Ptfm{dof.title()}" for dof in PLATFORM_DOFS)
_ROUNDING = 1e-6  # relative; a typed period at the end of the solved range is within it
_SAME_PERIOD = 1e-5  # relative; files have seven digits
_MERGED = 1.1e-3  # relative; readers of .4 files may match periods within 0.1 %
_MISSED = 0.1  # of the peak of an RAO; a larger error between the user's periods gives a note
_TURNED = np.radians(2.0)  # a mean yaw that moves 3.5 % of the surge into sway


@dataclass(frozen=True, eq=False, kw_only=True)
class CaseRaos:
    """The RAOs of one load case.

    Attributes
    ----------
    conditions : str
        The wind and the sea, on which the linearised drag and turbine depend.
    doubts : tuple of str
        The errors of the analysis, and its warning of an unresolved resonance.
    heading : (headings,) array
        Directions of propagation [deg].
    values : (headings, periods, channels) complex array
        In SI units per metre of wave amplitude; NaN for a channel that this load case lacks.
    mean_position : (6,) array
        Means of the `MOTIONS` [m, rad].
    """

    name: str
    conditions: str
    doubts: tuple[str, ...]
    heading: np.ndarray
    values: np.ndarray
    mean_position: np.ndarray

    @property
    def description(self) -> str:
        """The conditions, the mean position and the doubts."""
        x, y, z = self.mean_position[:3].round(2) + 0.0  # the sum removes the sign of zero
        roll, pitch, yaw = np.degrees(self.mean_position[3:]).round(2) + 0.0
        position = f"mean offset {x:g} {y:g} {z:g} m, mean angles {roll:g} {pitch:g} {yaw:g} deg"
        return "; ".join([self.conditions, position, *self.doubts])


@dataclass(frozen=True, eq=False, kw_only=True)
class RaoTable:
    """The RAOs of load cases at common periods.

    Attributes
    ----------
    path : Path
        The results file.
    study, source : str
        The name of the study with any variant, and a sentence on what made the results.
    point : (3,) array or None
        The point whose translations are PtfmSurge, PtfmSway and PtfmHeave [m]; None if unknown.
    periods : (periods,) array
        Ascending wave periods [s].
    notes : tuple of str
        What the user should know about the table.
    """

    path: Path
    study: str
    source: str
    point: np.ndarray | None
    periods: np.ndarray
    channels: tuple[str, ...]
    units: tuple[str, ...]
    cases: tuple[CaseRaos, ...]
    notes: tuple[str, ...]

    @property
    def extent(self) -> str:
        """The load cases, headings and periods in words."""
        headings = np.unique(np.concatenate([case.heading for case in self.cases]))
        return (
            f"load cases: {', '.join(case.name for case in self.cases)};"
            f" headings: {len(headings)}, {span(headings, 'deg')};"
            f" periods: {len(self.periods)}, {span(self.periods, 's')}"
        )


def rao_table(
    path: Path,
    *,
    case: str | Sequence[str] = (),
    channel: str | Sequence[str] = (),
    periods: ArrayLike | None = None,
    point: ArrayLike | None = None,
    motions_only: bool = False,
) -> RaoTable:
    """Return the RAOs in a results file at common periods.

    Parameters
    ----------
    case, channel : str or sequence of str
        Names of the load cases and of the channels; by default all.
    periods : (periods,) array, optional
        Wave periods [s]. By default they are the solved ones within the range of the hydrodynamic
        coefficients; see `common_frequencies`.
    point : (3,) array, optional
        ElastoDyn's reference point [m], for a file that does not state it.
    motions_only : bool
        The channels are those of the `MOTIONS` that are not locked, and the default periods
        differ by more than 0.1 %.

    Raises
    ------
    FormatError
        The file lacks a load case or a channel, or a period was not solved.
    """
    data = read_results(path)
    if not {"rao", "hydro_frequency"} <= data.variables.keys():
        hint = "Convert the results.nc that fowtio run writes for a single floater"
        raise FormatError(path, None, "the RAOs of one floater", "other results", hint)
    data = data.isel(case=_case_indices(path, data, case))
    means = data["mean"].reindex(channel=list(MOTIONS)).fillna(0.0).values
    if motions_only and not (channel := [name for name in MOTIONS if name in data["channel"]]):
        raise FormatError(path, None, "platform motions", "none", "Write a CSV table instead")
    data = data.isel(channel=_channel_indices(path, data, channel))
    rows = [data.isel(case=k) for k in range(data.sizes["case"])]
    solved = [_solved(row) for row in rows]

    if periods is None:
        omega = _default_frequencies(path, data, solved)
        omega = _apart(omega) if motions_only else omega
    else:
        omega = _given_frequencies(path, periods, solved)
    cases = tuple(
        CaseRaos(
            name=row["case"].item(),
            conditions=_conditions(row),
            doubts=tuple(dict.fromkeys(_doubts(row))),
            heading=row["heading"].dropna("heading").values,
            values=np.where(np.isfinite(row["mean"].values), raos.at(omega[::-1]), np.nan),
            mean_position=mean,
        )
        for row, raos, mean in zip(rows, solved, means, strict=True)
    )
    notes = [note for item in cases for note in _case_notes(item)]
    if periods is not None:
        notes += _missed_peak(data, solved, omega)
    return RaoTable(
        path=path,
        study=f"{Path(str(data.attrs.get('study'))).stem} {data.attrs.get('variant', '')}".strip(),
        source=_source(data),
        point=_reference_point(path, data, point),
        periods=2 * np.pi / omega[::-1],
        channels=tuple(data["channel"].values.tolist()),
        units=tuple(data["unit"].values.tolist()),
        cases=cases,
        notes=tuple(notes),
    )


def _as_list(names: str | Sequence[str]) -> list[str]:
    return [names] if isinstance(names, str) else list(dict.fromkeys(names))


def _case_indices(path: Path, data: xr.Dataset, wanted: str | Sequence[str]) -> list[int]:
    names = data["case"].values.tolist()
    for name in _as_list(wanted):
        if name not in names:
            raise FormatError(path, hint=f"It has no load case {name!r}; {suggestion(name, names)}")
    return [names.index(name) for name in _as_list(wanted) or names]


def _channel_indices(path: Path, data: xr.Dataset, wanted: str | Sequence[str]) -> list[int]:
    names = data["channel"].values.tolist()
    try:
        indices = [channel_index(name, names) for name in _as_list(wanted)]
    except KeyError as error:
        raise FormatError(path, hint=error.args[0]) from None
    return list(dict.fromkeys(indices or range(len(names))))


def _solved(row: xr.Dataset) -> SolvedRaos:
    """Return the RAOs of one load case without padding, and with zeros for channels it lacks."""
    row = row[["rao"]].isel(
        heading=np.isfinite(row["heading"].values), frequency=np.isfinite(row["frequency"].values)
    )
    values = row["rao"].transpose("heading", "frequency", "channel").values
    omega = 2 * np.pi * row["frequency"].values
    return SolvedRaos(omega, np.nan_to_num(values), tuple(row["unit"].values.tolist()))


def _solved_range(solved: Sequence[SolvedRaos]) -> tuple[float, float]:
    """Return the range of frequencies [rad/s] that all load cases cover."""
    return max(raos.omega[0] for raos in solved), min(raos.omega[-1] for raos in solved)


def _default_frequencies(path: Path, data: xr.Dataset, solved: Sequence[SolvedRaos]) -> np.ndarray:
    """Return ascending frequencies [rad/s] at which the excitation is not extrapolated."""
    low, high = _solved_range(solved)
    first, last = data["hydro_frequency"].values[[0, -1]]
    low, high = max(low, first * (1 - _ROUNDING)), min(high, last * (1 + _ROUNDING))
    omega = common_frequencies(solved, low, high)
    if not len(omega):
        expected = f"frequencies in the range of the coefficients, {first:g} to {last:g} rad/s"
        raise FormatError(path, None, expected, "none", "Give the periods with --periods")
    return omega


def _apart(omega: np.ndarray) -> np.ndarray:
    """Return ascending frequencies without those that other programs take for their neighbour."""
    kept = [omega[0]]
    for value in omega[1:]:
        if value > (1 + _MERGED) * kept[-1]:
            kept.append(value)
    return np.array(kept)


def _given_frequencies(path: Path, periods: ArrayLike, solved: Sequence[SolvedRaos]) -> np.ndarray:
    """Return the ascending frequencies [rad/s] of the user's periods [s]."""
    low, high = _solved_range(solved)
    shortest, longest = 2 * np.pi / high, 2 * np.pi / low
    periods = np.unique(np.asarray(periods, dtype=float))
    is_solved = (periods >= shortest * (1 - _ROUNDING)) & (periods <= longest * (1 + _ROUNDING))
    if not (len(periods) and is_solved.all()):
        expected = f"periods within the solved range, {shortest:.4g} to {longest:.4g} s"
        found = ", ".join(f"{period:g} s" for period in periods[~is_solved]) or "none"
        hint = "Change --periods, or run the study with other FreqMin and FreqMax"
        raise FormatError(path, None, expected, found, hint)
    periods = periods[np.diff(periods, prepend=0.0) > _SAME_PERIOD * periods]
    return 2 * np.pi / periods[::-1]


def _missed_peak(data: xr.Dataset, solved: Sequence[SolvedRaos], omega: np.ndarray) -> list[str]:
    """Return a note if a program that interpolates between the frequencies would miss an RAO."""
    errors = [raos.lost_on(omega) for raos in solved]
    worst = int(np.argmax([error.max() for error in errors]))
    if (error := errors[worst].max()) <= _MISSED:
        return []
    frequency, channel = np.unravel_index(errors[worst].argmax(), errors[worst].shape)
    period = 2 * np.pi / solved[worst].omega[frequency]
    return [
        f"the periods are too far apart for {data['channel'].values[channel]} in"
        f" {data['case'].values[worst].item()!r}: straight lines between them miss its RAO at"
        f" {period:.4g} s by {100 * error:.0f} % of its peak. Add periods there, or omit --periods"
    ]


def _case_notes(case: CaseRaos) -> Iterator[str]:
    """Yield notes on the doubts about a load case, and on its mean yaw."""
    yield from (f"in {case.name!r}, {text}" for text in case.doubts)
    if abs(yaw := case.mean_position[5]) > _TURNED:
        yield (
            f"the platform has a mean yaw of {np.degrees(yaw):.1f} deg in {case.name!r}; its"
            " translations and the headings refer to the fixed axes, not to those of the hull"
        )


def _doubts(row: xr.Dataset) -> Iterator[str]:
    """Yield what the alerts of a load case mean for its RAOs."""
    for alert in json.loads(row.attrs["alerts"]):
        if alert["states"] and row["case"].item() not in alert["states"]:
            continue
        if alert["severity"] == "error":
            yield f"the RAOs must not be used, because of this error: {alert['message']}"
        elif alert["code"] == "unresolved_resonance":
            yield "the analysis did not resolve every resonance (increase NFreq)"


def _conditions(row: xr.Dataset) -> str:
    """Return the wind and the sea of a load case in words."""
    wind = f"wind {row['case_wind_speed'].item():g} m/s, turbulence {row['case_turbulence'].item()}"
    if row["sea_kind"].item() == "regular":
        height = row["significant_height"].item() / np.sqrt(2)  # of the same variance
        return f"{wind}, regular wave, H {height:g} m, T {row['wave_peak_period'].item():g} s"
    sea = [f"sea {row['sea_kind'].item()}"]
    for label, name, unit in (("Hs", "significant_height", "m"), ("Tp", "wave_peak_period", "s")):
        if np.isfinite(value := row[name].item()):
            sea.append(f"{label} {value:g} {unit}")
    return ", ".join([wind, *sea])


def _source(data: xr.Dataset) -> str:
    """Return the version, the study with its changed values, and the time of the analysis."""
    facts = data.attrs
    time, _, _ = str(facts.get("history", "")).partition(" ")
    changes = json.loads(facts.get("provenance", "{}")).get("changes", {})
    changed = "".join(f" with {name} = {value}," for name, value in changes.items())
    variant = f" variant {facts['variant']}" if "variant" in facts else ""
    return (
        f"{facts['source']}, study {facts.get('study')} ({facts.get('title')}),{variant}{changed}"
        f" deck {facts.get('deck')}, solved {time}, water depth {facts['water_depth']:g} m"
    )


def _reference_point(path: Path, data: xr.Dataset, given: ArrayLike | None) -> np.ndarray | None:
    """Return the point of the platform's translations [m]: that of the file, or else the user's."""
    stated = data.attrs.get("reference_point")
    if given is None:
        return None if stated is None else np.asarray(stated, dtype=float)
    point = np.asarray(given, dtype=float)
    if point.shape != (3,) or not np.isfinite(point).all():
        raise FormatError(path, None, "a --point with x, y and z", str(given))
    if stated is not None and not np.allclose(point, stated, atol=1e-3):
        expected = "no --point, because the file states it: {:g} {:g} {:g} m".format(*stated)
        hint = "The option does not move the RAOs to another point"
        raise FormatError(path, None, expected, "{:g} {:g} {:g} m".format(*point), hint)
    return point
