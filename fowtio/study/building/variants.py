"""The models of the variants of a study."""

from __future__ import annotations

from fowtio.analysis.model import Model
from fowtio.errors import CaseError, FowtioError, Problem
from fowtio.study.building.source import source_of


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
            models[change.variant] = change.applied(models.get(change.variant, model))  # type: ignore[assignment]
        except FowtioError as error:
            text = f"variant {change.variant!r}: {error}"
            problems.append(Problem(text, source.study.path, change.line))
    if problems:
        raise CaseError(problems)
    return models
