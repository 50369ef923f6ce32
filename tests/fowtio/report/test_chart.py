"""Charts hold the data that they were given."""

import re
from itertools import pairwise
from xml.etree import ElementTree

import numpy as np
import pytest

from fowtio.report.chart import (
    BLUE,
    Axis,
    Chart,
    Curve,
    Panel,
    Plot,
    bars,
    frequency_axis,
    magnitude_axis,
    single_panel,
)
from fowtio.report.plot import chart_figure, save_figure
from fowtio.report.svg import chart_html, chart_svg

SVG = "{http://www.w3.org/2000/svg}"


def paths_of(data):
    """Yield the points (n, 2) of each line, or the centre of each marker, in SVG path data."""
    for piece in data.split("M")[1:]:
        numbers = piece.partition("m")[0].replace("l", " ").split()
        yield np.cumsum(np.array(numbers, dtype=float).reshape(-1, 2), axis=0)


def test_area_runs_along_its_upper_edge_and_back_along_the_lower_one():
    x, high = np.array([0.0, 1.0, 2.0, 3.0, 4.0]), np.array([2.0, 3.0, np.nan, 4.0, 4.0])
    band = Curve(x=x, y=high, low=high - 1, label="bounds")
    panel = Panel(
        title="", x=Axis(low=0, high=4), plots=[Plot(curves=[band], y=Axis(low=0, high=5))]
    )
    page = chart_html(Chart(panels=[panel]))
    size = np.array(re.search(r'viewBox="0 0 (\S+) (\S+)"><path data-key', page).groups(), float)
    data = re.search(r'<path data-key="0" d="([^"]+)" class="area"', page)[1]
    pieces = [points / size * [4, -5] + [0, 5] for points in paths_of(data)]
    # points are whole hundredths of pixels of a plot 208 by 125 pixels
    np.testing.assert_allclose(pieces[0], [(0, 2), (1, 3), (1, 2), (0, 1), (0, 2)], atol=1e-3)
    np.testing.assert_allclose(pieces[1], [(3, 4), (4, 4), (4, 3), (3, 3), (3, 4)], atol=1e-3)


@pytest.mark.parametrize("marker", [None, "circle", "square", "diamond", "triangle"])
@pytest.mark.parametrize("log", [False, True])
def test_both_renderers_draw_a_point_at_the_same_position(marker, log):
    """The curve turns back at constant y, where no point may be omitted."""
    curve = Curve(x=np.array([2, 9, 5, 3]), y=np.array([4, 4, 4, 7]), marker=marker, label="a")
    axis = Axis(low=1, high=10, log=log, label="Length [m]")
    chart = Chart(panels=[single_panel("", [curve], axis, axis)] * 4, columns=2)
    root = ElementTree.fromstring(chart_svg(chart))
    panel = root.findall(f"{SVG}svg")[-1]
    plot = panel.find(f"{SVG}svg")
    corner = [float(panel.get(key)) + float(plot.get(key)) for key in "xy"]
    in_svg = corner + np.concatenate(list(paths_of(plot[0].get("d")))) / 100
    figure = chart_figure(chart)
    figure.set_dpi(96)
    x, y = figure.axes[-1].transData.transform(figure.axes[-1].lines[0].get_xydata()).T
    # SVG coordinates are rounded to 0.01 pixels
    np.testing.assert_allclose(in_svg, np.c_[x, float(root.get("height")) - y], atol=0.01)


def test_names_from_input_files_are_drawn_literally(tmp_path):
    name = r"<b>$\unknown$ & 5"
    drawn = bars(np.arange(3), [1, 2, 3], 0.5, name, BLUE)
    chart = Chart(panels=[single_panel(name, [drawn], name)])
    texts = [text.text for text in ElementTree.fromstring(chart_svg(chart)).iter(f"{SVG}text")]
    assert texts.count(name) == 3  # title, legend and axis
    save_figure(chart, tmp_path / "a.png")  # matplotlib would reject the name as a formula


@pytest.mark.parametrize("width", [140.0, 256.0, 372.0])
def test_the_texts_of_ticks_do_not_collide(width):
    """Their boxes are measured by matplotlib, and the SVG image has the same ticks."""
    bands = [(0.05, 0.19), (0.04, 0.2), (0.0051, 0.0249), (0.005, 0.14), (1e-4, 10), (0.1, 0.101)]
    curve = Curve(x=np.array([0.01, 1.0]), y=np.ones(2))
    chart = Chart(
        panels=[single_panel("", [curve], frequency_axis(*b), width=width) for b in bands]
    )
    svg = chart_svg(chart).split('<svg class="panel"')[1:]
    for ax, panel in zip(chart_figure(chart).axes, svg, strict=True):
        texts = ax.get_xticklabels()
        boxes = [text.get_window_extent() for text in texts]
        assert len(texts) >= 2
        assert all(left.x1 + 2 < right.x0 for left, right in pairwise(boxes))
        centred = re.findall(r'y="161.0"[^>]*>([^<]*)', panel)  # the row below the plot
        assert centred == [text.get_text() for text in texts]


def test_the_wave_band_is_visible_beside_a_resonance():
    wave_band = np.linspace(0.2, 1.0, 50)
    assert not magnitude_axis(wave_band).log
    assert np.ptp(magnitude_axis([40.0, 0.0, np.nan, *wave_band]).position(wave_band)) > 0.2


@pytest.mark.parametrize(
    ("low", "high", "log"), [(-0.9, 0.8, False), (1210.0, 1450.0, False), (0.6, 2.9, True)]
)
def test_a_low_plot_has_two_ticks_to_give_its_scale(low, high, log):
    plot = Plot(curves=[], y=Axis(low=low, high=high, log=log), height=80.0)
    assert len(plot.y.ticks(plot.tick_count)) >= 2


def test_ticks_follow_the_limits_that_a_user_sets():
    curve = Curve(x=np.array([0.01, 1.0]), y=np.ones(2))
    (ax,) = chart_figure(Chart(panels=[single_panel("", [curve], frequency_axis(0.01, 1))])).axes
    ax.set_xlim(0.11, 0.19)
    assert [text.get_text() for text in ax.get_xticklabels()] == ["0.12", "0.14", "0.16", "0.18"]


@pytest.mark.parametrize("high", [0.012, 0.7, 1.2, 2.3, 12.0, 45.0, 120.0])
def test_the_text_of_a_tick_is_its_value(high):
    ticks = Axis(low=0.0, high=high).ticks(5)
    assert [float(text) for _, text in ticks] == pytest.approx([value for value, _ in ticks])
