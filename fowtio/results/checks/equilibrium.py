"""Checks of the mean position and of the natural modes."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.alerts import ERROR, INFO, WARNING
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.report.quantities import dof_label
from fowtio.results.checks.hull import basin_scale, cube_side, draft
from fowtio.results.checks.registry import Finding, check
from fowtio.study.building.source import source_of
from model.conventions import PLATFORM_DOFS, dof_unit
from model.dynamics.equilibrium import static_terms
from model.dynamics.modes import leading_dof
from model.mooring.network import at_water_level
from model.mooring.quasi_static import QuasiStaticMooring
from model.system.limit_cycle import limit_amplitude
from model.turbine.control.response import THRUST
from model.turbine.structure.kinematics import ROTOR_DOFS
from model.turbine.structure.tower import TOWER_MODES

STALL_REMEDY = (
    "Stalled blades drive this mode, and the steady polars of a parked or idling rotor can "
    "overstate that. Simulate the load case in OpenFAST with unsteady aerofoils: restore UA_Mod "
    "in the Aero.dat that fowtio openfast writes."
)

# These are fractions of the buoyancy. The turbine is 4 to 15 % of a floater's weight.
_LARGE_IMBALANCE = 0.04  # the whole turbine may be missing
_GROSS_IMBALANCE = 0.25  # beyond any active ballast; that of NAUTILUS moves 5 %
_GROSS_WITH_TENDONS = 0.15  # half of a usual pretension


@check(
    "point",
    "balance",
    "Unless this is intended, check for a mass that is missing or counted twice.",
)
def _balance(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report if weight and moorings differ from the buoyancy at rest by more than 1 %.

    Ballast can adjust that much. With tendons the limit is 3 %, a tenth of a usual pretension.

    A finding pairs its text with a severity, or with a relative effect from which the severity
    follows. The effect of a small imbalance is the relative change of the draft, because the
    hydrodynamic coefficients hold for the original draft.
    """
    system, hydro = point.system, point.system.hydro
    if "heave" not in system.dofs or "heave" in system.constrained or not hydro.volume:
        return

    net_force, heave_stiffness = _heave_at_rest(point)
    fraction = net_force / (hydro.density * hydro.gravity * hydro.volume)
    hydrostatic_heave = np.asarray(hydro.hydrostatic_stiffness)[2, 2]
    has_tendons = heave_stiffness > 2 * hydrostatic_heave
    allowance = 3 if has_tendons else 1  # tendons take up an imbalance with little motion
    if abs(fraction) <= 0.01 * allowance:
        return

    text = (
        f"Weight and moorings differ from the buoyancy at rest by {100 * abs(fraction):.0f} %,"
        f" so the floater {'rises' if fraction > 0 else 'sinks'}"
    )
    if has_tendons:
        yield ERROR if abs(fraction) > _GROSS_WITH_TENDONS else WARNING, f"{text}."
        return
    rise = abs(net_force / heave_stiffness)
    rank: str | float = rise / draft(model)
    if abs(fraction) > _LARGE_IMBALANCE:
        submerges_tower = fraction < 0 and 0 < model.tower.base_height < rise
        rank = ERROR if abs(fraction) > _GROSS_IMBALANCE or submerges_tower else WARNING
    yield rank, f"{text} by {rise:.2g} m. The model keeps the waterplane of the design draft."


def _heave_at_rest(point: OperatingPoint) -> tuple[float, float]:
    """Return the net upward force [N] and the heave stiffness [N/m] at zero platform offset."""
    system = point.system
    # The platform is put at rest, because its mean heave includes the set-down by the moorings.
    heave = system.dofs.index("heave")
    offset = point.mean.offset.copy()
    offset[system.platform] = 0.0
    forces = [system.constant, *system.user_forces]
    if system.mooring is not None:  # a floater is in balance at the water level of its design
        mooring = at_water_level(system.mooring, -point.operation.water_level)
        forces.append(QuasiStaticMooring(mooring))
    loads, (stiffness,) = static_terms(forces, system.dofs, offset[None])
    net_force = loads[:, 0, heave].sum()  # the axes are force, position and DOF
    return net_force, stiffness[heave, heave]


@check("point", "offset", "Check masses, moorings and thrust; the model is linear.")
def _offset(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report a mean tilt, heave, horizontal offset or yaw that is large for a linear model.

    A heave beyond a tenth of the draft changes the water-plane area and the displaced volume.
    Angles beyond 10° are no longer small rotations.
    """
    offset = dict(zip(point.system.dofs, point.mean.offset, strict=True))
    where = point.label.lower()
    tilt = np.degrees(np.hypot(offset.get("roll", 0.0), offset.get("pitch", 0.0)))
    if tilt > 10:
        severity = ERROR if tilt > 30 else WARNING
        yield severity, f"The mean tilt is {tilt:.1f}° ({where})."

    depth, keel = model.depth, draft(model)
    # The origin may lie beside the centre of the waterplane, and then rises with the tilt.
    restoring = np.asarray(model.hydro.hydrostatic_stiffness)[2]
    heave = offset.get("heave", 0.0)
    if restoring[2] > 0:
        heave += restoring[3:5] @ [offset.get("roll", 0.0), offset.get("pitch", 0.0)] / restoring[2]
    if keel > 0 and abs(heave) > 0.1 * keel:
        severity = ERROR if abs(heave) > 0.5 * keel else WARNING
        yield severity, f"The mean heave is {heave:.2f} m with a draft of {keel:.3g} m ({where})."

    drift = np.hypot(offset.get("surge", 0.0), offset.get("sway", 0.0))
    if drift > 0.2 * depth:
        severity = ERROR if drift > depth else WARNING
        yield (
            severity,
            (
                f"The mean offset is {drift:.1f} m, {100 * drift / depth:.0f} % of the depth"
                f" ({where})."
            ),
        )
    if (turn := abs(np.degrees(offset.get("yaw", 0.0)))) > 10:
        yield f"The mean yaw (PtfmYaw) is {turn:.1f}° ({where})."


_PERIODS: dict[str, tuple[float, float]] = {
    "surge": (20, 600),
    "sway": (20, 600),
    "heave": (1, 60),
    "roll": (1, 100),
    "pitch": (1, 100),
    "yaw": (2, 600),
    "tower_fa1": (0.8, 10.0),  # floating: 0.35 to 0.8 Hz for 5 to 22 MW
}
"""Natural periods [s] of floaters after DNV-RP-C205, table 7-1 (heave and tilt of tension-leg
platforms below 5 s, heave up to 50 s, tilt up to 90 s), and of the reference floaters (surge 60 to
285 s, yaw from 8 s).
"""


@check("point", "natural_period", "Check masses, stiffness and moorings.")
def _natural_periods(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report natural periods outside the usual ranges, which are Froude-scaled for a basin."""
    where = point.label.lower()
    for name, omega in zip(point.modes.names, point.modes.frequency, strict=True):
        low, high = _PERIODS.get(name, (0, np.inf))
        low, high = np.sqrt(basin_scale(model)) * np.array([low, high])
        if name in _PERIODS and not omega > 0:
            yield f"No stiffness restores {dof_label(name).lower()} ({where})."
        elif name in _PERIODS and not low < 2 * np.pi / omega < high:
            yield (
                f"The natural period in {dof_label(name).lower()} is {2 * np.pi / omega:.3g} s; "
                f"floating turbines have {low:.3g} to {high:.3g} s ({where})."
            )


@check(
    "lowest_wind",
    "published_period",
    "Check mass and stiffness of this mode, and its row in table PUBLISHED PERIODS.",
)
def _published(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report natural periods that differ from the study's published ones by more than 10 %.

    The reference studies are within 8 % of what is published, which holds without wind.
    """
    source = source_of(model)
    if source is None or point.wind_speed > 0:
        return
    modes = point.modes
    for name, period in source.study.published:
        if name not in modes.names:
            yield INFO, f"The published natural period in {name} matches no mode of the model."
            continue
        k = modes.names.index(name)
        ours = 2 * np.pi / modes.frequency[k]
        if not np.isfinite(ours) or abs(ours / period - 1) <= 0.1:
            continue
        # The publication may be a linearisation without radiation memory, so the period with the
        # added mass at infinite frequency is accepted too.
        if abs(2 * np.pi / modes.frequency_infinite[k] / period - 1) > 0.1:
            yield f"The natural period in {name} is {ours:.4g} s, the published one {period:g} s."


@check(
    "point",
    "damping",
    "Only drag limits this motion. If it is large, check the damping of the hull and, in"
    " operation, the controller's gains and floating feedback.",
)
def _damping(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report modes of platform and tower whose damping without drag is negative or very high.

    A motion that drag bounds at a small amplitude is a note; each load case is checked again.

    Near rated wind speed, usual controllers give surge a negative damping. Drag limits that motion
    in any sea, and the results agree with OpenFAST. A negative damping of platform pitch is a fault
    of the tuning.
    """
    where = point.label.lower()
    modes = point.modes
    for name, omega, ratio in zip(modes.names, modes.frequency, modes.damping_ratio, strict=True):
        if ratio < -0.001 and not is_rotor_mode(name):
            severity = ERROR if ratio < -0.1 else WARNING if ratio < -0.01 else INFO
            if small_limit_cycle(point, name) is not None:
                severity = INFO
            cause = f"{dof_label(name)} is unstable"
            # If the wind explains the instability, the message says how.
            if name == "roll" and point.wind_speed > 0:
                cause = "The thrust, which rotates with the platform, destabilises roll"
            elif _thrust_drives(point, omega):
                # At this frequency, the controlled thrust grows as the hub moves downwind.
                cause = f"The controller destabilises {dof_label(name).lower()}"
                severity = WARNING if ratio < -0.01 and name not in ("surge", "sway") else INFO
            text = f"{cause}: its damping is {100 * ratio:.1f} % without drag ({where})."
            # Stalled blades of a parked or idling rotor call for a remedy of their own.
            yield (severity, text, STALL_REMEDY) if stall_drives(point, name) else (severity, text)
        elif ratio > 0.6 and name in PLATFORM_DOFS and (name != "yaw" or point.wind_speed == 0):
            # a large rotor in wind damps the yaw of a slender hull as much
            text = f"{dof_label(name)} has a damping of {100 * ratio:.0f} % without drag ({where})."
            yield WARNING, text, "Check AddBLin in HydroDyn's file, linearisation and rotor table."


def small_limit_cycle(point: OperatingPoint, mode: str) -> float | None:
    """Return the amplitude [m, rad] to which drag limits an unstable mode; None if it is large."""
    amplitude = limit_amplitude(point.system, point.modes, point.modes.names.index(mode))
    small = np.radians(2) if dof_unit(mode) == "rad" else 0.1 * cube_side(point.system.hydro)
    return amplitude if amplitude < small else None


def is_rotor_mode(name: str) -> bool:
    """Return whether a mode belongs to blades, drivetrain or yaw bearing, which no drag damps."""
    return leading_dof(name) in ROTOR_DOFS


def stall_drives(point: OperatingPoint, mode: str) -> bool:
    """Return whether an unstable mode is a vibration of a parked or idling turbine in wind.

    Without a controller, its energy comes from blades whose lift falls with the angle of attack.
    """
    return point.system.linear_turbine.stalls and leading_dof(mode) in (*TOWER_MODES, *ROTOR_DOFS)


def _thrust_drives(point: OperatingPoint, omega: float) -> bool:
    """Whether the closed-loop thrust grows as the hub moves downwind, at omega [rad/s]."""
    if point.system.rotor is None:
        return False
    thrust = point.system.rotor.equations(np.array([omega]), ("surge",))[0]
    return bool(thrust[0, THRUST, 0].imag > 0)
