"""Progress through logging, and the keyword `progress` of the public functions."""

import logging

import pytest

import fowtio
from fowtio.progress import accepts_progress, log, prefixed

WITH_PROGRESS = (  # in version 0.3.0
    "build solve run_study new_study compare validate write_explorer write_results "
    "contour_study fatigue_study optimise_study export_fmu check_fmu"
)


@pytest.mark.parametrize("name", WITH_PROGRESS.split())
def test_public_functions_take_progress(name):
    with pytest.raises(TypeError, match="progress must be a function"):
        getattr(fowtio, name)(progress=True)


def test_progress_receives_the_messages_of_its_call_only():
    @accepts_progress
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
