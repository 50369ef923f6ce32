"""Study file (.fowt): deck, turbine, load cases, options and references."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import compress, dropwhile, pairwise
from pathlib import Path, PureWindowsPath
from typing import Any
from xml.etree import ElementTree

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.load_case import SAME_SPEED, LoadCase
from fowtio.analysis.model import ALL_DOFS, WIND_SPECTRA
from fowtio.errors import CaseError, FormatError, ModelError, Problem, require_type
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.farm import FARM_SUFFIX
from fowtio.formats.deck.qtf import DRIFT_USES, SURFACE_DRAG
from fowtio.formats.file_log import FileLog, logged_files
from fowtio.formats.hydro.wamit import FREQUENCIES
from fowtio.formats.openfast.linearisation import has_free_generator, root_name, system_files
from fowtio.formats.series.channels import ChannelName
from fowtio.formats.tables.stated_units import mentions
from fowtio.formats.text import number_at, read_bytes, read_lines
from fowtio.formats.turbine_table import read_turbine_table
from fowtio.formats.units import unit_factor
from fowtio.progress import log
from fowtio.study.completeness import loss_alerts
from fowtio.study.farm import FARM, FarmLayout, deck_layout, read_layout
from fowtio.study.line_strength import LINE_STRENGTH, LineSpecification, line_specification
from fowtio.study.load_cases import LOAD_CASES, NOISE_BAND, parse_load_cases
from fowtio.study.operability import why_no_operation
from fowtio.study.parts import (
    COEFFICIENTS,
    GEOMETRY,
    MATRIX,
    MEMBERS,
    ROTOR,
    STEM,
    TOWER,
    Coefficient,
    Parts,
    RotorEntry,
    read_geometry,
    read_members,
    read_tower,
    rotor_entry,
)
from fowtio.study.points import POINTS, read_points
from fowtio.study.references import (
    REFERENCE_TABLES,
    DecayReference,
    Reference,
    channel_name,
    read_references,
)
from fowtio.study.schemas.kinds import (
    FILE,
    FILE_SEPARATOR,
    FILES,
    FLAG,
    LENGTH,
    TEXT,
    Kind,
    choice,
    number,
    numbers,
    opened,
)
from fowtio.study.schemas.reading import read_by_schema
from fowtio.study.schemas.schema import (
    Contents,
    Schema,
    TableSchema,
    Value,
    defaults_of,
    entries,
    entry,
)
from fowtio.study.variants import VARIANTS, InputChange, read_variants
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.settings import DEL_METHODS, MINIMUM_COUNTS, Settings
from fowtio_model.hydro.coefficients import LOW_FREQUENCY
from fowtio_model.hydro.drag.linearisation import DRAG_MODELS
from fowtio_model.loads.sections import ExtraOutputs
from fowtio_model.loads.sn_curves import DETAILS, ENVIRONMENTS
from fowtio_model.names import nearest
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation.table import TurbineTable
from fowtio_model.turbine.structure.blade import BLADE_DOFS
from fowtio_model.turbine.structure.tower import TOWER_MODES

MAX_STRENGTH = 2e9  # Pa, more than that of any structural steel
MAX_OVERSPEED, MAX_CURRENT = 3.0, 10.0  # larger numbers are in rpm, per cent or cm/s
MASS_SOURCES = ("auto", "lin", "deck")
IMAGES = {".png": "png", ".jpg": "jpeg", ".jpeg": "jpeg", ".svg": "svg+xml"}
_SIGNATURES = {"png": b"\x89PNG\r\n\x1a\n", "jpeg": b"\xff\xd8\xff"}
_LARGEST_LOGO = 5e6  # bytes
_DOFS = (
    *PLATFORM_DOFS,
    *TOWER_MODES,
    *BLADE_DOFS,
    "drivetrain",
    "generator_azimuth",
    "nacelle_yaw",
)


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbineEntry:
    """Matrices of the turbine by wind speed."""

    path: Path
    table: TurbineTable


def _read_lin_files(written: str, folder: Path) -> tuple[Path, ...]:
    """Return the files of one run that a pattern matches.

    U11.*.lin also matches U11.4.1.lin, which OpenFAST wrote for U11.4.fst. Such files are left out.
    """
    files = system_files(FILES.read(written, folder))
    roots = {root_name(file) for file in files}
    root = PureWindowsPath(written).name.partition(".*")[0]
    if FILE_SEPARATOR not in written and root in roots:
        files = [file for file in files if root_name(file) == root]
    return tuple(files)


def _read_dofs(written: str, folder: Path) -> tuple[str, ...]:
    """Return the DOFs that a text names; "6" is the platform, and "7" adds a tower mode."""
    if written in ("6", "7"):
        return PLATFORM_DOFS + TOWER_MODES[: int(written) - 6]
    names = tuple(written.replace(",", " ").split())
    if names == ALL_DOFS:
        return ALL_DOFS
    for name in names:
        if name not in _DOFS:
            raise ValueError(nearest(name, _DOFS) or f"known names are {', '.join(_DOFS)}")
    if len(set(names)) < len(names):
        raise ValueError("name each degree of freedom once")
    if not set(names) & set(PLATFORM_DOFS):
        raise ValueError("name at least one platform motion")
    return names


def _read_points(written: str, folder: Path) -> tuple[tuple[float, ...], ...]:
    points = tuple(numbers().read(part, folder) for part in written.split(";"))
    if any(len(point) != 3 for point in points):
        raise ValueError
    return points


def _read_frequencies(path: Path) -> tuple[float, ...]:
    """Frequencies [Hz] of a file."""
    lines = read_lines(path)
    for mention in (m for line, text in enumerate(lines, 1) for m in mentions(line, text)):
        if unit_factor(mention.unit, "s") == 1 or unit_factor(mention.unit, "Hz") not in (None, 1):
            hint = "Convert the file"
            raise FormatError(path, mention.line, "frequencies in Hz", mention.unit, hint)
    cells = (re.split("[#!]", text)[0].strip(" \t;,") for text in lines)
    rows = dropwhile(lambda row: not re.match(r"[-+.\d]", row[1]), enumerate(cells, start=1))
    frequencies = np.array([number_at(path, line, cell) for line, cell in rows if cell])
    if len(frequencies) < 10 or np.any(np.diff(frequencies, prepend=0.0) <= 0):
        raise FormatError(path, expected="10 or more frequencies (Hz), above 0 and ascending")
    return tuple(frequencies.tolist())


def _read_logo(written: str, folder: Path) -> Path | None:
    path = FILE.read(written, folder)
    if path.suffix.lower() not in IMAGES:
        raise ValueError(f"known are {', '.join(IMAGES)}")
    # The logo is embedded in reports, and a stranger's study could name any private image.
    if not path.resolve().is_relative_to(folder.resolve()):
        log.warning(f"The logo {written} is left out. Copy it into the folder of the study.")
        return None
    if path.stat().st_size > _LARGEST_LOGO:
        raise ValueError(f"it has more than {_LARGEST_LOGO / 1e6:g} MB")
    if not _is_image(read_bytes(path), IMAGES[path.suffix.lower()]):
        raise ValueError(f"its content is no {path.suffix[1:].upper()} image")
    return path


def _is_image(content: bytes, kind: str) -> bool:
    if kind in _SIGNATURES:
        return content.startswith(_SIGNATURES[kind])
    try:
        return ElementTree.fromstring(content).tag.rpartition("}")[2] == "svg"
    except ElementTree.ParseError, LookupError:
        return False


_LIN_FILES = replace(FILES, read=_read_lin_files)
_DOF_NAMES = Kind(expected="6, 7, all or names of degrees of freedom", read=_read_dofs)
_POINTS = Kind(
    expected='points "x y z; x y z"',
    read=_read_points,
    write=lambda points: "; ".join(" ".join(f"{v:.10g}" for v in p) for p in points),
    unit="m",
)
_FREQUENCIES = opened(_read_frequencies, "a file with one frequency (Hz) in a line")
_MATRICES = opened(lambda path: TurbineEntry(path=path, table=read_turbine_table(path)))
_HZ = number("Hz", above=0)
_MAXIMUM_COUNTS = {"max_iterations": 10_000, "realisations": 16_384, "wind_grid": 101}
_COUNTS = {
    key: number(whole=True, minimum=minimum, maximum=_MAXIMUM_COUNTS.get(key))
    for key, minimum in MINIMUM_COUNTS.items()
}
_NFREQ = number(whole=True, minimum=MINIMUM_COUNTS["frequency_count"], maximum=20000)
_DRAG, _LOW, _SPECTRUM = choice(DRAG_MODELS), choice(LOW_FREQUENCY), choice(WIND_SPECTRA)
_AVERAGING, _INPUTS = choice(("rotor", "point")), choice(("rotor", "blades"))
_DRIFT, _LINES = choice((*DRIFT_USES, "members")), choice(("deck", "dynamic", "quasi_static"))
_SURFACE, _SWITCH = choice(SURFACE_DRAG), choice(("deck", "yes", "no"))
_LOGO = Kind(
    expected="an existing PNG, JPEG or SVG image",
    read=_read_logo,
    write=FILE.write,
    path=True,
    local=True,
)
_ROTOR_LOADS, _INFLOW = choice(("blades", "table")), choice(("deck", "dynamic", "equilibrium"))
_TURBINE_MODEL = choice(("auto", "blades", "matrices"))
_CONTENTS = choice(("auto", "turbine", "dry", "system"))
_CLASS, _MASS = choice(("i", "ii", "iii")), choice(MASS_SOURCES)


@dataclass(frozen=True, kw_only=True)
class LinearisationEntry:
    """Linearisation files of one operating point, and their line in the study file."""

    wind_speed: float = entry("WindSpeed", number("m/s"), "wind speed at hub height; 0: parked")
    files: tuple[Path, ...] = entry("LinFiles", _LIN_FILES, "linearisation files of all azimuths")
    deck: Path | None = entry(
        "LinDeck", FILE, "deck that made the linearisation files, if it is available", None
    )
    mass: str = entry(
        "MassMatrix",
        _MASS,
        "source of the mass matrix; deck takes it from ElastoDyn, even if the files give it",
        "auto",
    )
    contents: str = entry(
        "Contents",
        _CONTENTS,
        "what files without a LinDeck contain: turbine alone, dry floater or whole system",
        "auto",
    )
    damping: np.ndarray | None = entry(
        "LinDamping", MATRIX, "AddBLin of a linearised model without a LinDeck; -: detected", None
    )
    thrust: float | None = entry(
        "Thrust", number("N"), "mean aerodynamic thrust; -: from the outputs of the files", None
    )
    line: int = 0


@dataclass(frozen=True, kw_only=True)
class Options:
    """Modelling options of a study; the numerical choices are its `Settings`."""

    drag_model: str = entry("DragModel", _DRAG, "linearisation of quadratic drag", "third_order")
    low_frequency_excitation: str = entry(
        "LowFreqExctn", _LOW, "wave excitation below the lowest frequency of the data", "hold"
    )
    wave_drift: str = entry(
        "WaveDrift",
        _DRIFT,
        "highest level of second-order wave forces to use; members: QTF estimated from members",
        "full",
    )
    surface_drag: str = entry(
        "SurfaceDrag",
        _SURFACE,
        "mean and low-frequency drag above still water; deck includes it if the deck has wave"
        " stretching",
        "deck",
    )
    line_dynamics: str = entry(
        "LineDynamics",
        _LINES,
        "dynamic or quasi-static mooring; deck means dynamic if there is a MoorDyn file",
        "deck",
    )
    tower_drag: str = entry(
        "TowerDrag",
        _SWITCH,
        "wind loads on the tower of AeroDyn's file; deck follows TwrAero",
        "deck",
    )
    hull_modes: int | None = entry(
        "HullModes",
        number(whole=True, minimum=0),
        "number of modes of an elastic hull; 0 makes it rigid; by default SubDyn's Nmodes decides",
        None,
    )
    member_loads: tuple[float, ...] = entry(
        "MemberLoads", numbers(), "members of an elastic hull whose end loads are channels", ()
    )
    cable_tension: float | None = entry(
        "CableTension", number("N", above=0), "maximum allowed tension of power cables", None
    )
    cable_radius: float | None = entry(
        "CableRadius", LENGTH, "minimum allowed bend radius of power cables", None
    )
    wind_spectrum: str = entry("WindSpectrum", _SPECTRUM, "spectrum of the turbulence", "kaimal")
    wind_averaging: str = entry(
        "WindAveraging",
        _AVERAGING,
        "rotationally sampled turbulence, or that of one point",
        "rotor",
    )
    wind_inputs: str = entry(
        "WindInputs",
        _INPUTS,
        "forces of wind gradients by theory, or by the blade inputs of linearisations",
        "rotor",
    )
    turbine_model: str = entry(
        "TurbineModel",
        _TURBINE_MODEL,
        "model of the operating turbine: the blade model, or the matrices of the "
        "linearisations; auto prefers the blade model",
        "auto",
    )
    rotor_loads: str = entry(
        "RotorLoads",
        _ROTOR_LOADS,
        "source of thrust and torque in closed loop: AeroDyn's blades, or the controller's "
        "rotor table",
        "blades",
    )
    inflow: str = entry(
        "Inflow",
        _INFLOW,
        "dynamic inflow or equilibrium wake in closed loop; deck follows AeroDyn, and is "
        "otherwise dynamic",
        "deck",
    )
    inflow_time: float | None = entry(
        "InflowTime",
        number("s", above=0),
        "time constant of the dynamic inflow, as tau1_const; by default as in AeroDyn, or else from"
        " radius, wind and induction",
        None,
    )
    wind_class: str = entry(
        "WindClass", _CLASS, "IEC wind turbine class, for the extreme turbulence model", "i"
    )
    extras: ExtraOutputs = field(default_factory=ExtraOutputs)


@dataclass(frozen=True, kw_only=True)
class Commission:
    """For whom and by whom a study is made, for the first page of its reports."""

    client: str = entry("Client", TEXT, "client, on the first page of reports", "")
    project: str = entry("Project", TEXT, "project, on the first page of reports", "")
    revision: str = entry("Revision", TEXT, "revision of the reports", "")
    author: str = entry("Author", TEXT, "author of the reports", "")
    logo: Path | None = entry("Logo", _LOGO, "image in the study's folder, for the reports", None)


@dataclass(frozen=True, eq=False, kw_only=True)
class DesignLimits:
    """The user's limits for the design verdict, in SI units; None where there is none."""

    offset_limit: float | None = entry("OffsetLimit", LENGTH, "largest allowed offset", None)
    heel_limit: float | None = entry(
        "HeelLimit", number("deg", above=0), "largest allowed heel", None
    )
    acceleration_limit: float | None = entry(
        "AccelerationLimit",
        number("m/s^2", above=0),
        "largest allowed horizontal acceleration of the nacelle",
        None,
    )
    broken_offset_limit: float | None = entry(
        "BrokenOffsetLimit", LENGTH, "largest allowed offset with a broken line", None
    )

    @property
    def given_limits(self) -> dict[str, Any]:
        """The limits that are not None, by the names of their attributes."""
        limits = {value.key: getattr(self, value.key) for value in entries(DesignLimits)}
        return {name: limit for name, limit in limits.items() if limit is not None}


def _read_factors(written: str, folder: Path) -> tuple[float, ...]:
    factors = numbers().read(written, folder)
    if len(factors) != 2 or min(factors) <= 0:
        raise ValueError
    return factors


_FACTOR, _STRENGTH = number(above=0), number("MPa", above=0, maximum=MAX_STRENGTH / 1e6)
_FACTORS = replace(numbers(), expected="two numbers above 0", read=_read_factors)
ANCHORS, DIRECTIONS = ("drag", "pile"), ("worst", "given")
# The keys are the attributes of `FatigueSettings`, which has the defaults.
DESIGN_BASIS = tuple(
    Value(name, key, kind, f"{text}; DEFAULT: {default}", None)
    for name, key, kind, text, default in (
        ("Life", "years", number("years", above=0), "design life", 25),
        (
            "FrequencyMargin",
            "frequency_margin",
            number("%", minimum=0, maximum=50),
            "required margin of the tower modes to 1P and blade passing",
            5,
        ),
        (
            "AirGapLimit",
            "air_gap_limit",
            number("m"),
            "smallest allowed air gap below AirGapPoints; without such points, a given limit "
            "applies to the tower base",
            1.5,
        ),
        (
            "OverspeedLimit",
            "overspeed_limit",
            number(above=1, maximum=MAX_OVERSPEED),
            "largest rotor speed in power production, over the rated speed",
            "the controller's shutdown speed, or 1.2",
        ),
        (
            "DesignCurrent",
            "design_current",
            number("m/s", minimum=0, maximum=MAX_CURRENT),
            "surface current of design load cases that have no other current",
            0.5,
        ),
        ("Detail", "detail", choice(DETAILS), "S-N curve of DNV-RP-C203", "D"),
        ("Environment", "environment", choice(ENVIRONMENTS), "environment of the S-N curve", "air"),
        ("TowerDFF", "design_factor", _FACTOR, "design fatigue factor of tower and members", 3),
        (
            "TowerSCF",
            "concentration",
            _FACTOR,
            "stress concentration factor of the tower",
            "of a girth weld",
        ),
        (
            "TowerStrength",
            "tower_strength",
            _STRENGTH,
            "design strength of the tower",
            "yield of S355 / 1.1",
        ),
        (
            "MemberSCF",
            "member_concentration",
            _FACTOR,
            "stress concentration factor at the ends of members",
            "2 with a HullFile",
        ),
        (
            "MemberStrength",
            "member_strength",
            _STRENGTH,
            "design strength of members",
            "355 / 1.15",
        ),
        ("MooringDFF", "mooring_factor", _FACTOR, "design fatigue factor of chain and wire", 5),
        ("RopeDFF", "rope_factor", _FACTOR, "design fatigue factor of fibre ropes", 60),
        (
            "ULSFactors",
            "uls_factors",
            _FACTORS,
            "load factors on mean and dynamic tension",
            "1.3 1.75",
        ),
        ("ALSFactors", "als_factors", _FACTORS, "load factors with a broken line", "1.0 1.1"),
        ("CapacityFactor", "capacity_factor", _FACTOR, "line strength over the MBL", 0.95),
        ("AnchorFactor", "anchor_factor", _FACTOR, "anchor capacity over design tension", 1.3),
        (
            "Anchors",
            "anchors",
            choice(ANCHORS),
            "kind of anchors; drag anchors must not be lifted",
            "unknown",
        ),
        (
            "Directions",
            "directions",
            choice(DIRECTIONS),
            "direction in which load cases along +x are judged",
            "worst at a site, else given",
        ),
    )
)


@dataclass(frozen=True, eq=False, kw_only=True)
class Study:
    """Study of one floating turbine, or of a farm.

    Attributes
    ----------
    path : Path
        Study file, or primary file of a deck alone.
    geometry : mapping
        The dimensions of the turbine that the study gives, by the keys of `GEOMETRY`.
    hydro_stiffness, hydro_additional : str, tuple of str, optional
        What the hydrostatic stiffness includes, and which additional matrices of its run apply.
    centre_of_buoyancy : (float, float), optional
        Horizontal position from the origin [m], for a coefficient file that lacks it.
    hydro_options : dict
        Keyword arguments of `read_hydro` for the coefficient file.
    linearisations : tuple of LinearisationEntry
        In ascending order of wind speed.
    cases : tuple of LoadCase
        Empty: the sea of the deck.
    point_lines : mapping
        The line in the file of each point of `options.extras.points`, by its name.
    gives_duration : bool
        Whether the file states `Duration`, which a site then does not replace.
    references, decays : tuple
        Time series that `validate` compares with.
    channels : tuple of ChannelName
        Names, units and signs in their files.
    published : tuple
        Mode and published natural period [s].
    line_strength : tuple of LineSpecification
        For the design verdict.
    design_basis : mapping
        The life, curves, factors and strengths that the study states, by the attributes of
        `FatigueSettings`.
    farm : FarmLayout or None
        The floaters of a farm. The other attributes then apply to each of them.
    variants : tuple of InputChange
        The rows of the table VARIANTS, which `run` compares with the original.
    log : FileLog
        The study file as it was read, and the files that it names.
    """

    path: Path
    title: str
    deck: Path | None = entry(
        "Deck",
        FILE,
        "OpenFAST primary file (.fst), which supplies whatever the study does not give",
        None,
    )
    hydro: Path | None = entry(
        "HydroFile", STEM, "hydrodynamic coefficients; DEFAULT: those of the deck", None
    )
    drift_file: Path | None = entry(
        "DriftFile", FILE, "second-order wave forces; DEFAULT: those that the deck asks for", None
    )
    dofs: tuple[str, ...] | None = entry(
        "DOFs", _DOF_NAMES, "degrees of freedom; DEFAULT: those of the deck", None
    )
    turbine: TurbineEntry | None = entry(
        "TurbineFile", _MATRICES, "matrices of the turbine at several wind speeds", None
    )
    hull: Path | None = entry(
        "HullFile",
        FILE,
        "hull file or mesh (GDF, Nemoh, STL), for the drawings and for HullModes",
        None,
    )
    reballast: bool = entry(
        "Reballast",
        FLAG,
        "adjust the ballast of the HullFile to compensate for a changed tower",
        False,
    )
    thrust_table: Path | None = entry(
        "ThrustTable", FILE, "rotor performance table for the thrust in turbulence", None
    )
    parts: Parts = field(default_factory=Parts)
    geometry: Mapping[str, Any] = field(default_factory=dict)
    hydro_options: dict[str, Any] = field(default_factory=dict)
    centre_of_buoyancy: tuple[float, ...] | None = None
    hydro_stiffness: str | None = None
    hydro_additional: tuple[str, ...] | None = None
    linearisations: tuple[LinearisationEntry, ...] = ()
    rotor: RotorEntry | None = None
    cases: tuple[LoadCase, ...] = ()
    options: Options = field(default_factory=Options)
    settings: Settings = field(default_factory=Settings)
    point_lines: Mapping[str, int] = field(default_factory=dict)
    gives_duration: bool = False
    references: tuple[Reference, ...] = ()
    decays: tuple[DecayReference, ...] = ()
    channels: tuple[ChannelName, ...] = ()
    published: tuple[tuple[str, float], ...] = ()
    line_strength: tuple[LineSpecification, ...] = ()
    limits: DesignLimits = field(default_factory=DesignLimits)
    design_basis: Mapping[str, Any] = field(default_factory=dict)
    commission: Commission = field(default_factory=Commission)
    farm: FarmLayout | None = None
    variants: tuple[InputChange, ...] = ()
    log: FileLog = field(default_factory=FileLog)
    alerts: tuple[Alert, ...] = ()  # on parts that the file seems to have lost

    __repr__ = brief_repr

    def require_one_floater(self) -> None:
        """Raise ModelError for a farm."""
        if self.farm is not None:
            raise ModelError(
                f"{self.path} describes a farm (table FLOATERS or a FAST.Farm deck), but this "
                "needs a single floater. Only fowtio run, modes and check take a farm, and in "
                "Python fowtio.build_farm and fowtio.analyse_farm."
            )

    def require_deck(self, purpose: str) -> Path:
        """Return the deck, or raise ModelError that `purpose` (a noun phrase) needs one."""
        self.require_one_floater()
        if self.deck is None:
            raise ModelError(
                f"{self.path}: {purpose} needs an OpenFAST deck, but the study has none. "
                "Name its primary file (.fst) as Deck."
            )
        return self.deck

    @cached_property
    def wind_speeds(self) -> tuple[float, ...]:
        """Wind speeds above 0 [m/s] with a linearisation or matrices of the turbine, ascending.

        The result is empty if the linearisations have the generator DOF and the deck can operate
        with a controller, because the deck then models the turbine at any wind speed.
        """
        speeds = {e.wind_speed for e in self.linearisations}
        if self.turbine is not None:
            speeds |= set(self.turbine.table.wind_speed.tolist())
        elif _free_generator(self.linearisations) and not _obstacles(
            self.deck, self.parts.has_controller
        ):
            return ()
        return tuple(sorted(s for s in speeds if s > 0))

    def with_needed_linearisations(self) -> Study:
        """Return the study without the linearisations on which its load cases do not depend.

        Without a deck, or in closed loop, all of them determine the turbine.
        """
        if self.deck is None or self.parts.controller or not (self.cases and self.wind_speeds):
            return self
        speeds = np.array([entry.wind_speed for entry in self.linearisations])
        needed = np.zeros(len(speeds), dtype=bool)
        # A load case needs the linearisation at its wind speed, or else the nearest on each side.
        for case in self.cases:
            distance = speeds - case.wind_speed
            if (same := np.abs(distance) < SAME_SPEED).any():
                needed |= same
            elif case.wind_speed > 0:
                below = distance[distance < 0].max(initial=-np.inf)
                above = distance[distance > 0].min(initial=np.inf)
                needed |= (distance == below) | (distance == above)
        if not speeds[needed].any():  # without any in wind, the deck's controller would take over
            needed |= speeds == speeds[speeds > 0].min(initial=np.inf)
        return replace(self, linearisations=tuple(compress(self.linearisations, needed)))


SETTINGS = defaults_of(
    Settings,
    Value("FreqMin", "frequency_low", _HZ, "lowest frequency; by default from the model"),
    Value("FreqMax", "frequency_high", _HZ, "highest frequency; by default from the model"),
    Value("NFreq", "frequency_count", _NFREQ, "number of frequencies before any refinement"),
    Value("FreqFile", "frequencies", _FREQUENCIES, "frequencies in place of the grid"),
    Value(
        "DragTol",
        "tolerance",
        number(above=0),
        "relative change that ends the iteration of the drag",
    ),
    Value("MaxIter", "max_iterations", _COUNTS["max_iterations"], "maximum number of iterations"),
    Value(
        "NRealisations",
        "realisations",
        _COUNTS["realisations"],
        "number of wind records in the rotor simulation; by default from SamplingTol",
    ),
    Value(
        "SamplingTol",
        "sampling_tolerance",
        number(above=0),
        "allowed relative sampling error of σ of thrust and rotor speed",
    ),
    Value(
        "StandardErrors", "standard_errors", FLAG, "report the sampling errors of all statistics"
    ),
    Value(
        "WindGrid",
        "wind_grid",
        _COUNTS["wind_grid"],
        "points along each side of the wind field; by default 33, and 17 in fowtio openfast",
    ),
    Value("Seed", "seed", _COUNTS["seed"], "random seed of the simulated records"),
    Value(
        "Duration", "duration", number("s", above=0), "reference period of the expected extremes"
    ),
    Value(
        "AllLockedRotors",
        "all_locked_rotors",
        FLAG,
        "find the extremes of a parked rotor over all azimuths even if Safety is 0",
    ),
    Value(
        "NonlinearRecords",
        "nonlinear_records",
        FLAG,
        "correct the statistics of taut lines and large motions",
    ),
    Value("DELMethod", "del_method", choice(DEL_METHODS), "method of damage-equivalent loads"),
)
_EXTRAS = defaults_of(
    ExtraOutputs,
    Value("TowerSections", "tower_sections", numbers("m"), "heights of further tower loads"),
    Value(
        "AllComponents",
        "all_components",
        FLAG,
        "report section forces, tip deflections and platform accelerations",
    ),
    Value("HydroLoads", "hydro_loads", FLAG, "report the hydrodynamic loads on the hull"),
    Value(
        "ModalTowerLoads",
        "modal_tower_loads",
        FLAG,
        "report tower loads from the modal stiffness too",
    ),
    Value("AnchorTensions", "anchor_tensions", FLAG, "report the tensions at the anchors"),
    Value("AirGapPoints", "air_gap_points", _POINTS, "points for the relative wave elevation"),
)
_HYDRO = tuple(
    Value(name, f"hydro_{option}", kind, text, None)
    for name, option, kind, text in (
        (
            "HydroBody",
            "body",
            TEXT,
            "number or name of the body to read, or all to join all bodies rigidly",
        ),
        ("HydroRefPoint", "point", _POINTS, "reference point of each chosen body"),
        (
            "HydroFrequency",
            "frequency",
            choice(FREQUENCIES),
            "quantity in the first column of WAMIT or HAMS files",
        ),
        ("HydroULEN", "length", LENGTH, "length scale of WAMIT files; DEFAULT: 1"),
        ("HydroVolume", "volume", numbers("m^3"), "displaced volume of each chosen body"),
        ("HydroMass", "mass", numbers("kg"), "mass whose weight the file's stiffness includes"),
        ("HydroCM", "centre", _POINTS, "centre of HydroMass"),
        ("HydroRepair", "repair", FLAG, "replace unphysical coefficients; DEFAULT: True"),
    )
)
_HYDRO_TERMS = (
    Value(
        "HydroCOB",
        "centre_of_buoyancy",
        numbers("m"),
        "x and y of the centre of buoyancy, if no file states it; DEFAULT: from the stiffness",
        None,
    ),
    Value(
        "HydroStiffness",
        "hydro_stiffness",
        choice(("buoyancy", "with_platform", "with_floater")),
        "which weight the file's stiffness includes; DEFAULT: detected",
        None,
    ),
    Value(
        "HydroAdditional",
        "hydro_additional",
        TEXT,
        "additional matrices of the run to use: any of mass, damping and stiffness, or none",
        None,
    ),
)
_PERIODS = (
    Value("Mode", "mode", choice(PLATFORM_DOFS + TOWER_MODES), "degree of freedom"),
    Value("Period", "period", number("s", above=0), "natural period"),
)
_LINEARISATIONS = TableSchema(
    "NLin", "linearisations", "LINEARISATIONS", entries(LinearisationEntry)
)
STUDY_FILE = Schema(
    what="study file",
    title="FOWTIO STUDY FILE",
    suffix=".fowt",
    hint="An OpenFAST primary file (.fst) is read too; fowtio init DIR writes a study file",
    sections={
        "MODEL": entries(Study) + ROTOR,
        "PLATFORM AND MOORING": entries(Parts),
        "COEFFICIENT FILE": _HYDRO + _HYDRO_TERMS,
        "TOWER": TOWER,
        "DRAG MEMBERS": (MEMBERS,),
        "DAMPING AND DRAG COEFFICIENTS": (COEFFICIENTS,),
        "LINEARISATIONS": (_LINEARISATIONS,),
        "TURBINE GEOMETRY": GEOMETRY,
        "LOAD CASES": (LOAD_CASES,),
        "VARIANTS": (VARIANTS,),
        "FARM": FARM,
        "OPTIONS": SETTINGS + entries(Options) + NOISE_BAND + _EXTRAS,
        "POINTS": (POINTS,),
        "PUBLISHED NATURAL PERIODS": (
            TableSchema("NPub", "published", "PUBLISHED PERIODS", _PERIODS),
        ),
        "REFERENCES": REFERENCE_TABLES,
        "LINE STRENGTH": (LINE_STRENGTH,),
        "DESIGN BASIS": entries(DesignLimits) + DESIGN_BASIS,
        "REPORT": entries(Commission),
    },
)


def load(path: str | Path) -> Study:
    """Read and check a study file, or make a study of an OpenFAST deck.

    Parameters
    ----------
    path : str or Path
        Study file (.fowt), or primary file (.fst, .fstf) of a deck alone.

    Returns
    -------
    Study
        The names of the input files, the load cases and the settings, for `build`.

    Raises
    ------
    CaseError
        With all problems of the file.
    FormatError
        The file does not exist or is no study file.

    Examples
    --------
    >>> study = fowtio.load("my_study/oc4.fowt")
    """
    require_type("path", path, str | Path, "the path of a study or a deck")
    with logged_files() as files:
        study = _read_study(Path(path))
    return replace(study, log=files)


def _read_study(path: Path) -> Study:
    if path.is_dir():
        inside = sorted(p.name for pattern in ("*.fowt", "*.fst") for p in path.glob(pattern))
        example = f", such as {path / inside[0]}" if inside else ""
        raise CaseError([Problem(f"this is a folder; name a study or a deck{example}", path)])
    if path.suffix.lower() == ".fst":
        return Study(path=path, title=path.stem, deck=path)
    if path.suffix.lower() == FARM_SUFFIX:
        layout = deck_layout(path)
        return Study(path=path, title=path.stem, deck=layout.floaters[0].deck, farm=layout)

    contents = read_by_schema(STUDY_FILE, path)
    farm = read_layout(contents)
    linearisations = _linearisations(contents)
    channels = contents.rows("channels", channel_name)
    references, decays = read_references(contents, channels)
    cases = parse_load_cases(contents, contents["deck"])
    rotor = rotor_entry(contents, generic=bool(contents["generic_controller"]))
    geometry, members = read_geometry(contents), read_members(contents)
    coefficients = contents.rows("coefficients", Coefficient)
    line_strength = contents.rows("line_strength", line_specification)
    hydro_options = _hydro_options(contents)
    if (variants := read_variants(contents)) and farm is not None:
        contents.problem("variants", "a farm has no VARIANTS; write a study for each")
    points, point_lines = read_points(contents)

    # Check the inputs against each other.
    _check_frequencies(contents)
    _check_references(contents, [s.name for s in cases])
    if rotor is None:
        _check_wind_speeds(contents, cases, linearisations)
    elif rotor.path and contents["turbine"] is not None:
        text = "TurbineFile and RotorTable both give the turbine in wind; name one of them"
        contents.problem("path", text)
    if (centre := contents["centre_of_buoyancy"]) is not None and len(centre) != 2:
        text = f'HydroCOB has {len(centre)} values; expected two, as "x y"'
        contents.problem("centre_of_buoyancy", text)
    if contents["inflow_time"] and contents["inflow"] == "equilibrium":
        contents.problem("inflow_time", "InflowTime has no effect with Inflow equilibrium")
    tower = read_tower(contents)
    _check_sources(contents, rotor)
    _check_modules(contents)
    contents.raise_problems()

    additional = contents["hydro_additional"] or ""
    return contents.make(
        Study,
        path=path,
        title=contents.title,
        parts=contents.make(Parts, members=members, coefficients=coefficients, tower=tower),
        geometry=geometry,
        hydro_options=hydro_options,
        centre_of_buoyancy=contents["centre_of_buoyancy"],
        hydro_stiffness=contents["hydro_stiffness"],
        hydro_additional=tuple(additional.lower().replace(",", " ").split()) or None,
        linearisations=linearisations,
        cases=cases,
        options=contents.make(Options, extras=contents.make(ExtraOutputs, points=points)),
        point_lines=point_lines,
        settings=contents.make(Settings),
        # `cells` has the line and key of every value that the file does not leave at DEFAULT.
        gives_duration=(contents.lines.get("duration"), "duration") in contents.cells,
        references=references,
        decays=decays,
        channels=channels,
        rotor=rotor,
        published=tuple((row["mode"], row["period"]) for row in contents["published"]),
        line_strength=line_strength,
        limits=contents.make(DesignLimits),
        design_basis={v.key: contents[v.key] for v in DESIGN_BASIS if contents[v.key] is not None},
        commission=contents.make(Commission),
        farm=farm,
        variants=variants,
        alerts=tuple(loss_alerts(STUDY_FILE, contents)),
    )


def _check_sources(contents: Contents, rotor: RotorEntry | None) -> None:
    """Note a problem if two inputs both give the members, the blades or the controller."""
    if contents["members_file"] and any(contents[k] for k in ("deck", "hydrodyn", "members")):
        text = "MembersFile excludes Deck, HydroDynFile and DRAG MEMBERS, which give members too"
        contents.problem("members_file", text)
    if contents["reballast"] and not contents["hull"] and contents.is_valid("hull"):
        contents.problem("reballast", "Reballast needs the HullFile from which the study was made")
    if contents["aerodyn"] and contents["deck"]:
        text = "Deck and AeroFile both give the blades; name the file in the deck instead"
        contents.problem("aerodyn", text)
    if contents["generic_controller"] and (contents["controller"] or contents["turbine"]):
        text = "GenericController excludes ControllerFile and TurbineFile; remove one"
        contents.problem("generic_controller", text)
    elif contents["controller"] and (rotor or contents["turbine"]):
        text = "ControllerFile would have no effect beside RotorTable or TurbineFile; remove one"
        contents.problem("controller", text)


def _check_modules(contents: Contents) -> None:
    """Note a problem for each file of a module that would have no effect."""
    names = {value.key: value.name for value in entries(Parts)}
    needs = {
        "potential": "hydrodyn",
        "subdyn": "elastodyn",
        "servodyn": "elastodyn",
        "inflowwind": "elastodyn",
    }
    for key in ("hydrodyn", "seastate", "air_density", *needs):
        if contents[key] and contents["deck"]:
            contents.problem(key, f"{names[key]} is for a study without a Deck; change the deck")
    for key, other in needs.items():
        if contents[key] and contents.is_valid(other) and not (contents[other] or contents["deck"]):
            contents.problem(key, f"{names[key]} needs {names[other]}")


def _linearisations(contents: Contents) -> tuple[LinearisationEntry, ...]:
    """Return the linearisations by ascending wind speed, and note two at the same speed."""
    rows = contents.rows("linearisations", LinearisationEntry)
    out = sorted(rows, key=lambda entry: entry.wind_speed)
    for first, second in pairwise(out):
        if second.wind_speed - first.wind_speed < SAME_SPEED:
            text = f"two linearisations at {first.wind_speed:g} m/s"
            contents.problem("linearisations", text, second.line)
    return tuple(out)


def _hydro_options(contents: Contents) -> dict[str, Any]:
    """Return the study's keyword arguments of `read_hydro`, and note those that conflict."""
    given = [value for value in _HYDRO if contents[value.key] is not None]
    # `is_valid` tells an absent HydroFile from a faulty one, which has already been reported.
    if contents.is_valid("hydro") and contents["hydro"] is None:
        for value in given:
            if value.name != "HydroRepair":
                text = f"{value.name} describes a HydroFile, but none is named"
                contents.problem(value.key, text)

    # HydroMass and HydroCM together make the argument `weight`.
    options = {value.key.removeprefix("hydro_"): contents[value.key] for value in given}
    mass, centre = options.pop("mass", None), options.pop("centre", None)
    weight = mass, centre
    if any(weight) and not all(weight):
        contents.problem(
            "hydro_mass" if mass else "hydro_centre", "HydroMass and HydroCM belong together"
        )
    if any(weight) and contents["hydro_stiffness"]:
        text = "HydroStiffness and HydroMass both give the weight in the file; remove one"
        contents.problem("hydro_stiffness", text)
    return options | {"weight": weight} if all(weight) else options


def _check_frequencies(contents: Contents) -> None:
    if contents.is_valid("frequency_low", "frequency_high"):
        low, high = contents["frequency_low"], contents["frequency_high"]
        if low and high and low >= high:
            text = f"FreqMin {low:g} is not below FreqMax {high:g}"
            contents.problem("frequency_low", text)


def _check_references(contents: Contents, cases: Sequence[str]) -> None:
    """Note references of load cases that the study does not name."""
    for row in contents["references"] if cases and contents.is_valid("cases") else ():
        if row["case"] not in cases:
            text = f"no load case {row['case']!r}; load cases are {', '.join(cases)}"
            contents.problem("references", text, row["line"])


def _obstacles(deck: Path | None, has_controller: bool) -> str:
    """Return why a study has no deck that operates at every wind speed; empty if it has one.

    `has_controller` says whether the study gives a controller in place of the deck's.
    """
    if deck is None:
        return "Name linearisation files, or EDFile with ControllerFile, or a Deck."
    try:
        return "" if has_controller else why_no_operation(read_deck(deck))
    except FormatError:
        return ""  # `read_model` reports the error of the deck, which the load cases must not hide


def _free_generator(linearisations: Sequence[LinearisationEntry]) -> bool:
    """Whether the generator turns freely in all linearisations in wind, and there are some."""
    files = [entry.files[0] for entry in linearisations if entry.wind_speed > 0]
    return bool(files) and all(map(has_free_generator, files))


def _check_wind_speeds(
    contents: Contents, cases: Sequence[LoadCase], linearisations: Sequence[LinearisationEntry]
) -> None:
    """Note load cases at wind speeds for which the study does not give the turbine."""
    # Skip the check if the linearisations, TurbineFile or RotorTable already have a problem.
    if not contents.is_valid("linearisations", "turbine", "path"):
        return
    speeds = [row["wind_speed"] for row in contents["linearisations"] if row["wind_speed"] > 0]
    table = contents["turbine"].table if contents["turbine"] else None

    # With a controller, the blade model operates at every wind speed.
    has_structure = contents["elastodyn"] or contents["deck"]
    has_structure = has_structure or any(entry.deck for entry in linearisations)
    if contents["controller"] and has_structure and contents["turbine_model"] != "matrices":
        return

    # Without a TurbineFile, the rotor runs under a controller if there are no linearisations in
    # wind, or if their generator turns freely. That covers every wind speed, unless there are
    # `obstacles`: a sentence on why the deck cannot operate the turbine.
    needs_rotor_model = (not speeds or _free_generator(linearisations)) and table is None
    obstacles = ""
    if (
        needs_rotor_model
        and any(s.wind_speed for s in cases)
        and contents.is_valid("deck", "controller")
    ):
        uses_rotor_table = not speeds and contents["controller"] and contents["elastodyn"]
        obstacles = _obstacles(contents["deck"], bool(contents["controller"]))
        if uses_rotor_table or not obstacles:
            return

    # Otherwise, each operating load case must lie within the linearisations or the TurbineFile.
    for case in cases:
        speed = case.wind_speed
        linearised = speeds and min(speeds) - SAME_SPEED <= speed <= max(speeds) + SAME_SPEED
        if speed == 0 or case.parked or linearised or (table is not None and table.covers(speed)):
            continue
        if table is not None:
            reason = f"{table.source} has data at {table.span}"
        elif speeds:
            reason = f"the linearisations are at {min(speeds):g} to {max(speeds):g} m/s"
        else:
            reason = f"the study has no linearisation in wind. {obstacles}".rstrip(". ")
            obstacles = ""  # the first load case says it for all
        text = f"load case {case.name!r} has a wind speed of {speed:g} m/s; {reason}"
        contents.problem("cases", text, case.line)
