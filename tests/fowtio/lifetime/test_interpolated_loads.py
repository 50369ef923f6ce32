"""Lifetime loads of many rows from a few solved ones."""

from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.model import ModelOptions
from fowtio.lifetime.interpolation import results, sampling
from fowtio.lifetime.interpolation.population import table_population
from fowtio.lifetime.interpolation.sampling import Measure, SolvedRows
from fowtio.lifetime.response_to_seas import EDGES, HEADINGS, Gains, gains
from fowtio.lifetime.streaming import Row
from fowtio.lifetime.verdict.report import fatigue_document
from fowtio_model.environment.sea import jonswap_spectra, wave_spectrum
from fowtio_model.loads.statistics import moment_statistics

pytestmark = pytest.mark.extended

OMEGA = np.sqrt(EDGES[1:] * EDGES[:-1])
STATISTICS = moment_statistics(["load"], ["N"], 0.0, np.ones((1, 4)), 3600.0)


def sea(height, period, heading=0.0):
    return fowtio.SeaState(significant_height=height, peak_period=period, heading=heading)


def table(rows):
    """Unequal hours, and wind, wind sea and swell that each have their own direction."""
    rng = np.random.default_rng(1)
    return [
        fowtio.LoadCase(
            name=str(k),
            wind_speed=(wind := 10 * rng.weibull(2)),
            wind_heading=rng.uniform(-3, 3),
            turbulence="B",
            sea=sea(0.2 + 0.01 * wind**2, rng.uniform(3, 5) + wind / 4, rng.uniform(-3, 3)),
            more_seas=(sea(rng.uniform(0.5, 2), rng.uniform(8, 15), rng.uniform(-3, 3)),),
            hours=rng.uniform(0.1, 3),
        )
        for k in range(rows)
    ]


def gain(heading):
    """A resonance at 7 s whose excitation has six lobes."""
    return (1.2 + np.cos(6 * heading))[..., None] / ((1 - (OMEGA / 0.9) ** 2) ** 2 + 0.1)


def thrust(case):
    return (1.2 + np.cos(case.wind_heading)) * min(case.wind_speed / 11, 1) ** 2


def dels(cases):
    """The standard deviation, with 3 % of scatter that cannot be interpolated."""
    waves = [
        sum(gain(np.array(s.heading)) * wave_spectrum(s, OMEGA) for s in c.seas) for c in cases
    ]
    variance = waves @ np.diff(EDGES) + np.array(list(map(thrust, cases))) ** 2
    return np.sqrt(variance) * [1 + 0.04 * np.sin(1e4 * case.wind_speed) for case in cases]


def sampled(cases, fails=lambda case: False):
    def solve(case):
        rest = np.full((1, 2), thrust(case) ** 2)
        own = Gains(names=("load",), waves=gain(HEADINGS)[None], non_wave_moments=rest)
        return Row(failure="diverged") if fails(case) else Row(STATISTICS, gains=own)

    def tabulate(cases, rows):
        return SimpleNamespace(cases=[c for c, r in zip(cases, rows, strict=True) if not r.failure])

    return SolvedRows(
        table_population(cases, ModelOptions()),
        lambda cases: list(map(solve, cases)),
        tabulate,
        lambda table: {"load": Measure(dels(table.cases)[:, None], 4.0, checked=True)},
    )


def lifetime_del(cases):
    return np.average(dels(cases) ** 4, weights=[case.hours for case in cases]) ** 0.25


@pytest.mark.slow
def test_few_weighted_rows_give_the_del_of_all_within_the_stated_bound():
    """Three standard errors of the scatter alone reach 1 % with about 75 sampled rows."""
    cases = table(2000)
    sample = sampled(cases)
    sample.converge(0.01, seed=0)
    weighted, errors = sample.weighted()
    assert len(weighted) <= 330
    assert sum(c.hours for c in weighted) == pytest.approx(sum(c.hours for c in cases))
    assert abs(lifetime_del(weighted) / lifetime_del(cases) - 1) < errors["load"] < 0.01


def test_the_sample_estimates_the_time_of_the_rows_that_fail():
    """About 12 of the 100 sampled rows fail, which determines their time within a factor of 2."""
    sample = sampled(table(1500), lambda case: int(case.name) % 8 == 0)
    sample.converge(0.5, seed=0)
    assert 1 / 16 < sample.unsolvable < 1 / 4


@pytest.mark.parametrize(
    "change",
    [
        {"turbulence": 0.005},
        {"more_seas": (sea(1.9, 3.0),)},
        {"current": fowtio.Current(sub_surface=0.01)},
    ],
)
def test_the_only_row_beyond_a_limit_is_solved_although_it_does_no_damage(change):
    """Such a row withholds the verdict or gives an alert if all rows are solved."""
    cases = table(600)
    cases[7] = replace(cases[7], wind_speed=5.0, hours=1e-3, **change)
    assert 7 in table_population(cases, ModelOptions()).limiting


def test_rows_that_are_too_few_for_a_further_sample_are_all_solved():
    sample = sampled(cases := table(260))
    sample.converge(1e-4, seed=0)
    weighted, errors = sample.weighted()
    assert (len(weighted), errors) == (260, {"load": 0.0})
    assert lifetime_del(weighted) == pytest.approx(lifetime_del(cases))


@pytest.mark.parametrize("distinct", [1, 3])
def test_repeated_rows_have_the_del_of_the_distinct_ones(distinct):
    cases = table(distinct)
    sample = sampled([replace(case, name=str(k)) for k, case in enumerate(cases * 400)])
    sample.converge(0.01, seed=0)
    weighted, _ = sample.weighted()
    assert len(weighted) < 200
    assert lifetime_del(weighted) == pytest.approx(lifetime_del(cases), rel=1e-3)


def test_a_table_is_long_if_its_rows_cannot_be_solved_in_batches():
    (base,) = table(1)
    seas = [replace(base, sea=sea(1 + k / 2000, 8.0)) for k in range(5001)]
    headings = [replace(base, sea=sea(1.0, 8.0, k / 200)) for k in range(501)]
    tables = seas[1:], seas, headings[1:], headings
    assert list(map(results.is_long, tables)) == [False, True, False, True]


def test_the_spectra_of_many_seas_are_those_of_each():
    height, period = np.array([4.0, 4.0, 1.0]), np.array([7.0, 8.5, 12.0])
    each = [wave_spectrum(sea(h, p), OMEGA) for h, p in zip(height, period, strict=True)]
    assert jonswap_spectra(height, period, OMEGA) == pytest.approx(np.array(each))


def test_the_gains_of_one_sea_give_the_response_to_another(oc4):
    """The drag, which is linearised for the first sea, is below 3 % of these loads."""
    first = replace(oc4.named_case("operating"), sea=sea(2.0, 10.0))
    other = replace(first, name="other", sea=sea(3.0, 7.0, HEADINGS[25]))
    solved = fowtio.analyse(oc4.model, [first, other], fowtio.Settings(del_method="dirlik"))
    found, names = gains(solved[0].solution), ["TwrBsMyt", "TwrBsMxt", "NcIMUTAys", "PtfmHeave"]
    variance = found.waves[:, 25] @ (wave_spectrum(other.sea, OMEGA) * np.diff(EDGES))
    std = np.sqrt(variance + found.non_wave_moments[:, 0])[list(map(found.names.index, names))]
    assert std == pytest.approx(solved[1].statistics.select(names).std, rel=0.03)


@pytest.mark.slow
def test_a_long_table_has_the_dels_and_the_extremes_of_all_its_rows(oc4, monkeypatch):
    """One operating point and few rows stand for a long table; the tolerance is 3 %."""
    monkeypatch.setattr(results, "MAX_SOLVED_POINTS", 0)
    for module in (results, sampling):
        monkeypatch.setattr(module, "FIRST_ROWS", 8)
    rng, base = np.random.default_rng(0), oc4.named_case("operating")
    cases = [
        replace(base, name=f"r{k}", sea=sea(rng.uniform(1, 4), rng.uniform(7, 13)), hours=hours)
        for k, hours in enumerate(rng.uniform(100, 300, 40))
    ]
    cases.append(replace(base, name="storm", hours=5.0, safety=1.35, design_case="1.6"))
    quick = replace(oc4, settings=fowtio.Settings(del_method="dirlik", frequency_count=150))
    found, exact = (
        fowtio.fatigue_study(quick, cases=cases, settings=fowtio.FatigueSettings(tolerance=x))
        for x in (0.03, 0.0)
    )
    assert exact.interpolation is None
    three_hours = replace(fowtio.load_site("sardinia"), state_duration=3.0)
    at_site = fowtio.fatigue_study(quick, three_hours, cases=cases, settings=found.settings)
    assert at_site.interpolation is not None
    assert at_site.loads.statistics.duration == 3 * 3600
    assert found.interpolation.solved < found.interpolation.rows == 41
    assert cases[-1] in found.loads.cases
    assert found.coverage == pytest.approx(exact.coverage)
    for name in ("TwrBsMxyt", "T[1]", "T[2]"):
        k = exact.design.channels.index(name)
        assert found.design.equivalent_range[k] == pytest.approx(
            exact.design.equivalent_range[k], rel=0.03
        )
        assert found.design.extreme[:, k] == pytest.approx(exact.design.extreme[:, k], rel=1e-3)
    document = fatigue_document(found)
    assert document.data["interpolation"]["rows"] == 41
    assert "interpolation" in [alert.code for alert in document.alerts]


@pytest.mark.slow
def test_the_weighted_rows_have_the_hours_of_each_wind_bin():
    """The weights are a compromise with the damage."""
    cases = table(3000)
    sample = sampled(cases)
    sample.converge(0.01, 1)
    weighted, exact = (
        np.histogram([c.wind_speed for c in rows], range(2, 20, 2), weights=[c.hours for c in rows])
        for rows in (sample.weighted()[0], cases)
    )
    assert weighted[0] == pytest.approx(exact[0], rel=0.01)
