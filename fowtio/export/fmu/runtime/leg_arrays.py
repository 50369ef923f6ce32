"""Moorings whose lines can fail, as the named arrays of templates/fmu/legs.h."""

from __future__ import annotations

import numpy as np

from fowtio.export.fmu.description import Description
from fowtio.export.fmu.runtime.rotor_arrays import grouped, indices
from fowtio_model.state_space.leg_tables import FailingMoorings, LegTable
from fowtio_model.state_space.line_drag import DYNAMIC_FORCES


def leg_arrays(d: Description, legs: FailingMoorings) -> dict:
    """Return the tables of the legs, and the places of their signals in the state space."""
    intact = d.tables.mooring
    assert intact is not None
    arrays = {
        "intact": legs.intact,
        "successor": legs.successor.ravel(),
        "leg": legs.leg,
        "place": legs.place,
        "carried": legs.carried,
        "is_dynamic": legs.is_dynamic,
        "column": indices(d.columns, legs.inputs),
        "dynamic_row": indices(d.rows, DYNAMIC_FORCES),
        # The runtime senses the coordinates of the table of the intact moorings.
        "origin": intact.origin,
        "to_position": np.linalg.inv(intact.to_coordinates),
    }
    for k, table in enumerate(legs.tables):
        arrays |= grouped(f"table{k}", _table(table))
    return arrays


def _table(table: LegTable) -> dict:
    return vars(table.frame) | {
        "counts": list(map(len, table.nodes)),
        "nodes": np.concat(table.nodes),
        "slack_below": table.is_slack_below,
        "values": table.values.reshape(-1, table.values.shape[-1]),
        "steady": table.steady,
    }
