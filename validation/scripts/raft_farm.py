"""Natural periods and equilibrium of two floaters with a shared line, compared with RAFT.

    python validation/scripts/raft_farm.py FOLDER

FOLDER holds RAFT's `shared_mooring_volturnus.dat` and `VolturnUS-S_farm_results.json`. The hulls
have RAFT's constant matrices (`benchmarks/peers/openraft_farm.py`), because RAFT uses strip theory.
The moorings, the equilibrium and the coupled modes are computed here.
"""

from __future__ import annotations

import json
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.forces import ConstantMatrices
from fowtio.formats.mooring.moordyn import moordyn_mooring, read_moordyn
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.system.assemble import assemble, natural_modes
from fowtio_model.system.farm import farm_equilibrium, farm_modes

CASE = Path(__file__).resolve().parent.parent / "shared_mooring"
ORIGINS = np.array([[0.0, 0, 0], [1600.0, 0, 0]])


def comparison(folder: Path) -> dict[str, np.ndarray]:
    """Return periods [s], pitch [deg] and fairlead tensions [N], each as (model, RAFT)."""
    any_system = (
        assemble_study(fowtio.load(CASE / "../oc4_deepcwind/input/oc4.fst")).points[0].system
    )
    nothing = np.zeros((2, 6, 6))
    water = HydroCoefficients(
        omega=np.array([1e-3, 10.0]),
        added_mass=nothing,
        radiation_damping=nothing,
        added_mass_infinite=nothing[0],
    )
    systems = [
        assemble(
            PLATFORM_DOFS,
            any_system.turbine,
            [ConstantMatrices("hull", PLATFORM_DOFS, **hull)],
            water,
            any_system.drag,
            None,
        )
        for hull in json.loads((CASE / "reference/raft_hulls.json").read_text())
    ]
    file = read_moordyn(folder / "shared_mooring_volturnus.dat")
    mooring = replace(moordyn_mooring(file, gravity=9.81, floater_origin=ORIGINS), dynamics=None)
    position = farm_equilibrium(("T1", "T2"), systems, mooring)
    alone = list(map(position.alone, position.names, systems, strict=True))
    modes = farm_modes(position, systems, [natural_modes(*each) for each in alone])
    raft = json.loads((folder / "VolturnUS-S_farm_results.json").read_text())
    pitch = [raft[k]["pitch_avg"] for k in "01"]
    tension = np.array(raft["array_mooring"]["Tmoor_avg"][5:])[[4, 0, 1, 2, 3]]  # shared line first
    return {
        "period": np.array(
            [2 * np.pi / modes.frequency, 1 / np.sort(raft["natural_frequencies_hz"])]
        ),
        "pitch": np.array([np.degrees(position.offset[4::6]), pitch]),
        "tension": np.array([position.mooring.fairlead_tension[2:], tension]),
    }


if __name__ == "__main__":
    for name, (ours, theirs) in comparison(Path(sys.argv[1])).items():
        for one, other in zip(ours, theirs, strict=True):
            print(f"{name:8} {one:12.6g} RAFT {other:12.6g} {100 * (one / other - 1):+6.2f} %")
