"""Events against OpenFAST's records, and the input that OpenFAST gets for them."""

import json

import numpy as np
import pytest

import fowtio
from fowtio.events import OperatingGust, Release, Shutdown, UniformWind, WindStep
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.wind_files import read_uniform_wind
from fowtio_model.environment.wind import gust_magnitude, operating_gust
from fowtio_model.timeseries.decay import free_decay
from validation.scripts import events

REQUIRED = 0.1  # the accuracy that is required of events
OPERATING = events.FOLDER / "oc4.fowt"
PARKED = events.PARKED["oc4"]
FLOATERS = ["oc4", pytest.param("spar", marks=pytest.mark.slow)]


@pytest.fixture(scope="module")
def operating():
    return fowtio.build(OPERATING)


def assert_follows_record(series, name, channels=None):
    """Compare ranges and first values with a record of OpenFAST."""
    record = fowtio.read_timeseries(events.FOLDER / f"{name}.outb")
    for channel in channels or record.names:
        simulated = np.interp(record.time, series.time, series.channel(channel))
        expected = record.channel(channel)
        assert np.ptp(simulated) == pytest.approx(np.ptp(expected), rel=REQUIRED), channel
        assert simulated[0] == pytest.approx(expected[0], abs=REQUIRED * np.ptp(expected)), channel


def test_gust_magnitude_is_the_smaller_of_the_two_in_the_standard():
    sigma = 0.14 * (0.75 * 13.4 + 5.6)
    assert gust_magnitude("B", "I", 13.4, 90.0, 126.0) == pytest.approx(3.3 * sigma / 1.3)
    assert gust_magnitude("B", "III", 40.0, 90.0, 126.0) == pytest.approx(1.35 * (42 - 40))


@pytest.mark.extended
@pytest.mark.parametrize("dof", events.RELEASES)
@pytest.mark.parametrize("floater", events.PARKED)
@pytest.mark.ci_cases("spar-heave")
def test_five_amplitudes_of_a_decay(floater, dof):
    series, record = (s.channel(f"Ptfm{dof.title()}") for s in events.decay(floater, dof))
    assert events.amplitudes(series) == pytest.approx(events.amplitudes(record), rel=REQUIRED)


@pytest.mark.extended
@pytest.mark.parametrize(
    ("floater", "dof", "offset", "tolerance"),
    [
        ("oc4", "roll", np.radians(8.0), REQUIRED),
        ("spar", "roll", np.radians(-8.0), REQUIRED),
        ("spar", "yaw", np.radians(6.0), REQUIRED),
        ("spar", "surge", 5.0, 0.005),  # OpenFAST has converged, and our iteration leaves 0.3 %
    ],
)
def test_five_amplitudes_of_further_decays(floater, dof, offset, tolerance):
    record = fowtio.read_timeseries(events.FOLDER / f"{floater}_{dof}.outb")
    series = fowtio.simulate(fowtio.build(events.PARKED[floater]), event=Release(**{dof: offset}))
    simulated, expected = (events.amplitudes(s.channel(record.names[0])) for s in (series, record))
    assert simulated == pytest.approx(expected, rel=tolerance)


@pytest.mark.slow
def test_a_tension_leg_platform_is_released_from_its_set_down():
    model = fowtio.build(events.VALIDATION / "mit_tlp/input/tlp.fst")
    series = fowtio.simulate(model, event=Release(surge=5.0))
    assert_follows_record(series, "tlp_surge")
    # Tendons of 152.1 m swing on a circle. The waterplane has 3 % of their stiffness in heave.
    assert np.ptp(series.channel("PtfmHeave")) == pytest.approx(5.0**2 / (2 * 152.1), rel=0.05)


@pytest.mark.extended
def test_the_tower_rings_after_a_release():
    model = fowtio.build(events.VALIDATION / "iti_barge/input/iti.fst")
    assert_follows_record(fowtio.simulate(model, event=Release(pitch=0.07)), "barge_pitch")


@pytest.mark.extended
def test_decay_with_the_drag_of_dynamic_lines():
    record = fowtio.read_timeseries(events.FOLDER / "moordyn_release.outb")
    model = fowtio.build(PARKED.with_name("moordyn.fst"))
    series = fowtio.simulate(model, event=Release(surge=10.0), duration=360.0, step=0.5)
    third_cycle = [np.ptp(s.channel("PtfmSurge")[s.time > 250]) for s in (series, record)]
    assert third_cycle[0] == pytest.approx(third_cycle[1], rel=REQUIRED)


@pytest.mark.slow
def test_a_large_release_does_not_depend_on_the_duration(operating):
    short, long = (
        fowtio.simulate(operating, event=Release(heave=6.0), duration=duration).channel("PtfmHeave")
        for duration in (50.0, 600.0)
    )
    assert short == pytest.approx(long[: len(short)], abs=0.02)  # the iteration leaves 0.3 %


@pytest.mark.slow
@pytest.mark.parametrize("event", events.IN_WIND, ids=lambda event: event.name)
@pytest.mark.parametrize("floater", FLOATERS)
def test_ranges_of_the_operating_turbine(floater, event):
    series, _ = events.in_wind(floater, event)
    assert_follows_record(series, f"{floater}_{event.name}", events.CHANNELS)


@pytest.mark.slow
def test_a_gust_from_a_wind_file_replaces_the_wind_of_the_load_case(tmp_path):
    record = fowtio.read_timeseries(events.FOLDER / "oc4_gust.outb")
    rows = np.column_stack([record.time, record.channel("Wind1VelX")])
    np.savetxt(tmp_path / "gust.wnd", np.pad(rows, [(0, 0), (0, 6)]))
    at_8_m_s = fowtio.build(PARKED.parents[1] / "oc4_operating.fowt")
    series = fowtio.simulate(at_8_m_s, event=UniformWind(tmp_path / "gust.wnd"), duration=50.0)
    for name in events.CHANNELS:
        expected = np.ptp(record.channel(name))
        assert np.ptp(series.channel(name)) == pytest.approx(expected, rel=REQUIRED), name


@pytest.mark.slow
@pytest.mark.parametrize("event", [Release(heave=2.0), OperatingGust(5.0), Shutdown(0.1)])
def test_an_event_has_the_waves_of_a_named_load_case(operating, event):
    series = fowtio.simulate(operating, "waves", event=event, duration=400.0)
    # About 50 waves give the significant height with a standard error of 8 %.
    assert 4 * series.channel("Wave1Elev").std() == pytest.approx(2.5, rel=0.2)
    # The controller holds the rated speed within 3 % in this sea.
    assert series.channel("RotSpeed")[0] == pytest.approx(12.1, rel=0.03)


@pytest.mark.extended
@pytest.mark.parametrize(
    ("name", "wind_speed", "event"),
    [
        ("oc4_low_gust", 8.0, OperatingGust("B")),
        ("oc4_rated_gust", 11.4, OperatingGust("B")),
        ("oc4_rated_shutdown", 11.6, Shutdown(np.radians(8.0))),
        ("oc4_step_up", 9.0, WindStep(5.0)),
        ("oc4_step_down", 14.0, WindStep(-6.0)),
    ],
)
@pytest.mark.ci_cases("oc4_low_gust-8.0-event0")
def test_events_below_at_and_across_rated_wind(operating, name, wind_speed, event):
    still = fowtio.SeaState(kind="still")
    case = fowtio.LoadCase(name=name, wind_speed=wind_speed, turbulence=None, sea=still)
    assert_follows_record(fowtio.simulate(operating, case, event=event), name)


@pytest.mark.slow
def test_a_gust_in_waves_at_the_unstable_rated_wind(operating):
    sea = fowtio.SeaState(significant_height=0.2, peak_period=6.0)  # it hardly moves the floater
    rated = fowtio.LoadCase(name="rated", wind_speed=11.4, turbulence=None, sea=sea)
    series = fowtio.simulate(operating, rated, event=OperatingGust("B"), duration=50.0)
    assert_follows_record(series, "oc4_rated_gust", ["TwrBsMyt", "RotSpeed"])


@pytest.mark.extended
def test_an_inclined_gust_in_the_columns_of_iecwind(operating, tmp_path):
    time = np.linspace(0.0, 10.5, 106)
    gust, cos, sin = operating_gust(time, 5.0), np.cos(np.radians(8)), np.sin(np.radians(8))
    columns = np.broadcast_arrays(time, 9.4 * cos, 0, (9.4 + gust) * sin, 0, 0.2, 0, gust * cos)
    np.savetxt(tmp_path / "eog.wnd", np.transpose(columns), fmt="%9.3f", delimiter="\t")
    series = fowtio.simulate(operating, event=UniformWind(tmp_path / "eog.wnd"), duration=30.0)
    assert_follows_record(series, "oc4_inclined_gust")


@pytest.mark.extended
def test_the_command_takes_degrees_and_reports_the_decay(cli, tmp_path):
    done = cli("simulate", PARKED, "--release", "pitch=4", "-o", tmp_path, "--json")
    report = json.loads(done.out)
    record = fowtio.read_timeseries(PARKED.parents[1] / "reference/decay_pitch.outb")
    expected = free_decay(record.time, np.radians(record.channel("PtfmPitch")), 25.0)
    decay = report["decays"]["pitch"]
    assert decay["period_s"] == pytest.approx(expected.period, rel=0.01)  # as in the example study
    assert decay["quadratic_damping"] == pytest.approx(expected.quadratic, rel=REQUIRED)
    start = report["extremes"]["PtfmPitch"]["start"]
    assert start == pytest.approx(expected.offset + np.radians(4), rel=0.01)
    assert (tmp_path / "figures/release_pitch_still_water.png").is_file()


@pytest.mark.extended
def test_openfast_gets_the_event_after_the_transient(cli, tmp_path):
    library = tmp_path / "controller.so"
    library.touch()
    common = "openfast", OPERATING, "--input-only", "--library", library, "-o", tmp_path
    for event in ("--shutdown=4", "--wind-step=-2", "--release=heave=3"):
        done = cli(*common, event)
        assert done.code == 0, done.err
    servo = read_input(tmp_path / "shutdown_still_water_s1/Servo.dat")
    names = "TimGenOf", "TPitManS(3)", "PitManRat(3)", "BlPitchF(3)"
    assert [servo.number(name) for name in names] == [200, 200, 4, 90]
    inflow = read_input(tmp_path / "wind_step_still_water_s1/Inflow.dat")
    wind = read_uniform_wind(inflow.file("FileName_Uni"))
    assert (inflow.integer("WindType"), wind.time[0], *wind.speed) == (2, 200, 13.4, 11.4)
    structure = read_input(tmp_path / "release_still_water_s1/ED.dat")
    assert structure.number("PtfmHeave") == pytest.approx(3.0, abs=0.01)  # it floats at its draft


@pytest.mark.parametrize(
    ("options", "status"),
    [
        ("--release hieve=3", 2),
        ("--release heave=3 --release heave=1", 2),
        ("--release heave=3 --shutdown 8", 2),
        ("--release heave=3 --elevation waves.outb", 2),
        ("--release heave=0", 1),
        ("--release pitch=90", 1),
        ("--gust D", 1),
        ("--shutdown 0", 1),
        ("--shutdown 8", 1),  # the turbine is parked
    ],
)
def test_impossible_events_are_refused(cli, tmp_path, options, status):
    assert cli("simulate", PARKED, "-o", tmp_path, *options.split()).code == status


@pytest.mark.extended
def test_a_wind_that_the_model_cannot_follow_is_refused(operating, tmp_path):
    (tmp_path / "turn.wnd").write_text("0 13.4 0 0 0 0 0 0\n10 13.4 30 0 0 0 0 0\n")
    with pytest.raises(fowtio.ModelError, match="direction"):
        fowtio.simulate(operating, event=UniformWind(tmp_path / "turn.wnd"))
    with pytest.raises(fowtio.ModelError, match="positive speed"):
        fowtio.simulate(operating, event=WindStep(-20.0))
