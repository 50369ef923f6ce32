"""The output of `fowtio init` for hull files."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import numpy as np

from fowtio.design.floater.from_hull import NewStudy
from fowtio.design.hull.file import write_hull_file
from fowtio.errors import FowtioError
from fowtio.report.document import Bullets, Document, Rows, Verbatim
from fowtio.resources import template_folder
from fowtio_model.sizing.cost import total_cost
from fowtio_model.sizing.tanks import Tank

FAMILIES = ("spar", "semi", "semi_pontoons", "barge", "tlp", "members")
_TANK_UNITS = {"density": "kg/m3", "mass": "kg", "capacity": "kg", "level": "m", "centre": "m"}


def write_examples(folder: Path) -> list[Path]:
    """Write a commented hull file of every family, and one of members.

    Raises
    ------
    FowtioError
        When one of them exists.
    """
    files = [folder / f"{family}.toml" for family in FAMILIES]
    if present := [str(file) for file in files if file.exists()]:
        raise FowtioError(f"{', '.join(present)} exists already; name another folder")
    for file in files:
        write_hull_file(file, (template_folder("hulls") / file.name).read_text(encoding="utf-8"))
    return files


def new_document(new: NewStudy) -> Document:
    """Return the masses, stability, moorings and cost of a new study."""
    quantities = _quantities(new)
    rows = Rows("", [(label, f"{value:.5g} {unit}") for _, label, value, unit in quantities])
    costs = {item.name: item.cost for item in new.cost_items} | {
        "Total": total_cost(new.cost_items)
    }
    cost_rows = [(name, f"{cost / 1e6:.3f} M€") for name, cost in costs.items()]
    tanks = [tank for tank in new.platform.ballast.tanks if tank.member]
    return Document(
        title=f"{new.turbine.title} on {new.hull.title}, {new.hull.bem['depth']:g} m",
        alerts=new.alerts,
        summary=[
            rows,
            *_tank_rows(tanks),
            Rows("Cost at the default prices, with anchors for the steady load", cost_rows),
            Bullets("Notes", new.notes),
        ],
        closing=[Verbatim(f"{new.study}\nnext: fowtio run {new.study}")],
        data={
            "study": new.study,
            **{key: value for key, _, value, _ in quantities},
            "cost": costs,
            "tanks": tanks,
            "notes": new.notes,
            "units": {key: unit for key, _, _, unit in quantities} | {"cost": "EUR"} | _TANK_UNITS,
        },
    )


def _tank_rows(tanks: Sequence[Tank]) -> list[Rows]:
    """Return the block that lists the ballast of each tank; none without named tanks."""
    rows = [
        (
            tank.member,
            f"{tank.mass / 1e3:.0f} t {'variable' if tank.is_variable else 'fixed'} of"
            f" {tank.density:g} kg/m3, {100 * tank.mass / tank.capacity:.0f} % full"
            + (f", slack in {tank.slack} of {tank.compartments}" if tank.slack else ""),
        )
        for tank in tanks
    ]
    return [Rows("Ballast", rows)] if rows else []


def _quantities(new: NewStudy) -> list[tuple[str, str, float, str]]:
    """Return key, label, value and unit of the quantities of a new study."""
    platform, moorings = new.platform, new.moorings
    anchors = moorings.ends("fixed")
    # The main section is the top one, except that a taut rope lies between two chains.
    is_proposed = new.hull.lines is None
    main = (
        moorings.sections[-1 if moorings.kind != "taut" else 1]
        if is_proposed
        else max(moorings.sections, key=lambda section: section.length)
    )
    line_label = {
        "chain": "chain (R4, studless)",
        "wire": "wire (spiral strand)",
        "tendon": "tendons (spiral strand)",
        "taut": "polyester rope, taut",
        "semi_taut": "polyester rope, semi-taut",
    }[moorings.kind]
    line_label = line_label if is_proposed else f"nominal diameter ({main.kind})"
    chain_rows = [
        ("chain_diameter", "chain (R4, studless)", moorings.sections[0].diameter * 1e3, "mm"),
        (
            "chain_length",
            "chain length per leg",
            sum(s.length for s in moorings.sections) - main.length,
            "m",
        ),
    ]
    solid = platform.solid_metacentric_height
    solid_rows = [("solid_metacentric_height", "the same if the ballast were solid", solid, "m")]
    concrete = platform.hull.concrete_mass / 1e3
    rows = (
        ("displaced_volume", "displaced volume", platform.hull.volume, "m3"),
        ("steel_mass", "steel mass", abs(round(platform.hull.steel_mass / 1e3 - concrete, 6)), "t"),
        *([("concrete_mass", "concrete mass of the walls", concrete, "t")] if concrete else ()),
        ("ballast_mass", "ballast mass", platform.ballast_mass / 1e3, "t"),
        ("ballast_level", "ballast level", platform.ballast_level, "m"),
        ("platform_mass", "platform mass", platform.body.mass / 1e3, "t"),
        ("centre_of_mass", "platform centre of mass", platform.body.centre[2], "m"),
        ("tower_mass", "tower mass", new.turbine.structure.tower.mass / 1e3, "t"),
        ("pitch_inertia", "platform pitch inertia", platform.body.inertia[1, 1], "kg m2"),
        ("yaw_inertia", "platform yaw inertia", platform.body.inertia[2, 2], "kg m2"),
        (
            "metacentric_height",
            "metacentric height with the turbine",
            platform.metacentric_height,
            "m",
        ),
        *(solid_rows if platform.ballast.slack else ()),
        ("thrust", "maximum thrust", new.turbine.thrust / 1e3, "kN"),
        ("heel", "heel at maximum thrust", np.degrees(new.heel), "deg"),
        ("load", "design load (thrust, current, drift)", new.load / 1e3, "kN"),
        ("lines", "number of lines", len(anchors), ""),
        ("line_diameter", line_label, main.diameter * 1e3, "mm"),
        ("line_length", "line length", main.length, "m"),
        *(chain_rows if is_proposed and len(moorings.sections) > 1 else ()),
        ("anchor_radius", "anchor radius", np.hypot(*anchors[0, :2] - moorings.centre), "m"),
        ("legs", "length of the bridle legs", new.legs, "m"),
        ("steady_tension", "maximum steady tension", moorings.steady_tension / 1e3, "kN"),
        ("breaking_load", "minimum breaking load", moorings.breaking_load / 1e3, "kN"),
        ("offset", "mean offset at the design load", moorings.offset, "m"),
        ("mooring_pull", "vertical mooring load", platform.mooring_pull / 1e3, "kN"),
    )
    return [(key, label, float(value), unit) for key, label, value, unit in rows]
