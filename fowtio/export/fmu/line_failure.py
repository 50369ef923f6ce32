"""The tables of an FMU whose mooring lines can fail."""

from __future__ import annotations

from dataclasses import replace

from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.errors import ModelError
from fowtio.progress import log
from fowtio_model.state_space.leg_tables import FailingMoorings, failing_moorings


def require_lines(model: Model, moorings: bool) -> None:
    """Raise ModelError unless the model has lines, and the FMU is to contain these `moorings`."""
    refusal = "the inputs 'line_failure' cannot be given"
    if model.moving_base:
        raise ModelError(f"{refusal}: with a prescribed motion, the FMU has no mooring lines")
    if model.mooring is None:
        raise ModelError(f"{refusal}: the model has no mooring lines")
    if not moorings:
        raise ModelError(
            f"{refusal}: the FMU has no mooring lines; omit --no-moorings, or end the force at the"
            " fairlead in your own model of the lines"
        )


def leg_tables(model: Model, point: OperatingPoint) -> FailingMoorings:
    """Return the tables of the legs about an operating point."""
    assert model.mooring is not None
    assert point.system.mooring is not None
    assert point.mean.mooring is not None
    # In still water the operating point lacks the dynamics, which damp the drift nevertheless.
    mooring = point.system.mooring
    if mooring.dynamics is None:
        mooring = replace(mooring, dynamics=model.mooring.dynamics, current=None)
    hydro = point.system.hydro
    buoyancy = hydro.density * hydro.gravity * hydro.length_scale**3
    log.info("tabulating the legs of the moorings")  # bridles take a minute
    try:
        return failing_moorings(mooring, point.mean.mooring.offset, buoyancy)
    except ValueError as error:
        raise ModelError(
            f"the lines that remain after a failure have no solution: {error}"
        ) from None
