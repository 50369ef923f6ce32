"""What a report says about conditions that were taken from records."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio.alerts import first_few
from fowtio.analysis.load_case import rotor_label
from fowtio.report.quantities import unique_labels
from fowtio.report.table import Table, table_of, transposed
from fowtio.validation.inference.conditions import ASSUMED, CHANNELS, INPUT_FILES, REGULAR, STILL
from fowtio.validation.inference.study import InferredCase

_LISTED_CASES = 12  # of which the terminal omits none


def conditions_table(cases: Sequence[InferredCase]) -> Table | None:
    """Return the waves, the wind and the rotor of each load case; None without any."""
    rows = [
        {
            "Case": case.name,
            "Records [:.0f]": float(len(case.records)),
            "Waves": _waves(case),
            "Wind": _wind(case),
            "Rotor": _rotor(case),
        }
        for case in cases
    ]
    note = "Half of the wave energy lies above the median period, which is about 0.9 Tp."
    if not rows:
        return None
    table = table_of("conditions", "Conditions of the records", transposed(rows), note)
    return replace(table, whole=len(rows) <= _LISTED_CASES)


def _waves(case: InferredCase) -> str:
    """Describe the waves of a load case for a table cell."""
    sea = case.sea
    if sea.kind == STILL:
        return case.kind
    size = f"Hs {sea.height:.3g} m, median period {sea.period:.3g} s"
    if sea.kind == REGULAR:
        # The stored height is 4 σ, which is √2 times the height of a regular wave.
        size = f"H {sea.height / np.sqrt(2):.3g} m, T {sea.period:.3g} s"
    return f"{case.kind.removesuffix(' waves')}, {size}, {np.degrees(sea.heading):z.0f}°"


def _wind(case: InferredCase) -> str:
    """Describe the wind of a load case for a table cell."""
    wind = case.wind
    if not wind.speed:
        return "none"
    turbulence = f"TI {100 * wind.std / wind.speed:.1f} %" if wind.std else "steady"
    if isinstance(case.turbulence, str):
        turbulence += f" (as class {case.turbulence})"
    heading = f", {np.degrees(wind.heading):.0f}°" if wind.heading else ""
    return f"{wind.speed:.3g} m/s, {turbulence}{heading}"


def _rotor(case: InferredCase) -> str:
    parked = case.records[0].parked
    text = "operating"
    if parked is not None:
        text = f"{rotor_label(parked)}, pitch {np.degrees(parked.blade_pitch):z.0f}°"
    return f"{text}, yaw error {np.degrees(case.yaw_error):.0f}°" if case.yaw_error else text


def origins_table(cases: Sequence[InferredCase]) -> Table | None:
    """Return what was read, inferred and assumed for each load case; None without any."""
    if not cases:
        return None
    files = [record.file for case in cases for record in case.records]
    labels = dict(zip(files, unique_labels(files), strict=True))
    rows = [
        {
            "Case": case.name,
            "Files": first_few(labels[record.file] for record in case.records),
            "Read from input files": _from_files(case),
            "Inferred from channels": _from_channels(case),
            "Assumed": ", ".join(case.assumptions.values()) or "–",
        }
        for case in cases
    ]
    return table_of("origins", "Origins of the conditions", transposed(rows))


def _from_files(case: InferredCase) -> str:
    """List the conditions from files; the turbulence says from which kind of file."""
    names = [
        name if origin == INPUT_FILES else f"{name} ({origin})"
        for name, origin in case.origins.items()
        if origin not in (CHANNELS, ASSUMED)
    ]
    return ", ".join(names) or "–"


def _from_channels(case: InferredCase) -> str:
    return ", ".join(name for name, origin in case.origins.items() if origin == CHANNELS) or "–"


def remarks(cases: Sequence[InferredCase]) -> list[str]:
    """Return the remarks on input files, each once with its load cases."""
    names: dict[str, list[str]] = {}
    for case in cases:
        for text in case.remarks:
            names.setdefault(text, []).append(case.name)
    return [f"{first_few(concerned)}: {text}" for text, concerned in names.items()]


def assumptions(cases: Sequence[InferredCase]) -> str:
    """Return a sentence with all that was assumed in any load case; empty if nothing was."""
    assumed = dict.fromkeys(text for case in cases for text in case.assumptions.values())
    return f"Assumed where the records do not tell: {', '.join(assumed)}." if assumed else ""


def conditions_data(case: InferredCase) -> dict:
    """Return a load case for the JSON document, in SI units."""
    return {
        "case": case.name,
        "files": [record.file for record in case.records],
        "recognised": case.kind,
        "wave_height": case.sea.height,
        "median_wave_period": case.sea.period,
        "wave_heading": case.sea.heading,
        "wind_speed": case.wind.speed,
        "wind_std": case.wind.std,
        "turbulence": case.turbulence,
        "wind_heading": case.wind.heading,
        "rotor": _rotor(case),
        "origins": case.origins,
        "assumptions": case.assumptions,
        "remarks": case.remarks,
    }
