"""Checks of the conditions in which the linear aerodynamics of the rotor apply."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.resonance import tower_margin
from fowtio.analysis.turbine.selection import underestimated_channels
from fowtio.formats.deck.turbine.baseline_control import is_ambiguous
from fowtio.report.quantities import dof_label
from fowtio.results.checks.equilibrium import is_rotor_mode
from fowtio.results.checks.registry import Finding, check, run_checks
from fowtio.study.building.source import source_of
from fowtio.study.operability import why_not_rosco
from fowtio.study.turbine.generic import GENERIC
from fowtio_model.catalogue import design_channels
from fowtio_model.turbine.control.controller import RotorController
from fowtio_model.turbine.control.fixed_speed import FixedSpeed
from fowtio_model.turbine.structure.resonance import REQUIRED_MARGIN

TURBULENT_WAKE = 0.5  # axial induction at which the far wake of momentum theory comes to rest
STALLED = 0.05  # of the time; this limit was chosen from the scorecard
_TOWER_MOMENTS = ("TwrBsMxt", "TwrBsMyt")
_HIGH_WIND = 20.0  # m/s; the drag of the tower is then about a tenth of the thrust or more
_SHAKEN = ("RootMxb1", "YawBrMxp", "YawBrMyp", "YawBrMzp", "NcIMUTAxs", "NcIMUTAys")


def substitute_alerts(model: Model, point: OperatingPoint) -> list[Alert]:
    """Return the alerts on a controller or rotor that stands in for that of the turbine."""
    codes = ("generic_controller", "baseline_controller", "no_blade_data", "generic_rotor")
    return run_checks("point", (model, point), (), codes)


@check("point", "rotor_geometry", "Check BlSpn in AeroDyn's blade file, and TipRad.")
def _blade_length(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report blade lengths in AeroDyn and ElastoDyn that differ by more than 2 %.

    The aerodynamic blades of the public decks end within 0.3 % of the structural ones.
    """
    if model.aerodynamics is None or not point.wind_speed:
        return
    aerodynamic, structural = model.aerodynamics.blade.radius[-1], model.rotor.node_radius[-1]
    if abs(aerodynamic / structural - 1) > 0.02:
        yield Finding(
            "blade_length",
            f"Thrust and blade loads may be wrong, because the blade ends {aerodynamic:.4g} m from"
            f" the rotor apex in AeroDyn, but {structural:.4g} m from it in ElastoDyn.",
        )


@check(
    "point",
    "open_loop",
    "If the study has a RotorTable, set GenericController to True. Otherwise name the controller"
    " (ControllerFile), and give either ElastoDyn's file (EDFile) or linearisations with a free"
    " generator.",
)
def _open_loop(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report an operating rotor whose speed and blade pitch are held, without a controller.

    In turbulence, a controller changes the variation of the thrust by tens of per cent.
    """
    is_operating = point.operation.parked is None and point.operation.wind_speed > 0
    if not is_operating or point.controlled is not None:
        return
    if isinstance(model.controller, FixedSpeed):
        text = "Rotor speed and blade pitch are held constant, because the deck's GenDOF is false."
        remedy = "To let the controller act, set GenDOF to true."
        severity = INFO if point.wind is None else WARNING
        yield Finding("fixed_speed", text, severity=severity, remedy=remedy)
    elif point.wind is not None and point.turbine.rotor_speed:
        yield Finding(
            "turbulent",
            "The variation of thrust, surge, pitch and tower moments in turbulent wind can be"
            " wrong by tens of per cent, because the turbine has no controller. Rotor speed and"
            " blade pitch are held constant.",
            channels=("PtfmSurge", "PtfmPitch", "TwrBsMyt"),
        )
    elif point.turbine.rotor_speed:
        text = (
            "Rotor speed and blade pitch are held constant, because the turbine has no controller."
        )
        yield Finding("steady", text, severity=INFO, remedy="")


@check("point", "no_blade_data", "Set TurbineModel to blades, which needs EDFile or a Deck.")
def _no_blade_data(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report the channels whose variation is underestimated without blade elements."""
    if channels := underestimated_channels(model, point.operation):
        yield Finding(
            "matrices",
            "The fatigue loads (DELs) of side-side and vertical loads and of the nacelle's"
            f" accelerations ({', '.join(channels)}) can be two thirds too low, and the other DELs"
            " a quarter too low. The turbine has constant matrices, which lack the periodic loads"
            " of the blades and a part of their turbulent loads.",
            channels=channels,
        )


@check("point", "generic_rotor", "For design loads in storms, name AeroDyn's file (AeroFile).")
def _generic_rotor_in_storm(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report a generic rotor that is parked or idles in wind.

    The size of the error is that of docs/validation/accuracy.md#linearisation-files.
    """
    is_generic = model.aerodynamics is not None and model.aerodynamics.is_generic
    if is_generic and point.system.linear_turbine.stalls:
        yield Finding(
            "storm",
            "Single motions and loads of the parked or idling turbine can be wrong by 40 %, and"
            " by a factor of two or more if the yaw error exceeds 10°. Its blades are generic"
            " ones, fitted to the operating turbine, which tells little about stall and the drag"
            " of the tower.",
            channels=design_channels(point.outputs.names),
        )


@check("point", "rotor_fit", "Add a linearisation near this wind speed, or name the AeroFile.")
def _fitted_at_lower_wind(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report a generic rotor that operates in high wind, but was fitted in low wind only.

    The drag of the tower is then poorly known, and is a large part of the mean load.
    """
    source, wind_speed = source_of(model), point.operation.wind_speed
    is_generic = model.aerodynamics is not None and model.aerodynamics.is_generic
    if source is None or not is_generic or point.system.linear_turbine.stalls:
        return
    highest = max((entry.wind_speed for entry in source.study.linearisations), default=0.0)
    if wind_speed >= _HIGH_WIND and 0 < highest < wind_speed / 2:
        text = (
            "The mean offset, heel and tower moment can be wrong by 15 %, because the"
            f" linearisations up to {highest:g} m/s tell little about the drag of the tower."
        )
        yield Finding("low_wind", text, channels=("PtfmSurge", "PtfmPitch", "TwrBsMyt"))


def _acting_controller(point: OperatingPoint) -> str:
    """Return the source of the controller in an operating point; empty in open loop."""
    return point.controlled.rotor_and_controller.controller.source if point.controlled else ""


@check(
    "point",
    "generic_controller",
    "If you have the real controller, name it as ControllerFile. Otherwise, check the stability"
    " margins with fowtio tune.",
)
def _generic_controller(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    if _acting_controller(point) == GENERIC:
        yield Finding(
            "generic",
            "Rotor speed, platform pitch and tower loads can differ by tens of per cent from the"
            " real turbine's, because the study uses a generic controller (GenericController).",
        )


@check(
    "point",
    "baseline_controller",
    "If the library is another one, correct DLL_InFile, or give ControllerFile or "
    "GenericController in a study.",
)
def _baseline_controller(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report that the deck's controller library is taken to be the NREL 5 MW baseline.

    The library is known by its name only, and the name DISCON says little.
    """
    source = source_of(model)
    servodyn = source.deck.servodyn if source and source.deck else None
    if servodyn is None or servodyn.discon is None or not servodyn.names_baseline:
        return
    library = servodyn.discon.controller.source
    if _acting_controller(point) != library:
        return
    text = (
        f"fowtio takes the library {library} to be the baseline controller of the NREL 5 MW turbine"
    )
    if is_ambiguous(library):
        yield Finding(
            "ambiguous",
            f"All results in operation may be for the wrong controller. {text} with its gains for"
            f" land, because {why_not_rosco(servodyn)}.",
        )
    else:
        text += ", with the gains that were published under this name."
        yield Finding("published", text, severity=INFO)


@check("point", "minimum_pitch", "Set PC_MinPit 0.00001 rad below PC_FinePit.", INFO)
def _rounded_minimum_pitch(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report a fine pitch that ROSCO rounds to below its minimum pitch.

    ROSCO receives the blade pitch in single precision, but has its limit in double precision. This
    concerns OpenFAST's results, so it is a warning only in a comparison with them.
    """
    controller = model.controller
    if point.controlled is None or not isinstance(controller, RotorController):
        return
    if controller.pitch is None or controller.estimator is None:
        return
    fine, lowest = controller.pitch.fine, controller.pitch.lowest
    if float(np.float32(fine)) < lowest <= fine:
        yield Finding(
            "rounded",
            "OpenFAST's rotor can be a tenth slower than fowtio's below rated wind speed. In"
            " single precision, PC_FinePit is rounded to below PC_MinPit, and ROSCO 2.10 then"
            " switches its wind speed estimator off at fine pitch. fowtio does not.",
        )


@check("point", "turbulent_wake", "", INFO)
def _turbulent_wake(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report an axial induction above `TURBULENT_WAKE` in the lulls of the wind.

    Beyond this induction the thrust follows an empirical relation, on which codes differ. The
    model has AeroDyn's, and its design channels are as accurate as in other load cases.
    """
    if (induction := point.system.linear_turbine.lull_induction) > TURBULENT_WAKE:
        yield Finding(
            "lulls",
            "The mean power and the damping of the blade modes are less certain than usual"
            f" {point.conditions}. In the lulls of the wind, the axial induction reaches"
            f" {induction:.2f}, so the rotor enters the turbulent wake state, for which the thrust"
            " is empirical.",
            size=induction,
        )


@check("point", "idling_at_rest", "Add a load case with Turbine parked and no Azimuth.")
def _idling_at_rest(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report an idling rotor that can come to rest at one azimuth.

    A rotor stops where its torque changes sign; the model averages over a revolution.
    """
    if point.system.linear_turbine.may_stop:
        yield Finding(
            "may_stop",
            "The rotor speed, the thrust, the loads of a single blade and the platform's yaw are"
            f" uncertain {point.conditions}. The idling rotor can come to rest at one azimuth,"
            " where its torque changes sign, but the results are averaged over all azimuths.",
            size=point.wind_speed,
            channels=("RotSpeed", "RtAeroFxh", "RootMxb1", "RootMyb1", "PtfmYaw"),
        )


@check("point", "edgewise", "Simulate the load case, with unsteady aerofoils.")
def _rotor_instability(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    if (instability := _unstable_rotor(point)) is not None:
        kind, cause, ratio = instability
        yield Finding(
            kind,
            "The loads of blades and yaw bearing, and the nacelle's acceleration, can be several"
            f" times the reported ones {point.conditions}. The fatigue loads of the tower base can"
            f" be a third too low. {cause}: its damping is {100 * ratio:.2g} % of critical. The"
            " loads omit this instability.",
            size=-ratio,
            channels=(*_SHAKEN, *_TOWER_MOMENTS),
        )


def _unstable_rotor(point: OperatingPoint) -> tuple[str, str, float] | None:
    """Return kind, description and damping ratio of an unstable rotor mode or blade, if any.

    The modes of a rotor that is not locked are averages, so each azimuth is checked as well.
    """
    modes = point.modes
    ratios = np.where([is_rotor_mode(name) for name in modes.names], modes.damping_ratio, 0.0)
    if ratios.min(initial=0.0) < -1e-4:
        label = dof_label(modes.names[ratios.argmin()])
        return "mode", f"The mode '{label}' is unstable", ratios.min()
    azimuth, ratio = point.system.linear_turbine.least_damped_blade or (0.0, 0.0)
    if ratio < 0:
        text = f"A blade at an azimuth of {np.degrees(azimuth):.0f}° vibrates in stalled flow"
        return "blade", text, ratio
    return None


@check("point", "blade_stall", "Simulate several seeds with fowtio openfast.")
def _stall_in_gusts(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report if gusts make a blade unstable for a noticeable time, unless the mean wind does.

    The vibration grows during such a gust, but the model has the mean damping at all times.
    """
    share = point.system.linear_turbine.stalled_share
    if share > STALLED and not _unstable_rotor(point):
        yield Finding(
            "gusts",
            "The edgewise blade moment (RootMxb1), the moments at the yaw bearing and the"
            f" nacelle's acceleration can be several times the reported ones {point.conditions}."
            f" Gusts stall a blade, so that its damping is negative for {100 * share:.0f} % of the"
            " time, and it can vibrate.",
            size=share,
            channels=_SHAKEN,
        )


@check(
    "point",
    "tower_resonance",
    "To check the frequency margin and the fatigue, run fowtio loads.",
    INFO,
)
def _tower_resonance(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report a tower mode near a harmonic of the mean rotor speed, whose loads are included."""
    speed = abs(point.turbine.rotor_speed)
    margin = tower_margin(model, point, [speed])
    if margin is not None and margin.value < REQUIRED_MARGIN:
        yield Finding(
            f"{margin.mode}_at_{margin.order}P",
            f"The rotor excites the tower near resonance {point.conditions}, and the loads include"
            f" this. The mode '{dof_label(margin.mode)}' at {margin.frequency / (2 * np.pi):.3f}"
            f" Hz is {100 * margin.value:.1f} % from {margin.order}P at"
            f" {margin.order * speed / (2 * np.pi):.3f} Hz, whereas DNV-ST-0126 asks for a margin"
            f" of {100 * REQUIRED_MARGIN:g} %.",
            size=-margin.value,
        )
