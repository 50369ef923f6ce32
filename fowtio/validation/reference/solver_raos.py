"""The RAOs of WAMIT and AQWA as the reference table of a load case."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.analysis.model import Model
from fowtio.errors import FormatError
from fowtio.formats.format import read_head
from fowtio.formats.hydro.aqwa_lis import AQWA_LIS
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.hydro.wamit import WAMIT_MOTIONS, read_wamit_motions
from fowtio.formats.hydro.wamit_out import WAMIT_OUTPUT
from fowtio.formats.series.columns import Columns
from fowtio.study.building.source import source_of
from fowtio_model.conventions import PLATFORM_DOFS, wrapped
from fowtio_model.hydro.bodies import HydroBody, body_motions
from fowtio_model.hydro.contents import PrintedMotions


def is_solver_file(source: object) -> bool:
    """Return whether a reference is WAMIT's .4 or .out file, or AQWA's listing."""
    if not isinstance(source, str | Path):
        return False
    path = Path(source)
    head = read_head(path)
    return any(kind.recognises(path, head) for kind in (WAMIT_MOTIONS, WAMIT_OUTPUT, AQWA_LIS))


def solver_columns(path: Path, model: Model, heading: float) -> Columns:
    """Read the motion RAOs of WAMIT or AQWA for a wave heading [rad], as a table over frequency.

    The table has the magnitudes at the model's reference point, without motions that are zero.

    Raises
    ------
    FormatError
        The file has no RAOs, or none for this heading.
    """
    printed = _motions(path, model)
    distance = np.abs(wrapped(printed.heading - heading))
    if distance.min() > np.radians(0.5):  # WAMIT's .out file has whole degrees
        expected = f"RAOs at the heading of the load case, {np.degrees(heading):g}°"
        headings = ", ".join(f"{angle:g}" for angle in np.degrees(printed.heading))
        raise FormatError(path, None, expected, headings, "Set WaveDir to one of these")

    # Transfer the RAOs from the file's reference point to the origin, and on to that of the model.
    raos = printed.raos[distance.argmin()]
    at_origin = np.linalg.solve(printed.motion, raos.T)
    amplitudes = np.abs(body_motions([HydroBody(position=model.reference_point)]) @ at_origin)
    moving = np.flatnonzero(amplitudes.any(axis=1))
    return Columns(
        source=str(path),
        names=("Frequency", *(f"Ptfm{PLATFORM_DOFS[k].title()}" for k in moving)),
        units=("rad/s", *("m/m" if k < 3 else "rad/m" for k in moving)),
        values=np.column_stack([printed.omega, *amplitudes[moving]]),
        description="RAOs of a diffraction program",
    )


def _motions(path: Path, model: Model) -> PrintedMotions:
    """Read the motion RAOs of a WAMIT or AQWA file; raise FormatError if it has none."""
    if not WAMIT_MOTIONS.recognises(path, read_head(path)):
        printed = read_hydro(path).contents.motions
        if printed:
            return printed
        raise FormatError(path, None, "a complete table of RAOs", "none", "Request them in the run")
    # A .4 file states no conventions, so it has those of the study's coefficients.
    source = source_of(model)
    study_options = source.study.hydro_options if source else {}
    options = {
        name: study_options[name]
        for name in study_options.keys() & {"length", "frequency", "body", "point"}
    }
    # If the coefficients come from the deck, its first body gives these conventions.
    if source and source.hydrodyn and not source.study.hydro:
        for file in source.hydrodyn.files[:1]:
            body = file.bodies[0]
            options = {
                "length": file.length_scale,
                "point": body.position,
                "rotation": body.rotation,
            }
    return read_wamit_motions(path, depth=model.depth, gravity=model.gravity, **options)
