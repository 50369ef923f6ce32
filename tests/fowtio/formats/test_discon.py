"""ROSCO's input file: versions of different names give the same controller; errors name the
line.
"""

import numpy as np
import pytest

from fowtio.errors import FormatError
from fowtio.formats.deck.coverage.entries import input_coverage, omissions
from fowtio.formats.openfast.discon import read_discon, write_parameters
from tests.support.discon_samples import RATIO, discon_text


def filter_response(transfer, omega):
    s = 1j * np.asarray(omega)
    return np.polyval(transfer.numerator, s) / np.polyval(transfer.denominator, s)


def read(folder, **changes):
    path = folder / "DISCON.IN"
    path.write_text(discon_text(**changes))
    return read_discon(path)


def test_values_hold_on_the_slow_shaft(tmp_path):
    assert read(tmp_path, SD_Mode="0", SD_MaxGenSpd="10").shutdown_speed is None
    found = read(tmp_path, SD_Mode="1", SD_EnableGenSpeed="1", SD_MaxGenSpd="147.48")
    assert found.shutdown_speed * RATIO == pytest.approx(147.48)
    control = found.controller
    pitch, torque = control.pitch, control.torque
    assert pitch.speed * RATIO == pytest.approx(122.9)
    assert pitch.proportional[0] == pytest.approx(-0.006 * RATIO)
    assert torque.rated_torque == pytest.approx(43093.5 * RATIO)
    # the power of the quadratic law is the same on both shafts
    slow = torque.optimal_gain * pitch.speed**3
    assert slow == pytest.approx(2.3 * 122.9**3)


def test_versions_give_the_same_controller(tmp_path):
    new, old = read(tmp_path).controller, read(tmp_path, old=True).controller
    omega = np.geomspace(0.01, 10, 50)
    assert new.torque.mode == old.torque.mode == "wind_estimate"
    assert new.torque.constant_power
    assert old.torque.constant_power
    responses = [filter_response(c.notches, omega) for c in (new, old)]
    np.testing.assert_allclose(*responses, rtol=1e-12)


def test_filters_have_their_closed_forms(tmp_path):
    control, s = read(tmp_path).controller, 1j * np.array([0.3, 1.5, 3.0])
    low = 1.5**2 / (s**2 + 2 * 0.7 * 1.5 * s + 1.5**2)
    notch = (s**2 + 2 * 3 * 0.1 * s + 9) / (s**2 + 2 * 3 * 0.5 * s + 9)
    np.testing.assert_allclose(filter_response(control.speed_filter, s.imag), low, rtol=1e-12)
    np.testing.assert_allclose(filter_response(control.notches, s.imag), notch, rtol=1e-12)


def test_feedback_pitches_to_feather_when_the_nacelle_moves_downwind(tmp_path):
    feedback = read(tmp_path).controller.feedback[0]
    assert feedback.rotational
    assert feedback.gain[0] == 9.0


def test_modes_that_are_not_modelled_are_listed(tmp_path):
    content = read(tmp_path, IPC_ControlMode="1", Flp_Mode="0")
    (name, _, _, line, *_), *more = (
        e for e in omissions(input_coverage("rosco", content.path)) if not e.minor
    )
    assert name == "IPC_ControlMode"
    assert not more
    assert "IPC_ControlMode" in discon_text(IPC_ControlMode="1").splitlines()[line - 1]


def test_rotor_table_is_found_beside_the_file(tmp_path):
    assert read(tmp_path).performance_file is None
    (tmp_path / "rotor.txt").write_text("x")
    assert read(tmp_path).performance_file == tmp_path / "rotor.txt"


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"PC_GS_KI": "-0.1 -0.2"}, "3 numbers for PC_GS_KI"),
        ({"PC_GS_KP": "-0.1 x -0.2"}, "numbers for PC_GS_KP"),
        ({"VS_ControlMode": "7"}, "a VS_ControlMode of"),
        ({"F_GenSpdNotch_Ind": "3"}, "indices of the 2 notch filters"),
        ({"VS_RtPwr": None}, "VS_RtPwr"),
        ({"PC_GS_KP": None}, "input file of ROSCO"),
    ],
)
def test_errors_say_what_was_expected(tmp_path, changes, words):
    with pytest.raises(FormatError, match=words):
        read(tmp_path, **changes)


def test_the_power_mode_of_2_9_tracks_the_electrical_power(tmp_path):
    """Its speed reference is (P / k)^⅓, and that of 2.10 (P / η k)^⅓; see ControllerBlocks.f90."""
    old = read(tmp_path, VS_ControlMode="3", VS_PwrFiltF="0.3").controller.torque
    new = read(tmp_path, VS_ControlMode="3", F_VSRefSpdCornerFreq="0.3").controller.torque
    assert new.optimal_gain == pytest.approx(2.3 * RATIO**3)
    assert old.optimal_gain * 0.944 == pytest.approx(2.3 * RATIO**3)
    assert filter_response(old.reference_filter, 0.3) == pytest.approx(1 / (1 + 1j))


def test_a_converted_file_keeps_the_filter_of_the_measured_wind(tmp_path):
    old = read(tmp_path, WE_Mode="0")
    (tmp_path / "run").mkdir()
    new = read_discon(write_parameters(old.path, tmp_path / "run"))
    for found in (old, new):
        measured = found.controller.estimator.measured
        assert filter_response(measured, 0.21) == pytest.approx(1 / (1 + 1j))
