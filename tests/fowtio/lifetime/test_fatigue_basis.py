"""Tables of load cases that allow a fatigue verdict, and tables that do not."""

from dataclasses import replace

import pytest

from fowtio.lifetime.design_cases import site_load_cases
from fowtio.lifetime.fatigue.basis import basis_alerts
from fowtio.lifetime.site import load_site
from fowtio.study.load_case_table import read_load_cases
from fowtio_model.environment.sea import SeaState


@pytest.fixture(scope="module")
def year(oc4_folder):
    return read_load_cases(oc4_folder / "load_cases.csv")


@pytest.mark.parametrize("site", ["fino1", "sardinia", "tuscany"])
def test_sites_allow_a_verdict(site):
    assert not basis_alerts(site_load_cases(load_site(site)))


def test_ordinary_tables_allow_a_verdict(year):
    assert not basis_alerts(year)
    assert not basis_alerts([s for s in year if s.parked is None])
    assert not basis_alerts([replace(s, turbulence=None if s.parked else 0.06) for s in year])


@pytest.mark.parametrize(
    ("scale", "remedy"),
    [
        (1 / 8766, "column Probability."),
        (1 / 87.66, "Probability [%]"),
        (0.5, "missing"),
        (25, "divide"),
    ],
)
def test_hours_must_make_a_year(year, scale, remedy):
    (alert,) = basis_alerts([replace(s, hours=scale * s.hours) for s in year])
    assert alert.code == "fatigue_hours"
    assert remedy in alert.remedy


@pytest.mark.parametrize("turbulence", [None, 0.0014])
def test_one_load_case_without_turbulence_is_named(year, turbulence):
    table = [replace(s, turbulence=turbulence) if s.name == "u22" else s for s in year]
    (alert,) = basis_alerts(table)
    assert (alert.code, alert.states) == ("fatigue_turbulence", ("u22",))


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"turbulence": 0.021}, "standard deviation in m/s"),
        ({"wind_speed": 0.0}, "does not operate"),
        ({"wind_speed": 1.0}, "does not operate"),
        ({"sea": SeaState(kind="still")}, "no waves"),
    ],
)
def test_a_year_needs_wind_and_waves(year, change, words):
    (alert,) = basis_alerts([replace(s, **change) for s in year])
    assert words in str(alert)


def test_one_wind_speed_is_no_lifetime(year):
    (alert,) = basis_alerts([s if s.parked else replace(s, wind_speed=12.0) for s in year])
    assert alert.code == "fatigue_wind"
