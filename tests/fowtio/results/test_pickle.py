"""Models and results pass between processes."""

import pickle
from concurrent.futures import ProcessPoolExecutor
from multiprocessing import get_context

import pytest

import fowtio
from tests.support import ROOT
from tests.support.models import shared_model

SEA = fowtio.SeaState(significant_height=4.0, peak_period=10.0)
COARSE = fowtio.Settings(frequency_count=120, realisations=16)
pytestmark = pytest.mark.extended


def assert_same(found, expected):
    """Only the order of a sum may differ between two processes."""
    assert found.alerts == expected.alerts
    assert found[0].statistics.std == pytest.approx(expected[0].statistics.std, rel=1e-6)
    assert found[0].rao.to_numpy() == pytest.approx(expected[0].rao.to_numpy(), rel=1e-6)
    assert found[0].point.modes.frequency_infinite == pytest.approx(
        expected[0].point.modes.frequency_infinite, rel=1e-6
    )


@pytest.mark.ci_cases("oc4_drift.fowt")
@pytest.mark.parametrize("study", ["demo.fowt", "oc4_files.fowt", "oc4_drift.fowt"])
def test_results_survive_a_pickle(study):
    model = shared_model(ROOT / "validation/oc4_deepcwind" / study)
    speed = 0.0 if study == "oc4_drift.fowt" else 18.0
    case = fowtio.LoadCase(name="a", wind_speed=speed, turbulence="B" if speed else None, sea=SEA)
    results = fowtio.analyse(model, [case], COARSE)
    assert_same(pickle.loads(pickle.dumps(results)), results)


@pytest.mark.slow
def test_a_new_process_analyses_a_changed_model():
    model = fowtio.build(ROOT / "validation/oc4_deepcwind/input/oc4.fst")
    changed = model.with_value("mooring.length", 840.0)
    cases = [fowtio.LoadCase(name="waves", wind_speed=0.0, turbulence=None, sea=SEA)]
    with ProcessPoolExecutor(1, mp_context=get_context("spawn")) as pool:
        found = pool.submit(fowtio.analyse, changed, cases, COARSE).result()
    assert_same(found, fowtio.analyse(changed, cases, COARSE))
