"""Blade pitch and thrust of a parked or idling rotor, in a model that has a controller."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from tests.support import ROOT
from tests.support.models import shared_model

pytestmark = pytest.mark.extended
STILL = fowtio.SeaState(kind="still")


@pytest.fixture(scope="module")
def model():
    return shared_model(ROOT / "validation/oc4_deepcwind/input/operating.fst")


@pytest.mark.slow
def test_the_thrust_balances_the_shear_force_in_the_tower(model):
    """Flat blades and no tower drag: the thrust is the only horizontal load of the wind.

    A platform that only heaves keeps the weight out of the shear force. The 2 % allow for the tilt
    of the shaft.
    """
    rigid = replace(model, dofs=("heave",), aerodynamics=replace(model.aerodynamics, tower=None))
    parked = fowtio.Parked(blade_pitch=np.radians(5))
    case = fowtio.LoadCase(name="a", wind_speed=30.0, turbulence=0.11, sea=STILL, parked=parked)
    statistics = fowtio.analyse(rigid, [case])[0].statistics
    assert statistics["BldPitch1"].mean == pytest.approx(np.radians(5))
    assert statistics["RtAeroFxh"].mean == pytest.approx(statistics["TwrBsFxt"].mean, rel=0.02)
    assert statistics["RtAeroFxh"].std == pytest.approx(statistics["TwrBsFxt"].std, rel=0.02)
    assert statistics["GenPwr"].mean == 0
