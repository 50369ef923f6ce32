"""A small rotor performance table."""

import numpy as np

PITCH, RATIO = np.arange(-2.0, 6.0), np.arange(2.0, 12.0, 0.5)


def coefficients(winds=1):
    """A smooth rotor: Cp with one peak, Cq by definition Cp / TSR."""
    pitch, ratio = np.meshgrid(PITCH, RATIO)
    power = 0.45 - 0.01 * (ratio - 7.5) ** 2 - 0.004 * pitch**2
    thrust = 0.8 - 0.05 * pitch + 0.02 * ratio
    return [
        np.stack([t * (1 + 0.1 * k) for k in range(winds)]) for t in (power, thrust, power / ratio)
    ]


def text(winds=1, entries=True):
    def vector(values):
        return "   ".join(f"{v:.4f}" for v in values)

    said = (f", {len(PITCH)} entries", f", {len(RATIO)} entries") if entries else ("", "")
    out = [
        "# ----- a rotor made by the tests -----",
        "",
        f"# Pitch angle vector{said[0]} - x axis (matrix columns) (deg)",
        vector(PITCH),
    ]
    out += [
        f"# TSR vector{said[1]} - y axis (matrix rows) (-)",
        vector(RATIO),
        "# Wind speed vector - z axis (m/s)",
        vector(8.0 + np.arange(winds)),
    ]
    for title, table in zip(
        ("# Power coefficient", "#  Thrust coefficient", "# Torque coefficient"),
        coefficients(winds),
        strict=True,
    ):
        out += ["", title, ""]
        for sheet in table:
            out += ["   ".join(f"{v:.6f}" for v in row) for row in sheet] + [""]
    return "\n".join(out) + "\n"
