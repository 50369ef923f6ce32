"""The contour surface of a site: wind speed, Hs and Tp of a return period."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import ModelError, require_type
from fowtio.lifetime.contours.pair import PairStudy, pair_study
from fowtio.lifetime.contours.record_fit import RecordFit
from fowtio.lifetime.contours.source import open_site, pair_record
from fowtio.lifetime.contours.surface import ContourSurface, Marginal
from fowtio.lifetime.contours.tables import isoline_table, marginal_table
from fowtio.lifetime.contours.worst_state import find_worst_state
from fowtio.lifetime.isolines import hub_wind_range, site_isolines, site_reliability_index
from fowtio.lifetime.site import Site
from fowtio.progress import Progress, entry_point, log
from fowtio.study.study_file import Study, load
from fowtio_model.environment.metocean.assumed import site_distribution
from fowtio_model.environment.metocean.contours import iform_surface
from fowtio_model.environment.metocean.fit import bootstrap
from fowtio_model.environment.metocean.joint_distribution import (
    JointDistribution,
    marginal_mean,
    marginal_return_value,
)
from fowtio_model.loads.resultants import BASE_MOMENT

REFERENCE_PERIOD = 1.0  # years: of the isolines beside those of the return period


class ContourStudy(ContourSurface):
    """The contour surface of a site, which notebooks show as tables.

    `surface` has hub wind speed [m/s], Hs [m] and Tp [s] along its last axis, and `isolines` are
    its sections at single wind speeds. `fowtio.lifetime.contours.surface.ContourSurface` describes
    all attributes.
    """

    def _repr_html_(self) -> str:
        """Return contours and return values as HTML, for notebooks."""
        return isoline_table(self)._repr_html_() + marginal_table(self)._repr_html_()


def open_contours(
    source: str | Path,
    return_period: float = 50.0,
    speeds: Sequence[float] | None = None,
    *,
    study: str | Path | None = None,
    channel: str = BASE_MOMENT,
    wind: str = "exponentiated",
    method: str = "likelihood",
    **options: Any,
) -> ContourStudy | PairStudy:
    """Compute the environmental contours of a site or of a metocean record.

    Parameters
    ----------
    source : str or Path
        Site file, name of a site that comes with fowtio, or metocean record.
    return_period, speeds, channel
        As in `contour_study`.
    study : str or Path, optional
        Study file whose worst state on the contour is searched.
    wind, method : str
        Distribution of the wind speed of a record, and method of the fit.
    **options
        Heights, depth and wind, as in `open_site`.

    Returns
    -------
    ContourStudy or PairStudy
        The contour surface of wind speed, Hs and Tp. A record with only two of these gives their
        plane contours instead, unless `options`, `speeds` or `study` ask for a site.

    Raises
    ------
    FormatError, CaseError, ModelError
        The source cannot be read or fitted, or has no contour of this return period.
    """
    wants_site = speeds or study or any(value is not None for value in options.values())
    pair = None if wants_site else pair_record(source)
    if pair is not None:
        return pair_study(*pair, return_period, wind=wind, method=method)
    site, fitted = open_site(source, wind=wind, method=method, **options)
    return contour_study(
        site,
        return_period,
        speeds,
        fitted=fitted,
        study=None if study is None else load(study),
        channel=channel,
    )


@entry_point
def contour_study(
    site: Site,
    return_period: float = 50.0,
    speeds: Sequence[float] | None = None,
    *,
    fitted: RecordFit | None = None,
    replicates: int = 100,
    block_days: float = 30.0,
    study: Study | None = None,
    channel: str = BASE_MOMENT,
    progress: Progress | None = None,
) -> ContourStudy:
    """Compute the environmental contour of wind speed, Hs and Tp at a site by inverse FORM.

    Parameters
    ----------
    site : Site
        The site with its joint distribution, from `load_site`.
    return_period : float
        Return period of the contour [years].
    speeds : sequence of float, optional
        Hub wind speeds of the isolines [m/s], by default whole ones from cut-in to cut-out.
    fitted : RecordFit, optional
        Fit that the site comes from, for confidence intervals.
    replicates, block_days : int, float
        Number of bootstrap replicates, and length of their blocks [days].
    study, channel : Study, str
        Study whose worst state on the contour is searched, and the channel that is to be largest.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    ContourStudy
        The `surface` in hub wind speed [m/s], Hs [m] and Tp [s], its `isolines`, and with a study
        the `worst` state.

    Raises
    ------
    ModelError
        The distribution has other variables, the return period is too short, or no wind speed is on
        the contour.
    CheckError
        The model of the study or its response in the worst state is implausible.

    Examples
    --------
    >>> contours = fowtio.contour_study(fowtio.load_site("sardinia"), return_period=50.0)
    """
    require_type("site", site, Site, "a Site, as fowtio.load_site returns it")
    if len(site.model.variables) != 3:
        raise ModelError(
            f"{site.path}: a contour surface needs wind speed, Hs and Tp; there are "
            f"{', '.join(site.model.names)}"
        )
    beta = site_reliability_index(site, return_period)
    if speeds is None:
        speeds = np.arange(np.ceil(site.cut_in), np.floor(site.cut_out) + 0.5).tolist()

    notes: list[str] = []
    resampled_fits = _replicates(site, fitted, replicates, block_days, notes)
    isolines = site_isolines(site, return_period, speeds, resampled_fits)
    low, high = hub_wind_range(site, return_period)
    if not isolines:
        raise ModelError(
            f"the contour goes from {low:.3g} to {high:.3g} m/s at hub height; none of the wind "
            "speeds lies on it"
        )
    if len(isolines) < len(speeds):
        beyond = len(speeds) - len(isolines)
        notes.insert(0, f"{beyond} of {len(speeds)} wind speeds lie beyond the contour.")

    worst = None
    if study is not None:
        worst = find_worst_state(study, site, return_period, channel)
    surface = iform_surface(site.model, beta).copy()
    surface[..., 0] *= site.to_hub  # the wind speed
    return ContourStudy(
        site=site,
        return_period=return_period,
        beta=beta,
        isolines=isolines,
        reference=()
        if return_period == REFERENCE_PERIOD
        else site_isolines(site, REFERENCE_PERIOD, [i.hub_wind_speed for i in isolines]),
        surface=surface,
        hub_range=(low, high),
        marginals=_marginals(site, beta),
        worst=worst,
        fitted=fitted,
        notes=tuple(notes),
    )


def _marginals(site: Site, beta: float) -> tuple[Marginal, ...]:
    """Return each variable's mean, one-year value and value at the reliability index `beta`."""
    one_year = site_reliability_index(site, REFERENCE_PERIOD)
    return tuple(
        Marginal(
            variable=name,
            mean=marginal_mean(site.model, name),
            one_year=marginal_return_value(site.model, name, one_year),
            return_value=marginal_return_value(site.model, name, beta),
        )
        for name in site.model.names
    )


def _replicates(
    site: Site, fitted: RecordFit | None, count: int, block_days: float, notes: list[str]
) -> tuple[JointDistribution, ...]:
    """Return `count` distributions refitted to resampled blocks of the record (bootstrap).

    A sentence on them is appended to `notes`. Only a maximum-likelihood fit has such replicates.
    """
    if fitted is None or any(v.method != "likelihood" for v in fitted.fit.variables):
        return ()
    log.info("bootstrap")
    notes.append(
        f"intervals: 95 % of {count} bootstrap replicates of blocks of {block_days:g} days"
    )
    block = max(1, round(block_days * 24 / site.state_duration))
    return tuple(map(site_distribution, bootstrap(fitted.fit, fitted.states, count, block)))
