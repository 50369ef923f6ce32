"""Model of a parked linearisation beside the model of its deck alone: matrices and natural periods.

    python validation/scripts/linearisation_and_deck.py 5MW_OC3Spar_Linear/5MW_OC3Spar_Linear.fst

The linearisation is the file .1.lin beside the deck, as in OpenFAST's regression tests.
"""

import sys
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.analysis.assembly import OperatingPoint, assemble_study
from fowtio.study.case import LinearisationEntry, load
from model.conventions import PLATFORM_DOFS
from model.structure.tower import TOWER_MODES


def both(fst: Path) -> tuple[OperatingPoint, OperatingPoint]:
    """The parked operating point from the deck alone, and from its linearisation."""
    case = load(fst)
    entry = LinearisationEntry(wind_speed=0.0, files=(fst.with_suffix(".1.lin"),))
    case = replace(case, dofs=PLATFORM_DOFS + TOWER_MODES)
    models = (
        assemble_study(c, speeds=[0.0]) for c in (case, replace(case, linearisations=(entry,)))
    )
    return tuple(model.at(0.0) for model in models)


def main(fst: Path) -> None:
    """Print the turbine's matrices of both, and the natural periods of both models."""
    deck, file = both(fst)
    dofs = deck.turbine.dofs
    order = np.ix_(*[[file.turbine.dofs.index(d) for d in dofs]] * 2)
    for name in ("mass", "damping", "stiffness"):
        one, two = getattr(deck.turbine, name), getattr(file.turbine, name)[order]
        size = np.sqrt(np.outer(np.diag(one), np.diag(one)).clip(0))
        print(f"\n{name}: deck, linearisation, for entries above 0.1 % of their diagonals or 1e4")
        for i, j in zip(
            *np.nonzero(np.abs(one) + np.abs(two) > np.maximum(1e-3 * size, 1e4)), strict=True
        ):
            print(f"  {dofs[i]:11s} {dofs[j]:11s} {one[i, j]:13.5g} {two[i, j]:13.5g}")
    print("\nmode, period [s] of the deck and of the linearisation, difference [%]")
    for name, omega in zip(deck.modes.names, deck.modes.frequency, strict=True):
        other = file.modes.frequency[file.modes.names.index(name)]
        print(
            f"  {name:11s} {2 * np.pi / omega:9.3f} {2 * np.pi / other:9.3f}"
            f" {100 * (omega / other - 1):7.2f}"
        )


if __name__ == "__main__":
    main(Path(sys.argv[1]))
