"""The public analysis of a farm."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from fowtio.alerts import Alert, by_severity, has_errors
from fowtio.analysis.farm.analyse import FarmCaseResult, FarmPoint, farm_points, solve_farm_case
from fowtio.analysis.farm.model import Farm
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.results import position_of
from fowtio.errors import ModelError, require_type
from fowtio.lazy import pd
from fowtio.progress import Progress, entry_point
from fowtio.results.checks.farm import farm_alerts, farm_loads_alerts
from fowtio.results.statistics_table import statistics_frame
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.settings import Settings


@dataclass(frozen=True, eq=False, kw_only=True)
class FarmResults:
    """The results of a farm, by position (`results[0]`) or by name (`results["storm"]`).

    Attributes
    ----------
    points : tuple of FarmPoint
        One per load case: `position` is the coupled equilibrium, and `modes` the coupled modes.
    case_results : tuple of FarmCaseResult
        `floaters` holds the `CaseSolution` of each floater by name, and `tensions` the statistics
        of the shared moorings.
    """

    farm: Farm
    settings: Settings
    cases: tuple[LoadCase, ...]
    points: tuple[FarmPoint, ...]
    case_results: tuple[FarmCaseResult, ...] = ()
    alerts: tuple[Alert, ...] = ()

    __repr__ = brief_repr

    def __iter__(self) -> Iterator[FarmCaseResult]:
        return iter(self.case_results)

    def __getitem__(self, key: int | str) -> FarmCaseResult:
        return self.case_results[position_of(key, [item.case.name for item in self.case_results])]

    def to_pandas(self) -> pd.DataFrame:
        """Return the statistics in SI units, by load case and by FLOATER.CHANNEL or tension."""
        tables = {}
        for item in self.case_results:
            parts = [
                statistics_frame(result.all_statistics).add_prefix(f"{name}.", axis="index")
                for name, result in item.floaters.items()
            ]
            if item.tensions:
                parts.append(statistics_frame(item.tensions))
            tables[item.case.name] = pd.concat(parts)
        return pd.concat(tables, names=["case"])


def assemble_farm(
    farm: Farm, cases: Iterable[LoadCase] | None = None, settings: Settings | None = None
) -> FarmResults:
    """Return the operating points of load cases with their alerts; see `analyse_farm`."""
    require_type("farm", farm, Farm, "the Farm that fowtio.build_farm(study) returns")
    source = farm.source
    if cases is None:
        cases = source.load_cases if source else ()
    if not (cases := tuple(cases)):
        raise ModelError("there are no load cases to analyse; pass a list of fowtio.LoadCase")
    for case in cases:
        require_type("a load case", case, LoadCase, "fowtio.LoadCase")
    settings = settings or (source.study.settings if source else Settings())
    points = tuple(farm_points(farm, cases, settings))
    alerts = farm_alerts(farm, cases, points, settings)
    return FarmResults(farm=farm, settings=settings, cases=cases, points=points, alerts=alerts)


@entry_point
def analyse_farm(
    farm: Farm,
    cases: Iterable[LoadCase] | None = None,
    settings: Settings | None = None,
    *,
    progress: Progress | None = None,
) -> FarmResults:
    """Solve the load cases of several floaters with shared moorings, and check the results.

    Wakes and hydrodynamic interaction are not modelled. As in `analyse`, every load case has a
    result, so read the `alerts`.

    Parameters
    ----------
    farm : Farm
        The floaters and their shared moorings, from `build_farm`.
    cases : iterable of LoadCase, optional
        By default the load cases of the study. Directions are in the axes of the farm.
    settings : Settings, optional
        Numerical settings; by default those of the study.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    FarmResults
        The results of the floaters and the shared lines, by the name or position of the load case.

    Raises
    ------
    CaseError
        The hydrodynamic coefficients of a floater do not cover the waves in its own axes.
    ModelError
        A floater drifts free, or the iteration does not converge.

    Examples
    --------
    >>> farm = fowtio.build_farm("validation/shared_mooring/input/pair.fstf")
    >>> results = fowtio.analyse_farm(farm)
    >>> results.to_pandas().loc["deck"].loc[["T1.PtfmSurge", "T[5]"], "std"]
    """
    return _solved(assemble_farm(farm, cases, settings), excluding=())


def run_farm(farm: Farm) -> FarmResults:
    """Analyse a farm as `fowtio run` does, which omits the load cases with an error alert."""
    assembled = assemble_farm(farm)
    results = _solved(assembled, assembled.alerts)
    valid = (item for item in results if not has_errors(results.alerts, item.case.name))
    return replace(results, case_results=tuple(valid))


def _solved(assembled: FarmResults, excluding: tuple[Alert, ...]) -> FarmResults:
    """Solve and check the load cases of a farm, except those with an error among `excluding`."""
    farm, cases, settings = assembled.farm, assembled.cases, assembled.settings
    loads = tuple(
        solve_farm_case(farm, case, point, settings)
        for case, point in zip(cases, assembled.points, strict=True)
        if not has_errors(excluding, case.name)
    )
    alerts = by_severity([*assembled.alerts, *farm_loads_alerts(farm, loads)])
    return replace(assembled, case_results=loads, alerts=tuple(alerts))
