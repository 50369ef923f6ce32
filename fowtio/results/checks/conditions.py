"""Checks of sea, wind, water, operation of the rotor, and options."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.alerts import ERROR, INFO, WARNING
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.turbine.selection import is_aeroelastic, turbine_table
from fowtio.analysis.wind import shear_exponent
from fowtio.report.quantities import channel_phrase
from fowtio.results.checks.registry import Finding, check
from fowtio.study.building.source import source_of
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.excitation import wave_headings
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.current import current_velocity
from fowtio_model.environment.sea import breaking_height, directional_spectrum, wave_spectrum
from fowtio_model.hydro.coefficients import excitation_at, excitation_error, headings_cover
from fowtio_model.hydro.drag.elements import steady_drag
from fowtio_model.hydro.interpolation import within_headings
from fowtio_model.loads.statistics import CONSTANT_AMPLITUDE
from fowtio_model.turbine.aero.performance import RotorTable
from fowtio_model.turbine.control.schedule import RotorSchedule

WATER_DENSITIES = (990, 1050)  # kg/m³
LOOSE_TOLERANCE = 0.05  # of the iteration of the drag
UNEQUAL_TOWER = 0.05  # relative difference of the stiffness across the wind
HIGHEST_SEA = 20.0  # m of significant height at full scale
HEADING_RTOL = 0.05  # of a wave force
CUT_OUT = 27.0  # m/s
TIP_SPEEDS = (40, 130)  # m/s at full scale


@check("input", "constants", "Check WtrDens, AirDens and Gravity. OpenFAST's files use SI units.")
def _constants(model: Model) -> Iterator[Finding]:
    """Report an implausible water density, gravity or air density.

    Fresh water has 1000 kg/m³, the Dead Sea 1240; gravity at sea is 9.78 to 9.83 m/s².
    """
    if not WATER_DENSITIES[0] <= model.density <= WATER_DENSITIES[1]:
        severity = WARNING if 500 <= model.density <= 2000 else ERROR  # another unit
        yield Finding(
            "water_density",
            "Buoyancy and wave forces are probably wrong, because the water density is"
            f" {model.density:g} kg/m³. Sea water has about 1025 kg/m³.",
            severity=severity,
        )
    if not 9.7 <= model.gravity <= 9.9:
        yield Finding(
            "gravity",
            "All weights and natural periods are probably wrong, because gravity is"
            f" {model.gravity:g} m/s² instead of about 9.81 m/s².",
        )
    if (model.turbines or model.air_density) and not 1 <= model.air_density <= 1.4:
        yield Finding(
            "air_density",
            f"All wind loads are probably wrong, because the air density is {model.air_density:g}"
            " kg/m³. Air at sea has about 1.225 kg/m³.",
        )


@check("settings", "options", "Give Duration in seconds.")
def _settings(settings: Settings, points: Sequence[OperatingPoint]) -> Iterator[Finding]:
    """Report a loose drag tolerance, and an implausible duration for the extremes.

    Expected extremes need many waves; sea states are stationary for hours.
    """
    if settings.tolerance > LOOSE_TOLERANCE:
        yield Finding(
            "drag_tolerance",
            f"The resonant motions can be wrong by {100 * settings.tolerance:.0f} %, because the"
            " iteration of the drag stops at this tolerance (DragTol).",
            effect=settings.tolerance,
            remedy="Remove DragTol from the study, or reduce it.",
        )
    shortest = min((300 * point.system.time_scale for point in points), default=0.0)
    if not shortest <= settings.duration <= 1e6:
        yield Finding(
            "duration",
            "The expected extremes may be unrealistic, because they refer to a sea state of"
            f" {settings.duration:g} s (Duration). A sea state usually lasts one to three hours.",
        )


@check("cases", "duplicate_name", "Give each load case its own name.")
def _shared_names(model: Model, cases: Sequence[LoadCase]) -> Iterator[Finding]:
    """Report load cases whose names are equal, apart from the case of their letters.

    Results are stored by name, also in files, whose names may ignore the case of letters.
    """
    for name, count in Counter(case.name.lower() for case in dict.fromkeys(cases)).items():
        if count > 1:
            yield Finding(
                "shared_name",
                f"Results can be confused or overwritten, because {count} load cases are named"
                f" {name!r}.",
                size=count,
            )


@check("cases", "current", "For a load case without current, write still in the column Current.")
def _current_of_deck(model: Model, cases: Sequence[LoadCase]) -> Iterator[Finding]:
    """Report load cases that take the deck's current while others give their own.

    In a column of currents, 0 is easily taken for no current.
    """
    without = sum(case.current is None for case in cases)
    if model.current and not model.current.still and 0 < without < len(cases):
        yield Finding(
            "of_deck",
            "Some load cases have the current of the deck, because their Current is 0 or empty.",
        )


@check("input", "options", "Remove DragModel from the study, unless this is intended.")
def _options(model: Model) -> Iterator[Finding]:
    if model.options.drag_model == "none" and (len(model.drag) or model.quadratic_damping.any()):
        yield Finding(
            "no_drag",
            "The resonant motions are too large, because DragModel none omits the drag of the"
            " hull.",
        )


SMALL_YAW_ERROR = np.radians(10.001)  # the scorecard compares these with OpenFAST


@check("case", "inflow", "Verify blade and tower loads with fowtio openfast.")
def _inflow(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report wind shear or a large yaw error that the turbine model cannot represent.

    Rotor tables and linearisations have no wind shear, and a yaw error to first order.
    """
    if is_aeroelastic(model, case.operation):
        return
    table = turbine_table(model, case.operation)
    shear = shear_exponent(case, model.shear)
    table_shear = [point.shear for point in table.neighbours(case.wind_speed)] if table else 0.0
    if shear and not np.allclose(table_shear, shear, atol=0.005):
        yield Finding(
            "shear",
            f"The mean tower moments lack the effect of the wind shear (exponent {shear:g}, from"
            " Shear or PLexp). A rotor table has a uniform wind, and linearisations keep the"
            " shear with which they were made.",
        )
    if abs(case.yaw_error) > SMALL_YAW_ERROR:
        yield Finding(
            "yaw_error_of_matrices",
            "The side-side and yaw loads can be wrong, because the yaw error of"
            f" {np.degrees(case.yaw_error):g}° is large for a rotor table or linearisations, whose"
            " loads are linear in the cross wind. The yaw error comes from YawError, or from"
            " PropagationDir and NacYaw or YawNeut of a deck.",
            size=abs(case.yaw_error),
        )


@check("point", "inflow", "Verify rotor speed and power with fowtio openfast.")
def _large_yaw_error(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report a yaw error above 20° of a rotor with blade elements in closed loop.

    At 25°, σ of the power is 5 % above that of OpenFAST (docs/validation/accuracy.md).
    """
    error = np.degrees(point.operation.yaw_error)
    if point.controlled and point.system.linear_turbine.loads_blades and abs(error) > 20.01:
        yield Finding(
            "yaw_error",
            f"The variation of the {channel_phrase('GenPwr')} can be wrong by more than 5 %,"
            " because the controller is simulated with an aligned rotor, although the yaw error"
            f" is {error:g}°. The yaw error comes from YawError, or from PropagationDir and NacYaw"
            " or YawNeut of a deck.",
            size=abs(error),
            channels=["GenPwr"],
        )


@check("case", "current", "Add members with drag coefficients to the hull.")
def _current(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report a current that exerts no force on the hull."""
    profile, drag = case.current or model.current, model.drag
    if profile is None or profile.still:
        return
    flow = current_velocity(replace(profile, depth=model.depth), drag.position[:, 2])
    if not np.any(steady_drag(drag, flow)):
        yield Finding(
            "no_force",
            "The mean offset is too small, because the current exerts no force on the hull. A"
            " current acts only on members with drag, and neither on the potential flow nor on"
            " AddBQuad.",
        )


@check("case", "tower_direction", "Use both the fore-aft and the side-side tower modes.")
def _tower_direction(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report an oblique wind on a tower whose fore-aft and side-side flexibility differ.

    Tower modes that rotate with the wind are exact for an axisymmetric tower only.

    The modes rotate if the turbine has constant matrices, or if a mode lacks its counterpart.
    """
    tower, modes = model.tower, model.tower_modes
    all_paired = all((f"tower_fa{k}" in modes) == (f"tower_ss{k}" in modes) for k in (1, 2))
    if all_paired and is_aeroelastic(model, case.operation):
        return

    first_tuners = tower.stiffness_tuner[::2]  # of the first fore-aft and side-side modes
    stiffness = first_tuners * [tower.stiffness_fa.mean(), tower.stiffness_ss.mean()]
    first_paired = ("tower_fa1" in modes) == ("tower_ss1" in modes)
    # The relative difference is 1 if one direction is rigid. It counts with sin² of the heading.
    difference = np.ptp(stiffness) / stiffness.max() if first_paired else 1.0
    if modes and difference * np.sin(case.operation.wind_heading) ** 2 > UNEQUAL_TOWER:
        yield Finding(
            "unequal_directions",
            "The tower's response to oblique wind differs from OpenFAST's, because the tower is"
            " not equally flexible in both directions (TwFADOF1, TwSSDOF1, TwFAStif, TwSSStif)."
            " In fowtio the fore-aft mode follows the wind (WindDir, or PropagationDir and"
            " NacYaw), whereas in OpenFAST it stays along x.",
        )


@check("case", "current", "Give the sea state that occurs within the current.")
def _waves_on_current(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report a Doppler shift of the waves whose spectrum is not adapted to the current."""
    unchanged = any(sea.kind != "still" and sea.on_current is None for sea in case.seas)
    if model.doppler and (case.current or model.current) and unchanged:
        yield Finding(
            "waves_on_current",
            "The wave loads can differ from OpenFAST's, because fowtio does not adapt the study's"
            " wave spectrum to the current. With WvCrntMod, OpenFAST removes the waves that the"
            " current blocks and, with WvCrntMod 2, scales the spectrum.",
        )


@check(
    "loads",
    "regular_wave",
    "The amplitude in one regular wave is 1.414 times the standard deviation.",
)
def _regular_waves(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report how the statistics apply to a load case with regular waves."""
    if not any(sea.regular for sea in item.case.seas):
        return
    statistics = item.statistics
    cause = "the sea consists of regular waves (WaveMod 1, 5 or 7)"
    has_random_amplitude = (statistics.nonlinearity > CONSTANT_AMPLITUDE) & (statistics.std > 0)
    if item.rotor_simulation is not None or has_random_amplitude.any():
        yield Finding(
            "random_amplitudes",
            f"Some extremes and fatigue loads are too large, because {cause}. The rotor channels,"
            " and responses at several frequencies, are treated as if their amplitudes were"
            " random. Means and standard deviations are valid.",
        )
    else:
        yield Finding(
            "sinusoid",
            f"The statistics refer to a sinusoid, because {cause}. In time histories, its"
            " amplitude varies slowly.",
            severity=INFO,
        )


@check("case", "sea", "Check Hs and Tp of the load case.")
def _seas(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report seas that have no height, are too high or too steep, or have an unusual period.

    The highest measured Hs is 19 m (WMO, 2013); seas break at 0.6 of the depth.
    """
    scale = model.froude_scale  # Froude scaling: lengths with it, periods with its square root
    for sea in case.seas:
        height, period = sea.significant_height, sea.peak_period
        if not height:
            if sea.kind not in ("still", "table") and height is not None:
                yield Finding(
                    "zero_height",
                    f"Load case {case.name!r} has no wave loads, because its wave height is zero.",
                )
            continue
        if height > HIGHEST_SEA * scale:
            severity = ERROR if height > 40 * scale else WARNING
            yield Finding(
                "too_high",
                f"The loads of {case.name!r} are unrealistic, because its Hs of {height:g} m"
                f" exceeds the highest measured Hs of {19 * scale:.2g} m.",
                severity=severity,
                size=height,
            )
        if height > 0.6 * model.depth:
            yield Finding(
                "shallow",
                f"The wave loads of {case.name!r} are unreliable, because waves with Hs {height:g}"
                f" m break in {model.depth:g} m of water.",
                size=height,
            )
        if period is None:
            continue
        if height > (limit := scale * breaking_height(period / scale**0.5, model.gravity)):
            yield Finding(
                "too_steep",
                f"The wave loads of {case.name!r} are unrealistic, because a sea with Hs"
                f" {height:g} m and Tp {period:g} s is too steep. At this period, waves break"
                f" above Hs {limit:.3g} m.",
                size=height / limit,
            )
        if not 2 <= period / scale**0.5 <= 25:  # wind sea and swell, DNV-RP-C205
            yield Finding(
                "period",
                f"The wave loads of {case.name!r} may be wrong, because its peak period of"
                f" {period:g} s is unusual. Real seas have {2 * scale**0.5:.2g} to"
                f" {25 * scale**0.5:.2g} s.",
                size=abs(np.log(period / (7 * scale**0.5))),
            )


@check("case", "heading", "Angles are in degrees in files and in radians in Python.")
def _angles(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report angles beyond a full turn, which suggest degrees in place of radians."""
    angles = [("wave heading", sea.heading) for sea in case.seas]
    angles += [("wind heading", case.wind_heading)]
    if parked := case.parked:
        angles += [("yaw error", parked.yaw_error), ("blade pitch", parked.blade_pitch)]
    for name, angle in angles:
        if abs(angle) > 2.01 * np.pi:
            yield Finding(
                f"angle_of_{name.replace(' ', '_')}",
                f"Load case {case.name!r} may not be the intended one, because its {name} of"
                f" {np.degrees(angle):g}° exceeds a full turn.",
                size=abs(angle),
            )


@check("case", "heading", "Compute the coefficients for this heading, or in steps of 10°.")
def _headings(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report a wave heading at which the excitation, interpolated between headings, is inaccurate.

    The error is estimated with the wave spectrum weighted as for a motion, whose RAO falls as ω⁻²
    above the peak. With directional spreading, the error averages out and is not reported. A gap of
    45° or more is always reported, because it can hide a force from the estimate.
    """
    hydro = model.hydro
    if hydro.heading is None or not np.any(hydro.excitation) or len(hydro.omega) < 2:
        return
    headings, _ = hydro.completed_excitation
    for sea in case.seas:
        # The angles to the nearest heading of the data on each side of the sea's heading.
        angles = np.mod(np.outer([1, -1], headings - sea.heading) + 1e-9, 2 * np.pi)
        to_nearest = angles.min(axis=1)
        if sea.kind == "still" or to_nearest.min() < 1e-6 or not headings_cover(hydro, sea.heading):
            continue

        spectrum = wave_spectrum(sea, hydro.omega)
        gap = np.degrees(to_nearest.sum())
        weight = np.minimum(1.0, hydro.omega[spectrum.argmax()] / hydro.omega) ** 4
        error = excitation_error(hydro, sea.heading, spectrum * weight * np.gradient(hydro.omega))
        if gap > 44.9 or (error.max() > HEADING_RTOL and sea.spreading is None):
            yield Finding(
                "interpolated",
                f"The wave force in {PLATFORM_DOFS[error.argmax()]} can be wrong by"
                f" {100 * error.max():.0f} % or more in {case.name!r}. Its heading of"
                f" {np.degrees(sea.heading):g}° is interpolated between headings of the"
                f" coefficients that are {gap:.0f}° apart.",
                severity=WARNING if gap > 44.9 else None,
                effect=None if gap > 44.9 else error.max(),
                size=error.max(),
            )


@check("case", "heading", "", severity=INFO)
def _headings_by_symmetry(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report waves outside the headings of the data, whose excitation follows from symmetry."""
    headings = model.hydro.heading
    waves = np.array(wave_headings(case.seas))
    if headings is not None and not within_headings(headings, waves).all():
        low, high = np.degrees(headings[[0, -1]])
        yield Finding(
            "symmetry",
            f"The wave forces of headings outside {low:g} to {high:g}° are mirrored or rotated"
            " from the headings of the coefficients, which show that the hull is symmetric.",
        )


@check("case", "heading", "Compute the coefficients in steps of 10°.")
def _headings_of_openfast(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report if OpenFAST's linear interpolation between headings gives other wave loads.

    The deck's own load case is expected to give the results of OpenFAST.
    """
    hydro, source = model.hydro, source_of(model)
    # A study without a table of load cases has just the load case of its deck.
    if source is None or source.study.cases or hydro.heading is None or len(hydro.heading) < 2:
        return
    headings = np.array(wave_headings(case.seas))
    is_inside = len(headings) and within_headings(hydro.heading, headings).all()
    if not (np.any(hydro.excitation) and is_inside):
        return

    # Interpolating the unit vectors gives the weight of each heading h of the data at each wave
    # heading m. The other indices are the frequency n, the DOF d and the method k: first fowtio's
    # interpolation, then OpenFAST's.
    nodes = np.eye(len(hydro.heading))
    weights = [np.interp(headings, hydro.heading, node, period=2 * np.pi) for node in nodes]
    linear = np.einsum("hm,hnd->mnd", weights, excitation_at(hydro, hydro.omega, hydro.heading))
    forces = np.array([excitation_at(hydro, hydro.omega, headings), linear])
    variance = directional_spectrum(case.seas, hydro.omega, headings) * np.gradient(hydro.omega)
    force_std, openfast_std = np.sqrt(np.einsum("mn,kmnd->kd", variance, np.abs(forces) ** 2))

    # A small load is compared with 30 % of the largest of the three forces, or of the moments.
    floor = 0.3 * force_std.reshape(2, 3).max(axis=1).repeat(3) + 1e-300
    difference = np.abs(openfast_std - force_std) / np.maximum(force_std, floor)
    if difference.max() > HEADING_RTOL:
        yield Finding(
            "linear_in_openfast",
            f"OpenFAST's wave force in {PLATFORM_DOFS[difference.argmax()]} will differ from"
            f" fowtio's by {100 * difference.max():.0f} %. The waves (WaveDir, WaveDirMod) lie"
            " between the headings of the coefficients, and OpenFAST interpolates linearly, which"
            " is less accurate.",
            size=difference.max(),
        )


@check("case", "wind", "Check Turbulence of the load case.")
def _wind(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report operation above the usual cut-out speed, and an unusual turbulence intensity.

    Turbines stop at 25 to 30 m/s; offshore turbulence is 5 to 20 %, and more in slow wind.

    The extreme turbulence model of IEC 61400-1 has up to 4 m/s at any wind below the rated one.
    """
    if case.wind_speed > CUT_OUT and case.parked is None:
        yield Finding(
            "above_cut_out",
            f"The loads of {case.name!r} may be unrealistic, because the turbine operates at"
            f" {case.wind_speed:g} m/s. Most turbines stop at 25 m/s.",
            size=case.wind_speed,
            remedy="For a storm, set Turbine to parked or idling in the load case.",
        )
    intensity = case.turbulence if isinstance(case.turbulence, float) else 0.0
    too_low = 0 < intensity < 0.02
    too_high = intensity > 0.35 and intensity * case.wind_speed > 4  # σ above 4 m/s
    if too_low or too_high:
        hint = " The value is read in per cent." if too_low else ""
        yield Finding(
            "low_turbulence" if too_low else "high_turbulence",
            f"The wind loads of {case.name!r} may be wrong, because its turbulence intensity of"
            f" {100 * intensity:.3g} % is unusual. Offshore, it is 5 to 20 %.{hint}",
            size=abs(np.log(intensity / 0.1)),
        )


@check(
    "rotor",
    "operation",
    "Check the rotor's radius and table, and the rated values of the controller.",
)
def _operation(model: Model) -> Iterator[Finding]:
    """Report an implausible fine pitch, rated power, rotor speed or rotor table.

    Turbines have 200 to 600 W per square metre of the disk and blade tips at 60 to 110 m/s.
    """
    controller, radius = model.controller, model.rotor.diameter / 2
    if model.thrust_table is not None:
        yield from _rotor_table(model.thrust_table)
    if controller is None:
        return
    if isinstance(controller, RotorSchedule):
        pitch = np.degrees(controller.fine_pitch or 0.0)
        if abs(pitch) > 10:
            yield Finding(
                "fine_pitch",
                "Thrust and power below rated wind speed may be wrong, because the blade pitch"
                f" there is {pitch:.3g}°. It is usually near 0°.",
            )

    elif controller.initial_speed == controller.torque.rated_speed:
        return  # a constant torque has no rated values

    rating = controller if isinstance(controller, RotorSchedule) else controller.torque
    velocity_scale = model.time_scale  # Froude scaling
    power_density = rating.rated_power / (np.pi * radius**2)
    if np.isfinite(power_density) and not 100 < power_density / velocity_scale**3 < 900:
        yield Finding(
            "rated_power",
            "Thrust and torque may be wrong, because the rated power of"
            f" {rating.rated_power / 1e6:.4g} MW is {power_density:.3g} W per square metre of"
            " swept area. Turbines have 200 to 600 W/m².",
        )
    tip_speed = rating.rated_speed * radius
    if np.isfinite(tip_speed) and not TIP_SPEEDS[0] < tip_speed / velocity_scale < TIP_SPEEDS[1]:
        yield Finding(
            "tip_speed",
            f"Thrust and torque may be wrong, because the rated tip speed is {tip_speed:.3g} m/s."
            " Turbines have 60 to 110 m/s.",
        )
    if rating.minimum_speed > rating.rated_speed:
        yield Finding(
            "minimum_speed",
            "The rotor speed may be wrong, because the minimum rotor speed is above the rated"
            " speed.",
        )
    for turbine in model.turbines:
        if (table := turbine.kind(model).table) is not None:
            yield from _rotor_table(table)


@check("rotor", "operation", "Add generator_azimuth to the degrees of freedom.")
def _open_speed_loop(model: Model) -> Iterator[Finding]:
    """Report settings of the speed loop that are given although the rotor speed is fixed."""
    if not isinstance(model.controller, RotorSchedule):
        return
    names = ("torque_law", "loop_frequency", "loop_damping", "platform_feedback")
    if any(getattr(model.controller, name) != getattr(RotorSchedule, name) for name in names):
        yield Finding(
            "fixed_speed",
            "TorqueLaw, SpeedLoopFreq, SpeedLoopDamp and FloatGain have no effect, because the"
            " rotor speed is held constant.",
        )


def _rotor_table(table: RotorTable) -> Iterator[Finding]:
    """Report implausible coefficients in a rotor table, or too small a range of blade pitch.

    At its largest power a rotor has a Cp of 0.4 to 0.5 and a Ct of about 0.8.
    """
    name = Path(table.source).name
    best = int(np.argmax(table.power))
    power, thrust = table.power.flat[best], table.thrust.flat[best]
    if not 0.25 < power < 16 / 27:  # the Betz limit
        yield Finding(
            "power_coefficient",
            f"Power and rotor speed may be wrong, because the largest power coefficient in {name}"
            f" is {power:.3g}. Rotors have 0.4 to 0.5.",
        )
    if not 0.4 < thrust < 1.2:
        yield Finding(
            "thrust_coefficient",
            "The thrust may be wrong, because the thrust coefficient at the largest power in"
            f" {name} is {thrust:.3g}. Rotors have about 0.8.",
        )
    if (pitch_range := float(np.degrees(np.ptp(table.pitch)))) < 5:
        yield Finding(
            "pitch_range",
            f"The loads above rated wind speed may be wrong, because the blade pitch in {name}"
            f" covers {pitch_range:.2g}° only. The table should give it in degrees.",
        )
