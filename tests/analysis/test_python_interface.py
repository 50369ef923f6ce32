"""Outputs of a model that was changed in Python, and the messages for wrong arguments."""

import pickle
from dataclasses import replace

import pytest

import fowtio

SEA = fowtio.SeaState(significant_height=4.0, peak_period=10.0)
CASE = fowtio.LoadCase(name="sea", wind_speed=0.0, turbulence=None, sea=SEA, hours=8766.0)


@pytest.fixture(scope="module")
def spar(oc4_folder):
    return fowtio.build(oc4_folder.parent / "scorecard" / "spar_5mw" / "study.fowt")


@pytest.fixture(scope="module")
def taut(spar):
    model = spar.with_value("mooring.length", 890.0)
    return fowtio.analyse(model, [CASE], fowtio.Settings(duration=600.0))


def test_changes_are_reported(spar, taut):
    assert pickle.loads(pickle.dumps(spar)).changes == ()
    assert taut.model.changes == ("mooring.length",)
    assert taut.model.with_value("mooring.length", spar.mooring.length).changes == ()
    assert "differs from its files in mooring.length" in taut.to_xarray().attrs["notes"]


def test_a_command_is_given_only_if_it_repeats_the_analysis(spar):
    def has_command(*arguments):
        return "fowtio run" in fowtio.analyse(*arguments).to_xarray().attrs["history"]

    storm = spar.source.load_cases[-1:]
    assert has_command(spar, storm)
    assert not has_command(spar.scaled("tower.stiffness_fa", 1.1), storm)
    assert not has_command(spar, storm, fowtio.Settings(duration=600.0))
    assert not has_command(spar, [CASE])


def test_fatigue_takes_the_changed_model_and_its_settings(taut):
    expected = taut.statistics.select("T[1]")
    found = fowtio.fatigue_study(taut).loads.statistics.select("T[1]")
    assert found.maximum == pytest.approx(expected.maximum)
    for model in (taut.model, replace(taut.model, source=None)):
        study = fowtio.fatigue_study(model, cases=[CASE])
        assert study.loads.statistics.select("T[1]").std == pytest.approx(expected.std)


def test_results_are_compared_in_memory(spar, taut):
    first, second = fowtio.compare({902: fowtio.analyse(spar, [CASE]), 890: taut}).sources
    assert (first.label, second.label) == ("902", "890")
    assert second.periods["surge"] < first.periods["surge"]


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda m: fowtio.analyse(m.source.study), "fowtio.build"),
        (lambda m: fowtio.analyse(m, CASE), "a list of fowtio.LoadCase"),
        (lambda m: fowtio.analyse(m, [SEA]), "SeaState, expected fowtio.LoadCase"),
        (lambda m: fowtio.analyse(m, [CASE], {"seed": 2}), "fowtio.Settings"),
        (lambda m: fowtio.run_study(m), "analyse takes a Model"),
        (lambda m: fowtio.fatigue_study(m, settings=fowtio.Settings()), "FatigueSettings"),
        (lambda m: replace(CASE, parked=True), "fowtio.Parked"),
        (lambda m: replace(CASE, current=0.5), "fowtio.Current"),
        (lambda m: replace(CASE, sea=None), "still"),
    ],
)
def test_an_argument_of_the_wrong_type(spar, call, message):
    with pytest.raises(TypeError, match=message):
        call(spar)


def test_an_angle_in_degrees_gives_a_warning(spar):
    case = replace(CASE, wind_speed=20.0, parked=fowtio.Parked(yaw_error=8))
    assert any("yaw error of 'sea' is 458" in str(a) for a in fowtio.analyse(spar, [case]).alerts)


def test_a_gain_of_the_wrong_sign(spar):
    model = spar.scaled("controller.pitch.proportional", -1.0)
    case = replace(CASE, wind_speed=18.0, turbulence="B")
    with pytest.raises(fowtio.ModelError, match="diverges at 18 m/s"):
        fowtio.analyse(model, [case], fowtio.Settings(realisations=16, seed=3))
