"""Margins of a controller, and the search for better gains."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import named_case
from fowtio.analysis.model import Model
from fowtio.design.tuning.evaluator import Evaluator, generic_tuning
from fowtio.design.tuning.load_cases import (
    cases_to_cut_out,
    evenly_spread,
    pitching_cases,
    severe_cases,
)
from fowtio.design.tuning.search import GainSearch
from fowtio.design.tuning.trial import Targets, Tuning
from fowtio.errors import ModelError, require_type
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.site import Site
from fowtio.lifetime.verdict.bounds import overspeed_limit
from fowtio.progress import Progress, entry_point
from fowtio.study.building.source import source_of
from fowtio_model.turbine.control.tuning import GenericTuning

_LOWEST_WIND = 1.1  # of the rated wind speed; nearer to it the blade pitch is mostly at its limit
# Of the limit of the rotor speed. A verdict has more load cases and more physics than a tuning.
_RESERVE = 0.025


@entry_point
def tune(
    model: Model,
    *,
    omega: float | None = None,
    zeta: float | None = None,
    zeta_cut_out: float | None = None,
    feedback: float | None = None,
    corner: float | None = None,
    search: bool = True,
    start: Targets | None = None,
    margin: float = 0.1,
    overspeed: float | None = None,
    site: Site | None = None,
    reserve: bool = False,
    wind_speeds: Sequence[float] = (),
    cases: Sequence[str] = (),
    cut_out: float | None = None,
    progress: Progress | None = None,
) -> Tuning:
    """Return the stability margins of the blade pitch controller on the floater, and tune it.

    New gains are always checked up to the cut-out wind speed, in load cases that are added to those
    of the study. Without new gains, `wind_speeds` restricts the check of the margins, and `cases`
    that of the rotor speed.

    Parameters
    ----------
    model : Model
        The floating turbine with its blade pitch controller, from `build`.
    omega, zeta : float, optional
        Natural frequency [rad/s] and damping ratio of the rotor speed on a fixed foundation.
    zeta_cut_out : float, optional
        The damping ratio at cut-out, if it differs from `zeta` at rated wind speed.
    feedback, corner : float, optional
        The factor on ROSCO's generic floating feedback, by default 1, and the corner frequency of
        its filter [rad/s], by default that of the platform pitch. Like `zeta_cut_out`, they need
        `omega` and `zeta`.
    search : bool
        Without `omega` and `zeta`, whether the five parameters above are searched for the lowest
        DEL of the tower-base moment.
    start : Targets, optional
        Where that search begins, such as `after.targets` of the tuning of a similar floater.
    margin : float
        Required modulus margin.
    overspeed : float, optional
        Limit of the rotor speed over the rated speed. By default it is that of the design verdict.
    site : Site, optional
        The rotor speed is also limited in its extreme turbulence and severe seas (DLC 1.3 and 1.6).
    reserve : bool
        Whether the default `overspeed` keeps 2.5 % from the verdict's limit, as it does at a site.
    wind_speeds : sequence of float
        Wind speeds at which the margins are computed [m/s]; by default six from 1.1 times the rated
        wind speed to cut-out.
    cases : sequence of str
        Names of the load cases that give DEL and drag. By default these are up to three
        of the study, from 0.9 times the rated wind speed upwards.
    cut_out : float, optional
        Highest wind speed of operation [m/s]; by default 25 m/s.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    Tuning
        The margins and responses `before` and `after` the tuning; `after` is None without new
        gains.

    Raises
    ------
    ModelError
        The model has no pitch controller, or an argument is out of range.

    Examples
    --------
    >>> model = fowtio.build("my_study/oc4_operating.fowt")
    >>> tuning = fowtio.tune(model, omega=0.1, zeta=5.2, feedback=2.0, corner=0.45)
    >>> tuning.after.margin, tuning.model.gains["PC_GS_KP"]
    """
    require_type("model", model, Model, "the Model that fowtio.build(study) returns")
    needs_both = any(value is not None for value in (omega, zeta, zeta_cut_out, feedback, corner))
    if needs_both and None in (omega, zeta):
        raise ModelError("give both omega and zeta, or neither; the other targets need them")
    if not margin < 1 or (overspeed is not None and not overspeed > 1):
        raise ModelError("expected a margin below 1 and an overspeed above 1, such as 0.1 and 1.2")
    lowest = min(wind_speeds, default=None)
    positive = {"omega": omega, "zeta": zeta, "zeta_cut_out": zeta_cut_out, "corner": corner}
    for name, value in (positive | {"wind": lowest}).items():
        if value is not None and not 0 < value < np.inf:
            raise ModelError(f"{name} is {value:g}; expected a positive number")
    if not model.base_moment_channels:
        raise ModelError(
            "the tuning needs the moment at the base of the tower, which is in SubDyn; give an "
            "upright tower of beams with HullModes above 0, or move the tower to ElastoDyn"
        )
    generic = generic_tuning(model, cut_out)
    overspeed = overspeed or _default_overspeed(model, reserve=reserve or site is not None)
    search = search and omega is None
    gives_gains = search or omega is not None

    fatigue_cases, checked_cases = _tuning_cases(
        model, generic, cases, search=search, gives_gains=gives_gains
    )
    if site is not None:
        checked_cases = [*checked_cases, *severe_cases(model, site, generic.rated_wind)]

    # The wind speeds at which the margins are computed
    speeds = list(wind_speeds)
    if gives_gains or not speeds:
        whole_range = np.linspace(_LOWEST_WIND * generic.rated_wind, generic.cut_out, 6)
        speeds = sorted({*speeds, *whole_range.round(1).tolist()})

    evaluator = Evaluator(model, generic, fatigue_cases, speeds)
    if search:
        return GainSearch(evaluator, checked_cases, margin, overspeed).run(start)
    before = evaluator.trial(None, checked_cases)
    after = None
    if omega is not None and zeta is not None:
        corner = corner or evaluator.pitch_frequency
        feedback = evaluator.usual_feedback if feedback is None else feedback
        targets = Targets(omega, zeta, feedback, corner, zeta_cut_out or zeta)
        after = evaluator.trial(targets, checked_cases)
    return Tuning(
        before=before,
        after=after,
        trials=(),
        cases=evaluator.cases,
        margin=margin,
        overspeed=overspeed,
    )


def _default_overspeed(model: Model, *, reserve: bool) -> float:
    """Return the limit of the design verdict, on request less a `reserve`."""
    source, settings = source_of(model), FatigueSettings()
    limit = overspeed_limit(model, settings.with_basis_of(source.study) if source else settings)
    return (1 - _RESERVE) * limit if reserve else limit


def _tuning_cases(
    model: Model, generic: GenericTuning, names: Sequence[str], *, search: bool, gives_gains: bool
) -> tuple[list[LoadCase], list[LoadCase]]:
    """Return the few load cases that give the DEL, and those that are checked for overspeed.

    `names` are the user's choice, if any. `gives_gains` says whether the tuning results in new
    gains, which are checked up to cut-out, and `search` whether it searches for them.
    """
    of_study = model.source.load_cases if model.source else ()
    named = [named_case(of_study, name) for name in names]
    if parked := [case.name for case in named if case.parked or not case.wind_speed]:
        raise ModelError(f"the turbine is parked in {', '.join(parked)}; name operating load cases")

    # Turbulent load cases from rated to cut-out wind speed are added. They take their conditions
    # from those in which the blades pitch, or else from all operating ones.
    pitching = pitching_cases(of_study, generic.rated_wind)
    templates = pitching or pitching_cases(of_study, rated=0.0)
    added = cases_to_cut_out(model, templates, generic.rated_wind, generic.cut_out)

    fatigue_cases = named or evenly_spread(pitching)
    lacks_turbulence = search and not any(case.turbulence for case in fatigue_cases)
    if not fatigue_cases or lacks_turbulence:
        fatigue_cases = evenly_spread(added)

    if named and not gives_gains:
        return fatigue_cases, named
    return fatigue_cases, [*named, *pitching, *added]
