"""Turbines in operation by OpenFAST and by fowtio: `decks_in_operation.py OUT DECK[=LIBRARY] ...`.

DECK is the main file of an OpenFAST deck, LIBRARY that of its controller where the deck's own path
does not lead to it. OpenFAST and TurbSim are on PATH. Records that are in the folder OUT are not
made again. The table has the errors of the model, of standard deviations and in brackets of means,
in the waves and the wind fields of the records. Means are over the larger of mean and standard
deviation.
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.openfast.runs import Plan, find_program, run_all, write_runs
from fowtio.study.study_file import load
from fowtio.validation.results import ChannelComparison
from fowtio.validation.study import validate_study
from model.environment.sea import SeaState

SEAS = {8.0: (2.0, 8.0), 12.0: (3.0, 9.0), 18.0: (5.0, 11.0)}  # wind [m/s]: Hs [m], Tp [s]
CHANNELS = {
    "surge": "PtfmSurge",
    "heave": "PtfmHeave",
    "pitch": "PtfmPitch",
    "tower top": "TTDspFA",
    "tower base": "TwrBsMyt",
    "rotor speed": "RotSpeed",
    "blade pitch": "BldPitch1",
    "thrust": "RtAeroFxh",
}
PLAN = Plan(duration=900.0, transient=600.0)


def states(speeds: list[float]) -> tuple[LoadCase, ...]:
    """Return states in normal turbulence with a usual sea."""
    return tuple(
        LoadCase(
            name=f"op{speed:02.0f}",
            wind_speed=speed,
            turbulence="B",
            sea=SeaState(kind="jonswap", significant_height=height, peak_period=period),
        )
        for speed, (height, period) in SEAS.items()
        if speed in speeds
    )


def _cell(channel: ChannelComparison | None) -> str:
    if channel is None or not np.isfinite(channel.std_error):
        return ""
    return f"{100 * channel.std_error:+.0f} ({100 * channel.mean_error:+.0f})"


def _tension(channels: dict[str, ChannelComparison]) -> ChannelComparison | None:
    """Return the line with the largest mean tension, which holds the floater against the wind."""
    lines = [c for name, c in channels.items() if name.startswith("T[")]
    return max(lines, key=lambda c: c.mean_reference, default=None)


def compared(out: Path, deck: Path, library: Path | None, speeds: list[float]) -> list[str]:
    """Return the rows of a deck."""
    folder, plan = out / deck.stem, replace(PLAN, library=library)
    case, runs = write_runs(replace(load(deck), cases=states(speeds)), folder, plan)
    run_all(runs, folder, find_program(None))
    rows = []
    for one in validate_study(case, quadratic_drag=False).comparisons:
        channels = {c.name: c for c in one.channels}
        cells = [_cell(channels.get(name)) for name in CHANNELS.values()]
        rows.append(
            f"| {deck.stem}, {one.case} | {' | '.join([*cells, _cell(_tension(channels))])} |"
        )
    return rows


def main() -> None:
    """Print the table."""
    out, *decks = sys.argv[1:]
    print(f"| deck | {' | '.join(CHANNELS)} | upwind tension |")
    print(f"|---|{'---|' * (len(CHANNELS) + 1)}")
    for text in decks:
        deck, _, library = text.partition("=")
        rows = compared(Path(out), Path(deck), Path(library) if library else None, list(SEAS))
        print("\n".join(rows), flush=True)


if __name__ == "__main__":
    main()
