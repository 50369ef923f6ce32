"""The floater of a study with other numbers in its hull file."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from uuid import uuid4

import numpy as np

from fowtio.analysis.model import Model
from fowtio.cache import memory_cached
from fowtio.design.floater.deck_writer import as_if_written
from fowtio.design.floater.from_hull import NewStudy, propose_study
from fowtio.design.floater.turbine import Turbine, read_turbine
from fowtio.design.hull.file import dimension_named, fixed_inertia, hull_dimensions
from fowtio.errors import ModelError
from fowtio.study.building.source import source_of
from fowtio.study.study_file import Study
from fowtio_model.sizing.cost import total_cost
from fowtio_model.values import fingerprint

_KEPT = 64  # floaters with their coefficients, because each load case asks for them again


@dataclass(frozen=True, eq=False, kw_only=True)
class HullVariants:
    """Makes floaters as `new_study` does, with the turbine and the controller of a study's deck.

    `names` translates the user's names to those of `hull_dimensions`.
    """

    study: Study
    path: Path
    turbine: Turbine
    depth: float
    names: Mapping[str, str]
    token: str = field(default_factory=lambda: uuid4().hex)

    @classmethod
    def of(cls, model: Model, names: Iterable[str]) -> HullVariants:
        """Return the variants of a model; raise ModelError if they would lose a part of it."""
        source = source_of(model)
        if source is None or source.study.hull is None or source.study.deck is None:
            raise ModelError("the model has no hull file; make its study with fowtio init --hull")
        study, turbine = source.study, read_turbine(source.study.deck)
        dimensions = hull_dimensions(source.study.hull)
        try:
            known = {name: dimension_named(name, dimensions) for name in names}
        except ValueError as error:
            raise ModelError(f"{study.hull}: {error}") from None
        # The deck decides how the rotor is modelled, and the study may name another controller.
        turbine = replace(turbine, method=model.turbines[-1], controller=model.controller)
        if model.mooring and model.mooring.dynamics:
            study = replace(study, options=replace(study.options, line_dynamics="dynamic"))
        variants = cls(
            study=study, path=source.study.hull, turbine=turbine, depth=model.depth, names=known
        )
        unchanged = variants._proposal({})
        if conflict := fixed_inertia(unchanged.hull, list(known.values())):
            raise ModelError(f"{study.hull}: {conflict}")
        if lost := [*model.changes, *variants._lost_inputs()]:
            raise ModelError(f"a variant of {study.hull} would lack {', '.join(lost)}")

        # The variants are centred, whereas the study's deck may have another origin.
        shift = unchanged.turbine.structure.reference_point - model.structure.reference_point
        extras = study.options.extras
        shift = (shift * [1, 1, 0]).round(3)
        points = np.reshape(extras.air_gap_points, (-1, 3)) + shift
        named = tuple(replace(p, position=tuple(p.position + shift)) for p in extras.points)
        extras = replace(extras, air_gap_points=tuple(map(tuple, points.tolist())), points=named)
        options = replace(study.options, extras=extras)
        return replace(variants, study=replace(study, options=options))

    def _lost_inputs(self) -> Iterator[str]:
        """Yield the inputs of study and deck that a new floater does not have."""
        study, unchanged = self.study, source_of(self.model({}))
        assert unchanged is not None
        if self.turbine.dampers:
            yield "the structural controls"
        if [*map(vars, study.line_strength)] != [*map(vars, unchanged.study.line_strength)]:
            yield "the changes in table LINE STRENGTH"
        parts = replace(study.parts, tower_tube=None)
        if study.hydro or fingerprint(parts) != fingerprint(type(parts)()):
            yield "the parts that the study gives in place of those of its deck"

    def model(self, values: Mapping[str, float]) -> Model:
        """Return the model with some values; raise FowtioError if it cannot be built."""
        new, options = self._proposal(values), self.study.options
        hull = new.platform.hull
        # The air gap at the deck of the original hull becomes that at the new deck.
        points, deck = options.extras.air_gap_points, self._proposal({}).platform.hull.deck_points
        if np.shape(points) == deck.shape and np.allclose(points, deck, atol=0.01):
            extras = replace(options.extras, air_gap_points=tuple(map(tuple, hull.deck_points)))
            options = replace(options, extras=extras)
        sections = new.moorings.sections
        return as_if_written(new.model(options), hull, self.turbine, sections, self.study)

    def cost(self, values: Mapping[str, float], capacity: float) -> float:
        """Return its cost at the default prices [EUR], with anchors of a capacity [N]."""
        anchor = self.study.design_basis.get("anchors", "drag")
        return total_cost(self._proposal(values).priced(capacity, anchor))

    def _proposal(self, values: Mapping[str, float]) -> NewStudy:
        changes = {self.names[name]: float(value) for name, value in values.items()}
        # `new_study` has sized the moorings in the sea of this load case.
        height = next((c.wave_height for c in self.study.cases if c.name == "rated"), None)
        return memory_cached(
            "hull variant",
            f"{self.token} {changes}",
            lambda: propose_study(self.path, self.turbine, self.depth, height, changes=changes),
            count=_KEPT,
        )
