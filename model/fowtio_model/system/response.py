"""The forces on a floating turbine at an operating point, and its response to waves and wind.

Theory: docs/theory/floater.md#equation-of-motion
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

import numpy as np

from fowtio_model.dynamics import solve as solver
from fowtio_model.dynamics.dofs import PLATFORM, Dofs, reindex
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import Force, ForceChannels
from fowtio_model.dynamics.settings import Settings
from fowtio_model.hydro.drag.drift_damping import DriftDrag
from fowtio_model.hydro.drag.forces import (
    DragCoefficients,
    DriftDamping,
    MeanDrag,
    MorisonDrag,
    SplashZoneDrag,
    ThirdOrderDrag,
)
from fowtio_model.hydro.drag.linearisation import DRAG_MODELS, linear_drag_model
from fowtio_model.hydro.forces import SecondOrderWaves
from fowtio_model.mooring.channels import solved_tensions
from fowtio_model.mooring.dynamic import LineResponse
from fowtio_model.mooring.line_force import DynamicMooring
from fowtio_model.mooring.quasi_static import MeanRestoring, QuasiStaticMooring
from fowtio_model.mooring.yaw_moment import SecondOrderYaw
from fowtio_model.system.assemble import MeanPosition, System, check_restrained, to_platform
from fowtio_model.turbine.control.forces import TurbulentWind

LINE_TOLERANCE = 0.02  # of σ or the DEL of a tension; see validation/scripts/line_frequencies.py
_ABOVE = " above "  # in the name of a force, before the cut-off frequency of its filter


@dataclass(frozen=True, eq=False, kw_only=True, repr=False)
class Response(solver.Solution):
    """The `Solution` of a floating turbine, with typed access to the results of its forces.

    Attributes
    ----------
    line_numbers : tuple of int
        Numbers of the mooring lines in the names of their channels; empty if they count from 1.
    """

    line_numbers: tuple[int, ...] = ()

    @property
    def mooring_dofs(self) -> Dofs:
        """The degrees of freedom of the mooring forces, including those that are locked."""
        return PLATFORM.dofs

    @property
    def drag_damping(self) -> np.ndarray:
        """Linearised drag damping (..., 6, 6) of the platform."""
        none = np.zeros((*self.offset.shape[:-1], *[len(PLATFORM.dofs)] * 2))
        names = (name for name in self.forces if name.partition(_ABOVE)[0] == MorisonDrag.name)
        return sum((self.forces[name] for name in names), none)

    @property
    def restoring(self) -> MeanRestoring | None:
        """Mooring loads averaged over the motion; None without moorings."""
        return self.forces.get(QuasiStaticMooring.name)

    @property
    def lines(self) -> LineResponse | None:
        """Dynamic part of the mooring loads; None for quasi-static lines."""
        return self.forces.get(DynamicMooring.name)

    @property
    def force_channels(self) -> list[ForceChannels]:
        """The channels that the iterated forces give."""
        if self.restoring is None:
            return []
        return [solved_tensions(self.restoring, self.lines, self.mooring_dofs, self.line_numbers)]

    @property
    def unresolved_lines(self) -> np.ndarray:
        """Whether (...) the interpolation of dynamic lines errs by more than `LINE_TOLERANCE`."""
        error = np.zeros(self.offset.shape[:-1]) if self.lines is None else self.lines.error
        return error > LINE_TOLERANCE

    @property
    def drift_drag(self) -> DriftDrag | None:
        """Contribution of drag to the difference-frequency QTF; None without slow drift."""
        return self.forces.get(DriftDamping.name)


def system_forces(
    system: System, mean: MeanPosition, drag: str, *, resolved_lines: bool = False
) -> list[Force]:
    """Return all forces on a floating turbine, for a drag model of `DRAG_MODELS`.

    With `resolved_lines`, dynamic mooring lines are solved at all frequencies, not interpolated.
    """
    if drag not in DRAG_MODELS:
        raise ValueError(f"drag model {drag!r} is none of {', '.join(DRAG_MODELS)}")
    forces = [*system.linear_forces, SecondOrderWaves(), *system.user_forces]
    if system.wind_inputs.any():
        dofs = system.linear_turbine.dofs  # idle rotor signals have no wind loads
        forces.append(TurbulentWind(reindex(system.wind_inputs, system.dofs, dofs), dofs))
    if drag != "none" and (system.drag.factor.any() or system.quadratic_damping.any()):
        forces += drag_forces(system, drag)
    if system.mooring is not None:
        forces.append(QuasiStaticMooring(system.mooring))
        if system.mooring.dynamics:
            rest = to_platform(system, mean.offset)
            forces.append(DynamicMooring(system.mooring, rest, resolved=resolved_lines))
        if drag == "third_order" and _is_held_down(mean, system):
            forces.append(SecondOrderYaw(QuasiStaticMooring(system.mooring)))
    return forces


def water_forces(forces: Iterable[Force]) -> list[str]:
    """Return the names of the forces of drag and second-order waves among the `system_forces`."""
    kinds = (MorisonDrag, MeanDrag, ThirdOrderDrag, DriftDamping, SplashZoneDrag, SecondOrderWaves)
    # The drag of a user's further body acts on other DOFs, and is no load on the hull.
    return [f.name for f in forces if isinstance(f, kinds) and f.dofs == PLATFORM.dofs]


def _is_held_down(mean: MeanPosition, system: System) -> bool:
    """Whether the lines are stiffer in heave than the waterplane, and so carry the wave loads."""
    lines, waterplane = mean.mooring, system.hydro.hydrostatic_stiffness
    return lines is not None and waterplane is not None and lines.stiffness[2, 2] > waterplane[2, 2]


def drag_forces(system: System, drag: str) -> Iterator[Force]:
    """Yield the forces that make up the viscous drag, for a drag model of `DRAG_MODELS`.

    Members whose velocity is high-pass filtered get separate forces for each cut-off frequency.
    They have neither a mean drag due to the current nor drift damping.

    The drift damping includes terms of two other forces. Only this function knows whether it is
    present, and tells these forces.
    """
    third_order = drag == "third_order"
    has_unfiltered_drag = bool((system.drag.cutoff == 0).any() or system.quadratic_damping.any())
    has_drift_damping = third_order and has_unfiltered_drag
    for cutoff in sorted({0.0, *system.drag.cutoff}):
        unfiltered = cutoff == 0
        morison = platform_drag(system, linear_drag_model(drag), cutoff)
        suffix = morison.name.removeprefix(MorisonDrag.name)  # names the cut-off, if there is one
        yield morison
        if system.hull is not None:  # the section loads of an elastic hull need the coefficients
            yield DragCoefficients(morison)
        if (system.current is not None and unfiltered) or morison.members.one_sided.any():
            yield MeanDrag(morison, MeanDrag.name + suffix)

        has_drag = len(morison.members) > 0 or system.quadratic_damping.any()
        is_damping_drift = has_drift_damping and unfiltered
        if third_order and has_drag:
            name = ThirdOrderDrag.name + suffix
            yield ThirdOrderDrag(morison, name, beside_drift_damping=is_damping_drift)
        if is_damping_drift:
            yield DriftDamping(morison, system.surface_drag)
    if third_order and system.surface_drag is not None:
        yield SplashZoneDrag(system.surface_drag, beside_drift_damping=has_drift_damping)


def platform_drag(system: System, model: str = "relative", cutoff: float = 0.0) -> MorisonDrag:
    """Return the Morison drag of the members whose velocity filter has one cut-off [rad/s].

    A cut-off of zero selects the unfiltered members, and includes the additional quadratic damping.
    """
    chosen = system.drag.cutoff == cutoff
    return MorisonDrag(
        system.drag.take(chosen),
        system.hydro.depth,
        name=MorisonDrag.name + (f"{_ABOVE}{cutoff / (2 * np.pi):.9g} Hz" if cutoff else ""),
        gravity=system.hydro.gravity,
        current=None if system.current is None else system.current[chosen],
        quadratic_damping=None if cutoff else system.quadratic_damping,
        quadratic_motion=None if cutoff else system.quadratic_motion,
        model=model,
        doppler=system.doppler,
    )


def solve(
    system: System,
    mean: MeanPosition,
    excitation: Excitation,
    settings: Settings = Settings(),
    *,
    drag: str = "relative",
) -> Response:
    """Return the response to one load case, or to many with a leading axis.

    Parameters
    ----------
    system : System
        The assembled model.
    mean : MeanPosition
        Its static equilibrium in still water.
    excitation : Excitation
        Spectra of waves and wind.
    settings : Settings
        Numerical settings of the iteration and of the dynamic lines.
    drag : str
        A model of `MorisonDrag`; "third_order" adds `ThirdOrderDrag`, `DriftDamping` and the
        `SecondOrderYaw` of taut lines to "relative", and "none" omits drag.

    Raises
    ------
    ValueError
        The drag model is unknown, a heading lies outside the data, or there is no equilibrium.
    """
    if excitation.mean_force is not None:
        check_restrained(system, mean.stiffness, excitation.mean_force)
    forces = system_forces(system, mean, drag, resolved_lines=settings.resolved_lines)
    reported = [force.name for force in system.forces_on_tower]
    reported += water_forces(forces) if system.reports_water else []
    solution = solver.solve(
        forces, excitation, settings, dofs=system.dofs, position=mean.offset, reported=reported
    )
    return Response(**vars(solution))
