"""What reports and explorers show in a browser is what the results hold, whatever the reader does.

Readings are rounded to three digits, and their frequencies to four.
"""

import re
from dataclasses import replace
from functools import partial

import numpy as np
import pytest

import fowtio
from fowtio.multiblade.report import mbc_document
from fowtio.report.document import EXPLORER
from fowtio.report.folder import write_document
from fowtio.report.quantities import display_unit, dof_label, panel_label
from fowtio.results.explorer import variations
from fowtio.results.explorer.page import write_explorer
from fowtio.results.model_tables import conditions_label
from fowtio.results.report.campbell import campbell_of_points
from fowtio.results.report.run import run_document
from fowtio.validation.differences import decisive
from fowtio.validation.report import validation_document
from fowtio.validation.study import StudyValidation
from tests.support.browser import WIDTHS, needs_chromium, started
from tests.support.models import results_of

pytestmark = [pytest.mark.extended, needs_chromium]

THREE_DIGITS = 5e-3
RAOS, BODE = "#rao_period", "#rao_motions"
HEAVE = f"{RAOS} .panel:nth-child(3)"


def run_pages(results, folder, figures=True):
    """Write the report and the explorer of `fowtio run`, and return the path of the report."""
    attachments = {EXPLORER: partial(write_explorer, [results], brief=True)}
    document = replace(run_document(results), sheets=(), attachments=attachments)
    write_document(document, folder, figures=figures)
    return folder / "report.html"


@pytest.fixture(scope="module")
def browser(tmp_path_factory):
    with started(tmp_path_factory.mktemp("profile")) as browser:
        yield browser


@pytest.fixture(scope="module")
def results(oc4, oc4_loads):
    """One load case with waves and turbulence, and one with oblique waves alone."""
    loads = [oc4_loads["operating"], oc4_loads["storm"]]
    return results_of(loads)


@pytest.fixture(scope="module")
def report(results, tmp_path_factory):
    return run_pages(results, tmp_path_factory.mktemp("pages") / "run")


@pytest.fixture(scope="module")
def sliders(oc4_loads, tmp_path_factory):
    """The explorer of the operating load case, with one further stop for each slider."""
    stops = {"HEIGHTS": 4, "PERIODS": 12, "GAMMAS": 1, "HEADINGS": 90, "INTENSITIES": 0.06}
    operating = results_of([oc4_loads["operating"]])
    with pytest.MonkeyPatch.context() as patch:
        for name, stop in stops.items():
            patch.setattr(variations, name, (float(stop),))
        patch.setattr(variations, "OPERATING_SPEEDS", ())
        return write_explorer(operating, tmp_path_factory.mktemp("pages") / EXPLORER)


@pytest.fixture(scope="module")
def flexible(oc4_folder):
    """Results of a flexible rotor, parked and at 24 m/s."""
    model = fowtio.build(oc4_folder / "demo_design.fowt")
    sea = fowtio.SeaState(significant_height=2.0, peak_period=10.0)
    cases = [fowtio.LoadCase(name=f"U{u}", wind_speed=u, turbulence=0.0, sea=sea) for u in (0, 24)]
    return fowtio.analyse(model, cases, replace(model.settings, frequency_count=100))


@pytest.fixture(scope="module")
def flexible_report(flexible, tmp_path_factory):
    return run_pages(flexible, tmp_path_factory.mktemp("pages") / "run", figures=False)


@pytest.fixture(scope="module")
def linearised(oc4_folder):
    """The files from which the `flexible` rotor is made."""
    return fowtio.mbc(oc4_folder / "linearisation" / "floating")


@pytest.fixture(scope="module")
def campbell(linearised, tmp_path_factory):
    folder = tmp_path_factory.mktemp("pages") / "campbell"
    write_document(replace(mbc_document(linearised, None, 5.0), sheets=()), folder)
    return folder / "mbc.html"


@pytest.fixture(scope="module")
def validation(oc4, oc4_validation, tmp_path_factory):
    study = StudyValidation(operating_points=oc4, comparisons=(oc4_validation,))
    folder = tmp_path_factory.mktemp("pages") / "validation"
    write_document(replace(validation_document(study), sheets=(), attachments={}), folder)
    return folder / "validation.html"


def numbers(text):
    plain = re.sub(r"(?<=\d)\s(?=\d{3})", "", text.replace("−", "-"))
    return [float(word) for word in re.findall(r"(?<![\w.])-?\d+\.?\d*(?:e[-+]?\d+)?", plain)]


def rao_of(result, channel):
    """Return the magnitudes of an RAO in its display unit, for a sea with one heading."""
    k = result.solution.channels.index(channel)
    return display_unit(result.statistics.units[k])[1] * np.abs(
        result.solution.channels.to_wave[0][:, k]
    )


def tooltip(browser):
    """Return the abscissa of the tooltip, and the values of its rows by name."""
    (where,) = browser.texts(".tip .where")
    rows = browser.value(
        'shown(".tip div:has(b)").map((row) => [row.lastChild.textContent,'
        ' [...row.querySelectorAll("b")].map((b) => b.textContent).join(", ")])'
    )
    return numbers(where.rpartition(" at ")[2])[0], {name: numbers(text) for name, text in rows}


def ticks(browser, panel):
    """Return the numbers along the horizontal axis of a panel from left to right, and its label."""
    *texts, label = browser.value(
        f"shown('{panel} .axes text').filter((text) => text.getBoundingClientRect().top >"
        f" all('{panel} .plot').at(-1).previousElementSibling.firstChild.getBoundingClientRect()"
        ".bottom).map((text) => [text.getBoundingClientRect().x, text.textContent])"
    )
    return [numbers(text)[0] for _, text in sorted(texts)], label[1]


def table_rows(browser, caption):
    """Return the texts of the cells in the table whose caption has some words."""
    return browser.value(
        f'const table = all("table").find((t) => t.caption?.textContent.includes({caption!r}));'
        "[...table.tBodies[0].rows].map((row) => [...row.cells].map((cell) => cell.textContent))"
    )


def click(browser, selector):
    browser.drag(selector, 0.5, 0.5)


# --- readings -------------------------------------------------------------------------------------


@pytest.mark.parametrize(("channel", "unit"), [("PtfmHeave", "m"), ("TwrBsMyt", "(MN m)")])
@pytest.mark.slow
def test_the_explorer_reads_the_results_under_the_pointer(browser, report, results, channel, unit):
    """The page's storage adds up to 1.2 % to the rounding."""
    result = results[0]
    hertz, k = result.solution.omega / (2 * np.pi), result.solution.channels.index(channel)
    spectrum = (
        display_unit(result.statistics.units[k])[1] ** 2 * 2 * np.pi * result.solution.spectra[:, k]
    )
    browser.open(report.with_name(EXPLORER), f"#case=operating&channel={channel}")
    plots = {"transfer": (rao_of(result, channel), "/m"), "spectrum": (spectrum, "²/Hz")}
    for plot, (exact, per) in plots.items():
        frequencies = []
        for across in np.linspace(0.15, 0.95, 12):
            browser.point(f"#{plot}", across)
            (reading,) = browser.texts(f"#{plot} + .reading")
            frequency, period, size = numbers(reading)
            nearest = np.abs(hertz - frequency).argmin()
            assert (frequency, 1 / period) == pytest.approx([hertz[nearest]] * 2, rel=5e-4)
            assert reading.endswith(unit + per)
            if "below" in reading:
                assert exact[nearest] < size * (1.012 + THREE_DIGITS)
            else:
                assert size == pytest.approx(exact[nearest], rel=0.012 + THREE_DIGITS)
                frequencies.append(frequency)
        assert len(frequencies) > 6
        assert (np.diff(frequencies) > 0).all()

    browser.choose("#channel", 0)
    assert browser.texts(".reading") == ["", ""]


@pytest.mark.slow
def test_a_tooltip_has_the_raos_of_all_load_cases(browser, report, results):
    browser.open(report)
    for across in np.linspace(0.25, 0.9, 8):
        browser.point(HEAVE, across)
        period, rows = tooltip(browser)
        assert [name.partition(",")[0] for name in rows] == ["operating", "storm"]
        for result, (value,) in zip(results, rows.values(), strict=True):
            rao = rao_of(result, "PtfmHeave")[::-1]
            near = np.interp(
                period + np.array([-0.005, 0.005]), 2 * np.pi / result.solution.omega[::-1], rao
            )
            # Curves are drawn to a hundredth of a pixel, of 125 for the largest value.
            slack = THREE_DIGITS * value + 3e-4 * rao.max()
            assert near.min() - slack < value < near.max() + slack


@pytest.mark.slow
def test_the_arrow_keys_stop_on_the_peak_of_an_rao(browser, report, results):
    browser.open(report, "?case=operating")
    browser.point(HEAVE, 0.4)
    read = []
    for _ in range(30):
        browser.press("ArrowRight", on=HEAVE)
        period, rows = tooltip(browser)
        ((value,),) = rows.values()
        read.append((value, period))
    periods, rao = 2 * np.pi / results[0].solution.omega, rao_of(results[0], "PtfmHeave")
    peak = np.where(periods < read[-1][1], rao, 0).argmax()
    assert max(read) == pytest.approx((rao[peak], periods[peak]), rel=THREE_DIGITS)


@pytest.mark.slow
def test_a_validation_opens_with_its_worst_channel_and_gives_the_reference(
    browser, validation, oc4_validation
):
    checks = [c for channel in oc4_validation.channels for c in channel.checks]
    worst = decisive(oc4_validation, checks).channel
    browser.open(validation)
    titles = browser.texts("#summary .panel .title")
    (place,) = (k for k, title in enumerate(titles, 1) if panel_label(worst) in title)

    k = [channel.name for channel in oc4_validation.channels].index(worst)
    estimate, (_, factor) = oc4_validation.estimate, display_unit(oc4_validation.channels[k].unit)
    compared = 0
    for _ in range(12):
        browser.press("ArrowRight", on=f"#summary .panel:nth-child({place})")
        frequency, rows = tooltip(browser)
        line = np.abs(estimate.frequency - frequency).argmin()
        if len(rows) == 2:
            _, (recorded, *_) = rows.values()
            assert frequency == pytest.approx(estimate.frequency[line], rel=1e-3)
            exact = factor * estimate.energy_rao[line, k]
            assert recorded == pytest.approx(exact, rel=THREE_DIGITS)
            compared += 1
    assert compared >= 3


# --- modes ----------------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("speed", [0, 24])
def test_a_mode_has_one_name(browser, flexible, flexible_report, linearised, campbell, speed):
    """The pages of a model and of its files differ in the added mass and in the controller."""
    (result,) = (item for item in flexible if item.case.wind_speed == speed)
    modes = result.point.modes
    hertz = dict(zip(map(dof_label, modes.names), modes.frequency / (2 * np.pi), strict=True))
    fast = {name: frequency for name, frequency in hertz.items() if frequency > 0.3}
    assert {"Drivetrain", "Edge 1, collective", "Edge 1, forward whirl"} <= set(fast)

    diagram = campbell_of_points(flexible)
    lines = diagram.frequency_hz[:, list(diagram.wind_speed).index(speed)]
    on_lines = dict(zip(map(dof_label, diagram.names), lines, strict=True))
    assert {name: on_lines[name] for name in hertz} == pytest.approx(hertz)

    browser.open(flexible_report)
    label = flexible.analysed.label(result.point)
    rows = [row for row in table_rows(browser, "Table S1") if row[0] == label]
    assert {row[1]: numbers(row[3])[0] for row in rows} == pytest.approx(hertz, abs=1e-4)

    browser.open(flexible_report.with_name(EXPLORER), f"#case=U{speed}")
    _, *options = browser.value('all("#motion option").map((option) => option.text)')
    offered = {name: size for name, size, _ in (text.rsplit(", ", 2) for text in options)}
    assert list(offered) == list(hertz)
    assert {name: numbers(offered[name])[0] for name in fast} == pytest.approx(
        fast, rel=THREE_DIGITS
    )

    browser.open(campbell)
    (point,) = (point for point in linearised.points if point.wind_speed == speed)
    listed = {row[0]: numbers(row[1])[0] for row in table_rows(browser, f"at {point.label}")}
    assert {name: listed[name] for name in fast} == pytest.approx(fast, rel=0.02)
    for _ in range(60):  # from the middle, over the markers of the operating points
        browser.press("ArrowRight" if speed else "ArrowLeft", on="#resonances .panel")
        where, read = tooltip(browser)
        if abs(where - speed) < 0.01:
            break
    assert {name: read[name][0] for name in fast} == pytest.approx(
        {name: listed[name] for name in fast}, rel=THREE_DIGITS
    )


@pytest.mark.slow
def test_every_mode_moves_and_stays_chosen_in_another_load_case(browser, flexible, flexible_report):
    browser.open(flexible_report.with_name(EXPLORER), "#case=U0")
    picture = (
        "view.time = {}; new Promise((done) => requestAnimationFrame(() => done()))"
        '.then(() => one("#scene").toDataURL())'
    )
    parked, turning = (result.point.modes.names for result in flexible)
    for name in parked:
        browser.choose("#motion", name)
        assert browser.value(picture.format(0)) != browser.value(picture.format(1)), name

    name = next(name for name in parked if parked.index(name) != turning.index(name))
    browser.choose("#motion", name)
    browser.choose("#case", 1)
    assert browser.value('one("#motion").selectedOptions[0].text').startswith(dof_label(name))


def test_the_campbell_diagram_zooms_and_keeps_its_names(browser, campbell):
    browser.open(campbell)
    panel = "#resonances .panel"
    names = set(browser.texts(f"{panel} .texts text"))
    browser.drag(panel, 0.2, 0.45)
    speeds, label = ticks(browser, panel)
    assert label == "Wind speed [m/s]"
    assert 2 < min(speeds) < max(speeds) < 16
    assert browser.value(f'getComputedStyle(one("{panel} .texts")).display') == "none"
    assert {"Drivetrain", "3P"} <= names & set(browser.texts(f"{panel} .axes text"))


# --- controls of a report -------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("figure", "unit", "label"),
    [
        (RAOS, "Hz", "Frequency [Hz]"),
        (RAOS, "rad/s", "Frequency [rad/s]"),
        (BODE, "s", "Period [s]"),
    ],
)
@pytest.mark.slow
def test_another_axis_ascends_and_has_the_same_raos(browser, report, results, figure, unit, label):
    browser.open(report, "?case=operating")
    browser.choose(f"{figure} .tools select", unit)
    panel = f"{figure} .panel:first-child"
    values, shown_label = ticks(browser, panel)
    assert shown_label == label
    assert len(values) >= 3
    assert (np.diff(values) > 0).all()

    browser.point(panel, 0.4)
    where, rows = tooltip(browser)
    omega = {"Hz": 2 * np.pi * where, "rad/s": where, "s": 2 * np.pi / where}[unit]
    ((value, *_),) = rows.values()
    exact = np.interp(omega, results[0].solution.omega, rao_of(results[0], "PtfmSurge"))
    assert value == pytest.approx(exact, rel=2 * THREE_DIGITS)


@pytest.mark.slow
def test_the_chosen_load_case_holds_everywhere(browser, report):
    def mentioned():
        text = " ".join(browser.texts("main :is(h2, td:first-child, .legend span)"))
        return [name for name in ("operating", "storm") if name in text]

    browser.open(report, "?index")
    assert mentioned() == ["operating", "storm"]
    browser.choose("#case select", "storm")
    assert mentioned() == ["storm"]
    assert len(browser.texts(f"{HEAVE} path[data-key]")) == 1

    browser.open(browser.value("location.href"))
    assert mentioned() == ["storm"]
    browser.open(browser.value('one("a.explorer").href'))
    assert browser.value('one("#case").selectedOptions[0].text') == "storm"
    browser.choose("#case", 0)
    browser.open(browser.value('one("#report").href'))
    assert mentioned() == ["operating"]

    browser.show_on("print")
    printed = mentioned()
    browser.show_on("screen")
    assert printed == ["operating", "storm"]
    browser.choose("#case select", "")
    assert mentioned() == ["operating", "storm"]


@pytest.mark.slow
def test_a_legend_switches_a_curve(browser, report):
    browser.open(report)
    for count in (1, 2):
        click(browser, f"{RAOS} .legend span")
        assert len(browser.texts(f"{HEAVE} path[data-key]")) == count


@pytest.mark.slow
def test_a_zoomed_figure_is_printed_whole(browser, report):
    browser.open(report)
    drawn = f'one("{HEAVE} path[data-key]").getAttribute("d")'
    whole = browser.value(drawn)
    browser.drag(HEAVE, 0.4, 0.6)
    zoomed = browser.value(drawn)
    assert zoomed != whole
    browser.value(f'addEventListener("beforeprint", () => {{ window.printed = {drawn}; }})')
    browser.send("Page.printToPDF", pageRanges="1")
    assert browser.value(f"[printed, {drawn}]") == [whole, zoomed]


@pytest.mark.slow
def test_an_enlarged_plot_keeps_the_focus(browser, report):
    browser.open(report)
    width = f'one("{HEAVE}").getBoundingClientRect().width'
    before = browser.value(width)
    click(browser, HEAVE)
    assert browser.value(width) > 1.5 * before
    for _ in range(8):
        browser.press("Tab")
        assert browser.value('document.activeElement.closest("figure.enlarged")?.id') == RAOS[1:]
    browser.press("Escape")
    assert browser.value(width) == before


@pytest.mark.slow
@pytest.mark.parametrize("name", ["report.html", EXPLORER])
def test_only_a_page_that_was_reached_from_an_index_links_to_it(browser, report, name):
    links = 'shown("#index a, a#index").map((link) => link.href)'
    browser.open(report.with_name(name))
    assert browser.value(links) == []
    browser.open(report.with_name(name), "?index")
    assert browser.value(links) == [(report.parents[1] / "index.html").as_uri()]


# --- controls of the explorer ---------------------------------------------------------------------


@pytest.mark.slow
def test_the_sliders_of_the_sea_combine(browser, sliders, oc4):
    sea = fowtio.SeaState(significant_height=4.0, peak_period=12.0, gamma=1.0, heading=np.pi / 2)
    case = replace(oc4.named_case("operating"), sea=sea)
    (result,) = fowtio.analyse(oc4.model, [case], oc4.settings)
    k = result.statistics.index("PtfmHeave")

    def heave():
        return numbers(browser.texts("#rows td:nth-child(4)")[k])[0]

    browser.open(sliders)
    address, own = browser.value("location.hash"), heave()
    for name in ("height", "period", "heading"):
        browser.press("ArrowRight", on=f"#{name}")
    browser.press("ArrowLeft", on="#gamma")
    assert browser.texts("fieldset output")[:4] == ["4 m", "12 s", "1", "90°"]
    assert browser.texts("#description") == [conditions_label(case)]
    # A load case alone equals one in a table within 0.2 %.
    assert heave() == pytest.approx(result.statistics.std[k], rel=THREE_DIGITS + 2e-3)

    varied = heave()
    pasted = browser.value("location.hash")
    click(browser, "#restore")
    assert (browser.value("location.hash"), heave()) == (address, own)
    browser.value(
        f"location.hash = {pasted!r};"
        'new Promise((done) => addEventListener("hashchange", () => done()))'
    )
    assert heave() == varied != own


@pytest.mark.slow
def test_a_slider_moves_others_only_on_request(browser, sliders):
    browser.open(sliders, "#height=4")
    values = browser.texts("output")
    browser.press("ArrowLeft", on="#turbulence")
    assert browser.texts("output") == values
    assert "significant height 2 m" in browser.texts("#status")[0]
    click(browser, "#jump")
    assert browser.texts("#height-value, #turbulence-value") == ["2 m", "6 %"]


# --- widths ---------------------------------------------------------------------------------------


@pytest.mark.parametrize("name", ["report", "sliders", "campbell", "validation"])
@pytest.mark.ci_cases("report", "sliders", "validation")
def test_a_page_fits_every_width(browser, request, name):
    browser.open(request.getfixturevalue(name))
    cells = len(browser.texts("td"))
    for width in WIDTHS:
        browser.resize(width)
        assert browser.too_wide() == []
        assert len(browser.texts("td")) == cells


@pytest.mark.slow
def test_the_explorer_has_its_plots_before_the_end_of_its_table(browser, sliders):
    browser.open(sliders)
    for width in WIDTHS:
        browser.resize(width)
        plots, table = browser.value('all("#plots, #results").map((part) => part.offsetTop)')
        assert plots <= table


@pytest.mark.slow
def test_an_enlarged_plot_is_whole_on_a_telephone(browser, report):
    browser.open(report, width=390)
    click(browser, HEAVE)
    left, right = browser.value(
        'const box = one(".panel.enlarged").getBoundingClientRect(); [box.left, box.right]'
    )
    assert 0 <= left < 20
    assert 370 - 15 < right <= 390  # a scroll bar can take 15 pixels


@pytest.mark.slow
def test_a_wide_plot_can_be_swiped_when_it_is_enlarged(browser, campbell):
    browser.open(campbell, width=390)
    click(browser, "#resonances .panel")
    assert browser.value('getComputedStyle(one(".panel.enlarged")).touchAction') == "auto"
    assert browser.value(
        'const box = one(".enlarged .panels"); box.scrollBy(100, 0); box.scrollLeft'
    )
