"""Differences of the quick coefficients of `fowtio init --hull` from the boundary-element method.

Largest difference up to 0.7 rad/s over the largest value there, heading 0, for surge, heave, pitch.
"""

import numpy as np

from fowtio.design.bem.quick import quick_coefficients
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.resources import case_folder
from fowtio.study.hull.file import read_hull
from model.hydro.coefficients import excitation_at, radiation_at

HULLS = {
    "oc3_spar": "oc3_spar/input/oc3.fst",
    "mit_tlp": "mit_tlp/input/tlp.fst",
    "oc4_bem": "oc4_deepcwind/input/oc4.fst",
    "iti_barge": "iti_barge/input/iti.fst",
}
OMEGA, MOTIONS = np.linspace(0.05, 0.7, 27), [0, 2, 4]


def compared(hydro) -> tuple[np.ndarray, ...]:
    """Return excitation, added mass and damping (n, 3) at OMEGA."""
    added, damping = radiation_at(hydro, OMEGA)
    force = excitation_at(hydro, OMEGA, 0.0)
    return force[:, MOTIONS], added[:, MOTIONS, MOTIONS], damping[:, MOTIONS, MOTIONS]


if __name__ == "__main__":
    for hull, deck in HULLS.items():
        file = read_hull(case_folder(hull) / "hull.toml")
        quick = compared(quick_coefficients(file.hull, **file.water))
        solved = compared(deck_hydro(read_deck(case_folder("") / deck)))
        print(hull)
        for name, a, b in zip(("excitation", "added mass", "damping"), quick, solved, strict=True):
            share = 100 * np.abs(a - b).max(axis=0) / np.abs(b).max(axis=0)
            print(f"  {name:11}", *(f"{v:5.1f} %" for v in share))
