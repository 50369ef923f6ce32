"""Invariances that do not hold yet, by the name of the test.

Each is a strict expected failure: when its cause is removed, the test fails until the entry is
deleted. `pytest tests/invariance --runxfail` prints the errors of all channels.
"""

from typing import NamedTuple


class Violation(NamedTuple):
    percent: float  # the largest error that was measured
    channels: str  # regular expression for the beginning of their names; all others must hold
    cause: str


ALL = ".*"
TOWER = "TTDsp|NcIMU|TwrBs"
LINES = r"T(_a)?\["

CAUSES = {
    # Inputs of the deck
    # Moorings
    "extreme tensions include the nonlinearity of the catenary at end B only": {
        "test_order_of_line_ends[plain-2-quasi_static]": (2.9, f"{LINES}2"),
        "test_order_of_line_ends[plain-2-dynamic]": (2.8, f"{LINES}2"),
        "test_order_of_line_ends[clump_weight-2-quasi_static]": (2.3, f"{LINES}2"),
        "test_order_of_line_ends[clump_weight-2-dynamic]": (2.2, f"{LINES}2"),
        "test_order_of_line_ends[clump_weight-4-quasi_static]": (2.6, f"{LINES}4"),
        "test_order_of_line_ends[clump_weight-4-dynamic]": (2.6, f"{LINES}4"),
    }
}
KNOWN = {
    test: Violation(*error, cause)
    for cause, tests in CAUSES.items()
    for test, error in tests.items()
}
