"""Values of a study that no file states, from the physics of the other files."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
import scipy

from fowtio.analysis.model import Model
from fowtio.errors import FormatError
from fowtio.formats.deck.hydrodyn import HydroDyn
from fowtio.formats.hydro.read import hydro_options, read_hydro
from fowtio.study.building.coefficients import additional_terms
from fowtio.study.building.parts import MOORINGS, mooring_format
from fowtio.study.turbine.lin_files import LinFiles
from fowtio.study.turbine.structure import ROUNDING
from fowtio_model.conventions import PLATFORM_DOFS, move_matrix, skew
from fowtio_model.dynamics.dofs import platform_rotation
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hydro.coefficients import HydroCoefficients, infinite_added_mass
from fowtio_model.hydro.evidence import buoyancy_force
from fowtio_model.mooring.system import mooring_state
from fowtio_model.turbine.linearisation.equivalent import (
    YAW_INERTIA_RTOL,
    TurbineGeometry,
    by_symmetry,
)
from fowtio_model.turbine.linearisation.load_inputs import SAME_POINT
from fowtio_model.turbine.linearisation.turbine import mechanical_dofs

OF_MASS_MATRIX = "the mass matrix"
SAME_TABLE = 0.005  # relative, of the added mass; files with four digits leave up to 0.002
_LEAST_ADDED_MASS = 0.02  # of the whole mass; a spar has none in yaw
_WATER_DENSITIES = (990.0, 1040.0)  # kg/m³, from a warm basin to a salty sea
_ABYSS = 2e4  # m; an anchor that a file puts on the seabed of its deck then lies below all others
_BELOW_FAIRLEADS = 1.2  # the least depth of an anchor on the seabed, over that of the fairleads
_SAME_DEPTH = 0.1  # relative; panels change the wavenumber by 2 %, and so the depth by 4 %


class Sourced(NamedTuple):
    """A value of a study in SI units, and the file or the reasoning that gives it."""

    value: Any
    source: str


def reference_of_linearisations(
    linearisations: Sequence[LinFiles], hydrodyn: HydroDyn | None
) -> Sourced | None:
    """Return ElastoDyn's reference point (3,) [m]; None for the origin, or if files do not tell."""
    for files in linearisations:
        if (lever := files.inputs.body_position) is None:
            continue
        source = f"the lever of the added mass in {files.name}"
        if hydrodyn is not None and hydrodyn.bodies:
            point = (hydrodyn.bodies[0].position - lever).round(2) + 0.0
        else:
            point, source = 0.0 - lever, f"{source}, if the coefficients refer to the origin"
        return Sourced(point, source) if np.abs(point).max() > SAME_POINT else None
    return None


class TableFit(NamedTuple):
    """How a table of added mass compares with the added mass in a linearisation.

    Attributes
    ----------
    length, density : float
        WAMIT's length scale [m] and the water density [kg/m³] with which the table fits best.
    misfit : float
        The largest relative difference that remains on the diagonal.
    """

    length: float
    density: float
    misfit: float
    source: str


def table_fit(linearisations: Sequence[LinFiles], path: Path) -> TableFit | None:
    """Compare a file of coefficients with the linearised body; None if there is none to compare.

    WAMIT's tables state neither density ρ nor length scale L. They give the added mass over ρ L³ in
    translations, and over ρ L⁵ in rotations, which determines both.
    """
    rows = (row for row in linearisations if row.inputs.body_mass is not None)
    if (row := min(rows, key=lambda row: row.entry.wind_speed, default=None)) is None:
        return None
    assert row.inputs.body_mass is not None
    linearised = np.diag(row.inputs.body_mass)
    matters = linearised > _LEAST_ADDED_MASS * np.diag(row.inputs.mass_rows)[:6]
    is_rotation = (np.arange(6) > 2)[matters]
    if is_rotation.all() or not is_rotation.any():
        return None
    try:
        hydro = read_hydro(path)
    except FormatError:
        return None
    ratios = linearised[matters] / np.diag(infinite_added_mass(hydro))[matters].clip(1e-30)

    length, density = 1.0, hydro.density
    if "length" in hydro_options(path):
        of_mass, of_inertia = ratios[~is_rotation].mean(), ratios[is_rotation].mean()
        length = np.sqrt(of_inertia / of_mass)
        # The usual values are kept if the digits of the files allow them.
        if abs(of_mass / length**3 - 1) < SAME_TABLE:
            length = np.cbrt(of_mass)
        length = 1.0 if abs(length - 1) < SAME_TABLE / 3 else float(f"{length:.5g}")
        if abs(of_mass / length**3 - 1) > SAME_TABLE:
            density = float(np.clip(round(density * of_mass / length**3), *_WATER_DENSITIES))
    scale = density / hydro.density * length ** (3 + 2 * is_rotation)
    misfit = float(np.abs(ratios / scale - 1).max())
    return TableFit(length, density, misfit, f"the added mass in {row.name}")


def platform_of_linearisations(
    linearisations: Sequence[LinFiles],
    hydro: HydroCoefficients | None,
    reference_point: np.ndarray,
    gravity: float,
) -> Sourced | None:
    """Return the platform that linearisations contain, as a `RigidBody`; None if they do not tell.

    It is their mass matrix less the added mass at infinite frequency and the turbine, whose mass
    follows from the outputs of the tower-base loads.
    """
    for files in sorted(linearisations, key=lambda files: files.entry.wind_speed):
        inputs = files.inputs
        geometry = inputs.geometry()
        added = inputs.added_mass
        if added is None and hydro is not None:
            added = move_matrix(infinite_added_mass(hydro), reference_point)
            added *= files.links("HydroDyn")
        if "tip_radius" not in geometry or files.mass is None or added is None:
            continue
        structure = TurbineGeometry(**geometry).structure(gravity)
        turbine = inputs.mass_above(structure.tower.base_height)
        if np.isnan(turbine[[0, 4], [0, 4]]).any():
            continue
        turbine = by_symmetry(np.nan_to_num(turbine), np.isfinite(np.diag(turbine)), structure)
        turn = platform_rotation(PLATFORM_DOFS, inputs.axes)
        matrix = turn.T @ (files.mass[:6, :6] - added) @ turn - turbine
        mass = matrix[0, 0]
        # The rest is a solid only if it has the same mass in all directions.
        if mass > turbine[0, 0] and np.ptp(np.diag(matrix)[:3]) < 0.005 * mass:
            centre = matrix[[1, 2, 0], [5, 3, 4]] / mass
            inertia = matrix[3:, 3:] + mass * skew(centre) @ skew(centre)
            # The last digit of the mass matrix can lift a spar by a decimetre, and that of the
            # buoyancy mostly by less.
            carried = _carried_mass(files, added, gravity) - turbine[0, 0]
            mass = carried if abs(carried - mass) < ROUNDING * files.mass[0, 0] else mass
            # Small products of inertia are rounding errors, or belong to the turbine.
            size = np.sqrt(np.diag(files.mass)[3:6])
            noise = ROUNDING * np.outer(size, size) + YAW_INERTIA_RTOL * turbine[5, 5]
            inertia = (inertia + inertia.T) / 2
            body = RigidBody(
                mass=mass,
                centre=(centre + reference_point).round(2) + 0.0,
                inertia=inertia * ((np.abs(inertia) > noise) | np.eye(3, dtype=bool)),
            )
            return Sourced(body, f"{OF_MASS_MATRIX} of {files.name}, less turbine and added mass")
    return None


def _carried_mass(files: LinFiles, added: np.ndarray, gravity: float) -> float:
    """Return the mass [kg] that water and moorings carry in calm air; NaN if it is unknown.

    Their upward force is the operating point of a load input. `added` (6, 6) is the added mass.
    """
    record, heave = files.records[0], 2
    if files.entry.wind_speed or record.state_derivative is None:
        return np.nan
    (column,) = files.inputs.columns("ED Platform Z force")
    acceleration = record.state_derivative[mechanical_dofs(record)[2]]
    inertia_force = files.masses[0][heave] @ acceleration - added[heave] @ acceleration[:6]
    return (record.input_point[column] - inertia_force) / gravity


def depth_of_moorings(path: Path) -> Sourced | None:
    """Return the water depth [m] in a mooring file, or of its deepest anchor.

    It is None if the file leaves the height of its anchors to the deck, or cannot be used.
    """
    kind = mooring_format(path)
    try:
        lines = MOORINGS[kind](kind.read(path), depth=_ABYSS, density=1025.0, gravity=9.81)
    except FormatError:
        return None
    if lines.depth != _ABYSS:
        return Sourced(lines.depth, path.name)
    kinds = np.array(lines.point_kind)
    anchor, fairlead = (
        -lines.position[kinds == k, 2].min(initial=0.0) for k in ("fixed", "vessel")
    )
    # The horizontal springs of a model test end in mid-water.
    is_on_seabed = _BELOW_FAIRLEADS * fairlead < anchor < _ABYSS
    return Sourced(float(anchor), f"the anchors in {path.name}") if is_on_seabed else None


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
        return scipy.optimize.brentq(
            net_force, *model.depth * np.array([1 - _SAME_DEPTH, 1 + _SAME_DEPTH])
        )
    except ValueError, FormatError:  # there is no balance in that range
        return None
