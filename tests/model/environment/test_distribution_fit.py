"""Fits of joint distributions: known parameters recovered, another code's fits, derivatives, and
what cannot be fitted.
"""

import numpy as np
import pytest
from scipy import stats

from fowtio_model.environment.metocean.contours import crest, reliability_index
from fowtio_model.environment.metocean.fit import (
    Fit,
    VariableForm,
    bootstrap,
    fit_joint,
    fit_variable,
    site_forms,
)
from fowtio_model.environment.metocean.joint_distribution import (
    HEIGHT,
    PERIOD,
    WIND,
    Dependence,
    JointDistribution,
    Variable,
    constant,
    family_log_density,
    family_score,
    parameters_at,
    sample,
    variable_from_normal,
)

HOURS = 27 * 8766  # the length of the thesis's Mediterranean records
SARDINIA = JointDistribution(
    variables=(
        Variable(
            name=WIND,
            family="weibull",
            parameters={
                "scale": constant(5.8091),
                "shape": constant(1.5587),
                "exponent": constant(1.4093),
            },
        ),
        Variable(
            name=HEIGHT,
            family="weibull",
            parameters={
                "scale": Dependence(
                    form="power", coefficients=(0.4702, 0.0319, 1.7488), given=WIND
                ),
                "shape": Dependence(
                    form="power", coefficients=(1.5012, 0.0079, 2.0727), given=WIND
                ),
            },
        ),
        Variable(
            name=PERIOD,
            family="lognormal_variance",
            parameters={
                "mean_log": Dependence(
                    form="power", coefficients=(-54.6469, 56.1314, 0.0083), given=HEIGHT
                ),
                "variance_log": Dependence(
                    form="exponential", coefficients=(0.0, 0.1018, -0.6182), given=HEIGHT
                ),
            },
        ),
    )
)
WEIBULL = site_forms("two_parameter")[0]


def interval(values):
    """Central 95 % of replicates."""
    return np.quantile(np.asarray(values, dtype=float), [0.025, 0.975], axis=0)


@pytest.fixture(scope="module")
def record():
    x = sample(SARDINIA, HOURS, np.random.default_rng(27))
    return {name: x[:, k] for k, name in enumerate(SARDINIA.names)}


@pytest.fixture(scope="module")
def fitted(record):
    return fit_joint(record)


@pytest.mark.slow
def test_27_years_of_hours_give_back_the_distribution_within_the_bootstrap(record, fitted):
    """Parameters over the range of the data, not coefficients: of mu = -54.6 + 56.1 h^0.0083 only
    the sum is determined.
    """
    replicates = bootstrap(fitted, record, count=60, seed=1)
    at = {
        WIND: None,
        HEIGHT: np.array([2.0, 6.0, 12.0, 18.0]),
        PERIOD: np.array([0.3, 1.0, 3.0, 5.0]),
    }
    for k, variable in enumerate(SARDINIA.variables):
        true = parameters_at(variable, at[variable.name])
        found = [parameters_at(r.variables[k], at[variable.name]) for r in replicates]
        for name, value in true.items():
            low, high = interval([f[name] for f in found])
            # 19 values are compared: the 95 % interval is widened to twice its width, which is
            # passed but once in 10 000
            slack = (high - low) / 2
            assert np.all((value > low - slack) & (value < high + slack)), (variable.name, name)


@pytest.mark.slow
def test_the_contour_of_the_fit_is_that_of_the_distribution(record, fitted):
    beta = reliability_index(50)
    replicates = bootstrap(fitted, record, count=60, seed=2)
    for speed in (8.0, 18.0):
        low, high = interval([crest(r, beta, speed)[1] for r in replicates])
        true, slack = crest(SARDINIA, beta, speed)[1], (high - low) / 2
        assert low - slack < true < high + slack
        # 27 years tell the 50-year height given the wind to a few per cent
        assert (high - low) / true < 0.05


@pytest.mark.slow
def test_good_fits_pass_the_kolmogorov_smirnov_test_and_wrong_ones_do_not(record, fitted):
    for variable in fitted.variables:
        # fitted, so larger than uniform: 1 % is never seen
        assert variable.goodness.ks_probability > 0.01
        assert (
            np.median(np.abs(variable.goodness.model_quantiles - variable.goodness.data_quantiles))
            < 0.05
        )
    wrong = fit_variable(WEIBULL, record[WIND])
    assert wrong.goodness.ks_probability < 1e-3
    assert wrong.goodness.aic > fitted.variables[0].goodness.aic


def test_goodness_agrees_with_scipy():
    x = stats.weibull_min(1.8, scale=9.0).rvs(5000, random_state=1)
    fit = fit_variable(WEIBULL, x)
    scale, shape = (float(fit.variable.parameters[p]()) for p in ("scale", "shape"))
    theirs, ours = stats.kstest(x, "weibull_min", (shape, 0, scale)), fit.goodness
    assert ours.ks_distance == pytest.approx(theirs.statistic, rel=1e-9)
    # asymptotic against exact, of order 1/sqrt(n)
    assert ours.ks_probability == pytest.approx(theirs.pvalue, rel=0.05)
    total = stats.weibull_min(shape, scale=scale).logpdf(x).sum()
    assert ours.log_likelihood == pytest.approx(total, rel=1e-12)
    assert ours.aic == pytest.approx(2 * 2 - 2 * total)


@pytest.mark.parametrize(
    ("kind", "ours", "theirs"),
    [
        ("two_parameter", "likelihood", "mle"),
        ("exponentiated", "likelihood", "mle"),
        ("exponentiated", "least_squares", "wlsq"),
    ],
)
def test_virocon_fits_the_same_wind(kind, ours, theirs, record):
    """virocon has weighted least squares for the exponentiated Weibull distribution only."""
    virocon = pytest.importorskip("virocon", reason="virocon is not installed")
    x = record[WIND][:8766]
    if kind == "exponentiated":
        distribution, names = (
            virocon.ExponentiatedWeibullDistribution(),
            ("scale", "shape", "exponent"),
        )
        distribution.fit(x, method=theirs, **({"weights": "quadratic"} if theirs == "wlsq" else {}))
    else:
        distribution, names = virocon.WeibullDistribution(f_gamma=0), ("scale", "shape")
        distribution.fit(x, method=theirs)
    found = fit_variable(site_forms(kind)[0], x, method=ours).variable
    for name, value in zip(names, distribution.parameters.values(), strict=False):
        # both search numerically; theirs stops at a relative change of about 1e-4
        assert float(found.parameters[name]()) == pytest.approx(float(value), rel=1e-3)
    assert float(variable_from_normal(found, 4.5)) == pytest.approx(
        float(distribution.icdf(stats.norm.cdf(4.5))), rel=1e-3
    )


def test_scipy_fits_the_same_three_parameter_weibull():
    x = 2.0 + stats.weibull_min(2.6, scale=3.0).rvs(20000, random_state=3)
    form = VariableForm(
        name=HEIGHT,
        family="weibull",
        forms={"scale": "constant", "shape": "constant", "location": "constant"},
    )
    found = {p: float(d()) for p, d in fit_variable(form, x).variable.parameters.items()}
    theirs = dict(
        zip(
            ("shape", "location", "scale"),
            stats.weibull_min.fit(x, 2.6, loc=2.0, scale=3.0),
            strict=True,
        )
    )
    for name, value in theirs.items():
        assert found[name] == pytest.approx(value, rel=2e-3)  # scipy's simplex stops at 1e-4
    for name, value in (("scale", 3.0), ("shape", 2.6), ("location", 2.0)):
        # 20 000 numbers: about 1 % each, three of them correlated
        assert found[name] == pytest.approx(value, rel=0.03)


@pytest.mark.extended
def test_fixed_coefficients_stay_and_least_squares_follow_the_classes(record):
    forms = site_forms("two_parameter")
    height = VariableForm(
        name=HEIGHT,
        family="weibull",
        forms=forms[1].forms,
        given=WIND,
        fixed={("scale", 2): 1.7488, ("shape", 0): 1.5},
    )
    for method in ("likelihood", "least_squares"):
        found = fit_variable(height, record[HEIGHT], record[WIND], method).variable
        assert found.parameters["scale"].coefficients[2] == 1.7488
        assert found.parameters["shape"].coefficients[0] == 1.5
        true = SARDINIA.variables[1].parameters["scale"](10.0)
        # classes of 1 m/s mix heights over the width of the class: well below 1 % at 10 m/s
        assert float(found.parameters["scale"](10.0)) == pytest.approx(float(true), rel=0.01)


@pytest.mark.parametrize(
    ("family", "names"),
    [
        ("weibull", ("scale", "shape", "exponent")),
        ("weibull", ("scale", "shape", "location")),
        ("weibull", ("scale", "shape")),
        ("lognormal", ("mean_log", "std_log")),
        ("lognormal_variance", ("mean_log", "variance_log")),
    ],
)
def test_the_derivatives_of_the_likelihood_are_those_of_the_likelihood(family, names):
    values = {
        "scale": 2.1,
        "shape": 1.7,
        "exponent": 1.4,
        "location": 0.2,
        "mean_log": 0.6,
        "std_log": 0.3,
        "variance_log": 0.09,
    }
    p, x, h = {n: values[n] for n in names}, np.array([0.3, 1.0, 2.5, 6.0]), 1e-6
    for name, score in family_score(family, x, p).items():
        ends = [family_log_density(family, x, p | {name: p[name] + s * h}) for s in (1, -1)]
        assert np.broadcast_to(score, x.shape) == pytest.approx(
            (ends[0] - ends[1]) / (2 * h), rel=1e-6, abs=1e-8
        )  # h^2 and rounding / h


@pytest.mark.extended
def test_a_record_with_dependent_hours_has_wider_intervals():
    """An hour that repeats 24 times tells as much as one: blocks must find the interval sqrt(24)
    times as wide.
    """
    days = stats.weibull_min(2.0, scale=8.0).rvs(2000, random_state=5)
    x = {WIND: np.repeat(days, 24)}
    wind = fit_variable(WEIBULL, x[WIND])
    model = JointDistribution(variables=(wind.variable,))
    fit = Fit(model=model, variables=(wind,), count=len(x[WIND]))
    width = [
        np.ptp(
            interval(
                [float(r.variables[0].parameters["scale"]()) for r in bootstrap(fit, x, 400, block)]
            )
        )
        for block in (1, 24)
    ]
    # 400 replicates know a 95 % width to 5 %, twice
    assert width[1] / width[0] == pytest.approx(np.sqrt(24), rel=0.15)


@pytest.mark.parametrize(
    ("values", "words"),
    [
        (np.r_[np.ones(50), -1.0, np.nan], "1 values are not finite and 1 are negative"),
        (np.full(50, 3.0), "constant column"),
        (np.ones(3), "too few"),
    ],
)
def test_what_cannot_be_fitted_is_refused(values, words):
    with pytest.raises(ValueError, match=words):
        fit_variable(WEIBULL, values)


def test_problems_of_the_whole_fit_are_named(record):
    with pytest.raises(ValueError, match="use one of likelihood, least_squares"):
        fit_joint(record, method="moments")
    with pytest.raises(ValueError, match="all of one length"):
        fit_joint({WIND: record[WIND][:50]})
    with pytest.raises(ValueError, match="needs a fit by likelihood"):
        bootstrap(fit_joint({HEIGHT: record[HEIGHT][:500]}), {HEIGHT: record[HEIGHT][:500]})
    with pytest.raises(ValueError, match="three are needed"):
        fit_variable(site_forms()[1], record[HEIGHT][:60], record[WIND][:60])
    with pytest.raises(ValueError, match="two_parameter, three_parameter, exponentiated"):
        site_forms("gumbel")


def test_a_calm_hour_does_not_change_the_bootstrap():
    """Buoys record wind speeds of exactly zero; one among 5000 has little weight."""
    speeds = stats.weibull_min(2.0, scale=8.0).rvs(5000, random_state=5)
    scatter = []
    for lowest in (speeds.min(), 0.0):
        states = {WIND: np.append(speeds, lowest)}
        wind = fit_variable(WEIBULL, states[WIND])
        model = JointDistribution(variables=(wind.variable,))
        fit = Fit(model=model, variables=(wind,), count=len(states[WIND]))
        replicates = bootstrap(fit, states, count=100, block=1)
        scatter.append(np.std([float(r.variables[0].parameters["scale"]()) for r in replicates]))
    assert scatter[1] == pytest.approx(scatter[0], rel=0.05)
