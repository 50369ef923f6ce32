"""The test of whether the hydrodynamic coefficients refer to the point that is assumed for them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np

from fowtio.alerts import WARNING, Alert, severity_of
from fowtio.analysis.model import Model
from fowtio.formats.deck.modules import Modules
from fowtio.formats.hydro.read import hydro_options
from fowtio.study.study_file import Study
from fowtio_model.hydro.evidence import (
    WAVES,
    BuoyancyEstimate,
    ReferenceMisfit,
    added_mass_height,
    buoyancy_force,
    is_submerged,
    reference_misfit,
    weight_of,
)

_CODE = "reference_point"


def reference_point_alerts(
    model: Model, study: Study, modules: Modules, estimates: Sequence[BuoyancyEstimate]
) -> Iterator[Alert]:
    """Yield an alert if the coefficients contradict the geometry, with the point that would fit.

    `model` has the stiffness of buoyancy alone, and `estimates` are independent values of it.
    """
    waves = next((estimate for estimate in estimates if estimate.source == WAVES), None)
    geometries = [estimate for estimate in estimates if estimate.source != WAVES]
    if waves is None or not geometries:
        yield from _without_geometry(model, study, modules)
        return
    # A stiffness that agrees with the excitation refers to the same point, and is more accurate.
    heave, *tilt = np.diag(np.asarray(model.hydro.hydrostatic_stiffness))[2:5]
    if np.abs(tilt - waves.tilt).max() <= waves.error:
        waves = waves._replace(heave=heave, tilt=np.array(tilt))
    for geometry in geometries:
        if misfit := reference_misfit(model.hydro, geometry, waves):
            yield _misfit_alert(model, study, modules, geometry, misfit)


def _misfit_alert(
    model: Model,
    study: Study,
    modules: Modules,
    geometry: BuoyancyEstimate,
    misfit: ReferenceMisfit,
) -> Alert:
    """Return the alert on coefficients that differ from a geometry.

    Its effect is the difference over the metacentric height of the floater, or over the size of the
    hull if that is less, because the moments of the waves change too.
    """
    hydro, buoyancy = model.hydro, buoyancy_force(model.hydro)
    weight = np.diag(weight_of(model.rigid_mass, model.gravity))[3:5]
    expected = (geometry.central_tilt + weight) / buoyancy  # the metacentric heights
    axis = np.abs(misfit.heights).argmax()
    shift = np.hypot(*misfit.point[:2])
    if shift > abs(misfit.heights[axis]):
        x, y = geometry.flotation.round(2) + 0.0
        file_x, file_y = (geometry.flotation - misfit.point[:2]).round(2) + 0.0
        text = (
            f"The centre of the waterplane is at x = {file_x:g} m, y = {file_y:g} m according to"
            f" the coefficients, but at x = {x:g} m, y = {y:g} m according to {geometry.source}."
        )
    else:
        text = (
            f"The metacentric height in {('roll', 'pitch')[axis]} is"
            f" {expected[axis] + misfit.heights[axis]:.2f} m according to {WAVES}, but"
            f" {expected[axis]:.2f} m according to {geometry.source}."
        )

    stated = np.diag(np.asarray(hydro.hydrostatic_stiffness))[3:5]
    stiffness_fits = np.abs(stated - geometry.tilt).max() <= geometry.error
    remedy = f"No reference point explains this. Check the hull of the run and {geometry.source}."
    if misfit.is_explained and stiffness_fits:
        remedy = (
            "Added mass and excitation seem to refer to another point than the hydrostatic"
            " stiffness. Write them all about the same point. If that is theirs,"
            f" {_entry(study, modules, misfit.point)}."
        )
    elif misfit.is_explained:
        remedy = (
            "The coefficients seem to refer to another point, such as the centre of gravity. Unless"
            f" the hull differs from {geometry.source}, {_entry(study, modules, misfit.point)}."
        )
    size = min(abs(expected[axis]), hydro.length_scale)
    effect = float(max(shift, abs(misfit.heights[axis])) / max(size, 1e-3 * hydro.length_scale))
    return Alert(
        severity=severity_of(effect),
        code=_CODE,
        message=f"The response in roll and pitch may be wrong. {text}",
        remedy=remedy,
        effect=effect,
    )


def _without_geometry(model: Model, study: Study, modules: Modules) -> Iterator[Alert]:
    """Yield a warning if the added mass of a deep hull does not act below still water."""
    height = added_mass_height(model.hydro)
    if height is not None and not is_submerged(model.hydro, height):
        text = (
            "The response in roll and pitch may be wrong. The added mass in surge acts at z ="
            f" {height:.2f} m (A15 / A11), but in so deep"
            " a hull it acts well below still water. The coefficients seem to refer to a lower"
            " point."
        )
        entry = _entry(study, modules, np.array([0.0, 0.0, model.platform.centre[2]]))
        remedy = f"Look up the point of each file. If it is PtfmCM for all, {entry}."
        yield Alert(severity=WARNING, code=_CODE, message=text, remedy=remedy)


def _entry(study: Study, modules: Modules, shift: np.ndarray) -> str:
    """Return the instruction that moves the reference point of the coefficients by a shift [m]."""
    hydrodyn = modules.hydrodyn if study.hydro is None else None
    if hydrodyn is not None:
        points = [body.position for body in hydrodyn.bodies]
    else:
        points = list(np.reshape(study.hydro_options.get("point", np.zeros(3)), (-1, 3)))
    moved = (np.array(points) + shift).round(2) + 0.0

    if hydrodyn is not None and hydrodyn.input.has("PtfmRefzt"):
        entries = (
            f"PtfmRef{axis}t to {' '.join(f'{value:g}' for value in moved[:, k])}"
            for k, axis in enumerate("xyz")
            if shift[k]
        )
        return f"set {' and '.join(entries)} in {hydrodyn.path.name}"
    if study.hydro is not None and "point" not in hydro_options(study.hydro):
        offset = ", ".join(f"{value:g}" for value in moved[0])
        return f"move the reference point that {study.hydro.name} states by ({offset}) m"
    text = "; ".join(" ".join(f"{value:g}" for value in point) for point in moved)
    file = "" if study.hydro else "name them as HydroFile in a study and "
    return f'{file}set HydroRefPoint to "{text}"'
