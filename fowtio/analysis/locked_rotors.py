"""The extremes of a parked rotor whose azimuth is unknown.

The model that is averaged over the azimuth has the right fatigue loads, but not the extremes of the
worst position. These come from further load cases, in which the rotor is locked.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace

import numpy as np

from fowtio.analysis.batches import Batch
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio_model.loads.statistics import Statistics, statistics
from fowtio_model.turbine.aero.aerodynamics import Parked

ROTOR_POSITIONS = 4  # of a parked rotor at an unknown azimuth; a blade then stands every 30°

LockedRotorObserver = Callable[[LoadCase, CaseSolution], None]
"""Takes a load case at an unknown azimuth, and the result of one of its locked rotors."""


def locked_rotors(point: OperatingPoint) -> list[Parked]:
    """Return the azimuths in which to lock a parked rotor, to find its extreme loads.

    The list is empty unless the azimuth is unknown and the wind is turbulent: in steady wind, the
    azimuth-averaged model already has the mean loads of each azimuth. The first position puts a
    blade where its damping is lowest, because a stalled blade vibrates most. The others follow
    evenly within the angle between two blades.
    """
    turbine = point.system.linear_turbine
    parked = point.operation.parked
    if parked is None or turbine.turbulence is None or parked.turns:
        return []
    if (blade := turbine.least_damped_blade) is None:
        return []
    first_azimuth, _ = blade
    step = 2 * np.pi / (ROTOR_POSITIONS * turbine.structure.rotor.blades)
    return [replace(parked, azimuth=first_azimuth + k * step) for k in range(ROTOR_POSITIONS)]


def of_each_blade(item: CaseSolution) -> list[Statistics]:
    """Return the statistics of a locked rotor, and of its other blades under blade 1's names."""
    if not (blades := item.point.other_blades).names:
        return [item.all_statistics]
    others = statistics(blades, item.response, item.settings.duration, rainflow=False)
    as_blade_1 = tuple(name[:-1] + "1" for name in others.names)  # RootMyb2 becomes RootMyb1
    return [item.all_statistics, replace(others, names=as_blade_1)]


def locked_rotor_cases(batch: Batch) -> dict[LoadCase, LoadCase]:
    """Return the load cases with locked rotors that a batch needs, each with its original."""
    ultimate = [case for case in batch.cases if case.safety or batch.settings.all_locked_rotors]
    positions = locked_rotors(batch.point) if ultimate else []
    return {replace(case, parked=parked): case for parked in positions for case in ultimate}


def covering_locked_rotors(
    averaged: Iterable[CaseSolution],
    locked: Iterable[CaseSolution],
    originals: Mapping[LoadCase, LoadCase],
    observe: LockedRotorObserver | None = None,
) -> Iterator[CaseSolution]:
    """Widen the extremes of azimuth-averaged results to those of each blade of locked rotors.

    `originals` maps each load case with a locked rotor to the averaged one that it belongs to.
    `observe` is called with that averaged load case and each locked result.
    """
    blade_statistics: dict[LoadCase, list[Statistics]] = defaultdict(list)
    for result in locked:
        blade_statistics[originals[result.case]] += of_each_blade(result)
        if observe is not None:
            observe(originals[result.case], result)
    for result in averaged:
        if result.case in blade_statistics:
            widened = result.all_statistics.envelope_with(blade_statistics[result.case])
            result = replace(result, all_statistics=widened)
        yield result
