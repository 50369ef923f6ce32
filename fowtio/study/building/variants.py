"""The models of the variants of a study."""

from __future__ import annotations

from fowtio.analysis.model import Model
from fowtio.errors import CaseError, FowtioError, ModelError, Problem
from fowtio.study.building.source import Source, source_of


def variant_models[M: Model](model: M) -> dict[str, M]:
    """Return the variants of a model by name, as its study's table VARIANTS gives them.

    Raises
    ------
    CaseError
        With each row whose name or value the model does not take.
    """
    if (source := source_of(model)) is None:
        return {}
    models: dict[str, M] = {}
    problems = []
    for change in source.study.variants:
        try:
            _require_in_use(change.name.partition(".")[0], source)
            models[change.variant] = change.applied(models.get(change.variant, model))  # type: ignore[assignment]
        except FowtioError as error:
            text = f"variant {change.variant!r}: {error}"
            problems.append(Problem(text, source.study.path, change.line))
    if problems:
        raise CaseError(problems)
    return models


def _require_in_use(name: str, source: Source) -> None:
    """Raise ModelError for an additional load that neither the deck applies nor the study gives."""
    if source.hydrodyn is None or source.hydrodyn.has_additional_loads:
        return
    parts = source.study.parts
    of_study = {
        "addf0": parts.preload,
        "addclin": parts.stiffness,
        "addblin": parts.damping,
        "addbquad": parts.quadratic_damping,
    }
    if of_study.get(name.lower(), ()) is None:
        raise ModelError(
            f"OpenFAST ignores {name} in this deck, because PotMod is 0. To apply it all the same,"
            f' add the line "0 0 0 0 0 0" {name} to the entries of the study'
        )
