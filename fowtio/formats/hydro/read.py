"""Hydrodynamic coefficients of any supported format, found by content."""

from __future__ import annotations

from collections.abc import Callable
from inspect import signature
from pathlib import Path
from typing import Any

from fowtio.errors import FormatError
from fowtio.formats.format import Format, read_head
from fowtio.formats.hdf5 import refuse_foreign_hdf5
from fowtio.formats.hydro.aqwa_ah1 import AQWA_AH1
from fowtio.formats.hydro.aqwa_lis import AQWA_LIS
from fowtio.formats.hydro.capytaine import CAPYTAINE
from fowtio.formats.hydro.hams import HAMS
from fowtio.formats.hydro.nemoh import NEMOH
from fowtio.formats.hydro.orcaflex import ORCAFLEX
from fowtio.formats.hydro.wamit import (
    WAMIT_EXCITATION,
    WAMIT_HYDROSTATICS,
    WAMIT_RADIATION,
    WAMIT_SET,
    read_wamit,
)
from fowtio.formats.hydro.wamit_out import WAMIT_OUTPUT
from fowtio_model.hydro.coefficients import HydroCoefficients

HYDRO_FORMATS: tuple[Format, ...] = (
    HAMS,
    WAMIT_OUTPUT,
    AQWA_AH1,
    AQWA_LIS,
    CAPYTAINE,
    ORCAFLEX,
    NEMOH,
    WAMIT_SET,
)
WAMIT_MEMBERS = (WAMIT_RADIATION, WAMIT_EXCITATION, WAMIT_HYDROSTATICS)


def read_hydro(path: str | Path, **options: Any) -> HydroCoefficients:
    """Return the hydrodynamic coefficients of a file, folder or stem of any supported format.

    Parameters
    ----------
    path : path
        WAMIT set (its stem or .1, .3, .hst) or .out, AQWA .AH1 or .LIS, Capytaine netCDF, Nemoh
        or HAMS folder, or OrcaFlex .yml.
    **options
        A format takes those that its files do not state. Points, rotations, volumes and weights
        have one value for each chosen body.

        - `body`: number from 1 or name; "all" or a list such as "1,3" joins bodies rigidly.
        - `point`: reference point x, y, z of moments and rotations [m].
        - `rotation`: angle of the body axes about z [rad].
        - `frequency`: first column of WAMIT and HAMS files: "period", "omega", "hertz",
          "wavenumber", "deep_wavenumber" or "wavelength".
        - `length` (ULEN), `density`, `gravity`, `depth`, `volume` (displaced), in SI units.
        - `weight`: mass [kg] and centre [m] whose restoring moment the stiffness includes.
        - `repair`: False keeps spikes, negative damping and asymmetric entries.

    Returns
    -------
    HydroCoefficients
        Dimensional, about the origin. Its `notes` state each repair and assumption.

    Raises
    ------
    FormatError
        The file is missing or cannot be read, or its format does not take one of the options.

    Examples
    --------
    >>> from fowtio.formats.hydro.read import read_hydro
    >>> read_hydro("my_study/input/hydro/oc4").added_mass_infinite[0, 0]  # kg
    """
    path = Path(path)
    read, name = _reader(path)
    known = hydro_options(path)
    unknown = [option for option in options if option not in known]
    if unknown:
        hint = f"It takes {', '.join(known)}; the file states the rest"
        raise FormatError(
            path,
            expected=f"no option {', '.join(unknown)} for {name}",
            found=", ".join(unknown),
            hint=hint,
        )
    return read(path, **options)


def hydro_options(path: str | Path) -> list[str]:
    """Return the names of the options that the reader of a file takes.

    Raises
    ------
    FormatError
        The path does not exist, or holds no hydrodynamic coefficients of a known format.
    """
    read, _ = _reader(Path(path))
    return [p for p in signature(read).parameters if p != "path"]


def hydro_format_name(path: str | Path) -> str:
    """Return the name of the format of coefficients; see `hydro_options` for errors."""
    _, name = _reader(Path(path))
    return name


def is_hydro(path: str | Path) -> bool:
    """Return whether a file, folder or stem holds hydrodynamic coefficients."""
    try:
        _reader(Path(path))
    except FormatError:
        return False
    return True


def _reader(path: Path) -> tuple[Callable[..., HydroCoefficients], str]:
    """Return the reader of a path and the name of its format."""
    head = read_head(path)
    if path.is_file():
        refuse_foreign_hdf5(path, head)
        # A single WAMIT file stands for its whole set, unless it belongs to a HAMS folder.
        if any(f.recognises(path, head) for f in WAMIT_MEMBERS) and not HAMS.recognises(path, head):
            return read_wamit, WAMIT_SET.name
    elif not path.exists() and not WAMIT_SET.recognises(path, b""):
        raise FormatError(
            path,
            hint="The file does not exist, nor a WAMIT set of that stem; check name and folder",
        )
    for file_format in HYDRO_FORMATS:
        if file_format.recognises(path, head):
            return file_format.read, file_format.name
    names = "; ".join(f.name for f in HYDRO_FORMATS)
    raise FormatError(path, expected=f"one of: {names}", found="none of these")
