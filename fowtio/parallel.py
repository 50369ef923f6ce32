"""Parallel work on threads, processes or machines; results that are stored in files are reused."""

from __future__ import annotations

import os
import time
import warnings
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from contextvars import copy_context
from copy import deepcopy
from functools import partial
from multiprocessing import parent_process
from pathlib import Path
from queue import SimpleQueue
from threading import Thread, current_thread, main_thread
from typing import Any, NamedTuple

import numpy as np
from threadpoolctl import threadpool_limits

from fowtio.atomic import path_inside, store_arrays, stored_arrays, write_file
from fowtio.capacity import memory_limit
from fowtio.errors import ModelError, install_hint
from fowtio.lazy import joblib
from fowtio.progress import ProgressBar, log, prefixed

_MOST_THREADS = 4  # more would wait for Python between the calls of compiled code
_WORKER_START = 2.0  # s, in which a new process imports fowtio and loads its compiled code
_HANDING_OVER = 0.2  # s, in which a task reaches a running process and its result returns
_WORKER_MEMORY = 1.5e9  # bytes that are allowed for each process
_LONGEST_IDLE = 300  # s, after which a helper ends; on Windows it does not notice a killed parent
_SINGLE_THREADED = dict.fromkeys(
    ("OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS", "VECLIB_MAXIMUM_THREADS"), "1"
)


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
    jobs: int | None = 1, cluster: str | None = None, *, threads: bool = False
) -> Iterator[Callable[..., list]]:
    """Yield a function like `run_tasks` that runs on single-threaded workers.

    Parameters
    ----------
    jobs : int or None
        Number of processes or threads on this machine. With None, all cores are used as soon as
        the `efforts` of the tasks, which must be in seconds, make that worthwhile.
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
    # joblib replaces a worker that was idle or has grown, and loses no task by that.
    warnings.filterwarnings("ignore", "A worker stopped while some jobs", UserWarning)
    if cluster is not None:
        with _dask_client(cluster), joblib.parallel_config("dask"):
            yield run_tasks
    elif threads:
        with threadpool_limits(1), joblib.parallel_config("threading", n_jobs=jobs):
            yield run_tasks
    elif jobs is None:
        with _safe_path(), closing(_Helpers()) as helpers:
            yield partial(run_tasks, spread=helpers.spread)
    else:
        with (
            _safe_path(),
            joblib.parallel_config(
                "loky", n_jobs=jobs, inner_max_num_threads=1, initializer=_end_with_parent
            ),
        ):
            yield run_tasks


def _end_with_parent() -> None:
    """End this worker soon after the process that started it, even if that was killed."""

    def watch(parent: int | None) -> None:
        while os.getppid() == parent:
            time.sleep(1.0)
        os._exit(1)

    # On Windows, the launcher of a virtual environment can stand between both processes.
    if os.name == "posix" and (parent := parent_process()):
        Thread(target=watch, args=[parent.pid], daemon=True).start()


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


class _Pending(NamedTuple):
    number: int
    compute: Callable[[], Any]
    effort: float


def _finished(task: _Pending) -> tuple[int, Any]:
    return task.number, task.compute()


def _here(tasks: list[_Pending]) -> Iterator[tuple[int, Any]]:
    return map(_finished, tasks)


def _on_workers(tasks: list[_Pending]) -> Iterator[tuple[int, Any]]:
    return joblib.Parallel(return_as="generator_unordered")(map(joblib.delayed(_finished), tasks))


class _Helpers:
    """Further processes that share the tasks of this one, and stay for its later tasks.

    This process keeps one core, because it has already loaded fowtio and its compiled code.
    """

    def __init__(self) -> None:
        self._count = 0
        self._pool: Any = None

    def spread(self, tasks: list[_Pending]) -> Iterator[tuple[int, Any]]:
        """Work alone, until helpers would save more time than it takes to start them."""
        cores = int(min(os.process_cpu_count() or 1, memory_limit() / _WORKER_MEMORY))
        spent = expected = 0.0
        for k, task in enumerate(tasks):
            efforts = [later.effort for later in tasks[k:]]
            count = min(cores, len(efforts))
            saving = sum(efforts) - max(sum(efforts) / max(count, 1), *efforts)
            saving *= spent / expected if expected else 1.0
            # joblib knows the limit of a container, but takes time to import.
            is_worthwhile = saving > (_HANDING_OVER if self._count else _WORKER_START)
            if is_worthwhile and (helpers := min(count, joblib.cpu_count()) - 1):
                yield from self._shared(tasks[k:], helpers)
                return
            start = time.perf_counter()
            result = _finished(task)
            if k:  # the first task also loads the compiled code
                spent, expected = spent + time.perf_counter() - start, expected + task.effort
            yield result

    def _shared(self, tasks: list[_Pending], helpers: int) -> Iterator[tuple[int, Any]]:
        """Take tasks from the front of a list, while the helpers take them from its end."""
        if helpers > self._count:
            self.close()
            self._count = helpers
            self._pool = joblib.externals.loky.ProcessPoolExecutor(
                helpers, timeout=_LONGEST_IDLE, initializer=_end_with_parent, env=_SINGLE_THREADED
            )
        # Another thread sends the tasks, so it needs copies that no computation changes meanwhile.
        waiting, pool = deque(zip(tasks, deepcopy(tasks), strict=True)), self._pool
        finished: SimpleQueue[Future] = SimpleQueue()

        def hand_over() -> None:
            with suppress(IndexError):
                _, copy = waiting.pop()
                pool.submit(_finished, copy).add_done_callback(take_back)

        def take_back(future: Future) -> None:
            finished.put(future)
            if future.exception() is None:
                hand_over()

        try:
            for _ in range(helpers):
                hand_over()
            for _ in tasks:
                own = None
                with suppress(IndexError):
                    own = waiting.popleft()[0] if finished.empty() else None
                yield finished.get().result() if own is None else _finished(own)
        finally:
            waiting.clear()

    def close(self) -> None:
        """End the helpers, even if they still work."""
        if self._pool is not None:
            self._pool.shutdown(kill_workers=True)


def run_tasks(
    function: Callable[[Any], Any],
    tasks: Sequence,
    files: Sequence[Path | None] | None = None,
    message: str = "",
    sizes: Sequence[int] | None = None,
    efforts: Sequence[float] | None = None,
    on_result: Callable[[Any], object] = lambda result: None,
    receive: Callable[[Any], Any] = lambda result: result,
    spread: Callable[[list[_Pending]], Iterator[tuple[int, Any]]] = _on_workers,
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
    receive : callable, optional
        What it returns for a new or a stored result takes the place of that.
    spread : callable, optional
        Yields the results of the pending tasks with their numbers, in any order.
    """
    files = [None] * len(tasks) if files is None else files
    results: dict[int, Any] = {}
    for k, file in enumerate(files):
        if file is not None and (stored := stored_arrays(file)) is not None:
            results[k] = receive(stored)
    pending = [k for k in range(len(tasks)) if k not in results]
    counts = sizes or [1] * len(tasks)
    efforts = efforts or counts
    done = sum(counts) - sum(counts[k] for k in pending)
    bar = ProgressBar(message, done, sum(counts), sum(efforts[k] for k in pending))

    finished = spread([_Pending(k, partial(function, tasks[k]), efforts[k]) for k in pending])
    while True:
        if message:
            log.info(str(bar) if sizes else message % (bar.done, bar.total))
        with prefixed(bar if sizes else ""):  # with a single job, `next` runs the task
            k, result = next(finished, (-1, {}))
        if k < 0:  # all tasks have finished
            return [results[k] for k in range(len(tasks))]
        bar.advance(counts[k], efforts[k])
        on_result(result)
        if (file := files[k]) is not None:
            store_arrays(file, result)
            result = {name: np.asarray(values) for name, values in result.items()}
        results[k] = receive(result)


run_here = partial(run_tasks, spread=_here)
"""`run_tasks` in this process, whatever workers are in use."""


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
