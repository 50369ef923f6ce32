"""In a steady wind, the waves can take the controller across a switch.

The references are 300 s of periodic waves in OpenFAST 5.0.0, with DBEMT_Mod 3 and a ConvTol of
1e-6. At 1e-4, the nacelle's pitch acceleration has a mean, which the floating feedback integrates.
"""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.formats.deck.turbine.baseline_control import baseline_control
from tests.support.models import shared_model

pytestmark = pytest.mark.slow

RPM, DEGREE = np.pi / 30, np.pi / 180
# The 15 MW semisubmersible with ROSCO 2.10.6, after 600 s of transient: mean and σ
NEAR_RATED = {
    "RotSpeed": (7.5484 * RPM, 0.03347 * RPM),
    "BldPitch1": (3.6914 * DEGREE, 0.1063 * DEGREE),
    "GenTq": (18953e3, 210.6e3),
    "RtAeroFxh": (1929e3, 39.62e3),
    "PtfmPitch": (5.3001 * DEGREE, 0.08528 * DEGREE),
}


def steady(wind_speed, height, gamma=None):
    sea = fowtio.SeaState(significant_height=height, peak_period=10.0, gamma=gamma)
    return fowtio.LoadCase(name="steady", wind_speed=wind_speed, turbulence=None, sea=sea)


@pytest.fixture(scope="module")
def near_rated(oc4_folder):
    model = shared_model(oc4_folder.parent / "scorecard/semi_15mw/main.fst")
    return fowtio.analyse(model, [steady(11.0, 2.0, gamma=3.3)])[0]


@pytest.fixture(scope="module")
def baseline(oc4_folder):
    model = shared_model(oc4_folder / "input/operating.fst")
    published = baseline_control("DISCON_OC3Hywind.dll", model.source.deck.servodyn.path)
    return replace(model, controller=published.controller)


def test_run_and_simulate_agree_with_openfast_near_rated(near_rated):
    series = simulate_channels(near_rated.solution, Realisation(count=6000, step=0.1))
    for name, (mean, std) in NEAR_RATED.items():
        found = near_rated.statistics[name]
        assert [found.mean, series[name].mean()] == pytest.approx([mean] * 2, rel=0.005), name
        # 300 s hold about ten excursions of the blade pitch, and the waves have other phases.
        assert [found.std, series[name].std()] == pytest.approx([std] * 2, rel=0.15), name


def test_the_torque_of_the_baseline_controller_saturates(baseline):
    """OC4 in OpenFAST, after 300 s of transient. The tangent gives the torque a σ of 2.5 kN m."""
    (result,) = fowtio.analyse(baseline, [steady(11.4, 4.0)])
    assert result.statistics["GenTq"].std == pytest.approx(1363.0, rel=0.15)
    assert result.statistics["RotSpeed"].std == pytest.approx(0.08293 * RPM, rel=0.05)


def test_far_from_a_switch_nothing_is_simulated(baseline):
    results = fowtio.analyse(baseline, [steady(8.0, 4.0), steady(18.0, 4.0)])
    assert [result.solution.rotor_simulation for result in results] == [None, None]
