"""The table of a benchmark as a block of docs/validation/accuracy.md (`make tables`)."""

from collections.abc import Iterable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
PAGE, README = ROOT / "docs" / "validation" / "accuracy.md", ROOT / "README.md"
IN_README = "peers"
END = "<!-- end -->"


def write_block(name: str, lines: Iterable[str]) -> None:
    """Replace the block of a name by some lines of text, and the version that measured them."""
    from fowtio import __version__  # only now, because the benchmarks limit the threads first

    start, text = f"<!-- bench: {name} -->", "\n".join(lines)
    block = f"{start}\n\n```text\n{text}\n```\n\nMeasured with fowtio {__version__}.\n\n{END}"
    for page in (PAGE, README) if name == IN_README else (PAGE,):
        before, rest = page.read_text(encoding="utf-8").split(start)
        page.write_text(before + block + rest.partition(END)[2], encoding="utf-8")
