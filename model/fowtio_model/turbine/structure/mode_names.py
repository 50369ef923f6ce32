"""Conventions that keep the name of a coupled mode the same at all wind and rotor speeds."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio_model.dynamics.modes import WHIRLS
from fowtio_model.turbine.structure.resonance import TOWER_SHARE

_OF_ROTOR = ("flap", "edge", "drivetrain")
_PARTNERS = {  # the beginnings of the names of the modes with which a DOF can share two branches
    "drivetrain": ("edge1_collective",),
    "tower_fa1": _OF_ROTOR,
    "tower_ss1": _OF_ROTOR,
}


def conventional_names(
    names: Sequence[str], dofs: Sequence[str], participation: np.ndarray
) -> tuple[str, ...]:
    """Return the names of modes, settled where the leading degree of freedom is ambiguous.

    Parameters
    ----------
    names : sequence of str
        The modes in ascending order of frequency, named after their leading degrees of freedom.
    dofs : sequence of str
        The rows of `participation`.
    participation : (dofs, modes) array
        The share of each degree of freedom in each mode.
    """
    return tuple(_whirls_at_rest(_on_lower_branches(names, dofs, participation)))


def _on_lower_branches(
    names: Sequence[str], dofs: Sequence[str], participation: np.ndarray
) -> list[str]:
    """Move the names of the drivetrain and of the first tower modes to the lower coupled mode.

    Such a mode and one of the rotor couple into two branches that share its deformation. A name
    that follows the larger participation would change branch just where the coupling is strongest.
    The lower branch therefore takes the name if the participation in it is at least `TOWER_SHARE`.
    """
    renamed = list(names)
    for dof, partners in _PARTNERS.items():
        if dof not in renamed:
            continue
        upper = renamed.index(dof)
        share = participation[dofs.index(dof)]
        for lower in range(upper):
            if renamed[lower].startswith(partners) and share[lower] >= TOWER_SHARE:
                renamed[lower], renamed[upper] = dof, renamed[lower]
                break
    return renamed


def _whirls_at_rest(names: Sequence[str]) -> list[str]:
    """Name the cosine and sine modes of a rotor at rest after the whirls that they turn into.

    Rotation drives the two frequencies apart, so the lower mode becomes the backward whirl.
    """
    renamed = list(names)
    for stem in (name.removesuffix("_cosine") for name in names if name.endswith("_cosine")):
        pair = [k for k, name in enumerate(names) if name in (f"{stem}_cosine", f"{stem}_sine")]
        if len(pair) == len(WHIRLS):
            for k, whirl in zip(pair, WHIRLS, strict=True):
                renamed[k] = f"{stem}_{whirl}"
    return renamed
