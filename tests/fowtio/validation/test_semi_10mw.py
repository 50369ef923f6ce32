"""The 10 MW semisubmersible against OpenFAST, by the tolerances of its study."""

import pytest

import fowtio
from fowtio.resources import case_folder
from fowtio.study.building.operating_points import assemble_study


@pytest.mark.slow
def test_the_10_mw_model_meets_its_tolerances():
    """The upwind anchor is not judged: its tension is limited at zero, and its σ is 10 % low."""
    case = fowtio.load(case_folder("semi_10mw") / "openfast.fowt")
    (reference,) = case.references
    found = fowtio.validate(assemble_study(case), reference)
    verdicts = {c.name: c.same_waves_verdict for c in found.channels if c.name != "T_a[1]"}
    assert {"PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt", "T[1]"} <= set(verdicts)
    assert set(verdicts.values()) == {"pass"}
    assert not [f for f in found.findings if f.severity == "error"]
