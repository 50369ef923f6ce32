"""ElastoDyn input files (main, tower, blade) as the structure of a turbine."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError, Problem
from fowtio.formats.deck.fast7_input import read_module
from fowtio.formats.deck.layouts import BLADE, ELASTODYN_MAIN, TOWER
from fowtio.formats.deck.turbine.condition import locked_azimuth
from fowtio.formats.format import Format
from fowtio.formats.openfast.input import InputFile, InputTable, gives, plain_numbers, read_input
from fowtio.formats.text import find_file_or_beside
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.turbine.structure.blade import BLADE_DOFS, BLADE_MODES, Blade
from fowtio_model.turbine.structure.tower import TOWER_MODES, Tower
from fowtio_model.turbine.structure.turbine import Drivetrain, Rotor, TurbineStructure

PLATFORM_FLAGS = ("PtfmSgDOF", "PtfmSwDOF", "PtfmHvDOF", "PtfmRDOF", "PtfmPDOF", "PtfmYDOF")
_TOWER_FLAGS = ("TwFADOF1", "TwFADOF2", "TwSSDOF1", "TwSSDOF2")
STRUCTURE_FLAGS = dict(zip(PLATFORM_DOFS + TOWER_MODES, PLATFORM_FLAGS + _TOWER_FLAGS, strict=True))
ROTOR_FLAGS = {"nacelle_yaw": "YawDOF", "drivetrain": "DrTrDOF"} | dict(
    zip(BLADE_DOFS, np.repeat(["FlapDOF1", "FlapDOF2", "EdgeDOF"], 3).tolist(), strict=True)
)
_BLADE_INPUTS = (  # of each mode: switch, stiffness, its factor, shape, damping, tuner
    ("FlapDOF1", "FlpStff", "AdjFlSt", "BldFl1Sh", "BldFlDmp(1)", "FlStTunr(1)"),
    ("FlapDOF2", "FlpStff", "AdjFlSt", "BldFl2Sh", "BldFlDmp(2)", "FlStTunr(2)"),
    ("EdgeDOF", "EdgStff", "AdjEdSt", "BldEdgSh", "BldEdDmp(1)", ""),
)
_SHAPE_SUM = 0.0015  # OpenFAST's tolerance of the sum of a mode shape's coefficients
_SINGLE_PRECISION = 5e-7  # relative; OpenFAST cannot tell values apart that differ by less
_OLD_BLADE_NODES = 50  # FAST before 8.12 takes the blade nodes of AeroDyn; a fine grid is the limit


@dataclass(frozen=True, eq=False, kw_only=True)
class ElastoDyn:
    """Content of an ElastoDyn file with its tower and blade files.

    Attributes
    ----------
    dofs : tuple of str
        The platform motions and tower modes that are switched on.
    rotor_dofs : tuple of str
        Likewise of yaw bearing, drivetrain and blades. BeamDyn's blades have all three modes.
    locked_offset : (6,) array
        Initial values of the platform motions that are switched off, otherwise zero [m, rad].
    nacelle_alone : RigidBody
        The nacelle without the yaw bearing.
    own_structure : TurbineStructure
        That of the files alone, where `structure` has dampers, ballast or a substructure besides.
    rotor_speed : float
        Initial rotor speed [rad/s].
    blade_pitch : float
        Initial pitch of blade 1 [rad].
    locked_azimuth : float or None
        Azimuth of blade 1 from upright [rad]; None unless the rotor is locked at rest.
    notes : tuple of Problem
        What was noticed or simplified.
    """

    path: Path
    structure: TurbineStructure
    dofs: tuple[str, ...]
    rotor_dofs: tuple[str, ...]
    locked_offset: np.ndarray
    own_structure: TurbineStructure
    nacelle_alone: RigidBody
    rotor_speed: float
    blade_pitch: float
    locked_azimuth: float | None
    files: tuple[Path, ...]
    notes: tuple[Problem, ...] = ()

    __repr__ = brief_repr


def read_elastodyn(
    path: str | Path,
    gravity: float = 9.80665,
    beams: Sequence[Path] = (),
    *,
    of_deck: bool = False,
    free_platform: bool = False,
) -> ElastoDyn:
    """Return an ElastoDyn deck with its tower and blade files.

    Parameters
    ----------
    path : str or Path
        ElastoDyn's main input file.
    gravity : float
        Gravitational acceleration [m/s²].
    beams : sequence of Path
        BeamDyn files of the blades, which then have the masses given there, and the stiffness and
        the modes of ElastoDyn's blade file.
    of_deck : bool
        If true, the paths of tower and blade files must exist, as in OpenFAST. If false, a file of
        the same name beside this one replaces a missing one.
    free_platform : bool
        If true, all six platform motions are free, whatever their switches say.

    Raises
    ------
    FormatError
        A file is missing, or an input is missing or out of range.
    """
    deck = read_module(path, ELASTODYN_MAIN)
    notes = list(deck.notes)
    blades = deck.integer("NumBl")
    if not 1 <= blades <= 3:
        raise deck.error("NumBl", "1 to 3 blades")
    replaced: dict[Path, Problem] = {}

    def linked_file(name: str) -> Path:
        """Return the file that an input names; note in `replaced` if a substitute is used."""
        text = deck.text(name)
        beside = None if of_deck else find_file_or_beside(deck.path.parent, text)
        if beside is None or deck.optional_file(name):
            return deck.file(name)
        note = f"{text} does not exist, so the file of that name beside this one is used"
        replaced.setdefault(beside, deck.note(name, note))
        return beside

    tower = read_input(linked_file("TwrFile"), TOWER)
    blade_files = list(beams[:blades]) or [linked_file(f"BldFile({k + 1})") for k in range(blades)]
    structure = TurbineStructure(
        tower=_tower(deck, tower, notes),
        nacelle=_nacelle(deck),
        rotor=_rotor(deck, blade_files, bool(beams), notes),
        platform=platform_body(deck),
        accelerometer=deck.vector("NcIMUxn", "NcIMUyn", "NcIMUzn"),
        gravity=gravity,
        reference_point=np.array([deck.number(f"PtfmRef{c}t", 0.0) for c in "xyz"]),
        blade=_blade(deck, linked_file, bool(beams), notes),
        drivetrain=Drivetrain(
            generator_inertia=deck.number("GenIner", 0.0),
            gear_ratio=deck.number("GBRatio", 1.0),
            efficiency=deck.positive("GBoxEff", 100.0) / 100,
            stiffness=deck.number("DTTorSpr", 0.0),
            damping=deck.number("DTTorDmp", 0.0),
        ),
    )

    # A platform motion that is switched off stays at its initial value.
    freed = PLATFORM_DOFS if free_platform else ()
    dofs = tuple(dof for dof, flag in STRUCTURE_FLAGS.items() if deck.flag(flag) or dof in freed)
    initial = [
        0.0 if deck.flag(STRUCTURE_FLAGS[dof]) else deck.number(f"Ptfm{dof.title()}", 0.0)
        for dof in PLATFORM_DOFS
    ]
    if locked := [STRUCTURE_FLAGS[dof] for dof in PLATFORM_DOFS if dof not in dofs]:
        text = (
            f"{', '.join(locked)} off: these motions are locked unless a study lists them in DOFs"
        )
        notes.append(deck.note(locked[0], text))
    return ElastoDyn(
        path=deck.path,
        structure=structure,
        dofs=dofs,
        rotor_dofs=tuple(
            dof
            for dof, flag in ROTOR_FLAGS.items()
            if deck.flag(flag, False) or (beams and dof in BLADE_DOFS)
        ),
        locked_offset=np.append(initial[:3], np.radians(initial[3:])),
        own_structure=structure,
        nacelle_alone=_nacelle_alone(deck),
        rotor_speed=deck.number("RotSpeed") * np.pi / 30,
        blade_pitch=np.radians(deck.number("BlPitch(1)")),
        locked_azimuth=locked_azimuth(deck),
        files=(deck.path, tower.path, *dict.fromkeys(blade_files)),
        notes=(*notes, *tower.notes, *replaced.values()),
    )


def _tower(deck: InputFile, tower: InputFile, notes: list[Problem]) -> Tower:
    """Return the tower from ElastoDyn's main and tower files; append doubts to `notes`."""
    columns = "HtFract TMassDen TwFAStif TwSSStif"
    table = tower.table(header="HtFract", rows=tower.integer("NTwInpSt"), columns=columns)
    if len(table) == 1:  # a uniform tower: repeat its only station at HtFract 1
        top = ["1", *table.rows[0][1:]]
        table = replace(table, rows=[*table.rows, top], numbers_of_lines=table.numbers_of_lines * 2)
    _check_stations(table, "HtFract", distinct=True)
    if not deck.number("TowerBsHt") < deck.number("TowerHt"):
        expected = f"TowerHt above TowerBsHt ({deck.number('TowerBsHt'):g})"
        raise deck.error("TowerHt", expected)
    point_station = point_mass = np.zeros(0)
    if tower.integer("NTwCMass", 0):
        points = tower.table(count="NTwCMass", columns="TwCMassHtFract TwCMass")
        point_station, point_mass = points.numbers("TwCMassHtFract"), points.numbers("TwCMass")
        point_station = _within_elements(point_station, deck)
    groups = ("TwFAM1Sh", "TwFAM2Sh", "TwSSM1Sh", "TwSSM2Sh")
    return Tower(
        base_height=deck.number("TowerBsHt"),
        top_height=deck.number("TowerHt"),
        station=table.numbers("HtFract"),
        mass_density=_positive(table, "TMassDen") * tower.number("AdjTwMa"),
        stiffness_fa=_positive(table, "TwFAStif") * tower.number("AdjFASt"),
        stiffness_ss=_positive(table, "TwSSStif") * tower.number("AdjSSSt"),
        modes=np.array([_mode_shape(tower, group, notes) for group in groups]),
        damping_ratio=np.array(
            [tower.number(f"Twr{d}Dmp({k})") / 100 for d in ("FA", "SS") for k in (1, 2)]
        ),
        stiffness_tuner=np.array(
            [tower.number(f"{d}StTunr({k})") for d in ("FA", "SS") for k in (1, 2)]
        ),
        nodes=_node_count(deck, "TwrNodes"),
        point_station=point_station,
        point_mass=point_mass,
    )


def _within_elements(station: np.ndarray, deck: InputFile) -> np.ndarray:
    """Return fractions of the tower's height (n,), just inside the elements that ElastoDyn takes.

    It takes the first element whose top is not below a point mass. On a boundary, the rounding of
    its sums decides. These are the sums of OpenFAST 5.0 in single precision, its usual build.
    """
    count = _node_count(deck, "TwrNodes")
    length = np.float32(deck.number("TowerHt")) - np.float32(deck.number("TowerBsHt"))
    step = length / count
    nodes = np.cumsum([step / 2, *[step] * (count - 1)])
    tops = nodes / length + step / 2 / length
    element = np.searchsorted(tops[:-1], station.astype(np.float32))
    return station.clip((element + 1e-9) / count, (element + 1 - 1e-9) / count)


def _mode_shape(file: InputFile, group: str, notes: list[Problem]) -> np.ndarray:
    """Return the coefficients of x² to x⁶ of a mode shape, such as the `group` TwFAM1Sh.

    They must sum to 1 within OpenFAST's tolerance. A smaller deviation is appended to `notes`.
    """
    shape = np.array([file.number(f"{group}({k})") for k in range(2, 7)])
    first, total = f"{group}(2)", shape.sum()
    if abs(total - 1) > _SHAPE_SUM:
        raise file.error(first, f"coefficients of {group} that sum to 1", f"{total:g}")
    if abs(total - 1) > 5e-4:
        notes.append(file.note(first, f"{group} sums to {total:.6g}, not 1"))
    return shape


def _node_count(deck: InputFile, name: str) -> int:
    if not 1 <= deck.integer(name) <= 10_000:
        raise deck.error(name, "1 to 10000 nodes")
    return deck.integer(name)


def _check_stations(table: InputTable, name: str, *, distinct: bool = False) -> None:
    """Raise FormatError unless the stations of distributed properties go from 0 to 1."""
    values = table.numbers(name)
    if len(values) < 2:
        raise table.error(0, f"two rows or more in the table of {name}", str(len(values)))
    if abs(values[0]) > 1e-6 or abs(values[-1] - 1) > 1e-6:
        raise table.error(0, f"{name} from 0 to 1", f"{values[0]:g} to {values[-1]:g}")
    steps = np.diff(values)
    for k in (np.flatnonzero(steps <= 0 if distinct else steps < 0) + 1).tolist():
        raise table.error(k, f"ascending {name}", f"{values[k]:g}")


def _positive(table: InputTable, name: str) -> np.ndarray:
    values = table.numbers(name)
    for k in np.flatnonzero(values <= 0).tolist():
        raise table.error(k, f"{name} above zero", f"{values[k]:g}")
    return values


def _nacelle_alone(deck: InputFile) -> RigidBody:
    """Return the nacelle without the yaw bearing. The file's yaw inertia is about the yaw axis."""
    mass = deck.number("NacMass")
    centre = deck.vector("NacCMxn", "NacCMyn", "NacCMzn")
    offset_inertia = mass * (centre[0] ** 2 + centre[1] ** 2)
    yaw_inertia = deck.number("NacYIner") - offset_inertia
    if yaw_inertia < -_SINGLE_PRECISION * offset_inertia:
        expected = f"at least {offset_inertia:.9g} (mass times offset squared)"
        raise deck.error("NacYIner", expected)
    return RigidBody(mass=mass, centre=centre, inertia=np.diag([0, 0, max(yaw_inertia, 0.0)]))


def _nacelle(deck: InputFile) -> RigidBody:
    """Return nacelle and yaw bearing on the tower top as one body."""
    alone, bearing_mass = _nacelle_alone(deck), deck.number("YawBrMass")
    mass, centre = alone.mass, alone.centre
    # The parallel-axis theorem joins the nacelle and the bearing, a point mass at the tower top.
    total = mass + bearing_mass
    centroid = mass * centre / total if total > 0 else centre
    arm = centre - centroid
    second_moments = mass * np.outer(arm, arm) + bearing_mass * np.outer(centroid, centroid)
    inertia = alone.inertia + np.trace(second_moments) * np.eye(3) - second_moments
    return RigidBody(mass=total, centre=centroid, inertia=inertia)


def _rotor(
    deck: InputFile, blade_files: Sequence[Path], is_beamdyn: bool, notes: list[Problem]
) -> Rotor:
    """Return the rotor with the mean mass distribution and cone angle of its blades.

    The differences between the blades remain as `imbalance`. Remarks are appended to `notes`.
    """
    hub_radius, tip_radius = deck.number("HubRad"), deck.number("TipRad")
    if not 0 <= hub_radius < tip_radius:
        expected = f"TipRad above HubRad ({hub_radius:g})"
        raise deck.error("TipRad", expected)

    span_fraction = _blade_nodes(deck)
    element_length = (tip_radius - hub_radius) / len(span_fraction)
    read_mass = _beam_mass if is_beamdyn else blade_mass
    mass_per_length = {
        path: read_mass(path, span_fraction, notes) for path in dict.fromkeys(blade_files)
    }
    blade_numbers = np.arange(1, len(blade_files) + 1)
    tip_mass = np.array([deck.number(f"TipMass({k})", 0.0) for k in blade_numbers])
    cone = np.radians([deck.number(f"PreCone({k})") for k in blade_numbers])
    element_mass = np.array([mass_per_length[path] * element_length for path in blade_files])

    tilt, overhang = np.radians(deck.number("ShftTilt")), deck.number("OverHang")
    # The mass of each element is lumped at its midpoint, and TipMass at a last node at the tip.
    radius = np.append(hub_radius + span_fraction * (tip_radius - hub_radius), tip_radius)
    moments = np.column_stack([element_mass, tip_mass]) @ radius  # first moments of the blades
    return Rotor(
        blades=len(blade_files),
        tilt=tilt,
        cone=cone.mean(),
        apex=np.array(
            [overhang * np.cos(tilt), 0.0, deck.number("Twr2Shft") + overhang * np.sin(tilt)]
        ),
        hub_mass=deck.number("HubMass"),
        hub_inertia=deck.number("HubIner"),
        hub_offset=deck.number("HubCM"),
        node_radius=radius,
        node_mass=np.append(element_mass.mean(axis=0), tip_mass.mean()),
        diameter=2 * tip_radius * np.cos(cone.mean()),
        # The relative deviation of each blade's moment from the mean; empty for equal blades.
        imbalance=tuple((moments / moments.mean() - 1).tolist()) if np.ptp(moments) else (),
    )


def _blade_nodes(deck: InputFile) -> np.ndarray:
    """Return the midpoints of the blade elements as fractions of the length."""
    count = _node_count(deck, "BldNodes") if deck.has("BldNodes") else _OLD_BLADE_NODES
    return (np.arange(count) + 0.5) / count


def _blade(
    deck: InputFile, linked_file: Callable[[str], Path], is_beamdyn: bool, notes: list[Problem]
) -> Blade | None:
    """Return stiffness and modes of the first blade; None if no mode has usable data.

    Faulty data are an error only if ElastoDyn's switch makes their mode free.

    `linked_file` returns the file that an input names. Remarks are appended to `notes`.
    """
    nodes = _blade_nodes(deck)
    has_three_blades = deck.integer("NumBl") == 3
    mode_data = {}
    for mode, (switch, column, factor, shape, damping, tuner) in zip(
        BLADE_MODES, _BLADE_INPUTS, strict=True
    ):
        needed = has_three_blades and not is_beamdyn and deck.flag(switch, False)
        try:
            blade = read_input(linked_file("BldFile(1)"), BLADE)
            table = _blade_table(blade)
            station = table.numbers("BlFract")
            twist = np.interp(nodes, station, np.radians(table.numbers("StrcTwst")))
            # Bending stiffness at the nodes, shape coefficients, damping ratio and stiffness tuner.
            mode_data[mode] = (
                np.interp(nodes, station, _positive(table, column)) * blade.positive(factor),
                _mode_shape(blade, shape, notes if needed or is_beamdyn else []),
                blade.number(damping) / 100,
                blade.positive(tuner) if tuner else 1.0,
            )
        except FormatError as error:
            if needed:
                raise
            if is_beamdyn:
                text = f"BeamDyn's blades are rigid where ElastoDyn's data are unusable: {error}"
                notes.append(Problem(text, deck.path))
    if not mode_data:
        return None

    # A mode without data borrows those of another; `modes_with_data` tells which modes are real.
    stand_in = next(iter(mode_data.values()))
    stiffness, modes, ratios, tuners = zip(
        *(mode_data.get(mode, stand_in) for mode in BLADE_MODES), strict=True
    )
    first_flap_stiffness, _, edge_stiffness = stiffness
    return Blade(
        root_radius=deck.number("HubRad"),
        length=deck.number("TipRad") - deck.number("HubRad"),
        twist=twist,
        stiffness_flap=first_flap_stiffness,
        stiffness_edge=edge_stiffness,
        modes=np.array(modes),
        damping_ratio=np.array(ratios),
        stiffness_tuner=np.array(tuners),
        modes_with_data=tuple(mode_data),
    )


def _blade_table(blade: InputFile) -> InputTable:
    """Return the distributed properties of a blade, with their stations checked."""
    table = blade.table(header="BlFract", rows=blade.integer("NBlInpSt"))
    _check_stations(table, "BlFract")
    return table


def blade_mass(path: Path, x: np.ndarray, notes: list[Problem]) -> np.ndarray:
    """Return the mass per length [kg/m] of ElastoDyn's blade at fractions x of its length."""
    blade = read_input(path, BLADE)
    notes.extend(blade.notes)
    table = _blade_table(blade)
    density = table.numbers("BMassDen") * blade.number("AdjBlMs")
    return np.interp(x, table.numbers("BlFract"), density)


def _beam_mass(path: Path, x: np.ndarray, notes: list[Problem]) -> np.ndarray:
    """Return the mass per length [kg/m] of BeamDyn's blade at fractions x of its length.

    Each station has a line with its fraction, a stiffness matrix and a mass matrix of six rows.
    """
    blade = read_input(read_input(path).file("BldFile"))
    rows = [row for row in map(plain_numbers, blade.lines) if len(row) in (1, 6)]
    # A station starts with a single number, which the 12 rows of its two matrices follow.
    starts = [k for k, row in enumerate(rows) if len(row) == 1 and k + 12 < len(rows)]
    mass_row = 7  # the first row of the mass matrix, which begins with the mass per length
    count = blade.integer("station_total")
    if len(starts) != count or any(len(rows[k + mass_row]) != 6 for k in starts):
        expected = f"{count} stations with two matrices of 6 rows each"
        raise blade.error("station_total", expected, str(len(starts)))
    return np.interp(x, [rows[k][0] for k in starts], [rows[k + mass_row][0] for k in starts])


def platform_body(deck: InputFile) -> RigidBody:
    """Return the platform of ElastoDyn's main file; raise FormatError."""
    inertia = np.diag(deck.vector("PtfmRIner", "PtfmPIner", "PtfmYIner"))
    for name, (i, j) in {"PtfmXYIner": (0, 1), "PtfmYZIner": (1, 2), "PtfmXZIner": (0, 2)}.items():
        inertia[i, j] = inertia[j, i] = deck.number(name, 0.0)
    centre = deck.vector("PtfmCMxt", "PtfmCMyt", "PtfmCMzt")
    return RigidBody(mass=deck.number("PtfmMass"), centre=centre, inertia=inertia)


def _describe(deck: ElastoDyn) -> list[tuple[str, str]]:
    s = deck.structure
    centre = ", ".join(f"{v:g}" for v in s.platform.centre)
    return [
        ("degrees of freedom", ", ".join(deck.dofs) or "none"),
        (
            "tower",
            f"{s.tower.base_height:g} to {s.tower.top_height:g} m, hub at {s.hub_height:.4g} m",
        ),
        ("rotor", f"{s.rotor.blades} blades, diameter {s.rotor.diameter:.4g} m"),
        ("platform", f"{s.platform.mass:.6g} kg, centre ({centre}) m"),
    ]


ELASTODYN = Format(
    name="ElastoDyn input file",
    recognises=gives("TwrFile", "PtfmMass"),
    read=read_elastodyn,
    describe=_describe,
    problems=lambda deck: [str(note) for note in deck.notes],
)
