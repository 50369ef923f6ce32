"""Uplift and largest tension are reported, whichever end of a line the input file names first."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.results.tables import _key_figures, _main_loads
from fowtio_model.mooring.system import uplift_angles


@pytest.mark.extended
def test_a_lifted_anchor_at_either_end_of_its_line(oc4):
    # With nearer anchors and little spare length, the chains sag but clear the seabed.
    lines = oc4.model.mooring
    position = lines.position.copy()
    position[lines.end_a, :2] *= 0.3
    chord = np.linalg.norm(position[lines.end_b] - position[lines.end_a], axis=1)
    forward = replace(lines, position=position, length=1.005 * chord)
    backward = replace(forward, end_a=forward.end_b, end_b=forward.end_a)

    calm = fowtio.LoadCase(
        name="calm", wind_speed=0.0, turbulence=None, sea=fowtio.SeaState(kind="still")
    )
    angles, messages = [], []
    for mooring in (forward, backward):
        model = replace(oc4.model, mooring=mooring)
        results = fowtio.analyse(model, [calm])
        angles.append(uplift_angles(mooring, results["calm"].point.mean.mooring))
        messages.append([a.message for a in results.alerts if "lifted" in a.message])
    # The tolerance is that of the two equilibria.
    assert angles[1][:, ::-1] == pytest.approx(angles[0], rel=1e-4, nan_ok=True)
    assert len(messages[0]) == 1
    assert messages[1] == messages[0]


@pytest.mark.extended
def test_the_key_figures_do_not_depend_on_the_direction_of_the_lines(oc4):
    forward = oc4.model.mooring
    backward = replace(forward, end_a=forward.end_b, end_b=forward.end_a)
    figures = []
    for mooring in (forward, backward):
        (storm,) = fowtio.analyse(replace(oc4.model, mooring=mooring), [oc4.named_case("storm")])
        row = _key_figures(storm) | _main_loads(storm)
        figures.append(
            [row["Expected maximum tension [kN]"], row["Line tension, largest DEL [kN]"]]
        )
    # The two ends differ in how the curvature of their tension enters the statistics.
    assert figures[1] == pytest.approx(figures[0], rel=0.01)
