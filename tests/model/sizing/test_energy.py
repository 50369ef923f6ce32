"""Energy yield and its cost against closed forms."""

import numpy as np
import pytest

from fowtio_model.sizing.energy import Finance, PowerCurve, levelised_cost, yearly_energy

CURVE = PowerCurve(wind_speed=np.array([6.0, 12.0, 25.0]), power=np.array([1.25e6, 10e6, 10e6]))


def test_a_turbine_at_rated_power_all_year():
    assert yearly_energy(CURVE, [15.0], [1.0], [0.0]) == pytest.approx(10 * 8766)


def test_a_leaning_rotor_loses_the_cube_of_the_cosine_below_rated_wind():
    upright, leaning = yearly_energy(CURVE, [5.0], [0.4], np.array([[0.0], [np.pi / 3]]))
    assert leaning == pytest.approx(upright / 8)
    assert upright == pytest.approx(0.4 * 8766 * 1.25 * (5 / 6) ** 3)


def test_the_pitch_adds_to_the_tilt_of_the_shaft():
    """The shaft is inclined by 30°, 60° and 0°, whose cosines are √3/2, 1/2 and 1."""
    pitch = np.radians([[0.0], [30.0], [-30.0]])
    upright, leaning, level = yearly_energy(CURVE, [5.0], [1.0], pitch, np.radians(-30.0))
    assert upright == pytest.approx(8766 * 1.25 * (5 / 6) ** 3)
    assert leaning == pytest.approx(upright / 3**1.5)
    assert level == pytest.approx(8 * leaning)


def test_energy_costs_what_pays_the_capital_back():
    finance = Finance(other_cost=20e6, yearly_cost=1e6, discount_rate=0.06)
    price = levelised_cost(5e6, 40e3, finance, 25)
    years = np.arange(1, 26)
    income = (price * 40e3 - 1e6) / 1.06**years
    assert income.sum() == pytest.approx(25e6)
    assert levelised_cost(5e6, 40e3, Finance(), 25) == pytest.approx(5e6 / 25 / 40e3)
