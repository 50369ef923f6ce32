"""The document of `mbc`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import notes_of, with_count
from fowtio.formats.matlab import write_mat
from fowtio.multiblade.mbc import AveragedPoint, MbcResult
from fowtio.report.document import Bullets, Cover, Document, Section
from fowtio.report.quantities import dof_label
from fowtio.report.table import Table, table_of
from fowtio.results.report.campbell import campbell_drawings, campbell_opening, campbell_section

_LEAD = (
    "These are the modes of the system that was linearised, after the multi-blade coordinate (MBC)"
    " transformation and the average over azimuth. If the files hold the turbine alone, they are"
    " not the modes of the floater."
)
_LIMITS = (
    "The modes are the eigenvalues of the azimuth-averaged state matrix. Periodic terms that remain"
    " after the transformation are neglected; there is no Floquet analysis.",
    "The results contain only what the files contain. A linearisation by OpenFAST usually has no"
    " controller and no frequency-dependent added mass or radiation damping.",
    "Modes with more than 98 % damping and those of aerodynamic, radiation and mooring states are"
    " not shown.",
)


def mbc_document(result: MbcResult, axis: str | None, max_frequency: float) -> Document:
    """Return the Campbell diagram, the remaining periodicity and all matrices."""
    diagram, points = result.campbell, result.points
    table = _point_table(points)
    drawings = campbell_drawings(diagram, axis, max_frequency)
    opening = campbell_opening(diagram, axis, max_frequency)
    files = [file for point in points for file in point.files]
    notes = [*_mass_sources(points), *notes_of(result.alerts)]
    modes = [_mode_table(point) for point in points]
    return Document(
        name="mbc",
        title="Modes in multi-blade coordinates",
        alerts=result.alerts,
        cover=Cover(
            kind="Modal analysis of linearisation files",
            origin=with_count(len(files), "linearisation file"),
            opening=opening,
            lead=_LEAD,
        ),
        summary=[table, replace(diagram.tables(max_frequency)[0], whole=True), *opening],
        sections=[
            campbell_section(diagram, max_frequency),
            Section("Operating points", [table], fold=modes),
            Section("Assumptions and limits", [Bullets("", [*_LIMITS, *notes])]),
        ],
        sheets=[("Campbell", [table, *diagram.tables()]), ("Modes", modes)],
        drawings=lambda: drawings,
        attachments={"mbc.mat": lambda path: write_mat(path, {"points": [*map(_arrays, points)]})},
        data={
            "campbell": diagram,
            "operating_points": [_arrays(p) | _point_data(p) for p in points],
            "units": {"azimuths": "rad", "eigenvalues": "1/s, real and imaginary part"},
        },
    )


def _mass_sources(points: Sequence[AveragedPoint]) -> list[str]:
    """Return a sentence for each source of the mass matrix, with the points that it serves.

    The operating points of the most frequent source are not listed one by one.
    """
    labels: dict[str, list[str]] = {}
    for point in points:
        labels.setdefault(point.mass_source, []).append(point.label)
    usual = max(labels, key=lambda source: len(labels[source]))
    places = {source: "; ".join(at) for source, at in labels.items() if source != usual}
    places[usual] = "the other operating points" if places else "all operating points"
    return [f"Source of the mass matrix at {at}: {source}." for source, at in places.items()]


def _percent(fraction: float) -> float | None:
    return None if np.isnan(fraction) else 100 * float(fraction)


def _point_table(points: Sequence[AveragedPoint]) -> Table:
    """Tabulate the size and the periodicity of the model at each operating point."""
    cells: dict[str, list] = {
        "Operating point": [p.label for p in points],
        "First file": [Path(*p.files[0].parts[-2:]).as_posix() for p in points],
        "Azimuths [-:.0f]": [len(p.azimuths) for p in points],
        "States [-:.0f]": [len(p.eigenvalues) for p in points],
        "Periodicity before MBC [%]": [_percent(p.periodicity[0]) for p in points],
        "Periodicity after MBC [%]": [_percent(p.periodicity[1]) for p in points],
    }
    note = "The periodicity is the RMS variation of A with azimuth, relative to its mean."
    return table_of("mbc_points", "Operating points", cells, note)


def _modes(point: AveragedPoint) -> list[dict[str, Any]]:
    """Return the name, frequencies, damping and variation with azimuth of each mode."""
    modes, hertz = point.modes, point.modes.frequency / (2 * np.pi)
    return [
        {
            "name": name,
            "frequency_hz": hertz[k],
            "damped_frequency_hz": hertz[k] * np.sqrt(1 - modes.damping_ratio[k] ** 2),
            "period_s": 1 / hertz[k],
            "damping_ratio": modes.damping_ratio[k],
            "variation": point.variation[k],
        }
        for k, name in enumerate(modes.names)
    ]


def _mode_table(point: AveragedPoint) -> Table:
    modes = _modes(point)
    cells: dict[str, list] = {
        "Mode": [dof_label(m["name"]) for m in modes],
        "Natural frequency [Hz]": [m["frequency_hz"] for m in modes],
        "Damped frequency [Hz]": [m["damped_frequency_hz"] for m in modes],
        "Damping ratio [%]": [_percent(m["damping_ratio"]) for m in modes],
        "Variation with azimuth [%]": [_percent(m["variation"]) for m in modes],
    }
    return table_of("mbc_modes", f"All modes at {point.label}", cells)


def _arrays(point: AveragedPoint) -> dict[str, Any]:
    """Return what the JSON document and the .mat file have in common."""
    names = (*"ABCD", "state_names", "input_names", "output_names", "state_point", "rotor_speed")
    return {
        **{n: getattr(point, n) for n in ("wind_speed", "azimuths", "eigenvalues", "mass_source")},
        **{n: getattr(point.state_space, n) for n in names},
        **{n: getattr(point.second_order, n) for n in ("dofs", "mass", "damping", "stiffness")},
    }


def _point_data(point: AveragedPoint) -> dict[str, Any]:
    return {
        "files": point.files,
        "eigenvalues": np.column_stack([point.eigenvalues.real, point.eigenvalues.imag]),
        "periodicity": dict(zip(("before", "after"), point.periodicity, strict=True)),
        "modes": _modes(point),
    }
