"""Site file (.site): heights, water depth, and the joint distribution of wind and waves."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from typing import TYPE_CHECKING

from fowtio.atomic import write_file
from fowtio.study.load_case_table import Conditions
from fowtio.study.load_cases import MAX_TIDE, TURBULENCE_CLASSES, turbulence_kind
from fowtio.study.schemas.kinds import LENGTH, TEXT, choice, number
from fowtio.study.schemas.reading import read_by_schema
from fowtio.study.schemas.schema import Contents, Schema, TableSchema, Value, entries, entry
from fowtio.study.schemas.writing import text_by_schema
from fowtio_model.describe import brief_repr
from fowtio_model.environment.metocean.contours import wind_factor
from fowtio_model.environment.metocean.joint_distribution import (
    FAMILIES,
    FORMS,
    WIND,
    Dependence,
    JointDistribution,
    Variable,
)

if TYPE_CHECKING:
    from fowtio.formats.metocean.record import MetoceanReport

_SPEED = number("m/s", minimum=0)
_BELOW = number("m", minimum=-MAX_TIDE, maximum=0)
_ABOVE = number("m", minimum=0, maximum=MAX_TIDE)
_HOURS = number("h", above=0)
_TURBULENCE = turbulence_kind(TURBULENCE_CLASSES, number("%", above=0, maximum=100))


@dataclass(frozen=True, eq=False, kw_only=True)
class Site:
    """Site of a turbine; the fields below `model` stand in its file.

    Attributes
    ----------
    report : MetoceanReport or None
        Of the record that the distribution was fitted to.
    model : JointDistribution
        Of wind and waves, wind speed first.
    directions : tuple of (float, float, float)
        Direction that waves go, from that of the wind [rad], fraction of the time, and direction
        that the wind goes [rad].
    """

    path: Path
    title: str
    report: MetoceanReport | None = None
    model: JointDistribution
    depth: float = entry("WaterDepth", LENGTH, "water depth")
    wind_height: float = entry(
        "WindHeight", LENGTH, "height of the wind speeds in the distribution", 10.0
    )
    hub_height: float = entry("HubHeight", LENGTH, "height of the turbine's hub")
    shear: float = entry(
        "ShearExp", number(minimum=0), "exponent of the wind profile", Conditions.shear
    )
    state_duration: float = entry("StateDuration", _HOURS, "duration of a sea state", 1.0)
    cut_in: float = entry(
        "CutIn", _SPEED, "lowest wind speed of operation, at the hub", Conditions.cut_in
    )
    cut_out: float = entry(
        "CutOut", _SPEED, "highest wind speed of operation, at the hub", Conditions.cut_out
    )
    gamma: float | None = entry(
        "Gamma", number(above=0), "JONSWAP peak factor; DEFAULT: from Hs and Tp", None
    )
    turbulence: str | float = entry("Turbulence", _TURBULENCE, "IEC class, or intensity", "B")
    wind_class: str | None = entry(
        "WindClass",
        choice(("i", "ii", "iii")),
        "IEC class for extreme wind and turbulence; DEFAULT: values of the distribution",
        None,
    )
    normal_current: float | None = entry(
        "NormalCurrent", _SPEED, "surface current in operation; DEFAULT: the DesignCurrent", None
    )
    one_year_current: float | None = entry(
        "OneYearCurrent", _SPEED, "surface current of one year; DEFAULT: ExtremeCurrent", None
    )
    extreme_current: float | None = entry(
        "ExtremeCurrent",
        _SPEED,
        "surface current of 50 years; DEFAULT: the largest other current",
        None,
    )
    low_tide: float = entry("LowTide", _BELOW, "lowest astronomical tide, from mean sea level", 0.0)
    high_tide: float = entry("HighTide", _ABOVE, "highest astronomical tide", 0.0)
    lowest_water: float | None = entry(
        "LowestWater", _BELOW, "lowest still water level of 50 years; DEFAULT: LowTide", None
    )
    highest_water: float | None = entry(
        "HighestWater", _ABOVE, "highest still water level of 50 years; DEFAULT: HighTide", None
    )
    record_years: float | None = entry(
        "RecordYears",
        number("years", above=0),
        "length of the fitted record; DEFAULT: unknown",
        None,
    )
    directions: tuple[tuple[float, float, float], ...] = ((0.0, 1.0, 0.0),)

    __repr__ = brief_repr

    @property
    def to_hub(self) -> float:
        """Wind speed at hub height over that of the distribution."""
        return 1 / wind_factor(self.wind_height, self.hub_height, self.shear)


_PARAMETERS = (
    Value("Variable", "variable", TEXT, "name of the variable, with wind_speed first"),
    Value("Family", "family", choice(FAMILIES), "distribution of the variable"),
    Value("Parameter", "parameter", TEXT, "parameter of the distribution"),
    Value("Form", "form", choice(FORMS), "dependence on x: c1, c1 + c2 x^c3, c1 + c2 exp(c3 x)"),
    Value("Given", "given", TEXT, "variable x, from an earlier row", None),
    Value("C1", "c1", number(), "coefficient"),
    Value("C2", "c2", number(), "coefficient", None),
    Value("C3", "c3", number(), "coefficient", None),
)
_DEPENDENCE = Value(
    "Dependence",
    "dependence",
    choice(("given", "unknown")),
    "dependence of the waves on the wind; unknown: the highest seas may occur at any wind speed",
    "given",
)
_DIRECTIONS = (
    Value(
        "WaveDir",
        "heading",
        number("deg"),
        "propagation direction of the waves, relative to that of the wind",
    ),
    Value(
        "WindDir",
        "wind_heading",
        number("deg"),
        "propagation direction of the wind, counter-clockwise from +x of the floater",
        0.0,
    ),
    Value("Share", "share", number(above=0), "fraction of the time"),
)
SITE_FILE = Schema(
    what="site file",
    title="FOWTIO SITE FILE",
    suffix=".site",
    hint="fowtio contour RECORD fits a distribution to a metocean record and writes such a file",
    sections={
        "SITE": (*entries(Site), _DEPENDENCE),
        "JOINT DISTRIBUTION": (
            TableSchema("NPar", "parameters", "JOINT DISTRIBUTION", _PARAMETERS, minimum=1),
        ),
        "DIRECTIONS": (TableSchema("NDir", "directions", "DIRECTIONS", _DIRECTIONS),),
    },
)


def load_site(name: str | Path) -> Site:
    """Read and check a site file.

    Parameters
    ----------
    name : str or Path
        Path of a site file, or name of one that comes with fowtio.

    Returns
    -------
    Site
        The water depth, the currents, and the joint distribution of wind and waves.

    Raises
    ------
    CaseError
        With all problems of the file.
    FormatError
        The file does not exist or is no site file.

    Examples
    --------
    >>> fowtio.load_site("sardinia").depth
    """
    # Problems are collected and raised together. `contents.is_valid` is true of inputs without any.
    contents = read_by_schema(SITE_FILE, name)
    if contents.is_valid("cut_in", "cut_out") and contents["cut_in"] >= contents["cut_out"]:
        text = f"CutIn {contents['cut_in']:g} is not below CutOut {contents['cut_out']:g}"
        contents.problem("cut_in", text)
    _check_ascending(contents, "normal_current", "one_year_current", "extreme_current")
    _check_ascending(contents, "lowest_water", "low_tide", "high_tide", "highest_water")
    model = _joint_distribution(contents)
    directions = tuple(
        (row["heading"], row["share"], row["wind_heading"]) for row in contents["directions"]
    )
    total = sum(probability for _, probability, _ in directions)
    if directions and contents.is_valid("directions") and abs(total - 1) > 1e-3:
        contents.problem("directions", f"the column Share adds up to {total:g}, not 1")
    contents.raise_problems()
    return contents.make(
        Site,
        path=contents.path,
        title=contents.title,
        model=model,
        directions=directions or Site.directions,
    )


def _check_ascending(contents: Contents, *keys: str) -> None:
    """Note a problem if the values of the inputs `keys` do not ascend in this order.

    Inputs that are absent, or that already have a problem, are skipped.
    """
    names = {value.key: value.name for value in entries(Site)}
    given = [key for key in keys if contents.is_valid(key) and contents[key] is not None]
    for lower, upper in pairwise(given):
        if contents[upper] < contents[lower]:
            statement = f"{names[upper]} is {contents[upper]:g}"
            contents.problem(
                upper, f"{statement}; expected {names[lower]}, {contents[lower]:g}, or more"
            )


def write_site(site: Site, path: str | Path) -> Path:
    """Write a site as a file that `load_site` reads.

    Parameters
    ----------
    path : str or Path
        File to write; it is replaced only when the new one is complete.
    """
    return write_file(path, site_text(site))


def site_text(site: Site) -> str:
    """Return the text of a site file, with a table row for each parameter of the distribution.

    Returns
    -------
    str
        Reading it gives the same site.
    """
    rows = [
        {"variable": variable.name, "family": variable.family, "parameter": parameter}
        | {"form": function.form, "given": function.given}
        | {f"c{k}": c for k, c in enumerate(function.coefficients, start=1)}
        for variable in site.model.variables
        for parameter, function in variable.parameters.items()
    ]
    columns = ("heading", "share", "wind_heading")
    directions = [dict(zip(columns, row, strict=True)) for row in site.directions]
    tables = {"parameters": rows, "directions": directions}
    dependence = "unknown" if site.model.unknown_dependence else "given"
    return text_by_schema(SITE_FILE, site.title, vars(site) | tables | {"dependence": dependence})


def _joint_distribution(contents: Contents) -> JointDistribution | None:
    """Return the joint distribution of wind and waves in a site file; None if it has problems.

    Each row gives one parameter of a variable's distribution, as a function of the type `form` of
    the variable `given`.
    """
    variables: dict[str, tuple[str, dict[str, Dependence]]] = {}

    def add(
        variable: str,
        family: str,
        parameter: str,
        form: str,
        given: str,
        line: int,
        **coefficients: float | None,
    ) -> None:
        """Add a row to `variables`, which holds the family and the parameters of each variable."""
        first_family, parameters = variables.setdefault(variable, (family, {}))
        if first_family != family:
            raise ValueError(f"Family is {first_family} above and {family} here")
        if parameter in parameters:
            raise ValueError(f"{parameter} is given twice")
        # FORMS gives the number of coefficients that a form takes.
        chosen = tuple(c for c in coefficients.values() if c is not None)[: FORMS[form]]
        parameters[parameter] = Dependence(form=form, coefficients=chosen, given=given)

    # This calls `add` for each row. An error is noted as a problem, which makes `is_valid` false.
    contents.rows("parameters", add)
    if not contents.is_valid("parameters"):
        return None
    try:
        if next(iter(variables)) != WIND:
            raise ValueError(f"the first variable must be {WIND}, not {next(iter(variables))}")
        return JointDistribution(
            variables=tuple(
                Variable(name=name, family=family, parameters=parameters)
                for name, (family, parameters) in variables.items()
            ),
            unknown_dependence=contents["dependence"] == "unknown",
        )
    except ValueError as error:
        contents.problem("parameters", str(error))
        return None
