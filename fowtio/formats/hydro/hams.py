"""Results of HAMS: files in WAMIT's layout, whose conventions are set in Input/ControlFile.in.

Source of the format: the input and output files of the certification tests of HAMS.
"""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import ArrayLike

from fowtio.errors import FormatError
from fowtio.formats.format import Format, how_to_give
from fowtio.formats.hydro.common import BodyChoice, Weight, describe_hydro, hydro_problems
from fowtio.formats.hydro.wamit import SUFFIXES, read_wamit
from fowtio.formats.text import find_file, find_paths, number_at, read_lines
from fowtio_model.conventions import STANDARD_GRAVITY
from fowtio_model.hydro.coefficients import HydroCoefficients, Note

_FREQUENCY_TYPES = dict(
    enumerate(("deep_wavenumber", "wavenumber", "omega", "period", "wavelength"), 1)
)


def read_hams(
    path: str | Path,
    *,
    density: float = 1025.0,
    gravity: float = STANDARD_GRAVITY,
    length: float | None = None,
    frequency: str | None = None,
    body: BodyChoice = None,
    point: ArrayLike | None = None,
    volume: ArrayLike | None = None,
    weight: Weight | None = None,
    repair: bool = True,
) -> HydroCoefficients:
    """Return the coefficients of a HAMS folder, or of a file in its Output/Wamit_format.

    The control file gives the depth and the defaults of `frequency` and `point`. See `read_hydro`
    for the options.
    """
    path, control = Path(path), _control_file(Path(path))
    files = find_paths(path, "Output/Wamit_format/*.1") if path.is_dir() else (path,)
    if control is None or len(files) != 1:
        expected = "Input/ControlFile.in and one file Output/Wamit_format/*.1"
        raise FormatError(path, None, expected, f"{len(files)} such files", "Did HAMS run?")
    (depth,) = _values(control, "Waterdepth")
    (kind,) = _values(control, "Output_frequency_type")
    if kind not in _FREQUENCY_TYPES:
        raise FormatError(control, None, "Output_frequency_type 1 to 5", f"{kind:g}")
    hydro = read_wamit(
        files[0],
        length=length or 1.0,
        density=density,
        gravity=gravity,
        depth=depth if depth > 0 else np.inf,
        frequency=frequency or _FREQUENCY_TYPES[kind],
        body=body,
        point=_values(control, "Reference_body_center", count=3) if point is None else point,
        volume=volume,
        weight=weight,
        repair=repair,
    )
    # The length scale is 1 m unless the user gives one. Say so if the control file has another.
    if length or _values(control, "Reference_body_length") == [1]:
        return hydro
    advice = how_to_give(length="HydroULEN")
    text = f"Reference_body_length is not 1, but a length scale of 1 m is assumed {advice}"
    return replace(hydro, notes=(*hydro.notes, Note(text)))


def _values(control: Path, name: str, count: int = 1) -> list[Any]:
    """Return the numbers that follow a name in the control file."""
    for line, text in enumerate(read_lines(control), 1):
        words = text.split()
        if len(words) > count and words[0].lower() == name.lower():
            return [number_at(control, line, word) for word in words[1 : count + 1]]
    raise FormatError(control, expected=f"{name} with its value", found="none")


def _control_file(path: Path) -> Path | None:
    path = path.absolute()
    if path.parent.name.lower() == "wamit_format" and path.suffix.lower() in ("", *SUFFIXES):
        path = path.parent.parent.parent
    return find_file(path, "Input/ControlFile.in") if path.is_dir() else None


HAMS = Format(
    name="HAMS result folder",
    recognises=lambda path, head: _control_file(Path(path)) is not None,
    read=read_hams,
    describe=describe_hydro,
    problems=hydro_problems,
)
