"""Counting weight, springs and damping once, whatever the coefficient file includes."""

from __future__ import annotations

from dataclasses import replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio.alerts import INFO, WARNING, Alert
from fowtio.analysis.model import Model
from fowtio.errors import CaseError, Problem
from fowtio.formats.deck.modules import Modules
from fowtio.formats.mesh import is_mesh, read_mesh
from fowtio.study.building.coefficients import additional_terms
from fowtio.study.building.reference_point import reference_point_alerts
from fowtio.study.study_file import Study
from fowtio_model.conventions import PLATFORM_DOFS, weight_stiffness
from fowtio_model.hydro.contents import SPRINGS, WEIGHT
from fowtio_model.hydro.evidence import (
    MEMBERS,
    MESH,
    WAVES,
    BuoyancyEstimate,
    buoyancy_force,
    from_geometry,
    from_long_waves,
    weight_of,
)
from fowtio_model.hydro.strip.members import Members
from fowtio_model.mooring.system import mooring_state

_REMEDY = "State what the file contains with HydroStiffness, or with HydroMass and HydroCM."
_SAME_HEAVE = 0.1  # relative; long waves give the heave stiffness of public hulls within 0.04
_ON_AXIS = 1e-4  # of the length scale; a smaller offset of the buoyancy is the error of panels
_SAME_BALLAST = 0.1  # relative; authors of decks computed its restoring moment by hand
_UPRIGHT = 0.003  # of the length scale; this lever between weight and buoyancy heels OC4 by 0.5°


def counted_once(
    model: Model, study: Study, modules: Modules, members: Members, notes: list[str | Alert]
) -> Model:
    """Return a model that counts no term of its hydrodynamic file twice, and add `notes`.

    Weight and mooring springs are removed from the hydrostatic stiffness. Additional matrices of
    the file are used unless the study has its own. An unknown centre of buoyancy is completed.

    Raises
    ------
    CaseError
        HydroAdditional names a matrix that the file lacks, or HydroCOB repeats what a file states.
    """
    is_in_doubt = study.hydro or model.hydro.contents.may_include
    estimates = _estimates(model, study, members) if is_in_doubt else []
    model, stiffness_alerts = _buoyancy_alone(model, study, estimates)
    if is_in_doubt:
        stiffness_alerts += reference_point_alerts(model, study, modules, estimates)
    model, centre_alerts = _with_centre_of_buoyancy(model, study)
    model, additional_alerts = _with_additional(model, study)
    notes += (*stiffness_alerts, *centre_alerts, *additional_alerts)
    return model


def _with_centre_of_buoyancy(model: Model, study: Study) -> tuple[Model, list[Alert]]:
    """Return the model with a horizontal centre of buoyancy if no file states one, with alerts.

    WAMIT's tables, for example, lack the centre (xB, yB). The first of these sources is used:

    1. The study's input HydroCOB.
    2. The yaw column of the hydrostatic stiffness, (C46, C56) = -ρ g V (xB, yB). It is of no use if
       the file's stiffness included a weight, which cancels these terms.
    3. The deck whose own coefficients the file replaces (`has_deck_centre`).
    4. The assumption that the centre lies below the origin.

    The yaw column is then set to agree with the chosen centre.
    """
    hydro = model.hydro
    buoyancy = buoyancy_force(hydro)
    is_stated = hydro.centre_of_buoyancy is not None and not hydro.contents.has_deck_centre
    if is_stated or not buoyancy:
        if study.centre_of_buoyancy is None:
            return model, []
        text = "HydroCOB: the deck or the HydroFile states the centre of buoyancy; remove HydroCOB"
        raise CaseError([Problem(text, study.path)])

    stiffness = np.array(hydro.hydrostatic_stiffness)
    centre = np.zeros(3) if hydro.centre_of_buoyancy is None else hydro.centre_of_buoyancy.copy()
    implied = -stiffness[3:5, 5] / buoyancy  # (xB, yB) according to the yaw column
    had_weight = study.hydro_stiffness in ("with_platform", "with_floater")
    if study.centre_of_buoyancy is not None:
        centre[:2] = study.centre_of_buoyancy
    elif not had_weight and np.hypot(*implied) > _ON_AXIS * hydro.length_scale:
        centre[:2] = implied
    stiffness[3:5, 5] = -buoyancy * centre[:2]
    hydro = replace(hydro, centre_of_buoyancy=centre, hydrostatic_stiffness=stiffness)
    model = replace(model, hydro=hydro)
    return model, [] if study.centre_of_buoyancy else _inferred_centre_alerts(model, centre[:2])


def _inferred_centre_alerts(model: Model, centre: np.ndarray) -> list[Alert]:
    """Report an inferred centre of buoyancy (2,) [m] that is doubtful, or off the tower axis.

    It is plausible in line with the centre of mass of the platform, or of the whole floater.
    """
    mass = model.rigid_mass
    floater_centre = np.array([mass[1, 5], mass[2, 3]]) / mass[2, 2]  # m x and m y over m
    lever = min(np.hypot(*(centre - c)) for c in (model.platform.centre[:2], floater_centre))
    x, y = centre.round(3) + 0.0  # without the sign of a zero
    text = (
        f"HydroFile does not state the centre of buoyancy. It is taken at x = {x:g} m, y = {y:g} m"
    )
    if lever > _UPRIGHT * model.hydro.length_scale:
        severity = WARNING
        text += f", which is {lever:.3g} m beside the centre of mass and heels the floater."
    elif np.hypot(*centre) > _ON_AXIS * model.hydro.length_scale:
        severity = INFO
        text += ", in line with the centre of mass."
    else:
        return []
    remedy = "Give it in HydroCOB, and check PtfmCM."
    return [Alert(severity=severity, code="centre_of_buoyancy", message=text, remedy=remedy)]


def ballast_counted_once(
    model: Model, study: Study, modules: Modules, notes: list[str | Alert]
) -> Model:
    """Return a model that does not count the ballast of an old deck twice; add an alert to `notes`.

    Before OpenFAST 2.6, the restoring moment of ballast had to be in AddCLin, whereas the model has
    the ballast as a mass. If the study's AddCLin reaches that moment in both roll and pitch, it is
    taken to include it, and the moment is subtracted. The alert is a warning unless both terms are
    close to that moment, because other values are ambiguous.
    """
    ballast = modules.hydrodyn.ballast_stiffness if modules.hydrodyn else None
    stated = study.parts.stiffness
    if ballast is None or stated is None or not (ballast[4, 4] and np.diag(stated)[3:5].any()):
        return model
    moment = ballast[4, 4]
    shares = np.diag(stated)[3:5] / moment  # of the ballast's moment, in roll and pitch
    includes_ballast = shares.min() > 1 - _SAME_BALLAST
    if includes_ballast:
        model = replace(
            model, additional=replace(additional_terms(model), stiffness=stated - ballast)
        )
    reading = (
        "to include that moment, which counts once" if includes_ballast else "as a further spring"
    )
    alert = Alert(
        severity=INFO if np.abs(shares - 1).max() < _SAME_BALLAST else WARNING,
        code="additional_matrix",
        message="A deck from before OpenFAST 2.6 has the restoring moment of its ballast in"
        f" AddCLin, here {moment / 1e6:.4g} MN m/rad. The study's matrix is taken {reading}.",
        remedy="To avoid the doubt, change AddCLin in HydroDyn's file instead.",
    )
    notes.append(alert)
    return model


def _buoyancy_alone(
    model: Model, study: Study, estimates: list[BuoyancyEstimate]
) -> tuple[Model, list[Alert]]:
    """Return the model without weight or springs in its hydrostatic stiffness, with alerts.

    The stiffness in a coefficient file may include the weight of the body, or springs that the
    user of the diffraction program added, for example for moorings. The model has its own terms
    for both, so they would count twice. `contents.may_include` names the one that the file leaves
    in doubt. Unless the study states what the file includes, the stiffness is compared with
    the `estimates` of that of buoyancy, from the geometry or from the excitation in long waves.
    """
    hydro, contents = model.hydro, model.hydro.contents
    if study.hydro_stiffness == "buoyancy":
        return _with_description(model, "buoyancy alone (HydroStiffness)"), []
    if study.hydro_stiffness:
        name = f"the weight of the {study.hydro_stiffness.removeprefix('with_')}"
        return _without(model, _weights(model)[name], f"{name} (HydroStiffness)"), []
    if "weight" in study.hydro_options or not (study.hydro or contents.may_include):
        return model, []  # the study gives the weight, or the stiffness is not in doubt

    if not estimates:
        if not contents.may_include:
            return model, []
        text = (
            f"The hydrostatic stiffness is assumed to include no {contents.may_include}. Neither"
            " the file, members of the whole hull nor the excitation in long waves can confirm it."
        )
        severity = WARNING if study.hydro else INFO  # OpenFAST prescribes it for a deck's files
        return _with_description(model, "assumed to be buoyancy alone"), [_alert(severity, text)]

    if _includes_springs(model, estimates):
        return _without_springs(model, estimates[0])

    # A roll or pitch stiffness that differs from all estimates may include a weight.
    roll_pitch = np.diag(np.asarray(hydro.hydrostatic_stiffness))[3:5]
    added = np.diag(additional_terms(model).stiffness)[3:5]  # AddCLin in roll and pitch
    # The author of a deck may have corrected the file by AddCLin.
    readings = {"buoyancy alone": roll_pitch, "buoyancy together with AddCLin": roll_pitch + added}
    for estimate in estimates:
        for contents_text, tilt in readings.items():
            if _agree(tilt, estimate):
                return _with_description(
                    model, f"{contents_text}, {_proof(model, tilt, estimates)}"
                ), []
    return _without_weight(model, estimates, of_deck=study.hydro is None)


def _proof(model: Model, tilt: np.ndarray, estimates: list[BuoyancyEstimate]) -> str:
    """Return in words how a roll and pitch stiffness [N m/rad] compares with all the estimates.

    It is confirmed only if all agree, and if the geometry is among them.
    """
    buoyancy = buoyancy_force(model.hydro)
    differences = {e.source: np.abs(tilt - e.tilt).max() / buoyancy for e in estimates}
    agreeing = [e.source for e in estimates if _agree(tilt, e)]
    largest = max(differences[source] for source in agreeing)
    support = f"{' and '.join(agreeing)} within {max(largest, 0.01):.2f} m of metacentric height"
    if others := [f"{s} by {d:.2f} m" for s, d in differences.items() if s not in agreeing]:
        return f"in agreement with {support}, but different from {' and '.join(others)}"
    if agreeing == [WAVES]:
        return f"in agreement with {support}; no geometry of the hull tests the reference point"
    return f"confirmed by {support}"


def _includes_springs(model: Model, estimates: list[BuoyancyEstimate]) -> bool:
    """Return whether the hydrostatic stiffness of the coefficient file includes added springs.

    It does if the file lists an additional stiffness. Springs also show against the `estimates` of
    buoyancy (the best first), provided that one of these is from the excitation in long waves.
    """
    contents = model.hydro.contents
    if contents.may_include != SPRINGS:
        return False
    is_listed = "stiffness" in contents.additional
    if not any(estimate.source == WAVES for estimate in estimates):
        return is_listed

    heave, *roll_pitch = np.diag(np.asarray(model.hydro.hydrostatic_stiffness))[2:5]
    # Both are fractions of the heave stiffness of buoyancy.
    excess = heave / estimates[0].heave - 1
    study_springs = _springs(model)[2, 2] / estimates[0].heave
    # A quarter of the excess suffices if the study's own moorings and AddCLin are stiff in heave.
    differs_in_heave = excess > _SAME_HEAVE or min(2 * excess, study_springs) > _SAME_HEAVE / 2
    differs_in_tilt = not any(_agree(roll_pitch, estimate) for estimate in estimates)
    return bool(is_listed or differs_in_heave or differs_in_tilt)


def _estimates(model: Model, study: Study, members: Members) -> list[BuoyancyEstimate]:
    """Return independent estimates of the hydrostatic stiffness, the most accurate first.

    They come from the study's mesh, the members and the excitation in long waves. The geometry is
    preferred, unless its stiffness in roll and pitch (`tilt`) contradicts the excitation.
    """
    hydro = model.hydro
    by_waves = from_long_waves(hydro)
    heave = np.asarray(hydro.hydrostatic_stiffness)[2, 2]
    if by_waves and hydro.contents.may_include == SPRINGS:
        # The file's own heave stiffness may be too high.
        heave = by_waves.heave
    shapes = {}
    if study.hull and is_mesh(study.hull):
        shapes[MESH] = read_mesh(study.hull)
    if members.segments:
        shapes[MEMBERS] = np.concatenate([member.panels() for member in members.segments])
    candidates = (from_geometry(hydro, source, panels, heave) for source, panels in shapes.items())
    by_geometry = [estimate for estimate in candidates if estimate]
    if by_waves is None:
        return by_geometry
    agreeing = [estimate for estimate in by_geometry if _agree(estimate.tilt, by_waves)]
    # Others are, for example, a cylinder that stands for a square barge.
    others = [estimate for estimate in by_geometry if not _agree(estimate.tilt, by_waves)]
    return [*agreeing, by_waves, *others]


def _agree(tilt: ArrayLike, estimate: BuoyancyEstimate) -> bool:
    return bool(np.abs(np.subtract(tilt, estimate.tilt)).max() <= estimate.error)


def _weights(model: Model) -> dict[str, np.ndarray]:
    """Return, by description, the gravity terms (6, 6) that a hydrostatic stiffness may include.

    Diffraction programs add such a term for the mass and centre of mass that their user gives.
    """
    mass, platform = model.rigid_mass, model.platform
    displaced_mass = buoyancy_force(model.hydro) / model.gravity
    floater = weight_of(mass, model.gravity)
    displaced_weight = floater * displaced_mass / mass[2, 2]
    per_kilogram = weight_stiffness(1.0, platform.centre, model.gravity)
    return {
        "the weight of the floater": floater,
        "the weight of the platform": platform.mass * per_kilogram,
        "the displaced weight at the floater's centre of mass": displaced_weight,
        "the displaced weight at the platform's centre of mass": displaced_mass * per_kilogram,
        "the floater's weight less the displaced weight": floater - displaced_weight,
    }


def _without_weight(
    model: Model, estimates: list[BuoyancyEstimate], *, of_deck: bool
) -> tuple[Model, list[Alert]]:
    """Remove the restoring moment of a weight from the hydrostatic stiffness of the model.

    The stiffness should be that of buoyancy alone, but its roll and pitch terms differ from the
    `estimates`, which come from the members or from the excitation in long waves, the best first.
    If no weight explains this, the stiffness is kept, with a warning. `of_deck` says that the
    coefficients are those of the deck, and not of a HydroFile.
    """
    hydro, best = model.hydro, estimates[0]
    stiffness = np.asarray(hydro.hydrostatic_stiffness)
    roll_pitch = np.diag(stiffness)[3:5]
    excess = float(np.mean(roll_pitch - best.tilt))

    # The likeliest weight is the one whose pitch stiffness is nearest to the excess.
    weights = _weights(model)
    name = min(weights, key=lambda key: abs(weights[key][4, 4] - excess))
    weight = weights[name]

    # Known: without that weight, roll and pitch agree with the estimate of buoyancy (`best.tilt`).
    is_known = _agree(roll_pitch - weight[4, 4], best)
    # Expected: the format of the HydroFile allows a weight in the stiffness.
    is_expected = hydro.contents.may_include == WEIGHT and not of_deck
    # Measured: the excess is the same in roll and pitch, as that of any weight would be. This
    # needs the excitation, which is from the same run as the stiffness; members may be a sketch.
    is_measured = _agree(roll_pitch - excess, best) and any(e.source == WAVES for e in estimates)
    # Confirmed: all the geometry agrees with the excitation, which `_estimates` then puts last.
    is_confirmed = len(estimates) > 1 and estimates[-1].source == WAVES

    if not (is_known or (is_expected and is_measured)):
        alert = _unexplained_alert(model, roll_pitch, best)
        return _with_description(model, f"contradicted by {best.source}"), [alert]

    if not is_known:
        name = "a weight that is not the study's"
    # The study's weight matches the file's only within the error of the estimate. If two estimates
    # confirm the excess, that is subtracted instead, which leaves the stiffness of the members.
    amount = weight[4, 4] if is_known and not is_confirmed else excess
    term = _included_weight(model, amount)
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


def _unexplained_alert(model: Model, roll_pitch: np.ndarray, estimate: BuoyancyEstimate) -> Alert:
    """Return the warning that the roll and pitch stiffness [N m/rad] contradicts an estimate."""
    heights = (roll_pitch - estimate.tilt) / buoyancy_force(model.hydro)
    text = (
        "The mean heel and the periods in roll and pitch may be wrong. The hydrostatic stiffness"
        f" contradicts {estimate.source}, by {heights[0]:.2f} m of metacentric height in roll and"
        f" {heights[1]:.2f} m in pitch. No mass of the study explains this, so the stiffness is"
        " used as it is. The files may refer to different points."
    )
    return _alert(WARNING, text)


def _included_weight(model: Model, tilt_stiffness: float) -> np.ndarray:
    """Return the part (6, 6) of the hydrostatic stiffness that is due to a weight.

    It has `tilt_stiffness` [N m/rad] in roll and pitch. Their coupling to yaw is all that the
    hydrostatic stiffness has there beyond the term of buoyancy, -ρ g V (xB, yB).
    """
    hydro = model.hydro
    stiffness = np.asarray(hydro.hydrostatic_stiffness)
    centre = np.zeros(3) if hydro.centre_of_buoyancy is None else hydro.centre_of_buoyancy
    term = np.diag([0.0, 0.0, 0.0, tilt_stiffness, tilt_stiffness, 0.0])
    term[3:5, 5] = stiffness[3:5, 5] + buoyancy_force(hydro) * centre[:2]
    return term


def _without_springs(model: Model, estimate: BuoyancyEstimate) -> tuple[Model, list[Alert]]:
    """Move the stiffness in excess of buoyancy to the additional stiffness of the HydroFile.

    The excess is that over the `estimate` in heave, roll and pitch. An alert reports the change.
    """
    hydro, contents = model.hydro, model.hydro.contents
    heave_roll_pitch = slice(2, 5)
    stated = np.diag(np.asarray(hydro.hydrostatic_stiffness))[heave_roll_pitch]
    excess = stated - [estimate.heave, *estimate.tilt]
    # This is the additional stiffness that the reader has already found in the file.
    known_springs = contents.additional.get("stiffness", 0.0)
    if estimate.source == WAVES:
        # This estimate is rough. Within its error, the excess is rounded to the nearer of zero and
        # the stiffness of the study's moorings.
        moorings = np.diag(_springs(model) - known_springs)[heave_roll_pitch]
        nearest = np.where(np.abs(excess - moorings) < np.abs(excess), moorings, 0.0)
        error = [_SAME_HEAVE * estimate.heave, estimate.error, estimate.error]
        excess = np.where(np.abs(excess - nearest) < error, nearest, excess)

    springs = np.diag([0.0, 0.0, *excess, 0.0])
    total = springs + known_springs
    contents = replace(contents, additional=contents.additional | {"stiffness": total})
    model = replace(model, hydro=replace(hydro, contents=contents))
    text = (
        "The file's stiffness includes additional stiffness, so that of buoyancy in heave, roll"
        f" and pitch is estimated from {estimate.source}."
    )
    alert = _alert(WARNING if estimate.source == WAVES else INFO, text)
    remedy = "Name the listing (.LIS) of the run if it prints the hydrostatic stiffness."
    return _without(model, springs, "the additional stiffness"), [replace(alert, remedy=remedy)]


def _springs(model: Model) -> np.ndarray:
    """Return the stiffness (6, 6) of the study's moorings at rest and its AddCLin."""
    lines = mooring_state(model.mooring, np.zeros(6)).stiffness if model.mooring else 0.0
    return additional_terms(model).stiffness + lines


def _without(model: Model, term: np.ndarray, name: str) -> Model:
    hydro = replace(model.hydro, hydrostatic_stiffness=model.hydro.hydrostatic_stiffness - term)
    return _with_description(
        replace(model, hydro=hydro), f"buoyancy alone, after subtracting {name}"
    )


def _with_description(model: Model, text: str) -> Model:
    """Return the model with a text that settles what its hydrostatic stiffness contains."""
    contents = replace(model.hydro.contents, stiffness=text, may_include="")
    return replace(model, hydro=replace(model.hydro, contents=contents))


def _alert(severity: str, text: str) -> Alert:
    return Alert(severity=severity, code="hydrostatic_stiffness", message=text, remedy=_REMEDY)


def _with_additional(model: Model, study: Study) -> tuple[Model, list[Alert]]:
    """Add the additional mass, damping and stiffness of the HydroFile, with an alert for each.

    HydroAdditional selects the matrices. Without it, those that would count twice are left out.
    """
    matrices, chosen = model.hydro.contents.additional, study.hydro_additional
    if lacking := sorted(set(chosen or ()) - {*matrices, "none"}):
        text = f"HydroAdditional: the file has no additional {' or '.join(lacking)}"
        raise CaseError([Problem(f"{text}; expected {', '.join([*matrices, 'none'])}", study.path)])

    alerts = []
    for name, matrix in matrices.items():
        severity, why_omitted = _reason_to_omit(model, name, matrix)
        if chosen is not None:
            severity = INFO
            why_omitted = "" if name in chosen else "HydroAdditional does not name it"
        if not why_omitted:
            terms = additional_terms(model)
            source = ", ".join(filter(None, (terms.source, f"{name} of HydroFile")))
            terms = replace(terms, source=source, **{name: getattr(terms, name) + matrix})
            model = replace(model, additional=terms)
        diagonal = " ".join(f"{value:.3g}" for value in np.diag(matrix))
        decision = f"left out, because {why_omitted}" if why_omitted else "used"
        text = f"The additional {name} of HydroFile (diagonal {diagonal}, SI) is {decision}."
        remedy = "Name the matrices to use in HydroAdditional, or set it to none."
        alerts.append(
            Alert(severity=severity, code="additional_matrix", message=text, remedy=remedy)
        )
    return model, alerts


def _reason_to_omit(model: Model, name: str, matrix: np.ndarray) -> tuple[str, str]:
    """Return the severity of an alert, and why an additional matrix of the HydroFile is omitted.

    `name` is "mass", "damping" or "stiffness". The reason is empty, and the matrix (6, 6) is used,
    if nothing in the study stands for the same effect.
    """
    terms = additional_terms(model)
    has_damping = model.drag.factor.any() or model.quadratic_damping.any() or terms.damping.any()
    if name == "damping" and has_damping:
        return WARNING, "it may stand for the study's drag and damping"
    if name == "mass" and model.hydro.members is not None:
        return WARNING, "it may stand for the study's strip-theory members"
    if name == "stiffness" and (model.mooring or terms.stiffness.any()):
        buoyancy = np.abs(np.asarray(model.hydro.hydrostatic_stiffness))
        # The file's springs may exceed the study's by a factor 2, since lines stiffen with the
        # offset, and by 3 % of the hydrostatic stiffness, which changes little.
        covered = 2 * np.abs(_springs(model)) + 0.03 * buoyancy
        if softer := ", ".join(np.array(PLATFORM_DOFS)[np.diag(matrix > covered)]):
            return WARNING, f"the study has its own moorings, which are much softer in {softer}"
        return INFO, "the study has its own moorings"
    return INFO, ""
