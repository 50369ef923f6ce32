"""Gains under ROSCO's names: their tuning, their change in Python, and the written file."""

import re
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.design.tuning.load_cases import cases_to_cut_out
from fowtio.formats.openfast.discon import (
    has_floating_feedback,
    parameters_of_lines,
    read_discon,
    with_gains,
)
from tests.support.models import shared_model
from validation.scripts import controller_tuning
from validation.tools.third_party import SHARED


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder / "input" / "operating.fst")


@pytest.mark.reference("reference/controller_tuning")
def test_the_schedules_that_rosco_ships():
    """The toolbox differentiates the rotor table on its grid, and fowtio a spline through it."""
    found = controller_tuning.gains(SHARED / "reference/controller_tuning")
    assert (found[["PC_GS_KP [%]", "PC_GS_KI [%]"]] < 5).all(axis=None)
    assert found.loc["iea15", "Fl_Kp [s]"] == pytest.approx(-9.1984, rel=0.05)


def test_the_gains_are_those_of_the_file(model):
    gains = model.gains
    assert (gains["PC_GS_KP"][0], gains["PC_GS_KI"][0]) == pytest.approx((-4.13359e-3, -5.90512e-4))
    assert not gains["Fl_Kp"].any()


def test_an_unknown_gain_gets_a_suggestion(model):
    with pytest.raises(fowtio.ModelError, match="did you mean PC_GS_KP"):
        model.scaled("PC_KP", 2.0)
    with pytest.raises(fowtio.ModelError, match="has no value 'weight'") as raised:
        model.scaled("platform.weight", 2.0)
    assert "gains" not in str(raised.value)


@pytest.mark.parametrize("ending", [b"\n", b"\r\n"])
def test_a_gain_in_python_is_the_same_gain_in_the_file(model, oc4_folder, tmp_path, ending):
    given = tmp_path / "given.IN"
    given.write_bytes(
        b"! 5 \xb0 of Latin-1\r\n"
        + (oc4_folder / "input" / "DISCON.IN").read_bytes().replace(b"\n", ending)
    )
    gains = {"PC_GS_KI": 0.5 * model.gains["PC_GS_KI"], "Fl_Kp": -6.0, "F_FlCornerFreq": [0.2, 1]}
    (tmp_path / "DISCON.IN").write_bytes(written := with_gains(given, gains))
    for name, value in gains.items():
        model = model.with_value(name, value)
    own, read = model.controller, read_discon(tmp_path / "DISCON.IN").controller
    assert own.pitch.integral == pytest.approx(read.pitch.integral, rel=1e-5)  # six digits
    for name in ("rotational", "gain", "corner"):
        assert getattr(own.floating, name) == pytest.approx(getattr(read.floating, name))
    assert own.floating.filter.denominator == pytest.approx(read.floating.filter.denominator)
    changed = set(given.read_bytes().split(b"\n")) - set(written.split(b"\n"))
    assert {line.split(b"!")[1].split()[0] for line in changed} == {b"PC_GS_KI", b"Fl_Mode"}


@pytest.mark.parametrize("notch", [0, 1, 2])
@pytest.mark.parametrize(
    ("high_pass", "mode"),
    [
        ("", 1),
        ("0.01042 ! F_FlHighPassFreq\n", 1),  # Fl_Mode 2 came after this input
        ("0.01042 ! F_FlHighPassFreq\n0.20944 ! F_WECornerFreq\n", 2),
    ],
)
def test_the_feedback_is_switched_on_as_early_versions_require(
    oc4_folder, tmp_path, notch, high_pass, mode
):
    """The conditions are those of CheckInputs in ROSCO's ReadSetParameters.f90, up to 2.8."""
    text = (oc4_folder / "input" / "DISCON.IN").read_text(encoding="utf-8")
    text = re.sub(
        r"(?m)^.*! (VS_ConstPower|F_NumNotchFilts|F_\w+Notch_N|Fl_Mode|F_WE\w+) .*\n", "", text
    )
    text += f"{notch} ! F_NotchType\n{2.5 if notch else 0} ! F_NotchCornerFreq\n{high_pass}"
    text += "0 0.25 ! F_NotchBetaNumDen\n0 ! Fl_Mode\n0 1 ! F_FlCornerFreq\n0 ! Fl_Kp\n"
    given, tuned = tmp_path / "given.IN", tmp_path / "tuned.IN"
    given.write_text(text, encoding="utf-8")
    assert has_floating_feedback(given) == (notch != 1 or bool(high_pass))
    tuned.write_bytes(with_gains(given, {"Fl_Kp": -6.0, "F_FlCornerFreq": [0.2, 1]}))

    file = parameters_of_lines(tuned, tuned.read_text(encoding="utf-8").splitlines())
    assert len(file.lines) == len(text.splitlines())  # these versions read by position
    assert file.integer("Fl_Mode") == mode
    assert file.integer("F_NotchType") == (notch or 2)
    assert file.number("F_NotchCornerFreq") > 0

    # The tuning analyses the filters of the given file, so the written one must act alike.
    before, after = (read_discon(path).controller for path in (given, tuned))
    s = 1j * np.geomspace(0.01, 10.0, 20)

    def response(part):
        return np.polyval(part.numerator, s) / np.polyval(part.denominator, s)

    assert after.floating.rotational
    assert response(after.floating.filter) == pytest.approx(response(before.floating.filter))
    assert response(after.notches) == pytest.approx(response(before.notches))


def test_a_model_without_a_controller_has_no_gains(oc4):
    assert oc4.model.gains == {}
    with pytest.raises(fowtio.ModelError, match="no such controller"):
        oc4.model.scaled("PC_GS_KP", 2.0)
    with pytest.raises(fowtio.ModelError, match="no controller to tune"):
        fowtio.tune(oc4.model)


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"omega": 0.2}, "both omega and zeta"),
        ({"feedback": 0.0}, "both omega and zeta"),
        ({"omega": -0.2, "zeta": 1.0}, "omega is -0.2"),
        ({"omega": 0.2, "zeta": np.nan}, "zeta is nan"),
        ({"overspeed": 0.2}, "overspeed"),
        ({"cut_out": 9.0}, "cut-out wind speed is 9"),
    ],
)
def test_wrong_targets(model, arguments, message):
    with pytest.raises(fowtio.ModelError, match=message):
        fowtio.tune(model, **arguments)


@pytest.mark.slow
def test_gains_that_let_the_rotor_run_away_miss_the_limit(oc4_folder):
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    tuning = fowtio.tune(model, omega=0.02, zeta=0.7, cases=["op18"])
    assert "diverges" in tuning.after.responses[tuning.cases[0]]
    assert tuning.after.overspeed == np.inf


@pytest.mark.slow
def test_on_a_fixed_foundation_the_rotor_speed_has_the_targets(model):
    """The schedule fits the sensitivities of the table by straight lines, and omits the filters."""
    study = model.source.study
    fixed = fowtio.build(replace(study, dofs=("heave",)))
    tuned = fowtio.tune(fixed, omega=0.2, zeta=0.9, wind_speeds=[18.0, 22.0]).after
    for wind in (18.0, 22.0):
        poles = tuned.poles[tuned.wind_speeds.index(wind)]
        assert poles["rotor_speed"] == pytest.approx((0.2, 0.9), rel=0.15)


def test_a_mild_load_case_does_not_weaken_the_added_ones(model):
    def case(wind, turbulence, height):
        sea = fowtio.SeaState(significant_height=height, peak_period=12.0)
        return fowtio.LoadCase(name="", wind_speed=wind, turbulence=turbulence, sea=sea)

    given = [case(12.0, "A", 2.0), case(13.0, 0.04, 1.0), case(24.0, None, 8.0)]
    *_, below, cut_out = cases_to_cut_out(model, given, 11.4, 25.0)
    assert cut_out.turbulence == pytest.approx(0.16 * (0.75 + 5.6 / 25))  # IEC 61400-1, class A
    assert cut_out.sea.significant_height == 8.0
    assert 3.62 < below.sea.significant_height < 4.52  # the normal seas at 20 and 24 m/s
