"""The explorer's page shows the results of `analyse` wherever its sliders stop."""

import json
import re
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.results.explorer import variations
from fowtio.results.explorer.page import _opening_case, write_explorer
from tests.support.browser import needs_chromium, started
from tests.support.explorer_page import Page

pytestmark = pytest.mark.extended

MARKUP = "</script><b>bold"


@pytest.fixture(scope="module")
def results(oc4):
    """The operating load case, with settings that are not the defaults."""
    source = oc4.model.source
    model = replace(oc4.model, source=replace(source, study=replace(source.study, title=MARKUP)))
    settings = replace(oc4.settings, duration=10800.0, frequency_count=200)
    return fowtio.analyse(model, [replace(oc4.named_case("operating"), name=MARKUP)], settings)


@pytest.fixture(scope="module")
def page(results, tmp_path_factory):
    """With fewer stops of the sea, whose combinations are all solved."""
    stops = {"HEIGHTS": (6.0,), "PERIODS": (6.0, 14.0), "HEADINGS": (45, 180)}
    with pytest.MonkeyPatch.context() as patch:
        for name, values in stops.items():
            patch.setattr(variations, name, values)
        return Page(write_explorer([results], tmp_path_factory.mktemp("explorer") / "page.html"))


def assert_shown(shown, result):
    """A case alone equals the case in a table within 0.2 %; 1e-6 covers channels at rest."""
    table = result.to_pandas().loc[result.cases[0].name]
    assert tuple(shown) == result[0].statistics.names
    for name, values in shown.items():
        for key, value in values.items():
            assert value == pytest.approx(table.loc[name, key], rel=2e-3, abs=1e-6), (name, key)


@pytest.mark.slow
def test_random_slider_positions(page, results):
    """Each slider is moved twice by the page's own functions, to a random stop."""
    rng, (case,) = np.random.default_rng(1), results.cases
    positions = "DATA.designs[0].points[0].solved.map((s) => s.position)"
    own = at = page.value("DATA.designs[0].points[0].position")
    assert set(own) == {"height", "period", "gamma", "heading", "speed", "turbulence"}
    for name in [*own, *rng.permutation(list(own))]:
        stop = rng.choice([s for s in page.value(f"stops({positions}, '{name}')") if s != at[name]])
        at = page.value(f"moved({positions}, {json.dumps(at)}, '{name}', {stop})")
        assert at[name] == stop
        sea = fowtio.SeaState(
            significant_height=at["height"],
            peak_period=at["period"],
            gamma=at["gamma"],
            heading=np.radians(at["heading"]),
        )
        turbulence = case.turbulence if at["turbulence"] == own["turbulence"] else at["turbulence"]
        varied = fowtio.LoadCase(name="x", wind_speed=at["speed"], turbulence=turbulence, sea=sea)
        assert_shown(
            page.statistics(0, at), fowtio.analyse(results.model, [varied], results.settings)
        )


@pytest.mark.slow
def test_the_load_case_and_its_spectra(page, results):
    """The 11-bit sixth root has an error of 1 % at the lower end of the five plotted decades."""
    assert_shown(page.statistics(0), results)
    for shown, spectrum in zip(page.channels(0), results[0].solution.spectra.T, strict=True):
        exact = spectrum[np.abs(results[0].solution.omega[:, None] - shown["omega"]).argmin(axis=0)]
        values = list(shown["spectrum"].values())
        np.testing.assert_allclose(values, exact, rtol=0.012, atol=1e-7 * exact.max() + 1e-12)


def test_every_load_case_can_be_chosen(oc4):
    cases = [replace(oc4.named_case("storm"), name=str(k)) for k in range(9)]
    groups = variations.slider_stops(oc4.model, cases, brief=False)
    assert [next(iter(group)) for group in groups] == cases
    assert sum(len(group) > 1 for group in groups) == variations.MAX_VARIED
    assert [list(g) for g in variations.slider_stops(oc4.model, cases, brief=True)] == [
        [c] for c in cases
    ]


def test_the_seas_of_the_sliders_are_combined_with_every_heading(oc4):
    (group,) = variations.slider_stops(oc4.model, [oc4.named_case("storm")], brief=False)
    seas = {(p["height"], p["period"], p["gamma"]) for p in group.values()}
    headings = {p["heading"] for p in group.values()}
    assert min(len(seas), len(headings)) > 1
    assert len(group) == len(seas) * len(headings)


@pytest.mark.slow
def test_two_designs_and_a_position_without_solution(oc4, tmp_path, monkeypatch):
    """The second design is changed in Python and has no files. There is no turbine at 60 m/s."""
    monkeypatch.setattr("fowtio.results.collect.Keep.max_cases", 2)
    monkeypatch.setattr(variations, "_changes", lambda *_: [{"speed": 60.0}, {"height": 5.0}])
    changed = replace(oc4.model.scaled("mooring.length", 1.01), source=None)
    both = [fowtio.analyse(model, [oc4.named_case("operating")]) for model in (oc4.model, changed)]
    page = Page(write_explorer(both, tmp_path / "page.html"))
    for design, results in enumerate(both):
        assert_shown(page.statistics(0, design=design), results)
        assert page.channels(0, {"height": 5.0}, design)
        assert not page.channels(0, {"speed": 60.0}, design)
        assert "speed 60" in page.value(f"DATA.designs[{design}].points[0].omitted[0]")


@pytest.mark.slow
def test_the_page_stands_alone(page):
    """Nothing is loaded from elsewhere; texts of the study cannot become markup."""
    assert not re.search(r"(src|href)=|https?://(?!www\.w3\.org)|@import|fetch\(", page.text)
    assert MARKUP not in page.text


@needs_chromium
@pytest.mark.slow
def test_the_page_in_a_browser(page, tmp_path):
    """It follows the slider of the turbulence, and draws the spectrum with its part from waves."""
    with started(tmp_path) as browser:
        browser.open(page.path)
        browser.choose("#turbulence", 0)
        assert browser.texts("#turbulence-value") == ["6 %"]
        surge = float(browser.texts("#rows td:nth-child(4)")[0])
        expected = page.statistics(0, {"turbulence": 0.06})["PtfmSurge"]["std"]
        assert surge == pytest.approx(expected, rel=5e-3)  # three digits
        assert len(browser.texts("#spectrum path")) == 2
        assert browser.texts("h1, #case") == [MARKUP, MARKUP]


def test_the_page_opens_on_a_load_case_with_variations(oc4):
    noise, storm = oc4.named_case("white_noise"), oc4.named_case("storm")
    cases = [noise, *(replace(storm, name=str(k)) for k in range(8))]
    groups = variations.slider_stops(oc4.model, cases, brief=False)
    opening = groups[_opening_case(groups)]
    assert {"height", "period"} <= {key for position in opening.values() for key in position}
    assert len(opening) > 1


@pytest.mark.slow
def test_the_page_has_every_warning_of_the_report(oc4_folder, tmp_path):
    results = fowtio.run_study(oc4_folder / "oc4.fowt")
    warnings = {a.code: a.message for a in results.alerts if a.severity == "warning"}
    assert "omitted_physics" in warnings
    text = write_explorer([results], tmp_path / "page.html", brief=True).read_text("utf-8")
    assert [
        code for code, message in warnings.items() if json.dumps(message)[1:-1] not in text
    ] == []
