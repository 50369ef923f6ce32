"""Parts of the model that a study gives itself, without a deck or in place of the deck's."""

from __future__ import annotations

from dataclasses import dataclass, fields, replace
from math import dist
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.formats.deck.deck import read_deck
from fowtio.formats.file_log import note_named, unlogged
from fowtio.formats.hydro.wamit import SUFFIXES, companion_file
from fowtio.formats.text import find_paths
from fowtio.study.rating import deck_rating
from fowtio.study.schemas.kinds import FILE, FLAG, LENGTH, TEXT, Kind, choice, number, numbers
from fowtio.study.schemas.schema import Contents, TableSchema, Value, entries, entry, label
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.hydro.strip.members import FaceDrag, Joint, Members, StripMember
from fowtio_model.turbine.control.schedule import TORQUE_LAWS, RotorSchedule
from fowtio_model.turbine.structure.tube import STEEL_MODULUS, TOWER_DENSITY, TowerTube


def vector(size: int, unit: str) -> Kind:
    """Return the type of a fixed count of numbers, which are read as an array."""
    plain = numbers(unit)

    def read(written: str, folder: Path) -> np.ndarray:
        values = plain.read(written, folder)
        if len(values) != size:
            raise ValueError(f"there are {len(values)}")
        return np.array(values)

    return replace(plain, expected=f"{size} numbers", read=read)


def matrix(size: int, unit: str) -> Kind:
    """Return the type of a square matrix, given by its diagonal or row by row."""
    plain = numbers(unit)

    def read(written: str, folder: Path) -> np.ndarray:
        values = plain.read(written, folder)
        if len(values) not in (size, size**2):
            raise ValueError(f"there are {len(values)}")
        return np.diag(values) if len(values) == size else np.reshape(values, (size, size))

    def write(value: np.ndarray) -> str:
        diagonal = np.diag(value)
        rows = [diagonal] if np.array_equal(value, np.diag(diagonal)) else value
        return "; ".join(map(plain.write, rows))

    expected = f"{size} numbers of the diagonal, or {size**2} row by row"
    return replace(plain, expected=expected, read=read, write=write)


def _read_stem(written: str, folder: Path) -> Path:
    """File, folder or common stem of a set of files."""
    name = written.replace("\\", "/")
    with unlogged():  # the other matches of a pattern or a stem are no inputs
        paths, files = find_paths(folder, name), find_paths(folder, f"{name}.*")
    if paths:
        path = paths[0]
        note_named([path])
    elif files:
        path = files[0].with_name(files[0].name[: len(Path(name).name)])
    else:
        raise ValueError(f"neither {folder / name} nor {folder / name}.* exists")

    is_wamit = not path.exists() or (path.is_file() and path.suffix.lower() in SUFFIXES)
    member = path if path.exists() else f"{path}.1"  # a stem may itself end like a suffix
    for suffix in (".1", ".hst") if is_wamit else ():
        if not (file := companion_file(member, suffix)).is_file():
            raise ValueError(f"{file} does not exist; a WAMIT set needs its {suffix}")
    return path


STEM = Kind(
    expected="existing files, or the root name of WAMIT's",
    read=_read_stem,
    write=FILE.write,
    path=True,
)
MATRIX, FORCE = matrix(6, "SI"), vector(6, "N, N m")
_POINT, _TUBE, _INERTIA = vector(3, "m"), vector(2, "m"), matrix(3, "kg m2")
_MASS = number("kg", above=0)
_DENSITY, _GRAVITY = number("kg/m3", above=0), number("m/s2", above=0)
_COEFFICIENT = number(minimum=0)
DAMPING = ("AddBLin", "AddBQuad")
DRAG = ("Cd", "CdA", "CdB", "AxCd", "CdFactor", "AxCdFactor")
_KIND = choice(DAMPING + DRAG)


@dataclass(frozen=True)
class Coefficient:
    """A damping or drag coefficient that table COEFFICIENTS sets and `calibrate` fits.

    Attributes
    ----------
    kind : str
        AddBLin, AddBQuad, Cd, CdA, CdB, AxCd, CdFactor or AxCdFactor.
    of : str
        Platform motions, or names of members with the wildcard *, separated by blanks.
    value : float or None
        In SI units; None keeps the model's value. A fit starts from it.
    fit : bool
        False excludes the coefficient from a calibration.
    minimum, maximum : float
        Bounds of a fit.

    Raises
    ------
    ValueError
        A name is unknown, or the numbers are negative or not in order.

    Examples
    --------
    >>> from fowtio.study.parts import Coefficient
    >>> Coefficient("AddBQuad", "surge sway")
    >>> Coefficient("Cd", "column*", maximum=2.0)
    """

    kind: str = entry("Coefficient", _KIND, "diagonal damping term, or drag coefficient")
    of: str = entry("Of", TEXT, "platform motions, or members; * stands for any text", "*")
    value: float | None = entry(
        "Value", _COEFFICIENT, "value in SI units; -: the model's value", None
    )
    fit: bool = entry("Fit", FLAG, "whether fowtio calibrate fits it", True)
    minimum: float = entry("Min", _COEFFICIENT, "lower bound of the fit", 0.0)
    maximum: float = entry("Max", number(above=0, infinite=True), "upper bound of the fit", np.inf)
    line: int = 0

    def __post_init__(self) -> None:
        if self.kind.lower() not in _KIND.options:
            raise ValueError(f"the coefficient is {self.kind!r}, expected {_KIND.expected}")
        # Store the standard spelling, whatever the case of the letters.
        object.__setattr__(self, "kind", _KIND.read(self.kind, Path()))
        groups = (set(PLATFORM_DOFS[:3]), set(PLATFORM_DOFS[3:]))  # translations, rotations
        if self.kind in DAMPING and not any(set(self.targets) <= group for group in groups):
            raise ValueError(
                f"Of is {self.of!r}, expected some of surge, sway and heave, or some of roll,"
                " pitch and yaw"
            )
        inside = self.value is None or self.minimum <= self.value <= self.maximum
        if not (inside and 0 <= self.minimum < self.maximum):
            raise ValueError("expected 0 ≤ Min ≤ Value ≤ Max, with Min below Max")

    @property
    def targets(self) -> list[str]:
        """The words of `of` in lower case."""
        return self.of.lower().replace(",", " ").split() or ["*"]

    @property
    def name(self) -> str:
        """The form that the command line takes, such as AddBLin:surge,sway."""
        return f"{self.kind}:{','.join(self.targets)}"

    @property
    def unit(self) -> str:
        """The SI unit."""
        units = {"AddBLin": ("N s/m", "N m s/rad"), "AddBQuad": ("N s²/m²", "N m s²/rad²")}
        return units.get(self.kind, "--")[self.targets[0] in PLATFORM_DOFS[3:]]


COEFFICIENTS = TableSchema(
    "NCoef",
    "coefficients",
    "COEFFICIENTS",
    entries(Coefficient),
    unit_in_row=lambda column, row: "SI",
)


@dataclass(frozen=True, eq=False, kw_only=True)
class Parts:
    """Water, platform, mooring and additional matrices; None leaves a value to the deck."""

    depth: float | None = entry("WtrDpth", LENGTH, "water depth", None)
    density: float | None = entry("WtrDens", _DENSITY, "water density", None)
    gravity: float | None = entry("Gravity", _GRAVITY, "gravitational acceleration", None)
    air_density: float | None = entry(
        "AirDens",
        _DENSITY,
        "air density without a deck or AeroFile; the .lin files must have the same",
        None,
    )
    hydrodyn: Path | None = entry(
        "HydroDynFile", FILE, "HydroDyn file, or platform file of FAST v7, without a deck", None
    )
    potential: Path | None = entry(
        "PotFile", STEM, "the WAMIT files that HydroDynFile names, if they have been moved", None
    )
    seastate: Path | None = entry(
        "SeaStFile", FILE, "SeaState file, for water, current and cut-off frequencies", None
    )
    subdyn: Path | None = entry("SubFile", FILE, "SubDyn file of the hull; it needs EDFile", None)
    mooring: Path | None = entry("MooringFile", FILE, "MAP++, MoorDyn or FEAMooring file", None)
    platform_mass: float | None = entry(
        "PtfmMass", _MASS, "platform mass with ballast, without tower and turbine", None
    )
    platform_centre: np.ndarray | None = entry(
        "PtfmCM", _POINT, "centre of PtfmMass, as x y z from the origin at still water", None
    )
    platform_inertia: np.ndarray | None = entry(
        "PtfmIner", _INERTIA, "roll, pitch and yaw inertia of the platform about PtfmCM", None
    )
    preload: np.ndarray | None = entry("AddF0", FORCE, "constant load at the origin", None)
    stiffness: np.ndarray | None = entry("AddCLin", MATRIX, "additional stiffness", None)
    damping: np.ndarray | None = entry("AddBLin", MATRIX, "additional linear damping", None)
    quadratic_damping: np.ndarray | None = entry(
        "AddBQuad", MATRIX, "additional quadratic damping", None
    )
    members_file: Path | None = entry(
        "MembersFile", FILE, "HydroDyn file of which only the members are used", None
    )
    tower_tube: np.ndarray | None = entry(
        "TowerBsTube", _TUBE, "diameter and wall thickness of the tower base, for fatigue", None
    )
    elastodyn: Path | None = entry(
        "EDFile", FILE, "ElastoDyn file of turbine and platform, for a study without a deck", None
    )
    aerodyn: Path | None = entry(
        "AeroFile", FILE, "blades and aerofoils of AeroDyn 13, 14 or 15; it needs EDFile", None
    )
    inflowwind: Path | None = entry(
        "InflowFile", FILE, "InflowWind file, for shear and upflow; it needs EDFile", None
    )
    servodyn: Path | None = entry(
        "ServoFile", FILE, "ServoDyn file, for dampers, yaw bearing and generator", None
    )
    yaw_stiffness: float | None = entry(
        "YawSpr", number("N m/rad", above=0), "stiffness of the yaw bearing, as in ServoDyn", None
    )
    yaw_damping: float | None = entry(
        "YawDamp",
        number("N m s/rad", minimum=0),
        "damping of the yaw bearing, as in ServoDyn",
        None,
    )
    controller: Path | None = entry(
        "ControllerFile", FILE, "ROSCO's DISCON.IN, which closes the control loop", None
    )
    generic_controller: bool = entry(
        "GenericController", FLAG, "derive a controller from RotorPower and RatedSpeed", False
    )
    tower: TowerTube | None = None
    members: Members | None = None
    coefficients: tuple[Coefficient, ...] = ()

    @property
    def names(self) -> list[str]:
        """The names of the inputs and tables by which the study file changes the model.

        TowerBsTube is left out, because only the fatigue assessment uses it.
        """
        items: list[Value | TableSchema] = [*entries(Parts), MEMBERS, _TOWER_STATIONS]
        if any(c.value is not None for c in self.coefficients):
            items.append(COEFFICIENTS)
        values = {label(i): getattr(self, i.key) for i in items if i.key != "tower_tube"}
        return [name for name, value in values.items() if value is not None and value is not False]

    @property
    def has_controller(self) -> bool:
        """Whether the study gives a controller, which then replaces that of a deck."""
        return self.controller is not None or self.generic_controller


MEMBERS = TableSchema(
    "NMembers",
    "members",
    "DRAG MEMBERS",
    (
        Value("Name", "name", TEXT, "name of the member"),
        *(
            Value(f"{axis.upper()}{k}", f"{axis}{k}", number("m"), f"{axis} of end {k}")
            for k in (1, 2)
            for axis in "xyz"
        ),
        Value("Diameter", "diameter", LENGTH, "outer diameter, or side A of a rectangular section"),
        Value("SideB", "side", LENGTH, "side B, the height of a pontoon; -: a cylinder", None),
        Value("Cd", "drag", _COEFFICIENT, "transverse drag coefficient"),
        Value("AxCd1", "axial1", _COEFFICIENT, "axial drag coefficient of end 1", 0.0),
        Value("AxCd2", "axial2", _COEFFICIENT, "axial drag coefficient of end 2", 0.0),
        Value("OneSided", "one_sided", FLAG, "axial drag in suction only (AxFDMod 1)", False),
    ),
)
SAME_POINT = 1e-3  # m between ends that form a joint


def read_members(contents: Contents) -> Members | None:
    """Return the members and joints of table DRAG MEMBERS, or None if it has no rows.

    A joint has the largest AxCd of the ends that meet in it. Problems are noted in `contents`.
    """
    members = []
    joints: list[Joint] = []
    for row in contents["members"]:
        end_numbers = sorted((1, 2), key=lambda k: row[f"z{k}"])  # the lower end first
        start, end = (np.array([row[f"{axis}{k}"] for axis in "xyz"]) for k in end_numbers)
        if np.array_equal(start, end):
            contents.problem("members", f"the ends of {row['name']} coincide", row["line"])
            continue
        shape = {"name": row["name"], "start": start, "end": end, "diameter": row["diameter"]}
        if row["side"]:  # a rectangle, with the diameter of the circle of the same area
            sides = row["diameter"], row["side"]
            shape |= {"sides": sides, "diameter": 2 * np.sqrt(np.prod(sides) / np.pi)}
        members.append(StripMember(drag=np.full((2, 2), row["drag"]), potential=True, **shape))

        face = FaceDrag(one_sided=row["one_sided"])
        for side, k in enumerate(end_numbers):
            joint = Joint(ends=((members[-1], side),), drag=row[f"axial{k}"], face=face)
            _add_joint(joints, joint)
    return Members(tuple(members), tuple(joints)) if members else None


def _add_joint(joints: list[Joint], joint: Joint) -> None:
    """Append a joint, merged with those at its position; the largest drag coefficient governs."""
    coincident = [other for other in joints if dist(other.position, joint.position) < SAME_POINT]
    for other in coincident:
        joints.remove(other)
        governing = max(other, joint, key=lambda j: j.drag)
        joint = replace(governing, ends=other.ends + joint.ends)
    joints.append(joint)


_TOWER_STATIONS = TableSchema(
    "NTowerSt",
    "tower",
    "TOWER",
    (
        Value(
            "Elevation",
            "height",
            number("m"),
            "height above still water, ascending; list a step twice",
        ),
        Value("OuterDiameter", "diameter", LENGTH, "outer diameter"),
        Value("Wall", "wall", LENGTH, "wall thickness"),
    ),
)
TOWER = (
    Value(
        "TowerDensity",
        "tower_density",
        _DENSITY,
        "density of the tower, with flanges, bolts and paint",
        TOWER_DENSITY,
    ),
    Value("TowerModulus", "tower_modulus", number("Pa", above=0), "Young's modulus", STEEL_MODULUS),
    _TOWER_STATIONS,
)
"""A tower from its diameter and wall, which replaces that of ElastoDyn."""


def read_tower(contents: Contents) -> TowerTube | None:
    """Return the tube of table TOWER, or None if it has no rows; note problems in `contents`."""
    if not contents["tower"] or not contents.is_valid("tower"):
        return None
    height, diameter, wall = (
        np.array([row[key] for row in contents["tower"]]) for key in ("height", "diameter", "wall")
    )
    material = {"density": contents["tower_density"], "modulus": contents["tower_modulus"]}
    try:
        return TowerTube(height=height, diameter=diameter, wall=wall, **material)
    except ValueError as error:
        contents.problem("tower", f"table TOWER: {error}")
        return None


_ANGLE, _SHAPE = number("deg", minimum=-30, maximum=30), vector(5, "")
_SHAPES = {
    "TwFAM1Sh": ("tower_fa1", "first fore-aft"),
    "TwFAM2Sh": ("tower_fa2", "second fore-aft"),
    "TwSSM1Sh": ("tower_ss1", "first side-side"),
    "TwSSM2Sh": ("tower_ss2", "second side-side"),
}
GEOMETRY = (
    Value("PtfmRef", "reference_point", _POINT, "platform reference point of the files", None),
    Value("TowerBsHt", "base_height", number("m"), "tower base above still water", None),
    Value("TowerHt", "top_height", LENGTH, "tower top above still water", None),
    Value("Twr2Shft", "shaft_height", number("m"), "shaft above the tower top", None),
    Value("OverHang", "overhang", number("m"), "rotor apex along the shaft, negative upwind", None),
    Value("ShftTilt", "tilt", _ANGLE, "shaft tilt, negative for an upwind rotor", None),
    Value("TipRad", "tip_radius", LENGTH, "distance from the rotor apex to the blade tip", None),
    Value("PreCone", "cone", _ANGLE, "cone angle of the blades", None),
    Value("NumBl", "blades", number(whole=True, minimum=2, maximum=3), "number of blades", None),
    Value("NcIMU", "accelerometer", _POINT, "nacelle accelerometer from the tower top", None),
    *(
        Value(name, key, _SHAPE, f"{mode} tower mode, coefficients of x^2 to x^6", None)
        for name, (key, mode) in _SHAPES.items()
    ),
)
"""Dimensions of the turbine, for linearisation files that do not reveal them."""


def read_geometry(contents: Contents) -> dict[str, Any]:
    """Return the turbine's dimensions and tower mode shapes that a study file gives.

    Values that cannot be used are noted as problems in `contents`, the parsed file.
    """
    values = {v.key: contents[v.key] for v in GEOMETRY if contents[v.key] is not None}
    elastodyn_sources = [contents["deck"], contents["elastodyn"]]
    if all(elastodyn_sources):
        contents.problem("elastodyn", "Deck and EDFile both give the turbine; name one of them")
    elastodyn_sources += [row["deck"] for row in contents["linearisations"]]

    # ElastoDyn's file overrules all but NcIMU. A mode shape is 1 at the tower top, so its
    # coefficients sum to 1.
    for value in (v for v in GEOMETRY if v.key in values and v.name != "NcIMU"):
        if any(elastodyn_sources):
            text = f"{value.name} would have no effect, since ElastoDyn's file gives it; remove it"
            contents.problem(value.key, text)
        elif value.name in _SHAPES and abs((total := values[value.key].sum()) - 1) > 0.0015:
            contents.problem(value.key, f"{value.name} sums to {total:g}, expected 1")
    if values.get("base_height", -np.inf) >= values.get("top_height", np.inf):
        contents.problem("top_height", "TowerHt is not above TowerBsHt")
    return values


_MEGAWATT, _RPM = number("MW", above=0), number("rpm", above=0)
_OMEGA, _GAIN = number("rad/s", above=0), number("deg/(m/s)")


@dataclass(frozen=True, kw_only=True)
class RotorEntry:
    """How the turbine is operated, in SI, with a rotor table or by the generic controller."""

    path: Path | None = entry(
        "RotorTable", FILE, "rotor performance table, in place of linearisations"
    )
    rated_power: float = entry("RotorPower", _MEGAWATT, "rated power of the rotor")
    rated_speed: float = entry("RatedSpeed", _RPM, "rated rotor speed")
    minimum_speed: float = entry("MinSpeed", _RPM, "minimum rotor speed", 0.0)
    fine_pitch: float | None = entry(
        "FinePitch",
        number("deg"),
        "blade pitch below rated wind speed; DEFAULT: the pitch of the largest power",
        None,
    )
    torque_law: str = entry(
        "TorqueLaw",
        choice(tuple(TORQUE_LAWS)),
        "law of the generator torque above rated wind speed",
        "constant_power",
    )
    loop_frequency: float | None = entry(
        "SpeedLoopFreq",
        _OMEGA,
        "natural frequency of the speed control; with a RotorTable by default 0.2",
        None,
    )
    loop_damping: float | None = entry(
        "SpeedLoopDamp",
        number(above=0),
        "damping ratio of the speed control; with a RotorTable by default 0.7",
        None,
    )
    platform_feedback: float | None = entry(
        "FloatGain",
        _GAIN,
        "blade pitch per velocity of the nacelle; with a RotorTable by default 0",
        None,
    )
    rating_source: str = ""  # of rated values that the study leaves to its deck

    @property
    def schedule(self) -> RotorSchedule:
        """The steady operation, with the defaults of a rotor table for what is not given."""
        values = {item.name: getattr(self, item.name) for item in fields(RotorSchedule)}
        return RotorSchedule(**{name: value for name, value in values.items() if value is not None})


ROTOR = entries(RotorEntry, optional=True)


def rotor_entry(contents: Contents, *, generic: bool = False) -> RotorEntry | None:
    """Return the rotor table and rated values that a study gives; None if it needs neither.

    `generic` says that the generic controller needs the rated values even without a RotorTable (the
    key "path"). It takes those of the deck in place of missing ones. Values that remain missing are
    noted as problems in `contents`, the parsed study file.
    """
    if contents["path"] is None and not generic:
        return None
    rated = [value for value in ROTOR if value.key in ("rated_power", "rated_speed")]
    missing = [v for v in rated if contents[v.key] is None and contents.is_valid(v.key)]
    can_ask_deck = missing and generic and contents["deck"]
    if can_ask_deck and (rating := deck_rating(read_deck(contents["deck"]))):
        of_deck = {"rated_power": rating.power, "rated_speed": rating.speed}
        taken = {value.key: of_deck[value.key] for value in missing}
        return contents.make(RotorEntry, rating_source=rating.source, **taken)
    needed_by = "GenericController" if generic else "RotorTable"
    for value in missing:
        text = f"{value.name} is missing; the {needed_by} needs the {value.description}"
        contents.problem(value.key, text)
    return contents.make(RotorEntry)
