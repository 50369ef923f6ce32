"""Checks of the forces that a user adds to a model."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from fowtio.alerts import ERROR, WARNING
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import LoadCaseResult
from fowtio.checks.registry import Finding, check
from fowtio.checks.results import DAMPING_MARGIN
from model.dynamics.force import ConstantMatrices
from model.rotor.response import ROTOR_SIGNALS
from model.structure.tower import TOWER_MODES
from model.system.assemble import natural_modes


@check("point", "user_force", WARNING, "Check the dofs of the force and Model.dofs.")
def _degrees_of_freedom(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    for force in model.forces:
        free, subject = set(force.dofs) & set(point.system.dofs), f"The force {force.name!r}"
        if not free:
            yield f"{subject} has no effect: the model has locked {', '.join(force.dofs)}."
        if free.intersection(ROTOR_SIGNALS):
            yield f"{subject} acts on the rotor, but the closed-loop simulation omits it."
        if free.intersection(TOWER_MODES):
            yield (
                WARNING,
                f"{subject} acts on the tower. The motions include it; the tower loads do not.",
                "Add its contribution to the tower loads, for example with Force.channels.",
            )


@check("loads", "unstable", ERROR, "Check the signs: positive terms oppose the motion.")
def _converged_terms(model: Model, item: LoadCaseResult) -> Iterator[Finding]:
    """The modes of the operating point have only the initial coefficients of iterated forces."""
    response, point, terms = item.response, item.point, item.response.linearised
    iterated = [force.name for force in model.forces if force.name in response.convergence]
    if not iterated:
        return
    converged = ConstantMatrices(  # includes drag and moorings
        "iterated forces",
        response.retained,
        mass=terms.mass,
        damping=terms.damping,
        stiffness=terms.stiffness,
    )
    linear = (force for force in model.forces if force.name not in iterated)
    system = replace(point.system, user_forces=(*linear, converged))
    where = f"With {' and '.join(map(repr, iterated))} in {item.case.name!r}"
    try:
        modes = natural_modes(system, replace(point.mean, mooring=None))
    except ValueError as error:
        yield f"{where}, {error}."
        return
    before = dict(zip(point.modes.names, point.modes.damping_ratio, strict=True))
    for name, ratio in zip(modes.names, modes.damping_ratio, strict=True):
        if ratio < -DAMPING_MARGIN < before.get(name, 0.0):
            yield f"{where}, {name} is unstable: its damping is {100 * ratio:.2g} % of critical."
