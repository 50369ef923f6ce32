"""The published controllers of the NREL 5 MW turbine, named by the library in a deck."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio.formats.deck.turbine.baseline_control import baseline_control
from fowtio.study.building.model import read_model
from fowtio.study.study_file import load
from fowtio_model.turbine.control.simulation import steady_state


@pytest.mark.extended
def test_steady_operation_is_the_published_one(oc4_folder):
    """NREL/TP-500-38060, table 7-1: rotor speed below rated wind and blade pitch above."""
    model = read_model(load(oc4_folder / "input" / "operating.fst"))
    published = baseline_control(r"ServoData\DISCON_win32.dll", model.source.deck.servodyn.path)
    rotor = model.turbines[0].rotor(replace(model, controller=published.controller))
    found = steady_state(rotor, [8.0, 14.0, 18.0, 24.0], 0.2)[1]
    assert found[0, 0] * 30 / np.pi == pytest.approx(9.156, rel=0.01)
    # 0.5 deg: 1 % of the wind, by which the versions of AeroDyn differ
    np.testing.assert_allclose(np.degrees(found[1, 1:]), [8.70, 14.92, 22.35], atol=0.5)


def test_gains_are_those_of_the_published_law_for_small_changes():
    """The law scales the whole command by 1 / (1 + pitch / 0.11 rad), with the pitch of the step
    before.
    """
    proportional, integral, doubled, step = 0.006275604, 0.0008965149, 0.1099965, 0.00125
    for about in (0.1, 0.25):
        total, pitch = about * (1 + about / doubled) / integral, about
        for _ in range(8000):  # 10 s with the generator 1e-4 rad/s too fast
            total += 1e-4 * step
            command = proportional * 1e-4 + integral * total
            pitch = command / (1 + pitch / doubled)
        pitch_control = baseline_control("DISCON_OC3Hywind.dll", None).controller.pitch
        gains = [
            -np.interp(about, pitch_control.schedule, values) / 97.0
            for values in (pitch_control.proportional, pitch_control.integral)
        ]
        # linear between the schedule's values, 2 deg apart
        assert pitch - about == pytest.approx(1e-4 * (gains[0] + 10 * gains[1]), rel=0.01)
    assert baseline_control("libdiscon.so", None) is None
