"""The study that compares a model with records in their own conditions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import count, product
from math import remainder, tau
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import first_few
from fowtio.analysis.load_case import Operation
from fowtio.analysis.load_case_points import steady_case
from fowtio.analysis.model import Model
from fowtio.atomic import path_inside, write_file
from fowtio.errors import FowtioError, ModelError
from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.openfast.output import primary_file
from fowtio.formats.series.record import RecordSetup, read_record
from fowtio.formats.text import find_paths
from fowtio.progress import ProgressBar, log
from fowtio.report.file_list import listed_files
from fowtio.study import load_cases
from fowtio.study.building.model import read_model
from fowtio.study.building.source import source_of
from fowtio.study.folder import is_of_trim, is_old_copy
from fowtio.study.operability import why_no_operation
from fowtio.study.references import REFERENCE_TABLES, Reference
from fowtio.study.schemas.writing import EditedFile, text_by_schema
from fowtio.study.study_file import STUDY_FILE, Study, load
from fowtio.validation.inference.conditions import (
    ASSUMED,
    CHANNELS,
    IRREGULAR,
    REGULAR,
    STILL,
    TURBULENCE_ORIGINS,
    WHITE_NOISE,
    RecordConditions,
    SeaOfRecord,
    WindOfRecord,
)
from fowtio.validation.inference.files import find_records
from fowtio.validation.inference.from_channels import TELLING_CHANNELS, channel_conditions
from fowtio.validation.inference.from_inputs import with_inputs
from fowtio.validation.inference.from_turbsim import with_turbsim
from fowtio.validation.inference.names import case_names, common_start
from fowtio.validation.results import NotCompared
from fowtio_model.catalogue import definition
from fowtio_model.timeseries.recognition import turbulence_class

_ASSUMPTIONS = {
    "waves": "still water",
    "wave heading": "waves along x",
    "wave spreading": "long-crested waves",
    "current": "the current of the model",
    "wind": "no wind",
    "turbulence": "the turbulence of the hub channel (probably too low)",
    "wind direction": "wind along x",
    "wind shear": "the wind shear of the model",
    "yaw error": "no yaw error",
    "rotor state": "the state of the rotor",
    "blade pitch": "the pitch of the parked blades",
}
_OF_WIND = ("wind", "turbulence", "wind direction", "wind shear")
_SEA_NAMES = {
    STILL: "still water",
    REGULAR: "regular waves",
    WHITE_NOISE: "white noise",
    IRREGULAR: "irregular waves",
}


@dataclass(frozen=True, eq=False)
class InferredCase:
    """The seeds of one load case, or one decay test, with their mean sea and wind."""

    name: str
    records: tuple[RecordConditions, ...]
    sea: SeaOfRecord
    wind: WindOfRecord

    @property
    def kind(self) -> str:
        """What was recognised, such as "white noise" or "decay of PtfmHeave"."""
        decays = self.records[0].decays
        return f"decay of {' and '.join(decays)}" if decays else _SEA_NAMES[self.sea.kind]

    @property
    def turbulence(self) -> str | float | None:
        """The IEC class that fits an operating turbine's wind, or else the intensity."""
        wind, first = self.wind, self.records[0]
        if not wind.std:
            return None
        iec_class = turbulence_class(wind.speed, wind.std, wind.duration)
        return iec_class if iec_class and first.parked is None else _rounded(wind.std / wind.speed)

    @property
    def yaw_error(self) -> float:
        """Angle from the nacelle axis to the wind [rad]."""
        nacelle = self.records[0].nacelle_yaw
        return 0.0 if nacelle is None else remainder(self.wind.heading - nacelle, tau)

    @property
    def origins(self) -> dict[str, str]:
        """The source of each relevant condition by name: input files, channels or an assumption."""
        without_effect = []
        if self.sea.kind == STILL:
            without_effect += ["wave heading", "wave spreading"]
        if not self.wind.speed:
            without_effect += ["wind direction", "wind shear", "yaw error"]
        if not self.wind.speed and not _speed_columns(self.records[0]):
            without_effect.append("rotor state")
        if not self.wind.std:
            without_effect.append("turbulence")
        if self.records[0].parked is None or (self.records[0].decays and not self.wind.speed):
            without_effect.append("blade pitch")
        of_wind = _with_best_wind(self.records)[0].origins
        known = {**self.records[0].origins, **{n: of_wind[n] for n in _OF_WIND if n in of_wind}}
        return {n: known[n] for n in _ASSUMPTIONS if n in known and n not in without_effect}

    @property
    def assumptions(self) -> dict[str, str]:
        """What was assumed, by the name of the condition."""
        # InflowWind interpolates the hub channel between grid points, which lowers its σ.
        return {
            name: _ASSUMPTIONS[name]
            for name, origin in self.origins.items()
            if origin == ASSUMED or (name, origin) == ("turbulence", CHANNELS)
        }

    @property
    def known(self) -> frozenset[str]:
        """The conditions that are neither assumed nor estimated from the channels."""
        return frozenset(
            n for n, origin in self.origins.items() if origin not in (ASSUMED, CHANNELS)
        )

    @property
    def remarks(self) -> tuple[str, ...]:
        """The remarks on the input files of all seeds."""
        return tuple(dict.fromkeys(text for record in self.records for text in record.remarks))


@dataclass(frozen=True, eq=False)
class InferredStudy:
    """The study that was written for records, its load cases, and the records that it lacks."""

    study: Study
    cases: tuple[InferredCase, ...]
    not_compared: tuple[NotCompared, ...]
    passed_over: tuple[Path, ...]


def infer_study(
    original: Study,
    paths: Sequence[str | Path],
    folder: Path,
    *,
    discard: float | None = None,
    tolerance: float = Reference.tolerance,
) -> InferredStudy:
    """Write a study into a folder, with the model of `original` and load cases from time series.

    Parameters
    ----------
    paths : sequence of path
        Files and folders; see `find_records`.
    discard : float, optional
        Initial transient of each record [s].
    tolerance : float
        Allowed relative error.

    Raises
    ------
    FowtioError
        The model cannot be built, or no record can be used.
    """
    files, passed_over = find_records(paths, original.channels)
    cases, not_compared = _inferred_cases(original, files, discard)
    text = _study_text(original, _study_values(cases, folder, tolerance), folder)
    path = _write_beside_edits(folder, f"{original.path.stem}_records", text)
    # The records replace the load cases, but not the options that the original may have lost.
    cut_short = tuple(alert for alert in original.alerts if alert.code == "incomplete_study")
    study = replace(load(path), alerts=cut_short)
    return InferredStudy(study, tuple(cases), tuple(not_compared), tuple(passed_over))


def record_values(study: Study, location: Path) -> tuple[dict[str, Any], list[str]]:
    """Return the load cases and references of the records below a folder, by the keys of a study.

    The second result has a note on each load case and on each record that is left out.

    Raises
    ------
    FowtioError
        The model cannot be built, or no record can be used.
    """
    files = [f for f in find_records([location], study.channels).records if not is_of_trim(f)]
    current = [file for file in files if not is_old_copy(file, location)] or files
    cases, not_compared = _inferred_cases(study, current, discard=None)
    notes = [f"left out as an old copy: {file}" for file in files if file not in current]
    for case in cases:
        names = first_few(record.file.name for record in case.records)
        assumed = f"; assumed: {', '.join(case.assumptions.values())}" if case.assumptions else ""
        notes.append(f"{case.name}: {case.kind} in {names}{assumed}")
    notes += [f"left out: {record}" for record in not_compared]
    return _study_values(cases, study.path.parent, Reference.tolerance), notes


def _inferred_cases(
    original: Study, files: Sequence[Path], discard: float | None
) -> tuple[list[InferredCase], list[NotCompared]]:
    """Return the load cases of some records, and the records that are unusable."""
    original.require_one_floater()
    model = read_model(replace(original, cases=(steady_case(0.0),)))

    usable: dict[str, RecordConditions] = {}  # by the digest of the channels, to find duplicates
    not_compared = []
    bar = ProgressBar("%d of %d records read", 0, len(files))
    for file in files:
        log.info(str(bar))
        try:
            conditions = _conditions(file, original, model, discard)
            first = usable.setdefault(conditions.response, conditions)
            if first is not conditions:
                log.warning(f"{file} is left out, because it repeats {first.file}.")
        except FowtioError as error:
            not_compared.append(NotCompared((file,), error))
        bar.advance()
    if not usable:
        raise ModelError("\n".join(["no record can be compared.", *map(str, not_compared)]))
    return _cases(list(usable.values())), not_compared


def _conditions(file: Path, study: Study, model: Model, discard: float | None) -> RecordConditions:
    """Infer the conditions of a record from its channels and from the input files beside it.

    ModelError is raised if waves or wind stay unknown, or if the model cannot operate in that wind.
    """
    if '"' in str(file):
        raise ModelError("a study cannot name a file with a quotation mark. Rename it")
    record = read_record(file, RecordSetup(channels=study.channels), TELLING_CHANNELS)
    conditions = replace(channel_conditions(record, model, discard), file=file)
    primary = primary_file(file)
    if primary:
        conditions = with_inputs(conditions, primary, model)
    else:
        conditions = with_turbsim(conditions, model.structure.hub_height)

    # The remarks, if there are any, say why the input files were not used.
    usual_remedy = f"Put the input files of the run beside it, with {file.stem}.fst as the primary"
    usual_remedy += " file, or give its load case in a study"
    remedy = " ".join(conditions.remarks) or usual_remedy
    if conditions.sea is None:
        raise ModelError(f"its waves are unknown without the channel Wave1Elev. {remedy}")
    if conditions.wind is None:
        raise ModelError(f"its wind is unknown without Wind1VelX and Wind1VelY. {remedy}")
    speed = _rounded(conditions.wind.speed)
    source = source_of(model)
    if speed and conditions.parked is None and not model.can_operate(Operation(speed)):
        deck = source.deck if source else None
        cause = why_no_operation(deck) if deck else ""
        raise ModelError(f"the model has no operating turbine at {speed:g} m/s. {cause}".strip())
    return conditions


def _cases(records: Sequence[RecordConditions]) -> list[InferredCase]:
    """Group the seeds of each condition into a load case; order these by wind speed and sea."""
    # The first record of a group gives its sea, so those whose input files were found come first.
    # They are recognised by their current, which is None for the others.
    groups = [[record] for record in sorted(records, key=lambda record: record.current is None)]
    # Two groups merge if the fraction `share` of their pairs of records is alike. All pairs must be
    # at first. The second pass is more lenient, because among many short seeds the two most extreme
    # ones often differ by more than the usual scatter.
    groups = _merged(groups, share=1.0)
    groups = _merged(groups, share=0.6)
    cases = sorted(map(_case, groups), key=lambda c: (c.wind.speed, c.sea.period, c.sea.height))
    files = [[record.file for record in case.records] for case in cases]
    names = case_names(files, [case.name for case in cases])
    return [replace(case, name=name) for case, name in zip(cases, names, strict=True)]


def _merged(groups: list[list[RecordConditions]], share: float) -> list[list[RecordConditions]]:
    """Join the groups of records that appear to be seeds of the same load case.

    All their runs must differ in waves and wind alone (`has_setup_of`). In at least the fraction
    `share` of the pairs of records, these must differ only by sampling scatter (`is_like`).
    """
    merged: list[list[RecordConditions]] = []
    for group in groups:
        for earlier in merged:
            pairs = list(product(earlier, group))
            alike = sum(a.is_like(b) for a, b in pairs)
            if alike >= share * len(pairs) and all(a.has_setup_of(b) for a, b in pairs):
                earlier.extend(group)
                break
        else:
            merged.append(list(group))
    return merged


def _case(records: Sequence[RecordConditions]) -> InferredCase:
    """Combine the seeds of one condition into a load case, with a name that describes it."""
    seas = [record.sea for record in records if record.sea]
    sea = replace(seas[0], height=np.sqrt(_mean([sea.height**2 for sea in seas], records)))
    best = _with_best_wind(records)
    winds = [record.wind for record in best if record.wind]
    wind = replace(
        winds[0],
        speed=_rounded(_mean([wind.speed for wind in winds], best)),
        std=np.sqrt(_mean([wind.std**2 for wind in winds], best)),
    )

    parked = records[0].parked
    if records[0].decays:
        name = f"decay {definition(records[0].decays[0]).label}"
    elif wind.speed:
        state = "operating" if parked is None else "idling" if parked.idling else "parked"
        name = f"{state} {wind.speed:.0f}" if wind.std else f"{state} {wind.speed:.3g} steady"
    elif sea.kind == REGULAR:
        name = f"regular T{sea.period:.3g}"
    elif sea.kind == IRREGULAR:
        name = f"waves Hs{sea.height:.2g}"
    else:
        name = _SEA_NAMES[sea.kind]
    return InferredCase(name, tuple(records), sea, wind)


def _with_best_wind(records: Sequence[RecordConditions]) -> list[RecordConditions]:
    """Return the seeds that have the best evidence of the turbulence."""
    origins = [record.origins.get("turbulence", CHANNELS) for record in records]
    best = min(origins, key=TURBULENCE_ORIGINS.index)
    return [record for record, origin in zip(records, origins, strict=True) if origin == best]


def _mean(values: Sequence[float], records: Sequence[RecordConditions]) -> float:
    """Return the mean of one value for each seed, weighted by the time after its transient."""
    return float(np.average(values, weights=[r.duration - r.discard for r in records]))


def _rounded(value: float | np.floating) -> float:
    return float(f"{value:.4g}")


def _study_values(cases: Sequence[InferredCase], folder: Path, tolerance: float) -> dict[str, Any]:
    """Return the load cases and references of a study in `folder`, by their keys."""
    stationary = [case for case in cases if not case.records[0].decays]
    decays = [row for case in cases for row in _decay_rows(case, folder)]
    # A sea with a `band` is white noise.
    band = next((case.sea.band for case in stationary if case.sea.band), None)
    rows = [_sea_columns(case, band, folder) | _wind_columns(case) for case in stationary]
    values: dict[str, Any] = {"cases": rows}
    if band:
        values["noise_low"], values["noise_high"] = map(_rounded, band)
    if stationary:
        values["references"] = [_reference_row(case, folder, tolerance) for case in stationary]
    if decays:
        values["decays"] = decays
    return values


def _decay_rows(case: InferredCase, folder: Path) -> list[dict[str, Any]]:
    """Return a row of DECAY TESTS for each motion that decays, with paths from `folder`."""
    record = case.records[0]
    wind = _wind_columns(case) if case.wind.speed else {}
    wind.pop("turbulence", None)
    wind |= _speed_columns(record)
    file = relative_path(record.file, folder)
    return [{"channel": channel, "file": file, **wind} for channel in record.decays]


def _study_text(original: Study, values: dict[str, Any], folder: Path) -> str:
    """Return the text of a study in `folder` with the original model and the `_study_values`."""
    values = values | {"cases": values["cases"] or [{"name": "still_water", "spectrum": "still"}]}
    if original.path == original.deck:  # a deck alone, without a study file to edit
        values["deck"] = relative_path(original.path, folder)
        return text_by_schema(STUDY_FILE, original.title, values)
    # Replace the load cases and references of the original file, but keep its table CHANNELS.
    file = EditedFile.for_folder(STUDY_FILE, original.path, folder)
    for item in (load_cases.LOAD_CASES, *load_cases.NOISE_BAND, *REFERENCE_TABLES):
        if item.key != "channels":
            file.remove(item)
    file.set_values(values)
    return file.text()


def _sea_columns(
    case: InferredCase, band: tuple[float, float] | None, folder: Path
) -> dict[str, Any]:
    """Return the name, waves and current of a row of LOAD CASES, with paths from `folder`.

    A study has only one `band` of white noise [Hz]. White noise in another band takes its spectrum
    from the records, as irregular waves without a deck do.
    """
    sea, first = case.sea, case.records[0]
    row: dict[str, Any] = {"name": case.name, "current": None, "current_heading": None}
    if first.current is not None and (primary := primary_file(first.file)):
        row["current"] = load_cases.STILL if first.current.still else relative_path(primary, folder)
    if sea.kind == STILL:
        return row | {"spectrum": "still"}
    if sea.deck is not None:
        return row | {"spectrum": relative_path(sea.deck, folder).as_posix()}
    row["heading"] = sea.heading
    if sea.kind == REGULAR:
        # The stored height is 4 σ, which is √2 times the height of a regular wave.
        height, period = _rounded(sea.height / np.sqrt(2)), _rounded(sea.period)
        return row | {"spectrum": "regular", "significant_height": height, "peak_period": period}
    if sea.band and band and np.allclose(sea.band, band, atol=0.005 * band[1]):
        return row | {"spectrum": "white_noise", "significant_height": _rounded(sea.height)}
    return row | {"spectrum": load_cases.FROM_REFERENCE}


def _wind_columns(case: InferredCase) -> dict[str, Any]:
    """Return the wind and the state of the turbine for a row of LOAD CASES."""
    wind, parked = case.wind, case.records[0].parked
    row: dict[str, Any] = {"wind_speed": wind.speed, "yaw_error": case.yaw_error}
    row["turbine"] = "operating"
    if wind.speed:
        row["turbulence"] = case.turbulence
        row["wind_heading"] = wind.heading
        row["shear"] = wind.shear
    if parked is not None:
        row["turbine"] = "idling" if parked.idling and wind.speed else "parked"
        # In calm air, an assumed pitch is not written, so the rotor stands as in the deck.
        speed = _speed_columns(case.records[0])
        if wind.speed or speed or "blade pitch" not in case.assumptions:
            row |= {"blade_pitch": parked.blade_pitch, "azimuth": parked.azimuth, **speed}
    return row


def _speed_columns(record: RecordConditions) -> dict[str, Any]:
    """Return the cells of a rotor with a given speed; none unless record or deck has one."""
    parked = record.parked
    if parked is None or not (parked.rotor_speed or record.turning_deck):
        return {}
    cells: dict[str, Any] = {"rotor_speed": parked.rotor_speed}
    return cells | {"turbine": "idling"} if parked.idling and parked.rotor_speed else cells


def _reference_row(case: InferredCase, folder: Path, tolerance: float) -> dict[str, Any]:
    """Return the row of REFERENCES for the records of a load case, with paths from `folder`."""
    row = {
        "case": case.name,
        "files": _file_list([record.file for record in case.records], folder),
        "discard": max(record.discard for record in case.records),
        "tolerance": tolerance,
    }
    if any(case.records[0].probe):
        row["probe"] = case.records[0].probe
    if case.records[0].wind_height:
        row["wind_height"] = case.records[0].wind_height
    if case.wind.spacing:
        row["grid_spacing"] = _rounded(case.wind.spacing)
    fields = [record.wind.field for record in case.records if record.wind and record.wind.field]
    if len(fields) == len(case.records):
        row["wind_fields"] = _file_list(fields, folder)
    return row


def _file_list(files: Sequence[Path], folder: Path) -> tuple[Path, ...]:
    """Return the files relative to `folder`, as one pattern with * if it matches no other files."""
    names = [file.resolve().as_posix() for file in files]
    start = "".join(common_start(names))
    # The common end is the common start of the reversed remainders.
    end = "".join(common_start([name[len(start) :][::-1] for name in names]))[::-1]
    pattern = f"{start}*{end}"
    if len(files) > 1 and [path.as_posix() for path in find_paths(".", pattern)] == names:
        parent, _, beginning = start.rpartition("/")
        return (relative_path(Path(f"{parent}/"), folder) / f"{beginning}*{end}",)
    return tuple(relative_path(file, folder) for file in files)


def _write_beside_edits(folder: Path, stem: str, text: str) -> Path:
    """Write a study file, under another name if the user may have edited the present one."""
    names = (f"{stem}_{number}.fowt" if number > 1 else f"{stem}.fowt" for number in count(1))
    unedited = listed_files(folder, "validation")

    def is_free(path: Path) -> bool:
        is_own = path.name in unedited or not path.exists()
        return is_own or path.read_text("utf-8", "replace") == text

    return write_file(next(filter(is_free, (path_inside(folder, name) for name in names))), text)
