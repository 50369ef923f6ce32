"""The physics of fowtio: pure functions of frozen data. Users import `fowtio`.

At each frequency ω, the motions x about the mean position solve

    [-ω² (M + A) + iω (B + B_rad + B_drag) + C + C_moor] x = (X + F_drag) ζ + F_wind u.

M, B and C are the mass, damping and stiffness of turbine, platform and hydrostatics. A, B_rad and X
are the hull's added mass, radiation damping and wave excitation, and C_moor is the stiffness of the
moorings. ζ and u are the amplitudes of waves and wind. B_drag and F_drag linearise the viscous
drag. They depend on x, as C_moor does, so the equation is iterated.

Read the packages in this order:

1. `conventions`: axes, units and the names of the degrees of freedom.
2. `environment`: the spectra of ζ and u.
3. `dynamics`: a `Force` (`force.py`) gives terms of the equation, and `solve.py` sums the terms and
   iterates. This package knows no particular force.
4. `hydro`: A, B_rad and X, and in `hydro.drag` the terms B_drag and F_drag.
5. `mooring`: C_moor and the tensions.
6. `turbine`: its `structure` gives M, B and C, its `aeroelastic` model adds the air and F_wind, and
   its `control` closes the loop.
7. `system`: `system_forces` (`response.py`) lists all forces of a floating turbine.
8. `loads`: from x to channels, extremes and fatigue.

The other packages are needed only for elastic hulls (`hull`), records (`timeseries`), exports
(`state_space`) and new designs (`sizing`).

Theory: docs/theory/floater.md
"""
