"""A comparison of hydrodynamic coefficients as tables, figures, a report and JSON."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import asdict
from typing import Any

import numpy as np

from fowtio.formats.format import span
from fowtio.report.chart import Chart
from fowtio.report.document import Bullets, Cover, Document, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.table import ROW, Column, Table, columns, table_of
from fowtio.results.report.coefficients import overlays
from fowtio.validation.compare.results import Comparison
from fowtio_model.conventions import wrapped
from fowtio_model.hydro.coefficients import excitation_at, headings_cover
from fowtio_model.hydro.differences import (
    ADDED_MASS,
    DAMPING,
    EXCITATION,
    STIFFNESS,
    CoefficientDifference,
    HydroEntry,
    shared_frequencies,
    shared_headings,
)

SAME = 1e-4  # relative; a smaller difference comes from the digits of the files
_NAMED = 8  # differences of each file on the terminal and the cover
_DRAWN = 0.01  # relative; a coupling with a larger difference is drawn
_COUPLINGS = 6  # at most so many are drawn for each matrix
_MEASURE = (
    "Differences are in per cent of the largest value of the coefficient in the reference, or of a"
    " tenth of the main terms if it is a weak coupling or force. Those of the excitation include"
    " the phase. Entries that are numerical noise are left out."
)


def difference_table(title: str, differences: Sequence[CoefficientDifference]) -> Table | None:
    """Return the table of some differences from a reference; None without any."""

    def degrees(angle: float | None) -> float | None:
        return None if angle is None else float(np.degrees(angle))

    cells: dict[str, list] = {
        "Coefficient": [f"{d.name}, {d.coefficient.label}" for d in differences],
        "Largest [%:.2f]": [100 * d.largest for d in differences],
        "Mean [%:.2f]": [100 * d.mean for d in differences],
        "At [rad/s:.2f]": [d.frequency for d in differences],
        "Heading [deg:.0f]": [degrees(d.heading) for d in differences],
        "Unit": [d.coefficient.unit for d in differences],
        f"Reference [{ROW}:.3e]": [d.reference for d in differences],
        f"Value [{ROW}:.3e]": [d.value for d in differences],
        "Phase lead [deg:.1f]": [degrees(d.phase) for d in differences],
    }
    filled = {name: cell for name, cell in cells.items() if any(v is not None for v in cell)}
    return table_of("differences", title, filled, _MEASURE) if differences else None


def difference_data(differences: Sequence[CoefficientDifference]) -> list[dict[str, Any]]:
    """Return differences for a JSON document, in SI units."""
    return [
        {"name": d.name, "part": d.coefficient.part, "unit": d.coefficient.unit}
        | {key: value for key, value in asdict(d).items() if key != "coefficient"}
        for d in differences
    ]


def summary_tables(comparison: Comparison) -> list[Table]:
    """Return the sources, and the largest differences of each file that has any."""
    tables = [_source_table(comparison)]
    for label, differences in comparison.differences.items():
        # A15 stands for A51 and for their limits too, which would otherwise fill the table.
        of_entry: dict[tuple, CoefficientDifference] = {}
        for d in differences:
            of_entry.setdefault((d.coefficient.part, *sorted(d.coefficient.motions)), d)
        largest = [d for d in of_entry.values() if abs(d.largest) > SAME][:_NAMED]
        title = f"Largest differences of {label} from {comparison.labels[0]}"
        tables += filter(None, [difference_table(title, largest)])
    return tables


def _source_table(comparison: Comparison) -> Table:
    rows = []
    for source in comparison.sources:
        hydro = comparison.coefficients[source.label]
        frequencies = f"{len(hydro.omega)}, {span(hydro.omega.round(3), 'rad/s')}"
        headings = "none"
        if hydro.heading is not None:
            headings = f"{len(hydro.heading)}, {span(np.degrees(hydro.heading), 'deg')}"
        depth = f"{hydro.depth:g} m" if np.isfinite(hydro.depth) else "infinite"
        rows.append((source.label, source.kind.partition(" (")[0], frequencies, headings, depth))
    density = comparison.coefficients[comparison.labels[0]].density
    return Table(
        name="sources",
        title="Coefficient files",
        columns=columns("Source | Format | Frequencies | Headings | Depth"),
        rows=tuple(rows),
        note=f"Compared about the origin, for a wave crest there, and for {density:g} kg/m³.",
    )


def _stiffness_table(comparison: Comparison) -> Table | None:
    """Return the entries of the hydrostatic stiffness that were compared, for every file."""
    if not (entries := sorted(_compared(comparison, STIFFNESS))):
        return None
    matrices = [hydro.hydrostatic_stiffness for hydro in comparison.coefficients.values()]
    rows = tuple(
        (
            f"{entry.name}, {entry.label}",
            entry.unit,
            *(None if matrix is None else matrix[entry.motions] for matrix in matrices),
        )
        for entry in entries
    )
    values = (Column(name=label, unit=ROW, scientific=4) for label in comparison.labels)
    return Table(
        name="stiffness",
        title="Hydrostatic stiffness",
        columns=(*columns("Coefficient | Unit"), *values),
        rows=rows,
        note="About the origin. A weight that the file or the user states has been subtracted.",
    )


def _findings(comparison: Comparison) -> Iterator[str]:
    """Yield a sentence for each file on its largest difference, and on the range compared."""
    first = comparison.labels[0]
    for label, differences in comparison.differences.items():
        pair = comparison.coefficients[label], comparison.coefficients[first]
        omega, heading = shared_frequencies(*pair), shared_headings(*pair)
        extent = f" Compared at {span(omega.round(3), 'rad/s')}" if len(omega) else ""
        if extent:
            extent += f" and {span(np.degrees(heading), 'deg')}." if len(heading) else "."
        if not differences:
            yield f"{label} and {first} have nothing to compare."
        elif abs((worst := differences[0]).largest) <= SAME:
            yield f"{label} shows no difference from {first} above {100 * SAME:g} %.{extent}"
        else:
            yield (
                f"{label} differs from {first} most in the {worst.coefficient.label} {worst.name},"
                f" by {100 * abs(worst.largest):.2f} %.{extent}"
            )


def _compared(comparison: Comparison, part: str) -> dict[HydroEntry, CoefficientDifference]:
    """Return the largest difference among the files for each coefficient of a part, by size."""
    found = (d for differences in comparison.differences.values() for d in differences)
    largest: dict[HydroEntry, CoefficientDifference] = {}
    for difference in sorted(found, key=lambda d: -abs(d.largest)):
        if difference.coefficient.part == part and not difference.coefficient.limit:
            largest.setdefault(difference.coefficient, difference)
    return largest


def _drawings(comparison: Comparison) -> Iterator[Drawing]:
    """Yield the overlays of added mass, damping and excitation."""
    hulls = comparison.coefficients
    # Above the second highest end of the data, a single curve would only compress the others.
    highest = sorted(hydro.omega[-1] for hydro in hulls.values())[-2] * (1 + SAME)
    for part, title in ((ADDED_MASS, "Added mass"), (DAMPING, "Radiation damping")):
        if panels := overlays(hulls, _drawn_entries(comparison, part), highest=highest):
            caption = "The diagonal, the main couplings, and the couplings that differ most."
            figure = Chart(panels=panels, columns=3)
            name = part.replace(" ", "_")
            yield Drawing(name=name, group="overlays", title=title, caption=caption, figure=figure)

    forces = _compared(comparison, EXCITATION)
    for k, (heading, drawn) in enumerate(_drawn_headings(comparison, forces).items(), start=1):
        panels = overlays(hulls, drawn, heading, highest)
        panels += overlays(hulls, drawn, heading, highest, phase=True)
        yield Drawing(
            name=f"excitation_{k}",
            group="overlays",
            title=f"Wave excitation at the heading {np.degrees(heading):.4g}°",
            caption="Per wave amplitude. A phase is a lead on the crest at the origin.",
            figure=Chart(panels=panels, columns=3),
        )


def _drawn_entries(comparison: Comparison, part: str) -> list[HydroEntry]:
    """Return the diagonal of a matrix, surge-pitch, sway-roll, and the couplings that differ."""
    found = _compared(comparison, part)
    main = [HydroEntry(part, motions) for motions in (*((k, k) for k in range(6)), (0, 4), (1, 3))]
    drawn = {frozenset(c.motions): c for c in main if c in found}
    most = len(drawn) + _COUPLINGS
    for coefficient, difference in found.items():
        if abs(difference.largest) > _DRAWN and len(drawn) < most:
            drawn.setdefault(frozenset(coefficient.motions), coefficient)  # A35 or A53, not both
    # The entry that the report names is always drawn.
    return list(dict.fromkeys([*drawn.values(), *list(found)[:1]]))


def _drawn_headings(
    comparison: Comparison, forces: dict[HydroEntry, CoefficientDifference]
) -> dict[float, list[HydroEntry]]:
    """Return the forces to draw by heading [rad]: nearest to zero, and where they differ most."""
    if not forces:
        return {}
    reference, *others = comparison.coefficients.values()
    shared = np.concatenate([shared_headings(hydro, reference) for hydro in others])
    headings = [float(shared[np.abs(wrapped(shared)).argmin()])]
    worst = next(iter(forces.values()))
    if worst.largest > _DRAWN and worst.heading is not None:
        headings.append(worst.heading)

    drawn = {}
    for heading in headings:
        sets = (h for h in comparison.coefficients.values() if h.heading is not None)
        covering = [h for h in sets if headings_cover(h, heading)]
        size = np.max([np.abs(excitation_at(h, h.omega, heading)).max(axis=0) for h in covering], 0)
        # Sway, roll and yaw of a symmetric hull in head seas are noise.
        drawn[heading] = [c for c in sorted(forces) if size[c.motions] > _DRAWN * forces[c].scale]
    return {heading: items for heading, items in drawn.items() if items}


def coefficient_document(comparison: Comparison) -> Document:
    """Return the report of compared coefficient files."""
    sources, *largest = comparison.tables
    findings = list(_findings(comparison))
    stiffness = _stiffness_table(comparison)
    complete = [
        difference_table(f"All coefficients of {label} against {comparison.labels[0]}", found)
        for label, found in comparison.differences.items()
    ]
    paths = [source.path for source in comparison.sources]
    notes = [Bullets(source.label, source.notes) for source in comparison.sources]
    return Document(
        name="comparison",
        title=" – ".join(comparison.labels),
        cover=Cover(
            kind="Comparison of hydrodynamic coefficients",
            origin=", ".join(map(str, paths)),
            opening=findings,
            tables=[*largest, sources],
        ),
        summary=[*findings, sources, *largest],
        details=[stiffness, *notes],
        sections=[
            Section("Coefficients", [Figures(group="overlays"), stiffness], fold=complete),
            Section("Assumptions and repairs", notes),
        ],
        alerts=comparison.alerts,
        drawings=lambda: _drawings(comparison),
        sheets=[("Sources", [sources, stiffness]), ("Differences", complete)],
        data={
            "sources": [
                {"label": s.label, "path": s.path, "kind": s.kind, "notes": s.notes}
                for s in comparison.sources
            ],
            "differences": {
                label: difference_data(found) for label, found in comparison.differences.items()
            },
            "units": {
                "largest": "-",
                "mean": "-",
                "frequency": "rad/s",
                "heading": "rad",
                "phase": "rad",
            },
        },
    )
