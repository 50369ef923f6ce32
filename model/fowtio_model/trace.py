"""The trace of the iterations, at level DEBUG. No other module of the physics may log."""

import logging

log = logging.getLogger("fowtio.trace")


def enabled() -> bool:
    """Return whether the trace is wanted. Ask this before computing anything for it."""
    return log.isEnabledFor(logging.DEBUG)


def iteration(name: str, number: int, residual: float, tolerance: float) -> None:
    """Log one step of an iteration, which has converged if the residual is within the tolerance."""
    log.debug("%s: iteration %d, residual %.3g, tolerance %.3g", name, number, residual, tolerance)
