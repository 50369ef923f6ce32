"""The values of a study that follow from the input and linearisation files in a folder."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
from scipy.optimize import brentq

from fowtio.analysis.model import Model
from fowtio.errors import FormatError, FowtioError
from fowtio.formats.deck.deck import OPENFAST_DECK, carried_masses
from fowtio.formats.deck.fast7_input import is_fast7, read_module
from fowtio.formats.deck.fast7_platform import read_platform_water
from fowtio.formats.deck.hydrodyn import HYDRODYN, HydroDyn
from fowtio.formats.deck.layouts import ELASTODYN_MAIN
from fowtio.formats.deck.seastate import SEASTATE
from fowtio.formats.deck.subdyn import SUBDYN
from fowtio.formats.deck.turbine.elastodyn import ELASTODYN, platform_body
from fowtio.formats.format import Format
from fowtio.formats.mooring.fast7 import FAST7_PLATFORM
from fowtio.formats.mooring.moordyn import MOORDYN, moordyn_mooring
from fowtio.formats.openfast.input import InputFile, read_input
from fowtio.study.building.coefficients import additional_terms
from fowtio.study.building.parts import MOORINGS, mooring_format
from fowtio.study.turbine.lin_files import LinFiles
from model.conventions import PLATFORM_DOFS, STANDARD_GRAVITY, skew
from model.dynamics.dofs import platform_rotation
from model.dynamics.rigid_body import RigidBody, joined
from model.hydro.coefficients import HydroCoefficients, infinite_added_mass
from model.hydro.evidence import buoyancy_force
from model.mooring.system import mooring_state

_WATER = {"depth": "WtrDpth", "density": "WtrDens", "gravity": "Gravity"}
_SAME_DEPTH = 0.1  # relative; panels change the wavenumber by 2 %, and so the depth by 4 %


class Sourced(NamedTuple):
    """A value of a study in SI units, and the file or the reasoning that gives it."""

    value: Any
    source: str


class FolderFiles:
    """The files of a folder by their formats. Those nearer to its top are preferred."""

    def __init__(self, formats: Mapping[Path, Format]) -> None:
        self.formats = formats

    def paths(self, *kinds: Format) -> list[Path]:
        """Return the files of some formats, in the order of these."""
        return [path for kind in kinds for path, found in self.formats.items() if found is kind]

    def read(self, kind: Format, read: Callable[[Path], Any] | None = None) -> Iterator[Any]:
        """Yield the contents of the readable files of a format, by its own or another reader."""
        for path in self.paths(kind):
            with suppress(FormatError):
                yield (read or kind.read)(path)

    def hydrodyn(self) -> HydroDyn | None:
        """Return the hydrodynamics of the floater.

        The decks that linearise a turbine alone have a HydroDyn file that displaces no water.

        Raises
        ------
        FowtioError
            The files describe several floaters, whose parts must not be mixed.
        """
        of_fast7 = (hydrodyn for hydrodyn, _ in self.read(FAST7_PLATFORM, read_platform_water))
        candidates = [*self.read(HYDRODYN), *of_fast7]
        best = max(candidates, key=lambda h: (round(h.volume), bool(h.members.names)), default=None)
        for other in candidates:
            if best is not None and 0.01 * best.volume < other.volume < 0.95 * best.volume:
                raise FowtioError(
                    f"{best.path} displaces {best.volume:g} m³, but {other.path}"
                    f" {other.volume:g} m³. Name a folder that holds the files of one floater only."
                )
        return best

    def elastodyn(self) -> InputFile | None:
        """Return the ElastoDyn file, or primary file of FAST v7, with the heaviest platform."""

        def with_mass(path: Path) -> tuple[float, InputFile]:
            source = read_module(path, ELASTODYN_MAIN)
            return platform_body(source).mass, source

        candidates = [*self.read(ELASTODYN, with_mass), *self.read(OPENFAST_DECK, with_mass)]
        _, heaviest = max(candidates, key=lambda pair: pair[0], default=(0.0, None))
        return heaviest


def water_values(files: FolderFiles, hydrodyn: HydroDyn | None) -> dict[str, Sourced]:
    """Return depth, density and gravity, as far as the files state them.

    The files beside `hydrodyn` come first. Of these, the one with the waves precedes the primary
    file, as in OpenFAST.
    """
    paths = files.paths(SEASTATE, HYDRODYN, FAST7_PLATFORM, OPENFAST_DECK, ELASTODYN)
    paths.sort(key=lambda path: hydrodyn is None or path.parent != hydrodyn.path.parent)
    values: dict[str, Sourced] = {}
    for path in paths:
        for key, name in _WATER.items():
            with suppress(FormatError):
                if value := read_input(path).positive(name, None):
                    values.setdefault(key, Sourced(value, f"{name} in {path.name}"))
    for file in files.read(MOORDYN):
        with suppress(FormatError):  # it may leave the depth to its deck
            values.setdefault("depth", Sourced(moordyn_mooring(file).depth, file.path.name))
    return values


def hydrodyn_values(hydrodyn: HydroDyn, water: Mapping[str, float]) -> dict[str, Sourced]:
    """Return the additional loads and the members of HydroDyn, by the keys of a study."""
    _, adjusted = _carried(hydrodyn, water)
    name = hydrodyn.path.name
    arrays = {
        "preload": adjusted.preload,
        "stiffness": adjusted.stiffness,
        "damping": adjusted.damping,
    }
    if np.array_equal(hydrodyn.quadratic_motion, np.eye(6)):  # it acts at the origin
        arrays["quadratic_damping"] = hydrodyn.quadratic_damping
    values = {key: Sourced(array, name) for key, array in arrays.items() if array.any()}

    if hydrodyn.members.segments and hydrodyn.input.has("NMembers"):
        values["members_file"] = Sourced(hydrodyn.path, f"the member tables of {name}")
    elif hydrodyn.members.segments:  # the cylinder of FAST v7
        (cylinder,) = hydrodyn.members.segments
        row = dict.fromkeys(("x1", "y1", "x2", "y2", "z2"), 0.0) | {"z1": cylinder.start[2]}
        row |= {"name": cylinder.name, "diameter": cylinder.diameter, "drag": cylinder.drag[0, 0]}
        values["members"] = Sourced([row], f"PtfmDraft, PtfmDiam and PtfmCD in {name}")
    return values


def coefficient_values(hydrodyn: HydroDyn, options: Sequence[str]) -> dict[str, Sourced]:
    """Return what HydroDyn adds to its first coefficient file, whose reader takes `options`."""
    if not hydrodyn.files:
        return {}
    file, name = hydrodyn.files[0], hydrodyn.path.name
    points = tuple(tuple(body.position) for body in file.bodies)
    volumes = tuple(body.volume for body in file.bodies)
    values = {}
    if "volume" in options and all(volumes):
        values["hydro_volume"] = Sourced(volumes, f"PtfmVol0 in {name}")
    if "length" in options:  # it has WAMIT's layout, which states none of the following
        if file.length_scale != 1:
            values["hydro_length"] = Sourced(file.length_scale, f"WAMITULEN in {name}")
        if np.any(points):
            values["hydro_point"] = Sourced(points, f"PtfmRefxt to PtfmRefzt in {name}")
        if len(points) > 1:
            values["hydro_body"] = Sourced("all", f"NBody in {name}")
        if hydrodyn.input.has("PtfmCOBxt"):
            centre = tuple(hydrodyn.centre_of_buoyancy)
            values["centre_of_buoyancy"] = Sourced(centre, f"PtfmCOBxt and PtfmCOByt in {name}")
    return values


def _carried(hydrodyn: HydroDyn, water: Mapping[str, float]) -> tuple[list[RigidBody], HydroDyn]:
    density, gravity = water.get("density", 1025.0), water.get("gravity", STANDARD_GRAVITY)
    return carried_masses(hydrodyn, density, gravity, notes=[])


def platform_of_inputs(
    files: FolderFiles, elastodyn: InputFile, hydrodyn: HydroDyn | None, water: Mapping[str, float]
) -> Sourced | None:
    """Return the `RigidBody` of ElastoDyn's platform with ballast and SubDyn's frame, if any."""
    bodies = [platform_body(elastodyn)]
    names = [elastodyn.text("PtfmFile") if is_fast7(elastodyn) else elastodyn.path.name]
    if hydrodyn is not None and (ballast := _carried(hydrodyn, water)[0]):
        bodies += ballast
        names.append(f"the ballast and marine growth in {hydrodyn.path.name}")
    for path, subdyn in zip(files.paths(SUBDYN)[:1], files.read(SUBDYN), strict=False):
        bodies.append(subdyn.body)
        names.append(path.name)
    if sum(body.mass for body in bodies) <= 0:
        return None
    return Sourced(joined(bodies) if len(bodies) > 1 else bodies[0], " and ".join(names))


def platform_of_linearisations(
    linearisations: Sequence[LinFiles], hydro: HydroCoefficients
) -> Sourced | None:
    """Return the platform that linearisations contain, as a `RigidBody`; None if they do not tell.

    It is their mass matrix less the added mass at infinite frequency and the turbine, whose mass
    follows from the outputs of the tower-base loads.
    """
    for files in sorted(linearisations, key=lambda files: files.entry.wind_speed):
        inputs = files.inputs
        base_height = inputs.geometry().get("base_height") if inputs.complete else None
        if base_height is None or files.mass is None:
            continue
        turbine = inputs.mass_above(base_height)
        # A turbine has nearly the same inertia in roll as in pitch, and little in yaw.
        turbine[3, 3] = np.nan_to_num(turbine[3, 3], nan=turbine[4, 4])
        if np.isnan(turbine[[0, 4], [0, 4]]).any():
            continue
        added = inputs.added_mass
        if added is None:
            added = infinite_added_mass(hydro) * files.links("HydroDyn")
        turn = platform_rotation(PLATFORM_DOFS, inputs.axes)
        matrix = turn.T @ (files.mass[:6, :6] - added) @ turn - np.nan_to_num(turbine)
        mass = matrix[0, 0]
        # The rest is a solid only if it has the same mass in all directions.
        if mass > turbine[0, 0] and np.ptp(np.diag(matrix)[:3]) < 0.005 * mass:
            centre = matrix[[1, 2, 0], [5, 3, 4]] / mass
            inertia = matrix[3:, 3:] + mass * skew(centre) @ skew(centre)
            body = RigidBody(
                mass=mass, centre=centre.round(2) + 0.0, inertia=np.diag(np.diag(inertia))
            )
            return Sourced(body, f"the mass matrix of {files.name}, less turbine and added mass")
    return None


def balanced_depth(model: Model, mooring: Path) -> float | None:
    """Return the water depth [m] at which the moorings hold a floater at its design draft.

    The result is None unless it is near the depth of the model, which an independent source gives.
    """
    kind = mooring_format(mooring)
    file = kind.read(mooring)
    weight = model.rigid_mass[2, 2] * model.gravity
    lift = buoyancy_force(model.hydro) - weight + additional_terms(model).force[2]

    def net_force(depth: float) -> float:
        system = MOORINGS[kind](file, depth=depth, density=model.density, gravity=model.gravity)
        return lift + mooring_state(system, np.zeros(6)).force[2]

    try:
        return brentq(net_force, *model.depth * np.array([1 - _SAME_DEPTH, 1 + _SAME_DEPTH]))
    except (ValueError, FormatError):  # there is no balance in that range
        return None
