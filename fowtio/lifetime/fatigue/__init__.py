"""Fatigue and ultimate loads over a lifetime at a site.

`study` has the damage of tower base and moorings, `ultimate` the largest loads, `rainflow` the
check of the spectral method by counting. `tables`, `figures` and `report` present them.
"""
