"""The turbine as matrices over the wind speed, from linearisation files or a TurbineFile."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import WARNING, Alert, note
from fowtio.analysis.load_case import SAME_SPEED, Operation
from fowtio.analysis.model import ALL_DOFS, NAME_ELASTODYN, Model, TurbineKind
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import ModelError
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.force import widen
from fowtio_model.dynamics.settings import Settings
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics
from fowtio_model.turbine.control.response import ROTOR_SIGNALS
from fowtio_model.turbine.linearisation.table import interpolated_turbine
from fowtio_model.turbine.structure.contributions import turbine_contribution
from fowtio_model.turbine.structure.matrices import structural_matrices
from fowtio_model.turbine.structure.tower import TOWER_MODES
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure, condense
from fowtio_model.values import differences

_MISSING_MOTION_EFFECT = 0.9  # turbulence causes nearly all of the roll and yaw in head seas

_POSITIONS = ("accelerometer", "reference_point")
# Data that enter the matrices linearly and leave the aerodynamic terms unchanged
_ADJUSTABLE = (
    *_POSITIONS,
    "gravity",
    "nacelle.",
    "tower.station",
    "tower.mass_density",
    "tower.stiffness",
    "tower.damping_ratio",
    "tower.nodes",
    "rotor.hub_mass",
)
_PARKED_ONLY = "aerodynamics.tower"  # the option TowerDrag, which leaves the matrices as they are


@dataclass(frozen=True, eq=False, kw_only=True)
class TabulatedTurbine:
    """Turbine matrices at several wind speeds, interpolated linearly between those above zero.

    If the mass, stiffness or damping of the model's tower or nacelle differs from `structure`, the
    difference of the structural matrices is added. Other differences raise `ModelError`.

    Attributes
    ----------
    points : tuple of TurbinePoint
        In ascending order of wind speed.
    structure, aerodynamics, air_density
        The turbine and the air for which the matrices are valid.
    """

    points: tuple[TurbinePoint, ...]
    structure: TurbineStructure
    aerodynamics: Aerodynamics | None = None
    air_density: float = 1.225

    uses_controller = False
    __repr__ = brief_repr

    def __post_init__(self) -> None:
        if not self.points or np.any(np.diff(self.wind_speeds) <= 0):
            raise ValueError(f"the wind speeds are {self.wind_speeds}, expected ascending values")

    @classmethod
    def of(cls, model: Model, points: Sequence[TurbinePoint]) -> TabulatedTurbine:
        """Return a table of matrices that are valid for the turbine of a model."""
        return cls(
            points=tuple(points),
            structure=model.structure,
            aerodynamics=model.aerodynamics,
            air_density=model.air_density,
        )

    @property
    def wind_speeds(self) -> tuple[float, ...]:
        """Wind speeds of the matrices [m/s]."""
        return tuple(point.matrices.wind_speed for point in self.points)

    def kind(self, model: Model) -> TurbineKind:
        """Return that the matrices operate in open loop."""
        return TurbineKind("held", "matrices", matrices=self)

    def covers(self, operation: Operation) -> bool:
        """Return whether the wind speed is in the table's range and the rotor is not parked."""
        return operation.parked is None and bool(self.neighbours(operation.wind_speed))

    def at(self, model: Model, operation: Operation, settings: Settings) -> TurbinePoint:
        """Return the turbine in an operating condition that this model covers."""
        speed = operation.wind_speed
        try:
            points = [self._adapted(point, model) for point in self.neighbours(speed)]
            if len(points) == 1:
                return points[0]
            low, high = (point.matrices for point in points)
            matrices = interpolated_turbine([low, high], speed)
        except ValueError as error:
            raise ModelError(str(error)) from None
        text = (
            f"At {speed:g} m/s, the turbine is interpolated linearly between its linearisations at"
            f" {low.wind_speed:g} and {high.wind_speed:g} m/s"
        )
        notes = (*points[0].notes, *points[1].notes, note(text, kind="interpolated"))
        return replace(points[0], matrices=matrices, notes=notes)

    def neighbours(self, speed: float) -> list[TurbinePoint]:
        """Return the point at a wind speed, or the two that enclose it, or none."""
        same = [p for p in self.points if abs(p.matrices.wind_speed - speed) < SAME_SPEED]
        below = [p for p in self.points if 0 < p.matrices.wind_speed < speed]
        above = [p for p in self.points if p.matrices.wind_speed > speed]
        return same[:1] or ([below[-1], above[0]] if below and above else [])

    def _adapted(self, point: TurbinePoint, model: Model) -> TurbinePoint:
        """Adapt the stored matrices of one wind speed to the DOFs and the structure of `model`.

        The model may have been changed since the matrices were read for `self.structure`.
        """
        turbine = point.matrices
        notes = point.notes

        # Find the names of the changed data. Only those that leave the aerodynamic terms as they
        # are (`_ADJUSTABLE`) can be applied. An `equivalent_structure` was identified from .lin
        # files and lacks the true mass distribution, so only its points of reference may change.
        changed_names = differences(
            replace(self.structure, platform=model.platform), model.structure
        )
        if turbine.wind_speed > 0:
            of_air = differences(self.aerodynamics, model.aerodynamics, "aerodynamics")
            changed_names += tuple(name for name in of_air if name != _PARKED_ONLY)
            changed_names += differences(self.air_density, model.air_density, "air_density")
        adjustable = _POSITIONS if model.equivalent_structure else _ADJUSTABLE
        if fixed := [name for name in changed_names if not name.startswith(adjustable)]:
            raise ModelError(
                f"{', '.join(fixed)} cannot be changed, because the turbine's matrices come from "
                f"{turbine.source}. Linearise the changed turbine, or use a study without "
                "linearisations."
            )
        if changed_names:
            turbine = with_structure(turbine, self.structure, model.structure)

        # With `ALL_DOFS`, the matrices keep all that they have, and need only the platform motions.
        # Otherwise, unwanted elastic DOFs other than tower modes are condensed statically. Missing
        # platform motions and tower modes are taken from the structure.
        wanted_dofs = PLATFORM_DOFS if model.dofs == ALL_DOFS else model.dofs
        if model.dofs != ALL_DOFS:
            turbine = condense(
                turbine, (*PLATFORM_DOFS, *TOWER_MODES, *ROTOR_SIGNALS, *wanted_dofs)
            )
        turbine, added_dofs = with_locked_dofs(
            turbine, model.structure, (*PLATFORM_DOFS, *wanted_dofs)
        )

        # The user is told which of the wanted DOFs the linearisation did not have.
        missing = [dof for dof in wanted_dofs if dof in (*point.locked, *added_dofs)]
        if model.equivalent_structure and set(added_dofs) & set(TOWER_MODES):
            raise ModelError(
                f"{point.matrices.source} lacks {', '.join(missing)}; remove the tower modes among"
                f" these from DOFs, or {NAME_ELASTODYN}"
            )
        if missing:
            notes = (*notes, _missing_motions(point.matrices, missing))
        return replace(point, matrices=turbine, notes=notes)


def _missing_motions(turbine: TurbineMatrices, dofs: Sequence[str]) -> Alert:
    """Return a note on the motions that were not linearised; in wind it is a warning."""
    names, files = ", ".join(dofs), (turbine.source,)
    if turbine.wind_speed == 0:
        text = f"The linearisation lacks {names}, so their equations come from the structure"
        return note(text, files=files)
    motions = tuple(f"Ptfm{dof.capitalize()}" for dof in dofs if dof in PLATFORM_DOFS)
    return Alert(
        severity=WARNING,
        code="missing_motions",
        kind="in_wind",
        message=f"The responses in {names} can be wrong by a factor of ten or more, because the"
        " linearisation lacks these motions. Their equations come from the structure, without"
        " aerodynamic damping or loads.",
        remedy="Linearise with these degrees of freedom, or set TurbineModel to blades.",
        files=files,
        effect=_MISSING_MOTION_EFFECT if motions else None,
        channels=motions,
    )


def with_structure(
    turbine: TurbineMatrices, old: TurbineStructure, new: TurbineStructure
) -> TurbineMatrices:
    """Return turbine matrices with the terms of the `old` structure replaced by the `new` one's.

    Both structures are linearised at the tower deflection in `turbine.point`, the displacement
    about which the matrices hold.
    """
    modes = [dof for dof in turbine.dofs if dof in TOWER_MODES]
    deflection = [turbine.point[turbine.dofs.index(mode)] for mode in modes]
    before, after = (
        widen(turbine_contribution(structural_matrices(structure, modes, deflection)), turbine.dofs)
        for structure in (old, new)
    )
    stiffness_change = after.stiffness - before.stiffness
    # The structural forces hold at zero platform offset, and are extrapolated to the turbine's.
    force_change = after.force - before.force - stiffness_change @ (turbine.point - before.point)
    return replace(
        turbine,
        mass=turbine.mass + after.mass - before.mass,
        damping=turbine.damping + after.damping - before.damping,
        stiffness=turbine.stiffness + stiffness_change,
        force=turbine.force + force_change,
    )


def with_locked_dofs(
    turbine: TurbineMatrices, structure: TurbineStructure, dofs: Sequence[str]
) -> tuple[TurbineMatrices, list[str]]:
    """Add the platform motions and tower modes among `dofs` that a linearisation lacks.

    Their rows and columns are those of the parked turbine, so they have no aerodynamic damping.

    Returns
    -------
    turbine : TurbineMatrices
    missing : list of str
        The degrees of freedom that were added.
    """
    structural_dofs = [d for d in PLATFORM_DOFS + TOWER_MODES if d in (*dofs, *turbine.dofs)]
    missing = [d for d in structural_dofs if d not in turbine.dofs]
    if not missing:
        return turbine, []

    # The tower keeps its known deflections; the missing modes bend under the weight alone.
    modes = tuple(d for d in structural_dofs if d in TOWER_MODES)
    deflections = dict(zip(turbine.dofs, turbine.point, strict=True))
    unloaded = structural_matrices(structure, modes)
    under_weight = dict(zip(unloaded.dofs, unloaded.point, strict=True))
    parked = structural_matrices(
        structure, modes, [deflections.get(m, under_weight[m]) for m in modes]
    )

    # Terms among the linearised DOFs are kept; all others come from the parked structure.
    names = tuple(dict.fromkeys((*structural_dofs, *turbine.dofs)))
    structural = widen(turbine_contribution(parked), names)
    extended = turbine.with_dofs(names)
    known = np.isin(names, turbine.dofs)
    masks = dict.fromkeys(("mass", "damping", "stiffness"), np.outer(known, known))
    masks |= {"force": known, "point": known}
    values = {
        name: np.where(mask, getattr(extended, name), getattr(structural, name))
        for name, mask in masks.items()
    }
    return replace(extended, **values), missing
