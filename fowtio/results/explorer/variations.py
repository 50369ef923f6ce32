"""The load cases at which the explorer's sliders stop.

The page does not interpolate. The quantities of the sea are varied together; those of the wind are
varied alone about a load case of the study.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import product

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.wind import turbulence_intensity
from fowtio_model.environment.sea import SeaState, default_gamma
from fowtio_model.hydro.coefficients import headings_cover

HEIGHTS = (2.0, 4.0, 6.0, 8.0, 11.0, 14.0)  # m
PERIODS = (6.0, 8.0, 10.0, 12.0, 14.0, 17.0)  # s
MAX_STEEPNESS = 1 / 15  # Hs over the deep-water wavelength at Tp; DNV-RP-C205, section 3.5.4
GAMMAS = (1.0, 3.3)
HEADINGS = (0, 45, 90, 135, 180)  # deg
OPERATING_SPEEDS = tuple(range(6, 25, 2))  # m/s
PARKED_SPEEDS = (10, 20, 30, 40, 50)  # m/s
INTENSITIES = (0.06, 0.1, 0.14, 0.2)
MAX_VARIED = 4  # load cases; the variations of each add about 4 MB to the page
_LONGEST_IN_BASIN = 10 / 3  # s, of the peak periods
EXAMPLE_SEA = SeaState(significant_height=3.0, peak_period=10.0, gamma=2.0)

Position = dict[str, float]
"""Values of the sliders, in SI units except for the heading [deg]."""

Variations = dict[LoadCase, Position]
"""A load case of the study, followed by its variations."""


def slider_stops(model: Model, cases: Sequence[LoadCase], *, brief: bool) -> list[Variations]:
    """Return the load cases to solve for the sliders of the interactive explorer.

    Each given load case gets a mapping from itself and its variations to their slider values. At
    most `MAX_VARIED` evenly spaced load cases are varied. With `brief`, nothing is varied. A closed
    loop in turbulence needs further rotor simulations, so its quantities are varied one at a time.
    """
    # The sliders need at least one sea with a peak period.
    if not any(case.sea.peak_period for case in cases):
        sea = replace(EXAMPLE_SEA, heading=cases[0].sea.heading)
        cases = [*cases, replace(cases[0], name="example sea", sea=sea, more_seas=(), line=0)]

    varied_indices = np.linspace(0, len(cases) - 1, 0 if brief else MAX_VARIED).round()
    alone = sum(bool(case.sea.peak_period) for case in cases) == 1
    groups = []
    for k, case in enumerate(cases):
        initial = _position(model, case)
        group = {case: initial}
        if k in varied_indices:
            for sliders in _changes(model, case, initial, alone):
                moved = {name: value for name, value in sliders.items() if value != initial[name]}
                if moved:
                    group[_changed(case, moved)] = initial | moved
        groups.append(group)
    return groups


def slider_labels(case: LoadCase) -> dict[str, str]:
    """Return the labels of the stops that stand for a rule, whose value follows other sliders."""
    labels = {"gamma": "default"} if case.sea.gamma is None else {}
    if isinstance(case.turbulence, str):
        labels["turbulence"] = f"class {case.turbulence}"
    return labels


def _position(model: Model, case: LoadCase) -> Position:
    """Return the values of the sliders that apply to a load case."""
    sea = case.sea
    position = {}
    if sea.significant_height and sea.peak_period:
        position = {"height": sea.significant_height, "period": sea.peak_period}
        if sea.kind == "jonswap":
            position["gamma"] = sea.gamma or default_gamma(sea.significant_height, sea.peak_period)
    if sea.kind != "still":
        position["heading"] = float(np.degrees(sea.heading))
    if case.wind_speed:
        position["speed"] = case.wind_speed
        position["turbulence"] = turbulence_intensity(case, model.options)
    return {name: round(float(value), 9) for name, value in position.items()}


def _changes(model: Model, case: LoadCase, initial: Position, alone: bool) -> Iterator[Position]:
    """Yield the slider values of each variation of a load case from its `initial` position.

    Wave height, period and heading are combined in every way. So is γ if the load case is `alone`
    on its page, which would otherwise be too large. If each position needs a closed-loop simulation
    of the rotor in turbulence, one slider varies at a time, as those of the wind always do.
    """
    sizes: list[Position] = [{}]
    if "height" in initial:
        seas = _seas(initial["height"], initial["period"], model.gravity)
        sizes = [{"height": height, "period": period} for height, period in seas]

    def stops(name: str, values: Iterable[float]) -> list[Position]:
        """Return the positions of one slider; an empty one if it does not apply to the case."""
        if name not in initial:
            return [{}]
        return [{name: float(value)} for value in sorted({initial[name], *values})]

    headings = (h for h in HEADINGS if headings_cover(model.hydro, np.radians(h)))
    simulated = model.closed_loop and case.parked is None and bool(initial.get("turbulence"))
    for heading, gamma, size in product(stops("heading", headings), stops("gamma", GAMMAS), sizes):
        sea = size | gamma | heading
        moved = {name for name, value in sea.items() if value != initial[name]}
        if len(moved) == 1 or (not simulated and (alone or "gamma" not in moved)):
            yield sea
    yield from stops("speed", _wind_speeds(model, case))
    yield from stops("turbulence", INTENSITIES)


def _seas(height: float, period: float, gravity: float) -> Iterator[tuple[float, float]]:
    """Yield the pairs of Hs [m] and Tp [s] of the sliders, without seas that are too steep.

    The given height and period are among the stops. A very short period implies a basin, for which
    periods are Froude-scaled by a factor and heights by its square.
    """
    is_full_scale = period > _LONGEST_IN_BASIN
    # In a basin, the given period stands for about 10 s; the factor is rounded to one digit.
    scale = 1.0 if is_full_scale else float(f"{period / 10:.1g}")
    heights = {height, *(round(h * scale**2, 9) for h in HEIGHTS)}
    periods = {period, *(round(t * scale, 9) for t in PERIODS)}
    for h, t in product(sorted(heights), sorted(periods)):
        if h <= MAX_STEEPNESS * gravity * t**2 / (2 * np.pi):  # the wavelength is g T² / 2π
            yield h, t


def _wind_speeds(model: Model, case: LoadCase) -> Sequence[float]:
    """Return the stops of the wind speed [m/s], within the range of any tabulated turbine."""
    if case.parked is not None:
        return PARKED_SPEEDS
    if tabulated := model.wind_speeds:
        return sorted(
            {*tabulated, *(s for s in OPERATING_SPEEDS if tabulated[0] < s < tabulated[-1])}
        )
    return OPERATING_SPEEDS


def _changed(case: LoadCase, change: Position) -> LoadCase:
    """Return a load case with new slider values, which are appended to its name."""
    sea = replace(
        case.sea,
        significant_height=change.get("height", case.sea.significant_height),
        peak_period=change.get("period", case.sea.peak_period),
        gamma=change.get("gamma", case.sea.gamma),
        heading=float(np.radians(change["heading"])) if "heading" in change else case.sea.heading,
    )
    return replace(
        case,
        name=", ".join([case.name, *(f"{name} {value:g}" for name, value in change.items())]),
        sea=sea,
        wind_speed=change.get("speed", case.wind_speed),
        turbulence=change.get("turbulence", case.turbulence),
        # The new load case has no line number in the study file.
        line=0,
    )
