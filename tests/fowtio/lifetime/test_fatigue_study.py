"""The lifetime of the embedded case at a site: loads of many states against those of the main job,
damage, ultimate loads, check.
"""

import json
from dataclasses import replace

import numpy as np
import pytest
from typer.testing import CliRunner

import fowtio
from fowtio.analysis.load_case import LoadCase
from fowtio.cli import app
from fowtio.errors import CheckError, ModelError
from fowtio.lifetime.contours.worst_state import find_worst_state
from fowtio.lifetime.design_cases import site_load_cases
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.isolines import site_isolines
from fowtio.lifetime.load_cases import site_settings
from fowtio.lifetime.load_table import load_table
from fowtio.lifetime.site import load_site
from fowtio.lifetime.site_checks import site_alerts
from fowtio.lifetime.verdict.study import fatigue_study, tower_section
from fowtio.study.building.model import read_model
from fowtio.study.load_cases import Parked
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.environment.metocean.bins import binned_states
from fowtio_model.environment.metocean.joint_distribution import sample
from fowtio_model.environment.sea import SeaState, breaking_height, moments
from fowtio_model.loads.fatigue import TubeSection, bending_directions, moments_around
from fowtio_model.loads.lifetime import lifetime_damage
from fowtio_model.loads.resultants import BASE_MOMENT, directional_factors
from fowtio_model.loads.sn_curves import sn_curve
from validation.scripts.dirlik import spectral_errors, stress_spectrum

pytestmark = pytest.mark.extended

SITE = load_site("sardinia")


def entry(speed, height, period, turbulence="B", **more):
    sea = SeaState(significant_height=height, peak_period=period, gamma=2.2)
    name = more.pop("name", f"{speed:g}")
    return LoadCase(name=name, wind_speed=speed, turbulence=turbulence, sea=sea, **more)


STATES = (
    entry(11.0, 4.7, 9.1, hours=4000),
    entry(14.0, 5.2, 9.8, hours=2000),
    entry(30.0, 8.0, 12.0, 0.11, hours=90, parked=Parked()),
)


@pytest.fixture(scope="module")
def case(oc4_folder):
    return fowtio.load(oc4_folder / "oc4.fowt")


@pytest.fixture(scope="module")
def three(case):
    return load_table(read_model(case), STATES, case.settings)


@pytest.fixture(scope="module")
def study(case):
    speeds = np.array([9.0, 11.0, 14.0, 18.0, 24.0])
    hours = HOURS_PER_YEAR * np.array([0.15, 0.15, 0.12, 0.07, 0.01])
    table = []
    for years, design_case, shares in ((1.0, "1.2", hours), (50.0, "1.6", 0 * hours)):
        for crest, time in zip(site_isolines(SITE, years, speeds), shares, strict=True):
            state = entry(crest.hub_wind_speed, crest.max_hs, crest.tp_at_max_hs, hours=time)
            table.append(replace(state, design_case=design_case))
    return fatigue_study(case, SITE, cases=table, settings=FatigueSettings(points=12))


@pytest.mark.slow
def test_the_stress_spectrum_of_a_point_has_the_moments_of_the_damage(three):
    """Two ways through the phases: |L H|^2 S on the frequencies, and L (cross moments) L^T."""
    rows = (
        bending_directions(np.radians([0.0, 30.0, 75.0]))
        / TubeSection(diameter=6.5, thickness=0.027).modulus
    )
    around = moments_around(rows, three.tower)
    for k, item in enumerate(fowtio.analyse(three.model, STATES)):
        spectra = [stress_spectrum(item, row) for row in rows]
        m0 = moments(np.array(spectra), item.solution.omega, 0)
        assert around[k, :, 0] == pytest.approx(m0, rel=1e-6)  # single precision in the residual


@pytest.mark.slow
def test_the_site_is_compared_with_the_deck(study, case):
    """The deck has its hub at 90 m, 20 m of draft and 200 m of water; the site 119 m and 370 m."""
    assert study.site.to_hub == pytest.approx((90 / SITE.wind_height) ** SITE.shear, rel=1e-4)
    found = {alert.code: alert for alert in study.alerts}
    assert found["site_depth"].severity == "warning"
    assert "hub, which is 90 m above" in found["site_hub"].message
    model = read_model(case)
    near = replace(SITE, depth=1.09 * model.depth, hub_height=90.0)
    assert not site_alerts(model, near)
    with pytest.raises(CheckError, match="its draft is 20 m, and sardinia"):
        fatigue_study(case, replace(SITE, depth=19.0))


def test_wind_and_waves_along_x_tire_the_fore_and_aft_sides(study):
    at = np.degrees(study.angles)[study.worst]
    assert min(at % 180, 180 - at % 180) <= 30
    half = len(study.angles) // 2
    # opposite points have opposite stress: the same ranges
    assert study.tower.total[:half] == pytest.approx(study.tower.total[half:], rel=1e-9)
    assert study.tower.total.max() > 20 * study.tower.total.min()


def test_the_tube_of_the_deck_is_the_published_one(study):
    # OC3 tower base: 6.5 m, 27 mm (Jonkman 2010); the mass density of the deck is rounded to four
    # digits
    assert study.section.diameter == pytest.approx(6.5, abs=0.002)
    assert study.section.thickness == pytest.approx(0.027, abs=1e-4)


def test_damage_adds_up_over_states_and_grows_with_the_life(study):
    assert study.tower.by_case.sum(axis=0) == pytest.approx(study.tower.total)
    m = study.tower.moments
    p = study.loads.probability
    counted = directional_factors(
        bending_directions(study.angles) / study.section.modulus,
        study.loads.tower,
        study.loads.statistics.vector_factors[BASE_MOMENT],
    )
    twice = lifetime_damage(
        m, p, study.curve, factor=study.factor, years=50.0, range_factor=counted
    )
    assert twice.total == pytest.approx(2 * study.tower.total)
    assert twice.life == pytest.approx(study.tower.life)
    worse = lifetime_damage(m, p, sn_curve("F"), factor=study.factor, range_factor=counted)
    assert (worse.total > study.tower.total).all()


@pytest.mark.slow
def test_dirlik_holds_against_rainflow_on_the_turbine_itself(study):
    # the project's own limit; ten hours of two states scatter by 2 % at m = 5
    errors = spectral_errors(study, hours=2)
    assert np.abs(errors.to_numpy()).max() < 0.10
    assert tuple(errors.columns) == (3.0, 4.0, 5.0)


def test_ultimate_loads_are_in_their_order(study):
    """Once in 50 years is more than what the states of one year expect; the objective of the thesis
    is less than either.
    """
    u = study.ultimate
    for name in ("TwrBsMyt", "PtfmPitch", "T[2]"):
        k = u.channels.index(name)
        assert abs(u.objective[k]) < abs(u.expected[k]) < abs(u.fractile[k]) < abs(u.long_term[k])
        assert abs(u.expected[k]) < abs(u.contour[k]) < abs(u.contour_fractile[k])


@pytest.mark.slow
def test_a_heavier_sea_and_a_parked_turbine(case, three):
    k = three.statistics.index("TwrBsMyt")
    # parked: drag, no thrust
    assert abs(three.statistics.mean[2, k]) < 0.3 * abs(three.statistics.mean[0, k])
    assert (
        three.statistics.std[2, three.statistics.index("PtfmHeave")]
        > three.statistics.std[0, three.statistics.index("PtfmHeave")]
    )  # 8 m of waves
    assert any("wind loads of the parked turbine" in alert.message for alert in three.alerts)


@pytest.mark.slow
def test_winds_beyond_the_linearisations_are_estimated_with_a_warning(case):
    """25 m/s with an intensity of 12 % has the turbulence of 24 m/s with 12.5 %."""
    cases = [entry(5.0, 1.0, 6.0), entry(25.0, 6.0, 11.0, 0.12), entry(24.0, 6.0, 11.0, 0.125)]
    found = fatigue_study(case, cases=cases)
    (alert,) = [alert for alert in found.alerts if alert.code == "wind_range"]
    assert (alert.severity, alert.states) == ("warning", ("5", "25"))
    assert found.loads.statistics.std[1] == pytest.approx(found.loads.statistics.std[2])


@pytest.mark.parametrize(
    ("given", "used", "severities"),
    [
        ("DEFAULT", 10800, ["info"]),
        (3600, 3600, ["warning"]),
        (600, 600, ["warning"]),
        (10800, 10800, []),
    ],
)
def test_the_duration_of_a_site_replaces_the_default_only(given, used, severities, tmp_path):
    (tmp_path / "a.fowt").write_text(f"--- FOWTIO STUDY FILE ---\nTitle\n{given} Duration\n")
    study = fowtio.load(tmp_path / "a.fowt")
    site = replace(SITE, state_duration=3.0)
    settings, alerts = site_settings(study.settings, site, gives_duration=study.gives_duration)
    assert (settings.duration, [alert.severity for alert in alerts]) == (used, severities)


@pytest.mark.slow
def test_extreme_turbulence_shakes_more(case):
    both = load_table(
        read_model(case), [entry(11.0, 2.0, 8.0, "ETM-B"), entry(11.0, 2.0, 8.0)], case.settings
    )
    k = both.statistics.index("TwrBsMyt")
    assert both.statistics.std[0, k] > 1.2 * both.statistics.std[1, k]


@pytest.mark.slow
def test_the_search_on_the_contour_is_worse_than_its_crest(case):
    found = find_worst_state(case, SITE, 50.0, "TwrBsMyt", around=12, refinements=1)
    crests = site_isolines(SITE, 50.0, found.by_speed[:, 0])
    states = [entry(c.hub_wind_speed, c.max_hs, c.tp_at_max_hs) for c in crests]
    at_crest = load_table(read_model(case), states, case.settings)
    k = at_crest.statistics.index("TwrBsMyt")
    assert (
        found.value
        > at_crest.statistics.mean[:, k].max()
        + 3 * at_crest.statistics.std[at_crest.statistics.mean[:, k].argmax(), k]
    )
    assert (found.by_speed[:, 1] <= [c.max_hs + 1e-6 for c in crests]).all()
    with pytest.raises(ModelError, match="no channel Nonsense"):
        find_worst_state(case, SITE, 50.0, "Nonsense", around=4, refinements=0)


def test_the_search_on_the_contour_covers_the_directions_of_the_site(case):
    """Beam seas govern sway."""

    def sway(*headings):
        site = replace(SITE, cut_out=9.0, directions=tuple((h, 0.5, 0.0) for h in headings))
        return abs(find_worst_state(case, site, 50.0, "PtfmSway", around=4, refinements=0).value)

    both = sway(0.0, np.pi / 2)
    assert both == pytest.approx(sway(np.pi / 2))
    assert both > sway(0.0)


# --- tables of states -----------------------------------------------------------------------------


def test_bins_hold_the_distribution():
    """Probability and mean of every quantity against two million draws."""
    speed, height, period, probability = binned_states(SITE.model, SITE.to_hub)
    assert probability.sum() == pytest.approx(1.0)
    x = sample(SITE.model, 2_000_000, np.random.default_rng(0))
    for values, column, spread in (
        (speed, x[:, 0] * SITE.to_hub, 4.8),
        (height, x[:, 1], 0.8),
        (period, x[:, 2], 2.0),
    ):
        # 4 standard errors of the draws, and 0.1 % for two to six points in each bin
        assert (probability * values).sum() == pytest.approx(
            column.mean(), rel=1e-3, abs=4 * spread / np.sqrt(2e6)
        )


def test_the_damage_does_not_depend_on_the_bins():
    """Synthetic moments that follow the sea smoothly: 2 m/s, 1 m, 2 s against bins half as wide."""
    totals = []
    for step in (1.0, 0.5):
        speed, height, period, probability = binned_states(
            SITE.model,
            SITE.to_hub,
            wind_edges=np.arange(0, 31, 2 * step),
            height_edges=np.arange(0, 15, step),
            period_edges=np.arange(0, 22, 2 * step),
        )
        variance = 1e12 * (20 * height**2 + (0.8 * speed) ** 2)
        f = 1 / np.maximum(period, 2.0)
        m = variance[:, None] * np.stack([np.ones_like(f), f, 1.3 * f**2, 4 * f**4], axis=-1)
        totals.append(lifetime_damage(m[:, None], probability, sn_curve("D")).total[0])
    assert totals[1] == pytest.approx(totals[0], rel=0.03)  # curvature of S^5 over a bin


def test_load_cases_of_the_standard():
    cases = site_load_cases(SITE)
    by_case = {dlc: [s for s in cases if dlc in s.design_cases] for dlc in ("1.2", "6.4", "6.1")}
    hours = {name: sum(s.hours for s in group) for name, group in by_case.items()}
    assert hours["1.2"] + hours["6.4"] == pytest.approx(HOURS_PER_YEAR)
    assert all(SITE.cut_in <= s.wind_speed <= SITE.cut_out for s in by_case["1.2"])
    assert hours["6.1"] == 0
    storm = by_case["6.1"][0]
    # thesis table 16: 27.2 m/s at 10 m
    assert storm.wind_speed == pytest.approx(27.20 * SITE.to_hub, rel=1e-3)
    assert storm.parked == Parked(yaw_error=np.radians(-8.0), idling=True)


def test_no_load_case_has_a_sea_that_breaks():
    for state in site_load_cases(SITE):
        assert state.sea.significant_height <= breaking_height(state.sea.peak_period)


def test_classes_give_extreme_wind_and_turbulence():
    """IEC 61400-1: class II has 42.5 m/s in ten minutes; eq. 19 with an annual mean of 8.5 m/s."""
    cases = site_load_cases(replace(SITE, wind_class="ii", turbulence="A"))
    assert next(s for s in cases if s.design_case == "6.1").wind_speed == 0.95 * 42.5
    yearly = next(s for s in cases if s.design_case == "6.3")
    assert yearly.wind_speed == pytest.approx(0.8 * 0.95 * 42.5)
    gusty = next(s for s in cases if s.design_case == "1.3")
    sigma = 2 * 0.16 * (0.072 * (8.5 / 2 + 3) * (gusty.wind_speed / 2 - 4) + 10)
    assert gusty.turbulence * gusty.wind_speed == pytest.approx(sigma)


def test_directions_of_wind_and_waves_share_the_hours():
    """Waves across the wind, which comes from another side, go back along the x axis."""
    turned = replace(SITE, directions=((0.0, 0.7, 0.0), (np.pi / 2, 0.3, np.pi / 2)))
    cases = [s for s in site_load_cases(turned) if s.hours]
    across = [s for s in cases if s.wind_heading]
    assert sum(s.hours for s in across) == pytest.approx(0.3 * HOURS_PER_YEAR)
    np.testing.assert_allclose([abs(s.sea.heading) for s in across], np.pi)


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"detail": "Z"}, "B1, B2"),
        ({"years": -1.0}, "life is -1"),
        ({"mooring_diameter": 76.0}, "in metres"),
        ({"section": TubeSection(diameter=6500, thickness=27)}, "in metres"),
        ({"section": TubeSection(diameter=6.5, thickness=2.7)}, "in metres"),
        ({"method": "guess"}, "dirlik"),
        ({"mooring": "rope"}, "studless_chain"),
    ],
)
def test_settings_that_cannot_be_are_refused(change, words):
    with pytest.raises(ModelError, match=words):
        FatigueSettings(**change)


@pytest.mark.parametrize(
    ("diameter", "wall", "words"), [(6.5, None, "or neither"), (1.0, 2.0, "cannot have a wall")]
)
def test_tower_sections_that_cannot_be_are_refused(diameter, wall, words):
    with pytest.raises(ModelError, match=words):
        tower_section(diameter, wall)


@pytest.mark.slow
def test_the_command_writes_report_workbook_and_json(oc4_folder, tmp_path):
    arguments = [
        "loads",
        str(oc4_folder / "oc4.fowt"),
        "--site",
        "tuscany",
        "--life",
        "20",
        "--json",
        "--images",
        "-o",
        str(tmp_path),
    ]
    result = CliRunner().invoke(app, arguments)
    assert result.exit_code == 3, result.output
    document = json.loads(result.stdout)
    assert (document["life_years"], document["verdict"]["result"]) == (20, "failed")
    assert document["criteria"][0]["value"] == document["tower"]["fatigue_life_years"]
    report = (tmp_path / "loads.html").read_text("utf-8")
    assert report.count("<table") <= 18  # with the design basis, changed values and settings
    assert report.count("<figure") <= 6
    assert document["total_hours"] == pytest.approx(HOURS_PER_YEAR)
    assert len(document["tower"]["damage"]) == 36
    assert document["tower"]["worst_damage"] == max(document["tower"]["damage"])
    assert set(document["moorings"]["damage"]) == {"T[1]", "T[2]", "T[3]"}
    names = {p.name for p in tmp_path.rglob("*")}
    assert {"loads.html", "loads.xlsx", "design.png", "tower.png"} <= names
