"""The bending moments along the 15 MW tower against the gauges of OpenFAST.

    python -m validation.scripts.tower_sections [FOLDER]

With a folder, OpenFAST first runs there and renews the record, which takes 20 minutes.
`simulate` has the waves and the wind of this record. The script then measures the interpolation of
the moments to the stations of the tower, against sections at those heights.
"""

from __future__ import annotations

import sys
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np
import pandas as pd

import fowtio
from fowtio.atomic import write_file
from fowtio.formats.openfast.edit import set_channels, set_values
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.sections import tower_resultants
from fowtio.study.study_file import Study
from fowtio_model.loads.resultants import section_moment
from fowtio_model.loads.sections import ExtraOutputs
from fowtio_model.loads.tower_profile import interpolated_loads, largest_moments
from validation.tools import short_records
from validation.tools.scorecard.paired import paired_cases
from validation.tools.scorecard.records import read_record, write_record

VALIDATION = Path(__file__).parents[1]
SEMI = VALIDATION / "scorecard" / "semi_15mw" / "study.fowt"
RECORD = VALIDATION / "iea15_semi" / "reference" / "tower_gauges.nc"
CASE = "semi_15mw_low"  # operating at 10 m/s, in waves from 60° to the side
# ElastoDyn's nodes are the centres of 15 equal elements between 15 and 144.386 m.
HEIGHTS = {node: round(15 + (node - 0.5) * 129.386 / 15, 2) for node in (5, 10, 14)}  # m
GAUGES = {
    f"TwHt{gauge}ML{axis}t": f"TwrM{axis}@{height:g}m"
    for gauge, height in enumerate(HEIGHTS.values(), 1)
    for axis in "yx"
}
PERIOD, TRANSIENT = 600.0, 300.0  # s
BETWEEN = (30.0, 54.0, 80.0, 93.0, 119.0, 138.0)  # m, heights at which the moments are interpolated


def gauged_study(folder: Path) -> Study:
    """Return the study of a paired record, whose deck is written to a folder, with sections."""
    ((_, study, case),) = paired_cases(folder, only=CASE)
    sections = ExtraOutputs(tower_sections=tuple(HEIGHTS.values()))
    return short_records.with_one_case(study.path, case.name, sections)


def renew_record(folder: Path) -> None:
    """Run OpenFAST below a folder, and store the period after the transient."""
    run = short_records.write_run(gauged_study(folder), folder / "run", PERIOD, TRANSIENT)
    gauges = {"NTwGages": f"{len(HEIGHTS)}", "TwrGagNd": ",".join(map(str, HEIGHTS))}
    text = set_values((run / "ED.dat").read_text("utf-8"), gauges)
    write_file(run / "ED.dat", set_channels(text, ["Azimuth", *GAUGES]))
    write_record(short_records.last_period(run, PERIOD, list(GAUGES)), RECORD)


def simulate_against_openfast() -> pd.DataFrame:
    """Return the errors of `simulate` in the stored record, and the correlations with it."""
    record = read_record(RECORD)
    with TemporaryDirectory() as folder:
        simulated = short_records.replay(gauged_study(Path(folder)), record)[list(GAUGES.values())]
    recorded = record.to_pandas().reset_index()[list(GAUGES)].rename(columns=GAUGES)
    return short_records.replay_errors(simulated, recorded)


def interpolation_errors(loads: LoadTable) -> pd.DataFrame:
    """Return the largest relative errors of the moments at the `tower_sections` of a table."""
    tower, extras = loads.model.tower, loads.model.options.extras
    known, wanted = (
        (np.array(heights) - tower.base_height) / tower.length
        for heights in (
            (tower.base_height, *extras.tower_moments, tower.top_height),
            extras.tower_sections,
        )
    )
    sections, exact = (
        tower_resultants(loads.model),
        list(map(section_moment, extras.tower_sections)),
    )
    dels, exact_dels = (np.array(list(map(loads.dels, names))) for names in (sections, exact))
    del_ratio = interpolated_loads(known, dels, wanted).max(axis=-1) / exact_dels.max(axis=-1)
    maxima = largest_moments(loads.statistics, sections, known, wanted)
    ratios = {"del": del_ratio, "maximum": maxima / loads.statistics.select(exact).maximum.T}
    return pd.DataFrame({name: np.abs(x - 1).max(axis=1) for name, x in ratios.items()}, exact)


if __name__ == "__main__":
    if len(sys.argv) > 1:
        renew_record(Path(sys.argv[1]))
    print("simulate against OpenFAST [%]")
    print((100 * simulate_against_openfast()).round(1))
    floater = fowtio.build(SEMI).with_value("options.extras.tower_sections", BETWEEN)
    print("\nlargest error of the interpolation in the scorecard's load cases [%]")
    print((100 * interpolation_errors(fowtio.fatigue_study(floater).loads)).round(1))
