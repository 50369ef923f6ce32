"""The FMU against `fowtio run`: `fmu_against_run.py [--hours N] [STUDY:CASE ...]`; see
docs/theory/methods.md#inside-the-fmu.

Each load case is exported with its sea and turbulence inside, and simulated for several hours.
The table has the largest errors of σ and DEL beyond sampling, with the linear moorings of `run`.
STUDY is a study or a deck. CASE is the name of a load case, or a wind speed of `SEAS`. Channels
outside their tolerance are listed on standard error.
"""

import argparse
import sys
import tempfile
from pathlib import Path

import fowtio
from fowtio.analysis.load_case_points import assemble_model, named_case
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.trials.bench import Bench
from fowtio.export.fmu.trials.load_case import SEEDS, LoadCaseRecords

SEAS = {"8": (2.0, 8.0), "12": (3.0, 9.0), "18": (5.0, 11.0)}  # wind [m/s]: Hs [m], Tp [s]
FLOATERS = ("semi_5mw", "spar_5mw", "semi_15mw")
SCORECARD = Path(__file__).parents[1] / "scorecard"


def compare(study: Path, name: str, folder: str, hours: int) -> None:
    """Print one row of the table."""
    model = fowtio.build(study)
    if name in SEAS:
        sea = fowtio.SeaState(significant_height=SEAS[name][0], peak_period=SEAS[name][1])
        case = fowtio.LoadCase(name=f"{name} m/s", wind_speed=float(name), turbulence="B", sea=sea)
    else:
        case = named_case(model.source.load_cases, name)
    operating_points = assemble_model(model, [case], model.source.study.settings)
    inputs = ["sea", "turbulence"][: 1 + (case.wind_speed > 0)]
    exported = fowtio.export_fmu(
        operating_points, folder, inputs=inputs, wind_speeds=[], check=None
    )
    with Runner(exported.files["2.0"], silent=True) as runner:
        bench = Bench(
            linearised=exported.linearised,
            description=exported.description,
            runner=runner,
            thorough=True,
        )
        found = LoadCaseRecords(bench, case).errors(hours, linear_moorings=True)
    worst = (
        max((s for s in found if s.statistic == k), key=lambda s: s.excess) for k in ("σ", "DEL")
    )
    outside = [s for s in found if s.excess > 1]
    cells = study.parent.name, case.name, exported.linearised.spaces[0].order, *worst
    print("", *cells, f"{len(outside)} of {len(found)}", "", sep=" | ", flush=True)
    for statistic in outside:
        print(statistic, file=sys.stderr)


if __name__ == "__main__":
    default = [f"{SCORECARD / f / 'study.fowt'}:{c}" for f in FLOATERS for c in (*SEAS, "storm")]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", nargs="*", default=default, metavar="STUDY:CASE")
    parser.add_argument("--hours", type=int, default=SEEDS, help="each with its own seed")
    arguments = parser.parse_args()
    for argument in arguments.cases:
        study, _, name = argument.rpartition(":")
        with tempfile.TemporaryDirectory() as scratch:
            compare(Path(study), name, scratch, arguments.hours)
