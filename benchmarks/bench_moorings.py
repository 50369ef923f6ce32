"""Time the mooring checks of `fowtio loads` over the analysis of the same load cases.

python benchmarks/bench_moorings.py
"""

from pathlib import Path
from time import process_time

import fowtio

FOLDER = Path(__file__).parent.parent / "validation"
STUDIES = ("oc4_deepcwind/oc4.fowt", "scorecard/taut_5mw/study.fowt")


def seconds(job, *arguments, **options) -> float:
    """Return the processor time of a call [s]."""
    start = process_time()
    job(*arguments, **options)
    return process_time() - start


if __name__ == "__main__":
    sea = fowtio.SeaState(significant_height=6.0, peak_period=11.0)
    case = fowtio.LoadCase(name="severe", wind_speed=11.0, turbulence="B", sea=sea, hours=8760)
    for name in STUDIES:
        model = fowtio.build(fowtio.load(FOLDER / name))
        fowtio.fatigue_study(model, cases=[case])  # imports and caches
        alone = seconds(fowtio.analyse, model, [case])
        intact, broken = (
            seconds(fowtio.fatigue_study, model, cases=[case], settings=settings) / alone
            for settings in (None, fowtio.FatigueSettings(broken_lines="all"))
        )
        print(
            f"{name}: analyse {alone:.2f} s; loads {intact:.1f} times, with 3 failures {broken:.0f}"
        )
