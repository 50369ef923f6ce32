"""Exports that check themselves: `fmu_exports.py [STUDY ...]`; see docs/theory/methods.md.

STUDY is a study or a deck, by default every bundled one. It is exported with all inputs, parked
and in operation. A state that none of its load cases has is given a JONSWAP sea and, in operation,
turbulence of class B at 14 m/s. The table has the worst channel of the export's own trials.
"""

import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import fowtio
from fowtio.analysis.load_case_points import assemble_model
from fowtio.errors import FowtioError

VALIDATION = Path(__file__).parents[1]
SEA = fowtio.SeaState(significant_height=3.0, peak_period=9.0)
ADDED = {
    "parked": fowtio.LoadCase(name="added", wind_speed=0.0, turbulence=None, sea=SEA),
    "operating": fowtio.LoadCase(name="added", wind_speed=14.0, turbulence="B", sea=SEA),
}


def state_of(case: fowtio.LoadCase) -> str:
    """Return the key of `ADDED` that a load case belongs to."""
    return "operating" if case.wind_speed > 0 and case.parked is None else "parked"


def rows(study: Path, folder: str) -> Iterator[tuple]:
    """Yield the cells of the two exports of a study."""
    model = fowtio.build(study)
    for state, added in ADDED.items():
        case = [added, *(c for c in model.source.load_cases if state_of(c) == state)][-1]
        try:
            operating_points = assemble_model(model, [case], model.source.study.settings)
            exported = fowtio.export_fmu(operating_points, folder, wind_speeds=[])
        except FowtioError as error:
            yield state, case.name, "", "refused", str(error).split(": ")[-1].split(";")[0]
            continue
        if not exported.errors:
            yield state, case.name, "", "no response", "the deck has no wave loads"
            continue
        worst = max(exported.errors, key=lambda e: e.excess)
        failed = any(finding.passed is False for finding in exported.findings)
        verdict, order = "fail" if failed else "pass", exported.linearised.spaces[0].order
        if any(alert.code == "state_space_unstable" for alert in exported.alerts):
            verdict = "unstable"
        yield state, case.name, order, verdict, f"{worst.source}: {worst}"


if __name__ == "__main__":
    bundled = [*VALIDATION.glob("*/*.fowt"), *VALIDATION.glob("scorecard/*/study.fowt")]
    for path in map(Path, sys.argv[1:] or sorted(bundled)):
        with tempfile.TemporaryDirectory() as scratch:
            try:
                for cells in rows(path, scratch):
                    print("", f"{path.parent.name}/{path.name}", *cells, "", sep=" | ", flush=True)
            except FowtioError as error:
                print(f"{path} has no model: {str(error).splitlines()[0]}", file=sys.stderr)
