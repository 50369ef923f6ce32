"""Tables, the figure of the positions and the JSON data of the mooring checks."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np

from fowtio.lifetime.load_cases import load_case_label
from fowtio.lifetime.moorings.checks import INTACT, LineLoad, MooringChecks, worst_by_line
from fowtio.lifetime.moorings.line_loads import MooringExtremes
from fowtio.lifetime.moorings.settings import SOURCES, MooringSettings
from fowtio.lifetime.moorings.strength import LineStrength
from fowtio.report.chart import DASHED, ORANGE, Chart, Curve, paths, scaled_panel
from fowtio.report.drawing import Drawing
from fowtio.report.table import Table, columns, table_of

_FACTORS = {
    "uls_factors": "Factors on mean and dynamic tension, intact (ULS)",
    "als_factors": "Factors on mean and dynamic tension, one line broken (ALS)",
    "capacity_factor": "Characteristic strength over MBL",
    "mooring_factor": "Design fatigue factor of chain and wire without their own",
    "rope_factor": "Design fatigue factor of fibre ropes without their own",
    "anchor_factor": "Material factor of the anchors",
}


def factor_rows(settings: MooringSettings) -> Iterator[tuple[str, str]]:
    """Yield the name of every safety factor, and its value with the source."""
    for name, text in _FACTORS.items():
        values = " and ".join(f"{value:g}" for value in np.ravel(getattr(settings, name)))
        yield text, f"{values} ({settings.source(name)})"


def _failures(checks: MooringChecks) -> Iterator[tuple[str, MooringExtremes, LineLoad]]:
    """Yield the name of the broken line, the extremes, and the load of the most utilised line.

    There is one item for each broken line in each load case.
    """
    for broken in checks.broken:
        after_failure = [
            load for load in checks.damaged if load.condition == f"without {broken.name}"
        ]
        for case, extremes in broken.extremes.items():
            loads = (load for load in after_failure if load.case is case)
            yield broken.name, extremes, max(loads, key=lambda load: load.utilisation)


def broken_table(checks: MooringChecks) -> Table:
    """Return the position and the most utilised line after every failure."""
    rows = tuple(
        (
            name,
            *extremes.position[:2],  # surge and sway
            np.degrees(extremes.position[2]),  # yaw
            extremes.radius,
            load.line.name,
            load.design.max() / 1e3,  # at the more loaded end
            load.utilisation,
            load_case_label(load.case),
        )
        for name, extremes, load in _failures(checks)
    )
    return Table(
        name="broken_line",
        title="Equilibrium with one line broken",
        columns=columns(
            "Broken line | Mean x [m:.1f] | Mean y [m:.1f] | Mean yaw [deg:.1f]",
            "Maximum offset [m:.1f] | Most utilised line",
            "Design tension [kN:.0f] | Utilisation [:.2f] | Load case",
        ),
        rows=rows,
        note="The transient after the failure is left out: these are the loads about the new "
        "equilibrium, and the transient overshoot can be larger. "
        "The broken line and power cables are removed, the anchors hold in any "
        "direction, and the nacelle keeps its angle to the wind. A yaw spring that stands for "
        "bridles (AddCLin) keeps its whole stiffness.",
    )


def anchor_table(checks: MooringChecks) -> Table:
    """Return the design loads of the anchors, and the capacities that they need."""
    anchors, factor = checks.anchors, checks.settings.anchor_factor
    cells: dict[str, list] = {
        "Anchor": [a.anchor for a in anchors],
        "Line": [a.line for a in anchors],
        "Condition": [INTACT if a.intact else "one line broken" for a in anchors],
        "Design tension [kN:.0f]": [a.tension / 1e3 for a in anchors],
        "Required capacity [kN:.0f]": [factor * a.tension / 1e3 for a in anchors],
        "Horizontal [kN:.0f]": [a.horizontal / 1e3 for a in anchors],
        "Vertical [kN:.0f]": [a.vertical / 1e3 for a in anchors],
        "Angle [deg:.1f]": [np.degrees(a.angle) for a in anchors],
        "Uplift": ["yes" if a.uplift else "no" for a in anchors],
        "Governing load case": [load_case_label(a.case) for a in anchors],
    }
    note = (
        "Loads at the seabed with the factors of the line; each is the largest of all load cases. "
        "The angle is that of the static line at the extreme offset. Drag-embedment anchors do not "
        f"resist uplift. The required capacity includes the material factor of {factor:g}; whether "
        "the soil provides it is not checked."
    )
    if any("." in anchor.anchor for anchor in anchors):
        note += " Anchor n.k is the k-th instance of node n, which the MAP++ file repeats."
    return table_of("anchors", "Anchor loads", cells, note)


def watch_circle(checks: MooringChecks) -> Drawing:
    """Draw the mean and the extreme positions of the floater with intact moorings."""
    extremes = checks.extremes.values()
    x, y = np.transpose([case.position[:2] for case in extremes])
    farthest = max(np.vstack([case.envelope for case in extremes]), key=np.linalg.norm)
    curves = [
        paths([case.envelope for case in extremes], label="Extreme positions", width=0.9),
        Curve(x=x, y=y, label="Mean positions", marker="circle", width=4),
        paths([np.outer([0, 1], farthest)], label="Largest offset", colour=ORANGE, dash=DASHED),
    ]
    return Drawing(
        name="watch_circle",
        group="moorings",
        title=f"Positions of the floater, up to {checks.watch_radius:.1f} m from the origin",
        caption="Mean position and outline of the expected extremes in each load case, with intact "
        "moorings. The positions are those of the hull's origin, whereas the verdict has the "
        "offset of ElastoDyn's reference point.",
        figure=Chart(panels=[scaled_panel("y [m]", curves, width=440.0, height=390.0)]),
    )


def strength_data(lines: Sequence[LineStrength], settings: MooringSettings) -> dict:
    """Return strengths and factors as JSON data, in SI units."""
    keys = ["channel", "component", "diameter", "breaking_load", "source", "fatigue_factor"]
    keys += ["strength_assumed", "fatigue_assumed"]
    return {
        "lines": {
            line.name: {key: getattr(line, key) for key in keys}
            | {"curve": line.curve and line.curve.name}
            for line in lines
        },
        "factors": {
            n: {"value": getattr(settings, n), "source": settings.source(n)} for n in SOURCES
        },
    }


def check_data(checks: MooringChecks) -> dict:
    """Return the limit states as JSON data, in SI units."""
    keys = ("anchor", "line", "intact", "tension", "horizontal", "vertical", "angle", "uplift")
    return {
        "watch_radius": checks.watch_radius,
        "intact": [_tension_data(load) for load in worst_by_line(checks.intact)],
        "broken_line": [
            {
                "broken": name,
                "position": extremes.position,
                "maximum_offset": extremes.radius,
                "mean_load": extremes.load,
            }
            | _tension_data(load)
            for name, extremes, load in _failures(checks)
        ],
        "anchors": [
            {key: getattr(anchor, key) for key in keys}
            | {"required_capacity": checks.settings.anchor_factor * anchor.tension}
            | {"load_case": anchor.case.name}
            for anchor in checks.anchors
        ],
        "ropes": [
            {
                "line": load.line.name,
                "condition": load.condition,
                "load_case": load.case.name,
                "clearance": load.clearance,
                "grounded_length": load.grounded_length,
                "minimum_tension": max(load.minimum, 0.0),
            }
            for load in checks.ropes
        ],
    }


def _tension_data(load: LineLoad) -> dict:
    """Return the tensions at the more loaded end of a line as JSON data."""
    return {
        "line": load.line.name,
        "load_case": load.case.name,
        "mean_tension": load.mean[load.end],
        "maximum_tension": load.maximum[load.end],
        "design_tension": load.design[load.end],
        "utilisation": load.utilisation,
        "strength_assumed": load.line.strength_assumed,
    }
