"""Threads share the cores, but a worker starts none."""

import os
import subprocess
import sys
import time
from threading import get_ident

import pytest

from fowtio.parallel import in_threads, workers


def starts_threads(_=None):
    return set(in_threads(lambda _: get_ident(), range(3))) != {get_ident()}


def test_the_results_of_threads_keep_their_order():
    assert in_threads(lambda k: k**2, iter(range(20))) == [k**2 for k in range(20)]


def test_only_the_main_thread_starts_threads():
    assert starts_threads()
    assert in_threads(starts_threads, range(2)) == [False, False]


@pytest.mark.extended
def test_a_worker_process_starts_no_threads():
    def task(_):  # a local function reaches the worker without an import of this module
        return set(in_threads(lambda _: get_ident(), range(3))) == {get_ident()}

    with workers(2) as on_workers:
        assert on_workers(task, range(2)) == [True, True]


@pytest.mark.extended
@pytest.mark.skipif(os.process_cpu_count() < 2, reason="needs two cores")
def test_this_process_shares_its_tasks_with_helpers_that_stay():
    def task(number):
        time.sleep(0.01)
        return 1 / number, os.getpid()

    with workers(None) as run:
        values, places = zip(*run(task, range(1, 41), efforts=[9.0] * 40), strict=True)
        assert values == tuple(1 / number for number in range(1, 41))
        assert places[0] == os.getpid() != places[-1]
        assert run(task, [1, 2], efforts=[1.0, 1.0])[-1][1] in set(places) - {os.getpid()}
        for numbers in ([0, 1], [1, 0]):
            with pytest.raises(ZeroDivisionError):
                run(task, numbers, efforts=[9.0, 9.0])


@pytest.mark.extended
@pytest.mark.skipif(os.process_cpu_count() < 2, reason="needs two cores")
def test_helpers_get_the_inputs_as_they_were_before_this_process_worked():
    """A model stores what it computes, and could not be sent while that happens."""
    stored, command = [], os.getpid()

    def task(inputs):
        if os.getpid() != command:
            return len(inputs)
        inputs.append(None)
        time.sleep(0.2)
        return 0

    with workers(None) as run:
        run(abs, [1, 2], efforts=[9.0, 9.0])  # the helpers are ready from now on
        assert set(run(task, [stored] * 9, efforts=[9.0] * 9)) == {0}


@pytest.mark.extended
@pytest.mark.skipif(os.name != "posix" or os.process_cpu_count() < 2, reason="needs POSIX signals")
@pytest.mark.parametrize("jobs", [2, None])
def test_workers_end_with_a_killed_command(jobs):
    """The output stays open as long as any worker lives."""
    program = (
        "import os, time; from fowtio.parallel import workers; command = os.getpid()\n"
        "def task(_): os.getpid() == command or os.kill(command, 9); time.sleep(200)\n"
        f"with workers({jobs}) as run: run(task, [1, 2], efforts=[9, 9])"
    )
    assert (
        subprocess.run([sys.executable, "-c", program], capture_output=True, timeout=100).returncode
        == -9
    )
