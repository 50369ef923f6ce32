"""The command line. Each command has its arguments, one call and one presentation."""

from fowtio.threads import start_with_one_thread

start_with_one_thread()
from fowtio.cli.program import app, main  # noqa: E402

__all__ = ["app", "main"]
