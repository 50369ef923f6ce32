"""Damaged copies of the shipped inputs are read or refused, without an internal error."""

import sys

import pytest

from tests.support.mutations import run_commands, run_readers


@pytest.mark.parametrize(
    ("run", "count"), [(run_readers, 200), (run_commands, 8), (run_commands, 20)]
)
@pytest.mark.extended
@pytest.mark.skipif(sys.platform != "linux", reason="the limits of time and memory need Linux")
@pytest.mark.ci_cases("run_readers-200")
def test_damaged_files_are_read_or_refused(tmp_path, run, count):
    counts, failures = run(tmp_path, range(20000, 20000 + count))
    assert not failures
    assert sum(counts.values()) == count
    assert counts["refused"] > 0.2 * count
    assert counts["read"] + counts["solved"] + counts["alert"] > 0.2 * count
