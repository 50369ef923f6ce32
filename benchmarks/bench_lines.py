"""Time of one parked load case with other moorings, over that with three chains.

NREL's reference designs (validation/third_party.toml) are left out if they are absent.
"""

import sys
import time
from dataclasses import replace
from pathlib import Path

import fowtio
from fowtio.resources import case_folder

sys.path.append(str(Path(__file__).parents[1] / "validation" / "moorings"))
import compare


def seconds(model, mooring):
    """Return the processor time of an analysis, with the loads along its cables."""
    model = replace(model, mooring=replace(mooring), forces=(compare.PrescribedMotion(),))
    case = fowtio.LoadCase(name="sea", wind_speed=0.0, turbulence=None, sea=compare.driver.SEA)
    start = time.process_time()
    _ = fowtio.analyse(model, [case])[0].cables
    return time.process_time() - start


if __name__ == "__main__":
    chains = fowtio.build(case_folder("oc4_deepcwind") / "input" / "moordyn.fst")
    base = min(seconds(chains, chains.mooring) for _ in range(2))
    for name in ("catenary", "semitaut", "taut", "network"):
        if compare.CASES[name].path.exists():
            print(f"{name:10} {seconds(chains, compare.mooring(name)) / base:5.1f}", flush=True)
