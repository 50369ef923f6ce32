"""Shorter analyses of floaters that share a turbine, for sweeps and optimisations."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

import numpy as np

from fowtio.analysis.analyse import solve_batch
from fowtio.analysis.batches import Batch
from fowtio.analysis.correction import corrected
from fowtio.analysis.excitation import case_excitation, wave_drift
from fowtio.analysis.load_case import LoadCase, case_label
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import check_headings, design_points, variant_point
from fowtio.analysis.refinement import solve_accurately
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.turbine.selection import is_aeroelastic, turbine_kind
from fowtio.errors import ModelError
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.channels import stack_outputs
from fowtio_model.loads.statistics import statistics
from fowtio_model.system.designs import solve_designs


def analyse_variant(
    model: Model, reference: CaseSolution, case: LoadCase | None = None
) -> CaseSolution:
    """Solve a reference result approximately for another floater, or in other waves or current.

    The linearised turbine, the frequency grid and the rotor simulation are those of the reference.
    There are no resultants, and the extremes do not cover `locked_rotors`. See `analyse` for the
    errors.
    """
    case = case or reference.case
    check_headings(model, [case])
    point = variant_point(model, reference.point, case.operation)
    batch = Batch(
        model=model,
        settings=reference.settings,
        cases=[case],
        point=replace(point, outputs=replace(point.outputs, resultants=False)),
        omega=reference.omega,
        drift=wave_drift(model, point, case),
        rotor=reference.rotor_simulation,
        peaks=reference.refined_peaks,
    )
    return corrected(next(solve_accurately(solve_batch, batch)))


def analyse_designs(
    models: Sequence[Model], case: LoadCase, settings: Settings
) -> list[CaseSolution]:
    """Return what `analyse` gives for each of several floaters, solved as one batch.

    The models may differ in platform, hydrodynamic coefficients, drag, moorings and air gap points.
    The spectra are not searched for `unresolved_peaks`.

    Raises
    ------
    ValueError, FowtioError
        The models do not meet `can_batch`, or one has no solution; `analyse` tells which and why.
    """
    first = models[0]
    if not can_batch(first, case, settings):
        raise ValueError(f"{case_label(case)}: these models must be analysed one at a time")
    points = design_points(models, case, settings)
    omega = 2 * np.pi * np.array(settings.frequencies)
    systems = [point.system for point in points]
    means = [point.mean for point in points]
    # A floater is statically stable if K + Kᵀ is positive definite. Otherwise the factorisation
    # raises LinAlgError, which is a ValueError.
    np.linalg.cholesky([mean.stiffness + mean.stiffness.T for mean in means])

    excitation = case_excitation(first, points[0], case, omega)
    solve = partial(solve_designs, systems, means, excitation, drag=first.options.drag_model)
    response = solve(settings)
    if response.unresolved_lines.any():  # dynamic lines need more frequencies
        response = solve(settings.with_resolved_lines())
    if response.failure:
        raise ModelError(f"{case_label(case)}: {response.failure}")

    outputs = stack_outputs([point.outputs for point in points])
    design_statistics = statistics(outputs, response, settings.duration, rainflow=settings.rainflow)
    linear = [
        CaseSolution(
            model=model,
            case=case,
            settings=settings,
            point=point,
            response=response.take(k),
            all_statistics=design_statistics.take(k),
        )
        for k, (model, point) in enumerate(zip(models, points, strict=True))
    ]
    return list(map(corrected, linear))


def can_batch(model: Model, case: LoadCase, settings: Settings) -> bool:
    """Return whether `analyse_designs` can solve variants of this floater as one batch.

    The frequency grid and the excitation must then be independent of the floater.
    """
    second_order = model.drift or model.drift_members or model.sum_forces or model.surface_drag
    has_current = case.current or model.current
    # Only an elastic hull has a `tower_base`.
    if model.closed_loop or second_order or has_current or model.tower_base:
        return False
    if model.options.extras.hydro_loads:  # a batch would give all floaters those of the first
        return False

    # The wind loads and the periodic loads of blade elements depend on the heel of each floater.
    kind = turbine_kind(model, case.operation)
    if kind and kind.rotor == "parked":
        parked = case.parked or model.standstill
        if case.wind_speed or parked.rotor_speed or parked.azimuth is None:
            return False
    elif is_aeroelastic(model, case.operation):
        return False

    # Without drag, each floater may need an `added_damping` of its own.
    damped = model.options.drag_model != "none"
    return bool(settings.frequencies and model.mooring and damped)
