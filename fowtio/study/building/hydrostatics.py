"""Counting weight, springs and damping once, whatever the coefficient file includes."""

from __future__ import annotations

from dataclasses import replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio.alerts import INFO, WARNING, Alert
from fowtio.analysis.model import Model
from fowtio.errors import CaseError, Problem
from fowtio.study.building.coefficients import additional_terms
from fowtio.study.study_file import Study
from model.conventions import PLATFORM_DOFS, weight_stiffness
from model.hydro.contents import SPRINGS, WEIGHT
from model.hydro.evidence import (
    MEMBERS,
    WAVES,
    BuoyancyEstimate,
    buoyancy_force,
    from_long_waves,
    from_members,
    weight_of,
)
from model.hydro.strip.members import Members
from model.mooring.system import mooring_state

_REMEDY = "State what the file contains with HydroStiffness, or with HydroMass and HydroCM."
_SAME_HEAVE = 0.1  # relative; long waves give the heave stiffness of public hulls within 0.04


def counted_once(model: Model, study: Study, members: Members) -> tuple[Model, list[Alert]]:
    """Return a model whose hydrostatic stiffness is that of buoyancy, and what was decided.

    Raises
    ------
    CaseError
        HydroAdditional names a matrix that the file lacks.
    """
    model, stiffness_alerts = _buoyancy_alone(model, study, members)
    model, additional_alerts = _with_additional(model, study)
    return model, [*stiffness_alerts, *additional_alerts]


def _buoyancy_alone(model: Model, study: Study, members: Members) -> tuple[Model, list[Alert]]:
    hydro, contents = model.hydro, model.hydro.contents
    if study.hydro_stiffness == "buoyancy":
        return _stated(model, "buoyancy alone (HydroStiffness)"), []
    if study.hydro_stiffness:
        name = f"the weight of the {study.hydro_stiffness.removeprefix('with_')}"
        return _without(model, _weights(model)[name], f"{name} (HydroStiffness)"), []
    if "weight" in study.hydro_options or not (study.hydro or contents.may_include):
        return model, []  # the study has told, or the hull consists of members

    estimates = _estimates(model, members)
    has_springs = contents.may_include == SPRINGS and "stiffness" in contents.additional
    if not estimates:
        if not contents.may_include:
            return model, []
        text = (
            f"The hydrostatic stiffness is assumed to include no {contents.may_include}. Neither"
            " the file, members of the whole hull nor the excitation in long waves can confirm it."
        )
        severity = WARNING if study.hydro else INFO  # OpenFAST prescribes it for a deck's files
        return _stated(model, "assumed to be buoyancy alone"), [_alert(severity, text)]
    heave, *stated = np.diag(np.asarray(hydro.hydrostatic_stiffness))[2:5]
    if contents.may_include == SPRINGS and any(e.source == WAVES for e in estimates):
        excess = heave / estimates[0].heave - 1
        of_study = _springs(model)[2, 2] / estimates[0].heave
        # A smaller excess is believed if the study's own springs explain it.
        has_springs |= excess > _SAME_HEAVE or min(2 * excess, of_study) > _SAME_HEAVE / 2
        has_springs |= not any(_agree(stated, estimate) for estimate in estimates)
    if has_springs:
        return _without_springs(model, estimates[0])

    added = np.diag(additional_terms(model).stiffness)[3:5]
    for estimate in estimates:
        height = estimate.error / buoyancy_force(hydro)
        proof = f"confirmed by {estimate.source} within {height:.1g} m of metacentric height"
        if _agree(stated, estimate):
            return _stated(model, f"buoyancy alone, {proof}"), []
        if _agree(stated + added, estimate):  # the author has corrected the file in this way
            return _stated(model, f"buoyancy together with AddCLin, {proof}"), []
    return _without_weight(model, estimates, of_deck=study.hydro is None)


def _estimates(model: Model, members: Members) -> list[BuoyancyEstimate]:
    """Return the independent values of the stiffness of buoyancy, the most accurate first."""
    hydro = model.hydro
    waves = from_long_waves(hydro)
    heave = np.asarray(hydro.hydrostatic_stiffness)[2, 2]
    if waves and hydro.contents.may_include == SPRINGS:
        heave = waves.heave
    hull = from_members(hydro, members.segments, heave)
    if hull and waves and not _agree(hull.tilt, waves):
        return [waves, hull]  # such as a cylinder that stands for a square barge
    return [estimate for estimate in (hull, waves) if estimate]


def _agree(tilt: ArrayLike, estimate: BuoyancyEstimate) -> bool:
    return bool(np.abs(np.subtract(tilt, estimate.tilt)).max() <= estimate.error)


def _weights(model: Model) -> dict[str, np.ndarray]:
    """Return the stiffness (6, 6) of the weights that users give to a diffraction program."""
    mass, platform = model.rigid_mass, model.platform
    displaced = buoyancy_force(model.hydro) / model.gravity
    floater = weight_of(mass, model.gravity)
    floating = floater * displaced / mass[2, 2]
    per_kilogram = weight_stiffness(1.0, platform.centre, model.gravity)
    return {
        "the weight of the floater": floater,
        "the weight of the platform": platform.mass * per_kilogram,
        "the displaced weight at the floater's centre of mass": floating,
        "the displaced weight at the platform's centre of mass": displaced * per_kilogram,
        "the floater's weight less the displaced weight": floater - floating,
    }


def _without_weight(
    model: Model, estimates: list[BuoyancyEstimate], *, of_deck: bool
) -> tuple[Model, list[Alert]]:
    """Subtract the weight that explains why the stiffness differs from all estimates."""
    hydro, best = model.hydro, estimates[0]
    stiffness = np.asarray(hydro.hydrostatic_stiffness)
    stated = np.diag(stiffness)[3:5]
    excess = float(np.mean(stated - best.tilt))
    name, weight = min(_weights(model).items(), key=lambda item: abs(item[1][4, 4] - excess))
    is_known = _agree(stated - weight[4, 4], best)
    is_expected = hydro.contents.may_include == WEIGHT and not of_deck
    # The excitation is from the same run as the stiffness, whereas members may be a sketch.
    is_measured = _agree(stated - excess, best) and any(e.source == WAVES for e in estimates)
    is_confirmed = len(estimates) > 1 and best.source == MEMBERS

    if not (is_known or (is_expected and is_measured)):
        heights = (stated - best.tilt) / buoyancy_force(hydro)
        text = (
            f"The hydrostatic stiffness differs from that of {best.source} by {heights[0]:.2f} m of"
            f" metacentric height in roll and {heights[1]:.2f} m in pitch. No mass of the study"
            " explains this, so it is used as it is."
        )
        return _stated(model, f"contradicted by {best.source}"), [_alert(WARNING, text)]

    if not is_known:
        name = "a weight that is not the study's"
    amount = weight[4, 4] if is_known and not is_confirmed else excess
    term = np.diag([0.0, 0.0, 0.0, amount, amount, 0.0])
    # Buoyancy alone has the yaw column -ρ g V (xB, yB), wherever the run had its mass.
    centre = np.zeros(3) if hydro.centre_of_buoyancy is None else hydro.centre_of_buoyancy
    term[3:5, 5] = stiffness[3:5, 5] + buoyancy_force(hydro) * centre[:2]
    text = (
        f"According to {best.source}, the hydrostatic stiffness includes {name}:"
        f" {amount / 1e6:.4g} MN m/rad, or {amount / buoyancy_force(hydro):.3g} m of metacentric"
        " height. It is subtracted, because the model adds the weight of its own masses."
    )
    alert = _alert(INFO if is_expected and (is_known or is_confirmed) else WARNING, text)
    if of_deck:
        remedy = "Correct the .hst file, or set HydroStiffness to buoyancy to reproduce OpenFAST."
        alert = replace(alert, message=f"{text} OpenFAST counts it twice.", remedy=remedy)
    return _without(model, term, name), [alert]


def _without_springs(model: Model, estimate: BuoyancyEstimate) -> tuple[Model, list[Alert]]:
    """Move what exceeds buoyancy in heave, roll and pitch to the run's additional stiffness."""
    hydro, contents = model.hydro, model.hydro.contents
    stated = np.diag(np.asarray(hydro.hydrostatic_stiffness))[2:5]
    excess = stated - [estimate.heave, *estimate.tilt]
    horizontal = contents.additional.get("stiffness", 0.0)
    if estimate.source == WAVES:  # the study's moorings are more accurate, where they fit
        moorings = np.diag(_springs(model) - horizontal)[2:5]
        nearest = np.where(np.abs(excess - moorings) < np.abs(excess), moorings, 0.0)
        error = [_SAME_HEAVE * estimate.heave, estimate.error, estimate.error]
        excess = np.where(np.abs(excess - nearest) < error, nearest, excess)
    springs = np.diag([0.0, 0.0, *excess, 0.0])
    total = springs + horizontal
    contents = replace(contents, additional=contents.additional | {"stiffness": total})
    model = replace(model, hydro=replace(hydro, contents=contents))
    text = (
        "The file's stiffness includes additional stiffness, so that of buoyancy in heave, roll"
        f" and pitch is estimated from {estimate.source}."
    )
    alert = _alert(INFO if estimate.source == MEMBERS else WARNING, text)
    remedy = "Name the listing (.LIS) of the run if it prints the hydrostatic stiffness."
    return _without(model, springs, "the additional stiffness"), [replace(alert, remedy=remedy)]


def _springs(model: Model) -> np.ndarray:
    """Return the stiffness (6, 6) of the study's moorings at rest and its AddCLin."""
    lines = mooring_state(model.mooring, np.zeros(6)).stiffness if model.mooring else 0.0
    return additional_terms(model).stiffness + lines


def _without(model: Model, term: np.ndarray, name: str) -> Model:
    hydro = replace(model.hydro, hydrostatic_stiffness=model.hydro.hydrostatic_stiffness - term)
    return _stated(replace(model, hydro=hydro), f"buoyancy alone, after subtracting {name}")


def _stated(model: Model, text: str) -> Model:
    contents = replace(model.hydro.contents, stiffness=text, may_include="")
    return replace(model, hydro=replace(model.hydro, contents=contents))


def _alert(severity: str, text: str) -> Alert:
    return Alert(severity=severity, code="hydrostatic_stiffness", message=text, remedy=_REMEDY)


def _with_additional(model: Model, study: Study) -> tuple[Model, list[Alert]]:
    """Add the run's matrices that the study names, or else those that nothing in it replaces."""
    matrices, chosen = model.hydro.contents.additional, study.hydro_additional
    if lacking := sorted(set(chosen or ()) - {*matrices, "none"}):
        text = f"HydroAdditional: the file has no additional {' or '.join(lacking)}"
        raise CaseError([Problem(f"{text}; expected {', '.join([*matrices, 'none'])}", study.path)])
    alerts = []
    for name, matrix in matrices.items():
        severity, reason = _reason_to_omit(model, name, matrix)
        if chosen is not None:
            severity, reason = INFO, "" if name in chosen else "HydroAdditional does not name it"
        if not reason:
            terms = additional_terms(model)
            source = ", ".join(filter(None, (terms.source, f"{name} of HydroFile")))
            terms = replace(terms, source=source, **{name: getattr(terms, name) + matrix})
            model = replace(model, additional=terms)
        diagonal = " ".join(f"{value:.3g}" for value in np.diag(matrix))
        decision = f"left out, because {reason}" if reason else "used"
        text = f"The additional {name} of HydroFile (diagonal {diagonal}, SI) is {decision}."
        remedy = "Name the matrices to use in HydroAdditional, or set it to none."
        alerts.append(
            Alert(severity=severity, code="additional_matrix", message=text, remedy=remedy)
        )
    return model, alerts


def _reason_to_omit(model: Model, name: str, matrix: np.ndarray) -> tuple[str, str]:
    """Return a severity, and why a matrix of the run would count twice; empty if it would not."""
    terms = additional_terms(model)
    has_damping = model.drag.factor.any() or model.quadratic_damping.any() or terms.damping.any()
    if name == "damping" and has_damping:
        return WARNING, "it may stand for the study's drag and damping"
    if name == "mass" and model.hydro.members is not None:
        return WARNING, "it may stand for the study's strip-theory members"
    if name == "stiffness" and (model.mooring or terms.stiffness.any()):
        buoyancy = np.abs(np.asarray(model.hydro.hydrostatic_stiffness))
        # Lines stiffen with the offset, and a few per cent of the buoyancy change little.
        covered = 2 * np.abs(_springs(model)) + 0.03 * buoyancy
        if softer := ", ".join(np.array(PLATFORM_DOFS)[np.diag(matrix > covered)]):
            return WARNING, f"the study has its own moorings, which are much softer in {softer}"
        return INFO, "the study has its own moorings"
    return INFO, ""
