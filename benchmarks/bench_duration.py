"""Processor time, iterations and memory of `fowtio.simulate` for ten minutes and for one hour.

    python -m benchmarks.bench_duration STUDY [CASE]

The times exclude the analysis of the load case. The memory is the peak of the process, on Linux.
"""

import os
import resource
import sys
from time import process_time

os.environ |= {"OPENBLAS_NUM_THREADS": "1"}

import fowtio
from fowtio.analysis.results import LoadCaseResult
from fowtio.progress import sent_to
from fowtio.results.simulation import analysed_case, simulated_series

DURATION = 600.0  # s, of the shorter record


def measure(result: LoadCaseResult, duration: float) -> float:
    """Print the cost of one record, and return its processor time [s]."""
    messages: list[str] = []
    start = process_time()
    with sent_to(messages.append):
        simulated_series(result, duration)
    seconds = process_time() - start
    iterations = sum("iteration" in message for message in messages)
    memory = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    print(f"{duration:.0f} s: {seconds:.1f} s, {iterations} iterations, {memory:.0f} MB")
    return seconds


def main(study: str, case: str | None = None) -> None:
    """Compare both durations in a load case, by default the first."""
    result = analysed_case(fowtio.build(study), case)
    simulated_series(result, 200.0)  # the first record of a process loads modules and compiled code
    short, long = measure(result, DURATION), measure(result, 6 * DURATION)
    print(f"Six times the duration takes {long / short:.1f} times as long.")


if __name__ == "__main__":
    main(*sys.argv[1:])
