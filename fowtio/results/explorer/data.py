"""The data of one design in the explorer's page: solved load cases, natural modes and geometry."""

from __future__ import annotations

import string
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import batched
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
from fowtio.results.tables import conditions_label, main_headings
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.modes import leading_dof
from fowtio_model.interpolation import interpolate
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.mooring.system import line_profiles, mooring_state
from fowtio_model.turbine.structure.blade import BLADE_MODES, BladeModes
from fowtio_model.turbine.structure.kinematics import RIGID_ROTOR_DOFS, ROTOR_DOFS
from fowtio_model.turbine.structure.tower import TOWER_MODES, polynomial
from fowtio_model.turbine.structure.turbine import TurbineStructure

_AT_ONCE = 80  # load cases whose complete results are in memory together
_EVEN, _PLOTTED = 70, 140  # frequencies in the plots: evenly spread over the grid, and at most
_PLOT_TOLERANCE = 0.02  # relative error of a magnitude between them, at which no more are added
_SHAPE_STATIONS = np.linspace(0, 1, 13)  # fractions of tower and blade
_DRAWN = (*RIGID_ROTOR_DOFS, *ROTOR_DOFS)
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
    group_data: list[dict[str, Any]] = [
        _description(group) | {"solved": [], "omitted": []} for group in groups
    ]
    batches = [
        (group, data["solved"], data["omitted"], cases)
        for group, data in zip(groups, group_data, strict=True)
        for cases in batched(group, _AT_ONCE, strict=False)
    ]
    # The page stores each pair of operating point and frequency grid once, from its first result.
    first_results: dict[tuple[OperatingPoint, bytes], LoadCaseResult] = {}
    plotted: dict[tuple[OperatingPoint, bytes], np.ndarray] = {}
    known_results = (
        {item.case: item for item in operating_points.case_results}
        if isinstance(operating_points, Results)
        else {}
    )

    # A study's results also have alerts that need further solutions, such as `omitted_physics`.
    known_alerts = operating_points.alerts if isinstance(operating_points, StudyResults) else ()

    for group, solved, omitted, cases in batches:
        results = [known_results[case] for case in cases if case in known_results]
        if unsolved := [case for case in cases if case not in known_results]:
            results += _solvable(operating_points, unsolved, omitted)
        # Later batches reuse these operating points and their rotor simulations.
        operating_points = replace(
            operating_points, points=(*operating_points.points, *{r.point for r in results})
        )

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
            if key not in first_results:
                first_results[key], plotted[key] = result, _plotted(result)
            solved.append(
                {
                    "position": group[result.case],
                    "operating": list(first_results).index(key),
                    "alerts": list(dict.fromkeys(map(str, case_alerts))),
                    "description": conditions_label(result.case),
                    **_response(result, plotted[key]),
                }
            )
    lines = {point: _lines(point) for point in {point for point, _ in first_results}}
    return {
        "title": origin(model)["title"],
        "settings": operating_points.settings,
        "duration": operating_points.settings.duration,
        "points": group_data,
        "operating": [
            _operating_point(r, plotted[key], lines[r.point]) for key, r in first_results.items()
        ],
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


def _response(result: LoadCaseResult, plotted: np.ndarray) -> dict[str, Any]:
    """Return the statistics of a load case, and its spectra at the `plotted` frequencies."""
    statistics, channels = result.statistics, result.channels
    waves = result.response.excitation.wave_spectrum
    rao = _main_rao(result)[plotted].T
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


def _main_rao(result: LoadCaseResult) -> np.ndarray:
    """Return the RAOs (frequencies, channels) for the heading with the most wave energy."""
    return result.channels.to_wave[main_headings(result)[0]]


def _plotted(result: LoadCaseResult) -> np.ndarray:
    """Return the indices of the frequencies through which the page draws its curves.

    An even selection with the resonances is refined where the lines between its points miss an RAO
    or a spectrum most, such as in the notch beside the heave resonance.
    """
    even = np.linspace(0, len(result.omega) - 1, _EVEN).round().astype(int)
    peaks = np.abs(result.omega - result.point.modes.frequency[:, None]).argmin(axis=1)
    chosen = np.union1d(even, peaks)

    magnitudes = np.hstack([np.abs(_main_rao(result)), np.sqrt(np.abs(result.spectra))])
    floor = 0.01 * magnitudes.max(axis=0) + 1e-9  # smaller values and rounding errors do not count
    x, y = np.log(result.omega), np.log(np.maximum(magnitudes, floor))
    while len(chosen) < _PLOTTED:
        error = np.abs(interpolate(x, x[chosen], y[chosen]) - y).max(axis=1)
        if error.max() < _PLOT_TOLERANCE:
            break
        chosen = np.sort(np.append(chosen, error.argmax()))
    return chosen


def _rounded(values: np.ndarray) -> list[float]:
    return [float(f"{value:.5g}") for value in values]


def _operating_point(
    result: LoadCaseResult, plotted: np.ndarray, lines: dict[str, Any] | None
) -> dict[str, Any]:
    """Return the channels, frequencies, natural modes and mooring shapes for the explorer page.

    The page stores them once for all results with the same operating point and frequency grid.
    """
    return {
        "channels": result.statistics.names,
        "units": result.statistics.units,
        "omega": _rounded(result.omega[plotted]),
        "rotating": result.case.wind_speed > 0 and result.case.parked is None,
        "pitch": _blade_pitch(result),
        "modes": _modes(result.point),
        "lines": lines,
    }


def _blade_pitch(result: LoadCaseResult) -> float:
    """Return the mean blade pitch [rad], with which the directions of the blade modes turn."""
    point, parked = result.point, result.case.parked
    if parked or not point.wind_speed:
        return (parked or result.model.standstill).blade_pitch
    controls = point.turbine.controls
    return point.mean_offset.get("blade_pitch", controls.point if controls else 0.0)


def _modes(point: OperatingPoint) -> list[dict[str, Any]]:
    """Return name, period [s], damping ratio and shape of the modes.

    A shape has the real and imaginary parts of the motions that the page can draw. A mode is not
    `drawn` if it is named after another one, such as the bending of the hull or a damper.
    """
    modes = point.modes
    return [
        {
            "name": name,
            "label": dof_label(name),
            "period": 2 * np.pi / frequency,
            "damping": damping,
            "drawn": leading_dof(name) in _DRAWN,
            "shape": {
                dof: _rounded(np.array([motion.real, motion.imag]))
                for dof, motion in zip(point.system.dofs, shape, strict=True)
                if dof in _DRAWN and abs(motion) > 1e-5
            },
        }
        for name, frequency, damping, shape in zip(
            modes.names, modes.frequency, modes.damping_ratio, modes.shape.T, strict=True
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
    surfaces = {
        "hull": scene.hull,
        "tower": scene.column,
        "nacelle": scene.nacelle,
        "rotor": scene.rotor,
    }
    return {
        "surfaces": {n: encoded(p.reshape(-1, 3).T) for n, p in surfaces.items() if len(p)},
        "outline": [line.round(2) for line in scene.shape.outline],
        "label": scene.shape.label,
        "depth": model.depth,
        "reference": model.reference_point.tolist(),
        "apex": scene.apex,
        "shaft": scene.shaft,
        "radius": model.rotor.diameter / 2,
        "bending": _bending(model.structure),
    }


def _bending(structure: TurbineStructure) -> dict[str, Any]:
    """Return the shapes by which the page bends tower and blades, at the `_SHAPE_STATIONS`.

    Those of the tower (modes, stations) run from its base to its top. Those of a blade (modes,
    2, stations) run from the apex to the tip, out of the rotor plane and in it at zero pitch.
    """
    tower, blade = structure.tower, structure.blade
    radii = _SHAPE_STATIONS * structure.rotor.diameter / 2
    of_blade = blade.modes_at(radii) if blade else BladeModes.rigid(len(radii))
    (top_slope,) = polynomial(tower.modes, [1.0], derivative=1) / tower.length
    return {
        "base": tower.base_height,
        "top": tower.top_height,
        "tower": dict(
            zip(TOWER_MODES, polynomial(tower.modes, _SHAPE_STATIONS).T.round(4), strict=True)
        ),
        "topSlope": dict(zip(TOWER_MODES, _rounded(top_slope), strict=True)),
        "blade": dict(zip(BLADE_MODES, of_blade.shape.T.round(4), strict=True)),
    }
