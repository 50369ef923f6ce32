"""Checks of sea, wind, water, operation of the rotor, and options."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np

from fowtio.alerts import ERROR, WARNING
from fowtio.analysis.wind import shear_exponent
from fowtio.checks.registry import Finding, check
from fowtio.deck.deck import Deck
from fowtio.formats.openfast.rotor_table import RotorTable, read_rotor_table
from model.conventions import PLATFORM_DOFS
from model.environment.sea import breaking_height, wave_spectrum
from model.frequencies import integration_weights
from model.hydro.coefficients import HydroCoefficients

if TYPE_CHECKING:
    from fowtio.analysis.assembly import Assembly, OperatingPoint

_WIDE = np.geomspace(0.01, 30, 250)  # rad/s, all frequencies of a sea
_WIDE_BANDS = integration_weights(_WIDE)


@check("input", "constants", WARNING, "Check density and gravity; OpenFAST's files are in SI.")
def _constants(deck: Deck, hydro: HydroCoefficients) -> Iterator[Finding]:
    """Fresh water has 1000 kg/m³, the Dead Sea 1240; gravity at sea is 9.78 to 9.83 m/s²."""
    if not 990 <= deck.density <= 1050:
        yield f"The density of the water is {deck.density:g} kg/m³."
    if not 9.7 <= deck.gravity <= 9.9:
        yield f"Gravity is {deck.gravity:g} m/s²."
    if (deck.aerodynamics or deck.air_density) and not 1 <= deck.air_density <= 1.4:
        yield f"The density of the air is {deck.air_density:g} kg/m³."


@check("model", "frequency_grid", WARNING, "Check FreqMin, FreqMax, NFreq and FreqFile.")
def _frequency_grid(model: Assembly) -> Iterator[Finding]:
    hertz = model.omega / 2 / np.pi
    for point in model.points:
        for name, w in zip(point.modes.names, point.modes.frequency / 2 / np.pi, strict=True):
            if name in PLATFORM_DOFS and not hertz[0] < w < hertz[-1]:
                yield (
                    f"The natural frequency in {name}, {w:.4g} Hz, lies outside the grid of "
                    f"frequencies, {hertz[0]:.3g} to {hertz[-1]:.3g} Hz."
                )


@check("model", "options", WARNING, "Check the options of the study.")
def _options(model: Assembly) -> Iterator[Finding]:
    """Expected extremes need some waves; states are stationary for hours."""
    options = model.case.options
    if model.case.settings.tolerance > 0.05:
        yield f"DragTol is {model.case.settings.tolerance:g}: the drag is not converged."
    if not 300 <= model.case.settings.duration <= 1e6:
        yield f"Expected extremes are those of {model.case.settings.duration:g} s."
    if options.drag_model == "none" and model.deck.has_drag:
        yield "The drag of the deck is left out (DragModel none)."


@check("state", "inflow", WARNING, "Verify blade and tower loads with fowtio openfast.")
def _inflow(model: Assembly, state: Any) -> Iterator[Finding]:
    """Wind shear and the yaw error of an operating rotor are not modelled."""
    if shear := shear_exponent(state, model.deck.inflow):
        yield (
            f"Wind shear (exponent {shear:g}) is not modelled. The mean tower moments and the 1P "
            "blade loads are those of a uniform wind."
        )
    if state.yaw_error:
        yield (
            f"The yaw error of {np.degrees(state.yaw_error):g}° is not modelled in operation. "
            "The results are those of a rotor that is aligned with the wind."
        )


@check("state", "sea", WARNING, "Check Hs and Tp of the state.")
def _seas(model: Assembly, state: Any) -> Iterator[Finding]:
    """The highest measured Hs is 19 m (WMO, 2013); seas break at 0.6 of the depth."""
    for sea in state.seas:
        height, period = sea.significant_height, sea.peak_period
        if not height:
            if sea.kind not in ("still", "table") and height is not None:
                yield f"The sea of {state.name!r} has a height of zero."
            continue
        if height > 20:
            severity = ERROR if height > 40 else WARNING
            yield (
                severity,
                f"The sea of {state.name!r} has Hs {height:g} m; measured are up to 19 m.",
            )
        if height > 0.6 * model.deck.depth:
            yield (
                f"The sea of {state.name!r} has Hs {height:g} m in {model.deck.depth:g} m of water."
            )
        if period is None:
            continue
        if height > breaking_height(period, model.deck.gravity):
            yield (
                f"The sea of {state.name!r}, Hs {height:g} m with Tp {period:g} s, is steeper than "
                f"waves can be: {breaking_height(period, model.deck.gravity):.3g} m."
            )
        if not 2 <= period <= 25:  # wind sea and swell, DNV-RP-C205
            yield f"The sea of {state.name!r} has a peak period of {period:g} s."


@check("state", "sea_spectrum", WARNING, "Extend the data, or FreqMin and FreqMax.")
def _covered(model: Assembly, state: Any) -> Iterator[Finding]:
    """A tenth of the energy above the data matters little; the excitation is small there."""
    omega, grid = model.hydro.omega, model.omega
    every = np.concatenate([_WIDE, grid])
    ranges = (
        ("grid of frequencies", grid[0], grid[-1], 0.05),
        ("hydrodynamic data", min(omega[0], 0.2), omega[-1], 0.15),
    )
    for sea in state.seas:
        wide, own = np.split(wave_spectrum(sea, every), [len(_WIDE)])
        energy = wide * _WIDE_BANDS
        whole = energy.sum()
        if not whole > 0:
            continue
        parts = [energy[slice(*np.searchsorted(_WIDE, ends))].sum() for _, *ends, _ in ranges]
        found = own @ integration_weights(grid)
        if sea.kind in ("jonswap", "pierson_moskowitz") and abs(found / parts[0] - 1) > 0.05:
            yield (
                f"The grid has too few frequencies for the sea of {state.name!r}: "
                f"{100 * found / parts[0]:.0f} % of its energy."
            )
        for (name, low, high, most), part in zip(ranges, parts, strict=True):
            outside = 1 - part / whole
            if outside > most:
                yield (
                    ERROR if outside > 0.9 else WARNING,
                    (
                        f"{100 * outside:.0f} % of the energy of the sea of {state.name!r} lies "
                        f"outside the {name} ({low:.3g} to {high:.3g} rad/s)."
                    ),
                )


@check("state", "heading", WARNING, "Compute the coefficients for the state's heading.")
def _headings(model: Assembly, state: Any) -> Iterator[Finding]:
    heading = model.hydro.heading
    if heading is None or len(heading) < 2 or model.hydro.members is not None:
        return
    for sea in state.seas:
        if sea.kind == "still":
            continue
        if abs(sea.heading) > 2.01 * np.pi:
            yield f"The heading of {state.name!r} is {np.degrees(sea.heading):g}°."
        apart = np.mod(heading - sea.heading + 1e-9, 2 * np.pi)
        back = np.mod(sea.heading - heading + 1e-9, 2 * np.pi)
        gap = np.degrees(apart.min() + back.min())
        if gap > 45.1 and min(apart.min(), back.min()) > 1e-6:
            yield (
                f"The excitation for {np.degrees(sea.heading):g}° in {state.name!r} is interpolated"
                f" between headings {gap:.0f}° apart."
            )


@check("state", "drift_heading", WARNING, "Compute the second-order forces for this heading too.")
def _drift_heading(model: Assembly, state: Any) -> Iterator[Finding]:
    """Hulls of three or four columns have nearly the same mean drift from every side."""
    for sea in state.seas:
        if model.drift is None or sea.kind == "still" or model.drift.covers(sea.heading):
            continue
        yield (
            f"There are no second-order wave forces for {np.degrees(sea.heading):g}° in "
            f"{state.name!r}: those of the nearest heading are turned."
        )


@check("state", "wind", WARNING, "Check WindSpeed and Turbulence of the state.")
def _wind(model: Assembly, state: Any) -> Iterator[Finding]:
    """Turbines stop at 25 to 30 m/s; offshore turbulence is 5 to 20 %, and more in slow wind.

    The extreme turbulence model of IEC 61400-1 has up to 4 m/s at any wind below the rated one.
    """
    if state.wind_speed > 27 and state.parked is None:
        yield f"The turbine of {state.name!r} runs in a wind of {state.wind_speed:g} m/s."
    share = state.turbulence if isinstance(state.turbulence, float) else 0.0
    if 0 < share < 0.02 or (share > 0.35 and share * state.wind_speed > 4):
        unit = "; the value is read in per cent" if share < 0.02 else ""
        yield f"The turbulence of {state.name!r} is {100 * share:.2g} %{unit}."


@check("model", "operation", WARNING, "Check the rotor table and the values beside it.")
def _operation(model: Assembly) -> Iterator[Finding]:
    """Turbines have 200 to 600 W per square metre of the disk and blade tips at 60 to 110 m/s."""
    own = model.deck.servodyn.discon if model.deck.has_controller else None
    radius, entry = model.deck.elastodyn.structure.rotor.diameter / 2, model.case.rotor
    if entry is not None:
        power, speed, least = entry.rated_power, entry.rated_speed, entry.minimum_speed
        if abs(np.degrees(entry.fine_pitch or 0.0)) > 10:
            yield f"The blade pitch below rated wind is {np.degrees(entry.fine_pitch):.3g}°."
    elif own is not None and not model.case.wind_speeds:
        torque = own.controller.torque
        power, speed, least = torque.rated_power, torque.rated_speed, torque.minimum_speed
    else:
        power = None
    if power is not None:
        density = power / (np.pi * radius**2)
        if not 100 < density < 900:
            yield (
                f"The rated power is {power / 1e6:.4g} MW, {density:.3g} W per square metre of the"
                " disk."
            )
        if not 40 < speed * radius < 130:
            yield f"At rated speed the blade tips move at {speed * radius:.3g} m/s."
        if least > speed:
            yield "The lowest speed of the rotor is above its rated speed."
    for path in {p for p in (entry and entry.path, model.case.thrust_table) if p}:
        yield from _rotor_table(read_rotor_table(path))


def _rotor_table(table: RotorTable) -> Iterator[str]:
    """At its largest power a rotor has a Cp of 0.4 to 0.5 and a Ct of about 0.8."""
    name, best = Path(table.source).name, int(np.argmax(table.power))
    power, thrust = table.power.flat[best], table.thrust.flat[best]
    if not 0.25 < power < 16 / 27:
        yield f"The largest power coefficient in {name} is {power:.3g}."
    if not 0.4 < thrust < 1.2:
        yield f"The thrust coefficient at the largest power in {name} is {thrust:.3g}."
    if (reach := float(np.degrees(np.ptp(table.pitch)))) < 5:
        yield f"The blade pitch in {name} covers {reach:.2g}° only."


@check("point", "data_range", WARNING, "Compute the coefficients for these frequencies too.")
def _data_cover_resonances(model: Assembly, point: OperatingPoint) -> Iterator[Finding]:
    """Beyond the data the added mass goes to its value at infinite frequency, if that is known."""
    omega, known = model.hydro.omega, model.hydro.added_mass_infinite is not None
    for name, w in zip(point.modes.names, point.modes.frequency, strict=True):
        if name not in ("heave", "roll", "pitch"):
            continue
        if w > omega[-1] * (1.5 if known else 1.0) or w < 0.7 * omega[0]:
            yield (
                f"The natural frequency in {name}, {w:.3g} rad/s, lies outside the hydrodynamic "
                f"data ({omega[0]:.3g} to {omega[-1]:.3g} rad/s)."
            )
