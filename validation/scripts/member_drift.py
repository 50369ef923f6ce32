"""Second-order forces from the members of a hull beside those of a file.

    python validation/scripts/member_drift.py STUDY

STUDY has transfer functions (DriftFile, or DiffQTF of its deck). Printed for each state are
standard deviations and the mean surge with them, and how much they change with Newman's
approximation, with the forces of the members, and with these and the mean forces of the file.
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.results import CaseSolution
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.study_file import Study

CHANNELS = "PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt", "T[2]"


def solved(case: Study, use: str, drift_file: Path | None) -> tuple[CaseSolution, ...]:
    """Return the loads with one use of the second-order forces."""
    options = replace(case.options, wave_drift=use)
    return solve_cases(
        assemble_study(replace(case, options=options, drift_file=drift_file))
    ).case_results


def figures(item: CaseSolution) -> list[float]:
    """Return the standard deviations of the channels and the mean surge."""
    at = [item.channels.index(name) for name in CHANNELS]
    return [*item.statistics.std[at], item.statistics.mean[at[0]]]


def main() -> None:
    """Print the comparison."""
    case = fowtio.load(Path(sys.argv[1]))
    exact = solved(case, "full", case.drift_file)
    print(f"{'':32s}" + "".join(f"{name:>11s}" for name in (*CHANNELS, "mean surge")))
    for text, use, file in (
        ("Newman's approximation", "newman", case.drift_file),
        ("members", "members", None),
        ("members, its mean", "members", case.drift_file),
    ):
        for one, other in zip(exact, solved(case, use, file), strict=True):
            change = [100 * (b / a - 1) for a, b in zip(figures(one), figures(other), strict=True)]
            print(f"{one.case.name:10s}{text:22s}" + "".join(f"{c:+10.1f}%" for c in change))


if __name__ == "__main__":
    main()
