"""Options of a study against time series of OpenFAST."""

import pytest

from validation.scripts.model_options import compare_drag_models, compare_tower_loads


@pytest.mark.extended
def test_integrated_loads_are_closer_than_modal_stiffness(oc4, oc4_validation):
    """Six seeds of white noise, every band with more than 1 % of the variance."""
    rows = [r for r in compare_tower_loads(oc4, oc4_validation) if r.fraction > 0.01]
    assert {r.channel for r in rows} == {"TwrBsFxt", "TwrBsMyt"}
    for row in rows:
        assert row.full < row.modal, row


@pytest.mark.slow
def test_third_order_drag_is_closest_in_heave_and_pitch(oc4):
    """Where drag is most of the damping, each simplification costs accuracy."""
    rows = {r.channel: r for r in compare_drag_models(oc4, oc4.model.source.study.references[0])}
    for channel in ("PtfmHeave", "PtfmPitch"):
        errors = rows[channel].whole
        assert errors["third_order"] < errors["relative"] < errors["body"]
