"""Checks of the mean position and of the natural modes."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.alerts import ERROR, INFO, WARNING
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.report.quantities import dof_label
from fowtio.results.checks.hull import cube_side, draft
from fowtio.results.checks.registry import Finding, check
from fowtio.study.building.source import source_of
from fowtio_model.conventions import PLATFORM_DOFS, dof_unit
from fowtio_model.dynamics.equilibrium import static_terms
from fowtio_model.dynamics.modes import leading_dof
from fowtio_model.mooring.network import at_water_level
from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.system.limit_cycle import limit_amplitude
from fowtio_model.turbine.control.response import THRUST
from fowtio_model.turbine.structure.kinematics import ROTOR_DOFS
from fowtio_model.turbine.structure.tower import TOWER_MODES

STALL_REMEDY = (
    "Stalled blades drive this mode, and the steady polars of a parked or idling rotor can "
    "overstate that. Simulate the load case with fowtio openfast, from a deck with unsteady "
    "aerofoils (UA_Mod)."
)

# These are fractions of the buoyancy. The turbine is 4 to 15 % of a floater's weight.
_LARGE_IMBALANCE = 0.04  # the whole turbine may be missing
_GROSS_IMBALANCE = 0.25  # beyond any active ballast; that of NAUTILUS moves 5 %
_GROSS_WITH_TENDONS = 0.15  # half of a usual pretension
IMBALANCE = 0.01
TENDON_IMBALANCE = 0.03

SMALL_ANGLE = 10.0  # degrees
SMALL_HEAVE = 0.1  # of the draft
SMALL_OFFSET = 0.2  # of the water depth
PUBLISHED_RTOL = 0.1
NEGATIVE_DAMPING, HIGH_DAMPING = -0.001, 0.6  # ratios


@check(
    "point",
    "balance",
    "Unless this is intended, check for a mass that is missing or counted twice.",
)
def _balance(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report if weight and moorings differ from the buoyancy at rest by more than 1 %.

    Ballast can adjust that much. With tendons the limit is 3 %, a tenth of a usual pretension.

    The effect of a small imbalance is the relative change of the draft, because the hydrodynamic
    coefficients hold for the original draft.
    """
    system, hydro = point.system, point.system.hydro
    if "heave" not in system.dofs or "heave" in system.constrained or not hydro.volume:
        return

    net_force, heave_stiffness = _heave_at_rest(point)
    fraction = net_force / (hydro.density * hydro.gravity * hydro.volume)
    hydrostatic_heave = np.asarray(hydro.hydrostatic_stiffness)[2, 2]
    has_tendons = heave_stiffness > 2 * hydrostatic_heave
    # Tendons take up an imbalance with little motion.
    if abs(fraction) <= (TENDON_IMBALANCE if has_tendons else IMBALANCE):
        return

    moves = "rises" if fraction > 0 else "sinks"
    cause = (
        "its weight and the pull of the moorings differ from its buoyancy at rest by"
        f" {100 * abs(fraction):.0f} %"
    )
    if has_tendons:
        severity = ERROR if abs(fraction) > _GROSS_WITH_TENDONS else WARNING
        text = f"The floater {moves} and the tendons' pretension changes, because {cause}."
        yield Finding("tendons", text, severity=severity, size=abs(fraction))
        return
    rise = abs(net_force / heave_stiffness)
    text = (
        f"The floater {moves} by {rise:.2g} m, because {cause}. The hydrodynamic forces remain"
        " those of the design draft."
    )
    if abs(fraction) > _LARGE_IMBALANCE:
        submerges_tower = fraction < 0 and 0 < model.tower.base_height < rise
        severity = ERROR if abs(fraction) > _GROSS_IMBALANCE or submerges_tower else WARNING
        yield Finding("draft", text, severity=severity, size=abs(fraction))
    else:
        yield Finding("draft", text, effect=rise / draft(model))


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


@check("point", "offset", "Check the masses, the moorings and the thrust.")
def _offset(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report a mean tilt, heave, horizontal offset or yaw that is large for a linear model.

    A heave beyond a tenth of the draft changes the water-plane area and the displaced volume.
    Angles beyond 10° are no longer small rotations.
    """
    offset = dict(zip(point.system.dofs, point.mean.offset, strict=True))
    where = point.conditions
    tilt = np.degrees(np.hypot(offset.get("roll", 0.0), offset.get("pitch", 0.0)))
    if tilt > SMALL_ANGLE:
        severity = ERROR if tilt > 30 else WARNING
        yield Finding(
            "tilt",
            f"The motions and loads {where} are uncertain, because the mean tilt is {tilt:.1f}°."
            " The model assumes small rotations, up to about 10°.",
            severity=severity,
            size=tilt,
        )

    depth, keel = model.depth, draft(model)
    # The origin may lie beside the centre of the waterplane, and then rises with the tilt.
    restoring = np.asarray(model.hydro.hydrostatic_stiffness)[2]
    heave = offset.get("heave", 0.0)
    if restoring[2] > 0:
        heave += restoring[3:5] @ [offset.get("roll", 0.0), offset.get("pitch", 0.0)] / restoring[2]
    if keel > 0 and abs(heave) > SMALL_HEAVE * keel:
        severity = ERROR if abs(heave) > 0.5 * keel else WARNING
        yield Finding(
            "heave",
            f"The hydrodynamic forces {where} are uncertain, because the mean heave is {heave:.2f}"
            f" m. They hold for the design draft of {keel:.3g} m.",
            severity=severity,
            size=abs(heave),
        )

    drift = np.hypot(offset.get("surge", 0.0), offset.get("sway", 0.0))
    if drift > SMALL_OFFSET * depth:
        severity = ERROR if drift > depth else WARNING
        yield Finding(
            "drift",
            f"The offsets and tensions {where} are uncertain, because the mean offset of"
            f" {drift:.1f} m is {100 * drift / depth:.0f} % of the water depth.",
            severity=severity,
            size=drift,
        )
    if (turn := abs(np.degrees(offset.get("yaw", 0.0)))) > SMALL_ANGLE:
        yield Finding(
            "yaw",
            f"The motions and loads {where} are uncertain, because the mean yaw (PtfmYaw) is"
            f" {turn:.1f}°. The model assumes small rotations, up to about 10°.",
            size=turn,
            channels=["PtfmYaw"],
        )


PERIODS: dict[str, tuple[float, float]] = {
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


@check("point", "natural_period", "Check the masses, the hydrostatic stiffness and the moorings.")
def _natural_periods(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report natural periods outside the usual ranges, which are Froude-scaled for a basin."""
    where = point.conditions
    for name, omega in zip(point.modes.names, point.modes.frequency, strict=True):
        low, high = PERIODS.get(name, (0, np.inf))
        low, high = model.time_scale * np.array([low, high])
        if name in PERIODS and not omega > 0:
            yield Finding(
                f"no_stiffness_in_{name}",
                f"The response in {dof_label(name).lower()} is not valid {where}, because no"
                " stiffness restores this motion.",
            )
        elif name in PERIODS and not low < 2 * np.pi / omega < high:
            yield Finding(
                name,
                f"The response in {dof_label(name).lower()} may be wrong, because its natural"
                f" period of {2 * np.pi / omega:.3g} s {where} is unusual. Floating turbines have"
                f" {low:.3g} to {high:.3g} s.",
            )


@check(
    "calm",
    "published_period",
    "Check mass and stiffness of this mode, and its row in table PUBLISHED PERIODS.",
)
def _published(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report natural periods that differ from the study's published ones by more than 10 %.

    The reference studies are within 8 % of what is published.
    """
    source = source_of(model)
    if source is None:
        return
    modes = point.modes
    for name, period in source.study.published:
        if name not in modes.names:
            yield Finding(
                f"no_mode_{name}",
                f"The published natural period in {name} is not compared, because the model has no"
                " mode of this name.",
                severity=INFO,
            )
            continue
        k = modes.names.index(name)
        ours = 2 * np.pi / modes.frequency[k]
        if not np.isfinite(ours) or abs(ours / period - 1) <= PUBLISHED_RTOL:
            continue
        # The publication may be a linearisation without radiation memory, so the period with the
        # added mass at infinite frequency is accepted too.
        if abs(2 * np.pi / modes.frequency_infinite[k] / period - 1) > PUBLISHED_RTOL:
            yield Finding(
                name,
                f"The model may not be the published floater: its natural period in {name} is"
                f" {ours:.4g} s, whereas the published period is {period:g} s.",
                size=abs(ours / period - 1),
            )


@check(
    "point",
    "damping",
    "Check the damping of the hull (AddBLin and the radiation damping). For an operating turbine,"
    " check the controller's gains and floating feedback too.",
)
def _damping(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report modes of platform and tower whose damping without drag is negative or very high.

    A motion that drag bounds at a small amplitude is a note; each load case is checked again.

    Near rated wind speed, usual controllers give surge a negative damping. Drag limits that motion
    in any sea, and the results agree with OpenFAST. A negative damping of platform pitch is a fault
    of the tuning.
    """
    where = point.conditions
    modes = point.modes
    for name, omega, ratio in zip(modes.names, modes.frequency, modes.damping_ratio, strict=True):
        if ratio < NEGATIVE_DAMPING and not is_rotor_mode(name):
            severity = ERROR if ratio < -0.1 else WARNING if ratio < -0.01 else INFO
            if small_limit_cycle(point, name) is not None:
                severity = INFO
            cause = ""
            if name == "roll" and point.wind_speed > 0:
                cause = " The cause is the thrust, which rotates with the platform."
            elif _thrust_drives(point, omega):
                cause = (
                    " The cause is the controller, which raises the thrust as the hub moves"
                    " downwind."
                )
                severity = WARNING if ratio < -0.01 and name not in ("surge", "sway") else INFO
            yield Finding(
                f"negative_in_{name}",
                f"{dof_label(name)} oscillates by itself {where}, until the drag of the hull limits"
                f" the amplitude. Without drag, its damping is {100 * ratio:.1f} % of"
                f" critical.{cause}",
                severity=severity,
                size=-ratio,
                remedy=STALL_REMEDY if stall_drives(point, name) else None,
            )
        elif (
            ratio > HIGH_DAMPING
            and name in PLATFORM_DOFS
            and (name != "yaw" or point.wind_speed == 0)
        ):
            # a large rotor in wind damps the yaw of a slender hull as much
            yield Finding(
                f"high_in_{name}",
                f"The response in {dof_label(name).lower()} may be too small {where}, because its"
                f" damping without drag is unusually high, at {100 * ratio:.0f} % of critical.",
                size=ratio,
                remedy="Check AddBLin in HydroDyn's file, the linearisations and the rotor table.",
            )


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
    if point.system.rotor_response is None:
        return False
    thrust = point.system.rotor_response.equations(np.array([omega]), ("surge",))[0]
    return bool(thrust[0, THRUST, 0].imag > 0)
