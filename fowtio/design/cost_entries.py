"""Cost file (.cost): hull, moorings and prices that designs share, and a table of designs."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.study.schemas.kinds import LENGTH, TEXT, choice, number
from fowtio.study.schemas.reading import read_by_schema
from fowtio.study.schemas.schema import Schema, TableSchema, Value, defaults_of, entries, entry
from fowtio_model.sizing.anchors import DRAG_SOILS, PILE_SOILS, SAFETY
from fowtio_model.sizing.cost import PlateLayout, Prices
from fowtio_model.sizing.energy import Finance
from fowtio_model.sizing.families import semisubmersible
from fowtio_model.sizing.hull import STEEL_DENSITY, Hull
from fowtio_model.sizing.lines import LineType, Water

_PLAIN, _KG = number(above=0), number("EUR/kg", above=0)
_EUR = number("EUR", minimum=0)
_MASS, _FORCE = number("kg", above=0), number("N", above=0)


@dataclass(frozen=True, eq=False, kw_only=True)
class CostFile:
    """Hull, moorings and prices that designs share, and the designs.

    Attributes
    ----------
    hull : dict
        Dimensions of `semisubmersible`.
    designs : tuple of dict
        name, diameter, radius, draft, anchor_radius and length [m], and line in the file.
    """

    path: Path
    title: str
    hull: dict[str, float]
    plate_diameter: float | None = entry(
        "PlateDiameter", LENGTH, "diameter of the heave plates; DEFAULT: twice the columns'", None
    )
    depth: float = entry("WaterDepth", LENGTH, "water depth")
    density: float = entry("WaterDensity", number("kg/m3", above=0), "density of water", 1025.0)
    gravity: float = entry("Gravity", number("m/s2", above=0), "gravity", 9.80665)
    turbine_mass: float = entry("TurbineMass", _MASS, "mass of rotor, nacelle and tower")
    thrust: float = entry("Thrust", _FORCE, "steady load that sizes the anchors")
    line: LineType
    line_kind: str = entry("Line", choice(("chain", "wire")), "kind of mooring line", "chain")
    hanging_fraction: float = entry(
        "HangingShare", number(minimum=0), "fraction of the lines' weight on the hull", 0.15
    )
    anchor: str = entry("Anchor", choice(("drag", "pile")), "kind of anchor", "drag")
    soil: str = entry("Soil", choice((*DRAG_SOILS, *PILE_SOILS)), "seabed at the anchors", None)
    safety: float = entry("AnchorSafety", _PLAIN, "safety factor of the anchors", SAFETY)
    prices: Prices
    layout: PlateLayout
    finance: Finance
    designs: tuple[dict[str, Any], ...]

    @property
    def water(self) -> Water:
        """Depth, density and gravity as keyword arguments."""
        return {"depth": self.depth, "density": self.density, "gravity": self.gravity}

    def semisubmersible(self, diameter: float, radius: float, draft: float) -> Hull:
        """Return the hull of a design [m]; raise ValueError if it cannot be built."""
        dimensions = dict(self.hull)
        if self.plate_diameter is not None and diameter > 0:
            dimensions["plate_ratio"] = self.plate_diameter / diameter
        return semisubmersible(diameter, radius, draft, **dimensions)


_HULL = defaults_of(
    semisubmersible,
    Value("MainDiameter", "central_diameter", LENGTH, "diameter of the central column"),
    Value("MainFreeboard", "central_freeboard", LENGTH, "central column above still water"),
    Value("NColumns", "columns", number(whole=True, minimum=3), "offset columns, one line each"),
    Value("ColumnFreeboard", "column_freeboard", LENGTH, "offset columns above still water"),
    Value("PlateHeight", "plate_height", LENGTH, "height of the heave plates"),
    Value("BraceDiameter", "brace_diameter", LENGTH, "diameter of braces and pontoons"),
    Value("ColumnWall", "column_wall", LENGTH, "wall thickness of columns and heave plates"),
    Value("MainWall", "central_wall", LENGTH, "wall thickness of the central column"),
    Value("BraceWall", "brace_wall", LENGTH, "wall thickness of braces and pontoons"),
)
_LINES = (
    Value("LineMass", "line_mass", number("kg/m", above=0), "mass per length of a line in air"),
    Value("LineStiffness", "line_stiffness", _FORCE, "axial stiffness EA of a line"),
    Value(
        "LineVolume",
        "line_volume",
        number("m3/m", above=0),
        "volume per length of a line; DEFAULT: of steel",
        None,
    ),
)
_PLATES = defaults_of(
    PlateLayout,
    Value("PlateLength", "length", LENGTH, "length of steel plates as delivered"),
    Value("PlateWidth", "width", LENGTH, "width of steel plates as delivered"),
    Value("Difficulty", "difficulty", _PLAIN, "difficulty of joining plates"),
)
_PRICES = defaults_of(
    Prices,
    Value("PriceSteel", "steel", _KG, "price of structural steel"),
    Value("PriceConcrete", "concrete", _KG, "price of concrete ballast"),
    Value("PriceLabour", "labour", number("EUR/h", above=0), "price of labour"),
    Value("PriceChain", "chain", _KG, "price of chain"),
    Value("PriceWire", "wire", _KG, "price of wire rope"),
    Value("PricePolyester", "polyester", _KG, "price of polyester rope"),
    Value("PriceDragAnchor", "drag_anchor", _KG, "price of drag anchors"),
    Value("PricePile", "pile", _KG, "price of suction piles"),
    Value("PricePaint", "paint", number("EUR/m2", above=0), "price of paint"),
)
_FINANCE = defaults_of(
    Finance,
    Value("OtherCost", "other_cost", _EUR, "turbine, installation and grid connection"),
    Value("YearlyCost", "yearly_cost", _EUR, "operation and maintenance of a year"),
    Value("DiscountRate", "discount_rate", number("%", minimum=0), "for the cost of energy"),
)
_DESIGNS = (
    Value("Name", "name", TEXT, "name of the design"),
    Value("ColumnDiameter", "diameter", number("m"), "diameter of the offset columns"),
    Value("Radius", "radius", number("m"), "tower axis to the axes of the offset columns"),
    Value("Draft", "draft", number("m"), "draft"),
    Value("AnchorRadius", "anchor_radius", number("m"), "tower axis to the anchors"),
    Value("LineLength", "length", number("m"), "unstretched length of a line"),
)
COST_FILE = Schema(
    what="cost file",
    title="FOWTIO COST FILE",
    suffix=".cost",
    sections={
        "HULL": _HULL,
        "SITE AND MOORING": entries(CostFile) + _LINES,
        "FABRICATION AND PRICES": _PLATES + _PRICES,
        "ENERGY": _FINANCE,
        "DESIGNS": (TableSchema("NDesigns", "designs", "DESIGNS", _DESIGNS),),
    },
)


def read_cost(name: str | Path) -> CostFile:
    """Read and check a cost file: hull layout, mooring line, anchors, prices and financing.

    Raises
    ------
    CaseError
        With all problems of the file.
    FormatError
        The file does not exist or is no cost file.
    """
    contents = read_by_schema(COST_FILE, name)
    soils = tuple(DRAG_SOILS if contents["anchor"] == "drag" else PILE_SOILS)
    # Anchor and soil are compared only if both were read without a problem.
    if contents.is_valid("anchor", "soil") and contents["soil"] not in (None, *soils):
        text = f"Soil is {contents['soil']!r}, expected one of {', '.join(soils)} for this anchor"
        contents.problem("soil", text)
    contents.raise_problems()
    mass = contents["line_mass"]
    volume = contents["line_volume"] or mass / STEEL_DENSITY
    # `make` fills a dataclass with the file's values of the same names. `contents.lines` has the
    # line numbers of only those inputs that the file gives.
    return contents.make(
        CostFile,
        path=contents.path,
        title=contents.title,
        hull={v.key: contents[v.key] for v in _HULL if v.key in contents.lines},
        line=LineType(
            mass_per_length=mass,
            diameter=float(np.sqrt(4 * volume / np.pi)),
            axial_stiffness=contents["line_stiffness"],
        ),
        soil=contents["soil"] or soils[0],
        prices=contents.make(Prices),
        layout=contents.make(PlateLayout),
        finance=contents.make(Finance),
    )
