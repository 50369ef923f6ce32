"""Progress through logging, and the keyword `progress` of the public functions."""

import logging

import pytest
from threadpoolctl import threadpool_info, threadpool_limits

import fowtio
from fowtio.export.fmu.check import check_fmu
from fowtio.progress import entry_point, log, prefixed
from fowtio.results.explorer.page import write_explorer

AT_TOP_LEVEL = (
    "build analyse run_study new_study compare validate write_results "
    "contour_study fatigue_study optimise_study export_fmu tune"
)
WITH_PROGRESS = [*(getattr(fowtio, n) for n in AT_TOP_LEVEL.split()), write_explorer, check_fmu]


@pytest.mark.parametrize("function", WITH_PROGRESS)
def test_public_functions_take_progress(function):
    with pytest.raises(TypeError, match="progress must be a function"):
        function(progress=True)


def test_progress_receives_the_messages_of_its_call_only():
    @entry_point
    def work():
        with prefixed("50 % ballast"):
            log.info("case %d", 1)
        log.info("done")
        raise RuntimeError

    received = []
    with pytest.raises(RuntimeError):
        work(progress=received.append)
    log.warning("later")
    assert received == ["50 % ballast: case 1", "done"]
    assert log.level == logging.NOTSET


def test_public_functions_use_one_thread_unless_the_environment_gives_a_number(monkeypatch):
    def threads():
        return {info["num_threads"] for info in threadpool_info() if info["user_api"] == "blas"}

    for name in ("OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS"):
        monkeypatch.delenv(name, raising=False)
    entry_point(threads)()  # loads the libraries
    with threadpool_limits(2):
        assert entry_point(threads)() == {1}
        assert threads() == {2}
        monkeypatch.setenv("OPENBLAS_NUM_THREADS", "2")
        assert entry_point(threads)() == {2}
