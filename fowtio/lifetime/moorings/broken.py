"""The floater in its new equilibrium after the failure of each mooring line.

The model is linear about an upright floater at the origin, but the new equilibrium can be hundreds
of metres away and turned. The changed copy of the `Model` is therefore described in axes that move
with the floater: its anchors, wind, waves and current are shifted and turned the other way.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import ERROR, INFO, WARNING, Alert, require_plausible
from fowtio.analysis.analyse import solve_model
from fowtio.analysis.correction import corrected
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.errors import FowtioError
from fowtio.lifetime.load_cases import signed_angle, within_turbine_data
from fowtio.lifetime.moorings.line_loads import MooringExtremes, MooringLoads, mooring_loads
from fowtio.progress import prefixed
from fowtio.results.checks import all_alerts
from fowtio_model.conventions import attitude
from fowtio_model.dynamics.equilibrium import FreeDrift
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.current import Current
from fowtio_model.hydro.coefficients import headings_cover
from fowtio_model.mooring.network import loaded_fairleads, subsystem
from fowtio_model.mooring.system import mooring_state
from fowtio_model.sizing.broken_line import line_failures, rest_position, seen_from, steady_load

# The mean yaw in the moved axes turns the thrust. Soft moorings amplify this: 1° moves OC4 by 7 %.
YAW_TOLERANCE, MAX_YAW = np.radians([0.1, 2.0])  # sought, and accepted after MAX_TURNS
MAX_TURNS = 4  # of the axes
_HELD = Alert(
    severity=WARNING,
    code="broken_line_heading",
    kind="held",
    message="The offsets and tensions are uncertain, because the remaining lines do not keep the"
    " floater's heading. fowtio holds the heading at its static value.",
    remedy="The floater may swing slowly about its anchors; simulate this in the time domain.",
)
_EXPECTED = (
    "asymmetric_moorings",
    "balance",
    "mooring_lines",
    "natural_period",
    "published_period",
)


@dataclass(frozen=True, eq=False, kw_only=True)
class BrokenLine:
    """The results without one mooring line.

    Attributes
    ----------
    name : str
        Such as "line 2" or "lines 4, 5, 6".
    remaining : (l,) int array
        Indices of the lines that hold the floater.
    extremes : mapping
        Of the remaining lines, in global axes, by the load cases that have a result.
    alerts : tuple of Alert
        Of the changed model, and the reasons why load cases have no result.
    """

    name: str
    remaining: np.ndarray
    extremes: Mapping[LoadCase, MooringExtremes]
    alerts: tuple[Alert, ...]


def broken_lines(
    model: Model, loads: Mapping[LoadCase, MooringLoads], settings: Settings, ropes: Sequence[int]
) -> Iterator[BrokenLine]:
    """Yield the extreme loads and positions after the failure of each mooring line in turn.

    A load case that cannot be analysed gives an alert instead of a result.

    Parameters
    ----------
    loads : mapping
        The load cases, with their results for the intact moorings.
    ropes : sequence of int
        Indices of the fibre ropes.
    """
    assert model.mooring is not None
    failures = line_failures(model.mooring)
    for count, (broken, remaining) in enumerate(failures, start=1):
        numbers = ", ".join(str(model.mooring.line_names[k]) for k in broken)
        name = f"lines {numbers}" if len(broken) > 1 else f"line {numbers}"
        if not len(remaining):
            text = f"Without {name}, the platform drifts free: no other line reaches an anchor."
            alert = Alert(severity=ERROR, code="broken_line", message=text, remedy="Add lines.")
            yield BrokenLine(name=name, remaining=remaining, extremes={}, alerts=(alert,))
            continue

        mooring, _ = subsystem(model.mooring, remaining, loaded_fairleads(model.mooring))
        damaged = replace(model, mooring=mooring)
        remaining_ropes = np.flatnonzero(np.isin(remaining, ropes))
        extremes, alerts = {}, []
        for case, intact in loads.items():
            try:
                with prefixed(f"without {name} (failure {count} of {len(failures)})"):
                    result, offset = analyse_adrift(damaged, case, settings.linear, intact)
                    result = corrected(replace(result, settings=settings))
                alerts += _alerts(result)
                if result.model.dofs != model.dofs:  # yaw had to be locked
                    alerts.append(_HELD)
                case_extremes = mooring_loads(result, remaining_ropes.tolist()).extremes
            except (FowtioError, ValueError) as error:
                alerts.append(_no_result(case, error))
            else:
                assert case_extremes is not None
                extremes[case] = case_extremes.moved(offset)
        labelled_alerts = (replace(a, message=f"Without {name}: {a.message}") for a in alerts)
        yield BrokenLine(
            name=name, remaining=remaining, extremes=extremes, alerts=tuple(labelled_alerts)
        )


def analyse_adrift(
    model: Model, case: LoadCase, settings: Settings, intact: MooringLoads
) -> tuple[CaseSolution, np.ndarray]:
    """Analyse a load case at the position to which the floater drifts after a line has broken.

    The results are the response in axes that follow the floater, and the offset (6,) of these axes.
    `intact` gives the steady load and the free DOFs from before the failure.

    The nacelle tracks the wind while the floater turns, so the heading follows from a load of
    constant direction. In the analysis the nacelle is fixed to the floater. If that makes the
    heading unstable, yaw is locked in the model of the result. The axes only turn if the
    hydrodynamic coefficients cover the wave headings in them.

    Raises
    ------
    FowtioError, ValueError
        As `solve_model`, or the floater drifts free.
    """
    assert model.mooring is not None
    yaw = 5  # its index in an offset
    (case,), _ = within_turbine_data(model, [replace(case, hours=0.0)])
    static_offset = rest_position(model.mooring, intact.load, intact.dofs)
    if not _has_headings(model, _turned_case(case, static_offset[yaw])):
        static_offset[yaw] = 0.0
        result, _ = _analyse_at(model, case, settings, static_offset)
        return result, static_offset

    # Move the axes to each new equilibrium until the mean yaw in them is small.
    offset = static_offset
    with suppress(FowtioError, ValueError):  # any other cause recurs with the heading held
        for count in range(1, MAX_TURNS + 1):
            result, mean = _analyse_at(model, case, settings, offset)
            if abs(mean[yaw]) < (YAW_TOLERANCE if count < MAX_TURNS else MAX_YAW):
                _alerts(result)  # raises if yaw is dynamically unstable
                return result, offset
            mooring = result.model.mooring
            assert mooring is not None
            load = steady_load(result.point.system, mean, mooring_state(mooring, mean).force)
            step = rest_position(mooring, load, intact.dofs)
            # The step is in the moved axes, so its translation is rotated to the global ones.
            offset = offset + np.append(attitude(offset[3:]) @ step[:3], step[3:])

    # No stable heading was found, so the static one is held.
    yaw_locked = replace(model, dofs=tuple(dof for dof in intact.dofs if dof != "yaw"))
    result, _ = _analyse_at(yaw_locked, case, settings, static_offset)
    return result, static_offset


def _analyse_at(
    model: Model, case: LoadCase, settings: Settings, offset: np.ndarray
) -> tuple[CaseSolution, np.ndarray]:
    """Analyse a load case in axes moved by a horizontal offset (6,) of the platform.

    Returns the result, and the mean platform position (6,) in these axes.
    """
    assert model.mooring is not None
    yaw = offset[5]
    current = _turned_current(model.current, yaw)
    moved_model = replace(model, mooring=seen_from(model.mooring, offset), current=current)
    (result,) = solve_model(moved_model, [_turned_case(case, yaw)], settings)
    assert result.response.restoring is not None
    return result, result.response.restoring.mean


def _has_headings(model: Model, case: LoadCase) -> bool:
    return all(headings_cover(model.hydro, s.heading) for s in case.seas if s.kind != "still")


def _turned(heading: float, yaw: float) -> float:
    return float(signed_angle(heading - yaw)) if yaw else heading


def _turned_case(case: LoadCase, yaw: float) -> LoadCase:
    """Return the load case with all its headings in axes that are rotated by `yaw` [rad]."""
    sea, *more = (replace(sea, heading=_turned(sea.heading, yaw)) for sea in case.seas)
    return replace(
        case,
        sea=sea,
        more_seas=tuple(more),
        wind_heading=_turned(case.wind_heading, yaw),
        current=_turned_current(case.current, yaw),
    )


def _turned_current(current: Current | None, yaw: float) -> Current | None:
    return current and current.turned(lambda heading: _turned(heading, yaw))


def _alerts(result: CaseSolution) -> list[Alert]:
    """Return the warnings of a result that do not follow from any broken line; raise its errors."""
    alerts = [a for a in all_alerts(result.model, [result]) if a.code not in _EXPECTED]
    require_plausible(alerts)
    # A large drift is expected too. Its alert would give the offset in the moved axes.
    alerts = [a for a in alerts if (a.code, a.kind) != ("offset", "drift")]
    shown = (a for a in alerts if a.severity != INFO or a.code == "corrected")
    return [replace(alert, states=(result.case.name,)) for alert in shown]


def _drifts_free(error: BaseException | None) -> bool:
    """Return whether an error, or one that it reports, is the drift of an unrestrained floater."""
    return error is not None and (isinstance(error, FreeDrift) or _drifts_free(error.__context__))


def _no_result(case: LoadCase, error: Exception) -> Alert:
    """Return the alert for a load case that has failed; a drifting floater is an error."""
    reason = " ".join(str(error).split()).rstrip(".")
    return Alert(
        severity=ERROR if _drifts_free(error) else WARNING,
        code="broken_line",
        message=f"load case {case.name!r} has no result ({reason}).",
        remedy="Simulate it in the time domain.",
        states=(case.name,),
    )
