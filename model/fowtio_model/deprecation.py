"""Former public names, which keep working for at least one version after they have changed."""

from __future__ import annotations

import warnings
from typing import Any


def renamed_attribute(old: str, new: str, since: str) -> property:
    """Return a property that gives a `DeprecationWarning`, and then the attribute `new`."""

    def value(instance: object) -> Any:
        warnings.warn(
            f"fowtio {since} has renamed {type(instance).__name__}.{old} to {new}."
            " The former name will be removed in a later version.",
            DeprecationWarning,
            stacklevel=2,  # the line of the user's script
        )
        return getattr(instance, new)

    return property(value, doc=f"Deprecated since {since}; use `{new}`.")
