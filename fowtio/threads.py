"""The number of threads of the linear algebra, whose matrices are too small to gain from more."""

import os
from contextlib import AbstractContextManager, nullcontext
from functools import cache

from threadpoolctl import ThreadpoolController

_VARIABLES = ("OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS")


def start_with_one_thread() -> None:
    """Set the default of this process and its children; call it before NumPy is imported."""
    for name in _VARIABLES:
        os.environ.setdefault(name, "1")


def one_thread() -> AbstractContextManager:
    """Limit BLAS to one thread for a block, unless the environment gives a number."""
    if any(name in os.environ for name in _VARIABLES):
        return nullcontext()
    return _libraries().limit(limits=1, user_api="blas")


@cache
def _libraries() -> ThreadpoolController:
    import scipy.linalg  # noqa: F401  loads its own BLAS, and that of NumPy

    return ThreadpoolController()
