"""Labelled results, outputs of a changed model, and the messages for wrong arguments."""

import pickle
from dataclasses import replace

import numpy as np
import pytest
from matplotlib.figure import Figure

import fowtio
from fowtio_model.frequencies import integration_weights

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


@pytest.mark.slow
def test_a_command_is_given_only_if_it_repeats_the_analysis(spar):
    def has_command(*arguments):
        return "fowtio run" in fowtio.analyse(*arguments).to_xarray().attrs["history"]

    storm = spar.source.load_cases[-1:]
    assert has_command(spar, storm)
    assert not has_command(spar.scaled("tower.stiffness_fa", 1.1), storm)
    assert not has_command(spar, storm, fowtio.Settings(duration=600.0))
    assert not has_command(spar, [CASE])


@pytest.mark.extended
def test_fatigue_takes_the_changed_model_and_its_settings(taut):
    expected = taut.statistics["T[1]"]
    as_is = fowtio.FatigueSettings(as_is=True)
    found = fowtio.fatigue_study(taut, settings=as_is).loads.statistics["T[1]"]
    assert found.expected_maximum == pytest.approx(expected.expected_maximum)
    for model in (taut.model, replace(taut.model, source=None)):
        study = fowtio.fatigue_study(model, cases=[CASE], settings=as_is)
        assert study.loads.statistics["T[1]"].std == pytest.approx(expected.std)


def test_results_are_compared_in_memory(spar, taut):
    first, second = fowtio.compare({902: fowtio.analyse(spar, [CASE]), 890: taut}).sources
    assert (first.label, second.label) == ("902", "890")
    assert second.periods["surge"] < first.periods["surge"]


def test_results_show_their_numbers_in_the_console_and_in_notebooks(spar, taut):
    statistics = taut[0].statistics
    std = f"{statistics['PtfmHeave'].std:.4g}"
    assert list(statistics) == list(statistics.names)
    for shown in (repr(statistics), statistics._repr_html_(), repr(statistics["PtfmHeave"])):
        assert std in shown
    assert "PtfmHeave" in repr(taut.statistics)
    comparison = fowtio.compare({"first": taut, "second": taut})
    assert f"{comparison.sources[0].periods['heave']:.3g}" in comparison._repr_html_()
    assert taut[0].plot.psd("PtfmHeave")._repr_png_().startswith(b"\x89PNG")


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


@pytest.mark.extended
def test_an_angle_in_degrees_gives_a_warning(spar):
    case = replace(CASE, wind_speed=20.0, parked=fowtio.Parked(yaw_error=8))
    assert any("yaw error of 458" in str(a) for a in fowtio.analyse(spar, [case]).alerts)


@pytest.mark.extended
def test_a_gain_of_the_wrong_sign(spar):
    model = spar.scaled("controller.pitch.proportional", -1.0)
    case = replace(CASE, wind_speed=18.0, turbulence="B")
    with pytest.raises(fowtio.ModelError, match="diverges at 18 m/s"):
        fowtio.analyse(model, [case], fowtio.Settings(realisations=16, seed=3))


def test_the_psd_per_hertz_is_the_squared_rao_times_the_wave_spectrum(oc4):
    linear = oc4.model.with_value("options.drag_model", "relative")
    (storm,) = fowtio.analyse(linear, [oc4.named_case("storm")])
    rao = storm.rao.sel(channel="PtfmHeave", heading=30.0)
    assert storm.rao.dims == ("channel", "heading", "frequency")
    assert (rao.unit, rao.frequency.units, rao.heading.units) == ("m", "Hz", "deg")
    # In long waves, the floater follows the water surface.
    assert complex(rao.interp(frequency=0.01)) == pytest.approx(1.0, abs=0.05)

    waves = storm.to_xarray().wave_psd.sel(heading=30.0)
    assert 4 * waves.integrate("frequency") ** 0.5 == pytest.approx(7.0, rel=0.01)  # Hs
    assert 1 / waves.idxmax() == pytest.approx(12.0, rel=0.02)  # Tp
    psd = storm.psd.sel(channel="PtfmHeave")
    np.testing.assert_allclose(psd, abs(rao) ** 2 * waves, rtol=1e-6, atol=1e-12)


def test_the_psd_integrates_to_the_variance(oc4_results):
    result = oc4_results["operating"]
    for channel in ("PtfmPitch", "TwrBsMyt", "T[2]"):
        psd = result.psd.sel(channel=channel)
        variance = integration_weights(psd.frequency.values) @ psd.values
        assert variance == pytest.approx(result.statistics[channel].std ** 2, rel=1e-6)
        # xarray integrates by the trapezoidal rule, and the statistics are of fourth order.
        assert float(psd.integrate("frequency")) == pytest.approx(variance, rel=5e-3)


def test_a_statistic_has_one_name_everywhere(oc4_results):
    results = oc4_results
    table, data = results.to_pandas(), results.to_xarray()
    assert table.index.names == ["case", "channel"]
    position = results.case_names.index("storm")
    for name in table.columns.drop("unit"):
        expected = table.loc[("storm", "TwrBsMyt"), name]
        assert getattr(results["storm"].statistics["TwrBsMyt"], name) == expected
        assert getattr(results.statistics["TwrBsMyt"], name)[position] == expected
        assert data[name].sel(case="storm", channel="TwrBsMyt") == expected
    assert results.rao.dims == ("case", "channel", "heading", "frequency")
    with pytest.raises(KeyError, match="the names are PtfmSurge"):
        results["storm"].statistics["Pitching"]


@pytest.mark.extended
def test_the_modes_of_a_model_follow_the_wind_and_a_change(oc4_folder):
    model = fowtio.build(oc4_folder / "oc4.fowt")
    parked = model.modes().to_pandas()
    assert parked.period["heave"] == pytest.approx(17.07, rel=0.01)  # OpenFAST's free decay
    np.testing.assert_allclose(parked.period * parked.frequency, 1.0)
    operating = model.modes(11.0).to_pandas()
    assert operating.damping_ratio["pitch"] > 3 * parked.damping_ratio["pitch"]
    longer = model.with_value("mooring.length", 845.0)
    assert longer.modes().to_pandas().period["surge"] > 1.05 * parked.period["surge"]
    assert longer.cases == model.cases
    assert "mooring.length" in repr(longer)
    assert "heave" in repr(model.modes())
    assert "<table" in model.modes()._repr_html_()


def test_results_are_drawn_on_given_axes(oc4_results):
    storm, figure = oc4_results["storm"], Figure()
    magnitude, phase, density = figure.subplots(3)
    assert storm.plot.rao("PtfmHeave", ax=[magnitude, phase]) is figure
    oc4_results["operating"].plot.rao("PtfmHeave", ax=magnitude)
    storm.plot.psd("PtfmHeave", ax=density)
    first, second = magnitude.lines
    np.testing.assert_allclose(first.get_ydata(), abs(storm.rao.sel(channel="PtfmHeave"))[0])
    assert first.get_color() != second.get_color()
    assert len(phase.lines) == 1
    np.testing.assert_allclose(density.lines[0].get_ydata(), storm.psd.sel(channel="PtfmHeave"))
    with pytest.raises(ValueError, match="needs 2 or 4"):
        storm.plot.rao(["PtfmHeave", "PtfmPitch"], ax=density)
