"""Drawing of the added mass, radiation damping and wave excitation of a hull."""

from __future__ import annotations

import numpy as np

from fowtio.report.chart import DASHED, INK, Chart, Curve, linear_axis, single_panel
from fowtio.report.drawing import Drawing
from model.hydro.coefficients import HydroCoefficients, excitation_at

COEFFICIENT_TITLES = {  # of surge, heave and pitch, in 10⁶ SI units
    "added_mass": ("A11 [10³ t]", "A33 [10³ t]", "A55 [10³ t m²]"),
    "damping": ("B11 [MN s/m]", "B33 [MN s/m]", "B55 [MN m s]"),
    "excitation": ("|X1| [MN/m]", "|X3| [MN/m]", "|X5| [MN m/m]"),
}


def coefficient_drawing(
    hydro: HydroCoefficients, reference: HydroCoefficients | None = None
) -> Drawing:
    """Draw the coefficients of surge, heave and pitch, and those of a reference."""
    # The excitation is drawn for the heading of the data that is nearest to zero.
    heading = 0.0 if hydro.heading is None else hydro.heading[np.abs(hydro.heading).argmin()]
    of_hull = _coefficients(hydro, heading)
    of_reference = {} if reference is None else _coefficients(reference, heading)
    panels = []
    for title, values in of_hull.items():
        curves = [Curve(x=hydro.omega, y=values, label="this hull")]
        if reference is not None and title in of_reference:
            in_range = reference.omega <= hydro.omega[-1]
            x, y = reference.omega[in_range], of_reference[title][in_range]
            curves.append(Curve(x=x, y=y, label="reference", colour=INK, dash=DASHED))
        axis = linear_axis(np.concatenate([curve.y for curve in curves]), zero=False)
        panels.append(single_panel(title, curves, "Frequency [rad/s]", axis))
    return Drawing(
        name="coefficients",
        group="hull",
        title="Coefficients of surge, heave and pitch",
        caption="Added mass A, radiation damping B, and excitation X per wave amplitude at the "
        f"heading {np.degrees(heading):g}°.",
        figure=Chart(panels=panels, columns=3),
    )


def _coefficients(hydro: HydroCoefficients, heading: float) -> dict[str, np.ndarray]:
    """Return the curves of `COEFFICIENT_TITLES`; the excitation only if the data have a heading."""
    parts = {
        "added_mass": np.diagonal(hydro.added_mass, axis1=1, axis2=2),
        "damping": np.diagonal(hydro.radiation_damping, axis1=1, axis2=2),
    }
    if hydro.heading is not None and hydro.heading[0] <= heading <= hydro.heading[-1]:
        parts["excitation"] = np.abs(excitation_at(hydro, hydro.omega, heading))
    surge_heave_pitch = 0, 2, 4
    return {
        title: 1e-6 * values[:, k]
        for part, values in parts.items()
        for k, title in zip(surge_heave_pitch, COEFFICIENT_TITLES[part], strict=True)
    }
