"""Checks of the responses to the load cases."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.alerts import ERROR, INFO, WARNING, Alert, require_plausible
from fowtio.analysis.linear_range import CAPSIZING_ANGLE, largest_angles, largest_offset
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.report.quantities import dof_label
from fowtio.results.checks.equilibrium import (
    STALL_REMEDY,
    is_rotor_mode,
    small_limit_cycle,
    stall_drives,
)
from fowtio.results.checks.hull import cube_side, draft
from fowtio.results.checks.registry import Finding, check
from fowtio.study.building.source import source_of
from fowtio_model.conventions import dof_unit
from fowtio_model.hydro.drag.forces import MorisonDrag
from fowtio_model.loads.channels import channel_transfer
from fowtio_model.loads.extremes import (
    exceedance,
    gaussian_amplitude,
    hermite_ratio,
    peak_factor,
    upcrossing_rate,
)
from fowtio_model.loads.fatigue import stress_moments
from fowtio_model.loads.point_channels import air_gap_outputs
from fowtio_model.loads.statistics import Statistics
from fowtio_model.mooring.channels import upper_tensions
from fowtio_model.mooring.system import MooringSystem
from fowtio_model.system.closed_loop import PASS_TOLERANCE
from fowtio_model.system.limit_cycle import drag_damping_ratio
from fowtio_model.system.response import Response

DAMPING_MARGIN = 0.003
"""Damping ratio within which the sign is uncertain: a hundredth of the damping that the wind gives
pitch and yaw (up to 0.36 for a 15 MW spar). The slopes of rotor tables are not known better.
"""
SLACK_PROBABILITY = 0.05
_CERTAIN_DRAG = 0.5  # part of its first-order estimate that the damping due to drag surely reaches


@check("loads", "unstable", "Check the damping.", severity=ERROR)
def _unstable(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report modes that are unstable even with the drag of the load case.

    Drag limits an unstable motion; a small limit cycle is negligible in waves. A mode that hardly
    grows within the duration of the load case leaves the other statistics valid too.
    """
    for name, ratio, text in _unstable_modes(item.point, item.response, item.case.name):
        if is_rotor_mode(name):  # reported for the operating point
            continue
        remedy = _more_damping(item.point, name)
        if (amplitude := small_limit_cycle(item.point, name)) is not None:
            is_rotation = dof_unit(name) == "rad"
            size = f"{np.degrees(amplitude):.2g}°" if is_rotation else f"{amplitude:.2g} m"
            text = f"{text} Drag limits its amplitude to {size}."
            if ratio > -DAMPING_MARGIN:
                yield Finding(
                    name,
                    text,
                    severity=INFO,
                    size=-ratio,
                    remedy="This damping is within the accuracy of the aerodynamic model.",
                )
            else:
                yield Finding(name, text, severity=WARNING, size=-ratio, remedy=remedy)
        elif (growth := _growth(item, name, ratio)) < 1:
            duration = item.settings.duration
            slowly = f"A disturbance grows by {100 * np.expm1(growth):.2g} % in {duration:g} s."
            yield Finding(name, f"{text} {slowly}", severity=WARNING, size=-ratio, remedy=remedy)
        else:
            yield Finding(name, text, size=-ratio, remedy=remedy)


def _growth(item: CaseSolution, mode: str, ratio: float) -> float:
    """Return the logarithm of the factor by which an unstable mode grows within the duration."""
    modes = item.point.modes
    omega = modes.frequency[modes.names.index(mode)]
    # A divergence has no frequency that would tell its rate.
    return -ratio * omega * item.settings.duration if ratio > -DAMPING_MARGIN else np.inf


def _more_damping(point: OperatingPoint, mode: str) -> str:
    """Return the remedy for a mode with negative damping.

    Thrust turns with the platform's yaw and then pushes sideways, which drives roll where yaw is
    soft.
    """
    if stall_drives(point, mode):
        return STALL_REMEDY
    if mode == "roll" and point.wind_speed > 0:
        return (
            "The thrust rotates with the platform and destabilises roll. Increase the yaw"
            " stiffness of the moorings (delta of a hull file or AddCLin), or"
            " add damping (AddBLin)."
        )
    if point.controlled is not None:
        cause = "gains and floating feedback of the controller"
    elif point.system.linear_turbine.stalls:
        cause = "the yaw error and the blade pitch, because the wind drives this motion"
    elif point.subtracted_parts:
        cause = "the linearisation"
    else:
        cause = "the rotor table, if there is wind"
    return f"Check the drag and damping of the hull (members, AddBQuad, AddBLin), and {cause}."


def require_stable(point: OperatingPoint, response: Response, case_name: str) -> None:
    """Raise CheckError if a mode has negative damping, unless quadratic drag keeps it small."""
    drag_acts = np.any(response.drag_damping) or MorisonDrag.name in response.forces
    require_plausible(
        Alert(
            severity=ERROR,
            code="unstable",
            kind=name,
            message=text,
            remedy=_more_damping(point, name),
            states=(case_name,),
            size=-ratio,
        )
        for name, ratio, text in _unstable_modes(point, response, case_name)
        if is_rotor_mode(name) or not drag_acts or small_limit_cycle(point, name) is None
    )


def _unstable_modes(
    point: OperatingPoint, response: Response, case_name: str
) -> Iterator[tuple[str, float, str]]:
    """Yield the name, damping ratio and a message for each mode that is unstable despite drag.

    The drag is the linearised one of the `response` to the load case named `case_name`.
    """
    ratios = point.modes.damping_ratio
    doubtful = np.flatnonzero(ratios < -1e-4).tolist()  # drag only dissipates energy
    damping = response.drag_damping
    drag_ratios = [drag_damping_ratio(point.system, point.modes, k, damping) for k in doubtful]
    # The modes need not be solved again if the estimated drag clearly stabilises them all.
    if np.all(ratios[doubtful] + _CERTAIN_DRAG * np.array(drag_ratios) > 0):
        return
    modes = point.modes_with_drag(response)
    drag = "drag included" if has_drag(point) else "and the hull has no drag"
    for name, ratio in zip(modes.names, modes.damping_ratio, strict=True):
        if ratio < -1e-4:
            text = f"{dof_label(name)} is unstable in {case_name!r}"
            yield (name, ratio, f"{text}: its damping is {100 * ratio:.2g} % of critical, {drag}.")


def has_drag(point: OperatingPoint) -> bool:
    """Return whether members or AddBQuad give the hull a quadratic drag."""
    return bool(len(point.system.drag) or np.any(point.system.quadratic_damping))


@check(
    "loads",
    "rotor_convergence",
    "Check the controller's gains, and compare the load case with fowtio openfast.",
)
def _rotor_convergence(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report if the iteration between rotor simulation and floater has not converged.

    The passes do not converge if the controller drives a strong limit cycle.
    """
    rotor = item.rotor_simulation
    if rotor is not None and not rotor.residual < PASS_TOLERANCE:
        yield Finding(
            "passes",
            f"The fore-aft responses in {item.case.name!r} are uncertain, because the iteration"
            " between the rotor's simulation and the floater did not converge in"
            f" {rotor.passes} passes. Its residual is {rotor.residual:.2g}, and the"
            f" tolerance is {PASS_TOLERANCE:g}.",
            size=rotor.residual,
        )


SHUTDOWN = 1.2
"""Of the rated speed, as ROSCO's toolbox sets SD_MaxGenSpd (DISCON_dict in utilities.py)."""


def stated_shutdown_speed(model: Model) -> float | None:
    """Return the rotor speed [rad/s] of a shutdown in the controller's input file (DISCON)."""
    source = source_of(model)
    servodyn = source.deck.servodyn if source and source.deck else None
    discon = servodyn.discon if servodyn else None
    return discon.shutdown_speed if discon else None


def shutdown_speed(model: Model, rated: float) -> float:
    """Return the rotor speed [rad/s] at which a turbine with a rated speed [rad/s] shuts down."""
    return stated_shutdown_speed(model) or SHUTDOWN * rated


@check(
    "loads", "overspeed", "Check the gains of the controller, or find better ones with fowtio tune."
)
def _overspeed(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report an expected maximum rotor speed above that at which the turbine shuts down.

    A shutdown changes the loads, and is not modelled.
    """
    if item.rotor_simulation is None or item.point.controlled is None:
        return
    rated = item.point.controlled.rotor_and_controller.controller.torque.rated_speed
    limit = shutdown_speed(model, rated)
    highest = float(item.statistics.maximum[item.statistics.index("RotSpeed")])
    if highest > limit:
        rpm = 30 / np.pi
        origin = "according to the controller's file"
        if not stated_shutdown_speed(model):
            origin = f"which is taken as {SHUTDOWN:g} times the rated speed"
        yield Finding(
            "shutdown",
            f"The turbine would probably shut down in {item.case.name!r}, and the loads of a"
            " shutdown are not included. The rotor is expected to"
            f" reach {highest * rpm:.3g} rpm, or {highest / rated:.2f} times its rated speed. The"
            f" limit is {limit * rpm:.3g} rpm, {origin}.",
            size=highest,
        )


@check("loads", "large_motion", "Check the moorings, the stability and the sea state.", ERROR)
def _impossible_motions(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report expected maxima of heel, yaw, offset and heave that no model of fowtio follows."""
    largest, case_name = item.largest, item.case.name
    invalid = f"The results of {case_name!r} are not valid, because"
    for label, angle in largest_angles(item).items():
        if angle > CAPSIZING_ANGLE:
            text = f"{invalid} the floater reaches a {label} of {angle:.0f}°."
            yield Finding(label, text, size=angle)
    if (offset := largest_offset(item.largest)) > model.depth:
        text = f"{invalid} the expected maximum offset of {offset:.0f} m exceeds the water depth."
        yield Finding("distance", text, size=offset)
    size = max(draft(model), cube_side(model.hydro))
    if (heave := largest.get("PtfmHeave", 0.0)) > size:
        text = (
            f"{invalid} the expected maximum heave of {heave:.0f} m exceeds the size of the hull."
        )
        yield Finding("heave", text, size=heave)


@check("loads", "air_gap", "Raise the tower base, or check this sea with a nonlinear model.")
def _air_gap(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report wave crests that reach the tower base, and troughs that expose the keel.

    Both follow from the wave elevation relative to the moving hull, at the tower axis.
    """
    response, dofs = item.response, item.response.dofs
    if "heave" not in dofs:
        return

    excitation = response.excitation
    at_tower = air_gap_outputs(item.point.system, item.point.mean, model.reference_point[None])
    (to_inputs,) = channel_transfer(at_tower, response)  # the wave headings, then the wind
    transfer = to_inputs[: len(excitation.heading)]
    spectra = np.abs(transfer) ** 2 * excitation.wave_spectrum
    m0, _, m2, _ = stress_moments(spectra.sum(axis=0), excitation.omega)
    # The expected largest relative crest; the deepest trough has the same size.
    crest = float(np.sqrt(m0) * peak_factor(upcrossing_rate(m0, m2), item.settings.duration))

    mean_rise = -float(at_tower.mean[0])  # the relative elevation falls as the hull rises
    height = model.tower.base_height + mean_rise
    keel = draft(model) - mean_rise
    case_name = item.case.name
    # A tower base less than 1 m above the water stands for the whole platform, and is not checked.
    # The Froude scale is this height [m]: 1 at full scale, and less for a basin model.
    if crest > height > model.froude_scale:
        yield Finding(
            "crest",
            f"The loads of {case_name!r} lack the impact of waves on the tower. The highest crest"
            f" is expected {crest:.1f} m above the hull's mean waterline, but the tower base is"
            f" only {height:.1f} m above it.",
            size=crest - height,
        )
    if 0 < keel < crest:
        yield Finding(
            "keel",
            f"The loads of {case_name!r} lack slamming, although the keel leaves the water. The"
            f" keel is {keel:.1f} m deep, and the deepest trough relative to the hull is expected"
            f" at {crest:.1f} m.",
            size=crest - keel,
            remedy="Increase the draft, or check this sea with a nonlinear model.",
        )


@check("loads", "slack_line", "Check the snap loads with fowtio openfast.")
def _slack_lines(model: Model, item: CaseSolution) -> Iterator[Finding]:
    if model.mooring is not None:
        yield from slack_lines(item.linear_statistics, model.mooring, item.case.name)


def slack_lines(s: Statistics, mooring: MooringSystem, case_name: str) -> Iterator[Finding]:
    """Report the line that is most likely to go slack, given the statistics `s`.

    It is reported if the probability exceeds 5 %, which is worth a simulation.
    """
    if (ratios := slack_ratios(s, mooring)).max(initial=0.0) > 1:
        worst = int(ratios.argmax())
        amplitude, rate = _slack_amplitudes(s, mooring)
        chance = exceedance(amplitude, mean=0.0, std=1.0, rate=rate, duration=s.duration)
        yield Finding(
            "slack",
            f"The tension of line {mooring.line_names[worst]} lacks possible snap loads."
            f" The line goes slack in {case_name!r} with a probability of"
            f" {100 * chance[worst]:.0f} % within {s.duration:g} s.",
            size=chance[worst],
            channels=[upper_tensions(mooring, s.names)[worst]],
        )


def slack_ratios(s: Statistics, mooring: MooringSystem | None) -> np.ndarray:
    """Return the amplitude of each tension (lines,) with a probability of 5 %, over its mean."""
    amplitude, rate = _slack_amplitudes(s, mooring)
    crossings = rate * s.duration / -np.log(1 - SLACK_PROBABILITY)
    return np.sqrt(2 * np.log(np.fmax(crossings, 1.0))) / np.fmax(amplitude, 1e-3)


def _slack_amplitudes(
    s: Statistics, mooring: MooringSystem | None
) -> tuple[np.ndarray, np.ndarray]:
    """Return the amplitudes (lines,) over σ at which lines go slack, and their cycle rates [Hz]."""
    lines = [s.index(name) for name in upper_tensions(mooring, s.names)]
    mean, std, period = s.mean[lines], s.std[lines], s.zero_crossing_period[lines]
    # A line goes slack when the amplitude of its tension exceeds the mean. That amplitude is
    # converted to the equally probable one of a Gaussian tension, as for the expected minimum.
    level = peak_factor(s.rate[lines], s.duration)
    lower_tail = hermite_ratio(level, -s.skewness[lines], s.kurtosis[lines])
    amplitude = gaussian_amplitude(np.maximum(mean, 0.0) / lower_tail, std, s.nonlinearity[lines])
    return amplitude / np.where(std > 0, std, 1.0), 1 / np.where(std > 0, period, np.inf)
