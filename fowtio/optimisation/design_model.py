"""How a search judges designs: parametric semisubmersibles, many at once, or one hull file at a
time.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Protocol

import numpy as np

from fowtio import __version__
from fowtio.errors import ModelError
from fowtio.optimisation.archive import CHUNK
from fowtio.optimisation.design_basis import (
    Reference,
    design_space,
    reference_design,
    shortfall,
    study_basis,
)
from fowtio.study.optimisation import OptimisationStudy
from model.design.evaluate import Batch, DesignBasis, make_batch
from model.design.quantities import Constraint, Evaluation, evaluate
from model.design.space import DesignSpace


class DesignModel(Protocol):
    """What a search needs to know of its designs.

    Attributes
    ----------
    basis : object
        What all designs have in common.
    reference : Reference
        The design that others are compared with.
    chunk : int
        Number of designs that are evaluated together.
    part : int or None
        Number of designs after which the history is written; None for a whole generation.
    digest : str
        Of all that evaluations depend on.
    """

    chunk: int
    part: int | None

    @property
    def basis(self) -> Any:
        """What all designs have in common."""

    @property
    def reference(self) -> Reference:
        """The design that others are compared with."""

    @property
    def digest(self) -> str:
        """Of all that evaluations depend on."""

    def space(self, name: str) -> DesignSpace:
        """Return a space of the study."""

    def judge(
        self, names: tuple[str, ...], constraints: tuple[Constraint, ...]
    ) -> Callable[[np.ndarray], Evaluation]:
        """Return a function, which can travel to other processes, that evaluates designs (N, d)."""

    def batch(self, design: np.ndarray) -> Any:
        """Return one design (d) with all its quantities."""


def design_model(study: OptimisationStudy) -> DesignModel:
    """Return how the designs of a study are judged."""
    if study.hull is None:
        return SemisubmersibleModel(study)
    from fowtio.optimisation.hull_designs import HullModel

    return HullModel(study)


@dataclass(frozen=True, eq=False)
class SemisubmersibleModel:
    """Parametric semisubmersibles with coefficients from a database, many at once."""

    study: OptimisationStudy
    chunk = CHUNK
    part = None

    @cached_property
    def basis(self) -> DesignBasis:
        """What all designs have in common."""
        return study_basis(self.study)

    @cached_property
    def reference(self) -> Reference:
        """OC4 scaled to 10 MW."""
        return reference_design(self.study, self.basis)

    @cached_property
    def digest(self) -> str:
        """Digest of turbine, spectra, coefficients, costs and version."""
        return study_digest(self.study, self.basis)

    def space(self, name: str) -> DesignSpace:
        """Return a space of the study; raise ModelError where the coefficients do not reach."""
        space = design_space(self.study, name, self.basis, self.reference)
        _check_coefficients(self.study, name, space, self.basis)
        return space

    def judge(self, names: tuple[str, ...], constraints: tuple[Constraint, ...]) -> ChunkJudge:
        """Return what evaluates a chunk of designs (N, 5)."""
        return ChunkJudge(basis=self.basis, names=names, constraints=constraints)

    def batch(self, design: np.ndarray) -> Batch:
        """Return one design (5) as a batch."""
        return make_batch(self.basis, design[None])


@dataclass(frozen=True, eq=False, kw_only=True)
class ChunkJudge:
    """Evaluates a chunk of designs (N, 5); a plain object, so that it can travel to other
    processes.
    """

    basis: DesignBasis
    names: tuple[str, ...]
    constraints: tuple[Constraint, ...]

    def __call__(self, designs: np.ndarray) -> Evaluation:
        reach = shortfall(self.basis, designs)
        return evaluate(
            lambda some: make_batch(self.basis, some), designs, reach, self.names, self.constraints
        )


def _check_coefficients(
    study: OptimisationStudy, name: str, space: DesignSpace, basis: DesignBasis
) -> None:
    """Raise ModelError for a hull dimension that the coefficient database does not reach."""
    for variable in space.variables:
        nodes = getattr(basis.database, variable.name, None)
        if nodes is not None and (
            variable.lower < nodes[0] - 1e-9 or variable.upper > nodes[-1] + 1e-9
        ):
            raise ModelError(
                f"{study.path}: {variable.name} from {variable.lower:g} to {variable.upper:g} m in "
                f"space {name!r}; the coefficient database has {nodes[0]:g} to {nodes[-1]:g} m"
            )


def study_digest(study: OptimisationStudy, basis: DesignBasis) -> str:
    """Return a digest of what all evaluations depend on: version, turbine matrices, spectra,
    coefficients and costs.
    """
    digest = hashlib.sha256(__version__.encode())
    for state in basis.states:
        for array in (
            state.spectra.wave_spectrum,
            state.spectra.wind_spectrum,
            state.spectra.lateral_spectrum,
            state.spectra.gradient_spectrum,
            state.turbine.mass,
            state.turbine.damping,
            state.turbine.stiffness,
            state.turbine.force,
            state.turbine.wind_force,
        ):
            digest.update(np.ascontiguousarray(array).tobytes())
        digest.update(repr((state.name, state.heading, state.share)).encode())
    for array in (
        basis.omega,
        basis.database.values,
        basis.database.infinite,
        basis.nacelle_motion,
    ):
        digest.update(np.ascontiguousarray(array).tobytes())
    plain = (
        basis.line,
        basis.depth,
        basis.turbine_mass,
        basis.tower_base,
        sorted(basis.hull.items()),
        vars(basis.cost) if basis.cost else None,
        vars(basis.fatigue) if basis.fatigue else None,
        basis.duration,
        basis.density,
        basis.gravity,
        basis.drag_model,
        basis.drag_tolerance,
        basis.line_dynamics,
        study.reference,
    )
    digest.update(repr(plain).encode())
    return digest.hexdigest()[:16]
