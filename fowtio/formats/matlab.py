"""MATLAB files (.mat, version 5)."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

import numpy as np
import scipy

from fowtio.atomic import atomic_file


def write_mat(path: Path, variables: Mapping[str, Any]) -> None:
    """Write variables. Mappings become structures, tuples cell arrays, and vectors columns."""
    with atomic_file(path) as temporary:
        scipy.io.savemat(temporary, _converted(variables), appendmat=False, oned_as="column")


def _converted(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {key: _converted(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_converted(item) for item in value]
    return np.array(value, dtype=object) if isinstance(value, tuple) else value
