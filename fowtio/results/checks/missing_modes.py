"""The check of the modes that ElastoDyn's file switches on, but a model lacks."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import NamedTuple

import numpy as np

from fowtio.alerts import INFO, WARNING
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.selection import turbine_modes, turbine_table
from fowtio.formats.deck.turbine.elastodyn import ROTOR_FLAGS, STRUCTURE_FLAGS
from fowtio.report.quantities import channel_label
from fowtio.results.checks.registry import Finding, Inaccuracy, check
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
    size: str  # the largest change of their DELs


# The DELs that change by more than 10 % if one mode is locked, in the scorecard's spar_5mw and
# semi_15mw (docs/validation/linearisations.md). The other modes change none by as much.
_MODES = {
    "tower_fa1": _Mode("first fore-aft mode", _always, ("TwrBsMyt", "NcIMUTAxs"), "half"),
    "tower_ss1": _Mode("first side-side mode", _loaded_sideways, ("TwrBsMxt", "NcIMUTAys"), "half"),
    "tower_fa2": _Mode("second fore-aft mode", _in_turbulence, ("NcIMUTAxs",), "a fifth"),
    "flap1_collective": _Mode(
        "first flapwise mode",
        _in_turbulence,
        ("RootMyb1", "YawBrMxp", "YawBrMyp", "YawBrMzp", "TwrBsMxt"),
        "half",
    ),
    "edge1_collective": _Mode("edgewise mode", _in_turbulence, ("RootMxb1",), "a fifth"),
    "nacelle_yaw": _Mode("yaw mode", _in_turbulence, ("NcIMUTAys", "TwrBsMxt"), "half"),
}


@check("case", "missing_modes", "")
def _missing_modes(model: Model, case: LoadCase) -> Iterator[Finding]:
    """Report each mode of ElastoDyn's file that the turbine lacks; a warning where that matters.

    The coverage of the inputs reports the modes for which the files have no data.
    """
    source = source_of(model)
    elastodyn = source.modules.elastodyn if source and source.modules else None
    if elastodyn is None:
        return
    wanted = {*elastodyn.dofs, *(set(elastodyn.rotor_dofs) & set(model.structure.rotor_dofs))}
    lacking = wanted - turbine_modes(model, case.operation)
    remedy = "Add the mode to DOFs, or remove that line."
    if turbine_table(model, case.operation):
        remedy = "Linearise with this mode, or use the blade model (TurbineModel blades)."

    for dof, mode in _MODES.items():
        if dof not in lacking:
            continue
        flag = (STRUCTURE_FLAGS | ROTOR_FLAGS)[dof]
        cause = f"the turbine lacks its {mode.name}, which {flag} in {elastodyn.path.name} asks for"
        if not mode.matters(case):
            yield INFO, f"With little effect in these conditions, {cause}.", ""
            continue
        loads = ", ".join(f"{channel_label(name).lower()} ({name})" for name in mode.channels)
        text = f"The fatigue loads can be wrong by {mode.size} for {loads}, because {cause}."
        yield Inaccuracy(WARNING, text, remedy, mode.channels)
