"""A small table of turbine matrices."""

import json

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS

DOFS = (*PLATFORM_DOFS, "tower_fa1")


def point(speed: float) -> dict:
    square = np.diag(np.arange(1.0, 8.0)) + speed
    return {
        "wind_speed": speed,
        "rotor_rpm": 2 * speed,
        "pitch_deg": 90.0 if speed == 0 else 0.0,
        "tower_top": 0.1 * speed,
        "mass": (2 * square).tolist(),
        "damping": (3 * square).tolist(),
        "stiffness": (4 * square).tolist(),
        "force": [speed, 0.0, -1e6, 0.0, 80 * speed, 0.0],
        "wind_force": [5 * speed] * 7,
    }


def text(speeds=(0.0, 4.0, 6.0), **changes) -> str:
    return json.dumps(
        {
            "title": "a turbine",
            "degrees_of_freedom": DOFS,
            "operating_points": [point(s) | changes for s in speeds],
        }
    )
