"""Export of a designed floater's `Model` as an OpenFAST deck with a study file.

The files of the bundled example serve as the form; values and tables are replaced by name.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.analysis.model import Model
from fowtio.atomic import copy_path, path_inside, write_file
from fowtio.design.floater.model import drag_cylinders
from fowtio.design.floater.turbine import TURBINES, read_turbine
from fowtio.formats.hydro.wamit import write_wamit
from fowtio.formats.mooring.map import write_map
from fowtio.formats.mooring.moordyn import write_moordyn
from fowtio.formats.openfast.edit import set_matrix, set_table, set_values
from fowtio.resources import case_folder
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE
from model.dynamics.rigid_body import RigidBody
from model.mooring.system import MooringSystem
from model.sizing.hull import Hull, Member
from model.sizing.rope_moorings import SEGMENT

_MAX_SEGMENTS = 20  # of a line in MoorDyn
WHITE_NOISE = {  # the first load case of a study; 2 m²/Hz over 0.195 Hz
    "name": "white_noise",
    "wind_speed": 0.0,
    "turbulence": None,
    "spectrum": "white_noise",
    "significant_height": 1.766352,
    "peak_period": None,
}
_TURBINE_FILES = (
    "ElastoDyn_Blade.dat",
    "ServoDyn.dat",
    "DISCON.IN",
    "rotor.txt",
    "AeroDyn*.dat",
    "Airfoil*.dat",
)
_RUNNING = "FlapDOF1 FlapDOF2 EdgeDOF GenDOF TwFADOF1 TwFADOF2 TwSSDOF1 TwSSDOF2"


def write_study(
    model: Model,
    hull: Hull,
    turbine: str,
    path: Path,
    *,
    title: str,
    hull_text: str,
    values: Mapping[str, Any],
) -> None:
    """Write a study file and, in the folder "input" beside it, the deck of `write_deck`.

    Parameters
    ----------
    title : str
        Description of the hull, which completes the title "<turbine> on <title>".
    hull_text : str
        Contents of the hull file, which is written beside the study as "hull.toml".
    values : mapping
        Inputs of the study file by key. A load case in white noise is added to its "cases".
    """
    _, turbine_title = TURBINES[turbine]
    title = f"{turbine_title} on {title}"
    deck = Path("input", f"{path.stem}.fst")
    write_deck(model, hull, turbine, path_inside(path.parent, "input") / deck.name, title)
    cases = values["cases"]
    if all(row["name"] != WHITE_NOISE["name"] for row in cases):
        cases = [WHITE_NOISE, *cases]
    contents = {
        "deck": deck,
        "low_frequency_excitation": model.options.low_frequency_excitation,
        **values,
        "cases": cases,
    }
    # The deck has cylinders in place of rectangular members, so the drawings need the hull file.
    if hull.family == "barge" or any(member.sides for member in hull.members):
        contents["hull"] = Path("hull.toml")
    write_file(path, text_by_schema(STUDY_FILE, title, contents))
    write_file(path.with_name("hull.toml"), hull_text)


def write_deck(model: Model, hull: Hull, turbine: str, path: Path, title: str) -> None:
    """Write the deck of a model of `model_of`, with the turbine in operation.

    Platform, tower modes, coefficients, moorings and water are those of the model.

    Parameters
    ----------
    hull : Hull
        Gives HydroDyn's members, of which a model keeps only the drag elements.
    turbine : str
        A key of TURBINES. The files of its blades, aerodynamics and controller are copied.
    path : Path
        Primary file; the other files are written beside it.
    """
    folder = path.parent
    write_wamit(model.hydro, path_inside(folder, "hydro", path.stem))

    # The turbine's files come from its bundled example, and all others from that of OC4.
    templates = case_folder("oc4_deepcwind") / "input"
    turbine_case, _ = TURBINES[turbine]
    turbine_folder = case_folder(turbine_case) / "input"
    for pattern in _TURBINE_FILES:
        for file in turbine_folder.glob(pattern):
            copy_path(file, folder / file.name)
    for name in ("SeaState.dat", "InflowWind.dat"):
        copy_path(templates / name, folder / name)

    tower = (turbine_folder / "ElastoDyn_Tower.dat").read_text(encoding="utf-8")
    write_file(folder / "ElastoDyn_Tower.dat", _with_modes(tower, model.tower.modes))
    elastodyn = _elastodyn(
        model.platform, turbine, (turbine_folder / "ElastoDyn.dat").read_text(encoding="utf-8")
    )
    write_file(folder / "ElastoDyn.dat", _titled(elastodyn, f"{title}, in operation"))
    hydrodyn = _hydrodyn(
        model, hull, path.stem, (templates / "HydroDyn.dat").read_text(encoding="utf-8")
    )
    write_file(folder / "HydroDyn.dat", _titled(hydrodyn, f"{title}: potential flow and drag"))

    assert model.mooring is not None
    values = {
        "WtrDpth": f"{model.depth:g}",
        "WtrDens": f"{model.density:g}",
        "Gravity": f"{model.gravity:g}",
        "EDFile": '"ElastoDyn.dat"',
        **_write_moorings(model.mooring, folder),
    }
    main = set_values((templates / "operating.fst").read_text(encoding="utf-8"), values)
    write_file(path, _titled(main, f"{title}, with its controller, JONSWAP sea"))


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


def _with_modes(text: str, modes: np.ndarray) -> str:
    """Return the text of a tower file with other mode shapes."""
    names = ("TwFAM1Sh", "TwFAM2Sh", "TwSSM1Sh", "TwSSM2Sh")
    return set_values(
        text,
        {
            f"{name}({power})": f"{value:.9f}"
            for name, row in zip(names, modes, strict=True)
            for power, value in enumerate(row, start=2)
        },
    )


def _elastodyn(body: RigidBody, turbine: str, text: str) -> str:
    """Return ElastoDyn's `text` with the platform `body`, for operation at rated rotor speed.

    `turbine` names a bundled turbine. The DOFs of blades, tower and generator are switched on.
    """
    rated = read_turbine(turbine).schedule.rotor_speed.max()
    values = {
        "PtfmMass": _digits(body.mass),
        "PtfmCMxt": _digits(body.centre[0]),
        "PtfmCMzt": _digits(body.centre[2]),
        "PtfmRIner": _digits(body.inertia[0, 0]),
        "PtfmPIner": _digits(body.inertia[1, 1]),
        "PtfmYIner": _digits(body.inertia[2, 2]),
        "RotSpeed": f"{rated * 30 / np.pi:.2f}",
    }
    return set_values(text, values | dict.fromkeys(_RUNNING.split(), "True"))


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
            "NExctnHdg": str(len(hydro.heading) - 1),
        },
    )
    if model.additional is not None:
        text = set_matrix(text, "AddCLin", model.additional.stiffness)
    joints, members, coefficients, sections, axial = _member_tables(drag_cylinders(hull))
    for count, rows in (
        ("NAxCoef", axial),
        ("NJoints", joints),
        ("NPropSetsCyl", sections),
        ("NCoefMembersCyl", coefficients),
        ("NMembers", members),
    ):
        text = set_table(text, count, rows)
    return text


def _member_tables(cylinders: Sequence[Member]) -> tuple[list[str], ...]:
    """Return HydroDyn's rows of joints, members, transverse drag, sections and axial drag."""
    # Joints and members refer to these distinct values by their positions, counted from 1.
    axial_values = sorted({member.axial_drag for member in cylinders} | {0.0})
    end_diameters = [member.diameters for member in cylinders]
    diameters = sorted({diameter for pair in end_diameters for diameter in pair})
    joints, members, coefficients = [], [], []
    for k, member in enumerate(cylinders, start=1):
        # Member k has the joints 2k - 1 and 2k. Only the first has axial drag.
        for end, (point, coefficient) in enumerate(
            ((member.start, member.axial_drag), (member.end, 0.0))
        ):
            number = 2 * k - 1 + end
            location = " ".join(f"{_digits(v):>12}" for v in point)
            joints.append(
                f"{number:7d} {location} {axial_values.index(coefficient) + 1:11d}           0"
            )
        section_ids = " ".join(f"{diameters.index(d) + 1:11d}" for d in end_diameters[k - 1])
        # The columns after the section IDs are MSecGeom, MSpinOrient, MDivSize, MCoefMod, MHstLMod
        # and PropPot.
        members.append(
            f"{k:8d} {2 * k - 1:9d} {2 * k:9d} {section_ids}        1         0.0"
            f" {max(2.0, member.diameter / 4):8.2f}        3        1    TRUE   ! {member.name}"
        )
        # Cd at both ends; the other coefficients are 0, except for the four buoyancy factors.
        coefficients.append(
            f"{k:5d} {_digits(member.drag)} {_digits(member.drag)}" + " 0.00" * 22 + " 1.00" * 4
        )
    sections = [f"{k:9d} {_digits(d):>10}     0.06000" for k, d in enumerate(diameters, start=1)]
    # The columns after the ID are AxCd, AxCa, AxCp, AxFDMod, AxVnCOff and AxFDLoFSc.
    axial = [
        f"{k:5d} {_digits(v):>8}     0.00     1.00      0        0.00       1.00"
        for k, v in enumerate(axial_values, start=1)
    ]
    return joints, members, coefficients, sections, axial
