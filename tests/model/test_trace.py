"""The trace of the iterations, from --verbose and from the logger "fowtio" at level DEBUG."""

import json
import logging
import re

import numpy as np
import pytest

from fowtio.progress import entry_point, log
from fowtio_model import trace
from fowtio_model.dynamics.equilibrium import equilibrium
from fowtio_model.dynamics.force import ConstantMatrices, Force, LinearTerms, NonlinearForce
from fowtio_model.dynamics.harmonic_balance import solve_periodic
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.hydro.drag.forces import MorisonDrag

DOFS = ("heave",)
SPRING = ConstantMatrices("spring", DOFS, stiffness=[[2.0]], force=[4.0])
# At first the whole load is out of balance, and one Newton step solves a linear spring.
SPRING_TRACE = [
    "mean equilibrium: iteration 1, residual 1, tolerance 1e-19",
    "mean equilibrium: iteration 2, residual 0, tolerance 1e-19",
]


def test_debug_level_prints_on_standard_error_only(caplog, capsys):
    received = []
    with caplog.at_level(logging.DEBUG, "fowtio"), pytest.MonkeyPatch.context() as patch:
        patch.setattr(logging.root, "handlers", [])  # as without pytest
        entry_point(equilibrium)([SPRING], DOFS, progress=received.append)
    out, err = capsys.readouterr()
    assert err.splitlines() == SPRING_TRACE
    assert (out, received) == ("", [])


def test_a_handler_of_the_application_replaces_standard_error(caplog, capsys):
    with caplog.at_level(logging.DEBUG, "fowtio"):
        equilibrium([SPRING], DOFS)
    assert caplog.messages == SPRING_TRACE
    assert capsys.readouterr().err == ""


def test_nothing_is_traced_by_default(monkeypatch):
    monkeypatch.setattr(trace, "iteration", lambda *_: pytest.fail("the trace is off"))
    entry_point(equilibrium)([SPRING], DOFS, progress=print)


def test_harmonic_balance_is_traced(caplog):
    """With 2 x = 1 - x, the first update changes x from 1/2 to 1/4: by all of its new value."""
    record = PeriodicRecord(10.0, np.zeros(1), np.array([[0.0], [1.0], [0.0]], complex))
    ones = np.ones((len(record.grid.omega), 1, 1))

    class Residual(Force, NonlinearForce):
        name, dofs = "residual", DOFS
        linear_part = LinearTerms(dynamic_stiffness=0 * ones, excitation=ones)

        def residual(self, motion):
            return -motion

    with caplog.at_level(logging.DEBUG, "fowtio"):
        solve_periodic([SPRING, Residual()], DOFS, np.array([2.0]), record, {})
    assert caplog.messages[0] == "harmonic balance: iteration 1, residual 1, tolerance 0.03"


@pytest.mark.extended
def test_verbose_traces_the_drag_until_it_converges(cli, trial, tmp_path):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(logging.root, "handlers", [])
        done = cli("run", trial(height=2.37), "-o", tmp_path / "out", "--json", "--verbose")
    assert json.loads(done.out)
    pattern = rf"of {MorisonDrag.name}: iteration \d+, residual (\S+), tolerance (\S+)"
    first, *_, last = np.array(re.findall(pattern, done.err), dtype=float)
    assert first[0] > first[1]
    assert last[0] <= last[1] == 1e-4  # the default of DragTol
    assert log.level == logging.NOTSET
