"""The data of one design in the explorer's page: solved load cases, natural modes and geometry."""

from __future__ import annotations

import string
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

import numpy as np

from fowtio.alerts import ERROR, by_severity, concerning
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
from fowtio.results.inputs import origin, provenance_of
from fowtio.results.scene.of_model import model_scene
from fowtio.results.study_results import StudyResults
from fowtio.results.tables import conditions_label
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.mooring.system import line_profiles, mooring_state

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
    # The levels from -1 to 1 become integers from 0 to 4094, written as two digits of base 64.
    digits = np.stack(np.divmod(np.round(2047 * (levels + 1)).astype(int), 64), axis=-1)
    text = _LETTERS[digits].tobytes().decode()
    return {"shape": values.shape, "scale": _rounded(scale), "power": power, "data": text}


def design_data(operating_points: OperatingPoints, groups: Sequence[Variations]) -> dict[str, Any]:
    """Return the data of one design for the interactive explorer page, in SI units.

    The page's sliders vary a load case. Each of the `groups` maps one load case and its variations
    to their slider positions, and all are solved here. A position for which `fowtio run` would
    report no statistics is omitted, with the reason.
    """
    model = operating_points.model
    group_data = []
    # The page stores each pair of operating point and frequency grid once, from its first result.
    first_results: dict[tuple[OperatingPoint, bytes], LoadCaseResult] = {}
    known_results = (
        {item.case: item for item in operating_points.case_results}
        if isinstance(operating_points, Results)
        else {}
    )

    # A study's results also have alerts that need further solutions, such as `omitted_physics`.
    known_alerts = operating_points.alerts if isinstance(operating_points, StudyResults) else ()

    for group in groups:
        omitted: list[str] = []
        results = [known_results[case] for case in group if case in known_results]
        if unsolved := [case for case in group if case not in known_results]:
            results += _solvable(operating_points, unsolved, omitted)
        # Later groups reuse these operating points and their rotor simulations.
        operating_points = replace(
            operating_points, points=(*operating_points.points, *{r.point for r in results})
        )

        solved = []
        shorten = provenance_of(model).without_folders
        alerts = by_severity(
            a.with_texts(shorten) for a in (*all_alerts(model, results), *known_alerts)
        )
        for result in results:
            case_alerts = concerning(alerts, [result.case.name])
            if errors := [str(alert) for alert in case_alerts if alert.severity == ERROR]:
                omitted.append(f"Omitted: {result.case.name}. {' '.join(errors)}")
                continue
            key = result.point, result.omega.tobytes()
            first_results.setdefault(key, result)
            solved.append(
                {
                    "position": group[result.case],
                    "operating": list(first_results).index(key),
                    "alerts": list(dict.fromkeys(map(str, case_alerts))),
                    **_response(result),
                }
            )
        group_data.append(_description(group) | {"solved": solved, "omitted": omitted})
    lines = {point: _lines(point) for point in {point for point, _ in first_results}}
    return {
        "title": origin(model)["title"],
        "settings": operating_points.settings,
        "duration": operating_points.settings.duration,
        "points": group_data,
        "operating": [_operating_point(r, lines[r.point]) for r in first_results.values()],
        "scene": _scene(model),
    }


def _solvable(
    operating_points: OperatingPoints, cases: Sequence[LoadCase], omitted: list[str]
) -> Iterator[LoadCaseResult]:
    """Yield the results of the load cases that have a solution.

    Those that fail are found by bisection, and a message on each is appended to `omitted`.
    """
    try:
        operating_points = operating_points.with_cases(cases)
        yield from solve_cases(operating_points.linear)
    except (CaseError, CheckError, ModelError) as error:
        if len(cases) == 1:
            omitted.append(f"Omitted: {cases[0].name}. {error}")
        else:
            yield from _solvable(operating_points, cases[: len(cases) // 2], omitted)
            yield from _solvable(operating_points, cases[len(cases) // 2 :], omitted)


def _description(group: Variations) -> dict[str, Any]:
    """Return the name, conditions and slider positions of a load case for the explorer page.

    This load case is the first of its `group`; the others are its variations.
    """
    case = next(iter(group))
    return {
        "name": case.name,
        "description": conditions_label(case),
        "position": group[case],
        "labels": slider_labels(case),
    }


def _response(result: LoadCaseResult) -> dict[str, Any]:
    """Return the statistics of a load case, and its spectra for the plots and the animation."""
    statistics, channels = result.statistics, result.channels
    plotted = _plotted(result)
    waves = result.response.excitation.wave_spectrum
    main_heading = waves.max(axis=1).argmax()
    rao = channels.to_wave[main_heading][plotted].T
    phase = dict(zip(channels.names, np.angle(rao), strict=True))
    platform = [MOTION_CHANNELS[dof] for dof in PLATFORM_DOFS]
    motion_phases = [phase.get(name, np.zeros(len(plotted))) for name, _ in platform]

    table = np.column_stack(
        [
            statistics.mean,
            statistics.std,
            statistics.maximum,
            statistics.minimum,
            statistics.equivalent_range,
        ]
    )
    # `encoded` packs an array as text. It stores the root of order `power` to resolve small values.
    data = {
        "statistics": [_rounded(row) for row in table],
        "spectrum": encoded(result.spectra[plotted].T, power=6),
        "transfer": encoded(np.abs(rao), power=4),
        "phase": encoded(np.array(motion_phases)),
        "waves": encoded(waves.sum(axis=0)[plotted], power=2),
    }
    if result.point.wind is not None:
        from_waves, _ = result.spectra_by_cause
        data["fromWaves"] = encoded(from_waves[plotted].T, power=6)
    return data


def _plotted(result: LoadCaseResult) -> np.ndarray:
    """Return indices into the frequency grid, including those of the resonance peaks."""
    even = np.linspace(0, len(result.omega) - 1, _PLOTTED).round().astype(int)
    peaks = np.abs(result.omega - result.point.modes.frequency[:, None]).argmin(axis=1)
    return np.union1d(even, peaks)


def _rounded(values: np.ndarray) -> list[float]:
    return [float(f"{value:.5g}") for value in values]


def _operating_point(result: LoadCaseResult, lines: dict[str, Any] | None) -> dict[str, Any]:
    """Return the channels, frequencies, natural modes and mooring shapes for the explorer page.

    The page stores them once for all results with the same operating point and frequency grid.
    """
    return {
        "channels": result.statistics.names,
        "units": result.statistics.units,
        "omega": _rounded(result.omega[_plotted(result)]),
        "rotating": result.case.wind_speed > 0 and result.case.parked is None,
        "modes": _modes(result.point),
        "lines": lines,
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
    """Return the shapes (lines, points, 3) of the moorings; None without moorings.

    Their "rates" are the derivatives with respect to the six platform motions, by central
    differences.
    """
    system, state = point.system.mooring, point.mean.mooring
    if system is None or state is None:
        return None

    steps = np.diag(_STEP)
    offsets = state.offset + np.vstack([np.zeros(len(steps)), steps, -steps])
    shapes, _ = line_profiles(system, mooring_state(system, offsets), _LINE_POINTS)
    ahead, behind = np.split(shapes[1:].reshape(2 * len(steps), -1), 2)
    rates = (ahead - behind) / (2 * steps.max(axis=1, keepdims=True))
    return {"shape": encoded(shapes[0]), "rates": encoded(rates)}


def _scene(model: Model) -> dict[str, Any]:
    """Return the geometry [m]; each surface has the x, y and z (3, corners) of its panels."""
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
