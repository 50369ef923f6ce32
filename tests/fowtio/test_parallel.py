"""Threads share the cores, but a worker starts none."""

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
