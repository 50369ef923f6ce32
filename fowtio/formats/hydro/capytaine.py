"""Capytaine's netCDF results: labelled arrays with dimensions, convention e^{-iωt}.

Source of the format: Capytaine's documentation, versions 1.5 to 3 (`assemble_dataset`). Complex
numbers are a dimension "re", "im" (`separate_complex_values`); added mass and damping are labelled
by radiating and influenced degree of freedom; the excitation is Froude-Krylov plus diffraction. The
crest is at the origin, moments are about `rotation_center`, which files before version 3 lack.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import ArrayLike
from scipy.linalg import block_diag

from fowtio.errors import FormatError
from fowtio.formats.bounded import load_dataset
from fowtio.formats.format import Format, how_to_give
from fowtio.formats.hydro.common import (
    FLOATS_FREELY,
    SPRINGS_UNKNOWN,
    WEIGHT_ASSUMED,
    WEIGHT_SUBTRACTED,
    WEIGHT_UNKNOWN,
    BodyChoice,
    Weight,
    checked_sum,
    choose_bodies,
    coefficients,
    describe_hydro,
    hydro_problems,
    per_body,
    weights_per_body,
    without_weight,
)
from fowtio.lazy import h5py, xr
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.environment.airy import wavenumber
from fowtio_model.hydro.bodies import HydroBody
from fowtio_model.hydro.coefficients import HydroCoefficients, Note, tabulated
from fowtio_model.hydro.contents import ADDITIONAL, SPRINGS, WEIGHT, HydroContents

_FREQUENCY_DIMS = ("omega", "period", "freq", "wavenumber", "wavelength")
_EXTRA_DIMS = ("water_depth", "rho", "g", "body_name", "forward_speed")
_MATRIX_DIMS = ("radiating_dof", "influenced_dof")
_WATER = ("rho", "g", "water_depth")
_FORCES = ("excitation_force", "Froude_Krylov_force", "diffraction_force")
_DIMENSIONS = {  # those of a run on which the variables can depend
    ("added_mass", "radiation_damping"): (*_FREQUENCY_DIMS, *_MATRIX_DIMS),
    _FORCES: (*_FREQUENCY_DIMS, "wave_direction", "influenced_dof"),
    ("inertia_matrix", "hydrostatic_stiffness"): _MATRIX_DIMS,
    tuple(f"additional_{name}" for name in ADDITIONAL): _MATRIX_DIMS,
    ("rotation_center", "center_of_mass", "center_of_buoyancy"): (),
    ("disp_volume", "disp_mass", *_WATER): (),
}
NO_CENTRE = Note(
    "the file has no rotation centre; the origin is assumed as the reference point. Many runs "
    f"use the centre of mass: set the point of this one {how_to_give(point='HydroRefPoint')}"
)


def read_capytaine(
    path: str | Path,
    *,
    body: BodyChoice = None,
    point: ArrayLike | None = None,
    weight: Weight | None = None,
    volume: ArrayLike | None = None,
    repair: bool = True,
) -> HydroCoefficients:
    """Return the coefficients of a Capytaine netCDF file; see `read_hydro` for the options.

    Capytaine's hydrostatic stiffness includes the weight. It is subtracted if `weight` is given or
    the file has mass properties; otherwise no stiffness is returned.
    """
    data = _single_problem(path, load_dataset(Path(path)))
    data = _without_repeats(path, data)
    frequency_dim, omega = _omega(path, data)
    names = list(_bodies(data["radiating_dof"].values))
    chosen = choose_bodies(path, body, names)
    points = per_body(path, "a point", point, len(chosen), width=3)
    volumes = per_body(path, "a volume", volume, len(chosen))
    weights = weights_per_body(path, weight, len(chosen))

    bodies, blocks = [], []  # a block is the hydrostatic stiffness of one body
    notes: list[Note] = []
    for k, index in enumerate(chosen):
        body_data = _of_body(path, data, names[index], index)
        bodies.append(_body(path, body_data, points[k], volumes[k], notes))
        blocks.append(_stiffness(path, body_data, weights[k], bodies[k].position, notes))

    data = _rigid_motions(path, data, [names[k] for k in chosen])
    added = _matrices(data["added_mass"])
    damping = _matrices(data["radiation_damping"])
    # The frequencies zero and infinity hold only the limits of the added mass.
    is_finite = np.isfinite(omega) & (omega > 0)
    force = _excitation(path, data.isel({frequency_dim: is_finite}), frequency_dim)
    return coefficients(
        path,
        bodies,
        repair=repair,
        notes=notes,
        omega=omega[is_finite],
        added_mass=added[is_finite],
        radiation_damping=damping[is_finite],
        added_mass_zero=_limit(added, omega == 0),
        added_mass_infinite=_limit(added, np.isinf(omega)),
        heading=None if force is None else data["wave_direction"].values.astype(float).ravel(),
        excitation=None if force is None else np.conj(force),  # Capytaine uses e^{-iωt}
        hydrostatic_stiffness=None if any(b is None for b in blocks) else block_diag(*blocks),
        contents=_contents(data, weight),
        density=float(data["rho"]),
        gravity=float(data["g"]),
        depth=float(data["water_depth"]),
    )


def _rigid_motions(path: str | Path, data: xr.Dataset, names: list[str]) -> xr.Dataset:
    """Select surge to yaw of the named bodies, in this order."""
    for dim in _MATRIX_DIMS:
        known = _bodies(data[dim].values)
        data = data.sel(
            {dim: [d for name in names for d in _rigid_labels(path, known.get(name, {}), name)]}
        )
    return data


def _of_body(path: str | Path, data: xr.Dataset, name: str, index: int) -> xr.Dataset:
    """Select the data of one body."""
    for dim in {"body", "rigid_body_component"} & set(data.dims):
        labels = [str(label) for label in data[dim].values]
        data = data.isel({dim: labels.index(name) if name in labels else index})
    return _rigid_motions(path, data, [name])


def _matrices(array: xr.DataArray) -> np.ndarray:
    return array.transpose(..., "influenced_dof", "radiating_dof").values.astype(float)


def _body(
    path: str | Path,
    data: xr.Dataset,
    point: np.ndarray | None,
    volume: float | None,
    notes: list[Note],
) -> HydroBody:
    """Return a body with its reference point [m], displaced volume [m³] and centre of buoyancy.

    `point` and `volume` replace those of the file. Assumptions are appended to `notes`.
    """
    file_point = _centre(path, data, "rotation_center")
    if point is None and file_point is None:
        notes.append(NO_CENTRE)
    if point is None:
        point = np.zeros(3) if file_point is None else file_point
    elif file_point is not None and not np.allclose(point, file_point, atol=1e-3):
        notes.append(
            Note(f"the given point replaces the file's rotation centre {file_point.tolist()}")
        )

    # Without a volume, take the displaced mass, or else the mass of a body that floats freely.
    volume = volume or _scalar(data, "disp_volume")
    mass = _scalar(data, "disp_mass")
    if volume is None and mass is None and "inertia_matrix" in data:
        mass = float(_matrices(data["inertia_matrix"])[2, 2])
        notes.append(FLOATS_FREELY)
    if volume is None and mass is not None:
        volume = mass / float(data["rho"])
    centre = _centre(path, data, "center_of_buoyancy")
    return HydroBody(position=point, volume=volume, centre_of_buoyancy=centre)


def _single_problem(path: str | Path, data: xr.Dataset) -> xr.Dataset:
    """Return the dataset without its dimensions of depth, density, gravity, body name and speed.

    Capytaine can store a parameter sweep in one file. FormatError is raised unless each of these
    has a single value, and the forward speed is zero.
    """
    if "added_mass" not in data or "radiation_damping" not in data:
        variables = ", ".join(map(str, data)) or "nothing"
        raise FormatError(path, None, "added_mass and radiation_damping of Capytaine", variables)
    for name in _EXTRA_DIMS:
        if name in data.dims and data.sizes[name] > 1:
            raise FormatError(
                path,
                expected=f"one {name}",
                found=f"{data.sizes[name]}",
                hint="Select one and save it apart",
            )
    data = data.squeeze([d for d in _EXTRA_DIMS if d in data.dims])
    for name in _WATER:
        if name not in data:
            raise FormatError(path, expected=f"one {name}", found="none")
    if "forward_speed" in data and np.any(data["forward_speed"].values != 0):
        raise FormatError(path, expected="forward_speed 0", found=str(data["forward_speed"].values))
    return data


def _without_repeats(path: str | Path, data: xr.Dataset) -> xr.Dataset:
    """Return a dataset that was joined from several runs in the layout of a single run.

    Joining repeats a variable along dimensions on which it cannot depend, and repeats the labels
    where runs overlap. A run that lacks a value leaves NaN. FormatError is raised if the runs
    disagree on a value.
    """
    joined = {*map(str, data["added_mass"].dims), "wave_direction"}
    repeated = [
        dim
        for dim in (*_FREQUENCY_DIMS, "wave_direction", *_MATRIX_DIMS)
        if dim in data.indexes and not data.indexes[dim].is_unique
    ]
    variables = {}
    for names, own_dims in _DIMENSIONS.items():
        for name in filter(data.__contains__, names):
            array = data[name].reset_coords(drop=True)
            for dim in joined.difference(own_dims).intersection(array.dims):
                array = _common_value(array, dim, path, name)
            for dim in set(repeated).intersection(array.dims):
                array = array.groupby(dim).map(_common_value, args=(dim, path, name))
            variables[name] = array.assign_attrs(data[name].attrs)
    rest = data.drop_vars(variables)
    return (rest.drop_duplicates(repeated) if repeated else rest).assign(variables)


def _common_value(array: xr.DataArray, dim: str, path: str | Path, name: str) -> xr.DataArray:
    """Return the value that all runs along a dimension give to the variable `name`."""
    value = array.isel({dim: array.notnull().argmax(dim)}).reset_coords(drop=True)
    # Runs on different machines or threads differ by rounding.
    finite_values = array.where(np.isfinite(array))
    if (abs(finite_values - value) > 1e-4 * abs(finite_values).max()).any():
        hint = "The file joins different problems; save one of them apart"
        raise FormatError(path, None, f"the same {name} along {dim}", "different values", hint)
    return value


def _omega(path: str | Path, data: xr.Dataset) -> tuple[str, np.ndarray]:
    """Return the frequency dimension and omega [rad/s] on it, which may hold zero and infinity."""
    name = next((d for d in _FREQUENCY_DIMS if d in data["added_mass"].dims), None)
    if name is None:
        raise FormatError(
            path,
            expected=f"a dimension {', '.join(_FREQUENCY_DIMS)}",
            found=", ".join(map(str, data["added_mass"].dims)),
        )
    with np.errstate(divide="ignore"):
        if "omega" in data.coords:
            omega = data["omega"].values
        elif "period" in data.coords:
            omega = 2 * np.pi / data["period"].values
        elif "freq" in data.coords:
            omega = 2 * np.pi * data["freq"].values
        else:
            raise FormatError(path, expected="a coordinate omega, period or freq", found=name)
    return name, np.atleast_1d(omega.astype(float))


def _bodies(labels: Iterable[str]) -> dict[str, dict[str, str]]:
    """Return Capytaine's labels of the degrees of freedom as {body: {dof: label}}.

    A label has the form 'Body__Surge', or 'Surge' in a file of a single body.
    """
    out: dict[str, dict[str, str]] = {}
    for label in labels:
        body, _, dof = str(label).rpartition("__")
        out.setdefault(body or "body", {})[dof.casefold()] = label
    return out


def _rigid_labels(path: str | Path, labels: dict[str, str], name: str) -> list[str]:
    """Return the labels of surge to yaw of the body `name`; raise FormatError if one is absent."""
    lacking = [dof for dof in PLATFORM_DOFS if dof not in labels]
    if lacking:
        raise FormatError(
            path,
            expected=f"the six rigid degrees of freedom of {name!r}",
            found=f"no {', '.join(lacking)} among {', '.join(labels)}",
        )
    return [labels[dof] for dof in PLATFORM_DOFS]


def _excitation(path: str | Path, data: xr.Dataset, frequency_dim: str) -> np.ndarray | None:
    """Return the excitation (headings, frequencies, modes) in the convention e^{-iωt}, or None.

    The sum of the Froude-Krylov and diffraction forces checks the total, or replaces a missing one.
    """
    _, *names = _FORCES
    parts = [_complex(data[name], frequency_dim) for name in names if name in data]
    if "excitation_force" not in data:
        return parts[0] + parts[1] if len(parts) == 2 else None
    total = _complex(data["excitation_force"], frequency_dim)
    expected = f"excitation_force equal to {' + '.join(names)}"
    if len(parts) < 2:
        return total
    return checked_sum(path, total, parts, tolerance=1e-4, expected=expected)


def _complex(array: xr.DataArray, frequency: str) -> np.ndarray:
    if "complex" in array.dims:
        array = array.sel(complex="re", drop=True) + 1j * array.sel(complex="im", drop=True)
    if "wave_direction" not in array.dims:
        array = array.expand_dims("wave_direction")
    return array.transpose("wave_direction", frequency, "influenced_dof").values


def _stiffness(
    path: str | Path,
    data: xr.Dataset,
    weight: tuple[float, np.ndarray] | None,
    point: np.ndarray,
    notes: list[Note],
) -> np.ndarray | None:
    """Return the buoyancy stiffness (6, 6) about the rotation centre, None when unknown.

    `point` is the rotation centre [m]. `weight` is the mass [kg] and centre of mass [m] of the run,
    if the user gives them. The reason for omitting a stiffness is appended to `notes`.
    """
    if "hydrostatic_stiffness" not in data:
        return None
    matrix = _matrices(data["hydrostatic_stiffness"])
    if data["hydrostatic_stiffness"].attrs.get("weight") == "excluded":
        return matrix
    if data["hydrostatic_stiffness"].attrs.get("weight") == "unknown" and weight is None:
        return matrix

    # Capytaine's stiffness includes the weight, whose mass and centre are needed to remove it.
    mass, centre = weight or (_scalar(data, "disp_mass"), _centre(path, data, "center_of_mass"))
    if weight is None and "inertia_matrix" in data:
        inertia = _matrices(data["inertia_matrix"])
        mass = inertia[2, 2]
        if centre is None and mass > 0:
            first_moments = inertia[[1, 2, 0], [5, 3, 4]]  # m x, m y and m z
            centre = point + first_moments / mass
    if mass is None or centre is None:
        text = "the hydrostatic stiffness is left out: it includes a weight that the file does not"
        notes.append(Note(f"{text} give {how_to_give(mass='HydroMass', centre='HydroCM')}"))
        return None
    return without_weight(matrix, mass, centre, point, float(data["g"]))


def _contents(data: xr.Dataset, weight: Weight | None) -> HydroContents:
    """Return whether the weight was excluded from the stiffness, subtracted, or may remain.

    `weight` is the mass and centre of mass, if the user gives them. Files that fowtio wrote state
    in attributes whether their stiffness may include the weight or additional springs, and hold the
    additional matrices of the original run.
    """
    attributes = data.get("hydrostatic_stiffness", data).attrs
    stated = attributes.get("weight")
    if stated == "excluded":
        contents = SPRINGS_UNKNOWN if attributes.get("springs") == "unknown" else HydroContents()
    elif weight or "inertia_matrix" in data:
        contents = WEIGHT_SUBTRACTED
    else:
        contents = WEIGHT_UNKNOWN if stated == "unknown" else WEIGHT_ASSUMED
    variables = {name: f"additional_{name}" for name in ADDITIONAL}
    additional = {name: _matrices(data[key]) for name, key in variables.items() if key in data}
    return replace(contents, additional=additional)


def _centre(path: str | Path, data: xr.Dataset, variable: str) -> np.ndarray | None:
    """Return a point (3,), or None if the file does not have it."""
    if variable not in data or data[variable].isnull().all():
        return None
    values = np.asarray(data[variable].values, dtype=float).ravel()
    if values.shape != (3,) or not np.all(np.isfinite(values)):
        raise FormatError(path, None, f"three coordinates of {variable}", str(values))
    return values


def _scalar(data: xr.Dataset, variable: str) -> float | None:
    return float(data[variable].item()) if variable in data and data[variable].size == 1 else None


def _limit(values: np.ndarray, mask: np.ndarray) -> np.ndarray | None:
    return values[mask][0] if np.any(mask) and np.any(np.isfinite(values[mask][0])) else None


def write_capytaine(
    hydro: HydroCoefficients, path: str | Path, *, body_name: str = "floater"
) -> Path:
    """Write coefficients as a netCDF file in the layout of Capytaine 2 and 3.

    Double precision, Capytaine's convention e^{-iωt}. Frequencies zero and infinite carry the
    limits of the added mass; their excitation is not a number. The attributes `weight` and
    `springs` of the hydrostatic stiffness are "excluded", or "unknown" if the source did not tell.
    """

    from fowtio.formats.netcdf import write_dataset

    path, hydro = Path(path), tabulated(hydro)

    # Each limit of the added mass that exists adds a frequency at its end of the range.
    zero = [] if hydro.added_mass_zero is None else [hydro.added_mass_zero]
    infinite = [] if hydro.added_mass_infinite is None else [hydro.added_mass_infinite]
    pad = len(zero), len(infinite)
    omega = np.pad(hydro.omega, pad, constant_values=(0.0, np.inf))
    added = np.array([*zero, *hydro.added_mass, *infinite])
    damping = np.pad(hydro.radiation_damping, (pad, (0, 0), (0, 0)))

    matrix_dims = ("omega", "radiating_dof", "influenced_dof")
    data: dict[str, Any] = {
        "added_mass": (matrix_dims, added.mT),
        "radiation_damping": (matrix_dims, damping.mT),
        "rotation_center": ("point_coordinates", np.zeros(3)),
    }
    motions = [dof.capitalize() for dof in PLATFORM_DOFS]
    coordinates = {
        "omega": omega,
        "radiating_dof": motions,
        "influenced_dof": motions,
        "g": hydro.gravity,
        "rho": hydro.density,
        "water_depth": hydro.depth,
        "body_name": body_name,
        "forward_speed": 0.0,
    }
    finite = np.isfinite(omega)
    wavenumbers = np.full(len(omega), np.inf)
    wavenumbers[finite] = wavenumber(omega[finite], hydro.depth, hydro.gravity)
    coordinates |= {"wavenumber": ("omega", wavenumbers)}

    if hydro.excitation is not None:
        data["excitation_force"] = _complex_force(hydro.excitation, pad)
        coordinates |= {"complex": ["re", "im"], "wave_direction": hydro.heading}
    if hydro.hydrostatic_stiffness is not None:
        dims = ("influenced_dof", "radiating_dof")
        terms = {
            name: "unknown" if hydro.contents.may_include == term else "excluded"
            for name, term in (("weight", WEIGHT), ("springs", SPRINGS))
        }
        data["hydrostatic_stiffness"] = (dims, hydro.hydrostatic_stiffness, terms)
    for name, matrix in hydro.contents.additional.items():
        data[f"additional_{name}"] = (("influenced_dof", "radiating_dof"), matrix)
    if hydro.volume is not None:
        data["disp_volume"] = hydro.volume
    if hydro.centre_of_buoyancy is not None:
        data["center_of_buoyancy"] = (("point_coordinates",), hydro.centre_of_buoyancy)
    attributes = {"time_convention": "exp(-i omega t)", "written_by": "fowtio"}
    return write_dataset(path, xr.Dataset(data, coords=coordinates, attrs=attributes))


def _complex_force(
    excitation: np.ndarray, pad: tuple[int, int]
) -> tuple[tuple[str, ...], np.ndarray]:
    """Return dimensions and values of the excitation in Capytaine's layout and convention.

    `pad` is the number of frequencies without excitation to add at the low and at the high end.
    """
    padded = np.pad(np.conj(excitation), ((0, 0), pad, (0, 0)), constant_values=np.nan)
    force = padded.swapaxes(0, 1)
    dims = ("complex", "omega", "wave_direction", "influenced_dof")
    return dims, np.stack([force.real, force.imag])


def _recognises(path: Path, head: bytes) -> bool:
    netcdf = head[:3] == b"CDF" or head[:8] == b"\x89HDF\r\n\x1a\n"
    if not netcdf:
        return False
    if b"radiating_dof" in head:
        return True
    try:
        if head[:3] == b"CDF":
            return "radiating_dof" in load_dataset(path).dims
        with h5py.File(path) as file:  # the reader says why it refuses the contents
            return "radiating_dof" in file
    except FormatError, OSError, RuntimeError, KeyError:
        return False


CAPYTAINE = Format(
    name="Capytaine netCDF (.nc)",
    recognises=_recognises,
    read=read_capytaine,
    describe=describe_hydro,
    problems=hydro_problems,
)
