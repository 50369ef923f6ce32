"""The margins and poles of the speed loop, against python-control and OpenFAST."""

from dataclasses import replace

import control
import numpy as np
import pytest

import fowtio
from fowtio_model.system.speed_loop import Margins

SEA = fowtio.SeaState(significant_height=3.0, peak_period=10.0)
CASES = (
    fowtio.LoadCase(name="waves", wind_speed=15.0, turbulence=None, sea=SEA),
    fowtio.LoadCase(
        name="still", wind_speed=15.0, turbulence=None, sea=fowtio.SeaState(kind="still")
    ),
)


@pytest.fixture(scope="module")
def model(oc4_folder):
    return fowtio.build(replace(fowtio.load(oc4_folder / "oc4_operating.fowt"), cases=CASES))


def at_15(model, case: str, factor: float = 1.0):
    """Return the margins and the poles at 15 m/s, with a factor on the PI gains."""
    changed = model.scaled("PC_GS_KP", factor).scaled("PC_GS_KI", factor)
    trial = fowtio.tune(changed, search=False, wind_speeds=[15.0], cases=[case]).before
    return trial.margins[0], trial.poles[0]


@pytest.mark.parametrize("gain", [1.0, 4.0, 9.0])
def test_the_margins_of_a_third_order_loop(gain):
    """It is stable up to a gain of 6. The tolerance covers the interpolation on the grid."""
    loop, omega = control.tf([gain], [1, 3, 2, 0]), np.geomspace(0.01, 100.0, 720)
    factor, phase, modulus, *_ = control.stability_margins(loop)
    found = Margins(omega=omega, gain=loop(1j * omega), stable=gain < 6)
    assert found.gain_margin == pytest.approx(factor, rel=1e-3)
    assert found.critical_factors == [pytest.approx((6 / gain, np.sqrt(2)), rel=1e-3)]
    assert np.degrees(found.phase_margin) == pytest.approx(phase, abs=0.01)
    assert found.modulus[0] == pytest.approx(np.sign(6 - gain) * modulus, rel=1e-3)


@pytest.mark.extended
def test_the_loop_gain_is_that_of_the_exported_plant_and_the_gains_of_the_file(model):
    plant = fowtio.state_space(model, "waves", loop="open", headings=[])
    margins, _ = at_15(model, "waves")
    chosen = np.searchsorted(margins.omega, np.geomspace(0.02, 1.2, 14))
    s, gains, law = 1j * margins.omega[chosen], model.gains, model.controller
    response = control.ss(plant.A, plant.B, plant.C, plant.D)(s)
    speed = response[plant.outputs.index("generator_speed"), plant.inputs.index("blade_pitch")]
    kp, ki = (
        np.interp(plant.u0[-2], gains["PC_GS_angles"], gains[name])
        for name in ("PC_GS_KP", "PC_GS_KI")
    )
    measured = control.tf(law.speed_filter.numerator, law.speed_filter.denominator)(s)
    expected = (kp + ki / s) * measured * model.drivetrain.gear_ratio * speed
    # The export is a rational fit within 2 %, except at the zero near the platform pitch.
    assert margins.gain[chosen] == pytest.approx(expected, rel=0.02, abs=0.003)


@pytest.mark.slow
def test_the_poles_are_those_of_the_exported_closed_loop(model):
    """The export has a rational radiation model, and the poles have the added mass of each mode."""
    exported = np.linalg.eigvals(fowtio.state_space(model, "waves").A)
    _, poles = at_15(model, "waves")
    for name in ("surge", "pitch"):
        omega, zeta = poles[name]
        nearest = exported[np.abs(exported - omega * (1j - zeta)).argmin()]
        assert abs(nearest) == pytest.approx(omega, rel=0.01)
        assert -nearest.real / abs(nearest) == pytest.approx(zeta, abs=0.005)


@pytest.mark.extended
def test_modes_gives_the_closed_loop_poles(model):
    mode, (_, poles) = model.modes(15.0).to_pandas().loc["pitch"], at_15(model, "still")
    assert (2 * np.pi / mode.period, mode.damping_ratio) == pytest.approx(poles["pitch"])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("factor", "period", "damping"),
    [(0.8 * 1.651, 27.712, 0.01518), (1.25 * 1.651, 27.282, -0.00988)],
)
def test_the_pitch_mode_decays_and_grows_as_in_openfast(model, factor, period, damping):
    """The values are of `controller_tuning critical`; quadratic drag slows the growth there."""
    omega, zeta = at_15(model, "still", factor)[1]["pitch"]
    assert 2 * np.pi / omega == pytest.approx(period, rel=0.01)
    assert zeta == pytest.approx(damping, abs=0.004)


@pytest.mark.extended
@pytest.mark.parametrize(
    ("wind", "gains", "mode"),
    [
        (11.4, {}, "pitch"),  # the pitch integrator rests at its limit
        (20.0, {"Fl_Kp": -40.0}, "tower_fa2"),  # 4 Hz
        (20.0, {"PC_GS_KP": -0.035, "PC_GS_KI": -0.005}, "tower_fa1"),
    ],
)
def test_an_unstable_pole_gives_a_negative_margin(model, wind, gains, mode):
    for name, value in gains.items():
        model = model.with_value(name, value)
    trial = fowtio.tune(model, search=False, wind_speeds=[wind], cases=["waves"]).before
    assert trial.poles[0][mode][1] < 0
    assert trial.margin < 0
    assert abs(trial.poles[0]["rotor_speed"][1]) < 10


@pytest.mark.slow
def test_a_narrow_resonance_is_resolved(oc4_folder):
    """Without drag, the surge of the barge has a damping of a few tenths of a per cent."""
    barge = fowtio.load(oc4_folder.parent / "scorecard" / "barge_5mw" / "study.fowt")
    model = fowtio.build(replace(barge, cases=CASES[1:]))
    trial = fowtio.tune(model, search=False, wind_speeds=[18, 19, 19.5, 22]).before
    damping = np.array([poles["surge"][1] for poles in trial.poles])
    assert np.abs(damping[damping < 0]).min() < 0.003
    assert [margins.stable for margins in trial.margins] == list(damping > 0)


@pytest.mark.extended
def test_below_rated_wind_speed_there_is_no_loop(model):
    with pytest.raises(fowtio.ModelError, match="at 8 m/s the blade pitch rests at a limit"):
        fowtio.tune(model, search=False, wind_speeds=[8.0])


@pytest.mark.slow
def test_the_gain_margin_puts_a_pole_on_the_imaginary_axis(model):
    """The margin follows from the frequency response, and the poles from a state matrix."""
    factor = at_15(model, "waves")[0].gain_margin
    below, above = (at_15(model, "waves", part * factor) for part in (0.95, 1.05))
    assert below[0].stable
    assert not above[0].stable
    assert below[1]["pitch"][1] > 0 > above[1]["pitch"][1]
    assert above[0].modulus[0] < 0 < below[0].modulus[0]
