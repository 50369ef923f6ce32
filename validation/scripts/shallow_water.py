"""The tensions of catenary chains in shallow water against OpenFAST with MoorDyn.

    python -m validation.scripts.shallow_water [FOLDER]

With a folder, OpenFAST first runs there and renews the records in validation/shallow_water, which
takes more than an hour. `simulate` has the waves and the wind of these records. They are too short
for statistics, so `run` is compared with three hours of `simulate`.
"""

from __future__ import annotations

import sys
from pathlib import Path

import pandas as pd

from fowtio.atomic import write_file
from fowtio.formats.openfast.edit import set_values
from fowtio.openfast.input_files import MAIN
from fowtio.study.study_file import Study
from validation.tools import short_records
from validation.tools.scorecard.records import read_record, write_record

FOLDER = Path(__file__).parents[1] / "shallow_water"
CASES = ("semi_5mw/rated", "semi_5mw/oblique", "semi_15mw/storm", "semi_15mw/rated")
TENSIONS = ["FairTen1", "FairTen2", "FairTen3", "AnchTen1"]  # line 1 is the most loaded
MOTIONS = ["PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmRoll", "PtfmPitch", "PtfmYaw"]
SEGMENTS = 160  # of a line in the decks
COARSER = 80
PERIOD, TRANSIENT = 600.0, 300.0  # s
DURATION = 10800.0  # s, of the record that `run` is compared with
_TIME_STEP = 0.0005  # s, of MoorDyn in the decks


def study_of(name: str) -> Study:
    """Return the study of one of the `CASES`."""
    floater, case = name.split("/")
    return short_records.with_one_case(FOLDER / floater / "study.fowt", case)


def record_path(name: str, segments: int = SEGMENTS) -> Path:
    """Return the file of the record with a number of segments per line."""
    return FOLDER / f"{name}_{segments}.nc"


def renew_record(name: str, segments: int, folder: Path) -> None:
    """Run OpenFAST below a folder, and store the period after the transient."""
    study = study_of(name)
    run = short_records.write_run(study, folder / f"{name}_{segments}", PERIOD, TRANSIENT)
    lines = (study.path.parent / "MoorDyn.dat").read_text("utf-8")
    lines = lines.replace(f" {SEGMENTS} ", f" {segments} ")
    write_file(
        run / "MoorDyn.dat", set_values(lines, {"dtM": f"{_TIME_STEP * SEGMENTS / segments}"})
    )
    main = (run / MAIN).read_text("utf-8")
    write_file(run / MAIN, set_values(main, {"MooringFile": '"MoorDyn.dat"'}))
    channels = [*MOTIONS, *(tension.upper() for tension in TENSIONS)]
    write_record(short_records.last_period(run, PERIOD, channels), record_path(name, segments))
