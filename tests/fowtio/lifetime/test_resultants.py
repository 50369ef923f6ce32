"""Headline loads and motions do not depend on the direction of the x axis."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.extremes.design_loads import design_loads
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.fatigue.tower import base_station
from fowtio.lifetime.load_table import LoadTable
from fowtio.results.checks import loads_alerts
from fowtio.results.tables import summary
from fowtio_model.environment.sea import SeaState
from fowtio_model.loads.channels import channel_mean, join_outputs
from fowtio_model.loads.extremes import expected_deviations, upcrossing_rate
from fowtio_model.loads.fatigue import SECONDS_PER_YEAR
from fowtio_model.loads.lifetime import channel_moments, combined
from fowtio_model.loads.non_gaussian import channel_shape
from fowtio_model.loads.periodic import Harmonics
from fowtio_model.loads.resultants import BASE_MOMENT, COMPONENTS, OFFSET
from fowtio_model.loads.rotating import RotatingLoads
from fowtio_model.loads.statistics import stack, statistics
from tests.support.models import shared_model

pytestmark = pytest.mark.extended


def weather(degrees):
    """Wind in a direction, with waves misaligned by 30 degrees."""
    sea = SeaState(significant_height=4.0, peak_period=11.0, heading=np.radians(degrees + 30))
    return LoadCase(
        name=f"at {degrees}",
        wind_speed=14.0,
        turbulence="B",
        sea=sea,
        wind_heading=np.radians(degrees),
        hours=1.0,
    )


@pytest.fixture(scope="module")
def results(oc4_folder):
    model, cases = shared_model(oc4_folder / "oc4_operating.fowt"), map(weather, (10, 130, -110))
    return fowtio.analyse(model, list(cases), fowtio.Settings(realisations=16))


@pytest.fixture(scope="module")
def loads(results):
    return LoadTable(
        model=results.model,
        settings=results.settings,
        cases=results.cases,
        statistics=results.statistics,
    )


@pytest.mark.slow
def test_headlines_have_the_symmetry_of_the_floater(loads, results):
    """2 %: the panels and drag elements of OC4 are not exactly symmetric under 120 degrees."""
    vectors = [loads.statistics.index(name) for name in COMPONENTS]
    designs = [design_loads(loads.take(lambda s, one=one: s is one)) for one in loads.cases]
    for values in (
        [design.extreme[0, vectors] for design in designs],
        [design.equivalent_range[vectors] for design in designs],
        [row[1:] for row in summary(results.case_results).rows],
    ):
        np.testing.assert_allclose(values[1:], [values[0]] * 2, rtol=0.02)


@pytest.mark.slow
def test_five_directions_give_the_maximum_of_all(results):
    """Against 360 projections, each with its own skewness and kurtosis; without harmonics."""
    item, angles = results[1], np.radians(np.arange(360))
    rows = np.stack([np.cos(angles), np.sin(angles)], axis=1)
    found = statistics(item.point.outputs, item.response, 3600.0, rainflow=False)
    for name, pair in COMPONENTS.items():
        outputs = join_outputs([combined(item.point.outputs, pair, row) for row in rows])
        m0, _, m2, _ = channel_moments(outputs, item.response).T
        shape = channel_shape(outputs, item.response, m0)
        above, _ = expected_deviations(np.sqrt(m0), upcrossing_rate(m0, m2), 3600.0, shape=shape)
        expected = (channel_mean(outputs, item.response) + above).max()
        assert found.maximum[found.index(name)] == pytest.approx(expected, rel=2e-4)  # 1 - cos 1°


@pytest.mark.slow
def test_the_peaks_of_the_rotors_records_are_those_of_the_worst_direction(results):
    """Against 72 projections, each with its own peaks in the records."""
    item, angles = results[1], np.radians(np.arange(0, 360, 5))
    own, rows = item.point.outputs, np.stack([np.cos(angles), np.sin(angles)], axis=1)
    for name, pair in COMPONENTS.items():
        projections = [combined(own, pair, row, f"at {k}") for k, row in enumerate(rows)]
        outputs = join_outputs([own, *projections])
        found = statistics(
            outputs, item.response, 3600.0, rotor=item.solution.rotor_simulation, rainflow=False
        )
        expected = found.select([f"at {k}" for k in range(len(rows))]).maximum.max()
        assert found[name].expected_maximum == pytest.approx(expected, rel=5e-3)


@pytest.mark.slow
def test_a_vector_with_one_component_is_that_component(results):
    item = results[1]
    found = statistics(item.point.outputs.select(["PtfmSway"]), item.response, 3600.0)
    assert found.names == ("PtfmSway", OFFSET)
    assert found.maximum[1] == pytest.approx(abs(found.largest[0]), rel=1e-5)  # float32


@pytest.mark.slow
def test_damage_accumulates_at_fixed_points_of_the_section(loads):
    """Equal uniaxial loads 120 degrees apart: the mean of cos⁴ is 3/8 at every point."""
    angles, k = np.radians([10, 130, 250]), loads.statistics.index("TwrBsMyt")
    axes = np.stack([np.cos(angles), np.sin(angles)], axis=1)
    cross = np.einsum("si,sj,m->smij", axes, axes, loads.statistics.moments[0, k])
    factors = {BASE_MOMENT: np.full((3, 4), loads.statistics.range_factor[0, k])}
    uniaxial = replace(loads.statistics, cross_moments={BASE_MOMENT: cross}, vector_factors=factors)
    found = design_loads(replace(loads, statistics=uniaxial)).equivalent_range[
        loads.statistics.index(BASE_MOMENT)
    ]
    assert found == pytest.approx((3 / 8) ** 0.25 * loads.statistics.equivalent_range[0, k])


@pytest.mark.slow
def test_a_diagonal_offset_raises_the_alert(loads, results):
    """The limit, a quarter of the depth, is 10 % above both surge and sway."""
    item, model = results[1], loads.model
    depth = 4.4 * max(item.largest["PtfmSurge"], item.largest["PtfmSway"])
    shallow = model.with_value("hydro.depth", depth)
    item = replace(item.solution, model=shallow, known_nonlinearities=None)
    assert "large_motion" in {alert.code for alert in loads_alerts(shallow, [item])}


@pytest.mark.slow
def test_harmonics_reach_resultants_and_lifetime_loads(results, loads):
    """A 3P moment along 30 degrees that is much larger than the random one."""
    item, size, speed = results[1], 1e12, 1.2
    outputs = item.point.outputs
    amplitude = np.zeros((len(outputs.names), 1), dtype=complex)
    for name, part in (("TwrBsMxt", np.sqrt(3) / 2), ("TwrBsMyt", 0.5)):
        amplitude[outputs.names.index(name)] = 1j * size * part
    periodic = Harmonics(fundamental=speed, orders=np.array([3]), amplitude=amplitude)
    none = np.zeros_like(item.solution.spectra)
    rotating = RotatingLoads(spectra=none, periodic=periodic, lines=none)
    found = statistics(outputs, item.response, 3600.0, rotating=rotating)
    k = found.index(BASE_MOMENT)
    expected = size / np.sqrt(2), 2 * size * (3 * speed / (2 * np.pi)) ** 0.25, size
    # the random part is 1e-4 of the sine
    assert (found.std[k], found.equivalent_range[k], found.maximum[k]) == pytest.approx(
        expected, 1e-3
    )
    table = replace(loads, cases=loads.cases[:1], statistics=stack([found]))
    assert design_loads(table).equivalent_range == pytest.approx(
        found.equivalent_range, rel=1e-5
    )  # float32
    tower = base_station(table, FatigueSettings())
    seconds = table.probability[0] * tower.damage.years * SECONDS_PER_YEAR
    at_1_hz = tower.damage.equivalent_range.max() * (tower.damage.cycles / seconds) ** (1 / 3)
    # Curve D has the slope 3, for which Rayleigh ranges scaled at the slope 4 are 7.5 % low.
    exact = 2 * size * (3 * speed / (2 * np.pi)) ** (1 / 3) / tower.section.modulus
    assert at_1_hz / exact == pytest.approx(0.925, abs=0.002)
