"""The check of the modes that ElastoDyn's file switches on, but a model lacks."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import NamedTuple

import numpy as np

from fowtio.alerts import INFO
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.selection import is_aeroelastic, turbine_modes, turbine_table
from fowtio.formats.deck.turbine.elastodyn import ROTOR_FLAGS, STRUCTURE_FLAGS
from fowtio.report.quantities import channel_phrase
from fowtio.results.checks.registry import Finding, check
from fowtio.study.building.source import source_of

_ACROSS = np.sin(np.radians(10.0))  # waves that are further from the wind load the tower sideways


def _always(case: LoadCase) -> bool:
    return True


def _in_turbulence(case: LoadCase) -> bool:
    return case.wind_speed > 0 and bool(case.turbulence)


def _loaded_sideways(case: LoadCase) -> bool:
    angles = (sea.heading - case.operation.wind_heading for sea in case.seas if sea.kind != "still")
    return _in_turbulence(case) or any(abs(np.sin(angle)) > _ACROSS for angle in angles)


class _Mode(NamedTuple):
    name: str
    matters: Callable[[LoadCase], bool]
    channels: tuple[str, ...]
    effect: float  # the largest relative change of their DELs


# The main DELs that change if one mode is locked, in four floaters of the scorecard
# (validation/scripts/turbine_models.py modes). The other modes change none by more than 10 %.
_MODES = {
    "tower_fa1": _Mode("the tower's first fore-aft mode", _always, ("TwrBsMyt", "NcIMUTAxs"), 0.9),
    "tower_ss1": _Mode(
        "the tower's first side-side mode", _loaded_sideways, ("TwrBsMxt", "NcIMUTAys"), 0.7
    ),
    "tower_fa2": _Mode(
        "the tower's second fore-aft mode", _in_turbulence, ("NcIMUTAxs", "YawBrMyp"), 0.2
    ),
    "flap1_collective": _Mode(
        "the blades' first flapwise mode",
        _in_turbulence,
        ("RootMyb1", "YawBrMxp", "YawBrMyp", "YawBrMzp", "TwrBsMxt"),
        0.5,
    ),
    "edge1_collective": _Mode(
        "the blades' edgewise mode", _in_turbulence, ("RootMxb1", "YawBrMyp"), 0.4
    ),
    "nacelle_yaw": _Mode("the nacelle's yaw mode", _in_turbulence, ("NcIMUTAys", "TwrBsMxt"), 0.6),
}


@check("case", "missing_modes", "")
def _missing_modes(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report each mode of ElastoDyn's file that the turbine lacks; a warning where that matters.

    The coverage of the inputs reports the modes for which the files have no data.
    """
    source = source_of(model)
    if source is None or source.modules is None or source.modules.elastodyn is None:
        return
    elastodyn = source.modules.elastodyn
    wanted = {*elastodyn.dofs, *(set(elastodyn.rotor_dofs) & set(model.structure.rotor_dofs))}
    lacking = wanted - turbine_modes(model, case.operation)
    remedy = "Add the mode to DOFs, or remove that line."
    if source.study.dofs is None or turbine_table(model, case.operation):
        remedy = "Linearise with this mode, or set TurbineModel to blades."
    has_root_moments = is_aeroelastic(model, case.operation)

    for dof, mode in _MODES.items():
        if dof not in lacking:
            continue
        flag = (STRUCTURE_FLAGS | ROTOR_FLAGS)[dof]
        cause = f"the model lacks {mode.name}, although {flag} is True in {elastodyn.path.name}"
        if not mode.matters(case):
            text = f"It has little effect in these conditions that {cause}."
            yield Finding(dof, text, severity=INFO, remedy="")
            continue
        channels = tuple(c for c in mode.channels if has_root_moments or not c.startswith("Root"))
        text = (
            f"The fatigue loads of the {channel_phrase(*channels)} can be wrong by"
            f" {100 * mode.effect:.0f} %, because {cause}."
        )
        yield Finding(dof, text, effect=mode.effect, remedy=remedy, channels=channels)
