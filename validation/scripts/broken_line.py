"""Offset and tensions with one mooring line broken: `fowtio loads` against MoorPy.

python validation/scripts/broken_line.py [STUDY ...]

MoorPy gets the lines, the mass and the hydrostatics of the model, and solves all six motions. Its
external load is the mean horizontal force after the failure, at the hub, with the yaw moment of the
intact rotor. It starts at the origin.
"""

import sys
from contextlib import redirect_stdout
from dataclasses import replace
from pathlib import Path

import moorpy
import numpy as np
import pandas as pd

import fowtio
from fowtio_model.conventions import attitude

FOLDER = Path(__file__).parents[1]
STUDIES = (
    "oc4_deepcwind/oc4.fowt",
    "scorecard/semitaut_5mw/study.fowt",
    "scorecard/taut_5mw/study.fowt",
)
WIND_SPEED = 11.0  # m/s, steady
HEADINGS = (0, 20)  # deg


def moorpy_equilibrium(model, lines, mass, intact, load):
    """Return the offset (6,) and the tensions (l, 2) with some lines, under a load (2,) [N]."""
    ours, hydro = model.mooring, model.hydro
    system = moorpy.System(depth=ours.depth, rho=ours.density, g=ours.gravity)
    weight = ours.density * ours.gravity
    system.addBody(
        0,
        np.zeros(6),
        m=mass[0, 0],
        v=hydro.volume,
        rCG=np.array([mass[1, 5], mass[2, 3], mass[0, 4]]) / mass[0, 0],
        AWP=hydro.hydrostatic_stiffness[2, 2] / weight,
        rM=np.array([0.0, 0.0, hydro.hydrostatic_stiffness[4, 4] / weight / hydro.volume]),
    )
    points = list(np.unique([ours.end_a[lines], ours.end_b[lines]]))
    for number, k in enumerate(points, start=1):
        system.addPoint(int(ours.point_kind[k] != "connect"), np.array(ours.position[k]))
        if ours.point_kind[k] == "vessel":
            system.bodyList[0].attachPoint(number, ours.position[k])
    for k in lines:
        system.lineTypes[str(k)] = {
            "name": str(k),
            "d_vol": ours.diameter[k],
            "m": ours.mass_per_length[k],
            "w": ours.weight_per_length[k],
            "EA": ours.axial_stiffness[k],
        }
        a, b = (points.index(end[k]) + 1 for end in (ours.end_a, ours.end_b))
        system.addLine(ours.length[k], str(k), pointA=a, pointB=b, cb=ours.seabed_friction[k])
    system.initialize()
    body, hub = system.bodyList[0], np.array([0.0, 0.0, model.structure.hub_height])
    force = -intact.force * [1, 1, 0, 0, 0, 0]
    force[5] = -intact.force[5] - np.cross(attitude(intact.mean[3:]) @ hub, force[:3])[2]
    force[:2] = load
    for _ in range(4):  # the hub moves with the heel
        body.f6Ext = force + np.r_[0, 0, 0, np.cross(body.R @ hub, force[:3])]
        with redirect_stdout(None):
            system.solveEquilibrium(tol=0.005, maxIter=3000)
    return body.r6, np.array([[line.TA, line.TB] for line in system.lineList])


def compare(study, heading):
    """Yield a row for every failure in a wind of a heading [deg]."""
    model, sea = fowtio.build(study), fowtio.SeaState(significant_height=0.5, peak_period=7.0)
    case = fowtio.LoadCase(
        name="wind",
        wind_speed=WIND_SPEED,
        turbulence=None,
        sea=sea,
        wind_heading=np.radians(heading),
    )
    found = fowtio.fatigue_study(
        model, cases=[case], settings=fowtio.FatigueSettings(broken_lines="all", as_is=True)
    )
    calm, intact = fowtio.analyse(model, [replace(case, wind_speed=0.0), case])
    for broken in found.moorings.broken:
        ours, held = broken.extremes[case], intact.response.restoring
        offset, tension = moorpy_equilibrium(
            model, broken.remaining, calm.point.system.mass, held, ours.load
        )
        yield {
            "wind [deg]": heading,
            "without": broken.name,
            "offset [m]": np.hypot(*offset[:2]),
            "yaw [deg]": np.degrees(offset[5]),
            "tension [kN]": tension.max() / 1e3,
            "position error [%]": 100
            * np.hypot(*(ours.position - offset[:3])[:2])
            / np.hypot(*offset[:2]),
            "yaw error [deg]": np.degrees(np.angle(np.exp(1j * (ours.position[2] - offset[5])))),
            "tension error [%]": 100 * np.abs(ours.mean[:, 1] / tension[:, 1] - 1).max(),
            "tension error [kN]": np.abs(ours.mean[:, 1] - tension[:, 1]).max() / 1e3,
        }


if __name__ == "__main__":
    for path in sys.argv[1:] or [FOLDER / name for name in STUDIES]:
        rows = [row for heading in HEADINGS for row in compare(fowtio.load(path), heading)]
        print(f"\n{path}: values of MoorPy, and errors of fowtio")
        print(pd.DataFrame(rows).to_string(index=False, float_format="{:.2f}".format))
