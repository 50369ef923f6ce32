"""The sections of the table of extremes, and their contemporaneous loads in one load case."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace

import numpy as np

from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio_model.conventions import unit_vector
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.loads.channels import join_outputs
from fowtio_model.loads.contemporaneous import (
    AZIMUTHS,
    Contemporaneous,
    channel_covariance,
    expected_contemporaneous,
)
from fowtio_model.loads.resultants import (
    BASE_MOMENT,
    BASE_SHEAR,
    COMPONENTS,
    TOP_MOMENT,
    section_moment,
)
from fowtio_model.loads.statistics import statistics
from fowtio_model.mooring.system import tension_names
from fowtio_model.turbine.structure.channels import turning_channels
from fowtio_model.turbine.structure.kinematics import BLADE_CHANNELS

_LOADS = ("Fx", "Fy", "Fz", "Mx", "My", "Mz")
_TOWER_BASE = (*(f"TwrBs{load}t" for load in _LOADS), BASE_SHEAR, BASE_MOMENT)


def section_channels(model: Model, available: Collection[str]) -> dict[str, tuple[str, ...]]:
    """Return the available load channels of each cross-section, such as "Tower base"."""
    sections = {"Tower base": _TOWER_BASE}
    if model.tower_in_subdyn:
        joint = f"Tower at {model.tower.base_height:g} m"
        sections = {"Tower base": model.base_moment_channels, joint: _TOWER_BASE}
    sections["Yaw bearing"] = tuple(f"YawBr{load}p" for load in _LOADS)
    sections["Blade root"] = BLADE_CHANNELS
    mooring = model.mooring
    if mooring is not None:
        # Either end of a line can be a fairlead or an anchor; joints between segments are neither.
        # The tensions are those at the ends B of all lines, followed by those at the ends A.
        tensions = np.array(tension_names(len(mooring.line_names)))
        kinds = np.array(mooring.point_kind)[np.r_[mooring.end_b, mooring.end_a]]
        sections["Fairleads"] = tuple(tensions[kinds == "vessel"].tolist())
        sections["Anchors"] = tuple(tensions[kinds == "fixed"].tolist())
    present = {
        section: tuple(name for name in channels if name in available)
        for section, channels in sections.items()
    }
    return {section: channels for section, channels in present.items() if channels}


def tower_resultants(model: Model) -> list[str]:
    """Return the channels of the bending moments from which the stations are evaluated."""
    heights = model.options.extras.tower_moments
    return [BASE_MOMENT, *map(section_moment, heights), TOP_MOMENT] if heights else [BASE_MOMENT]


def contemporaneous_loads(result: CaseSolution) -> Contemporaneous:
    """Return the loads that act together when each load of a section has its expected extreme.

    The sections are those of `section_channels`, such as the tower base and the blade root.
    """
    point, response = result.point, result.response
    sections = section_channels(result.model, result.all_statistics.names)
    names = [name for section in sections.values() for name in section]
    channels = tuple(name for name in names if name not in COMPONENTS)
    resultants = [name for name in names if name in COMPONENTS]

    outputs = join_outputs([point.outputs.select(channels), point.cyclic])
    at_azimuth = _azimuth_factors(channels, outputs.names, point.cyclic.names)
    covariance = at_azimuth @ channel_covariance(outputs, response) @ at_azimuth.mT  # by azimuth

    # The rotor harmonics, if there are any, are reduced to the same channels.
    periodic = None
    rotating = point.rotating(response)
    if rotating and rotating.periodic:
        selection = reindex(np.eye(len(channels)), channels, point.outputs.names)
        periodic = rotating.periodic.combined(selection)
    of_sections = result.all_statistics.select([*channels, *resultants])
    return expected_contemporaneous(of_sections, covariance, periodic)


def _azimuth_factors(
    channels: tuple[str, ...], outputs: tuple[str, ...], cyclic: tuple[str, ...]
) -> np.ndarray:
    """Return the matrices (azimuths, channels, outputs) that give the loads at each azimuth ψ.

    A blade has the load y₀ + y_c cos ψ + y_s sin ψ, and any other section only y₀. The `outputs`
    name the `channels` y₀, followed by the `cyclic` parts y_c and y_s.
    """
    factors = np.tile(np.eye(len(channels), len(outputs)), (len(AZIMUTHS), 1, 1))
    for name in turning_channels(cyclic):
        cyclic_columns = [outputs.index(f"{name} {part}") for part in ("cosine", "sine")]
        factors[:, channels.index(name), cyclic_columns] = unit_vector(AZIMUTHS)  # cos ψ, sin ψ
    return factors


def of_any_blade(locked: CaseSolution) -> Contemporaneous:
    """Return the `contemporaneous_loads` of a locked rotor, with the extremes of any blade."""
    loads = contemporaneous_loads(locked)
    blades, response = locked.point.other_blades, locked.response
    # A channel's name ends in the number of its blade. Each blade takes the names of blade 1.
    for number in sorted({name[-1] for name in blades.names}):
        outputs = blades.select([name for name in blades.names if name.endswith(number)])
        of_blade = statistics(outputs, response, locked.settings.duration, rainflow=False)
        of_blade = replace(of_blade, names=tuple(name[:-1] + "1" for name in outputs.names))
        covariance = channel_covariance(outputs, response)
        # Where this blade has the more severe extreme, its loads replace those found so far.
        loads = loads.envelope_with(expected_contemporaneous(of_blade, covariance))
    return loads
