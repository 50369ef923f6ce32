"""The extremes of a parked rotor without an azimuth, against rotors at given azimuths."""

from dataclasses import replace
from functools import cache

import numpy as np
import pytest

import fowtio
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.results.checks import model_alerts
from fowtio.results.checks.equilibrium import STALL_REMEDY
from fowtio_model.dynamics.excitation import WIND_INPUTS
from fowtio_model.loads.statistics import statistics
from fowtio_model.turbine.aero.aerodynamics import Parked
from tests.support.models import shared_model
from validation.tools.scorecard.score import read_scores

pytestmark = pytest.mark.extended

SETTINGS = fowtio.Settings(del_method="dirlik", frequency_count=200)


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder.parent / "scorecard" / "semi_5mw" / "study.fowt")


@pytest.fixture(scope="module")
def run(model):
    """Analyse a storm in which the blades stall, with blade 1 at an azimuth [deg] or at any."""
    storm = replace(model.source.load_cases[2], wind_speed=45.0)

    def analyse(azimuth):
        angle = None if azimuth is None else np.radians(azimuth)
        parked = replace(storm.parked, idling=False, yaw_error=np.radians(20), azimuth=angle)
        return fowtio.analyse(model, [replace(storm, parked=parked)], SETTINGS)[0]

    return analyse


@pytest.mark.slow
def test_blade_2_has_the_loads_of_blade_1_a_third_of_a_turn_later(run):
    first, later = run(10), run(130)
    second = statistics(first.point.other_blades, first.response, 3600.0, rainflow=False)
    found = second.select(["RootMxb2", "RootMyb2"])
    expected = later.statistics.select(["RootMxb1", "RootMyb1"])
    # The two analyses have their own frequency grids.
    np.testing.assert_allclose([found.mean, found.std], [expected.mean, expected.std], rtol=0.01)
    np.testing.assert_allclose(found.skewness, expected.skewness, rtol=0.03)  # σ³ divides it


@cache
def edgewise_peak_factors(folder, floater):
    """Return maximum and minimum about the mean, in σ: of run, and of twelve simulated hours."""
    simulated = read_scores(folder / "statistics.csv").loc[(f"{floater}_storm", "RootMxb1")]
    model = shared_model(folder / floater / "study.fowt")
    found = fowtio.analyse(model, [model.source.load_cases[2]])[0].statistics["RootMxb1"]
    expected = simulated[["maximum_openfast", "minimum_openfast"]] - simulated["mean_openfast"]
    deviations = np.array([found.expected_maximum, found.expected_minimum]) - found.mean
    return deviations / found.std, list(expected / simulated["std_openfast"])


KNOWN_ERROR = pytest.mark.xfail(strict=True, reason="see docs/reference/limits.md")


@pytest.mark.slow
@pytest.mark.parametrize("floater", ["spar_5mw", pytest.param("semi_22mw", marks=KNOWN_ERROR)])
def test_gusts_skew_the_edgewise_moment_as_in_simulations(oc4_folder, floater):
    """The simulated peaks have standard errors of 1.5 to 3.5 %."""
    found, simulated = edgewise_peak_factors(oc4_folder.parent / "scorecard", floater)
    assert found == pytest.approx(simulated, rel=0.05)


@pytest.mark.parametrize("floater", ["spar_5mw", "semi_22mw"])
def test_the_edgewise_moment_is_skewed_to_the_simulated_side(oc4_folder, floater):
    """A Gaussian moment would have equal peaks."""
    for above, below in edgewise_peak_factors(oc4_folder.parent / "scorecard", floater):
        assert above > -1.05 * below


@pytest.mark.parametrize("averaging", ["rotor", "point"])
def test_the_wind_inputs_carry_the_whole_spectrum_of_each_load(model, averaging):
    """The gradients of a fully coherent wind vanish, which once ended the choice of the inputs."""
    model = replace(model, options=replace(model.options, wind_averaging=averaging))
    storm = replace(model.source.load_cases[2], parked=Parked(azimuth=0.0))
    (point,) = solve_operating_points(model, [storm], SETTINGS)
    turbulent, omega = point.system.linear_turbine._turbulent, np.geomspace(0.01, 4.0, 30)
    rows = turbulent.basis[WIND_INPUTS:]
    expected = np.einsum("id,nde,ie->i", rows, turbulent.cross_spectra(omega).real, rows)
    spectra, on_blades, on_tower = turbulent.inputs(omega)
    found = np.einsum("kn,nik->i", spectra, np.abs(on_blades + on_tower) ** 2)
    assert found == pytest.approx(expected, rel=0.01)  # 0.2 % may be left, at other frequencies


@pytest.mark.slow
def test_the_extremes_cover_all_azimuths(run):
    names = ["RootMyb1", "RootMxb1", "TwrBsMyt", "TwrBsMxt"]
    found = run(None).largest
    each = [run(azimuth).largest for azimuth in range(0, 360, 45)]
    worst = np.array([[largest[name] for name in names] for largest in each]).max(axis=0)
    # The model has a blade every 30°, and thus misses a maximum by 1 - cos 15° = 3.4 % at most if
    # the load varies as a cosine.
    assert np.all([found[name] for name in names] > 0.966 * worst)
    assert found["RootMyb1"] < 1.2 * worst[0]  # the reference has a blade every 45° only


def test_a_blade_that_is_longer_in_aerodyn_gives_a_warning(model):
    blade = replace(model.aerodynamics.blade, radius=1.1 * model.aerodynamics.blade.radius)
    longer = replace(model, aerodynamics=replace(model.aerodynamics, blade=blade))
    storm = replace(model.source.load_cases[2], turbulence=None)
    (point,) = solve_operating_points(model, [storm], SETTINGS)

    def messages(model, point):
        return str([alert.message for alert in model_alerts(model, (), [point], SETTINGS)])

    assert "in AeroDyn, but" not in messages(model, point)
    assert "in AeroDyn, but 63 m" in messages(longer, point)


def test_an_unstable_tower_is_blamed_on_stall(oc4_folder):
    """validation/scripts/idling_stability.py shows this cause in OpenFAST."""
    model = shared_model(oc4_folder.parent / "iea15_semi" / "semi.fowt")
    parked = Parked(yaw_error=np.radians(20), azimuth=0.5)
    case = replace(model.source.load_cases[0], wind_speed=50.0, turbulence=None, parked=parked)
    alerts = fowtio.analyse(model, [case], SETTINGS).alerts
    of_tower = [a for a in alerts if a.code == "unstable" and "Tower" in a.message]
    assert {alert.remedy for alert in of_tower} == {STALL_REMEDY}
