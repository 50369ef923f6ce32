"""Checks of the forces that a user adds to a model."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import numpy as np

from fowtio.alerts import ERROR
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.report.quantities import dof_label
from fowtio.results.checks.registry import Finding, check
from fowtio.results.checks.results import DAMPING_MARGIN
from fowtio_model.dynamics.equilibrium import static_terms
from fowtio_model.dynamics.force import ConstantMatrices, LinearisedForce, overrides
from fowtio_model.loads.tower_forces import tower_forces
from fowtio_model.system.assemble import natural_modes
from fowtio_model.turbine.control.response import ROTOR_SIGNALS

TANGENT_RTOL = 0.1  # of the restoring force; it changes a natural period by 5 %
_MODAL_RTOL = 0.1  # of the forces on the tower modes
_AT_REST = 1e-6  # m or rad; smaller standard deviations are rounding errors


@check("point", "user_force", "Check the dofs of the force and Model.dofs.")
def _degrees_of_freedom(model: Model, point: OperatingPoint) -> Iterator[Finding]:
    """Report user forces that act on locked DOFs only, on the rotor, or on no one tower point."""
    for force in model.forces:
        free_dofs = set(force.dofs) & set(point.system.dofs)
        subject = f"the force {force.name!r}"
        if not free_dofs:
            yield Finding(
                f"locked_{force.name}",
                f"No result includes {subject}, because the model has locked"
                f" {', '.join(force.dofs)}.",
            )
        if free_dofs.intersection(ROTOR_SIGNALS):
            yield Finding(
                f"on_rotor_{force.name}",
                f"The rotor's response lacks {subject}, because the closed-loop simulation omits"
                " added forces.",
            )
    for on_tower in tower_forces(point.system, point.mean):
        if on_tower.mismatch > _MODAL_RTOL:
            yield Finding(
                f"on_tower_{on_tower.force.name}",
                f"The tower loads can be wrong, because the force {on_tower.force.name!r} is not"
                f" one load at one height. Such a load would have {100 * on_tower.mismatch:.0f} %"
                " different components in the tower modes.",
                remedy="Give the load at each point as a force of its own, with its components on"
                " the platform.",
            )


@check("loads", "unstable", "Check the signs: positive terms oppose the motion.", severity=ERROR)
def _converged_terms(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report modes that the converged linearisation of the user's forces makes unstable.

    The modes of the operating point have only the initial coefficients of iterated forces.
    """
    response, point = item.response, item.point
    terms = response.linearised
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
    # Replace the iterated forces by their converged matrices. As these include the moorings, the
    # modes are found without the mooring state.
    linear = (force for force in model.forces if force.name not in iterated)
    system = replace(point.system, user_forces=(*linear, converged))
    where = f"in {item.case.name!r} with {' and '.join(map(repr, iterated))}"
    try:
        modes = natural_modes(system, replace(point.mean, mooring=None))
    except ValueError as error:
        yield Finding("no_modes", f"The stability is unknown {where}, because {error}.")
        return

    initial_ratios = dict(zip(point.modes.names, point.modes.damping_ratio, strict=True))
    for name, ratio in zip(modes.names, modes.damping_ratio, strict=True):
        if ratio < -DAMPING_MARGIN < initial_ratios.get(name, 0.0):  # unstable now, but not before
            yield Finding(
                f"by_force_in_{name}",
                f"{dof_label(name)} is unstable {where}: its damping is {100 * ratio:.2g} % of"
                " critical.",
                size=-ratio,
            )


@check(
    "loads",
    "force_tangent",
    "Check that static returns K = -df/dx, or linearise the force over the motion.",
)
def _force_tangent(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report a user force that deviates from its tangent within the range of the motion.

    The analysis represents the force by its tangent at the mean position. To test that, each DOF is
    displaced by ±2σ, and the other DOFs by the values to be expected with that displacement. The
    error is compared with the restoring force of the whole floater.
    """
    dofs, mean, response = item.point.system.dofs, item.point.mean, item.response
    for force in model.forces:
        # A force with a linearisation of its own is not represented by its tangent.
        if overrides(force, "linearise") or isinstance(force, LinearisedForce):
            continue
        std = np.sqrt(np.diag(response.covariance))
        (at_mean,), (tangent,) = static_terms([force], dofs, mean.offset[None])
        for k in np.flatnonzero(np.isin(dofs, force.dofs) & (std > _AT_REST)):
            # For Gaussian motions, E[x | x_k = n σ_k] = n cov(x, x_k) / σ_k.
            step = response.offset + np.outer([-2, 2], response.covariance[k] / std[k])
            (exact,), _ = static_terms([force], dofs, mean.offset + step)
            # The tangent is a stiffness K, so the linear force is F(mean) - K step.
            error = np.abs(exact - at_mean + step @ tangent.T)[:, k].max()
            restoring = 2 * std[k] * abs(mean.stiffness[k, k])
            if error > TANGENT_RTOL * restoring:
                yield Finding(
                    f"{force.name}_in_{dofs[k]}",
                    f"The response in {dofs[k]} is uncertain in {item.case.name!r}, because the"
                    f" force {force.name!r} is not linear. Within two standard deviations, it"
                    f" differs from its tangent by {error:.3g}, whereas the whole restoring force"
                    f" is {restoring:.3g} (SI units).",
                    size=error / restoring,
                )
