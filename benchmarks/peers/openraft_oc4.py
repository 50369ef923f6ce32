"""openraft on the OC4 semisubmersible in white noise, parked: its processor times as JSON.

openraft needs an environment of its own (1.3 GB); `bench_peers.py` makes it. The coefficients
are those of OpenFAST's deck, or strip theory. Dimensions, drag coefficients, masses and lines are
those of the platform's definition: A. Robertson et al. (2014), Definition of the Semisubmersible
Floating System for Phase II of OC4, NREL/TP-5000-60601.
"""

from __future__ import annotations

import argparse
import contextlib
import io
import json
import statistics
import time
from pathlib import Path

import numpy as np

STEEL = 7850.0  # kg/m3
LINE_ANGLES = np.radians([60.0, 180.0, 300.0])
LEVEL = 1.0  # m2/Hz, of the white noise in OpenFAST's runs


def main() -> None:
    """Run the case several times and print median processor times [s] and the results."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument(
        "--coefficients", type=Path, help="stem of WAMIT files; default: strip theory"
    )
    parser.add_argument("--frequencies", type=int, default=80, help="up to 0.2 Hz")
    parser.add_argument("--repeat", type=int, default=5)
    options = parser.parse_args()
    with contextlib.redirect_stdout(io.StringIO()):
        result = measure(options.frequencies, options.repeat, options.coefficients)
    print(json.dumps(result))


def measure(frequencies: int, repeat: int, coefficients: Path | None) -> dict:
    """Return the processor times [s] of openraft's set-up and of one load case."""
    import raft

    setup, solve = [], []
    for _ in range(repeat):
        start = time.process_time()
        model = raft.Model(design(frequencies, coefficients))
        ready = time.process_time()
        model.analyzeUnloaded()
        model.analyzeCases()
        setup.append(ready - start)
        solve.append(time.process_time() - ready)
    return {"setup_s": statistics.median(setup), "case_s": statistics.median(solve)}


def design(frequencies: int, coefficients: Path | None) -> dict:
    """Return the input of openraft for the parked turbine on the platform."""
    state = {
        "wind_speed": 0.0,
        "wind_heading": 0.0,
        "turbulence": 0.0,
        "turbine_status": "parked",
        "yaw_misalign": 0.0,
        "wave_spectrum": "constant",
        "wave_height": LEVEL / (2 * np.pi),  # level per rad/s
        "wave_period": 10.0,
        "wave_heading": 0.0,
    }
    platform = {"potModMaster": 1, "dlsMax": 5.0, "members": members()}
    if coefficients is not None:
        platform |= {"potModMaster": 3, "potFirstOrder": 1, "hydroPath": str(coefficients)}
    step = 0.2 / frequencies
    return {
        "settings": {"min_freq": step, "max_freq": 0.2, "nIter": 15},
        "site": {"water_depth": 200.0, "rho_water": 1025.0, "rho_air": 1.225, "mu_air": 1.8e-5},
        "cases": {"keys": list(state), "data": [list(state.values())]},
        "turbine": turbine(),
        "platform": platform,
        "mooring": mooring(),
    }


def turbine() -> dict:
    """Return rotor, nacelle and tower; the blades are placeholders, because no air acts on them."""
    polar = [[a, 0.0, 0.5, 0.0] for a in (-180.0, -90.0, 0.0, 90.0, 180.0)]
    return {
        "mRNA": 350000.0,
        "IxRNA": 3.5444e7,
        "IrRNA": 2.616e7,
        "xCG_RNA": 0.0,
        "hHub": 90.0,
        "I_drivetrain": 4.38e7,
        "nBlades": 3,
        "Zhub": 90.0,
        "Rhub": 1.5,
        "precone": 0.0,
        "shaft_tilt": 0.0,
        "overhang": -5.0,
        "aeroServoMod": 0,
        "blade": {
            "precurveTip": 0.0,
            "presweepTip": 0.0,
            "Rtip": 63.0,
            "geometry": [[r, 3.0, 0.0, 0.0, 0.0] for r in np.linspace(3.0, 62.0, 10).tolist()],
            "airfoils": [[0.0, "root"], [1.0, "tip"]],
        },
        "airfoils": [
            {"name": name, "relative_thickness": thickness, "data": polar}
            for name, thickness in (("root", 1.0), ("tip", 0.2))
        ],
        "pitch_control": {
            "GS_Angles": [0.0, 0.4],
            "GS_Kp": [0.0, 0.0],
            "GS_Ki": [0.0, 0.0],
            "Fl_Kp": 0.0,
        },
        "torque_control": {"VS_KP": 0.0, "VS_KI": 0.0},
        "gear_ratio": 97.0,
        "wt_ops": {"v": [3.0, 25.0], "omega_op": [6.9, 12.1], "pitch_op": [0.0, 23.0]},
        "tower": member("tower", (0.0, 0.0, 10.0), (0.0, 0.0, 87.6), [6.5, 3.87], [0.027, 0.019]),
    }


def members() -> list[dict]:
    """Return columns with heave plates and ballast water, pontoons and braces.

    The ballast in the outer columns brings the platform to the 13 473 t of its definition.
    """
    offset, around = 28.867, {"heading": [60.0, 180.0, 300.0]}
    plates = [0.0, 6.0, 6.0, 32.0]  # m along the column: top of the heave plate at 6 m
    outer = member("outer column", (offset, 0, -20), (offset, 0, 12), [24, 24, 12, 12], 0.06)
    outer |= around | {
        "stations": plates,
        "l_fill": [5.1, 0.0, 7.645],
        "rho_fill": [1025.0, 0.0, 1025.0],
        "cap_stations": plates,
        "cap_t": [0.06] * 4,
        "cap_d_in": [0.0, 12.0, 0.0, 0.0],
        "Cd": [0.68, 0.68, 0.61, 0.61],
        "CdEnd": [4.8, 0.0, 0.0, 0.0],
    }
    tubes = {
        "lower spoke": ((3.25, 0, -17), (16.87, 0, -17)),
        "upper spoke": ((3.25, 0, 10), (22.87, 0, 10)),
        "brace": ((3.25, 0, -16.2), (22.87, 0, 9.13)),
        "lower side": ((18.475, -6.0, -17), (-4.041, -19.0, -17)),
        "upper side": ((23.671, -3.0, 10), (-9.238, -22.0, 10)),
    }
    return [
        member("main column", (0, 0, -20), (0, 0, 10), [6.5, 6.5], 0.03) | {"Cd": 0.56},
        outer,
        *(
            member(n, *ends, [1.6, 1.6], 0.0175) | around | {"Cd": 0.63}
            for n, ends in tubes.items()
        ),
    ]


def member(name: str, start, end, diameter, wall) -> dict:
    """Return a cylinder in openraft's terms."""
    return {
        "name": name,
        "type": "rigid",
        "rA": list(map(float, start)),
        "rB": list(map(float, end)),
        "shape": "circ",
        "gamma": 0.0,
        "potMod": False,
        "stations": [0.0, float(np.linalg.norm(np.subtract(end, start)))],
        "d": diameter,
        "t": wall,
        "Ca": 0.63,
        "CdEnd": 0.0,
        "CaEnd": 0.6,
        "rho_shell": STEEL,
    }


def mooring() -> dict:
    """Return three catenary lines."""
    points, lines = [], []
    for k, angle in enumerate(LINE_ANGLES, start=1):
        along = np.array([np.cos(angle), np.sin(angle)])
        for end, kind, radius, z in (
            ("anchor", "fixed", 837.6, -200.0),
            ("vessel", "vessel", 40.868, -14.0),
        ):
            points.append(
                {"name": f"{end}{k}", "type": kind, "location": [*(radius * along).tolist(), z]}
            )
        lines.append(
            {
                "name": f"line{k}",
                "endA": f"anchor{k}",
                "endB": f"vessel{k}",
                "type": "chain",
                "length": 835.35,
            }
        )
    chain = {
        "name": "chain",
        "diameter": 0.0766,
        "mass_density": 113.35,
        "stiffness": 753.6e6,
        "breaking_load": 1e8,
        "cost": 1.0,
        "transverse_added_mass": 1.0,
        "tangential_added_mass": 0.0,
        "transverse_drag": 1.6,
        "tangential_drag": 0.1,
    }
    return {"water_depth": 200.0, "points": points, "lines": lines, "line_types": [chain]}


if __name__ == "__main__":
    main()
