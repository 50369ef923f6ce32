"""The output of a benchmark as a block of docs/validation/speed.md (`make bench ACCEPT=1`)."""

import io
import sys
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stdout
from pathlib import Path

PAGE = Path(__file__).resolve().parents[1] / "docs" / "validation" / "speed.md"
README, IN_README = PAGE.parents[2] / "README.md", "peers"
END = "<!-- end -->"


class _Copy(io.StringIO):
    def write(self, text: str) -> int:
        print(text, end="", file=sys.__stdout__, flush=True)
        return super().write(text)


@contextmanager
def printed_block(name: str, *, accept: bool) -> Iterator[None]:
    """Print without delay; with `accept`, the text replaces the block of a name in the page."""
    with redirect_stdout(_Copy()) as printed:
        yield
    if accept:
        from fowtio import __version__  # only now, because the benchmarks limit the threads first

        start = f"<!-- bench: {name} -->"
        text = printed.getvalue().strip("\n")
        note = f"Measured with fowtio {__version__}."
        block = f"{start}\n\n```text\n{text}\n```\n\n{note}\n\n{END}"
        for page in (PAGE, README) if name == IN_README else (PAGE,):
            before, rest = page.read_text(encoding="utf-8").split(start)
            page.write_text(before + block + rest.partition(END)[2], encoding="utf-8")
