"""Optimisation file (.opt): load cases, design spaces, constraints and the stages of a search."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.design.cost_entries import CostFile, read_cost
from fowtio.design.hull.file import dimension_named, fixed_inertia, hull_dimensions, read_hull
from fowtio.errors import FowtioError
from fowtio.formats.text import find_file, is_number
from fowtio.formats.text import number as read_number
from fowtio.lifetime.site import Site, load_site
from fowtio.study.load_cases import DESIGN_LOAD_CASES, NOISE_BAND, parse_load_cases
from fowtio.study.schemas.kinds import (
    FILE,
    FLAG,
    LENGTH,
    TEXT,
    WORDS,
    Kind,
    choice,
    number,
    numbers,
)
from fowtio.study.schemas.reading import read_by_schema
from fowtio.study.schemas.schema import Contents, Schema, TableSchema, Value, entries, entry
from fowtio.study.study_file import (
    ANCHORS,
    DESIGN_BASIS,
    DIRECTIONS,
    SETTINGS,
    DesignLimits,
    Options,
)
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.settings import DEL_METHODS, Settings
from fowtio_model.environment.metocean.bins import binned_states
from fowtio_model.environment.sea import SeaState, shortest_period
from fowtio_model.hydro.drag.linearisation import DRAG_MODELS
from fowtio_model.loads.sn_curves import ENVIRONMENTS
from fowtio_model.reuse import cached_property
from fowtio_model.sizing.quantities import LIFE, QUANTITIES, check_name, level_of
from fowtio_model.sizing.space import DIMENSIONS, DesignVariable
from fowtio_model.turbine.structure.resonance import REQUIRED_MARGIN

METHODS = ("slopes", "ga", "nsga2", "grid")
TURBINES = ("dtu10mw", "nrel5mw", "iea15mw", "iea22mw")


def _read_cost(written: str, folder: Path) -> CostFile:
    return read_cost(find_file(folder, written) or written)


def _read_site(written: str, folder: Path) -> Site:
    return load_site(find_file(folder, written) or written)


def _read_turbine(written: str, folder: Path) -> str:
    if written.lower() in TURBINES:
        return written.lower()
    if (deck := find_file(folder, written)) is None:
        raise ValueError
    return str(deck.resolve())


def _read_limit(written: str, folder: Path) -> tuple[float, str | None]:
    """Factor of a limit, and the design whose value it multiplies (None: a plain number).

    The text is "NUMBER", "DESIGN" or "DESIGN*FACTOR".
    """
    first, _, factor = written.partition("*")
    if is_number(first) and not factor:
        return read_number(first), None
    if not first.isidentifier():
        raise ValueError
    return read_number(factor or "1"), first


def _read_bins(written: str, folder: Path) -> tuple[float, ...]:
    widths = numbers().read(written, folder)
    if len(widths) != 3 or not all(0.25 <= width <= 20 for width in widths):
        raise ValueError
    return widths


_BINS = replace(numbers("m/s, m, s"), expected="three numbers from 0.25 to 20", read=_read_bins)
_COST = Kind(expected="a cost file, or the name of one that comes with fowtio", read=_read_cost)
_SITE = Kind(expected="a site file, or the name of one that comes with fowtio", read=_read_site)
_TURBINE = Kind(expected=f"{', '.join(TURBINES)} or a deck (.fst)", read=_read_turbine)
_DEFAULT_PRICES = "tuscany"  # the cost file that has them
_ONLY_SPACE = "designs"
_BASIS_OF_THESIS = {"design_current": 0.0, "air_gap_limit": 0.0}  # for parametric semisubmersibles
_FINE_STEPS = 200  # at least, over the range of a variable without a Spacing
_LIMIT = Kind(expected="a number, reference, reference*0.98, or STAGE*1.15", read=_read_limit)
_WIND_STEP, _HEIGHTS, _MIN_PROBABILITY = 3.0, (0.0, 1.0, 2.0, 3.5, 20.0), 1e-3
"""Bins of the load cases of a site: wind speed [m/s], edges of Hs [m], minimum probability."""
_HZ, _PLAIN = number("Hz", above=0), number("m")
_COUNT, _WHOLE, _PART = (
    number(whole=True, minimum=1),
    number(whole=True, minimum=0),
    number(minimum=0, maximum=1),
)
_YEARS = number("years", above=0)


@dataclass(frozen=True, kw_only=True)
class ConstraintEntry:
    """Constraint on designs.

    Attributes
    ----------
    factor : float
        Limit in the unit of the quantity, or factor on the value of another design.
    of : str or None
        That design: "reference", or the optimum of the stage of this name.
    """

    stage: str = entry("Stage", TEXT, "stage, or all", "all")
    quantity: str = entry("Quantity", TEXT, "quantity, or quantity:NAME in the load case NAME")
    relation: str = entry("Relation", choice(("<=", ">=")), "relation of the quantity to the limit")
    factor: float
    of: str | None
    line: int


@dataclass(frozen=True, kw_only=True)
class Stage:
    """One search, and its line in the file."""

    name: str = entry("Stage", TEXT, "name of the search")
    space: str = entry(
        "Space", TEXT, "space of designs, or reduced:STAGE around its picks", _ONLY_SPACE
    )
    method: str = entry(
        "Method", choice(METHODS), "local search, genetic algorithms, or every design", "slopes"
    )
    objectives: tuple[str, ...] = entry("Objectives", WORDS, "quantities to minimise", ("cost",))
    relative_to: str | None = entry(
        "RelativeTo", TEXT, "reference, or stage whose optimum divides them", None
    )
    picks: tuple[float, ...] | None = entry(
        "Picks", numbers(), "largest relative objectives of designs that are picked", None
    )
    population: int = entry("Population", _COUNT, "designs in a generation", 200)
    generations: int = entry("Generations", _COUNT, "number of generations", 4)
    crossover: float = entry("Crossover", _PART, "fraction of a generation by crossover", 0.8)
    elite: int = entry("Elite", _WHOLE, "best designs that are kept in the next generation", 0)
    seed: int = entry("Seed", _WHOLE, "seed of the random numbers", 1)
    designs: int | None = entry(
        "Designs", _COUNT, "designs of slopes in a round; DEFAULT: 6, and 1 or 3 per variable", None
    )
    line: int


@dataclass(frozen=True, eq=False, kw_only=True)
class Published:
    """Published design.

    Attributes
    ----------
    design : (5,) array
        Dimensions [m]; NaN: as the space of the stage has it.
    values : dict
        Quantities as printed, in their units.
    """

    name: str = entry("Name", TEXT, "name of the design")
    stage: str = entry("Stage", TEXT, "stage to compare it with")
    design: np.ndarray
    values: dict[str, float]


@dataclass(frozen=True, eq=False, kw_only=True)
class FrequencyBand:
    """Frequencies at equal ratios."""

    low: float = entry("Low", _HZ, "lowest frequency, above the band before")
    high: float = entry("High", _HZ, "highest frequency")
    count: int = entry(
        "Count", number(whole=True, minimum=2, maximum=20000), "number of frequencies"
    )


DEFAULT_BANDS = tuple(
    FrequencyBand(low=low, high=high, count=count)
    for low, high, count in (
        (0.0005, 0.003, 8),
        (0.0032, 0.03, 70),
        (0.0305, 0.075, 60),
        (0.077, 0.25, 24),
        (0.256, 0.4, 12),
        (0.404, 0.6, 36),
        (0.61, 1.0, 12),
    )
)


@dataclass(frozen=True, eq=False, kw_only=True)
class OptimisationStudy:
    """Optimisation study of one file.

    Attributes
    ----------
    dimensions : dict
        Units of the dimensions of a design by name; the value of the hull file where there is one.
    reference : tuple
        Anchor radius and line length [m] of the reference design; a length of None has the surge
        stiffness of OC4's moorings. Without meaning for designs of a hull file.
    probabilities : dict
        Fraction of the time by the name of the load case.
    spaces : dict
        Variables by the name of the space.
    options : dict
        Second-order wave forces, by the keys of a study file.
    stated_basis : dict
        The further entries of a study's design basis that the file states, by their keys.
    section : tuple or None
        Diameter and wall thickness of the tower base [m]; None: by mass and stiffness of the tower.
    """

    path: Path
    title: str
    hull: Path | None = entry(
        "HullFile",
        FILE,
        "hull file (.toml): designs are this hull with other dimensions, in closed loop;"
        " DEFAULT: parametric semisubmersibles",
        None,
    )
    turbine: str = entry("Turbine", _TURBINE, "turbine on the platform", TURBINES[0])
    cost: CostFile = entry(
        "CostFile",
        _COST,
        "cost file with hull, depth, lines, anchors and prices; optional with a HullFile",
        None,
    )
    cost_case: str = entry(
        "CostState",
        TEXT,
        "load case that sizes the anchors; DEFAULT: the first, or with a HullFile the steady load",
        None,
    )
    site: Site | None = entry(
        "Site",
        _SITE,
        "site whose design load cases give the verdict, and the lifetime quantities",
        None,
    )
    dlcs: tuple[str, ...] = entry("DLCs", WORDS, "design load cases of the site; DEFAULT: all", ())
    bins: tuple[float, ...] = entry(
        "Bins", _BINS, "widths of the site's bins of wind speed, Hs and Tp", (2.0, 1.0, 2.0)
    )
    directions: str = entry(
        "Directions",
        choice(DIRECTIONS),
        "in which load cases along +x are judged; DEFAULT: worst with a HullFile",
        None,
    )
    must_pass: bool = entry(
        "MustPass",
        FLAG,
        "the criteria of the verdict are constraints; DEFAULT: with a Site, a Share or a Safety",
        None,
    )
    tune: bool = entry("Tune", FLAG, "tune the controller; otherwise it is only checked", True)
    rounds: int = entry("Rounds", _COUNT, "most searches of a stage, each with its verdict", 4)
    coefficients: str = entry(
        "Coefficients", choice(("quick", "bem")), "hydrodynamics of the verified designs", "quick"
    )
    frequency_margin: float = entry(
        "FrequencyMargin",
        number("%", minimum=0, maximum=50),
        "required margin of the tower modes to 1P and blade passing",
        REQUIRED_MARGIN,
    )
    limits: DesignLimits
    stated_basis: dict[str, float]
    database: Path | None = entry("Database", FILE, "database of hydrodynamic coefficients", None)
    dimensions: dict[str, tuple[float | None, str]]
    reference: tuple[float | None, float | None]
    cases: tuple[LoadCase, ...]
    probabilities: dict[str, float]
    spaces: dict[str, tuple[DesignVariable, ...]]
    constraints: tuple[ConstraintEntry, ...]
    stages: tuple[Stage, ...]
    published: tuple[Published, ...]
    bands: tuple[FrequencyBand, ...] = DEFAULT_BANDS
    detail: str = entry("Detail", TEXT, "S-N curve of DNV-RP-C203", "D")
    environment: str = entry(
        "Environment", choice(ENVIRONMENTS), "environment of the S-N curve", "air"
    )
    years: float = entry("Life", _YEARS, "design life", 25.0)
    section: tuple[float, float] | None = None
    settings: Settings
    drag_model: str = entry(
        "DragModel", choice(DRAG_MODELS), "linearisation of quadratic drag", "third_order"
    )
    line_dynamics: bool = entry(
        "LineDynamics",
        FLAG,
        "dynamic instead of quasi-static mooring; DEFAULT: with a HullFile",
        None,
    )
    options: dict[str, str]
    polish: bool = entry("Polish", FLAG, "also search the neighbours of the results", True)

    __repr__ = brief_repr

    @cached_property
    def named_cases(self) -> dict[str, LoadCase]:
        """The load cases by name, with their Fraction of the time as hours per year."""
        hours = {name: fraction * HOURS_PER_YEAR for name, fraction in self.probabilities.items()}
        return {case.name: replace(case, hours=hours.get(case.name, 0.0)) for case in self.cases}

    @property
    def design_basis(self) -> dict[str, Any]:
        """The entries that are stated or differ from their defaults, and a hull's directions."""
        names = "years", "detail", "environment", "frequency_margin"
        values = {name: getattr(self, name) for name in names}
        changed = {name: v for name, v in values.items() if v != getattr(OptimisationStudy, name)}
        of_kind = {"directions": self.directions} if self.hull else _BASIS_OF_THESIS
        return changed | of_kind | self.stated_basis

    @property
    def fatigue_cases(self) -> tuple[LoadCase, ...]:
        """The load cases with hours."""
        return tuple(case for case in self.named_cases.values() if case.hours)

    def stage(self, name: str) -> Stage:
        """Stage of a name; raises StopIteration."""
        return next(s for s in self.stages if s.name == name)


_OPTIONS = tuple(v for v in entries(Options) if v.key in ("wave_drift", "surface_drag"))
SEARCH_SETTINGS = tuple(value for value in SETTINGS if not value.key.startswith("frequenc"))
_MOTION_LIMITS = tuple(v for v in entries(DesignLimits) if v.key != "broken_offset_limit")
_LIMIT_OF = {limit.key.replace("_limit", "_utilisation"): limit for limit in _MOTION_LIMITS}
_BASIS_NAMES = "AirGapLimit OverspeedLimit DesignCurrent AnchorFactor MemberSCF MemberStrength"
_BASIS = tuple(value for value in DESIGN_BASIS if value.name in _BASIS_NAMES.split())
_FURTHER = (
    Value("WaterDepth", "depth", LENGTH, "DEFAULT: that of anchors, site, cost or hull file", None),
    Value("Anchors", "anchors", choice(ANCHORS), "DEFAULT: the kind in the cost file", None),
    *_MOTION_LIMITS,
    *_BASIS,
    *_OPTIONS,
    *(value for value in SEARCH_SETTINGS if value.key != "del_method"),
    Value(
        "DELMethod",
        "del_method",
        choice(DEL_METHODS),
        "method of damage-equivalent loads; DEFAULT: rainflow with a HullFile, else dirlik",
        None,
    ),
    Value(
        "RefAnchorRadius",
        "anchor_radius",
        LENGTH,
        "anchor radius of the reference design, for parametric semisubmersibles",
        None,
    ),
    Value(
        "RefLineLength",
        "line_length",
        LENGTH,
        "line length of the reference design; DEFAULT: by surge stiffness",
        None,
    ),
    Value("TowerDiameter", "tower_diameter", LENGTH, "outer diameter of the tower base", None),
    Value("TowerWall", "tower_wall", LENGTH, "wall thickness of the tower base", None),
)
_VARIABLES = (
    Value("Space", "space", TEXT, "name of the space of designs", _ONLY_SPACE),
    Value(
        "Variable",
        "name",
        TEXT,
        f"dimension that varies: {', '.join(DIMENSIONS)}; or a number of the hull file, such as"
        " a parameter, draft or mooring.offset",
    ),
    Value("Lower", "lower", _PLAIN, "smallest value"),
    Value("Upper", "upper", _PLAIN, "largest value"),
    Value("Spacing", "spacing", LENGTH, "step between values; DEFAULT: continuous", None),
    Value("RelativeTo", "relative_to", TEXT, "dimension that is added to the value", None),
)
_LIMITS = Value("Limit", "limit", _LIMIT, "limit, also by the reference or the optimum of a stage")
_DESIGN = tuple(Value(d, d, _PLAIN, "-: as the stage's space has it", np.nan) for d in DIMENSIONS)


def _quantity_unit(column: Value, row: Mapping[str, str]) -> str:
    """Return the unit of a limit or a published value, which is that of its quantity."""
    name = row["quantity"] if column is _LIMITS else column.name
    quantity = QUANTITIES.get(name.partition(":")[0])
    return quantity.unit if quantity else column.kind.unit


OPTIMISATION_FILE = Schema(
    what="optimisation file",
    title="FOWTIO OPTIMISATION FILE",
    suffix=".opt",
    sections={
        "SYSTEM": entries(OptimisationStudy) + _FURTHER + NOISE_BAND,
        "LOAD CASES": (DESIGN_LOAD_CASES,),
        "FREQUENCIES": (
            TableSchema("NFrequencies", "bands", "FREQUENCIES", entries(FrequencyBand)),
        ),
        "DESIGN VARIABLES": (
            TableSchema("NVariables", "spaces", "DESIGN VARIABLES", _VARIABLES, minimum=1),
        ),
        "CONSTRAINTS": (
            TableSchema(
                "NConstraints",
                "constraints",
                "CONSTRAINTS",
                (*entries(ConstraintEntry), _LIMITS),
                unit_in_row=_quantity_unit,
            ),
        ),
        "STAGES": (TableSchema("NStages", "stages", "STAGES", entries(Stage)),),
        "PUBLISHED": (
            TableSchema(
                "NPublished",
                "published",
                "PUBLISHED DESIGNS",
                entries(Published) + _DESIGN,
                user_column_kind=number(),
                unit_in_row=_quantity_unit,
            ),
        ),
    },
)


def load_optimisation(name: str | Path) -> OptimisationStudy:
    """Read and check an optimisation file.

    Parameters
    ----------
    name : str or Path
        Path of an optimisation file, or name of one that comes with fowtio.

    Returns
    -------
    OptimisationStudy
        Design spaces, load cases, constraints and stages, for `optimise_study`.

    Raises
    ------
    CaseError
        With all problems of the file.
    FormatError
        The file does not exist or is no optimisation file.

    Examples
    --------
    >>> fowtio.load_optimisation("tuscany").title
    """
    # Problems are collected and raised together. `contents.is_valid(key)` is true if that input has
    # none so far, and `contents.rows(key, make)` converts each row of a table.
    contents = read_by_schema(OPTIMISATION_FILE, name)
    own_cases = _load_cases(contents)
    cases, probabilities = _with_site_cases(contents, own_cases)
    dimensions = _dimensions(contents)
    tower = (contents["tower_diameter"], contents["tower_wall"])
    if (tower[0] is None) != (tower[1] is None):
        text = "give TowerDiameter and TowerWall of the tower base, or neither"
        contents.problem("tower_wall", text)
    spaces = _spaces(contents, dimensions)
    stages = contents.rows("stages", Stage) or (
        Stage(name="best", space=next(iter(spaces), ""), line=0),
    )
    constraints = contents.rows("constraints", _constraint)

    if contents["hull"] is not None and dimensions:
        _check_hull_inputs(contents, [v.name for space in spaces.values() for v in space])
    if len(spaces) > 1 and not contents["stages"] and contents.is_valid("stages"):
        contents.problem("spaces", "several spaces need a table STAGES")
    _check_bands(contents)
    if contents.is_valid("cases"):
        _check_quantities(contents, [case.name for case in cases], any(probabilities.values()))
    if contents.is_valid("stages"):
        _check_stages(contents, stages)
        _check_constraints(contents, [s.name for s in stages])
    contents.raise_problems()

    # All other fields are the file's values of the same names.
    return contents.make(
        OptimisationStudy,
        path=contents.path,
        title=contents.title,
        **_dependent_defaults(contents, own_cases, cases),
        cost=_cost_file(contents),
        limits=DesignLimits(**{limit.key: contents[limit.key] for limit in _MOTION_LIMITS}),
        stated_basis={v.key: contents[v.key] for v in _BASIS if contents[v.key] is not None},
        dimensions=dimensions,
        settings=_search_settings(contents),
        options=_model_options(contents),
        reference=(contents["anchor_radius"], contents["line_length"]),
        cases=cases,
        probabilities=probabilities,
        spaces=spaces,
        constraints=constraints,
        stages=stages,
        published=contents.rows("published", _published),
        bands=contents.rows("bands", _band) or DEFAULT_BANDS,
        section=None if None in tower else tower,
    )


def _with_site_cases(
    contents: Contents, cases: tuple[LoadCase, ...]
) -> tuple[tuple[LoadCase, ...], dict[str, float]]:
    """Add a site's load cases where the search needs them, and return all with their shares."""
    shares = {row["name"]: row["share"] for row in contents["cases"] if row["share"] is not None}
    if contents["site"] and (contents["hull"] is None or _names_lifetime(contents)):
        of_site = site_cases(contents["site"])
        cases = (*cases, *(case for case, _ in of_site))
        shares |= {case.name: probability for case, probability in of_site}
    return cases, shares


def _search_settings(contents: Contents) -> Settings:
    settings = {value.key: contents[value.key] for value in SEARCH_SETTINGS}
    # Rainflow counting takes longer than the batched analysis of a parametric semisubmersible.
    default_method = "rainflow" if contents["hull"] else "dirlik"
    settings["del_method"] = settings["del_method"] or default_method
    return Settings(**settings)


def _model_options(contents: Contents) -> dict[str, str]:
    options = {option.key: contents[option.key] for option in _OPTIONS}
    if contents["hull"] is not None and "wave_drift" not in contents.lines:
        options["wave_drift"] = "members"
    return options


def _dependent_defaults(
    contents: Contents, own_cases: Sequence[LoadCase], cases: Sequence[LoadCase]
) -> dict[str, Any]:
    """Return the values that the file leaves open, and whose defaults depend on its HullFile.

    `own_cases` are those of the file's table, and `cases` also have those of its site.
    """
    has_hull = contents["hull"] is not None
    has_shares = any(row["share"] for row in contents["cases"])
    has_design_cases = has_shares or any(case.safety > 1 for case in own_cases)
    defaults = {
        "line_dynamics": has_hull,
        "directions": "worst" if has_hull else "given",
        "must_pass": has_hull and (has_design_cases or contents["site"] is not None),
        "cost_case": "" if has_hull else cases[0].name,
    }
    return {key: value for key, value in defaults.items() if contents[key] is None}


def _cost_file(contents: Contents) -> CostFile:
    """Return the prices, in the depth of the anchors, the site, the cost file or the hull."""
    given, site = contents["cost"], contents["site"]
    if contents["hull"] is None:
        return given
    file = read_hull(contents["hull"])
    stated = (site and site.depth) or (given and given.depth)
    depth = stated if stated and file.lines is None else file.bem["depth"]
    prices = given or read_cost(_DEFAULT_PRICES)
    return replace(
        prices, depth=contents["depth"] or depth, anchor=contents["anchors"] or prices.anchor
    )


def _check_hull_inputs(contents: Contents, varied: Collection[str]) -> None:
    """Note the inputs that contradict the hull file, or the dimensions of it that are `varied`."""
    file = read_hull(contents["hull"])
    if file.tower and contents["tower_wall"]:
        contents.problem("tower_wall", "the hull file gives the tower; remove its base here")
    if conflict := fixed_inertia(file, varied):
        contents.problem("hull", f"HullFile: {conflict}")
    for row in contents["cases"] if contents["site"] else ():
        if row["share"] and row["turbine"] not in ("parked", "idling"):
            text = "the Site has all hours of operation; remove this Share, or the Site"
            contents.problem("cases", text, row["line"])


def _named_quantities(contents: Contents) -> list[tuple[str, str, int]]:
    """Return table, name and line of the quantity of each constraint and objective."""
    named = [("constraints", row["quantity"], row["line"]) for row in contents["constraints"]]
    return named + [("stages", q, r["line"]) for r in contents["stages"] for q in r["objectives"]]


def _names_lifetime(contents: Contents) -> bool:
    names = (name for _, name, _ in _named_quantities(contents) if name in QUANTITIES)
    return any(level_of(name) == LIFE for name in names)


def _dimensions(contents: Contents) -> dict[str, tuple[float | None, str]]:
    """Return the value, or None, and the unit of each dimension of a design by name.

    Without a HullFile, the designs are parametric semisubmersibles. Inputs that do not suit the
    kind of design are noted as problems in the `contents`.
    """
    if not contents.is_valid("hull"):
        return {}
    if contents["hull"] is None:
        if contents["anchor_radius"] is None and contents.is_valid("anchor_radius"):
            contents.problem("anchor_radius", "RefAnchorRadius is missing")
        if contents["cost"] is None and contents.is_valid("cost"):
            contents.problem("cost", "CostFile is missing")
        for key in contents.lines.keys() & {
            "must_pass",
            "tune",
            "rounds",
            "depth",
            "coefficients",
            "dlcs",
            "bins",
            "directions",
            "anchors",
        }:
            contents.problem(key, "this input needs a HullFile")
        if contents["turbine"] != TURBINES[0]:
            text = f"parametric semisubmersibles carry {TURBINES[0]}; give a HullFile for others"
            contents.problem("turbine", text)
        return dict.fromkeys(DIMENSIONS, (None, "m"))
    if contents["dlcs"] and contents["site"] is None and contents.is_valid("site"):
        contents.problem("dlcs", "DLCs selects from the load cases of a Site; name one")
    if "bins" in contents.lines and contents["site"] is None and contents.is_valid("site"):
        contents.problem("bins", "Bins divides the conditions of a Site; name one")
    for key, name in (("bands", "table FREQUENCIES"), ("published", "table PUBLISHED DESIGNS")):
        if contents[key]:
            text = f"{name} is for parametric semisubmersibles; leave it out with a HullFile"
            contents.problem(key, text)
    try:
        return dict(hull_dimensions(contents["hull"]))
    except FowtioError as error:
        contents.problem("hull", f"HullFile: {error}")
        return {}


def site_cases(site: Site) -> list[tuple[LoadCase, float]]:
    """Return the operating load cases of a site, each with its fraction of the time.

    There is one for every coarse bin of wind speed and Hs, and every direction of the site.
    """
    # The last bin before cut-out is at least 1.5 m/s wide.
    winds = np.append(np.arange(site.cut_in, site.cut_out - 1.5, _WIND_STEP), site.cut_out)
    bins = binned_states(
        site.model,
        site.to_hub,
        wind_edges=np.concatenate([[0.0], winds, [np.inf]]),
        height_edges=_HEIGHTS,
        period_edges=(0.0, np.inf),
        min_probability=_MIN_PROBABILITY,
    )
    cases = []
    for speed, height, period, probability in zip(*bins, strict=True):
        if site.cut_in <= speed <= site.cut_out:
            period = max(period, 1.001 * shortest_period(height))  # or the waves would break
            for k, (misalignment, share, wind_heading) in enumerate(site.directions):
                case = LoadCase(
                    name=f"u{speed:.1f}h{height:.1f}" + (f"-{k + 1}" if k else ""),
                    wind_speed=float(speed),
                    wind_heading=wind_heading,
                    turbulence=site.turbulence,
                    sea=SeaState(
                        significant_height=height,
                        peak_period=period,
                        gamma=site.gamma,
                        # The sum, wrapped to ±π
                        heading=float(np.angle(np.exp(1j * (wind_heading + misalignment)))),
                    ),
                )
                cases.append((case, float(probability * share)))
    return cases


def _load_cases(contents: Contents) -> tuple[LoadCase, ...]:
    """Read the load cases of an optimisation file, and note their problems in `contents`.

    Without a HullFile, the turbine has tabulated matrices, which ignore shear and yaw error.
    """
    cases = parse_load_cases(contents)
    # An empty table is reported only if no other problem has been noted for it.
    has_site_cases = contents["hull"] and contents["site"]
    if not (cases or has_site_cases) and contents.is_valid("cases", "hull", "site"):
        contents.problem("cases", "the file names no load cases")
    if contents["hull"]:
        return cases
    for case in cases:
        if case.parked is None and (case.yaw_error or (case.shear and case.wind_speed)):
            text = "without a HullFile, an operating turbine has neither Shear nor a YawError"
            contents.problem("cases", f"{text}; set them to 0", case.line)
    return cases


def _band(low: float, high: float, count: int, line: int) -> FrequencyBand:
    return FrequencyBand(low=low, high=high, count=count)


def _constraint(limit: tuple[float, str | None], **values: Any) -> ConstraintEntry:
    return ConstraintEntry(factor=limit[0], of=limit[1], **values)


def _published(name: str, stage: str, line: int, **values: Any) -> Published:
    design = np.array([values.pop(d) for d in DIMENSIONS])
    values = {key: value for key, value in values.items() if value is not None}
    return Published(name=name, stage=stage, design=design, values=values)


def _spaces(
    contents: Contents, dimensions: Mapping[str, tuple[float | None, str]]
) -> dict[str, tuple[DesignVariable, ...]]:
    """Return the design variables by the name of their space, and note invalid rows.

    A space is a named set of variables to search. `dimensions` gives the value and unit of
    everything that can be varied.
    """
    spaces: dict[str, tuple[DesignVariable, ...]] = {}

    def add(space: str, line: int, **values: Any) -> None:
        """Add the variable of a row to `spaces`; raise ValueError if it is invalid."""
        for key in ("name", "relative_to"):
            if values[key] is not None and dimensions:
                values[key] = dimension_named(values[key], dimensions)
        if values["spacing"] is None and values["name"] == "mooring.lines":
            values["spacing"] = 1.0
        if values["spacing"] is None:
            if (span := values["upper"] - values["lower"]) <= 0:
                raise ValueError(f"the Upper bound of {values['name']} must exceed its Lower")
            decimal = 10 ** np.floor(np.log10(span / _FINE_STEPS))
            values |= {"spacing": span / round(span / decimal), "is_continuous": True}
        _, unit = dimensions.get(values["name"], (None, "m"))
        variable = DesignVariable(**values, unit=unit)
        known = spaces.get(space, ())
        steps = (variable.upper - variable.lower) / variable.spacing
        if steps < 0 or abs(steps - round(steps)) > 1e-6:
            raise ValueError(f"{variable.name} has no whole number of steps from Lower to Upper")
        if variable.name in [v.name for v in known]:
            raise ValueError(f"{variable.name} is given twice in this space")
        if variable.relative_to and variable.name in [v.relative_to for v in (*known, variable)]:
            raise ValueError(
                f"{variable.name} must come before the variable that is relative to it"
            )
        spaces[space] = (*known, variable)

    contents.rows("spaces", add)
    return spaces


def _check_bands(contents: Contents) -> None:
    """Note frequency bands that do not ascend or that overlap."""
    last = 0.0
    for row in contents["bands"]:
        if not last < row["low"] < row["high"]:
            text = "Low must be below High and above the band before"
            contents.problem("bands", text, row["line"])
        last = row["high"]


def _check_quantities(contents: Contents, cases: Sequence[str], has_probabilities: bool) -> None:
    """Note unknown quantities and load cases, and lifetime quantities without probabilities."""
    if contents["cost_case"] not in (None, *cases):
        text = f"CostState is {contents['cost_case']!r}; load cases are {', '.join(cases)}"
        contents.problem("cost_case", text)

    for key, quantity, line in _named_quantities(contents):
        if message := check_name(quantity, cases):
            contents.problem(key, message, line)
        elif level_of(quantity) == LIFE and not has_probabilities:
            text = f"{quantity} needs load cases with a Share of the time, or a Site"
            contents.problem(key, text, line)
        elif (limit := _LIMIT_OF.get(quantity)) and contents[limit.key] is None:
            contents.problem(key, f"{quantity} needs a value of {limit.name}", line)

    # The further columns of table PUBLISHED DESIGNS are quantities; its first row has them all.
    fixed = {"name", "stage", "line", *DIMENSIONS}
    for quantity in (q for row in contents["published"][:1] for q in row if q not in fixed):
        if message := check_name(quantity, cases):
            contents.problem("published", message)


def _check_stages(contents: Contents, stages: Sequence[Stage]) -> None:
    """Note stages whose settings contradict each other, or name what is not there."""
    spaces = {row["space"] for row in contents["spaces"]} if contents.is_valid("spaces") else None
    for k, stage in enumerate(stages):
        for text in _stage_problems(stage, [s.name for s in stages[:k]], spaces):
            contents.problem("stages", f"stage {stage.name!r}: {text}", stage.line)
        rows = (row for row in contents["spaces"] if row["space"] == stage.space)
        for row in (row for row in rows if row["spacing"] is None and stage.method != "slopes"):
            text = f"{row['name']} needs a Spacing for the method {stage.method}"
            contents.problem("spaces", text, row["line"])


def _stage_problems(stage: Stage, before: Sequence[str], spaces: set[str] | None) -> Iterator[str]:
    """Yield a message for each invalid setting of a stage.

    `before` names the earlier stages, and `spaces` the design spaces; None skips their check.
    """
    count = len(stage.objectives)
    if stage.name in before:
        yield "another stage has this name"
    if (count > 1) != (stage.method == "nsga2"):
        yield f"{count} objectives with {stage.method}; most methods take one, nsga2 two or more"
    if stage.picks is not None and len(stage.picks) != count:
        yield f"Picks needs one number for each of the {count} objectives"
    if stage.elite >= stage.population:
        yield f"Elite is {stage.elite} of a population of {stage.population}"
    if stage.relative_to not in (None, "reference", *before):
        yield f"RelativeTo is {stage.relative_to!r}, expected reference or a stage before it"
    kind, _, base_stage = stage.space.partition(":")
    if kind == "reduced" and base_stage not in before:
        yield f"the space is reduced from {base_stage!r}, which is no stage before it"
    if kind != "reduced" and spaces is not None and stage.space not in spaces:
        yield f"no space {stage.space!r} in the table of variables"


def _check_constraints(contents: Contents, stages: Sequence[str]) -> None:
    """Note constraints whose Stage or Limit names an unknown stage."""
    for row in contents["constraints"]:
        if row["stage"] not in ("all", *stages):
            text = f"no stage {row['stage']!r}; there are {', '.join(stages)}, or all"
            contents.problem("constraints", text, row["line"])
        _, base_design = row["limit"]
        if base_design not in (None, "reference", *stages):
            text = f"Limit names {base_design!r}, expected reference or a stage"
            contents.problem("constraints", text, row["line"])
