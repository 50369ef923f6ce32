"""Second-order forms of linearisation files, and changed copies of their records."""

from dataclasses import replace

import numpy as np

from fowtio.study.turbine.lin_files import has_euler_angles
from fowtio_model.conventions import rotation
from fowtio_model.dynamics.dofs import platform_rotation
from fowtio_model.turbine.linearisation.load_inputs import LoadInputs
from fowtio_model.turbine.linearisation.turbine import fixed_frame, in_model_axes, second_order

ROTATION_STEP = np.radians(2.0)  # ElastoDyn's perturbation


def with_load_inputs(record):
    """Return M, B and K of a record with LinInputs 2."""
    record = in_model_axes(record, has_euler_angles(record))
    return second_order(fixed_frame([record]), LoadInputs(record).mass)


def rotation_step_error(mass, dofs, gravity):
    """Return the error (q, q) of the stiffness -M A of a structure by ElastoDyn's rotation step.

    The mass matrix turns with the platform, so under the uniform acceleration g of free fall the
    supported structure has the acceleration g - M(angle)⁻¹ M(0) g, which is not linear.
    """
    fall = -gravity * np.equal(dofs, "heave")
    error = np.zeros_like(mass)

    def slope(axis, step):
        turns = (platform_rotation(dofs, rotation(sign * step * axis)) for sign in (1, -1))
        ahead, behind = (-turn @ np.linalg.solve(mass, turn.T @ mass @ fall) for turn in turns)
        return (ahead - behind) / (2 * step)

    for k, axis in enumerate(np.eye(3), 3):
        error[:, k] = -mass @ (slope(axis, ROTATION_STEP) - slope(axis, 1e-5))
    return error


def without_outputs(record, *prefixes):
    """Return a record without the outputs whose channel begins with one of some prefixes."""
    kept = [k for k, name in enumerate(record.output_names) if not _has(name, prefixes)]
    return replace(
        record,
        C=record.C[kept],
        D=record.D[kept],
        output_names=tuple(record.output_names[k] for k in kept),
        output_point=tuple(record.output_point[k] for k in kept),
        output_rotating=record.output_rotating[kept],
    )


def _has(name, prefixes):
    return any(word.startswith(prefixes) for word in name.split()[:2])


def planar(record):
    """Return a second-order FAST v7 record with sway, roll and yaw locked.

    The loads at the tower base lose the small inertia of these motions.
    """
    moving = [0, 2, 4, 6]
    states = [*moving, *(7 + k for k in moving)]
    terms = {name: record.jacobians[name][moving] for name in ("M", "C", "K", "Fd")}
    terms |= {name: terms[name][:, moving] for name in ("M", "C", "K")}
    rows = np.linalg.solve(terms["M"], np.hstack([-terms["K"], -terms["C"], terms["Fd"]]))
    return replace(
        record,
        A=np.vstack([np.eye(4, 8, 4), rows[:, :8]]),
        B=np.vstack([np.zeros_like(rows[:, 8:]), rows[:, 8:]]),
        C=record.C[:, states],
        jacobians=terms,
        state_names=tuple(record.state_names[k] for k in states),
        state_dof=tuple(record.state_dof[k] for k in states),
        **{
            name: getattr(record, name)[states]
            for name in ("state_point", "state_rotating", "state_order", "state_rate")
        },
    )
