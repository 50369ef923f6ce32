"""The seeded rule that draws the load cases of the scorecard.

Every floater gets three load cases: one up to rated wind speed, one above it, and a storm with the
rotor idling or parked. Each group is a Latin hypercube: a parameter takes every one of its levels
once, and the seed decides on which floater. The rule uses no result of either program.

The blind test draws fewer load cases from the same levels, with waves that are always misaligned in
operation. Its seed was committed before any of its load cases was computed.
"""

from __future__ import annotations

import random
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE
from validation.tools.scorecard.wind import POINTS

SEED = 28
SEVERE_HS = {
    "semi_5mw": 10.5,
    "spar_5mw": 10.5,
    "barge_5mw": 5.0,  # a design for sheltered sites
    "tlp_5mw": 8.0,  # slack tendons are outside the scope of MAP++
    "semi_10mw": 10.5,
    "semi_15mw": 10.5,
    "semi_22mw": 10.5,
}
"""Significant wave height of the severe sea state [m] for each floater."""
ROPE_MOORINGS = {"taut_5mw": "semi_15mw", "semitaut_5mw": "semi_22mw"}
"""Floaters with fibre ropes. Each has one load case: that above rated wind speed of the other."""
FLOATERS = (*SEVERE_HS, *ROPE_MOORINGS)

_OPERATING = {"turbulence": "AABBBCC", "severe": [True] + 6 * [False], "turbine": 7 * ["operating"]}
_GROUPS: dict[str, dict[str, Sequence]] = {
    "low": {"wind_speed": (4, 6, 7, 8, 9, 10, 11), **_OPERATING},
    "high": {"wind_speed": (12, 14, 16, 18, 20, 22, 25), **_OPERATING},
    "storm": {
        "wind_speed": (30, 33, 36, 40, 43, 46, 50),
        "turbulence": 7 * [0.11],  # extreme wind model of IEC 61400-1
        "severe": 7 * [True],
        "turbine": 4 * ["idling"] + 3 * ["parked"],
    },
}
_COMMON: dict[str, Sequence | np.ndarray] = {
    "shear": (0, 0.08, 0.11, 0.14, 0.14, 0.17, 0.2),
    "yaw_error": np.radians([-10, -8, -4, 0, 0, 6, 8]),
    "wind_heading": np.radians([-60, 0, 0, 0, 0, 30, 90]),
    # Wave headings are those of the coefficient files, so neither program interpolates.
    "misalignment": np.radians([-60, -30, 0, 0, 30, 60, 90]),
    "current": (0, 0, 0, 0.2, 0.4, 0.6, 0.9),
    "current_angle": np.radians([-45, -30, -15, 0, 15, 30, 45]),
    "height_factor": np.linspace(0.8, 1.1, 7),
    "period_factor": np.linspace(0.9, 1.2, 7),
    "azimuth": np.radians([0, 30, 60, 90, 150, 240, 300]),
}

BLIND_SEED = 20270103
BLIND_HEADINGS: dict[str, Sequence[int]] = {
    "semi_5mw": (-90, -60, -30, 0, 30, 60, 90),
    "spar_5mw": (-90, -60, -30, 0, 30, 60, 90),
    "semi_15mw": (-90, -60, -30, 0, 30, 60, 90),
    "volturnus": (0,),  # the only heading of its QTF
    "windcrete": (0, 30, 60, 90),
}
"""The floaters of the blind test, and wave headings [deg] that their coefficient files have."""
_BLIND_SEVERE_HS = 10.5  # m
_BLIND_GROUPS: dict[str, dict[str, Any]] = {
    "blind_operation": {
        **_OPERATING,
        "wind_speed": (7, 9, 13, 17, 23),
        "misalignment": np.radians([-90, -60, -30, 30, 60, 90]),
    },
    "blind_storm": _GROUPS["storm"] | {"wind_speed": (35, 42, 48)},
}


def draw_load_cases(seed: int = SEED) -> dict[str, list[dict[str, Any]]]:
    """Return the rows of the load-case table of each floater, in SI units and radians."""
    generator = random.Random(seed)  # random() gives the same sequence in every Python version
    rows: dict[str, list[dict[str, Any]]] = {floater: [] for floater in SEVERE_HS}
    for group, own in _GROUPS.items():
        columns = {key: _shuffled(levels, generator) for key, levels in (own | _COMMON).items()}
        for k, floater in enumerate(SEVERE_HS):
            drawn = {key: column[k] for key, column in columns.items()}
            rows[floater].append({"name": group} | _load_case(drawn, SEVERE_HS[floater]))
    return rows | {
        floater: [row for row in rows[other] if row["name"] == "high"]
        for floater, other in ROPE_MOORINGS.items()
    }


def draw_blind_cases(seed: int = BLIND_SEED) -> dict[str, list[dict[str, Any]]]:
    """Return the rows of each floater of the blind test: all operate, and three meet a storm."""
    generator = random.Random(seed)
    rows: dict[str, list[dict[str, Any]]] = {floater: [] for floater in BLIND_HEADINGS}
    for group, own in _BLIND_GROUPS.items():
        columns = {key: _shuffled(levels, generator) for key, levels in (_COMMON | own).items()}
        floaters = _shuffled(BLIND_HEADINGS, generator)[: len(own["wind_speed"])]
        for k, floater in enumerate(floaters):
            drawn = {key: column[k] for key, column in columns.items()}
            wave_heading = np.radians(_shuffled(BLIND_HEADINGS[floater], generator)[0])
            drawn["wind_heading"] = wave_heading - drawn["misalignment"]
            rows[floater].append({"name": group} | _load_case(drawn, _BLIND_SEVERE_HS))
    return rows


def _shuffled(levels: Iterable, generator: random.Random) -> list:
    return sorted(levels, key=lambda _: generator.random())


def study_text(floater: str, deck: Path, seed: int = SEED) -> str:
    """Return the study file of a floater: its deck, load cases, and the records' wind grid."""
    values = {"deck": deck, "cases": draw_load_cases(seed)[floater], "wind_grid": POINTS}
    return text_by_schema(STUDY_FILE, f"Scorecard: {floater}, load cases of seed {seed}", values)


def _load_case(drawn: dict[str, Any], severe_hs: float) -> dict[str, Any]:
    """Return a table row; the normal sea state rises from 1.1 m at cut-in to 4.8 m at cut-out."""
    height = severe_hs if drawn["severe"] else 1 + 0.006 * drawn["wind_speed"] ** 2
    height *= drawn["height_factor"]
    kept = ("wind_speed", "turbulence", "turbine", "shear", "yaw_error", "wind_heading", "current")
    return {key: drawn[key] for key in kept} | {
        "significant_height": round(height, 1),
        "peak_period": round((4 + 2.8 * height**0.5) * drawn["period_factor"], 1),
        "heading": drawn["wind_heading"] + drawn["misalignment"],
        "current_heading": drawn["wind_heading"] + drawn["current_angle"],
        "azimuth": drawn["azimuth"] if drawn["turbine"] == "parked" else None,
    }
