"""The wind speeds at which an FMU has operating points."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import pairwise

import numpy as np

from fowtio.analysis.load_case import SAME_SPEED, LoadCase
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.turbine.selection import turbine_model
from fowtio.errors import FowtioError, ModelError
from fowtio.export.state_space.loops import operates
from fowtio_model.turbine.control.tuning import CUT_OUT

# These are in m/s at full scale.
_CUT_IN = (3.0, 4.0, 5.0)  # the first at which the turbine has an operating point counts
_WIDEST_INTERVAL = 4.0  # between the operating points that the export adds


def cases_at_wind_speeds(
    operating_points: OperatingPoints,
    exported: LoadCase,
    groups: Collection[str],
    speeds: Sequence[float] | None,
) -> list[LoadCase]:
    """Return the exported load case and its copies at other wind speeds, in ascending order.

    By default, the `speeds` [m/s] are those of the study and of its tables of the turbine, and
    further ones up to the range in which the model can operate. Each copy gets the study's
    turbulence at its speed. There are no copies unless the turbine operates and the input `groups`
    let the wind vary.
    """
    wind_varies = operates(exported) and ("wind" in groups or "turbulence" in groups)
    if speeds and not operates(exported):
        raise ModelError(
            f"wind speeds need a load case in operation, but the turbine does not operate in"
            f" {exported.name!r}. If a deck should operate, fowtio check tells why it has no wind."
            " To give the wind yourself, write a study with fowtio init --deck"
        )
    if speeds and not wind_varies:
        raise ModelError(
            f"wind speeds need the inputs wind or turbulence; the inputs are {', '.join(groups)}"
        )
    if not all(0 < speed < np.inf for speed in speeds or ()):
        raise ModelError(f"the wind speeds are {speeds}; expected positive numbers in m/s")
    if not wind_varies:
        return [exported]

    # In reverse order, so that the first load case at a wind speed gives its turbulence.
    turbulence_at = {
        c.wind_speed: c.turbulence for c in reversed(operating_points.cases) if operates(c)
    }
    if speeds is None:
        speeds = _operating_range(operating_points, exported, [*turbulence_at])
    cases = [exported]
    for speed in speeds:
        if all(abs(speed - case.wind_speed) >= SAME_SPEED for case in cases):
            copy = _at_speed(exported, speed)
            cases.append(replace(copy, turbulence=turbulence_at.get(speed, exported.turbulence)))
    return sorted(cases, key=lambda case: case.wind_speed)


def _at_speed(case: LoadCase, speed: float) -> LoadCase:
    return replace(case, name=f"{speed:g} m/s", wind_speed=speed)


def _operating_range(
    operating_points: OperatingPoints, exported: LoadCase, of_study: Sequence[float]
) -> list[float]:
    """Return wind speeds [m/s] from cut-in to cut-out, as far as the turbine model covers them."""
    model = operating_points.model
    scale = model.time_scale  # under Froude scaling, speeds vary like times

    def is_covered(speed: float) -> bool:
        return turbine_model(model, _at_speed(exported, speed).operation) is not None

    def can_operate(speed: float) -> bool:
        with suppress(FowtioError):
            operating_points.point_of(_at_speed(exported, speed))
            return True
        return False

    speeds = {exported.wind_speed, *of_study, *model.wind_speeds}
    cut_in = (scale * speed for speed in _CUT_IN if scale * (speed + 1) <= min(speeds))
    lowest = next(filter(can_operate, filter(is_covered, cut_in)), min(speeds))
    highest = scale * CUT_OUT if is_covered(scale * CUT_OUT) else max(speeds)
    known = sorted({lowest, *speeds, highest})

    added = []
    for low, high in pairwise(known):
        intervals = int(np.ceil((high - low) / (scale * _WIDEST_INTERVAL)))
        between = np.linspace(low, high, intervals + 1)[1:-1]
        added += [float(f"{speed:.3g}") for speed in between]
    # Between two tables of a turbine, a further point would only repeat their interpolation.
    return known + (list(filter(is_covered, added)) if model.closed_loop else [])
