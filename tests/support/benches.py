"""The trials of an FMU, opened one at a time."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from fowtio.export.fmu.export import Exported
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.trials.bench import Bench, TrialFinding
from fowtio.export.fmu.trials.suite import Trial


@contextmanager
def bench_of(exported: Exported, path: Path | None = None) -> Iterator[Bench]:
    """Yield the bench of the long trials of an export, or of another file in its place."""
    with Runner(path or exported.files["2.0"], silent=True) as runner:
        yield Bench(
            linearised=exported.linearised,
            description=exported.description,
            runner=runner,
            thorough=True,
        )


def finding_of(trial: Trial, exported: Exported, path: Path | None = None) -> TrialFinding:
    """Return the only finding of a long trial."""
    with bench_of(exported, path) as bench:
        (finding,) = trial(bench)
    return finding
