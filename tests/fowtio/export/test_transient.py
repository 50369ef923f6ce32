"""The warning of a long initial transient, against a simulation of the FMU."""

import html
from zipfile import ZipFile

import pytest

import fowtio
from fowtio.analysis.load_case_points import assemble_model


@pytest.mark.slow
def test_a_floater_in_a_low_sea_settles_in_the_stated_time(oc4, tmp_path):
    sea = fowtio.SeaState(significant_height=0.3, peak_period=8.0)
    low = fowtio.LoadCase(name="low", wind_speed=0.0, turbulence=None, sea=sea)
    exported = fowtio.export_fmu(
        assemble_model(oc4.model, [low], fowtio.Settings()), tmp_path, inputs=["sea"]
    )
    (warning,) = (alert for alert in exported.alerts if alert.code == "fmu_transient")
    with ZipFile(exported.files["2.0"]) as fmu:  # for users who receive nothing else
        assert warning.message in html.unescape(fmu.read("documentation/index.html").decode())

    simulation = fowtio.simulate_fmu(
        exported.files["2.0"],
        duration=exported.transient + 3600,
        discard=exported.transient,
        outputs=["Platform.Surge"],
    )
    stationary = exported.linearised.result.statistics["PtfmSurge"].std
    # 3 % is the accuracy that the export promises.
    assert simulation.values[simulation.time < 3600].std() > 1.03 * stationary
    assert simulation.settled_values.std() == pytest.approx(stationary, rel=0.03)
