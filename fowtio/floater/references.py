"""Reference studies: OC3 spar, ITI barge, MIT/NREL tension-leg platform, 10 MW semisubmersibles.

Numbers come from the definitions of these platforms. The three 5 MW hulls carry the turbine and
tower of OC3 and OC4 (tower base 10 m above still water), whose linearisations come with the
bundled example.

References
----------
[1] The doctoral thesis from which the method comes; see docs/validation/source_results.md.
"""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.atomic import atomic_folder, copy_path, write_file
from fowtio.deck.deck import read_deck
from fowtio.deck.hydro import deck_hydro
from fowtio.errors import FowtioError, ModelError
from fowtio.floater.bem.sources import database_coefficients
from fowtio.floater.deck_writer import STORM, DeckPlan, floater_plan, write_deck
from fowtio.floater.turbine import ten_megawatt, turbine_mass
from fowtio.resources import case_folder
from fowtio.study.from_deck import write_deck_study
from model.design.families import cylinder, oc4, semisubmersible
from model.design.floater import Floater, float_hull
from model.design.hull import Hull
from model.design.lines import LineType, length_for_stiffness, mooring_lines, spread_mooring
from model.hydro.coefficients import HydroCoefficients
from model.mooring.system import MooringSystem
from model.structure.turbine import RigidBody

LINEARISATIONS = (
    (8.0, "U08"),
    (11.0, "U11"),
    (11.4, "U11p4"),
    (14.0, "U14"),
    (18.0, "U18"),
    (24.0, "U24"),
)
CHAIN = LineType(mass_per_length=226.7, diameter=0.1083, axial_stiffness=1.507e9)
"""OC4's chain with twice its section, as the thrust is twice that of 5 MW."""
TUSCANY_CHAIN = LineType(mass_per_length=207.0, diameter=0.1832, axial_stiffness=9.364e8)
"""Studless chain of 0.102 m, with which the mean offsets of [1], table 32, come out."""
WIRE = LineType(mass_per_length=76.5, diameter=0.1215, axial_stiffness=1.353e9)
"""Spiral strand of 0.1215 m ([1], table 22)."""
OPERATING = (
    ("rated", 11.4, "B", "jonswap", 4.0, 9.0),
    ("cut_out", 25.0, "B", "jonswap", 7.0, 12.0),
    STORM,
)
OC4_SURGE_STIFFNESS = 7.08e4  # N/m, NREL/TP-5000-60601
OPERATION = ("operating", 11.0, "B", "jonswap", 4.0, 9.0)
TUSCANY = (
    ("rated", 11.0, "B", "jonswap", 4.93, 8.68),
    ("cut_out", 25.0, "B", "jonswap", 7.14, 10.47),
    STORM,
)
SARDINIA = (
    ("rated", 11.0, "B", "jonswap", 5.60, 9.98),
    ("cut_out", 25.0, "B", "jonswap", 8.62, 12.11),
    STORM,
)
"""50-year seas at 11 and 25 m/s ([1], table 28), and a parked storm."""


def _body(mass: float, height: float, roll: float, pitch: float, yaw: float) -> RigidBody:
    return RigidBody(
        mass=mass, centre=np.array([0.0, 0.0, height]), inertia=np.diag([roll, pitch, yaw])
    )


def _ring(angles, radius: float, elevation: float) -> np.ndarray:
    """Return points (l, 3) [m] on a circle around the tower axis at angles [deg]."""
    a = np.radians(angles)
    return np.column_stack([radius * np.cos(a), radius * np.sin(a), np.full(len(a), elevation)])


def _lines(
    anchors, fairleads, length: float, mass: float, diameter: float, stiffness: float
) -> MooringSystem:
    """Return lines to anchors on the seabed."""
    line = LineType(mass_per_length=mass, diameter=diameter, axial_stiffness=stiffness)
    return mooring_lines(anchors, fairleads, length, line=line, depth=-anchors[0, 2])


def oc3_spar(hydro: HydroCoefficients) -> DeckPlan:
    """Return the OC3-Hywind spar.

    References
    ----------
    J. Jonkman 2010, NREL/TP-500-47535.
    """
    stiffness, damping = np.zeros((2, 6, 6))
    stiffness[5, 5] = 9.834e7
    damping[range(6), range(6)] = [1e5, 1e5, 1.3e5, 0.0, 0.0, 1.3e7]
    angles = [180.0, 60.0, -60.0]
    return DeckPlan(
        name="oc3",
        title="the OC3-Hywind spar, 320 m",
        turbine="nrel5mw",
        platform=_body(7.46633e6, -89.9155, 4.22923e9, 4.22923e9, 1.6423e8),
        hydro=hydro,
        members=[
            cylinder("spar 1", -120.0, -12.0, 9.4, 0.6),
            cylinder("spar 2", -12.0, -4.0, 7.95, 0.6),
            cylinder("spar 3", -4.0, 2.0, 6.5, 0.6),
        ],
        mooring=_lines(
            _ring(angles, 853.87, -320.0),
            _ring(angles, 5.2, -70.0),
            length=902.2,
            mass=77.7066,
            diameter=0.09,
            stiffness=3.84243e8,
        ),
        added_stiffness=stiffness,
        added_damping=damping,
        linearisations=LINEARISATIONS,
        cases=(OPERATION, STORM),
        published=(("pitch", 29.4),),
    )


def iti_barge(hydro: HydroCoefficients) -> DeckPlan:
    """Return the ITI Energy barge; two lines a corner, 45 degrees apart.

    Anchors are those of OpenFAST's r-test (5MW_ITIBarge_DLL_WTurb_WavesIrr), 386.92 and 171.98 m
    from the axes. The volume is 6000 m³, with the moonpool, and the coefficients are those of the
    closed barge, as in the model in common use.

    References
    ----------
    J. Jonkman 2007, NREL/TP-500-41958.
    """
    corners = np.repeat([45.0, 135.0, 225.0, 315.0], 2)
    return DeckPlan(
        name="iti",
        title="the ITI Energy barge, 150 m",
        turbine="nrel5mw",
        platform=_body(5.452e6, -0.281768, 7.269e8, 7.269e8, 1.45393e9),
        hydro=replace(hydro, volume=6000.0),
        members=[cylinder("bottom", -4.0, -3.0, 40.0, 0.0)],
        mooring=_lines(
            _ring(corners + np.tile([-21.0356, 21.0356], 4), 423.42, -150.0),
            _ring(corners, 28.2843, -4.0),
            length=473.312,
            mass=130.403,
            diameter=0.0809,
            stiffness=5.89e8,
        ),
        linearisations=LINEARISATIONS,
        cases=(OPERATION, STORM),
        hull_file="iti_barge/hull.toml",
        published=(("surge", 131.0), ("heave", 7.8), ("pitch", 11.9)),
    )


def mit_tlp(hydro: HydroCoefficients) -> DeckPlan:
    """Return the MIT/NREL tension-leg platform.

    References
    ----------
    D. Matha 2010, NREL/SR-500-45891.
    """
    angles = np.repeat([0.0, 90.0, 180.0, 270.0], 2)
    return DeckPlan(
        name="tlp",
        title="the MIT/NREL tension-leg platform, 200 m",
        turbine="nrel5mw",
        platform=_body(8.6e6, -40.612, 5.716e8, 5.716e8, 3.614e8),
        hydro=hydro,
        members=[cylinder("column", -47.89, 2.0, 18.0, 0.6)],
        mooring=_lines(
            _ring(angles, 27.0, -200.0),
            _ring(angles, 27.0, -47.89),
            length=151.73,
            mass=116.027,
            diameter=0.127,
            stiffness=1.5e9,
        ),
        linearisations=LINEARISATIONS,
        cases=(OPERATION, STORM),
        published=(("surge", 60.6), ("heave", 2.3), ("pitch", 4.5), ("yaw", 10.3)),
    )


PLATFORMS = {"oc3_spar": oc3_spar, "iti_barge": iti_barge, "mit_tlp": mit_tlp}
SEMISUBMERSIBLES = {
    "semi_10mw": ("the upscaled OC4 semisubmersible", TUSCANY),
    "table31": ("a semisubmersible optimised for ultimate loads off Tuscany", TUSCANY),
    "table34": ("a semisubmersible optimised for fatigue off Tuscany", TUSCANY),
    "table38": ("a semisubmersible optimised for fatigue off Sardinia", SARDINIA),
}
"""Title and cases of the 10 MW semisubmersibles; the last three are the optima of [1], tables 31,
34 and 38.
"""
REFERENCES = (*PLATFORMS, *SEMISUBMERSIBLES)


def ten_megawatt_floater(
    hull: Hull,
    anchor_radius: float = 837.6,
    length: float = 835.0,
    *,
    line: LineType = CHAIN,
    depth: float = 200.0,
    **water: float,
) -> Floater:
    """Return a hull on a `spread_mooring` under the DTU 10 MW turbine.

    Raises
    ------
    ModelError
        If the hull cannot float upright or the lines do not reach their anchors.
    """
    try:
        mooring = spread_mooring(
            hull.fairleads, anchor_radius, length, line=line, depth=depth, **water
        )
        return float_hull(hull, turbine_mass(ten_megawatt(0.0)), mooring)
    except ValueError as error:
        raise ModelError(str(error)) from None


def write_semi(
    floater: Floater,
    folder: str | Path,
    *,
    title: str,
    name: str = "semi",
    hydro: HydroCoefficients | None = None,
    cases=OPERATING,
) -> Path:
    """Write the deck of a `ten_megawatt_floater` and return its study file.

    The default coefficients are those of the database. See `DeckPlan` for the other arguments.
    """
    hydro = hydro or database_coefficients(floater.hull, depth=floater.mooring.depth)
    plan = floater_plan(floater, hydro, "dtu10mw", name, title)
    return write_deck(replace(plan, cases=cases), folder)


def reference_semi(name: str) -> Floater:
    """Return one of SEMISUBMERSIBLES with its lines.

    The upscaled one has OC4's anchor radius and the line length that gives OC4's surge stiffness.
    """
    if name == "semi_10mw":
        hull = oc4(2.0, central_diameter=8.3)
        matched = length_for_stiffness(
            hull.fairleads, 837.6, OC4_SURGE_STIFFNESS, line=CHAIN, depth=200.0
        )
        return ten_megawatt_floater(hull, 837.6, float(matched))
    size, anchor_radius, length, depth, line = {
        "table31": ((20.0, 45.0, 31.5), 840.0, 825.0, 200.0, TUSCANY_CHAIN),
        "table34": ((14.5, 44.5, 24.0), 850.0, 845.0, 200.0, TUSCANY_CHAIN),
        "table38": ((14.0, 45.0, 24.5), 810.0, 850.0, 370.0, WIRE),
    }[name]
    hull = semisubmersible(*size)
    return ten_megawatt_floater(hull, anchor_radius, length, depth=depth, line=line)


def _write_reference(name: str, folder: str | Path, hydro: HydroCoefficients | None = None) -> Path:
    """Write a reference study.

    Parameters
    ----------
    name : str
        One of REFERENCES.
    hydro : HydroCoefficients, optional
        By default those that come with fowtio, of the optimised semisubmersibles those of the
        database.

    Returns
    -------
    Path
        The study file.

    Raises
    ------
    ModelError
        For another name.
    """
    if name not in REFERENCES:
        raise ModelError(f"no reference study {name!r}; there are {', '.join(REFERENCES)}")
    if hydro is None and name == "semi_10mw":
        hydro = stored_hydro(name)
    if name in PLATFORMS:
        return write_deck(PLATFORMS[name](hydro or stored_hydro(name)), folder)
    title, cases = SEMISUBMERSIBLES[name]
    return write_semi(
        reference_semi(name), folder, name=name, title=title, hydro=hydro, cases=cases
    )


_EXAMPLES = {  # the files of each bundled example
    "oc4": ("oc4_operating.fowt", "input", "linearisation", "reference", "README.md"),
    "oc4_files": (
        "linearisation/turbine/*/*.lin",
        "input/hydro",
        "input/MAP.dat",
        "input/rotor.txt",
        "aqwa",
        "reference/wn7_*",
    ),
    "oc3_fast7": ("fast7/without_water", "input/hydro", "input/MAP.dat", "reference"),
}


def start_study(
    folder: str | Path,
    name: str = "oc4",
    *,
    hydro: str | Path | None = None,
    deck: str | Path | None = None,
) -> tuple[Path, list[str]]:
    """Write a study to start from.

    Parameters
    ----------
    folder : path
        New or empty, except for a study of a deck.
    name : str
        "oc4", the bundled example with its linearisations; "oc4_files", the same without a
        deck; "oc3_fast7", a spar from FAST v7 files; or one of REFERENCES.
    hydro : path, optional
        Coefficients to put into a reference study: file, folder or stem.
    deck : path, optional
        OpenFAST primary file to write a study for, instead of a study by name.

    Returns
    -------
    Path
        The study file.
    list of str
        What was assumed.

    Raises
    ------
    FowtioError
        When the folder is not empty, or the name is not known.

    Examples
    --------
    >>> path, notes = fowtio.start_study("spar", "oc3_spar")
    """
    if deck is not None:
        return write_deck_study(deck, folder)
    folder = Path(folder)
    if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
        raise FowtioError(f"{folder} exists and is not empty; name a new folder")
    if name in _EXAMPLES and hydro is not None:
        raise ModelError(
            "the bundled example keeps its coefficients; name others in its study file (HydroFile)"
        )
    if name not in (*_EXAMPLES, *REFERENCES):
        raise ModelError(f"no study {name!r}; there are {', '.join((*_EXAMPLES, *REFERENCES))}")
    with atomic_folder(folder) as temporary:
        if name in _EXAMPLES:
            study = _copy_example(name, temporary)
        else:
            study = _write_reference(
                name, temporary, None if hydro is None else stored_hydro(name, hydro)
            )
    return folder / study.name, []


def _copy_example(name: str, folder: Path) -> Path:
    """Copy a bundled example into a folder and return its study file."""
    source = case_folder("oc3_spar" if name.startswith("oc3") else "oc4_deepcwind")
    study = folder / f"{name}.fowt"
    for path in (p for pattern in (*_EXAMPLES[name], study.name) for p in source.glob(pattern)):
        copy_path(path, folder / path.relative_to(source))
    if not any(folder.glob("reference/*")):  # an installed package has no time series
        for path in list(folder.glob("*.fowt")):
            head, rule, _ = path.read_text().partition(f"{'-' * 22} REFERENCE TIME SERIES")
            write_file(path, head + "END of study\n" if rule else head)
    return study


def stored_hydro(name: str, hydro: str | Path | None = None) -> HydroCoefficients:
    """Return the coefficients of a reference study's deck, or others in its water."""
    folder = case_folder(f"thesis_optima/{name}" if name.startswith("table") else name)
    deck = read_deck(next((folder / "input").glob("*.fst")))
    return deck_hydro(deck, None if hydro is None else Path(hydro))
