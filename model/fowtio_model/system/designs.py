"""Many designs in one load case, as one batch of the solver.

The designs share the degrees of freedom, the water, the layout of the moorings and the frequency
grid. Each gives the result that it gives alone.

Theory: docs/theory/floater.md#equation-of-motion
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics import batch
from fowtio_model.dynamics import equilibrium as statics
from fowtio_model.dynamics import solve as solver
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import Force
from fowtio_model.dynamics.settings import Settings
from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.mooring.system import mooring_state
from fowtio_model.system.assemble import MeanPosition, System
from fowtio_model.system.response import Response, system_forces


def equilibria(systems: Sequence[System]) -> list[MeanPosition]:
    """Return the static equilibria of moored designs; raise ValueError if any has none.

    All are solved at once, with the designs along the first axis of every array.
    """
    by_design = [
        [QuasiStaticMooring(s.mooring), s.constant, *s.user_forces] for s in systems if s.mooring
    ]
    forces = _stacked(by_design)
    dofs = systems[0].dofs
    offset = statics.equilibrium(forces, dofs, np.zeros((len(systems), len(dofs))))
    _, stiffness = statics.static_terms(forces, dofs, offset)
    moorings = forces[0]
    assert isinstance(moorings, QuasiStaticMooring)
    state = mooring_state(moorings.system, reindex(offset, dofs, PLATFORM_DOFS))
    return [
        MeanPosition(offset=offset[k], mooring=batch.take(state, k), stiffness=stiffness[k])
        for k in range(len(systems))
    ]


def solve_designs(
    systems: Sequence[System],
    means: Sequence[MeanPosition],
    excitation: Excitation,
    settings: Settings,
    *,
    drag: str,
) -> Response:
    """Return the responses to one load case, with the designs along the leading axis.

    Raises
    ------
    ValueError
        The designs have different forces, a current or second-order wave forces; see also
        `fowtio_model.system.response.solve`.
    """
    if excitation.mean_force is not None or any(system.current is not None for system in systems):
        raise ValueError("designs in a current or with a QTF must be solved one at a time")
    forces = _stacked(
        [
            system_forces(s, mean, drag, resolved_lines=settings.resolved_lines)
            for s, mean in zip(systems, means, strict=True)
        ]
    )
    cases = excitation.batched().take(np.zeros(len(systems), dtype=int))  # one copy for each design
    position = np.array([mean.offset for mean in means])
    solution = solver.solve(forces, cases, settings, dofs=systems[0].dofs, position=position)
    return Response(**vars(solution))


def _stacked(designs: Sequence[Sequence[Force]]) -> list[Force]:
    """Merge the corresponding forces of all designs into forces with a batch axis."""
    if len({tuple((force.name, force.dofs) for force in forces) for forces in designs}) != 1:
        raise ValueError("the designs of a batch need the same forces and degrees of freedom")
    return [forces[0].stack(forces) for forces in zip(*designs, strict=True)]
