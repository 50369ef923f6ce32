"""Report, terminal output and JSON document of the cost of floating foundations."""

from __future__ import annotations

from fowtio.lifetime.cost.figures import cost_bars
from fowtio.lifetime.cost.study import CostStudy, DesignCost
from fowtio.report.document import Bullets, Card, Cover, Document, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.table import Table, table_of

MILLION = 1e-6
_LIMITS = (
    "The cost is that of manufacturing hull, ballast, mooring lines and anchors, at the prices of"
    " the cost file. Turbine, power cable, towing, installation and operation are not included.",
    "Plate thicknesses are inputs. Strength, fatigue and stability of the hull are not checked.",
    "Concrete ballast brings each hull to its draft.",
    "All anchors are sized for the static load of the upwind line under the steady thrust, with"
    " the safety factor of the cost file and without seabed friction. Waves and current are not"
    " included.",
)


def cost_document(study: CostStudy) -> Document:
    """Return the cost of all designs, in total and by item."""
    designs, items, plates = _design_table(study), _item_table(study), _plate_table(study)
    data = {
        "file": study.path,
        "title": study.title,
        "designs": [_design(d) for d in study.designs],
        "ranking": [d.name for d in study.ranked],
        "units": {
            "cost": "EUR",
            "offset": "m",
            "anchor_load": "N",
            "anchor_uplift": "N",
            "anchor_mass": "kg",
            "anchor_capacity": "N",
            "ballast": "kg",
            "anchor_dimensions": "m",
        },
    }
    return Document(
        name="cost",
        title=study.title,
        cover=Cover(
            kind="Cost of floating foundations",
            origin=f"Cost file {study.path.name}",
            cards=_cards(study),
        ),
        summary=[designs, items],
        sections=[
            Section("Cost of the designs", [designs, Figures(["cost"])]),
            Section("Items", [items], fold=[plates]),
            Section("Assumptions and limits", [Bullets("", _LIMITS)]),
        ],
        drawings=lambda: [_bars(study)],
        sheets=[("Designs", [designs]), ("Items", [items]), ("Plating", [plates])],
        data=data,
    )


def _design(design: DesignCost) -> dict:
    anchor, spread = design.anchor, design.spread
    dimensions = (anchor.length, anchor.diameter, anchor.wall)
    return {
        "name": design.name,
        "cost": design.total,
        "items": {
            i.name: {"quantity": i.quantity, "unit": i.unit, "price": i.price, "cost": i.cost}
            for i in design.items
        },
        "offset": spread.offset[0],
        "anchor_load": spread.anchor_horizontal[0],
        "anchor_uplift": spread.anchor_vertical[0],
        "anchor_mass": anchor.mass,
        "anchor_capacity": anchor.capacity,
        "ballast": design.ballast,
        "anchor_dimensions": None if anchor.length is None else dimensions,
    }


def _cards(study: CostStudy) -> list[Card]:
    """Key numbers."""
    low, high = study.ranked[0], study.ranked[-1]
    thrust = f"{study.thrust / 1e3:.0f} kN"
    return [
        Card(label="Lowest cost", value=f"{low.total * MILLION:.3f} M€", note=f"design {low.name}"),
        Card(
            label="Highest cost", value=f"{high.total * MILLION:.3f} M€", note=f"design {high.name}"
        ),
        Card(label="Thrust", value=thrust, note="for offsets and anchor loads"),
    ]


def _design_table(study: CostStudy) -> Table:
    """All designs with dimensions, anchors and cost."""
    cells = {
        "Design": lambda d: d.name,
        "Column diameter [m:.1f]": lambda d: d.hull.dimensions["diameter"],
        "Platform radius [m:.1f]": lambda d: d.hull.dimensions["radius"],
        "Draft [m:.1f]": lambda d: d.hull.dimensions["draft"],
        "Steel [t]": lambda d: d.hull.steel_mass / 1e3,
        "Ballast [t]": lambda d: d.ballast / 1e3,
        "Offset [m:.2f]": lambda d: float(d.spread.offset[0]),
        "Anchor load [kN:.0f]": lambda d: float(d.spread.anchor_horizontal[0]) / 1e3,
        "Uplift [kN:.0f]": lambda d: max(float(d.spread.anchor_vertical[0]), 0.0) / 1e3,
        "Anchor mass [t:.2f]": lambda d: d.anchor.mass / 1e3,
        "Cost [M€:.3f]": lambda d: float(d.total) * MILLION,
    }
    note = (
        "The platform radius is that of the column centres. Anchor loads are those of the"
        " upwind line under the steady thrust; the anchor mass includes the safety factor."
    )
    return table_of("designs", "Designs", study.designs, cells, note)


def _item_table(study: CostStudy) -> Table:
    """Cost of every design by item."""
    cells = {
        "Design": lambda pair: pair[0].name,
        "Item": lambda pair: pair[1].name,
        "Quantity [:.0f]": lambda pair: float(pair[1].quantity),
        "Unit of quantity": lambda pair: pair[1].unit,
        "Price [€:.3f]": lambda pair: pair[1].price,
        "Cost [€:.0f]": lambda pair: float(pair[1].cost),
        "Fraction [%:.1f]": lambda pair: float(100 * pair[1].cost / pair[0].total),
    }
    pairs = [(d, i) for d in study.designs for i in d.items]
    return table_of("accounts", "Cost by item", pairs, cells)


def _plate_table(study: CostStudy) -> Table:
    """Surfaces of every hull."""
    cells = {
        "Design": lambda pair: pair[0].name,
        "Part": lambda pair: pair[1].name,
        "Area [m²:.0f]": lambda pair: pair[1].area,
        "Thickness [mm]": lambda pair: 1e3 * pair[1].thickness,
        "Steel [t]": lambda pair: pair[1].mass / 1e3,
    }
    pairs = [(d, p) for d in study.designs for p in d.hull.plating]
    return table_of("plating", "Plating", pairs, cells)


def _bars(study: CostStudy) -> Drawing:
    """Cost by item as stacked bars, the cheapest design first."""

    figure = cost_bars({d.name: {i.name: float(i.cost) for i in d.items} for d in study.ranked})
    caption = "Cost of every design by item, the cheapest first."
    return Drawing(name="cost", group="cost", title="Cost by item", caption=caption, figure=figure)
