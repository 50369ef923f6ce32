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
from fowtio.analysis.results import LoadCaseResult
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.selection import is_aeroelastic, turbine_table
from fowtio.analysis.wind import shear_exponent
from fowtio.results.checks.hull import basin_scale
from fowtio.results.checks.registry import Finding, Inaccuracy, check
from fowtio.study.building.source import source_of
from model.conventions import PLATFORM_DOFS
from model.dynamics.excitation import wave_headings
from model.dynamics.settings import Settings
from model.environment.current import current_velocity
from model.environment.sea import breaking_height, directional_spectrum, wave_spectrum
from model.hydro.coefficients import excitation_at, excitation_error, headings_cover
from model.hydro.drag.elements import steady_drag
from model.hydro.interpolation import within_headings
from model.loads.statistics import CONSTANT_AMPLITUDE
from model.turbine.aero.performance import RotorTable
from model.turbine.control.schedule import RotorSchedule


@check("input", "constants", "Check density and gravity; OpenFAST's files are in SI.")
def _constants(model: Model) -> Iterator[Finding]:
    """Report an implausible water density, gravity or air density.

    Fresh water has 1000 kg/m³, the Dead Sea 1240; gravity at sea is 9.78 to 9.83 m/s².
    """
    if not 990 <= model.density <= 1050:
        severity = WARNING if 500 <= model.density <= 2000 else ERROR  # another unit
        yield severity, f"The water density is {model.density:g} kg/m³."
    if not 9.7 <= model.gravity <= 9.9:
        yield f"Gravity is {model.gravity:g} m/s²."
    if (model.turbines or model.air_density) and not 1 <= model.air_density <= 1.4:
        yield f"The air density is {model.air_density:g} kg/m³."


@check("settings", "options", "Check the options of the study.")
def _settings(settings: Settings, points: Sequence[OperatingPoint]) -> Iterator[Finding]:
    """Report a loose drag tolerance, and an implausible duration for the extremes.

    Expected extremes need many waves; sea states are stationary for hours.
    """
    if settings.tolerance > 0.05:
        yield settings.tolerance, f"DragTol is {settings.tolerance:g}: the drag is not converged."
    # The limit is about 300 s for OC4, and is Froude-scaled for smaller floaters.
    shortest = min((200 / point.system.hydro.frequency_scale for point in points), default=0.0)
    if not min(shortest, 300) <= settings.duration <= 1e6:
        yield f"Expected extremes are those of {settings.duration:g} s."


@check("case", "duplicate_name", "Rename the rows, or write +NAME for a simultaneous sea.")
def _duplicate_name(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report rows of the table that were merged because they have the same name."""
    if case.repeated_lines:
        lines = ", ".join(map(str, (case.line, *case.repeated_lines)))
        yield (
            f"The rows in lines {lines} have the same name, {case.name!r}; they are analysed as one"
            " load case with the sum of their wave spectra."
        )


@check("cases", "duplicate_name", "Give each load case its own name.")
def _shared_names(model: Model, cases: Sequence[LoadCase]) -> Iterator[Finding]:
    """Report load cases whose names are equal, apart from the case of their letters.

    Results are stored by name, also in files, whose names may ignore the case of letters.
    """
    for name, count in Counter(case.name.lower() for case in dict.fromkeys(cases)).items():
        if count > 1:
            yield f"{count} load cases are named {name!r}."


@check("cases", "current", "For no current, write still under Current.")
def _current_of_deck(model: Model, cases: Sequence[LoadCase]) -> Iterator[Finding]:
    """Report load cases that take the deck's current while others give their own.

    In a column of currents, 0 is easily taken for no current.
    """
    without = sum(case.current is None for case in cases)
    if model.current and not model.current.still and 0 < without < len(cases):
        yield "Load cases whose Current is 0 or empty have the current of the deck."


@check("input", "options", "Check the options of the study.")
def _options(model: Model) -> Iterator[Finding]:
    if model.options.drag_model == "none" and (len(model.drag) or model.quadratic_damping.any()):
        yield "The drag of the deck is omitted (DragModel none)."


_SMALL_YAW_ERROR = np.radians(10.001)  # the scorecard compares these with OpenFAST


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
        yield (
            f"Wind shear (exponent {shear:g}, from Shear or PLexp) is not modelled with a rotor "
            "table or linearisations. The mean tower moments are those of a uniform wind, or of "
            "the wind in the linearisations."
        )
    if abs(case.yaw_error) > _SMALL_YAW_ERROR:
        yield (
            f"The yaw error of {np.degrees(case.yaw_error):g}° (YawError, or PropagationDir "
            "and NacYaw or YawNeut of a deck) is large for a rotor table or linearisations, whose "
            "loads are linear in the cross wind."
        )


@check("point", "inflow", "Verify rotor speed and power with fowtio openfast.")
def _large_yaw_error(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report a yaw error above 20° of a rotor with blade elements in closed loop.

    At 25°, σ of the power is 5 % above that of OpenFAST (docs/validation/differential.md).
    """
    error = np.degrees(point.operation.yaw_error)
    if point.controlled and point.system.linear_turbine.loads_blades and abs(error) > 20.01:
        text = (
            f"The yaw error is {error:g}° (YawError, or PropagationDir and NacYaw or YawNeut of a "
            "deck). The controller is simulated with an aligned rotor in a wind that gives the "
            "same mean torque, so the variation of the power can be wrong by more than 5 %."
        )
        yield Inaccuracy(WARNING, text, channels=["GenPwr"])


@check("case", "current", "Add members with drag coefficients to the hull.")
def _current(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report a current that exerts no force on the hull."""
    profile, drag = case.current or model.current, model.drag
    if profile is None or profile.still:
        return
    flow = current_velocity(replace(profile, depth=model.depth), drag.position[:, 2])
    if not np.any(steady_drag(drag, flow)):
        yield (
            "The current exerts no force on the hull, because no member with drag is exposed to it."
            " It acts neither on the potential flow nor on AddBQuad."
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
    if modes and difference * np.sin(case.operation.wind_heading) ** 2 > 0.05:
        yield (
            "The tower is not equally flexible in both directions (TwFADOF1, TwSSDOF1, TwFAStif, "
            "TwSSStif). Its fore-aft mode follows the wind (WindDir, or PropagationDir and NacYaw),"
            " whereas in OpenFAST it stays along x."
        )


@check("case", "current", "Give the sea state that occurs within the current.")
def _waves_on_current(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report a Doppler shift of the waves whose spectrum is not adapted to the current."""
    unchanged = any(sea.kind != "still" and sea.on_current is None for sea in case.seas)
    if model.doppler and (case.current or model.current) and unchanged:
        yield (
            "WvCrntMod shifts the wave kinematics, but the spectrum of a study is used as it is"
            " given. OpenFAST removes blocked waves and, with WvCrntMod 2, scales the spectrum."
        )


@check("loads", "regular_wave", "The amplitude in one regular wave is 1.414 σ.")
def _regular_waves(model: Model, item: LoadCaseResult) -> Iterator[Finding]:
    """Report how the statistics apply to a load case with regular waves."""
    if not any(sea.regular for sea in item.case.seas):
        return
    statistics = item.statistics
    text = "The sea consists of regular waves (WaveMod 1, 5 or 7)."
    has_random_amplitude = (statistics.nonlinearity > CONSTANT_AMPLITUDE) & (statistics.std > 0)
    if item.rotor is not None or has_random_amplitude.any():
        yield (
            f"{text} Means and standard deviations apply. Rotor channels and responses at several"
            " frequencies have the extremes and DELs of random amplitudes, which are too large."
        )
    else:
        yield INFO, f"{text} The statistics are those of a sinusoid; time histories are modulated."


@check("case", "sea", "Check Hs and Tp of the load case.")
def _seas(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report seas that have no height, are too high or too steep, or have an unusual period.

    The highest measured Hs is 19 m (WMO, 2013); seas break at 0.6 of the depth.
    """
    scale = basin_scale(model)  # Froude scaling: lengths with it, periods with its square root
    for sea in case.seas:
        height, period = sea.significant_height, sea.peak_period
        if not height:
            if sea.kind not in ("still", "table") and height is not None:
                yield f"The sea of {case.name!r} has a height of zero."
            continue
        if height > 20 * scale:
            severity = ERROR if height > 40 * scale else WARNING
            yield (
                severity,
                f"The sea of {case.name!r} has Hs {height:g} m; measured are "
                f"up to {19 * scale:.2g} m.",
            )
        if height > 0.6 * model.depth:
            yield (f"The sea of {case.name!r} has Hs {height:g} m in {model.depth:g} m of water.")
        if period is None:
            continue
        if height > (limit := scale * breaking_height(period / scale**0.5, model.gravity)):
            yield (
                f"The sea of {case.name!r}, Hs {height:g} m with Tp {period:g} s, is too steep:"
                f" the limit is {limit:.3g} m."
            )
        if not 2 <= period / scale**0.5 <= 25:  # wind sea and swell, DNV-RP-C205
            yield f"The sea of {case.name!r} has a peak period of {period:g} s."


@check("case", "heading", "Angles are in degrees in files and in radians in Python.")
def _angles(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report angles beyond a full turn, which suggest degrees in place of radians."""
    angles = [("wave heading", sea.heading) for sea in case.seas]
    angles += [("wind heading", case.wind_heading)]
    if parked := case.parked:
        angles += [("yaw error", parked.yaw_error), ("blade pitch", parked.blade_pitch)]
    for name, angle in angles:
        if abs(angle) > 2.01 * np.pi:
            yield f"The {name} of {case.name!r} is {np.degrees(angle):g}°."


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
        if gap > 44.9 or (error.max() > 0.05 and sea.spreading is None):
            yield (
                # This is the severity, or else the estimated effect, from which it follows.
                WARNING if gap > 44.9 else error.max(),
                f"The excitation for {np.degrees(sea.heading):g}° in {case.name!r} is interpolated"
                f" between headings {gap:.0f}° apart. The estimated error is"
                f" {100 * error.max():.0f} % in {PLATFORM_DOFS[error.argmax()]!r};"
                " it can be larger.",
            )


@check("case", "heading", "", severity=INFO)
def _headings_by_symmetry(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report waves outside the headings of the data, whose excitation follows from symmetry."""
    headings = model.hydro.heading
    waves = np.array(wave_headings(case.seas))
    if headings is not None and not within_headings(headings, waves).all():
        low, high = np.degrees(headings[[0, -1]])
        yield (
            f"The coefficients have headings from {low:g} to {high:g}°. They show that the hull is"
            " symmetric, and the excitation of other headings is taken from that symmetry."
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
    if difference.max() > 0.05:
        yield (
            "The waves (WaveDir, WaveDirMod) lie between the headings of the coefficients. OpenFAST"
            " interpolates linearly, which is less accurate: its wave load in"
            f" {PLATFORM_DOFS[difference.argmax()]} differs by {100 * difference.max():.0f} %."
        )


@check("case", "wind", "Check WindSpeed and Turbulence of the load case.")
def _wind(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report operation above the usual cut-out speed, and an unusual turbulence intensity.

    Turbines stop at 25 to 30 m/s; offshore turbulence is 5 to 20 %, and more in slow wind.

    The extreme turbulence model of IEC 61400-1 has up to 4 m/s at any wind below the rated one.
    """
    if case.wind_speed > 27 and case.parked is None:
        yield f"The turbine of {case.name!r} operates at a wind speed of {case.wind_speed:g} m/s."
    intensity = case.turbulence if isinstance(case.turbulence, float) else 0.0
    too_low = 0 < intensity < 0.02
    too_high = intensity > 0.35 and intensity * case.wind_speed > 4  # σ above 4 m/s
    if too_low or too_high:
        hint = "; the value is read in per cent" if intensity < 0.02 else ""
        yield f"The turbulence of {case.name!r} is {100 * intensity:.2g} %{hint}."


@check("rotor", "operation", "Check the rotor table and the values beside it.")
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
            yield f"The blade pitch below rated wind is {pitch:.3g}°."

    rating = controller if isinstance(controller, RotorSchedule) else controller.torque
    velocity_scale = np.sqrt(basin_scale(model))  # Froude scaling
    power_density = rating.rated_power / (np.pi * radius**2)
    if np.isfinite(power_density) and not 100 < power_density / velocity_scale**3 < 900:
        yield (
            f"The rated power is {rating.rated_power / 1000000.0:.4g} MW, {power_density:.3g} W per"
            " square metre of swept area."
        )
    tip_speed = rating.rated_speed * radius
    if np.isfinite(tip_speed) and not 40 < tip_speed / velocity_scale < 130:
        yield f"The rated tip speed is {tip_speed:.3g} m/s."
    if rating.minimum_speed > rating.rated_speed:
        yield "The minimum rotor speed is above the rated speed."
    for turbine in model.turbines:
        if isinstance(turbine, ControlledTurbine) and turbine.table is not None:
            yield from _rotor_table(turbine.table)


@check("rotor", "operation", "Add generator_azimuth to the degrees of freedom.")
def _open_speed_loop(model: Model) -> Iterator[Finding]:
    """Report settings of the speed loop that are given although the rotor speed is fixed."""
    if not isinstance(model.controller, RotorSchedule):
        return
    names = ("torque_law", "loop_frequency", "loop_damping", "platform_feedback")
    if any(getattr(model.controller, name) != getattr(RotorSchedule, name) for name in names):
        yield "TorqueLaw, SpeedLoopFreq, SpeedLoopDamp and FloatGain have no effect at fixed speed."


def _rotor_table(table: RotorTable) -> Iterator[str]:
    """Report implausible coefficients in a rotor table, or too small a range of blade pitch.

    At its largest power a rotor has a Cp of 0.4 to 0.5 and a Ct of about 0.8.
    """
    name = Path(table.source).name
    best = int(np.argmax(table.power))
    power, thrust = table.power.flat[best], table.thrust.flat[best]
    if not 0.25 < power < 16 / 27:  # the Betz limit
        yield f"The largest power coefficient in {name} is {power:.3g}."
    if not 0.4 < thrust < 1.2:
        yield f"The thrust coefficient at the largest power in {name} is {thrust:.3g}."
    if (pitch_range := float(np.degrees(np.ptp(table.pitch)))) < 5:
        yield f"The blade pitch in {name} covers {pitch_range:.2g}° only."
