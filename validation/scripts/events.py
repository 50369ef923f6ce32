"""Compare free decays, a gust, a wind step and a shutdown with OpenFAST.

python -m validation.scripts.events           # prints the tables and draws the figures
python -m validation.scripts.events FOLDER    # renews the records in wind; OpenFAST runs there
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import numpy as np

import fowtio
from fowtio.events import Event, OperatingGust, Release, Shutdown, WindStep, event_case
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.timeseries import TimeSeries
from fowtio.openfast.report import event_record
from fowtio.openfast.runs import find_program, run_all, write_runs
from fowtio.report.chart import DASHED, INK, ORANGE, SMALL, Chart, Curve, Panel
from fowtio.report.plot import save_figure
from fowtio.simulation.report import time_panel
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
_COMPARED = [name for name in _RECORDED if name != "Wind1VelX"]
_STYLES = {"OpenFAST": {"colour": INK}, "simulate": {}, "FMU": {"colour": ORANGE, "dash": DASHED}}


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


def _panel(title: str, histories: dict[str, tuple[np.ndarray, np.ndarray]]) -> Panel:
    curves = [
        Curve(x=x, y=y, label=key, width=1.1, **_STYLES[key]) for key, (x, y) in histories.items()
    ]
    return replace(time_panel(title, curves), width=SMALL)


def _print_heading(*headings: str) -> None:
    print(f"\n| {' | '.join(headings)} |\n{'| --- ' * len(headings)}|")


def _print_row(labels: list[str], ratios: np.ndarray) -> None:
    errors = [f"{100 * (ratio - 1):+z.1f}".replace("-", "−") for ratio in ratios]
    print(f"| {' | '.join([*labels, *errors])} |", flush=True)


def compare_decays(floater: str, fmu: Path) -> list[Panel]:
    """Print the errors of five amplitudes [%], and return the overlays. The FMU is written."""
    model = fowtio.build(PARKED[floater])
    still = event_case(model, None, Release(**RELEASES))
    fowtio.export_fmu(fowtio.analyse(model, [still]), fmu, inputs=["sea"])
    panels = []
    for dof, offset in RELEASES.items():
        series, record = decay(floater, dof)
        name = f"Ptfm{dof.title()}"
        by_fmu = fowtio.simulate_fmu(
            fmu,
            duration=record.time[-1],
            start={f"Initial.{dof.title()}": offset},
            outputs=[f"Platform.{dof.title()}"],
        )
        motion = by_fmu.values[:, 0]
        histories = {
            "OpenFAST": (record.time, record.channel(name)),
            "simulate": (series.time, series.channel(name)),
            "FMU": (by_fmu.time, np.degrees(motion) if dof == "pitch" else motion),
        }
        for engine in ("simulate", "FMU"):
            ratios = amplitudes(histories[engine][1]) / amplitudes(record.channel(name))
            _print_row([floater, dof, engine], ratios)
        panels.append(_panel(f"{floater}: {name} [{record.unit(name)}]", histories))
    return panels


def compare_in_wind(floater: str, event: Event) -> list[Panel]:
    """Print the errors of the ranges [%], and return the overlays."""
    series, record = in_wind(floater, event)
    label = event.name.replace("_", " ")
    ratios = [np.ptp(series.channel(name)) / np.ptp(record.channel(name)) for name in _COMPARED]
    _print_row([floater, label], np.array(ratios))
    sources = {"OpenFAST": record, "simulate": series}
    return [
        _panel(
            f"{floater}, {label}: {name} [{record.unit(name)}]",
            {key: (source.time, source.channel(name)) for key, source in sources.items()},
        )
        for name in CHANNELS
    ]


def main() -> None:
    """Print the rows of both tables, and draw both figures."""
    figures, decays, others = VALIDATION.parent / "docs/figures", [], []
    _print_heading("floater", "release", "model", "amplitude 1", *"2345")
    with TemporaryDirectory() as folder:
        for floater in PARKED:
            decays += compare_decays(floater, Path(folder, "parked.fmu"))
    save_figure(Chart(panels=decays, columns=3), figures / "events_decays.png")
    _print_heading("floater", "event", *_COMPARED)
    for event in IN_WIND:
        for floater in PARKED:
            others += compare_in_wind(floater, event)
    save_figure(Chart(panels=others, columns=3), figures / "events_in_wind.png")


if __name__ == "__main__":
    if len(sys.argv) > 1:
        write_records(Path(sys.argv[1]))
    else:
        main()
