"""The parts of a model that an FMU omits, and their effect on the statistics."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import LoadCaseResult
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.fmu.description import SEAS
from fowtio.report.quantities import worth_drawing
from fowtio.study.case import ALL_DOFS
from model.aeroelastic.kinematics import ROOT_CHANNELS, ROTOR_DOFS
from model.conventions import PLATFORM_DOFS
from model.drag.drift_damping import damped
from model.drag.linearisation import linear_drag_model
from model.environment.sea import SeaState
from model.timeseries.errors import relative_mean_error

SIGNIFICANT = 0.02  # of a statistic; the tolerance of the FMU's RAOs in `check`


@dataclass(frozen=True)
class Difference:
    """Relative change of the statistics of a channel.

    Mean and maximum are relative to their value, or to the standard deviation if that is larger.
    """

    mean: float
    std: float
    equivalent_range: float
    expected_maximum: float


def exportable_model(result: LoadCaseResult) -> Model:
    """Return the model of a result without the forces that an FMU cannot represent.

    The QTF includes the contribution of drag in this load case.
    """
    model, drift, drag = _exportable_turbine(result), result.drift, result.response.drift_drag
    if drift is not None and drag is not None:
        drift = damped(drift, result.case.sea.heading, drag)
    return replace(
        model,
        mooring=model.mooring and replace(model.mooring, dynamics=None),
        drag=replace(model.drag, cutoff=0 * model.drag.cutoff),
        drift=drift,
        drift_members=None,
        sum_forces=None,
        forces=(),
        options=replace(model.options, drag_model=linear_drag_model(model.options.drag_model)),
    )


def _exportable_turbine(result: LoadCaseResult) -> Model:
    """Return the model with a rigid rotor and without aerodynamic lags.

    The FMU has one mass matrix for all wind speeds, and takes the changes of stiffness and damping
    as forces in steps of 0.1 s. Neither suits the modes of a blade that pitches.
    """
    model, turbine = result.model, result.point.system.aeroelastic
    if turbine is None:
        return model
    dofs = (*PLATFORM_DOFS, *model.tower_modes) if model.dofs == ALL_DOFS else model.dofs
    model = replace(model, dofs=tuple(dof for dof in dofs if dof not in ROTOR_DOFS))
    if turbine.air is None or not turbine.has_lag:
        return model
    air = turbine.air.aerodynamics
    return replace(
        model,
        aerodynamics=air if air.unsteady is None else replace(air, unsteady=None),
        turbines=tuple(
            replace(each, inflow=None) if isinstance(each, ControlledTurbine) else each
            for each in model.turbines
        ),
    )


def exported_channels(point: OperatingPoint) -> list[str]:
    """Return the channels of an FMU. The root moments of a turning blade are not among them."""
    omitted = ROOT_CHANNELS if point.cyclic.names else ()
    return [name for name in point.outputs.names if name not in omitted]


def jonswap_sea(sea: SeaState) -> SeaState:
    """Return a JONSWAP sea unchanged, and for any other a JONSWAP sea of the same height."""
    if sea.kind in ("jonswap", "pierson_moskowitz"):
        return sea
    return SeaState(
        kind="jonswap",
        significant_height=sea.significant_height or 0.0,
        peak_period=sea.peak_period or 10.0,
        heading=sea.heading,
        spreading=sea.equivalent_spreading,
    )


def differences(complete: LoadCaseResult, exported: LoadCaseResult) -> dict[str, Difference]:
    """Return the effect of `exportable_model` on the channels that respond in a load case."""
    omitted = set(exported.point.outputs.names) - set(exported_channels(exported.point))
    new = exported.statistics.select([n for n in exported.statistics.names if n not in omitted])
    old = complete.statistics.select(new.names)
    names = [old.names[k] for k in worth_drawing(old.names, old.units, old.std) if old.std[k] > 0]
    old, new = old.select(names), new.select(names)
    columns = [
        relative_mean_error(new.mean, old.mean, old.std),
        new.std / old.std - 1,
        new.equivalent / old.equivalent - 1,
        relative_mean_error(new.maximum, old.maximum, old.std),
    ]
    rows = np.transpose(columns).tolist()
    return {name: Difference(*row) for name, row in zip(names, rows, strict=True)}


def omission_alerts(
    complete: LoadCaseResult, exported: LoadCaseResult, *, internal_sea: bool
) -> Iterator[Alert]:
    """Yield what the FMU omits, with the largest effect where `differences` contains it."""
    model = complete.model
    names = ", ".join(repr(force.name) for force in model.forces)
    forces = [f"the force{'s' * (len(model.forces) > 1)} {names}"] if names else []
    if model.mooring is not None and model.mooring.dynamics is not None:
        forces.append("mooring line dynamics (its lines are quasi-static)")
    if model.sum_forces is not None:
        forces.append("sum-frequency wave forces")
    if (turbine := complete.point.system.aeroelastic) is not None:
        if set(complete.point.system.dofs) - set(exported.point.system.dofs):
            forces.append("the elasticity of blades, drivetrain and yaw bearing")
        if turbine.has_lag:
            forces.append("unsteady aerodynamics (dynamic inflow, unsteady aerofoils)")
    drag = ["third-order drag"] if model.options != exported.model.options else []
    if model.drag.cutoff.any():
        forces.append("the high-pass filter of the drag")
    if forces or drag:
        size, effect = _largest_effect(differences(complete, exported))
        severity = WARNING if forces or size > SIGNIFICANT else INFO
        yield _alert(severity, f"The FMU omits {'; '.join(forces + drag)}.{effect}")
    for severity, text in _unquantified(complete, internal_sea):
        yield _alert(severity, f"The FMU {text}. The effect is not quantified.")


def _largest_effect(found: dict[str, Difference]) -> tuple[float, str]:
    labels = "mean", "standard deviation", "DEL", "expected maximum"
    effects = [
        (abs(value), f" The largest effect is {100 * value:+.1f} % in the {label} of {name}.")
        for name, difference in found.items()
        for label, value in zip(labels, vars(difference).values(), strict=True)
    ]
    return max(effects, default=(0.0, ""))


def _unquantified(result: LoadCaseResult, internal_sea: bool) -> Iterator[tuple[str, str]]:
    """Yield severity and description of the simplifications that no `Model` represents."""
    seas = [sea for sea in result.case.seas if sea.kind != "still"]
    if (turbine := result.point.system.aeroelastic) is None:
        if result.point.controlled is not None:
            yield WARNING, "has rigid blades and no dynamic inflow"
    elif turbine.air is not None:
        omitted = "turbulence other than uniform wind and linear shear"
        periodic = "periodic loads, blade root moments, and " * (not turbine.locked)
        yield WARNING, f"omits {periodic}{omitted}"
    if result.drift is not None:
        severity = INFO if internal_sea else WARNING
        yield severity, "applies no mean or slow drift forces to waves from its inputs"
    if internal_sea and (len(seas) > len(SEAS) or any(jonswap_sea(s) is not s for s in seas)):
        yield WARNING, f"represents the sea of the load case by at most {len(SEAS)} JONSWAP spectra"
    if internal_sea and any(sea.equivalent_spreading != sea.spreading for sea in seas):
        yield WARNING, "replaces the range of wave directions by an equivalent spreading over 360°"
    if internal_sea and any(sea.on_current for sea in seas):
        yield WARNING, "omits the effect of the current on the wave spectrum"
    if result.model.mooring is not None:
        yield INFO, "has the mooring stiffness of the static position, not its average in motion"


def _alert(severity: str, message: str) -> Alert:
    remedy = "Take design loads from fowtio run." if severity == WARNING else ""
    return Alert(severity=severity, code="fmu_omission", message=message, remedy=remedy)
