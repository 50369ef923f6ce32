"""`sweep` against `analyse` of every variant."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.design import sweep as module
from tests.support.models import shared_model

SEA = fowtio.SeaState(significant_height=3.6, peak_period=10.5)
CALM = fowtio.LoadCase(name="calm", wind_speed=0.0, turbulence=None, sea=SEA)
WINDY = fowtio.LoadCase(name="windy", wind_speed=18.0, turbulence="B", sea=SEA)
COARSE = fowtio.Settings(frequency_count=120, realisations=32, wind_grid=17)
KEYS = {
    "mean": "mean",
    "std": "std",
    "equivalent_range": "equivalent_range",
    "expected_maximum": "maximum",
}


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder / "oc4_operating.fowt")


def assert_is_analysis(found, model, case, tolerance):
    channels = ["PtfmSurge", "PtfmPitch", "TwrBsMyt", "T[2]"]
    expected = fowtio.analyse(model, [case], COARSE)[0].statistics.select(channels)
    for key, name in KEYS.items():
        values = found[key].sel(case=case.name, channel=channels)
        assert values.values == pytest.approx(getattr(expected, name), rel=tolerance)


@pytest.mark.slow
def test_a_reused_turbine_gives_the_full_analysis_within_the_tolerance(model):
    found = fowtio.sweep(model, [WINDY], {"mooring.length": [827.0, 830.0, 835.0]}, COARSE)
    assert found["reused"].values.ravel().tolist() == [False, True, True]
    assert 0 < found["reuse_error"].values[0, 0] < 0.02
    # The surge resonance has moved. With the reference's cumulants its maximum was 3 % too low.
    shorter = model.with_value("mooring.length", 830.0)
    assert_is_analysis(found.sel({"mooring.length": 830.0}), shorter, WINDY, 0.01)


@pytest.mark.slow
def test_the_means_are_checked_in_still_water(model):
    """At a heel of 20°, the turbine that was linearised upright is 6 % off in its base moment."""
    still = replace(CALM, sea=fowtio.SeaState(kind="still"))
    found = fowtio.sweep(model, [still], {"platform.centre.0": [3.0, 3.2, 3.5]}, COARSE)
    assert not found["reused"].any()
    assert found["reuse_error"].min() > 0.02


@pytest.mark.slow
def test_both_ends_of_a_range_are_checked_for_error_alerts(model):
    """Lines of 740 and 750 m pull the floater down by more than a quarter of its buoyancy."""
    found = fowtio.sweep(model, [CALM], {"mooring.length": [740.0, 750.0, 850.0, 930.0]}, COARSE)
    assert all("sinks" in reason for reason in found["reason"].values[:2].ravel())


@pytest.mark.slow
def test_each_parameter_is_a_dimension(model):
    mass = model.platform.mass * np.array([0.999, 1.0, 1.001])
    lengths = [np.array([835.0, 830.0, 835.0]), 838.0]
    found = fowtio.sweep(
        model, [CALM], {"platform.mass": mass, "mooring.length": lengths}, COARSE, tolerance=0
    )
    assert found["std"].dims == ("platform.mass", "mooring.length", "case", "channel")
    assert not found["reused"].any()
    variant = model.with_value("platform.mass", mass[2]).with_value("mooring.length", lengths[0])
    assert_is_analysis(found.isel({"platform.mass": 2, "mooring.length": 0}), variant, CALM, 1e-12)


@pytest.mark.slow
def test_factors_and_ballast_give_the_statistics_and_periods_of_the_changed_model(model):
    keel, factors = (0.0, 0.0, -18.0), {"tower.stiffness_fa": [1.2]}
    grid = fowtio.sweep(
        model, [CALM], None, COARSE, factors=factors, ballast=[0, 1e5], ballast_position=keel
    )
    selected = grid.sel({"tower.stiffness_fa": 1.2, "ballast": 1e5})
    variant = model.scaled("tower.stiffness_fa", 1.2).with_ballast(1e5, keel)
    assert_is_analysis(selected, variant, CALM, 1e-12)
    hertz = variant.modes().to_pandas().frequency
    periods = selected["natural_period"].sel(case="calm", mode=list(hertz.index))
    assert periods.values == pytest.approx(1 / hertz.values)


@pytest.mark.extended
def test_a_reused_variant_has_its_own_periods(model):
    grid = fowtio.sweep(
        model, [CALM], None, COARSE, ballast=[0, 5e4, 1e5], ballast_position=(0, 0, -18)
    )
    assert grid["reused"].values.ravel().tolist() == [True, True, False]
    # The square of the heave period is linear in the mass; the added mass changes a little.
    first, second = np.diff(grid["natural_period"].sel(case="calm", mode="heave") ** 2)
    assert first == pytest.approx(second, rel=0.02)
    assert first > 0


@pytest.mark.parametrize(
    "options",
    [
        {"ballast": [1e5]},
        {"ballast_position": (0, 0, -18)},
        {"ballast": [1e5], "ballast_position": -18},
        {"factors": {"tower": [1.1]}},
        {"factors": {"mooring.length": [1.01]}},
    ],
)
def test_wrong_factors_and_ballast_are_errors(model, options):
    with pytest.raises(fowtio.ModelError):
        fowtio.sweep(model, [CALM], {"mooring.length": [835.0]}, **options)


@pytest.mark.extended
def test_a_variant_without_a_solution_is_nan_with_its_reason(model):
    centre = model.platform.centre[2]
    heights = [centre, centre + 0.5, 20.0, np.nan]
    found = fowtio.sweep(model, [CALM], {"platform.centre.2": heights}, COARSE).sel(case="calm")
    assert found["std"].isnull().all("channel").values.tolist() == [False, False, True, True]
    assert [bool(text) for text in found["reason"].values] == [False, False, True, True]


@pytest.mark.extended
def test_variants_of_the_turbine_are_solved_in_full(model):
    masses = model.nacelle.mass * np.array([1.01, 1.02])
    assert not fowtio.sweep(model, [CALM], {"nacelle.mass": masses}, COARSE)["reused"].any()


@pytest.mark.parametrize(
    ("cases", "parameters"),
    [
        ([CALM], {"mooring.lenght": [830.0]}),
        ([CALM], {"mooring.length": 830.0}),
        ([CALM], {"mooring.length": []}),
        ([CALM], {}),
        ([CALM], {"mooring.length.0": [830.0], "mooring.length": [840.0]}),
        ([CALM, replace(WINDY, name="calm")], {"mooring.length": [830.0]}),
    ],
)
def test_wrong_arguments_are_errors(model, cases, parameters):
    with pytest.raises(fowtio.ModelError):
        fowtio.sweep(model, cases, parameters)


@pytest.mark.parametrize(
    "error_at",
    [
        lambda x, y: (0.05 * abs(x) + 0.01 * abs(y)) * (1.2 if x > 0 else 0.8),
        lambda x, y: 0.06 * abs(x) ** 3 + 0.012 * abs(y) ** 3,
        lambda x, y: 0.03 * abs(x - y),
        lambda x, y: 0.1 * max(x, 0) ** 2,
    ],
    ids=["linear", "cubic", "cancelling", "one-sided"],
)
def test_no_variant_is_reused_beyond_the_tolerance(error_at):
    grid = np.linspace(-1, 1, 21)
    error = np.array([[error_at(x, y) for y in grid] for x in grid])

    def mapper(solver, tasks, **_):
        return [module._Outcome(reused=t.method == "reuse", error=error[t.variant]) for t in tasks]

    solver = module._Solver(None, [CALM], COARSE, {}, fatigue=None)
    outcomes = module._solve(solver, [[dict(enumerate(grid))]] * 2, 0.02, mapper)
    reused = np.reshape([outcomes[i, j, 0].reused for i, j in np.ndindex(21, 21)], (21, 21))
    assert error[reused].max() <= 0.02
    assert reused[9:12, 9:12].all()  # the neighbours of the reference design, with errors below 1 %
    if error[0, 0] > 0.02 or error[-1, -1] > 0.02:  # a box cannot follow a diagonal valley
        assert reused.sum() > 0.5 * np.sum(error <= 0.02)


@pytest.mark.parametrize(("at_the_end", "in_full"), [(0.024, 2), (0.03, 4)])
def test_only_a_near_miss_is_not_checked_again(at_the_end, in_full):
    grid = np.linspace(0.0, 1.0, 9)

    def mapper(solver, tasks, **_):
        errors = [at_the_end * grid[task.variant] for task in tasks]
        reused = [task.method == "reuse" for task in tasks]
        return [module._Outcome(reused=r, error=e) for r, e in zip(reused, errors, strict=True)]

    solver = module._Solver(None, [CALM], COARSE, {}, fatigue=None)
    outcomes = module._solve(solver, [[dict(enumerate(grid))]], 0.02, mapper).values()
    assert max(outcome.error for outcome in outcomes if outcome.reused) <= 0.02
    assert sum(not outcome.reused for outcome in outcomes) == in_full


@pytest.mark.slow
def test_two_processes_give_the_same_and_show_a_bar(model):
    parameters, messages = {"mooring.length": [828.0, 830.0, 832.0, 834.0]}, []
    one = fowtio.sweep(model, [CALM], parameters, COARSE)
    two = fowtio.sweep(model, [CALM], parameters, COARSE, jobs=2, progress=messages.append)
    assert two["std"].values == pytest.approx(one["std"].values, rel=1e-9)
    assert f"[{'#' * 20}] variant 2 of 2" in messages
