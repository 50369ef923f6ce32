"""The data of one design in the explorer's page: solved load cases, natural modes and geometry."""

from __future__ import annotations

import string
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

import numpy as np

from fowtio.alerts import ERROR, concerning
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import LoadCaseResult, Results
from fowtio.errors import CaseError, CheckError, ModelError
from fowtio.report.quantities import dof_label
from fowtio.results.checks import all_alerts
from fowtio.results.explorer.variations import Variations, slider_labels
from fowtio.results.inputs import origin
from fowtio.results.scene.of_model import model_scene
from fowtio.results.tables import conditions_label
from model.conventions import PLATFORM_DOFS
from model.dynamics.dofs import reindex
from model.loads.channels import MOTION_CHANNELS, spectra_by_cause
from model.mooring.system import line_profiles, mooring_state

_PLOTTED = 110  # frequencies in the plots, in addition to the natural frequencies
_STEP = np.array([0.5] * 3 + [0.01] * 3)  # m, rad: of the platform, for shapes of moved lines
_LINE_POINTS = 31
_LETTERS = np.array([*(string.ascii_letters + string.digits + "+/")], dtype="S1")


def encoded(values: np.ndarray, power: int = 1) -> dict[str, Any]:
    """Return an array for drawing as text, with 12 bits per number and a scale per row.

    The root of order `power` is stored, which resolves small non-negative values better.
    """
    rows = np.reshape(values, (-1, values.shape[-1])).astype(float)
    scale = np.maximum(np.abs(rows).max(axis=1), 1e-30)
    levels = np.sign(rows) * np.abs(rows / scale[:, None]) ** (1 / power)
    digits = np.stack(np.divmod(np.round(2047 * (levels + 1)).astype(int), 64), axis=-1)
    text = _LETTERS[digits].tobytes().decode()
    return {"shape": values.shape, "scale": _rounded(scale), "power": power, "data": text}


def design_data(operating_points: OperatingPoints, groups: Sequence[Variations]) -> dict[str, Any]:
    """Solve all slider positions of one design, and return them in SI units.

    A position for which `fowtio run` would report no statistics is omitted, with the reason.
    """
    model, points = operating_points.model, []
    operating: dict[tuple[OperatingPoint, bytes], LoadCaseResult] = {}
    known = (
        {item.case: item for item in operating_points.case_results}
        if isinstance(operating_points, Results)
        else {}
    )
    for group in groups:
        omitted: list[str] = []
        results, solved = [known[case] for case in group if case in known], []
        if further := [case for case in group if case not in known]:
            results += _solvable(operating_points, further, omitted)
        # Later groups reuse these operating points and their rotor simulations.
        operating_points = replace(
            operating_points, points=(*operating_points.points, *{r.point for r in results})
        )
        alerts = all_alerts(model, results)
        for result in results:
            case_alerts = concerning(alerts, [result.case.name])
            if errors := [alert.message for alert in case_alerts if alert.severity == ERROR]:
                omitted.append(f"Omitted: {result.case.name}. {' '.join(errors)}")
                continue
            operating.setdefault(key := (result.point, result.omega.tobytes()), result)
            solved.append(
                {
                    "position": group[result.case],
                    "operating": list(operating).index(key),
                    "alerts": [alert.message for alert in case_alerts],
                    **_response(result),
                }
            )
        points.append(_description(group) | {"solved": solved, "omitted": omitted})
    return {
        "title": origin(model)["title"],
        "settings": operating_points.settings,
        "duration": operating_points.settings.duration,
        "points": points,
        "operating": [_operating_point(result) for result in operating.values()],
        "scene": _scene(model),
    }


def _solvable(
    operating_points: OperatingPoints, cases: Sequence[LoadCase], omitted: list[str]
) -> Iterator[LoadCaseResult]:
    """Yield the results of load cases; those that fail are found by bisection and listed."""
    try:
        operating_points = operating_points.with_cases(cases)
        yield from solve_cases(operating_points)
    except (CaseError, CheckError, ModelError) as error:
        if len(cases) == 1:
            omitted.append(f"Omitted: {cases[0].name}. {error}")
        else:
            yield from _solvable(operating_points, cases[: len(cases) // 2], omitted)
            yield from _solvable(operating_points, cases[len(cases) // 2 :], omitted)


def _description(group: Variations) -> dict[str, Any]:
    case = next(iter(group))
    return {
        "name": case.name,
        "description": conditions_label(case),
        "position": group[case],
        "labels": slider_labels(case),
    }


def _response(result: LoadCaseResult) -> dict[str, Any]:
    """Return the statistics of a load case, and its spectra for the plots and the animation."""
    statistics, channels, shown = result.statistics, result.channels, _plotted(result)
    waves = result.response.excitation.wave_spectrum
    rao = channels.to_wave[waves.max(axis=1).argmax()][shown].T
    phase = dict(zip(channels.names, np.angle(rao), strict=True))
    motions = [phase.get(MOTION_CHANNELS[dof][0], np.zeros(len(shown))) for dof in PLATFORM_DOFS]
    table = np.column_stack(
        [
            statistics.mean,
            statistics.std,
            statistics.maximum,
            statistics.minimum,
            statistics.equivalent_range,
        ]
    )
    data = {
        "statistics": [_rounded(row) for row in table],
        "spectrum": encoded(result.spectra[shown].T, 6),
        "transfer": encoded(np.abs(rao), 4),
        "phase": encoded(np.array(motions)),
        "waves": encoded(waves.sum(axis=0)[shown], 2),
    }
    if result.point.wind is not None:
        data["fromWaves"] = encoded(spectra_by_cause(channels, result.response)[0][shown].T, 6)
    return data


def _plotted(result: LoadCaseResult) -> np.ndarray:
    """Return indices into the frequency grid, including those of the resonance peaks."""
    even = np.linspace(0, len(result.omega) - 1, _PLOTTED).round().astype(int)
    peaks = np.abs(result.omega - result.point.modes.frequency[:, None]).argmin(axis=1)
    return np.union1d(even, peaks)


def _rounded(values: np.ndarray) -> list[float]:
    return [float(f"{value:.5g}") for value in values]


def _operating_point(result: LoadCaseResult) -> dict[str, Any]:
    return {
        "channels": result.statistics.names,
        "units": result.statistics.units,
        "omega": _rounded(result.omega[_plotted(result)]),
        "rotating": result.case.wind_speed > 0 and result.case.parked is None,
        "modes": _modes(result.point),
        "lines": _lines(result.point),
    }


def _modes(point: OperatingPoint) -> list[dict[str, Any]]:
    """Return name, period [s], damping ratio and platform motion of the modes."""
    modes = point.modes
    shapes = reindex(modes.shape.T, point.system.dofs, PLATFORM_DOFS)
    return [
        {
            "label": dof_label(name),
            "period": 2 * np.pi / frequency,
            "damping": damping,
            "shape": [[motion.real, motion.imag] for motion in shape],
        }
        for name, frequency, damping, shape in zip(
            modes.names, modes.frequency, modes.damping_ratio, shapes, strict=True
        )
    ]


def _lines(point: OperatingPoint) -> dict[str, Any] | None:
    """Return the line shapes (l, p, 3) and their change per platform motion (6, l, p, 3)."""
    system, state = point.system.mooring, point.mean.mooring
    if system is None or state is None:
        return None

    def shape(offset: np.ndarray) -> np.ndarray:
        return line_profiles(system, mooring_state(system, offset), _LINE_POINTS)[0]

    rates = [
        (shape(state.offset + step) - shape(state.offset - step)) / (2 * step.max())
        for step in np.diag(_STEP)
    ]
    flat = np.reshape(rates, (len(rates), -1))
    return {"shape": encoded(shape(state.offset)), "rates": encoded(flat)}


def _scene(model: Model) -> dict[str, Any]:
    """Return the geometry [m]; each surface has the x, y and z (3, 4 p) of its panels' corners."""
    scene = model_scene(model)
    surfaces = {"hull": scene.hull, "tower": scene.tower, "rotor": scene.rotor}
    return {
        "surfaces": {n: encoded(p.reshape(-1, 3).T) for n, p in surfaces.items() if len(p)},
        "outline": [line.round(2) for line in scene.shape.outline],
        "label": scene.shape.label,
        "depth": model.depth,
        "reference": model.reference_point.tolist(),
        "apex": scene.apex,
        "shaft": scene.shaft,
        "radius": model.rotor.diameter / 2,
    }
