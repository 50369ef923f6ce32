"""Export of a designed floater's `Model` as an OpenFAST deck with a study file.

The files of the bundled example serve as the form; values and tables are replaced by name.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import cycle, islice
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.analysis.excitation import wave_drift
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.atomic import path_inside, write_file
from fowtio.design.floater.model import drag_cylinders
from fowtio.design.floater.turbine import Turbine
from fowtio.design.floater.turbine_files import TOWER_FILE, copy_turbine
from fowtio.design.hull.file import write_hull_file
from fowtio.formats.deck.layouts import ELASTODYN_MAIN, SERVO, TOWER
from fowtio.formats.deck.subdyn_writer import subdyn_text
from fowtio.formats.deck.turbine.elastodyn import STRUCTURE_FLAGS
from fowtio.formats.hydro.wamit import write_wamit
from fowtio.formats.hydro.wamit_qtf import write_member_drift
from fowtio.formats.mooring.map import write_map
from fowtio.formats.mooring.moordyn import write_moordyn
from fowtio.formats.openfast.edit import set_matrix, set_table, set_values
from fowtio.formats.openfast.input import input_of_lines
from fowtio.formats.text import read_text
from fowtio.openfast.forms import form
from fowtio.study.building.source import Source
from fowtio.study.line_strength import line_specification
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE, Study
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import SeaState
from fowtio_model.hull.elastic import AttachedMass
from fowtio_model.loads.line_components import COMPONENTS
from fowtio_model.mooring.system import MooringSystem
from fowtio_model.sizing.hull import Hull, Member, morison_members
from fowtio_model.sizing.rope_moorings import SEGMENT
from fowtio_model.sizing.station_keeping import LineSection
from fowtio_model.turbine.control.schedule import RotorSchedule
from fowtio_model.turbine.structure.tower import Tower

CHAIN_CORROSION = 0.4  # mm of the diameter in a year, a usual allowance
_MAX_SEGMENTS = 20  # of a line in MoorDyn
WHITE_NOISE = {  # the first load case of a study; 2 m²/Hz over 0.195 Hz
    "name": "white_noise",
    "wind_speed": 0.0,
    "turbulence": None,
    "spectrum": "white_noise",
    "significant_height": 1.766352,
    "peak_period": None,
}
_BLADE_FLAGS = ("FlapDOF1", "FlapDOF2", "EdgeDOF")
_OF_PLATFORM = ("Surge", "Sway", "Heave", "Roll", "Pitch", "Yaw")
_AT_REST = ("TTDspFA", "TTDspSS", "NacYaw", "PtfmRefzt", *(f"Ptfm{name}" for name in _OF_PLATFORM))
# The primary file of a turbine on a floater, whatever the turbine's own deck says.
_FLOATING = {
    **dict.fromkeys(("CompInflow", "CompServo", "CompSeaSt", "CompHydro", "CompMooring"), "1"),
    **dict.fromkeys(("CompSub", "CompIce", "CompSoil", "MSL2SWL"), "0"),
    **dict.fromkeys(("SubFile", "IceFile", "SoilFile"), '"unused"'),
    "CompAero": "2",
    "Linearize": "False",
    "InflowFile": '"InflowWind.dat"',
    "SeaStFile": '"SeaState.dat"',
    "HydroFile": '"HydroDyn.dat"',
    "MooringFile": '"MAP.dat"',
}
_COMPONENTS = {"chain": "studless_chain", "wire": "spiral_strand_wire", "polyester": "polyester"}
_DRIFT_SEA = SeaState(significant_height=6.0, peak_period=10.0)  # in which the drag is linearised
_DRIFT = 30.0  # m that the grid of the wave kinematics reaches beyond the hull


def write_study(
    model: Model,
    hull: Hull,
    turbine: Turbine,
    path: Path,
    *,
    title: str,
    hull_text: str,
    values: Mapping[str, Any],
    sections: Sequence[LineSection] = (),
    white_noise: bool = True,
) -> None:
    """Write a study file and, in the folder "input" beside it, the deck of `write_deck`.

    Parameters
    ----------
    title : str
        Description of the hull, which completes the title "<turbine> on <title>".
    hull_text : str
        Contents of the hull file, which is written beside the study as "hull.toml", or under
        the name that the `values` give as "hull".
    values : mapping
        Inputs of the study file by key.
    sections : sequence of LineSection
        Those of one leg or of all lines, for their strength.
    white_noise : bool
        Whether a load case in white noise precedes the others.
    """
    title = f"{turbine.title} on {title}"
    deck = Path("input", f"{path.stem}.fst")
    write_deck(model, hull, turbine, path_inside(path.parent, "input") / deck.name, title)
    cases = values["cases"]
    if white_noise and all(row["name"] != WHITE_NOISE["name"] for row in cases):
        cases = [WHITE_NOISE, *cases]
    contents = {
        "deck": deck,
        "low_frequency_excitation": model.options.low_frequency_excitation,
        **({"wave_drift": "members"} if model.drift_members else {}),
        **({"hull_modes": model.hull.modes} if model.hull else {}),
        "line_strength": _strength_rows(model, sections),
        "air_gap_points": tuple(map(tuple, hull.deck_points)),
        **values,
        "cases": cases,
    }
    # The deck has cylinders in place of rectangular members, so the drawings need the hull file.
    if hull.family == "barge" or any(member.sides for member in hull.members):
        contents.setdefault("hull", Path("hull.toml"))
    if (tube := _tower_base(turbine, model.tower)) is not None:
        contents["tower_tube"] = tube
    if isinstance(rating := turbine.controller, RotorSchedule):  # the deck's is unknown
        contents |= {"rated_power": rating.rated_power, "rated_speed": rating.rated_speed}
        contents |= {"generic_controller": True, "torque_law": "constant_torque"}
    write_file(path, text_by_schema(STUDY_FILE, title, contents))
    write_hull_file(path.parent / contents.get("hull", "hull.toml"), hull_text)


def as_if_written(
    model: Model, hull: Hull, turbine: Turbine, sections: Sequence[LineSection], study: Study
) -> Model:
    """Return a model with a `study` that has the strengths which `write_study` would state."""
    rows = tuple(line_specification(line=0, **row) for row in _strength_rows(model, sections))
    if (tube := _tower_base(turbine, model.tower)) is not None:
        study = replace(study, parts=replace(study.parts, tower_tube=tube))
    source = Source(
        study=replace(study, line_strength=rows),
        deck=None,
        members=morison_members(drag_cylinders(hull)),
        original=model,
        load_cases=study.cases,
    )
    return replace(model, source=source, designed_hull=hull if study.reballast else None)


def _tower_base(turbine: Turbine, tower: Tower) -> np.ndarray | None:
    """Return diameter and wall [m] at the base of its `tower`; None for that of a user's deck."""
    if not tower.material and turbine.deck is not None:
        return None
    return np.array(replace(turbine, structure=replace(turbine.structure, tower=tower)).base_tube)


def _strength_rows(model: Model, sections: Sequence[LineSection]) -> list[dict[str, Any]]:
    """Return the rows of table LINE STRENGTH, one for each kind of line that is known."""
    assert model.mooring is not None
    # The files number the lines, of which each leg has the same sections.
    numbers = defaultdict(list)
    for number, section in enumerate(islice(cycle(sections), len(model.mooring.line_names)), 1):
        if not section.assumed:
            numbers[replace(section, length=0.0)].append(str(number))
    return [
        {
            "lines": tuple(lines),
            "component": _COMPONENTS[section.kind],
            "diameter": round(section.diameter, 6),
            "breaking_load": round(section.breaking_load / 1e3, 1),
            "corrosion": CHAIN_CORROSION if section.kind == "chain" else None,
            "source": COMPONENTS[_COMPONENTS[section.kind]].source,
        }
        for section, lines in numbers.items()
    ]


def write_deck(model: Model, hull: Hull, turbine: Turbine, path: Path, title: str) -> None:
    """Write the deck of a model of `model_of`, with the turbine in operation.

    Platform, tower, coefficients, moorings and water are those of the model.

    Parameters
    ----------
    hull : Hull
        Gives HydroDyn's members, of which a model keeps only the drag elements.
    turbine : Turbine
        The files of its blades, aerodynamics and controller are copied.
    path : Path
        Primary file; the other files are written beside it.
    """
    folder = path.parent
    write_wamit(model.hydro, path_inside(folder, "hydro", path.stem))

    # The files of the floater and of its environment are those of OC4, with other values.
    main = copy_turbine(turbine, folder)
    write_file(folder / "InflowWind.dat", form("InflowWind.dat"))
    write_file(folder / "SeaState.dat", _seastate(hull, model.depth))
    hydrodyn = _hydrodyn(model, hull, path.stem, form("HydroDyn.dat"))
    if model.drift_members is not None:
        _write_drift(model, path_inside(folder, "hydro", f"{path.stem}.12d"))
        hydrodyn = set_values(hydrodyn, {"DiffQTF": "12"})
    write_file(folder / "HydroDyn.dat", _titled(hydrodyn, f"{title}: potential flow and drag"))

    def edit(name: str, change: Callable[[str], str]) -> None:
        write_file(folder / name, change(read_text(folder / name)))

    platform, frame_values = _write_frame(model, folder, title)
    edit(TOWER_FILE, partial(_tower, model.tower))
    edit(
        "ElastoDyn.dat",
        lambda text: _titled(_elastodyn(model, platform, turbine, text), f"{title}, in operation"),
    )
    edit("AeroDyn.dat", partial(_aerodyn, model))
    # The dampers of the old platform stay behind.
    edit("ServoDyn.dat", lambda text: set_values(text, {"NumSStC": "0", "YawNeut": "0"}, SERVO))

    assert model.mooring is not None
    values = {
        "WtrDpth": f"{model.depth:g}",
        "WtrDens": f"{model.density:g}",
        "Gravity": f"{model.gravity:g}",
        **_write_moorings(model.mooring, folder),
        **frame_values,
    }
    main = set_values(main, _FLOATING | values)
    write_file(path, _titled(main, f"{title}, with its controller, JONSWAP sea"))


def _write_drift(model: Model, path: Path) -> None:
    """Write the QTF of the members in a head sea; `fowtio openfast` renews it for each run."""
    case = LoadCase(name="drift", wind_speed=0.0, turbulence=None, sea=_DRIFT_SEA)
    (point,) = solve_operating_points(model, [case], Settings())
    drift = wave_drift(model, point, case)
    assert drift is not None
    write_member_drift(drift, model.hydro, path)


def _seastate(hull: Hull, depth: float) -> str:
    """Return SeaState's file with a grid of the wave kinematics that encloses a hull."""
    text = form("SeaState.dat")
    grid = input_of_lines(Path(), text.split("\n"))
    reach = np.abs([(m.start[:2], m.end[:2]) for m in hull.members]).max() + _DRIFT
    width_factor = max(reach / grid.number("X_HalfWidth"), 1.0)
    half_width = f"{width_factor * grid.number('X_HalfWidth'):.0f}"
    grid_depth = min(max(grid.number("Z_Depth"), hull.draft + 10.0), depth)
    values = {
        "X_HalfWidth": half_width,
        "Y_HalfWidth": half_width,
        "NX": f"{width_factor * grid.number('NX'):.0f}",
        "Z_Depth": f"{grid_depth:g}",
        "NZ": f"{np.sqrt(grid_depth / grid.number('Z_Depth')) * grid.number('NZ'):.0f}",
    }
    return set_values(text, values)


def _write_frame(model: Model, folder: Path, title: str) -> tuple[RigidBody, dict[str, str]]:
    """Write any elastic hull for SubDyn; return ElastoDyn's platform and the primary's values."""
    # A hull file may state an inertia that no frame has. The study's HullModes then builds one.
    if model.hull is None or not _is_same(model.hull.body, model.platform):
        return model.platform, {}
    # ElastoDyn cannot turn a platform without inertia, so it gets half of that of one joint.
    masses = list(model.hull.masses)
    largest = int(np.argmax([np.linalg.eigvalsh(body.inertia)[0] for _, body in masses]))
    anchor, body = masses[largest]
    inertia = np.linalg.eigvalsh(body.inertia)[0] / 2 * np.eye(3)
    masses[largest] = AttachedMass(anchor, replace(body, inertia=body.inertia - inertia))
    hull = replace(model.hull, masses=tuple(masses))
    write_file(folder / "SubDyn.dat", subdyn_text(hull, f"{title}: the hull with its ballast"))
    platform = RigidBody(mass=0.0, centre=model.structure.tower_base, inertia=inertia)
    return platform, {"CompSub": "1", "SubFile": '"SubDyn.dat"'}


def _is_same(frame: RigidBody, platform: RigidBody) -> bool:
    has_inertia = np.allclose(frame.inertia, platform.inertia, atol=1e-3 * platform.inertia.max())
    return has_inertia and np.allclose(frame.centre, platform.centre, atol=1e-3)


def _write_moorings(mooring: MooringSystem, folder: Path) -> dict[str, str]:
    """Write MAP++'s file, or MoorDyn's for dynamic lines; return the values of the primary file."""
    if mooring.dynamics is None:
        write_map(mooring, folder / "MAP.dat")
        return {}
    segments = np.clip(np.round(mooring.length / SEGMENT), 2, _MAX_SEGMENTS).astype(int)
    write_moordyn(mooring, folder / "MoorDyn.dat", segments=segments)
    return {"CompMooring": "3", "MooringFile": '"MoorDyn.dat"'}


def plain(value: float) -> str:
    """Return a number as the shortest text that reads back as the same number."""
    return repr(float(value)).removesuffix(".0")


def _digits(value: float) -> str:
    """Return a number with ten significant digits."""
    return plain(float(f"{value:.10g}"))


def _titled(text: str, title: str) -> str:
    lines = text.split("\n")
    return "\n".join([lines[0], title, *lines[2:]])


def _tower(tower: Tower, text: str) -> str:
    """Return ElastoDyn's tower file with the mode shapes of a tower, and its tube if it has one."""
    names = ("TwFAM1Sh", "TwFAM2Sh", "TwSSM1Sh", "TwSSM2Sh")
    values = {
        f"{name}({power})": f"{value:.9f}"
        for name, row in zip(names, tower.modes, strict=True)
        for power, value in enumerate(row, start=2)
    }
    if tower.material is None:
        return set_values(text, values, TOWER)

    factors = "AdjTwMa AdjFASt AdjSSSt FAStTunr(1) FAStTunr(2) SSStTunr(1) SSStTunr(2)"
    values |= dict.fromkeys(factors.split(), "1") | {"NTwInpSt": str(len(tower.station))}
    old_count = input_of_lines(Path(), text.split("\n"), TOWER).integer("NTwInpSt")
    lines = set_values(text, values, TOWER).split("\n")
    heading = next(k for k, line in enumerate(lines) if line.lower().split()[:1] == ["htfract"])
    columns = (tower.station, tower.mass_density, tower.stiffness_fa, tower.stiffness_ss)
    lines[1] = "Tower from diameter and wall; mode shapes on this floater"
    lines[heading : heading + 2 + old_count] = [
        "   HtFract       TMassDen       TwFAStif       TwSSStif",
        "       (-)         (kg/m)        (N m^2)        (N m^2)",
        *("{:10.8f} {:14.8E} {:14.8E} {:14.8E}".format(*row) for row in zip(*columns, strict=True)),
    ]
    return "\n".join(lines)


def _aerodyn(model: Model, text: str) -> str:
    """Return AeroDyn's `text` with the heights and the diameters of the model's tower."""
    assert model.aerodynamics is not None
    influence = model.aerodynamics.tower_influence
    if (tower := model.aerodynamics.tower or (influence.tower if influence else None)) is None:
        return text
    rows = input_of_lines(Path(), text.split("\n")).table("NumTwrNds").rows
    new_rows = [
        "  ".join([f"{height:<9.7g}", f"{diameter:<9.7g}", *row[2:]])
        for height, diameter, row in zip(tower.height, tower.diameter, rows, strict=True)
    ]
    return set_table(text, "NumTwrNds", new_rows)


def _elastodyn(model: Model, body: RigidBody, turbine: Turbine, text: str) -> str:
    """Return ElastoDyn's `text` with a platform and the model's tower, at the rated rotor speed."""
    tower = model.tower
    numbers = {
        "PtfmMass": body.mass,
        **dict(zip(("PtfmCMxt", "PtfmCMyt", "PtfmCMzt"), body.centre, strict=True)),
        **dict(zip(("PtfmRIner", "PtfmPIner", "PtfmYIner"), np.diag(body.inertia), strict=True)),
        "PtfmXYIner": body.inertia[0, 1],
        "PtfmYZIner": body.inertia[1, 2],
        "PtfmXZIner": body.inertia[0, 2],
        "PtfmRefxt": model.reference_point[0],
        "PtfmRefyt": model.reference_point[1],
        "TowerBsHt": tower.base_height,
        "TowerHt": tower.top_height,
        **dict.fromkeys(_AT_REST, 0.0),
    }
    # The blades of a deck keep the degrees of freedom that their author has chosen.
    flags = [*STRUCTURE_FLAGS.values(), "GenDOF", *(() if turbine.deck else _BLADE_FLAGS)]
    values = {name: _digits(value) for name, value in numbers.items()} | dict.fromkeys(
        flags, "True"
    )
    values["RotSpeed"] = f"{turbine.schedule.rotor_speed.max() * 30 / np.pi:.2f}"
    return set_values(text, values, ELASTODYN_MAIN)


def _hydrodyn(model: Model, hull: Hull, name: str, text: str) -> str:
    """Return HydroDyn's file with the coefficients of this name and the members of a hull."""
    hydro = model.hydro
    assert hydro.heading is not None  # ensured by Model
    assert hydro.volume is not None  # given by every source of a hull's coefficients
    text = set_values(
        text,
        {
            "PotFile": f'"hydro/{name}"',
            "PtfmVol0": _digits(hydro.volume),
            "PtfmCOBxt": _digits(round(hull.centre_of_buoyancy[0], 5) + 0.0),
            "PtfmCOByt": _digits(round(hull.centre_of_buoyancy[1], 5) + 0.0),
            "NExctnHdg": str(len(hydro.heading) - 1),
        },
    )
    if model.additional is not None:
        text = set_matrix(text, "AddCLin", model.additional.stiffness)
    for count, rows in _member_tables(drag_cylinders(hull)).items():
        text = set_table(text, count, rows)
    return text


def _member_tables(members: Sequence[Member]) -> dict[str, list[str]]:
    """Return the rows of HydroDyn's tables of members, by the name of their count."""
    tables: dict[str, list[str]] = defaultdict(list)

    def row_id(table: str, values: str) -> int:
        """Return the ID of the row of a table with these values, and add it if it is new."""
        known = [row.split(maxsplit=1)[1] for row in tables[table]]
        if values not in known:
            known.append(values)
            tables[table].append(f"{len(known):5d}  {values}")
        return known.index(values) + 1

    for k, member in enumerate(members, start=1):
        # Member k has the joints 2k - 1 and 2k. Only the first has axial drag.
        for number, point, drag in (
            (2 * k - 1, member.start, member.axial_drag),
            (2 * k, member.end, 0.0),
        ):
            # The columns after AxCd are AxCa, AxCp, AxFDMod, AxVnCOff and AxFDLoFSc.
            axial = row_id("NAxCoef", f"{_digits(drag)}     0.00     1.00      0     0.00     1.00")
            location = " ".join(f"{_digits(v):>12}" for v in point)
            tables["NJoints"].append(f"{number:7d} {location} {axial:11d}           0")

        shape, geometry = ("Rec", 2) if member.side_drag else ("Cyl", 1)
        sizes = member.size if member.side_drag else np.array(member.diameters)[:, None]
        wall = min(0.06, sizes.min() / 4)  # it has no effect on a member of the potential flow
        sections = (" ".join(map(_digits, [*size, wall])) for size in sizes)
        section_ids = " ".join(f"{row_id(f'NPropSets{shape}', size):11d}" for size in sections)
        # The columns after the section IDs are MSecGeom, MSpinOrient, MDivSize, MCoefMod, MHstLMod
        # and PropPot.
        spin, division = _digits(np.degrees(member.spin)), max(2.0, member.diameter / 4)
        tables["NMembers"].append(
            f"{k:8d} {2 * k - 1:9d} {2 * k:9d} {section_ids} {geometry:8d} {spin:>11}"
            f" {division:8.2f}        3 {geometry:8d}    TRUE   ! {member.name}"
        )
        # Each coefficient has four columns: both ends, without and with marine growth. All but Cd
        # and the buoyancy factor are zero.
        drags = "".join(
            f" {cd} {cd} 0.00 0.00" for cd in map(_digits, member.side_drag or [member.drag])
        )
        zeros = " 0.00" * 4 * (6 if member.side_drag else 5)
        tables[f"NCoefMembers{shape}"].append(f"{k:5d}{drags}{zeros}" + " 1.00" * 4)
    # The tables of cylinders have OC4's rows, which must go even if there are no others.
    return {"NPropSetsCyl": [], "NCoefMembersCyl": []} | tables
