"""A design that was found, as a study and an OpenFAST deck of its own: the same numbers by the
one-design path.
"""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.atomic import atomic_folder, copy_path, safe_name, write_file
from fowtio.floater.deck_writer import STORM, plain, write_deck
from fowtio.floater.semisubmersible import HEADINGS, semi_hydro, semi_plan
from fowtio.floater.turbine import turbine_folder
from fowtio.formats.hydro.capytaine import write_capytaine
from fowtio.optimisation.run import OptimisationResult
from fowtio.study.case import STUDY_FILE
from fowtio.study.load_cases import load_case_row
from fowtio.study.writing import form_text
from model.design.moored import MooredHull


def export_design(
    result: OptimisationResult, name: str, design: np.ndarray, folder: str | Path
) -> Path:
    """Write a design (d) as deck and study into a folder and return the study file.

    The deck of a parametric semisubmersible has platform values, members, WAMIT coefficients (seven
    digits) and moorings; the study names coefficients in double precision, the turbine's matrices,
    the states and frequencies of the search, so that `fowtio run` gives the search's numbers.
    """
    name = safe_name(name)
    if result.study.hull is not None:
        return result.model.export(name, design, Path(folder))
    basis, folder = result.basis, Path(folder)
    diameter, radius, draft, anchor_radius, length = design
    semi = basis.moor(basis.hulls(diameter, radius, draft), anchor_radius, length)
    hydro = semi_hydro(semi, database=basis.database, omega=basis.omega, heading=HEADINGS[::2])
    plan = semi_plan(semi, name, f"{name}, found by fowtio optimise", hydro, (STORM,))
    with atomic_folder(folder) as temporary:
        study = write_deck(plan, temporary)
        copy_path(turbine_folder() / "turbine.json", temporary / "input" / "turbine.json")
        write_capytaine(hydro, temporary / "input" / "hydro" / f"{name}.nc", body_name=name)
        hertz = "\n".join(plain(f) for f in basis.omega / (2 * np.pi))
        write_file(
            temporary / "input" / "frequencies.txt", f"! frequencies of the search [Hz]\n{hertz}\n"
        )
        write_file(study, _study(result, name, semi))
        write_file(temporary / "hull.toml", _hull_file(name, semi))
    return folder / f"{name}.fowt"


def _study(result: OptimisationResult, name: str, semi: MooredHull) -> str:
    """Return the text of the study file: states as in the optimisation file."""
    hull, states = semi.hull, result.study.states
    values = {
        "deck": Path("input") / f"{name}.fst",
        "hydro": Path("input/hydro") / f"{name}.nc",
        "turbine": Path("input/turbine.json"),
        "dofs": "7",
        "states": [load_case_row(state) for state in states],
        "frequencies": Path("input/frequencies.txt"),
        "tolerance": result.basis.drag_tolerance,
        "drag_model": result.basis.drag_model,
        "line_dynamics": "dynamic" if result.basis.line_dynamics else "deck",
        "low_frequency_excitation": "hydrostatic",
        "duration": result.basis.duration,
    }
    bands = [state.sea.band for state in states if state.sea.band is not None]
    if bands:
        values["noise_low"], values["noise_high"] = bands[0]
    title = (
        f"DTU 10 MW on {name}: columns {hull.diameter:g} m, radius {hull.radius:g} m, draft "
        f"{hull.draft:g} m, anchors at {semi.anchor_radius:g} m, lines {semi.length:g} m"
    )
    return form_text(STUDY_FILE, title, values)


def _hull_file(name: str, semi: MooredHull) -> str:
    """Return the hull for `fowtio bem`, which solves it afresh."""
    rows = [
        f"{n} = {plain(getattr(semi.hull, n))}"
        for n in ("diameter", "radius", "draft", "plate_ratio", "plate_height", "central_diameter")
    ]
    return f"""# the hull of {name}, found by fowtio optimise; without pontoons and braces, as in the database of hulls
title = "{name}"
kind = "semi"
{chr(10).join(rows)}

[bem]
depth = {float(semi.depth)}
frequency_low = 0.05
frequency_high = 2.1
frequency_count = 42
headings = [0.0]
panel_size = 6.0
around = 14
braces = false
"""
