"""The designed hull of a model, of which the analysis knows only the ballast."""

from __future__ import annotations

from fowtio.analysis.model import Model
from fowtio_model.sizing.hull import Hull


def designed_hull(model: Model) -> Hull | None:
    """Return the members and tanks of a model; None unless its study has them from a hull file."""
    return model.designed_hull if isinstance(model.designed_hull, Hull) else None
