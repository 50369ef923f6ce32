"""`fowtio.validate` judges a model that was changed in Python, and not its files."""

import pytest

import fowtio


@pytest.mark.extended
def test_a_change_reaches_the_comparison_with_given_records(oc4_folder, tmp_path):
    """With a line that is 10 m shorter, OC4's surge stiffness nearly doubles."""
    model = fowtio.build(oc4_folder / "input/oc4.fst")
    record = oc4_folder / "reference/decay_surge.outb"
    shorter = fowtio.validate(model.with_value("mooring.length", 825.0), record, tmp_path)
    assert (fowtio.validate(model, record).verdict, shorter.verdict) == ("pass", "fail")
    assert "mooring.length" in (tmp_path / "validation.html").read_text("utf-8")


def test_changes_pass_to_a_model_of_other_files(oc4):
    """The search for causes builds such models, here with another drag model."""
    changed = oc4.model.with_value("options.low_frequency_excitation", "hydrostatic")
    changed = changed.with_value("mooring.length.1", 840.0)
    other = oc4.model.with_value("options.drag_model", "relative").with_changes_of(changed)
    assert other.options.drag_model == "relative"
    assert set(other.changes) == {"options.drag_model", *changed.changes}
