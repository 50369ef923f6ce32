"""Catenaries in shallow water: their integration in time, and the warning of the linear model."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.analyse import solve_model
from fowtio.results.checks import loads_alerts
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.environment.current import Current
from fowtio_model.mooring.lumped_mass import LumpedLeg
from fowtio_model.mooring.system import mooring_forces
from fowtio_model.rainflow import rainflow_del
from validation.scripts.shallow_water import (
    FLOATERS,
    FOLDER,
    MOTIONS,
    simulate_against_openfast,
    study_of,
)
from validation.tools.scorecard.records import read_record

pytestmark = pytest.mark.extended

FIRST_LEG = np.array([0])


def still_water(period):
    return PeriodicRecord(period, np.zeros(1), np.zeros((round(2 * period), 1), complex))


@pytest.fixture(scope="module")
def semi():
    return fowtio.build(study_of("semi_15mw"))


def test_the_tensions_are_moordyn_s_in_the_motion_of_openfast(semi):
    """MoorDyn has 80 segments. The 3 % allow for the 24 elements here."""
    recorded = read_record(FOLDER / "semi_15mw" / "record.nc").to_pandas().iloc[:-1:5]
    motion = recorded[MOTIONS].to_numpy() * np.repeat([1.0, np.pi / 180], 3)
    leg = LumpedLeg(semi.mooring, FIRST_LEG, mooring_forces(semi.mooring, motion))
    tension = leg.tensions(still_water(600.0))[..., 0]
    expected = recorded[["FAIRTEN1", "ANCHTEN1"]].to_numpy()
    dels = [rainflow_del([series], 0.25, np.full(2, 4.0)) for series in (tension, expected)]
    assert dels[0] == pytest.approx(dels[1], rel=0.03)
    assert tension.max(axis=0) == pytest.approx(expected.max(axis=0), rel=0.03)
    assert tension.min(axis=0) == pytest.approx(expected.min(axis=0), abs=0.03 * expected.mean())


def test_a_long_wave_loads_a_line_as_a_current_of_its_velocity_does(semi):
    """In a wave much longer than the depth, the water moves at u = η √(g / h) at all heights."""
    record, speed = still_water(600.0), 1.5
    record.waves[1] = speed / np.sqrt(9.80665 / 100.0)
    system = replace(semi.mooring, dynamics=replace(semi.mooring.dynamics, in_waves=True))
    system = replace(system, current=None)
    static = mooring_forces(system, np.zeros((len(record.time()), 6)))
    in_wave = LumpedLeg(system, FIRST_LEG, static).tensions(record)[:, 0, 0]
    system = replace(system, current=Current(depth_independent=speed))
    calm = still_water(30.0)
    static = mooring_forces(system, np.zeros((len(calm.time()), 6)))
    in_current = LumpedLeg(system, FIRST_LEG, static).tensions(calm)[:, 0, 0]
    # The crest passes the line near time zero, and the water rests a quarter of a period later.
    at_crest, at_rest = np.r_[-80:80], np.r_[520:680]
    unloaded = in_wave[at_rest].mean()
    change = in_current.mean() - unloaded
    assert abs(change) > 500.0  # N
    assert in_wave[at_crest].mean() - unloaded == pytest.approx(change, rel=0.1)


@pytest.mark.parametrize(("height", "is_warned"), [(5.0, False), (11.0, True)])
def test_the_linear_analysis_warns_if_the_shape_of_a_line_changes_much(semi, height, is_warned):
    (storm,) = study_of("semi_15mw").cases
    case = replace(storm, turbulence=None, sea=replace(storm.sea, significant_height=height))
    alerts = loads_alerts(semi, solve_model(semi, [case], semi.settings.linear))
    assert any(alert.code == "line_shape" for alert in alerts) == is_warned


@pytest.mark.parametrize("floater", FLOATERS)
@pytest.mark.slow
def test_simulate_has_the_tensions_of_openfast_in_shallow_water(floater):
    """The limit is half the scorecard's 10 %, because waves and wind are the same."""
    errors = simulate_against_openfast(floater).loc[["T[1]", "T_a[1]"], ["std", "del"]]
    assert errors.abs().max(axis=None) < 0.05
