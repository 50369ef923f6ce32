"""Lines by their numbers, for tests of the catenary and of systems that are made of lines."""

import numpy as np

from fowtio_model.mooring.catenary import LineState, solve_lines


def catenary(
    horizontal, vertical, length, weight, stiffness, friction=0.0, clearance=0.0, *, start=None
) -> LineState:
    """Return solved lines; all arguments broadcast to one shape, single numbers give single
    numbers.
    """
    values = (horizontal, vertical, length, weight, stiffness, friction, clearance)
    shape = np.broadcast_shapes(*map(np.shape, values))
    arrays = [np.array(np.broadcast_to(v, shape or (1,)), dtype=float) for v in values]
    state = solve_lines(*arrays, start)
    assert np.isfinite(state.horizontal + state.vertical).all()
    if shape:
        return state
    return LineState(**{k: None if v is None else v[0] for k, v in vars(state).items()})
