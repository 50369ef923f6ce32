"""The settings of the OpenFAST runs from which the stored references were made."""

from functools import partial

from fowtio.openfast.runs import Plan

stored_plan = partial(
    Plan, step=0.25, unsteady_aerofoils=False, continuous_inflow=False, splits=False
)
"""A `Plan` with steady polars when parked, the deck's DBEMT_Mod, and one run for each seed."""
