"""An OpenFAST deck: the primary file (.fst) and every file it names that the model needs."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError, Problem
from fowtio.formats.deck.aerodyn import SOUND_SPEED, air_density_of, read_aerodyn
from fowtio.formats.deck.coverage.entries import Entry, input_coverage, omissions
from fowtio.formats.deck.fast7_input import inflow_input, is_fast7, read_module
from fowtio.formats.deck.hydrodyn import HYDRODYN, HydroDyn
from fowtio.formats.deck.inflowwind import (
    INFLOWWIND,
    HubWind,
    InflowWind,
    inflow_of,
    read_inflowwind,
)
from fowtio.formats.deck.layouts import ELASTODYN_MAIN, PRIMARY, TOWER
from fowtio.formats.deck.modules import Modules, coupled, read_hydrodynamics
from fowtio.formats.deck.seastate import SEASTATE, DeckSea, on_current, read_seastate
from fowtio.formats.deck.subdyn import SubDyn, read_subdyn
from fowtio.formats.deck.turbine.condition import Condition, read_condition
from fowtio.formats.deck.turbine.elastodyn import ELASTODYN, ElastoDyn, read_elastodyn
from fowtio.formats.deck.turbine.servodyn import SERVODYN, ServoDyn, read_servodyn
from fowtio.formats.file_log import note_doubtful
from fowtio.formats.format import Format
from fowtio.formats.mooring.fast7 import platform_mooring, read_platform_lines
from fowtio.formats.mooring.feamooring import feamooring_mooring, read_feamooring
from fowtio.formats.mooring.map import map_mooring, read_map
from fowtio.formats.mooring.moordyn import moordyn_mooring, read_moordyn
from fowtio.formats.openfast.discon import Discon
from fowtio.formats.openfast.input import InputFile, gives, misplaced, read_input
from fowtio.formats.recording import recording
from fowtio_model.describe import brief_repr
from fowtio_model.mooring.system import MooringSystem
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics

_REFUSED = {
    "NRotors": ({}, (1,)),
    "CompElast": ({3: "simplified ElastoDyn"}, (1, 2)),
    "CompSub": ({2: "ExtPtfm"}, (0, 1)),
    "CompHydro": ({}, (0, 1)),
    "MHK": ({1: "fixed", 2: "floating"}, (0,)),
}
_MOORINGS: dict[int, tuple[Callable, Callable[..., MooringSystem]]] = {
    1: (read_map, map_mooring),
    2: (read_feamooring, feamooring_mooring),
    3: (read_moordyn, moordyn_mooring),
}

_STANDSTILL = 0.01  # rad/s


@dataclass(frozen=True, eq=False, kw_only=True)
class Deck(Modules):
    """Content of an OpenFAST deck: its `Modules`, and what only a primary file gives.

    Attributes
    ----------
    duration : float
        Of the run (TMax) [s].
    air_density : float
        [kg/m³]
    aerodyn, blades : Path or None
        AeroDyn's primary file, and the blade file of AeroDyn 15; None if it does not exist.
    misplaced : tuple of Problem
        Lines in the wrong order, to which OpenFAST gives another meaning.
    """

    elastodyn: ElastoDyn
    title: str
    duration: float
    air_density: float
    mooring: MooringSystem | None
    mooring_path: Path | None
    inflow: InflowWind | None
    aerodynamics: bool
    aerodyn: Path | None
    blades: Path | None
    files: tuple[Path, ...]
    misplaced: tuple[Problem, ...] = ()

    __repr__ = brief_repr

    @property
    def not_modelled(self) -> tuple[Entry, ...]:
        """The inputs that are not modelled or unknown, for any load case; read from the files."""
        with recording() as record:
            read_deck(self.path)
        return omissions(
            input_coverage("main", self.path, record, has_controller=self.has_controller)
        )

    @cached_property
    def condition(self) -> Condition:
        """The state of rotor, generator and nacelle."""
        elastodyn = read_module(self.elastodyn.path, ELASTODYN_MAIN)
        return read_condition(elastodyn, self.servodyn, self.duration)

    @cached_property
    def wind(self) -> HubWind:
        """The wind at the hub; FormatError if its files cannot be read."""
        height = self.elastodyn.structure.hub_height
        return self.inflow.at_hub(height, self.duration) if self.inflow else HubWind()

    @cached_property
    def shear(self) -> float:
        """Power-law exponent of the wind."""
        height = self.elastodyn.structure.hub_height
        return self.inflow.shear(height, self.duration) if self.inflow else 0.0

    @property
    def upflow(self) -> float:
        """Inclination of the wind [rad]."""
        return self.inflow.upflow if self.inflow else 0.0

    def read_aerodynamics(self) -> Aerodynamics:
        """Return the blade sections, wake model and tower drag; raise FormatError."""
        primary = read_module(self.path, PRIMARY)
        sound_speed = primary.number("SpdSound", SOUND_SPEED)
        try:
            return read_aerodyn(primary.file("AeroFile"), self.elastodyn.path, sound_speed)
        except FormatError as error:
            # A deck can do without its blades, so their files may be anything.
            if error.path not in (self.path, self.elastodyn.path):
                note_doubtful(Path(error.path))
            raise

    @cached_property
    def blade_error(self) -> str:
        """Why AeroDyn's blade data cannot be read; empty if they can."""
        try:
            self.read_aerodynamics()
        except FormatError as error:
            return str(error)
        return ""

    @property
    def needs_no_library(self) -> bool:
        """Whether the rotor has a fixed speed and pitch, or the simple variable-speed control."""
        condition = self.condition
        if condition.state == "fixed speed":
            return condition.held_pitch is not None
        return self.has_torque_curve and condition.state == "operating"

    @property
    def can_operate(self) -> bool:
        """Whether the deck alone gives the operating turbine, controlled or at a fixed speed."""
        if self.has_controller:
            return True
        return self.needs_no_library and self.aerodynamics and not self.blade_error

    @property
    def library_controller(self) -> Discon | None:
        """The settings of the controller in ServoDyn's library, or None if they are unknown.

        ROSCO's come from its input file. A baseline controller is known only by the name of its
        library, so its published gains are accepted only for the rotor of the NREL 5 MW turbine.
        """
        if self.servodyn is None:
            return None
        structure = self.elastodyn.structure
        # The NREL 5 MW turbine has a rotor diameter of 126 m and a gear ratio of 97.
        ratios = structure.rotor.diameter / 126.0, structure.drivetrain.gear_ratio / 97.0
        is_5mw = all(abs(ratio - 1) <= 0.01 for ratio in ratios)
        return self.servodyn.discon if is_5mw or not self.servodyn.names_baseline else None

    @property
    def has_controller(self) -> bool:
        """Whether the deck gives a readable controller, and a rotor by blades or a table."""
        discon = self.library_controller
        if discon is None or not self.aerodynamics:
            return False
        return discon.performance_file is not None or not self.blade_error

    @property
    def has_torque_curve(self) -> bool:
        """Whether the deck has aerodynamics and OpenFAST's simple variable-speed control alone.

        A constant torque, written as a curve that ends near standstill, needs a rotor that turns
        from the start.
        """
        servodyn = self.servodyn
        if servodyn is None or servodyn.controller != "built-in" or not self.aerodynamics:
            return False
        curve = servodyn.torque_curve
        return (
            curve is not None and max(curve.rated_speed, self.condition.initial_speed) > _STANDSTILL
        )


class DeckError(FormatError):
    """Several files of a deck cannot be read.

    Parameters
    ----------
    errors : list of FormatError
        Path and line are those of the first.
    """

    def __init__(self, errors: list[FormatError]) -> None:
        first = errors[0]
        super().__init__(first.path, first.line, first.expected, first.found, first.hint)
        self.errors = tuple(errors)
        self.args = ("\n".join(str(e) for e in errors),)


class _Errors:
    """Collects the errors of the files of a deck, so that all are reported together."""

    def __init__(self) -> None:
        self.collected: list[FormatError] = []

    def get(self, read: Callable[[], Any], default: Any = None) -> Any:
        """Return what read() gives, or the default when it raises FormatError."""
        try:
            return read()
        except FormatError as error:
            self.collected.append(error)
            return default

    def raise_all(self) -> None:
        """Raise the collected errors, a single one as it is."""
        if len(self.collected) == 1:
            raise self.collected[0]
        if self.collected:
            raise DeckError(self.collected)


def read_deck(path: str | Path, *, floater: bool = True) -> Deck:
    """Return a floating deck of FAST v7 to OpenFAST 5 with the files that the model needs.

    AeroDyn's files need not be there. Hydrodynamic coefficients are read by
    `fowtio.formats.deck.hydro.deck_hydro`, because a study may name others.

    Parameters
    ----------
    path : path
        Primary file (.fst).
    floater : bool
        False reads the turbine alone, without the files of water, substructure and moorings.

    Returns
    -------
    Deck
        The contents of the input files, by module of OpenFAST.

    Raises
    ------
    FormatError
        A file is missing or cannot be read, or the deck uses a module that is not supported.

    Examples
    --------
    >>> deck = fowtio.read_deck("my_study/input/oc4.fst")
    """
    path = Path(path)
    primary = read_module(path, PRIMARY)
    if not primary.has("EDFile"):
        raise FormatError(path, None, "an OpenFAST primary file (.fst) with EDFile", "none")
    refuse_modules(primary)

    # Every module is read even if another fails, so that the user sees all errors at once.
    errors = _Errors()
    absent: Any = None, None
    gravity, elastodyn = errors.get(lambda: _turbine(primary), (np.nan, None))
    hydrodyn, sea = errors.get(lambda: _water_modules(primary), absent) if floater else absent
    depth, density = errors.get(lambda: _water(primary, sea), (np.inf, 1025.0))
    servodyn = errors.get(lambda: _servodyn(primary))
    inflow = errors.get(lambda: deck_inflow(primary))
    subdyn = errors.get(lambda: _substructure(primary)) if floater else None
    water = None if errors.collected else {"depth": depth, "gravity": gravity, "density": density}
    mooring, mooring_path = (
        errors.get(lambda: _mooring(primary, water), absent) if floater else absent
    )
    errors.raise_all()

    separate = Modules(
        path=path,
        gravity=gravity,
        density=density,
        depth=depth,
        is_linearised=primary.flag("Linearize", False),
        elastodyn=elastodyn,
        hydrodyn=hydrodyn,
        sea=sea,
        servodyn=servodyn,
        notes=tuple(primary.notes),
    )
    modules = coupled(separate, subdyn, water_level=primary.number("MSL2SWL", 0.0) if sea else 0.0)

    water_files = [hydrodyn.path, sea.input.path] if hydrodyn is not None else []
    control_files = [c.path for c in servodyn.controls] if servodyn is not None else []
    files = [
        path,
        *elastodyn.files,
        *water_files,
        *control_files,
        mooring_path,
        inflow and inflow.path,
    ]
    if servodyn is not None and servodyn.discon is not None:
        files += [servodyn.discon.path, servodyn.discon.performance_file]
    elastodyn_file, tower_file = elastodyn.files[:2]
    return Deck(
        **vars(modules),
        title=primary.title,
        duration=primary.number("TMax", 0.0),
        air_density=_air_density(primary),
        mooring=mooring,
        mooring_path=mooring_path,
        inflow=inflow,
        aerodynamics=primary.integer("CompAero", 0) != 0,
        aerodyn=primary.optional_file("AeroFile"),
        blades=_blades(primary),
        files=tuple(dict.fromkeys(f for f in files if f)),
        misplaced=tuple(_misplaced(path, elastodyn_file, tower_file)),
    )


def read_deck_sea(path: Path) -> DeckSea:
    """Return the waves and the current of a deck, whose other modules need not be readable.

    Raises
    ------
    FormatError
        The file with the waves cannot be read.
    """
    primary = read_module(path, PRIMARY)
    if primary.integer("CompSeaSt", 0) == 1:
        sea = read_seastate(primary.file("SeaStFile"))
    else:
        _, hydrodyn_sea = _water_modules(primary)
        if hydrodyn_sea is None:
            raise primary.error("CompHydro", "a deck with waves")
        sea = hydrodyn_sea
    # Only waves that interact with the current need the water depth and gravity.
    if not sea.interaction:
        return sea
    depth, _ = _water(primary, sea)
    return on_current(sea, depth, primary.positive("Gravity"))


def read_deck_condition(path: Path) -> Condition:
    """Return `Deck.condition` from the files of ElastoDyn and ServoDyn; raise FormatError."""
    primary = read_module(path, PRIMARY)
    elastodyn = read_module(primary.file("EDFile"), ELASTODYN_MAIN)
    servodyn = read_servodyn(primary.file("ServoFile")) if primary.integer("CompServo", 0) else None
    return read_condition(elastodyn, servodyn, primary.number("TMax", 0.0))


def _misplaced(primary: Path, elastodyn: Path, tower: Path) -> Iterator[Problem]:
    """Check the order in the files whose input names OpenFAST ignores."""
    layouts = {primary: PRIMARY, elastodyn: ELASTODYN_MAIN, tower: TOWER}
    for path, layout in layouts.items():
        if is_fast7(read_input(path)):
            continue
        if pairs := misplaced(source := read_input(path, layout), layout):
            listed = ", ".join(f"{name} as {other}" for name, other in pairs)
            text = f"OpenFAST reads by position and takes {listed}. fowtio follows the names."
            yield source.note(pairs[0][0], text)


def _air_density(primary: InputFile) -> float:
    """Return AeroDyn's air density or, if that is DEFAULT, the primary file's."""
    density = primary.number("AirDens", 1.225)
    path = primary.optional_file("AeroFile") if primary.integer("CompAero", 0) else None
    return air_density_of(read_input(path), density) if path else density


def _blades(primary: InputFile) -> Path | None:
    """Return AeroDyn's file of the first blade, None when it is not there."""
    try:
        return read_input(primary.file("AeroFile")).moved_file("ADBlFile(1)")
    except FormatError:
        return None


def refuse_modules(primary: InputFile) -> None:
    """Raise FormatError for modules that describe another kind of machine or floater."""
    for name, (meanings, allowed) in _REFUSED.items():
        value = primary.integer(name, allowed[0])
        if value not in allowed:
            setting = f"{value} ({meanings.get(value, 'unknown')})"
            hint = "fowtio models a floater with the turbine that ElastoDyn describes"
            expected = f"{name} in {sorted(allowed)}"
            raise primary.error(name, expected, setting, hint)


def _turbine(primary: InputFile) -> tuple[float, ElastoDyn]:
    """Return the acceleration of gravity [m/s²] and the content of ElastoDyn's files.

    Gravity is in the primary file, or before OpenFAST 3 in ElastoDyn's.
    """
    path = primary.file("EDFile")
    source = primary if primary.has("Gravity") else read_module(path, ELASTODYN_MAIN)
    gravity = source.positive("Gravity")
    beamdyn_files = []
    if primary.integer("CompElast", 1) == 2:  # BeamDyn models the blades
        names = [f"BDBldFile({k})" for k in (1, 2, 3)]
        beamdyn_files = [primary.file(n) for n in names if primary.text(n).lower() != "unused"]
    return gravity, read_elastodyn(path, gravity, beamdyn_files, of_deck=True)


def deck_inflow(primary: InputFile) -> InflowWind | None:
    """Return the wind of a primary file, or None; raise FormatError."""
    if primary.integer("CompInflow", 0) != 1:
        return None
    if is_fast7(primary):
        wind = inflow_input(primary)
        return None if wind is None else inflow_of(wind)
    return read_inflowwind(primary.file("InflowFile"))


def _substructure(primary: InputFile) -> SubDyn | None:
    return read_subdyn(primary.file("SubFile")) if primary.integer("CompSub", 0) == 1 else None


def _servodyn(primary: InputFile) -> ServoDyn | None:
    """Return ServoDyn; None without it or without its file, which the input coverage reports."""
    path = primary.optional_file("ServoFile") if primary.integer("CompServo", 0) else None
    return read_servodyn(path, primary.number("TMax", 0.0)) if path else None


def _water_modules(primary: InputFile) -> tuple[HydroDyn | None, DeckSea | None]:
    """Return HydroDyn and the sea, of SeaState's file or (up to OpenFAST 3) of HydroDyn's."""
    if primary.integer("CompHydro", 0) == 0:
        return None, None
    hydrodyn, sea = read_hydrodynamics(primary.file("HydroFile"))
    if sea is not None:
        return hydrodyn, sea
    if primary.integer("CompSeaSt", 0) == 1:
        return hydrodyn, read_seastate(primary.file("SeaStFile"))
    name = "CompSeaSt" if primary.has("CompSeaSt") else "CompHydro"
    situation = "no waves in HydroDyn's file and no SeaState"
    raise primary.error(name, "CompSeaSt 1 with HydroDyn", situation)


def _water(primary: InputFile, sea: DeckSea | None) -> tuple[float, float]:
    """Return the depth [m] and the density [kg/m³] of the water.

    The values of the file with the waves (SeaState or HydroDyn) take precedence over those of the
    primary file.
    """
    if sea is None:
        return primary.positive("WtrDpth", np.inf), primary.positive("WtrDens", 1025.0)

    def of_primary(name: str) -> float:
        if primary.is_default(name):
            expected = f"{name} in the primary or the sea's file"
            raise FormatError(primary.path, None, expected, "DEFAULT in both")
        return primary.positive(name)

    return sea.depth or of_primary("WtrDpth"), sea.density or of_primary("WtrDens")


def _mooring(
    primary: InputFile, water: dict[str, float] | None
) -> tuple[MooringSystem | None, Path | None]:
    """Return the mooring system and its file; both are None without moorings.

    `water` has depth, gravity and density. It is None after an error in another file; the mooring
    file is then only parsed for errors, and the system is None.
    """
    if is_fast7(primary):
        lines = read_platform_lines(primary.file("HydroFile"))
        return (platform_mooring(lines, **water), lines.path) if lines and water else (None, None)
    kind = primary.integer("CompMooring", 0)
    if kind == 0:
        return None, None
    if kind not in _MOORINGS:
        expected = "MAP++ (1), FEAMooring (2), MoorDyn (3) or none (0)"
        setting = f"{kind} ({'OrcaFlex' if kind == 4 else 'unknown'})"
        raise primary.error("CompMooring", expected, setting)
    path = primary.file("MooringFile")
    read, assemble = _MOORINGS[kind]
    file = read(path)
    system = None if water is None else assemble(file, **water)
    return system, path


def _describe(deck: Deck) -> list[tuple[str, str]]:
    water = f"water {deck.density:g} kg/m3, depth {deck.depth:g} m"
    lines = "none"
    if deck.mooring is not None and deck.mooring_path is not None:
        lines = f"{len(deck.mooring.line_names)} lines ({deck.mooring_path.name})"
    return [
        ("title", deck.title),
        ("environment", f"gravity {deck.gravity:g} m/s2, air {deck.air_density:g} kg/m3, {water}"),
        *ELASTODYN.describe(deck.elastodyn),
        *(HYDRODYN.describe(deck.hydrodyn) if deck.hydrodyn else [("hydrodynamics", "none")]),
        *(SEASTATE.describe(deck.sea)[:2] if deck.sea else [("sea", "none")]),
        *(SERVODYN.describe(deck.servodyn) if deck.servodyn else []),
        *(INFLOWWIND.describe(deck.inflow) if deck.inflow else [("wind", "none")]),
        ("rotor state", deck.condition.state),
        ("moorings", lines),
        ("files", ", ".join(f.name for f in deck.files)),
        *(("not modelled", str(item)) for item in deck.not_modelled),
    ]


OPENFAST_DECK = Format(
    name="OpenFAST deck (.fst)",
    recognises=lambda path, head: any(
        gives(*names)(path, head) for names in (("EDFile", "CompElast"), ("ADAMSPrep", "NumBl"))
    ),
    read=read_deck,
    describe=_describe,
    problems=lambda deck: [str(note) for note in deck.notes],
)
