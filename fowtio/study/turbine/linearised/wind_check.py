"""Whether linearisation files were made at the wind speed that a study states."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.alerts import Alert
from fowtio.study.turbine.lin_files import FAST7, IDLING
from fowtio.study.turbine.linearised.mean_loads import OperatingLoads
from fowtio_model.turbine.linearisation.derivatives import WIND

WIND_RTOL = 0.25  # of a thrust or its derivative, between two ways to obtain it


def wind_alerts(operating: OperatingLoads) -> Iterator[str | Alert]:
    """Say if rotor speed or aerodynamic derivatives contradict the wind speed of the study."""
    files = operating.files
    turbine = operating.damping.unseparated
    loads = operating.evidence
    if turbine.wind_speed == 0 and turbine.rotor_speed >= IDLING:
        yield (
            f"the rotor turns at {turbine.rotor_speed * 30 / np.pi:.3g} rpm, so load cases in"
            " calm air have its gyroscopic coupling of pitch and yaw"
        )
    if turbine.rotor_speed < IDLING or operating.masses.derivatives.input_point(WIND) is None:
        return
    # Files of FAST v7 do not state the wind speed U, so the study's value is checked with
    # 2 T = U ∂T/∂U + Ω ∂T/∂Ω, for the thrust T and the rotor speed Ω.
    if files.links(FAST7):
        thrust = loads.rotor_thrust
        expected = loads.thrust_from_slopes
        if abs(thrust - expected) > WIND_RTOL * abs(thrust):
            yield files.warning(
                "wind_speed",
                "The linearisation was probably made at another wind speed than"
                f" {turbine.wind_speed:g} m/s. At this speed its derivatives give a thrust of"
                f" {expected / 1e3:.3g} kN, but its mean thrust is {thrust / 1e3:.3g} kN.",
                "Check WindSpeed in table LINEARISATIONS.",
                abs(thrust - expected),
            )
    # More wind acts like a motion upwind, so ∂T/∂U should equal the surge damping. In shear,
    # it is larger if the wind input refers to a height below the hub.
    elif (
        files.shear and turbine.wind_force[0] > (1 + WIND_RTOL) * operating.damping.of_turbine[0, 0]
    ):
        yield files.warning(
            "reference_height",
            "The linearisation has a faster wind at the hub than WindSpeed says, because its"
            " wind input refers to a lower height. A change of this input acts more strongly"
            " than a surge velocity.",
            "Linearise with RefHt of InflowWind at the hub height.",
        )
