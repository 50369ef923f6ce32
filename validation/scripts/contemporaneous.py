"""Contemporaneous loads against their average over records of `simulate`.

Run `python -m validation.scripts.contemporaneous` in the root of a clone; it takes several minutes.
"""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.lifetime.sections import contemporaneous_loads, section_channels
from fowtio_model.loads.contemporaneous import MINIMUM, at_extremes
from fowtio_model.loads.resultants import COMPONENTS

DECK = Path(__file__).parents[1] / "oc4_deepcwind" / "input" / "operating.fst"
SEEDS, DURATION, STEP = 20, 600.0, 0.05
CASES = (
    fowtio.LoadCase(
        name="operation",
        wind_speed=16.0,
        turbulence="B",
        sea=fowtio.SeaState(significant_height=4.0, peak_period=9.0, heading=np.radians(30)),
    ),
    fowtio.LoadCase(
        name="storm",
        wind_speed=42.0,
        turbulence=0.11,
        sea=fowtio.SeaState(significant_height=10.0, peak_period=14.0, heading=np.radians(30)),
        parked=fowtio.Parked(idling=True, yaw_error=np.radians(8)),
    ),
)


def errors(result: CaseSolution) -> dict[str, dict[str, float]]:
    """Return the largest error of each channel, over the governing extreme of its section."""
    expected = contemporaneous_loads(result)
    records = [
        simulate_channels(result, Realisation(count=round(DURATION / STEP), step=STEP, seed=seed))
        for seed in range(1, SEEDS + 1)
    ]
    sampled = at_extremes(records, expected.names).mean(axis=0)
    difference = np.abs(expected.values - sampled)
    difference[MINIMUM, np.isin(expected.names, list(COMPONENTS))] = 0.0  # no table has these rows
    difference *= 1 - np.eye(len(expected.names))  # the extremes themselves
    extremes = np.abs(sampled).max(axis=(0, 1))
    units = np.array(result.all_statistics.select(expected.names).units)
    by_section = {}
    for section, names in section_channels(result.model, expected.names).items():
        in_section = np.isin(expected.names, names)
        by_section[section] = {
            name: difference[:, in_section, k].max()
            / extremes[in_section & (units == units[k])].max()
            for k, name in enumerate(expected.names)
            if in_section[k]
        }
    return by_section


def main() -> None:
    """Print the errors in per cent."""
    model = fowtio.build(DECK).with_value("options.extras.all_components", True)
    for result in fowtio.analyse(
        model, CASES, replace(model.settings, duration=DURATION)
    ).case_results:
        for section, by_channel in errors(result.solution).items():
            listed = ", ".join(f"{name} {100 * error:.1f}" for name, error in by_channel.items())
            print(f"{result.case.name}, {section.lower()}: {listed}", flush=True)


if __name__ == "__main__":
    main()
