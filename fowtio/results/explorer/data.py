"""The data of one design in the explorer's page: solved load cases, natural modes and geometry."""

from __future__ import annotations

import string
from collections.abc import Sequence
from functools import partial
from typing import Any

import numpy as np

from fowtio.alerts import ERROR, Alert, by_severity, concerning, has_errors, require_plausible
from fowtio.analysis.load_case import Operation
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.model import Model
from fowtio.report.quantities import dof_label
from fowtio.results.case_values import CaseSpectra, CaseValues
from fowtio.results.collect import Keep, collect_results
from fowtio.results.explorer.variations import Variations, slider_labels
from fowtio.results.inputs import origin, provenance_of
from fowtio.results.model_tables import conditions_label
from fowtio.results.omitted_physics import severe_seas, unmeasured_alerts
from fowtio.results.point_result import PointResult
from fowtio.results.runner import CaseJob, Work
from fowtio.results.scene.of_model import model_scene
from fowtio.results.study_results import StudyResults
from fowtio.scratch import ArrayStore
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.modes import leading_dof
from fowtio_model.interpolation import interpolate
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.turbine.structure.blade import BLADE_MODES, BladeModes
from fowtio_model.turbine.structure.kinematics import RIGID_ROTOR_DOFS, ROTOR_DOFS
from fowtio_model.turbine.structure.tower import TOWER_MODES, polynomial
from fowtio_model.turbine.structure.turbine import TurbineStructure

_UNUSED = "damping_with_drag", "member_stresses", "cables", "line_tension_std", "std_by_cause"
_TO_MEASURE = "fowtio run measures this in the most severe load cases of a study."
_EVEN, _PLOTTED = 70, 140  # frequencies in the plots: evenly spread over the grid, and at most
_PLOT_TOLERANCE = 0.02  # relative error of a magnitude between them, at which no more are added
_SHAPE_STATIONS = np.linspace(0, 1, 13)  # fractions of tower and blade
_DRAWN = (*RIGID_ROTOR_DOFS, *ROTOR_DOFS)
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


def design_data(
    design: OperatingPoints | StudyResults, groups: Sequence[Variations], work: Work
) -> tuple[dict[str, Any], list[Alert]]:
    """Return the data of one design for the page in SI units, and the errors of its load cases.

    The page's sliders vary a load case. Each of the `groups` maps one load case and its variations
    to their slider positions. A position for which `fowtio run` would report no statistics is
    omitted, with the reason.
    """
    of_study, varied = _solved(design, groups, work)
    model, settings, parts = design.model, design.settings, [*of_study, *varied]
    solved = {item.case: item for results in parts for item in results}
    points = {point.operation: point for results in parts for point in results.point_results}
    measured = {storm.case for results in of_study for storm in results.omitted_physics}
    shorten = provenance_of(model).without_folders
    # The page stores each pair of operating point and frequency grid once, from its first result.
    operating: dict[tuple[Operation, bytes], dict[str, Any]] = {}
    plotted: dict[tuple[Operation, bytes], np.ndarray] = {}

    group_data = []
    for group in groups:
        data: dict[str, Any] = _description(group) | {"solved": [], "omitted": []}
        for case, position in group.items():
            item = solved.get(case)
            results = next(results for results in parts if case in results.cases)
            found = concerning(results.alerts, [case.name])
            if item and case.name not in measured:
                found += (*unmeasured_alerts(model, severe_seas(model, [item]), _TO_MEASURE),)
            alerts = [alert.with_texts(shorten) for alert in by_severity(found)]
            if item is None or has_errors(alerts):
                errors = (str(alert) for alert in alerts if alert.severity == ERROR)
                data["omitted"].append(f"Omitted: {case.name}. {' '.join(errors)}")
                continue
            spectral = item.spectral
            if (key := (case.operation, spectral.omega.tobytes())) not in operating:
                point = points[case.operation]
                plotted[key] = _plotted(spectral, point)
                operating[key] = _operating_point(item, spectral.omega[plotted[key]], point)
            data["solved"].append(
                {
                    "position": position,
                    "operating": list(operating).index(key),
                    "alerts": list(dict.fromkeys(map(str, alerts))),
                    "description": conditions_label(case),
                    **_response(item, spectral, plotted[key]),
                }
            )
        group_data.append(data)

    page = {
        "title": origin(model)["title"],
        "settings": settings,
        "duration": settings.duration,
        "points": group_data,
        "operating": list(operating.values()),
        "scene": _scene(model),
    }
    return page, [a for results in of_study for a in results.alerts if a.severity == ERROR]


def _solved(
    design: OperatingPoints | StudyResults, groups: Sequence[Variations], work: Work
) -> tuple[list[StudyResults], list[StudyResults]]:
    """Return the results of the load cases as `fowtio run` has them, and of the variations.

    These are linear, because nonlinear records of hundreds of storms would take an hour.
    """
    known = [design] if isinstance(design, StudyResults) else []
    model, settings = design.model, design.settings
    firsts = (next(iter(group)) for group in groups)
    own = [case for case in firsts if not (known and case in design.cases)]
    variations = [case for _, *others in groups for case in others]
    solve = partial(collect_results, keep=Keep(omitted=_UNUSED), work=work, store=ArrayStore())
    if own:
        known += solve([CaseJob(model, own, settings)], required=False)
    require_plausible(alert for results in known for alert in results.alerts if not alert.states)
    varied = (
        solve([CaseJob(model, variations, settings.linear)], required=False) if variations else []
    )
    return [results.with_omitted_physics(work) for results in known], varied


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


def _response(result: CaseValues, spectral: CaseSpectra, plotted: np.ndarray) -> dict[str, Any]:
    """Return the statistics of a load case, and its spectra at the `plotted` frequencies."""
    statistics = result.statistics
    rao = _main_rao(spectral)[plotted].T
    phase = dict(zip(statistics.names, np.angle(rao), strict=True))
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
        "spectrum": encoded(spectral.total[plotted].T, power=6),
        "transfer": encoded(np.abs(rao), power=4),
        "phase": encoded(np.array(motion_phases)),
        "waves": encoded(spectral.wave_spectrum.sum(axis=0)[plotted], power=2),
    }
    if result.has_wind:
        data["fromWaves"] = encoded(spectral.from_waves[plotted].T, power=6)
    return data


def _main_rao(spectral: CaseSpectra) -> np.ndarray:
    """Return the RAOs (frequencies, channels) for the heading with the most wave energy."""
    return spectral.to_wave[spectral.main_headings[0]]


def _plotted(spectral: CaseSpectra, point: PointResult) -> np.ndarray:
    """Return the indices of the frequencies through which the page draws its curves.

    An even selection with the resonances is refined where the lines between its points miss an RAO
    or a spectrum most, such as in the notch beside the heave resonance.
    """
    even = np.linspace(0, len(spectral.omega) - 1, _EVEN).round().astype(int)
    peaks = np.abs(spectral.omega - point.modes.frequency[:, None]).argmin(axis=1)
    chosen = np.union1d(even, peaks)

    magnitudes = np.hstack([np.abs(_main_rao(spectral)), np.sqrt(np.abs(spectral.total))])
    floor = 0.01 * magnitudes.max(axis=0) + 1e-9  # smaller values and rounding errors do not count
    x, y = np.log(spectral.omega), np.log(np.maximum(magnitudes, floor))
    while len(chosen) < _PLOTTED:
        error = np.abs(interpolate(x, x[chosen], y[chosen]) - y).max(axis=1)
        if error.max() < _PLOT_TOLERANCE:
            break
        chosen = np.sort(np.append(chosen, error.argmax()))
    return chosen


def _rounded(values: np.ndarray) -> list[float]:
    return [float(f"{value:.5g}") for value in values]


def _operating_point(result: CaseValues, omega: np.ndarray, point: PointResult) -> dict[str, Any]:
    """Return the channels, frequencies, natural modes and mooring shapes for the explorer page.

    The page stores them once for all results with the same operating point and frequency grid.
    """
    lines = point.lines
    return {
        "channels": result.statistics.names,
        "units": result.statistics.units,
        "omega": _rounded(omega),
        "rotating": result.case.wind_speed > 0 and result.case.parked is None,
        "pitch": point.blade_pitch,
        "modes": _modes(point),
        "lines": lines and {"shape": encoded(lines.drawn), "rates": encoded(lines.rates)},
    }


def _modes(point: PointResult) -> list[dict[str, Any]]:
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
                for dof, motion in zip(point.dofs, shape, strict=True)
                if dof in _DRAWN and abs(motion) > 1e-5
            },
        }
        for name, frequency, damping, shape in zip(
            modes.names, modes.frequency, modes.damping_ratio, modes.shape.T, strict=True
        )
    ]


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
