"""Writer of an OpenFAST deck and a study file for a hull with its moorings and turbine.

The files of the bundled example serve as the form; values and tables are replaced by name.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.atomic import copy_path, inside, write_file
from fowtio.design.floater.turbine import TURBINES, read_turbine
from fowtio.errors import ModelError
from fowtio.formats.hydro.wamit import write_wamit
from fowtio.formats.mooring.map import write_map
from fowtio.formats.mooring.moordyn import write_moordyn
from fowtio.formats.openfast.edit import set_matrix, set_table, set_values
from fowtio.resources import case_folder
from fowtio.study.forms.writing import form_text
from fowtio.study.study_file import STUDY_FILE
from model.dynamics.rigid_body import RigidBody
from model.hydro.coefficients import HydroCoefficients
from model.mooring.system import MooringSystem
from model.sizing.floater import MooredHull
from model.sizing.hull import Member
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
OPERATION = ("ServoDyn.dat", "DISCON.IN", "rotor.txt", "AeroDyn*.dat", "Airfoil*.dat")
_RUNNING = "FlapDOF1 FlapDOF2 EdgeDOF GenDOF TwFADOF1 TwFADOF2 TwSSDOF1 TwSSDOF2"


@dataclass(frozen=True, eq=False, kw_only=True)
class DeckPlan:
    """What the deck and the study of a floating hull hold.

    Attributes
    ----------
    name, title : str
        File name without suffix, and what the hull is.
    turbine : str
        A key of TURBINES.
    platform : RigidBody
        The platform without turbine.
    members : sequence of Member
        Cylinders with drag.
    added_stiffness : (6, 6) array, optional
        Of HydroDyn.
    tower_modes : (4, 5) array, optional
        Coefficients of x² ... x⁶ in the order of TOWER_MODES; by default those of the turbine.
    cases : sequence of dict
        The load cases beside white noise, as rows of the study file by key.
    options : mapping
        Further values of the study file by key.
    operating : bool
        Whether the deck has aerodynamics and the turbine's controller.
    hull_file : Path, optional
        Copied beside the study, for hulls that the members do not show.
    """

    name: str
    title: str
    turbine: str
    platform: RigidBody
    hydro: HydroCoefficients
    members: Sequence[Member]
    mooring: MooringSystem
    added_stiffness: np.ndarray | None = None
    tower_modes: np.ndarray | None = None
    cases: Sequence[dict] = ()
    options: Mapping[str, Any] = field(default_factory=dict)
    operating: bool = False
    hull_file: Path | None = None


def floater_plan(
    floater: MooredHull, hydro: HydroCoefficients, turbine: str, name: str, title: str
) -> DeckPlan:
    """Return the plan with the mass, drag members and moorings of a floater."""
    return DeckPlan(
        name=name,
        title=title,
        turbine=turbine,
        platform=floater.body,
        hydro=hydro,
        members=[_cylindrical(m) for m in floater.hull.members if not m.hole],
        mooring=floater.mooring,
    )


def _cylindrical(member: Member) -> Member:
    """Replace a rectangular column by its wetted inscribed cylinder with the same drag."""
    if member.sides is None or not member.upright:
        return member
    ratio = member.diameter / min(member.sides)
    return replace(
        member.wetted(),
        diameter=min(member.sides),
        end_diameter=None,
        drag=member.drag * ratio,
        axial_drag=member.axial_drag * ratio**2,
    )


def write_deck(plan: DeckPlan, folder: str | Path) -> Path:
    """Write deck, coefficients and study of a hull.

    Returns
    -------
    Path
        The study file.
    """
    folder = Path(folder)
    inputs = inside(folder, "input")
    write_wamit(plan.hydro, inside(inputs, "hydro", plan.name))
    form = case_folder("oc4_deepcwind") / "input"
    own = case_folder(TURBINES[plan.turbine][0]) / "input"
    patterns = (
        "ElastoDyn_Blade.dat",
        "ElastoDyn_Tower.dat",
        *(OPERATION if plan.operating else ()),
    )
    for file in (file for pattern in patterns for file in own.glob(pattern)):
        copy_path(file, inputs / file.name)
    for name in ("SeaState.dat", "InflowWind.dat"):
        copy_path(form / name, inputs / name)
    if plan.tower_modes is not None:
        tower = (own / "ElastoDyn_Tower.dat").read_text()
        write_file(inputs / "ElastoDyn_Tower.dat", _with_modes(tower, plan.tower_modes))
    write_file(inputs / "ElastoDyn.dat", _elastodyn(plan, (own / "ElastoDyn.dat").read_text()))
    write_file(inputs / "HydroDyn.dat", _hydrodyn(plan, (form / "HydroDyn.dat").read_text()))
    main = (form / ("operating.fst" if plan.operating else "oc4.fst")).read_text()
    water = {
        "WtrDpth": plan.mooring.depth,
        "WtrDens": plan.mooring.density,
        "Gravity": plan.mooring.gravity,
    }
    values = {name: f"{value:g}" for name, value in water.items()}
    main = set_values(
        main, values | _write_moorings(plan.mooring, inputs) | {"EDFile": '"ElastoDyn.dat"'}
    )
    turbine = "with its controller" if plan.operating else "parked"
    title = f"{TURBINES[plan.turbine][1]} on {plan.title}, {turbine}, JONSWAP sea"
    write_file(inputs / f"{plan.name}.fst", _titled(main, title))
    study = folder / f"{plan.name}.fowt"
    write_file(study, _study(plan))
    if plan.hull_file:
        copy_path(plan.hull_file, inside(folder, "hull.toml"))
    return study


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
    text = repr(float(value))
    return text[:-2] if text.endswith(".0") and "e" not in text else text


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


def _elastodyn(plan: DeckPlan, text: str) -> str:
    body = plan.platform
    values = {
        "PtfmMass": _digits(body.mass),
        "PtfmCMxt": _digits(body.centre[0]),
        "PtfmCMzt": _digits(body.centre[2]),
        "PtfmRIner": _digits(body.inertia[0, 0]),
        "PtfmPIner": _digits(body.inertia[1, 1]),
        "PtfmYIner": _digits(body.inertia[2, 2]),
    }
    how = "parked"
    if plan.operating:
        rated = read_turbine(plan.turbine).schedule.rotor_speed.max()
        values |= dict.fromkeys(_RUNNING.split(), "True") | {
            "RotSpeed": f"{rated * 30 / np.pi:.2f}"
        }
        how = "in operation"
    return _titled(set_values(text, values), f"{TURBINES[plan.turbine][1]} on {plan.title}, {how}")


def _hydrodyn(plan: DeckPlan, text: str) -> str:
    hydro = plan.hydro
    if hydro.volume is None or hydro.heading is None:
        raise ModelError("a deck needs coefficients with a displaced volume and wave excitation")
    text = set_values(
        text,
        {
            "PotFile": f'"hydro/{plan.name}"',
            "PtfmVol0": _digits(hydro.volume),
            "NExctnHdg": str(len(hydro.heading) - 1),
        },
    )
    if plan.added_stiffness is not None:
        text = set_matrix(text, "AddCLin", plan.added_stiffness)
    joints, members, coefficients, sections, axial = _member_tables(plan.members)
    for count, rows in (
        ("NAxCoef", axial),
        ("NJoints", joints),
        ("NPropSetsCyl", sections),
        ("NCoefMembersCyl", coefficients),
        ("NMembers", members),
    ):
        text = set_table(text, count, rows)
    return _titled(text, f"{plan.title}: potential flow, strip drag on its members")


def _member_tables(plan_members: Sequence[Member]):
    """Return HydroDyn's rows of joints, members, transverse drag, sections and axial drag."""
    axial_values = sorted({m.axial_drag for m in plan_members} | {0.0})
    ends = [m.diameters for m in plan_members]
    diameters = sorted({diameter for pair in ends for diameter in pair})
    joints, members, coefficients = [], [], []
    for k, m in enumerate(plan_members, start=1):
        for end, (point, coefficient) in enumerate(((m.start, m.axial_drag), (m.end, 0.0))):
            number = 2 * k - 1 + end
            location = " ".join(f"{_digits(v):>12}" for v in point)
            joints.append(
                f"{number:7d} {location} {axial_values.index(coefficient) + 1:11d}           0"
            )
        sizes = " ".join(f"{diameters.index(d) + 1:11d}" for d in ends[k - 1])
        members.append(
            f"{k:8d} {2 * k - 1:9d} {2 * k:9d} {sizes}        1         0.0"
            f" {max(2.0, m.diameter / 4):8.2f}        3        1    TRUE   ! {m.name}"
        )
        coefficients.append(
            f"{k:5d} {_digits(m.drag)} {_digits(m.drag)}" + " 0.00" * 22 + " 1.00" * 4
        )
    sections = [f"{k:9d} {_digits(d):>10}     0.06000" for k, d in enumerate(diameters, start=1)]
    axial = [
        f"{k:5d} {_digits(v):>8}     0.00     1.00      0        0.00       1.00"
        for k, v in enumerate(axial_values, start=1)
    ]
    return joints, members, coefficients, sections, axial


def _study(plan: DeckPlan) -> str:
    """Return the text of the study file."""
    values = {
        "deck": Path("input") / f"{plan.name}.fst",
        "low_frequency_excitation": "hydrostatic",
        **plan.options,
    }
    if plan.hull_file:
        values["hull"] = Path("hull.toml")
    has_noise = any(row["name"] == WHITE_NOISE["name"] for row in plan.cases)
    values["cases"] = list(plan.cases) if has_noise else [WHITE_NOISE, *plan.cases]
    return form_text(STUDY_FILE, f"{TURBINES[plan.turbine][1]} on {plan.title}", values)
