"""What an FMU simplifies in the model of its load case."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from itertools import compress

from fowtio.alerts import INFO, WARNING, Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio_model.state_space.wave_drift import DriftForm

STILL_WATER = "still_water"  # the kind of the alert on what an FMU without waves lacks


def has_waves(case: LoadCase) -> bool:
    """Return whether a load case has waves. Without their drag, dynamic lines are undamped."""
    return case.wave_height > 0


def has_drift_forces(result: CaseSolution) -> bool:
    """Return whether a load case has a QTF other than the zeros that stand in for drag."""
    drift = result.drift
    if drift is None:
        return False
    return bool(drift.mean.any() or (drift.transfer is not None and drift.transfer.any()))


def has_mean_root_moments(result: CaseSolution) -> bool:
    """Return whether the rotor rests at an unknown azimuth, so that an FMU has no blade 1."""
    turbine = result.point.system.linear_turbine
    return bool(turbine.rotates and not turbine.matrices.rotor_speed)


def omission_alerts(
    model: Model, result: CaseSolution, groups: Collection[str], drift: DriftForm | None
) -> Iterator[Alert]:
    """Yield an alert for each effect in a load case that its exported FMU omits or simplifies.

    `groups` are the kinds of input chosen for the export, such as "sea" or "wave_force". `drift`
    gives the second-order forces of its elevation inputs. The trials of the FMU do not measure
    these omissions.
    """
    if not (has_waves(result.case) or model.moving_base):
        yield from _still_water_alerts(model, result, groups)
    for severity, text in (
        *_in_waves(result, groups),
        *_in_supplied_waves(result, groups, drift),
        *_in_forces(result, groups),
    ):
        remedy = "Take design loads from fowtio run." if severity == WARNING else ""
        message = f"The FMU {text}."
        yield Alert(severity=severity, code="fmu_omission", message=message, remedy=remedy)


def _still_water_alerts(
    model: Model, result: CaseSolution, groups: Collection[str]
) -> Iterator[Alert]:
    """Warn of the drag and the line dynamics that an FMU lacks if its load case has no waves."""
    viscous = result.point.system.drag.factor.any() or result.point.system.quadratic_damping.any()
    lacks = []
    if viscous and "wave_force" in groups:  # forces do not tell the velocity of the water
        lacks.append("the viscous damping of waves that you supply as forces")
    if model.mooring and model.mooring.dynamics is not None:
        can_fail = "line_failure" in groups
        lacks.append("the line dynamics before a failure" if can_fail else "the line dynamics")
    if lacks:
        yield Alert(
            severity=WARNING,
            code="fmu_omission",
            kind=STILL_WATER,
            message=f"The FMU lacks {' and '.join(lacks)}, because load case {result.case.name!r} "
            "has no waves in which to linearise the drag.",
            remedy="Export a load case with a typical sea (--case) for simulations in waves.",
        )


def _in_waves(result: CaseSolution, groups: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield the severity and the text of each simplification of the waves.

    Each text completes "The FMU ...". `groups` has "sea" if the FMU generates its own waves.
    """
    seas = [sea for sea in result.case.seas if sea.kind != "still"]
    internal = "sea" in groups
    if internal and any(sea.equivalent_spreading != sea.spreading for sea in seas):
        yield WARNING, "replaces the range of wave directions by an equivalent spreading over 360°"


def _in_supplied_waves(
    result: CaseSolution, groups: Collection[str], drift: DriftForm | None
) -> Iterator[tuple[str, str]]:
    """Yield the severity and the text of each second-order force that supplied waves lack."""
    if has_drift_forces(result) and "wave_force" in groups:
        yield INFO, "adds no slow drift to its wave force inputs, which must therefore include it"
    if "elevation" not in groups:
        return
    lacks = {
        "slow drift, because its order is reduced": has_drift_forces(result) and drift is None,
        "sum-frequency forces": result.model.sum_forces is not None,
        "drag above still water": result.point.system.surface_drag is not None,
    }
    for force in compress(lacks, lacks.values()):
        yield WARNING, f"gives the waves of Wave.Elevation no {force}"
    if drift is not None and result.drift is not None and result.drift.band[1] <= 0:
        yield INFO, "extends the mean drift of Wave.Elevation by Newman's approximation"
    if drift is not None and drift.lag:
        yield INFO, f"applies slow drift {drift.lag:g} s late, because of the short lead time"


def _in_forces(result: CaseSolution, groups: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield the severity and the text of each simplification of forces other than the waves'.

    Each text completes "The FMU ...". `groups` has "turbulence" if the FMU generates its own.
    """
    point = result.point
    forces = []
    if result.response.lines is not None:
        forces.append("the forces of the dynamic lines")
    if point.system.drag.cutoff.any() and not result.model.moving_base:
        forces.append("the drag with a high-pass filter")
    forces += [f"the force {force.name!r}" for force in result.model.forces]
    if forces:
        yield INFO, f"keeps {', '.join(forces)} as linearised in the sea of its load case"
    if point.wind is not None and "turbulence" not in groups:
        yield WARNING, "has no turbulence inside, so it lacks the loads of rotational sampling"
    if has_mean_root_moments(result):
        text = "has the root moments of the resting rotor as means over its blades, which vary less"
        yield WARNING if point.wind else INFO, f"{text}; for those of blade 1, give its Azimuth"
