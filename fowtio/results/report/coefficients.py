"""Drawings of the added mass, radiation damping and wave excitation of hulls."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import numpy as np

from fowtio.report.chart import (
    COLOURS,
    DASH_DOTTED,
    DASHED,
    DOTTED,
    PHASE,
    SOLID,
    Chart,
    Curve,
    Panel,
    linear_axis,
    single_panel,
    without_jumps,
)
from fowtio.report.drawing import Drawing
from fowtio_model.hydro.coefficients import HydroCoefficients, excitation_at, headings_cover
from fowtio_model.hydro.differences import ADDED_MASS, DAMPING, EXCITATION, HydroEntry

_UNITS = {  # 10⁶ SI units, by the number of rotations among the motions of a coefficient
    ADDED_MASS: ("10³ t", "10³ t m", "10³ t m²"),
    DAMPING: ("MN s/m", "MN s", "MN m s"),
    EXCITATION: ("MN/m", "MN m/m"),
}
_DASHES = (SOLID, DASHED, DOTTED, DASH_DOTTED)  # curves that coincide remain visible
_MAIN = {  # surge, heave and pitch
    "added_mass": [HydroEntry(ADDED_MASS, (k, k)) for k in (0, 2, 4)],
    "damping": [HydroEntry(DAMPING, (k, k)) for k in (0, 2, 4)],
    "excitation": [HydroEntry(EXCITATION, (k,)) for k in (0, 2, 4)],
}


def _title(coefficient: HydroEntry) -> str:
    name = f"|{coefficient.name}|" if coefficient.part == EXCITATION else coefficient.name
    return f"{name} [{_UNITS[coefficient.part][coefficient.rotations]}]"


COEFFICIENT_TITLES = {part: tuple(map(_title, items)) for part, items in _MAIN.items()}


def coefficient_drawing(
    hydro: HydroCoefficients, reference: HydroCoefficients | None = None
) -> Drawing:
    """Draw the coefficients of surge, heave and pitch, and those of a reference."""
    # The excitation is drawn for the heading of the data that is nearest to zero.
    heading = 0.0 if hydro.heading is None else hydro.heading[np.abs(hydro.heading).argmin()]
    hulls = {"this hull": hydro} | ({} if reference is None else {"reference": reference})
    main = [coefficient for items in _MAIN.values() for coefficient in items]
    return Drawing(
        name="coefficients",
        group="hull",
        title="Coefficients of surge, heave and pitch",
        caption="Added mass A, radiation damping B, and excitation X per wave amplitude at the "
        f"heading {np.degrees(heading):g}°.",
        figure=Chart(panels=overlays(hulls, main, heading, hydro.omega[-1]), columns=3),
    )


def overlays(
    hulls: Mapping[str, HydroCoefficients],
    coefficients: Sequence[HydroEntry],
    heading: float = 0.0,
    highest: float = np.inf,
    *,
    phase: bool = False,
) -> list[Panel]:
    """Return a panel for each coefficient, with a curve for each of the labelled hulls that has it.

    The excitation is that at a `heading` [rad], as its amplitude or its `phase`. The curves end at
    the `highest` frequency [rad/s].
    """
    panels = []
    for coefficient in coefficients:
        curves = []
        for k, (label, hydro) in enumerate(hulls.items()):
            shown = hydro.omega <= highest
            if (values := _values(hydro, coefficient, heading)) is None or not shown.any():
                continue
            if phase:
                y = without_jumps(np.angle(values, deg=True))
            else:
                y = 1e-6 * (np.abs(values) if coefficient.part == EXCITATION else values)
            colour, dash = COLOURS[k % len(COLOURS)], _DASHES[k % len(_DASHES)]
            curves.append(
                Curve(x=hydro.omega[shown], y=y[shown], label=label, colour=colour, dash=dash)
            )
        if curves:
            title = f"Phase of {coefficient.name}" if phase else _title(coefficient)
            axis = (
                PHASE if phase else linear_axis(np.concatenate([c.y for c in curves]), zero=False)
            )
            panels.append(single_panel(title, curves, "Frequency [rad/s]", axis))
    return panels


def _values(hydro: HydroCoefficients, coefficient: HydroEntry, heading: float) -> np.ndarray | None:
    """Return a coefficient at the frequencies of the data; None if they lack the heading [rad]."""
    if coefficient.part != EXCITATION:
        row, column = coefficient.motions
        matrices = hydro.added_mass if coefficient.part == ADDED_MASS else hydro.radiation_damping
        return matrices[:, row, column]
    if hydro.heading is None or not headings_cover(hydro, heading):
        return None
    (motion,) = coefficient.motions
    return excitation_at(hydro, hydro.omega, heading)[:, motion]
