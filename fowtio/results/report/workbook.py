"""Results of a study as sheets of a workbook, in engineering units with all digits."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio import __version__
from fowtio.lazy import pd
from fowtio.report.quantities import display_unit, squared
from fowtio.report.table import ROW, Table, columns, joined
from fowtio.report.workbook import Numbers
from fowtio.results import tables
from fowtio.results.case_values import CaseValues
from fowtio.results.corrections import with_corrections
from fowtio.results.dataset import CONVENTIONS
from fowtio.results.model_tables import conditions_label
from fowtio.results.omitted_physics import omitted_physics_table
from fowtio.results.study_results import StudyResults
from fowtio.results.tables import cable_table
from fowtio_model.dynamics.settings import Settings

# The headings of the statistics that do not have the unit of their channel
_OWN_UNITS = {
    "skewness": "skewness",
    "kurtosis": "kurtosis",
    "zero_crossing_period": "zero_crossing_period [s]",
    "wohler_exponent": "wohler_exponent",
}


def workbook_sheets(
    results: StudyResults, *, spectra: bool = False
) -> list[tuple[str, Sequence[Table] | Numbers]]:
    """Return the name and content of every sheet; `spectra` adds the RAOs and PSDs."""
    loads, points = results.case_results, results.point_results
    statistics = statistics_sheet(results.to_pandas(resultants=True), results.settings)
    contents: dict[str, Table | Numbers | None] = {
        "Summary": tables.summary(loads),
        "Omitted physics": omitted_physics_table(results.omitted_physics),
        "Load cases": results.description.conditions,
        "Natural periods": tables.natural_periods(points),
        "Damping with drag": tables.damping_with_drag(loads),
        "Mean offsets": tables.mean_offsets(points),
        "Rotor": tables.rotor_operation(loads),
        "Mooring tensions": tables.mooring_tensions(loads),
        "Power cables": cable_table(loads),
        "Statistics": replace(statistics, note=with_corrections(statistics.note, loads)),
    }
    if spectra:
        for item in loads:
            contents[f"RAO {item.name}"] = _rao(item)
            contents[f"PSD {item.name}"] = _psd(item)

    # Each of these sheets joins the tables of all operating points that have one.
    for name, title, by_point in (
        (
            "Contributions",
            "Contributions to the equation of motion",
            [(point.name, point.contributions) for point in points],
        ),
        (
            "Subtracted",
            "Subtracted from the linearisations",
            [(point.name, point.subtracted) for point in points if point.subtracted],
        ),
    ):
        if by_point:
            contents[name] = joined(name.lower(), title, "Operating point", by_point)
    contents["Settings"] = tables.settings_table(results.settings)
    contents["Notes"] = _notes(results)
    return [
        (name, [content] if isinstance(content, Table) else content)
        for name, content in contents.items()
        if content is not None
    ]


def statistics_sheet(statistics: pd.DataFrame, settings: Settings) -> Table:
    """Return a table of `to_pandas` with the same names, but in engineering units."""
    keys = statistics.columns.drop("unit")
    rows = []
    for labels, values in zip(statistics.index, statistics.to_dict("records"), strict=True):
        unit, factor = display_unit(values["unit"])
        scaled = (values[key] if key in _OWN_UNITS else values[key] * factor for key in keys)
        rows.append((*labels, unit, *scaled))
    headings = (_OWN_UNITS.get(key, f"{key} [{ROW}]") for key in keys)
    return Table(
        name="statistics",
        title="Statistics",
        columns=columns("case | channel | unit", *headings),
        rows=tuple(rows),
        note=f"Extremes in {settings.duration:g} s. equivalent_range is the DEL at 1 Hz."
        " Standard errors are those of nonlinear records, or with StandardErrors those of the"
        " closed-loop simulation.",
    )


def _rao(item: CaseValues) -> Numbers:
    """Return magnitudes and phases of all channels per wave amplitude and per wind speed."""
    spectral, channels = item.spectral, item.statistics
    main = spectral.main_headings
    degrees = np.degrees(spectral.heading)
    # For each input: the suffix of its headings, its unit, and the transfer functions.
    blocks = [
        (f" {degrees[k]:g}°" if len(main) > 1 else "", "m", spectral.to_wave[k]) for k in main
    ]
    if item.has_wind:
        blocks.append((" wind", "(m/s)", spectral.to_wind))
    values = {}
    for suffix, per, transfer in blocks:
        for name, si_unit, rao in zip(channels.names, channels.units, transfer.T, strict=True):
            unit, factor = display_unit(si_unit)
            values[f"{name}{suffix} [{unit}/{per}]"] = np.abs(rao) * factor
            values[f"{name}{suffix} phase [deg]"] = np.angle(rao, deg=True)
    return _over_frequency(spectral.omega, values)


def _psd(item: CaseValues) -> Numbers:
    """Return the PSDs of waves, wind and all channels, and the part of each that wind causes."""
    spectral, channels = item.spectral, item.statistics
    values = {"Waves [m²/Hz]": spectral.wave_spectrum.sum(axis=0)}
    parts = {"": spectral.total}
    if item.has_wind or item.has_rotation:
        values["Wind [(m/s)²/Hz]"] = spectral.wind_spectrum
        parts[" of wind"] = spectral.from_wind
    for k, name in enumerate(channels.names):
        unit, factor = display_unit(channels.units[k])
        for suffix, spectra in parts.items():
            values[f"{name}{suffix} [{squared(unit)}/Hz]"] = spectra[:, k] * factor**2
    per_hertz = {heading: 2 * np.pi * spectrum for heading, spectrum in values.items()}
    return _over_frequency(spectral.omega, per_hertz)


def _over_frequency(omega: np.ndarray, values: dict[str, np.ndarray]) -> Numbers:
    """Return columns, given by their headings, beside their frequencies [rad/s]."""
    return Numbers(
        headings=["frequency [Hz]", *values],
        values=np.column_stack([omega / (2 * np.pi), *values.values()]),
        formats=["0.00000", *("0.0" if "phase" in name else "0.0000E+00" for name in values)],
    )


def _notes(results: StudyResults) -> Table:
    """Return origin, load cases, assumptions and conventions."""
    names = results.description.origin
    rows = [
        ("Study", f"{names['study']}: {names['title']}"),
        ("Deck", f"{names['deck']}: {names['deck_title']}".removesuffix(": ")),
        ("Software", f"fowtio {__version__}"),
        *((f"Load case {item.name}", conditions_label(item.case)) for item in results),
        *((alert.severity.capitalize(), f"{alert} [{alert.code}]") for alert in results.alerts),
        *(("Assumption", text) for text in results.description.assumptions),
        *(("Convention", f"{text.rstrip('.')}.") for text in CONVENTIONS.split(". ")),
        ("Units", "Rotations in deg, forces in kN, moments in MN m."),
        ("Phases", "In deg; positive phases lead the wave crest."),
        ("Transfer functions", "For the main wave heading; the netCDF file has all headings."),
    ]
    return Table(name="notes", title="Notes", columns=columns("Subject | Text"), rows=tuple(rows))
