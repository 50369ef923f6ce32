"""When a study is said to agree with its linearisations."""

import pytest

from fowtio.alerts import ERROR, WARNING, Alert
from fowtio.results.report.agreement import Agreement


@pytest.mark.parametrize(
    ("severity", "kind", "holds"),
    [(WARNING, "other_floater", False), (ERROR, "sinks", False), (WARNING, "moving", True)],
)
def test_an_error_or_a_contradiction_ends_the_agreement(severity, kind, holds):
    alert = Alert(severity=severity, code="linearisation", kind=kind, message="A finding.")
    assert Agreement((), [alert]).holds == holds
