"""The aeroelastic turbine against OpenFAST's linearisations and its run in steady wind.

The limits for modes are the project's requirement; see `validation/scripts/campbell.py`.
"""

import importlib.util
import sys

import pytest

from tests.support import ROOT

_SPEC = importlib.util.spec_from_file_location(
    "campbell_script", ROOT / "validation" / "scripts" / "campbell.py"
)
script = sys.modules[_SPEC.name] = importlib.util.module_from_spec(_SPEC)
_SPEC.loader.exec_module(script)

QUICK = [("semi_5mw", "heeled_parked"), ("semi_15mw", "heeled_16"), ("semi_22mw", "upright_10")]
CONDITIONS = [
    pytest.param(deck, name, marks=[] if (deck, name) in QUICK else [pytest.mark.extended])
    for deck in script.DECKS
    for attitude in ("upright", "heeled")
    for name in (f"{attitude}_{wind}" for wind in ("parked", "06", "10", "16", "24"))
]


@pytest.mark.parametrize(("deck", "condition"), CONDITIONS)
@pytest.mark.extended
def test_modes_and_mean_loads(deck, condition):
    comparison = script.Comparison(deck, condition)
    modes = comparison.modes
    assert len(modes) >= 17
    assert modes.damping_error.abs().max() < 1  # 10 %, or 0.3 % of critical
    resonant = modes[modes.damping_openfast < script.NEARLY_CRITICAL]
    assert resonant.frequency_error.abs().max() < 0.02
    assert comparison.means.error.abs().max() < 0.05  # the requirement for every load channel


@pytest.mark.parametrize("deck", ["semi_15mw", "semi_22mw"])
@pytest.mark.extended
def test_frequency_responses_of_the_channels(deck):
    assert script.Comparison(deck, "heeled_16").response_errors.max(axis=None) < 0.05


@pytest.mark.parametrize("unsteady", [False, True])
def test_periodic_loads_in_shear_and_yaw_error(unsteady):
    """Means and 1P are within the 5 % required of every channel. The small 3P and 6P loads, which
    are mostly near resonances, are within the 15 % beyond which an error needs an alert.
    """
    error = script.harmonics(unsteady=unsteady).error
    assert error.loc[:, [0, 1]].max() < 0.05
    assert error.max() < 0.15
