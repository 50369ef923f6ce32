"""What the command `simulate` prints and writes for an FMU."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import numpy as np

from fowtio.formats.csv_file import write_csv
from fowtio.lazy import pd
from fowtio.report.chart import (
    BLUE,
    FULL,
    INK,
    Axis,
    Chart,
    Curve,
    Panel,
    linear_axis,
    single_panel,
)
from fowtio.report.document import Document
from fowtio.report.drawing import Drawing
from fowtio.report.file_list import results_folder
from fowtio.report.plot import save
from fowtio.report.quantities import display_unit
from fowtio.report.table import ROW, Table, columns
from fowtio.validation.fmu.comparison import ChannelMatch, ComparedSimulation
from fowtio.validation.statements import program_of

SHOWN, PANELS = 600.0, 8  # s and outputs in the figure
_FMI_UNITS = {"N.m": "N m", "m/s2": "m/s^2", "rad/s2": "rad/s²"}  # as written elsewhere
_OF_ROTOR = ("Wind.HubSpeed", "Rotor.Speed", "Rotor.BladePitch", "Generator.Power")  # drawn first
_ON_REQUEST = ("Turbine.Force", "Turbine.MomentY", "Blade2.RootMomentFlap")  # and before them


def write_simulation(
    simulation: ComparedSimulation, folder: str | Path, *, figures: bool = True
) -> list[Path]:
    """Write the time series of an FMU.

    Parameters
    ----------
    folder : str or Path
        Folder for `series.csv`, `comparison.csv` if there is a record, and the figure.

    Returns
    -------
    list of Path
        Files written.
    """
    folder = Path(folder)
    units = zip(simulation.names, simulation.units, strict=True)
    headings = ["time [s]", *(f"{name} [{unit}]" for name, unit in units)]
    series = pd.DataFrame(np.column_stack([simulation.time, simulation.values]), columns=headings)
    with results_folder(folder, "series") as temporary:
        write_csv(series, temporary / "series.csv", digits=9)
        if simulation.matches:
            write_csv(_match_frame(simulation.matches), temporary / "comparison.csv", digits=6)
        if figures:
            save(_drawing(simulation), temporary)
        written = sorted(p.name for p in temporary.iterdir())
    return [folder / name for name in written]


def simulation_document(simulation: ComparedSimulation, files: Sequence[Path]) -> Document:
    """Return the statistics of a simulation, or its comparison with the record."""
    title = (
        f"{simulation.path.name}, {simulation.time[-1]:g} s in steps of {simulation.time[1]:g} s"
    )
    driven = [f"{name} by {channel}" for name, channel in simulation.driven_by.items()]
    if driven and simulation.reference is not None:
        title += f"; {', '.join(driven)} of {simulation.reference.source}"
    values = zip(simulation.names, simulation.settled_values.T, strict=True)
    data = {
        "fmu": simulation.path,
        "duration": simulation.time[-1],
        "step": simulation.time[1],
        "discard": simulation.discard,
        "statistics": {name: {"mean": v.mean(), "std": v.std()} for name, v in values},
        "comparison": {m.name: m for m in simulation.matches},
        "driven_by": simulation.driven_by,
        "native_libraries": simulation.libraries,
        "units": {
            "duration": "s",
            "step": "s",
            "discard": "s",
            "statistics": dict(zip(simulation.names, simulation.units, strict=True)),
        },
    }
    table = _match_table(simulation) if simulation.matches else _statistics_table(simulation)
    return Document(title=title, summary=[table], data=data, files=files, alerts=simulation.alerts)


def _cause(simulation: ComparedSimulation) -> str:
    return "motion" if "Platform" in simulation.driven_by else "waves"


def _shown_unit(unit: str, name: str) -> tuple[str, float]:
    """Display unit of a variable of an FMU, and the factor to it. Only shaft speeds are in rpm."""
    if unit == "rad/s" and not name.endswith(".Speed"):
        return "deg/s", float(np.degrees(1.0))
    return display_unit(_FMI_UNITS.get(unit, unit))


def _match_table(simulation: ComparedSimulation) -> Table:
    """Tabulate the errors of the FMU's outputs against the record, in display units."""
    rows = []
    for m in simulation.matches:
        unit, factor = _shown_unit(m.unit, m.name)
        stds = m.std * factor, m.std_reference * factor
        errors = 100 * m.std_error, 100 * m.mean_error, 100 * m.equivalent_error
        rows.append((m.name, m.channel, unit, *stds, *errors, m.correlation))
    heads = columns(
        f"Output | Channel | Unit | σ FMU [{ROW}] | σ reference [{ROW}]",
        "σ error [%:.1f] | Mean error [%:.1f] | DEL error [%:.1f] | Correlation [:.4f]",
    )
    title = f"FMU and reference, driven by the same {_cause(simulation)}"
    note = f"After the first {simulation.discard:g} s."
    return Table(name="comparison", title=title, columns=heads, rows=tuple(rows), note=note)


def _statistics_table(simulation: ComparedSimulation) -> Table:
    """Tabulate the mean, σ and extremes of each output of the FMU, in display units."""
    rows = []
    outputs = zip(simulation.names, simulation.units, simulation.settled_values.T, strict=True)
    for name, unit, in_si in outputs:
        shown, factor = _shown_unit(unit, name)
        values = factor * in_si
        rows.append((name, shown, values.mean(), values.std(), values.min(), values.max()))
    heads = columns(f"Output | Unit | Mean [{ROW}] | σ [{ROW}] | Minimum [{ROW}] | Maximum [{ROW}]")
    title = "Statistics, including the start"
    if simulation.discard:
        title = f"Statistics after the first {simulation.discard:g} s"
    return Table(name="statistics", title=title, columns=heads, rows=tuple(rows))


def _match_frame(matches: Sequence[ChannelMatch]) -> pd.DataFrame:
    """Return the table of comparison.csv, with one row for each compared output."""
    fields = [
        *("name", "channel", "unit"),
        *("std", "std_reference", "std_error", "correlation", "difference"),
        *("mean", "mean_reference", "mean_error"),
        *("equivalent", "equivalent_reference", "equivalent_error"),
    ]
    headings = {"name": "output"} | {name: f"{name}_fmu" for name in ("std", "mean", "equivalent")}
    return pd.DataFrame(matches)[fields].rename(columns=headings)


def _drawing(simulation: ComparedSimulation) -> Drawing:
    """Draw the last minutes of the outputs that the record has too, or else of those that vary."""
    names = [m.name for m in simulation.matches]
    if not names:
        names = [
            name
            for name, values in zip(simulation.names, simulation.values.T, strict=True)
            if np.ptp(values) > 0 and not name.endswith(("Velocity", "Acceleration"))
        ]
        names.sort(key=lambda name: (not name.startswith(_ON_REQUEST), name not in _OF_ROTOR))
    names = names[:PANELS] or list(simulation.names[:1])
    figure = Chart(panels=[_panel(simulation, name) for name in names], columns=1)
    beside = f", with a reference driven by the same {_cause(simulation)}"
    caption = f"The last minutes of the simulation{beside if simulation.matches else ''}."
    return Drawing(
        name="series", group="simulation", title="Time series", caption=caption, figure=figure
    )


def _panel(simulation: ComparedSimulation, name: str) -> Panel:
    """Plot the last `SHOWN` seconds of an output, beside the record if that has the channel."""

    k = simulation.names.index(name)
    start = simulation.time[-1] - SHOWN
    unit, factor = _shown_unit(simulation.units[k], name)
    channel = next((m.channel for m in simulation.matches if m.name == name), None)
    series = {"FMU": (simulation.time, simulation.values[:, k], BLUE, 1.1)}
    records = simulation.records
    if channel is not None and records is not None:
        recorded = records.channels[0][:, records.names.index(channel)]
        time = np.arange(len(recorded)) * records.step
        series = {_reference_label(simulation): (time, recorded, INK, 1.0)} | series
    curves = [
        Curve(x=t[t >= start], y=y[t >= start] * factor, label=label, colour=colour, width=width)
        for label, (t, y, colour, width) in series.items()
    ]
    x = Axis(low=max(start, 0.0), high=simulation.time[-1], label="Time [s]")
    y = linear_axis(np.concatenate([c.y for c in curves]), zero=False)
    return single_panel(f"{name} [{unit}]", curves, x, y, width=FULL, height=96)


def _reference_label(simulation: ComparedSimulation) -> str:
    """Return the program that made the record, such as OpenFAST 5.0.0, if its header names it."""
    descriptions = [simulation.reference.description] if simulation.reference else []
    return program_of(descriptions) or "reference"
