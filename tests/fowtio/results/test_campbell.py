"""The marks and labels of a Campbell diagram whose modes are known."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import modal_points
from fowtio.report.chart import LINE_HEIGHT
from fowtio.results.report.campbell import Campbell, campbell_chart, campbell_opening

RPM = np.array([0.0, 6.0, 9.0, 12.0])


def known_diagram(frequencies, damping):
    return Campbell(
        label="known",
        blades=3,
        wind_speed=np.full(4, np.nan),
        rotor_speed=RPM * np.pi / 30,
        operating=RPM > 0,
        names=("tower_fa1", "tower_ss1"),
        frequency_hz=np.outer(frequencies, np.ones(4)),
        damping_ratio=np.array(damping),
        mac=np.ones((2, 4)),
    )


def structural_plots(frequencies, damping):
    return campbell_chart([known_diagram(frequencies, damping)], "rotor").panels[0].plots


def marks(plot, word):
    return [np.column_stack([c.x, c.y]) for c in plot.curves if word in c.label]


def test_only_a_lightly_damped_mode_has_its_crossing_marked():
    """3P reaches 0.4 Hz at 8 rpm, and 0.5 Hz at 10 rpm."""
    frequency, _ = structural_plots([0.5, 0.4], [4 * [0.3], 4 * [0.01]])
    (crossings,) = marks(frequency, "crossing")
    assert crossings == pytest.approx(np.array([[8.0, 0.4]]))
    assert not marks(frequency, "negative")


def test_a_report_opens_with_the_crossings_or_says_that_there_are_none():
    """3P reaches 0.4 Hz at 8 rpm, and 6P reaches 0.7 Hz at 7 rpm."""
    _, table = campbell_opening(known_diagram([0.4, 0.7], 2 * [4 * [0.01]]), "rotor")
    assert [row[:2] for row in table.rows] == [
        ("Tower fore-aft 1", "3P"),
        ("Tower side-side 1", "6P"),
    ]
    assert np.array([row[2:4] for row in table.rows]) == pytest.approx(
        np.array([[8, 0.4], [7, 0.7]])
    )
    sentence, _ = campbell_opening(known_diagram([0.4, 0.7], 2 * [4 * [0.3]]), "rotor")
    assert "no mode with less than 10 % of damping crosses" in sentence
    assert "1P, 3P and 6P, frequencies below 3 Hz, and rotor speeds of 6.0 to 12.0 rpm" in sentence


def test_a_crossing_has_its_rotor_speed_whatever_the_wind_speeds_are():
    """Between distant points, the rotor speed is far from linear in the wind speed."""
    diagram = known_diagram([0.4, 0.7], 2 * [4 * [0.01]])
    _, table = campbell_opening(replace(diagram, wind_speed=np.array([0.0, 3.0, 20.0, 24.0])))
    assert table.column("Rotor speed") == pytest.approx([8, 7])
    # These are two thirds and a third of the way from 6 to 9 rpm.
    assert table.column("Wind speed") == pytest.approx([3 + 17 * 2 / 3, 3 + 17 / 3])


def test_no_crossing_is_sought_between_operation_and_an_idling_rotor():
    """From 12 rpm down to idling, 3P would pass 0.4 Hz a second time."""
    diagram = replace(
        known_diagram([0.4, 2.0], 2 * [4 * [0.01]]),
        wind_speed=np.array([38.0, 5.0, 8.0, 24.0]),
        rotor_speed=np.array([1.5, 6.0, 9.0, 12.0]) * np.pi / 30,
    )
    _, table = campbell_opening(diagram, "wind")
    assert table.column("Rotor speed") == pytest.approx([8])


def test_a_crossing_below_the_limit_is_listed_although_its_mode_is_mostly_above():
    """6P is 0.6 Hz at 6 rpm and 0.9 Hz at 9 rpm, so it meets the mode halfway."""
    diagram = known_diagram([1.0, 2.0], 2 * [4 * [0.01]])
    diagram.frequency_hz[0] = [1.5, 0.7, 0.8, 1.5]
    _, table = campbell_opening(diagram, "rotor", max_frequency=0.78)
    assert [row[2:4] for row in table.rows] == [pytest.approx((7.5, 0.75))]


def test_a_report_opens_with_the_negative_damping_of_a_slow_mode():
    diagram = known_diagram([0.01, 2.0], [[0.01, -0.02, -0.06, 0.1], 4 * [0.01]])
    *_, sentence = campbell_opening(diagram, "rotor")
    assert "−6 % at 9 rpm" in sentence


def test_negative_damping_is_marked_in_both_plots():
    frequency, damping = structural_plots([1.5, 1.4], [[0.01, 0.01, -0.02, 0.0], 4 * [0.01]])
    assert marks(frequency, "negative")[0] == pytest.approx(np.array([[9.0, 1.5]]))
    assert marks(damping, "negative")[0] == pytest.approx(np.array([[9.0, -2.0]]))


@pytest.mark.extended
def test_zero_wind_does_not_borrow_the_current_of_a_calm_load_case(oc4_folder, tmp_path):
    """OpenFAST's free decay in surge has a period of 112.95 s; this current would give 81 s."""
    (tmp_path / "study.fowt").write_text(
        f'--- FOWTIO STUDY FILE ---\nStream\n"{oc4_folder}/input/oc4.fst" Deck\n'
        "--- LOAD CASES ---\nName Spectrum Hs Tp Current\nstream jonswap 2 8 1.8\nEND\n"
    )
    (point,) = modal_points(fowtio.build(tmp_path / "study.fowt"), [0.0]).points
    omega = point.modes.frequency[point.modes.names.index("surge")]
    assert 2 * np.pi / omega == pytest.approx(112.95, rel=0.01)


def test_the_labels_of_equal_modes_do_not_overlap():
    for plot in structural_plots([0.4, 0.4], [4 * [0.01], 4 * [0.01]]):
        pixels = plot.y.position([y for _, y, _ in plot.texts]) * plot.height
        assert {"Tower fore-aft 1", "Tower side-side 1"} <= {text for *_, text in plot.texts}
        assert np.diff(pixels).min() > LINE_HEIGHT - 1e-9
        assert 0 < pixels.min() < pixels.max() < plot.height
