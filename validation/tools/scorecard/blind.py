"""The new load cases: the two comparisons of `paired`, in conditions that were drawn at random.

fowtio reads the decks with their own discretisation. OpenFAST gets a finer one, whose convergence
is measured by refining it once more.
"""

from __future__ import annotations

import math
import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path

import pandas as pd

import fowtio
from fowtio.analysis.load_case import LoadCase
from fowtio.atomic import copy_path, work_folder, write_file
from fowtio.errors import ModelError
from fowtio.formats.openfast.edit import map_rows, moved
from fowtio.formats.openfast.input import read_input
from fowtio.formats.series.read import read_timeseries
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.input_files import MAIN
from fowtio.openfast.runs import run_program
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE, LinearisationEntry, Study
from fowtio_model.loads.fatigue import wohler_exponents
from fowtio_model.rainflow import rainflow_del
from validation.tools.scorecard.draw import BLIND_SEED, draw_blind_cases
from validation.tools.scorecard.paired import (
    TIME_STEP,
    adapted_decks,
    change_file,
    make_record,
    named_cases,
    paired_field,
    score_run,
    simulated_hours,
    write_paired_run,
)
from validation.tools.scorecard.records import FINISHED, between
from validation.tools.scorecard.references import scored_channels
from validation.tools.scorecard.report import BLIND, FOLDER
from validation.tools.scorecard.score import (
    WITHOUT_DECK,
    read_scores,
    stored_reference,
    write_scores,
)
from validation.tools.scorecard.simulate import OUTPUT_STEP
from validation.tools.scorecard.wind import POINTS
from validation.tools.third_party import SHARED

_THIRD_PARTY = {  # the folder of each deck, and its primary file
    "volturnus": (
        "reference/volturnus_16/deck",
        "IEA-15-240-RWT-UMaineSemi/IEA-15-240-RWT-UMaineSemi.fst",
    ),
    "windcrete": ("decks/windcrete_swe", "WINDCRETE_GC_IEA-15-240-RWT.fst"),
}
_WAVE_CELL = 5.0  # m; four cells resolve waves of 3.6 s, which only the drag needs on these hulls
_SEGMENT = 20.0  # m, of MoorDyn's lines
_LINE_STEP = TIME_STEP / 8  # an axial wave crosses a fifth of a segment in this time
_MIN_STRIP = 3.0  # m; WindCrete's own strips of 0.5 m take most of the time of its runs
_MOORDYN = 3  # CompMooring
_COMPARED = (20.0, 100.0)  # s; the part of a run that is repeated with a finer discretisation
_HOURS = 12  # of `simulate`


def blind_cases(folder: Path, only: str = "") -> Iterator[tuple[str, Study, LoadCase]]:
    """Yield name, study and load case of each blind record, with its deck below a folder."""
    decks = adapted_decks(folder)
    for floater, rows in draw_blind_cases().items():
        if not any(only in f"{floater}_{row['name']}" for row in rows):
            continue
        own = work_folder(decks, floater)
        deck = _copy_third_party(floater, own) if floater in _THIRD_PARTY else Path(MAIN)
        values = {"deck": deck, "cases": rows, "wind_grid": POINTS}
        text = text_by_schema(STUDY_FILE, f"Blind test: {floater}, seed {BLIND_SEED}", values)
        yield from named_cases(fowtio.load(write_file(own / "blind.fowt", text)), only)


def _copy_third_party(floater: str, folder: Path) -> Path:
    """Copy a deck into a folder, and return the relative path of its primary file."""
    source, main = _THIRD_PARTY[floater]
    if not (SHARED / source / main).is_file():
        raise ModelError(
            f"{SHARED / source / main} is missing; validation/third_party.toml names its source."
        )
    copy_path(SHARED / source, folder)
    if floater == "volturnus":
        files = read_input(folder / main)
        change_file(files.file("AeroFile"), {"DBEMT_Mod": "3"})
        # Without members, second-order kinematics load nothing, and only distort the recorded
        # elevation. The second-order forces of the QTF remain.
        change_file(files.file("SeaStFile"), {"WvDiffQTF": "False", "WvSumQTF": "False"})
    return Path(main)


def make_reference(name: str, study: Study, case: LoadCase, folder: Path, program: Path) -> None:
    """Run OpenFAST below a folder, and store the record of a load case and its convergence."""
    field = paired_field(study, case)
    refined = write_paired_run(study, case, field, work_folder(folder, "refined"))
    output = (refined / MAIN).with_suffix(".outb")
    if not output.exists():
        discretise(refined, refinement=2)
        change_file(refined / MAIN, {"TMax": f"{_COMPARED[1]:g}"})
        if failure := run_program(program, MAIN, refined):
            raise ModelError(failure)

    run = write_paired_run(study, case, field, folder)
    discretise(run)
    make_record(name, case, field, run, program)
    errors = discretisation_errors(read_timeseries(run / FINISHED), read_timeseries(output), case)
    store("convergence", {name: errors})


def discretisation_errors(series: TimeSeries, refined: TimeSeries, case: LoadCase) -> pd.DataFrame:
    """Return by how much σ and DEL of each channel differ from those of a refined run [%]."""

    def statistics(record: TimeSeries) -> pd.DataFrame:
        units, data = scored_channels(between(record, *_COMPARED), case)
        equivalent = rainflow_del([data], OUTPUT_STEP, wohler_exponents(list(units)))
        return pd.DataFrame({"std": data.std(axis=0), "del": equivalent}, list(units))

    errors = 100 * (statistics(series) / statistics(refined) - 1)
    return errors.add_suffix("_error").rename_axis("channel")


def score_predictions(name: str, study: Study, case: LoadCase, *, simulate: bool) -> None:
    """Store the scores of `run`, from the deck and from .lin files, against hours of `simulate`.

    Unless these hours are to be simulated, their stored statistics are used.
    """
    if simulate:
        hours = simulated_hours(name, study, case, _HOURS)
    else:
        hours = stored_reference(read_scores(BLIND / "statistics.csv").loc[name])
    store("statistics", {name: score_run(study, case, hours)})
    for of_files in _studies_of_files(study, case):
        label = f"{study.path.parent.name}_{of_files.path.stem}/{case.name}"
        store("files", {label: score_run(of_files, case, hours)})


def _studies_of_files(study: Study, case: LoadCase) -> Iterator[Study]:
    """Yield the floater's studies without a deck, for a load case.

    They have new linearisations at the wind speed of the floater's operating blind case, also for
    its storm. Their wake has the constant delay of the reference, which no such file states.
    """
    folder = study.path.parent
    paths = sorted(folder.glob(WITHOUT_DECK))
    if not paths:
        return
    (operating,) = (other for other in study.cases if other.parked is None)
    output = folder / "blind_linearisation"
    command = [sys.executable, "-m", "fowtio", "linearise", f"{FOLDER / folder.name / MAIN}"]
    options = ["--wind-speeds", f"{operating.wind_speed:g}", "--set", f"PLexp={operating.shear:g}"]
    subprocess.run([*command, *options, "-o", f"{output}", "--quiet"], check=True)
    files = tuple(sorted(output.glob("U*/main.*.lin")))
    entry = LinearisationEntry(wind_speed=operating.wind_speed, files=files)
    inflow_time = read_input(read_input(folder / MAIN).file("AeroFile")).number("tau1_const")
    for path in paths:
        original = fowtio.load(FOLDER / folder.name / path.name)
        with_delay = replace(original.options, inflow_time=inflow_time)
        yield replace(original, linearisations=(entry,), cases=(case,), options=with_delay)


def store(part: str, scores: dict[str, pd.DataFrame]) -> None:
    """Replace the rows of some load cases in a stored table, and stamp them with the version."""
    path = BLIND / f"{part}.csv"
    table = pd.concat(scores, names=["case"]).assign(version=fowtio.__version__)
    if path.exists():
        table = pd.concat([read_scores(path).drop(list(scores), errors="ignore"), table])
    write_scores(table.sort_index(level="case", sort_remaining=False), path)


def discretise(run: Path, refinement: int = 1) -> None:
    """Set time steps, wave grid, strips and line segments of a new run, divided by a factor."""
    files = read_input(run / MAIN)
    values = {"DT": f"{TIME_STEP / refinement:g}", "HydroFile": '"Strips.dat"'}

    sea = read_input(files.file("SeaStFile"))
    cells = {f"N{axis}": math.ceil(sea.number(f"{axis}_HalfWidth") / _WAVE_CELL) for axis in "XY"}
    cells["NZ"] = sea.integer("NZ") - 1
    change_file(sea.path, {name: f"{refinement * count + 1}" for name, count in cells.items()})

    def text_of(name: str) -> str:
        return moved(files.file(name).read_text("utf-8"), files.file(name).parent, run)

    write_file(run / "Strips.dat", map_rows(text_of("HydroFile"), partial(_strips, refinement)))
    if files.integer("CompMooring") == _MOORDYN:
        text = map_rows(text_of("MooringFile"), partial(_segments, refinement))
        write_file(run / "Lines.dat", re.sub(r"\S+(?= +dtM)", f"{_LINE_STEP / refinement:g}", text))
        values["MooringFile"] = '"Lines.dat"'
    change_file(run / MAIN, values)


def _strips(refinement: int, row: dict[str, str]) -> dict[str, str]:
    if "MDivSize" not in row:
        return {}
    return {"MDivSize": f"{max(float(row['MDivSize']), _MIN_STRIP) / refinement:g}"}


def _segments(refinement: int, row: dict[str, str]) -> dict[str, str]:
    column = {name.lower(): name for name in row}
    if "numsegs" not in column:
        return {}
    length, count = float(row[column["unstrlen"]]), int(row[column["numsegs"]])
    return {column["numsegs"]: f"{refinement * max(count, math.ceil(length / _SEGMENT))}"}
