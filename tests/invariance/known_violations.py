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
HORIZONTAL = "PtfmSurge|PtfmSway|PtfmYaw"

CAUSES = {
    # Solver and discretisation
    "any current switches third-order drag off": {
        "test_vanishing_current[waves-third_order]": (1.8, ALL),
        "test_vanishing_current[qtf-third_order]": (2.0, ALL),
    },
    "third-order drag with slow drift depends on the axes; linearised drag does not": {
        "test_third_of_a_turn[qtf]": (0.75, "PtfmYaw"),
        "test_third_of_a_turn[qtf_file]": (0.68, "PtfmHeave"),
    },
    "the quadrature that averages the moorings over the motion depends on the axes": {
        "test_quarter_turn[parked+current+dynamic_mooring-iti_barge]": (
            0.70,
            f"{HORIZONTAL}|{LINES}",
        ),
        "test_quarter_turn[parked+current+dynamic_mooring-mit_tlp]": (0.27, "PtfmHeave"),
        "test_spar_rotated_with_its_moorings[-150]": (2.9, r"PtfmYaw|T_a\[1"),
    },
    # Inputs of the deck
    "the wave excitation is interpolated linearly between headings 30° apart": {
        "test_spar_rotated_with_its_moorings[45]": (3.8, f"Ptfm|{TOWER}|{LINES}")
    },
    "translations are given at the origin, not at ElastoDyn's reference point": {
        "test_elastodyn_reference_point": (32, "PtfmSurge|PtfmSway")
    },
    # Turbine
    "the tower modes rotate with the wind direction": {
        "test_tower_deflection_is_in_platform_axes": (90, "TTDsp")
    },
    # Moorings
    "extreme tensions include the nonlinearity of the catenary at end B only": {
        "test_order_of_line_ends[plain-2-quasi_static]": (2.9, f"{LINES}2"),
        "test_order_of_line_ends[plain-2-dynamic]": (2.8, f"{LINES}2"),
        "test_order_of_line_ends[clump_weight-2-quasi_static]": (2.3, f"{LINES}2"),
        "test_order_of_line_ends[clump_weight-2-dynamic]": (2.2, f"{LINES}2"),
        "test_order_of_line_ends[clump_weight-4-quasi_static]": (2.6, f"{LINES}4"),
        "test_order_of_line_ends[clump_weight-4-dynamic]": (2.6, f"{LINES}4"),
    },
}
KNOWN = {
    test: Violation(*error, cause)
    for cause, tests in CAUSES.items()
    for test, error in tests.items()
}
