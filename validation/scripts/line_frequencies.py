"""Error of interpolated line dynamics: `line_frequencies.py [STUDY ...]`; see
docs/theory/floater.md.

STUDY is a study or a deck with dynamic lines. Its parked floater is solved in several seas with the
lines interpolated from their coarse frequencies, and with the lines at all frequencies. The table
has the estimate by which `analyse` chooses between the two, and the largest errors of σ or the DEL
of a tension: those of the interpolation, and those of `analyse`.
"""

import sys
from pathlib import Path

import numpy as np

import fowtio
from fowtio.analysis.analyse import point_response
from fowtio.analysis.solved import point_statistics
from fowtio_model.loads.statistics import Statistics

SEAS = ((1.0, 6.0), (1.5, 9.0), (2.0, 7.0), (2.0, 12.0), (3.0, 9.0), (4.0, 8.0), (8.0, 12.0))
FLOATERS = ("semi_5mw", "semi_15mw", "semi_22mw", "taut_5mw")
SCORECARD = Path(__file__).parents[1] / "scorecard"
SETTINGS = fowtio.Settings(del_method="dirlik")


def tension_error(found: Statistics, exact: Statistics) -> str:
    """Return the largest error of σ or the DEL of the tensions."""
    names = [name for name in exact.names if name.startswith(("T[", "T_a["))]
    found, exact = found.select(names), exact.select(names)
    errors = np.ravel([found.std / exact.std, found.equivalent_range / exact.equivalent_range]) - 1
    return f"{100 * max(errors, key=abs):+.1f} %"


def compare(study: Path) -> None:
    """Print one row for each sea."""
    seas = [fowtio.SeaState(significant_height=hs, peak_period=tp) for hs, tp in SEAS]
    cases = [
        fowtio.LoadCase(name=f"sea{k}", wind_speed=0.0, turbulence=None, sea=sea)
        for k, sea in enumerate(seas)
    ]
    model = fowtio.build(study)
    if model.mooring is None or model.mooring.dynamics is None:
        sys.exit(f"{study} has no dynamic lines")
    both = (fowtio.analyse(model, cases, s) for s in (SETTINGS, SETTINGS.with_resolved_lines()))
    for (hs, tp), default, exact in zip(SEAS, *both, strict=True):
        coarse = point_response(model, exact.point, exact.response.excitation, SETTINGS)
        found = point_statistics(exact.point, coarse, SETTINGS, None), default.statistics
        errors = (tension_error(each, exact.statistics) for each in found)
        cells = study.parent.name, hs, tp, f"{100 * coarse.lines.error:.1f} %", *errors
        print("", *cells, "", sep=" | ", flush=True)


if __name__ == "__main__":
    for path in sys.argv[1:] or [SCORECARD / name / "study.fowt" for name in FLOATERS]:
        compare(Path(path))
