"""Differences of the quick coefficients of `fowtio init --hull` from the boundary-element method.

Largest difference up to 0.7 rad/s over the largest value there, heading 0, for surge, heave, pitch.
Further hull files may be given as arguments; Capytaine then solves them, which takes minutes.
"""

import sys
from dataclasses import replace
from tempfile import TemporaryDirectory

import numpy as np

from fowtio.design.bem.quick import quick_coefficients
from fowtio.design.bem.solution import solve_hull
from fowtio.design.hull.file import HullFile, read_hull
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.resources import case_folder
from fowtio_model.hydro.coefficients import HydroCoefficients, excitation_at, radiation_at

HULLS = {
    "oc3_spar/hull.toml": "oc3_spar/input/oc3.fst",
    "mit_tlp/hull.toml": "mit_tlp/input/tlp.fst",
    "oc4_bem/hull.toml": "oc4_deepcwind/input/oc4.fst",
    "oc4_bem/members.toml": "oc4_deepcwind/input/oc4.fst",
    "iti_barge/hull.toml": "iti_barge/input/iti.fst",
}
OMEGA, MOTIONS = np.linspace(0.05, 0.7, 27), [0, 2, 4]


def compared(hydro) -> tuple[np.ndarray, ...]:
    """Return excitation, added mass and damping (n, 3) at OMEGA."""
    added, damping = radiation_at(hydro, OMEGA)
    force = excitation_at(hydro, OMEGA, 0.0)
    return force[:, MOTIONS], added[:, MOTIONS, MOTIONS], damping[:, MOTIONS, MOTIONS]


def report(name: str, file: HullFile, solved: HydroCoefficients) -> None:
    """Print the differences of the quick coefficients of a hull from its `solved` ones."""
    quick = compared(quick_coefficients(file.hull, **file.water))
    cells = [name]
    for estimate, reference in zip(quick, compared(solved), strict=True):
        errors = 100 * np.abs(estimate - reference).max(axis=0) / np.abs(reference).max(axis=0)
        cells.append(", ".join(f"{error:.1f}" for error in errors))
    print(f"| {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    print("| hull | excitation [%] | added mass [%] | damping [%] |\n|---|---|---|---|")
    for hull, deck in HULLS.items():
        report(
            hull, read_hull(case_folder("") / hull), deck_hydro(read_deck(case_folder("") / deck))
        )
    for path in sys.argv[1:]:
        file = read_hull(path)
        grid = {"frequency_high": OMEGA[-1], "frequency_count": 14, "headings": (0.0,)}
        with TemporaryDirectory() as folder:
            report(path, file, solve_hull(replace(file, bem=file.bem | grid), folder).hydro)
