"""Second-order forces in the layouts of WAMIT."""

import numpy as np

from fowtio_model.conventions import weight_stiffness


def polar(z: complex) -> str:
    return f" {abs(z):13.6E} {np.degrees(np.angle(z)):13.6E} {z.real:13.6E} {z.imag:13.6E}\n"


# the formatted output: a text of our own in the shape the manual describes
def out_text(hydro, centre=(0.0, 0.0, 0.0), bodies=1, excitation="DIFFRACTION", length=1.0) -> str:
    rho, g = hydro.density, hydro.gravity
    rotations = np.repeat([0, 1], 3)
    powers = length ** (rotations[:, None] + rotations)
    weight = weight_stiffness(rho * hydro.volume, centre, g)
    c = (hydro.hydrostatic_stiffness + weight) / (rho * g * length**2 * powers)
    lines = [
        "",
        "                        WAMIT  Version 7.0",
        "",
        "   Period       Time           RAD      DIFF",
    ]
    lines += [
        f" {t:9.4f}    12:00:00          -1      -1"
        for t in (-1.0, 0.0, *(2 * np.pi / hydro.omega))
    ] + [""]
    lines += [f" Gravity:     {g:.5f}                Length scale:        {length:.5f}"]
    lines += [
        f" Water depth:        {'infinite' if np.isinf(hydro.depth) else f'{hydro.depth:.5f}'}",
        "",
    ]
    for _ in range(bodies):
        lines += [" XBODY =    0.0000 YBODY =    0.0000 ZBODY =    0.0000 PHIBODY =   0.0"]
        lines += [
            " Volumes (VOLX,VOLY,VOLZ): " + " ".join(f"{v:13.4f}" for v in (hydro.volume,) * 3)
        ]
        lines += [
            " Center of Buoyancy (Xb,Yb,Zb): "
            + " ".join(f"{v:12.6f}" for v in hydro.centre_of_buoyancy)
        ]
        lines += [" Hydrostatic and gravitational restoring coefficients:"]
        lines += [" C(3,3),C(3,4),C(3,5): " + " ".join(f"{v:14.7E}" for v in c[2, 2:5])]
        lines += [" C(4,4),C(4,5),C(4,6):      " + " ".join(f"{v:14.7E}" for v in c[3, 3:6])]
        lines += [
            "        C(5,5),C(5,6):                   " + " ".join(f"{v:14.7E}" for v in c[4, 4:6])
        ]
        lines += [" Center of Gravity  (Xg,Yg,Zg): " + " ".join(f"{v:12.6f}" for v in centre), ""]
    for period in (-1.0, 0.0, *(2 * np.pi / hydro.omega)):
        name = {-1.0: "= infinite", 0.0: "= zero"}.get(period, f"(sec) = {period:13.6E}")
        lines += [
            "",
            f" Wave period {name}        Wavenumber (kL) = 1",
            "",
            "",
            "    ADDED-MASS COEFFICIENTS",
        ]
        lines += ["     I     J         A(I,J)", ""]
        lines += _out_radiation(hydro, period, rho * length**3 * powers, bodies) + ["", ""]
        if period > 0:
            lines += [f"    {excitation} EXCITING FORCES AND MOMENTS", ""]
            lines += _out_excitation(hydro, period, rho * g * length ** (2.0 + rotations), bodies)
    return "\n".join(lines) + "\n"


def _out_radiation(hydro, period, scale, bodies) -> list[str]:
    if period > 0:
        n = int(np.argmin(np.abs(2 * np.pi / hydro.omega - period)))
        a, b = hydro.added_mass[n] / scale, hydro.radiation_damping[n] / scale / hydro.omega[n]
        values = [[f"{a[i, j]:14.6E} {b[i, j]:14.6E}" for j in range(6)] for i in range(6)]
    else:
        a = (hydro.added_mass_zero if period < 0 else hydro.added_mass_infinite) / scale
        values = [[f"{a[i, j]:14.6E}" for j in range(6)] for i in range(6)]
    return [
        f"{6 * s + i + 1:6d}{6 * s + j + 1:6d} {values[i][j]}"
        for s in range(bodies)
        for i in range(6)
        for j in range(6)
    ]


def _out_excitation(hydro, period, scale, bodies) -> list[str]:
    n = int(np.argmin(np.abs(2 * np.pi / hydro.omega - period)))
    lines = []
    for m, heading in enumerate(np.degrees(hydro.heading)):
        lines += [
            f"  Wave Heading (deg) : {heading:6.0f}",
            "",
            "     I     Mod[Xh(I)]     Pha[Xh(I)]",
            "",
        ]
        f = hydro.excitation[m, n] / scale
        for s in range(bodies):
            lines += [
                f"{6 * s + i + 1:6d} {abs(f[i]):14.6E} {np.degrees(np.angle(f[i])):14.0f}"
                for i in range(6)
            ]
        lines += ["", ""]
    return lines
