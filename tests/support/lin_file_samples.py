"""A small linearisation file of OpenFAST."""

import numpy as np

from tests.support.openfast_samples import lin_text

RNG = np.random.default_rng(7)
STATES = [
    (
        "ED Platform horizontal surge translation DOF (internal DOF index = DOF_Sg), m",
        0.5,
        False,
        2,
    ),
    (
        "ED 1st flapwise bending-mode DOF of blade 2 (internal DOF index = DOF_BF(2,1)), m",
        1.5,
        True,
        2,
    ),
    (
        (
            "ED First time derivative of Platform horizontal surge translation DOF (internal DOF"
            " index = DOF_Sg), m/s"
        ),
        0.1,
        False,
        2,
    ),
    (
        (
            "ED First time derivative of 1st flapwise bending-mode DOF of blade 2 (internal DOF"
            " index = DOF_BF(2,1)), m/s"
        ),
        0.2,
        True,
        2,
    ),
    ("HD Exctn 1, -", 0.0, False, 1),
]
INPUTS = [
    ("IfW Extended input: horizontal wind speed (steady/uniform wind), m/s", 11.0, False),
    ("HD Morison X orientation angle, node 1, rad", (1.0, -2e-6, 3e-3), False),
    ("ED Blade 1 pitch command, rad", 0.05, True),
]
OUTPUTS = [("ED PtfmSurge, (m)", 0.5, False), ("ED TwrBsMyt, (kN-m)", 34567.8, False)]


def matrices(*more):
    x, u, y = len(STATES), len(INPUTS), len(OUTPUTS)
    shapes = {
        "A": (x, x),
        "B": (x, u),
        "C": (y, x),
        "D": (y, u),
        "dUdu": (u, u),
        "dUdy": (u, y),
        "dXdx": (x, x),
        "dXdu": (x, u),
        "dYdx": (y, x),
        "dYdu": (y, u),
        "StateRotation": (3, 3),
    }
    return {
        name: RNG.normal(size=shapes[name]) * 10.0 ** RNG.integers(-9, 9, shapes[name])
        for name in ("A", "B", "C", "D", *more)
    }


SAMPLE = lin_text(matrices("dUdu"), STATES, INPUTS, OUTPUTS)
