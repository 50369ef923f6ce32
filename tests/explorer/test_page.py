"""The explorer's page gives the model's numbers: its script runs in QuickJS beside the model."""

from __future__ import annotations

import json
import re
from dataclasses import replace

import numpy as np
import pytest
import quickjs
from browser import FITS, looked_at, needs_chromium

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.assembly import build
from fowtio.report.quantities import display_unit
from fowtio.results.explorer import data
from fowtio.results.explorer.page import write_explorer
from fowtio.study.load_cases import LoadCase
from model.environment.sea import SeaState
from model.loads.channels import ROTOR_CHANNELS


@pytest.fixture(scope="module")
def page(oc4, tmp_path_factory):
    """The page of the embedded case, and its script as a person's browser runs it."""
    text, browser = opened(oc4, tmp_path_factory.mktemp("explorer") / "page.html")
    return oc4, text, browser


def opened(model, path):
    """Return the text of a model's page and a browser with its script."""
    text = write_explorer([model], path, brief=True).read_text()
    written = re.search(r'<script type="application/json" id="data">(.*?)</script>', text, re.S)[1]
    script = re.findall(r"<script>(.*?)</script>", text, re.S)[0]
    browser = quickjs.Context()
    browser.set("written", written)
    browser.eval(re.sub(r"JSON\.parse\(.*?\);", "JSON.parse(written);", script, count=1))
    browser.eval("DATA.designs.forEach(prepare)")
    return text, browser


def respond(browser, speed, sea, turbulence):
    """Return what the page shows for a sea and a wind."""
    words = json.dumps(sea), json.dumps({"turbulence": turbulence})
    browser.eval(
        f"var point = DATA.designs[0].points.find((p) => p.speed === {speed});"
        f"var found = respond(DATA.designs[0], point, {words[0]}, {words[1]} || 0)"
    )
    keys = "mean", "std", "largest", "equivalent"
    shown = browser.eval(f"JSON.stringify(found.map((c) => {list(keys)}.map((k) => c[k])))")
    return dict(zip(keys, np.array(json.loads(shown), dtype=float).T, strict=True))


@pytest.mark.parametrize(
    ("speed", "height", "period", "heading"), [(0.0, 6.3, 11.7, 30), (11.0, 2.2, 7.4, 0)]
)
def test_the_page_shows_the_numbers_of_the_model(page, speed, height, period, heading):
    """σ within 0.5 % and what follows from it within 1 %, in a sea between those that were
    solved.
    """
    model, _, browser = page
    state = next(s for s in model.states if s.wind_speed == speed)
    sea = SeaState(
        significant_height=height, peak_period=period, gamma=2.0, heading=np.radians(heading)
    )
    state = LoadCase(name="x", wind_speed=speed, turbulence=state.turbulence, sea=sea)
    exact = solve_cases(model, [state])[0]
    point = next(p for p in model.points if p.wind_speed == speed)
    browser.eval(f"var known = DATA.designs[0].points.find((p) => p.speed === {speed}).turbulence")
    sizes = {"height": height, "period": period, "gamma": 2.0, "heading": heading}
    shown = respond(browser, speed, sizes, browser.eval("known"))
    figures = exact.statistics
    large = figures.std > 0.05 * np.array(
        [max(figures.std[np.array(exact.channels.units) == u]) for u in exact.channels.units]
    )
    np.testing.assert_allclose(shown["std"][large], figures.std[large], rtol=0.005)
    np.testing.assert_allclose(shown["mean"], figures.mean, rtol=1e-3, atol=1e-3)
    ends = figures.mean + figures.extreme, figures.mean - figures.extreme_below
    largest = np.abs(ends).max(axis=0)
    np.testing.assert_allclose(shown["largest"][large], largest[large], rtol=0.01)
    np.testing.assert_allclose(shown["equivalent"][large], figures.equivalent[large], rtol=0.01)
    assert point.outputs.names == exact.channels.names


def test_wind_speeds_of_the_control(oc4):
    """Whole speeds between the linearisations at 8 and 24 m/s, beside those of the states."""
    assert data.further_speeds(oc4) == [8, 9, 10, *range(12, 25)]


def test_the_rotor_is_that_of_the_controller(oc4_folder, tmp_path):
    """The page opens on the study's first state, with the rotor's σ and extremes of `run`."""
    case = fowtio.load(oc4_folder / "oc4_operating.fowt")
    model = build(replace(case, states=case.states[2:]))
    browser = opened(model, tmp_path / "page.html")[1]
    start = json.loads(browser.eval("JSON.stringify(DATA.designs[0].start)"))
    assert start == {"speed": 18.0, "hs": 3.6, "tp": 10.5, "gamma": 1.5, "heading": 0.0}
    sea = {"height": 3.6, "period": 10.5, "gamma": 1.5, "heading": 0}
    shown = respond(browser, 18.0, sea, browser.eval("DATA.designs[0].points[0].turbulence"))
    exact = solve_cases(model)[0]
    for name in ROTOR_CHANNELS:
        k, figures = exact.channels.index(name), exact.statistics
        ends = figures.mean + figures.extreme, figures.mean - figures.extreme_below
        assert shown["std"][k] == pytest.approx(figures.std[k], rel=0.005)
        assert shown["largest"][k] == pytest.approx(np.abs(ends).max(axis=0)[k], rel=0.01)


def test_the_page_stands_alone(page):
    """Nothing is loaded from elsewhere; texts of the study cannot become markup."""
    _, text, _ = page
    text = text.replace('href="report.html"', "")
    assert not re.search(r"(src|href)=|https?://(?!www\.w3\.org)|@import|fetch\(", text)


@needs_chromium
def test_the_page_in_a_browser(page, tmp_path):
    """It fits every width and follows its controls; sea and floater are drawn."""
    script = """
    const cell = () => document.querySelector("#rows tr td:nth-child(4)").textContent, before = cell();
    const control = document.getElementById("hs");
    control.value = 9;
    control.dispatchEvent(new window.Event("input", { bubbles: true }));
    const canvas = document.getElementById("scene"), paint = canvas.getContext("2d");
    const drawn = paint.getImageData(0, 0, canvas.width, canvas.height).data.some((v) => v > 0);
    return { fits, changed: cell() !== before, drawn, curves: document.querySelectorAll("#spectrum path").length };
    """
    (tmp_path / "page.html").write_text(page[1])
    for found in looked_at(tmp_path / "page.html", FITS + script, tmp_path).values():
        assert found["fits"] == {"page": True, "wide": []}
        assert found["changed"]
        assert found["drawn"]
        assert found["curves"] == 2


def test_titles_are_text(oc4, tmp_path):
    """A title with markup stays text."""
    bad = "</script><b>bold"
    model = replace(oc4, omega=oc4.omega[::8], case=replace(oc4.case, title=bad))
    text = write_explorer([model], tmp_path / "page.html", brief=True).read_text()
    assert bad not in text
    assert display_unit("rad")[0] in text
