"""Angles in the input files of OpenFAST."""

import numpy as np


def wrapped_degrees(angle: float) -> float:
    """Return an angle to two decimals in the range that OpenFAST accepts, (-180, 180] deg."""
    return 180 - (180 - round(float(np.degrees(angle)), 2)) % 360
