"""Sizes with which the coefficients of the platform's motions are compared.

Theory: docs/reference/formats.md#hydrodynamic-coefficients
"""

from __future__ import annotations

import numpy as np


def largest_of_kind(sizes: np.ndarray) -> np.ndarray:
    """Return for each motion (6,) the largest size of the three translations or rotations."""
    return sizes.reshape(-1, 3).max(axis=1).repeat(3)
