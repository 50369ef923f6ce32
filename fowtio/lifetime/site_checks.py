"""Checks of the consistency between a site and a deck."""

from __future__ import annotations

from collections.abc import Iterator

from fowtio.alerts import ERROR, INFO, Alert, require_plausible
from fowtio.analysis.model import Model
from fowtio.lifetime.site import Site
from fowtio.results.checks.hull import draft
from fowtio.results.checks.registry import Finding, check, run_checks

DEEPER = 0.1  # fraction of the depth that changes the length and pretension of mooring lines
SAME_HUB = 0.01  # relative difference of the heights


def site_alerts(model: Model, site: Site) -> tuple[Alert, ...]:
    """Return how the water depth and hub height of a site differ from those of a model.

    Raises
    ------
    CheckError
        The hull touches the seabed.
    """
    alerts = run_checks("site", (model, site), cases=())
    require_plausible(alerts, path=site.path)
    return tuple(alerts)


@check(
    "site",
    "site_depth",
    "Use a deck with moorings for this depth, or correct WaterDepth in the site file.",
)
def _site_depth(model: Model, site: Site) -> Iterator[Finding]:
    """Report a site that is shallower than the draft, or whose depth differs from the deck's."""
    keel = draft(model)
    if keel >= site.depth:
        yield Finding(
            "aground",
            f"The hull stands on the seabed, because its draft is {keel:.4g} m, and"
            f" {site.path.name} has {site.depth:g} m of water.",
            severity=ERROR,
        )
    elif abs(site.depth / model.depth - 1) > DEEPER:
        yield Finding(
            "other_depth",
            "Moorings and wave loads do not suit the site, because they are computed for the"
            f" model's depth of {model.depth:g} m. {site.path.name} has {site.depth:g} m of water.",
        )


@check("site", "site_hub", "", severity=INFO)
def _site_hub(model: Model, site: Site) -> Iterator[Finding]:
    """Report hub heights of site and deck that differ by more than 1 %.

    A hundredth of the height changes the wind by 0.1 %.
    """
    height = model.structure.hub_height
    if abs(height / site.hub_height - 1) > SAME_HUB:
        yield Finding(
            "other_height",
            f"The wind speeds of the site are converted to the model's hub, which is {height:.4g}"
            f" m above still water. HubHeight of the site file is {site.hub_height:g} m.",
        )
