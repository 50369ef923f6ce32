"""Robustness against damaged input: counts of outcomes over copies of the shipped files.

    python validation/scripts/damaged_inputs.py [--readers 10000] [--commands 1000] [--first 0]

Every copy has one damage: flipped bits, lost lines, another number, exchanged columns, a lost end.
The exit status is 1 if any of them gives an internal error, takes 20 s or takes 2 GB.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[2] / "tests"))
from mutations import run_commands, run_readers


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--readers", type=int, default=10000, help="files for readers and loaders")
    parser.add_argument("--commands", type=int, default=1000, help="studies for fowtio run")
    parser.add_argument("--first", type=int, default=0, help="number of the first damage")
    options, failed = parser.parse_args(), 0
    with tempfile.TemporaryDirectory() as folder:
        for name, run in (("readers", run_readers), ("commands", run_commands)):
            start, count = time.process_time(), getattr(options, name)
            counts, failures = run(Path(folder), range(options.first, options.first + count))
            seconds = time.process_time() - start
            print(*failures, sep="\n", end="\n" if failures else "")
            print(f"{name}: {count} files in {seconds:.0f} s of processor time, {dict(counts)}")
            failed += len(failures)
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main())
