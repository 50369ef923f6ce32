"""The command line. Each command has its arguments, one call and one presentation."""

import os

# Threads slow down the linear algebra of many small matrices. Set before numpy is imported.
for _name in ("OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS"):
    os.environ.setdefault(_name, "1")
from fowtio.cli.program import app, main  # noqa: E402

__all__ = ["app", "main"]
