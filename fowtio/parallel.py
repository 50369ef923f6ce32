"""Parallel work on threads, processes or machines; results that are stored in files are reused."""

from __future__ import annotations

import os
import warnings
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from contextvars import copy_context
from multiprocessing import parent_process
from pathlib import Path
from threading import current_thread, main_thread
from typing import Any

import numpy as np
from threadpoolctl import threadpool_limits

from fowtio.atomic import path_inside, store_arrays, stored_arrays, write_file
from fowtio.errors import ModelError, install_hint
from fowtio.lazy import joblib
from fowtio.progress import ProgressBar, log, prefixed

_MOST_THREADS = 4  # more would wait for Python between the calls of compiled code


def in_threads[Item, Result](
    compute: Callable[[Item], Result], items: Iterable[Item]
) -> list[Result]:
    """Return the results of independent computations, which share the processor's cores.

    Threads suffice, because Python is free while NumPy, a compiled loop or the binary of an FMU
    computes. A worker process or thread already has its share of the cores, and starts no threads.
    """
    items = list(items)
    is_worker = parent_process() is not None or current_thread() is not main_thread()
    if is_worker or len(items) < 2:
        return [compute(item) for item in items]

    pool = ThreadPoolExecutor(min(joblib.cpu_count(), _MOST_THREADS))
    try:
        # Each thread keeps the caller's settings, such as the prefix of its messages.
        futures = [pool.submit(copy_context().run, compute, item) for item in items]
        return [future.result() for future in futures]
    finally:
        pool.shutdown(cancel_futures=True)


@contextmanager
def workers(
    jobs: int = 1, cluster: str | None = None, *, threads: bool = False
) -> Iterator[Callable[..., list]]:
    """Yield a function like `run_tasks` that runs on single-threaded workers.

    Parameters
    ----------
    jobs : int
        Number of processes or threads on this machine.
    cluster : str, optional
        Address of a Dask scheduler whose workers are used instead, host:port.
    threads : bool
        Use threads of this process instead of processes.

    Raises
    ------
    ModelError
        When a library is not installed or the scheduler does not answer.
    """
    if jobs == 0:
        raise ModelError("the number of jobs is 0; expected 1 or more")
    if cluster is not None:
        with _dask_client(cluster), joblib.parallel_config("dask"):
            yield run_tasks
    elif threads:
        with threadpool_limits(1), joblib.parallel_config("threading", n_jobs=jobs):
            yield run_tasks
    else:
        # joblib replaces a worker that was idle or has grown, and loses no task by that.
        warnings.filterwarnings("ignore", "A worker stopped while some jobs", UserWarning)
        with _safe_path(), joblib.parallel_config("loky", n_jobs=jobs, inner_max_num_threads=1):
            yield run_tasks


@contextmanager
def _safe_path() -> Iterator[None]:
    """Keep the Python processes that start in a block from importing from the working folder.

    Workers start with `python -m`, which would prefer the modules of a stranger's deck.
    """
    name = "PYTHONSAFEPATH"
    before = os.environ.get(name)
    os.environ[name] = "1"
    try:
        yield
    finally:
        os.environ.pop(name, None)
        os.environ.update({} if before is None else {name: before})


def run_tasks(
    function: Callable[[Any], Any],
    tasks: Sequence,
    files: Sequence[Path | None] | None = None,
    message: str = "",
    sizes: Sequence[int] | None = None,
    efforts: Sequence[float] | None = None,
    on_result: Callable[[Any], object] = lambda result: None,
) -> list:
    """Return the results of a function for every task, in order, on the workers in use.

    Parameters
    ----------
    function : callable
        It receives one task. If the task has a file, it must return a dict of arrays.
    files : sequence of Path, optional
        The file (.npz) of the result of each task. What a file holds is not computed again,
        so that an interrupted run continues; a damaged file is replaced. This process writes
        them, so the workers need no common file system.
    message : str
        Logged with the numbers of finished tasks and of all tasks, such as "hull %d of %d".
    sizes : sequence of int, optional
        The amount of work in each task, such as its number of load cases. The message then counts
        these instead of tasks, and shows a bar and the time left.
    efforts : sequence of float, optional
        The expected time of each task in any unit, if it is not proportional to its size.
    on_result : callable, optional
        It receives each new result as soon as that is known.
    """
    files = [None] * len(tasks) if files is None else files
    results = [None if file is None else stored_arrays(file) for file in files]
    pending = [k for k, result in enumerate(results) if result is None]
    counts = sizes or [1] * len(tasks)
    efforts = efforts or counts
    done = sum(counts) - sum(counts[k] for k in pending)
    bar = ProgressBar(message, done, sum(counts), sum(efforts[k] for k in pending))

    work = (joblib.delayed(_run_task)(k, function, tasks[k]) for k in pending)
    finished = joblib.Parallel(return_as="generator_unordered")(work)
    while True:
        if message:
            log.info(str(bar) if sizes else message % (bar.done, bar.total))
        with prefixed(bar if sizes else ""):  # with a single job, `next` runs the task
            k, result = next(finished, (None, {}))
        if k is None:  # all tasks have finished
            return results
        bar.advance(counts[k], efforts[k])
        on_result(result)
        if (file := files[k]) is None:
            results[k] = result
        else:
            store_arrays(file, result)
            results[k] = {name: np.asarray(values) for name, values in result.items()}


def _run_task(number: int, function: Callable[[Any], Any], task: Any) -> tuple[int, Any]:
    return number, function(task)


def claim_folder(folder: Path, name: str, text: str) -> None:
    """Mark a folder with a `text` that describes the inputs, so that only the same run resumes.

    Parameters
    ----------
    folder : Path
        Created where it does not exist.
    name : str
        File in it that holds the description.

    Raises
    ------
    ModelError
        When the folder holds results of another description.
    """
    mark = path_inside(folder, name)
    if mark.exists() and mark.read_text(encoding="utf-8") != text:
        raise ModelError(
            f"{folder} holds results of other input or settings; give another folder or remove it"
        )
    write_file(mark, text)


@contextmanager
def _dask_client(address: str) -> Iterator[None]:
    """Connect to a Dask scheduler for a block, and limit its workers to one BLAS thread each."""
    try:
        from dask.distributed import Client
    except ImportError:
        raise ModelError(f"a Dask cluster needs dask: {install_hint('cluster')}") from None
    try:
        client = Client(address, timeout=5)
    except (OSError, ValueError) as error:
        raise ModelError(f"no Dask scheduler answers at {address}: {error}") from None
    with client:
        client.run(_one_thread)
        yield


def _one_thread() -> None:
    threadpool_limits(1)
