"""Free decays, a gust, a wind step and a shutdown in OpenFAST, which the tests compare with.

python -m validation.scripts.events FOLDER    # renews the records in wind; OpenFAST runs there
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.events import Event, OperatingGust, Release, Shutdown, WindStep
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.report import event_record
from fowtio.openfast.runs import find_program, run_all, write_runs
from validation.tools.reference_runs import stored_plan

VALIDATION = Path(__file__).resolve().parents[1]
FOLDER = VALIDATION / "events"
PARKED = {
    "oc4": VALIDATION / "oc4_deepcwind/input/oc4.fst",
    "spar": VALIDATION / "oc3_spar/input/oc3.fst",
}
RELEASES = {"surge": 5.0, "heave": 3.0, "pitch": np.radians(4.0)}
IN_WIND = (OperatingGust("B"), WindStep(3.0), Shutdown(np.radians(8.0)))
IN_GUST = Shutdown(np.radians(8.0), gust="B", delay=4.0)
PLAN = stored_plan(transient=100.0, duration=50.0, step=0.05)
CHANNELS = ("TwrBsMyt", "PtfmPitch", "RotSpeed")
_RECORDED = (*CHANNELS, "Wind1VelX", "PtfmSurge", "RtAeroFxh", "NcIMUTAxs", "RootMyb1")


def write_records(folder: Path) -> None:
    """Run the events in wind as `fowtio openfast` does."""
    for floater in PARKED:
        for event in IN_WIND:
            write_record(folder / floater, floater, event, event.name)
    write_record(folder / "in_gust", "oc4", IN_GUST, "gust_shutdown")


def write_record(folder: Path, floater: str, event: Event, name: str) -> None:
    """Run one event in a folder, and store some of its channels."""
    plan = replace(PLAN, event=event)
    _, runs = write_runs(fowtio.load(FOLDER / f"{floater}.fowt"), folder, plan)
    run_all(runs, folder, find_program(None), jobs=1)
    record = event_record(folder, runs[0])
    kept = replace(
        record,
        data=np.column_stack([record.channel(channel) for channel in _RECORDED]),
        names=_RECORDED,
        units=tuple(map(record.unit, _RECORDED)),
    )
    write_outb(kept, FOLDER / f"{floater}_{name}.outb")


def amplitudes(motion: np.ndarray) -> np.ndarray:
    """Return half of the rise from each of the first five troughs (5,) to the following crest."""
    about_mean = motion - motion[len(motion) // 2 :].mean()
    crossings = 1 + np.flatnonzero(np.diff(about_mean > 0))
    peaks = [np.abs(half_cycle).max() for half_cycle in np.split(about_mean, crossings)[1:11]]
    return np.reshape(peaks, (5, 2)).mean(axis=1)


def decay(floater: str, dof: str) -> tuple[TimeSeries, TimeSeries]:
    """Return a free decay by `simulate` and by OpenFAST."""
    deck = PARKED[floater]
    record = fowtio.read_timeseries(deck.parents[1] / f"reference/decay_{dof}.outb")
    event = Release(**{dof: RELEASES[dof]})
    return fowtio.simulate(fowtio.build(deck), event=event, duration=record.time[-1]), record


def in_wind(floater: str, event: Event) -> tuple[TimeSeries, TimeSeries]:
    """Return an event of the operating turbine by `simulate` and by OpenFAST."""
    record = fowtio.read_timeseries(FOLDER / f"{floater}_{event.name}.outb")
    model = fowtio.build(FOLDER / f"{floater}.fowt")
    return fowtio.simulate(model, event=event, duration=record.time[-1]), record


if __name__ == "__main__":
    write_records(Path(sys.argv[1]))
