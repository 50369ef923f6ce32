"""Wind fields and wave files mean the same to a deck and to a simulation."""

import shutil

import numpy as np
import pytest

import fowtio
from fowtio.errors import FormatError, ModelError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.openfast.wind_files import is_uniform_wind
from tests.support import ROOT
from tests.support.openfast_samples import bts_bytes, set_value

OC4 = ROOT / "validation/oc4_deepcwind/input"


def deck_in_field(folder, spacing=70.0):
    """Return a deck whose field begins at sea level, and has 16 m/s at 90 m below its header."""
    shutil.copytree(OC4, folder, dirs_exist_ok=True)
    gust = np.sin(np.arange(120) * np.pi / 30)[:, None, None]
    velocity = np.zeros((120, 9, 3, 3))
    velocity[..., 0] = 16 * (np.arange(9)[:, None] / 3) ** 0.2 + gust
    header = {"dz": 30.0, "dt": 0.5, "speed": 17.7, "hub": 150.0, "bottom": 0.0, "ident": 8}
    (folder / "wind.bts").write_bytes(bts_bytes(velocity, dy=spacing, **header))
    set_value(folder / "InflowWind.dat", "WindType", "3")
    set_value(folder / "InflowWind.dat", "FileName_BTS", '"wind.bts"')
    return folder / "operating.fst"


def test_a_field_may_begin_at_sea_level(tmp_path):
    wind = read_deck(deck_in_field(tmp_path)).wind
    assert (wind.speed, wind.shear) == pytest.approx((16.0, 0.2), abs=1e-3)  # 16-bit numbers


@pytest.mark.slow
def test_a_simulation_checks_the_wind_at_the_hub_of_the_turbine(tmp_path):
    model = fowtio.build(deck_in_field(tmp_path))
    case = fowtio.LoadCase(
        name="as the header", wind_speed=17.7, turbulence="B", sea=model.cases[0].sea
    )
    with pytest.raises(ModelError, match="16 m/s at the hub"):
        fowtio.simulate(model, case, wind=tmp_path / "wind.bts")


@pytest.mark.slow
def test_a_field_that_misses_the_blade_tips_is_reported(tmp_path):
    model = fowtio.build(deck_in_field(tmp_path, spacing=55.0))
    assert "small_wind_field" in {alert.code for alert in fowtio.analyse(model).alerts}
    with pytest.raises(FormatError, match="width of 110 m"):
        fowtio.simulate(model, wind=tmp_path / "wind.bts")


@pytest.mark.parametrize("heading", ["", "Time Elev\n", "-----\n3 hours\n(s) (m)\n", "! a sea\n"])
def test_a_wave_file_may_have_any_heading(tmp_path, heading):
    (tmp_path / "sea.Elev").write_text(f"{heading}0 1\n0.33 -2\n0.67 0.5\n1 0\n")
    record = fowtio.read_timeseries(tmp_path / "sea.Elev")
    assert record.channel("Wave1Elev").tolist() == [1, -2, 0.5, 0]
    assert record.time == pytest.approx(np.arange(4) / 3)


def test_a_gap_in_a_wave_file_is_refused(tmp_path):
    (tmp_path / "sea.Elev").write_text("0 1\n1 0\n2 1\n4 0\n")
    with pytest.raises(FormatError, match="4 s after 2 s"):
        fowtio.read_timeseries(tmp_path / "sea.Elev")


def test_a_uniform_wind_is_told_from_a_binary_field_of_the_same_suffix(tmp_path):
    (tmp_path / "ramp.wnd").write_text("! time, speed\n0 10 0 0 0 0.2 0 0\n")
    (tmp_path / "field.wnd").write_bytes(np.array([-99, 4, 3, 0] * 20, np.int16).tobytes())
    assert is_uniform_wind(tmp_path / "ramp.wnd")
    assert not is_uniform_wind(tmp_path / "field.wnd")
