"""RAOs as a CSV table, as WAMIT's .4 file, and as an OrcaFlex vessel type.

All three have fowtio's convention, which is also WAMIT's: a phase is a lead on the wave crest at
the origin, and a heading is the direction of propagation.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.atomic import write_file
from fowtio.errors import FormatError
from fowtio.formats.csv_file import write_csv
from fowtio.formats.hydro.wamit import polar_rows
from fowtio.formats.raos.table import MOTIONS, CaseRaos, RaoTable
from fowtio.lazy import pd
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.loads.rao_grid import motions_of_origin

Written = tuple[list[Path], list[str]]
"""The files, and notes for the user."""

_AXES = (
    "Origin on still water, x downwind, z up, right-handed. The heading is the direction of"
    " propagation, counter-clockwise from +x."
)
_PHASES = (
    "Phases are leads in degrees: the wave cos(omega t) at the origin gives the response"
    " amplitude * cos(omega t + phase)."
)
_SAME_HEADING = 3  # decimals of a degree
# Names and values as in a text data file that OrcaFlex 11.3 saved, except for degrees and periods.
_ORCAFLEX_CONVENTIONS = {
    "RAOResponseUnits": "degrees",
    "RAOWaveUnit": "amplitude",
    "WavesReferredToBy": "period (s)",
    "RAOPhaseConvention": "leads",
    "RAOPhaseUnitsConvention": "degrees",
    "RAOPhaseRelativeToConvention": "crest",
    "SurgePositive": "forward",
    "SwayPositive": "port",
    "HeavePositive": "up",
    "RollPositiveStarboard": "down",
    "PitchPositiveBow": "down",
    "YawPositiveBow": "port",
    "Symmetry": "None",
}


class _Direction(NamedTuple):
    """The platform's RAOs (periods, 6) [m/m, rad/m] at a heading [deg], and their load case."""

    heading: float
    motions: np.ndarray
    case: CaseRaos


def write_rao_csv(table: RaoTable, path: Path) -> Written:
    """Write a row for each load case, heading and period, with two columns for each channel.

    The facts about the table are columns too. It thus has no comment lines, which spreadsheets do
    not know, and rows that are filtered or joined with others keep their meaning.
    """
    point = "ElastoDyn's reference point (PtfmRefxt, PtfmRefyt, PtfmRefzt)"
    notes = []
    if table.point is None:
        notes.append(f"the results do not state {point}; --point X Y Z adds it to the table")
    else:
        point = _point_text(table.point)
    facts = {
        "Convention": f"Per metre of wave amplitude. {_PHASES}",
        "Origin": f"Platform translations are those of {point}. {_AXES}",
        "Source": _one_line(table.source),
    }
    rows = pd.concat([_case_rows(table, case, facts) for case in table.cases], ignore_index=True)
    return [write_csv(rows, path, digits=7)], notes


def _case_rows(table: RaoTable, case: CaseRaos, facts: dict[str, str]) -> pd.DataFrame:
    """Return the rows of one load case, with SI units but angles in degrees."""
    heading, period = (
        grid.ravel() for grid in np.meshgrid(case.heading, table.periods, indexing="ij")
    )
    columns: dict[str, object] = {
        "Load case": _one_line(case.name),
        "Heading [deg]": heading,
        "Period [s]": period,
        "Frequency [rad/s]": 2 * np.pi / period,
    }
    by_channel = case.values.reshape(len(period), -1).T
    for name, unit, rao in zip(table.channels, table.units, by_channel, strict=True):
        amplitude = np.abs(rao)
        if unit.startswith("rad"):
            unit, amplitude = unit.replace("rad", "deg", 1), np.degrees(amplitude)
        per_metre = f"({unit})/m" if "/" in unit else f"{unit}/m"
        columns[f"{name} amplitude [{per_metre}]"] = amplitude
        columns[f"{name} phase lead [deg]"] = np.angle(rao, deg=True)
    return pd.DataFrame(columns | {"Conditions": _one_line(case.description)} | facts)


def write_wamit_motions(table: RaoTable, path: Path, length: float = 1.0) -> Written:
    """Write the platform's RAOs as a .4 file, for the length scale ULEN [m].

    The motions are those of the origin, to which the coefficients of `write_wamit` refer too. The
    format allows one line of text, so that line holds all facts.

    Source of the format: WAMIT User Manual v7, sections 3.4 and 5.2.
    """
    point, directions = _known_point(table), _directions(table)
    motions = np.array(
        [motions_of_origin(d.motions, point, d.case.mean_position[3:]) for d in directions]
    )
    motions[..., 3:] *= length
    units = (
        "Columns: period [s], heading [deg], mode, modulus, phase, real, imaginary. Per wave"
        f" amplitude; rotations in rad times ULEN = {length:g} m. Motions of the origin."
    )
    title = " ".join([f"RAOs by {table.source}.", units, _AXES, _PHASES, *_cases(directions)])
    title = _one_line(title).encode("ascii", "replace").decode()
    rows = polar_rows(table.periods, np.array([d.heading for d in directions]), motions)
    return [write_file(path, "\n".join([f" {title}", *rows, ""]))], _notes(table, directions)


def write_orcaflex_motions(table: RaoTable, path: Path) -> Written:
    """Write the platform's RAOs as the displacement RAOs of a vessel type in a text data file.

    The vessel's axes are fowtio's. The lines are written directly, because a YAML library would
    give the long key of the table a form that OrcaFlex's own files do not have.

    Source of the format: OrcaFlex manual, "Text data files" and "Vessel types: RAOs".
    """
    point, directions = _known_point(table), _directions(table)
    comments = [
        f"OrcaFlex vessel type with displacement RAOs by {table.source}.",
        f"Per wave amplitude, in m/m and deg/m. Translations are those of {_point_text(point)}.",
        _AXES,
        _PHASES,
        *_cases(directions),
    ]
    names = [case.name for case in table.cases]
    draught = names[0] if len(names) == 1 else f"{names[0]} to {names[-1]}"
    lines = [
        "%YAML 1.1",
        "# Type: Model",
        *(f"# {_one_line(comment)}" for comment in comments),
        "---",
        "General:",
        "  UnitsSystem: SI",
        "VesselTypes:",
        f"  - Name: {_quoted(f'{table.study} type')}",
        "    Length: ~",  # OrcaFlex would scale the RAOs to a vessel of another length
        *(f"    {name}: {value}" for name, value in _ORCAFLEX_CONVENTIONS.items()),
        "    Draughts:",
        f"      - Name: {_quoted(draught)}",
        "        DisplacementRAOs:",
        f"          RAOOrigin: {_yaml_list(point)}",
        "          PhaseOrigin: [0, 0, 0]",
        "          RAOs:",
    ]
    for direction in sorted(directions, key=lambda d: _within_turn(d.heading)):
        lines += (f"            {line}" for line in _orcaflex_table(table.periods, direction))
    note = "the vessel type has displacement RAOs only; its other data are OrcaFlex's defaults"
    return [write_file(path, "\n".join([*lines, "...", ""]))], [*_notes(table, directions), note]


def _orcaflex_table(periods: np.ndarray, direction: _Direction) -> Iterator[str]:
    """Yield the lines of the RAO table of one direction."""
    names = (f"RAO{dof.title()}{part}" for dof in PLATFORM_DOFS for part in ("Amp", "Phase"))
    yield f"- RAODirection: {_within_turn(direction.heading):g}"
    yield f"  RAOPeriodOrFrequency, {', '.join(names)}:"
    amplitudes = np.abs(direction.motions)
    amplitudes[:, 3:] = np.degrees(amplitudes[:, 3:])
    pairs = np.stack([amplitudes, np.angle(direction.motions, deg=True)], axis=-1)
    for period, row in zip(periods, pairs, strict=True):
        yield f"    - {_yaml_list(np.append(period, row))}"


def _known_point(table: RaoTable) -> np.ndarray:
    if table.point is None:
        hint = (
            "fowtio 1.0.0 did not store it. Give ElastoDyn's PtfmRefxt, PtfmRefyt and PtfmRefzt,"
            " as in --point 0 0 0, or run the study again"
        )
        raise FormatError(table.path, None, "the point of the platform's motions", "none", hint)
    return table.point


def _within_turn(heading: float) -> float:
    """Return a rounded heading from 0 to 360 deg."""
    return round(heading % 360, _SAME_HEADING) % 360


def _directions(table: RaoTable) -> list[_Direction]:
    """Return the platform's RAOs by ascending heading; a motion that is locked has zeros.

    Raises
    ------
    FormatError
        Two load cases have the same heading.
    """
    selection = np.equal.outer(table.channels, MOTIONS)  # (channels, 6)
    found: dict[float, _Direction] = {}
    for case in table.cases:
        for heading, values in zip(case.heading.tolist(), case.values, strict=True):
            direction = _Direction(heading, np.nan_to_num(values) @ selection, case)
            earlier = found.setdefault(_within_turn(heading), direction).case
            if earlier is not case:
                names = ", ".join(item.name for item in table.cases)
                hint = (
                    f"This format has one RAO for each heading, but {earlier.name!r} and"
                    f" {case.name!r} both have {heading:g} deg. Choose with --case, also several"
                    f" times, among: {names}. A CSV table takes all load cases"
                )
                raise FormatError(table.path, None, "one load case for each heading", hint=hint)
    return sorted(found.values(), key=lambda direction: direction.heading)


def _cases(directions: list[_Direction]) -> Iterator[str]:
    """Yield a sentence on each load case, with the headings that it supplies."""
    for case in dict.fromkeys(direction.case for direction in directions):
        headings = " ".join(f"{d.heading:g}" for d in directions if d.case is case)
        yield f"Load case {case.name!r} at {headings} deg: {case.description}."


def _notes(table: RaoTable, directions: list[_Direction]) -> list[str]:
    """Return notes on what a file of the six motions lacks or mixes."""
    notes = []
    if locked := [name for name in MOTIONS if name not in table.channels]:
        notes.append(f"locked motions are written as zero: {', '.join(locked)}")
    if len({case.conditions for case in table.cases}) > 1:
        notes.append(
            "the headings come from load cases with different wind or sea, and so have different"
            " damping; choose load cases with --case"
        )
    if len(directions) == 1:
        notes.append(
            f"the only heading is {directions[0].heading:g} deg; for more, give the study a load"
            " case for each WaveDir"
        )
    return notes


def _point_text(point: np.ndarray) -> str:
    return "the point x = {:g} m, y = {:g} m, z = {:g} m".format(*point)


def _one_line(text: str) -> str:
    """Return a text without line breaks and control characters."""
    return re.sub(r"[\s\x00-\x1f\x7f-\x9f]+", " ", text).strip()


def _quoted(text: str) -> str:
    """Return a text as a quoted YAML string, of which JSON's strings are a subset."""
    return json.dumps(_one_line(text), ensure_ascii=False)


def _yaml_list(values: np.ndarray) -> str:
    return f"[{', '.join(f'{value:.6e}' for value in values)}]"
