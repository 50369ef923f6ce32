"""Results of a study as sheets of a workbook, in engineering units with all digits."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio import __version__
from fowtio.alerts import Alert
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.results import LoadCaseResult
from fowtio.report.quantities import display_unit, squared
from fowtio.report.table import Table, columns, joined
from fowtio.report.workbook import Numbers
from fowtio.results import tables
from fowtio.results.dataset import CONVENTIONS
from fowtio.results.inputs import origin, repeat_command
from fowtio.results.tables import (
    cable_table,
    conditions_label,
    has_rotation,
    has_wind,
    main_headings,
)


def workbook_sheets(
    assembly: OperatingPoints,
    loads: Sequence[LoadCaseResult],
    alerts: Sequence[Alert] = (),
    *,
    spectra: bool = False,
) -> list[tuple[str, Sequence[Table] | Numbers]]:
    """Return the sheets of the workbook of a study, with `spectra` also those of RAOs and spectra.

    Returns
    -------
    list of (str, tables or Numbers)
        Name and content of every sheet.
    """
    numbers = [
        (f"{kind} {item.case.name}", content(item))
        for item in (loads if spectra else ())
        for kind, content in (("RAO", _rao), ("Spectra", _spectra))
    ]
    return [*_first_sheets(assembly, loads), *numbers, *_last_sheets(assembly, loads, alerts)]


def _first_sheets(
    assembly: OperatingPoints, loads: Sequence[LoadCaseResult]
) -> list[tuple[str, list[Table]]]:
    """Return the sheets before the plain numbers."""
    by_case = [(item.case.name, tables.statistics_table(item)) for item in loads]
    sheets = {
        "Summary": tables.summary(loads),
        "Load cases": tables.conditions(assembly),
        "Natural periods": tables.natural_periods(assembly),
        "Damping with drag": tables.damping_with_drag(loads),
        "Mean offsets": tables.mean_offsets(assembly, rotor=True),
        "Rotor": tables.rotor_operation(loads),
        "Mooring tensions": tables.mooring_tensions(assembly, loads),
        "Power cables": cable_table(loads),
        "Statistics": joined("statistics", "Statistics", "Load case", by_case),
        "Standard errors": tables.standard_errors(loads),
    }
    return [(name, [table]) for name, table in sheets.items() if table is not None]


def _last_sheets(
    assembly: OperatingPoints, loads: Sequence[LoadCaseResult], alerts: Sequence[Alert] = ()
) -> list[tuple[str, list[Table]]]:
    """Return the sheets after the plain numbers."""
    sheets = []
    for name, title, table_of in (
        ("Contributions", "Contributions to the equation of motion", tables.contributions),
        ("Subtracted", "Subtracted from the linearisations", tables.subtracted_parts),
    ):
        by_point = [
            (assembly.label(p), table) for p in assembly.points if (table := table_of(assembly, p))
        ]
        if by_point:
            sheets.append((name, [joined(name.lower(), title, "Operating point", by_point)]))
    sheets.append(("Settings", [tables.settings_table(assembly.settings)]))
    return [*sheets, ("Notes", [_notes(assembly, loads, alerts)])]


def _rao(item: LoadCaseResult) -> Numbers:
    """Return magnitudes and phases of all channels per wave amplitude and per wind speed."""
    channels, drive = item.channels, item.response.excitation
    main = main_headings(item)
    degrees = np.degrees(drive.heading)
    blocks = [(f"{degrees[k]:g}°" if len(main) > 1 else "", "m", channels.to_wave[k]) for k in main]
    blocks += [("wind", "(m/s)", channels.to_wind)] if has_wind(item) else []
    headings, values = ["Frequency [Hz]"], [drive.omega / (2 * np.pi)]
    for label, per, transfer in blocks:
        phases = np.degrees(np.angle(transfer))
        for k, name in enumerate(channels.names):
            unit, factor = display_unit(channels.units[k])
            suffix = f" {label}" if label else ""
            headings += [f"{name}{suffix} [{unit}/{per}]", f"{name}{suffix} phase [deg]"]
            values += [np.abs(transfer[:, k]) * factor, phases[:, k]]
    formats = ["0.00000", *(["0.0000E+00", "0.0"] * ((len(headings) - 1) // 2))]
    return Numbers(headings=headings, values=np.stack(values, axis=1), formats=formats)


def _spectra(item: LoadCaseResult) -> Numbers:
    """Return the spectra of waves, wind and all channels, and the part of each that wind causes."""
    drive, channels = item.response.excitation, item.channels
    per_hertz = 2 * np.pi
    headings = ["Frequency [Hz]", "Waves [m²/Hz]"]
    values = [drive.omega / per_hertz, drive.wave_spectrum.sum(axis=0) * per_hertz]
    wind = item.spectra_by_cause[1] if has_wind(item) or has_rotation(item) else None
    if wind is not None:
        headings.append("Wind [(m/s)²/Hz]")
        values.append(drive.wind_spectrum * per_hertz)
    for k, name in enumerate(channels.names):
        unit, factor = display_unit(channels.units[k])
        for label, spectra in ((name, item.spectra), (f"{name} of wind", wind)):
            if spectra is not None:
                headings.append(f"{label} [{squared(unit)}/Hz]")
                values.append(spectra[:, k] * factor**2 * per_hertz)
    formats = ["0.00000", *(["0.0000E+00"] * (len(headings) - 1))]
    return Numbers(headings=headings, values=np.stack(values, axis=1), formats=formats)


def _notes(
    assembly: OperatingPoints, loads: Sequence[LoadCaseResult], alerts: Sequence[Alert] = ()
) -> Table:
    """Return origin, load cases, assumptions and conventions."""
    names = origin(assembly.model)
    rows = [
        ("Study", f"{names['study']}: {names['title']}"),
        ("Deck", f"{names['deck']}: {names['deck_title']}".removesuffix(": ")),
        ("Software", f"fowtio {__version__}"),
        ("Command", repeat_command(assembly)),
        *((f"Load case {item.case.name}", conditions_label(item.case)) for item in loads),
        *((alert.severity.capitalize(), str(alert)) for alert in alerts),
        *(("Assumption", text) for text in tables.assumptions(assembly)),
        *(("Convention", f"{text.rstrip('.')}.") for text in CONVENTIONS.split(". ")),
        ("Units", "Rotations in deg, forces in kN, moments in MN m."),
        ("Phases", "In deg; positive phases lead the wave crest."),
        ("Transfer functions", "For the main wave heading; the netCDF file has all headings."),
    ]
    return Table(name="notes", title="Notes", columns=columns("Subject | Text"), rows=tuple(rows))
