"""The degrees of freedom of a study that does not list them all."""

from __future__ import annotations

from collections.abc import Sequence

from fowtio.analysis.model import ALL_DOFS, Model
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.formats.deck.deck import Deck
from fowtio.study.study_file import Study
from fowtio.study.turbine.structure import KnownTurbine
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.turbine.structure.kinematics import ROTOR_DOFS
from fowtio_model.turbine.structure.tower import TOWER_MODES


def study_dofs(
    model: Model,
    study: Study,
    deck: Deck | None,
    known: KnownTurbine,
    points: Sequence[TurbinePoint],
    *,
    by_blades: bool,
    closed_loop: bool,
) -> tuple[str, ...]:
    """Return the degrees of freedom of platform and turbine.

    The blade model has every mode that ElastoDyn's file or a linearisation has. Matrices have the
    modes that all linearisations have. Beside a deck they have that deck's tower modes instead, and
    a flexible rotor only in closed loop. `model` has the study's DOFs, or else the platform motions
    and tower modes of ElastoDyn's file.
    """
    has_matrices = study.turbine is not None or (bool(points) and not by_blades)
    is_open = study.dofs is None or (study.dofs == ALL_DOFS and deck and not has_matrices)
    if not is_open or (deck and has_matrices and not closed_loop):
        return model.dofs

    of_files = [set(point.matrices.dofs) for point in points]
    elastodyn = known.elastodyn
    if points and not by_blades:
        modes = set.intersection(*of_files)
        if deck is not None:
            modes = {*deck.elastodyn.dofs, *(modes & set(deck.elastodyn.rotor_dofs))}
    else:
        assert elastodyn is not None
        rotor_dofs = () if has_matrices else elastodyn.rotor_dofs
        # A deck says which modes are meant, whatever was linearised.
        modes = set().union(elastodyn.dofs, rotor_dofs, *([] if deck else of_files))

    # The parked turbine comes from the structure, unless that is only an equivalent one.
    possible = ROTOR_DOFS if model.equivalent_structure else model.structure.rotor_dofs
    motions = deck.elastodyn.dofs if deck else model.dofs
    return (
        *(dof for dof in PLATFORM_DOFS if dof in motions),
        *(dof for dof in (*TOWER_MODES, *possible) if dof in modes),
    )


def has_modes(point: TurbinePoint, model: Model) -> bool:
    """Return whether a linearised turbine has all modes of tower and rotor that a model has."""
    modes = set(model.dofs) & {*TOWER_MODES, *ROTOR_DOFS}
    return modes <= set(point.matrices.dofs)
